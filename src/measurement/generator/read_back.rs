//! Reads that come soon after a write of the same record, to see how soon writes are seen.

use bytes::Bytes;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use std::collections::VecDeque;

/// The records that were written last and not read since.
pub struct ReadBack {
    /// By number and key, the newest last.
    written: VecDeque<(u64, Bytes)>,
    most: usize,
    random: SplitMix64,
}

impl ReadBack {
    pub fn new(most: u32, seed: u64) -> ReadBack {
        let random = SplitMix64::seed_from_u64(seed);
        ReadBack { written: VecDeque::new(), most: most as usize, random }
    }

    /// A write was acknowledged.
    pub fn wrote(&mut self, number: u64, key: &Bytes) {
        if self.written.len() == self.most {
            self.written.pop_front();
        }
        self.written.push_back((number, key.clone()));
    }

    /// What to read now. As many reads ask for the newest record as for the next two, or the next
    /// four after those. So there are reads at every scale of time since the write.
    pub fn draw(&mut self) -> Option<(u64, Bytes)> {
        let count = self.written.len();
        let age = (count as f64 + 1.0).powf(self.random.random::<f64>()) as usize;
        self.written.remove(count.checked_sub(age)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_write_is_read_once_and_the_newest_most_often() {
        let mut written = ReadBack::new(7, 1);
        assert_eq!(written.draw(), None);
        let mut ages = [0; 8];
        for number in 0..7_000 {
            written.wrote(number, &Bytes::new());
            if number >= 7 {
                // It is put back at its place, so that there are always seven.
                let before = written.written.clone();
                let age = written.draw().map_or(0, |(drawn, _)| number - drawn + 1);
                ages[age as usize] += 1;
                assert_eq!(written.written.len(), 6);
                written.written = before;
            }
        }
        let [none, newest, second, third, ..] = ages;
        assert_eq!(none, 0);
        let next_two: u64 = second + third;
        assert!((2_100..2_550).contains(&newest), "{ages:?}");
        assert!((2_100..2_550).contains(&next_two), "{ages:?}");
    }
}
