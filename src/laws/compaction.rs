//! The laws of pickers, over random histories of a simulated engine.

mod engine;

use crate::law::{Law, laws};
use crate::property::{attempt, ensure, fail, for_all, samples};
use crate::report::Failure;
use engine::{Engine, Step, Write};
use proptest::prelude::*;
use proptest::sample::Index;
use quorate_strategies::Choice;
use quorate_strategies::compaction::*;
use quorate_strategies::guard::Scope;

pub(crate) const LAWS: &[Law<Compaction>] = laws![
    Safety jobs_keep_the_newest_entry_first,
    Safety jobs_end_without_flushes,
    Safety an_empty_store_needs_no_job,
    Quality it_takes_over_from_leveled,
];

fn writes(keys: std::ops::Range<u16>, most: usize) -> impl Strategy<Value = Vec<Write>> {
    let ttl_s = prop_oneof![3 => Just(0), 1 => 1..60u64];
    let write = (keys, prop::bool::weighted(0.2), ttl_s)
        .prop_map(|(key, tombstone, ttl_s)| Write { key, tombstone, ttl_s });
    prop::collection::vec(write, 1..most)
}

fn any_step() -> impl Strategy<Value = Step> {
    let expiring = |mut writes: Vec<Write>| {
        writes.iter_mut().for_each(|write| write.ttl_s = write.ttl_s.max(5));
        Step::Flush(writes)
    };
    let narrow = (0..15u16).prop_flat_map(|from| writes(from * 10..from * 10 + 10, 12));
    prop_oneof![
        4 => writes(0..150, 30).prop_map(Step::Flush),
        2 => narrow.clone().prop_map(Step::Flush),
        1 => narrow.prop_map(expiring),
        2 => (1..40i64).prop_map(Step::Wait),
        1 => (-30..0i64).prop_map(Step::Wait),
        5 => Just(Step::Start),
        3 => any::<Index>().prop_map(Step::Finish),
    ]
}

const CASES: u32 = 24;

/// The time at the start, which is 0 without a clock, and what happens.
type History = (u64, Vec<Step>);

fn any_history() -> impl Strategy<Value = History> {
    (prop_oneof![Just(0u64), 1..1_000u64], prop::collection::vec(any_step(), 1..90))
}

fn describe(step: &Step) -> String {
    match step {
        Step::Flush(writes) => format!("a flush of {} entries", writes.len()),
        Step::Wait(seconds) => format!("the clock moves by {seconds} s"),
        Step::Start => "`pick` is called".to_string(),
        Step::Finish(_) => "a job ends, if one runs".to_string(),
    }
}

fn for_all_histories(choice: &Choice<Compaction>, then: fn(&mut Engine, &dyn Picker)) {
    let describe = |it: &History| it.1.iter().map(describe).collect();
    for_all(CASES, any_history(), describe, |(start_s, steps)| {
        let (picker, mut engine) = (choice.build(), Engine::at(start_s));
        steps.iter().for_each(|step| engine.take(step, &*picker));
        then(&mut engine, &*picker);
    });
}

pub(crate) fn transcript(choice: &Choice<Compaction>) -> Vec<String> {
    let mut lines = Vec::new();
    for (start_s, steps) in samples(8, any_history()) {
        let (picker, mut engine) = (choice.build(), Engine::at(start_s));
        for step in &steps {
            // Other laws report a wrong job.
            let is_sound = attempt(|| engine.take(step, &*picker)).is_ok();
            lines.extend(engine.latest_pick().pop().filter(|_| matches!(step, Step::Start)));
            if !is_sound {
                break;
            }
        }
    }
    lines
}

fn jobs_keep_the_newest_entry_first(choice: &Choice<Compaction>) {
    for_all_histories(choice, |engine, _| engine.finish_all());
}

fn jobs_end_without_flushes(choice: &Choice<Compaction>) {
    for_all_histories(choice, Engine::settle);
}

fn an_empty_store_needs_no_job(choice: &Choice<Compaction>) {
    let job = choice.build().pick(&View { tables: &[], now_s: 0, quiet: false });
    ensure!(job.is_none(), "without tables, it picks {job:?}");
}

fn it_takes_over_from_leveled(choice: &Choice<Compaction>) {
    let taken = attempt(|| take_over(&[choice.clone(), Choice::default()]));
    // The other picker has recorded metrics, too.
    Scope::current().take_tallies();
    // No experiment changes the strategy of a store, so not even a panic rules this one out.
    taken.unwrap_or_else(|failure| fail(Failure { is_breach: false, ..failure }));
}

/// A store may be opened with another strategy, which finds the tables as the last one left them,
/// some of its jobs unfinished.
pub(crate) fn take_over(choices: &[Choice<Compaction>]) {
    let life = (any::<Index>(), prop::collection::vec(any_step(), 1..40));
    let describe = |lives: &Vec<(Index, Vec<Step>)>| {
        let lines = lives.iter().flat_map(|(index, steps)| {
            let opened = format!("the store opens with {}", index.get(choices).name());
            [opened].into_iter().chain(steps.iter().map(describe))
        });
        lines.collect()
    };
    for_all(CASES, prop::collection::vec(life, 2..8), describe, |lives| {
        let pickers = Vec::from_iter(choices.iter().map(Choice::build));
        let mut engine = Engine::at(1_000);
        for (index, steps) in lives {
            steps.iter().for_each(|step| engine.take(step, &**index.get(&pickers)));
            engine.abort_all();
        }
        pickers.iter().for_each(|picker| engine.settle(&**picker));
    });
}
