//! Writes the keys and values of a cluster, a backup or a stopped node as JSON Lines.

mod backup;
mod folder;
mod values;

pub use folder::{above, engine_folder};

use crate::archive::{MANIFEST, Shortfall};
use crate::error::{Error, Result, Step};
use crate::observer::{Observer, Pass, Progress};
use crate::transfer::copy::{self, Demand};
use crate::transfer::{PAGE_KEYS, Schema, Session};
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::{Detail, Entry, Scan};
use std::io;
use std::path::Path;
use std::sync::Arc;

/// Takes whole lines. An error ends the export.
type Sink = fn(&[u8]) -> io::Result<()>;

#[derive(Debug)]
pub struct Options {
    /// Only keys that begin with this are exported.
    pub prefix: String,
    /// Instead of failing, export what is readable.
    pub partial: bool,
    pub sink: Sink,
}

/// What an export holds, and what it lacks.
#[derive(Debug, Default)]
pub struct Exported {
    pub keys: u64,
    /// What the cluster could not read, for this export or for its backup.
    pub shortfall: Shortfall,
    /// Those in the unreadable parts of a backup.
    pub lost_keys: u64,
    /// The keys are as one stopped node holds them.
    pub is_of_one_node: bool,
    /// In that node's folder.
    pub damage: Vec<String>,
    /// Those of dropped keyspaces, which that node had yet to remove.
    pub dropped_keys: u64,
    /// Those of the keys, unless a running cluster can tell them. The lines hold none.
    pub keyspaces: Vec<Keyspace>,
}

impl Exported {
    pub fn is_partial(&self) -> bool {
        !self.shortfall.is_empty() || self.lost_keys > 0 || !self.damage.is_empty()
    }
}

/// From a running cluster, at the level of the session.
pub fn from_cluster(session: &Arc<Session>, options: &Options) -> Result<Exported> {
    let (level, partial) = (session.level(), options.partial);
    let mut demands = vec![Demand { level, partial: false }];
    demands.extend(partial.then_some(Demand { level, partial }));
    let (mut progress, mut out) = (Progress::new(&*session.observer, Pass::Export), Vec::new());
    let scan = Scan::new(options.prefix.clone(), PAGE_KEYS, Detail::Values);
    let mut shortfall = Shortfall::default();
    let result = copy::pages(session, scan, demands, |page, _| {
        options.write(&page.entries, &mut out)?;
        shortfall.add(&page);
        progress.add_page(&page);
        Ok(())
    });
    if let Err(error) = result {
        let may_help = !partial && error.failure().is_some();
        return Err(incomplete(error, progress.keys, may_help));
    }
    Ok(Exported { keys: progress.keys, shortfall, ..Exported::default() })
}

/// From a backup, or from the data folder of a stopped node, whose node file `config` may be.
pub fn from_folder(
    from: &Path,
    config: Option<&Path>,
    options: &Options,
    observer: &dyn Observer,
) -> Result<Exported> {
    match !from.join(MANIFEST).exists() && folder::is_one(from) {
        true => folder::run(from, config, options, observer),
        false => backup::run(from, options, observer),
    }
}

impl Options {
    fn write(&self, entries: &[Entry], out: &mut Vec<u8>) -> Result<()> {
        out.clear();
        for entry in entries {
            entry.write_json(out, false);
            out.push(b'\n');
        }
        (self.sink)(out).map_err(Error::Output)
    }

    /// Those that can have exported keys.
    fn keyspaces(&self, schema: &Schema) -> Vec<Keyspace> {
        let overlaps = |own: &str| own.starts_with(&self.prefix) || self.prefix.starts_with(own);
        schema.keyspaces.iter().filter(|it| overlaps(&it.prefix)).cloned().collect()
    }
}

fn incomplete(error: Error, keys: u64, partial_may_help: bool) -> Error {
    error.during(Step::Export { keys, partial_may_help })
}
