//! YCSB's files `workloada` to `workloadf`, for a user who has no copy of YCSB.

use crate::cli::output::say;
use quorate_workloads::Properties;
use std::io::ErrorKind;
use std::path::Path;

/// What all the files say, unless their own properties differ.
const COMMON: &str = "recordcount=1000 operationcount=1000 readproportion=0 updateproportion=0 \
                      requestdistribution=zipfian";

const FILES: [(&str, &str); 6] = [
    ("workloada", "readproportion=0.5 updateproportion=0.5"),
    ("workloadb", "readproportion=0.95 updateproportion=0.05"),
    ("workloadc", "readproportion=1"),
    ("workloadd", "readproportion=0.95 insertproportion=0.05 requestdistribution=latest"),
    ("workloade", "scanproportion=0.95 insertproportion=0.05 maxscanlength=100"),
    ("workloadf", "readproportion=0.5 readmodifywriteproportion=0.5"),
];

/// Adds the properties in a file or, for a bare name that is no file, the built-in ones.
pub(super) fn read(all: &mut Properties, file: &Path) -> anyhow::Result<()> {
    let is_missing = file.symlink_metadata().is_err_and(|it| it.kind() == ErrorKind::NotFound);
    match FILES.iter().find(|it| is_missing && file.ends_with(it.0)) {
        None => Ok(all.read(file)?),
        Some((name, own)) if file == Path::new(name) => {
            say(format!("note: there is no file {name}, so the built-in workload is used"));
            set(all, own);
            Ok(())
        }
        // A path may have been meant for an edited copy.
        Some((name, _)) => all.read(file).map_err(|error| {
            anyhow::anyhow!("{error}\ntip: to use the built-in workload: -P {name}")
        }),
    }
}

fn set(all: &mut Properties, own: &str) {
    let pairs = COMMON.split(' ').chain(own.split(' ')).filter_map(|it| it.split_once('='));
    pairs.for_each(|(name, value)| all.set(name, value));
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_workloads::Workload;

    #[test]
    fn each_is_the_workload_that_experiments_know_by_that_name() {
        for (name, _) in FILES {
            let mut all = Properties::default();
            read(&mut all, Path::new(name)).unwrap();
            let (found, named) = (all.workload(name).unwrap(), Workload::named(name).unwrap());
            assert_eq!(found.client.as_ref().unwrap().ignored, [""; 0]);
            assert_eq!(Workload { name: named.name.clone(), client: None, ..found }, named);
        }
    }

    #[test]
    fn a_path_is_never_replaced() {
        let (folder, mut all) = (tempfile::tempdir().unwrap(), Properties::default());
        let file = folder.path().join("workloada");
        assert!(read(&mut all, &file).unwrap_err().to_string().ends_with("-P workloada"));
        std::fs::write(&file, "recordcount=7").unwrap();
        read(&mut all, &file).unwrap();
        assert_eq!(all.take("recordcount").unwrap(), "7");
    }
}
