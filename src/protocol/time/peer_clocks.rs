//! Detects duplicate batches, and converts the deadlines of peers to this node's clock.
//!
//! **Duplicates.** Each peer numbers its batches. This node remembers which of the latest 1,024
//! numbers have arrived (the sliding window of RFC 4303, section 3.4.3). Batches with older numbers
//! count as duplicates. With one stream for each peer, batches are never that late. Experiments
//! with slow links that do not keep the order come near to it.
//!
//! **Deadlines.** A deadline is a time on the coordinator's monotonic clock. So it includes the
//! time that a message spends in queues, in the network, and in the buffers of a suspended process.
//! To convert it, the receiver must know the offset between the two clocks. Each batch gives an
//! upper bound, and the fastest batch gives the best one:
//!
//! ```text
//!   received (our clock) − sent (their clock) = offset + time on the way  ≥  offset
//! ```
//!
//! If all batches were slow, this bound is too high. Then a lower bound helps. Each header also
//! names the latest batch that its sender has received from us, by the time when we sent that
//! batch, and says how long it had it:
//!
//! ```text
//!   heard (our clock) + held − sent (their clock) = offset − time on the way  ≤  offset
//! ```
//!
//! If the sender had not heard of this incarnation, nobody knows how old a batch is. The replica
//! answers its reads, and refuses its changes.
//!
//! # Caveats
//!
//! Clocks drift apart. So both bounds are relaxed by a millisecond each second, which is ten times
//! what the quartz of a bad machine does. Under `lww`, the order of two writes through
//! different nodes can be wrong if their clocks drift apart faster than that, and for three
//! seconds after a freeze.

use quorate_api::{Header, LastHeard};
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// How far the offset may be above the lower bound. This allows for the time on the way.
const SLACK_US: i64 = 5_000;

/// A clock that has lost more was frozen, and is not only slow.
const FREEZE_US: i64 = 100_000;

/// Two clocks may drift apart by 1 µs in this many microseconds.
const DRIFT_ONE_IN: u64 = 1_000;

/// What a peer's wall clock showed counts for this long.
const RECENT_US: u64 = 10_000_000;

/// A peer that has taken nothing from this node for so long may be ignoring it.
const PROMPT_US: u64 = 1_200_000;

/// Batches that have waited somewhere come in a shorter time.
const STEADY_US: u64 = 900_000;

/// A short freeze of a peer looks like a slower link, and leaves the upper bound too low. So writes
/// are ordered by the batches of the last two windows of this length.
const WINDOW_US: u64 = 1_500_000;

/// How many batch numbers are remembered.
const OVERTAKEN: usize = 1024;

/// What this node knows about the clocks of its peers.
#[derive(Default)]
pub(crate) struct PeerClocks {
    clocks: BTreeMap<NodeId, PeerClock>,
    /// When it was last noticed that this node's clock had stood still.
    woken_us: u64,
    /// For how long it has in all.
    pub frozen_us: u64,
}

struct PeerClock {
    incarnation: u64,
    /// The upper bound of the offset: that of the fastest batch.
    most: Bound,
    /// The same of the two latest windows alone.
    recent: [Bound; 2],
    /// The lower bound of the offset.
    least: Option<Bound>,
    /// The same, but short freezes add up until they are noticed.
    floor: Option<Bound>,
    /// When the peer has sent its latest batch, on the clock of the peer, and when it came here.
    sent_us: u64,
    received_us: u64,
    /// What its wall clock showed then.
    wall_us: u64,
    /// When this node has sent what that batch names as heard.
    echo_us: u64,
    /// Since when its batches come without a gap, and name nothing that it has heard of late.
    deaf_us: Option<u64>,
    /// Its clock was behind while this node took its own to be ahead.
    was_behind: bool,
    received: Received,
    /// The batch that showed that the peer's clock had stood still. Earlier ones may be old.
    woken_at: u64,
}

/// A bound of the offset between two clocks.
#[derive(Clone, Copy)]
struct Bound {
    offset_us: i64,
    found_us: u64,
}

