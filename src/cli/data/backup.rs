//! `quorate backup`.

use super::archive::{Archive, MANIFEST, Manifest, Source, Unwritten};
use super::progress::Progress;
use super::schema::{Description, Schema};
use super::session::{PAGE_KEYS, Session, TransferArgs, now_ms};
use crate::cli::guarantees::Basis;
use crate::cli::{print_result, say};
use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use quorate_api::scan::{Detail, Scan};
use quorate_api::{Level, token};
use serde_json::json;
use std::fs::{DirBuilder, File, TryLockError};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

/// Back up a running cluster to a folder, or resume an interrupted backup
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The folder; it is created if needed
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Only keys that begin with this
    #[arg(long)]
    prefix: Option<String>,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    args.transfer.clone().run(move |session| {
        let cluster = Description::of(session)?;
        let source = Source {
            cluster_id: cluster.cluster_id.to_string(),
            prefix: args.prefix.unwrap_or_default(),
            level: args.transfer.level.to_string(),
        };
        warn_of_missed_writes(session, &source.prefix, args.transfer.level);
        let folder = args.folder.display();
        let _lock = lock(&args.folder).with_context(|| format!("cannot write to {folder}"))?;
        let mut archive = match args.folder.join(MANIFEST).exists() {
            true => resume(&args.folder, source)?,
            false => begin(&args.folder, source, cluster.schema)?,
        };
        fill(session, &mut archive).context("the backup is incomplete (run it again to resume)")?;
        let keys = archive.keys();
        let bytes: u64 = archive.manifest.parts.iter().map(|part| part.bytes).sum();
        let text = || format!("backed up {keys} keys to {folder} ({bytes} bytes)\n");
        print_result(args.transfer.access.json, || json!({ "keys": keys, "bytes": bytes }), text)
    })
}

fn warn_of_missed_writes(session: &Session, prefix: &str, level: Level) {
    let basis = session.runtime.block_on(Basis::of(&session.client));
    let all = basis.map(|it| it.guarantees()).unwrap_or_default();
    let outer = all.iter().filter(|it| prefix.starts_with(&it.prefix));
    let inner = all.iter().filter(|it| it.prefix.starts_with(prefix) && it.prefix != prefix);
    let covered = outer.max_by_key(|it| it.prefix.len()).into_iter().chain(inner);
    for weak in covered.filter(|it| !it.is_fresh_at(level)) {
        let cure = match weak.is_fresh_at(Level::All) {
            true => "`--level all` does not",
            false => "run `quorate cluster repair` first",
        };
        let keys = weak.subject();
        say(format!("warning: level {level} may miss acknowledged writes in {keys}; {cure}"));
    }
}

fn lock(folder: &Path) -> anyhow::Result<File> {
    DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    let lock = File::open(folder)?;
    match lock.try_lock() {
        Err(TryLockError::WouldBlock) => bail!("another backup is writing to it"),
        // Some network file systems cannot lock a folder.
        Ok(()) | Err(TryLockError::Error(_)) => Ok(lock),
    }
}

fn begin(folder: &Path, source: Source, schema: Schema) -> anyhow::Result<Archive> {
    let manifest = Manifest {
        version: env!("CARGO_PKG_VERSION").to_string(),
        source,
        schema,
        started_at_ms: now_ms(),
        finished_at_ms: None,
        cursor: Some(String::new()),
        parts: Vec::new(),
    };
    let mut archive = Archive { folder: folder.to_path_buf(), manifest };
    let part = archive.part_path(0);
    ensure!(!part.exists(), "found {} without a {MANIFEST}; name a new folder", part.display());
    archive.commit(&mut Unwritten::default())?;
    Ok(archive)
}

fn resume(folder: &Path, source: Source) -> anyhow::Result<Archive> {
    let (mut archive, folder) = (Archive::open(folder)?, folder.display());
    if archive.manifest.parts.is_empty() && archive.manifest.finished_at_ms.is_none() {
        // Nothing was saved, so it begins anew, with any options.
        let (started_at_ms, cursor) = (now_ms(), Some(String::new()));
        archive.manifest = Manifest { source, started_at_ms, cursor, ..archive.manifest };
        return Ok(archive);
    }
    let Manifest { source: begun, finished_at_ms, started_at_ms, .. } = &archive.manifest;
    ensure!(finished_at_ms.is_none(), "{folder} holds a complete backup; name a new folder");
    let Source { cluster_id, prefix, level } = begun;
    ensure!(
        *begun == source,
        "{folder} holds an incomplete backup of cluster {cluster_id} with prefix {prefix:?} at \
         level {level}; resume it with the same, or name a new folder"
    );
    archive.read(|_, _| Ok(()))?;
    let age_s = now_ms().saturating_sub(*started_at_ms) / 1_000;
    say(format!("resuming after {} keys; this backup began {age_s} s ago", archive.keys()));
    Ok(archive)
}

fn fill(session: &Arc<Session>, archive: &mut Archive) -> anyhow::Result<()> {
    let (mut progress, mut records) = (Progress::new("backed up"), Unwritten::default());
    progress.keys = archive.keys();
    if let Some(cursor) = archive.manifest.cursor.as_deref().map(token::decode).transpose()? {
        let scan = Scan::new(archive.manifest.source.prefix.clone(), PAGE_KEYS, Detail::Records);
        let scanned = session.pages((Bytes::new(), scan.at(cursor)), u64::MAX, |page| {
            for entry in &page.entries {
                records.push(&entry.key, entry.record.as_ref().context("a record is missing")?);
            }
            archive.manifest.cursor = page.cursor.as_deref().map(token::encode);
            progress.add_page(&page);
            if records.is_full() { archive.commit(&mut records) } else { Ok(()) }
        });
        scanned.and(archive.commit(&mut records))?;
    }
    // The scan may have met keys of a keyspace that was created meanwhile.
    archive.manifest.schema = Description::of(session)?.schema;
    archive.manifest.finished_at_ms = Some(now_ms());
    archive.commit(&mut records)
}
