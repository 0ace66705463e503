//! Settings of a cluster that a node accepts, but that probably do not have the intended effect.

use crate::{ClusterConfig, RECORD_BYTES};
use quorate_api::guarantees::{self, Guarantees};
use quorate_schema::OutOfRange;
use quorate_strategies::Topology;
use quorate_strategies::detection::Verdict;
use quorate_watchdog::{apart, hanging};

impl ClusterConfig {
    /// The doubtful settings of a valid cluster with `nodes` members.
    pub fn warnings(&self, nodes: usize) -> Vec<OutOfRange> {
        let all = [self.rare_heartbeats(nodes), self.long_keys(), self.large_siblings()];
        all.into_iter()
            .flatten()
            .chain(self.small_buffers())
            .chain(self.overridden_sizes())
            .chain(self.suspended_removal(nodes))
            .collect()
    }

    fn suspended_removal(&self, nodes: usize) -> Option<OutOfRange> {
        let own = Some(&self.replication).filter(|it| it.remove_failed)?;
        let members = Topology::first(nodes.try_into().ok()?, 1).members;
        let all = guarantees::of(
            &self.keyspaces,
            &self.strategies.conflict,
            &own.factor(),
            &members,
            &[own.defaults()],
        );
        let why = all.iter().find_map(Guarantees::why_no_automatic_removal)?;
        let allowed = format!("false, or other levels, since no node is removed: {why}");
        Some(OutOfRange::new("cluster.replication.remove_failed", true, allowed))
    }

    /// JSON can make a value six times as long, and bodies get half of the budget at most.
    fn small_buffers(&self) -> Option<OutOfRange> {
        let (found, least) = (self.limits.buffer_mib, (32 * self.limits.value_bytes) >> 20);
        let allowed = format!("at least {least}, so that the largest values fit");
        (found < least).then(|| OutOfRange::new("cluster.limits.buffer_mib", found, allowed))
    }

    /// Buffers come on top of the memory, for which the manual allows half as much again. Only a
    /// node has derived their size.
    pub(crate) fn large_buffers(&self) -> Option<OutOfRange> {
        let (found, buffer) = (self.limits.memory_mib?, self.limits.buffer_mib as u64);
        let allowed = format!(
            "at least {}, or less `value_bytes` or `buffer_mib`: with {buffer} MiB of buffers, \
             the node can take more than 1.5 times its memory",
            2 * buffer
        );
        (found < 2 * buffer).then(|| OutOfRange::new("cluster.limits.memory_mib", found, allowed))
    }

    fn rare_heartbeats(&self, nodes: usize) -> Option<OutOfRange> {
        let (choice, found) =
            (self.strategies.detection.clone(), self.timing.heartbeat_interval_ms);
        let interval_us = u64::from(found.max(1)) * 1_000;
        let last_verdict = move || {
            let mut detector = choice.build();
            // More than the default window of `phi_accrual`, which begins with a made-up interval.
            (0..1_100).for_each(|beat| detector.heard(beat * interval_us));
            detector.verdict(1_100 * interval_us - 1)
        };
        // A detector that panics or hangs gives no verdict. Its laws, or the node, report that.
        // Each hang costs the time limit and a core, and an experiment asks once for each cell.
        let is_asked = nodes > 1 && hanging().is_none();
        let flaps = is_asked && apart(last_verdict).result == Some(Verdict::Down);
        let allowed = "a shorter interval, or longer timeouts in `strategies.detection`: nodes \
                       are marked down between two heartbeats";
        flaps.then(|| OutOfRange::new("cluster.timing.heartbeat_interval_ms", found, allowed))
    }

    fn long_keys(&self) -> Option<OutOfRange> {
        let (found, most) = (self.limits.key_bytes, self.limits.longest_key());
        let allowed = format!("at most {most}, because longer keys are refused");
        (found > most).then(|| OutOfRange::new("cluster.limits.key_bytes", found, allowed))
    }

    fn large_siblings(&self) -> Option<OutOfRange> {
        let (n, found) = (self.replication.n, self.limits.value_bytes);
        // A context takes the rest.
        let most = RECORD_BYTES.checked_div(n)?.saturating_sub(64 << 10);
        let allowed = format!("at most {most}, so that siblings of {n} replicas fit in a record");
        (found > most && self.strategies.conflict.build().keeps_concurrent())
            .then(|| OutOfRange::new("cluster.limits.value_bytes", found, allowed))
    }
}
