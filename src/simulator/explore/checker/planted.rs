//! A wrong reply is found before and after each event that excuses something. The cluster is a real
//! one, and only the checker gets to see the forged replies.
#![allow(clippy::unwrap_used)]

use super::{Checker, Invariant};
use crate::explore::excuses::{Check, Excuse, Ledger};
use crate::log::Log;
use crate::scenario::{Observer, Player, ScenarioError, Script, SentRequest, Statement};
use crate::world::{SimOutput, World};
use quorate_api::atomic::Update;
use quorate_api::{Failure, Operation, Reply};

/// A scan has no name, so it is `stuck` if it has this limit.
const STUCK: u32 = 77;

/// A request `as=stale` gets the reply of the last one `as=old`. One `as=stuck` times out,
/// and one `as=refused` is refused. A read `as=short` lacks the value `unseen`.
/// The name of an atomic put is its value up to a `_`: its reply has the length of the value.
struct Forger {
    checker: Checker,
    old: Option<Reply>,
}

impl Observer for Forger {
    fn on_statement(&mut self, world: &World, statement: &Statement) -> Result<(), String> {
        self.checker.on_statement(world, statement)
    }

    fn on_request(&mut self, world: &World, sent: &SentRequest) -> Result<(), String> {
        self.checker.on_request(world, sent)
    }

    fn on_event(&mut self, world: &World) -> Result<(), String> {
        self.checker.on_event(world)
    }

    fn on_output(
        &mut self,
        world: &World,
        output: &SimOutput,
        sent: Option<&SentRequest>,
    ) -> Result<(), String> {
        let mut output = output.clone();
        if let SimOutput::Reply { reply, .. } = &mut output {
            let name = sent.and_then(|it| match &it.request.operation {
                Operation::Scan(scan) if scan.limit == STUCK => Some("stuck"),
                Operation::Atomic(atomic) => match &atomic.update {
                    Update::Put { value, .. } => str::from_utf8(value).ok()?.split('_').next(),
                    _ => None,
                },
                _ => it.request.name.as_deref(),
            });
            match name {
                Some("old") => self.old = Some(reply.clone()),
                Some("stale") => *reply = self.old.clone().unwrap(),
                Some("short") => {
                    let Reply::Read(answer) = reply else { panic!("{reply:?}") };
                    answer.values.retain(|it| it.payload.value != "unseen");
                }
                Some("stuck") => {
                    *reply =
                        Reply::Failed(Failure::TimedOut { acks: 1, needed: 2, maybe_done: true });
                }
                Some("refused") => {
                    let (reason, maybe_done) = (String::new(), true);
                    *reply =
                        Reply::Failed(Failure::Refused { acks: 1, needed: 2, reason, maybe_done });
                }
                _ => {}
            }
        }
        self.checker.on_output(world, &output, sent)
    }

    fn waits(&self, world: &World) -> bool {
        self.checker.waits(world)
    }

    fn on_end(&mut self, world: &World) -> Result<(), String> {
        self.checker.on_end(world)
    }
}

/// None: a node cannot start on its disk.
fn try_to_play(text: &str) -> Option<(Option<Invariant>, Ledger)> {
    let script = Script::parse(&text.replace("; ", "\n")).unwrap();
    let forger = Forger { checker: Checker::new(&script.setup().config().unwrap()), old: None };
    let mut player = Player::new(&script.setup(), forger, Log::Off).unwrap();
    let played = script.statements().try_for_each(|it| player.play(it));
    match played.and_then(|()| player.finish()) {
        Ok(()) | Err(ScenarioError::Violated(_)) => {}
        Err(ScenarioError::InvalidAction(_)) => return None,
        Err(error) => panic!("{text}: {error}"),
    }
    let checker = &player.observer.checker;
    Some((checker.violation().map(|it| it.invariant), checker.tally.coverage().ledger))
}

fn broken(text: &str) -> Option<Invariant> {
    try_to_play(text).unwrap().0
}

