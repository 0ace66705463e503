//! What a coordinator has done for one request: whom it asked, and when each replica answered.
//!
//! These types travel as JSON, and readers ignore unknown fields and events.

use crate::{Failure, Refused};
use quorate_strategies::NodeId;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fmt;

/// A slow log keeps only so much of a key. A user who may read that prefix may read the key.
pub const KEY_BYTES: usize = 256;

/// For which of its requests a client wants a [`Trace`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Tracing {
    /// Those that [lack answers](Failure::lacks_answers).
    Failures,
    /// All of them. A node's description then has its slow log, too.
    All,
    #[default]
    #[serde(other)]
    Off,
}

impl Tracing {
    pub(crate) fn is_off(&self) -> bool {
        *self == Tracing::Off
    }
}

/// One request, from its arrival at the coordinator to its reply.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Trace {
    pub coordinator: NodeId,
    /// `get`, `put`, `delete`, `increment` or `scan`.
    pub operation: String,
    /// For a scan, its prefix. None: the reader may not read it.
    #[serde(with = "key")]
    pub key: Option<Vec<u8>>,
    /// When it ended, in microseconds since 1970.
    pub ended_us: u64,
    pub took_us: u64,
    /// `done`, or the kind of its failure, such as `timed_out`.
    pub outcome: String,
    /// Oldest first. Of a long series, the middle is left out.
    pub steps: Vec<Step>,
    /// The replicas that were down, or that the request has waited for in vain.
    pub unanswered: Vec<Replica>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Step {
    /// In a trace, since the arrival of the request.
    pub at_us: u64,
    pub node: NodeId,
    pub event: Event,
}

/// A message to or from a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Event {
    Read,
    Write,
    /// A read has found that this replica is stale.
    Repair,
    Prepare,
    Accept,
    List,
    /// The coordinator has stopped waiting for a replica, and asks another.
    Hedge,
    Found,
    /// The replica has created the version, but not stored it yet.
    Versioned,
    Stored,
    Overloaded,
    DiskFull,
    DiskError,
    Rebuilding,
    OtherEpoch,
    OtherBallot,
    Expired,
    Refused,
    #[serde(other)]
    Unknown,
}

/// A replica, as the coordinator sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Replica {
    pub node: NodeId,
    /// `up`, `suspect`, `down` and so on.
    pub state: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub data_center: String,
}

impl Step {
    #[inline]
    pub fn new(at_us: u64, node: NodeId, event: Event) -> Step {
        Step { at_us, node, event }
    }
}

impl Event {
    pub fn of_refusal(reason: &Refused) -> Event {
        match reason {
            Refused::Overloaded => Event::Overloaded,
            Refused::DiskFull => Event::DiskFull,
            Refused::ReadOnly | Refused::Unreadable { .. } | Refused::Storage(_) => {
                Event::DiskError
            }
            Refused::Bootstrapping => Event::Rebuilding,
            Refused::OtherEpoch { .. } => Event::OtherEpoch,
            Refused::OtherBallot { .. } => Event::OtherBallot,
            Refused::Expired => Event::Expired,
            _ => Event::Refused,
        }
    }

    fn asks(self) -> bool {
        use Event::{Accept, List, Prepare, Read, Repair, Write};
        matches!(self, Read | Write | Repair | Prepare | Accept | List)
    }

    fn answers(self) -> bool {
        !self.asks() && !matches!(self, Event::Hedge | Event::Versioned | Event::Unknown)
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Event::Read => "is asked to read",
            Event::Write => "is asked to write",
            Event::Repair => "is stale, and is sent a repair",
            Event::Prepare => "is asked for a Paxos promise",
            Event::Accept => "is asked to accept a Paxos proposal",
            Event::List => "is asked for a page",
            Event::Hedge => "hedges, because an answer is missing",
            Event::Found => "has answered",
            Event::Versioned => "has created the version",
            Event::Stored => "has stored it",
            Event::Overloaded => "has refused: its queue is full",
            Event::DiskFull => "has refused: its disk is nearly full",
            Event::DiskError => "has refused: an error of its disk",
            Event::Rebuilding => "has refused: it still reads its data from the others",
            Event::OtherEpoch => "has refused: it is in another epoch",
            Event::OtherBallot => "has refused: a competing write has a higher ballot",
            Event::Expired => "has refused: the deadline had passed",
            Event::Refused => "has refused",
            Event::Unknown => "(an event of a later release)",
        })
    }
}

