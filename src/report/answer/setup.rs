//! Setups that do not show what their author most likely wants to see.

use super::choices::Table;
use super::figure::has_lost_writes;
use super::{Answer, Figure, Outcome};
use crate::group::{deciding, distinct, load_name};
use crate::measure::{
    DETECTION_TIME_S, DIVERGED_KEYS, FRESH_AT_ONCE_SHARE, LOST_WRITES, PREDICTION_ERROR_SHARE,
};
use crate::trial::{FaultWindow, RunInfo, Trial};

/// The strategies that are compared had nothing to do. More repeats would not change that.
pub(super) fn idle(trials: &[Trial]) -> Option<String> {
    without_compactions(trials)
        .or_else(|| without_anti_entropy(trials))
        .or_else(|| without_filters(trials))
        .or_else(|| without_tables(trials))
}

fn without_tables(trials: &[Trial]) -> Option<String> {
    let labels = || trials.iter().flat_map(|trial| &trial.cell.labels);
    let settings = ["cache_mib", "compression", "block_", "pin_index", "monkey"];
    let is_of_tables = |it: &_| is_about(*it, "lsm") && settings.iter().any(|of| is_about(*it, of));
    let has = |name: &str| {
        let counter = format!("quorate_engine_{name}_total");
        trials.iter().any(|it| it.counters.get(&counter).is_some_and(|n| *n > 0.0))
    };
    let is_idle = (has("reads") || has("writes"))
        && !["flushes", "compactions", "cache_hits", "cache_misses"].into_iter().any(has);
    let note = "No table was read or written, so their settings made no difference: load more \
                `records`, or lower `cluster.engine.lsm.memtable_mib`.";
    (distinct(labels().filter(is_of_tables)).len() > 1 && is_idle).then(|| note.to_string())
}

/// An axis may name the setting, or have it among its values.
fn is_about((name, value): (&String, &String), setting: &str) -> bool {
    name.contains(setting) || value.contains(setting)
}

fn without_filters(trials: &[Trial]) -> Option<String> {
    let labels = trials.iter().flat_map(|trial| &trial.cell.labels);
    let sizes = distinct(labels.filter(|it| is_about(*it, "bloom_bits")));
    let has = |counter| trials.iter().any(|it| it.counters.get(counter).is_some_and(|n| *n > 0.0));
    let note = "No Bloom filter ruled a table out, so they saved nothing: load more `records`, or \
                lower `cluster.engine.lsm.memtable_mib`.";
    (sizes.len() > 1 && !has("quorate_engine_bloom_negatives_total")).then(|| note.to_string())
}

fn without_compactions(trials: &[Trial]) -> Option<String> {
    let labels = trials.iter().flat_map(|trial| &trial.cell.labels);
    let strategies = distinct(labels.filter(|it| is_about(*it, "compaction")));
    let has = |counter| trials.iter().any(|it| it.counters.get(counter).is_some_and(|n| *n > 0.0));
    let is_idle = has("quorate_engine_writes_total") && !has("quorate_engine_compactions_total");
    let note = "No compaction ran, so its strategy made no difference: write more, or lower \
                `cluster.engine.lsm.memtable_mib`.";
    (strategies.len() > 1 && is_idle).then(|| note.to_string())
}

fn without_anti_entropy(trials: &[Trial]) -> Option<String> {
    let labels = trials.iter().flat_map(|trial| &trial.cell.labels);
    let strategies = distinct(labels.filter(|(name, _)| name.rsplit('.').next() == Some("repair")));
    let counters = ["quorate_comparison_bytes_total", "simulated_summaries_total"];
    let is_idle = |it: &Trial| !counters.iter().any(|name| it.counters.contains_key(*name));
    let note = "No owners compared their records while it was measured: run longer, or shorten \
                the `interval_ms` of `repair`.";
    (strategies.len() > 1 && trials.iter().all(is_idle)).then(|| note.to_string())
}

