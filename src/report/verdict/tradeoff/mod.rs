//! `answer: {tradeoff: [x, y]}`: each strategy's Pareto curve over its settings, and where one
//! curve is better than another.
//!
//! This file groups trials into scenarios, curves and points. `compare` finds the differences, and
//! `words` states them.

mod compare;
#[cfg(test)]
pub(crate) mod tests;
mod words;

use super::{Answer, Outcome, Sample, bias, check};
use crate::collect::distinct;
use crate::metric::Metric;
use crate::record::{Aliases, BACKEND_LABEL, Cell, Run, SIMULATION, Trial};
use crate::text::Sheet;
use crate::tidy::choices::{Grid, same_load};
use crate::tidy::variant::{Variant, Variants};
use crate::verdict::Question;
use quorate_checks::statistics::ALPHA;

pub(crate) struct Tradeoff {
    /// x and y.
    pub metrics: [Metric; 2],
    pub scenarios: Vec<Scenario>,
    /// The cells that have no point, each with the reason.
    pub omitted: Vec<String>,
    aliases: Aliases,
}

/// One load, on whatever backend.
pub(crate) struct Scenario {
    /// Empty if there is only one.
    pub name: String,
    pub curves: Vec<Curve>,
    /// The significance level of its comparisons.
    level: f64,
}

pub(crate) struct Curve {
    pub strategy: String,
    pub points: Vec<Point>,
    /// Points from real processes beside a simulated curve. They are drawn, but not compared.
    pub real: Vec<Point>,
}

/// One setting of a strategy.
pub(crate) struct Point {
    pub cell: Cell,
    pub variant: Variant,
    /// x and y.
    pub at: [Estimate; 2],
}

/// One metric of one point.
pub(crate) struct Estimate {
    /// The number in the main table.
    pub value: f64,
    /// Each trial's lower and upper bound. They differ if the trial is censored, and `high` is
    /// empty if some trial has no upper bound.
    low: Vec<f64>,
    high: Vec<f64>,
    higher_is_better: bool,
}

impl Tradeoff {
    /// The trade-off that the run asks for, if any.
    pub fn asked(Run { info, trials, design }: &Run) -> Option<Self> {
        let metrics = info.goal()?.tradeoff()?;
        let limits = info.stated_limits();
        let missed = |cell: &[&Trial]| {
            let limit = limits.iter().find(|limit| check(limit, cell).is_missed())?;
            Some(format!("misses {limit}"))
        };
        let mut found = Self::of(trials, metrics, missed);
        found.scenarios.iter_mut().for_each(|it| it.level *= design.share_of_level());
        Some(found)
    }

    /// `missed` names a condition that the trials of a cell violate.
    pub fn of(
        trials: &[Trial],
        metrics: [Metric; 2],
        missed: impl Fn(&[&Trial]) -> Option<String>,
    ) -> Self {
        let (table, variants) = (Grid::whole(trials), Variants::of(trials));
        let cells: Vec<&Cell> = trials.iter().map(|trial| &trial.cell).collect();
        // Throughput is traded by offering more, so the offered load is then a setting.
        let follows_load =
            metrics.contains(&Metric::rate()) && cells.iter().any(|it| it.mode != cells[0].mode);
        let variants = variants.with_load(follows_load);
        let (mut scenarios, mut omitted) = (Vec::<Scenario>::new(), Vec::new());
        for (load, choice) in
            (0..table.loads.len()).flat_map(|load| table.choices.iter().map(move |it| (load, it)))
        {
            let Some(cell) = choice.at[load].first().map(|it| &it.cell) else { continue };
            let name = table.scenario_name(&table.loads[load], !follows_load);
            let estimates =
                metrics.each_ref().map(|it| Estimate::of(it, &choice.at[load], &table, load));
            let at = match (estimates, missed(&choice.at[load])) {
                ([Ok(x), Ok(y)], None) => [x, y],
                ([Err(reason), _] | [_, Err(reason)], _) | (_, Some(reason)) => {
                    let place = format!("{}, {}", choice.name, table.load_name(&table.loads[load]));
                    omitted.push(format!("{} ({reason})", place.trim_end_matches(", ")));
                    continue;
                }
            };
            let point = Point { cell: cell.clone(), variant: variants.get(cell), at };
            let index = scenarios.iter().position(|it| it.name == name).unwrap_or_else(|| {
                scenarios.push(Scenario { name, curves: Vec::new(), level: ALPHA });
                scenarios.len() - 1
            });
            scenarios[index].add(point, is_overlay(cell, &cells));
        }
        for scenario in &mut scenarios {
            scenario.curves.sort_by(|a, b| a.strategy.cmp(&b.strategy));
        }
        Self { metrics, scenarios, omitted, aliases: Aliases::of(trials) }
    }

