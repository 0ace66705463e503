//! Keeps a founder without its data folder from founding its cluster a second time.
//!
//! After a power cut, a volume may mount late while no other member runs yet. Nothing in the folder
//! or on the network then tells that start from the first one. So once a cluster has two members,
//! each founder keeps a mark beside its node file. With that, it acts as with `found: never`.

use quorate_config::{Found, NodeConfig};
use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

const TEXT: &str = "This node has been a member of a cluster, so it founds none by itself.\n\
                    To found a new one, remove this file, or run `quorate cluster init`.\n";

/// Whether a node could found its cluster again.
#[derive(Clone, Debug, Default)]
pub enum Founder {
    /// Its settings rule that out, or it is a throwaway.
    #[default]
    Never,
    /// Unless this mark exists.
    Unless(PathBuf),
    /// It has no file to put a mark beside.
    Always,
}

impl Founder {
    pub fn of(config: &NodeConfig, file: Option<&Path>, is_throwaway: bool) -> Founder {
        let is_named = config.cluster_id.is_some() || !config.join.is_empty();
        match file.filter(|it| it.is_file()).and_then(|it| it.canonicalize().ok()) {
            _ if is_named || is_throwaway || config.found != Found::Auto => Founder::Never,
            Some(file) => Founder::Unless(file.with_added_extension("founded")),
            None => Founder::Always,
        }
    }

    pub fn is_marked(&self) -> bool {
        matches!(self, Founder::Unless(mark) if mark.exists())
    }

    pub fn may_found(&self) -> bool {
        !matches!(self, Founder::Never) && !self.is_marked()
    }

    /// Rules it out from now on.
    pub fn mark(&self) -> io::Result<()> {
        match self {
            Founder::Unless(mark) if !mark.exists() => {
                let named = |it: io::Error| io::Error::other(format!("{}: {it}", mark.display()));
                let mut file = File::create(mark).map_err(named)?;
                file.write_all(TEXT.as_bytes()).and_then(|()| file.sync_all())?;
                mark.parent().map_or(Ok(()), |folder| File::open(folder)?.sync_all())
            }
            Founder::Always => Err(io::Error::other("it has no node file")),
            _ => Ok(()),
        }
    }
}
