//! What a program supports, and what the members of a cluster have agreed on.
//!
//! Every connection begins with a [`Hello`]. These types travel as JSON, and readers ignore unknown
//! fields, so a release can add optional ones.
//!
//! Any other change of a message or a stored format is a feature. Add its name to [`FEATURES`] and
//! to `SINCE_0_4_0`, and guard its use with `Node::require` or `Client::require`. The members
//! activate it once they all support it. From then on, a release without it can neither link to
//! them nor open their data.

use crate::atomic::ATOMICS;
use crate::factor::Factor;
use crate::guarantees::Defaults;
use crate::jobs::Progress;
use crate::keyspace::{Creation, Dropping, KEYSPACE_CHANGES, KEYSPACES, Keyspace, Purge, REDIS};
use crate::loss::{DISKS, Loss};
use crate::order::Order;
use crate::placement::{PlacementState, REBALANCING};
use crate::rebalance::Plan;
use crate::recovery::{RECOVERY, Recovery};
use crate::trace::{Trace, Tracing};
use quorate_strategies::registry::{read_written, written_name};
use quorate_strategies::{Choice, Conflict, NodeId, Partitioning};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The feature that gives a cluster its [`Agreement`].
pub const CLUSTER_STATE: &str = "cluster_state";

/// Scans, and the restoring of records.
pub const SCANS: &str = "scans";

/// Scans that report what they cannot read, instead of failing.
pub const PARTIAL_SCANS: &str = "partial_scans";

/// Scans with a start or an end key.
pub const BOUNDED_SCANS: &str = "bounded_scans";

/// Replicas per data centre, their consistency levels, and changes of the replication factor.
pub const REPLICATION: &str = "replication";

/// The removal of linearizable tombstones, Merkle trees that grow with the data, and streaming with
/// several pages in flight.
pub const MAINTENANCE: &str = "maintenance";

/// Changes of the racks of running members.
pub const RACKS: &str = "racks";

/// Operators' orders in frames of their own.
pub const COMMANDS: &str = "commands";

/// The index of expiring values, and records from which an expired value was stripped.
pub const STRIPPING: &str = "stripping";

/// Counters whose old rows are folded into one.
pub const FOLDING: &str = "folding";

/// The messages of failure detectors, and the probes of selection strategies.
pub const PROBES: &str = "probes";

/// Streaming in blocks, which go past the log and the memtable.
pub const BLOCKS: &str = "blocks";

/// [`Operation::Sum`](crate::Operation::Sum) in the frames of clients.
pub(crate) const SUMS: &str = "sums";

/// The features of this release. A name is never removed.
pub const FEATURES: &[&str] = &[
    ATOMICS,
    BLOCKS,
    BOUNDED_SCANS,
    CLUSTER_STATE,
    COMMANDS,
    DISKS,
    FOLDING,
    crate::guard::GUARDS,
    KEYSPACE_CHANGES,
    KEYSPACES,
    MAINTENANCE,
    PARTIAL_SCANS,
    PROBES,
    RACKS,
    REBALANCING,
    RECOVERY,
    REDIS,
    REPLICATION,
    SCANS,
    STRIPPING,
    SUMS,
];

/// The features that 0.4.0 lacks. That is the oldest release to which this one talks.
const SINCE_0_4_0: &[&str] = &[crate::guard::GUARDS];

/// The program at the other end is of a release before 0.4.0.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "quorate {} cannot talk to {}; use clients of 0.4.0 or later, and roll to 0.4.0 first, or stop \
     all nodes to upgrade them",
    env!("CARGO_PKG_VERSION"),
    version.as_deref().unwrap_or("a release without a hello")
)]
pub struct TooOld {
    pub version: Option<String>,
}

/// Names of features, including those that only later releases know.
pub type Features = BTreeSet<String>;

/// [`FEATURES`] as a set.
pub fn supported_features() -> Features {
    FEATURES.iter().map(ToString::to_string).collect()
}

