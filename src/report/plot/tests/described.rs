//! The numbers that a description draws, and what it refuses.

use super::*;
use crate::collect::distinct;
use crate::metric::Metric;
use crate::record::{Interval, IntervalRecorder, Run};
use crate::verdict::capacity::search_merit;
use chart::Chart;

pub(super) fn description(yaml: &str) -> Description {
    quorate_schema::yaml::read(yaml).unwrap()
}

/// Each run comes with its experiment file.
pub(super) fn chart_of(runs: &[(&Run, &str)], yaml: &str) -> Result<Chart, PlotError> {
    let sources = runs.iter().zip(["one", "two"]).map(|((run, spec), dir)| Source {
        dir: dir.as_ref(),
        run,
        admitted: Default::default(),
        spec: quorate_schema::yaml::read(spec).unwrap(),
    });
    let chart = marks::chart(&Table::of(sources.collect(), search_merit), &description(yaml))?;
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
pub(super) fn swept(axis: &str, values: &[&str]) -> Run {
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
        distinct(places(&figures(&delays)[0].chart).into_iter()),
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
        let mut all = crate::record::latencies();
        all.record_n(1, requests).unwrap();
        trial.by_node.insert(node.into(), all);
    }
    crate::store::reader::add_idle_nodes(trial, &serde_json::Value::Null);
    assert_eq!(values(&chart(&run, "{y: request_imbalance}")), [3.0]);
    assert_eq!(values(&chart(&run, "{x: node, y: relative_load}")), [1.0, 0.0, 3.0, 0.0]);
    assert_eq!(values(&chart(&run, "{x: node_rank, y: requests}")), [30.0, 10.0, 0.0, 0.0]);
}

