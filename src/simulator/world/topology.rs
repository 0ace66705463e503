//! Changes of the topology: nodes join and leave while the cluster runs.

use super::{InvalidAction, ProcessEvent, SimEvent, World, index};
use quorate_protocol::topology::{ClusterState, TopologyChange};
use quorate_protocol::{Address, ClientTag, Routing};
use quorate_strategies::{Member, NodeId};
use std::sync::Arc;

/// Replies with this tag go to the operator.
pub(super) const OPERATOR: ClientTag = ClientTag::MAX - 1;

impl World {
    /// Asks a running member to let a node join. The node starts when the members have agreed.
    ///
    /// # Errors
    /// If there is no such node.
    pub fn join(&mut self, id: NodeId) -> Result<(), InvalidAction> {
        self.check(id)?;
        let address = Address { grpc: format!("{id}"), http: format!("{id}") };
        let join = vec![(Member::new(id), address)];
        let change = TopologyChange { join, ..TopologyChange::default() };
        self.change(id, change);
        Ok(())
    }

    /// Asks a running member to let a node leave. The node continues to run, but owns no data any
    /// more.
    ///
    /// # Errors
    /// As for [`World::join`].
    pub fn leave(&mut self, id: NodeId, force: bool) -> Result<(), InvalidAction> {
        self.check(id)?;
        self.change(id, TopologyChange { leave: vec![id], force, ..TopologyChange::default() });
        Ok(())
    }

    /// Asks a running member to take back the change for which ranges still move.
    pub fn cancel_change(&mut self) {
        self.change(NodeId(0), TopologyChange { cancel: true, ..TopologyChange::default() });
    }

    /// Sends the change to a running member. If no member is running, does nothing.
    fn change(&mut self, id: NodeId, change: TopologyChange) {
        self.log.note(self.now_us, format_args!("an operator wants {change:?}"));
        let latest = |node: &NodeId| self.node(*node).map(|it| it.cluster_state().epoch);
        let runs = |node: &NodeId| *node != id && self.node(*node).is_some();
        let asked = self.ids().filter(runs).max_by_key(|node| (latest(node), u64::MAX - node.0));
        if let Some(asked) = asked {
            self.schedule(self.now_us, asked, ProcessEvent::Change(change));
        }
    }

    /// A node has switched to another epoch. Saves the new state for its next start, and starts the
    /// nodes that join in this epoch. A real node that has left does not start again. This one
    /// does, as if it had crashed just before it heard of it.
    pub(super) fn follow(&mut self, node: NodeId, state: &ClusterState) {
        let mut settings = self.machines[index(node)].settings.clone();
        state.apply(&mut settings);
        if state.has(node) {
            self.machines[index(node)].settings = settings.clone();
        }
        if state.epoch <= self.routing.epoch() {
            return;
        }
        self.routing = Arc::new(Routing::new(&settings));
        for member in state.next.iter().flatten() {
            let machine = &mut self.machines[index(member.id)];
            if machine.process.is_none() && machine.boot.is_none() {
                state.apply(&mut machine.settings);
                self.queue.push(self.now_us, SimEvent::Start(member.id));
            }
        }
    }

    pub(super) fn start_joining(&mut self, id: NodeId) {
        self.machines[index(id)].is_formatted = false;
        if let Err(error) = self.boot(id) {
            self.log.note(self.now_us, format_args!("{id} does not start: {error}"));
        }
    }
}
