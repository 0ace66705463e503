//! The error for a key whose keyspace cannot serve a command. It names the keyspace to create.

use super::context::Context;
use super::error::Error;
use quorate_api::keyspace::Keyspace;

const PREFIX_BYTES: usize = 64;

/// Where the command line looks for a cluster by default.
const DEFAULT_SEED: &str = "127.0.0.1:7101";

#[derive(Clone, Copy)]
pub enum Need {
    Atomicity,
    /// To change the expiry of an existing value.
    Expiry,
    Set,
}

pub fn keyspace(cx: &Context, key: &[u8], need: Need) -> Error {
    let (what, flag, other) = match need {
        Need::Atomicity => {
            ("linearizable", "--linearizable", "; `quorate dev --linearizable` covers all keys")
        }
        Need::Expiry => (
            "linearizable",
            "--linearizable",
            "; `quorate dev --linearizable` covers all keys; or write the value together with its \
             expiry: `SET key value EX seconds`",
        ),
        Need::Set => ("set", "--conflict or_set", ""),
    };
    let config = &cx.session.handle.config;
    let seed = config.members.first().map(|it| it.grpc.to_string()).filter(|it| it != DEFAULT_SEED);
    let seed = seed.map(|it| format!(" --cluster {}", quoted(&it))).unwrap_or_default();
    let (all, prefix) = (cx.node.shared_settings().all_keyspaces(), prefix_of(key));
    let present = Keyspace::of(key, &all);
    let advice = match present.filter(|it| it.linearizable || it.prefix.len() >= prefix.len()) {
        _ if all.iter().any(|it| it.linearizable && it.prefix.is_empty()) => format!(
            "all keys of this cluster are linearizable, so it cannot have one; start a new cluster \
             without `--linearizable` or an empty linearizable prefix, and there run \
             `quorate keyspace create NAME {flag}`"
        ),
        Some(Keyspace { name, .. }) => format!(
            "the key belongs to the keyspace '{name}', so choose an unused prefix and run \
             `quorate keyspace create NAME {flag}{seed}`"
        ),
        None => format!(
            "run `quorate keyspace create {} --prefix={} {flag}{seed}`; the prefix must be \
             unused, so choose another if it has keys, even recently deleted ones",
            name_for(prefix, &all),
            quoted(prefix),
        ),
    };
    Error::new(format!("this command needs a {what} keyspace: {advice}{other}"))
}

/// The key up to its first separator, as far as it is a valid prefix.
pub fn prefix_of(key: &[u8]) -> &str {
    let text = key[..key.len().min(PREFIX_BYTES)].utf8_chunks().next().map_or("", |it| it.valid());
    let text = text.split(|it: char| it.is_control() || it == '`').next().unwrap_or_default();
    text.split_inclusive([':', '/']).next().unwrap_or_default()
}

fn name_for(prefix: &str, existing: &[Keyspace]) -> String {
    let stem = prefix.replace(|it: char| !it.is_ascii_alphanumeric(), "");
    let stem = if stem.is_empty() { "keys" } else { &stem };
    let mut names = std::iter::once(stem.to_string()).chain((2..).map(|n| format!("{stem}{n}")));
    names.find(|name| existing.iter().all(|it| it.name != *name)).unwrap_or_default()
}

/// As one word of a shell command.
pub fn quoted(text: &str) -> String {
    let is_plain = text.chars().all(|it| it.is_ascii_alphanumeric() || ":/._-".contains(it));
    if is_plain { text.to_string() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}
