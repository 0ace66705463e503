//! What a reader must know of a run before he trusts its answer.

use super::choices::Table;
use super::figure::{self, hidden_outages};
use super::implied::{MANY_EMPTY, most_not_found};
use super::setup::{self, idle};
use super::wanted::{Condition, Order};
use super::{Answer, Figure, Judged, Outcome, simulated, words};
use crate::capacity::is_kept;
use crate::group::{
    distinct, is_disturbed, kinds_of, load_cpu_per_operation_us, load_cpu_s,
    server_cpu_per_operation_us,
};
use crate::measure::{
    DETECTED_BY_ALL_S, DETECTION_TIME_S, LOST_UPDATES, LOST_WRITES, MISTAKES_PER_PEER_HOUR,
    MOVING_TIME_S, NOT_FOUND_SHARE, ROUNDS_TO_INFORM_ALL, SPACE_AMPLIFICATION, STALE_READS_SHARE,
    WRITE_AMPLIFICATION,
};
use crate::trial::{RunInfo, Trial};
use crate::{number, verdict};

/// A cheaper choice whose median is so many times that of the next one has paid with time.
const MUCH_SLOWER: f64 = 1.5;
/// One that writes less and holds so many times as much has paid with space.
const MUCH_LARGER: f64 = 1.2;
const FAR: f64 = 1e6;
/// A load that needs this share of a core may be what limits a closed loop.
const BUSY_LOAD: f64 = 0.4;
/// So large a share of stale reads is said unasked.
const MANY_STALE: f64 = 0.01;
const ONE_RING: &str = "Mind that each choice has one ring, and another may give another answer: \
                        `draw_rings: true` tells.";
const INTERVAL: &str = "gossip_interval_ms";

/// How sure the answer is, with all that limits it.
pub(super) fn beside(answer: &Answer, info: &RunInfo, trials: &[Trial]) -> String {
    let is_best = answer.outcome == Outcome::Best;
    let best = answer.choices.first().filter(|_| is_best);
    let durability = || {
        let all = &info.provenance.durability;
        let each = distinct(all.split(" or ").filter_map(|it| it.split(':').next()));
        let named = if each.len() > 1 { each.join(" or ") } else { all.clone() };
        format!("The choices differ in durability: {named}.")
    };
    let notes = [
        Some(answer.sure.clone()),
        answer.open_sentence(),
        best.and_then(|it| setup::failed_tail(&it.name, info, trials)),
        setup::clients_differ(info, trials),
        implied_limit(answer, info),
        (is_best && info.provenance.syncs_differ()).then(durability),
        best.and_then(|it| targets(&it.name, info, trials)),
        kept_by_luck(answer, info, trials),
        setup::never_at_risk(info, trials),
        setup::clients_are_not_cut_off(trials).or_else(|| simulated::near_clients(answer, trials)),
        info.shaped.then(|| "The load has a shape, so a rate is a mean over time.".to_string()),
        outage_in_a_closed_loop(answer, trials)
            .filter(|what| !answer.expected.as_ref().is_some_and(|it| it.contains(what)))
            .map(|what| format!("Mind that {what}.")),
        price(answer, trials).filter(|_| is_best),
        at_other_rates(answer, trials),
        limited_by_the_load(trials),
        simulated::rate(answer, trials),
        simulated::disk(trials),
        sizes_are_loads(answer, info, trials),
        full_of_siblings(trials).or_else(|| blind_updates(info, trials)),
        tuned(answer, info),
        (info.draws_rings == Some(false)).then(|| ONE_RING.to_string()),
        counters_beside_values(trials),
        overtaken_reads(answer, trials).filter(|_| info.answer.is_some() || info.expect.is_none()),
        empty_reads(answer, trials),
        conflicts(answer, trials),
        lost_writes(answer, trials)
            .filter(|_| answer.unmet.is_empty())
            .map(|it| format!("Mind that {it}.")),
        best.and_then(|it| lost_updates(&it.name, answer, trials)),
        best.and_then(|it| stale_reads(&it.name, info, trials)),
        setup::diluted_outage(answer, trials),
        rounds_of_two_lengths(answer, trials),
        (answer.figure == Figure::Measure(MOVING_TIME_S).words())
            .then(|| "Each time includes a wait of `write_timeout_ms`.".to_string()),
        setup::stale_warm_up(answer, trials),
        setup::late_reads(trials),
        unseen_losses(answer, trials),
        setup::syncs_in_step(info, trials),
        setup::cold_cache(trials),
        left_out_loads(answer, trials),
        idle(trials),
        setup::no_time_to_converge(answer, trials),
        setup::heartbeats(answer, trials),
        setup::faults_without_load(trials),
        setup::closed_loop(answer, info, trials),
        of_a_forwarder(answer, trials),
        without_calm_trials(trials),
    ];
    notes.into_iter().flatten().collect::<Vec<_>>().join(" ").trim().to_string()
}

