//! Checks that Redis clients will find the restored keys in their databases, and keep their others.

use crate::error::{RestoreError, Result};
use crate::observer::Observer;
use crate::transfer::{Schema, Session};
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::{Detail, Scan};
use quorate_strategies::partitioning::text_of_key;
use std::sync::Arc;

fn of(schema: &Schema) -> Option<&Keyspace> {
    schema.keyspaces.iter().find(|it| it.redis_databases().is_some())
}

/// The keyspace as the cluster may get it. Only an empty cluster gets another database 0.
pub fn suited(session: &Arc<Session>, target: &Schema, keyspace: Keyspace) -> Keyspace {
    let is_empty = || {
        let scan = (Bytes::new(), Scan::new(Bytes::new(), 1, Detail::Keys));
        let mut is_empty = true;
        let searched = session.pages(scan, 1, |page| {
            is_empty &= page.entries.is_empty();
            Ok(())
        });
        searched.is_ok() && is_empty
    };
    let stays = !keyspace.holds_database_zero() || of(target).is_some() || is_empty();
    if stays { keyspace } else { keyspace.sparing_database_zero() }
}

pub struct Check<'a> {
    backup: Option<&'a Keyspace>,
    target: Option<&'a Keyspace>,
    has_warned: bool,
}

impl<'a> Check<'a> {
    pub fn new(backup: &'a Schema, target: &'a Schema) -> Check<'a> {
        Check { backup: of(backup), target: of(target), has_warned: false }
    }

    pub fn key(&mut self, key: &Bytes, observer: &dyn Observer) -> Result<()> {
        let Some(was) = Keyspace::database_of(key, self.backup) else { return Ok(()) };
        if Keyspace::database_of(key, self.target) == Some(was) {
            return Ok(());
        }
        if self.backup.is_some_and(|it| it.matches(key)) {
            return Err(RestoreError::OtherDatabase { key: key.clone(), database: was }.into());
        }
        // It may as well be a key of HTTP clients.
        if !std::mem::replace(&mut self.has_warned, true) {
            observer.warn(&format!(
                "keys such as `{}` were in Redis database 0, and are not in this \
                 cluster's; docs/reference/redis.md shows how to move them there",
                text_of_key(key)
            ));
        }
        Ok(())
    }
}