/// Linearizability is judged at the end, long after that reply.
#[test]
fn the_witness_of_a_violation_is_the_forged_reply() {
    for (keys, write) in [("x", "put n1 k v"), ("k", "put n1 k v"), ("k", "atomic n1 k add ")] {
        let text = format!(
            "cluster nodes=3 n=3 linearizable={keys}; tick 1s; {write}1; get n1 k as=old; \
             {write}2; tick 1ms; get n1 k as=stale; tick 1s; get n1 k"
        );
        let script = Script::parse(&text.replace("; ", "\n")).unwrap();
        let forger = Forger { checker: Checker::new(&script.setup().config().unwrap()), old: None };
        let mut player = Player::new(&script.setup(), forger, Log::Off).unwrap();
        let played = script.statements().try_for_each(|it| player.play(it));
        assert!(played.and_then(|()| player.finish()).is_err(), "{text}");
        assert_eq!(player.observer.checker.witness, Some(4), "{text}");
    }
}

/// The definition of a keyspace, and a write in which `#` stands for a number.
const KINDS: [(&str, &str); 6] = [
    ("linearizable", "put n1 k/a v#"),
    ("linearizable", "atomic n1 k/a add #"),
    ("conflict=lww", "put n1 k/a v#"),
    ("conflict=vector_clock", "put n1 k/a v#"),
    ("conflict=pn_counter", "add n1 k/a #"),
    ("conflict=or_set", "set_add n1 k/a e#"),
];

/// Plays the statements of an event between two pairs of writes and reads, for each kind of key.
/// Returns the counts of the honest runs.
fn is_found_around(options: &str, event: &str) -> Ledger {
    let mut sum = Ledger::default();
    for (kind, write) in KINDS {
        let is_paxos = kind == "linearizable";
        let write = |number: u32| write.replace('#', &number.to_string());
        let reads = |first: u32, name: &str| {
            let (one, other) = (write(first), write(first + 1));
            format!("{one}; tick 1ms; get n1 k/a as=old; {other}; tick 1ms; get n1 k/a as={name}")
        };
        let text = |before: &str, after: &str| {
            let (before, after) = (reads(1, before), reads(4, after));
            let text = format!(
                "cluster nodes=3 n=3 keyspace.1=\"k/ {kind}\" {options}; tick 1s; {before}; \
                 {event}; tick 20s; {after}; tick 1s; get n1 k/a"
            );
            let change = if is_paxos { "ttl=3600s" } else { "w=all" };
            text.replace("KIND", kind).replace("WRITE", &write(3)).replace("CHANGE", change)
        };
        let honest = |seed| {
            let reseed =
                move |text: String| text.replacen("cluster", &format!("cluster seed={seed}"), 1);
            Some((try_to_play(&reseed(text("new", "new")))?, reseed))
        };
        let ((violated, counts), reseed) = (1..500).find_map(honest).unwrap();
        assert_eq!(violated, None, "{}", text("new", "new"));
        sum.add(counts);
        let expected = if is_paxos { Invariant::Linearizability } else { Invariant::Durability };
        for forged in [text("stale", "new"), text("new", "stale")].map(&reseed) {
            assert_eq!(broken(&forged), Some(expected), "{forged}");
        }
        let stuck = reseed(text("new", "stuck"));
        assert_eq!(broken(&stuck), Some(Invariant::Availability), "{stuck}");
    }
    sum
}

#[test]
fn a_stripped_lease_that_returns_and_a_stale_sum_of_a_folded_counter_are_found() {
    let lease = "cluster nodes=3 linearizable=k; tick 1s; put n1 k v ttl=1s; get n1 k as=old; \
                 tick 5s; get n1 k as=LAST";
    let starts = "kill n1; restart n1; tick 1s; add n1 k 1; ".repeat(14);
    let counter = format!(
        "cluster nodes=3 conflict=crdt conflict.type=g_counter grace=1s max_clock_drift=100ms; \
         {starts} tick 60s; get n1 k as=old; add n1 k 1; {starts} tick 60s; get n1 k as=LAST"
    );
    for (text, found) in [(lease, Invariant::Linearizability), (&counter, Invariant::Durability)] {
        assert_eq!(
            ["new", "stale"].map(|it| broken(&text.replace("LAST", it))),
            [None, Some(found)]
        );
    }
}

#[test]
fn a_step_of_the_clocks_excuses_only_reads_of_a_hidden_lease() {
    let after = |stepped: &[u8], last: &str| {
        let steps = String::from_iter(stepped.iter().map(|it| format!("clock n{it} offset=+9s; ")));
        broken(&format!(
            "cluster nodes=3 linearizable=k; tick 1s; get n1 k; \
             atomic n1 k put old__ ttl=8s if=absent; get n1 k; {steps}tick 1s; {last}"
        ))
    };
    let found = Some(Invariant::Linearizability);
    assert_eq!(after(&[1, 2, 3], "get n2 k; atomic n2 k put bob if=absent"), None);
    assert_eq!(after(&[1, 2, 3], "atomic n2 k put stale ttl=8s if=absent"), found);
    assert_eq!(after(&[1, 2, 3], "tick 9s; atomic n2 k put stale ttl=8s if=absent"), None);
    assert_eq!(after(&[2], "get n2 k2 as=old; get n2 k as=stale"), found);
}

