//! Where the keys of a numbered database are stored.

use super::context::Context;
use super::suggestion;
use crate::resp::error::Error;
use bytes::Bytes;
use quorate_protocol::Node;

/// A set of stored keys, which a client names without their prefix.
#[derive(Clone, Default)]
pub struct Database {
    pub prefix: Bytes,
    /// The keys with this prefix belong to other databases.
    skipped: Option<Bytes>,
}

impl Database {
    /// The one that the connection has last asked for. So no command reaches another database after
    /// a failed `SELECT`.
    pub fn selected(cx: &Context) -> Result<Database, Error> {
        let keyspace = cx.node.redis_keyspace();
        let mapped = keyspace.and_then(|it| it.redis_databases().map(|all| (&it.prefix, all)));
        match (cx.session.database, mapped) {
            (Some(number), Some((prefix, all))) if all.contains(&number) => {
                Ok(Database { prefix: format!("{prefix}{number}/").into(), skipped: None })
            }
            (Some(0), mapped) => {
                Ok(Database { prefix: Bytes::new(), skipped: mapped.map(|it| it.0.clone().into()) })
            }
            (Some(1..=15), None) => Err(Error::new(format!(
                "DB index is out of range: this cluster has only database 0; {} adds 1 to 15",
                suggestion::enable(cx)
            ))),
            _ => Err(Error::new("DB index is out of range")),
        }
    }

    /// The keys of all databases.
    pub fn all(node: &Node) -> Database {
        let maps_zero = node.redis_keyspace().filter(|it| it.holds_database_zero());
        Database {
            prefix: maps_zero.map(|it| it.prefix.clone().into()).unwrap_or_default(),
            skipped: None,
        }
    }

    pub fn stored(&self, key: &[u8]) -> Bytes {
        [&self.prefix, key].concat().into()
    }

    /// The client's name for a stored key. None: it is not in this database.
    pub fn name<'a>(&self, key: &'a [u8]) -> Option<&'a [u8]> {
        let is_skipped = self.skipped.as_ref().is_some_and(|it| key.starts_with(it));
        key.strip_prefix(&self.prefix[..]).filter(|_| !is_skipped)
    }
}
