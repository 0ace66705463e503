//! The node files of a simulated cluster, and how operators edit them.

use super::{Planned, World, index};
use crate::disk::Durability;
use quorate_api::Level;
use quorate_api::keyspace::Keyspace;
use quorate_config::{Found, Replication};
use quorate_strategies::NodeId;

#[derive(Clone, Debug, Default)]
pub(crate) struct Files {
    /// None: an empty founder starts at once, as with `--new-cluster`.
    pub found: Option<Found>,
    /// Whether the founders' files have got their `cluster_id` since the first start.
    pub names_cluster: bool,
    /// An empty start loses only the engine's files, like a salvage that can save nothing.
    pub keeps_identity: bool,
    /// Those that no start has read yet, in the order of their times.
    pub edits: Vec<Edit>,
    /// Those that are in effect.
    pub applied: Vec<Edit>,
    pub orders: Vec<Planned>,
    /// How often an operator admits disks and acknowledges losses. None: he never does.
    pub consent_us: Option<u64>,
    /// How long another thread needs for a placement. None: nodes compute it when they need it.
    pub placing: Option<quorate_faults::Delay>,
    /// How long another thread needs for a program. None: atomic operations stay as they are.
    pub programs: Option<quorate_faults::Delay>,
    pub blocks: super::blocks::Blocks,
}

/// It takes effect at the node's first start after its time.
#[derive(Clone, Debug)]
pub(crate) struct Edit {
    pub node: NodeId,
    pub at_us: u64,
    pub setting: Setting,
}

#[derive(Clone, Debug)]
pub(crate) enum Setting {
    R(Level),
    W(Level),
    Sync(Durability),
    Keyspace(Keyspace),
}

impl Files {
    pub(crate) fn levels_differ(&self) -> bool {
        self.applied.iter().any(|it| matches!(it.setting, Setting::R(_) | Setting::W(_)))
    }

    /// The keyspaces that were added to the file of a node.
    pub fn declared(&self, node: NodeId) -> impl Iterator<Item = &Keyspace> {
        self.applied.iter().filter(move |it| it.node == node).filter_map(|it| match &it.setting {
            Setting::Keyspace(keyspace) => Some(keyspace),
            _ => None,
        })
    }
}

impl World {
    pub(super) fn read_file(&mut self, id: NodeId) {
        let machine = &mut self.machines[index(id)];
        for edit in self.files.edits.extract_if(.., |it| it.node == id && it.at_us <= self.now_us) {
            match edit.setting {
                Setting::R(level) => machine.settings.replication.r = level,
                Setting::W(level) => machine.settings.replication.w = level,
                Setting::Sync(new) => (machine.durability, machine.disk.durability) = (new, new),
                Setting::Keyspace(_) => {}
            }
            self.files.applied.push(edit);
        }
    }

    /// As of the last start of a node.
    pub(crate) fn replication_of(&self, id: NodeId) -> &Replication {
        self.machine(id).map_or(&self.config.cluster.replication, |it| &it.settings.replication)
    }
}
