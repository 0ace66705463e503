//! Starts or finds the servers of a trial, and prepares their records.

use super::generators::Clients;
use super::{Processes, RunningCluster};
use crate::backend::cluster::Cluster;
use crate::backend::hosts::Host;
use crate::common::status::Status;
use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::Stage;
use quorate_experiment::stores::cassandra::Cassandra;
use quorate_measurement::generator::preparation::Step;
use quorate_report::metric::recorded::OPERATIONS_LEFT;
use quorate_report::record::{Mode, Trial};
use std::net::{TcpStream, ToSocketAddrs};
use std::path::Path;
use std::time::{Duration, Instant};

fn is_down(server: &str) -> bool {
    let refuses = |it| TcpStream::connect_timeout(&it, Duration::from_secs(2)).is_err();
    server.to_socket_addrs().is_ok_and(|mut all| all.all(refuses))
}

impl Processes<'_> {
    /// Starts the cluster of a trial and loads its records.
    pub(super) fn start(&mut self, id: &str, planned: &Planned) -> Result<(), Error> {
        let (dir, stage) = (self.context.scratch.join(id), self.context.plan.spec.stage);
        let cluster = self.servers(planned, &dir)?;
        let clients = Clients::connect(&cluster, planned, stage)?;
        let (id, primed) = (id.to_string(), Vec::new());
        self.running = Some(RunningCluster { clients, cluster, dir, id, primed });
        let first = match stage {
            _ if planned.cell.mode == Mode::Idle => return Ok(()),
            Stage::Load => return Ok(()),
            Stage::Both => Step::Load,
            Stage::Run => Step::Verify,
        };
        self.prepare(planned, &first)
    }

    /// Writes the records whose measured inserts have failed. It is an error if a load has not
    /// sent them all.
    pub(super) fn complete(&mut self, planned: &Planned, trial: &Trial) -> Result<(), Error> {
        let Some(running) = &self.running else { return Ok(()) };
        let left = trial.measures.iter().find(|it| it.name == OPERATIONS_LEFT.name);
        let loads = self.context.plan.spec.stage == Stage::Load;
        if loads && left.is_some_and(|it| it.value > 0.0) {
            let sent: u64 = trial.operations.iter().map(|it| it.outcomes.acknowledged).sum();
            return Err(Error::Report(format!(
                "the time limit ended the load after {:.1} s, with {sent} of {} records written; \
                 raise or remove `maxexecutiontime`, or raise the rate",
                trial.measured_s, planned.records
            )));
        }
        let step = Step::Complete(running.clients.unwritten()?);
        self.prepare(planned, &step)?;
        if let count @ 1.. = step.requests(planned.records) {
            self.context.progress.say(&format!("all {count} repeated inserts have succeeded"));
        }
        Ok(())
    }

    fn servers(&self, planned: &Planned, dir: &Path) -> Result<Cluster, Error> {
        let (target, name) = (planned.target.build(), planned.target.name());
        let empty = Cluster::on(self.context.fleet, dir)?;
        if target.is_external() {
            self.context.progress.step(&format!("connecting to {name}"));
            let members = target.members().map_err(Error::Client)?;
            for (id, address) in
                members.iter().filter(|it| !self.context.fleet.is_remote() && is_down(&it.1))
            {
                self.context.progress.say(&format!("warning: {id} does not answer at {address}"));
            }
            return Ok(empty.with_existing(members));
        }
        let (nodes, stop) =
            (target.servers(planned.cluster.nodes), || self.context.interrupt.is_set());
        let plural = if nodes == 1 { "" } else { "s" };
        self.context.progress.step(&format!("starting {nodes} node{plural} of {name}"));
        if let Some(cassandra) = Cassandra::of(&planned.target) {
            let say = |line: &str| self.context.progress.say(line);
            empty.with_cassandra(&cassandra, &planned.cluster, &stop, &say)
        } else if let Some(program) = target.program() {
            let find =
                |it: &Host| it.find_program(program.into())?.ok_or(Error::NoProgram { program });
            empty.with_others(&*target, find, nodes, &stop)
        } else {
            let empty = empty.with_redis_ports(target.uses_redis_port());
            empty.with_nodes(
                &planned.cluster,
                self.context.plan.spec.seed,
                planned.fault_flag(),
                &stop,
            )
        }
    }

    pub(super) fn prepare(&mut self, planned: &Planned, step: &Step) -> Result<(), Error> {
        let (count, began) = (step.requests(planned.records), Instant::now());
        let Some(running) = self.running.as_mut().filter(|_| count > 0) else { return Ok(()) };
        let mut status = Status::new(self.context.plan.spec.status_s);
        self.context.progress.step(&step.title(planned.records));
        running.clients.prepare(step, self.context.plan.spec.seed, |done| {
            self.context.progress.at(done as f64 / count as f64, || format!("{done}"));
            let now_s = began.elapsed().as_secs_f64();
            if status.is_due(now_s) {
                self.context.progress.say(&status.of_count(now_s, done));
            }
            running.cluster.check().and_then(|()| self.context.interrupt.check())
        })
    }
}
