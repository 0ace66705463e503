//! Which requests a node refuses before its protocol sees them. The server and the simulator both
//! decide here, so that they shed load alike.

use crate::room::has_room;
use crate::{Failure, Operation, Request};

/// After so long, further clients wait for the next round. Heartbeats must not wait for a flood.
pub const ROUND_US: u64 = 20_000;

/// Above this many bytes in unfinished requests, further writes are refused.
pub const UNFINISHED_WRITES_MAX_BYTES: usize = 256 << 20;
/// Above this many, they get no longer timeout than the usual one: a client that has gone must not
/// keep the room.
const PATIENT_BYTES: usize = 32 << 20;

/// A connection may have so many requests for each place that is still free.
const SHARE: usize = 4;

/// A request that has used up this part of its time before the node takes it is refused. Under
/// overload the others are then answered in time, where all would be late.
const SHED_PART: u32 = 2;

fn overloaded(what: impl Into<String>) -> Result<(), Failure> {
    Err(Failure::Overloaded { what: what.into() })
}

/// Lets a connection have `outstanding` requests, if enough of the node's places are `free`. So
/// some always stay free for others (Choudhury and Hahne, 1998).
#[inline]
pub fn check_share(outstanding: usize, free: usize) -> Result<(), Failure> {
    if outstanding <= 1 + SHARE * free {
        return Ok(());
    }
    overloaded("this connection has used its share of `limits.in_flight`")
}

/// The longest that a request may have waited.
pub fn oldest_ms(timeout_ms: u32) -> u32 {
    timeout_ms / SHED_PART
}

/// Refuses a request that has waited too long, and takes the wait of any other off its timeout.
/// Otherwise a late write could replace a newer one of a client that has already given up.
pub fn check_age(request: &mut Request, age_ms: u32, timeout_ms: u32) -> Result<(), Failure> {
    if age_ms > oldest_ms(timeout_ms) {
        return overloaded("requests are queued for too long on this node");
    }
    request.timeout_ms = Some(timeout_ms - age_ms);
    Ok(())
}

/// What a request counts among the unfinished writes.
#[inline]
pub fn write_bytes(request: &Request) -> usize {
    let own = match request.operation.unguarded() {
        Operation::Get | Operation::GetNewest | Operation::Scan(_) => return 0,
        Operation::Put { value, content_type, .. } => value.len() + content_type.len(),
        Operation::Restore(record) => record.bytes().len(),
        Operation::Set(change) => change.bytes(),
        Operation::Atomic(atomic) => atomic.operands().iter().map(|it| it.len()).sum(),
        Operation::Delete | Operation::Increment(_) | Operation::Sum(_) | Operation::Guarded(_) => {
            0
        }
    };
    own + request.key.len() + request.context.as_ref().map_or(0, |it| it.len())
}

/// The writes that a node has taken and not yet answered.
pub struct UnfinishedWrites {
    /// Including the one that is being checked.
    pub bytes: usize,
    /// [`UNFINISHED_WRITES_MAX_BYTES`], or less on a small node.
    pub most_bytes: usize,
    pub usual_timeout_ms: u32,
}

impl UnfinishedWrites {
    /// Refuses a write of so many bytes if there is no room, and caps its timeout if there is
    /// little.
    #[inline]
    pub fn check(&self, write: &mut Request, bytes: usize) -> Result<(), Failure> {
        if self.bytes > PATIENT_BYTES.min(self.most_bytes / 8) {
            write.timeout_ms = write.timeout_ms.map(|ms| ms.min(self.usual_timeout_ms));
        }
        if has_room(self.bytes, self.most_bytes, bytes) {
            return Ok(());
        }
        let mib = self.most_bytes >> 20;
        overloaded(format!("the unfinished writes of this node exceed {mib} MiB"))
    }
}
