//! Messages in words.

use super::recorder::Recorder;
use super::trace::{Kind, clipped, list, quoted};
use super::versions::Reader;
use crate::world::World;
use bytes::Bytes;
use quorate_api::peer::Content;
use quorate_api::{KeyRequest, Message, Refused, RequestId};
use quorate_protocol::storage::SYSTEM_PREFIX;
use quorate_protocol::watch::Purpose;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Change, Record};

#[derive(Clone, Default)]
pub(super) struct Meaning {
    pub kind: Kind,
    /// A few words.
    pub name: String,
    /// A sentence about its sender.
    pub says: String,
    pub key: Option<Bytes>,
    pub request: Option<usize>,
    pub role: Role,
}

/// The part of a message in a coordinator's round.
#[derive(Clone, Default)]
pub(super) enum Role {
    #[default]
    None,
    /// A failure detector goes by it.
    SignOfLife,
    Asks(RequestId, Phase),
    /// With the phase that it belongs to, if it counts for one.
    Answers(RequestId, Response, Option<Phase>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Phase {
    Read,
    Write,
    Repair,
    Prepare,
    Accept,
    Collect,
}

#[derive(Clone)]
pub(super) enum Response {
    Found(Option<Record>),
    Versioned,
    Stored { has_newer: bool },
    Refused,
}

impl Phase {
    /// What a replica has done that has answered.
    pub fn verb(self) -> &'static str {
        match self {
            Phase::Read => "answered",
            Phase::Write | Phase::Collect => "stored",
            Phase::Repair => "repaired",
            Phase::Prepare => "promised",
            Phase::Accept => "accepted",
        }
    }
}

fn siblings(
    record: Option<&Record>,
) -> impl Iterator<Item = quorate_strategies::conflict::Sibling<'_>> {
    record.into_iter().flat_map(Record::siblings)
}

impl Recorder {
    pub(super) fn meaning(
        &self,
        world: &World,
        from: NodeId,
        to: NodeId,
        message: &Message,
    ) -> Meaning {
        match message {
            Message::Apply { request, .. }
            | Message::Merge { request, .. }
            | Message::Relay { request, .. }
            | Message::Read { request }
            | Message::ReadSynced { request }
            | Message::Prepare { request, .. }
            | Message::Accept { request, .. }
            | Message::Collect { request, .. } => self.asking(world, (from, to), request, message),
            Message::Applied { id, .. }
            | Message::Stored { id, .. }
            | Message::Relayed { id, .. }
            | Message::Found { id, .. }
            | Message::Listed { id, .. }
            | Message::Refused { id, .. } => self.answering(world, (from, to), *id, message),
            Message::List(it) => Meaning {
                name: "list a range".into(),
                says: format!("{from} asks {to} for the records in a range of tokens."),
                role: Role::Asks(it.id, Phase::Read),
                ..self.of_round(from, it.id, None)
            },
            _ => background(from, to, message),
        }
    }

    /// What all messages of a coordinator's round have in common.
    fn of_round(&self, coordinator: NodeId, id: RequestId, key: Option<Bytes>) -> Meaning {
        let round = self.calls.rounds.get(&(coordinator, id));
        let key = key.or_else(|| round?.key.clone());
        let kind = match round.map(|it| it.purpose) {
            _ if key.as_ref().is_some_and(|it| it.starts_with(SYSTEM_PREFIX)) => Kind::Membership,
            Some(Purpose::Reply | Purpose::Delete | Purpose::Scan { .. }) => Kind::Replication,
            _ => Kind::Repair,
        };
        Meaning { kind, key, request: round.and_then(|it| it.call), ..Meaning::default() }
    }

