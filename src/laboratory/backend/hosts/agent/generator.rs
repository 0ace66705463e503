//! The load generator of an agent: it loads records, offers its share of the load, and makes the
//! final reads.

use super::Agent;
use super::transfer::PackedPlan;
use crate::backend::hosts::clock::uptime_us;
use bytes::Bytes;
use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::secrets::Secrets;
use quorate_experiment::settings::spec::Phases;
use quorate_experiment::settings::target::{Member, Store};
use quorate_measurement::generator::connection::Connection;
use quorate_measurement::generator::groups::Offer;
use quorate_measurement::generator::last_reads::{LastReads, Touched};
use quorate_measurement::generator::merge::Part;
use quorate_measurement::generator::parameters::parameters;
use quorate_measurement::generator::preparation::{Preparation, Step};
use quorate_measurement::generator::shared_count::Loading;
use quorate_measurement::generator::transfer::Rows;
use quorate_measurement::generator::{Behaviour, Clock, Parameters, Running, Tokens};
use quorate_report::record::Interval;
use quorate_strategies::NodeId;
use quorate_workloads::Share;
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

#[derive(Default)]
pub struct Generator {
    planned: Option<Arc<Planned>>,
    load: Option<Running>,
    /// When the latest load began.
    origin: Option<Instant>,
    /// Answered requests of the latest [`Step`].
    prepared: u64,
    /// Records that the latest load has failed to insert.
    unwritten: Vec<u64>,
    tokens: Tokens,
    store: Option<Arc<dyn Store>>,
    /// Keeps `store` running, unless that was adopted.
    connection: Option<Connection>,
    /// What it was made with.
    servers: Option<(Vec<Member>, Vec<SocketAddr>, Secrets)>,
    /// Each group of the running load has its own.
    of_groups: Vec<Connection>,
}

/// What a generator needs besides the plan of its trial.
#[derive(Serialize, Deserialize)]
pub struct Order {
    pub phases: Phases,
    pub nodes: Vec<NodeId>,
    pub edges_s: Vec<f64>,
    /// Its index, and the number of generators.
    pub share: (u32, u32),
    /// When to start, in the agent's [`uptime_us`].
    pub at_us: i64,
    /// See [`Behaviour`].
    pub loads: bool,
    pub keeps_window: bool,
}

#[derive(Serialize, Deserialize)]
pub struct LoadStatus {
    /// See [`Running::latest`].
    pub latest: Option<(Interval, u64)>,
    pub operations_left: Option<u64>,
}

type Client = (Arc<Planned>, Arc<dyn Store>, Tokens);

fn present<T>(state: Option<T>) -> Result<T, Error> {
    state.ok_or_else(|| Error::Client("the load generator has not been started".to_string()))
}

impl Agent {
    fn client(&self) -> Result<Client, Error> {
        let own = self.generator.lock();
        Ok((present(own.planned.clone())?, present(own.store.clone())?, own.tokens.clone()))
    }

    /// Names the trial that the following calls are about.
    pub(super) fn assign(&self, plan: PackedPlan) -> Result<(), Error> {
        self.generator.lock().planned = Some(plan.unpack()?.into());
        Ok(())
    }

    pub(super) fn connect(
        &self,
        members: Vec<Member>,
        addresses: Vec<SocketAddr>,
        secrets: Secrets,
    ) -> Result<(), Error> {
        // A run goes on after a broken strategy has ended the loading of an earlier cluster.
        self.cancelled.clear();
        let mut own = self.generator.lock();
        let planned = present(own.planned.as_deref())?;
        let connection = Connection::connect(
            members.clone(),
            addresses.clone(),
            planned,
            Some(&secrets),
            false,
        )?;
        own.servers = Some((members, addresses, secrets));
        own.store = Some(Arc::clone(connection.store()));
        own.tokens = connection.tokens.clone();
        own.connection = Some(connection);
        Ok(())
    }

    pub(super) fn disconnect(&self) -> Result<(), Error> {
        let mut old = std::mem::take(&mut *self.generator.lock());
        old.load.take().map(Running::finish);
        Ok(())
    }

    /// False if cancelled.
    pub(super) fn prepare(&self, step: Step, seed: u64) -> Result<bool, Error> {
        let (planned, store, tokens) = self.client()?;
        let mut watch = |written| {
            self.generator.lock().prepared = written;
            !self.cancelled.is_set()
        };
        let failed = if step == Step::Load { Error::Loading } else { Error::Client };
        let loading = Loading::of(&planned, seed, tokens);
        let batch = Preparation::new(step, planned, loading).begin(store);
        let is_complete = batch.wait(&mut watch).map_err(failed)?;
        batch.requests.problem().map_or(Ok(is_complete), |it| Err(Error::Report(it)))
    }

