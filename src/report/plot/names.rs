//! The names of series, panels and rows, with the user's replacements.

use crate::record::Aliases;
use crate::tidy::{Header, Setting};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

pub(super) struct Names<'a> {
    rename: &'a BTreeMap<String, String>,
    /// They hold where `rename` says nothing.
    aliases: Aliases,
    /// Every name that could have been replaced.
    seen: Mutex<BTreeSet<String>>,
}

impl<'a> Names<'a> {
    pub fn new(rename: &'a BTreeMap<String, String>) -> Self {
        Self { rename, aliases: Aliases::default(), seen: Mutex::default() }
    }

    pub fn with(self, aliases: Aliases) -> Self {
        Self { aliases, ..self }
    }

    fn replacement(&self, name: &str) -> Option<String> {
        self.seen.lock().expect("no holder panics").insert(name.to_string());
        self.rename.get(name).cloned()
    }

    pub fn text(&self, name: &str) -> String {
        let usual = self.aliases.name(name);
        self.replacement(name).or_else(|| self.replacement(&usual)).unwrap_or(usual)
    }

    /// The values that a trial has in these columns.
    pub fn of(&self, columns: &[&Setting], row: usize) -> String {
        let levels = Vec::from_iter(columns.iter().filter_map(|it| it.at(row)));
        if levels.is_empty() && !columns.is_empty() {
            return self.text("default");
        }
        let whole = Vec::from_iter(levels.iter().map(|it| it.label.as_str())).join(", ");
        let parts = levels.iter().map(|level| {
            self.text(self.rename.keys().find(|it| level.is_called(it)).unwrap_or(&level.label))
        });
        let parts = Vec::from_iter(parts).join(", ");
        self.replacement(&whole).unwrap_or(parts)
    }

    pub fn header(&self, it: &Header) -> Header {
        let title = self.replacement(&it.name).or_else(|| self.replacement(&it.title));
        title.map_or_else(|| it.clone(), |title| Header::new(&it.name, &title, it.unit.clone()))
    }

    /// A warning for each replacement that found nothing to replace.
    pub fn unused(&self) -> Vec<String> {
        let seen = self.seen.lock().expect("no holder panics");
        let all =
            Vec::from_iter(seen.iter().filter(|it| !it.is_empty()).map(|it| format!("`{it}`")));
        let unused = self.rename.keys().filter(|it| !seen.contains(*it));
        unused
            .map(|it| format!("Nothing is called `{it}`. The names are {}.", all.join(", ")))
            .collect()
    }
}
