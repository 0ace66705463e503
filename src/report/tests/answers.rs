//! What the result says: for each load and each case, about targets, and of times that never ended.
#![allow(clippy::unwrap_used)]

use crate::metric::recorded::MESSAGES_PER_OPERATION;
use crate::record::{
    Axes, BACKEND_LABEL, FaultWindow, Impact, Mode, PROCESSES, Run, RunInfo, SIMULATION, Stage,
    Trial, latencies,
};
use crate::sample::{self, Matrix, summary};
use crate::summary::Summary;
use crate::verdict::Outcome;

/// Five repeats of R=1 and R=2 on a `near` and a `far` network, whose reads take so many
/// milliseconds, and 1 % more in each repeat.
fn run(answer: &str, [near, far]: [[f64; 2]; 2]) -> Run {
    let (levels, workloads) = (&[(1, 1), (2, 2)], &["near", "far"]);
    let mut trials =
        sample::trials(&Matrix { levels, workloads, rates: &[400.0], repeats: 5, seconds: 1 });
    for trial in &mut trials {
        let name = std::mem::replace(&mut trial.cell.workload, "a".into());
        let ms = if name == "near" { near } else { far }[trial.cell.r as usize - 1];
        let mut all = latencies();
        all.record_n((ms * f64::from(970 + 10 * trial.cell.repeat)).round() as u64, 200).unwrap();
        trial.operations[0].response = all;
        trial.cell.labels.insert("faults".into(), name);
    }
    let answer = serde_yaml::from_str(answer).unwrap();
    Run::new(RunInfo { answer, targets: Vec::new(), ..sample::info() }, trials)
}

fn column(summary: &Summary, heading: &str) -> Vec<String> {
    let table = summary.overview();
    let place = table.headings().iter().position(|it| it == heading).unwrap();
    table.cells().into_iter().map(|row| row[place].clone()).collect()
}

const FASTEST: &str = "{lowest: read.p50, where: []}";

#[test]
fn a_lead_that_differs_between_loads_is_given_for_each() {
    let found = summary(run(FASTEST, [[0.2, 0.4], [0.2, 2.0]]));
    let said = "R=1 W=1 has the lowest read p50: 0.20 ms, with a lead over R=2 W=2 that varies.";
    assert_eq!(found.answer.sentence, said);
    assert_eq!(found.answer.table.headings, ["load", "R=1 W=1", "R=2 W=2", "difference"]);
    let rows = [
        ["far", "0.20 ms", "2.00 ms", "90 % lower (95 % CI 89.8 to 90.2 % lower)"],
        ["near", "0.20 ms", "0.40 ms", "50 % lower (95 % CI 49 to 51 % lower)"],
    ];
    assert_eq!(found.answer.table.rows, rows);
    let equal = &summary(run(FASTEST, [[1.0, 1.0], [0.2, 2.0]])).answer.table.rows[1][3];
    assert!(equal.starts_with("not significant (95 % CI 2.3 % lower to"), "{equal}");
    let said = summary(run(FASTEST, [[0.2, 0.4], [1.0, 2.0]])).answer.sentence;
    assert!(said.contains("0.20 to 1.00 ms by load, 50 % below R=2 W=2 on average"), "{said}");
}

#[test]
fn the_headline_says_whether_the_targets_were_met() {
    let of = |below_ms: f64| {
        let mut run = run(FASTEST, [[0.2, 0.4], [0.2, 2.0]]);
        run.info.targets =
            vec![crate::record::Target { below_ms, ..sample::info().targets.remove(1) }];
        let found = summary(run);
        assert!(found.answer.sentence.ends_with(&found.answer.headline[1]));
        found.answer.headline[1].clone()
    };
    assert_eq!(of(10.0), "Every choice met the targets: read p99 up to 2.00 ms (target 10 ms).");
    let missed = "R=2 W=2 missed a target: read p99 2.00 ms, wanted below 1.00 ms (far, 5 of 5 \
                  trials). The others met all.";
    assert_eq!(of(1.0), missed);
}

