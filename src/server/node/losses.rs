//! Tells the operator of a possible loss, and of an empty disk that waits for him.

use crate::inbox::Report;
use quorate_api::loss::Loss;

/// The problem of a node, without its subject.
pub const UNADMITTED: &str = "has an empty or restored disk, and most of the members that could \
    admit it have empty ones. If their data folders still exist, put them back. Otherwise `quorate \
    cluster recover` shows what may be lost, and goes on with what is left";

/// What a node says of its cluster's possible loss, without its subject.
pub fn warning(report: &Report) -> Option<String> {
    let loss = report.agreement.as_ref()?.loss.as_ref()?;
    Some(format!("reports that {loss}; see `quorate status`"))
}

/// What the log has said, so that it says each change once.
#[derive(Default)]
pub struct Log {
    loss: Option<Loss>,
    is_unadmitted: bool,
}

impl Log {
    /// `loss`: that of the node's present epoch.
    pub fn log(&mut self, loss: Option<&Loss>) {
        if loss == self.loss.as_ref() {
            return;
        }
        match (loss, &self.loss) {
            (Some(loss), _) => tracing::error!(loss.epoch, "{loss}; see `quorate status`"),
            (None, before) => {
                let epoch = before.as_ref().map(|it| it.epoch);
                tracing::warn!(epoch, "an operator has acknowledged the possible loss");
            }
        }
        self.loss = loss.cloned();
    }

    pub fn log_admission(&mut self, is_unadmitted: bool) {
        if !std::mem::replace(&mut self.is_unadmitted, is_unadmitted) && is_unadmitted {
            tracing::error!("this node {UNADMITTED}");
        }
    }
}
