//! Judges every choice and compares those that are left.

use super::choices::{Choice, Table};
use super::conditions::worst_of_each;
use super::doubts::{self, Doubt};
use super::effects::{Effect, effects};
use super::fairness::{self, Crowd};
use super::figure::Figure;
use super::implied;
use super::late;
use super::left_out;
use super::loads;
use super::luck;
use super::notes;
use super::rates::{counted, is_offered, without_limit};
use super::statistics::{Comparison, holm};
use super::wanted::{Goal, Limit, Order};
use super::words;
use crate::group::{deciding, distinct, is_disturbed};
use crate::trial::{RunInfo, Trial};
use serde::{Deserialize, Serialize};

/// What a run says to its question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Answer {
    pub outcome: Outcome,
    /// The answer in one sentence.
    pub sentence: String,
    /// How sure that is, and what it rests on.
    pub sure: String,
    /// What would bring a verdict, where there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Reads returned values that nobody wrote. Then nothing else here can be trusted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invalid: Option<String>,
    /// That what `expect` asks has held, and with which reservations.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<String>,
    /// What `expect` asks and did not hold.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unmet: Vec<String>,
    /// What the choices are compared by, in words.
    #[serde(default)]
    pub figure: String,
    /// Those that meet everything first, then by the figure that was asked for.
    pub choices: Vec<Judged>,
    /// Which decision makes how much of the figure, where several vary.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<Effect>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// One choice is better than all others.
    Best,
    /// Several choices do, and chance may have made the difference between them.
    Undecided,
    /// No choice meets the conditions.
    NoneMeets,
    /// There is nothing to compare.
    NoData,
    /// What `expect` asks has held, and nothing else was asked.
    Passed,
    /// What `expect` asks did not hold.
    NotAsExpected,
}

/// One choice, and why it is an answer or not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Judged {
    pub name: String,
    /// What it did not meet; empty for an answer.
    pub failures: Vec<Failure>,
    /// Trials that missed a condition, and all.
    pub missed: usize,
    pub trials: usize,
    /// The figure that was asked for, as the median of its trials at each load.
    pub values: Vec<f64>,
    /// What some trials had, where all those medians are 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seldom: Option<String>,
    /// Against the first choice of the list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ratio: Option<Ratio>,
    /// The rate that only late sends made it miss. Then its values are lower bounds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late_at: Option<f64>,
    /// Its ratio is open, but each of its trials was worse than each of this clear loser's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trails: Option<String>,
    /// It missed nothing, but its trials could not show that it meets the conditions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unshown: bool,
}

/// A condition that a choice did not meet, at the load where most trials missed it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Failure {
    /// `read p99 12.3 ms, wanted below 10 ms`.
    pub what: String,
    pub load: String,
    pub missed: usize,
    pub trials: usize,
    /// It follows from the choice itself, not from what was measured.
    #[serde(default)]
    pub is_certain: bool,
    /// Some trials met the condition, or chance may be why none did. Never of a promise.
    #[serde(default)]
    pub varies: bool,
    /// How far the median was from the limit, as a share of it; from a limit of 0, the value.
    #[serde(default)]
    pub distance: f64,
}

/// How many times as much, with the interval that chance allows.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Ratio {
    pub ratio: f64,
    pub low: f64,
    pub high: f64,
    /// Chance does not make a difference like this, nor do two equal clusters.
    pub is_real: bool,
}

impl Ratio {
    /// Whether the interval has two ends. That of a highest rate may be open.
    pub fn is_bounded(&self) -> bool {
        self.low > 0.0 && self.high < f64::MAX
    }
}

/// A choice on its way to a verdict.
pub(super) struct Row {
    pub judged: Judged,
    /// The loads that count, and the figure's values for each of them.
    pub loads: Vec<usize>,
    pub cells: Vec<Vec<f64>>,
    /// The same of all trials, calm or not, and whether some load had no calm one.
    pub all_cells: Vec<Vec<f64>>,
    pub is_disturbed: bool,
    pub ran_in_a_row: bool,
    /// At each load that counts.
    pub crowds: Vec<Crowd>,
    /// At some load, most of all its trials missed a condition.
    pub needs_calm: bool,
    pub score: f64,
    /// The highest share of failed operations at those loads.
    pub failed: f64,
    /// Whether it kept up with all of them.
    kept_up: bool,
    /// Its trials that did not.
    saturated: usize,
    /// The highest rate may be so many times the one that was kept. 1 for other figures.
    pub headroom: f64,
}

