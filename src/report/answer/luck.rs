//! Whether chance may be why a rival has missed a limit, or why the first choice has kept it.
//!
//! It was no chance if their trials part, by Fisher's exact test: at the limit, or far above it.
//! One trial never tells, however bad it is. A p99 jumps from 2 ms to 50 ms because 1.1 % of the
//! requests were slow and not 0.9 %, and slow and failed requests come in bursts.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::{Findings, Judged, RATE_PRECISION, Ratio, Row, is_of_rates};
use super::doubts::{Doubt, choice};
use super::fairness::{Crowd, differs, is_fair};
use super::figure::Figure;
use super::implied::MOST_FAILED;
use super::loads::differences;
use super::rates::is_offered;
use super::statistics::{ALPHA, fisher};
use super::wanted::{Goal, Limit, Order, Relation};
use super::words::{LONGER, WORTH_SEEING, list};
use super::zero;
use crate::group::deciding;
use crate::number;
use crate::trial::{Mode, RunInfo, Trial};

/// A median within this factor of a limit must be clear of it.
const NEAR: f64 = 1.25;

/// Fewer failures rule nobody out unasked, unless they are a large share.
const FEW: u64 = 20;
/// A trial that is so many times better than each of the rival's is not like them.
const FAR: f64 = 1.5;
/// Chance puts four trials before four others more seldom than this, and three before four not.
const SELDOM: f64 = 0.015;

/// The places of the rows that luck may have put out, or behind in a search for the highest rate.
pub(super) fn unlucky(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    rows: &[Row],
) -> Vec<usize> {
    let Some(first) = rows.first().filter(|it| it.judged.failures.is_empty()) else {
        return Vec::new();
    };
    let is_unlucky = |row: &Row| {
        let Some((own, best)) = choice(table, row).zip(choice(table, first)) else { return false };
        let rivals = Rivals { table, limits, own, best };
        let is_out = !row.judged.failures.is_empty();
        if !is_of_rates(asked) || !table.is_open() {
            return is_out && (0..table.loads.len()).all(|load| rivals.is_luck(load, load));
        }
        let missed = rivals.missed_rates(first, Some(row).filter(|_| !is_out));
        let is_luck =
            |(load, kept): &_| rivals.is_luck(*load, *kept) && !rivals.is_slower(*load, *kept);
        let is_behind = is_out || row.judged.ratio.is_some_and(|it| it.is_real);
        is_behind && !missed.is_empty() && missed.iter().all(is_luck)
    };
    (1..rows.len()).filter(|place| is_unlucky(&rows[*place])).collect()
}

/// The first choice may have kept a limit by luck: its median is near it, and its trials vary too
/// much to tell the side. One stall far from the usual figure raises no such doubt. Rare events
/// are judged by their mean, which chance moves much further.
pub(super) fn lucky(
    goal: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    rows: &[Row],
) -> Option<Doubt> {
    let row = rows.first().filter(|_| rows.len() > 1)?;
    let first = choice(table, row)?;
    // A search for the highest rate ends near a limit.
    let loads = || row.loads.iter().copied().filter(|it| !is_offered(goal, table.loads[*it].mode));
    let asked = limits.iter().filter(|it| !it.is_promise() && it.relation != Relation::NearBest);
    let mut all = asked.flat_map(|limit| loads().map(move |load| (limit, load)));
    all.find_map(|(limit, load)| {
        let (limit, trials) =
            (limit.at(table, load), limit.figure.telling(deciding(&first.at[load])));
        let seen: Vec<f64> = trials.iter().filter_map(|it| limit.seen(it)).collect();
        let ratio = number::median(&seen)? / limit.value;
        let is_near = ratio.max(1.0 / ratio) < NEAR
            || limit.figure.is_averaged()
            || limit.figure.is_share() && !seen.iter().all(|it| limit.allows(*it));
        let (least, most) = number::spread(&seen).filter(|_| is_near)?;
        limit.is_within_chance(&seen).filter(|is_open| least < most && *is_open)?;
        let show = |value| limit.figure.show(value);
        let (name, figure) = (&first.name, limit.figure.words());
        let sentence = format!(
            "No verdict: {name} leads, but may have kept a limit by chance: {figure} from {} to \
             {}, and the limit is {}.",
            show(least),
            show(most),
            show(limit.value)
        );
        Some((sentence, LONGER))
    })
}

