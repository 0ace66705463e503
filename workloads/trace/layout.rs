//! Finds a trace's separator, header and columns.

use super::rows::{SPACE, drop_padding, reader, shown, width};
use super::{Format, TimeUnit, Trace};
use crate::error::WorkloadError;
use csv::ByteRecord;

#[derive(Clone, Copy, Debug)]
pub enum Column {
    Time,
    Key,
    KeySize,
    ValueSize,
    Operation,
    Ttl,
    Count,
    ScanLength,
}

/// The names of each [`Column`]. An earlier name is preferred.
pub const NAMES: [&[&str]; 8] = [
    &["time", "timestamp", "op_time", "ts", "date_time", "unix_time"],
    &["key", "anonymized_key", "object_id", "obj_id"],
    &["key_size", "key_length", "key_len"],
    &["value_size", "size", "value_length", "value_len", "obj_size", "bytes"],
    &["op", "operation", "command", "cmd", "method", "op_type", "operation_type", "request_type"],
    &["ttl", "ttl_s"],
    &["op_count"],
    &["scan_length"],
];

type Places = [Option<usize>; NAMES.len()];

const TWITTER: Places = [Some(0), Some(1), Some(2), Some(3), Some(5), Some(6), None, None];
/// What CacheLib assumes without a header.
const META: Places = [None, Some(0), Some(4), Some(2), Some(1), Some(5), Some(3), None];
const UNITS: [(&[&str], TimeUnit); 4] = [
    (&["s", "sec", "secs", "seconds"], TimeUnit::S),
    (&["ms", "msec", "millis", "milliseconds"], TimeUnit::Ms),
    (&["us", "µs", "usec", "micros", "microseconds"], TimeUnit::Us),
    (&["ns", "nsec", "nanos", "nanoseconds"], TimeUnit::Ns),
];
/// The most lines that may precede the header.
const TITLE_LINES: usize = 100;
const SEPARATORS: &[u8] = b",;\t|";

pub struct Layout {
    pub format: Format,
    pub separator: u8,
    pub places: Places,
    /// The number of columns.
    pub width: usize,
    pub header: Option<ByteRecord>,
    /// If the settings or the header name it.
    pub time_unit: Option<TimeUnit>,
    /// The lines and bytes before the header, or before the first row if there is none.
    pub skipped_lines: usize,
    pub skipped_bytes: u64,
}

/// `Value Size`, `valueSize` and `value_size` are one name.
fn plain(name: &[u8]) -> String {
    String::from_utf8_lossy(name).to_lowercase().replace(|c: char| !c.is_alphanumeric(), "")
}

/// One of the first lines, split at one of the separators.
struct Line<'a> {
    /// The lines and bytes before it.
    at: usize,
    offset: u64,
    text: &'a [u8],
    separator: u8,
    row: ByteRecord,
    names: Vec<String>,
}

fn lines<'a>(head: &'a [u8], separators: &[u8]) -> Vec<Line<'a>> {
    let (mut all, mut offset) = (Vec::new(), 0);
    for (at, text) in head.split_inclusive(|byte| *byte == b'\n').enumerate().take(TITLE_LINES) {
        for &separator in separators {
            let mut row =
                reader(separator, text).into_byte_records().flatten().next().unwrap_or_default();
            drop_padding(separator, &mut row, &mut ByteRecord::new());
            all.push(Line {
                at,
                offset,
                text,
                separator,
                names: row.iter().map(plain).collect(),
                row,
            });
        }
        offset += text.len() as u64;
    }
    all
}

