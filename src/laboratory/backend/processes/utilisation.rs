//! Resource use during a measured phase, for each process and each host.

use crate::backend::cluster::Cluster;
use crate::backend::hosts::Host;
use crate::backend::hosts::agent::sample::Sample;
use crate::backend::machine::resources::{Usages, cpu_and_jit_s, used};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::threads::at_once;
use quorate_report::record::{MachineUse, ProcessUse};
use quorate_report::store::hosts::HostUse;

pub struct Meter(Usages);

pub struct Utilisation {
    /// The nodes, and all load generators together.
    pub processes: Vec<ProcessUse>,
    /// The worst of each figure over the hosts: any of them can disturb a trial.
    pub machine: Option<MachineUse>,
    pub hosts: Vec<HostUse>,
    /// The part of the nodes' CPU time that JIT compilers took.
    pub jit_share: f64,
}

impl Meter {
    pub fn begin(cluster: &Cluster) -> Result<Meter, Error> {
        cluster.forget_peaks();
        let begun: Result<(), Error> = at_once(&cluster.fleet.hosts, |host| {
            host.begin_sample(cluster.named_processes().collect())
        });
        begun.map(|()| Meter(cluster.usage()))
    }

    /// `load`: the names of the hosts that have generated load.
    pub fn end(self, cluster: &Cluster, load: &[&str]) -> Result<Utilisation, Error> {
        let now = cluster.usage();
        let [cpu_s, jit_s] = cpu_and_jit_s(&self.0, &now);
        let nodes = used(&self.0, now);
        let all: Result<Vec<(HostUse, Sample)>, Error> = at_once(&cluster.fleet.hosts, |host| {
            sample(host, cluster, &nodes, load.contains(&host.name.as_str()))
        });
        let mut all = all?;
        all.retain(|(it, _)| it.generates_load || !it.nodes.is_empty());
        let own = all.iter().filter(|it| it.0.generates_load).filter_map(|it| it.1.own.clone());
        let load = own.reduce(|sum, it| ProcessUse {
            cpu_user_s: sum.cpu_user_s + it.cpu_user_s,
            cpu_system_s: sum.cpu_system_s + it.cpu_system_s,
            resident_peak_mib: sum.resident_peak_mib + it.resident_peak_mib,
            name: sum.name,
        });
        Ok(Utilisation {
            jit_share: jit_s / cpu_s,
            processes: load.into_iter().chain(nodes).collect(),
            machine: all.iter().filter_map(|it| it.1.machine).reduce(worse),
            hosts: all.into_iter().map(|it| it.0).collect(),
        })
    }
}

fn sample(
    host: &Host,
    cluster: &Cluster,
    nodes: &[ProcessUse],
    generates_load: bool,
) -> Result<(HostUse, Sample), Error> {
    let mut row = HostUse::default();
    let members = cluster.members().filter(|it| cluster.fleet.host_of(it.id).name == host.name);
    row.nodes = members.map(|it| it.id.to_string()).collect();
    let here = nodes.iter().filter(|it| !host.is_remote() || row.nodes.contains(&it.name));
    let sample = host.end_sample(here.clone().map(|it| it.cpu_user_s + it.cpu_system_s).sum())?;
    let nodes_mib: f64 = here.map(|it| it.resident_peak_mib).sum();
    row.resident_peak_mib = sample.own.as_ref().map(|it| it.resident_peak_mib + nodes_mib);
    (row.host, row.hardware) = (host.name.clone(), host.agent.hardware.clone());
    row.generates_load = generates_load;
    (row.cpu_share, row.disk_mib_per_s) = sample.utilisation.unzip();
    // The process table and the host's total are different counters, read a moment apart.
    row.others_cpu_share = sample.machine.map(|it| it.others.min(row.cpu_share.unwrap_or(1.0)));
    Ok((row, sample))
}

fn worse(one: MachineUse, other: MachineUse) -> MachineUse {
    MachineUse {
        others: one.others.max(other.others),
        stolen: one.stolen.max(other.stolen),
        waiting: one.waiting.max(other.waiting),
        others_disk_mib_per_s: one.others_disk_mib_per_s.max(other.others_disk_mib_per_s),
        round_trip_us: one.round_trip_us.into_iter().chain(other.round_trip_us).reduce(f64::max),
    }
}
