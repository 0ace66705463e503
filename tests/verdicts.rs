//! Small simulated experiments whose right verdict is known, as a user runs them.

use crate::common::experiment::{PROGRAM, experiment, stderr};
use std::process::Command;

const BASE: &str = "\
name: x
question: y
backend: simulation
workload: {base: a, field_count: 1}
records: 20
";

const OPEN: &str = "load: {rate: 100}\nphases: {warm_up_s: 0, measure_s: 4}";

/// Runs an experiment with these further lines. It must end so, and say this.
#[track_caller]
fn ends(code: i32, words: &str, lines: &[&str]) {
    let folder = tempfile::tempdir().unwrap();
    let output =
        experiment(folder.path(), &(BASE.to_string() + &lines.join("\n"))).output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output);
    let flowing = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        output.status.code() == Some(code) && flowing.contains(words),
        "{}\n{text}",
        output.status
    );
}

/// Runs an experiment with each of two further lines. The guard between them must not pass.
#[track_caller]
fn cannot_guard(guard: &str, words: &str, lines: &[&str], each: [&str; 2]) {
    guard_ends(2, guard, words, lines, each);
}

#[track_caller]
fn guard_ends(code: i32, guard: &str, words: &str, lines: &[&str], each: [&str; 2]) -> String {
    let folders = each.map(|line| {
        let folder = tempfile::tempdir().unwrap();
        let yaml = format!("{BASE}{}\n{line}", lines.join("\n"));
        experiment(folder.path(), &yaml).output().unwrap();
        folder
    });
    let runs = folders.iter().map(|folder| folder.path().join("results/x"));
    let output = Command::new(PROGRAM)
        .arg("compare")
        .args(runs)
        .args(["--fail-if", guard])
        .output()
        .unwrap();
    assert!(output.status.code() == Some(code) && stderr(&output).contains(words), "{output:?}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn a_guard_does_not_pass_what_nothing_has_tested() {
    let engines = ["cluster: {engine: lsm}", "cluster: {engine: btree}"];
    cannot_guard("update.p50 > 1.5x", "not simulated", &[OPEN, "repeats: 3"], engines);
    let rates = [OPEN, "matrix: {rate: [50, 55]}\nanswer: {highest: rate}"];
    cannot_guard("rate < 0.8x", "not simulated", &rates, engines);
    let inserts = "matrix: {workload: [{field_count: 1, proportions: {insert: 0.5, read: 0.5}}]}";
    let lines = [OPEN, inserts, "measure: [staleness]"];
    cannot_guard("stale_reads > 1.1x", "no reads after a write", &lines, ["", ""]);
}

#[test]
fn copies_of_a_counter_that_have_diverged_lost_nothing() {
    let lines = [
        OPEN,
        "cluster:\n  replication: {r: 1, w: 1}",
        "  strategies: {conflict: {crdt: {type: g_counter}}, handoff: none}",
        "measure: [promises]\nexpect: durability",
        "faults: [{partition: {shape: halves, at_s: 1}}]",
    ];
    ends(0, "none lost", &lines);
}

#[test]
fn failed_and_slow_operations_miss_a_target_together() {
    let lines = [
        OPEN,
        "cluster: {timing: {write_timeout_ms: 100}}",
        "targets: [{kind: update, percentile: 70, below_ms: 10}]",
        "faults:\n- link: {loss: 1, at_s: 0.5, for_s: 0.8}",
        "- link: {delay: constant(20ms), at_s: 2, for_s: 0.8}",
    ];
    ends(1, "link all #2", &lines);
}

#[test]
fn a_closed_loop_does_not_win_by_refusing_its_writes() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 4}",
        "network: {delay: constant(3ms)}\nanswer: {highest: rate}",
        "faults: [{kill: {node: 1, at_s: 0}}]\nmatrix: {quorum: [[1, 3], [2, 2]]}",
        "repeats: 3",
    ];
    ends(0, "R=2 W=2 is the only one", &lines);
    ends(3, "whether R=1 W=3 missed a limit by chance", &lines[..3]);
}

#[test]
fn a_rate_that_all_keep_bounds_no_difference() {
    let lines = [OPEN, "answer: {highest: rate}\nmatrix: {quorum: [[1, 1], [2, 2]]}"];
    ends(3, "its limit is unknown", &lines);
}

#[test]
fn deaths_that_nobody_noticed_meet_no_detection_time() {
    let lines = [
        "load: {mode: none}\nphases: {measure_s: 100}\nmeasure: [detection]",
        "expect: detection_time_s < 2.5",
        "faults: [{kill: {node: 1, at_s: 5, every_s: 10, restart_after_s: 2.3, jitter_s: 1}}]",
    ];
    ends(1, "unknown because of undetected deaths", &lines);
}

#[test]
fn the_smallest_miss_came_closest() {
    let lines = [
        OPEN,
        "network: {delay: exponential(5ms)}\nmatrix: {quorum: [[1, 3], [3, 1]]}",
        "answer: {lowest: read.p50, where: update.p50 < 0.1ms}",
    ];
    ends(1, "R=3 W=1 came closest", &lines);
}

#[test]
fn what_a_client_decides_is_a_choice() {
    let lines = [
        OPEN,
        "cluster: {nodes: 5, replication: {r: 1}}\nnetwork: {delay: constant(2ms)}",
        "matrix: {load.route: [non_replica, replica]}",
        "answer: {lowest: read.p50, where: read.p50 < 2ms}\nrepeats: 3",
    ];
    ends(0, "replica is the only one of 2", &lines);
}

#[test]
fn a_full_disk_and_heavy_loss_are_judged() {
    let lines = [
        OPEN,
        "network: {loss: 0.4}\nmeasure: [promises]\nexpect: durability",
        "faults: [{disk: {node: 1, full: true, at_s: 2}}]",
    ];
    ends(0, "Passed: every choice had no lost writes", &lines);
}

#[test]
fn where_all_fail_somewhat_the_one_that_is_down_does_not_win() {
    let lines = [
        OPEN,
        "answer: {lowest: read.p99}\nmatrix: {quorum: [[2, 2], [3, 3]]}",
        "faults: [{partition: {shape: node, at_s: 1}}]\nrepeats: 3",
    ];
    ends(0, "R=2 W=2 is the only one", &lines);
}

#[test]
fn a_store_that_serves_nothing_keeps_no_promise() {
    let lines = [
        "load: {rate: 100}\nphases: {warm_up_s: 1, measure_s: 4}",
        "measure: [promises]\nexpect: linearizable",
        "faults: [{kill: {node: 1, at_s: 0}}, {kill: {node: 2, at_s: 0}}]",
    ];
    ends(1, "no operation put it to the test", &lines);
    ends(1, "No verdict: no operation succeeded", &[OPEN, lines[2]]);
}

#[test]
fn no_choice_wins_by_failing_a_rare_kind() {
    let lines = [
        "load: {rate: 300}\nphases: {warm_up_s: 0, measure_s: 10}",
        "answer: {lowest: read.p99}",
        "matrix: {workload: [{base: b, field_count: 1}], quorum: [[1, 3], [2, 2]]}",
        "faults: [{disk: {node: 1, full: true, at_s: 8.8}}]\nrepeats: 3",
    ];
    ends(0, "R=2 W=2 is the only one", &lines);
}

#[test]
fn deaths_that_are_unnoticed_at_the_end_keep_no_bound_on_detection() {
    let lines = [
        "load: {mode: none}\nphases: {measure_s: 22.5}\nnetwork: {loss: 0.3}",
        "cluster: {nodes: 20, strategies: {detection: {heartbeat: {down_after_ms: 4000}}}}",
        "faults: [{kill: {node: 1, at_s: 20}}]",
        "measure: [detection]\nexpect: detection_time_s < 2.5",
    ];
    ends(1, "unknown because of undetected deaths", &lines);
}

#[test]
fn a_last_death_counts_that_is_unnoticed_for_much_longer_than_the_others() {
    let lines = [
        "load: {mode: none}\nphases: {measure_s: 400}\nmeasure: [detection]",
        "cluster:\n  nodes: 5",
        "  strategies: {detection: {phi_accrual: {max_interval_ms: 60000, window: 20}}}",
        "faults:\n  - kill: {node: 1, at_s: 1, restart_after_s: 20}",
        "  - link: {from: 2, loss: 0.9, at_s: 30}\n  - kill: {node: 2, at_s: 330}",
        "expect: undetected_deaths = 0",
    ];
    ends(1, "4 undetected deaths", &lines);
}

#[test]
fn records_that_the_load_never_touches_can_be_lost() {
    let lines = [
        "matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}",
        "load: {rate: 50, arrival: poisson}\ncluster: {engine: memory}",
        "phases: {warm_up_s: 0, measure_s: 6}\nmeasure: [promises]\nexpect: durability\nfaults:",
        "  - kill: {node: 1, at_s: 0, restart_after_s: 0.5}",
        "  - kill: {node: 2, at_s: 0, restart_after_s: 0.5}",
        "  - kill: {node: 3, at_s: 0, restart_after_s: 0.5}",
    ];
    ends(1, "lost 20 writes, wanted none", &lines);
}

#[test]
fn a_target_that_no_operation_would_test_is_refused() {
    let target = "targets: [{kind: update, percentile: 99, below_ms: 0.001}]\nexpect: targets";
    for (workload, said) in [
        (
            "{base: c, field_count: 1, later: [{from_s: 9, proportions: {update: 1}}]}",
            "only after the trial",
        ),
        ("{field_count: 1, proportions: {read: 0.9999, update: 0.0001}}", "hardly any operation"),
    ] {
        ends(2, said, &[OPEN, target, &format!("matrix: {{workload: [{workload}]}}")]);
    }
}

#[test]
fn a_ledger_of_undecided_writes_does_not_say_that_none_was_lost() {
    let lines = [
        OPEN,
        "matrix: {workload: [{field_count: 1, proportions: {update: 0.5, delete: 0.5}}]}",
        "cluster: {strategies: {conflict: {crdt: {type: pn_counter}}}}\nmeasure: [promises]",
    ];
    ends(0, "% undecided", &lines);
}

#[test]
fn a_winner_that_falls_behind_says_so() {
    let lines = [
        "load: {rate: 200}\nphases: {warm_up_s: 0, measure_s: 2}",
        "answer: {lowest: read.p50}\nmatrix: {quorum: [[1, 3], [2, 2]]}",
        "faults: [{disk: {node: 3, bytes_per_s: 10000, at_s: 0}}]\nrepeats: 3",
    ];
    ends(0, "But R=1 W=3 did not reach the offered rate", &lines);
}

#[test]
fn a_closed_loop_shows_a_small_difference_in_throughput() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 2}\nrepeats: 3",
        "network: {delay: constant(2ms)}\nanswer: {highest: rate}",
        "matrix: {quorum: [[2, 2], [2, 3]]}",
        "faults: [{disk: {node: 3, slow: constant(1ms), at_s: 0}}]",
    ];
    ends(0, "R=2 W=2 has the highest throughput", &lines);
}

#[test]
fn a_simulated_disk_makes_only_those_wait_who_sync() {
    let lines = [
        OPEN,
        "disk: {commit: constant(10ms)}\nanswer: {lowest: write.p50}\nrepeats: 3",
        "matrix: {engine.lsm.sync: [always, never]}",
    ];
    ends(0, "The choices differ in durability: always or never.", &lines);
}

#[test]
fn a_promise_that_nothing_tested_is_not_called_broken() {
    let lines = [
        OPEN,
        "measure: [promises]\nanswer: {lowest: read.p50, where: no_lost_updates}",
        "matrix: {workload.proportions: [{read: 0.999999, read_modify_write: 0.000001}]}",
    ];
    ends(3, "No verdict on R=2 W=2: lost updates: not judged", &lines);
}

#[test]
fn what_is_offered_has_the_shape_of_the_load() {
    let lines = [
        "load: {rate: 100, shape: [{line: [[0, 1], [2, 5]]}]}",
        "phases: {warm_up_s: 1, measure_s: 2}",
    ];
    ends(0, "ycsb_a 300 300 read", &lines);
    ends(0, "The load has a shape", &lines);
}

#[test]
fn a_rate_that_is_refused_is_not_kept() {
    let lines = [
        "network: {delay: constant(5ms)}",
        "cluster: {limits: {in_flight: 2}}",
        "matrix: {rate: [20, 2000]}",
        "answer: {highest: rate}",
    ];
    ends(0, "below 1 %: 20 operations", &lines);
}

#[test]
fn a_shape_is_a_load_and_no_choice() {
    let lines = [
        OPEN,
        "answer: {lowest: read.p50}",
        "matrix: {load: [{shape: [{line: [[0, 2]]}]}, {shape: [{line: [[0, 3]]}]}]}",
    ];
    ends(0, "Read p50: ", &lines);
}

#[test]
fn quorums_that_do_not_overlap_are_not_linearizable_by_luck() {
    let asked =
        "matrix: {quorum: [[1, 1], [2, 2]]}\nanswer: {lowest: read.p50, where: linearizable}";
    ends(0, "answer R=2 W=2 is the only one", &[OPEN, "measure: [promises]", asked]);
}

#[test]
fn a_winner_that_misses_a_target_says_so() {
    let target = "targets: [{kind: read, percentile: 50, below_ms: 0.001}]";
    ends(0, "missed a target", &[OPEN, target, "answer: {lowest: read.p50, where: fresh}"]);
}

#[test]
fn paxos_for_one_choice_makes_no_other_linearizable() {
    let asked = "matrix: {quorum: [[1, 1]], replication.linearizable: [[], [user]]}\n\
                 answer: {lowest: read.p50, where: linearizable}";
    ends(0, "[user] is the only one", &[OPEN, "measure: [promises]", asked]);
}

