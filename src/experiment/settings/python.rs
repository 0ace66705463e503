//! The Python files that an experiment names. They are needed before the rest of it can be read.

use super::parse::Source;
use crate::common::error::SpecError;
use crate::common::python::{NO_INTERPRETER, files, interpreter};
use quorate_report::store::PYTHON_FOLDER;
use quorate_schema::yaml;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::path::{Path, PathBuf};

const FIELD: &str = "python";

/// The path of a Python file, or a list of them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "no path; allowed: that of a Python file, or a list of them")]
pub enum Paths {
    One(String),
    All(Vec<String>),
}

impl Default for Paths {
    fn default() -> Paths {
        Paths::All(Vec::new())
    }
}

impl Paths {
    /// The files of this process, as a run's folder has them.
    pub fn saved() -> Paths {
        Paths::All(files().iter().map(|it| format!("{PYTHON_FOLDER}/{}", it.name())).collect())
    }

    /// As the experiment and its `--set` options have them. What is invalid is left to the parser.
    pub fn named(source: &Source, settings: &[String]) -> Paths {
        let set = settings.iter().rev().find_map(|it| it.strip_prefix(FIELD)?.strip_prefix('='));
        let value = match set {
            Some(text) => yaml::read::<Value>(text).ok(),
            None => yaml::read::<Value>(&source.text).ok().and_then(|it| it.get(FIELD).cloned()),
        };
        value.and_then(|it| quorate_schema::json::from_value(&it).ok()).unwrap_or_default()
    }

    /// Those for which no file of the same name is loaded.
    pub fn lacking(&self, source: &Source) -> Vec<PathBuf> {
        let all = match self {
            Paths::One(path) => std::slice::from_ref(path),
            Paths::All(paths) => paths,
        };
        let is_loaded =
            |path: &Path| files().iter().any(|it| it.path.file_name() == path.file_name());
        all.iter().map(|it| source.folder().join(it)).filter(|it| !is_loaded(it)).collect()
    }

    /// # Errors
    /// If one of them is not loaded.
    pub fn require(&self, source: &Source) -> Result<(), SpecError> {
        let Some(path) = self.lacking(source).into_iter().next() else { return Ok(()) };
        let why = interpreter().map_or(NO_INTERPRETER, |_| "name it with `--python`");
        Err(source.error(FIELD, format!("cannot run {}: {why}", path.display())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::settings::parse::read_experiment;

    fn source(text: &str) -> Source {
        Source { file: "lab/x.yaml".to_string(), text: text.to_string() }
    }

    #[test]
    fn paths_begin_at_the_experiment_and_a_setting_replaces_them() {
        let source = source("python: [a.py, /b.py]");
        let lacking = |settings: &[String]| Paths::named(&source, settings).lacking(&source);
        assert_eq!(lacking(&[]), ["lab/a.py", "/b.py"].map(PathBuf::from));
        assert_eq!(lacking(&["python=c.py".to_string()]), [PathBuf::from("lab/c.py")]);
    }

    #[test]
    fn a_program_without_an_interpreter_says_so_before_it_misses_a_strategy() {
        let text = "name: x\ncluster: {strategies: {detection: mine}}\npython: mine.py\n";
        let said = read_experiment(&source(text), &[]).map(drop).map_err(|it| it.to_string());
        let expected = format!("lab/x.yaml:3: python: cannot run lab/mine.py: {NO_INTERPRETER}");
        assert_eq!(said, Err(expected));
    }
}
