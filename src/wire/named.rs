//! The messages that frames tell apart by a name. They share one number.
//!
//! ```text
//!   15 │ length (32 bits) │ name, and a space │ body
//! ```
//!
//! A name is lower-case letters and `_`. `tables.rs` lists them. Every release skips a name that it
//! does not know in silence, where it warns of an unknown number. A body is JSON, which may gain
//! optional fields, unless its type has a form of its own here.

use crate::codec::{Codec, Input, put_with_length};
use crate::{Malformed, tables};
use bytes::{Buf, BufMut, Bytes};
use quorate_api::cluster::Hello;
use quorate_api::peer::{
    AskBlock, AskTime, Block, Content, Detector, FenceProgress, Hashes, Intent, Load, Mark, Offer,
    Probe, Time, Vote, Witness,
};
use quorate_api::rebalance::{Measure, Measured};
use quorate_api::{Ballot, Message};
use quorate_strategies::detection::MESSAGE_BYTES;

pub(crate) const NUMBER: u8 = 15;

const ENDS_EARLY: &str = "the message ends early";

/// Why an item of a peer's batch is no message.
#[derive(Debug, PartialEq, Eq)]
pub enum Unreadable {
    /// It has a name of a later release.
    Later,
    /// It is a hello, without which the link cannot go on.
    Hello(Malformed),
    Other(Malformed),
}

impl Input {
    /// Reads a message that fills the rest of the item.
    ///
    /// # Errors
    /// If it is none. The next item can be read all the same.
    #[inline]
    pub fn message(&mut self) -> Result<Message, Unreadable> {
        let start = self.offset();
        self.rest().map_err(|error| match self.item_from(start) {
            [NUMBER, _, _, _, _, rest @ ..] => match name(rest) {
                b"hello " => Unreadable::Hello(error),
                name if !tables::NAMES.contains(&name) => Unreadable::Later,
                _ => Unreadable::Other(error),
            },
            _ => Unreadable::Other(error),
        })
    }
}

/// With its space. That of an epoch is empty.
fn name(bytes: &[u8]) -> &[u8] {
    let letters = bytes.iter().take_while(|it| matches!(it, b'a'..=b'z' | b'_')).count();
    &bytes[..if letters == 0 { 0 } else { bytes.len().min(letters + 1) }]
}

pub(crate) fn put(name: &[u8], body: &impl Body, out: &mut Vec<u8>) {
    out.push(NUMBER);
    put_with_length(out, |out| {
        out.extend_from_slice(name);
        body.encode(out);
    });
}

/// The name and the body that follow the number.
pub(crate) fn open(input: &mut Input) -> Result<(Bytes, Bytes), Malformed> {
    let mut body = <Bytes as Codec>::take(input)?;
    Ok((body.split_to(name(&body).len()), body))
}

pub(crate) fn malformed(name: &[u8], why: String) -> Malformed {
    match name {
        b"hello " => Malformed::new("hello", why),
        _ => Malformed::new("message", format!("`{}`: {why}", name.trim_ascii().escape_ascii())),
    }
}

pub(crate) trait Body: Sized {
    fn encode(&self, out: &mut Vec<u8>);
    fn decode(body: Bytes) -> Result<Self, String>;
}

macro_rules! json {
    ($($name:ident)+) => {$(
        impl Body for $name {
            fn encode(&self, out: &mut Vec<u8>) {
                out.extend(serde_json::to_vec(self).unwrap_or_default());
            }
            fn decode(body: Bytes) -> Result<Self, String> {
                serde_json::from_slice(&body).map_err(|error| error.to_string())
            }
        }
    )+};
}

json!(Hello Offer FenceProgress Vote Intent Measure Measured Load Probe Witness Mark AskTime Time);

impl<T: Body> Body for Box<T> {
    fn encode(&self, out: &mut Vec<u8>) {
        T::encode(self, out);
    }

    fn decode(body: Bytes) -> Result<Self, String> {
        T::decode(body).map(Box::new)
    }
}

impl Body for Bytes {
    fn encode(&self, out: &mut Vec<u8>) {
        out.put_slice(self);
    }

    fn decode(body: Bytes) -> Result<Self, String> {
        Ok(body)
    }
}

