//! The faults that are active in a cluster, followed statement by statement.
//!
//! They tell which statements are possible next, and which ones end all faults. The generator, the
//! shrinker and the checker share this one account.

use crate::config::Config;
use crate::scenario::{DiskFault, Statement};
use crate::world::{Crash, StartOptions};
use quorate_faults::Link;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default)]
pub struct ActiveFaults {
    pub down: BTreeSet<NodeId>,
    pub paused: BTreeSet<NodeId>,
    pub holds: BTreeSet<(NodeId, NodeId)>,
    pub cuts: bool,
    /// Some cut runs through a data centre.
    pub local_cuts: bool,
    locations: Vec<String>,
    /// Some link loses, duplicates, reorders or is slow.
    pub links: bool,
    pub slow: BTreeSet<NodeId>,
    pub flaky: BTreeSet<NodeId>,
    pub full: BTreeSet<NodeId>,
    /// Disks with less free space than their reserve.
    pub low: BTreeSet<NodeId>,
    /// Engines that may have met a full disk. They take no writes until the node restarts.
    pub read_only: BTreeSet<NodeId>,
    pub corrupted: BTreeSet<NodeId>,
    /// Clocks that were changed at some time.
    pub clocks: BTreeMap<NodeId, Skew>,
}

/// How far the clocks of a node are off.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Skew {
    pub offset_us: i64,
    pub drift_ppm: i32,
    /// The hybrid clock may still be ahead. A restart ends that.
    pub hybrid_ahead: bool,
}

/// Whether a link behaves as links do without a fault.
pub fn is_healthy(link: &Link) -> bool {
    let quick = link.delay.mean_us().is_some_and(|mean_us| mean_us <= 10_000.0);
    let chances = [link.loss, link.duplicate, link.reorder];
    quick && chances.iter().all(|chance| *chance == 0.0) && link.bytes_per_s.is_none()
}

impl ActiveFaults {
    /// Of a new cluster.
    pub fn new(config: &Config) -> Self {
        ActiveFaults {
            links: !is_healthy(&config.network),
            locations: config.locations.clone(),
            ..ActiveFaults::default()
        }
    }

    pub fn is_empty(&self) -> bool {
        let nodes = [&self.down, &self.paused, &self.slow, &self.full, &self.low, &self.read_only];
        nodes.iter().all(|set| set.is_empty())
            && self.flaky.is_empty()
            && self.corrupted.is_empty()
            && self.holds.is_empty()
            && !self.cuts
            && !self.links
            && self.clocks.values().all(|skew| *skew == Skew::default())
    }

    /// Whether a statement is possible, and the scenario can go on after it.
    pub fn allows(&self, statement: &Statement) -> bool {
        match statement {
            Statement::Request(request) => {
                request.background || !self.paused.contains(&request.node)
            }
            Statement::Crash { node, .. } => !self.down.contains(node),
            Statement::Start { node, options } => {
                self.down.contains(node) && (options.empty || !self.corrupted.contains(node))
            }
            Statement::Pause { node } | Statement::Suspend { node } => {
                !self.down.contains(node) && !self.paused.contains(node)
            }
            Statement::Resume { node } => self.paused.contains(node),
            Statement::Release { from, to } => self.holds.contains(&(*from, *to)),
            _ => true,
        }
    }

    pub fn apply(&mut self, statement: &Statement) {
        match *statement {
            Statement::Network(ref link) => self.links = !is_healthy(link),
            Statement::Direction { ref link, .. } => self.links |= !is_healthy(link),
            Statement::Partition(ref groups) => self.cut(groups),
            Statement::Cut { from, to } => self.cut(&[vec![from], vec![to]]),
            Statement::Heal => (self.cuts, self.local_cuts) = (false, false),
            Statement::Hold { from, to } => drop(self.holds.insert((from, to))),
            Statement::Release { from, to } => drop(self.holds.remove(&(from, to))),
            Statement::Crash { node, .. } => {
                self.down.insert(node);
                self.paused.remove(&node);
            }
            Statement::Start { node, options } => self.started(node, options),
            Statement::Pause { node } | Statement::Suspend { node } => {
                self.paused.insert(node);
            }
            Statement::Resume { node } => drop(self.paused.remove(&node)),
            Statement::ClockOffset { node, us } => {
                let skew = self.clocks.entry(node).or_default();
                (skew.offset_us, skew.hybrid_ahead) = (us, true);
            }
            Statement::ClockDrift { node, ppm } => {
                let skew = self.clocks.entry(node).or_default();
                (skew.drift_ppm, skew.hybrid_ahead) = (ppm, true);
            }
            Statement::Disk { node, fault } => self.disk(node, fault),
            _ => {}
        }
    }

    fn cut(&mut self, groups: &[Vec<NodeId>]) {
        let center = |id: &NodeId| self.locations.get((id.0 as usize).wrapping_sub(1));
        let sides = groups.iter().flat_map(|group| BTreeSet::from_iter(group.iter().map(center)));
        let sides = Vec::from_iter(sides);
        self.local_cuts |= BTreeSet::from_iter(&sides).len() < sides.len();
        self.cuts = true;
    }

