//! From a file and the command line's `--set` to an [`Experiment`], with errors that say file,
//! line and field.

pub use quorate_schema::unknown;

use super::axes;
use super::python::Paths;
use super::spec::{ClusterSpec, Experiment, Load, LoadMode, Phases};
use crate::common::error::SpecError;
use quorate_config::Strategies;
use quorate_report::record::Search;
use quorate_schema::text::read_file;
use quorate_schema::yaml::{Malformed, place};
use quorate_schema::{fields, of, yaml};
use quorate_workloads::Workload;
use quorate_workloads::trace::Trace;
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::path::Path;

pub(crate) const NOTHING_EXPECTED: &str =
    "found no condition, so this test could not fail; expected e.g. `failed < 1%` or `targets`";

/// The text of an experiment's file, kept for the line numbers of later errors.
#[derive(Clone, Debug)]
pub struct Source {
    pub file: String,
    pub text: String,
}

impl Source {
    pub fn read(path: &Path) -> Result<Source, SpecError> {
        let file = path.display().to_string();
        match read_file(path) {
            Ok(text) => Ok(Source { file, text }),
            Err(error) => Err(SpecError {
                file,
                line: None,
                field: String::new(),
                message: format!("cannot read the experiment: {error}"),
            }),
        }
    }

    /// Where the paths in the file begin.
    pub fn folder(&self) -> &Path {
        Path::new(&self.file).parent().unwrap_or(Path::new(""))
    }

    /// Whether it is the file that a run has saved.
    pub(crate) fn is_of_a_run(&self) -> bool {
        Path::new(&self.file).ends_with("spec.yaml") && self.folder().join("run.json").is_file()
    }

    /// An error at the field that `path` names, such as `load.rate` or `targets[2].kind`.
    pub fn error(&self, path: &str, message: impl Into<String>) -> SpecError {
        SpecError {
            file: self.file.clone(),
            line: place::line_of(&self.text, path),
            field: path.to_string(),
            message: message.into(),
        }
    }

    fn with_settings(
        &self,
        spec: Experiment,
        settings: &[String],
    ) -> Result<Experiment, SpecError> {
        if settings.is_empty() {
            return super::axes::with_chosen_strategies(self, spec, settings);
        }
        let mut value = serde_json::to_value(&spec).expect("a specification has only string keys");
        for setting in settings {
            self.apply_setting(&mut value, setting)?;
        }
        let spec = self.experiment(value, "--set")?;
        settings.iter().try_for_each(|setting| overruled(&spec, setting))?;
        super::axes::with_chosen_strategies(self, spec, settings)
    }

    fn apply_setting(&self, spec: &mut Value, setting: &str) -> Result<(), SpecError> {
        let refused = |message: String| SpecError {
            file: format!("--set {setting}"),
            line: None,
            field: String::new(),
            message,
        };
        let Some((path, text)) = setting.split_once('=') else {
            return Err(refused("a setting is path=value, such as load.rate=2000".to_string()));
        };
        let new: Value =
            yaml::read(text).map_err(|error| refused(Malformed::new(text, &error).message))?;
        if path.starts_with("with_hosts") {
            return Err(refused("only a file has `with_hosts`; allowed: the field itself".into()));
        }
        if text.trim().is_empty() {
            return Err(refused(
                "the value is empty; allowed: YAML, such as '' for no text".into(),
            ));
        }
        // An axis has dots in its name: `matrix.strategies.conflict` is one key of `matrix`.
        let (mut steps, rest) = match path.strip_prefix("matrix.") {
            Some(axis) => {
                let (axis, rest) = axis.split_once('[').unwrap_or((axis, ""));
                (vec!["matrix", axis], rest)
            }
            None => (Vec::new(), path),
        };
        steps.extend(rest.split(['.', '[', ']']).filter(|step| !step.is_empty()));
        self.spell_out_workload(spec, &steps).map_err(refused)?;
        self.give_way(spec, &steps);
        within_lists(spec, &steps).map_err(refused)?;
        set(spec, &steps, new.clone());
        self.experiment(spec.clone(), "").map(|_| ()).map_err(|error| {
            let about = if path.starts_with(&error.field) { "" } else { error.field.as_str() };
            let gap = if about.is_empty() { "" } else { ": " };
            refused(format!("{about}{gap}{}", error.message))
        })
    }

