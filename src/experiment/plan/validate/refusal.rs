//! Why a cell of the matrix cannot run.

use crate::common::error::SpecError;

/// An error, and what planning must know of its cause.
pub struct Refusal {
    pub error: SpecError,
    /// Another field does not fit the cell's faults. Cells with other faults may be fine, so the
    /// message must name the list.
    pub is_due_to_faults: bool,
}

impl Refusal {
    pub fn due_to_faults(error: SpecError) -> Refusal {
        Refusal { error, is_due_to_faults: true }
    }
}

impl From<SpecError> for Refusal {
    fn from(error: SpecError) -> Refusal {
        Refusal { error, is_due_to_faults: false }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::plan::matrix::plan_experiment;
    use crate::settings::parse::{Source, read_experiment};

    fn message(rest: &str, axes: &str) -> String {
        let faults = "faults: [slow: [pause: {node: 1, for_s: 1}]]";
        let text = format!("{{name: t, question: q, {rest}, matrix: {{{faults}, {axes}}}}}");
        let source = Source { file: "t.yaml".to_string(), text };
        let experiment = read_experiment(&source, &[]).unwrap();
        plan_experiment(&source, experiment, &[]).unwrap_err().message
    }

    #[test]
    fn a_list_of_faults_is_named_only_where_it_is_the_cause() {
        let closed = "load: {mode: closed, outstanding: 8}";
        for (rest, axes) in [
            (closed, "operations: [1000]"),
            ("load: {rate: 100}, measure: [gossip]", ""),
            ("load: {rate: 100}, answer: {lowest: moved_share}", ""),
            ("load: {rate: 100}, expect: [streamed_mib < 1]", ""),
        ] {
            let found = message(rest, axes);
            assert!(found.starts_with("with the faults `slow`, "), "{found}");
        }
        let found = message("load: {rate: 100, data_center: '`faults`'}", "");
        assert!(found.starts_with("found `faults`"), "{found}");
    }
}
