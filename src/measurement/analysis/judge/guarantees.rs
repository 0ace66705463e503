//! What a trial's settings guarantee, by the table in docs/concepts/consistency.md. If a metric
//! contradicts that, the store or the measurement is wrong.

use super::Judgement;
use super::hidden::may_forget;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::faults::Fault;
use quorate_report::metric::recorded::{
    BROKEN_LINEARIZABILITY, BROKEN_MONOTONIC_READS, BROKEN_MONOTONIC_WRITES,
    BROKEN_READ_YOUR_WRITES, BROKEN_WRITES_FOLLOW_READS, LOST_UPDATES, LOST_WRITES,
    STALE_READS_SHARE,
};
use quorate_report::record::Quantity;

/// The names of the metrics that must be 0 in this trial, and are not.
pub(super) fn contradicted(planned: &Planned, found: &Judgement) -> Vec<String> {
    let has_occurred = |of: &Quantity| {
        found.measures.iter().any(|it| it.name == of.name && it.value > 0.0)
            || *of == STALE_READS_SHARE && found.judged.stale_in_warm_up.is_some()
    };
    ruled_out(planned).into_iter().filter(has_occurred).map(|it| it.name.into()).collect()
}

/// Nothing for other stores and conflict strategies, and for faults outside the fault model.
fn ruled_out(planned: &Planned) -> Vec<Quantity> {
    let (cell, is_by_paxos) = (&planned.cell, planned.is_by_paxos());
    if planned.target.build().is_other()
        || !["lww", "vector_clock", "crdt"].contains(&planned.cluster.strategies.conflict.name())
        || planned.cluster.replication.sloppy && !is_by_paxos
        || planned.faults.iter().any(|it| matches!(it, Fault::Clock(_)))
        || may_forget(planned)
    {
        return Vec::new();
    }
    let keeps_order = !planned.is_by_clocks() || 2 * cell.w > cell.n;
    let is_fresh = keeps_order && planned.quorums_intersect().unwrap_or(cell.r + cell.w > cell.n);
    // Without timestamps, a delete removes only what its read has found.
    let deletes_all = is_fresh || planned.is_by_clocks() || !planned.removes_records();
    let by_quorums = [
        (STALE_READS_SHARE, is_fresh),
        (LOST_WRITES, keeps_order && deletes_all),
        (LOST_UPDATES, !planned.is_by_clocks()),
        (BROKEN_READ_YOUR_WRITES, is_fresh),
        (BROKEN_MONOTONIC_READS, false),
        (BROKEN_MONOTONIC_WRITES, false),
        (BROKEN_WRITES_FOLLOW_READS, false),
        (BROKEN_LINEARIZABILITY, false),
    ];
    by_quorums.into_iter().filter(|it| it.1 || is_by_paxos).map(|it| it.0).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_experiment::settings::parse::Source;

    #[test]
    fn only_what_the_settings_rule_out_is_a_contradiction() {
        let measures = [STALE_READS_SHARE, LOST_UPDATES].map(|it| it.of(1.0, 10)).into();
        let found = Judgement { measures, ..Judgement::default() };
        let [stale, lost] = [STALE_READS_SHARE.name, LOST_UPDATES.name];
        let kill = "faults: [kill: {node: 1, at_s: 1}]";
        for (settings, expected) in [
            ("", &[stale][..]),
            (kill, &[stale]),
            (&format!("{kill}, cluster: {{engine: memory}}"), &[]),
            ("cluster: {replication: {r: 1}}", &[]),
            ("cluster: {replication: {r: 3, w: 1}}", &[]),
            ("cluster: {replication: {sloppy: true}}", &[]),
            ("cluster: {replication: {r: 1}, strategies: {conflict: vector_clock}}", &[lost]),
            ("cluster: {replication: {linearizable: [user]}}", &[stale, lost]),
        ] {
            let text = format!("{{name: x, question: y, load: {{rate: 9}}, {settings}}}");
            let plan =
                quorate_experiment::plan::of_file(&Source { file: "x.yaml".to_string(), text });
            assert_eq!(contradicted(&plan.trials[0], &found), expected, "{settings}");
        }
    }

    #[test]
    fn a_delete_that_may_miss_a_write_is_no_contradiction() {
        let found = Judgement { measures: vec![LOST_WRITES.of(1.0, 10)], ..Judgement::default() };
        for (r, kind, is_ruled_out) in
            [(1, "delete", false), (2, "delete", true), (1, "update", true)]
        {
            let text = format!(
                "{{name: x, question: y, load: {{rate: 9}}, \
                 workload: {{base: a, proportions: {{read: 0.5, {kind}: 0.5}}}}, \
                 cluster: {{replication: {{r: {r}}}, strategies: {{conflict: vector_clock}}}}}}"
            );
            let plan =
                quorate_experiment::plan::of_file(&Source { file: "x.yaml".to_string(), text });
            assert_eq!(contradicted(&plan.trials[0], &found).len(), usize::from(is_ruled_out));
        }
    }
}
