//! Counts outcomes and records latencies.

use super::backlog::Backlog;
use super::completed::{Completed, Ended};
use super::history::Kept;
use super::merge::Intervals;
use super::pacer::PacerStats;
use super::transfer::Pack;
use super::{LATE_US, backlog};
use quorate_api::Failure;
use quorate_checks::Operation;
use quorate_checks::latencies::{add, drain};
use quorate_report::record::{
    DueRecorder, Interval, IntervalRecorder, Latencies, NodeRecorder, OTHER_MESSAGES,
    OperationResult, Outcomes, STALL_US, ScheduleLag, SecondHistograms, latencies,
};
use quorate_strategies::NodeId;
use quorate_workloads::Kind;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// So many different error messages are kept for each kind of operation; the rest are counted
/// together.
const MESSAGES: usize = 20;
/// The rows of all kinds of operation together.
const ALL: &str = "all";
const NO_ANSWER: &str = "no answer before the trial ended";
const NS_PER_S: u64 = 1_000_000_000;
/// A trial that has more is too long to keep each answer.
const KEPT_ANSWERS: usize = 10_000_000;

/// An operation that was answered, on the clock of its trial.
#[derive(Clone, Copy, Debug)]
pub struct Done {
    pub kind: Kind,
    /// The number of the record.
    pub record: u64,
    /// Who coordinated it.
    pub node: NodeId,
    pub intended_ns: u64,
    pub sent_ns: u64,
    pub answered_ns: u64,
}

/// The outcome of an operation.
#[derive(Clone, Copy, Debug)]
pub enum Outcome<'a> {
    Acknowledged {
        found: bool,
        /// False when the value is not one that this experiment wrote for the key.
        genuine: bool,
    },
    Failed(&'a Failure),
    Unknown(&'a Failure),
}

/// What one trial measured.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct LoadResult {
    pub measured_s: f64,
    /// The same, but up to the last answer that counts in it.
    pub run_time_s: f64,
    #[serde(with = "crate::generator::transfer")]
    pub operations: Vec<OperationResult>,
    #[serde(with = "crate::generator::transfer")]
    pub by_node: BTreeMap<String, Latencies>,
    pub series: Vec<Interval>,
    /// The latencies of `operations` by second.
    pub seconds: Vec<SecondHistograms>,
    #[serde(with = "crate::generator::transfer")]
    pub schedule: ScheduleLag,
    pub saturated: bool,
    /// Acknowledgements that came during the measured phase.
    pub served: u64,
    /// The operations since the warm-up began, if the history is judged.
    pub history: Kept,
    /// The reads of every copy after the load had ended, if they are judged.
    #[serde(with = "crate::generator::transfer")]
    pub last_reads: Vec<Operation>,
    /// The same at the usual time, if the last ones had to wait for stand-ins.
    #[serde(with = "crate::generator::transfer")]
    pub timely_reads: Vec<Operation>,
    /// The measured phase, in microseconds since the warm-up began.
    pub phase_us: Range<u64>,
    /// Every operation that was answered, if they were kept.
    pub ended: Ended,
}

/// The record of one trial. Its totals are of the operations whose intended start lies in the
/// measured phase. Its series has every answer that came during that phase.
pub struct Recorder {
    warm_up_ns: u64,
    /// Clients wait for their answers.
    is_closed: bool,
    kinds: BTreeMap<Kind, KindRecord>,
    by_node: Vec<(NodeId, NodeRecorder)>,
    series: Vec<Interval>,
    current: BTreeMap<Kind, IntervalRecord>,
    /// Their sum, while the interval is closed.
    all: IntervalRecord,
    steps: Steps,
    /// The present interval: when it began.
    tenth: u64,
    /// Acknowledgements during the measured phase, also of what was asked before it.
    served: u64,
    /// Of a measured operation.
    last_answer_ns: u64,
    /// None: they are not kept.
    ended: Option<Ended>,
    /// That of the writes, and that of the reads.
    backlogs: [Backlog; 2],
    /// None: the series will not be merged with another.
    intervals: Option<Intervals>,
    /// All answers since the last status line. None: there are no such lines.
    window: Option<IntervalRecord>,
}

struct KindRecord {
    seconds: IntervalRecorder,
    due: DueRecorder,
    outcomes: Outcomes,
    response: Latencies,
    service: Latencies,
    errors: BTreeMap<String, u64>,
}

struct IntervalRecord {
    response: Latencies,
    service: Latencies,
    acknowledged: u64,
    failed: u64,
    unknown: u64,
}

