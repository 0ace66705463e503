//! The rate that a trial's schedule has in each second.

use super::Planned;
use quorate_report::record::Mode;
use quorate_workloads::shape::factor;

/// A shape is sampled so often in each second.
const STEPS: u32 = 100;

impl Planned {
    /// Empty if the rate is the same throughout, or if there is no schedule.
    pub fn offered_by_second(&self, measured_s: f64) -> Vec<f64> {
        let (Mode::Open { .. }, Some(rate), true) =
            (self.cell.mode, self.load.rate, self.rate_varies())
        else {
            return Vec::new();
        };
        let seconds = (0..measured_s.ceil() as u32).map(f64::from);
        let length_s = |start: f64| (measured_s - start).min(1.0);
        let Some(trace) = self.workload.trace.as_ref().filter(|it| it.speed.is_some()) else {
            let mean = |start: f64| {
                let at_s = |step: u32| {
                    start + length_s(start) * (f64::from(step) + 0.5) / f64::from(STEPS)
                };
                (0..STEPS).map(|it| factor(&self.load.shape, at_s(it))).sum::<f64>()
                    / f64::from(STEPS)
            };
            return seconds.map(|it| rate * mean(it)).collect();
        };
        let mut counts = vec![0.0; seconds.len()];
        let requests = trace.replay().into_iter().flatten().map_while(Result::ok);
        let times_s = requests.filter_map(|it| Some(it.at_ns? as f64 / 1e9));
        times_s.take_while(|it| *it < measured_s).for_each(|it| counts[it as usize] += 1.0);
        seconds.zip(counts).map(|(start, count)| count / length_s(start)).collect()
    }
}
