//! The released methods that take or return a frozen type, and those of the frozen types.

use super::fault_functions::change_labelled;
use super::frozen::{
    Experiment, Fault, InjectedFaults, Plan, Planned, Spec, TrialRunner, close_experiment,
    open_faults, open_spec,
};
use crate::analysis::detection::DetectionResults;
use crate::analysis::measures::Injected;
use crate::analysis::noticed;
use crate::analysis::ranges::KeyRanges;
use crate::backend::cluster::Cluster;
use crate::backend::hosts::Reach;
use crate::backend::other_build;
use crate::backend::other_build::Left;
use crate::backend::processes::generators::Clients;
use crate::backend::processes::timeline::Timeline;
use crate::backend::processes::trial::RealTrial;
use crate::backend::simulation::Bench;
use crate::common::error::{Error, SpecError};
use crate::common::interrupt::Interrupt;
use crate::common::progress::Progress;
use crate::common::status::Status;
use crate::generator::last_reads::{LastReads, Touched};
use crate::generator::{Clock, LoadResult};
use crate::plan::other_build::OtherBuild;
use crate::settings::faults::node::Node;
use crate::settings::parse::{Source, read_experiment};
use crate::settings::spec::{Backend, Phases};
use crate::stores::connection::Connection;
use quorate_report::measure::Measure;
use quorate_report::trial::{FaultWindow, Trial};
use serde_json::Value;
use std::path::Path;
use std::sync::Arc;

impl Source {
    /// Like [`Source::parse_experiment`], but refuses a setting that [`Spec`] cannot hold.
    pub fn parse(&self, settings: &[String]) -> Result<Spec, SpecError> {
        self.spec_of(self.parse_experiment(settings)?)
    }

    /// Reads the whole experiment; `settings` are `path=value`, applied in order.
    pub fn parse_experiment(&self, settings: &[String]) -> Result<Experiment, SpecError> {
        close_experiment(self, read_experiment(self, settings)?)
    }

    /// Reads a specification from its generic form. `origin` stands where a line number would.
    pub fn complete(&self, value: Value, origin: &str) -> Result<Spec, SpecError> {
        self.spec_of(close_experiment(self, self.experiment(value, origin)?)?)
    }

    fn spec_of(&self, experiment: Experiment) -> Result<Spec, SpecError> {
        experiment.into_base("Source::parse_experiment").map_err(|it| {
            self.error(&it.field, format!("found {}; allowed: {}", it.found, it.allowed))
        })
    }
}

impl Fault {
    /// Its label in results.
    pub fn what(&self) -> String {
        self.open().what()
    }

    /// What it hits, in few words.
    pub fn target(&self) -> String {
        self.open().target()
    }

    /// The process that it stops or ends.
    pub fn process(&self) -> Option<Node> {
        self.open().process()
    }

    /// Whether it is a kill that `loses_power`.
    pub fn cuts_power(&self) -> bool {
        self.open().cuts_power()
    }

    /// Whether data moves between nodes because of it. It lasts as long as that takes.
    pub fn moves_data(&self) -> bool {
        self.open().moves_data()
    }

    /// Whether nodes bring it about themselves when they are told to: all but signals.
    pub fn needs_orders(&self) -> bool {
        self.open().needs_orders()
    }
}

impl Planned {
    /// Whether all keys are counters.
    pub fn counts(&self) -> bool {
        self.open().counts()
    }

    /// Whether writes wait for the disk.
    pub fn syncs_always(&self) -> bool {
        self.open().syncs_always()
    }

    /// Of a write before the load.
    pub fn loading_timeout_ms(&self) -> u32 {
        self.open().loading_timeout_ms()
    }

    /// Whether one of its faults is a power cut.
    pub fn cuts_power(&self) -> bool {
        self.open().cuts_power()
    }

    /// Whether it has kills that take acknowledged writes from an honest disk.
    pub fn kills_lose_writes(&self) -> bool {
        self.open().kills_lose_writes()
    }

    /// What a node must be started with. Without it, plain disks and clocks are measured.
    pub fn fault_flag(&self) -> Option<&'static str> {
        self.open().fault_flag()
    }

    /// Whether timestamps decide between concurrent writes.
    pub fn is_by_clocks(&self) -> bool {
        self.open().is_by_clocks()
    }

    /// Whether concurrent values are all kept.
    pub fn keeps_siblings(&self) -> bool {
        self.open().keeps_siblings()
    }

    /// Whether a read may rightly find no record.
    pub fn removes_records(&self) -> bool {
        self.open().removes_records()
    }

    /// Whether all keys of the load are linearizable.
    pub fn is_by_paxos(&self) -> bool {
        self.open().is_by_paxos()
    }

    /// Whether two trials may run on one cluster with one set of loaded records.
    pub fn shares_cluster(&self, other: &Planned) -> bool {
        self.open().shares_cluster(&other.open())
    }

    /// Its own phases: within the limits of its workload, and with a drawn part of the warm-up.
    pub fn phases(&self, asked: Phases) -> Phases {
        self.open().phases(asked)
    }
}

