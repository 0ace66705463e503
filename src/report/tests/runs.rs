//! Whole runs, written and read back.
#![allow(clippy::unwrap_used)]

use crate::error::ReportError;
use crate::record::{
    Example, FaultEffect, FaultKind, FaultName, FaultWindow, Impact, Ledger, Trial,
};
use crate::render::render;
use crate::sample::{self, Matrix};
use crate::store::reader::read;
use crate::writer::{RunWriter, run_directory};
use std::fs;
use std::path::Path;

fn small() -> Vec<Trial> {
    let mut trials = sample::trials(&Matrix {
        levels: &[(1, 1), (3, 3)],
        workloads: &["ycsb_a"],
        rates: &[500.0, 6_000.0],
        repeats: 1,
        seconds: 4,
    });
    trials[0].faults.push(FaultWindow {
        impact: Some(Impact { longest_outage_s: 0.25, ..Impact::default() }),
        ..sample::fault("stop", "n2", 1.0, 2.0)
    });
    trials
}

#[test]
fn what_became_of_the_writes_is_in_the_summary_on_the_page_and_in_a_plot() {
    let folder = tempfile::tempdir().unwrap();
    let mut trials = small();
    assert!(!write(folder.path(), &trials, false).contains("What became of"));
    let writes = [("kept", 1), ("replaced", 979), ("lost", 20)];
    let ledger = Ledger {
        loaded: Some(Default::default()),
        writes: writes.map(|(fate, writes)| (fate.to_string(), writes)).into(),
        examples: vec![Example { fate: "lost".into(), timeline: "  client 1  ├┤\n".into() }],
    };
    trials[0].judged.ledger = Some(ledger);
    trials[0].judged.share = Some(0.5);
    let folder = tempfile::tempdir().unwrap();
    let text = write(folder.path(), &trials, false);
    for part in ["2 % lost", "979", "acknowledgement;", "judge every key", "50 %"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let file = |name: &str| fs::read_to_string(folder.path().join(name)).unwrap();
    let page = file("report.html");
    assert!(page.contains(&file("plots/ledger.svg")) && page.contains("client 1  ├┤"));
    assert!(page.contains("Most were lost by R=1 W=1, "));
    assert!(file("plots/ledger.svg").contains("2 % lost"));
    assert_eq!(file("ledger.csv").lines().count(), 4);
}

fn write(dir: &Path, trials: &[Trial], interrupted: bool) -> String {
    let mut writer = RunWriter::create(dir, &sample::info(), "name: quorum\n").unwrap();
    trials.iter().for_each(|trial| writer.add(trial).unwrap());
    writer.finish(interrupted).unwrap().to_string()
}

/// Every file below `dir` with its bytes, sorted by name.
fn contents(dir: &Path) -> Vec<(String, Vec<u8>)> {
    let mut found = Vec::new();
    let mut folders = vec![dir.to_path_buf()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let name = path.strip_prefix(dir).unwrap().display().to_string();
                found.push((name, fs::read(&path).unwrap()));
            }
        }
    }
    found.sort();
    found
}

fn names(contents: &[(String, Vec<u8>)]) -> Vec<&str> {
    contents.iter().map(|(name, _)| name.as_str()).collect()
}

#[test]
fn a_redrawn_report_is_the_first_one_byte_for_byte() {
    let folder = tempfile::tempdir().unwrap();
    let trials = small();
    let text = write(folder.path(), &trials, false);
    // Not assert_eq: the histograms of a failure would fill the screen.
    assert!(read(folder.path()).unwrap().trials == trials, "trials differ from what was written");
    let before = contents(folder.path());
    assert!(before.iter().all(|(name, bytes)| !name.contains("partial") && !bytes.is_empty()));

    let again = render(folder.path()).unwrap();
    assert_eq!(again.to_string(), text);
    assert_eq!(names(&contents(folder.path())), names(&before));
    assert!(contents(folder.path()) == before, "a file changed");
    let summary = fs::read_to_string(folder.path().join("summary.txt")).unwrap();
    assert_eq!(summary, text);
}

#[test]
fn everything_derived_can_be_lost_and_made_again() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &small()[..1], false);
    let before = contents(folder.path());
    fs::remove_dir_all(folder.path().join("plots")).unwrap();
    for name in ["trials.csv", "series.csv", "summary.txt"] {
        fs::remove_file(folder.path().join(name)).unwrap();
    }
    render(folder.path()).unwrap();
    assert_eq!(names(&contents(folder.path())), names(&before));
    assert!(contents(folder.path()) == before, "a file changed");
}

