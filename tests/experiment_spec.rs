//! Every bad experiment is one message with place and what is allowed; every good one is a plan.

use quorate_laboratory::{
    KeyRanges, Plan, Source, SpecError, durability_of, expected, plan_experiment, promises,
    read_experiment,
};
use quorate_report::record::Mode;
use quorate_report::tidy::same_choice;
use quorate_workloads::Workload;
use std::fs;
use std::path::Path;

const GOOD: &str = "\
name: x
question: Does it work?
cluster: {nodes: 3}
workload: a
load: {mode: open, rate: 100}
";

fn planned(text: &str, settings: &[&str], only: &[&str]) -> Result<Plan, SpecError> {
    let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
    let owned = |all: &[&str]| all.iter().map(|one| one.to_string()).collect::<Vec<_>>();
    Ok(plan_experiment(&source, read_experiment(&source, &owned(settings))?, &owned(only))?.0)
}

fn refused(text: &str) -> String {
    planned(text, &[], &[]).unwrap_err().to_string()
}

/// The good experiment with some lines in the place of those with the same first word.
fn with(lines: &str) -> String {
    let key = |line: &str| line.split(':').next().unwrap().to_string();
    let new: Vec<String> = lines.lines().map(key).collect();
    let kept: String =
        GOOD.lines().filter(|line| !new.contains(&key(line))).map(|l| format!("{l}\n")).collect();
    kept + lines + "\n"
}

/// Each bad part of an experiment, and what its message must contain.
fn check(cases: &[(&str, &str)]) {
    for (lines, expected) in cases {
        let message = refused(&with(lines));
        assert!(message.starts_with("x.yaml:"), "{lines}\n{message}");
        assert!(message.contains(expected), "{lines}\nexpected {expected}\nfound    {message}");
    }
}

/// The warning about a flaw, which is an error once the file asks for a verdict.
fn doubted(text: &str) -> String {
    let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
    let (_, warnings) =
        plan_experiment(&source, read_experiment(&source, &[]).unwrap(), &[]).unwrap();
    assert_eq!(refused(&format!("{text}expect: failed < 1%\n")), warnings[0].to_string());
    warnings[0].to_string()
}

#[test]
fn a_flaw_that_does_not_prevent_a_run_is_a_warning() {
    for (lines, expected) in [
        (
            "targets: [{kind: delete, percentile: 99, below_ms: 1}]",
            "targets[0].kind: no workload has operations of the kind `delete`",
        ),
        ("faults: [{kill: {node: 1, at_s: 1, jitter_s: 999}}]", "jitter_s: found 999; allowed"),
        ("backend: simulation\nmatrix: {engine: [lsm, btree]}", "run no storage engine"),
    ] {
        let message = doubted(&with(lines));
        assert!(message.contains(expected), "{lines}\n{message}");
    }
}

#[test]
fn faults_reckon_with_nodes_that_join() {
    let beside = |fault| with(&format!("faults: [join: {{at_s: 2}}, {fault}]"));
    planned(&beside("leave: {node: 1, at_s: 3}"), &[], &[]).unwrap();
    assert!(refused(&beside("leave: {node: 1, at_s: 1}")).contains("2 nodes would remain"));
    assert!(refused(&beside("kill: {node: dc1, at_s: 3}")).contains("would spare"));
    planned(&beside("kill: {node: dc1, at_s: 1, restart_after_s: 0.5}"), &[], &[]).unwrap();
}

#[test]
fn all_choices_draw_their_warm_up_over_the_longest_interval_of_syncs() {
    let cut = "faults: [kill: {node: dc1, at_s: 1, loses_power: true}]
matrix: {engine.lsm: [{sync: never}, {sync: interval, sync_interval_ms: 30000}]}";
    let trials = planned(&with(cut), &[], &[]).unwrap().trials;
    assert_eq!(Vec::from_iter(trials.iter().map(|it| it.longest_interval_s)), [30.0; 2]);
}

#[test]
fn closed_loops_on_an_axis_are_repeated_and_not_searched() {
    let text = "{name: x, question: y, answer: {highest: rate}, repeats: 5, \
                matrix: {load: [{mode: closed, outstanding: 2}, {mode: closed, outstanding: 4}]}}";
    assert_eq!(planned(text, &[], &[]).unwrap().trials.len(), 10);
}

#[test]
fn a_test_must_expect_something() {
    check(&["expect:", "expect: []", "expect: {}"].map(|it| (it, "expect: found no condition")));
}

#[test]
fn unknown_names_suggest_the_near_one() {
    check(&[
        ("quesion: y", "x.yaml:6: unknown field `quesion`, did you mean `question`?"),
        ("cluster: {nods: 3}", "unknown field `nods`, did you mean `nodes`?"),
        ("cluster: {replication: {m: 3}}", "unknown field `m`"),
        ("cluster: {strategies: {conflict: lwww}}", "did you mean `lww`?"),
        (
            "cluster: {strategies: {detection: {phi_accrual: {treshold: 8}}}}",
            "did you mean `threshold`?",
        ),
        ("load: {mode: opne, rate: 1}", "unknown value `opne`, did you mean `open`?"),
        ("backend: simulator", "unknown value `simulator`, did you mean `simulation`?"),
        (
            "faults: [{partitoin: {node: 1}}]",
            "unknown value `partitoin`, did you mean `partition`?",
        ),
        (
            "matrix: {quorm: [[1, 1]]}",
            "x.yaml:6: matrix.quorm: unknown axis `quorm`, did you mean `quorum`?",
        ),
        ("matrix: {strategies.conflct: [lww]}", "did you mean `conflict`?"),
        ("matrix: {strategies.conflict: [lww, vectorclock]}", "did you mean `vector_clock`?"),
    ]);
}

#[test]
fn a_field_outside_of_its_block_is_told_its_path() {
    check(&[
        (
            "strategies: {conflict: lww}",
            "found `strategies` outside of its block; allowed: `cluster.strategies`",
        ),
        ("measure_s: 3", "allowed: `phases.measure_s`"),
        ("matrix: {strategies.engine: [lsm]}", "allowed: `engine`"),
        ("matrix: {conflict: [lww]}", "allowed: its whole path, `strategies.conflict`"),
        ("matrix: {measure_s: [3]}", "unknown axis `measure_s`"),
    ]);
}

#[test]
fn values_out_of_range_are_named_with_their_line() {
    check(&[
        ("name: A b", "name: found \"A b\"; allowed: 1 to 64 lower-case letters"),
        ("records: 0", "x.yaml:6: records: found 0; allowed: 1 to"),
        ("repeats: 0", "repeats: found 0; allowed: 1 to 1000"),
        ("phases: {measure_s: 0}", "phases.measure_s: found 0; allowed: 0.1 to"),
        ("phases: {warm_up_s: -1}", "phases.warm_up_s: found -1; allowed:"),
        ("phases: {warm_up_s: .nan}", "phases.warm_up_s: found NaN; allowed:"),
        ("cluster: {nodes: two}", "x.yaml:5: cluster.nodes: found `two`; allowed: a whole number"),
        ("load: {mode: open, rate: .nan}", "load.rate: found NaN; allowed: operations per second"),
        ("matrix: {rate: [~]}", "matrix.rate: a value is empty"),
        ("cluster: {nodes: 0}", "cluster.nodes: found 0; allowed: 1 to 64"),
        (
            "cluster: {nodes: 2}",
            "cluster.replication.n: found 3; allowed: 1 to 2, the number of nodes",
        ),
        (
            "cluster: {replication: {r: 4}}",
            "cluster.replication.r: found 4; allowed: a level that needs 1 to 3 replicas, since",
        ),
        ("cluster: {timing: {hedge_ms: 0}}", "cluster.timing.hedge_ms: found 0; allowed: 1 to"),
        ("cluster: {replication: {w: 0}}", "unknown consistency level `0`; allowed:"),
    ]);
}

