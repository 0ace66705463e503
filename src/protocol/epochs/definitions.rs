//! Alters a keyspace in one epoch, or begins the fence that drops it.

use super::Epochs;
use super::fence::CANCELLED;
use super::orders::{Progress, Pursuit, undecided};
use crate::health::view::View;
use quorate_api::Failure;
use quorate_api::guarantees::Reads;
use quorate_api::keyspace::{Alteration, Dropping, KEYSPACE_CHANGES, Keyspace, Obstacle};

fn unknown(name: &str, all: &[Keyspace]) -> Failure {
    let names = Vec::from_iter(all.iter().map(|it| format!("`{}`", it.name))).join(", ");
    let names = if all.is_empty() { "there is none" } else { &names };
    Failure::Invalid(format!("no keyspace is called `{name}`; keyspaces: {names}"))
}

/// Why a keyspace cannot get this definition beside the `others`.
fn check(view: &View, old: &Keyspace, new: &Keyspace, others: &[Keyspace]) -> Result<(), String> {
    let settings = view.settings;
    new.check(settings.replication.n, &settings.conflict).map_err(|it| it.to_string())?;
    if new.redis_databases() != old.redis_databases() {
        return Err("the names `redis:0-15` and `redis:1-15` decide what Redis clients see, so \
                    no keyspace is renamed to or from them"
            .to_string());
    }
    new.exists_in(others)?;
    let mut between = old.clone();
    between.r = new.r;
    let is_fresh = |it: Keyspace| {
        let all = view.keyspaces.guarantees_for(&[it], settings, &settings.replication.factor());
        all.last().is_some_and(|it| it.reads > Reads::Eventual)
    };
    if old.r != new.r && is_fresh(new.clone()) && !is_fresh(between) {
        return Err("the new `r` would count as fresh, but can miss writes at the former `w`. \
                    Change `w` first, run `quorate cluster repair`, and then change `r`"
            .to_string());
    }
    Ok(())
}

impl Epochs {
    pub(super) fn alter(
        &mut self,
        view: &View,
        order: &mut Pursuit,
        name: &str,
        change: &Alteration,
    ) -> Result<Progress, Failure> {
        let mut all = self.shared_settings().all_keyspaces();
        let is_meant = |it: &Keyspace| match &order.keyspace {
            Some(meant) => it.prefix == meant.prefix,
            // A rename is repeated.
            None => Some(&it.name) == change.name.as_ref() && change.applied_to(it) == *it,
        };
        let place = all.iter().position(is_meant).ok_or_else(|| unknown(name, &all))?;
        let old = all.remove(place);
        let new = change.applied_to(&old);
        if new == old {
            return Ok(Progress::Done);
        }
        let failed = |why| Failure::Invalid(format!("cannot alter keyspace `{name}`: {why}"));
        check(view, &old, &new, &all).map_err(failed)?;
        if let Err(inactive) = self.require(view, KEYSPACE_CHANGES) {
            return Ok(Progress::Waits(inactive.to_string()));
        } else if self.fenced().is_some() {
            return Ok(Progress::Waits("a keyspace is being created or dropped".to_string()));
        } else if view.settings.next.is_some() {
            return Ok(Progress::Waits(Obstacle::Moving.to_string()));
        }
        if order.takes_turn(view, self) {
            self.revise(view, |next| {
                next.retire(&old);
                next.settings = next.settings.clone().with_keyspaces(&[new]);
            });
        }
        Ok(undecided())
    }

    pub(super) fn drop(
        &mut self,
        view: &View,
        order: &mut Pursuit,
        name: &str,
        deletes_data: bool,
    ) -> Result<Progress, Failure> {
        let all = self.shared_settings().all_keyspaces();
        let prefix = order.keyspace.as_ref().ok_or_else(|| unknown(name, &all))?.prefix.clone();
        // Even if another one has the prefix by now.
        let mut purges = self.agreement().into_iter().flat_map(|it| &it.purges);
        let is_gone = purges.any(|it| it.prefix == prefix && it.revision > order.revision);
        let Some(keyspace) = all.into_iter().find(|it| it.prefix == prefix && !is_gone) else {
            let is_purging = view.keyspaces.is_purging() && !view.replica.read_only;
            return Ok(if is_purging { Progress::Moving } else { Progress::Done });
        };
        let failed = |why: &dyn std::fmt::Display| format!("cannot drop keyspace `{name}`: {why}");
        let last = self.agreement().and_then(|it| it.dropping.as_ref());
        let own = last.filter(|it| it.keyspace == keyspace && it.revision > order.revision);
        if own.is_some_and(|it| it.is_cancelled) {
            return Err(Failure::Invalid(failed(&CANCELLED)));
        }
        match own.filter(|it| it.deletes_data == deletes_data).and_then(|it| it.obstacle.as_ref()) {
            Some(it @ Obstacle::HasValues(_)) => return Err(Failure::Invalid(failed(it))),
            Some(it) => {
                let (reason, maybe_done) = (failed(it), false);
                return Err(Failure::Refused { acks: 0, needed: 0, reason, maybe_done });
            }
            None => {}
        }
        if let Some(why) = self.hindrance(view, KEYSPACE_CHANGES) {
            return Ok(Progress::Waits(failed(&why)));
        } else if self.fenced().is_some() {
            return Ok(Progress::Moving);
        }
        if order.takes_turn(view, self) {
            self.revise(view, |next| {
                next.dropping = Some(Dropping::new(keyspace, deletes_data, next.revision).into());
            });
        }
        Ok(undecided())
    }
}
