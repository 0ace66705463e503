//! Splits a choice into a strategy and its setting: `phi_accrual normal` at `threshold 8`.
//!
//! A strategy has one colour and marker in every figure, and one curve in a trade-off.

use super::cells::labelled;
use super::choices::same_choice;
use crate::collect::distinct;
use crate::record::{Cell, Mode, TARGET_LABEL, Trial};

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Variant {
    /// Empty if the choices of the run differ only in numbers.
    pub strategy: String,
    /// The names and values of the settings that vary.
    pub settings: Vec<(String, String)>,
}

impl Variant {
    /// The values of the settings, short enough to label a point.
    pub fn values(&self) -> String {
        self.settings.iter().map(|(_, value)| value.as_str()).collect::<Vec<_>>().join(", ")
    }
}

/// Knows what differs between the choices of a run.
pub(crate) struct Variants<'a> {
    cells: Vec<&'a Cell>,
    /// The labels that describe a choice, as opposed to a load, and vary.
    labels: Vec<&'a String>,
    has_load: bool,
}

impl<'a> Variants<'a> {
    pub fn of(trials: &'a [Trial]) -> Self {
        let cells: Vec<&Cell> = trials.iter().map(|trial| &trial.cell).collect();
        let mut labels = distinct(cells.iter().flat_map(|cell| cell.labels.keys()));
        labels.retain(|label| {
            let mut changed = cells[0].clone();
            changed.labels.entry(label.to_string()).or_default().push('*');
            let varies =
                cells.iter().any(|it| it.labels.get(*label) != cells[0].labels.get(*label));
            varies && !same_choice(&changed, cells[0])
        });
        Self { cells, labels, has_load: false }
    }

    /// Whether the offered load counts as a setting.
    pub fn with_load(self, has_load: bool) -> Self {
        Self { has_load, ..self }
    }

    pub fn get(&self, cell: &Cell) -> Variant {
        let (mut words, mut settings) = (self.quorum(cell), Vec::new());
        for label in &self.labels {
            let Some(value) = cell.labels.get(*label) else { continue };
            let name = label.rsplit('.').next().unwrap_or(label);
            if number(value).is_some() {
                settings.push((name.to_string(), value.clone()));
                continue;
            }
            let pairs = split_settings(name, value);
            words.push(labelled(label, pairs[0].1));
            // Beside a numeric setting, a word selects a form of the strategy with its own curve.
            let has_number = pairs.iter().any(|(_, value)| number(value).is_some());
            for (name, value) in &pairs[1..] {
                if has_number && number(value).is_none() {
                    words.push(labelled(name, value));
                } else {
                    settings.push((name.to_string(), value.to_string()));
                }
            }
        }
        settings.extend(match cell.mode {
            Mode::Open { rate } if self.has_load => Some(("rate".into(), rate.to_string())),
            Mode::Closed { outstanding } if self.has_load => {
                Some(("outstanding".into(), outstanding.to_string()))
            }
            _ => None,
        });
        Variant { strategy: words.join(" "), settings }
    }

    /// N, R and W, as far as they vary for the cell's store.
    fn quorum(&self, cell: &Cell) -> Vec<String> {
        let store = cell.labels.get(TARGET_LABEL);
        let peers = || self.cells.iter().filter(|it| it.labels.get(TARGET_LABEL) == store);
        let n = peers().any(|it| it.n != cell.n).then(|| format!("N={}", cell.n));
        let levels = peers().any(|it| (it.r, it.w) != (cell.r, cell.w));
        n.into_iter().chain(levels.then(|| format!("R={} W={}", cell.r, cell.w))).collect()
    }
}

/// Splits the label `detection` = `phi_accrual window 9, threshold 8` into three pairs, the
/// strategy first. A label without settings is one pair.
pub(crate) fn split_settings<'a>(name: &'a str, value: &'a str) -> Vec<(&'a str, &'a str)> {
    let split = || {
        let (strategy, settings) = value.split_once(' ')?;
        let settings = settings.split(", ").map(|setting| setting.rsplit_once(' '));
        std::iter::once(Some((name, strategy))).chain(settings).collect::<Option<Vec<_>>>()
    };
    split().unwrap_or_else(|| vec![(name, value)])
}

pub(crate) fn number(text: &str) -> Option<f64> {
    text.parse().ok().filter(|number: &f64| number.is_finite())
}
