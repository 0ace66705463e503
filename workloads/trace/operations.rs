//! The words for operations in a trace.

use super::Trace;
use crate::stream::Kind;

/// The commonest first.
#[rustfmt::skip]
const WORDS: [(Kind, &[&str]); 6] = [
    (Kind::Read, &[
        "get", "read", "r", "gets", "get_lease", "head", "select", "lookup", "exists", "getex",
        "mget", "hget", "hgetall", "getitem",
    ]),
    (Kind::Update, &[
        "set", "put", "write", "w", "update", "u", "add", "replace", "cas", "set_lease", "post",
        "upsert", "setex", "psetex", "setnx", "mset", "hset", "hmset", "putitem", "updateitem",
    ]),
    (Kind::Delete, &["delete", "del", "remove", "d", "unlink", "deleteitem"]),
    (Kind::ReadModifyWrite, &[
        "incr", "decr", "append", "prepend", "read_modify_write", "patch", "rmw", "incrby",
        "decrby", "readmodifywrite", "read-modify-write",
    ]),
    (Kind::Insert, &["insert", "i"]),
    (Kind::Scan, &["scan", "range"]),
];

pub const ALLOWED: &str = "get, set, delete, incr, insert, scan and their usual synonyms, or a \
                           word that `trace.operations` maps, such as `{fetch: read}`";

fn known(word: &[u8]) -> Option<Kind> {
    let is_it = |name: &&str| name.as_bytes().eq_ignore_ascii_case(word);
    WORDS.iter().find(|(_, names)| names.iter().any(is_it)).map(|it| it.0)
}

impl Trace {
    /// What a word of this trace means.
    pub(super) fn kind(&self, word: &[u8]) -> Option<Kind> {
        let own = self.operations.iter().find(|it| it.0.as_bytes().eq_ignore_ascii_case(word));
        known(own.map_or(word, |it| it.1.as_bytes()))
    }

    pub(super) fn check_operations(&self) -> Result<(), String> {
        let wrong = self.operations.values().find(|it| known(it.as_bytes()).is_none());
        wrong.map_or(Ok(()), |it| {
            let unknown = quorate_schema::unknown("operation", it, &Kind::ALL.map(Kind::name));
            Err(format!("`trace.operations`: {unknown}"))
        })
    }
}