/// The advice of an answer, unless the run shows that it would not help.
pub(super) fn next(answer: &Answer, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let is_idle = answer.outcome == Outcome::Undecided && idle(trials).is_some();
    let next = answer.next.as_deref().filter(|_| !is_idle)?;
    let repeats = "Many more repeats would help, since each draws one ring.";
    let is_vague = ["Longer trials would", "Many more"].iter().any(|it| next.starts_with(it));
    let needs_rings = info.draws_rings == Some(true) && is_vague;
    let has_no_load = trials.iter().all(|it| it.operations.is_empty());
    let next = if needs_rings { repeats } else { next };
    Some(next.replacen(" offer a lower rate,", "", usize::from(has_no_load)))
}

/// So many trials and operations with invalid data are named; the rest are counted.
const PLACES: usize = 5;

/// What must not be overlooked: data that nobody wrote, and where.
pub(super) fn invalid_data(trials: &[Trial]) -> Option<String> {
    let (mut places, mut all) = (Vec::new(), 0);
    for trial in trials {
        for operation in trial.operations.iter().filter(|all| all.outcomes.invalid > 0) {
            let count = number::grouped(operation.outcomes.invalid as f64);
            places.push(format!("trial {} {} {count}", trial.id, operation.kind));
            all += operation.outcomes.invalid;
        }
    }
    let more = places.len().saturating_sub(PLACES);
    places.truncate(PLACES);
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    (all > 0).then(|| {
        format!(
            "INVALID DATA: {} acknowledged reads returned a value that nobody wrote for that key \
             ({}{more}). Do not trust anything below.",
            number::grouped(all as f64),
            places.join(", ")
        )
    })
}

/// A `where` of its own takes the place of the targets.
fn targets(best: &str, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let goal = info.answer.as_ref()?.goal().ok().filter(|it| !super::decide::is_of_rates(it))?;
    let is_asked = goal.conditions.iter().any(|it| matches!(it, Condition::Targets));
    let limits = Condition::Targets.limits(&info.targets);
    let choice = Table::of(trials, false).choices.into_iter().find(|it| it.name == best)?;
    let holds = |trial: &Trial| limits.iter().all(|limit| limit.holds(trial));
    let misses = choice.at.iter().any(|trials| !trials.is_empty() && !is_kept(trials, holds));
    (misses && !is_asked).then(|| format!("{best} missed a target, and `where` lacks `targets`."))
}

