//! Restores the record of one key from a backup, with its original versions.
//!
//! The owners merge it like any other copy, so a restore can be repeated and undoes no later write.
//! Registers cannot be merged: Paxos restores a linearizable key only if it was never written.

use super::register::Action;
use super::{ClientRequest, Coordinator, Pending, Proposal, Write};
use crate::context::StepContext;
use crate::records::acceptor::VERSION_BYTES;
use crate::records::key_protocol::KeyProtocol;
use quorate_api::Failure;
use quorate_strategies::conflict::{Change, Payload, Record};

impl Coordinator {
    pub(super) fn restore(
        &mut self,
        ctx: &mut StepContext,
        client: ClientRequest,
        protocol: KeyProtocol,
        record: Record,
    ) -> Result<Pending, Failure> {
        if let KeyProtocol::Quorum(_) = protocol {
            // Admission control needs the size. The change itself is never applied.
            let size = Change::Put(Payload { value: record.bytes().clone(), ..Payload::default() });
            let write = Write::new(ctx, &mut self.admission, client, size, None)?;
            return Ok(Pending::Write(write.restoring(record)));
        }
        let is_register = record.context().is_empty() && record.siblings().count() == 1;
        let value = record.first().filter(|it| is_register && it.version.len() == VERSION_BYTES);
        let Some(value) = value else {
            let why = "the key is linearizable, and the record is not that of such a key";
            return Err(Failure::Invalid(why.to_string()));
        };
        let (version, value) = (record.share(value.version), record.show(value, 0));
        let action = Action::Restore { version, value: value.map(|it| it.payload) };
        let proposal = Proposal::new(ctx, client, action, None)?;
        Ok(Pending::Proposal(proposal.admit(ctx, &mut self.admission)?))
    }
}