/// In a long trial, a choice can fail through a whole fault and keep the limit on failures.
pub(super) fn diluted_outage(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let mut choices = Table::of(trials, false).choices;
    choices.retain(|it| match answer.outcome {
        Outcome::Best => answer.choices.first().is_some_and(|best| best.name == it.name),
        Outcome::Undecided => answer
            .choices
            .iter()
            .any(|own| own.name == it.name && own.failures.is_empty() && !own.is_behind()),
        outcome => outcome == Outcome::Passed,
    });
    let own = choices.iter().flat_map(|it| it.at.iter().flatten().map(|trial| (&it.name, trial)));
    let all = own.flat_map(|(name, trial)| {
        let impacts = trial.faults.iter().filter_map(|it| it.impact.as_ref());
        let shares = impacts.flat_map(|it| it.failed_shares.into_iter().zip(["reads", "writes"]));
        shares.map(move |(share, kind)| (share, kind, name, trial.cell.mode))
    });
    let of_kind = |kind: &str| {
        let own = || all.clone().filter(|it| it.1 == kind);
        let (most, _, _, mode) =
            own().max_by(|a, b| a.0.total_cmp(&b.0)).filter(|it| it.0 > 0.1)?;
        let near = own().filter(|it| it.0 > 0.9 * most && it.3 == mode);
        let names = super::words::list(&distinct(near.map(|it| it.2.as_str())));
        let differ = trials.iter().any(|it| it.cell.mode != mode);
        let load = if differ { format!(" ({})", load_name(mode)) } else { String::new() };
        Some((format!("up to {} of the {kind}", Figure::Failed.show(most)), names + &load))
    };
    let said = match (of_kind("reads"), of_kind("writes")) {
        (Some((reads, one)), Some((writes, other))) if one == other => {
            format!("{reads} and {writes} failed with {one}")
        }
        (Some((reads, one)), Some((writes, other))) => {
            format!("{reads} failed with {one}, and {writes} with {other}")
        }
        (reads, writes) => {
            reads.or(writes).map(|(share, who)| format!("{share} failed with {who}"))?
        }
    };
    Some(format!("Mind that during a fault {said}."))
}

pub(super) fn no_time_to_converge(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let diverged = Figure::Measure(DIVERGED_KEYS);
    let is_asked = answer.figure == diverged.words()
        || answer.choices.iter().any(|it| it.reasons().contains("diverged"))
        || answer.unmet.iter().any(|it| it.contains("diverged"));
    let differing = trials.iter().filter(|trial| is_asked && diverged.of(trial) > Some(0.0));
    if differing.clone().any(|trial| trial.faults.is_empty()) {
        let note = "Mind that the copies are read just after the load. If it writes to the end, \
                    hints and repair may need more time: see `workload.later`.";
        return Some(note.to_string());
    }
    let mut faults = differing.clone().flat_map(|trial| &trial.faults);
    let ends = differing.flat_map(|trial| trial.faults.iter().map(|it| trial.measured_s - it.to_s));
    let when = match ends.reduce(f64::min)? {
        ..0.05 => "a fault lasts to the end, and the copies are read just after it".to_string(),
        left_s => format!("the copies are read {left_s:.1} s after the last fault"),
    };
    let disk = " But a node whose disk has failed a write takes no more until it is restarted.";
    let disk = if faults.any(|it| it.what.contains(" full") || it.what.contains(" failing")) {
        disk
    } else {
        ""
    };
    Some(format!(
        "Mind that {when}. Hints and repair, unless they are `none`, may need more time: a higher \
         `measure_s`, or a lower `restart_after_s` or `for_s`.{disk}"
    ))
}

pub(super) fn heartbeats(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let mut axes = trials.iter().flat_map(|trial| trial.cell.labels.keys());
    let is_compared = answer.figure == Figure::Measure(DETECTION_TIME_S).words()
        && axes.any(|axis| axis.ends_with("heartbeat_interval_ms"));
    let note = "Mind that the timeouts of `heartbeat` count from the last heartbeat and do not \
                follow its interval, so rare ones can seem quicker.";
    is_compared.then(|| note.to_string())
}

pub(super) fn faults_without_load(trials: &[Trial]) -> Option<String> {
    let loaded = trials.iter().filter(|trial| !trial.operations.is_empty());
    let impacts = loaded.flat_map(|trial| &trial.faults).filter_map(|it| it.impact.as_ref());
    let most = impacts.map(|it| it.during.acknowledged + it.during.lost + it.after.lost).max()?;
    (most == 0).then(|| "Mind that no request met a fault, so none could fail by it.".to_string())
}

