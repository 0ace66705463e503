//! What a recovery means for the links of a survivor, and for the folder of a fenced node.

use super::Driver;
use crate::peers::REMOVED;
use quorate_api::Header;
use quorate_protocol::topology::{ClusterState, EpochState};
use std::io;

/// Ends a caller's link with the state that shows it that it is no member.
pub(super) fn dismissal(state: &EpochState) -> io::Error {
    io::Error::other(format!("{REMOVED}{}", String::from_utf8_lossy(&state.encode())))
}

impl Driver {
    /// Keeps a link to each member that is not lost.
    pub(super) fn link_to(&mut self, members: &ClusterState) {
        self.peers.withdraw_certificates(members.removed.clone());
        let linked = members.addresses.iter().filter(|(id, _)| !members.removed.contains(id));
        self.peers.set_members(&linked.map(|(id, at)| (*id, at.grpc.clone())).collect());
    }

    /// Those of a new state that the folder does not know yet.
    pub(super) fn log_recoveries(&self, state: &EpochState) {
        let known = self.identity.agreement().map_or(0, |it| it.recoveries.len());
        for recovery in state.recoveries().iter().skip(known) {
            let lost = Vec::from_iter(recovery.lost.iter().map(ToString::to_string)).join(", ");
            let lost = if lost.is_empty() { "no node" } else { &lost };
            tracing::warn!(recovery.epoch, %lost, "an operator has recovered the cluster");
        }
    }

    /// Refuses a lost member, and a node that only lost members have let join. Their epochs say
    /// nothing, so they must not make this node look outdated.
    pub(super) fn refuse_if_lost(&mut self, place: usize, header: &Header) -> io::Result<()> {
        let own = self.node.agreement().map_or(&[][..], |it| &it.recoveries);
        if own.is_empty() || self.node.is_fenced() {
            return Ok(());
        }
        let is_stranger = self.peers.number(header.from).is_none()
            && !self.peers.hello(place).is_some_and(|it| it.recoveries().starts_with(own));
        if !is_stranger && !self.node.has_given_up(header.from) {
            return Ok(());
        }
        if self.state.removed_callers.insert(header.from) {
            tracing::warn!(peer = %header.from, "a node that was given up as lost runs; stop it");
        }
        Err(dismissal(&self.node.epoch_state()))
    }

    /// Keeps the node fenced after a restart, even if it then reaches no survivor.
    pub(super) fn keep_fence(&mut self) {
        self.node.outdated().inspect(|why| tracing::error!("not ready: {why}"));
        let marked = self.identity.mark_fenced();
        marked.unwrap_or_else(|error| tracing::error!("cannot write `fenced`: {error}"));
        self.publish_ready();
    }
}
