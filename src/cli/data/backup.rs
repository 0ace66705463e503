//! `quorate backup`.

mod changes;
mod level;

use super::archive::{Archive, MANIFEST, Manifest, Shortfall, Source, Unwritten};
use super::clock::now_ms;
use super::progress::Progress;
use super::scan::copy::{self, Demand};
use super::schema::Description;
use super::session::{PAGE_KEYS, Session, TransferArgs};
use crate::cli::guarantees::warn;
use crate::cli::{print_result, say};
use anyhow::{Context, bail, ensure};
use changes::Changes;
use level::{Covered, IsLevelGiven};
use quorate_api::scan::{Detail, Scan};
use quorate_api::{Level, token};
use serde_json::{Value, json};
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

/// The manifest lists all gaps, so no more than these are printed.
const PRINTED_GAPS: usize = 20;

const LEVEL_HELP: &str = "Consistency level: one, quorum, all, local_quorum, each_quorum, or a \
    number of replicas [default: quorum, or a higher one if writes need that]";

/// Back up a running cluster to a folder, or resume an interrupted backup
#[derive(Debug, clap::Args)]
#[command(mut_arg("level", |level| level.help(LEVEL_HELP).hide_default_value(true)))]
pub struct Args {
    /// The folder; it is created if needed
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Only keys that begin with this
    #[arg(long)]
    prefix: Option<String>,
    /// Instead of failing, save what is readable, list what is not, and then exit with 4
    #[arg(long)]
    partial: bool,
    #[command(flatten)]
    is_level_given: IsLevelGiven,
    #[command(flatten)]
    transfer: TransferArgs,
}