/// Short stalls that no fault explains look like slow requests, and are counted too seldom.
pub(super) fn closed_loop(answer: &Answer, info: &RunInfo, all: &[Trial]) -> Option<String> {
    let goal = info.answer.clone().unwrap_or_default().goal().ok()?;
    let limits = goal.conditions.iter().flat_map(|it| it.limits(&info.targets));
    let mut figures = limits.chain(super::expect::limits(info)).map(|it| it.figure);
    let is_diluted = |it: Figure| matches!(it, Figure::Latency { .. }) || it.is_share();
    // CPU has a note of its own.
    let is_compared = answer.outcome != Outcome::Passed
        && [Figure::Rate, Figure::Cpu].iter().all(|it| it.words() != answer.figure);
    let counts = matches!(answer.outcome, Outcome::Best | Outcome::Undecided | Outcome::Passed)
        && !answer.sentence.contains("closed loop")
        && (is_compared || figures.any(is_diluted));
    let note = "This is a closed loop, which asks less while the store is slow; at an offered \
                `rate`, figures may differ, and rank otherwise.";
    (counts && all.iter().any(|it| it.cell.mode.is_closed())).then(|| note.to_string())
}

/// Reads went to the disk for blocks that then found room.
pub(super) fn cold_cache(trials: &[Trial]) -> Option<String> {
    let is_cold = |trial: &Trial| {
        let [reads, misses, bytes] = ["reads_total", "cache_misses_total", "cache_bytes"]
            .map(|name| trial.counters.get(&format!("quorate_engine_{name}")).copied())
            .map(Option::unwrap_or_default);
        misses > 0.01 * reads && bytes > 2_048.0 * misses
    };
    let note = "Mind that the block cache was still filling, and some choice may have begun with \
                more of it. A longer `phases.warm_up_s` helps, but not after a restart or a \
                compaction.";
    trials.iter().any(is_cold).then(|| note.to_string())
}

/// One copy answers a client even if its node is cut off.
pub(super) fn clients_are_not_cut_off(trials: &[Trial]) -> Option<String> {
    let is_spared = |trial: &Trial| {
        trial.cell.r.min(trial.cell.w) == 1
            && !trial.operations.is_empty()
            && trial.faults.iter().any(|it| ["partition", "link"].contains(&it.what.as_str()))
    };
    let note = "Mind that faults of the network lie between the nodes: clients reach each node, so \
                one copy can answer unharmed.";
    trials.iter().any(is_spared).then(|| note.to_string())
}

/// No write was lost, but those that were not on a disk were not at risk.
pub(super) fn never_at_risk(info: &RunInfo, trials: &[Trial]) -> Option<String> {
    trials.iter().find(|trial| Figure::Measure(LOST_WRITES).of(trial) == Some(0.0))?;
    let has = |policy: &str| info.provenance.durability.contains(policy);
    let faults = || trials.iter().flat_map(|trial| &trial.faults);
    let is_kill = FaultWindow::is_kill;
    let is_cut = |it: &FaultWindow| it.what == FaultWindow::POWER_CUT;
    let lies = |it: &FaultWindow| it.what.contains("lying");
    let loses_then = |trial: &Trial, kill: &FaultWindow| {
        is_cut(kill)
            || trial
                .faults
                .iter()
                .any(|disk| lies(disk) && disk.node == kill.node && covers(disk, kill))
    };
    let forgets = |trial: &Trial, it: &FaultWindow| {
        // A node that is stopped synchronises its disk first.
        has("memory") && it.ends_a_node()
            || is_kill(it) && (has("with btree") || loses_then(trial, it))
    };
    let are_enough = |trial: &Trial| {
        let dead = || trial.faults.iter().filter(|it| forgets(trial, it));
        // A node that loses power later may have synchronised meanwhile.
        let meet = |it: &FaultWindow, last: &FaultWindow| {
            covers(it, last) && (!is_cut(it) || it.from_s == last.from_s)
        };
        let at_once = |last| dead().filter(|it| meet(it, last)).count();
        // The size of a data centre is not recorded, but losses show that it was large enough.
        let has_lost = |it: &Trial| it.cell.w >= trial.cell.w && has_lost_writes(it);
        dead().any(|last| at_once(last) >= trial.cell.w as usize)
            || dead().any(|it| it.node.starts_with("dc")) && trials.iter().any(has_lost)
    };
    let is_in_memory = has("memory") || has("with btree") || faults().any(lies);
    let is_lax = has("never") || has("interval");
    if !faults().any(|it| is_kill(it) || has("memory") && it.ends_a_node()) {
        let note = "No node was killed, so writes that were only in memory were not at risk.";
        return (is_in_memory || is_lax).then(|| note.to_string());
    }
    let mut policies = info.provenance.durability.split(" or ");
    let is_in_files = policies.any(|it| {
        (it.starts_with("never") || it.starts_with("interval")) && !it.contains("with btree")
    });
    let is_honest =
        |it: &Trial| it.faults.iter().any(|kill| is_kill(kill) && !loses_then(it, kill));
    let except = if is_in_memory { " with `lsm` or `hash` on an honest disk," } else { "" };
    let survive = (is_in_files && trials.iter().any(is_honest)).then(|| {
        format!(
            "A kill is no power failure:{except} writes that were not synchronised survive it, but \
             would not survive that. `loses_power` makes it one."
        )
    });
    let too_few = "Writes that were not synchronised may have survived by luck: that takes few of \
                   them, or fewer than W nodes that lose them at the same time.";
    let may_forget = is_in_memory || is_lax && faults().any(is_cut);
    let is_lucky = |it: &&Trial| it.judged.dead_at_once.is_some() && !has_lost_writes(it);
    let is_lucky = crate::group::groups(trials).iter().any(|it| it.all.iter().all(is_lucky));
    if !is_lax && !is_in_memory && faults().any(is_cut) {
        return Some("All nodes ran with `sync: always`.".to_string());
    }
    let too_few =
        (is_lucky || may_forget && !trials.iter().all(are_enough)).then(|| too_few.to_string());
    survive.into_iter().chain(too_few).reduce(|one, two| format!("{one} {two}"))
}