/// Says so if, among the choices without a verdict, one has beaten the others in every trial at
/// each load. One outlier can still leave the ratio open, and so can a busy machine.
pub(super) fn lead_in_every_trial(found: &Findings<'_>) -> Option<String> {
    let is_open = |(place, row): &(usize, &Row)| match found.passing {
        0 => !row.judged.failures.iter().any(|it| it.is_certain),
        passing if *place < passing => !row.judged.is_behind(),
        _ => found.unlucky.contains(place),
    };
    let open: Vec<&Row> = found.rows.iter().enumerate().filter(is_open).map(|it| it.1).collect();
    let is_busy = open.iter().any(|row| row.is_disturbed);
    let is_late = open.iter().any(|row| row.judged.late_at.is_some());
    if open.len() < 2 || is_late || found.passing == 0 && !is_busy {
        return None;
    }
    let sign = if found.goal.order == Order::Highest { -1.0 } else { 1.0 };
    let leads = |own: &Row, other: &Row| {
        let loads = || own.all_cells.iter().zip(&other.all_cells);
        let chance = loads().map(|(a, b)| fisher((a.len(), a.len()), (0, b.len())));
        chance.product::<f64>() < SELDOM
            && loads().all(|(a, b)| {
                !a.is_empty()
                    && !b.is_empty()
                    && a.iter().all(|a| b.iter().all(|b| sign * a < sign * b))
            })
    };
    let figure = found.goal.figure.title();
    let hint = if is_busy { " That is only a hint: a busy machine can do that." } else { "" };
    let first = open.iter().find_map(|own| {
        let behind = open.iter().filter(|other| leads(own, other));
        let behind: Vec<&str> = behind.map(|other| &other.judged.name[..]).collect();
        let name = &own.judged.name;
        (behind.len() + 1 == open.len()).then(|| {
            let behind = list(&behind);
            format!(
                " Yet each trial of {name}, calm or not, beat each of {behind} in {figure}.{hint}"
            )
        })
    });
    first.or_else(|| {
        let is_last = |own| open.iter().filter(|it| leads(it, own)).count() + 1 == open.len();
        let last = &open.iter().copied().find(|own| is_last(own))?.judged;
        let name = &last.ratio.and(Some(last))?.name;
        let others = open.iter().map(|it| &it.judged.name[..]).filter(|it| it != name);
        let others = list(&Vec::from_iter(others));
        Some(format!(" Yet each trial of {name} was worse than each of {others}.{hint}"))
    })
}

/// Looks again at the ratios that are open, although all trials of the two choices lie apart.
/// `floor` is the logarithm of how far two equal clusters were apart.
pub(super) fn settle_by_ranks(rows: &mut [Row], goal: &Goal, floor: Option<f64>) {
    let least = floor.map_or(1.0, f64::exp).max(WORTH_SEEING);
    let Some((first, rivals)) = rows.split_first_mut() else { return };
    let level = ALPHA / rivals.len() as f64;
    for row in rivals.iter_mut().filter(|_| !is_of_rates(goal)) {
        let Some(Ratio { ratio, is_real: false, .. }) = row.judged.ratio else { continue };
        if zero::has_next_to_none(goal, first, row) {
            row.judged.ratio = None;
        } else if let Some((low, high)) = by_ranks(&goal.figure, row, first, level)
            && (low > least || high < 1.0 / least)
        {
            row.judged.ratio = Some(Ratio { ratio, low, high, is_real: true });
        }
    }
    mark_trailing(rows, goal);
}

