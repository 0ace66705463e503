//! Reasons to give no verdict although one choice is first. None of them makes another one win.

use super::choices::{Choice, Load, Table};
use super::conditions::hidden_losses;
use super::decide::{Failure, RATE_PRECISION, Row, is_of_rates};
use super::figure::{Figure, STALL_US};
use super::implied::{MOST_FAILED, MOST_OUTAGE, rewards_failures};
use super::samples::lucky;
use super::unended::{ended_too_soon, never_ended, was_too_quick};
use super::wanted::{Condition, Goal, Limit, Order, Relation, figures};
use crate::group::distinct;
use crate::measure::STALE_READS_SHARE;
use crate::number;
use crate::trial::{Impact, Mode, RunInfo, Trial};
use crate::verdict::is_kind;

pub(super) const MOSTLY: f64 = 0.8;

const SAY_HOW_MUCH: &str = "Say in `where` how much may fail, such as `failed < 10%`.";

const OFFER_A_RATE: &str = "Clients that wait send nothing. Offer a `rate` instead; promises to \
    clients then need a run of their own.";

const WAIT_LESS: &str = "Offer a `rate`, unless you test promises to clients. Or let the fault \
    last ten times as long as `read_timeout_ms` and `write_timeout_ms` of `cluster.timing`.";
const RUN_LONGER: &str = "Run longer, or offer more such operations.";

const SEE_ERRORS: &str = "Most operations of one kind failed: see the errors in summary.txt.";

const MEET_MORE: &str =
    "Let operations meet at a key: choose fewer `records`, more load, or another workload.";

/// Why the first choice may not be the best, and what would tell.
pub(super) type Doubt = (String, &'static str);

pub(super) fn choice<'a, 'b>(table: &'a Table<'b>, row: &Row) -> Option<&'a Choice<'b>> {
    table.choices.iter().find(|it| it.name == row.judged.name)
}

/// Whether an answer may name this row: it is not clearly behind, or it leads at some load.
fn may_win(asked: &Goal, row: &Row, passing: &[Row]) -> bool {
    !row.judged.is_behind() || leads(asked, row, &passing[0])
}

/// Whether its median is the better one at some load.
pub(super) fn leads(asked: &Goal, row: &Row, first: &Row) -> bool {
    let is_better = |(own, first)| match asked.order {
        Order::Highest => own > first,
        _ => own < first,
    };
    row.judged.values.iter().zip(&first.judged.values).any(is_better)
}

/// The first reason why the choices cannot be judged. `passing` of the rows meet all limits.
pub(super) fn unfair(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    (rows, passing): (&[Row], usize),
    info: &RunInfo,
    trials: &[Trial],
) -> Option<Doubt> {
    let passing = &rows[..passing];
    if passing.is_empty() {
        return all_fail(asked, table, limits, trials)
            .or_else(|| never_ended(asked, table, None))
            .or_else(|| ended_too_soon(asked, table, limits, (rows, info)));
    }
    stalls(asked, table, limits, passing, trials)
        .or_else(|| never_ended(asked, table, choice(table, &passing[0])))
        .or_else(|| was_too_quick(asked, table, limits, rows))
        .or_else(|| ended_too_soon(asked, table, limits, (rows, info)))
        .or_else(|| slowed_down(asked, table, limits, passing))
        .or_else(|| still_down(asked, table, passing))
        .or_else(|| offered_less(asked, table, rows))
        .or_else(|| only_offered(asked, table, passing))
        .or_else(|| mostly_fails(asked, table, rows, trials))
        .or_else(|| untested_answer(asked, table, passing, info, trials))
        .or_else(|| has_no_tail(asked, table, passing))
}

/// The first choice may have the highest rate because a rival was never offered its load.
fn offered_less(asked: &Goal, table: &Table<'_>, rows: &[Row]) -> Option<Doubt> {
    let (first, rivals) = rows.split_first().filter(|_| is_of_rates(asked))?;
    let rival = rivals.iter().find(|row| {
        let is_offered = |load: usize| choice(table, row).is_some_and(|it| !it.at[load].is_empty());
        // To miss a rate far above that of the first choice says nothing.
        let has_found_its_limit = |best: &Load<'_>, won: &Load<'_>| {
            let tells = |other: &Load<'_>| match (other.mode, best.mode, won.mode) {
                (Mode::Open { rate }, Mode::Open { rate: kept }, Mode::Open { rate: won }) => {
                    let kept = if row.judged.failures.is_empty() { kept } else { 0.0 };
                    won <= kept || kept < rate && rate <= won.max(RATE_PRECISION * kept)
                }
                _ => false,
            };
            let mut others = table.loads.iter().enumerate().filter(|(at, _)| is_offered(*at));
            others.any(|(_, it)| it.without_rate() == best.without_rate() && tells(it))
        };
        first.loads.iter().zip(&row.loads).any(|(won, own)| {
            !is_offered(*won) && !has_found_its_limit(&table.loads[*own], &table.loads[*won])
        })
    })?;
    let (first, rival) = (&first.judged.name, &rival.judged.name);
    let sentence =
        format!("No verdict: {rival} was never offered the load at which {first} leads.");
    Some((sentence, "Offer all choices the same loads."))
}

