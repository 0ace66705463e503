//! Whether trials had enough operations to show something. A figure that nothing has put to the
//! test looks perfect.

use super::figure::{Figure, STALL_US};
use super::implied::MOST_FAILED;
use super::wanted::{Limit, Relation};
use crate::measure::{
    BROKEN_LINEARIZABILITY, BROKEN_READ_YOUR_WRITES, DIVERGED_KEYS, LOST_UPDATES, LOST_WRITES,
    NOT_FOUND_SHARE, Quantity, SESSIONS, SPACE_AMPLIFICATION, STALE_READS_SHARE,
    WRITE_AMPLIFICATION,
};
use crate::trial::{FaultWindow, Impact, Mode, Trial};
use crate::{group, number, verdict};

/// That nothing went wrong says something only if it could have so many times.
const LEAST_CHANCES: u64 = 10;
/// With fewer flushes a trial sees a part of one cycle of compactions, and each repeat the same.
pub const LEAST_FLUSHES: f64 = 30.0;

impl Figure {
    /// Says so if the usual one of these trials has too few operations for a percentile, or too few
    /// flushes or writes for an amplification.
    pub(crate) fn too_few(&self, trials: &[&Trial]) -> Option<String> {
        if matches!(self, Figure::Measure(WRITE_AMPLIFICATION | SPACE_AMPLIFICATION)) {
            return too_few_flushes(trials).or_else(|| too_few_writes(trials));
        }
        let Figure::Latency { kind, percentile } = self else { return None };
        // Of so many, the slowest is beyond the percentile in half of the trials.
        let needed = (std::f64::consts::LN_2 * 100.0 / (100.0 - percentile)).floor().max(1.0);
        let needed = if needed.is_finite() { needed } else { 1.0 };
        let kinds = self.by_kind(trials);
        let kind = match &kinds[..] {
            [] => return None,
            [Figure::Latency { kind, .. }] => kind,
            _ => kind,
        };
        let count = |trial: &&Trial| {
            let of = trial.operations.iter().filter(|it| verdict::is_kind(&it.kind, kind));
            of.map(|it| it.outcomes.acknowledged).sum::<u64>() as f64
        };
        let usual = number::median(&trials.iter().map(count).collect::<Vec<_>>())?;
        (usual < needed).then(|| {
            let (usual, needed) = (number::grouped(usual), number::grouped(needed));
            format!("only {usual} of the kind `{kind}` in a trial, and it takes {needed}")
        })
    }

    /// How often something went wrong in these trials. 0 if it is no count, share or rate of that.
    pub(crate) fn events(&self, trials: &[&Trial]) -> f64 {
        let of = |trial: &&Trial| {
            Some(match self {
                Figure::Measure(it) if self.is_rare() => samples(it, &[trial]) as f64,
                Figure::Measure(NOT_FOUND_SHARE) | Figure::Failed => {
                    self.of(trial)? * operations(&[trial]) as f64
                }
                Figure::Measure(it) if self.is_share() => {
                    self.of(trial)? * samples(it, &[trial]) as f64
                }
                _ => self.of(trial).filter(|_| self.counts_violations())?,
            })
        };
        trials.iter().filter_map(of).sum()
    }

    /// Says so if it is 0 in all these trials, and could hardly have been anything else.
    pub(crate) fn untested(&self, trials: &[&Trial]) -> Option<String> {
        let (chances, what) = self.chances(trials)?;
        let is_none = trials.iter().all(|trial| self.of(trial).is_none_or(|it| it == 0.0));
        (is_none && chances < LEAST_CHANCES).then(|| lacks(chances, what, LEAST_CHANCES as f64))
    }

    /// Says so if nothing broke this promise, but the clients of a closed loop waited through a
    /// fault that could have.
    pub(crate) fn waited(&self, trials: &[&Trial]) -> Option<String> {
        let is_none = trials.iter().all(|it| self.of(it).is_none_or(|it| it == 0.0));
        let is_at_risk = match self {
            Figure::Measure(LOST_WRITES | DIVERGED_KEYS) => {
                is_none && !trials.iter().all(|it| it.by_paxos)
            }
            _ => self.is_of_promises() && self.by_luck(trials).is_some(),
        };
        let each: Vec<_> = trials.iter().filter_map(|it| waited_through(it)).collect();
        let FaultWindow { what, from_s, .. } =
            each.first().filter(|_| is_at_risk && 2 * each.len() > trials.len())?;
        Some(format!("clients that waited through the fault `{what}` at {from_s:.1} s"))
    }

