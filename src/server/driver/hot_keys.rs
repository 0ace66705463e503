//! The keys that clients ask for most, from a sample of the requests.
//!
//! This is Space-Saving (Metwally, Agrawal and El Abbadi, ICDT 2005). A key without a counter gets
//! that of the rarest key, and its count, too. So a count may be too high by what it began with,
//! and a key that is asked for often is never missed.

use bytes::Bytes;
use xxhash_rust::xxh3::xxh3_64;

/// Keys that are counted.
const COUNTERS: usize = 64;

/// One request in so many is counted, in the mean. A fixed gap would always meet the same key of
/// some cycles.
const ONE_IN: u64 = 13;

/// After so many samples the old ones count half.
const PERIOD: u64 = 10_000;

/// So they do after this time, if requests are few.
const PERIOD_US: u64 = 60_000_000;

/// A key with a smaller share of the requests is not hot.
const HOT: f64 = 0.01;

/// The most that are told.
const TOLD: usize = 5;

#[derive(Default)]
pub struct HotKeys {
    counters: Vec<Counter>,
    samples: u64,
    /// Requests until the next sample.
    gap: u64,
    aged_us: u64,
}

struct Counter {
    key: Bytes,
    count: u64,
    /// What it began with.
    excess: u64,
}

impl HotKeys {
    pub fn note(&mut self, key: &[u8]) {
        if self.gap > 0 {
            self.gap -= 1;
            return;
        }
        self.gap = xxh3_64(&self.samples.to_le_bytes()) % (2 * ONE_IN - 1);
        self.samples += 1;
        if self.samples > PERIOD {
            self.halve();
        }
        // It may be longer than any key that is allowed.
        let key = &key[..key.len().min(1_024)];
        if let Some(counter) = self.counters.iter_mut().find(|counter| counter.key == key) {
            counter.count += 1;
            return;
        }
        let rarest = (0..self.counters.len()).min_by_key(|place| self.counters[*place].count);
        let excess = match rarest.filter(|_| self.counters.len() == COUNTERS) {
            Some(place) => self.counters.swap_remove(place).count,
            None => 0,
        };
        // A copy: the key is a part of a batch that must not stay in memory.
        let key = Bytes::copy_from_slice(key);
        self.counters.push(Counter { key, count: excess + 1, excess });
    }

    /// An idle node must not report what was hot long ago.
    pub fn age(&mut self, now_us: u64) {
        if now_us >= self.aged_us + PERIOD_US {
            self.aged_us = now_us;
            self.halve();
        }
    }

    fn halve(&mut self) {
        self.samples /= 2;
        for counter in &mut self.counters {
            (counter.count, counter.excess) = (counter.count / 2, counter.excess / 2);
        }
    }

    /// The hottest keys with their least share of the latest requests, the hottest first.
    pub fn top(&self) -> Vec<(Bytes, f64)> {
        let share = |counter: &Counter| {
            (counter.count - counter.excess) as f64 / self.samples.max(1) as f64
        };
        let shares = self.counters.iter().map(|counter| (counter.key.clone(), share(counter)));
        // Of very few requests every key has a large share.
        let mut hot: Vec<_> =
            shares.filter(|(_, share)| *share >= HOT && self.samples >= PERIOD / 100).collect();
        hot.sort_by(|a, b| b.1.total_cmp(&a.1));
        hot.truncate(TOLD);
        hot
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hot_keys_are_found_among_many_others_and_forgotten_when_they_cool_down() {
        let mut hot_keys = HotKeys::default();
        let mut ask = |rounds: u32, hot: &[u8]| {
            for round in 0..rounds {
                let other = format!("{}", round.wrapping_mul(2_654_435_761));
                hot_keys.note(if round % 4 == 0 { hot } else { other.as_bytes() });
            }
            hot_keys.top()
        };
        assert!(ask(100, b"a").is_empty(), "too few to tell");
        let found = ask(1_000_000, b"a");
        assert_eq!(found.len(), 1);
        assert!(found[0].0 == "a" && (0.23..0.27).contains(&found[0].1), "{found:?}");
        let found = ask(3_000_000, b"b");
        assert!(found.len() == 1 && found[0].0 == "b", "{found:?}");
    }

    #[test]
    fn keys_that_are_asked_in_turn_have_equal_shares() {
        let mut hot_keys = HotKeys::default();
        (0..100_000).for_each(|turn| hot_keys.note(&[(turn % ONE_IN) as u8]));
        assert!(hot_keys.top()[0].1 < 0.1, "{:?}", hot_keys.top());
    }
}