#[test]
fn an_increment_that_asks_a_counter_for_its_number_must_count() {
    let text = "cluster nodes=3 conflict=crdt conflict.type=pn_counter; add n1 k 1; \
                get n1 k as=old; atomic n2 k increment 5; get n1 k as=LAST";
    let found = ["new", "stale"].map(|it| broken(&text.replace("LAST", it)));
    assert_eq!(found, [None, Some(Invariant::Durability)]);
}

fn causes(counts: &Ledger, check: Check) -> Vec<Excuse> {
    counts.0[&check].excused.keys().copied().collect()
}

fn assert_nothing_is_excused(counts: &Ledger) {
    assert_eq!([Check::Linearizable, Check::Operations].map(|it| causes(counts, it)), [[], []]);
}

#[test]
fn one_lost_disk_excuses_nothing() {
    let event = "crash n2; tick 2s; restart n2 empty; WRITE; get n1 k/a";
    assert_nothing_is_excused(&is_found_around("", event));
}

#[test]
fn two_lost_disks_of_three_hide_nothing_before_or_after() {
    let event = "crash n2; crash n3; tick 2s; restart n2 empty; restart n3 empty; get n1 k/a &";
    let counts = is_found_around("consent=1s", event);
    assert!(causes(&counts, Check::LinearizableAvailability).contains(&Excuse::AwaitsConsent));
}

#[test]
fn a_snapshot_from_before_a_loss_hides_nothing_before_or_after() {
    is_found_around(
        "consent=1s",
        "disk n1 snapshot; crash n1; crash n2; tick 2s; restart n1 empty; restart n2 empty; \
         tick 20s; crash n1; tick 2s; restart n1 image; tick 10s",
    );
}

/// Five nodes, of which these lose their disks after `before`.
fn with_lost_disks(options: &str, before: &str, lost: &[u64], after: &str) -> String {
    let each = |line: &str| lost.iter().map(|id| line.replace('#', &id.to_string())).collect();
    let [crash, restart]: [String; 2] = ["crash n#; ", "restart n# empty; "].map(each);
    format!("cluster nodes=5 {options}; tick 1s; {before}; {crash}tick 2s; {restart}{after}")
}

#[test]
fn only_an_operators_consent_excuses_a_lost_linearizable_value() {
    let (before, after) = ("get n1 k as=old; put n1 k v", "tick 10s; get n1 k as=stale");
    let found = Some(Invariant::Linearizability);
    for (lost, consent, expected) in [(2, "1s", found), (5, "60s", found), (5, "1s", None)] {
        let options = format!("n=5 linearizable=k consent={consent}");
        let text = with_lost_disks(&options, before, &Vec::from_iter(1..=lost), after);
        assert_eq!(broken(&text), expected, "{text}");
    }
}

#[test]
fn only_a_reported_loss_excuses_a_stale_quorum_read() {
    let (before, after) = ("get n1 k as=old; put n1 k v", "tick 10s; get n1 k as=stale");
    for (consent, expected) in [("60s", Some(Invariant::Durability)), ("1s", None)] {
        let text = with_lost_disks(&format!("n=5 consent={consent}"), before, &[1, 2, 3], after);
        assert_eq!(broken(&text), expected, "{text}");
    }
}

#[test]
fn a_cluster_that_is_founded_anew_hides_nothing_before_or_after() {
    let text = |before: &str, after: &str| {
        format!(
            "cluster nodes=1 n=1 linearizable=k found=auto; tick 1s; get n1 k as=old; \
             put n1 k one; tick 1ms; get n1 k as={before}; crash n1; tick 2s; restart n1 empty; \
             tick 10s; get n1 k; put n1 k two; tick 1ms; get n1 k as={after}"
        )
    };
    assert_eq!(broken(&text("new", "new")), None);
    for forged in [text("stale", "new"), text("new", "stale")] {
        assert_eq!(broken(&forged), Some(Invariant::Linearizability), "{forged}");
    }
}

