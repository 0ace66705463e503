//! Asserts the invariants of a node, from its inputs and effects and by recounting its tables.
//!
//! * Each request gets exactly one reply: none comes unasked, and no open request is forgotten.
//! * The saved ballots of a register never fall, and no accepted one is above the promised one.
//! * Epochs and revisions of the agreement never fall, and the shell is told to save each new one.
//! * Each running count of requests or bytes equals the sum over what it counts.

use crate::cluster::storage;
use crate::context::Balance;
use crate::records::acceptor::ballots;
use crate::records::key_protocol::KeyProtocol;
use crate::records::keyspaces::Keyspaces;
use crate::{ClientTag, Effect, Input, Ticket};
use bytes::Bytes;
use quorate_api::Ballot;
use quorate_strategies::conflict::Record;
use std::collections::BTreeMap;

/// The ballots of so many registers are remembered.
const REGISTERS: usize = 1 << 16;

/// An epoch, and a revision of the agreement.
pub(crate) type Position = (u64, u64);

#[derive(Default)]
pub(crate) struct Audit {
    /// Names the node in a panic.
    name: String,
    /// How many requests with each tag have no reply yet.
    open: BTreeMap<ClientTag, usize>,
    /// The promised and the accepted ballot, by storage key.
    ballots: BTreeMap<Bytes, (Ballot, Ballot)>,
    /// The registers that are being loaded.
    loading: BTreeMap<Ticket, Bytes>,
}

impl Audit {
    pub fn new(name: String) -> Audit {
        Audit { name, ..Audit::default() }
    }

    pub fn input(&mut self, input: &Input) {
        match input {
            Input::Client { tag, .. }
            | Input::Change { tag, .. }
            | Input::Resize { tag, .. }
            | Input::CreateKeyspace { tag, .. } => self.asked(*tag),
            Input::Skipped { ticket } => _ = self.loading.remove(ticket),
            Input::Loaded { ticket, result } => {
                if let (Some(key), Ok(Some(record))) = (self.loading.remove(ticket), result)
                    && let Ok(record) = Record::decode(record.clone())
                {
                    self.ballots.entry(key).or_insert(ballots(&record));
                }
            }
            _ => {}
        }
    }

    pub fn asked(&mut self, tag: ClientTag) {
        *self.open.entry(tag).or_default() += 1;
    }

    /// Checks the effects of one step.
    pub fn effects(&mut self, keyspaces: &Keyspaces, effects: &[Effect]) {
        let is_register = |key: &[u8]| {
            storage::is_record(key)
                && matches!(keyspaces.protocol_at(key), KeyProtocol::Paxos { .. })
        };
        for effect in effects {
            match effect {
                Effect::Reply { tag, .. } => self.replied(*tag),
                Effect::Save { key, record, .. } if is_register(key) => self.saved(key, record),
                Effect::Load { ticket, key, .. } if is_register(key) => {
                    self.loading.insert(*ticket, key.clone());
                }
                Effect::Remove { key, .. } if storage::is_record(key) => {
                    // A read may still load the old record, until the removal is committed.
                    self.ballots.insert(key.clone(), Default::default());
                }
                _ => {}
            }
        }
        if self.ballots.len() > REGISTERS {
            self.ballots.clear();
        }
    }

    fn replied(&mut self, tag: ClientTag) {
        let open = self.open.remove(&tag).unwrap_or(0);
        assert!(open > 0, "{}: a second or unasked reply to request {tag}", self.name);
        self.open.extend((open > 1).then_some((tag, open - 1)));
    }

    fn saved(&mut self, key: &Bytes, record: &Bytes) {
        let new = Record::decode(record.clone()).map(|it| ballots(&it)).unwrap_or_default();
        let old = self.ballots.insert(key.clone(), new).unwrap_or_default();
        assert!(
            new.0 >= old.0 && new.1 >= old.1 && new.0 >= new.1,
            "{}: the promised and accepted ballots of {:?} went from {old:?} to {new:?}",
            self.name,
            storage::client_key(key)
        );
    }

    /// Checks how one step has moved the node.
    pub fn moved(&self, old: Position, new: Position, effects: &[Effect]) {
        let name = &self.name;
        assert!(
            new.0 >= old.0 && new.1 >= old.1,
            "{name}: epoch and revision fell from {old:?} to {new:?}"
        );
        let saves = |it: &Effect| matches!(it, Effect::Topology(state) if state.epoch == new.0);
        assert!(
            new == old || effects.iter().any(saves),
            "{name}: epoch and revision {new:?} are not saved"
        );
    }

    /// `held`: the tags of the requests that some part of the node is still going to answer.
    pub fn recount(
        &self,
        held: impl Iterator<Item = ClientTag>,
        balances: impl Iterator<Item = Balance>,
    ) {
        let (name, mut forgotten) = (&self.name, self.open.clone());
        for tag in held {
            forgotten.entry(tag).and_modify(|open| *open = open.saturating_sub(1));
        }
        for (tag, count) in forgotten {
            assert!(count == 0, "{name}: request {tag} will never get a reply");
        }
        for (what, count, sum) in balances {
            assert!(
                count == sum,
                "{name}: the count of {what} is {count}, but they add up to {sum}"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::records::acceptor;
    use quorate_strategies::{Choice, Conflict, Token};

    fn asked(times: usize) -> Audit {
        let mut audit = Audit::default();
        (0..times).for_each(|_| audit.input(&Input::Change { tag: 7, change: Default::default() }));
        audit
    }

    #[test]
    #[should_panic = "second or unasked reply to request 7"]
    fn a_second_reply_is_caught() {
        let mut audit = asked(1);
        (0..2).for_each(|_| audit.replied(7));
    }

    #[test]
    #[should_panic = "request 7 will never get a reply"]
    fn a_forgotten_request_is_caught() {
        asked(2).recount([7].into_iter(), [].into_iter());
    }

    #[test]
    #[should_panic = "the count of bytes is 3"]
    fn leaked_bytes_are_caught() {
        asked(1).recount([7].into_iter(), [("bytes", 3, 0)].into_iter());
    }

    #[test]
    #[should_panic = "fell from (2, 2) to (3, 1)"]
    fn an_earlier_agreement_is_caught() {
        Audit::default().moved((2, 2), (3, 1), &[]);
    }

    #[test]
    #[should_panic = "ballots of b\"lock\""]
    fn a_promise_below_the_stored_one_is_caught() {
        let keyspaces = Keyspaces::new(Choice::<Conflict>::default().build(), vec!["l".into()]);
        let promise = |number| acceptor::prepare(None, Ballot { number, actor: 1 }).unwrap();
        let (mut audit, key) = (Audit::default(), storage::record_key(Token(1), b"lock"));
        audit.effects(&keyspaces, &[Effect::Load { ticket: 9, key: key.clone(), expires_us: 0 }]);
        audit.input(&Input::Loaded { ticket: 9, result: Ok(Some(promise(5).bytes().clone())) });
        audit.effects(&keyspaces, &[Effect::note(key, promise(4).bytes().clone())]);
    }
}
