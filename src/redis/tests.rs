//! Tests of the parts that need no node.
#![allow(clippy::unwrap_used)]

use crate::connection::buffer::Buffer;
use crate::execution::suggestion::quoted;
use crate::ordering::pipeline::{Order, Pipeline, Place};
use crate::ordering::reads::Reads;
use crate::ordering::versions::Versions;
use crate::resp::error::Error;
use crate::resp::glob::Glob;
use crate::resp::parser::{Limits, Parser, ProtocolError, Received, integer};
use crate::resp::reply::{Protocol, Value};
use crate::value::collection::{Collection, Type};
use bytes::Bytes;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use quorate_api::{Operation, Request};
use quorate_strategies::conflict::Answer;

const LIMITS: Limits =
    Limits { arguments: 8, argument_bytes: 1_000, request_bytes: 9_000, discards: true };
const NARROW: Limits = Limits { arguments: 6, argument_bytes: 35, request_bytes: 99, ..LIMITS };

/// The requests in a stream that arrives in parts of `cut` bytes.
fn parse(stream: &[u8], cut: usize, limits: Limits) -> (Vec<Received>, Option<ProtocolError>) {
    let (mut parser, mut input, mut requests) = (Parser::default(), Buffer::default(), Vec::new());
    for part in stream.chunks(cut) {
        input.end().extend_from_slice(part);
        let mut rest = input.contents();
        while let Some(parsed) = parser.parse(&mut rest, limits).transpose() {
            let Ok(request) = parsed else { return (requests, parsed.err()) };
            requests.push(request);
        }
        let taken = input.contents().len() - rest.len();
        input.consume(taken);
    }
    (requests, None)
}

fn array(request: &[Bytes]) -> Vec<u8> {
    encoded(&Value::Array(request.iter().cloned().map(Value::Bulk).collect()), Protocol::Resp2)
}

fn encoded(value: &Value, protocol: Protocol) -> Vec<u8> {
    let mut out = Vec::new();
    value.encode(protocol, &mut out);
    out
}

fn requests(bytes: usize) -> impl Strategy<Value = Vec<Vec<Bytes>>> {
    vec(vec(vec(any::<u8>(), 0..=bytes).prop_map(Bytes::from), 0..=LIMITS.arguments), 0..3)
}

