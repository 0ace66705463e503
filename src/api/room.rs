//! One rule for the queues that all clients share: large records leave room for smaller ones.
//! Otherwise one client with a few large keys could shut all others out.

use crate::Message;
use quorate_strategies::conflict::Change;

/// Where the size classes begin, but for the first.
const SIZES: [usize; 3] = [2 << 10, 32 << 10, 512 << 10];
pub const SIZE_CLASSES: usize = SIZES.len() + 1;

/// Each class may fill a queue so much further than the next larger one. Three such steps are more
/// than the largest record.
const STEP_BYTES: usize = 12 << 20;

/// 0 for the smallest records.
pub fn size_class(bytes: usize) -> usize {
    SIZES.iter().take_while(|size| bytes >= **size).count()
}

/// Whether a queue takes a record of `bytes`. `limit` is that of the largest ones.
pub fn has_room(queued: usize, limit: usize, bytes: usize) -> bool {
    queued <= limit || queued <= limit + (SIZES.len() - size_class(bytes)) * STEP_BYTES
}

/// The size of the value and the context that a change brings.
pub fn change_bytes(change: &Change, context: Option<&[u8]>) -> usize {
    let value = match change {
        Change::Put(payload) => payload.value.len(),
        Change::Set(change) => change.bytes(),
        Change::Delete | Change::Increment(_) => 0,
    };
    value + context.map_or(0, <[u8]>::len)
}

fn json_bytes(body: &impl serde::Serialize) -> usize {
    serde_json::to_vec(body).map_or(0, |it| it.len())
}

impl Message {
    /// The size of the values and records in it.
    pub fn data_bytes(&self) -> usize {
        match self {
            Message::Apply { change, context, .. } => change_bytes(change, context.as_deref()),
            Message::Applied { record, .. }
            | Message::Merge { record, .. }
            | Message::Relay { record, .. }
            | Message::Accept { record, .. }
            | Message::Found { record: Some(record), .. } => record.bytes().len(),
            Message::Fetched { records, .. } => records.iter().map(|it| it.1.bytes().len()).sum(),
            Message::Listed { records, .. } => {
                records.iter().map(|it| it.0.len() + it.1.len()).sum()
            }
            Message::Block(it) => it.records.len(),
            Message::AskBlock(it) => it.known.len(),
            Message::Hashes(it) => it.after.len() + it.until.len() + it.hashes.len(),
            Message::Vote(it) => json_bytes(it),
            Message::Intent(it) => json_bytes(it),
            Message::Measured(it) => json_bytes(it),
            _ => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_queue_that_one_size_has_filled_takes_only_smaller_ones() {
        let (sizes, mut queued) = ([1 << 20, 100_000, 5_000, 1_000], 0);
        for size in sizes {
            while has_room(queued, 32 << 20, size) {
                queued += size;
            }
            assert_eq!(sizes.map(|it| has_room(queued, 32 << 20, it)), sizes.map(|it| it < size));
        }
    }
}
