//! Why an experiment cannot be read, started or continued.

use quorate_strategies::NodeId;
use std::fmt;
use std::path::{Path, PathBuf};

/// The programs of [`Error::NoProgram`] that are not simply looked for on the PATH.
pub const CASSANDRA: &str = "cassandra";
pub const JAVA: &str = "java";

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Experiment(#[from] SpecError),
    #[error("cannot {doing} {}: {source}", .path.display())]
    Io { doing: &'static str, path: PathBuf, source: std::io::Error },
    #[error("node {node} {what}{}", last_lines(.log))]
    Node { node: NodeId, what: String, log: String },
    #[error("the build `{name}` ({}) cannot run its trial; it says:\n{said}", .program.display())]
    OtherBuild { name: String, program: PathBuf, said: String },
    #[error("{}", how_to_install(.program))]
    NoProgram { program: &'static str },
    #[error("loading the records: {0}. If the cluster is too slow, try fewer or smaller records")]
    Loading(String),
    #[error("the load cannot use the store: {0}")]
    Client(String),
    #[error("the simulated cluster: {0}")]
    Simulation(String),
    #[error("{0}")]
    Report(String),
    #[error("interrupted before anything was measured")]
    Interrupted,
}

impl Error {
    /// For `map_err`: names what was done to which path.
    pub fn io(doing: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Error {
        let path = path.to_path_buf();
        move |source| Error::Io { doing, path, source }
    }
}

fn how_to_install(program: &str) -> String {
    let usual = format!("`{program}` is not on the PATH: install it");
    let (step, target) = match program {
        CASSANDRA => (
            "CASSANDRA_HOME is not set: install Java 17 and Cassandra 5, or fetch its jars with \
             `examples/ycsb/fetch-cassandra.sh`",
            CASSANDRA,
        ),
        JAVA => {
            ("Cassandra needs Java 11 or 17 in JAVA_HOME or on the PATH: install it", CASSANDRA)
        }
        _ => (&usual[..], program.trim_end_matches("-server")),
    };
    let example = format!("target: {{{target}: {{servers: [\"HOST:PORT\"]}}}}");
    format!("{step}, or name servers that run, as in `{example}`")
}

fn last_lines(log: &str) -> String {
    match log {
        "" => "; its log is empty".to_string(),
        lines => format!("; its last log lines:\n{lines}"),
    }
}

/// One message about one place of an experiment's file.
#[derive(Debug, PartialEq, Eq)]
pub struct SpecError {
    pub file: String,
    /// Counted from 1; absent where the place is not in the file, such as an option's value.
    pub line: Option<usize>,
    /// The path of the field, such as `load.rate`; empty where the message names it.
    pub field: String,
    /// What was found and what is allowed.
    pub message: String,
}

impl fmt::Display for SpecError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.file)?;
        if let Some(line) = self.line {
            write!(f, ":{line}")?;
        }
        if !self.field.is_empty() {
            write!(f, ": {}", self.field)?;
        }
        write!(f, ": {}", self.message)
    }
}

impl std::error::Error for SpecError {}

impl SpecError {
    /// Names a setting in place of the file's line, if the field has its value from there.
    pub fn with_settings(self, settings: &[String]) -> SpecError {
        let sets_field = |setting: &&String| {
            let rest = setting.split_once('=').and_then(|it| self.field.strip_prefix(it.0));
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
        };
        match settings.iter().rfind(sets_field) {
            Some(setting) => SpecError { file: format!("--set {setting}"), line: None, ..self },
            None => self,
        }
    }
}

/// Turns an interruption into None.
pub fn unless_interrupted<T>(outcome: Result<T, Error>) -> Result<Option<T>, Error> {
    match outcome {
        Err(Error::Interrupted) => Ok(None),
        outcome => outcome.map(Some),
    }
}
