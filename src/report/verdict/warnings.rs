//! Facts about a run that limit what its result means. They never change the outcome.

use super::Question;
use super::decide::Decision;
use super::goal::Goal;
use super::observe::{is_guaranteed, is_ruled_out};
use super::reason::Reason;
use super::result::Outcome;
use crate::collect::distinct;
use crate::metric::Metric;
use crate::metric::recorded::{
    DIVERGED_KEYS, LOST_UPDATES, LOST_WRITES, NOT_FOUND_SHARE, READ_P99_MS, STALE_READS_SHARE,
    UNDETECTED_DEATHS, UNSTEADY,
};
use crate::number;
use crate::record::{Design, FaultEffect, LATE_MS, RunInfo, SIMULATION, Trial, deciding, usage};
use crate::tidy::cells::groups;
use crate::tidy::choices::Grid;
use crate::words::list;
use quorate_checks::statistics::ALPHA;

/// Harm that is reported unasked, above these values.
fn harms() -> [(Metric, f64); 7] {
    [
        (LOST_WRITES.into(), 0.0),
        (LOST_UPDATES.into(), 0.0),
        (Metric::failed_of_worst_kind(), 0.01),
        (STALE_READS_SHARE.into(), 0.01),
        (NOT_FOUND_SHARE.into(), 0.05),
        (UNDETECTED_DEATHS.into(), 0.0),
        (Metric::stalls(), 0.1),
    ]
}

const TABLES: &[&str] = &[
    "quorate_engine_flushes_total",
    "quorate_engine_cache_hits_total",
    "quorate_engine_cache_misses_total",
];
const MORE_DATA: &str = "write more data, or lower `engine.lsm.memtable_mib`";
/// A setting, the counters that show it at work, and how to exercise it.
const MECHANISMS: [(&str, &[&str], &str); 6] = [
    ("compaction", &["quorate_engine_compactions_total"], MORE_DATA),
    ("bloom_bits", &["quorate_engine_bloom_negatives_total"], MORE_DATA),
    ("cache_mib", TABLES, MORE_DATA),
    ("memory_mib", TABLES, MORE_DATA),
    ("compression", TABLES, MORE_DATA),
    (
        "strategies.repair",
        &["quorate_comparison_bytes_total", "simulated_summaries_total"],
        "run longer, or lower its `interval_ms`",
    ),
];

/// The metrics that a run ranks or limits.
fn asked(decision: &Decision, info: &RunInfo) -> Vec<Metric> {
    let limits = info.stated_limits().into_iter().chain(info.expected_limits());
    let ranked = decision
        .goal
        .iter()
        .filter(|_| decision.outcome != Outcome::Passed && !info.only_describes());
    distinct(ranked.map(|it| it.metric.clone()).chain(limits.map(|it| it.metric)))
}

/// About the choices that a decision recommends or passes: each name, and a predicate.
pub(super) fn of_choices(
    decision: &Decision,
    info: &RunInfo,
    trials: &[Trial],
) -> Vec<(String, String)> {
    let seeks_rate = decision.goal.as_ref().is_some_and(Goal::seeks_rate);
    let (asked, table, mut all) = (asked(decision, info), Grid::of(trials, seeks_rate), Vec::new());
    let endorsed = match decision.outcome {
        Outcome::Passed => decision.rows.len(),
        Outcome::NoData if info.only_describes() => decision.rows.len(),
        outcome => usize::from(matches!(outcome, Outcome::Best | Outcome::Undecided)),
    };
    for row in decision.rows.iter().take(endorsed) {
        let mut facts = of_choice(&row.cells(&table), &asked);
        let mut cells = table.choices.iter().filter(|it| it.name == row.name).flat_map(|it| &it.at);
        if seeks_rate && table.is_open() && cells.all(|it| it.is_empty() || info.sustains(it)) {
            facts.push("sustained every offered rate, so its limit is unknown".into());
        }
        all.extend(facts.into_iter().map(|it| (row.name.clone(), it)));
    }
    all
}

