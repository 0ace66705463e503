//! The answer in sentences. Plain words: what was asked, who does it, by how much, how sure.

use super::conditions::{UNTESTED, clauses};
use super::decide::{Answer, Findings, Judged, Outcome, Ratio, Row};
use super::doubts::Doubt;
use super::figure::Figure;
use super::loads::{self, ONE_LOAD, at_each_load, by_load, depends_on_load, differences};
use super::luck::behind;
use super::statistics::ALPHA;
use super::wanted::Order;
use super::zero::{self, alone_at_zero, is_far_behind};
use crate::number;
use crate::trial::{RunInfo, Trial};

/// A difference of this size is worth more trials.
pub(super) const WORTH_SEEING: f64 = 1.05;
/// An interval up to such a ratio says nothing.
const MANY_TIMES: f64 = 3.0;
/// More repeats than this are no advice.
const MANY_REPEATS: f64 = 200.0;

const BETWEEN_RATES: &str =
    "Only the offered rates were tried, and near a limit chance decides which are kept.";

pub(super) const LONGER: &str =
    "Longer trials or more `repeats` would tell; so would other limits.";

const CALMER: &str = "Find a calmer machine, or raise `retry_disturbed` and `repeats`.";

const NO_QUESTION: &str = "the experiment does not say what it wants to know";

pub(super) type Said = (Outcome, String, String, Option<String>);

pub(super) fn say(found: &Findings<'_>) -> Said {
    let Some(first) = found.rows.first() else {
        return (Outcome::NoData, "No verdict: nothing was measured.".into(), String::new(), None);
    };
    let doubted = |(sentence, next): &Doubt| {
        (Outcome::Undecided, sentence.clone(), String::new(), Some(next.to_string()))
    };
    if let Some(doubt) = &found.unfair {
        return doubted(doubt);
    } else if found.passing == 0 {
        return none_meets(found, first);
    }
    let is_unlucky =
        |row: &&Row| row.is_disturbed && !row.judged.failures.iter().any(|it| it.is_certain);
    if let Some(out) =
        found.rows[found.passing..].iter().find(is_unlucky).filter(|_| first.needs_calm)
    {
        let (best, out) = (&first.judged.name, &out.judged.name);
        let sentence = format!(
            "No verdict between {best} and {out}: the first kept what was asked only in calm \
             trials, and the second had none."
        );
        return (Outcome::Undecided, sentence, String::new(), Some(CALMER.to_string()));
    }
    let is_open =
        |row: &&Row| row.judged.is_untested() && row.failed < 1.0 && !is_behind(found, first, row);
    if let Some(open) = found.rows[found.passing..].iter().find(is_open) {
        let (outcome, sentence, _, next) = untested(&open.judged);
        return (outcome, sentence, format!("{} {}.", first.judged.name, clauses(found)), next);
    }
    let rivals = &found.rows[1..found.passing];
    let is_tied = |row: &&Row| match row.judged.ratio {
        _ if row.judged.is_behind() => false,
        Some(_) => true,
        None => !is_far_behind(found, first, row),
    };
    let tied: Vec<&Judged> = rivals.iter().filter(is_tied).map(|row| &row.judged).collect();
    let unlucky = found.unlucky.iter().map(|place| &found.rows[*place]);
    let unlucky: Vec<&Judged> =
        unlucky.filter(|row| !is_behind(found, first, row)).map(|row| &row.judged).collect();
    if !unlucky.is_empty() {
        too_few_trials(found, &first.judged, &tied, &unlucky)
    } else if let Some(doubt) = found.second_thought.as_ref().filter(|_| tied.is_empty()) {
        doubted(doubt)
    } else if tied.is_empty() {
        alone_at_zero(found, first, rivals)
            .or_else(|| depends_on_load(found, first, rivals))
            .unwrap_or_else(|| best(found, first, rivals))
    } else {
        depends_on_load(found, first, rivals)
            .filter(|_| found.repeats >= 3)
            .unwrap_or_else(|| undecided(found, first, &tied))
    }
}

/// Whether a choice would lose to the first one at every load, even if it met the conditions.
fn is_behind(found: &Findings<'_>, first: &Row, row: &Row) -> bool {
    let sign = if found.goal.order == Order::Highest { -1.0 } else { 1.0 };
    let level = ALPHA / (found.rows.len() - 1) as f64;
    let mut by_load = row.judged.values.iter().zip(&first.judged.values);
    (!super::decide::is_of_rates(found.goal) || found.table.is_closed())
        && by_load.all(|(own, best)| sign * (own - best) > 0.0)
        && super::fairness::compare(&found.goal.figure, row, first)
            .is_some_and(|it| sign * it.difference > 0.0 && it.p() <= level)
}

