//! Facts that the files of a run hold only inside a text. Nothing else may take these apart.

use super::{FaultWindow, Measure, ProcessUse, Provenance, RunInfo};

impl Provenance {
    /// Whether the trials differ in when they synchronise.
    pub(crate) fn syncs_differ(&self) -> bool {
        self.durability.contains(" or ")
    }

    /// Whether some trial is known to acknowledge writes before it synchronises them. Of servers
    /// that ran already, that is not known.
    pub(crate) fn skips_syncs(&self) -> bool {
        let known = self.durability.trim_end_matches(", unknown of `servers`");
        !["always", "unknown"].contains(&known)
    }

    /// The type of the nodes' file system, if it keeps files only in memory.
    pub(crate) fn volatile_file_system(&self) -> Option<&str> {
        self.file_system.split(' ').next().filter(|it| ["tmpfs", "ramfs"].contains(it))
    }
}

impl RunInfo {
    /// Whether a setting of all trials has this value, which is not the default.
    pub(crate) fn is_set_to(&self, value: &str) -> bool {
        self.setup.contains(value)
    }
}

impl ProcessUse {
    /// The name of its node, without that of its program.
    pub(crate) fn node(&self) -> &str {
        self.name.split(' ').next().unwrap_or_default()
    }

    /// Whether it was found by its port, and not started by the experiment.
    pub(crate) fn is_foreign(&self) -> bool {
        self.name.ends_with(')')
    }
}

impl Measure {
    /// What [`Measure::noting`] has added, if its description has no `; ` of its own.
    pub(crate) fn remark(&self) -> Option<&str> {
        Some(self.about.split_once("; ")?.1)
    }
}

impl FaultWindow {
    /// `kill n3 (owner)` becomes `kill owner`: on another ring it is another node.
    pub(crate) fn name(&self) -> String {
        let mut words = vec![self.what.as_str()];
        for word in self.node.split(' ') {
            match word {
                "(owner)" | "(coordinator)" => {
                    words.pop();
                    words.push(word.trim_matches(['(', ')']));
                }
                _ => words.push(word),
            }
        }
        words.join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_policy_is_not_taken_for_a_lax_one() {
        for (durability, skips) in [
            ("always", false),
            ("unknown", false),
            ("always, unknown of `servers`", false),
            ("interval 100 ms", true),
            ("always or never, unknown of `servers`", true),
        ] {
            let provenance =
                Provenance { durability: durability.into(), ..crate::sample::info().provenance };
            assert_eq!(provenance.skips_syncs(), skips, "{durability}");
        }
    }
}
