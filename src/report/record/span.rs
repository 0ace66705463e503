//! The seconds of a trial that a metric or a target is about.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Range;

/// By so much a measured phase may fall short of a whole second.
const SLACK_S: f64 = 0.01;

/// Whole seconds of the measured phase, such as `10-20s`, or every window of a length, such as
/// `worst-5s`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
#[schemars(with = "String", inline)]
pub enum Span {
    Within {
        from: u64,
        to: u64,
    },
    /// The worst of consecutive windows of this length. The last ends with the trial, and so may
    /// overlap the one before: a longer one would dilute a bad second.
    Worst(u64),
}

impl Span {
    pub(crate) fn parse(text: &str) -> Option<Span> {
        let (from, to) = text.strip_suffix('s')?.split_once('-')?;
        let to = to.parse::<u32>().ok().filter(|it| *it > 0)?.into();
        match from {
            "worst" => Some(Span::Worst(to)),
            _ => Some(Span::Within { from: from.parse().ok().filter(|from| *from < to)?, to }),
        }
    }

    /// Whether a trial of this length has it.
    pub fn fits(self, measured_s: f64) -> bool {
        let (Span::Within { to: end, .. } | Span::Worst(end)) = self;
        end as f64 <= measured_s.ceil()
    }

    pub fn length_s(self) -> f64 {
        match self {
            Span::Within { from, to } => (to - from) as f64,
            Span::Worst(length) => length as f64,
        }
    }

    /// None in a trial that is too short.
    pub(crate) fn windows(self, measured_s: f64) -> Vec<Range<u64>> {
        match self {
            _ if !self.fits(measured_s) => Vec::new(),
            Span::Within { from, to } => std::iter::once(from..to).collect(),
            Span::Worst(length) => {
                let last_start = ((measured_s + SLACK_S) as u64).saturating_sub(length);
                let starts = (0..last_start).step_by(length as usize);
                let last = last_start..measured_s.ceil() as u64;
                starts.map(|start| start..start + length).chain([last]).collect()
            }
        }
    }

    /// What follows the name of a metric in a sentence.
    pub(crate) fn words(self) -> String {
        match self {
            Span::Within { from, to } => format!("from {from} to {to} s"),
            Span::Worst(length) => format!("in the worst {length} s"),
        }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Span::Within { from, to } => write!(f, "{from}-{to}s"),
            Span::Worst(length) => write!(f, "worst-{length}s"),
        }
    }
}

impl From<Span> for String {
    fn from(span: Span) -> String {
        span.to_string()
    }
}

impl TryFrom<String> for Span {
    type Error = String;

    fn try_from(text: String) -> Result<Span, String> {
        let allowed = "allowed: whole seconds such as `10-20s`, or `worst-5s` for every window";
        Span::parse(&text).ok_or_else(|| format!("found `{text}`; {allowed}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_are_equally_long_and_cover_a_trial() {
        assert_eq!(Span::Worst(1).windows(2.999_999), [0..1, 1..2, 2..3]);
        assert_eq!(Span::Worst(2).windows(5.0), [0..2, 2..4, 3..5]);
        for (length, tenths) in (1..9).flat_map(|it| (80..400).map(move |tenths| (it, tenths))) {
            let measured_s = f64::from(tenths) / 10.0;
            let windows = Span::Worst(length).windows(measured_s);
            let whole_seconds = |it: &Range<u64>| it.end.min(measured_s as u64) - it.start;
            assert!(windows.iter().all(|it| whole_seconds(it) == length));
            let covered = std::collections::BTreeSet::from_iter(windows.into_iter().flatten());
            assert!(covered.into_iter().eq(0..measured_s.ceil() as u64));
        }
    }
}