impl Recorder {
    pub fn new(warm_up_ns: u64) -> Recorder {
        Recorder {
            warm_up_ns,
            is_closed: false,
            kinds: BTreeMap::new(),
            by_node: Vec::new(),
            series: Vec::new(),
            current: BTreeMap::new(),
            all: IntervalRecord::new(),
            steps: Steps::default(),
            tenth: 0,
            served: 0,
            last_answer_ns: 0,
            ended: None,
            backlogs: [warm_up_ns; 2].map(Backlog::new),
            intervals: None,
            window: None,
        }
    }

    /// A client of a closed loop asks nothing while it waits. So an operation of the warm-up counts
    /// if it stalls in the measured phase: nothing else would tell of that time.
    pub fn of_loop(self, is_closed: bool) -> Recorder {
        Recorder { is_closed, ..self }
    }

    pub fn for_merging(self, is_merged: bool) -> Recorder {
        Recorder { intervals: is_merged.then(Intervals::new), ..self }
    }

    pub fn with_window(self, is_kept: bool) -> Recorder {
        Recorder { window: is_kept.then(IntervalRecord::new), ..self }
    }

    /// It has no place in time.
    pub fn take_window(&mut self) -> Option<Interval> {
        Some(self.window.as_mut()?.close(0, 0, ALL.to_string()))
    }

    /// Call it after the last answer.
    pub fn take_intervals(&mut self) -> Intervals {
        self.close_interval();
        self.intervals.take().unwrap_or_default()
    }

    /// If there are faults, keeps the time of every answer, 24 bytes each. `edges_s`: when they
    /// begin and end.
    pub fn beside_faults(self, edges_s: &[f64], measure_s: f64) -> Recorder {
        let ended = (!edges_s.is_empty()).then(Ended::default);
        // Where the trial begins or ends, there is no change to look at closely.
        let within: Vec<f64> =
            edges_s.iter().copied().filter(|s| 0.0 < *s && *s < measure_s).collect();
        Recorder { ended, steps: Steps::around(&within), ..self }
    }

    fn keep(&mut self, done: &Done, outcome: Outcome<'_>, response_us: u64) {
        let is_early = done.answered_ns < self.warm_up_ns;
        let ended = self.ended.as_mut();
        let ended = ended.map(|it| if is_early { &mut it.warm_up } else { &mut it.measured });
        if let Some(ended) = ended.filter(|ended| ended.len() < KEPT_ANSWERS) {
            let at_us = done.answered_ns.saturating_sub(self.warm_up_ns) / 1_000;
            let acknowledged = matches!(outcome, Outcome::Acknowledged { .. });
            let response_us = u32::try_from(response_us).unwrap_or(u32::MAX);
            // There are at most a billion records, and an insert for each operation.
            let record = done.record as u32;
            let writes = !matches!(done.kind, Kind::Read | Kind::Scan);
            ended.push(Completed { at_us, response_us, acknowledged, writes, record });
        }
    }

    fn is_measured(&self, intended_ns: u64, answered_ns: u64, end_ns: u64) -> bool {
        let has_stalled = answered_ns >= end_ns.min(self.warm_up_ns + u64::from(STALL_US) * 1_000);
        let counts_from_ns = if self.is_closed && has_stalled {
            intended_ns.max(self.warm_up_ns)
        } else {
            intended_ns
        };
        (self.warm_up_ns..end_ns).contains(&counts_from_ns)
    }

    pub fn record(&mut self, done: &Done, outcome: Outcome<'_>, end_ns: u64) {
        let meanwhile = u64::from((self.warm_up_ns..end_ns).contains(&done.answered_ns));
        let is_served = matches!(outcome, Outcome::Acknowledged { .. });
        self.served += meanwhile * u64::from(is_served);
        let is_read = matches!(done.kind, Kind::Read | Kind::Scan);
        let punctual_ns = done.intended_ns + done.answered_ns.saturating_sub(done.sent_ns);
        self.backlogs[usize::from(is_read)].held_back +=
            u64::from(is_served && punctual_ns < end_ns && end_ns <= done.answered_ns);
        let waited = done.intended_ns..done.answered_ns;
        self.backlogs[usize::from(is_read)].answered(waited, is_served, end_ns);
        let is_measured = self.is_measured(done.intended_ns, done.answered_ns, end_ns);
        if let Outcome::Acknowledged { genuine: false, .. } = outcome {
            self.invalid(done.kind);
        }
        if !is_measured && meanwhile == 0 && done.answered_ns >= self.warm_up_ns {
            return;
        }
        let response_us = microseconds(done.answered_ns, done.intended_ns);
        let service_us = microseconds(done.answered_ns, done.sent_ns);
        self.keep(done, outcome, response_us);
        if let Some(window) = &mut self.window {
            window.record(outcome, response_us, service_us);
        }
        if is_measured {
            self.last_answer_ns = self.last_answer_ns.max(done.answered_ns);
            let kind = self.kinds.entry(done.kind).or_insert_with(KindRecord::new);
            kind.count(outcome);
            let [due, second] = [done.intended_ns, done.answered_ns]
                .map(|ns| ns.saturating_sub(self.warm_up_ns) / NS_PER_S);
            kind.due.record([due, second], is_served, response_us);
            if is_served {
                kind.response.saturating_record(response_us);
                kind.service.saturating_record(service_us);
                kind.seconds.record(second, response_us, service_us);
                self.of_node(done.node).record(second, response_us);
            }
        }
        if meanwhile == 0 {
            return;
        }
        // Answers come in the order of time, so an interval is over when the next one has begun.
        let tenth = self.steps.at(done.answered_ns.saturating_sub(self.warm_up_ns));
        if tenth > self.tenth {
            self.close_interval();
            self.tenth = tenth;
        }
        let current = self.current.entry(done.kind).or_insert_with(IntervalRecord::new);
        current.record(outcome, response_us, service_us);
    }

