//! What must not change while there is data: who owns a key, and what a record means.
//!
//! ```text
//!   configuration ─► Layout ─┬─► identity.json   a node refuses data of another layout
//!                            └─► fingerprint     a node refuses peers of another layout
//! ```
//!
//! Addresses may change, so they are not part of the layout. They are part of the fingerprint,
//! which identifies a cluster until it has an id. Earlier releases compare the fingerprint, so its
//! value for a given node file must never change.

use quorate_api::cluster::SharedSettings;
use quorate_config::NodeConfig;
use quorate_protocol::Settings;
use quorate_strategies::registry::is_outside;
use quorate_strategies::{Member, Topology};
use quorate_watchdog::apart;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use xxhash_rust::xxh3::xxh3_64;

/// The settings that decide on which nodes a key lies, and how its records are read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Layout {
    #[serde(flatten)]
    pub shared: SharedSettings,
    /// Ascending by id, whatever the order in the file.
    pub members: Vec<Member>,
}

impl Layout {
    pub fn of(config: &NodeConfig) -> Layout {
        let settings = Settings::from_config(config, 0);
        let shared = settings.shared().with_keyspaces(&config.cluster.keyspaces);
        Layout { shared, members: settings.topology.members }
    }

    /// Whether data of format 2 may lie on other ones of these members. It was spread over racks,
    /// whatever their data centres.
    pub(crate) fn was_placed_otherwise(&self, members: &[Member]) -> bool {
        let centres = BTreeSet::from_iter(members.iter().map(|it| &it.data_center)).len();
        let racks = BTreeSet::from_iter(members.iter().map(|it| (&it.data_center, &it.rack))).len();
        let most = centres + usize::from(self.shared.partitioning.name() == "vnodes");
        centres > 1 && (racks > centres || self.shared.replicas > most)
    }

    /// A hash of some tokens and a placement, if the partitioner is of another crate. Its name and
    /// settings do not tell whether its code has changed.
    pub(crate) fn sample_placement(&self) -> Option<u64> {
        let choice = Some(self.shared.partitioning.clone()).filter(is_outside)?;
        let sample = move || {
            let partitioner = choice.build();
            let keys = (0..64).map(|number| format!("{}:{number}", char::from(b'0' + number)));
            let mut numbers = Vec::from_iter(keys.map(|key| partitioner.token(key.as_bytes()).0));
            for (range, owners) in partitioner.place(&Topology::first(4, 1), 3).ranges() {
                numbers.extend([range.end.0].into_iter().chain(owners.iter().map(|it| it.0)));
            }
            xxh3_64(&Vec::from_iter(numbers.into_iter().flat_map(u64::to_be_bytes)))
        };
        // The cluster may never have this size, so a breach here stops no node.
        apart(sample).result
    }

    pub(crate) fn describe_members(&self) -> String {
        self.members.iter().map(describe).collect::<Vec<_>>().join(", ")
    }
}

/// `n1`, or `n1 (weight 2, rack a)`.
fn describe(member: &Member) -> String {
    let Member { id, weight, rack, data_center } = member;
    let facts = [
        (*weight != 1).then(|| format!("weight {weight}")),
        (!rack.is_empty()).then(|| format!("rack {rack}")),
        (!data_center.is_empty()).then(|| format!("data center {data_center}")),
    ];
    match facts.into_iter().flatten().collect::<Vec<_>>().join(", ") {
        none if none.is_empty() => id.to_string(),
        facts => format!("{id} ({facts})"),
    }
}

/// A hash of each setting in the [`fingerprint`], by its name.
pub fn parts(config: &NodeConfig) -> Vec<(&'static str, String)> {
    let layout = Layout::of(config);
    let addresses =
        BTreeSet::from_iter(config.members.iter().map(|it| (it.id, it.grpc.to_string())));
    let members = ("members", serde_json::json!((layout.members, addresses)).to_string());
    let all = [members].into_iter().chain(layout.shared.by_name());
    all.map(|(name, value)| (name, xxh3_64(value.as_bytes()).to_string())).collect()
}

