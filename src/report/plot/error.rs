//! Why a figure was not drawn.

use crate::error::ReportError;

/// `field` is a field of [`Description`](super::Description) as YAML spells it, or `out`.
#[derive(Debug, thiserror::Error)]
pub enum PlotError {
    /// The description is wrong for any run.
    #[error("{field}: {message}")]
    Invalid { field: &'static str, message: String },
    /// The description does not suit these runs.
    #[error("{field}: {message}")]
    Unsuited { field: &'static str, message: String },
    #[error(transparent)]
    File(#[from] ReportError),
}

impl PlotError {
    pub(super) fn invalid(field: &'static str, message: impl Into<String>) -> Self {
        Self::Invalid { field, message: message.into() }
    }

    pub(super) fn unsuited(field: &'static str, message: impl Into<String>) -> Self {
        Self::Unsuited { field, message: message.into() }
    }
}
