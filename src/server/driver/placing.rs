//! Computes the placement of a coming epoch on a thread of its own.

use super::Driver;
use crate::inbox::Inbound;

impl Driver {
    pub(super) fn begin_placing(&mut self) {
        let Some(placing) = self.node.take_placing(self.now) else { return };
        let (inbox, here) = (self.sender.clone(), placing.clone());
        // The driver is gone only if the node is stopping.
        let run = move || drop(inbox.blocking_send(Inbound::Placed(placing.run().into())));
        if std::thread::Builder::new().name("placement".into()).spawn(run).is_err() {
            self.node.placed(self.now, here.run());
        }
    }
}
