//! `metrics.json` in a trial's folder: the row and the value of each metric that was registered at
//! run time. With it, a build that lacks such a metric makes the same report.

use super::files;
use super::reader::read_json;
use crate::error::ReportError;
use crate::metric::{self, Definition, Direction, LeastSample, Scale, Unit};
use crate::record::{Trial, Value};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;

#[derive(Serialize, Deserialize)]
struct Entry {
    name: String,
    words: String,
    title: String,
    unit: Unit,
    direction: Direction,
    scale: Scale,
    least_sample: LeastSample,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    failures_are_slowest: bool,
    value: Value,
}

/// Writes nothing if the trial has no such metric.
pub(crate) fn write(folder: &Path, trial: &Trial) -> Result<(), ReportError> {
    let entries = metric::added().into_iter().map(|it| Entry {
        name: it.name().to_string(),
        words: it.words(),
        title: it.title(),
        unit: it.unit().clone(),
        direction: it.direction(),
        scale: it.scale(),
        least_sample: it.least_sample(),
        failures_are_slowest: it.has_failures_as_slowest(),
        value: it.read(trial),
    });
    let entries = Vec::from_iter(entries.filter(|it| it.value != Value::NotMeasured));
    if entries.is_empty() {
        Ok(())
    } else {
        files::write_json(&folder.join(files::METRICS), &entries)
    }
}

/// The values. Registers the rows that this process lacks.
pub(super) fn read(folder: &Path) -> Result<BTreeMap<String, Value>, ReportError> {
    let path = folder.join(files::METRICS);
    if !path.exists() {
        return Ok(BTreeMap::new());
    }
    let entries: Vec<Entry> = read_json(&path, "a list of metrics with their values")?;
    let adopt = |it: Entry| {
        let row = Definition::new(&it.name, it.unit, it.direction, it.scale);
        let row = row.needs(it.least_sample).called(&it.words).titled(&it.title);
        let row = row.with_failures_as_slowest(it.failures_are_slowest);
        metric::adopt(row).map_err(|error| ReportError::Damaged {
            path: path.clone(),
            line: None,
            found: error.to_string(),
            expected: "one unit, direction and scale for each name".into(),
        })?;
        Ok((it.name, it.value))
    };
    entries.into_iter().map(adopt).collect()
}
