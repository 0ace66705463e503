//! What the laws have found out about a strategy.

use serde::{Deserialize, Serialize};
use std::fmt;

/// An example is cut to this size.
const EXAMPLE_LINES: usize = 10;
const LINE_CHARS: usize = 200;

/// The result of each law for one strategy with its settings. It displays as a table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Report {
    family: String,
    strategy: String,
    laws: Vec<Checked>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checked {
    pub name: String,
    pub kind: Kind,
    #[serde(flatten)]
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    Safety,
    Quality,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", tag = "outcome")]
pub enum Outcome {
    Holds,
    Fails(Failure),
    /// The strategy lacks what the law is about.
    NotApplicable,
    /// A call has hung before, and still uses a core.
    NotRun,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    pub what: String,
    /// The smallest input that was found. May be empty.
    pub example: Vec<String>,
    /// The call of the strategy was wrong in itself, whatever the law was about.
    pub is_breach: bool,
    /// Only of an exception in a Python strategy.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub traceback: String,
}

impl Failure {
    pub(crate) fn new(what: String) -> Failure {
        Failure { what: cut(what), example: Vec::new(), is_breach: false, traceback: String::new() }
    }

    /// Keeps the last lines of a long example, which are nearest to the failure.
    #[must_use]
    pub(crate) fn with(self, mut example: Vec<String>) -> Failure {
        if example.len() > EXAMPLE_LINES {
            let left_out = example.len() + 1 - EXAMPLE_LINES;
            example.splice(..left_out, [format!("({left_out} earlier lines)")]);
        }
        Failure { example: example.into_iter().map(cut).collect(), ..self }
    }
}

fn cut(line: String) -> String {
    match line.char_indices().nth(LINE_CHARS) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}

impl Checked {
    pub fn failure(&self) -> Option<&Failure> {
        if let Outcome::Fails(failure) = &self.outcome { Some(failure) } else { None }
    }

    /// Whether it shows that the strategy must not be used.
    pub fn is_fatal(&self) -> bool {
        self.failure().is_some_and(|it| it.is_breach || self.kind == Kind::Safety)
    }
}

impl Report {
    pub(crate) fn new(family: &str, strategy: String, laws: Vec<Checked>) -> Report {
        Report { family: family.to_string(), strategy, laws }
    }

    /// Each law with its outcome.
    pub fn laws(&self) -> &[Checked] {
        &self.laws
    }

    /// Whether all laws of safety hold, and no call has panicked, hung or broken its contract.
    pub fn is_safe(&self) -> bool {
        !self.laws.iter().any(Checked::is_fatal)
    }

    /// The names of the laws that fail, of both kinds.
    pub fn failed(&self) -> impl Iterator<Item = &str> {
        self.laws.iter().filter(|it| it.failure().is_some()).map(|it| it.name.as_str())
    }

    pub(crate) fn has_no_failure(&self) -> bool {
        self.failed().next().is_none()
    }

    fn conclusion(&self) -> String {
        let applying = self.laws.iter().filter(|it| it.outcome != Outcome::NotApplicable).count();
        match (self.is_safe(), self.failed().count()) {
            (false, _) => "is broken, so experiments rule it out".to_string(),
            (true, 0) if applying == 0 => "has nothing that a law could test".to_string(),
            (true, 0) => format!("keeps all {applying} laws that apply to it"),
            (true, 1) => "is safe, and lacks one quality".to_string(),
            (true, count) => format!("is safe, and lacks {count} qualities"),
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}: {}", self.family, self.strategy)?;
        let mut shown = Vec::new();
        for law in &self.laws {
            let state = match law.outcome {
                Outcome::Holds => "ok",
                Outcome::Fails(_) if law.is_fatal() => "FAILED",
                Outcome::Fails(_) => "lacks",
                Outcome::NotApplicable => "n/a",
                Outcome::NotRun => "not run",
            };
            let kind = if law.kind == Kind::Safety { "safety" } else { "quality" };
            writeln!(f, "  {state:<8}{kind:<9}{}", law.name)?;
            let Some(Failure { what, example, traceback, .. }) = law.failure() else { continue };
            writeln!(f, "{:<12}{what}", "")?;
            if !shown.contains(&what) {
                let mut lines = example.iter().map(String::as_str).chain(traceback.lines());
                lines.try_for_each(|line| writeln!(f, "{:<14}{line}", ""))?;
            }
            shown.push(what);
        }
        writeln!(f, "The {} strategy `{}` {}.", self.family, self.strategy, self.conclusion())
    }
}
