//! Everything that a runner can ask of an agent.

use super::Agent;
use super::generator::{LoadStatus, Order};
use super::processes::{Exit, Launch};
use super::sample::{Description, Sample};
use super::transfer::{PackedPlan, PackedTrial};
use super::wire::encode;
use crate::backend::hosts::clock::Reading;
use crate::backend::hosts::{Host, Reach};
use crate::backend::machine::resources::Usage;
use bytes::Bytes;
use quorate_experiment::common::error::Error;
use quorate_experiment::settings::secrets::Secrets;
use quorate_experiment::settings::spec::Phases;
use quorate_experiment::settings::target::{Member, TargetChoice};
use quorate_experiment::stores::cassandra::installation::Installation;
use quorate_measurement::analysis::strategy_metrics::Readings;
use quorate_measurement::generator::last_reads::Touched;
use quorate_measurement::generator::merge::Part;
use quorate_measurement::generator::preparation::Step;
use quorate_measurement::generator::transfer::Rows;
use quorate_report::record::Interval;
use quorate_security::Credentials;
use quorate_strategies::guard::Breach;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

/// Turns each line into a method of [`Host`] that runs the [`Agent`] method of the same name.
macro_rules! calls {
    ($($name:ident($($argument:ident: $type:ty),*) -> $reply:ty;)*) => {
        #[derive(Serialize, Deserialize)]
        #[allow(non_camel_case_types)]
        pub enum Call {
            $($name { $($argument: $type),* },)*
        }

        impl Call {
            /// The encoded `Result<_, String>`.
            pub(super) fn answer(self, agent: &Agent) -> Vec<u8> {
                match self {
                    $(Call::$name { $($argument),* } => {
                        encode(&agent.$name($($argument),*).map_err(|it| it.to_string()))
                    })*
                }
            }
        }

        impl Host {
            $(pub fn $name(&self, $($argument: $type),*) -> Result<$reply, Error> {
                match &self.reach {
                    Reach::Local(agent) => agent.$name($($argument),*),
                    Reach::Remote(link) => link.call(&Call::$name { $($argument),* }),
                }
            })*
        }
    };
}

calls! {
    describe() -> Description;
    read_clocks() -> Reading;
    begin_sample(servers: Vec<u32>) -> ();
    end_sample(nodes_cpu_s: f64) -> Sample;

    create_dir(path: PathBuf) -> ();
    remove_dir(path: PathBuf) -> ();
    list_files(dir: PathBuf) -> Vec<PathBuf>;
    file_length(path: PathBuf) -> u64;
    used_bytes(path: PathBuf) -> u64;
    gc_paused_s(log: PathBuf) -> f64;
    read_file(path: PathBuf, offset: u64) -> Bytes;
    write_file(path: PathBuf, contents: Bytes) -> ();

    resolve(name: String) -> Vec<IpAddr>;
    reserve_port(address: IpAddr, listens: bool) -> SocketAddr;
    reserve_address(address: SocketAddr) -> ();
    release_ports(addresses: Vec<SocketAddr>) -> ();
    trust(client: Credentials, addresses: Vec<SocketAddr>) -> PathBuf;
    remove_keys(ca: String) -> ();
    probe(address: SocketAddr, limit: Duration) -> ();
    http_get(address: SocketAddr, path: String, limit: Duration) -> (u16, String);
    http_put(address: SocketAddr, path: String, body: String, limit: Duration) -> (u16, String);
    has_handed_back(address: SocketAddr) -> bool;

    find_program(name: String) -> Option<PathBuf>;
    find_cassandra(home: String) -> Option<Installation>;
    installed_version(of: TargetChoice) -> Option<String>;
    spawn(launch: Launch) -> u64;
    signal(process: u64, signal: String) -> bool;
    throttle(process: u64, fault: usize, share: Option<f64>) -> bool;
    usage(process: u64) -> Option<Usage>;
    forget_peaks() -> ();
    exits() -> BTreeMap<u64, Exit>;
    wait(process: u64) -> ();
    release(process: u64) -> ();

    assign(plan: PackedPlan) -> ();
    connect(members: Vec<Member>, addresses: Vec<SocketAddr>, secrets: Secrets) -> ();
    disconnect() -> ();
    prepare(step: Step, seed: u64) -> bool;
    prepared() -> u64;
    unwritten() -> Vec<u64>;
    tokens() -> Vec<(u64, Bytes)>;
    learn_tokens(tokens: Vec<(u64, Bytes)>) -> ();
    start_load(order: Order) -> i64;
    load_status() -> LoadStatus;
    take_window() -> Interval;
    end_load() -> ();
    finish_load() -> Part;
    read_copies(members: Vec<Member>, touched: Touched) -> (Rows, Vec<String>);

    simulate(id: String, plan: PackedPlan,  phases: Phases)
        -> Option<Result<PackedTrial, Vec<Breach>>>;
    simulated_shares() -> BTreeMap<String, f64>;
    take_strategy_metrics() -> Readings;
    breaches(dir: PathBuf) -> Vec<Breach>;
    run_job(job: Value) -> Result<Value, String>;
    cancel() -> ();
}
