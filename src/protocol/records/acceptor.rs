//! The acceptor of Paxos, for one linearizable key (Lamport, "Paxos Made Simple", 2001, section
//! 2.2).
//!
//! * It promises a ballot only if it has promised no higher one.
//! * It accepts a value only if it has not promised a higher ballot.
//!
//! Promises and values must be durable before the replica answers. They are stored in a normal
//! record, so a new node gets them from the other owners like all data:
//!
//! ```text
//!   context    the promised ballot │ that of the accepted value │ the latest versions │ copy?
//!   siblings   the accepted value, or a tombstone; empty if no value was accepted yet
//! ```
//!
//! A value that a node has got that way is a **copy**, and no vote. A minority may have accepted
//! it, and a higher ballot may have overruled it since. If copies counted, it would seem chosen.
//!
//! An acceptor **strips** an expired value by itself: the value is then empty, and has expired on
//! any clock. It is still the same vote, so a round that finds it writes a tombstone as usual. The
//! acceptor also promises the next ballot number, which ends every round that has seen the value.
//! So if *all* owners have the same stripped record, the expiry is final without a tombstone. A
//! majority is not enough: the last owner may have accepted a renewal that continued a streak.

use super::key_protocol::STRIPPED_MS;
use quorate_api::{Ballot, Refused};
use quorate_strategies::conflict::{Answer, Payload, Record, Shown, Sibling};
use smallvec::SmallVec;

/// The size of a version of a linearizable key.
pub const VERSION_BYTES: usize = 16;
/// How many coordinators a record remembers, each with the version of its latest round.
const VERSIONS: usize = 8;
/// The size of the two ballots, each with two numbers.
const HEAD: usize = 32;

/// The promised ballot in a record, and the ballot of its accepted value.
pub fn ballots(record: &Record) -> (Ballot, Ballot) {
    let context = record.context();
    let number = |at: usize| {
        let bytes = context.get(at..).and_then(|bytes| bytes.first_chunk::<8>());
        bytes.map_or(0, |bytes| u64::from_be_bytes(*bytes))
    };
    let read = |at: usize| Ballot { number: number(at), actor: number(at + 8) };
    (read(0), read(16))
}

/// The latest versions of the key, newest first.
pub fn versions(record: &Record) -> &[u8] {
    let rest = record.context().get(HEAD..).unwrap_or_default();
    &rest[..rest.len() - rest.len() % VERSION_BYTES]
}

/// Whether its holder has not accepted the value itself. One more byte at the end says so.
pub fn is_copy(record: &Record) -> bool {
    !record.context().len().is_multiple_of(VERSION_BYTES)
}

/// Whether the key may have had more versions than the record has.
pub fn has_forgotten(record: &Record) -> bool {
    versions(record).len() >= VERSIONS * VERSION_BYTES
}

/// The record of the owner that has accepted the value, if this is a copy of it.
pub fn as_vote(record: Record) -> Record {
    let (promised, accepted) = ballots(&record);
    with_ballots(promised, accepted, record, false)
}

/// False for a tombstone, and for a mere promise.
pub fn has_value(record: &Record) -> bool {
    record.first().is_some_and(|it| it.payload.is_some())
}

/// When the accepted value expires. None: never, or there is no value.
pub fn expires_at_ms(record: &Record) -> Option<u64> {
    record.first()?.payload?.expires_at_ms
}

/// Replaces the value by an empty one that has always expired.
pub fn strip(record: &Record) -> Record {
    let (promised, accepted) = ballots(record);
    let payload = Some(Payload { expires_at_ms: Some(STRIPPED_MS), ..Payload::default() });
    let value = record.first().map(|it| Sibling { payload, ..it });
    let promised = Ballot { number: promised.number.saturating_add(1), ..promised };
    let stripped = Record::new(record.context(), value.as_slice());
    with_ballots(promised, accepted, stripped, is_copy(record))
}

/// Whether its holder has accepted the value, and stripped it.
pub fn is_stripped(record: &Record) -> bool {
    expires_at_ms(record) == Some(STRIPPED_MS) && !is_copy(record)
}

/// The answer for a reader of a record whose expiry has been checked.
pub fn answer(record: &Record) -> Answer {
    answer_with(record.first().and_then(|it| record.show(it, 0)))
}

/// If the key has no value, the context is empty. A later write with this context succeeds only if
/// the key still has no value.
pub fn answer_with(shown: Option<Shown>) -> Answer {
    let answer = |it: Shown| Answer { context: it.version.0.clone(), values: vec![it] };
    shown.map(answer).unwrap_or_default()
}

/// The record that a coordinator sends with an Accept: a new value, and the versions of the key.
/// `round` replaces at most one version, so a list that has forgotten one stays full.
pub fn next(held: &Record, round: &[u8], value: Sibling) -> Record {
    let mut all = Vec::from_iter(versions(held).chunks(VERSION_BYTES));
    // The second half of a version is the coordinator's actor id.
    if let Some(own) = all.iter().position(|it| round.ends_with(&it[VERSION_BYTES / 2..])) {
        all.remove(own);
    }
    all.truncate(VERSIONS - 1);
    Record::new(&[&[0; HEAD][..], round, &all.concat()[..]].concat(), &[value])
}

