//! A node with a slow disk.
#![allow(clippy::unwrap_used)]

use crate::driver::{Driver, State};
use crate::inbox::{self, Inbound, Receiver};
use crate::net::socket::Stream;
use crate::node::shared::Shared;
use crate::peers::{LinkContext, Peers};
use crate::storage::{Commits, Saves, Storage};
use crate::system::clocks::Clocks;
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_api::{Failure, Operation, Reply, Request};
use quorate_config::{EngineConfig, SyncPolicy};
use quorate_engine::{Engine, EngineError, Memory, Peek, Show, Stats, Write, wal};
use quorate_folder::Identity;
use quorate_folder::layout::Layout;
use quorate_protocol::{Boot, Input, Node, Output, Settings, Start};
use quorate_strategies::conflict::LOGICAL_BITS;
use quorate_strategies::{Choice, Compaction, Conflict, NodeId};
use quorate_wire::frame::{Batch, Frames, Kind};
use std::io::{Read, Write as _};
use std::ops::Bound;
use std::os::unix::net::UnixStream;
use std::sync::{Arc, mpsc};
use std::thread;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

/// The key that [`Slow`] cannot read.
const DAMAGED: &[u8] = b"damaged";

/// An engine that has no value in memory, and does each commit only when it is told to. Once nobody
/// can tell it any more, it does not wait.
struct Slow {
    engine: Arc<dyn Engine>,
    gate: Mutex<mpsc::Receiver<()>>,
    /// Sizes of the commits.
    commits: Mutex<Vec<usize>>,
}

impl Slow {
    fn new(engine: Arc<dyn Engine>) -> (mpsc::Sender<()>, Arc<Slow>) {
        let (go, gate) = mpsc::channel();
        (go, Arc::new(Slow { engine, gate: Mutex::new(gate), commits: Mutex::default() }))
    }

    fn wait_for_commit(&self) {
        while self.commits.lock().is_empty() {
            thread::yield_now();
        }
    }
}

impl Engine for Slow {
    fn commit_with(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError> {
        self.commits.lock().push(batch.len());
        // An error says that nobody is left to tell.
        let _ = self.gate.lock().recv();
        self.engine.commit_with(batch, sync)
    }

    fn peek(&self, key: &[u8]) -> Result<Peek, EngineError> {
        Ok(match self.engine.peek(key)? {
            Peek::Found(_) => Peek::OnDisk,
            other => other,
        })
    }

    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        if key == DAMAGED {
            return Err(EngineError::corrupt("1.table".as_ref(), 0, "a block", "noise"));
        }
        self.engine.get(key)
    }

    fn scan_with(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        limit: usize,
        each: &mut Show<'_>,
    ) -> Result<usize, EngineError> {
        self.engine.scan_with(from, to, limit, each)
    }

    fn stats(&self) -> Stats {
        self.engine.stats()
    }

    fn close(&self) -> Result<(), EngineError> {
        self.engine.close()
    }
}

/// Puts of these tickets, with keys of their own.
fn saves(tickets: impl IntoIterator<Item = u64>, value: &Bytes) -> Saves {
    let mut saves = Saves::default();
    for ticket in tickets {
        let key = Bytes::copy_from_slice(&ticket.to_be_bytes());
        saves.push(ticket, Write::Put { key, value: value.clone() });
    }
    saves
}

/// The tickets of the next finished commit.
fn saved(receiver: &mut Receiver) -> Vec<u64> {
    let Ok(Inbound::Saved { tickets, result }) = receiver.try_recv() else { panic!("no commit") };
    assert_eq!(result, Ok(()));
    tickets
}

#[test]
fn what_queues_up_during_a_commit_is_the_next_commit() {
    let (go, slow) = Slow::new(Arc::new(Memory::default()));
    let (_poll, sender, mut receiver) = inbox::channel().unwrap();
    let storage =
        Storage::start(slow.clone(), Commits::Threaded, Clocks::start(), &sender).unwrap();

    storage.queue(&mut saves([1], &Bytes::new()));
    slow.wait_for_commit();
    storage.queue(&mut saves([2], &Bytes::new()));
    storage.queue(&mut saves([3, 4], &Bytes::new()));
    go.send(()).unwrap();
    go.send(()).unwrap();
    storage.stop();

    assert_eq!(*slow.commits.lock(), [1, 3]);
    assert_eq!([saved(&mut receiver), saved(&mut receiver)], [vec![1], vec![2, 3, 4]]);
    assert_eq!(storage.waiting_bytes(), 0);
}

