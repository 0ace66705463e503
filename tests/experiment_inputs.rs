//! YCSB files and traces in experiments, and the guards against inputs that cannot run.

use crate::common::experiment::{PROGRAM, experiment, stderr};
use crate::experiment_simulation::{measure, trials};
use hdrhistogram::serialization::interval_log::{IntervalLogIterator, LogEntry};
use quorate_report::record::{Mode, Trial};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const HEAD: &str = "name: x\nquestion: Why?\nretry_disturbed: 0\n";
const TRACE: &str = "5,a,1,50,1,set,1\n5,a,1,50,1,get,0\n6,b,1,70,1,get,0\n6,c,1,0,1,get,0\n\
                     7,a,1,0,1,get,0\n7,b,1,0,1,delete,0\n";

fn simulated(workload: &str, yaml: &str) -> Trial {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("input");
    fs::write(&file, workload).unwrap();
    let phases = "phases: {settle_s: 0, warm_up_s: 0.05, measure_s: 4}";
    trials(&format!("{HEAD}backend: simulation\nworkload: {file:?}\n{phases}\n{yaml}")).remove(0)
}

/// The exit code and the output of a dry run.
fn dry_run(workload: &str, yaml: &str) -> (i32, String) {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("input"), workload).unwrap();
    let mut command = experiment(folder.path(), &format!("{HEAD}workload: input\n{yaml}"));
    let output = command.arg("--dry-run").output().unwrap();
    (output.status.code().unwrap(), stderr(&output) + &String::from_utf8_lossy(&output.stdout))
}

fn sent(trial: &Trial) -> u64 {
    let all = trial.operations.iter().map(|it| it.outcomes);
    all.map(|it| it.acknowledged + it.failed + it.unknown).sum()
}

fn run_in(folder: &Path, name: &str) -> PathBuf {
    fs::read_dir(folder.join("results").join(name)).unwrap().next().unwrap().unwrap().path()
}

#[test]
fn a_trace_is_replayed_once_under_any_load() {
    // Only the recorded times are slow enough for `a` to expire.
    for (load, seconds, misses) in
        [("{}", 3.0, 2), ("{rate: 10}", 0.6, 1), ("{mode: closed, outstanding: 1}", 0.0, 1)]
    {
        let trial = simulated(TRACE, &format!("load: {load}"));
        let reads = trial.operations[0].outcomes;
        assert_eq!((sent(&trial), trial.records), (6, 1), "{load}");
        assert_eq!((reads.acknowledged, reads.not_found, reads.invalid), (4, misses, 0), "{load}");
        assert!((trial.measured_s - seconds).abs() < 0.05, "{load}: {}", trial.measured_s);
    }
}

#[test]
fn a_ycsb_file_sets_the_count_and_any_load_that_the_experiment_leaves_open() {
    for (properties, yaml, mode, count) in [
        ("", "", Mode::Closed { outstanding: 1 }, 30),
        ("threadcount=40", "", Mode::Closed { outstanding: 40 }, 30),
        ("target=20", "", Mode::Open { rate: 20.0 }, 30),
        ("target=20\nmaxexecutiontime=1", "", Mode::Open { rate: 20.0 }, 20),
        ("target=20", "load: {rate: 100}", Mode::Open { rate: 100.0 }, 30),
        ("target=20", "faults: [kill: {node: 1, at_s: 3}]", Mode::Open { rate: 20.0 }, 80),
    ] {
        let trial = simulated(&format!("recordcount=9\noperationcount=30\n{properties}"), yaml);
        assert_eq!(trial.cell.mode, mode);
        // Faults shift the arrivals a little.
        assert!(sent(&trial).abs_diff(count) <= trial.faults.len() as u64, "{properties} {yaml}");
    }
    let file = "recordcount=9\noperationcount=30\ntarget=200\nthreadcount=2";
    let slow = simulated(file, "network: {delay: constant(20ms)}");
    assert!(sent(&slow) == 30 && slow.saturated && slow.measured_s > 0.6);
}

#[test]
fn a_scan_runs_from_its_key_to_the_end_of_the_ring_over_several_pages() {
    let file = "recordcount=9\noperationcount=9\nrequestdistribution=sequential\n\
                readproportion=0\nupdateproportion=0\nscanproportion=1\n";
    // One scan starts at each key. Four of the large records fill a page.
    for (more, records) in
        [("minscanlength=2\nmaxscanlength=2", 17.0), ("minscanlength=9\nfieldlength=30000", 45.0)]
    {
        let trial = simulated(&format!("{file}{more}"), "load: {rate: 10}\ncluster: {nodes: 5}");
        let scans = trial.operations[0].outcomes;
        assert_eq!((scans.acknowledged, scans.invalid), (9, 0));
        assert_eq!(measure(&trial, "records_per_scan"), records / 9.0);
    }
}

