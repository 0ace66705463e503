//! Traffic and replication lag from this node's data centre to each one.

use super::{Buckets, ConstCounter, ConstGauge, Family, Registry, Report};
use std::collections::BTreeMap;

pub(super) fn register(registry: &mut Registry, Report { node, driver, .. }: &Report) {
    let own = node.members.iter().find(|it| it.id == node.id);
    let from = own.map_or("", |it| it.member.data_center.as_str());
    let labels = |to: &str| vec![("from", from.to_string()), ("to", to.to_string())];
    let mut centers = BTreeMap::<&str, (u64, u64)>::new();
    for peer in &node.members {
        let (bytes, behind_us) = centers.entry(&peer.member.data_center).or_default();
        *bytes += driver.bytes_by_peer.get(&peer.id).copied().unwrap_or(0);
        let hinted = node.behind.iter().filter(|it| it.0 == peer.id).map(|it| it.1);
        let owed = hinted.chain(node.unacknowledged.get(&peer.id).copied());
        *behind_us = owed.fold(*behind_us, u64::max);
    }
    let bytes = centers.iter().map(|(to, it)| (labels(to), ConstCounter::new(it.0)));
    let about = "Bytes sent to the members in a data centre";
    registry.register("data_center_sent_bytes", about, Family(bytes.collect()));
    let behind = centers.iter().map(|(to, it)| (labels(to), ConstGauge::new(it.1 as f64 / 1e6)));
    let about = "Age of the oldest hint or unacknowledged write for a data centre";
    registry.register("data_center_behind_seconds", about, Family(behind.collect()));
    let lags = node.counters.lag_by_center.iter();
    let lags = lags.map(|(to, lag)| (labels(to), Buckets::of_durations(lag)));
    let about = "From the arrival of a write to its acknowledgements, by `from` and `to`";
    registry.register("data_center_lag_seconds", about, Family(lags.collect()));
}