impl Bound {
    /// How far the clocks may have drifted apart since the bound was found.
    fn drift_us(self, now_us: u64) -> i64 {
        (now_us.saturating_sub(self.found_us) / DRIFT_ONE_IN) as i64
    }

    fn upper_us(self, now_us: u64) -> i64 {
        self.offset_us + self.drift_us(now_us)
    }

    /// What is left of a lower bound by now.
    fn lower_us(self, now_us: u64) -> i64 {
        self.offset_us - self.drift_us(now_us)
    }
}

/// The batch numbers that have arrived.
#[derive(Default)]
struct Received {
    highest: u64,
    /// One bit for each of the latest numbers.
    bits: [u64; OVERTAKEN / 64],
}

impl Received {
    /// Records a number. Returns false if it has arrived before, or is too old to tell.
    fn note(&mut self, sequence: u64) -> bool {
        if sequence > self.highest {
            let passed = sequence - self.highest;
            for number in 1..=passed.min(OVERTAKEN as u64) {
                self.set(self.highest + number, false);
            }
            self.highest = sequence;
        } else if self.highest - sequence >= OVERTAKEN as u64 || self.has(sequence) {
            return false;
        }
        self.set(sequence, true);
        true
    }

    fn has(&self, sequence: u64) -> bool {
        let at = sequence as usize % OVERTAKEN;
        self.bits[at / 64] & (1 << (at % 64)) != 0
    }

    fn set(&mut self, sequence: u64, received: bool) {
        let at = sequence as usize % OVERTAKEN;
        self.bits[at / 64] &= !(1 << (at % 64));
        self.bits[at / 64] |= u64::from(received) << (at % 64);
    }
}

/// What a replica must know about the sender of a request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sender {
    /// Whether no later batch of the sender has overtaken this one.
    pub newest: bool,
    /// Whether the sender knew the current incarnation of this node.
    pub knows_us: bool,
    /// When the batch was sent, on this node's clock: at most by the time of the fastest batch too
    /// late.
    pub sent_us: u64,
    /// It was not sent after this, even if the sender's clock stood still some seconds ago.
    pub latest_us: u64,
    /// It was not sent before this.
    pub earliest_us: u64,
    /// This node's monotonic clock minus the sender's. None: the batch is from an earlier
    /// incarnation of the peer, or from before its freeze, so nobody waits for answers.
    offset_us: Option<i64>,
}

impl Sender {
    /// This node itself. What it sends arrives at once.
    pub fn own() -> Self {
        let (sent_us, earliest_us) = (u64::MAX, u64::MAX);
        Sender {
            newest: true,
            knows_us: true,
            sent_us,
            latest_us: sent_us,
            earliest_us,
            offset_us: Some(0),
        }
    }

    /// Converts a deadline of the sender to this node's clock. Returns 0 if nobody waits any more.
    pub fn own_us(self, deadline_us: u64) -> u64 {
        self.offset_us.map_or(0, |offset_us| deadline_us.saturating_add_signed(offset_us))
    }
}

