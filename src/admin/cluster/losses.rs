//! What the members say about lost disks.

use quorate_api::cluster::NodeInfo;
use quorate_api::loss::Loss;
use quorate_client::Descriptions;
use quorate_strategies::NodeId;

pub(crate) fn nodes(all: &Descriptions) -> impl Iterator<Item = (NodeId, &NodeInfo)> {
    let infos =
        all.nodes.iter().map(|(id, it)| Some((*id, it.as_ref().ok()?.hello.node.as_deref()?)));
    infos.flatten().filter(|it| !it.1.is_fenced)
}

/// The possible loss that the latest epoch records.
pub fn in_force(all: &Descriptions) -> Option<&Loss> {
    let answers = all.nodes.iter().flat_map(|it| &it.1);
    answers.max_by_key(|it| it.position())?.hello.agreement.as_ref()?.loss.as_ref()
}

pub fn warning(loss: &Loss) -> String {
    format!(
        "{loss}. Linearizable keys that may have gone back are refused; other keys may be old or \
         missing. `quorate cluster recover` shows how many, and acknowledges the loss"
    )
}

pub(crate) fn awaits_admission(all: &Descriptions) -> bool {
    nodes(all).any(|it| it.1.awaits_admission)
}

/// Whether a loss is only to be acknowledged, which does not need all members.
pub(crate) fn awaits_only_consent(all: &Descriptions) -> bool {
    in_force(all).is_some() && !awaits_admission(all)
}
