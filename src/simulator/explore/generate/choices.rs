//! Weaves key ranges, selectors, monitors, read repair and the bounds of scans into a scenario.

use super::Generator;
use crate::scenario::{Setup, Statement};
use quorate_api::Operation;
use serde_json::{Value, json};

/// Between the keys, at them, and far from them, so that all lie in one range or each in its own.
const SPLITS: [&str; 5] = [
    r#"["k1","k2","k3","k4"]"#,
    r#"["a","k","k15","k1a","k2","k3z","l","s"]"#,
    r#"["k2"]"#,
    r#"["x","y","z"]"#,
    "[]",
];

impl Generator {
    pub fn add_choices(&mut self, setup: &mut Setup) {
        let has_partitioning = setup.get("partitioning").is_some();
        let mut set = |name: &str, value: &str| setup.0.push((name.to_string(), value.to_string()));
        if !has_partitioning && self.chance(40) {
            set("partitioning", "ranges");
            set("partitioning.splits", self.pick(&SPLITS));
        }
        if self.chance(40) {
            set("selection", self.pick(&["local_first", "random", "random", "c3", "c3"]));
        }
        if self.chance(25) {
            set("read_repair", self.pick(&["background", "none"]));
        }
        let mut body = std::mem::take(&mut self.body);
        for statement in &mut body {
            if let Statement::Request(request) = statement
                && let Operation::Scan(scan) = &mut request.operation
                && self.chance(25)
            {
                scan.start = self.pick(&["", "k1", "k15", "k2"]).into();
                scan.end = self.pick(&["", "k2", "k3", "k35", "l"]).into();
            }
        }
        self.body = body;
    }

    /// Sometimes puts a strategy with messages or timers of its own in the place of the drawn one.
    pub fn add_probes(&mut self, setup: &mut Setup) {
        let mut choose = |family: &str, name: &str, settings: Value| {
            setup.choose_named(family, name, settings.as_object().cloned().unwrap_or_default());
        };
        if self.chance(20) {
            let settings = json!({
                "period_ms": 100,
                "ping_timeout_ms": 40,
                "helpers": self.pick(&[0, 1, 3]),
                "suspicion_periods": self.pick(&[4, 8]),
                "round_robin": self.chance(70),
                "lifeguard": self.chance(50),
                "silence_ms": self.pick(&[1_000, 30_000]),
            });
            choose("detection", "swim", settings);
        } else if self.chance(12) {
            let (margin_ms, window) = (self.pick(&[300, 900]), self.pick(&[1, 32]));
            let settings = json!({"interval_ms": 100, "margin_ms": margin_ms, "window": window});
            choose("detection", "nfd_e", settings);
        }
        if self.chance(12) {
            let percentile = self.pick(&[1, 50, 95]);
            choose("selection", "hedged", json!({"percentile": percentile, "window": 10}));
        } else if self.chance(12) {
            choose("selection", "two_choices", json!({"probes": self.pick(&[0, 1, 3])}));
        }
    }
}
