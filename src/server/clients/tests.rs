//! Sessions over socket pairs, with and without I/O threads.
#![allow(clippy::unwrap_used)]

use super::session::{ARRIVING_US, UNREAD_FRAMES};
use super::*;
use crate::access::Caller;
use crate::budget::Permit;
use crate::net::io_threads::Notice;
use crate::net::socket::{READ_BYTES, Socket};
use crate::system::clocks::Clocks;
use mio::net::UnixStream;
use quorate_api::atomic::{Report, Status};
use quorate_api::trace::Tracing;
use quorate_api::{Failure, Outcome, Reply};
use quorate_wire::frame::{self, Frames};
use std::io::ErrorKind;
use std::time::{Duration, Instant};

const UNREAD_BYTES: usize = 1 << 20;
const REPLIES_BYTES: usize = 4 << 20;
const ALL_BYTES: usize = 8 << 20;

/// The connections, and what a driver would do for them.
struct Bench {
    clients: Clients,
    resumed: Vec<usize>,
    readable: Vec<usize>,
    has_threads: bool,
    _inbox: (mio::Poll, crate::inbox::Receiver),
}

impl Bench {
    fn new(threads: usize) -> Bench {
        let (poll, sender, receiver) = crate::inbox::channel().unwrap();
        let started = IoThreads::start(threads, Clocks::start(), sender.nudge()).unwrap();
        let clients = Clients::new(Memory::new(16).into(), started);
        let (resumed, readable) = Default::default();
        Bench { clients, resumed, readable, has_threads: threads > 0, _inbox: (poll, receiver) }
    }

    /// A session, and the socket of its client.
    fn open(&mut self) -> (ClientId, Socket) {
        let (client, node) = UnixStream::pair().unwrap();
        let [client, node] =
            [client, node].map(|it| Socket::new(Stream::Unix(it), Frames::default()));
        let (caller, memory) = (Caller::unrestricted(), self.clients.memory.clone());
        let session = Session::new(node, Permit::default(), caller, Tracing::Off, memory);
        (self.clients.open(Client::Session(Box::new(session))), client)
    }

    fn session(&mut self, id: ClientId) -> &mut Session {
        self.clients.session(id).unwrap()
    }

    fn reply(&mut self, id: ClientId, tag: u64, reply: Reply) {
        self.session(id).reply(tag, false, reply.into());
        self.clients.changed(id.place);
    }

    /// With threads, only a notice makes it look at a connection again.
    fn round(&mut self) {
        for notice in self.clients.threads.take_notices() {
            match notice {
                Notice::Writable(place) => self.clients.changed(place),
                Notice::Readable(place) => self.readable.push(place),
            }
        }
        if !self.has_threads {
            (0..self.clients.open.capacity()).for_each(|place| self.clients.changed(place));
        }
        self.clients.flush(0, |place| self.resumed.push(place));
    }

    fn until<T>(&mut self, mut found: impl FnMut(&mut Bench) -> Option<T>) -> T {
        let began = Instant::now();
        loop {
            self.round();
            if let Some(it) = found(self) {
                return it;
            }
            assert!(began.elapsed() < Duration::from_secs(60), "it hangs");
            std::thread::yield_now();
        }
    }

    /// The replies of the next frame.
    fn replies(&mut self, client: &mut Socket) -> Vec<(u64, Reply)> {
        let frame = self.until(|_| {
            let _ = client.receive(&mut vec![0; READ_BYTES]);
            client.frames.next_frame().unwrap()
        });
        let ((), mut items) = frame.open().unwrap();
        Vec::from_iter(std::iter::from_fn(|| {
            items.next_item().unwrap().then(|| items.rest().unwrap())
        }))
    }

    fn wait_for_end(&mut self, client: &mut Socket) {
        self.until(|_| client.receive(&mut [0]).err());
    }
}

fn written(bytes: usize) -> Reply {
    Reply::Written { context: vec![0; bytes].into(), stand_ins: 0 }
}

