//! The runs below a folder of results.

use crate::error::ReportError;
use crate::record::RunInfo;
use crate::store::files;
use crate::verdict::Answer;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fs;
use std::path::{Path, PathBuf};

/// A run, without its trials.
#[derive(Clone, Debug, Serialize)]
pub struct Listed {
    pub dir: PathBuf,
    pub info: RunInfo,
    /// None for a run of a version that gave no answers, until `quorate report` shows it again.
    pub answer: Option<Answer>,
}

/// All runs of all experiments or of one, newest first. What is no run is passed over.
pub fn list(results: &Path) -> Result<Vec<Listed>, ReportError> {
    if !results.is_dir() {
        return Err(ReportError::NoSuchFolder { path: results.to_path_buf() });
    }
    let mut found = Vec::new();
    let mut open = vec![(results.to_path_buf(), 0)];
    while let Some((dir, depth)) = open.pop() {
        if let Some(info) = read::<RunInfo>(&dir.join(files::RUN)) {
            let answer = read(&dir.join(files::ANSWER));
            found.push(Listed { dir, info, answer });
        } else if depth < 2 {
            open.extend(folders(&dir)?.into_iter().map(|it| (it, depth + 1)));
        }
    }
    // Runs of one second are numbered.
    let age = |it: &Listed| {
        (it.info.provenance.started_utc.clone(), it.dir.as_os_str().len(), it.dir.clone())
    };
    found.sort_by_key(|it| std::cmp::Reverse(age(it)));
    Ok(found)
}

fn folders(of: &Path) -> Result<Vec<PathBuf>, ReportError> {
    let mut found = Vec::new();
    for entry in fs::read_dir(of).map_err(ReportError::io("list", of))? {
        let path = entry.map_err(ReportError::io("list", of))?.path();
        if path.is_dir() {
            found.push(path);
        }
    }
    Ok(found)
}

fn read<T: DeserializeOwned>(path: &Path) -> Option<T> {
    // A pipe or a device might never end.
    path.is_file().then_some(())?;
    quorate_schema::json::read(&files::read(path).ok()?).ok()
}
