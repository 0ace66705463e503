//! Which operation a load generator sends next, and when: drawn from a seed, or from a trace.
//!
//! Each of several generators walks through the whole load and skips what is another's. They take
//! turns, except that a trace is split by key, which keeps the requests of a key in order.

use super::trace_reader::TraceReader;
use super::{Behaviour, Parameters};
use quorate_experiment::common::seeds::mix;
use quorate_workloads::trace::TraceRequest;
use quorate_workloads::values::Values;
use quorate_workloads::{KeyNames, Kind, Operation, OperationStream, Schedule, Share, Workload};
use std::collections::BTreeSet;

pub struct Source {
    stream: OperationStream,
    names: KeyNames,
    /// Those that were loaded.
    pub records: u64,
    trace: Option<Traced>,
    ttl_ms: Option<u64>,
    share: Share,
    warm_up_ns: u64,
    /// Operations of all generators so far, in the warm-up and in the measured phase.
    warm_up_turns: u64,
    turns: u64,
    limit: Option<u64>,
    /// What [`Source::next_due_ns`] has announced.
    due: Option<Turn>,
    /// The workload and the seed of the records that it inserts in place of drawn operations.
    loads: Option<(Workload, u64)>,
    /// Those of them that were sent, and not acknowledged.
    pub unwritten: BTreeSet<u64>,
}

struct Traced {
    reader: TraceReader,
    values: Values,
    /// The warm-up reads these keys at random, so that every trial measures the whole trace.
    warm_up_keys: u64,
}

#[derive(Clone, Copy)]
enum Turn {
    Drawn,
    Recorded(TraceRequest),
}

impl Source {
    pub fn new(parameters: &Parameters, behaviour: Behaviour) -> Source {
        let (Parameters { workload, records, seed, .. }, share) = (parameters, behaviour.share);
        let trace = workload.trace.as_ref().map(|trace| Traced {
            reader: TraceReader::start(trace.clone()),
            values: Values::new(*seed, share.index),
            warm_up_keys: if *records > 0 { *records } else { trace.keys().max(1) },
        });
        Source {
            stream: OperationStream::of_share(workload, *records, *seed, behaviour.stream()),
            names: workload.key_names(),
            records: *records,
            trace,
            ttl_ms: workload.ttl_s.map(|ttl_s| (ttl_s * 1_000.0) as u64),
            share,
            warm_up_ns: parameters.warm_up.as_nanos() as u64,
            warm_up_turns: 0,
            turns: 0,
            limit: behaviour.operations,
            due: None,
            loads: behaviour.loads.then(|| (workload.clone(), *seed)),
            unwritten: BTreeSet::new(),
        }
    }

    /// Advances to this generator's next turn. `next_ns` gives the time of each turn.
    fn advance(&mut self, mut next_ns: impl FnMut() -> u64) -> Option<(Turn, u64)> {
        loop {
            let at_ns = next_ns();
            if at_ns < self.warm_up_ns {
                self.warm_up_turns += 1;
                if self.share.has(self.warm_up_turns - 1) {
                    return Some((Turn::Drawn, at_ns));
                }
                continue;
            }
            if Some(self.turns) == self.limit {
                return None;
            }
            self.turns += 1;
            match self.trace.as_mut().map(|trace| trace.reader.next()) {
                None if self.share.has(self.turns - 1) => return Some((Turn::Drawn, at_ns)),
                Some(Some(request)) if self.share.has(request.number) => {
                    let recorded = request.at_ns.map(|ns| ns.saturating_add(self.warm_up_ns));
                    return Some((Turn::Recorded(request), recorded.unwrap_or(at_ns)));
                }
                Some(None) => self.limit = Some(self.turns),
                _ => {}
            }
        }
    }

    /// When the next operation of an open loop is due. `u64::MAX` if there is none.
    pub fn next_due_ns(&mut self, schedule: &mut Schedule) -> u64 {
        let (turn, at_ns) = self.advance(|| schedule.next_ns()).unzip();
        self.due = turn;
        at_ns.unwrap_or(u64::MAX)
    }

