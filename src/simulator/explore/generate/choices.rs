//! Weaves key ranges, replica selection, read repair and the bounds of scans into a scenario.

use super::Generator;
use crate::scenario::{Setup, Statement};
use quorate_api::Operation;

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
}
