//! Puts a decision into words, and fills the fields of an [`Answer`].

use super::cases::Standings;
use super::conditions::{Check, Status};
use super::decide::{Decision, Finding, Row};
use super::effects::effects;
use super::flaws::flaws;
use super::goal::{Goal, Limit, Order, Relation};
use super::headline::Headline;
use super::observe::UNBOUNDED;
use super::reason::{Advice, Reason, never_measured};
use super::result::{Answer, Failure, Judged, Outcome};
use super::{Question, describe};
use crate::collect::distinct;
use crate::metric::recorded::PROMISES;
use crate::metric::{self, Metric};
use crate::number::{self, percent};
use crate::record::{Run, RunInfo, Trial};
use crate::text::Sheet;
use crate::tidy::choices::Grid;
use crate::words::{first_few, list, quoted};
use std::fmt;

/// The table of a failed test has this many rows.
const MOST_FAILURES: usize = 8;

/// The answer, and the advice that its `next` puts into words.
pub(super) fn answer(decision: &Decision, warnings: &[String], run: &Run) -> (Answer, Advice) {
    let Run { info, trials, .. } = run;
    let (outcome, goal) = (decision.outcome, decision.goal.as_ref());
    let table = Grid::of(trials, goal.is_some_and(Goal::seeks_rate));
    let (flaws, is_test) = (flaws(trials), info.expect.is_some() && info.answer.is_none());
    let unmet =
        decision.unmet.iter().map(|(name, it)| format!("{name}: {}", failure(it).sentence()));
    let skipped = info.skipped.keys().filter(|_| info.expect.is_some());
    let mut unmet = Vec::from_iter(unmet.chain(skipped.map(|it| format!("{it}: not measured"))));
    unmet.extend(flaws.iter().filter(|_| is_test).map(|it| it.clause.into()));
    let met = list(info.expected_limits());
    let has_passed = info.expect.is_some() && unmet.is_empty() && !info.interrupted;
    let (sentence, reason) = match outcome {
        Outcome::NotAsExpected => {
            let mut open = decision.unmet.iter().filter(|it| !it.1.is_missed());
            (failed(decision, &unmet, &table), open.find_map(|it| it.1.reason()))
        }
        _ if info.interrupted => ("No verdict: the run was interrupted.".into(), None),
        Outcome::Passed => (format!("Passed: every choice met {met}.{}", unlimited(run)), None),
        _ if info.skipped.is_empty() => finding(decision, info, &table, trials),
        _ => {
            let (skipped, (rest, reason)) =
                (list(info.skipped.keys()), finding(decision, info, &table, trials));
            (format!("No verdict on {skipped}: not measured. {rest}"), reason)
        }
    };
    let mut choices = Vec::from_iter(decision.rows.iter().map(|it| judged(it, decision, &table)));
    if outcome == Outcome::NotAsExpected {
        choices.sort_by_key(|it| !it.failures.is_empty());
    }
    let advice = advice(decision, reason, run);
    let answer = Answer {
        outcome,
        sentence,
        sure: warnings.join(" "),
        next: advice.text(run),
        invalid: flaws.into_iter().map(|it| it.warning).reduce(|a, b| format!("{a} {b}")),
        expected: has_passed.then(|| format!("Every choice met {met}")),
        unmet,
        figure: goal.map(|it| it.metric.words()).unwrap_or_default(),
        choices,
        effects: goal
            .filter(|_| !is_test)
            .map(|it| effects(&table, &it.metric))
            .unwrap_or_default(),
        table: Sheet::default(),
        cases: Vec::new(),
        headline: Vec::new(),
        warnings: Vec::new(),
        standings: Standings::new(),
    };
    (answer, advice)
}

