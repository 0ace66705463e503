//! Experiments on real processes: what they leave behind, and that they leave nothing else behind.

use crate::common::experiment::{PROGRAM, SHORT, experiment, stderr};
use crate::common::until;
use rustix::process::{Pid, Signal, kill_process};
use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

/// An experiment in a folder of its own.
struct Bench {
    folder: tempfile::TempDir,
    yaml: String,
}

impl Bench {
    fn new(yaml: &str) -> Bench {
        Bench { folder: tempfile::tempdir().unwrap(), yaml: yaml.to_string() }
    }

    fn results(&self) -> PathBuf {
        self.folder.path().join("results")
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = experiment(self.folder.path(), &self.yaml);
        command.args(arguments).stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    fn run(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().unwrap()
    }

    /// Starts it and waits until its first trial has begun.
    fn start(&self) -> Started {
        let started = self.start_until("trial 1/1");
        assert_eq!(self.nodes().len(), 3);
        started
    }

    /// Starts it and waits until it says this.
    fn start_until(&self, words: &str) -> Started {
        let mut child = self.command(&[]).spawn().unwrap();
        let said = Arc::new(Mutex::new(String::new()));
        let (heard, lines) = (Arc::clone(&said), BufReader::new(child.stderr.take().unwrap()));
        let listener = std::thread::spawn(move || {
            lines.lines().map_while(Result::ok).for_each(|line| {
                let mut said = heard.lock().unwrap();
                said.push_str(&line);
                said.push('\n');
            });
        });
        until(words, || said.lock().unwrap().contains(words));
        Started { child, said, listener }
    }

    /// Process ids of the nodes of this experiment, found by the folder in their arguments.
    fn nodes(&self) -> Vec<i32> {
        let mine = self.results().display().to_string();
        let ids = fs::read_dir("/proc").unwrap().flatten();
        ids.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
            .filter(|pid: &i32| {
                let line = fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
                let line = String::from_utf8_lossy(&line).into_owned();
                line.split('\0').any(|argument| argument == "serve") && line.contains(&mine)
            })
            .collect()
    }

    /// The folder of the only run. A killed runner leaves a hidden one, too.
    fn run_folder(&self) -> PathBuf {
        let mut runs = entries(&self.results().join("short"));
        runs.retain(|path| !path.to_string_lossy().contains(".running-"));
        assert_eq!(runs.len(), 1, "{runs:?}");
        runs[0].clone()
    }
}

/// An experiment in the middle of its first trial.
struct Started {
    child: Child,
    said: Arc<Mutex<String>>,
    listener: JoinHandle<()>,
}

impl Started {
    fn signal(&self, signal: Signal) {
        kill_process(Pid::from_raw(self.child.id() as i32).unwrap(), signal).unwrap();
    }

