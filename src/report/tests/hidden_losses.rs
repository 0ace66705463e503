//! A trial that may hide lost writes counts with what it saw, as a lower bound.
#![allow(clippy::unwrap_used)]

use crate::metric::Metric;
use crate::metric::recorded::LOST_WRITES;
use crate::record::{Hidden, Ledger, Run, RunInfo, Value};
use crate::sample::{self, Matrix, summary};
use crate::summary::Summary;
use crate::verdict::Outcome;

/// Three trials of R=1 W=1 that saw these losses and may hide more, and three of R=2 W=2 that have
/// lost exactly `rival` writes.
fn run(answer: &str, seen: [u32; 3], rival: u32) -> Run {
    let (levels, workloads) = (&[(1, 1), (2, 2)], &["a"]);
    let mut trials =
        sample::trials(&Matrix { levels, workloads, rates: &[400.0], repeats: 3, seconds: 1 });
    for trial in &mut trials {
        let may_hide = trial.cell.w == 1;
        let lost = if may_hide { seen[trial.cell.repeat as usize - 1] } else { rival };
        trial.judged.hidden = may_hide.then_some(Hidden::Covered);
        trial.judged.ledger = Some(Ledger::default());
        trial.measures.extend((lost > 0 || !may_hide).then(|| LOST_WRITES.of(lost.into(), 1_000)));
    }
    let answer = serde_yaml::from_str(answer).unwrap();
    Run::new(RunInfo { answer, targets: Vec::new(), ..sample::info() }, trials)
}

fn lost(summary: &Summary) -> Vec<String> {
    let table = summary.overview();
    let place = table.headings().iter().position(|it| it == "lost writes").unwrap();
    table.cells().into_iter().map(|row| row[place].clone()).collect()
}

const DURABLE: &str = "{lowest: read.p50, where: durability}";

#[test]
fn every_trial_counts_for_the_median() {
    let of = |seen| summary(run(DURABLE, seen, 0));
    assert_eq!(lost(&of([1, 0, 0])), ["≥ 0 (max 1)", "0"]);
    assert_eq!(lost(&of([9, 1, 0])), ["≥ 1", "0"]);
    assert_eq!(lost(&of([0, 0, 0])), ["≥ 0", "0"]);
    let tables = of([9, 0, 0]).text(200);
    assert!(
        tables.contains("≥ 0") && tables.contains("0–9") && !tables.contains("(n="),
        "{tables}"
    );
}

#[test]
fn only_a_trial_that_has_judged_its_writes_has_a_bound() {
    let mut trial = run(DURABLE, [0; 3], 0).trials.remove(0);
    let metric = Metric::from(LOST_WRITES);
    assert_eq!(metric.read(&trial), Value::Censored { at_least: 0.0 });
    trial.judged.hidden = Some(Hidden::Missed(2));
    trial.cell.r = trial.cell.n;
    assert_eq!(metric.read(&trial), Value::Censored { at_least: 1.0 });
    trial.judged.hidden = None;
    trial.judged.ledger.as_mut().unwrap().writes.insert("undecided".into(), 1);
    assert_eq!(metric.read(&trial), Value::Censored { at_least: 0.0 });
    (trial.judged.hidden, trial.judged.ledger) = (Some(Hidden::Covered), None);
    assert_eq!(metric.read(&trial), Value::NotMeasured);
}

#[test]
fn a_lower_bound_meets_no_limit_and_wins_nothing() {
    for answer in [DURABLE, "{lowest: read.p50, where: lost_writes < 5}", "{lowest: lost_writes}"] {
        for (seen, rival) in [([0; 3], 0), ([0; 3], 20), ([1, 0, 0], 20), ([1; 3], 20)] {
            let found = summary(run(answer, seen, rival)).answer;
            let wins = found.outcome == Outcome::Best && found.choices[0].name == "R=1 W=1";
            assert!(!wins, "{answer} {seen:?} {rival}: {found:?}");
        }
    }
    let mut test = run("null", [0; 3], 0);
    test.info.expect = serde_yaml::from_str("durability").unwrap();
    assert_eq!(summary(test).answer.outcome, Outcome::NotAsExpected);
    let said = summary(run("null", [0; 3], 0)).answer.sentence;
    assert!(said.contains("lost 0 writes (more may be hidden)"), "{said}");
}

#[test]
fn a_failure_says_that_it_is_of_the_worst_trial_unless_all_are_alike() {
    let said = |seen| summary(run(DURABLE, seen, 0)).answer.ruled_out().concat();
    assert!(said([1, 2, 2]).contains("lost 2 writes or more in the worst trial, wanted none"));
    assert!(said([2, 2, 2]).contains("lost 2 writes or more, wanted none"));
}
