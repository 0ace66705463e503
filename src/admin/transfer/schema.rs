//! What the records of a cluster mean: its conflict strategy and its keyspaces.

use super::clock;
use super::session::Session;
use crate::error::{ClusterError, RestoreError};
use quorate_api::Failure;
use quorate_api::cluster::SCANS;
use quorate_api::keyspace::{Keyspace, Purge};
use quorate_config::Timing;
use quorate_strategies::conflict::Resolver;
use quorate_strategies::{Choice, Conflict};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::sync::Arc;

/// The part of a cluster's settings that belongs to its data.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Schema {
    /// The strategy of keys outside all keyspaces, such as `crdt of type pn_counter`.
    pub conflict: String,
    pub keyspaces: Vec<Keyspace>,
}

impl Schema {
    pub(crate) fn is_linearizable(&self, key: &[u8]) -> bool {
        Keyspace::of(key, &self.keyspaces).is_some_and(|it| it.linearizable)
    }

    /// Keys with equal descriptions can exchange records.
    pub(crate) fn describe(&self, key: &[u8]) -> Cow<'_, str> {
        match Keyspace::of(key, &self.keyspaces) {
            Some(Keyspace { linearizable: true, .. }) => "linearizable".into(),
            Some(Keyspace { conflict: Some(conflict), .. }) => {
                match conflict.settings().get("type").and_then(|it| it.as_str()) {
                    Some(data) => format!("{} of type {data}", conflict.name()).into(),
                    None => conflict.name().into(),
                }
            }
            _ => self.conflict.as_str().into(),
        }
    }

    /// Adds those of a backup's keyspaces that it lacks, and returns them. Existing ones stay as
    /// they are, since a cluster of another size may need other levels.
    pub(crate) fn adopt(&mut self, needed: &[Keyspace]) -> Result<Vec<Keyspace>, RestoreError> {
        let before = self.keyspaces.len();
        for keyspace in needed {
            if self.keyspaces.iter().all(|it| it.prefix != keyspace.prefix) {
                keyspace.exists_in(&self.keyspaces).map_err(RestoreError::KeyspaceClash)?;
                self.keyspaces.push(keyspace.clone());
            }
        }
        Ok(self.keyspaces[before..].to_vec())
    }
}

/// A running cluster.
pub struct Description {
    pub cluster_id: u64,
    pub schema: Schema,
    /// Of the agreement.
    pub revision: u64,
    pub purges: Vec<Purge>,
    /// Every tombstone stays for at least so long.
    pub grace_ms: u32,
    /// The prefixes for which the user has the role `admin`. None: no role is needed, or known.
    admin_prefixes: Option<Vec<String>>,
    /// The default strategy with all its settings, as JSON.
    conflict: String,
}

impl Description {
    /// Whether the user has the role `admin` for all keys that begin with this.
    pub fn is_admin_of(&self, prefix: &[u8]) -> bool {
        let all = self.admin_prefixes.as_ref();
        all.is_none_or(|all| all.iter().any(|it| prefix.starts_with(it.as_bytes())))
    }

    /// Waits for a new cluster to activate its features, and sets the [`clock`] by it.
    pub fn of(session: &Session) -> Result<Description, Failure> {
        let mut retries = session.retries();
        loop {
            let asked_us = clock::now_us();
            let members = session.runtime.block_on(session.client.describe_all());
            let agreement = match members.require(SCANS) {
                Ok(agreement) => agreement,
                Err(inactive) => {
                    let (reason, maybe_done) = (inactive.to_string(), false);
                    let failure = Failure::Refused { acks: 0, needed: 0, reason, maybe_done };
                    session.runtime.block_on(retries.after(failure))?;
                    continue;
                }
            };
            let answer = members.nodes.iter().find_map(|(_, answer)| answer.as_ref().ok());
            let conflict = answer.map(|it| it.status.conflict.clone()).unwrap_or_default();
            let settings = agreement.settings.clone();
            let schema =
                Schema { keyspaces: settings.all_keyspaces(), conflict: settings.conflict };
            let admin_prefixes =
                answer.and_then(|it| it.hello.node.as_ref()?.admin_prefixes.clone());
            let (cluster_id, revision) = (agreement.id, agreement.revision);
            let purges = agreement.purges.clone();
            let hellos = members.nodes.iter().filter_map(|(_, it)| Some(&it.as_ref().ok()?.hello));
            let times = Vec::from_iter(hellos.filter_map(|it| it.node.as_ref()?.time));
            let grace_ms = times.iter().map(|it| it.grace_ms).min();
            let grace_ms = grace_ms.unwrap_or_else(|| Timing::default().grace_ms());
            clock::follow(times, asked_us);
            return Ok(Description {
                cluster_id,
                schema,
                revision,
                purges,
                grace_ms,
                admin_prefixes,
                conflict,
            });
        }
    }

    /// The strategy of keys outside all keyspaces.
    pub fn default_conflict(&self) -> Result<Choice<Conflict>, ClusterError> {
        let conflict = quorate_strategies::registry::read_written(&self.conflict);
        conflict.map_err(ClusterError::UnknownStrategy)
    }

    pub fn kinds(&self) -> Kinds {
        let default = self.default_conflict().ok();
        let of = |conflict: Option<&Choice<Conflict>>| {
            conflict
                .or(default.as_ref())
                .map_or(Kind::Unknown, |it| Kind::Merged(it.build().into()))
        };
        let kind = |keyspace: &Keyspace| match keyspace.linearizable {
            true => Kind::Linearizable,
            false => of(keyspace.conflict.as_ref()),
        };
        let keyspaces = self.schema.keyspaces.iter().map(|it| (it.clone(), kind(it)));
        Kinds { default: of(None), keyspaces: keyspaces.collect() }
    }
}

/// How the writes of a key replace each other.
#[derive(Clone)]
pub enum Kind {
    Linearizable,
    Merged(Arc<dyn Resolver>),
    /// By a strategy that this program lacks.
    Unknown,
}

pub struct Kinds {
    default: Kind,
    keyspaces: Vec<(Keyspace, Kind)>,
}

impl Kinds {
    fn find(&self, key: &[u8]) -> Option<&(Keyspace, Kind)> {
        self.keyspaces.iter().filter(|it| it.0.matches(key)).max_by_key(|it| it.0.prefix.len())
    }

    pub fn of(&self, key: &[u8]) -> &Kind {
        self.find(key).map_or(&self.default, |(_, kind)| kind)
    }

    pub fn keyspace(&self, key: &[u8]) -> Option<&Keyspace> {
        self.find(key).map(|(keyspace, _)| keyspace)
    }

    /// Whether a put without a TTL gets one.
    pub fn has_default_ttl(&self, key: &[u8]) -> bool {
        self.keyspace(key).is_some_and(|it| it.ttl_ms.is_some())
    }
}
