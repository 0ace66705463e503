//! Former names, kept so that existing programs compile.

use crate::Summary;

impl Summary {
    #[deprecated(note = "use `text`")]
    pub fn card(&self, width: usize) -> String {
        self.text(width)
    }
}
