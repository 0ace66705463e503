//! What clients saw of each fault: before it, while it lasted, and afterwards.
//!
//! `before` begins, and `after` ends, where another fault begins or ends. Faults that overlap are
//! not separated: each also shows the effect of the other.

use super::judge::Broken;
use crate::generator::completed::{Completed, Ended};
use quorate_report::record::{CALM_S, FaultWindow, Impact, STALL_US, Stage};

/// A recovery is judged in intervals. The shortest ones have this length.
const INTERVAL_S: f64 = 0.1;
/// An interval is long enough for so many operations, since the number of a few is chance.
const OPERATIONS: f64 = 20.0;

/// While a fault lasts, a recovery is undone by a median of so many times the earlier p99.
const RELAPSE: u64 = 10;

/// Adds to each fault what clients saw of it. `range_of` tells which records have the same owners.
pub fn judge(
    faults: &mut [FaultWindow],
    Ended { warm_up, measured: mut ended }: Ended,
    mut range_of: impl FnMut(u32) -> usize,
    broken: &Broken,
    measured_s: f64,
) {
    if ended.is_empty() {
        faults.iter_mut().for_each(|fault| fault.impact = None);
        return;
    }
    ended.sort_unstable_by_key(|one| one.at_us);
    let ranges = Vec::from_iter(ended.iter().map(|it| range_of(it.record)));
    let windows: Vec<(f64, f64)> = faults.iter().map(|fault| (fault.from_s, fault.to_s)).collect();
    let stalls_s = stalls_s(&warm_up, &ended, &windows, measured_s);
    for (fault, stalled_s) in faults.iter_mut().zip(stalls_s) {
        let (from_s, to_s) = (fault.from_s, fault.to_s);
        let earlier = || windows.iter().filter(|it| it.0 < from_s);
        // What was asked before an earlier fault had ended counts for that one.
        let ends = earlier().map(|it| it.1).filter(|end_s| *end_s <= from_s);
        let own_s = ends.fold(f64::NEG_INFINITY, f64::max);
        let since_s = earlier().map(|it| it.0).fold(own_s.max(0.0), f64::max);
        let later = windows.iter().map(|it| it.0).filter(|it| *it > from_s && *it >= to_s);
        let next_s = later.fold(measured_s, f64::min);
        let until_s = windows.iter().map(|it| it.1).filter(|it| *it > to_s).fold(next_s, f64::min);
        let failed = || ended.iter().filter(|it| !it.acknowledged);
        let fails = |of: &dyn Fn(&Completed) -> bool| failed().filter(|it| of(it)).count() as u64;
        // What began during the fault and ended later has waited because of it.
        let is_hit = |it: &Completed| (own_s..to_s).contains(&it.begin_s()) && it.end_s() >= from_s;
        let meets_next = |it: &Completed| next_s < measured_s && it.end_s() >= next_s;
        let stage = |from_s: f64, to_s: f64, part: &dyn Fn(&Completed) -> bool| Stage {
            stale_reads: count(&broken.stale_reads_s, from_s, to_s),
            lost_writes: count(&broken.lost_writes_s, from_s, to_s),
            ..stage(between(&ended, from_s, f64::INFINITY).iter().filter(|it| part(it)))
        };
        let has_baseline = from_s - since_s >= 2.0 * INTERVAL_S;
        let mut before = stage(since_s, from_s, &|it| {
            has_baseline && it.begin_s() >= own_s && it.end_s() < from_s
        });
        if earlier().next().is_none() {
            // It can also take what was written while the records were loaded, or in the warm-up.
            before.lost_writes = count(&broken.lost_writes_s, f64::NEG_INFINITY, from_s);
        }
        let baseline = Baseline {
            per_s: before.acknowledged as f64 / (from_s - since_s),
            p99_us: usual_us(&before, between(&ended, since_s, from_s)),
            own_s,
        };
        let (longest_outage_s, outage_goes_on) =
            own_outage(&ended, &ranges, [own_s, from_s, to_s, measured_s]);
        fault.impact = Some(Impact {
            recovered_s: baseline.recovery_time(&ended, (from_s, to_s), next_s),
            // What fails at its deadline was hit by the fault that was there before that.
            before: Stage { lost: fails(&|it| (since_s..from_s).contains(&it.end_s())), ..before },
            during: Stage { lost: fails(&is_hit), ..stage(from_s, to_s, &is_hit) },
            after: Stage {
                lost: fails(&|it| (to_s..until_s).contains(&it.begin_s()) && !meets_next(it)),
                ..stage(to_s, until_s, &|it| it.begin_s() >= to_s && it.end_s() < until_s)
            },
            longest_outage_s,
            outage_goes_on,
            stalled_s,
            // Of earlier operations, mostly those are still open that fail anyway.
            failed_shares: failed_shares(
                ended.iter().filter(|it| is_hit(it) && it.begin_s() >= from_s),
            ),
            ..fault.impact.take().unwrap_or_default()
        });
    }
}

