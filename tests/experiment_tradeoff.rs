//! `answer: {tradeoff: [x, y]}`, from the experiment file to the exit code and the plot.

use std::process::{Command, Output};

const FILE: &str = "\
name: x
question: What does a shorter timeout cost?
answer: {tradeoff: [mistakes_per_peer_hour, detection_time_s]}
backend: simulation
cluster: {nodes: 3}
network: {loss: 0.05}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 5, measure_s: 200}
measure: [detection]
faults: [{kill: {node: 1, at_s: 10, restart_after_s: 15, every_s: 50, jitter_s: 1}}]
repeats: 3
matrix:
  strategies.detection:
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 1500}
    - heartbeat: {suspect_after_ms: 1000, down_after_ms: 6000}
";

#[test]
fn a_trade_off_is_a_result_and_survives_a_redraw() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("x.yaml"), FILE).unwrap();
    let quorate = |args: &[&str]| -> Output {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
        command.current_dir(folder.path()).args(args).output().unwrap()
    };
    for args in [["experiment", "x.yaml"], ["report", "results/x"]] {
        let output = quorate(&args);
        let said = String::from_utf8_lossy(&output.stdout).replace('\n', " ");
        assert_eq!(output.status.code(), Some(0), "{output:?}");
        assert!(said.contains("6000 has the lowest false-positive rate"), "{said}");
        assert!(said.contains("1500 has the lowest detection time"), "{said}");
    }
    let run = std::fs::read_dir(folder.path().join("results/x")).unwrap().next().unwrap().unwrap();
    let caption = std::fs::read_to_string(run.path().join("plots/answer.txt")).unwrap();
    assert!(caption.starts_with("Detection time against false-positive rate"), "{caption}");

    let unmeasured = "answer={tradeoff: [write_amplification, detection_time_s]}";
    let output = quorate(&["experiment", "x.yaml", "--set", unmeasured]);
    assert_eq!(output.status.code(), Some(2), "{output:?}");
    assert!(String::from_utf8_lossy(&output.stderr).contains("answer.tradeoff"), "{output:?}");
}