/// The most important first, with what [`of_choices`] has found.
pub(super) fn of(
    decision: &Decision,
    info: &RunInfo,
    trials: &[Trial],
    of_choices: &[(String, String)],
) -> Vec<String> {
    let asked = asked(decision, info);
    let table = Grid::of(trials, decision.goal.as_ref().is_some_and(Goal::seeks_rate));
    let mut all = Vec::from_iter(volatile_disk(info));
    let [python_decides, python_costs] = super::interpreter::warnings(decision, &table, &asked);
    all.extend(python_decides);
    all.extend(idle_settings(trials).chain(unpredicted(trials)).chain(unsteady(trials)));
    all.extend(of_choices.iter().map(|(name, fact)| format!("{name} {fact}.")));
    let late = list(decision.rows.iter().filter(|it| it.late_at.is_some()).map(|it| &it.name));
    all.extend((!late.is_empty()).then(|| {
        format!("The capacity of {late} may be higher: the machine held up the next rate.")
    }));
    all.extend(disturbed(decision, trials));
    let whole = Grid::whole(trials);
    let omitted = list(
        whole.loads.iter().filter(|it| !table.loads.contains(it)).map(|it| whole.load_name(it)),
    );
    all.extend(
        (!omitted.is_empty()
            && !info.only_describes()
            && decision.goal.as_ref().and_then(Goal::tradeoff).is_none())
        .then(|| format!("Not compared, because some choice lacks it: {omitted}.")),
    );
    all.extend(super::simulated::limits(info, trials).map(String::from));
    all.extend(
        info.provenance
            .syncs_differ()
            .then(|| format!("The choices differ in durability: {}.", info.provenance.durability)),
    );
    let notes = of_faults(info, trials, &asked).into_iter().chain(of_setup(info, trials, &asked));
    let steadied = (
        asked.iter().any(|it| table.is_steadied(it)),
        "The comparison corrects CPU time for drift in machine speed; the values shown do not.",
    );
    all.extend(notes.chain([steadied]).filter(|it| it.0).map(|it| it.1.to_string()));
    all.extend(late_sends(trials).into_iter().chain(python_costs));
    all
}

/// `share` is that of the significance level.
pub(crate) fn looks(design: &Design, share: f64) -> Option<String> {
    let level = number::significant(100.0 * ALPHA * share);
    design.is_extended().then(|| {
        format!(
            "Repeats were added after a look at the result, so tests and intervals use the \
             stricter level of {level} %."
        )
    })
}

fn volatile_disk(info: &RunInfo) -> Option<String> {
    let kind = info.provenance.volatile_file_system();
    kind.map(|kind| {
        format!(
            "Node data was on {kind}, where fsync does nothing: these results do not describe a \
             disk. Point `--out` at one."
        )
    })
}

/// The reason is the remark on the measures that lack their prediction.
fn unpredicted(trials: &[Trial]) -> Option<String> {
    let all = trials.iter().flat_map(|it| &it.measures);
    let bare =
        Vec::from_iter(all.filter(|it| it.name == READ_P99_MS.name && it.expected.is_none()));
    let remark = bare.first()?.remark()?;
    Some(format!("In {} of {} trials there is {remark}.", bare.len(), trials.len()))
}

fn unsteady(trials: &[Trial]) -> Option<String> {
    let all = trials.iter().flat_map(|it| &it.measures);
    let count = all.filter(|it| it.name == UNSTEADY.name && it.value > 0.0).count();
    (count > 0).then(|| {
        format!(
            "{count} of {} trials ran on servers that priming had not made steady, and may \
             understate their speed. Raise `prime_s`.",
            trials.len()
        )
    })
}

fn idle_settings(trials: &[Trial]) -> impl Iterator<Item = String> {
    MECHANISMS.into_iter().filter_map(move |(setting, counters, advice)| {
        let labels = trials.iter().flat_map(|it| &it.cell.labels);
        let values = distinct(labels.filter(|it| it.0.contains(setting) || it.1.contains(setting)));
        let mut counts =
            trials.iter().flat_map(|it| counters.iter().filter_map(|name| it.counters.get(*name)));
        (values.len() > 1 && !counts.any(|it| *it > 0.0))
            .then(|| format!("The trials never exercised `{setting}`: {advice}."))
    })
}

fn disturbed(decision: &Decision, trials: &[Trial]) -> Option<String> {
    let count = trials.iter().filter(|it| it.is_disturbed()).count();
    let cells = groups(trials);
    let effect = match cells.iter().filter(|it| it.is_disturbed()).count() {
        _ if decision.is_sensitive => "the outcome depends on whether they count".to_string(),
        0 => return None,
        rows if rows == cells.len() => "no row has an undisturbed trial".to_string(),
        rows => format!("no undisturbed trial is left in {rows} of {} rows", cells.len()),
    };
    let (all, advice) = (trials.len(), Reason::Disturbed.advice());
    Some(format!("{count} of {all} trials were disturbed by a busy machine; {effect}. {advice}"))
}

