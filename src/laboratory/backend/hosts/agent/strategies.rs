//! What the strategies on an agent's host have recorded or broken.

use super::Agent;
use quorate_experiment::common::error::Error;
use quorate_measurement::analysis::strategy_metrics::Readings;
use quorate_strategies::guard::{Breach, Scope};
use quorate_watchdog::timeout;
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(100);

/// What each node writes for `serve --breaches`.
#[derive(Deserialize)]
struct BreachFile {
    breaches: Vec<Breach>,
    is_waiting: bool,
}

fn read_all(dir: &Path) -> Vec<BreachFile> {
    let paths = std::fs::read_dir(dir).into_iter().flatten().flatten().map(|it| it.path());
    let mut paths =
        Vec::from_iter(paths.filter(|it| it.extension().is_some_and(|it| it == "json")));
    paths.sort();
    paths
        .iter()
        .filter_map(|it| quorate_schema::json::read(&std::fs::read(it).ok()?).ok())
        .collect()
}

impl Agent {
    /// What its load generator has recorded since the last call.
    pub(super) fn take_strategy_metrics(&self) -> Result<Readings, Error> {
        Ok(Readings::of(&Scope::of_process().take_tallies()))
    }

    /// The breaches of the nodes that write to `dir`, and those in its load generator since the
    /// last call. If a call takes long, this waits until it has returned or hangs.
    pub(super) fn breaches(&self, dir: PathBuf) -> Result<Vec<Breach>, Error> {
        // A node that was killed during such a call never tells.
        let end = Instant::now() + 2 * timeout().map_err(Error::Report)?;
        let mut files = read_all(&dir);
        while files.iter().any(|it| it.is_waiting) && Instant::now() < end {
            std::thread::sleep(POLL);
            files = read_all(&dir);
        }
        let of_nodes = files.into_iter().flat_map(|it| it.breaches);
        Ok(of_nodes.chain(Scope::of_process().take_breaches()).collect())
    }
}
