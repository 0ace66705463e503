//! The fields `hosts`, `launcher`, `place` and `with_hosts`.

use super::launcher::Launcher;
use super::parse::Source;
use super::spec::{Backend, Experiment};
use crate::common::error::SpecError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::net::IpAddr;

/// Which hosts run nodes, and which generate load. With only one list, the other hosts take the
/// other role.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Place {
    /// Hosts for the nodes, used round-robin. Default: all.
    pub nodes: Vec<HostRef>,
    /// Hosts that share the load. Default: the last one.
    pub load: Vec<HostRef>,
}

/// A host's name, or its position in the list of hosts, from 1.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "invalid host; allowed: a name, or a position in `hosts`")]
pub enum HostRef {
    Position(usize),
    Name(String),
}

/// One item of `hosts`.
#[derive(Clone, Debug)]
pub struct Entry {
    pub name: String,
    pub address: Option<String>,
}

/// No shell or launcher gives such a word a meaning.
fn is_plain(word: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._-@:".contains(c);
    word.len() <= 253 && !word.starts_with(['-', '.']) && word.chars().all(is_allowed)
}

pub fn entries(hosts: &[String]) -> Result<Vec<Entry>, String> {
    let mut all: Vec<Entry> = Vec::new();
    for text in hosts.iter().map(|it| it.trim()) {
        let (name, address) = text.split_once('=').map_or((text, None), |it| (it.0, Some(it.1)));
        if !address.into_iter().chain([name]).all(|it| !it.is_empty() && is_plain(it)) {
            return Err(format!(
                "found {text:?}; allowed: NAME or NAME=ADDRESS, made of letters, digits and \
                 `._-@:`, and not starting with `-` or `.`. List each host: ranges are not \
                 expanded"
            ));
        } else if address.unwrap_or(name).parse().is_ok_and(|it: IpAddr| it.is_unspecified()) {
            return Err(format!("found {text:?}; allowed: the address of one interface"));
        } else if all.iter().any(|it| it.name == name) {
            return Err(format!("found `{name}` twice; allowed: each host once"));
        }
        all.push(Entry { name: name.to_string(), address: address.map(String::from) });
    }
    Ok(all)
}

impl Place {
    /// The indexes of the node hosts and of the load hosts. `hosts` must not be empty.
    pub fn resolve(&self, hosts: &[Entry]) -> Result<(Vec<usize>, Vec<usize>), String> {
        let (count, names) = (hosts.len(), Vec::from_iter(hosts.iter().map(|it| &it.name[..])));
        let index = |host: &HostRef| {
            let found = match host {
                HostRef::Position(position) => position.checked_sub(1).filter(|it| *it < count),
                HostRef::Name(name) => names.iter().position(|it| it == name),
            };
            let (host, names) = (serde_json::json!(host), names.join(", "));
            found.ok_or(format!("found {host}; allowed: {names}, or a position from 1 to {count}"))
        };
        let nodes: Vec<usize> = self.nodes.iter().map(index).collect::<Result<_, _>>()?;
        let load: Vec<usize> = self.load.iter().map(index).collect::<Result<_, _>>()?;
        if let Some(at) = (0..load.len()).find(|at| load[..*at].contains(&load[*at])) {
            return Err(format!("found `{}` twice in `load`; allowed: once", names[load[at]]));
        }
        let choose = |own: &[usize], other: &[usize], default: Vec<usize>| {
            let rest = (0..count).filter(|it| !other.is_empty() && !other.contains(it)).collect();
            [own.to_vec(), rest].into_iter().find(|it| !it.is_empty()).unwrap_or(default)
        };
        Ok((choose(&nodes, &load, (0..count).collect()), choose(&load, &nodes, vec![count - 1])))
    }
}

impl Experiment {
    /// Whether the trials run on agents that a launcher starts.
    pub fn uses_hosts(&self) -> bool {
        !self.hosts.is_empty() || self.launcher.is_some()
    }

    /// Where the trials would run, as far as that is known without a launcher.
    pub fn describe_hosts(&self) -> Option<String> {
        let launcher = self.uses_hosts().then(|| self.launcher.as_deref().unwrap_or("ssh"))?;
        let hosts = entries(&self.hosts).ok()?;
        if hosts.is_empty() {
            return Some(format!("hosts: those that {launcher} lists"));
        }
        let (nodes, load) = self.place.clone().unwrap_or_default().resolve(&hosts).ok()?;
        let [all, nodes, load] = [(0..hosts.len()).collect(), nodes, load]
            .map(|some| Vec::from_iter(some.iter().map(|at| &hosts[*at].name[..])).join(", "));
        Some(match self.backend {
            Backend::Processes => format!("hosts, by {launcher}: nodes on {nodes}; load on {load}"),
            Backend::Simulation => format!("hosts, by {launcher}: simulations on {all}"),
        })
    }

