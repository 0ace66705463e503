//! A busy coordinator gathers the writes for a replica that their quorum does not need.
//!
//! With N = 3 and W = 2, one replica's answer always comes too late to matter. If it gets the
//! writes of a millisecond together, it wakes up and commits half as often. Frames are sealed when
//! they would have left, so to the protocol this is only a slower link.
//!
//! # Invariants
//!
//! * At most one link is held, and only until [`HELD_US`] is over or anything else must go there.
//! * If a write still waits for its quorum by then, nothing is held for [`PAUSE_US`].

use quorate_api::RequestId;
use quorate_strategies::NodeId;

const HELD_US: u64 = 1_500;
const PAUSE_US: u64 = 20_000;

/// With fewer requests in progress there is little to gather.
const BUSY: usize = 4;

#[derive(Default)]
pub struct Stragglers {
    /// The peers that have got messages since the last flush. With the first request, if none of
    /// the messages is needed soon.
    queued: Vec<(NodeId, Option<RequestId>)>,
    /// The peer, its oldest write, and until when.
    held: Option<(NodeId, RequestId, u64)>,
    paused_until_us: u64,
    is_on: bool,
}

impl Stragglers {
    /// A replica must not miss its hedge because it was held.
    pub fn new(hedge_ms: u32) -> Stragglers {
        Stragglers { is_on: u64::from(hedge_ms) * 1_000 >= 10 * HELD_US, ..Stragglers::default() }
    }

    /// A message was queued, while so many requests of clients wait. `spare` gives its request if
    /// that does not need it.
    #[inline]
    pub fn note(&mut self, to: NodeId, waiting: usize, spare: impl Fn() -> Option<RequestId>) {
        let spare = || (waiting >= BUSY && self.is_on).then(&spare).flatten();
        match self.queued.iter_mut().find(|it| it.0 == to) {
            Some((_, first)) => *first = first.filter(|_| spare().is_some()),
            None => self.queued.push((to, spare())),
        }
    }

    /// The peer whose frames stay behind in this flush.
    pub fn choose(&mut self, now_us: u64, waits: impl Fn(RequestId) -> bool) -> Option<NodeId> {
        let is_needed = |peer| self.queued.contains(&(peer, None));
        match self.held {
            Some((_, oldest, until_us)) if now_us >= until_us => {
                self.paused_until_us = if waits(oldest) { now_us + PAUSE_US } else { 0 };
                self.held = None;
            }
            Some((peer, ..)) if !is_needed(peer) => {}
            _ if now_us < self.paused_until_us => {}
            _ => {
                let spare =
                    |(peer, first): &(_, Option<_>)| Some((*peer, (*first)?, now_us + HELD_US));
                self.held = self.queued.iter().find_map(spare);
            }
        }
        self.queued.clear();
        self.held.map(|it| it.0)
    }

    /// When the driver must flush at the latest, on the monotonic clock.
    pub fn due_us(&self) -> u64 {
        self.held.map_or(u64::MAX, |it| it.2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Peers 2 and 3 get a write, and one of them perhaps a read. Returns who is held.
    fn round(it: &mut Stragglers, now_us: u64, read: Option<u64>, waits: bool) -> Option<u64> {
        [2, 3].into_iter().for_each(|to| it.note(NodeId(to), BUSY, || Some(7)));
        read.into_iter().for_each(|to| it.note(NodeId(to), BUSY, || None));
        it.choose(now_us, |_| waits).map(|id| id.0)
    }

    #[test]
    fn one_link_is_held_until_it_is_needed_or_its_time_is_over() {
        let it = &mut Stragglers::new(50);
        assert_eq!((round(it, 0, Some(2), false), it.due_us()), (Some(3), HELD_US));
        assert_eq!((round(it, 100, None, false), it.due_us()), (Some(3), HELD_US));
        assert_eq!(round(it, 200, Some(3), false), Some(2));
        assert_eq!((round(it, 200 + HELD_US, Some(3), false), it.due_us()), (None, u64::MAX));
        assert_eq!(round(it, 300 + HELD_US, Some(3), false), Some(2));
    }

    #[test]
    fn nothing_is_held_after_a_write_may_have_waited_for_it() {
        let it = &mut Stragglers::new(50);
        let times = [0, HELD_US, HELD_US + PAUSE_US - 1, HELD_US + PAUSE_US];
        assert_eq!(times.map(|us| round(it, us, Some(2), true)), [Some(3), None, None, Some(3)]);
    }

    #[test]
    fn nor_on_a_quiet_node_or_with_a_short_hedge() {
        assert_eq!(round(&mut Stragglers::new(5), 0, Some(2), false), None);
        let mut quiet = Stragglers::new(50);
        quiet.note(NodeId(2), BUSY - 1, || Some(7));
        assert_eq!(quiet.choose(0, |_| false), None);
    }
}
