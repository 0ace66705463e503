//! Which release each member runs, and which features are active.

use super::{Client, ClientError};
use quorate_api::Failure;
use quorate_api::cluster::{Agreement, Hello, InactiveFeature};
use quorate_strategies::NodeId;
use quorate_wire::{Ask, StatusReply};

/// What a node reports about itself.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Description {
    pub status: StatusReply,
    pub hello: Hello,
}

impl Description {
    /// Orders the states of nodes: by their number of recoveries, and then by their epochs. A node
    /// that a recovery has given up may be in a later epoch than the survivors.
    pub fn position(&self) -> (usize, u64) {
        (self.hello.recoveries().len(), self.status.epoch)
    }
}

/// The answers of all members.
#[derive(Debug)]
#[non_exhaustive]
pub struct Descriptions {
    pub nodes: Vec<(NodeId, Result<Description, ClientError>)>,
}

impl Descriptions {
    /// The agreement in which a feature is active.
    ///
    /// # Errors
    /// If there is none. The error names the members that the feature waits for.
    pub fn require(&self, feature: &str) -> Result<&Agreement, InactiveFeature> {
        // A node with another cluster's data is not ready.
        let answers = self.nodes.iter().filter_map(|(_, it)| it.as_ref().ok());
        let best = answers.max_by_key(|it| {
            (
                it.position().0,
                it.status.ready,
                it.hello.agreement.as_ref().map(|agreement| agreement.revision),
            )
        });
        let agreement = best.and_then(|it| it.hello.agreement.as_ref());
        agreement.filter(|it| it.features.contains(feature)).ok_or_else(|| {
            let supports = |it: &Description| it.hello.features.contains(feature);
            let members = self.nodes.iter().map(|(id, it)| (*id, it.as_ref().ok().map(supports)));
            InactiveFeature::new(feature, members)
        })
    }

    pub fn into_statuses(self) -> Vec<(NodeId, Result<StatusReply, ClientError>)> {
        self.nodes.into_iter().map(|(id, answer)| (id, answer.map(|it| it.status))).collect()
    }
}

impl Client {
    /// Like [`Client::status_all`], with each node's features and agreement.
    pub async fn describe_all(&self) -> Descriptions {
        self.order_all(&Ask::Status).await
    }

    /// Asks the members whether a feature is active, and returns their agreement.
    ///
    /// # Errors
    /// If it is not. The error names the members that the feature waits for.
    pub async fn require(&self, feature: &str) -> Result<Agreement, InactiveFeature> {
        self.describe_all().await.require(feature).cloned()
    }

    /// Fails unless all members understand the requests of a feature, active or not.
    pub(crate) async fn require_support(&self, feature: &str) -> Result<(), Failure> {
        let inactive = self.require(feature).await.err().filter(|it| !it.waits_for().is_empty());
        let Some(reason) = inactive.map(|it| it.to_string()) else { return Ok(()) };
        Err(Failure::Refused { acks: 0, needed: 0, reason, maybe_done: false })
    }
}
