//! Experiments and sweeps on agents. The hosts are shells on this machine.

use crate::common::experiment::{PROGRAM, SHORT, experiment, stderr};
use crate::common::until;
use quorate_report::read;
use quorate_report::store::hosts;
use rustix::process::{Pid, Signal, kill_process, test_kill_process};
use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

const THREE: &str = "a=127.0.0.1,b=127.0.0.1,c=127.0.0.1";

/// Hosts that print a banner, and have the program on their PATH.
struct Site(tempfile::TempDir);

impl Site {
    /// `login`: shell commands that run first, with the host in `$1`.
    fn new(login: &str) -> Site {
        let site = Site(tempfile::tempdir().unwrap());
        let (dir, bin) = (site.0.path(), Path::new(PROGRAM).parent().unwrap());
        let script = format!(
            "export TMPDIR={dir:?} PATH={bin:?}:$PATH; cd {dir:?}; echo $$ >$1.pid\n\
             printf 'Welcome\\r\\n\\377 no newline'\n{login}\nshift; exec \"$@\"\n"
        );
        fs::write(dir.join("login"), script).unwrap();
        site
    }

    fn on(&self, hosts: &str, mut command: Command) -> Command {
        let launcher = format!("--launcher=sh {:?} {{host}}", self.0.path().join("login"));
        command.arg(format!("--hosts={hosts}")).arg(launcher);
        command
    }

    fn experiment(&self, hosts: &str, yaml: &str) -> Command {
        self.on(hosts, experiment(self.0.path(), yaml))
    }

    fn run(&self) -> PathBuf {
        let all = fs::read_dir(self.0.path().join("results/short")).unwrap();
        all.map(|it| it.unwrap().path()).find(|it| it.join("run.json").exists()).unwrap()
    }

    fn agent(&self, host: &str) -> Pid {
        let text = fs::read_to_string(self.0.path().join(format!("{host}.pid"))).unwrap();
        Pid::from_raw(text.trim().parse().unwrap()).unwrap()
    }

    /// Agents and nodes, whose arguments name their folder.
    fn processes(&self) -> usize {
        let all = Command::new("ps").args(["-A", "-ww", "-o", "args"]).output().unwrap().stdout;
        String::from_utf8_lossy(&all).matches(self.home().to_str().unwrap()).count()
    }

    fn home(&self) -> PathBuf {
        self.0.path().join(format!("quorate-{}", rustix::process::getuid().as_raw()))
    }
}

fn succeed(command: &mut Command) -> (String, String) {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", stderr(&output));
    (String::from_utf8_lossy(&output.stdout).into_owned(), stderr(&output))
}

/// Also returns the rest of its standard error.
fn start_until(mut command: Command, words: &str) -> (Child, impl Read + use<>) {
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    let (mut said, mut text) = (BufReader::new(child.stderr.take().unwrap()), String::new());
    while !text.contains(words) {
        assert!(said.read_line(&mut text).unwrap() > 0, "{text}");
    }
    (child, said)
}

#[test]
fn two_generators_share_the_load_and_the_files_come_home() {
    let site = Site::new("");
    let yaml = SHORT.replace(", engine: memory", "")
        + "measure: [promises]\nplace: {nodes: [a, b], load: [b, c]}\n";
    succeed(site.experiment(THREE, &yaml).arg("--keep-data"));
    let (dir, trial) = (site.run(), read(&site.run()).unwrap().trials.remove(0));
    let outcomes = trial.operations.iter().map(|it| it.outcomes);
    assert_eq!(outcomes.map(|it| it.acknowledged + it.failed + it.unknown).sum::<u64>(), 200);
    assert!(trial.operations.iter().all(|it| it.response.len() == it.outcomes.acknowledged));
    assert!(trial.judged.ledger.is_some());
    assert!(
        trial.violations.iter().all(|it| !["durability", "fresh_reads"].contains(&&*it.promise))
    );
    let hosts = hosts::read(&dir, "001").unwrap();
    let roles = Vec::from_iter(hosts.iter().map(|it| (it.nodes.len(), it.generates_load)));
    assert_eq!(roles, [(2, false), (1, true), (0, true)]);
    let text = |file| fs::read_to_string(dir.join(file)).unwrap();
    assert!(text("report.html").contains("Load from b, c; nodes on a, b"));
    assert!(text("logs/001-n2.log").contains("ready") && dir.join("data/001/n3").is_dir());
    assert_eq!((site.processes(), fs::read_dir(site.home()).unwrap().count()), (0, 0));
    assert!(test_kill_process(site.agent("c")).is_err());
}

#[test]
fn a_killed_runner_leaves_no_process_and_no_data() {
    let site = Site::new("");
    let yaml = SHORT.replace("measure_s: 1", "measure_s: 600");
    let (mut runner, _said) = start_until(site.experiment(THREE, &yaml), "trial 1/1");
    let before = site.processes();
    runner.kill().unwrap();
    runner.wait().unwrap();
    assert_eq!(before, 6);
    until("all agents and nodes have ended", || site.processes() == 0);
    assert_eq!(fs::read_dir(site.home()).unwrap().count(), 0);
}

