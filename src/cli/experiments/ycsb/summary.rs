//! A trial in the format of YCSB's text exporter: `[READ], Operations, 500`.

use quorate_checks::latencies::quantile;
use quorate_report::record::{Latencies, Outcomes, Trial};
use quorate_workloads::{Properties, WorkloadError};

pub struct Format {
    percentiles: Vec<f64>,
    /// Latencies from the send, and from the intended start.
    shows_service: bool,
    shows_response: bool,
}

impl Format {
    pub fn take(properties: &mut Properties) -> Result<Format, WorkloadError> {
        let name = "hdrhistogram.percentiles";
        let text = properties.take(name).unwrap_or("50,95,99".to_string());
        let parse = |it: &str| it.trim().parse().ok().filter(|it| (0.0..=100.0).contains(it));
        let percentiles = text.split(',').map(parse).collect::<Option<Vec<f64>>>();
        let message = format!("found `{text}`; allowed: numbers up to 100, such as 50,99.9");
        let percentiles = percentiles.ok_or_else(|| properties.error(name, message))?;
        let name = "measurement.interval";
        let interval = properties.take(name).unwrap_or_default().to_lowercase();
        let shows_response = interval == "intended" || interval == "both";
        // In go-ycsb it is the time between progress lines.
        if !shows_response && interval != "op" {
            properties.ignore(name);
        }
        Ok(Format { percentiles, shows_service: interval != "intended", shows_response })
    }

    pub fn lines(&self, trial: &Trial) -> String {
        let all = trial.operations.iter().map(|it| it.outcomes);
        let total: u64 = all.map(|it| it.acknowledged + it.failed + it.unknown).sum();
        let run_time_s = trial.run_time_s.unwrap_or(trial.measured_s);
        let mut text = format!("[OVERALL], RunTime(ms), {:.0}\n", run_time_s * 1e3);
        text += &format!("[OVERALL], Throughput(ops/sec), {:?}\n", total as f64 / run_time_s);
        for operation in &trial.operations {
            let name = operation.kind.to_uppercase().replace('_', "-");
            if self.shows_service {
                text += &self.latencies(&name, &operation.service);
            }
            if self.shows_response {
                let prefix = if self.shows_service { "Intended-" } else { "" };
                text += &self.latencies(&format!("{prefix}{name}"), &operation.response);
            }
            let Outcomes { acknowledged, failed, unknown, not_found, invalid } = operation.outcomes;
            let returns = [
                ("OK", acknowledged.saturating_sub(not_found + invalid)),
                ("NOT_FOUND", not_found),
                ("UNEXPECTED_STATE", invalid),
                ("ERROR", failed + unknown),
            ];
            for (status, count) in returns.into_iter().filter(|(_, count)| *count > 0) {
                text += &format!("[{name}], Return={status}, {count}\n");
            }
        }
        text
    }

    fn latencies(&self, name: &str, of: &Latencies) -> String {
        let mut text = format!("[{name}], Operations, {}\n", of.len());
        text += &format!("[{name}], AverageLatency(us), {:?}\n", of.mean());
        text += &format!("[{name}], MinLatency(us), {}\n", of.min());
        text += &format!("[{name}], MaxLatency(us), {}\n", of.max());
        for percentile in &self.percentiles {
            let (rank, us) = (ordinal(*percentile), quantile(of, percentile / 100.0));
            text += &format!("[{name}], {rank}PercentileLatency(us), {us}\n");
        }
        text
    }
}

/// `1st` and `99th`, but `99.9`.
fn ordinal(percentile: f64) -> String {
    let suffix = match (percentile as u32, percentile as u32 % 10) {
        _ if percentile.fract() != 0.0 => "",
        (11..=13, _) => "th",
        (_, 1) => "st",
        (_, 2) => "nd",
        (_, 3) => "rd",
        _ => "th",
    };
    format!("{percentile}{suffix}")
}