impl Args {
    /// A level that the user has not asked for must not cost them the backup.
    fn demands(&self, level: Level) -> Vec<Demand> {
        let mut demands = vec![Demand { level, partial: false }];
        let is_raised = !self.is_level_given.0 && matches!(level, Level::EachQuorum | Level::All);
        demands.extend(is_raised.then_some(Demand { level: Level::Quorum, partial: false }));
        demands.extend(self.partial.then_some(Demand { level, partial: true }));
        demands
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    copy::run(args.transfer.clone(), move |session| {
        let cluster = Description::of(session)?;
        let prefix = args.prefix.clone().unwrap_or_default();
        let covered = Covered::of(session, &prefix);
        let level = if args.is_level_given.0 { args.transfer.level } else { covered.level() };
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
        let folder = args.folder.display();
        let _lock = lock(&args.folder).with_context(|| format!("cannot write to {folder}"))?;
        let mut archive = match args.folder.join(MANIFEST).exists() {
            true => resume(&args, new, cluster)?,
            false => begin(&args.folder, new)?,
        };
        let level = archive.manifest.source.level.parse().unwrap_or(level);
        note_level(&mut archive.manifest, &covered, level);
        note_loss(session, &mut archive.manifest);
        let mut changes = Changes::new(&archive);
        let filled = fill(session, &mut archive, &covered, &mut changes, args.demands(level));
        filled.map_err(|error| {
            let hint = match !args.partial && copy::is_unreadable(&error) {
                _ if !archive.manifest.overtaken.is_empty() => return error,
                true => ", or with `--partial` to save what is readable",
                false => "",
            };
            error.context(format!("the backup is incomplete (run it again to resume{hint})"))
        })?;
        note_loss(session, &mut archive.manifest);
        finish(session, &mut archive, changes)?;
        report(&archive, args.transfer.access.json)?;
        Ok(archive.is_partial())
    })
}

fn conflict_settings(session: &Session) -> Option<Value> {
    let members = session.runtime.block_on(session.client.describe_all());
    let answer = members.nodes.iter().find_map(|(_, answer)| answer.as_ref().ok())?;
    serde_json::from_str(&answer.status.conflict).ok()
}

/// Records the lowest level of the backup, and what it may miss.
fn note_level(manifest: &mut Manifest, covered: &Covered, level: Level) {
    manifest.source.level = level.to_string();
    let mut warnings = covered.warnings(level);
    warnings.retain(|it| !manifest.warnings.contains(it));
    warn(&warnings);
    manifest.warnings.extend(warnings);
}

/// Records a possible loss of the cluster, since the backup lacks the same writes.
fn note_loss(session: &Session, manifest: &mut Manifest) {
    let members = session.runtime.block_on(session.client.describe_all());
    let loss = crate::cli::recover::losses::in_force(&members);
    let warning = loss.map(|it| format!("{it}, before this backup was taken"));
    let new = Vec::from_iter(warning.filter(|it| !manifest.warnings.contains(it)));
    warn(&new);
    manifest.warnings.extend(new);
}

fn report(archive: &Archive, json: bool) -> anyhow::Result<()> {
    let Manifest { source, parts, warnings, shortfall, .. } = &archive.manifest;
    shortfall.gaps.iter().take(PRINTED_GAPS).for_each(say);
    if shortfall.gaps.len() > PRINTED_GAPS {
        let (all, path) = (shortfall.gaps.len(), archive.folder.join(MANIFEST));
        say(format!("{} lists all {all} gaps", path.display()));
    }
    if archive.is_partial() {
        say(format!("warning: the backup is partial: {}", shortfall.summary()));
    }
    let (keys, bytes) = (archive.keys(), parts.iter().map(|part| part.bytes).sum::<u64>());
    let document = || {
        json!({
            "keys": keys,
            "bytes": bytes,
            "level": source.level,
            "warnings": warnings,
            "gaps": shortfall.gaps,
            "unconfirmed_keys": shortfall.unconfirmed_keys,
        })
    };
    let folder = archive.folder.display();
    print_result(json, document, || format!("backed up {keys} keys to {folder} ({bytes} bytes)\n"))
}

fn lock(folder: &Path) -> anyhow::Result<File> {
    quorate_platform::private::create_folder(folder)?;
    let lock = File::open(folder)?;
    match lock.try_lock() {
        Err(TryLockError::WouldBlock) => bail!("another backup is writing to it"),
        // Some network file systems cannot lock a folder.
        Ok(()) | Err(TryLockError::Error(_)) => Ok(lock),
    }
}

fn begin(folder: &Path, manifest: Manifest) -> anyhow::Result<Archive> {
    let mut archive = Archive::new(folder, manifest);
    let part = archive.part_path(0);
    ensure!(!part.exists(), "found {} without a {MANIFEST}; name a new folder", part.display());
    archive.commit(&mut Unwritten::default())?;
    Ok(archive)
}

fn resume(args: &Args, mut new: Manifest, cluster: Description) -> anyhow::Result<Archive> {
    let (mut archive, folder) = (Archive::open(&args.folder)?, args.folder.display());
    let Manifest { source: begun, finished_at_ms, started_at_ms, parts, .. } = &archive.manifest;
    let state = if archive.is_partial() { "finished, partial" } else { "complete" };
    ensure!(finished_at_ms.is_none(), "{folder} holds a {state} backup; name a new folder");
    archive.check_not_overtaken()?;
    if parts.is_empty() {
        // Nothing was saved, so it begins anew, with any options.
        archive.remove_unlisted()?;
        return begin(&args.folder, new);
    }
    let Source { cluster_id, prefix, level } = begun;
    if !args.is_level_given.0 {
        new.source.level.clone_from(level);
    }
    ensure!(
        *begun == new.source,
        "{folder} holds an incomplete backup of cluster {cluster_id} with prefix {prefix:?} at \
         level {level}; resume it with the same, or name a new folder"
    );
    let age_s = now_ms().saturating_sub(*started_at_ms) / 1_000;
    archive.read(|_, _| Ok(()))?;
    archive.remove_unlisted()?;
    Changes::new(&archive).follow(&mut archive, cluster)?;
    say(format!("resuming after {} keys; this backup began {age_s} s ago", archive.keys()));
    warn(&archive.caveats());
    Ok(archive)
}

/// The scan may have met keys of a keyspace that was created or dropped meanwhile.
fn finish(session: &Session, archive: &mut Archive, mut changes: Changes) -> anyhow::Result<()> {
    changes.follow(archive, Description::of(session).context("the backup is incomplete")?)?;
    archive.manifest.finished_at_ms = Some(now_ms());
    archive.commit(&mut Unwritten::default()).context("the backup is incomplete")
}

fn fill(
    session: &Arc<Session>,
    archive: &mut Archive,
    covered: &Covered,
    changes: &mut Changes,
    demands: Vec<Demand>,
) -> anyhow::Result<()> {
    let (mut progress, mut records) = (Progress::new("backed up"), Unwritten::default());
    progress.keys = archive.keys();
    if let Some(cursor) = archive.manifest.cursor.as_deref().map(token::decode).transpose()? {
        let scan = Scan::new(archive.manifest.source.prefix.clone(), PAGE_KEYS, Detail::Records);
        let level = demands[0].level;
        let scanned = copy::pages(session, scan.at(cursor), demands, |page, met| {
            for entry in &page.entries {
                records.push(&entry.key, entry.record.as_ref().context("a record is missing")?);
            }
            if met.level != level {
                note_level(&mut archive.manifest, covered, met.level);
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