#[test]
fn quorums_and_loads_that_do_not_fit_are_refused() {
    check(&[
        (
            "matrix: {quorum: [[1, 1], [2, 4]]}",
            "x.yaml:6: matrix.quorum: found w = 4; allowed: a level that needs 1 to 3 replicas",
        ),
        ("matrix: {quorum: [[1]]}", "matrix.quorum: invalid quorum [1]; allowed: [r, w]"),
        ("matrix: {quorum: [{Weak: [1, 1]}]}", "To name it in a figure, use `rename`"),
        ("matrix: {quorum: []}", "matrix.quorum: the list is empty"),
        ("matrix: {quorum: [[1, most]]}", "unknown consistency level `most`; allowed: strong"),
        ("load: {mode: open}", "load.rate: missing; an open loop needs a rate"),
        ("load: {mode: open, rate: 0}", "load.rate: found 0; allowed: above 0, up to 10000000"),
        (
            "load: {mode: open, rate: fast}",
            "x.yaml:5: load.rate: found `fast`; allowed: a number\n  \
             5 | load: {mode: open, rate: fast}\n    |                          ^",
        ),
        ("load: {mode: closed}", "load.outstanding: missing; a closed loop needs"),
        ("load: {mode: closed, outstanding: 0}", "load.outstanding: found 0; allowed: 1 to"),
        ("matrix: {rate: [100, -5]}", "matrix.rate: found -5; allowed:"),
        (
            "matrix: {rate: [100, 100]}",
            "x.yaml:6: matrix: two trials are both ycsb_a R=2 W=2, open loop",
        ),
    ]);
}

#[test]
fn targets_are_checked() {
    check(&[
        ("targets: [{kind: read, percentile: p99, below_ms: 1}]", "a number from 1 to 100"),
        (
            "targets: [{kind: read, percentile: 101, below_ms: 1}]",
            "percentile: found 101; allowed: 1 to 100",
        ),
        ("targets: [{kind: read, percentile: .nan, below_ms: 1}]", "allowed: a finite number"),
        (
            "targets: [{kind: raed, percentile: 1, below_ms: 1}]",
            "unknown kind `raed`, did you mean `read`?",
        ),
        ("targets: [{kind: read, percentile: 50, below_ms: 0}]", "below_ms: found 0; allowed:"),
    ]);
}

#[test]
fn workloads_are_checked() {
    check(&[
        ("workload: e\ntarget: redis", "x.yaml:5: workload: ycsb_e has scans, which `redis` lacks"),
        ("workload: g", "workload: unknown workload `g`"),
        ("workload: missing/w.yaml", "workload file missing/w.yaml: "),
        ("workload: {base: a, feild_count: 1}", "did you mean `field_count`?"),
        ("workload: {base: a, field_count: x}", "field_count: found"),
        (
            "workload: [a]",
            "workload: invalid workload; allowed: a name, a path, or a map of fields",
        ),
        (
            "workload: {base: a, proportions: {read: 2}}",
            "workload.proportions.read: found 2; allowed: 0 to 1",
        ),
        (
            "cluster: {limits: {value_bytes: 10}}",
            "workload: found 1000 bytes a record; allowed: records of at most",
        ),
    ]);
}

#[test]
fn faults_are_checked() {
    check(&[
        (
            "faults: [{pause: {node: 4, every_s: 2, for_s: 1}}]",
            "faults[0].pause.node: found 4; allowed: 1 to the number of nodes, 3",
        ),
        (
            "faults: [{pause: {node: 1, every_s: 1, for_s: 1}}]",
            "faults[0].pause.every_s: found 1; allowed: more seconds",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 99}}]",
            "faults[0].kill.at_s: found 99; allowed: a time within",
        ),
        ("faults: [{kill: {node: 1}}]", "missing field `at_s`"),
        (
            "faults: [{kill: {node: leader, at_s: 1}}]",
            "invalid node; allowed: a number from 1, `owner`, `coordinator`, or a data centre such \
             as `dc1`",
        ),
        (
            "faults: [{kill: {node: dc2, at_s: 1}}]",
            "faults[0].kill.node: found dc2; allowed: with `cluster.data_centers`, which is 1",
        ),
        (
            "cluster: {nodes: 3, data_centers: 2}\nfaults: [{kill: {node: dc3, at_s: 1}}]",
            "faults[0].kill.node: found dc3; allowed: dc1 to dc2, as `cluster.data_centers` says",
        ),
        (
            "cluster: {nodes: 5, data_centers: 2}\nfaults: [{leave: {node: dc1, at_s: 1}}]",
            "faults[0].leave.node: found dc1; allowed: one node",
        ),
        ("cluster: {nodes: 3, data_centers: 4}", "found 4; allowed: at most one for each node, 3"),
        (
            "faults: [{cpu: {node: 1, share: 2, at_s: 1}}]",
            "faults[0].cpu.share: found 2; allowed: 0.01 to 0.99",
        ),
        (
            "faults: [{random: {seed: 1, mean_gap_s: 0}}]",
            "faults[0].random.mean_gap_s: found 0; allowed: 0.1 to 86400",
        ),
        (
            "faults: [{random: {seed: 1, mean_gap_s: 86400}}]",
            "faults[0].random: generates no fault within",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 1, loses_disk: true}}]",
            "faults[0].kill.loses_disk: has no effect without a restart; allowed: with \
             `restart_after_s`",
        ),
        (
            "faults: [{leave: {node: 1, at_s: 1}}]",
            "faults[0].leave: 2 nodes would remain, but 3 copies of each key need 3",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 1, jitter_s: -1}}]",
            "faults[0].kill.jitter_s: found -1; allowed: 0 to 86400",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 1, restart_after_s: 0}}]",
            "faults[0].kill.restart_after_s: found 0; allowed: above 0, up to 86400",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 1, every_s: 2}}]",
            "faults[0].kill.every_s: repeated kills need a restart",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 1, restart_after_s: 2, every_s: 2}}]",
            "faults[0].kill.every_s: found 2; allowed: more seconds than the node stays dead, 2",
        ),
    ]);
}

#[test]
fn conditions_of_links_disks_and_clocks_are_checked() {
    check(&[
        (
            "faults: [{link: {from: 1, to: 4, loss: 1, at_s: 1}}]",
            "x.yaml:6: faults[0].link.to: found 4; allowed: 1 to the number of nodes, 3",
        ),
        (
            "faults: [{link: {node: 1, to: 2, loss: 1, at_s: 1}}]",
            "faults[0].link.node: conflicts with `from` or `to`; allowed: `node` for all links \
             of a",
        ),
        ("faults: [{link: {from: 2, to: 2, loss: 1, at_s: 1}}]", "a node has no link to itself"),
        ("faults: [{link: {from: owner, to: 2, loss: 1, at_s: 1}}]", "may be the node of `from`"),
        ("faults: [{partition: {shape: halves, node: 2, at_s: 1}}]", "node: changes nothing"),
        (
            "workload: {base: a, popular_for_s: 1}\nfaults: [{kill: {node: owner, at_s: 1}}]",
            "faults[0].kill: the most popular key changes",
        ),
        (
            "draw_rings: true\ncluster: {strategies: {partitioning: {vnodes: {seed: 1}}}}",
            "draw_rings: would replace the ring",
        ),
        (
            "faults: [{link: {from: 2, at_s: 1}}]",
            "faults[0].link: changes nothing; allowed: with `delay`, `loss`",
        ),
        ("faults: [{link: {delay: 5, at_s: 1}}]", "invalid delay `5`; allowed: constant(0.2ms)"),
        ("faults: [{link: {loss: 2, at_s: 1}}]", "faults[0].link.loss: found 2; allowed: 0 to 1"),
        (
            "faults: [{partition: {shape: halve, at_s: 1}}]",
            "unknown value `halve`, did you mean `halves`? allowed: halves, node, one_way, bridge",
        ),
        (
            "faults: [{partition: {shape: majority_ring, at_s: 1}}]",
            "faults[0].partition.shape: needs at least 4 nodes; there are 3",
        ),
        (
            "cluster: {engine: memory}\nfaults: [{disk: {node: 1, full: true, at_s: 1}}]",
            "faults[0].disk: the engine `memory` has no disk; allowed: with another engine",
        ),
    ]);
}

