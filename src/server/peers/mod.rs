//! One long-lived connection to every peer, and the connections that peers open to us. A node sends
//! messages only on connections that it has opened, so only the process at a member's address
//! can be its replica.
//!
//! ```text
//!   driver ─► outbox for n2 ─► injected faults, if any ─► socket ─► n2
//!   n2 ─► socket ─► check addressee, sender, hello and fingerprint ─► driver
//!   a task per link: connect ─► hand the socket to the driver ─► wait until it is lost ─► …
//! ```
//!
//! A peer that is slow or gone fills its own outbox and affects no other. When that is full, its
//! messages are dropped and counted; deadlines and repairs of the protocol cover the loss. If a
//! peer has had no connection for too long, all messages to it are dropped: their requests are
//! over.
//!
//! The end of a connection, in either direction, is told to the node: what was sent may be lost,
//! and requests that wait for this peer ask another one at once. A peer that connects to us is
//! alive, so the link to it does not wait for its next attempt.

pub mod admission;
mod faulty_link;

use crate::inbox::{Connected, Inbound, Sender};
use crate::net::listener::tune;
use crate::net::outbox::Outbox;
use crate::net::socket::{Socket, Stream};
use crate::system::clocks::Clocks;
use crate::system::faults::Faults;
use admission::{Mismatch, Own};
use faulty_link::FaultyLink;
use quorate_api::cluster::Hello;
use quorate_api::peer::Class;
use quorate_api::room::{has_room, size_class};
use quorate_api::{Header, Message, Refused};
use quorate_protocol::{Node, Now};
use quorate_strategies::NodeId;
use quorate_wire::frame::{Batch, Frame, Frames, Kind};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use slab::Slab;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Notify, oneshot};
use tokio_util::sync::{CancellationToken, DropGuard};

/// What may wait for one peer, besides heartbeats, gossip and the room of small messages.
pub const OUTBOX_BYTES: usize = 32 << 20;

/// If a peer has had no connection for this long, all messages that wait for it are dropped.
const STALE_US: u64 = 1_000_000;

/// Messages that have waited through a longer freeze are dropped.
const FROZEN_US: u64 = 100_000;

/// How a node says that another one does not belong to its cluster.
const DIFFERENT: &str = "are configured differently";

/// How a node tells a caller of its removal. The topology follows.
pub const REMOVED: &str = "this node has left the cluster: ";

const CONNECT_LIMIT: Duration = Duration::from_secs(1);

/// Between two attempts to connect: quick at first, so that a cluster that starts is soon complete.
const PAUSE_FIRST: Duration = Duration::from_millis(20);
const PAUSE_MOST: Duration = Duration::from_millis(1_000);

/// What the links of a node have in common.
pub struct LinkContext {
    pub id: NodeId,
    /// Tells the nodes of this cluster from those of others.
    pub fingerprint: u64,
    pub clocks: Clocks,
    /// None: no faults can be injected.
    pub faults: Option<Arc<Faults>>,
    /// Seeds the jitter between attempts.
    pub seed: u64,
    /// The size of each send queue.
    pub outbox_bytes: usize,
    pub inbox: Sender,
    pub ended: CancellationToken,
    pub security: Arc<crate::access::security::Security>,
}

/// The links to all peers, and their connections to us.
pub struct Peers {
    context: Arc<LinkContext>,
    /// Ascending by id.
    links: Vec<Link>,
    incoming: Slab<Incoming>,
    /// Every peer since this node has started. Entries of nodes that have left stay, so that frame
    /// numbers continue if a node returns.
    known: BTreeMap<NodeId, Known>,
    /// Bytes of all frames to peers.
    pub sent_bytes: u64,
    /// [`Node::frozen_us`] at the last flush.
    frozen_us: u64,
    /// The members whose latest connection was not admitted.
    mismatches: BTreeMap<NodeId, Mismatch>,
}

#[derive(Default)]
struct Known {
    /// Identifies the link in events of the event loop.
    number: usize,
    /// Frames that were sent.
    sent: u64,
    bytes: u64,
    dropped: u64,
    /// Why the peer takes this node for one of another cluster.
    refusal: Option<String>,
    /// The peer has connected to us: it can be reached again.
    reachable: Arc<Notify>,
}

