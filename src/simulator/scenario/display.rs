//! Statements as text: what the parser reads.

use super::lexer::Quoted;
use super::{ClientRequest, DiskFault, Expect, Inspect, Statement};
use crate::text::format_duration;
use crate::world::{Change, Crash, StartOptions};
use quorate_api::Operation;
use quorate_api::keyspace::Keyspace;
use quorate_faults::Link;
use quorate_strategies::NodeId;
use std::fmt::{self, Display, Formatter};

impl Display for Statement {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Statement::Cluster(setup) => setup.fmt(f),
            Statement::Request(request) => request.fmt(f),
            Statement::Tick(us) => write!(f, "tick {}", format_duration(*us as f64)),
            Statement::Settle { within_us } => {
                write!(f, "settle {}", format_duration(*within_us as f64))
            }
            Statement::Network(link) => write!(f, "network{}", Pairs(link)),
            Statement::Direction { from, to, link } => {
                write!(f, "link {from} -> {to}{}", Pairs(link))
            }
            Statement::Partition(groups) => partition(f, groups),
            Statement::Cut { from, to } => write!(f, "cut {from} -> {to}"),
            Statement::Heal => f.write_str("heal"),
            Statement::Hold { from, to } => write!(f, "hold {from} -> {to}"),
            Statement::Release { from, to } => write!(f, "release {from} -> {to}"),
            Statement::Crash { node, how: Crash::Process } => write!(f, "crash {node}"),
            Statement::Crash { node, how: Crash::Kill } => write!(f, "kill {node}"),
            Statement::Crash { node, how: Crash::PowerCut } => write!(f, "power_cut {node}"),
            Statement::Start { node, options } => start(f, *node, options),
            Statement::Change(change) => change.fmt(f),
            Statement::Keyspace { node, keyspace } => {
                write!(f, "keyspace {node} {}", Definition(keyspace))
            }
            Statement::Inspect(Inspect::Keyspaces { node }) => write!(f, "keyspaces {node}"),
            Statement::Resize(factor, change) => {
                write!(f, "resize {}", Quoted(factor.to_string().as_bytes()))?;
                match change.leave.is_empty() {
                    true => change.via.iter().try_for_each(|node| write!(f, " via={node}")),
                    false => write!(f, " {change}"),
                }
            }
            Statement::Pause { node } => write!(f, "pause {node}"),
            Statement::Suspend { node } => write!(f, "suspend {node}"),
            Statement::Resume { node } => write!(f, "resume {node}"),
            Statement::ClockOffset { node, us } => {
                let sign = if *us < 0 { "-" } else { "+" };
                write!(f, "clock {node} offset={sign}{}", format_duration(us.unsigned_abs() as f64))
            }
            Statement::ClockDrift { node, ppm } => write!(f, "clock {node} drift={ppm}ppm"),
            Statement::Disk { node, fault } => disk(f, *node, *fault),
            Statement::Expect(expect) => expect.fmt(f),
            Statement::Inspect(Inspect::Stored { node, key }) => {
                write!(f, "stored {node} {}", Quoted(key))
            }
            Statement::Inspect(Inspect::Status { node }) => write!(f, "status {node}"),
            Statement::Inspect(Inspect::Owners { key }) => write!(f, "owners {}", Quoted(key)),
        }
    }
}

impl Display for Change {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match (self.join, self.leave.is_empty()) {
            (Some(node), true) => write!(f, "join {node}"),
            (Some(node), false) => write!(f, "join {node} replaces"),
            (None, true) => f.write_str("cancel"),
            (None, false) => f.write_str(if self.force { "force_leave" } else { "leave" }),
        }?;
        self.leave.iter().try_for_each(|node| write!(f, " {node}"))?;
        self.via.iter().try_for_each(|node| write!(f, " via={node}"))
    }
}

fn partition(f: &mut Formatter<'_>, groups: &[Vec<NodeId>]) -> fmt::Result {
    f.write_str("partition")?;
    for (index, group) in groups.iter().enumerate() {
        f.write_str(if index == 0 { "" } else { " |" })?;
        group.iter().try_for_each(|node| write!(f, " {node}"))?;
    }
    Ok(())
}

fn start(f: &mut Formatter<'_>, node: NodeId, options: &StartOptions) -> fmt::Result {
    write!(f, "restart {node}")?;
    if options.image {
        f.write_str(" image")?;
    } else if options.empty {
        f.write_str(if options.restored { " restored" } else { " empty" })?;
    }
    options.epoch.map_or(Ok(()), |epoch| write!(f, " epoch={epoch}"))
}

fn disk(f: &mut Formatter<'_>, node: NodeId, fault: DiskFault) -> fmt::Result {
    match fault {
        DiskFault::Slow { us } => write!(f, "disk {node} slow={}", format_duration(us as f64)),
        DiskFault::Flaky { percent } => write!(f, "disk {node} flaky={percent}"),
        DiskFault::Low => write!(f, "disk {node} low"),
        DiskFault::Critical => write!(f, "disk {node} critical"),
        DiskFault::Full => write!(f, "disk {node} full"),
        DiskFault::Free => write!(f, "disk {node} free"),
        DiskFault::Snapshot => write!(f, "disk {node} snapshot"),
        DiskFault::Rot => write!(f, "disk {node} rot"),
    }
}

/// The prefix and the settings of a keyspace.
pub(crate) struct Definition<'a>(pub &'a Keyspace);

