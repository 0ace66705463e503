//! Histograms as an HdrHistogram interval log, version 2 with compressed payloads.
//!
//! One line per histogram, tagged with its name, over the measured phase or a part of it; values
//! are microseconds. HdrHistogram's libraries read it. `HistogramLogProcessor` assumes nanoseconds,
//! so it needs `-outputValueUnitRatio 1000` to print milliseconds. The `.hgrm` file that it writes
//! is the input of HdrHistogram's plotter page.

use crate::error::ReportError;
use crate::record::{SecondHistograms, Subject};
use base64::Engine as _;
use hdrhistogram::serialization::interval_log::{IntervalLogIterator, LogEntry, Tag};
use quorate_checks::latencies::{Latencies, add, latencies};
use quorate_formats::histogram;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

/// Whether `name` can tag a line: the format separates fields by commas and ends a line by newline.
pub(crate) fn is_tag(name: &str) -> bool {
    !name.is_empty() && Tag::new(name).is_some()
}

/// The log of the named histograms as text. Every name must satisfy [`is_tag`].
pub(crate) fn encode<'a>(
    histograms: impl Iterator<Item = (&'a str, &'a Latencies)>,
    what: &str,
    (start_ms, measured_s): (Option<u64>, f64),
) -> std::io::Result<Vec<u8>> {
    let mut lines = histograms.map(|(name, it)| Ok((name, 0.0..measured_s, Cow::Borrowed(it))));
    histogram::log(&mut lines, what, start_ms)
}

/// Reads a log back: each tag with its histogram. Lines with the same tag are added up.
pub(crate) fn read(path: &Path) -> Result<BTreeMap<String, Latencies>, ReportError> {
    let text = super::files::read(path)?.into_bytes();
    let mut histograms = BTreeMap::new();
    for (index, line) in text.split_inclusive(|byte| *byte == b'\n').enumerate() {
        let damaged = |found: String| damaged(path, index, found);
        let Some((tag, histogram)) = decode_line(line).map_err(damaged)? else { continue };
        let sum = histograms.entry(tag).or_insert_with(latencies);
        add(sum, &histogram)
            .map_err(|error| damaged(format!("a histogram of other bounds ({error})")))?;
    }
    Ok(histograms)
}

fn damaged(path: &Path, index: usize, found: String) -> ReportError {
    ReportError::Damaged {
        path: path.to_path_buf(),
        line: Some(index + 1),
        found,
        expected: "a line `Tag=<name>,<start>,<length>,<max>,<base64 of a V2 histogram>`".into(),
    }
}

/// A log whose histograms are decoded on demand.
#[derive(Default)]
pub(crate) struct Lines {
    path: std::path::PathBuf,
    /// By the second at which each starts, and its index.
    lines: BTreeMap<(u64, usize), Vec<u8>>,
    /// In milliseconds since 1970.
    pub start_ms: Option<u64>,
}

impl Lines {
    /// Empty if the trial has no such log.
    pub fn read(path: &Path) -> Result<Self, ReportError> {
        if !path.is_file() {
            return Ok(Self::default());
        }
        let text = super::files::read(path)?.into_bytes();
        let (mut lines, mut start_ms) = (BTreeMap::new(), None);
        for (index, line) in text.split_inclusive(|byte| *byte == b'\n').enumerate() {
            match IntervalLogIterator::new(line).next() {
                Some(Ok(LogEntry::Interval(it))) => {
                    lines.insert((it.start_timestamp().as_secs(), index), line.to_vec());
                }
                Some(Ok(LogEntry::StartTime(it))) => {
                    start_ms = Some((it.as_secs_f64() * 1e3).round() as u64);
                }
                _ => drop(decode_line(line).map_err(|found| damaged(path, index, found))?),
            }
        }
        Ok(Self { path: path.to_path_buf(), lines, start_ms })
    }

    /// All of them, still compressed. Only a window of the trial needs them decoded.
    pub fn undecoded(&self, subject: Subject) -> Vec<SecondHistograms> {
        let of_line = |((second, _), line): (&(u64, usize), &Vec<u8>)| {
            let LogEntry::Interval(it) = IntervalLogIterator::new(line).next()?.ok()? else {
                return None;
            };
            // Nothing decodes the empty bytes of a damaged line, so its window is not measured.
            let bytes = base64::engine::general_purpose::STANDARD.decode(it.encoded_histogram());
            Some(subject.histogram(it.tag()?.as_str(), *second, bytes.unwrap_or_default()))
        };
        self.lines.iter().filter_map(of_line).collect()
    }

    /// The tagged histograms that start within these seconds.
    pub fn decode(&self, seconds: Range<u64>) -> Result<Vec<(String, Latencies)>, ReportError> {
        let lines = self.lines.range((seconds.start, 0)..(seconds.end, 0));
        let decoded = lines.filter_map(|((_, index), line)| {
            decode_line(line).map_err(|found| damaged(&self.path, *index, found)).transpose()
        });
        decoded.collect()
    }
}

/// One line of a log; None for a comment.
fn decode_line(line: &[u8]) -> Result<Option<(String, Latencies)>, String> {
    let interval = match IntervalLogIterator::new(line).next() {
        None | Some(Ok(LogEntry::StartTime(_) | LogEntry::BaseTime(_))) => return Ok(None),
        Some(Ok(LogEntry::Interval(interval))) => interval,
        Some(Err(_)) => return Err("a line that is no interval".into()),
    };
    let bytes = base64::engine::general_purpose::STANDARD
        .decode(interval.encoded_histogram())
        .map_err(|error| format!("a histogram that is no base64 ({error})"))?;
    let histogram = histogram::decode(&bytes)
        .map_err(|error| format!("a histogram that cannot be decoded ({error:?})"))?;
    let tag = interval.tag().ok_or("a histogram without a tag")?;
    Ok(Some((tag.as_str().to_string(), histogram)))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn sample(values: impl Iterator<Item = u64>) -> Latencies {
        let mut histogram = latencies();
        values.for_each(|value| histogram.record(value).unwrap());
        histogram
    }

    #[test]
    fn a_log_read_back_holds_equal_histograms() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("response.hlog");
        let read_times = sample((1..5_000).map(|i| i * 37 % 90_000 + 1));
        let update_times = sample([1, 1, 3_600_000_000].into_iter());
        let empty = latencies();
        let named = [("read", &read_times), ("update", &update_times), ("scan", &empty)];
        let text =
            encode(named.into_iter(), "response time", (Some(1_700_000_000_123), 12.5)).unwrap();
        std::fs::write(&path, &text).unwrap();

        let back = read(&path).unwrap();
        assert_eq!(back.len(), 3);
        assert_eq!(Lines::read(&path).unwrap().start_ms, Some(1_700_000_000_123));
        for (name, histogram) in named {
            assert_eq!(&back[name], histogram, "{name}");
        }
        let text = String::from_utf8(text).unwrap();
        assert!(text.contains("Tag=read,0.000,12.500,"), "{text}");
        // The cookie of a compressed V2 payload, which is what the other libraries look for.
        assert!(text.contains(",HISTFAAA"), "{text}");
    }

    #[test]
    fn a_damaged_line_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("response.hlog");
        let text = encode([("read", &latencies())].into_iter(), "x", (None, 1.0)).unwrap();
        let cut = &text[..text.len() - 12];
        std::fs::write(&path, cut).unwrap();
        let message = read(&path).unwrap_err().to_string();
        assert!(message.contains("response.hlog:3:"), "{message}");
        assert!(message.contains("expected a line `Tag="), "{message}");
    }
}
