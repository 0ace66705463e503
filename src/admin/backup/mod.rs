//! Takes a backup of a running cluster, or resumes an interrupted one.

mod changes;
mod level;

use crate::archive::{Archive, MANIFEST, Manifest, Shortfall, Source, Unwritten};
use crate::cluster::losses;
use crate::error::{BackupError, During, Result, Step};
use crate::observer::{Pass, Progress};
use crate::transfer::clock::now_ms;
use crate::transfer::copy::{self, Demand};
use crate::transfer::schema::Description;
use crate::transfer::{PAGE_KEYS, Session};
use changes::Changes;
use level::Covered;
use quorate_api::scan::{Detail, Scan};
use quorate_api::{Level, token};
use serde_json::Value;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::sync::Arc;

#[derive(Debug)]
pub struct Options {
    /// It is created if needed.
    pub folder: PathBuf,
    /// Only keys that begin with this are saved.
    pub prefix: String,
    /// None: the lowest from `quorum` on that sees all acknowledged writes.
    pub level: Option<Level>,
    /// Instead of failing, save what is readable, and record the gaps.
    pub partial: bool,
}

impl Options {
    /// A level that the user has not asked for must not cost them the backup.
    fn demands(&self, level: Level) -> Vec<Demand> {
        let mut demands = vec![Demand { level, partial: false }];
        let is_raised = self.level.is_none() && matches!(level, Level::EachQuorum | Level::All);
        demands.extend(is_raised.then_some(Demand { level: Level::Quorum, partial: false }));
        demands.extend(self.partial.then_some(Demand { level, partial: true }));
        demands
    }
}

/// Returns the finished backup.
pub fn take(session: &Arc<Session>, options: &Options) -> Result<Archive> {
    let cluster = Description::of(session)?;
    let prefix = options.prefix.clone();
    let covered = Covered::of(session, &prefix);
    let level = options.level.unwrap_or_else(|| covered.level());
    let cluster_id = cluster.cluster_id.to_string();
    let new = Manifest {
        version: env!("CARGO_PKG_VERSION").to_string(),
        source: Source { cluster_id, prefix, level: level.to_string() },
        schema: cluster.schema.clone(),
        revision: Some(cluster.revision),
        overtaken: Default::default(),
        started_at_ms: now_ms(),
        finished_at_ms: None,
        cursor: Some(String::new()),
        parts: Vec::new(),
        conflict_settings: conflict_settings(session),
        warnings: Vec::new(),
        shortfall: Shortfall::default(),
    };
    let _lock = lock(&options.folder).during(|| Step::Lock(options.folder.clone()))?;
    let mut archive = match options.folder.join(MANIFEST).exists() {
        true => resume(session, options, new, cluster)?,
        false => begin(&options.folder, new)?,
    };
    let level = archive.manifest.source.level.parse().unwrap_or(level);
    note_level(session, &mut archive.manifest, &covered, level);
    note_loss(session, &mut archive.manifest);
    let mut changes = Changes::new(&archive);
    let filled = fill(session, &mut archive, &covered, &mut changes, options.demands(level));
    filled.map_err(|error| {
        let partial_may_help = !options.partial && error.failure().is_some();
        match archive.manifest.overtaken.is_empty() {
            true => error.during(Step::FillBackup { partial_may_help }),
            false => error,
        }
    })?;
    note_loss(session, &mut archive.manifest);
    finish(session, &mut archive, changes)?;
    Ok(archive)
}

fn conflict_settings(session: &Session) -> Option<Value> {
    let members = session.runtime.block_on(session.client.describe_all());
    let answer = members.nodes.iter().find_map(|(_, answer)| answer.as_ref().ok())?;
    quorate_schema::json::read(&answer.status.conflict).ok()
}

/// Records the lowest level of the backup, and what it may miss.
fn note_level(session: &Session, manifest: &mut Manifest, covered: &Covered, level: Level) {
    manifest.source.level = level.to_string();
    let mut warnings = covered.warnings(level);
    warnings.retain(|it| !manifest.warnings.contains(it));
    warnings.iter().for_each(|it| session.observer.warn(it));
    manifest.warnings.extend(warnings);
}

