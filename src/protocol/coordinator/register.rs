//! The value of a linearizable key: its versions, what a reader gets, and sums.

use crate::replica::acceptor::VERSION_BYTES;
use crate::step_context::StepContext;
use bytes::{BufMut, Bytes, BytesMut};
use quorate_api::Failure;
use quorate_strategies::conflict::{Answer, Record, Shown};

/// A version that no other attempt has.
pub fn new_version(ctx: &mut StepContext) -> Bytes {
    let stamp = ctx.stamp();
    let mut version = BytesMut::with_capacity(VERSION_BYTES);
    version.put_u64(stamp.time);
    version.put_u64(stamp.actor);
    version.freeze()
}

/// The answer for a reader. If the key has no value, the context is empty. A later write with this
/// context succeeds only if the key still has no value.
pub fn answer(record: Option<&Record>) -> Answer {
    let shown = record.and_then(|record| record.show(record.first()?, 0));
    let answer = |it: Shown| Answer { context: it.version.0.clone(), values: vec![it] };
    shown.map(answer).unwrap_or_default()
}

/// Adds to a number that is stored as text. A missing value counts as 0.
pub fn add(held: Option<&[u8]>, by: i64) -> Result<String, Failure> {
    let value = held.map_or(Ok("0"), std::str::from_utf8);
    let number = value.ok().and_then(|text| text.parse::<i64>().ok());
    let number = number.ok_or_else(|| {
        Failure::RejectedByResolver("only a value that is a number can be incremented".to_string())
    })?;
    let sum = number
        .checked_add(by)
        .ok_or_else(|| Failure::RejectedByResolver("the number would overflow".to_string()))?;
    Ok(sum.to_string())
}