impl PeerClocks {
    /// Handles the header of a batch. Returns None if the batch is a duplicate. `own` is the
    /// incarnation of this node.
    pub fn observe(&mut self, header: Header, own: u64, mono_us: u64) -> Option<Sender> {
        let knows_us = header.heard.incarnation == own;
        let difference = mono_us.wrapping_sub(header.sent_us) as i64;
        let fresh = Bound { offset_us: difference, found_us: mono_us };
        self.lower_bounds(&header, mono_us);
        let peer_clock = self.clocks.entry(header.from).or_insert_with(|| PeerClock::new(0, fresh));
        if header.incarnation < peer_clock.incarnation {
            let (sent_us, earliest_us) = (0, 0);
            return Some(Sender {
                newest: false,
                knows_us,
                sent_us,
                latest_us: 0,
                earliest_us,
                offset_us: None,
            });
        }
        if header.incarnation > peer_clock.incarnation {
            *peer_clock = PeerClock::new(header.incarnation, fresh);
        }
        if !peer_clock.received.note(header.sequence) {
            return None;
        }
        if knows_us {
            peer_clock.sent_after(header, mono_us, (self.woken_us, self.frozen_us));
        }
        let has_woken = peer_clock.has_stood_still(mono_us);
        if has_woken && difference - peer_clock.most_us(mono_us) > FREEZE_US {
            peer_clock.woken_at = header.sequence;
        }
        if difference < peer_clock.most_us(mono_us) || has_woken {
            peer_clock.most = fresh;
        }
        if header.sent_us >= peer_clock.sent_us {
            let is_deaf = !knows_us || header.heard.held_us >= PROMPT_US;
            let goes_on = mono_us.saturating_sub(peer_clock.received_us) < PROMPT_US;
            let since_us = peer_clock.deaf_us.filter(|_| goes_on).unwrap_or(mono_us);
            peer_clock.deaf_us = is_deaf.then_some(since_us);
            (peer_clock.sent_us, peer_clock.received_us) = (header.sent_us, mono_us);
            (peer_clock.wall_us, peer_clock.echo_us) = (header.wall_us, header.heard.sent_us);
        }
        let newest = peer_clock.received.highest == header.sequence;
        let offset_us = peer_clock.offset_us(mono_us);
        let sent_us = header.sent_us.saturating_add_signed(peer_clock.most_us(mono_us));
        let offset_us = (header.sequence >= peer_clock.woken_at).then_some(offset_us);
        let least_us = peer_clock.least_us(mono_us);
        let earliest_us = least_us.map_or(0, |us| header.sent_us.saturating_add_signed(us));
        let latest_us =
            sent_us.max(header.sent_us.saturating_add_signed(peer_clock.recent_us(fresh)));
        Some(Sender { newest, knows_us, sent_us, latest_us, earliest_us, offset_us })
    }

    /// A batch that seems to have arrived before it was sent proves that this node's clock has
    /// stood still. So the offset to every peer is less, also to those whose batches are held up.
    fn lower_bounds(&mut self, header: &Header, mono_us: u64) {
        let difference = mono_us.wrapping_sub(header.sent_us) as i64;
        let clock = self.clocks.get(&header.from).filter(|it| it.incarnation == header.incarnation);
        let missed_us = clock.and_then(|it| it.least_us(mono_us)?.checked_sub(difference));
        let Some(missed_us) = missed_us.filter(|us| *us > SLACK_US) else { return };
        for least in self.clocks.values_mut().filter_map(|clock| clock.least.as_mut()) {
            least.offset_us = least.offset_us.saturating_sub(missed_us);
        }
    }

    /// How long before it was sent a batch seems to have arrived. For that long, this node's clock
    /// has stood still.
    pub fn missed_us(&self, header: &Header, mono_us: u64) -> Option<i64> {
        let clock = self.clocks.get(&header.from).filter(|it| it.incarnation == header.incarnation);
        let difference = mono_us.wrapping_sub(header.sent_us) as i64;
        Some(clock?.floor?.lower_us(mono_us).saturating_sub(difference))
    }

    /// This node's clock has stood still, so the offset to every peer is less.
    pub fn stood_still(&mut self, for_us: i64, mono_us: u64) {
        self.woken_us = mono_us;
        self.frozen_us = self.frozen_us.saturating_add_signed(for_us);
        for bound in
            self.clocks.values_mut().flat_map(|it| it.floor.iter_mut().chain(&mut it.least))
        {
            bound.offset_us = bound.offset_us.saturating_sub(for_us);
        }
    }

