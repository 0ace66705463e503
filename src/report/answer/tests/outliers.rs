//! What one very bad trial does to an answer.

use super::*;

#[test]
fn one_very_bad_trial_makes_no_choice_a_candidate() {
    let with = |cpu: [f64; 3], factors: [f64; 3]| {
        let mut trials = trials(3, cpu);
        for (trial, factor) in trials.iter_mut().filter(|it| it.cell.r == 3).zip(factors) {
            trial.processes[0].cpu_user_s *= factor;
        }
        asked("{where: []}", &trials)
    };
    let found = with([1.0, 1.5, 2.0], [1.0, 1.0, 400.0]);
    assert_eq!(found.outcome, Outcome::Best, "{found:?}");
    assert!(found.sure.contains("of R=3 W=3 was worse than each of R=2 W=2."), "{found:?}");
    assert_eq!(with([1.0, 1.5, 2.0], [0.6, 1.0, 400.0]).outcome, Outcome::Undecided);
    let found = with([1.0, 1.001, 2.0], [1.0, 1.0, 400.0]);
    assert_eq!(found.choices[2].trails, None, "nobody is clearly behind");
}

#[test]
fn a_backlog_is_said_of_the_trials_that_had_one() {
    let mut trials = trials(3, [1.0; 3]);
    trials[8].saturated = true;
    let sure = asked("{lowest: read.p50, where: []}", &trials).sure;
    assert!(sure.contains("In 1 of 3 trials of R=3 W=3, latency is that of a backlog."), "{sure}");
}

#[test]
fn a_limit_that_was_kept_by_luck_makes_no_winner() {
    let with = |memory: [f64; 3]| {
        let mut trials = trials(3, [1.0, 1.5, 2.0]);
        for (trial, mib) in trials.iter_mut().filter(|it| it.cell.r == 1).zip(memory) {
            trial.processes[0].resident_peak_mib = mib;
        }
        asked("{cheapest: cpu_us_per_op, where: 'memory_mib < 20'}", &trials)
    };
    for close in [[18.0, 19.5, 21.0], [17.0, 19.5, 19.9]] {
        let found = with(close);
        assert!(found.outcome == Outcome::Undecided && found.sentence.contains("by chance"));
    }
    for clear in [[18.0, 18.1, 18.2], [10.0, 11.0, 90.0]] {
        assert_eq!(with(clear).outcome, Outcome::Best);
    }
}

#[test]
fn few_mistakes_by_luck_make_no_winner() {
    let outcome = |mistakes: [f64; 3]| {
        let mut trials = trials(3, [1.0, 1.5, 2.0]);
        let own = trials.iter_mut().filter(|it| it.cell.r == 1).zip(mistakes);
        own.for_each(|(trial, it)| trial.measures = vec![MISTAKES_PER_PEER_HOUR.of(it, 1)]);
        let others = trials.iter_mut().filter(|it| it.cell.r > 1);
        others.for_each(|trial| trial.measures = vec![MISTAKES_PER_PEER_HOUR.of(0.0, 1)]);
        asked("{where: 'mistakes_per_peer_hour < 7.5'}", &trials).outcome
    };
    assert_eq!(outcome([0.0, 3.0, 12.0]), Outcome::Undecided);
    assert_eq!(outcome([0.0, 1.0, 2.0]), Outcome::Best);
}

#[test]
fn a_choice_that_puts_compactions_off_is_said_to() {
    use crate::measure::{SPACE_AMPLIFICATION, WRITE_AMPLIFICATION};
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        let (writes, space) = if trial.cell.r == 1 { (1.0, 1.8) } else { (4.0, 1.2) };
        trial.measures = vec![WRITE_AMPLIFICATION.of(writes, 1), SPACE_AMPLIFICATION.of(space, 1)];
        trial.counters.insert("quorate_engine_flushes_total".into(), 100.0);
    }
    let sure = asked("{lowest: write_amplification, where: []}", &trials).sure;
    assert!(sure.contains("space amplification is 1.5 times"), "{sure}");
}

#[test]
fn shares_are_compared_by_their_sums() {
    let with = |even: f64| {
        let mut trials = trials(40, [1.0; 3]);
        trials.retain(|it| it.cell.r < 3);
        for trial in &mut trials {
            let uneven = if trial.cell.repeat % 2 == 0 { 0.01 } else { 0.19 };
            let share = if trial.cell.r == 1 { uneven } else { even };
            trial.measures = vec![STALE_READS_SHARE.of(share, 1_000)];
        }
        asked("{lowest: stale_reads, where: []}", &trials)
    };
    assert_eq!(with(0.1).outcome, Outcome::Undecided);
    let found = with(0.06);
    assert!(found.sentence.starts_with("R=2 W=2 has the lowest"), "{found:?}");
    assert!(found.sentence.ends_with("40 % less than R=1 W=1."), "{found:?}");
}

