//! The answer in sentences. Plain words: what was asked, who does it, by how much, how sure.

use super::decide::{Answer, Findings, Judged, Outcome, Ratio, Row, is_of_rates};
use super::figure::{self, Figure};
use super::statistics::ALPHA;
use super::wanted::{Condition, Limit, Order, Relation};
use crate::report::number;
use crate::report::trial::{RunInfo, Trial};

/// A difference of this size is worth more trials.
const WORTH_SEEING: f64 = 1.05;
/// A difference of this size at one load is not averaged away.
const CLEARLY: f64 = 1.1;
/// An interval up to such a ratio says nothing.
const MANY_TIMES: f64 = 10.0;
/// So many choices that are no answer are named.
const OUT_SHOWN: usize = 3;
/// More repeats than this are no advice.
const MANY_REPEATS: f64 = 200.0;

type Said = (Outcome, String, String, Option<String>);

pub(super) fn say(found: &Findings<'_>) -> Said {
    let Some(first) = found.rows.first() else {
        return (Outcome::NoData, "No verdict: nothing was measured.".into(), String::new(), None);
    };
    if found.passing == 0 {
        return none_meets(found, first);
    }
    let missed = |row: &&Row| 1_000 * row.judged.missed / row.judged.trials.max(1);
    let by_chance = found.rows[found.passing..].iter().filter(|row| row.judged.is_by_chance());
    if let Some(out) = by_chance.min_by_key(missed).filter(|_| first.judged.missed > 0) {
        return chance_decides(found, &first.judged, &out.judged);
    }
    let rivals = &found.rows[1..found.passing];
    let is_tied = |row: &&Row| !row.judged.ratio.is_some_and(|ratio| ratio.is_real);
    let tied: Vec<&Judged> = rivals.iter().filter(is_tied).map(|row| &row.judged).collect();
    if tied.is_empty() {
        depends_on_load(found, first, rivals).unwrap_or_else(|| best(found, first, rivals))
    } else {
        alone_at_zero(found, first, rivals)
            .or_else(|| depends_on_load(found, first, rivals).filter(|_| found.repeats >= 3))
            .unwrap_or_else(|| undecided(found, first, &tied))
    }
}

