//! Each planted mistake fails the laws that it breaks, under their names, and no others.

use crate::{Report, check};
use quorate_strategies::compaction::{Job, Picker, View, runs};
use quorate_strategies::conflict::{
    Answer, Change, Issued, Merging, Record, Refusal, Resolver, Stamp,
};
use quorate_strategies::detection::{Context, Detector, Monitor, Monitored, Verdict};
use quorate_strategies::partitioning::{Partitioner, Placement, hash};
use quorate_strategies::selection::{Candidate, Occasion, Plan, Selector};
use quorate_strategies::*;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};

macro_rules! choice {
    ($family:ident, $strategy:expr) => {{
        const ENTRY: Entry<<$family as Family>::Strategy> = Entry {
            name: "planted",
            about: "",
            paper: "",
            schema: quorate_schema::of::<()>,
            build: |_| Ok(Box::new($strategy)),
        };
        Choice::<$family>::from_entry(&ENTRY, Settings::new()).unwrap()
    }};
}

#[track_caller]
fn expect(report: &Report, is_safe: bool, failed: &[&str]) -> String {
    assert_eq!(
        (report.is_safe(), &Vec::from_iter(report.failed())[..]),
        (is_safe, failed),
        "{report}"
    );
    assert!(report.to_string().len() < 2_500, "{report}");
    report.to_string()
}

struct Optimist;

impl Detector for Optimist {
    fn heard(&mut self, _: u64) {}

    fn verdict(&self, _: u64) -> Verdict {
        Verdict::Up
    }
}

#[test]
fn a_failed_law_hides_no_later_one() {
    let failed =
        ["a_day_of_silence_is_down", "an_hour_of_silence_is_down", "a_peer_never_heard_is_down"];
    let text = expect(&check(&choice!(Detection, Optimist)), false, &failed);
    assert!(text.contains("a heartbeat at 0 µs, and more after these intervals: []"), "{text}");
}

#[derive(Clone, Copy, PartialEq)]
enum Flaw {
    None,
    LongMessage,
    Stranger,
    Flood,
    TrustsBytes,
    Unforgiving,
    Blind,
    Hasty,
}

/// Sends a byte to each peer every second, and knows when each was last heard.
struct Beacon(Flaw, u64, BTreeMap<NodeId, u64>);

impl Monitor for Beacon {
    fn peers_changed(&mut self, context: &mut Context<'_>) {
        self.2.retain(|id, _| context.peer(*id).is_some());
    }

    fn received(&mut self, context: &mut Context<'_>, from: NodeId, message: &[u8]) {
        assert!(self.0 != Flaw::TrustsBytes || message == [1], "unknown message");
        if self.0 != Flaw::Unforgiving || self.verdict(from, context.now_us) != Some(Verdict::Down)
        {
            self.2.insert(from, context.now_us);
        }
    }

    fn wake_us(&self) -> Option<u64> {
        Some(self.1)
    }

    fn woken(&mut self, context: &mut Context<'_>) {
        self.1 = context.now_us + 1_000_000;
        for peer in context.peers {
            match self.0 {
                Flaw::LongMessage => context.send(peer.id, vec![1; 1_025]),
                Flaw::Stranger => context.send(NodeId(99), vec![1]),
                Flaw::Flood => (0..1_001).for_each(|_| context.send(peer.id, vec![1])),
                _ => context.send(peer.id, vec![1]),
            }
        }
    }

    fn verdict(&self, peer: NodeId, now_us: u64) -> Option<Verdict> {
        let limit_us = if self.0 == Flaw::Hasty { 500_000 } else { 5_000_000 };
        let is_up = now_us - self.2.get(&peer)? < limit_us || self.0 == Flaw::Blind;
        Some(if is_up { Verdict::Up } else { Verdict::Down })
    }
}

macro_rules! beacon {
    ($flaw:ident) => {
        choice!(Detection, Monitored::new(5_000, &[], || Beacon(Flaw::$flaw, 0, BTreeMap::new())))
    };
}