    fn of_node(&mut self, node: NodeId) -> &mut NodeRecorder {
        let at = self.by_node.iter().position(|(known, _)| *known == node).unwrap_or_else(|| {
            self.by_node.push((node, NodeRecorder::default()));
            self.by_node.len() - 1
        });
        &mut self.by_node[at].1
    }

    /// A read has shown a value that no one wrote. That counts in the warm-up, too.
    pub fn invalid(&mut self, kind: Kind) {
        self.kinds.entry(kind).or_insert_with(KindRecord::new).outcomes.invalid += 1;
    }

    /// An operation without an answer: a read was certainly not served, a write may have been done.
    pub fn unanswered(&mut self, kind: Kind, intended_ns: u64, end_ns: u64) {
        if self.is_measured(intended_ns, end_ns, end_ns) {
            let record = self.kinds.entry(kind).or_insert_with(KindRecord::new);
            match kind {
                Kind::Read | Kind::Scan => record.outcomes.failed += 1,
                _ => record.outcomes.unknown += 1,
            }
            record.count_message(NO_ANSWER.to_string());
            let due = intended_ns.saturating_sub(self.warm_up_ns) / NS_PER_S;
            record.due.record([due; 2], false, microseconds(end_ns, intended_ns));
            self.backlogs[usize::from(matches!(kind, Kind::Read | Kind::Scan))].unanswered();
        }
    }

    /// The rest of a trace could not be read. Its requests count as failed reads.
    pub fn not_sent(&mut self, message: String, requests: u64) {
        let record = self.kinds.entry(Kind::Read).or_insert_with(KindRecord::new);
        record.outcomes.failed += requests;
        record.errors.insert(message, requests);
    }

    fn close_interval(&mut self) {
        let (tenth, length) = (self.tenth, self.steps.length(self.tenth));
        self.current.values().for_each(|record| self.all.add(record));
        let kinds = self.current.iter_mut().map(|(kind, record)| (kind.name(), record));
        for (kind, record) in [(ALL, &mut self.all)].into_iter().chain(kinds) {
            if record.acknowledged + record.failed + record.unknown > 0 {
                if let Some(intervals) = &mut self.intervals {
                    let times = [record.response.pack(), record.service.pack()];
                    intervals.insert((tenth, kind.to_string()), times);
                }
                self.series.push(record.close(tenth, length, kind.to_string()));
            }
        }
    }

    /// The last whole interval of all kinds, and how many operations of the phase were lost so far.
    pub fn latest(&self) -> Option<(Interval, u64)> {
        let lost = |kind: &KindRecord| kind.outcomes.failed + kind.outcomes.unknown;
        let row = self.series.iter().rev().find(|row| row.kind == ALL)?;
        Some((row.clone(), self.kinds.values().map(lost).sum()))
    }

