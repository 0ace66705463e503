//! What faults of an experiment must fit: its nodes, its phases, and each other.

use super::Doubts;
use crate::common::error::SpecError;
use crate::settings::centers;
use crate::settings::faults::node::{Node, Role};
use crate::settings::faults::timing::{overlap, widest};
use crate::settings::faults::{Fault, Kill, LinkTrouble, Partition, Pause, Shape};
use crate::settings::parse::Source;
use crate::settings::spec::{Arrivals, Backend, Experiment, LoadMode, MeasureKind, RouteSpec};
use quorate_config::{EngineConfig, SyncPolicy};
use std::collections::BTreeSet;

/// Where a fault stands in the file.
struct Place<'a> {
    source: &'a Source,
    index: usize,
    kind: &'static str,
}

impl Place<'_> {
    fn error(&self, field: &str, message: impl Into<String>) -> SpecError {
        let Place { source, index, kind } = self;
        let dot = if field.is_empty() { "" } else { "." };
        source.error(&format!("faults[{index}].{kind}{dot}{field}"), message)
    }

    fn require(
        &self,
        field: &str,
        found: impl std::fmt::Display,
        holds: bool,
        allowed: &str,
    ) -> Result<(), SpecError> {
        let message = || format!("found {found}; allowed: {allowed}");
        if holds { Ok(()) } else { Err(self.error(field, message())) }
    }
}

/// # Errors
/// The first fault that cannot be injected, or that contradicts an earlier one.
pub fn check_with(
    source: &Source,
    spec: &Experiment,
    doubts: &mut Doubts,
) -> Result<(), SpecError> {
    for (index, fault) in spec.faults.iter().enumerate() {
        let place = Place { source, index, kind: fault.kind() };
        nodes(&place, fault, spec)?;
        power_cut(&place, fault, spec)?;
        between_syncs(&place, fault, spec)?;
        times(&place, fault, spec.phases.measure_s, doubts)?;
        members(&place, fault, spec)?;
        doubts.note(last_death(&place, fault, spec))?;
        doubts.note(pauses_vary(&place, fault, spec))?;
        doubts.note(cuts_vary(&place, spec))?;
        effect(&place, fault, spec)?;
        for (earlier, other) in spec.faults[..index].iter().enumerate() {
            contradiction(&place, fault, earlier, other, spec.phases.measure_s)?;
        }
    }
    Ok(())
}

/// Whether a fault fits the joins and leaves before it.
fn members(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    let all = || spec.faults.iter();
    let joined = |by_s| all().filter(|it| matches!(it, Fault::Join(it) if it.at_s < by_s)).count();
    let gone = |by_s| all().filter(|it| matches!(it, Fault::Leave(it) if it.at_s <= by_s)).count();
    let left = |at_s| (usize::from(spec.cluster.nodes) + joined(at_s)).saturating_sub(gone(at_s));
    let (n, last) = (spec.cluster.replication.n, spec.cluster.centers().pop());
    let names_last = fault.nodes().iter().any(|(_, it)| it.center(&spec.cluster) == last);
    let end_s = || widest(fault, spec.phases.measure_s).last()?.1;
    let message = match fault {
        Fault::Leave(it) if left(it.at_s) < n => {
            format!("{} nodes would remain, but {n} copies of each key need {n}", left(it.at_s))
        }
        _ if names_last && joined(end_s().unwrap_or(f64::MAX)) > 0 => {
            "would spare the node that joins this data centre, which no fault can name; allowed: \
             the first nodes by their numbers, or a later `join`"
                .into()
        }
        _ => return Ok(()),
    };
    Err(place.error("", message))
}

