//! Says what fails, what works, and why.

use super::ranges::Extent;
use super::{Availability, Fact, Findings, State};
use quorate_api::condition::Condition;
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

/// Any more become details.
const CLAUSES_MAX: usize = 2;
const NODES_MAX: usize = 8;

/// What a condition is called, for one node and for several.
type Ailment = (fn(&Condition) -> bool, [&'static str; 2]);

const AILMENTS: [Ailment; 7] = [
    (|it| it.is_outdated, ["is outdated", "are outdated"]),
    (|it| it.is_full, ["has a nearly full disk", "have nearly full disks"]),
    (|it| it.is_read_only, ["cannot write to its disk", "cannot write to their disks"]),
    (|it| it.is_ahead, ["has a clock that is ahead", "have clocks that are ahead"]),
    (
        |it| it.lacks_all || !it.lacks.is_empty(),
        ["is refilling its disk", "are refilling their disks"],
    ),
    (|it| it.is_closed, ["takes no requests of clients", "take no requests of clients"]),
    (|it| it.is_unclear, ["has a problem of unknown effect", "have problems of unknown effect"]),
];

impl Findings<'_> {
    pub(super) fn in_words(&self) -> Availability {
        let (why, failing) = (self.reasons(), self.clauses(&self.usual, false));
        let (state, (what, details)) = if self.coordinators.is_empty() {
            let through = match self.speaks_for_all() {
                true => String::new(),
                false => {
                    let ids = Vec::from_iter(self.witnesses.iter().map(|it| it.id));
                    format!(" through {}", nodes(&ids))
                }
            };
            (State::Failing, (format!("No reads or writes work{through}"), Vec::new()))
        } else if !failing.is_empty() {
            (State::Failing, self.failing(failing))
        } else if let named @ [_, ..] = &self.clauses(&self.named, true)[..] {
            (State::Degraded, self.degraded(named))
        } else {
            let (state, summary) = match why.is_empty() {
                true => (State::Ok, "All reads and writes work.".to_string()),
                false => (State::Degraded, format!("All reads and writes work, although {why}.")),
            };
            return Availability { state, summary, details: Vec::new() };
        };
        let details = details.iter().map(|it| sentence(it)).collect();
        let summary = sentence(&format!("{what}: {why}{}", self.doubtful_reads()));
        Availability { state, summary, details }
    }

    /// The members that have not answered may be serving, beyond a partition.
    fn speaks_for_all(&self) -> bool {
        2 * self.witnesses.len() > self.layout.members().len()
    }

    /// The reads whose outcome depends on what the key holds, and where.
    fn doubtful_reads(&self) -> String {
        let unwritable =
            self.witnesses.iter().filter(|it| it.condition.is_full || it.condition.is_read_only);
        let ahead = self.coordinators.iter().filter(|it| it.condition.is_ahead);
        let cases = [
            ("if it must repair a copy on", Vec::from_iter(unwritable.map(|it| it.id))),
            ("if its value has a TTL and it goes through", ahead.map(|it| it.id).collect()),
        ];
        let cases = cases.iter().filter(|it| !it.1.is_empty());
        match &Vec::from_iter(cases.map(|(when, ids)| format!("{when} {}", nodes(ids))))[..] {
            [] => String::new(),
            cases => format!("; a read can also fail {}", cases.join(", or ")),
        }
    }

    fn failing(&self, clauses: Vec<String>) -> (String, Vec<String>) {
        let (mut what, mut details) = match clauses.len() {
            ..=CLAUSES_MAX => (clauses.join("; "), Vec::new()),
            _ => {
                let failing = self.usual.iter().filter(|it| it.fails != Extent::None);
                (format!("several kinds of {} fail", kinds(failing)), clauses)
            }
        };
        let rest = self.usual.iter().filter(|it| it.fails != Extent::All);
        if rest.clone().next().is_some() {
            let is_spared = |fact: &Fact| {
                self.usual.iter().all(|it| it.is_write != fact.is_write || it.fails == Extent::None)
            };
            let subject =
                if rest.clone().all(is_spared) { kinds(rest.clone()) } else { "the others" };
            what += &format!(", but {subject} work");
            if self.usual.iter().any(|it| it.level != self.usual[0].level) {
                what += &format!(" at {}", levels(rest));
            }
        }
        let by_level = grouped(self.named.iter().map(|it| (it.level, it.fails)));
        let working = by_level.iter().filter(|it| it.1.iter().all(|it| *it == Extent::None));
        let working = Vec::from_iter(working.map(|it| format!("`{}`", it.0)));
        if !working.is_empty() {
            let has_locks = self.layout.keyspaces.iter().any(|it| it.linearizable);
            let unless = if has_locks { ", unless its key is linearizable" } else { "" };
            let through = match self.coordinators.len() < self.witnesses.len() {
                true => {
                    let ids = Vec::from_iter(self.coordinators.iter().map(|it| it.id));
                    format!(" through {}", nodes(&ids))
                }
                false => String::new(),
            };
            details.push(format!(
                "a request works{through} if it names level {}{unless}",
                list(&working, "or")
            ));
        }
        (what, details)
    }

    fn degraded(&self, clauses: &[String]) -> (String, Vec<String>) {
        let (but, details) = match clauses.len() {
            ..=CLAUSES_MAX => (clauses.join("; "), Vec::new()),
            _ => ("not at every other level".to_string(), clauses.to_vec()),
        };
        (format!("reads and writes work at {}, but {but}", levels(self.usual.iter())), details)
    }

    /// One for all requests that fail alike. It names keyspaces and coordinators only if they
    /// make a difference.
    fn clauses(&self, facts: &[Fact], are_named: bool) -> Vec<String> {
        let failing = facts.iter().filter(|it| it.fails != Extent::None);
        let failing = failing.filter(|it| !(are_named && it.is_invalid));
        let alike = grouped(failing.map(|it| ((it.via, it.keyspace, it.level, it.fails), it)));
        let alike = grouped(alike.into_iter().map(|((via, keyspace, level, fails), facts)| {
            ((via, kinds(facts.into_iter()), level, fails), keyspace)
        }));
        let alike = grouped(alike.into_iter().map(|((via, kinds, level, fails), keyspaces)| {
            ((kinds, level, fails, keyspaces), via)
        }));
        let all_keyspaces = BTreeSet::from_iter(facts.iter().map(|it| it.keyspace)).len();
        let clauses = alike.into_iter().map(|((kinds, level, fails, keyspaces), via)| {
            let mut text = match (are_named, kinds) {
                (true, BOTH) => format!("level `{level}` fails"),
                _ => format!("{kinds} at level `{level}` fail"),
            };
            if keyspaces.len() < all_keyspaces {
                text += &format!(" in {}", places(&keyspaces));
            }
            if via.len() < self.coordinators.len() || !self.speaks_for_all() {
                text += &format!(" through {}", nodes(&via));
            }
            match fails {
                Extent::Part(Some(percent)) => format!("{text} for {percent} % of the keys"),
                Extent::Part(None) => format!("{text} for some keys"),
                Extent::All | Extent::None => text,
            }
        });
        clauses.collect()
    }

    fn reasons(&self) -> String {
        let mut all = self.absences();
        for (applies, verbs) in AILMENTS {
            let ailing = self.witnesses.iter().filter(|it| applies(&it.condition));
            all.extend(said(ailing.map(|it| it.id), verbs));
        }
        let misplaced = self.usual.iter().filter(|it| it.is_invalid).map(|it| it.via);
        let verbs = ["lacks replicas in its data centre", "lack replicas in their data centres"];
        all.extend(said(misplaced, verbs));
        let held = self.coordinators.iter().flat_map(|it| &it.condition.held_writes);
        let held = BTreeSet::from_iter(held).into_iter();
        all.extend(held.map(|name| format!("keyspace `{name}` is being created or dropped")));
        all.extend(self.layout.loss.iter().map(ToString::to_string));
        all.join("; ")
    }

    /// The members that requests do not reach.
    fn absences(&self) -> Vec<String> {
        let (mut down, mut silent, mut cut_off) = (Vec::new(), Vec::new(), Vec::new());
        for id in self.layout.members() {
            let missing = self.witnesses.iter().filter(|it| it.id != id && !it.alive.contains(&id));
            let missing = Vec::from_iter(missing.map(|it| it.id));
            if missing.len() == self.witnesses.len() {
                down.push(id);
            } else if self.silent.contains(&id) {
                silent.push(id);
            } else if !missing.is_empty() {
                cut_off.push((missing, id));
            }
        }
        // A cut in both directions is named once, by its smaller side.
        let cuts = grouped(cut_off);
        let cuts = cuts.iter().filter_map(|(from, to)| {
            if !cuts.contains(&(to.clone(), from.clone())) {
                return Some(format!("{} cannot reach {}", nodes(from), nodes(to)));
            }
            let side = from.iter().copied().filter(|_| (from.len(), from) < (to.len(), to));
            Some(format!("{} off from {}", said(side, ["is cut", "are cut"])?, nodes(to)))
        });
        let down = said(down, ["is down", "are down"]).into_iter();
        down.chain(said(silent, ["does not answer", "do not answer"])).chain(cuts).collect()
    }
}

const BOTH: &str = "reads and writes";

fn kinds<'a>(facts: impl Iterator<Item = &'a Fact<'a>>) -> &'static str {
    match facts.fold((false, false), |(r, w), it| (r || !it.is_write, w || it.is_write)) {
        (true, false) => "reads",
        (false, true) => "writes",
        _ => BOTH,
    }
}

fn levels<'a>(facts: impl Iterator<Item = &'a Fact<'a>>) -> String {
    match &grouped(facts.map(|it| (it.level, ())))[..] {
        [(level, _)] => format!("level `{level}`"),
        _ => "their default levels".to_string(),
    }
}

