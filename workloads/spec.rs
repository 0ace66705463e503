//! The description of a workload, with YCSB's defaults.

use crate::distribution::{Distribution, HotRanges, Zipfian};
use crate::keys::InsertOrder;
use crate::lengths::Lengths;
use crate::load::Overrides;
use crate::size::Size;
use crate::trace::Trace;
use crate::ycsb::ClientSettings;
use quorate_schema::{OutOfRange, check_as};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The longest name of a key, in bytes: what a node takes by default.
pub(crate) const KEY_BYTES: usize = 256;
/// The digits of a 64-bit number and a sign, which follow the prefix.
const NUMBER_BYTES: usize = 20;
/// The largest record, in bytes: what a node takes by default.
const RECORD_BYTES: u64 = 1 << 20;

/// A workload, complete and checked.
///
/// It is read from YAML as a name (`a`), a path (`mine.yaml`), or a map whose silent fields hold
/// YCSB's defaults, or those of its `base` ([`crate::Overrides`]). Whoever changes a field
/// afterwards calls [`Workload::validate`] again.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(into = "Overrides")]
pub struct Workload {
    /// For reports; of a built-in workload `ycsb_a` to `ycsb_f`.
    pub name: String,
    /// Records that the loading phase writes (YCSB `recordcount`), 1 to 2^53.
    pub record_count: u64,
    /// How many operations the run is expected to have (YCSB `operationcount`). Nothing stops
    /// there: it sizes the key space of `zipfian` where the workload inserts.
    pub operation_count: u64,
    /// Fields of a record (`fieldcount`), at least 1.
    pub field_count: u32,
    /// Bytes of a field (`fieldlength`), at least 1; the most where lengths differ.
    pub field_length: u32,
    /// `minfieldlength`, for lengths that differ.
    pub min_field_length: u32,
    /// `fieldlengthdistribution`.
    pub field_length_distribution: FieldLengths,
    pub update: Update,
    /// `readallfields`; only `true` is possible, because a read returns the whole value.
    pub read_all_fields: bool,
    pub proportions: Proportions,
    /// Which records are touched (`requestdistribution`).
    pub request_distribution: Distribution,
    /// `insertorder`.
    pub insert_order: InsertOrder,
    pub scan_length: ScanLength,
    /// What every key begins with.
    pub key_prefix: String,
    /// Seconds until the popular records are others.
    pub popular_for_s: Option<f64>,
    /// Time to live of what the operations write.
    pub ttl_s: Option<f64>,
    /// What changes during a run, in the order of time.
    pub later: Vec<Later>,
    /// Bytes per key. Zeros pad the number after the prefix; a longer key is not cut.
    pub key_size: Option<Size>,
    /// Bytes per value. Replaces all settings of fields.
    pub value_size: Option<Size>,
    /// Bytes per field (`fieldlengthhistogram`). Replaces `field_length` and its distribution.
    pub field_size: Option<Size>,
    /// Records per scan. Replaces `scan_length`.
    pub scan_size: Option<Size>,
    /// Minimum digits of the number in a key (`zeropadding`).
    pub zero_padding: Option<u32>,
    /// Number of the first loaded record (`insertstart`). Default: 0.
    pub first_record: Option<u64>,
    /// Number of the first inserted record, if it does not directly follow the loaded ones.
    pub first_insert: Option<u64>,
    /// Inserts fill blocks of `record_count` numbers that begin this far apart, which leaves room
    /// for other clients. Default: no gaps.
    pub insert_stride: Option<u64>,
    /// Key ranges of unequal popularity, as in `mixgraph`. Replaces `request_distribution`.
    pub hot_ranges: Option<HotRanges>,
    /// The load and the limits that a YCSB file sets.
    pub client: Option<ClientSettings>,
    /// Recorded requests to replay. The other fields then summarise them.
    pub trace: Option<Trace>,
}

/// From some moment of the run on, another mix or other popular records. What is absent stays as it
/// was.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Later {
    /// Seconds since the measured phase began.
    #[schemars(range(min = 0, max = 86_400))]
    pub from_s: f64,
    /// The new mix.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proportions: Option<Proportions>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_distribution: Option<Distribution>,
}

/// How the lengths of fields are spread, from `min_field_length` to `field_length`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum FieldLengths {
    /// All have `field_length`.
    #[default]
    Constant,
    Uniform,
    /// Short ones are the most frequent: the minimum plus a Zipf rank, as in YCSB.
    Zipfian,
}

