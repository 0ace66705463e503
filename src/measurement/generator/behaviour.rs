//! What the clients of a trial do beyond its [`super::Parameters`].

use quorate_experiment::plan::Planned;
use quorate_experiment::plan::carts::Carts;
use quorate_experiment::plan::shared_count::needs_tallies;
use quorate_experiment::settings::spec::MeasureKind;
use quorate_workloads::Share;

#[derive(Clone, Copy, Debug, Default)]
pub struct Behaviour {
    /// The measured phase ends when this many operations are answered.
    pub operations: Option<u64>,
    /// The most operations that an open loop has in flight, like YCSB's throttled threads.
    pub slots: Option<u32>,
    /// This generator's part of the rate, the slots, the operations and a trace.
    pub share: Share,
    /// Its place among the groups of clients.
    pub group: Share,
    /// See [`super::shared_count`].
    pub keeps_tallies: bool,
    pub carts: Option<Carts>,
    /// See `read_sizes.rs`.
    pub sizes_reads: bool,
    /// Each request draws its coordinator at random, as the PBS model assumes. With round robin, a
    /// read right after a write avoids that write's coordinator, and is stale too often.
    pub draws_coordinators: bool,
    /// The operations insert the workload's records, in order.
    pub loads: bool,
    /// Answers are also counted for status lines.
    pub keeps_window: bool,
    /// The store may hold other users' keys, which scans must leave alone.
    pub is_guest: bool,
}

impl Behaviour {
    /// Its place among all groups of all generators. It keeps their values and inserts apart.
    pub fn stream(&self) -> Share {
        Share {
            index: self.group.nth(self.share.index.into()) as u32,
            of: self.share.of * self.group.of,
        }
    }

    pub fn of(planned: &Planned) -> Behaviour {
        // Only the client's own routing avoids a node that is down.
        let can_choose = planned.target.build().reaches_owners()
            && planned.faults.iter().all(|it| it.process().is_none() && !it.moves_data());
        Behaviour {
            operations: planned.operations(),
            slots: planned.threads(),
            keeps_tallies: needs_tallies(planned),
            carts: Carts::of(planned),
            sizes_reads: planned.measure.contains(&MeasureKind::Promises),
            draws_coordinators: planned.measure.contains(&MeasureKind::Prediction) && can_choose,
            is_guest: planned.target.build().is_external(),
            ..Behaviour::default()
        }
    }
}
