//! "Did you mean": the known name that is nearest to a wrong one.

use crate::text::excerpt;

/// The known name that is nearest to `found`, if one is near enough to be meant.
pub fn nearest<'a>(found: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let length = found.chars().count();
    let limit = (length / 3).max(2);
    known
        .into_iter()
        // A distance costs the product of both lengths.
        .filter(|name| name.chars().count().abs_diff(length) <= limit)
        .map(|name| (strsim::damerau_levenshtein(found, name), name))
        .filter(|(distance, name)| *distance <= limit && *distance < name.chars().count())
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, name)| name)
}

/// ``unknown field `quorm`, did you mean `quorum`? allowed: …``
pub fn unknown(what: &str, found: &str, allowed: &[&str]) -> String {
    let near = nearest(found, allowed.iter().copied())
        .map(|name| format!(", did you mean `{name}`?"))
        .unwrap_or_else(|| ";".to_string());
    let allowed = if allowed.is_empty() { "none".to_string() } else { allowed.join(", ") };
    format!("unknown {what} `{}`{near} allowed: {allowed}", excerpt(found))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_suggested_only_if_it_is_near() {
        let known = ["vnodes", "hash_slots", "latest", "a"];
        assert_eq!(nearest("vnode", known), Some("vnodes"));
        assert_eq!(nearest("hashslots", known), Some("hash_slots"));
        assert_eq!(nearest("latets", known), Some("latest"));
        assert_eq!(nearest("raft", known), None);
        assert_eq!(nearest("q", known), None, "one letter is not a misspelling of another");
    }

    #[test]
    fn where_no_field_is_known_none_is_allowed() {
        assert_eq!(unknown("field", "sync", &[]), "unknown field `sync`; allowed: none");
    }
}
