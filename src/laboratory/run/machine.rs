//! What else the machine did during a trial: time that other programs and other virtual machines
//! took, and waiting for a processor.

use crate::report::trial::{MachineUse, Mode, ScheduleLag, Target};
use std::fs;
use std::time::Instant;

/// A trial is disturbed when others took more than this share of all processors. Two cores that do
/// nothing else need about 1 % for themselves.
const OTHERS: f64 = 0.10;
/// The same for what the hypervisor took: for other machines, or for the disk of this one.
const STOLEN: f64 = 0.03;
/// A load that is sent this much later than a target allows in all has made the latencies itself.
const LATE: f64 = 0.1;
/// The same where no target says what matters, in milliseconds.
const LATE_MS: f64 = 2.0;

/// Processor time of the whole machine since it started, in ticks.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Ticks {
    busy: f64,
    idle: f64,
    stolen: f64,
}

/// The state of the machine when a measured phase began.
#[derive(Clone, Copy, Debug)]
pub struct Watch {
    begin: Instant,
    ticks: Option<Ticks>,
    waited_s: f64,
}

impl Watch {
    pub fn begin() -> Watch {
        Watch { begin: Instant::now(), ticks: ticks(&stat()), waited_s: waited_s() }
    }

    /// `ours_s`: the processor time that the nodes and the load have used since. None where the
    /// kernel does not say.
    pub fn end(self, ours_s: f64, round_trip_us: Option<f64>) -> Option<MachineUse> {
        let (begin, end) = (self.ticks?, ticks(&stat())?);
        let per_second = rustix::param::clock_ticks_per_second() as f64;
        let (busy, stolen) = (end.busy - begin.busy, end.stolen - begin.stolen);
        let all = busy + stolen + end.idle - begin.idle;
        let waited_s = waited_s() - self.waited_s;
        (all > 0.0).then(|| MachineUse {
            others: ((busy - ours_s * per_second) / all).clamp(0.0, 1.0),
            stolen: (stolen / all).clamp(0.0, 1.0),
            waiting: (waited_s / self.begin.elapsed().as_secs_f64()).clamp(0.0, 1.0),
            round_trip_us,
        })
    }
}

fn stat() -> String {
    fs::read_to_string("/proc/stat").unwrap_or_default()
}

/// How long some task has been ready without a processor, in seconds (PSI in the kernel's
/// documentation); 0 where the kernel does not say.
fn waited_s() -> f64 {
    let text = fs::read_to_string("/proc/pressure/cpu").unwrap_or_default();
    total_us(&text) / 1e6
}

fn total_us(pressure: &str) -> f64 {
    let some = pressure.lines().find(|line| line.starts_with("some "));
    some.and_then(|line| line.rsplit_once("total=")?.1.parse().ok()).unwrap_or_default()
}

/// Of all processors: user, nice, system, idle, iowait, irq, softirq, steal (proc(5), stat).
fn ticks(stat: &str) -> Option<Ticks> {
    let numbers = stat.lines().find_map(|line| line.strip_prefix("cpu "))?;
    let numbers = numbers.split_whitespace().filter_map(|number| number.parse().ok());
    let all: Vec<f64> = numbers.take(8).collect();
    let [user, nice, system, idle, wait, irq, softirq, stolen] = *all.as_slice() else {
        return None;
    };
    Some(Ticks { busy: user + nice + system + irq + softirq, idle: idle + wait, stolen })
}

/// Why a trial's figures are not the store's own, if they are not.
pub fn disturbances(
    machine: Option<&MachineUse>,
    schedule: &ScheduleLag,
    mode: Mode,
    targets: &[Target],
) -> Vec<String> {
    let mut found = Vec::new();
    if let Some(MachineUse { others, stolen, .. }) = machine {
        if *others > OTHERS {
            found.push(format!("other programs took {:.0} % of the processors", others * 100.0));
        }
        if *stolen > STOLEN {
            found.push(format!("the hypervisor took {:.0} % of the processors", stolen * 100.0));
        }
    }
    let tails = targets.iter().filter(|target| target.percentile >= 99.0);
    let tightest = tails.map(|target| target.below_ms * LATE).reduce(f64::min);
    let late_ms = schedule.lag.value_at_quantile(0.99) as f64 / 1_000.0;
    if matches!(mode, Mode::Open { .. }) && late_ms > tightest.unwrap_or(LATE_MS) {
        found.push(format!("1 % of the requests were sent more than {late_ms:.1} ms late"));
    }
    found
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::report::trial::latencies;

    #[test]
    fn the_ticks_of_all_processors_are_read() {
        let stat = "cpu  10 1 5 100 4 1 2 7 0 0\ncpu0 1 1 1 1 1 1 1 1 0 0\n";
        assert_eq!(ticks(stat), Some(Ticks { busy: 19.0, idle: 104.0, stolen: 7.0 }));
        assert_eq!(ticks("cpu 1 2"), None);
        let pressure = "some avg10=35.81 avg60=66.66 avg300=69.53 total=2614251718\nfull total=0\n";
        assert_eq!(total_us(pressure), 2_614_251_718.0);
    }

    #[test]
    fn work_that_is_not_ours_is_seen() {
        let watch = Watch::begin();
        let begin = ticks(&stat()).unwrap();
        // Burns until the kernel has counted some of it.
        while ticks(&stat()).unwrap().busy - begin.busy < 20.0 {
            std::hint::black_box((0..1_000_000u64).sum::<u64>());
        }
        let found = watch.end(0.0, None).unwrap();
        assert!(found.others > 0.0 && found.waiting >= 0.0, "{found:?}");
    }

    #[test]
    fn a_trial_is_disturbed_by_others_or_by_a_load_that_was_late() {
        let machine =
            |others, stolen| MachineUse { others, stolen, waiting: 0.2, round_trip_us: None };
        let lag = |us| {
            let mut lag = latencies();
            lag.record_n(us, 100).unwrap();
            ScheduleLag { lag, unsent: 0 }
        };
        let open = Mode::Open { rate: 100.0 };
        let target = Target { kind: "read".into(), percentile: 99.0, below_ms: 50.0 };
        let found = |machine: MachineUse, us, mode, targets: &[Target]| {
            disturbances(Some(&machine), &lag(us), mode, targets).join("; ")
        };
        assert_eq!(found(machine(0.05, 0.0), 300, open, &[]), "");
        assert!(found(machine(0.5, 0.0), 300, open, &[]).contains("took 50 %"));
        assert!(found(machine(0.0, 0.1), 300, open, &[]).contains("the hypervisor"));
        assert!(found(machine(0.0, 0.0), 3_000, open, &[]).contains("3.0 ms late"));
        assert_eq!(found(machine(0.0, 0.0), 3_000, open, std::slice::from_ref(&target)), "");
        assert_eq!(found(machine(0.0, 0.0), 3_000, Mode::Closed { outstanding: 1 }, &[]), "");
    }
}