#[test]
fn workload_e_runs_on_processes() {
    let folder = tempfile::tempdir().unwrap();
    let yaml = "workload: {base: e, field_count: 1, client: {operations: 40}}\nrecords: 60\n\
                cluster: {engine: memory, timing: {read_timeout_ms: 20000}}\n\
                phases: {warm_up_s: 0, measure_s: 600}\nanswer: {lowest: scan.p50}";
    let output = experiment(folder.path(), &format!("{HEAD}{yaml}")).output().unwrap();
    assert!(String::from_utf8_lossy(&output.stdout).contains("scan p50"), "{}", stderr(&output));
    let trial = quorate_report::read(&run_in(folder.path(), "x")).unwrap().trials.remove(0);
    let scans = trial.operations.iter().find(|it| it.kind == "scan").unwrap().outcomes;
    assert!(scans.acknowledged > 30 && scans.failed + scans.invalid + scans.not_found == 0);
    assert!(measure(&trial, "records_per_scan") > 10.0);
}

#[test]
fn one_note_names_all_ignored_properties() {
    let (code, text) = dry_run("table=t\nthreadcount=3", "matrix: {rate: [5, 6]}");
    let note = "note: input: ignored: table, threadcount (the experiment has `load`)";
    assert_eq!((code, text.matches(note).count()), (0, 1), "{text}");
}

#[test]
fn inputs_that_cannot_run_are_refused_before_anything_starts() {
    let axis = Vec::from_iter(1..=200);
    let matrix = format!("matrix: {{rate: {axis:?}, records: {axis:?}, nodes: {axis:?}}}");
    let huge = "recordcount=1000000000\nfieldlength=100000";
    for (workload, yaml, expected) in [
        ("base: a", &matrix[..], "8000000 trials; allowed: up to `max_trials`"),
        ("base: a", &format!("{matrix}\nonly: [rate=1]"), "8000000 cells before any filter"),
        ("\n", "", "the file is empty"),
        (huge, "", "; allowed: fewer or smaller records"),
        (&format!("{huge}\ninsertproportion=1"), "", "GiB of free disk space"),
        (huge, "cluster: {engine: memory}", "GiB of memory"),
        (huge, "backend: simulation", "GiB of memory"),
        ("keylength=90", "cluster: {limits: {key_bytes: 64}}", "keys of 90 bytes"),
        (TRACE, "measure: [promises]", "`trace.ttl: false`"),
        (TRACE, "faults: [kill: {node: 1, at_s: 5}]", "the trace ends after 3.000 s"),
        ("key,op,size\na,set,99000000", "load: {rate: 9}", "`trace.max_value_size"),
        ("key,op\na,get", "", "found no times"),
        ("trace: {file: sample, speed: 2}", "load: {rate: 9}", "allowed: one of them"),
    ] {
        let (code, text) = dry_run(workload, yaml);
        assert!(code == 2 && text.contains(expected), "{expected}: {text}");
    }
}

#[test]
fn result_files_have_an_interval_a_second_and_no_formulas_and_can_be_replayed() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("t.csv"), TRACE).unwrap();
    let yaml = "backend: simulation\nworkload: {name: '=2*3;@A1', trace: {file: t.csv}}";
    let output = experiment(folder.path(), &format!("{HEAD}{yaml}")).output().unwrap();
    assert!(output.status.success(), "{}", stderr(&output));
    let run = run_in(folder.path(), "x");
    for name in ["trials.csv", "series.csv", "counters.csv"] {
        let row = csv::Reader::from_path(run.join(name)).unwrap().into_records().next();
        assert_eq!(&row.unwrap().unwrap()[1], "'=2*3;'@A1");
    }
    let log = fs::read(run.join("trials/001/response_intervals.hlog")).unwrap();
    let deletes = IntervalLogIterator::new(&log).filter_map(|entry| match entry.unwrap() {
        LogEntry::Interval(it) if it.tag().unwrap().as_str() == "delete" => {
            Some((it.start_timestamp().as_secs(), it.duration().as_secs(), it.max() > 0.0))
        }
        _ => None,
    });
    assert_eq!(Vec::from_iter(deletes), [(0, 1, false), (1, 1, false), (2, 1, true)]);
    let elsewhere = tempfile::tempdir().unwrap();
    let again = Command::new(PROGRAM)
        .args(["replay", "--trust"])
        .arg(&run)
        .current_dir(&elsewhere)
        .output();
    assert!(again.as_ref().unwrap().status.success(), "{again:?}");

    // The intervals add up to the totals.
    let totals = quorate_report::read(&run).unwrap().trials.remove(0).operations;
    fs::remove_file(run.join("SHA256SUMS")).unwrap();
    fs::write(run.join("trials/001/response.hlog"), log).unwrap();
    assert_eq!(quorate_report::read(&run).unwrap().trials[0].operations, totals);
}

