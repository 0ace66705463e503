//! A socket of the driver's loop. Nothing here waits: what a socket does not take stays in its
//! outbox, and what it has not received comes in a later round.

use super::outbox::Outbox;
use super::pipe::Pipe;
use super::tls;
use mio::net::{TcpStream, UnixStream};
use mio::{Interest, Registry, Token};
use quorate_wire::frame::{Batch, Frames};
use std::io::{self, Read, Write};
use std::net::Shutdown;

/// The most bytes of one read from a socket.
pub const READ_BYTES: usize = 64 << 10;

/// The most bytes of frames that are held back.
const HELD_BYTES: usize = 32 << 10;

/// TCP, or one end of a pair whose other end speaks gRPC.
pub enum Stream {
    Tcp(TcpStream),
    Tls(TcpStream, Box<rustls::Connection>),
    Unix(UnixStream),
    /// An I/O thread has the socket.
    Pipe(Pipe),
}

impl Stream {
    /// Takes a connection over from tokio.
    pub fn adopt(stream: quorate_security::Stream) -> io::Result<Stream> {
        let (tcp, tls) = stream.into_parts();
        let tcp = TcpStream::from_std(tcp.into_std()?);
        Ok(match tls {
            Some(tls) => Stream::Tls(tcp, Box::new(tls)),
            None => Stream::Tcp(tcp),
        })
    }

    /// The events of a pipe come from its thread.
    pub fn watch(&mut self, registry: &Registry, token: Token) {
        let both = Interest::READABLE | Interest::WRITABLE;
        let watched = match self {
            Stream::Tcp(stream) | Stream::Tls(stream, _) => registry.register(stream, token, both),
            Stream::Unix(stream) => registry.register(stream, token, both),
            Stream::Pipe(_) => Ok(()),
        };
        watched.unwrap_or_else(|error| tracing::warn!("cannot watch a socket: {error}"));
    }

    fn pipe(&self) -> Option<&Pipe> {
        if let Stream::Pipe(pipe) = self { Some(pipe) } else { None }
    }

    /// The memory of its buffers in this process.
    pub fn bytes(&self) -> usize {
        self.pipe().map_or(0, Pipe::bytes)
    }

    /// When the bytes of the last `receive` were read. None: during that call.
    pub fn received_us(&self) -> Option<u64> {
        self.pipe()?.received_us
    }

    /// Whether the kernel has all that was written. If not, an event will follow.
    pub fn is_flushed(&self) -> bool {
        self.pipe().is_none_or(Pipe::is_flushed)
    }

    /// Whether the kernel was not yet offered all that was written. Then an event will follow.
    pub fn is_catching_up(&self) -> bool {
        self.pipe().is_some_and(Pipe::is_catching_up)
    }

    /// Passes on the plaintext that arrived with the TLS handshake.
    pub fn take_buffered(&mut self, take: impl FnMut(&[u8])) {
        if let Stream::Tls(_, tls) = self {
            tls::take_plaintext(tls, take);
        }
    }

    /// As [`Socket::receive`], but passes the plaintext to `take`.
    pub fn receive(&mut self, buffer: &mut [u8], mut take: impl FnMut(&[u8])) -> io::Result<bool> {
        let read = match self {
            Stream::Tcp(stream) | Stream::Tls(stream, _) => stream.read(buffer),
            Stream::Unix(stream) => stream.read(buffer),
            Stream::Pipe(pipe) => return pipe.receive(take),
        };
        match read {
            Ok(0) => Err(io::Error::new(io::ErrorKind::UnexpectedEof, "the connection was closed")),
            Ok(count) => {
                match self {
                    Stream::Tls(_, tls) => tls::decrypt(tls, &buffer[..count], take)?,
                    _ => take(&buffer[..count]),
                }
                Ok(count == buffer.len())
            }
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(false),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => Ok(true),
            Err(error) => Err(error),
        }
    }

    /// Whether TLS records wait for another write.
    pub fn has_unsent(&self) -> bool {
        matches!(self, Stream::Tls(_, tls) if tls.wants_write())
    }

    /// Tells the other end that nothing more is sent, if it is still there.
    pub fn finish(&mut self) {
        if let Stream::Tls(stream, tls) = self {
            tls.send_close_notify();
            let _ = tls.write_tls(stream);
        }
        let _ = match self {
            Stream::Tcp(stream) | Stream::Tls(stream, _) => stream.shutdown(Shutdown::Write),
            Stream::Unix(stream) => stream.shutdown(Shutdown::Write),
            Stream::Pipe(pipe) => return pipe.finish(),
        };
    }

    pub fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Stream::Tcp(stream) => stream.write(bytes),
            Stream::Tls(stream, tls) => tls::write(tls, stream, bytes),
            Stream::Unix(stream) => stream.write(bytes),
            Stream::Pipe(pipe) => pipe.write(bytes),
        }
    }
}

