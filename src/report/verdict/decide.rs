//! Rules 4 and 5: from the conditions and contrasts of all choices to one typed decision.

use super::capacity::{Capacity, is_kept, offered};
use super::conditions::{Check, ENOUGH, Status, check, exercised, worst};
use super::contrast::{Contrast, is_uneven};
use super::goal::{Goal, Limit, Order};
use super::observe::{Bounds, Sample, unexercised};
use super::reason::Reason;
use super::result::{Outcome, Ratio};
use super::{Question, flaws, implied};
use crate::collect::distinct;
use crate::metric::Metric;
use crate::number::mean;
use crate::record::{Design, RunInfo, Trial, Value, deciding};
use crate::tidy::cells::{Group, groups};
use crate::tidy::choices::{Choice, Grid, Load};
use quorate_checks::statistics::{ALPHA, holm};

/// The result of ranking the choices. The leader is the first row.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Finding {
    Winner,
    /// The leader may or may not meet the conditions.
    Unproven,
    /// The leader meets the conditions, but does not beat the rival in this row.
    Unbeaten(usize, Reason),
    /// The metric cannot rank the choices at all.
    Unranked(Reason),
    /// The experiment has no objective, target or expectation. The rows keep their order.
    Described,
    NoneMeets,
    AllFailed,
    NoCommonLoad,
    NoMetric,
}

/// How strictly choices are compared.
#[derive(Clone, Copy)]
pub(super) struct Rules {
    /// Of the significance level.
    pub share: f64,
    /// The relative difference that counts as a tie.
    pub tolerance: f64,
    /// Closer rates count as equal.
    precision: f64,
}

impl Rules {
    pub fn of(design: &Design) -> Rules {
        let Design { tolerance, search, .. } = *design;
        Rules { share: design.share_of_level(), tolerance, precision: search.precision }
    }
}

/// Holm's correction at a share of the usual level.
pub(crate) fn holm_at(ps: &[f64], share: f64) -> Vec<(bool, f64)> {
    // A p-value of 1 stands for a comparison that was not made.
    let scaled = ps.iter().map(|p| if *p < 1.0 { (p / share).min(0.999) } else { 1.0 });
    let judged = holm(&Vec::from_iter(scaled)).into_iter();
    judged.map(|(is_real, level)| (is_real, level * share)).collect()
}

/// One choice.
#[derive(Clone, Default)]
pub(super) struct Row {
    pub name: String,
    /// The loads of the table that count for it. Of several rates, that is the highest sustained.
    pub loads: Vec<usize>,
    /// The conditions that are not met, each at its worst load.
    pub checks: Vec<Check>,
    /// The ranked metric at each load.
    pub values: Vec<f64>,
    pub missed: usize,
    pub trials: usize,
    /// Against the leader.
    pub ratio: Option<Ratio>,
    /// The interval of `ratio` is a confidence interval, not a range.
    pub has_interval: bool,
    /// A rate that it may have missed only because of the machine.
    pub late_at: Option<f64>,
    /// At each load, if the highest offered rate is sought.
    pub capacities: Vec<Value>,
    /// It is within the tolerance of the leader.
    pub is_tied: bool,
}

pub(super) struct Decision {
    pub outcome: Outcome,
    pub finding: Finding,
    pub goal: Option<Goal>,
    pub rows: Vec<Row>,
    /// What `expect` asks and the named choice does not show.
    pub unmet: Vec<(String, Check)>,
    /// The ratio between two identical clusters.
    pub floor: Option<f64>,
    /// The outcome differs with and without disturbed trials.
    pub is_sensitive: bool,
    pub rules: Rules,
}

impl Decision {
    /// The conditions that count against a choice.
    pub fn failures<'a>(&'a self, row: &'a Row) -> impl Iterator<Item = &'a Check> {
        let unmet = self.unmet.iter().filter(|it| it.0 == row.name).map(|it| &it.1);
        let counts = |it: &&Check| it.is_missed() || self.outcome == Outcome::NoData;
        row.checks.iter().filter(counts).chain(unmet)
    }
}

