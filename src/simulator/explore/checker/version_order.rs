//! Compares context tokens. This does not use the code of the conflict strategies, because the
//! checker has to find bugs in that code.

use bytes::Bytes;
use quorate_strategies::conflict::{LOGICAL_BITS, Record};
use quorate_strategies::registry::is_outside;
use quorate_strategies::{Choice, Conflict};

/// The actor of the row into which a counter is folded. The next one holds its stages.
const COUNTER_BASE: u64 = 0xf01d_ed00_0000_0000;

/// The kinds of records that the conflict strategies use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionOrder {
    /// One value, with the timestamp and the actor id of its write. Used by `lww`, and by `crdt`
    /// for registers.
    Register,
    /// Ranges of dots, and a value for each dot that was not replaced. Used by `vector_clock`.
    Siblings,
    /// A total for each replica. Used by `crdt` for counters.
    Counter,
    /// Those of another crate. Their tokens tell nothing, and `opaque` compares the records.
    Opaque,
}

impl VersionOrder {
    pub fn of(choice: &Choice<Conflict>) -> Self {
        if is_outside(choice) {
            return VersionOrder::Opaque;
        }
        let resolver = choice.build();
        // Siblings may be stored although a read returns only the newest.
        let has_dots = resolver.attempted(Default::default()).is_some();
        match (resolver.is_counter(), resolver.keeps_concurrent() || has_dots) {
            (true, _) => VersionOrder::Counter,
            (false, true) => VersionOrder::Siblings,
            _ => VersionOrder::Register,
        }
    }

    /// The token of a whole record.
    pub fn token(self, record: &Record) -> Bytes {
        match self {
            VersionOrder::Register => {
                record.first().map_or(Bytes::new(), |sibling| record.share(sibling.version))
            }
            VersionOrder::Siblings | VersionOrder::Counter => record.share(record.context()),
            VersionOrder::Opaque => Bytes::new(),
        }
    }

    /// What the token of a write says that replicas have. That of a counter repeats the `given`
    /// context, whose rows may have been collected.
    pub fn confirmed(self, token: &Bytes, given: &[u8]) -> Bytes {
        if self != VersionOrder::Counter {
            return token.clone();
        }
        let is_new = |row: &&[u8; 48]| rows::<48>(given).all(|old| old != *row);
        rows::<48>(token).filter(is_new).flatten().copied().collect()
    }

    /// Whether a replica with this `state` has all versions that `token` names, or later ones.
    pub fn covers(self, state: &[u8], token: &[u8]) -> bool {
        match self {
            VersionOrder::Opaque => false,
            VersionOrder::Register => time(state) >= time(token),
            VersionOrder::Siblings => rows::<24>(token).all(|row| {
                // What lies below a horizon was replaced by what lies above it.
                let horizon = horizon(state).max(horizon(token));
                let after = horizon.max(&row[8..16]);
                let around = |held: &[u8; 24]| {
                    held[..8] == row[..8] && &held[8..16] <= after && held[16..] >= row[16..]
                };
                &row[16..] <= horizon || rows::<24>(state).any(around)
            }),
            VersionOrder::Counter => rows::<48>(token).all(|row| {
                let held = rows::<48>(state).find(|held| held[..16] == row[..16]);
                let has_totals = held.is_some_and(|held| {
                    held[16..].chunks(8).zip(row[16..].chunks(8)).all(|(held, row)| held >= row)
                });
                has_totals || is_folded(state, row)
            }),
        }
    }

    /// Whether a context covers a version. Only for siblings. It is enough if the context has the
    /// dot of the write or that of its attempt.
    pub fn has_seen(context: &[u8], version: &[u8]) -> bool {
        let has_seen = |name: &[u8; 16]| {
            let (actor, counter) = name.split_at(8);
            rows::<24>(context)
                .any(|seen| &seen[..8] == actor && &seen[8..16] < counter && &seen[16..] >= counter)
        };
        rows::<16>(version).any(has_seen)
            || version.get(8..16).is_some_and(|counter| counter <= horizon(context))
    }

    /// When a version was created, in microseconds since 1970 by the clock of its node. None if
    /// such versions have no time.
    pub fn issued_us(self, version: &[u8]) -> Option<u64> {
        match self {
            VersionOrder::Register => Some(time(version)? >> LOGICAL_BITS),
            VersionOrder::Siblings => Some(time(version.get(8..)?)? >> LOGICAL_BITS),
            VersionOrder::Counter | VersionOrder::Opaque => None,
        }
    }
}

