//! One client in virtual time, whose requests the test answers.

#![allow(clippy::unwrap_used)]

use super::*;
use crate::generator::groups::{Groups, Offer};
use crate::generator::parameters::parameters;
use quorate_api::Failure;
use quorate_checks::{Action, Outcome as Fate};
use std::collections::VecDeque;

const MS: u64 = 1_000_000;

type Question = (u64, Request, Arc<dyn Sink>);

#[derive(Default)]
struct Asked(Mutex<VecDeque<Question>>);

impl Store for Asked {
    fn submit(&self, tag: u64, request: Request, _: Route, sink: &Arc<dyn Sink>) {
        self.0.lock().push_back((tag, request, Arc::clone(sink)));
    }
}

struct Bench {
    groups: Groups,
    asked: Arc<Asked>,
    now_ns: Arc<AtomicU64>,
}

impl Bench {
    /// Sends the first operation at time 0.
    fn start(kind: &str, load: &str) -> Bench {
        let text = format!(
            "{{name: x, question: y, phases: {{warm_up_s: 0}}, measure: [staleness], records: 4, \
             workload: {{proportions: {{{kind}: 1}}}}, load: {{rate: 1, {load}}}}}"
        );
        let plan =
            quorate_experiment::plan::of_file(&quorate_experiment::settings::parse::Source {
                file: "x".into(),
                text,
            });
        let (asked, now_ns) = (Arc::new(Asked::default()), Arc::new(AtomicU64::new(0)));
        let offers = Offer::all(&plan.trials[0], |it| {
            let parameters = parameters(it, plan.spec.phases, Vec::new());
            Ok::<_, ()>((asked.clone() as Arc<dyn Store>, parameters, Behaviour::default()))
        });
        let groups = Groups::new(offers.unwrap(), || Clock::Virtual(now_ns.clone())).unwrap();
        groups.all[0].in_flight.send_next(0, 0);
        Bench { groups, asked, now_ns }
    }

    /// Fires the timers until then, and returns what was sent.
    fn run_to(&self, ms: u64) -> Vec<Question> {
        let timers = self.groups.timers.as_ref().unwrap();
        while let Some(ns) = timers.next_ns().filter(|ns| *ns <= ms * MS) {
            self.now_ns.store(ns, Ordering::Relaxed);
            timers.fire();
        }
        self.now_ns.store(ms * MS, Ordering::Relaxed);
        self.asked.0.lock().drain(..).collect()
    }

    fn end(self) -> Part {
        assert!(self.run_to(9_000).is_empty() && self.groups.count() == 0);
        self.groups.measured(vec![PacerStats::default()])
    }
}

fn answer((tag, _, sink): &Question, reply: Reply) {
    sink.complete(*tag, NodeId(1), reply);
}

fn written() -> Reply {
    Reply::Written { context: Bytes::new(), stand_ins: 0 }
}

fn busy() -> Reply {
    Reply::Failed(Failure::Overloaded { what: "queue".into() })
}

#[test]
fn an_operation_counts_once_from_its_first_attempt_and_its_history_has_each() {
    let bench = Bench::start("update", "timeout_ms: 100, retry: {fixed: {pause_ms: 10}}");
    let [first, second] = <[_; 2]>::try_from(bench.run_to(120)).ok().unwrap();
    assert_eq!((first.1.timeout_ms, &first.1.key), (Some(100), &second.1.key));
    // The client has given that one up.
    answer(&first, written());
    answer(&second, busy());
    answer(&bench.run_to(140)[0], written());
    let Part { result, groups, .. } = bench.end();
    let update = &result.operations[0];
    assert_eq!((update.outcomes.acknowledged, update.outcomes.unknown), (1, 0));
    assert_eq!([update.response.max(), update.service.max()].map(|us| us / 1_000), [140, 140]);
    let rows = &result.history.operations;
    let spans = Vec::from_iter(rows.iter().map(|it| (it.invoked_us / 1_000, it.outcome)));
    assert_eq!(spans, [(0, Fate::Unknown), (110, Fate::NotDone), (130, Fate::Done)]);
    assert_ne!(rows[0].action, rows[2].action);
    let counts = &groups[0].counts;
    assert_eq!((counts.attempts, counts.first_attempts, counts.timed_out), (3, 1, 1));
}

#[test]
fn a_write_stays_unknown_though_its_last_attempt_was_refused() {
    let load = "timeout_ms: 100, propagate_timeout: false, retry: {fixed: {attempts: 2}}";
    let bench = Bench::start("update", load);
    let sent = bench.run_to(120);
    assert_eq!(sent[1].1.timeout_ms, None);
    answer(&sent[1], busy());
    let outcomes = bench.end().result.operations[0].outcomes;
    assert_eq!((outcomes.failed, outcomes.unknown), (0, 1));
}

#[test]
fn what_may_be_done_or_would_fail_again_is_not_repeated() {
    let bench = Bench::start("update", "timeout_ms: 100, retry: fixed, retry_unknown: false");
    answer(&bench.run_to(0)[0], busy());
    assert_eq!(bench.run_to(1_000).len(), 1);
    assert_eq!(bench.end().result.operations[0].outcomes.unknown, 1);
    let bench = Bench::start("read", "retry: fixed");
    answer(&bench.run_to(0)[0], Reply::Failed(Failure::RateLimited { per_s: 1 }));
    assert_eq!(bench.end().result.operations[0].outcomes.failed, 1);
}

#[test]
fn a_read_modify_write_reads_again_after_a_conflict() {
    let bench = Bench::start("read_modify_write", "retry: fixed");
    let conflict = Reply::Failed(Failure::OtherVersion { context: Bytes::new() });
    let read = || Reply::Read(Answer::default());
    let mut reads = Vec::new();
    for (step, reply) in (1..).zip([read(), conflict, read(), written()]) {
        let sent = bench.run_to(20 * step).remove(0);
        reads.push(sent.1.operation.is_read());
        answer(&sent, reply);
    }
    assert_eq!(reads, [true, false, true, false]);
    assert_eq!(bench.end().result.operations[0].outcomes.acknowledged, 1);
}

#[test]
fn a_read_of_several_keys_ends_with_the_last_and_repeats_only_what_has_failed() {
    let bench = Bench::start("read", "keys_per_read: 4, retry: fixed");
    let sent = bench.run_to(5);
    assert_eq!(std::collections::BTreeSet::from_iter(sent.iter().map(|it| &it.1.key)).len(), 4);
    for (place, it) in sent.iter().enumerate() {
        answer(it, if place == 2 { busy() } else { Reply::Read(Answer::default()) });
    }
    let again = bench.run_to(30);
    assert_eq!(Vec::from_iter(again.iter().map(|it| &it.1.key)), [&sent[2].1.key]);
    answer(&again[0], Reply::Read(Answer::default()));
    let LoadResult { operations, history, .. } = bench.end().result;
    assert_eq!((operations[0].response.len(), operations[0].response.max() / 1_000), (1, 30));
    let reads = history.operations.iter().filter(|it| matches!(it.action, Action::Read(_)));
    let mut begun_ms = Vec::from_iter(reads.map(|it| it.invoked_us / 1_000));
    begun_ms.sort_unstable();
    assert_eq!(begun_ms, [0, 0, 0, 15]);
}
