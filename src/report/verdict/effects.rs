//! Which decision explains how much of a figure, in an experiment that varies several at once.
//!
//! An analysis of variance of the logarithms (Fisher, "The Design of Experiments", 1935): the
//! spread of all trials is divided into what each decision makes, what two of them make only
//! together, and chance. It takes a full matrix, and as many trials of each cell: otherwise a large
//! effect leaks into the others. If some value is 0, the plain values are taken.

use crate::collect::distinct;
use crate::metric::Metric;
use crate::record::{Trial, deciding};
use crate::tidy::choices::{Choice, Grid, decisions};
use quorate_checks::statistics::f_tail;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// At most about so many of the runs in which nothing matters name some effect.
const FALSE_EFFECTS: f64 = 0.01;

/// What one decision, or two together, explain.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Effect {
    /// `engine`, or `engine with conflict`.
    pub decision: String,
    /// Of the whole spread, 0 to 1.
    pub share: f64,
}

/// A smaller sum of squares is what rounding leaves of equal values.
const ROUNDING: f64 = 1e-12;

/// One trial: the logarithm of its figure without what its load makes, and its decisions.
struct Point {
    value: f64,
    levels: BTreeMap<String, String>,
}

/// The effects that are more than chance, the largest first. Empty unless several decisions vary.
pub(super) fn effects(table: &Grid<'_>, metric: &Metric) -> Vec<Effect> {
    let points = points(table, metric);
    let names = distinct(points.iter().flat_map(|point| point.levels.keys().cloned()));
    let varies = |name: &String| levels(&points, &[name]).len() > 1;
    let names: Vec<String> = names.into_iter().filter(varies).collect();
    let total: f64 = points.iter().map(|point| point.value.powi(2)).sum();
    // Decisions that change together cannot be told apart.
    let count = |names: &[&String]| levels(&points, names).len();
    let all: Vec<&String> = names.iter().collect();
    let is_matrix = count(&all) as f64 == all.iter().map(|it| count(&[it]) as f64).product::<f64>();
    if names.len() < 2 || total < ROUNDING || !is_matrix {
        return Vec::new();
    }
    let cells = levels(&points, &all);
    let freedom = points.len().saturating_sub(cells.len());
    if freedom < cells.len() {
        // Chance is unknown without repeats.
        return Vec::new();
    }
    let chance = (total - squares(&cells)) / freedom as f64;
    let mut effects = Vec::new();
    let terms = (names.len() * (names.len() + 1) / 2) as f64;
    let mut add = |decision: String, squares: f64, own: usize| {
        let ratio = squares / own as f64 / chance.max(total * ROUNDING);
        if own > 0 && squares > total / 1e3 && f_tail(ratio, [own, freedom]) * terms < FALSE_EFFECTS
        {
            effects.push(Effect { decision, share: squares / total });
        }
    };
    let alone = |name: &String| {
        let levels = levels(&points, &[name]);
        (squares(&levels), levels.len() - 1)
    };
    for (place, name) in names.iter().enumerate() {
        let (mine, my_freedom) = alone(name);
        add(name.clone(), mine, my_freedom);
        for other in &names[place + 1..] {
            let (others, other_freedom) = alone(other);
            let both = levels(&points, &[name, other]);
            let freedom = (both.len() - 1).saturating_sub(my_freedom + other_freedom);
            add(format!("{name} with {other}"), squares(&both) - mine - others, freedom);
        }
    }
    effects.sort_by(|a, b| b.share.total_cmp(&a.share));
    effects
}