    /// Its exit code, none if a signal ended it, and all that it said to a person.
    fn end(mut self) -> (Option<i32>, String) {
        let status = self.child.wait().unwrap();
        self.listener.join().unwrap();
        let said = self.said.lock().unwrap().clone();
        (status.code(), said)
    }
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let mut all: Vec<PathBuf> =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    all.sort();
    all
}

#[test]
fn a_run_leaves_its_record_and_nothing_else() {
    let bench = Bench::new(&SHORT.replace("nodes: 3", "nodes: 3, fresh: when_needed"));
    let output = bench.run(&["--set", "matrix.quorum=[[1, 1], [2, 2]]"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(said.starts_with("short: Does it run?\n") && said.contains("write p99"), "{said}");
    assert!(said.contains("\nAcross 2 choices") && said.ends_with("/report.html\n"), "{said}");
    assert!(bench.nodes().is_empty());
    let run = bench.run_folder();
    for name in [
        "run.json",
        "spec.yaml",
        "summary.txt",
        "report.html",
        "answer.json",
        "trials.csv",
        "series.csv",
        "plots",
    ] {
        assert!(run.join(name).exists(), "{name}");
    }
    assert_eq!(entries(&run.join("logs")).len(), 3, "both trials shared one cluster");
    assert_eq!(entries(&run.join("trials")).len(), 2);
    let trial = fs::read_to_string(run.join("trials/002/trial.json")).unwrap();
    let trial: serde_json::Value = serde_json::from_str(&trial).unwrap();
    let kinds = trial["operations"].as_array().unwrap();
    let sum = |field: &str| -> u64 {
        kinds.iter().map(|kind| kind["outcomes"][field].as_u64().unwrap()).sum()
    };
    assert_eq!(sum("acknowledged"), 200, "every operation that was due");
    assert_eq!((sum("failed"), sum("unknown"), sum("not_found"), sum("invalid")), (0, 0, 0, 0));
    let processes = trial["processes"].as_array().unwrap();
    let names: Vec<&str> = processes.iter().map(|p| p["name"].as_str().unwrap()).collect();
    assert_eq!(names, ["load", "n1", "n2", "n3"]);
    assert!(trial["counters"].as_object().unwrap().keys().any(|name| name.contains("requests")));
    let info = fs::read_to_string(run.join("run.json")).unwrap();
    assert!(info.contains("\"interrupted\": false"), "{info}");
}

#[test]
fn a_trial_beside_another_program_is_marked_and_measured_again() {
    let burns = std::sync::atomic::AtomicBool::new(true);
    let burn = || {
        while burns.load(std::sync::atomic::Ordering::Relaxed) {
            std::hint::spin_loop();
        }
    };
    let bench = Bench::new(&SHORT.replace("retry_disturbed: 0", "retry_disturbed: 1"));
    let cores = std::thread::available_parallelism().unwrap().get();
    let output = std::thread::scope(|scope| {
        (0..cores).for_each(|_| drop(scope.spawn(burn)));
        let output = bench.run(&[]);
        burns.store(false, std::sync::atomic::Ordering::Relaxed);
        output
    });
    assert!(stderr(&output).contains("DISTURBED: other programs took"), "{}", stderr(&output));
    let run = bench.run_folder();
    assert_eq!(entries(&run.join("trials")).len(), 2);
    let table = fs::read_to_string(run.join("trials.csv")).unwrap();
    assert!(table.lines().skip(1).all(|row| row.contains("other programs took")), "{table}");
    let seed = |id: &str| {
        let trial = fs::read(run.join("trials").join(id).join("trial.json")).unwrap();
        serde_json::from_slice::<serde_json::Value>(&trial).unwrap()["seed"].as_u64().unwrap()
    };
    assert_ne!(seed("001"), seed("002"), "both count, so neither may be a copy");
}

#[test]
fn no_node_survives_the_kill_of_the_runner() {
    // A process that stands still takes no other signal than this one.
    let faults = "faults:
- partition: {shape: halves, at_s: 0}
- link: {node: 3, delay: constant(20ms), at_s: 0}
- disk: {node: 3, slow: constant(20ms), at_s: 0}
- clock: {node: 3, ahead_ms: 20, at_s: 0}
- pause: {node: owner, every_s: 59, for_s: 58}
- cpu: {node: coordinator, share: 0.1, at_s: 0}
";
    let long =
        SHORT.replace("measure_s: 1", "measure_s: 60").replace("memory", "{lsm: {sync: never}}");
    let bench = Bench::new(&format!("{long}{faults}"));
    let started = bench.start();
    let is_stopped = |pid: &i32| {
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
        stat.contains(") T ")
    };
    until("the faults are there", || bench.nodes().iter().filter(|it| is_stopped(it)).count() == 2);
    started.signal(Signal::KILL);
    assert_eq!(started.end().0, None);
    until("the nodes are gone", || bench.nodes().is_empty());
}

#[test]
fn a_killed_run_is_finished_by_another_one_and_a_changed_one_is_refused() {
    let bench = Bench::new(&format!("{SHORT}matrix: {{quorum: [[1, 1], [2, 2], [3, 1]]}}\n"));
    let started = bench.start_until("trial 2/3");
    started.signal(Signal::KILL);
    assert_eq!(started.end().0, None);
    until("the nodes are gone", || bench.nodes().is_empty());
    let run = bench.run_folder();
    assert_eq!(entries(&run.join("trials")).len(), 1);
    let on = |command: &str, run: &Path| {
        let mut all = Command::new(PROGRAM);
        all.args(command.split(' ')).arg(run).current_dir(bench.folder.path());
        all.output().unwrap()
    };
    let left = String::from_utf8(on("experiment --dry-run --resume", &run).stdout).unwrap();
    assert!(!left.contains("trial 1/3") && left.contains("trial 2/3"), "{left}");
    let output = on("experiment --resume", &run);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(stderr(&output).contains("already measured: 1"), "{}", stderr(&output));
    assert_eq!(entries(&run.join("trials")).len(), 3);

    assert_eq!(on("report", &run).status.code(), Some(0));
    let trial = run.join("trials/001/trial.json");
    let text = fs::read_to_string(&trial).unwrap();
    fs::write(&trial, text.replace("\"acknowledged\": 1", "\"acknowledged\": 2")).unwrap();
    for command in ["report", "replay", "experiment --resume"] {
        let output = on(command, &run);
        assert_eq!(output.status.code(), Some(2), "{command}");
        let said = stderr(&output);
        assert!(said.contains("trials/001/trial.json: is not what it was when the run ended"));
    }
}

#[test]
fn two_builds_take_turns_and_each_runs_its_own_nodes_and_load() {
    let builds = format!("matrix: {{binary: [{{old: {PROGRAM}}}, {{new: {PROGRAM}}}]}}\n");
    let bench = Bench::new(&format!("{SHORT}{builds}"));
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let run = bench.run_folder();
    let table = fs::read_to_string(run.join("trials.csv")).unwrap();
    assert!(table.contains("binary=old") && table.contains("binary=new"), "{table}");
    assert_eq!(entries(&run.join("logs")).len(), 6, "of two clusters");
    let info = fs::read_to_string(run.join("run.json")).unwrap();
    let info: serde_json::Value = serde_json::from_str(&info).unwrap();
    for name in ["old", "new"] {
        assert_eq!(info["builds"][name]["commit"], info["provenance"]["commit"]);
    }
    assert!(bench.nodes().is_empty());
}

#[test]
fn a_build_that_does_not_know_its_trial_says_so_before_anything_is_measured() {
    let bench = Bench::new(&format!("{SHORT}matrix: {{binary: [{PROGRAM}, ./older]}}\n"));
    let older = bench.folder.path().join("older");
    assert!(stderr(&bench.run(&[])).contains("matrix.binary: there is no program `./older`"));
    fs::write(&older, "#!/bin/sh\necho \"unknown field \\`base\\`\" >&2\nexit 2\n").unwrap();
    fs::set_permissions(&older, fs::Permissions::from_mode(0o755)).unwrap();
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(2));
    let said = stderr(&output);
    assert!(said.contains("the build `./older` (") && said.contains("unknown field `base`"));
    assert!(!said.contains("trial 1/2") && !bench.results().exists(), "{said}");
}

#[test]
fn the_first_interrupt_ends_the_trial_and_keeps_what_was_measured() {
    let bench = Bench::new(&SHORT.replace("measure_s: 1", "measure_s: 60"));
    let started = bench.start();
    // Well inside the measured phase, which begins after a fifth of a second.
    std::thread::sleep(Duration::from_secs(3));
    started.signal(Signal::INT);
    let (code, said) = started.end();
    assert_eq!(code, Some(130), "{said}");
    assert!(bench.nodes().is_empty());
    let run = bench.run_folder();
    let info = fs::read_to_string(run.join("run.json")).unwrap();
    assert!(info.contains("\"interrupted\": true"), "{info}");
    let text = fs::read_to_string(run.join("summary.txt")).unwrap();
    assert!(text.contains("INTERRUPTED after 0 finished trials; the last one was CUT"), "{text}");
    let trial = fs::read_to_string(run.join("trials/001/trial.json")).unwrap();
    let trial: serde_json::Value = serde_json::from_str(&trial).unwrap();
    let measured_s = trial["measured_s"].as_f64().unwrap();
    assert!(measured_s > 0.0 && measured_s < 60.0, "{measured_s}");
    assert_eq!(trial["cut"], true);
}

#[test]
fn a_trial_is_cut_if_its_last_reads_are() {
    let bench = Bench::new(&format!("{SHORT}measure: [promises]\nexpect: durability\n"));
    let started = bench.start();
    until("the load is over", || started.said.lock().unwrap().contains("reading every copy"));
    started.signal(Signal::INT);
    let (code, said) = started.end();
    assert_eq!(code, Some(130), "{said}");
    let text = fs::read_to_string(bench.run_folder().join("summary.txt")).unwrap();
    assert!(text.contains("the last one was CUT"), "{text}");
    assert!(text.contains("No verdict: the run was interrupted"), "{text}");
}

#[test]
fn a_second_interrupt_ends_at_once_and_leaves_no_files_of_the_nodes() {
    let bench = Bench::new(&SHORT.replace("measure_s: 1", "measure_s: 60"));
    let started = bench.start();
    started.signal(Signal::TERM);
    until("the first one is answered", || started.said.lock().unwrap().contains("once more"));
    started.signal(Signal::INT);
    let (code, said) = started.end();
    assert_eq!(code, Some(130), "{said}");
    until("the nodes are gone", || bench.nodes().is_empty());
    let short = bench.results().join("short");
    let left = if short.exists() { entries(&short) } else { Vec::new() };
    let hidden = |path: &&PathBuf| path.to_string_lossy().contains(".running-");
    assert_eq!(left.iter().find(hidden), None);
}

#[test]
fn a_node_that_dies_at_its_start_shows_its_log_and_leaves_nothing() {
    // The path leaves room for a node's file, but not for the files in its folder.
    const PATH_MAX: usize = if cfg!(target_os = "linux") { 4_096 } else { 1_024 };
    let length = PATH_MAX - "/results/short/.running-1234567/001/n1.yaml\0".len();
    let bench = Bench::new(SHORT);
    let mut deep = bench.folder.path().to_path_buf();
    while let room @ 2.. = length - deep.as_os_str().len() {
        deep.push("d".repeat((room - 1).min(200)));
    }
    std::fs::create_dir_all(&deep).unwrap();
    let output = experiment(&deep, SHORT).output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    let text = stderr(&output);
    let has_died = |id: &u8| text.contains(&format!("node n{id} exited unexpectedly"));
    let id = (1..=3).find(has_died).expect(&text);
    assert!(
        text.contains("its last log lines:") && text.contains(&format!("/001/n{id}")),
        "{text}"
    );
    assert!(!deep.join("results").exists());
    assert!(bench.nodes().is_empty());
}

#[test]
fn a_node_that_dies_during_a_trial_ends_the_run_with_its_log() {
    let bench = Bench::new(&SHORT.replace("measure_s: 1", "measure_s: 60"));
    let started = bench.start();
    kill_process(Pid::from_raw(bench.nodes()[0]).unwrap(), Signal::KILL).unwrap();
    let (code, said) = started.end();
    assert_eq!(code, Some(2));
    assert!(said.contains("exited unexpectedly (signal: 9"), "{said}");
    assert!(bench.nodes().is_empty() && !bench.results().exists());
}

#[test]
fn faults_are_done_to_the_nodes_and_written_down() {
    let faults = "faults:\n- pause: {node: 2, at_s: 0.2, every_s: 5, for_s: 0.3}\n\
                  - partition: {shape: node, at_s: 0.1, for_s: 0.3}\n\
                  - kill: {node: 3, at_s: 0.6}\n";
    let bench = Bench::new(&format!("{SHORT}{faults}"));
    let output = bench.run(&["--keep-data"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let run = bench.run_folder();
    let faults = fs::read_to_string(run.join("faults.csv")).unwrap();
    for fault in ["pause,n2,", "partition,n1,", "kill,n3,"] {
        assert!(faults.contains(fault), "{faults}");
    }
    let summary = fs::read_to_string(run.join("summary.txt")).unwrap();
    assert!(summary.contains("Client impact of each fault"), "{summary}");
    assert!(run.join("data/001").is_dir(), "--keep-data");
}

#[test]
fn a_fault_at_0_is_there_before_a_closed_loop_is_measured() {
    let yaml = "name: short\nquestion: y\nrecords: 20\nworkload: c\nretry_disturbed: 0
load: {mode: closed, outstanding: 1}\nphases: {settle_s: 0, warm_up_s: 0, measure_s: 1}
faults: [link: {delay: constant(20ms), at_s: 0}, join: {at_s: 0.1}]";
    let bench = Bench::new(yaml);
    let output = bench.run(&[]);
    let faults = fs::read_to_string(bench.run_folder().join("faults.csv")).unwrap();
    assert!(faults.contains("link,all,0,"), "{faults}{}", stderr(&output));
}

#[test]
fn a_node_that_is_slow_to_stop_holds_up_no_other_fault() {
    let yaml = "name: short\nquestion: y\nrecords: 20\nretry_disturbed: 0\nload: {rate: 100}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 3}\nfaults:
- partition: {shape: node, node: 1, at_s: 0}\n- stop: {node: 1, at_s: 0.5, restart_after_s: 0.1}
- pause: {node: 2, at_s: 0.8, for_s: 0.1, every_s: 9}";
    let bench = Bench::new(yaml);
    let output = bench.run(&[]);
    let faults = fs::read_to_string(bench.run_folder().join("faults.csv")).unwrap();
    let end_s = |fault| faults.split_once(fault)?.1.split(',').nth(2)?.parse::<f64>().ok();
    let ends = end_s(",pause,").zip(end_s(",partition,"));
    assert!(ends.is_some_and(|(pause, trial)| pause < trial), "{faults}{}", stderr(&output));
    assert!(faults.contains("kill after stop,n1"), "{faults}");
}

/// There is one record, and one copy of it: without its owner nothing is answered.
#[test]
fn the_owner_of_the_popular_key_is_slow_and_then_dies() {
    let text = SHORT
        .replace("{nodes: 3, ", "{nodes: 3, replication: {n: 1}, ")
        .replace("records: 200", "records: 1")
        .replace("rate: 200", "rate: 200, route: any")
        .replace("measure_s: 1", "measure_s: 5");
    let bench = Bench::new(&format!(
        "{text}faults:\n- cpu: {{node: owner, share: 0.1, at_s: 0, for_s: 1.9}}\n\
         - pause: {{node: coordinator, at_s: 2, every_s: 5, for_s: 0.1}}\n\
         - kill: {{node: owner, at_s: 2.4}}\n"
    ));
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let trial = fs::read_to_string(bench.run_folder().join("trials/001/trial.json")).unwrap();
    let faults = &serde_json::from_str::<serde_json::Value>(&trial).unwrap()["faults"];
    let [cpu, pause, kill] = [0, 1, 2].map(|at| &faults[at]);
    assert!(cpu["node"] == kill["node"] && cpu["node"] != pause["node"], "{faults}");
    // Of every 20 ms it stood still for 18.
    let late_us = cpu["impact"]["during"]["response_p99_us"].as_u64();
    assert!(late_us > Some(5_000), "{faults}");
    assert!(kill["impact"]["longest_outage_s"].as_f64() > Some(0.5), "{faults}");
}

#[test]
fn a_partition_is_noticed_by_the_nodes_that_it_cuts_off() {
    let cluster = "cluster:
  nodes: 3
  engine: memory
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 10}
  strategies:
    detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 200, down_after_ms: 400}}";
    let text = SHORT.replace("cluster: {nodes: 3, engine: memory}", cluster);
    let text = text.replace("measure_s: 1", "measure_s: 3");
    let bench = Bench::new(&format!(
        "{text}faults: [{{partition: {{shape: node, at_s: 0.2, for_s: 2.5}}}}]\n"
    ));
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let trial = fs::read_to_string(bench.run_folder().join("trials/001/trial.json")).unwrap();
    let trial: serde_json::Value = serde_json::from_str(&trial).unwrap();
    let noticed_s = trial["faults"][0]["impact"]["noticed_s"].as_f64();
    assert!(noticed_s.is_some_and(|after_s| after_s > 0.2), "{}", trial["faults"]);
}

#[test]
fn a_node_that_is_killed_again_and_again_is_noticed_and_everything_is_measured() {
    let bench = Bench::new(
        "name: short
question: Does it measure?
cluster:
  nodes: 3
  engine: memory
  timing: {heartbeat_interval_ms: 100, judge_interval_ms: 10}
  strategies:
    detection: {heartbeat: {interval_ms: 100, suspect_after_ms: 200, down_after_ms: 400}}
workload: {base: a, field_count: 1, field_length: 100}
records: 200
load: {mode: open, rate: 200}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 6.5}
measure: [messages, staleness, detection]
retry_disturbed: 0
faults:
- kill: {node: 3, at_s: 0.5, restart_after_s: 2, every_s: 3}
",
    );
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let run = bench.run_folder();
    let faults = fs::read_to_string(run.join("faults.csv")).unwrap();
    assert_eq!(faults.matches("kill,n3,").count(), 2, "{faults}");
    let trial = fs::read_to_string(run.join("trials/001/trial.json")).unwrap();
    let trial: serde_json::Value = serde_json::from_str(&trial).unwrap();
    let measures = trial["measures"].as_array().unwrap();
    let measure = |name: &str| {
        let found = measures.iter().find(|measure| measure["name"] == name);
        let found = found.unwrap_or_else(|| panic!("{name} is missing: {measures:?}"));
        (found["value"].as_f64().unwrap(), found["samples"].as_u64().unwrap())
    };
    let (all, operations) = measure("messages_per_operation");
    let (requests, _) = measure("request_messages_per_operation");
    assert!(requests >= 1.0 && all > requests && operations > 100, "{all} {requests}");
    assert!(measure("bytes_per_operation").0 > 100.0, "a write carries its value");
    let (stale, judged) = measure("stale_reads_share");
    assert!((0.0..=1.0).contains(&stale) && judged > 50, "{stale} of {judged}");
    let (detection_s, observers) = measure("detection_time_s");
    assert!(detection_s > 0.0 && (1..=4).contains(&observers), "{detection_s} {observers}");
    let text = fs::read_to_string(run.join("summary.txt")).unwrap();
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    assert!(text.contains("Measures") && text.contains("timeout − interval/2"), "{text}");
}