/// Of reads and of writes.
fn failed_shares<'a>(ended: impl Iterator<Item = &'a Completed>) -> [f64; 2] {
    let mut counts = [[0.0_f64; 2]; 2];
    ended.for_each(|it| counts[usize::from(it.writes)][usize::from(it.acknowledged)] += 1.0);
    counts.map(|[failed, done]| failed / (failed + done).max(1.0))
}

/// For each fault, how long requests have stalled, all added up. A request stalls if it takes long,
/// and fails or takes twice the p99 that its kind had before the first fault. Few requests tell
/// little of their tail, so the margin is wider then. With hardly any, the whole trial stands in.
fn stalls_s(
    warm_up: &[Completed],
    ended: &[Completed],
    windows: &[(f64, f64)],
    measured_s: f64,
) -> Vec<f64> {
    let first_s = windows.iter().map(|it| it.0).fold(measured_s, f64::min);
    let before = between(ended, 0.0, first_s);
    let usual_us = [false, true].map(|writes| {
        let is_of_kind = |it: &&Completed| it.writes == writes;
        let usual = stage(warm_up.iter().chain(before).filter(is_of_kind));
        // In too short a time, only the quick ones have ended.
        let is_cut = warm_up.is_empty() && 2.0 * usual.response_p99_us as f64 > first_s * 1e6;
        match if is_cut { 0 } else { usual.acknowledged } {
            ..5 => 2 * stage(ended.iter().filter(is_of_kind)).response_p99_us,
            5..100 => 10 * usual.response_p99_us,
            100.. => 2 * usual.response_p99_us,
        }
    });
    let is_unusual = |it: &&Completed| {
        !it.acknowledged || u64::from(it.response_us) > usual_us[usize::from(it.writes)]
    };
    let mut all = vec![0.0; windows.len()];
    for one in ended.iter().filter(|it| it.response_us >= STALL_US).filter(is_unusual) {
        let begun = all.iter_mut().zip(windows).filter(|(_, it)| it.0 <= one.end_s());
        if let Some((sum_s, _)) = begun.max_by(|a, b| a.1.0.total_cmp(&b.1.0)) {
            *sum_s += (one.end_s().min(measured_s) - one.begin_s().max(0.0)).max(0.0);
        }
    }
    all
}

fn between(ended: &[Completed], from_s: f64, to_s: f64) -> &[Completed] {
    let at = |s: f64| ended.partition_point(|one| (one.at_us as f64) < s * 1e6);
    let (from, to) = (at(from_s), at(to_s));
    &ended[from..to.max(from)]
}

fn stage<'a>(ended: impl Iterator<Item = &'a Completed>) -> Stage {
    let served = ended.filter(|one| one.acknowledged);
    let mut all: Vec<(u32, bool)> = served.map(|one| (one.response_us, one.writes)).collect();
    all.sort_unstable();
    let at = |share: f64, writes: Option<bool>| {
        let mut own = all.iter().filter(|it| writes.is_none_or(|writes| it.1 == writes));
        let rank = (share * own.clone().count() as f64).ceil() as usize;
        own.nth(rank.saturating_sub(1)).map_or(0, |it| it.0.into())
    };
    Stage {
        acknowledged: all.len() as u64,
        response_p50_us: at(0.5, None),
        response_p99_us: at(0.99, None),
        p99_by_kind_us: [false, true].map(|writes| at(0.99, Some(writes))),
        ..Stage::default()
    }
}

