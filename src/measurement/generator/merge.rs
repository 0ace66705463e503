//! Merges the results of several load generators. Counts and histograms are added; percentiles are
//! then read from the sums.

use super::LoadResult;
use super::groups::{FanOut, GroupResult};
use super::history::Kept;
use super::transfer::{Buckets, Pack};
use quorate_checks::latencies::{add, drain};
use quorate_report::metric::recorded::OPERATIONS_LEFT;
use quorate_report::record::{Interval, Latencies, Measure, OperationResult, Outcomes, latencies};
use quorate_workloads::Kind;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The response and service times behind each row of a series, by its tenth of a second and kind.
pub type Intervals = BTreeMap<(u64, String), [Buckets; 2]>;

/// What one generator has measured.
#[derive(Serialize, Deserialize)]
pub struct Part {
    pub result: LoadResult,
    pub measures: Vec<Measure>,
    /// Empty for a generator that is alone.
    pub intervals: Intervals,
    /// Empty if the clients only send each operation once.
    pub groups: Vec<GroupResult>,
}

impl Part {
    /// Moves the history to another clock. Each interval grows by the uncertainty at both ends, so
    /// one operation precedes another only if it really did.
    pub fn align(&mut self, shift_us: i64, uncertainty_us: i64) {
        for it in &mut self.result.history.operations {
            // Time 0 belongs to the loading.
            it.invoked_us = it.invoked_us.saturating_add_signed(shift_us - uncertainty_us).max(1);
            it.ended_us = it.ended_us.saturating_add_signed(shift_us + uncertainty_us).max(1);
        }
    }
}

/// `parts` must not be empty.
pub fn merge(mut parts: Vec<Part>) -> Part {
    let count = parts.len() as u32;
    if count == 1 {
        return parts.remove(0);
    }
    for (index, part) in (0..).zip(&mut parts) {
        let history = part.result.history.operations.iter_mut();
        history.for_each(|it| it.client = it.client * count + index);
    }
    let series = series(&parts);
    let mut sum = parts.remove(0);
    for part in parts {
        add_result(&mut sum.result, part.result);
        part.measures.into_iter().for_each(|it| add_measure(&mut sum.measures, it));
        part.groups.into_iter().for_each(|it| add_group(&mut sum.groups, it));
        for (row, times) in part.intervals {
            let all = sum.intervals.entry(row).or_default();
            all.iter_mut().zip(times).for_each(|(all, own)| all.extend(own));
        }
    }
    sum.result.series = series;
    sum.result.operations.sort_by_key(|it| rank(&it.kind));
    sum.result.ended.measured.sort_by_key(|it| it.at_us);
    // A key that one generator has forgotten cannot be judged.
    let kept = Kept { operations: Vec::new(), share: sum.result.history.share };
    sum.result.history.operations.retain(|it| kept.follows(it.key.into()));
    sum
}

/// The row of all kinds comes first.
fn rank(kind: &str) -> Option<usize> {
    Kind::ALL.iter().position(|it| it.name() == kind)
}

fn add_latencies(sum: &mut Latencies, other: &Latencies) {
    add(sum, other).expect("all histograms have the same bounds");
}

fn add_result(sum: &mut LoadResult, other: LoadResult) {
    add_operations(&mut sum.operations, other.operations);
    for (node, times) in other.by_node {
        add_latencies(sum.by_node.entry(node).or_insert_with(latencies), &times);
    }
    add_latencies(&mut sum.schedule.lag, &other.schedule.lag);
    sum.schedule.unsent += other.schedule.unsent;
    sum.measured_s = sum.measured_s.max(other.measured_s);
    sum.run_time_s = sum.run_time_s.max(other.run_time_s);
    sum.phase_us.end = sum.phase_us.end.max(other.phase_us.end);
    sum.saturated |= other.saturated;
    sum.seconds.extend(other.seconds);
    sum.served += other.served;
    sum.history.share = sum.history.share.min(other.history.share);
    sum.history.operations.extend(other.history.operations);
    sum.ended.warm_up.extend(other.ended.warm_up);
    sum.ended.measured.extend(other.ended.measured);
}

fn add_group(all: &mut Vec<GroupResult>, other: GroupResult) {
    let Some(sum) = all.iter_mut().find(|it| it.name == other.name) else { return all.push(other) };
    add_operations(&mut sum.operations, other.operations);
    sum.served += other.served;
    for (second, attempts) in other.counts.attempts_by_second.into_iter().enumerate() {
        sum.counts.add_attempts(second, attempts);
    }
    sum.counts.first_attempts += other.counts.first_attempts;
    sum.counts.timed_out += other.counts.timed_out;
    sum.counts.thinking_ns += other.counts.thinking_ns;
    if let Some(other) = other.counts.fan_out {
        let sum = sum.counts.fan_out.get_or_insert_with(FanOut::default);
        add_latencies(&mut sum.keys, &other.keys);
        add_latencies(&mut sum.reads, &other.reads);
    }
}

fn add_operations(all: &mut Vec<OperationResult>, others: Vec<OperationResult>) {
    for operation in others {
        match all.iter_mut().find(|it| it.kind == operation.kind) {
            Some(sum) => add_operation(sum, operation),
            None => all.push(operation),
        }
    }
}