/// A run without a choice to judge.
pub(super) fn nothing(info: &RunInfo, trials: &[Trial], has_goal: bool) -> Answer {
    let has_failed = |trial| Figure::Failed.of(trial) == Some(1.0);
    let all_failed = !trials.is_empty() && trials.iter().all(has_failed);
    let (why, next) = match has_goal {
        _ if all_failed => ("no operation succeeded", "See the errors in summary.txt."),
        true => ("no load was offered to all choices", "Offer each choice the same loads."),
        false if info.answer.is_none() && info.has_both_backends() => (
            "the run compares simulated and measured figures, not choices",
            "See the gaps between the backends in summary.txt.",
        ),
        false if info.answer.is_some() => {
            ("no trial has the figure that `answer` names", super::unended::how_to_measure(info))
        }
        false => (
            NO_QUESTION,
            "Name a figure of measures.csv, such as `answer: {lowest: detection_time_s}`.",
        ),
    };
    Answer {
        outcome: if all_failed { Outcome::NoneMeets } else { Outcome::NoData },
        sentence: format!("No verdict: {why}."),
        sure: String::new(),
        next: Some(next.to_string()),
        invalid: None,
        expected: None,
        unmet: Vec::new(),
        figure: String::new(),
        choices: Vec::new(),
        effects: Vec::new(),
    }
}

