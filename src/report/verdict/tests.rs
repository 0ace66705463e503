//! Decisions on synthetic trials whose truth is known. tests/verdicts.yaml has simulated ones.
#![allow(clippy::unwrap_used)]

use super::decide::{Decision, Finding, Rules};
use super::{Outcome, Reason, answer};
use crate::compare::Guard;
use crate::compare::trust::difference;
use crate::metric::recorded::{
    BROKEN_LINEARIZABILITY, LOST_WRITES, MISTAKES_PER_PEER_HOUR, MOVING_TIME_S, STALE_READS_SHARE,
    UNENDED_MOVES, WRITE_AMPLIFICATION,
};
use crate::record::{MachineUse, Mode, Quantity, Run, RunInfo, TWIN_LABEL, Trial, usage};
use crate::sample::{self, Matrix};
use Finding::{NoneMeets, Unbeaten, Unproven, Unranked, Winner};
use Reason::*;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// Five repeats of two choices. The first is faster and uses half the CPU.
fn trials(rates: &[f64]) -> Vec<Trial> {
    let matrix =
        Matrix { levels: &[(1, 1), (2, 2)], workloads: &["ycsb_a"], rates, repeats: 5, seconds: 1 };
    let mut trials = sample::trials(&matrix);
    for it in &mut trials {
        it.processes.truncate(1);
        cpu(it, f64::from(it.cell.r));
    }
    trials
}

fn info(answer: &str) -> RunInfo {
    RunInfo { answer: serde_yaml::from_str(answer).unwrap(), ..sample::info() }
}

fn decide(info: &RunInfo, trials: &[Trial]) -> Decision {
    super::decide::decide(info, trials, Rules::of(&Default::default()))
}

/// Sets the CPU per operation to this many times 100 µs, plus 1 % per repeat.
fn cpu(it: &mut Trial, times: f64) {
    let us = times * f64::from(100 + it.cell.repeat);
    it.processes[0].cpu_user_s = us * usage::acknowledged(it) as f64 / 1e6;
    it.processes[0].cpu_system_s = 0.0;
}

/// Disturbs a trial by steal time, while other programs take this share of the CPU.
fn busy(it: &mut Trial, others: f64) -> &mut Trial {
    it.machine = Some(MachineUse { others, stolen: 0.05, ..MachineUse::default() });
    it.disturbed = it.disturbances();
    it
}

fn set(it: &mut Trial, quantity: Quantity, value: impl Into<f64>) {
    it.measures.push(quantity.of(value.into(), 1_000));
}

fn fail(it: &mut Trial, kind: usize, count: u64) {
    it.operations[kind].outcomes.failed = count;
}

fn memory(it: &mut Trial, mib: f64) {
    it.processes[0].resident_peak_mib = mib;
}

fn is_high(it: &Trial) -> bool {
    it.cell.mode == Mode::Open { rate: 800.0 }
}

const CPU: &str = "{where: []}";
const SMALL: &str = "{where: memory_mib < 50}";
const RATE: &str = "{highest: rate, where: []}";
const P99: &str = "{lowest: read.p99, where: []}";

/// A name, the `answer`, the leader's R, the finding, and an edit of each trial by R and repeat.
type Case = (&'static str, &'static str, u32, Finding, fn(&mut Trial, u32, u32));

