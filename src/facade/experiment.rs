//! Parses, plans and runs experiments.

pub use quorate_laboratory::load::connection;
pub use quorate_laboratory::run::{interrupt, progress, scratch};
pub use quorate_laboratory::{
    agent, axes, capacity, cluster, error, extras, faults, hosts, matrix, offer, parse, run,
    simulation, target,
};

/// The load generator.
pub mod load {
    pub use quorate_laboratory::load::{
        CATCH_UP, LATE_US, LoadResult, OPEN_LIMIT, OfferedLoad, PACE, Parameters, Running, Store,
        Tokens, batch, connection, history, last_reads, records,
    };

    #[deprecated(note = "use `LoadResult`")]
    pub type Measured = LoadResult;
    #[deprecated(note = "use `OfferedLoad`")]
    pub type Offer = OfferedLoad;

    /// Writes the initial records.
    pub mod populate {
        use super::batch::Batch;
        use super::records::{Records, TIMEOUT_MS};
        use super::{Store, Tokens};
        use quorate_config::Replication;
        use quorate_workloads::Workload;
        use std::sync::Arc;

        #[deprecated(note = "use `Batch::begin` with `Records`")]
        pub fn populate(
            store: &Arc<dyn Store>,
            workload: &Workload,
            records: u64,
            seed: u64,
            watch: &mut dyn FnMut(u64) -> bool,
        ) -> Result<bool, String> {
            let all = Records {
                workload: workload.clone(),
                records,
                seed,
                replication: Replication::default(),
                counts: false,
                timeout_ms: TIMEOUT_MS,
                tokens: Tokens::default(),
            };
            Batch::begin(Arc::clone(store), all).wait(watch)
        }
    }
}

/// Metrics derived from the nodes' counters.
pub mod measures {
    pub use quorate_laboratory::run::measures::{GaugeSamples, Observed, measures};

    #[deprecated(note = "use `GaugeSamples`")]
    pub type Looks = GaugeSamples;
}

/// The build and the machine of a run.
pub mod provenance {
    pub use quorate_laboratory::run::provenance::{Build, durability, durability_of};

    use quorate_config::EngineConfig;
    use quorate_laboratory::run::provenance;
    use quorate_report::trial::Provenance;
    use std::path::Path;

    /// This build, for `run::Options`.
    pub const BUILD: Build = crate::cli::experiment::BUILD;

    #[deprecated(note = "use `run::provenance::collect`")]
    pub fn collect(seed: u64, engine: &EngineConfig, data: &Path) -> Provenance {
        provenance::collect(&BUILD, seed, [durability(engine)], data)
    }
}

/// CPU time and memory of processes.
pub mod resources {
    pub use quorate_laboratory::cluster::resources::{
        Usage, Usages, forget_peak, listener, other_program, used,
    };

    use quorate_report::trial::ProcessUse;

    #[deprecated(note = "use `Usage::of` and `used`")]
    #[derive(Clone, Debug, Default)]
    pub struct Snapshot {
        processes: Vec<(String, u32)>,
        begin: Usages,
    }

    #[allow(deprecated)]
    impl Snapshot {
        pub fn begin(processes: impl Iterator<Item = (String, u32)>) -> Snapshot {
            let processes = Vec::from_iter(processes);
            processes.iter().for_each(|(_, pid)| forget_peak(*pid));
            Snapshot { begin: usages(&processes), processes }
        }

        pub fn end(&self) -> Vec<ProcessUse> {
            used(&self.begin, usages(&self.processes))
        }
    }

    fn usages(processes: &[(String, u32)]) -> Usages {
        processes.iter().filter_map(|(name, pid)| Some((name.clone(), Usage::of(*pid)?))).collect()
    }
}

/// The contents of an experiment file.
pub mod spec {
    pub use quorate_laboratory::axes::Matrix;
    pub use quorate_laboratory::faults::kinds::{Kill, Pause};
    pub use quorate_laboratory::spec::{
        Arrivals, Backend, Binary, ClusterSpec, ContextUse, Fault, Fresh, Levels, Load, LoadMode,
        MeasureKind, Order, Phases, RouteSpec, Spec, WorkloadRef,
    };

    #[deprecated(note = "use `MeasureKind`")]
    pub type Wanted = MeasureKind;
}

/// Runs one trial on real processes.
pub mod trial {
    pub use quorate_laboratory::run::trial::{TrialRunner, parameters, realised_skew};

    #[deprecated(note = "use `TrialRunner`")]
    pub type Bench<'a> = TrialRunner<'a>;
}
