//! The numbers that a description draws, and what it refuses.

use super::*;
use crate::answer::Figure as Metric;
use crate::intervals::IntervalRecorder;
use crate::trial::Interval;
use chart::Chart;

fn description(yaml: &str) -> Description {
    quorate_schema::yaml::read(yaml).unwrap()
}

/// Each run comes with its experiment file.
fn chart_of(runs: &[(&Run, &str)], yaml: &str) -> Result<Chart, PlotError> {
    let sources = runs.iter().zip(["one", "two"]).map(|((run, spec), dir)| Source {
        dir: dir.as_ref(),
        run,
        spec: quorate_schema::yaml::read(spec).unwrap(),
    });
    let chart = marks::chart(&Table::of(sources.collect()), &description(yaml))?;
    let drawing = layout::figure(&chart, &description(yaml))?.draw();
    assert_whole(yaml, &drawing);
    assert_apart(yaml, &drawing);
    Ok(chart)
}

fn chart(run: &Run, yaml: &str) -> Chart {
    chart_of(&[(run, "{}")], yaml).unwrap()
}

fn places(chart: &Chart) -> Vec<(&str, f64)> {
    chart.marks.iter().map(|it| (it.series.as_str(), it.x.unwrap().value)).collect()
}

fn values(chart: &Chart) -> Vec<f64> {
    chart.marks.iter().filter_map(|it| Some(it.y?.value)).collect()
}

/// A trial for each value of one axis.
fn swept(axis: &str, values: &[&str]) -> Run {
    let mut run = quorums(&[50.0]);
    let trials = values.iter().map(|value| {
        let mut trial = run.trials[0].clone();
        match axis {
            "workload" => trial.cell.workload = value.to_string(),
            _ => trial.cell.labels = [(axis.to_string(), value.to_string())].into(),
        }
        trial
    });
    run.trials = trials.collect();
    run
}

#[test]
fn a_curve_follows_the_load_even_where_throughput_falls() {
    let mut run = quorums(&[400.0, 100.0, 200.0]);
    for (index, trial) in run.trials.iter_mut().enumerate() {
        trial.served = Some([300, 200, 400][index / 6]);
    }
    let expected = ["Weak", "R=3 W=3"].map(|name| [100.0, 200.0, 150.0].map(|x| (name, x)));
    for by in ["[]", "quorum"] {
        let yaml = format!("{{x: rate, y: read.p99, by: {by}, rename: {{'1,1': Weak}}}}");
        assert_eq!(places(&chart(&run, &yaml)), expected.concat());
    }
}

#[test]
fn a_percentile_is_the_same_in_every_kind_and_leaves_out_disturbed_trials() {
    let mut run = quorums(&[500.0]);
    sample::disturb(&mut run.trials[0]);
    let p99 = |trial: usize| Metric::parse("read.p99").unwrap().of(&run.trials[trial]).unwrap();
    for yaml in [
        "{y: read.p99}",
        "{kind: bars, x: quorum, y: read.p99}",
        "{kind: cdf, y: read, where: fraction=0.99}",
        "{kind: tail, y: read, where: percentile=99}",
    ] {
        let chart = chart(&run, yaml);
        let y = chart.marks[0].y.unwrap();
        assert_eq!(y.extent(), [p99(1).min(p99(2)), p99(1).midpoint(p99(2)), p99(1).max(p99(2))]);
        assert!(chart.notes[0].contains("2 to 3 trials"), "{yaml}: {:?}", chart.notes);
    }
    let whisker = |kind| {
        chart(&run, &format!("{{y: read.p99, whiskers: {kind}}}")).marks[0].y.unwrap().whisker
    };
    assert!(whisker("none").is_none() && whisker("ci").unwrap().1 > whisker("range").unwrap().1);
    let cdf = chart(&run, "{kind: cdf, where: r=1}");
    assert_eq!((places(&cdf)[0].1, places(&cdf).pop().unwrap().1), (0.0, 1.0));
    assert!(values(&cdf).is_sorted());
}