#[test]
fn a_recorded_loss_excuses_no_failure_of_other_keys() {
    let text = with_lost_disks("n=3", "put n1 k v", &[1, 2], "tick 10s; get n3 k as=stuck");
    assert_eq!(broken(&text), Some(Invariant::Availability), "{text}");
}

#[test]
fn a_local_delete_in_a_single_data_center_needs_the_replicas_of_a_read_and_no_more() {
    let found = |members: u8, r: &str, name: &str| {
        broken(&format!(
            "cluster nodes=5 locations=east:3,west:2 members={members} n={members} \
             keyspace.1=\"s conflict=vector_clock r={r} w=local_one\"; tick 1s; crash n2; \
             crash n4; crash n5; tick 10s; delete n3 s1 as={name}"
        ))
    };
    assert_eq!(found(3, "3", "new"), None);
    for (members, r) in [(3, "2"), (5, "5")] {
        let expected = [None, Some(Invariant::Availability)];
        assert_eq!(["new", "stuck"].map(|name| found(members, r, name)), expected, "{members}");
    }
}

#[test]
fn a_fence_excuses_a_wider_scan_only_if_its_prefix_has_a_key() {
    let found = |key: &str| {
        broken(&format!(
            "cluster nodes=3 commit=constant(50ms) read=constant(50ms); tick 10s; put n1 {key} v; \
             keyspace n1 s conflict=or_set; tick 400ms; scan n2 limit={STUCK}"
        ))
    };
    assert_eq!(["s1", "k1"].map(found), [None, Some(Invariant::Availability)]);
}

#[test]
fn a_flipped_bit_excuses_nothing() {
    let event = "disk n2 rot; WRITE; get n1 k/a; crash n2; tick 2s; restart n2 empty";
    assert_nothing_is_excused(&is_found_around("", event));
}

#[test]
fn a_restart_on_a_corrupt_disk_hides_nothing_before_or_after() {
    let text = |before: &str, after: &str, seed: u32| {
        format!(
            "cluster nodes=3 n=3 linearizable=k seed={seed}; tick 1s; get n1 k as=old; \
             put n1 k one; tick 1ms; get n1 k as={before}; disk n2 rot; crash n2; restart n2; \
             tick 3s; put n1 k two; tick 1ms; get n1 k as={after}"
        )
    };
    let starts = |seed| Some((seed, try_to_play(&text("new", "new", seed))?.0));
    let (seed, violated) = (1..500).find_map(starts).unwrap();
    assert_eq!(violated, None);
    for forged in [text("stale", "new", seed), text("new", "stale", seed)] {
        assert_eq!(broken(&forged), Some(Invariant::Linearizability), "{forged}");
    }
}

#[test]
fn an_altered_keyspace_excuses_only_the_levels_of_open_requests() {
    let event = "tick 1900ms; pause n1; WRITE &; tick 500ms; resume n1";
    let counts = is_found_around("order.1=\"n2 3s alter k/ CHANGE\"", event);
    assert_eq!(causes(&counts, Check::Linearizable), []);
    assert_eq!(causes(&counts, Check::Operations), [Excuse::Altered]);
}

#[test]
fn a_dropped_keyspace_hides_nothing_before_or_after() {
    is_found_around("order.1=\"n1 3s drop k/ delete_data\"", "tick 10s; keyspace n1 k/ KIND");
}

#[test]
fn a_recovery_hides_nothing_before_or_after() {
    let counts = is_found_around("order.1=\"n1 5s recover n2 n3\"", "crash n2; crash n3");
    assert_eq!(causes(&counts, Check::RecoveredKeys), []);
    assert!(counts.0[&Check::RecoveredKeys].judged > 0);
}

#[test]
fn lost_nodes_that_an_emptied_survivor_may_meet_hide_nothing_before_or_after() {
    let event = "partition n1 n2 | n3; tick 15s; get n3 k/a &; crash n2; tick 2s; \
                 restart n2 empty; tick 10s; heal";
    is_found_around("order.1=\"n1 5s recover n3\"", event);
}

#[test]
fn a_rollback_excuses_nothing() {
    let event = "scan n1 detail=records; WRITE; tick 3s; rollback n1 k/a; get n1 k/a level=all";
    let counts = is_found_around("", event);
    assert_nothing_is_excused(&counts);
    assert_eq!(counts.0[&Check::RollbackReads].judged, 4);
}