#[test]
fn a_schedule_is_drawn_and_can_stand_in_the_place_of_its_seed() {
    let drawn = |seed: u64| {
        let text = format!("faults: [{{random: {{seed: {seed}, mean_gap_s: 0.5}}}}]");
        planned(&with(&text), &[], &[]).unwrap()
    };
    let (plan, other) = (drawn(1), drawn(2));
    assert!(plan.spec.faults.len() > 5 && plan.drawn != other.drawn, "{}", plan.drawn);
    assert_eq!(plan.drawn, drawn(1).drawn);
    let listed = planned(&with(&format!("faults:\n{}", plan.drawn)), &[], &[]).unwrap();
    assert_eq!((listed.spec.faults, listed.drawn.as_str()), (plan.spec.faults, ""));
    let kills = "faults: [{random: {seed: 1, mean_gap_s: 0.5, kinds: [kill]}}]";
    let kills = planned(&with(kills), &[], &[]).unwrap().drawn;
    assert!(kills.matches("- kill:").count() == kills.matches("- ").count(), "{kills}");
}

#[test]
fn faults_that_contradict_each_other_are_refused() {
    check(&[
        (
            "faults: [{kill: {node: 1, at_s: 1}}, {stop: {node: 1, at_s: 3}}]",
            "x.yaml:6: faults[1].stop.node: at 3 s, `kill` of faults[0] may still last for n1; \
             allowed: another time, or another node",
        ),
        (
            "faults: [{disk: {node: 1, full: true, at_s: 1, for_s: 2}}, \
             {disk: {node: 1, slow: constant(1ms), at_s: 2}}]",
            "faults[1].disk.node: at 2 s, `disk` of faults[0] may still last for n1; allowed: \
             another time, or one entry with both",
        ),
    ]);
    let apart = "faults: [{clock: {node: 1, ahead_ms: 5, at_s: 1, for_s: 1}}, \
                 {clock: {node: 1, ahead_ms: -5, at_s: 2}}, {kill: {node: 2, at_s: 1}}]";
    assert_eq!(planned(&with(apart), &[], &[]).unwrap().spec.faults.len(), 3);
}

#[test]
fn measures_are_checked_against_what_they_need() {
    check(&[
        (
            "measure: [stalenes]",
            "unknown value `stalenes`, did you mean `staleness`? allowed: messages, staleness",
        ),
        ("measure: [messages, messages]", "x.yaml:6: measure[1]: is listed twice"),
        ("measure: [detection]", "measure[0]: nobody dies whom the others could notice"),
        (
            "matrix: {engine: [lsm, {btree: {cache_mib: 8}}]}\nmeasure: [storage]",
            "measure[0]: the engine `btree` has no tables; allowed: with `lsm`",
        ),
        (
            "workload: {base: a, field_count: 1, field_length: 20}\nmeasure: [staleness]",
            "measure[0]: values of 20 bytes cannot name their writer; allowed: records of",
        ),
        ("measure: [prediction]", "measure[0]: the model's reads ask every replica; allowed: with"),
        (
            "measure: [prediction]\ncluster: {replication: {read_fanout: all}}",
            "measure[0]: few reads would come soon after a write",
        ),
    ]);
    let kill = "faults: [{kill: {node: 1, at_s: 1}}]\nmeasure: [messages, staleness, detection]";
    let plan = planned(&with(kill), &["matrix.quorum=[[1, 1], [2, 2]]"], &[]).unwrap();
    assert_eq!((plan.trials.len(), plan.spec.measure.len()), (2, 3));
    let text = serde_yaml::to_string(&plan.spec).unwrap();
    assert_eq!(planned(&text, &[], &[]).unwrap().spec, plan.spec, "a resolved one is the same");
}

#[test]
fn an_answer_is_about_what_is_measured() {
    check(&[
        ("measure: [promises]\nexpect: no_lost_updates", "has no read-modify-writes to lose"),
        ("expect: targets", "allowed: where the file has `targets`"),
        ("expect: fresh\nfaults: [{kill: {node: 1, at_s: 1}}]", "with `measure: [staleness]`"),
        ("expect: fresh\ntarget: {redis: {servers: ['a:1']}}", "`fresh` of another store"),
        ("answer: {cheapest: money}", "answer.cheapest: `money` is no figure of a trial; allowed:"),
        ("answer: {cheapest: rate, highest: rate}", "answer.highest: stands beside another goal"),
        (
            "answer: {where: 'stale_reads = 0'}",
            "`stale_reads_share` is not measured; allowed: with `measure: [staleness]`",
        ),
        ("workload: c\nanswer: {lowest: write.p99}", "ycsb_c, as it is set here, has no `write`"),
        (
            "backend: simulation\nanswer: {cheapest: cpu_us_per_op}",
            "simulated nodes cost no processor time",
        ),
        (
            "max_trials: 3\nmatrix: {rate: [1, 2, 3, 4]}",
            "4 cells and 1 repeats make 4 trials; allowed: up to `max_trials`, 3",
        ),
    ]);
}

#[test]
fn without_a_rate_the_highest_one_is_sought() {
    let searched = "load: {mode: open}\nrepeats: 3\nanswer: {highest: rate, where: 'failed = 0'}";
    let plan = planned(&with(searched), &[], &[]).unwrap();
    assert!(plan.spec.searches_rate());
    assert_eq!(plan.trials.len(), 1, "the results decide what follows");
    let given = planned(&with(searched), &["load.rate=5"], &[]).unwrap();
    assert!(!given.spec.searches_rate() && given.trials.len() == 3);
}

#[test]
fn the_noise_floor_is_a_second_run_of_the_first_choice() {
    let axes = "noise_floor: true\nmatrix: {quorum: [[1, 1], [2, 2]], rate: [1, 2]}";
    let plan = planned(&with(axes), &[], &[]).unwrap();
    let twins: Vec<_> =
        plan.trials.iter().filter(|it| it.cell.labels.contains_key("twin")).collect();
    assert_eq!((plan.trials.len(), twins.len()), (6, 2));
    assert!(twins.iter().all(|it| it.cell.r == 1));
}

#[test]
fn a_compaction_strategy_needs_tables() {
    let none = "has no tables to compact; allowed: with `lsm`";
    let found = |engine: &str| format!("found `unified`, but the engine `{engine}` {none}");
    check(&[
        (
            "cluster: {engine: btree, strategies: {compaction: unified}}",
            &format!("x.yaml:5: cluster.strategies.compaction: {}", found("btree")),
        ),
        (
            "cluster: {engine: btree, strategies: {compaction: {leveled: {level_ratio: 8}}}}",
            "cluster.strategies.compaction: found `leveled`, but the engine `btree`",
        ),
        (
            "matrix: {engine: [lsm, hash], strategies.compaction: [leveled, unified]}",
            &format!("x.yaml:6: matrix.strategies.compaction: {}", found("hash")),
        ),
        (
            "cluster: {engine: memory}\nmatrix: {strategies: [{compaction: unified}]}",
            &format!("x.yaml:6: matrix.strategies: {}", found("memory")),
        ),
    ]);
    // Beside an axis of engines it is for those that have tables.
    let beside = "cluster: {strategies: {compaction: unified}}\nmatrix: {engine: [lsm, btree]}";
    assert_eq!(planned(&with(beside), &[], &[]).unwrap().trials.len(), 2);
}

