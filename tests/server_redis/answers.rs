//! With the default settings, each reply is one that Redis could give, or an error.

use super::*;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

const ROUNDS: usize = 30;

fn race(clients: &mut [Client], command: &str) -> Vec<String> {
    clients.iter_mut().for_each(|it| it.send(command));
    let mut replies = Vec::from_iter(clients.iter_mut().map(Client::reply));
    replies.sort();
    replies
}

#[test]
fn concurrent_clients_see_what_they_could_see_in_redis() {
    let (_cluster, ports) = start(3, &KEYSPACES.replace("20000", "60000, read_timeout_ms: 60000"));
    let mut clients = Vec::from_iter(ports.into_iter().map(Client::new));
    inexact_writes_are_refused_with_their_cure(&mut clients[0]);
    one_client_takes_a_token(&mut clients);
    a_release_waits_for_its_write(&mut clients);
    for prefix in ["", "l:"] {
        reads_follow_the_order_of_writes(&mut clients, prefix);
    }
}

fn inexact_writes_are_refused_with_their_cure(client: &mut Client) {
    client.expect("SET k 1 => +OK; SET v:k 1 => +OK; MSET l:k 0 l:k 1 => +OK");
    let counts = ["DEL k", "UNLINK v:k", "DELEX k", "DEL l:k k", "INCR c:k", "SADD s:k a"];
    let counts = counts.into_iter().chain(["DECRBY c:k 2", "SREM s:k a", "SADD g:k a"]);
    let conditions = ["GETDEL k", "SET k 2 XX", "SET k 2 GET", "SET k 2 KEEPTTL", "EXPIRE k 9"];
    let several = ["MSET k 2 j 2", "MSET l:k 2 l:j 2", "DEL l:k l:j", "UNLINK l:j l:k"];
    let all = (counts.map(|it| (it, "--redis-counts estimate")))
        .chain(conditions.map(|it| (it, "quorate redis enable")))
        .chain(several.map(|it| (it, "--redis-multi batch")));
    for (command, cure) in all {
        let error = client.ask(command);
        assert!(error.starts_with("-ERR") && error.contains(cure), "{command}: {error}");
    }
    client.expect("MGET k v:k l:k c:k => [1 1 1 $-1]; DBSIZE => :3; TTL k => :-1");
}

fn one_client_takes_a_token(clients: &mut [Client]) {
    for _ in 0..ROUNDS {
        clients[0].expect("SET l:a x => +OK");
        assert_eq!(race(clients, "DEL l:a"), [":0", ":0", ":1"]);
        clients[0].expect("SET l:a x => +OK");
        assert_eq!(race(clients, "GETDEL l:a"), ["$-1", "$-1", "x"]);
    }
    clients[0].expect("SET l:a x => +OK; DEL l:a l:a => :1");
}

fn a_release_waits_for_its_write(clients: &mut [Client]) {
    let [holder, next, ..] = clients else { unreachable!() };
    let slow = "for i = 1, 200000 do end redis.call('set', KEYS[1], ARGV[1])";
    for round in 0..ROUNDS {
        let write = match round % 2 {
            0 => format!("SET l:data {round}"),
            _ => format!("EVAL \"{slow}\" 1 l:data {round}"),
        };
        holder.expect("SET l:lock mine NX => +OK");
        holder.send(&format!("{write}\r\nDEL l:lock"));
        while next.ask("EXISTS l:lock") == ":1" {}
        assert_eq!(next.ask("GET l:data"), round.to_string());
        assert!(!holder.reply().starts_with('-'));
        assert_eq!(holder.reply(), ":1");
    }
}