/// `unmet` has the failures of the choices, and then those of the whole run.
fn failed(decision: &Decision, unmet: &[String], table: &Grid<'_>) -> String {
    if failures(decision).is_empty() {
        return format!("Failed: {}.", first_few(unmet));
    }
    let (names, all) = (distinct(decision.unmet.iter().map(|it| &it.0)), table.choices.len());
    let who = match names.len() {
        count @ 2.. if count == all => "no choice met".to_string(),
        count @ 4.. => format!("{count} of {all} choices did not meet"),
        _ => format!("{} did not meet", list(names.iter().map(|it| quoted(it)))),
    };
    let parts = [format!("{who} what `expect` asks")].into_iter();
    let parts = Vec::from_iter(parts.chain(unmet[decision.unmet.len()..].iter().cloned()));
    let others = table.choices.iter().filter(|it| !names.contains(&&it.name));
    let rest = match &Vec::from_iter(others)[..] {
        [] => String::new(),
        [one] => format!(" {} met it.", quoted(&one.name)),
        more => format!(" The other {} choices met it.", more.len()),
    };
    format!("Failed: {}.{rest}", first_few(&parts))
}

/// What the choices of a test have missed. Empty if that fits into a sentence.
pub(super) fn failures(decision: &Decision) -> Sheet {
    let all = if decision.unmet.len() > 1 { &decision.unmet[..] } else { &[] };
    let rows = all.iter().take(MOST_FAILURES).map(|it| [it.0.clone(), failure(&it.1).sentence()]);
    let more = all.len().saturating_sub(MOST_FAILURES);
    let more = (more > 0).then(|| [format!("{more} more"), "see answer.json".into()]);
    Sheet::of(["choice", "not met"], &Vec::from_iter(rows.chain(more)))
}

/// Explains why a test has passed although its table marks a row as failing.
fn unlimited(Run { info, trials, .. }: &Run) -> &'static str {
    let is_limited = info.expected_limits().iter().any(|it| it.metric.is_of_failures());
    match !is_limited && trials.iter().any(|it| it.is_failing()) {
        true => " Many requests failed, but `expect` sets no limit on `failed`.",
        false => "",
    }
}

fn advice(decision: &Decision, reason: Option<Reason>, run: &Run) -> Advice {
    let Run { info, trials, .. } = run;
    if decision.finding == Finding::NoMetric && info.answer.is_some() && reason.is_none() {
        if let Some(why) = info.goal().and_then(|it| never_measured(&it.metric, run)) {
            return Advice::of(why.into());
        }
        let others = metric::listed(trials).into_iter().filter(|it| it.kind().is_none());
        return Advice::of(format!(
            "Besides latencies, the run has {}.",
            list(others.map(|it| it.name().to_string()))
        ));
    }
    let rows = decision.rows.iter().flat_map(|it| &it.checks);
    let open = decision.unmet.iter().map(|it| &it.1).chain(rows).find(|it| it.reason() == reason);
    let metric = open.map(|it| &it.limit.metric).or(decision.goal.as_ref().map(|it| &it.metric));
    reason.map(|it| it.advice_for(metric, run)).unwrap_or_default()
}