    fn asking(
        &self,
        world: &World,
        (from, to): (NodeId, NodeId),
        asked: &KeyRequest,
        message: &Message,
    ) -> Meaning {
        let mut meaning = self.of_round(from, asked.id, Some(asked.key.clone()));
        if meaning.kind == Kind::Membership {
            return self.voting(from, to, asked.id, message, meaning);
        }
        let (reader, key) = (Reader::new(world, &self.origins, &asked.key), quoted(&asked.key));
        let both = |it: &Record| (reader.values(it.siblings()), reader.versions(it.siblings()));
        let is_write = meaning.request.is_some_and(|it| self.calls.all[it].is_write)
            || matches!(message, Message::Relay { .. })
            || self.messages.is_relaying;
        let (phase, name, what) = match message {
            Message::Apply { change, .. } => {
                let change = change_text(change);
                (
                    Phase::Write,
                    change.clone(),
                    format!("to create a version of {key} for “{change}”"),
                )
            }
            Message::Merge { record, .. } | Message::Relay { record, .. } if is_write => {
                let (values, versions) = both(record);
                meaning.kind = Kind::Replication;
                (
                    Phase::Write,
                    format!("write {values}"),
                    format!("to merge {versions} into its copy of {key}"),
                )
            }
            Message::Merge { record, .. } => {
                let (values, versions) = both(record);
                meaning.kind = Kind::Repair;
                (
                    Phase::Repair,
                    format!("repair with {values}"),
                    format!("to repair its copy of {key} with {versions}"),
                )
            }
            Message::Prepare { ballot, .. } => {
                let ballot = self.origins.ballot(*ballot);
                let what = format!(
                    "to send its value of {key}, and to promise that it accepts nothing below \
                     {ballot}"
                );
                (Phase::Prepare, "prepare".into(), what)
            }
            Message::Accept { ballot, record, .. } => {
                let ((values, versions), ballot) = (both(record), self.origins.ballot(*ballot));
                (
                    Phase::Accept,
                    format!("accept {values}"),
                    format!("to accept {versions} for {key}, in {ballot}"),
                )
            }
            Message::Collect { .. } => (
                Phase::Collect,
                format!("remove {key}"),
                format!("to remove its record of {key}, which is no longer needed"),
            ),
            _ => (Phase::Read, format!("read {key}"), format!("for its copy of {key}")),
        };
        let whom = if to == from { "its own replica".to_string() } else { to.to_string() };
        let mut says = format!("{from} asks {whom} {what}.");
        if let Message::Relay { others, .. } = message {
            says += &format!(" {to} passes it on to {}.", list(others.iter(), "nobody"));
        }
        if asked.stand_in {
            says += &format!(" {to} stands in for an owner that is down.");
        }
        Meaning { name, says, role: Role::Asks(asked.id, phase), ..meaning }
    }

    /// The members decide each epoch by Paxos, on a key of their own.
    fn voting(
        &self,
        from: NodeId,
        to: NodeId,
        id: RequestId,
        message: &Message,
        meaning: Meaning,
    ) -> Meaning {
        let (phase, name, what) = match message {
            Message::Prepare { .. } => (Phase::Prepare, "prepare an epoch", "for its promise in"),
            Message::Accept { .. } => {
                (Phase::Accept, "accept an epoch", "to accept its proposal in")
            }
            _ => (Phase::Read, "read an epoch", "about"),
        };
        let says = format!("{from} asks {to} {what} the vote on an epoch.");
        Meaning { name: name.into(), says, role: Role::Asks(id, phase), ..meaning }
    }

    fn answering(
        &self,
        world: &World,
        (from, to): (NodeId, NodeId),
        id: RequestId,
        message: &Message,
    ) -> Meaning {
        let work = self.messages.work.get(&(from, to, id));
        let mut meaning = self.of_round(to, id, work.and_then(|it| it.key.clone()));
        meaning.kind = work.map_or(meaning.kind, |it| it.kind);
        let (phase, key) = (work.map(|it| it.phase), meaning.key.clone().unwrap_or_default());
        let reader = Reader::new(world, &self.origins, &key);
        let both = |it| match meaning.kind {
            Kind::Membership => ("its vote".to_string(), "its vote on an epoch".to_string()),
            _ => (reader.values(siblings(it)), reader.versions(siblings(it))),
        };
        let (response, name, what) = match message {
            Message::Applied { record, .. } => {
                let (values, versions) = both(Some(record));
                let what = format!("has created the version, and returns its record: {versions}");
                (Response::Versioned, format!("new record {values}"), what)
            }
            Message::Found { record, .. } => {
                let (values, versions) = both(record.as_ref());
                let (name, what) = match phase {
                    Some(Phase::Prepare) => (format!("promise, has {values}"), "promises, and has"),
                    _ => (format!("has {values}"), "answers that it has"),
                };
                (Response::Found(record.clone()), name, format!("{what} {versions}"))
            }
            Message::Listed { records, .. } => {
                let name = format!("records: {}", records.len());
                (Response::Found(None), name.clone(), format!("lists the range ({name})"))
            }
            Message::Refused { reason, .. } | Message::Relayed { refused: Some(reason), .. } => {
                (Response::Refused, "refusal".into(), format!("refuses: {}", self.refusal(reason)))
            }
            Message::Stored { newer_version: Some(_), .. }
            | Message::Relayed { newer_version: Some(_), .. } => {
                let what = "acknowledges, but has had a newer version since before the write";
                (
                    Response::Stored { has_newer: true },
                    "ack, has a newer version".into(),
                    what.into(),
                )
            }
            _ => {
                let what = "acknowledges: it has merged the record, and the result is on its disk";
                let what =
                    if phase == Some(Phase::Accept) { "has accepted the proposal" } else { what };
                (Response::Stored { has_newer: false }, "ack".into(), what.into())
            }
        };
        let who = match message {
            Message::Relayed { owner, .. } => format!("{from} reports that {owner}"),
            _ if from == to => format!("{from}'s own replica"),
            _ => from.to_string(),
        };
        let role = Role::Answers(id, response, phase);
        Meaning { name, says: format!("{who} {what}."), role, ..meaning }
    }

