//! `quorate engine salvage`.

use super::escape::shown;
use super::maintenance::{NoCompaction, close_as_incomplete, refuse};
use super::{Place, above, engine_folder, open};
use crate::cli::print_result;
use bytes::Bytes;
use quorate_config::LsmConfig;
use quorate_engine::inspect::SalvagedTable;
use quorate_engine::wal::Replayed;
use quorate_engine::{Engine, EngineError, Lsm, Write};
use quorate_server::{
    CHECKPOINT, ENGINE, PURGED, checkpoint_of, is_first_format, latest_purge, mark_incomplete,
    mark_restored,
};
use serde_json::{Value, json};
use std::ops::{Bound, RangeBounds};
use std::path::Path;
use std::process::ExitCode;

/// So many lost ranges of a table are printed as text. JSON has all.
const PRINTED_RANGES: usize = 20;

/// Drop what is corrupt in the tables and the log, so that the rest can be used again
///
/// A key in a corrupt block is lost; no older value takes its place. A corrupt log is cut at its
/// first gap. The corrupt files are kept as *.damaged and *.salvaged. In a cluster, the node then
/// fetches what it has lost from the other replicas, which must be running.
#[derive(Debug, clap::Args)]
pub(super) struct Args {
    #[command(flatten)]
    place: Place,
}

pub(super) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let dir = engine_folder(&args.place.dir);
    let inspection = open(&dir)?;
    let survey = inspection.stats();
    if survey.log.is_none() && !survey.damage.is_empty() {
        let what = "nothing was salvaged: it needs a sound manifest, and a log of this engine";
        return Ok(refuse(&survey, what));
    }
    let has_hole = survey.log.as_ref().is_some_and(|log| log.has_hole);
    let prepared = match inspection.salvage_tables() {
        Err(why @ EngineError::Refused { .. }) => {
            return Ok(refuse(&survey, &format!("nothing was salvaged: {why}")));
        }
        prepared => prepared?,
    };
    if !has_hole && prepared.tables().is_empty() {
        let text = || "the log has no hole, and no table is damaged: nothing was changed\n".into();
        print_result(args.place.json, || json!({"salvaged": false}), text)?;
        return Ok(ExitCode::SUCCESS);
    }
    let loses = has_hole || prepared.tables().iter().any(|it| !it.lost_keys.is_empty());
    let is_old = dir.ends_with(ENGINE) && is_first_format(above(&dir))?;
    // Once the damage is gone, nothing else would show the loss if this is interrupted.
    if loses && is_old {
        mark_restored(above(&dir))?;
    } else if loses && dir.ends_with(ENGINE) {
        mark_incomplete(above(&dir))?;
    }
    let tables = prepared.commit()?;
    drop(inspection);
    let replayed = if loses { Some(reopen(&dir, is_old, &tables)?) } else { None };
    report(args.place.json, &tables, replayed.as_ref().filter(|_| has_hole), loses)?;
    Ok(ExitCode::SUCCESS)
}

/// Cuts the log if it has a hole, and notes in the engine that writes are missing.
fn reopen(dir: &Path, is_old: bool, tables: &[SalvagedTable]) -> anyhow::Result<Replayed> {
    let (engine, replayed) = Lsm::salvage(&LsmConfig::default(), dir, Box::new(NoCompaction))?;
    if is_old {
        engine.close()?;
        return Ok(replayed);
    }
    // `verify` takes a missing checkpoint for damage. The identity's is now 2 or more.
    let is_node = dir.ends_with(ENGINE) && checkpoint_of(above(dir))? > 1;
    if is_node && engine.get(&CHECKPOINT)?.is_none() {
        let value = Bytes::copy_from_slice(&1_u64.to_be_bytes());
        engine.commit(vec![Write::Put { key: CHECKPOINT, value }])?;
    }
    // Without this mark, the node would also remove the keys that were written after a drop.
    let may_be_lost = tables.iter().flat_map(|it| &it.lost_keys).any(|it| it.contains(&PURGED));
    if is_node
        && may_be_lost
        && engine.get(&PURGED)?.is_none()
        && let Some(revision) = latest_purge(above(dir))?
    {
        let value = Bytes::copy_from_slice(&revision.to_be_bytes());
        engine.commit(vec![Write::Put { key: PURGED, value }])?;
    }
    close_as_incomplete(engine)?;
    Ok(replayed)
}