pub struct Socket {
    pub stream: Stream,
    pub frames: Frames,
    /// The frame that is being sent, and how much of it the socket has taken.
    frame: Batch,
    sent: usize,
    /// Sealed frames that go before `frame`.
    held: Vec<u8>,
}

impl Socket {
    /// `frames`: what was received already.
    pub fn new(mut stream: Stream, mut frames: Frames) -> Socket {
        stream.take_buffered(|part| frames.room().extend_from_slice(part));
        Socket { stream, frames, frame: Batch::default(), sent: 0, held: Vec::new() }
    }

    /// Sends a sealed frame before all that waits in the outbox. The socket must be idle.
    pub fn send_first(&mut self, frame: Batch) {
        debug_assert!(self.is_idle() && frame.is_sealed());
        (self.frame, self.sent) = (frame, 0);
    }

    /// Receives once. Returns whether there may be more.
    ///
    /// # Errors
    /// If the other end sends no more.
    pub fn receive(&mut self, buffer: &mut [u8]) -> io::Result<bool> {
        self.stream.receive(buffer, |part| self.frames.room().extend_from_slice(part))
    }

    /// Moves what waits to the held frames. False: it is too much, or a frame is partly sent.
    fn gather(&mut self, outbox: &mut Outbox, stamp: &mut impl FnMut(&mut Batch)) -> bool {
        let fits = self.is_frame_sent() && self.held.len() + outbox.all_bytes() <= HELD_BYTES;
        while fits && outbox.next(&mut self.frame) {
            if !self.frame.is_sealed() {
                stamp(&mut self.frame);
            }
            self.held.extend_from_slice(self.frame.bytes());
        }
        self.sent = if fits { self.frame.len() } else { self.sent };
        fits
    }

    /// Seals what waits, and keeps it for the next [`Self::send`] if it is little.
    pub fn hold(
        &mut self,
        outbox: &mut Outbox,
        mut stamp: impl FnMut(&mut Batch),
    ) -> io::Result<()> {
        if self.gather(outbox, &mut stamp) { Ok(()) } else { self.send(outbox, stamp) }
    }

    /// Sends what waits, as far as the socket takes it. `stamp` seals each frame when it leaves.
    pub fn send(
        &mut self,
        outbox: &mut Outbox,
        mut stamp: impl FnMut(&mut Batch),
    ) -> io::Result<()> {
        if !self.held.is_empty() {
            self.gather(outbox, &mut stamp);
        }
        loop {
            while !self.is_idle() {
                let is_held = !self.held.is_empty();
                let bytes = if is_held { &self.held } else { &self.frame.bytes()[self.sent..] };
                match self.stream.write(bytes) {
                    Ok(count) if is_held => drop(self.held.drain(..count)),
                    Ok(count) => self.sent += count,
                    Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(()),
                    Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                    Err(error) => return Err(error),
                }
            }
            if !outbox.next(&mut self.frame) {
                self.sent = self.frame.len();
                return Ok(());
            }
            self.sent = 0;
            if !self.frame.is_sealed() {
                stamp(&mut self.frame);
            }
        }
    }

    /// What is partly received or partly sent.
    pub fn bytes(&self) -> usize {
        self.frames.bytes() + self.frame.len() + self.stream.bytes()
    }

    /// Gives back the memory of the frame that was sent.
    pub fn shrink(&mut self) {
        if self.is_idle() {
            (self.frame, self.sent) = Default::default();
        }
    }

    /// Whether the socket has taken all that it was given.
    pub fn is_idle(&self) -> bool {
        self.held.is_empty() && self.is_frame_sent()
    }

    fn is_frame_sent(&self) -> bool {
        self.sent == self.frame.bytes().len() && !self.stream.has_unsent()
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_wire::frame::Kind;

    #[test]
    fn held_frames_keep_their_stamps_and_their_order() {
        let (one, other) = UnixStream::pair().unwrap();
        let [mut from, mut to] =
            [one, other].map(|it| Socket::new(Stream::Unix(it), Frames::default()));
        let mut outbox = Outbox::new(Kind::Requests);
        let steps = [(true, 9), (true, 9), (false, 9), (true, 9), (true, HELD_BYTES), (false, 9)];
        let arrived = (0u64..).zip(steps).map(|(time, (holds, bytes))| {
            outbox.push(&"x".repeat(bytes));
            let stamp = |frame: &mut Batch| _ = frame.seal(&time);
            if holds { from.hold(&mut outbox, stamp) } else { from.send(&mut outbox, stamp) }
                .unwrap();
            to.receive(&mut [0; READ_BYTES]).unwrap();
            let frames = std::iter::from_fn(|| to.frames.next_frame().unwrap());
            Vec::from_iter(frames.map(|it| it.open::<u64>().unwrap().0))
        });
        assert_eq!(Vec::from_iter(arrived), [&[][..], &[], &[0, 1, 2], &[], &[3, 4], &[5]]);
    }
}