#[test]
fn delays_and_read_shares_are_numbers() {
    let delays = swept("network.delay", &["constant(1s)", "200us", "constant(5ms)"]);
    assert_eq!(
        crate::group::distinct(places(&figures(&delays)[0].chart).into_iter()),
        [("", 0.2), ("", 5.0), ("", 1e3)]
    );
    let spec = "matrix: {workload: [b, a, {base: a, proportions: {read: 0.1, update: 0.9}}]}";
    let mixes = ["read 0.95, update 0.05", "update 0.5, read 0.5", "read 0.1, update 0.9"];
    for (run, spec) in [
        (swept("workload", &["ycsb_b", "ycsb_a", "read10_update90"]), spec),
        (swept("workload.proportions", &mixes), "{}"),
    ] {
        let chart = chart_of(&[(&run, spec)], "{x: read_share, y: rate}").unwrap();
        assert_eq!(places(&chart), [("", 0.1), ("", 0.5), ("", 0.95)]);
    }
}

#[test]
fn each_form_of_a_strategy_is_a_named_line_over_its_own_setting() {
    let labels = [
        "vnodes per_node 2",
        "vnodes per_node 8",
        "vnodes per_node 32",
        "hash_slots slots 64",
        "hash_slots slots 64, balance all",
    ];
    let first = figures(&swept("strategies.partitioning", &labels)).remove(0).chart;
    let mut found = places(&first);
    found.dedup();
    let slots = [("hash_slots", 64.0), ("hash_slots, balance all", 64.0)];
    assert_eq!(found, [&slots[..], &[2.0, 8.0, 32.0].map(|it| ("vnodes", it))].concat());
}

#[test]
fn a_node_without_requests_counts_in_the_mean() {
    let mut run = swept("nodes", &["4"]);
    let trial = &mut run.trials[0];
    trial.processes.clear();
    for (node, requests) in [("n1", 10), ("n3", 30)] {
        let mut all = crate::trial::latencies();
        all.record_n(1, requests).unwrap();
        trial.by_node.insert(node.into(), all);
    }
    assert_eq!(values(&chart(&run, "{x: node, y: relative_load}")), [1.0, 0.0, 3.0, 0.0]);
    assert_eq!(values(&chart(&run, "{x: node_rank, y: requests}")), [30.0, 10.0, 0.0, 0.0]);
}

#[test]
fn tenths_of_a_second_join_into_whole_seconds_with_true_percentiles() {
    let mut run = swept("nodes", &["3"]);
    let trial = &mut run.trials[0];
    let whole = Interval { acknowledged: 100, response_p99_us: 990, ..trial.series[0].clone() };
    let tenth = |it: u64| Interval {
        second: 1.0 + it as f64 / 10.0,
        length_s: 0.1,
        acknowledged: it % 2 * 20,
        response_p99_us: 100 * (it + 1),
        ..whole.clone()
    };
    trial.series = [whole.clone()].into_iter().chain((0..10).map(tenth)).collect();
    let mut recorder = IntervalRecorder::default();
    (0..200).for_each(|it| recorder.record(it / 100, 10 * (it % 100 + 1), 1));
    trial.judged.seconds = recorder.take("read");
    let folder = tempfile::tempdir().unwrap();
    crate::RunWriter::create(folder.path(), &run.info, "").unwrap().add(trial).unwrap();
    let table = Table::of(vec![Source::new(folder.path(), &run).unwrap()]);
    let drawn = |yaml| values(&marks::chart(&table, &description(yaml)).unwrap());
    assert_eq!(drawn("{kind: timeline, y: [rate, read.p99]}"), [100.0, 100.0, 0.99, 0.99]);
    assert_eq!(drawn("{x: second, y: [rate, all.p50], bin_s: 2}"), [100.0, 0.5]);
    let without_histograms = chart(&run, "{kind: timeline, y: read.p99}");
    assert_eq!((values(&without_histograms), without_histograms.marks.len()), (vec![0.99], 2));
}

