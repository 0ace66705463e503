//! The orders of operators that wait for their result.
//!
//! Only the agreement says what became of one, so a repeated or concurrent order is harmless. An
//! order fails once it has made no progress for some time.

use super::Epochs;
use super::creation::MAX_WAITING;
use super::fence::{REPEAT_US, patience_us};
use crate::context::outcome::in_doubt_if;
use crate::health::view::View;
use crate::{ClientTag, Effect};
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_api::order::Order;
use quorate_api::{Failure, Reply};

/// A recovery outwaits the failure detectors, which may not have noticed the loss yet.
const RECOVERY_US: u64 = 15_000_000;

pub(super) struct Pursuit {
    pub tag: ClientTag,
    order: Order,
    /// Of the agreement when the order came.
    pub revision: u64,
    /// How many recoveries there had been then.
    pub recoveries: usize,
    /// The keyspace that had the order's name then.
    pub keyspace: Option<Keyspace>,
    /// When it last made progress. None: it is new.
    since_us: Option<u64>,
    propose_at_us: u64,
    /// The epoch in which it was last proposed.
    proposed_in: Option<u64>,
}

/// Where an order stands.
pub(super) enum Progress {
    Done,
    /// The members are at work on it.
    Moving,
    /// Why it cannot go on now.
    Waits(String),
}

impl Pursuit {
    /// Whether this node is free to propose it now, and so will.
    pub fn takes_turn(&mut self, view: &View, epochs: &Epochs) -> bool {
        let is_free = epochs.proposed.is_none() && view.now_us >= self.propose_at_us;
        if is_free {
            (self.propose_at_us, self.proposed_in) = (view.now_us + REPEAT_US, Some(view.epoch()));
        }
        is_free
    }

    /// Whether it was proposed, and this node's agreement cannot show what became of that.
    fn is_undecided(&self, view: &View) -> bool {
        self.proposed_in.is_some_and(|epoch| epoch == view.epoch() || view.outdated().is_some())
    }
}

pub(super) fn undecided() -> Progress {
    Progress::Waits("the members have not decided in time".to_string())
}

impl Epochs {
    /// Queues an order for [`Self::tend_orders`].
    pub fn take_order(&mut self, tag: ClientTag, order: Order) -> Result<(), Failure> {
        if self.orders.len() >= MAX_WAITING {
            return Err(Failure::Overloaded { what: format!("{MAX_WAITING} orders are waiting") });
        }
        let keyspace = match &order {
            Order::AlterKeyspace { name, .. } | Order::DropKeyspace { name, .. } => {
                self.shared_settings().all_keyspaces().into_iter().find(|it| it.name == *name)
            }
            _ => None,
        };
        let revision = self.agreement().map_or(0, |it| it.revision);
        let (since_us, propose_at_us, proposed_in) = Default::default();
        let recoveries = self.recoveries().len();
        self.orders.push(Pursuit {
            tag,
            order,
            revision,
            recoveries,
            keyspace,
            since_us,
            propose_at_us,
            proposed_in,
        });
        Ok(())
    }

    /// Does what is due for all orders, and answers those that have ended.
    pub fn tend_orders(&mut self, view: &View, out: &mut Vec<Effect>) {
        for mut it in std::mem::take(&mut self.orders) {
            let since_us = *it.since_us.get_or_insert(view.now_us);
            let is_recovery = matches!(it.order, Order::Recover { .. } | Order::AdmitDisks);
            let limit_us = patience_us(view) + if is_recovery { RECOVERY_US } else { 0 };
            let reply = match self.pursue_order(view, &mut it) {
                Ok(Progress::Done) => Reply::Written { context: Bytes::new(), stand_ins: 0 },
                Ok(Progress::Waits(reason)) if view.now_us > since_us + limit_us => {
                    let maybe_done = it.proposed_in.is_some();
                    Reply::Failed(Failure::Refused { acks: 0, needed: 0, reason, maybe_done })
                }
                Ok(progress) => {
                    it.since_us.take_if(|_| matches!(progress, Progress::Moving));
                    self.orders.push(it);
                    continue;
                }
                Err(failure) => Reply::Failed(in_doubt_if(it.is_undecided(view), failure)),
            };
            out.push(Effect::Reply { tag: it.tag, reply });
        }
        self.tend_planning(view);
    }

    fn pursue_order(&mut self, view: &View, it: &mut Pursuit) -> Result<Progress, Failure> {
        if let Some(why) = view.outdated() {
            return Err(Failure::Invalid(why.to_string()));
        }
        match it.order.clone() {
            Order::AlterKeyspace { name, change } => self.alter(view, it, &name, &change),
            Order::DropKeyspace { name, deletes_data } => self.drop(view, it, &name, deletes_data),
            Order::NameDataCenter { name } => self.name_center(view, it, &name),
            Order::Recover { lost, factor } => self.recover(view, it, &lost, &factor),
            Order::SetRacks { racks } => self.set_racks(view, it, &racks),
            Order::AdmitDisks => self.admit_disks(view, it),
            Order::AcknowledgeLoss { epoch } => self.acknowledge(view, it, epoch),
            Order::PlanRebalance { id, window_ms } => self.plan_rebalance(view, id, window_ms),
            Order::Rebalance { id } => self.rebalance(view, it, id),
            other => Err(Failure::Invalid(format!("this release cannot `{other}`"))),
        }
    }
}