/// Where the machine was busy, that explains them.
fn late_sends(trials: &[Trial]) -> Option<String> {
    let count = trials.iter().filter(|it| !it.is_disturbed() && it.sent_late()).count();
    (count > 0).then(|| {
        format!(
            "In {count} of {} trials, the load generator sent 1 % of the requests over {LATE_MS} \
             ms late. These trials count, and their response times include the delay.",
            trials.len()
        )
    })
}

const GUARANTEES: &str = "see docs/concepts/consistency.md";

/// Names the kind of operation that fails most. Any other metric is itself.
fn named(metric: &Metric, trials: &[&Trial]) -> Metric {
    if *metric != Metric::failed_of_worst_kind() {
        return metric.clone();
    }
    let shares = trials.iter().flat_map(|trial| {
        let kinds = trial.operations.iter().map(|it| Metric::failed_of(&it.kind));
        kinds.filter_map(|it| Some((it.of(trial)?, it)))
    });
    shares.max_by(|a, b| a.0.total_cmp(&b.0)).map_or_else(|| metric.clone(), |it| it.1)
}

/// The most that a trial had of each harm that the run does not ask about.
fn worst_harms(trials: &[&Trial], asked: &[Metric]) -> String {
    list(harms().iter().filter(|it| !asked.contains(&it.0)).filter_map(|(metric, most)| {
        // Without a fault or a failure, a closed loop's long waits are its own queue.
        let is_harm = |it: &&&Trial| {
            let is_queue = *metric == Metric::stalls()
                && it.faults.is_empty()
                && Metric::failed().of(it) <= Some(0.0);
            !(is_queue || *metric == NOT_FOUND_SHARE && it.removes)
        };
        let worst =
            trials.iter().filter(is_harm).filter_map(|it| metric.of(it)).fold(0.0, f64::max);
        let shown = if metric.is_share() || *metric == Metric::stalls() {
            metric.show(worst)
        } else {
            number::grouped(worst)
        };
        (worst > *most).then(|| format!("{shown} {}", named(metric, trials).title()))
    }))
}

/// What the trials did not show, although it can happen. Empty: there is no such thing.
fn lucky(trials: &[&Trial], asked: &[Metric]) -> String {
    let lucky = Vec::from_iter(asked.iter().filter(|it| {
        let is_by_design = it.is_of_promises()
            && !matches!(it.quantity(), Some(LOST_WRITES | DIVERGED_KEYS))
            && !it.is_added();
        is_by_design && it.is_clean(trials) && !trials.iter().all(|trial| is_guaranteed(it, trial))
    }));
    if lucky.is_empty() {
        return String::new();
    }
    let title = |it: &&Metric| match **it == Metric::overlap() {
        true => "stale reads".into(),
        false => it.title(),
    };
    let needs_clocks = lucky.iter().all(|it| trials.iter().all(|of| is_ruled_out(it, of, false)));
    let when = if needs_clocks { " if clocks differ" } else { "" };
    let titles = list(lucky.iter().map(title));
    format!("showed no {titles}, but its settings do not guarantee that{when} ({GUARANTEES})")
}

/// Predicates about a choice that the result recommends or passes.
fn of_choice(cells: &[Vec<&Trial>], asked: &[Metric]) -> Vec<String> {
    let (trials, counted) =
        (&cells.concat(), Vec::from_iter(cells.iter().flat_map(|it| deciding(it))));
    let harms = worst_harms(trials, asked);
    let lucky = lucky(trials, asked);
    let impacts = trials.iter().flat_map(|it| &it.faults).filter_map(|it| it.impact.as_ref());
    let outage = impacts.flat_map(|it| it.failed_shares).fold(0.0, f64::max);
    let behind = counted.iter().filter(|it| it.saturated && !it.is_failing()).count();
    let relies_on_dead = trials.iter().any(|trial| {
        let dead =
            trial.faults_with(FaultEffect::EndsNode).filter(|it| it.to_s >= trial.measured_s);
        trial.judged.ledger.is_some() && dead.count() >= trial.cell.w as usize
    });
    let (has_outage, outage) = (outage > 0.1, Metric::failed().show(outage));
    let during = match has_outage {
        true => format!(", and up to {outage} of its reads or writes failed during a fault"),
        false => String::new(),
    };
    let facts = [
        (!harms.is_empty(), format!("had up to {harms} in a trial{during}")),
        (!lucky.is_empty(), lucky),
        (
            trials.iter().any(|it| it.judged.hidden.is_some()),
            "may have lost writes that later ones hid".into(),
        ),
        (relies_on_dead, "may rely on dead nodes, which were restarted for the final reads".into()),
        (
            behind > 0,
            format!("did not reach the offered rate in {behind} of {} trials", counted.len()),
        ),
        (
            has_outage && harms.is_empty(),
            format!("failed up to {outage} of its reads or writes during a fault"),
        ),
    ];
    facts.into_iter().filter(|it| it.0).map(|it| it.1).collect()
}