#[test]
fn no_rate_is_kept_while_one_kind_of_operation_fails() {
    let full = "faults: [{kill: {node: 1, at_s: 0}}]\ncluster: {replication: {r: 1, w: 3}}";
    ends(1, "does not do what was asked", &[OPEN, full, "answer: {highest: rate}"]);
}

#[test]
fn a_slow_choice_does_not_win_by_breaking_fewer_promises() {
    let closed = "load: {mode: closed, outstanding: 4}\nmeasure: [promises]";
    ends(2, "a slow choice breaks fewer", &[closed, "answer: {lowest: lost_writes}"]);
}

#[test]
fn a_node_that_was_paused_gets_requests_again() {
    let lines = [
        "load: {rate: 50}\nphases: {warm_up_s: 0, measure_s: 16}\nexpect: read.p90 < 50ms",
        "faults:\n- pause: {node: 1, at_s: 0.5, for_s: 6}",
        "- link: {node: 1, delay: constant(50ms), at_s: 8}",
    ];
    ends(1, "wanted below 50.0 ms", &lines);
}

#[test]
fn a_single_simulated_client_sees_its_stale_reads() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 0.5}",
        "matrix: {quorum: [[1, 1]]}\nmeasure: [staleness]\nexpect: stale_reads = 0",
    ];
    ends(1, "Failed: ", &lines);
}

#[test]
fn the_report_says_what_all_trials_had_in_common() {
    let lines = [
        OPEN,
        "cluster: {nodes: 5, threads: 2, timing: {hedge_ms: 7}}",
        "network: {delay: exponential(2ms)}",
        "matrix: {strategies.conflict: [lww, vector_clock]}",
    ];
    let said = "setup 5 nodes, N=3, 20 records, values of up to 100 bytes, \
                clients 50 µs from every node, timing.hedge_ms 7, network.delay exponential(2ms), \
                a slow packet holds up those behind it, disk.commit constant(150us) ";
    ends(0, said, &lines);
}

#[test]
fn the_only_choice_that_is_left_is_shown_with_its_figure() {
    let lines = [
        OPEN,
        "matrix: {quorum: [[1, 1], [2, 2]]}\nfaults: [{partition: {shape: halves, at_s: 0}}]",
        "measure: [staleness]\nanswer: {lowest: stale_reads}\nrepeats: 3",
    ];
    ends(0, "kept failed operations below 1 %: stale reads", &lines);
}

#[test]
fn a_target_needs_enough_operations_to_be_met() {
    let mix = |mix: &str| format!("matrix: {{workload: [{{field_count: 1, {mix}}}]}}");
    let target = "targets: [{kind: write, percentile: 99, below_ms: 500}]\nexpect: targets";
    let rare = mix("proportions: {read: 0.98, update: 0.02}");
    ends(1, "`update` in a trial, and it takes 69", &[OPEN, &rare, target]);
    let beside = mix("proportions: {update: 0.98, insert: 0.02}");
    ends(1, "`insert` in a trial, and it takes 69", &[OPEN, &beside, target]);
    let none = mix("later: [{from_s: 0, proportions: {read: 1}}]");
    ends(1, "write p99: R=2 W=2 had no such operation", &[OPEN, &none, target]);
    ends(0, "Passed: every choice met all targets", &[OPEN, target]);
    let only = "matrix: {workload: [{base: a, field_count: 1}, {base: c, field_count: 1}]}\n\
                only: [workload=c]";
    let both = target.replace("[", "[{kind: read, percentile: 99, below_ms: 500}, ");
    ends(0, "Passed: every choice met all targets", &[OPEN, only, &both]);
}

#[test]
fn choices_that_win_at_different_loads_are_not_equal() {
    let mixes = |reads: &[f64]| {
        let mix = |read: &f64| {
            let update = 1.0 - read;
            let mix = format!("proportions: {{read: {read}, update: {update}}}");
            format!("  - {{name: r{read}, field_count: 1, {mix}}}\n")
        };
        "matrix:\n  quorum: [[1, 3], [3, 1]]\n  workload:\n".to_string()
            + &reads.iter().map(mix).collect::<String>()
    };
    let closed = "cluster: {engine: {lsm: {sync: never}}}\nload: {mode: closed, outstanding: 1}\n\
                  phases: {measure_s: 0.5, warm_up_s: 0}\nanswer: {highest: rate}";
    ends(3, "They are equal only on average", &[closed, "repeats: 2", &mixes(&[0.9, 0.1])]);
    let three = mixes(&[0.1, 0.7, 0.65]);
    ends(3, "R=3 W=1 (r0.1) and R=1 W=3 (r0.65; r0.7)", &[closed, "repeats: 4", &three]);
}

#[test]
fn freshness_is_not_expected_of_no_reads_and_not_promised_by_luck() {
    let writes = "matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}";
    let cut = "faults: [{pause: {node: 1, every_s: 9, for_s: 0.1}}]\nmeasure: [staleness]";
    ends(1, "the load has no reads", &[OPEN, writes, cut, "expect: fresh"]);
    let one = "cluster: {replication: {r: 1, w: 1}}\nmeasure: [staleness]";
    ends(0, "by luck: R + W ≤ N allows stale reads", &[OPEN, one, "expect: stale_reads = 0"]);
}

#[test]
fn a_rate_with_too_few_operations_decides_nothing() {
    let short = "phases: {warm_up_s: 0, measure_s: 2}\nnetwork: {delay: exponential(2ms)}";
    let compared = "answer: {lowest: read.p99}\nmatrix: {quorum: [[1, 1], [2, 2]], rate: [8, 300]}";
    ends(3, "and it takes 69", &[short, compared, "repeats: 3"]);
    let highest = "answer: {highest: rate}\nmatrix: {rate: [8, 300]}\nrepeats: 3";
    let target = |ms: u32| format!("targets: [{{kind: read, percentile: 99, below_ms: {ms}}}]");
    ends(3, "and it takes 69", &[short, highest, &target(11)]);
    ends(0, "met all targets: 300", &[short, highest, &target(500)]);
}

#[test]
fn what_is_not_simulated_is_not_compared() {
    for axis in ["engine: [{lsm: {bloom_bits: 0}}, lsm]", "threads: [1, 8]"] {
        ends(2, "no threads and no storage engine", &[OPEN, &format!("matrix: {{{axis}}}")]);
    }
    ends(2, "would run the same", &[OPEN, "matrix: {load.connections: [1, 2]}"]);
}

#[test]
fn the_load_begins_when_all_simulated_nodes_see_each_other() {
    let lines = [
        "phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.2}\nload: {rate: 200}\nrepeats: 60",
        "cluster: {nodes: 5, replication: {n: 5, r: 5, w: 1}}",
        "network: {delay: exponential(2ms), ordered: false}\nexpect: failed = 0",
    ];
    ends(0, "failed no operation", &lines);
}

#[test]
fn a_load_without_any_operation_of_a_kind_keeps_no_limit_on_it() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 2}",
        "matrix:\n  workload:\n  - {base: a, field_count: 1}",
        "  - {name: rare, field_count: 1, proportions: {read: 0.999999, update: 0.000001}}",
        "expect: update.p99 < 5ms",
    ];
    ends(1, "only 0 of the kind `update`", &lines);
}

#[test]
fn reads_of_keys_that_nobody_writes_do_not_test_freshness() {
    let lines = [
        OPEN,
        "matrix: {workload: [{field_count: 1, proportions: {insert: 0.5, read: 0.5}}]}",
        "cluster: {replication: {r: 1, w: 1}}\nmeasure: [promises]",
    ];
    for expected in ["expect: stale_reads = 0", "expect: linearizable"] {
        ends(1, "had no reads after a write of their key", &[&lines[..], &[expected]].concat());
    }
}

#[test]
fn linearizable_keys_are_compared_only_if_the_load_has_some() {
    let axis = |prefix| format!("matrix: {{replication.linearizable: [[], ['{prefix}']]}}");
    let asked = "answer: {lowest: update.p50}\nrepeats: 3";
    ends(0, "plain keys has the lowest", &[OPEN, asked, &axis("")]);
    ends(2, "no key of the load begins with `lock/`", &[OPEN, asked, &axis("lock/")]);
    let all = "cluster: {replication: {linearizable: ['']}}\nmatrix: {quorum: [[1, 1], [3, 3]]}";
    ends(2, "whatever R and W are", &[OPEN, all]);
    let both = "matrix: {quorum: [[1, 1], [3, 3]], replication.linearizable: [[], ['']]}";
    ends(0, "of 3 choices", &[OPEN, asked, both]);
    let levels = "cluster: {replication: {linearizable: [user]}}\nmatrix:";
    ends(2, "whatever R and W", &[OPEN, levels, "  load.levels: [{read: one}, {read: all}]"]);
    let loads = "  quorum: [[2, 2], [1, 3]]\n  workload.key_prefix: [user, plain]";
    ends(2, "the keys of some loads are linearizable", &[OPEN, levels, loads]);
    let one = "cluster: {replication: {r: all, w: all, linearizable: ['']}}";
    ends(0, "R=2 W=2: read p50", &[OPEN, one]);
}

#[test]
fn updates_that_never_meet_do_not_show_that_none_is_lost() {
    let lines = [OPEN, "matrix: {workload: [{base: f, field_count: 1}]}", "measure: [promises]"];
    let lines = [&lines[..], &["expect: no_lost_updates"]].concat();
    ends(1, "had no concurrent updates of a key", &lines);
    let slow = "network: {delay: constant(20ms)}\ncluster: {strategies: {conflict: vector_clock}}";
    ends(0, "had no lost updates", &[&lines[..], &[slow]].concat());
}

#[test]
fn a_limit_on_a_share_needs_enough_operations() {
    ends(0, "kept failed operations below 1 %", &[OPEN, "repeats: 1\nexpect: failed < 1%"]);
    ends(1, "and it takes 3,000", &[OPEN, "repeats: 1\nexpect: failed < 0.1%"]);
    let stale = "measure: [staleness]\nanswer: {lowest: read.p50, where: stale_reads < 0.01%}";
    ends(3, "too few reads", &[OPEN, stale]);
}

#[test]
fn a_burst_after_the_trial_is_refused() {
    let load = "load: {rate: 100, shape: [{burst: {every_s: 10, for_s: 1, factor: 9}}]}";
    ends(2, "a first burst at 10 s, only after the trial", &[load, "phases: {measure_s: 10}"]);
}

#[test]
fn writes_that_survive_a_kill_unsynchronised_are_not_called_durable_without_a_word() {
    let lines = [
        OPEN,
        "cluster: {engine: {lsm: {sync: never}}}\nmeasure: [promises]\nexpect: durability",
        "faults: [{kill: {node: 1, at_s: 1, restart_after_s: 1}}]",
    ];
    ends(0, "A kill is no power failure", &lines);
}

#[test]
fn the_warm_up_keeps_no_promise_for_writes_that_all_fail() {
    let lines = [
        "load: {mode: closed, outstanding: 4}\nphases: {warm_up_s: 0.2, measure_s: 6}",
        "cluster: {replication: {r: 1, w: 3}}\nnetwork: {delay: constant(5ms)}",
        "faults: [{kill: {node: 3, at_s: 0}}]\nmeasure: [promises]\nexpect: read_your_writes",
    ];
    ends(1, "no write succeeded while it was measured", &lines);
}

#[test]
fn what_a_setup_cannot_promise_is_said() {
    let closed = "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 0.1}";
    let lines = [closed, "measure: [promises]\nexpect: linearizable"];
    ends(0, "by luck: only keys of `replication.linearizable`", &lines);
    for (setup, expected, said) in [
        ("{replication: {r: 1, w: 3}}", "monotonic_reads", "R below a majority does not promise"),
        ("{replication: {sloppy: true}}", "fresh", "`sloppy` allows stale reads"),
        ("{replication: {r: 3, w: 1}}", "read_your_writes", "W below a majority does not promise"),
        ("{engine: memory}", "durability", "No node was killed"),
    ] {
        let asked = format!("cluster: {setup}\nmeasure: [promises]\nexpect: {expected}");
        ends(0, said, &[closed, &asked]);
    }
    let counters = "cluster: {strategies: {conflict: {crdt: {type: g_counter}}}}";
    let lines = [closed, counters, "measure: [promises]\nexpect: monotonic_reads"];
    ends(2, "not judged of counters", &lines);
}

#[test]
fn operations_of_the_warm_up_are_no_chances_to_break_a_promise() {
    let slow = "load: {mode: closed, outstanding: 2}\nphases: {warm_up_s: 0.2, measure_s: 2}\n\
                faults: [{link: {delay: constant(400ms), at_s: 0}}]\nmeasure: [promises]";
    ends(1, "too few reads that could have broken it", &[slow, "expect: read_your_writes"]);
    let always = slow.replace("faults: [{link: {", "network: {").replace(", at_s: 0}}]", "}");
    ends(1, "too few operations", &[&always, "expect: {failed: 0}"]);
    let counters = "cluster: {strategies: {conflict: {crdt: {type: g_counter}}}}\n\
                    matrix: {workload: [{base: f, field_count: 1}]}";
    ends(1, "No verdict on lost updates", &[slow, counters, "expect: no_lost_updates"]);
}

