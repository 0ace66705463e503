//! Parses the rows of a trace, without allocating.

use super::input::{self, Input};
use super::layout::{Column, Layout, NAMES};
use super::{Format, TimeUnit, Trace, operations, times};
use crate::error::WorkloadError;
use crate::stream::Kind;
use csv::ByteRecord;
use std::io::{self, Read, Take};

const DEFAULT_LIMIT: u64 = 10_000_000;
const DEFAULT_VALUE_SIZE: u32 = 100;
const DEFAULT_SCAN_LENGTH: u32 = 100;
/// The limit of a row, which a quote that is not closed soon reaches.
const ROW_BYTES: u64 = 1 << 20;
const BUFFER_BYTES: u64 = 64 << 10;
pub(crate) const SPACE: u8 = b' ';

/// One row, apart from its key.
#[derive(Clone, Copy, Debug)]
pub struct Row {
    pub kind: Kind,
    /// Seconds since the first row.
    pub at_s: Option<f64>,
    pub key_size: u32,
    pub value_size: u32,
    /// The traced cache did not have the key.
    pub is_miss: bool,
    /// 0: none.
    pub ttl_s: u32,
    pub scan_length: u32,
    /// How many requests it stands for.
    pub count: u64,
}

pub struct Rows {
    trace: Trace,
    pub layout: Layout,
    reader: csv::Reader<Take<Input>>,
    record: ByteRecord,
    spare: ByteRecord,
    /// The key of the last row.
    pub key: Vec<u8>,
    first_s: Option<f64>,
    /// The first time, if it is a number without a unit.
    first_number: Option<f64>,
    /// Comments and headers.
    skipped: u64,
    /// Requests until the limit.
    left: u64,
    /// The file goes on after the limit.
    pub has_more: bool,
}

/// Only line feeds end a record, so that line numbers are exact.
pub fn reader<R: Read>(separator: u8, input: R) -> csv::Reader<R> {
    let mut builder = csv::ReaderBuilder::new();
    builder.has_headers(false).flexible(true).buffer_capacity(BUFFER_BYTES as usize);
    builder.delimiter(separator).terminator(csv::Terminator::Any(b'\n')).from_reader(input)
}

/// Aligned columns have several spaces between them, which count as one separator.
pub(crate) fn drop_padding(separator: u8, record: &mut ByteRecord, spare: &mut ByteRecord) {
    if separator == SPACE {
        spare.clear();
        spare.extend(record.iter().filter(|it| !it.trim_ascii().is_empty()));
        spare.set_position(record.position().cloned());
        std::mem::swap(record, spare);
    }
}

/// The number of fields, without empty ones at the end.
pub fn width(record: &ByteRecord) -> usize {
    (0..record.len()).rfind(|at| !record[*at].trim_ascii().is_empty()).map_or(0, |at| at + 1)
}

/// Text from the file, for a message.
pub fn shown(text: &[u8]) -> String {
    let text = quorate_schema::text::excerpt(&String::from_utf8_lossy(text.trim_ascii()));
    format!("`{}`", text.replace(char::is_control, " "))
}

impl Rows {
    pub fn open(trace: &Trace) -> Result<Rows, WorkloadError> {
        let unreadable = |error| trace.error(None, format!("cannot read the trace: {error}"));
        let (head, mut input) = input::open(trace)?;
        let layout = Layout::detect(trace, &head)?;
        let mut titles = (&mut input).take(layout.skipped_bytes);
        io::copy(&mut titles, &mut io::sink()).map_err(unreadable)?;
        Ok(Rows {
            trace: trace.clone(),
            reader: reader(layout.separator, input.take(0)),
            layout,
            record: ByteRecord::new(),
            spare: ByteRecord::new(),
            key: Vec::new(),
            first_s: None,
            first_number: None,
            skipped: 0,
            left: trace.limit.unwrap_or(DEFAULT_LIMIT),
            has_more: false,
        })
    }

    /// The line on which the last row began.
    pub fn line(&self) -> usize {
        let inside = self.record.as_slice().iter().filter(|byte| **byte == b'\n').count();
        let counted = (self.reader.position().line() as usize).saturating_sub(1 + inside);
        let earliest = self.record.position().map_or(1, |it| it.line() as usize);
        self.layout.skipped_lines + counted.max(earliest)
    }

