//! Finds Cassandra's jars, and a JVM that can run them, on this host.

use super::jemalloc::Jemalloc;
use crate::common::error::{Error, JAVA};
use crate::settings::secrets::variable;
use crate::stores::programs::{find, version};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Installation {
    /// None: the host has no JVM of a supported version.
    pub java: Option<PathBuf>,
    /// The folders with jars.
    pub folders: [PathBuf; 2],
    /// The agent that measures the size of objects.
    pub jamm: PathBuf,
    pub version: String,
    pub jemalloc: Jemalloc,
}

fn java() -> Option<PathBuf> {
    let at_home = variable("JAVA_HOME").map(|it| Path::new(&it).join("bin").join(JAVA));
    let is_supported = |it: &PathBuf| {
        version(it.clone()).is_some_and(|it| it.starts_with("11.") || it.starts_with("17."))
    };
    at_home.into_iter().chain(find(JAVA)).find(is_supported)
}

impl Installation {
    /// None: neither `home` nor the environment names one.
    pub fn find(home: &str) -> Result<Option<Installation>, Error> {
        let named = (!home.is_empty()).then(|| home.to_string());
        let Some(home) = named.or_else(|| variable("CASSANDRA_HOME")) else { return Ok(None) };
        let failed = || Error::io("start Cassandra from", home.as_ref());
        let root = std::fs::canonicalize(&home).map_err(failed())?;
        let folders = [root.join("lib"), root];
        let jar = |name: &str| {
            folders.iter().flat_map(std::fs::read_dir).flatten().flatten().find_map(|file| {
                let whole = file.file_name().into_string().ok()?;
                Some((file.path(), whole.strip_prefix(name)?.strip_suffix(".jar")?.to_string()))
            })
        };
        let found = match (jar("cassandra-all-").or_else(|| jar("apache-cassandra-")), jar("jamm-"))
        {
            (None, _) => "no jar of Cassandra".to_string(),
            (Some((_, version)), _) if !version.starts_with("5.") => format!("version {version}"),
            (_, None) => "no jar of its dependency jamm".to_string(),
            (Some((_, version)), Some((jamm, _))) => {
                let jemalloc = Jemalloc::find()?;
                return Ok(Some(Installation { java: java(), folders, jamm, version, jemalloc }));
            }
        };
        let allowed = "an installation of Cassandra 5, or a folder of its jars";
        Err(failed()(std::io::Error::other(format!("found {found}; allowed: {allowed}"))))
    }
}