#[test]
fn the_age_of_a_batch_is_what_it_took_beyond_the_quickest() {
    let mut bench = Bench::new(0);
    let (id, _client) = bench.open();
    let hour_us = 3_600_000_000;
    // The client's clock began an hour after ours, and a batch takes 200 us.
    let mut age_us =
        |sent_us, took_us| bench.session(id).age_us(sent_us, hour_us + sent_us + took_us);
    assert_eq!(age_us(1, 500), 0);
    assert_eq!(age_us(1_000, 200), 0);
    assert_eq!(age_us(2_000, 300), 100);
    // The node was stopped for three seconds.
    assert!((2_998_000..3_000_000).contains(&age_us(10_000, 3_000_000)));
    assert_eq!(age_us(2 * hour_us, 200), 0);
    assert_eq!(age_us(0, 3_000_000), 0, "a client that does not say");
    // A clock that loses 0.01 % does not make its batches old.
    for hour in 3..30 {
        assert_eq!(age_us(hour * hour_us, 200 + hour * hour_us / 10_000), 0);
    }
    // Nor if they follow each other closely.
    for sent_us in (30 * hour_us..).step_by(500).take(10_000) {
        assert!(age_us(sent_us, 200 + sent_us / 10_000) <= 1);
    }
}

#[test]
fn a_session_whose_clock_has_stood_still_is_closed_but_not_one_that_is_often_late() {
    for (punctual_every, is_closed) in [(100, true), (5, false)] {
        let mut bench = Bench::new(0);
        let (id, _client) = bench.open();
        for tenth in 0..50 {
            let now_us = 9_000_000 + tenth * 100_000;
            let lost_us = if tenth % punctual_every == 0 { 0 } else { 3_000_000 };
            if bench.session(id).age_us(now_us - lost_us, now_us) > 1_000_000 {
                bench.session(id).note_late(1_000_000, now_us);
            }
        }
        assert_eq!(bench.session(id).is_closing(), is_closed);
    }
}

#[test]
fn greedy_sessions_leave_places_for_a_modest_one() {
    let (mut bench, mut free) = (Bench::new(0), 1_000);
    for _ in 0..3 {
        let (id, _client) = bench.open();
        while bench.session(id).expect(free).is_ok() {
            free -= 1;
        }
    }
    assert!((5..20).contains(&free), "{free}");
}

#[test]
fn unread_pongs_do_not_pile_up() {
    let mut bench = Bench::new(0);
    let (id, _client) = bench.open();
    (0..10_000).for_each(|_| bench.session(id).pong());
    assert_eq!(bench.session(id).outbox.frames(), UNREAD_FRAMES);
}

#[test]
fn a_closed_session_ends_after_its_last_reply() {
    for mut bench in [0, 2].map(Bench::new) {
        let (id, mut client) = bench.open();
        assert!(bench.session(id).expect(9).is_ok() && bench.session(id).expect(9).is_ok());
        bench.clients.close_all();
        bench.reply(id, 1, written(0));
        assert_eq!(bench.replies(&mut client), [(1, written(0))]);
        assert_eq!(bench.clients.count(Kind::Session), 1, "one is outstanding");
        bench.reply(id, 2, written(UNREAD_BYTES));
        assert!(bench.replies(&mut client) == [(2, written(UNREAD_BYTES))]);
        bench.wait_for_end(&mut client);
        let (next, _client) = bench.open();
        assert_eq!(next.place, id.place);
        assert!(bench.clients.session(id).is_none(), "a late reply finds nobody");
    }
}

#[test]
fn many_clients_that_do_not_read_are_closed_and_a_modest_one_is_not() {
    for mut bench in [0, 2].map(Bench::new) {
        let mut clients = Vec::from_iter((0..20).map(|_| bench.open()));
        for (id, _) in &clients {
            bench.reply(*id, 1, written(if id.place == 0 { 1 } else { UNREAD_BYTES }));
        }
        assert_eq!(bench.clients.count(Kind::Session), ALL_BYTES / UNREAD_BYTES);
        assert_eq!(bench.replies(&mut clients[0].1).len(), 1);
    }
}

#[test]
fn a_client_that_does_not_read_gets_outcomes_but_no_more_values() {
    for mut bench in [0, 2].map(Bench::new) {
        let (id, mut client) = bench.open();
        (0..5).for_each(|tag| bench.reply(id, tag, written(REPLIES_BYTES / 4 + 1)));
        bench.until(|it| it.clients.have_caught_up().then_some(()));
        assert!(!bench.session(id).receive(&mut [0]), "nor are its requests read");
        bench.reply(id, 5, Reply::Read(Default::default()));
        bench.reply(id, 6, written(0));
        let last = std::iter::repeat_with(|| bench.replies(&mut client)).find(|it| it[0].0 == 5);
        let last = last.unwrap();
        assert!(matches!(last[0], (5, Reply::Failed(Failure::Overloaded { .. }))), "{last:?}");
        assert!(matches!(last[1], (6, Reply::Written { .. })));
        assert_eq!(bench.resumed, [id.place]);
    }
}

