//! Weaves rollbacks, changes of keyspaces and racks, and recoveries into a scenario, with crashes
//! among their steps.

use super::super::active_faults::ActiveFaults;
use super::super::fault::Fault;
use super::Generator;
use crate::scenario::{ClientRequest, Definition, Setup, Statement, rollback};
use crate::text::format_duration;
use crate::world::{Crash, StartOptions};
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::{Detail, Scan};
use quorate_api::{Level, Operation};
use quorate_strategies::NodeId;

/// Longer than any write timeout of a scenario.
const QUIET_US: u64 = 2_200_000;

impl Generator {
    pub fn add_bad_days(&mut self, setup: &mut Setup, keyspaces: &[Keyspace], members: u16) {
        // Streaming waits at a key whose copies are too large to merge.
        let changes_members =
            setup.get("record_bytes").is_none() && self.allowed.contains(&Fault::Members);
        let may_recover = changes_members && self.resizes && self.allowed.contains(&Fault::Crash);
        // Each part lies behind the one before, so that it does not shift the time of an order.
        let mut parts = Vec::new();
        parts.extend(self.chance(12).then_some(Part::Rollback(None)));
        for keyspace in keyspaces {
            parts.extend(self.chance(25).then_some(Part::Rollback(Some(keyspace))));
            parts.extend(self.chance(20).then_some(Part::Alter(keyspace)));
            parts.extend(self.chance(35).then_some(Part::Drop(keyspace)));
        }
        parts.extend(
            (changes_members && self.locations.is_empty() && self.chance(5)).then_some(Part::Name),
        );
        parts.extend((may_recover && self.nodes > 1 && self.chance(15)).then_some(Part::Recover));
        while changes_members && self.nodes > 2 && self.chance(12) && parts.len() < 6 {
            parts.push(Part::Racks);
        }
        let length = self.body.len() as u64;
        let mut parts =
            Vec::from_iter(parts.into_iter().map(|it| (self.range(length / 3..=length), it)));
        parts.sort_by_key(|it| it.0);
        let (mut rest, mut taken) = (std::mem::take(&mut self.body).into_iter(), 0);
        self.active_faults = ActiveFaults::new(&setup.config().expect("it was checked before"));
        for (place, part) in parts {
            rest.by_ref().take((place - taken) as usize).for_each(|it| self.add(it));
            taken = place;
            if self.chance(60) {
                self.active_faults.repairs().into_iter().for_each(|it| self.add(it));
                self.tick(1_500_000);
            }
            match part {
                Part::Rollback(keyspace) => self.roll_back(keyspace),
                Part::Alter(keyspace) => self.alter(setup, keyspace),
                Part::Drop(keyspace) => self.drop_keyspace(setup, keyspace),
                Part::Name => self.order(setup, "name east"),
                Part::Racks => self.set_racks(setup),
                Part::Recover => self.recover(setup, members),
            }
        }
        rest.for_each(|it| self.add(it));
    }

    /// Gives the order now, and perhaps lets a node crash while it is carried out.
    pub fn order(&mut self, setup: &mut Setup, order: &str) {
        let ticks = self.body.iter().map(|it| if let Statement::Tick(us) = it { *us } else { 0 });
        let time = format_duration((ticks.sum::<u64>() / 1_000 * 1_000) as f64);
        setup.add_numbered("order", format!("{} {time} {order}", self.node()));
        self.interrupt();
    }

    pub fn interrupt(&mut self) {
        while self.allowed.contains(&Fault::Crash) && self.chance(45) {
            let most_us = self.pick(&[60_000, 200_000, 3_000_000]);
            let us = self.range(1..=most_us / 100) * 100;
            self.tick(us);
            let node = self.node();
            if self.active_faults.down.contains(&node) {
                continue;
            }
            let cuts_power = self.allowed.contains(&Fault::PowerCut) && self.chance(30);
            let how = if cuts_power {
                Crash::PowerCut
            } else {
                self.pick(&[Crash::Kill, Crash::Process])
            };
            self.add(Statement::Crash { node, how });
            self.wait(1_000, 2_000_000);
            self.add(Statement::Start { node, options: StartOptions::default() });
        }
    }

    fn send(&mut self, node: NodeId, key: &str, operation: Operation, level: Option<Level>) {
        let request = ClientRequest::new(node, key.to_string(), operation);
        self.add(Statement::Request(ClientRequest {
            level,
            background: true,
            retries: 2,
            ..request
        }));
        self.wait(10_000, 200_000);
    }