struct Link {
    id: NodeId,
    number: usize,
    address: String,
    /// It is no member any more. The link stays until the next change of the members, so that the
    /// node learns of its removal. Later it is told when it calls.
    has_left: bool,
    /// When it left.
    left_us: u64,
    /// When it first called after that, in an older epoch.
    told_us: Option<u64>,
    /// Ends the task that connects.
    _stop: DropGuard,
    socket: Option<(Socket, oneshot::Sender<String>)>,
    outbox: Outbox,
    /// The connection has carried this node's present hello.
    is_introduced: bool,
    /// When it last had a connection, or nothing to send. None: it is new.
    since_us: Option<u64>,
    faulty: Option<FaultyLink>,
}

struct Incoming {
    /// The node that its certificate names. None: it is plaintext.
    certified: Option<NodeId>,
    socket: Socket,
    from: Option<NodeId>,
    hello: Option<Hello>,
    /// The hellos of both sides were compared, and have not changed since.
    is_admitted: bool,
}

impl Peers {
    pub fn new(context: LinkContext) -> Self {
        let (links, incoming, known) = (Vec::new(), Slab::new(), BTreeMap::new());
        Peers {
            context: Arc::new(context),
            links,
            incoming,
            known,
            sent_bytes: 0,
            frozen_us: 0,
            mismatches: BTreeMap::new(),
        }
    }

    /// Before the first link.
    pub fn set_fingerprint(&mut self, fingerprint: u64) {
        Arc::get_mut(&mut self.context).expect("no link shares it yet").fingerprint = fingerprint;
    }

    /// Keeps one link to each other member, given with its address.
    pub fn set_members(&mut self, members: &BTreeMap<NodeId, String>) {
        self.mismatches.retain(|id, _| members.contains_key(id));
        self.links.retain_mut(|link| match members.get(&link.id) {
            Some(address) => {
                link.has_left = false;
                link.address == *address
            }
            None => {
                link.left_us = self.context.clocks.true_us();
                !std::mem::replace(&mut link.has_left, true)
            }
        });
        for (id, address) in members {
            let place = self.links.binary_search_by_key(id, |link| link.id);
            if let (Err(place), true) = (place, *id != self.context.id) {
                let link = self.open(*id, address);
                self.links.insert(place, link);
            }
        }
    }

    fn open(&mut self, id: NodeId, address: &str) -> Link {
        let stop = self.context.ended.child_token();
        let number = self.known.len();
        let known = self.known.entry(id).or_insert_with(|| Known { number, ..Known::default() });
        let (number, reachable) = (known.number, Arc::clone(&known.reachable));
        let (address, context) = (address.to_string(), Arc::clone(&self.context));
        let connector = Connector { to: id, address: address.clone(), reachable, context };
        let stopped = stop.clone();
        tokio::spawn(async move { stopped.run_until_cancelled(connector.run()).await });
        Link {
            id,
            number,
            address,
            has_left: false,
            left_us: 0,
            told_us: None,
            _stop: stop.drop_guard(),
            socket: None,
            is_introduced: false,
            outbox: Outbox::new(Kind::Messages),
            since_us: None,
            faulty: self.context.faults.as_ref().map(|faults| FaultyLink::new(faults, id)),
        }
    }

    fn link(&mut self, id: NodeId) -> Option<&mut Link> {
        let index = self.links.binary_search_by_key(&id, |link| link.id).ok()?;
        Some(&mut self.links[index])
    }

    /// Queues a message for `to`. Drops it if the outbox is full.
    pub fn send(&mut self, to: NodeId, message: Message) {
        let most = self.context.outbox_bytes;
        let Some(link) = self.link(to) else { return };
        if let Some(faulty) = &mut link.faulty
            && !faulty.is_clear()
        {
            return faulty.hold(message);
        }
        match message.class() {
            Class::Control => link.outbox.push_urgent(&message),
            _ if !has_room(link.outbox.bytes(), most, message.data_bytes()) => {
                self.known.entry(to).or_default().dropped += 1;
                // Otherwise the read would keep its place until its deadline.
                if let Message::Found { id, record: Some(_) } | Message::Listed { id, .. } = message
                {
                    self.send(to, Message::Refused { id, reason: Refused::Overloaded });
                }
            }
            _ if size_class(message.data_bytes()) == 0 => link.outbox.push_small(&message),
            _ => link.outbox.push(&message),
        }
    }

