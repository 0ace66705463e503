//! Whatever a run and its parts are called, every text stands on the page whole.
#![allow(clippy::unwrap_used)]

mod described;
mod legibility;

use super::folder::{Prepared, free_name};
use super::*;
use crate::metric::recorded::{DETECTION_TIME_S, MISTAKES_PER_PEER_HOUR};
use crate::record::{FaultWindow, Mode, Run, Selection, Trial};
use crate::sample::{self, Matrix};
use crate::verdict::capacity::search_merit;
use quorate_formats::{Anchor, Drawing, Text};
use std::collections::BTreeSet;

/// A strategy with this many settings, the last of which tells it from the others.
fn long_label(settings: u32, last: u32) -> String {
    let settings = (0..settings).map(|index| format!("some_setting_mib {index}"));
    format!(
        "unified {}",
        settings.chain([format!("level_ratio {last}")]).collect::<Vec<_>>().join(", ")
    )
}

/// Trials whose every name is long: labels, a workload, offered rates, faults.
fn long_named() -> Run {
    let matrix = Matrix {
        levels: &[(1, 1), (3, 3)],
        workloads: &["a_workload_whose_name_is_one_word_that_is_longer_than_any_page_is_wide_\
             and_goes_on_for_a_while_so_that_no_place_is_found_to_break_it_between_words_a"],
        rates: &[1.0, 2.0, 3.0],
        repeats: 3,
        seconds: 4,
    };
    let mut trials = sample::trials(&matrix);
    for (index, trial) in trials.iter_mut().enumerate() {
        rename(index as u32, trial);
    }
    let mut info = sample::info();
    info.question = format!("{} {}?", info.question, "why ".repeat(80) + &"w".repeat(300));
    info.targets.iter_mut().for_each(|target| target.below_ms = 123_456.789);
    Run::new(info, trials)
}

fn rename(index: u32, trial: &mut Trial) {
    let label = long_label(12, trial.cell.r);
    trial.cell.labels.insert("strategies.compaction".into(), label);
    trial.cell.repeat += 10;
    trial.cell.mode = match trial.cell.mode {
        Mode::Open { rate } if rate > 1.0 => Mode::Open { rate: rate * 1_234_567.0 },
        _ => Mode::Closed { outstanding: u32::MAX },
    };
    trial.saturated = true;
    let node = "n1".repeat(80);
    trial.faults.push(sample::fault("stop", &node, 1.0, 2.0));
    trial.measures = vec![
        DETECTION_TIME_S.of(1_234_567.8 + f64::from(index), 3),
        MISTAKES_PER_PEER_HOUR.of(f64::from(index), 3),
    ];
}

fn figures(run: &Run) -> Vec<Prepared> {
    let summary = sample::summary(run.clone());
    let table = Table::of(
        vec![Source::new(&summary.dir, summary.run(), summary.admitted.clone()).unwrap()],
        search_merit,
    );
    folder::prepare(&table, &summary).unwrap().0
}

fn timelines(run: &Run) -> Vec<Prepared> {
    figures(run).into_iter().filter(|it| it.name.starts_with("timeline-")).collect()
}

/// Left, top, right and bottom of a text on the page.
fn bounds(text: &Text) -> [f64; 4] {
    let (x, y) = text.at;
    let (length, half) = (text.width(), text.size / 2.0);
    if text.upward {
        return [x - half, y - length / 2.0, x + half, y + length / 2.0];
    }
    let left = match text.anchor {
        Anchor::Start => x,
        Anchor::Middle => x - length / 2.0,
        Anchor::End => x - length,
    };
    [left, y - half, left + length, y + half]
}

fn assert_whole(name: &str, drawing: &Drawing) {
    for text in drawing.texts() {
        let [left, top, right, bottom] = bounds(text);
        let inside =
            left >= 0.0 && top >= 0.0 && right <= drawing.width && bottom <= drawing.height;
        assert!(inside, "{name}: `{}` is cut: {:?}", text.content, bounds(text));
    }
}

