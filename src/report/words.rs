//! Pieces of sentences.

/// A sentence names this many items and counts the rest.
const SHOWN: usize = 3;

pub(crate) fn first_few(all: &[String]) -> String {
    match all.len().saturating_sub(SHOWN) {
        0 => all.join("; "),
        more => format!("{}; and {more} more", all[..SHOWN].join("; ")),
    }
}

/// `a`, `a and b`, `a, b and c`.
pub(crate) fn list(all: impl IntoIterator<Item = impl ToString>) -> String {
    match &Vec::from_iter(all.into_iter().map(|it| it.to_string()))[..] {
        [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        short => short.concat(),
    }
}

/// The name of a choice within a sentence. One of several words is quoted, to show where it ends:
/// `hash_slots slots 256, balance all`. A quorum such as R=2 W=2 needs no quotes.
pub(crate) fn quoted(name: &str) -> String {
    let is_plain = !name.contains(' ') || name.split(' ').all(|it| it.contains('='));
    if is_plain { name.to_string() } else { format!("`{name}`") }
}

/// The text with its first letter in upper case, unless it begins with a name such as `p99` or
/// `ycsb_a`.
pub(crate) fn sentence_case(text: &str) -> String {
    let first = text.split(' ').next().unwrap_or_default();
    if first.contains(|it: char| it.is_ascii_digit() || it == '_') {
        return text.into();
    }
    let mut letters = text.chars();
    letters.next().map_or(String::new(), |first| first.to_uppercase().chain(letters).collect())
}

/// What stands before `allowed:` where a name is wrong.
pub(crate) fn did_you_mean<'a>(found: &str, known: impl Iterator<Item = &'a str>) -> String {
    let known: Vec<&str> = known.collect();
    let longer = || known.iter().copied().find(|name| found.len() > 3 && name.contains(found));
    let near = quorate_schema::nearest(found, known.iter().copied()).or_else(longer);
    near.map_or(";".to_string(), |name| format!(", did you mean `{name}`?"))
}
