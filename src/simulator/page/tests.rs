//! What a page says about scenarios, and that making it changes nothing.
#![allow(clippy::unwrap_used)]

use super::trace::{Arrow, Event, Kind, Trace};
use super::*;
use crate::explore::{ScenarioOptions, generate};
use crate::scenario::{Script, Stored};

const START: &str = "cluster nodes=3 n=3 seed=1\ntick 10ms\n";

fn story(text: &str) -> Story {
    let statements = Script::parse(text).unwrap().blocks.into_iter().flat_map(|it| it.statements);
    Story { title: String::new(), statements: statements.collect(), checks: Checks::Expectations }
}

fn recorded(text: &str) -> Trace {
    story(text).record(&Narrowing::default(), Log::Off).unwrap().0
}

impl Trace {
    fn label(&self, event: &Event) -> &str {
        &self.texts[event.label]
    }

    fn find(&self, label: &str) -> &Event {
        let found = self.events.iter().find(|it| self.label(it) == label);
        found.unwrap_or_else(|| panic!("no `{label}` in {:#?}", self.texts))
    }

    fn causes(&self, label: &str) -> Vec<&str> {
        self.find(label).causes.iter().map(|it| self.label(&self.events[*it])).collect()
    }

    fn found(&self) -> Vec<&str> {
        self.findings.iter().map(|it| it.1.as_str()).collect()
    }
}

/// Every arrival must have its own departure, and the last copies must be those on the disks.
#[test]
fn random_scenarios_run_the_same_and_their_pages_are_consistent() {
    for seed in 1..=4 {
        let statements = generate(seed, &ScenarioOptions::default()).unwrap().statements().unwrap();
        let Statement::Cluster(setup) = &statements[0] else { panic!("no cluster") };
        let checker = Bounded(Some(Checker::new(&setup.config().unwrap())));
        let mut player = Player::new(setup, checker, Log::digest()).unwrap();
        let statements = (1..).zip(statements.clone()).collect();
        let story = Story { title: String::new(), statements, checks: Checks::Invariants };
        assert!(story.play(&mut player).unwrap().is_none());
        let narrowing = Narrowing { omits_heartbeats: true, ..Narrowing::default() };
        let (trace, sum) = story.record(&narrowing, Log::digest()).unwrap();
        assert_eq!(sum, player.world().log().sum(), "seed {seed}");
        for (moment, event) in trace.events.iter().enumerate() {
            assert!(event.causes.iter().all(|it| *it < moment), "{}", trace.label(event));
            if let Some(Arrow::Arrived { from, sent, .. }) = event.arrow {
                let sent = &trace.events[sent.unwrap()];
                let departure = Some(Arrow::Sent { to: event.lane, lost: false });
                assert_eq!((sent.lane, sent.key, sent.arrow), (from, event.key, departure));
            }
        }
        for (key, shown) in story.keys(&narrowing).unwrap().iter().zip(&trace.keys) {
            for node in player.world().ids() {
                let copy = shown.copies.get(&node.0).and_then(|it| it.last()?.as_ref());
                let expected = match Stored::read(player.world(), node, key) {
                    Ok(Stored::Nothing) => None,
                    Ok(Stored::Record { record, .. }) => Some(record.siblings().count()),
                    _ => Some(0),
                };
                assert_eq!(copy.map(|it| it.versions.len()), expected, "seed {seed}, {node}");
            }
        }
    }
}

#[test]
fn the_causes_of_a_reply_lead_back_to_its_request() {
    let trace = recorded(&format!("{START}cut n1 -> n3\nput n1 k v\n"));
    for (label, causes) in [
        ("c1 is told: done", &["n1 ← itself: ack (1 of 2)", "n1 ← n2: ack (2 of 2)"][..]),
        ("n1 ← n2: ack (2 of 2)", &["n2 → n1: ack"]),
        ("n2 → n1: ack", &["n2 saves v"]),
        ("n2 saves v", &["n2 takes v"]),
        ("n2 takes v", &["n2 ← n1: write v"]),
        ("n2 ← n1: write v", &["n1 → n2: write v"]),
        ("n1 → n2: write v", &["c1: put k v"]),
        ("n1 → n3: write v (lost)", &["cut n1 -> n3", "c1: put k v"]),
    ] {
        assert_eq!(trace.causes(label), causes, "{label}");
    }
}

