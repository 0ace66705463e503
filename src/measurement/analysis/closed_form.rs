//! The detection time that a failure detector's settings predict.
//!
//! The time from a node's death until another node notices it is, on average,
//!
//! ```text
//!   T_D = S − η/2 − η·p/(1−p) + d
//! ```
//!
//! * S: the silence after which the detector takes a node for down
//! * η: the interval of heartbeats; the last one left η/2 before the death, on average
//! * p: the probability that a heartbeat is lost; p/(1−p) in a row are lost before the death
//! * d: the mean delay of a message
//!
//! For `heartbeat`, S is the timeout. For `phi_accrual` with exponential intervals, a suspicion of
//! φ needs S = φ · ln 10 · η/(1−p).
//!
//! The formula assumes learned intervals without a cap or a floor, so `max_interval_ms` must not
//! apply. It leaves out the time until the detector next runs, half of its interval on average.

use quorate_experiment::plan::Planned;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::spec::Backend;
use quorate_simulator::Link;
use std::f64::consts::LN_10;

/// The mean detection time in seconds, and where it comes from. None where no form is known.
/// Between real processes on one machine nothing is lost and the way is short beside an interval.
pub fn detection_s(planned: &Planned) -> Option<(f64, &'static str)> {
    if !planned.faults.iter().all(|it| matches!(it, Fault::Kill(_) | Fault::Stop(_))) {
        return None;
    }
    let (loss, delay_s) = match planned.backend {
        Backend::Processes => (0.0, 0.0),
        Backend::Simulation => loss_and_delay_s(&planned.network)?,
    };
    let interval_s = f64::from(planned.cluster.timing.heartbeat_interval_ms) / 1e3;
    let kept = 1.0 - loss;
    let detection = &planned.cluster.strategies.detection;
    let number = |name: &str| detection.settings().get(name)?.as_f64();
    let (silence_s, source) = match detection.name() {
        "heartbeat" => (
            number("down_after_ms")? / 1e3,
            "timeout − interval/2 − interval·p/(1−p) + mean delay, with loss p (Chen, Toueg and \
             Aguilera 2002)",
        ),
        "phi_accrual" if detection.settings().get("distribution")? == "exponential" => (
            number("threshold")? * LN_10 * interval_s / kept,
            "threshold·2.3026·interval/(1−p) − interval/2 − interval·p/(1−p) + mean delay, with \
             loss p (exponential form of Hayashibara et al. 2004)",
        ),
        _ => return None,
    };
    if let Some((least_ms, most_ms)) = number("min_interval_ms").zip(number("max_interval_ms")) {
        // This share of the gaps is longer than the cap.
        let capped = loss.powf((most_ms / 1e3 / interval_s).floor());
        (least_ms / 1e3 <= interval_s && capped < 0.02).then_some(())?;
    }
    let unheard_s = interval_s / 2.0 + interval_s * loss / kept;
    // So many observers take the node for dead before it is. The measure leaves them out.
    let mistaken = loss.powf((silence_s / interval_s).floor());
    (mistaken < 0.03).then_some((silence_s - unheard_s + delay_s, source))
}

/// None of a link on which heartbeats do not travel alone.
fn loss_and_delay_s(link: &Link) -> Option<(f64, f64)> {
    let plain = link.duplicate == 0.0 && link.bytes_per_s.is_none() && link.loss < 1.0;
    Some((link.loss, link.delay.mean_us().filter(|_| plain)? / 1e6))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use quorate_experiment::settings::parse::Source;

    #[test]
    fn there_is_no_closed_form_where_observers_err_or_pause() {
        let has_form = |more: &str| {
            let text = format!(
                "{{name: x, question: y, backend: simulation, load: {{rate: 9}}, \
                 cluster: {{strategies: {{detection: heartbeat}}}}, {more}}}"
            );
            let source = Source { file: "x.yaml".to_string(), text };
            let plan = quorate_experiment::plan::of_file(&source);
            super::detection_s(&plan.trials[0]).is_some()
        };
        let pause = "faults: [pause: {node: 1, every_s: 2, for_s: 1, jitter_s: 0.2}]";
        let all = ["network: {loss: 0.1}", "network: {loss: 0.7}", pause];
        assert_eq!(all.map(has_form), [true, false, false]);
    }
}
