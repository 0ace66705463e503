//! What the coordinator and the replica can use while they handle one input.

pub(crate) mod bootstrap;
pub(crate) mod loss;
pub(crate) mod outcome;
pub(crate) mod pager;
pub(crate) mod purpose;
pub(crate) mod table;
pub mod watch;

use super::jobs::Jobs;
use super::membership::Membership;
use super::{Branch, ClientTag, Counters, Effect, Event, Now, Settings};
use crate::cluster::routing::{Owners, Routing};
use crate::jobs::backlog::Backlog;
use crate::jobs::summary::RecordSummary;
use crate::records::acceptor;
use crate::records::floor::Floor;
use crate::records::key_protocol::KeyProtocol;
use crate::records::keyspaces::Keyspaces;
use crate::time::clock::CLOCK_AHEAD;
use crate::time::clock::Clock;
use crate::time::passed_time::PassedTime;
use bootstrap::Bootstrapping;
use bytes::Bytes;
use quorate_api::cluster::{Agreement, PROBES};
use quorate_api::peer::Probe;
use quorate_api::{Ballot, Failure, Refused};
use quorate_api::{KeyRequest, Message, Reply, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Answer, Record};
use quorate_strategies::conflict::{Resolver, Stamp};
use quorate_strategies::handoff::HintKeeper;
use std::collections::VecDeque;

/// Replies with this tag are for the node itself.
pub(crate) const OWN_TAG: ClientTag = ClientTag::MAX;

/// A name, the running count, and the result of a recount. The audit compares them.
pub(crate) type Balance = (&'static str, usize, usize);

/// The request id of repairs whose answers are ignored. No other request gets this id.
pub(crate) const UNTRACKED: RequestId = 0;

/// What this node has sent to itself. It is handled within the same step.
#[derive(Default)]
pub(crate) struct Loopback {
    pub messages: VecDeque<Message>,
    /// To the request with [`OWN_TAG`].
    pub reply: Option<Reply>,
    /// None: nobody watches this node.
    pub watched: Option<Vec<crate::context::watch::Watched>>,
}

pub(crate) struct StepContext<'a> {
    pub now: Now,
    pub incarnation: u64,
    pub settings: &'a Settings,
    pub routing: &'a Routing,
    pub keyspaces: &'a Keyspaces,
    pub hint_keeper: &'a dyn HintKeeper,
    /// Whether nodes keep whole records for owners that are down.
    pub keeps_copies: bool,
    pub summary: &'a mut RecordSummary,
    pub jobs: &'a mut Jobs,
    pub backlog: &'a mut Backlog,
    pub floor: &'a mut Floor,
    /// None: the members have not agreed on any feature.
    pub agreement: Option<&'a Agreement>,
    pub membership: &'a mut Membership,
    pub clock: &'a mut Clock,
    pub counters: &'a mut Counters,
    /// What is saved from now on must expire later than this, in seconds since 1970.
    pub expiry_floor_s: &'a mut u64,
    /// None, unless this node still has to read data from the other owners.
    pub bootstrap: Option<&'a dyn Bootstrapping>,
    /// Set for a moment after this process was suspended: for how long it was.
    pub suspended_ms: Option<u64>,
    /// The wall clock is too far ahead of those of most other nodes.
    pub is_ahead: bool,
    /// What has [passed](crate::time::passed_time) on all clocks, in seconds since 1970.
    pub passed_s: u64,
    pub passed_time: &'a mut PassedTime,
    pub loopback: &'a mut Loopback,
    pub out: &'a mut Vec<Effect>,
}