#[test]
fn text_that_is_no_experiment_is_refused_with_its_line() {
    for (text, expected) in [
        ("", "x.yaml"),
        ("name: [", "x.yaml:"),
        ("question: y", "missing field `name`"),
        ("name: x\nname: y\nquestion: z", "x.yaml:2: duplicate key `name`\n"),
        ("- name: x", "x.yaml:1: "),
    ] {
        let message = refused(text);
        assert!(message.contains(expected), "{text:?}: {message}");
    }
    let missing = Source::read(Path::new("no/such.yaml")).unwrap_err().to_string();
    assert!(missing.starts_with("no/such.yaml: cannot read the experiment: "), "{missing}");
}

#[test]
fn bad_settings_and_filters_name_themselves() {
    for (setting, expected) in [
        ("load.rate", "--set load.rate: a setting is path=value"),
        ("load.rte=1", "--set load.rte=1: unknown field `rte`, did you mean `rate`?"),
        ("load.rate=[", "--set load.rate=[: "),
        ("load.rate=.nan", "--set load.rate=.nan: found `.nan`; allowed: a finite number"),
        ("name=", "--set name=: the value is empty"),
        ("cluster=", "--set cluster=: the value is empty"),
        ("cluster.nodes=two", "--set cluster.nodes=two: found `two`; allowed: a whole number"),
        ("matrix.quorum=2", "axis `quorum` is 2; allowed: a list of values"),
        (
            "cluster.engine.lsm.sync=sometimes",
            "setting `sync` is \"sometimes\"; allowed: always, interval, never",
        ),
    ] {
        let message = planned(GOOD, &[setting], &[]).unwrap_err().to_string();
        assert!(message.contains(expected), "{setting}: {message}");
    }
    let axis = with("matrix: {rate: [1, 2]}");
    let message = planned(&axis, &["load.rate=5"], &[]).unwrap_err().to_string();
    let said = "--set load.rate=5: `matrix.rate` sets this in every trial; allowed: \
                `--set matrix.rate=[5]`";
    assert_eq!(message, said);
    for (filter, expected) in [
        ("workload", "a filter is name=value"),
        ("worklod=a", "unknown name `worklod`, did you mean `workload`?"),
        ("workload=b", "no trial has it; there are: ycsb_a"),
    ] {
        let message = planned(GOOD, &[], &[filter]).unwrap_err().to_string();
        assert!(message.contains(expected), "{filter}: {message}");
    }
}

#[test]
fn the_matrix_is_a_product_whose_last_axis_varies_fastest() {
    let matrix = "matrix:\n  quorum: [[1, 1], {r: 2, w: quorum}]\n  rate: [100, 200]\nrepeats: 2\n\
                  order: listed";
    let plan = planned(&with(matrix), &[], &[]).unwrap();
    let seen: Vec<(u32, u32, u32, f64)> = plan
        .trials
        .iter()
        .map(|planned| match planned.cell.mode {
            Mode::Open { rate } => (planned.cell.repeat, planned.cell.r, planned.cell.w, rate),
            Mode::Closed { .. } | Mode::Idle => panic!("the load is open"),
        })
        .collect();
    let round = |n| [(n, 1, 1, 100.0), (n, 1, 1, 200.0), (n, 2, 2, 100.0), (n, 2, 2, 200.0)];
    assert_eq!(seen, [round(1), round(2)].concat());
    let seeds = Vec::from_iter(plan.trials.iter().map(|t| t.seed));
    assert!(seeds.chunks(4).all(|it| it[..2] == it[2..]), "choices meet the same operations");
    let distinct = std::collections::BTreeSet::from_iter(seeds);
    assert_eq!(distinct.len(), 4, "each rate and repeat draws its own");
    assert!(plan.trials.windows(2).all(|pair| pair[0].shares_cluster(&pair[1])));
}

#[test]
fn data_centers_and_threads_are_axes() {
    let plan = planned(&with("matrix:\n  data_centers: [1, 3]\n  threads: [1, 2]"), &[], &[]);
    let trials = plan.unwrap().trials;
    let seen: Vec<_> =
        trials.iter().map(|it| (it.cluster.data_centers, it.cluster.threads)).collect();
    assert_eq!(seen, [(1, 1), (1, 2), (3, 1), (3, 2)]);
}

#[test]
fn cells_with_other_nodes_get_a_cluster_of_their_own_and_stay_together() {
    let matrix =
        "matrix:\n  workload: [a, b]\n  strategies.conflict: [lww, vector_clock]\norder: shuffled";
    let plan = planned(&with(matrix), &["repeats=20"], &[]).unwrap();
    assert!(!plan.trials.chunks(2).all(|it| it[0].shares_cluster(&it[1])), "each has its own");
    let plan = planned(&with(matrix), &["cluster.fresh=when_needed"], &[]).unwrap();
    let seen: Vec<&str> =
        plan.trials.iter().map(|t| t.cell.labels["strategies.conflict"].as_str()).collect();
    assert!(
        seen == ["lww", "lww", "vector_clock", "vector_clock"]
            || seen == ["vector_clock", "vector_clock", "lww", "lww"],
        "{seen:?}"
    );
    let shares: Vec<bool> =
        plan.trials.windows(2).map(|pair| pair[0].shares_cluster(&pair[1])).collect();
    assert_eq!(shares, [true, false, true]);
}

#[test]
fn a_shuffle_follows_the_seed() {
    let matrix = "matrix:\n  rate: [1, 2, 3, 4, 5, 6, 7, 8]\norder: shuffled";
    let order = |seed: &str| -> Vec<String> {
        let plan = planned(&with(matrix), &[seed], &[]).unwrap();
        plan.trials.iter().map(|planned| format!("{:?}", planned.cell.mode)).collect()
    };
    assert_eq!(order("seed=1"), order("seed=1"));
    assert_ne!(order("seed=1"), order("seed=2"));
}

#[test]
fn settings_and_filters_choose() {
    let matrix = "matrix:\n  workload: [a, b]\n  quorum: [[1, 1], [2, 2]]";
    let text = with(matrix);
    let plan = planned(&text, &["cluster.nodes=5", "phases.measure_s=1"], &["workload=b"]).unwrap();
    assert_eq!(plan.trials.len(), 2);
    assert!(plan.trials.iter().all(|t| t.cell.workload == "ycsb_b" && t.cluster.nodes == 5));
    let plan = planned(&text, &[], &["R=1"]).unwrap();
    assert_eq!(plan.trials.len(), 2);
    let plan = planned(&text, &["matrix.quorum=[[3, 1]]"], &["quorum=3,1", "mode=open"]).unwrap();
    assert_eq!(plan.trials.len(), 2);
    assert_eq!(plan.spec.matrix.0[0].0, "workload", "axes keep the order of the file");
}