#[test]
fn later_writes_do_not_hide_that_a_restart_has_lost_all() {
    let stops = (1..=3).map(|n| format!("- stop: {{node: {n}, at_s: 1, restart_after_s: 0.3}}\n"));
    let faults = "faults:\n".to_string() + &stops.collect::<String>();
    let load = "load: {rate: 500}\nphases: {warm_up_s: 0, measure_s: 5}";
    let lines = [load, "measure: [promises]\nexpect: durability", &faults];
    ends(1, "cannot show durability", &[&lines[..], &["cluster: {engine: memory}"]].concat());
    ends(0, "had no lost writes", &lines);
    let blind = "matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}";
    ends(1, "each key was written first", &[&lines[..], &[blind]].concat());
    let earlier = "- stop: {node: 1, at_s: 0.1, restart_after_s: 0.2}";
    let later = "matrix: {workload: [{base: c, field_count: 1, \
                 later: [{from_s: 0.8, proportions: {read: 0, update: 1}}]}]}";
    ends(1, "each key was written first", &[&lines[..], &[earlier, later]].concat());
    let memory = [load, "measure: [promises]\ncluster: {engine: memory}", &faults];
    ends(3, "No verdict", &[&memory[..], &["answer: {lowest: lost_writes}"]].concat());
    let inserts = "matrix: {workload: [{base: d, field_count: 1}]}\nexpect: lost_writes < 999";
    ends(0, "Passed: every choice", &[&memory[..], &[inserts]].concat());
    ends(0, "may have lost writes", &memory);
    let both = "measure: [promises]\nanswer: {lowest: lost_writes}\nrepeats: 3
matrix: {records: [300], engine: [lsm, memory]}";
    ends(0, "answer lsm ", &[OPEN, both, &faults]);
    let some = "matrix: {records: [300]}\nexpect: lost_writes < 100";
    ends(1, "cannot show durability", &[&memory[..], &[some]].concat());
}

#[test]
fn later_writes_do_not_hide_what_a_wrong_clock_has_lost() {
    let lines = [
        "load: {rate: 300}\nphases: {warm_up_s: 0, measure_s: 10}\nmeasure: [promises]",
        "cluster: {replication: {r: 3, w: 1}}\nexpect: durability\nfaults:",
        "- clock: {node: 2, ahead_ms: 3000, at_s: 0.6, for_s: 2}",
        "- partition: {shape: node, node: 2, at_s: 0.5, for_s: 2}",
    ];
    ends(1, "writes were gone", &lines);
    let blind = "matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}";
    ends(1, "a wrong clock can lose writes", &[&lines[..], &[blind]].concat());
    let sloppy = lines
        .join("\n")
        .replace("replication: {r: 3, w: 1}", "nodes: 4, replication: {sloppy: true}");
    ends(1, "a wrong clock can lose writes", &[&sloppy, blind]);
    ends(1, "a wrong clock can lose writes", &[&sloppy, &blind.replace("update", "insert")]);
}

#[test]
fn two_trials_that_agree_make_no_median_sure() {
    let quorums = "matrix: {quorum: [[1, 1], [3, 3]]}\nanswer: {lowest: read.p50}";
    ends(3, "fewer than 3 trials", &[OPEN, quorums, "repeats: 2"]);
    let loads = quorums.replace("{quorum", "{nodes: [3, 4], quorum");
    ends(3, "fewer than 3 trials", &[OPEN, &loads, "repeats: 2"]);
    let each = ["cluster: {replication: {r: 1}}", "cluster: {replication: {r: 1}, nodes: 9}"];
    let any = "load: {rate: 100, route: any}\nphases: {warm_up_s: 0, measure_s: 1}\nrepeats: 2";
    cannot_guard("read.p50 > 1.5x", "chance cannot be told", &[any], each);
}

#[test]
fn a_choice_must_do_what_is_asked_with_each_list_of_faults() {
    let axis =
        |node| format!("matrix:\n  faults: [none: [], dead: [kill: {{node: {node}, at_s: 1}}]]");
    let rest = "  quorum: [[1, 3]]\nexpect: {failed: 0}";
    ends(1, "(faults dead, 1 of 1 trials)", &[OPEN, &axis(1), rest]);
    ends(0, "failed no operation", &[OPEN, &axis(1), rest, "only: [faults=none]"]);
    ends(2, "matrix.faults: dead[0].kill.node: found 9", &[OPEN, &axis(9)]);
    ends(2, "that have a name", &[OPEN, "matrix: {faults: [[]]}"]);
    ends(2, "one of the two", &[OPEN, &axis(1), "faults: [kill: {node: 2, at_s: 1}]"]);
}

#[test]
fn stale_reads_of_one_forgetful_node_are_no_lost_writes() {
    let lines = [
        OPEN,
        "cluster: {replication: {r: 1, w: 3}}\nmeasure: [promises]\nfaults:",
        "- disk: {node: 1, ignores_syncs: true, at_s: 0}",
        "- kill: {node: 1, at_s: 2, restart_after_s: 0.01}",
        "expect: [durability, stale_reads > 0]",
    ];
    ends(0, "had no lost writes", &lines);
}

#[test]
fn trials_without_faults_do_not_vouch_for_those_that_mostly_fail() {
    let dead = "kill: {node: 1, at_s: 0.2}, kill: {node: 2, at_s: 0.2}";
    let axis = format!("matrix: {{faults: [none: [], dead: [{dead}]]}}");
    ends(3, "operations with the faults `dead`", &[OPEN, &axis, "answer: {lowest: read.p50}"]);
}

#[test]
fn some_loads_may_lack_the_deaths_or_the_writes_that_others_have() {
    let axis = "matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 0.2}]], 
  workload: [{base: a, field_count: 1}, {base: c, field_count: 1}]}
load: {rate: 50}\nphases: {warm_up_s: 0, measure_s: 15}\nmeasure: [detection]";
    ends(0, "detection time", &[axis, "answer: {lowest: detection_time_s, where: write.p50 < 1s}"]);
    ends(0, "Passed: every choice", &[axis, "expect: detection_time_s < 15"]);
    ends(1, "faults dead", &[axis, "expect: detection_time_s < 1"]);
    ends(2, "no workload has operations of the kind `delete`", &[axis, "expect: delete.p50 < 1s"]);
}

#[test]
fn a_node_that_stays_dead_hides_no_lost_writes() {
    let faults = "measure: [promises]\nexpect: durability\nfaults:
- disk: {node: 1, ignores_syncs: true, at_s: 0, for_s: 1.5}
- partition: {shape: node, node: 1, at_s: 0, for_s: 1.5}
- kill: {node: 1, at_s: 1}";
    let load = "load: {rate: 200}\nphases: {warm_up_s: 0, measure_s: 6}";
    ends(1, "cannot show durability", &[load, "cluster: {replication: {r: 1, w: 1}}", faults]);
    ends(0, "had no lost writes", &[load, faults]);
    let weak = "cluster: {replication: {r: 1, w: 1}}";
    let honest = faults.replace("ignores_syncs: true", "slow: constant(1ms)");
    ends(0, "Dead nodes were started again", &[load, weak, &honest]);
    let mix = |mix| format!("matrix: {{workload: [{{field_count: 1, proportions: {{{mix}}}}}]}}");
    ends(1, "enough nodes forgot", &[load, weak, &mix("update: 1"), faults]);
    ends(1, "wanted none", &[load, weak, &mix("insert: 1"), faults]);
    let counters = weak.replace("}}", "}, strategies: {conflict: {crdt: {type: g_counter}}}}");
    let unknown = "- link: {messages: ack, loss: 0.3, at_s: 4}";
    let far = "matrix: {nodes: [5], load.route: [any]}";
    ends(1, "losses may be hidden", &[load, &counters, far, faults, unknown]);
}

#[test]
fn counters_with_deletes_are_refused_before_they_cannot_be_judged() {
    let counters = "cluster: {strategies: {conflict: {crdt: {type: g_counter}}}}
matrix: {workload.proportions: [{update: 0.5, delete: 0.5}]}\nmeasure: [promises]";
    ends(2, "a counter that is deleted", &[OPEN, counters, "expect: durability"]);
}

#[test]
fn one_forgetful_acceptor_is_enough_to_lose_a_linearizable_write() {
    let lines = [
        "cluster: {replication: {linearizable: [user1, user2]}}\nload: {rate: 200}",
        "phases: {warm_up_s: 0, measure_s: 25}\nmeasure: [promises]\nexpect: durability\nfaults:",
        "- partition: {shape: node, node: 3, at_s: 1, for_s: 9}",
        "- disk: {node: 1, ignores_syncs: true, at_s: 6, for_s: 4}",
        "- kill: {node: 1, at_s: 9.5, restart_after_s: 1}",
        "- partition: {shape: node, node: 2, at_s: 10, for_s: 8}",
    ];
    ends(1, "enough nodes forgot", &lines);
}

#[test]
fn a_load_with_tokens_leaves_no_siblings_by_itself_and_deletes_whole_keys() {
    let cluster = "cluster: {strategies: {conflict: {vector_clock: {max_siblings: MOST}}}}
phases: {warm_up_s: 0, measure_s: 1}\nmeasure: [promises]\nnetwork: {delay: exponential(2ms)}
matrix: {workload.proportions: [{read: 0.3, update: 0.5, delete: 0.2}]}
expect: [durability, read_your_writes, stale_reads = 0, failed = 0]";
    for (clients, siblings) in [(1, "1"), (8, "100")] {
        let load = format!("load: {{mode: closed, outstanding: {clients}, context: last_seen}}");
        ends(0, "had no lost writes", &[&cluster.replace("MOST", siblings), &load]);
    }
}

#[test]
fn a_closed_loop_that_waits_from_the_warm_up_to_the_end_is_failing() {
    let lines = [
        "load: {mode: closed, outstanding: 8}\nphases: {warm_up_s: 0.2, measure_s: 1}",
        "network: {delay: exponential(3ms), loss: 0.2}\nmatrix: {quorum: [[3, 1]]}",
        "expect: read.p50 < 9s",
    ];
    ends(1, "FAILING", &lines);
}

#[test]
fn a_finished_run_can_be_asked_something_else() {
    let folder = tempfile::tempdir().unwrap();
    let lines = "repeats: 3\nnetwork: {delay: exponential(2ms)}\nanswer: {lowest: read.p50}
matrix: {quorum: [[1, 3], [3, 1]]}";
    let ran = experiment(folder.path(), &format!("{BASE}{OPEN}\n{lines}")).output().unwrap();
    assert!(String::from_utf8_lossy(&ran.stdout).contains("R=1 W=3 has the lowest read p50"));
    let ask = |answer: &str| {
        let mut report = Command::new(PROGRAM);
        report.arg("report").arg(folder.path().join("results/x")).args(["--answer", answer]);
        let output = report.output().unwrap();
        String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output)
    };
    let said = ask("{cheapest: update.p50}");
    assert!(said.contains("R=3 W=1 is the cheapest"), "{said}");
    let said = ask("{lowest: lost_writes}");
    assert!(said.contains("measure") && !said.contains("how sure"), "{said}");
    let said = ask("{lowest: read.max}");
    assert!(said.contains("--answer: `max` is no percentile"), "{said}");
}

#[test]
fn what_no_node_starts_with_is_not_simulated() {
    let matrix = "matrix: {timing.heartbeat_interval_ms: [500, 9000]}";
    ends(2, "down between two heartbeats", &[OPEN, matrix]);
}

#[test]
fn one_draw_of_tokens_does_not_decide_between_partitionings() {
    let lines = "cluster: {nodes: 7}\nrepeats: 5\nanswer: {lowest: failed}
faults: [kill: {node: 1, at_s: 0.5}, kill: {node: 2, at_s: 0.5}]
matrix: {records: [500], strategies.partitioning: [vnodes, hash_slots]}";
    ends(
        3,
        "No verdict between",
        &["load: {rate: 500}\nphases: {warm_up_s: 0, measure_s: 3}", lines],
    );
}

#[test]
fn what_a_winner_has_paid_with_is_said() {
    let rounds = "load: {mode: none}\nphases: {measure_s: 20}\nmeasure: [gossip]
faults: [kill: {node: 1, at_s: 2, restart_after_s: 2}]\nanswer: {lowest: rounds_to_inform_all}
matrix: {timing.gossip_interval_ms: [200, 2000]}";
    ends(3, "fewer may take longer", &[rounds]);
    let narrow = "network: {bytes_per_s: 50000}\nphases: {warm_up_s: 0, measure_s: 2}\nrepeats: 3
measure: [staleness]\nanswer: {highest: rate}
matrix: {rate: [200, 4000], quorum: [[1, 1], [2, 2]]}";
    ends(0, "of its reads were stale", &[narrow]);
    ends(0, "updates are blind", &[OPEN, "matrix: {strategies.conflict: [lww, vector_clock]}"]);
}

#[test]
fn copies_that_a_slow_link_holds_back_die_with_their_sender() {
    let lines = [
        OPEN,
        "cluster: {replication: {r: 1, w: 1}, engine: memory}\nmeasure: [promises]",
        "expect: durability\nfaults:\n- link: {from: 1, delay: constant(300ms), at_s: 0}",
        "- kill: {node: 1, at_s: 3.95}",
    ];
    ends(1, "Failed: R=1 W=1: lost", &lines);
}

#[test]
fn a_closed_loop_keeps_no_limit_on_failures_by_asking_less_while_it_fails() {
    let lines = [
        "load: {mode: closed, outstanding: 2}\nphases: {warm_up_s: 0, measure_s: 2}",
        "cluster: {timing: {write_timeout_ms: 20}}\nexpect: failed < 9%",
        "faults:\n- link: {delay: constant(20ms), at_s: 0.5, for_s: 1}",
        "- clock: {node: 1, ahead_ms: 1, at_s: 0}",
    ];
    ends(1, "hides what faults do to the share of failed", &lines);
}

