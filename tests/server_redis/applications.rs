//! What applications do that a careful client does not.

use super::{Client, start};
use crate::common::until;
use std::net::Shutdown;

/// Each pipeline is longer than the window of a connection, so that replies meet a closed socket.
#[test]
fn a_whole_pipeline_is_applied_although_its_client_reads_no_reply() {
    for io_threads in [0, 1] {
        let (_cluster, ports) = start(1, &format!("profile: redis, io_threads: {io_threads}"));
        let mut observer = Client::new(ports[0]);
        for number in 0..8 {
            let mut client = Client::new(ports[0]);
            // A socket that is closed before the node has seen it has no account.
            client.expect("PING => +PONG");
            let sets = (0..500).map(|it| format!("SET k{number}:{it} 1\r\n"));
            // The last command is cut short.
            client.send(&format!("{}INCR ends\r\n*2\r\n$3\r\nDEL", String::from_iter(sets)));
            if number % 2 == 1 {
                client.0.get_ref().shutdown(Shutdown::Write).unwrap();
            }
        }
        until("all writes are applied", || observer.ask("DBSIZE") == ":4001");
        until("all pipelines have ended", || observer.ask("GET ends") == "8");
        until("their connections are gone", || {
            observer.ask("INFO clients").contains("connected_clients:1\r\n")
        });
    }
}

#[test]
fn the_profile_takes_long_keys_unless_the_file_sets_a_limit() {
    let stored = |bytes: usize| "k".repeat(bytes - "redis/0/".len());
    for (settings, most) in [("", 4_096), (", limits: {key_bytes: 256}", 256)] {
        let (_cluster, ports) = start(1, &format!("profile: redis{settings}"));
        let (mut client, key) = (Client::new(ports[0]), stored(most));
        client.expect(&format!("SET {key} 1 => +OK; GET {key} => 1; SCAN 0 => [0 [{key}]]"));
        client.expect(&format!("GET {} => -ERR…", stored(most + 1)));
    }
}
