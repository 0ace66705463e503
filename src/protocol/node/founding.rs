//! Decides whether a node with an empty folder founds a cluster, or returns to one.
//!
//! The node cannot tell its first start from a lost disk. So it does not run the protocol yet. It
//! asks the other addresses in its file, and listens for members that call it:
//!
//! ```text
//!   a cluster lists its id and address ─────────────────► it takes that cluster's state
//!   a cluster shows itself in any other way ────────────► it waits, and says why
//!   silence, and its file names a `cluster_id` ─────────► it waits
//!   silence, and all founders are empty and agree ──────► it founds, and they follow;
//!                                                         with `found: never`, on `cluster init`
//! ```
//!
//! The server and the simulator both run this code.

#[cfg(test)]
mod tests;

use crate::Settings;
use crate::cluster::topology::EpochState;
use quorate_api::cluster::{Agreement, Hello, SharedSettings, supported_features};
use quorate_config::Found;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

/// How long a node listens before it founds. Members call at least once a second.
pub const LISTEN_US: u64 = 5_000_000;
/// How often [`Seeker::decide`] should be called.
pub const POLL_US: u64 = 100_000;
/// A longer gap between two calls was a pause, in which the node did not listen.
const PAUSE_US: u64 = 5 * POLL_US;

/// What the fingerprint covers.
const SHARED: &str =
    "`members`, `n`, the keyspaces, `sloppy`, or the partitioning, conflict or handoff strategy";

/// What a node says when asked for its cluster.
#[derive(Clone, Debug)]
pub enum Answer {
    /// It has an empty folder, too, and a file with this fingerprint.
    Seeks(u64),
    /// It has an empty folder, and a file that differs in these settings.
    Differs(String),
    /// The fingerprint and the state of its cluster.
    Member(u64, Box<EpochState>),
}

/// How a node starts.
#[derive(Clone, Debug, PartialEq)]
pub struct Start {
    /// The fingerprint and the state of its cluster. None: it founds the one in its file.
    pub cluster: Option<(u64, EpochState)>,
}

/// Why a node neither founds nor returns.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Wait {
    #[error("has an empty folder, and listens for an existing cluster for 5 s")]
    Listening,
    #[error(
        "has an empty folder, and waits for a member of its cluster. If this is a new cluster, \
         run `quorate cluster init` once"
    )]
    NoOrder,
    #[error("has an empty folder, and waits for a member of cluster {0}, its `cluster_id`")]
    Named(u64),
    #[error(
        "has an empty folder, and can neither find a cluster nor found one without {0}, which \
         does not answer at {1}"
    )]
    Absent(NodeId, String),
    #[error("cannot found a cluster with {0}, whose file differs in {1}")]
    OtherFile(NodeId, String),
    #[error("cannot enter the cluster at {address}: {why}")]
    Refused { address: String, why: String },
    #[error(
        "has an empty folder, and {0} has called it as a member, but cannot be asked for the \
         cluster's state. If that lasts, start this node with itself alone under `members`, and a \
         member's address under `join`"
    )]
    Called(NodeId),
    #[error(
        "has an empty folder, and {caller} calls it as a member of cluster {id}, which its file \
         does not describe. To return to that cluster, set `cluster_id: {id}`. Otherwise stop \
         {caller}"
    )]
    Foreign { caller: NodeId, id: u64 },
}

/// A node that looks for its cluster.
pub struct Seeker {
    id: NodeId,
    address: String,
    /// Those of the node file.
    fingerprint: u64,
    shared: SharedSettings,
    cluster_id: Option<u64>,
    found: Found,
    /// The other members in the file, with their addresses.
    founders: BTreeMap<NodeId, String>,
    /// Members of its cluster that have called. Earlier releases tell no address.
    callers: BTreeMap<NodeId, Option<String>>,
    /// The latest call of each node of another cluster, with that cluster's id.
    foreign: BTreeMap<(NodeId, u64), u64>,
    /// The latest of each address.
    answers: BTreeMap<String, (Answer, u64)>,
    /// The clock for both.
    listened_us: u64,
    polled_us: u64,
    is_ordered: bool,
}

/// A cluster that is still being founded has nothing that its files do not say.
fn is_established(epoch: u64, agreement: Option<&Agreement>) -> bool {
    epoch > 1 || agreement.is_some()
}

impl Seeker {
    /// All arguments but the monotonic time come from the node file.
    pub fn new(
        file: &Settings,
        fingerprint: u64,
        cluster_id: Option<u64>,
        found: Found,
        now_us: u64,
    ) -> Seeker {
        let addresses = file.addresses.iter().map(|(id, at)| (*id, at.grpc.clone()));
        let mut founders = BTreeMap::from_iter(addresses);
        Seeker {
            id: file.id,
            address: founders.remove(&file.id).unwrap_or_default(),
            fingerprint,
            shared: file.shared(),
            cluster_id,
            found,
            founders,
            callers: BTreeMap::new(),
            foreign: BTreeMap::new(),
            answers: BTreeMap::new(),
            listened_us: 0,
            polled_us: now_us,
            is_ordered: false,
        }
    }

    /// The addresses to ask, again and again. Some may be repeated.
    pub fn contacts(&self) -> impl Iterator<Item = &String> {
        self.founders.values().chain(self.callers.values().flatten())
    }

    pub fn answered(&mut self, address: String, answer: Answer) {
        self.answers.insert(address, (answer, self.listened_us));
    }

