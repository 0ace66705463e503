//! Somebody else's result stays data: it runs and touches nothing unasked, and its names stay text.

use crate::common::experiment::{PROGRAM, stderr};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::ErrorKind;
use std::net::TcpListener;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

/// A folder with the result `run`, and programs in `bin` that leave the file `ran`.
struct Download(tempfile::TempDir);

fn merged(mut fields: Value, changes: &Value) -> Value {
    fields.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    fields
}

fn small(changes: &Value) -> String {
    let fields = json!({
        "name": "x", "question": "What does it cost?", "backend": "simulation", "records": 10,
        "workload": "c", "load": {"rate": 50},
        "phases": {"settle_s": 0, "warm_up_s": 0, "measure_s": 1},
    });
    // YAML allows no raw control character, and JSON escapes only some.
    quorate_report::text::visible(&merged(fields, changes).to_string())
}

impl Download {
    fn new(changes: &Value) -> (Download, String) {
        let it = Download(tempfile::tempdir().unwrap());
        fs::create_dir(it.at("bin")).unwrap();
        for name in ["program", "ssh", "scontrol", "redis-server", "etcd", "java"] {
            let file = it.at("bin").join(name);
            fs::write(&file, format!("#!/bin/sh\n: >{:?}\nexit 1\n", it.at("ran"))).unwrap();
            fs::set_permissions(file, fs::Permissions::from_mode(0o755)).unwrap();
        }
        fs::write(it.at("x.yaml"), small(changes)).unwrap();
        let (_, said) = it.quorate("experiment x.yaml --verbose");
        let run = fs::read_dir(it.at("results/x")).expect(&said).next().unwrap().unwrap();
        fs::rename(run.path(), it.at("run")).unwrap();
        fs::remove_dir_all(it.at("results")).unwrap();
        // Its author could also write new checksums.
        fs::remove_file(it.at("run/SHA256SUMS")).unwrap();
        (it, said)
    }

    fn at(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn text(&self, name: &str) -> String {
        fs::read_to_string(self.at(name)).unwrap()
    }

    fn forge(&self, changes: &Value) {
        let changes = merged(json!({"backend": "processes"}), changes);
        fs::write(self.at("run/spec.yaml"), small(&changes)).unwrap();
    }

    /// The exit code, and both outputs.
    fn quorate(&self, line: &str) -> (i32, String) {
        let mut command = Command::new(PROGRAM);
        command.args(shlex::split(line).unwrap()).current_dir(&self.0).env("PATH", self.at("bin"));
        command.envs([("AWS_ACCESS_KEY_ID", "dummy"), ("AWS_SECRET_ACCESS_KEY", "dummy")]);
        let output = command.env("AWS_EC2_METADATA_DISABLED", "true").output().unwrap();
        let said = String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output);
        (output.status.code().unwrap(), said)
    }

    fn says(&self, line: &str, code: i32) -> String {
        let (found, said) = self.quorate(line);
        assert_eq!(found, code, "{line}: {said}");
        said
    }
}

