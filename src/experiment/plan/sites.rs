//! Which delays the model gets: one distribution for all links, one for each link, or none.

use super::Planned;
use crate::settings::centers::Links;
use crate::settings::faults::Fault;
use crate::settings::spec::{Backend, MeasureKind, RouteSpec};
use quorate_faults::Delay;
use quorate_strategies::NodeId;
use quorate_workloads::Kind;
use std::collections::BTreeSet;

/// The placement of so many records stands for that of all.
const RECORDS: u64 = 2_000;

/// Why the model does not describe a trial.
pub type Unpredictable = &'static str;

/// Simulated data centres, with the delay that each link was given.
pub struct Sites<'a> {
    pub delay: &'a Delay,
    pub links: Links,
    /// Of each record: its replicas, and the nodes that may coordinate it.
    pub records: Vec<[Vec<NodeId>; 2]>,
}

/// Whether all links stay alike throughout the trial, and the nodes measure their delays rightly.
fn is_even(fault: &Fault) -> bool {
    match fault {
        Fault::Link(it) => {
            let hits_all = it.node.is_none() && it.from.is_none() && it.to.is_none();
            hits_all && it.at_s == 0.0 && it.for_s.is_none() && it.loss == 0.0
        }
        other => matches!(other, Fault::Disk(_)),
    }
}

impl<'a> Sites<'a> {
    /// None: all links are alike, so the delays that the nodes counted hold for each.
    pub fn of(planned: &'a Planned) -> Result<Option<Self>, Unpredictable> {
        let Planned { cluster, network, faults, load, .. } = planned;
        let is_simulated = planned.backend == Backend::Simulation;
        let has_levels = Kind::ALL.iter().any(|kind| load.levels.of(*kind).is_some());
        let links = Links::of(cluster);
        if has_levels || planned.is_by_paxos() || planned.quorums_intersect().is_some() {
            return Err("the model knows only requests that wait for any R or W replicas");
        } else if !faults.iter().all(is_even) || is_simulated && network.loss > 0.0 {
            return Err("the model has no lost messages, and no faults of some nodes or times");
        } else if cluster.centers().len() == 1 {
            return Ok(None);
        } else if !is_simulated {
            return Err("real nodes do not count delays by link; use `backend: simulation`");
        }
        let queues = network.ordered && !matches!(network.delay, Delay::Constant { .. })
            || network.bytes_per_s.is_some()
            || planned.has_cpu_cost();
        if queues || !faults.is_empty() {
            return Err("queues or faults add to the delays between data centres; use \
                        `network.ordered: false`, and no faults, bandwidth or CPU limit");
        }
        let (records, locations) = (records(planned), cluster.node_locations());
        let are_apart = |[owners, _]: &[Vec<NodeId>; 2]| {
            BTreeSet::from_iter(owners.iter().map(|it| &locations[it.0 as usize - 1])).len()
                == owners.len()
        };
        match records.iter().all(are_apart) {
            true => Ok(Some(Sites { delay: &network.delay, links, records })),
            false => Err("the model does not relay writes between replicas in one data centre"),
        }
    }
}

fn records(planned: &Planned) -> Vec<[Vec<NodeId>; 2]> {
    let (owners, mut keys) =
        (planned.target.build().owners(&planned.cluster), planned.workload.key_names());
    let record = |number: u64| {
        let owners = owners(&keys.name(number));
        let nodes = (1..=planned.cluster.nodes.into()).map(NodeId);
        let asked = Vec::from_iter(nodes.filter(|node| match planned.load.route {
            RouteSpec::Any => true,
            RouteSpec::Replica => owners.contains(node),
            RouteSpec::NonReplica => !owners.contains(node),
        }));
        [owners.clone(), if asked.is_empty() { owners } else { asked }]
    };
    (0..planned.records.clamp(1, RECORDS)).map(record).collect()
}

pub fn absent(reason: &str) -> String {
    format!("no PBS prediction, because {reason}")
}

/// Says before a run why some of its trials will have no prediction.
pub(crate) fn note(trials: &[Planned]) -> Option<String> {
    let mut asked = trials.iter().filter(|it| it.measure.contains(&MeasureKind::Prediction));
    asked.find_map(|it| Some(format!("note: {}", absent(Sites::of(it).err()?))))
}
