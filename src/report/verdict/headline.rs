//! The sentences that state a result: the winner with its lead, and whether targets were met.

use super::Question;
use super::conditions::{Check, Status, check, worst};
use super::contrast::Contrast;
use super::decide::{Decision, Finding, Row};
use super::describe;
use super::goal::{Goal, Limit, Order};
use super::render::failure;
use super::result::Outcome;
use crate::collect::distinct;
use crate::metric::{Estimate, Metric};
use crate::number::{self, percent, span_of_percent};
use crate::record::{RunInfo, Trial};
use crate::text::Sheet;
use crate::tidy::choices::Grid;
use crate::words::{first_few, list, quoted};
use quorate_checks::statistics::{ALPHA, Comparison};
use std::slice::from_ref;

/// Leads that are further apart than this ratio are not averaged.
const ALIKE: f64 = 1.1;
/// Of more loads, the table has those with the smallest and the largest lead.
const MOST_LOADS: usize = 6;
/// A sentence names this many tied rivals, or this many targets that were met.
const MOST_NAMED: usize = 2;
pub(super) const AMONG: &str = " of the choices that meet the conditions";

/// A decision that has ranked its rows.
pub(super) struct Headline<'a> {
    pub goal: &'a Goal,
    pub decision: &'a Decision,
    pub table: &'a Grid<'a>,
}

