//! Metrics that are registered at run time, in tables, verdicts, comparisons and plots.
#![allow(clippy::unwrap_used)]

use crate::compare::Guard;
use crate::compare::trust::difference;
use crate::metric::{Definition, Direction, LeastSample, Metric, Scale, Unit, register};
use crate::record::{Run, RunInfo, Selection, Trial, Value};
use crate::sample::{self, Matrix};
use crate::summary::Summary;
use crate::verdict::search::RateSearch;
use crate::verdict::{Outcome, Question, Reason, answer};
use crate::writer::RunWriter;
use std::fs;
use std::path::Path;

/// Each test has its own name, since the registry belongs to the process.
fn row(name: &str, direction: Direction) -> Definition {
    Definition::new(name, Unit::of("probes"), direction, Scale::Ratio)
}

/// Five repeats of R=1, 2 and so on, each with this value, 1 % more in each repeat.
fn run(asked: &str, name: &str, values: &[Value]) -> Run {
    let levels = &[(1, 1), (2, 2), (3, 3), (4, 4)][..values.len()];
    let matrix = Matrix { levels, workloads: &["a"], rates: &[100.0], repeats: 5, seconds: 1 };
    let mut trials = sample::trials(&matrix);
    for trial in &mut trials {
        let times = 0.97 + 0.01 * f64::from(trial.cell.repeat);
        let value = match values[trial.cell.r as usize - 1] {
            Value::Number(it) => Value::Number(it * times),
            Value::Bounds { low, high } => Value::Bounds { low: low * times, high: high * times },
            other => other,
        };
        trial.values.insert(name.into(), value);
    }
    let answer = serde_yaml::from_str(asked).unwrap();
    Run::new(RunInfo { answer, targets: Vec::new(), ..sample::info() }, trials)
}

fn write(dir: &Path, run: &Run) -> Summary {
    let mut writer = RunWriter::create(dir, &run.info, "").unwrap();
    run.trials.iter().for_each(|it| writer.add(it).unwrap());
    writer.finish(false).unwrap()
}

/// These columns of a CSV file, each row joined by `|`.
fn columns(path: &Path, names: &[&str]) -> Vec<String> {
    let mut reader = csv::Reader::from_path(path).unwrap();
    let headers = reader.headers().unwrap().clone();
    let place = |name: &&str| headers.iter().position(|it| it == *name).unwrap();
    let line =
        |row: csv::StringRecord| Vec::from_iter(names.iter().map(|it| &row[place(it)])).join("|");
    reader.records().map(|it| line(it.unwrap())).collect()
}

const fn between(low: f64, high: f64) -> Value {
    Value::Bounds { low, high }
}

const NEVER: Value = Value::Censored { at_least: 90.0 };

#[test]
fn each_kind_of_value_reaches_the_tables_and_the_plots() {
    register(row("walk", Direction::Lower)).unwrap();
    let (folder, values) = (
        tempfile::tempdir().unwrap(),
        [Value::Number(10.0), between(20.0, 30.0), NEVER, Value::NotMeasured],
    );
    let dir = folder.path();
    let summary = write(dir, &run("{lowest: walk}", "walk", &values));
    let table = summary.overview();
    assert_eq!(table.headings()[2], "walk (probes)");
    let shown = Vec::from_iter(table.cells().into_iter().map(|row| row[2].clone()));
    assert_eq!(shown, ["10", "20 to 30", "unfinished in 5 of 5", "–"]);

    let tidy = columns(&dir.join("tidy/trials.csv"), &["walk", "walk.low", "walk.high"]);
    assert_eq!([2, 7, 12, 17].map(|it| &tidy[it]), ["10|10|10", "|20|30", "|90|", "||"]);

    let described = quorate_schema::yaml::read("{y: walk, whiskers: none}").unwrap();
    let out = dir.join("walk.svg");
    let drawn = crate::plot::draw(&[dir.into()], &described, Selection::default(), &out).unwrap();
    assert_eq!(
        columns(&drawn.numbers, &["y", "y_low", "y_high"]),
        ["10||", "30|20|30", "90||", "||"]
    );
    for note in
        ["Only bounds of walk", "Only a lower bound because of unfinished events: 1 of 4 cells"]
    {
        assert!(drawn.caption.contains(note), "{}", drawn.caption);
    }
    assert!(fs::read_to_string(out).unwrap().contains("20 to 30"));
    assert!(dir.join("plots/measure-walk.svg").exists());
}

