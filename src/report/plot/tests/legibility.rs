//! The rules that keep a figure readable at the width of a column.

use super::described::{chart_of, description, swept};
use super::*;
use crate::plot::figure::{Figure, Sample};

fn figure_of(run: &Run, spec: &str, yaml: &str) -> Figure {
    layout::figure(&chart_of(&[(run, spec)], yaml).unwrap(), &description(yaml)).unwrap()
}

fn legend(figure: &Figure) -> Vec<&str> {
    figure.legend.iter().map(|it| it.0.as_str()).collect()
}

/// Two quorums in closed loops of 4, 16 and 64, and in an open one.
fn loops() -> Run {
    let mut run = quorums(&[100.0, 200.0, 400.0, 50.0]);
    for trial in &mut run.trials {
        let rate = crate::verdict::capacity::offered(trial) as u32;
        if rate > 50 {
            trial.cell.mode = Mode::Closed { outstanding: (rate / 50).pow(2) };
        }
    }
    run
}

#[test]
fn metrics_with_one_target_share_an_axis_and_latencies_a_scale() {
    let mut run = quorums(&[500.0]);
    run.info.targets.iter_mut().for_each(|it| it.below_ms = 10.0);
    run.trials[5].operations[0].response.record_n(748_000, 20).unwrap();
    let figure = figure_of(&run, "{}", "{y: [read.p99, write.p99, all.p50]}");
    let [read, write, median] = [0, 1, 2].map(|it| &figure.panels[it].x);
    assert_eq!((read, median.scale), (write, axis::Scale::Log));
    assert_eq!(legend(&figure), ["target (10 ms)"]);
    assert_eq!(figure.panels[2].heading, "Overall p50 (ms)");
}

#[test]
fn the_targets_of_one_panel_are_named_and_none_lies_on_the_axis() {
    let mut run = quorums(&[500.0]);
    let figure = figure_of(&run, "{}", "{y: [read.p50, write.p50]}");
    assert_eq!(legend(&figure), ["target"]);
    let figure = figure_of(&run, "{}", "{y: [read.p50, write.p50], by: metric}");
    assert_eq!(legend(&figure)[2..], ["target for read p50 (1 ms)", "target for write p50 (5 ms)"]);
    run.info.expect = serde_yaml::from_str("failed < 0.01%").unwrap();
    run.trials[..3].iter_mut().for_each(|it| it.operations[0].outcomes.failed = 100);
    let panel = &figure_of(&run, "{}", "{y: failed}").panels[0];
    assert!(panel.x.position(panel.x_limits[0]) - panel.x.position(0.0) > 0.1, "{:?}", panel.x);
}

#[test]
fn rows_follow_the_matrix() {
    let run = swept("cluster", &["all", "one", "paxos"]);
    let spec = "matrix: {cluster: [one: {}, paxos: {}, all: {}]}";
    let rows = figure_of(&run, spec, "{y: rate}").panels.remove(0).y.ticks;
    assert_eq!(Vec::from_iter(rows.iter().map(|it| &it.1)), ["one", "paxos", "all"]);
}

#[test]
fn a_split_series_keeps_its_colour_and_each_point_names_its_load() {
    let figure = figure_of(&loops(), "{}", "{x: rate, y: read.p99, by: quorum}");
    let panel = &figure.panels[0];
    let styles = Vec::from_iter(panel.series.iter().map(|it| it.style));
    assert!(styles[0].colour == styles[1].colour && styles[0].marker != styles[1].marker);
    assert!(styles[2].colour == styles[3].colour && styles[0].colour != styles[2].colour);
    let labels = BTreeSet::from_iter(panel.labels.iter().map(|it| it.text.as_str()));
    assert_eq!(labels, ["4", "16", "64", "50/s"].into());
    let lines = figure.legend.iter().filter(|it| matches!(it.1, Sample::Line(_)));
    assert_eq!(Vec::from_iter(lines.map(|it| &it.0)), ["R=1 W=1, closed", "R=3 W=3, closed"]);
}

#[test]
fn crosses_give_way_to_a_count_if_most_points_would_have_one() {
    let mut run = quorums(&[100.0, 200.0]);
    for (trials, crosses, said) in
        [(3, 1, "disturbed trials"), (9, 0, "Values with disturbed trials: 3 of 4.")]
    {
        run.trials[..trials].iter_mut().for_each(sample::disturb);
        let figure = figure_of(&run, "{}", "{x: offered_per_s, y: rate}");
        let points = figure.panels[0].series.iter().flat_map(|it| &it.points);
        assert_eq!(points.filter(|it| it.disturbed).count(), crosses);
        assert_eq!(legend(&figure).last(), Some(&said));
    }
}

#[test]
fn a_trade_off_names_its_settings_and_boxes_real_points() {
    let mut run = crate::verdict::tradeoff::tests::run(&[("a", &[(1.0, 4.0), (9.0, 2.0)])]);
    let real = run.trials[0].clone();
    run.trials.push(real);
    for (index, trial) in run.trials.iter_mut().enumerate() {
        let backend = if index < 6 { crate::record::SIMULATION } else { crate::record::PROCESSES };
        trial.cell.labels.insert(crate::record::BACKEND_LABEL.into(), backend.into());
    }
    let figure = figures(&run).remove(0).figure;
    let points = Vec::from_iter(figure.panels[0].series.iter().flat_map(|it| &it.points));
    assert_eq!(points.iter().filter(|it| it.boxed).count(), 1);
    assert!(points.iter().all(|it| !it.hollow));
    assert!(legend(&figure).contains(&"Labels: threshold of a."), "{:?}", legend(&figure));
    let colour = style::darker(figure.panels[0].series[0].style.colour);
    assert!(figure.draw().texts().any(|it| it.content == "1" && it.colour == colour));
}

