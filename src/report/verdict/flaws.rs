//! Results that cannot be right. They fail a run, whatever it has asked.

use crate::collect::distinct;
use crate::metric::Metric;
use crate::number;
use crate::record::Trial;
use crate::words::{first_few, list};

pub(crate) struct Flaw {
    /// Names its kind in capitals.
    pub title: &'static str,
    pub clause: &'static str,
    /// Stands above the result, and names the trials.
    pub warning: String,
}

pub(crate) fn flaws(trials: &[Trial]) -> Vec<Flaw> {
    invalid_data(trials).into_iter().chain(contradictions(trials)).collect()
}

fn invalid_data(trials: &[Trial]) -> Option<Flaw> {
    let all =
        trials.iter().flat_map(|trial| trial.operations.iter().map(move |it| (&trial.id, it)));
    let all =
        all.map(|(id, it)| (id, &it.kind, it.outcomes.invalid as f64)).filter(|it| it.2 > 0.0);
    let count = number::grouped(all.clone().map(|it| it.2).sum());
    let places = Vec::from_iter(
        all.map(|(id, kind, count)| format!("trial {id} {kind} {}", number::grouped(count))),
    );
    let (title, clause) = ("INVALID DATA", "reads returned values that nobody wrote");
    let warning = format!(
        "{title}: {count} acknowledged reads returned a value that nobody wrote for that key ({}). \
         Do not trust anything below.",
        first_few(&places)
    );
    (!places.is_empty()).then_some(Flaw { title, clause, warning })
}

fn contradictions(trials: &[Trial]) -> Option<Flaw> {
    let affected = || trials.iter().filter(|it| !it.judged.contradicted.is_empty());
    let names = distinct(affected().flat_map(|it| &it.judged.contradicted));
    let what = names.into_iter().map(|it| Metric::find(it).map_or(it.clone(), |it| it.title()));
    let places = Vec::from_iter(affected().map(|it| format!("trial {}", it.id)));
    let (title, clause) = ("GUARANTEE VIOLATED", "a trial contradicts what its settings guarantee");
    let warning = format!(
        "{title}: the settings rule out {}, but the checks found some ({}). The store, a strategy \
         or the measurement has a bug: see docs/concepts/consistency.md.",
        list(what),
        first_few(&places)
    );
    (!places.is_empty()).then_some(Flaw { title, clause, warning })
}