/// At some load each trial of another choice is clearly better than each of the first one.
fn depends_on_load(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> Option<Said> {
    let is_better = |other: f64, own: f64| match found.goal.order {
        Order::Highest => other > own * CLEARLY,
        Order::Cheapest | Order::Lowest => other * CLEARLY < own,
    };
    let wins = |rival: &Row| {
        let loads = rival.cells.iter().zip(&first.cells);
        loads
            .filter(|(other, own)| other.iter().all(|a| own.iter().all(|b| is_better(*a, *b))))
            .count()
    };
    let rival = rivals.iter().find(|rival| wins(rival) > 0)?;
    let sentence = format!(
        "It depends on the load: {} is better at {} of {} loads, and {} elsewhere.",
        rival.judged.name,
        wins(rival),
        found.loads,
        first.judged.name
    );
    let next = "Keep only the load that you expect.".to_string();
    Some((Outcome::Undecided, sentence, String::new(), Some(next)))
}

/// There is no ratio to 0. But chance puts three trials below three others only once in 20 runs.
fn alone_at_zero(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> Option<Said> {
    let always = |row: &Row, is_zero: bool| {
        let mut values = row.cells.iter().flatten();
        values.clone().count() >= 3 && values.all(|value| (*value == 0.0) == is_zero)
    };
    let next = rivals.first()?;
    (always(first, true) && rivals.iter().all(|row| always(row, false))).then(|| {
        let (name, other) = (&first.judged.name, &next.judged.name);
        let (best, had) = (is_the_best(found), value(&found.goal.figure, next));
        let sure = "None in each of its trials, and some in each of all others.".to_string();
        (Outcome::Best, format!("{name} {best}: none. {other}: {had}."), sure, None)
    })
}

/// A run without a choice to judge.
pub(super) fn nothing(info: &RunInfo, trials: &[Trial], has_goal: bool) -> Answer {
    let has_failed = |trial| Figure::Failed.of(trial) == Some(1.0);
    let (why, next) = match has_goal {
        _ if !trials.is_empty() && trials.iter().all(has_failed) => {
            ("no operation succeeded", "See the errors in summary.txt.")
        }
        true => ("no load was offered to all choices", "Offer each choice the same loads."),
        false if info.answer.is_none() && info.has_both_backends() => (
            "the run compares simulated and measured figures, not choices",
            "See the gaps between the backends in summary.txt.",
        ),
        false if info.answer.is_some() => (
            "no trial has the figure that `answer` names",
            "See measures.csv for what was measured.",
        ),
        false => (
            "the experiment does not say what it wants to know",
            "Name a figure of measures.csv, such as `answer: {lowest: detection_time_s}`.",
        ),
    };
    Answer {
        outcome: Outcome::NoData,
        sentence: format!("No verdict: {why}."),
        sure: String::new(),
        next: Some(next.to_string()),
        unmet: Vec::new(),
        figure: String::new(),
        choices: Vec::new(),
        effects: Vec::new(),
    }
}

impl Judged {
    /// It missed conditions, but met each of them in some trials.
    fn is_by_chance(&self) -> bool {
        !self.failures.is_empty() && self.failures.iter().all(|failure| failure.varies)
    }
}

impl Answer {
    /// Of a run that was interrupted: nobody knows what the rest of it would have said.
    pub(super) fn so_far(self) -> Answer {
        let sentence = match self.outcome {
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
        let next = "To go on: `quorate experiment --resume FOLDER`, with the folder of this run."
            .to_string();
        Answer { outcome, sentence, next: Some(next), ..self }
    }

    /// Why the choices that are no answer are none, each in a sentence. Empty where none is one,
    /// and where chance decided about them.
    pub fn ruled_out(&self) -> Vec<String> {
        let is_open = |judged: &Judged| self.outcome == Outcome::Undecided && judged.is_by_chance();
        let out = self.choices.iter().filter(|it| !it.failures.is_empty() && !is_open(it));
        let reason = |judged: &Judged| {
            let reasons: Vec<String> =
                judged.failures.iter().map(super::Failure::sentence).collect();
            format!("{}: {}", judged.name, reasons.join("; "))
        };
        if self.outcome == Outcome::NoneMeets { Vec::new() } else { out.map(reason).collect() }
    }

    /// The first of [`Answer::ruled_out`], and how many more there are. None where none is one.
    pub fn ruled_out_sentence(&self) -> Option<String> {
        let mut out = self.ruled_out();
        let more = out.len().saturating_sub(OUT_SHOWN);
        out.truncate(OUT_SHOWN);
        out.extend((more > 0).then(|| format!("{more} more: see report.html")));
        (!out.is_empty()).then(|| out.join(". "))
    }

    /// `Of the differences in CPU per operation, engine makes 62 %, conflict 11 %.`
    pub fn effects_sentence(&self) -> Option<String> {
        let part =
            |effect: &super::Effect| format!("{} makes {}", effect.decision, percent(effect.share));
        let parts: Vec<String> = self.effects.iter().take(4).map(part).collect();
        let parts = list(&parts.iter().map(String::as_str).collect::<Vec<_>>());
        let figure = &self.figure;
        (!parts.is_empty()).then(|| format!("Of the differences in {figure}, {parts}."))
    }
}

fn best(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> Said {
    let name = &first.judged.name;
    let (all, passing) = (found.rows.len(), found.passing);
    let did = clauses(found);
    let value = value(&found.goal.figure, first);
    let sentence = match rivals.first().and_then(|row| Some((&row.judged.name, row.judged.ratio?)))
    {
        None if all == 1 && did.is_empty() => format!("{name}: {value}."),
        None if all == 1 => format!("{name} {did}: {value}."),
        None => format!("{name} is the only one of {all} choices that {did}."),
        Some((next, ratio)) => {
            let that = match (did.is_empty(), passing == all) {
                (true, _) => format!("of {all} choices"),
                (false, true) if all == 2 => format!("of 2 choices, which both {did}"),
                (false, true) => format!("of {all} choices, which all {did}"),
                (false, false) => format!("of the {passing} choices that {did}"),
            };
            let less = difference(found.goal.order, ratio);
            let less = if found.loads > 1 { format!("on average {less}") } else { less };
            format!("{name} {} {that}: {value}, {less} than {next}.", is_the_best(found))
        }
    };
    (Outcome::Best, sentence, sure(found, first, rivals), None)
}

/// The first choice met the conditions in most of its trials, and another one in few of them.
fn chance_decides(found: &Findings<'_>, first: &Judged, out: &Judged) -> Said {
    let sentence = format!(
        "No verdict between {} and {}: chance decides in which trials they keep what was asked.",
        first.name, out.name
    );
    let reasons: Vec<String> = out.failures.iter().map(super::Failure::sentence).collect();
    let sure = format!(
        "{} missed a condition in {} of {} trials. {}: {}.",
        first.name,
        first.missed,
        first.trials,
        out.name,
        reasons.join("; ")
    );
    let calm = match found.disturbed {
        0 => String::new(),
        disturbed => format!(" Or find a calmer machine: {disturbed} trials were disturbed."),
    };
    let next = format!("Longer trials or more repeats would tell; so would other limits.{calm}");
    (Outcome::Undecided, sentence, sure, Some(next))
}

fn undecided(found: &Findings<'_>, first: &Row, tied: &[&Judged]) -> Said {
    let names: Vec<&str> = std::iter::once(&first.judged)
        .chain(tied.iter().copied())
        .map(|it| it.name.as_str())
        .collect();
    let did = match clauses(found) {
        did if did.is_empty() => String::new(),
        did if names.len() == 2 => format!("both {did}, and "),
        did => format!("all {did}, and "),
    };
    let what = match found.goal.order {
        Order::Cheapest => "is cheaper".to_string(),
        Order::Lowest => format!("has the lower {}", found.goal.figure.title()),
        Order::Highest => format!("has the higher {}", found.goal.figure.title()),
    };
    let sentence =
        format!("No verdict between {}: {did}this run cannot tell which {what}.", list(&names));
    let is_missing = |judged: &&&Judged| judged.values.iter().all(|value| value.is_nan());
    let missing: Vec<&str> = tied.iter().filter(is_missing).map(|it| it.name.as_str()).collect();
    let widest = tied.iter().filter_map(|it| it.ratio).map(|ratio| ratio.high.max(1.0 / ratio.low));
    let sure = match widest.reduce(f64::max) {
        Some(_) if found.offers_rates => {
            let twins = found.floor.map(|it| percent(it - 1.0));
            let twins = twins.map(|apart| format!(" Two equal clusters were {apart} apart."));
            let known = "Each limit lies between a rate that was kept and the next one offered.";
            known.to_string() + &twins.unwrap_or_default()
        }
        Some(ratio) if ratio > MANY_TIMES => {
            format!("The trials differ too much among themselves to tell{}.", trials(found))
        }
        Some(ratio) => format!(
            "If they differ at all, then by at most {}{}.",
            percent(ratio - 1.0),
            trials(found)
        ),
        None if !missing.is_empty() => {
            format!("No trial of {} had any {}.", list(&missing), found.goal.figure.title())
        }
        None if found.repeats > 1 => "Some values are 0 or missing: there is no ratio.".to_string(),
        None => "With a single trial of a choice, chance is unknown.".to_string(),
    };
    (Outcome::Undecided, sentence, sure, Some(advice(found, tied)))
}

/// What would bring a verdict.
fn advice(found: &Findings<'_>, tied: &[&Judged]) -> String {
    let closest = |judged: &&Judged| {
        let index = found.rows.iter().position(|row| row.judged.name == judged.name)?;
        let comparison = found.comparisons.get(index.checked_sub(1)?)?.as_ref()?;
        let seen = comparison.difference.abs().exp().max(WORTH_SEEING);
        Some((comparison.effort(seen) * found.repeats as f64, seen))
    };
    let is_near = |it: Ratio| it.high.max(1.0 / it.low) < WORTH_SEEING;
    if tied.iter().all(|judged| judged.ratio.is_some_and(is_near)) {
        return "They are as good as equal: choose by another figure.".to_string();
    }
    let most = tied.iter().filter_map(closest).max_by(|a, b| a.0.total_cmp(&b.0));
    let calmer = match found.disturbed {
        0 => String::new(),
        disturbed => format!(", and so would a calmer machine: {disturbed} trials were disturbed"),
    };
    match most {
        None if found.repeats > 1 => {
            "Make it a condition in `where`, and compare by another figure.".to_string()
        }
        None if tied.iter().any(|judged| judged.values.iter().all(|value| value.is_nan())) => {
            "Longer trials may show it: see what `measures.csv` has.".to_string()
        }
        None => "Measure each choice several times: `repeats: 5`.".to_string(),
        Some(_) if is_of_rates(found.goal) => "Rates within a tenth count as equal.".to_string(),
        Some((repeats, ratio)) if repeats <= MANY_REPEATS => {
            let repeats = repeats.ceil().max(found.repeats as f64 + 1.0);
            format!(
                "About {repeats} repeats would show a difference of {}{calmer}.",
                percent(ratio - 1.0)
            )
        }
        Some(_) => format!("Longer trials would help more than repeats{calmer}."),
    }
}

fn none_meets(found: &Findings<'_>, first: &Row) -> Said {
    let all = found.rows.len();
    let judged = &first.judged;
    let reasons: Vec<String> = judged.failures.iter().map(super::Failure::sentence).collect();
    let sentence = match all {
        1 => format!("{} does not do what was asked: {}.", judged.name, reasons.join("; ")),
        _ => format!(
            "None of {all} choices {}. {} came closest: {}.",
            clauses(found),
            judged.name,
            reasons.join("; ")
        ),
    };
    let next = "Ask for less, offer a lower rate, or try other choices.";
    (Outcome::NoneMeets, sentence, String::new(), Some(next.to_string()))
}

/// Why the best choice is more than luck.
fn sure(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> String {
    let mut text = String::new();
    if let Some(ratio) = rivals.first().and_then(|row| row.judged.ratio) {
        // The ratio is the other's to the best one's.
        let (low, high) = match found.goal.order {
            Order::Highest => (1.0 / ratio.high - 1.0, 1.0 / ratio.low - 1.0),
            Order::Cheapest | Order::Lowest => (1.0 - 1.0 / ratio.low, 1.0 - 1.0 / ratio.high),
        };
        let (low, high, trials) = (percent(low), percent(high), trials(found));
        let low = low.trim_end_matches(" %");
        text = format!("Sure: the difference is {low} to {high}{trials}.");
        let by_load = first.judged.values.iter().zip(&rivals[0].judged.values);
        let by_load: Vec<f64> = by_load.map(|(own, other)| own / other - 1.0).collect();
        if let Some((least, most)) = number::spread(&by_load).filter(|_| found.loads > 1) {
            let (least, most) = (number::difference(least), number::difference(most));
            text.push_str(&format!(
                " That is the average; by load it goes from {least} to {most}."
            ));
        }
    }
    let Judged { missed, trials, .. } = first.judged;
    if missed > 0 {
        text.push_str(&format!(" {missed} of its {trials} trials missed a condition."));
    }
    if found.restless > 0 {
        text.push_str(&format!(
            " But disturbed trials count ({}), because their cells have no calm one.",
            found.restless
        ));
    }
    text.trim().to_string()
}

/// ` (95 % interval, 5 repeats at 2 loads; two equal clusters differed by 1 %)`.
fn trials(found: &Findings<'_>) -> String {
    let loads = if found.loads > 1 { format!(" at {} loads", found.loads) } else { String::new() };
    let floor = found.floor.map_or(String::new(), |floor| {
        format!("; two equal clusters differed by {}", percent(floor - 1.0))
    });
    let steadied = if found.is_steadied { "; as if the machine were equally quick" } else { "" };
    let sure = (1.0 - ALPHA) * 100.0;
    let repeats = found.repeats;
    let plural = if repeats == 1 { "" } else { "s" };
    format!(" ({sure:.0} % interval, {repeats} repeat{plural}{loads}{floor}{steadied})")
}

impl super::Failure {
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

/// What was seen and what was wanted: `stale reads 0.12 %, wanted 0 %`.
pub(super) fn failure(limit: &Limit, trials: &[&Trial]) -> String {
    if limit.figure == Figure::Overlap {
        let seen = trials.iter().map(|trial| figure::stale_reads(trial)).fold(0.0, f64::max);
        let seen =
            if seen > 0.0 { format!("; up to {} were", percent(seen)) } else { String::new() };
        let sums = trials.iter().all(|trial| trial.cell.r + trial.cell.w <= trial.cell.n);
        let why = if sums { ", since R + W is not above N" } else { "" };
        return format!("reads can be stale{why}{seen}");
    }
    if trials.iter().any(|trial| limit.figure.lacks_deaths(trial)) {
        return "some deaths were not detected while they lasted".to_string();
    }
    let values: Vec<f64> = trials.iter().filter_map(|trial| limit.figure.of(trial)).collect();
    let failing = trials.iter().filter(|trial| limit.fails_too_often(trial));
    let failed: Vec<f64> = failing.filter_map(|trial| Figure::FailedOfKind.of(trial)).collect();
    if let Some(share) = number::median(&failed) {
        let (share, name) = (percent(share), limit.figure.words());
        return format!("{share} of one kind failed, too many for {name} {}", bound(limit));
    }
    if limit.is_promise() && values.len() < trials.len() && values.iter().all(|it| *it == 0.0) {
        return format!("{}: not judged, or no operation put it to the test", limit.figure.title());
    }
    let seen = match limit.is_promise() {
        true => number::spread(&values).map(|(_, most)| most),
        false => number::median(&values),
    };
    let seen = seen.map(|value| limit.figure.with_value(&limit.figure.show(value)));
    let seen = seen.unwrap_or_else(|| format!("{} without data", limit.figure.title()));
    format!("{seen}, wanted {}", bound(limit))
}

fn bound(limit: &Limit) -> String {
    let relation = match limit.relation {
        Relation::Below => "below ",
        Relation::AtMost => "at most ",
        Relation::Equal if limit.value == 0.0 => return "none".to_string(),
        Relation::Equal => "",
        Relation::AtLeast => "at least ",
        Relation::Above => "above ",
    };
    format!("{relation}{}", limit.figure.show(limit.value))
}

/// What the conditions ask, as what a choice did: `met all targets and never read stale data`.
fn clauses(found: &Findings<'_>) -> String {
    let clause = |condition: &Condition| match condition {
        Condition::Targets => found.has_targets.then(|| "met all targets".to_string()),
        Condition::Fresh => Some("kept every read fresh".to_string()),
        Condition::Limit(limit) => {
            Some(match (&limit.figure, limit.is_promise() && limit.value == 0.0) {
                (Figure::Failed, true) => "failed no operation".to_string(),
                (Figure::Measure(it), true) if *it == crate::report::measure::STALE_READS_SHARE => {
                    "never read stale data".to_string()
                }
                (Figure::Measure(it), true) => match it.name.strip_prefix("broken_") {
                    Some(promise) => format!("kept {}", promise.replace('_', " ")),
                    None => format!("had no {}", it.name.replace('_', " ")),
                },
                _ => format!("kept {} {}", limit.figure.words(), bound(limit)),
            })
        }
    };
    let all: Vec<String> = found.goal.conditions.iter().filter_map(clause).collect();
    list(&all.iter().map(String::as_str).collect::<Vec<_>>())
}

fn is_the_best(found: &Findings<'_>) -> String {
    match found.goal.order {
        Order::Cheapest => "is the cheapest".to_string(),
        Order::Lowest => format!("has the lowest {}", found.goal.figure.title()),
        Order::Highest => format!("has the highest {}", found.goal.figure.title()),
    }
}

/// `95.4 µs of CPU per operation`; of several loads the least and the most.
fn value(figure: &Figure, row: &Row) -> String {
    let Some((low, high)) = number::spread(&row.judged.values) else { return "no data".into() };
    let range = match (figure.show(low), figure.show(high)) {
        (low, high) if low == high => low,
        (low, high) => format!("{} to {high}", low.split(' ').next().unwrap_or_default()),
    };
    match figure {
        Figure::Cpu => format!("{range} of CPU per operation"),
        Figure::Rate => range,
        _ => figure.with_value(&range),
    }
}

/// The ratio is the other's to the best one's.
fn difference(order: Order, ratio: Ratio) -> String {
    match order {
        Order::Highest => format!("{} more", percent(1.0 / ratio.ratio - 1.0)),
        Order::Cheapest | Order::Lowest => format!("{} less", percent(1.0 - 1.0 / ratio.ratio)),
    }
}

pub(super) fn percent(share: f64) -> String {
    let percent = share * 100.0;
    if percent < 9.95 || (99.5..99.95).contains(&percent) {
        format!("{percent:.1} %")
    } else {
        format!("{} %", number::grouped(percent))
    }
}

/// `a`, `a and b`, `a, b and c`.
fn list(all: &[&str]) -> String {
    match all {
        [] => String::new(),
        [one] => one.to_string(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}