#[test]
fn a_closed_loop_keeps_a_limit_on_failures_only_if_they_took_little_of_its_time() {
    let lines = |faults: &str| {
        format!(
            "load: {{mode: closed, outstanding: 2}}\nphases: {{warm_up_s: 0, measure_s: 2}}\n\
             cluster: {{timing: {{write_timeout_ms: 20, read_timeout_ms: 20}}}}\n\
             matrix: {{quorum: [[3, 3]]}}\nexpect: failed < 5%\nfaults: [{faults}]"
        )
    };
    let loss = |at_s, for_s| format!("link: {{loss: 1, at_s: {at_s}, for_s: {for_s}}}");
    let often = [0.16, 0.56, 0.96, 1.36].map(|at_s| loss(at_s, 0.08)).join(", ");
    ends(1, "hides what faults do to the share of failed", &[&lines(&often)]);
    ends(0, "This is a closed loop", &[&lines(&loss(1.0, 0.005)).replace("5%", "20%")]);
}

#[test]
fn a_closed_loop_that_only_stalls_keeps_no_limit_on_failures() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 2}",
        "faults: [link: {delay: constant(100ms), at_s: 1, for_s: 0.5}]\nexpect: failed < 1%",
    ];
    ends(1, "hides what faults do to the share of failed", &lines);
}

#[test]
fn clients_that_wait_through_a_fault_test_only_what_the_quorum_promises() {
    let setup = "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 4}\n\
                 network: {delay: constant(2ms)}\nmatrix: {quorum: [[3, 2]]}\nmeasure: [promises]\n\
                 faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 1}]";
    ends(1, "waited through the fault `partition", &[setup, "expect: durability"]);
    let loads = setup.replace("[[3, 2]]", "[[1, 3]], workload.base: [a, c]");
    ends(1, "Offer a `rate`", &[&loads, "expect: durability"]);
    ends(0, "Passed", &[setup, "expect: [read_your_writes, 'stale_reads = 0']"]);
    let each = ["cluster: {nodes: 4}", "cluster: {nodes: 4, replication: {sloppy: true}}"];
    cannot_guard(
        "broken_read_your_writes > 1x",
        "waited through the fault",
        &[setup, "repeats: 3"],
        each,
    );
}

#[test]
fn a_fault_of_writes_meets_those_of_paxos() {
    let lines = [
        OPEN,
        "cluster: {replication: {linearizable: ['']}}\nexpect: write.p50 > 20ms",
        "faults: [link: {messages: write, delay: constant(20ms), at_s: 0}]",
    ];
    ends(0, "Passed", &lines);
}

#[test]
fn a_spinning_disk_commits_slower_than_an_ssd() {
    for disk in ["disk: {commit: lnkd_ssd}", "faults: [disk: {node: 1, slow: lnkd_ssd, at_s: 0}]"] {
        let alone = "cluster: {nodes: 1, replication: {n: 1}}\nexpect: write.p90 < 4ms";
        ends(0, "Passed", &[OPEN, alone, disk]);
        ends(1, "wanted below 4", &[OPEN, alone, &disk.replace("ssd", "disk")]);
    }
}

#[test]
fn a_constant_rate_meets_the_stops_of_a_slow_processor() {
    let lines = [
        "load: {rate: 50}\nphases: {warm_up_s: 0, measure_s: 10}\nexpect: read.p99 < 5ms",
        "faults: [cpu: {node: 1, share: 0.5, at_s: 0.005}]",
    ];
    ends(1, "wanted below 5", &lines);
}

#[test]
fn updates_on_both_sides_of_a_partition_are_concurrent() {
    let lines = [
        "load: {rate: 200}\nphases: {warm_up_s: 0, measure_s: 2}\nmeasure: [promises]",
        "cluster: {strategies: {conflict: vector_clock}}\nexpect: no_lost_updates",
        "matrix: {quorum: [[1, 1]], workload: [{base: f, field_count: 1}]}",
        "faults: [partition: {shape: halves, at_s: 0.2, for_s: 1.5}]",
    ];
    ends(0, "Passed: every choice", &lines);
}

#[test]
fn a_loser_of_a_closed_loop_is_not_said_to_keep_a_limit_that_its_stalls_hide() {
    let lines = [
        "load: {mode: closed, outstanding: 2}\nphases: {warm_up_s: 0, measure_s: 3}\nrepeats: 3",
        "network: {delay: constant(2ms)}\nmatrix: {quorum: [[1, 1], [1, 3]]}",
        "faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 1}]",
        "answer: {highest: rate, where: 'failed < 5%'}",
    ];
    ends(0, "that are not ruled out; it kept failed", &lines);
}

#[test]
fn a_clear_loser_that_is_untested_withholds_no_verdict() {
    let lines = [
        "load: {mode: closed, outstanding: 2}\nphases: {warm_up_s: 0.3, measure_s: 3}\nrepeats: 3",
        "network: {delay: constant(2ms)}\nmatrix: {quorum: [[2, 2], [3, 3]]}",
        "faults: [link: {from: 1, to: 2, loss: 1, at_s: 1, for_s: 1}]",
        "measure: [promises, messages]",
        "answer: {lowest: request_messages_per_operation, where: durability}",
    ];
    ends(0, "not ruled out; it had no lost writes", &lines);
}

#[test]
fn no_guard_on_failures_passes_while_a_closed_loop_stalls() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 6}\nrepeats: 3",
        "network: {delay: constant(5ms)}",
        "faults: [link: {delay: constant(100ms), at_s: 1, for_s: 0.3}]",
    ];
    cannot_guard("failed > 1x", "a closed loop hides", &lines, ["", ""]);
    let disks = ["", "disk: {commit: constant(20ms)}"];
    cannot_guard("update.p50 > 1.5x", "a closed loop hides", &lines, disks);
}

#[test]
fn an_untested_choice_is_not_named_for_the_load_at_which_it_leads() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0.3, measure_s: 3}\nrepeats: 3",
        "network: {delay: constant(1ms)}\ncluster: {nodes: 5}\nmeasure: [promises, messages]",
        "faults: [partition: {shape: halves, at_s: 1.5}]",
        "answer: {lowest: request_messages_per_operation, where: read_your_writes}",
        "matrix: {replication: [{n: 5, r: 1, w: 5}, {n: 3, r: 2, w: 1}], workload.base: [b, a]}",
    ];
    ends(3, "R=2 W=1 had clients that waited", &lines);
}

#[test]
fn the_replay_of_a_simulation_says_that_it_is_the_same() {
    let folder = tempfile::tempdir().unwrap();
    let faults = "faults: [kill: {node: 1, at_s: 1}]\nmeasure: [promises]\nrepeats: 2";
    experiment(folder.path(), &format!("{BASE}{OPEN}\n{faults}")).output().unwrap();
    let mut replay = Command::new(PROGRAM);
    let output = replay.args(["replay", "results/x"]).current_dir(&folder).output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.contains("Reproduced: each of 2 trials"), "{text}{}", stderr(&output));
    assert!(output.status.success());

    let mut again = Command::new(PROGRAM);
    let output = again.args(["replay", "results/x"]).current_dir(&folder).output().unwrap();
    assert!(stderr(&output).contains("has several runs"), "{output:?}");

    // As if another build had measured it.
    let run = std::fs::read_dir(folder.path().join("results/x")).unwrap().next().unwrap().unwrap();
    std::fs::remove_file(run.path().join("SHA256SUMS")).unwrap();
    let spec = std::fs::read_to_string(run.path().join("spec.yaml")).unwrap();
    std::fs::write(run.path().join("spec.yaml"), spec.replace("seed: 1\n", "seed: 2\n")).unwrap();
    let mut replay = Command::new(PROGRAM);
    let output = replay.arg("replay").arg(run.path()).current_dir(&folder).output().unwrap();
    let is_said = String::from_utf8_lossy(&output.stdout).contains("Not reproduced");
    assert!(is_said && output.status.code() == Some(1), "{output:?}");
}

#[test]
fn a_rival_that_is_far_slower_loses_whether_or_not_it_missed_a_limit() {
    let lines = [
        "load: {mode: closed, outstanding: 1}\nphases: {warm_up_s: 0, measure_s: 5}\nrepeats: 4",
        "network: {delay: constant(5ms)}\nmatrix: {quorum: [[1, 1], [2, 2]]}",
        "faults: [{kill: {node: 1, at_s: 1}}, {kill: {node: 2, at_s: 1}}]\nanswer: {highest: rate}",
    ];
    ends(0, "R=1 W=1 is the only one", &lines);
}

#[test]
fn updates_that_are_too_short_to_be_judged_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let base = BASE.replace("field_count: 1", "field_count: 10, update: field");
    let yaml =
        format!("{base}{OPEN}\nmeasure: [promises]\nmatrix: {{workload.field_length: [99, 20]}}");
    let output = experiment(folder.path(), &yaml).output().unwrap();
    assert!(stderr(&output).contains("allowed: fields of at least 28 bytes"), "{output:?}");
}

#[test]
fn a_closed_loop_beside_a_fault_keeps_no_limit_on_stale_reads() {
    let lines = [
        "load: {mode: closed, outstanding: 2}\nphases: {warm_up_s: 0, measure_s: 1}",
        "cluster: {replication: {r: 1, w: 1}}\nmeasure: [staleness]\nexpect: stale_reads < 90%",
        "faults: [link: {node: 3, delay: constant(20ms), at_s: 0.2, for_s: 0.5}]",
    ];
    ends(1, "a closed loop hides what faults do to the stale reads", &lines);
}

#[test]
fn refusing_stale_updates_rules_no_better_choice_out_unasked() {
    let setup = "load: {rate: 200}\nphases: {warm_up_s: 0, measure_s: 3}\nrepeats: 3
network: {delay: exponential(3ms)}\nmeasure: [promises]
matrix: {replication.linearizable: [[], ['']], workload: [{base: f, field_count: 1}]}";
    ends(3, "ruled out for refusing stale updates", &[setup, "answer: {lowest: read.p50}"]);
    let all_fail =
        "faults: [link: {loss: 1, at_s: 1, for_s: 0.05}]\nanswer: {lowest: lost_updates}";
    ends(3, "ruled out for refusing stale updates", &[setup, all_fail]);
    let some = setup.replace("[[], ", "[[user1], ");
    ends(3, "ruled out for refusing stale updates", &[&some, "answer: {lowest: read.p50}"]);
    ends(0, "is the only one", &[setup, "answer: {lowest: read.p50, where: no_lost_updates}"]);
}

#[test]
fn no_guard_on_costs_fails_against_a_run_that_refused_its_writes() {
    let lines = [
        "load: {rate: 30}\nphases: {warm_up_s: 0, measure_s: 12}",
        "matrix: {quorum: [[1, 3]]}\nmeasure: [messages]\nrepeats: 3",
    ];
    let dead = "faults: [kill: {node: 1, at_s: 0}]";
    cannot_guard("request_messages_per_operation > 1.5x", "more failed in the", &lines, [dead, ""]);
}

#[test]
fn an_outage_is_not_blamed_on_refused_updates() {
    let setup = "load: {rate: 200}\nphases: {warm_up_s: 0, measure_s: 10}\nrepeats: 3
network: {delay: exponential(3ms)}\nmeasure: [promises]\nanswer: {lowest: lost_updates}
cluster: {replication: {r: 1, w: 2}}\nfaults: [link: {loss: 1, at_s: 5, for_s: 4}]
matrix:\n  replication.linearizable: [[], ['']]
  workload: [{field_count: 1, proportions: {read: 0.8, read_modify_write: 0.2}}]";
    ends(0, "plain keys is the only one", &[setup]);
}

#[test]
fn a_short_deadline_holds_at_a_round_rate() {
    let slow = "network: {delay: constant(6ms)}\nexpect: failed < 1%";
    ends(1, "wanted below 1", &[OPEN, slow, "cluster: {timing: {read_timeout_ms: 10}}"]);
    ends(0, "Passed", &[OPEN, slow, "cluster: {timing: {read_timeout_ms: 13}}"]);
}

#[test]
fn a_few_earlier_failures_do_not_excuse_a_tenfold_median() {
    let lines = [OPEN, "repeats: 3\ncluster: {timing: {read_timeout_ms: 100}}"];
    let lossy = "network: {delay: constant(1ms)}\nfaults: [link: {loss: 1, at_s: 1, for_s: 0.3}]";
    let each = [lossy, "network: {delay: constant(10ms)}"];
    guard_ends(1, "read.p50 > 2x", "more than 2 times", &lines, each);
    cannot_guard("read.p97 > 2x", "more failed in the", &lines, each);
}

const CONTENDED: &str = "measure: [promises]\nrepeats: 5\nphases: {warm_up_s: 0, measure_s: 3}
matrix:\n  workload: [{base: f, field_count: 1}]";

#[test]
fn a_slow_run_does_not_pass_a_guard_by_doing_fewer_updates() {
    let lines = ["load: {mode: closed, outstanding: 8}", CONTENDED];
    let [quick, slow] = ["network: {delay: constant(5ms)}", "network: {delay: constant(20ms)}"];
    cannot_guard("lost_updates > 1x", "a run that does less", &lines, [quick, slow]);
    cannot_guard("lost_updates > 1.5x", "a run that does less", &lines, [slow, quick]);
}

#[test]
fn a_cell_with_faults_does_not_excuse_the_first_failures_of_another_one() {
    let lines = [
        "load: {mode: closed, outstanding: 8}\nphases: {warm_up_s: 0, measure_s: 2}\nrepeats: 5",
        "network: {delay: exponential(3ms)}",
        "matrix: {faults: [none: [], dead: [kill: {node: 1, at_s: 1}]]}",
    ];
    let each = ["", "cluster: {timing: {write_timeout_ms: 5}}"];
    guard_ends(1, "failed > 2x", "more than 2 times", &lines, each);
}

