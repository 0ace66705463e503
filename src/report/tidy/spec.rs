//! The settings that a trial does not record itself, from its run's `spec.yaml`.

use crate::record::Cell;
use crate::store::reader::named_clusters;
use quorate_workloads::Workload;
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Values by their path, which is spelt like a matrix axis.
pub(super) type Fields = BTreeMap<String, String>;

/// A cell has these itself, with the values that applied.
const IN_THE_CELL: [&str; 10] = [
    "load.mode",
    "load.rate",
    "load.outstanding",
    "replication.n",
    "replication.r",
    "replication.w",
    "workload.name",
    "workload.record_count",
    "workload.client.threads",
    "workload.client.target",
];

/// The settings that hold for the whole run, apart from the workload.
pub(super) fn fixed(spec: &Value) -> Fields {
    let mut fields = of_cluster(&spec["cluster"]);
    for name in ["backend", "target", "network", "disk", "load"] {
        flatten(name, &spec[name], &mut fields);
    }
    fields.retain(|name, _| !IN_THE_CELL.contains(&name.as_str()) && !is_varied(spec, name));
    fields
}

/// What each named cluster has in place of the [`fixed`] settings.
pub(super) fn overrides(spec: &Value) -> BTreeMap<&String, Fields> {
    named_clusters(spec).map(|(name, cluster)| (name, of_cluster(cluster))).collect()
}

fn of_cluster(cluster: &Value) -> Fields {
    let mut fields = Fields::new();
    for (name, value) in cluster.as_object().into_iter().flatten() {
        flatten(name, value, &mut fields);
    }
    fields
}

/// The names that the matrix lists for an axis: each word, and the key of each map that has one.
pub(super) fn listed<'a>(spec: &'a Value, axis: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    let matrix = &spec["matrix"];
    let values = matrix.get(axis).or_else(|| matrix.get(format!("cluster.{axis}")));
    values.and_then(Value::as_array).into_iter().flatten().filter_map(|value| match value {
        Value::Object(map) if map.len() == 1 => map.keys().next().map(String::as_str),
        value => value.as_str(),
    })
}

/// The fields of each workload, by the name that cells have for it. A trace has none.
pub(super) fn workloads<'a>(
    spec: &Value,
    cells: impl Iterator<Item = &'a Cell>,
) -> BTreeMap<String, Fields> {
    let used = BTreeSet::from_iter(cells.map(|cell| &cell.workload));
    let listed = spec["matrix"]["workload"].as_array();
    let listed = listed.map_or(std::slice::from_ref(&spec["workload"]), Vec::as_slice);
    let resolved = listed.iter().filter_map(|value| match value {
        Value::String(name) => Workload::named(name).ok(),
        map if map["trace"].is_null() => Workload::deserialize(map).ok(),
        _ => None,
    });
    let named = resolved.map(|workload| {
        let mut fields = Fields::new();
        flatten("workload", &serde_json::json!(workload), &mut fields);
        let read = workload.proportions.read / workload.proportions.sum();
        fields.insert(READS.into(), super::digits(read));
        fields.retain(|name, _| !IN_THE_CELL.contains(&name.as_str()) && !is_varied(spec, name));
        // A built-in workload with another mix is called by that mix.
        let shares = workload.proportions.named().into_iter().filter(|it| it.1 > 0.0);
        let mix = shares.map(|(kind, share)| format!("{kind}{}", (share * 1e6).round() / 1e4));
        let mix = Vec::from_iter(mix).join("_");
        let is_renamed = used.contains(&mix) && Workload::named(&workload.name).is_ok();
        (if is_renamed { mix } else { workload.name }, fields)
    });
    named.collect()
}

pub(super) const READS: &str = "workload.proportions.read";

/// Whether an axis replaces the field, or a part of it.
fn is_varied(spec: &Value, field: &str) -> bool {
    let mut axes = spec["matrix"].as_object().into_iter().flat_map(|it| it.keys());
    axes.any(|axis| {
        let axis = axis.strip_prefix("cluster.").unwrap_or(axis);
        axis != "workload" && axis.split('.').zip(field.split('.')).all(|(a, b)| a == b)
    })
}

fn flatten(path: &str, value: &Value, fields: &mut Fields) {
    let text = match value {
        Value::Null => None,
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => number.as_f64().map(|it| it.to_string()),
        Value::Object(map) => {
            map.iter().for_each(|(name, it)| flatten(&format!("{path}.{name}"), it, fields));
            // A strategy is its name with a map of settings.
            map.iter().find(|it| map.len() == 1 && it.1.is_object()).map(|it| it.0.clone())
        }
        other => Some(other.to_string()),
    };
    fields.extend(text.map(|text| (path.to_string(), text)));
}
