//! The highest rate must not be won by what a choice was offered.

use super::pitfalls::{with_failed_reads, with_slow_reads};
use super::*;

#[test]
fn no_rate_is_won_by_being_offered_more() {
    let mut trials = trials(3, [1.0, 1.0, 1.0]);
    for trial in &mut trials {
        let more = if trial.cell.r == 1 { 8 } else { 1 };
        trial.cell.mode = Mode::Closed { outstanding: more as _ };
        trial.measured_s /= f64::from(more);
    }
    let found = asked("{highest: rate, where: []}", &trials);
    assert!(found.sentence.contains("was never offered the load at which R=1 W=1"), "{found:?}");
}

#[test]
fn a_rival_does_not_lose_by_missing_a_rate_far_above_the_winner() {
    let said = |missed: f64| {
        let of = |r, rate: f64, saturated| {
            let mut all = trials(3, [1.0; 3]);
            all.retain(|trial| trial.cell.r == r);
            for trial in &mut all {
                (trial.cell.mode, trial.saturated) = (Mode::Open { rate }, saturated);
                trial.measured_s *= 500.0 / rate.min(2_000.0);
                trial.served = Some(rate.min(2_000.0) as u64);
            }
            all
        };
        let all = [of(1, 2_000.0, false), of(2, 500.0, false), of(2, missed, true)].concat();
        asked("{highest: rate, where: []}", &all).sentence
    };
    assert_eq!([1_000.0, 15_000.0].map(|it| said(it).contains("never offered")), [false, true]);
}

#[test]
fn a_rival_that_is_out_must_have_been_offered_the_winners_rate_or_less() {
    let said = |rival: f64| {
        let mut all =
            with_slow_reads(trials(3, [1.0; 3]), |cell| if cell.r == 1 { 0 } else { 900 });
        for trial in &mut all {
            trial.cell.mode = Mode::Open { rate: if trial.cell.r == 1 { 300.0 } else { rival } };
        }
        asked("{highest: rate, where: 'read.p99 < 5ms'}", &all).sentence
    };
    assert_eq!([200.0, 6_000.0].map(|it| said(it).contains("never offered")), [false, true]);
}

#[test]
fn a_closed_loop_is_not_won_by_failing_beside_an_open_one() {
    let mut closed = with_failed_reads(|cell| if cell.r == 1 { 500 } else { 0 });
    for trial in &mut closed {
        trial.cell.mode = Mode::Closed { outstanding: 64 };
        trial.measured_s /= if trial.cell.r == 1 { 9.0 } else { 3.0 };
    }
    let mut open = trials(3, [1.0; 3]);
    open.iter_mut().for_each(|trial| trial.cell.mode = Mode::Open { rate: 100.0 });
    let found = asked("{highest: rate, where: []}", &[closed, open].concat());
    assert_ne!(found.choices[0].name, "R=1 W=1", "{found:?}");
    assert!(found.sentence.contains("R=1 W=1 kept the rate that it was offered"), "{found:?}");
}

#[test]
fn a_rate_that_chance_has_missed_makes_no_winner() {
    let (levels, rates) = (&CHOICES[..2], &[200.0, 400.0]);
    let matrix = Matrix { levels, workloads: &["ycsb_a"], rates, repeats: 3, seconds: 1 };
    let found = |missed: u32| {
        let misses =
            |it: &Cell| it.r == 2 && it.mode == Mode::Open { rate: 400.0 } && it.repeat <= missed;
        let mut trials = with_slow_reads(sample::trials(&matrix), |it| 60 * u64::from(misses(it)));
        for trial in &mut trials {
            let Mode::Open { rate } = trial.cell.mode else { continue };
            trial.served = Some(rate as u64 + u64::from(trial.cell.repeat));
        }
        asked("{highest: rate, where: 'read.p99 < 10ms'}", &trials)
    };
    assert!(found(2).sentence.contains("whether R=2 W=2 missed a limit"), "{:?}", found(2));
    assert_eq!(found(3).outcome, Outcome::Best);
}
