//! Reads and writes through the client library, in a closed loop, and what became of each.

use bytes::Bytes;
use quorate_api::Failure;
use quorate_client::{CallOptions, Client, Connector, NewValue, Options};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// Keys of each range.
const KEYS: usize = 50;

/// A request that has ended.
struct Ended {
    at: Duration,
    /// The owners of its key, as a number.
    range: usize,
    failure: Option<Failure>,
}

#[derive(Default)]
struct Log {
    ended: Vec<Ended>,
    /// Successes by range.
    successes: Vec<usize>,
}

/// Requests that run until this is dropped.
pub struct Load {
    begun: Instant,
    log: Arc<Mutex<Log>>,
    stop: Option<oneshot::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Load {
    /// So many requests at a time.
    pub fn start(seeds: Vec<SocketAddr>, at_a_time: usize) -> Load {
        Load::start_with(seeds, at_a_time, Options::default(), Connector::default())
    }

    pub fn start_with(
        seeds: Vec<SocketAddr>,
        at_a_time: usize,
        options: Options,
        connector: Connector,
    ) -> Load {
        let (begun, log) = (Instant::now(), Arc::<Mutex<Log>>::default());
        let (stop, stopped) = oneshot::channel();
        let shared = Arc::clone(&log);
        let thread = std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.unwrap().block_on(async {
                let client = Client::connect_with(&seeds, options, connector).await.unwrap();
                let keys = Arc::new(by_range(&client));
                let ranges = keys.iter().map(|(_, range)| range + 1).max().unwrap();
                shared.lock().unwrap().successes = vec![0; ranges];
                for first in 0..at_a_time {
                    let (client, keys, log) = (client.clone(), keys.clone(), shared.clone());
                    tokio::spawn(async move { repeat(first, &client, &keys, begun, &log).await });
                }
                // The sender is never used; it is dropped at the end.
                let _ = stopped.await;
            });
        });
        Load { begun, log, stop: Some(stop), thread: Some(thread) }
    }

    pub fn elapsed(&self) -> Duration {
        self.begun.elapsed()
    }

    /// Waits until each range of keys has had `more` further successes.
    pub fn wait_for_successes(&self, more: usize) {
        let counts = || self.log.lock().unwrap().successes.clone();
        let (waited, mut before) = (Instant::now(), counts());
        loop {
            let now = counts();
            before.resize(now.len(), 0);
            if !now.is_empty() && now.iter().zip(&before).all(|(now, before)| *now >= before + more)
            {
                return;
            }
            super::assert_nodes_run();
            assert!(waited.elapsed() < Duration::from_secs(60), "{before:?} → {now:?}");
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    /// Ends the load and describes what failed.
    pub fn stop(&mut self) -> Vec<String> {
        self.stop.take();
        if let Some(thread) = self.thread.take() {
            thread.join().unwrap();
        }
        let log = self.log.lock().unwrap();
        let failed = log.ended.iter().filter_map(|it| Some((it.at, it.failure.as_ref()?)));
        failed.map(|(at, failure)| format!("{:.3} s: {failure}", at.as_secs_f64())).collect()
    }

    /// For each `step`: successes, the fewest successes of a range, and failures.
    pub fn timeline(&self, step: Duration) -> String {
        let log = self.log.lock().unwrap();
        let mut steps: BTreeMap<u128, (Vec<usize>, usize)> = BTreeMap::new();
        for it in &log.ended {
            let at = it.at.as_millis() / step.as_millis();
            let (successes, failures) =
                steps.entry(at).or_insert_with(|| (vec![0; log.successes.len()], 0));
            match it.failure {
                None => successes[it.range] += 1,
                Some(_) => *failures += 1,
            }
        }
        let mut text = "    from s  successes  of the worst range  failures\n".to_string();
        for at in 0..=steps.keys().last().copied().unwrap_or(0) {
            let (successes, failures) = steps.get(&at).cloned().unwrap_or_default();
            let (all, worst) = (successes.iter().sum::<usize>(), successes.iter().min());
            let from_s = (at * step.as_millis()) as f64 / 1e3;
            let worst = worst.unwrap_or(&0);
            writeln!(text, "{from_s:>10.1} {all:>10} {worst:>19} {failures:>9}").unwrap();
        }
        text
    }
}

/// As many keys for each set of owners, each with the number of its set.
fn by_range(client: &Client) -> Vec<(Bytes, usize)> {
    let mut ranges: BTreeMap<BTreeSet<_>, Vec<Bytes>> = BTreeMap::new();
    for number in 0..10_000 {
        let key = Bytes::from(format!("key{number}"));
        ranges.entry(client.owners(&key).into_iter().collect()).or_default().push(key);
    }
    let of_turn = |turn: usize| {
        let ranges = ranges.values().enumerate();
        ranges.map(move |(range, keys)| (keys[turn % keys.len()].clone(), range))
    };
    (0..KEYS).flat_map(of_turn).collect()
}

/// Puts and gets one key after the other, for ever.
async fn repeat(
    first: usize,
    client: &Client,
    keys: &[(Bytes, usize)],
    begun: Instant,
    log: &Mutex<Log>,
) {
    let options = CallOptions::default();
    for turn in first * 31.. {
        let (key, range) = &keys[turn / 2 % keys.len()];
        let value = NewValue { value: Bytes::from(format!("{turn}")), ..NewValue::default() };
        let failure = match turn % 2 {
            0 => client.put(key.clone(), value, &options).await.err(),
            _ => client.get(key.clone(), &options).await.err(),
        };
        let mut log = log.lock().unwrap();
        log.successes[*range] += usize::from(failure.is_none());
        log.ended.push(Ended { at: begun.elapsed(), range: *range, failure });
    }
}