impl Row {
    fn unranked(choice: &Choice<'_>, metric: &Metric) -> Row {
        Row {
            name: choice.name.clone(),
            loads: tried(choice),
            values: choice.at.iter().filter_map(|it| metric.estimate(it)?.known()).collect(),
            trials: choice.at.iter().map(|it| deciding(it).len()).sum(),
            ..Row::default()
        }
    }

    fn is_out(&self) -> bool {
        self.checks.iter().any(|it| it.status == Status::Violated)
    }

    pub fn misses(&self) -> usize {
        self.checks.iter().filter(|it| it.is_missed()).count()
    }

    pub fn cells<'a>(&self, table: &Grid<'a>) -> Vec<Vec<&'a Trial>> {
        let choice = table.choices.iter().chain(&table.twin).find(|it| it.name == self.name);
        choice.iter().flat_map(|it| self.loads.iter().map(|load| it.at[*load].clone())).collect()
    }
}

pub(super) fn decide(info: &RunInfo, trials: &[Trial], rules: Rules) -> Decision {
    let mut decision = decide_once(info, trials, rules);
    if let Some(all) = with_disturbed(trials) {
        decision = reconcile(decision, decide_once(info, &all, rules), &groups(trials));
        decision.outcome = outcome(&decision, info, trials);
    }
    if info.expect.is_some() && info.answer.is_none() {
        // The default limits only keep a ranking fair, and a test ranks nothing.
        decision.rows.iter_mut().for_each(|row| row.checks.retain(|it| !it.is_implied));
    }
    decision
}

/// Whether a trial was disturbed, but not by other programs. A store's fsyncs can cause steal time.
pub(crate) fn may_be_own(trial: &Trial) -> bool {
    trial.is_disturbed() && trial.machine.is_some_and(|it| it.crowd() <= 1.0)
}

/// The trials with the disturbed ones counted, except those that other programs disturbed in a
/// cell with enough quiet ones. None if that changes nothing.
pub(crate) fn with_disturbed(trials: &[Trial]) -> Option<Vec<Trial>> {
    let groups = groups(trials);
    let counts = |group: &Group<'_>, it: &Trial| {
        it.is_disturbed()
            && !group.is_disturbed()
            && (may_be_own(it) || group.trials.len() < ENOUGH)
    };
    let all = groups.iter().flat_map(|group| group.all.iter().map(|it| (*it, counts(group, it))));
    let copy = |(it, counts): (&Trial, bool)| {
        let mut copy = it.clone();
        copy.disturbed.retain(|_| !counts);
        copy
    };
    all.clone().any(|it| it.1).then(|| all.map(copy).collect())
}