#[test]
fn nodes_join_leave_and_lose_their_disk_under_load_and_nothing_is_lost() {
    let bench = Bench::new(
        "name: short\nquestion: q\ncluster: {nodes: 4, timing: {heartbeat_interval_ms: 100, \
         gossip_interval_ms: 100, write_timeout_ms: 500}}\n\
         records: 100\nretry_disturbed: 0\nload: {mode: open, rate: 100}\nmeasure: [promises]\n\
         phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 16}\nexpect: {lost_writes: 0}\n\
         faults: [{join: {at_s: 0.5}}, {leave: {node: 2, at_s: 1}},\n\
         {kill: {node: 3, at_s: 10, restart_after_s: 0.5, loses_disk: true}}]\n",
    );
    let output = bench.run(&[]);
    assert!(output.status.success(), "{}", stderr(&output));
    let trial = fs::read_to_string(bench.run_folder().join("trials/001/trial.json")).unwrap();
    let trial: serde_json::Value = serde_json::from_str(&trial).unwrap();
    let faults = trial["faults"].as_array().unwrap().iter().map(|it| it["what"].as_str().unwrap());
    assert_eq!(faults.collect::<Vec<_>>(), ["join", "leave", "kill"]);
    let moved = trial["measures"].as_array().unwrap().iter();
    let moved: Vec<_> = moved.filter(|it| it["name"] == "moving_time_s").collect();
    assert!(moved[0]["samples"].as_u64() >= Some(1), "{moved:?}");
    assert!(bench.nodes().is_empty());
}

