//! What an experiment's YAML says of faults: one struct for each kind, every field with its unit.

use super::random::Random;
use super::target::Node;
use quorate_faults::{ClockFault, Delay, DiskFault, Link, MessageKind};
use quorate_report::trial::FaultWindow;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Something that is done to nodes, links, disks or clocks. Times are seconds since the measured
/// phase began.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Fault {
    /// The node's process is stopped (SIGSTOP) and goes on (SIGCONT), once or again and again.
    Pause(Pause),
    /// The node's process is killed (SIGKILL), and stays dead unless a restart is asked for.
    Kill(Kill),
    /// The node is asked to stop (SIGTERM): it answers open requests first. A simulated one is
    /// killed.
    Stop(Kill),
    /// Nodes do not reach each other. Clients reach all of them.
    Partition(Partition),
    /// Links between nodes are slow or lose messages.
    Link(LinkTrouble),
    /// A node's disk is slow, full, failing or lying.
    Disk(DiskTrouble),
    /// A node's clocks are off.
    Clock(ClockTrouble),
    /// A node's processor is slow: its process is stopped for a part of every 20 ms.
    Cpu(CpuTrouble),
    /// One more node joins the cluster. Lasts until it has all that it owns.
    Join(Join),
    /// A node leaves the cluster. Lasts until the others have its data.
    Leave(Leave),
    /// A schedule that a seed draws. `--dry-run` prints it, and the run keeps it.
    Random(Random),
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Pause {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Of the first pause.
    #[serde(default, alias = "first_at_s")]
    #[schemars(range(min = 0))]
    pub at_s: f64,
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: f64,
    /// From the start of one pause to the start of the next. None: it pauses once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub every_s: Option<f64>,
    /// Each pause comes later than that by up to so much. Without it, all may come at one moment
    /// between two heartbeats, so `measure: [detection]` needs a heartbeat interval here.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schemars(range(min = 0, max = 86_400))]
    pub jitter_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Kill {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Of the first kill.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// The node is started again on its data so long after each kill. None: it stays dead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub restart_after_s: Option<f64>,
    /// From one kill to the next. None: it is killed once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub every_s: Option<f64>,
    /// Each kill comes later than that by up to so much: evenly spread over the kills, from a place
    /// that the seed draws.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schemars(range(min = 0, max = 86_400))]
    pub jitter_s: f64,
    /// It starts again without its data, as on a new disk. Lasts until the others have given it all
    /// that it owns.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub loses_disk: bool,
    /// Its machine loses power, and with it all that the engine has not synchronised.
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
    /// The node that `node`, `one_way` and `bridge` are about.
    #[serde(default = "first")]
    pub node: Node,
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// None: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

fn first() -> Node {
    Node::Number(1)
}

/// Who does not reach whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Shape {
    /// The first half of the nodes, rounded down, and the other nodes.
    Halves,
    /// One node, or one data centre, and all others.
    Node,
    /// Nobody hears one node, or one data centre, which hears everybody.
    OneWay,
    /// Two halves that only one node reaches.
    Bridge,
    /// Nodes in a ring: each reaches its neighbours, a majority with itself, and no two the same.
    MajorityRing,
}

/// Without `node`, `from` and `to`: all links between nodes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkTrouble {
    /// All links of this node, in both directions. Of a data centre, those to other ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<Node>,
    /// Links that begin at this node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Node>,
    /// Links that end at this node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<Node>,
    /// Only messages of this kind. None: all, heartbeats included.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub messages: Option<MessageKind>,
    /// Added to what a message takes. A distribution is jitter.
    #[serde(default = "no_delay")]
    pub delay: Delay,
    /// Probability that messages that travel together are lost.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub loss: f64,
    /// Probability that they arrive twice.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub duplicate: f64,
    /// Probability that others overtake them.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub reorder: f64,
    /// A late message holds up those behind it, as in TCP.
    #[serde(default = "yes")]
    pub ordered: bool,
    /// Of each link. None: without limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub bytes_per_s: Option<u64>,
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// None: until the measured phase ends.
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
    /// Each read from a file and each synchronisation takes so much longer. Only the engine's own
    /// cache spares a read that; the page cache does not. Simulated nodes have no cache.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slow: Option<Delay>,
    /// Each file is written at most so fast.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 10_000))]
    pub bytes_per_s: Option<u64>,
    /// Every write fails, as without space. The node takes no more writes until it is restarted.
    #[serde(default)]
    pub full: bool,
    /// Probability that an access fails. After a failed write the node takes no more of them until
    /// it is restarted.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub errors: f64,
    /// Synchronisations do nothing: what is written meanwhile is lost if the node is killed.
    #[serde(default)]
    pub ignores_syncs: bool,
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// None: until the measured phase ends.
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
    /// The wall clock is ahead by so much; negative: behind.
    #[serde(default)]
    #[schemars(range(min = -86_400_000, max = 86_400_000))]
    pub ahead_ms: i64,
    /// Wall clock and timers gain so many parts per million; negative: they lose them. That is a
    /// bad oscillator: NTP slews no timers of a node.
    #[serde(default)]
    #[schemars(range(min = -500_000, max = 500_000))]
    pub drift_ppm: i32,
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// None: until the measured phase ends.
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
    #[schemars(range(min = 0))]
    pub at_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Leave {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// If another change of the members is still going on, it begins after that.
    #[schemars(range(min = 0))]
    pub at_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CpuTrouble {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// The share of the time in which the process may run.
    #[schemars(range(min = 0.01, max = 0.99))]
    pub share: f64,
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// None: until the measured phase ends.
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