#[test]
fn loads_that_ran_in_a_row_do_not_count_as_repeats() {
    let with = |is_in_a_row: bool| {
        let mut all = Vec::new();
        for load in 0..4 {
            for mut trial in trials(3, [1.0, 1.04, 2.0]) {
                let Cell { r, repeat, .. } = trial.cell;
                let place = if is_in_a_row { 4 * r + load } else { 4 * load + r };
                trial.id = format!("{:03}", 100 * repeat + place);
                (trial.cell.workload, trial.machine) = (load.to_string(), Some(Default::default()));
                all.push(trial);
            }
        }
        asked("{where: []}", &all).outcome
    };
    assert_eq!([with(false), with(true)], [Outcome::Best, Outcome::Undecided]);
}

#[test]
fn a_trial_too_short_for_anti_entropy_is_said_to_be() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        trial.cell.labels.insert("strategies.repair".into(), trial.cell.r.to_string());
    }
    assert!(asked("{}", &trials).sure.contains("No owners compared"));
    trials[0].counters.insert("quorate_comparison_bytes_total".into(), 1.0);
    assert!(!asked("{}", &trials).sure.contains("No owners compared"));
}

#[test]
fn a_few_flushes_or_writes_decide_no_amplification() {
    let with = |flushes: f64, records: u64| {
        let mut trials = trials(3, [1.0; 3]);
        for trial in &mut trials {
            let written = f64::from(trial.cell.r) + 0.01 * f64::from(trial.cell.repeat);
            trial.measures = vec![crate::measure::WRITE_AMPLIFICATION.of(written, 9)];
            trial.counters.insert("quorate_engine_flushes_total".into(), flushes);
            trial.records = records;
        }
        asked("{lowest: write_amplification, where: []}", &trials)
    };
    assert_eq!(with(30.0, 10).outcome, Outcome::Best);
    for (found, why) in [
        (with(3.0, 10), "only 3 flushes of a node"),
        (with(100.0, 10_000_000), "one for each of 10,000,000 records"),
    ] {
        assert!(found.outcome == Outcome::Undecided && found.sentence.contains(why), "{found:?}");
    }
}

#[test]
fn a_store_that_has_lost_its_records_is_not_the_cheapest() {
    let of = |share: f64, answer: &str, removes: bool| {
        let mut trials = trials(3, [1.0, 2.0, 3.0]);
        trials.iter_mut().for_each(|trial| trial.removes = removes);
        let of_first = trials.iter_mut().filter(|it| it.cell.r == 1);
        for reads in of_first.flat_map(|it| &mut it.operations).filter(|it| it.kind == "read") {
            reads.outcomes.not_found = (reads.outcomes.acknowledged as f64 * share) as u64;
        }
        asked(answer, &trials).sentence
    };
    let with = |share, answer| of(share, answer, false);
    assert!(of(0.9, "{where: []}", true).starts_with("R=1"), "its own load deletes");
    assert!(!with(0.9, "{lowest: failed}").contains("R=1"), "{}", with(0.9, "{lowest: failed}"));
    let (plain, lenient) = ("{where: 'failed < 1%'}", "{where: 'not_found < 95%'}");
    assert!(with(0.9, plain).starts_with("R=2"), "{}", with(0.9, plain));
    assert!(with(0.0005, plain).starts_with("R=1") && with(0.9, lenient).starts_with("R=1"));
}

#[test]
fn deletes_excuse_empty_reads_only_at_their_own_load() {
    let mut trials = trials(3, [1.0, 2.0, 3.0]);
    let of_first = trials.iter_mut().filter(|it| it.cell.r == 1);
    for reads in of_first.flat_map(|it| &mut it.operations).filter(|it| it.kind == "read") {
        reads.outcomes.not_found = reads.outcomes.acknowledged / 4;
    }
    let mut deleting = trials.clone();
    for trial in &mut deleting {
        (trial.removes, trial.cell.workload) = (true, "deletes".to_string());
    }
    let alone = asked("{where: []}", &deleting);
    assert!(alone.sentence.starts_with("R=1"), "{alone:?}");
    assert!(
        alone.sure.contains("25 % of the reads of R=1 W=1 found nothing, and 0.0"),
        "{alone:?}"
    );
    let lone: Vec<Trial> = trials.iter().filter(|it| it.cell.r == 1).cloned().collect();
    assert!(asked("{where: []}", &lone).sure.contains("25 % of the reads"));
    let both = asked("{where: []}", &[trials, deleting].concat());
    assert!(both.sentence.starts_with("R=2"), "{both:?}");
}

#[test]
fn a_name_is_not_said_by_a_longer_one() {
    let said = |text| super::super::conditions::mentions(text, "timeout 50");
    assert!(said("timeout 5000 and timeout 50: both") && !said("timeout 150 and timeout 5000"));
}

#[test]
fn a_counter_is_said_to_do_less_work() {
    let mut trials = trials(3, [1.0, 2.0, 3.0]);
    assert!(!asked("{where: []}", &trials).sure.contains("adds 1"));
    for trial in &mut trials {
        let name = if trial.cell.r == 1 { "crdt type g_counter" } else { "lww" };
        trial.cell.labels.insert("strategies.conflict".to_string(), name.to_string());
    }
    assert!(asked("{where: []}", &trials).sure.contains("a counter adds 1"));
}

