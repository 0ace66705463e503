//! Builds the protocol's node from the node file and from what the data folder knows of its
//! cluster. Where the two differ, the folder decides.

use crate::error::ServeError;
use quorate_api::cluster::supported_features;
use quorate_config::{EngineConfig, NodeConfig, Replication};
use quorate_engine::Engine;
use quorate_folder::Identity;
use quorate_folder::layout::{self, Layout};
use quorate_protocol::{BlockSizes, Disk, Node, Now, Output, Settings, Shell, Start};

pub use quorate_protocol::Data;

pub fn settings(
    config: &NodeConfig,
    identity: &Identity,
    seeks: bool,
) -> Result<Settings, ServeError> {
    let boot = identity.boot();
    let mut settings = Settings::from_config(config, boot.actor ^ boot.incarnation);
    identity.apply(&mut settings)?;
    if seeks && config.cluster_id.is_some() {
        // Its file need not describe a cluster that could run.
        let read_repair = settings.replication.read_repair;
        settings.replication = Replication { n: 1, read_repair, ..Replication::default() };
    }
    Ok(settings)
}

pub fn fingerprint(config: &NodeConfig, identity: &Identity) -> u64 {
    identity.fingerprint().unwrap_or_else(|| layout::fingerprint(config, identity.founding()))
}

/// The node, with its first effects.
pub fn node(
    config: &NodeConfig,
    (identity, engine): (&Identity, &dyn Engine),
    settings: Settings,
    data: Data,
    now: Now,
) -> Result<(Node, Output), ServeError> {
    let disk = Disk {
        data,
        age: quorate_protocol::Age::of(engine),
        is_blank: identity.is_blank(),
        may_be_empty: config.cluster.engine == EngineConfig::Memory,
        founding: identity.founding().keyspaces,
        fingerprint: fingerprint(config, identity),
        agreement: identity.agreement(),
        marks: Some(quorate_protocol::Marks::of(engine)),
        suits_paxos: config.cluster.suits_paxos(),
        space: Default::default(),
        is_fenced: identity.is_fenced(),
        outdated_by: identity.outdated_by(),
    };
    // 0.3.0 leaves this cache when it stops, and keeps no journal.
    let lacks_journal = std::fs::remove_file(identity.folder().join("summary")).is_ok();
    // Whatever else changes an engine also marks it as incomplete.
    let is_untouched = matches!(data, Data::Whole | Data::Partial) && !lacks_journal;
    let start = Start {
        settings,
        routing: None,
        boot: identity.boot(),
        features: supported_features(),
        declared: Layout::of(config).shared.all_keyspaces(),
        disk,
        shell: Shell {
            uptime: crate::system::clocks::uptime(now),
            computes_placements: true,
            blocks: Some(block_sizes(config)),
            explains_requests: true,
            ..Shell::default()
        },
    };
    let mut output = Output::default();
    let mut node = Node::start(start, now, &mut output)?;
    let previous = identity.last_stop.filter(|_| is_untouched).map(|(actor, _)| actor);
    let has_disk = config.cluster.engine != EngineConfig::Memory;
    if has_disk && !node.resume_journal(engine, previous) {
        tracing::warn!(
            "the saved Merkle summary is damaged, stale, of another folder or of other `repair` \
             settings; rebuilding it"
        );
    }
    Ok((node, output))
}

/// The blocks that wait or are being loaded take up to three tables of memory.
fn block_sizes(config: &NodeConfig) -> BlockSizes {
    let (usual, limits) = (BlockSizes::USUAL, &config.cluster.limits);
    let table_bytes = limits.queue_bytes(usual.table_bytes * 3) / 3;
    let loaders =
        if matches!(config.cluster.engine, EngineConfig::Lsm(_)) { usual.loaders } else { 0 };
    BlockSizes { block_bytes: usual.block_bytes.min(table_bytes / 4), table_bytes, loaders }
}
