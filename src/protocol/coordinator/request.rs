//! Checks the requests of clients, and finds out what they change.

use crate::context::StepContext;
use crate::records::key_protocol::KeyProtocol;
use quorate_api::atomic::{Atomic, Expiry, Update};
use quorate_api::{Failure, Operation, Request};
use quorate_strategies::conflict::{Change, LOGICAL_BITS, Payload, SetChange};

/// The longest timeout that a request may have: an hour.
const LONGEST_TIMEOUT_MS: u32 = 3_600_000;
/// The longest version token. It can name the writes of thousands of replicas.
const CONTEXT_BYTES: usize = 64 << 10;
const CONTENT_TYPE_BYTES: usize = 256;
/// How far a timestamp in a version token may be in the future: ten years. A wrong clock may have
/// created it. With a later timestamp, the token must be damaged or forged.
const CONTEXT_AHEAD: u64 = (10 * 365 * 86_400_000_000) << LOGICAL_BITS;

/// Checks the fields of a request. Everything that is stored or queued has a maximum size.
pub fn check(ctx: &StepContext, protocol: KeyProtocol, request: &Request) -> Result<(), Failure> {
    let limits = &ctx.settings.limits;
    let (length, limit) = (request.key.len(), limits.longest_key());
    if (length == 0 && !matches!(request.operation, Operation::Scan(_))) || length > limit {
        return Err(Failure::Invalid(format!("the key has {length} bytes; allowed: 1 to {limit}")));
    }
    ctx.keyspaces.admit(request.operation.subject(&request.key), request.operation.is_read())?;
    let longest_ms = LONGEST_TIMEOUT_MS.min(ctx.settings.timing.grace_ms());
    if let Some(found) = request.timeout_ms.filter(|it| !(1..=longest_ms).contains(it)) {
        let allowed = format!("1 to {longest_ms}");
        return Err(Failure::Invalid(format!("the timeout is {found} ms; allowed: {allowed}")));
    }
    if request.sloppy == Some(true) && !ctx.keeps_copies {
        let why = "`sloppy` is not possible, since the nodes keep no records for each other; \
                   allowed: with the strategy `handoff: neighbour`";
        return Err(Failure::Invalid(why.to_string()));
    }
    if let Some(token) = &request.context {
        at_most("the context", token.len(), CONTEXT_BYTES)?;
        check_time(ctx, &request.key, token)?;
    }
    if let Operation::Scan(scan) = &request.operation {
        at_most("the prefix", scan.prefix.len(), limit)?;
        at_most("the start key", scan.start.len(), limit)?;
        at_most("the end key", scan.end.len(), limit)?;
        at_most("the cursor", scan.cursor.len(), CONTEXT_BYTES)?;
    }
    if let Operation::Restore(record) = &request.operation {
        at_most("the record", record.bytes().len(), limits.record_bytes)?;
        if let Some(resolver) = protocol.resolver() {
            check_time(ctx, &request.key, &resolver.answer(record, 0).context)?;
        }
    }
    if let Operation::Put { value, ttl_ms, content_type, .. } = &request.operation {
        at_most("the value", value.len(), limits.value_bytes)?;
        at_most("the content type", content_type.len(), CONTENT_TYPE_BYTES)?;
        if *ttl_ms == Some(0) {
            return Err(Failure::Invalid(
                "the time to live is 0 ms; allowed: at least 1".to_string(),
            ));
        }
    }
    match &request.operation {
        Operation::Set(change) => check_set(ctx, protocol, change),
        Operation::Atomic(atomic) => check_atomic(ctx, protocol, atomic),
        _ => Ok(()),
    }
}

fn check_atomic(ctx: &StepContext, protocol: KeyProtocol, atomic: &Atomic) -> Result<(), Failure> {
    if let KeyProtocol::Quorum(_) = protocol {
        let why = "it is not linearizable; create a linearizable keyspace for its prefix";
        return Err(Failure::RejectedByResolver(why.to_string()));
    }
    let limit = ctx.settings.limits.value_bytes;
    atomic.operands().iter().try_for_each(|it| at_most("the value", it.len(), limit))
}

