//! Request traces in CSV files.
//!
//! ```text
//!   file ─► input ─► layout ─► rows ─┬─► index    once: checks all rows, numbers the keys
//!                                    └─► replay   in each trial: the requests and their times
//! ```
//!
//! Both passes stream the file, so memory depends on the number of keys and not on the rows.

mod checksum;
mod index;
mod input;
mod layout;
mod operations;
mod replay;
mod rows;
#[cfg(test)]
mod tests;
mod times;

pub(crate) use index::Index;
pub use input::decompressed;
pub use replay::{Replay, TraceRequest};

use crate::error::WorkloadError;
use crate::size::Size;
use crate::spec::{Proportions, Workload};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A trace file, and how to replay it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Trace {
    /// A CSV file: plain, gzip or zstd. `sample` is the built-in trace.
    pub file: PathBuf,
    /// Default: detected from the first rows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<Format>,
    /// Replay at the recorded times, this many times faster. Default: 1 if the experiment sets no
    /// load.
    #[schemars(range(min = 0.000_001, max = 1_000_000))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub speed: Option<f64>,
    /// Read only this many requests. Default: 10,000,000.
    #[schemars(range(min = 1))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<u64>,
    /// The file's own names for columns, such as `{key: object_id}`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub columns: BTreeMap<String, String>,
    /// The file's own words for operations, such as `{fetch: read, store: update}`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub operations: BTreeMap<String, String>,
    /// Unit of numeric times. Default: from the column's name or the size of a Unix time, or `s`
    /// for small numbers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_unit: Option<TimeUnit>,
    /// Whether rows that begin with `#` are comments. Default: they are, but one that is also a
    /// valid request is refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comments: Option<bool>,
    /// `false` writes values without their recorded time to live.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ttl: Option<bool>,
    /// Smaller values are padded to this many bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_value_size: Option<u32>,
    /// Larger values are cut to this many bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_value_size: Option<u32>,
    #[serde(skip)]
    pub(crate) index: Arc<Index>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Format {
    /// Twitter's cache traces: seven columns and no header.
    Twitter,
    /// Meta's `kvcache` traces.
    Meta,
    /// Any file with named columns.
    Csv,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum TimeUnit {
    S,
    Ms,
    Us,
    Ns,
    /// The ticks of Windows and .NET.
    #[serde(rename = "100ns")]
    Ticks,
    /// The day numbers of a spreadsheet.
    Days,
}

impl Trace {
    pub fn new(file: impl Into<PathBuf>) -> Trace {
        Trace { file: file.into(), ..Trace::default() }
    }

    /// The absolute path of a trace in `folder`, or else in the current folder.
    pub fn locate(folder: &Path, file: &Path) -> PathBuf {
        let found = [folder.join(file), file.into()].into_iter().find(|path| path.is_file());
        found.and_then(|path| std::path::absolute(path).ok()).unwrap_or_else(|| file.into())
    }

    /// Whether a workload file is a trace, by its extension or else its first rows.
    pub(crate) fn is_at(path: &Path) -> bool {
        match path.extension().unwrap_or_default().to_string_lossy().to_lowercase().as_str() {
            "csv" | "tsv" | "gz" | "zst" | "zstd" => true,
            "yaml" | "yml" | "json" | "properties" => false,
            _ => rows::Rows::open(&Trace::new(path)).is_ok(),
        }
    }

    /// Reads the file. The other fields of the workload summarise it.
    pub(crate) fn workload(mut self, name: Option<String>) -> Result<Workload, WorkloadError> {
        quorate_schema::check(&self).map_err(|it| self.error(None, it.within("trace")))?;
        self.check_operations().map_err(|it| self.error(None, it))?;
        self.file = Trace::locate(Path::new(""), &self.file);
        self.index = Index::cached(&self)?;
        let (index, requests) = (Arc::clone(&self.index), self.requests());
        let [read, update, insert, scan, read_modify_write, delete] =
            index.kinds.map(|count| count as f64 / requests as f64);
        let file = self.file.file_name().unwrap_or_default().to_string_lossy();
        let stem = [".gz", ".zst", ".zstd", ".csv", ".tsv"]
            .iter()
            .fold(&*file, |name, extension| name.strip_suffix(extension).unwrap_or(name));
        let name = name.unwrap_or(stem.to_string());
        Ok(Workload {
            name,
            record_count: index.preloaded,
            operation_count: requests,
            proportions: Proportions { read, update, insert, scan, read_modify_write, delete },
            key_prefix: String::new(),
            value_size: Some(Size::Uniform(index.value_sizes.unwrap_or_default())),
            ttl_s: (index.longest_ttl_s > 0).then_some(index.longest_ttl_s.into()),
            trace: Some(self),
            ..Workload::default()
        })
    }

    /// The number of requests, once the workload is loaded.
    pub fn requests(&self) -> u64 {
        self.index.kinds.iter().sum()
    }

    /// The name of the format in which it was read, once the workload is loaded.
    pub fn format_name(&self) -> &'static str {
        self.index.format
    }

    /// The number of distinct keys, once the workload is loaded.
    pub fn keys(&self) -> u64 {
        self.index.keys.len() as u64
    }

    /// How long a replay at the recorded times takes, at its speed.
    ///
    /// # Errors
    /// If the trace has no times, or is not sorted by them.
    pub fn duration_s(&self) -> Result<f64, WorkloadError> {
        let or = "or a `load` and no `speed`";
        if let Some(line) = self.index.unsorted_line {
            let message = format!("the time goes back; allowed: rows in time order, {or}");
            return Err(self.error(Some(line), message));
        }
        let untimed =
            || self.error(None, format!("found no times; allowed: a `time` column, {or}"));
        Ok(self.index.duration_s.ok_or_else(untimed)? / self.speed.unwrap_or(1.0))
    }

    /// What was read, in one line.
    pub fn summary(&self) -> String {
        let Index { kinds, preloaded, duration_s, remarks, format, .. } = &*self.index;
        let kinds = kinds.iter().zip(crate::Kind::ALL).filter(|(count, _)| **count > 0);
        let kinds = Vec::from_iter(kinds.map(|(count, kind)| format!("{count} {}", kind.name())));
        let span = duration_s.map(|it| format!(" over {it:.3} s")).unwrap_or_default();
        let (requests, keys, kinds) = (self.requests(), self.keys(), kinds.join(", "));
        let text = format!(
            "{requests} requests{span} ({kinds}), {keys} keys, {preloaded} preloaded; \
             format {format}"
        );
        remarks.iter().fold(text, |text, remark| format!("{text}; {remark}"))
    }

    fn error(&self, line: Option<usize>, message: impl std::fmt::Display) -> WorkloadError {
        WorkloadError::at(&self.file.display().to_string(), line, message)
    }
}
