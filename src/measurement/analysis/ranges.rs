//! Which requests are for keys with the same owners: they can be served at the same times.

use quorate_experiment::plan::Planned;
use quorate_experiment::settings::target::Owners;
use quorate_strategies::NodeId;
use quorate_workloads::KeyNames;
use std::collections::BTreeMap;

/// The keys of a trial, and who owns them when it begins.
pub struct KeyRanges {
    keys: KeyNames,
    owners: Owners,
    /// The number of each set of owners.
    known: BTreeMap<Vec<NodeId>, usize>,
}

impl KeyRanges {
    /// The keys of a trial, and who owns them when it begins.
    pub fn new(planned: &Planned) -> KeyRanges {
        let Planned { cluster, workload, target, .. } = planned;
        let owners = target.build().owners(cluster);
        KeyRanges { keys: workload.key_names(), owners, known: BTreeMap::new() }
    }

    /// The same number for all records with the same owners, from 0 on.
    pub fn number(&mut self, record: u32) -> usize {
        let mut owners = (self.owners)(&self.keys.name(record.into()));
        owners.sort_unstable();
        let next = self.known.len();
        *self.known.entry(owners).or_insert(next)
    }
}