/// A record with the same value and other ballots.
fn with_ballots(promised: Ballot, accepted: Ballot, record: Record, is_copy: bool) -> Record {
    let numbers = [promised.number, promised.actor, accepted.number, accepted.actor];
    let mut context =
        SmallVec::<[u8; 256]>::from_slice(numbers.map(u64::to_be_bytes).as_flattened());
    context.extend_from_slice(versions(&record));
    context.extend(is_copy.then_some(1));
    record.with_context(&context)
}

/// Promises a ballot.
///
/// # Errors
/// A higher ballot was promised.
pub fn prepare(held: Option<&Record>, ballot: Ballot) -> Result<Record, Refused> {
    let (promised, accepted) = held.map(ballots).unwrap_or_default();
    if ballot <= promised {
        return Err(Refused::OtherBallot { promised });
    }
    Ok(with_ballots(ballot, accepted, held.cloned().unwrap_or_default(), held.is_some_and(is_copy)))
}

/// Accepts a value.
///
/// # Errors
/// A higher ballot was promised.
pub fn accept(held: Option<&Record>, ballot: Ballot, next: Record) -> Result<Record, Refused> {
    let (promised, _) = held.map(ballots).unwrap_or_default();
    if ballot < promised {
        return Err(Refused::OtherBallot { promised });
    }
    Ok(with_ballots(ballot, ballot, next, false))
}

/// Merges the record of another owner into that of a new one. The result has the highest promise
/// and the latest value.
pub fn merge(held: Option<&Record>, other: Record) -> Record {
    let (own, of_other) = (held.map(ballots).unwrap_or_default(), ballots(&other));
    let promised = own.0.max(of_other.0);
    if of_other.1 > own.1 {
        return with_ballots(promised, of_other.1, other, true);
    }
    with_ballots(promised, own.1, held.cloned().unwrap_or(other), held.is_some_and(is_copy))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn ballot(number: u64, actor: u64) -> Ballot {
        Ballot { number, actor }
    }

    fn value(number: u8) -> Record {
        let version = &[number; VERSION_BYTES];
        next(&Record::default(), version, Sibling { version, payload: None })
    }

    #[test]
    fn a_value_knows_the_versions_before_it() {
        let mut held = value(0);
        for number in (1..20).chain([15, 19, 15]) {
            held = next(&held, &[number; VERSION_BYTES], value(number).first().unwrap());
        }
        let newest = versions(&held).chunks(VERSION_BYTES).map(|version| version[0]);
        assert_eq!(newest.collect::<Vec<_>>(), [15, 19, 18, 17, 16, 14, 13, 12]);
    }

    #[test]
    fn an_acceptor_keeps_its_promises() {
        let promised = prepare(None, ballot(5, 1)).unwrap();
        let refused = Refused::OtherBallot { promised: ballot(5, 1) };
        assert_eq!(prepare(Some(&promised), ballot(5, 1)), Err(refused.clone()));
        assert_eq!(accept(Some(&promised), ballot(4, 9), value(1)), Err(refused));
        let accepted = accept(Some(&promised), ballot(5, 1), value(1)).unwrap();
        let later = prepare(Some(&accepted), ballot(6, 1)).unwrap();
        assert_eq!(ballots(&later), (ballot(6, 1), ballot(5, 1)));
        assert_eq!(later.first(), value(1).first());
    }

    #[test]
    fn a_stripped_value_is_the_same_vote_and_ends_the_rounds_that_have_seen_it() {
        let (version, expires_at_ms) = (&[7; VERSION_BYTES], Some(50));
        let payload = Some(Payload { value: &[9; 500][..], expires_at_ms, ..Payload::default() });
        let lease = next(&Record::default(), version, Sibling { version, payload });
        let whole = accept(None, ballot(5, 1), lease).unwrap();
        let stripped = strip(&whole);
        assert!(is_stripped(&stripped) && !is_stripped(&whole) && stripped.bytes().len() < 80);
        assert_eq!((ballots(&stripped).1, versions(&stripped)), (ballot(5, 1), &version[..]));
        assert!(accept(Some(&stripped), ballot(5, 2), value(1)).is_err(), "its streak");
        assert!(!is_stripped(&strip(&merge(None, whole))), "a copy");
    }

    #[test]
    fn a_new_node_keeps_all_promises_and_the_latest_value() {
        let old = accept(None, ballot(3, 1), value(2)).unwrap();
        let old = prepare(Some(&old), ballot(9, 1)).unwrap();
        let new = accept(None, ballot(5, 1), value(3)).unwrap();
        for merged in [merge(Some(&old), new.clone()), merge(Some(&new), old.clone())] {
            assert_eq!(ballots(&merged), (ballot(9, 1), ballot(5, 1)));
            assert_eq!(merged.first(), value(3).first());
        }
    }

    #[test]
    fn a_value_of_another_owner_is_a_copy_until_it_is_accepted() {
        let vote = accept(None, ballot(5, 1), value(3)).unwrap();
        assert!(!is_copy(&vote) && !is_copy(&merge(Some(&vote), vote.clone())));
        let copy = prepare(Some(&merge(None, vote.clone())), ballot(6, 1)).unwrap();
        assert!(is_copy(&copy) && is_copy(&merge(Some(&copy), vote.clone())));
        assert_eq!(versions(&copy), versions(&vote));
        assert!(!is_copy(&accept(Some(&copy), ballot(6, 1), copy.clone()).unwrap()));
    }
}