fn nodes(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    let nodes = spec.servers();

    let is_as_asked = nodes == spec.cluster.nodes;
    let allowed = match is_as_asked {
        true => format!("1 to the number of nodes, {nodes}"),
        false => format!("1 to the number of servers of `{}`, {nodes}", spec.target.name()),
    };
    let data_centers = spec.cluster.centers().len();
    let needs_one = match fault {
        Fault::Leave(_) => true,
        Fault::Kill(kill) | Fault::Stop(kill) => kill.loses_disk,
        Fault::Partition(partition) => partition.shape == Shape::Bridge,
        _ => false,
    };
    for (field, node) in fault.nodes() {
        match node {
            Node::Number(node) => {
                place.require(field, node, (1..=nodes).contains(&node), &allowed)?;
            }
            Node::Named(_) if node.center(&spec.cluster).is_none() => {
                let known = centers::known(&spec.cluster.centers());
                let message = format!(
                    "found {node}, an invalid node; allowed: a number from 1, `owner`, \
                     `coordinator`, or a data centre such as `dc1`; {known}"
                );
                return Err(place.error(field, message));
            }
            Node::DataCenter(_) | Node::Named(_) => {
                place.require(field, node, is_as_asked, &allowed)?;
                place.require(field, node, !needs_one, "one node")?;
                let allowed = match data_centers {
                    1 => "with `cluster.data_centers`, which is 1".to_string(),
                    _ => format!("dc1 to dc{data_centers}, as `cluster.data_centers` says"),
                };
                // A single data centre has no links to other ones.
                let is_of_links = matches!(fault, Fault::Link(_) | Fault::Partition(_));
                let exists =
                    (data_centers > 1 || !is_of_links) && node.center(&spec.cluster).is_some();
                place.require(field, node, exists, &allowed)?;
            }
            Node::Role(Role::Coordinator) => {
                let is_owner = spec.cluster.replication.n == 1
                    && (nodes == 1 || spec.load.route == RouteSpec::Replica);
                place.require(field, node, !is_owner, "`owner`, which coordinates here")?;
            }
            _ => {}
        }
    }
    ends(place, fault, spec)
}

/// Whether the nodes have the links that the fault is about.
fn ends(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    let nodes = spec.servers();
    let has_lone_nodes = usize::from(nodes / 2) < spec.cluster.centers().len();
    let may_be_one = |from: Node, to: Node| match (from, to) {
        (Node::DataCenter(_) | Node::Named(_), _) | (_, Node::DataCenter(_) | Node::Named(_)) => {
            has_lone_nodes && from.may_be(to)
        }
        _ => from.may_be(to),
    };
    match fault {
        Fault::Link(link) if link.node.is_some() && (link.from.is_some() || link.to.is_some()) => {
            let message = "conflicts with `from` or `to`; allowed: `node` for all links of a \
                           node, or `from` and `to` for one direction";
            Err(place.error("node", message))
        }
        Fault::Link(link) if link.from.is_some() && link.from == link.to => {
            Err(place.error("to", "a node has no link to itself; allowed: another node"))
        }
        Fault::Link(link) if link.from.zip(link.to).is_some_and(|(a, b)| may_be_one(a, b)) => {
            let message = "may be the node of `from`, which has no link to itself; allowed: two \
                           numbers, two data centres, `owner` and `coordinator`, or one end only";
            Err(place.error("to", message))
        }
        Fault::Link(_) if nodes == 1 => Err(place.error("", "needs at least 2 nodes; there is 1")),
        Fault::Partition(Partition {
            shape: Shape::Halves | Shape::MajorityRing, node, ..
        }) if *node != Node::Number(1) => {
            Err(place.error("node", "changes nothing; allowed: with `node`, `one_way` or `bridge`"))
        }
        Fault::Partition(partition) => {
            let least = match partition.shape {
                Shape::Halves | Shape::Node | Shape::OneWay => 2,
                Shape::Bridge => 3,
                Shape::MajorityRing => 4,
            };
            let message = format!("needs at least {least} nodes; there are {nodes}");
            if nodes >= least { Ok(()) } else { Err(place.error("shape", message)) }
        }
        _ => Ok(()),
    }
}

