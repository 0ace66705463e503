//! For how long commits have waited for room. A stall counts while it lasts: it may never end.

use std::time::Instant;

#[derive(Clone, Copy, Default)]
pub struct Stalls {
    since: Option<Instant>,
    pub all_us: u64,
    pub longest_us: u64,
}

impl Stalls {
    pub fn begin(&mut self, now: Instant) {
        self.since.get_or_insert(now);
    }

    /// As if the present one ended now.
    pub fn ended(self, now: Instant) -> Stalls {
        let us = self.since.map_or(0, |since| (now - since).as_micros() as u64);
        Stalls { since: None, all_us: self.all_us + us, longest_us: self.longest_us.max(us) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stall_counts_before_it_ends() {
        let (mut stalls, start) = (Stalls::default(), Instant::now());
        let at = |us| start + std::time::Duration::from_micros(us);
        stalls.begin(at(0));
        stalls = stalls.ended(at(5));
        stalls.begin(at(10));
        let seen = [12, 40].map(|us| stalls.ended(at(us))).map(|it| (it.all_us, it.longest_us));
        assert_eq!(seen, [(7, 5), (35, 30)]);
    }
}
