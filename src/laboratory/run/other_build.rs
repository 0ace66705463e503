//! Trials of another build, such as the one before a change.
//!
//! That program runs each of its trials itself, with its own nodes and its own load, because the
//! messages between them may have changed. Two builds understand each other as a user understands
//! them: the one gets the file of an experiment with a single trial, the other reads the folder
//! that it leaves. The file says only what differs from the defaults, so an older build need not
//! know newer fields, and each build keeps its own defaults.

use crate::error::{Error, SpecError};
use crate::extras::{Experiment, ExperimentExtras};
use crate::matrix::Planned;
use crate::parse::Source;
use crate::run::interrupt::Interrupt;
use crate::run::progress::Progress;
use crate::spec::{Binary, Phases, Spec};
use quorate_report::trial::{Provenance, Trial};
use quorate_report::{Run, RunWriter};
use quorate_workloads::Workload;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(50);
/// As many lines of what the other build said go into an error.
const LINES: usize = 12;

/// Another build, and the cell that it runs.
#[derive(Clone, Debug)]
pub struct OtherBuild {
    pub name: String,
    pub(super) program: PathBuf,
    spec: Box<Experiment>,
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
        for name in
            quorate_report::intervals::FILES.into_iter().chain(["history.csv.gz", "hosts.json"])
        {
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

/// Gives every build its name, and its path from the root, for a run is repeated from elsewhere.
pub fn hold(source: &Source, spec: &mut Spec) -> Result<(), SpecError> {
    if let Some(binary) = &mut spec.binary {
        *binary = held(source, "binary", binary)?;
    }
    let axes = spec.matrix.0.iter_mut().filter(|(axis, _)| axis == "binary");
    for value in axes.flat_map(|(_, values)| values) {
        let allowed = "allowed: the path of a build of quorate, or a name and its path, such as \
                       {old: ../old/quorate}";
        let binary = serde_json::from_value(value.clone())
            .map_err(|_| source.error("matrix.binary", format!("found {value}; {allowed}")))?;
        let held = held(source, "matrix.binary", &binary)?;
        *value = serde_json::to_value(held).expect("a binary has only string keys");
    }
    Ok(())
}

fn held(source: &Source, field: &str, binary: &Binary) -> Result<Binary, SpecError> {
    let refused = |what: String| {
        let allowed = "allowed: a program, by its path from the experiment's folder or from the \
                       current one";
        source.error(field, format!("{what}; {allowed}"))
    };
    let (name, path) = match binary {
        Binary::Path(path) => (path, path),
        Binary::Named(named) if named.len() == 1 => named.iter().next().expect("it has one"),
        Binary::Named(named) => return Err(refused(format!("found {} names", named.len()))),
    };
    let is_program = |path: &PathBuf| {
        fs::metadata(path).is_ok_and(|it| it.is_file() && it.permissions().mode() & 0o111 != 0)
    };
    let places = [source.folder().join(path), PathBuf::from(path)];
    let found = places.into_iter().find(is_program).and_then(|path| path.canonicalize().ok());
    let found = found.ok_or_else(|| refused(format!("there is no program `{path}`")))?;
    Ok(Binary::Named([(name.clone(), found.display().to_string())].into()))
}

impl OtherBuild {
    /// The build that runs a cell. None: this one.
    pub fn of(cell: &Spec) -> Option<OtherBuild> {
        let Some(Binary::Named(named)) = &cell.binary else { return None };
        let (name, path) = named.iter().next()?;
        let spec = Spec {
            binary: None,
            answer: None,
            repeats: 1,
            order: None,
            // Whoever sees all trials repeats them.
            retry_disturbed: 0,
            noise_floor: false,
            draw_rings: false,
            only: Vec::new(),
            ..cell.clone()
        };
        Some(OtherBuild { name: name.clone(), program: path.into(), spec: Box::new(spec.into()) })
    }

    /// Adds the extra settings of a trial. Those of the whole run stay with this build.
    pub(crate) fn with_extras(mut self, extras: &ExperimentExtras) -> OtherBuild {
        self.spec.extras.cluster = extras.cluster.clone();
        self.spec.extras.load = extras.load.clone();
        self
    }

    /// Asks the build whether it understands its trial, without running it.
    ///
    /// # Errors
    /// If it does not: with its own words.
    pub fn check(&self, dir: &Path) -> Result<(), Error> {
        let file = write(dir, &self.spec)?;
        let mut command = Command::new(&self.program);
        command.args(["experiment", "--dry-run"]).arg(&file).stdin(Stdio::null());
        let output = command.output().map_err(Error::io("start", &self.program))?;
        match output.status.success() {
            true => Ok(()),
            false => Err(self.refused(&String::from_utf8_lossy(&output.stderr))),
        }
    }

    /// Runs one trial of the build, with its files in `dir`. None: it was interrupted before it
    /// measured anything.
    pub fn run(
        &self,
        (id, planned): (&str, &Planned),
        dir: &Path,
        keep_data: bool,
        progress: &Progress,
        interrupt: &Interrupt,
    ) -> Result<Option<(Trial, Left)>, Error> {
        let file = write(dir, &self.spec_of(planned))?;
        let (results, log) = (dir.join("results"), dir.join("said.log"));
        let mut child = self.start(&file, &results, &log, keep_data)?;
        let Phases { settle_s, warm_up_s, measure_s } = self.spec.phases;
        let (begin, all_s) = (Instant::now(), settle_s + warm_up_s + measure_s);
        let mut is_told = false;
        while matches!(child.try_wait(), Ok(None)) {
            if interrupt.is_set() && !is_told {
                let pid = Pid::from_raw(child.id() as i32);
                // Our child, not yet waited for. It reports what it has measured.
                is_told = pid.is_some_and(|pid| kill_process(pid, Signal::INT).is_ok());
            }
            progress.at(begin.elapsed().as_secs_f64() / all_s, || self.name.clone());
            std::thread::sleep(POLL);
        }
        let Some(run) = run_in(&results.join(&self.spec.name)) else {
            let said = fs::read_to_string(&log).unwrap_or_default();
            return if interrupt.is_set() { Ok(None) } else { Err(self.refused(&said)) };
        };
        let Run { info, mut trials } = quorate_report::read(&run).map_err(|error| {
            self.refused(&format!(
                "{error}\nthe newest of the builds can read what all others left"
            ))
        })?;
        // One was planned, and a run without a trial is not read.
        let (trial, cell) = (trials.remove(0), planned.cell.clone());
        let disturbed = trial.disturbances();
        let trial = Trial { id: id.to_string(), cell, disturbed, ..trial };
        let (name, scratch) = (self.name.clone(), dir.to_path_buf());
        let left = Left { id: id.to_string(), name, provenance: info.provenance, run, scratch };
        Ok(Some((trial, left)))
    }

    fn start(
        &self,
        file: &Path,
        results: &Path,
        log: &Path,
        keep_data: bool,
    ) -> Result<Child, Error> {
        let out = File::create(log).map_err(Error::io("create", log))?;
        Command::new(quorate_platform::this_program())
            .arg0("quorate")
            .args(["tied", &std::process::id().to_string(), "--"])
            .arg(&self.program)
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
            .map_err(Error::io("start", &self.program))
    }

    /// The experiment that has only this trial, with its rate and its ring.
    fn spec_of(&self, planned: &Planned) -> Experiment {
        let mut spec = (*self.spec).clone();
        spec.seed = planned.seed;
        spec.load.rate = planned.load.rate;
        spec.matrix.0.extend(
            planned.operations().map(|it| (crate::operations::AXIS.into(), vec![it.into()])),
        );
        spec.cluster.strategies.partitioning = planned.cluster.strategies.partitioning.clone();
        spec
    }

    fn refused(&self, said: &str) -> Error {
        let lines: Vec<&str> = said.lines().collect();
        let said = lines[lines.len().saturating_sub(LINES)..].join("\n");
        Error::OtherBuild { name: self.name.clone(), program: self.program.clone(), said }
    }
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
    let silent = Experiment::from_yaml("{name: '', question: ''}").expect("all else may lack");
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

    #[test]
    fn another_build_gets_the_ring_that_was_drawn() {
        let text = "{name: x, question: y, load: {rate: 9}, repeats: 2, draw_rings: true, \
                    binary: /bin/sh}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let plan = crate::matrix::plan(&source, source.parse(&[]).unwrap(), &[]).unwrap();
        let build = OtherBuild::of(&plan.spec).unwrap();
        let told = |trial: usize| brief(&build.spec_of(&plan.trials[trial]))["cluster"].clone();
        assert_ne!(told(0), told(1));
    }

    #[test]
    fn another_build_is_told_only_what_differs_from_the_defaults() {
        let text = "{name: x, question: y, load: {mode: closed, outstanding: 4}, repeats: 1, \
                    cluster: {nodes: 5, engine: {lsm: {cache_mib: 7}}}, \
                    workload: {base: a, field_count: 1}}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let spec = source.parse(&[]).unwrap();
        let told = brief(&spec.clone().into());
        let expected = serde_json::json!({
            "name": "x",
            "question": "y",
            "cluster": {"nodes": 5, "engine": {"lsm": {"cache_mib": 7}}},
            "workload": {"base": "a", "field_count": 1},
            "load": {"mode": "closed", "outstanding": 4},
        });
        assert_eq!(told, expected);
        assert_eq!(source.complete(told, "").unwrap(), spec);
    }
}