/// The winner, or one of those that may be it, has broken no promise. But nothing rules that out.
fn kept_by_luck(answer: &Answer, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let goal = info.answer.as_ref()?.goal().ok()?;
    let limits: Vec<_> = goal.conditions.iter().flat_map(|it| it.limits(&[])).collect();
    let promises = limits.iter().filter(|it| it.is_promise() || it.figure.is_of_promises());
    let promises = promises.map(|it| &it.figure);
    let figures = promises.chain(Some(&goal.figure).filter(|it| it.is_of_promises()));
    let choices = Table::of(trials, false).choices;
    let leading = if answer.outcome == Outcome::Best { 1 } else { answer.choices.len() };
    let mut left = answer.choices.iter().take(leading).filter(|it| it.failures.is_empty());
    left.find_map(|Judged { name, .. }| {
        let own = choices.iter().find(|it| it.name == *name)?.at.concat();
        let (figure, why) = figures.clone().find_map(|it| Some((it, it.by_luck(&own)?)))?;
        let (count, which) = figure.chances(&own)?;
        let count = number::grouped(count as f64);
        let is_even = figure.is_of_promises()
            && !own.iter().any(|it| it.cell.mode.is_closed())
            && !info.setup.contains("poisson")
            && !own[0].cell.labels.contains_key("load.arrival");
        let even = if is_even { " Requests meet more often with `arrival: poisson`." } else { "" };
        Some(match &count[..] {
            "0" => format!("But {why}, and {name} met no {which}.{even}"),
            _ => format!("But {why}, so {name} may have been lucky in its {count} {which}.{even}"),
        })
    })
}

/// Clients that wait send nothing, so an outage hardly shows in shares and percentiles.
pub(super) fn outage_in_a_closed_loop(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let is_out = |name| answer.choices.iter().any(|it| it.name == name && !it.failures.is_empty());
    let all = Table::whole(trials).choices;
    let left = all.iter().filter(|choice| !is_out(choice.name.clone()));
    let outages = left.flat_map(|choice| {
        let is_hidden =
            |it: &&&Trial| Figure::Failed.of(it) < Figure::Outage.of(it).map(|it| it / 2.0);
        let hiding = choice.at.iter().flatten().filter(is_hidden);
        hiding.map(|trial| (hidden_outages(trial), &choice.name))
    });
    // Those of the first choice matter most.
    let is_first = |name: &String| answer.choices.first().is_some_and(|it| it.name == *name);
    let outages = outages.filter(|((all_s, _), _)| *all_s >= 0.5);
    let ((all_s, goes_on), name) =
        outages.max_by(|a, b| is_first(a.1).cmp(&is_first(b.1)).then(a.0.0.total_cmp(&b.0.0)))?;
    let rest = if goes_on { " that had not ended with the trial" } else { "" };
    Some(format!(
        "{name} had stalls of at least {all_s:.1} s in all{rest}, which hardly show in the \
         failures and percentiles of a closed loop; an open loop would count them"
    ))
}

/// What the best choice has paid for its figure. A slower store needs less CPU for each request,
/// and one that puts its compactions off writes less.
fn price(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let detections = [DETECTION_TIME_S, DETECTED_BY_ALL_S].map(Figure::Measure);
    let mistakes = Figure::Measure(MISTAKES_PER_PEER_HOUR);
    let (prices, least, why) = if answer.figure == Figure::Cpu.words() {
        let kinds = kinds_of(&trials.iter().collect::<Vec<_>>()).into_iter();
        let medians = kinds.map(|kind| Figure::Latency { kind, percentile: 50.0 });
        (medians.collect(), MUCH_SLOWER, "requests that wait share work")
    } else if answer.figure == Figure::Measure(WRITE_AMPLIFICATION).words() {
        let why = "compactions that were still to come at the end are not counted";
        (vec![Figure::Measure(SPACE_AMPLIFICATION)], MUCH_LARGER, why)
    } else if detections.iter().any(|it| it.words() == answer.figure) {
        (vec![mistakes], MUCH_SLOWER, "who is quick to call a node dead is more often wrong")
    } else if answer.figure == Figure::Measure(crate::measure::MISTAKE_DURATION_S).words() {
        (vec![mistakes], MUCH_SLOWER, "many short mistakes lower the mean of a few long ones")
    } else if answer.figure == mistakes.words() {
        (detections.to_vec(), MUCH_SLOWER, "who waits longer is less often wrong")
    } else {
        return None;
    };
    let [best, next, ..] = &answer.choices[..] else { return None };
    let table = Table::of(trials, false);
    let [best, next] = [best, next].map(|judged| {
        table.choices.iter().find(|it| it.name == judged.name && judged.failures.is_empty())
    });
    let is_blind = best?
        .at
        .iter()
        .flatten()
        .any(|it| Figure::Measure(crate::measure::UNDETECTED_DEATHS).of(it) > Some(0.0));
    if is_blind && !detections.iter().any(|it| it.words() == answer.figure) {
        return Some("It left deaths undetected, though.".to_string());
    }
    let (best, next) = best.zip(next)?;
    let times = |figure: Figure| {
        let median = |trials: &Vec<&Trial>| figure.middle(&table.values(&figure, trials));
        let loads = best.at.iter().zip(&next.at);
        let both = loads.filter_map(|(a, b)| median(a).zip(median(b)));
        let (own, other) = both.fold((0.0, 0.0), |sum, it| (sum.0 + it.0, sum.1 + it.1));
        // Some against none is far more.
        (own > 0.0).then(|| (f64::min(own / other, FAR), figure.words()))
    };
    let (times, figure) =
        prices.into_iter().filter_map(times).max_by(|a, b| a.0.total_cmp(&b.0))?;
    let next = &next.name;
    let much = if times < FAR { format!("{times:.1} times") } else { "far above".to_string() };
    let at = if table.loads.len() > 1 { " in the mean of all loads" } else { "" };
    (times >= least).then(|| format!("Its {figure} is {much} that of {next}{at}, though; {why}."))
}

