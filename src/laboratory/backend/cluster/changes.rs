//! Changes after which data moves between nodes: one joins, leaves or has lost its disk, or an
//! operator rebalances.

use super::Cluster;
use super::node::{Node, Process};
use super::operator::Emptied;
use super::start::tied;
use crate::backend::hosts::agent::processes::Launch;
use quorate_config::NodeConfig;
use quorate_experiment::common::error::Error;
use quorate_experiment::settings::target::Member;
use rustix::process::Signal;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Data that is moving.
#[derive(Debug)]
pub(crate) enum Move {
    /// To a node, until its log says behind this offset that it is ready. To ask it would cost it
    /// time, and hold up all faults while it is paused.
    To { log: PathBuf, offset: u64 },
    /// Away from a node: the command by which a person would take it out.
    Away { node: u16, command: Process },
    /// Between the nodes: the command that rebalances them.
    Rebalance(Process),
}

impl Cluster {
    /// Whether a node, counted from 1, was told to end and still runs.
    pub fn is_stopping(&mut self, node: u16) -> bool {
        let node = self.nodes.get(usize::from(node) - 1);
        node.is_some_and(|it| it.killed && matches!(it.process.exit(), Ok(None)))
    }

    /// Starts one more node, which joins the others.
    ///
    /// # Errors
    /// If there is no free port, or if the process cannot be started.
    pub(crate) fn join(&mut self) -> Result<Move, Error> {
        let foreign = || Error::Report("only a cluster of quorate nodes can be joined".into());
        let (config, member) = (self.first.clone().ok_or_else(foreign)?, self.reserve(1)?[0]);
        let id = member.id;
        let data_center = config.members.last().map(|last| last.data_center.clone());
        let config = NodeConfig {
            id,
            data: PathBuf::from(id.to_string()),
            members: vec![super::member_config(&member, data_center.unwrap_or_default())],
            join: self.members().map(|member| member.grpc.into()).collect(),
            seed: config.seed.map(|seed| seed ^ id.0),
            ..config
        };
        self.add_node(member, &config)?;
        Ok(Move::To { log: self.nodes[self.nodes.len() - 1].log.clone(), offset: 0 })
    }

    /// Takes a node, counted from 1, out of the cluster.
    ///
    /// # Errors
    /// If the command cannot be started.
    pub(crate) fn begin_leave(&self, node: u16) -> Result<Move, Error> {
        let host = self.nodes[usize::from(node) - 1].host();
        Ok(Move::Away { node, command: Process::start(host, self.leave_command(node))? })
    }

    /// None if the partitioning strategy does not place by load.
    pub(crate) fn begin_rebalance(&self, window_s: f64) -> Result<Option<Move>, Error> {
        let strategies = self.first.as_ref().map(|it| &it.cluster.strategies);
        if !strategies.is_some_and(|it| it.partitioning.build().rebalances()) {
            return Ok(None);
        }
        let (node, window) = (&self.nodes[0], format!("--window={window_s}"));
        let command = self.command(node, ["rebalance", &window], self.members());
        Ok(Some(Move::Rebalance(Process::start(node.host(), command)?)))
    }

    fn leave_command(&self, node: u16) -> Launch {
        let leaving = &self.nodes[usize::from(node) - 1];
        let id = leaving.member.id;
        let others = self.members().filter(|member| member.id != id);
        self.command(leaving, ["leave", &id.to_string()], others)
    }

    /// A subcommand of `cluster` with one argument, on the host of a node.
    fn command<'a>(
        &self,
        node: &Node,
        [name, argument]: [&str; 2],
        asked: impl Iterator<Item = &'a Member>,
    ) -> Launch {
        let (host, id) = (node.host(), node.member.id);
        let mut arguments = vec!["cluster".into(), name.into(), argument.into()];
        arguments.extend(asked.map(|member| format!("--cluster={}", member.grpc)));
        arguments.extend(self.security.iter().flat_map(|it| it.flags(node.member)));
        let log = host.folder(&self.dir).join(format!("{name}-{id}.log"));
        let mut words = tied(host, host.agent.program[0].as_ref(), Vec::new());
        words.extend(host.agent.program[1..].iter().cloned());
        words.extend(arguments.into_iter().map(|it: String| it.into()));
        Launch::new(words, log)
    }

    /// Starts a node that was ended, counted from 1, again without its data.
    ///
    /// # Errors
    /// If its folder cannot be removed, or the process cannot be started.
    pub(crate) fn replace_disk(&mut self, node: u16) -> Result<Move, Error> {
        let lost = &mut self.nodes[usize::from(node) - 1];
        let host = lost.host();
        host.wait(lost.process.number)?;
        host.remove_dir(host.folder(&self.dir).join(lost.member.id.to_string()))?;
        let offset = host.file_length(lost.process.launch.log.clone())?;
        lost.restart(false)?;
        let lost = &self.nodes[usize::from(node) - 1];
        let command = self.command(lost, ["recover", "--yes"], self.members());
        let (host, member) = (Arc::clone(lost.host()), lost.member);
        self.operator.watch(Emptied { host, member, command });
        Ok(Move::To { log: lost.log.clone(), offset })
    }

    /// Whether all data is where it belongs. A node that has left is stopped.
    ///
    /// # Errors
    /// If a log cannot be read, or the command cannot be started again. It must be, while another
    /// change is going on.
    pub(crate) fn has_ended(&mut self, moving: &mut Move) -> Result<bool, Error> {
        match moving {
            Move::To { log, offset } => self.says_ready(log, offset),
            Move::Away { node, command } => {
                self.has_left(*node, command.exit()?.map(|it| it.is_success), || command.restart())
            }
            Move::Rebalance(command) => match command.exit()?.map(|it| it.is_success) {
                Some(false) => command.restart().map(|()| false),
                success => Ok(success.is_some()),
            },
        }
    }

    /// `success`: of the command, once it has exited.
    fn has_left(
        &mut self,
        node: u16,
        success: Option<bool>,
        retry: impl FnOnce() -> Result<(), Error>,
    ) -> Result<bool, Error> {
        match success {
            Some(true) => {
                self.end(node, Signal::TERM);
                self.nodes[usize::from(node) - 1].has_left = true;
            }
            Some(false) => retry()?,
            None => {}
        }
        Ok(success == Some(true))
    }

    /// Reads the whole lines behind `offset`, and moves it behind them.
    fn says_ready(&self, log: &Path, offset: &mut u64) -> Result<bool, Error> {
        let Some(node) = self.nodes.iter().find(|it| it.log == log) else { return Ok(false) };
        let new = node.host().read_file(node.process.launch.log.clone(), *offset)?;
        *offset += new.iter().rposition(|it| *it == b'\n').map_or(0, |at| at as u64 + 1);
        Ok(String::from_utf8_lossy(&new).contains(" INFO ready\n"))
    }
}
