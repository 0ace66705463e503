//! Threads that make the system calls for clients' sockets, and encrypt their traffic.
//!
//! A client without pipelining costs two system calls for each request, which take longer than all
//! else that the driver does for it. Parsing, access control and the order of requests stay with
//! the driver, so these threads know nothing of the node. Each wakes the driver at most once in its
//! round, and is woken at most once in a round of the driver.

use super::pipe::{Pipe, Shared, empty};
use super::socket::{READ_BYTES, Stream};
use crate::system::clocks::Clocks;
use mio::{Events, Poll, Token, Waker};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

/// The most sockets in one round.
const ROUND: usize = 256;

/// What a poll would tell the driver about the connection in a place.
#[derive(Clone, Copy)]
pub enum Notice {
    Readable(usize),
    Writable(usize),
}

pub(super) enum Order {
    Serve(usize, Box<Served>),
    Look(usize),
    End,
}

/// The driver's orders for one thread.
pub(super) struct Mailbox {
    /// With whether the thread was woken for them.
    orders: Mutex<(Vec<Order>, bool)>,
    waker: Waker,
}

impl Mailbox {
    pub fn post(&self, order: Order) {
        self.orders.lock().0.push(order);
    }

    fn wake(&self) {
        let mut orders = self.orders.lock();
        let is_due = !orders.0.is_empty() && !std::mem::replace(&mut orders.1, true);
        drop(orders);
        if is_due && let Err(error) = self.waker.wake() {
            tracing::error!("cannot wake an I/O thread: {error}");
        }
    }
}

/// Without threads, it leaves all sockets to the driver.
#[derive(Default)]
pub struct IoThreads {
    threads: Vec<(Arc<Mailbox>, JoinHandle<()>)>,
    notices: Arc<Mutex<Vec<Notice>>>,
    /// The key of the latest pipe. The token 0 is that of a mailbox.
    key: usize,
}

impl IoThreads {
    /// `nudge` wakes the driver when there are notices.
    pub fn start(
        count: usize,
        clocks: Clocks,
        nudge: impl Fn() + Clone + Send + 'static,
    ) -> io::Result<IoThreads> {
        let mut all = IoThreads::default();
        for number in 0..count {
            let poll = Poll::new()?;
            let waker = Waker::new(poll.registry(), Token(0))?;
            let mailbox = Arc::new(Mailbox { orders: Mutex::default(), waker });
            let (sockets, readable, notices) = Default::default();
            let worker = Worker { poll, clocks, sockets, readable, notices };
            let (own, shared, nudge) = (mailbox.clone(), all.notices.clone(), nudge.clone());
            let thread = std::thread::Builder::new().name(format!("io-{number}"));
            all.threads.push((mailbox, thread.spawn(move || worker.run(&own, &shared, nudge))?));
        }
        Ok(all)
    }

    /// One that has panicked would leave its clients without replies.
    pub fn has_lost_one(&self) -> bool {
        self.threads.iter().any(|(_, thread)| thread.is_finished())
    }

    /// Gives a socket to a thread, and puts a pipe in its stead.
    pub fn adopt(&mut self, place: usize, stream: &mut Stream) {
        // Places are dense, so the open connections are spread evenly.
        let Some(at) = place.checked_rem(self.threads.len()) else { return };
        self.key += 1;
        let (key, mailbox, shared) = (self.key, &self.threads[at].0, Arc::<Shared>::default());
        let pipe =
            Pipe { key, shared: shared.clone(), mailbox: mailbox.clone(), received_us: None };
        let stream = std::mem::replace(stream, Stream::Pipe(pipe));
        let (sending, sent, is_readable, has_hung_up) = Default::default();
        let served = Served { place, stream, shared, sending, sent, is_readable, has_hung_up };
        mailbox.post(Order::Serve(key, Box::new(served)));
    }

    pub fn wake(&self) {
        self.threads.iter().for_each(|(mailbox, _)| mailbox.wake());
    }

    pub fn take_notices(&self) -> Vec<Notice> {
        std::mem::take(&mut *self.notices.lock())
    }
}

impl Drop for IoThreads {
    fn drop(&mut self) {
        for (mailbox, thread) in self.threads.drain(..) {
            mailbox.post(Order::End);
            mailbox.wake();
            if thread.join().is_err() {
                tracing::error!("an I/O thread had panicked");
            }
        }
    }
}

/// A socket, with its thread's end of the pipe.
pub(super) struct Served {
    place: usize,
    stream: Stream,
    shared: Arc<Shared>,
    sending: Vec<u8>,
    sent: usize,
    /// No event will tell of what it still has.
    is_readable: bool,
    /// Nor of the end that follows the last bytes.
    has_hung_up: bool,
}