/// Everything that the words are made of.
pub(super) struct Findings<'a> {
    pub goal: &'a Goal,
    pub table: &'a Table<'a>,
    /// The experiment has an `answer`.
    pub is_asked: bool,
    pub has_targets: bool,
    /// The highest rate is sought among those that were offered.
    pub offers_rates: bool,
    /// In the order of [`Answer::choices`].
    pub rows: &'a [Row],
    /// How many of them meet all conditions.
    pub passing: usize,
    /// Against the first row; None where chance is unknown.
    pub comparisons: &'a [Option<Comparison>],
    pub repeats: usize,
    pub loads: usize,
    /// How far two equal clusters were apart, as a ratio above 1.
    pub floor: Option<f64>,
    pub disturbed: usize,
    /// Why no choices can be ranked, and why the first one is not the best.
    pub unfair: Option<Doubt>,
    pub second_thought: Option<Doubt>,
    /// The rows that chance may have put out.
    pub unlucky: Vec<usize>,
}

impl Findings<'_> {
    /// Whether its comparison with the first row is of all trials, since too few were calm.
    pub fn needs_disturbed(&self, row: &Row) -> bool {
        fairness::with_disturbed(&self.goal.figure, row, &self.rows[0]).is_some()
    }
}

/// The search for the highest rate ends when the next higher one that was missed is not this much
/// higher. So nearer rates count as equal.
pub const RATE_PRECISION: f64 = 1.1;

/// Answers the question of a run from its trials alone.
pub fn answer(info: &RunInfo, trials: &[Trial]) -> Answer {
    let mut answer = left_out::checked(trials, |it| best_choice(info, it).held_against(info, it));
    answer.expected = answer.expected_sentence(info, trials);
    answer.sure = notes::beside(&answer, info, trials);
    answer.next = notes::next(&answer, info, trials);
    answer.invalid = notes::invalid_data(trials);
    answer.effects.retain(|_| info.answer.is_some() || info.expect.is_none());
    if info.interrupted { answer.so_far(trials) } else { answer.without_skipped(info) }
}

fn best_choice(info: &RunInfo, trials: &[Trial]) -> Answer {
    let goal = goal(info, trials);
    let mut table = Table::of(trials, goal.as_ref().is_some_and(is_of_rates));
    let mut goal = match goal {
        Some(goal) if !table.loads.is_empty() => goal,
        found => return words::nothing(info, trials, found.is_some()),
    };
    let asked = goal.clone();
    let limits = implied::complete(&mut goal, &mut table, info, trials);
    let columns = columns(&table, &goal);
    let judge = |choice| judge(info, &table, choice, &goal, &limits, &columns);
    let mut rows: Vec<Row> = table.choices.iter().map(judge).collect();
    skip_empty_loads(&mut rows, &goal.figure);
    let sign = if goal.order == Order::Highest { -1.0 } else { 1.0 };
    rows.sort_by(|a, b| {
        let failures = |row: &Row| row.judged.failures.len();
        let rank = |row: &Row| (failures(row), row.score.is_infinite());
        let nearer = a.judged.rank().1.total_cmp(&b.judged.rank().1);
        rank(a).cmp(&rank(b)).then(nearer).then((sign * a.score).total_cmp(&(sign * b.score)))
    });
    let passing = rows.iter().filter(|row| row.judged.failures.is_empty()).count();
    let floor = table.twins().and_then(|both| apart(both.map(judge), &goal.figure));
    let offers_rates = is_of_rates(&goal) && rows.iter().all(|it| table.are_open(&it.loads));
    let precision = if offers_rates { RATE_PRECISION } else { 1.0 };
    let comparisons = compare_to_first(&mut rows, passing, &goal.figure, floor, precision);
    luck::settle_by_ranks(&mut rows[..passing], &goal, floor);
    doubts::mark_unshown(&asked, &table, &limits, &mut rows[..passing], info, trials);
    let compared = rows[..passing].iter().flat_map(|row| &row.cells);
    let unlucky = luck::unlucky(&asked, &table, &limits, &rows);
    let findings = Findings {
        goal: &goal,
        table: &table,
        is_asked: info.answer.is_some(),
        has_targets: !info.targets.is_empty(),
        offers_rates,
        passing,
        comparisons: &comparisons,
        repeats: compared.map(Vec::len).min().unwrap_or_default(),
        loads: rows.first().map_or(0, |row| row.cells.len()),
        floor: floor.map(f64::exp),
        unlucky: late::with_those_out(unlucky, &rows, passing),
        unfair: doubts::unfair(&asked, &table, &limits, (&rows, passing), info, trials),
        second_thought: doubts::drops_more(&asked, &table, &rows[..passing])
            .or_else(|| implied::refuses_rightly(&asked, &table, &rows, info, trials))
            .or_else(|| implied::serves_too_little(&asked, &table, &rows, trials))
            .or_else(|| luck::lucky(&asked, &table, &limits, &rows)),
        disturbed: trials.iter().filter(|trial| !trial.disturbed.is_empty()).count(),
        rows: &rows,
    };
    let (outcome, mut sentence, mut sure, mut next) = words::say(&findings);
    let first = rows[..passing].first().filter(|_| offers_rates && findings.unfair.is_none());
    if let Some(open) = first.and_then(|row| without_limit(info, &table, &row.judged)) {
        sure = open;
        next = Some("Offer more; on processes, leave `rate` out to search for it.".to_string());
    }
    let priced = implied::with_price(&sentence, &findings);
    sentence = priced.filter(|_| outcome == Outcome::Best).unwrap_or(sentence);
    late::tell(&rows, &mut sentence, &mut sure);
    sure = (sure + &remarks(&findings, outcome, &sentence)).trim().to_string();
    findings.unlucky.into_iter().for_each(|place| rows[place].judged.leave_open());
    let choices = rows.into_iter().map(|row| row.judged).collect();
    let (effects, figure) = (effects(&table, &goal.figure), goal.figure.words());
    let (invalid, expected, unmet) = Default::default();
    Answer { outcome, sentence, sure, next, invalid, expected, unmet, figure, choices, effects }
}

