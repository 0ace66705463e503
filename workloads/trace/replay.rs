//! The second pass over a trace: its requests in order, with their times.

use super::Trace;
use super::rows::{Row, Rows};
use crate::error::WorkloadError;
use crate::stream::Kind;

const CHANGED: &str = "the trace has changed since the experiment began";

/// One request of a trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceRequest {
    pub kind: Kind,
    /// The number of its key, for [`Workload::key_names`](crate::Workload::key_names).
    pub number: u64,
    pub value_size: u32,
    pub scan_length: u32,
    pub ttl_ms: Option<u64>,
    /// When it is due, if the trace has a `speed`. Never decreases.
    pub at_ns: Option<u64>,
}

/// Streams the requests of a trace. It ends after the first error.
pub struct Replay {
    trace: Trace,
    rows: Rows,
    /// The current row with its remaining count, and the number of its key.
    current: Option<(Row, u64)>,
    left: u64,
    latest_s: f64,
    seconds: Option<Seconds>,
}

impl Trace {
    /// Opens the trace of a loaded workload.
    pub fn replay(&self) -> Result<Replay, WorkloadError> {
        let mut seconds = None;
        if self.speed.is_some() && !self.index.has_fractions {
            let mut rows = Rows::open(self)?;
            seconds = Some(Seconds { next: rows.read()?, rows, count: 0, taken: 0 });
        }
        let (rows, left) = (Rows::open(self)?, self.requests());
        Ok(Replay { trace: self.clone(), rows, current: None, left, latest_s: 0.0, seconds })
    }
}

impl Replay {
    fn request(&mut self) -> Result<TraceRequest, WorkloadError> {
        let (row, number) = match self.current {
            Some((row, number)) if row.count > 0 => (row, number),
            _ => {
                let row = self.rows.read()?;
                let number = self.trace.index.number(&self.rows.key).map(|it| it as u64);
                row.zip(number).ok_or_else(|| self.rows.error(CHANGED))?
            }
        };
        self.current = Some((Row { count: row.count - 1, ..row }, number));
        self.latest_s = self.latest_s.max(row.at_s.unwrap_or(0.0));
        let offset_s = self.seconds.as_mut().map_or(Ok(0.0), |it| it.offset_s(self.latest_s))?;
        let speed = self.trace.speed;
        let ttl_ms = f64::from(row.ttl_s) * 1e3 / speed.unwrap_or(1.0);
        Ok(TraceRequest {
            kind: row.kind,
            number,
            value_size: row.value_size,
            scan_length: if row.kind == Kind::Scan { row.scan_length } else { 0 },
            ttl_ms: (row.ttl_s > 0).then_some(ttl_ms.ceil() as u64),
            at_ns: speed.map(|speed| ((self.latest_s + offset_s) * 1e9 / speed).round() as u64),
        })
    }
}

impl Iterator for Replay {
    type Item = Result<TraceRequest, WorkloadError>;

    fn next(&mut self) -> Option<Self::Item> {
        self.left = self.left.checked_sub(1)?;
        Some(self.request().inspect_err(|_| self.left = 0))
    }
}

/// Spreads the requests of a whole second evenly over it, or they would all arrive in one burst.
/// A second reader runs ahead to count them.
struct Seconds {
    rows: Rows,
    /// The first row that is not counted yet.
    next: Option<Row>,
    count: u64,
    taken: u64,
}

impl Seconds {
    fn offset_s(&mut self, second: f64) -> Result<f64, WorkloadError> {
        if self.taken == self.count {
            (self.count, self.taken) = (0, 0);
            while let Some(row) = self.next.filter(|row| row.at_s <= Some(second)) {
                self.count += row.count;
                self.next = self.rows.read()?;
            }
        }
        self.taken += 1;
        Ok((self.taken - 1) as f64 / self.count.max(self.taken) as f64)
    }
}
