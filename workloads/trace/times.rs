//! Times in a trace, as logs and databases write them, and the units of those that are numbers.

use super::TimeUnit;
use std::ops::Range;
use std::sync::LazyLock;
use time::format_description::well_known::{Iso8601, Rfc2822, Rfc3339};
use time::format_description::{OwnedFormatItem, parse_owned};
use time::{OffsetDateTime, PrimitiveDateTime, Time};

/// `01/02/2025` is not among them, because it does not tell the day from the month.
const DATES: [&str; 4] = [
    "[year]-[month]-[day][first [T][ ]]",
    "[year]/[month]/[day] ",
    "[day].[month].[year] ",
    "[day]/[month repr:short case_sensitive:false]/[year]:",
];
const CLOCK: &str =
    "[hour padding:none]:[minute][optional [:[second][optional [[first [.][,]][subsecond]]]]]";
const ZONE: &str = "[optional [ ]][optional [[offset_hour sign:mandatory][optional [:]]\
                    [optional [[offset_minute]]]]]";
const UNITS: [(&str, f64); 5] = [("ns", 1e9), ("us", 1e6), ("µs", 1e6), ("ms", 1e3), ("s", 1.0)];
/// The years 1992 to 2103 as a Unix time.
const UNIX_S: Range<f64> = 7e8..4.2e9;
/// The years 2000 to 2049 as the day numbers of a spreadsheet.
const DAY_NUMBERS: Range<f64> = 36_526.0..54_789.0;

impl TimeUnit {
    pub(super) fn to_seconds(self, number: f64) -> f64 {
        match self {
            TimeUnit::S => number,
            TimeUnit::Ms => number / 1e3,
            TimeUnit::Us => number / 1e6,
            TimeUnit::Ns => number / 1e9,
            TimeUnit::Ticks => number / 1e7,
            TimeUnit::Days => number * 86_400.0,
        }
    }

    pub(super) fn words(self) -> &'static str {
        match self {
            TimeUnit::S => "seconds",
            TimeUnit::Ms => "milliseconds",
            TimeUnit::Us => "microseconds",
            TimeUnit::Ns => "nanoseconds",
            TimeUnit::Ticks => "ticks",
            TimeUnit::Days => "days",
        }
    }

    /// The unit of a column that names none, by its first number. `now` is the number at hand.
    ///
    /// # Errors
    /// Why the unit is in doubt.
    pub(super) fn infer(first: f64, now: f64) -> Result<TimeUnit, &'static str> {
        if DAY_NUMBERS.contains(&first) && now.fract() != 0.0 {
            return Err("may be seconds, or a spreadsheet's day number");
        } else if first < UNIX_S.start {
            return Ok(TimeUnit::S);
        }
        let mut units = [TimeUnit::S, TimeUnit::Ms, TimeUnit::Us, TimeUnit::Ns].into_iter();
        let unit = units.find(|it| UNIX_S.contains(&it.to_seconds(first)));
        unit.ok_or("is no Unix time, so its unit is unknown")
    }
}

/// Seconds since 1970 of `20250131093055`, which would be no Unix time in any unit.
pub(crate) fn of_digits(text: &str) -> Option<f64> {
    static FORMAT: LazyLock<OwnedFormatItem> = LazyLock::new(|| {
        format("[year][month][day][hour][minute][second][optional [[first [.][,]][subsecond]]]")
    });
    let is_date = text.split(['.', ',']).next()?.len() == 14;
    let time = PrimitiveDateTime::parse(is_date.then_some(text)?, &*FORMAT).ok()?;
    Some((time.assume_utc() - OffsetDateTime::UNIX_EPOCH).as_seconds_f64())
}

fn format(description: &str) -> OwnedFormatItem {
    parse_owned::<2>(description).expect("the descriptions are valid")
}

/// Seconds since 1970, since midnight, or of a duration such as `15ms`.
pub fn seconds(text: &str) -> Option<f64> {
    static OF_DAY: LazyLock<OwnedFormatItem> = LazyLock::new(|| format(CLOCK));
    let text = text.trim_matches(['[', ']']);
    let duration = |(unit, per_s): &(&str, f64)| {
        let number: f64 = text.strip_suffix(unit)?.trim_end().parse().ok()?;
        number.is_finite().then_some(number / per_s)
    };
    let since = || match Time::parse(text, &*OF_DAY) {
        Ok(time) => Some(time - Time::MIDNIGHT),
        Err(_) => Some(date(text)? - OffsetDateTime::UNIX_EPOCH),
    };
    UNITS.iter().find_map(duration).or_else(|| Some(since()?.as_seconds_f64()))
}

/// Without a zone it is in UTC.
fn date(text: &str) -> Option<OffsetDateTime> {
    static FORMATS: LazyLock<[OwnedFormatItem; 4]> =
        LazyLock::new(|| DATES.map(|date| format(&format!("{date}{CLOCK}{ZONE}"))));
    let bare =
        ["UTC", "GMT", "Z"].iter().find_map(|it| text.strip_suffix(it)).unwrap_or(text).trim_end();
    let parse = |format: &OwnedFormatItem| {
        let zoned = OffsetDateTime::parse(bare, format).ok();
        zoned.or_else(|| Some(PrimitiveDateTime::parse(bare, format).ok()?.assume_utc()))
    };
    (OffsetDateTime::parse(text, &Rfc3339).ok())
        .or_else(|| OffsetDateTime::parse(&format!("{text}Z"), &Rfc3339).ok())
        .or_else(|| FORMATS.iter().find_map(parse))
        .or_else(|| OffsetDateTime::parse(text, &Rfc2822).ok())
        .or_else(|| OffsetDateTime::parse(text, &Iso8601::PARSING).ok())
}
