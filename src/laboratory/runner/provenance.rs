//! Where a result comes from: program, machine and settings, so that others can repeat it.

use crate::backend::hosts::Fleet;
use crate::backend::machine::hardware::hardware;
use crate::common::shell::quoted;
use quorate_experiment::common::build::{Build, unknown};
use quorate_experiment::common::{program, python};
use quorate_experiment::plan::{Planned, names, traces};
use quorate_experiment::settings::secrets::redacted;
use quorate_experiment::settings::spec::Backend;
use quorate_report::record::{PROGRAM_HASH, Provenance, RunInfo, STRATEGY_CRATE};
use quorate_report::store::hosts::Hardware;
use quorate_strategies::NodeId;
use quorate_strategies::registry::origin;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::sync::LazyLock;
use std::time::{SystemTime, UNIX_EPOCH};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

const MACHINE: &str = "the machine";

/// The command line with its input, without the values of properties that these trials ignore.
pub(super) fn command(trials: &[Planned]) -> String {
    let ignored =
        Vec::from_iter(trials.iter().flat_map(|it| &it.workload.client).flat_map(|it| &it.ignored));
    let words = program::arguments().into_iter().map(|it| it.to_string_lossy().into_owned());
    let line = Vec::from_iter(words.map(|it| quoted(&redacted(it, &ignored)))).join(" ");
    let Some(input) = program::input() else { return line };
    // On one line, so that it survives being copied from a table.
    let json = quorate_schema::json::read::<serde_json::Value>(input).map(|it| it.to_string());
    let lines = Vec::from_iter(json.as_deref().unwrap_or(input).lines().map(quoted));
    format!("printf '%s\\n' {} | {line}", lines.join(" "))
}

/// Describes this program, this machine and the file system under `data`.
pub fn collect(
    build: &Build,
    seed: u64,
    durabilities: impl IntoIterator<Item = String>,
    data: &Path,
) -> Provenance {
    let Hardware { cpu, cores, memory_gib, kernel, file_system, .. } = hardware(data);
    Provenance {
        command: command(&[]),
        started_utc: utc(SystemTime::now()),
        version: env!("CARGO_PKG_VERSION").to_string(),
        commit: build.commit.to_string(),
        compiler: build.compiler.to_string(),
        profile: build.profile.to_string(),
        kernel,
        cpu,
        cores,
        memory_gib,
        file_system,
        seed,
        durability: together(durabilities.into_iter().collect()),
    }
}

/// Describes the hosts in place of the runner. The run may be resumed on others of the same kind.
pub(super) fn describe_hosts(info: &mut RunInfo, fleet: &Fleet, trials: &[Planned]) {
    let (first, own) = (fleet.host_of(NodeId(1)), &mut info.provenance);
    let it = first.agent.hardware.clone();
    (own.cpu, own.cores, own.memory_gib) = (it.cpu, it.cores, it.memory_gib);
    (own.kernel, own.file_system) = (it.kernel, it.file_system);
    if let Some(machine) = info.made_with.get_mut(MACHINE) {
        let kinds = fleet.hosts.iter().map(|it| &it.agent.hardware);
        let kinds =
            BTreeSet::from_iter(kinds.map(|it| format!("{} with {} cores", it.cpu, it.cores)));
        *machine = format!("{} hosts: {}", fleet.hosts.len(), Vec::from_iter(kinds).join("; "));
    }
    for store in &mut info.stores {
        let is_own = |it: &&Planned| it.is_started() && names::store_name(it) == store.store;
        let target = trials.iter().find(is_own).map(|it| it.target.clone());
        if let Some(target) = target.filter(|it| it.build().program().is_some()) {
            store.version = first.installed_version(target).ok().flatten().unwrap_or_default();
        }
    }
}

/// The durabilities of a run. One that is unknown is not known to differ from the others.
fn together(mut all: BTreeSet<String>) -> String {
    let has_unknown = all.remove(&unknown());
    match Vec::from_iter(all).join(" or ") {
        known if known.is_empty() => unknown(),
        known if has_unknown => format!("{known}, unknown of `servers`"),
        known => known,
    }
}