#[test]
fn a_run_that_was_killed_says_so_and_keeps_its_finished_trials() {
    let folder = tempfile::tempdir().unwrap();
    let mut writer = RunWriter::create(folder.path(), &sample::info(), "").unwrap();
    writer.add(&small()[0]).unwrap();
    drop(writer);
    let half_written = folder.path().join("trials/.002.partial");
    fs::create_dir(&half_written).unwrap();
    fs::write(half_written.join("trial.json"), "{\"id\":").unwrap();

    let summary = render(folder.path()).unwrap();
    assert_eq!(summary.run().trials.len(), 1);
    assert!(summary.to_string().contains("INTERRUPTED after 1 finished trial\n"));
}

#[test]
fn a_run_without_its_trials_is_refused_and_its_view_is_kept() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &small()[..1], false);
    fs::remove_dir_all(folder.path().join("trials")).unwrap();
    let before = contents(folder.path());
    for made in [false, true] {
        if made {
            fs::create_dir_all(folder.path().join("trials/.001.partial")).unwrap();
        }
        let refused = render(folder.path()).unwrap_err();
        assert!(matches!(refused, ReportError::NoTrials { .. }), "{refused}");
        assert!(contents(folder.path()) == before, "a file changed");
    }
}

#[test]
fn a_trial_that_was_cut_short_is_not_called_finished() {
    let folder = tempfile::tempdir().unwrap();
    let mut trials = small();
    trials.truncate(2);
    trials[1].cut = true;
    let text = write(folder.path(), &trials, true);
    assert!(text.contains("INTERRUPTED after 1 finished trial; the last one was CUT short\n"));
    assert_eq!(text.lines().filter(|line| line.ends_with("kept, CUT")).count(), 1, "{text}");
}

#[test]
fn a_run_goes_on_only_as_it_began_with_one_writer_and_tells_when() {
    let folder = tempfile::tempdir().unwrap();
    let (dir, trials, mut info) = (folder.path(), small(), sample::info());
    info.made_with.insert("the build".into(), "old".into());
    let mut first = RunWriter::create(dir, &info, "seed: 1").unwrap();
    first.add(&trials[0]).unwrap();
    let refused = |info: &_| RunWriter::reopen(dir, info).err().unwrap().to_string();
    assert!(refused(&info).contains("is writing this run"));
    drop(first);

    let mut other = info.clone();
    other.made_with.insert("the build".into(), "new".into());
    assert!(refused(&other).contains("the build was old and is now new"));
    fs::write(dir.join("spec.yaml"), "seed: 2").unwrap();
    assert!(refused(&info).contains("the hash of spec.yaml was"));
    fs::write(dir.join("spec.yaml"), "seed: 1").unwrap();

    info.provenance.started_utc = "2027-01-01T00:00:00Z".into();
    let (mut second, _) = RunWriter::reopen(dir, &info).unwrap();
    assert!(refused(&info).contains("is writing this run"));
    second.add(&trials[1]).unwrap();
    assert_eq!(read(dir).unwrap().info.resumed_utc.len(), 1, "also if it is killed now");
    assert!(second.finish(false).unwrap().to_string().contains("resumed    2027-01-01T"));
    assert!(fs::read_to_string(dir.join("report.html")).unwrap().contains("resumed 2027-01-01T"));
}

#[test]
fn an_interrupted_run_says_which_folder_to_resume() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &small()[..1], true);
    let next = render(folder.path()).unwrap().answer.next.unwrap();
    assert!(next.contains(&format!("--resume {}`", folder.path().display())), "{next}");
}

#[test]
fn the_page_marks_what_rests_on_disturbed_trials() {
    let folder = tempfile::tempdir().unwrap();
    let mut trials = small();
    let of_one = trials.iter_mut().filter(|trial| trial.cell.r == 3);
    of_one.for_each(sample::disturb);
    write(folder.path(), &trials, false);
    let page = fs::read_to_string(folder.path().join("report.html")).unwrap();
    for part in ["disturbed</td>", "offered, DISTURBED", "disturbed trials"] {
        assert!(page.contains(part), "{part}");
    }
    assert!(!page.lines().any(|row| row.contains(">R=1 W=1<") && row.contains("disturbed</td>")));
}