/// How many of these moments lie between two others. None of what was not judged.
fn count(moments_s: &Option<Vec<f64>>, from_s: f64, to_s: f64) -> Option<u64> {
    let all = moments_s.as_ref()?.iter();
    Some(all.filter(|at_s| (from_s..to_s).contains(at_s)).count() as u64)
}

/// The p99 of reads and of writes. Few of a kind tell little of its tail, so it may be that of all,
/// up to twice what they have shown.
fn usual_us(before: &Stage, ended: &[Completed]) -> [u64; 2] {
    [false, true].map(|writes| {
        let own_us = before.p99_by_kind_us[usize::from(writes)];
        let count = ended.iter().filter(|it| it.acknowledged && it.writes == writes).count();
        match own_us {
            0 => before.response_p99_us,
            _ if count < 100 => before.response_p99_us.clamp(own_us, 2 * own_us),
            _ => own_us,
        }
    })
}

/// How clients were served before a fault.
struct Baseline {
    /// Acknowledged operations.
    per_s: f64,
    /// Of reads and of writes.
    p99_us: [u64; 2],
    /// What was asked before this time was hit by an earlier fault.
    own_s: f64,
}

impl Baseline {
    /// Seconds from the beginning of the fault until clients were served as before. None: they were
    /// not, before `measured_s`: the next fault, or the end of the trial.
    fn recovery_time(
        &self,
        ended: &[Completed],
        (from_s, to_s): (f64, f64),
        measured_s: f64,
    ) -> Option<f64> {
        if self.p99_us == [0; 2] {
            return None;
        }
        // An operation that fails at its deadline was lost all the time before it.
        let lost = ended.iter().filter(|one| !one.acknowledged && one.end_s() >= from_s);
        let lost = lost.filter(|one| one.begin_s() >= self.own_s);
        let mut lost: Vec<(f64, f64)> = lost.map(|one| (one.begin_s(), one.end_s())).collect();
        lost.sort_by(|a, b| a.0.total_cmp(&b.0));
        let (mut next, mut lost_until_s) = (0, f64::NEG_INFINITY);
        let interval_s = (OPERATIONS / self.per_s).clamp(INTERVAL_S, CALM_S);
        let needed = (CALM_S / interval_s).ceil() as usize;
        let (mut calm, mut recovered_s) = (0, None);
        for interval in 0..((measured_s - from_s) / interval_s) as usize {
            let begin_s = from_s + interval as f64 * interval_s;
            let end_s = begin_s + interval_s;
            while let Some((_, until_s)) = lost.get(next).filter(|(since_s, _)| *since_s < end_s) {
                (next, lost_until_s) = (next + 1, lost_until_s.max(*until_s));
            }
            let is_calm =
                lost_until_s < begin_s && self.is_kept(between(ended, begin_s, end_s), interval_s);
            calm = if is_calm { calm + 1 } else { 0 };
            if calm == needed {
                recovered_s.get_or_insert((interval + 1 - calm) as f64 * interval_s);
            }
            let within = between(ended, begin_s, end_s);
            if recovered_s.is_some() && begin_s >= to_s {
                break;
            } else if lost_until_s >= begin_s || 2 * self.late(within, RELAPSE) > within.len() {
                recovered_s = None;
            }
        }
        recovered_s
    }

    /// How many took longer than so many times the earlier p99 of their kind.
    fn late<'a>(&self, all: impl IntoIterator<Item = &'a Completed>, times: u64) -> usize {
        let most_us = |it: &Completed| times * self.p99_us[usize::from(it.writes)];
        all.into_iter()
            .filter(|it| it.acknowledged && u64::from(it.response_us) > most_us(it))
            .count()
    }

    /// Whether at least half as many operations as usual ended in an interval, and at most a tenth
    /// took longer than the earlier p99. One slow answer is always allowed. But a rare kind must
    /// not be mostly far slower.
    fn is_kept(&self, ended: &[Completed], interval_s: f64) -> bool {
        let is_served = |writes: bool| {
            let own = || ended.iter().filter(|one| one.writes == writes);
            let times = if own().count() < 3 { RELAPSE } else { 2 };
            2 * self.late(own(), times) <= own().count()
        };
        ended.len() as f64 >= self.per_s * interval_s / 2.0
            && self.late(ended, 1) <= (ended.len() / 10).max(1)
            && is_served(false)
            && is_served(true)
    }
}