#[test]
fn what_seldom_breaks_a_promise_does_not_beat_what_refuses_to() {
    let lines = [
        "load: {rate: 200}\ncluster: {replication: {r: 1, w: 3}}",
        "network: {delay: exponential(3ms)}\nanswer: {lowest: broken_linearizability}",
        CONTENDED,
        "  replication.linearizable: [[], ['']]",
    ];
    ends(3, "ruled out for refusing stale updates", &lines);
}

#[test]
fn a_rare_kind_of_write_does_not_rank_all_writes_but_can_miss_a_limit() {
    let setup =
        "network: {delay: exponential(5ms)}\nrepeats: 3\nmatrix:\n  quorum: [[2, 2], [3, 1]]
  workload: [{field_count: 1, proportions: {update: 0.9, read_modify_write: 0.1}}]";
    ends(0, "R=3 W=1 has the lowest write p50", &[OPEN, setup, "answer: {lowest: write.p50}"]);
    ends(1, "read modify write p50", &[OPEN, setup, "expect: write.p50 < 3ms"]);
}

#[test]
fn a_delete_that_removes_the_newer_sibling_makes_no_read_stale() {
    let setup = "cluster: {nodes: 5, strategies: {conflict: vector_clock}}\nload: {rate: 2000}
phases: {warm_up_s: 0, measure_s: 4}\nnetwork: {delay: exponential(10ms), ordered: false}
measure: [promises]\nexpect: [stale_reads = 0, durability]\nmatrix:
  workload: [{field_count: 1, proportions: {read: 0.5, update: 0.3, delete: 0.2}}]";
    ends(0, "Passed", &[setup, "  quorum: [[3, 1]]"]);
    ends(1, "stale reads", &[setup, "  quorum: [[1, 1]]"]);
}

#[test]
fn vector_clocks_lose_no_updates_beside_deletes_and_stale_reads() {
    let setup = "load: {mode: closed, outstanding: 8}\nphases: {warm_up_s: 0, measure_s: 0.5}
measure: [promises]\nexpect: no_lost_updates\nmatrix:\n  quorum: [[1, 1]]
  workload.proportions: [{read: 0.5, read_modify_write: 0.4, delete: 0.1}]";
    ends(0, "Passed", &[setup, "  strategies.conflict: [vector_clock]"]);
    ends(1, "updates, wanted none", &[setup, "  strategies.conflict: [lww]"]);
}

#[test]
fn a_long_warm_up_of_the_earlier_run_does_not_excuse_lost_updates() {
    let lines = ["load: {rate: 500}\nmeasure: [promises]\nrepeats: 3
network: {delay: exponential(5ms)}\nmatrix: {workload.base: [f]}"];
    let each = ["phases: {warm_up_s: 4, measure_s: 2}", "phases: {warm_up_s: 0, measure_s: 2}"];
    cannot_guard("lost_updates > 1.2x", "a run that does less", &lines, each);
    let as_long = ["phases: {warm_up_s: 0, measure_s: 6}", each[0]];
    cannot_guard("lost_updates > 1.5x", "a run that does less", &lines, as_long);
}

#[test]
fn a_load_at_which_both_leaders_fail_nothing_withholds_no_verdict() {
    let setup = "cluster: {nodes: 6}\nfaults: [kill: {node: dc1, at_s: 1}]\nrepeats: 5
matrix: {data_centers: [2, 3], replication.n: [3, 4, 5]}\nanswer: {lowest: failed}";
    ends(0, "Sure", &[OPEN, setup]);
}

#[test]
fn a_run_that_does_too_little_to_read_stale_data_passes_no_guard() {
    let lines = ["cluster: {replication: {r: 1, w: 2}}\nload: {mode: closed, outstanding: 4}
phases: {warm_up_s: 0, measure_s: 2}\nmeasure: [promises]\nrepeats: 3"];
    let each = ["network: {delay: exponential(1ms)}", "network: {delay: constant(30ms)}"];
    cannot_guard("stale_reads > 1.1x", "a run that does less", &lines, each);
}

#[test]
fn a_rare_kind_of_write_neither_fails_nor_is_too_rare_for_all_writes() {
    let setup = "network: {delay: exponential(5ms)}\nrepeats: 5\nload: {rate: 500}
phases: {warm_up_s: 0, measure_s: 2}\nmatrix:
  workload: [{field_count: 1, proportions: {update: 0.995, delete: 0.005}}]
  load.levels: [{update: one, delete: all}, {update: quorum}]";
    ends(0, "has the lowest", &[setup, "answer: {lowest: write.p99}"]);
    let dead =
        "faults: [kill: {node: 3, at_s: 0}]\nanswer: {lowest: write.p50, where: failed < 5%}";
    ends(0, "of 2 choices, which both", &[setup, dead]);
}

#[test]
fn a_wrong_value_of_the_command_line_is_not_blamed_on_the_file() {
    let folder = tempfile::tempdir().unwrap();
    let mut run = experiment(folder.path(), &format!("{BASE}{OPEN}"));
    let said = stderr(&run.args(["--set", "load.rate=-1"]).output().unwrap());
    assert!(said.contains("--set load.rate=-1") && !said.contains(".yaml"), "{said}");
}

#[test]
fn a_few_short_trials_without_mistakes_pass_no_guard() {
    let lines = ["load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 30}"];
    let each = ["repeats: 12\nnetwork: {loss: 0.25}", "repeats: 1"];
    let detector = "cluster: {strategies: {detection: heartbeat}}
faults: [kill: {node: 1, at_s: 20}]";
    cannot_guard("mistakes_per_peer_hour > 1.5x", "does less", &[lines[0], detector], each);
}

#[test]
fn a_decision_that_ends_all_losses_explains_them() {
    let setup = "load: {rate: 500}\nphases: {warm_up_s: 0, measure_s: 1}\nmeasure: [promises]
network: {delay: exponential(5ms)}\nrepeats: 3\nanswer: {lowest: lost_updates}
matrix: {workload.base: [f], quorum: [[1, 3], [2, 2]], strategies.conflict: [lww, vector_clock]}";
    ends(3, "what was lost, strategies.conflict explains", &[setup]);
}

#[test]
fn a_longer_run_does_not_dilute_a_fault_for_a_guard() {
    let lines = ["load: {rate: 100}\nrepeats: 4\nmatrix: {quorum: [[3, 3]]}
faults: [partition: {shape: node, at_s: 0, for_s: 2}]"];
    let [short, long] = ["phases: {measure_s: 4}", "phases: {measure_s: 12}"];
    cannot_guard("failed > 1.5x", "a fault weighs less", &lines, [short, long]);
    cannot_guard("failed > 1.5x", "a fault weighs less", &lines, [long, short]);
}

#[test]
fn a_limit_on_stale_reads_that_even_arrivals_keep_is_called_lucky() {
    let setup = "matrix: {quorum: [[1, 1]]}\nmeasure: [staleness]";
    let answer = "answer: {lowest: read.p50, where: stale_reads < 5%}";
    ends(0, "`arrival: poisson`", &[OPEN, setup, answer]);
    ends(0, "by luck", &[OPEN, setup, "expect: stale_reads < 5%"]);
}

#[test]
fn copies_that_differ_by_a_lossy_network_are_said_to_need_time() {
    let setup = "network: {loss: 0.2}\nmeasure: [promises]\nexpect: convergence";
    ends(1, "may need more time", &[OPEN, setup]);
}

#[test]
fn a_guard_that_is_written_as_a_wish_is_refused() {
    cannot_guard("read.p99 < 1.1x", "a guard says what fails", &[OPEN], ["", ""]);
}

#[test]
fn slow_answers_beside_blind_writes_hide_no_lost_updates() {
    let setup = "load: {rate: 1000, arrival: poisson}\nphases: {warm_up_s: 0, measure_s: 2}
faults: [disk: {node: 3, at_s: 0, slow: constant(400ms)}]\nnetwork: {delay: exponential(1ms)}
measure: [promises]\nexpect: no_lost_updates\nmatrix:\n  quorum: [[2, 3]]
  workload.proportions: [{read: 0.2, read_modify_write: 0.5, update: 0.3}]";
    ends(1, "updates, wanted none", &[setup]);
}

#[test]
fn a_winner_that_fails_through_a_short_fault_is_said_to() {
    let setup = "load: {rate: 50}\nphases: {measure_s: 200}\nrepeats: 3
faults: [kill: {node: 1, at_s: 3, restart_after_s: 1.2}]
matrix: {quorum: [[1, 3], [2, 2]], workload.proportions: [{read: 0.92, update: 0.08}]}";
    for asked in ["answer: {lowest: read.p50}", "expect: [write.p50 < 20ms]"] {
        ends(0, "100 % of the writes failed with R=1 W=3", &[setup, asked]);
    }
}

#[test]
fn neither_a_load_without_mistakes_nor_a_young_one_takes_the_verdict_on_their_length() {
    let setup = "load: {mode: none}\nphases: {measure_s: 100}\nrepeats: 40\nmeasure: [detection]
network: {delay: exponential(20ms)}\nanswer: {lowest: mistake_duration_s}
matrix:\n  network.loss: [0, 0.1]\n  strategies.detection:
  - heartbeat: {suspect_after_ms: 1300, down_after_ms: 1800}
  - heartbeat: {suspect_after_ms: 1300, down_after_ms: 3200}";
    ends(0, "1800 has the lowest mean mistake duration", &[setup]);
}

#[test]
fn with_faults_highest_rates_need_runs_of_one_length() {
    let each = ["phases: {measure_s: 8}", "phases: {measure_s: 4}"];
    let rates = "matrix: {rate: [50, 55]}\nanswer: {highest: rate}
faults: [link: {delay: constant(5ms), at_s: 1, for_s: 1}]";
    cannot_guard("rate < 0.8x", "the same `phases`", &[rates], each);
}

#[test]
fn mistakes_that_never_end_are_neither_short_nor_absent() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nrepeats: 3";
    let cut = "phases: {measure_s: 10}\nfaults: [partition: {shape: halves, at_s: 5}]";
    ends(1, "unended", &[setup, cut, "expect: [mistake_duration_s < 3]"]);
    let deaf = "phases: {warm_up_s: 20, measure_s: 200}\nnetwork: {loss: 1}";
    ends(1, "because of lasting mistakes", &[setup, deaf, "expect: [mistakes_per_peer_hour < 5]"]);
}

#[test]
fn a_btree_that_is_killed_unsynchronised_is_not_called_durable() {
    let setup = "cluster: {engine: {btree: {sync: interval}}, replication: {r: 1, w: 1}}
measure: [promises]\nexpect: durability\nfaults: [kill: {node: 1, at_s: 1, restart_after_s: 0.3}]";
    ends(1, "enough nodes forgot data", &[OPEN, setup]);
}

#[test]
fn a_paused_observer_must_detect_a_death_too() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 30}
faults: [pause: {node: 2, at_s: 4.9, for_s: 6}, kill: {node: 1, at_s: 5}]";
    ends(1, "wanted below 4 s", &[setup, "expect: [detected_by_all_s < 4]"]);
    // Its own pause was taken for a death.
    ends(1, "wanted below 1 s", &[setup, "expect: [mistake_duration_s < 1]"]);
}

#[test]
fn a_partition_makes_no_detector_quicker_and_crowns_no_slow_one() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 60}\nrepeats: 3";
    let before = "faults: [partition: {shape: node, node: 1, at_s: 1}, kill: {node: 1, at_s: 9}]";
    ends(1, "detection time without data", &[setup, before, "expect: [detection_time_s < 1]"]);
    let after = "faults: [partition: {shape: node, node: 3, at_s: 35}, kill: {node: 1, at_s: 5}]
matrix: {strategies.detection: [heartbeat, phi_accrual]}";
    ends(0, "heartbeat has the lowest", &[setup, after, "answer: {lowest: detection_time_s}"]);
    ends(3, "had not ended either", &[setup, after, "answer: {lowest: mistakes_per_peer_hour}"]);
}

#[test]
fn the_last_reads_wait_for_stand_ins_but_not_for_removed_nodes() {
    let setup = "load: {rate: 100, route: any}\nmeasure: [promises]\nexpect: durability
phases: {measure_s: 10}\nmatrix: {workload.proportions: [{insert: 0.9, read: 0.1}]}\nrepeats: 3";
    let sloppy = "cluster: {nodes: 6, replication: {sloppy: true}}
faults: [partition: {shape: halves, at_s: 1}]";
    let removed = "faults: [kill: {node: 4, at_s: 0.5}]
cluster: {nodes: 4, replication: {remove_failed: true}, timing: {failed_after_ms: 1000}}";
    ends(0, "Passed", &[setup, sloppy]);
    ends(0, "Passed", &[setup, removed]);
}

#[test]
fn silence_before_a_death_crowns_no_slow_detector() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 60}\nrepeats: 3
matrix:
  strategies.detection: [heartbeat: {down_after_ms: 8000}, heartbeat: {down_after_ms: 11000}]
answer: {lowest: detection_time_s}\nfaults:\n- kill: {node: 2, at_s: 1, restart_after_s: 15}
- kill: {node: 1, at_s: 39}";
    ends(0, "8000 has the lowest", &[setup, "- partition: {shape: node, node: 1, at_s: 30}"]);
    ends(3, "8000 held nodes for dead", &[setup, "- link: {node: 1, loss: 0.999, at_s: 30}"]);
    let limited =
        setup.replace("detection_time_s}", "detection_time_s, where: detection_time_s < 7}");
    ends(3, "8000 held nodes for dead", &[&limited, "- link: {node: 1, loss: 0.999, at_s: 30}"]);
}