    /// Whether most peers have a wall clock that is more than `by_us` behind this node's. Those
    /// count that were heard of late, and those that have led to this result before. If
    /// `is_ahead` and there is none, all do. The `removed` never count.
    pub fn are_behind(
        &mut self,
        now: crate::Now,
        by_us: u64,
        heartbeat_us: u64,
        is_ahead: bool,
        removed: &BTreeSet<NodeId>,
    ) -> bool {
        let peers = || self.clocks.iter().filter(|(id, _)| !removed.contains(id)).map(|it| it.1);
        // What came before a freeze, or waited through it, is older than it seems. Who is alive
        // speaks again soon.
        let has_just_woken = now.mono_us.saturating_sub(self.woken_us)
            <= PROMPT_US.max(heartbeat_us + 2 * FREEZE_US as u64);
        let is_fresh = |peer: &PeerClock| {
            self.frozen_us == 0 || peer.received_us > self.woken_us + FREEZE_US as u64
        };
        let is_recent = |peer: &PeerClock| {
            now.mono_us.saturating_sub(peer.received_us) <= RECENT_US
                && (has_just_woken || is_fresh(peer))
        };
        let counts = |peer: &PeerClock| peer.was_behind || is_recent(peer);
        let takes_all = is_ahead && !peers().any(counts);
        let is_behind = |peer: &PeerClock| {
            // A batch that was late says nothing of the clock. But only round trips tell how late
            // it was, and peers ignore a node that is ahead.
            let is_ignored = peer.deaf_us.is_some_and(|us| peer.received_us >= us + STEADY_US);
            let offset_us = match peer.deaf_us.is_none() && peer.echo_us > self.woken_us {
                true => peer.offset_us(now.mono_us),
                false => peer.most_us(now.mono_us),
            };
            let sent_us = match is_ahead || is_ignored {
                true => peer.received_us as i64,
                false => (peer.sent_us as i64).saturating_add(offset_us),
            };
            let passed_us = (now.mono_us as i64).saturating_sub(sent_us).max(0);
            let shows_us = peer.wall_us.saturating_add_signed(passed_us);
            shows_us.saturating_add(by_us) < now.wall_us
        };
        let heard = peers().filter(|peer| takes_all || counts(peer));
        let (behind, heard) = (heard.clone().filter(|peer| is_behind(peer)).count(), heard.count());
        // A single peer may as well be wrong itself.
        let are_behind = (is_ahead || behind >= 2) && 2 * behind > heard;
        for peer in self.clocks.values_mut() {
            let is_known = peer.was_behind || is_recent(peer) && is_fresh(peer);
            peer.was_behind = are_behind && is_known && is_behind(peer);
        }
        are_behind
    }

    /// What the wall clock of a peer shows at least, unless it was set back since its last batch.
    pub fn wall_us(&self, peer: NodeId, mono_us: u64) -> Option<u64> {
        let peer = self.clocks.get(&peer)?;
        Some(peer.wall_us.saturating_add(mono_us.saturating_sub(peer.received_us)))
    }

    /// The newest batch that was received from a peer, for the headers of messages to it.
    pub fn heard(&self, peer: NodeId, mono_us: u64) -> LastHeard {
        let heard = |peer_clock: &PeerClock| LastHeard {
            incarnation: peer_clock.incarnation,
            sent_us: peer_clock.sent_us,
            held_us: mono_us.saturating_sub(peer_clock.received_us),
            mark: 0,
        };
        self.clocks.get(&peer).map_or(LastHeard::default(), heard)
    }
}

impl PeerClock {
    fn new(incarnation: u64, most: Bound) -> Self {
        let (least, sent_us, received_us, received) = (None, 0, 0, Received::default());
        PeerClock {
            incarnation,
            most,
            recent: [most; 2],
            least,
            floor: None,
            sent_us,
            received_us,
            wall_us: 0,
            echo_us: 0,
            deaf_us: None,
            was_behind: false,
            received,
            woken_at: 0,
        }
    }

    /// Updates the lower bound of the offset.
    fn sent_after(&mut self, header: Header, mono_us: u64, (woken_us, frozen_us): (u64, u64)) {
        let LastHeard { sent_us, held_us, .. } = header.heard;
        // What the peer has heard before a freeze would show that freeze again.
        let is_new = sent_us > woken_us;
        let heard_us = sent_us.wrapping_sub(if is_new { 0 } else { frozen_us });
        let offset_us = heard_us.wrapping_add(held_us).wrapping_sub(header.sent_us) as i64;
        // Clocks may also have drifted apart while the peer had the batch.
        let bound = Bound { offset_us, found_us: mono_us.saturating_sub(held_us) };
        let is_better = |known: Bound| bound.lower_us(mono_us) >= known.lower_us(mono_us);
        if self.least.is_none_or(is_better) {
            self.least = Some(bound);
        }
        if is_new && self.floor.is_none_or(is_better) {
            self.floor = Some(bound);
        }
    }

