//! Which conditions a choice has missed; and in words, what was asked and how it was missed.

use super::choices::{Choice, Table};
use super::decide::{Answer, Failure, Findings, Judged, Outcome};
use super::figure::{self, Figure};
use super::statistics::{ALPHA, compare, heads};
use super::unended::TOO_SOON;
use super::wanted::{Condition, Limit, Relation};
use super::words::{list, percent};
use crate::group::deciding;
use crate::measure::{LOST_WRITES, NOT_FOUND_SHARE, STALE_READS_SHARE};
use crate::number;
use crate::trial::{Hidden, RunInfo, Trial};
use std::collections::BTreeMap;

pub(super) const UNTESTED: &str = "not judged, or no operation put it to the test";
const UNDECIDED: &str = "this load cannot show durability";
const HIDDEN: &str = "this load cannot show durability: later writes may hide a loss";
const ORDER: &str = "Write at a majority of honest disks without `sloppy`, with clocks within \
                     1,000 ppm of each other; or choose `vector_clock`";
const INSERT: &str = "Only insert: `workload: {base: d, proportions: {insert: 1}}`";
/// So many choices that are no answer are named.
const OUT_SHOWN: usize = 3;

impl Failure {
    /// With where and how often: `read p99 12.3 ms, wanted below 10 ms (at 8,000/s, 3 of 3
    /// trials)`.
    pub fn sentence(&self) -> String {
        if self.is_certain {
            return self.what.clone();
        }
        let load = if self.load.is_empty() { String::new() } else { format!("{}, ", self.load) };
        format!("{} ({load}{} of {} trials)", self.what, self.missed, self.trials)
    }
}

impl Judged {
    /// It is out only because nobody knows if it has kept some promise.
    pub(super) fn is_untested(&self) -> bool {
        let is_open = |it: &Failure| it.what.ends_with(UNTESTED) || it.what.contains(UNDECIDED);
        !self.failures.is_empty() && self.failures.iter().all(is_open)
    }

    /// It is worse than the first choice by more than chance.
    pub(super) fn is_behind(&self) -> bool {
        self.trails.is_some() || self.ratio.is_some_and(|ratio| ratio.is_real)
    }

    /// How many conditions it has missed, and the farthest by how much.
    pub(super) fn rank(&self) -> (usize, f64) {
        (self.failures.len(), self.failures.iter().fold(0.0, |most, it| it.distance.max(most)))
    }

    /// What misses a condition by its nature is not closer than what may meet it.
    pub(super) fn is_closer(&self, than: &Judged) -> bool {
        let is_hopeless = |it: &Judged| it.failures.iter().any(|it| it.is_certain);
        self.rank() < than.rank() && (!is_hopeless(self) || is_hopeless(than))
    }

    /// Luck may have put it out, or behind.
    pub(super) fn leave_open(&mut self) {
        self.failures.iter_mut().for_each(|failure| failure.varies = true);
        self.ratio = None;
    }

    /// It missed conditions, but met each of them in some trials.
    pub(super) fn is_by_chance(&self) -> bool {
        !self.failures.is_empty() && self.failures.iter().all(|failure| failure.varies)
    }

    /// The same, in so many trials that the median of more of them may meet it: a sign test.
    pub(super) fn may_meet(&self) -> bool {
        let is_open = |it: &Failure| heads(it.missed, it.trials) > ALPHA;
        self.is_by_chance() && self.failures.iter().all(is_open)
    }

    pub(super) fn reasons(&self) -> String {
        self.failures.iter().map(Failure::sentence).collect::<Vec<_>>().join("; ")
    }
}

impl Answer {
    /// Of a run that was interrupted: nobody knows what the rest of it would have said.
    pub(super) fn so_far(self, trials: &[Trial]) -> Answer {
        // A trial that was cut short has no last reads, and so keeps every promise.
        let is_unjudged = trials.iter().any(|it| it.judged.operations.is_some())
            && crate::group::groups(trials).iter().any(|it| it.cut() > 0);
        let sentence = match self.outcome {
            Outcome::Best | Outcome::Undecided | Outcome::Passed if is_unjudged => {
                "No verdict: the run was interrupted before every choice was judged.".to_string()
            }
            Outcome::NoData => {
                "No verdict: the run ended before every choice was measured.".to_string()
            }
            Outcome::Undecided => format!("{} The run was interrupted.", self.sentence),
            _ => format!("No verdict: the run was interrupted. So far: {}", self.sentence),
        };
        let outcome = match self.outcome {
            Outcome::Best => Outcome::Undecided,
            other => other,
        };
        let sure = self.sure.replacen("Sure: the", "So far, the", 1);
        Answer { outcome, sentence, sure, next: None, ..self }
    }