    /// How many operations could have made it more than 0, and which. None: that is not counted.
    pub(super) fn chances(&self, trials: &[&Trial]) -> Option<(u64, &'static str)> {
        let sum = |of: fn(&Trial) -> Option<u64>| -> Option<u64> {
            trials.iter().filter_map(|trial| of(trial)).reduce(|all, one| all + one)
        };
        let mut kinds = trials.iter().flat_map(|trial| &trial.operations).map(|it| &it.kind);
        match self {
            // The records that were loaded are writes, too.
            Figure::Measure(BROKEN_LINEARIZABILITY) if kinds.all(|kind| kind == "read") => None,
            Figure::Measure(STALE_READS_SHARE | BROKEN_LINEARIZABILITY) | Figure::Overlap => {
                Some((sum(|it| it.judged.reads_after_writes)?, "reads after a write of their key"))
            }
            Figure::Measure(LOST_UPDATES) => {
                Some((sum(|it| it.judged.concurrent_updates)?, "concurrent updates of a key"))
            }
            Figure::Measure(it) if SESSIONS.contains(it) => {
                // The judges see the warm-up, too.
                let (all, measured) = (samples(it, trials), sum(|it| it.judged.reads_after_writes));
                let reads = measured.unwrap_or(all).min(all);
                (all > 0).then_some((reads, "reads that could have broken it"))
            }
            Figure::Failed => Some((operations(trials), "operations")).filter(|(all, _)| *all > 0),
            _ => None,
        }
    }

    /// Why nothing but luck may have kept this promise in these trials.
    pub(super) fn by_luck(&self, trials: &[&Trial]) -> Option<String> {
        let any_plain = |is: fn(&Trial) -> bool| trials.iter().any(|it| !it.by_paxos && is(it));
        let (is_weak, is_sloppy) = (any_plain(|it| !it.overlaps()), any_plain(|it| it.sloppy));
        let trusts_clocks = any_plain(|it| it.by_clocks && 2 * it.cell.w <= it.cell.n);
        let why = match self {
            Figure::Measure(LOST_UPDATES) if any_plain(|it| it.by_clocks) => {
                "`lww` loses one of two updates that do not see each other".into()
            }
            Figure::Failed if (operations(trials) as f64) < 3.0 / MOST_FAILED => {
                "so short trials may miss that 1 % fail".into()
            }
            Figure::Overlap if is_sloppy || trusts_clocks => {
                return Figure::Measure(STALE_READS_SHARE).by_luck(trials);
            }
            Figure::Measure(BROKEN_LINEARIZABILITY) if is_weak => {
                "R + W ≤ N cannot keep a key linearizable".into()
            }
            Figure::Measure(BROKEN_LINEARIZABILITY) if any_plain(|it| it.cell.n > 1) => {
                "only keys of `replication.linearizable` are sure to be linearizable".into()
            }
            Figure::Measure(STALE_READS_SHARE) if is_weak => "R + W ≤ N allows stale reads".into(),
            Figure::Measure(STALE_READS_SHARE) if is_sloppy => "`sloppy` allows stale reads".into(),
            Figure::Measure(STALE_READS_SHARE) if trusts_clocks => {
                "`lww` with W below a majority allows stale reads if clocks differ".into()
            }
            Figure::Measure(it) if SESSIONS.contains(it) => {
                // A write in progress is at some owners only, so two reads must meet, too.
                let may_part = any_plain(|it| 2 * it.cell.r <= it.cell.n);
                let causes = [
                    (is_weak, "R + W ≤ N"),
                    (is_sloppy, "`sloppy`"),
                    (may_part && *it != BROKEN_READ_YOUR_WRITES, "R below a majority"),
                    (trusts_clocks, "`lww` with W below a majority"),
                ];
                let (_, what) = causes.into_iter().find(|(is_so, _)| *is_so)?;
                format!("{what} does not promise {}", self.subject())
            }
            _ => return None,
        };
        trials.iter().all(|trial| self.of(trial).is_none_or(|it| it == 0.0)).then_some(why)
    }
}

/// A fault during which each client of a closed loop has stalled, and asked next to nothing.
fn waited_through(trial: &Trial) -> Option<&FaultWindow> {
    let Mode::Closed { outstanding } = trial.cell.mode else { return None };
    let is_few = |it: &Impact| {
        it.during.acknowledged + it.during.lost < LEAST_CHANCES * u64::from(outstanding)
    };
    let outage_s = Figure::Outage.of(trial)? * trial.measured_s;
    let is_long = |it: &&FaultWindow| outage_s.min(it.to_s - it.from_s) * 1e6 >= STALL_US.into();
    trial.faults.iter().filter(is_long).find(|it| it.impact.as_ref().is_some_and(is_few))
}

