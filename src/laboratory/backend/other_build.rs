//! Trials of another build, such as the one before a change.
//!
//! That program runs each of its trials itself, with its own nodes and its own load, because the
//! messages between them may have changed. Two builds understand each other as a user understands
//! them: the one gets the file of an experiment with a single trial, the other reads the folder
//! that it leaves. The file says only what differs from the defaults, so an older build need not
//! know newer fields, and each build keeps its own defaults.

use super::{Backend, Context, Job, Work};
use crate::common::progress::Progress;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::other_build::OtherBuild;
use quorate_experiment::settings::spec::{Experiment, Phases};
use quorate_report::record::{Provenance, Run, Trial};
use quorate_report::{RunWriter, read};
use quorate_workloads::Workload;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::fs;
use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(50);
/// As many lines of what the other build said go into an error.
const LINES: usize = 12;

/// The backend of the trials that name a `binary`.
pub struct OtherBuilds<'a>(pub Context<'a>);

impl Backend for OtherBuilds<'_> {
    fn takes(&self, planned: &Planned) -> bool {
        planned.other_build.is_some()
    }

    fn check(&self, planned: &Planned) -> Result<(), Error> {
        planned.other_build.iter().try_for_each(|it| check(it, &self.0.scratch.join("check")))
    }

    fn run(&mut self, work: &mut dyn Work) -> Result<(), Error> {
        let Context { scratch, keep_data, progress, interrupt, .. } = self.0;
        let Job { id, title, planned } = work.job(0);
        let build = planned.other_build.as_ref().expect("it takes only trials of other builds");
        work.begin();
        let done = run(build, (&id, &planned), &scratch.join(&id), keep_data, progress, interrupt)?;
        let (trial, left) = done.ok_or(Error::Interrupted)?;
        self.0.show(&title, &trial);
        work.keep(&trial, &[])?;
        if let Some(Err(error)) = work.writer().map(|writer| left.keep_in(writer)) {
            progress.say(&error.to_string());
        }
        interrupt.check()
    }
}

/// What a build left beside its trial.
pub struct Left {
    id: String,
    name: String,
    provenance: Provenance,
    /// The folder of its run, inside `scratch`.
    run: PathBuf,
    scratch: PathBuf,
}

impl Left {
    /// Moves its logs, its history, and its data if that was kept, to the run that asked for the
    /// trial.
    pub fn keep_in(self, writer: &mut RunWriter) -> Result<(), Error> {
        let Left { id, name, provenance, run, scratch } = self;
        let named = writer.name_build(&name, &provenance);
        named.map_err(|error| Error::Report(error.to_string()))?;
        for log in fs::read_dir(run.join("logs")).into_iter().flatten().flatten() {
            let file = log.file_name().to_string_lossy().into_owned();
            let node = file.trim_end_matches(".log").rsplit('-').next().unwrap_or_default();
            rename(&log.path(), &writer.log_path(&id, node))?;
        }
        for name in quorate_report::store::intervals::FILES.into_iter().chain([
            "by_node_intervals.hlog",
            "by_group_intervals.hlog",
            "due_intervals.hlog",
            "history.csv.gz",
            "hosts.json",
        ]) {
            let file = run.join("trials/001").join(name);
            if file.exists() {
                rename(&file, &writer.history_path(&id).with_file_name(name))?;
            }
        }
        let (from, data) = (run.join("data/001"), writer.dir().join("data"));
        if from.exists() {
            fs::create_dir_all(&data).map_err(Error::io("create", &data))?;
            rename(&from, &data.join(&id))?;
        }
        fs::remove_dir_all(&scratch).map_err(Error::io("remove", &scratch))
    }
}

fn rename(from: &Path, to: &Path) -> Result<(), Error> {
    fs::rename(from, to).map_err(Error::io("move", from))
}

/// Asks the build whether it understands its trial, without running it.
///
/// # Errors
/// If it does not: with its own words.
pub fn check(build: &OtherBuild, dir: &Path) -> Result<(), Error> {
    let file = write(dir, &build.spec)?;
    let mut command = Command::new(&build.program);
    command.args(["experiment", "--dry-run"]).arg(&file).stdin(Stdio::null());
    let output = command.output().map_err(Error::io("start", &build.program))?;
    match output.status.success() {
        true => Ok(()),
        false => Err(refused(build, &String::from_utf8_lossy(&output.stderr))),
    }
}