/// What a closed loop has served is held against a rate that a rival was merely offered.
fn only_offered(asked: &Goal, table: &Table<'_>, passing: &[Row]) -> Option<Doubt> {
    let (first, rivals) = passing.split_first().filter(|_| is_of_rates(asked))?;
    let is_unknown = |row: &&Row| row.headroom.is_infinite() && !table.are_open(&first.loads);
    let rival = &rivals.iter().find(is_unknown)?.judged.name;
    let sentence =
        format!("No verdict: {rival} kept the rate that it was offered, and may keep more.");
    Some((sentence, "Offer more, or use only closed loops."))
}

/// The first choice may be so because it drops more of its tail than a rival.
pub(super) fn drops_more(asked: &Goal, table: &Table<'_>, passing: &[Row]) -> Option<Doubt> {
    let Figure::Latency { kind, percentile } = &asked.figure else { return None };
    let failed = asked.figure.failures()?;
    let next = "Compare medians, and say in `where` how much may fail.";
    let (first, rivals) = passing.split_first()?;
    let first = choice(table, first)?;
    rivals.iter().filter_map(|rival| choice(table, rival)).find_map(|rival| {
        let loads = medians(table, first, &failed).into_iter().zip(medians(table, rival, &failed));
        let is_more = |(load, (own, other)): &(usize, (f64, f64))| {
            let chance = chance(*other, kind, &first.at[*load]).min((100.0 - percentile) / 200.0);
            own - other > asked.most_failed_of_kind().max(chance)
        };
        let (_, (own, other)) = loads.enumerate().find(is_more)?;
        let sentence = format!(
            "No verdict between {} and {}: the first has the lower {}, but more {}: {} against {}.",
            first.name,
            rival.name,
            asked.figure.words(),
            failed.words(),
            failed.show(own),
            failed.show(other)
        );
        Some((sentence, if *percentile > 50.0 { next } else { SAY_HOW_MUCH }))
    })
}

/// How far two equal shares of failures may be apart because of which operations were drawn.
fn chance(share: f64, kind: &str, trials: &[&Trial]) -> f64 {
    let operations = trials.iter().flat_map(|it| &it.operations);
    let outcomes = operations.filter(|it| is_kind(&it.kind, kind)).map(|it| it.outcomes);
    let all: u64 = outcomes.map(|it| it.acknowledged + it.failed + it.unknown).sum();
    3.0 * (2.0 * share * (1.0 - share) / all.max(1) as f64).sqrt()
}

/// So many fail even with the first choice that its percentile is a failure.
fn has_no_tail(asked: &Goal, table: &Table<'_>, passing: &[Row]) -> Option<Doubt> {
    let Figure::Latency { kind, percentile } = &asked.figure else { return None };
    let failed = Figure::FailedOf(kind.clone());
    let is_compared = passing.len() > 1 && asked.allowed_failures().is_none();
    let first = choice(table, passing.first().filter(|_| is_compared)?)?;
    let tail = (1.0 - percentile / 100.0).max(f64::MIN_POSITIVE);
    let share = medians(table, first, &failed).into_iter().find(|it| *it >= tail)?;
    let sentence = format!(
        "No verdict: {} has the lowest {} only of what succeeds, with {} {}.",
        first.name,
        asked.figure.words(),
        failed.show(share),
        failed.words()
    );
    Some((sentence, "Compare a lower percentile, or say in `where` how much may fail."))
}