pub(super) const UNEVEN: &str = " At some load, other programs did much more beside one side.";

/// What is said after how sure the answer is.
fn remarks(found: &Findings<'_>, outcome: Outcome, sentence: &str) -> String {
    let table = found.table;
    let (goal, passing, mut text) = (found.goal, &found.rows[..found.passing], String::new());
    if outcome != Outcome::Best || loads::at_each_load(found).is_none() {
        let each = loads::of_only_choice(found);
        text.extend(each.map(|each| format!(" One choice at several loads: {each}.")));
    }
    if matches!(outcome, Outcome::Undecided | Outcome::NoneMeets) && found.unfair.is_none() {
        text += &luck::lead_in_every_trial(found).unwrap_or_default();
    }
    if goal.figure != Figure::Failed && found.unfair.is_none() {
        text.extend(implied::untold_failures(sentence, found));
        text += &caveats(passing, goal);
    }
    text.extend(found.unfair.is_none().then(|| luck::trailing(passing)));
    if found.loads < table.loads.len() && !is_of_rates(goal) && found.unfair.is_none() {
        text += " The comparison leaves out the loads at which no choice had any.";
    }
    if !passing.iter().all(|row| fairness::is_fair(&goal.figure, row, &passing[0])) {
        text += UNEVEN;
    }
    if passing.iter().skip(1).any(|row| found.needs_disturbed(row)) {
        text += " Mind that too few trials were calm to tell chance, so disturbed ones count for \
                 that. The calm ones agree.";
    }
    if table.is_steadied(&goal.figure) {
        text += " CPU is corrected for changes in the speed of the machine; the tables are not.";
    }
    text
}

/// Warnings about the first choice, and about those that it is compared with.
fn caveats(rows: &[Row], goal: &Goal) -> String {
    let Some((row, others)) = rows.split_first() else { return String::new() };
    let (mut text, name) = (String::new(), &row.judged.name);
    if is_of_rates(goal) && !row.kept_up {
        text += &format!(" {name} served that only under overload: offer lower rates, too.");
    } else if !is_of_rates(goal) && row.saturated > 0 {
        let (some, all) = (row.saturated, row.judged.trials);
        text += &format!(" But {name} did not reach the offered rate in {some} of {all} trials.");
    }
    let behind = others.iter().filter(|other| other.saturated > 0 && !is_of_rates(goal));
    let some =
        |it: &Row| format!("{} of {} trials of {}", it.saturated, it.judged.trials, it.judged.name);
    let behind: Vec<String> = behind.map(some).collect();
    if !behind.is_empty() && matches!(goal.figure, Figure::Latency { .. }) {
        let trials = words::list(&behind.iter().map(String::as_str).collect::<Vec<_>>());
        text += &format!(" In {trials}, latency is that of a backlog.");
    }
    text
}

