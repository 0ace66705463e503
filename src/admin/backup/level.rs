//! Which level a backup needs to see every acknowledged write.

use crate::cluster::guarantees::Basis;
use crate::transfer::Session;
use quorate_api::Level;
use quorate_api::guarantees::Guarantees;
use std::collections::BTreeSet;

/// The guarantees of the keyspaces in a backup, also at their earlier write levels. None: the
/// members do not tell them.
pub struct Covered(Option<Vec<Guarantees>>);

impl Covered {
    pub fn of(session: &Session, prefix: &str) -> Covered {
        let basis = session.runtime.block_on(Basis::of(&session.client));
        Covered(basis.map(|basis| {
            let mut all = under(prefix, &basis.guarantees());
            let mut earlier = basis.earlier.clone();
            earlier.retain(|old| all.iter().any(|it| it.keyspace.as_ref() == Some(&old.name)));
            all.extend(earlier.iter().flat_map(|it| basis.guarantees_of(it)));
            all
        }))
    }

    /// The lowest level from `quorum` on that misses no more than `all` does.
    pub fn level(&self) -> Level {
        let visible = || self.0.iter().flatten().filter(|it| it.is_fresh_at(Level::All));
        let mut lower = [Level::Quorum, Level::EachQuorum].into_iter();
        lower.find(|level| visible().all(|it| it.is_fresh_at(*level))).unwrap_or(Level::All)
    }

    /// What a backup at this level may miss, in one sentence for each keyspace.
    pub fn warnings(&self, level: Level) -> Vec<String> {
        let Some(all) = &self.0 else {
            let why = "the members do not all report their write levels";
            return vec![format!("level {level} may miss acknowledged writes: {why}")];
        };
        let sentence = |weak: &Guarantees| {
            let cure = match weak.is_fresh_at(Level::All) {
                true => format!("`--level {}` does not", self.level()),
                false => "run `quorate cluster repair` first".to_string(),
            };
            format!("level {level} may miss acknowledged writes in {}; {cure}", weak.subject())
        };
        let weak = all.iter().filter(|it| !it.is_fresh_at(level));
        BTreeSet::from_iter(weak.map(sentence)).into_iter().collect()
    }
}

/// Those that can have keys with this prefix.
fn under(prefix: &str, all: &[Guarantees]) -> Vec<Guarantees> {
    let outer = all.iter().filter(|it| prefix.starts_with(&it.prefix));
    let inner = all.iter().filter(|it| it.prefix.starts_with(prefix) && it.prefix != prefix);
    outer.max_by_key(|it| it.prefix.len()).into_iter().chain(inner).cloned().collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use Level::*;
    use quorate_api::guarantees::{self, Defaults};
    use quorate_api::keyspace::Keyspace;
    use quorate_strategies::{Choice, Topology};

    fn covered(n: &str, defaults: Defaults, prefix: &str) -> Covered {
        let mut logs = Keyspace::new("logs", "log:");
        logs.w = Some(One);
        let (members, factor) = (Topology::first(7, 1).members, n.parse().unwrap());
        let all = guarantees::of(&[logs], &Choice::default(), &factor, &members, &[defaults]);
        Covered(Some(under(prefix, &all)))
    }

    #[test]
    fn the_default_level_is_the_lowest_that_needs_no_warning() {
        for (n, w, prefix, level) in [
            ("3", Quorum, "user:", Quorum),
            ("3", All, "user:", Quorum),
            ("3", Quorum, "", All),
            ("3", Quorum, "log:7", All),
            ("5", Two, "user:", All),
            ("a:3,b:3", LocalQuorum, "user:", EachQuorum),
            ("a:3,b:3", EachQuorum, "user:", Quorum),
            ("a:3,b:3", LocalOne, "user:", All),
        ] {
            let covered = covered(n, Defaults::new(Quorum, w, false), prefix);
            assert_eq!(covered.level(), level, "{n} {w} {prefix}");
            assert!(covered.warnings(level).is_empty());
            assert_eq!(covered.warnings(Quorum).is_empty(), level == Quorum);
        }
    }

    #[test]
    fn it_warns_where_no_level_helps() {
        for covered in [covered("3", Defaults::new(Quorum, Quorum, true), "user:"), Covered(None)] {
            assert_eq!((covered.level(), covered.warnings(All).len()), (Quorum, 1));
        }
    }
}
