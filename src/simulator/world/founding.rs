//! A founder with an empty disk looks for its cluster before it runs the protocol.
//!
//! Its questions take no time. They are answered unless a link between the two is cut or held.

use super::{ProcessEvent, World, index};
use crate::clock;
use quorate_api::cluster::Hello;
use quorate_api::{Failure, Reply};
use quorate_config::Found;
use quorate_protocol::founding::{Answer, LISTEN_US, POLL_US, Seeker, Start};
use quorate_protocol::{Effect, Input, Node};
use quorate_strategies::NodeId;

/// All simulated files have the same one.
const FINGERPRINT: u64 = 0;

pub(crate) struct Search {
    seeker: Seeker,
    /// Since when it has listened. None: a member has called.
    silent_since_us: Option<u64>,
}

impl World {
    pub(crate) fn is_seeking(&self, id: NodeId) -> bool {
        self.machine(id).is_ok_and(|it| it.search.is_some())
    }

    /// Whether a founder has given up its search, and has yet to find that there is no data.
    pub(crate) fn is_founding_anew(&self) -> bool {
        self.may_have_forked && self.machines.iter().any(|it| it.has_founded)
            || self.has_just_founded_anew()
    }

    /// A single founder needs no time for that.
    pub(crate) fn has_just_founded_anew(&self) -> bool {
        self.may_have_forked && self.founded_us == Some(self.now_us)
    }

    /// A real node refuses the link of a caller that it has never known, which keeps two clusters
    /// apart. While there is only one, such a packet is delivered, which the protocol must bear.
    pub(super) fn is_stranger(&self, from: NodeId, to: NodeId) -> bool {
        let state = self.node(to).filter(|_| self.may_have_forked).map(Node::cluster_state);
        state.is_some_and(|it| !it.has(from) && !it.removed.contains(&from))
    }

    /// Also after a restart in the middle of a search.
    pub(super) fn new_search(&self, id: NodeId) -> Option<Search> {
        let found = self.files.found.filter(|_| id.0 <= self.config.members.into())?;
        let (file, now_us) = (&self.config.settings()[index(id)], self.now_of(id)?.mono_us);
        let cluster_id = self.founding.as_ref().map_or(FINGERPRINT, |it| it.id);
        let cluster_id = self.files.names_cluster.then_some(cluster_id);
        let seeker = Seeker::new(file, FINGERPRINT, cluster_id, found, now_us);
        Some(Search { seeker, silent_since_us: Some(now_us) })
    }

    pub(super) fn step_seeker(&mut self, id: NodeId, input: Input) {
        match input {
            Input::Client { tag, .. } => {
                let (reason, maybe_done) = ("it has not found its cluster".to_string(), false);
                let failure = Failure::Refused { acks: 0, needed: 0, reason, maybe_done };
                self.apply(id, &mut vec![Effect::Reply { tag, reply: Reply::Failed(failure) }]);
            }
            Input::Peer { header, .. } => {
                let nameless = || Hello::new(self.founding.clone());
                let hello = self.node(header.from).map_or_else(nameless, Node::hello);
                if let Some(search) = &mut self.machines[index(id)].search {
                    search.seeker.called(header.from, header.epoch, FINGERPRINT, Some(&hello));
                    search.silent_since_us = None;
                }
            }
            _ => {}
        }
    }

    fn answer_of(&self, address: &str, asker: NodeId) -> Option<Answer> {
        let id = self.ids().find(|id| id.to_string() == address)?;
        let is_reached = self.network.is_open(asker, id) && self.network.is_open(id, asker);
        self.machines[index(id)].process.as_ref().filter(|it| is_reached && it.paused.is_none())?;
        if self.node(id).is_some_and(Node::is_fenced) {
            return None;
        }
        let member = |it: &Node| Answer::Member(FINGERPRINT, it.epoch_state().into());
        Some(self.node(id).map_or(Answer::Seeks(FINGERPRINT), member))
    }

    pub(super) fn seek(&mut self, id: NodeId) {
        let Some(mut search) = self.machines[index(id)].search.take() else { return };
        for address in Vec::from_iter(search.seeker.contacts().cloned()) {
            if let Some(answer) = self.answer_of(&address, id) {
                search.seeker.answered(address, answer);
            }
        }
        let machine = &mut self.machines[index(id)];
        let now_us = clock::read(&machine.clock, self.now_us).mono_us;
        match search.seeker.decide(now_us) {
            Ok(Start { cluster: Some((_, state)), .. }) => machine.adopt(state),
            Ok(_) => {
                machine.has_founded = true;
                (self.moved_us, self.founded_us) = (self.now_us, Some(self.now_us));
                let has_listened =
                    search.silent_since_us.is_some_and(|us| us + LISTEN_US <= now_us);
                self.may_have_forked |= has_listened && self.files.found == Some(Found::Auto);
            }
            Err(_) => {
                machine.search = Some(search);
                return self.schedule(self.now_us + POLL_US, id, ProcessEvent::Seek);
            }
        }
        if let Err(error) = self.launch(id) {
            unreachable!("{id} has started with its file, and cannot with its cluster: {error}");
        }
    }
}
