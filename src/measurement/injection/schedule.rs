//! The fault schedule of a trial: when each fault begins and ends.

use quorate_experiment::settings::faults::{CpuTrouble, Fault};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Step {
    /// Seconds since the measured phase began.
    pub at_s: f64,
    /// Its place in the list of faults.
    pub fault: usize,
    /// It begins here; otherwise it ends.
    pub begins: bool,
}

/// The steps of a measured phase of `measure_s`, in the order of time. Pauses and conditions that
/// would outlast it end with it, and a node that would be started after it stays dead.
pub fn steps(faults: &[Fault], measure_s: f64, seed: u64) -> Vec<Step> {
    steps_of(faults, |fault| fault.trouble().spans(measure_s, seed))
}

/// The same for a simulation. There nobody else stops a slow processor again and again.
/// The periods vary: with equal ones, a load at a constant rate could miss every stop.
pub fn fine_steps(faults: &[Fault], measure_s: f64, seed: u64) -> Vec<Step> {
    let mut random = SplitMix64::seed_from_u64(seed);
    steps_of(faults, |fault| {
        let spans = fault.trouble().spans(measure_s, seed);
        let Fault::Cpu(CpuTrouble { share, .. }) = fault else { return spans };
        let mut stops = Vec::new();
        for (mut at_s, to_s) in spans {
            let to_s = to_s.unwrap_or(measure_s);
            while at_s < to_s {
                let period_s = PERIOD.as_secs_f64() * random.random_range(0.8..1.2);
                stops.push((at_s, Some((at_s + (1.0 - share) * period_s).min(to_s))));
                at_s += period_s;
            }
        }
        stops
    })
}

fn steps_of(
    faults: &[Fault],
    mut spans: impl FnMut(&Fault) -> Vec<(f64, Option<f64>)>,
) -> Vec<Step> {
    let mut steps = Vec::new();
    for (place, fault) in faults.iter().enumerate() {
        for (from_s, to_s) in spans(fault) {
            steps.push(Step { at_s: from_s, fault: place, begins: true });
            steps.extend(to_s.map(|at_s| Step { at_s, fault: place, begins: false }));
        }
    }
    steps.sort_by(|a, b| a.at_s.total_cmp(&b.at_s));
    steps
}