#[test]
fn values_that_nobody_wrote_stand_at_the_top_of_the_summary() {
    let folder = tempfile::tempdir().unwrap();
    let mut trials = small();
    trials[1].operations[0].outcomes.invalid = 3;
    let mut writer = RunWriter::create(folder.path(), &sample::info(), "").unwrap();
    trials.iter().for_each(|trial| writer.add(trial).unwrap());
    let summary = writer.finish(false).unwrap();
    assert_eq!(summary.invalid, 3);
    let text = summary.text(120);
    let third = text.lines().nth(1).unwrap();
    assert!(third.starts_with("INVALID DATA: 3 acknowledged reads returned"), "{text}");
    assert!(text.contains("(trial 002 read 3)"), "{text}");
}

#[test]
fn the_summary_fits_and_says_in_words_what_was_missed() {
    let folder = tempfile::tempdir().unwrap();
    let mut writer = RunWriter::create(folder.path(), &sample::info(), "").unwrap();
    small().iter().for_each(|trial| writer.add(trial).unwrap());
    let summary = writer.finish(false).unwrap();
    for width in [80, 120] {
        let text = summary.text(width);
        let longest = text.lines().map(|line| line.chars().count()).max().unwrap();
        assert!(longest <= width, "{longest} columns instead of {width}:\n{text}");
        for word in ["met", "missed p50 p99", "SATURATED", "R,W", "p99"] {
            assert!(text.contains(word), "{word} is missing:\n{text}");
        }
    }
    // Reads and updates of the saturated trial.
    assert_eq!(summary.missed, 2);
}

#[test]
fn repeats_show_their_median_and_spread() {
    let folder = tempfile::tempdir().unwrap();
    let trials = sample::trials(&Matrix {
        levels: &[(2, 2)],
        workloads: &["ycsb_b"],
        rates: &[300.0],
        repeats: 3,
        seconds: 3,
    });
    let text = write(folder.path(), &trials, false);
    let line = |start: &str| text.lines().position(|line| line.contains(start)).unwrap();
    assert_eq!(line("  read  "), line("3 repeats") - 1, "{text}");
    let mut p50: Vec<u64> =
        trials.iter().map(|t| t.operations[0].response.value_at_quantile(0.5)).collect();
    p50.sort_unstable();
    let shown = format!("{:.2}–{:.2}", p50[0] as f64 / 1e3, p50[2] as f64 / 1e3);
    assert!(text.lines().nth(line("3 repeats")).unwrap().contains(&shown), "{shown}\n{text}");
}

#[test]
fn nothing_acknowledged_is_shown_as_such() {
    let folder = tempfile::tempdir().unwrap();
    let lost = sample::all_lost(small().remove(0));
    let text = write(folder.path(), &[lost], true);
    assert!(text.contains("missed (no data)"), "{text}");
    let plot = folder.path().join("plots/latency-percentiles-ycsb_a-read.svg");
    assert!(!plot.exists(), "no empty picture");
    let drawn = fs::read_to_string(folder.path().join("plots/answer.csv")).unwrap();
    assert!(drawn.contains(",failed,%,100,"), "{drawn}");
}

#[test]
fn columns_of_the_csv_files_are_stable() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &small()[..1], false);
    let header = |name: &str| {
        let text = fs::read_to_string(folder.path().join(name)).unwrap();
        text.lines().next().unwrap().to_string()
    };
    let cell = "trial,workload,n,r,w,labels,mode,offered_per_s,outstanding,repeat";
    let expected = [
        (
            "trials.csv",
            "seed,measured_s,achieved_per_s,saturated,operation,operation_per_s,\
            acknowledged,failed,unknown,not_found,invalid,response_p50_us,response_p90_us,\
            response_p95_us,response_p99_us,response_p99_9_us,response_p99_99_us,response_max_us,\
            response_mean_us,service_p50_us,service_p90_us,service_p95_us,service_p99_us,\
            service_p99_9_us,service_p99_99_us,service_max_us,service_mean_us,targets,\
            targets_missed,lag_p50_us,lag_p99_us,lag_max_us,unsent,server_cpu_us_per_operation,\
            server_cpu_s,load_cpu_s,server_memory_peak_mib,share_top_key,share_top_1_percent,\
            share_top_10_percent,share_top_20_percent,cut,disturbed,\
            others_cpu_share,stolen_cpu_share,waiting_share,round_trip_us,others_disk_mib_per_s",
        ),
        (
            "series.csv",
            "second,length_s,operation,acknowledged,failed,unknown,response_p50_us,\
            response_p99_us,response_max_us,service_p99_us",
        ),
        ("processes.csv", "process,cpu_user_s,cpu_system_s,resident_peak_mib"),
        ("counters.csv", "counter,value"),
        (
            "faults.csv",
            "fault,node,from_s,to_s,p99_before_us,p99_during_us,p99_after_us,lost_during,\
            longest_outage_s,noticed_s,recovered_s",
        ),
        (
            "measures.csv",
            "measure,unit,value,samples,p25,p75,expected,gap_to_expected,expected_source,about",
        ),
    ];
    for (name, columns) in expected {
        assert_eq!(header(name), format!("{cell},{columns}"), "{name}");
    }
}