    pub(super) fn unwritten(&self) -> Result<Vec<u64>, Error> {
        Ok(std::mem::take(&mut self.generator.lock().unwritten))
    }

    pub(super) fn prepared(&self) -> Result<u64, Error> {
        Ok(self.generator.lock().prepared)
    }

    pub(super) fn tokens(&self) -> Result<Vec<(u64, Bytes)>, Error> {
        Ok(self.generator.lock().tokens.all())
    }

    pub(super) fn learn_tokens(&self, tokens: Vec<(u64, Bytes)>) -> Result<(), Error> {
        self.generator.lock().tokens.learn(tokens);
        Ok(())
    }

    /// Returns when the load began, in [`uptime_us`].
    pub(super) fn start_load(&self, order: Order) -> Result<i64, Error> {
        let Order { phases, nodes, edges_s, share: (index, of), at_us, loads, keeps_window } =
            order;
        let (planned, store, tokens) = self.client()?;
        let has_groups = !planned.load.groups.is_empty();
        let servers = self.generator.lock().servers.clone().filter(|_| has_groups);
        let (share, mut connections) = (Share { index, of }, Vec::new());
        let offers = Offer::all(&planned, |group| {
            if let Some((members, addresses, secrets)) = servers.clone() {
                let own = Connection::connect(members, addresses, group, Some(&secrets), false)?;
                connections.push(own);
            }
            let store = Arc::clone(connections.last().map_or(&store, Connection::store));
            let (edges_s, tokens) = (edges_s.clone(), tokens.clone());
            let parameters =
                Parameters { edges_s, tokens, ..parameters(group, phases, nodes.clone()) };
            let behaviour = Behaviour { share, loads, keeps_window, ..Behaviour::of(group) };
            Ok::<_, Error>((store, parameters, behaviour))
        })?;
        let wait_us = (at_us - uptime_us(Instant::now())).max(0);
        std::thread::sleep(Duration::from_micros(wait_us.cast_unsigned()));
        let load = Running::start(offers).map_err(|error| Error::Client(error.to_string()))?;
        let (origin, mut own) = (load.origin(), self.generator.lock());
        own.origin = Some(origin);
        own.load = Some(load);
        own.of_groups = connections;
        Ok(uptime_us(origin))
    }

    pub(super) fn load_status(&self) -> Result<LoadStatus, Error> {
        let own = self.generator.lock();
        let load = present(own.load.as_ref())?;
        Ok(LoadStatus { latest: load.latest(), operations_left: load.groups.operations_left() })
    }

    pub(super) fn take_window(&self) -> Result<Interval, Error> {
        present(self.generator.lock().load.as_ref().and_then(|it| it.groups.take_window()))
    }

    pub(super) fn end_load(&self) -> Result<(), Error> {
        present(self.generator.lock().load.as_ref()).map(Running::end_now)
    }

    pub(super) fn finish_load(&self) -> Result<Part, Error> {
        let load = present(self.generator.lock().load.take())?;
        let (groups, part) = (Arc::clone(&load.groups), load.into_part());
        let mut own = self.generator.lock();
        own.unwritten = groups.unwritten();
        own.of_groups.clear();
        Ok(part)
    }

    /// Returns the reads, and warnings about copies that could not be read.
    pub(super) fn read_copies(
        &self,
        members: Vec<Member>,
        touched: Touched,
    ) -> Result<(Rows, Vec<String>), Error> {
        let (planned, usual, _) = self.client()?;
        let clock = Clock::Real(present(self.generator.lock().origin)?);
        let (mut all, mut warnings) = (Vec::new(), Vec::new());
        let own = match Connection::to_owners_among(members, &planned) {
            Ok(own) => own,
            Err(error) => return Ok((Rows(all), vec![format!("no copy can be read: {error}")])),
        };
        let store = own.as_ref().map_or(&usual, Connection::store);
        for reads in LastReads::of(&touched, &planned, &clock) {
            let batch = reads.begin(Arc::clone(store));
            if let Err(message) = batch.wait(&mut |_| !self.cancelled.is_set()) {
                warnings.push(format!("some copies cannot be read: {message}"));
            }
            all.extend(batch.requests.take());
        }
        Ok((Rows(all), warnings))
    }
}