/// What an update writes, a real choice where the store has no fields.
///
/// A record is one value of `field_count * field_length` bytes: 1,000 by default. YCSB's client
/// sends 100 bytes for an update, one field of ten. With `field`, an update writes these
/// `field_length` bytes as the key's **whole** value: the volume of writes is YCSB's, but a record
/// that was updated is one field long from then on, and reads of it return a tenth. With `record`,
/// reads stay as large as YCSB's and writes grow tenfold, which is what a fieldless store would
/// write if its client patched the field by reading the record first. Neither is the other; a
/// comparison states which one it used. With `field_count: 1` the two are the same and nothing is
/// distorted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Update {
    /// One field, which replaces the record.
    Field,
    /// The default; keeps the record size independent of the update rate.
    #[default]
    Record,
}

/// The part that each kind of operation has, 0 to 1; together 1.
///
/// In YAML the map replaces the whole mix: an operation that it does not name has no part.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Proportions {
    #[schemars(range(min = 0, max = 1))]
    #[serde(default)]
    pub read: f64,
    #[schemars(range(min = 0, max = 1))]
    #[serde(default)]
    pub update: f64,
    #[schemars(range(min = 0, max = 1))]
    #[serde(default)]
    pub insert: f64,
    #[schemars(range(min = 0, max = 1))]
    #[serde(default)]
    pub scan: f64,
    /// A read and then an update of the same key, timed as one.
    #[schemars(range(min = 0, max = 1))]
    #[serde(default)]
    pub read_modify_write: f64,
    /// Not in YCSB. Deleted keys can still be selected: reads find nothing, and updates recreate
    /// them.
    #[schemars(range(min = 0, max = 1))]
    #[serde(default)]
    pub delete: f64,
}

/// `CoreWorkload`: `readproportion` 0.95, `updateproportion` 0.05.
impl Default for Proportions {
    fn default() -> Self {
        Proportions {
            read: 0.95,
            update: 0.05,
            insert: 0.0,
            scan: 0.0,
            read_modify_write: 0.0,
            delete: 0.0,
        }
    }
}

impl Proportions {
    /// Names and parts, in the order in which YCSB adds them to its chooser.
    pub fn named(&self) -> [(&'static str, f64); 6] {
        [
            ("read", self.read),
            ("update", self.update),
            ("insert", self.insert),
            ("scan", self.scan),
            ("read_modify_write", self.read_modify_write),
            ("delete", self.delete),
        ]
    }

    pub fn sum(&self) -> f64 {
        self.named().iter().map(|(_, part)| part).sum()
    }

    /// Refuses infinity by its name: JSON, in which schemas think, has no word for it.
    fn finite(&self) -> Result<(), OutOfRange> {
        let unusual = self.named().into_iter().find(|(_, part)| !part.is_finite());
        unusual.map_or(Ok(()), |(name, part)| {
            Err(OutOfRange::new(format!("proportions.{name}"), part, "0 to 1"))
        })
    }

    fn validate(&self) -> Result<(), OutOfRange> {
        let sum = self.sum();
        let found = format!("{} with the sum {sum}", self.parts());
        let allowed = "parts whose sum is 1; a matrix takes whole mixes, as in \
                       `workload.proportions: [{read: 1}, {read: 0.9, update: 0.1}]`";
        require("proportions", found, (sum - 1.0).abs() <= 1e-6, allowed)
    }

    /// `read 0.5, update 0.5`: the parts that are not zero.
    fn parts(&self) -> String {
        let parts = self.named().into_iter().filter(|(_, part)| *part > 0.0);
        let parts: Vec<String> = parts.map(|(name, part)| format!("{name} {part}")).collect();
        if parts.is_empty() { "empty".to_string() } else { parts.join(", ") }
    }
}

/// Records per scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ScanLength {
    /// `minscanlength`, at least 1.
    #[schemars(range(min = 1))]
    pub min: u32,
    /// `maxscanlength`, included.
    #[schemars(range(min = 1))]
    pub max: u32,
    /// `scanlengthdistribution`.
    pub distribution: ScanLengthDistribution,
}

