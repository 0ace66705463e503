//! Which keys of a backup are restored.

use quorate_api::keyspace::Keyspace;

/// With neither prefixes nor keys, all keys.
#[derive(Clone, Debug)]
pub struct Selection {
    pub prefixes: Vec<String>,
    pub keys: Vec<String>,
}

impl Selection {
    pub(super) fn is_all(&self) -> bool {
        self.prefixes.is_empty() && self.keys.is_empty()
    }

    pub(super) fn has(&self, key: &[u8]) -> bool {
        self.is_all()
            || self.prefixes.iter().any(|it| key.starts_with(it.as_bytes()))
            || self.keys.iter().any(|it| key == it.as_bytes())
    }

    /// Drops the options that select this key.
    pub(super) fn remove_matching(&mut self, key: &[u8]) {
        self.prefixes.retain(|it| !key.starts_with(it.as_bytes()));
        self.keys.retain(|it| key != it.as_bytes());
    }

    /// As they were given.
    pub(super) fn options(&self) -> Vec<String> {
        let prefixes = self.prefixes.iter().map(|it| format!("`--prefix {it}`"));
        prefixes.chain(self.keys.iter().map(|it| format!("`--key {it}`"))).collect()
    }

    /// Whether a selected key of a backup with this prefix can be in the keyspace.
    pub(super) fn reaches(&self, keyspace: &Keyspace, backed_up: &str) -> bool {
        let overlaps = |prefix: &str| {
            keyspace.prefix.starts_with(prefix) || keyspace.matches(prefix.as_bytes())
        };
        overlaps(backed_up)
            && (self.is_all()
                || self.prefixes.iter().any(|it| overlaps(it))
                || self.keys.iter().any(|it| keyspace.matches(it.as_bytes())))
    }
}