/// A hash of the members in a node file, and of the settings that founded their cluster.
pub fn fingerprint(config: &NodeConfig, founding: SharedSettings) -> u64 {
    let mut addresses: Vec<_> =
        config.members.iter().map(|member| (member.id, member.grpc.to_string())).collect();
    addresses.sort();
    let layout = Layout { shared: founding, ..Layout::of(config) };
    let json = serde_json::to_vec(&(&layout, addresses));
    xxh3_64(&json.expect("plain data with string keys is JSON"))
        ^ u64::from(layout.was_placed_otherwise(&layout.members))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    const PLAIN: &str = "
id: 1
data: /tmp/n1
members:
  - {id: 1, grpc: '127.0.0.1:1', http: '127.0.0.1:2'}
  - {id: 2, grpc: '127.0.0.1:3', http: '127.0.0.1:4'}
";

    impl Layout {
        fn changes_since(&self, before: &Layout) -> Option<String> {
            self.shared.conflicts_with(&before.shared, false)
        }
    }

    fn fingerprint(config: &NodeConfig) -> u64 {
        super::fingerprint(config, Layout::of(config).shared)
    }

    fn config(text: &str) -> NodeConfig {
        serde_yaml::from_str(text).unwrap()
    }

    fn with(cluster: &str) -> NodeConfig {
        config(&format!("{PLAIN}cluster: {cluster}\n"))
    }

    fn changes(config: &NodeConfig) -> Option<String> {
        Layout::of(config).changes_since(&Layout::of(&self::config(PLAIN)))
    }

    #[test]
    fn the_order_of_members_and_local_settings_do_not_matter() {
        let swapped = config(
            "
id: 2
data: /tmp/n2
cluster: {engine: memory, timing: {hedge_ms: 7}}
members:
  - {id: 2, grpc: '127.0.0.1:3', http: '127.0.0.1:4'}
  - {id: 1, grpc: '127.0.0.1:1', http: '127.0.0.1:2'}
",
        );
        assert_eq!(fingerprint(&config(PLAIN)), fingerprint(&swapped));
        assert_eq!(changes(&swapped), None);
    }

    /// The numbers are those that release 07a06158 shows for these files.
    #[test]
    fn fingerprints_never_change() {
        let members = "members: [{id: 1, grpc: '127.0.0.1:9471', http: '127.0.0.1:9472'}]";
        for (replication, strategies, expected) in [
            ("", "", 14086798297770376363),
            ("", "partitioning: hash_slots", 9898080705827949020),
            ("", "partitioning: {hash_slots: {slots: 64}}", 2561162996123198528),
            ("sloppy: true", "conflict: crdt", 13279896973528921868),
            ("linearizable: [l]", "conflict: vector_clock", 1182458577104918944),
        ] {
            let cluster =
                format!("replication: {{n: 1, {replication}}}, strategies: {{{strategies}}}");
            let file = format!("{{id: 1, data: d, {members}, cluster: {{{cluster}}}}}");
            assert_eq!(fingerprint(&config(&file)), expected, "{cluster}");
        }
    }

    #[test]
    fn an_address_may_change_but_not_on_one_node_alone() {
        let moved = config(&PLAIN.replace("127.0.0.1:3", "127.0.0.1:5"));
        assert_eq!(changes(&moved), None);
        assert_ne!(fingerprint(&config(PLAIN)), fingerprint(&moved));
    }

    #[test]
    fn whatever_decides_where_keys_lie_is_named_with_both_values() {
        let vnodes = "{strategies: {partitioning: {vnodes: {per_node: 7}}}}";
        for (changed, said) in [
            (with("{replication: {n: 2}}"), "`cluster.replication.n` was 3 and is 2"),
            (with("{replication: {sloppy: true}}"), "`sloppy` or `handoff: neighbour` was off and"),
            (with("{strategies: {handoff: neighbour}}"), "neighbour` was off and is on"),
            (with(vnodes), "\"per_node\":7"),
            (with("{strategies: {conflict: vector_clock}}"), "was lww and is vector_clock"),
            (with("{strategies: {conflict: {crdt: {type: g_counter}}}}"), "crdt of type g_counter"),
        ] {
            let found = changes(&changed).unwrap();
            assert!(found.contains(said), "{found}");
            assert!(!found.contains("; "), "one change alone: {found}");
            assert_ne!(fingerprint(&config(PLAIN)), fingerprint(&changed));
        }
    }

    #[test]
    fn members_are_described_with_what_is_special_about_them() {
        let third = "  - {id: 3, grpc: '127.0.0.1:5', http: '127.0.0.1:6', rack: b, weight: 2}\n";
        let layout = Layout::of(&config(&format!("{PLAIN}{third}")));
        assert_eq!(layout.describe_members(), "n1, n2, n3 (weight 2, rack b)");
        assert_eq!(layout.changes_since(&Layout::of(&config(PLAIN))), None);
    }

    #[test]
    fn limits_of_a_resolver_may_change() {
        let limited = |most: u32| {
            let conflict = format!("{{vector_clock: {{max_siblings: {most}}}}}");
            Layout::of(&with(&format!("{{strategies: {{conflict: {conflict}}}}}")))
        };
        assert_eq!(limited(7).changes_since(&limited(8)), None);
    }
}
