//! The possible loss of writes that the cluster has recorded.

use super::StepContext;
use crate::Routing;
use crate::records::key_protocol::KeyProtocol;
use crate::records::keyspaces::Keyspaces;
use quorate_api::loss::Loss;

pub(crate) fn affects_key(
    loss: &Loss,
    routing: &Routing,
    keyspaces: &Keyspaces,
    key: &[u8],
) -> bool {
    matches!(keyspaces.protocol(key), KeyProtocol::Paxos { is_system: false })
        && loss.affects(routing.owners(key))
}

impl<'a> StepContext<'a> {
    #[inline]
    pub(crate) fn loss(&self) -> Option<&'a Loss> {
        self.agreement?.loss.as_ref()
    }

    /// The loss because of which a key must stay as it is.
    pub(crate) fn loss_of(&self, key: &[u8]) -> Option<&'a Loss> {
        self.loss().filter(|loss| affects_key(loss, self.routing, self.keyspaces, key))
    }
}
