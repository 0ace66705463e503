//! A write that waits for replicas, or for the fsync of its copies.
//!
//! A primary asks its replicas for their offsets once, when a wait begins. A replica composes its
//! answer before the fsync and sends it afterwards, and unasked it reports only once a second. So
//! a `WAITAOF` right after a write would stall unless other writes followed. It comes after a
//! `WAIT` instead, by whose end a replica with `appendfsync always` has fsynced.

use super::connection::reply;
use super::server::Server;
use crate::tasks::{Lost, failed};
use quorate_api::Reply;
use redis::{Cmd, Value};

/// The timeout of `WAITAOF`, after which it is sent again, for replicas that fsync later.
const ASK_AGAIN_MS: u32 = 50;
/// Beside so many other writes, whose waits keep the replicas answering, a `WAIT` before `WAITAOF`
/// would only cost throughput.
const BUSY: usize = 32;

#[derive(Clone, Copy)]
pub struct Wait {
    pub replicas: u8,
    pub aof: bool,
}

impl Wait {
    /// Waits without a limit: the load closes the connection when it gives up.
    pub async fn write(self, server: &Server, write: Cmd) -> Result<Reply, Lost> {
        let mut lease = server.lease().await?;
        let is_needless = self.aof && server.leased() > BUSY;
        let first = [Some(write), self.for_replicas().filter(|_| !is_needless), self.for_fsync()];
        let mut responses = lease.send(first.into_iter().flatten()).await?.into_iter();
        let done = reply(responses.next().ok_or(Lost::Broken)?);
        let mut waited = responses.next_back().ok_or(Lost::Broken)?;
        let has_failed = matches!(done, Reply::Failed(_));
        while !has_failed && matches!(waited, Value::Array(_)) && !self.is_confirmed(&waited) {
            waited = lease.send(self.for_fsync()).await?.pop().ok_or(Lost::Broken)?;
        }
        lease.release();
        Ok(self.reply(done, waited))
    }

    fn for_replicas(self) -> Option<Cmd> {
        let command = || redis::cmd("WAIT").arg(u32::from(self.replicas)).arg(0_u32).clone();
        (self.replicas > 0).then(command)
    }

    fn for_fsync(self) -> Option<Cmd> {
        let arguments = [1, u32::from(self.replicas), ASK_AGAIN_MS];
        self.aof.then(|| redis::cmd("WAITAOF").arg(&arguments[..]).clone())
    }

    fn is_confirmed(self, response: &Value) -> bool {
        let enough = |count: i64| count >= i64::from(self.replicas);
        match response {
            Value::Int(count) => enough(*count),
            Value::Array(it) => matches!(it[..], [Value::Int(1), Value::Int(n)] if enough(n)),
            _ => false,
        }
    }

