//! The replication factor and the default levels. Files have one field for the factor, `n`.

use crate::ClusterConfig;
use quorate_api::Level;
use quorate_api::factor::Factor;
use quorate_api::guarantees::{Defaults, ReadRepair};
use quorate_schema::OutOfRange;
use quorate_strategies::Member;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The most copies of a key. A set of owners has room for twice as many, while ranges move.
pub const REPLICAS_MAX: usize = Factor::MAX;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(from = "File", into = "File")]
#[schemars(with = "File")]
pub struct Replication {
    /// Replication factor (N), over all data centres.
    pub n: usize,
    /// How many of the `n` replicas each data centre holds. Empty: they are spread evenly. See
    /// [`Replication::set_factor`].
    pub data_centers: BTreeMap<String, usize>,
    /// The factor for which ranges are moving. Only a running node sets it.
    pub next_factor: Option<Factor>,
    /// Default read consistency level (R): `one`, `two`, `quorum`, `all` or a number of replicas.
    pub r: Level,
    /// Default write consistency level (W).
    pub w: Level,
    /// Replicas that a read contacts first: the `needed` R, or `all` N.
    pub read_fanout: ReadFanout,
    /// Use sloppy quorums by default: fallback replicas count in place of owners that are down.
    /// This improves availability, but R + W > N no longer guarantees fresh reads. Fallback
    /// replicas store whole records with any `handoff` strategy.
    pub sloppy: bool,
    /// Automatically remove nodes that are down for `timing.failed_after_ms`, and re-replicate
    /// their data. Suspended while any keyspace has sloppy quorums, writes to one replica, or
    /// gets fresh reads from one.
    pub remove_failed: bool,
    /// Prefixes of linearizable keys. Their writes use Paxos, and `If-Match` is compare-and-set.
    /// `[""]` selects all keys.
    pub linearizable: Vec<String>,
    /// How a read repairs the stale replicas that it meets.
    pub read_repair: ReadRepair,
}

impl Default for Replication {
    fn default() -> Self {
        let quorum = Level::Quorum;
        Replication {
            n: 3,
            data_centers: BTreeMap::new(),
            next_factor: None,
            r: quorum,
            w: quorum,
            read_fanout: ReadFanout::Needed,
            sloppy: false,
            remove_failed: false,
            linearizable: Vec::new(),
            read_repair: ReadRepair::default(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReadFanout {
    Needed,
    All,
}

// `Replication` as a file has it.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename = "Replication", deny_unknown_fields, default)]
struct File {
    /// Replication factor (N): a number, or one per data centre as in `{east: 3, west: 3}`.
    n: Factor,
    /// Default read consistency level (R): `one`, `two`, `quorum`, `all`, `local_one`,
    /// `local_quorum`, `each_quorum` or a number of replicas.
    r: Level,
    /// Default write consistency level (W).
    w: Level,
    /// Replicas that a read contacts first: the `needed` R, or `all` N.
    read_fanout: ReadFanout,
    /// Use sloppy quorums by default: fallback replicas count in place of owners that are down.
    /// This improves availability, but R + W > N no longer guarantees fresh reads. Fallback
    /// replicas store whole records with any `handoff` strategy.
    sloppy: bool,
    /// Automatically remove nodes that are down for `timing.failed_after_ms`, and re-replicate
    /// their data. Suspended while any keyspace has sloppy quorums, writes to one replica, or
    /// gets fresh reads from one.
    remove_failed: bool,
    /// Prefixes of linearizable keys. Their writes use Paxos, and `If-Match` is compare-and-set.
    /// `[""]` selects all keys.
    linearizable: Vec<String>,
    /// How a read repairs the stale replicas that it meets: `blocking` before it replies,
    /// `background` afterwards, or `none`. Only `blocking` keeps a later read from returning an
    /// older value.
    #[serde(skip_serializing_if = "ReadRepair::blocks")]
    #[schemars(extend("default" = "blocking"))]
    read_repair: ReadRepair,
}

impl Default for File {
    fn default() -> File {
        Replication::default().into()
    }
}

impl From<Replication> for File {
    fn from(replication: Replication) -> File {
        let n = replication.factor();
        let Replication {
            r, w, read_fanout, sloppy, remove_failed, linearizable, read_repair, ..
        } = replication;
        File { n, r, w, read_fanout, sloppy, remove_failed, linearizable, read_repair }
    }
}

impl From<File> for Replication {
    fn from(file: File) -> Self {
        let File { n, r, w, read_fanout, sloppy, remove_failed, linearizable, read_repair } = file;
        let (n, data_centers, next_factor) = (n.total(), n.data_centers(), None);
        Self {
            n,
            data_centers,
            next_factor,
            r,
            w,
            read_fanout,
            sloppy,
            remove_failed,
            linearizable,
            read_repair,
        }
    }
}

impl Replication {
    pub fn factor(&self) -> Factor {
        Factor::new(self.n, &self.data_centers)
    }

    pub fn defaults(&self) -> Defaults {
        Defaults::new(self.r, self.w, self.sloppy).with_read_repair(self.read_repair)
    }

    /// Sets `n` and `data_centers`.
    pub fn set_factor(&mut self, factor: &Factor) {
        (self.n, self.data_centers) = (factor.total(), factor.data_centers());
    }

    /// Whether each data centre has its own number of replicas.
    #[inline]
    pub fn is_per_center(&self) -> bool {
        !self.data_centers.is_empty()
    }

    /// The fewest replicas that satisfy a level.
    pub fn needed(&self, level: Level) -> usize {
        if self.is_per_center() {
            self.factor().spread().needed(level)
        } else {
            level.needed(self.n)
        }
    }

    /// How many replicas a read asks, if it sees the writes of its own data centre.
    pub fn fresh_read_quorum(&self) -> Option<usize> {
        self.factor().spread().is_fresh_locally(self.r, self.w).then(|| self.needed(self.r))
    }

    /// Whether the owners of a key agree on each write.
    #[inline]
    pub fn is_linearizable(&self, key: &[u8]) -> bool {
        self.linearizable.iter().any(|prefix| key.starts_with(prefix.as_bytes()))
    }

    /// Refuses what a cluster of `nodes` members cannot offer.
    pub fn check(&self, nodes: usize) -> Result<(), OutOfRange> {
        let n = self.n;
        if n > REPLICAS_MAX || n != self.factor().total() {
            let allowed = format!("the sum over all data centres, at most {REPLICAS_MAX}");
            return Err(OutOfRange::new("n", n, allowed));
        }
        if n > nodes {
            return Err(OutOfRange::new("n", n, format!("1 to {nodes}, the number of nodes")));
        }
        for (field, level) in [("r", self.r), ("w", self.w)] {
            if !(1..=n).contains(&level.needed(n)) {
                let allowed = format!("a level that needs 1 to {n} replicas, since `n` is {n}");
                return Err(OutOfRange::new(field, level, allowed));
            }
        }
        Ok(())
    }
}

impl ClusterConfig {
    /// Like [`ClusterConfig::check`], and the data centres must be able to hold their replicas.
    pub fn check_members(&self, members: &[Member]) -> Result<(), OutOfRange> {
        if self.replication.is_per_center() {
            let fits = self.replication.factor().check(members);
            fits.map_err(|it| OutOfRange::new("cluster.replication.n", it.found, it.allowed))?;
        }
        self.check(members.len())
    }
}