#[test]
fn a_backlog_above_the_limit_of_a_batch_is_committed_and_the_engine_takes_more() {
    let folder = tempfile::tempdir().unwrap();
    let picker = Choice::<Compaction>::default().build();
    let lsm = quorate_engine::open(&EngineConfig::default(), folder.path(), picker).unwrap();
    let (go, slow) = Slow::new(lsm);
    let (_poll, sender, mut receiver) = inbox::channel().unwrap();
    let storage =
        Storage::start(slow.clone(), Commits::Threaded, Clocks::start(), &sender).unwrap();
    storage.queue(&mut saves([0], &Bytes::new()));
    slow.wait_for_commit();
    let value = Bytes::from(vec![7; 8_000]);
    let count = wal::MAX_BATCH_BYTES as u64 / 8_000 + 500;
    storage.queue(&mut saves(1..=count, &value));
    drop(go);
    storage.stop();

    let mut tickets = Vec::new();
    while tickets.len() as u64 <= count {
        tickets.extend(saved(&mut receiver));
    }
    assert!(tickets.into_iter().eq(0..=count));
    assert!(slow.commits.lock().len() > 3, "{:?}", slow.commits.lock());
    let key = Bytes::from_static(b"one more");
    storage.engine().commit(vec![Write::Put { key, value }]).unwrap();
}

#[test]
fn what_only_the_disk_knows_comes_through_the_inbox() {
    let (_go, slow) = Slow::new(Arc::new(Memory::default()));
    let (key, value) = (Bytes::from_static(b"key"), Bytes::from_static(b"value"));
    slow.engine.commit(vec![Write::Put { key: key.clone(), value: value.clone() }]).unwrap();
    let (_poll, sender, mut receiver) = inbox::channel().unwrap();
    let storage = Storage::start(slow, Commits::Threaded, Clocks::start(), &sender).unwrap();
    assert_eq!(storage.peek(&key), None);
    storage.load(6, key.clone(), 0);
    let skipped = std::iter::repeat_with(|| receiver.try_recv()).find_map(Result::ok);
    assert!(matches!(skipped, Some(Inbound::Input(Input::Skipped { ticket: 6 }))));
    storage.load(7, key, u64::MAX);
    let loaded = std::iter::repeat_with(|| receiver.try_recv()).find_map(Result::ok);
    let Some(Inbound::Loaded { ticket, result, .. }) = loaded else { panic!() };
    assert_eq!((ticket, result), (7, Ok(Some(value))));
    storage.stop();
}

/// A node on its own with this engine.
pub fn driver(engine: Arc<dyn Engine>) -> (Driver, inbox::Sender, Arc<Storage>) {
    driver_with(engine, "write_timeout_ms: 60000")
}

fn driver_with(engine: Arc<dyn Engine>, timing: &str) -> (Driver, inbox::Sender, Arc<Storage>) {
    let yaml = "{id: 1, data: none, members: [{id: 1, grpc: '127.0.0.1:1', http: '127.0.0.1:2'}], \
        cluster: {replication: {n: 1}, timing: {TIMING}, limits: {value_bytes: 4194304}}}";
    let yaml = &yaml.replace("TIMING", timing);
    let settings = Settings::from_config(&serde_yaml::from_str(yaml).unwrap(), 1);
    let boot = Boot { incarnation: 1, actor: 1 };
    let (clocks, mut output) = (Clocks::start(), Output::default());
    let node = Node::start(Start::new(settings, boot), clocks.now(), &mut output).unwrap();
    let (poll, sender, receiver) = inbox::channel().unwrap();
    let storage = Storage::start(engine, Commits::Threaded, Clocks::start(), &sender).unwrap();
    let shared = Arc::new(Shared::new(NodeId(1), 1, None));
    let (inbox, ended) = (sender.clone(), CancellationToken::new());
    let (id, fingerprint, faults, seed) = (NodeId(1), 1, None, 1);
    let context = LinkContext {
        id,
        fingerprint,
        clocks,
        faults,
        seed,
        outbox_bytes: crate::peers::OUTBOX_BYTES,
        inbox,
        ended,
        security: Arc::default(),
    };
    let folder = tempfile::tempdir().unwrap();
    let layout = Layout::of(&serde_yaml::from_str(yaml).unwrap());
    let identity = Identity::claim(folder.path(), NodeId(1), layout, 1).unwrap();
    let driver = Driver {
        node,
        clocks,
        now: clocks.now(),
        inbox: receiver,
        sender: sender.clone(),
        storage: Arc::clone(&storage),
        peers: Peers::new(context),
        poll,
        shared,
        identity: Arc::new(identity),
        state: State::new(output, crate::budget::Memory::new(16).into(), Default::default()),
    };
    (driver, sender, storage)
}