/// The epoch, the flag, each key behind its length, and the hashes. Numbers are big-endian.
impl Body for Hashes {
    fn encode(&self, out: &mut Vec<u8>) {
        out.put_u64(self.epoch);
        out.push(self.lacks.into());
        for key in [&self.after, &self.until] {
            out.put_u32(key.len() as u32);
            out.put_slice(key);
        }
        out.put_slice(&self.hashes);
    }

    fn decode(mut body: Bytes) -> Result<Self, String> {
        let mut head = || {
            let (epoch, lacks) = (body.try_get_u64().ok()?, body.try_get_u8().ok()? != 0);
            let mut key = || {
                let length = body.try_get_u32().ok()? as usize;
                (length <= body.len()).then(|| body.split_to(length))
            };
            Some((epoch, (key()?, key()?), lacks))
        };
        let (epoch, keys, lacks) = head().ok_or(ENDS_EARLY)?;
        Ok(Hashes::new(epoch, keys, body, lacks))
    }
}

/// The two numbers in big-endian, a byte for the kind of content, and any bytes of the monitor.
impl Body for Detector {
    fn encode(&self, out: &mut Vec<u8>) {
        let (kind, opaque) = match &self.content {
            Content::Question => (0, Bytes::new()),
            Content::Answer => (1, Bytes::new()),
            Content::Opaque(bytes) => (2, bytes.clone()),
        };
        let [incarnation, protocol] = [self.incarnation, self.protocol].map(u64::to_be_bytes);
        out.extend([&incarnation[..], &protocol, &[kind], &opaque].concat());
    }

    fn decode(mut body: Bytes) -> Result<Self, String> {
        let mut head =
            || Some((body.try_get_u64().ok()?, body.try_get_u64().ok()?, body.try_get_u8().ok()?));
        let (incarnation, protocol, kind) = head().ok_or(ENDS_EARLY)?;
        let content = match (kind, body.len()) {
            (0, 0) => Content::Question,
            (1, 0) => Content::Answer,
            (2, ..=MESSAGE_BYTES) => Content::Opaque(body),
            (_, bytes) => return Err(format!("a content of kind {kind} with {bytes} bytes")),
        };
        Ok(Detector::new(incarnation, protocol, content))
    }
}

/// No storage key is empty.
fn put_key(out: &mut Vec<u8>, key: Option<&Bytes>) {
    let key = key.map_or(&[][..], |it| it);
    out.put_u32(key.len() as u32);
    out.put(key);
}

fn take_key(body: &mut Bytes) -> Option<Option<Bytes>> {
    let length = body.try_get_u32().ok()? as usize;
    // A slice would keep the whole frame in memory.
    let key = Bytes::copy_from_slice(body.get(..length)?);
    body.advance(length);
    Some(Some(key).filter(|it| !it.is_empty()))
}

/// Numbers are big-endian, and each key stands behind its length.
impl Body for AskBlock {
    fn encode(&self, out: &mut Vec<u8>) {
        out.put_u64(self.id);
        out.put_u64(self.epoch);
        out.put_u32(self.bytes);
        out.put_u8(self.only_gained.into());
        put_key(out, Some(&self.after));
        put_key(out, self.through.as_ref());
        out.put_slice(&self.known);
    }

    fn decode(mut body: Bytes) -> Result<Self, String> {
        let mut read = || {
            let (id, epoch) = (body.try_get_u64().ok()?, body.try_get_u64().ok()?);
            let (bytes, only_gained) = (body.try_get_u32().ok()?, body.try_get_u8().ok()? != 0);
            let (after, through) = (take_key(&mut body)??, take_key(&mut body)?);
            Some(AskBlock { id, epoch, bytes, only_gained, after, through, known: body.clone() })
        };
        read().ok_or_else(|| ENDS_EARLY.to_string())
    }
}

impl Body for Block {
    fn encode(&self, out: &mut Vec<u8>) {
        [self.id, self.floor.number, self.floor.actor].into_iter().for_each(|it| out.put_u64(it));
        out.put_u8(self.is_new.into());
        put_key(out, self.next.as_ref());
        out.put_slice(&self.records);
    }

    fn decode(mut body: Bytes) -> Result<Self, String> {
        let mut read = || {
            let mut number = || body.try_get_u64().ok();
            let (id, floor) = (number()?, Ballot { number: number()?, actor: number()? });
            let (is_new, next) = (body.try_get_u8().ok()? != 0, take_key(&mut body)?);
            Some(Block { id, floor, is_new, next, records: body.clone() })
        };
        read().ok_or_else(|| ENDS_EARLY.to_string())
    }
}
