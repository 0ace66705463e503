//! Scenarios as text, with their output: `tests/scripts/<topic>/<name>.qs`.
//!
//! After an intended change: `QUORATE_REGENERATE=1 cargo test --test all scripts`, and read the
//! difference before it is committed.

use quorate_simulator::Log;
use quorate_simulator::explore::Checker;
use quorate_simulator::scenario::{NoObserver, Observer, Player, ScenarioError, Script, Setup};
use rayon::prelude::*;
use std::fmt::Write;
use std::fs;
use std::path::{Path, PathBuf};

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scripts")
}

/// Every scenario, as (path relative to the folder, text).
fn scenarios() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for topic in fs::read_dir(folder()).unwrap().map(|entry| entry.unwrap().path()) {
        let files = fs::read_dir(&topic).into_iter().flatten().map(|entry| entry.unwrap().path());
        for path in files.filter(|path| path.extension().is_some_and(|it| it == "qs")) {
            let name = path.strip_prefix(folder()).unwrap().display().to_string();
            found.push((name, fs::read_to_string(path).unwrap()));
        }
    }
    found.sort();
    found
}

/// The file as it should be.
fn played(name: &str, text: &str) -> String {
    observed(name, text, |_| NoObserver)
}

fn observed<O: Observer>(name: &str, text: &str, observer: fn(&Setup) -> O) -> String {
    let script = Script::parse(text).unwrap_or_else(|bad| panic!("tests/scripts/{name}: {bad}"));
    let mut fresh = String::new();
    let mut player = Player::new(&script.setup(), observer(&script.setup()), Log::Off).unwrap();
    let played = script.play(&mut player, |block| fresh.push_str(block)).map_err(|error| {
        let last = script.statements().last();
        assert_eq!(Some(&*error.statement), last, "{name}: what follows is not played: {error}");
        error.error
    });
    let violated = played.and_then(|()| player.finish());
    assert!(!matches!(violated, Err(ScenarioError::Violated(_))), "{name}: {violated:?}");
    fresh
}

/// The lines that differ, each side with its numbers.
fn difference(kept: &str, fresh: &str) -> String {
    let (kept, fresh): (Vec<_>, Vec<_>) = (kept.lines().collect(), fresh.lines().collect());
    let common = kept.iter().zip(&fresh).take_while(|(one, other)| one == other).count();
    let after = kept[common..].iter().rev().zip(fresh[common..].iter().rev());
    let tail = after.take_while(|(one, other)| one == other).count();
    let mut text = String::new();
    for (sign, lines) in [('-', &kept), ('+', &fresh)] {
        for (index, line) in lines.iter().enumerate().take(lines.len() - tail).skip(common) {
            writeln!(text, "{sign} {:>4}  {line}", index + 1).unwrap();
        }
    }
    text
}

/// n1 starts, and reads its 5,000 records in two parts. The second read outlasts a change of the
/// members. If it counted as the first one of the new epoch, n1 would keep records of ranges that
/// it has given away, and deleted keys would come back with them.
#[test]
fn a_read_that_outlasts_an_epoch_does_not_count_in_the_next() {
    let keys = || (0..5_000).map(|number| format!("k{number}"));
    let each = |step: usize, text: &dyn Fn(String) -> String| {
        keys().step_by(step).map(text).collect::<String>()
    };
    let script = [
        "cluster nodes=4 members=3 n=3 seed=1 grace=500ms read_timeout=200ms write_timeout=200ms \
         max_clock_drift=100ms repair=merkle\ntick 10ms\n",
        &each(1, &|key| format!("put n2 {key} old level=all &\n")),
        "tick 1s\ncrash n1\ntick 1s\nrestart n1\ntick 250ms\ndisk n1 slow=1400ms\ntick 55ms\n\
         join n4\ntick 1500ms\ndisk n1 slow=0ms\ntick 2s\n",
        &each(10, &|key| format!("delete n2 {key} level=all &\n")),
        "tick 60s\nleave n4\ntick 4s\n",
        &each(10, &|key| format!("get n2 {key} level=all\n")),
    ];
    let output = played("generated", &script.concat());
    let gets = || output.lines().filter(|line| line.contains(" get k"));
    assert_eq!(gets().count(), 500);
    assert!(gets().all(|line| line.contains(": nothing")), "{:?}", gets().next());
}