/// In a closed loop, a slow choice has less to do.
fn at_other_rates(answer: &Answer, trials: &[Trial]) -> Option<String> {
    trials.iter().find(|trial| trial.cell.mode.is_closed())?;
    let [best, next, ..] = &answer.choices[..] else { return None };
    let table = Table::of(trials, false);
    let rates = |name: &str| {
        let choice = table.choices.iter().filter(|it| it.name == name).flat_map(|it| &it.at);
        choice.map(|it| number::median(&table.values(&Figure::Rate, it))).collect::<Vec<_>>()
    };
    let loads = rates(&best.name).into_iter().zip(rates(&next.name));
    let mut loads = loads.filter_map(|(own, other)| own.zip(other));
    let has_won = answer.outcome == Outcome::Best && next.failures.is_empty();
    if let Some((own, other)) = loads.find(|(own, other)| has_won && own * MUCH_SLOWER < *other) {
        let (own, other) = (Figure::Rate.show(own), number::count(other));
        return Some(format!("But in a closed loop it did {own}, and {} did {other}.", next.name));
    }
    let note = "In a closed loop each choice has its own rate, and its CPU is that at this rate.";
    (answer.figure == Figure::Cpu.words()).then(|| note.to_string())
}

/// A closed loop goes as fast as the slower of store and load.
fn limited_by_the_load(trials: &[Trial]) -> Option<String> {
    let is_limited = |trial: &Trial| {
        trial.cell.mode.is_closed()
            && load_cpu_s(trial) > BUSY_LOAD * trial.measured_s
            && 2.0 * load_cpu_per_operation_us(trial) > server_cpu_per_operation_us(trial)
    };
    let is_mostly = |trials: &Vec<&Trial>| !trials.is_empty() && is_kept(trials, is_limited);
    let all = Table::whole(trials).choices;
    let some = all.iter().filter(|choice| choice.at.iter().any(is_mostly));
    let names = words::list(&some.map(|choice| choice.name.as_str()).collect::<Vec<_>>());
    (!names.is_empty()).then(|| {
        format!(
            "The load took more than half as much CPU as the servers of {names}: these can \
             probably do more."
        )
    })
}

