//! Former names, kept so that existing programs compile.

use crate::explore::{Checker, Invariant};
use crate::{Crash, InvalidAction, SimOutput, SimStats, World};
use quorate_strategies::NodeId;

impl World {
    #[deprecated(note = "use `crash`")]
    pub fn end(&mut self, id: NodeId, how: Crash) -> Result<(), InvalidAction> {
        self.crash(id, how)
    }

    #[deprecated(note = "use `stats`")]
    pub fn tally(&self) -> &SimStats {
        self.stats()
    }

    #[deprecated(note = "use `count_bytes`")]
    pub fn weigh(&mut self) {
        self.count_bytes();
    }

    #[deprecated(note = "use `next_output`")]
    pub fn occurrence(&mut self) -> Option<SimOutput> {
        self.next_output()
    }
}

impl SimStats {
    #[deprecated(note = "use `count_bytes`")]
    pub fn weigh(&mut self) {
        self.count_bytes();
    }
}

impl Crash {
    #[deprecated(note = "use `Process`")]
    #[allow(non_upper_case_globals)]
    pub const Crash: Self = Self::Process;
}

impl Checker {
    #[deprecated(note = "use `is_healed`")]
    pub fn is_mended(&self) -> bool {
        self.is_healed()
    }

    #[deprecated(note = "use `is_corrupted`")]
    pub fn is_rotten(&self, node: NodeId) -> bool {
        self.is_corrupted(node)
    }
}

#[allow(non_upper_case_globals)]
impl Invariant {
    #[deprecated(note = "use `Durability`")]
    pub const Durable: Self = Self::Durability;
    #[deprecated(note = "use `AckedCopies`")]
    pub const Copies: Self = Self::AckedCopies;
    #[deprecated(note = "use `NoPhantoms`")]
    pub const Origin: Self = Self::NoPhantoms;
    #[deprecated(note = "use `UniqueVersions`")]
    pub const Versions: Self = Self::UniqueVersions;
    #[deprecated(note = "use `NoAbortedReads`")]
    pub const Honest: Self = Self::NoAbortedReads;
    #[deprecated(note = "use `Deadlines`")]
    pub const InTime: Self = Self::Deadlines;
    #[deprecated(note = "use `NoResurrection`")]
    pub const Gone: Self = Self::NoResurrection;
    #[deprecated(note = "use `OneReply`")]
    pub const Replies: Self = Self::OneReply;
    #[deprecated(note = "use `QueueLimits`")]
    pub const Bounds: Self = Self::QueueLimits;
    #[deprecated(note = "use `Incarnations`")]
    pub const Lives: Self = Self::Incarnations;
    #[deprecated(note = "use `Availability`")]
    pub const Available: Self = Self::Availability;
    #[deprecated(note = "use `Convergence`")]
    pub const Converges: Self = Self::Convergence;
    #[deprecated(note = "use `Quiescence`")]
    pub const Settles: Self = Self::Quiescence;
    #[deprecated(note = "use `Recovery`")]
    pub const Starts: Self = Self::Recovery;
}