/// Changes of an experiment, each with a text that the list must show.
fn requests(server: &str) -> Vec<(Value, &str)> {
    let exec = json!({"exec": {"command": "program"}});
    let table = json!({"endpoint": format!("http://{server}"), "table": "orders"});
    let stores = ["quorate", "http", "redis", "valkey_cluster", "etcd", "cassandra"];
    let running = stores.map(|it| (json!({"target": {it: {"servers": [server]}}}), server));
    let others = [
        (json!({"target": exec}), "program"),
        (json!({"binary": "bin/program"}), "bin/program"),
        (json!({"hosts": ["a=127.0.0.1"]}), "a=127.0.0.1"),
        (json!({"hosts": ["a=127.0.0.1"], "launcher": "program {host}"}), "program {host}"),
        (json!({"launcher": "slurm"}), "slurm"),
        (json!({"host_dir": "elsewhere"}), "elsewhere"),
        (json!({"with_hosts": {"launcher": "program {host}"}}), "program {host}"),
        (json!({"target": "redis"}), "redis"),
        (json!({"target": {"cassandra": {"jvm_options": ["-javaagent:a.jar"]}}}), "a.jar"),
        (json!({"target": {"dynamodb": table}}), "AWS credentials"),
        (json!({"target": {"quorate": {"token_file": "secret"}}}), "secret"),
        (json!({"workload": "secret"}), "secret"),
        (json!({"workload": {"trace": {"file": "../secret"}}}), "secret"),
        (json!({"workload": {"trace": {"file": "link.csv"}}}), "secret"),
        (json!({"workload": {"<<": {"trace": {"file": "secret"}}}}), "secret"),
        (json!({"matrix": {"target": ["quorate", exec]}}), "program"),
        (json!({"matrix": {"target.quorate.servers": [[server]]}}), server),
        (json!({"matrix": {"binary": [{"old": "bin/program"}]}}), "bin/program"),
        (json!({"matrix": {"workload.trace.file": ["secret"]}}), "secret"),
        (json!({"added_later": "anything"}), "added_later"),
    ];
    running.into_iter().chain(others).collect()
}

#[test]
fn nothing_is_run_or_contacted_without_consent() {
    let (it, _) = Download::new(&json!({}));
    fs::write(it.at("secret"), "key,op\na,get\n").unwrap();
    symlink("../secret", it.at("run/link.csv")).unwrap();
    symlink("run/spec.yaml", it.at("link.yaml")).unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let server = listener.local_addr().unwrap().to_string();
    let commands = [
        "experiment --resume run --add-repeats 1",
        "experiment run/spec.yaml --run-python",
        "experiment link.yaml --dry-run",
    ];
    for (place, (changes, shown)) in requests(&server).into_iter().enumerate() {
        it.forge(&changes);
        for line in ["replay run", commands[place % commands.len()]] {
            let said = it.says(line, 2);
            assert!(said.contains(shown) && said.contains("pass `--trust`"), "{changes}: {said}");
        }
        it.quorate("report run --answer '{lowest: read.p50}'");
        assert!(!it.at("ran").exists() && !it.at("results").exists(), "{changes}");
        assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock, "{changes}");
    }

    // Commands that start no trial need no consent to what only a trial does.
    it.forge(&json!({"binary": "bin/program", "host_dir": "elsewhere"}));
    for line in ["report run", "plot run --y read.p50 --out a.svg", "report run --tolerance 0"] {
        assert!(!it.quorate(line).1.contains("--trust"), "{line}");
    }
    let own = "experiment run/spec.yaml --dry-run --set binary=null --set host_dir=own";
    assert!(!it.says(own, 0).contains("elsewhere") && !it.at("ran").exists());
    let said = it.says("replay run --trust", 2);
    assert!(said.contains("is trusted to\n  run this program") && it.at("ran").exists(), "{said}");

    it.forge(&json!({"launcher": "a\u{1b}[2K\r\nb\u{9b}\u{202e}", "c\nd": 1}));
    let said = it.says("replay run", 2);
    assert!(said.contains(r#""a\u001b[2K\r\nb\u009b\u202e""#) && said.contains(r"c\nd"), "{said}");
}

#[test]
fn what_stays_inside_needs_no_consent() {
    let (it, _) = Download::new(&json!({}));
    fs::write(it.at("run/t.csv"), "key,op\na,get\n").unwrap();
    // A folder is no workload file.
    fs::create_dir(it.at("a")).unwrap();
    for changes in [
        json!({"target": "http"}),
        json!({"matrix": {"target": ["quorate", {"resp": {"pipeline": false}}]}}),
        json!({"matrix": {"workload": ["a", "b"], "workload.field_count": [1, 2]}}),
        json!({"records": null, "workload": {"trace": {"file": "t.csv"}}}),
        json!({"records": null, "workload": {"trace": {"file": "sample"}}}),
    ] {
        it.forge(&changes);
        assert!(!it.says("experiment run/spec.yaml --dry-run", 0).contains("trust"), "{changes}");
    }
    for workload in [json!("t.csv"), json!({"trace": {"file": "t.csv"}})] {
        it.forge(&json!({"load": {"groups": {"g": {"rate": 5, "workload": workload}}}}));
        assert!(it.says("experiment run/spec.yaml --dry-run", 2).contains("groups.g.workload"));
    }
}

/// The free texts that are inert, or that `plan/reach.rs` examines.
const LOOKED_AT: &str = "\
    answer.cheapest answer.highest answer.lowest answer.tradeoff answer.where \
    cluster.keyspaces.name cluster.keyspaces.prefix cluster.links cluster.locations \
    cluster.replication.linearizable cluster.strategies.compaction.unified.scaling \
    cluster.strategies.partitioning.ranges.splits disk.commit disk.read exclude expect \
    faults.clock.node faults.cpu.node faults.disk.node faults.disk.slow faults.kill.node \
    faults.leave.node faults.link.delay faults.link.from faults.link.node faults.link.to \
    faults.partition.node faults.pause.node faults.stop.node figures.by figures.name \
    figures.panels figures.rename figures.title figures.where figures.x figures.x_label \
    figures.y figures.y_label for_each load.data_center load.groups.data_center \
    load.groups.think load.think name network.delay only place.load place.nodes question \
    targets.kind targets_window workload workload.base workload.client.ignored \
    workload.key_prefix workload.name workload.trace.columns workload.trace.file \
    workload.trace.operations";

/// The paths of the settings that take any text, or any value.
fn free_texts(schema: &Value, path: &str, found: &mut BTreeSet<String>) {
    let is_text = schema["type"].to_string().contains("string");
    let is_open = *schema == true || *schema == json!({});
    if is_open || is_text && schema["enum"].is_null() && schema["const"].is_null() {
        found.insert(path.trim_start_matches('.').to_string());
    }
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        free_texts(field, &format!("{path}.{name}"), found);
    }
    let lists = ["oneOf", "anyOf", "allOf", "prefixItems"].map(|it| schema[it].as_array());
    let inner = ["items", "additionalProperties"].map(|it| schema.get(it)).into_iter().flatten();
    inner.chain(lists.into_iter().flatten().flatten()).for_each(|it| free_texts(it, path, found));
}