/// The lowest and the highest ratio of a rival's trial to one of the first choice, if the trials
/// are enough to make that an interval at this level, whatever their distribution (Mann and
/// Whitney, 1947). Ranks say nothing of a sum.
fn by_ranks(figure: &Figure, rival: &Row, first: &Row, level: f64) -> Option<(f64, f64)> {
    let is_busy = rival.is_disturbed || first.is_disturbed;
    let [own, best] = [rival, first].map(|it| if is_busy { &it.all_cells } else { &it.cells });
    let (mut low, mut high) = (1.0, 1.0);
    for (own, best) in own.iter().zip(best) {
        let chance = 2.0 * fisher((own.len(), own.len()), (0, best.len()));
        let are_enough = chance <= level && own.len().min(best.len()) >= 4;
        let (own, best) = number::spread(own).zip(number::spread(best)).filter(|_| are_enough)?;
        (low, high) = (low * own.0 / best.1, high * own.1 / best.0);
    }
    let mean = |product: f64| product.powf(1.0 / own.len() as f64);
    (!figure.adds_up()).then(|| (mean(low), mean(high)))
}

/// One very bad trial widens the interval of a ratio, but it makes no choice a candidate. A choice
/// is behind, too, if at each load all its trials, three at least, are worse than all of the first
/// choice and of one that is clearly behind that.
fn mark_trailing(rows: &mut [Row], goal: &Goal) {
    let sign = if goal.order == Order::Highest { -1.0 } else { 1.0 };
    let is_worse = |own: &Row, other: &Row| {
        let is_apart = |(own, other): (&Vec<f64>, &Vec<f64>)| {
            own.len().min(other.len()) >= 3
                && own.iter().all(|a| other.iter().all(|b| sign * a > sign * b))
        };
        is_fair(&goal.figure, own, other)
            && own.all_cells.iter().zip(&other.all_cells).all(is_apart)
    };
    let is_clear = |row: &Row| row.judged.ratio.is_some_and(|it| it.is_real);
    // Offered rates do not vary among trials.
    for place in (1..rows.len()).filter(|_| !is_of_rates(goal)) {
        let own = &rows[place];
        let ahead = rows[..place].iter().find(|it| is_clear(it) && is_worse(own, it));
        let ahead = ahead.filter(|_| !is_clear(own) && is_worse(own, &rows[0]));
        rows[place].judged.trails = ahead.map(|it| it.judged.name.clone());
    }
}

/// Says why each of those is behind.
pub(super) fn trailing(rows: &[Row]) -> String {
    let said = |Row { judged, .. }: &Row| {
        let ahead = judged.trails.as_ref()?;
        Some(format!(" Each trial of {} was worse than each of {ahead}.", judged.name))
    };
    rows.iter().filter_map(said).collect()
}

struct Rivals<'a> {
    table: &'a Table<'a>,
    limits: &'a [Limit],
    own: &'a Choice<'a>,
    best: &'a Choice<'a>,
}

impl Rivals<'_> {
    /// The loads that the rival was tried at above its own rate, each with the highest one of that
    /// kind which the first choice has kept.
    fn missed_rates(&self, first: &Row, row: Option<&Row>) -> Vec<(usize, usize)> {
        let loads = &self.table.loads;
        let rate = |load: usize| match loads[load].mode {
            Mode::Open { rate } => rate,
            _ => 0.0,
        };
        let highest = |row: &Row, load: usize| {
            let is_alike = |it: &usize| loads[*it].without_rate() == loads[load].without_rate();
            row.loads.iter().copied().find(is_alike)
        };
        let tried = (0..loads.len()).filter(|load| !self.own.at[*load].is_empty());
        let missed = tried.filter_map(|load| {
            let own = row.and_then(|row| highest(row, load)).map_or(0.0, rate);
            Some((load, highest(first, load).filter(|_| own < rate(load))?))
        });
        missed.filter(|(load, kept)| rate(*load) <= rate(*kept)).collect()
    }

    /// Whether the rival was saturated at a load, and that was no chance.
    fn is_slower(&self, load: usize, kept: usize) -> bool {
        let (own, best) = (&self.own.at[load], &self.best.at[kept]);
        let served = |trials| number::median(&self.table.values(&Figure::Rate, trials));
        let is_far = served(own).map(|it| it * RATE_PRECISION) < served(best);
        !self.own.kept_up(load)
            && !differs(Crowd::of(own), Crowd::of(best))
            && (is_far || part([own, best], self.table.loads.len(), |it| it.saturated))
    }

    /// Whether luck explains each limit that the rival has missed at a load. The first choice has
    /// kept them at the load `kept`.
    fn is_luck(&self, load: usize, kept: usize) -> bool {
        let both @ [own, best] = [&self.own.at[load][..], &self.best.at[kept][..]];
        let is_luck = |limit: Limit| {
            let seen: Vec<f64> = own.iter().filter_map(|it| limit.seen(it)).collect();
            let outcomes = own.iter().flat_map(|it| &it.operations).map(|it| &it.outcomes);
            let is_few = outcomes.map(|it| it.failed + it.unknown).sum::<u64>() < FEW
                && seen.iter().all(|share| *share < 5.0 * MOST_FAILED);
            match limit.figure.is_of_failures() {
                // It has kept all that was asked, so nobody has asked for this.
                true if self.own.contends && is_few => true,
                false if limit.is_promise() && limit.figure.is_of_promises() || seen.is_empty() => {
                    false
                }
                _ if limit.figure.is_timed() && differs(Crowd::of(own), Crowd::of(best)) => true,
                _ if super::late::explains(&limit, own) => true,
                _ => !part_at(&limit, both, self.table.loads.len()),
            }
        };
        let missed = failures_at(self.table, self.own, self.limits, load);
        missed.iter().all(|(place, _)| is_luck(self.limits[*place].at(self.table, load)))
    }
}

