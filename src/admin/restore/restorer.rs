//! Restores one key: reads it, decides what to write, and says what comes of that.
//!
//! A dry run makes the same decisions, and leaves out the writes.

use super::Options;
use super::checks::Plan;
use super::tally::Outcome;
use crate::archive::Manifest;
use crate::error::Result;
use crate::fencing::Bump;
use crate::transfer::clock::now_ms;
use crate::transfer::key::{Key, fresh_stamp};
use crate::transfer::schema::{Kind, Kinds};
use crate::transfer::{PAGE_KEYS, Session};
use bytes::Bytes;
use quorate_api::Failure;
use quorate_api::keyspace::{Keyspace, Purge};
use quorate_api::scan::{Detail, Scan};
use quorate_config::RECORD_BYTES;
use quorate_strategies::conflict::{Record, Resolver, Shown, roll_back, shows_the_same};
use std::collections::HashSet;
use std::sync::Arc;

const FOLDED: &str = "one of the two counters has folded its old increments, so it is unknown \
                      whether they include the other's. If the cluster lacks the backup's total, \
                      add it with `quorate increment`, or set it with `--overwrite`";

pub struct Restorer {
    session: Arc<Session>,
    kinds: Kinds,
    overwrite: bool,
    dry_run: bool,
    bump: Bump,
    /// Whether the cluster has no record under the backup's prefix, so no key needs a read.
    is_empty: bool,
    /// From then on, the cluster may have forgotten a delete that came after the backup. None: the
    /// backup is of another cluster, or the operator accepts that.
    forgets_at_ms: Option<u64>,
    /// The drops of keyspaces since the backup, which have left no tombstones.
    drops: Vec<Purge>,
    /// The keyspaces that this restore creates. They have no records either.
    created: Vec<Keyspace>,
    /// For a dry run of a merge: the deleted linearizable keys, which a get cannot tell from new
    /// ones.
    deleted: HashSet<Bytes>,
}

impl Restorer {
    pub fn new(
        session: &Arc<Session>,
        plan: &Plan,
        manifest: &Manifest,
        options: &Options,
    ) -> Result<Restorer> {
        let source = &manifest.source;
        let is_guarded =
            source.cluster_id == plan.target.cluster_id.to_string() && !options.undelete;
        let grace_ms = u64::from(plan.target.grace_ms);
        let records = |prefix: &str| {
            (Bytes::new(), Scan::new(prefix.to_string(), PAGE_KEYS, Detail::Records))
        };
        // Finding a few keys is cheaper than a scan that filters all others out.
        let mut is_empty = options.selection.is_all() && !options.overwrite;
        if is_empty {
            session.pages(records(&source.prefix), 1, |page| {
                is_empty &= page.entries.is_empty();
                Ok(())
            })?;
        }
        let mut deleted = HashSet::new();
        let needs_deleted = options.dry_run && !options.overwrite && !is_empty;
        for keyspace in plan.needed.iter().filter(|it| it.linearizable && needs_deleted) {
            session.pages(records(&keyspace.prefix), u64::MAX, |page| {
                let has_ended = |it: &Record| it.ends_at_ms().is_some_and(|ms| ms <= now_ms());
                let ended =
                    page.entries.iter().filter(|it| it.record.as_ref().is_some_and(has_ended));
                deleted.extend(ended.map(|it| Bytes::copy_from_slice(&it.key)));
                Ok(())
            })?;
        }
        let is_later =
            |it: &&Purge| is_guarded && manifest.revision.is_none_or(|at| at < it.revision);
        Ok(Restorer {
            session: Arc::clone(session),
            kinds: plan.target.kinds(),
            overwrite: options.overwrite,
            dry_run: options.dry_run,
            bump: options.bump.clone(),
            is_empty,
            forgets_at_ms: is_guarded.then(|| manifest.started_at_ms.saturating_add(grace_ms)),
            drops: plan.target.purges.iter().filter(is_later).cloned().collect(),
            created: plan.missing.clone(),
            deleted,
        })
    }

    pub async fn restore(&self, name: &Bytes, backup: &Record) -> Result<Outcome, Failure> {
        let kind = self.kinds.of(name);
        let key = match kind {
            Kind::Linearizable => Key::linearizable(&self.session, name),
            Kind::Merged(_) | Kind::Unknown => Key::merged(&self.session, name),
        };
        if self.is_empty || self.kinds.keyspace(name).is_some_and(|it| self.created.contains(it)) {
            let has_value = backup.ends_at_ms().is_none_or(|ms| ms > now_ms());
            if has_value && self.may_undelete(name) {
                return Ok(Outcome::Undecided);
            }
            self.write(&key, backup).await?;
            return Ok(if has_value { Outcome::Written } else { Outcome::Unchanged });
        }
        match kind {
            Kind::Merged(resolver) if self.overwrite => {
                self.roll_back(&key, &**resolver, backup).await
            }
            Kind::Merged(resolver) => self.merge(&key, name, &**resolver, backup).await,
            Kind::Linearizable if self.overwrite => self.assign(&key, name, backup).await,
            Kind::Linearizable => self.fill(&key, name, backup).await,
            Kind::Unknown => {
                let before = key.get().await?.values;
                if self.may_undelete(name) && !shows_the_same(&before, &live_values(backup)) {
                    return Ok(Outcome::Undecided);
                }
                self.write(&key, backup).await?;
                let after = key.get().await?.values;
                Ok(compare(&before, &after, &live_values(backup)))
            }
        }
    }

    /// Whether a value that the cluster lacks may have been deleted without a trace.
    fn may_undelete(&self, name: &[u8]) -> bool {
        let is_forgotten = self.forgets_at_ms.is_some_and(|ms| ms <= now_ms());
        !self.overwrite && (is_forgotten || self.drops.iter().any(|it| it.covers(name)))
    }