fn report(
    json: bool,
    tables: &[SalvagedTable],
    log: Option<&Replayed>,
    loses: bool,
) -> anyhow::Result<()> {
    let salvaged = log.and_then(|it| it.salvaged.as_ref());
    let mut segments = salvaged.map(|it| it.segments.clone()).unwrap_or_default();
    segments.extend(salvaged.and_then(|it| it.cut).map(|(number, _)| number));
    segments.sort_unstable();
    let mut aside = Vec::from_iter(segments.iter().map(|number| format!("{number:012}.salvaged")));
    aside.extend(tables.iter().filter_map(|it| it.set_aside.clone()));
    let text = || {
        let log = log.map(|Replayed { records, last_sequence, .. }| {
            format!("kept {records} records of the log, up to change {last_sequence}\n")
        });
        let aside = if aside.is_empty() { "nothing".to_string() } else { aside.join(", ") };
        let next = match loses {
            true => "at its next start, the node reads what it has lost from any other replicas",
            false => "nothing was lost",
        };
        let lines = String::from_iter(log.into_iter().chain(tables.iter().map(table_text)));
        format!("{lines}set aside: {aside}\n{next}\n")
    };
    let document = || {
        json!({
            "salvaged": true,
            "is_lossless": !loses,
            "hole": salvaged.map(|it| it.hole.to_string()),
            "kept_records": log.map(|it| it.records),
            "last_sequence": log.map(|it| it.last_sequence),
            "tables": Vec::from_iter(tables.iter().map(table_json)),
            "set_aside": aside,
        })
    };
    print_result(json, document, text)
}

fn table_text(table: &SalvagedTable) -> String {
    let SalvagedTable { name, kept_entries, hidden_entries, lost_keys, .. } = table;
    let lost = table.lost_entries.map_or("an unknown number".to_string(), |it| it.to_string());
    let mut text = format!(
        "{name}: kept {kept_entries} entries, lost {lost}, removed {hidden_entries} older values\n"
    );
    for range in lost_keys.iter().take(PRINTED_RANGES) {
        text += &format!("  lost: {}\n", range_text(range));
    }
    if lost_keys.len() > PRINTED_RANGES {
        text += &format!("  and {} more ranges\n", lost_keys.len() - PRINTED_RANGES);
    }
    text
}

fn range_text(range: &(Bound<Bytes>, Bound<Bytes>)) -> String {
    let end = |bound: &Bound<Bytes>, included: &str, excluded: &str| match bound {
        Bound::Included(key) => format!(" {included} \"{}\"", shown(key)),
        Bound::Excluded(key) => format!(" {excluded} \"{}\"", shown(key)),
        Bound::Unbounded => String::new(),
    };
    match range {
        (Bound::Unbounded, Bound::Unbounded) => "keys anywhere".to_string(),
        (Bound::Included(key), to) if range.0 == *to => format!("the key \"{}\"", shown(key)),
        (from, to) => format!("keys{}{}", end(from, "from", "after"), end(to, "up to", "before")),
    }
}

fn table_json(table: &SalvagedTable) -> Value {
    let end = |bound: &Bound<Bytes>| match bound {
        Bound::Included(key) => json!({"key": shown(key), "is_included": true}),
        Bound::Excluded(key) => json!({"key": shown(key), "is_included": false}),
        Bound::Unbounded => Value::Null,
    };
    let ranges = table.lost_keys.iter().map(|(from, to)| json!({"from": end(from), "to": end(to)}));
    json!({
        "file": table.name,
        "kept_entries": table.kept_entries,
        "lost_entries": table.lost_entries,
        "removed_older_values": table.hidden_entries,
        "lost_keys": Vec::from_iter(ranges),
    })
}