/// The shortest time that counts as an outage.
const SHORTEST_OUTAGE_S: f64 = 0.001;

/// The [`longest`] outage of a fault. A request that an earlier one has lost makes none longer.
fn own_outage(ended: &[Completed], ranges: &[usize], times: [f64; 4]) -> (f64, bool) {
    let [own_s, .., measured_s] = times;
    let [all, own] = [f64::NEG_INFINITY, own_s].map(|since_s| {
        let each = ended.iter().zip(ranges);
        let each = each.filter(|(it, _)| it.acknowledged || it.begin_s() >= since_s);
        longest(&outages(each, measured_s), times)
    });
    if own.0 < all.0 { own } else { all }
}

/// When some range had open or failed requests, and no acknowledgement: from, to.
fn outages<'a>(
    ended: impl DoubleEndedIterator<Item = (&'a Completed, &'a usize)>,
    measured_s: f64,
) -> Vec<(f64, f64)> {
    /// What is known of a range from some moment on.
    struct Later {
        /// The first beginning of a request that had not ended at that moment.
        begin_s: f64,
        acknowledged_s: f64,
        has_failed: bool,
    }
    let (mut ranges, mut outages) = (Vec::<Later>::new(), Vec::new());
    let mut add = |later: &Later, from_s: f64| {
        let (from_s, to_s) = (later.begin_s.max(from_s), later.acknowledged_s.min(measured_s));
        if to_s - from_s >= SHORTEST_OUTAGE_S {
            outages.push((from_s, to_s));
        }
    };
    for (one, range) in ended.rev() {
        // Reads that go on do not end an outage of writes.
        let range = 2 * range + usize::from(one.writes);
        while ranges.len() <= range {
            ranges.push(Later {
                begin_s: f64::INFINITY,
                acknowledged_s: measured_s,
                has_failed: false,
            });
        }
        let later = &mut ranges[range];
        if one.acknowledged {
            add(later, one.end_s());
            (later.acknowledged_s, later.has_failed) = (one.end_s(), false);
        } else if !std::mem::replace(&mut later.has_failed, true) && later.begin_s > one.end_s() {
            // Nobody asked after the last failure, so nobody knows how long it went on.
            add(later, one.end_s());
            later.acknowledged_s = one.end_s();
        }
        later.begin_s = later.begin_s.min(one.begin_s());
    }
    ranges.iter().for_each(|later| add(later, 0.0));
    outages
}