impl Headline<'_> {
    /// What the choices are compared by.
    pub fn metric(&self) -> Metric {
        let has_capacity = self.decision.rows.iter().all(|it| !it.capacities.is_empty());
        if has_capacity { Metric::capacity() } else { self.goal.metric.clone() }
    }

    /// At each of the row's loads.
    fn estimates(&self, row: &Row) -> Vec<Option<Estimate>> {
        let metric = self.metric();
        match metric == Metric::capacity() {
            true => row.capacities.iter().map(|it| metric.combine(&[*it])).collect(),
            false => row.cells(self.table).iter().map(|it| metric.estimate(it)).collect(),
        }
    }

    fn load_name(&self, load: usize) -> String {
        let at = &self.table.loads[load];
        match self.goal.seeks_rate() {
            true => self.table.name_with(at, false),
            false => self.table.load_name(at),
        }
    }

    fn state(&self, found: &Option<Estimate>) -> String {
        found.map_or("unknown".into(), |it| self.metric().in_sentence(&it))
    }

    /// `2.3 ms`, `2 to 3 ms by load`; what is no plain number is given for each load.
    pub fn value(&self, row: &Row) -> String {
        let (metric, all) = (self.metric(), self.estimates(row));
        let is_plain = |it: &Estimate| it.bounds.is_none() && it.censored == 0;
        let ends = number::spread(&row.values).filter(|_| all.iter().flatten().all(is_plain));
        let seldom = metric.seldom(&row.values, &row.cells(self.table).concat());
        match (ends, &all[..]) {
            (Some(_), _) if seldom.is_some() => seldom.unwrap_or_default(),
            (_, [only]) => self.state(only),
            (Some((low, high)), _) if metric.number(low) == metric.number(high) => {
                metric.show(high)
            }
            (Some((low, high)), _) => {
                format!("{} to {} by load", metric.number(low), metric.show(high))
            }
            (None, _) => {
                let at = |(it, load): (_, &usize)| {
                    format!("{} ({})", self.state(it), self.load_name(*load))
                };
                first_few(&Vec::from_iter(all.iter().zip(&row.loads).map(at)))
            }
        }
    }

    /// The result of a choice without rivals, without its name.
    pub fn alone(&self) -> String {
        let (row, metric) = (&self.decision.rows[0], self.metric());
        let trend = describe::trend(self.table, &metric, &row.loads, !self.goal.seeks_rate());
        trend.unwrap_or(metric.titled(&self.value(row)))
    }

    /// `lowest read p50`, and whether that leaves out some choices.
    pub fn best(&self) -> (String, bool) {
        let best = self.metric().superlative(self.goal.order == Order::Highest);
        (best, self.decision.rows.iter().any(|it| it.misses() > 0))
    }

    /// `R=1 W=3 has the lowest read p50: 0.24 ms, 52 % below R=2 W=2 (95 % CI 48 to 56 %).`
    pub fn winner(&self) -> String {
        let rows = &self.decision.rows;
        let (name, own) = (quoted(&rows[0].name), self.value(&rows[0]));
        match rows.get(1) {
            None => return format!("{}: {}.", rows[0].name, self.alone()),
            Some(it) if it.misses() > 0 => {
                return format!("{name} is {}: {}.", self.margin(), self.metric().titled(&own));
            }
            Some(_) => {}
        }
        let (best, has_misses) = self.best();
        let among = if has_misses { AMONG } else { "" };
        let tied = match Vec::from_iter(rows.iter().filter(|it| it.is_tied)) {
            all if all.is_empty() => {
                return format!("{name} has the {best}{among}: {own}, {}.", self.margin());
            }
            all if all.len() > MOST_NAMED => format!("with {} other choices", all.len()),
            all => format!("against {}", list(all.into_iter().map(|it| self.against(it)))),
        };
        let none = if has_misses { "No such choice" } else { "No choice" };
        format!(
            "{name} ties for the {best}{among}: {own}, {tied}. {none} beats it by more than {} %.",
            self.tolerance()
        )
    }

    fn tolerance(&self) -> String {
        number::significant(100.0 * self.decision.rules.tolerance)
    }

    fn against(&self, row: &Row) -> String {
        format!("{} for {}", self.value(row), quoted(&row.name))
    }

    /// How a winner stands to its closest rival, in words that follow its value.
    pub fn margin(&self) -> String {
        let rival = &self.decision.rows[1];
        let (other, ratio) = (quoted(&rival.name), rival.ratio.filter(|_| rival.has_interval));
        if rival.misses() > 0 {
            return "the only choice that meets the conditions".into();
        } else if self.decision.rows.iter().any(|it| it.is_tied) {
            // The test is one-sided: it does not show that the others are as close to the leader.
            return format!("tie: none is over {} % better", self.tolerance());
        } else if self.leads().is_some() {
            return format!("with a lead over {other} that varies");
        }
        let Some(it) = ratio else { return format!("against {}", self.against(rival)) };
        let side = if self.goal.order == Order::Highest { "above" } else { "below" };
        let mean = if rival.loads.len() > 1 { " on average" } else { "" };
        let by = (1.0 / it.ratio - 1.0).abs();
        let interval = self.interval((it.low, it.high), |a, b| {
            span_of_percent(a.abs().min(b.abs()), a.abs().max(b.abs()))
        });
        format!("{} {side} {other}{mean}{interval}", percent(by))
    }

    /// The lead of a sole winner over its closest rival at each load. None if one mean stands for
    /// all.
    pub fn leads(&self) -> Option<Sheet> {
        let [leader, rival, ..] = &self.decision.rows[..] else { return None };
        let has_ties = self.decision.rows.iter().any(|it| it.is_tied);
        if self.decision.finding != Finding::Winner || rival.misses() > 0 || has_ties {
            return None;
        }
        let [own, other] = [leader, rival].map(|it| self.estimates(it));
        let ratio = |at: &usize| Some(other.get(*at)?.as_ref()?.known()? / own[*at]?.known()?);
        let mut shown = Vec::from_iter((0..own.len()).filter(|it| ratio(it) > Some(0.0)));
        let mut sorted = shown.clone();
        sorted.sort_by(|a, b| ratio(a).partial_cmp(&ratio(b)).unwrap_or(std::cmp::Ordering::Equal));
        let (&least, &most) = sorted.first().zip(sorted.last())?;
        if ratio(&most)? <= ALIKE * ratio(&least)? {
            return None;
        }
        let rest = if shown.len() > MOST_LOADS { shown.len() - 2 } else { 0 };
        shown.retain(|it| rest == 0 || [least, most].contains(it));
        let cells = [leader, rival].map(|it| it.cells(self.table));
        let at = |at: &usize| {
            let sides = cells.each_ref().map(|it| from_ref(&it[*at]));
            let found = Contrast::of(self.goal, self.table, sides, 0.0).estimate;
            let found = found.filter(|_| leader.capacities.is_empty());
            let difference = found.map(|it| self.difference(&it)).unwrap_or_default();
            let [own, other] = [&own[*at], &other[*at]].map(|it| self.state(it));
            [self.load_name(leader.loads[*at]), own, other, difference]
        };
        let between = [&format!("{rest} other loads"), "", "", "between these"].map(String::from);
        let rows = Vec::from_iter(shown.iter().map(at).chain((rest > 0).then_some(between)));
        Some(Sheet::of(["load", &leader.name, &rival.name, "difference"], &rows))
    }

    /// Of the leader's value relative to the rival's.
    fn difference(&self, found: &Comparison) -> String {
        let (low, high) = found.interval(ALPHA * self.decision.rules.share);
        let [least, by, most] = [high, found.ratio(), low].map(|it| 1.0 / it - 1.0);
        let size = match most < 0.0 || least > 0.0 {
            true => number::lower_or_higher(by),
            false => "not significant".into(),
        };
        size + &self.interval((low, high), number::span_of_differences)
    }

    /// The confidence interval of a rival's ratio to the leader, as the leader's difference from
    /// the rival. It follows its estimate.
    pub fn interval(
        &self,
        (low, high): (f64, f64),
        span: fn(f64, f64) -> Option<String>,
    ) -> String {
        if low <= 0.0 || high >= f64::MAX {
            return format!(" ({} for a confidence interval)", self.metric().too_few());
        }
        let span = span(1.0 / high - 1.0, 1.0 / low - 1.0);
        span.map(|it| format!(" (95 % CI {it})")).unwrap_or_default()
    }
}

