//! An optional model of a node's event loop: a fixed time for each message, and the queues before
//! it.
//!
//! ```text
//!   requests of clients ─► queue ─► refused as overloaded, by the rules of the server
//!                                └┬► CPU ─► node
//!   packets of peers ────► queue ─┘
//! ```
//!
//! Both are taken in the order of their arrival. The server lets no flood of requests hold up its
//! peers for longer than [`ROUND_US`]. So here, after a request that has waited so long, the
//! packets that are there overtake all other requests.
//!
//! # Caveats
//!
//! * A refusal takes no time, and a message takes as long in a batch as alone.
//! * All clients of a node count as one connection.
//! * The queue of packets has no bound. [`crate::SimStats::late_packets`] tells when that matters.

use super::{ProcessEvent, SimOutput, World, index};
use crate::network::Packet;
use quorate_api::overload::{
    ROUND_US, UNFINISHED_WRITES_MAX_BYTES, UnfinishedWrites, check_age, check_share, write_bytes,
};
use quorate_api::{Failure, Reply, Request};
use quorate_protocol::ClientTag;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, VecDeque};

/// What waits for the CPU of one process.
#[derive(Default)]
pub(crate) struct Cpu {
    requests: VecDeque<Waiting<(ClientTag, Request)>>,
    packets: VecDeque<Waiting<Packet>>,
    arrivals: u64,
    /// A [`ProcessEvent::Worked`] is to come.
    is_busy: bool,
    current: Option<Job>,
    /// So many packets come before the next request.
    overtaking: usize,
    /// The requests that it has taken and not answered, with their bytes; and the sum of those.
    unfinished: BTreeMap<ClientTag, usize>,
    unfinished_bytes: usize,
}

struct Waiting<T> {
    number: u64,
    since_us: u64,
    what: T,
}

enum Job {
    Request(ClientTag, Request),
    Packet(Packet),
}

impl Cpu {
    pub fn backlog(&self) -> usize {
        self.requests.len() + self.packets.len()
    }

    fn arrival<T>(&mut self, since_us: u64, what: T) -> Waiting<T> {
        self.arrivals += 1;
        Waiting { number: self.arrivals, since_us, what }
    }

    /// The next job, and when it has arrived.
    fn next(&mut self) -> Option<(Job, u64)> {
        let packet = self.packets.front().map_or(u64::MAX, |it| it.number);
        if self.overtaking == 0 && self.requests.front().is_some_and(|it| it.number < packet) {
            let Waiting { since_us, what: (tag, request), .. } = self.requests.pop_front()?;
            return Some((Job::Request(tag, request), since_us));
        }
        self.overtaking = self.overtaking.saturating_sub(1);
        self.packets.pop_front().map(|it| (Job::Packet(it.what), it.since_us))
    }
}

impl World {
    /// From now on, each client request and peer message keeps its receiver busy for this long, and
    /// nodes refuse the requests that an overloaded server refuses. They do that with 0, too: after
    /// a pause, or with too many unfinished requests.
    pub fn set_cpu_us_per_message(&mut self, cpu_us: u64) {
        self.cpu_us_per_message = Some(cpu_us);
    }

    pub(super) fn packet_arrives(&mut self, packet: Packet) {
        let (node, now_us) = (packet.header.to, self.now_us);
        let takes_time = self.cpu_us_per_message > Some(0);
        let Some(cpu) = self.cpu(node).filter(|_| takes_time) else { return self.deliver(packet) };
        let waiting = cpu.arrival(now_us, packet);
        cpu.packets.push_back(waiting);
        self.work(node);
    }

    pub(super) fn request_arrives(&mut self, node: NodeId, tag: ClientTag, request: Request) {
        let (now_us, is_modelled) = (self.now_us, self.cpu_us_per_message.is_some());
        let Some(cpu) = self.cpu(node).filter(|_| is_modelled) else {
            return self.dispatch(node, ProcessEvent::Request { tag, request });
        };
        let waiting = cpu.arrival(now_us, (tag, request));
        cpu.requests.push_back(waiting);
        self.work(node);
    }

    /// The time of the current job is over, or a pause has ended.
    pub(super) fn worked(&mut self, node: NodeId) {
        let Some(cpu) = self.cpu(node) else { return };
        cpu.is_busy = false;
        if let Some(job) = cpu.current.take() {
            self.hand_over(node, job);
        }
        self.work(node);
    }

