//! Decides the next epoch without a majority of the committee, on an operator's order.
//!
//! ```text
//!   epoch e       members n1 … n6
//!   epoch e + 1   members n1 … n6, next n1 n2 n3; n4 n5 n6 are removed, and not in the committee
//!   epoch e + 2   members n1 n2 n3, which have read all that any of them had
//! ```
//!
//! It runs Paxos on the usual register of epoch e + 1, but its quorum is *all survivors* (Howard,
//! Malkhi and Spiegelman, "Flexible Paxos", 2016). That meets every majority with a survivor in it,
//! and every other recovery with a common survivor. So if something else was accepted, that is
//! decided first, and the recovery follows an epoch later. What the lost members have decided among
//! themselves is kept out by [`super::lineage`]. Epoch e + 1 is an ordinary forced move.
//!
//! Empty disks vote here, too. Those that have accepted the recovery are admitted by it: see
//! [`crate::streaming::epoch_check`]. So a recovery without any lost member is the way on after
//! most disks were lost.

use super::Epochs;
use super::lineage::accepted_state;
use super::members::check_clean;
use super::orders::{Progress, Pursuit};
use crate::cluster::topology::EpochState;
use crate::health::view::View;
use crate::records::acceptor;
use quorate_api::cluster::Agreement;
use quorate_api::factor::Factor;
use quorate_api::loss::DISKS;
use quorate_api::peer::Vote;
use quorate_api::recovery::{RECOVERY, Recovery};
use quorate_api::{Ballot, Failure, Message, Refused, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Payload, Record, Sibling};
use std::collections::BTreeSet;

/// For so long after a recovery has asked for its vote, a node proposes nothing else.
const YIELD_US: u64 = 1_000_000;

/// This node's attempts to get a recovery decided.
#[derive(Default)]
pub(super) struct Poll {
    round: Option<Round>,
    /// The highest ballot number so far.
    highest: u64,
    asked: u64,
    /// The votes to ask for, also of this node.
    outbox: Vec<(NodeId, Message)>,
    /// The latest refusal that no further round overcomes.
    refusal: Option<String>,
    /// The epoch in which any recovery last asked this node, and when.
    voted: Option<(u64, u64)>,
}

struct Round {
    /// Of the present phase.
    id: RequestId,
    epoch: u64,
    ballot: Ballot,
    ends_us: u64,
    survivors: BTreeSet<NodeId>,
    awaited: BTreeSet<NodeId>,
    /// What it proposes if nothing was accepted before.
    own: EpochState,
    /// The latest accepted record, and then the one that is proposed.
    record: Record,
    is_accepting: bool,
}

impl Poll {
    /// Begins a phase of the round.
    fn ask(&mut self, actor: u64) {
        let Some(round) = &mut self.round else { return };
        self.asked += 1;
        // No table of this node has an id whose slot is so high.
        round.id = actor.wrapping_add(self.asked) << 20 | 0xf_ffff;
        round.awaited = round.survivors.clone();
        let record = round.is_accepting.then(|| round.record.bytes().to_vec());
        let message = Message::Vote(Vote::new(round.id, round.epoch, round.ballot, record));
        self.outbox.extend(round.survivors.iter().map(|id| (*id, message.clone())));
    }
}

impl Round {
    /// All have promised.
    fn choose_record(&mut self) {
        self.is_accepting = true;
        if accepted_state(&self.record).is_none() {
            let version = &[self.ballot.number, self.ballot.actor].map(u64::to_be_bytes).concat();
            let value = &self.own.encode()[..];
            let payload =
                Some(Payload { value, content_type: &[][..], flags: 0, expires_at_ms: None });
            self.record = acceptor::next(&self.record, version, Sibling { version, payload });
        }
    }
}

impl Epochs {
    pub(super) fn recover(
        &mut self,
        view: &View,
        order: &mut Pursuit,
        named: &BTreeSet<NodeId>,
        factor: &Factor,
    ) -> Result<Progress, Failure> {
        let lost = named - &view.settings.removed;
        if lost.is_empty() {
            return Ok(Progress::Done);
        }
        self.poll_survivors(view, order, lost, factor)
    }

    /// A recovery in which all members survive, and the factor stays as it is meant to become.
    pub(super) fn admit_disks(
        &mut self,
        view: &View,
        order: &mut Pursuit,
    ) -> Result<Progress, Failure> {
        if self.recoveries().len() > order.recoveries {
            return Ok(Progress::Done);
        }
        self.require(view, DISKS).map_err(|it| Failure::Invalid(it.to_string()))?;
        let replication = &view.settings.replication;
        let factor = replication.next_factor.clone().unwrap_or_else(|| replication.factor());
        self.poll_survivors(view, order, BTreeSet::new(), &factor)
    }

    fn poll_survivors(
        &mut self,
        view: &View,
        order: &mut Pursuit,
        lost: BTreeSet<NodeId>,
        factor: &Factor,
    ) -> Result<Progress, Failure> {
        let survivors = check(view, &lost, factor).map_err(Failure::Invalid)?;
        let own = match self.recovered(view, lost, &survivors, factor) {
            Ok(state) => state,
            Err(why) => return Ok(Progress::Waits(why)),
        };
        self.poll.round.take_if(|it| it.epoch != view.epoch() || view.now_us >= it.ends_us);
        if self.poll.round.is_none() && order.takes_turn(view, self) {
            self.poll.highest += 1;
            let attempt_us = u64::from(view.settings.timing.write_timeout_ms) * 1_000;
            self.poll.round = Some(Round {
                id: 0,
                epoch: view.epoch(),
                ballot: Ballot { number: self.poll.highest, actor: view.boot.actor },
                ends_us: view.now_us + attempt_us.max(1_000_000),
                survivors,
                awaited: BTreeSet::new(),
                own,
                record: Record::default(),
                is_accepting: false,
            });
            self.poll.ask(view.boot.actor);
        }
        let silent = self.poll.round.as_ref().and_then(|it| it.awaited.first());
        let silent = silent.map(|id| format!("{id} has not voted"));
        let why = self.poll.refusal.clone().or(silent).unwrap_or("no round has succeeded".into());
        Ok(Progress::Waits(format!("every survivor must vote, but {why}")))
    }