#[test]
fn a_third_detector_does_not_crown_one_that_stays_wrong_and_a_blind_one_is_named() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 100}\nrepeats: 3
matrix:\n  strategies.detection:\n  - heartbeat: {down_after_ms: 3000}
  - heartbeat: {down_after_ms: 15000}";
    let late = "  - heartbeat: {down_after_ms: 25000}
answer: {lowest: detection_time_s, where: mistakes_per_peer_hour < 500}
faults: [kill: {node: 3, at_s: 1, restart_after_s: 30},
  partition: {shape: node, node: 1, at_s: 80}]";
    ends(3, "15000 had not ended either", &[setup, late]);
    let short = "answer: {lowest: mistakes_per_peer_hour}\nnetwork: {loss: 0.3}
faults: [kill: {node: 3, at_s: 1, restart_after_s: 8}]";
    ends(0, "left deaths undetected", &[setup, short]);
}

#[test]
fn the_last_reads_see_each_copy_whichever_replica_is_quicker() {
    let setup = "measure: [promises]\nexpect: durability\ndisk: {read: exponential(1ms)}
cluster: {replication: {r: 1, w: 1, read_fanout: all}, strategies: {handoff: none}}\nrepeats: 5
faults: [partition: {shape: node, node: 1, at_s: 1}]";
    ends(0, "Passed", &[OPEN, setup]);
}

#[test]
fn lww_is_not_called_durable_beside_a_broken_oscillator() {
    let setup = "measure: [promises]\nexpect: durability
faults: [clock: {node: 1, drift_ppm: -2000, at_s: 1}]";
    ends(1, "a wrong clock can lose writes", &[OPEN, setup]);
}

#[test]
fn stand_ins_get_no_more_time_to_converge() {
    let setup = "load: {rate: 100, route: any}\nmeasure: [promises]\nexpect: convergence
phases: {measure_s: 10}\nmatrix: {workload.proportions: [{insert: 0.9, read: 0.1}]}\nrepeats: 3
cluster: {nodes: 6, replication: {sloppy: true}}\nfaults: [partition: {shape: halves, at_s: 1}]";
    ends(1, "diverged", &[setup]);
}

#[test]
fn copies_of_linearizable_keys_are_not_said_to_converge() {
    let setup = "measure: [promises]\nexpect: convergence
matrix: {replication.linearizable: [[], [user]]}";
    ends(2, "cannot be read one by one", &[OPEN, setup]);
}

#[test]
fn of_loads_that_always_miss_the_worst_is_named() {
    let setup = "expect: read.p50 < 1ms\nmatrix: {network.delay: [constant(40ms), constant(2ms)]}";
    ends(1, "read p50 80", &[OPEN, setup]);
}

#[test]
fn a_short_death_refutes_no_long_limit_on_its_detection() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 60}\nrepeats: 3
matrix: {strategies.detection: [heartbeat, phi_accrual]}\nfaults: [kill: {node: 1, at_s: 50}]
network: {loss: 0.1}\nanswer: {lowest: mistakes_per_peer_hour, where: detection_time_s < 30}";
    ends(3, "not watched as long as phi_accrual", &[setup]);
    let two = setup.replace("at_s: 50}", "at_s: 10}, kill: {node: 2, at_s: 20}");
    ends(3, "not watched as long as phi_accrual", &[&two]);
    let again = setup.replace("[kill", "[stop: {node: 1, at_s: 1, restart_after_s: 40}, kill");
    ends(3, "not watched as long as phi_accrual", &[&again]);
}

#[test]
fn all_detectors_are_judged_on_the_same_deaths() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 60}
expect: undetected_deaths = 0";
    let late = "faults: [kill: {node: 1, at_s: 9, restart_after_s: 9}, kill: {node: 2, at_s: 59}]";
    ends(1, "2 undetected deaths", &[setup, late]);
    let repeated = "faults: [kill: {node: 1, at_s: 9, restart_after_s: 9, every_s: 50}]";
    ends(2, "`phases.measure_s`, such as 68", &[setup, repeated]);
    let short = "faults: [kill: {node: 1, at_s: 9, restart_after_s: 3.5, every_s: 49}]";
    ends(1, "n1 at 58.0 s, for 2.0 s", &[setup, short]);
}

#[test]
fn undetected_deaths_rule_a_detector_out_only_by_the_lower_bound_of_its_mean() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 300}\nrepeats: 3
faults: [kill: {node: 1, at_s: 2, restart_after_s: 4.8, every_s: 10, jitter_s: 1}]
matrix:\n  strategies.detection:\n  - heartbeat: {down_after_ms: 5000}";
    let rival = "  - heartbeat: {down_after_ms: 3000}";
    let limit = "answer: {lowest: mistakes_per_peer_hour, where: detection_time_s < 4.75}";
    ends(3, "not watched as long as", &[setup, rival, limit]);
    ends(0, "is the only one", &[setup, rival, "answer: {lowest: detection_time_s}"]);
    ends(3, "not watched as long as", &[setup, rival, "answer: {highest: detection_time_s}"]);
    ends(3, "not watched as long as", &[setup, rival, &limit.replace("< 4.75", "> 6")]);
    let misled = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 750}\nrepeats: 5
matrix: {strategies.detection: [phi_accrual, heartbeat: {down_after_ms: 22000}]}
faults: [kill: {node: 1, at_s: 100, restart_after_s: 40, every_s: 400},
  kill: {node: 1, at_s: 700, restart_after_s: 24}, link: {loss: 0.5, at_s: 541, for_s: 158}]";
    ends(3, "not watched as long as phi_accrual", &[misled, "answer: {lowest: detection_time_s}"]);
}

#[test]
fn a_young_mistake_refutes_no_long_limit_on_its_duration() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 105}\nrepeats: 5
faults: [kill: {node: 1, at_s: 5, restart_after_s: 30},
  pause: {node: 3, at_s: 100, for_s: 5}]
matrix: {strategies.detection.heartbeat.down_after_ms: [3000, 9000]}
answer: {lowest: detection_time_s, where: mistake_duration_s < 20}";
    ends(3, "duration was not watched as long as", &[setup]);
}

#[test]
fn the_greetings_after_a_restart_teach_a_detector_nothing() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 100}
faults: [kill: {node: 1, at_s: 10, restart_after_s: 9, every_s: 20}]
matrix: {strategies.detection.phi_accrual.distribution: [normal]}\nexpect: detection_time_s < 1.7";
    ends(0, "Passed", &[setup]);
}

#[test]
fn regular_faults_do_not_lock_onto_heartbeats() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 600}\nrepeats: 3";
    let kills = "faults: [kill: {node: 2, at_s: 1, every_s: 9, restart_after_s: 5, jitter_s: 0.2}]
matrix: {timing.heartbeat_interval_ms: [1000, 1900]}\nanswer: {lowest: detection_time_s}";
    ends(0, "1900 has the lowest", &[setup, kills]);
    let pauses = "faults: [pause: {node: 2, every_s: 30, for_s: 2.9}]
matrix: {strategies.detection.heartbeat.down_after_ms: [3200]}\nexpect: mistakes_per_peer_hour < 5";
    ends(2, "at least the heartbeat interval, 1,", &[setup, pauses]);
    ends(1, "Failed", &[setup, &pauses.replace("2.9", "2.9, jitter_s: 1")]);
    let cuts = [1, 2, 3, 4, 5].map(|it| format!("- link: {{loss: 1, at_s: {it}0, for_s: 2}}"));
    ends(2, "5 faults at one moment", &[setup, "faults:", &cuts.join("\n")]);
    let off = "- link: {loss: 1, at_s: 60.5, for_s: 2}";
    ends(2, "5 faults at one moment", &[setup, "faults:", &cuts.join("\n"), off]);
    let pauses =
        cuts.join("\n").replace("link: {loss: 1, ", "pause: {node: 1, every_s: 999, first_");
    ends(2, "5 faults at one moment", &[setup, "faults:", &pauses]);
    let delays = cuts.join("\n").replace("loss: 1", "delay: constant(5ms)");
    ends(0, "Passed", &[setup, "expect: mistakes_per_peer_hour < 5\nfaults:", &delays]);
    let short = "faults: [pause: {node: 1, at_s: 0.001, for_s: 0.005, every_s: 0.1}]";
    ends(2, "may meet each pause", &[OPEN, short]);
    ends(2, "may meet each pause", &[OPEN, &short.replace("0.005", "0.01")]);
}

#[test]
fn an_axis_undoes_no_load_and_no_change_of_a_workload() {
    let load = "matrix:\n  load: [{route: any, levels: {read: one}}]";
    ends(2, "sets what `load` sets", &[OPEN, load, "  load.route: [replica]"]);
    ends(2, "would replace", &[OPEN, load, "  load.levels.read: [all]"]);
    let workload = "matrix: {workload: [{base: a, field_length: 9}], workload.field_length: [5]}";
    ends(2, "would replace 9", &[OPEN, workload]);
}

#[test]
fn one_long_mistake_hides_no_others_that_were_cut_off() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 98}
faults: [link: {from: 1, to: 2, loss: 1, at_s: 5, for_s: 26}, link: {loss: 1, at_s: 40, for_s: 4},
  link: {loss: 1, at_s: 80}]\nexpect: mistake_duration_s < 8";
    ends(1, "because of unended mistakes, but at least", &[setup]);
}

#[test]
fn an_axis_replaces_no_strategy_that_was_named() {
    let axis = "matrix:\n  strategies.conflict.vector_clock.max_siblings: [50]";
    ends(2, "is `lww`", &[OPEN, "cluster: {strategies: {conflict: lww}}", axis]);
    let two = "  strategies.detection.heartbeat.down_after_ms: [3000]
  strategies.detection.phi_accrual.threshold: [8]";
    ends(2, "is `heartbeat`", &[OPEN, axis, two]);
    let whole = axis.replace("matrix:", "matrix:\n  strategies: [{conflict: lww}]");
    ends(2, "is not a setting of `lww`", &[OPEN, &whole]);
}

#[test]
fn a_mistake_that_a_single_heartbeat_ends_has_its_duration() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 130}
faults: [link: {from: 1, to: 2, loss: 1, at_s: 5, for_s: 100},
  link: {from: 1, to: 2, loss: 1, at_s: 106, for_s: 5},
  link: {from: 2, to: 1, loss: 1, at_s: 100, for_s: 11}]\nexpect: mistake_duration_s < 10";
    ends(1, "mean mistake duration 3", &[setup]);
}

#[test]
fn what_never_happened_and_now_often_does_fails_a_guard() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 20}\nrepeats: 30
faults: [kill: {node: 1, at_s: 2, restart_after_s: 4}]";
    let each = ["", "cluster: {strategies: {detection: {heartbeat: {down_after_ms: 4600}}}}"];
    guard_ends(1, "undetected_deaths > 1x", "more than 1 times", &[setup], each);
    let [seldom, quicker] = ["4050", "3900"].map(|it| each[1].replace("4600", it));
    guard_ends(1, "undetected_deaths > 1x", "more than 1 times", &[setup], [&seldom, each[1]]);
    guard_ends(2, "detection_time_s < 0.99x", "lacks its longest", &[setup], [each[1], &quicker]);
}

#[test]
fn a_node_that_probes_a_dead_peer_believes_its_watchers() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nphases: {measure_s: 55}
cluster: {nodes: 9, timing: {heartbeat_interval_ms: 100, heartbeat_peers: 4}}
matrix: {strategies.detection: [phi_accrual]}\nfaults: [kill: {node: 1, at_s: 30}]";
    ends(0, "Passed", &[setup, "expect: detected_by_all_s < 5"]);
}

#[test]
fn many_repeats_do_not_hide_that_it_depends_on_the_load() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nrepeats: 20\nphases: {measure_s: 130}
answer: {lowest: detection_time_s}\nmatrix:\n  strategies.detection:
    [heartbeat, phi_accrual: {threshold: 1.05, suspect_threshold: 0.5, max_interval_ms: 10000}]
  faults:\n  - sound: [kill: {node: 1, at_s: 100}]
  - flaky: [link: {loss: 0.5, at_s: 0, for_s: 95}, kill: {node: 1, at_s: 100}]";
    ends(3, "It depends on the load", &[setup]);
}

#[test]
fn a_guard_does_not_pass_over_a_cell_that_had_no_time_before() {
    let setup = "load: {mode: none}\nmeasure: [detection]\nrepeats: 3\nphases: {measure_s: 50}
matrix: {strategies.detection: [heartbeat, phi_accrual]}";
    let kill = |it| format!("faults: [kill: {{node: 1, at_s: 9, restart_after_s: {it}}}]");
    guard_ends(2, "detection_time_s > 2x", "earlier run lacks it", &[setup], [&kill(8), &kill(40)]);
}

#[test]
fn a_slow_link_and_an_earlier_fault_are_no_overload() {
    let setup = "answer: {highest: rate, where: failed < 10%}\nmatrix: {rate: [50, 200]}
faults: [link: {delay: constant(400ms), at_s: 0}, partition: {shape: halves, at_s: 3, for_s: 1}]";
    ends(0, "kept the most that was offered", &[setup]);
}