#[test]
fn every_figure_is_there_in_each_format_and_names_its_axes() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &small(), false);
    let plots = folder.path().join("plots");
    let figures = [
        ("latency-percentiles-ycsb_a-read", ["percentile", "read latency"]),
        ("latency-percentiles-ycsb_a-update", ["percentile", "update latency"]),
        ("latency-by-rate-ycsb_a", ["offered rate (op/s)", "read p99 (ms)"]),
        ("latency-by-throughput-ycsb_a", ["throughput (op/s)", "read p99 (ms)"]),
        ("timeline-ycsb_a-r1-w1", ["time (s)", "latency (ms)"]),
    ];
    for (name, axes) in figures {
        let svg = fs::read_to_string(plots.join(format!("{name}.svg"))).unwrap();
        for text in axes {
            assert!(svg.contains(text), "{name}.svg lacks `{text}`");
        }
        let caption = fs::read_to_string(plots.join(format!("{name}.txt"))).unwrap();
        assert!(caption.contains("commit 0123456789abcdef-dirty") && !svg.contains("commit"));
        assert!(svg.contains("saturated") == (name != "timeline-ycsb_a-r1-w1"), "{name}");
        let png = fs::read(plots.join(format!("{name}.png"))).unwrap();
        assert!(png.starts_with(b"\x89PNG") && png.len() > 10_000, "{name}.png");
    }
    assert!(
        fs::read_to_string(plots.join("timeline-ycsb_a-r1-w1.svg")).unwrap().contains("stop n2")
    );
    let cpu = fs::read_to_string(plots.join("cpu-by-rate.svg")).unwrap();
    assert!(cpu.contains("CPU per operation (µs)"));
    assert_eq!(fs::read_dir(&plots).unwrap().count(), 5 * (figures.len() + 3));
}

#[test]
fn damaged_files_are_named_with_line_and_expectation() {
    let folder = tempfile::tempdir().unwrap();
    let at = |name: &str| folder.path().join(name);
    let message = || render(folder.path()).unwrap_err().to_string();
    assert!(message().contains("not the folder of a run; expected a file run.json"));
    let missing = render(&at("absent")).unwrap_err().to_string();
    assert!(missing.contains("absent: no such folder"), "{missing}");

    write(folder.path(), &small()[..1], false);
    let trial = at("trials/001/trial.json");
    let text = fs::read_to_string(&trial).unwrap();
    fs::write(&trial, text.replace("\"measured_s\"", "\"measured\"")).unwrap();
    assert!(message().contains("is not what it was when the run ended"), "{}", message());
    // Such as a run that was killed leaves it.
    fs::remove_file(at("SHA256SUMS")).unwrap();
    assert!(message().contains("trial.json:"), "{}", message());
    assert!(message().contains("unknown field `measured`"), "{}", message());
    fs::write(&trial, &text).unwrap();

    let log = at("trials/001/service.hlog");
    let whole = fs::read_to_string(&log).unwrap();
    let without_updates: Vec<&str> =
        whole.lines().filter(|line| !line.starts_with("Tag=update")).collect();
    fs::write(&log, without_updates.join("\n") + "\n").unwrap();
    assert!(message().contains("service.hlog: no histogram tagged `update`"), "{}", message());
    fs::write(&log, whole.replace("Tag=read,0.000", "Tag=read,zero")).unwrap();
    assert!(message().contains("service.hlog:3: a line that is no interval"), "{}", message());
    fs::remove_file(&log).unwrap();
    assert!(message().contains("cannot read"), "{}", message());

    let run = at("run.json");
    let text = fs::read_to_string(&run).unwrap();
    fs::write(&run, text.replace("\"format\": 1", "\"format\": 7")).unwrap();
    let expected = "a run in format 7, written by quorate 0.1.0; expected format 1";
    assert!(message().contains(expected), "{}", message());
}

