//! What the record of a key means: its keyspace, whether it uses quorums or Paxos, and the state
//! of the Paxos acceptor.

pub(crate) mod acceptor;
pub(crate) mod floor;
pub(crate) mod key_protocol;
pub(crate) mod keyspaces;

use twox_hash::XxHash3_64;
use xxhash_rust::xxh3::xxh3_64;

/// The hash of a record with its key. `record` is encoded.
pub(crate) fn hash(storage_key: &[u8], record: &[u8]) -> u64 {
    XxHash3_64::oneshot_with_seed(xxh3_64(storage_key), record)
}