fn of_faults(info: &RunInfo, trials: &[Trial], asked: &[Metric]) -> [(bool, &'static str); 4] {
    let faults = || trials.iter().flat_map(|it| &it.faults);
    let impacts = faults().filter_map(|it| it.impact.as_ref());
    let met = impacts.map(|it| it.during.acknowledged + it.during.lost + it.after.lost).max();
    let lost = Metric::from(LOST_WRITES);
    let is_lax =
        info.provenance.skips_syncs() || trials.iter().any(|it| it.judged.dead_at_once.is_some());
    // Then a ring decides only which replica is asked first, which can still tip a ranking.
    let all_hold_all = trials.iter().all(|it| it.by_node.len() == it.cell.n as usize);
    let ranks = !info.only_describes() && Grid::whole(trials).choices.len() > 1;
    [
        (met == Some(0), "No request met a fault."),
        (
            trials.iter().any(|it| it.faults_with(FaultEffect::Unfinished).count() > 0),
            "A join, leave or rebalance had not finished: raise `phases.measure_s`.",
        ),
        (
            asked.contains(&lost) && is_lax && lost.is_clean(&Vec::from_iter(trials)),
            "Writes without fsync may have survived by luck: losing them takes a kill of W nodes \
             with `loses_power`.",
        ),
        (
            info.draws_rings == Some(false) && (ranks || !all_hold_all),
            "All trials of a choice used the same ring, which may bias its results. Set \
             `draw_rings: true` to vary it.",
        ),
    ]
}

fn of_setup(info: &RunInfo, trials: &[Trial], asked: &[Metric]) -> [(bool, &'static str); 9] {
    let closed = || trials.iter().filter(|it| it.cell.mode.is_closed());
    let is_bottleneck = |it: &&Trial| {
        usage::load_cpu_s(it) > (0.4 * it.measured_s).max(usage::server_cpu_s(it) / 2.0)
    };
    let is_cold = |trial: &Trial| {
        let [reads, misses, bytes] = ["reads_total", "cache_misses_total", "cache_bytes"]
            .map(|name| *trial.counters.get(&format!("quorate_engine_{name}")).unwrap_or(&0.0));
        // While the cache fills, each miss adds at least a small record.
        misses > 0.01 * reads && bytes > 64.0 * misses
    };
    let has_label = |value: &str| {
        // The user names a list of faults; other labels are values of settings.
        let labels = trials.iter().flat_map(|it| &it.cell.labels);
        labels.filter(|(axis, _)| *axis != "faults").any(|(_, it)| it.contains(value))
    };
    let is_blind = !has_label("last_seen")
        && !info.is_set_to("last_seen")
        && trials.iter().flat_map(|it| &it.operations).any(|it| it.kind == "update");
    let is_foreign = trials.iter().flat_map(|it| &it.processes).any(|it| it.is_foreign());
    [
        (
            groups(trials)
                .iter()
                .flat_map(|it| &it.trials)
                .any(|it| it.saturated && !it.is_failing())
                && !asked.contains(&Metric::rate()),
            "Some trials were saturated, so their latencies measure a backlog.",
        ),
        (
            closed().any(|it| is_bottleneck(&it)),
            "The load generator used over half as much CPU as the servers, and may limit them.",
        ),
        (
            closed().count() > 0
                && (info.only_describes()
                    || asked.iter().any(|it| *it != Metric::rate() && !it.counts_violations())),
            "This is a closed loop, which sends less when the store is slow; results at a fixed \
             `rate` may differ.",
        ),
        (
            info.backend == SIMULATION && asked.contains(&Metric::rate()),
            "These rates are simulated: only delays and `cluster.cpu_us_per_message` limit them.",
        ),
        (
            is_foreign,
            "CPU and memory are those of the process on a server's port, which may be a proxy.",
        ),
        (
            trials.iter().any(is_cold),
            "The engine cache was still filling: raise `phases.warm_up_s`.",
        ),
        (
            trials.iter().any(|it| it.has_counted("quorate_disk_blocking_reads_total")),
            "The file system refuses non-blocking reads, which then cost more CPU: point `--out` \
             at a volume, not at overlayfs.",
        ),
        (
            has_label("vector_clock") && is_blind,
            "The updates are blind, so each adds a `vector_clock` sibling: see `load.context`.",
        ),
        (info.shaped, "The load has a shape or recorded times, so each rate is a mean over time."),
    ]
}