/// `plan/reach.rs` reports an unknown field by itself, but not a new one within an inert field.
#[test]
fn no_free_text_of_an_inert_field_names_a_program_a_machine_or_a_file() {
    const REPORTED: &str = "binary hosts launcher host_dir with_hosts python target matrix";
    let printed = Command::new(PROGRAM).args(["experiment", "--schema"]).output().unwrap();
    let mut found = BTreeSet::new();
    free_texts(&serde_json::from_slice(&printed.stdout).unwrap(), "", &mut found);
    assert!(found.contains("workload.trace.file"), "{found:?}");
    found.retain(|path| !REPORTED.split(' ').any(|it| path.split('.').next() == Some(it)));
    // Planning refuses a file as the workload of a group.
    found.retain(|path| !path.starts_with("load.groups.workload"));
    found.retain(|path| !LOOKED_AT.split(' ').any(|it| path == it));
    assert!(found.is_empty(), "report them in plan/reach.rs, or list them here: {found:?}");
}

#[test]
fn no_link_or_id_leads_out_of_the_folder() {
    let (it, _) = Download::new(&json!({}));
    fs::create_dir(it.at("home")).unwrap();
    fs::write(it.at("home/file"), "mine").unwrap();
    fs::remove_file(it.at("run/table.md")).unwrap();
    for link in ["table.md", ".summary.txt.partial", "plots/.answer.svg.partial"] {
        symlink(it.at("home/file"), it.at("run").join(link)).unwrap();
    }
    fs::hard_link(it.at("home/file"), it.at("run/.report.html.partial")).unwrap();
    it.says("report run", 0);
    for name in ["plots", "tidy", "logs", "trials/001/lag.hlog", "spec.yaml"] {
        let (path, aside) = (it.at("run").join(name), it.at("aside"));
        fs::rename(&path, &aside).unwrap();
        symlink(if aside.is_dir() { it.at("home") } else { aside.clone() }, &path).unwrap();
        for line in ["report run", "experiment --resume run"] {
            assert!(it.says(line, 2).contains(&format!("{name}: a symbolic link")), "{line}");
        }
        fs::remove_file(&path).unwrap();
        fs::rename(aside, path).unwrap();
    }
    let trial = serde_json::from_str(&it.text("run/trials/001/trial.json")).unwrap();
    let cut = merged(trial, &json!({"id": "../../home", "cut": true}));
    fs::write(it.at("run/trials/001/trial.json"), cut.to_string()).unwrap();
    assert!(it.says("experiment --resume run", 2).contains(r#"the id "../../home""#));
    assert_eq!(fs::read_dir(it.at("home")).unwrap().count(), 1);
    assert_eq!(it.text("home/file"), "mine");
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    entries.flat_map(|it| if it.is_dir() { files(&it) } else { vec![it] }).collect()
}

#[test]
fn names_are_escaped_once_in_every_format() {
    let names = ["</script><b>&amp;", "a|b$x_1$", "=1+1", "'=1+1", "../x`y\"\n\u{1b}c\u{ffff}"];
    let choices = names.iter().zip(3..).map(|(name, nodes)| json!({*name: {"nodes": nodes}}));
    let (it, said) = Download::new(&json!({
        "question": names.join(" "), "workload": {"base": "c", "name": "../\u{9b}w"},
        "matrix": {"cluster": Vec::from_iter(choices)},
        "figures": [{"y": "read.p50", "title": "$(touch ran) 'a'"}],
    }));
    let printed = ["results .", "experiment x.yaml --dry-run", "report run --answer '{lowest: a}'"];
    let mut shown = Vec::from_iter(printed.map(|line| it.quorate(line).1));
    assert!(said.contains(r"\u001bc") && said.contains(names[0]), "{said}");
    for file in files(&it.at("run")) {
        let name = file.file_name().unwrap().to_str().unwrap();
        assert!(name.chars().all(|it| it.is_ascii_alphanumeric() || "._-".contains(it)), "{name}");
        if [".html", ".svg", ".txt", ".md", ".tex"].iter().any(|it| name.ends_with(it)) {
            shown.push(fs::read_to_string(file).unwrap());
        }
    }
    for text in shown.iter().chain([&said]) {
        assert!(!text.contains(['\u{1b}', '\u{9b}', '\u{ffff}']), "{text}");
    }
    for (file, escaped) in [
        ("report.html", "script&gt;&lt;b&gt;&amp;amp;</td>"),
        ("plots/answer.svg", "script&gt;&lt;b&gt;&amp;amp;"),
        ("table.md", r"| \</script\>\<b\>\&amp; |"),
        ("table.md", r"| a\|b\$x\_1\$ |"),
        ("table.tex", r"a\textbar{}b\$x\_1\$"),
    ] {
        let text = it.text(&format!("run/{file}"));
        assert!(text.contains(escaped), "{file}: {text}");
        assert!(!text.contains("><b>&") && !text.contains("&amp;lt;"), "{file}: {text}");
    }
    let caption = it.text("run/plots/answer.txt");
    let words = shlex::split(caption.lines().last().unwrap()).unwrap();
    assert!(words.contains(&"$(touch ran) 'a'".to_string()), "{caption}");

    let mut table = csv::Reader::from_path(it.at("run/tidy/trials.csv")).unwrap();
    let rows = table.deserialize::<BTreeMap<String, String>>().map(Result::unwrap);
    let written = BTreeSet::from_iter(rows.map(|it| it["cluster"].clone()));
    let guarded = [names[0], names[1], "'=1+1", "''=1+1", names[4]];
    assert_eq!(written, guarded.map(String::from).into());
}
