//! What a salvage tells. One that drops data first saves this in the engine's folder, so that an
//! interrupted one is finished and reported by the next.

use crate::cli::engine::escape::shown;
use crate::cli::output::print_result;
use bytes::Bytes;
use quorate_engine::UNFINISHED_SALVAGE;
use quorate_engine::inspect::note_salvage;
use quorate_engine::inspect::{LogFacts, SalvagedTable};
use quorate_protocol::storage::PURGED;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::{Bound, RangeBounds};
use std::path::Path;

/// So many lost ranges of a table are printed as text. JSON has all.
const PRINTED_RANGES: usize = 20;

#[derive(Default, Serialize, Deserialize)]
pub struct Report {
    /// Whether acknowledged writes may be gone.
    pub loses: bool,
    pub may_lose_purge_mark: bool,
    /// Files that were written again without any loss.
    pub rewritten: BTreeSet<String>,
    /// Further losses, in sentences.
    pub notes: BTreeSet<String>,
    pub hole: Option<String>,
    /// The records that are kept of a log with a hole, and their last sequence number.
    log: Option<(u64, u64)>,
    /// As text and as JSON, by their names.
    tables: BTreeMap<String, (String, Value)>,
    /// What earlier salvages have set aside.
    earlier: BTreeSet<String>,
}

impl Report {
    /// That of an interrupted salvage, or a new one.
    pub fn begin(dir: &Path) -> io::Result<Report> {
        let new = Report { earlier: set_aside(dir)?, ..Report::default() };
        let saved = match std::fs::read(dir.join(UNFINISHED_SALVAGE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(new),
            saved => saved?,
        };
        Ok(quorate_schema::json::read(&saved).unwrap_or_else(|_| {
            let notes = ["an interrupted salvage may have lost keys anywhere".to_string()].into();
            Report { loses: true, may_lose_purge_mark: true, notes, ..new }
        }))
    }

    pub fn add(&mut self, tables: &[SalvagedTable], log: Option<&LogFacts>) {
        for table in tables {
            self.loses |= !table.lost_keys.is_empty();
            self.may_lose_purge_mark |= table.lost_keys.iter().any(|it| it.contains(&PURGED));
            self.tables.insert(table.name.clone(), (table_text(table), table_json(table)));
        }
        if let Some(log) = log.filter(|it| it.has_hole) {
            (self.loses, self.log) = (true, Some((log.records, log.last_sequence)));
        }
    }

    pub fn save(&self, dir: &Path) -> anyhow::Result<()> {
        Ok(note_salvage(dir, &serde_json::to_vec(self)?)?)
    }

    pub fn print(&self, dir: &Path, json: bool) -> anyhow::Result<()> {
        if !self.loses && self.tables.is_empty() && self.rewritten.is_empty() {
            let text = "the log has no hole, and no table is damaged: nothing was changed\n";
            return print_result(json, || json!({"salvaged": false}), || text.to_string());
        }
        let aside = Vec::from_iter(&set_aside(dir)? - &self.earlier);
        let document = || {
            json!({
                "salvaged": true,
                "is_lossless": !self.loses,
                "hole": self.hole,
                "kept_records": self.log.map(|it| it.0),
                "last_sequence": self.log.map(|it| it.1),
                "tables": Vec::from_iter(self.tables.values().map(|it| &it.1)),
                "set_aside": aside,
                "rewritten": self.rewritten,
                "notes": self.notes,
            })
        };
        print_result(json, document, || self.text(&aside))
    }

    fn text(&self, aside: &[String]) -> String {
        let mut text = String::from_iter(self.log.map(|(records, last)| {
            format!(
                "kept {records} records of the log, up to change {last}\n  lost: any later writes\n"
            )
        }));
        text.extend(self.tables.values().map(|it| it.0.as_str()));
        text.extend(self.notes.iter().map(|it| format!("{it}\n")));
        text.extend(self.rewritten.iter().map(|it| format!("{it}: written again\n")));
        let aside = if aside.is_empty() { "nothing".to_string() } else { aside.join(", ") };
        let next = match self.loses {
            true => "at its next start, the node reads what it has lost from any other replicas",
            false => "nothing was lost",
        };
        format!("{text}set aside: {aside}\n{next}\n")
    }
}

fn set_aside(dir: &Path) -> io::Result<BTreeSet<String>> {
    let names = dir.read_dir()?.map(|it| Ok(it?.file_name().to_string_lossy().into_owned()));
    let mut names = names.collect::<io::Result<BTreeSet<String>>>()?;
    names.retain(|it| it.ends_with(".damaged") || it.ends_with(".salvaged"));
    Ok(names)
}

fn table_text(table: &SalvagedTable) -> String {
    let SalvagedTable { name, kept_entries, hidden_entries, lost_keys, .. } = table;
    let lost = table.lost_entries.map_or("an unknown number".to_string(), |it| it.to_string());
    let mut text = format!(
        "{name}: kept {kept_entries} entries, lost {lost}, removed {hidden_entries} older values\n"
    );
    for range in lost_keys.iter().take(PRINTED_RANGES) {
        text += &format!("  lost: {}\n", range_text(range));
    }
    if lost_keys.len() > PRINTED_RANGES {
        text += &format!("  and {} more ranges\n", lost_keys.len() - PRINTED_RANGES);
    }
    text
}

fn range_text(range: &(Bound<Bytes>, Bound<Bytes>)) -> String {
    let end = |bound: &Bound<Bytes>, included: &str, excluded: &str| match bound {
        Bound::Included(key) => format!(" {included} \"{}\"", shown(key)),
        Bound::Excluded(key) => format!(" {excluded} \"{}\"", shown(key)),
        Bound::Unbounded => String::new(),
    };
    match range {
        (Bound::Unbounded, Bound::Unbounded) => "keys anywhere".to_string(),
        (Bound::Included(key), to) if range.0 == *to => format!("the key \"{}\"", shown(key)),
        (from, to) => format!("keys{}{}", end(from, "from", "after"), end(to, "up to", "before")),
    }
}

fn table_json(table: &SalvagedTable) -> Value {
    let end = |bound: &Bound<Bytes>| match bound {
        Bound::Included(key) => json!({"key": shown(key), "is_included": true}),
        Bound::Excluded(key) => json!({"key": shown(key), "is_included": false}),
        Bound::Unbounded => Value::Null,
    };
    let ranges = table.lost_keys.iter().map(|(from, to)| json!({"from": end(from), "to": end(to)}));
    json!({
        "file": table.name,
        "kept_entries": table.kept_entries,
        "lost_entries": table.lost_entries,
        "removed_older_values": table.hidden_entries,
        "lost_keys": Vec::from_iter(ranges),
    })
}