    /// Sends what is queued, but may keep the frames for `held` until the next call. Returns the
    /// peers whose connection was lost.
    pub fn flush(&mut self, node: &Node, now: Now, held: Option<NodeId>) -> Vec<NodeId> {
        let mut lost = Vec::new();
        // What was queued before a freeze must not leave with the time after it.
        let before_us = std::mem::replace(&mut self.frozen_us, node.frozen_us());
        let was_frozen = self.frozen_us - before_us > FROZEN_US;
        for link in &mut self.links {
            let known = self.known.entry(link.id).or_default();
            if was_frozen {
                known.dropped += link.outbox.clear();
            }
            let mut stamp = |frame: &mut Batch| {
                known.sent += 1;
                let header = node.header(link.id, now, known.sent);
                let bytes = frame.seal(&(header, self.context.fingerprint)).len() as u64;
                self.sent_bytes += bytes;
                known.bytes += bytes;
            };
            if !link.is_introduced
                && let Some((socket, _)) = link.socket.as_mut().filter(|it| it.0.is_idle())
            {
                let mut frame = Batch::new(Kind::Messages);
                frame.push(&Message::Hello(node.hello().into()));
                stamp(&mut frame);
                socket.send_first(frame);
                link.is_introduced = true;
            }
            if let Some(faulty) = &mut link.faulty {
                faulty.pass(&mut link.outbox, &mut stamp);
            }
            let since_us = *link.since_us.get_or_insert(now.mono_us);
            let sent = match &mut link.socket {
                Some((socket, _)) if held == Some(link.id) => socket.hold(&mut link.outbox, stamp),
                Some((socket, _)) => socket.send(&mut link.outbox, stamp),
                None if link.outbox.is_empty() => Ok(()),
                None if now.mono_us.saturating_sub(since_us) <= STALE_US => continue,
                None => {
                    known.dropped += link.outbox.clear();
                    continue;
                }
            };
            link.since_us = Some(now.mono_us);
            if let Err(error) = sent {
                link.disconnect(&error.to_string());
                lost.push(link.id);
            }
        }
        lost
    }

    pub fn bytes_by_peer(&self) -> BTreeMap<NodeId, u64> {
        self.known.iter().map(|(id, known)| (*id, known.bytes)).collect()
    }

    /// Messages dropped so far, by peer.
    pub fn dropped(&self) -> BTreeMap<NodeId, u64> {
        self.links.iter().map(|link| (link.id, self.known[&link.id].dropped)).collect()
    }

    /// Why some peer takes this node for one of another cluster.
    pub fn refusal(&self) -> Option<&str> {
        self.links.iter().find_map(|link| self.known[&link.id].refusal.as_deref())
    }

    pub fn ids(&self) -> impl Iterator<Item = NodeId> {
        self.links.iter().map(|link| link.id)
    }

    /// When the next frame must be sent that an injected fault delays.
    pub fn next_delayed_send(&self) -> Option<u64> {
        self.links.iter().filter_map(|link| link.faulty.as_ref()?.next()).min()
    }

    /// The number of the link to a peer.
    pub fn number(&mut self, id: NodeId) -> Option<usize> {
        self.link(id).map(|link| link.number)
    }

    /// Whether a node that calls is no member, and does not learn that over its link. That has a
    /// second for it, since a refusal would also end the requests of a node that has just left.
    pub fn is_out_of_touch(&mut self, id: NodeId, is_behind: bool, now_us: u64) -> bool {
        let Some(link) = self.link(id) else { return true };
        let mut is_deaf = || is_behind && now_us > *link.told_us.get_or_insert(now_us) + 1_000_000;
        link.has_left && (link.socket.is_none() || is_deaf())
    }

    /// Takes a new connection of a link.
    pub fn connected(&mut self, Connected { to, stream, lost }: Connected) {
        if let Some(link) = self.link(to) {
            link.socket = Some((Socket::new(stream, Frames::default()), lost));
            link.is_introduced = false;
        }
    }

    /// Reads why a peer closed our connection to it. If the connection is lost, returns the peer,
    /// and the topology if that has removed this node.
    pub fn receive_close(
        &mut self,
        number: usize,
        buffer: &mut [u8],
    ) -> Option<(NodeId, Option<String>)> {
        let link = self.links.iter_mut().find(|link| link.number == number)?;
        let (socket, _) = link.socket.as_mut()?;
        let end = match socket.receive(buffer).and_then(|_| Ok(socket.frames.next_frame()?)) {
            Ok(None) => return None,
            Ok(Some(frame)) if frame.kind == Kind::Told => "it still asks to join".to_string(),
            Ok(Some(frame)) => match frame.open::<String>() {
                Ok((reason, _)) => format!("the peer closed it: {reason}"),
                Err(error) => error.to_string(),
            },
            Err(error) => error.to_string(),
        };
        let topology = end.split_once(REMOVED).map(|(_, it)| it.to_string());
        link.disconnect(if topology.is_some() { "this node has left" } else { &end });
        if end.contains(DIFFERENT) {
            self.known.entry(link.id).or_default().refusal = Some(end);
        }
        Some((link.id, topology))
    }

