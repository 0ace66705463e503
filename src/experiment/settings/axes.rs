//! The `matrix` of an experiment: a list of values for each axis, and the field that an axis sets.

use super::parse::{Source, path_of, set, unknown};
use super::spec::Experiment;
use crate::common::error::SpecError;
use quorate_report::record::{BACKEND_LABEL, TARGET_LABEL};
use quorate_schema::yaml;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Axes with a word of their own; every other axis is a path inside `cluster`, `network` or `disk`.
const AXES: [&str; 31] = [
    BACKEND_LABEL,
    "binary",
    TARGET_LABEL,
    "quorum",
    "workload",
    "rate",
    "outstanding",
    "load",
    "records",
    "operations",
    "nodes",
    "data_centers",
    "locations",
    "links",
    "threads",
    "huge_pages",
    "tls",
    "replication",
    "strategies",
    "keyspaces",
    "engine",
    "timing",
    "limits",
    "network",
    "disk",
    "faults",
    "cluster",
    "profile",
    "redis_multi",
    "redis_counts",
    "io_threads",
];

const NAMED_FAULTS: &str =
    "lists of faults that have a name, such as `[none: [], dead: [kill: {node: 1, at_s: 2}]]`";

/// The axes of the matrix, in the order of the file. The last one varies fastest.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Matrix(pub Vec<(String, Vec<Value>)>);

impl Matrix {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Each field by which an axis names trials, behind that axis. Copies and quorums are not among
    /// them where the trial itself tells those.
    pub fn named_fields(&self) -> Vec<(&str, String)> {
        let mut all = Vec::new();
        for (axis, values) in &self.0 {
            let (axis, path) = (axis.as_str(), path(axis));
            let names = values.iter().filter_map(Value::as_object).flat_map(|map| map.keys());
            let names = names.filter(|name| !["n", "r", "w"].contains(&name.as_str()));
            match axis {
                "quorum" | "operations" => {}
                "load" | "replication" | "timing" => {
                    all.extend(names.map(|name| (axis, format!("{path}.{name}"))));
                }
                _ => all.push((axis, path)),
            }
        }
        all
    }

    /// Each axis with the field that it replaces, and its values. `load` and `cluster` replace
    /// those that they name.
    fn replaced_fields(&self) -> Vec<(&str, String, Vec<&Value>)> {
        let mut all = Vec::new();
        for (axis, values) in &self.0 {
            if axis == "cluster" {
                let mut fields = BTreeMap::<String, Vec<&Value>>::new();
                for (path, value) in values.iter().filter_map(cluster_settings).flatten() {
                    fields.entry(path.join(".")).or_default().push(value);
                }
                all.extend(fields.into_iter().map(|(path, all)| (axis.as_str(), path, all)));
                continue;
            } else if axis != "load" {
                all.push((axis.as_str(), path(axis), values.iter().collect()));
                continue;
            }
            let names = values.iter().filter_map(Value::as_object).flat_map(|map| map.keys());
            for name in BTreeSet::from_iter(names) {
                let values = values.iter().filter_map(|it| it.get(name)).collect();
                all.push((axis, format!("load.{name}"), values));
            }
        }
        all
    }

    /// Whether an axis names modes of the load, and the open loop is not among them.
    pub fn has_no_open_loop(&self) -> bool {
        let mut modes = self.replaced_fields().into_iter().filter(|it| it.1 == "load.mode");
        modes.any(|(axis, _, modes)| {
            let are_all = self.0.iter().any(|it| it.0 == axis && it.1.len() == modes.len());
            are_all && modes.iter().all(|it| **it != "open")
        })
    }

    /// Where a field has its value from: its axis if the matrix has one, else the field itself.
    pub fn place(&self, field: &str) -> String {
        let gives = |axis: &str, values: &[Value]| {
            let path = path(axis);
            let names = values.iter().filter_map(Value::as_object).flat_map(|map| map.keys());
            let parts: Vec<String> = match axis {
                "quorum" => vec!["r".into(), "w".into()],
                "load" => names.map(|name| format!(".{name}")).collect(),
                _ => vec![String::new()],
            };
            parts.iter().any(|part| {
                let rest = field.strip_prefix(&format!("{path}{part}"));
                rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
            })
        };
        let axis = self.0.iter().find(|(axis, values)| gives(axis, values));
        axis.map_or_else(|| field.to_string(), |(axis, _)| format!("matrix.{axis}"))
    }
}

