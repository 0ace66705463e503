//! Keeps programs that do not know the partitioner's state from acting on the wrong owners.
//!
//! Those of 0.3.0 compute the placement from the members alone. For requests, that costs a hop. But
//! their `cluster can-stop` and `recover` would call a loss of nodes harmless that is not.

use quorate_api::cluster::{Features, Hello};
use quorate_api::order::Order;
use quorate_api::placement::REBALANCING;

const WHY: &str = "this program is too old to see who owns the ranges since the rebalance; use \
                   `cluster can-stop`, `plan` and `recover` of the nodes' release";

fn is_misled(known: &Features, own: &Hello) -> bool {
    !known.contains(REBALANCING) && own.placement_states().iter().any(|it| !it.is_empty())
}

/// Refuses a recovery whose cost the caller has computed wrongly.
pub fn check(order: &Order, known: &Features, own: &Hello) -> Result<(), String> {
    let is_blind = matches!(order, Order::Recover { .. }) && is_misled(known, own);
    if is_blind { Err(WHY.to_string()) } else { Ok(()) }
}

/// Their `status` shows the warning. Only their `can-stop` reads `why_not_serving`, and says no.
pub fn warn(mut own: Hello, known: &Features) -> Hello {
    let is_misled = is_misled(known, &own);
    if let Some(node) = own.node.as_mut().filter(|_| is_misled) {
        node.warnings.push(format!("says that {WHY}"));
        node.why_not_serving.get_or_insert_with(|| format!("unknown, because {WHY}"));
    }
    own
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_api::Level;
    use quorate_api::cluster::NodeInfo;
    use quorate_api::factor::Factor;
    use quorate_api::guarantees::Defaults;
    use serde_json::{Value, json};

    #[test]
    fn only_an_older_caller_of_a_rebalanced_cluster_is_stopped() {
        let stops = |placement: Value, known: &Features| {
            let agreement = json!({
                "id": 1, "revision": 1, "fingerprint": 1, "features": [], "placement": placement,
                "settings": {
                    "replicas": 3, "partitioning": "ranges", "conflict": "lww", "linearizable": [],
                },
            });
            let mut own = Hello::new(Some(serde_json::from_value(agreement).unwrap()));
            let defaults = Defaults::new(Level::One, Level::One, false);
            own.node = Some(NodeInfo::new(String::new(), defaults).into());
            assert_eq!(check(&Order::AdmitDisks, known, &own), Ok(()));
            let recover = Order::Recover { lost: Default::default(), factor: Factor::Total(3) };
            let refuses = check(&recover, known, &own).is_err();
            let node = warn(own, known).node.unwrap();
            [refuses, !node.warnings.is_empty(), node.why_not_serving.is_some()]
        };
        let (older, present) = (Features::new(), Hello::new(None).features);
        assert_eq!(stops(json!({"": "AAAA"}), &older), [true; 3]);
        assert_eq!(stops(json!({"": "AAAA"}), &present), [false; 3]);
        assert_eq!(stops(json!({}), &older), [false; 3]);
    }
}
