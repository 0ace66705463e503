//! `SHA256SUMS`: the hash of every file of a run's record, so that somebody else can tell whether
//! it is what was measured. `sha256sum -c SHA256SUMS` says so, too.
//!
//! A finished run is sealed. One that goes on, or was killed, is not.

use super::files;
use crate::error::ReportError;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};

pub(super) const NAME: &str = "SHA256SUMS";
/// What is not remade by `quorate report`, nor too large to be passed on.
pub(super) const RECORD: [&str; 6] =
    [files::SPEC, files::RUN, files::STRATEGIES, files::PYTHON_FOLDER, files::TRIALS, files::LOGS];

/// Writes the hashes of the record in `dir`.
pub(crate) fn seal(dir: &Path) -> Result<(), ReportError> {
    let mut text = String::new();
    for (name, path) in record(dir)? {
        let sum = sum_of_file(&path)?;
        // Writing to a string cannot fail.
        let _ = writeln!(text, "{sum}  {name}");
    }
    files::write_whole(&dir.join(NAME), text.as_bytes())
}

/// Opens a run that will get more trials.
pub(crate) fn unseal(dir: &Path) -> Result<(), ReportError> {
    let path = dir.join(NAME);
    match fs::remove_file(&path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(ReportError::io("remove", &path)(error))
        }
        _ => Ok(()),
    }
}

/// Refuses a sealed run of which a file was changed, added or lost.
pub(crate) fn check(dir: &Path) -> Result<(), ReportError> {
    let path = dir.join(NAME);
    if !path.is_file() {
        return Ok(());
    }
    let text = files::read(&path)?;
    let mut sealed: BTreeMap<&str, &str> =
        text.lines().filter_map(|line| line.split_once("  ")).map(|(sum, it)| (it, sum)).collect();
    let refused = |name: &str, what| ReportError::Changed { path: dir.join(name), what };
    for (name, path) in record(dir)? {
        if !name.starts_with(files::LOGS) {
            files::open(&path)?;
        }
        match sealed.remove(name.as_str()) {
            Some(expected) if expected == sum_of_file(&path)? => {}
            Some(_) => return Err(refused(&name, "is not what it was when the run ended")),
            None => return Err(refused(&name, "was added after the run had ended")),
        }
    }
    match sealed.first_key_value() {
        Some((name, _)) => Err(refused(name, "is missing")),
        None => Ok(()),
    }
}

pub(crate) fn sum(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

/// A log may be larger than the memory.
fn sum_of_file(path: &Path) -> Result<String, ReportError> {
    let hash = || -> io::Result<String> {
        let (mut input, mut hasher) = (BufReader::new(fs::File::open(path)?), Sha256::new());
        while !input.fill_buf()?.is_empty() {
            hasher.update(input.buffer());
            input.consume(input.buffer().len());
        }
        Ok(hex::encode(hasher.finalize()))
    };
    hash().map_err(ReportError::io("read", path))
}

/// Every file of the record, by its path from `dir`.
fn record(dir: &Path) -> Result<BTreeMap<String, PathBuf>, ReportError> {
    let mut found = BTreeMap::new();
    let mut open: Vec<_> = RECORD.iter().map(|name| (name.to_string(), dir.join(name))).collect();
    while let Some((name, path)) = open.pop() {
        if path.is_dir() {
            for entry in fs::read_dir(&path).map_err(ReportError::io("list", &path))? {
                let entry = entry.map_err(ReportError::io("list", &path))?;
                let file = entry.file_name().to_string_lossy().into_owned();
                // Hidden files are unfinished ones.
                if !file.starts_with('.') {
                    open.push((format!("{name}/{file}"), entry.path()));
                }
            }
        } else if path.is_file() {
            found.insert(name, path);
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_record_that_changed_is_told_from_one_that_did_not() {
        let folder = tempfile::tempdir().unwrap();
        let (dir, trial) = (folder.path(), folder.path().join("trials/001"));
        fs::create_dir_all(&trial).unwrap();
        fs::write(dir.join(files::RUN), "{}").unwrap();
        fs::write(trial.join(files::TRIAL), "abc").unwrap();
        check(dir).unwrap();
        seal(dir).unwrap();
        check(dir).unwrap();
        // The digest of "abc" in FIPS 180-2, and the form that `sha256sum -c` reads.
        let abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        let text = fs::read_to_string(dir.join(NAME)).unwrap();
        assert!(text.contains(&format!("{abc}  trials/001/trial.json\n")), "{text}");

        fs::write(dir.join(files::SUMMARY), "remade").unwrap();
        check(dir).unwrap();
        let refused = || check(dir).unwrap_err().to_string();
        fs::write(trial.join(files::TRIAL), "abd").unwrap();
        assert!(refused().contains("trial.json: is not what it was"), "{}", refused());
        fs::remove_file(trial.join(files::TRIAL)).unwrap();
        assert!(refused().contains("trial.json: is missing"), "{}", refused());
        fs::write(trial.join(files::TRIAL), "abc").unwrap();
        fs::write(trial.join("more"), "").unwrap();
        assert!(refused().contains("more: was added"), "{}", refused());
        unseal(dir).unwrap();
        check(dir).unwrap();
    }
}