#[test]
fn a_paxos_write_is_done_for_its_acceptances_and_not_for_its_promises() {
    let trace = recorded("cluster nodes=3 n=3 linearizable=k\ntick 10ms\nput n1 k v\n");
    let says = &trace.texts[trace.find("c1 is told: done").says];
    assert!(says.contains(" have accepted it"), "{says}");
    let copy = trace.keys[0].copies[&1].last().unwrap().as_ref().unwrap();
    assert_eq!(copy.versions[0].request, Some(0));
}

#[test]
fn only_an_acknowledged_write_that_the_winner_had_not_seen_is_a_lost_update() {
    let lost = ["Lost update: a"];
    for (writes, findings) in [
        ("get n2 k as=r\nput n1 k a\nput n2 k b context=r\n", &lost[..]),
        ("put n1 k a &\ntick 50us\nput n2 k b\ntick 1ms\n", &lost),
        (
            "clock n2 offset=+100ms\npartition n1 | n2 n3\nput n2 k b\nput n1 k a \
             level=one\nheal\nget n3 k level=all\n",
            &lost,
        ),
        ("put n1 k a\nget n2 k as=r\nput n2 k b context=r\n", &[]),
        ("put n1 k a\nput n2 k b\n", &[]),
        (
            "get n2 k as=r\npartition n1 | n2 n3\nput n1 k a level=one\nput n2 k b context=r\nget \
             n2 k as=s\nput n2 k c context=s\nheal\nget n1 k level=all\n",
            &lost,
        ),
        (
            "put n1 k a level=all\npartition n1 | n2 n3\nget n2 k as=r\nput n2 k b context=r\nget \
             n2 k as=s\nput n2 k c context=s\nheal\nget n1 k level=all\n",
            &[],
        ),
        ("put n1 k a &\nput n2 k a\ndelete n1 k &\ndelete n2 k\ntick 5ms\n", &[]),
        ("get n2 k as=r\nput n1 k a ttl=100ms level=all\ntick 200ms\nput n2 k b context=r\n", &[]),
        (
            "get n2 k as=r\npartition n1 | n2 n3\nput n1 k a timeout=5ms\nheal\nput n2 k b \
             context=r level=all\n",
            &[],
        ),
    ] {
        assert_eq!(
            recorded(&format!("{START}put n1 k first level=all\n{writes}")).found(),
            findings,
            "{writes}"
        );
    }
}

#[test]
fn a_read_is_stale_only_if_the_write_was_acknowledged_before_it() {
    let missed = format!("{START}put n1 k old level=all\ncut n1 -> n3\n");
    let stale = recorded(&format!("{missed}put n1 k new\nget n3 k level=one\n"));
    assert_eq!(stale.found(), ["Stale read: old"]);
    assert!(recorded(&format!("{missed}put n1 k new &\nget n3 k level=one\n")).found().is_empty());
}

#[test]
fn a_stale_read_names_only_acknowledged_writes() {
    let trace = recorded(
        "cluster nodes=3 n=3 conflict=vector_clock\ntick 10ms\npartition n1 | n2 n3\nput n1 k \
         never\nput n1 k ok level=one\nget n2 k\n",
    );
    let stale = trace.findings.iter().find(|it| it.1.starts_with("Stale read")).unwrap();
    let says = &trace.texts[trace.events[stale.0].says];
    assert!(says.contains("lack ok (") && !says.contains("never"), "{says}");
}

#[test]
fn a_read_is_still_stale_after_a_former_owner_has_removed_its_copy() {
    let trace = recorded(
        "cluster nodes=4 members=3 n=3 seed=1 repair=none handoff=none partitioning=vnodes \
         partitioning.per_node=4\ntick 10ms\nput n1 color red level=all\ncut n1 -> n3\nput n1 \
         color blue\nheal\njoin n4\ntick 10s\nget n3 color level=one\n",
    );
    trace.find("n2 removes its copy of color");
    assert_eq!(trace.found(), ["Stale read: red"]);
}

#[test]
fn requests_that_share_a_round_show_its_answers_and_none_claims_its_version() {
    let trace = recorded(
        "cluster nodes=3 n=3 linearizable=k\ntick 10ms\natomic n1 k put a &\natomic n1 k put b \
         &\ntick 1s\n",
    );
    assert!(trace.texts.iter().any(|it| it.contains("has shared the round of request #1")));
    assert!(trace.requests[1].answers.iter().any(|it| it.verb == "accepted"));
    let copy = trace.keys[0].copies[&1].last().unwrap().as_ref().unwrap();
    assert_eq!((copy.versions[0].value.as_str(), copy.versions[0].request), ("b", None));
}