#[test]
fn a_resolved_specification_plans_the_same_trials() {
    let plan =
        planned(&with("matrix:\n  quorum: [[1, 1], [2, 2]]\n  rate: [5, 6]"), &[], &[]).unwrap();
    let resolved = serde_yaml::to_string(&plan.spec).unwrap();
    let again = planned(&resolved, &[], &[]).unwrap();
    assert_eq!(plan.spec, again.spec);
    let cells = |plan: &Plan| plan.trials.iter().map(|t| t.cell.clone()).collect::<Vec<_>>();
    assert_eq!(cells(&plan), cells(&again));
}

/// What a run writes down plans the same trials in any folder, without its workload's file.
#[test]
fn a_written_specification_needs_no_file_and_no_filter() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("x.yaml").display().to_string();
    fs::write(folder.path().join("mine.yaml"), "base: b\nname: mine\nfield_count: 3\n").unwrap();
    let trials = |plan: &Plan| -> Vec<_> {
        plan.trials.iter().map(|t| (t.cell.clone(), t.workload.clone(), t.seed)).collect()
    };
    for lines in [
        "workload: mine.yaml\nmatrix: {quorum: [[1, 1], [2, 2]]}",
        "matrix: {workload: [c, mine.yaml], quorum: [[1, 1], [2, 2]]}\norder: shuffled",
    ] {
        let source = Source { file: file.clone(), text: with(lines) };
        let only = ["workload=mine".to_string(), "quorum=2,2".to_string()];
        let first =
            plan_experiment(&source, read_experiment(&source, &[]).unwrap(), &only).unwrap().0;
        assert_eq!((first.trials.len(), first.trials[0].workload.field_count), (1, 3));
        let again = planned(&serde_yaml::to_string(&first.spec).unwrap(), &[], &[]).unwrap();
        assert_eq!(trials(&first), trials(&again), "{lines}");
        assert_eq!(first.spec, again.spec);
    }
}

#[test]
fn a_path_is_relative_to_the_file_that_names_it() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("mine.yaml"), "field_count: 7").unwrap();
    let found = Workload::load_from(folder.path(), "mine.yaml").unwrap();
    assert_eq!((found.name.as_str(), found.field_count), ("mine", 7));
    let here = Workload::load_from(folder.path(), "workloads/ycsb/b.yaml").unwrap();
    assert_eq!(here, Workload::named("b").unwrap(), "tests run in the root");
    assert_eq!(Workload::load_from(folder.path(), "a").unwrap().name, "ycsb_a");
    let error = Workload::load_from(folder.path(), "no/such.yaml").unwrap_err().to_string();
    let beside = folder.path().join("no/such.yaml");
    assert!(error.contains(&format!("neither {} (beside", beside.display())), "{error}");
    assert!(error.contains("nor no/such.yaml (in the current folder)"), "{error}");
}

#[test]
fn filters_of_one_name_are_alternatives_and_the_plan_runs_the_same_again() {
    let file = with("matrix: {rate: [1, 2, 3, 4]}\nonly: [rate=1, rate=2, rate=3]");
    let plan = planned(&file, &[], &["rate=1", "rate=3"]).unwrap();
    assert_eq!(plan.trials.len(), 2);
    assert_eq!(plan.spec.only, ["rate=1", "rate=3"]);
    let message = planned(&file, &[], &["rate=1", "rate=4"]).unwrap_err().to_string();
    assert!(message.starts_with("--only rate=4"), "{message}");
}

#[test]
fn a_filter_of_the_file_is_named_when_nothing_agrees() {
    let message = refused(&with("only: [workload=b]"));
    assert!(message.starts_with("only: workload=b: x.yaml: no trial has it"), "{message}");
}

#[test]
fn what_only_a_simulation_has_is_refused_without_one() {
    check(&[
        (
            "network: {loss: 0.1}",
            "x.yaml:6: network: real processes have the network and the disks of their machine; \
             allowed: with `backend: simulation`",
        ),
        ("disk: {commit: constant(1ms)}", "x.yaml:6: disk: real processes have"),
        ("matrix: {network.loss: [0, 0.1]}", "x.yaml:6: matrix.network.loss: real processes have"),
        ("cluster: {nodes: 65}", "found 65; allowed: 1 to 64; `backend: simulation` takes more"),
        (
            "measure: [gossip]\nfaults: [{kill: {node: 1, at_s: 1, restart_after_s: 1}}]",
            "measure[0]: real nodes do not report gossip arrival times; allowed: with `backend:",
        ),
    ]);
    let plan = planned(&with("backend: simulation\nnetwork: {loss: 0.1}"), &[], &[]).unwrap();
    assert_eq!(plan.trials[0].network.loss, 0.1);
}

#[test]
fn simulated_worlds_are_checked() {
    let check_simulated = |cases: &[(&str, &str)]| {
        for (lines, expected) in cases {
            check(&[(&format!("backend: simulation\n{lines}"), expected)]);
        }
    };
    check_simulated(&[
        ("network: {loss: 2}", "network.loss: found 2; allowed: 0 to 1"),
        ("network: {duplicate: -1}", "network.duplicate: found -1; allowed: 0 to 1"),
        ("network: {delay: fast}", "invalid delay `fast`; allowed: constant(0.2ms), uniform("),
        ("network: {lose: 1}", "unknown field `lose`, did you mean `loss`?"),
        ("network: {bytes_per_s: 0}", "network.bytes_per_s: found 0; allowed: 1 or more"),
        ("disk: {comit: constant(1ms)}", "unknown field `comit`, did you mean `commit`?"),
        ("cluster: {nodes: 1001}", "cluster.nodes: found 1001; allowed: 1 to 1000"),
        ("matrix: {network.loss: [0, 1.5]}", "matrix.network.loss: found 1.5; allowed:"),
        ("matrix: {nodes: [3, 2000]}", "matrix.nodes: found 2000; allowed: 1 to 1000"),
        ("matrix: {backend: [simulation, real]}", "unknown value `real`; allowed: processes, sim"),
        (
            "measure: [gossip]",
            "measure[0]: there is no event to gossip about; allowed: with a `kill`",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 1, every_s: 5, restart_after_s: 4, jitter_s: 2}}]",
            "every_s: found 5; allowed: more seconds than 2 of jitter and 4 of downtime",
        ),
        (
            "faults: [{kill: {node: 1, at_s: 1, every_s: 5, restart_after_s: 4, jitter_s: -1}}]",
            "jitter_s: found -1; allowed: 0 to 86400",
        ),
    ]);
}

#[test]
fn one_question_can_be_put_to_both_backends() {
    let text = with("matrix: {backend: [processes, simulation]}\nnetwork: {loss: 0}");
    let plan = planned(&text, &[], &[]).unwrap();
    let backends: Vec<&str> =
        plan.trials.iter().map(|one| one.cell.labels["backend"].as_str()).collect();
    assert_eq!(backends, ["processes", "simulation"]);
    let simulated = planned(&text, &[], &["backend=simulation"]).unwrap();
    assert_eq!(simulated.trials.len(), 1);
}

#[test]
fn labels_tell_strategies_apart_by_the_settings_that_differ() {
    let text = with(
        "matrix: {strategies.detection: [heartbeat, {phi_accrual: {window: 9, threshold: 4}}, \
         {phi_accrual: {window: 9, threshold: 8}}]}",
    );
    let plan = planned(&text, &[], &[]).unwrap();
    let labels: Vec<&str> =
        plan.trials.iter().map(|one| one.cell.labels["strategies.detection"].as_str()).collect();
    assert_eq!(labels, ["heartbeat", "phi_accrual threshold 4", "phi_accrual threshold 8"]);
    let text = with("matrix: {strategies.detection: [phi_accrual, {phi_accrual: {window: 9}}]}");
    let plan = planned(&text, &[], &[]).unwrap();
    let labels: Vec<&str> =
        plan.trials.iter().map(|one| one.cell.labels["strategies.detection"].as_str()).collect();
    assert_eq!(labels, ["phi_accrual", "phi_accrual window 9"], "beside its defaults");
}