#[rustfmt::skip]
const CASES: &[Case] = &[
    ("clear difference", CPU, 1, Winner, |_, _, _| {}),
    ("tiny difference", CPU, 1, Unbeaten(1, Noise), |t, r, _| if r == 2 { cpu(t, 1.001) }),
    ("one repeat", CPU, 1, Unbeaten(1, FewRepeats), |t, _, n| t.cut = n > 1),
    ("two repeats of a tail", P99, 1, Unbeaten(1, FewRepeats), |t, _, n| t.cut = n > 2),
    ("outlier of the loser", CPU, 1, Winner, |t, r, n| if (r, n) == (2, 1) { cpu(t, 1e6) }),
    ("order depends on the load", CPU, 1, Unbeaten(1, Reversal),
        |t, r, _| if r == 2 && is_high(t) { cpu(t, 0.8) }),
    ("quorums do not intersect", "{where: fresh}", 2, Winner, |_, _, _| {}),
    ("linearizable by luck", "{where: linearizable}", 2, Winner,
        |t, _, _| set(t, BROKEN_LINEARIZABILITY, 0)),
    ("one loss in a disturbed trial", "{where: durability}", 2, Winner,
        |t, r, n| if r + n == 2 { set(busy(t, 0.5), LOST_WRITES, 1) }
            else { set(t, LOST_WRITES, 0) }),
    ("guarantee not checked", "{where: durability}", 1, Unproven, |_, _, _| {}),
    ("all miss", SMALL, 1, NoneMeets, |t, _, _| memory(t, 90.0)),
    ("all may have missed by chance", SMALL, 1, Unproven, |t, _, n| if n > 2 { memory(t, 90.0) }),
    ("the cheaper always misses", SMALL, 2, Winner, |t, r, _| if r == 1 { memory(t, 90.0) }),
    ("the cheaper often misses", SMALL, 2, Unbeaten(1, NearLimit),
        |t, r, n| if r == 1 && n > 2 { memory(t, 90.0) }),
    ("the loser often misses", SMALL, 1, Winner, |t, r, n| if r == 2 && n > 2 { memory(t, 90.0) }),
    ("the leader barely meets", SMALL, 1, Unproven, |t, _, n| if n > 3 { memory(t, 60.0) }),
    ("rare events count by their mean", "{where: mistakes_per_peer_hour < 1}", 1, Unproven,
        |t, _, n| set(t, MISTAKES_PER_PEER_HOUR, if n > 3 { 12 } else { 0 })),
    ("cheap by failing", CPU, 2, Winner, |t, r, _| if r == 1 { fail(t, 1, 50) }),
    ("failures are allowed", "{where: failed < 50%}", 1, Winner,
        |t, r, _| if r == 1 { fail(t, 1, 50) }),
    ("both fail alike", CPU, 1, Winner, |t, _, _| fail(t, 1, 50)),
    ("both fail nearly all writes", CPU, 1, Unproven, |t, _, _| fail(t, 1, 9_000)),
    ("the tail is among the failures", P99, 1, Unbeaten(1, Failures), |t, _, _| fail(t, 0, 20)),
    ("a mean", "{lowest: read.mean, where: []}", 1, Winner, |_, _, _| {}),
    ("a mean lacks its failures", "{lowest: read.mean, where: []}", 1, Unbeaten(1, Failures),
        |t, r, _| if r == 1 { fail(t, 0, 1) }),
    ("a limit on a mean lacks them", "{where: read.mean < 1s}", 1, Unproven,
        |t, _, _| fail(t, 0, 1)),
    ("a counter that one choice lacks", "{lowest: counter.hints}", 2, Winner,
        |t, r, n| if r == 1 { t.counters.insert("hints".into(), f64::from(90 + n)); }),
    ("a misspelt counter", "{where: counter.hnits = 0}", 1, Unproven, |_, _, _| {}),
    ("a tail is cut off", "{lowest: read.p99, where: failed < 50%}", 2, Winner,
        |t, r, _| if r == 1 { fail(t, 0, 20) }),
    ("cheap by losing records", CPU, 2, Winner,
        |t, r, _| if r == 1 { t.operations[0].outcomes.not_found = 99 }),
    ("a closed loop stalls", "{lowest: read.p50, where: []}", 1, Unbeaten(1, ClosedLoop),
        |t, _, _| {
            t.cell.mode = Mode::Closed { outstanding: 1 };
            t.operations[0].response.record(500_000).unwrap();
        }),
    ("none against some", "{lowest: stale_reads}", 2, Winner,
        |t, r, _| set(t, STALE_READS_SHARE, 0.1 * f64::from(2 - r))),
    ("none against one event", "{lowest: lost_writes}", 2, Unbeaten(1, Noise),
        |t, r, n| set(t, LOST_WRITES, r + n == 2)),
    ("unfinished moves", "{lowest: moving_time_s}", 2, Unbeaten(1, Unfinished),
        |t, r, _| { set(t, MOVING_TIME_S, r); set(t, UNENDED_MOVES, 2 - r) }),
    ("few flushes", "{lowest: write_amplification}", 1,
        Unranked(TooFew { what: "flushes per node", found: 0.0, needed: 30.0 }),
        |t, r, _| set(t, WRITE_AMPLIFICATION, r)),
    ("outliers by other programs", CPU, 1, Winner,
        |t, r, n| if r == 1 && n > 3 { cpu(busy(t, 0.5), 99.0) }),
    ("outliers that the store may cause", CPU, 1, Unranked(Disturbed),
        |t, r, n| if r == 1 && n > 3 { cpu(busy(t, 0.0), 99.0) }),
    ("disturbed trials confirm", CPU, 1, Winner, |t, _, n| if n > 1 { busy(t, 0.5); }),
    ("disturbed trials make the difference", CPU, 1, Unbeaten(1, FewRepeats),
        |t, r, n| if r == 2 && n > 1 { cpu(busy(t, 0.0), 4.0) }
            else { cpu(t, 1.0 + 0.05 * r as f64) }),
    ("one failure rules no rival out", "{where: failed = 0}", 2, Unbeaten(1, NearLimit),
        |t, r, n| fail(t, 0, u64::from(r + n == 2))),
    ("a limit is missed on a busy machine", "{where: cpu_us_per_op < 150}", 1,
        Unbeaten(1, Disturbed), |t, r, _| if r == 2 { busy(t, 0.5); }),
    ("no trial meets everything at once", "{highest: rate, where: memory_mib < 50}", 1,
        Unranked(NearLimit), |t, r, n| { t.saturated = n < 3; if n * r > 3 { memory(t, 90.0) } }),
    ("only one side was busy", CPU, 1, Unbeaten(1, Disturbed),
        |t, r, _| if r == 2 { busy(t, 0.5); }),
    ("a rate is always missed", RATE, 1, Winner, |t, r, _| t.saturated = r == 2 && is_high(t)),
    ("a rate is missed by chance", RATE, 1, Unbeaten(1, FewMisses),
        |t, r, n| t.saturated = r + n > 4 && is_high(t)),
    ("a rate is missed on a busy machine", RATE, 1, Unbeaten(1, Disturbed),
        |t, r, _| if r == 2 && is_high(t) { busy(t, 0.5).saturated = true }),
    ("a rate is refused", RATE, 2, Winner, |t, r, _| if r == 1 && is_high(t) { fail(t, 1, 50) }),
    ("a rate was never offered", RATE, 1, Unbeaten(1, RateBracket),
        |t, r, _| if r == 2 { t.cell.mode = Mode::Open { rate: 400.0 } }),
    ("a loss at another rate", "{highest: rate, where: durability}", 2, Winner,
        |t, r, _| set(t, LOST_WRITES, r == 1 && !is_high(t))),
];

