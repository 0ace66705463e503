//! The judges, on the history of a store that keeps its promises: 64 clients, half of the
//! operations reads, some without an answer.

use criterion::{BenchmarkId, Criterion, Throughput, criterion_group, criterion_main};
use quorate_checks::{Action, CHECKS, History, Operation, Outcome, Settings, Value};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// One operation takes effect each microsecond. Key 0 gets 5 % of them.
fn history(count: u64, keys: usize) -> Vec<Operation> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut held = vec![Value::NOTHING; keys];
    let operation = |place: u64| {
        let key = if random.random_bool(0.05) { 0 } else { random.random_range(0..keys) };
        let is_read = random.random_bool(0.5);
        if !is_read {
            held[key] = Value(place + 1);
        }
        let is_lost = !is_read && random.random_bool(0.01);
        Operation {
            client: place as u32 % 64,
            key: key as u32,
            action: if is_read { Action::Read(held[key]) } else { Action::Write(held[key]) },
            version: None,
            is_update: false,
            invoked_us: 1_000 + place - random.random_range(0..500),
            ended_us: 1_000 + place + random.random_range(0..500),
            outcome: if is_lost { Outcome::Unknown } else { Outcome::Done },
        }
    };
    (0..count).map(operation).collect()
}

fn checks(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("checks");
    group.sample_size(10);
    // A build without optimisation only shows that this runs.
    let least = if cfg!(debug_assertions) { 10_000 } else { 1_000_000 };
    for count in [least, 10 * least] {
        let operations = history(count, count as usize / 100);
        group.throughput(Throughput::Elements(count));
        group.bench_function(BenchmarkId::new("group by key", count), |bencher| {
            bencher.iter(|| History::new(operations.clone()));
        });
        let history = History::new(operations).expect("no operation ends before it begins");
        for check in CHECKS {
            group.bench_function(BenchmarkId::new(check.name, count), |bencher| {
                bencher.iter(|| {
                    let finding = check.judge(&history, &Settings::default());
                    assert_eq!(finding.broken, 0, "{}: {finding:?}", check.name);
                });
            });
        }
    }
    group.finish();
}

criterion_group!(benches, checks);
criterion_main!(benches);
