//! Counts what a restore has made of each key, and reports it.

use super::Args;
use crate::cli::data::scan::escaped;
use crate::cli::{FAILED, print, print_result, say};
use serde_json::{Value, json};
use std::process::ExitCode;

/// What a read of the key shows after the restore.
#[derive(Debug)]
pub enum Outcome {
    /// The values of the backup, which it did not show before.
    Written,
    /// No value, like the backup, and it had one before.
    Deleted,
    /// The values of the backup, as before.
    Unchanged,
    /// Other values, as before.
    Superseded,
    /// Other values, to which the backup has contributed.
    Merged,
    /// Other values, as before. What the backup would add may have been deleted, or lost.
    Undecided,
    /// Other values, for this reason.
    Impossible(String),
}

#[derive(Default)]
pub struct Tally {
    overwrite: bool,
    dry_run: bool,
    json: bool,
    written: u64,
    /// Among those that were written.
    deleted: u64,
    unchanged: u64,
    superseded: u64,
    merged: u64,
    undecided: u64,
    impossible: u64,
    pub skipped: u64,
    pub bumped: u64,
    /// The keys that text output names as it goes.
    named: Vec<Value>,
}

impl Tally {
    pub fn new(args: &Args) -> Tally {
        let (overwrite, dry_run, json) = (args.overwrite, args.dry_run, args.transfer.access.json);
        Tally { overwrite, dry_run, json, ..Tally::default() }
    }

    /// Names the key if it ends up as a mixture or cannot be restored; in a dry run, if it differs.
    pub fn add(&mut self, key: &[u8], outcome: Outcome) -> anyhow::Result<()> {
        self.deleted += u64::from(matches!(outcome, Outcome::Deleted));
        let (count, word, is_named) = match outcome {
            Outcome::Written => (&mut self.written, "written", self.dry_run),
            Outcome::Deleted => (&mut self.written, "deleted", self.dry_run),
            Outcome::Unchanged => (&mut self.unchanged, "unchanged", false),
            Outcome::Superseded => (&mut self.superseded, "superseded", self.dry_run),
            Outcome::Merged => (&mut self.merged, "merged", true),
            Outcome::Undecided => (&mut self.undecided, "undecided", true),
            Outcome::Impossible(_) => (&mut self.impossible, "impossible", true),
        };
        *count += 1;
        if !is_named {
            return Ok(());
        }
        let why = if let Outcome::Impossible(why) = outcome { Some(why) } else { None };
        if self.json {
            self.named.push(json!({ "key": escaped(key), "outcome": word, "reason": why }));
            return Ok(());
        }
        let why = why.map(|it| format!("\t{it}")).unwrap_or_default();
        let line = format!("{word}\t{}{why}", escaped(key));
        // A closed pipe ends a command with success, which must not happen amid its writes.
        if self.dry_run {
            print(line + "\n")?
        } else {
            say(line)
        }
        Ok(())
    }

    pub fn report(&self, success: ExitCode) -> anyhow::Result<ExitCode> {
        let differing = self.superseded + self.merged;
        if differing > 0 && self.overwrite {
            say(format!("{differing} counters under `--bump` are above the backup, and stay so"));
        } else if differing == 1 {
            say("1 key keeps a write or delete that the backup lacks; `--overwrite` rolls it back");
        } else if differing > 0 {
            say(format!(
                "{differing} keys keep writes or deletes that the backup lacks; `--overwrite` \
                 rolls them back"
            ));
        }
        if self.undecided > 0 {
            say(
                "what the undecided keys lack may have been deleted: the backup is older than the \
                 tombstone grace period, or than a drop of their keyspace. To bring it back, \
                 restore with `--undelete`",
            );
        }
        print_result(self.json, || self.document(), || self.sentence())?;
        Ok(if self.undecided + self.impossible > 0 { ExitCode::from(FAILED) } else { success })
    }

    fn others(&self) -> [(&'static str, u64); 6] {
        [
            ("unchanged", self.unchanged),
            ("superseded", self.superseded),
            ("merged", self.merged),
            ("undecided", self.undecided),
            ("impossible", self.impossible),
            ("skipped", self.skipped),
        ]
    }

    fn document(&self) -> Value {
        let keys = self.written + self.others().iter().map(|(_, count)| count).sum::<u64>();
        let mut document =
            json!({ "keys": keys, "written": self.written, "deleted": self.deleted });
        for (word, count) in self.others() {
            document[word] = count.into();
        }
        document["bumped"] = self.bumped.into();
        document["dry_run"] = self.dry_run.into();
        document["named"] = self.named.clone().into();
        document
    }

    fn sentence(&self) -> String {
        let verb = if self.dry_run { "would restore" } else { "restored" };
        let mut sentence = format!("{verb} {} keys", self.written);
        if self.deleted > 0 {
            sentence += &format!(" ({} by a delete)", self.deleted);
        }
        let others = self.others().into_iter().filter(|(_, count)| *count > 0);
        let others = Vec::from_iter(others.map(|(word, count)| format!("{count} {word}")));
        if !others.is_empty() {
            sentence += &format!("; {}", others.join(", "));
        }
        sentence + "\n"
    }
}
