//! Takes the orders of operators, and the votes that a recovery needs.

use crate::cluster::topology::epoch_key;
use crate::{ClientTag, Effect, Node, Now};
use quorate_api::order::Order;
use quorate_api::peer::Vote;
use quorate_api::{Ballot, Message, Refused, Reply};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

impl Node {
    /// Takes an operator's order, which its timers then pursue. The reply is that of a write.
    pub(super) fn order(&mut self, tag: ClientTag, order: Order, out: &mut Vec<Effect>) {
        match self.epochs.take_order(tag, order) {
            Ok(()) => self.audit.iter_mut().for_each(|it| it.asked(tag)),
            Err(failure) => out.push(Effect::Reply { tag, reply: Reply::Failed(failure) }),
        }
    }

    /// Whether the cluster has recovered without this node. It then takes no request and no
    /// message. The shell must remember that, for [`crate::Disk::is_fenced`].
    pub fn is_fenced(&self) -> bool {
        self.peer_reports.is_fenced
    }

    pub(super) fn fence(&mut self) {
        self.peer_reports.is_fenced = true;
    }

    /// Whether this node takes nothing from a peer, because of a recovery.
    pub fn has_given_up(&self, peer: NodeId) -> bool {
        self.epochs.has_given_up(peer)
    }

    /// Whether this node has accepted a recovery that is not decided yet.
    pub fn awaits_recovery(&self) -> bool {
        self.epochs.is_pledged()
    }

    pub(super) fn vote(&mut self, now: Now, from: NodeId, vote: Vote, out: &mut Vec<Effect>) {
        let (id, (number, actor), epoch) = (vote.id, vote.ballot, self.epoch());
        if vote.epoch != epoch {
            let message = Message::Refused { id, reason: Refused::OtherEpoch { epoch } };
            return self.split(now, out).2.send(from, message);
        }
        let Ok(record) = vote.record.map(|it| Record::decode(it.into())).transpose() else {
            return;
        };
        let key = epoch_key(epoch + 1);
        record.iter().for_each(|it| self.epochs.note_accepted(it));
        self.decide(now, out, |it, view, _| {
            it.note_vote(view);
            it.notice_proposal(view, &key);
        });
        let (_, replica, mut ctx) = self.split(now, out);
        replica.vote(&mut ctx, (from, id), &key, (Ballot { number, actor }, record));
    }

    pub(super) fn voted(&mut self, now: Now, from: NodeId, answer: Message, out: &mut Vec<Effect>) {
        if let Some(state) = self.decide(now, out, |it, view, _| it.voted(view, from, answer)) {
            self.announce(now, state, out);
        }
    }
}
