//! Finds the end of damage that keeps all owners from listing a range.
//!
//! A replica only says that it cannot read on from a position. So the coordinator asks for single
//! records further and further ahead, and then bisects. That takes about 70 rounds.

/// The first step is shorter than a block of the largest node. Each further one is 16 times longer.
const FIRST_STEP: u64 = 1 << 24;

pub struct Probe {
    /// A listing from this token on has failed.
    pub unreadable: u64,
    /// One from this token on has not.
    readable: Option<u64>,
    step: u64,
    /// The last token of the range.
    last: u64,
    pub reason: String,
}

impl Probe {
    pub fn new(unreadable: u64, last: u64, reason: String) -> Probe {
        Probe { unreadable, readable: None, step: FIRST_STEP, last, reason }
    }

    /// The token to try. None: the damage ends with `unreadable`.
    pub fn next_token(&self) -> Option<u64> {
        let token = match self.readable {
            Some(readable) => self.unreadable.midpoint(readable),
            None => self.unreadable.saturating_add(self.step).min(self.last),
        };
        (token > self.unreadable).then_some(token)
    }

    /// The result for [`Self::next_token`].
    pub fn tried(&mut self, is_readable: bool) {
        let Some(token) = self.next_token() else { return };
        if is_readable {
            self.readable = Some(token);
        } else {
            (self.unreadable, self.step) = (token, self.step.saturating_mul(16));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_damaged_token_is_found_in_few_steps() {
        let tokens = [0, 1, 77, FIRST_STEP, 1 << 40, u64::MAX / 3, u64::MAX - 1, u64::MAX];
        for (at, first) in tokens.into_iter().enumerate() {
            for (end, last) in tokens[at..].iter().flat_map(|it| [(*it, *it), (*it, u64::MAX)]) {
                let (mut probe, mut steps) = (Probe::new(first, last, String::new()), 0);
                while let Some(token) = probe.next_token() {
                    probe.tried(token > end);
                    steps += 1;
                }
                assert!(probe.unreadable == end && steps <= 76, "{first} {end} {last}: {steps}");
            }
        }
    }
}
