//! A search may end where the load could not send in time. Then the rate that was kept is a lower
//! bound, and no other choice is surely above it.

use super::choices::{Choice, Table};
use super::decide::{Judged, Row};
use super::figure::Figure;
use super::words::list;
use crate::report::group::is_disturbed;
use crate::report::number;
use crate::report::trial::{Mode, RunInfo, Trial};

/// The next rate above one that was kept, if only late sends made the choice miss it: no trial
/// there was calm, and by their service times they have kept it.
pub(super) fn missed_rate(
    info: &RunInfo,
    table: &Table<'_>,
    choice: &Choice<'_>,
    column: &[usize],
) -> Option<f64> {
    let tried = column.iter().filter_map(|load| match table.loads[*load].mode {
        Mode::Open { rate } if !choice.at[*load].is_empty() => Some((rate, &choice.at[*load])),
        _ => None,
    });
    let kept = tried.clone().filter(|it| info.is_rate_kept(it.1)).map(|it| it.0);
    let kept = kept.fold(0.0, f64::max);
    let (rate, trials) = tried.filter(|it| it.0 > kept).min_by(|a, b| a.0.total_cmp(&b.0))?;
    let is_late = is_disturbed(trials) && {
        let in_time: Vec<Trial> = trials.iter().copied().map(sent_in_time).collect();
        info.is_rate_kept(&in_time.iter().collect::<Vec<_>>())
    };
    is_late.then_some(rate)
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
    let late: Vec<(&Judged, f64)> = all().filter_map(|it| Some((it, it.late_at?))).collect();
    if late.is_empty() {
        return;
    }
    let rates = |it: &Judged| {
        let each: Vec<String> = it.values.iter().map(|rate| Figure::Rate.show(*rate)).collect();
        list(&each.iter().map(String::as_str).collect::<Vec<_>>())
    };
    let bound = |(it, _): &(&Judged, f64)| match it.failures.is_empty() {
        true => format!("{} keeps at least {}", it.name, rates(it)),
        false => format!("{} may keep what it missed", it.name),
    };
    let bounds = late.iter().map(bound).collect::<Vec<_>>().join("; ");
    *sentence = format!("Late sends of the load set the limit: {bounds}. {sentence}");
    let miss = |(it, rate): &(&Judged, f64)| format!("{} at {}/s", it.name, number::count(*rate));
    let misses: Vec<String> = late.iter().map(miss).collect();
    let misses = list(&misses.iter().map(String::as_str).collect::<Vec<_>>());
    let first = all().next().filter(|it| it.late_at.is_none() && it.failures.is_empty());
    let first = first.map(|it| format!(" {} kept {}.", it.name, rates(it))).unwrap_or_default();
    *sure = format!(
        "The trials of {misses} were disturbed, and their service times met the limits.{first} \
         {sure}"
    );
}