    /// A write is not rolled back if its wait fails, so its outcome is then unknown.
    fn reply(self, write: Reply, wait: Value) -> Reply {
        match (write, wait.extract_error()) {
            (refused @ Reply::Failed(_), _) => refused,
            (done, Ok(response)) if self.is_confirmed(&response) => done,
            (_, Ok(_)) => failed("too few copies confirmed the write", true),
            (_, Err(error)) => failed(error, true),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::tasks::tests::failure_of;
    use quorate_api::Outcome::{self, NotDone, Unknown};
    use std::io::Write;
    use std::net::TcpListener;

    #[test]
    fn a_write_is_done_only_if_its_wait_succeeds() {
        let parse = |text: &str| redis::parse_redis_value(format!("{text}\r\n").as_bytes());
        for (write, wait, expected) in [
            ("+OK", "*2\r\n:1\r\n:2", None),
            (":0", ":2", None),
            ("+OK", ":1", Some(Unknown)),
            ("+OK", "*2\r\n:1\r\n:1", Some(Unknown)),
            ("+OK", "*2\r\n:0\r\n:2", Some(Unknown)),
            ("+OK", "-UNBLOCKED now a replica", Some(Unknown)),
            ("-MOVED 7 127.0.0.1:1", "-ERR a replica", Some(NotDone)),
            ("-UNCERTAIN timed out", ":2", Some(Unknown)),
            ("-OOM full", ":2", Some(NotDone)),
        ] {
            let (done, waited) = (reply(parse(write).unwrap()), parse(wait).unwrap());
            let reply = Wait { replicas: 2, aof: true }.reply(done, waited);
            assert_eq!(failure_of(reply), expected, "{write} {wait}");
        }
    }

    /// The commands that one connection gets for a write, if it gives these responses, and the
    /// write's failure.
    async fn talk(wait: Wait, responses: &'static [&'static str]) -> (String, Option<Outcome>) {
        talk_beside(0, wait, responses).await
    }

    async fn talk_beside(
        others: usize,
        wait: Wait,
        responses: &'static [&'static str],
    ) -> (String, Option<Outcome>) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let server = Server::new(listener.local_addr().unwrap(), true);
        server.occupy(others);
        let serving = std::thread::spawn(move || {
            let (mut stream, mut parser) = (listener.accept().unwrap().0, redis::Parser::new());
            let mut commands = Vec::new();
            while commands.len() < responses.len() {
                let command = parser.parse_value(&stream).unwrap();
                let words: Vec<String> = redis::from_redis_value(command).unwrap();
                // The library introduces itself.
                let is_greeting = words[0] == "CLIENT";
                let response = if is_greeting { "+OK" } else { responses[commands.len()] };
                stream.write_all(format!("{response}\r\n").as_bytes()).unwrap();
                commands.extend((!is_greeting).then(|| words.join(" ")));
            }
            commands.join(", ")
        });
        let reply = wait.write(&server, redis::cmd("DEL").arg("k").clone()).await.unwrap();
        drop(server);
        let commands = tokio::task::spawn_blocking(|| serving.join().unwrap());
        (commands.await.unwrap(), failure_of(reply))
    }

    #[tokio::test]
    async fn the_fsync_is_asked_for_after_replication_and_until_it_is_confirmed() {
        const EARLY: &str = "*2\r\n:1\r\n:0";
        let durable = Wait { replicas: 1, aof: true };
        let once = "DEL k, WAIT 1 0, WAITAOF 1 1 50";
        let twice = format!("{once}, WAITAOF 1 1 50");
        assert_eq!(talk(durable, &[":1", ":1", "*2\r\n:1\r\n:1"]).await, (once.into(), None));
        let late = talk(durable, &[":1", ":1", EARLY, "*2\r\n:1\r\n:1"]).await;
        assert_eq!(late, (twice.clone(), None));
        let demoted = talk(durable, &[":1", ":1", EARLY, "-ERR a replica"]).await;
        assert_eq!(demoted, (twice, Some(Unknown)));
        assert_eq!(talk(durable, &["-OOM full", ":1", EARLY]).await, (once.into(), Some(NotDone)));
    }

    #[tokio::test]
    async fn a_busy_server_gets_one_wait_for_each_write() {
        let durable = talk_beside(BUSY, Wait { replicas: 1, aof: true }, &[":1", "*2\r\n:1\r\n:1"]);
        assert_eq!(durable.await, ("DEL k, WAITAOF 1 1 50".into(), None));
        let in_memory = talk_beside(BUSY, Wait { replicas: 1, aof: false }, &[":1", ":1"]);
        assert_eq!(in_memory.await, ("DEL k, WAIT 1 0".into(), None));
    }

    #[tokio::test]
    async fn only_the_waits_that_are_set_are_sent() {
        let local = talk(Wait { replicas: 0, aof: true }, &[":1", "*2\r\n:1\r\n:0"]).await;
        assert_eq!(local, ("DEL k, WAITAOF 1 0 50".into(), None));
        let in_memory = talk(Wait { replicas: 2, aof: false }, &[":1", ":2"]).await;
        assert_eq!(in_memory, ("DEL k, WAIT 2 0".into(), None));
    }
}
