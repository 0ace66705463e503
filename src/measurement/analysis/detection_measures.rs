//! The metrics of failure detection, for simulated nodes and real processes alike.

use super::detection::DetectionResults;
use quorate_experiment::plan::{Planned, roles};
use quorate_experiment::settings::faults::Fault;
use quorate_report::metric::recorded::{
    DETECTED_BY_ALL_S, HEALTHY_PEER_MISTAKES, LASTING_MISTAKES, MISTAKE_DURATION_S,
    MISTAKES_PER_PEER_HOUR, UNENDED_MISTAKES,
};
use quorate_report::record::Measure;

const US_PER_HOUR: f64 = 3.6e9;

/// For this long after a restart, marking the node as down is a late detection, not a mistake.
pub fn grace_us(planned: &Planned) -> u64 {
    10 * 1_000 * u64::from(planned.cluster.timing.heartbeat_interval_ms)
}

/// Detection time with its closed form, mistakes and their duration.
pub fn detection(results: &DetectionResults, planned: &Planned) -> Vec<Measure> {
    let mut measures = results.death_measures(planned);
    measures.extend(DETECTED_BY_ALL_S.mean(&results.by_all_s));
    measures.extend(results.first_detection());
    let heartbeat_s = planned.cluster.timing.heartbeat_interval_ms as f64 / 1e3;
    // To take a restarted node back so late is a mistake, too.
    let [heard_s, unheard_s] = [&results.heard_s, &results.unheard_s]
        .map(|all| Vec::from_iter(all.iter().copied().filter(|it| *it > 10.0 * heartbeat_s)));
    let mistakes = results.mistakes + (heard_s.len() + unheard_s.len()) as u64;
    let watched_hours = results.watched_us as f64 / US_PER_HOUR;
    if watched_hours > 0.0 {
        let rate = mistakes as f64 / watched_hours;
        let measure = MISTAKES_PER_PEER_HOUR.of(rate, mistakes);
        measures.push(measure.noting("the samples are mistakes"));
    }
    // It takes a heartbeat to end a mistake, so one young one by chance is no sign that they last.
    let mut durations_s = [&results.mistake_durations_s[..], &heard_s].concat();
    let longest_s = durations_s.iter().copied().fold(0.0, f64::max);
    let only_deaths = planned.faults.iter().all(|it| matches!(it, Fault::Kill(_) | Fault::Stop(_)));
    if let [one_s] = Vec::from_iter(results.cut_off_s.iter().filter(|it| **it > longest_s))[..] {
        durations_s.extend((only_deaths && *one_s < 3.0 * heartbeat_s).then_some(one_s));
    }
    measures.extend(MISTAKE_DURATION_S.mean(&durations_s));
    let mut cut_off_s = [&results.cut_off_s[..], &unheard_s].concat();
    // Where mistakes come and go all the time, the end of a trial always meets a few.
    if only_deaths && 10 * cut_off_s.len() <= durations_s.len() {
        cut_off_s.retain(|it| *it >= 3.0 * heartbeat_s);
    }
    measures.push(UNENDED_MISTAKES.outlasting(MISTAKE_DURATION_S, &cut_off_s, &durations_s));
    let lasting = cut_off_s.iter().filter(|it| **it > (10.0 * heartbeat_s).max(2.0 * longest_s));
    measures.push(LASTING_MISTAKES.of(lasting.count() as f64, cut_off_s.len() as u64));
    measures.extend(healthy_peer_mistakes(results, planned));
    measures
}

/// To mark a slow node as down may be right. To mark a healthy one because of it is not.
fn healthy_peer_mistakes(results: &DetectionResults, planned: &Planned) -> Option<Measure> {
    let faults = roles::cast(&planned.faults, planned);
    let named = |it: &Fault| it.nodes().into_iter().flat_map(|(_, node)| node.ids());
    let ends = |it: &&Fault| matches!(it, Fault::Kill(_) | Fault::Stop(_) | Fault::Leave(_));
    faults.iter().filter(|it| !ends(it)).flat_map(named).next()?;
    let faulty = Vec::from_iter(faults.iter().flat_map(named));
    let count = results.downs.iter().filter(|(.., peer)| !faulty.contains(peer)).count();
    Some(HEALTHY_PEER_MISTAKES.of(count as f64, results.downs.len() as u64))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_experiment::settings::parse::Source;
    use quorate_strategies::NodeId;

    #[test]
    fn a_mistake_about_a_node_that_a_fault_names_is_not_about_a_healthy_peer() {
        let mut results = DetectionResults::default();
        results.downs.extend([1, 2, 3, 3].map(|peer| (1.0, NodeId(4), NodeId(peer))));
        let count = |more: &str| {
            let text = format!(
                "{{name: x, question: y, backend: simulation, load: {{rate: 9}}, \
                 cluster: {{nodes: 5}}, faults: [kill: {{node: 1, at_s: 1}}, {more}]}}"
            );
            let plan =
                quorate_experiment::plan::of_file(&Source { file: "x.yaml".to_string(), text });
            healthy_peer_mistakes(&results, &plan.trials[0]).map(|it| it.value)
        };
        let links = ["link: {node: 2, loss: 0.5, at_s: 0}", "link: {loss: 0.5, at_s: 0}"];
        assert_eq!(links.map(count), [Some(2.0), None]);
    }
}