/// For what share of their time clients may stall, if that hides this figure.
fn most_stalled(hidden: &Figure, allowed_failures: Option<f64>) -> f64 {
    match allowed_failures {
        Some(allowed) if hidden.is_of_failures() => allowed.max(f64::MIN_POSITIVE),
        allowed => MOST_OUTAGE.max(allowed.unwrap_or_default()),
    }
}

/// A closed loop asks nothing while it stalls. So it does not know the latencies of a choice that
/// stalls, nor the other costs of one that stalls more than its rival. The rate has paid for it.
fn stalls(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    passing: &[Row],
    trials: &[Trial],
) -> Option<Doubt> {
    // Clients that wait fail nothing, either.
    let is_rewarded = rewards_failures(asked, trials) || asked.figure.is_of_failures();
    let is_compared = passing.len() > 1 && asked.figure != Figure::Rate && is_rewarded;
    let hidden =
        threatened(limits, trials).first().copied().or(is_compared.then_some(&asked.figure))?;
    let (hidden, most) = match is_compared && asked.figure.is_of_failures() {
        true => (&asked.figure, MOST_FAILED),
        false => (hidden, most_stalled(hidden, asked.allowed_failures())),
    };
    let shares = |row: &Row| Some(medians(table, choice(table, row)?, &Figure::Outage));
    let all: Vec<Vec<f64>> = passing.iter().filter_map(shares).collect();
    let shared = |load: usize| match hidden {
        Figure::Latency { .. } => 0.0,
        // Their number is that of the timeouts that fit into the stall.
        _ if hidden.is_of_failures() => 0.0,
        _ => all.iter().map(|shares| shares[load]).fold(f64::MAX, f64::min),
    };
    let may_win = |(row, _): &(&Row, _)| may_win(asked, row, passing);
    passing.iter().zip(&all).filter(may_win).find_map(|(row, shares)| {
        let (_, share) =
            shares.iter().enumerate().find(|(load, it)| *it - shared(*load) >= most)?;
        let sentence = format!("No verdict: {}.", stalled(&row.judged.name, *share, hidden));
        Some((sentence, OFFER_A_RATE))
    })
}

/// Beside a fault, shorter waits hide latencies and shares, too.
fn slowed_down(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    passing: &[Row],
) -> Option<Doubt> {
    let compared = (passing.len() > 1).then_some(&asked.figure);
    let mut may_win = passing.iter().filter(|it| may_win(asked, it, passing));
    let why = may_win.find_map(|it| slowed(choice(table, it)?, &it.loads, compared, limits))?;
    Some((format!("No verdict: {why}."), OFFER_A_RATE))
}

fn slowed(
    choice: &Choice<'_>,
    loads: &[usize],
    compared: Option<&Figure>,
    limits: &[Limit],
) -> Option<String> {
    let cells = || loads.iter().map(|load| &choice.at[*load]);
    let is_hidden = |it: &&Figure| cells().any(|trials| it.is_hidden_in(trials));
    let may_break = |limit: &&Limit| {
        let most = |trials: &Vec<&Trial>| {
            let each = trials.iter().filter_map(|it| most_in_time(&limit.figure, it));
            number::median(&Vec::from_iter(each))
        };
        match limit.figure.is_of_failures() || limit.relation != Relation::NearBest {
            true if limit.figure.is_share() => cells().any(|it| most(it) > Some(limit.value)),
            is_judged => is_judged && is_hidden(&&limit.figure),
        }
    };
    let limited = || limits.iter().find(may_break).map(|it| &it.figure);
    let figure = compared.filter(is_hidden).or_else(limited)?.title();
    Some(format!("a closed loop hides what faults do to the {figure}"))
}