/// Rule 5. Disturbed trials can confirm the leader of too few quiet ones, or contradict a winner.
fn reconcile(mut quiet: Decision, all: Decision, groups: &[Group<'_>]) -> Decision {
    let leader =
        |it: &Decision| it.rows.first().filter(|it| it.misses() == 0).map(|it| it.name.clone());
    let agree = leader(&quiet) == leader(&all);
    let are_few = groups.iter().any(|it| it.disturbed > 0 && it.trials.len() < ENOUGH);
    let are_outnumbered = groups.iter().any(Group::has_too_few_calm);
    // The quiet trials must bear out the size of each difference, and not only its direction.
    let bears_out = |row: &Row| {
        let each = row.values.iter().zip(&quiet.rows[0].values).map(|(a, b)| (a / b).ln());
        let seen = mean(&Vec::from_iter(each)).exp();
        let ratio = all.rows.iter().find(|it| it.name == row.name).and_then(|it| it.ratio);
        ratio.is_none_or(|it| if it.ratio > 1.0 { seen >= it.low } else { seen <= it.high })
    };
    let is_confirmed = agree && are_few && quiet.rows.iter().all(bears_out);
    quiet.is_sensitive = quiet.outcome != all.outcome;
    if are_outnumbered && quiet.unmet.is_empty() {
        quiet.unmet = all.unmet;
    }
    match (quiet.finding, all.finding == Finding::Winner) {
        (Finding::Winner, wins) if !agree || are_outnumbered && !wins => {
            quiet.finding = Finding::Unranked(Reason::Disturbed);
        }
        (Finding::Unbeaten(_, Reason::FewRepeats | Reason::Noise), true) if is_confirmed => {
            quiet.finding = Finding::Winner;
            for row in &mut quiet.rows {
                let confirmed = all.rows.iter().find(|it| it.name == row.name);
                (row.ratio, row.has_interval) =
                    confirmed.map_or((None, false), |it| (it.ratio, it.has_interval));
                row.is_tied = confirmed.is_some_and(|it| it.is_tied);
            }
        }
        _ => {}
    }
    quiet
}

fn decide_once(info: &RunInfo, trials: &[Trial], rules: Rules) -> Decision {
    let goal = goal(info, trials);
    let mut table = Grid::of(trials, goal.as_ref().is_some_and(Goal::seeks_rate));
    let (mut rows, mut floor) = (Vec::new(), None);
    let finding = match &goal {
        Some(goal) if info.only_describes() => {
            rows = table.choices.iter().map(|it| Row::unranked(it, &goal.metric)).collect();
            Finding::Described
        }
        Some(goal) if !table.loads.is_empty() => {
            let ranking = Ranking::new(info, goal, &mut table, rules);
            (rows, floor) = (ranking.rows(), ranking.floor());
            ranking.finding(&mut rows, floor)
        }
        Some(_) => Finding::NoCommonLoad,
        None if trials.is_empty() => Finding::NoMetric,
        None if trials.iter().all(|it| Metric::failed().of(it) == Some(1.0)) => Finding::AllFailed,
        None => Finding::NoMetric,
    };
    let unmet = unmet(info, trials);
    let found = Decision {
        outcome: Outcome::NoData,
        finding,
        goal,
        rows,
        unmet,
        floor,
        is_sensitive: false,
        rules,
    };
    Decision { outcome: outcome(&found, info, trials), ..found }
}

fn outcome(decision: &Decision, info: &RunInfo, trials: &[Trial]) -> Outcome {
    let is_test = info.expect.is_some() && info.answer.is_none();
    let is_corrupt = !flaws(trials).is_empty();
    let has_skipped = !info.skipped.is_empty();
    if !decision.unmet.is_empty() || is_test && is_corrupt || has_skipped && info.expect.is_some() {
        return Outcome::NotAsExpected;
    }
    let lacks_data =
        |it: &Check| matches!(it.reason(), Some(Reason::NotMeasured | Reason::HiddenLoss(_)));
    match decision.finding {
        // The store that was skipped may have been the answer.
        _ if has_skipped && info.answer.is_some() => Outcome::Undecided,
        _ if info.has_broken_strategy() => Outcome::Undecided,
        Finding::NoneMeets | Finding::AllFailed => Outcome::NoneMeets,
        _ if is_test && !info.interrupted => Outcome::Passed,
        Finding::Described | Finding::NoMetric | Finding::NoCommonLoad => Outcome::NoData,
        Finding::Unproven if decision.rows[0].checks.iter().all(lacks_data) => Outcome::NoData,
        Finding::Winner if !info.interrupted && !has_skipped => Outcome::Best,
        _ => Outcome::Undecided,
    }
}

/// What the experiment asks for. The default is the least CPU or, where that is not measured, the
/// lowest median latency. None if no trial has the metric, or if the run compares backends.
fn goal(info: &RunInfo, trials: &[Trial]) -> Option<Goal> {
    if info.answer.is_none() && info.has_both_backends() {
        return None;
    }
    let mut goal = info.goal_or_default()?;
    let is_measured = |of: &Metric| trials.iter().any(|it| of.is_recorded(it));
    if !is_measured(&goal.metric) && info.answer.is_none() {
        let kind = trials.iter().flat_map(|trial| &trial.operations).next()?.kind.clone();
        (goal.metric, goal.order) = (Metric::latency(&kind, 50.0), Order::Lowest);
    }
    is_measured(&goal.metric).then_some(goal)
}

fn tried(choice: &Choice<'_>) -> Vec<usize> {
    (0..choice.at.len()).filter(|load| !choice.at[*load].is_empty()).collect()
}

/// A limit at the worst of `loads`. A counterexample to a guarantee counts at any load.
fn check_choice(
    limit: &Limit,
    table: &Grid<'_>,
    choice: &Choice<'_>,
    loads: &[usize],
) -> Option<Check> {
    if table
        .choices
        .iter()
        .flat_map(|it| it.at.iter().flatten())
        .all(|it| limit.metric.is_unlisted(it))
    {
        return Some(Check::new(limit, Status::Unknown(Reason::NotMeasured)));
    }
    let each = tried(choice).into_iter().filter_map(|load| {
        let own = &choice.at[load];
        let trials = if limit.is_promise() { table.with_twins(own, load) } else { own.clone() };
        let found = Check { load: table.load_name(&table.loads[load]), ..check(limit, &trials) };
        (loads.contains(&load) || limit.is_guarantee() && found.is_missed()).then_some(found)
    });
    let all = Vec::from_iter(loads.iter().flat_map(|load| choice.at[*load].clone()));
    worst([exercised(limit, &all)].into_iter().chain(each))
}

/// `expect` passes only what is met: an unknown condition fails a test.
fn unmet(info: &RunInfo, trials: &[Trial]) -> Vec<(String, Check)> {
    let (table, limits, mut unmet) = (Grid::whole(trials), info.expected_limits(), Vec::new());
    for choice in &table.choices {
        // A search overloads the store on purpose.
        let mut loads = tried(choice);
        if info.searched && loads.iter().any(|it| info.sustains(&choice.at[*it])) {
            loads.retain(|it| info.sustains(&choice.at[*it]));
        }
        let checks = limits.iter().filter_map(|it| check_choice(it, &table, choice, &loads));
        unmet.extend(
            checks.filter(|it| it.status != Status::Met).map(|it| (choice.name.clone(), it)),
        );
    }
    unmet
}

struct Ranking<'a> {
    info: &'a RunInfo,
    goal: &'a Goal,
    table: &'a Grid<'a>,
    stated: Vec<Limit>,
    /// At each load.
    implied: Vec<Vec<Limit>>,
    rules: Rules,
}

