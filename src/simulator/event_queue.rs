//! A queue of events, ordered by time. Events at the same time are handled in the order in which
//! they were added, so that a run can be repeated.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

pub(super) struct EventQueue<E> {
    heap: BinaryHeap<Entry<E>>,
    sequence: u64,
}

struct Entry<E> {
    at_us: u64,
    sequence: u64,
    event: E,
}

impl<E> EventQueue<E> {
    pub fn new() -> Self {
        EventQueue { heap: BinaryHeap::new(), sequence: 0 }
    }

    pub fn push(&mut self, at_us: u64, event: E) {
        self.sequence += 1;
        self.heap.push(Entry { at_us, sequence: self.sequence, event });
    }

    /// Takes the next event if its time is not after `until_us`.
    pub fn pop(&mut self, until_us: u64) -> Option<(u64, E)> {
        if self.heap.peek()?.at_us > until_us {
            return None;
        }
        self.heap.pop().map(|entry| (entry.at_us, entry.event))
    }

    pub fn remove(&mut self, is_gone: impl Fn(u64, &E) -> bool) {
        self.heap.retain(|entry| !is_gone(entry.at_us, &entry.event));
    }

    pub fn count(&self) -> usize {
        self.heap.len()
    }

    /// All events, in the order of their times.
    pub fn pending(&self) -> Vec<(u64, &E)> {
        let mut entries: Vec<_> = self.heap.iter().collect();
        entries.sort_by(|one, two| two.cmp(one));
        entries.into_iter().map(|entry| (entry.at_us, &entry.event)).collect()
    }
}

impl<E> Ord for Entry<E> {
    /// The order is reversed, because the heap returns its greatest element first.
    fn cmp(&self, other: &Self) -> Ordering {
        (other.at_us, other.sequence).cmp(&(self.at_us, self.sequence))
    }
}

impl<E> PartialOrd for Entry<E> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E> PartialEq for Entry<E> {
    fn eq(&self, other: &Self) -> bool {
        self.sequence == other.sequence
    }
}

impl<E> Eq for Entry<E> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_soonest_comes_first_and_equal_times_keep_their_order() {
        let mut queue = EventQueue::new();
        for (at_us, name) in [(20, 'c'), (10, 'a'), (20, 'd'), (10, 'b')] {
            queue.push(at_us, name);
        }
        let waiting: String = queue.pending().into_iter().map(|(_, name)| *name).collect();
        assert_eq!(waiting, "abcd");
        assert_eq!(queue.pop(9), None);
        let happened: String = std::iter::from_fn(|| queue.pop(20)).map(|(_, it)| it).collect();
        assert_eq!(happened, "abcd");
    }
}
