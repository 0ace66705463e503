//! Who gets a name that both a built-in strategy and one of another crate have.
//!
//! Other crates could register every name that 0.3.0 did not have. So their entry takes the place
//! of any *newer* built-in one. Where a name says what stored data means, a newer built-in is
//! written as `quorate.NAME`, which no entry can be called. Thus neither of the two ever opens a
//! folder, joins a cluster or routes a request of the other. A built-in one that has lost its place
//! is still there under that name.

use super::installed;
use crate::Family;

/// The built-in strategies of 0.3.0. These lists never change.
const OF_0_3_0: [(&str, &[&str]); 7] = [
    ("partitioning", &["vnodes", "hash_slots", "ranges"]),
    ("conflict", &["lww", "vector_clock", "crdt"]),
    ("compaction", &["leveled", "size_tiered", "lazy_leveled", "time_window", "unified"]),
    ("detection", &["heartbeat", "phi_accrual"]),
    ("handoff", &["coordinator", "neighbour", "none"]),
    ("repair", &["merkle", "none"]),
    ("selection", &["nearest", "local_first", "random", "c3"]),
];

const MARK: &str = "quorate.";

/// Whether a built-in strategy of this name yields to another crate's. A default never does.
pub(crate) fn yields<F: Family>(name: &str) -> bool {
    let is_old = OF_0_3_0.iter().any(|it| it.0 == F::NAME && it.1.contains(&name));
    crate::registry::any::FAMILIES.contains(&F::NAME) && !is_old && name != F::DEFAULT
}

/// The name of one of this program's strategies in data folders and between nodes.
pub fn written_name<F: Family>(name: &str) -> String {
    let is_marked = yields::<F>(name) && !installed::is_added(F::NAME, name);
    if is_marked { marked(plain(name)) } else { name.to_string() }
}

/// The name that no other crate can take from a built-in strategy.
pub fn marked(name: &str) -> String {
    format!("{MARK}{name}")
}

/// The name without its mark.
pub(crate) fn plain(written: &str) -> &str {
    written.strip_prefix(MARK).unwrap_or(written)
}

/// The JSON of a written choice, with the name that users know.
pub fn unmarked(json: &str) -> String {
    match json.split_once('"') {
        Some((head @ ("" | "{"), rest)) => format!("{head}\"{}", plain(rest)),
        _ => json.to_string(),
    }
}

/// Why this program cannot work with what was written under this name.
pub(crate) fn why_lacking<F: Family>(written: &str) -> Option<String> {
    let (kind, name) = (F::KIND, plain(written));
    let own = F::entries().iter().find(|it| it.name == name).map(|it| written_name::<F>(it.name));
    let which = match own {
        _ if !crate::registry::is_snake_case(name) => return None,
        _ if installed::displaced::<F>().any(|it| it.name == written) => return None,
        Some(own) if own == written => return None,
        Some(_) if name == written => " of another crate, and this program has the built-in one",
        Some(_) => " that is built in, and this program has another crate's in its place",
        None => ", which this program lacks",
    };
    Some(format!(
        "needs the {kind} `{name}`{which}; use a binary that was built with it, such as that of \
         its nodes, or give its Python file to `--python` or `quorate.strategies.load`"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::registry::AnyChoice;
    use crate::{Conflict, Partitioning};

    #[test]
    fn the_names_of_0_3_0_are_all_there() {
        let all = AnyChoice::all();
        for (family, names) in OF_0_3_0 {
            let has = |name| all.iter().any(|it| (it.family(), it.name()) == (family, name));
            assert!(names.iter().copied().all(has), "{family}");
        }
    }

    #[test]
    fn a_newer_built_in_reads_only_what_it_has_written() {
        let written = ["vnodes", "maglev"].map(written_name::<Partitioning>);
        assert_eq!(written, ["vnodes", "quorate.maglev"]);
        assert!(written.iter().all(|it| why_lacking::<Partitioning>(it).is_none()));
        let said = why_lacking::<Partitioning>("maglev").unwrap_or_default();
        assert!(said.contains("`maglev` of another crate"), "{said}");
        assert_eq!(
            unmarked(r#"{"quorate.maglev":{"a":"quorate.b"}}"#),
            r#"{"maglev":{"a":"quorate.b"}}"#
        );
    }

    #[test]
    fn no_resolver_needs_a_mark() {
        let newer = Conflict::entries().iter().find(|it| yields::<Conflict>(it.name));
        let advice = "write it by `written_name` in shared settings, keyspaces and backups";
        assert_eq!(newer.map(|it| it.name), None, "{advice}");
    }
}
