//! Where the node file no longer suits what the cluster has become.

use super::Driver;

impl Driver {
    /// Each is a sentence about this node, without its subject.
    pub(super) fn warnings(&self) -> Vec<String> {
        let suspended = self.node.why_removal_is_suspended();
        let suspended = suspended.map(|why| format!("has suspended `remove_failed`: {why}"));
        self.may_found_again().into_iter().chain(suspended).collect()
    }

    fn may_found_again(&self) -> Option<String> {
        let (founders, id) = (self.state.founders.as_ref()?, self.node.agreement()?.id);
        let members = self.node.cluster_state().members;
        members.iter().any(|it| !founders.contains(&it.id)).then(|| {
            format!(
                "could found a second cluster after losing its disk. Add `found: never` and \
                 `cluster_id: {id}` to its file, or start it with \
                 `--set found=never --set cluster_id={id}`"
            )
        })
    }

    pub(super) fn log_warnings(&mut self) {
        let all = self.warnings();
        for warning in all.iter().filter(|it| !self.state.logged_warnings.contains(it)) {
            tracing::warn!("this node {warning}");
        }
        self.state.logged_warnings = all;
    }
}
