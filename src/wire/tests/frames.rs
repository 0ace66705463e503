//! What nodes and the client library send.

use super::any::{header, message, some_reply, some_request};
use crate::frame::{BadFrame, Batch, FORMAT, Frame, Frames, Kind, single};
use crate::{Codec, Malformed};
use proptest::collection::vec;
use proptest::prelude::*;
use quorate_api::{Header, Message, Reply, Request};

/// Receives the bytes in pieces of this size.
fn receive(bytes: &[u8], piece: usize) -> Result<Vec<Frame>, BadFrame> {
    let (mut frames, mut received) = (Frames::default(), Vec::new());
    for piece in bytes.chunks(piece) {
        frames.room().extend_from_slice(piece);
        while let Some(frame) = frames.next_frame()? {
            received.push(frame);
        }
    }
    Ok(received)
}

fn batch<T: Codec>(kind: Kind, front: &impl Codec, items: &[T]) -> Vec<u8> {
    let mut batch = Batch::new(kind);
    items.iter().for_each(|item| batch.push(item));
    assert_eq!(batch.is_empty(), items.is_empty());
    batch.seal(front).to_vec()
}

fn open<F: Codec, T: Codec>(frame: Frame) -> Result<(F, Vec<T>), Malformed> {
    let (front, mut input) = frame.open()?;
    let mut items = Vec::new();
    while input.next_item()? {
        items.push(input.rest()?);
    }
    Ok((front, items))
}

proptest! {
    #[test]
    fn batches_come_back_whole_however_they_are_cut(
        messages in vec(message(), 0..5),
        requests in vec((any::<u64>(), some_request()), 0..5),
        replies in vec((any::<u64>(), some_reply()), 0..5),
        front in (header(), any::<u64>()),
        piece in 1..300usize,
    ) {
        let sent_us = front.1;
        let sent = [
            batch(Kind::Messages, &front, &messages),
            batch(Kind::Requests, &sent_us, &requests),
            batch(Kind::Replies, &(), &replies),
        ];
        let mut received = receive(&sent.concat(), piece).unwrap().into_iter();
        let mut next = || received.next().unwrap();
        prop_assert_eq!(open::<(Header, u64), Message>(next()), Ok((front, messages)));
        prop_assert_eq!(open::<u64, (u64, Request)>(next()), Ok((sent_us, requests)));
        prop_assert_eq!(open::<(), (u64, Reply)>(next()), Ok(((), replies)));
    }

    #[test]
    fn a_damaged_frame_is_refused(
        messages in vec(message(), 0..5),
        at in any::<prop::sample::Index>(),
        bit in 0..8u32,
    ) {
        let mut sent = batch(Kind::Replies, &(), &messages);
        let at = at.index(sent.len());
        sent[at] ^= 1 << bit;
        prop_assert!(receive(&sent, 64).is_err());
    }

    /// A frame whose checksums are right, whatever it holds.
    #[test]
    fn any_body_is_a_message_or_an_error(bytes in vec(any::<u8>(), 0..200)) {
        let mut sent = Batch::new(Kind::Replies);
        sent.push(&Raw(bytes));
        let frame = receive(sent.seal(&()), usize::MAX).unwrap().remove(0);
        if let Ok(((), messages)) = open::<(), Message>(frame) {
            prop_assert_eq!(batch(Kind::Replies, &(), &messages), sent.bytes());
        }
    }
}

/// Bytes as they are.
pub struct Raw(pub Vec<u8>);

impl Codec for Raw {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }
    fn take(_: &mut crate::Input) -> Result<Self, Malformed> {
        Ok(Raw(Vec::new()))
    }
}

#[test]
fn a_message_that_this_release_does_not_know_leaves_the_others_alone() {
    let mut sent = Batch::new(Kind::Replies);
    let known = Message::Stored { id: 7, newer_version: None };
    sent.push(&Raw(vec![250, 1, 2, 3]));
    sent.push(&known);
    let frame = receive(sent.seal(&()), usize::MAX).unwrap().remove(0);
    let ((), mut input) = frame.open().unwrap();
    assert!(input.next_item().unwrap());
    let error = input.rest::<Message>().unwrap_err().to_string();
    assert!(error.contains("Message 250 is unknown"), "{error}");
    assert!(input.next_item().unwrap());
    assert_eq!(input.rest(), Ok(known));
    assert!(!input.next_item().unwrap());
}

#[test]
fn what_is_no_frame_says_what_it_is() {
    let error = receive(b"HTTP/1.1 400 Bad Request\r\n", 5).unwrap_err();
    assert_eq!(error, BadFrame::NoFrame("HTTP/".to_string()));
    let mut later = single(Kind::Ping, &());
    later[2] = FORMAT + 1;
    assert_eq!(receive(&later, 7).unwrap_err(), BadFrame::OtherFormat(FORMAT + 1));
    let ping = receive(&single(Kind::Ping, &()), 1).unwrap();
    assert_eq!(ping[0].kind, Kind::Ping);
}

#[test]
fn every_atomic_operation_comes_back() {
    use quorate_api::Operation;
    use quorate_api::atomic::{Atomic, Condition::*, Expiry, Update};
    let expiries = [Expiry::Default, Expiry::Never, Expiry::Keep, Expiry::AfterMs(7)];
    let put = Update::Put { value: "a".into(), expiry: Expiry::AtMs(9) };
    let updates = [
        put,
        Update::Delete,
        Update::Append("b".into()),
        Update::Add(-1),
        Update::AddFloat("1.5".into()),
    ];
    let conditions = [
        Always,
        Absent,
        Present,
        Equals("c".into()),
        Persistent,
        Expiring,
        Extends,
        Shortens,
        ShortensExpiring,
    ];
    let pairs = updates.into_iter().chain(expiries.map(Update::Expire)).zip(conditions);
    let all: Vec<Operation> = pairs
        .map(|(update, it)| Atomic::new(update).only_if(it).returning_previous(true).into())
        .collect();
    let frame = receive(&batch(Kind::Requests, &7u64, &all), 100).unwrap().remove(0);
    assert_eq!(open::<u64, Operation>(frame), Ok((7, all)));
}

#[test]
fn a_guard_comes_back_but_not_within_another() {
    use quorate_api::Operation;
    use quorate_api::guard::{Guarded, Writes};
    let sent = |all: &[Operation]| {
        open::<u64, Operation>(receive(&batch(Kind::Requests, &7u64, all), 100).unwrap().remove(0))
    };
    let put =
        Operation::Put { value: "a".into(), content_type: "b".into(), flags: 1, ttl_ms: None };
    let all = vec![
        Operation::Get.needing(Writes::Ordered),
        Operation::Delete.needing(Writes::Conditional),
        Guarded { needs: Writes::Lossless, kept_expiry: Some(Some(9)), operation: put }.into(),
    ];
    assert_eq!(sent(&all), Ok((7, all.clone())));
    for inner in [all[0].clone(), Operation::scan(1)] {
        assert!(sent(&[inner.needing(Writes::Lossless)]).is_err());
    }
}