/// Refuses an axis that sets nothing.
pub fn known_axis(source: &Source, axis: &str) -> Result<(), SpecError> {
    let root = |axis: &str| axis.split('.').next().unwrap_or(axis).to_string();
    let inside = |path: &str| path.strip_prefix("cluster.").unwrap_or(path).to_string();
    let first = root(&inside(axis));
    if let Some(name @ ("rate" | "outstanding" | "mode")) = axis.strip_prefix("load.") {
        let allowed = if name == "mode" { "load" } else { name };
        let message = format!("found the axis `{axis}`; allowed: `{allowed}`");
        return Err(source.error(&format!("matrix.{axis}"), message));
    }
    if first.starts_with("faults") && axis != "faults" {
        let message = format!("found the axis `{axis}`; allowed: `faults`, with {NAMED_FAULTS}");
        return Err(source.error(&format!("matrix.{axis}"), message));
    }
    if let Some(own) = inside(axis).strip_prefix("strategies.").filter(|it| root(it) == "engine") {
        let message = format!("found the axis `{axis}`; allowed: `{own}`");
        return Err(source.error(&format!("matrix.{axis}"), message));
    }
    if AXES.contains(&first.as_str()) {
        return Ok(());
    }
    let whole = path_of(&first).map(|path| inside(&path));
    let message = match whole.filter(|path| AXES.contains(&root(path).as_str())) {
        _ if first == "seed" => "found the axis `seed`; allowed: `repeats`, each of which has a \
                                 seed of its own"
            .to_string(),
        Some(path) => format!("found the axis `{first}`; allowed: its whole path, `{path}`"),
        None => unknown("axis", &first, &AXES),
    };
    Err(source.error(&format!("matrix.{axis}"), message))
}

/// An axis with a setting of a strategy or an engine chooses that one. It is refused if the file,
/// one of the `settings` or an earlier axis has named another.
pub fn with_chosen_strategies(
    source: &Source,
    mut spec: Experiment,
    settings: &[String],
) -> Result<Experiment, SpecError> {
    let file: Value = yaml::read(&source.text).unwrap_or_default();
    let axes = Vec::from_iter(spec.matrix.0.iter().map(|it| (it.0.clone(), path(&it.0))));
    for (place, (axis, field)) in axes.iter().enumerate() {
        let steps = Vec::from_iter(field.split('.'));
        let (steps, name) = match steps[..] {
            ["cluster", "strategies", _, name, ..] => (&steps[..3], name),
            ["cluster", "engine", name, ..] => (&steps[..2], name),
            _ => continue,
        };
        let (field, pointer) = (steps.join("."), format!("/{}", steps.join("/")));
        let mut value = serde_json::json!(spec);
        let Some(chosen) = value.pointer_mut(&pointer) else { continue };
        let before = std::mem::replace(chosen, name.into());
        let other = before.as_str().or_else(|| Some(before.as_object()?.keys().next()?));
        let is_varied = axes.iter().any(|it| field.starts_with(&it.1));
        let Some(other) = other.filter(|it| *it != name && !is_varied) else { continue };
        let mut named = settings.iter().chain(axes[..place].iter().map(|it| &it.1));
        let names_it = |it: &String| it.starts_with("cluster") && it.contains(other);
        if file.pointer(&pointer).is_some() || named.any(names_it) {
            let message =
                format!("belongs to `{name}`, but `{field}` is `{other}`; allowed: one of the two");
            return Err(source.error(&format!("matrix.{axis}"), message));
        }
        spec = source
            .experiment(value, "")
            .map_err(|it| source.error(&format!("matrix.{axis}"), it.message))?;
    }
    Ok(spec)
}

/// Adds the faults of a cell after those that all cells have.
pub fn set_faults(source: &Source, spec: &mut Value, named: &Value) -> Result<(), SpecError> {
    let list = named.as_object().filter(|it| it.len() == 1).and_then(|it| it.values().next());
    let message = match list.and_then(Value::as_array) {
        None => format!("found {named}; allowed: {NAMED_FAULTS}"),
        Some(list) if list.iter().any(|fault| fault.get("random").is_some()) => {
            "found `random`; allowed: under `faults` alone, where `--dry-run` lists its faults"
                .to_string()
        }
        Some(list) => {
            let common = spec["faults"].as_array().into_iter().flatten();
            spec["faults"] = common.chain(list).cloned().collect();
            return Ok(());
        }
    };
    Err(source.error("matrix.faults", message))
}

/// The paths and values of the settings in `name: {fields of cluster}`. None: it is no such map.
fn cluster_settings(named: &Value) -> Option<Vec<(Vec<&str>, &Value)>> {
    let mut all = Vec::new();
    for (block, value) in strategy(named)?.1 {
        let has_fields = ["replication", "strategies", "timing", "limits"].contains(&&block[..]);
        match value.as_object().filter(|_| has_fields) {
            Some(it) => all.extend(it.iter().map(|it| (vec!["cluster", block, it.0], it.1))),
            None => all.push((vec!["cluster", block], value)),
        }
    }
    Some(all)
}