#[test]
fn the_ycsb_command_takes_ycsbs_arguments_and_prints_its_summary() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("w"), "recordcount=20\noperationcount=5\nupdateproportion=0")
        .unwrap();
    let arguments = "ycsb -s -p operationcount=60 -P w -threads 4 -target 300 -p exportfile=out \
                     -p hdrhistogram.percentiles=95,99.9 --set cluster.engine=memory \
                     --set cluster.timing.read_timeout_ms=20000";
    let mut command = Command::new(PROGRAM);
    let output = command.args(arguments.split(' ')).current_dir(&folder).output().unwrap();
    assert!(output.status.success(), "{}", stderr(&output));
    let lines = fs::read_to_string(folder.path().join("out")).unwrap();
    assert!(output.stdout.ends_with(lines.as_bytes()));
    for expected in [
        "[OVERALL], Throughput(ops/sec), ",
        "[READ], Operations, 60\n",
        "[READ], 95thPercentileLatency(us), ",
        "[READ], 99.9PercentileLatency(us), ",
        "[READ], Return=OK, 60\n",
    ] {
        assert!(lines.contains(expected), "{lines}");
    }
}

/// What `quorate ycsb` says, and its summary, of a simulation with slow links.
fn simulated_ycsb(arguments: &str) -> (String, String) {
    let folder = tempfile::tempdir().unwrap();
    let common = "ycsb -P workloadc -p recordcount=20 -p operationcount=0 -p maxexecutiontime=1 \
                  -p exportfile=out -threads 5 --set backend=simulation \
                  --set cluster.timing.read_timeout_ms=5000";
    let mut command = Command::new(PROGRAM);
    command.args(common.split(' ').chain(arguments.split(' '))).current_dir(&folder);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", stderr(&output));
    (stderr(&output), fs::read_to_string(folder.path().join("out")).unwrap())
}

#[test]
fn ycsb_draws_a_new_seed_which_repeats_its_run() {
    let jitter = "--set network.delay=uniform(10ms,50ms)";
    let seed = |said: &str| said.split_once("`--seed ")?.1.split_once('`')?.0.parse::<u64>().ok();
    let [first, second] = [jitter; 2].map(simulated_ycsb);
    assert!(seed(&first.0) != seed(&second.0) && first.1 != second.1, "{first:?}");
    let again = simulated_ycsb(&format!("{jitter} --seed {}", seed(&first.0).unwrap()));
    assert_eq!(again.1, first.1);
}

#[test]
fn ycsbs_run_time_lasts_until_the_last_answer() {
    // Each client reads twice, and waits 0.8 s each time.
    let (_, lines) = simulated_ycsb("--set network.delay=constant(400ms)");
    let figure = |name: &str| {
        let line = lines.lines().find(|it| it.contains(name)).unwrap();
        line.rsplit(' ').next().unwrap().parse::<f64>().unwrap()
    };
    assert_eq!(figure("Operations"), 10.0, "{lines}");
    assert!((1_600.0..1_620.0).contains(&figure("RunTime")), "{lines}");
    assert!((6.1..=6.25).contains(&figure("Throughput")), "{lines}");
}

#[test]
fn a_moved_run_replays_unless_its_trace_has_changed() {
    let folder = tempfile::tempdir().unwrap();
    let [old, new] = ["old", "new place"].map(|name| folder.path().join(name));
    fs::create_dir_all(old.join("traces")).unwrap();
    fs::write(old.join("traces/t.csv"), TRACE).unwrap();
    let mut command = experiment(&old, &format!("{HEAD}backend: simulation"));
    let output = command.args(["--set", "workload.trace.file=traces/t.csv"]).output().unwrap();
    assert!(output.status.success() && stderr(&output).contains("format twitter"), "{output:?}");
    fs::rename(old, &new).unwrap();
    let run = run_in(&new, "x");
    let replays = |code: i32, said: &str| {
        let output = Command::new(PROGRAM)
            .args(["replay", "--trust"])
            .arg(&run)
            .current_dir(&folder)
            .output()
            .unwrap();
        assert!(output.status.code() == Some(code) && stderr(&output).contains(said), "{output:?}");
    };
    replays(0, "6 requests");
    fs::write(new.join("traces/t.csv"), TRACE.replace("70", "71")).unwrap();
    replays(2, "has changed since the run");
    fs::remove_dir_all(new.join("traces")).unwrap();
    replays(2, "is missing");
    fs::write(run.join("t.csv"), TRACE).unwrap();
    replays(0, "6 requests");
}

#[test]
fn the_command_line_can_map_the_columns_of_a_trace_that_is_unreadable_without() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("access.csv"), "Time,URL,Method\n1,/a,GET\n2,/b,PUT\n").unwrap();
    let mut command = experiment(folder.path(), &format!("{HEAD}workload: access.csv"));
    assert!(stderr(&command.arg("--dry-run").output().unwrap()).contains("`trace.columns`"));
    let output = command.args(["--set", "workload.trace.columns={key: URL}"]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}