fn times(
    place: &Place<'_>,
    fault: &Fault,
    measure_s: f64,
    doubts: &mut Doubts,
) -> Result<(), SpecError> {
    if matches!(fault, Fault::Random(_)) {
        return Ok(());
    }
    let (at_s, for_s) = fault.trouble().time();
    let allowed = format!("a time within the measured phase: 0 to below {measure_s} s");
    place.require("at_s", at_s, (0.0..measure_s).contains(&at_s), &allowed)?;
    let fits = |jitter_s: f64| {
        let allowed = format!("what is left of the measured phase, {} s", measure_s - at_s);
        place.require("jitter_s", jitter_s, at_s + jitter_s <= measure_s, &allowed)
    };
    let ends = |at_s: f64, for_s: f64| {
        let (left_s, end_s) = ((measure_s - at_s) as f32, (at_s + for_s) as f32);
        let allowed = format!("the {left_s} s that are left, or `phases.measure_s: {end_s}`");
        place.require("for_s", for_s, end_s <= measure_s as f32, &allowed)
    };
    match *fault {
        Fault::Pause(Pause { every_s, for_s, jitter_s, .. }) => {
            let every_s = every_s.unwrap_or(f64::INFINITY);
            let allowed = format!("more seconds than one pause lasts, {for_s}");
            place.require("every_s", every_s, every_s > for_s, &allowed)?;
            let allowed = format!("more seconds than {jitter_s} of jitter and {for_s} of pause");
            place.require("every_s", every_s, every_s > for_s + jitter_s, &allowed)?;
            doubts.note(fits(jitter_s).and(ends(at_s + jitter_s, for_s)))
        }
        Fault::Kill(kill) | Fault::Stop(kill) => {
            doubts.note(fits(kill.jitter_s))?;
            restart(place, &kill)?;
            let Some(after_s) = kill.restart_after_s else { return Ok(()) };
            let allowed =
                format!("none, or a restart before the end of `phases.measure_s`, {measure_s}");
            let back_s = at_s + kill.jitter_s + after_s;
            doubts.note(place.require("restart_after_s", after_s, back_s < measure_s, &allowed))
        }
        _ => for_s.map_or(Ok(()), |for_s| ends(at_s, for_s)),
    }
}

/// Regular pauses would all count as one sample of how a detector or the load takes them.
fn pauses_vary(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    let Fault::Pause(Pause { every_s, at_s, jitter_s, for_s, .. }) = *fault else {
        return Ok(());
    };
    if every_s.is_none_or(|every_s| at_s + every_s >= spec.phases.measure_s) {
        return Ok(());
    }
    if let (Some(rate), Arrivals::Constant) = (spec.load.rate, spec.load.arrival) {
        let allowed = format!(
            "the time between two requests, {:.3}, or with `load.arrival: poisson`: otherwise the \
             requests may meet each pause at the same moment, or never",
            (1e3 / rate).ceil() / 1e3
        );
        place.require("jitter_s", jitter_s, jitter_s.max(for_s / 10.0) * rate >= 1.0, &allowed)?;
    }
    let interval_s = f64::from(spec.cluster.timing.heartbeat_interval_ms) / 1e3;
    let matters = spec.measure.contains(&MeasureKind::Detection);
    let allowed = format!(
        "at least the heartbeat interval, {interval_s}, with `measure: [detection]`: otherwise \
         all pauses may come at the same moment between two heartbeats"
    );
    place.require("jitter_s", jitter_s, jitter_s >= interval_s || !matters, &allowed)
}