    /// A store that was skipped may have been the best. Targets that were missed stay missed.
    pub(super) fn without_skipped(self, info: &RunInfo) -> Answer {
        let has_missed = self.outcome == Outcome::NoneMeets && info.answer.is_none();
        if info.skipped.is_empty() || self.outcome == Outcome::NotAsExpected {
            return self;
        }
        let names = list(&info.skipped.keys().map(String::as_str).collect::<Vec<_>>());
        let sentence = format!("No verdict on {names}: not measured. Otherwise: {}", self.sentence);
        let outcome = if has_missed { self.outcome } else { Outcome::Undecided };
        Answer { outcome, sentence, ..self }
    }

    /// Whether a choice has missed something, and the lack of a verdict does not leave that open.
    pub fn is_out(&self, judged: &Judged) -> bool {
        let is_open = match self.outcome {
            Outcome::NoData => judged.is_untested(),
            Outcome::Passed => true,
            _ if self.sentence.contains(TOO_SOON) => true,
            outcome => outcome == Outcome::Undecided && judged.is_by_chance(),
        };
        !judged.failures.is_empty() && !is_open
    }

    /// Why the choices that are no answer are none, each in a sentence. Empty where none is one,
    /// and where chance decided about them.
    pub fn ruled_out(&self) -> Vec<String> {
        let out = self.choices.iter().filter(|it| self.is_out(it));
        let reason = |judged: &Judged| format!("{}: {}", judged.name, judged.reasons());
        let is_said = matches!(self.outcome, Outcome::NoneMeets | Outcome::NotAsExpected);
        if is_said { Vec::new() } else { out.map(reason).collect() }
    }

    /// The first of [`Answer::ruled_out`], and how many more there are. None where none is one.
    pub fn ruled_out_sentence(&self) -> Option<String> {
        let mut out = self.ruled_out();
        let more = out.len().saturating_sub(OUT_SHOWN);
        out.truncate(OUT_SHOWN);
        out.extend((more > 0).then(|| format!("{more} more: see report.html")));
        (!out.is_empty()).then(|| out.join(". "))
    }

    /// The choices that missed a limit, but not in all trials, and that the answer does not name.
    pub fn open_sentence(&self) -> Option<String> {
        let is_open = |it: &&Judged| !it.failures.is_empty() && !self.is_out(it);
        let is_unsaid = |it: &&Judged| !mentions(&self.sentence, &it.name);
        let open = self.choices.iter().filter(is_open).filter(is_unsaid);
        let names = list(&open.map(|it| it.name.as_str()).collect::<Vec<_>>());
        (self.outcome == Outcome::Undecided
            && !names.is_empty()
            && !self.sentence.contains(TOO_SOON))
        .then(|| format!("{names} missed a limit, perhaps by chance."))
    }

    /// `Of the differences in CPU per operation, engine explains 62 % and conflict explains 11 %.`
    pub fn effects_sentence(&self) -> Option<String> {
        let part = |it: &super::Effect| format!("{} explains {}", it.decision, percent(it.share));
        let parts: Vec<String> = self.effects.iter().take(4).map(part).collect();
        let parts = list(&parts.iter().map(String::as_str).collect::<Vec<_>>());
        // The words for lost writes and lost updates leave that to the unit.
        let figure = if self.figure == "lost" { "what was lost" } else { &self.figure };
        (!parts.is_empty()).then(|| format!("Of the differences in {figure}, {parts}."))
    }
}

/// Whether a text has this name, and not only a longer one that begins like it.
pub(super) fn mentions(text: &str, name: &str) -> bool {
    let goes_on = |it: char| it.is_alphanumeric() || it == '_';
    let is_whole = |(at, _): (usize, _)| {
        !text[..at].ends_with(goes_on) && !text[at + name.len()..].starts_with(goes_on)
    };
    text.match_indices(name).any(is_whole)
}