#[test]
fn a_test_that_passes_beside_failed_requests_says_why() {
    let mut run = run(FASTEST, [[0.2, 0.4], [0.2, 2.0]]);
    (run.info.answer, run.info.expect) = (None, serde_yaml::from_str("read.p50 < 1s").unwrap());
    let said = |run: &Run| summary(run.clone()).answer.sentence;
    assert_eq!(said(&run), "Passed: every choice met read p50 below 1,000 ms.");
    for trial in &mut run.trials {
        let outcomes = &mut trial.operations[0].outcomes;
        outcomes.failed = outcomes.acknowledged / 3;
    }
    assert!(said(&run).ends_with("`expect` sets no limit on `failed`."), "{}", said(&run));
    let answer = summary(run).answer;
    assert!(answer.sure.contains("% failed reads in a trial"));
    assert!(answer.choices.iter().all(|it| it.failures.is_empty()), "{answer:?}");
}

#[test]
fn a_test_with_several_failures_says_who_passed_and_lists_them() {
    let of = |expect: &str| {
        let mut run = run(FASTEST, [[0.2, 0.4], [0.2, 2.0]]);
        (run.info.answer, run.info.expect) = (None, serde_yaml::from_str(expect).unwrap());
        summary(run)
    };
    let one = of("read.p50 < 1ms");
    assert!(
        one.answer.headline[0].starts_with("Failed: R=2 W=2: read p50 2")
            && one.answer.table.is_empty()
    );
    let two = of("[read.p50 < 1ms, read.p75 < 1ms]");
    assert_eq!(
        two.answer.headline,
        ["Failed: R=2 W=2 did not meet what `expect` asks. R=1 W=1 met it."]
    );
    assert!(
        two.answer.table.rows[1][1].starts_with("read p75 2.00 ms, wanted below 1.00 ms"),
        "{two}"
    );
    assert_eq!(
        of("read.p50 < 0.1ms").answer.headline,
        ["Failed: no choice met what `expect` asks."]
    );
}

#[test]
fn each_case_can_have_its_own_answer() {
    let mut run = run(FASTEST, [[0.2, 0.4], [2.0, 1.0]]);
    let whole = summary(run.clone()).answer;
    assert!(whole.outcome == Outcome::Undecided && whole.next.unwrap().contains("`for_each`"));
    run.design.for_each = Axes::One("faults".into());
    let found = summary(run.clone());
    assert_eq!(found.answer.outcome, Outcome::Best);
    assert_eq!(
        found.answer.headline,
        ["Which choice has the lowest read p50 depends on the case."]
    );
    assert_eq!(found.answer.table.rows[0][..3], ["far", "R=2 W=2", "1.00 ms"]);
    assert_eq!(found.answer.table.rows[1][..3], ["near", "R=1 W=1", "0.20 ms"]);
    assert!(found.answer.table.rows[0][3].starts_with("50 % below R=1 W=1 (95 % CI"));
    assert_eq!(column(&found, "load"), ["far", "far", "near", "near"]);
    assert_eq!(column(&found, "note"), ["", "best", "best", ""]);

    run.design.for_each = Axes::All(vec!["quorum".into(), "faults".into()]);
    let sole = summary(run);
    let said =
        "Across 4 cases, read p50 ranges from R=1 W=1, near (0.20 ms) to R=1 W=1, far (2.00 ms).";
    assert_eq!(sole.answer.headline, [said]);
    assert_eq!(sole.answer.table.rows[0], ["R=1 W=1, far", "2.00 ms"]);
}

#[test]
fn the_answer_for_all_cases_claims_no_more_than_they_show() {
    let of = |answer: &str, tolerance: f64, near: [f64; 2]| {
        let mut run = run(answer, [near, [1.0, 2.0]]);
        (run.design.for_each, run.design.tolerance) = (Axes::One("faults".into()), tolerance);
        summary(run).answer.sentence
    };
    assert_eq!(of(FASTEST, 0.0, [1.0, 2.0]), "R=1 W=1 has the lowest read p50 in both cases.");
    let tied = "R=1 W=1 has or ties for the lowest read p50 in both cases.";
    assert_eq!(of(FASTEST, 0.05, [1.002, 1.0]), tied);
    let one = "R=1 W=1 has the lowest read p50 in 1 of 2 cases. In the other case,";
    assert_eq!(of(FASTEST, 0.0, [1.002, 1.0]), format!("{one} there is no verdict."));
    let limited = "{lowest: read.p50, where: read.p50 < 5ms}";
    assert_eq!(of(limited, 0.0, [8.0, 9.0]), format!("{one} no choice meets the conditions."));
}