/// Whether the choices met the targets. None without targets, or if the result says so already.
pub(super) fn targets(outcome: Outcome, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let limits = info.target_limits();
    let are_conditions = limits.iter().all(|it| info.stated_limits().contains(it));
    let is_said = match outcome {
        Outcome::Passed | Outcome::NotAsExpected => true,
        Outcome::NoneMeets => are_conditions,
        // Rates above the capacity miss them on purpose.
        _ => info.interrupted || info.seeks_capacity() && Grid::whole(trials).is_open(),
    };
    if is_said {
        return None;
    }
    let table = Grid::whole(trials);
    let mut checks = Vec::<(&String, &Limit, Check)>::new();
    for choice in &table.choices {
        for (cell, load) in choice.at.iter().zip(&table.loads) {
            let applies = |it: &&Limit| cell.iter().any(|trial| it.metric.applies_to(trial));
            checks.extend(limits.iter().filter(applies).map(|it| {
                (&choice.name, it, Check { load: table.load_name(load), ..check(it, cell) })
            }));
        }
    }
    let all = if table.choices.len() > 1 { "Every choice" } else { "It" };
    let found = worst(checks.iter().map(|it| it.2.clone()))?;
    if found.status == Status::Met && limits.len() > MOST_NAMED {
        return Some(format!("{all} met all {} targets.", limits.len()));
    } else if found.status == Status::Met {
        let highest = |limit: &Limit| {
            let seen = checks.iter().filter(|it| it.1 == limit).filter_map(|it| it.2.seen);
            let (metric, most) = (&limit.metric, seen.map(|it| it.value).reduce(f64::max)?);
            Some(format!(
                "{} up to {} (target {} ms)",
                metric.title(),
                metric.show(most),
                limit.value
            ))
        };
        return Some(format!(
            "{all} met the targets: {}.",
            list(limits.iter().filter_map(highest))
        ));
    }
    let is_alike = |it: &Check| it.status != Status::Met && it.is_missed() == found.is_missed();
    let names = distinct(checks.iter().filter(|it| is_alike(&it.2)).map(|it| it.0));
    let who = match names.len() {
        count if count == table.choices.len() => all.to_string(),
        count @ 4.. => format!("{count} of {} choices", table.choices.len()),
        _ => list(&names),
    };
    let what = if found.is_missed() { "missed a target" } else { "may have missed a target" };
    let rest_met = checks.iter().all(|it| names.contains(&it.0) || it.2.status == Status::Met);
    let rest =
        if rest_met && names.len() < table.choices.len() { " The others met all." } else { "" };
    Some(format!("{who} {what}: {}.{rest}", failure(&found).sentence()))
}