/// Whether a counter's base stands for a row of a token, or that row is no actor's own. Only the
/// check of sums can tell what has become of folded increments.
fn is_folded(state: &[u8], row: &[u8; 48]) -> bool {
    let is_base = |row: &&[u8; 48]| time(&row[..]) == Some(COUNTER_BASE);
    [Some(COUNTER_BASE), Some(COUNTER_BASE + 1)].contains(&time(row))
        || rows::<48>(state).find(is_base).is_some_and(|base| row[8..16] <= base[8..16])
}

/// The latest step in the folding of a counter.
pub fn stage(record: &Record) -> Option<u64> {
    let mut rows = rows::<48>(record.context());
    rows.find(|row| time(&row[..]) == Some(COUNTER_BASE + 1)).and_then(|row| time(&row[8..]))
}

/// Whether old rows of a counter have been folded into its base.
pub fn has_base(record: &Record) -> bool {
    rows::<48>(record.context()).any(|row| time(row) == Some(COUNTER_BASE))
}

/// The counter up to which a pruned context covers the writes of all actors.
fn horizon(context: &[u8]) -> &[u8] {
    rows::<24>(context).find(|row| row[..8] == [0; 8]).map_or(&[0; 8], |row| &row[16..])
}

/// The time in the first eight bytes. None if there are fewer.
fn time(version: &[u8]) -> Option<u64> {
    version.first_chunk::<8>().map(|bytes| u64::from_be_bytes(*bytes))
}

fn rows<const LENGTH: usize>(token: &[u8]) -> impl Iterator<Item = &[u8; LENGTH]> {
    token.as_chunks::<LENGTH>().0.iter()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(numbers: &[u64]) -> Vec<u8> {
        numbers.iter().flat_map(|number| number.to_be_bytes()).collect()
    }

    #[test]
    fn a_register_is_covered_by_the_same_time_or_a_later_one() {
        let at = |time| numbers(&[time, 7]);
        assert!(VersionOrder::Register.covers(&at(5), &at(5)));
        assert!(VersionOrder::Register.covers(&at(6), &at(5)));
        assert!(!VersionOrder::Register.covers(&at(4), &at(5)));
        assert!(!VersionOrder::Register.covers(&[], &at(5)));
        assert!(VersionOrder::Register.covers(&[], &[]));
    }

    #[test]
    fn a_vector_covers_what_is_below_it_in_every_actor() {
        let held = numbers(&[1, 0, 10, 2, 15, 20]);
        for (token, covered) in [
            (vec![], true),
            (vec![1, 0, 10], true),
            (vec![1, 8, 9, 2, 15, 20], true),
            (vec![1, 0, 11], false),
            (vec![2, 14, 20], false),
            (vec![3, 0, 1], false),
        ] {
            assert_eq!(
                VersionOrder::Siblings.covers(&held, &numbers(&token)),
                covered,
                "{token:?}"
            );
        }
    }

    #[test]
    fn a_context_has_seen_the_dots_in_its_ranges() {
        let context = numbers(&[1, 0, 10, 2, 15, 20]);
        let seen = |dots: &[u64]| VersionOrder::has_seen(&context, &numbers(dots));
        assert!(seen(&[1, 1]) && seen(&[1, 10]) && seen(&[2, 16]) && seen(&[9, 9, 2, 20]));
        assert!(!seen(&[1, 11]) && !seen(&[2, 15]) && !seen(&[3, 1]) && !seen(&[]));
    }

    #[test]
    fn a_counter_covers_lower_totals_of_its_rows() {
        let row = |added, taken| numbers(&[1, 1, added, taken, 0, 0]);
        assert!(VersionOrder::Counter.covers(&row(5, 2), &row(5, 2)));
        assert!(VersionOrder::Counter.covers(&row(5, 2), &row(4, 0)));
        assert!(!VersionOrder::Counter.covers(&row(5, 2), &row(4, 3)));
        assert!(!VersionOrder::Counter.covers(&[], &row(4, 3)));
    }

    #[test]
    fn versions_tell_when_they_were_issued() {
        let time = 77 << LOGICAL_BITS;
        assert_eq!(VersionOrder::Register.issued_us(&numbers(&[time, 9])), Some(77));
        assert_eq!(VersionOrder::Siblings.issued_us(&numbers(&[9, time])), Some(77));
        assert_eq!(VersionOrder::Counter.issued_us(&[0; 8]), None);
    }
}
