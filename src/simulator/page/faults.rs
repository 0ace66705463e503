//! Faults and orders in words, and the bands that they draw.

use super::recorder::{Draft, Recorder};
use super::trace::{Barrier, Kind, Moment, State, Tone, clipped, list};
use crate::note::{Incident, Operation, Rewiring};
use crate::text::format_duration;
use crate::world::{Crash, World};
use quorate_faults::Link;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

type Pair = (NodeId, NodeId);

#[derive(Default)]
pub(super) struct Faults {
    /// The first members have started.
    pub is_running: bool,
    /// The latest start, crash, pause or resumption of each node.
    latest: BTreeMap<NodeId, Option<Moment>>,
    /// By link and whether it holds packets back: the event that has closed it.
    barriers: BTreeMap<(Pair, bool), Option<Moment>>,
    /// When each link was last opened again, and the event that had closed it.
    opened: BTreeMap<Pair, (u64, Option<Moment>)>,
    /// The latest event that has let waiting packets arrive, by link.
    releases: BTreeMap<Pair, Option<Moment>>,
    /// The events that have set the quality of links. None stands for all.
    links: BTreeMap<Option<Pair>, Option<Moment>>,
    /// The line of the latest cut, and its event. A partition is many cuts.
    cut: Option<(usize, Option<Moment>)>,
    /// The latest order of an operator.
    pub order: Option<Moment>,
}

fn is_cut(&(_, holds): &(Pair, bool)) -> bool {
    !holds
}

impl Faults {
    pub fn latest_of(&self, node: NodeId) -> Option<Moment> {
        *self.latest.get(&node)?
    }

    pub fn is_closed(&self, from: NodeId, to: NodeId) -> bool {
        [false, true].iter().any(|holds| self.barriers.contains_key(&((from, to), *holds)))
    }

    pub fn barrier(&self, from: NodeId, to: NodeId) -> Option<Moment> {
        *[false, true].iter().find_map(|holds| self.barriers.get(&((from, to), *holds)))?
    }

    fn heal(&mut self, now_us: u64) {
        let cuts = self.barriers.extract_if(.., |it, _| is_cut(it));
        self.opened.extend(cuts.map(|((link, _), cut)| (link, (now_us, cut))));
    }

    /// When the link was opened again, and the event that had closed it, if that was after `us`.
    pub fn opened_after(&self, link: Pair, us: u64) -> Option<(u64, Option<Moment>)> {
        self.opened.get(&link).copied().filter(|it| it.0 > us)
    }

    pub fn link(&self, from: NodeId, to: NodeId) -> Option<Moment> {
        *self.links.get(&Some((from, to))).or(self.links.get(&None))?
    }

    /// The end of a hold or a pause that a message has waited for.
    pub fn delay_of(&self, from: NodeId, to: NodeId, sent: Option<Moment>) -> Option<Moment> {
        self.releases
            .get(&(from, to))
            .copied()
            .flatten()
            .filter(|it| sent.is_some_and(|sent| sent < *it))
    }
}

fn quality(Link { delay, loss, duplicate, reorder, .. }: &Link) -> String {
    let shares = [("loss", loss), ("duplication", duplicate), ("reordering", reorder)];
    let shares =
        shares.into_iter().filter(|it| *it.1 > 0.0).map(|(name, share)| format!("{name} {share}"));
    list([format!("the delay {delay}")].into_iter().chain(shares), "")
}

/// Each without the node as its subject.
fn incident_text(incident: Incident) -> (String, String) {
    let same = |text: String| (text.clone(), text);
    let duration = |us: u64| format_duration(us as f64);
    match incident {
        Incident::Starts(_) => {
            ("starts".into(), "starts a new process, with what its disk holds".into())
        }
        Incident::Crashes(Crash::Process) => {
            ("crashes".into(), "crashes. Its peers notice only its silence".into())
        }
        Incident::Crashes(Crash::Kill) => {
            ("is killed".into(), "is killed. Its peers see their connections close".into())
        }
        Incident::Crashes(Crash::PowerCut) => {
            ("loses power".into(), "loses power. What it has not synchronised may be gone".into())
        }
        Incident::Pauses => {
            ("pauses".into(), "pauses. Its messages and timers wait until it resumes".into())
        }
        Incident::Resumes => ("resumes".into(), "resumes, and handles all that has waited".into()),
        Incident::ClockOffsetUs(0) => same("has the right time again".into()),
        Incident::ClockOffsetUs(us) => {
            let side = if us < 0 { "behind" } else { "ahead" };
            same(format!("has a clock that is {} {side}", duration(us.unsigned_abs())))
        }
        Incident::ClockDriftPpm(ppm) => same(format!("has a clock that drifts by {ppm} ppm")),
        Incident::DiskSlowerUs(0) => same("has a fast disk again".into()),
        Incident::DiskSlowerUs(us) => same(format!("has a disk that is {} slower", duration(us))),
        Incident::DiskFailsPercent(share) => {
            same(format!("has a disk that fails {share} % of its reads"))
        }
        Incident::DiskFull(true) => same("has a full disk".into()),
        Incident::DiskFull(false) => same("has free space".into()),
        Incident::Snapshot => same("has a snapshot taken of its disk".into()),
        Incident::DiskCorrupted(true) => same("has a flipped bit on its disk".into()),
        Incident::DiskCorrupted(false) => same("has an empty disk, with no bit to flip".into()),
        Incident::DoesNotStart(_)
        | Incident::Supports(_)
        | Incident::Conditions(_)
        | Incident::PlansNoRebalance(_) => same(clipped(&incident.to_string(), 400)),
    }
}

impl Recorder {
    pub(super) fn state(&self, node: NodeId) -> Option<State> {
        self.trace.nodes.get((node.0 as usize).checked_sub(1)?)?.state.last().copied()
    }

