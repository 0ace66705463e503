//! Refuses a request that needs more than its keyspace guarantees; see [`quorate_api::guard`].

use crate::context::StepContext;
use crate::records::key_protocol::{KeyProtocol, STRIPPED_MS};
use quorate_api::guard::{Guarded, Writes};
use quorate_api::{Failure, Operation, Request};

const CURE: &str = "Keep such keys under a new prefix, in a linearizable keyspace \
                    (`quorate keyspace create NAME --prefix PREFIX --linearizable`)";

/// Takes the guard off a request. Returns its [`Guarded::kept_expiry`].
#[inline]
pub fn pass(
    ctx: &StepContext,
    protocol: KeyProtocol,
    request: &mut Request,
) -> Result<Option<Option<u64>>, Failure> {
    let Operation::Guarded(guarded) = &mut request.operation else { return Ok(None) };
    let Guarded { needs, kept_expiry, .. } = **guarded;
    if protocol.writes() < needs {
        // While its keyspace is being created, the key may yet get what is needed.
        ctx.keyspaces.admit(&request.key, false)?;
        return Err(refusal(ctx, &request.key, needs));
    }
    if let Some(ms) = kept_expiry.flatten().filter(|ms| *ms <= STRIPPED_MS) {
        return Err(Failure::Invalid(format!("the expiry is {ms} ms; allowed: that of a read")));
    }
    request.operation = std::mem::replace(&mut guarded.operation, Operation::Get);
    if let Operation::Guarded(_) = request.operation {
        return Err(Failure::Invalid("found two guards; allowed: one".to_string()));
    }
    Ok(kept_expiry)
}

fn refusal(ctx: &StepContext, key: &[u8], needs: Writes) -> Failure {
    let keyspace = ctx.keyspaces.of(key);
    let subject = keyspace.map_or("the default keyspace".into(), |it| format!("`{}`", it.name));
    Failure::Invalid(match needs {
        Writes::Conditional => format!(
            "only linearizable keys have conditions, and this key is in {subject}. {CURE}, or \
             write without the condition"
        ),
        Writes::Ordered | Writes::Lossless => format!(
            "this write could destroy one that it has not seen: the key is in {subject}, where \
             one of two concurrent writes wins. {CURE}. To only order a write after a version, \
             send a plain put or delete with that context: over HTTP, `?version=` in place of \
             `If-Match`"
        ),
    })
}
