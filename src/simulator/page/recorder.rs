//! Hands each note to the part that explains it, and keeps track of what the present step is for.

use super::calls::Calls;
use super::disks::Disks;
use super::faults::Faults;
use super::findings::Discard;
use super::members::Members;
use super::messages::Messages;
use super::trace::{self, Arrow, Event, Kind, Lane, Moment, Tone, Trace, clipped, lane, quoted};
use super::versions::Origins;
use super::{EVENTS_MAX, Narrowing, PageError, Story, TEXT_BYTES};
use crate::note::Note;
use crate::scenario::event_text;
use crate::text::format_ms;
use crate::world::World;
use bytes::Bytes;
use quorate_api::{Failure, Reply};
use quorate_protocol::storage::SYSTEM_PREFIX;
use quorate_protocol::watch::{Sight, Watched};
use quorate_protocol::{self as protocol, Effect, Input, Timer};
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, VecDeque};

pub(crate) struct Recorder {
    pub(super) trace: Trace,
    pub(super) narrowing: Narrowing,
    pub(super) now_us: u64,
    pub(super) line: usize,
    /// The position of each key in the trace.
    pub(super) keys: BTreeMap<Bytes, usize>,
    texts: BTreeMap<String, usize>,
    /// Of all sentences and copies.
    pub(super) bytes: usize,
    step: Step,
    pub(super) calls: Calls,
    pub(super) messages: Messages,
    pub(super) disks: Disks,
    pub(super) faults: Faults,
    pub(super) members: Members,
    pub(super) origins: Origins,
    pub(super) discards: Vec<Discard>,
}

/// The step that a node is taking.
#[derive(Default)]
struct Step {
    /// Of the input or the message that it is handling.
    cause: Option<Moment>,
    /// A timer has begun it, and has not caused an event yet.
    timer: Option<(NodeId, Timer)>,
    effects: usize,
    sights: VecDeque<Watched>,
    /// The cause of each waiting message of the node to itself.
    own: VecDeque<Option<Moment>>,
}

/// An event before it has its place in the trace.
#[derive(Default)]
pub(super) struct Draft {
    pub kind: Kind,
    pub lane: Lane,
    pub label: String,
    pub says: String,
    /// None stands for one that the page leaves out.
    pub causes: Vec<Option<Moment>>,
    pub key: Option<Bytes>,
    pub request: Option<usize>,
    pub tone: Option<Tone>,
    pub arrow: Option<Arrow>,
}

impl Draft {
    pub fn new(kind: Kind, node: NodeId, label: String, says: String) -> Draft {
        Draft { kind, lane: lane(node), label, says, ..Draft::default() }
    }
}

impl Recorder {
    pub(super) fn new(story: &Story, nodes: u16, keys: Vec<Bytes>, narrowing: &Narrowing) -> Self {
        let line = |(line, statement): &(usize, _)| (*line, clipped(&format!("{statement}"), 400));
        let key = |key: &Bytes| trace::Key { name: quoted(key), ..Default::default() };
        let trace = Trace {
            title: clipped(&story.title, 200),
            narrowed: narrowed(narrowing),
            script: story.statements.iter().map(line).collect(),
            nodes: (0..nodes).map(|_| trace::Node::default()).collect(),
            keys: keys.iter().map(key).collect(),
            ..Trace::default()
        };
        let mut recorder = Recorder {
            trace,
            narrowing: narrowing.clone(),
            now_us: narrowing.from_us,
            line: story.statements.first().map_or(0, |it| it.0),
            keys: keys.into_iter().zip(0..).collect(),
            texts: BTreeMap::new(),
            bytes: 0,
            step: Step::default(),
            calls: Calls::default(),
            messages: Messages::default(),
            disks: Disks::default(),
            faults: Faults::default(),
            members: Members::default(),
            origins: Origins::default(),
            discards: Vec::new(),
        };
        let (label, says) = match narrowing.from_us {
            0 => ("the cluster starts", "The first members start, with empty disks."),
            _ => ("the page begins", "The page leaves out what has happened before."),
        };
        recorder.add(Draft { label: label.into(), says: says.into(), ..Draft::default() });
        recorder
    }

    pub fn is_on(&self, now_us: u64) -> bool {
        self.narrowing.until_us.is_none_or(|until_us| now_us <= until_us)
    }

    pub fn set_time(&mut self, now_us: u64) {
        self.now_us = now_us;
    }

