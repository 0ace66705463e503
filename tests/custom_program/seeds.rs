//! The random search with strategies of another crate.

use crate::program::{Program, assert_says};
use quorate::sim::explore::{ScenarioOptions, generate};
use serde_json::Value;

pub fn registered_strategies_are_drawn() {
    let [text, _] = Program::new().run(&["sim", "--seeds", "40"], 0);
    for name in ["rendezvous", "max_register", "moving_average", "records_then_keys", "hash_list"] {
        assert_says(&text, &[&format!("drawn {name} in ")]);
    }
    assert!(!text.contains(" in 0 seeds"), "{text}");
}

/// The program has a `maglev` and a `swim` of its own, with other settings.
pub fn built_in_strategies_are_drawn_although_their_names_are_taken() {
    crate::planted::add_to(crate::example::registry()).install().unwrap();
    for (family, name) in [("partitioning", "quorate.maglev"), ("detection", "quorate.swim")] {
        let setup = |seed| generate(seed, &ScenarioOptions::default()).unwrap().setup;
        let seed = (1..200).find(|seed| setup(*seed).get(family) == Some(name)).expect(name);
        Program::new().run(&["sim", "--seed", &seed.to_string()], 0);
    }
}

pub fn a_resolver_is_judged_by_its_trait() {
    let program = Program::new();
    for correct in ["conflict=planted", "conflict=max_register"] {
        program.run(&["sim", "--seeds", "20", "--strategy", correct], 0);
    }
    let script = |conflict: &str| {
        format!("cluster nodes=3 {conflict}\nput n1 k b\nput n2 k a\nput n3 k c\nget n1 k\n")
    };
    for (conflict, said) in [
        ("conflict=planted conflict.mistake=keeps_left", "`planted` is not commutative"),
        (
            "conflict=planted_merge conflict.mistake=keeps_left",
            "`planted_merge` is not commutative",
        ),
    ] {
        program.write("wrong.qs", &script(conflict));
        assert_says(&program.run(&["sim", "--check", "--script", "wrong.qs"], 1)[1], &[said]);
    }
    let forgets = "conflict=planted conflict.mistake=forgets_local";
    for (script, said) in [
        ("cluster nodes=5 w=all @\ntick 900ms\nput n3 k1 v9 &\nput n5 k1 v10\n", "AckedCopies"),
        ("cluster nodes=1 n=1 @\nput n1 k b\nput n1 k a\nget n1 k\n", "Durability"),
    ] {
        program.write("lost.qs", &script.replace('@', forgets));
        assert_says(&program.run(&["sim", "--check", "--script", "lost.qs"], 1)[1], &[said]);
    }
    let given = "conflict=planted: {mistake: drops_puts}";
    let [text, _] =
        program.run(&["sim", "--seeds", "1", "--faults", "none", "--strategy", given], 1);
    assert_says(&text, &["FAILED safety puts_reach_the_reader"]);
    let given = "conflict=planted_merge: {mistake: keeps_left}";
    let [text, _] =
        program.run(&["sim", "--seeds", "5", "--faults", "none", "--strategy", given], 1);
    assert_says(&text, &["is not commutative", "conflict.mistake="]);
}

pub fn a_breach_names_its_seed() {
    let mut program = Program::new();
    let given = "selection=planted: {mistake: wild_index}";
    let [text, _] = program.run(&["sim", "--seeds", "5", "--strategy", given], 1);
    assert_says(
        &text,
        &["Seed 1: the selection strategy `planted` broke", "sim --seed 1 --strategy '"],
    );
    let [_, error] = program.run(&["sim", "--seeds", "1", "--strategy", "compaction=planted"], 2);
    assert_says(&error, &["scenarios use no compaction strategy"]);
    program.timeout_s = 3;
    let given = "selection=planted: {mistake: endless}";
    let [_, error] = program.run(&["sim", "--seed", "1", "--strategy", given], 1);
    assert_says(&error, &["seed 1: the selection strategy `planted` did not return from `choose`"]);
}

pub fn the_page_of_a_violation_opens_at_its_witness() {
    let program = Program::new();
    let opening = || {
        let page = std::fs::read_to_string(program.path("a.html")).unwrap();
        let data = page.split_once(r#"type="application/json">"#).unwrap().1;
        let trace: Value = serde_json::from_str(data.split_once("</script>").unwrap().0).unwrap();
        let event = &trace["events"][trace["start"].as_u64().unwrap() as usize];
        let label = &trace["texts"][event["label"].as_u64().unwrap() as usize];
        format!("{} {label} {}", trace["title"], trace["failure"])
    };
    let forgets = "conflict=planted conflict.mistake=forgets_local";
    let script = format!("cluster nodes=1 n=1 {forgets}\nput n1 k b\nput n1 k a\nget n1 k\n");
    program.write("lost.qs", &script);
    program.run(&["sim", "--check", "--script", "lost.qs", "--page", "a.html"], 1);
    assert_says(&opening(), &["c1 is told: a (stale) (violation)", "Durability"]);
    let given = "conflict=planted_merge: {mistake: keeps_left}";
    let search = ["sim", "--seeds", "5", "--faults", "none", "--strategy", given];
    program.run(&[&search[..], &["--page", "a.html"]].concat(), 1);
    assert_says(&opening(), &[", shrunk", "(violation)", "is not commutative"]);
}