/// Somebody is out because of a limit that the file does not have.
fn implied_limit(answer: &Answer, info: &RunInfo) -> Option<String> {
    let goal = info.answer.as_ref()?.goal().ok()?;
    let names = |wanted: Figure| goal.figures().any(|(_, figure)| *figure == wanted);
    let is_empty = answer.ruled_out().iter().any(|why| why.contains("not found"));
    if is_empty && !names(Figure::Measure(NOT_FOUND_SHARE)) {
        return Some("The limit on `not_found` is a default; one in `where` replaces it.".into());
    }
    let is_asked = names(Figure::Failed);
    let is_out = answer.ruled_out().iter().any(|why| why.contains("failed operations"));
    let is_near = answer.sentence.contains("by chance: failed")
        || answer.outcome == Outcome::NoneMeets && answer.sentence.contains("failed operations");
    let note = "The limit on failures is a default; one on `failed` in `where` replaces it.";
    let (first, others) = answer.choices.split_first()?;
    let sum = |it: &Judged| it.values.iter().sum::<f64>();
    let is_better = |it: &&Judged| {
        matches!(&it.failures[..], [one] if one.what.contains("failed operations"))
            && (goal.order == Order::Lowest && it.values.len() == first.values.len())
            && sum(it) < sum(first)
    };
    let better = others.iter().find(is_better).map_or(String::new(), |it| {
        let most = goal.figure.show(it.values.iter().copied().fold(0.0, f64::max));
        let worst = it.seldom.as_ref().map_or(String::new(), |it| format!(", though {it}"));
        format!(
            "But {} did better in the median: {}{worst}. ",
            it.name,
            goal.figure.with_value(&most)
        )
    });
    (!is_asked && (is_near || is_out && goal.figure.is_of_promises())).then(|| better + note)
}

fn sizes_are_loads(answer: &Answer, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let sizes = distinct(trials.iter().filter_map(|trial| trial.cell.labels.get("nodes")));
    let note = "`nodes` is a load, not a choice, so the sizes are not ranked: the table has each.";
    (info.answer.is_some() && answer.choices.len() == 1 && sizes.len() > 1).then(|| note.into())
}

fn full_of_siblings(trials: &[Trial]) -> Option<String> {
    let operations = trials.iter().flat_map(|trial| &trial.operations);
    let mut errors = operations.flat_map(|operation| operation.errors.keys());
    let note = "Writes were refused because a key had too many siblings. They come from writes \
                that do not see each other: across a fault, or without `load.context: last_seen`.";
    errors.any(|error| error.contains("siblings of one key")).then(|| note.to_string())
}

/// What siblings cost may decide a comparison of conflict strategies long before the limit.
fn blind_updates(info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let labels = || trials.iter().flat_map(|trial| trial.cell.labels.values());
    let has_context = labels().chain([&info.setup]).any(|it| it.contains("last_seen"));
    let updates = trials.iter().flat_map(|it| &it.operations).any(|it| it.kind == "update");
    let note = "Mind that updates are blind, so each leaves a sibling under `vector_clock`: \
                see `load.context`.";
    (updates && !has_context && labels().any(|it| it.contains("vector_clock"))).then(|| note.into())
}

/// Else a strategy is blamed for a setting.
fn tuned(answer: &Answer, info: &RunInfo) -> Option<String> {
    let out = answer.ruled_out_sentence().unwrap_or_default();
    let said = format!("{} {} {out}", answer.sentence, answer.sure);
    let named = info.tuned.iter().filter(|(name, _)| super::conditions::mentions(&said, name));
    let each: Vec<_> = named.map(|(name, settings)| format!("{name} has {settings}")).collect();
    (!each.is_empty()).then(|| format!("Here {}.", each.join("; ")))
}

fn counters_beside_values(trials: &[Trial]) -> Option<String> {
    let counts = |trial: &Trial| trial.cell.labels.values().any(|it| it.contains("_counter"));
    let note = "Mind that a counter adds 1 where the others write a value, so it does less work.";
    (trials.iter().any(counts) && !trials.iter().all(counts)).then(|| note.to_string())
}