#[test]
fn each_flaw_of_a_monitor_fails_its_law() {
    expect(&check(&beacon!(None)), true, &[]);
    expect(&check(&beacon!(TrustsBytes)), false, &["a_garbled_message_is_no_panic"]);
    expect(&check(&beacon!(Unforgiving)), false, &["a_running_peer_comes_back"]);
    expect(&check(&beacon!(Blind)), true, &["a_monitor_notices_a_crash"]);
    let report = check(&beacon!(Hasty));
    assert!(report.failed().any(|it| it == "a_healthy_cluster_has_no_mistakes"), "{report}");
}

#[test]
fn a_message_beyond_the_limits_is_dropped_and_names_the_strategy() {
    let peers = [detection::Peer::new(NodeId(2), 1, true)];
    for (choice, passed, what) in [
        (beacon!(LongMessage), 0, "a message of 1025 bytes; allowed: 1024"),
        (beacon!(Stranger), 0, "a message to n99; allowed: one of `peers`"),
        (beacon!(Flood), 1_000, "n2 1001 messages in a second; allowed: 1000"),
    ] {
        let mut monitor = registry::guarded(&choice).build().monitor().unwrap();
        let mut context = Context::new(0, detection::Peer::new(NodeId(1), 1, true), &peers, 0);
        let scope = guard::Scope::new();
        scope.enter(|| monitor.woken(&mut context));
        assert_eq!(context.into_sent().len(), passed);
        assert_eq!(
            scope.breaches()[0].to_string(),
            format!(
                "the detection strategy `planted` broke the contract of `woken`: it sent {what}"
            )
        );
    }
    let report = check(&beacon!(LongMessage));
    assert_eq!(report.failed().next(), Some("messages_keep_their_limits"), "{report}");
}

struct Plans(fn() -> Plan);

impl Selector for Plans {
    fn choose(&mut self, _: Occasion, _: &[Candidate]) -> usize {
        0
    }

    fn observes(&self) -> bool {
        true
    }

    fn plan(&mut self, _: Occasion, _: &[Candidate]) -> Plan {
        (self.0)()
    }
}

#[test]
fn a_plan_must_probe_each_replica_once_and_should_wait_for_an_answer() {
    let hasty = choice!(Selection, Plans(|| Plan::default().hedging_after(0)));
    expect(&check(&hasty), true, &["steady_reads_do_not_hedge"]);
    let twice = choice!(Selection, Plans(|| Plan::default().probing(vec![0, 0])));
    let wild = choice!(Selection, Plans(|| Plan::default().probing(vec![3])));
    for report in [check(&twice), check(&wild)] {
        assert!(!report.is_safe() && report.to_string().contains("allowed: each once"), "{report}");
    }
}

struct Selects(fn(&[Candidate]) -> usize);

impl Selector for Selects {
    fn choose(&mut self, _: Occasion, all: &[Candidate]) -> usize {
        (self.0)(all)
    }
}

fn farthest(all: &[Candidate]) -> usize {
    (0..all.len()).max_by_key(|at| all[*at].round_trip_us).unwrap()
}

#[test]
fn a_missing_quality_leaves_a_strategy_safe() {
    expect(&check(&choice!(Selection, Selects(farthest))), true, &["distance_is_no_advantage"]);
}

#[test]
#[should_panic(expected = "lacks   quality  distance_is_no_advantage")]
fn the_function_of_a_family_also_requires_qualities() {
    crate::selection(&choice!(Selection, Selects(farthest)));
}