    /// `end_ns` as the trial really ended; `open` when operations had a schedule to keep.
    pub fn measured(mut self, end_ns: u64, paced: PacerStats, open: bool) -> LoadResult {
        self.close_interval();
        let late = paced.lag.value_at_quantile(0.5) > LATE_US && !paced.lag.is_empty();
        let measured_ns = end_ns.saturating_sub(self.warm_up_ns);
        let run_time_ns = self.last_answer_ns.saturating_sub(self.warm_up_ns).max(measured_ns);
        // Only a short pause of the load generator excuses what it has pushed beyond the end.
        if paced.lag.value_at_quantile(0.75) > LATE_US / 5 {
            self.backlogs.iter_mut().for_each(|it| it.held_back = 0);
        }
        let behind = backlog::has_built_up(&self.backlogs, paced.due, end_ns);
        let seconds = self
            .kinds
            .iter_mut()
            .flat_map(|(kind, it)| [it.seconds.take(kind.name()), it.due.take(kind.name())])
            .flatten();
        let (mut seconds, mut by_node) = (Vec::from_iter(seconds), BTreeMap::new());
        for (id, recorder) in self.by_node {
            let (total, each) = recorder.finish(&id.to_string());
            by_node.insert(id.to_string(), total);
            seconds.extend(each);
        }
        let operation = |(kind, record): (Kind, KindRecord)| OperationResult {
            kind: kind.name().to_string(),
            outcomes: record.outcomes,
            response: record.response,
            service: record.service,
            errors: record.errors,
        };
        LoadResult {
            measured_s: measured_ns as f64 / NS_PER_S as f64,
            run_time_s: run_time_ns as f64 / NS_PER_S as f64,
            operations: self.kinds.into_iter().map(operation).collect(),
            by_node,
            series: complete(self.series, &self.steps, measured_ns),
            seconds,
            served: self.served,
            saturated: open && (late || behind || paced.unsent > 0),
            history: Kept::default(),
            last_reads: Vec::new(),
            timely_reads: Vec::new(),
            phase_us: self.warm_up_ns / 1_000..end_ns / 1_000,
            ended: self.ended.unwrap_or_default(),
            schedule: ScheduleLag { lag: paced.lag, unsent: paced.unsent },
        }
    }
}

/// Which seconds are measured in tenths. Intervals are named by the tenth with which they begin.
#[derive(Debug, Default)]
struct Steps {
    fine: BTreeSet<u64>,
}

/// So many seconds are measured in tenths before the beginning or the end of a fault, and after it.
const FINE_BEFORE_S: u64 = 1;
const FINE_AFTER_S: u64 = 2;
/// No more seconds than this are measured in tenths.
const FINE_MAX_S: usize = 120;

impl Steps {
    fn around(edges_s: &[f64]) -> Steps {
        let near = |edge_s: &f64| {
            let second = edge_s.max(0.0) as u64;
            second.saturating_sub(FINE_BEFORE_S)..=second + FINE_AFTER_S
        };
        Steps { fine: edges_s.iter().flat_map(near).take(FINE_MAX_S).collect() }
    }

    /// The interval of a moment.
    fn at(&self, ns: u64) -> u64 {
        let second = ns / NS_PER_S;
        let is_fine = self.fine.contains(&second);
        10 * second + if is_fine { ns % NS_PER_S * 10 / NS_PER_S } else { 0 }
    }

    /// How many tenths an interval has.
    fn length(&self, tenth: u64) -> u64 {
        if self.fine.contains(&(tenth / 10)) { 1 } else { 10 }
    }

    /// All intervals of so many seconds.
    fn all(&self, seconds: u64) -> impl Iterator<Item = u64> {
        (0..seconds).flat_map(|second| {
            (10 * second..10 * second + 10).step_by(self.length(10 * second) as usize)
        })
    }
}

/// A row for each interval of the measured phase, with zeros where nothing was answered: an outage
/// is no gap in the record. Answers that came after the phase belong to no interval of it.
fn complete(rows: Vec<Interval>, steps: &Steps, measured_ns: u64) -> Vec<Interval> {
    let mut kinds: Vec<String> = Vec::new();
    for row in &rows {
        if !kinds.contains(&row.kind) {
            kinds.push(row.kind.clone());
        }
    }
    let place = |row: &Interval| {
        let kind = kinds.iter().position(|kind| *kind == row.kind).unwrap_or_default();
        ((row.second * 10.0).round() as u64, kind)
    };
    let mut found: BTreeMap<(u64, usize), Interval> =
        rows.into_iter().map(|row| (place(&row), row)).collect();
    let mut all = Vec::new();
    let tenths = steps.all(measured_ns.div_ceil(NS_PER_S));
    for tenth in tenths.filter(|tenth| tenth * (NS_PER_S / 10) < measured_ns) {
        // The last one ends with the phase.
        let left_s = (measured_ns - tenth * (NS_PER_S / 10)) as f64 / NS_PER_S as f64;
        for (place, kind) in kinds.iter().enumerate() {
            let none = || IntervalRecord::new().close(tenth, steps.length(tenth), kind.clone());
            let row = found.remove(&(tenth, place)).unwrap_or_else(none);
            all.push(Interval { length_s: row.length_s.min(left_s), ..row });
        }
    }
    all
}

/// At least 1: the histograms begin there.
fn microseconds(end_ns: u64, begin_ns: u64) -> u64 {
    (end_ns.saturating_sub(begin_ns) / 1_000).max(1)
}