#[test]
fn the_history_in_a_runs_folder_is_judged_again_with_the_same_result() {
    let load = "load: {mode: closed, outstanding: 8}\nmeasure: [promises]\nrecords: 10\n";
    let kept =
        SHORT.lines().filter(|line| !line.starts_with("load:") && !line.starts_with("records:"));
    let bench = Bench::new(&format!("{}\n{load}", kept.collect::<Vec<_>>().join("\n")));
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let folder = bench.run_folder().join("trials/001");
    let json = |text: &[u8]| serde_json::from_slice::<serde_json::Value>(text).unwrap();
    let trial = json(&fs::read(folder.join("trial.json")).unwrap());
    let check = |more: &[&str]| {
        let mut command = Command::new(PROGRAM);
        command.arg("check").arg(folder.join("history.csv.gz")).args(more).output().unwrap()
    };
    let again = check(&["--json"]);
    assert_eq!(again.status.code(), Some(1), "{}", stderr(&again));
    let again = json(&again.stdout);
    assert_eq!(again["writes"], trial["judged"]["ledger"]["writes"]);
    assert!(again["writes"]["overwritten"].as_u64().unwrap() > 0, "{again}");
    let measures = trial["measures"].as_array().unwrap();
    for (promise, name) in [
        ("linearizable", "broken_linearizability"),
        ("read_your_writes", "broken_read_your_writes"),
        ("no_lost_updates", "lost_updates"),
        ("durability", "lost_writes"),
        ("convergence", "diverged_keys"),
    ] {
        let found =
            again["promises"].as_array().unwrap().iter().find(|it| it["promise"] == promise);
        let measure = measures.iter().find(|it| it["name"] == name).unwrap();
        assert_eq!(found.unwrap()["broken"].as_f64(), measure["value"].as_f64(), "{promise}");
    }
    let text = String::from_utf8(check(&[]).stdout).unwrap();
    assert!(text.contains("acknowledged writes") && text.contains("overwritten, key "), "{text}");
}

#[test]
fn a_results_folder_that_cannot_be_written_is_found_before_anything_starts() {
    let bench = Bench::new(SHORT);
    fs::write(bench.results(), "a file").unwrap();
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("cannot create the results folder"), "{}", stderr(&output));
}

#[test]
fn bad_input_exits_with_2_and_a_dry_run_starts_nothing() {
    let bench = Bench::new(&SHORT.replace("question", "quesion"));
    let output = bench.run(&[]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("did you mean `question`?"), "{}", stderr(&output));
    let bench = Bench::new(SHORT);
    let output = bench.run(&["--dry-run", "--seed", "9"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let listed = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(listed.contains("trial 1/1 ycsb_f R=2 W=2, open loop at 200/s"), "{listed}");
    assert!(!bench.results().exists());
}