    fn started(&mut self, node: NodeId, options: StartOptions) {
        self.down.remove(&node);
        if !self.full.contains(&node) {
            self.read_only.remove(&node);
        }
        if options.empty {
            self.corrupted.remove(&node);
        }
        if let Some(skew) = self.clocks.get_mut(&node) {
            skew.hybrid_ahead = skew.offset_us != 0 || skew.drift_ppm != 0;
        }
    }

    fn disk(&mut self, node: NodeId, fault: DiskFault) {
        match fault {
            DiskFault::Slow { us: 0 } => drop(self.slow.remove(&node)),
            DiskFault::Slow { .. } => drop(self.slow.insert(node)),
            DiskFault::Flaky { percent: 0 } => drop(self.flaky.remove(&node)),
            DiskFault::Flaky { .. } => drop(self.flaky.insert(node)),
            DiskFault::Full => {
                self.full.insert(node);
                self.read_only.insert(node);
            }
            DiskFault::Low | DiskFault::Critical => drop(self.low.insert(node)),
            DiskFault::Free => {
                self.full.remove(&node);
                self.low.remove(&node);
            }
            DiskFault::Snapshot => {}
            DiskFault::Rot => drop(self.corrupted.insert(node)),
        }
    }

    /// The statements that end all faults, in a possible order. Nodes that are down, or must be
    /// restarted, start at the end.
    pub fn repairs(&self) -> Vec<Statement> {
        let mut statements = Vec::new();
        if self.cuts {
            statements.push(Statement::Heal);
        }
        if self.links {
            statements.push(Statement::Network(Link::default()));
        }
        statements.extend(self.holds.iter().map(|&(from, to)| Statement::Release { from, to }));
        statements.extend(self.paused.iter().map(|&node| Statement::Resume { node }));
        for &node in &self.slow {
            statements.push(Statement::Disk { node, fault: DiskFault::Slow { us: 0 } });
        }
        for &node in &self.flaky {
            statements.push(Statement::Disk { node, fault: DiskFault::Flaky { percent: 0 } });
        }
        for &node in self.full.union(&self.low) {
            statements.push(Statement::Disk { node, fault: DiskFault::Free });
        }
        for (&node, skew) in &self.clocks {
            if skew.offset_us != 0 {
                statements.push(Statement::ClockOffset { node, us: 0 });
            }
            if skew.drift_ppm != 0 {
                statements.push(Statement::ClockDrift { node, ppm: 0 });
            }
        }
        self.restarts(&mut statements);
        statements
    }

    fn restarts(&self, statements: &mut Vec<Statement>) {
        let skewed = self.clocks.iter().filter(|(_, skew)| **skew != Skew::default());
        let mut restarted: BTreeSet<NodeId> = skewed.map(|(node, _)| *node).collect();
        restarted.extend(self.read_only.iter().chain(&self.corrupted));
        for &node in restarted.difference(&self.down) {
            statements.push(Statement::Crash { node, how: Crash::Process });
        }
        restarted.extend(&self.down);
        // A new disk does not know the last incarnation. The next one is the time in seconds.
        if restarted.iter().any(|node| self.corrupted.contains(node)) {
            statements.push(Statement::Tick(2_000_000));
        }
        for node in restarted {
            let options =
                StartOptions { empty: self.corrupted.contains(&node), ..StartOptions::default() };
            statements.push(Statement::Start { node, options });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: NodeId = NodeId(1);
    const TWO: NodeId = NodeId(2);

    #[test]
    fn repairs_end_all_faults() {
        let faults = [
            Statement::Cut { from: ONE, to: TWO },
            Statement::Hold { from: ONE, to: TWO },
            Statement::Network(Link { loss: 0.1, ..Link::default() }),
            Statement::Crash { node: ONE, how: Crash::Process },
            Statement::Pause { node: TWO },
            Statement::ClockOffset { node: TWO, us: -5 },
            Statement::ClockDrift { node: TWO, ppm: 5 },
            Statement::Disk { node: TWO, fault: DiskFault::Slow { us: 5 } },
            Statement::Disk { node: TWO, fault: DiskFault::Full },
            Statement::Disk { node: ONE, fault: DiskFault::Low },
            Statement::Disk { node: ONE, fault: DiskFault::Rot },
        ];
        for count in 0..=faults.len() {
            let mut active_faults = ActiveFaults::new(&Config::of(5, 1));
            faults[..count].iter().for_each(|fault| active_faults.apply(fault));
            assert_eq!(active_faults.is_empty(), count == 0);
            for statement in active_faults.repairs() {
                assert!(active_faults.allows(&statement), "{statement}");
                active_faults.apply(&statement);
            }
            assert!(active_faults.is_empty(), "after {count}: {active_faults:?}");
        }
    }

    #[test]
    fn impossible_statements_are_not_allowed() {
        let mut active_faults = ActiveFaults::default();
        let end = Statement::Crash { node: ONE, how: Crash::Process };
        let start = |empty| Statement::Start {
            node: ONE,
            options: StartOptions { empty, ..StartOptions::default() },
        };
        assert!(!active_faults.allows(&start(false)));
        active_faults.apply(&end);
        assert!(!active_faults.allows(&end) && active_faults.allows(&start(false)));
        active_faults.apply(&Statement::Disk { node: ONE, fault: DiskFault::Rot });
        assert!(!active_faults.allows(&start(false)) && active_faults.allows(&start(true)));
        assert!(!active_faults.allows(&Statement::Pause { node: ONE }));
    }
}
