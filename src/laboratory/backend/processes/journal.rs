//! When processes died and started. After the trial, their logs tell who noticed that, and when.
//! To ask them meanwhile would add to their cost, and most to that of a slow detector.

use crate::backend::hosts::clock::now_us;
use quorate_measurement::analysis::detection::{DetectionMonitor, DetectionResults};
use quorate_simulator::Event;
use quorate_strategies::NodeId;

#[derive(Debug)]
pub enum Entry {
    /// `untimed`: the observers, each with one of the dead that a fault had cut it off from.
    Died {
        dead: Vec<NodeId>,
        untimed: Vec<(u16, u16)>,
    },
    /// These nodes run, and no others.
    Running(Vec<NodeId>),
    Logged(NodeId, Event),
}

#[derive(Debug, Default)]
pub struct Journal {
    entries: Vec<(u64, Entry)>,
    /// When the measured phase began, and when it ended.
    phase_us: (u64, u64),
    /// See [`DetectionMonitor::grace_us`].
    pub grace_us: u64,
}

impl Journal {
    pub fn note(&mut self, entry: Entry) {
        self.entries.push((now_us(), entry));
    }

    /// The measured phase ends now.
    pub fn end(&mut self, measured_s: f64) {
        let now_us = now_us();
        self.phase_us = (now_us.saturating_sub((measured_s * 1e6) as u64), now_us);
    }

    /// `logs`: of the nodes from 1 on. `ahead_us`: the offset of each log's clock.
    pub fn judge(mut self, logs: &[String], ahead_us: &[i64]) -> DetectionResults {
        let ids = || (1..=logs.len() as u64).map(NodeId);
        let first_us = self.entries.first().map_or(u64::MAX, |it| it.0);
        let (begin_us, end_us) = (self.phase_us.0.min(first_us), self.phase_us.1);
        for ((node, log), ahead_us) in ids().zip(logs).zip(ahead_us) {
            let events = log.lines().filter_map(|line| event(line, logs.len() as u64));
            let events = events.map(|(at_us, it)| (at_us.saturating_add_signed(-ahead_us), it));
            self.entries.extend(events.map(|(at_us, it)| (at_us, Entry::Logged(node, it))));
        }
        self.entries.sort_by_key(|it| it.0);
        let mut monitor = DetectionMonitor::new(logs.len());
        monitor.grace_us = self.grace_us;
        let mut begin = Some(begin_us);
        for (at_us, entry) in self.entries.into_iter().filter(|it| it.0 <= end_us) {
            if let Some(begin_us) = begin.take_if(|it| *it <= at_us) {
                monitor.begin(begin_us);
            }
            match entry {
                Entry::Logged(node, event) => monitor.event(at_us, node, &event),
                Entry::Running(all) => ids().for_each(|id| match all.contains(&id) {
                    true => monitor.started(at_us, id),
                    false => monitor.left(at_us, id),
                }),
                Entry::Died { dead, untimed } => {
                    dead.into_iter().for_each(|id| monitor.crashed(at_us, id));
                    monitor.leave_out(|observer, peer| untimed.contains(&(observer, peer)));
                }
            }
        }
        monitor.end(end_us)
    }
}

/// Reads `… peer is down peer=n3 monotonic_us=17`.
fn event(line: &str, nodes: u64) -> Option<(u64, Event)> {
    let (verdict, rest) = line.split_once(" peer=n")?;
    let (peer, at_us) = rest.split_once(" monotonic_us=")?;
    let peer = NodeId(peer.parse().ok().filter(|it| (1..=nodes).contains(it))?);
    let event =
        if verdict.ends_with("down") { Event::PeerDown { peer } } else { Event::PeerUp { peer } };
    Some((at_us.parse().ok()?, event))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logs_tell_who_detected_a_death_who_was_mistaken_and_who_missed_it() {
        let died = Entry::Died { dead: vec![NodeId(1)], untimed: Vec::new() };
        let running = Entry::Running((1..=4).map(NodeId).collect());
        let entries = vec![(3_000_000, running), (3_000_000, died)];
        let down = |at_s| format!("… WARN peer is down peer=n1 monotonic_us={at_s}000000\n");
        let logs = [String::new(), down(55), down(1), down(10), String::new()];
        let it = Journal { entries, phase_us: (2_000_000, 9_000_000), grace_us: 0 }
            .judge(&logs, &[0, 50_000_000, 0, 0, 0]);
        assert_eq!((it.detections_s, it.mistaken_observers, it.undetected), (vec![2.0], 1, 1));
    }
}