impl<'a> StepContext<'a> {
    /// The conflict strategy of a client's key.
    #[inline]
    pub fn resolver_of(&self, key: &[u8]) -> &'a dyn Resolver {
        self.keyspaces.resolver(key)
    }

    /// Sends a message to a replica. A message to this node itself goes through a local queue.
    pub fn send(&mut self, to: NodeId, message: Message) {
        if to == self.settings.id {
            self.loopback.messages.push_back(message);
        } else {
            self.out.push(Effect::Send { to, message });
        }
    }

    pub fn reply(&mut self, tag: ClientTag, reply: Reply) {
        if tag == OWN_TAG {
            self.loopback.reply = Some(reply);
        } else {
            self.out.push(Effect::Reply { tag, reply });
        }
    }

    #[inline]
    pub fn protocol_of(&self, key: &[u8]) -> KeyProtocol<'a> {
        self.keyspaces.protocol(key)
    }

    /// Refuses a ballot that is not above the floor.
    pub fn admit(&self, protocol: KeyProtocol, ballot: Ballot) -> Result<(), Refused> {
        match protocol {
            KeyProtocol::Paxos { is_system: true } => Ok(()),
            _ => self.floor.admit(ballot),
        }
    }

    /// Whether a record is the result of a read if a quorum has listed the same one.
    pub fn is_conclusive(&self, protocol: KeyProtocol, record: &Record) -> bool {
        match protocol {
            KeyProtocol::Quorum(_) => true,
            // A copy is not a vote, and only a majority can let a value expire.
            KeyProtocol::Paxos { .. } => {
                !acceptor::is_copy(record) && !self.is_past(acceptor::expires_at_ms(record))
            }
        }
    }

    /// What a get would return for a conclusive record.
    pub fn show(&self, protocol: KeyProtocol, record: &Record) -> Result<Answer, Failure> {
        let KeyProtocol::Quorum(resolver) = protocol else { return Ok(acceptor::answer(record)) };
        let now_ms = self.wall_ms();
        if self.is_ahead && record.siblings().any(|it| it.payload != it.live_at(now_ms)) {
            let what = format!("a value may only seem expired: {CLOCK_AHEAD}");
            return Err(Failure::Overloaded { what });
        }
        Ok(resolver.answer(record, now_ms))
    }

    pub fn is_active(&self, feature: &str) -> bool {
        self.agreement.is_some_and(|it| it.features.contains(feature))
    }

    /// No hedge is due before this time for what was asked at this distance, since no answer can be
    /// late until a round trip has passed. 0: it is too far away to answer by the deadline.
    pub fn late_at_us(&self, asked_us: u64, round_trip_us: u64, deadline_us: u64) -> u64 {
        let back_us = asked_us.saturating_add(round_trip_us);
        let slack_us = round_trip_us.min(self.hedge_us());
        deadline_us.checked_sub(back_us).map_or(0, |left_us| back_us + slack_us.min(left_us / 2))
    }

    #[inline]
    pub fn hedge_us(&self) -> u64 {
        u64::from(self.settings.timing.hedge_ms) * 1_000
    }

    /// A client's read has asked its first replicas. Carries out what the selector plans for it.
    #[inline]
    pub fn plan_read(&mut self, id: RequestId, owners: &Owners) {
        if self.membership.selecting.observes {
            let probed = self.membership.plan(id, owners, self.now.mono_us);
            if !probed.is_empty() && self.is_active(PROBES) {
                probed.into_iter().for_each(|to| self.send(to, Message::Probe(Probe::default())));
            }
        }
    }

    /// Whether the value of a register has expired. It lasts through its last millisecond, since
    /// its start was rounded down.
    pub fn is_past(&self, expires_at_ms: Option<u64>) -> bool {
        expires_at_ms.is_some_and(|ms| ms < self.now.wall_us / 1_000)
    }

    /// A new, unique stamp for a version.
    pub fn stamp(&mut self) -> Stamp {
        let before = self.clock.actor();
        let stamp = self.clock.stamp(self.now.wall_us);
        if stamp.actor != before {
            self.reached(Branch::CorrectedClock);
        }
        stamp
    }

    /// When an attempt that begins now ends. After that no replica handles its messages, and its
    /// acknowledgements no longer count. If the request has time left, it is attempted again. A
    /// replica whose disk or copy was replaced waits for as long before it answers, so no old
    /// acknowledgement counts on the lost data.
    pub fn attempt_ends_us(&self, deadline_us: u64) -> u64 {
        deadline_us.min(self.now.mono_us + self.attempt_us())
    }

    /// The longest time that an attempt may take.
    pub fn attempt_us(&self) -> u64 {
        u64::from(self.settings.timing.write_timeout_ms) * 1_000
    }

    /// Reports that a rare branch was taken.
    pub fn reached(&mut self, branch: Branch) {
        self.out.push(Effect::Event(Event::Reached(branch)));
    }

    /// The owners of a key. While it moves, its old owners and its new ones.
    pub fn owners(&self, key: &[u8]) -> Owners {
        self.located(self.routing.write_owners(key))
    }

    /// The same owners, with their data centres.
    #[inline]
    pub fn located(&self, mut owners: Owners) -> Owners {
        let locations = &self.routing.locations;
        if locations.are_several() {
            owners.sites = Some(Box::new(locations.sites(owners.as_slice(), self.settings.id)));
        }
        owners
    }

    /// Who stores a client's write: the owners, and other nodes for those that are down if records
    /// are kept for them. With a sloppy quorum they also answer reads.
    pub fn participants(&self, key: &[u8]) -> Owners {
        let mut owners = self.owners(key);
        let is_stable = self.settings.next.is_none();
        if self.keeps_copies && is_stable && self.protocol_of(key).has_stand_ins() {
            // A data centre that the replication factor omits holds no data.
            let named = &self.settings.replication.data_centers;
            let members = self.settings.topology.members.iter();
            let members =
                members.filter(|it| named.is_empty() || named.contains_key(&it.data_center));
            let alive = members.map(|it| it.id).filter(|id| self.membership.health(*id).is_alive());
            let absent = owners.all().minus(self.membership.alive(&owners));
            self.routing.locations.stand_in(&mut owners, absent, alive, self.routing.spread(key));
        }
        owners
    }

    /// A request for one of the participants of that epoch. With a later one, which this node may
    /// have learnt meanwhile, former owners would count as present ones.
    pub fn request(
        epoch: u64,
        id: RequestId,
        key: &Bytes,
        deadline_us: u64,
        (participants, position): (&Owners, usize),
    ) -> KeyRequest {
        let stand_in = participants.stand_ins().contains(position);
        KeyRequest {
            id,
            key: key.clone(),
            epoch,
            deadline_us,
            stand_in,
            for_read: false,
            syncs: false,
        }
    }

    /// Milliseconds since 1970, for expiry.
    pub fn wall_ms(&self) -> u64 {
        self.clock.present_us(self.now.wall_us) / 1_000
    }
}
