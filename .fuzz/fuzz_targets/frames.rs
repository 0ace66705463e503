//! Any bytes as what a socket receives; and any body in a frame whose checksums are right.

#![no_main]

use libfuzzer_sys::fuzz_target;
use quorate_api::{Header, Message, Reply, Request};
use quorate_wire::frame::{Batch, Frame, Frames, Kind, single};
use quorate_wire::{Ask, Codec, Input, Malformed, Told};

/// Bytes as they are.
struct Raw<'a>(&'a [u8]);

impl Codec for Raw<'_> {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self.0);
    }
    fn take(_: &mut Input) -> Result<Self, Malformed> {
        Ok(Raw(&[]))
    }
}

fn receive(bytes: &[u8]) -> Option<Frame> {
    let mut frames = Frames::default();
    frames.room().extend_from_slice(bytes);
    frames.next_frame().ok().flatten()
}

/// What can be read is written as the same bytes, unless it holds JSON, which has many spellings.
fn batch<F: Codec, T: Codec>(kind: Kind, body: &[u8]) {
    let sent = single(kind, &Raw(body));
    let frame = receive(&sent).expect("its checksums are right");
    let Ok((front, mut input)) = frame.open::<F>() else { return };
    let mut again = Batch::new(kind);
    loop {
        match input.next_item() {
            Ok(true) => match input.rest::<T>() {
                Ok(item) => again.push(&item),
                Err(_) => return,
            },
            Ok(false) => break,
            Err(_) => return,
        }
    }
    // A message with a name has the number 15.
    assert!(again.seal(&front) == sent || kind == Kind::Messages && body.contains(&15));
}

fuzz_target!(|input: (u8, &[u8])| {
    let (kind, bytes) = input;
    match kind % 6 {
        0 => drop(receive(bytes)),
        1 => batch::<(Header, u64), Message>(Kind::Messages, bytes),
        2 => batch::<u64, (u64, Request)>(Kind::Requests, bytes),
        3 => batch::<(), (u64, Reply)>(Kind::Replies, bytes),
        4 => drop(receive(&single(Kind::Ask, &Raw(bytes))).map(Frame::open::<Ask>)),
        _ => drop(receive(&single(Kind::Told, &Raw(bytes))).map(Frame::open::<Told>)),
    }
});