impl KindRecord {
    fn new() -> KindRecord {
        KindRecord {
            seconds: IntervalRecorder::default(),
            due: DueRecorder::default(),
            outcomes: Outcomes::default(),
            response: latencies(),
            service: latencies(),
            errors: BTreeMap::new(),
        }
    }

    fn count(&mut self, outcome: Outcome<'_>) {
        match outcome {
            Outcome::Acknowledged { found, .. } => {
                self.outcomes.acknowledged += 1;
                self.outcomes.not_found += u64::from(!found);
            }
            Outcome::Failed(failure) => {
                self.outcomes.failed += 1;
                self.count_message(failure.to_string());
            }
            Outcome::Unknown(failure) => {
                self.outcomes.unknown += 1;
                self.count_message(failure.to_string());
            }
        }
    }

    fn count_message(&mut self, message: String) {
        let known = self.errors.len() < MESSAGES || self.errors.contains_key(&message);
        let message = if known { message } else { OTHER_MESSAGES.to_string() };
        *self.errors.entry(message).or_insert(0) += 1;
    }
}

impl IntervalRecord {
    fn new() -> IntervalRecord {
        let (response, service) = (latencies(), latencies());
        IntervalRecord { response, service, acknowledged: 0, failed: 0, unknown: 0 }
    }

    fn record(&mut self, outcome: Outcome<'_>, response_us: u64, service_us: u64) {
        match outcome {
            Outcome::Acknowledged { .. } => {
                self.acknowledged += 1;
                self.response.saturating_record(response_us);
                self.service.saturating_record(service_us);
            }
            Outcome::Failed(_) => self.failed += 1,
            Outcome::Unknown(_) => self.unknown += 1,
        }
    }

    fn add(&mut self, other: &IntervalRecord) {
        self.acknowledged += other.acknowledged;
        self.failed += other.failed;
        self.unknown += other.unknown;
        // All have the same bounds, so this cannot fail.
        let _ = (add(&mut self.response, &other.response), add(&mut self.service, &other.service));
    }

