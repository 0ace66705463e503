//! Conditions that go without saying: no choice wins by leaving work undone.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::{Findings, Row, is_of_rates};
use super::doubts::{Doubt, MOSTLY, choice, leads};
use super::figure::Figure;
use super::wanted::{Condition, Goal, Limit, Relation};
use super::words::percent;
use crate::group::{deciding, kinds_of};
use crate::measure::{BROKEN_LINEARIZABILITY, LOST_UPDATES, MeasureKind, NOT_FOUND_SHARE};
use crate::trial::{Mode, OperationResult, RunInfo, Trial};
use std::cmp::Reverse;

/// The share of operations that may fail, where the experiment does not say.
pub(super) const MOST_FAILED: f64 = 0.01;
/// The share of reads that may find nothing: where all records were loaded, and where reads
/// may come before an insert has reached their replica.
const MOST_NOT_FOUND: f64 = 0.001;
const MOST_NOT_FOUND_OF_NEW: f64 = 0.5;
/// So much larger a share of empty reads is more than chance.
pub const MANY_EMPTY: f64 = 0.05;
/// The share of the time that a closed loop may stand still.
pub const MOST_OUTAGE: f64 = 0.1;

impl Trial {
    /// Whether each read asks an owner that has the last write.
    pub(super) fn overlaps(&self) -> bool {
        self.by_paxos || self.cell.r + self.cell.w > self.cell.n
    }
}

impl Goal {
    /// Whether a trial kept up with its load.
    pub fn keeps_up(&self, trial: &Trial) -> bool {
        !trial.saturated && !self.is_refused(trial)
    }

    pub(super) fn allowed_failures(&self) -> Option<f64> {
        self.conditions.iter().find_map(|condition| match condition {
            Condition::Limit(limit) if limit.figure == Figure::Failed => Some(limit.value),
            _ => None,
        })
    }

    /// How much of the compared kind may fail. A limit on `failed` raises it to half of the tail.
    pub(super) fn most_failed_of_kind(&self) -> f64 {
        match (&self.figure, self.allowed_failures()) {
            (Figure::Latency { percentile, .. }, Some(_)) => {
                self.figure.most_failed().max((100.0 - percentile) / 200.0)
            }
            _ => self.figure.most_failed(),
        }
    }

    /// A rate that is refused is not kept, unless a condition says how much may fail.
    fn is_refused(&self, trial: &Trial) -> bool {
        is_of_rates(self)
            && matches!(trial.cell.mode, Mode::Open { .. })
            && !self.figures().any(|it| *it.1 == Figure::FailedOfKind)
            && Figure::FailedOfKind.of(trial).is_some_and(|share| share >= self.most_refused())
    }

    /// A limit on all operations does not mean that most of one kind may fail.
    fn most_refused(&self) -> f64 {
        match self.figures().any(|it| *it.1 == Figure::Failed) {
            true => (2.0 * self.allowed_failures().unwrap_or(1.0)).max(0.5),
            false => MOST_FAILED,
        }
    }
}

/// Adds them to a goal, and gives all its limits.
pub(super) fn complete(
    goal: &mut Goal,
    table: &mut Table<'_>,
    info: &RunInfo,
    trials: &[Trial],
) -> Vec<Limit> {
    let limits = |goal: &Goal| -> Vec<Limit> {
        goal.conditions.iter().flat_map(|condition| condition.limits(&info.targets)).collect()
    };
    if needs_overlap(goal, table) {
        goal.conditions.push(Condition::Fresh);
    }
    table.find_contenders(&limits(goal));
    let mut implied = conditions(goal, table, trials);
    // A test that says how much may fail has no other limit on that.
    let limits_failures = super::expect::limits(info).iter().any(|it| it.figure == Figure::Failed);
    implied.retain(|_| info.answer.is_some() || !limits_failures);
    if info.answer.is_some() || info.expect.is_none() {
        implied.extend(keeps_records(goal, table, trials));
    }
    goal.conditions.extend(implied);
    limits(goal)
}