    /// The first epoch of the recovery, or why it cannot be proposed now.
    fn recovered(
        &self,
        view: &View,
        lost: BTreeSet<NodeId>,
        survivors: &BTreeSet<NodeId>,
        factor: &Factor,
    ) -> Result<EpochState, String> {
        if let Some(id) = lost.iter().find(|id| view.health(**id).is_alive()) {
            return Err(format!("{id} is up; stop it, or do not name it as lost"));
        } else if let Some(id) = survivors.iter().find(|id| self.has_given_up(**id)) {
            return Err(format!("an interrupted recovery has given up {id}; name it as lost, too"));
        } else if let Some(id) = survivors.iter().find(|id| !view.health(**id).is_alive()) {
            return Err(format!("{id} is down; start it, or name it as lost"));
        }
        check_clean(view, survivors.iter().copied(), true)?;
        let mut agreement = self.agreement_among(view, survivors, RECOVERY)?;
        let members = view.cluster_state().recovered(&lost);
        let id = view.boot.actor ^ view.now_us;
        agreement.recoveries.push(Recovery::new(id, members.epoch, lost));
        set_next_factor(&mut agreement, factor);
        let mut state = EpochState::new(members, Some(agreement));
        if self.remember_move(view, &mut state).is_err() {
            // A recovery cannot wait for a better strategy, so that forgets its state.
            self.set_next_placement(&mut state, Default::default());
        }
        Ok(state)
    }

    pub fn note_vote(&mut self, view: &View) {
        self.poll.voted = Some((view.epoch(), view.now_us));
    }

    /// A proposal that lacks a majority is repeated without end, each time with a higher ballot.
    /// It would outbid every round of the recovery that it is waiting for.
    pub fn yields_to_recovery(&self, view: &View) -> bool {
        let is_recent = |(epoch, us)| epoch == view.epoch() && view.now_us < us + YIELD_US;
        self.poll.voted.is_some_and(is_recent)
    }

    /// The votes to ask for, and the questions of a rebalance.
    pub fn take_questions(&mut self) -> Vec<(NodeId, Message)> {
        self.outbox.append(&mut self.poll.outbox);
        std::mem::take(&mut self.outbox)
    }

    #[inline]
    pub fn awaits_vote(&self, id: RequestId) -> bool {
        self.poll.round.as_ref().is_some_and(|it| it.id == id)
    }

    /// A survivor has answered. Returns the next epoch once all have accepted it.
    pub fn voted(&mut self, view: &View, from: NodeId, answer: Message) -> Option<EpochState> {
        let poll = &mut self.poll;
        let round = poll.round.as_mut().filter(|it| it.epoch == view.epoch())?;
        match answer {
            Message::Found { record: Some(record), .. } if !round.is_accepting => {
                if acceptor::ballots(&record).1 > acceptor::ballots(&round.record).1 {
                    round.record = record;
                }
            }
            Message::Stored { .. } if round.is_accepting => {}
            // It has got the question twice.
            Message::Refused { reason: Refused::OtherBallot { promised }, .. }
                if promised == round.ballot =>
            {
                return None;
            }
            Message::Refused { reason: Refused::OtherBallot { promised }, .. } => {
                (poll.highest, poll.round) = (poll.highest.max(promised.number), None);
                return None;
            }
            Message::Refused { reason, .. } => {
                poll.refusal = Some(format!("{from} refuses: {reason}"));
                return None;
            }
            _ => return None,
        }
        if !round.awaited.remove(&from) || !round.awaited.is_empty() {
            return None;
        }
        poll.refusal = None;
        if round.is_accepting {
            return accepted_state(&poll.round.take()?.record);
        }
        round.choose_record();
        poll.ask(view.boot.actor);
        None
    }
}

fn set_next_factor(agreement: &mut Agreement, factor: &Factor) {
    agreement.next_factor = Some(factor.clone()).filter(|it| *it != agreement.settings.factor());
}

/// The survivors, if they can hold all ranges.
fn check(
    view: &View,
    lost: &BTreeSet<NodeId>,
    factor: &Factor,
) -> Result<BTreeSet<NodeId>, String> {
    let (state, own) = (view.cluster_state(), view.settings.id);
    if let Some(id) = lost.iter().find(|id| !state.has(**id)) {
        return Err(format!("{id} is not a member"));
    }
    let survivors = state.survivors(lost);
    let ids = BTreeSet::from_iter(survivors.iter().map(|it| it.id));
    if !ids.contains(&own) {
        return Err(format!("{own} is no survivor; ask one that is"));
    } else if state.members.iter().all(|it| !ids.contains(&it.id)) {
        return Err("only nodes that were still joining are left; restore a backup".to_string());
    }
    factor.check(&survivors).map_err(|why| format!("without the lost nodes, {why}"))?;
    Ok(ids)
}
