//! Closes an epoch that somebody has begun to decide.
//!
//! A proposer may die, or miss the answers. A value that a minority has accepted would then be
//! carried out by the next change, months later. But most of the committee have promised before any
//! has accepted. So whoever has promised, and hears of no result, proposes that all stays as it is.
//! That either finds the value, or overrules it for ever. A read would not overrule it.

use super::{Epochs, epoch_key};
use crate::Effect;
use crate::cluster::storage::SYSTEM_PREFIX;
use crate::cluster::topology::ClusterState;
use crate::health::view::View;
use crate::io::tickets::NEXT_EPOCH;
use bytes::Bytes;
use quorate_api::Message;
use quorate_api::loss::DISKS;
use quorate_api::peer::Witness;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

/// In place of a time: that copy is not loaded yet.
const UNKNOWN_US: u64 = u64::MAX;

impl Epochs {
    /// An earlier incarnation may have promised.
    pub fn load_next_epoch(&mut self, view: &View, out: &mut Vec<Effect>) {
        self.undecided_us = Some(UNKNOWN_US);
        let key = view.routing.storage_key(&epoch_key(view.routing.epoch() + 1));
        out.push(Effect::Load { ticket: NEXT_EPOCH, key, expires_us: u64::MAX });
    }

    pub fn loaded_next(&mut self, view: &View, found: Result<Option<Bytes>, String>) {
        let is_present = self.undecided_us.take_if(|us| *us == UNKNOWN_US).is_some();
        let record = found.clone().ok().flatten().and_then(|it| Record::decode(it).ok());
        record.filter(|_| is_present).inspect(|it| self.note_accepted(it));
        // What cannot be read may be a promise.
        if found != Ok(None) {
            self.await_epoch(view);
        }
    }

    /// Whether this node may have promised something for the next epoch. None: it cannot tell yet.
    pub fn is_undecided(&self) -> Option<bool> {
        (self.undecided_us != Some(UNKNOWN_US)).then_some(self.undecided_us.is_some())
    }

    /// A node in another epoch is silent. Heartbeats bring the one that is behind up to date.
    pub fn confirm_epoch(
        &self,
        view: &View,
        to: NodeId,
        (id, epoch): (u64, u64),
        out: &mut Vec<Effect>,
    ) {
        if let Some(is_undecided) = self.is_undecided().filter(|_| epoch == view.routing.epoch()) {
            // Only the end of a move lets writes do without the owners of this epoch.
            let is_undecided = is_undecided && view.settings.next.is_some();
            let is_new = view.bootstrap.is_some_and(|it| it.is_new);
            if is_new && !view.is_blank && self.is_active(DISKS) {
                out.push(Effect::Send { to, message: Message::Witness(Witness::new(id)) });
            }
            let message = Message::InEpoch { id, is_new, is_undecided };
            out.push(Effect::Send { to, message });
        }
    }

    /// This node is asked to vote on a system key.
    pub fn notice_proposal(&mut self, view: &View, key: &[u8]) {
        if key == epoch_key(view.epoch() + 1) {
            self.await_epoch(view);
        }
    }

    /// All ranges have moved. The member that should propose the end may reach too few others.
    pub(super) fn await_end(&mut self, view: &View) {
        let decides = view.routing.owners(SYSTEM_PREFIX).contains(&view.settings.id);
        if decides && self.undecided_us.is_none() {
            self.await_epoch(view);
        }
    }

    /// Gives the latest proposal its time. The members wait for unequal times.
    fn await_epoch(&mut self, view: &View) {
        let quarter_us = u64::from(view.settings.timing.write_timeout_ms) * 250;
        self.undecided_us = Some(view.now_us + quarter_us * (4 + view.settings.id.0 % 5));
    }

    /// What to propose, if that time is over.
    pub(super) fn overdue_epoch(&mut self, view: &View) -> Option<ClusterState> {
        self.undecided_us.filter(|us| *us <= view.now_us)?;
        self.await_epoch(view);
        Some(ClusterState { epoch: view.routing.epoch() + 1, ..view.cluster_state() })
    }
}
