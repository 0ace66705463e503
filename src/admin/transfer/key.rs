//! The requests with which a restore or an import reads one key, and sets it to exact values.
//!
//! Each is retried with the patience of its session, and may be applied twice.

use super::clock::now_ms;
use super::session::Session;
use bytes::Bytes;
use quorate_api::atomic::{Atomic, Expiry, Update};
use quorate_api::scan::{Detail, Scan};
use quorate_api::{Failure, Level, Operation, Reply, Request};
use quorate_client::{CallOptions, NewValue};
use quorate_strategies::conflict::{Answer, LOGICAL_BITS, Payload, Record, Stamp};
use std::hash::{BuildHasher, RandomState};

/// A put cannot decline the default TTL of its keyspace. This comes closest: a hundred years.
const ENDLESS_MS: u64 = 100 * 365 * 86_400_000;

pub struct Key<'a> {
    session: &'a Session,
    name: &'a Bytes,
    options: CallOptions,
}

/// A new actor, and the time of this machine.
pub fn fresh_stamp() -> Stamp {
    let now_us = super::clock::now_us();
    Stamp::new(RandomState::new().hash_one(now_us), now_us << LOGICAL_BITS)
}

/// The put that comes closest to a value. `has_default_ttl`: one without a TTL would get one.
pub fn closest_put(payload: &Payload, has_default_ttl: bool) -> NewValue {
    let Payload { value, content_type, flags, expires_at_ms } = payload.clone();
    let ttl_ms = expires_at_ms.map(|ms| ms.saturating_sub(now_ms()).max(1));
    NewValue {
        value,
        content_type,
        flags,
        ttl_ms: ttl_ms.or(has_default_ttl.then_some(ENDLESS_MS)),
    }
}

impl<'a> Key<'a> {
    pub fn merged(session: &'a Session, name: &'a Bytes) -> Key<'a> {
        Key { session, name, options: session.options_for(false) }
    }

    pub fn linearizable(session: &'a Session, name: &'a Bytes) -> Key<'a> {
        Key { session, name, options: session.options_for(true) }
    }

    pub async fn get(&self) -> Result<Answer, Failure> {
        let get = || self.session.client.get(self.name.clone(), &self.options);
        self.session.retries().repeat(get).await
    }

    /// Asks all owners if they answer, and so also finds a write that was not acknowledged.
    pub async fn get_from_all(&self) -> Result<Answer, Failure> {
        let client = &self.session.client;
        if client.owners(self.name).into_iter().all(|owner| client.is_up(owner)) {
            let all = CallOptions { level: Some(Level::All), ..self.options.clone() };
            if let Ok(answer) = client.get(self.name.clone(), &all).await {
                return Ok(answer);
            }
        }
        self.get().await
    }

    /// The record behind the answer to a get of a key that is not linearizable, or a later one.
    pub async fn record(&self, read: &Answer) -> Result<Option<Record>, Failure> {
        // A scan that does not find the key at once would search a whole page.
        if read.context.is_empty() && read.values.is_empty() {
            return Ok(None);
        }
        let mut scan = Scan::new(self.name.clone(), 1, Detail::Records);
        loop {
            let page = || self.session.client.scan_from(self.name.clone(), &scan, &self.options);
            let mut page = self.session.retries().repeat(page).await?;
            // The key comes first among those with its token that begin with it.
            match (page.entries.pop(), page.cursor) {
                (None, Some(cursor)) => scan.cursor = cursor,
                (first, _) => {
                    return Ok(first.filter(|it| it.key == self.name).and_then(|it| it.record));
                }
            }
        }
    }

    /// Merges a record in. Returns the version that a linearizable key has afterwards.
    pub async fn merge(&self, record: &Record) -> Result<Bytes, Failure> {
        let CallOptions { level, timeout_ms, sloppy, route, .. } = self.options;
        let restore = || {
            let (key, operation) = (self.name.clone(), Operation::Restore(record.clone()));
            let request = Request { key, operation, level, context: None, timeout_ms, sloppy };
            self.session.client.call(request, route)
        };
        Ok(match self.session.retries().repeat(restore).await? {
            Reply::Written { context, .. } => context,
            _ => Bytes::new(),
        })
    }

    pub async fn put(&self, new: NewValue, context: Option<Bytes>) -> Result<Bytes, Failure> {
        let options = CallOptions { context, ..self.options.clone() };
        let put = || self.session.client.put(self.name.clone(), new.clone(), &options);
        self.session.retries().repeat(put).await
    }

    /// Gives a linearizable key this value with its exact expiry, or deletes it.
    pub async fn assign(
        &self,
        payload: Option<&Payload>,
        has_default_ttl: bool,
    ) -> Result<(), Failure> {
        let Some(payload) = payload else {
            let delete = || self.session.client.delete(self.name.clone(), &self.options);
            return self.session.retries().repeat(delete).await.map(drop);
        };
        let new = closest_put(payload, has_default_ttl);
        let expiry = payload.expires_at_ms.map_or(Expiry::Never, Expiry::AtMs);
        if new.ttl_ms.is_none() {
            self.put(new, None).await.map(drop)
        } else if new.content_type.is_empty() && new.flags == 0 {
            self.update(Update::Put { value: new.value, expiry }, None).await
        } else {
            // No single request takes both metadata and a time of expiry.
            let version = self.put(new, None).await?;
            match self.update(Update::Expire(expiry), Some(version)).await {
                // A later write has replaced the value, perhaps an earlier attempt of this one.
                Err(Failure::OtherVersion { .. }) => Ok(()),
                result => result,
            }
        }
    }

    async fn update(&self, update: Update, context: Option<Bytes>) -> Result<(), Failure> {
        let (options, atomic) =
            (CallOptions { context, ..self.options.clone() }, Atomic::new(update));
        let call = || self.session.client.atomic(self.name.clone(), atomic.clone(), &options);
        self.session.retries().repeat(call).await.map(drop)
    }
}