    pub fn error(&self, message: impl std::fmt::Display) -> WorkloadError {
        self.trace.error(Some(self.line()), message)
    }

    pub fn read(&mut self) -> Result<Option<Row>, WorkloadError> {
        while !self.has_more {
            let request = match self.read_record() {
                Ok(false) => break,
                Ok(true) if width(&self.record) == 0 => continue,
                read => read.and_then(|_| self.request()),
            };
            match request {
                Ok(None) => self.skipped += 1,
                _ if self.left == 0 => self.has_more = true,
                Err(message) => return Err(self.error(message)),
                Ok(Some(Row { count: 0, .. })) => {}
                Ok(Some(row)) => {
                    let count = row.count.min(self.left);
                    (self.left, self.has_more) = (self.left - count, count < row.count);
                    return Ok(Some(Row { count, ..row }));
                }
            }
        }
        Ok(None)
    }

    /// What was assumed about the rows so far.
    pub fn remarks(&self) -> impl Iterator<Item = String> {
        let first = self.first_number.filter(|_| self.layout.format != Format::Twitter);
        let unit = first.and_then(|it| TimeUnit::infer(it, it).ok());
        let unit = unit.map(|it| format!("no `time_unit`, so times are read as {}", it.words()));
        let count = self.skipped.saturating_sub(self.layout.header.is_some().into());
        let skipped = format!("{count} comments or repeated headers are skipped");
        unit.into_iter().chain((count > 0).then_some(skipped))
    }

    /// False at the end of the trace.
    fn read_record(&mut self) -> Result<bool, String> {
        let start = self.reader.position().byte();
        self.reader.get_mut().set_limit(ROW_BYTES + BUFFER_BYTES);
        let read = self.reader.read_byte_record(&mut self.record);
        let has_record = read.map_err(|error| format!("cannot read further: {error}"))?;
        let spans_lines = self.record.as_slice().contains(&b'\n');
        drop_padding(self.layout.separator, &mut self.record, &mut self.spare);
        if spans_lines {
            Err("found a quote that is not closed; allowed: quotes that close on their line".into())
        } else if self.reader.position().byte() - start > ROW_BYTES {
            Err(format!("found a row that is too long; allowed: at most {ROW_BYTES} bytes"))
        } else {
            Ok(has_record)
        }
    }

    /// None for a comment, and for the header, which concatenated files repeat.
    fn request(&mut self) -> Result<Option<Row>, String> {
        let (first, comments) = (&self.record[0], self.trace.comments);
        let is_marked = first.starts_with(b"#") && comments != Some(false);
        // It lacks the other columns.
        let is_prose = self.record.len() == 1 && self.layout.width > 1;
        if is_marked && (is_prose || comments == Some(true))
            || self.layout.header.as_ref() == Some(&self.record)
        {
            return Ok(None);
        } else if !is_marked {
            return self.parse().map(Some);
        }
        // A spreadsheet's `#N/A` in the first column is not a comment.
        let is_comment = first.starts_with(b"# ") || first == b"#" || width(&self.record) == 1;
        match self.parse() {
            Err(_) if is_comment => Ok(None),
            Err(message) => Err(message),
            Ok(_) => Err(format!(
                "found {}, which may be a request or a comment; allowed: with `trace.comments` \
                 set to `false` or `true`",
                shown(&self.record[0])
            )),
        }
    }