/// The most that a share could be if a closed loop beside a fault had asked evenly over time. All
/// that was not asked during a stall may count. A failure may stand for a wait just short of one.
pub(crate) fn most_in_time(figure: &Figure, trial: &Trial) -> Option<f64> {
    let Mode::Closed { outstanding } = trial.cell.mode else { return None };
    let seen = figure.of(trial).filter(|_| !trial.faults.is_empty())?;
    if seen > 0.0 && !figure.is_of_failures() {
        return Some(f64::MAX);
    } else if *figure == Figure::Measure(STALE_READS_SHARE) && figure.by_luck(&[trial]).is_none() {
        // The quorum promises that.
        return Some(0.0);
    }
    let outcomes = trial.operations.iter().map(|it| it.outcomes);
    let asked: u64 = outcomes.map(|it| it.acknowledged + it.failed + it.unknown).sum();
    let waits = f64::from(outstanding) * trial.measured_s * 1e6 / f64::from(STALL_US);
    Some((seen * (asked as f64 / waits).max(1.0) + Figure::Outage.of(trial)?).min(1.0))
}

/// A closed loop has paid for a stall only as far as the trial went.
fn still_down(asked: &Goal, table: &Table<'_>, passing: &[Row]) -> Option<Doubt> {
    let is_down = |trial: &&&Trial| {
        let is_late = |it: &Impact| (0.1..0.95 * trial.measured_s).contains(&it.longest_outage_s);
        let mut impacts = trial.faults.iter().filter_map(|it| it.impact.as_ref());
        trial.cell.mode.is_closed() && impacts.any(|it| it.outage_goes_on && is_late(it))
    };
    let is_mostly = |all: &Vec<&Trial>| 2 * all.iter().filter(is_down).count() > all.len();
    let may_win = passing.iter().filter(|it| is_of_rates(asked) && may_win(asked, it, passing));
    let down = may_win.filter_map(|it| choice(table, it)).find(|it| it.at.iter().any(is_mostly))?;
    let sentence = format!("No verdict: {} had an outage that outlasted the trial.", down.name);
    (passing.len() > 1).then_some((sentence, "Let the store recover in time, or offer a `rate`."))
}

/// The same for `expect`.
pub(super) fn hidden_miss(
    table: &Table<'_>,
    choice: &Choice<'_>,
    limits: &[Limit],
    trials: &[Trial],
) -> Option<Failure> {
    let allowed = limits.iter().filter(|it| it.figure == Figure::Failed).map(|it| it.value);
    let long = threatened(limits, trials).first().and_then(|hidden| {
        let most = most_stalled(hidden, allowed.reduce(f64::max));
        let share = medians(table, choice, &Figure::Outage).into_iter().find(|it| *it >= most)?;
        Some(stalled(&choice.name, share, hidden))
    });
    let loads = Vec::from_iter(0..choice.at.len());
    let why = long.or_else(|| slowed(choice, &loads, None, limits))?;
    let what = format!("not shown, since {why}; offer a `rate`, or shorten the timeouts");
    Some(Failure { what, is_certain: true, ..Failure::default() })
}

/// The doubts above look only at choices that may win. This marks the others, which lose whether or
/// not they keep the limits, if their trials could not show that.
pub(super) fn mark_unshown(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    passing: &mut [Row],
    info: &RunInfo,
    trials: &[Trial],
) {
    for row in passing.iter_mut().skip(1) {
        let counts =
            |it: &Choice<'_>, load| it.name == row.judged.name && row.loads.contains(&load);
        let is_hidden = |it| hidden_miss(table, it, limits, trials).is_some();
        row.judged.is_unshown = choice(table, row).is_some_and(is_hidden)
            || untested(None, &asked.conditions, (table, counts), info, trials).is_some();
    }
}

/// The latencies and shares of failures whose limits the stalls may have broken.
fn threatened<'a>(limits: &'a [Limit], trials: &[Trial]) -> Vec<&'a Figure> {
    let operations = || trials.iter().flat_map(|trial| &trial.operations);
    let has_failures = operations().any(|it| it.outcomes.failed + it.outcomes.unknown > 0);
    let longest_ms = match has_failures {
        true => f64::MAX,
        false => operations().map(|it| it.response.max()).max().unwrap_or_default() as f64 / 1e3,
    };
    // A backlog makes requests wait longer than the stall itself.
    let may_break = |it: &&Limit| it.value < 10.0 * longest_ms;
    let threatened = limits.iter().filter(may_break).map(|it| &it.figure);
    threatened
        .filter(|it| matches!(it, Figure::Latency { .. }) || has_failures && it.is_of_failures())
        .collect()
}

fn stalled(name: &str, share: f64, hidden: &Figure) -> String {
    let (share, figure) = (Figure::Outage.show(share), hidden.title());
    format!(
        "the clients of {name} stalled for {share} of their time, and a closed loop hides that \
         from its {figure}"
    )
}