impl Default for ScanLength {
    fn default() -> Self {
        ScanLength { min: 1, max: 1_000, distribution: ScanLengthDistribution::Uniform }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ScanLengthDistribution {
    #[default]
    Uniform,
    /// Short scans are the most frequent, by Gray's Zipf with theta 0.99.
    Zipfian,
}

/// The defaults of `CoreWorkload` and, for the two counts, of YCSB's workload files. But see
/// [`Update`].
impl Default for Workload {
    fn default() -> Self {
        Workload {
            name: "custom".to_string(),
            record_count: 1_000,
            operation_count: 1_000,
            field_count: 10,
            field_length: 100,
            min_field_length: 1,
            field_length_distribution: FieldLengths::Constant,
            update: Update::default(),
            read_all_fields: true,
            proportions: Proportions::default(),
            request_distribution: Distribution::default(),
            insert_order: InsertOrder::default(),
            scan_length: ScanLength::default(),
            key_prefix: "user".to_string(),
            popular_for_s: None,
            ttl_s: None,
            later: Vec::new(),
            key_size: None,
            value_size: None,
            field_size: None,
            scan_size: None,
            zero_padding: None,
            first_record: None,
            first_insert: None,
            insert_stride: None,
            hot_ranges: None,
            client: None,
            trace: None,
        }
    }
}

impl Workload {
    /// Bytes of the value that the loading phase and an insert write; the most where lengths
    /// differ.
    pub fn record_bytes(&self) -> usize {
        self.fields() as usize * self.field_bounds()[1] as usize
    }

    /// A value that `value_size` describes is one field.
    pub(crate) fn fields(&self) -> u32 {
        if self.value_size.is_some() { 1 } else { self.field_count }
    }

    fn field_bounds(&self) -> [u32; 2] {
        let size = self.value_size.as_ref().or(self.field_size.as_ref());
        size.map_or_else(
            || match self.field_length_distribution {
                FieldLengths::Constant => [self.field_length; 2],
                _ => [self.min_field_length, self.field_length],
            },
            Size::bounds,
        )
    }

    /// The mean bytes of a loaded key and of its value, from a sample.
    pub fn mean_sizes(&self) -> [f64; 2] {
        const SAMPLE: u64 = 256;
        let (mut names, lengths) = (self.key_names(), Lengths::new(self));
        let numbers = (0..SAMPLE).map(|at| at * self.record_count / SAMPLE);
        let keys: usize = numbers.clone().map(|number| names.name(number).len()).sum();
        let values: usize = numbers.map(|number| self.loaded_bytes(&lengths, 0, number)).sum();
        [keys, values].map(|total| total as f64 / SAMPLE as f64)
    }

    /// Bytes of the longest key that a trace, `key_size` or `zero_padding` asks for.
    pub fn padded_key_bytes(&self) -> usize {
        let traced = self.trace.iter().flat_map(|it| &it.index.keys).map(|key| key.size);
        let sizes = traced.chain(self.key_size.as_ref().map(|size| size.bounds()[1]));
        let padded = self.key_prefix.len() + self.zero_padding.unwrap_or(0) as usize;
        padded.max(sizes.max().unwrap_or(0) as usize)
    }

    /// Bytes of the smallest value.
    pub fn least_bytes(&self) -> usize {
        self.fields() as usize * self.field_bounds()[0] as usize
    }

    /// The largest share that operations of a kind ever have.
    pub fn share(&self, part: impl Fn(&Proportions) -> f64) -> f64 {
        let later = self.later.iter().filter_map(|later| later.proportions.as_ref());
        later.chain([&self.proportions]).map(part).fold(0.0, f64::max)
    }

    /// Bytes of the value that an update writes: one field or the record ([`Update`]).
    pub fn update_bytes(&self) -> usize {
        match self.update {
            Update::Field => self.field_bounds()[1] as usize,
            Update::Record => self.record_bytes(),
        }
    }

    /// Whether records are shorter after a run, because updates have left one field of them.
    pub fn shrinks_records(&self) -> bool {
        self.update_bytes() < self.record_bytes()
            && self.share(|it| it.update + it.read_modify_write) > 0.0
    }

    /// Inserts that a run of `operation_count` operations is expected to make.
    pub(crate) fn expected_inserts(&self) -> u64 {
        (self.operation_count as f64 * self.share(|it| it.insert)) as u64
    }

    /// Whether the run adds records, so that streams must share their [`crate::Inserts`].
    pub fn inserts(&self) -> bool {
        self.share(|it| it.insert) > 0.0
    }

    /// Every field within its limits, or the first that is not.
    pub fn validate(&self) -> Result<(), OutOfRange> {
        self.proportions.finite()?;
        check_as::<Overrides>(self)?;
        if self.trace.is_some() {
            return Ok(());
        }
        self.validate_sizes()?;
        self.validate_distributions()?;
        let whole = "true, because a read returns the whole value";
        require("read_all_fields", self.read_all_fields, self.read_all_fields, whole)?;
        self.proportions.validate()?;
        self.validate_later()?;
        let ScanLength { min, max, .. } = self.scan_length;
        require("scan_length.max", max, max >= min, format!("at least scan_length.min, {min}"))
    }

    fn validate_distributions(&self) -> Result<(), OutOfRange> {
        let usual = Workload::default();
        let lengths =
            |it: &Workload| (it.field_length, it.min_field_length, it.field_length_distribution);
        let has_lengths = lengths(self) != lengths(&usual);
        let has_count = ![1, usual.field_count].contains(&self.field_count);
        let has_fields = has_lengths || has_count || self.field_size.is_some();
        let per_field = RECORD_BYTES / u64::from(self.field_count);
        let has_scans = self.scan_length != usual.scan_length;
        let alone = |field, other: Option<&str>| match other {
            Some(other) => require(field, format!("set beside {other}"), false, "only one of them"),
            None => Ok(()),
        };
        for (field, size, limit, replaced) in [
            ("key_size", &self.key_size, KEY_BYTES as u64, None),
            ("value_size", &self.value_size, RECORD_BYTES, has_fields.then_some("field settings")),
            ("field_size", &self.field_size, per_field, has_lengths.then_some("field lengths")),
            ("scan_size", &self.scan_size, u32::MAX.into(), has_scans.then_some("`scan_length`")),
        ] {
            if let Some(size) = size {
                alone(field, replaced)?;
                size.validate(field, limit)?;
            }
        }
        let Some(ranges) = &self.hot_ranges else { return Ok(()) };
        let is_skewed = self.request_distribution != usual.request_distribution;
        alone("hot_ranges", is_skewed.then_some("`request_distribution`"))?;
        ranges.validate()
    }

    fn validate_later(&self) -> Result<(), OutOfRange> {
        let mut before_s = 0.0;
        for (index, later) in self.later.iter().enumerate() {
            let block = format!("later[{index}]");
            let Later { from_s, proportions, .. } = later;
            let in_order = *from_s >= before_s;
            let allowed = format!("{before_s} or later: entries must be in time order");
            require("from_s", from_s, in_order, allowed).map_err(|it| it.within(&block))?;
            let mix = proportions.map_or(Ok(()), |mix| mix.finite().and_then(|()| mix.validate()));
            mix.map_err(|it| it.within(&block))?;
            before_s = *from_s;
        }
        Ok(())
    }

    fn validate_sizes(&self) -> Result<(), OutOfRange> {
        let bytes = u64::from(self.field_count) * u64::from(self.field_length);
        let found = format!("{} with a field_count of {}", self.field_length, self.field_count);
        let allowed = format!("a record of at most {RECORD_BYTES} bytes");
        require("field_length", found, bytes <= RECORD_BYTES, allowed)?;
        let (min, max) = (self.min_field_length, self.field_length);
        let allowed = format!("at most field_length, {max}");
        let differ = self.field_length_distribution != FieldLengths::Constant;
        require("min_field_length", min, !differ || min <= max, allowed)?;
        let longest = KEY_BYTES - NUMBER_BYTES;
        let found = format!("{} bytes long", self.key_prefix.len());
        let allowed = format!("at most {longest} bytes, so that a key has at most {KEY_BYTES}");
        require("key_prefix", found, self.key_prefix.len() <= longest, allowed)?;
        let (digits, room) = (self.zero_padding.unwrap_or(0), KEY_BYTES - self.key_prefix.len());
        let allowed = format!("at most {room}, so that a key has at most {KEY_BYTES} bytes");
        require("zero_padding", digits, digits as usize <= room, allowed)
    }
}

fn require(
    field: &'static str,
    found: impl fmt::Display,
    holds: bool,
    allowed: impl Into<String>,
) -> Result<(), OutOfRange> {
    if holds {
        return Ok(());
    }
    Err(OutOfRange::new(field, found, allowed))
}

/// `ycsb_a: read 0.5, update 0.5 of 1000 records of 1000 B by zipfian`.
impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(trace) = &self.trace {
            return write!(f, "{}: {}", self.name, trace.summary());
        }
        write!(f, "{}: {}", self.name, self.proportions.parts())?;
        write!(f, " of {} records of {} B", self.record_count, self.record_bytes())?;
        if self.update_bytes() != self.record_bytes() {
            write!(f, " (updates of {} B)", self.update_bytes())?;
        }
        match self.request_distribution {
            _ if self.hot_ranges.is_some() => write!(f, " by hot ranges"),
            Distribution::Zipfian(Zipfian::Ycsb) => write!(f, " by zipfian (ycsb)"),
            Distribution::Zipfian(Zipfian::Exact { theta }) => {
                write!(f, " by zipfian (exact, theta {theta})")
            }
            other => write!(f, " by {}", other.name()),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    /// The message about a default workload after `change`.
    fn refused(change: impl FnOnce(&mut Workload)) -> String {
        let mut workload = Workload::default();
        change(&mut workload);
        workload.validate().unwrap_err().to_string()
    }

    #[test]
    fn the_defaults_are_ycsbs_but_for_the_update() {
        let workload = Workload { update: Update::Field, ..Workload::default() };
        workload.validate().unwrap();
        assert_eq!((workload.record_bytes(), workload.update_bytes()), (1_000, 100));
        assert_eq!(workload.request_distribution, Distribution::Uniform);
        let shown = workload.to_string();
        assert_eq!(
            shown,
            "custom: read 0.95, update 0.05 of 1000 records of 1000 B (updates of 100 B) by uniform"
        );
    }

    #[test]
    fn an_update_writes_a_field_or_the_record() {
        let mut workload = Workload::default();
        assert_eq!(workload.update_bytes(), 1_000);
        workload.field_count = 1;
        assert_eq!((workload.record_bytes(), workload.update_bytes()), (100, 100));
    }

    #[test]
    fn counts_and_sizes_have_limits() {
        assert_eq!(
            refused(|workload| workload.record_count = 0),
            "`record_count` is 0; allowed: 1 to 9007199254740992"
        );
        assert!(
            refused(|workload| workload.operation_count = 0).contains("`operation_count` is 0")
        );
        assert!(refused(|workload| workload.field_count = 0).contains("`field_count` is 0"));
        assert!(refused(|workload| workload.field_length = 0).contains("`field_length` is 0"));
        let error = refused(|workload| workload.field_length = 104_858);
        assert_eq!(
            error,
            "`field_length` is 104858 with a field_count of 10; \
             allowed: a record of at most 1048576 bytes"
        );
        let error = refused(|workload| workload.key_prefix = "k".repeat(237));
        assert!(error.contains("237 bytes long") && error.contains("at most 236"), "{error}");
        assert!(refused(|workload| workload.read_all_fields = false).contains("whole value"));
    }

    #[test]
    fn proportions_are_fractions_with_the_sum_one() {
        let error = refused(|workload| workload.proportions.read = 0.9);
        assert!(error.contains("read 0.9, update 0.05 with the sum 0.95"), "{error}");
        assert!(error.contains("allowed: parts whose sum is 1"), "{error}");
        for wrong in [-0.05, f64::NAN, f64::INFINITY, 1.5] {
            let error = refused(|workload| workload.proportions.update = wrong);
            assert!(error.starts_with(&format!("`proportions.update` is {wrong};")), "{error}");
        }
        let mut near = Workload::default();
        near.proportions.read += 5e-7;
        near.validate().unwrap();
    }

    #[test]
    fn settings_of_distributions_have_limits() {
        let exact = |theta| Distribution::Zipfian(Zipfian::Exact { theta });
        let hotspot = |data_fraction, operation_fraction| Distribution::Hotspot {
            data_fraction,
            operation_fraction,
        };
        let exponential = |percentile, fraction| Distribution::Exponential { percentile, fraction };
        for (distribution, field) in [
            (exact(-0.1), "zipfian.theta"),
            (exact(f64::NAN), "zipfian.theta"),
            (hotspot(1.1, 0.8), "hotspot.data_fraction"),
            (hotspot(0.2, -0.8), "hotspot.operation_fraction"),
            (exponential(100.0, 0.5), "exponential.percentile"),
            (exponential(95.0, 0.0), "exponential.fraction"),
        ] {
            let error = refused(|workload| workload.request_distribution = distribution);
            assert!(error.starts_with(&format!("`request_distribution.{field}` is")), "{error}");
        }
    }

    #[test]
    fn scans_have_a_range() {
        assert!(
            refused(|workload| workload.scan_length.min = 0).contains("`scan_length.min` is 0")
        );
        let error = refused(|workload| workload.scan_length.min = 2_000);
        assert!(error.contains("`scan_length.max` is 1000") && error.contains("2000"), "{error}");
    }
}
