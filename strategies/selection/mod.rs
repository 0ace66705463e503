//! Replica selection: which replica a read asks next.
//!
//! ```text
//!   the live replicas that would help the quorum ──choose()──► one of them, until there are enough
//!   all live replicas of the read                ──plan()────► an earlier hedge, and probes
//!   the time that each took to answer            ──ended()───► later choices
//! ```
//!
//! The choice decides latency and load, never a guarantee: the node offers only replicas that
//! count, and asks all others if those are late. Writes go to all replicas, also under Paxos.
//!
//! # Invariants (tested for every strategy in `quorate-laws`)
//!
//! * The choice is one of the candidates, whatever was observed.
//! * The same calls give the same choices.
//! * A replica is not chosen more often for being farther away.
//! * A replica that was slow once is not avoided for ever.

mod c3;
mod hedged;
mod local_first;
mod nearest;
mod random;
mod two_choices;

use crate::{Entry, Family, Metric, NodeId, Registry};

/// A replica that a read may ask.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Candidate {
    pub id: NodeId,
    /// It is the coordinator itself.
    pub is_own: bool,
    /// It is in another data centre.
    pub is_remote: bool,
    /// It has missed a hedge in the last five seconds, or goes down again and again.
    pub is_slow: bool,
    /// The failure detector has doubts or has not heard it yet, or nothing has come from it since
    /// it missed a hedge.
    pub is_suspect: bool,
    /// The shortest recent round trip, without the time to serve a request. Heartbeats keep it
    /// current. None: it has not been measured.
    pub round_trip_us: Option<u64>,
}

impl Candidate {
    /// A healthy peer in the same data centre, at an unknown distance.
    pub fn new(id: NodeId) -> Candidate {
        let (is_own, is_remote, is_slow, is_suspect, round_trip_us) = Default::default();
        Candidate { id, is_own, is_remote, is_slow, is_suspect, round_trip_us }
    }
}

/// What else a choice may depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Occasion {
    /// Monotonic time.
    pub now_us: u64,
    /// The number of nodes that coordinate reads.
    pub members: usize,
    /// A new number for each choice, from the seed of the node.
    pub random: u64,
}

impl Occasion {
    pub fn new(now_us: u64, members: usize, random: u64) -> Occasion {
        Occasion { now_us, members, random }
    }
}

/// What a replica says about its own reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Feedback {
    /// The reads that still waited for its disk, and the requests and messages that waited for its
    /// CPU.
    pub queue: u32,
    /// How long it worked on its latest read, without the time in those queues.
    pub service_us: u64,
}

impl Feedback {
    pub fn new(queue: u32, service_us: u64) -> Feedback {
        Feedback { queue, service_us }
    }
}

/// What a read does besides asking the chosen replicas. By default, nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Plan {
    /// After this time, the read asks a further replica for each one that is still silent. Unlike
    /// at `timing.hedge_ms`, which still applies, none counts as slow for that.
    pub hedge_us: Option<u64>,
    /// The indexes of the replicas to ask for their [`Feedback`], each at most once. The read does
    /// not wait for them.
    pub probes: Vec<usize>,
}

impl Plan {
    #[must_use]
    pub fn hedging_after(self, hedge_us: u64) -> Plan {
        Plan { hedge_us: Some(hedge_us), ..self }
    }

    #[must_use]
    pub fn probing(self, probes: Vec<usize>) -> Plan {
        Plan { probes, ..self }
    }
}

/// Chooses replicas for the reads of one coordinator.
pub trait Selector: Send {
    /// An index into `candidates`. They are in the order of the preference list, and not empty.
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize;

    /// Whether the node is to call the methods below, and to send feedback to its peers. That costs
    /// time and messages. The answer must not change.
    fn observes(&self) -> bool {
        false
    }

    /// With false, a node that observes sends no feedback with its answers. The answer must not
    /// change.
    fn needs_feedback(&self) -> bool {
        true
    }

    /// A read of one key has asked its first replicas. `replicas` are all its live ones, in the
    /// order of the preference list.
    fn plan(&mut self, _occasion: Occasion, _replicas: &[Candidate]) -> Plan {
        Plan::default()
    }

    /// A replica was asked for a record.
    fn asked(&mut self, _replica: NodeId, _now_us: u64) {}

    /// Follows each [`Self::asked`] once. `took_us` is the response time, or the read timeout if
    /// the replica has refused or stayed silent.
    fn ended(&mut self, _replica: NodeId, _now_us: u64, _took_us: u64) {}

    /// Precedes an answer, at most once a millisecond for each replica. Also answers a probe.
    fn told(&mut self, _replica: NodeId, _now_us: u64, _feedback: Feedback) {}

    /// The metrics that this strategy records.
    fn metrics(&self) -> &'static [Metric] {
        &[]
    }
}

/// Stands for all selection strategies: `Choice<Selection>` is one of them, with its settings. YAML
/// names it under `selection`.
pub enum Selection {}

impl Family for Selection {
    type Strategy = dyn Selector;
    const NAME: &'static str = "selection";
    const KIND: &'static str = "selection strategy";
    const ABOUT: &'static str = "Which replicas does a read ask?";
    const DEFAULT: &'static str = "nearest";

    fn entries() -> &'static [Entry<dyn Selector>] {
        &Registry::installed().selection
    }
}

/// One row for each strategy.
#[rustfmt::skip]
pub(crate) const ENTRIES: &[Entry<dyn Selector>] = &[
    nearest::ENTRY,
    local_first::ENTRY,
    random::ENTRY,
    c3::ENTRY,
    two_choices::ENTRY,
    hedged::ENTRY,
];
