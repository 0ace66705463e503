//! The tables of the reference, written from the settings themselves.
//!
//! A table stands between `<!-- fields: experiment load -->` and `<!-- end -->`. After a change of
//! settings: `QUORATE_REGENERATE=1 cargo test --test all reference`, and read the difference.

use quorate_config::Engines;
use quorate_laboratory::{matrix::plan, parse::Source, spec::Spec};
use quorate_schema::{Field, fields, of};
use quorate_strategies::{
    Compaction, Conflict, Detection, Entry, Family, Handoff, Partitioning, Repair,
};
use quorate_workloads::Overrides;
use serde_json::Value;
use std::fmt::Write;
use std::fs;

const PAGES: [&str; 4] =
    ["results/README.md", "docs/experiments.md", "docs/strategies.md", "docs/engine.md"];

/// The block at a path: `faults.pause` is what each `pause` of the list `faults` may have.
fn block<'a>(schema: &'a Value, path: &str) -> &'a Value {
    path.split('.').filter(|name| !name.is_empty()).fold(schema, |block, name| {
        let mut all = vec![block];
        while let Some(next) = all.pop() {
            if let Some(found) = next["properties"].get(name) {
                return found;
            }
            let inside = ["oneOf", "anyOf"].iter().filter_map(|word| next[*word].as_array());
            all.extend(inside.flatten().chain(next.get("items")));
        }
        panic!("no field `{name}` in {path}")
    })
}

fn table(schema: &Value) -> String {
    // A list, and a block that may be left out, hold the block itself one level deeper.
    let inner = [&schema["items"], &schema["anyOf"][0]];
    let schema = inner.into_iter().find(|it| it.get("properties").is_some()).unwrap_or(schema);
    let mut text = "| field | default | allowed | meaning |\n|---|---|---|---|\n".to_string();
    for Field { name, about, default, allowed, schema } in fields(schema) {
        let default = match default {
            None | Some(Value::Null) => String::new(),
            Some(Value::Object(_)) => "see below".to_string(),
            Some(Value::Array(items)) if items.is_empty() => "none".to_string(),
            Some(Value::String(word)) => format!("`{word}`"),
            // `2` rather than `2.0`.
            Some(value) if value.is_f64() => format!("`{}`", value.as_f64().unwrap()),
            Some(value) => format!("`{value}`"),
        };
        let variants = schema["oneOf"].as_array().into_iter().flatten().filter_map(|variant| {
            let about = variant["description"].as_str()?.replace('\n', " ");
            Some(format!("`{}`: {about}", variant.get("const")?.as_str()?))
        });
        let meaning: Vec<String> = [about].into_iter().chain(variants).collect();
        let meaning = meaning.join("<br>").replace('|', "\\|");
        writeln!(text, "| `{name}` | {default} | {allowed} | {meaning} |").unwrap();
    }
    text
}

fn strategies<F: Family>() -> String {
    let entry = |entry: &Entry<F::Strategy>| {
        let default = if entry.name == F::DEFAULT { " (default)" } else { "" };
        let schema = (entry.schema)().as_value();
        let settings = if fields(schema).is_empty() { String::new() } else { table(schema) + "\n" };
        let Entry { name, about, paper, .. } = entry;
        let (first, rest) = about.split_at(1);
        let about = first.to_uppercase() + rest;
        format!("### `{name}`{default}\n\n{about}.\n\nSource: {paper}.\n\n{settings}")
    };
    let text: String = F::entries().iter().map(entry).collect();
    text.trim_end().to_string() + "\n"
}

/// What belongs between a marker that says `about` and its end.
fn generated(about: &str) -> String {
    if about == "measures" {
        let all = quorate_report::measure::QUANTITIES.iter();
        let rows = all.map(|it| format!("| `{}` | {} | {} |\n", it.name, it.unit, it.about));
        return "| measure | unit | meaning |\n|---|---|---|\n".to_string()
            + &String::from_iter(rows);
    }
    let (kind, path) = about.split_once(' ').unwrap_or((about, ""));
    match (kind, path) {
        ("experiment", path) => table(block(of::<Spec>().as_value(), path)),
        ("workload", path) => table(block(of::<Overrides>().as_value(), path)),
        ("strategies", "partitioning") => strategies::<Partitioning>(),
        ("strategies", "conflict") => strategies::<Conflict>(),
        ("strategies", "compaction") => strategies::<Compaction>(),
        ("strategies", "detection") => strategies::<Detection>(),
        ("strategies", "handoff") => strategies::<Handoff>(),
        ("strategies", "repair") => strategies::<Repair>(),
        ("engine", name) => {
            let entry = Engines::entries().iter().find(|entry| entry.name == name).unwrap();
            table((entry.schema)().as_value())
        }
        _ => panic!("nothing is called `{about}`"),
    }
}

#[test]
fn the_reference_says_what_the_settings_are() {
    for page in PAGES {
        let text = fs::read_to_string(page).unwrap();
        let mut parts = text.split("<!-- fields: ");
        let mut fresh = parts.next().unwrap().to_string();
        for part in parts {
            let (about, rest) = part.split_once(" -->").unwrap();
            let (_, after) = rest.split_once("<!-- end -->").unwrap();
            let table = generated(about);
            write!(fresh, "<!-- fields: {about} -->\n\n{table}\n<!-- end -->{after}").unwrap();
        }
        if std::env::var_os("QUORATE_REGENERATE").is_some() {
            fs::write(page, fresh).unwrap();
        } else {
            let advice = "is not up to date: QUORATE_REGENERATE=1 cargo test --test all reference";
            assert!(fresh == text, "{page} {advice}");
        }
    }
}

#[test]
fn the_examples_of_the_reference_can_run() {
    let text = fs::read_to_string("docs/experiments.md").unwrap();
    let blocks = text.split("```yaml\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let examples: Vec<&str> = blocks.filter(|block| block.starts_with("name: ")).collect();
    assert_eq!(examples.len(), 3);
    for example in examples {
        let source = Source { file: "example.yaml".to_string(), text: example.to_string() };
        let planned = plan(&source, source.parse(&[]).unwrap(), &[]);
        planned.unwrap_or_else(|error| panic!("{error}\n{example}"));
    }
}