impl Limit {
    /// What is held against it of several trials. Most short ones lack a rare event, so their mean,
    /// too, must keep a ceiling on a share.
    pub(super) fn middle(&self, values: &[f64]) -> Option<f64> {
        let middle = self.figure.middle(values)?;
        let is_ceiling = matches!(self.relation, Relation::Below | Relation::AtMost);
        let needs_mean = self.figure.is_share() && is_ceiling && self.allows(middle);
        Some(if needs_mean { values.iter().sum::<f64>() / values.len() as f64 } else { middle })
    }

    /// Whether chance may have put the mean of these on its side of the limit. None: unknown.
    pub(super) fn is_within_chance(&self, seen: &[f64]) -> Option<bool> {
        // A trial may have 0. So far from that, logarithms are as good as the values themselves.
        let shifted = |value: &f64| value + 10.0 * self.value;
        let at_limit = vec![shifted(&self.value); seen.len()];
        // Only one side of the limit is in question.
        Some(compare(&[seen.iter().map(shifted).collect()], &[at_limit])?.p() / 2.0 > ALPHA)
    }
}

/// The limits that a choice does not keep at one load, with their places.
pub(super) fn failures_at(
    table: &Table<'_>,
    choice: &Choice<'_>,
    limits: &[Limit],
    load: usize,
) -> Vec<(usize, Failure)> {
    let failure = |(place, limit): (usize, &Limit)| {
        let limit = &limit.at(table, load);
        let mut trials = match limit.is_promise() {
            true => table.with_twins(&choice.at[load], load),
            false => limit.figure.telling(deciding(&choice.at[load])),
        };
        // A trial that was cut short is not judged to its end.
        trials.retain(|trial| !trial.cut || limit.seen(trial).is_some());
        let missed = trials.iter().filter(|trial| !limit.holds(trial)).count();
        let values: Vec<f64> = trials.iter().filter_map(|trial| limit.seen(trial)).collect();
        let fails = match limit.middle(&values) {
            _ if trials.iter().any(|it| limit.figure.left_out(it).is_some()) => true,
            Some(middle) if !limit.is_promise() => {
                let is_mean = limit.figure.is_averaged() && values.len() == trials.len();
                !limit.allows(middle) || !is_mean && 2 * missed > trials.len()
            }
            _ => missed > 0,
        };
        // Reads are fresh or not, but some are stale more often.
        let stale = trials.iter().map(|it| figure::stale_reads(it)).fold(0.0, f64::max);
        let stale = if limit.figure == Figure::Overlap { stale } else { 0.0 };
        // Trials that leave a promise open are not counted beside those that break it.
        let breaks = |trial: &&&Trial| {
            limit.seen(trial).is_some_and(|value| !limit.allows(value))
                || limit.figure == Figure::Measure(LOST_WRITES) && missed_by_all(trial) > 0
        };
        let broken = trials.iter().filter(breaks).count();
        let missed = if limit.is_promise() && broken > 0 { broken.min(missed) } else { missed };
        let is_mean_out = (limit.figure.is_share() || limit.figure.is_averaged())
            && !limit.allows(values.iter().sum::<f64>() / values.len() as f64)
            && limit.is_within_chance(&values) == Some(false);
        let failure = || Failure {
            what: in_warm_up(limit, &trials).unwrap_or_else(|| self::failure(limit, &trials)),
            load: table.load_name(&table.loads[load]),
            missed,
            trials: trials.len(),
            is_certain: limit.figure == Figure::Overlap && trials.iter().all(|it| !it.overlaps()),
            varies: !limit.is_promise() && missed < trials.len() && !is_mean_out,
            distance: limit.middle(&values).map_or(f64::MAX, |middle| {
                let unit = if limit.value > 0.0 { limit.value } else { 1.0 };
                (middle - limit.value).abs() / unit + stale
            }),
        };
        fails.then(|| (place, failure()))
    };
    limits.iter().enumerate().filter_map(failure).collect()
}

/// A condition is said once: at the load where the largest share of the trials missed it, of equals
/// where it was missed by most.
pub(super) fn worst_of_each(failures: Vec<(usize, Failure)>) -> Vec<Failure> {
    let mut worst: BTreeMap<usize, Failure> = BTreeMap::new();
    for (place, failure) in failures {
        let is_milder = |it: &Failure| {
            (it.missed * failure.trials, it.distance)
                <= (failure.missed * it.trials, failure.distance)
        };
        if worst.get(&place).is_none_or(is_milder) {
            worst.insert(place, failure);
        }
    }
    worst.into_values().collect()
}

