//! Runs a program with strategies of its own: the examples, and some with planted mistakes.
//!
//! It has no test harness, because the program starts its own executable as each node.
#![allow(clippy::unwrap_used)]

mod broken;
#[allow(dead_code, reason = "its `main` lacks the planted strategies")]
#[path = "../../examples/custom_strategy.rs"]
mod example;
mod nodes;
mod planted;
mod program;
mod results;
mod seeds;

use std::env;
use std::io::Write;
use std::process::ExitCode;
use std::sync::Mutex;

macro_rules! tests {
    ($($test:path,)*) => { &[$((stringify!($test), $test as fn()),)*] };
}

const TESTS: &[(&str, fn())] = tests![
    broken::a_law_of_safety_rules_a_strategy_out,
    broken::a_breach_in_a_simulation_rules_it_out,
    broken::a_breach_on_real_nodes_rules_it_out,
    broken::the_breach_of_a_picker_is_not_blamed_on_the_disk,
    broken::a_missing_quality_rules_nothing_out,
    broken::an_added_detector_is_warned_of_rare_heartbeats,
    broken::earlier_trials_of_a_broken_strategy_do_not_count,
    broken::laws_go_on_after_a_failure_and_end_after_a_hang,
    nodes::a_node_refuses_a_weak_placement,
    nodes::a_folder_refuses_an_edited_partitioner,
    nodes::a_name_that_became_built_in_keeps_its_meaning_and_its_folders,
    nodes::a_node_whose_strategy_hangs_is_not_live,
    nodes::the_standard_binary_names_the_strategy_that_it_lacks,
    results::the_examples_are_listed_and_safe,
    results::own_metrics_decide_a_verdict_on_both_backends,
    results::a_changed_program_is_noticed,
    seeds::registered_strategies_are_drawn,
    seeds::built_in_strategies_are_drawn_although_their_names_are_taken,
    seeds::a_resolver_is_judged_by_its_trait,
    seeds::a_breach_names_its_seed,
    seeds::the_page_of_a_violation_opens_at_its_witness,
];

fn main() -> ExitCode {
    if env::var_os(program::AS_PROGRAM).is_some() {
        return quorate::main(planted::add_to(example::registry()));
    }
    // As with a harness, `cargo test NAME` selects tests.
    let filters = Vec::from_iter(env::args().skip(1).take_while(|it| !it.starts_with('-')));
    let is_wanted = |name: &str| {
        filters.is_empty()
            || filters.iter().any(|it| format!("custom_program::{name}").contains(it))
    };
    let open = Mutex::new(TESTS.iter().filter(|it| is_wanted(it.0)));
    let work = || {
        let mut has_failed = false;
        for (name, test) in std::iter::from_fn(|| open.lock().unwrap().next()) {
            let is_ok = std::panic::catch_unwind(test).is_ok();
            let _ = writeln!(
                std::io::stdout(),
                "test {name} ... {}",
                if is_ok { "ok" } else { "FAILED" }
            );
            has_failed |= !is_ok;
        }
        has_failed
    };
    let failures = std::thread::scope(|scope| {
        [(); 4].map(|()| scope.spawn(work)).map(|it| it.join().unwrap())
    });
    ExitCode::from(u8::from(failures.contains(&true)))
}