    pub(super) fn incident(&mut self, world: &World, node: NodeId, incident: Incident) {
        // The world notes a fault before it checks the node.
        if !world.ids().any(|id| id == node) {
            return;
        }
        let has_process = self.state(node).is_some_and(|it| it != State::Down);
        let (state, cause) = match incident {
            // A node that has never run starts once the members have let it join.
            Incident::Starts(_) => {
                (Some(State::Running), self.members.epoch.filter(|_| self.state(node).is_none()))
            }
            Incident::Resumes if has_process => (Some(State::Running), self.faults.latest_of(node)),
            Incident::Pauses if has_process => (Some(State::Paused), None),
            Incident::Crashes(_) if has_process => (Some(State::Down), None),
            _ => (None, None),
        };
        let (label, says) = incident_text(incident);
        let draft =
            Draft::new(Kind::Fault, node, format!("{node} {label}"), format!("{node} {says}."));
        let tone = (state != Some(State::Running)).then_some(Tone::Warn);
        let moment = self
            .faults
            .is_running
            .then(|| self.add(Draft { causes: vec![cause], tone, ..draft }))
            .flatten();
        let now = if self.faults.is_running { self.now() } else { 0 };
        if let Some(state) = state {
            self.node(node).state.set(now, state);
            self.faults.latest.insert(node, moment);
        }
        match incident {
            Incident::Starts(boot) => {
                self.origins.starts(node, boot.actor);
                self.forget_saves(node);
                self.review_disk_after(world, node, moment);
                self.set_cause(moment);
            }
            Incident::Resumes => {
                self.faults.releases.extend(world.ids().map(|from| ((from, node), moment)))
            }
            Incident::ClockOffsetUs(us) => self.node(node).clock_offset_us.set(now, us),
            Incident::DiskCorrupted(_) => self.review_disk_after(world, node, moment),
            _ => {}
        }
    }

    pub(super) fn rewiring(&mut self, rewiring: Rewiring) {
        let statement = || {
            let script = &self.trace.script;
            script.get(script.partition_point(|it| it.0 < self.line)).map(|it| it.1.clone())
        };
        let (label, says, causes) = match rewiring {
            Rewiring::All(link) => (
                "the network changes".into(),
                format!("All links now have {}.", quality(link)),
                vec![],
            ),
            Rewiring::Link(from, to, link) => (
                format!("the link {from} → {to} changes"),
                format!("The link from {from} to {to} now has {}.", quality(link)),
                vec![],
            ),
            Rewiring::Cut(..) => {
                let label = statement().unwrap_or_default();
                let says = format!("“{label}”: what is sent over these links is lost from now on.");
                (label, says, vec![])
            }
            Rewiring::Heal => {
                let cuts = self.faults.barriers.iter().filter(|it| is_cut(it.0)).map(|it| *it.1);
                (
                    "the network heals".into(),
                    "All cuts and partitions end. What they have lost stays lost.".into(),
                    cuts.collect(),
                )
            }
            Rewiring::Hold(from, to) => (
                format!("hold {from} → {to}"),
                format!("The link from {from} to {to} keeps all messages back from now on."),
                vec![],
            ),
            Rewiring::Release(from, to) => {
                let hold = self.faults.barriers.get(&((from, to), true)).copied().flatten();
                (
                    format!("release {from} → {to}"),
                    format!("What the link from {from} to {to} has kept back arrives now."),
                    vec![hold],
                )
            }
        };
        let tone = matches!(rewiring, Rewiring::Cut(..) | Rewiring::Hold(..)).then_some(Tone::Warn);
        let moment = match (rewiring, self.faults.cut) {
            (Rewiring::Cut(..), Some((line, moment))) if line == self.line => moment,
            _ => {
                self.add(Draft { kind: Kind::Fault, label, says, causes, tone, ..Draft::default() })
            }
        };
        let faults = &mut self.faults;
        match rewiring {
            Rewiring::All(_) => faults.links = BTreeMap::from([(None, moment)]),
            Rewiring::Link(from, to, _) => faults.links.extend([(Some((from, to)), moment)]),
            Rewiring::Cut(from, to) => {
                faults.cut = Some((self.line, moment));
                faults.barriers.insert(((from, to), false), moment);
            }
            Rewiring::Heal => faults.heal(self.now_us),
            Rewiring::Hold(from, to) => faults.barriers.extend([(((from, to), true), moment)]),
            Rewiring::Release(from, to) => {
                faults.barriers.remove(&((from, to), true));
                faults.releases.insert((from, to), moment);
            }
        }
        let barriers =
            faults.barriers.keys().map(|&((from, to), holds)| Barrier { from, to, holds });
        let (barriers, now) = (barriers.collect(), self.now());
        self.trace.barriers.set(now, barriers);
    }

    pub(super) fn operation(&mut self, operation: Operation) {
        let wish = match operation {
            Operation::Change(change) if change.cancel => {
                "cancels the change of the members".into()
            }
            Operation::Change(change) => {
                let join = change.join.iter().map(|it| format!("{} join", it.0.id));
                let wishes =
                    Vec::from_iter(join.chain(change.leave.iter().map(|it| format!("{it} leave"))));
                if wishes.is_empty() {
                    return;
                }
                format!("lets {}{}", list(wishes, ""), if change.force { ", by force" } else { "" })
            }
            Operation::Resize(_) | Operation::Order(..) => clipped(&operation.to_string(), 400),
        };
        let (label, says) = (format!("an operator {wish}"), format!("An operator {wish}."));
        self.faults.order =
            self.add(Draft { kind: Kind::Membership, label, says, ..Draft::default() });
        if let Operation::Order(..) = operation {
            self.set_cause(self.faults.order);
        }
    }
}