#[test]
fn the_first_moment_has_the_founders_and_the_owners() {
    let trace = recorded(&format!("{START}put n1 k v\n"));
    assert!(trace.nodes.iter().all(|it| it.state.0[0].0 == 0));
    assert_eq!((trace.ring.0[0].0, trace.keys[0].owners.0[0].0), (0, 0));
}

#[test]
fn a_long_value_is_cut_between_its_characters() {
    let shown = trace::quoted(format!("a{}a", "é".repeat(50)).as_bytes());
    assert!(shown.contains('…') && !shown.contains("\\x"), "{shown}");
}

#[test]
fn a_suspicion_is_false_only_if_the_peer_is_alive_and_in_reach() {
    let paused = ["False suspicion of n3 by n1", "False suspicion of n3 by n2"];
    for (fault, findings) in
        [("pause n3", &paused[..]), ("crash n3", &[]), ("partition n1 n2 | n3", &[])]
    {
        let trace = recorded(&format!("{START}{fault}\ntick 4s\n"));
        assert_eq!((trace.found(), trace.causes("n1 suspects n3").len()), (findings.to_vec(), 3));
    }
}

#[test]
fn a_partition_that_has_just_healed_explains_a_suspicion() {
    let trace = recorded(&format!("{START}partition n1 n2 | n3\ntick 2s\nheal\ntick 3s\n"));
    assert_eq!((trace.found(), trace.causes("n1 suspects n3").len()), (vec![], 3));
}

#[test]
fn a_message_that_has_no_effect_says_why() {
    for (fault, label, why) in [
        ("crash n3\n", "n3 is down, and misses: write v", "n3 is down"),
        ("kill n3\n", "n1 → n3: write v (lost)", "no connection to n3"),
        ("hold n1 -> n3\n", "n1 → n3: write v (held)", "holds it back"),
        ("network duplicate=1\n", "n3 ignores n1: write v", "delivered it before"),
        ("clock n3 offset=-60s\n", "n3 ignores n1: write v", "the clock of n1 is"),
    ] {
        let trace = recorded(&format!("{START}{fault}put n1 k v &\ntick 5ms\n"));
        let says = &trace.texts[trace.find(label).says];
        assert!(says.contains(why), "{says}");
    }
}

#[test]
fn a_copy_that_a_fault_takes_is_gone_from_the_page() {
    let trace = recorded(&format!("{START}put n1 k v level=all\ncrash n3\nrestart n3 empty\n"));
    assert_eq!(trace.find("n3 loses its copy of k").kind, Kind::Copy);
    assert_eq!(trace.keys[0].copies[&3].last(), Some(&None));
}

#[test]
fn a_failed_expectation_opens_at_its_end_and_names_the_copy() {
    let trace = recorded(&format!("{START}put n1 k v\nexpect n2 holds k w\nput n1 k never\n"));
    assert_eq!(trace.failure.as_deref(), Some("`expect n2 holds k w`: found v"));
    assert_eq!((trace.start, trace.requests.len()), (trace.events.len() - 1, 1));
    assert_eq!(trace.causes("a check fails"), ["n2 saves v"]);
}

#[test]
fn a_narrowed_page_begins_with_the_state_of_that_time() {
    let story = story(&format!(
        "{START}put n1 k v\nput n1 other v\ntick 1s\nput n1 k w\ntick 2s\nput n1 k x\n"
    ));
    let (from_us, until_us, keys) = (500_000, Some(2_000_000), vec!["k".into()]);
    let narrowing = Narrowing { from_us, until_us, keys, omits_heartbeats: true };
    let trace = story.record(&narrowing, Log::Off).unwrap().0;
    assert!(trace.events.iter().all(|it| (500_000..=2_000_000).contains(&it.us)));
    assert!(trace.events.iter().all(|it| it.kind != Kind::Heartbeat));
    let [key] = &trace.keys[..] else { panic!("{} keys", trace.keys.len()) };
    let value = |copy: &Option<trace::Replica>| copy.as_ref().unwrap().versions[0].value.clone();
    let copies = Vec::from_iter(key.copies[&2].0.iter().map(|it| (it.0 == 0, value(&it.1))));
    assert_eq!(copies, [(true, "v".to_string()), (false, "w".to_string())]);
}

#[test]
fn no_text_can_end_the_data_of_a_page() {
    let page = story(&format!("{START}put n1 \"</script><!--\" \"<script>\u{202e}\"\n"));
    let page = page.page(&Narrowing::default()).unwrap();
    let counts = ["<script", "</script", "<!--", "\u{202e}"].map(|it| page.matches(it).count());
    assert_eq!(counts, [2, 2, 1, 0]);
}
