//! How the experiment files of two runs differ, and which differences let no guard pass.

use super::Difference;
use crate::error::ReportError;
use crate::record::SIMULATION;
use crate::store::files;
use crate::verdict::simulates;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// A difference between two experiments that the intervals do not cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    NotSimulated,
    OneRing,
    /// It concerns only numbers of gossip rounds.
    OtherRounds,
}

impl Obstacle {
    pub fn note(self) -> &'static str {
        match self {
            Self::NotSimulated => {
                "settings of engines, threads or connections differ, which are not simulated: \
                 compare them with `backend: processes`"
            }
            Self::OneRing => {
                "who owns which key differs, and each run has one ring, whose luck no interval \
                 covers: give both `draw_rings: true`"
            }
            Self::OtherRounds => "gossip rounds have different lengths in the two runs",
        }
    }
}

/// How the settings begin that change who owns the popular keys.
const PLACING: [&str; 9] = [
    "cluster.nodes",
    "cluster.data_centers",
    "cluster.replication.n",
    "records",
    "workload.key_prefix",
    "workload.insert_order",
    "workload.key_size",
    "workload.zero_padding",
    "workload.first_record",
];

const THIS_RING: &str = "a run has only one ring, and another may give another difference: \
                         `draw_rings: true` in both tells";

/// Says before the notes of a comparison which settings of the two experiments differ, and lets its
/// guards respect that.
///
/// # Errors
/// If one of the files cannot be read.
pub fn note_settings(
    found: &mut Difference,
    [before, after]: [&Path; 2],
) -> Result<(), ReportError> {
    let (obstacles, notes) = differences(before, after)?;
    found.trust.obstacles = obstacles;
    found.notes.splice(0..0, notes);
    Ok(())
}

fn differences(before: &Path, after: &Path) -> Result<(Vec<Obstacle>, Vec<String>), ReportError> {
    let read = |folder: &Path| {
        let path = folder.join(files::SPEC);
        let text =
            quorate_schema::text::read_file(&path).map_err(ReportError::io("read", &path))?;
        let mut settings = BTreeMap::new();
        flatten(&quorate_schema::yaml::read_loosely(&text).unwrap_or_default(), "", &mut settings);
        Ok::<_, ReportError>(settings)
    };
    let draw_rings = [before, after].map(|folder| {
        let info = files::read(&folder.join(files::RUN)).ok()?;
        quorate_schema::json::read::<Value>(&info).ok()?["draws_rings"].as_bool()
    });
    let (before, after) = (read(before)?, read(after)?);
    let names: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
    let line = |name: &&String| {
        let value =
            |of: &BTreeMap<String, String>| of.get(*name).map_or("not set", |it| it).to_string();
        let (old, new) = (value(&before), value(&after));
        (old != new).then(|| format!("{name}: {old} before, {new} after"))
    };
    let are_simulated = [&before, &after]
        .iter()
        .all(|it| it.get("backend").is_some_and(|it| it.contains(SIMULATION)));
    let is_ignored =
        |name: &&String| are_simulated && !simulates(name.trim_start_matches("cluster."));
    let (ignored, names): (Vec<_>, Vec<_>) = names.into_iter().partition(is_ignored);
    let warning = ignored.iter().find_map(line).map(|_| Obstacle::NotSimulated);
    let has_one_ring = draw_rings.contains(&Some(false));
    let may_decide = |name: &&&String| {
        name.contains("partitioning")
            || has_one_ring && PLACING.iter().any(|it| name.starts_with(it))
    };
    let rings = names.iter().filter(may_decide).find_map(line);
    let rings = rings.filter(|_| draw_rings != [Some(true); 2]).map(|_| Obstacle::OneRing);
    let rounds = names.iter().filter(|it| it.ends_with("gossip_interval_ms")).find_map(line);
    let rounds = rounds.map(|_| Obstacle::OtherRounds);
    let of_rings = rings.map(Obstacle::note).or(has_one_ring.then_some(THIS_RING));
    let notes = [warning.map(Obstacle::note), of_rings, rounds.map(Obstacle::note)];
    let notes = notes.into_iter().flatten().map(String::from).chain(names.iter().filter_map(line));
    Ok(([warning, rings, rounds].into_iter().flatten().collect(), notes.collect()))
}

/// Every field by its whole path. Names and texts for people are left out.
fn flatten(value: &Value, path: &str, into: &mut BTreeMap<String, String>) {
    match value {
        Value::Object(fields) => fields.iter().for_each(|(name, value)| match path {
            "" if ["name", "question"].contains(&name.as_str()) => {}
            "" => flatten(value, name, into),
            _ => flatten(value, &format!("{path}.{name}"), into),
        }),
        Value::Array(all) if path == "faults" => {
            (0..).zip(all).for_each(|(at, it)| flatten(it, &format!("{path}[{at}]"), into));
        }
        value => drop(into.insert(path.to_string(), value.to_string())),
    }
}