fn conditions(goal: &Goal, table: &Table<'_>, trials: &[Trial]) -> Vec<Condition> {
    let mut all = if rewards_failures(goal, trials) { serves(goal, table) } else { Vec::new() };
    if let Some(figure) = trials.iter().find_map(|trial| goal.figure.left_out(trial)) {
        all.push(Condition::Limit(Limit { figure, relation: Relation::Equal, value: 0.0 }));
    }
    if trials.iter().any(|trial| goal.is_refused(trial)) {
        let (figure, relation) = (Figure::FailedOfKind, Relation::Below);
        all.push(Condition::Limit(Limit { figure, relation, value: goal.most_refused() }));
    }
    all
}

/// The median would hide trials in which all of a kind has failed.
fn mean(table: &Table<'_>, failed: &Figure, trials: &[&Trial]) -> Option<f64> {
    let each = table.values(failed, trials);
    (!each.is_empty()).then(|| each.iter().sum::<f64>() / each.len() as f64)
}

/// What the first choice fails of one kind at one load.
struct Failed {
    share: f64,
    /// `90 % failed updates (faults dead)`.
    words: String,
    /// The rival that fails least of it, if that is much less.
    unlike: Option<String>,
}

/// The largest first. Where the highest rate is sought, only the loads count that were kept.
fn failed_shares(goal: &Goal, table: &Table<'_>, first: &Row) -> Vec<Failed> {
    let Some(own) = choice(table, first) else { return Vec::new() };
    let failed = |figure: Figure, load: usize| {
        let of = |it: &Choice<'_>| mean(table, &figure, &it.at[load]);
        let each = table.choices.iter().filter_map(|it| Some((of(it)?, &it.name)));
        let (share, (least, rival)) = (of(own)?, each.min_by(|a, b| a.0.total_cmp(&b.0))?);
        let is_more = share >= MOST_FAILED && share > (2.0 * least).min(least + 0.2);
        let unlike = is_more.then(|| format!(", where {rival} had {}", figure.show(least)));
        let at = table.load_name(&table.loads[load]);
        let at = if at.is_empty() { at } else { format!(" ({at})") };
        Some(Failed {
            share,
            words: format!("{} {}{at}", figure.show(share), figure.words()),
            unlike,
        })
    };
    let mut all = Vec::new();
    for load in (0..table.loads.len()).filter(|it| !is_of_rates(goal) || first.loads.contains(it)) {
        let kinds = kinds_of(&own.at[load]).into_iter();
        all.extend(kinds.filter_map(|kind| failed(Figure::FailedOf(kind), load)));
    }
    all.sort_by(|a, b| b.share.total_cmp(&a.share));
    all
}

/// The answer, with a word in its first sentence if the winner fails nearly all of one kind, or
/// much more than some rival.
pub(super) fn with_price(sentence: &str, found: &Findings<'_>) -> Option<String> {
    let all = failed_shares(found.goal, found.table, found.rows.first()?);
    let most = all.first().filter(|it| it.share > MOSTLY && it.unlike.is_none());
    let more = all.iter().find_map(|it| Some(format!("{}{}", it.words, it.unlike.as_ref()?)));
    let price = Vec::from_iter(more.into_iter().chain(most.map(|it| it.words.clone())));
    let (first, rest) = sentence.split_at(sentence.find(". ").or(sentence.rfind('.'))?);
    (!price.is_empty())
        .then(|| format!("{first}; but it had {}{rest}", price.join("; it also had ")))
}

/// The worst failures of the first choice and of its rivals, unless the answer has told its own.
pub(super) fn untold_failures(sentence: &str, found: &Findings<'_>) -> Option<String> {
    let (row, others) = found.rows[..found.passing].split_first()?;
    let all = failed_shares(found.goal, found.table, row);
    let is_told = found.is_asked && all.first().is_some_and(|it| sentence.contains(&it.words));
    let worse = others.iter().filter(|it| it.failed > row.failed);
    let also = |it: &Row| format!(", and {} with {}", percent(it.failed), it.judged.name);
    let also = worse.max_by(|a, b| a.failed.total_cmp(&b.failed)).map_or(String::new(), also);
    let (most, name) = (percent(row.failed), &row.judged.name);
    (row.failed >= found.goal.figure.most_failed() && !is_told).then(|| {
        format!(" But up to {most} of the operations of one kind failed with {name}{also}.")
    })
}

