//! The tests of the whole program, as one binary: it is linked once, and no file waits for the
//! slowest test of another. `cargo test --test all members` runs those of one file.
#![allow(clippy::unwrap_used)]

mod build_commit;
mod cli;
mod cli_engine;
mod common;
mod conventions;
mod data_transfer;
mod disk_space;
mod durability;
mod examples;
mod experiment_centers;
mod experiment_cluster;
mod experiment_hosts;
mod experiment_inputs;
mod experiment_metrics;
mod experiment_simulation;
mod experiment_spec;
mod experiment_stores;
mod experiment_tradeoff;
mod histories;
mod http_everyday;
mod installed;
mod keyspaces;
mod large_records;
mod linearizable;
mod manual;
mod members;
mod node_faults;
mod ordered_faults;
mod reference;
mod releases;
mod scripts;
mod security;
mod server_grpc;
mod server_http;
mod server_lifecycle;
mod server_redis;
mod sim_determinism;
mod single_address;
mod starting;
mod stored_data;
mod strategies_cluster;
mod tidy;
mod verdicts;
mod wire_generated;