/// The writer keeps `data` at `flag` or one above it.
fn reads_follow_the_order_of_writes(clients: &mut [Client], prefix: &str) {
    let [writer, reader, ..] = clients else { unreachable!() };
    let (data, flag) = (format!("{prefix}data"), format!("{prefix}flag"));
    let mut publish =
        |it| writer.expect(&format!("SET {data} {it} => +OK; SET {flag} {it} => +OK"));
    publish(0);
    let is_over = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let _over = crate::common::SetOnDrop(&is_over);
            (1..4 * ROUNDS).for_each(publish);
        });
        while !is_over.load(Relaxed) {
            reader.send(&format!("GET {flag}\r\nGET {data}\r\n").repeat(4));
            // In the order of the writes.
            let seen = [0, 1]
                .repeat(4)
                .into_iter()
                .map(|is_data| 2 * reader.reply().parse::<i64>().unwrap() - is_data);
            let seen = Vec::from_iter(seen);
            assert!(seen.windows(2).all(|it| it[1] >= it[0] - 1), "{prefix}: {seen:?}");
            let both = reader.ask(&format!("MGET {data} {flag}"));
            let numbers = both.trim_matches(['[', ']']).split(' ').map_while(|it| it.parse().ok());
            match Vec::<i64>::from_iter(numbers)[..] {
                [data, flag] => assert!((0..=1).contains(&(data - flag)), "{prefix}: {both}"),
                _ => assert!(both.starts_with("-TRYAGAIN the keys kept changing"), "{both}"),
            }
        }
    });
}

#[test]
fn a_release_does_not_run_behind_a_write_that_must_be_repeated() {
    let (mut cluster, ports) = start(2, "keyspaces: [{name: one, prefix: 'lock', r: one, w: one}]");
    let mut client = Client::new(ports[0]);
    until("a write succeeds", || client.ask("SET lock held") == "+OK");
    cluster.kill(2);
    until("a write is refused", || client.ask("SET data new").starts_with("-TRYAGAIN"));
    client.expect("SET data new => -TRYAGAIN…; SET lock free => -TRYAGAIN not run…");
    client.expect("GET lock => held; SET lock free => +OK");
}

#[test]
fn a_new_node_without_a_file_serves_all_commands_and_an_old_one_keeps_its_keys() {
    for (flags, of_http, deleted) in [(&[][..], 404, ":1"), (&["--profile=none"], 200, "-ERR…")] {
        let (mut cluster, redis) = (Cluster::prepare(1, "{}"), free_addresses(1)[0]);
        fs::create_dir_all(cluster.data_path(1).join("lost+found")).unwrap();
        for (flags, script) in [
            (flags, "SET k v => +OK".to_string()),
            (&[], format!("GET k => v; SET j v => +OK; DEL j => {deleted}")),
        ] {
            let mut serve = Command::new(env!("CARGO_BIN_EXE_quorate"));
            serve.args(["serve", "--first-start", "--data"]).arg(cluster.data_path(1)).args(flags);
            for (name, it) in [("grpc", cluster.grpc(1)), ("http", cluster.http(1))] {
                serve.arg(format!("--{name}={it}"));
            }
            serve.arg(format!("--listen-redis={redis}"));
            serve.stderr(fs::File::create(cluster.log_path(1)).unwrap());
            cluster.adopt(1, serve.spawn().unwrap());
            cluster.wait_ready(1);
            cluster.agreed_id(1);
            Client::new(redis).expect(&script);
            assert_eq!(cluster.request(1, "GET", "/v1/kv/k", &[], b"").status, of_http);
            cluster.kill(1);
        }
    }
}

#[test]
fn dev_serves_all_commands() {
    let (first, mut owner) = (free_address_with(&[100, 200]).port(), Cluster::prepare(1, "{}"));
    let mut dev = Command::new(env!("CARGO_BIN_EXE_quorate"));
    dev.args(["dev", "--nodes=1", &format!("--port={first}"), "--data"]).arg(owner.data_path(1));
    dev.stderr(fs::File::create(owner.log_path(1)).unwrap()).stdout(Stdio::piped());
    for script in ["SET k v => +OK; INCR n => :1", "GET k => v; DEL k => :1; INCR n => :2"] {
        owner.adopt(1, dev.spawn().unwrap());
        let mut lines = BufReader::new(owner.child(1).stdout.take().unwrap()).lines();
        assert!(lines.any(|line| line.unwrap().starts_with("ready")));
        Client::new(([127, 0, 0, 1], first + 200).into()).expect(script);
        owner.signal(1, Signal::INT);
        assert!(owner.wait_exit(1).success());
    }
}
