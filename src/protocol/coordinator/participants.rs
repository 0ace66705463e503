//! Whom a read asks, and how many must answer. Both depend on its purpose.

use super::ClientRequest;
use super::fallbacks::takers;
use crate::cluster::quorum::Quorum;
use crate::cluster::routing::{Owners, Set};
use crate::context::StepContext;
use crate::context::purpose::{AT_ONCE, Purpose};
use quorate_api::{Failure, Level};
use quorate_strategies::NodeId;

/// Who is asked. Only clients may be answered by stand-ins. But before a tombstone is removed,
/// all nodes that may have an old copy are asked for it.
pub(super) fn of(purpose: Purpose, ctx: &StepContext, client: &ClientRequest) -> Owners {
    let key = &client.key;
    match purpose {
        Purpose::Reply if client.level == Some(Level::Own) => ctx.owners(key),
        Purpose::Reply | Purpose::Delete if client.sloppy => ctx.participants(key),
        Purpose::Collect { asked, .. } if ctx.keeps_copies => {
            let members = ctx.settings.topology.members.iter().skip(asked).take(AT_ONCE);
            ctx.owners(key).with_stand_ins(members.map(|member| member.id))
        }
        Purpose::Handoff { to } if client.level.is_some() => super::nearby::owners(ctx, key, to),
        _ => ctx.owners(key),
    }
}

/// How many owners must take part.
pub(super) fn quorum(
    purpose: Purpose,
    ctx: &StepContext,
    client: &ClientRequest,
    owners: &Owners,
) -> Result<Quorum, Failure> {
    let settings = ctx.settings;
    let at = |default| Quorum::new(client.level.unwrap_or(default), owners);
    Ok(match purpose {
        Purpose::Reply
            if client.level == Some(Level::Own) && owners.position(ctx.settings.id).is_none() =>
        {
            let owners = Vec::from_iter(owners.as_slice().iter().map(NodeId::to_string)).join(", ");
            return Err(Failure::Invalid(format!(
                "this node does not own the key; allowed at level own: {owners}"
            )));
        }
        Purpose::Reply | Purpose::Scan { .. } | Purpose::Expire => at(settings.read_level())?,
        // Owners that a later read asks must also take part. Otherwise it could find a version
        // that the delete has missed.
        Purpose::Delete => {
            let write = at(settings.write_level())?;
            let is_local = client.level.unwrap_or(settings.write_level()).is_local();
            let r = ctx.keyspaces.of(&client.key).and_then(|it| it.r);
            let read = match settings.usable(r.unwrap_or(settings.replication.r)) {
                level if !is_local || owners.sites.is_none() => level,
                Level::One | Level::LocalOne => Level::LocalOne,
                _ => Level::LocalQuorum,
            };
            // No default read is possible where this fails.
            write.and(Quorum::new(read, owners).unwrap_or_default())
        }
        Purpose::HandBack { .. } => {
            let alive = ctx.membership.alive(owners).intersection(takers(ctx, owners));
            Quorum::some_of(alive, 1).require(alive)?;
            Quorum::each_of(alive)
        }
        Purpose::Rebuild | Purpose::Collect { .. } => Quorum::all(owners),
        // All that can be reached, and that one certainly. If it owns the key no more, the
        // others.
        Purpose::Handoff { to } => {
            let alive = ctx.membership.alive(owners);
            let (target, source) = handoff(owners, to, 1);
            source.require(alive)?;
            Quorum::each_of(alive.union(target))
        }
    })
}

/// The owner that is to be repaired, and a quorum of so many others, if there are that many.
pub(super) fn handoff(owners: &Owners, to: NodeId, needed: usize) -> (Set, Quorum) {
    let target = owners.position(to).map_or(Set::default(), Set::one);
    let others = owners.all().minus(target);
    (target, Quorum::some_of(others, needed.max(1).min(others.len())))
}