#[test]
fn a_label_shows_a_letter_and_a_list_as_they_were_written() {
    let text = with(
        "matrix: {strategies.compaction: [{unified: {scaling: N}}, {unified: {scaling: [T8, N]}}]}",
    );
    let plan = planned(&text, &[], &[]).unwrap();
    let labels: Vec<&str> =
        plan.trials.iter().map(|one| one.cell.labels["strategies.compaction"].as_str()).collect();
    assert_eq!(labels, ["unified scaling N", "unified scaling [T8,N]"]);
    let text = serde_yaml::to_string(&plan.spec).unwrap();
    assert_eq!(planned(&text, &[], &[]).unwrap().spec, plan.spec, "a resolved one is the same");
    check(&[(
        "cluster: {engine: {lsm: {monkey: yes}}}",
        "setting `monkey` is \"yes\"; allowed: true or false",
    )]);
}

#[test]
fn a_load_of_none_needs_neither_rate_nor_number() {
    let plan = planned(&with("load: {mode: none}"), &[], &[]).unwrap();
    assert_eq!(plan.trials[0].cell.mode, Mode::Idle);
}

#[test]
fn every_experiment_of_the_repository_is_valid_and_says_what_it_asks() {
    let mut seen = 0;
    for entry in fs::read_dir("experiments").unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_none_or(|extension| extension != "yaml") {
            continue;
        }
        let source = Source::read(&path).unwrap();
        let experiment = read_experiment(&source, &[]).unwrap();
        let (plan, warnings) =
            plan_experiment(&source, experiment, &[]).unwrap_or_else(|error| panic!("{error}"));
        assert!(warnings.is_empty(), "{warnings:?}");
        assert!(source.text.starts_with("# Question: "), "{}", path.display());
        assert!(source.text.contains("\n# Expected: "), "{}", path.display());
        assert_eq!(Some(plan.spec.name.as_str()), path.file_stem().and_then(|stem| stem.to_str()));
        // A file that takes longer than usual says so.
        let stated = source.text.split_once("\n# Duration: up to ");
        let minutes =
            stated.map(|it| it.1.split_once(" minute").unwrap().0.parse::<u64>().unwrap());
        let limit_s = minutes.map_or(280, |minutes| 60 * minutes);
        assert!(expected(&plan).as_secs() < limit_s, "{}", path.display());
        let cells = || plan.trials.iter().map(|trial| &trial.cell);
        let has_choices = cells().any(|cell| !same_choice(cell, &plan.trials[0].cell));
        let can_tell = !has_choices || plan.spec.answer.is_none() || plan.spec.repeats > 1;
        assert!(can_tell, "{}: one repeat never brings a verdict", path.display());
        seen += 1;
    }
    assert!(seen >= 4);
}

#[test]
fn another_store_and_a_changing_load_have_their_limits() {
    check(&[
        ("target: radis", "unknown target `radis`, did you mean `redis`?"),
        ("target: {redis: {servers: [localhost]}}", "allowed: host:port, such as localhost:6379"),
        ("target: redis\nbackend: simulation", "target: found `redis`, but only `quorate` can be"),
        ("target: etcd\nmeasure: [messages]", "measure[0]: `etcd` does not report this"),
        (
            "target: etcd\nfaults: [{partition: {shape: halves, at_s: 1}}]",
            "faults[0].partition: `etcd` does not support this fault; allowed: `kill`, `stop`, \
             `pause`",
        ),
        ("target: etcd\nworkload: {base: a, ttl_s: 5}", "`etcd` does not support TTLs"),
        (
            "load: {mode: open, rate: 1, shape: [{burst: {every_s: 1, for_s: 2, factor: 3}}]}",
            "load.shape[0].burst.for_s: found 2; allowed: less than burst.every_s, 1",
        ),
        (
            "load: {mode: closed, outstanding: 1, shape: [{sine: {period_s: 9, depth: 1}}]}",
            "load.shape: only an open loop has a rate",
        ),
        (
            "load: {mode: open, rate: 1, levels: {read: 5}}",
            "load.levels.read: found 5; allowed: up to the copies of a key, 3",
        ),
        (
            "workload: {base: a, later: [{from_s: 5}, {from_s: 1}]}",
            "`later[1].from_s` is 1; allowed: 5 or later",
        ),
    ]);
}

#[test]
fn tables_show_the_copies_that_a_kind_of_operation_waits_for() {
    let waits = |lines: &str| {
        let cell = planned(&with(lines), &[], &[]).unwrap().trials[0].cell.clone();
        (cell.n, cell.r, cell.w)
    };
    assert_eq!(waits("load: {mode: open, rate: 1, levels: {read: one, update: all}}"), (3, 1, 3));
    assert_eq!(waits("load: {mode: open, rate: 1, levels: {insert: one}}"), (3, 2, 2));
    assert_eq!(waits("target: redis"), (1, 1, 1));
    assert_eq!(waits("target: etcd\ncluster: {nodes: 5}"), (5, 3, 3));
}

#[test]
fn a_field_of_a_named_workload_leaves_the_others_as_they_are() {
    let set = planned(GOOD, &["workload.field_length=7"], &[]);
    let axis = planned(&with("matrix: {workload.field_length: [7]}"), &[], &[]);
    let named = planned(GOOD, &[], &[]).unwrap().trials.remove(0).workload;
    for plan in [set, axis] {
        assert_eq!(plan.unwrap().trials[0].workload, Workload { field_length: 7, ..named.clone() });
    }
    let other = planned(GOOD, &["workload.base=c"], &[]).unwrap();
    assert_eq!(other.trials[0].workload.name, "ycsb_c");
}

#[test]
fn an_axis_drops_no_setting_in_silence() {
    check(&[
        (
            "cluster: {engine: {lsm: {sync: never}}}\nmatrix: {engine: [lsm, hash]}",
            "trials would lack `cluster.engine.lsm.sync`",
        ),
        (
            "cluster: {strategies: {conflict: crdt}}\nmatrix: {strategies: [{handoff: none}]}",
            "trials would lack `cluster.strategies.conflict`",
        ),
        (
            "workload: {base: a, field_count: 1}\nmatrix: {workload: [a, b]}",
            "trials would lack `workload.field_count`",
        ),
        (
            "cluster: {engine: {lsm: {sync: never}}}\n\
             matrix: {engine: [{lsm: {sync: never}}, hash]}",
            "trials would lack `cluster.engine.lsm.sync`",
        ),
        ("matrix: {replication.r: [1, 3], quorum: [[2, 2]]}", "sets what `quorum` sets"),
        ("matrix: {quorum: [[1, 1], [1, 3]], replication.r: [1, 2]}", "sets what `quorum` sets"),
        ("records: 5\nmatrix: {workload.record_count: [10, 99]}", "would run the same"),
        ("matrix: {engine.lsm.sync_interval_ms: [10, 99]}", "with `sync: interval`"),
        ("matrix: {workload.field_count: [1, 2], workload: [a, b]}", "allowed: before it"),
        ("matrix: {engine: [lsm, hash], engine.lsm.sync: [never]}", "is not a setting of `hash`"),
    ]);
    let defaults = "cluster: {engine: {lsm: {sync: always}}}\nmatrix: {engine: [lsm, hash]}";
    planned(&with(defaults), &[], &[]).unwrap();
}