#[test]
fn the_names_of_a_figure_hold_everywhere_unless_they_are_taken() {
    let of = |rename: serde_json::Value| {
        let mut run = run(FASTEST, [[0.2, 0.4], [0.2, 2.0]]);
        run.design.figures = serde_json::json!([{}, { "rename": rename }]);
        summary(run)
    };
    let named = of(serde_json::json!({ "1,1": "Weak", "far": "WAN" }));
    assert!(named.answer.sentence.starts_with("Weak has the lowest"), "{named}");
    assert_eq!([&named.answer.table.headings[1], &named.answer.table.rows[0][0]], ["Weak", "WAN"]);
    assert_eq!(column(&named, "choice")[..2], ["Weak", "R=2 W=2"]);
    assert!(named.text(200).contains("Weak = R=1 W=1; WAN = far"));
    let clash = of(serde_json::json!({ "R=1 W=1": "R=2 W=2", "far": "x", "near": "x" }));
    assert_eq!(column(&clash, "choice")[..2], ["R=1 W=1", "R=2 W=2"]);
    assert_eq!(column(&clash, "load"), ["x", "x", "near", "near"]);
}

#[test]
fn the_command_has_the_repeats_that_were_added() {
    let of = |command: &str| {
        let mut run = run(FASTEST, [[0.2, 0.4], [0.2, 2.0]]);
        (run.info.provenance.command, run.design.added_repeats) = (command.into(), vec![2, 3]);
        summary(run).command()
    };
    assert_eq!(of("quorate experiment a"), "quorate experiment a --set 'added_repeats=[2, 3]'");
    assert_eq!(of("quorate replay a"), "quorate experiment RUN/spec.yaml");
}

#[test]
fn the_cases_of_one_setting_are_named_alike() {
    let mut run = run(FASTEST, [[0.2, 0.4], [2.0, 1.0]]);
    for trial in &mut run.trials {
        let is_near = trial.cell.labels.remove("faults").unwrap() == "near";
        let value = if is_near { "none" } else { "blocking" };
        trial.cell.labels.insert("replication.read_repair".into(), value.into());
    }
    run.design.for_each = Axes::One("read_repair".into());
    let names = Vec::from_iter(summary(run).answer.cases.into_iter().map(|it| it.name));
    assert_eq!(names, ["read_repair blocking", "read_repair none"]);
}

#[test]
fn a_tie_is_an_answer_only_if_the_trials_show_it() {
    let of = |tolerance: f64, far: [f64; 2]| {
        let mut run = run(FASTEST, [[1.0, 1.002], far]);
        run.design.tolerance = tolerance;
        summary(run)
    };
    // The trials leave about 2 % open.
    let outcomes = [0.0, 0.01, 0.05].map(|it| of(it, [1.0, 1.0]).answer.outcome);
    assert_eq!(outcomes, [Outcome::Undecided, Outcome::Undecided, Outcome::Best]);
    let tie = of(0.05, [1.0, 1.0]);
    let said = "R=1 W=1 ties for the lowest read p50: 1.00 ms, against 1.00 ms for R=2 W=2. \
                No choice beats it by more than 5 %.";
    assert_eq!(tie.answer.sentence, said);
    assert_eq!(column(&tie, "note"), ["tied"; 4]);
    let mut reversed = run(FASTEST, [[1.0, 2.0], [1.2, 1.0]]);
    reversed.design.tolerance = 0.05;
    assert_eq!(summary(reversed).answer.outcome, Outcome::Undecided);
}

#[test]
fn added_repeats_make_the_test_stricter() {
    let mut run = run(FASTEST, [[1.0, 1.02], [1.0, 1.02]]);
    assert_eq!(summary(run.clone()).answer.outcome, Outcome::Best);
    run.design.added_repeats = vec![1; 3];
    let found = summary(run).answer;
    assert_eq!(found.outcome, Outcome::Undecided);
    assert!(found.sure.contains("0.625 %") && !found.next.unwrap().contains("--add-repeats"));
}

