//! Notes which features have taken effect in a scenario.

use super::version_order::has_base;
use super::{Checker, VersionOrder, stored};
use crate::explore::coverage::Feature::{self, *};
use crate::scenario::{SentRequest, Statement};
use crate::world::{Crash, World};
use quorate_api::Operation;
use quorate_api::jobs::Job;
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::Detail;
use quorate_config::Timing;
use quorate_protocol::Node;

/// Only an import writes so many keys.
const IMPORTED_KEYS: usize = 20;

impl Checker {
    fn note<const N: usize>(&mut self, features: [(Feature, bool); N]) {
        self.tally.features.extend(features.iter().filter(|it| it.1).map(|it| it.0));
    }

    pub(super) fn note_statement(&mut self, world: &World, statement: &Statement) {
        let emptied = match statement {
            Statement::Start { node, options } => options.empty.then_some(node.0),
            _ => None,
        };
        let is_founder = emptied.is_some_and(|id| id <= self.config.members.into());
        self.note([
            (Rebuild, emptied.is_some()),
            (Snapshot, matches!(statement, Statement::Start { options, .. } if options.restored)),
            (Image, matches!(statement, Statement::Start { options, .. } if options.image)),
            (Search, is_founder && world.files.found.is_some()),
            (PowerCut, matches!(statement, Statement::Crash { how: Crash::PowerCut, .. })),
            (Partition, matches!(statement, Statement::Partition(_))),
        ]);
    }

    pub(super) fn note_success(&mut self, world: &World, sent: &SentRequest) {
        let (key, operation) = (&sent.request.key, &sent.request.operation);
        if let Operation::Scan(scan) = operation {
            let is_backup = scan.detail == Detail::Records;
            return self.note([
                (Scan, true),
                (Backup, is_backup),
                (BoundedScan, scan.is_bounded()),
            ]);
        }
        let is_paxos = self.is_linearizable(sent);
        let (is_set, order) = (self.is_set(key), (!is_paxos).then(|| self.order(key)));
        self.note([
            (Linearizable, is_paxos),
            (Atomics, matches!(operation, Operation::Atomic(_) | Operation::Sum(_))),
            (Ttl, matches!(operation, Operation::Put { ttl_ms: Some(_), .. })),
            (Restore, matches!(operation, Operation::Restore(_))),
            (Counters, order == Some(VersionOrder::Counter)),
            (Siblings, order == Some(VersionOrder::Siblings) && !is_set),
            (NewestSibling, !is_paxos && operation.is_read() && self.hides_siblings(sent)),
            (Sets, is_set),
            (SetTokens, is_set && sent.context.is_some()),
        ]);
        let Some(keyspace) = Keyspace::of(key, world.keyspaces()) else { return };
        let is_founding = world.config().cluster.keyspaces.contains(keyspace);
        let is_declared = world.ids().any(|id| world.files.declared(id).any(|it| it == keyspace));
        self.note([
            (FoundingKeyspace, is_founding),
            (DeclaredKeyspace, is_declared),
            (OnlineKeyspace, !is_founding && !is_declared),
            (NestedKeyspaces, world.keyspaces().iter().filter(|it| it.matches(key)).count() > 1),
            (KeyspaceLevels, keyspace.r.or(keyspace.w).is_some()),
            (KeyspaceTtl, keyspace.ttl_ms.is_some()),
        ]);
    }

    pub(super) fn note_end(&mut self, world: &World) {
        let (config, cluster) = (world.config(), &world.config().cluster);
        let mut outsiders = world.ids().skip(config.members.into());
        let has_grown = outsiders.any(|id| world.boot_of(id).is_some() && !world.has_removed(id));
        let is_named =
            |it: &Node| it.cluster_state().members.iter().any(|it| !it.data_center.is_empty());
        let has_racks = |it: &Node| it.cluster_state().members.iter().any(|it| !it.rack.is_empty());
        let is_refined = |it: &Node| it.agreement().is_some_and(|it| it.refinement > 0);
        let remembers = |it: &Node| it.agreement().is_some_and(|it| !it.placement.is_empty());
        let has_state = world.ids().filter_map(|id| world.node(id)).any(remembers);
        let partitioning = &cluster.strategies.partitioning;
        let strips = |it: &Node| {
            it.job_costs().iter().any(|(job, cost)| *job == Job::Expiry && cost.written.records > 0)
        };
        let counters = self.keys.keys().filter(|it| self.order(it) == VersionOrder::Counter);
        let mut records =
            counters.flat_map(|key| world.ids().flat_map(|id| stored(world, id, key)));
        let is_folded = records.any(|it| has_base(&it));
        self.note([
            (Folding, is_folded),
            (Stripping, world.ids().filter_map(|id| world.node(id)).any(strips)),
            (Sloppy, cluster.replication.sloppy),
            (DataCenters, !config.locations.is_empty()),
            (RemoveFailed, cluster.replication.remove_failed),
            (AntiEntropy, cluster.strategies.repair.name() != "none"),
            (Collection, cluster.timing.grace_ms() < Timing::default().grace_ms()),
            (NoFsync, self.data_loss.loses(Crash::PowerCut)),
            (Join, has_grown),
            (Leave, world.ids().take(config.members.into()).any(|id| world.has_removed(id))),
            (Resize, world.factors.len() > 1),
            (Growth, has_grown && config.members == 1),
            (WrongClock, self.clocks.were_wrong()),
            (ChangedFile, !world.files.applied.is_empty()),
            (
                Naming,
                config.locations.is_empty()
                    && world.ids().filter_map(|id| world.node(id)).any(is_named),
            ),
            (Racks, world.ids().filter_map(|id| world.node(id)).any(has_racks)),
            (Scrub, cluster.timing.scrub_interval_s != Timing::default().scrub_interval_s),
            (Budget, cluster.limits.background_kib_per_s.is_some()),
            (Blocks, world.loads > 0),
            (DamagedBlock, world.damaged_blocks > 0),
            (Placing, world.files.placing.is_some() && world.moved_us > 0),
            (Programs, world.preparations > 0),
            (Refinement, world.ids().filter_map(|id| world.node(id)).any(is_refined)),
            (Ranges, cluster.strategies.partitioning.build().is_ordered()),
            (Tables, ["maglev", "copysets", "bounded_load"].contains(&partitioning.name())),
            (PlacementState, has_state),
            (Rebalance, has_state && partitioning.build().rebalances()),
            (Selection, cluster.strategies.selection != Default::default()),
            (Monitor, world.stats().detector_messages > 0),
            (WeakRepair, !cluster.replication.read_repair.blocks()),
            (Import, self.keys.len() >= IMPORTED_KEYS),
        ]);
    }
}