impl Display for Definition<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Keyspace { prefix, conflict, linearizable, r, w, ttl_ms, .. } = self.0;
        write!(
            f,
            "{}{}",
            Quoted(prefix.as_bytes()),
            if *linearizable { " linearizable" } else { "" }
        )?;
        if let Some(choice) = conflict {
            let json = serde_json::json!(choice);
            let is_plain = quorate_strategies::Choice::named(choice.name()).as_ref() == Ok(choice);
            let word = json["crdt"]["type"].as_str().or(is_plain.then(|| choice.name()));
            write!(f, " conflict={}", Quoted(word.unwrap_or(&json.to_string()).as_bytes()))?;
        }
        r.iter().try_for_each(|level| write!(f, " r={level}"))?;
        w.iter().try_for_each(|level| write!(f, " w={level}"))?;
        ttl_ms.iter().try_for_each(|ms| write!(f, " ttl={}", format_duration(*ms as f64 * 1e3)))
    }
}

/// A link's fields that differ from the default.
struct Pairs<'a>(&'a Link);

impl Display for Pairs<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Link { delay, loss, duplicate, ordered, reorder, bytes_per_s } = self.0;
        write!(f, " delay={}", Quoted(delay.to_string().as_bytes()))?;
        for (name, share) in [("loss", loss), ("duplicate", duplicate), ("reorder", reorder)] {
            if *share > 0.0 {
                write!(f, " {name}={share}")?;
            }
        }
        if !ordered {
            f.write_str(" ordered=false")?;
        }
        bytes_per_s.map_or(Ok(()), |bytes| write!(f, " bytes_per_s={bytes}"))
    }
}

impl ClientRequest {
    pub(crate) fn verb(&self) -> &'static str {
        match self.operation {
            Operation::Get => "get",
            Operation::GetNewest => "get_newest",
            Operation::Set(ref change) if change.remove.is_empty() => "set_add",
            Operation::Set(_) => "set_remove",
            Operation::Put { .. } => "put",
            Operation::Delete => "delete",
            Operation::Scan(_) => "scan",
            Operation::Atomic(_) | Operation::Sum(_) => "atomic",
            Operation::Guarded(_) => "guarded",
            Operation::Restore(_) if self.operation == super::rollback() => "rollback",
            Operation::Restore(_) => "restore",
            Operation::Increment(_) => "add",
        }
    }

    /// The key, and the value or the amount.
    pub(crate) fn arguments(&self) -> String {
        let key = Quoted(&self.key);
        match &self.operation {
            Operation::Get | Operation::GetNewest | Operation::Delete | Operation::Guarded(_) => {
                key.to_string()
            }
            Operation::Set(change) => {
                let all = change.add.iter().chain(&change.remove);
                all.fold(key.to_string(), |line, it| format!("{line} {}", Quoted(it.as_bytes())))
            }
            Operation::Atomic(atomic) => format!("{key} {}", super::atomic::text(atomic)),
            Operation::Restore(_) if self.operation == super::restore() => key.to_string(),
            Operation::Restore(_) if self.operation == super::rollback() => key.to_string(),
            Operation::Restore(record) => format!("{key} {}", Quoted(record.bytes())),
            Operation::Scan(scan) => {
                let given = [
                    ("prefix", &scan.prefix),
                    ("start", &scan.start),
                    ("end", &scan.end),
                    ("from", &self.key),
                ];
                let given = given.into_iter().filter(|(_, bytes)| !bytes.is_empty());
                let given: String =
                    given.map(|(name, it)| format!("{name}={} ", Quoted(it))).collect();
                let partial = if scan.partial { " partial=on" } else { "" };
                format!("{given}limit={} detail={}{partial}", scan.limit, scan.detail.name())
            }
            Operation::Put { value, .. } => format!("{key} {}", Quoted(value)),
            Operation::Increment(amount) => format!("{key} {amount}"),
            Operation::Sum(amount) => format!("{key} increment {amount}"),
        }
    }
}

impl Display for ClientRequest {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.verb(), self.node, self.arguments())?;
        if let Some(level) = self.level {
            write!(f, " level={level}")?;
        }
        if let Some(name) = &self.name {
            write!(f, " as={}", Quoted(name.as_bytes()))?;
        }
        if let Some(name) = &self.context {
            write!(f, " context={}", Quoted(name.as_bytes()))?;
        }
        if let Operation::Put { ttl_ms: Some(ttl_ms), .. } = self.operation {
            write!(f, " ttl={}", format_duration(ttl_ms as f64 * 1e3))?;
        }
        if let Some(timeout_ms) = self.timeout_ms {
            write!(f, " timeout={}", format_duration(f64::from(timeout_ms) * 1e3))?;
        }
        if self.retries > 0 {
            write!(f, " retries={}", self.retries)?;
        }
        f.write_str(if self.background { " &" } else { "" })
    }
}

impl Display for Expect {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Expect::Stored { node, key, values } if values.is_empty() => {
                write!(f, "expect {node} holds {} nothing", Quoted(key))
            }
            Expect::Stored { node, key, values } => {
                write!(f, "expect {node} holds {}", Quoted(key))?;
                values.iter().try_for_each(|value| write!(f, " {}", Quoted(value)))
            }
            Expect::Health { node, peer, is } => write!(f, "expect {node} sees {peer} {is}"),
            Expect::Agree { key } => write!(f, "expect replicas agree {}", Quoted(key)),
        }
    }
}