/// How a node or a client introduces itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Hello {
    /// The release, for display. Decisions depend on formats and features only.
    pub version: String,
    /// The frame formats that it reads and writes.
    pub formats: BTreeSet<u8>,
    /// The features that it supports.
    pub features: Features,
    /// None: a client, or a node that knows of no agreement yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agreement: Option<Agreement>,
    /// From a node to a client: the replication factor of its file, which holds without an
    /// agreement.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub founding_factor: Option<Factor>,
    /// A client's bearer token. Only sent over TLS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<Secret>,
    /// The advertised address of the member that is to answer, if the client cannot reach it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_to: Option<String>,
    /// None: a client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<Box<NodeInfo>>,
    /// Only read. 0.4.0 sends an order here, with a question for the status, until the feature
    /// [`COMMANDS`] is active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<Box<Order>>,
    /// The traces that a client wants.
    #[serde(default, skip_serializing_if = "Tracing::is_off")]
    pub tracing: Tracing,
}

/// What a node says about itself.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeInfo {
    /// Its advertised gRPC address.
    pub address: String,
    pub defaults: Defaults,
    /// What its operator should change, although it serves requests.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// It has an empty folder, and will know within seconds whether it can serve clients.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_listening: bool,
    /// It has no cluster yet, so its status describes only its file.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_seeking: bool,
    /// It still removes the records of a [`Purge`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_purging: bool,
    /// It has lost its disk, and has not read its data from the others yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_rebuilding: bool,
    /// Too few members have their disks to admit its empty one, so it waits for an operator.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaits_admission: bool,
    /// The cluster has recovered without it, so it serves nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_fenced: bool,
    /// Its background jobs that have run for a second or more.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<Progress>,
    /// The prefixes for which the caller has the role `admin`. None: it needs no role.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admin_prefixes: Option<Vec<String>>,
    /// Its latest slow requests, oldest first. Only with [`Tracing::All`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub slow_requests: Vec<Trace>,
    /// Why load balancers are told to avoid it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why_not_serving: Option<String>,
    /// The members whose rack or data centre changes in its epoch, as they will be.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub relocated: Vec<quorate_strategies::Member>,
    /// The latest rebalance that it was asked to plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rebalance: Option<Plan>,
    /// The caller may not see the partitioner's state, so it cannot tell who owns a range.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hides_placement: bool,
    /// With its status. A release before 0.5.0 sends none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<NodeTime>,
    /// With its status. A release before 0.5.0 sends none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub condition: Option<crate::condition::Condition>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeTime {
    /// Its wall clock, in microseconds since 1970.
    pub wall_us: u64,
    /// It keeps a tombstone for at least so long.
    pub grace_ms: u32,
}

impl NodeInfo {
    pub fn new(address: String, defaults: Defaults) -> NodeInfo {
        NodeInfo {
            address,
            defaults,
            warnings: Vec::new(),
            is_listening: false,
            is_seeking: false,
            is_purging: false,
            is_rebuilding: false,
            awaits_admission: false,
            is_fenced: false,
            jobs: Vec::new(),
            admin_prefixes: None,
            slow_requests: Vec::new(),
            why_not_serving: None,
            relocated: Vec::new(),
            rebalance: None,
            hides_placement: false,
            time: None,
            condition: None,
        }
    }
}

/// A token or a private key, which `Debug` does not show.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Secret(String);

impl Secret {
    pub fn new(text: impl Into<String>) -> Secret {
        Secret(text.into())
    }

    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Debug for Secret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("<secret>")
    }
}

impl Hello {
    /// The hello of this release.
    pub fn new(agreement: Option<Agreement>) -> Hello {
        let version = env!("CARGO_PKG_VERSION").to_string();
        Hello {
            version,
            formats: [9].into(),
            features: supported_features(),
            agreement,
            token: None,
            forward_to: None,
            founding_factor: None,
            node: None,
            order: None,
            tracing: Tracing::Off,
        }
    }

    /// Decides whether a program may talk to this one. `hello` is None if it has sent none.
    ///
    /// # Errors
    /// If it lacks a feature of 0.4.0.
    pub fn check_release(hello: Option<&Hello>) -> Result<&Hello, TooOld> {
        let required = || FEATURES.iter().filter(|it| !SINCE_0_4_0.contains(it));
        let recent = hello.filter(|hello| required().all(|it| hello.features.contains(*it)));
        recent.ok_or_else(|| TooOld { version: hello.map(|it| it.version.clone()) })
    }

    /// The replication factor in effect. None: the status has it, as a plain number.
    pub fn factor(&self) -> Option<Factor> {
        let agreed = self.agreement.as_ref().map(|it| it.settings.factor());
        agreed.or_else(|| self.founding_factor.clone())
    }