/// A load at which no choice has the figure, or each has 0, says nothing about their order.
fn skip_empty_loads(rows: &mut [Row], figure: &Figure) {
    let loads = rows.iter().map(|row| row.cells.len()).min().unwrap_or_default();
    for load in (0..loads).rev() {
        let is_zero = |row: &Row| row.cells[load].iter().all(|value| *value == 0.0);
        let is_alike = |row: &Row| row.cells[load].is_empty() == rows[0].cells[load].is_empty();
        if rows.iter().all(|row| row.cells.len() > 1 && is_zero(row) && is_alike(row)) {
            for row in rows.iter_mut() {
                row.cells.remove(load);
                row.all_cells.remove(load);
                row.loads.remove(load);
                row.score = score(&figure.to_mean(&row.cells));
            }
        }
    }
}

/// What the experiment asks for. Without a word of it: the least CPU or, where that is not
/// measured, the quickest median of the first kind of operation. None where it compares backends.
fn goal(info: &RunInfo, trials: &[Trial]) -> Option<Goal> {
    if info.answer.is_none() && info.has_both_backends() {
        return None;
    }
    let wanted = info.answer.clone().unwrap_or_default();
    let mut goal = wanted.goal().ok()?;
    let is_measured = |figure: &Figure| {
        trials.iter().any(|trial| figure.of(trial).is_some() || figure.left_out(trial).is_some())
    };
    if !is_measured(&goal.figure) && info.answer.is_none() {
        let kind = trials.iter().flat_map(|trial| &trial.operations).next()?.kind.clone();
        goal.figure = Figure::Latency { kind, percentile: 50.0 };
        goal.order = Order::Lowest;
    }
    is_measured(&goal.figure).then_some(goal)
}

/// Whether the rate is what is sought, and no condition of the world.
pub(super) fn is_of_rates(goal: &Goal) -> bool {
    goal.order == Order::Highest && goal.figure == Figure::Rate
}

/// The loads that count each by itself. For the highest rate, those that differ only in what is
/// offered stand for one another.
fn columns(table: &Table<'_>, goal: &Goal) -> Vec<Vec<usize>> {
    let all = 0..table.loads.len();
    if !is_of_rates(goal) {
        return all.map(|load| vec![load]).collect();
    }
    let kinds = distinct(table.loads.iter().map(super::choices::Load::without_rate));
    let same =
        |kind| all.clone().filter(|load| table.loads[*load].without_rate() == kind).collect();
    kinds.into_iter().map(same).collect()
}

