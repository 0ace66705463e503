//! The JSON lines between the load and one adapter. Responses may come in any order.

use super::process::Process;
use crate::tasks::{Ask, Lost, failed, found, unsupported, written};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use parking_lot::Mutex;
use quorate_api::{Operation, Reply, Request};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::process::Command;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

/// Requests that wait for room in the pipe.
const QUEUE: usize = 1_024;
const MAX_LINE_BYTES: u64 = 64 << 20;
const START_LIMIT: Duration = Duration::from_secs(30);
/// The overhead is measured with this many pings, or for this long.
const PINGS: usize = 1_000;
const PING_TIME: Duration = Duration::from_secs(1);

type Call = (Value, oneshot::Sender<Value>);
type Waiting = Mutex<BTreeMap<u64, oneshot::Sender<Value>>>;

#[derive(Clone)]
pub struct Adapter {
    calls: mpsc::Sender<Call>,
    /// Why it no longer answers.
    ended: Arc<OnceLock<String>>,
}

struct Failed {
    reason: String,
    maybe_done: bool,
}

impl Adapter {
    /// The process lives until the current runtime ends.
    pub fn start(command: Command) -> Result<Adapter, String> {
        let (process, input, output) = Process::start(command).map_err(|it| it.to_string())?;
        Ok(Adapter::over(input, output, Some(process)))
    }

    fn over(
        input: impl AsyncWrite + Unpin + Send + 'static,
        output: impl AsyncRead + Unpin + Send + 'static,
        process: Option<Process>,
    ) -> Adapter {
        let ((calls, mut queue), ended) = (mpsc::channel(QUEUE), Arc::new(OnceLock::new()));
        let adapter = Adapter { calls, ended: Arc::clone(&ended) };
        tokio::spawn(async move {
            let (_process, waiting) = (process, Waiting::default());
            let reason = tokio::select! {
                biased;
                reason = receive(output, &waiting) => reason,
                () = send(input, &mut queue, &waiting) => "the adapter has exited".to_string(),
            };
            ended.get_or_init(|| reason);
            drop((queue, waiting));
            // Waiting for the exit now would stall the other adapters.
            std::future::pending::<()>().await;
        });
        adapter
    }

    async fn call(&self, request: Value) -> Result<Value, Failed> {
        let ended = |maybe_done| Failed {
            reason: self.ended.get().cloned().unwrap_or_default(),
            maybe_done,
        };
        let (sender, response) = oneshot::channel();
        self.calls.send((request, sender)).await.map_err(|_| ended(false))?;
        let response = response.await.map_err(|_| ended(true))?;
        let reason = match &response["error"] {
            Value::Null => return Ok(response),
            Value::String(text) => text.clone(),
            other => other.to_string(),
        };
        Err(Failed { reason, maybe_done: response["outcome"] != "not_done" })
    }

    async fn control(&self, request: Value) -> Result<Value, String> {
        let silent =
            |_| format!("no response in {START_LIMIT:?}; flush the output after each line");
        timeout(START_LIMIT, self.call(request)).await.map_err(silent)?.map_err(|it| it.reason)
    }

    pub async fn hello(&self, servers: &[String]) -> Result<Value, String> {
        self.control(json!({"op": "hello", "protocol": 1, "servers": servers})).await
    }

    /// The median latency of a request that carries a value, but does not reach the store.
    pub async fn round_trip(&self, value_bytes: usize) -> Result<Duration, String> {
        let (value, begin, mut times) = (vec![0_u8; value_bytes], Instant::now(), Vec::new());
        while times.is_empty() || times.len() < PINGS && begin.elapsed() < PING_TIME {
            let sent = Instant::now();
            self.control(json!({"op": "ping", "value": STANDARD.encode(&value)})).await?;
            times.push(sent.elapsed());
        }
        times.sort_unstable();
        Ok(times[times.len() / 2])
    }

    async fn request(&self, request: Request, is_final: bool) -> Reply {
        let (key, writes) = (STANDARD.encode(&request.key), request.operation != Operation::Get);
        let request = match request.operation {
            Operation::Get => json!({"op": "get", "key": key, "final": is_final}),
            Operation::Put { value, .. } => {
                json!({"op": "put", "key": key, "value": STANDARD.encode(value)})
            }
            Operation::Delete => json!({"op": "delete", "key": key}),
            _ => return unsupported(),
        };
        match self.call(request).await {
            Err(Failed { reason, maybe_done }) => failed(reason, writes && maybe_done),
            Ok(_) if writes => written(),
            Ok(response) if response.get("value") == Some(&Value::Null) => found(None),
            Ok(response) => match response["value"].as_str().map(|it| STANDARD.decode(it)) {
                Some(Ok(value)) => found(Some(value.into())),
                _ => failed("the adapter's `value` is neither base64 nor null", false),
            },
        }
    }
}