/// The invariants of random exploration hold in them, too.
#[test]
fn scenarios_have_the_output_in_their_files() {
    let scenarios = scenarios();
    assert!(scenarios.len() >= 14, "{} scenarios", scenarios.len());
    let problems = scenarios.into_par_iter().filter_map(|(name, text)| {
        let fresh = observed(&name, &text, |setup| Checker::new(&setup.config().unwrap()));
        if fresh == text {
            return None;
        }
        if std::env::var_os("QUORATE_REGENERATE").is_some() {
            fs::write(folder().join(&name), fresh).unwrap();
            return None;
        }
        Some(format!("tests/scripts/{name}:\n{}", difference(&text, &fresh)))
    });
    let problems: Vec<String> = problems.collect();
    let advice = "If this is intended: QUORATE_REGENERATE=1 cargo test --test all scripts";
    assert!(problems.is_empty(), "\n{}\n{advice}\n", problems.join("\n"));
}

/// A monotonic clock near 0 cuts off times in the past. That once hid a lost write.
#[test]
fn wrong_clocks_do_the_same_to_nodes_that_have_run_for_long() {
    let has_wrong_clocks = |text: &str| text.contains("\nclock ") || text.contains("\nsuspend ");
    let answers = |text: &str| -> Vec<String> {
        let lines = text.lines().filter(|line| line.contains(" after "));
        lines.map(str::to_string).collect()
    };
    for (name, text) in scenarios().into_iter().filter(|(_, text)| has_wrong_clocks(text)) {
        let aged = text.replacen("\ncluster ", "\ncluster uptime=60min ", 1);
        assert_eq!(answers(&played(&name, &aged)), answers(&text), "{name}");
    }
}

#[test]
fn a_difference_names_the_lines() {
    assert_eq!(difference("a\nb\nc\n", "a\nx\ny\nc\n"), "-    2  b\n+    2  x\n+    3  y\n");
    assert_eq!(difference("a\n", "a\n"), "");
}

/// Each get once proposed by itself, and they overtook each other for as long as new ones came.
#[test]
fn gets_of_a_linearizable_key_recover_from_a_burst_of_writes() {
    let mut text = "cluster nodes=3 n=3 linearizable=k delay=\"uniform(10ms, 30ms)\"\ntick 1s\n\
                    put n1 k first\n"
        .to_string();
    for step in 0..600 {
        let node = step % 3 + 1;
        if step < 200 && step % 5 == 0 {
            writeln!(text, "put n{node} k v{step} &").unwrap();
        }
        writeln!(text, "get n{node} k &\ntick 10ms").unwrap();
    }
    let shown = played("burst", &(text + "put n1 k last\ntick 6s\n"));
    assert!(!shown.contains("get k: not done") && shown.contains("put k last: done"), "{shown}");
}

/// Each write once got its turn when its time was up. Hardly any was done, and no get.
#[test]
fn a_linearizable_key_with_too_many_writes_serves_as_many_as_it_can() {
    for fault in ["", "crash n3\ntick 5s\n"] {
        let mut text = format!(
            "cluster nodes=3 n=3 linearizable=k delay=\"uniform(10ms, 30ms)\"\ntick 1s\n\
             put n1 k first\n{fault}"
        );
        for step in 0..500 {
            let get = if step % 10 == 0 { "get n1 k &\n" } else { "" };
            writeln!(text, "put n1 k v{step} &\n{get}tick 40ms").unwrap();
        }
        let shown = played("hot", &(text + "tick 6s\n"));
        assert!(!shown.contains("get k: not done") && !shown.contains(": unknown"), "{shown}");
        // A write takes two round trips, so there is time for about 280.
        assert!(shown.matches(": done").count() > 200, "{shown}");
    }
}

/// The turn once went from get to get, and every get on a slow link wanted it.
#[test]
fn clients_that_poll_a_linearizable_key_do_not_shut_out_its_writes() {
    let mut text =
        "cluster nodes=3 n=3 linearizable=k delay=constant(120ms)\ntick 2s\n".to_string();
    for step in 0..150 {
        let put = if step % 15 == 5 { format!("put n1 k v{step} &\n") } else { String::new() };
        writeln!(text, "get n1 k &\nget n2 k &\n{put}tick 100ms").unwrap();
    }
    let shown = played("polled", &(text + "tick 6s\n"));
    assert!(!shown.contains("not done") && !shown.contains(": unknown"), "{shown}");
}

/// Each of their refused writes once promised a higher ballot.
#[test]
fn clients_that_wait_for_a_lock_let_its_holder_release_it() {
    let mut text = "cluster nodes=5 n=5 linearizable=k delay=constant(5ms)\ntick 1s\n\
                    get n1 k as=free\nput n1 k ann context=free as=held\n"
        .to_string();
    for step in 0..800 {
        let release = if step == 20 { "delete n1 k context=held &\n" } else { "" };
        writeln!(text, "put n{} k v{step} context=free &\n{release}tick 3ms", step % 4 + 2)
            .unwrap();
    }
    let shown = played("waiters", &(text + "tick 6s\n"));
    assert!(shown.contains("delete k: done"), "{shown}");
}
