//! The allocator of a node's off-heap memory. Cassandra's start script preloads jemalloc wherever
//! it is installed, and takes the same variable.

use crate::common::error::Error;
use crate::settings::secrets::variable;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

const VARIABLE: &str = "CASSANDRA_LIBJEMALLOC";
/// As its value: do not preload it.
const DISABLED: &str = "-";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Jemalloc {
    At(PathBuf),
    Disabled,
    Missing,
}

impl Jemalloc {
    /// Only Linux preloads it.
    pub fn find() -> Result<Jemalloc, Error> {
        if !cfg!(target_os = "linux") {
            return Ok(Jemalloc::Disabled);
        }
        let debian = format!("/usr/lib/{}-linux-gnu", std::env::consts::ARCH);
        let folders = ["/usr/local/lib", &debian, "/usr/lib64", "/usr/lib"].map(Path::new);
        Jemalloc::among(variable(VARIABLE).as_deref(), &folders)
    }

    fn among(named: Option<&str>, folders: &[&Path]) -> Result<Jemalloc, Error> {
        match named {
            Some(DISABLED) => Ok(Jemalloc::Disabled),
            // The loader splits its list at these, and goes on without a library that it misses.
            Some(file) if file.contains([' ', ':']) || !Path::new(file).is_file() => {
                Err(Error::Report(format!(
                    "{VARIABLE}: found `{file}`; allowed: an existing library whose path has no \
                     space or colon, or `{DISABLED}` for none"
                )))
            }
            Some(file) => std::path::absolute(file)
                .map(Jemalloc::At)
                .map_err(Error::io("find", file.as_ref())),
            None => {
                let names = ["libjemalloc.so.2", "libjemalloc.so.1", "libjemalloc.so"];
                let mut files =
                    names.iter().flat_map(|name| folders.iter().map(move |it| it.join(name)));
                Ok(files.find(|it| it.is_file()).map_or(Jemalloc::Missing, Jemalloc::At))
            }
        }
    }

    /// For the environment of the JVM.
    pub fn variables(&self) -> Vec<(String, String)> {
        match self {
            Jemalloc::At(file) => vec![("LD_PRELOAD".to_string(), file.display().to_string())],
            Jemalloc::Disabled | Jemalloc::Missing => Vec::new(),
        }
    }

    /// For the JVM's arguments, so that the node's log tells the truth.
    pub fn property(&self) -> Option<String> {
        match self {
            Jemalloc::At(file) => Some(format!("-Dcassandra.libjemalloc={}", file.display())),
            Jemalloc::Disabled => Some(format!("-Dcassandra.libjemalloc={DISABLED}")),
            Jemalloc::Missing => None,
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn it_is_found_unless_the_variable_says_otherwise() {
        let folder = tempfile::tempdir().unwrap();
        let find = |named| Jemalloc::among(named, &[folder.path()]).map_err(|it| it.to_string());
        let [usual, own, spaced] =
            ["libjemalloc.so.2", "own.so", "my own.so"].map(|it| folder.path().join(it));
        assert_eq!(find(None), Ok(Jemalloc::Missing));
        assert!(find(own.to_str()).unwrap_err().contains("allowed: an existing library"));
        [&usual, &own, &spaced].iter().for_each(|it| std::fs::write(it, "").unwrap());
        assert_eq!(find(None), Ok(Jemalloc::At(usual)));
        assert_eq!(find(own.to_str()), Ok(Jemalloc::At(own.clone())));
        assert_eq!(find(Some("-")), Ok(Jemalloc::Disabled));
        assert!(find(spaced.to_str()).is_err());
    }
}