/// Runs one trial of the build, with its files in `dir`. None: it was interrupted before it
/// measured anything.
pub fn run(
    build: &OtherBuild,
    (id, planned): (&str, &Planned),
    dir: &Path,
    keep_data: bool,
    progress: &Progress,
    interrupt: &Interrupt,
) -> Result<Option<(Trial, Left)>, Error> {
    let file = write(dir, &build.spec_of(planned))?;
    let (results, log) = (dir.join("results"), dir.join("said.log"));
    let mut child = start(build, &file, &results, &log, keep_data)?;
    let Phases { settle_s, warm_up_s, measure_s } = build.spec.phases;
    let (begin, all_s) = (Instant::now(), settle_s + warm_up_s + measure_s);
    let mut is_told = false;
    while matches!(child.try_wait(), Ok(None)) {
        if interrupt.is_set() && !is_told {
            let pid = Pid::from_raw(child.id() as i32);
            // Our child, not yet waited for. It reports what it has measured.
            is_told = pid.is_some_and(|pid| kill_process(pid, Signal::INT).is_ok());
        }
        progress.at(begin.elapsed().as_secs_f64() / all_s, || build.name.clone());
        std::thread::sleep(POLL);
    }
    let Some(run) = run_in(&results.join(&build.spec.name)) else {
        let said = fs::read_to_string(&log).unwrap_or_default();
        return if interrupt.is_set() { Ok(None) } else { Err(refused(build, &said)) };
    };
    let Run { info, mut trials, .. } = read(&run).map_err(|error| {
        refused(build, &format!("{error}\nthe newest of the builds can read what all others left"))
    })?;
    // One was planned, and a run without a trial is not read.
    let mut trial = trials.remove(0);
    trial.disturbed = trial.disturbances();
    (trial.id, trial.cell) = (id.to_string(), planned.cell.clone());
    let (name, scratch) = (build.name.clone(), dir.to_path_buf());
    let left = Left { id: id.to_string(), name, provenance: info.provenance, run, scratch };
    Ok(Some((trial, left)))
}

fn start(
    build: &OtherBuild,
    file: &Path,
    results: &Path,
    log: &Path,
    keep_data: bool,
) -> Result<Child, Error> {
    let out = File::create(log).map_err(Error::io("create", log))?;
    quorate_experiment::common::program::bare_command()
        .args(["tied", &std::process::id().to_string(), "--"])
        .arg(&build.program)
        .arg("experiment")
        .arg(file)
        .args(keep_data.then_some("--keep-data"))
        .arg("--out")
        .arg(results)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(out)
        // Ctrl-C reaches only the runner, which then asks for the end of the trial.
        .process_group(0)
        .spawn()
        .map_err(Error::io("start", &build.program))
}

fn refused(build: &OtherBuild, said: &str) -> Error {
    let lines: Vec<&str> = said.lines().collect();
    let said = lines[lines.len().saturating_sub(LINES)..].join("\n");
    Error::OtherBuild { name: build.name.clone(), program: build.program.clone(), said }
}

fn write(dir: &Path, spec: &Experiment) -> Result<PathBuf, Error> {
    let text = serde_yaml::to_string(&brief(spec)).expect("a value tree is always YAML");
    fs::create_dir_all(dir).map_err(Error::io("create", dir))?;
    let file = dir.join("trial.yaml");
    fs::write(&file, text).map_err(Error::io("write", &file))?;
    Ok(file)
}

fn run_in(of: &Path) -> Option<PathBuf> {
    let entries = fs::read_dir(of).ok()?.flatten().map(|entry| entry.path());
    entries.into_iter().find(|path| path.join("run.json").is_file())
}

/// A specification without what stands at its default.
fn brief(spec: &Experiment) -> Value {
    let silent: Experiment =
        quorate_schema::yaml::read("{name: '', question: ''}").expect("all else may lack");
    let mut found = without(json!(spec), &json!(silent));
    // A workload's blocks are read whole or not at all.
    if let Some(Value::Object(workload)) = found.get_mut("workload")
        && !workload.contains_key("base")
    {
        let silent = serde_json::to_value(Workload::default()).expect("it has only string keys");
        workload.retain(|field, value| silent.get(field) != Some(value));
    }
    found
}

fn without(value: Value, default: &Value) -> Value {
    let (Value::Object(fields), Value::Object(defaults)) = (&value, default) else { return value };
    let differs = |(name, value): (&String, &Value)| match defaults.get(name) {
        Some(default) if default == value => None,
        Some(default) => Some((name.clone(), without(value.clone(), default))),
        None => Some((name.clone(), value.clone())),
    };
    Value::Object(fields.iter().filter_map(differs).collect())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_experiment::settings::parse::Source;

    #[test]
    fn another_build_gets_the_ring_that_was_drawn() {
        let text = "{name: x, question: y, load: {rate: 9}, repeats: 2, draw_rings: true, \
                    binary: /bin/sh}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let plan = quorate_experiment::plan::of_file(&source);
        let build = OtherBuild::for_cell(&plan.spec).unwrap();
        let told = |trial: usize| brief(&build.spec_of(&plan.trials[trial]))["cluster"].clone();
        assert_ne!(told(0), told(1));
    }

    #[test]
    fn another_build_is_told_only_what_differs_from_the_defaults() {
        let text = "{name: x, question: y, load: {mode: closed, outstanding: 4}, repeats: 1, \
                    cluster: {nodes: 5, engine: {lsm: {cache_mib: 7}}}, \
                    workload: {base: a, field_count: 1}}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let spec = quorate_experiment::settings::parse::read_experiment(&source, &[]).unwrap();
        let told = brief(&spec);
        let expected = serde_json::json!({
            "name": "x",
            "question": "y",
            "cluster": {"nodes": 5, "engine": {"lsm": {"cache_mib": 7}}},
            "workload": {"base": "a", "field_count": 1},
            "load": {"mode": "closed", "outstanding": 4},
        });
        assert_eq!(told, expected);
        assert_eq!(source.experiment(told, "").unwrap(), spec);
    }
}