/// No two texts on top of each other; the patch of a few pixels is the leading of the font.
fn assert_apart(name: &str, drawing: &Drawing) {
    const LEADING: f64 = 2.0;
    let all: Vec<(&Text, [f64; 4])> = drawing.texts().map(|text| (text, bounds(text))).collect();
    for (index, (one, a)) in all.iter().enumerate() {
        for (other, b) in &all[index + 1..] {
            let apart = |low: usize, high: usize| {
                a[high] - LEADING <= b[low] || b[high] - LEADING <= a[low]
            };
            let apart = apart(0, 2) || apart(1, 3);
            assert!(apart, "{name}: `{}` runs into `{}`", one.content, other.content);
        }
    }
}

#[test]
fn no_text_is_cut_however_long_the_names_are() {
    let run = long_named();
    let figures = figures(&run);
    let kinds = ["latency-by-rate", "latency-perc", "timeline", "measure-", "detection-time"];
    for kind in kinds {
        assert!(figures.iter().any(|figure| figure.name.starts_with(kind)), "no figure {kind}");
    }
    for figure in &figures {
        let drawing = figure.figure.draw();
        assert_whole(&figure.name, &drawing);
        assert_apart(&figure.name, &drawing);
    }
}

#[test]
fn a_timeline_counts_what_failed_after_its_end() {
    let mut run = long_named();
    let notes = |run: &Run| timelines(run)[0].figure.notes.concat();
    assert!(!notes(&run).contains("after the end"));
    run.trials.iter_mut().for_each(|trial| trial.operations[0].outcomes.unknown += 1_234);
    assert!(notes(&run).contains("after the end (at least 1,234)"), "{}", notes(&run));
}

#[test]
fn a_long_label_stands_in_the_title_whole() {
    let run = long_named();
    let figures = figures(&run);
    let timeline = figures.iter().find(|figure| figure.name.starts_with("timeline-")).unwrap();
    let drawing = timeline.figure.draw();
    let all: Vec<&str> = drawing.texts().map(|text| text.content.as_str()).collect();
    assert!(all.join(" ").contains(&long_label(12, 1)), "{all:?}");
}

#[test]
fn every_figure_says_where_disturbed_trials_count() {
    let is_marked = |figure: &Prepared| {
        figure.figure.draw().texts().any(|text| text.content.contains("disturbed"))
    };
    let mut run = long_named();
    run.trials.iter_mut().for_each(sample::disturb);
    assert!(figures(&run).iter().all(is_marked));
    run.trials.iter_mut().for_each(|trial| trial.faults.clear());
    run.trials.iter_mut().filter(|it| it.cell.repeat == 11).for_each(|it| it.disturbed.clear());
    assert!(figures(&run).iter().any(is_marked), "one calm trial may be the lucky one");
    run.trials.iter_mut().filter(|it| it.cell.repeat == 12).for_each(|it| it.disturbed.clear());
    assert!(!figures(&run).iter().any(is_marked), "each point is of its calm trials");
}

#[test]
fn the_model_of_compaction_has_a_legend_as_long_as_its_strategies() {
    let line =
        |last| super::amplification_data::Line { label: long_label(15, last), points: Vec::new() };
    let lines: Vec<_> = (0..5).map(line).collect();
    let chart = amplification::chart(&"a load of many words ".repeat(30), &lines);
    let drawing = layout::figure(&chart, &Description::default()).unwrap().draw();
    assert_whole("amplification", &drawing);
    assert_apart("amplification", &drawing);
}

