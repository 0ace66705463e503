//! What an owner checks before it removes a record that all owners have confirmed.

use crate::context::StepContext;
use crate::records::acceptor;
use crate::records::key_protocol::KeyProtocol;
use crate::storage;
use bytes::Bytes;
use quorate_api::Ballot;
use quorate_api::cluster::MAINTENANCE;
use quorate_strategies::conflict::Record;

/// Whether a record is still the one with this mark, and may go. If so, it raises the floor.
pub(crate) fn release(
    ctx: &mut StepContext,
    place: &Bytes,
    record: Option<&Record>,
    mark: u64,
) -> bool {
    let (protocol, is_copy) = (ctx.keyspaces.protocol_at(place), storage::is_copy(place));
    let may_be_live = ctx.is_ahead && !is_copy;
    if protocol.mark(place, record) != mark || may_be_live {
        return false;
    }
    if let (KeyProtocol::Paxos { .. }, Some(record)) = (protocol, record) {
        let (promised, _) = acceptor::ballots(record);
        // A floor in the future would make each new key's first proposal fail.
        let is_early = promised.number > ctx.clock.peek(ctx.now.wall_us);
        match acceptor::has_value(record) {
            true if acceptor::expires_at_ms(record).is_some() => return false,
            true => {}
            false if is_early => return false,
            false => ctx.floor.raise(promised, ctx.out),
        }
    }
    // A disk that has gone back must learn that this delete is forgotten.
    let ends = |it: &&Record| protocol.resolver().is_some() && protocol.ends(it) && !is_copy;
    if let Some(record) = record.filter(ends).filter(|_| ctx.is_active(MAINTENANCE)) {
        let number = protocol.latest(record);
        if !ctx.floor.is_loaded() || number > ctx.clock.peek(ctx.now.wall_us) {
            return false;
        }
        ctx.floor.raise(Ballot { number, actor: 0 }, ctx.out);
    }
    true
}