fn best(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> Said {
    let name = &first.judged.name;
    let (all, passing) = (found.rows.len(), found.passing);
    if let Some(sentence) = at_each_load(found) {
        return (Outcome::Best, sentence, sure(found, first, rivals), None);
    }
    let (did, value) = (clauses(found), value(&found.goal.figure, first));
    let sentence = match rivals.first().and_then(|row| Some((&row.judged.name, row.judged.ratio?)))
    {
        None if all == 1 && did.is_empty() => format!("{name}: {value}."),
        None if all == 1 => format!("{name} {did}: {value}."),
        None if first.judged.values.iter().any(|it| it.is_finite()) => {
            format!("{name} is the only one of {all} choices that {did}: {value}.")
        }
        None => format!("{name} is the only one of {all} choices that {did}."),
        Some((next, ratio)) => {
            let that = match (did.is_empty(), passing == all) {
                (true, _) => format!("of {all} choices"),
                _ if rivals.iter().any(|it| it.judged.is_unshown) => {
                    format!("of the {passing} choices that are not ruled out; it {did}")
                }
                (false, true) if all == 2 => format!("of 2 choices, which both {did}"),
                (false, true) => format!("of {all} choices, which all {did}"),
                (false, false) => format!("of the {passing} choices that {did}"),
            };
            let less = difference(found.goal.order, ratio);
            let less = format!("{}{less}", loads::on_average(found));
            let other = match found.offers_rates {
                true => format!("; {next} kept {}", self::value(&found.goal.figure, &rivals[0])),
                false => format!(", {less} than {next}"),
            };
            format!("{name} {} {that}: {value}{other}.", is_the_best(found))
        }
    };
    (Outcome::Best, sentence, sure(found, first, rivals), None)
}

/// Other choices have missed a limit, but chance could have done that.
fn too_few_trials(found: &Findings<'_>, first: &Judged, tied: &[&Judged], out: &[&Judged]) -> Said {
    let names = |all: &[&Judged]| list(&all.iter().map(|it| &it.name[..]).collect::<Vec<_>>());
    let sentence = format!(
        "No verdict between {}: these trials cannot tell whether {} missed a limit by chance.",
        names(&[&[first], tied, out].concat()),
        names(out)
    );
    let reason = |it: &&Judged| match &it.values[..] {
        _ if !it.failures.is_empty() => format!("{}: {}.", it.name, it.reasons()),
        [rate] => format!("{} kept only {}.", it.name, found.goal.figure.show(*rate)),
        _ => format!("{} kept lower rates.", it.name),
    };
    let Judged { name, missed, trials, .. } = first;
    let own = format!("{name} missed a condition in {missed} of {trials} trials.");
    let sure: Vec<String> =
        (*missed > 0).then_some(own).into_iter().chain(out.iter().map(reason)).collect();
    let sure = sure.join(" ");
    let next = match found.disturbed {
        _ if found.table.repeats() < 3 => {
            "Measure with more `repeats`: it takes 3 at least.".to_string()
        }
        0 => LONGER.to_string(),
        _ => format!("More `repeats` would tell; so would a calmer machine: {}.", disturbed(found)),
    };
    (Outcome::Undecided, sentence, sure, Some(next))
}

fn undecided(found: &Findings<'_>, first: &Row, tied: &[&Judged]) -> Said {
    let names: Vec<&str> = std::iter::once(&first.judged)
        .chain(tied.iter().copied())
        .map(|it| it.name.as_str())
        .collect();
    let did = match clauses(found) {
        did if did.is_empty() || tied.iter().any(|it| it.is_unshown) => String::new(),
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
    let missing = loads::unmeasured(found);
    let width = |it: &&Judged| it.ratio.map(|ratio| ratio.high.max(1.0 / ratio.low));
    let sure = match tied.iter().try_fold(1.0, |most, it| Some(width(it)?.max(most))) {
        Some(_) if found.offers_rates => {
            let twins = found.floor.map(|it| percent(it - 1.0));
            let twins = twins.map(|apart| format!(" Two equal clusters were {apart} apart."));
            BETWEEN_RATES.to_string() + &twins.unwrap_or_default()
        }
        Some(ratio) if ratio > MANY_TIMES => {
            format!("The trials differ too much among themselves to tell{}.", trials(found))
        }
        Some(1.0) => "All their trials gave the same value; it may be too coarse.".to_string(),
        Some(ratio) => {
            let (most, trials) = (percent(ratio - 1.0), trials(found));
            let by_load = by_load(&first.judged, tied);
            format!("If they differ at all, then by at most {most}{trials}.{by_load}")
        }
        None if missing.is_some() => missing.unwrap_or_default(),
        None if is_too_busy(found) => {
            let rows = found.rows[..found.passing].iter();
            let few =
                rows.filter(|row| row.is_disturbed || row.cells.iter().any(|it| it.len() < 3));
            let few = list(&few.map(|row| &row.judged.name[..]).collect::<Vec<_>>());
            let of = if few.is_empty() { few } else { format!(" of {few}") };
            format!("Too few trials{of} were calm: in all, {}.", disturbed(found))
        }
        None if tied
            .iter()
            .flat_map(|it| &it.values)
            .chain(&first.judged.values)
            .all(|it| *it == 0.0) =>
        {
            let are_all = tied.iter().chain([&&first.judged]).all(|it| it.seldom.is_none());
            format!("Each of these had none in {} trials.", if are_all { "all" } else { "most" })
        }
        None if lacks_events(found) => "Too few trials of some choice had any.".to_string(),
        None if has_too_few(found) => "This may vary too much for fewer than 3 trials.".to_string(),
        None if found.repeats > 1 => "Some values are 0 or missing: there is no ratio.".to_string(),
        None if found.disturbed > 0 => {
            format!(
                "Only one trial of a choice counts, so chance is unknown: {}.",
                disturbed(found)
            )
        }
        None => "With a single trial of a choice, chance is unknown.".to_string(),
    };
    let sure = sure + &behind(found, &names) + &loads::measured(found, &names);
    (Outcome::Undecided, sentence, sure, Some(advice(found, tied)))
}

/// Of a mean of events, trials that had none do not count.
fn lacks_events(found: &Findings<'_>) -> bool {
    let lacks = |row: &Row| row.cells.concat().len() < row.judged.trials;
    found.goal.figure.is_of_events() && found.rows[..found.passing].iter().any(lacks)
}

fn disturbed(found: &Findings<'_>) -> String {
    match found.disturbed {
        1 => "1 trial was disturbed".to_string(),
        count => format!("{count} trials were disturbed"),
    }
}

fn has_too_few(found: &Findings<'_>) -> bool {
    let mut values = found.rows[..found.passing].iter().flat_map(|row| &row.cells).flatten();
    let least = if values.all(|it| *it > 0.0) { 3 } else { found.goal.figure.least_trials() };
    found.repeats > 1 && found.repeats < least
}

/// Whether disturbed trials are why there is no ratio.
fn is_too_busy(found: &Findings<'_>) -> bool {
    let mut cells = found.rows[..found.passing].iter().flat_map(|row| &row.cells);
    let are_few = found.repeats < 3 && cells.clone().flatten().any(|value| *value > 0.0);
    let has_ratio = |it: &Vec<f64>| are_few || it.iter().all(|value| *value > 0.0);
    let could_tell = found.disturbed > 0 && (found.offers_rates || found.table.repeats() >= 3);
    could_tell && cells.all(|it| !it.is_empty() && has_ratio(it))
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
        let mut each = differences(&found.rows[0].judged, tied).into_iter();
        return match each.any(|it| it.ln_1p().abs() > WORTH_SEEING.ln()) {
            true => format!("They are equal only on average. {ONE_LOAD}"),
            false => "They are as good as equal, or this test does not set them apart.".to_string(),
        };
    }
    let each: Option<Vec<_>> = tied.iter().map(closest).collect();
    let most = each.into_iter().flatten().max_by(|a, b| a.0.total_cmp(&b.0));
    let calmer = match found.disturbed {
        0 => String::new(),
        _ => format!(", and so would a calmer machine: {}", disturbed(found)),
    };
    match most {
        None if is_too_busy(found) => CALMER.to_string(),
        None if lacks_events(found) => "Longer trials would have more of them.".to_string(),
        None if found.repeats > 1 && !has_too_few(found) => zero::advice(found),
        None if loads::unmeasured(found).is_some() => {
            "See what `measures.csv` has: trials may be too short, or fail too much.".to_string()
        }
        None => "Measure each choice several times: `repeats: 5`.".to_string(),
        Some(_) if found.offers_rates && found.rows[0].is_disturbed => CALMER.to_string(),
        Some(_) if found.offers_rates => {
            "Offer rates in between; those within a tenth count as equal.".to_string()
        }
        Some((repeats, ratio)) if repeats <= MANY_REPEATS && ratio <= MANY_TIMES => {
            let ran = found.rows[0].all_cells.iter().map(Vec::len).min().unwrap_or_default();
            let repeats = repeats.ceil().max(found.repeats.max(ran) as f64 + 1.0);
            format!(
                "About {repeats} repeats would show a difference of {}{calmer}.",
                percent(ratio - 1.0)
            )
        }
        Some(_) if found.repeats < 5 && found.goal.figure.adds_up() => {
            format!("Few trials say little about a sum: `repeats: 5` or more may tell{calmer}.")
        }
        Some(_) if found.table.has_single_faults() => {
            format!("Many more repeats would help, since each has its faults only once{calmer}.")
        }
        Some(_) => format!("Longer trials would help more than repeats{calmer}."),
    }
}

/// A choice has broken nothing, but is not known to have kept it.
fn untested(open: &Judged) -> Said {
    let sentence = format!("No verdict on {}: {}.", open.name, open.failures[0].sentence());
    let next = match sentence.contains("all writes failed") {
        true => "Try other choices, or let the fault begin later or end sooner.",
        false => "Run longer, with fewer records, or with the operations that it is about.",
    };
    let next = open.failures[0].what.ends_with(UNTESTED).then(|| next.to_string());
    (Outcome::NoData, sentence, String::new(), next)
}

fn none_meets(found: &Findings<'_>, first: &Row) -> Said {
    if let Some(open) = found.rows.iter().find(|row| row.judged.is_untested()) {
        return untested(&open.judged);
    }
    let may_meet = |it: &&Judged| found.is_asked && it.may_meet();
    if let Some(open) = found.rows.iter().map(|row| &row.judged).find(may_meet) {
        let sentence = format!(
            "No verdict: no choice {}, but {} may have missed that by chance: {}.",
            clauses(found),
            open.name,
            open.reasons()
        );
        return (Outcome::Undecided, sentence, String::new(), Some(LONGER.to_string()));
    }
    let may_do = |it: &&Row| !it.judged.failures.iter().any(|it| it.is_certain);
    let (all, judged) = (found.rows.len(), &found.rows.iter().find(may_do).unwrap_or(first).judged);
    let sentence = match all {
        1 => format!("{} does not do what was asked: {}.", judged.name, judged.reasons()),
        _ => format!(
            "None of {all} choices {}. {}{}: {}.",
            clauses(found),
            judged.name,
            if judged.is_closer(&found.rows[1].judged) { " came closest" } else { ", for one" },
            judged.reasons()
        ),
    };
    let next = match judged.failures.iter().all(|it| it.is_certain) {
        true => "Try other choices.",
        false => "Ask for less, offer a lower rate, or try other choices.",
    };
    let chance = "Some of its trials kept that, so another run may say otherwise.";
    let sure = if judged.may_meet() { chance } else { "" };
    (Outcome::NoneMeets, sentence, sure.to_string(), Some(next.to_string()))
}

/// Why the best choice is more than luck.
fn sure(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> String {
    let mut text = String::new();
    if found.offers_rates && !rivals.is_empty() {
        text = BETWEEN_RATES.to_string();
    } else if let Some(ratio) = rivals.first().and_then(|row| row.judged.ratio) {
        // The ratio is the other's to the best one's.
        let (low, high) = match found.goal.order {
            Order::Highest => (1.0 / ratio.high - 1.0, 1.0 / ratio.low - 1.0),
            Order::Cheapest | Order::Lowest => (1.0 - 1.0 / ratio.low, 1.0 - 1.0 / ratio.high),
        };
        let (low, high, trials) = (percent(low), percent(high), trials(found));
        let low = low.trim_end_matches(" %");
        let range = if high == format!("{low} %") { high } else { format!("{low} to {high}") };
        text = match ratio.low == ratio.high {
            true => format!("The difference is {range} in every repeat: there is no interval."),
            false => format!("Sure: the difference is {range}{trials}."),
        };
        text += &by_load(&first.judged, &[&rivals[0].judged]);
        if let [medians] = differences(&first.judged, &[&rivals[0].judged])[..]
            && (medians + 1.0 - 1.0 / ratio.ratio).abs() > WORTH_SEEING - 1.0
        {
            let medians = number::difference(medians);
            let means = if found.goal.figure.adds_up() { "means" } else { "geometric means" };
            text += &format!(" That is of {means}; the medians differ by {medians}.");
        }
    }
    let Judged { missed, trials, .. } = first.judged;
    if missed > 0 {
        text.push_str(&format!(" {missed} of its {trials} trials missed a condition."));
        let out: Vec<&str> =
            found.unlucky.iter().map(|it| &found.rows[*it].judged.name[..]).collect();
        if !out.is_empty() {
            let (out, figure) = (list(&out), found.goal.figure.title());
            text.push_str(&format!(" Chance may have ruled out {out}, but {figure} does so, too."));
        }
    }
    text.trim().to_string()
}

/// ` (95 % interval, 5 repeats at 2 loads; two equal clusters differed by 1 %)`.
fn trials(found: &Findings<'_>) -> String {
    let loads = if found.loads > 1 { format!(" at {} loads", found.loads) } else { String::new() };
    let floor = found.floor.map_or(String::new(), |floor| {
        format!("; two equal clusters differed by {}", percent(floor - 1.0))
    });
    let sure = (1.0 - ALPHA) * 100.0;
    let rows = &found.rows[..found.passing];
    let is_of_all = rows.get(1).is_some_and(|row| found.needs_disturbed(row));
    let rows = rows.iter().enumerate().filter(|(at, row)| *at < 2 || !row.judged.is_behind());
    let cells = rows.flat_map(|(_, row)| if is_of_all { &row.all_cells } else { &row.cells });
    let counts = cells.map(Vec::len);
    let (repeats, most) = (counts.clone().min().unwrap_or_default(), counts.max());
    let most = most.filter(|it| *it > repeats).map_or(String::new(), |it| format!(" to {it}"));
    format!(" ({sure:.0} % interval, {repeats}{most} repeats{loads}{floor})")
}

pub(super) fn is_the_best(found: &Findings<'_>) -> String {
    match found.goal.order {
        Order::Cheapest => "is the cheapest".to_string(),
        Order::Lowest => format!("has the lowest {}", found.goal.figure.title()),
        Order::Highest => format!("has the highest {}", found.goal.figure.title()),
    }
}

/// `95.4 µs of CPU per operation`; of several loads the least and the most.
pub(super) fn value(figure: &Figure, row: &Row) -> String {
    let Some((low, high)) = number::spread(&row.judged.values) else { return "no data".into() };
    let range = match (figure.show(low), figure.show(high)) {
        (low, high) if low == high => low,
        (low, high) => format!("{} to {high}", low.split(' ').next().unwrap_or_default()),
    };
    let range = row.judged.seldom.clone().unwrap_or(range);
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
    if percent < 9.95 || (99.5..100.0 - 1e-9).contains(&percent) {
        format!("{:.1} %", percent.min(99.9))
    } else {
        format!("{} %", number::grouped(percent))
    }
}

/// `a`, `a and b`, `a, b and c`.
pub(super) fn list(all: &[&str]) -> String {
    match all {
        [] => String::new(),
        [one] => one.to_string(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}