#[test]
fn findings() {
    let (base, mut wrong) = (trials(&[400.0, 800.0]), Vec::new());
    for (name, asked, leader, finding, edit) in CASES {
        let mut trials = base.clone();
        trials.iter_mut().for_each(|it| edit(it, it.cell.r, it.cell.repeat));
        let found = decide(&info(asked), &trials);
        if found.finding != *finding || found.rows[0].name != format!("R={leader} W={leader}") {
            wrong.push(format!("{name}: {} {:?}", found.rows[0].name, found.finding));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// In how many of 1,000 runs each choice wins, if the second costs `ratio` times the first.
fn wins(ratio: f64) -> [usize; 2] {
    let (mut trials, info, mut wins) =
        (trials(&[100.0]), info("{lowest: memory_mib, where: []}"), [0; 2]);
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    for _ in 0..1_000 {
        for it in &mut trials {
            let normal = (0..12).map(|_| random.random::<f64>()).sum::<f64>() - 6.0;
            memory(it, ratio.powi(it.cell.r as i32) * (1.0 + 0.05 * normal));
        }
        let found = decide(&info, &trials);
        wins[usize::from(found.rows[0].name != "R=1 W=1")] +=
            usize::from(found.outcome == Outcome::Best);
    }
    wins
}

#[test]
fn false_winners_are_rare_and_real_differences_are_found() {
    let (equal, apart) = (wins(1.0), wins(1.2));
    assert!(equal[0] + equal[1] <= 70 && apart[0] >= 900 && apart[1] == 0, "{equal:?} {apart:?}");
}

#[test]
fn a_winner_must_exceed_the_noise_floor() {
    for (times, finding) in [(1.1, Winner), (2.5, Unbeaten(1, NoiseFloor))] {
        let mut all = trials(&[400.0]);
        all.extend_from_within(..5);
        for twin in &mut all[10..] {
            twin.cell.labels.insert(TWIN_LABEL.into(), "twin".into());
            cpu(twin, times);
        }
        assert_eq!(decide(&info(CPU), &all).finding, finding);
    }
}

#[test]
fn an_incomplete_or_corrupt_run_has_no_winner_and_passes_nothing() {
    use Outcome::*;
    let clean = Run::new(info(CPU), trials(&[400.0]));
    let after = |edit: fn(&mut Run)| {
        let mut run = clean.clone();
        edit(&mut run);
        let test = RunInfo {
            answer: None,
            expect: serde_yaml::from_str("failed = 0").unwrap(),
            ..run.info.clone()
        };
        let guard = Guard::parse("cpu_us_per_op > 2x").unwrap();
        let passes = guard.fails(&difference(&clean, &run, &[]).unwrap()) == Ok(false);
        (answer(&run).outcome, answer(&Run::new(test, run.trials.clone())).outcome, passes)
    };
    assert_eq!(after(|_| {}), (Best, Passed, true));
    assert_eq!(after(|it| it.info.interrupted = true), (Undecided, Undecided, false));
    let skipped = after(|it| it.info.skipped = [("etcd".into(), "missing".into())].into());
    assert_eq!((skipped.0, skipped.1), (Undecided, NotAsExpected));
    let corrupt = after(|it| it.trials[0].operations[0].outcomes.invalid = 1);
    assert_eq!((corrupt.1, corrupt.2), (NotAsExpected, false));
}

#[test]
fn the_sentence_gives_the_value_the_difference_and_its_interval() {
    // The logarithms deviate by 0.01535, so with t(8) = 2.306 the ratio is 0.489 to 0.511.
    assert_eq!(
        answer(&Run::new(info(CPU), trials(&[400.0]))).headline[0],
        "R=1 W=1 has the lowest CPU per operation: 103 µs, 50 % below R=2 W=2 (95 % CI 49 to 51 %)."
    );
}

#[test]
fn warnings_appear_with_their_cause_and_leave_the_outcome() {
    let warns = |word: &str, edit: fn(&mut RunInfo, &mut Trial)| {
        let mut run = Run::new(info(CPU), trials(&[400.0]));
        assert_eq!(answer(&run).warnings, [""; 0]);
        run.trials.iter_mut().for_each(|it| edit(&mut run.info, it));
        let answer = answer(&run);
        let warnings = &answer.warnings;
        assert!(answer.outcome == Outcome::Best && warnings[0].contains(word), "{answer:?}");
    };
    warns("tmpfs", |info, _| info.provenance.file_system = "tmpfs on shm".into());
    warns("3 lost writes", |_, it| set(it, LOST_WRITES, 3));
    warns("offered rate", |_, it| it.saturated = true);
    warns("disturbed", |_, it| _ = busy(it, 0.5));
    warns("`compaction`", |_, it| {
        _ = it.cell.labels.insert("compaction".into(), it.cell.r.to_string())
    });
}

#[test]
fn twenty_cells_with_missed_targets_and_many_warnings_fit_one_screen() {
    let levels = &[(1, 1), (2, 2), (1, 3), (3, 1), (3, 3)];
    let (workloads, rates) = (&["ycsb_a", "ycsb_b"], &[400.0, 800.0]);
    let trials = sample::trials(&Matrix { levels, workloads, rates, repeats: 3, seconds: 1 });
    let mut info = info("{lowest: read.p50, where: fresh}");
    (info.targets[1].below_ms, info.shaped, info.draws_rings) = (0.1, true, Some(false));
    info.provenance.file_system = "tmpfs on shm".into();
    info.provenance.durability = "always or never".into();
    let summary = sample::summary(Run::new(info, trials));
    assert_eq!(summary.answer.outcome, Outcome::Best);
    let (table, text) = (summary.overview(), summary.brief(80));
    let headings = "read p50 (ms),read p99 (ms),write p50 (ms),write p99 (ms),stale reads";
    assert_eq!(table.headings()[2..7].join(","), headings);
    for row in &table.cells()[..20] {
        assert!(!row[2].starts_with('*') && row[3].starts_with('*'), "{row:?}");
        assert_eq!(row[6] == "possible", row[1] == "R=1 W=1");
    }
    assert!(text.lines().count() < 40 && text.matches("warning:").count() == 3, "{text}");
}

#[test]
fn failures_are_told_apart_by_their_metric_and_not_by_their_size() {
    let failed = |lost: u32, mib: f64| {
        let mut trials = trials(&[400.0]);
        for it in &mut trials {
            set(it, LOST_WRITES, lost);
            memory(it, mib);
        }
        super::failed_conditions(&Run::new(info("{where: [durability, memory_mib < 50]}"), trials))
    };
    assert_eq!(failed(0, 10.0).len(), 0);
    assert_eq!(failed(1, 10.0), failed(20, 10.0));
    assert_ne!(failed(1, 10.0), failed(0, 90.0));
}
