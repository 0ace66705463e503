//! Which features have met in a scenario, and which checks the fault model has excused.

use super::excuses::{Check, Excuse, Ledger};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

macro_rules! features {
    ($($feature:ident $name:literal,)+) => {
        /// It counts once it has taken effect: a refused join or a failed restore does not.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub(super) enum Feature {
            $($feature,)+
        }

        const FEATURES: &[(Feature, &str)] = &[$((Feature::$feature, $name),)+];
    };
}

features! {
    Sloppy "sloppy quorums",
    DataCenters "data centres",
    RemoveFailed "remove_failed",
    AntiEntropy "anti-entropy",
    Collection "a short tombstone grace",
    NoFsync "writes without fsync",
    Join "a join",
    Leave "a removal",
    Resize "another N",
    Growth "growth from one node",
    Rebuild "a lost disk",
    Snapshot "a restored snapshot",
    Image "a disk image",
    Search "an empty founder's search",
    PowerCut "a power cut",
    Partition "a partition",
    WrongClock "a wrong clock",
    ChangedFile "a changed node file",
    FoundingKeyspace "a founding keyspace",
    DeclaredKeyspace "a keyspace added to a file",
    OnlineKeyspace "a keyspace created online",
    NestedKeyspaces "nested keyspaces",
    KeyspaceLevels "levels of a keyspace",
    KeyspaceTtl "the TTL of a keyspace",
    Linearizable "linearizable keys",
    Atomics "atomic operations",
    Ttl "the TTL of a write",
    Stripping "a stripped value",
    Counters "counters",
    Folding "a folded counter",
    Siblings "siblings",
    NewestSibling "the newest sibling",
    Sets "sets",
    SetTokens "tokens of sets",
    Scan "scans",
    Backup "a backup",
    Restore "a restore",
    Import "an import",
    Rollback "a rollback",
    Alter "an altered keyspace",
    Drop "a dropped keyspace",
    Cancel "a cancelled keyspace change",
    Naming "a named data centre",
    Racks "changed racks",
    Recovery "a recovery",
    Consent "an acknowledged loss",
    Scrub "a periodic scrub",
    Budget "a small background budget",
    Blocks "a load of streamed blocks",
    DamagedBlock "a damaged block",
    Placing "a placement computed ahead",
    Programs "a program prepared on another thread",
    Refinement "a deeper Merkle tree",
    Ranges "key ranges",
    Tables "Maglev, copysets or bounded loads",
    PlacementState "a partitioner's state",
    Rebalance "a rebalance",
    BoundedScan "a scan between two keys",
    Selection "another replica selection",
    Monitor "a detector with messages",
    WeakRepair "read repair that does not block",
}

/// What some scenarios have covered.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Coverage {
    met: BTreeSet<(Feature, Feature)>,
    pub(super) ledger: Ledger,
}

/// The same while one scenario runs.
#[derive(Default)]
pub(super) struct Tally {
    pub features: BTreeSet<Feature>,
    ledger: Ledger,
}

impl Tally {
    /// Counts a check. Returns whether it is to be made.
    pub fn is_due(&mut self, check: Check, excuse: Option<Excuse>) -> bool {
        self.ledger.count(check, excuse, 1);
        excuse.is_none()
    }

    pub fn coverage(&self) -> Coverage {
        let pairs = self.features.iter().flat_map(|a| self.features.range(a..).map(|b| (*a, *b)));
        Coverage { met: pairs.collect(), ledger: self.ledger.clone() }
    }
}

/// The table of what was judged and what was excused.
pub fn excuses(coverage: &Coverage) -> String {
    coverage.ledger.to_string()
}

/// The same for one scenario. None: everything was judged.
pub fn excuses_so_far(checker: &super::Checker) -> Option<String> {
    let mut ledger = checker.tally.ledger.clone();
    ledger.0.retain(|_, counts| counts.all_excused() > 0);
    (!ledger.0.is_empty()).then(|| ledger.to_string())
}

impl Coverage {
    pub fn add(&mut self, other: Coverage) {
        self.met.extend(other.met);
        self.ledger.add(other.ledger);
    }

    /// The pairs of features that no scenario has had together.
    pub(crate) fn never_met(&self) -> Vec<[&'static str; 2]> {
        let pairs = FEATURES.iter().flat_map(|a| FEATURES.iter().map(move |b| (a, b)));
        let missing = pairs.filter(|(a, b)| a.0 < b.0 && !self.met.contains(&(a.0, b.0)));
        missing.map(|(a, b)| [a.1, b.1]).collect()
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (missing, pairs) = (self.never_met(), FEATURES.len() * (FEATURES.len() - 1) / 2);
        writeln!(f, "{} of {pairs} pairs of features never met", missing.len())?;
        for same in missing.chunk_by(|a, b| a[0] == b[0]) {
            let others = Vec::from_iter(same.iter().map(|it| it[1]));
            writeln!(f, "  {}: {}", same[0][0], others.join(", "))?;
        }
        write!(f, "\n{}", self.ledger)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn features_meet_only_within_one_scenario() {
        let mut sum = Coverage::default();
        for (feature, excuse) in [(Feature::Sets, None), (Feature::Scan, Some(Excuse::Sloppy))] {
            let mut tally = Tally { features: [Feature::Join, feature].into(), ..Tally::default() };
            assert_eq!(tally.is_due(Check::FreshReads, excuse), excuse.is_none());
            sum.add(tally.coverage());
        }
        assert!(sum.never_met().contains(&["sets", "scans"]));
        assert_eq!(sum.never_met().len() + 2, Coverage::default().never_met().len());
        let table = "1 1 50.00 % freshness of reads 1 50.00 % sloppy quorums";
        let words = |text: &str| Vec::from_iter(text.split_whitespace()).join(" ");
        assert!(words(&sum.to_string()).ends_with(table), "{sum}");
    }
}