    /// The next operation, and the time to live of what it writes. None after the last one.
    pub fn draw(&mut self, at_ns: u64) -> Option<(Operation, Option<u64>)> {
        let turn = self.due.take().or_else(|| Some(self.advance(|| at_ns)?.0))?;
        if let Some((workload, seed)) = &self.loads {
            let (kind, number) = (Kind::Insert, self.turns - 1);
            let (key, value) = workload.record(*seed, number);
            self.unwritten.insert(number);
            return Some((
                Operation { kind, number, key, value: Some(value), scan_length: 0 },
                None,
            ));
        }
        let Some(trace) = &mut self.trace else {
            return Some((self.stream.draw_at(self.seconds(at_ns)), self.ttl_ms));
        };
        let Turn::Recorded(request) = turn else {
            let number = mix(0, self.warm_up_turns) % trace.warm_up_keys;
            let (kind, key) = (Kind::Read, self.names.name(number));
            return Some((Operation { kind, number, key, value: None, scan_length: 0 }, None));
        };
        let TraceRequest { kind, number, value_size, scan_length, ttl_ms, .. } = request;
        let key = self.names.name(number);
        let writes = matches!(kind, Kind::Update | Kind::Insert | Kind::ReadModifyWrite);
        let value = writes.then(|| trace.values.next(&key, value_size as usize));
        Some((Operation { kind, number, key, value, scan_length }, ttl_ms))
    }

    /// A further record for the operation that was drawn last.
    pub fn draw_record(&mut self, at_ns: u64) -> u64 {
        self.stream.draw_record(self.seconds(at_ns))
    }

    pub fn key(&mut self, record: u64) -> bytes::Bytes {
        self.names.name(record)
    }

    /// Since the measured phase began.
    fn seconds(&self, at_ns: u64) -> f64 {
        (at_ns as f64 - self.warm_up_ns as f64) / 1e9
    }

    /// This generator's part of the operations that remain until the limit, rounded up.
    pub fn unsent(&self) -> u64 {
        let ahead = self.limit.unwrap_or(u64::MAX) - self.turns;
        ahead.div_ceil(self.share.of.into()).saturating_add(self.due.is_some().into())
    }

    /// An insert has ended, so its record can be chosen.
    pub fn inserted(&mut self, number: u64, is_written: bool) {
        if is_written {
            self.unwritten.remove(&number);
        }
        if self.trace.is_none() && self.loads.is_none() {
            // Refused only when 2^20 inserts wait behind an open one, more than can be in flight.
            let _ = self.stream.acknowledge(number);
        }
    }

    /// Why a trace has ended early, and how many of its requests were left.
    pub fn failure(&self) -> Option<(String, u64)> {
        self.trace.as_ref()?.reader.failure.clone()
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    /// The due time and the record of each operation that `of` generators send.
    fn sent(yaml: &str, of: u32) -> Vec<(u64, u64)> {
        let text = format!("{{name: x, question: y, phases: {{warm_up_s: 0}}, {yaml}}}");
        let file = quorate_experiment::settings::parse::Source { file: "x.yaml".to_string(), text };
        let plan = quorate_experiment::plan::of_file(&file);
        let parameters =
            crate::generator::parameters::parameters(&plan.trials[0], plan.spec.phases, vec![]);
        let mut all = Vec::new();
        for index in 0..of {
            let (share, operations) = (Share { index, of }, Some(700));
            let behaviour = Behaviour { share, operations, ..Behaviour::default() };
            let mut source = Source::new(&parameters, behaviour);
            let mut schedule = parameters.schedule().unwrap().unwrap();
            loop {
                let due_ns = source.next_due_ns(&mut schedule);
                if due_ns == u64::MAX {
                    break;
                }
                all.push((due_ns, source.draw(due_ns).unwrap().0.number));
            }
            assert_eq!(source.unsent(), 0);
        }
        all.sort_unstable();
        all
    }

    #[test]
    fn several_generators_together_send_the_load_of_one() {
        for yaml in [
            "workload: {trace: {file: sample}}",
            "workload: {trace: {file: sample}}, load: {rate: 90}",
            "workload: {proportions: {insert: 1}}, load: {rate: 90, arrival: poisson}",
        ] {
            assert_eq!(sent(yaml, 1).len(), 700);
            assert_eq!(sent(yaml, 3), sent(yaml, 1), "{yaml}");
        }
    }
}
