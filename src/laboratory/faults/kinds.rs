//! What an experiment's YAML says of faults: one struct for each kind, every field with its unit.

use super::random::Random;
use super::target::Node;
use quorate_faults::{ClockFault, Delay, DiskFault, Link, MessageKind};
use quorate_report::trial::FaultWindow;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A fault to inject. Times are seconds from the start of the measured phase.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Fault {
    /// Suspend the process with SIGSTOP and resume it with SIGCONT, once or periodically.
    Pause(Pause),
    /// Kill the process with SIGKILL, and optionally restart it.
    Kill(Kill),
    /// Stop the node gracefully with SIGTERM. A simulated node is killed.
    Stop(Kill),
    /// Partition the network between nodes. Clients still reach all nodes.
    Partition(Partition),
    /// Delay, drop, duplicate or reorder messages between nodes.
    Link(LinkTrouble),
    /// Make a disk slow, full or faulty, or make it ignore fsync.
    Disk(DiskTrouble),
    /// Add clock offset or drift.
    Clock(ClockTrouble),
    /// Throttle a process by suspending it for part of every 20 ms.
    Cpu(CpuTrouble),
    /// Add a node. The fault lasts until it has received its data.
    Join(Join),
    /// Remove a node. The fault lasts until its data has moved.
    Leave(Leave),
    /// Generate a schedule from a seed. `--dry-run` prints it, and `spec.yaml` records it.
    Random(Random),
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Pause {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Time of the first pause.
    #[serde(default, alias = "first_at_s")]
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration.
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: f64,
    /// Time between the starts of pauses. Default: one pause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub every_s: Option<f64>,
    /// Maximum random delay of each pause. `measure: [detection]` requires at least one heartbeat
    /// interval, so that pauses are not in phase with heartbeats.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schemars(range(min = 0, max = 86_400))]
    pub jitter_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Kill {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Time of the first kill.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Time from each kill to the restart. Default: no restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub restart_after_s: Option<f64>,
    /// Time between kills. Default: one kill.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub every_s: Option<f64>,
    /// Maximum delay of each kill. Delays are evenly spaced over this range from a random offset.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schemars(range(min = 0, max = 86_400))]
    pub jitter_s: f64,
    /// Restart with an empty disk. The fault lasts until the node has recovered its data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub loses_disk: bool,
    /// Simulate a power failure: all unsynced writes are lost.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub loses_power: bool,
}

fn is_zero(number: &f64) -> bool {
    *number == 0.0
}

/// A sequence with this step, modulo 1, leaves no gap and no heap (Weyl 1916): the golden ratio.
const EVENLY: f64 = 0.618_033_988_749_894_9;

impl Pause {
    /// A kill that has the same times.
    pub fn as_kill(&self) -> Kill {
        let Pause { node, every_s, for_s, at_s, jitter_s } = *self;
        let restart_after_s = Some(for_s);
        Kill {
            node,
            at_s,
            restart_after_s,
            every_s,
            jitter_s,
            loses_disk: false,
            loses_power: false,
        }
    }
}

impl Kill {
    /// When it is killed, in seconds since the measured phase of `measure_s` began.
    pub fn times_s(self, measure_s: f64, seed: u64) -> impl Iterator<Item = f64> {
        let (first, every, jitter_s) = (self.at_s, self.every_s, self.jitter_s);
        let drawn = SplitMix64::seed_from_u64(seed ^ u64::from(*self.node.numbers().start()))
            .random::<f64>();
        let late_s = move |n: u32| jitter_s * (drawn + f64::from(n) * EVENLY).fract();
        let kills = if every.is_some() { u32::MAX } else { 1 };
        let times =
            (0..kills).map(move |n| first + f64::from(n) * every.unwrap_or_default() + late_s(n));
        times.take_while(move |at_s| *at_s < measure_s)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Partition {
    pub shape: Shape,
    /// The node used by the shapes `node`, `one_way` and `bridge`.
    #[serde(default = "first")]
    pub node: Node,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

fn first() -> Node {
    Node::Number(1)
}

/// Which links are cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Shape {
    /// Separate the first half of the nodes, rounded down, from the rest.
    Halves,
    /// Isolate one node or data centre.
    Node,
    /// Drop the outgoing messages of one node or data centre.
    OneWay,
    /// Split the cluster in two, with one node connected to both halves.
    Bridge,
    /// Connect each node only to its ring neighbours, so that each sees a different majority.
    MajorityRing,
}

/// Without `node`, `from` and `to`: all links between nodes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkTrouble {
    /// All links of this node, in both directions. For a data centre, its external links.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<Node>,
    /// Links that begin at this node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Node>,
    /// Links that end at this node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<Node>,
    /// Affect only this message type. Default: all, including heartbeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub messages: Option<MessageKind>,
    /// Added one-way delay. Use a distribution for jitter.
    #[serde(default = "no_delay")]
    pub delay: Delay,
    /// Probability that a message batch is lost.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub loss: f64,
    /// Probability that a batch arrives twice.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub duplicate: f64,
    /// Probability that a batch is reordered.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub reorder: f64,
    /// A late message holds up those behind it, as in TCP.
    #[serde(default = "yes")]
    pub ordered: bool,
    /// Bandwidth per link. Default: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub bytes_per_s: Option<u64>,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

fn no_delay() -> Delay {
    Link::PERFECT.delay
}

fn yes() -> bool {
    true
}

impl LinkTrouble {
    /// Of all links of a node, which do not suffer yet.
    pub fn of(node: Node, at_s: f64, for_s: Option<f64>) -> LinkTrouble {
        let Link { delay, loss, duplicate, ordered, reorder, bytes_per_s } = Link::PERFECT;
        let (node, from, to, messages) = (Some(node), None, None, None);
        LinkTrouble {
            node,
            from,
            to,
            messages,
            delay,
            loss,
            duplicate,
            ordered,
            reorder,
            bytes_per_s,
            at_s,
            for_s,
        }
    }

    pub fn link(&self) -> Link {
        let LinkTrouble { delay, loss, duplicate, ordered, reorder, bytes_per_s, .. } = *self;
        Link { delay, loss, duplicate, ordered, reorder, bytes_per_s }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DiskTrouble {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Delay added to each file read and fsync, including page cache hits. Only the engine's own
    /// cache avoids it; simulated nodes have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slow: Option<Delay>,
    /// Write rate limit per file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 10_000))]
    pub bytes_per_s: Option<u64>,
    /// Fail every write with "no space". The node stays read-only until restarted.
    #[serde(default)]
    pub full: bool,
    /// Probability of an I/O error. After a failed write the node stays read-only until restarted.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub errors: f64,
    /// Ignore fsync, so that killing the node loses the writes made during the fault.
    #[serde(default)]
    pub ignores_syncs: bool,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

impl DiskTrouble {
    pub fn disk(&self) -> DiskFault {
        let DiskTrouble { slow, bytes_per_s, full, errors, ignores_syncs, .. } = *self;
        DiskFault { slow, bytes_per_s, full, errors, ignores_syncs }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClockTrouble {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Wall clock offset; negative values set it behind.
    #[serde(default)]
    #[schemars(range(min = -86_400_000, max = 86_400_000))]
    pub ahead_ms: i64,
    /// Drift of the wall clock and timers in parts per million; negative values slow them. Models a
    /// faulty oscillator, not NTP slewing.
    #[serde(default)]
    #[schemars(range(min = -500_000, max = 500_000))]
    pub drift_ppm: i32,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

impl ClockTrouble {
    pub fn clock(&self) -> ClockFault {
        ClockFault { ahead_ms: self.ahead_ms, drift_ppm: self.drift_ppm }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Join {
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Leave {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Start time; postponed until any earlier membership change has finished.
    #[schemars(range(min = 0))]
    pub at_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CpuTrouble {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Fraction of time that the process may run.
    #[schemars(range(min = 0.01, max = 0.99))]
    pub share: f64,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

impl Fault {
    /// Its name in results.
    pub fn what(&self) -> String {
        if self.cuts_power() {
            return FaultWindow::POWER_CUT.to_string();
        }
        let Fault::Disk(disk) = self else { return self.kind().to_string() };
        let troubles = [
            (disk.slow.is_some(), " slow"),
            (disk.bytes_per_s.is_some(), " throttled"),
            (disk.full, " full"),
            (disk.errors > 0.0, " failing"),
            (disk.ignores_syncs, " lying"),
        ];
        troubles.iter().filter(|it| it.0).fold(self.kind().to_string(), |all, it| all + it.1)
    }

    /// The word in YAML.
    pub fn kind(&self) -> &'static str {
        match self {
            Fault::Pause(_) => "pause",
            Fault::Kill(_) => "kill",
            Fault::Stop(_) => "stop",
            Fault::Partition(_) => "partition",
            Fault::Link(_) => "link",
            Fault::Disk(_) => "disk",
            Fault::Clock(_) => "clock",
            Fault::Cpu(_) => "cpu",
            Fault::Join(_) => "join",
            Fault::Leave(_) => "leave",
            Fault::Random(_) => "random",
        }
    }

    /// What it hits, in few words.
    pub fn target(&self) -> String {
        match self {
            Fault::Pause(Pause { node, .. })
            | Fault::Kill(Kill { node, .. })
            | Fault::Stop(Kill { node, .. })
            | Fault::Disk(DiskTrouble { node, .. })
            | Fault::Clock(ClockTrouble { node, .. })
            | Fault::Leave(Leave { node, .. })
            | Fault::Cpu(CpuTrouble { node, .. }) => node.to_string(),
            Fault::Join(_) => "new node".to_string(),
            Fault::Partition(Partition { shape, node, .. }) => match shape {
                Shape::Halves => "halves".to_string(),
                Shape::Node => node.to_string(),
                Shape::OneWay => format!("from {node}"),
                Shape::Bridge => format!("bridge {node}"),
                Shape::MajorityRing => "ring".to_string(),
            },
            Fault::Link(LinkTrouble { node, from, to, .. }) => match (node, from, to) {
                (Some(node), ..) => node.to_string(),
                (_, Some(from), Some(to)) => format!("{from} to {to}"),
                (_, Some(from), None) => format!("from {from}"),
                (_, None, Some(to)) => format!("to {to}"),
                (None, None, None) => "all".to_string(),
            },
            Fault::Random(_) => String::new(),
        }
    }

    /// The process that it stops or ends.
    pub fn process(&self) -> Option<Node> {
        match self {
            Fault::Pause(pause) => Some(pause.node),
            Fault::Kill(kill) | Fault::Stop(kill) => Some(kill.node),
            Fault::Cpu(cpu) => Some(cpu.node),
            Fault::Leave(leave) => Some(leave.node),
            _ => None,
        }
    }

    /// Every node that it names.
    pub fn nodes_mut(&mut self) -> Vec<&mut Node> {
        match self {
            Fault::Pause(pause) => vec![&mut pause.node],
            Fault::Kill(kill) | Fault::Stop(kill) => vec![&mut kill.node],
            Fault::Partition(partition) => vec![&mut partition.node],
            Fault::Disk(disk) => vec![&mut disk.node],
            Fault::Clock(clock) => vec![&mut clock.node],
            Fault::Cpu(cpu) => vec![&mut cpu.node],
            Fault::Leave(leave) => vec![&mut leave.node],
            Fault::Link(link) => {
                [&mut link.node, &mut link.from, &mut link.to].into_iter().flatten().collect()
            }
            Fault::Join(_) | Fault::Random(_) => Vec::new(),
        }
    }

    pub fn cuts_power(&self) -> bool {
        matches!(self, Fault::Kill(kill) if kill.loses_power)
    }

    /// Whether data moves between nodes because of it. It lasts as long as that takes.
    pub fn moves_data(&self) -> bool {
        match self {
            Fault::Join(_) | Fault::Leave(_) => true,
            Fault::Kill(kill) | Fault::Stop(kill) => kill.loses_disk,
            _ => false,
        }
    }

    /// Whether nodes bring it about themselves when they are told to: all but signals.
    pub fn needs_orders(&self) -> bool {
        self.process().is_none() && !self.moves_data()
    }
}