#[test]
fn several_runs_are_series_or_points_but_never_pooled() {
    let run = swept("conflict", &["lww"]);
    let runs = [(&run, "cluster: {nodes: 3}"), (&run, "cluster: {nodes: 6}")];
    assert_eq!(places(&chart_of(&runs, "{x: nodes, y: rate}").unwrap()), [("", 3.0), ("", 6.0)]);
    let apart = chart_of(&runs, "{x: offered_per_s, y: rate}").unwrap();
    assert_eq!(places(&apart), [("one", 50.0), ("two", 50.0)]);

    let constant = swept("network.delay", &["1ms", "2ms"]);
    let random = swept("network.delay", &["exponential(1ms)", "exponential(2ms)"]);
    for (other, said) in [(&run, "of two has `network.delay`"), (&random, "cannot share an axis")] {
        let error = chart_of(&[(&constant, "{}"), (other, "{}")], "{x: delay, y: rate}").err();
        assert!(error.as_ref().unwrap().to_string().contains(said), "{error:?}");
    }
}

#[test]
fn a_mistake_gets_an_error_instead_of_a_picture() {
    let run = quorums(&[50.0]);
    for (yaml, said) in [
        ("{x: quorom, y: rate}", "did you mean `quorum`? allowed: trial, repeat"),
        ("{y: latency}", "read.p99"),
        ("{y: counter.misspelt}", "counter.wal_syncs_total"),
        ("{y: [rate, balance]}", "has a value of `balance`"),
        ("{x: balance, y: rate}", "x: no selected trial"),
        ("{x: quorum}", "y: missing"),
        ("{y: rate, where: 'quorum=2,2'}", "leaves no trial; `quorum` has `R=1 W=1`, `R=3 W=3`"),
        ("{y: rate, where: [r=1, w=3]}", "`w=3` leaves no trial"),
        ("{y: rate, where: read.p99<1}", "is a metric"),
        ("{kind: timeline, where: second>9}", "leaves nothing"),
        ("{kind: cdf, y: scan}", "has a value of `scan`"),
        ("{kind: ledger}", "has a value of `ledger`"),
        ("{x: quorum, y: rate, x_scale: log}", "x has categories"),
        ("{y: rate, rename: {'1,1': a, '3,3': a}}", "two values are called `a`"),
        ("{y: rate, width_cm: 1000}", "allowed: 4 to 40"),
        ("{x: r, y: [rate, read.p50, read.p99], height_cm: 2}", "height_cm: the panels do not fit"),
        ("{y: rate, name: ../a}", "name: found"),
    ] {
        let error = chart_of(&[(&run, "{}")], yaml).err().unwrap_or_else(|| panic!("{yaml}"));
        assert!(error.to_string().contains(said), "{yaml}: {error}");
    }
    assert!(chart(&run, "{y: rate, rename: {weak: a}}").warnings[0].contains("`R=1 W=1`"));
}

#[test]
fn any_combination_of_fields_gives_a_picture_or_an_error() {
    use rand::{SeedableRng, seq::IndexedRandom};
    let (run, mut random) = (quorums(&[20.0, 40.0]), rand_xoshiro::SplitMix64::seed_from_u64(4));
    let fields = [
        ("kind", "null null line bars points cdf tail timeline tradeoff ledger"),
        ("x", "null null rate failed quorum offered_per_s load node second trial"),
        ("y", "[] rate rate all.p99 failed read [rate,all.p50]"),
        ("by", "[] [] quorum metric repeat [r,load]"),
        ("panels", "[] [] quorum load"),
        ("x_scale", "null null log linear"),
        ("y_scale", "null log"),
        ("whiskers", "range ci"),
    ];
    let drawn = (0..200).filter(|_| {
        let chosen = fields.map(|(field, values)| {
            format!("{field}: {}", Vec::from_iter(values.split(' ')).choose(&mut random).unwrap())
        });
        chart_of(&[(&run, "{}")], &chosen.join("\n")).is_ok()
    });
    assert!(drawn.count() > 40);
}
