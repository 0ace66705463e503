//! The settings pages, from the JSON schemas that validate the files.

use super::{publish, sentence, table};
use quorate_config::{Engines, NodeConfig};
use quorate_laboratory::Experiment;
use quorate_schema::{Field, fields, of};
use quorate_strategies::{
    Compaction, Conflict, Detection, Entry, Family, Handoff, Partitioning, Repair, Retry, Selection,
};
use quorate_workloads::Overrides;
use serde_json::Value;

/// Paths of blocks that another page describes, each with its link.
type Elsewhere<'a> = &'a [(&'a str, &'a str)];

/// A schema and the schemas of its alternatives, list items and map values.
fn alternatives(schema: &Value) -> Vec<&Value> {
    let variants = ["oneOf", "anyOf"].into_iter().filter_map(|key| schema[key].as_array());
    let items = ["items", "additionalProperties"].into_iter().filter_map(|key| schema.get(key));
    let inner = variants.flatten().chain(items).flat_map(alternatives);
    std::iter::once(schema).chain(inner).collect()
}

fn description(schema: &Value) -> String {
    schema["description"].as_str().unwrap_or_default().replace('\n', " ")
}

/// The fields of all alternatives. An enum variant with settings counts as a field.
fn children(schema: &Value) -> Vec<Field<'_>> {
    let mut all: Vec<Field> = Vec::new();
    for alternative in alternatives(schema) {
        let own = fields(alternative);
        let is_variant = own.len() == 1 && !std::ptr::eq(alternative, schema);
        for mut field in own {
            if is_variant {
                field.about = format!("{} {}", description(alternative), field.about);
            }
            if all.iter().all(|known| known.name != field.name) {
                all.push(field);
            }
        }
    }
    all
}

fn row(field: &Field, link: Option<String>) -> [String; 4] {
    let default = match field.default {
        None | Some(Value::Null | Value::Object(_)) => String::new(),
        Some(Value::String(word)) if !word.is_empty() => format!("`{word}`"),
        // `2` rather than `2.0`.
        Some(value) if value.is_f64() => format!("`{}`", value.as_f64().unwrap()),
        Some(value) => format!("`{value}`"),
    };
    let values = alternatives(field.schema).into_iter().filter_map(|variant| {
        let (name, about) = (variant["const"].as_str()?, description(variant));
        (!about.is_empty()).then(|| format!("<br>`{name}`: {about}"))
    });
    let about = field.about.trim().to_string() + &values.collect::<String>();
    let name = match link {
        Some(link) => format!("[`{}`]({link})", field.name),
        None => format!("`{}`", field.name),
    };
    [name, default, field.allowed.clone(), about]
}

/// The table of one block, then a section for each nested block.
fn block(schema: &Value, prefix: &str, elsewhere: Elsewhere) -> String {
    let (mut rows, mut sections) = (Vec::new(), String::new());
    for field in children(schema) {
        let path = format!("{prefix}{}", field.name);
        let mut link = elsewhere.iter().find(|it| it.0 == path).map(|it| it.1.to_string());
        if link.is_none() && !children(field.schema).is_empty() {
            let nested = block(field.schema, &format!("{path}."), elsewhere);
            sections += &format!("## `{path}`\n\n{nested}");
            link = Some(format!("#{}", path.replace('.', "")));
        }
        rows.push(row(&field, link));
    }
    table(["Field", "Default", "Allowed", "Description"], rows) + &sections
}

fn family<F: Family>(heading: &str) -> String {
    let section = |entry: &Entry<F::Strategy>| {
        let Entry { name, about, paper, .. } = entry;
        let default = if *name == F::DEFAULT { " The default." } else { "" };
        let settings = block((entry.schema)().as_value(), &format!("{name}."), &[]);
        let about = sentence(about);
        format!("{heading} `{name}`\n\n{about}{default}\n\nSource: {paper}.\n\n{settings}")
    };
    F::entries().iter().map(section).collect()
}

#[test]
fn node_settings_are_current() {
    let intro = "The file that `quorate serve --config` reads. \
                 See [Configure and restart nodes](../operate/configuration.md).";
    let elsewhere = [("cluster.strategies", "strategies.md"), ("cluster.engine", "engines.md")];
    let tables = block(of::<NodeConfig>().as_value(), "", &elsewhere);
    publish("node", "Node settings", &format!("{intro}\n\n{tables}"));
}

#[test]
fn experiment_settings_are_current() {
    let intro =
        "The file that `quorate experiment` reads. See [Experiments](../testbed/experiments.md).";
    let elsewhere = [
        ("cluster.replication", "node.md#clusterreplication"),
        ("cluster.timing", "node.md#clustertiming"),
        ("cluster.limits", "node.md#clusterlimits"),
        ("cluster.strategies", "strategies.md"),
        ("cluster.engine", "engines.md"),
        ("workload", "workload.md"),
        ("load.retry", "strategies.md#retry"),
        ("load.groups.retry", "strategies.md#retry"),
        ("load.groups.workload", "workload.md"),
        ("faults", "faults.md"),
        ("matrix", "../testbed/experiments.md#the-matrix"),
    ];
    let tables = block(of::<Experiment>().as_value(), "", &elsewhere);
    publish("experiment", "Experiment settings", &format!("{intro}\n\n{tables}"));
}

#[test]
fn fault_settings_are_current() {
    let intro =
        "Entries of an experiment's `faults` list. See [Fault injection](../testbed/faults.md).";
    let tables =
        block(&of::<Experiment>().as_value()["properties"]["faults"], "", &[("stop", "#kill")]);
    publish("faults", "Fault settings", &format!("{intro}\n\n{tables}"));
}

#[test]
fn workload_settings_are_current() {
    let intro = "Fields of a workload file or an experiment's `workload` map, with YCSB's names in \
                 parentheses. See [Load and workloads](../testbed/workloads.md).";
    let elsewhere = [
        ("later.proportions", "#proportions"),
        ("later.request_distribution", "#request_distribution"),
    ];
    let tables = block(of::<Overrides>().as_value(), "", &elsewhere);
    publish("workload", "Workload settings", &format!("{intro}\n\n{tables}"));
}

#[test]
fn strategy_settings_are_current() {
    let intro = "Values of `cluster.strategies`, and of `load.retry` in an experiment. See \
                 [Strategies](../concepts/strategies.md).";
    let families = [
        ("partitioning", family::<Partitioning>("###")),
        ("conflict", family::<Conflict>("###")),
        ("compaction", family::<Compaction>("###")),
        ("detection", family::<Detection>("###")),
        ("handoff", family::<Handoff>("###")),
        ("repair", family::<Repair>("###")),
        ("selection", family::<Selection>("###")),
        ("retry", family::<Retry>("###")),
    ];
    let sections = families.map(|(name, entries)| format!("## `{name}`\n\n{entries}")).concat();
    publish("strategies", "Strategy settings", &format!("{intro}\n\n{sections}"));
}

#[test]
fn engine_settings_are_current() {
    let intro = "Values of `cluster.engine`. See [Storage engines](../concepts/engine.md).";
    publish("engines", "Engine settings", &format!("{intro}\n\n{}", family::<Engines>("##")));
}
