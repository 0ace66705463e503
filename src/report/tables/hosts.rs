//! The table of the hosts that a run used.

use crate::collect::distinct;
use crate::error::ReportError;
use crate::number::NONE;
use crate::record::Trial;
use crate::store::hosts::{HostUse, read};
use crate::text::TextTable;
use std::path::Path;

/// A host above this share of its CPUs may have limited the results.
const BUSY: f64 = 0.9;

/// The hosts of all trials of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hosts(Vec<HostUse>);

impl Hosts {
    pub const HEADINGS: [&str; 8] =
        ["host", "nodes", "load", "CPU %", "others %", "memory MiB", "disk MiB/s", "clock ms"];

    pub fn read(run: &Path, trials: &[Trial]) -> Result<Hosts, ReportError> {
        let each: Result<Vec<_>, _> = trials.iter().map(|it| read(run, &it.id)).collect();
        Ok(Hosts(each?.concat()))
    }

    pub fn names(&self, is_wanted: impl Fn(&HostUse) -> bool) -> Vec<String> {
        distinct(self.0.iter().filter(|it| is_wanted(it)).map(|it| it.host.clone()))
    }

    /// Each kind of hardware after the hosts that have it.
    pub fn hardware(&self) -> Vec<String> {
        let line = |kind: String| {
            format!("{}: {kind}", self.names(|it| it.hardware.to_string() == kind).join(", "))
        };
        distinct(self.0.iter().map(|it| it.hardware.to_string())).into_iter().map(line).collect()
    }

    /// For each host, the maximum of each figure over the trials.
    pub fn rows(&self) -> Vec<Vec<String>> {
        let row = |name: String| {
            let own = || self.0.iter().filter(|it| it.host == name);
            let most = |digits: usize, of: fn(&HostUse) -> Option<f64>| {
                let most = own().filter_map(of).max_by(|a, b| a.abs().total_cmp(&b.abs()));
                most.map_or(NONE.to_string(), |it| format!("{it:.digits$}"))
            };
            let offset = most(2, |it| Some(it.clock_offset_ms));
            vec![
                name.clone(),
                most(0, |it| Some(it.nodes.len() as f64)),
                if own().any(|it| it.generates_load) { "yes" } else { "no" }.to_string(),
                most(0, |it| Some(it.cpu_share? * 100.0)),
                most(0, |it| Some(it.others_cpu_share? * 100.0)),
                most(0, |it| it.resident_peak_mib),
                most(1, |it| it.disk_mib_per_s),
                format!("{offset} ± {}", most(2, |it| Some(it.clock_uncertainty_ms))),
            ]
        };
        self.names(|_| true).into_iter().map(row).collect()
    }

    pub fn text(&self, width: usize) -> String {
        if self.0.is_empty() {
            return String::new();
        }
        let mut table = TextTable::plain(&Hosts::HEADINGS, &[1, 3, 4, 5, 6, 7]);
        self.rows().into_iter().for_each(|row| table.row(row));
        format!("\nHosts, maximum over the trials\n{}", table.render(width))
    }

    pub fn warning(&self) -> Option<String> {
        let busy = self.names(|it| it.generates_load && it.cpu_share > Some(BUSY)).join(", ");
        let percent = BUSY * 100.0;
        (!busy.is_empty()).then(|| {
            format!("Load hosts above {percent:.0} % CPU may have limited the results: {busy}.")
        })
    }
}