    /// With hosts, the limit of processes applies to each host, once they are known.
    pub(crate) fn most_nodes(&self) -> u16 {
        if self.uses_hosts() { Backend::Simulation } else { self.backend }.most_nodes()
    }
}

/// Checks what can be checked without starting a launcher.
pub(crate) fn check(source: &Source, spec: &Experiment) -> Result<(), SpecError> {
    let hosts = entries(&spec.hosts).map_err(|why| source.error("hosts", why))?;
    if spec.uses_hosts() {
        let launcher = Launcher::parse(spec.launcher.as_deref(), !hosts.is_empty());
        launcher.map_err(|why| source.error("launcher", why))?;
    }
    if let Some(place) = spec.place.as_ref().filter(|_| !hosts.is_empty()) {
        place.resolve(&hosts).map_err(|why| source.error("place", why))?;
    }
    Ok(())
}

/// Removes `with_hosts` from an experiment, and returns the experiment that it describes.
pub(crate) fn take_variant(
    source: &Source,
    spec: &mut Experiment,
) -> Result<Option<Experiment>, SpecError> {
    let Some(changes) = spec.with_hosts.take() else { return Ok(None) };
    // The file as it was written: a default would be merged with another strategy's name.
    let written = quorate_schema::yaml::read(&source.text);
    let mut value: Value = written.unwrap_or_else(|_| serde_json::json!(spec));
    patch(&mut value, Value::Object(changes));
    let mut variant = source.experiment(value, "").map_err(|error| {
        source.error(format!("with_hosts.{}", error.field).trim_end_matches('.'), error.message)
    })?;
    variant.with_hosts = None;
    Ok(Some(variant))
}

/// JSON Merge Patch: maps merge, null removes, and anything else replaces.
fn patch(target: &mut Value, changes: Value) {
    match (target, changes) {
        (Value::Object(fields), Value::Object(changes)) => {
            for (name, change) in changes {
                match change {
                    Value::Null => drop(fields.shift_remove(&name)),
                    change => patch(fields.entry(name).or_insert(Value::Null), change),
                }
            }
        }
        (target, change) => *target = change,
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_host_name_is_one_plain_word() {
        for good in ["a", " me@n-1.lab ", "a=127.0.0.2", "a=::1"] {
            assert!(entries(&[good.into()]).is_ok(), "{good}");
        }
        let special = " \n\t;&|$`'\"\\*?()<>{}[]!#~/%".chars().map(|c| format!("a{c}b"));
        for bad in special.chain(["", "-v", "..", "a=", "a=0.0.0.0", "a=b=c"].map(String::from)) {
            assert!(entries(&[bad]).unwrap_err().contains("allowed"));
        }
    }

    #[test]
    fn hosts_without_a_role_take_the_other_one() {
        let hosts = entries(&["a", "b", "c"].map(String::from)).unwrap();
        let of = |text| serde_yaml::from_str::<Place>(text).unwrap().resolve(&hosts);
        assert_eq!(of("{}"), Ok((vec![0, 1, 2], vec![2])));
        assert_eq!(of("{load: [a]}"), Ok((vec![1, 2], vec![0])));
        assert_eq!(of("{nodes: [2]}"), Ok((vec![1], vec![0, 2])));
        assert_eq!(of("{load: [a, b, c]}"), Ok((vec![0, 1, 2], vec![0, 1, 2])));
        for bad in ["{load: [d]}", "{nodes: [0]}", "{nodes: [4]}", "{load: [a, 1]}"] {
            assert!(of(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn with_hosts_applies_only_with_hosts_and_below_settings() {
        let text = "{name: x, question: y, backend: simulation, records: 5, phases: {settle_s: 7}, \
                    with_hosts: {backend: null, records: 6, phases: {measure_s: 3}}}";
        let source = Source { file: "x.yaml".into(), text: text.into() };
        assert_eq!(
            crate::settings::parse::read_experiment(&source, &[]).unwrap().backend,
            Backend::Simulation
        );
        let spec = crate::settings::parse::read_experiment(
            &source,
            &["records=9".into(), "hosts=[a]".into()],
        )
        .unwrap();
        assert_eq!((spec.backend, spec.records), (Backend::Processes, Some(9)));
        assert_eq!((spec.phases.settle_s, spec.phases.measure_s), (7.0, 3.0));
        assert_eq!(spec.describe_hosts().unwrap(), "hosts, by ssh: nodes on a; load on a");
    }
}
