//! Decides what this node proposes for the next epoch, and finds out what became of it.
//!
//! ```text
//!   operators, timers, peers ─► Epochs ─► take_request ─► the coordinator runs Paxos
//!                                  ▲                               │
//!   the node adopts it ◄─ Decision ┴─────────── decided ◄──────────┘
//! ```
//!
//! [`Epochs`] only reads the rest of the node, through a [`View`]. It has one proposal at a time.
//! [`crate::cluster::topology`] describes the protocol.

mod agreement;
mod creation;
mod definitions;
mod fence;
mod lineage;
mod losses;
mod members;
mod memory;
mod orders;
pub(crate) mod placing;
mod rebalance;
mod recovery;
mod relocation;
mod resize;
mod undecided;

pub(crate) use lineage::Descent;

use crate::cluster::topology::{EpochState, TopologyChange};
use crate::cluster::topology::{agreement_key, epoch_key};
use crate::health::view::View;
use crate::{ClientTag, Effect};
use bytes::Bytes;
use quorate_api::cluster::SharedSettings;
use quorate_api::peer::Intent;
use quorate_api::{Failure, Message, Operation, Reply, Request};
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

pub(crate) struct Epochs {
    /// What applies until the node has an agreement.
    founding: SharedSettings,
    negotiation: agreement::Negotiation,
    proposed: Option<Proposed>,
    /// The write or read of `proposed`, until the coordinator has it.
    request: Option<Request>,
    /// An operator's change that waits for the decision on the first agreement.
    deferred: Option<(ClientTag, TopologyChange)>,
    /// When to close the next epoch, which somebody has begun to decide.
    undecided_us: Option<u64>,
    settled_us: u64,
    verification: fence::Verification,
    creations: creation::Creations,
    orders: Vec<orders::Pursuit>,
    poll: recovery::Poll,
    planning: Option<Box<rebalance::Planning>>,
    /// Questions to members, also to this node.
    outbox: Vec<(NodeId, Message)>,
    /// When a loss may be proposed again.
    next_loss_us: u64,
    /// As of the last look, an acknowledged loss waits for nothing.
    is_loss_over: bool,
    /// The survivors of the recovery that this node has accepted for the next epoch.
    pledge: Option<BTreeSet<NodeId>>,
}

/// The result of this node's proposal.
pub(crate) struct Decision {
    /// What the committee has decided, if that is news.
    pub state: Option<EpochState>,
    /// For the operator, once the node has adopted that.
    pub reply: Option<(ClientTag, Reply)>,
}

/// A change that this node has proposed.
struct Proposed {
    state: EpochState,
    /// The epoch whose committee decides.
    in_epoch: u64,
    /// The operator's request that waits for the result. None: nobody waits.
    tag: Option<ClientTag>,
}

impl Proposed {
    /// Only the first agreement is decided without a new epoch.
    fn is_first_agreement(&self) -> bool {
        self.state.members.epoch == self.in_epoch
    }

    fn key(&self) -> Bytes {
        let epoch = self.state.members.epoch;
        match self.is_first_agreement() {
            true => agreement_key(epoch),
            false => epoch_key(epoch),
        }
    }
}

impl Epochs {
    pub fn new(founding: SharedSettings) -> Epochs {
        Epochs {
            founding,
            negotiation: Default::default(),
            proposed: None,
            request: None,
            deferred: None,
            undecided_us: None,
            settled_us: 0,
            verification: Default::default(),
            creations: Default::default(),
            orders: Vec::new(),
            poll: Default::default(),
            planning: None,
            outbox: Vec::new(),
            next_loss_us: 0,
            is_loss_over: false,
            pledge: None,
        }
    }

    pub fn set_founding(&mut self, founding: SharedSettings) {
        self.founding = founding;
    }

    pub fn shared_settings(&self) -> &SharedSettings {
        self.agreement().map_or(&self.founding, |it| &it.settings)
    }

    /// The node has switched to a later epoch.
    pub fn enter(&mut self, view: &View, keeps_owners: bool) {
        (self.undecided_us, self.pledge) = (None, None);
        if !keeps_owners {
            self.settled_us =
                view.now_us + u64::from(view.settings.timing.write_timeout_ms) * 1_000;
        }
    }

    /// When all writes to the previous owners have ended. New owners can read this node's data from
    /// then on. Before that, they could miss a write in progress.
    pub fn settled_us(&self) -> u64 {
        self.settled_us
    }

