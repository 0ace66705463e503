//! What the node file makes of data of format 1, which does not record its own settings.

use super::header::Node;
use super::is_current;
use super::legacy::{self, Shape};
use super::rewrite::Progress;
use crate::layout::Layout;
use quorate_config::NodeConfig;
use quorate_engine::EngineError;
use quorate_engine::wal::MAX_KEY_BYTES;
use quorate_protocol::topology::{ClusterState, SYSTEM_PREFIX};
use quorate_protocol::{Routing, Settings};
use quorate_strategies::Topology;
use quorate_strategies::conflict::Record;
use quorate_strategies::partitioning::Placement;
use serde_json::{Value, json};
use std::ops::ControlFlow::{Break, Continue};
use std::path::Path;

/// A hint puts 18 bytes before a key.
const KEY_BYTES: usize = MAX_KEY_BYTES - 18;

pub struct Plan<'a> {
    config: &'a NodeConfig,
    before: Option<Node>,
    shape: Option<Shape>,
    /// Finds the owners that format 1 gave a key.
    pub routing: Routing,
    /// If the owners differ today: the change of the topology that moves the keys. Every node
    /// derives the same one from its file, so it needs no agreement.
    pub moves: Option<ClusterState>,
}

/// Why a record cannot be served with the node file.
#[derive(Clone, Copy, Debug, thiserror::Error)]
pub enum Misfit {
    #[error("is damaged")]
    Malformed,
    #[error("belongs to other nodes with these `members`, `n` and `partitioning`")]
    NotOwned,
    #[error("was written with another `conflict` strategy")]
    OtherResolver,
    #[error("has a prefix that is listed in `linearizable`")]
    Linearizable,
    #[error("has a prefix that is reserved for the cluster")]
    Reserved,
    #[error("is longer than {KEY_BYTES} bytes")]
    TooLong,
}

/// What a pass over the old engine has found. Overwritten records count, too.
#[derive(Default)]
pub struct Survey {
    pub records: u64,
    pub bytes: u64,
    pub misfits: u64,
    pub first_misfit: Option<String>,
}

impl<'a> Plan<'a> {
    pub fn new(config: &'a NodeConfig, before: Option<Node>) -> Plan<'a> {
        let mut settings = Settings::from_config(config, 0);
        let new = Topology::new(2, settings.topology.members.clone());
        let old = Topology::new(2, legacy::members(&new));
        let partitioner = settings.partitioning.build();
        let [was, is] = [&old, &new].map(|it| partitioner.place(it, settings.replication.n));
        (settings.topology, settings.next) = (old, Some(new));
        let moves = (!Placement::moves(&was, &is).is_empty()).then(|| ClusterState::of(&settings));
        let (shape, routing) = (Shape::of(&settings.conflict), Routing::new(&settings));
        Plan { config, before, shape, routing, moves }
    }

    /// Whether the engine has all that its node has acknowledged. A snapshot does not.
    pub fn is_complete(&self) -> bool {
        self.before.as_ref().is_some_and(|node| node.format == 1 && !node.restored)
    }

    /// An identity of format 3.
    pub fn identity(&self, members: Option<&ClusterState>) -> Value {
        let boot = self.before.as_ref().map(|node| (node.incarnation, node.actor));
        let (incarnation, actor) = boot.unwrap_or_default();
        // The old data is in no keyspace. Those of the file are created later, with their check.
        let mut layout = Layout::of(self.config);
        layout.shared.keyspaces.clear();
        json!({
            "format": 3,
            "id": self.config.id,
            "incarnation": incarnation,
            "actor": actor,
            "layout": layout,
            "members": members,
        })
    }

    /// Whether a key can hold an ordinary record.
    pub fn check_key(&self, key: &[u8]) -> Result<(), Misfit> {
        if key.starts_with(SYSTEM_PREFIX) {
            Err(Misfit::Reserved)
        } else if key.len() > KEY_BYTES {
            Err(Misfit::TooLong)
        } else if self.config.cluster.replication.is_linearizable(key) {
            Err(Misfit::Linearizable)
        } else {
            Ok(())
        }
    }

    /// The record in format 3. With `force`, it may be of another resolver.
    pub fn convert(&self, key: &[u8], value: &[u8], force: bool) -> Result<Record, Misfit> {
        let (record, shape) = legacy::record(value).ok_or(Misfit::Malformed)?;
        self.check_key(key)?;
        if !self.routing.owners(key).contains(&self.config.id) {
            // The node would delete it.
            Err(Misfit::NotOwned)
        } else if Some(shape) != self.shape && !force {
            Err(Misfit::OtherResolver)
        } else {
            Ok(record)
        }
    }

    /// None if the engine turns out to be of a later format.
    pub fn survey(&self, source: &Path) -> Result<Option<Survey>, EngineError> {
        let (mut survey, mut is_old) = (Survey::default(), true);
        let mut progress = Progress::start("checking the data", None);
        legacy::read(source, &mut |key, value| {
            let Some(value) = value else { return Ok(Continue(())) };
            progress.advance();
            survey.records += 1;
            match self.convert(key, value, false) {
                Ok(record) => {
                    let keys = 1 + usize::from(record.ends_at_ms().is_some());
                    survey.bytes += (keys * key.len() + record.bytes().len()) as u64;
                }
                Err(_) if is_current(key, value) => is_old = false,
                Err(misfit) => {
                    let shown = key[..key.len().min(64)].escape_ascii();
                    survey.first_misfit.get_or_insert_with(|| format!("\"{shown}\" {misfit}"));
                    survey.misfits += 1;
                    survey.bytes += (key.len() + value.len()) as u64;
                }
            }
            Ok(if is_old { Continue(()) } else { Break(()) })
        })?;
        Ok(is_old.then_some(survey))
    }
}