impl<'a> Ranking<'a> {
    fn new<'t: 'a>(
        info: &'a RunInfo,
        goal: &'a Goal,
        table: &'a mut Grid<'t>,
        rules: Rules,
    ) -> Self {
        let stated = info.stated_limits();
        // Only choices that meet the stated conditions set the standard for the implied ones.
        let meets = |it: &Choice<'_>| {
            let each = it.at.iter().flat_map(|cell| stated.iter().map(|it| check(it, cell)));
            !each.chain(implied::overall(goal, &it.at, false)).any(|it| it.is_missed())
        };
        let meets = Vec::from_iter(table.choices.iter().map(meets));
        for (choice, is_in) in table.choices.iter_mut().zip(&meets) {
            choice.contends = *is_in || !meets.contains(&true);
        }
        let implied = (0..table.loads.len()).map(|it| implied::limits(goal, table, it)).collect();
        Ranking { info, goal, table, stated, implied, rules }
    }

    /// What a cell misses that `where` does not state.
    fn unstated(&self, choice: &Choice<'_>, load: usize) -> Option<Check> {
        let (trials, at) = (&choice.at[load], &self.table.loads[load]);
        let refused = self.goal.refusal_limit(at.mode).map(|it| check(&it, trials));
        let found = refused
            .filter(Check::is_missed)
            .or_else(|| implied::missed(self.goal, &self.implied[load], trials))?;
        Some(Check { load: self.table.load_name(at), ..found })
    }

    /// All loads; for the highest rate, the best of those that differ only in what is offered.
    fn loads(&self, choice: &Choice<'_>) -> Vec<usize> {
        if !self.goal.seeks_rate() {
            return (0..self.table.loads.len()).collect();
        }
        let merit = |load: usize| {
            let trials = &choice.at[load];
            let meets = self.unstated(choice, load).is_none()
                && !self.stated.iter().any(|it| check(it, trials).is_missed());
            let rank = (meets, self.info.sustains(trials), is_kept(trials, |it| !it.saturated));
            (rank, if meets { Metric::rate().mean(trials) } else { -offered(trials[0]) }, load)
        };
        let best = |kind| {
            let alike =
                tried(choice).into_iter().filter(|it| self.table.loads[*it].without_rate() == kind);
            alike.map(merit).max_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1))).map(|it| it.2)
        };
        distinct(self.table.loads.iter().map(Load::without_rate))
            .into_iter()
            .filter_map(best)
            .collect()
    }

    fn row(&self, choice: &Choice<'_>) -> Row {
        let (metric, has_rivals) = (&self.goal.metric, self.table.choices.len() > 1);
        let mut row =
            Row { name: choice.name.clone(), loads: self.loads(choice), ..Row::default() };
        let cells = row.cells(self.table);
        for mut found in
            self.stated.iter().filter_map(|it| check_choice(it, self.table, choice, &row.loads))
        {
            // The highest rate is close to its limits by construction.
            let is_offered = self.goal.seeks_rate() && self.table.are_open(&row.loads);
            if found.status == Status::Met && found.is_marginal && has_rivals && !is_offered {
                found.status = Status::Unknown(Reason::NearLimit);
            }
            row.checks.extend((found.status != Status::Met).then_some(found));
        }
        row.checks.extend(worst(row.loads.iter().filter_map(|it| self.unstated(choice, *it))));
        if !row.is_out() {
            row.checks.extend(implied::overall(self.goal, &cells, has_rivals));
        }
        for trial in cells.iter().flat_map(|it| deciding(it)) {
            let mut limits = self.stated.iter().chain(row.checks.iter().map(|it| &it.limit));
            let is_behind = self.goal.seeks_rate() && trial.saturated;
            row.missed += usize::from(is_behind || !limits.all(|it| it.holds(trial)));
            row.trials += 1;
        }
        row.values = cells.iter().filter_map(|it| metric.estimate(it)?.known()).collect();
        let capacities = self.capacities(&row).unwrap_or_default();
        row.late_at = capacities.iter().find_map(Capacity::doubtful_miss);
        row.capacities = capacities.iter().map(Capacity::bounds).collect();
        row
    }

    fn sample(&self, cell: &[&Trial]) -> Sample {
        Sample::of(&self.goal.metric, &self.goal.metric.counted(cell), 0.0)
    }

    /// The geometric or arithmetic mean over all loads. Bounds count with their worse end.
    fn score(&self, row: &Row) -> Option<f64> {
        let metric = &self.goal.metric;
        let value = |it: &Bounds| match it.reason {
            Some(Reason::Bracketed) if self.goal.order == Order::Highest => it.low,
            Some(Reason::Bracketed) => it.high,
            _ => it.value,
        };
        let values = |cell: &Vec<&Trial>| match self.table.is_steadied(metric) {
            true => self.table.values(metric, cell),
            false => self.sample(cell).bounds.iter().map(value).collect(),
        };
        let scaled = |it: f64| if metric.adds_up() { it } else { it.max(f64::MIN_POSITIVE).ln() };
        let cells = row.cells(self.table);
        let cells = cells.iter().map(values).filter(|it| !it.is_empty());
        let means =
            Vec::from_iter(cells.map(|it| mean(&Vec::from_iter(it.into_iter().map(scaled)))));
        (!means.is_empty())
            .then(|| if metric.adds_up() { mean(&means) } else { mean(&means).exp() })
    }

    /// The share of its trials in which the time to be minimised never ended. They rank last.
    fn unfinished(&self, row: &Row) -> f64 {
        let metric = &self.goal.metric;
        let cells = row.cells(self.table);
        let trials = cells.iter().flat_map(|it| metric.counted(it));
        let each = trials.map(|it| f64::from(metric.is_censored(it)));
        if self.goal.order == Order::Highest { 0.0 } else { mean(&Vec::from_iter(each)) }
    }

    /// The choices whose measurements meet the conditions, best first; then the closest misses.
    fn rows(&self) -> Vec<Row> {
        let sign = if self.goal.order == Order::Highest { -1.0 } else { 1.0 };
        let ranked = |row: Row| {
            let distance = row.checks.iter().map(Check::distance).fold(0.0, f64::max);
            let score = self.score(&row).map_or(f64::MAX, |it| sign * it);
            let score = (self.unfinished(&row), score);
            let is_broken = row.checks.iter().any(|it| it.is_missed() && it.limit.is_guarantee());
            ((is_broken, row.is_out(), row.misses(), distance, score), row)
        };
        let mut rows = Vec::from_iter(self.table.choices.iter().map(|it| ranked(self.row(it))));
        rows.sort_by(|a, b| a.0.partial_cmp(&b.0).unwrap_or(std::cmp::Ordering::Equal));
        rows.into_iter().map(|it| it.1).collect()
    }

    fn floor(&self) -> Option<f64> {
        let [a, b] = self.table.twins()?.map(|it| self.row(it));
        let has_ratio =
            a.values.len() == b.values.len() && [&a, &b].iter().all(|it| mean(&it.values) > 0.0);
        let (a, b) = (self.score(&a)?, self.score(&b)?);
        has_ratio.then_some(a.max(b) / a.min(b))
    }

    fn finding(&self, rows: &mut [Row], floor: Option<f64>) -> Finding {
        if rows[0].misses() > 0 {
            // Defaults fail no run, and neither does an inconclusive miss if `answer` asks.
            let is_open = |it: &Check| {
                self.info.answer.is_some()
                    && !it.limit.is_promise()
                    && it.reason().is_some_and(|it| it != Reason::FewRepeats)
            };
            let may_meet = |row: &Row| {
                row.checks.iter().all(|it| it.is_implied || !it.is_missed() || is_open(it))
            };
            let Some(place) = rows.iter().position(may_meet) else { return Finding::NoneMeets };
            rows[..=place].rotate_right(1);
            return Finding::Unproven;
        }
        let contrast = |place| Some((place, self.contrast(&rows[0], &rows[place])?));
        let rivals: Vec<(usize, Contrast)> = (1..rows.len()).filter_map(contrast).collect();
        let Rules { share, tolerance, .. } = self.rules;
        let levels = holm_at(&Vec::from_iter(rivals.iter().map(|it| it.1.p)), share);
        let mut unbeaten = None;
        for ((place, contrast), (is_significant, level)) in rivals.into_iter().zip(levels) {
            let ratio = contrast.ratio(level, is_significant);
            let is_small = ratio.is_some_and(|it| Some(it.ratio.max(1.0 / it.ratio)) <= floor);
            let is_real = is_significant && !is_small;
            rows[place].ratio = ratio.map(|it| Ratio { is_real, ..it });
            rows[place].has_interval =
                contrast.estimate.is_some_and(|it| !is_significant || it.p() <= level);
            let missed =
                rows[place].checks.iter().filter(|it| it.is_missed()).find_map(Check::reason);
            let reason =
                if is_significant { Reason::NoiseFloor } else { missed.unwrap_or(contrast.reason) };
            let is_near = contrast.p_of_tie <= ALPHA * share;
            let is_close = |it: Ratio| it.ratio.max(1.0 / it.ratio) <= 1.0 + tolerance;
            rows[place].is_tied = is_near && (!is_real || ratio.is_some_and(is_close));
            let is_open = !is_real && !is_near;
            unbeaten = unbeaten.or(is_open.then_some(Finding::Unbeaten(place, reason)));
        }
        let unproven = (!rows[0].checks.is_empty()).then_some(Finding::Unproven);
        unproven
            .or(self.untested(&rows[0]).map(Finding::Unranked))
            .or(unbeaten)
            .unwrap_or(Finding::Winner)
    }

    /// Why the leader's own value is unknown, even if it has no rival.
    fn untested(&self, row: &Row) -> Option<Reason> {
        let (metric, cells) = (&self.goal.metric, row.cells(self.table));
        let of_cell = |cell: &Vec<&Trial>| {
            let sample = self.sample(cell);
            let is_partial = |it: &Reason| matches!(it, Reason::Unfinished | Reason::HiddenLoss(_));
            // A metric need not exist at every load.
            let untested =
                sample.untested.filter(|it| *it != Reason::NotMeasured || row.values.is_empty());
            // Each limit holds in the median, but too few trials met all of them at once.
            let is_offered = self.goal.seeks_rate() && self.table.are_open(&row.loads);
            let is_shaky =
                is_offered && is_kept(cell, |it| !it.saturated) && !self.info.sustains(cell);
            untested
                .or(sample.censoring(|it| it.high).filter(is_partial))
                .or(is_shaky.then_some(Reason::NearLimit))
        };
        cells.iter().find_map(of_cell).or_else(|| unexercised(metric, &cells.concat()))
    }

    /// The rate bracket at each load, if the highest offered rate is sought.
    fn capacities(&self, row: &Row) -> Option<Vec<Capacity<'a>>> {
        let choice = self.table.choices.iter().find(|it| it.name == row.name)?;
        let capacity = |load: &usize| {
            let all = self.table.loads.iter().zip(&choice.at);
            let alike =
                all.filter(|it| it.0.without_rate() == self.table.loads[*load].without_rate());
            Capacity::new(self.info, alike.map(|it| &it.1[..])).with_share(self.rules.share)
        };
        (self.goal.seeks_rate() && self.table.are_open(&row.loads))
            .then(|| row.loads.iter().map(capacity).collect())
    }

    /// None if the rival is ruled out. Missing an offered rate only puts a ceiling on its bracket.
    fn contrast(&self, leader: &Row, rival: &Row) -> Option<Contrast> {
        let cells = [leader, rival].map(|it| it.cells(self.table));
        let was_offered_more =
            cells[0].iter().zip(&cells[1]).any(|(a, b)| offered(b[0]) > offered(a[0]));
        let is_unfair = is_uneven([&cells[0].concat(), &cells[1].concat()]);
        let is_excused = |it: &Check| {
            was_offered_more || rival.late_at.is_some() || is_unfair && it.limit.metric.is_timed()
        };
        let mut violated = rival.checks.iter().filter(|it| it.status == Status::Violated);
        if violated.any(|it| it.limit.is_guarantee() || !is_excused(it)) {
            return None;
        }
        let choice = self.table.choices.iter().find(|it| it.name == rival.name)?;
        Some(match self.capacities(leader).zip(self.capacities(rival)) {
            Some((own, other)) if own.iter().any(|it| it.kept > 0.0) => {
                brackets(&own, &other, self.rules)
            }
            _ if leader.loads.iter().any(|it| choice.at[*it].is_empty()) => {
                Contrast::open(Reason::RateBracket)
            }
            _ => Contrast::of(self.goal, self.table, [&cells[0], &cells[1]], self.rules.tolerance),
        })
    }
}

