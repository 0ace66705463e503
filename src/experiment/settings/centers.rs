//! The data centres of an experiment: their names, their nodes and the links between them.

use super::faults::node::Node;
use super::spec::{ClusterSpec, Experiment, MeasureKind};
use quorate_api::Level;
use quorate_config::Replication;
use quorate_faults::duration::{DURATION, parse_duration};
use quorate_faults::{Conditions, Delay, Link, LinkFault};
use quorate_schema::OutOfRange;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

impl ClusterSpec {
    /// A cluster without locations has one, with an empty name.
    pub fn centers(&self) -> Vec<String> {
        if !self.locations.is_empty() {
            self.locations.clone()
        } else if self.data_centers > 1 {
            (1..=self.data_centers).map(|number| format!("dc{number}")).collect()
        } else if self.replication.is_per_center() {
            self.replication.data_centers.keys().cloned().collect()
        } else {
            vec![String::new()]
        }
    }

    /// For the nodes' files. With local defaults, a data centre without replicas would never be
    /// ready. The load names its level in each request anyway.
    pub(crate) fn node_replication(&self) -> Replication {
        let mut it = self.replication.clone();
        if it.is_per_center() && it.data_centers.len() < self.centers().len() {
            (it.r, it.w) = (it.r.plain(), it.w.plain());
        }
        it
    }

    /// The data centre of each node. They are filled in blocks of equal size.
    pub fn node_locations(&self) -> Vec<String> {
        let (centers, nodes) = (self.centers(), usize::from(self.nodes));
        (0..nodes).map(|at| centers[at * centers.len() / nodes].clone()).collect()
    }
}

/// The delays between data centres. Both backends apply them as conditions of the nodes.
#[derive(Clone, Debug, Default)]
pub struct Links {
    locations: Vec<String>,
    one_way_us: BTreeMap<(String, String), f64>,
}

impl Links {
    /// Of a cluster that has passed `check`.
    pub fn of(cluster: &ClusterSpec) -> Links {
        Links::parse(cluster).unwrap_or_default()
    }

    pub fn is_empty(&self) -> bool {
        self.one_way_us.is_empty()
    }

    /// Records are loaded without the links. The nodes then need five heartbeats, of which they
    /// count at most two a second, to measure their distances anew.
    pub fn learning_s(cluster: &ClusterSpec) -> f64 {
        let interval_s = f64::from(cluster.timing.heartbeat_interval_ms) / 1e3;
        if cluster.links.is_empty() { 0.0 } else { 5.0 * interval_s.clamp(0.5, 2.0) }
    }

    /// The one-way delay that is added between two of the first members.
    pub fn between_us(&self, from: NodeId, to: NodeId) -> f64 {
        let ends = [from, to].map(|node| self.locations[node.0 as usize - 1].clone());
        self.one_way_us.get(&ends.into()).copied().unwrap_or_default()
    }

    fn parse(cluster: &ClusterSpec) -> Result<Links, OutOfRange> {
        let (centers, mut one_way_us) = (cluster.centers(), BTreeMap::new());
        for (pair, round_trip) in &cluster.links {
            // Names may contain hyphens.
            let cuts = pair.match_indices('-').map(|(at, _)| at);
            let ends = cuts.map(|at| (pair[..at].to_string(), pair[at + 1..].to_string()));
            let ends = ends.filter(|(a, b)| a != b && centers.contains(a) && centers.contains(b));
            let Ok([(a, b)]) = <[_; 1]>::try_from(Vec::from_iter(ends)) else {
                let allowed = format!("two data centres joined by `-`; {}", known(&centers));
                return Err(OutOfRange::new("cluster.links", pair, allowed));
            };
            let invalid = || OutOfRange::new(format!("cluster.links.{pair}"), round_trip, DURATION);
            let us = parse_duration(round_trip).ok_or_else(invalid)? as f64 / 2.0;
            one_way_us.insert((b.clone(), a.clone()), us);
            if one_way_us.insert((a, b), us).is_some() {
                return Err(OutOfRange::new("cluster.links", pair, "each pair once"));
            }
        }
        Ok(Links { locations: cluster.node_locations(), one_way_us })
    }

