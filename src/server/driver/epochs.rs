//! What the shell does when the node enters a new epoch.

use super::Driver;
use crate::error::ServeError;
use quorate_folder::checkpoint::unmark;
use quorate_folder::origin::Origin;

impl Driver {
    /// Switches to the members of a new epoch. First writes them to disk, so that after a crash the
    /// node does not return to an epoch older than one that it has told others about.
    pub(super) fn follow(&mut self) {
        let state = self.node.epoch_state();
        let members = &state.members;
        if !members.has(self.shared.id()) {
            tracing::warn!("this node has left the cluster; stop it, or join with another id");
        }
        self.link_to(members);
        self.log_recoveries(&state);
        self.state.losses.log(state.agreement.as_ref().and_then(|it| it.loss.as_ref()));
        if let Some(agreement) = &state.agreement
            && state.agreement != self.identity.agreement()
        {
            let (cluster_id, features) = (agreement.id, &agreement.features);
            tracing::info!(cluster_id, ?features, "features are active");
            let origin = Origin::new(self.shared.id(), members, Some(cluster_id));
            self.state.saves.push(0, origin.write());
            *self.shared.keyspaces.lock() = agreement.settings.all_keyspaces();
            self.shared.set_agreement(state.agreement.clone());
            self.peers.introduce_again();
        }
        // Nor may it come back in this epoch as one that has all its data.
        let unmarked =
            if self.node.has_empty_disk() { unmark(self.storage.engine()) } else { Ok(()) };
        let keep = |()| self.identity.keep(self.shared.fingerprint(), state).map_err(Into::into);
        self.state.failed = unmarked.map_err(ServeError::from).and_then(keep).err();
        self.mark_founder();
        self.log_warnings();
    }
}
