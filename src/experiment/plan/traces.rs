//! A run records the checksums of its traces, and finds the files again after it has moved.

use super::Planned;
use crate::settings::parse::Source;
use quorate_report::record::RunInfo;
use quorate_workloads::Trace;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Its name in [`RunInfo::made_with`].
fn entry(file: &Path) -> String {
    format!("the trace `{}`", file.file_name().unwrap_or_default().display())
}

/// Traces with the same file name share an entry.
pub fn checksums(trials: &[Planned]) -> impl Iterator<Item = (String, String)> {
    let mut all: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for Trace { file, .. } in trials.iter().filter_map(|it| it.workload.trace.as_ref()) {
        // The built-in trace has no file.
        if let Ok(sum) = Trace::checksum(file) {
            all.entry(entry(file)).or_default().insert(sum);
        }
    }
    all.into_iter().map(|(name, sums)| (name, Vec::from_iter(sums).join(" ")))
}

/// The absolute path of a trace. If `source` is the record of a run, the file that this run read.
pub(crate) fn locate(source: &Source, file: &Path) -> Result<PathBuf, String> {
    let named = Trace::locate(source.folder(), file);
    let Some((run, info)) = run_of(source, file) else { return Ok(named) };
    let mut found =
        [named.clone()].into_iter().chain(places(&run, file)).filter(|it| it.is_file()).peekable();
    let first = found.peek().cloned();
    // Runs before version 0.3 have no checksums.
    let Some(sums) = info.made_with.get(&entry(file)) else {
        return Ok(first.filter(|_| file.is_absolute()).unwrap_or(named));
    };
    let is_same = |path: &PathBuf| Trace::checksum(path).is_ok_and(|sum| sums.contains(&sum));
    found.find(is_same).ok_or_else(|| {
        let what = match first {
            Some(other) => format!("{} has changed since the run", other.display()),
            None => format!("{} is missing", file.display()),
        };
        format!("the trace {what}; allowed: the original, or a link to it, in {}", run.display())
    })
}

/// The folder and the description of the run whose record names this file. `--set` may name others.
fn run_of(source: &Source, file: &Path) -> Option<(PathBuf, RunInfo)> {
    let spec =
        Path::new(&source.file).canonicalize().ok().filter(|it| it.ends_with("spec.yaml"))?;
    let recorded: serde_json::Value = quorate_schema::yaml::read(&source.text).ok()?;
    recorded.to_string().contains(&serde_json::to_string(file).ok()?).then_some(())?;
    let info = quorate_schema::text::read_file(&spec.with_file_name("run.json")).ok()?;
    Some((spec.parent()?.to_path_buf(), quorate_schema::json::read(&info).ok()?))
}

/// Each ending of the path, the longest first, in the run's folder and in those above it. One of
/// them is right if the run and the trace have moved together.
fn places(run: &Path, file: &Path) -> impl Iterator<Item = PathBuf> {
    let endings =
        (0..file.iter().count()).map(move |skipped| PathBuf::from_iter(file.iter().skip(skipped)));
    endings.flat_map(move |ending| run.ancestors().map(move |folder| folder.join(&ending)))
}