#[test]
fn counts_are_compared_although_some_trials_have_none() {
    let mut trials = trials(12, [1.0; 3]);
    for trial in &mut trials {
        let odd = f64::from(trial.cell.repeat % 2);
        let keys = if trial.cell.r == 2 { 16.0 * odd } else { 40.0 + odd };
        trial.measures = vec![crate::measure::DIVERGED_KEYS.of(keys, 100)];
    }
    let answer = asked("{lowest: diverged_keys, where: []}", &trials);
    assert!(answer.outcome == Outcome::Best && answer.sentence.starts_with("R=2"), "{answer:?}");
}

#[test]
fn trials_that_leave_a_promise_open_do_not_count_as_breaking_it() {
    let mut trials = trials(3, [1.0; 3]);
    trials.retain(|it| it.cell.r == 3);
    for trial in &mut trials {
        let missed = crate::judged::Hidden::Missed(trial.cell.repeat.into());
        let open = crate::judged::Hidden::Clocks;
        trial.measures = vec![crate::measure::LOST_WRITES.of(0.0, 100)];
        trial.judged.hidden = Some(if trial.cell.repeat > 1 { missed } else { open });
    }
    let said = asked("{where: durability}", &trials).choices[0].reasons();
    assert!(
        said.contains("5 of the reads missed them") && said.contains("2 of 3 trials"),
        "{said}"
    );
}

#[test]
fn the_closest_to_fresh_has_the_fewest_stale_reads() {
    let with = |stale: [f64; 2]| {
        let mut trials = trials(3, [1.0, 2.0, 3.0]);
        trials.retain(|it| it.cell.r < 3);
        for trial in &mut trials {
            trial.cell.r = 1;
            trial.measures = vec![STALE_READS_SHARE.of(stale[trial.cell.w as usize - 1], 100)];
        }
        asked("{where: fresh}", &trials).sentence
    };
    assert!(with([0.08, 0.01]).contains("W=2 came closest"), "{}", with([0.08, 0.01]));
    assert!(!with([0.0, 0.0]).contains("closest"));
}

#[test]
fn a_quick_detector_has_paid_with_mistakes_and_a_forwarder_is_named() {
    let mut trials = trials(3, [1.0, 2.0, 3.0]);
    for trial in &mut trials {
        let r = f64::from(trial.cell.r);
        let time = crate::measure::DETECTION_TIME_S.of(r, 2);
        trial.measures =
            vec![time, MISTAKES_PER_PEER_HOUR.of(if r < 2.0 { 600.0 } else { 0.0 }, 9)];
        trial.processes[0].name = "n1 (ssh)".into();
    }
    let sure = asked("{lowest: detection_time_s, where: []}", &trials).sure;
    assert!(sure.contains("far above that of R=2 W=2") && !sure.contains("ssh"), "{sure}");
    assert!(asked("{where: []}", &trials).sure.contains("`ssh` holds the port"));
}

#[test]
fn a_quorum_that_cannot_be_linearizable_sets_no_standard_for_failures() {
    let mut trials = trials(3, [1.0, 2.0, 3.0]);
    trials.retain(|it| it.cell.r < 3);
    for trial in &mut trials {
        let lost = crate::measure::LOST_UPDATES.of(2.0, 9);
        trial.measures = vec![BROKEN_LINEARIZABILITY.of(0.0, 10), lost];
        trial.operations[1].outcomes.failed = 100 * u64::from(trial.cell.r - 1);
    }
    let found = asked("{where: linearizable}", &trials);
    assert!(found.sentence.starts_with("R=2 W=2 is the only one"), "{found:?}");
    assert!(found.sure.contains("lost updates, 6 in all"), "{found:?}");
}

#[test]
fn a_tie_names_a_choice_that_is_last_in_every_trial() {
    let mut trials = trials(4, [1.0, 1.0, 1.2]);
    let outlier = trials.iter_mut().find(|it| it.cell.r == 3).unwrap();
    outlier.processes[0].cpu_user_s *= 30.0;
    let found = asked(FRESH, &trials);
    assert!(found.sure.contains("R=3 W=3 was worse than each of R="), "{found:?}");
}

#[test]
fn trials_that_lie_apart_decide_despite_an_outlier_of_the_loser() {
    let with = |repeats, cpu| {
        let mut trials = trials(repeats, [1.0, cpu, 1.0]);
        trials.retain(|it| it.cell.r < 3);
        trials.iter_mut().find(|it| it.cell.r == 2).unwrap().processes[0].cpu_user_s *= 400.0;
        asked("{where: []}", &trials)
    };
    let found = with(5, 1.5);
    assert_eq!(found.outcome, Outcome::Best, "{found:?}");
    assert!(found.choices[1].ratio.is_some_and(|it| it.low < 1.5 && it.high > 100.0));
    assert_eq!([with(3, 1.5).outcome, with(5, 1.02).outcome], [Outcome::Undecided; 2]);
}
