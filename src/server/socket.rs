//! A socket of the driver's loop. Nothing here waits: what a socket does not take stays in its
//! outbox, and what it has not received comes in a later round.

mod tls;

use super::outbox::Outbox;
use mio::event::Source;
use mio::net::{TcpStream, UnixStream};
use quorate_wire::frame::{Batch, Frames};
use std::io::{self, Read, Write};
use std::net::Shutdown;

/// The most bytes of one read from a socket.
pub const READ_BYTES: usize = 64 << 10;

/// TCP, or one end of a pair whose other end speaks gRPC.
pub enum Stream {
    Tcp(TcpStream),
    Tls(TcpStream, Box<rustls::Connection>),
    Unix(UnixStream),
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

    pub fn source(&mut self) -> &mut dyn Source {
        match self {
            Stream::Tcp(stream) | Stream::Tls(stream, _) => stream,
            Stream::Unix(stream) => stream,
        }
    }

    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self {
            Stream::Tcp(stream) | Stream::Tls(stream, _) => stream.read(buffer),
            Stream::Unix(stream) => stream.read(buffer),
        }
    }

    /// Passes on the plaintext that arrived with the TLS handshake.
    pub fn take_buffered(&mut self, take: impl FnMut(&[u8])) {
        if let Stream::Tls(_, tls) = self {
            tls::take_plaintext(tls, take);
        }
    }

    /// As [`Socket::receive`], but passes the plaintext to `take`.
    pub fn receive(&mut self, buffer: &mut [u8], mut take: impl FnMut(&[u8])) -> io::Result<bool> {
        match self.read(buffer) {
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
        };
    }

    pub fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Stream::Tcp(stream) => stream.write(bytes),
            Stream::Tls(stream, tls) => tls::write(tls, stream, bytes),
            Stream::Unix(stream) => stream.write(bytes),
        }
    }
}

pub struct Socket {
    pub stream: Stream,
    pub frames: Frames,
    /// The frame that is being sent, and how much of it the socket has taken.
    frame: Batch,
    sent: usize,
}

impl Socket {
    /// `frames`: what was received already.
    pub fn new(mut stream: Stream, mut frames: Frames) -> Socket {
        stream.take_buffered(|part| frames.room().extend_from_slice(part));
        Socket { stream, frames, frame: Batch::default(), sent: 0 }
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

    /// Sends what waits, as far as the socket takes it. `stamp` seals each frame when it leaves.
    pub fn send(
        &mut self,
        outbox: &mut Outbox,
        mut stamp: impl FnMut(&mut Batch),
    ) -> io::Result<()> {
        loop {
            while !self.is_idle() {
                match self.stream.write(&self.frame.bytes()[self.sent..]) {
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
        self.frames.bytes() + self.frame.len()
    }

    /// Forgets that. Nothing can be sent or received afterwards.
    pub fn discard(&mut self) {
        (self.frames, self.frame, self.sent) = Default::default();
    }

    /// Gives back the memory of the frame that was sent.
    pub fn shrink(&mut self) {
        if self.is_idle() {
            (self.frame, self.sent) = Default::default();
        }
    }

    /// Whether the socket has taken all that it was given.
    pub fn is_idle(&self) -> bool {
        self.sent == self.frame.bytes().len() && !self.stream.has_unsent()
    }
}
