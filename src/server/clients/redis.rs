//! The socket of a Redis client.

use crate::net::socket::Stream;
use quorate_redis::{Arrival, Connection, Session};
use std::io;

/// How long input is discarded after the last reply. Closing a socket with unread input resets the
/// connection, and the client would lose that reply.
const LINGER_US: u64 = 5_000_000;

pub struct RedisClient {
    pub stream: Stream,
    pub connection: Connection,
    /// The client has gone. The commands that it has sent still run, without their replies.
    is_broken: bool,
    lingers_until_us: Option<u64>,
}

impl RedisClient {
    pub fn new(mut stream: Stream, session: Session) -> RedisClient {
        let mut connection = Connection::new(session);
        stream.take_buffered(|part| connection.receive(part));
        RedisClient { stream, connection, is_broken: false, lingers_until_us: None }
    }

    pub fn bytes(&self) -> usize {
        self.connection.bytes() + self.stream.bytes()
    }

    /// Receives at most once. `reply_bytes`: what a read will probably return.
    pub fn receive(&mut self, buffer: &mut [u8], reply_bytes: usize) -> Arrival {
        let has_more = !self.connection.wants_input() || self.read(buffer);
        Arrival { read_us: self.stream.received_us(), has_more, reply_bytes }
    }

    /// Returns whether the socket may have more.
    fn read(&mut self, buffer: &mut [u8]) -> bool {
        let received = self.stream.receive(buffer, |part| self.connection.receive(part));
        // No event may follow on a broken socket. An I/O thread reports the end by itself.
        let is_dry = self.is_broken && !matches!(self.stream, Stream::Pipe(_));
        if received.as_ref().map_or(true, |has_more| is_dry && !has_more) {
            self.connection.end_input();
        }
        received.unwrap_or(false)
    }

    /// Sends what the socket takes. Returns whether the connection stays open.
    pub fn send(&mut self, now_us: u64) -> bool {
        let RedisClient { stream, connection, is_broken, lingers_until_us } = self;
        while !*is_broken && (!connection.output().is_empty() || stream.has_unsent()) {
            match stream.write(connection.output()) {
                Ok(count) => connection.consume_output(count),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => return true,
                Err(_) => {
                    *is_broken = true;
                    // The end of the pause has the rest of the socket read.
                    connection.pause();
                }
            }
        }
        if *is_broken {
            connection.consume_output(connection.output().len());
            return !connection.is_finished();
        }
        if !connection.is_finished() || !stream.is_flushed() {
            return true;
        }
        let until_us = *lingers_until_us.get_or_insert_with(|| {
            stream.finish();
            now_us + LINGER_US
        });
        !connection.is_at_end() && now_us < until_us
    }
}
