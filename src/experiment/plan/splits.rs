//! Under `partitioning: ranges`, the keys of the workload decide the splits and the balance.

use super::Planned;
use quorate_strategies::Choice;
use quorate_strategies::partitioning::splits_of;
use quorate_workloads::Workload;

/// A range is then within about a tenth of its share.
const KEYS_PER_RANGE: u64 = 256;

/// At most so many of the records that are loaded, at even steps.
pub fn sample(workload: &Workload, most: u64) -> Vec<Vec<u8>> {
    let (records, mut names) = (workload.record_count, workload.key_names());
    let count = records.min(most);
    (0..count).map(|at| names.name(at * records / count).to_vec()).collect()
}

/// Gives ranges without splits those that divide the loaded records evenly.
pub fn derive(planned: &mut Planned) {
    let is_started = planned.is_started();
    let choice = &mut planned.cluster.strategies.partitioning;
    let mut settings = choice.entry().defaults();
    settings.extend(choice.settings().clone());
    if choice.name() != "ranges" || settings["splits"] != serde_json::json!([]) || !is_started {
        return;
    }
    let count = settings.shift_remove("count").and_then(|it| it.as_u64()).unwrap_or(1);
    let splits = splits_of(sample(&planned.workload, count * KEYS_PER_RANGE), count as u32);
    if !splits.is_empty() {
        settings["splits"] = splits.into();
        *choice = Choice::new(choice.name(), settings).expect("derived splits are valid");
    }
}
