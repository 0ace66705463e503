//! Exploration as a whole.
#![allow(clippy::unwrap_used)]

use super::*;
use crate::Log;
use crate::scenario::{Player, Script, Statement};

fn statements(text: &str) -> Vec<Statement> {
    Script::parse(text).unwrap().statements().cloned().collect()
}

fn without_faults() -> ScenarioOptions {
    ScenarioOptions { faults: Faults(Default::default()), ..ScenarioOptions::default() }
}

#[test]
fn seeds_without_faults_violate_nothing_and_repeat_themselves() {
    let first = explore_seeds(1..13, &without_faults(), true, |_| {}).unwrap();
    let again = explore_seeds(1..13, &without_faults(), true, |_| {}).unwrap();
    assert_eq!(first.violations, []);
    assert!(first.totals.outcomes.done > 500 && first.totals.events > 5_000, "{first:?}");
    assert_eq!(first.totals, again.totals);
}

#[test]
fn seeds_with_faults_violate_nothing() {
    let faults = "partition,cut,slow,loss,reorder,empty,rot".parse().unwrap();
    let options = ScenarioOptions { faults, ..ScenarioOptions::default() };
    let summary = explore_seeds(1..25, &options, true, |_| {}).unwrap();
    assert_eq!(summary.violations, []);
    let totals = &summary.totals;
    assert!(totals.packets_lost > 100 && totals.faults.len() > 3, "{summary:?}");
}

#[test]
fn a_drawn_scenario_is_a_script_that_parses_to_itself() {
    for seed in 0..40 {
        let drawn = generate(seed, &ScenarioOptions::default()).unwrap().statements().unwrap();
        let text: String = drawn.iter().map(|statement| format!("{statement}\n")).collect();
        assert_eq!(statements(&text), drawn, "seed {seed}");
    }
}

/// Two clients write the same value, which confuses the checker: it takes the second write, which
/// was not done, for the origin of the value.
const TWINS: &str = "
cluster nodes=5 seed=3 hedge=10ms delay=constant(1ms)
tick 312ms
put n4 k2 v9 &
crash n5
put n1 k1 v1 as=a &
tick 31ms
pause n2
put n5 k1 v1 context=\"a?\" &
get n3 k1 as=b &
restart n5
put n3 k2 v10 level=all &
tick 45ms
resume n2
get n4 k1 &
";

#[test]
fn a_violation_shrinks_to_what_it_needs() {
    let mut all = statements(TWINS);
    let Statement::Cluster(setup) = all.remove(0) else { panic!("the first is the cluster") };
    let plan = Plan { setup, body: all };
    let whole = play(&plan.statements().unwrap()).unwrap();
    assert_eq!(whole.violation.unwrap().violation.invariant, Invariant::NoAbortedReads);

    let shrunk = shrink(&plan, Invariant::NoAbortedReads, 1_000).unwrap();
    let text: Vec<String> = shrunk.statements.iter().map(|it| it.to_string()).collect();
    let requests = text.iter().filter(|line| line.starts_with("put") || line.starts_with("get"));
    assert_eq!(requests.count(), 3, "{text:#?}");
    assert!(text.len() <= 6 && !text.iter().any(|line| line.contains("k2")), "{text:#?}");
    assert_eq!(play(&shrunk.statements).unwrap().violation, Some(shrunk.violation));
    assert!(shrink(&plan, Invariant::QueueLimits, 1_000).is_none(), "another invariant holds");
}

#[test]
fn the_same_violation_is_found_by_the_player_of_scripts() {
    let script = Script::parse(TWINS).unwrap();
    let setup = script.setup();
    let checker = Checker::new(&setup.config().unwrap());
    let mut player = Player::new(&setup, checker, Log::Off).unwrap();
    let error = script.play(&mut player, |_| {}).unwrap_err();
    assert!(error.to_string().contains("NoAbortedReads: "), "{error}");
}

#[test]
fn a_fast_node_that_takes_a_write_is_a_violation() {
    let text = "cluster clock_check=off\nclock n1 offset=+60s\ntick 2s\nput n1 k v level=one\n";
    assert_eq!(play(&statements(text)).unwrap().violation, None);
    let script = Script::parse(&text.replace("cluster", "cluster nodes=3")).unwrap();
    let mut config = script.setup().config().unwrap();
    config.cluster.limits.clock_check = true;
    let mut player = Player::new(&script.setup(), Checker::new(&config), Log::Off).unwrap();
    let error = script.play(&mut player, |_| {}).unwrap_err();
    assert!(error.to_string().contains("FastClock: "), "{error}");
}

#[test]
fn an_increment_with_a_context_from_before_a_collected_delete_is_no_violation() {
    let script = "cluster conflict=crdt conflict.type=pn_counter grace=1s max_clock_drift=1s\n\
                  tick 1s\nadd n1 k 1\ndelete n1 k\nget n1 k as=old\ntick 20s\n\
                  add n1 k 1 context=old\nget n1 k level=all\n";
    assert_eq!(play(&statements(script)).unwrap().violation, None);
}

#[test]
fn a_scenario_that_asks_the_impossible_is_no_violation() {
    let impossible = statements("cluster nodes=3\nrestart n1\n");
    assert!(play(&impossible).is_err());
    assert!(play(&[]).is_err());
}

#[test]
fn an_increment_beside_the_first_of_two_deletes_is_no_violation() {
    let script = "cluster conflict=crdt conflict.type=pn_counter grace=100ms max_clock_drift=500ms \
                  write_timeout=300ms read_timeout=300ms\ntick 1s\nadd n1 k 1 &\ntick 200us\n\
                  delete n1 k\ntick 1700ms\ndelete n1 k\ntick 500ms\nget n1 k\n";
    assert_eq!(play(&statements(script)).unwrap().violation, None);
}

#[test]
fn a_refused_increment_between_two_deletes_is_no_violation() {
    let script = "cluster conflict=crdt conflict.type=pn_counter grace=5s max_clock_drift=500ms \
                  write_timeout=2s read_timeout=2s\ntick 1s\nadd n1 k 1\ndelete n1 k\ntick 1s\n\
                  add n1 k 1 level=9\ntick 8s\ndelete n1 k\ntick 3s\nget n1 k\n";
    assert_eq!(play(&statements(script)).unwrap().violation, None);
}

#[test]
fn random_atomic_operations_are_verified_under_faults() {
    let faults = "crash,partition,clock,loss,pause".parse().unwrap();
    let options = ScenarioOptions { faults, linearizable: true, ..ScenarioOptions::default() };
    let (mut verified, mut undecided) = (0, 0);
    for seed in 1..=30 {
        let statements = generate(seed, &options).unwrap().statements().unwrap();
        let (run, marks) = super::run::play_marked(&statements).unwrap();
        assert!(run.violation.is_none(), "seed {seed}: {:?}", run.violation);
        verified += u32::from(marks.contains_key("atomic operations or expiry were verified"));
        undecided +=
            u32::from(marks.contains_key("atomic operations had too many orders to check"));
    }
    assert!(verified >= 20 && undecided <= 1, "{verified} verified, {undecided} undecided");
}