/// Changes the settings that a named configuration has, and keeps the others of the file.
pub fn set_cluster(source: &Source, spec: &mut Value, named: &Value) -> Result<(), SpecError> {
    let settings = cluster_settings(named).ok_or_else(|| {
        let allowed = "settings that have a name, such as `[usual: {}, big: {nodes: 9}]`";
        source.error("matrix.cluster", format!("found {named}; allowed: {allowed}"))
    })?;
    settings.into_iter().for_each(|(path, value)| set(spec, &path, value.clone()));
    Ok(())
}

/// Refuses a matrix whose trials would not be what the file says: an axis replaces its whole field,
/// with all that the file or an earlier axis has put there. `base` is the rest of the experiment.
pub fn check_nothing_is_lost(
    source: &Source,
    base: &Value,
    matrix: &Matrix,
) -> Result<(), SpecError> {
    let refuse = |axis: &str, message| Err(source.error(&format!("matrix.{axis}"), message));
    let all = matrix.replaced_fields();
    for (place, &(axis, ref field, ref values)) in all.iter().enumerate() {
        for (other_place, (other, inner, _)) in all.iter().enumerate() {
            let Some(rest) = inner.strip_prefix(field).filter(|_| other_place != place) else {
                continue;
            };
            if rest.is_empty() || axis == "quorum" && matches!(rest, "r" | "w") {
                return refuse(other, format!("sets what `{axis}` sets; allowed: one of the two"));
            }
            let Some(inner) = rest.strip_prefix('.') else { continue };
            if other_place < place {
                return refuse(axis, format!("replaces what `{other}` sets; allowed: before it"));
            }
            // A whole workload has every field. Only those matter that tell it from another.
            let own = values.iter().filter(|it| it.is_object()).map(|it| clash(it, inner));
            let all_count = axis != "workload" || BTreeSet::from_iter(own).len() > 1;
            let mut said = values.iter().filter(|it| all_count || !it["base"].is_null());
            if let Some(clash) = said.find_map(|it| clash(it, inner)) {
                let allowed = format!("the settings among the values of `{axis}`");
                return refuse(other, format!("{clash}; allowed: {allowed}"));
            }
        }
        let pointer = format!("/{}", field.replace('.', "/"));
        let is_lost = |inner: &String| {
            inner != "/base"
                && values.iter().any(|value| value.pointer(inner).is_none())
                && is_set(source, base, &format!("{pointer}{inner}"))
        };
        // A field of a workload is one value.
        let replaced = base.pointer(&pointer).filter(|_| !axis.starts_with("workload."));
        if let Some(lost) = replaced.into_iter().flat_map(pointers).find(is_lost) {
            let lost = format!("{field}{}", lost.replace('/', "."));
            let message = format!(
                "replaces all of `{field}`, so trials would lack `{lost}`; allowed: settings in \
                 the values of the axis alone"
            );
            return refuse(axis, message);
        }
    }
    Ok(())
}

/// How to set this path within a value would undo what that says.
fn clash(mut value: &Value, path: &str) -> Option<String> {
    for step in path.split('.') {
        if let Some(found) = value.as_str().filter(|it| *it != step) {
            return Some(format!("is not a setting of `{found}`"));
        }
        value = value.get(step)?;
    }
    Some(format!("would replace {value}"))
}

/// JSON pointers to all that is within a map, the innermost first.
fn pointers(value: &Value) -> Vec<String> {
    let mut all = Vec::new();
    for (name, value) in value.as_object().into_iter().flatten() {
        all.extend(pointers(value).iter().map(|inner| format!("/{name}{inner}")));
        all.push(format!("/{name}"));
    }
    all
}

/// Whether it would be another experiment without this value.
fn is_set(source: &Source, spec: &Value, pointer: &str) -> bool {
    let (parent, name) = pointer.rsplit_once('/').unwrap_or_default();
    let mut without = spec.clone();
    without.pointer_mut(parent).and_then(Value::as_object_mut).and_then(|map| map.remove(name));
    source.experiment(without, "").is_ok_and(|read| serde_json::json!(read) != *spec)
}

/// The field that an axis sets; for `quorum` without its last letter, for it sets two.
pub fn path(axis: &str) -> String {
    let first = axis.split('.').next().unwrap_or(axis);
    match first {
        "quorum" => "cluster.replication.".to_string(),
        "rate" | "outstanding" => format!("load.{axis}"),
        "backend" | "binary" | "target" | "workload" | "records" | "load" | "network" | "disk"
        | "operations" | "faults" => axis.to_string(),
        _ => format!("cluster.{}", axis.strip_prefix("cluster.").unwrap_or(axis)),
    }
}