impl Line<'_> {
    fn is_operation(&self, trace: &Trace, at: usize) -> bool {
        self.row.get(at).and_then(|it| trace.kind(it.trim_ascii())).is_some()
    }

    /// The format without a header in which it is a request. A damaged first row must give an
    /// error, and not pass for a title.
    fn bare_format(&self, trace: &Trace) -> Option<(Format, Places, usize)> {
        let numbers = self.names.iter().filter(|it| it.parse::<u64>().is_ok()).count();
        let is_twitter =
            numbers >= 4 && width(&self.row) >= 6 || numbers > 0 && self.is_operation(trace, 5);
        match trace.format {
            Some(Format::Meta) if self.is_operation(trace, 1) || numbers >= 3 => {
                Some((Format::Meta, META, 6))
            }
            None | Some(Format::Twitter) if is_twitter => Some((Format::Twitter, TWITTER, 7)),
            _ => None,
        }
    }

    /// Whether it has a field for most columns of a later row, unlike a title.
    fn may_head(&self, row: &Line<'_>) -> bool {
        let fields = self.names.iter().filter(|it| !it.is_empty()).count();
        self.at < row.at && self.separator == row.separator && 2 * fields > width(&row.row)
    }
}

impl Layout {
    pub(crate) fn detect(trace: &Trace, head: &[u8]) -> Result<Layout, WorkloadError> {
        let known = NAMES.map(|names| names[0]);
        if let Some(name) = trace.columns.keys().find(|name| !known.contains(&name.as_str())) {
            return Err(trace.error(None, quorate_schema::unknown("column", name, &known)));
        }
        // Titles and names of columns have spaces too, so these come last, and need a clear header.
        Layout::among(trace, &lines(head, SEPARATORS)).or_else(|error| {
            let mut lines = lines(head, &[SPACE]);
            lines.retain(|it| !it.text.iter().any(|byte| SEPARATORS.contains(byte)));
            let is_header = |line: &Line<'_>| {
                let places = find(trace, &line.names).0;
                places[Column::Key as usize].is_some() && places.iter().flatten().count() > 1
            };
            if lines.iter().any(is_header) { Layout::among(trace, &lines) } else { Err(error) }
        })
    }

    fn among(trace: &Trace, lines: &[Line<'_>]) -> Result<Layout, WorkloadError> {
        let has =
            |line: &Line<'_>, column: Column| find(trace, &line.names).0[column as usize].is_some();
        let mut unknown_header = None;
        for line in lines {
            if has(line, Column::Key) && has(line, Column::Operation) {
                return Layout::under(trace, line);
            }
            let Some(format) = line.bare_format(trace) else { continue };
            // Only `format` makes the order of columns count for more than their names.
            unknown_header = lines.iter().rfind(|it| trace.format.is_none() && it.may_head(line));
            if unknown_header.is_none() {
                return Ok(Layout::at(trace, line, format));
            }
            break;
        }
        let known = |line: &&Line<'_>| {
            (find(trace, &line.names).0.iter().flatten().count(), line.row.len())
        };
        if let Some(header) = lines.iter().rev().filter(|it| has(it, Column::Key)).max_by_key(known)
            && !lines
                .iter()
                .any(|it| it.may_head(header) && width(&it.row) >= width(&header.row).max(2))
        {
            return Layout::of_reads(trace, header, lines);
        }
        let first = || lines.iter().find(|it| !it.text.trim_ascii().is_empty());
        let line =
            unknown_header.or_else(first).ok_or_else(|| trace.error(None, "the trace is empty"))?;
        let message = format!(
            "found {}; allowed: a header with the column `key`, or with one that `trace.columns` \
             maps, as in `{{key: item}}`; or Twitter's seven columns without a header. Commas, \
             semicolons, tabs, `|` or, under a header, spaces separate them",
            shown(line.text)
        );
        Err(trace.error(Some(line.at + 1), message))
    }

    fn at(
        trace: &Trace,
        line: &Line<'_>,
        (format, places, width): (Format, Places, usize),
    ) -> Layout {
        Layout {
            format,
            separator: line.separator,
            places,
            width,
            header: None,
            time_unit: trace.time_unit,
            skipped_lines: line.at,
            skipped_bytes: line.offset,
        }
    }

    fn under(trace: &Trace, header: &Line<'_>) -> Result<Layout, WorkloadError> {
        let (places, time_unit) = find(trace, &header.names);
        check_header(trace, &header.names, &places)
            .map_err(|it| trace.error(Some(header.at + 1), it))?;
        let format = trace.format.unwrap_or(match places {
            TWITTER => Format::Twitter,
            _ if places[Column::Count as usize].is_some() => Format::Meta,
            _ => Format::Csv,
        });
        Ok(Layout {
            header: Some(header.row.clone()),
            time_unit: trace.time_unit.or(time_unit),
            ..Layout::at(trace, header, (format, places, header.row.len()))
        })
    }

    /// Under a header without `op` all rows are reads, unless another column has operations.
    fn of_reads(
        trace: &Trace,
        header: &Line<'_>,
        lines: &[Line<'_>],
    ) -> Result<Layout, WorkloadError> {
        let layout = Layout::under(trace, header)?;
        let rows = lines.iter().filter(|it| header.may_head(it) && width(&it.row) > 1);
        let has_operations = |at: &usize| {
            2 * rows.clone().filter(|it| it.is_operation(trace, *at)).count() > rows.clone().count()
        };
        let Some(at) = layout.unused().find(has_operations) else { return Ok(layout) };
        let message = format!(
            "found operations in the column {}; allowed: in `op`, or in the column that \
             `trace.columns.op` names",
            shown(&header.row[at])
        );
        Err(trace.error(Some(header.at + 1), message))
    }

    pub fn has(&self, column: Column) -> bool {
        self.places[column as usize].is_some()
    }

    fn unused(&self) -> impl Iterator<Item = usize> {
        (0..self.width).filter(|at| !self.places.contains(&Some(*at)))
    }

    /// What was assumed, and what has no effect.
    pub fn remarks(&self) -> impl Iterator<Item = String> {
        let names = self.unused().filter_map(|at| self.header.as_ref()?.get(at));
        let ignored = Vec::from_iter(names.filter(|it| !it.trim_ascii().is_empty()).map(shown));
        let has_skipped = self.header.is_none() && self.skipped_lines > 0;
        let all = [
            (!self.has(Column::Operation)).then(|| "no `op` column, so all rows are reads".into()),
            has_skipped.then(|| format!("read from line {} on", self.skipped_lines + 1)),
            (!ignored.is_empty()).then(|| format!("ignored columns: {}", ignored.join(", "))),
        ];
        all.into_iter().flatten()
    }
}