fn overtaken_reads(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let is_lww = |trial: &Trial| trial.cell.labels.values().any(|it| it == "lww");
    let note = "Under this store's `lww`, a read of a busy key may start again up to four times.";
    (answer.figure.starts_with("read p") && trials.iter().any(is_lww)).then(|| note.to_string())
}

/// No limit rules out a store that has lost its records if it has no better rival, or if the load
/// itself removes some.
fn empty_reads(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let (table, figure) = (Table::of(trials, false), Figure::Measure(NOT_FOUND_SHARE));
    let name = &answer.choices.first().filter(|it| it.failures.is_empty())?.name;
    let own = table.choices.iter().find(|it| it.name == *name)?;
    (0..table.loads.len()).find_map(|load| {
        let share = |trials: &[&Trial]| figure.middle(&table.values(&figure, trials));
        let least = table.choices.iter().filter_map(|it| share(&it.at[load])).reduce(f64::min)?;
        let usual = least.min(most_not_found(&table, load));
        let own = share(&own.at[load]).filter(|own| *own > usual + MANY_EMPTY)?;
        let rival = format!(", and {} at best", words::percent(least));
        let (rival, own) = (if least < own { &rival } else { "" }, words::percent(own));
        Some(format!("Mind that {own} of the reads of {name} found nothing{rival}."))
    })
}

/// A store that refuses a stale update does what it should.
fn conflicts(answer: &Answer, trials: &[Trial]) -> Option<String> {
    answer.choices.iter().find(|it| !it.failures.is_empty() || it.missed > 0)?;
    let note = "Updates that were refused because another one came first count as failed; \
                a limit on `failed` in `where` says how many may.";
    trials.iter().any(super::implied::has_conflicts).then(|| note.to_string())
}

/// Of the choices that are not ruled out. A promise that was not asked for may be broken, too.
fn lost_writes(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let is_out =
        |name: &str| answer.choices.iter().any(|it| it.name == name && !it.failures.is_empty());
    let choices = Table::whole(trials).choices;
    let each = choices.iter().filter(|choice| !is_out(&choice.name)).filter_map(|choice| {
        let lost = choice.at.iter().flatten().filter_map(|it| Figure::Measure(LOST_WRITES).of(it));
        Some((choice.name.as_str(), lost.sum::<f64>())).filter(|(_, lost)| *lost > 0.0)
    });
    let (names, lost): (Vec<&str>, Vec<f64>) = each.unzip();
    let lost: Vec<String> = lost.into_iter().map(number::grouped).collect();
    let [all, lost] =
        [&names, &lost.iter().map(String::as_str).collect()].map(|it| words::list(it));
    (!names.is_empty()).then(|| format!("{all} lost acknowledged writes, {lost} in all"))
}

/// Reads and writes can be linearizable one by one, and a read-modify-write lost all the same.
fn lost_updates(best: &str, answer: &Answer, trials: &[Trial]) -> Option<String> {
    let figure = Figure::Measure(LOST_UPDATES);
    let choice = Table::whole(trials).choices.into_iter().find(|it| it.name == best)?;
    let lost: f64 = choice.at.iter().flatten().filter_map(|it| figure.of(it)).sum();
    (lost > 0.0 && !answer.sentence.replace("failed updates", "").contains("updates")).then(|| {
        let lost = number::grouped(lost);
        format!("Mind that {best} lost updates, {lost} in all: see `no_lost_updates`.")
    })
}

