//! Splits the trials of a run by the values of some settings.

use super::{Place, Role, Setting, Settings};
use crate::collect::grouped;
use crate::record::{Aliases, Cell, Run, Trial};
use serde_json::Value;
use std::collections::BTreeMap;

/// A planned or a finished trial: its cell, and its number of records.
pub type Coordinates<'a> = (&'a Cell, u64);

pub(crate) fn of_records(trials: &[Trial]) -> Vec<Coordinates<'_>> {
    trials.iter().map(|it| (&it.cell, it.records)).collect()
}

pub(crate) fn settings(trials: &[Coordinates<'_>]) -> Settings {
    let places = trials.iter().map(|&(cell, records)| Place { run: 0, id: "", cell, records });
    Settings::of(&[(String::new(), &Value::Null)], &Vec::from_iter(places))
}

/// What the figures of a run call the values of its settings. The first name of a value counts,
/// unless another value has it.
pub(crate) fn aliases(run: &Run) -> Aliases {
    let figures = run.design.figures.as_array().into_iter().flatten();
    let renames = figures.filter_map(|it| it["rename"].as_object()).flatten();
    let (settings, mut all) = (settings(&of_records(&run.trials)), BTreeMap::new());
    let named = settings.0.iter().filter(|it| it.role != Role::Repeat && it.axis != "load");
    let levels = Vec::from_iter(named.flat_map(|it| it.levels.iter().flatten()));
    for (old, new) in renames.filter_map(|(old, new)| Some((old, new.as_str()?))) {
        // A bare number could be the value of any setting.
        let own = levels.iter().find(|it| it.is_called(old) && old.parse::<f64>().is_err());
        let is_free = !new.is_empty()
            && levels.iter().all(|it| it.label != new)
            && all.values().all(|it: &String| it != new);
        if let Some(level) = own.filter(|_| is_free) {
            all.entry(level.label.clone()).or_insert_with(|| new.to_string());
        }
    }
    Aliases(all.into())
}

impl Settings {
    /// The setting that tells cells apart, by its name or the end of it.
    pub(crate) fn axis(&self, name: &str) -> Result<&Setting, String> {
        let is_of_cells = |it: &&Setting| it.role != Role::Repeat && it.name != "run";
        let found = Vec::from_iter(self.matching(name).into_iter().filter(is_of_cells));
        let names = |all: Vec<&'_ Setting>| Vec::from_iter(all.iter().map(|it| it.name.clone()));
        match found[..] {
            [one] => Ok(one),
            [] => {
                let all = names(self.axes().filter(is_of_cells).collect());
                let all = Vec::from_iter(all.iter().map(String::as_str));
                Err(quorate_schema::unknown("axis", name, &all))
            }
            _ => Err(format!("`{name}` is ambiguous; allowed: {}", names(found).join(", "))),
        }
    }
}

impl Setting {
    /// The value in one of `rows`. If some value needs the setting's name, all get it, so that
    /// `read_repair none` stands beside `read_repair blocking`.
    fn case_name(&self, row: usize, rows: usize, aliases: &Aliases) -> String {
        let Some(own) = self.at(row) else { return "default".into() };
        if let Some(name) = aliases.get(&own.label) {
            return name.clone();
        }
        let levels = (0..rows).filter_map(|it| self.at(it));
        let mut names = levels.filter_map(|it| it.label.strip_suffix(&it.text));
        match names.find(|it| !it.is_empty()) {
            Some(name) if own.label == own.text => format!("{name}{}", own.text),
            _ => own.label.clone(),
        }
    }
}

/// For each combination of these settings, its name and the places of its trials. The rates of a
/// run that `seeks_capacity` belong together.
///
/// # Errors
/// A sentence that says which settings are allowed.
pub fn split_cases(
    names: &[String],
    trials: &[Coordinates<'_>],
    seeks_capacity: bool,
) -> Result<Vec<(String, Vec<usize>)>, String> {
    split_with(names, trials, seeks_capacity, &Aliases::default())
}

pub(crate) fn split_with(
    names: &[String],
    trials: &[Coordinates<'_>],
    seeks_capacity: bool,
    aliases: &Aliases,
) -> Result<Vec<(String, Vec<usize>)>, String> {
    let settings = settings(trials);
    let axes = names.iter().map(|it| settings.axis(it)).collect::<Result<Vec<_>, _>>()?;
    if seeks_capacity && axes.iter().any(|it| it.axis == "load" && it.name != "mode") {
        return Err("`highest: rate` chooses among the loads; allowed: other axes".to_string());
    }
    let mut cases = grouped(0..trials.len(), |row| Setting::key(&axes, *row));
    cases.sort_by_cached_key(|rows| Setting::key(&axes, rows[0]));
    let name = |row: usize| {
        Vec::from_iter(axes.iter().map(|it| it.case_name(row, trials.len(), aliases))).join(", ")
    };
    Ok(cases.into_iter().map(|rows| (name(rows[0]), rows)).collect())
}
