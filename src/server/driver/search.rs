//! The driver of a node that has no cluster yet.
//!
//! Its protocol node is that of the file, and serves only to describe it. That node takes no step
//! and has no link. When the search ends, another one is built in its place.

use super::assembly::{self, Data};
use super::{Driver, State};
use crate::error::ServeError;
use crate::inbox::Sighting;
use crate::node::shared::SEEKING;
use quorate_api::Header;
use quorate_api::cluster::Hello;
use quorate_config::NodeConfig;
use quorate_folder::origin;
use quorate_protocol::founding::{Seeker, Start, Wait};
use quorate_protocol::{Input, Settings};
use std::io;

pub struct Search {
    seeker: Seeker,
    config: NodeConfig,
    pub wait: Wait,
    /// For the node that will be built, such as the free space.
    pub held: Vec<Input>,
}

impl State {
    pub fn begin_search(&mut self, config: &NodeConfig, fingerprint: u64, now_us: u64) {
        let (file, wait) = (Settings::from_config(config, 0), Wait::Listening);
        let seeker = Seeker::new(&file, fingerprint, config.cluster_id, config.found, now_us);
        tracing::info!("this node {wait}; `--new-cluster` skips that");
        self.search =
            Some(Search { seeker, config: config.clone(), wait, held: Vec::new() }.into());
        self.output = Default::default();
    }
}

impl Driver {
    pub(super) fn sighted(&mut self, sighting: Sighting) {
        match (sighting, &mut self.state.search) {
            (Sighting::Poll(reply), Some(search)) => {
                let _ = reply.send(search.seeker.contacts().cloned().collect());
            }
            (Sighting::Answer(from, answer), Some(search)) => search.seeker.answered(from, answer),
            (Sighting::Order(reply), Some(search)) => {
                let ordered = match &search.wait {
                    Wait::NoOrder => search.seeker.order(),
                    other => Err(other.clone()),
                };
                self.decide_start();
                if self.state.failed.is_none() {
                    let _ = reply.send(ordered.map(|()| true));
                }
            }
            (Sighting::Order(reply), None) => drop(reply.send(Ok(false))),
            (_, None) => {}
        }
        self.decide_start();
    }

    /// Refuses a peer's link during the search. The peer will call again.
    pub(super) fn note_caller(
        &mut self,
        header: &Header,
        fingerprint: u64,
        hello: Option<&Hello>,
    ) -> io::Result<()> {
        let Some(search) = &mut self.state.search else { return Ok(()) };
        if header.to == self.shared.id() {
            search.seeker.called(header.from, header.epoch, fingerprint, hello);
        }
        Err(io::Error::other(SEEKING))
    }

    fn decide_start(&mut self) {
        let Some(mut search) = self.state.search.take() else { return };
        match search.seeker.decide(self.now.mono_us) {
            Ok(start) => match self.enter(&search.config, start) {
                Ok(()) => return search.held.into_iter().for_each(|input| self.step(input)),
                Err(error) => self.state.failed = Some(error),
            },
            Err(wait) if wait == search.wait => {}
            Err(wait) => {
                // A caller is about to be asked.
                if !matches!(wait, Wait::Called(_)) {
                    tracing::warn!("this node {wait}");
                }
                search.wait = wait;
            }
        }
        self.state.search = Some(search);
    }

    fn enter(&mut self, config: &NodeConfig, start: Start) -> Result<(), ServeError> {
        let identity = &self.identity;
        match start.cluster {
            Some((fingerprint, state)) => {
                tracing::info!(state.members.epoch, "found the cluster of this node");
                self.shared.release_requests();
                identity.return_to(fingerprint, state)?;
            }
            None => {
                tracing::info!("founding a new cluster");
                identity.set_seeking(false)?;
            }
        }
        let settings = assembly::settings(config, identity, false)?;
        let cluster_id = identity.agreement().map(|it| it.id);
        origin::claim(self.storage.engine(), config, &settings, cluster_id, &[])?;
        self.now = self.clocks.now();
        (self.node, self.state.output) = assembly::node(
            config,
            (identity, self.storage.engine()),
            settings,
            Data::Lost,
            self.now,
        )?;
        self.link(assembly::fingerprint(config, identity));
        Ok(())
    }

    /// Publishes the cluster of a node that was just built, and connects to its members.
    pub fn link(&mut self, fingerprint: u64) {
        self.shared.set_fingerprint(fingerprint);
        self.shared.set_agreement(self.node.agreement().cloned());
        *self.shared.keyspaces.lock() = self.node.shared_settings().all_keyspaces();
        self.peers.set_fingerprint(fingerprint);
        self.link_to(&self.node.cluster_state());
        self.state.losses.log(self.node.agreement().and_then(|it| it.loss.as_ref()));
        self.mark_founder();
        self.log_warnings();
    }

    /// If that fails, its status has a warning.
    pub(super) fn mark_founder(&self) {
        if self.node.agreement().is_some() && self.node.cluster_state().addresses.len() > 1 {
            let _ = self.shared.founder.mark();
        }
    }
}
