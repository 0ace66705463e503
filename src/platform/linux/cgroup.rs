//! Memory limits and CPU throttling of this process's control groups, versions 1 and 2.

use procfs::process::Process;
use std::fs;
use std::path::{Path, PathBuf};

/// The folders of this process's group and of its visible ancestors, whose limits apply too.
pub fn folders(controller: &str) -> Vec<PathBuf> {
    let own = Process::myself().and_then(|it| Ok((it.cgroups()?.0, it.mountinfo()?.0)));
    let (groups, mounts) = own.unwrap_or_default();
    let version_1 = groups.iter().find(|it| it.controllers.iter().any(|name| name == controller));
    let group = version_1.or_else(|| groups.iter().find(|it| it.hierarchy == 0));
    let mut mounts = mounts.iter().filter(|it| match version_1 {
        Some(_) => it.fs_type == "cgroup" && it.super_options.contains_key(controller),
        None => it.fs_type == "cgroup2",
    });
    let found = mounts.find_map(|mount| {
        let relative = Path::new(&group?.pathname).strip_prefix(&mount.root).ok()?;
        Some(relative.ancestors().map(|it| mount.mount_point.join(it)).collect())
    });
    found.unwrap_or_default()
}

/// The lowest limit, in bytes.
pub fn memory_limit(folders: &[PathBuf]) -> Option<u64> {
    // Above `memory.high` the kernel does not kill a process, but slows it to a crawl.
    let names = ["memory.max", "memory.high", "memory.limit_in_bytes"];
    let files = folders.iter().flat_map(|it| names.map(|name| it.join(name)));
    files.filter_map(|file| fs::read_to_string(file).ok()?.trim().parse().ok()).min()
}

/// The CPU time that quotas have withheld.
pub fn throttled_s(folders: &[PathBuf]) -> f64 {
    let seconds = |line: &str| match line.split_once(' ')? {
        ("throttled_usec", us) => Some(us.parse::<f64>().ok()? / 1e6),
        ("throttled_time", ns) => Some(ns.parse::<f64>().ok()? / 1e9),
        _ => None,
    };
    let stats = folders.iter().filter_map(|it| fs::read_to_string(it.join("cpu.stat")).ok());
    stats.filter_map(|stat| stat.lines().find_map(seconds)).sum()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn the_limits_of_ancestors_apply_in_both_versions() {
        for (file, unlimited, stat) in [
            ("memory.max", "max\n", "nr_throttled 3\nthrottled_usec 1500000\n"),
            ("memory.high", "max\n", "throttled_usec 1500000\n"),
            ("memory.limit_in_bytes", "9223372036854771712\n", "throttled_time 1500000000\n"),
        ] {
            let parent = tempfile::tempdir().unwrap();
            let folders = [parent.path().join("own"), parent.path().to_path_buf()];
            fs::create_dir(&folders[0]).unwrap();
            assert_eq!((memory_limit(&folders), throttled_s(&folders)), (None, 0.0));
            fs::write(folders[0].join(file), unlimited).unwrap();
            fs::write(folders[1].join(file), "1048576\n").unwrap();
            fs::write(folders[1].join("cpu.stat"), stat).unwrap();
            assert_eq!((memory_limit(&folders), throttled_s(&folders)), (Some(1 << 20), 1.5));
        }
    }
}
