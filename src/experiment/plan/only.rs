//! `--only`, and the `only` of a file or a backend: a part of the trials, chosen by their
//! coordinates.

use super::Planned;
use crate::common::error::SpecError;
use crate::settings::backends::{FIELD, Settings};
use crate::settings::parse::{Source, unknown};
use crate::settings::spec::{Backend, Experiment};
use quorate_report::record::{BACKEND_LABEL, Mode};
use std::collections::{BTreeMap, BTreeSet};

/// A trial's coordinates by name.
pub fn labels(planned: &Planned) -> BTreeMap<String, String> {
    let cell = &planned.cell;
    let mut all = cell.labels.clone();
    all.insert("workload".to_string(), cell.workload.clone());
    all.insert("quorum".to_string(), format!("{},{}", cell.r, cell.w));
    all.insert("n".to_string(), cell.n.to_string());
    all.insert("r".to_string(), cell.r.to_string());
    all.insert("w".to_string(), cell.w.to_string());
    all.insert("records".to_string(), planned.records.to_string());
    match cell.mode {
        Mode::Closed { outstanding } => {
            all.insert("mode".to_string(), "closed".to_string());
            all.insert("outstanding".to_string(), outstanding.to_string());
        }
        Mode::Open { .. } => {
            all.insert("mode".to_string(), "open".to_string());
            all.insert("rate".to_string(), planned.load.rate.unwrap_or_default().to_string());
        }
        Mode::Idle => {
            all.insert("mode".to_string(), "none".to_string());
        }
    }
    all.insert(BACKEND_LABEL.to_string(), planned.backend.name().to_string());
    all
}

/// The name and the value of a filter.
pub(crate) fn parts(filter: &str) -> Option<(String, &str)> {
    let (name, value) = filter.split_once('=')?;
    // The tables show R, W and N in capitals.
    let is_capital = matches!(name, "R" | "W" | "N");
    Some((if is_capital { name.to_ascii_lowercase() } else { name.to_string() }, value))
}

/// The coordinates that a name may mean: itself, or else those whose path ends with it.
fn meanings<'a>(known: &'a [BTreeMap<String, String>], name: &str) -> BTreeSet<&'a str> {
    let all = known.iter().flat_map(BTreeMap::keys).map(String::as_str);
    let name = name.strip_prefix("cluster.").unwrap_or(name);
    let end = format!(".{name}");
    let exact = all.clone().find(|it| *it == name);
    exact.map_or_else(|| all.filter(|it| it.ends_with(&end)).collect(), |it| [it].into())
}

/// The filters with the whole name of each coordinate, where its end tells which one is meant.
pub fn spelled_out(cells: &[Planned], only: &[String]) -> Vec<String> {
    let known = Vec::from_iter(cells.iter().filter(|_| !only.is_empty()).map(labels));
    let whole = |filter: &String| {
        let (name, value) = parts(filter)?;
        let [only] = Vec::from_iter(meanings(&known, &name))[..] else { return None };
        (only != name).then(|| format!("{only}={value}"))
    };
    only.iter().map(|it| whole(it).unwrap_or_else(|| it.clone())).collect()
}

fn matches(labels: &BTreeMap<String, String>, name: &str, value: &str) -> bool {
    let found = labels.get(name).map_or("", String::as_str);
    found == value || name == "workload" && found.strip_prefix("ycsb_") == Some(value)
}

/// The trials that have, for every name of a `name=value`, one of its values. `origin` is where the
/// filters come from.
pub(crate) fn keep(
    source: &Source,
    mut cells: Vec<Planned>,
    only: &[String],
    origin: &str,
) -> Result<Vec<Planned>, SpecError> {
    let known: Vec<BTreeMap<String, String>> = cells.iter().map(labels).collect();
    for filter in only {
        let refused = |message: String| SpecError {
            file: format!("{origin} {filter}"),
            line: None,
            field: source.file.clone(),
            message,
        };
        let Some((name, value)) = parts(filter) else {
            return Err(refused("a filter is name=value, such as workload=ycsb_a".to_string()));
        };
        if let several @ [_, _, ..] = &Vec::from_iter(meanings(&known, &name))[..] {
            return Err(refused(format!("`{name}` is ambiguous; allowed: {}", several.join(", "))));
        }
        if !known.iter().any(|map| map.contains_key(&name)) {
            let names = known.first().into_iter().flat_map(|map| map.keys().map(String::as_str));
            return Err(refused(unknown("name", &name, &names.collect::<Vec<_>>())));
        }
        if !known.iter().any(|map| matches(map, &name, value)) {
            let mut values: Vec<&str> = Vec::new();
            for value in known.iter().filter_map(|map| map.get(&name)) {
                values.extend((!values.contains(&value.as_str())).then_some(value.as_str()));
            }
            return Err(refused(format!("no trial has it; there are: {}", values.join(", "))));
        }
        let wanted = only.iter().filter_map(|it| parts(it)).filter(|it| it.0 == name);
        cells.retain(|cell| wanted.clone().any(|it| matches(&labels(cell), &name, it.1)));
        if cells.is_empty() {
            return Err(refused("no trial has it together with the filters before it".into()));
        }
    }
    Ok(cells)
}

/// Drops the cells that their backend's `only` excludes.
pub fn of_backends(
    source: &Source,
    spec: &Experiment,
    mut cells: Vec<Planned>,
) -> Result<Vec<Planned>, SpecError> {
    for backend in [Backend::Processes, Backend::Simulation] {
        let only = spelled_out(&cells, &Settings::of(spec, backend).only);
        if !only.is_empty() {
            let own = cells.iter().filter(|it| it.backend == backend).cloned().collect();
            let kept = keep(source, own, &only, "only:")
                .map_err(|it| source.error(FIELD, format!("{}: {}", it.file, it.message)))?;
            cells.retain(|it| it.backend != backend || kept.iter().any(|of| of.cell == it.cell));
        }
    }
    Ok(cells)
}