async fn send(
    mut input: impl AsyncWrite + Unpin,
    queue: &mut mpsc::Receiver<Call>,
    waiting: &Waiting,
) {
    for id in 1_u64.. {
        let Some((mut request, sender)) = queue.recv().await else { return };
        // Forget requests that have timed out.
        if id.is_multiple_of(QUEUE as u64) {
            waiting.lock().retain(|_, sender| !sender.is_closed());
        }
        if sender.is_closed() {
            continue;
        }
        request["id"] = id.into();
        waiting.lock().insert(id, sender);
        let line = format!("{request}\n");
        if input.write_all(line.as_bytes()).await.is_err() {
            return;
        }
    }
}

/// Delivers responses, and returns why there will be no more.
async fn receive(output: impl AsyncRead + Unpin, waiting: &Waiting) -> String {
    let (mut output, mut line) = (BufReader::new(output), Vec::new());
    loop {
        line.clear();
        match (&mut output).take(MAX_LINE_BYTES).read_until(b'\n', &mut line).await {
            Ok(0) | Err(_) => return "the adapter has exited".to_string(),
            Ok(_) if line.trim_ascii().is_empty() => continue,
            Ok(_) => {}
        }
        let response: Value = serde_json::from_slice(&line).unwrap_or_default();
        let Some(id) = response["id"].as_u64() else {
            return format!(
                "the adapter printed {:?}; allowed: one JSON object with an `id` per line. \
                 Log to standard error",
                String::from_utf8_lossy(line[..line.len().min(80)].trim_ascii())
            );
        };
        if let Some(sender) = waiting.lock().remove(&id) {
            // The request may have timed out.
            let _ = sender.send(response);
        }
    }
}

impl Ask for Adapter {
    async fn is_back(&self) -> bool {
        self.ended.get().is_none()
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        Ok(self.request(request, false).await)
    }

    async fn ask_copy(&self, request: Request, _: u8) -> Result<Reply, Lost> {
        Ok(self.request(request, true).await)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::tasks::tests::{failure_of, write};
    use quorate_api::Outcome::{NotDone, Unknown};

    /// Reads a number of requests, prints a text and exits.
    fn scripted(requests: usize, text: &'static str) -> Adapter {
        let (ours, theirs) = tokio::io::duplex(64);
        tokio::spawn(async move {
            let mut theirs = BufReader::new(theirs);
            for _ in 0..requests {
                theirs.read_line(&mut String::new()).await.unwrap();
            }
            theirs.write_all(text.as_bytes()).await.unwrap();
        });
        let (output, input) = tokio::io::split(ours);
        Adapter::over(input, output, None)
    }

    #[tokio::test]
    async fn responses_are_matched_by_id() {
        let text = "{\"id\":3}\n{\"id\":2,\"value\":null}\r\n\n{\"id\":1,\"value\":\"YQ==\"}\n";
        let adapter = scripted(3, text);
        let get = || adapter.request(Request { operation: Operation::Get, ..write() }, false);
        let (first, second, third) = tokio::join!(get(), get(), get());
        assert_eq!([first, second], [found(Some("a".into())), found(None)]);
        assert_eq!(failure_of(third), Some(NotDone));
    }

    #[tokio::test]
    async fn a_failed_write_is_unknown_unless_the_adapter_rules_it_out() {
        for (text, expected) in [
            (r#"{"id":1}"#, None),
            (r#"{"id":1,"error":"busy","outcome":"not_done"}"#, Some(NotDone)),
            (r#"{"id":1,"error":{"code":5}}"#, Some(Unknown)),
            ("connected\n", Some(Unknown)),
            ("", Some(Unknown)),
        ] {
            let adapter = scripted(1, text);
            assert_eq!(failure_of(adapter.request(write(), false).await), expected, "{text}");
            adapter.calls.closed().await;
            assert_eq!(failure_of(adapter.request(write(), false).await), Some(NotDone));
        }
    }
}
