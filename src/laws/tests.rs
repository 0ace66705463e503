//! The built-in strategies obey the laws, and a wrong one does not.
#![allow(clippy::unwrap_used)]

mod planted;

use crate::property::attempt;
use quorate_strategies::{Choice, Family};
use serde_json::{Value, json};

/// Every strategy of a family with its defaults, and some with other settings.
fn choices<F: Family>(others: &[(&str, Value)]) -> Vec<Choice<F>> {
    let defaults = F::entries().iter().map(|entry| Choice::named(entry.name));
    let others = others.iter().map(|(name, it)| Choice::new(name, it.as_object().unwrap().clone()));
    defaults.chain(others).map(Result::unwrap).collect()
}

#[test]
fn partitioning() {
    let splits = Vec::from_iter((0..200).map(|it| format!("a{it:03}")));
    for choice in
        choices::<quorate_strategies::Partitioning>(&[("ranges", json!({"splits": splits}))])
    {
        // These pay so for their even shares, their few copysets or their bound.
        let moves_more = ["maglev", "copysets", "bounded_load"].contains(&choice.name());
        let expected = moves_more.then_some("a_join_moves_ranges_only_to_the_new_node");
        let report = crate::check(&choice);
        assert_eq!(Vec::from_iter(report.failed()), expected.as_slice(), "{report}");
    }
}

#[test]
fn a_law_that_tests_nothing_is_not_ok() {
    use quorate_strategies::{Conflict, Detection, Repair};
    let state = |report: crate::Report, law: &str| {
        let text = report.to_string();
        let line = text.lines().find(|it| it.ends_with(law)).unwrap();
        line.split_whitespace().next().unwrap().to_string()
    };
    let detection = |name| crate::check(&Choice::<Detection>::named(name).unwrap());
    assert_eq!(["heartbeat", "swim"].map(|it| state(detection(it), "no_panic")), ["n/a", "ok"]);
    let repair = |name| crate::check(&Choice::<Repair>::named(name).unwrap());
    assert_eq!(["none", "merkle"].map(|it| state(repair(it), "as_before")), ["n/a", "ok"]);
    let lww = crate::check(&Choice::<Conflict>::named("lww").unwrap());
    assert_eq!(["its_model", "has_expired"].map(|it| state(lww.clone(), it)), ["n/a", "ok"]);
}

#[test]
fn selection() {
    let probing = ("two_choices", json!({"probes": 2}));
    choices(&[probing, ("hedged", json!({"window": 10}))]).iter().for_each(crate::selection);
}

#[test]
fn retry() {
    let patient = json!({"attempts": 1000, "first_ms": 60000, "longest_ms": 60000});
    choices(&[("exponential", patient)]).iter().for_each(crate::retry);
}

#[test]
fn handoff() {
    choices(&[]).iter().for_each(crate::handoff);
}

#[test]
fn repair() {
    choices(&[]).iter().for_each(crate::repair);
}

#[test]
fn conflict() {
    let counters = ["g_counter", "pn_counter"].map(|name| ("crdt", json!({"type": name})));
    choices(&counters).iter().for_each(crate::conflict);
}

#[test]
fn sets_and_newest_siblings() {
    for choice in [
        json!({"crdt": {"type": "g_set"}}),
        json!({"crdt": {"type": "or_set"}}),
        json!({"vector_clock": {"siblings": "newest"}}),
    ] {
        crate::conflict(&serde_json::from_value(choice).unwrap());
    }
}

#[test]
fn detection() {
    let normal = ("phi_accrual", json!({"distribution": "normal"}));
    let lifeguard = ("swim", json!({"lifeguard": true}));
    let basic = ("swim", json!({"suspicion_periods": 0, "round_robin": false, "helpers": 0}));
    choices(&[normal, lifeguard, basic]).iter().for_each(crate::detection);
}

#[test]
fn compaction() {
    // Settings that keep small tables busy.
    let eager = [
        ("leveled", json!({"level0_tables": 2, "base_mib": 8, "level_ratio": 2, "table_mib": 3})),
        ("leveled", json!({"level0_wait": 3, "base_mib": 8, "level_ratio": 2, "table_mib": 3})),
        ("leveled", json!({"level0_tables": 1, "base_mib": 1, "table_mib": 1, "levels": 3})),
        (
            "leveled",
            json!({"base_mib": 4, "table_mib": 2, "tombstone_share": 0.1, "expired_share": 0.1}),
        ),
        ("size_tiered", json!({"min_threshold": 2, "max_threshold": 5, "min_run_mib": 0})),
        ("size_tiered", json!({"min_run_mib": 8, "table_mib": 2})),
        ("lazy_leveled", json!({"size_ratio": 2, "table_mib": 3})),
        ("lazy_leveled", json!({"size_ratio": 3, "table_mib": 7})),
        ("time_window", json!({"window_s": 10, "table_mib": 2})),
        ("time_window", json!({"window_s": 100, "min_threshold": 2, "table_mib": 5})),
        ("unified", json!({"scaling": ["N", "T3", "L3"], "base_mib": 4, "table_mib": 2})),
        ("unified", json!({"scaling": "L4", "base_mib": 8, "table_mib": 4})),
        ("unified", json!({"scaling": 2, "base_mib": 8, "table_mib": 4})),
    ];
    choices(&eager).iter().for_each(crate::compaction);
    assert_eq!(attempt(|| crate::compaction::take_over(&choices(&eager))), Ok(()));
}
