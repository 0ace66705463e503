//! Java properties from files and arguments, each with the place that set it.

use crate::error::WorkloadError;
use java_properties::{LineContent, PropertiesIter};
use quorate_schema::nearest;
use quorate_schema::text::{excerpt, read_file};
use quorate_schema::yaml::Malformed;
use serde::de::DeserializeOwned;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The properties of a YCSB run. A later value replaces an earlier one. Names ignore case.
#[derive(Clone, Debug, Default)]
pub struct Properties {
    entries: BTreeMap<String, Entry>,
    /// The names that a reader has asked for. All others have no effect.
    used: BTreeSet<String>,
}

#[derive(Clone, Debug)]
struct Entry {
    value: String,
    origin: String,
    line: Option<usize>,
}

impl Properties {
    /// Adds a file, like YCSB's `-P`.
    pub fn read(&mut self, path: &Path) -> Result<(), WorkloadError> {
        let origin = path.display().to_string();
        let text = read_file(path).map_err(|it| WorkloadError::at(&origin, None, it))?;
        self.add_text(&text, &origin)
    }

    pub(crate) fn add_text(&mut self, text: &str, origin: &str) -> Result<(), WorkloadError> {
        // The parser would refuse a comment with a Windows path, such as `C:\users`.
        let uncommented = text.lines().map(|line| if super::is_comment(line) { "" } else { line });
        let text = uncommented.collect::<Vec<_>>().join("\n");
        for line in PropertiesIter::new_with_encoding(text.as_bytes(), encoding_rs::UTF_8) {
            let line = line.map_err(|it| WorkloadError::at(origin, it.line_number(), it))?;
            if let LineContent::KVPair(name, value) = line.content() {
                self.insert(name, value, origin.to_string(), Some(line.line_number()));
            }
        }
        Ok(())
    }

    /// Sets one property, like YCSB's `-p`.
    pub fn set(&mut self, name: &str, value: &str) {
        self.insert(name, value, format!("-p {name}={value}"), None);
    }

    fn insert(&mut self, name: &str, value: &str, origin: String, line: Option<usize>) {
        let entry = Entry { value: value.trim().to_string(), origin, line };
        self.entries.insert(name.trim().to_lowercase(), entry);
    }

    /// Returns a property and marks it as used, so that it is not reported as ignored.
    pub fn take(&mut self, name: &str) -> Option<String> {
        self.used.insert(name.to_string());
        self.entries.get(name).map(|entry| entry.value.clone())
    }

    /// Takes a number, a boolean or a keyword.
    pub(super) fn parse<T: DeserializeOwned>(
        &mut self,
        name: &str,
    ) -> Result<Option<T>, WorkloadError> {
        let Some(value) = self.take(name) else { return Ok(None) };
        if value.is_empty() {
            return Err(self.error(name, "found no value; allowed: name=value"));
        }
        if value.split('#').next().unwrap_or_default().contains(',') {
            let message =
                format!("found `{}`; allowed: no commas, as in 0.5 or 1000", excerpt(&value));
            return Err(self.error(name, message));
        }
        // In Java, unlike in YAML, leading zeros mean nothing.
        let value = value.parse::<u64>().map_or(value.to_lowercase(), |it| it.to_string());
        let parsed = quorate_schema::yaml::read_loosely(&value).map(Some);
        parsed.map_err(|error| self.error(name, Malformed::new(&value, &error).message))
    }

    /// Reports a property as ignored although it was read.
    pub fn ignore(&mut self, name: &str) {
        self.used.remove(name);
    }

    pub(super) fn origin(&self, name: &str) -> Option<&str> {
        self.entries.get(name).map(|entry| entry.origin.as_str())
    }

    /// An error at the place that set a property.
    pub fn error(&self, name: &str, message: impl std::fmt::Display) -> WorkloadError {
        let line = self.entries.get(name).and_then(|entry| entry.line);
        let origin = self.origin(name).unwrap_or("workload");
        WorkloadError::at(origin, line, format!("{name}: {message}"))
    }

    pub(super) fn is_empty(&self) -> bool {
        // A seed describes no workload.
        self.entries.iter().all(|(name, entry)| name == "seed" || entry.value.is_empty())
    }

    /// The unused names, each with the one that it may be a misspelling of.
    pub(super) fn ignored(&self) -> Vec<String> {
        let unset = self.used.iter().filter(|name| !self.entries.contains_key(*name));
        let describe = |name: &String| {
            let alike = unset
                .clone()
                .filter(|it| it.len().abs_diff(name.len()) <= 1 && it.get(..1) == name.get(..1));
            match nearest(name, alike.map(String::as_str)) {
                Some(near) => format!("{name} (did you mean {near}?)"),
                None => excerpt(name),
            }
        };
        self.entries.keys().filter(|name| !self.used.contains(*name)).map(describe).collect()
    }
}