#[test]
fn a_fault_is_not_cut_short_in_silence() {
    let fault = "faults: [link: {bytes_per_s: 10000, at_s: 8, for_s: 30}]";
    ends(2, "the 2 s that are left, or `phases.measure_s: 38`", &["load: {rate: 9}", fault]);
    let pause = "faults: [pause: {node: 1, at_s: 8, for_s: 30}]";
    ends(2, "the 2 s that are left", &["load: {rate: 9}", pause]);
    let kill = "faults: [kill: {node: 1, at_s: 2, restart_after_s: 10}]";
    ends(2, "a restart before the end", &["load: {rate: 9}", kill]);
    let kill = "faults: [kill: {node: 1, at_s: 2, jitter_s: 6, restart_after_s: 4}]";
    ends(2, "a restart before the end", &["load: {rate: 9}", kill]);
    let pause = "faults: [pause: {node: 1, at_s: 2, jitter_s: 6, for_s: 4}]";
    ends(2, "the 2 s that are left", &["load: {rate: 9}", pause]);
    let burst = "load: {rate: 9, shape: [burst: {every_s: 9, for_s: 5, factor: 3}]}";
    ends(2, "the end of the first burst at 14 s", &[burst]);
    ends(2, "crest at 15 s", &["load: {rate: 9, shape: [sine: {period_s: 60, depth: 1}]}"]);
    ends(2, "the end of a line at 60 s", &["load: {rate: 9, shape: [line: [[0, 1], [60, 9]]]}"]);
}

#[test]
fn timeouts_are_no_backlog() {
    let setup = "answer: {highest: rate, where: failed < 20%}\nmatrix: {rate: [50, 200]}";
    let lossy = "network: {loss: 0.02}\ncluster: {replication: {r: 3, w: 3}}";
    ends(0, "kept the most that was offered", &[setup, lossy]);
    let pause = "faults: [pause: {node: 1, at_s: 2, for_s: 0.15}]";
    ends(0, "kept the most that was offered", &[setup, lossy, pause]);
    let short = lossy.replace("w: 3}", "w: 3}, timing: {write_timeout_ms: 250}");
    ends(0, "kept the most that was offered", &[setup, &short, pause]);
}

#[test]
fn a_guard_does_not_compare_rounds_of_different_lengths() {
    let each = [500, 1000].map(|ms| format!("cluster: {{timing: {{gossip_interval_ms: {ms}}}}}"));
    let lines = [
        "load: {mode: none}\nrepeats: 3\nmeasure: [gossip]",
        "faults: [kill: {node: 1, at_s: 2, restart_after_s: 2}]",
    ];
    cannot_guard("rounds_to_inform_all > 2x", "cannot be compared", &lines, [&each[0], &each[1]]);
}

#[test]
fn a_stopped_node_answers_its_open_requests() {
    let stop = "network: {delay: constant(50ms)}\nexpect: failed = 0
faults: [stop: {node: 1, at_s: 1, restart_after_s: 1}]";
    ends(0, "Passed", &[OPEN, stop]);
    ends(1, "kill after stop", &[OPEN, &stop.replace("after_s: 1", "after_s: 0.01")]);
    ends(2, "allowed: `kill`", &[OPEN, stop, "measure: [detection]"]);
    let drawn = "faults: [random: {seed: 1, mean_gap_s: 1, kinds: [stop]}]";
    ends(2, "allowed: `kill`", &[OPEN, drawn, "measure: [detection]"]);
    let lax = "cluster: {nodes: 1, replication: {n: 1}, engine: {btree: {sync: never}}}";
    let durable = stop.replace("failed = 0", "lost_writes = 0\nmeasure: [promises]");
    ends(0, "had no lost writes", &[OPEN, lax, &durable]);
    ends(1, "Failed", &[OPEN, &stop.replace("stop", "kill")]);
}

#[test]
fn a_guard_names_the_cell_that_it_cannot_vouch_for() {
    let cells = "repeats: 3\nmatrix:\n  network.delay: [exponential(9ms), constant(1ms), \
                 constant(2ms), constant(3ms), constant(4ms), constant(5ms)]";
    guard_ends(0, "read.p99 > 1.4x", "for the mean of the", &[OPEN, cells], ["", "seed: 2"]);
}

#[test]
fn quick_reads_do_not_hide_a_queue_of_writes() {
    let setup = "answer: {highest: rate, where: failed < 20%}\nnetwork: {bytes_per_s: 3000}
cluster: {replication: {r: 1, w: 3}}\nphases: {warm_up_s: 3, measure_s: 6}
matrix: {rate: [100, 2000], workload: [{base: b, field_count: 1}]}";
    ends(0, ": 100 operations/s", &[setup]);
}

#[test]
fn an_early_timeout_hides_no_later_queue() {
    let setup = "answer: {highest: rate, where: failed < 20%}\nmatrix: {rate: [20, 400]}
cluster: {replication: {r: 1, w: 3}}\nfaults:\n- link: {loss: 1, at_s: 1, for_s: 0.02}
- link: {from: 1, bytes_per_s: 5000, at_s: 6}";
    ends(0, ": 20 operations/s", &[setup]);
}

#[test]
fn a_slow_first_second_hides_no_later_queue() {
    let setup = "answer: {highest: rate, where: failed < 20%}\nmatrix: {rate: [20, 400]}
cluster: {replication: {r: 1, w: 3}}\nfaults:\n- link: {delay: constant(700ms), at_s: 0, for_s: 1}
- link: {from: 1, bytes_per_s: 5000, at_s: 6}";
    ends(0, ": 20 operations/s", &[setup]);
}

#[test]
fn steady_timeouts_hide_no_queue() {
    let setup = "answer: {highest: rate, where: failed < 20%}\nrepeats: 3
cluster: {replication: {r: 3, w: 3}}\nnetwork: {bytes_per_s: 100000, loss: 0.03}
phases: {warm_up_s: 5, measure_s: 5}
matrix:\n  rate: [145]\n  workload: [{field_count: 1, field_length: 2000, proportions: {read: 1}}]";
    ends(0, "served that only under overload", &[setup]);
}

#[test]
fn kills_at_round_seconds_meet_requests_in_flight() {
    let setup = "load: {rate: 20}\nphases: {warm_up_s: 0, measure_s: 50}
cluster: {engine: memory, replication: {r: 1, w: 1}}\nmeasure: [promises]\nexpect: durability
matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
faults:\n- link: {delay: constant(30ms), at_s: 0}
- kill: {node: 1, at_s: 1, restart_after_s: 1, every_s: 5}\nrepeats: 2";
    ends(1, "Failed", &[setup]);
    // A node that stops lives long enough to send its copies.
    ends(0, "had no lost writes", &[&setup.replace("kill", "stop")]);
}

#[test]
fn a_load_at_which_a_rival_never_fails_is_not_averaged_away() {
    let setup = "answer: {lowest: failed}\nload: {rate: 100, arrival: poisson}\nrepeats: 12
phases: {warm_up_s: 0, measure_s: 2}\nmatrix:\n  quorum: [[1, 3], [3, 1]]\n  faults:
  - reads_lost: [link: {messages: read, loss: 0.012, at_s: 0}]
  - writes_lost: [link: {messages: write, loss: 0.1, at_s: 0}]";
    ends(3, "It depends on the load", &[setup]);
}

#[test]
fn a_quick_choice_does_not_pass_a_test_for_a_slow_one() {
    let test = "matrix: {quorum: [[1, 1], [2, 2]]}\nexpect: failed < 1%
targets: [{kind: write, percentile: 50, below_ms: 0.4}]";
    ends(1, "Failed: R=2 W=2: write p50", &[OPEN, test]);
    ends(0, "Passed", &[OPEN, &test.replace("0.4", "4")]);
}

#[test]
fn three_trials_of_a_count_are_told_that_five_may_do() {
    let setup = "repeats: 3\nmeasure: [promises]\nanswer: {lowest: diverged_keys}
phases: {measure_s: 3, warm_up_s: 0.5}\nload: {rate: 200}
matrix: {strategies.handoff: [coordinator, none], records: [100]}
faults: [kill: {node: 1, at_s: 0.5, restart_after_s: 1}]";
    ends(3, "`repeats: 5` or more may tell", &[setup]);
}

#[test]
fn cells_that_have_doubled_in_every_trial_fail_a_guard() {
    let cells = "repeats: 3\nmatrix: {quorum: [[1, 1], [2, 2], [1, 3], [3, 1]]}";
    let each = [5, 10].map(|ms| format!("network: {{delay: exponential({ms}ms)}}"));
    guard_ends(1, "read.p50 > 1.6x", "more than 1.6 times", &[OPEN, cells], [&each[0], &each[1]]);
}

#[test]
fn a_harmless_fault_does_not_bunch_the_arrivals() {
    let setup = "load: {rate: 20}\nphases: {measure_s: 20}\ndisk: {commit: constant(45ms)}
matrix: {workload: [{field_count: 1, proportions: {update: 1}}]}\nexpect: update.p99 < 50ms
faults: [clock: {node: 1, ahead_ms: 1, at_s: 19.9}]";
    ends(0, "Passed", &[setup]);
}

#[test]
fn only_what_is_synchronised_survives_a_power_cut() {
    let cut = "measure: [promises]\nanswer: {lowest: write.p50, where: durability}
matrix: {engine.lsm.sync: [always, never]}
faults:\n- kill: {node: dc1, at_s: 3.9, loses_power: true}";
    ends(0, "sync never: lost", &[OPEN, cut]);
    ends(2, "all kills or none", &[OPEN, cut, "- kill: {node: 1, at_s: 1, restart_after_s: 1}"]);
    ends(2, "allowed: with `kill`", &[OPEN, &cut.replace("kill", "stop")]);
}

#[test]
fn a_power_cut_does_not_lock_onto_the_interval_of_syncs() {
    let setup = "load: {rate: 100}\nphases: {settle_s: 0, warm_up_s: 0, measure_s: 1.1}\nrepeats: 9
cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1000}}}\nmeasure: [promises]
matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}\nexpect: lost_writes < 30
faults: [kill: {node: dc1, at_s: 1.05, loses_power: true}]";
    ends(1, "wanted below 30", &[setup]);
    ends(1, "they synchronise in step", &[setup]);
    let often = setup.replace("at_s: 1.05", "at_s: 0, every_s: 0.6, restart_after_s: 0.1");
    ends(2, "allowed: one kill of each node", &[&often]);
    let of_btree = often.replace("lsm", "btree").replace(", loses_power: true", "");
    ends(2, "allowed: one kill of each node", &[&of_btree]);
    let slow = setup.replace("[kill", "[disk: {node: 1, slow: constant(9ms), at_s: 0}, kill");
    ends(2, "does not wait for a slow disk", &[&slow]);
    let apart = "kill: {node: 1, at_s: 0.5, loses_power: true}, kill: {node: 2";
    let apart = setup.replace("kill: {node: dc1", apart).replace("1000", "10");
    ends(0, "may have survived by luck", &[&apart]);
}

#[test]
fn a_guard_that_fails_names_the_cell() {
    let lines = [OPEN, "repeats: 3\nmatrix: {quorum: [[1, 1], [2, 2]]}"];
    let delays = ["network: {delay: constant(1ms)}", "network: {delay: constant(2ms)}"];
    let said = "in 1 of 2 cells: it went from 2.10 ms to 4.10 ms at R=2 W=2";
    guard_ends(1, "read.p50 > 1.8x", said, &lines, delays);
}

#[test]
fn a_kill_does_not_lock_onto_the_turns_of_the_client() {
    let setup = "load: {rate: 100, route: any}\nphases: {warm_up_s: 0, measure_s: 1}\nrepeats: 15
cluster: {engine: memory, replication: {r: 1, w: 1}}\nmeasure: [promises]\nexpect: durability
matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
faults:\n- link: {delay: constant(9ms), at_s: 0}";
    for node in 1..=3 {
        ends(1, "wanted none", &[setup, &format!("- kill: {{node: {node}, at_s: 0.5}}")]);
    }
}

#[test]
fn the_stale_reads_of_a_winner_are_told_unasked() {
    let setup = "network: {delay: constant(20ms)}\nmatrix: {quorum: [[1, 1], [2, 2]]}\nrepeats: 3
measure: [staleness]\nanswer: {lowest: read.p50}";
    ends(0, "of its reads were stale", &[OPEN, setup]);
}

#[test]
fn the_ledger_keeps_loaded_records_apart() {
    let setup = "cluster: {engine: {lsm: {sync: never}}}\nmeasure: [promises]\nexpect: durability
matrix: {workload: [{base: c, field_count: 1}]}
faults: [kill: {node: dc1, at_s: 1, restart_after_s: 1, loses_power: true}]";
    ends(1, " 1 0 loaded records lost: 20", &[OPEN, setup]);
}

#[test]
fn a_power_cut_that_met_no_unsynchronised_write_proves_nothing() {
    let setup = "load: {rate: 5}\nphases: {warm_up_s: 0, measure_s: 9}\nmeasure: [promises]
cluster: {engine: {lsm: {sync: interval, sync_interval_ms: 1}}}\nexpect: durability
matrix: {workload: [{field_count: 1, proportions: {insert: 1}}]}
faults: [kill: {node: dc1, at_s: 8, loses_power: true}]";
    ends(0, "may have survived by luck", &[setup]);
    let asked = setup.replace("expect: durability", "answer: {lowest: failed, where: durability}");
    ends(3, "that may be luck", &[&asked]);
    let two =
        "stop: {node: 3, at_s: 1}, kill: {node: 1, at_s: 8, loses_power: true}, kill: {node: 2";
    ends(3, "that may be luck", &[&asked.replace("kill: {node: dc1", two)]);
    let cut = |node| format!("kill: {{node: {node}, at_s: 1, jitter_s: 7, restart_after_s: 0.01");
    let in_turn = [1, 2, 3].map(cut).join(", loses_power: true}, ");
    ends(0, "had no lost writes", &[&asked.replace("kill: {node: dc1, at_s: 8", &in_turn)]);
    let cut = |node| format!("kill: {{node: {node}, at_s: 8.1{node}, restart_after_s: 0.005");
    let soon =
        asked.replace("kill: {node: dc1, at_s: 8", &[1, 2].map(cut).join(", loses_power: true}, "));
    ends(3, "that may be luck", &[&soon.replace("interval_ms: 1", "interval_ms: 20")]);
    let always = setup.replace("sync: interval, ", "");
    let lying = "faults: [disk: {node: dc1, ignores_syncs: true, at_s: 7.999}, ";
    ends(
        3,
        "that may be luck",
        &[&asked.replace("sync: interval, ", "").replace("faults: [", lying)],
    );
    ends(0, "All nodes ran with `sync: always`", &[&always]);
    ends(0, "`sync_interval_ms: 1` changes nothing", &[&always]);
}

