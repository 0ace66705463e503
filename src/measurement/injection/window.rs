//! The record of one time that a fault was there.

use super::schedule::Step;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::faults::node::Node;
use quorate_report::record::{FaultEffect, FaultWindow};
use std::ops::Deref;

/// It dereferences to what the trial records. The labels in that decide nothing.
#[derive(Clone, Debug)]
pub struct Window {
    /// The place of its fault in the list of faults.
    pub fault: usize,
    /// The first node that its fault names.
    pub hit: Option<Node>,
    pub shown: FaultWindow,
}

impl Deref for Window {
    type Target = FaultWindow;

    fn deref(&self) -> &FaultWindow {
        &self.shown
    }
}

impl Window {
    pub fn new(faults: &[Fault], place: usize, from_s: f64, to_s: f64) -> Window {
        let fault = &faults[place];
        let (what, mut node) = (fault.what(), fault.target());
        // Two entries with the same label may do different things.
        let is_alike = |it: &&Fault| it.what() == what && it.target() == node;
        if let earlier @ 1.. = faults[..place].iter().filter(is_alike).count() {
            node = format!("{node} #{}", earlier + 1);
        }
        let shown = FaultWindow { what, node, from_s, to_s, impact: None, kind: fault.recorded() };
        let hit = fault.nodes().first().map(|it| it.1);
        Window { fault: place, hit, shown }
    }

    pub fn has(&self, effect: FaultEffect) -> bool {
        self.kind.has(effect)
    }

    pub fn until(mut self, to_s: f64) -> Window {
        self.shown.to_s = to_s;
        self
    }

    /// A change of the members has outlasted its trial.
    pub fn note_unfinished(&mut self) {
        self.shown.kind.effects.insert(FaultEffect::Unfinished);
        self.shown.node.push_str(FaultWindow::NOT_ENDED);
    }
}

/// The planned time of each fault: from a pause to its end, from a kill to the next start.
pub fn windows(faults: &[Fault], measure_s: f64, seed: u64) -> Vec<Window> {
    let mut all = Vec::new();
    for (place, fault) in faults.iter().enumerate() {
        for (from_s, to_s) in fault.trouble().spans(measure_s, seed) {
            all.push(Window::new(faults, place, from_s, to_s.unwrap_or(measure_s)));
        }
    }
    all.sort_by(|a, b| a.from_s.total_cmp(&b.from_s));
    all
}

/// Marks the stops whose node still ran at these restarts, and was killed.
pub fn note_kills(windows: &mut [Window], restarts: &[Step]) {
    for step in restarts {
        let is_its = |it: &&mut Window| it.fault == step.fault && !it.has(FaultEffect::Kills);
        if let Some(window) =
            windows.iter_mut().filter(is_its).find(|it| it.to_s >= step.at_s - 1e-6)
        {
            window.shown.kind.effects.insert(FaultEffect::Kills);
            window.shown.what.insert_str(0, "kill after ");
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_report::record::FaultKind;

    /// Otherwise a result of an earlier release would be judged differently from a new one.
    #[test]
    fn each_kind_is_recorded_as_its_label_is_read() {
        let faults: Vec<Fault> = quorate_schema::yaml::read(
            "[stop: {node: 1, at_s: 1, restart_after_s: 1}, join: {at_s: 2},
              stop: {node: 1, at_s: 3}, pause: {node: 2, at_s: 3, for_s: 1},
              kill: {node: 2, at_s: 3}, kill: {node: 3, at_s: 3, loses_power: true},
              partition: {shape: halves, at_s: 3}, link: {loss: 1, at_s: 3},
              disk: {node: 1, full: true, at_s: 3}, disk: {node: 1, ignores_syncs: true, at_s: 3},
              clock: {node: 1, ahead_ms: 5, at_s: 3}, cpu: {node: 1, share: 0.5, at_s: 3},
              leave: {node: 4, at_s: 3}]",
        )
        .unwrap();
        let mut all = windows(&faults, 10.0, 1);
        note_kills(&mut all, &[Step { at_s: 2.0, fault: 0, begins: false }]);
        all[1].note_unfinished();
        assert_eq!(all.len(), faults.len());
        assert_eq!([&all[0].what, &all[2].what], ["kill after stop", "stop"]);
        for window in &all {
            assert_eq!(
                window.kind,
                FaultKind::of_label(&window.what, &window.node),
                "{}",
                window.what
            );
        }
    }
}