/// From one stop to the next: much shorter than what waits for a node, much longer than a step of
/// its work.
pub const PERIOD: Duration = Duration::from_millis(20);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::injection::window::windows;
    use quorate_experiment::settings::faults::node::Node;
    use quorate_experiment::settings::faults::timing::overlap;
    use quorate_experiment::settings::faults::{ClockTrouble, Kill, Pause};

    const ONE: Node = Node::Number(1);

    fn kill(node: u16, at_s: f64) -> Kill {
        let node = Node::Number(node);
        Kill {
            node,
            at_s,
            restart_after_s: None,
            every_s: None,
            jitter_s: 0.0,
            loses_disk: false,
            loses_power: false,
        }
    }

    /// Time, place in the list, and whether it begins.
    fn timed(faults: &[Fault], measure_s: f64) -> Vec<(f64, usize, bool)> {
        let steps = steps(faults, measure_s, 1);
        steps.iter().map(|step| (step.at_s, step.fault, step.begins)).collect()
    }

    #[test]
    fn pauses_repeat_until_the_phase_ends() {
        let pause = Pause { node: ONE, every_s: Some(10.0), for_s: 1.0, at_s: 5.0, jitter_s: 0.0 };
        let expected = [
            (5.0, 0, true),
            (6.0, 0, false),
            (15.0, 0, true),
            (16.0, 0, false),
            (25.0, 0, true),
            (25.5, 0, false),
        ];
        assert_eq!(timed(&[Fault::Pause(pause)], 25.5), expected);
    }

    #[test]
    fn faults_of_several_kinds_are_taken_in_the_order_of_time() {
        let pause = Pause { node: ONE, every_s: Some(4.0), for_s: 2.0, at_s: 2.0, jitter_s: 0.0 };
        let clock = ClockTrouble { node: ONE, ahead_ms: 1, drift_ppm: 0, at_s: 1.0, for_s: None };
        let faults = [Fault::Kill(kill(2, 3.0)), Fault::Pause(pause), Fault::Clock(clock)];
        let expected =
            [(1.0, 2, true), (2.0, 1, true), (3.0, 0, true), (4.0, 1, false), (5.0, 2, false)];
        assert_eq!(timed(&faults, 5.0), expected);
        let windows = windows(&faults, 5.0, 1);
        let times: Vec<_> =
            windows.iter().map(|one| (one.what.as_str(), one.from_s, one.to_s)).collect();
        assert_eq!(times, [("clock", 1.0, 5.0), ("pause", 2.0, 4.0), ("kill", 3.0, 5.0)]);
    }

    #[test]
    fn a_node_is_killed_and_started_again_until_the_phase_ends() {
        let again = Kill { restart_after_s: Some(2.0), every_s: Some(5.0), ..kill(1, 1.0) };
        let times: Vec<f64> =
            timed(&[Fault::Kill(again)], 12.0).iter().map(|step| step.0).collect();
        assert_eq!(times, [1.0, 3.0, 6.0, 8.0, 11.0], "a start after the end is none");
    }

    #[test]
    fn a_slow_processor_of_a_simulation_stops_for_a_part_of_each_period() {
        let cpu = CpuTrouble { node: ONE, share: 0.25, at_s: 1.0, for_s: Some(3.0) };
        let steps = fine_steps(&[Fault::Cpu(cpu)], 5.0, 1);
        let stops_s = || steps.chunks(2).map(|stop| stop[1].at_s - stop[0].at_s);
        assert!((stops_s().sum::<f64>() - 2.25).abs() < 0.005 && stops_s().all(|it| it < 0.018));
        assert!(steps.iter().all(|step| (1.0..=4.0).contains(&step.at_s)));
        let two = fine_steps(&[Fault::Cpu(cpu), Fault::Cpu(cpu)], 5.0, 1);
        assert_ne!(two[2].at_s, two[3].at_s, "each fault has periods of its own");
        assert_eq!(windows(&[Fault::Cpu(cpu)], 5.0, 1).len(), 1, "people see one fault");
    }

    #[test]
    fn faults_overlap_where_both_may_be_there() {
        let first = Fault::Kill(Kill { restart_after_s: Some(2.0), ..kill(1, 1.0) });
        let late = Kill { restart_after_s: Some(2.0), jitter_s: 1.5, ..kill(1, 1.0) };
        let second = Fault::Kill(kill(1, 4.0));
        assert_eq!(overlap(&first, &second, 9.0), None);
        assert_eq!(overlap(&Fault::Kill(late), &second, 9.0), Some(4.0));
        assert_eq!(overlap(&second, &Fault::Kill(kill(1, 5.0)), 9.0), Some(5.0));
    }

    #[test]
    fn jitter_spreads_kills_evenly_and_by_the_seed() {
        let every_s = Some(10.0);
        let again = Kill { restart_after_s: Some(2.0), every_s, jitter_s: 1.0, ..kill(1, 5.0) };
        let kills = |seed| again.times_s(1_010.0, seed).collect::<Vec<f64>>();
        let (one, two) = (kills(1), kills(2));
        assert!(one.len() == 101 && one[0] != two[0]);
        let late = one.iter().enumerate().map(|(n, at_s)| at_s - 5.0 - 10.0 * n as f64);
        assert!(late.into_iter().all(|late_s| (0.0..1.0 + 1e-9).contains(&late_s)));
        for tenth in 0..10 {
            let from = f64::from(tenth) / 10.0;
            let inside =
                one[..100].iter().filter(|at| (from..from + 0.1).contains(&at.fract())).count();
            assert!((9..=11).contains(&inside), "{inside} of 100 in the tenth from {from}");
        }
    }
}