#[test]
fn the_best_choice_meets_the_limit_that_it_sets() {
    let setup = "load: {rate: 20}\nphases: {warm_up_s: 1, measure_s: 5}\nrepeats: 3\nseed: 2
measure: [promises]\nanswer: {lowest: insert.p50, where: durability}
matrix: {workload: [{base: d, field_count: 1}], engine.lsm.sync: [always, never]}
faults: [kill: {node: dc1, at_s: 3, restart_after_s: 1, loses_power: true}]";
    ends(0, "sync always is the only", &[setup]);
}

#[test]
fn a_read_asks_its_own_data_centre_first() {
    let setup = "cluster: {nodes: 6, data_centers: 2}\nexpect: read.p50 < 10ms
faults: [link: {node: dc2, delay: constant(20ms), at_s: 0}]";
    ends(0, "Passed", &[OPEN, setup]);
}

#[test]
fn updates_do_not_shrink_the_records() {
    let setup = "measure: [messages]\nexpect: bytes_per_operation > 1200";
    ends(0, "Passed", &[OPEN, setup, "matrix: {workload.field_count: [10]}"]);
}

#[test]
fn old_news_of_a_death_does_not_count_against_a_new_incarnation() {
    let setup = "cluster: {nodes: 30, strategies: {partitioning: {vnodes: {per_node: 4}}}, \
timing: {heartbeat_peers: 10}}\nnetwork: {delay: exponential(20ms)}\nload: {mode: none}
phases: {warm_up_s: 5, measure_s: 60}\nmeasure: [detection]\nexpect: mistakes_per_peer_hour = 0
faults: [kill: {node: 1, at_s: 1, restart_after_s: 6, every_s: 10}]";
    ends(0, "Passed", &[setup]);
}

#[test]
fn the_percentile_that_was_asked_for_has_a_column() {
    ends(0, "p50 p90 p99 ", &[OPEN, "answer: {lowest: read.p90}"]);
}

#[test]
fn each_pace_of_a_hot_set_has_its_own_skew() {
    ends(0, "popular_for_s 1: top key", &[OPEN, "matrix: {workload.popular_for_s: [1, 3]}"]);
}

#[test]
fn a_test_whose_fault_no_request_has_met_says_so_in_its_answer() {
    let lines = [
        "load: {rate: 200, shape: [line: [[0, 1], [2, 1], [2.1, 0]]]}",
        "phases: {warm_up_s: 0, measure_s: 4}",
        "faults: [kill: {node: 1, at_s: 3}]\nexpect: failed = 0",
    ];
    ends(0, "failed no operation, but no request met a fault", &lines);
}

#[test]
fn each_percentile_with_a_limit_has_a_column() {
    let asked = "answer: {lowest: read.p90, where: read.p75 < 9ms}\nexpect: update.p95 < 9ms";
    ends(0, "p50 p75 p90 p95 p99", &[OPEN, asked]);
}

#[test]
fn a_default_limit_that_holds_a_verdict_back_is_named() {
    let lines = [
        "load: {rate: 100}\nphases: {warm_up_s: 1, measure_s: 8}\nrepeats: 4\nseed: 3",
        "network: {delay: exponential(2ms), loss: 0.03}",
        "matrix: {timing.hedge_ms: [5, 50]}\nanswer: {lowest: read.p99}",
    ];
    ends(3, "The limit on failures is a default", &lines);
}

#[test]
fn another_mix_is_not_called_a_workload_of_ycsb() {
    let mix = "{base: a, field_count: 1, proportions: {read: 0.1, update: 0.9}}";
    ends(0, "skew read10_update90:", &[OPEN, &format!("matrix: {{workload: [{mix}]}}")]);
}

#[test]
fn choices_that_cannot_be_ranked_have_their_values() {
    let asked = "matrix: {quorum: [[2, 2], [2, 3]]}\nanswer: {lowest: read.p50}";
    ends(3, "Measured: read p50 0.50 ms with R=2 W=2; read p50", &[OPEN, asked]);
}

#[test]
fn sloppy_quorums_serve_keys_whose_owners_are_all_dead() {
    let lines = [
        "cluster: {nodes: 3, replication: {n: 1, r: 1, w: 1, sloppy: true}}",
        "load: {rate: 50}\nphases: {warm_up_s: 0, measure_s: 40}",
        "faults: [kill: {node: owner, at_s: 0}]\nexpect: failed < 10%",
    ];
    ends(0, "Passed", &lines);
}

#[test]
fn what_differs_between_workloads_is_told() {
    let both = "matrix: {workload: [{base: a, field_count: 1}, {base: b, field_count: 2}]}";
    ends(0, "ycsb_a: values of up to 100 bytes; ycsb_b: values of up to 200", &[OPEN, both]);
}

#[test]
fn a_kind_that_fails_during_a_fault_has_no_latency_there_and_the_fault_has_its_size() {
    let lines = [
        "cluster: {replication: {r: 1, w: 3}}\nexpect: failed < 90%",
        "load: {rate: 100}\nphases: {warm_up_s: 0, measure_s: 4}\ndisk: {commit: constant(90ms)}",
        "faults: [link: {to: 1, loss: 1, at_s: 2}]",
    ];
    ends(0, "0.10/– ", &lines);
    ends(0, "link (to 1, loss 1.0, at_s 2.0)", &lines);
}

#[test]
fn each_list_of_faults_is_told_by_itself() {
    let lists = "expect: failed < 50%\nmatrix:\n  faults:
  - a: [disk: {node: n1, slow: 9ms, at_s: 1}, disk: {node: 2, slow: 1ms, at_s: 1}]
  - b: [disk: {node: n1, slow: 1ms, at_s: 1}, disk: {node: 2, slow: 9ms, at_s: 1}]";
    ends(0, "faults b: disk (node 1, slow constant(1ms), at_s 1.0), disk (node 2", &[OPEN, lists]);
}

#[test]
fn slow_writes_do_not_make_a_few_slow_reads_recover() {
    let setup = "load: {rate: 40}\nphases: {measure_s: 12}\ndisk: {commit: 15ms}
faults: [link: {messages: read, ordered: false, delay: 10ms, at_s: 3, for_s: 4.5}]";
    ends(0, " 4.4", &[setup]);
}

#[test]
fn compare_tells_the_values_of_a_cell_and_the_field_of_a_fault() {
    let lines = [OPEN, "repeats: 3\nmatrix: {quorum: [[1, 3], [3, 1]]}"];
    let each = ["faults: [link: {delay: 1ms, at_s: 0}]", "faults: [link: {delay: 9ms, at_s: 0}]"];
    let text = guard_ends(1, "read.p50 > 1.1x", "", &lines, each);
    for words in ["read p50 went from 2.50 ms to 18.5 ms at R=3", "faults[0].link.delay: "] {
        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn a_stale_read_in_the_warm_up_breaks_the_promise() {
    let setup = "load: {rate: 200}\nphases: {warm_up_s: 20, measure_s: 0.3}\nmeasure: [staleness]
cluster: {replication: {r: 1, w: 1}}\nnetwork: {delay: exponential(2ms)}\nexpect: fresh_reads";
    ends(1, "stale reads in the warm-up, wanted none", &[setup, "seed: 2"]);
    let setup = setup.replace("network: {delay: exponential(2ms)}", "seed: 2");
    let each = ["", "network: {delay: exponential(2ms)}"];
    cannot_guard("stale_reads > 1x", "in its warm-up", &[&setup], each);
}

#[test]
fn a_guard_names_the_cell_that_has_grown_most_from_nothing() {
    let lines = [OPEN, "repeats: 5\nmatrix: {quorum: [[1, 3], [2, 2]]}"];
    guard_ends(1, "failed > 1.1x", "at R=1 W=3", &lines, ["", "network: {loss: 0.05}"]);
}

#[test]
fn the_runs_of_one_experiment_are_listed() {
    let folder = tempfile::tempdir().unwrap();
    experiment(folder.path(), &format!("{BASE}{OPEN}")).output().unwrap();
    let listed = Command::new(PROGRAM).arg("results").arg(folder.path().join("results/x")).output();
    assert!(String::from_utf8_lossy(&listed.unwrap().stdout).contains("R=2 W=2"));
}

#[test]
fn a_node_that_hangs_behind_a_cut_keeps_its_share_of_the_load() {
    let setup = "faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 2}]
matrix: {quorum: [[2, 2], [1, 2]]}\nrepeats: 5\nanswer: {lowest: failed}";
    ends(0, "R=1 W=2 has the lowest", &[OPEN, setup]);
    let slow = setup.replace("[partition", "[cpu: {node: 1, share: 0.2, at_s: 1}, partition");
    ends(0, "R=1 W=2 has the lowest", &[OPEN, &slow]);
}

#[test]
fn a_sweep_of_one_field_of_a_fault_is_told_its_form() {
    ends(2, "lists of faults that have a name", &[OPEN, "matrix: {faults: {kill: {at_s: [1]}}}"]);
}

#[test]
fn a_percentile_that_leaves_its_tail_out_says_so() {
    let setup = "faults: [partition: {shape: node, node: 1, at_s: 1, for_s: 2}]
answer: {lowest: write.p99, where: failed < 50%}";
    ends(0, "write p99 is only of what succeeded: R=2 W=2 had", &[OPEN, setup]);
}

#[test]
fn a_winner_that_fails_more_than_a_rival_says_so_in_the_headline() {
    let answer = "answer: {lowest: read.p50, where: [read.p50 < 0.3ms, failed < 90%]}";
    let price = "; but it had 100 % failed updates, where R=2 W=2 had 0 %.";
    ends(0, price, &[OPEN, ONE_IS_DEAD, answer]);
    ends(0, price, &[OPEN, ONE_IS_DEAD, "answer: {lowest: read.p50, where: failed < 90%}"]);
}

const ONE_IS_DEAD: &str =
    "repeats: 3\nmatrix: {quorum: [[1, 3], [2, 2]]}\nfaults: [kill: {node: 1, at_s: 0}]";

#[test]
fn the_only_choice_within_a_limit_does_not_win_without_writes() {
    let answer = "answer: {lowest: read.p50, where: read.p50 < 0.3ms}";
    ends(3, "comes first, but with 100 % failed updates", &[OPEN, ONE_IS_DEAD, answer]);
    let both_fail = ONE_IS_DEAD.replace("[2, 2]", "[2, 3]");
    ends(3, "comes first, but with 100 % failed updates", &[OPEN, &both_fail, answer]);
    let allowed = "answer: {lowest: read.p50, where: failed < 90%}";
    ends(0, "; but it had 100 % failed updates.", &[OPEN, &both_fail, allowed]);
}

#[test]
fn failures_count_at_a_load_that_the_comparison_leaves_out() {
    let setup = "repeats: 3\nmeasure: [staleness]\nnetwork: {delay: constant(1us)}
load: {rate: 300}\nphases: {warm_up_s: 1, measure_s: 4}
matrix: {quorum: [[1, 3], [1, 1]], faults: [slow: [link: {delay: constant(20ms), at_s: 0}],
  dead: [kill: {node: 1, at_s: 0.5}]]}";
    let answer = "answer: {lowest: stale_reads, where: fresh}";
    ends(3, "% failed updates (faults dead).", &[setup, answer]);
    let all = [&setup.replace("0.5", "0"), "answer: {lowest: stale_reads, where: failed < 60%}"];
    ends(3, "No trial of R=1 W=3 could measure any stale reads at some load.", &all);
}

#[test]
fn a_winner_that_fails_in_a_few_trials_says_so_in_the_headline() {
    let setup = "cluster: {nodes: 7}\ndraw_rings: true
answer: {lowest: read.p50, where: read.p50 < 0.3ms}";
    let five = ONE_IS_DEAD.replace("3\nmatrix: {", "5\nmatrix: {records: [1], ");
    ends(0, "; but it had 40 % failed updates", &[OPEN, setup, &five]);
}

#[test]
fn a_load_that_all_fail_does_not_hide_the_price_of_the_winner() {
    let setup = "repeats: 3\nanswer: {lowest: read.p50, where: failed < 70%}
matrix: {quorum: [[1, 3], [2, 2]], faults: [dead: [kill: {node: 1, at_s: 1}],
  full: [disk: {node: dc1, full: true, at_s: 0}]]}";
    ends(0, "failed updates (faults dead), where R=2 W=2 had 0 %;", &[OPEN, setup]);
}

#[test]
fn an_outage_is_told_of_each_choice_that_had_it() {
    let said = "of the reads failed with R=3 W=1, and up to 100 % of the writes with R=1 W=3.";
    ends(3, said, &[OPEN, &ONE_IS_DEAD.replace("[2, 2]", "[3, 1]"), "answer: {lowest: failed}"]);
}

#[test]
fn a_trial_without_writes_does_not_lower_the_share_of_failed_ones() {
    let rare = "9\nmatrix: {workload.proportions: [{read: 0.998, update: 0.002}], ";
    let answer = "answer: {lowest: read.p50, where: read.p50 < 0.3ms}";
    let setup = ONE_IS_DEAD.replace("3\nmatrix: {", rare);
    ends(3, "comes first, but with 100 % failed updates", &[OPEN, &setup, answer]);
}
