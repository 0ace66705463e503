//! Times how long the data centres take to catch up after the last fault.

use crate::injection::window::windows;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::spec::MeasureKind;
use quorate_report::metric::recorded::CONVERGENCE_TIME_S;
use quorate_report::record::Measure;
use quorate_strategies::handoff::Kept;

const POLL_S: f64 = 0.1;

/// All times are seconds of the measured phase.
#[derive(Debug, Default)]
pub struct Convergence {
    healed_s: f64,
    /// Until then, writes from before the end of the fault may still leave hints.
    certain_s: f64,
    next_s: Option<f64>,
    /// Since when no node has had a hint.
    clean_s: Option<f64>,
}

impl Convergence {
    fn applies_to(planned: &Planned) -> bool {
        let cluster = &planned.cluster;
        cluster.centers().len() > 1
            && !planned.faults.is_empty()
            && planned.measure.contains(&MeasureKind::Promises)
            && !planned.target.build().is_other()
            && !planned.is_by_paxos()
            && cluster.strategies.handoff.build().kept(0) != Kept::Nothing
    }

    pub fn new(planned: &Planned, faults: &[Fault], measure_s: f64) -> Convergence {
        let ends = windows(faults, measure_s, planned.seed).into_iter().map(|it| it.to_s);
        let healed_s = ends.fold(0.0, f64::max);
        let next_s = (healed_s < measure_s && Convergence::applies_to(planned)).then_some(healed_s);
        let certain_s =
            healed_s + f64::from(planned.cluster.timing.write_timeout_ms) / 1e3 + POLL_S;
        Convergence { healed_s, certain_s, next_s, clean_s: None }
    }

    /// When to look at the nodes. None: there is nothing more to see.
    pub fn next_s(&self) -> Option<f64> {
        self.next_s
    }

    pub fn observe(&mut self, now_s: f64, has_hints: bool) {
        self.clean_s = (!has_hints).then(|| self.clean_s.unwrap_or(now_s));
        self.next_s = (has_hints || now_s < self.certain_s).then_some(now_s + POLL_S);
    }

    /// None if the trial ended too early to tell.
    pub fn measure(&self) -> Option<Measure> {
        let clean_s = self.clean_s.filter(|_| self.next_s.is_none())?;
        Some(CONVERGENCE_TIME_S.of(clean_s - self.healed_s, 1))
    }
}