/// The tables show no stale reads if only the warm-up had some.
fn in_warm_up(limit: &Limit, trials: &[&Trial]) -> Option<String> {
    let is_asked = limit.figure == Figure::Measure(STALE_READS_SHARE) && limit.is_promise()
        || limit.figure == Figure::Overlap && trials.iter().all(|it| it.overlaps());
    let is_early = super::is_stale_only_in_warm_up(trials);
    (is_asked && is_early).then(|| "stale reads in the warm-up, wanted none".to_string())
}

/// What was seen and what was wanted: `stale reads 0.12 %, wanted 0 %`.
fn failure(limit: &Limit, trials: &[&Trial]) -> String {
    if limit.figure == Figure::Overlap && !trials.iter().any(|it| limit.seen(it) == Some(0.0)) {
        return format!("fresh reads: all reads or all writes failed, so {UNTESTED}");
    } else if limit.figure == Figure::Overlap {
        let seen = trials.iter().map(|trial| figure::stale_reads(trial)).fold(0.0, f64::max);
        let shown = Figure::Measure(STALE_READS_SHARE).show(seen);
        let seen = if seen > 0.0 { format!("; up to {shown} were") } else { String::new() };
        let sums = trials.iter().all(|trial| !trial.overlaps());
        let why = if sums { ", since R + W is not above N" } else { "" };
        return format!("reads can be stale{why}{seen}");
    }
    if let Some(count) = trials.iter().find_map(|trial| limit.figure.left_out(trial)) {
        let (title, cause) = (limit.figure.title(), count.title());
        let bounds = trials.iter().filter_map(|it| limit.figure.lower_bound(it));
        let least = bounds.reduce(f64::min).filter(|it| *it > 0.0).map(|it| limit.figure.show(it));
        let least = least.map(|it| format!(", but at least {it}")).unwrap_or_default();
        return format!("{title} is unknown because of {cause}{}{least}", count.example(trials));
    }
    let values: Vec<f64> = trials.iter().filter_map(|trial| limit.of_acknowledged(trial)).collect();
    if let Some(hidden) = hidden_losses(&limit.figure, trials)
        && values.iter().all(|value| limit.allows(*value))
    {
        return hidden;
    }
    let failing = trials.iter().filter(|trial| limit.fails_too_often(trial));
    let kinds = limit.figure.by_kind(trials);
    let of_kinds = kinds.iter().map(|it| it.failures().unwrap_or(Figure::FailedOfKind));
    let worst = |trial: &&Trial| of_kinds.clone().filter_map(|it| it.of(trial)).reduce(f64::max);
    let failed: Vec<f64> = failing.filter_map(worst).collect();
    if let Some(share) = number::median(&failed) {
        let (share, name) = (percent(share), limit.figure.words());
        return format!("{share} of one kind failed, too many for {name} {}", bound(limit));
    }
    if limit.is_promise() && values.len() < trials.len() && values.iter().all(|it| *it == 0.0) {
        let is_linearizability =
            limit.figure == Figure::Measure(crate::measure::BROKEN_LINEARIZABILITY);
        if is_linearizability && trials.iter().any(|trial| figure::has_lost_writes(trial)) {
            return "not linearizable: acknowledged writes were missing at the end".to_string();
        }
        let is_idle = trials.iter().any(|trial| figure::no_write_succeeded(trial));
        let why = if is_idle { "no write succeeded while it was measured, so " } else { "" };
        return format!("{}: {why}{UNTESTED}", limit.figure.subject());
    }
    let seen = match limit.is_promise() {
        true => number::spread(&values).map(|(_, most)| most),
        false => limit.middle(&values),
    };
    // Then trials without the figure have decided.
    let seen = seen.filter(|it| values.len() == trials.len() || !limit.allows(*it));
    let seen = seen.map(|value| {
        let shown = limit.figure.show(value);
        let seems_equal = value != limit.value && shown == limit.figure.show(limit.value);
        let more = if value > limit.value { "just over " } else { "just under " };
        let least = hidden_losses(&limit.figure, trials).map_or("", |_| "at least ");
        slowest_kind(limit, trials)
            .with_value(&format!("{}{shown}", if seems_equal { more } else { least }))
    });
    let seen = seen.unwrap_or_else(|| format!("{} without data", limit.figure.title()));
    let missed = values.iter().filter(|value| !limit.allows(**value)).count();
    let is_mean = limit.middle(&values) > limit.figure.middle(&values);
    let which = match limit.is_promise() {
        true if missed > 1 => " in the worst trial",
        false if is_mean => " in the mean",
        _ => "",
    };
    let when = limit.figure.example(trials);
    format!("{seen}{which}{when}, wanted {}", bound(limit))
}