    fn refusal(&self, reason: &Refused) -> String {
        match reason {
            Refused::OtherBallot { promised } => {
                format!("it has promised the higher {}", self.origins.ballot(*promised))
            }
            _ => clipped(&reason.to_string(), 400),
        }
    }
}

fn change_text(change: &Change) -> String {
    match change {
        Change::Put(payload) => format!("put {}", quoted(&payload.value)),
        Change::Delete => "delete".to_string(),
        Change::Increment(amount) => format!("add {amount}"),
        Change::Set(it) => {
            let (verb, all) =
                if it.remove.is_empty() { ("add", &it.add) } else { ("remove", &it.remove) };
            format!("{verb} {}", list(all.iter().map(|it| quoted(it.as_bytes())), "nothing"))
        }
    }
}

/// A message that is about no single key.
fn background(from: NodeId, to: NodeId, message: &Message) -> Meaning {
    let mut role = Role::None;
    let (kind, name, what): (_, String, String) = match message {
        Message::Heartbeat { .. } => {
            role = Role::SignOfLife;
            (Kind::Heartbeat, "heartbeat".into(), "a heartbeat".into())
        }
        Message::Gossip { .. } => {
            (Kind::Heartbeat, "gossip".into(), "a digest of what it knows of the members".into())
        }
        Message::GossipReply { .. } => {
            (Kind::Heartbeat, "gossip reply".into(), "what it knows better of the members".into())
        }
        Message::Compare { .. } => (
            Kind::AntiEntropy,
            "summary".into(),
            "a summary of the records that both own, to compare".into(),
        ),
        Message::Records { .. } => (
            Kind::AntiEntropy,
            "hashes".into(),
            "hashes of the records in a range that differs".into(),
        ),
        Message::Fetch { .. } | Message::FetchMissing { .. } => (
            Kind::Membership,
            "fetch records".into(),
            format!("a request for the records that {from} must own"),
        ),
        Message::Fetched { records, .. } => {
            let keys = list(records.iter().map(|it| quoted(&it.0)), "no further key");
            (Kind::Membership, format!("records of {keys}"), format!("the records of {keys}"))
        }
        Message::AskEpoch { epoch, .. } => (
            Kind::Membership,
            format!("in epoch {epoch}?"),
            format!("the question whether it is in epoch {epoch}, too"),
        ),
        Message::InEpoch { .. } => {
            (Kind::Membership, "same epoch".into(), "the answer that it is in that epoch".into())
        }
        _ => {
            role = if matches!(message, Message::Detector(_)) { Role::SignOfLife } else { role };
            notice(message)
        }
    };
    Meaning { kind, name, says: format!("{from} sends {to} {what}."), role, ..Meaning::default() }
}

fn notice(message: &Message) -> (Kind, String, String) {
    let (kind, name, what) = match message {
        Message::Detector(it) => match &it.content {
            Content::Opaque(bytes) => {
                let what = format!("a message of its failure detector: {}", quoted(bytes));
                return (Kind::Heartbeat, format!("detector {}", quoted(bytes)), what);
            }
            _ => (Kind::Heartbeat, "detector", "a message about which failure detector each has"),
        },
        Message::Load(_) => (Kind::Heartbeat, "load", "its load, for the selection strategy"),
        Message::Probe(_) => (Kind::Heartbeat, "probe", "a request for its load"),
        Message::Mark(_) => (Kind::Heartbeat, "mark", "the mark of its latest commit"),
        Message::AskTime(_) => (Kind::Heartbeat, "ask time", "a request for its time"),
        Message::Time(_) => (Kind::Heartbeat, "time", "its time"),
        Message::Hashes(_) => (Kind::AntiEntropy, "hashes", "hashes of records that differ"),
        Message::AskBlock(_) => {
            (Kind::Membership, "fetch a block", "a request for the records that it must own")
        }
        Message::Block(_) => (Kind::Membership, "block", "a block of the records asked for"),
        Message::Epoch(_) => (Kind::Membership, "epoch", "the epoch that it is in"),
        Message::Offer(_) => (Kind::Membership, "features", "the features that it supports"),
        Message::Fenced(_) => (Kind::Membership, "fence", "its progress in fencing a keyspace"),
        Message::Vote(_) => (Kind::Membership, "recovery", "its vote in a recovery"),
        Message::Intent(_) => (Kind::Membership, "intent", "the change that it will propose"),
        Message::Measure(_) => (Kind::Membership, "measure", "a request to measure its ranges"),
        Message::Measured(_) => (Kind::Membership, "measured", "the size and load of its ranges"),
        Message::Witness(_) => (Kind::Membership, "witness", "word that it knows the epoch"),
        _ => (Kind::Membership, "notice", "a notice about the cluster"),
    };
    (kind, name.into(), what.into())
}