    /// The lower bound of the offset.
    fn least_us(&self, mono_us: u64) -> Option<i64> {
        self.least.map(|bound| bound.lower_us(mono_us))
    }

    /// The upper bound of the offset.
    fn most_us(&self, mono_us: u64) -> i64 {
        self.most.upper_us(mono_us)
    }

    /// Notes the upper bound that a batch gives, and returns the best recent one.
    fn recent_us(&mut self, fresh: Bound) -> i64 {
        let (now_us, window) = (fresh.found_us, |it: &Bound| it.found_us / WINDOW_US);
        let best = &mut self.recent[window(&fresh) as usize % 2];
        if window(best) != window(&fresh) || fresh.offset_us < best.upper_us(now_us) {
            *best = fresh;
        }
        let recent = self.recent.iter().filter(|it| window(it) + 1 >= window(&fresh));
        recent.fold(fresh.offset_us, |us, it| us.min(it.upper_us(now_us)))
    }

    /// Whether the peer's clock has stood still, because its machine was suspended. Then the lower
    /// bound is above the old upper bound.
    fn has_stood_still(&self, mono_us: u64) -> bool {
        let most_us = self.most_us(mono_us) + SLACK_US;
        self.least_us(mono_us).is_some_and(|least_us| least_us > most_us)
    }