#[test]
fn files_have_names_that_a_file_system_takes_and_no_two_the_same() {
    let run = long_named();
    let figures = figures(&run);
    let names: BTreeSet<&String> = figures.iter().map(|figure| &figure.name).collect();
    assert_eq!(names.len(), figures.len());
    let folder = tempfile::tempdir().unwrap();
    let longest = figures.into_iter().max_by_key(|figure| figure.name.len()).unwrap();
    folder::write(folder.path(), longest.name, &longest.chart, &longest.figure, "").unwrap();
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 4);
}

#[test]
fn a_name_is_kept_where_it_can_be() {
    let taken = BTreeSet::from(["a".to_string(), "a-2".to_string(), "l".repeat(NAME_LENGTH)]);
    assert_eq!(free_name("b", &taken), "b");
    assert_eq!(free_name("a", &taken), "a-3");
    assert_eq!(free_name(&"l".repeat(500), &taken), "l".repeat(NAME_LENGTH) + "-2");
}

fn quorums(rates: &[f64]) -> Run {
    let levels = &[(1, 1), (3, 3)];
    let matrix = Matrix { levels, workloads: &["ycsb_a"], rates, repeats: 3, seconds: 2 };
    Run::new(sample::info(), sample::trials(&matrix))
}

#[test]
fn the_first_figure_has_the_numbers_and_targets_of_the_main_table() {
    let summary = sample::summary(quorums(&[500.0]));
    let (figure, table) = (figures(summary.run()).remove(0), summary.overview());
    assert_eq!((&*figure.name, figure.figure.panels.len()), ("answer", table.metrics.len()));
    for (column, panel) in figure.figure.panels.iter().enumerate() {
        for row in 0..2 {
            let estimate = table.metrics[column].estimate(&table.rows[row].trials).unwrap();
            assert_eq!(panel.series[row].points[0].x, estimate.value);
            assert_eq!(panel.values[row].1, table.cells()[row][2 + column]);
        }
        assert!(panel.x_limits.iter().all(|it| (0.0..1.0).contains(&panel.x.position(*it))));
    }
    let targets = figure.figure.panels.iter().flat_map(|panel| panel.x_limits.clone());
    assert_eq!(targets.collect::<Vec<_>>(), [1.0, 10.0, 5.0, 50.0]);
}

#[test]
fn a_choice_looks_the_same_in_every_figure_and_text_prints_at_six_points() {
    let all = figures(&quorums(&[100.0, 200.0, 400.0]));
    assert_eq!(all[0].figure.panels[0].series[0].points.len(), 3, "a line through the rates");
    let styles =
        |it: &Prepared| it.figure.panels[0].series.iter().map(|it| it.style).collect::<Vec<_>>();
    for figure in &all {
        assert_eq!(styles(figure), styles(&all[0]), "{}", figure.name);
        let drawing = figure.figure.draw();
        assert!(drawing.texts().all(|it| it.size / drawing.width * 8.5 / 2.54 * 72.0 >= 6.0));
        assert_eq!(quorate_formats::missing_glyphs(&drawing), []);
    }
}

#[test]
fn one_very_bad_trial_leaves_the_others_readable() {
    let mut run = quorums(&[500.0]);
    run.trials[5].operations[0].response.record_n(748_000, 1_000).unwrap();
    let panel = &figures(&run)[0].figure.panels[0];
    assert!(panel.x.scale == axis::Scale::Log && panel.x.to > 748.0, "{:?}", panel.x);
}

#[test]
fn the_page_gets_the_timeline_of_the_median_trial() {
    let mut run = quorums(&[500.0]);
    assert!(timelines(&run).is_empty());
    for trial in &mut run.trials {
        let node = format!("n{}", trial.cell.repeat);
        trial.faults = vec![sample::fault("kill", &node, 1.0, 2.0)];
        trial.operations[0].outcomes.failed = [90, 1, 5][trial.cell.repeat as usize - 1];
    }
    let shown = timelines(&run).into_iter().filter(|figure| figure.wanted.on_page);
    let faults: Vec<String> = shown.map(|it| it.figure.panels[0].spans[0].label.clone()).collect();
    assert_eq!(faults, ["kill n3"; 2]);
}

