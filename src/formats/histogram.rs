//! Histograms in HdrHistogram's own encodings.

use hdrhistogram::serialization::interval_log::{IntervalLogWriterBuilder, Tag};
use hdrhistogram::serialization::{DeserializeError, Deserializer, V2DeflateSerializer};
use quorate_checks::latencies::Latencies;
use std::borrow::Cow;
use std::io;
use std::ops::Range;
use std::time::{Duration, UNIX_EPOCH};

/// A tag, a span of seconds, and their histogram.
pub type Line<'a> = (&'a str, Range<f64>, Cow<'a, Latencies>);

/// It grows on demand, so clearing it each second is cheap.
pub fn growing_histogram() -> Latencies {
    Latencies::new(3).expect("three significant digits are valid")
}

/// # Errors
/// If it is in neither of the V2 encodings.
pub fn decode(mut bytes: &[u8]) -> Result<Latencies, DeserializeError> {
    Deserializer::new().deserialize(&mut bytes)
}

/// The text of an interval log. `what` says in its header what the values are.
///
/// # Errors
/// The first one among the lines.
pub fn log<'a>(
    lines: &mut dyn Iterator<Item = io::Result<Line<'a>>>,
    what: &str,
    start_ms: Option<u64>,
) -> io::Result<Vec<u8>> {
    let mut text = Vec::new();
    let mut serializer = V2DeflateSerializer::new();
    let mut header = IntervalLogWriterBuilder::new();
    header
        .add_comment("[Histogram log format version 1.3]")
        .add_comment(&format!("[{what}, in microseconds; times count from the measured phase]"));
    if let Some(start) = start_ms.map(|ms| UNIX_EPOCH + Duration::from_millis(ms)) {
        // Without a base time, readers guess whether the times of the lines are relative.
        header.with_start_time(start).with_base_time(start);
    }
    let mut log = header.begin_log_with(&mut text, &mut serializer)?;
    for line in lines {
        let (name, span_s, histogram) = line?;
        let [start, length] = [span_s.start, span_s.end - span_s.start]
            .map(|s| Duration::try_from_secs_f64(s).unwrap_or_default());
        log.write_histogram(&histogram, start, length, Tag::new(name))
            .map_err(|error| io::Error::other(error.to_string()))?;
    }
    Ok(text)
}
