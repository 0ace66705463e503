//! Converts requests and replies of clients to protobuf and back.
//!
//! Encoding cannot fail. Decoding returns [`Malformed`] if a part is missing, unknown or out of
//! range.

use super::{Answer, Failure, Put, Reply, Request, Shown, Written, failure, reply, request};
use bytes::Bytes;
use quorate_api::guard::Writes;
use quorate_api::keyspace::{Alteration, Keyspace};
use quorate_api::order::Order;
use quorate_api::{Level, Operation};
use quorate_strategies::conflict::{self, Payload, SetChange, Version};

/// Valid protobuf that is not a valid message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("malformed {message}: {what}")]
pub struct Malformed {
    pub message: &'static str,
    pub what: String,
}

impl Malformed {
    pub(super) fn new(message: &'static str, what: impl Into<String>) -> Self {
        Malformed { message, what: what.into() }
    }
}

/// The numbers of named levels. Explicit counts are 1 to 255.
const LEVEL_ONE: u32 = 1001;
const LEVEL_TWO: u32 = 1002;
const LEVEL_QUORUM: u32 = 1003;
const LEVEL_ALL: u32 = 1004;
const LEVEL_OWN: u32 = 1005;
const LEVEL_LOCAL_ONE: u32 = 1006;
const LEVEL_LOCAL_QUORUM: u32 = 1007;
const LEVEL_EACH_QUORUM: u32 = 1008;

fn encode_level(level: Option<Level>) -> u32 {
    match level {
        None => 0,
        Some(Level::Own) => LEVEL_OWN,
        Some(Level::One) => LEVEL_ONE,
        Some(Level::Two) => LEVEL_TWO,
        Some(Level::Quorum) => LEVEL_QUORUM,
        Some(Level::All) => LEVEL_ALL,
        Some(Level::LocalOne) => LEVEL_LOCAL_ONE,
        Some(Level::LocalQuorum) => LEVEL_LOCAL_QUORUM,
        Some(Level::EachQuorum) => LEVEL_EACH_QUORUM,
        Some(Level::Exactly(count)) => count.into(),
    }
}

pub(crate) fn decode_level(number: u32) -> Result<Option<Level>, Malformed> {
    match number {
        0 => Ok(None),
        1..=255 => Ok(Some(Level::Exactly(number as u8))),
        LEVEL_ONE => Ok(Some(Level::One)),
        LEVEL_TWO => Ok(Some(Level::Two)),
        LEVEL_QUORUM => Ok(Some(Level::Quorum)),
        LEVEL_OWN => Ok(Some(Level::Own)),
        LEVEL_ALL => Ok(Some(Level::All)),
        LEVEL_LOCAL_ONE => Ok(Some(Level::LocalOne)),
        LEVEL_LOCAL_QUORUM => Ok(Some(Level::LocalQuorum)),
        LEVEL_EACH_QUORUM => Ok(Some(Level::EachQuorum)),
        unknown => Err(Malformed::new(
            "Request",
            format!("level {unknown}; allowed: 0 to 255 and {LEVEL_ONE} to {LEVEL_EACH_QUORUM}"),
        )),
    }
}

/// Encodes a request. Its reply will have the same `tag`. What `Store` does not offer, such as a
/// scan or an atomic operation, becomes a request without an operation, which nodes reject.
pub fn encode_request(tag: u64, request: quorate_api::Request) -> Request {
    Request {
        tag,
        key: request.key,
        level: encode_level(request.level),
        context: request.context,
        timeout_ms: request.timeout_ms.unwrap_or(0),
        sloppy: request.sloppy,
        operation: encode_operation(request.operation),
    }
}

fn encode_operation(operation: Operation) -> Option<request::Operation> {
    Some(match operation {
        Operation::Get => request::Operation::Get(super::Get {}),
        Operation::Scan(_) | Operation::Atomic(_) | Operation::Sum(_) => return None,
        Operation::Restore(record) => request::Operation::Restore(record.bytes().clone()),
        Operation::GetNewest => request::Operation::GetNewest(super::Get {}),
        Operation::Set(SetChange { add, remove }) => {
            request::Operation::ChangeSet(super::ChangeSet { add, remove })
        }
        Operation::Delete => request::Operation::Delete(super::Delete {}),
        Operation::Increment(by) => request::Operation::Increment(super::Increment { by }),
        Operation::Put { value, content_type, flags, ttl_ms } => {
            request::Operation::Put(Put { value, content_type, flags, ttl_ms })
        }
        Operation::Guarded(it) if it.needs == Writes::Conditional && it.kept_expiry.is_none() => {
            match encode_operation(it.operation)? {
                request::Operation::Put(put) => request::Operation::PutIf(put),
                request::Operation::Delete(delete) => request::Operation::DeleteIf(delete),
                _ => return None,
            }
        }
        Operation::Guarded(_) => return None,
    })
}

