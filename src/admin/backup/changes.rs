//! Follows the keyspaces while a backup runs. A backup has one schema, which must hold for every
//! record, and a record does not name its strategy.

use crate::archive::{Archive, Unwritten};
use crate::error::{BackupError, Result};
use crate::transfer::schema::Description;
use quorate_api::keyspace::Keyspace;
use quorate_strategies::partitioning::text_of_key;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// Between two looks at the keyspaces.
const INTERVAL: Duration = Duration::from_secs(60);

/// A cluster remembers only its latest drops. After so many, one may be forgotten.
const MANY_PURGES: usize = 32;

pub struct Changes {
    looked: Instant,
    /// So many keys had been saved at the last look. A later one may be of a keyspace that was
    /// created since.
    earlier_keys: u64,
}

impl Changes {
    /// Call it before the scan begins or resumes.
    pub fn new(archive: &Archive) -> Changes {
        Changes { looked: Instant::now(), earlier_keys: archive.keys() }
    }

    pub fn is_due(&self) -> bool {
        self.looked.elapsed() >= INTERVAL
    }

    /// Gives the backup the present schema. All records that were read must be in its parts.
    ///
    /// # Errors
    /// If a change has voided saved keys, or given them another meaning. The backup then says so,
    /// and can never be finished.
    pub fn follow(&mut self, archive: &mut Archive, now: Description) -> Result<()> {
        let (overtaken, example) = self.overtaken(archive, &now)?;
        let manifest = &mut archive.manifest;
        // This may be the last copy of a keyspace that was dropped by mistake.
        let mut former = std::mem::replace(&mut manifest.schema, now.schema).keyspaces;
        former.retain(|it| overtaken.contains(&it.prefix));
        manifest.schema.keyspaces.retain(|it| !overtaken.contains(&it.prefix));
        manifest.schema.keyspaces.extend(former);
        manifest.revision = Some(now.revision);
        *self = Changes::new(archive);
        let Some(example) = example else { return Ok(()) };
        archive.manifest.overtaken = overtaken;
        archive.commit(&mut Unwritten::default())?;
        Err(BackupError::KeyspaceChanged(example).into())
    }

    /// The prefixes under which saved keys no longer count, and what became of the first one.
    fn overtaken(
        &self,
        archive: &Archive,
        now: &Description,
    ) -> Result<(BTreeSet<String>, Option<String>)> {
        let (before, revision) = (&archive.manifest.schema, archive.manifest.revision);
        let revision = revision.unwrap_or(now.revision);
        let purges = Vec::from_iter(now.purges.iter().filter(|it| it.revision > revision));
        let (mut prefixes, mut example, mut index) = (BTreeSet::new(), None, 0);
        if purges.is_empty() && *before == now.schema {
            return Ok((prefixes, example));
        }
        archive.read(|key, _| {
            index += 1;
            let (was, is) = (before.describe(&key), now.schema.describe(&key));
            let is_older = index <= self.earlier_keys && was != is;
            let both = [before, &now.schema].map(|it| Keyspace::of(&key, &it.keyspaces));
            let changed = both.into_iter().flatten().map(|it| it.prefix.as_str()).max();
            let purged = purges.iter().find(|it| it.covers(&key)).map(|it| it.prefix.as_str());
            let prefix = purged
                .or(changed.filter(|_| is_older))
                .or((purges.len() >= MANY_PURGES).then_some(""));
            if let Some(prefix) = prefix {
                example.get_or_insert_with(|| {
                    let fate = match is_older {
                        true => format!("was `{was}` when it was saved, and is `{is}` now"),
                        false => "is of a keyspace that was dropped or created meanwhile".into(),
                    };
                    format!("the key `{}` {fate}", text_of_key(&key))
                });
                prefixes.insert(prefix.to_string());
            }
            Ok(())
        })?;
        Ok((prefixes, example))
    }
}