    fn roll_back(&mut self, keyspace: Option<&Keyspace>) {
        let key = format!("{}b", keyspace.map_or("", |it| &it.prefix));
        let scan = Operation::Scan(Scan::new(key.clone(), 100, Detail::Records).into());
        for then in [scan, rollback()] {
            for _ in 0..self.range(1..=5) {
                let write = match keyspace {
                    Some(keyspace) => self.write_in(keyspace),
                    None => Some(self.write()),
                };
                let node = self.node();
                write.into_iter().for_each(|it| self.send(node, &key, it, None));
            }
            let (node, level) = (self.node(), Some(Level::Quorum));
            if let Operation::Scan(_) = then {
                self.send(node, "", then, level);
                continue;
            }
            for _ in 0..self.range(1..=2) {
                self.tick(QUIET_US);
                self.send(node, &key, then.clone(), level);
                self.interrupt();
            }
        }
        let node = self.node();
        self.send(node, &key, Operation::Get, Some(Level::All));
    }

    fn alter(&mut self, setup: &mut Setup, old: &Keyspace) {
        let mut new = old.clone();
        if !old.linearizable {
            (new.r, new.w) = (self.own_level(), self.own_level());
        }
        new.ttl_ms = self.pick(&[None, old.ttl_ms, old.ttl_ms.map(|ms| 2 * ms)]);
        self.order(setup, &format!("alter {}", Definition(&new)));
    }

    fn drop_keyspace(&mut self, setup: &mut Setup, keyspace: &Keyspace) {
        let deletes_data = self.chance(70);
        for number in (1..=2).filter(|_| !deletes_data) {
            let (node, key) = (self.node(), format!("{}{number}", keyspace.prefix));
            self.send(node, &key, Operation::Delete, Some(Level::All));
        }
        let flag = if deletes_data { " delete_data" } else { "" };
        self.order(setup, &format!("drop {}{flag}", keyspace.prefix));
        self.maybe_read_and_cancel(&keyspace.prefix);
        if self.chance(50) {
            self.wait(1_000, 3_000_000);
            let node = self.node();
            self.add(Statement::Keyspace { node, keyspace: keyspace.clone() });
        }
    }

    fn set_racks(&mut self, setup: &mut Setup) {
        let mut order = "racks".to_string();
        for id in (1..=self.nodes.into()).map(NodeId) {
            if id.0 == 1 || self.chance(75) {
                order += &format!(" {id}:{}", self.pick(&["a", "a", "b", "b", "c", ""]));
            }
        }
        self.use_keys("q", Some(Level::Quorum), &[]);
        self.order(setup, &order);
        self.use_keys("q", Some(Level::Quorum), &[]);
    }

    fn recover(&mut self, setup: &mut Setup, members: u16) {
        let lost = self.victims(members);
        self.use_keys("q", Some(Level::Quorum), &[]);
        if self.faults.contains(&Fault::Members) && self.chance(40) {
            let change = self.any_change();
            self.add(Statement::Change(change));
            self.wait(100, 3_000_000);
        }
        if self.allowed.contains(&Fault::Partition) && self.chance(25) {
            self.isolate(&lost);
        } else {
            lost.iter().for_each(|&node| self.add(Statement::Crash { node, how: Crash::Process }));
        }
        let names = Vec::from_iter(lost.iter().map(NodeId::to_string)).join(" ");
        let us = self.pick(&[100_000, 3_500_000, 3_500_000]);
        self.tick(us);
        self.order(setup, &format!("recover {names}"));
        self.wait(100_000, 8_000_000);
        self.use_keys("q", Some(Level::Quorum), &[]);
        if self.allowed.contains(&Fault::Partition) && self.chance(50) {
            self.isolate(&lost);
        }
        lost.iter()
            .for_each(|&node| self.add(Statement::Start { node, options: Default::default() }));
        for _ in 0..2 {
            self.wait(100_000, 3_000_000);
            self.use_keys("r", None, &lost);
            self.add(Statement::Heal);
        }
    }

    /// A data centre, or some of the first members.
    fn victims(&mut self, members: u16) -> Vec<NodeId> {
        let centers = self.centers();
        if !centers.is_empty() && self.chance(80) {
            let center = self.pick(&centers);
            return self.nodes_in(center);
        }
        let most = u64::from(members.max(2));
        let mut lost = Vec::from_iter((1..=most).map(NodeId));
        for _ in 0..self.range(1..=most.div_ceil(2)) {
            lost.remove(self.range(0..=lost.len() as u64 - 1) as usize);
        }
        lost
    }

    /// Reads and writes keys of their own, more often through the `favourite` nodes.
    pub fn use_keys(&mut self, prefix: &str, level: Option<Level>, favourite: &[NodeId]) {
        for _ in 0..self.range(4..=10) {
            let key = format!("{prefix}{}", self.range(1..=4));
            let operation = if self.chance(40) { Operation::Get } else { self.write() };
            let is_chosen = !favourite.is_empty() && self.chance(30);
            let node = if is_chosen { self.pick(favourite) } else { self.node() };
            self.send(node, &key, operation, level);
        }
    }
}

enum Part<'a> {
    /// Of a key in this keyspace, or in the default one.
    Rollback(Option<&'a Keyspace>),
    Alter(&'a Keyspace),
    Drop(&'a Keyspace),
    Name,
    Racks,
    Recover,
}