/// Decodes a request.
pub fn decode_request(request: Request) -> Result<quorate_api::Request, Malformed> {
    let put = |Put { value, content_type, flags, ttl_ms }| Operation::Put {
        value,
        content_type,
        flags,
        ttl_ms,
    };
    let operation = match request.operation {
        None => return Err(Malformed::new("Request", "no operation, or an unknown one")),
        Some(request::Operation::Get(_)) => Operation::Get,
        Some(request::Operation::Restore(record)) => Operation::Restore(
            conflict::Record::decode(record)
                .map_err(|it| Malformed::new("Request", it.to_string()))?,
        ),
        Some(request::Operation::GetNewest(_)) => Operation::GetNewest,
        Some(request::Operation::ChangeSet(super::ChangeSet { add, remove })) => {
            Operation::Set(SetChange { add, remove })
        }
        Some(request::Operation::Delete(_)) => Operation::Delete,
        Some(request::Operation::Increment(increment)) => Operation::Increment(increment.by),
        Some(request::Operation::Put(it)) => put(it),
        Some(request::Operation::PutIf(_) | request::Operation::DeleteIf(_))
            if request.context.is_none() =>
        {
            return Err(Malformed::new("Request", "`put_if` and `delete_if` need a `context`"));
        }
        Some(request::Operation::PutIf(it)) => put(it).needing(Writes::Conditional),
        Some(request::Operation::DeleteIf(_)) => Operation::Delete.needing(Writes::Conditional),
    };
    Ok(quorate_api::Request {
        key: request.key,
        operation,
        level: decode_level(request.level)?,
        context: request.context,
        timeout_ms: (request.timeout_ms != 0).then_some(request.timeout_ms),
        sloppy: request.sloppy,
    })
}

/// Encodes the reply to the request with this `tag`.
pub fn encode_reply(tag: u64, reply: quorate_api::Reply) -> Reply {
    let outcome = match reply {
        quorate_api::Reply::Read(answer) => reply::Outcome::Answer(Answer {
            values: answer.values.into_iter().map(encode_shown).collect(),
            context: answer.context,
        }),
        quorate_api::Reply::Written { context, stand_ins } => {
            reply::Outcome::Written(Written { context, stand_ins })
        }
        quorate_api::Reply::Sum(_) => return encode_reply(tag, reply.split_sum().0),
        quorate_api::Reply::Failed(failure) => reply::Outcome::Failure(encode_failure(failure)),
    };
    Reply { tag, outcome: Some(outcome) }
}

/// Decodes a reply.
pub fn decode_reply(reply: Reply) -> Result<quorate_api::Reply, Malformed> {
    match reply.outcome {
        None => Err(Malformed::new("Reply", "no outcome, or an unknown one")),
        Some(reply::Outcome::Answer(answer)) => Ok(quorate_api::Reply::Read(conflict::Answer {
            values: answer.values.into_iter().map(decode_shown).collect(),
            context: answer.context,
        })),
        Some(reply::Outcome::Written(written)) => Ok(quorate_api::Reply::Written {
            context: written.context,
            stand_ins: written.stand_ins,
        }),
        Some(reply::Outcome::Failure(failure)) => {
            decode_failure(failure).map(quorate_api::Reply::Failed)
        }
    }
}

impl From<Keyspace> for super::Keyspace {
    fn from(keyspace: Keyspace) -> Self {
        let Keyspace { name, prefix, conflict, linearizable, r, w, ttl_ms, .. } = keyspace;
        let conflict = conflict.map(|it| serde_json::json!(it).to_string());
        let (r, w) = (encode_level(r), encode_level(w));
        super::Keyspace { name, prefix, conflict, linearizable, r, w, ttl_ms }
    }
}

