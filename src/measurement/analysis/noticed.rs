//! Which fault made a node mark a peer as down, and how soon.

use super::detection::DetectionResults;
use crate::injection::conditions::{is_silenced, unheard};
use crate::injection::window::Window;
use quorate_experiment::settings::faults::Fault;
use quorate_report::record::{FaultEffect, Impact};
use quorate_strategies::NodeId;
use std::ops::Range;

/// A silence outlasts its fault, until the next heartbeat has arrived.
const LINGERS_S: f64 = 5.0;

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

    /// The cause of a silence is the first fault that lets no heartbeat pass. Without one, it may
    /// be any that disturbs them.
    fn causes(&self, (at_s, by, peer): (f64, NodeId, NodeId)) -> Vec<&Fault> {
        let (nodes, from, to) = (self.nodes(at_s), peer.0 as u16, by.0 as u16);
        let is_total = |&(fault, time): &(&Fault, &Range<f64>)| {
            let stops = matches!(fault, Fault::Kill(_) | Fault::Stop(_) | Fault::Pause(_));
            time.end > at_s && (stops || is_silenced([fault].into_iter(), nodes, from, to))
        };
        let mut all = Vec::from_iter(self.begun(at_s));
        all.retain(|it| it.1.end + LINGERS_S > at_s && it.0.trouble().may_silence(nodes, from, to));
        let first_s = all.iter().filter(|it| is_total(it)).map(|it| it.1.start).reduce(f64::min);
        all.retain(|it| first_s.is_none_or(|first_s| is_total(it) && it.1.start == first_s));
        all.iter().map(|it| it.0).collect()
    }
}

/// Notes how soon half of the observers had noticed each fault. `nodes`: before any has joined.
pub fn note(results: &DetectionResults, windows: &mut [Window], faults: &[Fault], nodes: u16) {
    let is_whole = |it: &Window| !it.has(FaultEffect::Unfinished);
    let mut all = Timetable { faults: faults.iter().map(|it| (it, vec![])).collect(), nodes };
    for window in windows.iter().filter(|it| is_whole(it)) {
        all.faults[window.fault].1.push(window.from_s..window.to_s);
    }
    for window in windows.iter_mut().filter(|it| is_whole(it)) {
        let (fault, from_s) = (&faults[window.fault], window.from_s);
        let is_cause = |down| all.causes(down).contains(&fault);
        let downs = results.downs.iter().filter(|it| (from_s..window.to_s).contains(&it.0));
        let downs = Vec::from_iter(downs.copied().filter(|it| is_cause(*it)));
        let (mut noticed, mut observers) = (Vec::new(), 0_usize);
        for (by, lost) in unheard(fault, all.nodes(from_s)) {
            let down = downs.iter().find(|it| it.1 == by && lost.contains(&it.2));
            let could = down.is_some() || lost.iter().any(|it| is_cause((from_s, by, *it)));
            if could && !all.is_gone(from_s, by) {
                observers += 1;
                noticed.extend(down.copied());
            }
        }
        noticed.sort_by(|a, b| a.0.total_cmp(&b.0));
        let middle = noticed.get(observers.saturating_sub(1) / 2);
        let noticed_with_others = middle.is_some_and(|it| all.causes(*it).len() > 1);
        let noticed_s = middle.filter(|_| !noticed_with_others).map(|it| it.0 - from_s);
        window.shown.impact = Some(Impact { noticed_s, noticed_with_others, ..Impact::default() });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Of four nodes, these mark n1 as down at 13 s. A node leaves within a second.
    fn noticed(faults: &str, by: &[u64]) -> Vec<Option<f64>> {
        let faults: Vec<Fault> = serde_yaml::from_str(faults).expect("faults");
        let mut windows = crate::injection::window::windows(&faults, 60.0, 0);
        windows
            .iter_mut()
            .filter(|it| it.what == "leave")
            .for_each(|it| it.shown.to_s = it.from_s + 1.0);
        let mut results = DetectionResults::default();
        results.downs.extend(by.iter().map(|by| (13.0, NodeId(*by), NodeId(1))));
        note(&results, &mut windows, &faults, 4);
        windows.iter().map(|it| it.impact.as_ref()?.noticed_s).collect()
    }

    #[test]
    fn a_detection_counts_for_the_fault_that_caused_it() {
        for (loss, beside_another) in [("1", Some(3.0)), ("0.99", None)] {
            let cut = format!("link: {{node: 1, loss: {loss}, at_s: 10}}");
            let alike = format!("[link: {{node: 1, loss: 0.1, at_s: 1}}, {cut}]");
            assert_eq!(noticed(&alike, &[2, 3, 4]), [None, beside_another]);
            assert_eq!(noticed(&format!("[{cut}]"), &[2, 3, 4]), [Some(3.0)]);
        }
        let kill = "kill: {node: 1, at_s: 10}";
        let later = format!("[{kill}, partition: {{shape: halves, at_s: 12}}]");
        assert_eq!(noticed(&later, &[2, 3, 4]), [Some(3.0), None]);
        let short = format!("[partition: {{shape: node, at_s: 9.9, for_s: 0.2}}, {kill}]");
        assert_eq!(noticed(&short, &[2, 3, 4]), [None, Some(3.0)]);
        let over = "[link: {loss: 0.1, at_s: 1}, partition: {shape: node, at_s: 10, for_s: 2.9}]";
        assert_eq!(noticed(over, &[2, 3, 4]), [None, None]);
        let left = format!("[leave: {{node: 3, at_s: 1}}, leave: {{node: 4, at_s: 5}}, {kill}]");
        assert_eq!(noticed(&left, &[2]), [None, None, Some(3.0)]);
    }
}