    /// Takes a strategy or an engine off the path to another one, if it has only its defaults.
    fn give_way(&self, spec: &mut Value, steps: &[&str]) {
        let read = |spec: &Value| self.experiment(spec.clone(), "").ok().map(|it| json!(it));
        for (depth, step) in steps.iter().enumerate() {
            let found = spec.pointer(&format!("/{}", steps[..depth].join("/")));
            let other = found.and_then(Value::as_object).filter(|it| it.len() == 1);
            let Some(name) = other.and_then(|it| it.keys().find(|name| name != step)) else {
                continue;
            };
            let mut bare = spec.clone();
            set(&mut bare, &steps[..depth], json!(name));
            if read(&bare) == read(spec) {
                *spec = bare;
            }
        }
    }

    /// Replaces the name of a workload by a map if the path leads to one of its fields. So the
    /// others stay as they are.
    pub fn spell_out_workload(&self, spec: &mut Value, steps: &[&str]) -> Result<(), String> {
        if let (["workload", _, ..], Some(name)) = (steps, spec["workload"].as_str()) {
            let workload = match Workload::load_from(self.folder(), name) {
                // The field may be what makes the trace readable.
                Err(_) if steps[1] == "trace" && self.may_be_trace(name) => {
                    spec["workload"] = json!({"trace": {"file": name}});
                    return Ok(());
                }
                loaded => loaded.map_err(|e| e.to_string())?,
            };
            let is_built_in = Workload::named(name).is_ok_and(|named| named == workload);
            spec["workload"] = match steps[1] {
                // A trace replaces a generated workload.
                "trace" if workload.trace.is_none() => json!({}),
                _ if is_built_in => json!({"base": name}),
                _ => json!(workload),
            };
        }
        let has = |field| spec["workload"].get(field).is_some();
        let is_whole = !has("base") && has("proportions") && has("request_distribution");
        if is_whole && steps == ["workload", "base"] {
            let message = "the workload is a file or has its own mix and distribution, so `base` \
                           would change nothing; allowed: another `workload`";
            return Err(message.to_string());
        }
        Ok(())
    }

    fn may_be_trace(&self, name: &str) -> bool {
        let file = Trace::locate(self.folder(), name.as_ref());
        let extension = file.extension().unwrap_or_default().to_ascii_lowercase();
        file.is_file() && ["yaml", "yml", "json", "properties"].iter().all(|it| extension != *it)
    }

    /// Reads an experiment from its generic form. `origin` stands where a line number would.
    pub fn experiment(&self, value: Value, origin: &str) -> Result<Experiment, SpecError> {
        // Through YAML, so that messages name fields and near names as they do for the file.
        let text = serde_yaml::to_string(&value).expect("a value tree is always YAML");
        yaml::read(&text).map_err(|error| {
            let Malformed { field, message, .. } = Malformed::new(&text, &error);
            let message = misplaced(&error).unwrap_or(message);
            let field = if field.is_empty() { origin.to_string() } else { field };
            SpecError { file: self.file.clone(), line: None, field, message }
        })
    }

    fn malformed(&self, error: &serde_yaml::Error) -> SpecError {
        let Malformed { line, field, message } = Malformed::new(&self.text, error);
        let message = misplaced(error).unwrap_or(message);
        let quote = Malformed::quote(&self.text, error).unwrap_or_default();
        SpecError { file: self.file.clone(), line, field, message: format!("{message}{quote}") }
    }
}

