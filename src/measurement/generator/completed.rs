//! The time of each answer, kept to tell what faults did to the clients.

/// An operation that ended during the measured phase, or was asked in it.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Completed {
    /// Since the measured phase began.
    pub at_us: u64,
    /// Since its intended start.
    pub response_us: u32,
    pub acknowledged: bool,
    pub writes: bool,
    /// The number of the record.
    pub record: u32,
}

impl Completed {
    pub(crate) fn begin_s(&self) -> f64 {
        (self.at_us as f64 - f64::from(self.response_us)) / 1e6
    }

    pub(crate) fn end_s(&self) -> f64 {
        self.at_us as f64 / 1e6
    }
}

/// The operations of a trial.
#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct Ended {
    /// Those that ended before the measured phase. Only their response times count.
    #[serde(with = "crate::generator::transfer")]
    pub warm_up: Vec<Completed>,
    #[serde(with = "crate::generator::transfer")]
    pub measured: Vec<Completed>,
}
