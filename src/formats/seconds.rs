//! Latency histograms for each second of a trial.

use crate::histogram::growing_histogram;
use hdrhistogram::serialization::{Serializer, V2Serializer};
use quorate_checks::latencies::{Latencies, add, latencies};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One second of one kind of operation, from one load generator.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SecondHistograms {
    pub kind: String,
    pub second: u64,
    /// Response and service times in the V2 encoding, which omits empty buckets.
    pub encoded: [Vec<u8>; 2],
}

/// What else than a kind of operation a histogram can be about. It then has response times only.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Subject {
    /// The requests that a node has coordinated.
    Node,
    /// The reads or the writes of a group of clients.
    Group,
    /// The operations of a kind that were due in that second, whenever they ended.
    Due,
}

/// Precedes the kind of due operations that were not acknowledged.
pub const FAILED_PREFIX: &str = "failed:";

impl Subject {
    /// Precedes the tag in the place of a kind of operation.
    fn prefix(self) -> &'static str {
        match self {
            Subject::Node => "node:",
            Subject::Group => "group:",
            Subject::Due => "due:",
        }
    }

    pub fn histogram(self, tag: &str, second: u64, response: Vec<u8>) -> SecondHistograms {
        let kind = format!("{}{tag}", self.prefix());
        SecondHistograms { kind, second, encoded: [response, Vec::new()] }
    }
}

impl SecondHistograms {
    /// None if it has another subject.
    pub fn tag(&self, subject: Subject) -> Option<&str> {
        self.kind.strip_prefix(subject.prefix())
    }

    pub fn is_of_a_kind(&self) -> bool {
        !self.kind.contains(':')
    }
}

/// Collects the [`SecondHistograms`] of one kind of operation.
#[derive(Debug)]
pub struct IntervalRecorder {
    second: u64,
    current: [Latencies; 2],
    closed: Vec<(u64, [Vec<u8>; 2])>,
}

/// Encodes a histogram, and empties it.
fn drain(histogram: &mut Latencies) -> Vec<u8> {
    let mut bytes = Vec::new();
    V2Serializer::new().serialize(histogram, &mut bytes).expect("counts are below 2^63");
    histogram.reset();
    bytes
}

impl Default for IntervalRecorder {
    fn default() -> Self {
        IntervalRecorder {
            second: 0,
            current: [growing_histogram(), growing_histogram()],
            closed: Vec::new(),
        }
    }
}

impl IntervalRecorder {
    pub fn record(&mut self, second: u64, response_us: u64, service_us: u64) {
        if second > self.second {
            self.close();
            self.second = second;
        }
        self.current[0] += response_us;
        self.current[1] += service_us;
    }

    fn close(&mut self) {
        self.closed.push((self.second, self.current.each_mut().map(drain)));
    }

    pub fn take(&mut self, kind: &str) -> Vec<SecondHistograms> {
        self.close();
        let named = |(second, encoded)| SecondHistograms { kind: kind.into(), second, encoded };
        self.closed.drain(..).map(named).collect()
    }
}

/// Collects the response times of the requests that one node coordinated. Each goes into one
/// histogram only, and the total grows once a second.
#[derive(Debug)]
pub struct NodeRecorder {
    second: u64,
    current: Latencies,
    total: Latencies,
    closed: Vec<(u64, Vec<u8>)>,
}

impl Default for NodeRecorder {
    fn default() -> Self {
        let (current, total) = (growing_histogram(), latencies());
        NodeRecorder { second: 0, current, total, closed: Vec::new() }
    }
}

impl NodeRecorder {
    #[inline]
    pub fn record(&mut self, second: u64, response_us: u64) {
        if second > self.second {
            self.close();
            self.second = second;
        }
        self.current += response_us.min(self.total.high());
    }

    fn close(&mut self) {
        add(&mut self.total, &self.current).expect("values are cut to the bounds of the total");
        self.closed.push((self.second, drain(&mut self.current)));
    }

    /// The total, and each second.
    pub fn finish(mut self, node: &str) -> (Latencies, Vec<SecondHistograms>) {
        self.close();
        let named = |(second, response)| Subject::Node.histogram(node, second, response);
        (self.total, self.closed.into_iter().map(named).collect())
    }
}

/// Collects the operations of one kind by the second in which they were due. Late ones add another
/// histogram to their second, so that none stays in memory for long.
#[derive(Debug, Default)]
pub struct DueRecorder {
    /// That of the latest answer.
    second: u64,
    /// By their second, and whether they were acknowledged.
    current: BTreeMap<(u64, bool), Latencies>,
    closed: Vec<((u64, bool), Vec<u8>)>,
}

impl DueRecorder {
    #[inline]
    pub fn record(&mut self, [due, ended]: [u64; 2], is_acknowledged: bool, response_us: u64) {
        if ended > self.second {
            self.close();
            self.second = ended;
        }
        *self.current.entry((due, is_acknowledged)).or_insert_with(growing_histogram) +=
            response_us;
    }

    fn close(&mut self) {
        let all = std::mem::take(&mut self.current).into_iter();
        self.closed.extend(all.map(|(key, mut it)| (key, drain(&mut it))));
    }

    pub fn take(&mut self, kind: &str) -> Vec<SecondHistograms> {
        self.close();
        let named = |((second, is_acknowledged), response)| {
            let prefix = if is_acknowledged { "" } else { FAILED_PREFIX };
            Subject::Due.histogram(&format!("{prefix}{kind}"), second, response)
        };
        self.closed.drain(..).map(named).collect()
    }
}