fn matches_slowly(pattern: &[u8], text: &[u8]) -> bool {
    match (pattern, text) {
        ([b'*', rest @ ..], _) => (0..=text.len()).any(|at| matches_slowly(rest, &text[at..])),
        ([first, rest @ ..], [byte, text @ ..]) => {
            [b'?', *byte].contains(first) && matches_slowly(rest, text)
        }
        _ => pattern == text,
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn arrays_survive_any_cut(sent in requests(700), cut in 1..2_000_usize) {
        let stream = Vec::from_iter(sent.iter().flat_map(|it| array(it)));
        let sent = Vec::from_iter(sent.into_iter().map(Ok));
        prop_assert_eq!(parse(&stream, cut, LIMITS), (sent, None));
    }

    #[test]
    fn exactly_the_oversized_arrays_are_discarded(sent in requests(40), cut in 1..99_usize) {
        let stream = Vec::from_iter(sent.iter().flat_map(|it| array(it)));
        let (found, error) = parse(&stream, cut, NARROW);
        prop_assert_eq!((found.len(), error), (sent.len(), None));
        for (found, sent) in found.into_iter().zip(sent) {
            let fits = sent.len() <= NARROW.arguments
                && sent.iter().all(|it| it.len() <= NARROW.argument_bytes)
                && array(&sent).len() <= NARROW.request_bytes;
            prop_assert_eq!(found.ok(), fits.then_some(sent));
        }
    }

    #[test]
    fn quoted_inline_commands_survive_any_cut(sent in requests(20), cut in 1..40_usize) {
        let word = |it: &Bytes| format!("\"{}\" ", it.escape_ascii());
        let lines = sent.iter().map(|it| String::from_iter(it.iter().map(word)) + "\r\n");
        let stream = String::from_iter(lines);
        let sent = Vec::from_iter(sent.into_iter().map(Ok));
        prop_assert_eq!(parse(stream.as_bytes(), cut, LIMITS), (sent, None));
    }

    #[test]
    fn noise_parses_the_same_however_it_is_cut(
        parts in vec(select(&[
            "*1\r\n", "*2\r\n", "$1\r\na\r\n", "*", "$", "-", "0", "9999", "\r\n", "\n", "\"", "'",
            "\\", "x", " ",
        ][..]), 0..30),
    ) {
        let stream = parts.concat().into_bytes();
        for limits in [LIMITS, Limits { arguments: 1, ..LIMITS }] {
            prop_assert_eq!(parse(&stream, 1, limits), parse(&stream, usize::MAX, limits));
        }
    }

    #[test]
    fn patterns_match_as_their_definition_says(pattern in "[ab*?]{0,5}", text in "[ab]{0,5}") {
        let (glob, text) = (Glob::new(pattern.as_bytes()).unwrap(), text.as_bytes());
        prop_assert_eq!(glob.matches(text), matches_slowly(pattern.as_bytes(), text));
        prop_assert!(!glob.matches(text) || text.starts_with(&Vec::from_iter(glob.prefix())));
    }

    /// An edit without a value removes its fields.
    #[test]
    fn a_hash_stays_within_its_limit_and_a_refused_edit_changes_nothing(
        edits in vec((vec("[a-e]{0,1}", 1..4), proptest::option::of(".{0,12}")), 1..20),
    ) {
        let mut hash = Collection::decode(Type::Hash, Bytes::new()).unwrap();
        for (fields, value) in edits {
            let fields = Vec::from_iter(fields.into_iter().map(Bytes::from));
            let before = hash.encode();
            if let Some(value) = value.map(Bytes::from) {
                let inserted = hash.insert_all(fields.iter().map(|it| (it, value.clone())), 70);
                prop_assert!(inserted.is_ok() || hash.encode() == before);
            } else {
                hash.remove_all(&fields);
                prop_assert!(fields.iter().all(|it| !hash.entries().contains_key(it)));
            }
            prop_assert!(hash.encode().len() <= 70);
            prop_assert_eq!(&Collection::decode(Type::Hash, hash.encode()).unwrap(), &hash);
        }
    }

    #[test]
    fn noise_is_a_set_only_if_it_has_that_encoding(noise in "[012:,a]{0,12}") {
        if let Ok(set) = Collection::decode(Type::Set, noise.clone().into()) {
            prop_assert!(noise.as_bytes().starts_with(&set.encode()[..set.encode().len().min(3)]));
            prop_assert!(set.encode().len() <= noise.len());
        }
    }

    /// A command without keys stands for one that runs alone.
    #[test]
    fn a_command_runs_exactly_when_no_earlier_one_conflicts(
        commands in vec(vec(0..6_u64, 0..5), 1..30),
        picks in vec(any::<usize>(), 30),
    ) {
        let (mut pipeline, mut pushed) = (Pipeline::default(), 0);
        let (mut running, mut popped) = (Vec::new(), Vec::new());
        let mut open = Vec::from_iter(0..commands.len());
        let conflict = |a: usize, b: usize| {
            let (a, b) = (&commands[a], &commands[b]);
            a.is_empty() || b.is_empty() || a.iter().any(|key| b.contains(key))
        };
        for pick in &picks[..commands.len()] {
            while let Some(keys) = commands.get(pushed).filter(|_| !pipeline.has_barrier()) {
                let order = Order::Keys(keys.iter().copied().collect());
                pipeline.push(pushed, if keys.is_empty() { Order::Alone } else { order });
                pushed += 1;
            }
            running.extend(std::iter::from_fn(|| pipeline.next_ready().map(|it| it as usize)));
            running.sort_unstable();
            let is_free = |it: &usize| !open.iter().any(|at| at < it && conflict(*at, *it));
            prop_assert_eq!(&running, &Vec::from_iter(open.iter().copied().filter(is_free)));
            let finished = running.remove(pick % running.len());
            open.retain(|it| *it != finished);
            pipeline.finish(finished as u64);
            popped.extend(std::iter::from_fn(|| pipeline.pop()));
        }
        prop_assert_eq!(popped, Vec::from_iter(0..commands.len()));
    }

    #[test]
    fn only_neighbouring_reads_have_their_turn_together(
        writes in vec(any::<bool>(), 1..30),
        picks in vec(any::<usize>(), 30),
    ) {
        let (mut pipeline, mut running) = (Pipeline::default(), Vec::new());
        for is_write in &writes {
            let place = if *is_write { Place::Exclusive } else { Place::Shared };
            pipeline.push((), Order::InTurn(place));
        }
        let mut open = Vec::from_iter(0..writes.len());
        for pick in &picks[..writes.len()] {
            running.extend(std::iter::from_fn(|| pipeline.next_ready().map(|it| it as usize)));
            let reads = open.iter().take_while(|it| !writes[**it]).count();
            prop_assert_eq!(&running, &open[..reads.max(1)]);
            let finished = running.remove(pick % running.len());
            open.retain(|it| *it != finished);
            pipeline.finish(finished as u64);
        }
    }

    /// Each event writes a key, lets a read look at its key, or delivers an answer.
    #[test]
    fn concurrent_reads_find_what_they_could_find_one_by_one(
        keys in vec(0..3_usize, 1..8),
        events in vec((0..3, any::<usize>()), 0..60),
    ) {
        let (mut reads, mut versions) = (Reads::default(), Versions::default());
        let (mut states, mut found) = (vec![[0_u8; 3]], Vec::new());
        let (mut asked, mut answers) = (Vec::from_iter(0..keys.len()), Vec::new());
        for (number, key) in keys.iter().enumerate() {
            reads.begin(number as u64, get(*key), versions.now());
        }
        for (kind, pick) in events.into_iter().chain([(1, 0), (2, 0)].repeat(64)) {
            let mut state = states[states.len() - 1];
            match kind {
                0 => {
                    state[pick % 3] += 1;
                    states.push(state);
                }
                1 if !asked.is_empty() => {
                    let number = asked.remove(pick % asked.len());
                    answers.push((number, state[keys[number]]));
                }
                2 if !answers.is_empty() => {
                    let (number, version) = answers.remove(pick % answers.len());
                    let answer = Answer { values: Vec::new(), context: vec![version].into() };
                    reads.answer(number as u64, number, Ok(answer), &mut versions);
                    found.extend(std::iter::from_fn(|| reads.pop()));
                    reads.repeat(versions.now(), |number, _| asked.push(number));
                }
                _ => {}
            }
        }
        prop_assert!(found.iter().map(|it| it.0).eq(0..keys.len()));
        let mut later = &states[..];
        for (number, answered) in found {
            let version = answered.unwrap().context[0];
            let at = later.iter().position(|it| it[keys[number]] == version);
            prop_assert!(at.is_some(), "read {number} has overtaken an earlier one");
            later = &later[at.unwrap()..];
        }
    }
}

fn get(key: usize) -> Request {
    let (key, operation) = (key.to_string().into(), Operation::Get);
    Request { key, operation, level: None, context: None, timeout_ms: None, sloppy: None }
}

#[test]
fn a_version_in_use_keeps_its_moment_and_others_are_forgotten() {
    let mut versions = Versions::default();
    let [used, unused] = [b"a", b"b"].map(|key| versions.note(key, b"1", true));
    for number in 0..500_000_u32 {
        versions.note(b"c", &number.to_be_bytes(), true);
        if number % 100_000 == 0 {
            assert_eq!(versions.note(b"a", b"1", true), used);
        }
    }
    assert!(versions.note(b"b", b"1", true) > unused);
    assert!(versions.note(b"a", b"1", false) > used, "its expiry is a change");
}

#[test]
fn oversized_and_nested_requests_are_refused_before_allocation() {
    // So a parser that waits for the rest of a request holds no memory.
    assert!(!std::mem::needs_drop::<Parser>());
    let limits = Limits { arguments: 8, argument_bytes: 40, request_bytes: 50, discards: false };
    for (head, said) in [
        ("*9\r\n", "invalid multibulk length 9; allowed: at most 8"),
        ("*9223372036854775807\r\n", "allowed: at most 8"),
        ("*1111111111111111111111", "invalid multibulk length"),
        ("*1\r\n$41\r\n", "invalid bulk length 41; allowed: at most 40"),
        ("*1\r\n$9223372036854775807\r\n", "allowed: at most 40"),
        ("*1\r\n$-1\r\n", "invalid bulk length"),
        ("*2\r\n$1\r\na\r\n$40\r\n", "invalid request length 58; allowed: at most 50"),
        ("*1\r\n*", "expected '$', got '*'"),
        ("*1\r\n%", "expected '$', got '%'"),
        ("*1\r\n$1\r\nabc", "invalid CRLF in request"),
        ("a \"b\"c\n", "unbalanced quotes in request"),
        (&"a".repeat(50), "too big inline request"),
    ] {
        let error = Parser::default().parse(&mut head.as_bytes(), limits).unwrap_err();
        assert!(error.to_string().ends_with(said), "{head:?}: {error}");
    }
    // No machine has the memory that these headers announce.
    let limits =
        Limits { arguments: 1 << 62, argument_bytes: 1 << 62, request_bytes: usize::MAX, ..limits };
    let head = format!("*{0}\r\n${0}\r\n", 1_u64 << 62);
    assert_eq!(Parser::default().parse(&mut head.as_bytes(), limits), Ok(None));
}

#[test]
fn a_discarded_request_is_not_buffered_but_must_be_well_formed() {
    for start in ["*2147483647\r\n$1\r\na\r\n", "*2\r\n$1\r\na\r\n$536870912\r\nabc"] {
        let mut input = start.as_bytes();
        assert_eq!(Parser::default().parse(&mut input, NARROW), Ok(None));
        assert!(input.is_empty(), "{start:?}");
    }
    for bad in [
        "*2147483648\r\n",
        "*1\r\n$536870913\r\n",
        "*9\r\n*",
        "*9\r\n$-1\r\n",
        "*9\r\n$1\r\nabc",
        "*2\r\n$4\r\nAuth\r\n$36\r\n",
        "*5\r\n$5\r\nHELLO\r\n$1\r\n3\r\n$36\r\n",
    ] {
        let (requests, error) = parse(bad.as_bytes(), 1, NARROW);
        assert!(requests.is_empty() && error.is_some(), "{bad:?}");
    }
}

#[test]
fn large_requests_are_not_kept_in_memory_by_a_key_or_an_idle_buffer() {
    let request = array(&vec![Bytes::from(vec![0; 1_000]); 3]);
    assert!(parse(&request, 100, LIMITS).0.remove(0).unwrap().iter().all(Bytes::is_unique));
    let mut buffer = Buffer::default();
    buffer.end().resize(1 << 20, 0);
    buffer.consume((1 << 20) - 1);
    assert!(buffer.capacity() < 8 << 10 && buffer.contents() == [0]);
}

#[test]
fn integers_have_one_spelling() {
    for number in [0, -1, 10, i64::MIN, i64::MAX] {
        assert_eq!(integer(number.to_string().as_bytes()), Some(number));
    }
    for text in ["", "-", "-0", "01", "+1", " 1", "1 ", "1.0", "9223372036854775808"] {
        assert_eq!(integer(text.as_bytes()), None, "{text}");
    }
}

#[test]
fn replies_use_the_types_of_their_protocol() {
    for (value, expected) in [
        (Value::Set(vec![Value::Null]), ["*1|$-1|", "~1|_|"]),
        (Value::Map(vec![("a", Value::Integer(-1))]), ["*2|$1|a|:-1|", "%1|$1|a|:-1|"]),
        (Value::verbatim("a".into()), ["$1|a|", "=5|txt:a|"]),
        (Value::Error(Error::new("a\r\n+OK")), ["-ERR a  +OK|"; 2]),
    ] {
        let found = [Protocol::Resp2, Protocol::Resp3].map(|it| encoded(&value, it));
        assert_eq!(found, expected.map(|it| it.replace('|', "\r\n").into_bytes()));
    }
}

#[test]
fn patterns_have_classes_and_escapes() {
    for (pattern, yes, no) in [
        ("[c-a]", "b", "d"),
        ("[^ab]", "c", "b"),
        ("[\\]]", "]", "\\"),
        ("[ab", "a", "["),
        ("\\*\\", "*\\", "a\\"),
        (&("*a".repeat(50) + "b"), &("a".repeat(99) + "b"), &"a".repeat(99)),
    ] {
        let glob = Glob::new(pattern.as_bytes()).unwrap();
        assert!(glob.matches(yes.as_bytes()) && !glob.matches(no.as_bytes()), "{pattern}");
    }
}

#[test]
fn a_suggested_address_is_one_shell_word() {
    for (text, word) in [("a:1", "a:1"), ("[::1]:1", "'[::1]:1'"), ("$(a)'b", r"'$(a)'\''b'")] {
        assert_eq!(quoted(text), word);
    }
}

#[test]
fn collections_keep_their_stored_encoding() {
    let hash = Collection::decode(Type::Hash, "3:fig,2:,:,0:,0:,".into()).unwrap();
    assert!(hash.entries().iter().eq([(&"fig".into(), &",:".into()), (&"".into(), &"".into())]));
    assert_eq!(Collection::decode(Type::Set, hash.encode()).unwrap().entries().len(), 3);
    assert_eq!(Type::Hash.content_type(), "application/vnd.quorate.redis-hash");
    assert_eq!(Type::Set.content_type(), "application/vnd.quorate.redis-set");
    for damaged in ["3:fig,", "3:fig", "-1:,", "01:a,1:b,", "9223372036854775807:a,", ":"] {
        assert!(Collection::decode(Type::Hash, damaged.into()).is_err(), "{damaged}");
    }
}

#[test]
fn a_buffer_that_is_read_slowly_stays_near_the_size_of_its_contents() {
    let (mut buffer, mib) = (Buffer::default(), 1 << 20);
    for number in 0..40 {
        buffer.reserve(mib);
        buffer.end().extend_from_slice(&vec![number; mib]);
        if let Some(oldest) = number.checked_sub(7) {
            assert_eq!(buffer.contents()[mib - 1], oldest);
            buffer.consume(mib);
        }
        assert!(buffer.capacity() <= 10 * mib);
    }
}