/// The builds, traces and machine of a run, so that it is not finished with other ones.
pub(super) fn made_with(own: &Provenance, trials: &[Planned]) -> BTreeMap<String, String> {
    let Provenance { version, commit, profile, compiler, cpu, cores, .. } = own;
    let build = format!("quorate {version} commit {commit} ({profile}, {compiler})");
    let mut all = BTreeMap::from([("the build".to_string(), build)]);
    // No commit tells of uncommitted changes, or of the crates that a program adds.
    all.insert(PROGRAM_HASH.to_string(), OWN_HASH.clone());
    let added = origin().map(String::from).or_else(python::origin);
    all.extend(added.map(|it| (STRATEGY_CRATE.to_string(), it)));
    for other in trials.iter().filter_map(|planned| planned.other_build.as_ref()) {
        all.entry(format!("the build `{}`", other.name)).or_insert_with(|| hash(&other.program));
    }
    all.extend(traces::checksums(trials));
    if trials.iter().any(|planned| planned.backend == Backend::Processes) {
        all.insert(MACHINE.to_string(), format!("{cpu} with {cores} cores"));
    }
    all
}

static OWN_HASH: LazyLock<String> = LazyLock::new(|| hash(&program::file()));

/// As `sha256sum` prints it.
fn hash(program: &Path) -> String {
    let sum = || {
        let (mut file, mut sum) =
            (BufReader::with_capacity(1 << 18, File::open(program)?), Sha256::new());
        while let bytes @ [_, ..] = file.fill_buf()? {
            let length = bytes.len();
            sum.update(bytes);
            file.consume(length);
        }
        Ok::<_, std::io::Error>(sum.finalize())
    };
    sum().map_or_else(|_| unknown(), hex::encode)
}

/// `2026-01-31T23:59:59Z`.
fn utc(time: SystemTime) -> String {
    let seconds = time.duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
    let Ok(at) = OffsetDateTime::from_unix_timestamp(seconds as i64) else { return unknown() };
    at.format(&Rfc3339).unwrap_or_else(|_| unknown())
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_experiment::stores::quorate::durability;
    use std::time::Duration;

    #[test]
    fn a_command_can_be_pasted() {
        let words = ["a.yaml", "delay=constant(5ms)", "it's"].map(quoted);
        assert_eq!(words, ["a.yaml", "'delay=constant(5ms)'", "\"it's\""]);
    }

    #[test]
    fn instants_have_their_calendar_dates() {
        for (seconds, text) in [
            (0, "1970-01-01T00:00:00Z"),
            (951_782_399, "2000-02-28T23:59:59Z"),
            (951_782_400, "2000-02-29T00:00:00Z"),
            (4_102_444_800, "2100-01-01T00:00:00Z"),
            (4_107_542_400, "2100-03-01T00:00:00Z"),
            (1_798_761_599, "2026-12-31T23:59:59Z"),
        ] {
            assert_eq!(utc(UNIX_EPOCH + Duration::from_secs(seconds)), text);
        }
    }

    #[test]
    fn the_durability_of_one_store_is_not_claimed_for_another() {
        assert_eq!(together([unknown(), "always".into()].into()), "always, unknown of `servers`");
        assert_eq!(together([unknown()].into()), "unknown");
    }

    #[test]
    fn this_machine_is_described() {
        let build = Build { commit: "0123456789ab", compiler: "rustc 1.95.0", profile: "debug" };
        let found =
            collect(&build, 7, [durability(&quorate_config::EngineConfig::Memory)], Path::new("."));
        assert_eq!(found.commit, build.commit);
        assert!(found.cores > 0 && found.memory_gib > 0.0 && found.file_system.contains(" on "));
        assert_eq!(found.durability, "memory: nothing outlives the process");
    }
}
