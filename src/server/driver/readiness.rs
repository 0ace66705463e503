//! Decides when clients are let in, and what health checks are told.

use super::Driver;
use crate::node::shared::SEEKING;
use quorate_protocol::Health;

/// How long clients wait for a node that is still reading its data from the others.
const FILLS_US: u64 = 10_000_000;

/// How long they wait for peers that do not hear this node. A peer's first heartbeats may have been
/// sent before this node's own link to it was up.
const CONFIRMS_US: u64 = 2_000_000;

impl Driver {
    /// A node that has just started knows of no living peer, and would refuse requests that the
    /// cluster can serve. So it lets clients in when it is ready, or has given up on its peers. In
    /// a new cluster all owners are empty at first, and find out within moments that there is
    /// nothing to read.
    pub(super) fn publish_ready(&mut self) {
        if self.state.search.is_some() {
            self.shared.set_serving(Some(SEEKING));
            return self.shared.set_ready(Some(SEEKING));
        }
        let why_not = self.node.why_not_ready().or_else(|| {
            let is_early = !self.shared.is_open() && !self.node.knows_its_peers();
            is_early.then_some("most owners of some range have not been heard yet")
        });
        let now_us = self.now.mono_us;
        let age_us = now_us.saturating_sub(*self.state.started_us.get_or_insert(now_us));
        let is_awaited = |id| match self.node.health(id) {
            Health::Deaf => age_us < CONFIRMS_US,
            health => health == Health::Unheard,
        };
        let is_creating = self.node.awaits_keyspaces() && age_us < FILLS_US;
        let why_not = why_not.or(is_creating.then_some("creating the keyspaces of the node file"));
        let ready = why_not.is_none();
        let is_filling = is_creating || self.node.is_bootstrapping() && age_us < FILLS_US;
        for why in self.node.refused_keyspaces().iter().skip(self.state.logged_refusals) {
            tracing::warn!("ignoring a keyspace of the node file: {why}");
            self.state.logged_refusals += 1;
        }
        if !self.shared.is_open() && (ready || !is_filling && !self.peers.ids().any(is_awaited)) {
            self.shared.open();
            match why_not {
                None => tracing::info!("accepting requests of clients"),
                Some(why) => tracing::info!("answering clients, but not ready: {why}"),
            }
        }
        // First, since the reason may ask for a restart.
        if let Some(Err(error)) = self.node.superseded_by().map(|it| self.identity.go_above(it)) {
            tracing::warn!("cannot note the incarnation that the others know: {error}");
        }
        let hangs = self.storage.hangs().then_some(crate::storage::HANGS);
        let why_not_serving = why_not.and_then(|why| match self.shared.is_open() {
            true => self.node.why_not_serving().or(self.isolation().map(|_| why)),
            false => Some(why),
        });
        self.shared.set_serving(why_not_serving.or(hangs));
        self.shared.set_ready(why_not.or(hangs));
    }
}