    /// A reply leaves the cluster.
    pub(super) fn note_reply(&mut self, node: NodeId, tag: ClientTag) {
        if let Some(cpu) = self.cpu(node) {
            cpu.unfinished_bytes -= cpu.unfinished.remove(&tag).unwrap_or(0);
        }
    }

    fn cpu(&mut self, node: NodeId) -> Option<&mut Cpu> {
        self.machines[index(node)].process.as_mut().map(|it| &mut it.cpu)
    }

    /// Takes jobs until one needs time.
    fn work(&mut self, node: NodeId) {
        let (cpu_us, is_paused) = (self.cpu_us_per_message.unwrap_or(0), self.is_paused(node));
        while let Some(cpu) = self.cpu(node).filter(|it| !it.is_busy) {
            if is_paused {
                cpu.is_busy = true;
                return self.dispatch(node, ProcessEvent::Worked);
            }
            let Some((mut job, since_us)) = cpu.next() else { return };
            let age_us = self.now_us - since_us;
            let Some(messages) = self.begin(node, &mut job, age_us) else {
                continue;
            };
            match self.cpu(node).filter(|_| cpu_us * messages > 0) {
                None => self.hand_over(node, job),
                Some(cpu) => {
                    if matches!(job, Job::Request(..)) && age_us >= ROUND_US {
                        cpu.overtaking = cpu.packets.len();
                    }
                    (cpu.is_busy, cpu.current) = (true, Some(job));
                    self.schedule(self.now_us + cpu_us * messages, node, ProcessEvent::Worked);
                }
            }
        }
    }

    /// How many messages a job has. None: it is a request, and was refused.
    fn begin(&mut self, node: NodeId, job: &mut Job, age_us: u64) -> Option<u64> {
        let age_ms = u32::try_from(age_us / 1_000).unwrap_or(u32::MAX);
        let (tag, request) = match job {
            Job::Request(tag, request) => (*tag, request),
            Job::Packet(packet) => {
                let limit_ms = self.node(node).map_or(u32::MAX, |it| it.usual_timeout_ms());
                // After a pause, packets are late on real nodes, too.
                let behind = self.cpu(node).map_or(0, |it| it.packets.len()) as u64;
                let backlog_ms = behind * self.cpu_us_per_message.unwrap_or(0) / 1_000;
                self.stats.late_packets +=
                    u64::from(backlog_ms.min(age_ms.into()) > limit_ms.into());
                return Some(packet.messages.len() as u64);
            }
        };
        let Err(failure) = self.admit(node, tag, request, age_ms) else { return Some(1) };
        self.stats.shed_requests += 1;
        self.clients.remove(&tag);
        self.outputs.push_back(SimOutput::Reply { tag, node, reply: Reply::Failed(failure) });
        None
    }

    /// The server's checks, in its order.
    fn admit(
        &mut self,
        id: NodeId,
        tag: ClientTag,
        request: &mut Request,
        age_ms: u32,
    ) -> Result<(), Failure> {
        let Some(process) = &mut self.machines[index(id)].process else { return Ok(()) };
        let (node, cpu) = (&process.node, &mut process.cpu);
        let waiting = cpu.unfinished.len();
        check_share(waiting + 1, node.in_flight_limit().saturating_sub(waiting))?;
        if age_ms > 0 {
            check_age(request, age_ms, node.timeout_ms(request))?;
        }
        let bytes = write_bytes(request);
        if !request.operation.is_read() {
            let unfinished = UnfinishedWrites {
                bytes: cpu.unfinished_bytes + bytes,
                most_bytes: node.limits().queue_bytes(UNFINISHED_WRITES_MAX_BYTES),
                usual_timeout_ms: node.usual_timeout_ms(),
            };
            unfinished.check(request, bytes)?;
        }
        cpu.unfinished_bytes += bytes;
        cpu.unfinished_bytes -= cpu.unfinished.insert(tag, bytes).unwrap_or(0);
        Ok(())
    }

    fn hand_over(&mut self, node: NodeId, job: Job) {
        match job {
            Job::Request(tag, request) => {
                self.dispatch(node, ProcessEvent::Request { tag, request })
            }
            Job::Packet(packet) => self.deliver(packet),
        }
    }
}