/// Reads the whole experiment; `settings` are `path=value`, applied in order.
pub fn read_experiment(source: &Source, settings: &[String]) -> Result<Experiment, SpecError> {
    Paths::named(source, settings).require(source)?;
    let mut spec: Experiment =
        yaml::read(&source.text).map_err(|error| source.malformed(&error))?;
    // JSON, through which settings and axes go, would take it for a rate that is missing.
    if let Some(rate) = spec.load.rate.filter(|rate| !rate.is_finite()) {
        let message = format!("found {rate}; allowed: operations per second above 0");
        return Err(source.error("load.rate", message));
    }
    let has_field = yaml::read(&source.text).is_ok_and(|it: Value| it.get("expect").is_some());
    if has_field && spec.expect.is_none() {
        return Err(source.error("expect", NOTHING_EXPECTED));
    }
    if let Some(variant) = crate::settings::hosts::take_variant(source, &mut spec)? {
        let is_of_hosts = |it: &&String| it.starts_with("hosts") || it.starts_with("launcher");
        let of_hosts = Vec::from_iter(settings.iter().filter(is_of_hosts).cloned());
        if source.with_settings(spec.clone(), &of_hosts)?.uses_hosts() {
            spec = variant;
        }
    }
    let spec = source.with_settings(spec, settings)?;
    spec.python.require(source).map(|()| spec)
}

/// What is wrong with a field that stands at the top, but belongs into a block.
fn misplaced(error: &serde_yaml::Error) -> Option<String> {
    match error.without_snippet() {
        serde_yaml::Error::SerdeUnknownField { field, expected, .. }
            if expected.contains(&"question") =>
        {
            Some(format!("found `{field}` outside of its block; allowed: `{}`", path_of(field)?))
        }
        _ => None,
    }
}

/// The path of a field that is inside a block, such as `cluster.strategies.conflict`.
pub fn path_of(field: &str) -> Option<String> {
    let load = Load { rate: Some(1.0), outstanding: Some(1), ..Load::default() };
    let mut blocks = json!({
        "cluster": ClusterSpec::default(), "load": load, "phases": Phases::default(),
        "matrix": {"operations": []}, "search": Search::default()
    });
    // These are not written while they have their defaults.
    blocks["cluster"]["strategies"]["selection"] = json!(Strategies::default().selection);
    let habits = fields(of::<Load>().as_value()).into_iter().map(|it| it.name);
    habits.skip_while(|it| *it != "timeout_ms").for_each(|it| blocks["load"][it] = Value::Null);
    let mut queue = VecDeque::from([(String::new(), &blocks)]);
    while let Some((path, block)) = queue.pop_front() {
        for (name, value) in block.as_object().into_iter().flatten() {
            let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            if name == field {
                return Some(path);
            }
            queue.push_back((path, value));
        }
    }
    None
}

/// Refuses a setting that no trial would have.
fn overruled(spec: &Experiment, setting: &str) -> Result<(), SpecError> {
    let refuse = |message: String| {
        let (file, field) = (format!("--set {setting}"), String::new());
        Err(SpecError { file, line: None, field, message })
    };
    let (path, text) = setting.split_once('=').unwrap_or((setting, ""));
    let value: Value = yaml::read(text).unwrap_or_default();
    let fields = value.as_object().into_iter().flatten();
    let fields = fields.map(|(name, value)| (format!("{path}.{name}"), value.to_string()));
    for (field, value) in [(path.to_string(), text.to_string())].into_iter().chain(fields) {
        let axis = spec.matrix.place(&field);
        let instead = match axis.strip_prefix("matrix.").filter(|_| !path.starts_with("matrix")) {
            Some("quorum") => "quorum=[[R,W]]".to_string(),
            Some("load") => format!("load=[{{{}: {value}}}]", field.trim_start_matches("load.")),
            Some(name) if axes::path(name) == field => format!("{name}=[{value}]"),
            Some(name) => within_values(spec, name, &field, &value)
                .unwrap_or_else(|| format!("{}=[{value}]", field.trim_start_matches("cluster."))),
            None => {
                let needs = [("load.rate", LoadMode::Open), ("load.outstanding", LoadMode::Closed)];
                let is_fixed = value != "null" && spec.matrix.place("load.mode") == "load.mode";
                let mut needs = needs.into_iter().filter(|it| is_fixed && it.1 != spec.load.mode);
                let Some((_, mode)) = needs.find(|(name, _)| *name == field) else { continue };
                let mode = json!(mode).to_string().replace('"', "");
                return refuse(format!(
                    "this load has none; allowed: with `--set load.mode={mode}`"
                ));
            }
        };
        return refuse(format!(
            "`{axis}` sets this in every trial; allowed: `--set matrix.{instead}`"
        ));
    }
    Ok(())
}

