//! Former names, kept so that existing programs compile.

use crate::failure::Kind;

impl Kind {
    #[deprecated(note = "use `RejectedByResolver`")]
    #[allow(non_upper_case_globals)]
    pub const WrongChange: Self = Self::RejectedByResolver;
}
