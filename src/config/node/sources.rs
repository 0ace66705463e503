//! A node's settings from an optional file, with overrides from flags and the environment.

use crate::cluster::memory;
use crate::{EngineConfig, NodeConfig, Profile};
use quorate_schema::OutOfRange;
use quorate_schema::yaml::{self, Malformed};
use serde_json::{Map, Value, json};
use std::path::{Path, PathBuf};
use std::str::FromStr;

/// The default of `limits.key_bytes` with the Redis profile. Caches put whole URLs into their keys.
const REDIS_KEY_BYTES: usize = 4_096;

/// Why a configuration cannot be taken. The text says where, what was found, and what is allowed.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    #[error("{path}: {source}")]
    Read { path: String, source: std::io::Error },
    #[error("{path}{}{}: {}", line_suffix(.malformed.line), field_prefix(&.malformed.field),
        .malformed.message)]
    Parse { path: String, malformed: Malformed },
    #[error("{path}: {refused}")]
    Invalid { path: String, refused: OutOfRange },
}

fn line_suffix(line: Option<usize>) -> String {
    line.map(|line| format!(":{line}")).unwrap_or_default()
}

fn field_prefix(field: &str) -> String {
    if field.is_empty() { String::new() } else { format!(": {field}") }
}

/// A new value for one setting. As text it is `PATH=VALUE`, with the value in YAML.
#[derive(Clone, Debug, PartialEq)]
pub struct Override {
    path: String,
    value: Value,
}

impl Override {
    /// `path` has field names and list indexes, separated by dots.
    pub fn new(path: &str, value: impl Into<Value>) -> Override {
        Override { path: path.to_string(), value: value.into() }
    }

    fn apply(&self, mut place: &mut Value) -> Result<(), OutOfRange> {
        for name in self.path.split('.') {
            place = match place {
                Value::Array(items) => {
                    let allowed = format!("a list index below {}", items.len());
                    let item = name.parse::<usize>().ok().and_then(|index| items.get_mut(index));
                    item.ok_or_else(|| OutOfRange::new(&*self.path, format!("at {name}"), allowed))?
                }
                Value::Object(fields) => fields.entry(name).or_insert(Value::Null),
                scalar => {
                    *scalar = Value::Null;
                    &mut scalar[name]
                }
            };
        }
        place.clone_from(&self.value);
        Ok(())
    }
}

impl FromStr for Override {
    type Err = String;

    fn from_str(text: &str) -> Result<Override, String> {
        let parts = text.split_once('=').filter(|(path, _)| !path.split('.').any(str::is_empty));
        let (path, value) = parts.ok_or("expected PATH=VALUE, e.g. cluster.timing.hedge_ms=20")?;
        let parsed = yaml::read::<Value>(value).map_err(|it| Malformed::new(value, &it).message)?;
        Ok(Override::new(path, parsed))
    }
}

/// Where a node's settings come from. The default is a single node on loopback.
#[derive(Clone, Debug, Default)]
pub struct Sources {
    pub file: Option<PathBuf>,
    /// Applied to the file, in order.
    pub overrides: Vec<Override>,
    /// Fields of this node's entry in `members`. With them, a node that is not listed there joins
    /// those that are.
    pub member: Map<String, Value>,
    /// The machine's memory. Without it, `limits.memory_mib` has no default.
    pub machine_bytes: Option<u64>,
}

impl Sources {
    /// Only this file.
    pub fn from_file(file: impl Into<PathBuf>) -> Sources {
        Sources { file: Some(file.into()), ..Sources::default() }
    }

    /// Reads, merges and checks the settings. Relative paths are relative to the file.
    pub fn load(&self) -> Result<NodeConfig, ConfigError> {
        let (mut config, text) = self.load_with_text()?;
        let document = yaml::read(&text).unwrap_or_default();
        let default = memory::default_mib(&document, self.machine_bytes);
        // `btree` needs a disk reserve that grows with its cache.
        let default = default.filter(|_| matches!(config.cluster.engine, EngineConfig::Lsm(_)));
        config.cluster.limits.memory_mib = config.cluster.limits.memory_mib.or(default);
        if document["cluster"]["limits"].get("buffer_mib").is_none() {
            let limits = &mut config.cluster.limits;
            limits.buffer_mib = memory::default_buffer_mib(limits);
        }
        let has_profile = config.cluster.profile == Some(Profile::Redis);
        if has_profile && document["cluster"]["limits"].get("key_bytes").is_none() {
            config.cluster.limits.key_bytes = REDIS_KEY_BYTES;
        }
        Ok(config)
    }