fn places(keyspaces: &[Option<&str>]) -> String {
    let names = Vec::from_iter(keyspaces.iter().flatten().map(|it| format!("`{it}`")));
    let noun = if names.len() == 1 { "keyspace" } else { "keyspaces" };
    let named = (!names.is_empty()).then(|| format!("{noun} {}", list(&names, "and")));
    let default = keyspaces.contains(&None).then(|| "the default keyspace".to_string());
    Vec::from_iter(default.into_iter().chain(named)).join(" and ")
}

/// None: it applies to no node.
fn said(ids: impl IntoIterator<Item = NodeId>, verbs: [&str; 2]) -> Option<String> {
    let ids = Vec::from_iter(BTreeSet::from_iter(ids));
    (!ids.is_empty()).then(|| format!("{} {}", nodes(&ids), verbs[usize::from(ids.len() > 1)]))
}

fn nodes(ids: &[NodeId]) -> String {
    let mut names = Vec::from_iter(BTreeSet::from_iter(ids).into_iter().map(NodeId::to_string));
    if names.len() > NODES_MAX {
        names.truncate(NODES_MAX - 1);
        names.push(format!("{} more", ids.len() - names.len()));
    }
    list(&names, "and")
}

fn list(items: &[String], conjunction: &str) -> String {
    match items {
        [others @ .., last] if !others.is_empty() => {
            format!("{} {conjunction} {last}", others.join(", "))
        }
        _ => items.concat(),
    }
}

fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).chain(['.']).collect()
}

/// The values of each key, in the order in which the keys first appear.
fn grouped<K: PartialEq, V>(pairs: impl IntoIterator<Item = (K, V)>) -> Vec<(K, Vec<V>)> {
    let mut groups: Vec<(K, Vec<V>)> = Vec::new();
    for (key, value) in pairs {
        match groups.iter_mut().rfind(|it| it.0 == key) {
            Some(group) => group.1.push(value),
            None => groups.push((key, vec![value])),
        }
    }
    groups
}