/// Whether an operation on a linearizable key can store an expiry, which older nodes would ignore.
pub fn sets_expiry(operation: &Operation, has_default: bool) -> bool {
    match operation {
        Operation::Put { ttl_ms, .. } => has_default || ttl_ms.is_some(),
        Operation::Increment(_) | Operation::Sum(_) => has_default,
        Operation::Guarded(it) => match it.kept_expiry {
            Some(kept) => kept.is_some(),
            None => sets_expiry(&it.operation, has_default),
        },
        Operation::Restore(record) => crate::records::acceptor::expires_at_ms(record).is_some(),
        Operation::Atomic(atomic) => match atomic.update {
            Update::Put { expiry, .. } | Update::Expire(expiry) => {
                has_default || matches!(expiry, Expiry::AfterMs(_) | Expiry::AtMs(_))
            }
            _ => has_default,
        },
        _ => false,
    }
}

fn check_set(ctx: &StepContext, protocol: KeyProtocol, change: &SetChange) -> Result<(), Failure> {
    if !protocol.resolver().is_some_and(|it| it.is_set()) {
        return Err(no_set());
    }
    let (count, most) = (change.add.len() + change.remove.len(), SetChange::MAX_ELEMENTS);
    if !(1..=most).contains(&count) {
        return Err(Failure::Invalid(format!("found {count} elements; allowed: 1 to {most}")));
    }
    let bytes = change.add.iter().chain(&change.remove).map(String::len).sum();
    at_most("the list of elements", bytes, ctx.settings.limits.value_bytes)
}

pub fn no_set() -> Failure {
    let why = "it is not a set; create a keyspace of the type g_set or or_set for its prefix";
    Failure::RejectedByResolver(why.to_string())
}

/// Fills in the level and the time to live of the key's keyspace.
#[inline]
pub fn apply_defaults(ctx: &StepContext, request: &mut Request) {
    let Some(keyspace) = ctx.keyspaces.of(request.operation.subject(&request.key)) else { return };
    let level = if request.operation.is_read() { keyspace.r } else { keyspace.w };
    request.level = request.level.or(level.map(|it| ctx.settings.usable(it)));
    if let Operation::Put { ttl_ms, .. } = &mut request.operation {
        *ttl_ms = ttl_ms.or(keyspace.ttl_ms);
    }
}

/// Whether a change removes what its client has seen, and so needs a context.
#[inline]
pub fn removes(ctx: &StepContext, key: &[u8], change: &Change) -> bool {
    match change {
        Change::Delete => ctx.resolver_of(key).needs_record(),
        Change::Set(change) => !change.remove.is_empty(),
        Change::Put(_) | Change::Increment(_) => false,
    }
}

fn check_time(ctx: &StepContext, key: &[u8], token: &[u8]) -> Result<(), Failure> {
    let latest = ctx.clock.peek(ctx.now.wall_us).saturating_add(CONTEXT_AHEAD);
    if ctx.resolver_of(key).latest(token) > latest {
        let why = "invalid context: its timestamp is more than ten years ahead";
        return Err(Failure::Invalid(why.to_string()));
    }
    Ok(())
}

fn at_most(what: &str, length: usize, limit: usize) -> Result<(), Failure> {
    if length <= limit {
        return Ok(());
    }
    Err(Failure::Invalid(format!("{what} has {length} bytes; allowed: at most {limit}")))
}

/// The change that an operation makes, or None for a get. The coordinator turns the time to live
/// into the time of expiry, so all replicas store the same one.
pub fn change(
    ctx: &StepContext,
    operation: Operation,
    kept_expiry: Option<Option<u64>>,
) -> Option<Change> {
    match operation {
        Operation::Get
        | Operation::GetNewest
        | Operation::Scan(_)
        | Operation::Restore(_)
        | Operation::Atomic(_)
        | Operation::Guarded(_) => None,
        Operation::Set(change) => Some(Change::Set(change)),
        Operation::Put { value, content_type, flags, ttl_ms } => {
            let after_ttl = || ttl_ms.map(|ttl_ms| ctx.wall_ms().saturating_add(ttl_ms));
            let expires_at_ms = kept_expiry.unwrap_or_else(after_ttl);
            Some(Change::Put(Payload { value, content_type, flags, expires_at_ms }))
        }
        Operation::Delete => Some(Change::Delete),
        Operation::Increment(by) | Operation::Sum(by) => Some(Change::Increment(by)),
    }
}