    pub(super) fn require_room(&self) -> Result<(), PageError> {
        let (at_us, events, bytes) = (self.now_us, self.trace.events.len(), self.bytes);
        match events > EVENTS_MAX || bytes > TEXT_BYTES {
            true => Err(PageError::TooLarge { at_us, events, bytes }),
            false => Ok(()),
        }
    }

    pub(super) fn begin_statement(&mut self, world: &World, line: usize) {
        self.line = line;
        self.faults.is_running = true;
        self.follow_epoch(world);
    }

    pub fn note(&mut self, world: &World, note: Note) {
        match note {
            Note::Request(tag, node, _) => self.request(world, tag, node),
            Note::Disconnected(tag, _) => {
                let maybe_done = self.calls.is_write(tag);
                self.reply(world, tag, &Reply::Failed(Failure::Disconnected { maybe_done }));
            }
            Note::Arrives(packet) => self.arrives(world, packet),
            Note::Missed(packet) => self.missed(packet, "is down"),
            Note::Refused(packet) => self.missed(packet, "does not know the sender"),
            Note::Lost(from, to, cause) => self.lost(from, to, cause),
            Note::Takes(node, input) => self.takes(world, node, input),
            Note::Does(node, effect) => {
                self.take_sights(world, node, self.step.effects);
                self.step.effects += 1;
                self.does(world, node, effect);
            }
            Note::Machine(node, incident) => self.incident(world, node, incident),
            Note::Network(rewiring) => self.rewiring(rewiring),
            Note::Operator(operation) => self.operation(operation),
        }
    }

    /// Before the effects of a step: what the node has done between them.
    pub fn expect_sights(&mut self, sights: Vec<Watched>) {
        self.step.sights = sights.into();
    }

    /// After its effects.
    pub fn stepped(&mut self, world: &World, node: NodeId) {
        self.take_sights(world, node, usize::MAX);
        self.end_batch(node);
        self.follow_verdicts(world, node);
        self.follow_epoch(world);
        self.step = Step::default();
    }

    fn takes(&mut self, world: &World, node: NodeId, input: &Input) {
        self.step = Step::default();
        self.step.cause = match input {
            Input::Client { tag, .. } => self.calls.sent(*tag),
            Input::Timer(timer) => return self.step.timer = Some((node, *timer)),
            Input::Disconnected { peer } => self.faults.latest_of(*peer),
            Input::Loaded { ticket, .. } | Input::Scanned { ticket, .. } => {
                self.disks.end_read(node, *ticket)
            }
            Input::Saved { result, .. } => self.saved(world, node, result),
            Input::Change { .. } | Input::Resize { .. } => self.faults.order,
            _ => None,
        };
    }

    fn take_sights(&mut self, world: &World, node: NodeId, effects: usize) {
        while let Some(watched) = self.step.sights.pop_front_if(|it| it.effects <= effects) {
            let waiting =
                watched.own_messages + usize::from(matches!(watched.sight, Sight::Own(_)));
            while self.step.own.len() < waiting {
                let cause = self.cause();
                self.step.own.push_back(cause);
            }
            match watched.sight {
                Sight::Heard => {
                    let arrival = self.heard(node);
                    self.set_cause(arrival);
                }
                Sight::Own(message) => {
                    let sent = self.step.own.pop_front().flatten();
                    let handled = self.own_message(world, node, &message, sent);
                    self.set_cause(handled);
                }
                Sight::Begun { id, client, purpose, key } => {
                    self.begun(node, id, (client, purpose), key);
                }
                Sight::Renewed { id, next, riders } => self.calls.renew(node, id, next, &riders),
                Sight::Decided(decision) => self.decided(world, node, decision),
            }
        }
    }

    fn does(&mut self, world: &World, node: NodeId, effect: &Effect) {
        match effect {
            Effect::Send { to, message } => self.send(world, node, *to, message),
            Effect::Load { ticket, .. } | Effect::Scan { ticket, .. } => {
                self.disks.begin_read(node, *ticket, self.step.cause);
            }
            Effect::Save { key, .. } => self.begin_save(world, node, key, false),
            Effect::Remove { key, .. } => self.begin_save(world, node, key, true),
            Effect::Reply { tag, reply } => self.reply(world, *tag, reply),
            Effect::Event(event) => self.report(node, event),
            Effect::Expire { .. } | Effect::Timer { .. } | Effect::Topology(_) => {}
        }
    }

