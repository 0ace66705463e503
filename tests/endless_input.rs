//! Input that never ends, or passes its limit, is refused before it fills the memory.

use crate::common::{Cluster, output_with};
use std::fs::{self, File};
use std::process::Command;

/// The exit code and the error. Standard input never ends, and the program may allocate 1 GiB.
fn refusal(cluster: &Cluster, line: &str) -> (Option<i32>, String) {
    let mut command = Command::new("sh");
    command.args(["-c", r#"ulimit -d 1048576 && exec "$@""#, "sh", env!("CARGO_BIN_EXE_quorate")]);
    command.args(line.split(' ')).current_dir(cluster.config_path(1).parent().unwrap());
    command.env("QUORATE_CLUSTER", cluster.grpc(1).to_string());
    let output = output_with(&mut command, File::open("/dev/zero").unwrap());
    (output.status.code(), String::from_utf8(output.stderr).unwrap())
}

#[test]
fn each_reader_names_the_place_and_its_limit() {
    let cluster = Cluster::start(1, "replication: {n: 1}");
    assert_eq!(cluster.cli("certs certs --nodes 1").code, 0);
    let path = |name| cluster.config_path(1).with_file_name(name);
    File::create(path("huge")).unwrap().set_len(3 << 30).unwrap();
    fs::create_dir(path("run")).unwrap();
    fs::hard_link(path("huge"), path("run/run.json")).unwrap();
    fs::write(path("long"), "x".repeat(70_000)).unwrap();
    fs::write(path("open"), r#"{"key": "a", "value": ""#).unwrap();
    File::options().append(true).open(path("open")).unwrap().set_len(3 << 30).unwrap();
    let too_large = "found more than 16777216 bytes; allowed: at most 16777216";
    let tls = "{ca: certs/ca.crt, certificate: certs/n1.crt, key: certs/n1.key}";
    let secure = format!("serve --check --set=cluster.tls={}", tls.replace(' ', "\t"));
    let trusting = "status --tls-ca certs/ca.crt";
    for (line, place, why) in [
        ("put k -", "standard input", too_large),
        ("put k --file huge", "huge", too_large),
        ("serve --config /dev/zero", "/dev/zero", too_large),
        ("serve --config huge --id 2", "huge", too_large),
        (&format!("{secure} --set=cluster.users=/dev/zero"), "/dev/zero", too_large),
        (&format!("{secure} --set=cluster.tls.key=huge"), "huge", too_large),
        ("experiment /dev/zero", "/dev/zero", too_large),
        ("sim --script -", "cannot read -", too_large),
        ("users list huge", "huge", too_large),
        ("status --tls-ca /dev/zero", "/dev/zero", too_large),
        (&format!("{trusting} --token-file /dev/zero"), "/dev/zero", too_large),
        (&format!("{trusting} --token-file long"), "long", "70000 bytes; allowed: at most 65536"),
        ("check -", "line 1", "allowed: at most 33554432 bytes"),
        ("report run", "run.json", "allowed: at most 1073741824"),
        ("cluster splits", "line 1", "allowed: 65000 bytes"),
        ("cluster splits long", "line 1", "allowed: 65000 bytes"),
        ("cluster splits open", "line 1", "no end within 256 MiB"),
        ("import", "line 1", "not a JSON object"),
        ("import open", "line 1", "no end within 256 MiB"),
    ] {
        let (code, error) = refusal(&cluster, line);
        assert!(code == Some(2) && error.contains(place) && error.contains(why), "{line}: {error}");
    }
}
