//! What else the machine did during a trial: time that other programs and other virtual machines
//! took, their use of disks, and waiting for a processor.

use quorate_platform::{CpuCounters, cpu_counters, process_name, process_table};
use quorate_report::record::MachineUse;
use std::collections::BTreeMap;
use std::time::Instant;

/// The rest of the machine's time is not wrong by this share. So much must be of unseen processes.
const UNSEEN: f64 = 0.2;
/// A trial itself starts no more threads than this, and as many again every four seconds.
const OWN_THREADS: f64 = 8.0;
/// The parent of the kernel's threads. What they do is everybody's.
const KERNEL: u32 = 2;

/// What processes have used, together with their children that have ended (proc(5), stat and io).
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Used {
    /// Processor time.
    ticks: i64,
    /// Moved to and from disks.
    bytes: i64,
}

/// The state of the machine when a measured phase began.
#[derive(Clone, Debug)]
pub struct Watch {
    begin: Instant,
    cpus: Option<CpuCounters>,
    /// The processes of this run, without their children.
    ours: Vec<u32>,
    others: Used,
    own_bytes: i64,
}

impl Watch {
    /// `servers`: processes under load that this one has not started.
    pub fn begin(servers: impl Iterator<Item = u32>) -> Watch {
        let ours: Vec<u32> = servers.chain([std::process::id(), KERNEL]).collect();
        let table = processes();
        let (others, own_bytes) = (used_by_others(&table, &ours), own_bytes(&table));
        Watch { begin: Instant::now(), cpus: cpu_counters(), ours, others, own_bytes }
    }

    /// The busy share of the CPUs, and the disk traffic of this process and its children in MiB/s.
    pub(crate) fn utilisation(&self) -> Option<(f64, f64)> {
        let (begin, end) = (self.cpus?, cpu_counters()?);
        let (busy, lasted_s) = (end.busy - begin.busy, self.begin.elapsed().as_secs_f64());
        let all = busy + end.stolen - begin.stolen + end.idle - begin.idle;
        let mib = (own_bytes(&processes()) - self.own_bytes).max(0) as f64 / f64::from(1 << 20);
        (all > 0.0).then(|| (busy / all, mib / lasted_s))
    }

    /// `ours_s`: the processor time that the nodes and the load have used since. None where the
    /// kernel does not say.
    pub fn end(self, ours_s: f64, round_trip_us: Option<f64>) -> Option<MachineUse> {
        let (begin, end) = (self.cpus?, cpu_counters()?);
        let (busy, stolen) = (end.busy - begin.busy, end.stolen - begin.stolen);
        let all = busy + stolen + end.idle - begin.idle;
        let waited_s =
            end.waited_s.zip(begin.waited_s).map_or(f64::NAN, |(end, begin)| end - begin);
        let lasted_s = self.begin.elapsed().as_secs_f64();
        let now = used_by_others(&processes(), &self.ours);
        let disk_bytes = (now.bytes - self.others.bytes).max(0);
        let seen = sees_all().then_some(now.ticks - self.others.ticks);
        let has_strangers = end.forks - begin.forks > OWN_THREADS * (1.0 + lasted_s / 4.0);
        let rest = busy - ours_s * end.ticks_per_second;
        let others = others_ticks(seen, has_strangers, rest, all);
        // The process table includes work on CPUs that this run may not use.
        let others = if end.is_pinned { others.min(rest) } else { others };
        // The nodes use up a CPU quota themselves, so unlike steal time it disturbs no trial.
        let throttled = (end.throttled - begin.throttled) / all;
        (all > 0.0).then(|| MachineUse {
            others: (others / all).clamp(0.0, 1.0),
            stolen: (stolen / all).clamp(0.0, 1.0),
            waiting: (waited_s / lasted_s).clamp(throttled.clamp(0.0, 1.0), 1.0),
            others_disk_mib_per_s: disk_bytes as f64 / f64::from(1 << 20) / lasted_s,
            round_trip_us,
        })
    }
}

/// `seen` in the other processes is exact. The `rest` of the machine's time is not: the kernel
/// only samples it, at ticks that a round rate may hit every time, and it includes the kernel's
/// work for the nodes. It must do where processes are hidden, or where strangers have come and gone
/// and taken their time with them.
fn others_ticks(seen: Option<i64>, has_strangers: bool, rest: f64, all: f64) -> f64 {
    let is_all = |seen: &f64| *seen >= 0.0 && (!has_strangers || rest - seen < UNSEEN * all);
    seen.map(|ticks| ticks as f64).filter(is_all).unwrap_or(rest)
}

/// A container, or `hidepid`, hides the kernel's threads with the processes of others.
fn sees_all() -> bool {
    process_name(KERNEL).is_some_and(|name| name == "kthreadd")
}

/// By its id, the parent of each process and what it has used.
fn processes() -> BTreeMap<u32, (u32, Used)> {
    let table = process_table().into_iter();
    table
        .map(|it| (it.id, (it.parent, Used { ticks: it.cpu_ticks, bytes: it.disk_bytes })))
        .collect()
}

fn own_bytes(processes: &BTreeMap<u32, (u32, Used)>) -> i64 {
    used_by_others(processes, &[]).bytes - used_by_others(processes, &[std::process::id()]).bytes
}

/// Of all processes that are none of `ours` and descend from none.
fn used_by_others(processes: &BTreeMap<u32, (u32, Used)>, ours: &[u32]) -> Used {
    let is_ours = |id: u32| {
        let line = std::iter::successors(Some(id), |id| Some(processes.get(id)?.0));
        line.take(processes.len()).any(|id| ours.contains(&id))
    };
    let others = processes.iter().filter(|(id, _)| !is_ours(**id));
    others.fold(Used::default(), |sum, (_, (_, it))| Used {
        ticks: sum.ticks + it.ticks,
        bytes: sum.bytes + it.bytes,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_use_of_others_is_that_of_all_who_do_not_descend_from_us() {
        let all =
            [(1, (0, 1)), (10, (1, 20)), (11, (10, 300)), (12, (11, 4_000)), (20, (1, 50_000))];
        let all = all.map(|(id, (parent, it))| (id, (parent, Used { ticks: 2 * it, bytes: it })));
        assert_eq!(used_by_others(&all.into(), &[10]), Used { ticks: 100_002, bytes: 50_001 });
    }

    #[test]
    fn the_time_of_others_is_that_of_their_processes_where_those_are_seen() {
        let found = [Some(12), Some(-900), None].map(|seen| others_ticks(seen, true, 64.0, 400.0));
        assert_eq!(found, [12.0, 64.0, 64.0]);
        assert_eq!(others_ticks(Some(12), true, 190.0, 400.0), 190.0, "nobody waited for them");
        assert_eq!(others_ticks(Some(12), false, 190.0, 400.0), 12.0, "the load hit the ticks");
    }

    #[test]
    fn a_trial_is_disturbed_by_others() {
        let machine = |others, stolen| MachineUse {
            others,
            stolen,
            waiting: 0.2,
            others_disk_mib_per_s: 0.1,
            round_trip_us: None,
        };
        let found = |machine: MachineUse| machine.disturbances().join("; ");
        assert_eq!(found(machine(0.05, 0.0)), "");
        assert!(found(machine(0.5, 0.0)).contains("took 50 %"));
        let writing = MachineUse { others_disk_mib_per_s: 40.0, ..machine(0.0, 0.0) };
        assert!(found(writing).contains("40 MiB/s"));
        assert!(found(machine(0.0, 0.1)).contains("the hypervisor"));
    }
}