    fn report(&mut self, node: NodeId, event: &protocol::Event) {
        use protocol::Event::*;
        let kind = match event {
            // The verdicts themselves are read from the node.
            PeerUp { .. } | PeerHeard { .. } | PeerSuspect { .. } => return,
            PeerDown { .. } | PeerFailed { .. } | PeerDeaf { .. } => return,
            ClockDrift { ahead_ms, .. } => return self.messages.ignore_for_clock(*ahead_ms),
            Paused { .. } => Kind::Verdict,
            Reached(_) | TooLarge { .. } => Kind::Repair,
            TopologyChanged { .. } | Bootstrapped | OutdatedDisk | NewerSelfSeen { .. } => {
                Kind::Membership
            }
        };
        let label = clipped(&event_text(node, event), 200);
        let (says, causes) = (format!("{label}."), vec![self.cause()]);
        self.add(Draft { causes, ..Draft::new(kind, node, label, says) });
    }

    /// What the node is reacting to. A timer becomes an event only now.
    pub(super) fn cause(&mut self) -> Option<Moment> {
        if let Some((node, timer)) = self.step.timer.take() {
            let (name, job) = match timer {
                Timer::Sweep => ("deadline", "looks for requests that have waited too long"),
                Timer::Heartbeat => ("heartbeat", "sends heartbeats"),
                Timer::Gossip => ("gossip", "gossips with a peer, or wakes its failure detector"),
                Timer::Judge => ("periodic", "asks its failure detector, and tends its jobs"),
            };
            let (label, says) =
                (format!("{node}: {name} timer"), format!("A timer fires: {node} {job}."));
            self.step.cause = self.add(Draft::new(Kind::Timer, node, label, says));
        }
        self.step.cause
    }

    pub(super) fn set_cause(&mut self, cause: Option<Moment>) {
        (self.step.cause, self.step.timer) = (cause, None);
    }

    /// None: the page leaves it out.
    pub(super) fn add(&mut self, draft: Draft) -> Option<Moment> {
        let Draft { kind, lane, label, says, causes, key, request, tone, arrow } = draft;
        let key = match key.filter(|key| !key.starts_with(SYSTEM_PREFIX)) {
            Some(key) => Some(*self.keys.get(&key)?),
            None => None,
        };
        if self.now_us < self.narrowing.from_us {
            return None;
        }
        let mut causes = Vec::from_iter(causes.into_iter().flatten());
        causes.sort_unstable();
        causes.dedup();
        let (us, line, label, says) = (self.now_us, self.line, self.text(label), self.text(says));
        let event = Event { us, line, kind, lane, label, says, causes, key, request, tone, arrow };
        self.trace.events.push(event);
        Some(self.now())
    }

    /// The latest moment. What has just changed shows from it on.
    pub(super) fn now(&self) -> Moment {
        self.trace.events.len() - 1
    }

    fn text(&mut self, text: String) -> usize {
        *self.texts.entry(text).or_insert_with_key(|text| {
            self.bytes += text.len();
            self.trace.texts.push(text.clone());
            self.trace.texts.len() - 1
        })
    }

    /// Adds to an event what has turned out later.
    pub(super) fn amend(&mut self, moment: Moment, label: &str, says: &str, tone: Tone) {
        let (event, texts) = (&self.trace.events[moment], &self.trace.texts);
        let label = format!("{}{label}", texts[event.label]);
        let space = if tone == Tone::Bad { "\n\n" } else { " " };
        let says = format!("{}{space}{says}", texts[event.says]);
        let (label, says) = (self.text(label), self.text(says));
        let event = &mut self.trace.events[moment];
        (event.label, event.says, event.tone) = (label, says, Some(tone));
    }

    pub(super) fn node(&mut self, node: NodeId) -> &mut trace::Node {
        &mut self.trace.nodes[node.0 as usize - 1]
    }
}

fn narrowed(Narrowing { from_us, until_us, keys, omits_heartbeats }: &Narrowing) -> String {
    let parts = [
        (*from_us > 0).then(|| format!("events before {} ms", format_ms(*from_us as i64))),
        until_us.map(|us| format!("events after {} ms", format_ms(us as i64))),
        (!keys.is_empty()).then(|| "other keys".to_string()),
        omits_heartbeats.then(|| "heartbeats".to_string()),
    ];
    trace::list(parts.into_iter().flatten(), "")
}