#[test]
fn a_verdict_goes_by_the_ends_of_bounds() {
    register(row("cost", Direction::Lower)).unwrap();
    let decide = |asked: &str, values: &[Value]| answer(&run(asked, "cost", values));
    let lowest = |values: &[Value]| decide("{lowest: cost}", values);
    assert_eq!(
        lowest(&[between(40.0, 50.0), between(20.0, 30.0)]).sentence,
        "R=2 W=2 has the lowest cost: 20 to 30 probes, against 40 to 50 probes for R=1 W=1."
    );
    let overlapping = lowest(&[between(25.0, 50.0), between(20.0, 30.0)]);
    assert_eq!(overlapping.next.as_deref(), Some(Reason::Bracketed.advice()));
    assert_eq!(overlapping.outcome, Outcome::Undecided);
    let finished = lowest(&[NEVER, Value::Number(50.0)]);
    assert_eq!((finished.outcome, &finished.choices[0].name[..]), (Outcome::Best, "R=2 W=2"));
    assert_eq!(lowest(&[NEVER, Value::Number(120.0)]).outcome, Outcome::Undecided);
    assert_eq!(lowest(&[Value::NotMeasured, Value::Number(1.0)]).outcome, Outcome::Undecided);

    let limited =
        |limit| decide(&format!("{{where: cost < {limit} probes}}"), &[between(20.0, 30.0)]);
    let outcomes = [35, 28, 22, 15].map(|it| limited(it).outcome);
    assert_eq!(
        outcomes,
        [Outcome::Best, Outcome::Undecided, Outcome::Undecided, Outcome::NoneMeets]
    );
    assert!(limited(15).sentence.contains("cost 20 to 30 probes, wanted below 15 probes"));
}

#[test]
fn bounds_rank_by_their_worse_end_and_what_never_ended_ranks_last() {
    register(row("wait", Direction::Lower)).unwrap();
    let values = [Value::Censored { at_least: 1.0 }, between(2.0, 40.0), between(25.0, 30.0)];
    let found = answer(&run("{lowest: wait}", "wait", &values));
    let order = Vec::from_iter(found.choices.iter().map(|it| &it.name[..3]));
    assert_eq!((order, found.outcome), (vec!["R=3", "R=2", "R=1"], Outcome::Undecided));
}

#[test]
fn values_below_zero_are_ranked_but_have_no_ratio() {
    register(Definition::new("drift", Unit::None, Direction::Lower, Scale::Additive)).unwrap();
    let of = |values: &[f64]| {
        run("{lowest: drift}", "drift", &Vec::from_iter(values.iter().map(|it| Value::Number(*it))))
    };
    let said = "R=2 W=2 has the lowest drift: -20, against -10 for R=1 W=1.";
    assert_eq!(answer(&of(&[-10.0, -20.0, 5.0])).sentence, said);
    assert!(answer(&of(&[-10.0, -10.01])).sentence.contains("not statistically significant"));
    let found = difference(&of(&[-20.0]), &of(&[-10.0]), &[]).unwrap();
    let refused = Guard::parse("drift > 1.1x").unwrap().fails(&found).unwrap_err();
    assert!(refused.contains("below zero"), "{refused}");
}

#[test]
fn a_search_sees_a_condition_on_an_added_metric() {
    register(row("backlog", Direction::Lower)).unwrap();
    let next = |backlog: f64| {
        let run = run("{highest: rate, where: backlog < 10}", "backlog", &[Value::Number(backlog)]);
        let tried = Vec::from_iter(run.trials.iter().map(|it| (100.0, it)));
        RateSearch(run.design.search).after(&run.info, &tried, 5, 0)
    };
    assert_eq!([5.0, 50.0].map(next), [Some((200.0, 1)), Some((50.0, 1))]);
}

