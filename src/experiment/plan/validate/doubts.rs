//! Flaws in the design of an experiment that do not keep it from running.

use crate::common::error::SpecError;
use crate::settings::spec::Experiment;

/// Collects such flaws as warnings. They are errors if the file asks for a verdict, because a
/// script sees only the exit code.
pub struct Doubts {
    are_errors: bool,
    pub warnings: Vec<SpecError>,
}

impl Doubts {
    pub fn of(spec: &Experiment) -> Doubts {
        Doubts { are_errors: spec.answer.is_some() || spec.expect.is_some(), warnings: Vec::new() }
    }

    /// Takes the result of a check. A flaw that many cells share is reported once.
    pub fn note(&mut self, checked: Result<(), SpecError>) -> Result<(), SpecError> {
        match checked {
            Err(flaw) if self.are_errors => return Err(flaw),
            Err(flaw) if !self.warnings.contains(&flaw) => self.warnings.push(flaw),
            _ => {}
        }
        Ok(())
    }
}
