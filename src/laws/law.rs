//! Runs the laws of a strategy, each on its own thread, and adds those that all families share.

use crate::property::{attempt, ensure, of_breach};
use crate::report::{Checked, Failure, Kind, Outcome, Report};
use crate::{compaction, conflict, detection, handoff, partitioning, repair, retry, selection};
use quorate_strategies::registry::{AnyChoice, guarded};
use quorate_strategies::{Choice, Family};
use quorate_watchdog::{Apart, apart};
use std::collections::BTreeSet;

pub(crate) struct Law<F: Family> {
    pub name: &'static str,
    pub kind: Kind,
    pub check: fn(&Choice<F>),
    /// What a strategy must have, or the law would hold without testing anything.
    pub premises: &'static [fn(&Choice<F>) -> bool],
}

/// Lists functions as laws under their own names. `if` names a premise.
macro_rules! laws {
    ($($kind:ident $check:ident $(if $premise:ident)?,)*) => {
        &[$($crate::law::Law {
            name: stringify!($check),
            kind: $crate::report::Kind::$kind,
            check: $check,
            premises: &[$($premise)?],
        }),*]
    };
}
pub(crate) use laws;

/// Makes a fixed series of calls, and returns a line for each result.
type Transcript<F> = fn(&Choice<F>) -> Vec<String>;

/// Gets the [`transcript`] from another process.
pub type Elsewhere<'a> = &'a dyn Fn() -> Result<Vec<String>, String>;

const REPEATABLE: &str = "the_same_calls_give_the_same_results";
const REPEATABLE_ELSEWHERE: &str = "another_process_gets_the_same_results";
const LISTED: &str = "its_metrics_are_listed";

macro_rules! with_family {
    ($choice:expr, |$own:ident, $laws:ident, $transcript:ident| $work:expr) => {
        with_family!(@ $choice, $own, $laws, $transcript, $work;
            Partitioning partitioning, Conflict conflict, Compaction compaction,
            Detection detection, Handoff handoff, Repair repair, Selection selection, Retry retry)
    };
    (@ $choice:expr, $own:ident, $laws:ident, $transcript:ident, $work:expr;
     $($family:ident $module:ident),*) => {
        match $choice {$(
            AnyChoice::$family(own) => {
                let $own = &guarded(own);
                let ($laws, $transcript) = ($module::LAWS, $module::transcript);
                $work
            }
        )*}
    };
}

/// The name and the kind of each law that [`check_any`] runs with another process.
pub fn names(choice: &AnyChoice) -> Vec<(&'static str, Kind)> {
    let mut all = with_family!(choice, |_own, laws, _transcript| {
        Vec::from_iter(laws.iter().map(|it| (it.name, it.kind)))
    });
    all.extend([REPEATABLE, REPEATABLE_ELSEWHERE].map(|name| (name, Kind::Safety)));
    all.push((LISTED, Kind::Quality));
    all
}

/// The results of a fixed series of calls, or why they have failed.
pub fn transcript(choice: &AnyChoice) -> Result<Vec<String>, Failure> {
    with_family!(choice, |own, _laws, transcript| Session::default().run(own, transcript))
}

/// Runs all laws of a strategy of any family. With `elsewhere`, it also compares two processes.
pub fn check_any(choice: &AnyChoice, elsewhere: Option<Elsewhere>) -> Report {
    let mut session = Session::default();
    with_family!(choice, |own, laws, transcript| {
        for law in laws {
            session.note(law.name, law.kind, |it| it.test(own, law));
        }
        session.compare_transcripts(own, transcript, elsewhere);
    });
    session.note(LISTED, Kind::Quality, |it| {
        let (choice, recorded) = (choice.clone(), it.recorded.clone());
        it.run_apart(move || {
            for name in &recorded {
                let is_listed = choice.metrics().iter().any(|it| it.name == *name);
                ensure!(is_listed, "it records `{name}`, which `metrics` does not return");
            }
            !recorded.is_empty()
        })
    });
    Report::new(choice.family(), choice.label(), session.checked)
}

#[derive(Default)]
struct Session {
    checked: Vec<Checked>,
    /// The names of the metrics that the strategy has recorded.
    recorded: BTreeSet<&'static str>,
    has_hung: bool,
}

impl Session {
    /// `law` returns whether it applies.
    fn note(
        &mut self,
        name: &str,
        kind: Kind,
        law: impl FnOnce(&mut Self) -> Result<bool, Failure>,
    ) {
        let outcome = match (!self.has_hung).then(|| law(self)) {
            None => Outcome::NotRun,
            Some(Ok(true)) => Outcome::Holds,
            Some(Ok(false)) => Outcome::NotApplicable,
            Some(Err(failure)) => Outcome::Fails(failure),
        };
        self.checked.push(Checked { name: name.to_string(), kind, outcome });
    }

    fn test<F: Family>(&mut self, choice: &Choice<F>, law: &Law<F>) -> Result<bool, Failure> {
        for premise in law.premises {
            if !self.run(choice, *premise)? {
                return Ok(false);
            }
        }
        self.run(choice, law.check).map(|()| true)
    }

    fn run<F: Family, T: Send + 'static>(
        &mut self,
        choice: &Choice<F>,
        work: fn(&Choice<F>) -> T,
    ) -> Result<T, Failure> {
        let choice = choice.clone();
        self.run_apart(move || work(&choice))
    }

    fn run_apart<T: Send + 'static>(
        &mut self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let Apart { result, scope } = apart(|| attempt(work));
        self.recorded.extend(scope.tallies().iter().map(|it| it.0.name));
        self.has_hung |= result.is_none();
        let hang = || of_breach(scope.breaches().last().expect("only a breach ends it early"));
        result.unwrap_or_else(|| Err(hang()))
    }

    fn compare_transcripts<F: Family>(
        &mut self,
        choice: &Choice<F>,
        transcript: Transcript<F>,
        elsewhere: Option<Elsewhere>,
    ) {
        let mut first = None;
        self.note(REPEATABLE, Kind::Safety, |it| {
            let own = first.insert(it.run(choice, transcript)?);
            same(own, &it.run(choice, transcript)?, "again")
        });
        let Some(elsewhere) = elsewhere else { return };
        self.note(REPEATABLE_ELSEWHERE, Kind::Safety, |it| {
            let own = first.map_or_else(|| it.run(choice, transcript), Ok)?;
            same(&own, &elsewhere().map_err(Failure::new)?, "there")
        });
    }
}

/// False if there was nothing to compare.
fn same(first: &[String], second: &[String], when: &str) -> Result<bool, Failure> {
    let Some(at) = (0..first.len().max(second.len())).find(|at| first.get(*at) != second.get(*at))
    else {
        return Ok(!first.is_empty());
    };
    let line = |all: &[String]| all.get(at).cloned().unwrap_or_else(|| "no such call".into());
    let what = "the results differ; look for a clock, unseeded randomness, the order of a \
                `HashMap`, or a static variable";
    let example = vec![format!("first: {}", line(first)), format!("{when}: {}", line(second))];
    Err(Failure::new(what.to_string()).with(example))
}
