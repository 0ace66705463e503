//! Which Python files a command runs: those after `--python`, and those that its experiment names.
//!
//! Arguments can name strategies, so `--python` is taken from the command line before that is
//! parsed. The files of a result are loaded through `consent`.

use anyhow::Context;
use quorate_laboratory::python::{PythonFile, files, inherited, interpreter, load};
use quorate_laboratory::{PythonPaths, Source, program};
use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

pub const OPTION: &str = "python";

/// For the help and for completions.
pub fn option() -> clap::Arg {
    let help =
        "Add the strategies in this file to any command; repeatable. Needs the Python package";
    let option = clap::Arg::new(OPTION).long(OPTION).value_name("FILE").help(help);
    option.action(clap::ArgAction::Append)
}

/// Splits a command line into the files of `--python` and the rest. A subcommand that defines the
/// option itself, as `has_option` tells, gets them all.
pub fn split(line: Vec<OsString>, has_option: fn(&OsStr) -> bool) -> (Vec<PathBuf>, Vec<OsString>) {
    let (mut options, mut rest, mut words) = (Vec::new(), Vec::new(), line.into_iter().peekable());
    while let Some(word) = words.next_if(|it| it != "--") {
        let is_own = || rest.get(1).is_some_and(|it: &OsString| has_option(it));
        let file = match word.as_bytes().strip_prefix(b"--python") {
            Some([]) if !is_own() => words.next_if(|it| !it.as_bytes().starts_with(b"-")),
            Some([b'=', file @ ..]) if !is_own() => Some(OsStr::from_bytes(file).to_os_string()),
            _ => None,
        };
        match file {
            Some(file) => options.push(PathBuf::from(file)),
            None => rest.push(word),
        }
    }
    rest.extend(words);
    if !options.is_empty() && rest.get(1).is_some_and(|it| has_option(it)) {
        let own = options.drain(..).flat_map(|it| ["--python".into(), it.into()]);
        rest.splice(2..2, own);
    }
    (options, rest)
}

fn read(paths: &[PathBuf]) -> anyhow::Result<Vec<PythonFile>> {
    paths.iter().map(|it| PythonFile::read(it).map_err(anyhow::Error::msg)).collect()
}

/// Loads the files of the command line, or else of the parent process. Returns the other arguments.
pub fn load_given(has_option: fn(&OsStr) -> bool) -> anyhow::Result<Vec<OsString>> {
    let (paths, rest) = split(program::arguments(), has_option);
    load_paths(&paths).map(|()| rest)
}

pub fn load_paths(paths: &[PathBuf]) -> anyhow::Result<()> {
    let all = if paths.is_empty() { inherited() } else { read(paths).context("--python")? };
    load(all).map_err(anyhow::Error::msg)
}

/// The files that an experiment adds. One of `given` takes the place of its file of the same name.
pub fn named((source, settings): (&Source, &[String]), given: &[PathBuf]) -> Vec<PathBuf> {
    let mut named = PythonPaths::named(source, settings).lacking(source);
    named.retain(|path| !given.iter().any(|it| it.file_name() == path.file_name()));
    // The reader of the experiment refuses what cannot be loaded.
    if interpreter().is_none() || !files().is_empty() {
        named.clear();
    }
    named
}

/// Loads the files from [`named`], and those that were given.
pub fn load_named(source: &Source, named: &[PathBuf], given: &[PathBuf]) -> anyhow::Result<()> {
    let mut all = read(named).map_err(|why| source.error(OPTION, why.to_string()))?;
    all.extend(read(given).context("--python")?);
    load(all).map_err(anyhow::Error::msg)
}

/// The options with which a user gives another command the same files.
pub fn options() -> String {
    let quoted = |path: &str| shlex::try_quote(path).unwrap_or_default().into_owned();
    files().iter().map(|it| format!(" --python {}", quoted(&it.path.to_string_lossy()))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::commands::has_python_option;

    #[test]
    fn the_option_may_stand_anywhere_before_the_values() {
        for (line, paths, rest) in [
            ("q --python a.py laws x --python=b.py", "a.py b.py", "q laws x"),
            ("q put k -- --python a.py", "", "q put k -- --python a.py"),
            ("q laws --python --json", "", "q laws --python --json"),
            ("q new --python detection x", "", "q new --python detection x"),
            ("q --python a.py experiment x", "", "q experiment --python a.py x"),
        ] {
            let words = |text: &str| Vec::from_iter(text.split_whitespace().map(OsString::from));
            let paths = words(paths).into_iter().map(PathBuf::from).collect();
            assert_eq!(split(words(line), has_python_option), (paths, words(rest)), "{line}");
        }
    }
}