/// [`untested`] of the choices that are left. Of rates, only the highest one matters.
fn untested_answer(
    asked: &Goal,
    table: &Table<'_>,
    passing: &[Row],
    info: &RunInfo,
    trials: &[Trial],
) -> Option<Doubt> {
    let counts = |choice: &Choice<'_>, load: usize| {
        let place = passing.iter().position(|row| row.judged.name == choice.name);
        match super::decide::is_of_rates(asked) {
            true => place == Some(0) && passing[0].loads.contains(&load),
            false => place.is_some(),
        }
    };
    let may_win = |choice: &Choice<'_>, load: usize| {
        let is_behind = |row: &Row| row.judged.name == choice.name && !may_win(asked, row, passing);
        counts(choice, load) && !passing.iter().any(is_behind)
    };
    // Of a clear loser, only the figure by which it loses must be known.
    untested(Some(&asked.figure), &asked.conditions, (table, may_win), info, trials)
        .or_else(|| untested(Some(&asked.figure), &[], (table, counts), info, trials))
}

/// A figure looks perfect, but nothing has put it to the test. `counts`: whether the verdict rests
/// on a choice at a load.
pub(super) fn untested(
    compared: Option<&Figure>,
    conditions: &[Condition],
    (table, counts): (&Table<'_>, impl Fn(&Choice<'_>, usize) -> bool),
    info: &RunInfo,
    trials: &[Trial],
) -> Option<Doubt> {
    // Without faults, fresh reads follow from the quorum.
    let has_faults = trials.iter().any(|trial| !trial.faults.is_empty());
    let stale = Figure::Measure(STALE_READS_SHARE);
    let fresh = (has_faults && conditions.contains(&Condition::Fresh)).then_some(&stale);
    let targets = conditions.iter().find(|it| **it == Condition::Targets);
    let targets = targets.map(|it| it.limits(&info.targets)).unwrap_or_default();
    let asked = compared.into_iter().chain(figures(conditions)).chain(fresh);
    let asked = asked.chain(targets.iter().map(|it| &it.figure));
    let kinds = || trials.iter().flat_map(|it| &it.operations).map(|it| &it.kind);
    let only_reads = kinds().all(|kind| kind == "read");
    let has_no_reads = fresh.is_some() && kinds().all(|kind| !kind.starts_with("read"));
    let asked: Vec<&Figure> = asked.collect();
    let of_load = asked.iter().find_map(|figure| match figure {
        Figure::Measure(STALE_READS_SHARE) if has_no_reads => {
            let sentence = "No verdict on fresh reads: the load has no reads.";
            Some((sentence.to_string(), "Choose a workload with reads, such as `a`."))
        }
        Figure::Measure(it) if only_reads && it.name.starts_with("stale_") => {
            let most = trials.iter().filter_map(|it| figure.of(it)).reduce(f64::max);
            let sentence = "No verdict on stale reads: the load has no writes to miss.";
            let next = "Choose a workload with writes, such as `a`.";
            (most == Some(0.0)).then(|| (sentence.to_string(), next))
        }
        _ => None,
    });
    let limits: Vec<Limit> = conditions.iter().flat_map(|it| it.limits(&info.targets)).collect();
    let of_choice = |choice: &Choice<'_>| {
        let used = choice.at.iter().enumerate().filter(|(load, _)| counts(choice, *load));
        let cells: Vec<&[&Trial]> = used.map(|(_, trials)| &trials[..]).collect();
        cells.first()?;
        let lacks = |figure: &Figure| {
            let mut all = choice.at.iter().flatten().flat_map(|trial| &trial.operations);
            if let Figure::Latency { kind, .. } = figure
                && !all.any(|it| is_kind(&it.kind, kind))
            {
                return Some(("no such operation".to_string(), RUN_LONGER));
            }
            let own = |it: &Limit, trials| it.too_few(trials).filter(|_| it.figure == *figure);
            let few = cells.iter().find_map(|trials| {
                figure.too_few(trials).or_else(|| limits.iter().find_map(|it| own(it, trials)))
            });
            // Trials without a fault do not test what it breaks.
            let all = cells.concat();
            let faults = |trial: &Trial| trial.cell.labels.get("faults").cloned();
            let untested = distinct(all.iter().map(|it| faults(it))).into_iter().find_map(|name| {
                let with: Vec<_> = all.iter().copied().filter(|it| faults(it) == name).collect();
                figure.untested(&with).map(|had| (had, MEET_MORE))
            });
            let waited = || cells.iter().find_map(|it| Some((figure.waited(it)?, WAIT_LESS)));
            let fails = all.iter().any(|it| Figure::FailedOfKind.of(it) > Some(MOSTLY));
            let found = untested.or_else(waited).or(few.map(|had| (had, RUN_LONGER)));
            let found = found.or_else(|| compared.and(lucky(figure, &limits, &all)));
            found.map(|(had, next)| (had, if fails { SEE_ERRORS } else { next }))
        };
        let (figure, (had, next)) = asked.iter().find_map(|it| Some((it, lacks(it)?)))?;
        Some((format!("No verdict on {}: {} had {had}.", figure.subject(), choice.name), next))
    };
    let left = table.choices.iter().filter(|it| (0..it.at.len()).any(|load| counts(it, load)));
    of_load
        .or_else(|| unknown_losses(compared?, &left.collect::<Vec<_>>()))
        .or_else(|| table.choices.iter().find_map(of_choice))
}

