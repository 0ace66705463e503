//! Writes one line of an import.
//!
//! Ordinary writes come first: they need no admin, obey the cluster's limits, and take its time.
//! Where they cannot give the line's exact values, a superseding record follows, as in a rollback.

use crate::error::{During, Result, Step};
use crate::lines::Line;
use crate::transfer::Session;
use crate::transfer::key::{Key, closest_put, fresh_stamp};
use crate::transfer::schema::{Kind, Kinds};
use bytes::Bytes;
use quorate_api::{Failure, Outcome};
use quorate_strategies::conflict::{
    Answer, Payload, Resolver, SET_CONTENT_TYPE, Shown, Stamp, supersede,
};
use serde_json::json;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

pub struct Importer {
    session: Arc<Session>,
    pub kinds: Kinds,
    takes_default_ttl: bool,
    /// False once the cluster has refused to correct an expiry.
    corrects_expiry: AtomicBool,
}

pub fn has_siblings(resolver: &dyn Resolver) -> bool {
    resolver.keeps_concurrent() && !resolver.is_counter() && !resolver.is_set()
}

/// The value of a counter. Concurrent increments can take it beyond 64 bits.
pub fn number(payload: &Payload) -> Option<i128> {
    std::str::from_utf8(&payload.value).ok()?.parse().ok()
}

impl Importer {
    pub fn new(session: Arc<Session>, kinds: Kinds, takes_default_ttl: bool) -> Importer {
        Importer { session, kinds, takes_default_ttl, corrects_expiry: AtomicBool::new(true) }
    }

    /// The line has at least one value.
    pub async fn write(&self, line: &Line) -> Result<()> {
        let Kind::Merged(resolver) = self.kinds.of(&line.key) else {
            let key = Key::linearizable(&self.session, &line.key);
            return Ok(key.assign(line.values.first(), self.avoids_default_ttl(line)).await?);
        };
        let (resolver, key) = (&**resolver, Key::merged(&self.session, &line.key));
        let written = match resolver.is_counter() {
            true => self.add_difference(line).await,
            false => self.put_all(&key, resolver, line).await,
        };
        let refusal = match written {
            Ok(()) => return self.correct_expiry(&key, resolver, line).await,
            Err(refusal @ Failure::RejectedByResolver(_)) => refusal,
            // A set may be larger than any value.
            Err(refusal @ Failure::Invalid(_)) if resolver.is_set() => refusal,
            Err(failure) => return Err(failure.into()),
        };
        let replaced = replace(&key, resolver, &line.values, fresh_stamp()).await;
        replaced.during(|| Step::ImportRecord(refusal))
    }

    fn avoids_default_ttl(&self, line: &Line) -> bool {
        !self.takes_default_ttl && self.kinds.has_default_ttl(&line.key)
    }

    /// All values get the same context, so they replace what the key had and become siblings.
    async fn put_all(
        &self,
        key: &Key<'_>,
        resolver: &dyn Resolver,
        line: &Line,
    ) -> Result<(), Failure> {
        let context = if has_siblings(resolver) { Some(key.get().await?.context) } else { None };
        for payload in &line.values {
            key.put(closest_put(payload, self.avoids_default_ttl(line)), context.clone()).await?;
        }
        Ok(())
    }

    /// A put takes a TTL instead of a time of expiry.
    async fn correct_expiry(
        &self,
        key: &Key<'_>,
        resolver: &dyn Resolver,
        line: &Line,
    ) -> Result<()> {
        let expiring = line.values.iter().filter(|it| it.expires_at_ms.is_some()).count();
        let is_exact = match self.kinds.has_default_ttl(&line.key) {
            true if self.takes_default_ttl => expiring < line.values.len(),
            has_default => !has_default && expiring == 0,
        };
        if is_exact || !self.corrects_expiry.load(Relaxed) {
            return Ok(());
        }
        // The time follows that of the puts, which is the cluster's.
        let stamp = Stamp { time: 0, ..fresh_stamp() };
        let why = match replace(key, resolver, &line.values, stamp).await {
            Err(Failure::Invalid(why)) => why,
            result => return Ok(result?),
        };
        if self.corrects_expiry.swap(false, Relaxed) {
            self.session.observer.warn(&format!(
                "times of expiry are approximate, and values without one get 100 years where the \
                 keyspace has a default TTL: {why}"
            ));
        }
        Ok(())
    }

    async fn add_difference(&self, line: &Line) -> Result<(), Failure> {
        let mut retries = self.session.retries();
        loop {
            match self.try_to_add_difference(&line.key, &line.values[0]).await {
                // The next read may miss an increment that appears later.
                Err(it) if it.outcome() == Outcome::NotDone => retries.after(it).await?,
                result => return result,
            }
        }
    }

    async fn try_to_add_difference(&self, key: &Bytes, wanted: &Payload) -> Result<(), Failure> {
        let Session { client, options, .. } = &*self.session;
        let held = client.get(key.clone(), options).await?.values;
        let both = number(wanted).zip(held.first().map_or(Some(0), |it| number(&it.payload)));
        let difference = both.and_then(|(wanted, held)| wanted.checked_sub(held)?.try_into().ok());
        let amounts = match difference {
            None => return Err(Failure::RejectedByResolver("the increment overflows".into())),
            // Adding 0 creates no counter. One that cannot shrink refuses the first of these.
            Some(0) if held.is_empty() => vec![-1, 1],
            Some(0) => Vec::new(),
            Some(difference) => vec![difference],
        };
        for amount in amounts {
            client.increment(key.clone(), amount, options).await?;
        }
        Ok(())
    }
}

/// Sets the key to these values with one record. A set keeps its other elements.
async fn replace(
    key: &Key<'_>,
    resolver: &dyn Resolver,
    values: &[Payload],
    stamp: Stamp,
) -> Result<(), Failure> {
    let current = key.record(&key.get().await?).await?;
    let mut wanted = Vec::from_iter(values.iter().cloned().map(unversioned));
    if resolver.is_set() {
        let held = current.as_ref().map(|it| resolver.answer(it, 0)).unwrap_or_default();
        wanted = union([held, Answer { values: wanted, context: Bytes::new() }]);
    }
    let rollback = supersede(resolver, &wanted, current.as_ref(), stamp);
    match (rollback.impossible, rollback.record) {
        (Some(why), _) => Err(Failure::RejectedByResolver(why.to_string())),
        (None, Some(record)) => key.merge(&record).await.map(drop),
        (None, None) => Ok(()),
    }
}

fn unversioned(payload: Payload) -> Shown {
    Shown { payload, version: Default::default() }
}

/// As a read would show it.
fn union(sets: [Answer; 2]) -> Vec<Shown> {
    let all = BTreeSet::from_iter(sets.iter().filter_map(Answer::elements).flatten());
    let (value, content_type) = (json!(all).to_string().into(), SET_CONTENT_TYPE.into());
    let set = unversioned(Payload { value, content_type, ..Payload::default() });
    if all.is_empty() { Vec::new() } else { vec![set] }
}