#[test]
fn a_restore_after_the_grace_hides_nothing_before_or_after() {
    let event = "scan n1 detail=records; delete n1 k/a; tick 30s; restore n1 k/a; get n1 k/a";
    let counts = is_found_around("grace=5s max_clock_drift=1s", event);
    assert_eq!(causes(&counts, Check::Linearizable), []);
    assert_eq!(causes(&counts, Check::Operations), [Excuse::LateRestore]);
}

#[test]
fn a_wrong_clock_hides_nothing_before_or_after() {
    is_found_around("", "clock n2 offset=+20ms; WRITE; clock n2 offset=+0ms");
}

#[test]
fn passing_faults_and_weak_levels_hide_nothing_before_or_after() {
    for (options, event, check, excuse) in [
        ("", "get n2 k/a level=one", Check::FreshReads, Excuse::WeakLevels),
        (
            "sync=never",
            "power_cut n2; power_cut n3; restart n2; restart n3; tick 3s; get n1 k/a",
            Check::FreshReads,
            Excuse::LostCopies,
        ),
        ("", "suspend n2; tick 5s; resume n2; get n1 k/a", Check::Deadlines, Excuse::WrongClock),
        ("", "partition n1 | n2 n3; WRITE; heal", Check::LinearizableAvailability, Excuse::Network),
        ("", "WRITE timeout=1ms", Check::LinearizableAvailability, Excuse::TightLimits),
        ("", "WRITE &; get n2 k/a", Check::LinearizableAvailability, Excuse::Contention),
        ("", "crash n2; get n2 k/a; restart n2", Check::Availability, Excuse::Coordinator),
        (
            "",
            "crash n2; crash n3; get n1 k/a; restart n2; restart n3",
            Check::LinearizableAvailability,
            Excuse::TooFewOwners,
        ),
    ] {
        let counts = is_found_around(options, event);
        assert!(causes(&counts, check).contains(&excuse), "{event}\n{counts}");
    }
}

#[test]
fn only_a_removed_node_that_knows_no_member_may_fail() {
    let before = "cluster nodes=5 members=4 read=constant(1ms) \
                  order.1=\"n5 15.984s recover n1 n2 n4\"; tick 2s; join n5 replaces n3 via=n4; \
                  tick 8s; crash n3; restart n3 empty; tick 2s; partition n1 n2 n4 | n3 n5; \
                  tick 4s; heal; crash n3; restart n3; tick 10s";
    for (node, expected) in [("n3", None), ("n5", Some(Invariant::Availability))] {
        assert_eq!(
            broken(&format!("{before}; get {node} k level=all as=stuck")),
            expected,
            "{node}"
        );
    }
}

#[test]
fn a_small_queue_excuses_no_refusal_before_it_was_full() {
    let text = "cluster in_flight=64 linearizable=k; tick 3s; put n1 k v as=refused";
    assert_eq!(broken(text), Some(Invariant::Availability));
}

#[test]
fn only_a_remove_from_a_set_needs_the_owners_of_a_read() {
    for (change, expected) in [("set_add", Some(Invariant::Availability)), ("set_remove", None)] {
        let before =
            "cluster conflict=crdt conflict.type=g_set r=3 w=1; tick 3s; crash n3; tick 5s";
        let text = format!("{before}; {change} n1 k e level=one as=stuck; restart n3");
        assert_eq!(broken(&text), expected, "{change}");
    }
}

/// Plays an event that excuses something, between two stale reads of a linearizable key through n2.
/// Returns which of them are found.
fn are_found(cluster: &str, event: &str, excuse: Excuse) -> [bool; 2] {
    let text = |before: &str, after: &str| {
        format!(
            "cluster linearizable=k {cluster}; tick 1s; get n2 k as=old; put n2 k one; tick 1ms; \
             get n2 k as={before}; {event}; tick 20s; put n2 k two; tick 1ms; get n2 k as={after}"
        )
    };
    let (violated, counts) = try_to_play(&text("new", "new")).unwrap();
    assert_eq!((violated, causes(&counts, Check::Linearizable)), (None, vec![excuse]));
    [text("stale", "new"), text("new", "stale")]
        .map(|it| broken(&it) == Some(Invariant::Linearizability))
}

