//! Reads the record of a run back from its files.

use super::{added, files, hlog, links, seal};
use crate::error::ReportError;
use crate::record::{
    Design, FORMAT, Latencies, Run, RunInfo, Span, StrategyFinding, Subject, Trial, latencies,
};
use rayon::prelude::*;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// Reads the run in `dir`. Trials are read in parallel: decoding histograms is the work.
///
/// # Errors
/// Also where no trial is kept: a view drawn from nothing would replace one that cannot be remade.
pub fn read(dir: &Path) -> Result<Run, ReportError> {
    let mut run = read_every_trial(dir)?;
    let broken = &run.info.strategies;
    run.trials.retain(|trial| !broken.iter().any(|it| it.trials.contains(&trial.id)));
    if run.trials.is_empty() {
        return Err(ReportError::NoTrials { path: dir.to_path_buf() });
    }
    Ok(run)
}

/// The findings on the strategies of other crates. Most runs have none.
pub fn read_findings(dir: &Path) -> Result<Vec<StrategyFinding>, ReportError> {
    let path = dir.join(files::STRATEGIES);
    if path.exists() {
        read_json(&path, "a list of findings on strategies")
    } else {
        Ok(Vec::new())
    }
}

/// With the trials of strategies that have turned out to be broken.
pub(crate) fn read_every_trial(dir: &Path) -> Result<Run, ReportError> {
    if !dir.is_dir() {
        return Err(ReportError::NoSuchFolder { path: dir.to_path_buf() });
    }
    let run = dir.join(files::RUN);
    if !run.is_file() {
        return Err(ReportError::NotARun { path: dir.to_path_buf(), missing: files::RUN });
    }
    links::refuse(dir)?;
    check_format(&run)?;
    let mut info: RunInfo = read_json(&run, "what `quorate experiment` writes about a run")?;
    let folders = trial_folders(&dir.join(files::TRIALS))?;
    if folders.is_empty() {
        return Err(ReportError::NoTrials { path: dir.to_path_buf() });
    }
    seal::check(dir)?;
    let mut trials = folders
        .par_iter()
        .map(|folder| read_trial(folder, &info))
        .collect::<Result<Vec<_>, _>>()?;
    let spec = read_spec(dir)?;
    // `cluster` does not give the size of another store.
    if info.stores.is_empty() {
        trials.iter_mut().for_each(|it| add_idle_nodes(it, &spec));
    }
    info.targets_window = quorate_schema::json::from_value::<Span>(&spec["targets_window"]).ok();
    info.strategies = read_findings(dir)?;
    Ok(Run { info, trials, design: Design::of(&spec) })
}

/// The experiment file. Null if there is none, or it is no YAML.
pub fn read_spec(dir: &Path) -> Result<Value, ReportError> {
    let path = dir.join(files::SPEC);
    match quorate_schema::text::read_file(&path) {
        Ok(text) => Ok(quorate_schema::yaml::read(&text).unwrap_or_default()),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Value::Null),
        Err(error) => Err(ReportError::io("read", &path)(error)),
    }
}

/// The values of the axis `cluster`: each name, and the settings that it overrides.
pub(crate) fn named_clusters(spec: &Value) -> impl Iterator<Item = (&String, &Value)> {
    spec["matrix"]["cluster"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_object)
        .flatten()
}

/// Gives each node of the cluster that coordinated nothing an empty histogram. A trial's files
/// have none for it, and a simulated node has no process either.
pub(crate) fn add_idle_nodes(trial: &mut Trial, spec: &Value) {
    let own = trial.cell.labels.get("nodes").and_then(|it| it.parse().ok());
    let name = trial.cell.labels.get("cluster");
    let named = named_clusters(spec).find(|it| Some(it.0) == name).map(|it| it.1);
    let mut counts = named.into_iter().chain([&spec["cluster"]]).map(|it| it["nodes"].as_u64());
    let count = own.or(counts.find_map(|it| it)).filter(|_| !trial.by_node.is_empty());
    for number in 1..=count.and_then(|it| u16::try_from(it).ok()).unwrap_or(0) {
        let empty = || Latencies::new(0).expect("0 is a valid precision");
        trial.by_node.entry(format!("n{number}")).or_insert_with(empty);
    }
}