#[test]
fn what_a_run_could_not_tell_is_refused_before_it() {
    check(&[
        ("measure: [promises]\nexpect: read_your_writes", "with `load: {mode: closed"),
        ("load: {rate: 900, shape: [{line: [[0, 0.1]]}]}\nexpect: read.p99.9 < 1s", "about 450"),
        ("expect: read.p99.9 < 100ms", "of about 500 operations in a trial; allowed: of 1000"),
        (
            "measure: [detection]\nfaults: [{kill: {node: 1, at_s: 1}}]\n\
             expect: mistakes_per_peer_hour < 1",
            "`phases.measure_s` of 1800 or more",
        ),
    ]);
}

#[test]
fn a_setting_takes_effect_or_is_refused_with_one_that_does() {
    for (lines, setting) in [
        ("matrix: {workload: [a, b]}", "workload.field_length=7"),
        ("matrix: {load: [{rate: 1}, {rate: 2}]}", "load.rate=7"),
        ("matrix: {rate: [1, 2]}", "load={rate: 7}"),
    ] {
        let message = planned(&with(lines), &[setting], &[]).unwrap_err().to_string();
        let advice = message.rsplit_once("`--set ").unwrap().1.trim_end_matches('`');
        planned(&with(lines), &[advice], &[]).unwrap();
    }
    let message = planned(GOOD, &["load.outstanding=7"], &[]).unwrap_err().to_string();
    assert!(message.contains("`--set load.mode=closed`"), "{message}");
    let text =
        with("matrix: {load: [{rate: 1}]}\ntargets: [{kind: read, percentile: 9, below_ms: 1}]");
    let plan = planned(&text, &["load.connections=2", "targets[0].below_ms=5"], &[]).unwrap();
    assert_eq!((plan.trials[0].load.connections, plan.spec.targets[0].below_ms), (2, 5.0));
}

#[test]
fn a_filter_names_the_rate_of_the_file_whatever_its_shape() {
    let text = with("load: {shape: [{line: [[0, 3]]}]}\nmatrix: {rate: [100, 300]}");
    let plan = planned(&text, &[], &["rate=300"]).unwrap();
    assert_eq!(plan.trials[0].cell.mode, Mode::Open { rate: 900.0 });
}

#[test]
fn a_commit_that_nobody_waits_for_is_a_flaw() {
    let (slow, axis) =
        ("disk: {commit: constant(9ms)}", "disk.commit: [constant(1ms), constant(9ms)]");
    let simulated = |lines: String| with(&format!("backend: simulation\n{lines}"));
    for (lines, place) in [
        (format!("cluster: {{engine: {{lsm: {{sync: never}}}}}}\n{slow}"), " disk.commit: only"),
        (format!("cluster: {{engine: memory}}\nmatrix: {{{axis}}}"), " matrix.disk.commit: only"),
    ] {
        let message = doubted(&simulated(lines));
        assert!(message.contains(place) && message.contains("`sync: always`"), "{message}");
    }
    let some = simulated(format!("matrix: {{engine.lsm.sync: [always, never], {axis}}}"));
    planned(&some, &[], &["engine.lsm.sync=never"]).unwrap();
    let reads = simulated("cluster: {engine: memory}\ndisk: {read: constant(1ms)}".into());
    planned(&reads, &[], &[]).unwrap();
}

