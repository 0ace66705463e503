//! While values are large, each read reserves memory for its replicas' answers before it begins.
//! Reads that find no room wait in order, instead of being refused once their records have arrived.

use super::Driver;
use crate::budget::Memory;
use quorate_api::Request;
use quorate_protocol::{ClientTag, Input};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// As much as a coordinator holds of the answers to unfinished requests.
const ANSWERS_BYTES: usize = 256 << 20;
/// Smaller values need no reservation.
const LARGE_BYTES: usize = 16 << 10;
/// Two answers of a quorum, and one of a hedge.
const COPIES: usize = 3;

#[derive(Default)]
pub(super) struct Reservations {
    pub memory: Arc<Memory>,
    held: BTreeMap<ClientTag, usize>,
    held_bytes: usize,
    /// Each with the time at which it began to wait.
    queue: VecDeque<(ClientTag, Request, u64)>,
}

impl Reservations {
    pub fn new(memory: Arc<Memory>) -> Reservations {
        Reservations { memory, ..Reservations::default() }
    }

    pub fn are_values_small(&self) -> bool {
        self.memory.reply_bytes() < LARGE_BYTES
    }

    fn reserve(&mut self, tag: ClientTag, most: usize) -> bool {
        let bytes = COPIES * self.memory.reply_bytes();
        if self.are_values_small() {
            return true;
        } else if self.held_bytes > 0 && self.held_bytes + bytes > most {
            return false;
        }
        self.held_bytes += bytes;
        self.held.insert(tag, bytes);
        true
    }

    #[inline]
    pub fn release(&mut self, tag: ClientTag) {
        if self.held_bytes > 0 {
            self.held_bytes -= self.held.remove(&tag).unwrap_or(0);
        }
    }
}

impl Driver {
    pub(super) fn begin_read(&mut self, tag: ClientTag, request: Request) {
        let (most, all) = (self.node.limits().queue_bytes(ANSWERS_BYTES), &mut self.state.reserved);
        if all.queue.is_empty() && all.reserve(tag, most) {
            self.step(Input::Client { tag, request });
        } else {
            all.queue.push_back((tag, request, self.now.mono_us));
        }
    }

    /// Begins the waiting reads that have room now.
    pub(super) fn begin_waiting_reads(&mut self) {
        let most = self.node.limits().queue_bytes(ANSWERS_BYTES);
        while let Some(&(tag, ..)) = self.state.reserved.queue.front()
            && self.state.reserved.reserve(tag, most)
            && let Some((tag, request, since_us)) = self.state.reserved.queue.pop_front()
        {
            if let Some(request) = self.with_time_left(tag, request, since_us) {
                self.step(Input::Client { tag, request });
            }
        }
    }
}