/// Before anything else is read, because another format may have nothing else in common.
fn check_format(run: &Path) -> Result<(), ReportError> {
    let info: Value = read_json(run, "JSON")?;
    let found = info["format"].as_u64().map_or(1, |format| format as u32);
    if found == FORMAT {
        return Ok(());
    }
    let version = info["provenance"]["version"].as_str().unwrap_or("of unknown version").into();
    let path = run.to_path_buf();
    Err(ReportError::OtherFormat { path, found, version, expected: FORMAT })
}

/// Sorted by name, which is the order of execution. Hidden folders are unfinished.
fn trial_folders(trials: &Path) -> Result<Vec<PathBuf>, ReportError> {
    if !trials.is_dir() {
        return Ok(Vec::new());
    }
    let mut folders = Vec::new();
    for entry in fs::read_dir(trials).map_err(ReportError::io("list", trials))? {
        let path = entry.map_err(ReportError::io("list", trials))?.path();
        let hidden = path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
        if path.is_dir() && !hidden {
            folders.push(path);
        }
    }
    folders.sort();
    Ok(folders)
}

fn read_trial(folder: &Path, info: &RunInfo) -> Result<Trial, ReportError> {
    let path = folder.join(files::TRIAL);
    let commit = &info.provenance.commit;
    let expected = format!("what this build writes about a trial (that one was commit {commit})");
    let mut trial: Trial = read_json(&path, &expected)?;
    // The id names the folder that is read, and removed if the trial was cut.
    if !files::is_name(&trial.id) {
        let (found, expected) = (format!("the id {:?}", trial.id), files::NAME_LETTERS.into());
        return Err(ReportError::Damaged { path, line: None, found, expected });
    }
    let response_path = folder.join(files::RESPONSE);
    let service_path = folder.join(files::SERVICE);
    let mut response = hlog::read(&response_path)?;
    let mut service = hlog::read(&service_path)?;
    for operation in &mut trial.operations {
        operation.response = take(&mut response, &operation.kind, &response_path)?;
        operation.service = take(&mut service, &operation.kind, &service_path)?;
    }
    trial.by_node = hlog::read(&folder.join(files::BY_NODE))?;
    let lag_path = folder.join(files::LAG);
    trial.schedule.lag = take(&mut hlog::read(&lag_path)?, "lag", &lag_path)?;
    trial.values = added::read(folder)?;
    let by_second = hlog::Lines::read(&folder.join(files::DUE_INTERVALS))?;
    (trial.read_seconds, trial.start_ms) =
        (by_second.undecoded(Subject::Due).into(), by_second.start_ms);
    let rates = |name| match folder.join(name) {
        path if path.is_file() => read_json(&path, "a list of rates"),
        _ => Ok(Vec::new()),
    };
    (trial.offered_per_s, trial.attempts_per_s) = (rates(files::OFFERED)?, rates(files::ATTEMPTS)?);
    Ok(trial)
}

fn take(
    histograms: &mut BTreeMap<String, Latencies>,
    tag: &str,
    path: &Path,
) -> Result<Latencies, ReportError> {
    let found = histograms.remove(tag).ok_or_else(|| ReportError::Damaged {
        path: path.to_path_buf(),
        line: None,
        found: format!("no histogram tagged `{tag}`"),
        expected: "one line per kind of operation in trial.json".into(),
    })?;
    // Bounds as every other histogram of a run, so that they can be added up.
    let mut histogram = latencies();
    quorate_checks::latencies::add(&mut histogram, &found).map_err(|error| {
        ReportError::Damaged {
            path: path.to_path_buf(),
            line: None,
            found: format!("the histogram `{tag}` is out of range ({error})"),
            expected: "latencies from 1 microsecond to an hour".into(),
        }
    })?;
    Ok(histogram)
}

pub(super) fn read_json<T: DeserializeOwned>(
    path: &Path,
    expected: &str,
) -> Result<T, ReportError> {
    quorate_schema::json::read(files::read(path)?.as_bytes()).map_err(|error| {
        ReportError::Damaged {
            path: path.to_path_buf(),
            line: Some(error.line()),
            found: error.to_string(),
            expected: expected.into(),
        }
    })
}
