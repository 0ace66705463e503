//! Reads the engine of a stopped node once, and sorts its records in temporary files.

use crate::error::{ExportError, Result};
use bytes::Bytes;
use quorate_engine::EngineError;
use quorate_engine::bulk::{self, Sorter};
use quorate_engine::inspect::Inspection;
use quorate_folder::checkpoint::lost_writes;
use quorate_folder::checkpoint_of;
use quorate_protocol::storage::CHECKPOINT;
use quorate_protocol::storage::{SYSTEM_PREFIX, all_records, client_key};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::ops::ControlFlow::{self, Continue};
use std::path::Path;

pub struct Contents {
    /// Each change of a record or a copy: by token and key, then its type and any value.
    sorter: Sorter,
    prefix: String,
    /// The node's own state, by storage key.
    marks: BTreeMap<Bytes, Bytes>,
    /// The records on which the cluster has decided its epochs, by key.
    pub votes: BTreeMap<Bytes, Bytes>,
    pub damage: Vec<String>,
}

impl Contents {
    /// Without `partial`, nothing is read of a damaged engine.
    pub fn read(engine: &Path, prefix: &str, partial: bool) -> Result<Contents> {
        let (sorter, prefix) = (Sorter::new(&std::env::temp_dir()), prefix.to_string());
        let (marks, votes, damage) = Default::default();
        let mut it = Contents { sorter, prefix, marks, votes, damage };
        if bulk::engine_of(engine).is_none_or(|name| name == "lsm") {
            let inspection = Inspection::open(engine)?;
            it.damage.extend(inspection.verify().damage.iter().map(ToString::to_string));
            if !it.damage.is_empty() {
                if !partial {
                    return Err(ExportError::Damage(it.damage).into());
                }
                inspection.remnants(&mut |key, value| it.add(key, value))?;
                return Ok(it);
            }
        }
        match bulk::read(engine, &mut |key, value| it.add(key, value)) {
            Err(damage @ EngineError::Corrupt { .. }) => it.damage.push(damage.to_string()),
            read => read?,
        }
        Ok(it)
    }

    fn add(&mut self, stored: &[u8], value: Option<&[u8]>) -> Result<ControlFlow<()>, EngineError> {
        let stored = Bytes::copy_from_slice(stored);
        let key = client_key(&stored);
        let (map, key) = if key.len() == stored.len() {
            (stored.starts_with(&CHECKPOINT[..1]).then_some(&mut self.marks), key)
        } else if key.starts_with(SYSTEM_PREFIX) {
            (Some(&mut self.votes), key)
        } else {
            if key.starts_with(self.prefix.as_bytes()) {
                // No record is empty, so a type alone stands for a removal.
                let change = [&stored[..1], value.unwrap_or_default()].concat();
                self.sorter.push(&stored[1..], &change)?;
            }
            (None, key)
        };
        match (map, value) {
            (Some(map), Some(value)) => drop(map.insert(key, Bytes::copy_from_slice(value))),
            (Some(map), None) => drop(map.remove(&key)),
            (None, _) => {}
        }
        Ok(Continue(()))
    }

    pub fn mark(&self, key: &[u8]) -> Option<Bytes> {
        self.marks.get(key).cloned()
    }

    /// The damage that only the identity shows.
    pub fn lost_end(&self, data: &Path) -> Option<String> {
        let Ok(lost) =
            lost_writes(|it| Ok::<_, Infallible>(self.mark(it)), checkpoint_of(data).ok()?);
        lost.map(|what| format!("{}: {what}", data.display()))
    }

    /// Passes each client's key with its record and its copy, as far as they exist, in token order.
    pub fn for_each(self, mut each: impl FnMut(Bytes, Vec<Bytes>) -> Result<()>) -> Result<()> {
        let mut changes = self.sorter.finish().peekable();
        let mut latest = BTreeMap::new();
        while let Some((place, change)) = changes.next().transpose()? {
            latest.insert(change[0], Bytes::from(change).slice(1..));
            if !matches!(changes.peek(), Some(Ok((next, _))) if *next == place) {
                let key = client_key(&[&all_records().0[..], &place].concat().into());
                let values = std::mem::take(&mut latest).into_values();
                each(key, values.filter(|it| !it.is_empty()).collect())?;
            }
        }
        Ok(())
    }
}
