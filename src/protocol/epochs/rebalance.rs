//! Plans a rebalance from what all members measure, and proposes it on a second order.
//!
//! It is a move to the same members with another state of the partitioner, over two epochs like a
//! join. A plan lives only in the memory of its node, and only for its epoch. So nothing moves
//! unless an operator is still there to order it.

use super::Epochs;
use super::fence::{REPEAT_US, patience_us};
use super::members::allowed;
use super::orders::{Progress, Pursuit, undecided};
use crate::cluster::topology::TopologyChange;
use crate::health::view::View;
use quorate_api::placement::{PlacementState, REBALANCING};
use quorate_api::rebalance::{
    Finding, Forecast, Measure, Measured, Plan, SAMPLES_MAX, Stage, WINDOW_MS_MAX,
};
use quorate_api::{Failure, Message};
use quorate_strategies::guard::caught;
use quorate_strategies::partitioning::{Load, Placement, Usage};
use quorate_strategies::{NodeId, Token};
use std::collections::BTreeMap;

const OVERTAKEN: &str = "the cluster has changed since the measurement began; try again";

pub(super) struct Planning {
    question: Measure,
    /// The members that have not finished, each with its latest answer.
    awaited: BTreeMap<NodeId, u64>,
    ask_us: u64,
    samples: Vec<(Token, Load)>,
    result: Option<Result<(PlacementState, Forecast), String>>,
}

impl Epochs {
    pub fn rebalance_plan(&self) -> Option<Plan> {
        let Planning { question, awaited, result, .. } = self.planning.as_deref()?;
        let stage = match result {
            None => Stage::Measuring(awaited.keys().copied().collect()),
            Some(Ok((_, forecast))) => Stage::Ready(forecast.clone()),
            Some(Err(why)) => Stage::Failed(why.clone()),
        };
        Some(Plan::new(question.id, question.epoch, stage))
    }

    /// Has succeeded once the measurement has begun. It replaces an earlier plan.
    pub(super) fn plan_rebalance(
        &mut self,
        view: &View,
        id: u64,
        window_ms: u32,
    ) -> Result<Progress, Failure> {
        if window_ms > WINDOW_MS_MAX {
            let why = format!("a measurement of {window_ms} ms; allowed: up to {WINDOW_MS_MAX}");
            return Err(Failure::Invalid(why));
        } else if !view.routing.partitioner().rebalances() {
            return Err(Failure::Invalid(format!(
                "the partitioning strategy `{}` does not place by load; allowed: one that does, \
                 such as `ranges` or `bounded_load`",
                view.settings.partitioning.name()
            )));
        } else if self.planning.as_ref().is_some_and(|it| it.question.id == id) {
            return Ok(Progress::Done);
        } else if let Some(why) = self.hindrance(view, REBALANCING) {
            return Ok(Progress::Waits(why));
        }
        self.planning = Some(Box::new(Planning {
            question: Measure::new(id, view.epoch(), window_ms),
            awaited: view.settings.topology.members.iter().map(|it| (it.id, view.now_us)).collect(),
            ask_us: view.now_us,
            samples: Vec::new(),
            result: None,
        }));
        Ok(Progress::Done)
    }

    /// Asks the members that have not finished, and gives up if one is silent.
    pub(super) fn tend_planning(&mut self, view: &View) {
        let Some(it) = self.planning.as_mut().filter(|it| it.result.is_none()) else { return };
        let silent = it.awaited.iter().find(|(_, us)| view.now_us > **us + patience_us(view));
        if it.question.epoch != view.epoch() {
            it.result = Some(Err(OVERTAKEN.to_string()));
        } else if let Some((id, _)) = silent {
            it.result = Some(Err(format!("{id} does not answer; all members must be up")));
        } else if view.now_us >= it.ask_us {
            it.ask_us = view.now_us + REPEAT_US;
            let ask = |id: &NodeId| (*id, Message::Measure(it.question));
            self.outbox.extend(it.awaited.keys().map(ask));
        }
    }

