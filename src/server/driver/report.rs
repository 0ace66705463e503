//! Collects the state of the node and the counters of the driver.

use super::Driver;
use crate::clients;
use crate::inbox::{DriverStats, Report};
use quorate_api::cluster::FEATURES;

impl Driver {
    pub(super) fn report(&self) -> Report {
        let inactive = FEATURES.iter().filter_map(|feature| self.node.require(feature).err());
        Report {
            inactive_features: inactive.collect(),
            node: self.node.status_at(self.clocks.now().mono_us),
            members: self.node.cluster_state(),
            layout: self.node.layout(),
            condition: self.node.condition(),
            agreement: self.node.agreement().cloned(),
            exclusion: self.peers.exclusion().map(ToString::to_string),
            wait: self.state.search.as_ref().map(|it| it.wait.clone()),
            wall_us: self.clocks.now().wall_us,
            is_settling: self.node.is_settling(),
            is_purging: self.node.is_purging(),
            is_fenced: self.node.is_fenced(),
            awaits_admission: self.node.awaits_admission(),
            rebalance: self.node.rebalance_plan(),
            jobs: self.node.running_jobs(),
            scanned_records: self.node.scanned_records(),
            detector_messages: self.node.detector_messages(),
            job_costs: self.node.job_costs(),
            due_bytes: self.node.due_bytes(),
            warnings: self.warnings(),
            driver: self.stats(),
        }
    }

    pub(super) fn stats(&self) -> DriverStats {
        let mut stats = self.state.stats.clone();
        stats.dropped = self.peers.dropped();
        stats.bytes_by_peer = self.peers.bytes_by_peer();
        stats.sent.bytes = self.peers.sent_bytes;
        stats.sessions = self.state.clients.count(clients::Kind::Session) as u64;
        stats.redis = self.state.redis.stats().clone();
        stats.redis.connections = self.state.clients.count(clients::Kind::Redis) as u64;
        stats.cpu_us = crate::system::clocks::thread_cpu_us();
        stats.waiting = self.state.waiting.len() as u64;
        stats.hot_keys = self.state.hot_keys.top();
        stats.slow_requests = self.state.slow_log.count;
        stats.storage_durations = self.storage.durations.histograms();
        stats.is_damaged = self.storage.problem().is_some();
        stats.saves_bytes = self.storage.waiting_bytes() as u64;
        stats
    }
}
