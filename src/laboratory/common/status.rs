//! Status lines: the rate, the p99 and the errors since the previous line.

use quorate_report::record::Interval;

/// Unless the experiment sets an interval. Short trials then print no line.
const EVERY_S: f64 = 30.0;

/// When the next line of a trial, or of a step before it, is due.
#[derive(Clone, Copy, Debug)]
pub struct Status {
    every_s: f64,
    last_s: f64,
    operations: u64,
}

impl Status {
    /// 0 means never.
    pub fn new(every_s: Option<f64>) -> Status {
        let every_s = Some(every_s.unwrap_or(EVERY_S)).filter(|it| *it > 0.0);
        Status { every_s: every_s.unwrap_or(f64::INFINITY), last_s: 0.0, operations: 0 }
    }

    pub fn is_due(&self, now_s: f64) -> bool {
        (now_s / self.every_s).floor() > (self.last_s / self.every_s).floor()
    }

    pub fn of(&mut self, now_s: f64, text: &str) -> String {
        self.last_s = now_s;
        let digits = usize::from(self.every_s.fract() > 0.0);
        format!("{now_s:>5.digits$} s: {text}")
    }

    /// `operations` have been acknowledged since the start.
    pub fn of_count(&mut self, now_s: f64, operations: u64) -> String {
        let rate = operations.saturating_sub(self.operations) as f64 / (now_s - self.last_s);
        self.operations = operations;
        self.of(now_s, &format!("{operations} operations, {rate:.0} op/s"))
    }

    /// `windows`: what each generator has seen since the previous line.
    pub fn of_load(&mut self, now_s: f64, windows: &[Interval]) -> String {
        let sum = |of: fn(&Interval) -> u64| windows.iter().map(of).sum::<u64>();
        let mut line = self.of_count(now_s, self.operations + sum(|it| it.acknowledged));
        let served = windows.iter().filter(|it| it.acknowledged > 0);
        if let Some(us) = served.map(|it| it.response_p99_us).max() {
            let whose = if windows.len() > 1 { " on the slowest host" } else { "" };
            line += &format!(", p99 {:.2} ms{whose}", us as f64 / 1e3);
        }
        format!("{line}, {} failed, {} unknown", sum(|it| it.failed), sum(|it| it.unknown))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_covers_the_time_since_the_previous_one() {
        let mut status = Status::new(Some(10.0));
        assert_eq!([9.9, 10.0].map(|it| status.is_due(it)), [false, true]);
        assert_eq!(status.of_count(12.0, 600), "   12 s: 600 operations, 50 op/s");
        assert_eq!([19.9, 20.0].map(|it| status.is_due(it)), [false, true]);
        assert_eq!(
            status.of_load(20.0, &[]),
            "   20 s: 600 operations, 0 op/s, 0 failed, 0 unknown"
        );
        assert!(!Status::new(Some(0.0)).is_due(1e9));
    }
}