#[test]
fn a_lost_host_keeps_the_finished_trials_and_another_one_resumes() {
    let site = Site::new("");
    let command = site.experiment("a=127.0.0.1", &format!("{SHORT}repeats: 3\n"));
    let (mut runner, said) = start_until(command, "trial 2/3");
    kill_process(site.agent("a"), Signal::KILL).unwrap();
    let said = std::io::read_to_string(said).unwrap();
    assert_eq!(runner.wait().unwrap().code(), Some(2), "{said}");
    assert!(said.contains("cannot use host a") && said.contains("--resume"), "{said}");
    let first = read(&site.run()).unwrap().trials.remove(0);
    let mut resume = Command::new(PROGRAM);
    resume.args(["experiment", "--resume"]).arg(site.run());
    succeed(&mut site.on("b=127.0.0.1", resume));
    let run = read(&site.run()).unwrap();
    assert!(run.trials.len() == 3 && run.trials[0] == first && !run.info.interrupted);
}

/// Host `b` is lost when it receives its first job, which is the runner's second call.
const LOSES_B: &str = r#"if [ $1 = b ]; then mkfifo input; exec 3<&0
    while IFS= read -r line <&3; do
        case $line in '@quorate 2 '*) break;; esac; printf '%s\n' "$line"
    done >input & exec <input 3<&-
fi"#;

#[test]
fn simulated_trials_are_the_same_on_hosts_of_which_one_is_lost() {
    let (here, site) = (Site::new(""), Site::new(LOSES_B));
    let yaml = format!("{SHORT}backend: simulation\nrepeats: 3\nmeasure: [promises, messages]\n");
    succeed(&mut experiment(here.0.path(), &yaml));
    let (_, said) = succeed(&mut site.experiment(THREE, &yaml));
    assert!(said.contains("take over: cannot use host b"), "{said}");
    for trial in ["trials/001", "trials/002", "trials/003"] {
        for file in fs::read_dir(here.run().join(trial)).unwrap().map(Result::unwrap) {
            let other = fs::read(site.run().join(trial).join(file.file_name())).unwrap();
            assert!(fs::read(file.path()).unwrap() == other, "{file:?}");
        }
    }
}

#[test]
fn seeds_give_the_same_results_on_hosts_of_which_one_is_lost() {
    let sim = || {
        let mut command = Command::new(PROGRAM);
        command.args("sim --seeds 66 --first-seed 7 --nodes 1 --n 1 --conflict lww".split(' '));
        command
    };
    // The text after the comma of these lines is a speed.
    let results = |text: &str| {
        let has_speed = |line: &str| line.starts_with("simulated") || line.starts_with("events");
        let parts = |line: &str| if has_speed(line) { 1 } else { usize::MAX };
        String::from_iter(text.lines().flat_map(|it| it.split(',').take(parts(it))))
    };
    let site = Site::new(LOSES_B);
    let (spread, said) = succeed(&mut site.on(THREE, sim()));
    assert!(spread.contains("66 seeds") && said.contains("cannot use host b"), "{spread}{said}");
    assert_eq!(results(&spread), results(&succeed(&mut sim()).0));
}

#[test]
fn bad_hosts_are_refused_before_any_trial() {
    let foreign = r#"mkdir bin; PATH=$PWD/bin:$PATH; echo 'echo Plan9 mips' >bin/uname
        echo '[ $1 = --version ] && echo quorate 0.0.1' >bin/quorate; chmod +x bin/*"#;
    for (hosts, login, more, words) in [
        ("a;b", "", "", &["\"a;b\"", "NAME=ADDRESS"][..]),
        ("-v", "", "", &["not starting with `-`"]),
        ("a,a", "", "", &["twice"]),
        (THREE, "", "place: {load: [d]}", &["place", "allowed: a, b, c"]),
        (THREE, "", "host_dir: /dev/null", &["`host_dir`"]),
        (THREE, "[ $1 = b ] && echo No route >&2 && exit 255", "", &["host b", "No route"]),
        ("a=127.0.0.1", foreign, "", &["Plan9 mips", "found quorate 0.0.1"]),
    ] {
        let site = Site::new(login);
        let output = site.experiment(hosts, &format!("{SHORT}{more}")).output().unwrap();
        let said = stderr(&output);
        assert_eq!(output.status.code(), Some(2), "{said}");
        assert!(words.iter().all(|it| said.contains(it)), "{said}");
        assert!(!site.0.path().join("results").exists() && site.processes() == 0);
    }
}

#[test]
fn a_long_simulated_trial_says_how_far_it_is_here_and_on_a_host() {
    let long = "{name: x, question: y, backend: simulation, status_s: 0.2, records: 10, \
                load: {rate: 2000}, phases: {settle_s: 0, warm_up_s: 0, measure_s: 1000}}";
    let site = Site::new("");
    for command in [experiment(site.0.path(), long), site.experiment("a=127.0.0.1", long)] {
        // The time that is left is known only once the trial has told of some progress.
        let (mut child, _rest) = start_until(command, "% simulated, 0 of 1 trials ended, about ");
        kill_process(Pid::from_child(&child), Signal::INT).unwrap();
        assert_eq!(child.wait().unwrap().code(), Some(130));
    }
}
