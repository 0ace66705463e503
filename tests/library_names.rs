//! The Rust names that the manual and the examples of the last release show. This file stops
//! compiling if one of them goes, or moves.
#![allow(unused_imports)]

use quorate::atomic::{Report, Update};
use quorate::client::{CallOptions, Client, Locality, NewValue, Options};
use quorate::client::{Detail as _, Page as _, Scan as _, Tracing as _};
use quorate::engine::{Engine, EngineConfig, Lsm, LsmConfig, SyncPolicy, Write, open};
use quorate::keyspace::Keyspace;
use quorate::level::Level;
use quorate::message::scan::{Detail, Page, Scan};
use quorate::message::{Failure, order::Order, trace::Tracing};
use quorate::security::{Connector, Credentials};
use quorate::strategies::compaction::runs::{
    Run, are_neighbours, by_age, bytes, merge, merge_neighbours, runs_of,
};
use quorate::strategies::compaction::{JOB_METRICS, Job, Picker, TableMeta, View, record_job};
use quorate::strategies::conflict::{
    Answer, Change, Issued, LOGICAL_BITS, Merging, Payload, Record, Refusal, Resolver, SetChange,
    Shown, Sibling, Stamp,
};
use quorate::strategies::detection::{Context, Detector, Monitor, Monitored, Peer, Verdict};
use quorate::strategies::handoff::{HintKeeper, Kept};
use quorate::strategies::partitioning::{
    Partitioner, Placement, Racks, STATE_BYTES_MAX, TokenRange, Transition, Usage, hash, place,
};
use quorate::strategies::repair::{Comparison, Repairer, Summary};
use quorate::strategies::retry::{Failed, Retrier};
use quorate::strategies::selection::{Candidate, Feedback, Occasion, Plan, Selector};
use quorate::strategies::{
    Choice, Compaction, Conflict, Detection, Entry, Handoff, Invalid, Member, Metric, NodeId,
    Partitioning, Repair, Retry, Selection, Settings, Token, Topology, read,
};
use quorate::{Allocator, Bytes, Registry, laws, main, schema};

#[test]
fn the_client_has_its_calls() {
    let _ = (Client::connect, Client::connect_with, Client::located, Client::take_traces);
    let _ = (Client::get, Client::get_newest, Client::get_set, Client::put, Client::change_set);
    let _ = (Client::atomic, Client::scan, Client::restore, Client::order, Client::require);
    let _ = (Client::set_factor, Client::keyspaces, Client::create_keyspace);
    let _ = async |client: Client, key: Bytes, options: CallOptions| {
        let _ = client.get_merged(key.clone(), |all: &[Shown]| all.len(), &options).await;
        let _ = client.update(key, |_: &[Shown]| NewValue::default(), &options).await;
    };
    let _ = Locality::new("east").with_failover(true);
    let _ = (
        Connector::new,
        Connector::single_address,
        Connector::tracing,
        Tracing::All,
        Tracing::Failures,
    );
    let _ = (Credentials::load, Credentials::with_token, Credentials::with_certificate);
}

#[test]
fn requests_and_replies_have_their_parts() {
    let _ = (Failure::outcome, Update::Add(1), Detail::Records);
    let _ = |report: Report, page: Page| (report.value, page.gaps);
    let _ = |scan: Scan| scan.between("a", "b").partial;
    let _ = |order: Order| matches!(order, Order::SetRacks { .. });
}

#[test]
fn an_engine_has_its_calls() {
    let _ = (open, Lsm::snapshot, <Lsm as Engine>::expire);
    let _ = |write: Write| matches!(write, Write::Put { .. } | Write::PutUntil { .. });
}

#[test]
fn a_strategy_has_its_helpers() {
    let _ = (main, Registry::new, Registry::install, schema::of::<()>, laws::check::<Retry>);
    let _ = (Metric::counter, Metric::gauge, Metric::higher_is_better);
    let _ = (Placement::new(0, [(u64::MAX, &[][..])]), Placement::of_slots, Placement::unowned);
    let _ = (Racks::new, Plan::probing, Record::new, Record::share);
    let _ = |change: Change| matches!(change, Change::Increment { .. } | Change::Set { .. });
}