#[test]
fn an_atomic_update_whose_value_is_withheld_is_not_called_undone() {
    let mut bench = Bench::new(0);
    let (id, mut client) = bench.open();
    (0..5).for_each(|tag| bench.reply(id, tag, written(REPLIES_BYTES / 4 + 1)));
    let applied = |value| Reply::Read(Report::new(Status::Applied, value, 1).pack());
    bench.session(id).reply(5, true, applied(Some("7".into())).into());
    bench.session(id).reply(6, true, applied(None).into());
    let mut replies = std::iter::repeat_with(|| bench.replies(&mut client)).flatten().skip(5);
    let Some((5, Reply::Failed(failure))) = replies.next() else { panic!("it got the value") };
    assert_eq!(failure.outcome(), Outcome::Unknown);
    assert_eq!(replies.next(), Some((6, applied(None))));
}

#[test]
fn a_thread_reads_no_further_than_the_driver_and_loses_nothing() {
    let mut bench = Bench::new(1);
    let (id, mut client) = bench.open();
    let bytes = Vec::from_iter((0..4 << 20).map(|it: u32| (it % 251) as u8));
    let (mut sent, mut received) = (0, Vec::new());
    loop {
        while sent < bytes.len() {
            match client.stream.write(&bytes[sent..]) {
                Ok(count) => sent += count,
                Err(error) if error.kind() == ErrorKind::WouldBlock => break,
                Err(error) => panic!("{error}"),
            }
        }
        if sent == bytes.len() {
            client.stream.finish();
        }
        bench.until(|it| it.readable.pop());
        let mut take = |part: &[u8]| {
            assert!(part.len() <= READ_BYTES);
            received.extend_from_slice(part);
        };
        let stream = bench.clients.stream(id).unwrap();
        let mut results = std::iter::repeat_with(|| stream.receive(&mut [], &mut take));
        if results.find(|it| !matches!(it, Ok(true))).unwrap().is_err() {
            break;
        }
    }
    assert!(received == bytes);
}

#[test]
fn replies_that_a_thread_still_has_are_sent_when_the_node_ends() {
    let mut bench = Bench::new(2);
    let (id, mut client) = bench.open();
    bench.reply(id, 1, written(9));
    bench.round();
    drop(bench);
    assert_eq!(Bench::new(0).replies(&mut client), [(1, written(9))]);
}

#[test]
fn a_client_that_has_gone_is_removed_although_replies_wait() {
    for mut bench in [0, 2].map(Bench::new) {
        let (id, client) = bench.open();
        bench.reply(id, 1, written(UNREAD_BYTES));
        bench.until(|it| it.clients.have_caught_up().then_some(()));
        drop(client);
        bench.until(|it| (it.clients.count(Kind::Session) == 0).then_some(()));
    }
}

#[test]
fn only_some_idle_sessions_keep_their_buffers() {
    let mut bench = Bench::new(0);
    let clients = Vec::from_iter((0..=WITH_BUFFERS).map(|_| bench.open()));
    let keeps = [0, clients.len() - 1].map(|at| {
        let session = bench.session(clients[at].0);
        let ping = frame::single(frame::Kind::Ping, &"x".repeat(9_000));
        session.socket.frames.room().extend_from_slice(&ping);
        let frame = session.next_frame().unwrap();
        assert!(session.next_frame().is_none());
        session.pong();
        assert!(session.send());
        (!frame.body.is_unique(), session.bytes() > 0)
    });
    assert_eq!(keeps, [(true, true), (false, false)]);
}

#[test]
fn a_client_hears_of_the_node_while_its_frame_arrives() {
    let mut bench = Bench::new(0);
    let (id, _client) = bench.open();
    let session = bench.session(id);
    session.socket.frames.room().extend_from_slice(b"q");
    let pongs = [0, 1, 2 * ARRIVING_US, 2 * ARRIVING_US + 1].map(|now_us| {
        session.note_rest(now_us);
        session.outbox.frames()
    });
    assert_eq!(pongs, [0, 0, 1, 1]);
}
