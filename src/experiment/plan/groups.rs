//! Named groups of clients. To the rest of the plan they are one load, with the sum of their rates
//! and the mean of their mixes. A generator takes them apart again with [`Planned::groups`].

use super::{Planned, workload};
use crate::settings::clients::ClientGroup;
use crate::settings::parse::unknown;
use crate::settings::spec::{Load, LoadMode, WorkloadRef};
use quorate_report::record::Mode;
use quorate_workloads::{Proportions, Workload};

/// The fields of a workload that say which operations are sent, and nothing about the records.
const OF_OPERATIONS: [&str; 7] = [
    "base",
    "proportions",
    "request_distribution",
    "hot_ranges",
    "popular_for_s",
    "scan_length",
    "scan_size",
];

/// Its rate or its number of clients.
fn size(group: &ClientGroup, mode: LoadMode) -> Option<f64> {
    if mode == LoadMode::Closed { group.outstanding.map(f64::from) } else { group.rate }
}

/// The operations of a group on the records of `all`.
///
/// # Errors
/// If its `workload` is invalid, or is about records.
pub(super) fn workload_on(group: &ClientGroup, all: &Workload) -> Result<Workload, String> {
    let own = match &group.workload {
        None => return Ok(all.clone()),
        Some(WorkloadRef::Named(name)) => Workload::named(name).map_err(|it| it.to_string())?,
        Some(WorkloadRef::Inline(map)) => {
            if let Some(field) = map.keys().find(|it| !OF_OPERATIONS.contains(&it.as_str())) {
                return Err(unknown("field of a group's workload", field, &OF_OPERATIONS));
            }
            // A file could be missing on the host of a generator.
            if let Some(base) = map.get("base").and_then(|it| it.as_str()) {
                Workload::named(base).map_err(|it| it.to_string())?;
            }
            workload::inline(map)?
        }
    };
    if ![&all.key_prefix, &Workload::default().key_prefix].contains(&&own.key_prefix) {
        let name = own.name;
        return Err(format!("`{name}` needs its own records; allowed: with `workload: {name}`"));
    }
    let Workload { proportions, request_distribution, hot_ranges, popular_for_s, .. } = own;
    let both = Workload {
        proportions,
        request_distribution,
        hot_ranges,
        popular_for_s,
        scan_length: own.scan_length,
        scan_size: own.scan_size,
        ..all.clone()
    };
    both.validate().map(|()| both).map_err(|it| it.to_string())
}

fn total(load: &Load) -> f64 {
    load.groups.values().filter_map(|it| size(it, load.mode)).sum()
}

/// Gives a load without a rate, or without a number of clients, the sum of its groups.
pub(super) fn add_up(load: &mut Load) {
    match (load.mode, total(load)) {
        (_, 0.0) | (LoadMode::Idle, _) => {}
        (LoadMode::Open, sum) => load.rate = load.rate.or(Some(sum)),
        (LoadMode::Closed, sum) => load.outstanding = load.outstanding.or(Some(sum as u32)),
    }
}

/// Gives the workload the mix of all groups together. `own` has the workload of each.
pub(super) fn blend(all: &mut Workload, own: &[Workload], load: &Load) {
    let mean = |part: fn(&Proportions) -> f64| {
        let sizes = load.groups.values().filter_map(|it| size(it, load.mode));
        let weighted = sizes.zip(own).map(|(size, it)| size * part(&it.proportions));
        (weighted.sum::<f64>() / total(load)).min(1.0)
    };
    all.proportions = Proportions {
        read: mean(|it| it.read),
        update: mean(|it| it.update),
        insert: mean(|it| it.insert),
        scan: mean(|it| it.scan),
        read_modify_write: mean(|it| it.read_modify_write),
        delete: mean(|it| it.delete),
    };
}

impl Planned {
    /// The trial as each group of its clients sees it. Without groups there is one, with no name.
    pub fn groups(&self) -> Vec<(Option<String>, Planned)> {
        let load = &self.load;
        if load.groups.is_empty() {
            return vec![(None, self.clone())];
        }
        let of_group = |(name, group): (&String, &ClientGroup)| {
            let mut it = Planned { load: load.of_group(group), ..self.clone() };
            let share = size(group, load.mode).unwrap_or_default() / total(load);
            it.workload = workload_on(group, &self.workload).expect("the plan has checked it");
            let operations = self.workload.operation_count as f64 * share;
            it.workload.operation_count = (operations as u64).max(1);
            it.load.rate = self.load.rate.map(|rate| rate * share);
            it.load.outstanding = group.outstanding;
            it.load.data_center = group.data_center.clone().or(it.load.data_center);
            it.cell.mode = match self.cell.mode {
                Mode::Open { rate } => Mode::Open { rate: rate * share },
                _ => it.load.offered(0.0),
            };
            (Some(name.clone()), it)
        };
        load.groups.iter().map(of_group).collect()
    }

    /// Whether the groups have workloads of their own, so that no one distribution picks the keys.
    pub fn has_group_workloads(&self) -> bool {
        self.load.groups.values().any(|it| it.workload.is_some())
    }
}
