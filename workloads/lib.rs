//! Workloads: the operations that the clients of an experiment send.
//!
//! A workload describes how many records there are, how large they are, and which keys are popular.
//! It also says how many of the operations are reads, updates, inserts, scans and deletes. The
//! operations themselves are random, but the same seed always gives the same ones.
//!
//! Several threads can generate load at the same time. Each has its own operation stream:
//!
//! ```text
//!   YAML or name ─► Workload ─┬─► record(seed, i)          the records that exist at the start
//!                             ├─► OperationStream 0..k ──► Operation { kind, key, value, .. }
//!                             │        ▲
//!                             │        └── Inserts         counts inserts; shared by all streams
//!                             ├─► Skew                     how popular the top keys really are
//!                             ├─► trace::Replay            recorded requests instead of a stream
//!                             └─► Schedule                 when each operation should start
//! ```
//!
//! The workloads `a` to `f` are those of YCSB (Cooper et al., "Benchmarking Cloud Serving Systems
//! with YCSB", SoCC 2010, table 2). Key names, proportions and distributions are the same as in the
//! source of YCSB (files `workloads/workload{a..f}`, class `CoreWorkload`). The `zipfian`
//! distribution of YCSB differs from Zipf's law. `zipfian: ycsb` does the same as YCSB, and
//! `zipfian: exact` follows the law. [`Skew`] shows the difference in numbers.
//!
//! # Invariants
//!
//! * There is no clock, no thread, and no randomness without a seed. The same seed gives the same
//!   operations.
//! * An operation needs memory only for its key and its value.
//! * Each value contains the number of its writer, a sequence number and a hash of its key
//!   ([`Stamp`]). So a reader knows which write it sees, and notices a value that belongs to
//!   another key.
//! * A [`Workload`] is always valid, because it is checked when the YAML is read.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * The store has no fields. A record is one value of `field_count * field_length` bytes, and what
//!   an update writes is a choice that [`Update`] explains. True fields would need a merge on the
//!   replica.
//! * YCSB draws from an unseeded generator, so the streams equal YCSB's in distribution, never in
//!   order.
//! * A hot set that moves does so in jumps, all at once.
//! * Powers and logarithms are the platform's; another libm may differ in the last bit of a draw.

pub mod arrival;
pub mod distribution;
mod error;
mod inserts;
pub mod keys;
mod lengths;
mod load;
mod seed;
pub mod shape;
mod share;
mod size;
mod skew;
mod spec;
mod stream;
pub mod trace;
pub mod values;
mod ycsb;

pub use arrival::{Arrival, Schedule};
pub use distribution::{Distribution, Zipfian};
pub use error::WorkloadError;
pub use inserts::{Inserts, WindowFull};
pub use keys::{InsertOrder, KeyNames};
pub use load::{NAMES, Overrides};
pub use shape::Shape;
pub use share::Share;
pub use size::{Pareto, Size};
pub use skew::{Skew, SkewCounter};
pub use spec::{
    FieldLengths, Later, Proportions, ScanLength, ScanLengthDistribution, Update, Workload,
};
pub use stream::{Kind, Operation, OperationStream};
pub use trace::{Trace, decompressed};
pub use values::{LOADER, Stamp, Verdict, check};
pub use ycsb::{ClientSettings, Properties};
