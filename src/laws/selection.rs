//! What every selection strategy must do.

use crate::for_all;
use proptest::prelude::*;
use quorate_strategies::selection::{Candidate, Feedback, Occasion, Selection, Selector};
use quorate_strategies::{Choice, NodeId};

/// Checks the laws of a selection strategy, and panics at the first violation.
pub fn selection(choice: &Choice<Selection>) {
    choices_are_candidates_and_repeat(choice);
    distance_is_no_advantage(choice);
    a_slow_replica_gets_another_chance(choice);
}

fn any_time() -> impl Strategy<Value = u64> {
    prop_oneof![Just(0), 0..100_000u64, Just(3_600_000_000)]
}

fn any_candidates() -> impl Strategy<Value = Vec<Candidate>> {
    let one = (any::<[bool; 3]>(), prop::option::of(any_time()));
    prop::collection::btree_map(1..6u64, one, 1..5).prop_map(|all| {
        let candidate = |(id, (flags, round_trip_us)): (u64, ([bool; 3], _))| {
            let mut it = Candidate::new(NodeId(id));
            [it.is_remote, it.is_slow, it.is_suspect] = flags;
            (it.is_own, it.round_trip_us) = (id == 1, round_trip_us);
            it
        };
        all.into_iter().map(candidate).collect()
    })
}

/// One read, as a node reports it. Returns the choice.
fn read(
    selector: &mut dyn Selector,
    occasion: Occasion,
    candidates: &[Candidate],
    took_us: impl Fn(usize) -> u64,
) -> usize {
    let chosen = selector.choose(occasion, candidates);
    if let Some(replica) = candidates.get(chosen).filter(|_| selector.observes()) {
        let (now_us, took_us) = (occasion.now_us, took_us(chosen));
        selector.asked(replica.id, now_us);
        selector.told(replica.id, now_us, Feedback::new((took_us / 10_000) as u32, took_us / 2));
        selector.ended(replica.id, now_us, took_us);
    }
    chosen
}

fn choices_are_candidates_and_repeat(choice: &Choice<Selection>) {
    let step = (any_candidates(), any_time(), any_time(), any::<u64>());
    for_all(64, prop::collection::vec(step, 1..40), |steps| {
        let (name, mut twins, mut now_us) = (choice.name(), [choice.build(), choice.build()], 0);
        for (candidates, pause_us, took_us, random) in steps {
            now_us += pause_us;
            let occasion = Occasion::new(now_us, 5, random);
            let [one, other] =
                twins.each_mut().map(|it| read(&mut **it, occasion, &candidates, |_| took_us));
            prop_assert!(one < candidates.len(), "{}: the choice is no candidate", name);
            prop_assert_eq!(one, other, "{}: the same calls give other choices", name);
        }
        Ok(())
    });
}

/// How many of 1,000 reads, one every 100 ms from `from_s` on, go to the first of two replicas.
fn reads_of_first(selector: &mut dyn Selector, from_s: u64, times_us: [[u64; 2]; 2]) -> usize {
    let [round_trips_us, responses_us] = times_us;
    let candidates = [0, 1].map(|at| {
        let mut it = Candidate::new(NodeId(at as u64 + 2));
        it.round_trip_us = Some(round_trips_us[at]);
        it
    });
    let is_first = |number: &u64| {
        let random = number.wrapping_mul(0x9E37_79B9_7F4A_7C15).rotate_left(29);
        let occasion = Occasion::new(from_s * 1_000_000 + number * 100_000, 3, random);
        read(selector, occasion, &candidates, |at| responses_us[at]) == 0
    };
    (0..1_000).filter(is_first).count()
}

fn distance_is_no_advantage(choice: &Choice<Selection>) {
    let [near, far] = [[200, 40_000], [40_000, 200]]
        .map(|times_us| reads_of_first(&mut *choice.build(), 0, [times_us; 2]));
    assert!(far <= near, "{}: a replica is chosen for being farther away", choice.name());
}

fn a_slow_replica_gets_another_chance(choice: &Choice<Selection>) {
    let (healthy, mut selector) = ([[200, 40_000]; 2], choice.build());
    reads_of_first(&mut *selector, 0, [healthy[0], [900_000, 40_000]]);
    let later = reads_of_first(&mut *selector, 3_600, healthy);
    let usual = reads_of_first(&mut *choice.build(), 3_600, healthy);
    assert!(
        2 * later >= usual,
        "{}: a replica is avoided an hour after it was slow",
        choice.name()
    );
}
