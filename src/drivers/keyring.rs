//! The credentials with which this process reaches the nodes of its experiments, by their address.

use parking_lot::Mutex;
use quorate_security::{Connector, Credentials};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Weak};

static KEYRING: Mutex<BTreeMap<SocketAddr, Weak<Credentials>>> = Mutex::new(BTreeMap::new());

/// Holds until `credentials` is dropped, since a later cluster may get the same ports.
pub fn insert(addresses: &[SocketAddr], credentials: &Arc<Credentials>) {
    let mut all = KEYRING.lock();
    all.retain(|_, it| it.strong_count() > 0);
    all.extend(addresses.iter().map(|address| (*address, Arc::downgrade(credentials))));
}

/// None: the node there speaks plaintext.
pub fn credentials(address: SocketAddr) -> Option<Arc<Credentials>> {
    KEYRING.lock().get(&address)?.upgrade()
}

/// For the cluster with these addresses.
pub fn connector(addresses: &[SocketAddr]) -> Result<Connector, String> {
    match addresses.iter().copied().find_map(credentials) {
        Some(credentials) => Connector::new(&credentials).map_err(|error| error.to_string()),
        None => Ok(Connector::default()),
    }
}
