//! Tells what a restore has made of the keys.

use crate::cli::output::{self, FAILED, print_result, say};
use quorate_admin::restore::{Options, Outcome, Tally};
use quorate_report::text::visible;
use quorate_strategies::partitioning::text_of_key;
use serde_json::{Value, json};
use std::io;
use std::process::ExitCode;

pub struct Report {
    overwrite: bool,
    dry_run: bool,
    json: bool,
    /// The keys that text output names as it goes.
    named: Vec<Value>,
}

impl Report {
    pub fn new(options: &Options, json: bool) -> Report {
        Report { overwrite: options.overwrite, dry_run: options.dry_run, json, named: Vec::new() }
    }

    /// Names the key if it ends up as a mixture or cannot be restored; in a dry run, if it differs.
    pub fn name(&mut self, key: &[u8], outcome: &Outcome) -> io::Result<()> {
        let (word, is_named) = match outcome {
            Outcome::Written => ("written", self.dry_run),
            Outcome::Deleted => ("deleted", self.dry_run),
            Outcome::Unchanged => ("unchanged", false),
            Outcome::Superseded => ("superseded", self.dry_run),
            Outcome::Merged => ("merged", true),
            Outcome::Undecided => ("undecided", true),
            Outcome::Impossible(_) => ("impossible", true),
        };

        if !is_named {
            return Ok(());
        }
        let why = if let Outcome::Impossible(why) = outcome { Some(why) } else { None };
        if self.json {
            self.named.push(json!({ "key": text_of_key(key), "outcome": word, "reason": why }));
            return Ok(());
        }
        let why = why.map(|it| format!("\t{it}")).unwrap_or_default();
        let line = format!("{word}\t{}{why}", text_of_key(key));
        // A closed pipe ends a command with success, which must not happen amid its writes.
        if self.dry_run {
            output::write(visible(&(line + "\n")).as_bytes())?
        } else {
            say(line)
        }
        Ok(())
    }

    pub fn conclude(&self, tally: &Tally, success: ExitCode) -> anyhow::Result<ExitCode> {
        let differing = tally.superseded + tally.merged;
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
        if tally.undecided > 0 {
            say(
                "what the undecided keys lack may have been deleted: the backup is older than the \
                 tombstone grace period, or than a drop of their keyspace. To bring it back, \
                 restore with `--undelete`",
            );
        }
        print_result(self.json, || self.document(tally), || self.sentence(tally))?;
        Ok(if tally.undecided + tally.impossible > 0 { ExitCode::from(FAILED) } else { success })
    }

    fn document(&self, tally: &Tally) -> Value {
        let keys = tally.written + others(tally).iter().map(|(_, count)| count).sum::<u64>();
        let mut document =
            json!({ "keys": keys, "written": tally.written, "deleted": tally.deleted });
        for (word, count) in others(tally) {
            document[word] = count.into();
        }
        document["bumped"] = tally.bumped.into();
        document["dry_run"] = self.dry_run.into();
        document["named"] = self.named.clone().into();
        document
    }

    fn sentence(&self, tally: &Tally) -> String {
        let verb = if self.dry_run { "would restore" } else { "restored" };
        let mut sentence = format!("{verb} {} keys", tally.written);
        if tally.deleted > 0 {
            sentence += &format!(" ({} by a delete)", tally.deleted);
        }
        let others = others(tally).into_iter().filter(|(_, count)| *count > 0);
        let others = Vec::from_iter(others.map(|(word, count)| format!("{count} {word}")));
        if !others.is_empty() {
            sentence += &format!("; {}", others.join(", "));
        }
        sentence + "\n"
    }
}

fn others(tally: &Tally) -> [(&'static str, u64); 6] {
    [
        ("unchanged", tally.unchanged),
        ("superseded", tally.superseded),
        ("merged", tally.merged),
        ("undecided", tally.undecided),
        ("impossible", tally.impossible),
        ("skipped", tally.skipped),
    ]
}