async fn put(
    inbox: &inbox::Sender,
    key: usize,
    value: &Bytes,
) -> oneshot::Receiver<quorate_wire::TracedReply> {
    let value = value.clone();
    let operation = Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
    let key = Bytes::from(key.to_string());
    let request =
        Request { key, operation, level: None, context: None, timeout_ms: None, sloppy: None };
    let (reply, answered) = oneshot::channel();
    assert!(inbox.send(Inbound::Call { request, begun_us: u64::MAX, reply }).await.is_ok());
    answered
}

#[tokio::test]
async fn writes_are_refused_before_too_much_waits_for_the_disk() {
    let (go, slow) = Slow::new(Arc::new(Memory::default()));
    let (driver, inbox, storage) = driver(slow);
    let running = tokio::task::spawn_blocking(move || driver.run());
    let value = Bytes::from(vec![7; 4 << 20]);
    let most = (128 << 20) / value.len();
    let mut answers = Vec::new();
    for key in 0..most + 20 {
        answers.push(put(&inbox, key, &value).await);
    }
    // The last one is answered at once.
    let last = answers.pop().unwrap().await.unwrap().reply;
    assert!(matches!(last, Reply::Failed(Failure::Overloaded { .. })), "{last:?}");
    drop(go);
    let mut done = 0;
    for answer in answers {
        match answer.await.unwrap().reply {
            Reply::Written { .. } => done += 1,
            other => assert!(matches!(other, Reply::Failed(Failure::Overloaded { .. }))),
        }
    }
    assert_eq!(done, most);
    let later = put(&inbox, 0, &value).await.await.unwrap().reply;
    assert!(matches!(later, Reply::Written { .. }), "{later:?}");
    assert!(inbox.send(Inbound::End).await.is_ok());
    running.await.unwrap().unwrap();
    storage.stop();
}

/// Connects a client to a node.
fn connect(inbox: &inbox::Sender) -> UnixStream {
    let (own, node) = UnixStream::pair().unwrap();
    node.set_nonblocking(true).unwrap();
    let stream = Stream::Unix(mio::net::UnixStream::from_std(node));
    let (frames, permit) = Default::default();
    let caller = crate::access::Caller::unrestricted();
    inbox
        .blocking_send(Inbound::Client {
            stream,
            frames,
            permit,
            caller,
            tracing: Default::default(),
        })
        .unwrap();
    own
}

fn frame(operation: Operation) -> Vec<u8> {
    let key = Bytes::from_static(b"key");
    let request =
        Request { key, operation, level: None, context: None, timeout_ms: None, sloppy: None };
    let mut batch = Batch::new(Kind::Requests);
    batch.push(&(7u64, request));
    batch.seal(&0u64).to_vec()
}

/// The next replies of a node.
fn replies(stream: &mut UnixStream, frames: &mut Frames) -> Vec<(u64, Reply)> {
    loop {
        if let Some(frame) = frames.next_frame().unwrap() {
            let ((), mut items) = frame.open().unwrap();
            let items = std::iter::from_fn(|| items.next_item().unwrap().then(|| items.rest()));
            return items.map(Result::unwrap).collect();
        }
        let mut buffer = vec![0; 1 << 20];
        let count = stream.read(&mut buffer).unwrap();
        frames.room().extend_from_slice(&buffer[..count]);
    }
}

