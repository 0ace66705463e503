//! `quorate plot` from a saved run, and from one with ten times the trials.

mod shared;

use criterion::{
    BenchmarkId, Criterion, SamplingMode, Throughput, criterion_group, criterion_main,
};
use quorate_report::plot::{Description, draw};
use quorate_report::record::Mode;
use quorate_report::{RunWriter, Selection, read};
use std::path::Path;

const FIGURES: [(&str, &str); 2] = [
    ("line", "{x: rate, y: read.p99, by: quorum}"),
    ("bars", "{kind: bars, x: node, by: quorum, where: outstanding=1}"),
];

/// Copies of a recorded trial: five repeats of two quorums at as many loads as it takes.
fn save(dir: &Path, trials: u32) {
    let run = read("tests/fixtures/07a06158/results".as_ref()).expect("the fixture is a run");
    let mut writer = RunWriter::create(dir, &run.info, "").expect("the folder is new");
    let mut trial = run.trials[0].clone();
    for number in 0..trials {
        trial.id = format!("{number:04}");
        (trial.cell.repeat, trial.cell.r) = (number % 5 + 1, number / 5 % 2 + 1);
        trial.cell.mode = Mode::Closed { outstanding: number / 10 + 1 };
        trial.served = Some(1_000 + u64::from(number));
        writer.add(&trial).expect("the trial is valid");
    }
}

fn plot(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("plot");
    group.sample_size(10).sampling_mode(SamplingMode::Flat);
    // A test only shows that this runs.
    let is_test = cfg!(debug_assertions) || std::env::args().any(|it| it == "--test");
    for trials in if is_test { [2, 20] } else { [100, 1_000] } {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let (runs, out) = ([folder.path().join("run")], folder.path().join("figure.pdf"));
        save(&runs[0], trials);
        group.throughput(Throughput::Elements(trials.into()));
        for (name, yaml) in FIGURES {
            let figure: Description = quorate_schema::yaml::read(yaml).expect("a description");
            group.bench_function(BenchmarkId::new(name, trials), |bencher| {
                bencher
                    .iter(|| draw(&runs, &figure, Selection::default(), &out).expect("a figure"));
            });
        }
    }
    group.finish();
}

criterion_group! {
    name = benches;
    config = shared::brief();
    targets = plot
}
criterion_main!(benches);