/// The first of several choices fails nearly all of one kind at some load.
pub(super) fn serves_too_little(
    asked: &Goal,
    table: &Table<'_>,
    rows: &[Row],
    trials: &[Trial],
) -> Option<Doubt> {
    let is_open = asked.allowed_failures().is_none() && rewards_failures(asked, trials);
    let first = rows.first().filter(|_| is_open && rows.len() > 1)?;
    let failed = failed_shares(asked, table, first).into_iter().find(|it| it.share > MOSTLY)?;
    let next = "Try other choices, or milder faults. If you accept such failures, put a limit on \
                `failed` into `where`: it is of all kinds together.";
    Some((
        format!("No verdict: {} comes first, but with {}.", first.judged.name, failed.words),
        next,
    ))
}

/// A store that has lost its records is quick and cheap, and fails nothing.
fn keeps_records(goal: &Goal, table: &Table<'_>, trials: &[Trial]) -> Option<Condition> {
    let figure = Figure::Measure(NOT_FOUND_SHARE);
    let is_of_reads = rewards_failures(goal, trials) || !matches!(goal.figure, Figure::Measure(_));
    let is_open = goal.figures().all(|(_, it)| *it != figure) && !goal.figure.is_of_promises();
    let value = (0..table.loads.len()).map(|load| most_not_found(table, load)).reduce(f64::min)?;
    let limit = Limit { figure, relation: Relation::NearBest, value };
    let is_plain = (0..table.loads.len()).all(|load| limit.at(table, load).value == limit.value);
    let limit = if is_plain { Limit { relation: Relation::Below, ..limit } } else { limit };
    let is_missed = table.choices.iter().any(|it| !table.meets(it, std::slice::from_ref(&limit)));
    let applies = is_of_reads && is_open && table.choices.len() > 1;
    (applies && is_missed).then_some(Condition::Limit(limit))
}

pub(super) fn most_not_found(table: &Table<'_>, load: usize) -> f64 {
    let trials = || table.choices.iter().flat_map(|it| &it.at[load]);
    let inserts = trials().flat_map(|it| &it.operations).any(|it| it.kind == "insert");
    match trials().any(|it| it.removes) {
        true => f64::INFINITY,
        false if inserts => MOST_NOT_FOUND_OF_NEW,
        false => MOST_NOT_FOUND,
    }
}

/// A run with few operations may not break linearizability, but only overlapping quorums keep it.
fn needs_overlap(goal: &Goal, table: &Table<'_>) -> bool {
    let linearizable = Figure::Measure(BROKEN_LINEARIZABILITY);
    let is_lucky = |choice: &Choice<'_>| {
        let mut trials = choice.at.iter().flatten();
        trials.all(|it| !it.overlaps() && linearizable.of(it) == Some(0.0))
    };
    let is_asked = goal.figures().any(|it| it == ("where", &linearizable))
        && !goal.conditions.iter().any(|it| matches!(it, Condition::Fresh));
    is_asked && table.choices.iter().any(is_lucky)
}

/// Whether a choice can win by refusing operations.
pub(super) fn rewards_failures(goal: &Goal, trials: &[Trial]) -> bool {
    gains_by_failures(&goal.figure, trials.iter().any(|it| it.cell.mode.is_closed()))
}

/// Whether a figure can look better if operations are refused. A closed loop runs faster then.
pub(crate) fn gains_by_failures(figure: &Figure, is_closed: bool) -> bool {
    match figure {
        Figure::Latency { .. } | Figure::Cpu | Figure::Memory => true,
        Figure::Rate => is_closed,
        Figure::Measure(it) => MeasureKind::of(it) != MeasureKind::Detection,
        Figure::Failed | Figure::FailedOfKind | Figure::FailedOf(_) => false,
        Figure::Outage | Figure::Overlap => false,
    }
}

