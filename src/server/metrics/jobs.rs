//! The costs and the progress of background jobs.

use super::{ConstCounter, ConstGauge, Family, Registry, Report, by, gauges};
use quorate_api::jobs::{Amount, Job};

pub(super) fn register(registry: &mut Registry, report: &Report) {
    let counters = |unit: fn(Amount) -> u64| {
        let rows = report.job_costs.iter().flat_map(|(job, cost)| {
            [("read", cost.read), ("sent", cost.sent), ("written", cost.written)].map(
                |(what, it)| {
                    let labels = vec![("task", job.name().to_string()), ("what", what.to_string())];
                    (labels, ConstCounter::new(unit(it)))
                },
            )
        });
        Family(rows.collect())
    };
    let about = "Records that background jobs have scanned, sent, and stored or removed";
    registry.register("background_records", about, counters(|it| it.records));
    let about = "Bytes that background jobs have scanned, sent, and stored or removed";
    registry.register("background_bytes", about, counters(|it| it.bytes));
    let done = Job::ALL.iter().map(|job| {
        let running = report.jobs.iter().find(|it| it.job == job.name());
        (job.name(), running.map_or(1.0, |it| it.done))
    });
    let about = "How far a background job is, from 0 to 1; 1 while it does not run";
    registry.register("background_progress", about, by("task", ConstGauge::new, done));
    let about = "Estimated size of the tombstones and expired values that wait for the next pass";
    gauges(registry, [("tombstones_due_bytes", about, report.due_bytes as f64)]);
    let about = "Records that this replica has read for the scans of clients";
    super::counters(registry, [("scan_records", about, report.scanned_records)]);
}