/// Whether the first trials have missed a rate by more than chance, against the second ones, which
/// are of another run.
pub(crate) fn is_sure_miss(info: &RunInfo, both: [&[&Trial]; 2], loads: usize) -> bool {
    let Ok(goal) = info.answer.clone().unwrap_or_default().goal() else { return false };
    let mut limits = goal.conditions.iter().flat_map(|it| it.limits(&info.targets));
    !differs(Crowd::of(both[0]), Crowd::of(both[1]))
        && (part(both, loads, |it| !info.is_met_by(it))
            || limits.any(|limit| part_at(&limit, both, loads)))
}

/// Whether the trials [`part`] at a limit, or far beyond it.
fn part_at(limit: &Limit, both: [&[&Trial]; 2], loads: usize) -> bool {
    let telling = both.map(|trials| limit.figure.telling(trials.to_vec()));
    // Against trials without any events, those of the others that had none must stay.
    let has_some = both[1].iter().any(|it| limit.seen(it) > Some(0.0));
    let both = if has_some { [&telling[0][..], &telling[1][..]] } else { both };
    let seen: Vec<f64> = both[0].iter().filter_map(|it| limit.seen(it)).collect();
    let (least, most) = number::spread(&seen).unwrap_or_default();
    let is_like_its = |value: f64| match limit.allows(f64::MAX) {
        true => value <= most * FAR,
        false => value >= least / FAR,
    };
    let is_far = |it: &Trial| !limit.holds(it) && limit.seen(it).is_none_or(is_like_its);
    part(both, loads, |it| !limit.holds(it)) || part(both, loads, is_far)
}

/// Whether more of the first trials miss something than of the second, by more than chance.
/// Every load is one more chance, unless all of the first miss it and none of the second.
fn part(both: [&[&Trial]; 2], loads: usize, misses: impl Fn(&Trial) -> bool) -> bool {
    let [own, best] = both.map(|all| (all.iter().filter(|it| misses(it)).count(), all.len()));
    let chances = if own.0 == own.1 && best.0 == 0 { 1 } else { loads };
    fisher(own, best) * chances as f64 <= ALPHA * 1.001
}

/// What a run without a verdict has shown all the same. `tied` begins with the first choice.
pub(super) fn behind(found: &Findings<'_>, tied: &[&str]) -> String {
    let passing = found.rows[..found.passing].iter().map(|row| &row.judged);
    let is_behind = |it: &&Judged| it.is_behind();
    let all: Vec<_> =
        passing.filter(is_behind).filter(|it| !tied.contains(&&it.name[..])).collect();
    let each = differences(&found.rows[0].judged, &all);
    let is_near = each.len() == all.len() * found.loads && each.iter().all(|it| it.abs() < 0.045);
    let how = if is_near { "A little behind" } else { "Clearly behind" };
    let names = list(&all.iter().map(|it| &it.name[..]).collect::<Vec<_>>());
    if all.is_empty() { names } else { format!(" {how} {}: {names}.", tied[0]) }
}