/// What an axis with these values adds to the coordinates that every cell has.
pub fn coordinates(axis: &str, value: &Value, values: &[Value]) -> BTreeMap<String, String> {
    let every_cell_has = |name: &str| matches!(name, "mode" | "rate" | "outstanding");
    match (axis, value) {
        ("quorum" | "workload" | "rate" | "outstanding", _) => BTreeMap::new(),
        ("replication", Value::Object(fields)) => {
            let rest = fields.iter().filter(|(name, _)| !["n", "r", "w"].contains(&name.as_str()));
            rest.map(|(name, value)| (format!("{axis}.{name}"), short(value))).collect()
        }
        ("load", Value::Object(fields)) => fields
            .iter()
            .filter(|(name, _)| !every_cell_has(name))
            .map(|(name, value)| (name.clone(), short(value)))
            .collect(),
        ("backend" | "binary" | "faults" | "cluster", Value::Object(named)) => {
            named.keys().map(|name| (axis.to_string(), name.clone())).collect()
        }
        _ => {
            let name = axis.strip_prefix("cluster.").unwrap_or(axis);
            [(name.to_string(), short(&telling(value, values)))].into()
        }
    }
}

/// The labels of strategies that lack some of their settings, with these. What all values of the
/// axis have is left out.
pub fn untold(values: &[Value]) -> impl Iterator<Item = (String, String)> {
    values.iter().filter_map(|value| {
        let (mut rest, label) = (strategy(value)?.1.clone(), telling(value, values));
        let has = |it: &Value, key: &str, own: &Value| {
            strategy(it).is_some_and(|(_, settings)| settings.get(key) == Some(own))
        };
        rest.retain(|key, it| !has(&label, key, it) && !values.iter().all(|of| has(of, key, it)));
        (!rest.is_empty()).then(|| (short(&label), short(&Value::Object(rest))))
    })
}

/// A strategy without the settings that all values of the axis with the same strategy share: what
/// is left tells the values apart. Anything else as it stands.
fn telling(value: &Value, values: &[Value]) -> Value {
    let Some((name, settings)) = strategy(value) else { return value.clone() };
    let others: Vec<_> =
        values.iter().filter_map(strategy).filter(|(other, _)| *other == name).collect();
    // Beside the same strategy with its defaults, every setting tells.
    let has_defaults = values.iter().any(|other| other.as_str() == Some(name));
    let tells = |(key, value): &(&String, &Value)| {
        // A word may say what kind of strategy it is. A map is the strategy of a family.
        let is_kind = others.len() == 1 && (value.is_string() || value.is_object());
        has_defaults
            || is_kind
            || others.iter().any(|(_, settings)| settings.get(*key) != Some(*value))
    };
    let told: serde_json::Map<String, Value> =
        settings.iter().filter(tells).map(|(key, value)| (key.clone(), value.clone())).collect();
    match told.is_empty() {
        true => Value::String(name.clone()),
        false => Value::Object([(name.clone(), Value::Object(told))].into_iter().collect()),
    }
}

/// The name and the settings of `phi_accrual: {threshold: 8}`.
fn strategy(value: &Value) -> Option<(&String, &serde_json::Map<String, Value>)> {
    let map = value.as_object().filter(|map| map.len() == 1)?;
    let (name, settings) = map.iter().next()?;
    settings.as_object().map(|settings| (name, settings))
}

/// A value as a label: a strategy with settings by its name and settings, anything else as it
/// stands.
fn short(value: &Value) -> String {
    match value {
        Value::String(text) if !text.is_empty() => text.clone(),
        Value::Object(map) => {
            let parts: Vec<String> = map.iter().map(|(k, v)| format!("{k} {}", short(v))).collect();
            parts.join(", ")
        }
        Value::Array(items) => {
            format!("[{}]", items.iter().map(short).collect::<Vec<_>>().join(","))
        }
        other => other.to_string(),
    }
}

impl Serialize for Matrix {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(self.0.len()))?;
        for (axis, values) in &self.0 {
            map.serialize_entry(axis, values)?;
        }
        map.end()
    }
}

impl<'de> Deserialize<'de> for Matrix {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(MatrixVisitor)
    }
}

impl JsonSchema for Matrix {
    fn schema_name() -> Cow<'static, str> {
        "Matrix".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "object", "additionalProperties": {"type": "array", "minItems": 1}})
    }
}

struct MatrixVisitor;

impl<'de> Visitor<'de> for MatrixVisitor {
    type Value = Matrix;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a map from an axis (quorum, workload, rate, ...) to its list of values")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Matrix, A::Error> {
        let mut axes = Vec::new();
        while let Some((axis, values)) = map.next_entry::<String, Value>()? {
            let Value::Array(values) = values else {
                let allowed = "a list of values, even of one, such as [2]";
                let allowed = if axis == "faults" { NAMED_FAULTS } else { allowed };
                let message = format!("axis `{axis}` is {values}; allowed: {allowed}");
                return Err(serde::de::Error::custom(message));
            };
            axes.push((axis, values));
        }
        Ok(Matrix(axes))
    }
}