    async fn write(&self, key: &Key<'_>, record: &Record) -> Result<(), Failure> {
        if self.dry_run { Ok(()) } else { key.merge(record).await.map(drop) }
    }

    async fn merge(
        &self,
        key: &Key<'_>,
        name: &Bytes,
        resolver: &dyn Resolver,
        backup: &Record,
    ) -> Result<Outcome, Failure> {
        let (read, now_ms) = (key.get().await?, now_ms());
        let wanted = resolver.answer(backup, now_ms);
        if read == wanted && !read.context.is_empty() {
            return Ok(Outcome::Unchanged);
        }
        let Some(current) = key.record(&read).await? else {
            if self.may_undelete(name) && !wanted.values.is_empty() {
                return Ok(Outcome::Undecided);
            }
            self.write(key, backup).await?;
            return Ok(compare(&[], &wanted.values, &wanted.values));
        };
        // After a loss, even the same cluster may have another history of the key.
        let is_decided = self.forgets_at_ms.is_some() && !self.may_undelete(name);
        if !is_decided && resolver.folding().is_some_and(|it| !it.can_merge(&current, backup)) {
            return Ok(Outcome::Impossible(FOLDED.to_string()));
        }
        let merged = resolver.merge(&current, backup);
        if let Some(outcome) = too_large(&merged) {
            return Ok(outcome);
        }
        let [before, after] = [&current, &merged].map(|it| resolver.answer(it, now_ms).values);
        // The key may have been written anew after a delete, unless the backup is simply ahead.
        if self.may_undelete(name) && merged != *backup && !shows_the_same(&before, &after) {
            return Ok(Outcome::Undecided);
        }
        if merged != current {
            self.write(key, backup).await?;
        }
        Ok(compare(&before, &after, &wanted.values))
    }

    async fn roll_back(
        &self,
        key: &Key<'_>,
        resolver: &dyn Resolver,
        backup: &Record,
    ) -> Result<Outcome, Failure> {
        // An increment that the rollback has not seen would count on top of the old total.
        let read =
            if resolver.is_counter() { key.get_from_all().await? } else { key.get().await? };
        let wanted = resolver.answer(backup, now_ms()).values;
        if shows_the_same(&read.values, &wanted) {
            return Ok(Outcome::Unchanged);
        }
        let current = key.record(&read).await?;
        let rollback = roll_back(resolver, backup, current.as_ref(), fresh_stamp());
        if let Some(record) = &rollback.record {
            let merged = current.map_or_else(|| record.clone(), |it| resolver.merge(&it, record));
            if let Some(outcome) = too_large(&merged) {
                return Ok(outcome);
            }
            self.write(key, record).await?;
        }
        Ok(match (rollback.impossible, rollback.record) {
            (Some(why), _) => Outcome::Impossible(why.to_string()),
            (None, Some(_)) => changed_to(&wanted),
            (None, None) => Outcome::Unchanged,
        })
    }

    /// A linearizable key takes a record only if it was never written.
    async fn fill(&self, key: &Key<'_>, name: &Bytes, backup: &Record) -> Result<Outcome, Failure> {
        let (before, wanted) = (key.get().await?.values, live_values(backup));
        if !before.is_empty() {
            return Ok(compare(&before, &before, &wanted));
        }
        if self.may_undelete(name) && !wanted.is_empty() {
            return Ok(Outcome::Undecided);
        }
        let is_taken = match self.dry_run {
            true => !self.deleted.contains(name),
            false => {
                let version = key.merge(backup).await?;
                backup.first().is_some_and(|it| version == it.version)
            }
        };
        Ok(compare(&before, if is_taken { &wanted } else { &before }, &wanted))
    }

    /// The value gets a new version, so no condition that a client holds from before is met again.
    async fn assign(
        &self,
        key: &Key<'_>,
        name: &Bytes,
        backup: &Record,
    ) -> Result<Outcome, Failure> {
        let (before, wanted) = (key.get().await?.values, live_values(backup));
        if shows_the_same(&before, &wanted) {
            return Ok(Outcome::Unchanged);
        }
        // A token counter never goes back: it may be above an earlier bump already.
        let is_token = self.bump.prefixes().any(|prefix| name.starts_with(prefix));
        if is_token && number(&before) > number(&wanted) {
            return Ok(Outcome::Superseded);
        }
        if !self.dry_run {
            let payload = wanted.first().map(|it| &it.payload);
            key.assign(payload, self.kinds.has_default_ttl(name)).await?;
        }
        Ok(changed_to(&wanted))
    }
}

fn live_values(record: &Record) -> Vec<Shown> {
    let now_ms = now_ms();
    record.siblings().filter_map(|sibling| record.show(sibling, now_ms)).collect()
}

fn number(values: &[Shown]) -> Option<i64> {
    std::str::from_utf8(&values.first()?.payload.value).ok()?.parse().ok()
}

fn too_large(record: &Record) -> Option<Outcome> {
    let bytes = record.bytes().len();
    let why = || format!("its record would have {bytes} bytes; allowed: {RECORD_BYTES}");
    (bytes > RECORD_BYTES).then(|| Outcome::Impossible(why()))
}

fn changed_to(wanted: &[Shown]) -> Outcome {
    if wanted.is_empty() { Outcome::Deleted } else { Outcome::Written }
}

fn compare(before: &[Shown], after: &[Shown], wanted: &[Shown]) -> Outcome {
    match (shows_the_same(after, wanted), shows_the_same(after, before)) {
        (true, true) => Outcome::Unchanged,
        (true, false) => changed_to(wanted),
        (false, true) => Outcome::Superseded,
        (false, false) => Outcome::Merged,
    }
}