impl Limit {
    /// Says so if these trials have too few operations for a ceiling. Without any failure, one
    /// on a share is shown only if there was room for three (the rule of three).
    pub(super) fn too_few(&self, trials: &[&Trial]) -> Option<String> {
        let is_ceiling = matches!(self.relation, Relation::Below | Relation::AtMost);
        if is_ceiling && matches!(self.figure, Figure::Latency { .. }) {
            return self.figure.by_kind(trials).iter().find_map(|it| it.too_few(trials));
        }
        let needed = Some((3.0 / self.value).round()).filter(|it| is_ceiling && it.is_finite())?;
        let (found, what) = match self.figure {
            Figure::Failed => (operations(trials), "operations"),
            Figure::Measure(STALE_READS_SHARE) => (samples(&STALE_READS_SHARE, trials), "reads"),
            _ => return None,
        };
        (found > 0 && (found as f64) < needed).then(|| lacks(found, what, needed))
    }
}

/// A choice must not win as durable because a cut of W copies has met no write. With advice.
pub(super) fn lucky(
    figure: &Figure,
    limits: &[Limit],
    trials: &[&Trial],
) -> Option<(String, &'static str)> {
    let is_at_risk = |it: &&Trial| {
        let writes = it.operations.iter().any(|it| verdict::is_kind(&it.kind, "write"));
        writes && it.judged.dead_at_once >= Some(it.cell.w as usize)
    };
    let is_lucky = *figure == Figure::Measure(LOST_WRITES)
        && limits.iter().any(|it| it.figure == *figure && !it.allows(1.0))
        && trials.iter().any(is_at_risk)
        && trials.iter().all(|it| figure.of(it) == Some(0.0));
    let had = "none, but that may be luck: nothing is promised if W nodes die unsynced";
    let next = "Offer more writes or more `repeats`. `expect` goes only by what was seen.";
    is_lucky.then(|| (had.to_string(), next))
}

fn too_few_flushes(trials: &[&Trial]) -> Option<String> {
    let each = |trial: &&Trial| {
        let nodes = trial.processes.iter().filter(|it| it.name != group::LOAD).count();
        // A counter that has not grown is left out. Stores of others have none at all.
        let flushes = trial.counters.get("quorate_engine_flushes_total");
        let flushes = flushes.or((!trial.counters.is_empty()).then_some(&0.0))?;
        Some(flushes / nodes.max(1) as f64)
    };
    let usual = number::median(&trials.iter().filter_map(each).collect::<Vec<_>>())?;
    (usual < LEAST_FLUSHES).then(|| {
        format!("only {usual:.0} flushes of a node in a trial, and it takes {LEAST_FLUSHES}")
    })
}

/// Loading leaves no old versions. They pile up, and the largest tables are merged, only while
/// about all records are written again.
fn too_few_writes(trials: &[&Trial]) -> Option<String> {
    let each = |trial: &&Trial| {
        let writes = trial.operations.iter().filter(|it| verdict::is_kind(&it.kind, "write"));
        writes.map(|it| it.outcomes.acknowledged as f64).sum::<f64>()
    };
    let usual = number::median(&trials.iter().map(each).collect::<Vec<_>>())?;
    let records = trials.iter().map(|trial| trial.records).min()? as f64;
    (usual < records).then(|| {
        let (usual, records) = (number::grouped(usual), number::grouped(records));
        format!("only {usual} writes in a trial, and it takes one for each of {records} records")
    })
}

fn operations(trials: &[&Trial]) -> u64 {
    let outcomes = trials.iter().flat_map(|trial| &trial.operations).map(|it| &it.outcomes);
    outcomes.map(|of| of.acknowledged + of.failed + of.unknown).sum()
}

fn samples(quantity: &Quantity, trials: &[&Trial]) -> u64 {
    let measures = trials.iter().flat_map(|trial| &trial.measures);
    measures.filter(|it| it.name == quantity.name).map(|it| it.samples).sum()
}

fn lacks(found: u64, what: &str, needed: f64) -> String {
    let (count, needed) = (number::grouped(found as f64), number::grouped(needed));
    match found {
        0 => format!("no {what}"),
        _ => format!("too few {what}: {count} in its trials, and it takes {needed}"),
    }
}
