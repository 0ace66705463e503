//! Why the members' answers allow no decision, or a change has not come to its end.

use quorate_api::cluster::InactiveFeature;
use quorate_api::factor::InvalidFactor;
use quorate_client::ClientError;
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

/// Such as `n1, n2`.
pub fn names<'a>(ids: impl IntoIterator<Item = &'a NodeId>, separator: &str) -> String {
    Vec::from_iter(ids.into_iter().map(NodeId::to_string)).join(separator)
}

#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error(transparent)]
    Inactive(#[from] InactiveFeature),
    #[error("no member answers")]
    NoMemberAnswers,
    #[error("no node answers")]
    NoNodeAnswers,
    #[error("{id} is not a member; members: {}", names(.members, ", "))]
    NoMember { id: NodeId, members: Vec<NodeId> },
    /// This program cannot read a strategy of the cluster, for this reason.
    #[error("the cluster {0}")]
    UnknownStrategy(String),
    #[error(
        "the cluster has been rebalanced, so the ends of its ranges reveal keys; this command \
         needs the role `read` for all keys"
    )]
    HiddenPlacement,

    #[error("{id} is still {change}; plan when that has ended")]
    Changing { id: NodeId, change: String },
    #[error("{id} is not a member; allowed: {}", names(.members, ", "))]
    PlansStranger { id: NodeId, members: Vec<NodeId> },
    #[error("{0} is a member already; allowed: ids of new nodes")]
    PlansMember(NodeId),
    #[error("{left} nodes would remain; allowed: {replicas} or more")]
    TooFewNodes { left: usize, replicas: usize },
    #[error("after this change, {0}")]
    PlannedFactor(InvalidFactor),
    /// The members would refuse the change, for this reason.
    #[error("{0}")]
    Unplaceable(String),

    #[error("no member answers; the change continues when they are back")]
    SilentChange,
    #[error("the change was cancelled")]
    Cancelled,
    /// With the factor that stays.
    #[error("the change was cancelled; n is {0}")]
    CancelledFactor(quorate_api::factor::Factor),

    #[error("hint delivery is paused: see `quorate hints resume`")]
    HintsPaused,
    #[error("{id} is up according to its peers, but does not answer this command at {at}")]
    Unreached { id: NodeId, at: String },
    #[error("{0} does not compare records: its strategy `repair` is `none`")]
    NoRepair(NodeId),
    #[error("{id} {problem}")]
    Problem { id: NodeId, problem: String },
    #[error("{0} and {1} differ in `merkle.depth`")]
    OtherDepth(NodeId, NodeId),
    #[error("records are not compared while nodes join or leave; try again later")]
    Moving,
    #[error("{id} could not compare its records with {peer}, which runs but is {verdict} to it")]
    CutOff { id: NodeId, peer: NodeId, verdict: String },

    #[error("{0} answers, so it is not lost; stop it first, or see `quorate cluster leave`")]
    NotLost(NodeId),
    #[error(
        "every survivor must take part, but no answer comes from {}. Start what can be started, \
         or give up all with `--lost {}`",
        names(.silent, ", "),
        names(.with_lost, ",")
    )]
    SilentSurvivors { silent: BTreeSet<NodeId>, with_lost: BTreeSet<NodeId> },
    #[error("no data centre with replicas is left; name `n=FACTOR`")]
    NoDataCenter,
    #[error("without the lost nodes, {0}")]
    RecoveredFactor(InvalidFactor),
}

/// The first thing that keeps a cluster from being at rest.
#[derive(Debug, PartialEq, thiserror::Error)]
pub enum Pending {
    #[error("no node answers")]
    NoNodeAnswers,
    #[error("{0} is not a member")]
    NoMember(NodeId),
    #[error("{0} does not answer")]
    Silent(NodeId),
    /// Another node answers at a member's address.
    #[error("{0}")]
    Replaced(String),
    #[error("{id} {problem}")]
    Problem { id: NodeId, problem: String },
    #[error("{id} is {change}")]
    Changing { id: NodeId, change: String },
    #[error("{id} is {verdict} to {to}")]
    NotUp { id: NodeId, verdict: String, to: NodeId },
    #[error("{0} is not ready")]
    NotReady(NodeId),
    #[error("{0} is still cleaning up moved ranges")]
    CleaningUp(NodeId),
    #[error("the features are not active on {0} yet")]
    Inactive(NodeId),
    #[error("data is moving")]
    Moving,
}
