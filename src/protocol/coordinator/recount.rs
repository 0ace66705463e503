//! Recounts the coordinator's requests for the audit.

use super::{Coordinator, Pending};
use crate::ClientTag;
use crate::context::Balance;

impl Coordinator {
    fn waiting(&self) -> impl Iterator<Item = &Pending> {
        self.pending.values().filter(|it| it.is_waiting())
    }

    /// The requests that have no reply yet.
    pub fn open_tags(&self) -> impl Iterator<Item = ClientTag> {
        self.waiting().map(|pending| match pending {
            Pending::Read(read) => read.client.tag,
            Pending::Write(write) => write.client.tag,
            Pending::Proposal(proposal) => proposal.client.tag,
            Pending::Scan(scan) => scan.client.tag,
        })
    }

    pub fn balances(&self) -> impl Iterator<Item = Balance> {
        let admitted = self.waiting().filter_map(|pending| match pending {
            Pending::Write(write) => Some(write.admitted),
            Pending::Proposal(proposal) => proposal.admitted,
            Pending::Read(_) | Pending::Scan(_) => None,
        });
        let requests = [
            ("waiting reads", self.reads, self.waiting().filter(|it| !it.is_write()).count()),
            ("waiting writes", self.writes, self.waiting().filter(|it| it.is_write()).count()),
        ];
        requests
            .into_iter()
            .chain(self.admission.balances(admitted, |id| self.pending.contains(id)))
    }
}
