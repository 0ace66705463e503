//! Restores a backup into a running cluster. It reads the backup twice: to check all of it, and
//! then to write it.

mod checks;
mod databases;
mod restorer;
mod selection;
mod tally;

pub use selection::Selection;
pub use tally::{Outcome, Tally};

use crate::archive::Archive;
use crate::error::{During, Error, RestoreError, Result, Step};
use crate::fencing::{self, Bump};
use crate::observer::{Observer, Pass, Progress};
use crate::transfer::Session;
use crate::transfer::writer::Writer;
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_strategies::conflict::Record;
use restorer::Restorer;
use std::io;
use std::path::Path;
use std::sync::Arc;

#[derive(Debug)]
pub struct Options {
    /// Make each key equal to the backup, which undoes later writes and deletes.
    pub overwrite: bool,
    /// Restore what the cluster lacks even if it may have been deleted.
    pub undelete: bool,
    /// Make all decisions, and write nothing.
    pub dry_run: bool,
    pub selection: Selection,
    pub bump: Bump,
}

/// Takes each selected key with its outcome. An error ends the restore.
type Each<'a> = &'a mut dyn FnMut(&[u8], &Outcome) -> io::Result<()>;

/// Opens a backup that was finished, and warns of what it may lack.
pub fn open(folder: &Path, observer: &dyn Observer) -> Result<Archive> {
    let archive = Archive::open(folder)?;
    archive.check_not_overtaken()?;
    if archive.manifest.finished_at_ms.is_none() {
        return Err(RestoreError::Incomplete(folder.to_path_buf()).into());
    }
    archive.caveats().iter().for_each(|it| observer.warn(it));
    Ok(archive)
}

/// Reads all parts of a backup. This needs no cluster.
pub fn check(archive: &Archive, observer: &dyn Observer) -> Result<()> {
    read(archive, observer, Pass::Check, |_, _| Ok(()))
}

/// `archive` is from [`open`].
pub fn run(
    session: &Arc<Session>,
    archive: &Archive,
    options: &Options,
    each: Each,
) -> Result<Tally> {
    let prepared = checks::plan(session, archive, options).and_then(|plan| {
        let restorer = Restorer::new(session, &plan, &archive.manifest, options)?;
        Ok((plan, Arc::new(restorer)))
    });
    let (plan, restorer) = prepared.during(|| Step::CheckRestore)?;
    fencing::warn(&options.bump, &plan.needed, &*session.observer);
    create(session, &plan.missing, options.dry_run)?;
    let tally = write(session, archive, options, &restorer, each);
    let mut tally = tally.during(|| Step::Restore)?;
    if !options.dry_run {
        let bumped = fencing::apply(&options.bump, &session.client, &*session.observer);
        tally.bumped = session.runtime.block_on(bumped)?;
    }
    Ok(tally)
}

/// Passes all records to `each`, and shows the progress.
fn read(
    archive: &Archive,
    observer: &dyn Observer,
    pass: Pass,
    mut each: impl FnMut(Bytes, Record) -> Result<()>,
) -> Result<()> {
    let (mut progress, all) = (Progress::new(observer, pass), archive.keys() as f64);
    archive.read(|key, record| {
        progress.add(1, Some(progress.keys as f64 / all));
        each(key, record)
    })
}

fn create(session: &Session, missing: &[Keyspace], dry_run: bool) -> Result<()> {
    for keyspace @ Keyspace { name, .. } in missing {
        if dry_run {
            session.observer.note(&format!("would create the keyspace `{name}`"));
            continue;
        }
        let created = session.runtime.block_on(session.client.create_keyspace(keyspace));
        created.during(|| Step::CreateKeyspace(name.clone()))?;
        session.observer.note(&format!("created the keyspace `{name}`"));
    }
    Ok(())
}

fn write(
    session: &Session,
    archive: &Archive,
    options: &Options,
    restorer: &Arc<Restorer>,
    each: Each,
) -> Result<Tally> {
    let (mut tally, mut skipped) = (Tally::default(), 0);
    let mut count = |(key, outcome): (Bytes, Outcome)| {
        tally.add(&outcome);
        each(&key, &outcome).map_err(Error::Output)
    };
    let mut writer = Writer::new(&session.runtime);
    // A slow `each` must not hold up the runtime, so this thread calls it.
    let (sender, outcomes) = std::sync::mpsc::channel();
    let queued = read(archive, &*session.observer, Pass::Restore, |key, record| {
        if !options.selection.has(&key) {
            skipped += 1;
            return Ok(());
        }
        let (restorer, sender) = (Arc::clone(restorer), sender.clone());
        let (name, bytes) = (key.clone(), record.bytes().len());
        let restored = async move {
            let outcome = restorer.restore(&key, &record).await;
            let outcome = outcome.during(|| Step::Key(key.clone()))?;
            sender.send((key, outcome)).map_err(|_| Error::Restore(RestoreError::Ended))
        };
        writer.push(name, bytes, Box::pin(restored))?;
        outcomes.try_iter().try_for_each(&mut count)
    });
    let written = queued.and_then(|()| writer.finish());
    outcomes.try_iter().try_for_each(&mut count)?;
    written.map(|()| Tally { skipped, ..tally })
}
