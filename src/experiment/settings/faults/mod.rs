//! What an experiment's file says of faults.
//!
//! A kind of fault is a struct with its settings, which implements [`Trouble`], and a row of
//! `kinds!`. Planning, both backends and the analysis ask the trait, so a kind that sets the
//! conditions of nodes needs nothing else.

mod clock;
mod disk;
mod members;
mod network;
pub mod node;
mod process;
pub mod random;
pub mod timing;

pub use self::clock::ClockTrouble;
pub use self::disk::DiskTrouble;
pub use self::members::{Join, Leave, Rebalance};
pub use self::network::{LinkTrouble, Partition, Shape, is_cut};
pub use self::process::{CpuTrouble, Kill, Pause};

use self::node::Node;
use self::random::Random;
use quorate_faults::Conditions;
use quorate_report::record::{FaultEffect, FaultKind, FaultWindow};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// When a fault begins and ends, in seconds of the measured phase. None: it outlasts the phase.
pub type Span = (f64, Option<f64>);

/// What the settings of a fault mean. Nodes are counted from 1.
pub trait Trouble {
    /// Every node that it names, each with its field.
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)>;

    /// What it hits, in few words.
    fn target(&self) -> String;

    /// When it first begins, and for how many seconds.
    fn time(&self) -> (f64, Option<f64>);

    /// When it is there. By default that is once, and at most until the measured phase ends.
    fn spans(&self, measure_s: f64, _seed: u64) -> Vec<Span> {
        let (at_s, for_s) = self.time();
        vec![(at_s, Some(for_s.map_or(measure_s, |for_s| (at_s + for_s).min(measure_s))))]
    }

    /// If it would change nothing: the fields of which it needs one.
    fn lacks(&self) -> Option<&'static str> {
        None
    }

    /// The process that it stops or ends.
    fn process(&self) -> Option<Node> {
        None
    }

    /// Whether data moves between nodes because of it. It lasts as long as that takes.
    fn moves_data(&self) -> bool {
        false
    }

    /// The consequences that the checks of a history must allow for, besides those that
    /// [`FaultKind::new`] gives to its name.
    fn effects(&self) -> Vec<FaultEffect> {
        Vec::new()
    }

    /// The latest time at which it may begin, or begin again.
    fn last_begin_s(&self) -> f64 {
        self.time().0
    }

    /// Whether the nodes that it ends come back without their data.
    fn loses_disk(&self) -> bool {
        false
    }

    /// How fast it makes a clock gain, in parts per million.
    fn drift_ppm(&self) -> i32 {
        0
    }

    /// Adds itself to the conditions of all nodes. Those after the `founders` have joined since the
    /// latest partition began.
    fn impose(&self, _founders: u16, _all: &mut [Conditions]) {}

    /// Whether it may let node `to` mark node `from` as down, in a cluster of so many nodes.
    fn may_silence(&self, nodes: u16, from: u16, to: u16) -> bool;

    /// Whether it lets no heartbeat pass on that link.
    fn cuts_off(&self, _nodes: u16, _from: u16, _to: u16) -> bool {
        false
    }
}

/// Makes [`Fault`] of its rows.
macro_rules! kinds {
    ($($(#[$about:meta])* $word:literal => $kind:ident($settings:ty),)*) => {
        /// A fault to inject. Times are seconds from the start of the measured phase.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
        pub enum Fault {
            $($(#[$about])* #[serde(rename = $word)] $kind($settings),)*
        }

        impl Fault {
            /// The word in YAML.
            pub fn kind(&self) -> &'static str {
                match self {
                    $(Fault::$kind(_) => $word,)*
                }
            }

            pub fn trouble(&self) -> &dyn Trouble {
                match self {
                    $(Fault::$kind(it) => it,)*
                }
            }

            /// Every node that it names.
            pub fn nodes_mut(&mut self) -> Vec<&mut Node> {
                self.fields_mut().into_iter().map(|(_, node)| node).collect()
            }

            fn fields_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
                match self {
                    $(Fault::$kind(it) => it.nodes_mut(),)*
                }
            }
        }
    };
}

kinds! {
    /// Suspend the process with SIGSTOP and resume it with SIGCONT, once or periodically.
    "pause" => Pause(Pause),
    /// Kill the process with SIGKILL, and optionally restart it.
    "kill" => Kill(Kill),
    /// Stop the node gracefully with SIGTERM. A simulated node is killed.
    "stop" => Stop(Kill),
    /// Partition the network between nodes. Clients still reach all nodes.
    "partition" => Partition(Partition),
    /// Delay, drop, duplicate or reorder messages between nodes.
    "link" => Link(LinkTrouble),
    /// Make a disk slow, full or faulty, or make it ignore fsync.
    "disk" => Disk(DiskTrouble),
    /// Add clock offset or drift.
    "clock" => Clock(ClockTrouble),
    /// Throttle a process by suspending it for part of every 20 ms.
    "cpu" => Cpu(CpuTrouble),
    /// Add a node. The fault lasts until it has received its data.
    "join" => Join(Join),
    /// Remove a node. The fault lasts until its data has moved.
    "leave" => Leave(Leave),
    /// Generate a schedule from a seed. `--dry-run` prints it, and `spec.yaml` records it.
    "random" => Random(Random),
    /// Run `quorate cluster rebalance`. It lasts until its data has moved. Nothing happens
    /// under a strategy that does not place by load.
    "rebalance" => Rebalance(Rebalance),
}

impl Fault {
    /// What results record of it, and checks decide by.
    pub fn recorded(&self) -> FaultKind {
        let name =
            quorate_schema::json::from_value(&self.kind().into()).expect("any word is a name");
        self.trouble().effects().into_iter().fold(FaultKind::new(name), FaultKind::with)
    }

    /// Its label in results.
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

    /// Every node that it names, each with its field.
    pub fn nodes(&self) -> Vec<(&'static str, Node)> {
        self.clone().fields_mut().into_iter().map(|(field, node)| (field, *node)).collect()
    }

    pub fn target(&self) -> String {
        self.trouble().target()
    }

    pub fn process(&self) -> Option<Node> {
        self.trouble().process()
    }

    pub fn moves_data(&self) -> bool {
        self.trouble().moves_data()
    }

    pub fn cuts_power(&self) -> bool {
        matches!(self, Fault::Kill(kill) if kill.loses_power)
    }

    /// Whether nodes bring it about themselves when they are told to: all but signals.
    pub fn needs_orders(&self) -> bool {
        self.process().is_none() && !self.moves_data()
    }
}