#[test]
fn a_trade_off_comes_first_and_its_line_skips_dominated_settings() {
    let points = [(0.0, 4.0), (1.0, 2.0), (10.0, 3.0), (900.0, 1.0)];
    let all = figures(&crate::verdict::tradeoff::tests::run(&[("a", &points)]));
    assert_eq!(all[0].name, "answer");
    let panel = &all[0].figure.panels[0];
    assert_eq!([0, 1].map(|series| panel.series[series].points.len()), [3, 1]);
    assert!(0.0 < panel.x.position(0.0) && panel.x.gap().unwrap() < panel.x.position(1.0));
    assert_apart("answer", &all[0].figure.draw());
}

#[test]
fn a_report_warns_of_missing_glyphs_escapes_names_and_keeps_other_files() {
    let (folder, mut run) = (tempfile::tempdir().unwrap(), quorums(&[100.0]));
    run.info.experiment = "<i>读".into();
    run.trials[0].cell.workload = "<i>读".into();
    let mut writer = crate::RunWriter::create(folder.path(), &run.info, "").unwrap();
    writer.add(&run.trials[0]).unwrap();
    std::fs::create_dir(folder.path().join("plots")).unwrap();
    std::fs::write(folder.path().join("plots/timeline-old.svg"), "kept").unwrap();
    assert!(writer.finish(false).unwrap().brief(120).contains("lack glyphs for `读`"));
    let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).unwrap();
    assert_eq!(read("plots/timeline-old.svg"), "kept");
    let page = read("report.html");
    assert!(page.contains("</svg>") && !page.contains("<i>"));
    let is_linked = page.contains("varies in them: <a href=\"plots/answer.svg");
    assert!(is_linked && !page.contains(&read("plots/answer.svg")), "it has one value a panel");
    assert!(read("table.md").contains("| R=1 W=1 |") && read("table.tex").contains("R=1 W=1 &"));
}

#[test]
fn the_timeline_keeps_reads_and_writes_apart() {
    let mut run = quorums(&[50.0]);
    run.info.shaped = true;
    let chart = figures(&run).into_iter().find(|it| it.name == "timeline").unwrap().chart;
    assert_eq!(
        Vec::from_iter(chart.y.iter().map(|it| &it.header.name)),
        ["rate", "read.max", "write.max"]
    );
}

#[test]
fn counting_all_trials_hides_no_disturbance() {
    let (folder, mut run) = (tempfile::tempdir().unwrap(), quorums(&[20.0]));
    sample::disturb(&mut run.trials[0]);
    run.trials[1].cut = true;
    let mut writer = crate::RunWriter::create(folder.path(), &run.info, "").unwrap();
    run.trials[..3].iter().for_each(|it| writer.add(it).unwrap());
    let shown = crate::Presentation { selection: Selection::All, intervals: false };
    crate::render_with(folder.path(), &shown).unwrap();
    let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).unwrap();
    let table = read("tidy/trials.csv");
    let flags = [
        "counted,disturbed,saturated,failing,cut",
        "true,true,false,false,false",
        "true,false,false,false,true",
    ];
    assert!(table.lines().zip(flags).all(|(line, flags)| line.contains(flags)), "{table}");
    assert!(read("plots/answer.svg").contains("disturbed trials"));
    let figure = Description { y: vec!["rate".into()], ..Description::default() };
    let drawn =
        draw(&[folder.path().into()], &figure, Selection::All, &folder.path().join("a.svg"))
            .unwrap();
    for said in ["was interrupted", "busy machine: 1 of 3", "Cut short: 1 of 3"] {
        assert!(
            drawn.caption.contains(said) && drawn.warnings.concat().contains(said),
            "{drawn:?}"
        );
    }
    assert!(Selection::All.admit(&mut run).warning().unwrap().contains("including 2 disturbed"));
}