#[test]
fn direction_and_least_sample_come_from_the_row() {
    // Neither the name nor the unit suggests that more is better.
    register(row("failures_ms", Direction::Higher)).unwrap();
    let values = [Value::Number(10.0), Value::Number(20.0)];
    let found = run("{tradeoff: [cpu_us_per_op, failures_ms]}", "failures_ms", &values);
    assert!(found.info.goal().unwrap().order == crate::verdict::goal::Order::Highest);
    assert!(Guard::parse("failures_ms > 0.9x").unwrap_err().contains("what you wish for"));

    let needy = row("needy", Direction::Lower).needs(LeastSample::OperationsPerTrial(5_000));
    register(needy.computed(|it: &Trial| it.counters.get("probes").copied())).unwrap();
    let Run { info, mut trials, .. } = run("{lowest: needy}", "failures_ms", &values);
    for trial in &mut trials {
        let probes = f64::from(100 * trial.cell.r + trial.cell.repeat);
        trial.counters.insert("probes".into(), probes);
    }
    let found = answer(&Run::new(info, trials));
    assert_eq!(found.choices[0].values, [103.0]);
    assert!(found.outcome == Outcome::Undecided && found.sentence.contains("needs 5,000"));
}

#[test]
fn a_comparison_claims_only_what_bounds_allow() {
    register(row("depth", Direction::Lower)).unwrap();
    let guard = Guard::parse("depth > 1.2x").unwrap();
    let compare = |values: [Value; 2]| {
        let [before, after] = values.map(|it| run("null", "depth", &[it]));
        let found = difference(&before, &after, &[]).unwrap();
        let line = found.lines.iter().find(|it| it.figure == "depth").unwrap();
        (line.is_real, guard.fails(&found).ok(), found.text(200))
    };
    let verdict = |values| (compare(values).0, compare(values).1);
    let before = between(20.0, 22.0);
    assert_eq!(verdict([Value::Number(20.0), Value::Number(30.0)]), (true, Some(true)));
    assert_eq!(verdict([before, between(40.0, 50.0)]), (true, Some(true)));
    assert_eq!(verdict([before, between(21.0, 50.0)]), (false, None));
    assert_eq!(verdict([before, before]), (false, Some(false)));
    assert_eq!(verdict([before, NEVER]).1, Some(true));
    assert_eq!(verdict([before, Value::Censored { at_least: 5.0 }]).1, None);
    assert!(compare([before, NEVER]).2.contains("at least 90 probes"));
    let text = compare([before, between(21.0, 50.0)]).2;
    let line = text.lines().find(|it| it.starts_with("depth")).unwrap();
    assert!(line.contains("21 to 50 probes") && line.ends_with("cannot tell"), "{text}");
}

#[test]
fn a_build_without_the_metric_takes_its_row_from_the_files() {
    let folder = tempfile::tempdir().unwrap();
    let mut run = run("{highest: foreign}", "foreign", &[Value::Number(1.0)]);
    let mut writer = RunWriter::create(folder.path(), &run.info, "").unwrap();
    let refused = writer.add(&run.trials[0]).unwrap_err().to_string();
    assert!(refused.contains("`foreign`, which was not registered"), "{refused}");
    run.trials[0].values.clear();
    writer.add(&run.trials[0]).unwrap();
    let file = r#"[{"name": "foreign", "words": "hit rate", "title": "hit rate", "unit": "share",
        "direction": "higher", "scale": "additive", "least_sample": {"operations_per_trial": 10},
        "value": {"bounds": {"low": 0.25, "high": 0.5}}}]"#;
    let path = folder.path().join("trials/001/metrics.json");
    fs::write(&path, file).unwrap();
    let sentence = writer.finish(false).unwrap().answer.sentence;
    assert_eq!(sentence, "R=1 W=1: hit rate 25 to 50 %.");
    assert_eq!(Metric::parse("foreign").unwrap().direction(), Direction::Higher);
    fs::remove_file(folder.path().join("SHA256SUMS")).unwrap();
    fs::write(&path, file.replace("higher", "lower")).unwrap();
    let refused = crate::render::render(folder.path()).unwrap_err().to_string();
    assert!(refused.contains("metrics.json: there is already a metric called"), "{refused}");
}