/// Where a header has each column, and the unit in a name such as `time_ms`.
fn find(trace: &Trace, header: &[String]) -> (Places, Option<TimeUnit>) {
    let place = |name: &str| header.iter().position(|it| *it == plain(name.as_bytes()));
    let mut places = NAMES.map(|names| match trace.columns.get(names[0]) {
        Some(own) => place(own),
        None => names.iter().find_map(|name| place(name)),
    });
    let time = &mut places[Column::Time as usize];
    for (suffix, unit) in UNITS.iter().flat_map(|(all, unit)| all.iter().map(|it| (it, *unit))) {
        let mut names = NAMES[Column::Time as usize].iter();
        let found = names.find_map(|name| place(&format!("{name}{suffix}")));
        if found.is_some() && time.or(found) == found {
            *time = found;
            return (places, Some(unit));
        }
    }
    // The last word of a mapped name, as in `Sent (ms)`.
    let own = trace.columns.get(NAMES[Column::Time as usize][0]).map(|it| it.to_lowercase());
    let words = own.iter().flat_map(|it| it.split(|c: char| !c.is_alphanumeric()));
    let last = words.filter(|it| !it.is_empty()).skip(1).last().unwrap_or_default();
    (places, UNITS.iter().find(|(all, _)| all.contains(&last)).map(|it| it.1))
}

fn check_header(trace: &Trace, header: &[String], places: &Places) -> Result<(), String> {
    if let Some(name) = trace.columns.values().find(|it| !header.contains(&plain(it.as_bytes()))) {
        return Err(format!("the header lacks `{name}`, which `trace.columns` names"));
    }
    match places.iter().flatten().find(|at| header[**at + 1..].contains(&header[**at])) {
        Some(at) => Err(format!("found the column `{}` twice; allowed: once", header[*at])),
        None => Ok(()),
    }
}
