//! The rules of SWIM and Lifeguard, on one node of ten.
#![allow(clippy::unwrap_used)]

use super::*;
use crate::detection::Peer;
use proptest::prelude::*;

const OWN: NodeId = NodeId(1);
const SECOND: u64 = 1_000_000;

/// Makes one call, and returns what it has sent.
fn call(
    it: &mut Swim,
    now_us: u64,
    work: impl FnOnce(&mut Swim, &mut Context<'_>),
) -> Vec<(NodeId, Message)> {
    let peers = Vec::from_iter((2..=10).map(|id| Peer::new(NodeId(id), 7, true)));
    let mut context = Context::new(now_us, Peer::new(OWN, 7, true), &peers, now_us);
    work(it, &mut context);
    context.into_sent().into_iter().map(|it| (it.0, Message::decode(&it.1).unwrap())).collect()
}

fn started(lifeguard: bool) -> Swim {
    let mut it = Swim::new(Settings { lifeguard, ..Settings::default() });
    call(&mut it, 0, Swim::peers_changed);
    it
}

fn rumour(about: u64, version: u32, state: State, by: u64) -> Rumour {
    Rumour { about: NodeId(about), incarnation: 7, version, state, by: NodeId(by) }
}

fn message(kind: Kind, node: NodeId, period: u32, rumours: &[Rumour]) -> Vec<u8> {
    Message { kind, node, period, version: 0, rumours: rumours.to_vec() }.encode()
}

/// A ping of n2 with this rumour. Returns the answer.
fn tell(it: &mut Swim, now_us: u64, rumour: Rumour) -> Message {
    let ping = message(Kind::Ping, NodeId(2), 1, &[rumour]);
    call(it, now_us, |it, context| it.received(context, NodeId(2), &ping)).remove(0).1
}

#[test]
fn only_a_higher_version_of_the_same_incarnation_overrides_a_worse_state() {
    let mut it = started(false);
    for (told, expected) in [
        (Rumour { incarnation: 6, ..rumour(3, 9, State::Down, 2) }, State::Alive),
        (rumour(3, 0, State::Suspect, 2), State::Suspect),
        (rumour(3, 0, State::Alive, 3), State::Suspect),
        (rumour(3, 1, State::Alive, 3), State::Alive),
        (rumour(3, 0, State::Down, 2), State::Alive),
        (rumour(3, 1, State::Down, 2), State::Down),
        (rumour(3, 2, State::Alive, 3), State::Alive),
    ] {
        tell(&mut it, 0, told);
        assert_eq!(it.state(NodeId(3)), Some(expected), "{told:?}");
    }
    assert_eq!(tell(&mut it, 0, rumour(1, 4, State::Down, 2)).version, 5, "it refutes");
}

#[test]
fn independent_suspicions_shorten_the_timeout_only_with_lifeguard() {
    let deadlines_ms = |lifeguard| {
        let mut it = started(lifeguard);
        [2, 2, 4, 5, 6, 7].map(|by| {
            tell(&mut it, 0, rumour(3, 0, State::Suspect, by));
            (it.deadlines_us[&NodeId(3)] + 500) / 1_000
        })
    };
    assert_eq!(deadlines_ms(false), [9_000; 6], "Figure 3c of the paper");
    assert_eq!(deadlines_ms(true), [24_000, 24_000, 14_000, 8_150, 4_000, 4_000]);
}

#[test]
fn a_failed_probe_stretches_the_period_by_the_helpers_that_were_silent_too() {
    for (lifeguard, nacks, period_s) in [(false, 0, 1), (true, 0, 4), (true, 2, 2), (true, 3, 1)] {
        let mut it = started(lifeguard);
        let target = call(&mut it, SECOND, Swim::woken)[0].0;
        let asked = call(&mut it, 1_300_000, Swim::woken);
        assert_eq!(asked.len(), 3);
        for (helper, sent) in &asked[..nacks] {
            assert_eq!((sent.kind, sent.node), (Kind::PingFor, target));
            let nack = message(Kind::Nack, OWN, sent.period, &[]);
            call(&mut it, 1_600_000, |it, context| it.received(context, *helper, &nack));
        }
        call(&mut it, 2 * SECOND, Swim::woken);
        assert_eq!(it.state(target), Some(State::Suspect));
        assert_eq!(it.ends_us, Some((2 + period_s) * SECOND));
    }
}

#[test]
fn a_helper_passes_the_answer_on_or_says_that_it_has_none() {
    let (origin, target) = (NodeId(2), NodeId(3));
    for is_answered in [true, false] {
        let mut it = started(true);
        it.ends_us = Some(SECOND);
        let asked = message(Kind::PingFor, target, 5, &[]);
        let mut sent = call(&mut it, 0, |it, context| it.received(context, origin, &asked));
        if is_answered {
            let ack = message(Kind::Ack, origin, 5, &[]);
            sent.extend(call(&mut it, 9, |it, context| it.received(context, target, &ack)));
        }
        sent.extend(call(&mut it, 240_000, Swim::woken));
        let sent = Vec::from_iter(sent.iter().map(|(to, it)| (*to, it.kind, it.node, it.period)));
        let answer = if is_answered { Kind::Ack } else { Kind::Nack };
        assert_eq!(sent, [(target, Kind::Ping, origin, 5), (origin, answer, origin, 5)]);
    }
}

#[test]
fn a_message_keeps_its_bytes() {
    let bytes = message(Kind::PingFor, NodeId(3), 5, &[rumour(4, 6, State::Suspect, 2)]);
    let head = [2, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 5, 0, 0, 0, 0];
    let [about, incarnation, by] = [4, 7, 2].map(u64::to_be_bytes);
    assert_eq!(bytes, [&head[..], &about, &incarnation, &[0, 0, 0, 6, 1], &by].concat());
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn what_is_decoded_encodes_to_the_same_bytes(
        bytes in prop::collection::vec(0..4u8, 75),
        length in prop_oneof![Just(17), Just(46), Just(75), 0..75usize],
    ) {
        let decoded = Message::decode(&bytes[..length]);
        prop_assert!(decoded.is_some() || length != 17);
        prop_assert!(decoded.is_none_or(|it| it.encode() == bytes[..length]));
    }
}
