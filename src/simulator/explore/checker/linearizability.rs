//! Checks the histories of linearizable keys at the end of a scenario.

use super::atomics::{self, Calls, Skew};
use super::data_loss::{DataLoss, Lost};
use super::invariant::{Invariant, Violation};
use crate::explore::coverage::Tally;
use crate::scenario::SentRequest;
use crate::world::World;
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_api::{self as api, Failure, Reply};
use quorate_checks::linearizable::{Verdict, judge};
use quorate_checks::{Action, Names, Operation, Outcome, Value, Version};
use quorate_protocol::ClientTag;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// The most states that the search for a linearization visits for each key. A key that needs more
/// counts as correct. Most need far fewer.
const BUDGET: usize = 100_000;

const CHECK: &str = "histories of linearizable keys";
const UNDECIDED: &str = "too many orders to search";

/// The operations of each linearizable key.
pub struct Histories {
    keys: BTreeMap<Bytes, KeyHistory>,
    grace_us: u64,
    pub skew: Skew,
}

#[derive(Default)]
struct KeyHistory {
    operations: Vec<Operation>,
    /// The same for the model with expiry and atomic operations.
    calls: Calls,
    /// The position of each request.
    positions: BTreeMap<ClientTag, usize>,
    /// The value of each version that clients know. None for a counter, because only a read tells
    /// its value.
    values: BTreeMap<Bytes, Option<Value>>,
    /// The text of each written value, for error messages.
    texts: BTreeMap<Value, String>,
    /// All owners so far.
    owners: BTreeSet<NodeId>,
    /// The most owners that had an empty disk at the same time.
    emptied: usize,
    /// When the first of them got it.
    emptied_us: Option<u64>,
}

impl KeyHistory {
    fn name(&self, value: Value) -> String {
        self.texts.get(&value).cloned().unwrap_or_else(|| match value {
            Value::NOTHING => "nothing".to_string(),
            Value(number) => number.cast_signed().to_string(),
        })
    }

    fn action(&self, sent: &SentRequest) -> Action {
        let new = match &sent.request.operation {
            api::Operation::Get
            | api::Operation::GetNewest
            | api::Operation::Set(_)
            | api::Operation::Atomic(_) => {
                return Action::Read(Value::NOTHING);
            }
            api::Operation::Increment(by) => return Action::Increment(*by),
            api::Operation::Put { value, .. } => checker_value(value),
            api::Operation::Scan(_) | api::Operation::Restore(_) => {
                unreachable!("a scan is checked as gets, and a restore must change nothing")
            }
            api::Operation::Delete => Value::NOTHING,
        };
        // An unknown version matches no value. An empty version means that the key has no value.
        let expected = sent.context.as_ref().and_then(|version| {
            self.values.get(version).copied().unwrap_or_else(|| Some(Value::of(version)))
        });
        match expected {
            Some(expected) => Action::CompareAndSet { expected, new },
            None if sent.request.operation == api::Operation::Delete => Action::Delete,
            None => Action::Write(new),
        }
    }
}

/// The number in a value, or a hash of the value if it is not a number.
fn checker_value(value: &Bytes) -> Value {
    let parsed = std::str::from_utf8(value).ok().and_then(|text| text.parse::<i64>().ok());
    parsed.map_or_else(|| Value::of(value), |number| Value(number.cast_unsigned()))
}

impl Histories {
    /// `grace_ms` is that of tombstones.
    pub fn new(grace_ms: u32) -> Histories {
        let grace_us = u64::from(grace_ms) * 1_000;
        Histories { keys: BTreeMap::new(), grace_us, skew: Skew::default() }
    }

    pub fn keys(&self) -> impl Iterator<Item = &Bytes> {
        self.keys.keys()
    }

    /// Whether proposals for a key with this prefix may have competed since then.
    pub fn were_busy(&self, prefix: &[u8], since_us: u64) -> bool {
        let under = self.keys.iter().filter(|(key, _)| key.starts_with(prefix));
        let mut all = under.flat_map(|(_, history)| &history.operations);
        all.any(|it| it.outcome == Outcome::Unknown || it.ended_us >= since_us)
    }

    pub fn forget(&mut self, is_gone: impl Fn(&[u8]) -> bool) {
        self.keys.retain(|key, _| !is_gone(key));
    }

    pub fn sent(&mut self, sent: &SentRequest) {
        let new = || KeyHistory { calls: Calls::new(self.grace_us), ..KeyHistory::default() };
        let history = self.keys.entry(sent.request.key.clone()).or_insert_with(new);
        if let api::Operation::Put { value, .. } = &sent.request.operation {
            history.texts.insert(checker_value(value), String::from_utf8_lossy(value).into_owned());
        }
        history.calls.sent(sent);
        history.positions.insert(sent.tag, history.operations.len());
        history.operations.push(Operation {
            // Linearizability needs no sessions, so each request is a client of its own.
            client: sent.tag as u32,
            key: 0,
            action: history.action(sent),
            version: None,
            is_update: false,
            invoked_us: sent.at_us,
            ended_us: sent.at_us,
            outcome: Outcome::Unknown,
        });
    }

