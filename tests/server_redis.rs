//! The Redis port of running nodes, through a plain socket.

mod answers;
mod applications;
mod programs;

use crate::common::{Cluster, free_address_with, free_addresses, until};
use rustix::process::Signal;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::process::Command;
use std::time::Duration;

const KEYSPACES: &str = "keyspaces: [{name: l, prefix: 'l:', linearizable: true}, \
    {name: v, prefix: 'v:', conflict: vector_clock}, \
    {name: c, prefix: 'c:', conflict: {crdt: {type: pn_counter}}}, \
    {name: s, prefix: 's:', conflict: {crdt: {type: or_set}}}, \
    {name: g, prefix: 'g:', conflict: {crdt: {type: g_set}}}], timing: {write_timeout_ms: 20000}";

/// Allows what Redis would answer differently.
const RELAXED: &str = "redis_multi: batch, redis_counts: estimate";

fn start(nodes: usize, settings: &str) -> (Cluster, Vec<SocketAddr>) {
    let settings = format!("{{replication: {{n: {nodes}}}, {settings}}}");
    let (mut cluster, ports) = (Cluster::prepare(nodes, &settings), free_addresses(nodes));
    for (node, port) in (1..).zip(&ports) {
        let mut file = fs::File::options().append(true).open(cluster.config_path(node)).unwrap();
        writeln!(file, "listen: {{redis: '{port}'}}").unwrap();
    }
    cluster.start_all();
    (1..=nodes).for_each(|node| drop(cluster.agreed_id(node)));
    (cluster, ports)
}

fn metric(cluster: &Cluster, name: &str) -> f64 {
    let text = String::from_utf8(cluster.request(1, "GET", "/metrics", &[], b"").body).unwrap();
    let name = format!("quorate_redis_{name} ");
    text.lines().find_map(|it| it.strip_prefix(&name)).unwrap().parse().unwrap()
}

struct Client(BufReader<TcpStream>);

impl Client {
    fn new(address: SocketAddr) -> Client {
        let stream = TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        Client(BufReader::new(stream))
    }

    fn send(&mut self, lines: &str) {
        self.0.get_mut().write_all(format!("{lines}\r\n").as_bytes()).unwrap();
    }

    /// Bulk strings as their contents, aggregates in brackets, and the others as they were sent.
    fn reply(&mut self) -> String {
        let mut line = String::new();
        if self.0.read_line(&mut line).unwrap() == 0 {
            return "closed".into();
        }
        match (&line[..1], line[1..].trim().parse::<usize>()) {
            ("$" | "=", Ok(length)) => {
                let mut bytes = vec![0; length + 2];
                self.0.read_exact(&mut bytes).unwrap();
                bytes.truncate(length);
                String::from_utf8(bytes).unwrap()
            }
            (kind @ ("*" | "~" | "%"), Ok(count)) => {
                let count = if kind == "%" { 2 * count } else { count };
                format!("[{}]", Vec::from_iter((0..count).map(|_| self.reply())).join(" "))
            }
            _ => line.trim().into(),
        }
    }

    fn ask(&mut self, command: &str) -> String {
        self.send(command);
        self.reply()
    }

    /// Sends one pipeline of `command => reply; …`. A reply may end with an ellipsis.
    fn expect(&mut self, script: &str) {
        let rows = script.split([';', '\n']).map(|it| it.trim().split_once(" => ").unwrap());
        self.send(&Vec::from_iter(rows.clone().map(|it| it.0)).join("\r\n"));
        for (command, expected) in rows {
            let (found, start) = (self.reply(), expected.strip_suffix('…'));
            let fits = start.map_or(found == expected, |it| found.starts_with(it));
            assert!(fits, "{command}: {found}, not {expected}");
        }
    }
}

fn large_set(bytes: usize) -> String {
    format!("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${bytes}\r\n{}", "v".repeat(bytes))
}

