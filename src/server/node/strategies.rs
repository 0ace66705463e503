//! What a node does about its strategies: it shows their metrics, and reports their breaches in the
//! log, in its status, and to the experiment that has started it.

use quorate_config::NodeConfig;
use quorate_strategies::guard::{Breach, Scope, on_breach};
use quorate_strategies::registry::AnyChoice;
use quorate_watchdog::is_waiting;
use serde::{Deserialize, Serialize};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;
use tempfile::NamedTempFile;

const REFRESH: Duration = Duration::from_millis(100);

/// Where this process keeps its [`BreachFile`]. The lock keeps two threads from writing at once.
static FILE: OnceLock<parking_lot::Mutex<PathBuf>> = OnceLock::new();

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct BreachFile {
    breaches: Vec<Breach>,
    /// A call takes long, and may turn out to hang.
    is_waiting: bool,
}

impl BreachFile {
    fn now() -> BreachFile {
        BreachFile { breaches: Scope::of_process().breaches(), is_waiting: is_waiting() }
    }
}

fn write_file() {
    let Some(path) = FILE.get().map(parking_lot::Mutex::lock) else { return };
    let write = || -> std::io::Result<()> {
        let mut file = NamedTempFile::new_in(path.parent().unwrap_or(&path))?;
        file.write_all(&serde_json::to_vec(&BreachFile::now())?)?;
        Ok(file.persist(&*path).map(drop)?)
    };
    if let Err(error) = write() {
        tracing::error!("cannot write {}: {error}", path.display());
    }
}

/// Keeps the breaches of this process in a file in `dir`. A node that has ended or hangs cannot be
/// asked for them.
///
/// # Errors
/// If the folder or a thread cannot be created.
pub fn keep_breaches_in(dir: &Path) -> std::io::Result<()> {
    std::fs::create_dir_all(dir)?;
    let _ = FILE.set(dir.join(format!("{}.json", std::process::id())).into());
    let refresh = || {
        let mut written = BreachFile::default();
        loop {
            std::thread::sleep(REFRESH);
            let now = BreachFile::now();
            if now != written {
                write_file();
                written = now;
            }
        }
    };
    std::thread::Builder::new().name("breaches".into()).spawn(refresh).map(drop)
}

/// Declares the metrics of a node's strategies, and reports each new breach at once.
pub fn watch(config: &NodeConfig) {
    if quorate_strategies::registry::has_outside() {
        quorate_watchdog::start();
    }
    on_breach(|_, breach| {
        tracing::error!("{breach}");
        write_file();
    });
    let chosen = config.cluster.chosen_strategies();
    chosen.iter().map(AnyChoice::metrics).for_each(|it| Scope::of_process().declare(it));
}

/// For `quorate status`.
pub fn warnings() -> impl Iterator<Item = String> {
    Scope::of_process().breaches().into_iter().map(|it| it.to_string())
}