/// The leader wins if it sustains a rate that the rival significantly misses, and never vice versa.
fn brackets(leader: &[Capacity<'_>], rival: &[Capacity<'_>], rules: Rules) -> Contrast {
    let loads = || leader.iter().zip(rival);
    let overall = |of: fn(&Capacity<'_>, &Capacity<'_>) -> f64| {
        mean(&Vec::from_iter(loads().map(|(own, other)| of(own, other).ln()))).exp()
    };
    let ratio = overall(|own, other| other.kept / own.kept);
    let (low, high) =
        (overall(|own, other| other.by(own).0), overall(|own, other| other.by(own).1));
    let is_reversed = loads().any(|(own, other)| own.is_below(other));
    let is_apart = ratio * (1.0 + rules.precision) < 1.0;
    let wins = is_apart && loads().any(|(own, other)| other.is_below(own));
    let doubt = loads().find_map(|(own, other)| other.doubt(own)).filter(|_| is_apart);
    let reason = if is_reversed { Reason::Reversal } else { doubt.unwrap_or(Reason::RateBracket) };
    let is_near = loads().all(|(own, other)| other.by(own).1 <= 1.0 + rules.tolerance);
    Contrast {
        p: if wins && !is_reversed { 0.0 } else { 1.0 },
        p_of_tie: if is_near && rules.tolerance > 0.0 { 0.0 } else { 1.0 },
        range: Some(Ratio { ratio, low, high, is_real: false }),
        is_of_brackets: true,
        ..Contrast::open(reason)
    }
}
