//! Messages between runner and agent: one line each, `@quorate NUMBER BASE64`, holding CBOR.
//!
//! Lines pass through launchers that buffer by line or add a prefix, and anything else that a host
//! prints is skipped. CBOR keeps floating-point numbers exact.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use quorate_schema::erased;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};
use std::io;
use std::io::{BufRead, BufReader, Read, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::Duration;

pub const MARK: &str = "@quorate ";
/// An idle side sends an empty line this often.
const HEARTBEAT: Duration = Duration::from_secs(5);
/// A side that has sent nothing for this many seconds is considered lost.
pub const SILENCE_S: u32 = 60;

pub fn encode(value: &impl Serialize) -> Vec<u8> {
    let mut bytes = Vec::new();
    // Only a path that is not UTF-8 fails. The receiver then reports the truncated message.
    let _ = ciborium::into_writer(value, &mut bytes);
    bytes
}

pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    let read = ciborium::from_reader(bytes).map(|Erased(value)| value);
    read.map_err(|error| format!("unreadable message: {error}"))
}

struct Erased<T>(T);

impl<'de, T: DeserializeOwned> Deserialize<'de> for Erased<T> {
    fn deserialize<D: Deserializer<'de>>(format: D) -> Result<Self, D::Error> {
        let mut format = Some(format);
        erased::read(&mut |seed| erased::feed(format.take().expect("it is fed once"), seed))
            .map(Erased)
    }
}

pub fn frame(number: u64, payload: &[u8]) -> Vec<u8> {
    format!("{MARK}{number} {}\n", BASE64_STANDARD.encode(payload)).into_bytes()
}

/// Parses the text that follows the mark.
pub fn unframe(text: &str) -> Option<(u64, Vec<u8>)> {
    let (number, payload) = text.split_once(' ')?;
    Some((number.parse().ok()?, BASE64_STANDARD.decode(payload).ok()?))
}

/// Writes on a thread of its own, so that a stalled peer blocks no sender. An empty message closes
/// the stream. Heartbeats begin after the first frame, because a shell may be reading until then.
pub fn outbox(mut stream: impl Write + Send + 'static) -> Sender<Vec<u8>> {
    let (sender, messages) = channel::<Vec<u8>>();
    std::thread::spawn(move || {
        let mut has_framed = false;
        loop {
            let bytes = match messages.recv_timeout(HEARTBEAT) {
                Ok(bytes) if !bytes.is_empty() => bytes,
                Err(RecvTimeoutError::Timeout) if has_framed => b"\n".to_vec(),
                Err(RecvTimeoutError::Timeout) => continue,
                _ => return,
            };
            has_framed |= bytes.starts_with(MARK.as_bytes());
            if stream.write_all(&bytes).and_then(|()| stream.flush()).is_err() {
                return;
            }
        }
    });
    sender
}

/// The marked lines of a stream.
pub struct Inbox {
    lines: Receiver<String>,
    silent_s: Arc<AtomicU32>,
}

/// Any byte is a sign of life: a long message may take minutes.
struct Watched<R>(R, Arc<AtomicU32>);

impl<R: Read> Read for Watched<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).inspect(|_| self.1.store(0, Ordering::Relaxed))
    }
}

impl Inbox {
    /// `noise` receives the lines without a mark.
    pub fn new(stream: impl Read + Send + 'static, noise: impl Fn(&str) + Send + 'static) -> Inbox {
        let ((sender, lines), silent_s) = (channel(), Arc::<AtomicU32>::default());
        let mut stream = BufReader::new(Watched(stream, Arc::clone(&silent_s)));
        std::thread::spawn(move || {
            let mut line = Vec::new();
            // A line without its end was cut off by the death of its sender.
            while stream.read_until(b'\n', &mut line).is_ok() && line.ends_with(b"\n") {
                let text = String::from_utf8_lossy(&line);
                match text.split_once(MARK) {
                    Some((_, rest)) => drop(sender.send(rest.trim_end().to_string())),
                    None => noise(&text),
                }
                line = Vec::new();
            }
        });
        Inbox { lines, silent_s }
    }

    /// The text after the next mark, or why none will come. `stop` is polled once a second.
    pub fn receive(&self, limit_s: u32, stop: &dyn Fn() -> bool) -> Result<String, String> {
        loop {
            match self.lines.recv_timeout(Duration::from_secs(1)) {
                Ok(line) => return Ok(line),
                Err(RecvTimeoutError::Disconnected) => return Err("the connection closed".into()),
                Err(_) if stop() => return Err("interrupted".into()),
                Err(_) if self.silent_s.fetch_add(1, Ordering::Relaxed) + 1 >= limit_s => {
                    return Err(format!("no answer for {limit_s} s"));
                }
                Err(_) => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use rand::{RngExt, SeedableRng};
    use rand_xoshiro::SplitMix64;

    #[test]
    fn frames_survive_any_noise_and_a_truncated_one_is_dropped() {
        let mut random = SplitMix64::seed_from_u64(1);
        let (mut stream, mut sent) = (Vec::new(), Vec::new());
        for number in 0..200 {
            stream.extend((0..number).map(|_| random.random::<u8>()));
            sent.push((number, random.random::<f64>()));
            stream.extend(frame(number, &encode(&sent[number as usize].1)));
        }
        stream.pop();
        sent.pop();
        let inbox = Inbox::new(io::Cursor::new(stream), |_| {});
        let lines = std::iter::from_fn(|| inbox.receive(SILENCE_S, &|| false).ok());
        let frames = lines.map(|it| unframe(&it).unwrap());
        let found: Vec<(u64, f64)> = frames.map(|it| (it.0, decode(&it.1).unwrap())).collect();
        assert_eq!(found, sent);
    }

    #[test]
    fn a_silent_peer_is_given_up() {
        let (reader, _writer) = io::pipe().unwrap();
        let received = Inbox::new(reader, |_| {}).receive(1, &|| false);
        assert_eq!(received, Err("no answer for 1 s".to_string()));
    }
}