/// What is quick because it fails is no answer, if some other choice fails clearly less. Each rule
/// is a condition only if a trial misses it whose choice the others leave in, or in doubt.
fn serves(goal: &Goal, table: &Table<'_>) -> Vec<Condition> {
    let rule = |figure: Figure, value: f64| {
        let limit = Limit { figure, relation: Relation::NearBest, value };
        let at: Vec<Limit> = (0..table.loads.len()).map(|load| limit.at(table, load)).collect();
        let misses = |choice: &Choice<'_>| {
            let is_over =
                |limit: &Limit, it| limit.figure.of(it).is_some_and(|it| it >= limit.value);
            let mut loads = choice.at.iter().zip(&at);
            loads.any(|(trials, limit)| deciding(trials).into_iter().any(|it| is_over(limit, it)))
        };
        let out = (0..table.choices.len()).filter(|place| misses(&table.choices[*place]));
        let is_plain = at.iter().all(|it| it.value == value);
        let relation = if is_plain { Relation::Below } else { Relation::NearBest };
        (out.collect::<Vec<_>>(), Limit { relation, ..limit })
    };
    let mut rules =
        vec![rule(Figure::Failed, MOST_FAILED), rule(Figure::FailedOfKind, MOST_FAILED)];
    rules.sort_by_key(|(out, _)| Reverse(out.len()));
    // A limit of the experiment takes the place of these, but lets nobody cut off a tail.
    rules.retain(|_| goal.allowed_failures().is_none());
    if let Figure::Latency { kind, .. } = &goal.figure {
        rules.push(rule(Figure::FailedOf(kind.clone()), goal.most_failed_of_kind()));
    }
    rules.retain(|_| table.choices.len() > 1);
    let (missing, mut kept): (Vec<_>, Vec<_>) = rules.into_iter().unzip();
    for (place, missing) in missing.iter().enumerate().rev() {
        let limit = kept.remove(place);
        let is_in = |choice: &usize| {
            let at = |load| failures_at(table, &table.choices[*choice], &kept, load);
            (0..table.loads.len()).flat_map(at).all(|(_, failure)| failure.varies)
        };
        if missing.iter().any(is_in) {
            kept.insert(place, limit);
        }
    }
    kept.into_iter().map(Condition::Limit).collect()
}

/// A rival that leads at some load is out only by a limit that nobody has asked for, because it
/// refuses stale updates as it should. The first choice may lose them instead.
pub(super) fn refuses_rightly(
    asked: &Goal,
    table: &Table<'_>,
    rows: &[Row],
    info: &RunInfo,
    trials: &[Trial],
) -> Option<Doubt> {
    let mut limits = asked.conditions.iter().flat_map(|it| it.limits(&[]));
    let is_settled = asked.allowed_failures().is_some()
        || limits.any(|it| it.figure == Figure::Measure(LOST_UPDATES) && it.is_promise());
    let (first, rivals) = rows.split_first().filter(|_| !is_settled)?;
    let may_lose = choice(table, first)?.at.iter().flatten().any(|it| !it.by_paxos);
    (may_lose && trials.iter().any(has_conflicts)).then_some(())?;
    // The same rules once more, with such refusals as answers.
    let mut trials = trials.to_vec();
    for all in trials.iter_mut().flat_map(|it| &mut it.operations) {
        let refused = conflicts(all).min(all.outcomes.failed);
        all.outcomes.failed -= refused;
        all.outcomes.acknowledged += refused;
    }
    let mut table = Table::of(&trials, is_of_rates(asked));
    let limits = complete(&mut asked.clone(), &mut table, info, &trials);
    // The medians of rare counts are all 0.
    let mean = |cell: &Vec<f64>| cell.iter().sum::<f64>() / cell.len().max(1) as f64;
    let sum = |row: &Row| row.cells.iter().map(mean).sum::<f64>();
    let breaks_no_more = |it| asked.figure.is_of_promises() && sum(it) <= sum(first);
    let out = rivals.iter().filter(|it| !it.judged.failures.is_empty());
    let out = out.filter(|it| leads(asked, it, first) || breaks_no_more(it));
    let rival = out
        .filter_map(|it| choice(&table, it))
        .find(|it| it.at.concat().into_iter().any(has_conflicts) && table.meets(it, &limits))?;
    let sentence = format!(
        "No verdict between {} and {}: the second is ruled out for refusing stale updates.",
        first.judged.name, rival.name
    );
    Some((sentence, "Say in `where` how much may fail, or ask for `no_lost_updates`."))
}

