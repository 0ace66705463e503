//! Builds the protocol's node from the node file and from what the data folder knows of its
//! cluster. Where the two differ, the folder decides.

use super::ServeError;
use super::identity::Identity;
use super::layout::{self, Layout};
use quorate_api::cluster::supported_features;
use quorate_config::{NodeSetup, Replication};
use quorate_protocol::{Effect, Node, Now, Settings, Setup};

/// What the engine holds at the start.
#[derive(Clone, Copy, PartialEq)]
pub enum Data {
    Whole,
    /// Acknowledged writes may have counted on what it lacks.
    Lost,
    /// It has read a part of its data from the others, and has lost nothing since.
    Partial,
    /// The node has never run.
    Unused,
}

pub fn settings(
    config: &NodeSetup,
    identity: &Identity,
    seeks: bool,
) -> Result<Settings, ServeError> {
    let boot = identity.boot();
    let mut settings = Settings::from_config(config, boot.actor ^ boot.incarnation);
    identity.apply(&mut settings)?;
    if seeks && config.cluster_id.is_some() {
        // Its file need not describe a cluster that could run.
        settings.replication = Replication { n: 1, ..Replication::default() };
    }
    Ok(settings)
}

pub fn fingerprint(config: &NodeSetup, identity: &Identity) -> u64 {
    identity.fingerprint().unwrap_or_else(|| layout::fingerprint(config, identity.founding()))
}

/// The node, with its first effects.
pub fn node(
    config: &NodeSetup,
    identity: &Identity,
    settings: Settings,
    data: Data,
    now: Now,
) -> Result<(Node, Vec<Effect>), ServeError> {
    let (setup, mut effects) = (Setup::new(settings, config.extras.cluster.clone()), Vec::new());
    let mut node = Node::from_setup(setup, None, identity.boot(), now, &mut effects)?;
    node.follows(identity.starts());
    node.found_keyspaces(&identity.founding().keyspaces);
    node.negotiate(supported_features(), fingerprint(config, identity), identity.agreement());
    node.declare_keyspaces(Layout::of(config).shared.all_keyspaces(), config.cluster.suits_paxos());
    node.offload_placements();
    node.record_steps();
    super::summary_file::restore(identity, data, &mut node);
    match data {
        Data::Whole => {}
        Data::Lost | Data::Partial => node.bootstrap(now, &mut effects),
        Data::Unused => node.bootstrap_at_once(now, &mut effects),
    }
    Ok((node, effects))
}