/// The same of a list of faults that silence a node.
fn cuts_vary(place: &Place<'_>, spec: &Experiment) -> Result<(), SpecError> {
    let interval_ms = u64::from(spec.cluster.timing.heartbeat_interval_ms).max(1);
    let long_us = 1e3 * interval_ms as f64;
    let start_ms = |fault: &Fault| match fault {
        Fault::Link(link) if link.loss < 0.5 && link.delay.mean_us() < Some(long_us) => None,
        Fault::Pause(pause) if pause.jitter_s * 1e3 >= interval_ms as f64 => None,
        Fault::Partition(Partition { at_s, .. })
        | Fault::Link(LinkTrouble { at_s, .. })
        | Fault::Pause(Pause { at_s, .. }) => Some((at_s * 1e3).round() as u64),
        _ => None,
    };
    let Some(own_ms) = start_ms(&spec.faults[place.index]) else { return Ok(()) };
    let all = BTreeSet::from_iter(spec.faults.iter().filter_map(start_ms));
    let near_ms = interval_ms / 20;
    let is_in_step = |it: &&u64| (it.abs_diff(own_ms) + near_ms) % interval_ms <= 2 * near_ms;
    let in_step = all.iter().filter(is_in_step).count();
    // More than chance puts there.
    let are_locked = spec.measure.contains(&MeasureKind::Detection)
        && in_step >= (all.len() - 1).clamp(5, 10).max(all.len() / 3);
    let found = format!("{in_step} faults at one moment between two heartbeats");
    let allowed = format!("with `measure: [detection]`, starts spread over {interval_ms} ms");
    place.require("at_s", found, !are_locked, &allowed)
}

pub fn stops_blur_detection(spec: &Experiment) -> bool {
    spec.measure.contains(&MeasureKind::Detection) && spec.load.mode != LoadMode::Idle
}

/// Every death counts, so one just before the end would void the detection time of all.
fn last_death(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    let (Fault::Kill(kill) | Fault::Stop(kill)) = fault else { return Ok(()) };
    if matches!(fault, Fault::Stop(_)) && stops_blur_detection(spec) {
        let message = "a graceful shutdown would count as detection time; allowed: `kill`, or \
                       without load, or without `measure: [detection]`";
        return Err(place.error("", message));
    }
    let measure_s = spec.phases.measure_s;
    let last_s = Kill { jitter_s: 0.0, ..*kill }.times_s(measure_s, 0).skip(1).last();
    let Some((last_s, dead_s)) = last_s.zip(kill.restart_after_s) else { return Ok(()) };
    let is_watched = measure_s - last_s >= (dead_s + kill.jitter_s) / 2.0;
    let (last_s, end_s) = (last_s as f32, (last_s + dead_s + kill.jitter_s) as f32);
    let found =
        format!("a last kill at {last_s} s, too near the end to be observed like the others");
    let allowed = format!("with another `phases.measure_s`, such as {end_s}");
    let is_timed = spec.measure.contains(&MeasureKind::Detection);
    place.require("every_s", found, is_watched || !is_timed, &allowed)
}

/// Disks are volatile for a whole trial.
fn power_cut(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    let is_plain = |it: &Fault| matches!(it, Fault::Kill(it) if !it.loses_power && !it.loses_disk);
    let message = match fault {
        Fault::Stop(stop) if stop.loses_power => {
            "a graceful stop syncs the disk first; allowed: with `kill`"
        }
        _ if !fault.cuts_power() => return Ok(()),
        _ if spec.target.build().is_other() => {
            "other stores write to the real disk; allowed: with `quorate`, `http` or `resp`"
        }
        _ if spec.faults.iter().any(is_plain) => {
            "cannot be mixed with a plain `kill`; allowed: for all kills or none"
        }
        _ => return Ok(()),
    };
    Err(place.error("loses_power", message))
}

