//! Data centres and changes of the replication factor in random scenarios.

use super::super::fault::Fault;
use super::{Generator, ScenarioOptions};
use crate::scenario::{Setup, Statement};
use crate::world::{Change, Crash};
use quorate_api::factor::Factor;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

const NAMES: [&str; 3] = ["east", "west", "north"];

/// Default levels of reads and writes.
const LEVELS: [(&str, &str); 6] = [
    ("local_quorum", "local_quorum"),
    ("local_quorum", "local_quorum"),
    ("local_quorum", "each_quorum"),
    ("each_quorum", "local_quorum"),
    ("quorum", "quorum"),
    ("local_one", "local_one"),
];

impl Generator {
    pub fn maybe_located(&mut self, mut setup: Setup, seed: u64, shape: &ScenarioOptions) -> Setup {
        if shape.nodes > 1 && (shape.data_centers || shape.n.is_none() && seed % 7 == 6) {
            self.locate(&mut setup, shape);
        }
        setup
    }

    /// Puts the nodes into data centres. The last one may have to join first.
    fn locate(&mut self, setup: &mut Setup, shape: &ScenarioOptions) {
        let nodes = usize::from(self.nodes);
        let count = self.pick(&[2usize, 3]).min(nodes);
        self.locations = (0..nodes).map(|at| NAMES[at * count / nodes].to_string()).collect();
        let sizes = NAMES[..count].iter().map(|it| format!("{it}:{}", self.nodes_in(it).len()));
        let locations = Vec::from_iter(sizes).join(",");
        let joins = self.faults.contains(&Fault::Members) && self.chance(50);
        let members = nodes - if joins { self.nodes_in(NAMES[count - 1]).len() } else { 0 };
        let drawn = self.factor(&NAMES[..count - usize::from(joins)]);
        let factor = shape.n.map_or(drawn, |n| Factor::Total(n.min(members)));
        let (r, w) = self.pick(&LEVELS);
        let record_bytes = setup.get("record_bytes").map(|_| (400 * factor.total()).to_string());
        let pairs = [
            ("locations", locations),
            ("members", members.to_string()),
            ("n", factor.to_string()),
            ("r", r.into()),
            ("w", w.into()),
        ];
        for (name, value) in pairs.into_iter().chain(record_bytes.map(|it| ("record_bytes", it))) {
            setup.0.retain(|(other, _)| other != name);
            setup.0.push((name.to_string(), value));
        }
    }

    pub fn nodes_in(&self, center: &str) -> Vec<NodeId> {
        (1..).zip(&self.locations).filter(|it| it.1 == center).map(|it| NodeId(it.0)).collect()
    }

    pub fn centers(&self) -> Vec<&'static str> {
        NAMES[..BTreeSet::from_iter(&self.locations).len()].to_vec()
    }

    fn factor(&mut self, centers: &[&str]) -> Factor {
        let mut each = BTreeMap::new();
        for center in centers {
            let replicas = self.pick(&[1usize, 2, 3, 3, 3, 3, 5]).min(self.nodes_in(center).len());
            each.insert(center.to_string(), replicas);
        }
        Factor::PerCenter(each)
    }

    /// The nodes of the last data centre join one by one, and then it gets its replicas.
    pub fn add_center(&mut self) {
        if self.locations.is_empty() || self.outsider > self.nodes.into() {
            return;
        }
        while self.outsider <= self.nodes.into() {
            let join = Some(NodeId(self.outsider));
            self.add(Statement::Change(Change { join, ..Change::default() }));
            self.outsider += 1;
            self.load();
            self.tick(5_000_000);
        }
        let factor = self.factor(&self.centers());
        self.add(Statement::Resize(factor, Change::default()));
    }

    /// A change of the members, or now and then one of the factor in its place.
    pub fn or_resize(&mut self, change: Change) -> Statement {
        if !self.resizes || !self.chance(35) {
            return Statement::Change(change);
        }
        let mut with = Change { via: change.via, ..Change::default() };
        let mut centers = self.centers();
        if centers.is_empty() || self.chance(10) {
            let total = self.range(1..=u64::from(self.nodes).min(7));
            return Statement::Resize(Factor::Total(total as usize), with);
        }
        if self.chance(40) {
            let removed = self.pick(&centers);
            centers.retain(|it| *it != removed);
            if self.chance(40) {
                (with.leave, with.force) = (self.nodes_in(removed), change.force);
            }
        }
        Statement::Resize(self.factor(&centers), with)
    }

    /// At times a whole data centre is cut off, paused or down, under load.
    pub fn trouble_center(&mut self) {
        let mut ways = vec![Fault::Partition, Fault::Pause, Fault::Crash];
        ways.retain(|fault| self.allowed.contains(fault));
        if self.locations.is_empty() || ways.is_empty() || !self.chance(8) {
            return;
        }
        let (way, center) = (self.pick(&ways), self.pick(&self.centers()));
        let nodes = self.nodes_in(center);
        match way {
            Fault::Partition => self.isolate(&nodes),
            Fault::Pause => nodes.iter().for_each(|&node| self.add(Statement::Pause { node })),
            _ => nodes
                .iter()
                .for_each(|&node| self.add(Statement::Crash { node, how: Crash::Process })),
        }
        for _ in 0..self.range(1..=4) {
            self.load();
            self.wait(10_000, 3_000_000);
        }
        match way {
            Fault::Partition => self.add(Statement::Heal),
            Fault::Pause => nodes.iter().for_each(|&node| self.add(Statement::Resume { node })),
            _ => nodes.iter().for_each(|&node| self.start(node, false)),
        }
    }
}
