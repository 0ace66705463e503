//! What operators are told about the racks of the members.

use quorate_protocol::topology::ClusterState;
use quorate_strategies::{Member, NodeId};

/// So many members are named in a warning.
const NAMED: usize = 6;

/// The members whose rack or data centre changes in this epoch, as they will be.
pub(crate) fn relocated(state: &ClusterState) -> impl Iterator<Item = &Member> {
    let differs = |new: &&Member| state.members.iter().any(|old| old.id == new.id && old != *new);
    state.next.iter().flatten().filter(differs)
}

/// Whether ranges move among the same members.
pub(crate) fn is_rebalancing(report: &crate::inbox::Report) -> bool {
    report.members.next.as_ref() == Some(&report.members.members)
        && report.agreement.as_ref().is_some_and(|it| it.next_placement.is_some())
}

/// A warning for each data centre in which only some members have a rack after a change. It is a
/// sentence without its subject, which is the newest member that has one.
pub fn missing_racks(before: &[Member], after: &[Member]) -> Vec<(NodeId, String)> {
    let mut racked = Vec::from_iter(after.iter().filter(|it| !it.rack.is_empty()));
    let age = |it: &Member| (before.iter().any(|old| old.id == it.id), u64::MAX - it.id.0);
    racked.sort_by_cached_key(|it| (&it.data_center, age(it)));
    racked.dedup_by_key(|it| &it.data_center);
    let warning = |subject: &Member| {
        let others = after.iter().filter(|it| it.data_center == subject.data_center);
        let ids = Vec::from_iter(others.filter(|it| it.rack.is_empty()).map(|it| it.id));
        let list = |suffix: &str, comma: &str| {
            let named = ids.iter().take(NAMED).map(|id| format!("{id}{suffix}"));
            let more = (ids.len() > NAMED).then(|| "…".to_string());
            Vec::from_iter(named.chain(more)).join(comma)
        };
        let text = format!(
            "has a rack, unlike {}. Members without one count as a separate rack, wherever they \
             run, so one failure can take several replicas of a key. Run \
             `quorate cluster set rack={}`",
            list("", ", "),
            list(":RACK", ",")
        );
        (!ids.is_empty()).then_some((subject.id, text))
    };
    racked.into_iter().filter_map(warning).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(places: &[(&str, &str)]) -> Vec<Member> {
        let member = |(id, (center, rack)): (u64, &(&str, &str))| Member {
            data_center: center.to_string(),
            rack: rack.to_string(),
            ..Member::new(NodeId(id))
        };
        (1..).zip(places).map(member).collect()
    }

    #[test]
    fn one_member_warns_for_each_data_centre_where_only_some_have_a_rack() {
        let subjects = |before: &[Member], after: &[Member]| {
            Vec::from_iter(missing_racks(before, after).into_iter().map(|it| it.0.0))
        };
        let apart = members(&[("east", "a"), ("east", "b"), ("west", ""), ("west", "")]);
        assert!(subjects(&apart, &apart).is_empty());
        let mixed = members(&[("e", "a"), ("e", "b"), ("e", ""), ("w", ""), ("w", "a"), ("w", "")]);
        assert_eq!(subjects(&mixed, &mixed), [2, 5]);
        assert_eq!(subjects(&mixed[1..], &mixed), [1, 5], "a node that joins says it in its log");
        assert!(missing_racks(&mixed, &mixed)[1].1.ends_with("set rack=n4:RACK,n6:RACK`"));
    }
}
