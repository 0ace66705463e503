//! The load against a fake store: what is sent, and that every operation is counted.

#![allow(clippy::unwrap_used)]

use super::*;
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_api::Request;
use quorate_api::{Failure, Level, Operation, Reply};
use quorate_client::Route;
use quorate_client::Sink;
use quorate_experiment::settings::spec::ContextUse;
use quorate_experiment::settings::target::Store;
use quorate_strategies::conflict::Answer;
use std::sync::mpsc;

type Question = (u64, Request, Arc<dyn Sink>);

/// Answers on a thread of its own, in order; finds nothing, and hands out numbered tokens.
struct FakeStore {
    questions: mpsc::Sender<Question>,
    seen: Arc<Mutex<Seen>>,
}

#[derive(Default)]
struct Seen {
    gets: u64,
    puts: u64,
    /// Puts that brought the token of the last answer about their key.
    informed: u64,
    tokens: std::collections::HashMap<Bytes, Bytes>,
    levels: Vec<(bool, Option<Level>)>,
    /// Times to live of the values.
    ttls_ms: std::collections::BTreeSet<Option<u64>>,
    routes: Vec<Route>,
}

impl FakeStore {
    /// Refuses every request when `refusing`.
    fn new(refusing: bool) -> Arc<FakeStore> {
        let (questions, asked) = mpsc::channel::<Question>();
        let seen: Arc<Mutex<Seen>> = Arc::default();
        let noted = Arc::clone(&seen);
        std::thread::spawn(move || {
            for (number, (tag, request, sink)) in asked.into_iter().enumerate() {
                let token = Bytes::from(number.to_string());
                let read = request.operation == Operation::Get;
                let last = noted.lock().tokens.insert(request.key.clone(), token.clone());
                let mut seen = noted.lock();
                let informed = request.context.is_some() && request.context == last;
                seen.gets += u64::from(read);
                seen.puts += u64::from(!read);
                seen.informed += u64::from(informed);
                seen.levels.push((read, request.level));
                if let Operation::Put { ttl_ms, .. } = request.operation {
                    seen.ttls_ms.insert(ttl_ms);
                }
                drop(seen);
                let reply = match (refusing, read) {
                    (true, _) => Reply::Failed(Failure::TooFewReplicas { needed: 2, alive: 0 }),
                    (_, true) => Reply::Read(Answer { values: Vec::new(), context: token }),
                    (_, false) => Reply::Written { context: token, stand_ins: 0 },
                };
                sink.complete(tag, NodeId(1), reply);
            }
        });
        Arc::new(FakeStore { questions, seen })
    }
}

impl Store for FakeStore {
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        self.seen.lock().routes.push(route);
        self.questions.send((tag, request, Arc::clone(sink))).unwrap();
    }
}

fn parameters(workload: &str, offer: OfferedLoad) -> Parameters {
    Parameters {
        workload: Workload::named(workload).unwrap(),
        records: 10,
        seed: 1,
        replication: Replication::default(),
        r: 1,
        w: 3,
        route: RouteSpec::Replica,
        nodes: vec![NodeId(1), NodeId(2)],
        tokens: Tokens::default(),
        counts: false,
        read_back: None,
        levels: Levels::default(),
        offer,
        shape: Shape::new(),
        warm_up: Duration::ZERO,
        measure: Duration::from_millis(200),
        keeps_history: false,
        edges_s: Vec::new(),
        answer_limit: Duration::from_secs(10),
    }
}

const OPEN: OfferedLoad = OfferedLoad::Open { rate: 1_000.0, arrival: Arrival::Constant };

fn run(store: &Arc<FakeStore>, parameters: Parameters) -> LoadResult {
    let length = parameters.warm_up + parameters.measure;
    let ((name, behaviour, habits), store) = (Default::default(), Arc::clone(store));
    let load = Running::start(vec![Offer { name, store, parameters, behaviour, habits }]).unwrap();
    while load.origin().elapsed() < length {
        std::thread::sleep(Duration::from_millis(5));
    }
    load.finish()
}

#[test]
fn an_open_loop_sends_all_that_is_due_and_no_more() {
    let store = FakeStore::new(false);
    let measured = run(&store, parameters("a", OPEN));
    let acknowledged: u64 = measured.operations.iter().map(|o| o.outcomes.acknowledged).sum();
    assert_eq!((acknowledged, measured.schedule.unsent), (200, 0));
    assert_eq!(measured.schedule.lag.len(), 200);
    let seen = store.seen.lock();
    assert_eq!(seen.gets + seen.puts, 200);
    assert_eq!(seen.informed, 0, "YCSB's updates are blind");
    let expected = |read: bool| Some(Level::Exactly(if read { 1 } else { 3 }));
    assert!(seen.levels.iter().all(|(read, level)| *level == expected(*read)));
}

#[test]
fn a_kind_of_operation_may_have_a_level_of_its_own_and_values_may_expire() {
    let store = FakeStore::new(false);
    let mut offered = parameters("a", OPEN);
    offered.levels.update = Some(Level::Quorum);
    offered.workload.ttl_s = Some(1.5);
    run(&store, offered);
    let seen = store.seen.lock();
    let expected = |read: bool| Some(if read { Level::Exactly(1) } else { Level::Quorum });
    assert!(seen.levels.iter().all(|(read, level)| *level == expected(*read)));
    assert_eq!(seen.ttls_ms, [Some(1_500)].into());
}

#[test]
fn a_read_modify_write_writes_with_what_it_read_and_counts_once() {
    let store = FakeStore::new(false);
    let mut offered = parameters("f", OfferedLoad::Closed { outstanding: 1 });
    offered.workload.proportions.read = 0.0;
    offered.workload.proportions.read_modify_write = 1.0;
    let measured = run(&store, offered);
    let seen = store.seen.lock();
    assert_eq!(measured.operations.len(), 1);
    assert_eq!(measured.operations[0].kind, "read_modify_write");
    // What is answered after the window's end counts nowhere: with one outstanding, one at most.
    let acknowledged = measured.operations[0].outcomes.acknowledged;
    assert!(acknowledged > 0 && seen.puts - acknowledged <= 1, "{acknowledged} of {}", seen.puts);
    assert!(seen.informed == seen.puts && seen.gets - seen.puts <= 1);
}

#[test]
fn tokens_are_remembered_where_that_is_asked_for() {
    let store = FakeStore::new(false);
    let mut offered = parameters("a", OfferedLoad::Closed { outstanding: 1 });
    offered.tokens = Tokens::new(ContextUse::LastSeen);
    run(&store, offered);
    let seen = store.seen.lock();
    // Only the first update of a key that was not read before is blind: there are ten keys.
    assert!(seen.puts - seen.informed <= 10, "{} of {}", seen.informed, seen.puts);
}

#[test]
fn refusals_are_failures_and_are_not_timed() {
    let store = FakeStore::new(true);
    let measured = run(&store, parameters("a", OPEN));
    let failed: u64 = measured.operations.iter().map(|o| o.outcomes.failed).sum();
    assert_eq!(failed, 200);
    assert!(measured.operations.iter().all(|o| o.response.is_empty() && o.errors.len() == 1));
}

#[test]
fn nodes_are_asked_in_turn_where_any_may_coordinate() {
    let store = FakeStore::new(false);
    run(&store, Parameters { route: RouteSpec::Any, ..parameters("c", OPEN) });
    let seen = store.seen.lock();
    let turn = [Route::Node(NodeId(1)), Route::Node(NodeId(2))];
    assert!(seen.routes.iter().zip(turn.iter().cycle()).all(|(found, expected)| found == expected));
}
