//! Which keys of a backup are restored.

use quorate_api::keyspace::Keyspace;

// With neither option, all keys. As a doc comment, this would replace the help of its command.
#[derive(Clone, Debug, clap::Args)]
pub struct Selection {
    /// Only keys that begin with this (repeatable)
    #[arg(long = "prefix", value_name = "PREFIX")]
    prefixes: Vec<String>,
    /// Only this key (repeatable, also beside `--prefix`)
    #[arg(long = "key", value_name = "KEY", allow_hyphen_values = true)]
    keys: Vec<String>,
}

impl Selection {
    pub fn is_all(&self) -> bool {
        self.prefixes.is_empty() && self.keys.is_empty()
    }

    pub fn has(&self, key: &[u8]) -> bool {
        self.is_all()
            || self.prefixes.iter().any(|it| key.starts_with(it.as_bytes()))
            || self.keys.iter().any(|it| key == it.as_bytes())
    }

    /// Drops the options that select this key.
    pub fn remove_matching(&mut self, key: &[u8]) {
        self.prefixes.retain(|it| !key.starts_with(it.as_bytes()));
        self.keys.retain(|it| key != it.as_bytes());
    }

    /// As they were given.
    pub fn options(&self) -> Vec<String> {
        let prefixes = self.prefixes.iter().map(|it| format!("`--prefix {it}`"));
        prefixes.chain(self.keys.iter().map(|it| format!("`--key {it}`"))).collect()
    }

    /// Whether a selected key of a backup with this prefix can be in the keyspace.
    pub fn reaches(&self, keyspace: &Keyspace, backed_up: &str) -> bool {
        let overlaps = |prefix: &str| {
            keyspace.prefix.starts_with(prefix) || keyspace.matches(prefix.as_bytes())
        };
        overlaps(backed_up)
            && (self.is_all()
                || self.prefixes.iter().any(|it| overlaps(it))
                || self.keys.iter().any(|it| keyspace.matches(it.as_bytes())))
    }
}
