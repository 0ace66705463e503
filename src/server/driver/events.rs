//! Logs the events of the node.

use super::Driver;
use quorate_protocol::Event;

impl Driver {
    pub(super) fn log_event(&mut self, event: Event) {
        // The laboratory takes detection times from the lines with `monotonic_us`.
        let now = crate::system::clocks::machine_us;
        match &event {
            Event::PeerUp { peer } => tracing::info!(%peer, monotonic_us = now(), "peer is up"),
            Event::PeerHeard { peer } => {
                tracing::info!(%peer, monotonic_us = now(), "peer is heard again")
            }
            Event::PeerSuspect { peer, score } => {
                tracing::info!(%peer, score, "peer is suspect");
            }
            Event::PeerDown { peer } => tracing::warn!(%peer, monotonic_us = now(), "peer is down"),
            Event::PeerFailed { peer } => {
                tracing::error!(%peer, "peer has failed: remove or replace it");
            }
            Event::PeerDeaf { peer } => {
                tracing::warn!(
                    %peer,
                    monotonic_us = now(),
                    "peer has not confirmed this node's heartbeats and gets no requests until it \
                     does; this is normal just after a restart"
                );
            }
            Event::ClockDrift { peer, ahead_ms } => {
                self.state.stats.drifts += 1;
                if self.state.stats.drifts.is_power_of_two() {
                    tracing::warn!(%peer, ahead_ms, "dropped batches: the peer's clock is ahead");
                }
            }
            Event::Paused { late_ms } => tracing::warn!(late_ms, "this node had paused"),
            Event::Reached(branch) => tracing::debug!("{}", branch.name()),
            Event::TopologyChanged { epoch } => tracing::info!(epoch, "the topology has changed"),
            Event::TooLarge { key } => {
                tracing::error!(
                    ?key,
                    "cannot take over a key: its siblings are too large together; read it at level \
                     `one` and write it with that version, or delete it"
                )
            }
            Event::Bootstrapped if !self.node.cluster_state().has(self.shared.id()) => {}
            Event::Bootstrapped if self.node.agreement().is_some_and(|it| it.loss.is_some()) => {
                tracing::info!("received what the others have left of this node's data")
            }
            Event::Bootstrapped => {
                tracing::info!("received all data that this node owns from the others")
            }
            Event::OutdatedDisk => tracing::warn!(
                "this data folder lacks writes that its node has acknowledged, as an old copy \
                 does; reading all data from the others"
            ),
            Event::NewerSelfSeen { incarnation: it } if self.state.newer_self == Some(*it) => {}
            Event::NewerSelfSeen { incarnation } => {
                self.state.newer_self = Some(*incarnation);
                tracing::error!(
                    incarnation,
                    "another process uses the id of this node, or its data \
                    folder was restored from a copy"
                );
            }
        }
        self.publish_ready();
    }
}