#[test]
fn each_keyspace_serves_its_commands_in_pipeline_order() {
    let (cluster, ports) = start(3, &format!("{KEYSPACES}, {RELAXED}"));
    let mut client = Client::new(ports[0]);
    let strings = "GET @a => $-1; TTL @a => :-2; SET @a hello => +OK; TTL @a => :-1
        STRLEN @a => :5; GETRANGE @a 1 -2 => ell; TYPE @a => +string; TYPE @b => +none
        MSET @a 1 @b 2 @a 3 => +OK; MGET @a @x @b @a => [3 $-1 2 3]; EXISTS @a @a @x => :2
        DBSIZE => :2; KEYS @[^a] => [@b]; SETEX @a 1999 v => +OK; TTL @a => :19…
        SET @a v PXAT 9000000000000000000 => +OK; SET @b v EXAT 1 => +OK; DEL @a @b @a => :1
        SET @a v => +OK; FLUSHDB => +OK; GET @a => $-1";
    for prefix in ["", "v:", "l:"] {
        client.expect(&strings.replace('@', prefix));
    }
    client.expect(
        "SET l:k 1 XX => $-1; SET l:k 1 NX EX 1999 => +OK; SETNX l:k 2 => :0; INCRBY l:k 4 => :5
        APPEND l:k 0 => :2; SET l:k 7 IFEQ 50 GET KEEPTTL => 50; TTL l:k => :19…
        EXPIRE l:k 9 GT => :0; PERSIST l:k => :1; INCRBYFLOAT l:k 0.5 => 7.5
        DECR l:k => -ERR value is not an integer or out of range; GETSET l:k a => 7.5
        GETEX l:k EXAT 9999999999 => a; EXPIRETIME l:k => :9999999999; DELIFEQ l:k b => :0
        GETDEL l:k => a; INCR l:k => :1; EXPIRE l:k -1 => :1; EXISTS l:k => :0
        INCRBY c:k 5 => :5; DECR c:k => :4; GET c:k => 4; DEL c:k => :1; INCR c:k => :1
        SET l:k a => +OK; DELEX l:k IFEQ b => :0; DELEX l:k IFNE a => :0; DELEX l:k IFNE b => :1
        SET l:k a => +OK; DELEX l:k IFEQ a => :1; SET x 1 => +OK; DELEX x => :1
        MSET a 1 c:k 1 => -WRONGTYPE…; EXISTS a => :0; SCARD c:k => -WRONGTYPE…
        SREM s:k a => :0; SADD s:k b a a => :2; SADD s:k a c => :1; SREM s:k b x => :1
        SMEMBERS s:k => [a c]; SISMEMBER s:k c => :1; SCARD s:k => :2; TYPE s:k => +set
        SSCAN s:k 0 MATCH c* => [0 [c]]; SMISMEMBER s:k c b => [:1 :0]
        GET s:k => -WRONGTYPE…; MGET s:k => [$-1]; SCAN 0 TYPE set => [0 [s:k]]
        SADD g:k a => :1; SREM g:k a => -ERR…; FLUSHALL => -UNCERTAIN…; KEYS * => [g:k]
        QUORATE.LEVEL one all => +OK; INCR l:k => :1; KEYS l* => [l:k]; SET k v => +OK
        QUORATE.LEVEL => [read one write all]; QUORATE.LEVEL default => +OK
        GET x => $-1; HELLO 3 SETNAME me => [server quorate…; GET x => _; CLIENT GETNAME => me
        COMMAND INFO mset => [[mset :-3 [+write] :1 :-1 :2 …; COMMAND GETKEYS mset a 1 b 2 => [a b]
        CONFIG GET append* => [appendonly yes appendfsync always]; INFO cluster => txt:# Cluster…",
    );
    assert!(cluster.log(1).contains("redis flushall"));

    let status = |(method, body): (&str, &str)| {
        cluster.request(2, method, "/v1/kv/v:k", &[], body.as_bytes()).status
    };
    assert_eq!([("PUT", "old"), ("PUT", "new"), ("GET", "")].map(status), [200, 200, 300]);
    client.expect("GET v:k => new; SET v:k a => +OK; SET v:k b => +OK");
    assert_eq!(status(("GET", "")), 200);
}

#[test]
fn a_scan_continues_on_any_node_and_returns_each_key_once() {
    let (_cluster, ports) = start(3, "engine: memory, redis_multi: batch");
    let keys = Vec::from_iter((0..2_100).map(|it| format!("k{it:04}")));
    let mut clients = Vec::from_iter(ports.into_iter().map(Client::new));
    clients[0].expect(&format!("MSET {} v => +OK; DBSIZE => :2100", keys.join(" v ")));
    for (options, count) in [("COUNT 99", 2_100), ("COUNT 1 MATCH k000?", 10)] {
        let (mut cursor, mut found) = (0, Vec::new());
        for node in (0..3).cycle() {
            let page = clients[node].ask(&format!("SCAN {cursor} {options}"));
            let mut words = page.split(['[', ']', ' ']).filter(|it| !it.is_empty());
            cursor = words.next().unwrap().parse::<f64>().unwrap() as u64;
            found.extend(words.map(String::from));
            if cursor == 0 {
                break;
            }
        }
        found.sort();
        assert_eq!(found, keys[..count]);
    }
    assert_eq!(clients[1].ask("KEYS *").split(' ').count(), keys.len());
    clients[2].expect("FLUSHDB => +OK; DBSIZE => :0");
}

#[test]
fn refused_commands_change_nothing_and_say_what_helps() {
    let (_cluster, ports) = start(1, "engine: lsm");
    let mut client = Client::new(ports[0]);
    client.expect(
        "MULTI => +OK; SET k v => -ERR this command needs a linearizable key…; EXEC => -EXECABORT…
        EVAL a 1 k => -ERR this command needs…; LPUSH k a => -ERR unknown command 'LPUSH'…
        MSET k v '' v => -ERR the key has 0 bytes…; MSET k v a => -ERR wrong number…",
    );
    for (bad, first) in [
        ("POST / HTTP/1.1".to_string(), "closed"),
        ("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n".to_string(), "closed"),
        ("GET / HTTP/1.1\r\nHost: a".to_string(), "closed"),
        ("SET /k HTTP/1.1\r\nHost: a".to_string(), "closed"),
        ("Host: a".to_string(), "closed"),
        ("\x16\x03\x01".to_string(), "closed"),
        ("*1\r\n*1".to_string(), "-ERR Protocol error"),
        ("*1\r\n$536870913".to_string(), "-ERR Protocol error: invalid bulk length"),
        (large_set(8 << 20).replace("$3\r\nSET", "$4\r\nAUTH"), "-ERR Protocol error"),
        ("QUIT".to_string(), "+OK"),
    ] {
        let mut other = Client::new(ports[0]);
        assert!(other.ask(&format!("{bad}\r\nSET k v")).starts_with(first), "{first}");
        assert_eq!(other.reply(), "closed");
    }
    client.expect("DBSIZE => :0");
    client.expect("SET login:1 x => +OK");
    let mut early = Client::new(ports[0]);
    early.expect(
        "SELECT 1 => -ERR DB index is out of range…; FLUSHDB => -ERR SELECT has failed…
        GET login:1 => -ERR SELECT has failed…; PING => +PONG",
    );
    let error = client.ask("EXPIRE login:1 60");
    let advice = error.split('`').nth(1).unwrap().replacen("quorate", "\"$0\"", 1);
    for _ in 0..2 {
        let ran = Command::new("sh").args(["-c", &advice, env!("CARGO_BIN_EXE_quorate")]).output();
        assert!(ran.unwrap().status.success(), "{error}");
    }
    assert!(!client.ask("INCR hits").contains('`'));
    early.expect("INCR hits => :1; SADD s a => :1; EXPIRE s 60 => :1; GET login:1 => $-1");
    client.expect(
        "KEYS * => [login:1]; FLUSHDB => +OK; DBSIZE => :0; SELECT 1 => +OK; DBSIZE => :2
        SELECT 0 => +OK; FLUSHALL => +OK; SELECT 1 => +OK; DBSIZE => :0",
    );
}

#[test]
fn an_oversized_request_fails_alone_in_its_pipeline() {
    let (_cluster, ports) = start(1, &format!("{KEYSPACES}, limits: {{buffer_mib: 64}}"));
    let mut client = Client::new(ports[0]);
    let mset = |pairs: usize, bytes: usize| {
        let pair = format!("\r\n$1\r\nk\r\n${bytes}\r\n{}", "v".repeat(bytes));
        format!("*{}\r\n$4\r\nMSET{}", 1 + 2 * pairs, pair.repeat(pairs))
    };
    for (request, limit) in [
        // More than the node may buffer.
        (large_set(70 << 20), "(`limits.value_bytes`)"),
        (mset(20, 1_000_000), "three times `limits.value_bytes`)"),
        (mset(1 << 17, 1), "262145 arguments; allowed: at most 262144"),
    ] {
        assert_eq!(client.ask(&format!("INCR l:n\r\n{request}\r\nDECR l:n")), ":1");
        let error = client.reply();
        assert!(error.starts_with("-ERR ") && error.ends_with(limit), "{error}");
        assert_eq!(client.reply(), ":0");
    }
    client.expect("EXISTS k => :0");
}

#[test]
fn errors_tell_an_unknown_outcome_from_a_refusal() {
    let never = "{heartbeat: {suspect_after_ms: 500000, down_after_ms: 600000}}";
    let (mut cluster, ports) = start(2, &format!("strategies: {{detection: {never}}}"));
    let mut client = Client::new(ports[0]);
    cluster.signal(2, Signal::STOP);
    until("a write times out", || client.ask("SET k v").starts_with("-UNCERTAIN"));
    assert_eq!(metric(&cluster, "errors_total{prefix=\"UNCERTAIN\"}"), 1.0);
    // More than the window of a connection.
    let behind = "SET unlocked v => -TRYAGAIN not run…; ".repeat(200);
    client.expect(&format!("SET k v => -UNCERTAIN…; {behind} PING => +PONG"));
    cluster.signal(2, Signal::CONT);
    until("n2 is back", || client.ask("SET k v") == "+OK");
    until("a read succeeds", || client.ask("EXISTS unlocked") == ":0");
    cluster.signal(2, Signal::TERM);
    until("a write is refused", || client.ask("SET k v").starts_with("-TRYAGAIN too few"));
    assert!(client.ask("GET k").ends_with("; no answer from n2 (down)"));
    client.expect("GET k => -TRYAGAIN…; QUORATE.LEVEL one => +OK; SET k w => +OK; GET k => w");
    cluster.signal(1, Signal::TERM);
    assert_eq!(client.reply(), "closed");
    assert!(cluster.wait_exit(1).success());
}

#[test]
fn a_client_that_does_not_read_waits_and_loses_nothing() {
    let (cluster, ports) = start(1, "engine: memory, limits: {buffer_mib: 64}");
    let [mut slow, mut other] = [ports[0]; 2].map(Client::new);
    assert_eq!(slow.ask(&large_set(50_000)), "+OK");
    slow.send(&("GET k\r\n".repeat(2_000) + "SET last v"));
    slow.0.get_ref().shutdown(Shutdown::Write).unwrap();
    // Each of these takes a round, in which the other connection could go on.
    (0..300).for_each(|_| other.expect("GET last => $-1"));
    (0..2_000).for_each(|_| assert_eq!(slow.reply().len(), 50_000));
    assert_eq!([slow.reply(), slow.reply()], ["+OK", "closed"]);

    let keys = " k".repeat(2_000);
    other.expect(&format!("MGET{keys} => -ERR invalid request: the reply exceeds 16 MiB…"));
    // Each may hold a MiB before its reads are refused.
    let mut hoarders = [ports[0]; 48].map(Client::new);
    hoarders.iter_mut().for_each(|it| it.send(&"GET k\r\n".repeat(2_000)));
    until("one is closed", || cluster.log(1).contains("Redis clients hold too much memory"));
    other.expect("GET last => v");
    drop(hoarders);
    until("all are gone", || metric(&cluster, "connections") == 1.0);
}

#[test]
fn connections_count_against_the_limit_of_all_ports() {
    let (cluster, ports) = start(1, "engine: memory, limits: {connections: 24}");
    let mut silent = [ports[0]; 30].map(Client::new);
    assert_eq!(silent[0].reply(), "closed");
    let mut served = Vec::new();
    until("clients have three quarters", || {
        let mut client = Client::new(ports[0]);
        served.extend((client.ask("PING") == "+PONG").then_some(client));
        served.len() == 18
    });
    Client::new(ports[0]).expect("PING => -ERR max number of clients reached; PING => closed");
    assert_eq!(cluster.request(1, "GET", "/health/ready", &[], b"").status, 200);
    served.pop();
    until("a slot is free", || Client::new(ports[0]).ask("PING") == "+PONG");
}

#[test]
fn a_taken_port_stops_a_node_only_if_it_was_asked_for() {
    let grpc = free_address_with(&[200]).port();
    let taken = TcpListener::bind(("127.0.0.1", grpc + 200)).unwrap();
    let (mut cluster, address) = (Cluster::prepare(1, "{}"), taken.local_addr().unwrap());
    let mut serve = Command::new(env!("CARGO_BIN_EXE_quorate"));
    serve.args(["serve", "--grpc", &format!("127.0.0.1:{grpc}"), "--first-start", "--data"]);
    serve.arg(cluster.data_path(1)).args(["--http", &cluster.http(1).to_string()]);
    serve.stderr(fs::File::create(cluster.log_path(1)).unwrap());
    assert!(!serve.env("QUORATE_LISTEN_REDIS", address.to_string()).status().unwrap().success());
    assert!(cluster.log(1).contains("`listen.redis` of this node"));

    cluster.adopt(1, serve.env_remove("QUORATE_LISTEN_REDIS").spawn().unwrap());
    cluster.wait_ready(1);
    assert!(cluster.log(1).contains("is in use, so the Redis protocol is off"));
    cluster.kill(1);
    drop(taken);
    // A process that another test is starting may briefly hold a copy of the listener.
    until("the port is free", || TcpStream::connect(address).is_err());
    cluster.adopt(1, serve.spawn().unwrap());
    cluster.wait_ready(1);
    Client::new(address).expect("PING => +PONG");
}

#[test]
fn a_scan_of_key_ranges_is_in_order_however_long_the_common_prefix() {
    let settings = "engine: memory, strategies: {partitioning: ranges}, limits: {key_bytes: 1024}";
    let (_cluster, ports) = start(1, &format!("{settings}, {RELAXED}"));
    let long = (0..9_000).map(|it| format!("{}{it:04}", "tenant/42/".repeat(90)));
    let keys = Vec::from_iter(["a".into()].into_iter().chain(long).chain(["z".into()]));
    let mut client = Client::new(ports[0]);
    keys.chunks(50).for_each(|it| client.expect(&format!("MSET {} v => +OK", it.join(" v "))));
    let (mut cursor, mut found) = ("0".to_string(), Vec::new());
    while found.is_empty() || cursor != "0" {
        let reply = client.ask(&format!("SCAN {cursor}")).replace(['[', ']'], "");
        let mut words = reply.split_whitespace().map(String::from);
        cursor = words.next().unwrap();
        assert!(reply.len() < 7 << 20, "a reply stays within its bound");
        found.extend(words);
    }
    assert_eq!(found, keys);
    let (start, end) = (&keys[4_000], &keys[4_002]);
    client.expect(&format!(
        "SCAN 0 START {start} END {end} => [0 [{start} {}]]
        SCAN 9007199254740994 => -ERR invalid cursor: it is of another node…",
        keys[4_001]
    ));
}

#[test]
fn large_values_wait_or_are_refused_and_close_no_connection() {
    let limits =
        "limits: {buffer_mib: 64}, timing: {read_timeout_ms: 60000, write_timeout_ms: 60000}";
    let (_cluster, ports) = start(1, &format!("engine: memory, {limits}"));
    let set = large_set(1_000_000);
    let (head, tail) = set.split_at(900_000);
    let mut clients = Vec::from_iter((0..80).map(|_| Client::new(ports[0])));
    for client in &mut clients {
        client.expect("PING => +PONG");
        client.0.get_mut().write_all(head.as_bytes()).unwrap();
    }
    let replies = Vec::from_iter(clients.iter_mut().map(|it| it.ask(tail)));
    let refused = replies.iter().filter(|it| it.starts_with("-TRYAGAIN")).count();
    assert_eq!(refused + replies.iter().filter(|it| *it == "+OK").count(), 80, "{replies:?}");
    assert!((1..80).contains(&refused));

    let client = &mut clients[0];
    for key in 0..60 {
        assert_eq!(client.ask(&set.replacen("$1\r\nk", &format!("$2\r\n{key:02}"), 1)), "+OK");
        assert_eq!(client.ask(&format!("GET {key:02}")).len(), 1_000_000);
    }
    client.send(&Vec::from_iter((0..60).map(|key| format!("GET {key:02}"))).join("\r\n"));
    (0..60).for_each(|_| assert_eq!(client.reply().len(), 1_000_000));
}
