//! The commands that open a shell on a host, and that list the hosts of a scheduler.

use quorate_experiment::settings::hosts::{Entry, entries};
use quorate_experiment::settings::launcher::{HOST, Launcher};
use std::process::{Command, Stdio};

const SRUN: &str = "srun --nodes=1 --ntasks=1 --cpu-bind=none --mpi=none --nodelist={host}";
const KUBECTL: &str = "kubectl exec -i {host} --";
/// Selects the pods of `deploy/agents.yaml`.
const PODS: &str = "--selector=app.kubernetes.io/name=quorate-agent";
const RUNNING: &str = "--field-selector=status.phase=Running";
const NAMES: &str = "-o=jsonpath={.items[*].metadata.name}";

/// The command that runs `sh` on a host. One word means the same to launchers that pass
/// arguments through a shell and to those that do not.
pub fn shell(launcher: &Launcher, host: &str) -> Vec<String> {
    let template = match launcher {
        // The runner may itself be a step of the allocation.
        Launcher::Slurm if allocation().is_some() => format!("{SRUN} --overlap"),
        Launcher::Slurm => format!("{SRUN} --exclusive"),
        Launcher::Kubernetes => KUBECTL.to_string(),
        Launcher::Template(template) => template.clone(),
    };
    let words = shlex::split(&template).into_iter().flatten();
    words.map(|it| it.replace(HOST, host)).chain(["sh".to_string()]).collect()
}

/// The given hosts, or else those of the scheduler. Never empty.
pub fn hosts(launcher: &Launcher, given: &[String]) -> Result<Vec<Entry>, String> {
    let names = match launcher {
        Launcher::Slurm if given.is_empty() => {
            let outside = "SLURM_JOB_NODELIST is not set; run inside `salloc` or `sbatch`, or \
                               pass `--hosts`";
            output("scontrol", &["show", "hostnames", &allocation().ok_or(outside)?])?
        }
        Launcher::Kubernetes if given.is_empty() => {
            output("kubectl", &["get", "pods", PODS, RUNNING, NAMES])?
        }
        _ => given.to_vec(),
    };
    let mut hosts = entries(&names)?;
    if hosts.is_empty() {
        return Err("the launcher lists no hosts; start them, or pass `--hosts`".to_string());
    }
    if matches!(launcher, Launcher::Slurm) {
        let known = output("sinfo", &["--all", "--Node", "--noheader", "--format=%N=%o"])?;
        for host in hosts.iter_mut().filter(|it| it.address.is_none()) {
            let mut pairs = known.iter().filter_map(|it| it.split_once('='));
            host.address = pairs.find(|it| it.0 == host.name).map(|it| it.1.to_string());
        }
    }
    Ok(hosts)
}

fn allocation() -> Option<String> {
    std::env::var("SLURM_JOB_NODELIST").ok()
}

/// The words that a command prints.
fn output(program: &str, arguments: &[&str]) -> Result<Vec<String>, String> {
    let output = Command::new(program).args(arguments).stdin(Stdio::null()).output();
    let output = output.map_err(|error| format!("cannot start `{program}`: {error}"))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(format!("`{program} {}` failed: {}", arguments.join(" "), said.trim()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).split_whitespace().map(String::from).collect())
}
