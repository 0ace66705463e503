//! Names of the files of a run, their limit, and writing that leaves no half file.

pub(crate) use quorate_formats::as_text;

use crate::error::ReportError;
use quorate_schema::too_large;
use serde::Serialize;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

/// The limit of each file but the logs.
const RUN_FILE_BYTES: u64 = 1 << 30;

pub(crate) const SPEC: &str = "spec.yaml";
pub(crate) const RUN: &str = "run.json";
pub(crate) const STRATEGIES: &str = "strategies.json";
/// The folder of the Python files that a run has used.
pub const PYTHON_FOLDER: &str = "python";
pub(crate) const TRIALS: &str = "trials";
pub(crate) const TRIAL: &str = "trial.json";
pub(crate) const METRICS: &str = "metrics.json";
pub(crate) const RESPONSE: &str = "response.hlog";
pub(crate) const SERVICE: &str = "service.hlog";
pub(crate) const BY_NODE: &str = "by_node.hlog";
pub(crate) const BY_NODE_INTERVALS: &str = "by_node_intervals.hlog";
pub(crate) const BY_GROUP_INTERVALS: &str = "by_group_intervals.hlog";
pub(crate) const DUE_INTERVALS: &str = "due_intervals.hlog";
pub(crate) const OFFERED: &str = "offered.json";
pub(crate) const ATTEMPTS: &str = "attempts.json";
pub(crate) const LAG: &str = "lag.hlog";
pub(crate) const HISTORY: &str = "history.csv.gz";
pub(crate) const LOGS: &str = "logs";
pub(crate) const TIDY: &str = "tidy";
pub(crate) const PLOTS: &str = "plots";
pub(crate) const ANSWER: &str = "answer.json";
pub(crate) const PAGE: &str = "report.html";
pub(crate) const TABLE_MARKDOWN: &str = "table.md";
pub(crate) const TABLE_LATEX: &str = "table.tex";
pub(crate) const SUMMARY: &str = "summary.txt";

/// Refuses a file beyond the limit without reading it.
pub(crate) fn open(path: &Path) -> Result<fs::File, ReportError> {
    let opened = fs::File::open(path).and_then(|file| match file.metadata()?.len() {
        ..=RUN_FILE_BYTES => Ok(file),
        _ => Err(too_large(RUN_FILE_BYTES)),
    });
    opened.map_err(ReportError::io("read", path))
}

pub(crate) fn read(path: &Path) -> Result<String, ReportError> {
    quorate_schema::text::read(open(path)?, RUN_FILE_BYTES).map_err(ReportError::io("read", path))
}

/// Writes `bytes` beside `path` under a hidden name, syncs, and renames: a reader sees the old
/// contents or the new ones, also after a crash.
pub(crate) fn write_whole(path: &Path, bytes: &[u8]) -> Result<(), ReportError> {
    let hidden = hidden_name(path);
    // What has this name may be a link. If it cannot be removed, the next line says so.
    let _ = fs::remove_file(&hidden);
    let mut file = fs::File::create_new(&hidden).map_err(ReportError::io("create", &hidden))?;
    file.write_all(bytes).map_err(ReportError::io("write", &hidden))?;
    file.sync_all().map_err(ReportError::io("sync", &hidden))?;
    fs::rename(&hidden, path).map_err(ReportError::io("rename to", path))
}

pub(crate) fn write_json<T: Serialize>(path: &Path, value: &T) -> Result<(), ReportError> {
    let mut text = serde_json::to_vec_pretty(value)
        .map_err(|error| ReportError::io("write", path)(error.into()))?;
    text.push(b'\n');
    write_whole(path, &text)
}

/// An empty hidden folder that [`publish`] later renames to `path`. What a crash left is removed.
pub(crate) fn stage(path: &Path) -> Result<PathBuf, ReportError> {
    let hidden = hidden_name(path);
    remove_folder(&hidden)?;
    fs::create_dir_all(&hidden).map_err(ReportError::io("create", &hidden))?;
    Ok(hidden)
}

/// Gives a staged folder its name, in place of what stood there.
pub(crate) fn publish(hidden: &Path, path: &Path) -> Result<(), ReportError> {
    remove_folder(path)?;
    fs::rename(hidden, path).map_err(ReportError::io("rename to", path))
}

fn remove_folder(path: &Path) -> Result<(), ReportError> {
    match fs::remove_dir_all(path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(ReportError::io("remove", path)(error))
        }
        _ => Ok(()),
    }
}

/// `.name.partial` in the same folder, so that the rename stays within one file system.
fn hidden_name(path: &Path) -> PathBuf {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    path.with_file_name(format!(".{name}.partial"))
}

pub(crate) const NAME_LETTERS: &str = "letters, digits, `-` and `_`";

/// Whether [`file_name`] leaves it as it is, and it is not empty.
pub(crate) fn is_name(name: &str) -> bool {
    !name.is_empty() && file_name(name) == name
}

/// `name` with everything that is not a letter, a digit, `-` or `_` replaced, fit for a file name.
pub(crate) fn file_name(name: &str) -> String {
    name.chars()
        .map(|c| if c.is_ascii_alphanumeric() || matches!(c, '-' | '_') { c } else { '_' })
        .collect()
}