/// Records a possible loss of the cluster, since the backup lacks the same writes.
fn note_loss(session: &Session, manifest: &mut Manifest) {
    let members = session.runtime.block_on(session.client.describe_all());
    let loss = losses::in_force(&members);
    let warning = loss.map(|it| format!("{it}, before this backup was taken"));
    let new = Vec::from_iter(warning.filter(|it| !manifest.warnings.contains(it)));
    new.iter().for_each(|it| session.observer.warn(it));
    manifest.warnings.extend(new);
}

fn lock(folder: &Path) -> Result<File> {
    quorate_platform::private::create_folder(folder)?;
    let lock = File::open(folder)?;
    match lock.try_lock() {
        Err(TryLockError::WouldBlock) => Err(BackupError::Locked.into()),
        // Some network file systems cannot lock a folder.
        Ok(()) | Err(TryLockError::Error(_)) => Ok(lock),
    }
}

fn begin(folder: &Path, manifest: Manifest) -> Result<Archive> {
    let mut archive = Archive::new(folder, manifest);
    let part = archive.part_path(0);
    if part.exists() {
        return Err(BackupError::StrayPart { part, manifest: MANIFEST }.into());
    }
    archive.commit(&mut Unwritten::default())?;
    Ok(archive)
}

fn resume(
    session: &Session,
    options: &Options,
    mut new: Manifest,
    cluster: Description,
) -> Result<Archive> {
    let (mut archive, folder) = (Archive::open(&options.folder)?, options.folder.clone());
    let Manifest { source: begun, finished_at_ms, started_at_ms, parts, .. } = &archive.manifest;
    if finished_at_ms.is_some() {
        return Err(BackupError::Finished { folder, is_partial: archive.is_partial() }.into());
    }
    archive.check_not_overtaken()?;
    if parts.is_empty() {
        // Nothing was saved, so it begins anew, with any options.
        archive.remove_unlisted()?;
        return begin(&options.folder, new);
    }
    let Source { cluster_id, prefix, level } = begun;
    if options.level.is_none() {
        new.source.level.clone_from(level);
    }
    if *begun != new.source {
        let [cluster_id, prefix, level] = [cluster_id, prefix, level].map(String::clone);
        return Err(BackupError::OtherSource { folder, cluster_id, prefix, level }.into());
    }
    let age_s = now_ms().saturating_sub(*started_at_ms) / 1_000;
    archive.read(|_, _| Ok(()))?;
    archive.remove_unlisted()?;
    Changes::new(&archive).follow(&mut archive, cluster)?;
    let resuming =
        format!("resuming after {} keys; this backup began {age_s} s ago", archive.keys());
    session.observer.note(&resuming);
    archive.caveats().iter().for_each(|it| session.observer.warn(it));
    Ok(archive)
}

/// The scan may have met keys of a keyspace that was created or dropped meanwhile.
fn finish(session: &Session, archive: &mut Archive, mut changes: Changes) -> Result<()> {
    changes.follow(archive, Description::of(session).during(|| Step::FinishBackup)?)?;
    archive.manifest.finished_at_ms = Some(now_ms());
    archive.commit(&mut Unwritten::default()).during(|| Step::FinishBackup)
}

fn fill(
    session: &Arc<Session>,
    archive: &mut Archive,
    covered: &Covered,
    changes: &mut Changes,
    demands: Vec<Demand>,
) -> Result<()> {
    let mut progress = Progress::new(&*session.observer, Pass::Backup);
    let mut records = Unwritten::default();
    progress.keys = archive.keys();
    if let Some(cursor) = archive.manifest.cursor.as_deref().map(token::decode).transpose()? {
        let scan = Scan::new(archive.manifest.source.prefix.clone(), PAGE_KEYS, Detail::Records);
        let level = demands[0].level;
        let scanned = copy::pages(session, scan.at(cursor), demands, |page, met| {
            for entry in &page.entries {
                records.push(&entry.key, entry.record.as_ref().ok_or(BackupError::NoRecord)?);
            }
            if met.level != level {
                note_level(session, &mut archive.manifest, covered, met.level);
            }
            archive.manifest.shortfall.add(&page);
            archive.manifest.cursor = page.cursor.as_deref().map(token::encode);
            progress.add_page(&page);
            if changes.is_due() {
                archive.commit(&mut records)?;
                changes.follow(archive, Description::of(session)?)?;
            }
            if records.is_full() { archive.append(&mut records) } else { Ok(()) }
        });
        scanned.and(archive.commit(&mut records))?;
    }
    Ok(())
}