    fn offset_us(&self, mono_us: u64) -> i64 {
        let most_us = self.most_us(mono_us);
        let allowed = |least: Bound| least.offset_us + SLACK_US + least.drift_us(mono_us);
        self.least.map_or(most_us, |least| most_us.min(allowed(least)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: u64 = 1_000_000;

    /// The deadline one second after the sending, on our clock, which is ahead by `offset_us`.
    fn deadline_us(
        peer_clocks: &mut PeerClocks,
        incarnation: u64,
        (sent_us, received_us): (u64, u64),
        offset_us: i64,
    ) -> u64 {
        let (from, to) = (NodeId(2), NodeId(1));
        let (epoch, clock, wall_us, sequence) = (1, 0, 0, sent_us);
        // It has had our latest batch for a second.
        let held_us = SECOND;
        let heard_us = sent_us.wrapping_add_signed(offset_us) - held_us;
        let heard = LastHeard { incarnation: 1, sent_us: heard_us, held_us, mark: 0 };
        let header = Header {
            from,
            to,
            epoch,
            clock,
            incarnation,
            sent_us,
            wall_us,
            sequence,
            heard,
            votes: true,
        };
        let sender = peer_clocks.observe(header, 1, received_us);
        sender.expect("no copy").own_us(sent_us + SECOND)
    }

    /// Clocks may drift by a millisecond each second, and answers take some time.
    fn is_near(found_us: u64, expected_us: u64) -> bool {
        found_us.abs_diff(expected_us) <= 10_000
    }

    #[test]
    fn time_on_the_way_counts_however_far_the_clocks_are_apart() {
        for ahead_us in [0, 7 * SECOND, 5_000 * SECOND] {
            let mut peer_clocks = PeerClocks::default();
            let sent_us = ahead_us + 10 * SECOND;
            let offset_us = (20 * SECOND).wrapping_sub(sent_us) as i64;
            let mut deadline = |sent_us, received_us| {
                deadline_us(&mut peer_clocks, 1, (sent_us, received_us), offset_us)
            };
            assert!(is_near(deadline(sent_us, 20 * SECOND), 21 * SECOND));
            let stuck = deadline(sent_us + SECOND, 30 * SECOND);
            assert!(is_near(stuck, 22 * SECOND), "nine seconds on the way are remembered: {stuck}");
        }
    }

    #[test]
    fn a_first_batch_that_was_late_is_known_by_what_its_sender_had_heard() {
        let mut peer_clocks = PeerClocks::default();
        let (from, to) = (NodeId(2), NodeId(1));
        let (epoch, clock, wall_us, sequence, incarnation) = (1, 0, 0, 1, 1);
        let (own, sent_us) = (9, 500 * SECOND);
        // Sent two milliseconds after ours of the tenth second had come; held for eight seconds.
        let heard = LastHeard { incarnation: own, sent_us: 10 * SECOND, held_us: 0, mark: 0 };
        let header = Header {
            from,
            to,
            epoch,
            clock,
            incarnation,
            sent_us,
            wall_us,
            sequence,
            heard,
            votes: true,
        };
        let sender = peer_clocks.observe(header, own, 18 * SECOND).expect("no copy");
        assert!(sender.knows_us);
        let deadline_us = sender.own_us(sent_us + SECOND);
        assert_eq!(deadline_us, 11 * SECOND + SLACK_US as u64);
        let heard = LastHeard { incarnation, sent_us, held_us: 2 * SECOND, mark: 0 };
        assert_eq!(peer_clocks.heard(from, 20 * SECOND), heard);
        let restarted = peer_clocks.observe(Header { sequence: 2, ..header }, 10, 18 * SECOND);
        assert!(!restarted.expect("no copy").knows_us);
    }

    #[test]
    fn a_number_comes_once_in_whatever_order() {
        let mut received = Received::default();
        let order = [1, 2, 5, 3, 5, 4, 1, 1_068, 46, 44, 1_067, 1_068, 46, 1_069];
        let fresh: Vec<u64> = order.into_iter().filter(|number| received.note(*number)).collect();
        assert_eq!(fresh, [1, 2, 5, 3, 4, 1_068, 46, 1_067, 1_069], "44 is older than the window");
        assert!(received.note(1_000_000) && !received.note(1_000_000) && received.note(999_999));
    }

    #[test]
    fn of_a_batch_from_nowhere_nobody_knows_how_old_it_is() {
        let mut peer_clocks = PeerClocks::default();
        let (from, to, heard) = (NodeId(2), NodeId(1), LastHeard::default());
        let (epoch, clock, wall_us, sequence, incarnation, sent_us) = (1, 0, 0, 1, 1, SECOND);
        let header = Header {
            from,
            to,
            epoch,
            clock,
            incarnation,
            sent_us,
            wall_us,
            sequence,
            heard,
            votes: true,
        };
        let sender = peer_clocks.observe(header, 1, SECOND).expect("no copy");
        assert!(!sender.knows_us);
    }

    #[test]
    fn an_earlier_incarnation_has_no_deadline_left_and_a_new_one_a_clock_of_its_own() {
        let mut peer_clocks = PeerClocks::default();
        let apart_us = -980 * SECOND as i64;
        deadline_us(&mut peer_clocks, 1, (1_000 * SECOND, 20 * SECOND), apart_us);
        let restarted = deadline_us(&mut peer_clocks, 2, (SECOND, 21 * SECOND), 20 * SECOND as i64);
        assert!(is_near(restarted, 22 * SECOND), "{restarted}");
        let old = deadline_us(&mut peer_clocks, 1, (1_001 * SECOND, 21 * SECOND), apart_us);
        assert_eq!(old, 0);
    }

    #[test]
    fn a_clock_that_drifts_is_followed() {
        let mut peer_clocks = PeerClocks::default();
        for tenth in 20..6_000 {
            let received_us = tenth * SECOND / 10;
            let sent_us = received_us - received_us / DRIFT_ONE_IN;
            let offset_us = (received_us - sent_us) as i64;
            let own = deadline_us(&mut peer_clocks, 1, (sent_us, received_us), offset_us);
            assert!(own.abs_diff(received_us + SECOND) < 200, "{own} at {received_us}");
        }
    }
}