impl Served {
    /// Reads once, as far as the pipe has room. Returns whether it should read again.
    fn receive(&mut self, buffer: &mut [u8], now_us: u64, notices: &mut Vec<Notice>) -> bool {
        let mut it = self.shared.contents.lock();
        let room = buffer.len().saturating_sub(it.received.len());
        it.is_full = room == 0;
        if it.is_full || it.is_at_end {
            return false;
        }
        drop(it);
        let received = self.stream.receive(&mut buffer[..room], |part| {
            let mut it = self.shared.contents.lock();
            it.received_us = if it.received.is_empty() { now_us } else { it.received_us };
            it.received.extend_from_slice(part);
        });
        let mut it = self.shared.contents.lock();
        self.shared.count(&it);
        it.is_at_end = received.is_err();
        let has_news = it.is_at_end || !it.received.is_empty();
        if has_news && !std::mem::replace(&mut it.is_announced, true) {
            notices.push(Notice::Readable(self.place));
        }
        self.is_readable = received.is_ok_and(|more| more || std::mem::take(&mut self.has_hung_up));
        self.is_readable
    }

    fn write(&mut self) -> io::Result<()> {
        while self.sent < self.sending.len() || self.stream.has_unsent() {
            match self.stream.write(&self.sending[self.sent..]) {
                Ok(count) => self.sent += count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        empty(&mut self.sending);
        self.sent = 0;
        Ok(())
    }

    /// Sends what the socket takes. Returns whether the driver still has the connection.
    fn send(&mut self, notices: &mut Vec<Notice>) -> bool {
        let shared = Arc::clone(&self.shared);
        let (mut it, written) = loop {
            let written = self.write();
            let mut it = shared.contents.lock();
            if written.is_err() || it.replies.is_empty() {
                break (it, written);
            }
            std::mem::swap(&mut it.replies, &mut self.sending);
            it.sending = self.sending.len();
        };
        it.is_blocked = written.as_ref().is_err_and(|it| it.kind() == io::ErrorKind::WouldBlock);
        it.is_broken |= written.is_err() && !it.is_blocked;
        if it.is_broken {
            (it.replies, self.sending, self.sent) = Default::default();
        }
        (it.sending, it.is_ordered) = (self.sending.len(), false);
        shared.count(&it);
        if std::mem::take(&mut it.wants_notice) {
            notices.push(Notice::Writable(self.place));
        }
        let (finishes, stays) =
            (written.is_ok() && std::mem::take(&mut it.finishes), !it.is_dropped);
        drop(it);
        if finishes {
            self.stream.finish();
        }
        stays
    }
}

struct Worker {
    poll: Poll,
    clocks: Clocks,
    sockets: HashMap<usize, Box<Served>>,
    /// The keys of the sockets that this round reads.
    readable: Vec<usize>,
    notices: Vec<Notice>,
}

impl Worker {
    fn run(mut self, mailbox: &Mailbox, notices: &Mutex<Vec<Notice>>, nudge: impl Fn()) {
        let (mut events, mut buffer) = (Events::with_capacity(ROUND), vec![0; READ_BYTES]);
        loop {
            self.wait(&mut events);
            for order in std::mem::take(&mut *mailbox.orders.lock()).0 {
                match order {
                    Order::Serve(key, served) => self.serve(key, served),
                    Order::Look(key) => self.look(key),
                    Order::End => return,
                }
            }
            let now_us = self.clocks.now().mono_us;
            self.readable.sort_unstable();
            self.readable.dedup();
            self.readable.retain(|key| {
                let served = self.sockets.get_mut(key);
                served.is_some_and(|it| it.receive(&mut buffer, now_us, &mut self.notices))
            });
            if !self.notices.is_empty() {
                notices.lock().append(&mut self.notices);
                nudge();
            }
        }
    }

    fn wait(&mut self, events: &mut Events) {
        let limit = (!self.readable.is_empty()).then_some(Duration::ZERO);
        if let Err(error) = self.poll.poll(events, limit)
            && error.kind() != io::ErrorKind::Interrupted
        {
            tracing::error!("cannot wait for sockets: {error}");
        }
        for event in events.iter() {
            let Token(key) = event.token();
            let Some(served) = self.sockets.get_mut(&key) else { continue };
            served.has_hung_up |= event.is_read_closed();
            if event.is_readable() || event.is_read_closed() || event.is_error() {
                served.is_readable = true;
                self.readable.push(key);
            }
            let is_blocked = !served.sending.is_empty() || served.stream.has_unsent();
            if is_blocked && (event.is_writable() || event.is_error()) {
                self.look(key);
            }
        }
    }

    fn serve(&mut self, key: usize, mut served: Box<Served>) {
        served.stream.watch(self.poll.registry(), Token(key));
        self.sockets.insert(key, served);
    }

    fn look(&mut self, key: usize) {
        let Some(served) = self.sockets.get_mut(&key) else { return };
        if !served.send(&mut self.notices) {
            self.sockets.remove(&key);
        } else if served.is_readable {
            self.readable.push(key);
        }
    }
}