fn points(table: &Grid<'_>, metric: &Metric) -> Vec<Point> {
    let mut trials = table.choices.iter().flat_map(|choice| &choice.at).flatten();
    let has_zero = metric.is_of_events() || trials.any(|it| metric.of(it) == Some(0.0));
    let mut points = Vec::new();
    for load in 0..table.loads.len() {
        let point = |trial: &Trial| {
            let value =
                table.value(metric, trial).filter(|it| *it > 0.0 || !metric.is_of_events())?;
            Some((if has_zero { value } else { value.ln() }, decisions(&trial.cell)))
        };
        let of = |it: &Choice<'_>| deciding(&it.at[load]).into_iter().filter_map(point).collect();
        let cells: Vec<Vec<_>> = table.choices.iter().map(of).collect();
        let least = cells.iter().map(Vec::len).min().unwrap_or(0);
        // A decision that leaves no figure at all may be the one that matters.
        if least == 0 && cells.iter().any(|it| !it.is_empty()) {
            return Vec::new();
        }
        let found: Vec<_> = cells.into_iter().flat_map(|it| it.into_iter().take(least)).collect();
        let mean = found.iter().map(|it| it.0).sum::<f64>() / found.len().max(1) as f64;
        let point = |(value, levels)| Point { value: value - mean, levels };
        points.extend(found.into_iter().map(point));
    }
    points
}

/// The values of the trials by their levels of some decisions.
fn levels(points: &[Point], names: &[&String]) -> BTreeMap<Vec<String>, Vec<f64>> {
    let mut levels: BTreeMap<Vec<String>, Vec<f64>> = BTreeMap::new();
    for point in points {
        let level = names.iter().map(|name| point.levels.get(*name).cloned().unwrap_or_default());
        levels.entry(level.collect()).or_default().push(point.value);
    }
    levels
}

/// What the means of the levels explain of the sum of squares.
fn squares(levels: &BTreeMap<Vec<String>, Vec<f64>>) -> f64 {
    levels.values().map(|values| values.iter().sum::<f64>().powi(2) / values.len() as f64).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{self, Matrix};

    #[test]
    fn the_decision_that_matters_explains_the_most() {
        let matrix = Matrix {
            levels: &[(1, 1), (2, 2)],
            workloads: &["ycsb_a"],
            rates: &[500.0],
            repeats: 8,
            seconds: 1,
        };
        let mut trials = sample::trials(&matrix);
        for (place, trial) in trials.iter_mut().enumerate() {
            let engine = if place % 4 < 2 { "lsm" } else { "btree" };
            trial.cell.labels = [("engine".to_string(), engine.to_string())].into();
            let factor = if engine == "lsm" { 1.0 } else { 3.0 };
            let quorum = if trial.cell.r == 1 { 1.0 } else { 1.2 };
            let wobble = 1.0 + 0.01 * (place % 3) as f64;
            trial.processes.truncate(1);
            trial.processes[0].cpu_user_s = factor * quorum * wobble;
            trial.processes[0].cpu_system_s = 0.0;
        }
        let found = effects(&Grid::of(&trials, false), &Metric::cpu());
        let names: Vec<&str> = found.iter().map(|effect| effect.decision.as_str()).collect();
        assert_eq!(names, ["engine", "R, W"], "{found:?}");
        let once = distinct(trials.iter().map(|it| decisions(&it.cell))).into_iter();
        let once = once.filter_map(|cell| trials.iter().find(|it| decisions(&it.cell) == cell));
        let once: Vec<_> = once.cloned().collect();
        assert_eq!((once.len(), effects(&Grid::of(&once, false), &Metric::cpu())), (4, Vec::new()));
        assert!(found[0].share > 0.9 && found[1].share < 0.1, "{found:?}");
        trials
            .retain(|it| it.cell.r == 1 || it.cell.labels["engine"] == "lsm" || it.cell.repeat < 5);
        let uneven = effects(&Grid::of(&trials, false), &Metric::cpu());
        assert!((uneven[1].share - found[1].share).abs() < 0.005, "{uneven:?}");
    }

    #[test]
    fn chance_is_that_of_the_tables_of_f() {
        for (ratio, freedom) in [(8.53, [1, 16]), (21.2, [1, 4]), (4.43, [4, 20])] {
            assert!(
                (0.0099..0.0101).contains(&f_tail(ratio, freedom)),
                "{}",
                f_tail(ratio, freedom)
            );
        }
    }
}