fn add_operation(sum: &mut OperationResult, other: OperationResult) {
    let Outcomes { acknowledged, failed, unknown, not_found, invalid } = other.outcomes;
    sum.outcomes.acknowledged += acknowledged;
    sum.outcomes.failed += failed;
    sum.outcomes.unknown += unknown;
    sum.outcomes.not_found += not_found;
    sum.outcomes.invalid += invalid;
    add_latencies(&mut sum.response, &other.response);
    add_latencies(&mut sum.service, &other.service);
    for (message, count) in other.errors {
        *sum.errors.entry(message).or_default() += count;
    }
}

/// The clients' metrics that are totals. The others are means over their samples.
const TOTALS: [&str; 1] = [OPERATIONS_LEFT.name];

fn add_measure(all: &mut Vec<Measure>, other: Measure) {
    let Some(sum) = all.iter_mut().find(|it| it.name == other.name) else { return all.push(other) };
    sum.samples += other.samples;
    sum.value += match TOTALS.contains(&sum.name.as_str()) {
        true => other.value,
        false => (other.value - sum.value) * other.samples as f64 / sum.samples.max(1) as f64,
    };
}

fn series(parts: &[Part]) -> Vec<Interval> {
    let mut rows: BTreeMap<(u64, Option<usize>), Vec<&Interval>> = BTreeMap::new();
    for row in parts.iter().flat_map(|it| &it.result.series) {
        rows.entry(((row.second * 10.0).round() as u64, rank(&row.kind))).or_default().push(row);
    }
    let merged = |((tenth, _), rows): ((u64, Option<usize>), Vec<&Interval>)| {
        let key = (tenth, rows[0].kind.clone());
        let [response, service] = [0, 1].map(|which| {
            let each = parts.iter().filter_map(|it| it.intervals.get(&key));
            drain(&mut Latencies::unpack(each.flat_map(|it| &it[which]).copied().collect()))
        });
        Interval {
            second: rows[0].second,
            length_s: rows.iter().map(|it| it.length_s).fold(0.0, f64::max),
            kind: key.1,
            acknowledged: rows.iter().map(|it| it.acknowledged).sum(),
            failed: rows.iter().map(|it| it.failed).sum(),
            unknown: rows.iter().map(|it| it.unknown).sum(),
            response_p50_us: response[0],
            response_p99_us: response[1],
            response_max_us: response[2],
            service_p99_us: service[1],
        }
    };
    rows.into_iter().map(merged).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::generator::PacerStats;
    use crate::generator::history::Asked;
    use crate::generator::recorder::{Done, Outcome, Recorder};
    use quorate_checks::{Action, History, Value, staleness};
    use quorate_strategies::NodeId;

    /// Operation `n` begins at `2n` ms. Every tenth one is slow.
    fn part(numbers: impl Iterator<Item = u64>) -> Part {
        let (mut recorder, end_ns) = (Recorder::new(0).for_merging(true), 2_000_000_000);
        for record in numbers {
            let (sent_ns, node) = (record * 2_000_000, NodeId(record % 3));
            let answered_ns = sent_ns + record * if record % 10 == 0 { 1_900 } else { 50 };
            let kind = if record % 4 == 1 { Kind::Read } else { Kind::Update };
            let done = Done { kind, record, node, intended_ns: sent_ns, sent_ns, answered_ns };
            recorder.record(&done, Outcome::Acknowledged { found: true, genuine: true }, end_ns);
        }
        let intervals = recorder.take_intervals();
        let result = recorder.measured(end_ns, PacerStats::default(), true);
        Part { result, measures: Vec::new(), intervals, groups: Vec::new() }
    }

    fn sent(part: Part) -> Part {
        let mut bytes = Vec::new();
        ciborium::into_writer(&part, &mut bytes).unwrap();
        ciborium::from_reader(&bytes[..]).unwrap()
    }

    #[test]
    fn a_slow_and_a_fast_generator_merge_into_what_one_would_have_measured() {
        let whole = part(0..1_000).result;
        let of = |is_slow| sent(part((0..1_000).filter(|it| (it % 10 == 0) == is_slow)));
        let merged = merge(vec![of(true), of(false)]).result;
        assert_eq!((merged.series, merged.served), (whole.series, 1_000));
        assert!(merged.operations == whole.operations && merged.by_node == whole.by_node);
    }

    #[test]
    fn a_wrong_clock_invents_no_stale_read_and_a_real_one_is_found() {
        let with = |operations: &[(Action, u64)]| {
            let row = |&(action, ms): &(Action, u64)| {
                let span_ns = (ms * 1_000_000, (ms + 1) * 1_000_000);
                Asked { client: 0, record: 0, span_ns }.row(action, quorate_checks::Outcome::Done)
            };
            let mut part = part(0..0);
            part.result.history =
                Kept { operations: operations.iter().map(row).collect(), share: 1.0 };
            sent(part)
        };
        // The reader's clock is 50 ms ahead.
        let stale = |read_ms: u64, shift_us, uncertainty_us| {
            let writer = with(&[(Action::Write(Value(7)), 10), (Action::Write(Value(8)), 100)]);
            let mut reader = with(&[(Action::Read(Value(7)), read_ms + 50)]);
            reader.align(shift_us, uncertainty_us);
            let history = History::new(merge(vec![writer, reader]).result.history.operations);
            staleness::measure(&history.unwrap(), 0..u64::MAX).stale.len()
        };
        assert_eq!([stale(99, 0, 0), stale(99, -47_000, 0), stale(99, -47_000, 3_000)], [1, 1, 0]);
        assert_eq!(stale(110, -53_000, 3_000), 1);
    }
}