    fn load_with_text(&self) -> Result<(NodeConfig, String), ConfigError> {
        let text = self.plain_file().map_or_else(|| self.merged(), read_text)?;
        let mut config: NodeConfig = yaml::read(&text).map_err(|error| {
            let mut malformed = Malformed::new(&text, &error);
            // The user has never seen the merged text.
            malformed.line = malformed.line.filter(|_| self.plain_file().is_some());
            ConfigError::Parse { path: self.name(), malformed }
        })?;
        config.cluster.apply_profile();
        config.check().map_err(|it| self.invalid(it))?;
        if let Some(folder) = self.file.as_deref().and_then(Path::parent) {
            config.data = folder.join(&config.data);
            config.cluster.resolve_paths(folder);
        }
        Ok((config, text))
    }

    /// The file, if nothing overrides it.
    fn plain_file(&self) -> Option<&Path> {
        self.file.as_deref().filter(|_| self.overrides.is_empty() && self.member.is_empty())
    }

    /// Whether an override sets this path, or a block that contains it.
    pub fn is_overridden(&self, path: &str) -> bool {
        let mut rests = self.overrides.iter().filter_map(|it| path.strip_prefix(&it.path));
        rests.any(|rest| rest.is_empty() || rest.starts_with('.'))
    }

    /// The merged settings as YAML, unchecked.
    pub fn merged(&self) -> Result<String, ConfigError> {
        let mut document = match &self.file {
            Some(file) => read_partial(file)?,
            None => json!({"id": 1, "data": "quorate-data"}),
        };
        let mut all = self.overrides.iter();
        all.try_for_each(|it| it.apply(&mut document)).map_err(|it| self.invalid(it))?;
        if self.file.is_none() && document.get("members").is_none() {
            stand_alone(&mut document).map_err(|it| self.invalid(it))?;
        }
        if !self.member.is_empty() {
            self.place_member(&mut document);
        }
        // JSON is YAML too, only harder to read.
        Ok(serde_yaml::to_string(&document).unwrap_or_else(|_| document.to_string()))
    }

    fn place_member(&self, document: &mut Value) {
        let id = document["id"].clone();
        let mut members = document["members"].as_array().cloned().unwrap_or_default();
        if members.iter().all(|member| member["id"] != id) {
            if !joins(document) {
                document["join"] = members.iter().map(|member| member["grpc"].clone()).collect();
            }
            members = vec![json!({ "id": id })];
        }
        let own = members.iter_mut().filter(|it| it["id"] == id).filter_map(Value::as_object_mut);
        own.for_each(|own| own.extend(self.member.clone()));
        document["members"] = members.into();
    }

    fn name(&self) -> String {
        if let Some(file) = self.plain_file() {
            return file.display().to_string();
        }
        let with_file = |file: &PathBuf| format!("{} with flags and variables", file.display());
        self.file.as_ref().map_or("flags and variables".to_string(), with_file)
    }

    fn invalid(&self, refused: OutOfRange) -> ConfigError {
        ConfigError::Invalid { path: self.name(), refused }
    }
}

fn joins(document: &Value) -> bool {
    document["join"].as_array().is_some_and(|seeds| !seeds.is_empty())
}

fn stand_alone(document: &mut Value) -> Result<(), OutOfRange> {
    let own = json!({"id": document["id"], "grpc": "127.0.0.1:7101", "http": "127.0.0.1:7201"});
    document["members"] = json!([own]);
    // The default must not replace a mistake either.
    let (cluster, replication) = (&document["cluster"], &document["cluster"]["replication"]);
    let are_maps = [cluster, replication].iter().all(|it| it.is_null() || it.is_object());
    let founds = !joins(document) && document["cluster_id"].is_null();
    if !founds || !are_maps || replication.get("n").is_some() {
        return Ok(());
    }
    Override::new("cluster.replication.n", 1).apply(document)
}

fn read_text(file: &Path) -> Result<String, ConfigError> {
    quorate_schema::text::read_file(file)
        .map_err(|source| ConfigError::Read { path: file.display().to_string(), source })
}