    pub fn curves(&self) -> impl Iterator<Item = &Curve> {
        self.scenarios.iter().flat_map(|scenario| &scenario.curves)
    }

    pub fn strategies(&self) -> Vec<&str> {
        distinct(self.curves().map(|curve| curve.strategy.as_str()))
    }

    /// Any trade-off that was measured is a result, even one without a leader.
    pub fn outcome(&self) -> Outcome {
        if self.scenarios.is_empty() { Outcome::NoData } else { Outcome::Passed }
    }

    /// Replaces the ranking in `answer`. Returns the leads that its sentence has no room for.
    pub fn conclude(&self, answer: &mut Answer) -> Sheet {
        let has_curve = !self.scenarios.is_empty();
        answer.sentence = match has_curve {
            true => self.result(),
            false => "No setting has a usable value of both metrics.".to_string(),
        };
        let mut points = self.curves().flat_map(|curve| &curve.points);
        let lacks_repeats = has_curve && points.all(|point| point.at[1].low.len() < 3);
        answer.next = lacks_repeats.then(|| "Set `repeats` to 3 or more.".to_string());
        answer.effects.clear();
        for choice in &mut answer.choices {
            (choice.ratio, choice.trails) = (None, None);
        }
        self.table()
    }
}

/// Whether the cell ran on real processes in a scenario that was also simulated.
fn is_overlay(cell: &Cell, all: &[&Cell]) -> bool {
    let mut simulated = cell.clone();
    simulated.labels.insert(BACKEND_LABEL.into(), SIMULATION.into());
    cell.backend() != Some(SIMULATION) && all.iter().any(|other| same_load(other, &simulated))
}

impl Scenario {
    fn add(&mut self, point: Point, is_overlay: bool) {
        let strategy = point.variant.strategy.clone();
        let index =
            self.curves.iter().position(|it| it.strategy == strategy).unwrap_or_else(|| {
                self.curves.push(Curve { strategy, points: Vec::new(), real: Vec::new() });
                self.curves.len() - 1
            });
        let curve = &mut self.curves[index];
        if is_overlay { curve.real.push(point) } else { curve.points.push(point) }
    }
}

impl Curve {
    /// The points that no other setting of the strategy dominates, from the best x to the worst.
    pub fn front(&self) -> Vec<&Point> {
        let mut points: Vec<&Point> = self.points.iter().collect();
        let by =
            |a: &Point, b: &Point, axis: usize| a.at[axis].cost().total_cmp(&b.at[axis].cost());
        points.sort_by(|a, b| by(a, b, 0).then(by(a, b, 1)));
        points.dedup_by(|next, kept| by(next, kept, 1).is_ge());
        points
    }
}

impl Estimate {
    /// The error says why the trials have no value.
    fn of(
        metric: &Metric,
        trials: &[&Trial],
        table: &Grid<'_>,
        load: usize,
    ) -> Result<Self, String> {
        let trials = metric.counted(trials);
        if let Some(cause) = trials.iter().find_map(|it| metric.censoring(it)) {
            return Err(cause);
        }
        // No setting gets ahead by failing requests that the others serve.
        let mut rivals = table.choices.iter().map(|it| &it.at[load]).filter(|it| !it.is_empty());
        let sample = Sample::of(metric, &trials, 1.0);
        if let Some(reason) =
            sample.untested.or_else(|| rivals.find_map(|it| bias(metric, &trials, it)))
        {
            return Err(reason.to_string());
        }
        let found = metric.estimate(&trials).ok_or_else(|| format!("no {}", metric.title()))?;
        Ok(Self {
            value: found.value,
            low: sample.each(|it| it.low),
            high: sample.bounded(|it| it.high).unwrap_or_default(),
            higher_is_better: metric.higher_is_better(),
        })
    }

    /// The value, with the sign that makes lower better.
    fn cost(&self) -> f64 {
        if self.higher_is_better { -self.value } else { self.value }
    }
}