#[test]
fn what_the_formats_cannot_carry_is_refused_before_it_is_written() {
    let folder = tempfile::tempdir().unwrap();
    let mut writer = RunWriter::create(folder.path(), &sample::info(), "").unwrap();
    let good = small().remove(0);
    let mut refuse = |change: fn(&mut Trial), reason: &str| {
        let mut trial = good.clone();
        change(&mut trial);
        let error = writer.add(&trial).unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    };
    refuse(|trial| trial.id = "../1".into(), "its id must be letters");
    refuse(|trial| trial.operations[0].kind = "a,b".into(), "the name `a,b`");
    refuse(|trial| trial.operations[0].kind = "update".into(), "stands twice");
    refuse(|trial| trial.measured_s = f64::NAN, "its measured time");
    use crate::metric::recorded::STALE_READS_SHARE as SHARE;
    refuse(|trial| trial.measures = vec![SHARE.of(f64::NAN, 1)], "no finite number");
    refuse(|trial| trial.measures = vec![SHARE.of(0.1, 1), SHARE.of(0.2, 1)], "stands twice");
    assert_eq!(fs::read_dir(folder.path().join("trials")).unwrap().count(), 0);
    writer.add(&good).unwrap();
    let twice = writer.add(&good).unwrap_err();
    assert!(matches!(twice, ReportError::InvalidTrial { .. }), "{twice}");
    let again = RunWriter::create(folder.path(), &sample::info(), "");
    assert!(matches!(again, Err(ReportError::AlreadyThere { .. })));
}

#[test]
fn folders_sort_by_time_and_name_the_commit() {
    let dir = run_directory(Path::new("results"), &sample::info());
    assert_eq!(dir, Path::new("results/quorum/20260301T120000Z-0123456789ab-dirty"));
}

#[test]
fn runs_of_the_same_second_get_folders_of_their_own() {
    let results = tempfile::tempdir().unwrap();
    let start = || RunWriter::create_in(results.path(), &sample::info(), "").unwrap();
    let names = [(); 3].map(|()| {
        let dir = start().dir().to_path_buf();
        dir.file_name().unwrap().to_string_lossy().into_owned()
    });
    let first = "20260301T120000Z-0123456789ab-dirty";
    assert_eq!(names, [first.to_string(), format!("{first}-2"), format!("{first}-3")]);
}

#[test]
fn errors_that_are_not_named_have_one_line() {
    let mut trials = small();
    let messages = ["a", "b", "c", "d", "e", "f", crate::record::OTHER_MESSAGES];
    trials[0].operations[0].errors = messages.map(str::to_string).into_iter().zip(1..).collect();
    let text = write(&tempfile::tempdir().unwrap().path().join("run"), &trials[..1], false);
    assert_eq!(text.matches("other messages").count(), 1, "{text}");
    assert!(text.contains(" 8 × other messages"), "{text}");
}

#[test]
fn a_rate_that_missed_a_condition_is_not_called_kept() {
    let words = |wanted: &str| {
        let mut info = sample::info();
        info.answer = serde_yaml::from_str(wanted).unwrap();
        let run = crate::record::Run::new(info, small()[..1].to_vec());
        let text = sample::summary(run).text(120);
        ["  kept\n", "  MISSED\n", "\nMISSED "].map(|word| text.contains(word))
    };
    assert_eq!(words("{highest: rate, where: 'read.p99 < 0.001ms'}"), [false, true, true]);
    assert_eq!(words("{highest: rate, where: 'read.p99 < 10s'}"), [true, false, false]);
}

#[test]
fn a_role_has_one_row_of_faults_whichever_node_played_it() {
    let mut trials = vec![small().remove(0); 2];
    trials[0].faults[0].node = "n2 (owner)".into();
    trials[1].faults[0].node = "n3 (owner)".into();
    trials[1].id = "002".into();
    let text = write(tempfile::tempdir().unwrap().path(), &trials, false);
    assert!(text.contains("stop owner") && !text.contains("stop n"), "{text}");
}

#[test]
fn the_kind_of_a_fault_is_recorded_beside_its_label_and_prevails() {
    let folder = tempfile::tempdir().unwrap();
    let kind = FaultKind::new(FaultName::Other("flood".into())).with(FaultEffect::SkewsClock);
    let mut writer = RunWriter::create(folder.path(), &sample::info(), "").unwrap();
    let mut trial = small().remove(0);
    trial.faults[0].kind = kind;
    writer.add(&trial).unwrap();
    let text = fs::read(folder.path().join("trials/001/trial.json")).unwrap();
    assert_eq!(serde_json::from_slice::<Trial>(&text).unwrap().faults, trial.faults);
    let mut old: serde_json::Value = serde_json::from_slice(&text).unwrap();
    old["faults"][0].as_object_mut().unwrap().remove("kind");
    let old: Trial = serde_json::from_value(old).unwrap();
    assert_eq!(old.faults[0].kind, FaultKind::new(FaultName::Stop));
}