#[test]
fn a_wild_index_and_unseeded_randomness_are_unsafe() {
    let report = check(&choice!(Selection, Selects(|all| usize::from(all.len() == 4) * 4)));
    let text = expect(
        &report,
        false,
        &["the_choice_is_a_candidate", "the_same_calls_give_the_same_results"],
    );
    assert!(text.contains("it returned index 4 of 4 candidates"), "{text}");
    fn unseeded(all: &[Candidate]) -> usize {
        if all.len() > 2 { RandomState::new().hash_one(0) as usize % all.len() } else { 0 }
    }
    expect(
        &check(&choice!(Selection, Selects(unseeded))),
        false,
        &["the_same_calls_give_the_same_results"],
    );
}

#[test]
fn a_metric_that_is_not_listed_is_noticed() {
    fn counted(_: &[Candidate]) -> usize {
        Metric::counter("reads", "Reads").record(1.0);
        0
    }
    expect(&check(&choice!(Selection, Selects(counted))), true, &["its_metrics_are_listed"]);
}

/// The slot modulo the number of nodes, with at most so many owners.
struct Modulo(usize);

impl Partitioner for Modulo {
    fn token(&self, key: &[u8]) -> Token {
        Token(hash(key, 0))
    }

    fn place(&self, Topology { members, .. }: &Topology, replicas: usize) -> Placement {
        let (racks, count) = (partitioning::Racks::new(members), members.len());
        let owners = |slot| {
            let chosen =
                racks.spread((0..count).map(|it| (slot + it) % count), replicas.min(self.0));
            Vec::from_iter(chosen.into_iter().map(|it| members[it].id))
        };
        Placement::of_slots(&Vec::from_iter((0..64).map(owners)))
    }
}

/// Like `vnodes`, with a state of so many bytes. With one, each instance places in its own way.
struct Remembers(usize, std::sync::OnceLock<()>);

impl Partitioner for Remembers {
    fn token(&self, key: &[u8]) -> Token {
        Token(hash(key, 0))
    }

    fn place(&self, topology: &Topology, replicas: usize) -> Placement {
        Choice::<Partitioning>::default().build().place(topology, replicas)
    }

    fn place_with(&self, topology: &Topology, replicas: usize, _: &[u8]) -> Placement {
        match self.0 == 1 && self.1.get().is_none() {
            true => Modulo(16).place(topology, replicas),
            false => self.place(topology, replicas),
        }
    }

    fn next_state(&self, _: &partitioning::Transition) -> Vec<u8> {
        self.1.get_or_init(|| ());
        vec![0; self.0]
    }

    fn rebalances(&self) -> bool {
        true
    }
}

#[test]
fn a_state_must_fit_hold_all_that_is_remembered_and_help() {
    let (fits, helps) =
        ("each_state_fits_and_decides_the_placement", "a_rebalance_relieves_the_busiest_node");
    expect(&check(&choice!(Partitioning, Remembers(2, Default::default()))), true, &[helps]);
    expect(&check(&choice!(Partitioning, Remembers(1, Default::default()))), false, &[fits, helps]);
    let report = check(&choice!(Partitioning, Remembers(40_000, Default::default())));
    assert_eq!(report.failed().next(), Some(fits));
    assert!(report.to_string().contains("40000 bytes; allowed: at most 32768"), "{report}");
}

#[test]
fn moving_too_much_is_no_unsafe_placement() {
    let moves = ["a_join_moves_ranges_only_to_the_new_node", "a_new_node_takes_its_share"];
    expect(&check(&choice!(Partitioning, Modulo(16))), true, &moves);
    let report = check(&choice!(Partitioning, Modulo(2)));
    assert!(
        !report.is_safe() && report.failed().next() == Some("each_range_has_n_members_as_owners")
    );
    assert!(report.to_string().contains("2 owners with N = 3 and 3 nodes"), "{report}");
}