/// What has missed a limit. A ceiling on `write` holds for each kind of write.
fn slowest_kind(limit: &Limit, trials: &[&Trial]) -> Figure {
    let each = limit.figure.by_kind(trials);
    let are_several = each.len() > 1 && !limit.allows(f64::MAX);
    let sum = |of: &Figure| trials.iter().filter_map(|it| of.of(it)).sum::<f64>();
    let slowest = each.into_iter().max_by(|a, b| sum(a).total_cmp(&sum(b)));
    slowest.filter(|_| are_several).unwrap_or_else(|| limit.figure.clone())
}

/// Only a read of all copies that misses a write shows that it is gone.
fn missed_by_all(trial: &Trial) -> u64 {
    match trial.judged.hidden {
        Some(Hidden::Missed(reads)) if trial.cell.r == trial.cell.n && !trial.sloppy => reads,
        _ => 0,
    }
}

pub(super) fn hidden_losses(figure: &Figure, trials: &[&Trial]) -> Option<String> {
    let hidden = trials.iter().filter_map(|trial| trial.judged.hidden).max();
    let gone: u64 = trials.iter().map(|trial| missed_by_all(trial)).sum();
    Some(match hidden.filter(|_| *figure == Figure::Measure(LOST_WRITES))? {
        Hidden::Unread => {
            format!("after a fault each key was written first, so {HIDDEN}. {INSERT}")
        }
        Hidden::Covered => {
            format!("enough nodes forgot data to lose a write, so {HIDDEN}. {INSERT}")
        }
        Hidden::Clocks => {
            format!("a wrong clock can lose writes of this quorum, so {UNDECIDED}. {ORDER}")
        }
        Hidden::Missed(_) if gone > 0 => {
            format!("writes were gone until later ones hid that: {gone} of the reads missed them")
        }
        Hidden::Missed(reads) => {
            let what = "missed writes that other copies may have";
            format!("up to {reads} of the reads of a trial {what}, so {HIDDEN}")
        }
    })
}

fn bound(limit: &Limit) -> String {
    let relation = match limit.relation {
        Relation::Below => "below ",
        Relation::NearBest => return "nearly as low as in the best choice".to_string(),
        Relation::AtMost => "at most ",
        Relation::Equal if limit.value == 0.0 => return "none".to_string(),
        Relation::Equal => "",
        Relation::AtLeast => "at least ",
        Relation::Above => "above ",
    };
    format!("{relation}{}", limit.figure.show(limit.value))
}

/// What the conditions ask, as what a choice did: `met all targets and never read stale data`.
pub(super) fn clauses(found: &Findings<'_>) -> String {
    clauses_of(&found.goal.conditions, found.has_targets)
}

pub(super) fn clauses_of(conditions: &[Condition], has_targets: bool) -> String {
    let clause = |condition: &Condition| match condition {
        Condition::Targets => has_targets.then(|| "met all targets".to_string()),
        Condition::Fresh => Some("kept every read fresh".to_string()),
        Condition::Limit(limit) => {
            Some(match (&limit.figure, limit.is_promise() && limit.value == 0.0) {
                (Figure::Measure(NOT_FOUND_SHARE), false)
                    if limit.relation == Relation::NearBest =>
                {
                    "found the records".into()
                }
                _ if limit.relation == Relation::NearBest => {
                    "met the default limit on failures".into()
                }
                (Figure::Failed, true) => "failed no operation".to_string(),
                (Figure::Measure(it), true) if *it == STALE_READS_SHARE => {
                    "never read stale data".to_string()
                }
                (Figure::Measure(it), true) => match it.name.strip_prefix("broken_") {
                    Some(promise) => format!("kept {}", promise.replace('_', " ")),
                    None => format!("had no {}", it.name.replace('_', " ")),
                },
                (figure, _) if figure.counts_violations() => {
                    format!("kept {} {}", figure.title(), bound(limit))
                }
                _ => format!("kept {} {}", limit.figure.words(), bound(limit)),
            })
        }
    };
    let all = crate::group::distinct(conditions.iter().filter_map(clause));
    list(&all.iter().map(String::as_str).collect::<Vec<_>>())
}
