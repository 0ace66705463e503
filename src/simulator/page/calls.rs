//! Follows each request of a client: its rounds, the answers that count for it, and its reply.

use super::meaning::{Phase, Response};
use super::recorder::{Draft, Recorder};
use super::trace::{self, Arrow, Kind, Moment, Tone, clipped, lane, list, quoted};
use super::versions::{Merged, Reader, is_linearizable};
use crate::scenario::{ClientRequest, answer_text};
use crate::world::World;
use bytes::Bytes;
use quorate_api::{Failure, Operation, Outcome, Reply, RequestId};
use quorate_protocol::ClientTag;
use quorate_protocol::watch::{Purpose, coming_owners};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Answer, Record};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub(super) struct Calls {
    /// In the order of the trace's requests.
    pub all: Vec<Call>,
    by_tag: BTreeMap<ClientTag, usize>,
    /// The statement of the request that is about to be sent.
    expected: Option<ClientRequest>,
    /// The request whose reply was last saved under each name.
    named: BTreeMap<String, usize>,
    /// By coordinator and id.
    pub rounds: BTreeMap<(NodeId, RequestId), Round>,
    /// For each key, its conflict strategy and the merge of all acknowledged writes.
    pub acknowledged: BTreeMap<Bytes, (&'static str, Record)>,
}

pub(super) struct Call {
    pub request: ClientRequest,
    pub is_write: bool,
    pub sent: Option<Moment>,
    /// How many answers its level needs. None: that depends on who answers.
    needed: Option<usize>,
    /// The request whose reply is its context.
    pub context: Option<usize>,
    /// Its latest one.
    round: Option<RequestId>,
    /// What a write has last sent to the replicas.
    pub record: Option<Record>,
    /// For a read, what had been acknowledged when it began.
    pub due: Option<Record>,
    /// For a read, the writes whose versions it has returned.
    pub has_shown: Vec<usize>,
    pub ending: Option<Ending>,
}

pub(super) struct Ending {
    pub at: Option<Moment>,
    /// So many requests had been sent by then.
    pub calls: usize,
    /// The context token. None: it has failed.
    pub token: Option<Bytes>,
    pub shown: String,
}

/// One attempt of a coordinator, for a client or for a job of its own.
#[derive(Clone)]
pub(super) struct Round {
    pub call: Option<usize>,
    /// The other requests whose commands its proposal includes.
    pub riders: Vec<usize>,
    pub purpose: Purpose,
    pub key: Option<Bytes>,
    begun: Option<Moment>,
    asked: BTreeSet<NodeId>,
    /// For each phase, the replicas that count and the arrivals of their answers.
    counted: BTreeMap<Phase, BTreeMap<NodeId, Option<Moment>>>,
    found: BTreeMap<NodeId, Option<Record>>,
}

impl Call {
    fn key(&self) -> Option<Bytes> {
        Some(self.request.key.clone())
            .filter(|_| !matches!(self.request.operation, Operation::Scan(_)))
    }

    /// The lane that it is drawn in.
    pub fn client(&self) -> String {
        format!("c{}", self.request.node.0)
    }
}

impl Calls {
    pub fn sent(&self, tag: ClientTag) -> Option<Moment> {
        self.all[*self.by_tag.get(&tag)?].sent
    }

    pub fn get(&self, tag: ClientTag) -> Option<&Call> {
        self.by_tag.get(&tag).map(|it| &self.all[*it])
    }

    pub fn is_write(&self, tag: ClientTag) -> bool {
        self.get(tag).is_some_and(|it| it.is_write)
    }

    /// What a renewed round asks follows from the last answer before.
    pub fn renew(&mut self, node: NodeId, id: RequestId, next: RequestId, riders: &[ClientTag]) {
        let Some(round) = self.rounds.get(&(node, id)).cloned() else { return };
        let riders = Vec::from_iter(riders.iter().filter_map(|it| self.by_tag.get(it).copied()));
        round.call.iter().chain(&riders).for_each(|call| self.all[*call].round = Some(next));
        let begun = round.counted.values().flat_map(|it| it.values()).max().copied().flatten();
        let (begun, asked) = (begun.or(round.begun), BTreeSet::new());
        self.rounds.insert((node, next), Round { begun, asked, riders, ..round });
    }

    /// The causes of a round's message to a replica. The first one follows from the round itself.
    pub fn asks(
        &mut self,
        from: NodeId,
        id: RequestId,
        to: NodeId,
        step: Option<Moment>,
    ) -> Vec<Option<Moment>> {
        let round = self.rounds.get_mut(&(from, id));
        vec![step, round.and_then(|it| it.begun.filter(|_| it.asked.insert(to)))]
    }
}

fn counts(response: &Response, phase: Option<Phase>) -> Option<Phase> {
    phase.filter(|_| matches!(response, Response::Found(_) | Response::Stored { has_newer: false }))
}

impl Recorder {
    /// Before the request itself, which has lost the names of the script.
    pub fn expect_request(&mut self, request: &ClientRequest) {
        self.calls.expected = Some(request.clone());
    }

    pub(super) fn request(&mut self, world: &World, tag: ClientTag, node: NodeId) {
        let Some(request) = self.calls.expected.take() else { return };
        let text = clipped(&format!("{} {}", request.verb(), request.arguments()), 120);
        let (level, needed) = level(world, &request);
        let name = request.context.as_deref().map(|it| it.trim_end_matches('?'));
        let context = name.and_then(|it| self.calls.named.get(it).copied());
        let due = self.calls.acknowledged.get(&request.key).map(|it| it.1.clone());
        let is_write = !request.operation.is_read();
        let call = Call {
            request,
            is_write,
            sent: None,
            needed,
            context,
            round: None,
            record: None,
            due,
            has_shown: Vec::new(),
            ending: None,
        };
        if call.key().is_some_and(|key| !self.keys.contains_key(&key)) {
            return;
        }
        let client = call.client();
        let mut label = format!("{client}: {text}");
        let mut says =
            format!("Client {client} sends {node} request #{tag}, “{text}”, at level {level}.");
        let seen = context.and_then(|it| Some((it, self.calls.all[it].ending.as_ref()?)));
        if let Some((earlier, Ending { shown, .. })) = seen {
            let (number, earlier) = (self.trace.requests[earlier].number, &self.calls.all[earlier]);
            let had = if earlier.is_write { "its write".to_string() } else { shown.clone() };
            let how =
                if is_linearizable(world, &call.request.key) { "condition" } else { "context" };
            label += &format!(", having seen {had}");
            says += &format!(" Its {how} is the version of request #{number}: it has seen {had}.");
        }
        let (index, causes) = (self.calls.all.len(), vec![seen.and_then(|it| it.1.at)]);
        let sent = self.add(Draft {
            lane: -lane(node),
            causes,
            key: call.key(),
            request: Some(index),
            arrow: Some(Arrow::Instant { to: lane(node) }),
            ..Draft::new(Kind::Request, node, label, says)
        });
        let (answers, outcome) = (Vec::new(), None);
        let shown =
            trace::Request { number: tag, node, text, level, sent: self.now(), answers, outcome };
        self.trace.requests.push(shown);
        self.calls.by_tag.insert(tag, index);
        self.calls.all.push(Call { sent, ..call });
    }

    pub(super) fn begun(
        &mut self,
        node: NodeId,
        id: RequestId,
        (client, purpose): (Option<ClientTag>, Purpose),
        key: Option<Bytes>,
    ) {
        let mut call = client.and_then(|tag| self.calls.by_tag.get(&tag).copied());
        if let Some(call) = call {
            self.calls.all[call].round = Some(id);
        } else if let Purpose::Scan { scan, .. } = purpose {
            call = self.calls.rounds.get(&(node, scan)).and_then(|it| it.call);
        }
        let begun = match (call, &key) {
            (None, Some(key)) => self.job(node, purpose, key),
            _ => call.and_then(|it| self.calls.all[it].sent),
        };
        let (riders, asked, counted, found) = Default::default();
        let round = Round { call, riders, purpose, key, begun, asked, counted, found };
        self.calls.rounds.insert((node, id), round);
    }

    /// A round that no client has asked for.
    fn job(&mut self, node: NodeId, purpose: Purpose, key: &Bytes) -> Option<Moment> {
        let (name, mut causes) = (quoted(key), Vec::new());
        let (label, why) = match purpose {
            Purpose::Reply | Purpose::Delete | Purpose::Scan { .. } => return None,
            Purpose::Handoff { to } => match self.disks.hint(node, to, key) {
                Some(hint) => {
                    causes = vec![hint, self.members.latest_verdict(node, to)];
                    (
                        format!("delivers its hint for {to}"),
                        format!("it has a hint that {to} may have missed a write, and {to} is up"),
                    )
                }
                None => (format!("repairs {name}"), "its owners may differ".to_string()),
            },
            Purpose::HandBack { .. } => {
                (format!("hands {name} back"), "it has stood in for an owner".into())
            }
            Purpose::Rebuild => (format!("rebuilds {name}"), "a copy is damaged".into()),
            Purpose::Collect { .. } => (
                format!("checks whether {name} can shrink"),
                "a tombstone or a context may no longer be needed".into(),
            ),
            Purpose::Expire => (format!("lets {name} expire"), "its value has expired".into()),
        };
        causes.push(self.cause());
        let says = format!("{node} reads {name} from its owners, and repairs them, because {why}.");
        let draft = Draft::new(Kind::Repair, node, format!("{node} {label}"), says);
        self.add(Draft { causes, key: Some(key.clone()), ..draft })
    }

    /// Adds to the arrival of an answer what it means for its request.
    pub(super) fn count(
        &self,
        round: (NodeId, RequestId),
        from: NodeId,
        (response, phase): (&Response, Option<Phase>),
        draft: &mut Draft,
    ) {
        draft.tone = matches!(response, Response::Refused | Response::Stored { has_newer: true })
            .then_some(Tone::Warn);
        let Some(it @ Round { call: Some(call), .. }) = self.calls.rounds.get(&round) else {
            return;
        };
        let (number, call) = (self.trace.requests[*call].number, &self.calls.all[*call]);
        let Some(phase) = counts(response, phase).filter(|it| *it != Phase::Repair) else { return };
        let others = it.counted.get(&phase).into_iter().flatten().filter(|it| *it.0 != from);
        let count = others.count() + 1;
        let (label, says) = match call.needed.filter(|_| it.purpose == Purpose::Reply) {
            _ if call.ending.is_some() => {
                (" (after the reply)".into(), format!("Request #{number} has its reply already."))
            }
            Some(needed) if count <= needed => (
                format!(" ({count} of {needed})"),
                format!("The level of request #{number} needs {needed}, and this makes {count}."),
            ),
            _ => (String::new(), format!("For request #{number}, this makes {count}.")),
        };
        draft.label += &label;
        draft.says += &format!(" {says}");
    }

    pub(super) fn answered(
        &mut self,
        round: (NodeId, RequestId),
        from: NodeId,
        (response, phase): (&Response, Option<Phase>),
        arrival: Option<Moment>,
    ) {
        let at = self.now();
        let Some(round) = self.calls.rounds.get_mut(&round) else { return };
        if let Some(phase) = counts(response, phase) {
            round.counted.entry(phase).or_default().insert(from, arrival);
        }
        let verb = match response {
            Response::Found(record) => {
                round.found.insert(from, record.clone());
                phase.unwrap_or(Phase::Read).verb()
            }
            Response::Versioned => "issued",
            Response::Stored { has_newer: true } => "has newer",
            Response::Stored { has_newer: false } => phase.unwrap_or(Phase::Write).verb(),
            Response::Refused => "refused",
        };
        for call in round.call.iter().chain(&round.riders) {
            self.trace.requests[*call].answers.push(trace::Answer {
                at,
                node: from,
                verb,
                is_ack: counts(response, phase).is_some(),
            });
        }
    }

    pub fn reply(&mut self, world: &World, tag: ClientTag, reply: &Reply) {
        let Some(index) = self.calls.by_tag.get(&tag).copied() else { return };
        let cause = self.cause();
        let call = &self.calls.all[index];
        let (node, client, text) =
            (call.request.node, call.client(), &self.trace.requests[index].text);
        let (shown, token, tone) = outcome(&call.request.operation, reply);
        let (label, says) = match reply {
            Reply::Failed(failure) => {
                let why = clipped(&failure.to_string(), 400);
                (
                    format!("{shown}: {why}"),
                    format!("The outcome of request #{tag}, “{text}”, is “{shown}”: {why}."),
                )
            }
            Reply::Written { .. } => (
                shown.clone(),
                format!("{node} tells {client} that request #{tag}, “{text}”, is done."),
            ),
            Reply::Read(_) | Reply::Sum(_) => {
                (shown.clone(), format!("{node} answers request #{tag}, “{text}”, with {shown}."))
            }
        };
        let mut draft = Draft {
            causes: vec![cause],
            key: call.key(),
            request: Some(index),
            tone: Some(tone),
            arrow: Some(Arrow::Instant { to: -lane(node) }),
            ..Draft::new(Kind::Request, node, format!("{client} is told: {label}"), says)
        };
        let found = self.give_reasons(world, call, reply, &mut draft);
        let (at, calls) = (self.add(draft), self.calls.all.len());
        self.trace.requests[index].outcome =
            Some(trace::Outcome { at: self.now(), text: label, tone });
        let call = &mut self.calls.all[index];
        self.calls
            .named
            .extend(call.request.name.clone().filter(|_| token.is_some()).zip(Some(index)));
        call.ending = Some(Ending { at, calls, token, shown });
        match reply {
            Reply::Written { .. } => self.acknowledge(world, index),
            Reply::Read(_) | Reply::Sum(_) => self.check_freshness(world, index, found),
            Reply::Failed(_) => {}
        }
    }

    fn name_unreachable(&self, world: &World, call: &Call, draft: &mut Draft) {
        let Some((node, key)) = world.node(call.request.node).zip(call.key()) else { return };
        for owner in world.owners(&key).iter().filter(|it| !node.health(**it).is_alive()) {
            let (id, health) = (call.request.node, node.health(*owner).name());
            draft.says += &format!(" {id} sees the owner {owner} as {health}.");
            draft.causes.push(self.members.latest_verdict(id, *owner));
        }
    }

    /// Says from which answers a reply follows. Returns the merge of the records that were read.
    fn give_reasons(
        &self,
        world: &World,
        call: &Call,
        reply: &Reply,
        draft: &mut Draft,
    ) -> Option<Record> {
        let node = call.request.node;
        if let Reply::Failed(failure) = reply {
            let is_gone = matches!(failure, Failure::Disconnected { .. });
            draft.causes.extend([call.sent, self.faults.latest_of(node).filter(|_| is_gone)]);
        }
        if let Reply::Failed(Failure::TooFewReplicas { .. }) = reply {
            self.name_unreachable(world, call, draft);
        }
        let round = self.calls.rounds.get(&(node, call.round?))?;
        let reader = Reader::new(world, &self.origins, round.key.as_ref()?);
        if let Some(leader) = round.call.filter(|it| Some(*it) != draft.request) {
            let number = self.trace.requests[leader].number;
            draft.says += &format!(" It has shared the round of request #{number}.");
        }
        let held = |(id, it): (&NodeId, &Option<Record>)| {
            format!("{id} had {}", reader.versions(it.iter().flat_map(Record::siblings)))
        };
        let has_values = matches!(reply, Reply::Read(_) | Reply::Sum(_));
        let is_mismatch = matches!(reply, Reply::Failed(Failure::OtherVersion { .. }));
        if !round.found.is_empty() && (is_mismatch || has_values) {
            draft.says += &format!(" {}.", list(round.found.iter().map(held), ""));
        }
        if let Some((phase, counted)) = round.counted.last_key_value() {
            let read = round.counted.get(&Phase::Read).filter(|_| *phase == Phase::Repair);
            draft
                .causes
                .extend(counted.values().chain(read.into_iter().flat_map(|it| it.values())));
            let (who, level) = (list(counted.keys(), ""), &self.trace.requests[round.call?].level);
            let have = if counted.len() == 1 { "has" } else { "have" };
            draft.says += &match (reply, phase) {
                (Reply::Written { .. }, _) => {
                    format!(" {who} {have} {} it, and its level is {level}.", phase.verb())
                }
                (_, Phase::Repair) if has_values => {
                    format!(" The reply has waited for the repair of {who}.")
                }
                _ => String::new(),
            };
        }
        let resolver = reader.resolver.as_ref().filter(|_| !round.found.is_empty())?;
        let mut merged = None::<Record>;
        for record in round.found.values().flatten() {
            let next =
                merged.as_ref().map_or_else(|| record.clone(), |it| resolver.merge(it, record));
            if merged.as_ref().is_some_and(|it| it != record) && has_values {
                draft.says += &reader.reason(&Merged::of(merged.as_ref(), Some(record), &next));
            }
            merged = Some(next);
        }
        Some(merged.unwrap_or_default())
    }
}

/// The level of a request in words, and how many answers it needs.
fn level(world: &World, request: &ClientRequest) -> (String, Option<usize>) {
    let n = world.owners(&request.key).len();
    let level = match is_linearizable(world, &request.key) {
        true => quorate_api::Level::Quorum,
        false => {
            request.clone().in_keyspace(world.keyspaces()).level(world.replication_of(request.node))
        }
    };
    if !coming_owners(world.routing(), &request.key).is_empty() {
        (format!("{level}, while the key moves"), None)
    } else if level != level.plain() || matches!(request.operation, Operation::Scan(_)) {
        (level.to_string(), None)
    } else {
        (format!("{level} ({} of {n})", level.needed(n)), Some(level.needed(n)))
    }
}

/// A reply in a few words, and its context token.
fn outcome(operation: &Operation, reply: &Reply) -> (String, Option<Bytes>, Tone) {
    let shown = |it: &Answer| {
        (clipped(&answer_text(operation, it), 200), Some(it.context.clone()), Tone::Good)
    };
    match reply {
        Reply::Written { context, .. } => ("done".into(), Some(context.clone()), Tone::Good),
        Reply::Read(answer) => shown(answer),
        Reply::Sum(stored) => shown(stored),
        Reply::Failed(failure) => match failure.outcome() {
            Outcome::NotDone => ("not done".into(), None, Tone::Bad),
            Outcome::Unknown => ("unknown".into(), None, Tone::Warn),
        },
    }
}