fn finding(
    decision: &Decision,
    info: &RunInfo,
    table: &Grid<'_>,
    trials: &[Trial],
) -> (String, Option<Reason>) {
    let (Some(goal), Some(leader)) = (&decision.goal, decision.rows.first()) else {
        let why = match decision.finding {
            Finding::AllFailed => "no operation succeeded; summary.txt lists the errors",
            Finding::NoCommonLoad => "no load was offered to all choices",
            _ if info.answer.is_some() => "no trial measured the metric that `answer` names",
            _ if info.has_both_backends() => match describe::backends(trials) {
                Some(gaps) => return (gaps, None),
                None => "no cell was measured on both backends",
            },
            _ if info.only_describes() && !metric::headlines(trials).is_empty() => {
                return (describe::run(trials), None);
            }
            _ => "the experiment has no `answer`, such as `{lowest: detection_time_s}`",
        };
        return (format!("No verdict: {why}."), None);
    };
    let headline = Headline { goal, decision, table };
    let (name, metric) = (quoted(&leader.name), headline.metric().title());
    let missed =
        |row: &Row| first_few(&Vec::from_iter(row.checks.iter().map(|it| failure(it).sentence())));
    let open = |row: &Row| {
        let reason = row.checks.iter().find_map(Check::reason).unwrap_or(Reason::Failures);
        let why = if row.misses() > 0 { format!("; {reason}") } else { String::new() };
        (format!("No verdict on {}: {}{why}.", quoted(&row.name), missed(row)), Some(reason))
    };
    match decision.finding {
        Finding::Described => (describe::run(trials), None),
        Finding::Winner => (headline.winner(), None),
        Finding::Unproven => open(leader),
        Finding::Unranked(reason) => (format!("No verdict on {metric}: {reason}."), Some(reason)),
        Finding::Unbeaten(place, reason) => {
            let rival = &decision.rows[place];
            if rival.misses() > 0 && !goal.seeks_rate() {
                return open(rival);
            }
            let interval = rival.ratio.filter(|_| reason == Reason::Noise);
            let interval = interval
                .map(|it| headline.interval((it.low, it.high), number::span_of_differences));
            let lead = (reason == Reason::Reversal).then(|| leads(goal, [leader, rival], table));
            let values = matches!(reason, Reason::Unfinished) || !leader.capacities.is_empty();
            let values = values.then(|| {
                format!(" ({} against {})", headline.value(leader), headline.value(rival))
            });
            let (rival, detail) = (quoted(&rival.name), lead.flatten().or(values).or(interval));
            let detail = detail.unwrap_or_default();
            (
                format!("No verdict on {metric} between {name} and {rival}: {reason}{detail}."),
                Some(reason),
            )
        }
        _ if decision.rows.len() == 1 => {
            (format!("{name} misses the conditions: {}.", missed(leader)), None)
        }
        _ => (
            format!("No choice meets the conditions. {name} came closest: {}.", missed(leader)),
            None,
        ),
    }
}

/// The loads at which a rival is ahead of the leader.
fn leads(goal: &Goal, [leader, rival]: [&Row; 2], table: &Grid<'_>) -> Option<String> {
    let loads = rival.loads.iter().zip(rival.values.iter().zip(&leader.values));
    let is_complete = loads.len() == rival.loads.len();
    let ahead =
        loads.filter(|(_, (a, b))| if goal.order == Order::Highest { a > b } else { a < b });
    let names = first_few(&Vec::from_iter(ahead.map(|it| table.load_name(&table.loads[*it.0]))));
    (is_complete && !names.is_empty()).then(|| format!(" ({} leads: {names})", quoted(&rival.name)))
}

fn judged(row: &Row, decision: &Decision, table: &Grid<'_>) -> Judged {
    let failures = distinct(decision.failures(row).map(failure));
    let is_ranked = !matches!(decision.outcome, Outcome::Passed | Outcome::NotAsExpected);
    let trials = row
        .cells(table)
        .into_iter()
        .zip(&row.loads)
        .flat_map(|(it, load)| table.with_twins(&it, *load));
    Judged {
        name: row.name.clone(),
        missed: failures.iter().map(|it| it.missed).fold(row.missed, usize::max).min(row.trials),
        trials: row.trials,
        values: row.values.clone(),
        seldom: decision
            .goal
            .as_ref()
            .and_then(|it| it.metric.seldom(&row.values, &Vec::from_iter(trials))),
        ratio: row.ratio.filter(|_| is_ranked && failures.is_empty() && row.late_at.is_none()),
        late_at: row.late_at,
        trails: None,
        is_unshown: failures.is_empty() && !row.checks.is_empty(),
        failures,
    }
}