#[test]
fn a_second_cluster_hides_nothing_before_or_after() {
    let cluster = "nodes=3 members=1 n=1 found=auto; tick 1s; join n2; tick 5s; join n3; tick 5s";
    let event = "resize 3; tick 5s; crash n1; tick 2s; partition n1 | n2 n3; restart n1 empty; \
                 tick 10s; put n1 k apart; crash n1; heal; tick 2s; restart n1 empty";
    let found = are_found(cluster, event, Excuse::SecondCluster);
    assert_eq!(found, [true, true]);
}

#[test]
fn only_the_token_of_a_second_cluster_may_replace_a_value_that_its_client_has_not_seen() {
    // n2 owns the key.
    let play = |steps: &str| {
        let text = format!(
            "cluster nodes=2 members=1 n=1 found=auto conflict=vector_clock; tick 1s; join n2; \
             tick 5s; partition n1 | n2; crash n1; restart n1 empty; tick 10s; {steps}; \
             get n2 a as=short"
        );
        let (found, counts) = try_to_play(&text).unwrap();
        (found, causes(&counts, Check::Contexts))
    };
    let replace = |by| format!("put {by} a first as=token; put n2 a second context=token");
    let (lost, excused) = (Some(Invariant::Durability), vec![Excuse::SecondCluster]);
    assert_eq!(play(&format!("put n2 a unseen; {}", replace("n1"))), (None, excused.clone()));
    assert_eq!(play(&format!("put n2 a unseen; {}", replace("n2"))), (lost, vec![]));
    assert_eq!(play(&format!("{}; put n2 a unseen", replace("n1"))), (lost, excused));
}

#[test]
fn only_founders_that_all_skip_the_search_may_miss_a_later_member() {
    let text = |options: &str, then: &str| {
        format!(
            "cluster {options} n=1 consent=2s; join n3; tick 8s; crash n1; restart n1 empty; \
             tick 30s{then}"
        )
    };
    let alone = text("members=1", "").replace("n3", "n2");
    let (found, counts) = try_to_play(&alone).unwrap();
    assert_eq!((found, causes(&counts, Check::Progress)), (None, vec![Excuse::SecondCluster]));
    for options in ["members=2", "members=2 found=never"] {
        assert_eq!(broken(&text(options, "; get n3 a")), None, "{options}");
        let stuck = text(options, "; get n3 a as=stuck");
        assert_eq!(broken(&stuck), Some(Invariant::Availability), "{options}");
    }
}

#[test]
fn only_images_of_all_earlier_members_may_miss_a_later_one() {
    let text = |members: u16, then: &str| {
        let (nodes, new) = (members + 1, format!("n{}", members + 1));
        format!(
            "cluster nodes={nodes} members={members} n={members} consent=2s; tick 1s; \
             disk n1 snapshot; join {new}; tick 8s; {then}"
        )
    };
    let image = "crash n1; tick 2s; restart n1 image; tick 30s";
    let (found, counts) = try_to_play(&text(1, image)).unwrap();
    assert_eq!((found, causes(&counts, Check::Progress)), (None, vec![Excuse::SecondCluster]));
    // Before the image returns, and while another member of its epoch is intact.
    for (members, before) in [(1, "tick 1s"), (3, image)] {
        let read = |name| text(members, &format!("{before}; get n2 a level=all as={name}"));
        assert_eq!(broken(&read("honest")), None, "{members}");
        assert_eq!(broken(&read("stuck")), Some(Invariant::Availability), "{members}");
    }
}

/// The only owner hears of the drop after the others, and is asked at every moment until then.
#[test]
fn the_token_of_a_dropped_tombstone_bounds_no_read_in_the_next_keyspace() {
    let text = |name: &str| {
        let reads = "get n1 sn1 &; get n2 sn1 &; get n3 sn1 &; tick 2ms; ".repeat(150);
        format!(
            "cluster nodes=3 n=1 seed=3 delay=exponential(10ms) \
             keyspace.1=\"s conflict=vector_clock\" \
             keyspace.2=\"sn conflict=or_set\" order.1=\"n1 3s drop sn\"; tick 2s; \
             set_add n1 sn1 e; delete n1 sn1; tick 850ms; {reads}tick 5s; \
             get n1 sn1 as=old; put n1 sn1 new; tick 1ms; get n1 sn1 as={name}"
        )
    };
    assert_eq!(broken(&text("honest")), None);
    assert_eq!(broken(&text("stale")), Some(Invariant::Durability));
}

