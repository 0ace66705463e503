//! Where the node file no longer suits what the cluster has become.

use super::Driver;
use crate::node::racks::missing_racks;
use quorate_api::guarantees;
use quorate_folder::layout::{Layout, fingerprint};

/// The default of `limits.stream_kib_per_s` up to 0.3.0.
const JOINED_KIB_PER_S: u64 = 51_200;

impl Driver {
    /// Each is a sentence about this node, without its subject.
    pub(super) fn warnings(&self) -> Vec<String> {
        let suspended = self.node.why_removal_is_suspended();
        let suspended = suspended.map(|why| format!("has suspended `remove_failed`: {why}"));
        let all = self.needs_id().into_iter().chain(suspended).chain(self.gives_up_writes());
        let all = all.chain(self.node.keyspace_problem());
        all.chain(self.names_retired())
            .chain(self.names_another_cluster())
            .chain(self.misses_racks())
            .chain(self.streams_slowly())
            .collect()
    }

    fn streams_slowly(&self) -> Option<String> {
        let file = self.state.file.as_ref().filter(|_| self.node.is_bootstrapping())?;
        if file.join.is_empty() || file.cluster.limits.stream_kib_per_s != JOINED_KIB_PER_S {
            return None;
        }
        Some(format!(
            "receives its data at 50 MiB/s at most, a limit that `cluster join` used to write into \
             every file. To lift it, remove `stream_kib_per_s: {JOINED_KIB_PER_S}` from its file, \
             and restart it"
        ))
    }

    fn misses_racks(&self) -> Option<String> {
        let state = self.node.cluster_state();
        let all = missing_racks(&state.members, state.next.as_ref().unwrap_or(&state.members));
        all.into_iter().find(|it| it.0 == self.shared.id()).map(|it| it.1)
    }

    fn names_retired(&self) -> Option<String> {
        let (file, agreement) = (self.state.file.as_ref()?, self.node.agreement()?);
        let mut listed = Layout::of(file).shared.all_keyspaces().into_iter();
        let name = listed.find(|it| agreement.has_retired(it))?.name;
        Some(format!(
            "ignores keyspace `{name}` in its file, which the cluster has altered or dropped"
        ))
    }

    fn names_another_cluster(&self) -> Option<String> {
        let (named, agreement) = (self.state.file.as_ref()?.cluster_id?, self.node.agreement()?);
        let known = [agreement.id, agreement.fingerprint, self.shared.fingerprint()];
        (!known.contains(&named)).then(|| {
            format!(
                "has `cluster_id: {named}`, so it would not return to this cluster after losing \
                 its disk. Set it to {}",
                agreement.id
            )
        })
    }

    fn needs_id(&self) -> Option<String> {
        let file =
            self.state.file.as_ref().filter(|it| it.join.is_empty() && it.cluster_id.is_none())?;
        let (id, members) = (self.node.agreement()?.id, self.node.cluster_state().members);
        let listed = members.iter().filter(|it| file.members.iter().any(|own| own.id == it.id));
        let has_changed =
            || fingerprint(file, Layout::of(file).shared) != self.shared.fingerprint();
        let risk = match listed.count() {
            _ if members.len() > 1 && self.shared.founder.may_found() => {
                "could found a second cluster"
            }
            all if all == members.len() => return None,
            1 if has_changed() => "would not recognise its cluster",
            _ => return None,
        };
        Some(format!(
            "{risk} after losing its disk. Add `cluster_id: {id}` to its file, or start it with \
             `--set cluster_id={id}`"
        ))
    }

    fn gives_up_writes(&self) -> Option<String> {
        let old =
            self.state.file.as_ref()?.replaces.filter(|id| self.node.cluster_state().has(*id))?;
        Some(format!("replaces {old}. {}", guarantees::lost_with(self.node.guarantees(), old)?))
    }

    pub(super) fn log_warnings(&mut self) {
        let all = self.warnings();
        for warning in all.iter().filter(|it| !self.state.logged_warnings.contains(it)) {
            tracing::warn!("this node {warning}");
        }
        self.state.logged_warnings = all;
    }
}