#[test]
fn a_named_cluster_has_its_own_number_of_nodes() {
    let spec = "{cluster: {nodes: 3}, matrix: {cluster: [usual: {}, small: {nodes: 2}]}}";
    let mut run = swept("cluster", &["usual", "small"]);
    let by_size = chart_of(&[(&run, spec)], "{x: nodes, y: read.p50}").unwrap();
    assert_eq!(places(&by_size), [("", 2.0), ("", 3.0)]);
    for trial in &mut run.trials {
        trial.by_node = [("n1".into(), crate::record::latencies())].into();
        crate::store::reader::add_idle_nodes(trial, &quorate_schema::yaml::read(spec).unwrap());
        let nodes = if trial.cell.labels["cluster"] == "small" { 2 } else { 3 };
        assert_eq!(trial.by_node.len(), nodes);
    }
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
    crate::writer::RunWriter::create(folder.path(), &run.info, "").unwrap().add(trial).unwrap();
    let table = Table::of(
        vec![Source::new(folder.path(), &run, Default::default()).unwrap()],
        search_merit,
    );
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
    assert_eq!(places(&apart), [("nodes 3", 50.0), ("nodes 6", 50.0)]);
    let mut faster = run.clone();
    faster.trials[0].cell.mode = Mode::Open { rate: 80.0 };
    for (other, spec, series) in [
        (&faster, "cluster: {nodes: 3}", ["", ""]),
        (&faster, "cluster: {nodes: 6}", ["nodes 3", "nodes 6"]),
        (&faster, "{cluster: {nodes: 3}, faults: [kill]}", ["one", "two"]),
        (&run, "cluster: {nodes: 3}", ["one", "two"]),
    ] {
        let chart = chart_of(&[runs[0], (other, spec)], "{x: throughput, y: read.p50}").unwrap();
        assert_eq!(Vec::from_iter(chart.marks.iter().map(|it| &it.series)), series, "{spec}");
    }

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
        ("{y: stale_reads}", "with `measure: [staleness]`"),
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

#[test]
fn a_search_shows_the_rates_that_it_found_unless_the_load_is_asked_for() {
    let mut run = quorums(&[100.0, 200.0, 400.0]);
    (run.info.searched, run.info.targets) = (true, Vec::new());
    run.info.answer = quorate_schema::yaml::read("highest: rate").unwrap();
    for trial in &mut run.trials {
        let (rate, nodes) = (crate::verdict::capacity::offered(trial), trial.cell.repeat.min(2));
        trial.cell.labels.insert("nodes".into(), nodes.to_string());
        trial.served = Some(2 * rate as u64);
        trial.saturated = rate > f64::from(nodes * 300 / trial.cell.r);
    }
    crate::verdict::complete(&mut run);
    let found = chart(&run, "{x: nodes, y: rate}");
    assert_eq!((values(&found), found.series.len()), (vec![200.0, 400.0, 100.0, 200.0], 2));
    let shown = Vec::from_iter(found.marks.iter().map(|it| it.shown.as_str()));
    assert_eq!(shown, ["200 to 400", "≥ 400", "100 to 200", "200 to 400"]);
    let mut first = figures(&run).remove(0).chart;
    first.marks.retain(|it| it.metric == 0);
    assert_eq!(values(&first), values(&found));
    for yaml in ["{x: rate, y: read.p50}", "{y: rate, by: load}", "{y: rate, where: rate>0}"] {
        assert_eq!(chart(&run, yaml).marks.len(), 12, "{yaml}");
    }
    let summary = sample::summary(run);
    let table = summary.overview();
    let rates = table.rows.iter().filter_map(|it| table.metrics[0].estimate(&it.trials));
    let rates = Vec::from_iter(rates.map(|it| it.value));
    assert_eq!(rates, [200.0, 100.0, 400.0, 200.0]);
}

fn bars(run: &Run, yaml: &str) -> panel::Panel {
    layout::figure(&chart(run, yaml), &description(yaml)).unwrap().panels.remove(0)
}

#[test]
fn a_missing_bar_differs_from_zero_and_each_series_from_the_others() {
    let mut run = quorums(&[20.0, 40.0]);
    run.trials.truncate(9);
    let stubs = bars(&run, "{kind: bars, x: quorum, y: failed}").stubs;
    assert_eq!(Vec::from_iter(stubs.iter().map(|it| it.1)), ["0", "0", "0", "n/a"]);
    let all = bars(&run, "{kind: bars, x: workload, y: rate, by: trial}").bars;
    assert_eq!(distinct(all.iter().map(|it| it.fill)).len(), 9);
}

#[test]
fn a_percentile_beyond_the_sample_is_marked() {
    let run = quorums(&[500.0]);
    for (yaml, is_marked) in [
        ("{y: [read.p99, read.max, read.mean]}", false),
        ("{y: read.p99.9}", true),
        ("{x: read.service.p99.9, y: rate}", true),
        ("{kind: timeline, y: read.p99}", false),
    ] {
        let chart = chart(&run, yaml);
        assert!(chart.marks.iter().all(|it| it.exceeds_sample == is_marked), "{yaml}");
        assert_eq!(chart.notes.concat().contains("too few operations"), is_marked, "{yaml}");
    }
    assert!(chart(&quorums(&[50.0]), "{kind: timeline, y: read.p99}").marks[0].exceeds_sample);
}

#[test]
fn the_title_and_the_caption_name_the_filter() {
    let chart = chart(&quorums(&[50.0]), "{y: rate, where: r=1}");
    assert!(chart.title == "Throughput, r=1" && chart.notes.contains(&"Filter: r=1.".into()));
}

#[test]
fn an_outage_is_drawn_but_not_ranked() {
    let mut run = swept("nodes", &["3"]);
    let impact =
        crate::record::Impact { longest_outage_s: 0.5, outage_goes_on: true, ..Default::default() };
    let kill = crate::sample::fault("kill", "n1", 1.5, 2.0);
    run.trials[0].faults.push(FaultWindow { impact: Some(impact), ..kill });
    let chart = chart(&run, "{y: longest_outage_s}");
    assert!(values(&chart) == [0.5] && chart.marks[0].caveats().eq(["lower bound"]));
    assert!(Metric::parse("longest_outage_s").unwrap_err().contains("cannot rank"));
}

#[test]
fn the_only_store_that_ran_is_named_and_so_are_the_others() {
    let mut run = swept("target", &["quorate"]);
    run.info.skipped.insert("etcd".into(), String::new());
    let chart = chart(&run, "{kind: bars, y: rate}");
    assert_eq!([&chart.marks[0].point, &chart.warnings[0]], ["quorate", "Not measured: etcd."]);
}

#[test]
fn a_setting_that_changes_with_another_one_is_named() {
    let run = swept("links", &["a-b 0ms, a-c 0ms", "a-b 10ms, a-c 40ms"]);
    let along = chart(&run, "{x: a-b, y: read.p99}");
    assert_eq!(along.remarks, ["Also varies: a-c (0ms; 40ms)."]);
    assert!(along.notes.contains(&"Varied: links (a-b and a-c).".to_string()));
    let csv = String::from_utf8(along.csv()).unwrap();
    assert!(csv.contains(",note,links\n") && csv.ends_with(",\"a-b 10ms, a-c 40ms\"\n"), "{csv}");
    assert_eq!(chart(&run, "{by: a-b, y: read.p99}").remarks, along.remarks);
    assert_eq!(chart(&run, "{x: links, y: read.p99}").remarks, [""; 0]);
    assert_eq!(super::figures(&run)[0].chart.x.header.name, "", "a row for each value");
    assert!(along.is_flat() && !chart(&quorums(&[50.0]), "{y: read.p50}").is_flat());
}
