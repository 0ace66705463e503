//! Latency histograms for each second of a trial.

use super::is_kind;
pub(crate) use quorate_formats::histogram::growing_histogram;
pub use quorate_formats::seconds::{DueRecorder, IntervalRecorder, NodeRecorder, SecondHistograms};
pub(crate) use quorate_formats::seconds::{FAILED_PREFIX, Subject};

/// The histograms of one group of clients, tagged such as `web:read` and `web:write`.
pub fn of_group(group: &str, all: &[SecondHistograms]) -> Vec<SecondHistograms> {
    let retagged = |it: &SecondHistograms| {
        let kind = if is_kind(&it.kind, "write") { "write" } else { "read" };
        Subject::Group.histogram(&format!("{group}:{kind}"), it.second, it.encoded[0].clone())
    };
    all.iter().filter(|it| it.is_of_a_kind()).map(retagged).collect()
}