#[test]
fn a_frame_above_any_value_ends_its_session_before_it_is_received() {
    let (driver, inbox, storage) = driver(Arc::new(Memory::default()));
    let running = thread::spawn(move || driver.run());
    let value = Bytes::from(vec![0; quorate_wire::frame::CLIENT_BODY_BYTES]);
    let put = Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
    let (mut client, mut said) = (connect(&inbox), Vec::new());
    client.set_read_timeout(Some(std::time::Duration::from_secs(60))).unwrap();
    client.write_all(&frame(put)[..100]).unwrap();
    client.read_to_end(&mut said).unwrap();
    assert!(String::from_utf8_lossy(&said).contains("allowed: 33554432"), "{said:?}");
    inbox.blocking_send(Inbound::End).unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[test]
fn a_client_that_reads_nothing_delays_no_other_and_gets_every_reply_later() {
    const GETS: usize = 100;
    let (driver, inbox, storage) = driver(Arc::new(Memory::default()));
    let running = thread::spawn(move || driver.run());
    let (mut silent, mut other) = (connect(&inbox), connect(&inbox));
    let mut frames = Frames::default();
    let value = Bytes::from(vec![7; 1 << 20]);
    let put = Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
    other.write_all(&frame(put)).unwrap();
    assert!(matches!(replies(&mut other, &mut frames)[..], [(7, Reply::Written { .. })]));

    (0..GETS).for_each(|_| silent.write_all(&frame(Operation::Get)).unwrap());
    // The other one sends its request in pieces.
    frame(Operation::Get).iter().for_each(|byte| other.write_all(&[*byte]).unwrap());
    assert!(matches!(replies(&mut other, &mut frames)[..], [(7, Reply::Read(_))]));

    let (mut frames, mut count) = (Frames::default(), 0);
    while count < GETS {
        count += replies(&mut silent, &mut frames).len();
    }
    inbox.blocking_send(Inbound::End).unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[test]
fn equal_reads_of_one_batch_cost_one_read_and_later_ones_cost_another() {
    let (driver, inbox, storage) = driver(Arc::new(Memory::default()));
    let running = thread::spawn(move || driver.run());
    let (mut client, mut frames) = (connect(&inbox), Frames::default());
    for round in 1..=2 {
        client.write_all(&frame(Operation::Get).repeat(10)).unwrap();
        let answers = replies(&mut client, &mut frames);
        assert_eq!(answers, vec![(7, Reply::Read(Default::default())); 10]);
        let (reply, status) = oneshot::channel();
        inbox.blocking_send(Inbound::Status(reply)).unwrap();
        let report = status.blocking_recv().unwrap();
        assert_eq!((report.node.counters.gets.done, report.driver.coalesced), (round, 9 * round));
    }
    inbox.blocking_send(Inbound::End).unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[tokio::test]
async fn each_write_of_a_round_gets_the_time_at_which_it_was_taken() {
    let (driver, inbox, storage) = driver(Arc::new(Memory::default()));
    let mut answers = Vec::new();
    for key in 0..200 {
        answers.push(put(&inbox, key, &Bytes::new()).await);
    }
    let running = thread::spawn(move || driver.run());
    let (lww, mut times_us) = (Choice::<Conflict>::default().build(), Vec::new());
    for answer in answers {
        let Reply::Written { context, .. } = answer.await.unwrap().reply else { panic!("failed") };
        times_us.push(lww.latest(&context) >> LOGICAL_BITS);
    }
    assert!(times_us[0] < times_us[199], "{times_us:?}");
    inbox.send(Inbound::End).await.unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[test]
fn a_read_does_not_wait_for_a_whole_batch_of_large_ones() {
    const GETS: u32 = 200;
    let (driver, inbox, storage) = driver(Arc::new(Memory::default()));
    let running = thread::spawn(move || driver.run());
    let (mut client, mut frames) = (connect(&inbox), Frames::default());
    let value = Bytes::from(vec![7; 1 << 20]);
    let put = Operation::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms: None };
    client.write_all(&frame(put)).unwrap();
    replies(&mut client, &mut frames);
    let mut batch = Batch::new(Kind::Requests);
    for number in 0..GETS {
        let (key, operation) = (Bytes::from_static(b"key"), Operation::Get);
        let (level, context, timeout_ms) = (None, None, Some(60_000 + number));
        batch.push(&(7u64, Request { key, operation, level, context, timeout_ms, sloppy: None }));
    }
    let key = Bytes::from_static(b"key");
    let (operation, level, context) = (Operation::Get, None, None);
    batch.push(&(8u64, Request { key, operation, level, context, timeout_ms: None, sloppy: None }));
    client.write_all(batch.seal(&0u64)).unwrap();
    let mut tags = Vec::new();
    while tags.len() <= GETS as usize {
        tags.extend(replies(&mut client, &mut frames).into_iter().map(|(tag, _)| tag));
    }
    assert_ne!(tags.last(), Some(&8), "the newest has passed the backlog");
    inbox.blocking_send(Inbound::End).unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[tokio::test]
async fn reads_do_not_take_the_room_of_writes() {
    let (driver, inbox, storage) = driver(Arc::new(Memory::default()));
    let (context, mut answers) = (Bytes::from(vec![0; 130 << 20]), Vec::new());
    for _ in 0..2 {
        let context = Some(context.clone());
        let (key, operation) = (Bytes::from_static(b"key"), Operation::Get);
        let request =
            Request { key, operation, level: None, context, timeout_ms: None, sloppy: None };
        let (reply, answered) = oneshot::channel();
        assert!(inbox.send(Inbound::Call { request, begun_us: u64::MAX, reply }).await.is_ok());
        answers.push(answered);
    }
    let written = put(&inbox, 1, &Bytes::new()).await;
    let running = thread::spawn(move || driver.run());
    assert!(matches!(written.await.unwrap().reply, Reply::Written { .. }));
    for answer in answers {
        assert!(matches!(answer.await.unwrap().reply, Reply::Read(_)));
    }
    inbox.send(Inbound::End).await.unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[tokio::test]
async fn few_bytes_of_writes_may_wait_for_longer_than_usual() {
    let (go, slow) = Slow::new(Arc::new(Memory::default()));
    let (driver, inbox, storage) = driver_with(slow, "write_timeout_ms: 900, read_timeout_ms: 900");
    let (value, mut answers) = (Bytes::from(vec![7; 4 << 20]), Vec::new());
    for key in 0..9 {
        let (value, content_type) = (value.clone(), Bytes::new());
        let operation = Operation::Put { value, content_type, flags: 0, ttl_ms: None };
        let (key, timeout_ms) = (Bytes::from(key.to_string()), Some(60_000));
        let request =
            Request { key, operation, level: None, context: None, timeout_ms, sloppy: None };
        let (reply, answered) = oneshot::channel();
        assert!(inbox.send(Inbound::Call { request, begun_us: u64::MAX, reply }).await.is_ok());
        answers.push(answered);
    }
    let running = thread::spawn(move || driver.run());
    assert!(matches!(answers.pop().unwrap().await.unwrap().reply, Reply::Failed(_)));
    drop(go);
    assert!(matches!(answers.swap_remove(0).await.unwrap().reply, Reply::Written { .. }));
    inbox.send(Inbound::End).await.unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[tokio::test]
async fn equal_reads_of_a_large_value_take_several_rounds_and_all_get_it() {
    let engine = Arc::new(Memory::default());
    let (driver, inbox, storage) = driver_with(engine, "read_timeout_ms: 60000");
    let running = thread::spawn(move || driver.run());
    put(&inbox, 1, &vec![7; 4 << 20].into()).await.await.unwrap();
    let get = || {
        let (key, operation) = (Bytes::from_static(b"1"), Operation::Get);
        let request =
            Request { key, operation, level: None, context: None, timeout_ms: None, sloppy: None };
        let (reply, answered) = oneshot::channel();
        (Inbound::Call { request, begun_us: u64::MAX, reply }, answered)
    };
    let (calls, answers): (Vec<_>, Vec<_>) = std::iter::repeat_with(get).take(200).unzip();
    for call in calls {
        inbox.send(call).await.unwrap();
    }
    for answer in answers {
        assert!(matches!(answer.await.unwrap().reply, Reply::Read(_)));
    }
    let (reply, status) = oneshot::channel();
    inbox.send(Inbound::Status(reply)).await.unwrap();
    let reads = status.await.unwrap().node.counters.gets.done;
    assert!(reads >= 200 / 9, "{reads} reads, of which each serves 32 MiB and one more");
    inbox.send(Inbound::End).await.unwrap();
    running.join().unwrap().unwrap();
    storage.stop();
}

#[test]
fn damage_that_the_read_of_one_key_meets_is_a_problem_of_the_node() {
    let (_go, slow) = Slow::new(Arc::new(Memory::default()));
    let (_poll, sender, mut receiver) = inbox::channel().unwrap();
    let storage = Storage::start(slow, Commits::Threaded, Clocks::start(), &sender).unwrap();
    assert_eq!(storage.problem(), None);
    storage.load(7, Bytes::from_static(DAMAGED), u64::MAX);
    std::iter::repeat_with(|| receiver.try_recv()).find_map(Result::ok);
    assert!(storage.problem().is_some());
    storage.stop();
}