    /// The partitioner's state now, and after the present move.
    pub fn placement_states(&self) -> [PlacementState; 2] {
        self.agreement.as_ref().map(Agreement::placement_states).unwrap_or_default()
    }

    pub fn cluster_id(&self) -> Option<u64> {
        self.agreement.as_ref().map(|agreement| agreement.id)
    }

    /// The recoveries that the sender knows of.
    pub fn recoveries(&self) -> &[Recovery] {
        self.agreement.as_ref().map_or(&[], |it| &it.recoveries)
    }

    /// The newest frame format that both sides support.
    ///
    /// # Errors
    /// If there is none.
    pub fn common_format(&self, other: &Hello) -> Result<u8, String> {
        self.formats.intersection(&other.formats).max().copied().ok_or_else(|| {
            format!(
                "quorate {} uses the frame formats {:?}, and quorate {} uses {:?}",
                self.version, self.formats, other.version, other.formats
            )
        })
    }
}

/// The agreed state of a cluster, apart from its members.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Agreement {
    /// Random. It never changes.
    pub id: u64,
    /// Starts at 1 and grows with each change.
    pub revision: u64,
    /// The hash of the node files that identified the cluster before it had an id.
    pub fingerprint: u64,
    /// The active features.
    pub features: Features,
    /// The replication factor for which ranges are moving.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_factor: Option<Factor>,
    pub settings: SharedSettings,
    /// The latest creation of a keyspace, unless it has succeeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub creation: Option<Box<Creation>>,
    /// The latest drop of a keyspace, unless it has succeeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dropping: Option<Box<Dropping>>,
    /// The latest purges, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub purges: Vec<Purge>,
    /// Former definitions of keyspaces. A node file that still has one does not create it again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retired: Vec<Keyspace>,
    /// All recoveries, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recoveries: Vec<Recovery>,
    /// By how many steps the summaries of the repair strategy are finer than its settings say.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub refinement: u8,
    /// A possible loss that no operator has acknowledged yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<Loss>,
    /// What the partitioner remembers for the present members.
    #[serde(default, skip_serializing_if = "PlacementState::is_empty")]
    pub placement: PlacementState,
    /// The same for the members to which ranges are moving, if it differs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_placement: Option<PlacementState>,
}

fn is_zero(number: &u8) -> bool {
    *number == 0
}

impl Agreement {
    /// A first revision.
    pub fn new(id: u64, fingerprint: u64, features: Features, settings: SharedSettings) -> Self {
        Agreement {
            id,
            revision: 1,
            fingerprint,
            features,
            settings,
            creation: None,
            next_factor: None,
            dropping: None,
            purges: Vec::new(),
            retired: Vec::new(),
            recoveries: Vec::new(),
            refinement: 0,
            loss: None,
            placement: PlacementState::default(),
            next_placement: None,
        }
    }

    /// The partitioner's state now, and after the present move.
    pub fn placement_states(&self) -> [PlacementState; 2] {
        [&self.placement, self.next_placement.as_ref().unwrap_or(&self.placement)].map(Clone::clone)
    }

    /// An active feature that is not among `supported`.
    pub fn unsupported(&self, supported: &Features) -> Option<&str> {
        self.features.iter().find(|name| !supported.contains(*name)).map(String::as_str)
    }
}

/// The settings that decide which nodes store a key, and what its records mean.
///
/// Their JSON is hashed into the fingerprint, so a new field must be skipped at its default.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SharedSettings {
    /// Copies of each key.
    pub replicas: usize,
    /// How many of them each data centre holds. Empty: they are spread evenly.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub data_centers: BTreeMap<String, usize>,
    #[serde(serialize_with = "serialize_partitioning", deserialize_with = "read_partitioning")]
    pub partitioning: Choice<Partitioning>,
    /// The resolver and its data type, such as `crdt of type pn_counter`. Its limits are local.
    pub conflict: String,
    /// Prefixes of the keys whose records are Paxos registers.
    pub linearizable: Vec<String>,
    /// Whether nodes keep records for each other. Then a tombstone must wait for all nodes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_copies: bool,
    /// Sorted by prefix.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub keyspaces: Vec<Keyspace>,
}

