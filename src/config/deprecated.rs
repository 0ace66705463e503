//! Former names, kept so that existing programs compile.

use crate::{BtreeConfig, HashConfig, LsmConfig};

impl LsmConfig {
    #[deprecated(note = "use `quorate::schema::check`")]
    pub fn check(&self) -> Result<(), String> {
        quorate_schema::check(self).map_err(|refused| refused.within("engine.lsm").to_string())
    }
}

impl BtreeConfig {
    #[deprecated(note = "use `quorate::schema::check`")]
    pub fn check(&self) -> Result<(), String> {
        quorate_schema::check(self).map_err(|refused| refused.within("engine.btree").to_string())
    }
}

impl HashConfig {
    #[deprecated(note = "use `quorate::schema::check`")]
    pub fn check(&self) -> Result<(), String> {
        quorate_schema::check(self).map_err(|refused| refused.within("engine.hash").to_string())
    }
}