/// The longest of those that touch a fault, and whether it lasts until the end of the trial.
fn longest(outages: &[(f64, f64)], [own_s, from_s, to_s, measured_s]: [f64; 4]) -> (f64, bool) {
    let touching = outages.iter().filter(|outage| outage.1 > from_s && outage.0 < to_s);
    let each = touching.map(|&(begin_s, end_s)| {
        // The part that an earlier fault has caused is that one's.
        let length_s = end_s - if begin_s < own_s { from_s } else { begin_s };
        // It ends with its last failure, which is a little before the end of the trial.
        (length_s, length_s > INTERVAL_S && end_s > measured_s - INTERVAL_S)
    });
    each.max_by(|a, b| a.0.total_cmp(&b.0)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_report::record::{FaultKind, FaultName};

    fn window(from_s: f64, to_s: f64) -> FaultWindow {
        let (what, node) = ("kill".to_string(), "n1".to_string());
        let kind = FaultKind::new(FaultName::Kill);
        FaultWindow { what, node, from_s, to_s, impact: None, kind }
    }

    /// 1,000 operations each second, of 1 ms, for five records. `change` says what a fault makes of
    /// one: its response time, and whether it is acknowledged.
    fn ended(measured_s: u64, change: impl Fn(f64, u32) -> Option<(u32, bool)>) -> Vec<Completed> {
        let one = |ms: u64| {
            let record = ms as u32 % 5;
            let (response_us, acknowledged) = change(ms as f64 / 1e3, record)?;
            Some(Completed { at_us: ms * 1_000, response_us, acknowledged, writes: false, record })
        };
        (0..measured_s * 1_000).filter_map(one).collect()
    }

    const WELL: Option<(u32, bool)> = Some((1_000, true));

    fn cold(measured: Vec<Completed>) -> Ended {
        Ended { warm_up: Vec::new(), measured }
    }

    /// All records have the same owners.
    fn judge_all(faults: &mut [FaultWindow], all: Vec<Completed>, measured_s: f64) {
        judge(faults, cold(all), |_| 0, &Broken::default(), measured_s);
    }

    #[test]
    fn a_fault_is_seen_in_what_it_loses_and_until_all_is_as_before() {
        // Nothing for half a second, then errors, then slow answers, then all is well.
        let all = ended(20, |at_s, _| match at_s {
            5.0..5.5 => None,
            5.5..6.0 => Some((500_000, false)),
            6.0..6.5 => Some((50_000, true)),
            _ => WELL,
        });
        let mut faults = [window(5.0, 8.0), window(15.0, 16.0)];
        let broken = Broken {
            stale_reads_s: Some(vec![4.0, 6.0, 7.0, 9.0, 15.5]),
            lost_writes_s: Some(vec![4.999]),
        };
        judge(&mut faults, cold(all), |_| 0, &broken, 20.0);
        let impact = faults[0].impact.clone().unwrap();
        assert_eq!((impact.before.acknowledged, impact.before.response_p99_us), (5_000, 1_000));
        assert_eq!((impact.during.lost, impact.during.response_p99_us), (500, 50_000));
        assert_eq!(impact.after.acknowledged, 6_999, "until the next fault");
        assert!((impact.longest_outage_s - 1.0).abs() < 1e-6, "{}", impact.longest_outage_s);
        assert!((impact.recovered_s.unwrap() - 1.5).abs() < 1e-6, "{:?}", impact.recovered_s);
        let stages = [impact.before, impact.during, impact.after];
        assert_eq!(stages.map(|stage| stage.stale_reads), [Some(1), Some(2), Some(1)]);
        assert_eq!(stages.map(|stage| stage.lost_writes), [Some(1), Some(0), Some(0)]);
        assert_eq!(faults[1].impact.as_ref().unwrap().recovered_s, Some(0.0));
    }

    #[test]
    fn all_stalls_add_up_and_each_counts_once() {
        let all = ended(20, |at_s, _| match (at_s * 1e3).round() as u32 {
            7_000 | 11_000 => Some((2_000_000, false)),
            13_000 => Some((500_000, true)),
            14_000 => Some((1_000, false)),
            _ => WELL,
        });
        let mut faults = [window(4.0, 15.0), window(4.0, 15.0), window(12.0, 13.0)];
        judge_all(&mut faults, all, 20.0);
        assert_eq!(faults.map(|it| it.impact.unwrap().stalled_s), [0.0, 4.0, 0.5]);
        let often = ended(20, |at_s, _| if at_s < 10.0 { WELL } else { Some((250_000, true)) });
        let mut faults = [window(9.0, 20.0)];
        judge_all(&mut faults, often, 20.0);
        assert!(faults[0].impact.as_ref().unwrap().stalled_s > 2_499.0, "stalls are its p99");
    }

    #[test]
    fn a_fault_from_the_start_has_stalls_but_a_slow_store_has_none() {
        let stalled_s = |usual_us: u32| {
            let all =
                ended(20, |at_s, _| Some((if at_s == 9.0 { 500_000 } else { usual_us }, true)));
            let mut faults = [window(0.0, 20.0)];
            judge_all(&mut faults, all, 20.0);
            faults[0].impact.as_ref().unwrap().stalled_s
        };
        assert_eq!([1_000, 300_000].map(stalled_s), [0.5, 0.0]);
        let (warm_up, measured) = (ended(1, |_, _| WELL), ended(20, |_, _| Some((300_000, true))));
        let mut faults = [window(0.0, 20.0)];
        judge(&mut faults, Ended { warm_up, measured }, |_| 0, &Broken::default(), 20.0);
        assert!(faults[0].impact.as_ref().unwrap().stalled_s > 5_000.0, "the warm-up was quick");
    }

    #[test]
    fn a_few_quick_requests_before_a_fault_make_no_stalls_of_the_usual_ones() {
        for quick_s in [0.002, 0.02] {
            let all =
                ended(20, |at_s, _| Some((if at_s < quick_s { 50_000 } else { 300_000 }, true)));
            let mut faults = [window(quick_s, 20.0)];
            judge_all(&mut faults, all, 20.0);
            assert_eq!(faults[0].impact.as_ref().unwrap().stalled_s, 0.0);
        }
    }

    #[test]
    fn what_was_in_flight_when_a_fault_began_does_not_count_for_the_one_before() {
        let all = ended(20, |at_s, _| match at_s {
            10.0..10.1 => Some((500_000, false)),
            _ => WELL,
        });
        let mut faults = [window(5.0, 8.0), window(10.0, 12.0)];
        judge_all(&mut faults, all, 20.0);
        let [first, second] = faults.map(|fault| fault.impact.unwrap());
        assert_eq!((first.after.lost, second.during.lost), (0, 100));
    }

    #[test]
    fn a_harmless_fault_is_not_blamed_for_the_one_before() {
        // What is asked from 2 to 4 s times out after 2 s.
        let all = ended(20, |at_s, _| match at_s {
            4.0..6.0 if (at_s * 1e3).round() % 2.0 == 1.0 => Some((2_000_000, false)),
            _ => WELL,
        });
        for from_s in [4.0, 4.5] {
            let mut faults = [window(1.0, 2.0), window(2.0, 4.0), window(from_s, 8.0)];
            judge_all(&mut faults, all.clone(), 20.0);
            let impacts = faults.map(|fault| fault.impact.unwrap());
            let errors = impacts.each_ref().map(|it| (it.during.lost, it.after.lost));
            assert_eq!(errors, [(0, 0), (1_000, 0), (0, 0)]);
            assert_eq!(impacts[1].before.acknowledged, 0, "there is no time before it");
        }
    }

    #[test]
    fn an_outage_is_marked_if_it_never_ends_and_belongs_to_its_own_fault() {
        let all = ended(20, |at_s, _| if at_s < 5.0 { WELL } else { Some((100, false)) });
        let mut faults = [window(5.0, 10.0), window(15.0, 16.0)];
        judge_all(&mut faults, all, 20.0);
        let outages = faults.map(|it| it.impact.unwrap());
        let outages = outages.map(|it| (it.longest_outage_s.round(), it.outage_goes_on));
        assert_eq!(outages, [(15.0, true), (5.0, true)]);
    }

    #[test]
    fn quick_reads_do_not_make_slow_writes_recover() {
        let mut all = ended(20, |_, _| WELL);
        for one in all.iter_mut().step_by(20) {
            let is_slow = (5.0..9.0).contains(&one.end_s());
            (one.writes, one.response_us) = (true, if is_slow { 5_000 } else { 1_000 });
        }
        let mut faults = [window(5.0, 9.0)];
        judge_all(&mut faults, all, 20.0);
        assert_eq!(faults[0].impact.as_ref().unwrap().recovered_s.map(f64::round), Some(4.0));
    }

    #[test]
    fn a_relapse_and_what_ends_after_a_fault_count_for_it() {
        let all = ended(20, |at_s, _| match at_s {
            8.0..8.5 => Some((50_000, true)),
            10.0..10.1 => Some((500_000, true)),
            _ => WELL,
        });
        let mut faults = [window(5.0, 10.0)];
        judge_all(&mut faults, all, 20.0);
        let Impact { recovered_s, during, after, .. } = faults[0].impact.clone().unwrap();
        assert_eq!((during.response_p99_us, after.response_p99_us), (500_000, 1_000));
        assert_eq!(recovered_s, Some(3.5));
    }

    /// One record in five cannot be served, and the others hide it in every total.
    #[test]
    fn an_outage_of_some_keys_is_one() {
        let all = ended(20, |at_s, record| match record {
            3 if (5.0..8.0).contains(&at_s) => Some((1_000, false)),
            _ => WELL,
        });
        let longest_s = |range_of: fn(u32) -> usize| {
            let mut faults = [window(5.0, 9.0)];
            judge(&mut faults, cold(all.clone()), range_of, &Broken::default(), 20.0);
            faults[0].impact.as_ref().unwrap().longest_outage_s
        };
        let alone = longest_s(|record| record as usize);
        assert!((2.9..3.1).contains(&alone), "{alone}");
        assert!(longest_s(|_| 0) < 0.01);
    }

    #[test]
    fn an_outage_ends_with_the_last_request_that_met_it() {
        let all = ended(20, |at_s, _| match at_s {
            5.0..5.3 => Some((1_000, false)),
            5.3..15.0 => None,
            _ => WELL,
        });
        let mut faults = [window(5.0, 5.3)];
        judge_all(&mut faults, all, 20.0);
        assert!((faults[0].impact.as_ref().unwrap().longest_outage_s - 0.3).abs() < 0.01);
    }

    #[test]
    fn an_outage_ends_with_the_measured_phase() {
        // What is asked from second 9 on is answered at second 12.
        let mut all = ended(9, |_, _| WELL);
        all.push(Completed { at_us: 12_000_000, response_us: 3_000_000, ..all[0] });
        let mut faults = [window(9.0, 10.0)];
        judge_all(&mut faults, all, 10.0);
        assert_eq!(faults[0].impact.as_ref().unwrap().longest_outage_s, 1.0);
    }

    /// At such a rate, most tenths of a second have no answer even on a good day.
    #[test]
    fn an_outage_at_a_low_rate_is_no_calm_time() {
        let all = ended(20, |at_s, _| {
            let is_due = ((at_s * 1e3).round() as u64).is_multiple_of(100);
            let is_sent = is_due && !(5.0..8.0).contains(&at_s);
            if is_sent { WELL } else { None }
        });
        let mut faults = [window(5.0, 8.0)];
        judge_all(&mut faults, all, 20.0);
        let impact = faults[0].impact.as_ref().unwrap();
        assert_eq!(impact.recovered_s, Some(3.0));
        assert!(impact.longest_outage_s < 0.01, "nobody asked, so nobody waited");
    }

    #[test]
    fn a_store_that_stays_down_does_not_recover() {
        let mut faults = [window(5.0, 10.0)];
        let all = ended(10, |at_s, _| if at_s < 5.0 { WELL } else { Some((1_000, false)) });
        judge_all(&mut faults, all, 10.0);
        let impact = faults[0].impact.clone().unwrap();
        assert_eq!((impact.recovered_s, impact.during.acknowledged), (None, 0));
        assert!((impact.longest_outage_s - 5.001).abs() < 2e-3, "{}", impact.longest_outage_s);
    }

    #[test]
    fn slow_writes_do_not_hide_what_a_fault_does_to_reads() {
        let mut all =
            ended(20, |at_s, _| Some((if (5.0..9.0).contains(&at_s) { 5_000 } else { 500 }, true)));
        all.iter_mut().step_by(20).for_each(|it| (it.writes, it.response_us) = (true, 15_000));
        let mut faults = [window(5.0, 9.0)];
        judge_all(&mut faults, all, 20.0);
        let Impact { recovered_s, during, .. } = faults[0].impact.clone().unwrap();
        assert_eq!(
            (recovered_s.map(f64::round), during.p99_by_kind_us),
            (Some(4.0), [5_000, 15_000])
        );
    }

    #[test]
    fn a_request_that_an_earlier_fault_has_lost_is_no_outage_of_a_later_one() {
        let all = ended(9, |at_s, _| match at_s {
            4.5..5.5 => None,
            7.0 => Some((5_500_000, false)),
            _ => WELL,
        });
        let mut faults = [window(1.0, 2.0), window(4.0, 6.0)];
        judge_all(&mut faults, all, 9.0);
        assert!(faults[1].impact.as_ref().unwrap().longest_outage_s < 0.01);
    }
}
