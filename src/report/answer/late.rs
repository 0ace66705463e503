//! A search may end where the load could not send in time, or other programs were busy. Then the
//! rate that was kept is a lower bound, and no other choice is surely above it. Nor is a choice out
//! for a latency that only late sends have made it miss.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::{Judged, Row};
use super::fairness::Crowd;
use super::figure::Figure;
use super::wanted::Limit;
use super::words::list;
use crate::capacity::is_kept;
use crate::group::is_disturbed;
use crate::number;
use crate::trial::{Mode, RunInfo, Trial};

/// The next rate above one that was kept, if the machine may have made the choice miss it: no
/// trial there was calm, and other programs were busy or the service times have kept it. No
/// machine excuses a broken promise.
pub(super) fn missed_rate(
    info: &RunInfo,
    table: &Table<'_>,
    choice: &Choice<'_>,
    limits: &[Limit],
    column: &[usize],
) -> Option<f64> {
    let tried = column.iter().filter_map(|load| match table.loads[*load].mode {
        Mode::Open { rate } if !choice.at[*load].is_empty() => Some((rate, *load)),
        _ => None,
    });
    let kept = tried.clone().filter(|it| info.is_rate_kept(&choice.at[it.1])).map(|it| it.0);
    let kept = kept.fold(0.0, f64::max);
    let (rate, load) = tried.filter(|it| it.0 > kept).min_by(|a, b| a.0.total_cmp(&b.0))?;
    let trials = &choice.at[load];
    let mut missed = failures_at(table, choice, limits, load).into_iter().map(|it| &limits[it.0]);
    let is_of_time = missed.all(|limit| limit.figure.is_timed() || limit.figure.is_of_failures());
    let is_late = || {
        let in_time: Vec<Trial> = trials.iter().copied().map(sent_in_time).collect();
        info.is_rate_kept(&in_time.iter().collect::<Vec<_>>())
    };
    (is_disturbed(trials) && is_of_time && (Crowd::of(trials).is_busy() || is_late()))
        .then_some(rate)
}

/// Whether no trial was calm, and most have kept a limit on latency by their service times.
pub(super) fn explains(limit: &Limit, trials: &[&Trial]) -> bool {
    matches!(limit.figure, Figure::Latency { .. })
        && is_disturbed(trials)
        && is_kept(trials, |trial| limit.holds(&sent_in_time(trial)))
}

fn sent_in_time(trial: &Trial) -> Trial {
    let mut trial = trial.clone();
    trial.operations.iter_mut().for_each(|it| it.response = it.service.clone());
    trial
}

/// The choices that chance may have put out, and the rivals that late sends have.
pub(super) fn with_those_out(mut unlucky: Vec<usize>, rows: &[Row], passing: usize) -> Vec<usize> {
    let late = (passing..rows.len()).filter(|it| rows[*it].judged.late_at.is_some());
    unlucky.extend(late.filter(|_| passing > 0));
    unlucky.sort_unstable();
    unlucky.dedup();
    unlucky
}

/// Says it before the answer, and before how sure that is.
pub(super) fn tell(rows: &[Row], sentence: &mut String, sure: &mut String) {
    let all = || rows.iter().map(|row| &row.judged);
    let late: Vec<&Judged> = all().filter(|it| it.late_at.is_some()).collect();
    if late.is_empty() {
        return;
    }
    let rates = |it: &Judged| {
        let each: Vec<String> = it.values.iter().map(|rate| Figure::Rate.show(*rate)).collect();
        list(&each.iter().map(String::as_str).collect::<Vec<_>>())
    };
    let bound = |it: &&Judged| match it.failures.is_empty() {
        true => format!("{} keeps at least {}", it.name, rates(it)),
        false => format!("{} may keep what it missed", it.name),
    };
    let bounds = late.iter().map(bound).collect::<Vec<_>>().join("; ");
    *sentence = format!("Disturbed trials may have set the limit: {bounds}. {sentence}");
    let first = all().next().filter(|it| it.late_at.is_none() && it.failures.is_empty());
    let first = first.map(|it| format!(" {} kept {}.", it.name, rates(it))).unwrap_or_default();
    *sure = format!("{}{first} {sure}", disturbed(all()));
}

/// Which trials the machine may have made miss their rate. Empty if none.
pub(super) fn disturbed<'a>(choices: impl Iterator<Item = &'a Judged>) -> String {
    let miss = |it: &Judged| Some(format!("{} at {}/s", it.name, number::count(it.late_at?)));
    let misses: Vec<String> = choices.filter_map(miss).collect();
    if misses.is_empty() {
        return String::new();
    }
    let misses = list(&misses.iter().map(String::as_str).collect::<Vec<_>>());
    format!("The trials of {misses} ran beside busy programs, or missed only by late sends.")
}