    /// The pairs that a list of links leaves out.
    fn missing<'a>(&self, centers: &'a [String]) -> Vec<[&'a String; 2]> {
        let later = |(at, a): (usize, &'a String)| centers[at + 1..].iter().map(move |b| [a, b]);
        let pairs = centers.iter().enumerate().flat_map(later).filter(|_| !self.is_empty());
        pairs.filter(|&[a, b]| !self.one_way_us.contains_key(&(a.clone(), b.clone()))).collect()
    }

    /// Adds the delays to the conditions of all nodes. Those that have joined are in the last data
    /// centre.
    pub fn add_to(&self, all: &mut [Conditions]) {
        let Some(last) = self.locations.last().filter(|_| !self.is_empty()) else { return };
        let (nodes, at) =
            (all.len(), |node: usize| self.locations.get(node).unwrap_or(last).clone());
        for (from, conditions) in all.iter_mut().enumerate() {
            conditions.links.extend((0..nodes).filter_map(|to| {
                let us = *self.one_way_us.get(&(at(from), at(to)))?;
                let link = Link { delay: Delay::Constant { us }, ..Link::PERFECT };
                Some(LinkFault { to: NodeId(to as u64 + 1), messages: None, link })
            }));
        }
    }
}

/// Refuses links that leave out a pair which requests cross: clients choose coordinators in their
/// own data centre. Returns a note on other pairs. `is_recorded`: a run must stay as it was.
pub(crate) fn check_pairs(
    spec: &Experiment,
    is_recorded: bool,
) -> Result<Option<String>, OutOfRange> {
    let (centers, home) = (spec.cluster.centers(), spec.load.data_center.as_ref());
    let missing = Links::of(&spec.cluster).missing(&centers);
    let names = Vec::from_iter(missing.iter().map(|[a, b]| format!("{a}-{b}"))).join(", ");
    if !is_recorded && missing.iter().any(|pair| home.is_none_or(|it| pair.contains(&it))) {
        let allowed =
            "a round-trip time for each pair of data centres; add these, with 0ms for none";
        return Err(OutOfRange::new("cluster.links", format!("no link for {names}"), allowed));
    }
    Ok((!missing.is_empty()).then(|| format!("note: `cluster.links` adds no delay to {names}")))
}

pub(crate) fn known(centers: &[String]) -> String {
    match centers.join(", ") {
        none if none.is_empty() => "`cluster.locations` names none".to_string(),
        all => format!("the cluster has {all}"),
    }
}

/// Refuses names, links and replicas that do not fit the data centres.
pub(crate) fn check(spec: &Experiment) -> Result<(), OutOfRange> {
    let (cluster, centers) = (&spec.cluster, spec.cluster.centers());
    let refuse =
        |found: &str, allowed: &str| Err(OutOfRange::new("cluster.locations", found, allowed));
    for (at, name) in cluster.locations.iter().enumerate() {
        let is_name = match quorate_schema::json::from_value(&name.as_str().into()) {
            Ok(Node::Named(_)) => !centers[..at].contains(name),
            _ => *name == format!("dc{}", at + 1),
        };
        if !is_name {
            return refuse(name, "distinct names of 1 to 24 bytes that mean no other node");
        }
    }
    if centers.len() > usize::from(cluster.nodes) {
        return refuse(&centers.join(", "), "at most one data centre for each node");
    } else if ![1, centers.len()].contains(&usize::from(cluster.data_centers)) {
        return refuse(&centers.join(", "), "as many names as `data_centers`");
    }
    Links::parse(cluster)?;
    let target = spec.target.build();
    let is_ours = !target.is_other() && !target.is_external();
    if let Some(pair) = cluster.links.keys().next().filter(|_| !is_ours) {
        let allowed = "only for quorate nodes that the experiment starts";
        return Err(OutOfRange::new("cluster.links", pair, allowed));
    }
    if let Some(name) = &spec.load.data_center {
        let refuse = |allowed: String| Err(OutOfRange::new("load.data_center", name, allowed));
        if name.is_empty() || !centers.contains(name) {
            return refuse(format!("a data centre; {}", known(&centers)));
        } else if !["quorate", "cassandra"].contains(&spec.target.name())
            || spec.measure.contains(&MeasureKind::Prediction)
        {
            let targets = "`target: quorate` or `cassandra`";
            return refuse(format!("with {targets}, and without the measure `prediction`"));
        }
    }
    cluster.config().check_members(&cluster.topology().members)
}

impl ClusterSpec {
    /// Whether reads see all writes. `is_at_home`: all clients are in one data centre.
    pub(crate) fn is_fresh(&self, r: Level, w: Level, is_at_home: bool) -> bool {
        let spread = self.replication.factor().spread();
        // With a plain factor, a data centre may hold a single replica of a key.
        let is_uneven = !self.replication.is_per_center() && self.centers().len() > 1;
        let [r, w] = [r, w].map(|it| if is_uneven && it.is_local() { Level::One } else { it });
        if is_at_home { spread.is_fresh_locally(r, w) } else { spread.is_fresh(r, w) }
    }
}