#[test]
fn a_merge_function_must_be_a_join() {
    fn greatest(a: &[u8], b: &[u8]) -> Vec<u8> {
        a.max(b).to_vec()
    }
    fn letters(a: &[u8], b: &[u8]) -> Vec<u8> {
        std::collections::BTreeSet::from_iter(a.iter().chain(b).copied()).into_iter().collect()
    }
    expect(&check(&choice!(Conflict, Merging::new(greatest))), true, &[]);
    expect(&check(&choice!(Conflict, Merging::new(letters))), true, &[]);
    let report = check(&choice!(Conflict, Merging::new(|left, _| left.to_vec())));
    let text = expect(&report, false, &["merge_is_commutative"]);
    assert!(text.contains("merge(a, b) is not merge(b, a)"), "{text}");
    let report = check(&choice!(Conflict, Merging::new(|a, b| [a.min(b), a.max(b)].concat())));
    assert!(report.failed().any(|it| it == "merge_is_idempotent"), "{report}");
}

/// Last write wins, with another way to strip a record.
struct Strips(Box<dyn Resolver>, fn(&dyn Resolver, &Record, u64) -> Option<Record>);

impl Resolver for Strips {
    fn apply(
        &self,
        local: Option<&Record>,
        change: &Change,
        context: Option<&[u8]>,
        stamp: Stamp,
    ) -> Result<Issued, Refusal> {
        let issued = self.0.apply(local, change, context, stamp)?;
        let record = local.map_or(issued.record.clone(), |old| self.merge(old, &issued.record));
        Ok(Issued { record, ..issued })
    }

    fn merge(&self, left: &Record, right: &Record) -> Record {
        self.0.merge(left, right)
    }

    fn answer(&self, record: &Record, now_ms: u64) -> Answer {
        self.0.answer(record, now_ms)
    }

    fn latest(&self, token: &[u8]) -> u64 {
        self.0.latest(token)
    }

    fn join(&self, left: &[u8], right: &[u8]) -> bytes::Bytes {
        self.0.join(left, right)
    }

    fn keeps_concurrent(&self) -> bool {
        false
    }

    fn stripped(&self, record: &Record, up_to_ms: u64) -> Option<Record> {
        (self.1)(&*self.0, record, up_to_ms)
    }
}

#[test]
fn stripping_too_early_or_without_the_version_is_found() {
    fn lww() -> Box<dyn Resolver> {
        Choice::<Conflict>::default().build()
    }
    let law = ["stripping_removes_only_what_has_expired"];
    let right = choice!(Conflict, Strips(lww(), |lww, it, ms| lww.stripped(it, ms)));
    expect(&check(&right), true, &[]);
    let early = choice!(Conflict, Strips(lww(), |lww, it, ms| lww.stripped(it, ms + 1)));
    assert!(expect(&check(&early), false, &law).contains("at 999 ms"));
    let empty = choice!(Conflict, Strips(lww(), |_, _, _| Some(Record::default())));
    assert!(expect(&check(&empty), false, &law).contains("but wins over that"));
}

struct Picks(fn(&View<'_>) -> Option<Job>);

impl Picker for Picks {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        (self.0)(view)
    }
}

#[test]
fn a_job_that_skips_a_table_is_shown_with_its_tables() {
    fn newest_first(view: &View<'_>) -> Option<Job> {
        let runs = runs::runs_of(0, view.tables);
        (runs.len() > 1 && !runs[0].busy).then(|| runs::merge(&runs[..1], 1, None, 4, "planted"))
    }
    let report = check(&choice!(Compaction, Picks(newest_first)));
    let text = report.to_string();
    assert!(!report.is_safe() && text.contains("would pass those of table"), "{text}");
    assert!(text.contains("the job: tables [2] into a new run of level 1"), "{text}");
}

#[test]
fn a_picker_must_come_to_rest() {
    fn restless(view: &View<'_>) -> Option<Job> {
        let runs = runs::by_age(view.tables);
        let is_idle = !runs.is_empty() && runs.iter().all(|it| !it.busy);
        is_idle.then(|| runs::merge(&runs, 1, None, 1_000, "planted"))
    }
    let report = check(&choice!(Compaction, Picks(restless)));
    assert_eq!(report.failed().next(), Some("jobs_end_without_flushes"), "{report}");
}