/// How to set a field of one strategy or engine, if an axis has others. Another axis would give
/// the field to all of them.
fn within_values(spec: &Experiment, axis: &str, field: &str, value: &str) -> Option<String> {
    let path = axes::path(axis);
    let steps: Vec<&str> = path.split('.').collect();
    if !matches!(steps[..], ["target"] | ["cluster", "engine"] | ["cluster", "strategies", _]) {
        return None;
    }
    let inner = field.strip_prefix(&format!("{path}."))?;
    let name = inner.split('.').next()?;
    let (_, values) = spec.matrix.0.iter().find(|(other, _)| other == axis)?;
    let own = values.iter().enumerate().filter(|(_, it)| *it == name || it.get(name).is_some());
    let each: Vec<String> = own.map(|(at, _)| format!("{axis}[{at}].{inner}={value}")).collect();
    if each.is_empty() {
        let whole =
            inner.rsplit('.').fold(value.into(), |it: String, key| format!("{{{key}: {it}}}"));
        return Some(format!("{axis}=[{whole}]"));
    }
    (each.len() < values.len()).then(|| each.join(" --set matrix."))
}

/// Refuses a path that names a place behind the end of a list.
fn within_lists(mut value: &Value, steps: &[&str]) -> Result<(), String> {
    for step in steps {
        value = match (value.as_array(), step.parse::<usize>()) {
            (Some(list), Ok(place)) => list.get(place).ok_or_else(|| {
                let items = list.len();
                format!("found index {place}, but the list has {items} items; indexes start at 0")
            })?,
            _ => &value[step],
        };
    }
    Ok(())
}

/// Puts `new` at the end of a path of map keys and places in lists; creates maps that are missing
/// on the way.
pub fn set(target: &mut Value, steps: &[&str], new: Value) {
    let Some((step, rest)) = steps.split_first() else {
        *target = new;
        return;
    };
    if let Some(item) = step.parse::<usize>().ok().and_then(|place| target.get_mut(place)) {
        return set(item, rest, new);
    }
    if !target.is_object() {
        *target = Value::Object(Default::default());
    }
    if let Some(map) = target.as_object_mut() {
        set(map.entry(step.to_string()).or_insert(Value::Null), rest, new);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_behind_the_end_of_a_list_is_refused() {
        let spec = json!({"faults": [{"at_s": 1}]});
        assert_eq!(within_lists(&spec, &["faults", "0", "for_s"]), Ok(()));
        let refused = within_lists(&spec, &["faults", "1", "at_s"]);
        assert!(refused.is_err_and(|why| why.contains("found index 1, but the list has 1")));
    }

    #[test]
    fn a_field_is_found_in_its_block() {
        for (field, path) in [
            ("strategies", Some("cluster.strategies")),
            ("compaction", Some("cluster.strategies.compaction")),
            ("r", Some("cluster.replication.r")),
            ("rate", Some("load.rate")),
            ("colour", None),
        ] {
            assert_eq!(path_of(field).as_deref(), path);
        }
    }

    #[test]
    fn a_path_creates_the_maps_on_its_way() {
        let mut value = serde_json::json!({"load": {"rate": 1}});
        set(&mut value, &["load", "rate"], 2.into());
        set(&mut value, &["cluster", "engine", "lsm", "sync"], "never".into());
        let expected = serde_json::json!({
            "load": {"rate": 2}, "cluster": {"engine": {"lsm": {"sync": "never"}}}
        });
        assert_eq!(value, expected);
    }
}
