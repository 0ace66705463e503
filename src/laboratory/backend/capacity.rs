//! Refuses a data set that cannot fit this machine's memory or disk.
//!
//! The sizes are lower bounds. Logs and compactions need more.

use quorate_config::EngineConfig;
use quorate_experiment::common::error::SpecError;
use quorate_experiment::plan::{Plan, Planned};
use quorate_experiment::settings::spec::Backend;
use quorate_experiment::stores::cassandra::NAME;
use quorate_report::record::Mode;
use std::path::Path;

/// Values are random text over 64 characters, so compression leaves about this much.
const COMPRESSED: f64 = 0.7;
/// The least that a store keeps in memory beside a key.
const ENTRY_BYTES: f64 = 40.0;
/// What measuring the skew takes for each record.
const SKEW_BYTES: f64 = 13.0;
/// A low rate for a closed loop, to tell how many inserts of an operation count will happen.
const CLOSED_PER_S: f64 = 1_000.0;

/// `folder` is where the nodes keep their data. It need not exist yet. Other hosts are not checked.
pub fn check(plan: &Plan, folder: &Path) -> Result<(), SpecError> {
    if plan.spec.uses_hosts() {
        return Ok(());
    }
    let folder = std::path::absolute(folder).unwrap_or_default();
    let disk = folder.ancestors().find_map(|it| rustix::fs::statvfs(it).ok());
    // Some network file systems report no size.
    let free = disk.filter(|it| it.f_blocks > 0).map(|it| it.f_bavail.saturating_mul(it.f_frsize));
    let limits = [
        (quorate_platform::memory_bytes(), "memory, but this machine".to_string()),
        (free, format!("free disk space, but {}", folder.display())),
    ];
    for planned in plan.trials.iter().filter(|it| it.cell.repeat == 1 && it.cell.mode != Mode::Idle)
    {
        let measure_s = planned.limited(plan.spec.phases).measure_s;
        let sendable = planned.load.rate.unwrap_or(CLOSED_PER_S) * measure_s;
        let operations = sendable.min(planned.workload_operations().unwrap_or(0) as f64);
        let records = planned.records + (operations * planned.workload.proportions.insert) as u64;
        for (needed, (limit, what)) in needs(planned, records as f64).into_iter().zip(&limits) {
            let Some(limit) = limit.map(|it| it as f64).filter(|it| needed > *it) else { continue };
            let [needed, limit] = [needed, limit].map(|bytes| bytes / f64::from(1 << 30));
            let (name, n) = (&planned.workload.name, planned.cell.n);
            let message = format!(
                "{records} records of {name} with N={n} need at least {needed:.1} GiB of {what} \
                 has {limit:.1} GiB; allowed: fewer or smaller records"
            );
            let (file, field) = (plan.spec.name.clone(), "records".to_string());
            return Err(SpecError { file, line: None, field, message });
        }
    }
    Ok(())
}

/// Bytes of memory, and of disk.
fn needs(planned: &Planned, records: f64) -> [f64; 2] {
    let (target, [key, value]) = (planned.target.build(), planned.workload.mean_sizes());
    let value = if planned.counts() { 0.0 } else { value };
    let (in_memory, on_disk) = (ENTRY_BYTES + key + value, COMPRESSED * value);
    let [memory, disk] = match (&planned.cluster.engine, target.program()) {
        _ if target.is_external() => [0.0, 0.0],
        (_, Some(NAME)) => [0.0, on_disk],
        (_, Some(_)) if planned.target.name() == "etcd" => [ENTRY_BYTES + key, on_disk],
        (_, Some(_)) | (EngineConfig::Memory, _) => [in_memory, 0.0],
        // Simulated replicas may share one buffer.
        _ if planned.backend == Backend::Simulation => {
            [ENTRY_BYTES + (key + value) / f64::from(planned.cell.n), 0.0]
        }
        (EngineConfig::Hash(_), _) => [key, on_disk],
        _ => [0.0, on_disk],
    };
    let n = f64::from(planned.cell.n);
    let skew = if planned.workload.inserts() { 0.0 } else { SKEW_BYTES };
    [records * (n * memory + skew), records * n * disk]
}
