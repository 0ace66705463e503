//! The messages with a name keep their bytes, and one that is cut short is never taken.

use crate::{Codec, Input, Unreadable};
use bytes::Bytes;
use quorate_api::peer::*;
use quorate_api::rebalance::{Finding, Measure, Measured};
use quorate_api::{Ballot, Message};

fn item(text: &[u8]) -> Vec<u8> {
    [&[15][..], &(text.len() as u32).to_le_bytes(), text].concat()
}

/// Reads the message with this name and body.
pub fn read(text: &[u8]) -> Result<Message, Unreadable> {
    Input::new(item(text).into()).message()
}

#[track_caller]
fn assert_bytes(message: Message, text: impl AsRef<[u8]>) {
    let mut written = Vec::new();
    message.put(&mut written);
    assert_eq!(written, item(text.as_ref()));
    assert_eq!(read(text.as_ref()), Ok(message));
}

fn is_malformed(text: &[u8]) -> bool {
    matches!(read(text), Err(Unreadable::Other(_)))
}

fn about_epochs() -> [(Message, &'static str); 3] {
    let features = ["scans".to_string()].into();
    [
        (Message::Epoch(r#"{"epoch":2}"#.into()), r#"{"epoch":2}"#),
        (
            Message::Offer(Offer { incarnation: 1, epoch: 2, features, ..Offer::default() }),
            concat!(
                r#"offer {"incarnation":1,"epoch":2,"revision":0,"#,
                r#""features":["scans"],"is_ready":false}"#
            ),
        ),
        (Message::Fenced(FenceProgress::new(3, true)), r#"fenced {"epoch":3,"is_clear":true}"#),
    ]
}

#[test]
fn messages_about_epochs_keep_their_bytes() {
    for (message, text) in about_epochs() {
        assert_eq!(message.class(), Class::Control);
        assert_bytes(message, text);
    }
}

#[test]
fn a_vote_keeps_its_bytes() {
    let vote = Vote::new(9, 2, Ballot { number: 3, actor: 4 }, Some(vec![5]));
    assert_bytes(Message::Vote(vote), r#"vote {"id":9,"epoch":2,"ballot":[3,4],"record":[5]}"#);
}

#[test]
fn witnesses_marks_and_times_keep_their_bytes() {
    assert_bytes(Message::Witness(Witness::new(1)), r#"witness {"id":1}"#);
    assert_bytes(Message::Mark(Mark { mark: 1 }), r#"mark {"mark":1}"#);
    assert_bytes(Message::AskTime(AskTime { asked_us: 1 }), r#"ask_time {"asked_us":1}"#);
    let time = Time { asked_us: 1, wall_us: 2, steps_us: 3 };
    assert_bytes(Message::Time(time), r#"time {"asked_us":1,"wall_us":2,"steps_us":3}"#);
}

#[test]
fn measurements_keep_their_bytes() {
    let samples = Finding::Samples { bytes: vec![(5, 60)], requests: vec![(7, 8)] };
    let answer = |finding| Message::Measured(Measured::new(9, finding));
    for (message, text) in [
        (Message::Measure(Measure::new(9, 2, 30)), r#"measure {"id":9,"epoch":2,"window_ms":30}"#),
        (answer(Finding::NotYet), r#"measured {"id":9,"finding":"not_yet"}"#),
        (
            answer(samples),
            r#"measured {"id":9,"finding":{"samples":{"bytes":[[5,60]],"requests":[[7,8]]}}}"#,
        ),
    ] {
        assert!((9..text.len()).all(|end| is_malformed(&text.as_bytes()[..end])));
        assert_bytes(message, text);
    }
}

#[test]
fn hashes_and_loads_keep_their_bytes() {
    let hashes = Hashes::new(2, ("a".into(), "bc".into()), "1234".into(), true);
    let text = b"hashes \0\0\0\0\0\0\0\x02\x01\0\0\0\x01a\0\0\0\x02bc1234";
    assert!((7..text.len() - 4).all(|end| is_malformed(&text[..end])));
    assert_bytes(Message::Hashes(hashes.into()), text);
    assert_bytes(Message::Load(Load::new(3, 40)), r#"load {"queue":3,"service_us":40}"#);
}

#[test]
fn probes_and_messages_of_detectors_keep_their_bytes() {
    let head = "detector \0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\x09";
    let detector = |content| Message::Detector(Detector::new(7, 9, content));
    assert_bytes(Message::Probe(Probe {}), "probe {}");
    assert_bytes(detector(Content::Question), format!("{head}\0"));
    assert_bytes(detector(Content::Answer), format!("{head}\x01"));
    assert_bytes(detector(Content::Opaque("ab".into())), format!("{head}\x02ab"));
    assert!((9..=head.len()).all(|end| is_malformed(&head.as_bytes()[..end])));
    for (kind, bytes) in (0..5u8).flat_map(|it| [0, 1, 1_024, 1_025].map(|bytes| (it, bytes))) {
        let text = format!("{head}{}{}", char::from(kind), "x".repeat(bytes));
        let is_valid = matches!((kind, bytes), (0 | 1, 0) | (2, ..=1_024));
        assert_eq!(read(text.as_bytes()).is_ok(), is_valid, "{kind} {bytes}");
    }
}

#[test]
fn blocks_keep_their_bytes_and_a_cut_head_is_refused() {
    let [after, known, records] = ["r", "hash", "data"].map(Bytes::from);
    let (only_gained, floor) = (true, Ballot { number: 2, actor: 3 });
    let ask = AskBlock { id: 1, epoch: 2, bytes: 3, only_gained, after, through: None, known };
    let block = Block { id: 1, floor, is_new: false, next: Some("rk".into()), records };
    let [one, two, three] = [1, 2, 3].map(u64::to_be_bytes);
    let asked = [b"ask_block ", &one[..], &two, b"\0\0\0\x03\x01\0\0\0\x01r\0\0\0\0hash"];
    let answered = [b"block ", &one[..], &two, &three, b"\0\0\0\0\x02rkdata"];
    for (message, bytes) in [
        (Message::AskBlock(ask.into()), asked.concat()),
        (Message::Block(block.into()), answered.concat()),
    ] {
        assert!((10..bytes.len() - 4).all(|end| is_malformed(&bytes[..end])));
        assert_bytes(message, bytes);
    }
}

#[test]
fn a_truncated_message_is_never_taken() {
    for (_, text) in &about_epochs()[1..] {
        assert!((1..text.len()).all(|end| read(&text.as_bytes()[..end]).is_err()), "{text}");
    }
}

#[test]
fn a_later_name_is_skipped() {
    assert_eq!(read(b"offer_more {}"), Err(Unreadable::Later));
}
