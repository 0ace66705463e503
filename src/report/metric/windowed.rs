//! Metrics of a part of a trial: `read.p99@10-20s`, and `failed@worst-5s` for every window.

use super::definition::Source;
use super::{Definition, Metric, Timing};
use crate::number;
use crate::record::{ALL, Span, Trial, Value, Window};

pub(super) const ALLOWED: &str = "allowed: a response time, `rate` or `failed`, with whole \
    seconds such as `read.p99@10-20s`, or `read.p99@worst-5s` for every window";

impl Metric {
    /// The same in a part of the trial. None unless it is recorded by second.
    pub(crate) fn during(&self, span: Span) -> Option<Metric> {
        let is_by_second = matches!(
            self.0.source,
            Source::Timing { is_service: false, .. } | Source::Rate(_) | Source::Failed(_)
        );
        (is_by_second || [Metric::rate(), Metric::failed()].contains(self)).then_some(())?;
        let name = format!("{}@{span}", self.name());
        let row = Definition { name, heading: None, ..(*self.0).clone() };
        let row = row.called(&format!("{} {}", self.words(), span.words()));
        let row = row.with_failures_as_slowest(self.timing().is_some());
        Some(Metric::new(row.obtained(Source::Window(self.clone(), span))))
    }

    /// The same within a span, if there is one and it is recorded by second.
    pub(crate) fn limited_to(self, span: Option<Span>) -> Metric {
        span.and_then(|it| self.during(it)).unwrap_or(self)
    }

    /// The metric of which it is a part in time, or itself.
    pub fn whole(&self) -> &Metric {
        if let Source::Window(whole, _) = &self.0.source { whole } else { self }
    }

    /// The part of a trial that it is about. None: all of it.
    pub fn window(&self) -> Option<Span> {
        if let Source::Window(_, span) = self.0.source { Some(span) } else { None }
    }

    fn windows<'a>(&'a self, span: Span, trial: &'a Trial) -> Vec<Window<'a>> {
        let (kind, all) = (self.kind().unwrap_or(ALL), span.windows(trial.measured_s));
        all.into_iter().map(|seconds| Window { trial, kind, seconds }).collect()
    }

    /// The operations in its median window. None if it has no window in this trial.
    pub(crate) fn operations_per_window(&self, trial: &Trial) -> Option<f64> {
        let each = self.windows(self.window()?, trial).into_iter().filter_map(|it| it.due());
        number::median(&Vec::from_iter(each.map(|it| it.count() as f64)))
    }

    /// Its worst value in the windows of a span.
    pub(super) fn over(&self, span: Span, trial: &Trial) -> Value {
        let each = Vec::from_iter(self.windows(span, trial).iter().map(|it| self.within(it)));
        let worse = if self.higher_is_better() { f64::min } else { f64::max };
        match each.iter().filter_map(|it| it.low()).reduce(worse) {
            Some(at_least) if each.iter().any(|it| it.is_censored()) => {
                Value::Censored { at_least }
            }
            worst => worst.into(),
        }
    }

    fn within(&self, window: &Window<'_>) -> Value {
        match self.timing() {
            Some(Timing { statistic, .. }) => window.due().map_or(Value::NotMeasured, |it| {
                statistic.with_failures(&it.acknowledged, it.lost)
            }),
            None if self.is_of_failures() => {
                window.due().map(|it| it.lost as f64 / it.count() as f64).into()
            }
            None => window.rate().into(),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::record::DueRecorder;
    use crate::sample::{self, Matrix};

    /// Each of five seconds has 100 reads of 1 ms. Those of the third take 2 ms. The fifth has
    /// 50 more, which fail long after it.
    fn trial() -> Trial {
        let matrix =
            Matrix { levels: &[(2, 2)], workloads: &["a"], rates: &[9.0], repeats: 1, seconds: 5 };
        let (mut trial, mut recorder) = (sample::trials(&matrix).remove(0), DueRecorder::default());
        trial.series.retain(|it| it.kind == "read");
        trial.operations.retain(|it| it.kind == "read");
        for (second, row) in (0..).zip(&mut trial.series) {
            row.acknowledged = 100;
            let us = if second == 2 { 2_000 } else { 1_000 };
            (0..100).for_each(|_| recorder.record([second; 2], true, us));
        }
        for _ in 0..50 {
            recorder.record([4, 9], false, 5_000_000);
        }
        trial.judged.seconds = recorder.take("read");
        trial
    }

    #[test]
    fn a_window_has_only_its_own_seconds() {
        let trial = trial();
        for (name, value) in [
            ("read.p99@0-2s", Value::Number(1.0)),
            ("read.mean@1-3s", Value::Number(1.5)),
            ("read.p50@worst-1s", Value::Number(2.0)),
            ("read.p99@worst-1s", Value::Censored { at_least: 2.0 }),
            ("rate@3-5s", Value::Number(100.0)),
            ("failed@0-4s", Value::Number(0.0)),
            ("failed@worst-1s", Value::Number(1.0 / 3.0)),
            ("read.failed@worst-2s", Value::Number(1.0 / 5.0)),
            ("read.p50@4-6s", Value::NotMeasured),
            ("write.p50@0-2s", Value::NotMeasured),
        ] {
            assert_eq!(Metric::parse(name).unwrap().read(&trial), value, "{name}");
        }
    }

    #[test]
    fn other_names_are_refused() {
        for name in
            ["rate@", "rate@2-2s", "rate@1-2", "rate@worst-0s", "memory_mib@1-2s", "rate@1-2s@1-2s"]
        {
            assert!(Metric::parse(name).unwrap_err().contains(ALLOWED), "{name}");
        }
    }
}
