//! The error for a key that cannot serve a command. It says how to get keys that can.

use super::context::Context;
use super::job::Next;
use crate::resp::error::Error;
use bytes::Bytes;

/// Where the command line looks for a cluster by default.
const DEFAULT_SEED: &str = "127.0.0.1:7101";

/// The command that adds databases 1 to 15, in backquotes.
pub fn enable(cx: &Context) -> String {
    let config = &cx.session.config;
    let own = config.members.iter().find(|it| it.id == config.id);
    let seed = own.map(|it| it.grpc.to_string()).filter(|it| it != DEFAULT_SEED);
    let seed = seed.map(|it| format!(" --cluster {}", quoted(&it))).unwrap_or_default();
    format!("`quorate redis enable{seed}`")
}

pub fn not_linearizable(cx: &Context) -> Error {
    let first = match cx.node.redis_keyspace() {
        Some(_) => String::new(),
        None => format!("run {} and ", enable(cx)),
    };
    Error::new(format!(
        "this command needs a linearizable key: {first}use one of the databases 1 to 15 \
         (redis://HOST:PORT/1), whose keys are all linearizable. Existing keys stay in database 0"
    ))
}

pub fn no_exact_count(cx: &Context) -> Error {
    Error::new(format!(
        "{}. To run it on those, start the nodes with `--redis-counts estimate`; two clients can \
         then get the same count",
        not_linearizable(cx).message
    ))
}

/// The handler of a command that only linearizable keys have.
pub fn refuse(cx: &mut Context, _: &[Bytes]) -> Next {
    Err(not_linearizable(cx))
}

/// As one word of a shell command.
pub fn quoted(text: &str) -> String {
    let is_plain = text.chars().all(|it| it.is_ascii_alphanumeric() || ":/._-".contains(it));
    if is_plain { text.to_string() } else { format!("'{}'", text.replace('\'', r"'\''")) }
}