impl Replica {
    pub fn new(node: NodeId, state: &str, data_center: &str) -> Replica {
        Replica { node, state: state.into(), data_center: data_center.into() }
    }
}

impl fmt::Display for Replica {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.node)?;
        if !self.data_center.is_empty() {
            write!(f, " in data centre {}", self.data_center.escape_debug())?;
        }
        if self.state == "up" { Ok(()) } else { write!(f, " ({})", self.state.escape_debug()) }
    }
}

impl Trace {
    /// Without a key, steps or times.
    pub fn new(coordinator: NodeId, operation: &str, failure: Option<&Failure>) -> Trace {
        Trace {
            coordinator,
            operation: operation.into(),
            key: None,
            ended_us: 0,
            took_us: 0,
            outcome: failure.map_or("done", Failure::kind).into(),
            steps: Vec::new(),
            unanswered: Vec::new(),
        }
    }

    /// The longest that each asked replica has taken for an answer. None: it still owes one.
    pub fn waits_us(&self) -> BTreeMap<NodeId, Option<u64>> {
        let mut all = BTreeMap::<NodeId, (Option<u64>, u64)>::new();
        for Step { at_us, node, event } in &self.steps {
            if event.asks() {
                all.entry(*node).or_default().0.get_or_insert(*at_us);
            } else if let Some((asked_us, longest_us)) = all.get_mut(node)
                && let Some(asked_us) = asked_us.take_if(|_| event.answers())
            {
                *longest_us = at_us.saturating_sub(asked_us).max(*longest_us);
            }
        }
        all.into_iter().map(|(node, (open, us))| (node, open.is_none().then_some(us))).collect()
    }

    /// Whether the request has timed out or hedged after it asked this replica. Otherwise it has
    /// only ended before the replica could answer.
    pub fn has_awaited(&self, replica: NodeId) -> bool {
        let mut later = self.steps.iter().skip_while(|it| it.node != replica || !it.event.asks());
        self.outcome == "timed_out" || later.any(|it| it.event == Event::Hedge)
    }

    /// As the HTTP API and the command line show it: with its [`Self::summary`], and the key as
    /// text in `key`, or else in `key_base64`.
    pub fn to_json(&self) -> Value {
        let mut json = json!(self);
        match self.key.as_deref().map(str::from_utf8) {
            Some(Ok(text)) => json["key"] = text.into(),
            Some(Err(_)) => json["key_base64"] = json["key"].take(),
            None => {}
        }
        json["summary"] = self.summary().into();
        json
    }

    /// Such as "no answer from n2 (up), n3 (down)". None: it has waited for none in vain.
    pub fn silence(&self) -> Option<String> {
        let are_mixed = self.unanswered.iter().any(|it| it.state != "up");
        let name = |it: &Replica| match are_mixed && it.state == "up" {
            true => format!("{it} (up)"),
            false => it.to_string(),
        };
        let all = Vec::from_iter(self.unanswered.iter().map(name));
        (!all.is_empty()).then(|| format!("no answer from {}", all.join(", ")))
    }