impl Plan {
    /// What seems a slip, if that is known before the run begins.
    pub fn warning(&self) -> Option<String> {
        self.open().warning()
    }
}

impl OtherBuild {
    /// The build that runs a cell. None: this one.
    pub fn of(cell: &Spec) -> Option<OtherBuild> {
        OtherBuild::for_cell(&open_spec(cell))
    }

    /// Asks the build whether it understands its trial, without running it.
    ///
    /// # Errors
    /// If it does not: with its own words.
    pub fn check(&self, dir: &Path) -> Result<(), Error> {
        other_build::check(self, dir)
    }

    /// Runs one trial of the build, with its files in `dir`. None: it was interrupted before it
    /// measured anything.
    pub fn run(
        &self,
        (id, planned): (&str, &Planned),
        dir: &Path,
        keep_data: bool,
        progress: &Progress,
        interrupt: &Interrupt,
    ) -> Result<Option<(Trial, Left)>, Error> {
        let done =
            other_build::run(self, (id, &planned.open()), dir, keep_data, progress, interrupt)?;
        Ok(done.map(|(record, left)| (record.trial, left)))
    }
}

impl Connection {
    /// Connects to every server of the target.
    pub fn open(cluster: &Cluster, planned: &Planned) -> Result<Connection, Error> {
        let started = cluster.members().copied().collect();
        Connection::connect(started, cluster.load_addresses(), &planned.open(), None, false)
    }

    /// One that can ask each owner of a key. None: the usual one can.
    pub fn to_owners(cluster: &Cluster, planned: &Planned) -> Result<Option<Connection>, Error> {
        Connection::to_owners_among(cluster.members().copied().collect(), &planned.open())
    }
}

impl LastReads {
    /// One batch after the other.
    pub fn batches(measured: &LoadResult, planned: &Planned, clock: &Clock) -> Vec<LastReads> {
        LastReads::of(&Touched::of(measured), &planned.open(), clock)
    }
}

impl KeyRanges {
    /// The keys of a trial, and who owns them when it begins.
    pub fn of(planned: &Planned) -> KeyRanges {
        KeyRanges::new(&planned.open())
    }
}

impl DetectionResults {
    /// Detection time with its closed form, and the observers that gave none.
    pub fn of_deaths(&self, planned: &Planned) -> Vec<Measure> {
        self.death_measures(&planned.open())
    }

    /// Notes how soon half of the observers had noticed each fault. `nodes`: before any has joined.
    pub fn note(&self, windows: &mut [FaultWindow], faults: &[Fault], nodes: u16) {
        let faults = open_faults(faults);
        change_labelled(windows, &faults, |all| noticed::note(self, all, &faults, nodes));
    }
}

impl<'a> Timeline<'a> {
    /// For a measured phase of `measure_s`.
    pub fn new(faults: &'a [Fault], measure_s: f64, seed: u64) -> Timeline<'a> {
        Timeline::of(open_faults(faults).into(), measure_s, seed)
    }

    /// Reads in the logs of the nodes what they have noticed.
    ///
    /// # Errors
    /// If a log cannot be read.
    pub fn finish(self, cluster: &Cluster) -> Result<InjectedFaults, Error> {
        let Injected { windows, noticed, moved_s, moving_s } = self.conclude(cluster)?;
        let windows = windows.into_iter().map(|it| it.shown).collect();
        Ok(InjectedFaults { windows, noticed, moved_s, moving_s })
    }
}

impl<'a> Bench<'a> {
    /// With the phases that simulated trials have.
    pub fn new(spec: &'a Spec, interrupt: &'a Interrupt) -> Bench<'a> {
        Bench { phases: open_spec(spec).phases_on(Backend::Simulation), interrupt }
    }

    /// Runs a trial. None: it was interrupted.
    ///
    /// # Errors
    /// Settings that nodes refuse, nodes that do not find each other, records that cannot be
    /// written.
    pub fn run(&self, id: &str, planned: &Planned) -> Result<Option<Trial>, Error> {
        let ending = self.simulate(id, &planned.open(), &Default::default())?;
        ending.map(|it| Ok(crate::backend::simulation::unbroken(it)?.trial)).transpose()
    }
}

impl TrialRunner<'_> {
    /// Runs a trial. None: it was interrupted before its measured phase began.
    ///
    /// # Errors
    /// If a node ends that no fault killed: its last log lines are in the error.
    pub fn run(&mut self, id: &str, planned: &Planned) -> Result<Option<Trial>, Error> {
        let TrialRunner { phases, faults, progress, interrupt, .. } = *self;
        let clients = Clients(self.cluster.fleet.load.clone());
        if let Reach::Local(agent) = &clients.0[0].reach {
            agent.adopt(Arc::clone(self.store), self.tokens.clone());
        }
        let (cluster, hosts) = (&mut *self.cluster, Vec::new());
        let (loads, status) = (false, Status::new(None));
        let (planned, faults) = (&planned.open(), &open_faults(faults));
        let mut trial = RealTrial {
            cluster,
            planned,
            phases,
            faults,
            progress,
            interrupt,
            hosts,
            loads,
            status,
        };
        Ok(trial.run(id)?.map(|it| it.trial))
    }
}
