//! Derives independent seeds from one.

use rand::SeedableRng;
use rand_xoshiro::SplitMix64;

/// A seed of its own for a trial with this number.
pub fn mix(seed: u64, number: u64) -> u64 {
    use rand::Rng;
    SplitMix64::seed_from_u64(seed ^ number.wrapping_mul(0x9E37_79B9_7F4A_7C15)).next_u64()
}
