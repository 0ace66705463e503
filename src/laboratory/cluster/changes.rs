//! Changes after which data moves between nodes: one joins, leaves, or has lost its disk.

use super::{Cluster, Member, Node, free_port, spawn, this_program};
use crate::error::Error;
use quorate_config::NodeConfig;
use quorate_strategies::NodeId;
use rustix::process::Signal;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::Child;

/// Data that is moving. Dropping it ends the command that waits for it.
#[derive(Debug)]
pub enum Moving {
    /// To a node, until its log says behind this offset that it is ready. To ask it would cost it
    /// time, and hold up all faults while it is paused.
    To { log: PathBuf, offset: u64 },
    /// Away from a node: the command by which a person would take it out.
    Away { node: u16, arguments: Vec<OsString>, log: PathBuf, command: Child },
}

impl Drop for Moving {
    fn drop(&mut self) {
        if let Moving::Away { command, .. } = self {
            // It has ended already if this fails.
            let _ = command.kill();
            let _ = command.wait();
        }
    }
}

impl Cluster {
    /// Whether a node, counted from 1, was told to end and still runs.
    pub fn is_stopping(&mut self, node: u16) -> bool {
        self.nodes.get_mut(usize::from(node) - 1).is_some_and(|node| {
            node.reap();
            node.killed && node.ended.is_none()
        })
    }

    /// Starts one more node, which joins the others.
    ///
    /// # Errors
    /// If there is no free port, or if the process cannot be started.
    pub fn join(&mut self) -> Result<Moving, Error> {
        let id = NodeId(self.nodes.len() as u64 + 1);
        let first = self.nodes.first().expect("a cluster has nodes");
        let dir = first.folder().to_path_buf();
        let file = dir.join(format!("{}.yaml", first.member.id));
        let config = NodeConfig::load(&file).map_err(std::io::Error::other);
        let config = config.map_err(Error::io("read", &file))?;
        let ((grpc, held_grpc), (http, held_http)) = (free_port(&dir)?, free_port(&dir)?);
        let member = Member { id, grpc, http };
        let data_center = config.members.last().map(|last| last.data_center.clone());
        let config = NodeConfig {
            id,
            data: PathBuf::from(id.to_string()),
            members: vec![member.config(data_center.unwrap_or_default())],
            join: self.members().map(|member| member.grpc.into()).collect(),
            seed: config.seed.map(|seed| seed ^ id.0),
            ..config
        };
        let mut flags = first.arguments.iter().filter_map(|it| it.to_str());
        let fault_flag = flags.find(|it| it.starts_with("--allow-faults"));
        drop((held_grpc, held_http));
        let node = Node::spawn(member, config, fault_flag, &dir)?;
        self.nodes.push(node);
        Ok(Moving::To { log: self.nodes[self.nodes.len() - 1].log.clone(), offset: 0 })
    }

    /// Takes a node, counted from 1, out of the cluster.
    ///
    /// # Errors
    /// If the command cannot be started.
    pub fn leave(&mut self, node: u16) -> Result<Moving, Error> {
        let leaving = &self.nodes[usize::from(node) - 1];
        let log = leaving.folder().join("leave.log");
        let mut arguments: Vec<OsString> =
            vec!["tied".into(), std::process::id().to_string().into(), "--".into()];
        arguments.extend([this_program().into(), "cluster".into(), "leave".into()]);
        arguments.push(leaving.member.id.to_string().into());
        let others = self.members().filter(|member| member.id != leaving.member.id);
        arguments.extend(others.map(|member| format!("--cluster={}", member.grpc).into()));
        let command = start(&arguments, &log)?;
        Ok(Moving::Away { node, arguments, log, command })
    }

    /// Starts a node that was ended, counted from 1, again without its data.
    ///
    /// # Errors
    /// If its folder cannot be removed, or the process cannot be started.
    pub fn replace_disk(&mut self, node: u16) -> Result<Moving, Error> {
        let lost = &mut self.nodes[usize::from(node) - 1];
        // It was told to end. A failure means that it is gone already.
        lost.ended = lost.ended.or(lost.child.wait().ok());
        let data = lost.folder().join(lost.member.id.to_string());
        fs::remove_dir_all(&data).map_err(Error::io("remove", &data))?;
        let offset = fs::metadata(&lost.log).map_err(Error::io("read", &lost.log))?.len();
        lost.restart()?;
        Ok(Moving::To { log: lost.log.clone(), offset })
    }

    /// Whether all data is where it belongs. A node that has left is stopped.
    ///
    /// # Errors
    /// If a log cannot be read, or the command cannot be started again. It must be, while another
    /// change is going on.
    pub fn has_moved(&mut self, moving: &mut Moving) -> Result<bool, Error> {
        match moving {
            Moving::To { log, offset } => says_ready(log, offset).map_err(Error::io("read", log)),
            Moving::Away { node, arguments, log, command } => match command.try_wait() {
                Ok(Some(status)) if status.success() => {
                    self.end(*node, Signal::TERM);
                    self.nodes[usize::from(*node) - 1].has_left = true;
                    Ok(true)
                }
                Ok(Some(_)) => {
                    *command = start(arguments, log)?;
                    Ok(false)
                }
                _ => Ok(false),
            },
        }
    }
}

impl Node {
    /// Where its files lie.
    fn folder(&self) -> &Path {
        self.log.parent().unwrap_or(Path::new("."))
    }
}

/// Reads the whole lines behind `offset`, and moves it behind them.
fn says_ready(log: &Path, offset: &mut u64) -> io::Result<bool> {
    let (mut file, mut new) = (File::open(log)?, Vec::new());
    file.seek(SeekFrom::Start(*offset))?;
    file.read_to_end(&mut new)?;
    *offset += new.iter().rposition(|it| *it == b'\n').map_or(0, |at| at as u64 + 1);
    Ok(String::from_utf8_lossy(&new).contains(" INFO ready\n"))
}

fn start(arguments: &[OsString], log: &Path) -> Result<Child, Error> {
    let out = File::options().create(true).append(true).open(log);
    spawn(arguments, log, out.map_err(Error::io("open", log))?)
}