#[test]
fn the_advice_for_a_setting_of_one_engine_among_several_works() {
    for (engines, expected) in [
        ("[btree, {lsm: {cache_mib: 7}}]", vec![false, true]),
        ("[lsm, hash, {lsm: {cache_mib: 7}}]", vec![true, false, true]),
        ("[lsm, {lsm: {cache_mib: 7}}]", vec![true, true]),
        ("[btree, hash]", vec![true]),
    ] {
        let text = with(&format!("matrix: {{engine: {engines}}}"));
        let message = planned(&text, &["cluster.engine.lsm.sync=never"], &[]).unwrap_err().message;
        let advice = message.trim_end_matches('`').split("--set ").skip(1);
        let advice: Vec<&str> = advice.map(|it| it.trim().trim_matches('\'')).collect();
        let trials = planned(&text, &advice, &[]).unwrap().trials;
        let engines = trials.iter().map(|it| format!("{:?}", it.cluster.engine));
        assert_eq!(engines.map(|it| it.contains("Never")).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn a_setting_of_another_strategy_chooses_it_unless_a_setting_would_be_lost() {
    let setting = "cluster.strategies.detection.phi_accrual.threshold=12";
    let cluster = planned(GOOD, &[setting], &[]).unwrap().spec.cluster;
    assert_eq!(cluster.strategies.detection.settings()["threshold"].as_f64(), Some(12.0));
    let hash = ["cluster.engine.hash.file_mib=8"];
    assert_eq!(planned(GOOD, &hash, &[]).unwrap().spec.cluster.engine.name(), "hash");
    let text = with("cluster: {engine: {lsm: {sync: never}}}");
    assert!(planned(&text, &hash, &[]).unwrap_err().message.contains("one engine at a time"));
}

#[test]
fn a_workload_from_a_file_takes_no_other_base() {
    let file = format!("workload={}/workloads/ycsb/b.yaml", env!("CARGO_MANIFEST_DIR"));
    for settings in [
        &[&file, "workload.base=c"][..],
        &[&file, "workload.field_count=1", "workload.base=c"],
        &[&file, "matrix.workload.base=[c]"],
    ] {
        let message = planned(GOOD, settings, &[]).unwrap_err().message;
        assert!(message.contains("`base` would change nothing"), "{message}");
    }
    assert_eq!(planned(GOOD, &["workload.base=c"], &[]).unwrap().trials[0].cell.workload, "ycsb_c");
}

#[test]
fn trials_share_a_cluster_only_if_asked_and_never_its_shortened_records() {
    let takes = |settings: &[&str]| expected(&planned(&with("repeats: 3"), settings, &[]).unwrap());
    let shared = "cluster.fresh=when_needed";
    assert!(takes(&["workload=c", shared]) < takes(&["workload=c"]));
    let shortens = "workload={base: a, update: field}";
    assert_eq!(takes(&[shortens, shared]), takes(&[shortens]));
}

#[test]
fn a_plan_warns_if_it_cannot_choose() {
    let warning = |lines: &str| {
        let text = with(&format!("answer: {{lowest: read.p50}}\n{lines}"));
        planned(&text, &[], &[]).unwrap().warning().unwrap_or_default()
    };
    assert!(warning("matrix: {quorum: [[1, 1], [2, 2]]}").contains("`repeats` below 3"));
    assert!(warning("matrix: {nodes: [3, 5]}").contains("there is one choice"));
    assert_eq!(warning("matrix: {quorum: [[1, 1], [2, 2]]}\nrepeats: 3") + &warning(""), "");
    let closed = "load: {mode: closed, outstanding: 4}\nfaults: [kill: {node: 1, at_s: 0}]";
    let two = format!("{closed}\nmatrix: {{quorum: [[1, 1], [2, 2]]}}");
    assert!(warning(&two).contains("a closed loop hides") && warning(closed).is_empty());
    let own_loads = "matrix: {load: [{rate: 300, route: any}, {rate: 600, route: replica}]}";
    assert!(warning(own_loads).contains("no load is offered to all"));
    let of_rates = |lines: &str| {
        planned(&with(&format!("answer: {{highest: rate}}\n{lines}")), &[], &[]).unwrap().warning()
    };
    assert!(of_rates("load: {rate: 100}").unwrap().contains("only one rate"));
    assert_eq!(of_rates("load: {mode: open}"), None);
    let of_tables = |rate: u32| {
        let lines = format!(
            "answer: {{lowest: write_amplification}}\nmeasure: [storage]\nload: {{rate: {rate}}}
repeats: 3\nmatrix: {{strategies.compaction: [leveled, size_tiered]}}"
        );
        planned(&with(&lines), &[], &[]).unwrap().warning()
    };
    assert!(of_tables(1_000).unwrap().contains("a verdict takes 30"));
    assert_eq!(of_tables(1_000_000), None);
}

#[test]
fn the_coordinator_is_the_same_kind_of_node_for_all_choices() {
    let text = |matrix: &str| {
        with(&format!(
            "cluster: {{nodes: 5}}\nfaults: [kill: {{node: coordinator, at_s: 0}}]\n\
             matrix: {matrix}"
        ))
    };
    assert!(refused(&text("{load.route: [replica, any]}")).contains("different faults"));
    planned(&text("{load.route: [non_replica, any]}"), &[], &[]).unwrap();
    planned(&text("{load.route: [any], nodes: [3, 5]}"), &[], &[]).unwrap();
}

#[test]
fn an_axis_that_cannot_act_is_refused() {
    let sloppy = "matrix: {replication.sloppy: [false, true]}";
    assert!(refused(&with(sloppy)).contains("each node owns every key"));
    assert!(refused(&with("matrix: {load.route: [replica, non_replica]}")).contains("each node"));
    assert!(refused(&with(&sloppy.replace("sloppy", "remove_failed"))).contains("no node is rem"));
    planned(&with(sloppy), &["cluster.nodes=4"], &[]).unwrap();
    let levels = "matrix: {load.levels: [{delete: one}, {delete: all}]}";
    assert!(refused(&with(levels)).contains("that no workload has"));
    planned(&with(&levels.replace("delete", "read")), &[], &[]).unwrap();
}

#[test]
fn another_store_runs_once_beside_several_quorums() {
    let text = with("matrix: {quorum: [[1, 1], [2, 2]], target: [quorate, redis]}");
    assert_eq!(planned(&text, &[], &[]).unwrap().trials.len(), 3);
}

#[test]
fn a_fault_names_a_server_that_each_store_has() {
    let both = "matrix: {target: [redis_cluster, redis]}\nfaults:";
    let random = "[random: {seed: 1, mean_gap_s: 0.2, kinds: [kill]}]";
    let allowed = "allowed: 1 to the number of servers of `redis`, 1";
    for faults in [
        "[kill: {node: 2, at_s: 1}]",
        "[cpu: {node: 3, at_s: 1, share: 0.5}]",
        "[stop: {node: dc2, at_s: 1}]\ncluster: {nodes: 3, data_centers: 3}",
        random,
    ] {
        check(&[(&format!("{both} {faults}"), allowed)]);
    }
    planned(&with(&format!("target: redis\nfaults: {random}")), &[], &[]).unwrap();
}

#[test]
fn an_axis_that_a_store_ignores_is_refused() {
    for (target, axis, is_followed) in [
        ("redis", "engine.lsm.sync: [always, never]", false),
        ("redis", "nodes: [3, 5]", false),
        ("etcd", "replication.n: [1, 3]", false),
        ("etcd", "load: [{context: none}, {context: last_seen}]", false),
        ("http", "load.connections: [1, 2]", false),
        ("{http: {servers: ['a:1']}}", "threads: [1, 2]", false),
        ("http", "engine.lsm.sync: [always, never]", true),
        ("etcd", "nodes: [3, 5]", true),
        ("cassandra", "strategies.handoff: [coordinator, none]", true),
        ("redis", "timing: [{read_timeout_ms: 3000}, {read_timeout_ms: 4000}]", true),
    ] {
        let text = with(&format!("matrix: {{target: [quorate, {target}], {axis}}}"));
        match is_followed {
            true => assert_eq!(planned(&text, &[], &[]).unwrap().trials.len(), 4),
            false => assert!(refused(&text).contains("does not follow"), "{}", refused(&text)),
        }
    }
}

#[test]
fn a_fixed_read_repair_or_handoff_is_followed_or_refused() {
    let refusal = |settings: &str, stores: &str| {
        let source = Source { file: "x.yaml".into(), text: with(&format!("{settings}\n{stores}")) };
        let experiment = read_experiment(&source, &[]).unwrap();
        let plan = plan_experiment(&source, experiment, &[]);
        plan.err().map(|it| it.to_string()).unwrap_or_default()
    };
    let read_repair = |mode| format!("cluster: {{replication: {{read_repair: {mode}}}}}");
    let handoff = |name| format!("cluster: {{strategies: {{handoff: {name}}}}}");
    let beside = |store| format!("matrix: {{target: [quorate, {store}]}}");
    let (both, existing) = (beside("cassandra"), beside("{cassandra: {servers: ['a:1']}}"));
    for none in [read_repair("none"), handoff("none")] {
        for stores in ["target: cassandra", &both, &beside("etcd")] {
            assert_eq!(refusal(&none, stores), "");
        }
        assert!(refusal(&none, &existing).contains("`cassandra` on existing servers does not"));
        assert!(refusal(&none, "target: etcd").contains("found `none`; allowed: the default"));
    }
    assert!(refusal(&read_repair("background"), &both).contains("allowed: `blocking` or `none`"));
    assert!(refusal(&handoff("neighbour"), &both).contains("allowed: `coordinator` or `none`"));
    let axis = "matrix: {replication.read_repair: [blocking, none]}";
    assert_eq!(refusal(axis, "target: cassandra"), "");
}

#[test]
fn an_item_that_is_too_large_for_dynamodb_is_refused() {
    // Beside the value, an item has a key of 23 bytes and the names `key` and `value`.
    let of = |bytes: u32| {
        let target = "target: {dynamodb: {endpoint: 'http://127.0.0.1:1'}}";
        format!("{target}\nworkload: {{base: a, field_count: 1, field_length: {bytes}}}")
    };
    planned(&with(&of(409_569)), &[], &[]).unwrap();
    check(&[(&of(409_570), "workload: found 409570 bytes a record; allowed: at most 409569,")]);
}

#[test]
fn what_a_store_promises_holds_for_all_its_trials() {
    let text = with("matrix: {target: [quorate, http], engine.lsm.sync: [always, never]}");
    let stores = promises(&planned(&text, &[], &[]).unwrap());
    assert_eq!(stores[0].write, "disk synchronised: never or on disk, synchronised");
    assert_eq!([&stores[0].asks, &stores[1].asks], ["a live replica", "any live server"]);
    let running = planned(&with("target: {redis: {servers: ['a:1']}}"), &[], &[]).unwrap();
    assert_eq!(durability_of(&running.trials[0]), "unknown");
}

#[test]
fn the_keys_of_each_store_fall_into_its_own_ranges() {
    let targets = "matrix: {target: [quorate, http, redis_cluster, redis, etcd]}";
    let plan = planned(&with(&format!("cluster: {{replication: {{n: 1}}}}\n{targets}")), &[], &[]);
    let count = |planned| {
        let mut ranges = KeyRanges::new(planned);
        (0..100).map(|record| ranges.number(record) + 1).max().unwrap()
    };
    assert_eq!(plan.unwrap().trials.iter().map(count).collect::<Vec<_>>(), [3, 3, 3, 1, 1]);
}

#[test]
fn a_workload_has_its_own_records_unless_the_experiment_names_them() {
    let sizes = "matrix: {workload: [a, {name: large, record_count: 5000}]}";
    for (more, expected) in [("", [1_000, 5_000]), ("records: 7", [7, 7])] {
        let plan = planned(&with(&format!("{sizes}\n{more}")), &[], &[]).unwrap();
        assert_eq!(Vec::from_iter(plan.trials.iter().map(|it| it.records)), expected);
    }
}
