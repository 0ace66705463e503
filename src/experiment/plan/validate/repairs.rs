//! Read repair and hinted handoff, which a result must not claim for a store that is never told.

use crate::common::error::{CASSANDRA, SpecError};
use crate::plan::Planned;
use crate::settings::axes::Matrix;
use crate::settings::parse::Source;
use crate::settings::target::{HANDOFF, READ_REPAIR};
use quorate_schema::OutOfRange;

/// The fields that are not at their defaults: each with its value, and those that Cassandra has.
fn changed(cell: &Planned) -> impl Iterator<Item = (&'static str, String, [&'static str; 2])> {
    let read_repair = cell.cluster.replication.read_repair;
    let mode = serde_json::json!(read_repair).as_str().unwrap_or_default().to_string();
    let handoff = &cell.cluster.strategies.handoff;
    let all = [
        (!read_repair.blocks()).then_some((READ_REPAIR, mode, ["blocking", "none"])),
        (*handoff != Default::default())
            .then(|| (HANDOFF, handoff.name().to_string(), ["coordinator", "none"])),
    ];
    all.into_iter().flatten()
}

/// Some store of the experiment must follow each. Beside it, one that lacks the mechanism may
/// ignore the setting. Cassandra has both, so a comparison with it would be skewed.
pub fn repairs(source: &Source, cells: &[Planned], axes: &Matrix) -> Result<(), SpecError> {
    for cell in cells {
        for (field, found, [one, other]) in changed(cell) {
            let (name, target) = (cell.target.name(), cell.target.build());
            let allowed = if target.follows(field) {
                if name != CASSANDRA || found == one || found == other {
                    continue;
                }
                format!("`{one}` or `{other}` with `target: {name}`")
            } else if name != CASSANDRA && cells.iter().any(|it| it.target.build().follows(field)) {
                continue;
            } else {
                let which = if target.running().is_empty() { "" } else { " on existing servers" };
                format!("the default, because `{name}`{which} does not follow it")
            };
            let refused = OutOfRange::new(field, format!("`{found}`"), allowed);
            return Err(super::refuse(source, axes, refused));
        }
    }
    Ok(())
}