    /// Tells a peer in an older epoch of this one.
    pub fn tell(&self, view: &View, to: NodeId, out: &mut Vec<Effect>) {
        let state = EpochState::new(view.cluster_state(), self.agreement().cloned());
        out.push(Effect::Send { to, message: Message::Epoch(state.encode()) });
    }

    fn propose(&mut self, view: &View, mut state: EpochState, tag: Option<ClientTag>) {
        debug_assert!(self.proposed.is_none(), "one proposal at a time");
        self.note_move(view, &mut state);
        let proposed = Proposed { state, in_epoch: view.epoch(), tag };
        let (key, value) = (proposed.key(), proposed.state.encode());
        let operation =
            Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
        self.proposed = Some(proposed);
        // An empty context: nothing must have been decided for this epoch.
        self.ask(key, operation, Some(Bytes::new()));
    }

    fn ask(&mut self, key: Bytes, operation: Operation, context: Option<Bytes>) {
        self.request =
            Some(Request { key, operation, level: None, context, timeout_ms: None, sloppy: None });
    }

    /// A request for this node's coordinator. Its reply must be passed to [`Self::decided`].
    pub fn take_request(&mut self) -> Option<Request> {
        self.request.take()
    }

    /// What that request would place, if it begins a move.
    pub fn intent(&self, view: &View) -> Option<Intent> {
        let state = &self.proposed.as_ref().filter(|_| self.request.is_some())?.state;
        let next_factor = state.agreement.as_ref().and_then(|it| it.next_factor.clone());
        let factor = next_factor.unwrap_or_else(|| view.settings.replication.factor());
        let mut intent = Intent::new(state.members.next.clone()?, factor);
        [_, intent.placement] = crate::cluster::routing::states(state.agreement.as_ref());
        Some(intent)
    }

    /// Whether that request has waited until its epoch was decided. The present committee may know
    /// nothing of that, and would decide it again.
    pub fn is_overtaken(&self, view: &View) -> bool {
        self.proposed.as_ref().is_some_and(|it| it.in_epoch != view.epoch())
    }

    /// Interprets that reply. [`Self::resume`] must follow once the decision is carried out.
    pub fn decided(&mut self, view: &View, reply: Reply) -> Option<Decision> {
        let proposed = self.proposed.take()?;
        let tag = proposed.tag;
        let (state, reply) = match reply {
            Reply::Written { .. } | Reply::Sum(_) => (Some(proposed.state), reply),
            Reply::Read(ref answer) => {
                let value = answer.values.first().map(|shown| &shown.payload.value);
                (value.and_then(|value| quorate_schema::json::read(value).ok()), reply)
            }
            // Another node has finished this proposal.
            Reply::Failed(_)
                if !proposed.is_first_agreement()
                    && view.cluster_state() == proposed.state.members
                    && self.agreement() == proposed.state.agreement.as_ref() =>
            {
                (None, Reply::Written { context: Bytes::new(), stand_ins: 0 })
            }
            // A later epoch than the proposed one would not tell who has won that.
            Reply::Failed(ref failure)
                if matches!(failure, Failure::OtherVersion { .. })
                    || view.epoch() == proposed.in_epoch + 1 =>
            {
                // Another change won this epoch. Until this node has read it, it proposes nothing.
                if view.epoch() == proposed.in_epoch {
                    let key = proposed.key();
                    self.proposed = Some(Proposed { tag: None, ..proposed });
                    self.ask(key, Operation::Get, None);
                }
                // It may be an earlier attempt at the same one.
                let what =
                    "another membership change came first; check the members and retry".to_string();
                (None, Reply::Failed(Failure::Overloaded { what }))
            }
            Reply::Failed(_) => (None, reply),
        };
        Some(Decision { state, reply: tag.map(|tag| (tag, reply)) })
    }

    /// The operators' requests that have no reply yet.
    pub fn open_tags(&self) -> impl Iterator<Item = ClientTag> {
        let proposed = self.proposed.iter().filter_map(|it| it.tag);
        let waiting = self.creations.tags().chain(self.orders.iter().map(|it| it.tag));
        proposed.chain(self.deferred.iter().map(|it| it.0)).chain(waiting)
    }

    /// Takes up the change that has waited for a decision.
    pub fn resume(&mut self, view: &View, out: &mut Vec<Effect>) {
        if let Some((tag, change)) = self.deferred.take() {
            self.change(view, tag, change, out);
        }
    }
}