/// What a kill loses under `sync: interval` depends on its moment between two synchronisations.
/// That is drawn only for the first start of a node.
fn between_syncs(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    let engine = &spec.cluster.engine;
    let (Fault::Kill(kill), Some((SyncPolicy::Interval, _))) = (fault, engine.sync()) else {
        return Ok(());
    };
    let loses = kill.loses_power || matches!(engine, EngineConfig::Btree(_));
    if !loses || !spec.measure.contains(&MeasureKind::Promises) {
        return Ok(());
    }
    let is_slow =
        |it: &Fault| matches!(it, Fault::Disk(it) if it.slow.is_some() || it.bytes_per_s.is_some());
    if spec.backend == Backend::Simulation && spec.faults.iter().any(is_slow) {
        let message = "a simulated `sync: interval` does not wait for a slow disk, so too little \
                       would be lost; allowed: with `backend: processes`";
        return Err(place.error("", message));
    }
    let is_earlier = |it: &Kill| it.node.may_be(kill.node) && it.at_s < kill.at_s;
    let restarts = |it: &Fault| matches!(it, Fault::Kill(it) | Fault::Stop(it) if is_earlier(it));
    let is_first = kill.every_s.is_none() && !spec.faults.iter().any(restarts);
    let message = "after a restart it would meet `sync: interval` at the same moment in every \
                   trial; allowed: one kill of each node, and more `repeats`";
    if is_first { Ok(()) } else { Err(place.error("", message)) }
}

fn restart(place: &Place<'_>, kill: &Kill) -> Result<(), SpecError> {
    if kill.loses_disk && kill.restart_after_s.is_none() {
        let message = "has no effect without a restart; allowed: with `restart_after_s`";
        return Err(place.error("loses_disk", message));
    }
    if kill.loses_disk && kill.every_s.is_some() {
        let message = "it would be killed again before it has its data; allowed: one kill";
        return Err(place.error("loses_disk", message));
    }
    match (kill.every_s, kill.restart_after_s) {
        (None, _) => Ok(()),
        (Some(_), None) => {
            let message = "repeated kills need a restart; allowed: with `restart_after_s`";
            Err(place.error("every_s", message))
        }
        (Some(every_s), Some(after_s)) => {
            let jitter_s = kill.jitter_s;
            let allowed = match jitter_s {
                0.0 => format!("more seconds than the node stays dead, {after_s}"),
                _ => format!("more seconds than {jitter_s} of jitter and {after_s} of downtime"),
            };
            place.require("every_s", every_s, every_s > after_s + jitter_s, &allowed)
        }
    }
}

/// A fault that changes nothing is a slip.
fn effect(place: &Place<'_>, fault: &Fault, spec: &Experiment) -> Result<(), SpecError> {
    if let Some(missing) = fault.trouble().lacks() {
        Err(place.error("", format!("changes nothing; allowed: with {missing}")))
    } else if matches!(fault, Fault::Disk(_)) && spec.cluster.engine == EngineConfig::Memory {
        Err(place.error("", "the engine `memory` has no disk; allowed: with another engine"))
    } else {
        Ok(())
    }
}

/// When two faults may be there at once that cannot be, and what is allowed besides another time.
pub fn may_meet(fault: &Fault, other: &Fault, measure_s: f64) -> Option<(f64, &'static str)> {
    let what = match (fault, other) {
        (Fault::Disk(a), Fault::Disk(b)) if a.node.may_be(b.node) => "one entry with both",
        (Fault::Clock(a), Fault::Clock(b)) if a.node.may_be(b.node) => "one entry with both",
        (Fault::Kill(kill) | Fault::Stop(kill), Fault::Leave(_))
        | (Fault::Leave(_), Fault::Kill(kill) | Fault::Stop(kill))
            if kill.restart_after_s.is_none() =>
        {
            return None;
        }
        _ if fault.process()?.may_be(other.process()?) => "another node",
        _ => return None,
    };
    Some((overlap(fault, other, measure_s)?, what))
}

fn contradiction(
    place: &Place<'_>,
    fault: &Fault,
    earlier: usize,
    other: &Fault,
    measure_s: f64,
) -> Result<(), SpecError> {
    let Some((at_s, what)) = may_meet(fault, other, measure_s) else { return Ok(()) };
    let (target, kind) = (fault.target(), other.kind());
    let message = format!(
        "at {at_s} s, `{kind}` of faults[{earlier}] may still last for {target}; allowed: another \
         time, or {what}"
    );
    Err(place.error("node", message))
}