    pub fn measured(&mut self, view: &View, from: NodeId, answer: Measured) {
        let is_wanted = |it: &&mut Box<Planning>| {
            (it.question.id, it.question.epoch) == (answer.id, view.epoch())
                && it.result.is_none()
                && it.awaited.contains_key(&from)
        };
        let Some(it) = self.planning.as_mut().filter(is_wanted) else { return };
        it.awaited.insert(from, view.now_us);
        match answer.finding {
            Finding::Samples { bytes, requests } => {
                it.awaited.remove(&from);
                let sizes = bytes.into_iter().map(|(at, it)| (Token(at), Load::new(it, 0)));
                let loads = requests.into_iter().map(|(at, it)| (Token(at), Load::new(0, it)));
                it.samples.extend(sizes.take(SAMPLES_MAX).chain(loads.take(SAMPLES_MAX)));
            }
            Finding::Unreadable(why) => {
                it.result = Some(Err(format!("{from} cannot read its records: {why}")));
            }
            _ => {}
        }
        if it.awaited.is_empty() {
            it.result = Some(plan(view, &std::mem::take(&mut it.samples).into_iter().collect()));
        }
    }

    /// Has succeeded once the move is agreed.
    pub(super) fn rebalance(
        &mut self,
        view: &View,
        order: &mut Pursuit,
        id: u64,
    ) -> Result<Progress, Failure> {
        let known = self.planning.as_deref().filter(|it| it.question.id == id);
        let Some(Planning { question, result: Some(Ok((state, _))), .. }) = known else {
            let why = "this node has no such plan; it has restarted, or was asked for another";
            return Err(Failure::Invalid(why.to_string()));
        };
        if state == view.routing.coming_state() {
            return Ok(Progress::Done);
        } else if question.epoch != view.epoch() {
            return Err(Failure::Invalid(OVERTAKEN.to_string()));
        }
        let state = state.clone();
        match (allowed(view, TopologyChange::default()), self.hindrance(view, REBALANCING)) {
            (Err(invalid @ Failure::Invalid(_)), _) => return Err(invalid),
            (_, Some(why)) | (Err(Failure::Overloaded { what: why }), _) => {
                return Ok(Progress::Waits(why));
            }
            (Ok(members), None) if order.takes_turn(view, self) => {
                let mut next = self.next_state(members, false);
                self.set_next_placement(&mut next, state);
                self.propose(view, next, None);
            }
            _ => {}
        }
        Ok(undecided())
    }
}

/// Lets the partitioner decide.
fn plan(view: &View, usage: &Usage) -> Result<(PlacementState, Forecast), String> {
    let (settings, present) = (view.settings, view.routing.coming_state());
    let side = (&settings.topology, &settings.replication.factor());
    let state = present.following(&settings.partitioning, side, side, Some(usage))?;
    let after = caught(|| state.place(view.routing.partitioner(), side.0, side.1));
    let (before, after) = (&*view.routing.placement, &after.map_err(|it| it.to_string())?);
    let mut forecast = Forecast::default();
    (forecast.has_changes, forecast.digest) = (state != *present, state.digest());
    forecast.nodes.extend(side.0.members.iter().map(|it| (it.id, Default::default())));
    for (when, placement) in [before, after].into_iter().enumerate() {
        for (range, owners) in placement.ranges() {
            let load = usage.of(range);
            for owner in owners {
                let node = forecast.nodes.entry(*owner).or_default();
                node.requests[when] += load.requests as f64 / owners.len() as f64;
                node.bytes[when] += load.bytes;
            }
        }
    }
    for moved in Placement::moves(before, after) {
        forecast.nodes.entry(moved.to).or_default().received_bytes += usage.of(moved.range).bytes;
    }
    Ok((state, forecast))
}