pub(super) fn failure(check: &Check) -> Failure {
    let Check { limit, missed, trials, .. } = check;
    let (metric, default) = (&limit.metric, if check.is_implied { " by default" } else { "" });
    let wanted = format!("wanted {}{default}", limit.bound());
    let what = match check.seen.filter(|_| check.is_missed()) {
        None => {
            format!("cannot confirm {limit}: {}", check.reason().unwrap_or(Reason::NotMeasured))
        }
        Some(_) if *metric == Metric::overlap() => "reads can be stale".to_string(),
        Some(it) if it.value >= UNBOUNDED / 2.0 => {
            format!("so many operations failed that {} has no value, {wanted}", metric.words())
        }
        Some(it) => {
            let more = if it.high >= UNBOUNDED { " or more" } else { "" };
            let differ = check.range.is_some_and(|(a, b)| metric.number(a) != metric.number(b));
            let when = match check
                .shown
                .filter(|shown| metric.number(*shown) != metric.number(it.value))
            {
                _ if it.reason == Some(Reason::WarmUp) => " in the warm-up",
                _ if differ && limit.is_promise() => " in the worst trial",
                _ if limit.is_promise() => "",
                Some(_) if metric.is_share() => " on average",
                Some(_) if metric.timing().is_some() => " with failures counted as slow",
                _ => "",
            };
            let is_bracketed = it.reason == Some(Reason::Bracketed) && it.high < UNBOUNDED;
            let ends = if is_bracketed { (it.low, it.high) } else { (it.value, it.value) };
            let seen = metric.with_value(&metric.span(ends), &metric.suffix(ends.1));
            format!("{seen}{more}{when}, {wanted}")
        }
    };
    Failure {
        what,
        load: check.load.clone(),
        missed: *missed,
        trials: *trials,
        is_certain: *metric == Metric::overlap() && check.is_missed() && missed == trials,
        varies: check.status != Status::Violated,
        distance: check.distance(),
    }
}

impl Limit {
    fn bound(&self) -> String {
        let relation = match self.relation {
            Relation::Below | Relation::NearBest => "below",
            Relation::AtMost => "at most",
            Relation::Equal if self.value == 0.0 => return "none".to_string(),
            Relation::Equal => "exactly",
            Relation::AtLeast => "at least",
            Relation::Above => "above",
        };
        format!("{relation} {}", self.metric.show(self.value))
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_zero = self.relation == Relation::Equal && self.value == 0.0;
        match PROMISES.iter().find(|it| is_zero && self.metric == it.1) {
            Some((name, _)) => write!(f, "`{name}`"),
            None if self.metric == Metric::overlap() => f.write_str("`fresh`"),
            None if is_zero => write!(f, "{} = 0", self.metric.title()),
            None => write!(f, "{} {}", self.metric.title(), self.bound()),
        }
    }
}

impl Failure {
    /// Such as `read p99 12.3 ms, wanted below 10 ms (at 8,000/s, 3 of 3 trials)`.
    pub fn sentence(&self) -> String {
        let Failure { what, load, missed, trials, .. } = self;
        match (load.is_empty(), missed) {
            _ if self.is_certain => what.clone(),
            (true, 0) => what.clone(),
            (false, 0) => format!("{what} ({load})"),
            (true, _) => format!("{what} ({missed} of {trials} trials)"),
            (false, _) => format!("{what} ({load}, {missed} of {trials} trials)"),
        }
    }
}

impl Answer {
    /// Each choice that is ruled out, with the reasons. Empty if the sentence already gives them.
    pub fn ruled_out(&self) -> Vec<String> {
        let is_said = matches!(self.outcome, Outcome::NoneMeets | Outcome::NotAsExpected);
        let out = self.choices.iter().filter(|it| !is_said && self.is_out(it));
        out.map(|it| format!("{}: {}", it.name, list(it.failures.iter().map(Failure::sentence))))
            .collect()
    }

    /// `Of the variance, engine explains 62 % and conflict explains 11 %.`
    pub(crate) fn effects_sentence(&self) -> Option<String> {
        let parts = self.effects.iter().take(4);
        let parts = list(parts.map(|it| format!("{} explains {}", it.decision, percent(it.share))));
        (!parts.is_empty()).then(|| format!("Of the variance, {parts}."))
    }
}
