//! Lists the events that have not happened yet. A scenario shows this list in its error message
//! when the cluster does not become idle.

use super::{ProcessEvent, SimEvent, World, index};
use crate::network::Packet;
use crate::text::format_ms;
use quorate_api::Message;
use quorate_protocol::Timer;
use quorate_protocol::storage::client_key;

impl World {
    /// How many events wait for their time.
    pub fn scheduled(&self) -> usize {
        self.queue.count()
    }

    /// One line for each pending event. First come the events in the queue, in the order of their
    /// times. Then come the packets that the network holds back, and the events for paused nodes.
    /// Heartbeats and gossip are left out, since they never end.
    pub fn pending(&self) -> Vec<String> {
        let line = |(at_us, event): (u64, &SimEvent)| {
            let text = self.describe_event(event)?;
            Some(format!("{} ms  {text}", format_ms(at_us as i64)))
        };
        let mut lines: Vec<String> = self.queue.pending().into_iter().filter_map(line).collect();
        let held = self.network.held().filter_map(describe_packet);
        lines.extend(held.map(|packet| format!("held back  {packet}")));
        for id in self.ids() {
            let process = self.machines[index(id)].process.as_ref();
            let deferred = process.and_then(|process| process.paused.as_ref());
            let deferred = deferred.into_iter().flatten().filter_map(|it| self.describe_event(it));
            lines.extend(deferred.map(|text| format!("{id} is paused  {text}")));
        }
        lines
    }

    /// Returns None for heartbeats and gossip, and for events of a process that has ended.
    fn describe_event(&self, event: &SimEvent) -> Option<String> {
        let (node, event) = match event {
            SimEvent::Deliver(packet) => return describe_packet(packet),
            SimEvent::Start(node) => return Some(format!("{node} starts")),
            SimEvent::Order(_) | SimEvent::Consent => return None,
            SimEvent::Process { node, pid, event } => {
                (node, Some(event).filter(|_| self.runs(*node, *pid))?)
            }
        };
        Some(match event {
            ProcessEvent::Loaded { key, .. } => {
                format!("{node} finishes reading {}", client_key(key).escape_ascii())
            }
            ProcessEvent::Change(_) | ProcessEvent::Resize(..) => {
                format!("{node} is asked to change the topology")
            }
            ProcessEvent::Scanned(_) => {
                format!("{node} finishes a scan")
            }
            ProcessEvent::CreateKeyspace(_) => format!("{node} is asked to create a keyspace"),
            ProcessEvent::Order(order) => format!("{node} is told: {order}"),
            ProcessEvent::Prepared(_) => format!("{node} has computed the results of programs"),
            ProcessEvent::Placed(_) => format!("{node} has computed a placement"),
            ProcessEvent::BlockJob(job) => format!("{node} does {job:?}"),
            ProcessEvent::BlockResult { .. } => format!("{node} finishes a job on blocks"),
            ProcessEvent::Seek => format!("{node} looks for its cluster"),
            ProcessEvent::Space => format!("{node} looks at its free space"),
            ProcessEvent::Worked => format!("{node} works on its queue"),
            ProcessEvent::Committed => format!("{node} finishes a commit"),
            ProcessEvent::Synced => format!("{node} synchronises its disk"),
            ProcessEvent::Timer(Timer::Sweep) => format!("{node} checks its deadlines"),
            ProcessEvent::Timer(_) => return None,
            ProcessEvent::Disconnected(peer) => format!("{node} loses its connection to {peer}"),
            ProcessEvent::Request { tag, .. } => format!("{node} receives client request {tag}"),
        })
    }
}

/// Returns None if the packet has only heartbeats and gossip.
fn describe_packet(packet: &Packet) -> Option<String> {
    let messages: Vec<String> = packet.messages.iter().filter_map(describe_message).collect();
    let (from, to) = (packet.header.from, packet.header.to);
    (!messages.is_empty()).then(|| format!("{from} -> {to}: {}", messages.join(", ")))
}

/// Returns None for heartbeats and gossip.
fn describe_message(message: &Message) -> Option<String> {
    Some(match message {
        Message::Apply { request, .. } => format!("apply {}", request.key.escape_ascii()),
        Message::Merge { request, .. } => format!("merge {}", request.key.escape_ascii()),
        Message::Read { request } => format!("read {}", request.key.escape_ascii()),
        Message::Prepare { request, .. } => format!("prepare {}", request.key.escape_ascii()),
        Message::Accept { request, .. } => format!("accept {}", request.key.escape_ascii()),
        Message::Relay { request, .. } => format!("relay {}", request.key.escape_ascii()),
        Message::Relayed { owner, .. } => format!("reply of {owner}, relayed"),
        Message::FetchMissing { .. } => "fetch records that the sender lacks".to_string(),
        Message::Applied { .. } => "reply to apply".to_string(),
        Message::Stored { .. } => "reply: stored".to_string(),
        Message::Found { .. } => "reply to read".to_string(),
        Message::Refused { reason, .. } => format!("refused, {reason}"),
        Message::Fetch { .. } => "fetch records that the sender owns".to_string(),
        Message::Fetched { records, .. } => format!("reply to fetch: {} records", records.len()),
        Message::AskEpoch { epoch, .. } => format!("ask whether it is in epoch {epoch}"),
        Message::List(request) => format!("list {} records", request.limit),
        Message::Listed { records, .. } => format!("reply to list: {} records", records.len()),
        Message::InEpoch { .. } => "reply: in that epoch".to_string(),
        Message::ReadSynced { request } => format!("sync and read {}", request.key.escape_ascii()),
        Message::Collect { request, .. } => format!("collect {}", request.key.escape_ascii()),
        Message::Compare { .. } => "compare records".to_string(),
        Message::Records { lacks: true, .. } => "hashes of records that it lacks".to_string(),
        Message::Records { .. } => "hashes of records".to_string(),
        Message::Vote(_) => "Vote".to_string(),
        Message::Intent(_) => "Intent".to_string(),
        Message::Measured(_) => "Measured".to_string(),
        Message::Hashes(_) => "Hashes".to_string(),
        Message::Load(_) => "Load".to_string(),
        Message::Probe(_) => "Probe".to_string(),
        Message::AskBlock(_) => "AskBlock".to_string(),
        Message::Block(_) => "Block".to_string(),
        // Those of the class `Control` are always on their way.
        _ => return None,
    })
}