fn judge(
    info: &RunInfo,
    table: &Table<'_>,
    choice: &Choice<'_>,
    goal: &Goal,
    limits: &[Limit],
    columns: &[Vec<usize>],
) -> Row {
    let values = |load: usize| table.values(&goal.figure, &choice.at[load]);
    let (counted, failures, headroom) = counted(info, table, choice, goal, limits, columns);
    let missed = |load: usize, trials: &[&Trial]| {
        let limits: Vec<Limit> = limits.iter().map(|limit| limit.at(table, load)).collect();
        let is_behind = |it: &Trial| it.saturated && is_offered(goal, it.cell.mode);
        trials.iter().filter(|it| is_behind(it) || !limits.iter().all(|of| of.holds(it))).count()
    };
    let is_mostly_missed = |it: &usize| 2 * missed(*it, &choice.at[*it]) > choice.at[*it].len();
    let needs_calm = counted.iter().any(is_mostly_missed);
    let cells: Vec<_> = counted.iter().map(|load| values(*load)).collect();
    let trials = counted.iter().flat_map(|load| deciding(&choice.at[*load]));
    let missed = counted.iter().map(|load| missed(*load, &deciding(&choice.at[*load]))).sum();
    let failed = trials.clone().filter_map(|it| Figure::FailedOfKind.of(it)).fold(0.0, f64::max);
    // Such a trial misses its rate without any backlog.
    let is_failing = |trial: &Trial| trial.is_failing() || Figure::Failed.of(trial) > Some(0.1);
    let saturated = trials.clone().filter(|it| it.saturated && !is_failing(it)).count();
    let mut searched = columns.iter().filter(|_| is_of_rates(goal));
    let values: Vec<f64> = cells.iter().filter_map(|values| goal.figure.middle(values)).collect();
    let all = counted.iter().flat_map(|load| table.with_twins(&choice.at[*load], *load));
    let judged = Judged {
        name: choice.name.clone(),
        failures: worst_of_each(failures),
        missed,
        trials: trials.count(),
        seldom: goal.figure.seldom(&values, &all.collect::<Vec<_>>()),
        values,
        ratio: None,
        trails: None,
        is_unshown: false,
        late_at: searched.find_map(|column| late::missed_rate(info, table, choice, limits, column)),
    };
    let all_cells = counted.iter().map(|load| all_values(table, goal, &choice.at[*load])).collect();
    let is_disturbed = counted.iter().any(|load| is_disturbed(&choice.at[*load]));
    Row {
        score: score(&goal.figure.to_mean(&cells)),
        kept_up: counted.iter().all(|load| choice.kept_up(*load)),
        ran_in_a_row: fairness::ran_in_a_row(choice),
        judged,
        crowds: counted.iter().map(|load| Crowd::of(&choice.at[*load])).collect(),
        loads: counted,
        cells,
        all_cells,
        is_disturbed,
        needs_calm,
        failed,
        saturated,
        headroom,
    }
}

fn all_values(table: &Table<'_>, goal: &Goal, trials: &[&Trial]) -> Vec<f64> {
    trials.iter().filter(|it| !it.cut).filter_map(|it| table.value(&goal.figure, it)).collect()
}

/// The mean of the logarithms, all loads alike. Zeros come first.
fn score(cells: &[Vec<f64>]) -> f64 {
    let mean = |values: &Vec<f64>| {
        values.iter().map(|it| it.max(f64::MIN_POSITIVE).ln()).sum::<f64>() / values.len() as f64
    };
    let total: f64 = cells.iter().map(mean).sum();
    if total.is_nan() { f64::INFINITY } else { total }
}

/// How far a choice and its twin are apart, in logarithms.
fn apart(mut twins: [Row; 2], figure: &Figure) -> Option<f64> {
    skip_empty_loads(&mut twins, figure);
    let [one, other] = &twins;
    let has_ratio = twins.iter().flat_map(|it| &it.cells).flatten().all(|value| *value > 0.0);
    let apart = (one.score - other.score).abs() / one.cells.len() as f64;
    (has_ratio && one.cells.len() == other.cells.len() && apart.is_finite()).then_some(apart)
}

/// Compares all other choices that pass with the first one, and marks which differ.
fn compare_to_first(
    rows: &mut [Row],
    passing: usize,
    figure: &Figure,
    floor: Option<f64>,
    precision: f64,
) -> Vec<Option<Comparison>> {
    let Some((first, others)) = rows.split_first_mut() else { return Vec::new() };
    let others = &mut others[..passing.saturating_sub(1)];
    let fairly = |row: &Row| fairness::compare(figure, row, first);
    let compared: Vec<Option<Comparison>> = others.iter().map(fairly).collect();
    let ps: Vec<f64> = compared.iter().map(|it| it.as_ref().map_or(1.0, Comparison::p)).collect();
    for ((row, it), (is_real, level)) in others.iter_mut().zip(&compared).zip(holm(&ps)) {
        let ratio = |it: &Comparison| {
            let (low, high) = it.interval(level);
            let unseen = floor.unwrap_or_default().max(precision.ln());
            let is_real = is_real && it.difference.abs() > unseen;
            // A choice that has missed a rate that the first one kept is not above it.
            let most = if is_real && row.headroom > 1.0 { 1.0 } else { f64::MAX };
            let (low, high) = (low / first.headroom, (high * row.headroom).min(most));
            let ratio = fairness::calm_ratio(figure, row, first).unwrap_or(it.ratio());
            Ratio { ratio, low: low.min(ratio), high: high.max(ratio), is_real }
        };
        row.judged.ratio = it.as_ref().filter(|_| row.judged.late_at.is_none()).map(ratio);
    }
    compared
}
