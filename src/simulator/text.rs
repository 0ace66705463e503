//! Instants of virtual time, and hints for misspelt names.

pub use quorate_faults::duration::{DURATION, format_duration, parse_duration};
use quorate_schema::nearest;

/// Whole microseconds as milliseconds with three decimals: instants of virtual time.
pub(crate) fn format_ms(us: i64) -> String {
    let (sign, us) = (if us < 0 { "-" } else { "" }, us.unsigned_abs());
    format!("{sign}{}.{:03}", us / 1_000, us % 1_000)
}

/// A hint for an unknown name, to be followed by what is allowed. Empty where none is near.
pub(super) fn did_you_mean(found: &str, known: &[&str]) -> String {
    let near = nearest(found, known.iter().copied());
    near.map_or(String::new(), |near| format!("did you mean `{near}`? "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instants_have_three_decimals() {
        assert_eq!([0, 1_050, -2].map(format_ms), ["0.000", "1.050", "-0.002"]);
    }
}