/// Whether a fault lasts when another one begins. Faults of one instant begin in turn.
fn covers(fault: &FaultWindow, other: &FaultWindow) -> bool {
    (fault.from_s..=fault.to_s + 0.05).contains(&other.from_s)
}

/// A write is lost only if no copy was synchronised, so the phases of the timers matter.
pub(super) fn syncs_in_step(info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let hits_several = |it: &Trial| it.cell.n > 1 && it.judged.dead_at_once > Some(1);
    let loses = trials.iter().any(|it| hits_several(it) && super::figure::has_lost_writes(it));
    let note = "The nodes start together, so under `sync: interval` they synchronise in step; \
                otherwise, several that die at once would lose less in the mean.";
    (loses && info.provenance.durability.contains("interval")).then(|| note.to_string())
}

pub(crate) fn is_stale_only_in_warm_up(trials: &[&Trial]) -> bool {
    trials.iter().any(|it| it.judged.stale_in_warm_up.is_some())
        && trials.iter().all(|it| super::figure::stale_reads(it) == 0.0)
}

pub(super) fn stale_warm_up(answer: &Answer, trials: &[Trial]) -> Option<String> {
    let mut choices = Table::of(trials, false).choices.into_iter();
    let name = choices.find(|it| is_stale_only_in_warm_up(&it.at.concat()))?.name;
    let note = format!("Mind that {name} had stale reads in the warm-up, which no figure counts.");
    answer.figure.contains("stale").then_some(note)
}

/// The best choice has failed more than the tail of its percentile.
pub(super) fn failed_tail(best: &str, info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let figure = info.answer.as_ref()?.goal().ok()?.figure;
    let (Figure::Latency { percentile, .. }, failed) = (&figure, figure.failures()?) else {
        return None;
    };
    let own = Table::of(trials, false).choices.into_iter().find(|it| it.name == best)?.at;
    let most =
        own.iter().flat_map(|it| deciding(it)).filter_map(|it| failed.of(it)).reduce(f64::max)?;
    let (figure, had) = (figure.words(), format!("{} {}", failed.show(most), failed.words()));
    (most > 1.0 - percentile / 100.0)
        .then(|| format!("Mind that {figure} is only of what succeeded: {best} had up to {had}."))
}

/// Some clients leave a server that is cut off, and others do not.
pub(super) fn clients_differ(info: &RunInfo, trials: &[Trial]) -> Option<String> {
    let targets = distinct(trials.iter().filter_map(|it| it.cell.labels.get("target")));
    let leaves = targets.iter().any(|it| it.contains("http"));
    let mut faults = trials.iter().flat_map(|it| &it.faults);
    let is_cut = faults.any(|it| ["partition", "link"].contains(&it.what.as_str()));
    let note = "Mind that the client of `http` leaves a server that is cut off, and so may \
                fail less than that of `quorate`: `load.route: any` makes them alike.";
    (leaves && is_cut && !info.setup.contains("route any")).then(|| note.to_string())
}

pub(super) fn late_reads(trials: &[Trial]) -> Option<String> {
    let has = |trial, quantity| Figure::Measure(quantity).of(trial).is_some();
    let is_late = |it| has(it, PREDICTION_ERROR_SHARE) && !has(it, FRESH_AT_ONCE_SHARE);
    let note = "Some trials read too long after their writes to tell how soon these are seen: \
                raise `load.rate` or the share of updates, or lower `load.read_back`.";
    trials.iter().any(is_late).then(|| note.to_string())
}