    pub fn replied(&mut self, world: &World, sent: &SentRequest, reply: &Reply) {
        let Some(history) = self.keys.get_mut(&sent.request.key) else { return };
        let now_us = world.now_us();
        self.skew.note(world);
        history.calls.replied(sent.tag, now_us, self.skew, reply);
        let Some(position) = history.positions.get(&sent.tag) else { return };
        let mut operation = history.operations[*position];
        (operation.ended_us, operation.outcome) = (now_us, Outcome::Done);
        match reply {
            Reply::Read(answer) => {
                let shown = answer.values.first();
                let value =
                    shown.map_or(Value::NOTHING, |shown| checker_value(&shown.payload.value));
                operation.action = Action::Read(value);
                operation.version = shown.map(|shown| Version::of(&shown.version.0));
                history.values.insert(answer.context.clone(), Some(value));
            }
            Reply::Written { context, .. } => {
                operation.version = Some(Version::of(context));
                let new = match operation.action {
                    Action::Write(new) | Action::CompareAndSet { new, .. } => Some(new),
                    Action::Delete => Some(Value::NOTHING),
                    _ => None,
                };
                history.values.insert(context.clone(), new);
            }
            // The error has the key's current version, so this is a read of that version.
            Reply::Failed(Failure::OtherVersion { context }) => {
                match history.values.get(context).copied().flatten() {
                    Some(value) => operation.action = Action::Read(value),
                    None => operation.outcome = Outcome::NotDone,
                }
            }
            Reply::Failed(failure) => {
                operation.outcome = match failure.outcome() {
                    api::Outcome::NotDone => Outcome::NotDone,
                    api::Outcome::Unknown => Outcome::Unknown,
                };
            }
        }
        history.operations[*position] = operation;
    }

    pub fn note_owners(&mut self, world: &World) {
        for (key, history) in &mut self.keys {
            history.owners.extend(world.owners(key));
        }
    }

    /// `node` gets an empty disk. Those that have read a key again since theirs do not add to it.
    pub fn note_empty_disks(&mut self, world: &World, data_loss: &DataLoss, node: NodeId) {
        self.note_owners(world);
        for (key, history) in &mut self.keys {
            let lacks = |id: &NodeId| *id == node || world.node(*id).is_none_or(|it| it.lacks(key));
            let lacking: Vec<NodeId> = history.owners.iter().copied().filter(lacks).collect();
            history.emptied_us.get_or_insert(world.now_us());
            history.emptied = history.emptied.max(data_loss.of(&lacking, 0).emptied);
        }
    }

    /// Checks all keys. Skips a key if fewer than a majority of the copies of an acknowledged write
    /// may be left.
    pub fn judge(
        &mut self,
        world: &World,
        data_loss: &DataLoss,
        marks: &mut BTreeSet<&'static str>,
        tally: &mut Tally,
    ) -> Result<(), Violation> {
        self.note_owners(world);
        for (key, history) in &self.keys {
            let owners: Vec<NodeId> = history.owners.iter().copied().collect();
            let (emptied, unnoticed) = (history.emptied, data_loss.ever(&owners));
            let lost = Lost { emptied, empty_at_once: emptied, unnoticed, rebuilt: 0 };
            let mut sizes =
                world.factors_since(history.emptied_us.unwrap_or(0)).map(|factor| factor.total());
            if sizes.any(|n| lost.left(n / 2 + 1, n) <= n / 2) {
                tally.is_due(CHECK, Some("a majority of the owners may lack a vote"));
                continue;
            }
            let ttl_ms = Keyspace::of(key, world.keyspaces()).and_then(|it| it.ttl_ms);
            if ttl_ms.is_some() || !history.calls.are_plain() {
                let verdict = history.calls.judge(ttl_ms);
                tally.is_due(CHECK, (verdict == atomics::Verdict::Undecided).then_some(UNDECIDED));
                marks.insert(match verdict {
                    atomics::Verdict::Linearizable => "atomic operations or expiry were verified",
                    atomics::Verdict::Undecided => "atomic operations had too many orders to check",
                    atomics::Verdict::Violated(why) => {
                        let text = format!("`{}`: {why}", key.escape_ascii());
                        return Err(Violation::new(Invariant::Linearizability, text));
                    }
                });
                continue;
            }
            // The reads of a scan are added when its reply comes.
            let mut operations = history.operations.clone();
            operations.sort_by_key(|operation| operation.invoked_us);
            let verdict = judge(&operations, BUDGET);
            tally.is_due(CHECK, matches!(verdict, Verdict::Undecided).then_some(UNDECIDED));
            if let Verdict::Violated(found) = verdict {
                let names =
                    Names { value: &|value| history.name(value), time: &|us| us.to_string() };
                let (key, timeline) = (String::from_utf8_lossy(key), found.timeline(&names));
                let text = format!("`{key}`: {}\n{timeline}", found.reason);
                return Err(Violation::new(Invariant::Linearizability, text));
            }
        }
        Ok(())
    }
}