/// The price of not waiting for copies. Such a store also seems to keep any rate, and drops them.
fn stale_reads(best: &str, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let is_asked = |it: &Figure| *it == Figure::Measure(STALE_READS_SHARE);
    let goal = info.answer.as_ref()?.goal().ok().filter(|it| !is_asked(&it.figure))?;
    let is_of_rates = super::decide::is_of_rates(&goal);
    let choice = Table::whole(trials).choices.into_iter().find(|it| it.name == best)?;
    let kept = choice.at.iter().filter(|it| !is_of_rates || info.is_rate_kept(it)).flatten();
    let is_unwatched = |it: &&Trial| {
        let writes = it.operations.iter().any(|all| verdict::is_kind(&all.kind, "write"));
        writes && it.cell.w < it.cell.n && Figure::Measure(STALE_READS_SHARE).of(it).is_none()
    };
    if is_of_rates && kept.clone().any(|it| is_unwatched(it) && !it.overlaps()) {
        let why = "may fall behind at that rate; `measure: [staleness]` shows it";
        return Some(format!("Mind that the other copies of {best} {why}."));
    }
    let most = kept.map(|it| figure::stale_reads(it)).fold(0.0, f64::max);
    let share = words::percent(most);
    (most >= MANY_STALE).then(|| format!("Mind that up to {share} of its reads were stale."))
}

fn rounds_of_two_lengths(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let mut labels = trials.iter().flat_map(|trial| &trial.cell.labels);
    let varies = labels.any(|(name, value)| [name, value].iter().any(|it| it.contains(INTERVAL)));
    (varies && answer.figure == Figure::Measure(ROUNDS_TO_INFORM_ALL).words()).then(|| {
        format!("Mind that a round lasts `{INTERVAL}`, which varies: fewer may take longer.")
    })
}

/// What the last reads cannot tell of the choices that are not ruled out.
fn unseen_losses(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let is_in =
        |name: &str| answer.choices.iter().any(|it| it.name == name && it.failures.is_empty());
    let rests_on_the_dead = |trial: &&Trial| {
        let dead = trial.faults.iter().filter(|it| it.ends_a_node() && it.to_s >= trial.measured_s);
        trial.judged.ledger.is_some() && dead.count() >= trial.cell.w as usize
    };
    Table::whole(trials).choices.iter().filter(|it| is_in(&it.name)).find_map(|choice| {
        let (name, all) = (&choice.name, choice.at.concat());
        if all.iter().any(|trial| trial.judged.hidden.is_some()) {
            return Some(format!("{name} may have lost writes that later ones hid."));
        }
        let revived = "Dead nodes were started again for the last reads";
        all.iter()
            .any(rests_on_the_dead)
            .then(|| format!("{revived}: {name} may have had writes on them alone."))
    })
}

/// Rates aside: each choice has its own in a search.
fn left_out_loads(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let is_of_rates = answer.figure == Figure::Rate.words();
    let (all, compared) = (Table::whole(trials), Table::of(trials, is_of_rates).loads);
    let out = all.loads.iter().filter(|load| !compared.is_empty() && !compared.contains(load));
    let names: Vec<String> = out.map(|load| all.load_name(load)).collect();
    let names = words::list(&names.iter().map(String::as_str).collect::<Vec<_>>());
    (!names.is_empty()).then(|| format!("Left out, as some choice lacks it: the load {names}."))
}

/// Whoever holds the port of a running server is measured, and named if it is another program.
fn of_a_forwarder(answer: &Answer, trials: &[Trial]) -> Option<String> {
    [Figure::Cpu, Figure::Memory].iter().find(|it| it.words() == answer.figure)?;
    let mut all = trials.iter().flat_map(|trial| &trial.processes);
    let program = all.find_map(|it| it.name.split_once(" (")?.1.strip_suffix(')'))?;
    Some(format!(
        "Mind that `{program}` holds the port of a server, so CPU and memory are its own. If it \
         only forwards, they say nothing of the store."
    ))
}

/// Names the choices that a busy machine may have made look worse, or cheaper.
fn without_calm_trials(trials: &[Trial]) -> Option<String> {
    let all = Table::whole(trials).choices;
    let some = all.iter().filter(|choice| choice.at.iter().any(|trials| is_disturbed(trials)));
    let names = match some.map(|choice| choice.name.as_str()).collect::<Vec<_>>() {
        names if names.is_empty() => return None,
        names if names.len() == all.len().max(2) => "every choice".to_string(),
        names => words::list(&names),
    };
    Some(format!(
        "Mind that {names} had no calm trial at some load, so disturbed ones count there."
    ))
}