    /// Such as "n1 0.4 ms, n2 203.0 ms, n3 not awaited, no answer from n4".
    pub fn summary(&self) -> String {
        let part = |(node, us): (NodeId, Option<u64>)| {
            let last = self.steps.iter().rfind(|it| it.node == node && it.event.answers());
            let refusal = last.filter(|it| !matches!(it.event, Event::Found | Event::Stored));
            let refusal = refusal.map(|it| format!(" ({})", it.event)).unwrap_or_default();
            match us {
                Some(us) => Some(format!("{node} {:.1} ms{refusal}", us as f64 / 1e3)),
                None if self.unanswered.iter().any(|it| it.node == node) => None,
                None => Some(format!("{node} not awaited")),
            }
        };
        let all =
            Vec::from_iter(self.waits_us().into_iter().filter_map(part).chain(self.silence()));
        if all.is_empty() { "no replica was asked".to_string() } else { all.join(", ") }
    }
}

impl Failure {
    /// Whether too few replicas have answered. The [`Trace`] of the request names the others.
    pub fn lacks_answers(&self) -> bool {
        matches!(
            self,
            Failure::TooFewReplicas { .. }
                | Failure::TimedOut { needed: 1.., .. }
                | Failure::Refused { needed: 1.., .. }
        )
    }

    fn kind(&self) -> &'static str {
        match self {
            Failure::TooFewReplicas { .. } => "too_few_replicas",
            Failure::TimedOut { .. } => "timed_out",
            Failure::Disconnected { .. } => "disconnected",
            Failure::Refused { .. } => "refused",
            Failure::Overloaded { .. } => "overloaded",
            Failure::RateLimited { .. } => "rate_limited",
            Failure::OtherVersion { .. } => "other_version",
            Failure::Invalid(_) | Failure::RejectedByResolver(_) => "invalid",
        }
    }
}

/// A key as base64.
mod key {
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub fn serialize<S: Serializer>(key: &Option<Vec<u8>>, to: S) -> Result<S::Ok, S::Error> {
        key.as_ref().map(|it| STANDARD.encode(it)).serialize(to)
    }

    pub fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<Option<Vec<u8>>, D::Error> {
        let text = Option::<String>::deserialize(from)?;
        text.map(|it| STANDARD.decode(it)).transpose().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_replica_is_waited_for_until_it_has_stored_what_it_was_sent() {
        let mut trace = Trace::new(NodeId(1), "put", None);
        let steps = [
            (0, 1, Event::Write),
            (100, 1, Event::Versioned),
            (100, 2, Event::Write),
            (100, 3, Event::Write),
            (200, 3, Event::Versioned),
            (400, 1, Event::Stored),
            (9_100, 2, Event::Stored),
        ];
        trace.steps = steps.map(|(at_us, id, event)| Step::new(at_us, NodeId(id), event)).into();
        assert_eq!(Vec::from_iter(trace.waits_us().into_values()), [Some(400), Some(9_000), None]);
        assert!(!trace.has_awaited(NodeId(3)) && trace.summary().ends_with(", n3 not awaited"));
        trace.unanswered = vec![Replica::new(NodeId(3), "down", "west")];
        let expected = "n1 0.4 ms, n2 9.0 ms, no answer from n3 in data centre west (down)";
        assert_eq!(trace.summary(), expected);
        trace.steps[6].event = Event::DiskFull;
        trace.steps.push(Step::new(9_200, NodeId(1), Event::Hedge));
        assert!(trace.summary().contains("n2 9.0 ms (has refused: its disk is nearly full)"));
        assert!(trace.has_awaited(NodeId(3)));
    }

    #[test]
    fn any_key_survives_json_and_so_does_a_later_event() {
        let mut trace = Trace::new(NodeId(1), "get", None);
        (trace.key, trace.steps) = (Some(vec![0xff]), vec![Step::new(1, NodeId(2), Event::Hedge)]);
        let json = serde_json::to_string(&trace).unwrap();
        assert_eq!(serde_json::from_str::<Trace>(&json).unwrap(), trace);
        let later: Trace = serde_json::from_str(&json.replace("hedge", "novel")).unwrap();
        assert_eq!(later.steps[0].event, Event::Unknown);
    }
}
