//! Weaves keyspaces of every origin, and requests for their keys, into a scenario.

use super::super::fault::Fault;
use super::Generator;
use crate::scenario::{ClientRequest, Definition, Setup, Statement, put};
use crate::world::Change;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Level, Operation};
use quorate_strategies::conflict::SetChange;
use quorate_strategies::{Choice, Conflict};
use serde_json::json;

/// The second lies within the first.
const PREFIXES: [&str; 3] = ["s", "sn", "t"];

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    OrSet,
    GSet,
    Counter,
    Siblings,
    Newest,
    Lww,
    Lock,
}

fn conflict_of(kind: Kind) -> Option<Choice<Conflict>> {
    let conflict = match kind {
        Kind::OrSet => json!({ "crdt": { "type": "or_set" } }),
        Kind::GSet => json!({ "crdt": { "type": "g_set" } }),
        Kind::Counter => json!({ "crdt": { "type": "pn_counter" } }),
        Kind::Siblings => json!("vector_clock"),
        Kind::Newest => json!({ "vector_clock": { "siblings": "newest" } }),
        Kind::Lww => json!("lww"),
        Kind::Lock => json!(null),
    };
    quorate_schema::json::from_value(&conflict).unwrap_or_default()
}

impl Generator {
    /// Returns the keyspaces that the scenario may have.
    pub fn add_keyspaces(&mut self, setup: &mut Setup) -> Vec<Keyspace> {
        let count = self.pick(&[0, 0, 0, 0, 1, 1, 2, 3]);
        PREFIXES[..count].iter().map(|prefix| self.add_keyspace(setup, prefix)).collect()
    }

    fn add_keyspace(&mut self, setup: &mut Setup, prefix: &str) -> Keyspace {
        use Kind::*;
        let kind =
            match self.pick(&[OrSet, OrSet, GSet, Counter, Siblings, Newest, Lww, Lock, Lock]) {
                // They need clocks that drift no more than real ones.
                Counter | Lww if !self.strict_clocks => OrSet,
                kind => kind,
            };
        let keyspace = self.keyspace(prefix, kind);
        let (definition, mut founded) = (Definition(&keyspace).to_string(), setup.clone());
        founded.add_numbered("keyspace", definition.clone());
        let (mut first, mut is_online) = (0, false);
        if self.chance(30) && founded.config().is_ok() {
            *setup = founded;
        } else if self.chance(40)
            && let Some(place) = self.edit_file(setup, &format!("keyspace {definition}"))
        {
            first = place as u64;
        } else {
            is_online = true;
            first = if self.chance(50) { 0 } else { self.range(0..=self.body.len() as u64 / 2) };
        }
        let races = self.chance(40);
        for (index, statement) in (0..).zip(std::mem::take(&mut self.body)) {
            let is_request = super::is_plain_request(&statement);
            self.body.push(statement);
            if is_online && (index == first || index > first && self.chance(3)) {
                self.create(&keyspace, races, index == 0);
            } else if index == first && !races {
                self.body.push(Statement::Tick(1_000_000));
            }
            if is_request && index > first && self.chance(60) {
                let operation = self.operation_of(kind);
                self.request_in_keyspace(prefix, operation, kind != Counter);
            }
        }
        keyspace
    }

    fn keyspace(&mut self, prefix: &str, kind: Kind) -> Keyspace {
        let mut keyspace = Keyspace::new(format!("{prefix}*"), prefix);
        keyspace.conflict = conflict_of(kind);
        keyspace.linearizable = kind == Kind::Lock;
        if kind != Kind::Lock {
            (keyspace.r, keyspace.w) = match self.range(1..=10) {
                1 => (Some(Level::One), Some(Level::All)),
                2 => (Some(Level::All), Some(Level::One)),
                3..=5 => (self.own_level(), self.own_level()),
                _ => (None, None),
            };
        }
        let expires = ![Kind::OrSet, Kind::GSet, Kind::Counter].contains(&kind);
        keyspace.ttl_ms = (expires && self.chance(30)).then(|| self.pick(&[200, 2_000]));
        keyspace
    }

    pub fn own_level(&mut self) -> Option<Level> {
        use Level::*;
        let all = [One, Two, Exactly(3), Quorum, All, LocalOne, LocalQuorum, EachQuorum];
        let level = self.pick(if self.locations.is_empty() { &all[..5] } else { &all });
        self.chance(70).then_some(level)
    }

    /// If a write `races` with the fence, it must either prevent the keyspace or leave no trace.
    fn create(&mut self, keyspace: &Keyspace, races: bool, has_time: bool) {
        let node = self.node();
        self.body.push(Statement::Keyspace { node, keyspace: keyspace.clone() });
        if races {
            let us = self.log_uniform(100, 100_000);
            self.body.push(Statement::Tick(us));
            let write = self.write();
            self.request_in_keyspace(&keyspace.prefix, write, false);
        }
        if !has_time {
            self.maybe_read_and_cancel(&keyspace.prefix);
        }
        self.body.extend(has_time.then_some(Statement::Tick(600_000)));
    }

    /// What may meet the fence of a keyspace.
    pub fn maybe_read_and_cancel(&mut self, prefix: &str) {
        while self.chance(40) {
            let us = self.log_uniform(100, 100_000);
            self.body.push(Statement::Tick(us));
            match self.allowed.contains(&Fault::Members) && self.chance(25) {
                true => self.body.push(Statement::Change(Change::default())),
                false => self.request_in_keyspace(prefix, Operation::Get, false),
            }
        }
    }

    /// A write that suits a keyspace, or None if that is linearizable.
    pub fn write_in(&mut self, keyspace: &Keyspace) -> Option<Operation> {
        use Kind::*;
        let kinds = [OrSet, GSet, Counter, Siblings, Newest, Lww];
        let kind = kinds.into_iter().find(|it| conflict_of(*it) == keyspace.conflict)?;
        std::iter::repeat_with(|| self.operation_of(kind)).find(|it| !it.is_read())
    }

    fn operation_of(&mut self, kind: Kind) -> Operation {
        if self.chance(40) {
            return Operation::Get;
        }
        self.requests += 1;
        let elements =
            Vec::from_iter((0..self.range(1..=2)).map(|_| format!("e{}", self.range(1..=8))));
        match kind {
            _ if kind != Kind::GSet && self.chance(self.delete_share) => Operation::Delete,
            Kind::OrSet if self.chance(40) => Operation::Set(SetChange::remove(elements)),
            Kind::OrSet | Kind::GSet => Operation::Set(SetChange::add(elements)),
            Kind::Counter => Operation::Increment(self.range(1..=9) as i64),
            _ => self.maybe_expiring(put(format!("v{}", self.requests))),
        }
    }

    fn request_in_keyspace(&mut self, prefix: &str, operation: Operation, takes_context: bool) {
        let key = format!("{prefix}{}", self.range(1..=u64::from(self.keys.min(2))));
        let token = format!("c{}{key}", self.range(1..=u64::from(self.clients)));
        let mut request = ClientRequest::new(self.node(), key, operation);
        let (reads, is_set) =
            (request.operation.is_read(), matches!(request.operation, Operation::Set(_)));
        if !reads && takes_context && self.chance(self.context_share) {
            request.context = Some(format!("{token}?"));
        }
        request.name = (reads || is_set && self.chance(30)).then_some(token);
        request.level = self.level();
        request.background = true;
        self.body.push(Statement::Request(request));
    }
}