/// The updates that were refused because another one came first.
fn conflicts(all: &OperationResult) -> u64 {
    all.errors
        .iter()
        .filter(|(error, _)| error.contains("has another version"))
        .map(|it| it.1)
        .sum()
}

pub(super) fn has_conflicts(trial: &Trial) -> bool {
    trial.operations.iter().any(|all| conflicts(all) > 0)
}

impl Table<'_> {
    /// Whether a choice keeps these limits at every load.
    pub(super) fn meets(&self, choice: &Choice<'_>, limits: &[Limit]) -> bool {
        (0..self.loads.len()).all(|load| failures_at(self, choice, limits, load).is_empty())
    }

    /// Only a choice that does what the experiment asks sets the standard for the others.
    fn find_contenders(&mut self, asked: &[Limit]) {
        let meets: Vec<bool> = self.choices.iter().map(|it| self.meets(it, asked)).collect();
        for (choice, is_in) in self.choices.iter_mut().zip(&meets) {
            choice.contends = *is_in || !meets.contains(&true);
        }
    }
}

impl Figure {
    /// A trial without operations of a kind says nothing of how many of them fail.
    pub(crate) fn applies_to(&self, trial: &Trial) -> bool {
        let Figure::FailedOf(kind) = self else { return true };
        trial.operations.iter().any(|it| crate::verdict::is_kind(&it.kind, kind))
    }

    /// Only those that it applies to, if there are any.
    pub(crate) fn with_kind<'a>(&self, mut trials: Vec<&'a Trial>) -> Vec<&'a Trial> {
        if trials.iter().any(|it| self.applies_to(it)) {
            trials.retain(|it| self.applies_to(it));
        }
        trials
    }

    pub(super) fn is_of_failures(&self) -> bool {
        matches!(self, Figure::Failed | Figure::FailedOfKind | Figure::FailedOf(_))
    }
}

impl Limit {
    /// What it asks at one load. A limit that is near the best allows twice what the best choice
    /// has, but only half of the way from there to 100 %.
    pub(super) fn at(&self, table: &Table<'_>, load: usize) -> Limit {
        if self.relation != Relation::NearBest {
            return self.clone();
        }
        // The mean, too, is held against the limit, and the best choice must meet it.
        let middle = |it: &Choice<'_>| {
            let values = table.values(&self.figure, &it.at[load]);
            Some(self.figure.middle(&values)?.max(values.iter().sum::<f64>() / values.len() as f64))
        };
        let mut contenders: Vec<_> = table.choices.iter().filter(|it| it.contends).collect();
        // Who is out for what else he fails sets no standard for the tail.
        if let Figure::FailedOf(_) = self.figure {
            let any = Limit { figure: Figure::FailedOfKind, value: MOST_FAILED, ..*self };
            let any = [any.at(table, load)];
            contenders.retain(|it| failures_at(table, it, &any, load).is_empty());
        }
        let least = contenders.into_iter().filter_map(middle).reduce(f64::min).unwrap_or(0.0);
        let is_of_records = self.figure == Figure::Measure(NOT_FOUND_SHARE);
        let value = if is_of_records { most_not_found(table, load) } else { self.value };
        let near = (2.0 * least).min(least.midpoint(1.0) + value);
        Limit { relation: Relation::Below, value: value.max(near), ..self.clone() }
    }
}