#[test]
fn a_forced_removal_hides_nothing_before_or_after() {
    let event = "partition n1 | n2 n3; tick 5s; force_leave n1; tick 10s; put n1 k apart; crash n1";
    assert_eq!(are_found("nodes=3 n=1", event, Excuse::RemovedNodes), [true, true]);
}

#[test]
fn a_recovery_after_the_lost_nodes_have_changed_the_cluster_hides_nothing_before() {
    let event = "partition n2 | n1 n3; tick 3s; keyspace n1 other/ w=all; tick 10s";
    let cluster = "nodes=3 n=3 order.1=\"n2 10s recover n1 n3\"";
    assert_eq!(are_found(cluster, event, Excuse::Split), [true, false]);
}

#[test]
fn a_request_must_succeed_after_a_change_of_the_members_while_one_owner_is_down() {
    for options in ["", "linearizable=k"] {
        for (down, expected) in [("n3", Some(Invariant::Availability)), ("n3; crash n2", None)] {
            let text = format!(
                "cluster nodes=4 n=3 {options}; tick 1s; leave n4; tick 10s; crash n2; tick 2s; \
                 restart n2 empty; tick 10s; crash {down}; tick 5s; put n1 k v as=stuck"
            );
            assert_eq!(broken(&text), expected, "{text}");
        }
    }
}

#[test]
fn an_epoch_that_is_decided_twice_is_found_after_one_lost_disk() {
    for (epoch, expected) in [("", None), ("epoch=2", Some(Invariant::OneTopology))] {
        let text = format!(
            "cluster nodes=5 n=3; tick 1s; crash n2; tick 2s; restart n2 empty; tick 10s; \
             crash n3; tick 3s; leave n5; tick 20s; partition n3 | n1 n2 n4 n5; \
             restart n3 {epoch}; tick 1ms"
        );
        assert_eq!(broken(&text), expected, "{text}");
    }
}

/// n2 was removed, and then follows the lost nodes into another epoch 5. A member must not.
#[test]
fn an_epoch_that_is_decided_twice_is_found_after_a_recovery() {
    let strays = "cluster nodes=5 stagger=on remove_failed=6s order.1=\"n3 27s recover n1 n3 n4\"; \
                  crash n2; tick 20s; partition n1 n3 n4 | n2 n5; tick 12s; heal; restart n2; \
                  tick 7s";
    assert_eq!(broken(strays), None);
    for (epoch, expected) in [("", None), ("epoch=4", Some(Invariant::OneTopology))] {
        let text = format!(
            "cluster nodes=6 n=3 order.1=\"n1 5s recover n6\"; tick 1s; crash n6; tick 20s; \
             crash n3; tick 3s; leave n5; tick 20s; partition n3 | n1 n2 n4 n5; \
             restart n3 {epoch}; tick 1ms"
        );
        assert_eq!(broken(&text), expected, "{text}");
    }
}

/// No search can tell which of so many increments make up the sum.
#[test]
fn a_place_with_too_many_orders_hides_nothing_before_or_after() {
    let amounts = (1..=60u64).map(|it| it.pow(7) % 1_000_003 * 1_000_003 + it.pow(5));
    // A linearizable key refuses level `one`.
    let add = |amount: u64| {
        let level = if amount.count_ones().is_multiple_of(2) { "one" } else { "quorum" };
        format!("add n1 k {amount} level={level} as=stuck timeout=500ms &; ")
    };
    let burst: String = amounts.map(add).collect();
    let text = |before: &str, after: &str| {
        format!(
            "cluster nodes=3 n=3 linearizable=k; tick 1s; get n1 k as=old; atomic n1 k add 1; \
             tick 1ms; get n1 k as={before}; tick 1s; {burst}tick 1s; \
             get n1 k; tick 1s; atomic n1 k add 1; tick 1s; get n1 k as=old; \
             atomic n1 k add 1; tick 1ms; get n1 k as={after}"
        )
    };
    let (violated, counts) = try_to_play(&text("new", "new")).unwrap();
    assert_eq!(
        (violated, causes(&counts, Check::Linearizable)),
        (None, vec![Excuse::TooManyOrders])
    );
    assert_eq!(counts.0[&Check::Linearizable].all_excused(), 1);
    assert_eq!(broken(&text("stale", "new")), Some(Invariant::Linearizability));
    assert_eq!(broken(&text("new", "stale")), Some(Invariant::Linearizability));
}
