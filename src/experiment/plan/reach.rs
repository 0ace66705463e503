//! What an experiment would do beyond running this program's nodes and writing its results.
//!
//! It is told from the text alone, because reading an experiment already runs Python files, and
//! planning it asks servers. A field is reported unless it is known to be inert, so a new one needs
//! consent until somebody has looked at it.

use super::traces;
use crate::settings::axes;
use crate::settings::parse::{Source, set};
use crate::settings::target::TargetChoice;
use quorate_workloads::{Overrides, Workload};
use serde::Deserialize;
use serde_json::Value;
use std::path::Path;

/// The fields in which no value names a program, a machine or a file. A test lists every free text
/// within them.
const INERT: &str = "name question answer expect seed backend place cluster network disk records \
                     load phases repeats order retry_disturbed noise_floor draw_rings max_trials \
                     targets faults only measure serial_reads exclude figures stage prime_s \
                     status_s for_each tolerance search targets_window added_repeats operations";

/// One thing that an experiment would do.
#[derive(Clone, Debug, PartialEq)]
pub struct Reach {
    /// Completes "It would …".
    pub effect: &'static str,
    /// Where the file asks for it, such as `matrix.target`.
    pub field: String,
    pub value: Value,
    /// Whether it takes a trial. Otherwise planning may do it.
    pub needs_trial: bool,
}

/// What the experiment would do, apart from its `python`, which depends on the loaded files. A
/// field that one of the `settings` replaces does not count.
pub fn reach(source: &Source, settings: &[String]) -> Vec<Reach> {
    let Ok(Value::Object(mut fields)) = quorate_schema::yaml::read(&source.text) else {
        return vec![Reach {
            field: "the whole file".into(),
            ..unknown(&source.text.clone().into())
        }];
    };
    let replaced = settings.iter().filter_map(|it| Some(it.split_once('=')?.0));
    replaced.chain(["python"]).for_each(|name| drop(fields.shift_remove(name)));
    let matrix = fields.shift_remove("matrix").unwrap_or_default();
    let mut all: Vec<Reach> = Vec::new();
    let mut note = |field: &str, found: Option<Reach>| {
        let is_new = |it: &Reach| {
            all.iter().all(|seen| (seen.effect, &seen.value) != (it.effect, &it.value))
        };
        if let Some(it) = found.filter(is_new) {
            all.push(Reach { field: field.to_string(), ..it });
        }
    };
    fields.iter().for_each(|(name, value)| note(name, of_field(source, name, value)));
    for (axis, values) in matrix.as_object().into_iter().flatten() {
        let path = axes::path(axis);
        let steps = Vec::from_iter(path.split('.'));
        for new in values.as_array().map_or(std::slice::from_ref(values), Vec::as_slice) {
            let mut value = fields.get(steps[0]).cloned().unwrap_or_default();
            set(&mut value, &steps[1..], new.clone());
            note(&format!("matrix.{axis}"), of_field(source, steps[0], &value));
        }
    }
    all
}

fn planned(effect: &'static str, value: &Value) -> Reach {
    Reach { effect, field: String::new(), value: value.clone(), needs_trial: false }
}

fn unknown(value: &Value) -> Reach {
    planned("use a setting whose effect cannot be told", value)
}

fn of_field(source: &Source, name: &str, value: &Value) -> Option<Reach> {
    let in_trials = |effect| Some(Reach { needs_trial: true, ..planned(effect, value) });
    match name {
        _ if is_blank(value) || INERT.split(' ').any(|it| it == name) => None,
        "binary" => in_trials("run this program"),
        "launcher" => in_trials("run this launcher, to open a shell on each host"),
        "hosts" => in_trials("log in to these hosts, copy this program there and run it"),
        "host_dir" => in_trials("write and delete files in this folder of each host"),
        "target" => of_target(value),
        "workload" => of_workload(source, value),
        _ => Some(unknown(value)),
    }
}

fn is_blank(value: &Value) -> bool {
    value.is_null() || value.as_array().is_some_and(Vec::is_empty)
}

fn of_target(value: &Value) -> Option<Reach> {
    let Ok(choice) = TargetChoice::deserialize(value) else { return Some(unknown(value)) };
    let target = choice.build();
    let is_plain = |it: &Value| is_blank(it) || it.is_boolean() || it.is_number() || it == "";
    let effect = match choice.name() {
        _ if !target.is_other() && choice.settings().values().all(is_plain) => return None,
        "exec" => "run this command",
        "dynamodb" => {
            "overwrite and delete items of this table, with the AWS credentials in your environment"
        }
        _ if target.is_external() => {
            "overwrite and delete keys on these servers, and send them the credentials in the \
             named files or in your environment"
        }
        _ => "start this store's servers, with these settings",
    };
    // A plan has the settings that running quorate servers tell.
    let needs_trial = choice.name() != TargetChoice::default().name();
    Some(Reach { needs_trial, ..planned(effect, value) })
}

fn of_workload(source: &Source, value: &Value) -> Option<Reach> {
    if let Some(name) = value.as_str() {
        let is_file = source.folder().join(name).is_file() || Path::new(name).is_file();
        let effect = "read this workload file, and the files that it names";
        return (is_file || Workload::named(name).is_err()).then(|| planned(effect, value));
    }
    let Ok(Overrides { trace, .. }) = Overrides::deserialize(value) else {
        return Some(unknown(value));
    };
    let named = trace?.file;
    let file = traces::locate(source, &named).unwrap_or(named);
    let is_own = match file.canonicalize() {
        Ok(real) => source.folder().join(".").canonicalize().is_ok_and(|it| real.starts_with(it)),
        // The built-in trace has no file.
        Err(_) => file == Path::new("sample"),
    };
    let file = file.canonicalize().unwrap_or(file).display().to_string();
    (!is_own).then(|| planned("read this trace, which is outside the result", &file.into()))
}
