//! Repairs a newer folder on which release bdc3949 was started.
//!
//! That release does not check the format. It replaces `identity.json`, and then fails to open the
//! engine, except for `btree`: there it sees no keys, and adds its own writes in format 1.

use super::header::{self, IDENTITY, Node};
use super::plan::Plan;
use super::{Migration, folder, legacy};
use crate::advice::WITHOUT_SALVAGE;
use crate::error::FolderError;
use crate::log;
use crate::names::BACKUP;
use bytes::Bytes;
use quorate_engine::{Engine, EngineError, Write};
use quorate_protocol::storage::{BOOTSTRAPPED, CHECKPOINT, STREAMED, all_records, client_key};
use quorate_protocol::topology::SYSTEM_PREFIX;
use quorate_protocol::{Routing, Settings};
use quorate_strategies::conflict::Record;
use std::fs;
use std::ops::Bound::{Excluded, Unbounded};
use std::ops::ControlFlow::{Break, Continue};
use std::path::Path;

/// Makes the second copy of the identity, which survives its replacement. A node can run without
/// it.
pub fn keep_backup(data: &Path) {
    let _ = fs::remove_file(data.join(BACKUP));
    if let Ok(bytes) = fs::read(data.join(IDENTITY)) {
        let _ = folder(data).replace(BACKUP, &bytes);
    }
}

impl Migration<'_> {
    pub(super) fn undo_rollback(
        &self,
        plan: &Plan,
        source: &Path,
        backup: Option<Node>,
    ) -> Result<(), FolderError> {
        log::warn!("an older release has overwritten {IDENTITY}; repairing it");
        let cluster = &self.config.cluster;
        let picker = cluster.strategies.compaction.build();
        let engine = quorate_engine::open(&cluster.engine, source, picker)?;
        let saved = engine.get(&CHECKPOINT)?.and_then(|it| it.first_chunk().copied());
        // Release 07a06158 does not update the backup.
        let has_backup =
            backup.is_some_and(|it| it.checkpoint >= saved.map_or(0, u64::from_be_bytes));
        if !self.fits_node_file(&*engine, has_backup)? {
            return Err(self.refusal(format!(
                "an older release has overwritten {IDENTITY}, and the members or settings of the \
                 data are not those of the node file. Correct that file. Otherwise \
                 {WITHOUT_SALVAGE}"
            )));
        }
        self.adopt_old_records(plan, &*engine)?;
        if !plan.is_complete() {
            engine.commit([BOOTSTRAPPED, STREAMED].map(|key| Write::Remove { key }).into())?;
        }
        engine.close()?;
        (self.after_step)();
        self.restore_identity(plan, has_backup)
    }

    /// Replaces an identity of format 1 with the backup, or with one made from the node file.
    pub(super) fn restore_identity(
        &self,
        plan: &Plan,
        has_backup: bool,
    ) -> Result<(), FolderError> {
        let data = &self.config.data;
        if has_backup {
            folder(data).rename(BACKUP, IDENTITY)?;
        } else {
            header::write(data, &plan.identity(None))?;
        }
        keep_backup(data);
        Ok(folder(data).sync()?)
    }

    /// Whether all records lie where the node file puts them. Without a backup, that file must also
    /// have the right members.
    fn fits_node_file(&self, engine: &dyn Engine, has_backup: bool) -> Result<bool, EngineError> {
        let routing = Routing::new(&Settings::from_config(self.config, 0));
        let (first, last) = all_records();
        let mut fits = has_backup || self.config.join.is_empty();
        engine.scan_with(Excluded(&first), Excluded(&last), usize::MAX, &mut |stored, value| {
            if legacy::record(value).is_none() {
                let key = client_key(&Bytes::copy_from_slice(stored));
                // Only a change of the members writes keys of the system.
                let is_first_epoch = !key.starts_with(SYSTEM_PREFIX)
                    && routing.owners(&key).contains(&self.config.id);
                fits &= routing.storage_key(&key) == stored && (has_backup || is_first_epoch);
            }
            if fits { Continue(()) } else { Break(()) }
        })?;
        Ok(fits)
    }

    /// Merges what the old release has written into the records of the same keys.
    fn adopt_old_records(&self, plan: &Plan, engine: &dyn Engine) -> Result<(), EngineError> {
        let resolver = self.config.cluster.strategies.conflict.build();
        let mut after = None::<Bytes>;
        loop {
            let page = engine.scan(after.as_deref().map_or(Unbounded, Excluded), Unbounded, 64)?;
            let Some((last, _)) = page.last() else { return Ok(()) };
            after = Some(last.clone());
            for (key, value) in page {
                let Some((record, _)) = legacy::record(&value) else { continue };
                if let Err(misfit) = plan.check_key(&key) {
                    log::warn!("not converted: key \"{}\" {misfit}", key.escape_ascii());
                    continue;
                }
                let stored = plan.routing.storage_key(&key);
                let held = engine.get(&stored)?.and_then(|it| Record::decode(it).ok());
                let record = held.map(|held| resolver.merge(&held, &record)).unwrap_or(record);
                let note = self.note(&*resolver, &stored, &record);
                let puts = note.into_iter().chain([(stored, record.bytes().clone())]);
                let puts = puts.map(|(key, value)| Write::Put { key, value });
                engine.commit(puts.chain([Write::Remove { key }]).collect())?;
            }
        }
    }
}