    /// The slot of the next connection of a peer to us.
    pub fn next_incoming(&self) -> usize {
        self.incoming.vacant_key()
    }

    pub fn accept(&mut self, socket: Socket, certified: Option<NodeId>) {
        self.incoming.insert(Incoming {
            certified,
            socket,
            from: None,
            hello: None,
            is_admitted: false,
        });
    }

    /// Refuses a frame whose sender is not the node that the link's certificate names.
    pub fn check_certificate(&self, slot: usize, from: NodeId) -> io::Result<()> {
        match self.incoming.get(slot).and_then(|it| it.certified) {
            Some(certified) if certified != from => {
                let why = format!("permission denied: {from} has the certificate of {certified}");
                Err(io::Error::new(io::ErrorKind::InvalidData, why))
            }
            _ => Ok(()),
        }
    }

    /// From now on, the certificates of these nodes are refused on all ports.
    pub fn withdraw_certificates(&self, removed: BTreeSet<NodeId>) {
        self.context.security.set_removed(removed);
    }

    /// Refuses a frame with the certificate of a node that has left, whatever epoch it claims. One
    /// that has just left gets as long to finish its requests as one that stops.
    pub fn check_withdrawal(&mut self, slot: usize) -> io::Result<()> {
        let certified = self.incoming.get(slot).and_then(|it| it.certified);
        let Some(id) = certified.filter(|id| self.context.security.has_left(*id)) else {
            return Ok(());
        };
        let now_us = self.context.clocks.true_us();
        match self.link(id) {
            Some(link) if now_us < link.left_us + crate::inbox::DRAIN.as_micros() as u64 => Ok(()),
            _ => Err(crate::access::has_left(id).into()),
        }
    }

    /// Receives once. Returns whether there may be more.
    pub fn receive(&mut self, slot: usize, buffer: &mut [u8]) -> io::Result<bool> {
        self.incoming.get_mut(slot).map_or(Ok(false), |it| it.socket.receive(buffer))
    }

    /// The next frame that was received.
    pub fn next_frame(&mut self, slot: usize) -> io::Result<Option<Frame>> {
        self.incoming.get_mut(slot).map_or(Ok(None), |it| Ok(it.socket.frames.next_frame()?))
    }

    /// Closes a connection of a peer, and says why. Returns who that was.
    pub fn refuse(&mut self, slot: usize, why: &str) -> Option<NodeId> {
        let mut incoming = self.incoming.try_remove(slot)?;
        let mut outbox = Outbox::new(Kind::End);
        outbox.push_frame(Batch::single(Kind::End, &why.to_string()));
        // It may be gone already.
        let _ = incoming.socket.send(&mut outbox, |_| {});
        incoming.from
    }

    /// This node's agreement has changed, so both ends of every connection compare hellos again.
    pub fn introduce_again(&mut self) {
        self.links.iter_mut().for_each(|link| link.is_introduced = false);
        self.incoming.iter_mut().for_each(|(_, incoming)| incoming.is_admitted = false);
    }

    pub fn introduced(&mut self, slot: usize, hello: Hello) {
        if let Some(incoming) = self.incoming.get_mut(slot) {
            (incoming.hello, incoming.is_admitted) = (Some(hello), false);
        }
    }

    pub fn hello(&self, slot: usize) -> Option<&Hello> {
        self.incoming.get(slot)?.hello.as_ref()
    }

    /// Compares the hello of a connection with this node's own, unless that has been done.
    pub fn admit(&mut self, slot: usize, header: &Header, node: &Node) -> Result<(), Mismatch> {
        let Some(incoming) = self.incoming.get_mut(slot).filter(|it| !it.is_admitted) else {
            return Ok(());
        };
        let LinkContext { id, fingerprint, .. } = *self.context;
        let hello = &Hello::new(node.agreement().cloned());
        let own = Own { id, hello, fingerprint, has_data: !node.has_empty_disk() };
        let result = admission::check(&own, header.from, incoming.hello.as_ref());
        incoming.is_admitted = result.is_ok();
        // Another cluster's node may call while the member with the same id is connected.
        let is_linked = |it: &Incoming| it.is_admitted && it.from == Some(header.from);
        let is_member = header.to == id && self.link(header.from).is_some_and(|it| !it.has_left);
        match &result {
            Err(why) if is_member && !self.incoming.iter().any(|(_, it)| is_linked(it)) => {
                self.mismatches.insert(header.from, why.clone())
            }
            _ => self.mismatches.remove(&header.from),
        };
        result
    }

