//! Which fault made a node mark a peer as down, and how soon.

use super::conditions::{is_silenced, may_silence, unheard};
use super::detection::DetectionResults;
use super::kinds::Fault;
use super::schedule;
use quorate_report::trial::{FaultWindow, Impact};
use quorate_strategies::NodeId;
use std::ops::Range;

/// The faults of a trial, each with its times in their order.
struct Timetable<'a> {
    faults: Vec<(&'a Fault, Vec<Range<f64>>)>,
    /// Before any has joined.
    nodes: u16,
}

impl Timetable<'_> {
    /// The faults that have begun by then, each with its latest time.
    fn begun(&self, at_s: f64) -> impl Iterator<Item = (&Fault, &Range<f64>)> {
        self.faults.iter().filter_map(move |(fault, times)| {
            Some((*fault, times[..times.partition_point(|it| it.start <= at_s)].last()?))
        })
    }

    fn nodes(&self, at_s: f64) -> u16 {
        self.nodes + self.begun(at_s).filter(|it| matches!(it.0, Fault::Join(_))).count() as u16
    }

    fn is_gone(&self, at_s: f64, node: NodeId) -> bool {
        self.begun(at_s).any(|(fault, time)| match fault {
            Fault::Kill(it) | Fault::Stop(it) => it.node.contains(node.0 as u16) && time.end > at_s,
            Fault::Leave(it) => it.node.contains(node.0 as u16) && time.end <= at_s,
            _ => false,
        })
    }

    /// The cause of a silence is the first fault that lets no heartbeat pass, or else the last one
    /// that disturbs them. `own` has begun at `from_s`.
    fn is_cause(&self, own: &Fault, from_s: f64, (at_s, by, peer): (f64, NodeId, NodeId)) -> bool {
        let (nodes, from, to) = (self.nodes(at_s), peer.0 as u16, by.0 as u16);
        let rank = |fault: &Fault, from_s: f64| {
            let is_total = matches!(fault, Fault::Kill(_) | Fault::Stop(_) | Fault::Pause(_))
                || is_silenced([fault].into_iter(), nodes, from, to);
            (is_total, if is_total { -from_s } else { from_s })
        };
        let active = self.begun(at_s).filter(|it| it.1.end > at_s);
        let mut rivals = active.filter(|it| may_silence(it.0, nodes, from, to));
        rivals.all(|(fault, time)| rank(fault, time.start) <= rank(own, from_s))
    }
}

impl DetectionResults {
    /// Notes how soon half of the observers had noticed each fault. `nodes`: before any has joined.
    pub fn note(&self, windows: &mut [FaultWindow], faults: &[Fault], nodes: u16) {
        let names =
            Vec::from_iter((0..faults.len()).map(|it| schedule::window(faults, it, 0.0, 0.0)));
        let place =
            |of: &FaultWindow| names.iter().position(|it| it.what == of.what && it.node == of.node);
        let mut all = Timetable { faults: faults.iter().map(|it| (it, vec![])).collect(), nodes };
        for (place, window) in windows.iter().filter_map(|it| Some((place(it)?, it))) {
            all.faults[place].1.push(window.from_s..window.to_s);
        }
        for (place, window) in windows.iter_mut().filter_map(|it| Some((place(it)?, it))) {
            let (fault, from_s) = (&faults[place], window.from_s);
            let is_cause = |down| all.is_cause(fault, from_s, down);
            let mut pairs = unheard(fault, all.nodes(from_s));
            pairs.retain(|(by, lost)| {
                !all.is_gone(from_s, *by) && lost.iter().any(|it| is_cause((from_s, *by, *it)))
            });
            let downs = self.downs.iter().filter(|it| (from_s..window.to_s).contains(&it.0));
            let downs = Vec::from_iter(downs.filter(|it| is_cause(**it)));
            let mut times_s = Vec::from_iter(pairs.iter().filter_map(|(by, lost)| {
                Some(downs.iter().find(|it| it.1 == *by && lost.contains(&it.2))?.0 - from_s)
            }));
            times_s.sort_by(f64::total_cmp);
            let noticed_s = times_s.get(pairs.len().saturating_sub(1) / 2).copied();
            window.impact = Some(Impact { noticed_s, ..Impact::default() });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Of four nodes, these mark n1 as down at 13 s. A node leaves within a second.
    fn noticed(faults: &str, by: &[u64]) -> Vec<Option<f64>> {
        let faults: Vec<Fault> = serde_yaml::from_str(faults).expect("faults");
        let mut windows = schedule::windows(&faults, 60.0, 0);
        windows.iter_mut().filter(|it| it.what == "leave").for_each(|it| it.to_s = it.from_s + 1.0);
        let mut results = DetectionResults::default();
        results.downs.extend(by.iter().map(|by| (13.0, NodeId(*by), NodeId(1))));
        results.note(&mut windows, &faults, 4);
        windows.iter().map(|it| it.impact.as_ref()?.noticed_s).collect()
    }

    #[test]
    fn a_detection_counts_for_the_fault_that_caused_it() {
        for loss in ["1", "0.99"] {
            let cut = format!("link: {{node: 1, loss: {loss}, at_s: 10}}");
            let alike = format!("[link: {{node: 1, loss: 0.1, at_s: 1}}, {cut}]");
            assert_eq!(noticed(&alike, &[2, 3, 4]), [None, Some(3.0)]);
        }
        let kill = "kill: {node: 1, at_s: 10}";
        let later = format!("[{kill}, partition: {{shape: halves, at_s: 12}}]");
        assert_eq!(noticed(&later, &[2, 3, 4]), [Some(3.0), None]);
        let left = format!("[leave: {{node: 3, at_s: 1}}, leave: {{node: 4, at_s: 5}}, {kill}]");
        assert_eq!(noticed(&left, &[2]), [None, None, Some(3.0)]);
    }
}