    fn parse(&mut self) -> Result<Row, String> {
        let Rows { layout, record, trace, key, first_number, .. } = self;
        let (found, expected) = (width(record), layout.width);
        // Twitter does not quote keys that contain commas.
        let is_bare = layout.format == Format::Twitter && layout.header.is_none();
        if if is_bare { record.len() < expected } else { found > expected } {
            let or = if is_bare {
                ", as in Twitter's format, or a header with `key` and `op`"
            } else {
                ""
            };
            return Err(format!("found {found} fields; allowed: {expected}{or}"));
        }
        let fields = Fields { layout, record, extra: found.saturating_sub(expected) };
        let kind = match layout.has(Column::Operation) {
            true => trace.kind(fields.text(Column::Operation)),
            false => Some(Kind::Read),
        };
        let kind = kind.ok_or_else(|| fields.refuse(Column::Operation, operations::ALLOWED))?;
        key.clear();
        key.extend_from_slice(fields.text(Column::Key));
        for part in record.iter().skip(2).take(fields.extra) {
            key.push(layout.separator);
            key.extend_from_slice(part);
        }
        if key.is_empty() {
            return Err(fields.refuse(Column::Key, "a key"));
        }
        let size = fields.number(Column::ValueSize)?;
        let is_write = matches!(kind, Kind::Update | Kind::Insert);
        let value_size = size.filter(|size| *size > 0 || is_write).unwrap_or(DEFAULT_VALUE_SIZE);
        let value_size = value_size.min(trace.max_value_size.unwrap_or(u32::MAX));
        let has_ttl = trace.ttl != Some(false) && (is_write || kind == Kind::ReadModifyWrite);
        // Redis reports -1 for a key that does not expire.
        let has_ttl = has_ttl && fields.text(Column::Ttl) != b"-1";
        let row = Row {
            kind,
            at_s: None,
            key_size: fields.number(Column::KeySize)?.unwrap_or(0),
            value_size: value_size.max(trace.min_value_size.unwrap_or(0)),
            is_miss: size == Some(0) && layout.format != Format::Csv,
            ttl_s: if has_ttl { fields.number(Column::Ttl)?.unwrap_or(0) } else { 0 },
            scan_length: fields.number(Column::ScanLength)?.unwrap_or(DEFAULT_SCAN_LENGTH).max(1),
            count: fields.number(Column::Count)?.unwrap_or(1).into(),
        };
        let Some(at_s) = fields.time_s(first_number)? else { return Ok(row) };
        Ok(Row { at_s: Some(at_s - *self.first_s.get_or_insert(at_s)), ..row })
    }
}

struct Fields<'a> {
    layout: &'a Layout,
    record: &'a ByteRecord,
    /// Fields after the second that are parts of the key.
    extra: usize,
}

impl Fields<'_> {
    /// Empty if the trace has no such column.
    fn text(&self, column: Column) -> &[u8] {
        let place = self.layout.places[column as usize];
        let field = place.and_then(|at| self.record.get(if at > 1 { at + self.extra } else { at }));
        field.unwrap_or_default().trim_ascii()
    }

    fn refuse(&self, column: Column, allowed: &str) -> String {
        let (name, found) = (NAMES[column as usize][0], shown(self.text(column)));
        format!("{name}: found {found}; allowed: {allowed}")
    }

    fn number(&self, column: Column) -> Result<Option<u32>, String> {
        let text = self.text(column);
        if text.is_empty() {
            return Ok(None);
        }
        // pandas writes `120.0` in a column with gaps.
        let digits = text.strip_suffix(b".0").unwrap_or(text);
        let number = digits.iter().try_fold(0_u32, |number, digit| {
            number.checked_mul(10)?.checked_add(char::from(*digit).to_digit(10)?)
        });
        number.map(Some).ok_or_else(|| self.refuse(column, "a whole number, 0 to 4294967295"))
    }

    fn time_s(&self, first: &mut Option<f64>) -> Result<Option<f64>, String> {
        if self.layout.places[Column::Time as usize].is_none() {
            return Ok(None);
        }
        let text = str::from_utf8(self.text(Column::Time)).unwrap_or_default();
        let has_decimal_comma = self.layout.separator == b';';
        let number = text.parse::<f64>().ok();
        let number =
            number.or_else(|| has_decimal_comma.then_some(text)?.replace(',', ".").parse().ok());
        let Some(number) = number.filter(|it| it.is_finite()) else {
            let refused =
                || self.refuse(Column::Time, "a number, or a time like 2025-01-31 09:30:00");
            return times::seconds(text).ok_or_else(refused).map(Some);
        };
        let stated = self.layout.time_unit.map(|unit| unit.to_seconds(number));
        if let Some(seconds) = stated.or_else(|| times::of_digits(text)) {
            return Ok(Some(seconds));
        }
        let unit = TimeUnit::infer(*first.get_or_insert(number), number).map_err(|doubt| {
            let (found, units) = (shown(text.as_bytes()), "s, ms, us, ns, 100ns or days");
            format!("time: found {found}, which {doubt}; allowed: with `trace.time_unit` {units}")
        })?;
        Ok(Some(unit.to_seconds(number)))
    }
}