impl TryFrom<super::Keyspace> for Keyspace {
    type Error = Malformed;

    fn try_from(given: super::Keyspace) -> Result<Self, Malformed> {
        let mut keyspace = Keyspace::new(given.name, given.prefix);
        let conflict = given.conflict.map(|json| serde_json::from_str(&json)).transpose();
        keyspace.conflict = conflict.map_err(|error| {
            Malformed::new("Keyspace", format!("the JSON in `conflict`: {error}"))
        })?;
        (keyspace.r, keyspace.w) = (decode_level(given.r)?, decode_level(given.w)?);
        (keyspace.linearizable, keyspace.ttl_ms) = (given.linearizable, given.ttl_ms);
        Ok(keyspace)
    }
}

impl TryFrom<super::AlterKeyspaceRequest> for Order {
    type Error = Malformed;

    fn try_from(given: super::AlterKeyspaceRequest) -> Result<Self, Malformed> {
        let mut change = Alteration::default();
        change.name = given.new_name;
        change.r = given.r.map(decode_level).transpose()?;
        change.w = given.w.map(decode_level).transpose()?;
        change.ttl_ms = given.ttl_ms.map(|ms| (ms > 0).then_some(ms));
        Ok(Order::AlterKeyspace { name: given.name, change })
    }
}

pub(crate) fn encode_shown(shown: conflict::Shown) -> Shown {
    let Payload { value, content_type, flags, expires_at_ms } = shown.payload;
    Shown { value, content_type, flags, expires_at_ms, version: shown.version.0 }
}

fn decode_shown(shown: Shown) -> conflict::Shown {
    let Shown { value, content_type, flags, expires_at_ms, version } = shown;
    conflict::Shown {
        payload: Payload { value, content_type, flags, expires_at_ms },
        version: Version(version),
    }
}

pub(crate) fn encode_failure(failure: quorate_api::Failure) -> Failure {
    use failure::Kind;
    use quorate_api::Failure as F;
    let shape = |kind: Kind, acks, needed, reason, maybe_done| Failure {
        kind: kind.into(),
        acks,
        needed,
        reason,
        maybe_done,
        context: Bytes::new(),
    };
    match failure {
        F::TooFewReplicas { needed, alive } => {
            shape(Kind::TooFewReplicas, alive, needed, String::new(), false)
        }
        F::TimedOut { acks, needed, maybe_done } => {
            shape(Kind::TimedOut, acks, needed, String::new(), maybe_done)
        }
        F::Refused { acks, needed, reason, maybe_done } => {
            shape(Kind::Refused, acks, needed, reason, maybe_done)
        }
        F::Disconnected { maybe_done } => {
            shape(Kind::Disconnected, 0, 0, String::new(), maybe_done)
        }
        F::Overloaded { what } => shape(Kind::Overloaded, 0, 0, what, false),
        F::RateLimited { per_s } => shape(Kind::RateLimited, 0, per_s, String::new(), false),
        F::Invalid(reason) => shape(Kind::Invalid, 0, 0, reason, false),
        F::OtherVersion { context } => {
            Failure { context, ..shape(Kind::OtherVersion, 0, 0, String::new(), false) }
        }
        F::RejectedByResolver(reason) => shape(Kind::RejectedByResolver, 0, 0, reason, false),
    }
}

fn decode_failure(failure: Failure) -> Result<quorate_api::Failure, Malformed> {
    use failure::Kind;
    use quorate_api::Failure as F;
    let kind = failure.kind();
    let Failure { kind: number, acks, needed, reason, maybe_done, context } = failure;
    Ok(match kind {
        Kind::Unspecified => {
            return Err(Malformed::new("Failure", format!("kind {number} is unknown")));
        }
        Kind::TooFewReplicas => F::TooFewReplicas { needed, alive: acks },
        Kind::TimedOut => F::TimedOut { acks, needed, maybe_done },
        Kind::Refused => F::Refused { acks, needed, reason, maybe_done },
        Kind::Disconnected => F::Disconnected { maybe_done },
        Kind::Overloaded => F::Overloaded { what: reason },
        Kind::RateLimited => F::RateLimited { per_s: needed },
        Kind::Invalid => F::Invalid(reason),
        Kind::OtherVersion => F::OtherVersion { context },
        Kind::RejectedByResolver => F::RejectedByResolver(reason),
    })
}
