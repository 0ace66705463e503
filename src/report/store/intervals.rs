//! The HdrHistogram interval logs of a trial, with a histogram for each second.

use super::files;
use crate::record::{Subject, Trial, growing_histogram};
use quorate_formats::histogram;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io;

/// The logs in a trial's folder: response times, and service times.
pub const FILES: [&str; 2] = ["response_intervals.hlog", "service_intervals.hlog"];

/// The text of `FILES[file]`. Every second has a line for each kind, so an outage leaves no gap.
/// Answers that came after the measured phase count in its last second.
pub(crate) fn encode(trial: &Trial, file: usize) -> io::Result<Vec<u8>> {
    let mut parts = Parts::new();
    for operation in &trial.operations {
        let seconds = 0..=last_second(trial);
        parts.extend(seconds.map(|second| ((second, &operation.kind[..]), Vec::new())));
    }
    for it in trial.judged.seconds.iter().filter(|it| it.is_of_a_kind()) {
        let second = it.second.min(last_second(trial));
        parts.entry((second, &it.kind)).or_default().push(&it.encoded[file]);
    }
    log(trial, parts, ["response time by second", "service time by second"][file])
}

/// The other logs by second that the trial has, each with its name. An idle second has no line,
/// and answers after the measured phase are left out, as they are from its throughput.
pub(crate) fn encode_subjects(trial: &Trial) -> Vec<(&'static str, io::Result<Vec<u8>>)> {
    let all = [
        (files::BY_NODE_INTERVALS, Subject::Node, "response time by coordinating node and second"),
        (files::BY_GROUP_INTERVALS, Subject::Group, "response time by group and second"),
        (files::DUE_INTERVALS, Subject::Due, "response time by the second of the intended start"),
    ];
    let encode = |(name, subject, what)| {
        let mut parts = Parts::new();
        let timely = trial.judged.seconds.iter().filter(|it| it.second <= last_second(trial));
        for (it, tag) in timely.filter_map(|it| Some((it, it.tag(subject)?))) {
            parts.entry((it.second, tag)).or_default().push(&it.encoded[0]);
        }
        (!parts.is_empty()).then(|| (name, log(trial, parts, what)))
    };
    all.into_iter().filter_map(encode).collect()
}

/// Encoded histograms by second and tag.
type Parts<'a> = BTreeMap<(u64, &'a str), Vec<&'a [u8]>>;

fn last_second(trial: &Trial) -> u64 {
    (trial.measured_s.ceil() as u64).saturating_sub(1)
}

fn log(trial: &Trial, parts: Parts<'_>, what: &str) -> io::Result<Vec<u8>> {
    let mut lines = parts.into_iter().map(|((second, tag), parts)| {
        let mut sum = growing_histogram();
        for part in parts {
            let part = histogram::decode(part).map_err(io::Error::other)?;
            quorate_checks::latencies::add(&mut sum, &part).map_err(io::Error::other)?;
        }
        Ok((tag, second as f64..trial.measured_s.min(second as f64 + 1.0), Cow::Owned(sum)))
    });
    histogram::log(&mut lines, what, trial.start_ms)
}