/// A pause at 3 s of 25, after which clients recover in so many seconds.
fn pause(trial: &mut Trial, recovered_s: Option<f64>) {
    let before = Stage { acknowledged: 1_000, response_p99_us: 500, ..Stage::default() };
    let impact = Some(Impact { before, recovered_s, ..Impact::default() });
    trial.faults = vec![FaultWindow { impact, ..sample::fault("pause", "n1", 3.0, 3.25) }];
    (trial.measured_s, trial.cell.mode) = (25.0, Mode::Open { rate: 16.0 });
}

#[test]
fn a_choice_that_mostly_never_recovers_ranks_last() {
    let of = |never: u32| {
        let mut run = run("{lowest: recovered_s, where: []}", [[1.0; 2]; 2]);
        run.trials.truncate(10);
        for trial in &mut run.trials {
            let (r, repeat) = (trial.cell.r, trial.cell.repeat);
            let recovered_s = f64::from(r * r) + f64::from(repeat) / 10.0;
            pause(trial, Some(recovered_s).filter(|_| r == 2 || repeat > never));
        }
        summary(run)
    };
    let mostly = of(4);
    assert_eq!(column(&mostly, "recovery time (s)"), ["never in 4 of 5", "4.3"]);
    assert_eq!(mostly.answer.choices[0].name, "R=2 W=2");
    assert!(mostly.answer.sentence.contains("never in 4 of 5 trials"), "{mostly}");
    assert!(mostly.text(200).contains("never in 4 of 5"), "the table of faults");
    assert_eq!(column(&of(1), "recovery time (s)")[0], "1.4 (never in 1 of 5)");
    assert_eq!(of(0).answer.choices[0].name, "R=1 W=1");
}

#[test]
fn a_counter_is_zero_only_where_it_could_have_counted() {
    let of = |name: &str, axis: &str| {
        let mut run = run(&format!("{{lowest: counter.{name}}}"), [[1.0; 2]; 2]);
        run.trials.truncate(10);
        for trial in &mut run.trials {
            let r = trial.cell.r;
            trial.cell.labels = [(axis.to_string(), format!("v{r}"))].into();
            trial.counters.extend((r == 2).then(|| ("hedges".to_string(), 7.0)));
        }
        let found = summary(run);
        (column(&found, name), found.plot_command().is_some())
    };
    assert_eq!(of("hedges", "selection"), (vec!["0".to_string(), "7".into()], true));
    assert_eq!(of("hedges", "binary").0, ["–", "7"]);
    assert_eq!(of("misspelt", "selection"), (vec!["–".to_string(); 2], false));
}

#[test]
fn the_cases_together_advise_repeats_once() {
    let mut run = run(FASTEST, [[1.0, 1.002], [1.0, 2.0]]);
    // One case is too close to call, and the other has too few trials.
    run.trials.retain(|it| it.cell.labels["faults"] == "near" || it.cell.repeat == 1);
    run.design.for_each = Axes::One("faults".into());
    let next = summary(run).answer.next.unwrap();
    assert!(next.contains("`tolerance`") && next.ends_with("--add-repeats 5`."), "{next}");
    assert_eq!(next.matches("Add repeats").count(), 1, "{next}");
}

#[test]
fn advice_names_the_folder_on_a_terminal_but_not_in_the_files() {
    let mut found = summary(run(FASTEST, [[1.0, 1.002], [1.0, 1.0]]));
    found.dir = "my runs/1".into();
    for text in [found.brief(400), found.verbose(400)] {
        assert!(text.contains("--resume 'my runs/1' --add-repeats 5"), "{text}");
    }
    assert!(!found.to_string().contains("my runs"));
}

#[test]
fn a_comparison_of_backends_states_their_widest_gaps() {
    let mut run = run("null", [[1.0; 2]; 2]);
    run.info.backend = format!("{PROCESSES} and {SIMULATION}");
    for trial in &mut run.trials {
        let is_real = trial.cell.labels.remove("faults").unwrap() == "near";
        let (backend, more) = if is_real { (PROCESSES, 0) } else { (SIMULATION, trial.cell.r) };
        trial.cell.labels.insert(BACKEND_LABEL.into(), backend.into());
        trial.measures = vec![MESSAGES_PER_OPERATION.of(f64::from(4 + more), 100)];
    }
    let said = summary(run).answer.sentence;
    let gap = "Where simulation differs most from processes: messages per operation 6 against 4";
    assert!(said.starts_with(gap), "{said}");
}