    /// The row of the interval that ends; clears itself for the next one.
    fn close(&mut self, tenth: u64, tenths: u64, kind: String) -> Interval {
        let [response_p50_us, response_p99_us, response_max_us] = drain(&mut self.response);
        let [_, service_p99_us, _] = drain(&mut self.service);
        let row = Interval {
            second: tenth as f64 / 10.0,
            length_s: tenths as f64 / 10.0,
            kind,
            acknowledged: self.acknowledged,
            failed: self.failed,
            unknown: self.unknown,
            response_p50_us,
            response_p99_us,
            response_max_us,
            service_p99_us,
        };
        (self.acknowledged, self.failed, self.unknown) = (0, 0, 0);
        row
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_workloads::{Arrival, Schedule};

    const MS: u64 = 1_000_000;
    const ACKNOWLEDGED: Outcome<'static> = Outcome::Acknowledged { found: true, genuine: true };

    fn done(kind: Kind, intended_ns: u64, sent_ns: u64, answered_ns: u64) -> Done {
        Done { kind, record: 1, node: NodeId(1), intended_ns, sent_ns, answered_ns }
    }

    /// The stall test in virtual time: the server is frozen in second 9, 19, 29 … of 60, and serves
    /// everything else in 1 ms.
    fn answered_ns(sent_ns: u64) -> u64 {
        let in_cycle = sent_ns % (10 * NS_PER_S);
        let stall = 9 * NS_PER_S;
        let wait = if in_cycle >= stall { 10 * NS_PER_S - in_cycle } else { 0 };
        sent_ns + wait + MS
    }

    #[test]
    fn an_open_loop_sees_the_stall_of_a_server() {
        let end_ns = 60 * NS_PER_S;
        let schedule = Schedule::new(Arrival::Constant, 1_000.0, 1, 0, 1).unwrap();
        let mut answers: Vec<Done> = schedule
            .take_while(|due| *due < end_ns)
            .map(|due| done(Kind::Read, due, due, answered_ns(due)))
            .collect();
        answers.sort_by_key(|done| done.answered_ns);
        let mut recorder = Recorder::new(0);
        answers.iter().for_each(|done| recorder.record(done, ACKNOWLEDGED, end_ns));
        let measured = recorder.measured(end_ns, PacerStats::default(), true);
        let response = &measured.operations[0].response;
        assert_eq!(response.len(), 60_000);
        let ms = |quantile| response.value_at_quantile(quantile) as f64 / 1_000.0;
        assert_eq!(ms(0.5), 1.0);
        assert!((ms(0.95) - 501.0).abs() < 2.0, "{}", ms(0.95));
        assert!((ms(0.99) - 901.0).abs() < 2.0, "{}", ms(0.99));
        assert!((ms(0.999) - 991.0).abs() < 2.0, "{}", ms(0.999));
        assert!(!measured.saturated);
    }

    #[test]
    fn what_holds_up_a_closed_loop_counts_though_it_began_in_the_warm_up() {
        let counted = |is_closed: bool| {
            let (mut recorder, end_ns) = (Recorder::new(NS_PER_S).of_loop(is_closed), 2 * NS_PER_S);
            for answered_ms in [900, 1_050, 1_900, 2_500] {
                recorder.record(&done(Kind::Read, 0, 0, answered_ms * MS), ACKNOWLEDGED, end_ns);
            }
            recorder.unanswered(Kind::Read, 0, end_ns);
            let measured = recorder.measured(end_ns, PacerStats::default(), !is_closed);
            measured.operations.first().map(|it| (it.outcomes.acknowledged, it.outcomes.failed))
        };
        assert_eq!([true, false].map(counted), [Some((2, 1)), None]);
    }

    #[test]
    fn a_closed_loop_does_not() {
        let end_ns = 60 * NS_PER_S;
        let mut recorder = Recorder::new(0);
        let mut now_ns = 0;
        while now_ns < end_ns {
            let answer = answered_ns(now_ns);
            recorder.record(&done(Kind::Read, now_ns, now_ns, answer), ACKNOWLEDGED, end_ns);
            now_ns = answer;
        }
        let measured = recorder.measured(end_ns, PacerStats::default(), false);
        assert_eq!(measured.operations[0].response.value_at_quantile(0.99), 1_000);
    }

    #[test]
    fn only_the_measured_phase_counts() {
        let mut recorder = Recorder::new(NS_PER_S);
        let end_ns = 2 * NS_PER_S;
        for (intended, answered) in [
            (NS_PER_S - 1, NS_PER_S + MS),
            (NS_PER_S, NS_PER_S + 2 * MS),
            (end_ns - 1, end_ns + MS),
            (end_ns, end_ns + 2 * MS),
        ] {
            let done = done(Kind::Update, intended, intended, answered);
            recorder.record(&done, ACKNOWLEDGED, end_ns);
        }
        let measured = recorder.measured(end_ns, PacerStats::default(), true);
        assert_eq!(measured.operations[0].outcomes.acknowledged, 2);
        let seconds: Vec<f64> = measured.series.iter().map(|row| row.second).collect();
        assert_eq!(seconds, [0.0, 0.0], "all and update, of the one second that was measured");
        assert_eq!(measured.measured_s, 1.0);
        assert_eq!(measured.served, 2, "answered in it: one of the warm-up, one of its own");
    }

    #[test]
    fn a_second_without_an_answer_has_a_row_of_zeros() {
        let mut recorder = Recorder::new(0);
        for at in [0, 3 * NS_PER_S] {
            recorder.record(&done(Kind::Read, at, at, at + MS), ACKNOWLEDGED, 4 * NS_PER_S);
        }
        let measured = recorder.measured(4 * NS_PER_S, PacerStats::default(), true);
        let reads = measured.series.iter().filter(|row| row.kind == "read");
        let counts: Vec<(f64, u64)> = reads.map(|row| (row.second, row.acknowledged)).collect();
        assert_eq!(counts, [(0.0, 1), (1.0, 0), (2.0, 0), (3.0, 1)]);
    }

    #[test]
    fn around_a_fault_the_series_has_tenths_of_a_second() {
        let mut recorder = Recorder::new(0).beside_faults(&[3.5], 1e9);
        for at in (0..80).map(|tenth| tenth * NS_PER_S / 10) {
            recorder.record(&done(Kind::Read, at, at, at + MS), ACKNOWLEDGED, 8 * NS_PER_S);
        }
        let measured = recorder.measured(8 * NS_PER_S, PacerStats::default(), true);
        let reads = measured.series.iter().filter(|row| row.kind == "read");
        let rows: Vec<(f64, f64, u64)> =
            reads.map(|row| (row.second, row.length_s, row.acknowledged)).collect();
        assert_eq!(rows[..3], [(0.0, 1.0, 10), (1.0, 1.0, 10), (2.0, 0.1, 1)]);
        assert_eq!(rows[rows.len() - 2..], [(6.0, 1.0, 10), (7.0, 1.0, 10)]);
        assert_eq!(rows.len(), 2 + 40 + 2);
    }

    #[test]
    fn response_counts_from_the_intended_start_and_service_from_the_send() {
        let mut recorder = Recorder::new(0);
        recorder.record(&done(Kind::Read, 0, 30 * MS, 32 * MS), ACKNOWLEDGED, NS_PER_S);
        let measured = recorder.measured(NS_PER_S, PacerStats::default(), true);
        let read = &measured.operations[0];
        assert!((31_900..=32_100).contains(&read.response.max()));
        assert!((1_990..=2_010).contains(&read.service.max()));
    }

    #[test]
    fn outcomes_are_apart_and_only_acknowledged_ones_are_timed() {
        let mut recorder = Recorder::new(0);
        let late = Failure::TimedOut { acks: 1, needed: 2, maybe_done: true };
        let outcomes = [
            ACKNOWLEDGED,
            Outcome::Acknowledged { found: false, genuine: true },
            Outcome::Acknowledged { found: true, genuine: false },
            Outcome::Failed(&Failure::TooFewReplicas { needed: 2, alive: 1 }),
            Outcome::Unknown(&late),
        ];
        for outcome in outcomes {
            recorder.record(&done(Kind::Update, 0, 0, MS), outcome, NS_PER_S);
        }
        recorder.unanswered(Kind::Update, 5, NS_PER_S);
        recorder.unanswered(Kind::Read, 5, NS_PER_S);
        let measured = recorder.measured(NS_PER_S, PacerStats::default(), true);
        let read = &measured.operations[0];
        let update = &measured.operations[1];
        let expected =
            Outcomes { acknowledged: 3, failed: 1, unknown: 2, not_found: 1, invalid: 1 };
        assert_eq!(update.outcomes, expected);
        assert_eq!((update.response.len(), update.errors.len()), (3, 3));
        assert_eq!((read.outcomes.failed, read.outcomes.unknown), (1, 0));
        assert_eq!(measured.by_node["n1"].len(), 3);
    }

    #[test]
    fn a_value_that_nobody_wrote_counts_in_the_warm_up_too() {
        let mut recorder = Recorder::new(NS_PER_S);
        let garbage = Outcome::Acknowledged { found: true, genuine: false };
        recorder.record(&done(Kind::Read, 0, 0, MS), garbage, 2 * NS_PER_S);
        let measured = recorder.measured(2 * NS_PER_S, PacerStats::default(), true);
        let Outcomes { acknowledged, invalid, .. } = measured.operations[0].outcomes;
        assert_eq!((acknowledged, invalid), (0, 1));
    }

    #[test]
    fn a_backlog_that_grows_slowly_is_one() {
        let mut recorder = Recorder::new(0);
        for due in (0..1_000).map(|ms| ms * MS) {
            recorder.record(&done(Kind::Read, due, due, due + due / 25), ACKNOWLEDGED, NS_PER_S);
        }
        let paced = PacerStats { due: 1_000, ..PacerStats::default() };
        assert!(recorder.measured(NS_PER_S, paced, true).saturated);
    }

    #[test]
    fn a_backlog_that_is_served_in_batches_is_one() {
        let mut recorder = Recorder::new(0);
        for due in (0..1_000).map(|ms| ms * MS) {
            let answered = (due + due / 15).next_multiple_of(70 * MS);
            recorder.record(&done(Kind::Update, due, due, answered), ACKNOWLEDGED, NS_PER_S);
        }
        let paced = PacerStats { due: 1_000, ..PacerStats::default() };
        assert!(recorder.measured(NS_PER_S, paced, true).saturated);
    }

    #[test]
    fn a_slow_network_is_no_backlog() {
        for slow in [80 * MS, 150 * MS] {
            let mut recorder = Recorder::new(0);
            for due in (0..1_000).map(|ms| ms * MS) {
                let delay = if due < 300 * MS { MS } else { slow };
                recorder.record(&done(Kind::Read, due, due, due + delay), ACKNOWLEDGED, NS_PER_S);
            }
            let paced = PacerStats { due: 1_000, ..PacerStats::default() };
            assert!(!recorder.measured(NS_PER_S, paced, true).saturated, "{slow}");
        }
    }

    #[test]
    fn more_and_more_operations_on_a_slow_way_are_no_backlog() {
        let mut recorder = Recorder::new(0);
        for ms in 0..1_000 {
            let (due, delay) = (ms * MS, if ms % 10 + 4 < ms / 70 { 80 * MS } else { MS });
            recorder.record(&done(Kind::Read, due, due, due + delay), ACKNOWLEDGED, NS_PER_S);
        }
        let paced = PacerStats { due: 1_000, ..PacerStats::default() };
        assert!(!recorder.measured(NS_PER_S, paced, true).saturated);
    }

    #[test]
    fn neither_quick_nor_slow_reads_hide_a_backlog_of_few_writes() {
        for (read, from) in [(MS, 0), (250 * MS, 0), (MS, 500 * MS)] {
            let mut recorder = Recorder::new(0);
            for due in (0..10_000).map(|it| it * MS / 10) {
                let (kind, wait) = match due % (5 * MS) {
                    0 => (Kind::Update, due.saturating_sub(from) / 2),
                    _ => (Kind::Read, if due < 200 * MS { MS } else { read }),
                };
                recorder.record(&done(kind, due, due, due + wait), ACKNOWLEDGED, NS_PER_S);
            }
            let paced = PacerStats { due: 10_000, ..PacerStats::default() };
            assert!(recorder.measured(NS_PER_S, paced, true).saturated, "{read}");
        }
    }

    #[test]
    fn a_backlog_from_a_long_warm_up_still_is_one() {
        let mut recorder = Recorder::new(15 * NS_PER_S);
        for due in (0..16_000).map(|ms| ms * MS) {
            recorder.record(
                &done(Kind::Read, due, due, due + due / 5),
                ACKNOWLEDGED,
                16 * NS_PER_S,
            );
        }
        let paced = PacerStats { due: 1_000, ..PacerStats::default() };
        assert!(recorder.measured(16 * NS_PER_S, paced, true).saturated);
    }

    #[test]
    fn a_rising_load_is_no_backlog() {
        let mut recorder = Recorder::new(0);
        for due in (0..1_000u64).map(|number| (number * 1_000_000_000_000_000).isqrt()) {
            recorder.record(&done(Kind::Read, due, due, due + 30 * MS), ACKNOWLEDGED, NS_PER_S);
        }
        let paced = PacerStats { due: 1_000, ..PacerStats::default() };
        assert!(!recorder.measured(NS_PER_S, paced, true).saturated);
    }

    #[test]
    fn the_last_interval_ends_with_the_phase() {
        let (mut recorder, end_ns) = (Recorder::new(0), 1_500 * MS);
        for due in (0..150).map(|it| it * 10 * MS) {
            recorder.record(&done(Kind::Read, due, due, due + MS), ACKNOWLEDGED, end_ns);
        }
        let series = recorder.measured(end_ns, PacerStats::default(), true).series;
        assert!(series.iter().all(|row| row.per_s(row.acknowledged) == 100.0), "{series:?}");
    }

    #[test]
    fn a_burst_at_the_end_is_no_backlog() {
        let mut recorder = Recorder::new(0);
        for due in (0..900).map(|ms| ms * MS).chain((0..500).map(|it| 900 * MS + it * MS / 5)) {
            let delay = if due < 500 * MS { 16 * MS } else { 20 * MS };
            recorder.record(&done(Kind::Read, due, due, due + delay), ACKNOWLEDGED, NS_PER_S);
        }
        let paced = PacerStats { due: 1_400, ..PacerStats::default() };
        assert!(!recorder.measured(NS_PER_S, paced, true).saturated);
    }

    #[test]
    fn a_pause_of_the_load_generator_is_no_saturation_but_a_growing_lag_is() {
        let saturated = |sent_ms: fn(u64) -> u64| {
            let (mut recorder, mut paced) = (Recorder::new(0), PacerStats::default());
            for (due, sent) in (0..1_000).map(|ms| (ms * MS, sent_ms(ms) * MS)) {
                paced.sent(due, sent);
                recorder.record(&done(Kind::Read, due, sent, sent + MS), ACKNOWLEDGED, NS_PER_S);
            }
            recorder.measured(NS_PER_S, paced, true).saturated
        };
        assert!(!saturated(|ms| if ms < 400 { ms } else { ms.max(600) }));
        assert!(!saturated(|ms| if ms < 850 { ms } else { 1_020 }));
        assert!(saturated(|ms| ms + ms / 25));
    }

    #[test]
    fn falling_behind_is_saturation() {
        let saturated = |due, answered: u64, lag_us, unsent| {
            let mut recorder = Recorder::new(0);
            for _ in 0..answered {
                recorder.record(&done(Kind::Read, 0, 0, MS), ACKNOWLEDGED, NS_PER_S);
            }
            let mut paced = PacerStats { due, unsent, ..PacerStats::default() };
            paced.lag.record_n(lag_us, due).unwrap();
            recorder.measured(NS_PER_S, paced, true).saturated
        };
        assert!(!saturated(1_000, 990, 100, 0));
        assert!(saturated(1_000, 989, 100, 0), "a growing backlog");
        assert!(saturated(1_000, 1_000, LATE_US + 1_000, 0), "a late load");
        assert!(saturated(1_000, 1_000, 100, 1), "something unsent");
    }

    #[test]
    fn a_flood_of_different_messages_stays_small() {
        let mut record = KindRecord::new();
        for acks in 0..100 {
            record.count(Outcome::Failed(&Failure::TimedOut {
                acks,
                needed: 200,
                maybe_done: false,
            }));
        }
        assert_eq!(record.errors.len(), MESSAGES + 1);
        assert_eq!(record.errors[OTHER_MESSAGES], 80);
    }
}
