//! `quorate plot`, `figures` and the tidy table, from the experiment file to the written files.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

const FILE: &str = "\
name: x
question: What does distance cost?
backend: simulation
records: 20
workload: c
load: {rate: 50}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 2}
matrix:
  network.delay: [constant(500us), constant(4ms)]
  quorum: [[1, 1], [2, 2]]
figures:
  - {x: delay, y: read.p50, by: quorum, rename: {R=1 W=1: '=<b>&(it)\\ $x'}, title: ''}
";

/// Returns the standard error.
fn quorate(folder: &Path, arguments: &str, code: i32) -> String {
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("\"$0\" {arguments}"), env!("CARGO_BIN_EXE_quorate")]);
    let output = shell.current_dir(folder).output().unwrap();
    assert_eq!(output.status.code(), Some(code), "{arguments}: {output:?}");
    String::from_utf8(output.stderr).unwrap()
}

fn rows(path: &Path) -> Vec<BTreeMap<String, String>> {
    csv::Reader::from_path(path).unwrap().deserialize().map(Result::unwrap).collect()
}

#[test]
fn a_figure_has_the_numbers_of_the_tidy_table_and_its_command_draws_it_again() {
    let folder = tempfile::tempdir().unwrap();
    let dir = folder.path();
    fs::write(dir.join("x.yaml"), FILE).unwrap();
    quorate(dir, "experiment x.yaml", 0);
    let run = fs::read_dir(dir.join("results/x")).unwrap().next().unwrap().unwrap().path();
    let (trials, plotted) =
        (rows(&run.join("tidy/trials.csv")), rows(&run.join("plots/answer.csv")));
    assert_eq!(Vec::from_iter(plotted.iter().map(|it| &it["x"])), ["0.5", "4", "0.5", "4"]);
    for mark in &plotted[2..] {
        let mut same = trials.iter().filter(|it| it["quorum"] == mark["series"]);
        assert_eq!(
            same.find(|it| it["network.delay"] == mark["x"]).unwrap()["read.p50"],
            mark["y"]
        );
    }
    let count = |file: &str| rows(&run.join("tidy").join(file)).len();
    assert_eq!(["trials.csv", "nodes.csv", "intervals.csv"].map(count), [4, 4 * 3, 4 * 2]);
    let text = |name: &str| fs::read_to_string(run.join(name)).unwrap();
    assert!(text("tidy/columns.csv").contains("trials.csv,network.delay,setting,ms,"));
    assert_eq!(plotted[0]["series"], "'=<b>&(it)\\ $x");
    assert!(text("plots/answer.svg").contains("=&lt;b&gt;&amp;(it)\\ $x"));

    let caption = text("plots/answer.txt");
    quorate(dir, &caption.lines().last().unwrap().replace("quorate plot RUN", "plot results/x"), 0);
    for name in ["answer.pdf", "answer.csv"] {
        assert!(
            fs::read(dir.join(name)).unwrap() == fs::read(run.join("plots").join(name)).unwrap()
        );
    }
    let pdf = fs::read(dir.join("answer.pdf")).unwrap();
    for part in ["%PDF-1.4", "/FontFile2", "/ToUnicode", "/MediaBox [0 0 240.9"] {
        assert!(String::from_utf8_lossy(&pdf).contains(part), "{part}");
    }
}

#[test]
fn a_wrong_figure_is_reported_before_the_run() {
    let folder = tempfile::tempdir().unwrap();
    for (right, wrong, code, said) in [
        ("y: read.p50", "y: raed.p50", 2, "figures[0].y"),
        ("y: read.p50", "y: stale_reads", 0, "with `measure: [staleness]`"),
        ("by: quorum", "bye: quorum", 2, "did you mean `by`"),
        ("by: quorum", "by: quorom", 0, "did you mean `quorum`"),
    ] {
        fs::write(folder.path().join("x.yaml"), FILE.replace(right, wrong)).unwrap();
        let text = quorate(folder.path(), "experiment x.yaml --dry-run", code);
        assert!(text.contains(said) && text.contains("x.yaml:12"), "{text}");
    }
}

#[test]
fn runs_of_earlier_releases_can_be_drawn_and_no_other_file_is_replaced() {
    let folder = tempfile::tempdir().unwrap();
    let dir = folder.path();
    std::os::unix::fs::symlink(fs::canonicalize("tests/fixtures").unwrap(), dir.join("old"))
        .unwrap();
    let plot = "plot old/bdc3949/results old/07a06158/results";
    for what in ["--y read.mean", "--kind cdf", "--kind timeline", "--x node"] {
        quorate(
            dir,
            &format!("{plot} {what} --panels run --width-cm 17 --height-cm 6 --out a/b.SVG"),
            0,
        );
        let svg = fs::read_to_string(dir.join("a/b.SVG")).unwrap();
        assert!(svg.contains("width=\"170mm\" height=\"60mm\""), "{what}");
        let rows = rows(&dir.join("a/b.csv"));
        assert_ne!(rows[0]["panel"], rows[rows.len() - 1]["panel"], "{what}");
    }
    fs::write(dir.join("trace.csv"), "mine").unwrap();
    for (what, said) in [
        ("--y rate --out trace.pdf", "would replace trace.csv"),
        ("--y rate --out b.jpg", "allowed: a .svg"),
        ("--y rate --where n=9 --out b.pdf", "--where: `n=9` leaves no trial"),
    ] {
        assert!(quorate(dir, &format!("{plot} {what}"), 2).contains(said), "{what}");
    }
    assert_eq!(fs::read_to_string(dir.join("trace.csv")).unwrap(), "mine");
    assert_eq!(fs::read_dir(dir).unwrap().count(), 3);
}

#[test]
fn idle_nodes_count_in_the_imbalance_which_another_objective_can_draw() {
    let folder = tempfile::tempdir().unwrap();
    let (dir, head) = (folder.path(), FILE.split("matrix").next().unwrap());
    fs::write(dir.join("x.yaml"), format!("{head}cluster: {{nodes: 5, replication: {{n: 1}}}}"))
        .unwrap();
    quorate(dir, "experiment x.yaml --set records=1", 0);
    let said = quorate(dir, "report results/x --answer '{lowest: request_imbalance}'", 0);
    quorate(dir, said.split_once("To draw it: quorate").unwrap().1, 0);
    assert_eq!(rows(&dir.join("answer.csv"))[0]["y"], "5");
}