    /// A node in this epoch has opened a link to this node's id.
    pub fn called(&mut self, caller: NodeId, epoch: u64, fingerprint: u64, hello: Option<&Hello>) {
        if !is_established(epoch, hello.and_then(|it| it.agreement.as_ref())) {
            return;
        }
        let id = hello.and_then(Hello::cluster_id).unwrap_or(fingerprint);
        if [id, fingerprint].contains(&self.cluster_id.unwrap_or(self.fingerprint)) {
            let node = hello.and_then(|it| it.node.as_ref());
            self.callers.insert(caller, node.map(|it| it.address.clone()));
            return;
        }
        self.foreign.insert((caller, id), self.listened_us);
    }

    /// An operator wants a new cluster. [`Self::decide`] must follow.
    ///
    /// # Errors
    /// If it cannot be founded now. The order is then forgotten.
    pub fn order(&mut self) -> Result<(), Wait> {
        self.check_silence()?;
        self.check_founders()?;
        self.is_ordered = true;
        Ok(())
    }

    /// A folder keeps the settings that it has founded with, so none begins before all agree.
    fn check_founders(&self) -> Result<(), Wait> {
        self.founders.iter().try_for_each(|(&id, address)| {
            match self.answers.get(address).filter(|it| self.is_recent(it.1)).map(|it| &it.0) {
                None => Err(Wait::Absent(id, address.clone())),
                Some(Answer::Differs(what)) => Err(Wait::OtherFile(id, what.clone())),
                Some(Answer::Seeks(it) | Answer::Member(it, _)) if *it == self.fingerprint => {
                    Ok(())
                }
                Some(_) => Err(Wait::OtherFile(id, SHARED.to_string())),
            }
        })
    }

    /// # Errors
    /// While the node must not start.
    pub fn decide(&mut self, now_us: u64) -> Result<Start, Wait> {
        let before_us = std::mem::replace(&mut self.polled_us, now_us);
        self.listened_us += now_us.saturating_sub(before_us).min(PAUSE_US);
        if let Some((address, fingerprint, state)) = self.newest_cluster() {
            return match self.why_refused(fingerprint, state) {
                None => Ok(Start { cluster: Some((fingerprint, state.clone())) }),
                Some(why) => Err(Wait::Refused { address: address.clone(), why }),
            };
        }
        self.check_silence()?;
        let is_founded = (self.answers.values())
            .any(|it| matches!(it.0, Answer::Member(theirs, _) if theirs == self.fingerprint));
        match self.found {
            _ if self.is_ordered || is_founded => {}
            Found::Auto => self.check_founders()?,
            _ => return Err(Wait::NoOrder),
        }
        Ok(Start { cluster: None })
    }

    fn is_recent(&self, at_us: u64) -> bool {
        self.listened_us < at_us + LISTEN_US
    }

    fn check_silence(&self) -> Result<(), Wait> {
        if let Some(caller) = self.callers.keys().next() {
            return Err(Wait::Called(*caller));
        }
        match (self.foreign.iter().find(|it| self.is_recent(*it.1)), self.cluster_id) {
            (Some((&(caller, id), _)), _) => Err(Wait::Foreign { caller, id }),
            (_, Some(id)) => Err(Wait::Named(id)),
            _ if self.is_recent(0) => Err(Wait::Listening),
            _ => Ok(()),
        }
    }

    /// A cluster that knows this node comes first: another one may have taken over an address.
    fn newest_cluster(&self) -> Option<(&String, u64, &EpochState)> {
        let all = self.answers.iter().filter_map(|(address, (answer, _))| match answer {
            Answer::Member(fingerprint, state) => Some((address, *fingerprint, &**state)),
            Answer::Seeks(_) | Answer::Differs(_) => None,
        });
        let all = all.filter(|(.., it)| is_established(it.members.epoch, it.agreement.as_ref()));
        all.max_by_key(|(_, fingerprint, state)| {
            let knows_it = state.members.removed.contains(&self.id)
                || self.why_refused(*fingerprint, state).is_none();
            (knows_it, state.recoveries().len(), state.members.epoch)
        })
    }

    fn why_refused(&self, fingerprint: u64, state: &EpochState) -> Option<String> {
        let (own, agreement) = (self.id, state.agreement.as_ref());
        let id = agreement.map_or(fingerprint, |it| it.id);
        if let Some(named) = self.cluster_id.filter(|it| ![id, fingerprint].contains(it)) {
            return Some(format!("its id is {id}, and `cluster_id` is {named}"));
        }
        let join = "run `quorate cluster join`";
        match state.members.addresses.iter().find(|it| it.0 == own) {
            _ if state.members.removed.contains(&own) => {
                return Some(format!("{own} has left the cluster; {join} with another id"));
            }
            None => return Some(format!("{own} is not a member; to add it, {join}")),
            Some((_, at)) if at.grpc != self.address => {
                return Some(format!("it knows {own} at {}, not at {}", at.grpc, self.address));
            }
            Some(_) => {}
        }
        let Some(agreement) = agreement else {
            let why = format!("it was founded with another file; {join} {own}");
            return (fingerprint != self.fingerprint).then_some(why);
        };
        let lacking = agreement.unsupported(&supported_features());
        let lacking = lacking.map(|it| format!("it needs the feature `{it}`; upgrade this node"));
        lacking.or_else(|| self.shared.mismatch(&agreement.settings))
    }
}
