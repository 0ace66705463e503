//! The keyspaces in a node file.

use crate::{ClusterConfig, SyncPolicy};
use quorate_api::keyspace::Keyspace;
use quorate_schema::OutOfRange;
use quorate_strategies::{Choice, Conflict};

impl ClusterConfig {
    /// The conflict strategy of a key.
    pub fn conflict_of(&self, key: &[u8]) -> &Choice<Conflict> {
        let own = Keyspace::of(key, &self.keyspaces).and_then(|it| it.conflict.as_ref());
        own.unwrap_or(&self.strategies.conflict)
    }

    /// Whether a key is linearizable, by its keyspace or by `replication.linearizable`.
    pub fn is_linearizable(&self, key: &[u8]) -> bool {
        self.replication.is_linearizable(key)
            || self.keyspaces.iter().any(|it| it.linearizable && it.matches(key))
    }

    /// Whether the engine never loses a commit unnoticed. Otherwise the node asks for an fsync
    /// with each save of a linearizable key.
    pub fn suits_paxos(&self) -> bool {
        self.engine.sync().is_none_or(|(sync, _)| sync == SyncPolicy::Always)
    }

    /// The part of [`Self::check`] that is about keyspaces.
    ///
    /// # Errors
    /// The first invalid keyspace.
    pub fn check_keyspaces(&self) -> Result<(), OutOfRange> {
        let locks = self.replication.linearizable.iter().map(|it| Keyspace::locks(it));
        let mut earlier = Vec::from_iter(locks);
        for (index, keyspace) in self.keyspaces.iter().enumerate() {
            let place = format!("cluster.keyspaces[{index}]");
            let valid = keyspace.check(self.replication.n, &self.strategies.conflict);
            let valid = valid.map_err(|it| OutOfRange::new(it.field, it.found, it.allowed));
            valid.map_err(|it| it.within(&place))?;
            let allowed = match keyspace.exists_in(&earlier) {
                Ok(false) => {
                    earlier.push(keyspace.clone());
                    continue;
                }
                Ok(true) => "each prefix once".to_string(),
                Err(why) => format!("one that fits the others, but {why}"),
            };
            return Err(OutOfRange::new(place, &keyspace.name, allowed));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn with(fields: &str) -> ClusterConfig {
        let others =
            "{name: l, prefix: l, linearizable: true}, {name: c, prefix: c, conflict: crdt}";
        serde_yaml::from_str(&format!("keyspaces: [{others}, {{name: x, {fields}}}]")).unwrap()
    }

    #[test]
    fn the_longest_prefix_decides() {
        let cluster = with("prefix: cv, conflict: vector_clock");
        assert_eq!(cluster.check(3), Ok(()));
        let names = [b"cv", b"cw", b"vc"].map(|key| cluster.conflict_of(key).name());
        assert_eq!(names, ["vector_clock", "crdt", "lww"]);
    }

    #[test]
    fn an_invalid_keyspace_is_named_with_its_field() {
        for (fields, said) in [
            ("prefix: x, w: 4", "[2].w` is 4; allowed: a level that needs 1 to 3"),
            ("prefix: x, ttl_ms: 0", "[2].ttl_ms` is 0"),
            (
                "prefix: x, ttl_ms: 9, conflict: {crdt: {type: or_set}}",
                "none for counters and sets",
            ),
            ("prefix: x, r: one, linearizable: true", "none in a linearizable keyspace"),
            ("prefix: \"\\0\"", "without control characters"),
            ("prefix: c", "prefixes are unique"),
            ("prefix: lx", "under a linearizable prefix"),
            ("prefix: '', linearizable: true", "under a linearizable prefix"),
        ] {
            let error = with(fields).check(3).unwrap_err().to_string();
            assert!(error.contains(said), "{error}");
        }
    }
}