impl SharedSettings {
    /// Settings without linearizable keys or copies for other nodes.
    pub fn new(
        replicas: usize,
        partitioning: Choice<Partitioning>,
        conflict: &Choice<Conflict>,
    ) -> Self {
        let conflict = match conflict.settings().get("type").and_then(Value::as_str) {
            Some(data) => format!("{} of type {data}", conflict.name()),
            None => conflict.name().to_string(),
        };
        let (linearizable, keeps_copies, keyspaces) = Default::default();
        SharedSettings {
            replicas,
            data_centers: BTreeMap::new(),
            partitioning,
            conflict,
            linearizable,
            keeps_copies,
            keyspaces,
        }
    }

    /// These settings with further keyspaces.
    #[must_use]
    pub fn with_keyspaces(mut self, keyspaces: &[Keyspace]) -> Self {
        self.keyspaces.extend_from_slice(keyspaces);
        self.keyspaces.sort_by(|a, b| a.prefix.cmp(&b.prefix));
        self
    }

    /// The keyspaces, including one for each prefix in `linearizable`.
    pub fn all_keyspaces(&self) -> Vec<Keyspace> {
        let locks = self.linearizable.iter().map(|prefix| Keyspace::locks(prefix));
        locks.chain(self.keyspaces.iter().cloned()).collect()
    }

    /// Why a node with these settings in its file cannot be a member of a cluster that has agreed
    /// on its own. The agreement overrides N and the keyspaces.
    pub fn mismatch(&self, agreed: &SharedSettings) -> Option<String> {
        let (linearizable, keyspaces) = Default::default();
        SharedSettings { linearizable, keyspaces, ..self.clone() }.conflicts_with(agreed, true)
    }

    /// Like [`Self::mismatch`], for a node that goes by its file. That may add and omit keyspaces,
    /// but not contradict one. Once the agreement `is_revised`, it may also have an outdated N.
    pub fn conflicts_with(&self, cluster: &SharedSettings, is_revised: bool) -> Option<String> {
        let counted = if is_revised { cluster } else { self };
        let fixed = SharedSettings {
            replicas: counted.replicas,
            data_centers: counted.data_centers.clone(),
            linearizable: cluster.linearizable.clone(),
            keyspaces: cluster.keyspaces.clone(),
            ..self.clone()
        };
        let existing = cluster.all_keyspaces();
        let contradiction =
            self.all_keyspaces().iter().find_map(|it| it.exists_in(&existing).err());
        fixed.changes_since(cluster).or(contradiction)
    }

    /// The differences from `before`, in words. None: there are none.
    pub fn changes_since(&self, before: &SharedSettings) -> Option<String> {
        let changed = before.named().into_iter().zip(self.named()).filter(|(a, b)| a != b);
        let said = changed.map(|((name, was), (_, is))| {
            let split = first_other_split(&before.partitioning, &self.partitioning);
            let split = split.filter(|_| name == PARTITIONING);
            split.unwrap_or_else(|| format!("`{name}` was {was} and is {is}"))
        });
        Some(said.collect::<Vec<_>>().join("; ")).filter(|said| !said.is_empty())
    }

    pub fn factor(&self) -> Factor {
        Factor::new(self.replicas, &self.data_centers)
    }

    pub fn set_factor(&mut self, factor: &Factor) {
        (self.replicas, self.data_centers) = (factor.total(), factor.data_centers());
    }

    /// Every setting by its name in YAML.
    pub fn by_name(&self) -> Vec<(&'static str, String)> {
        self.named().into()
    }