/// Reads a file that may lack required fields. Other mistakes are reported with their lines.
fn read_partial(file: &Path) -> Result<Value, ConfigError> {
    let path = || file.display().to_string();
    let text = read_text(file)?;
    let malformed = |it| ConfigError::Parse { path: path(), malformed: Malformed::new(&text, &it) };
    if let Err(error) = yaml::read::<NodeConfig>(&text)
        && !matches!(error.without_snippet(), serde_yaml::Error::SerdeMissingField { .. })
    {
        return Err(malformed(error));
    }
    yaml::read(&text).map(Value::Object).map_err(malformed)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    const SHARED: &str = "data: d
members:
  - {id: 1, grpc: 'a:1', http: 'a:2', rack: 1}
  - {id: 2, grpc: '[::1]:1', http: 'b:2', rack: no}
cluster: {replication: {n: 2}, engine: lsm}
";

    fn load(text: &str, overrides: &[&str], member: Value) -> Result<NodeConfig, String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, text).unwrap();
        let overrides =
            overrides.iter().map(|it| it.parse()).collect::<Result<Vec<Override>, String>>()?;
        let member = member.as_object().cloned().unwrap();
        let sources =
            Sources { file: Some(file.path().into()), overrides, member, ..Sources::default() };
        sources.load().map_err(|error| error.to_string())
    }

    #[test]
    fn the_default_is_one_durable_node_on_loopback() {
        let config = Sources::default().load().unwrap();
        assert_eq!(config.listens_at().unwrap().0.to_string(), "127.0.0.1:7101");
        assert_eq!(config.cluster.engine.sync().unwrap().0, crate::SyncPolicy::Always);
        assert_eq!((config.cluster.replication.n, config.data), (1, "quorate-data".into()));
    }

    #[test]
    fn overrides_equal_an_edit_of_the_file_however_it_was_saved() {
        let edited = SHARED.replace("lsm", "{lsm: {sync: never}}").replace("b:2", "c:2");
        let expected = load(&format!("id: 2\n{edited}"), &[], json!({})).unwrap();
        let overrides = ["id=1", "id=2", "cluster.engine.lsm.sync=never", "members.1.http=c:2"];
        for text in [SHARED.to_string(), format!("\u{feff}{}", SHARED.replace('\n', "\r\n"))] {
            assert_eq!(load(&text, &overrides, json!({})).unwrap(), expected);
        }
    }

    #[test]
    fn an_unlisted_node_with_addresses_joins_the_listed_ones() {
        let config = load(SHARED, &["id=3"], json!({"grpc": "c:1", "http": "c:2"})).unwrap();
        assert_eq!((config.members.len(), config.join.len()), (1, 2));
        let config = load(SHARED, &["id=1"], json!({"grpc": "a:1"})).unwrap();
        assert_eq!((config.members.len(), config.join.len()), (2, 0));
    }

    #[test]
    fn mistakes_are_reported_with_their_place() {
        for (change, said) in [
            ("id=3", "`id` is 3; allowed: 1, 2"),
            ("cluster.timing.hedge=1", "unknown field `hedge`"),
            ("cluster.timing.hedge_ms=x", "variables: cluster.timing.hedge_ms: found `x`"),
            ("members.2.rack=a", "a list index below 2"),
            ("a..b=1", "expected PATH=VALUE"),
        ] {
            let error = load(SHARED, &["id=1", change], json!({})).unwrap_err();
            assert!(error.contains(said), "{change}: {error}");
        }
        let error = load(&SHARED.replace("engine", "egine"), &["id=1"], json!({})).unwrap_err();
        assert!(error.contains(":5: unknown field `egine`"), "{error}");
    }

    #[test]
    fn no_value_of_the_wrong_shape_panics() {
        for path in ["id", "id.x", "members", "members.0", "join", "cluster", "cluster.replication"]
        {
            for value in ["-1", "[[1]]", "{x: 1}"] {
                let change = format!("{path}={value}");
                let overrides = vec![change.parse().unwrap()];
                assert!(Sources { overrides, ..Sources::default() }.load().is_err(), "{change}");
                assert!(load(SHARED, &[&change], json!({"rack": "a"})).is_err(), "{change}");
            }
        }
    }
}
