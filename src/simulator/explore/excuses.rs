//! Every check that can be waived, every reason to waive one, and how often that has happened.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

macro_rules! named {
    ($(#[$doc:meta])* $kind:ident { $($variant:ident $name:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub(super) enum $kind {
            $($variant,)+
        }

        impl $kind {
            pub fn name(self) -> &'static str {
                match self {
                    $($kind::$variant => $name,)+
                }
            }
        }
    };
}

named! {
    /// What is counted. An operation is a request with a result, or one key of a scan's page.
    Check {
        Linearizable "operations on linearizable keys",
        Operations "operations on other keys",
        FreshReads "freshness of reads",
        Contexts "what the context of a write replaces",
        CounterSums "sums of counters",
        Deadlines "deadlines of the writes that were read",
        RollbackReads "reads after a rollback",
        RecoveredKeys "copies that a recovery must keep",
        StandInCopies "copies of sloppy writes",
        Convergence "agreement of replicas",
        LinearizableAvailability "availability of linearizable keys",
        Availability "availability of other keys and scans",
        Epochs "epochs that are decided once",
        Progress "ends of rebuilds, moves and creations",
    }
}

named! {
    /// Why a check is waived.
    Excuse {
        LostMajority "most owners were forced out, or keep their data in memory",
        Consent "an operator has acknowledged a loss",
        AwaitsConsent "the cluster has reported lost disks, and waits for an operator",
        LostCopies "too many owners may have lost the write",
        CorruptRestart "an owner restarted on a corrupt disk",
        SecondCluster "founders may have founded a second cluster",
        RemovedNodes "removed nodes may have answered",
        Recovery "a recovery may have lost writes, or was in progress",
        LostNodes "nodes that a recovery gave up may have taken part",
        Split "the lost nodes had changed the cluster before a recovery",
        Altered "the keyspace's levels were altered meanwhile",
        Dropped "the keyspace was dropped meanwhile",
        LateRestore "a restore came after the tombstone grace or a drop",
        TooManyOrders "too many orders to search",
        WeakLevels "the levels need not overlap",
        Sloppy "sloppy quorums",
        WeakRepair "read repair is off",
        Removable "the record may have been removed or pruned",
        ConcurrentWrite "a write may have been concurrent",
        NoFinalRead "no read at level all came after the last fault and write",
        WrongClock "a clock was wrong or stood still",
        ForeignContext "a write had a context of a dropped keyspace",
        Invalid "the request was invalid",
        TooLarge "the record was too large",
        TightLimits "a short timeout or a small queue",
        Coordinator "the coordinator was faulty, just started, or no member",
        Network "the network was faulty",
        TooFewOwners "too few owners were healthy",
        MembersChange "the members were changing",
        Fence "the keyspace was being created or dropped",
        Contention "proposals competed for the key",
        OldRelease "some members do not support the request",
        RepeatedIncarnation "an emptied node repeated an incarnation",
        FaultLasts "a fault lasts",
        AllDisksLost "every member has lost its disk",
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Counts {
    pub judged: u64,
    pub excused: BTreeMap<Excuse, u64>,
}

impl Counts {
    pub(crate) fn all_excused(&self) -> u64 {
        self.excused.values().sum()
    }

    /// Of all that were due.
    pub fn percent(&self, count: u64) -> f64 {
        100.0 * count as f64 / (self.judged + self.all_excused()).max(1) as f64
    }
}

/// The counts of each check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Ledger(pub BTreeMap<Check, Counts>);

impl Ledger {
    pub fn count(&mut self, check: Check, excuse: Option<Excuse>, times: u64) {
        let counts = self.0.entry(check).or_default();
        *excuse.map_or(&mut counts.judged, |it| counts.excused.entry(it).or_default()) += times;
    }

    pub fn add(&mut self, other: Ledger) {
        for (check, Counts { judged, excused }) in other.0 {
            self.count(check, None, judged);
            excused.into_iter().for_each(|(why, times)| self.count(check, Some(why), times));
        }
    }
}

impl fmt::Display for Ledger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "{:>10} {:>10} {:>8}  check, and why it was excused",
            "judged", "excused", "share"
        )?;
        for (check, counts) in &self.0 {
            let (judged, all) = (counts.judged, counts.all_excused());
            writeln!(f, "{judged:>10} {all:>10} {:>6.2} %  {}", counts.percent(all), check.name())?;
            let mut causes = Vec::from_iter(&counts.excused);
            causes.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
            for (why, count) in causes {
                writeln!(f, "{count:>21} {:>6.2} %    {}", counts.percent(*count), why.name())?;
            }
        }
        Ok(())
    }
}

/// The first reason that holds.
pub(super) fn first<const N: usize>(reasons: [(Excuse, bool); N]) -> Option<Excuse> {
    reasons.into_iter().find(|it| it.1).map(|it| it.0)
}