/// Some choice may have lost more than was found. That cannot help it against one that lost none.
fn unknown_losses(compared: &Figure, left: &[&Choice<'_>]) -> Option<Doubt> {
    let always = |choice: &Choice<'_>, has_lost: bool| {
        choice
            .at
            .iter()
            .flatten()
            .all(|it| compared.of(it).map(|lost| lost > 0.0) == Some(has_lost))
    };
    let is_one_clean = left.iter().any(|choice| always(choice, false));
    left.iter().filter(|choice| !(is_one_clean && always(choice, true))).find_map(|choice| {
        let why = hidden_losses(compared, &choice.at.concat())?;
        let sentence = format!("No verdict on how many writes {} lost: {why}.", choice.name);
        Some((sentence, "To rule out any loss, ask for `durability` in `where`."))
    })
}

/// The few operations that succeed say little, even if no other choice fails less.
fn mostly_fails(asked: &Goal, table: &Table<'_>, rows: &[Row], trials: &[Trial]) -> Option<Doubt> {
    let (first, even) = (rows.first()?, if rows.len() > 1 { "even " } else { "" });
    let shares = medians(table, choice(table, first)?, &Figure::Failed);
    let least = |faults| {
        let with = table.loads.iter().zip(&shares).filter(|(load, _)| load.faults() == faults);
        with.map(|(_, share)| *share).reduce(f64::min).filter(|it| *it > MOSTLY)
    };
    let (share, faults) =
        table.loads.iter().find_map(|it| Some((least(it.faults())?, it.faults())))?;
    let share = Figure::Failed.show(share);
    let with = faults.map_or(String::new(), |name| format!(" with the faults `{name}`"));
    let sentence =
        format!("No verdict: {even}{} failed {share} of its operations{with}.", first.judged.name);
    let is_open = asked.allowed_failures().is_none() && rewards_failures(asked, trials);
    is_open.then_some((sentence, SAY_HOW_MUCH))
}

/// Some choice does what was asked, but limits that nobody has asked for put every one out.
fn all_fail(asked: &Goal, table: &Table<'_>, limits: &[Limit], trials: &[Trial]) -> Option<Doubt> {
    let others: Vec<Limit> =
        limits.iter().filter(|it| !it.figure.is_of_failures()).cloned().collect();
    let is_implied = asked.allowed_failures().is_none() && rewards_failures(asked, trials);
    let sentence = "No verdict: at some load, each choice that is left misses a limit on failures.";
    let is_any_in = table.choices.iter().any(|it| table.meets(it, &others));
    (is_implied && is_any_in).then(|| (sentence.to_string(), SAY_HOW_MUCH))
}

/// Of each load.
pub(super) fn medians(table: &Table<'_>, choice: &Choice<'_>, figure: &Figure) -> Vec<f64> {
    let median = |trials: &Vec<&Trial>| number::median(&table.values(figure, trials));
    choice.at.iter().map(|trials| median(trials).unwrap_or_default()).collect()
}