#[test]
fn the_last_panel_fills_its_row_and_grid_lines_pass_between_groups() {
    let yaml = "{x: quorum, y: [rate, read.p50, failed], by: load}";
    let figure = figure_of(&quorums(&[100.0, 200.0]), "{}", yaml);
    let lines = figure.draw().shapes.into_iter().filter_map(|it| match it {
        quorate_formats::Shape::Line { points, colour, .. } => Some((points, colour)),
        _ => None,
    });
    let level = Vec::from_iter(lines.filter(|it| it.1 == style::GRID && it.0[0].1 == it.0[1].1));
    let [first, second, last] = [0, 1, level.len() - 1].map(|it| &level[it].0);
    assert!(last[1].0 - last[0].0 > 2.0 * (first[1].0 - first[0].0));
    let label = figure.draw().texts().find(|it| it.content == "R=1 W=1").unwrap().at.1;
    assert!((first[0].1.midpoint(second[0].1) - label).abs() < 0.01);
}

#[test]
fn a_title_of_ones_own_still_says_simulated() {
    let mut run = quorums(&[50.0]);
    let title = |run: &Run, more: &str| figure_of(run, "{}", &format!("{{y: rate, {more}}}")).title;
    assert_eq!(title(&run, "title: Mine"), "Mine");
    run.info.backend = crate::record::SIMULATION.into();
    assert_eq!(title(&run, "title: Mine"), "Mine (simulated)");
    assert_eq!(title(&run, "title: Mine (simulated)"), "Mine (simulated)");
    assert_eq!(title(&run, "title: ''"), "");
    let both = swept("backend", &["simulation", "processes"]);
    assert_eq!(title(&both, "title: Mine"), "Mine");
    assert_eq!(title(&both, "title: Mine, where: backend=simulation"), "Mine (simulated)");
}

#[test]
fn a_fault_can_be_renamed_or_left_unshaded() {
    let mut run = swept("nodes", &["3"]);
    for (node, from_s) in [("n1", 0.0), ("n2", 1.0)] {
        run.trials[0].faults.push(crate::sample::fault("stop", node, from_s, from_s + 1.0));
    }
    let figure = figure_of(&run, "{}", "{kind: timeline, rename: {stop n1: '', stop n2: outage}}");
    assert_eq!(Vec::from_iter(figure.panels[0].spans.iter().map(|it| &it.label)), ["outage"]);
    assert!(figure.notes.contains(&"Not shaded: stop n1.".into()));
}

#[test]
fn zero_is_clear_of_the_frame_and_of_a_small_share() {
    let mut run = swept("nodes", &["2", "8", "32"]);
    let panel = |run: &Run, kind: &str| {
        figure_of(run, "{}", &format!("{{x: nodes, y: failed, kind: {kind}}}")).panels.remove(0)
    };
    run.trials[2].operations[0].outcomes.failed = 100;
    let line = panel(&run, "line");
    assert!(line.y.scale == axis::Scale::Linear && line.y.position(0.0) > 0.05);
    assert_eq!(Vec::from_iter(line.x.ticks.iter().map(|it| &it.1)), ["2", "8", "32"]);
    assert_eq!(panel(&run, "bars").y.from, 0.0);
    run.trials[1].operations[0].outcomes.failed = 1;
    assert!(panel(&run, "line").y.gap().is_some());
}

#[test]
fn logarithmic_latencies_have_one_range() {
    let mut run = quorums(&[500.0]);
    run.trials[5].operations[0].response.record_n(748_000, 20).unwrap();
    let panels = figure_of(&run, "{}", "{y: [read.p99, all.p50]}").panels;
    assert_eq!(panels[0].x, panels[1].x);
}

#[test]
fn overlaid_metrics_keep_the_colour_and_crowded_lines_label_their_ends() {
    let yaml = "{x: rate, y: [read.p99, write.p99], by: [quorum, metric], where: mode=closed, \
                width_cm: 6}";
    let panel = figure_of(&loops(), "{}", yaml).panels.remove(0);
    let styles = Vec::from_iter(panel.series.iter().map(|it| it.style));
    assert!(styles[0].colour == styles[1].colour && styles[0].marker != styles[1].marker);
    assert_ne!(styles[0].colour, styles[2].colour);
    assert_eq!(Vec::from_iter(panel.labels.iter().map(|it| &*it.text)), ["4", "64"].repeat(4));
}

#[test]
fn the_curves_of_a_search_end_where_the_last_one_saturates() {
    let mut run = quorums(&[100.0, 200.0, 400.0, 800.0]);
    (run.info.searched, run.info.targets) = (true, Vec::new());
    run.info.answer = quorate_schema::yaml::read("highest: rate").unwrap();
    for trial in &mut run.trials {
        trial.saturated = crate::verdict::capacity::offered(trial) > f64::from(300 / trial.cell.r);
    }
    crate::verdict::complete(&mut run);
    let curve = figures(&run).into_iter().find(|it| it.name == "latency-curve").unwrap();
    let rates = curve.chart.marks.iter().filter_map(|it| Some(it.x?.value));
    assert_eq!(rates.fold(0.0, f64::max), 400.0);
}
