//! Keeps the keys of each cluster in a private folder, apart from the files that become results.

use super::Agent;
use quorate_drivers::keyring;
use quorate_experiment::common::error::Error;
use quorate_security::Credentials;
use std::collections::btree_map::{BTreeMap, Entry};
use std::fs::Permissions;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::sync::Arc;
use tempfile::TempDir;

/// By the cluster's CA certificate.
pub type Keys = BTreeMap<String, (Arc<Credentials>, TempDir)>;

impl Agent {
    /// Uses `client` for these addresses from now on. Returns the folder for its cluster's keys.
    pub(super) fn trust(
        &self,
        client: Credentials,
        addresses: Vec<SocketAddr>,
    ) -> Result<PathBuf, Error> {
        let mut keys = self.keys.lock();
        let (client, folder) = match keys.entry(client.ca.clone()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert((Arc::new(client), self.private_folder()?)),
        };
        keyring::insert(&addresses, client);
        Ok(folder.path().to_path_buf())
    }

    pub(super) fn remove_keys(&self, ca: String) -> Result<(), Error> {
        self.keys.lock().remove(&ca);
        Ok(())
    }

    fn private_folder(&self) -> Result<TempDir, Error> {
        let is_runner = self.dir.as_os_str().is_empty();
        let parent = if is_runner { std::env::temp_dir() } else { self.dir.clone() };
        let mut builder = tempfile::Builder::new();
        builder.prefix("quorate-keys-").permissions(Permissions::from_mode(0o700));
        builder.tempdir_in(&parent).map_err(Error::io("create a folder in", &parent))
    }
}
