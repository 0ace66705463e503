//! Reads of keys whose keyspace is being created or dropped.
//!
//! Such a change may still be refused, so reads go on. But the other members may also have ended it
//! already, and have taken writes by the rules of the next keyspace. So a read asks enough owners
//! for both: then it meets one in the later epoch, which refuses it.

use crate::context::StepContext;
use crate::records::key_protocol::KeyProtocol;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Failure, Level, Operation, Request};

/// Raises the level of a read, before it gets its defaults.
///
/// # Errors
/// If the key is linearizable now, and a majority is not enough afterwards.
#[inline]
pub fn raise_level(ctx: &StepContext, request: &mut Request) -> Result<(), Failure> {
    let (subject, named) = (request.operation.subject(&request.key), request.level);
    let default = |it: Option<&Keyspace>| {
        it.and_then(|it| it.r).map_or(ctx.settings.read_level(), |r| ctx.settings.usable(r))
    };
    for next in ctx.keyspaces.successors(subject) {
        let needed = match next.is_some_and(|it| it.linearizable) {
            true => {
                request.sloppy = Some(false);
                Level::Quorum
            }
            false => named.unwrap_or(default(next)),
        };
        let is_register = matches!(ctx.protocol_of(subject), KeyProtocol::Paxos { .. })
            && !matches!(request.operation, Operation::Scan(_));
        if !is_register {
            let own = request.level.unwrap_or(default(ctx.keyspaces.of(subject)));
            request.level = Some(both(ctx, own, needed));
        } else if both(ctx, Level::Quorum, needed) != Level::Quorum {
            return ctx.keyspaces.admit(subject, false);
        }
    }
    Ok(())
}

/// A level that satisfies two.
fn both(ctx: &StepContext, own: Level, other: Level) -> Level {
    let is_located = ctx.routing.locations.are_several();
    let is_plain = |it: Level| !is_located || it == it.plain();
    let needed = |it: Level| it.needed(ctx.settings.replication.n);
    match (own, other) {
        _ if own == other || other == Level::One => own,
        _ if !is_plain(own) || !is_plain(other) => Level::All,
        _ if needed(other) > needed(own) => other,
        _ => own,
    }
}