    fn named(&self) -> [(&'static str, String); 6] {
        [
            ("cluster.replication.n", self.factor().to_string()),
            (PARTITIONING, json!(self.partitioning).to_string()),
            ("cluster.strategies.conflict", self.conflict.clone()),
            ("cluster.replication.linearizable", format!("{:?}", self.linearizable)),
            ("cluster.keyspaces", json!(self.keyspaces).to_string()),
            ("sloppy` or `handoff: neighbour", if self.keeps_copies { "on" } else { "off" }.into()),
        ]
    }
}

const PARTITIONING: &str = "cluster.strategies.partitioning";

/// Whole lists of splits are too long to compare by eye.
fn first_other_split(was: &Choice<Partitioning>, is: &Choice<Partitioning>) -> Option<String> {
    let name = is.name();
    let [was, is] = [was, is].map(|it| it.settings().get("splits").and_then(Value::as_array));
    let (was, is) = (was?, is?);
    let at = (0..was.len().max(is.len())).find(|at| was.get(*at) != is.get(*at))?;
    let [was, is] = [was, is].map(|it| it.get(at).map_or("absent".into(), Value::to_string));
    Some(format!("`{PARTITIONING}.{name}.splits[{at}]` was {was} and is {is}"))
}

/// The settings that the built-in partitioners had in 0.1.0.
const ORIGINAL_SETTINGS: [(&str, &[&str]); 2] =
    [("vnodes", &["per_node", "seed"]), ("hash_slots", &["slots", "hash_tags", "seed"])];

/// A partitioner as JSON that earlier releases can read and hash. They reject unknown settings, so
/// a later setting is left out at its default, which must keep the earlier placement. A built-in
/// strategy that is newer than 0.3.0 is called `quorate.NAME`, unlike another crate's of its name.
pub fn portable_partitioning(choice: &Choice<Partitioning>) -> Value {
    let Some((name, original)) = ORIGINAL_SETTINGS.iter().find(|it| it.0 == choice.name()) else {
        let name = written_name::<Partitioning>(choice.name());
        let settings = choice.settings();
        return if settings.is_empty() { json!(name) } else { json!({ name: settings }) };
    };
    let (mut settings, defaults) = (choice.settings().clone(), choice.entry().defaults());
    settings.retain(|key, it| original.contains(&key.as_str()) || defaults.get(key) != Some(&*it));
    json!({ *name: settings })
}

fn serialize_partitioning<S: Serializer>(
    choice: &Choice<Partitioning>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    portable_partitioning(choice).serialize(serializer)
}

fn read_partitioning<'de, D: Deserializer<'de>>(from: D) -> Result<Choice<Partitioning>, D::Error> {
    let written = Value::deserialize(from)?.to_string();
    read_written(&written).map_err(|why| de::Error::custom(format!("the cluster {why}")))
}

/// A feature was used before the members activated it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the feature `{feature}` is not active yet: {}", self.advice())]
#[non_exhaustive]
pub struct InactiveFeature {
    pub feature: String,
    /// Members that run a release without it.
    pub old: Vec<NodeId>,
    /// Members whose release is unknown.
    pub unreachable: Vec<NodeId>,
}

impl InactiveFeature {
    /// `members`: whether each one supports the feature, if that is known.
    pub fn new(feature: &str, members: impl IntoIterator<Item = (NodeId, Option<bool>)>) -> Self {
        let members = Vec::from_iter(members);
        let with = |support| members.iter().filter(|it| it.1 == support).map(|it| it.0).collect();
        let feature = feature.to_string();
        InactiveFeature { feature, old: with(Some(false)), unreachable: with(None) }
    }

    /// The ids of all members that hold up the activation.
    pub fn waits_for(&self) -> BTreeSet<NodeId> {
        self.old.iter().chain(&self.unreachable).copied().collect()
    }

    fn advice(&self) -> String {
        let list = |ids: &[NodeId]| Vec::from_iter(ids.iter().map(NodeId::to_string)).join(", ");
        let upgrade = format!("upgrade {} (older release)", list(&self.old));
        let start = format!("start or remove {} (unreachable)", list(&self.unreachable));
        match (self.old.is_empty(), self.unreachable.is_empty()) {
            (false, false) => format!("{upgrade}, and {start}"),
            (false, true) => upgrade,
            (true, false) => start,
            (true, true) => "it activates once all members are ready and no ranges move".into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A new feature that is missing from `SINCE_0_4_0` would shut that release out.
    #[test]
    fn only_the_features_of_0_4_0_are_required() {
        let names = "atomics blocks bounded_scans cluster_state commands disks folding \
            keyspace_changes keyspaces maintenance partial_scans probes racks rebalancing recovery \
            redis replication scans stripping sums";
        let features = Features::from_iter(names.split(' ').map(String::from));
        let mut hello = Hello { features, ..Hello::new(None) };
        assert!(Hello::check_release(Some(&hello)).is_ok());
        hello.features.remove(SUMS);
        assert!(Hello::check_release(Some(&hello)).is_err() && Hello::check_release(None).is_err());
    }
}