    /// If most members do not match this node, it is the one that is wrong.
    pub fn exclusion(&self) -> Option<&Mismatch> {
        let why = self.mismatches.values().next()?;
        let members = 1 + self.links.iter().filter(|link| !link.has_left).count();
        (2 * self.mismatches.len() > members).then_some(why)
    }

    /// Refuses frames for another node, from a node that has not been a member since this one
    /// started, from one with another configuration, or from one that was not `admitted`.
    pub fn check(
        &mut self,
        slot: usize,
        header: Header,
        fingerprint: u64,
        admitted: Result<(), Mismatch>,
    ) -> io::Result<()> {
        let refused = |why| Err(io::Error::new(io::ErrorKind::InvalidData, why));
        let (from, LinkContext { id, fingerprint: own, .. }) = (header.from, &*self.context);
        if header.to != *id {
            return refused(format!("this is node {id}, not {}", header.to));
        }
        if fingerprint != *own {
            return refused(format!(
                "nodes {from} and {id} {DIFFERENT} ({fingerprint} and \
                 {own}); these settings must be equal: `members`, \
                 `cluster.replication.n`, `cluster.replication.linearizable`, `cluster.keyspaces`, \
                 `cluster.strategies.partitioning`, `cluster.strategies.conflict`, and whether \
                 `sloppy` or `handoff: neighbour` is on. To add a node, leave `members` as it was, \
                 and run `quorate cluster join` on an empty folder"
            ));
        }
        if let Err(why) = admitted {
            return refused(why.to_string());
        }
        let Some(known) = self.known.get_mut(&from) else {
            return refused(format!(
                "node {from} is not in the member list of node {id}. If {from} has left, stop it; \
                 if {id} has lost its disk, move its data folder away, keep it, and restart {id}"
            ));
        };
        if let Some(incoming) = self.incoming.get_mut(slot)
            && incoming.from.replace(from).is_none()
        {
            known.refusal = None;
            known.reachable.notify_one();
        }
        Ok(())
    }
}

impl Link {
    fn disconnect(&mut self, why: &str) {
        if let Some((_, lost)) = self.socket.take() {
            // Nobody listens if the members have changed.
            let _ = lost.send(why.to_string());
        }
    }
}

/// Connects to one peer, again and again.
struct Connector {
    to: NodeId,
    address: String,
    reachable: Arc<Notify>,
    context: Arc<LinkContext>,
}

impl Connector {
    async fn run(self) {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(self.context.seed ^ self.to.0);
        let mut pause = PAUSE_FIRST;
        let mut last_error = String::new();
        loop {
            let begun_us = self.context.clocks.true_us();
            let end = self.connect_once().await.unwrap_or_else(|error| error.to_string());
            // Every attempt ends with an error. The same one is logged only once.
            if end != last_error {
                let (peer, address) = (self.to, &self.address);
                match end.contains(DIFFERENT) {
                    true => tracing::warn!(%peer, %address, "no link: {end}"),
                    false => tracing::info!(%peer, %address, "no link: {end}"),
                }
                last_error = end;
            }
            pause = match self.context.clocks.true_us() - begun_us > 1_000_000 {
                true => PAUSE_FIRST,
                false => (pause * 2).min(PAUSE_MOST),
            };
            let jittered = pause.mul_f64(random.random_range(0.5..1.0));
            tokio::select! {
                () = self.reachable.notified() => pause = PAUSE_FIRST,
                () = tokio::time::sleep(jittered) => {}
            }
        }
    }

    /// Keeps one connection until it is lost, and returns why.
    async fn connect_once(&self) -> io::Result<String> {
        let connector = self.context.security.connector();
        let stream = connector.connect(&self.address, Some(self.to), CONNECT_LIMIT).await?;
        tune(stream.tcp());
        let stream = Stream::adopt(stream)?;
        tracing::debug!(peer = %self.to, "link is up");
        let (lost, was_lost) = oneshot::channel();
        let connected = Connected { to: self.to, stream, lost };
        let stopping = || io::Error::other("the node is stopping");
        self.context.inbox.send(Inbound::Connected(connected)).await.map_err(|_| stopping())?;
        was_lost.await.map_err(|_| stopping())
    }
}
