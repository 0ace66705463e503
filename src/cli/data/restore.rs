//! `quorate restore`. It reads the backup twice: to check all of it, and then to write it.

mod checks;
mod databases;
mod restorer;
mod selection;
mod tally;

use super::archive::Archive;
use super::progress::Progress;
use super::scan::copy::PARTIAL;
use super::scan::escaped;
use super::session::{Session, TransferArgs};
use super::writer::Writer;
use super::{Bump, apply_bump, warn_of_fencing};
use crate::cli::{guarantees, print_result, say};
use anyhow::{Context, ensure};
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_strategies::conflict::Record;
use restorer::Restorer;
use selection::Selection;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use tally::Tally;

/// Restore a backup into a running cluster of any size, or roll keys back to it
///
/// Records keep their versions, so later writes and deletes in the cluster stay in effect, unless
/// `--overwrite` undoes them. If the cluster may have forgotten a delete since the backup, what it
/// lacks is restored only with `--undelete`, and the exit code is 1 without. An interrupted restore
/// can be repeated. With a partial backup, the exit code is 4.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The folder that `quorate backup` wrote
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Only check the backup; this needs no cluster
    #[arg(long, conflicts_with_all = ["overwrite", "dry_run", "bump", "prefixes", "keys"])]
    check: bool,
    /// Make each key equal to the backup, undoing later writes and deletes; keys that the backup
    /// lacks stay
    #[arg(long)]
    overwrite: bool,
    /// Restore what the cluster lacks even if it may have been deleted, as after a loss of data
    #[arg(long, conflicts_with_all = ["overwrite", "check"])]
    undelete: bool,
    /// List what would change, and write nothing
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    selection: Selection,
    #[command(flatten)]
    bump: Bump,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let (archive, folder) = (Archive::open(&args.folder)?, args.folder.display());
    archive.check_not_overtaken()?;
    ensure!(
        archive.manifest.finished_at_ms.is_some(),
        "the backup in {folder} is incomplete; run `quorate backup` again to resume it"
    );
    guarantees::warn(&archive.caveats());
    if args.check {
        read(&archive, "checked", |_, _| Ok(()))?;
        let keys = archive.keys();
        let state = if archive.is_partial() { "undamaged, but partial" } else { "intact" };
        let text = || format!("the backup is {state}: {keys} keys\n");
        let document = || json!({ "keys": keys, "gaps": archive.manifest.shortfall.gaps });
        print_result(args.transfer.access.json, document, text)?;
        return Ok(success(&archive));
    }
    args.transfer.clone().run_for_code(move |session| restore(session, &archive, &args))
}

fn restore(session: &Arc<Session>, archive: &Archive, args: &Args) -> anyhow::Result<ExitCode> {
    let prepared = checks::plan(session, archive, args).and_then(|plan| {
        let restorer = Restorer::new(session, &plan, &archive.manifest, args)?;
        Ok((plan, Arc::new(restorer)))
    });
    let (plan, restorer) = prepared.context("nothing was restored")?;
    warn_of_fencing(&args.bump, &plan.needed);
    create(session, &plan.missing, args.dry_run)?;
    let tally = write(session, archive, args, &restorer);
    let mut tally = tally.context("the restore is incomplete (it can be repeated)")?;
    if !args.dry_run {
        tally.bumped = session.runtime.block_on(apply_bump(&args.bump, &session.client))?;
    }
    tally.report(success(archive))
}

/// The exit code if all that the backup holds is in order.
fn success(archive: &Archive) -> ExitCode {
    if archive.is_partial() { ExitCode::from(PARTIAL) } else { ExitCode::SUCCESS }
}

/// Passes all records to `each`, and shows the progress.
fn read(
    archive: &Archive,
    verb: &'static str,
    mut each: impl FnMut(Bytes, Record) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let (mut progress, all) = (Progress::new(verb), archive.keys() as f64);
    archive.read(|key, record| {
        progress.add(1, Some(progress.keys as f64 / all));
        each(key, record)
    })
}

fn create(session: &Session, missing: &[Keyspace], dry_run: bool) -> anyhow::Result<()> {
    for keyspace @ Keyspace { name, .. } in missing {
        if dry_run {
            say(format!("would create the keyspace `{name}`"));
            continue;
        }
        let created = session.runtime.block_on(session.client.create_keyspace(keyspace));
        created
            .with_context(|| format!("no key was restored: cannot create the keyspace `{name}`"))?;
        say(format!("created the keyspace `{name}`"));
    }
    Ok(())
}

fn write(
    session: &Session,
    archive: &Archive,
    args: &Args,
    restorer: &Arc<Restorer>,
) -> anyhow::Result<Tally> {
    let mut tally = Tally::new(args);
    let mut writer = Writer::new(&session.runtime);
    // A slow reader of the output must not hold up the runtime, so this thread counts and prints.
    let (sender, outcomes) = std::sync::mpsc::channel();
    let queued = read(archive, "processed", |key, record| {
        if !args.selection.has(&key) {
            tally.skipped += 1;
            return Ok(());
        }
        let (restorer, sender) = (Arc::clone(restorer), sender.clone());
        let (name, bytes) = (key.clone(), record.bytes().len());
        let restored = async move {
            let outcome = restorer.restore(&key, &record).await;
            let outcome = outcome.with_context(|| format!("key `{}`", escaped(&key)))?;
            Ok(sender.send((key, outcome))?)
        };
        writer.push(name, bytes, Box::pin(restored))?;
        outcomes.try_iter().try_for_each(|(key, outcome)| tally.add(&key, outcome))
    });
    let written = queued.and_then(|()| writer.finish());
    outcomes.try_iter().try_for_each(|(key, outcome)| tally.add(&key, outcome))?;
    written.map(|()| tally)
}
