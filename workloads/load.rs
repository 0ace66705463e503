//! Where workloads come from: six names, files, and a base with changes.

use crate::distribution::{Distribution, HotRanges};
use crate::error::WorkloadError;
use crate::keys::InsertOrder;
use crate::size::Size;
use crate::spec::{FieldLengths, Later, Proportions, ScanLength, Update, Workload};
use crate::trace::Trace;
use crate::ycsb::{self, ClientSettings, Properties};
use quorate_schema::unknown;
use quorate_schema::yaml::place::line_of;
use schemars::JsonSchema;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use std::fmt;
use std::path::Path;

/// The workloads that need no file; each also answers to its last letter alone.
pub const NAMES: [&str; 6] = ["ycsb_a", "ycsb_b", "ycsb_c", "ycsb_d", "ycsb_e", "ycsb_f"];

const SHORT_AND_LONG: [&str; 15] = [
    "a",
    "b",
    "c",
    "d",
    "e",
    "f",
    "ycsb_a",
    "ycsb_b",
    "ycsb_c",
    "ycsb_d",
    "ycsb_e",
    "ycsb_f",
    "mixgraph",
    "shared_count",
    "shopping_cart",
];

const FILES: [&str; 6] = [
    include_str!("ycsb/a.yaml"),
    include_str!("ycsb/b.yaml"),
    include_str!("ycsb/c.yaml"),
    include_str!("ycsb/d.yaml"),
    include_str!("ycsb/e.yaml"),
    include_str!("ycsb/f.yaml"),
];

/// Counts up to here are exact as floating-point numbers.
const MOST: u64 = 1 << 53;

/// Fields of a workload to set on top of another; a field that is absent changes nothing.
///
/// A field is replaced as a whole: `proportions: {read: 1}` is a mix of reads alone, and
/// `scan_length: {max: 10}` starts at 1 again.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Overrides {
    /// Built-in workload to extend. Default: YCSB's defaults, except for `update`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub base: Option<String>,
    /// Name in reports. Default: `ycsb_a` to `ycsb_f`, or a name derived from custom `proportions`,
    /// such as `read10_update90`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Records to load (`recordcount`). An experiment's `records` overrides it.
    #[schemars(range(min = 1, max = MOST))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record_count: Option<u64>,
    /// Expected number of operations (`operationcount`). An experiment computes it from the rate.
    /// Set it for a closed loop: `zipfian` asks only for twice the inserts that it implies.
    #[schemars(range(min = 1, max = MOST))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operation_count: Option<u64>,
    /// Fields per record (`fieldcount`).
    #[schemars(range(min = 1))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field_count: Option<u32>,
    /// Bytes per field (`fieldlength`). A record is limited to 1 MiB.
    #[schemars(range(min = 1))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field_length: Option<u32>,
    /// Minimum field length when lengths vary (`minfieldlength`).
    #[schemars(range(min = 1))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_field_length: Option<u32>,
    /// Distribution of field lengths (`fieldlengthdistribution`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field_length_distribution: Option<FieldLengths>,
    /// What an update writes. Default: `record`. Values are opaque,
    /// so `field` replaces the whole value with one field and later reads return less data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub update: Option<Update>,
    /// Only `true` is possible, because a read returns the whole value (`readallfields`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_all_fields: Option<bool>,
    /// Operation mix. The fractions must add up to 1; omitted types are 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub proportions: Option<Proportions>,
    /// Which records are read and updated (`requestdistribution`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_distribution: Option<Distribution>,
    /// Whether keys are hashed or in the order of their insertion (`insertorder`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub insert_order: Option<InsertOrder>,
    /// Records per scan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scan_length: Option<ScanLength>,
    /// Prefix of all keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_prefix: Option<String>,
    /// Move the hot set at this interval. Default: never.
    #[schemars(range(min = 0.001, max = 86_400))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub popular_for_s: Option<f64>,
    /// Time to live of values written by operations. Preloaded records do not expire.
    #[schemars(range(min = 0.001))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ttl_s: Option<f64>,
    /// Workload changes during the trial, in chronological order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub later: Option<Vec<Later>>,
    /// Bytes per key. Zeros pad the number after the prefix; a longer key is not cut.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_size: Option<Size>,
    /// Bytes per value. Replaces all settings of fields.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value_size: Option<Size>,
    /// Bytes per field (`fieldlengthhistogram`). Replaces `field_length` and its distribution.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field_size: Option<Size>,
    /// Records per scan. Replaces `scan_length`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scan_size: Option<Size>,
    /// Minimum digits of the number in a key (`zeropadding`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zero_padding: Option<u32>,
    /// Number of the first loaded record (`insertstart`). Default: 0.
    #[schemars(range(max = MOST))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_record: Option<u64>,
    /// Number of the first inserted record, if it does not directly follow the loaded ones.
    #[schemars(range(max = MOST))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_insert: Option<u64>,
    /// Inserts fill blocks of `record_count` numbers that begin this far apart, which leaves room
    /// for other clients. Default: no gaps.
    #[schemars(range(max = MOST))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub insert_stride: Option<u64>,
    /// Key ranges of unequal popularity, as in `mixgraph`. Replaces `request_distribution`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hot_ranges: Option<HotRanges>,
    /// The load and the limits that a YCSB file sets.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<ClientSettings>,
    /// Replay a trace. Only `name` may be set beside it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trace: Option<Trace>,
}

/// The fields from which this workload is read back.
impl From<Workload> for Overrides {
    fn from(it: Workload) -> Overrides {
        if it.trace.is_some() {
            return Overrides { name: Some(it.name), trace: it.trace, ..Overrides::default() };
        }
        Overrides {
            base: None,
            name: Some(it.name),
            record_count: Some(it.record_count),
            operation_count: Some(it.operation_count),
            field_count: Some(it.field_count),
            field_length: Some(it.field_length),
            min_field_length: Some(it.min_field_length),
            field_length_distribution: Some(it.field_length_distribution),
            update: Some(it.update),
            read_all_fields: Some(it.read_all_fields),
            proportions: Some(it.proportions),
            request_distribution: Some(it.request_distribution),
            insert_order: Some(it.insert_order),
            scan_length: Some(it.scan_length),
            key_prefix: Some(it.key_prefix),
            later: Some(it.later).filter(|later| !later.is_empty()),
            popular_for_s: it.popular_for_s,
            ttl_s: it.ttl_s,
            key_size: it.key_size,
            value_size: it.value_size,
            field_size: it.field_size,
            scan_size: it.scan_size,
            zero_padding: it.zero_padding,
            first_record: it.first_record,
            first_insert: it.first_insert,
            insert_stride: it.insert_stride,
            hot_ranges: it.hot_ranges,
            client: it.client,
            trace: it.trace,
        }
    }
}

impl Overrides {
    /// The workload that `base` names, or YCSB's defaults.
    fn start(&self) -> Result<Workload, WorkloadError> {
        self.base.as_deref().map_or_else(|| Ok(Workload::default()), Workload::named)
    }

    fn apply(&self, base: Workload) -> Result<Workload, WorkloadError> {
        if let Some(trace) = self.trace.as_ref().or(base.trace.as_ref()) {
            if (Overrides { name: None, trace: None, ..self.clone() }) != Overrides::default() {
                let message =
                    "a trace sets all keys, sizes and operations; allowed beside it: `name`";
                return Err(WorkloadError::at("trace", None, message));
            }
            return trace.clone().workload(self.name.clone());
        }
        // A setting also overrides the base's alternative to it.
        let has_fields = self.field_length.or(self.field_count).is_some();
        let value_size = base.value_size.filter(|_| !has_fields && self.field_size.is_none());
        let scan_size = base.scan_size.filter(|_| self.scan_length.is_none());
        let hot_ranges = base.hot_ranges.filter(|_| self.request_distribution.is_none());
        let scan_length = self.scan_size.as_ref().map_or(base.scan_length, |_| Default::default());
        let distribution =
            self.hot_ranges.map_or(base.request_distribution, |_| Default::default());
        Ok(Workload {
            name: self.name.clone().unwrap_or(base.name),
            record_count: self.record_count.unwrap_or(base.record_count),
            operation_count: self.operation_count.unwrap_or(base.operation_count),
            field_count: self.field_count.unwrap_or(base.field_count),
            field_length: self.field_length.unwrap_or(base.field_length),
            min_field_length: self.min_field_length.unwrap_or(base.min_field_length),
            field_length_distribution: self
                .field_length_distribution
                .unwrap_or(base.field_length_distribution),
            update: self.update.unwrap_or(base.update),
            read_all_fields: self.read_all_fields.unwrap_or(base.read_all_fields),
            proportions: self.proportions.unwrap_or(base.proportions),
            request_distribution: self.request_distribution.unwrap_or(distribution),
            insert_order: self.insert_order.unwrap_or(base.insert_order),
            scan_length: self.scan_length.unwrap_or(scan_length),
            key_prefix: self.key_prefix.clone().unwrap_or(base.key_prefix),
            popular_for_s: self.popular_for_s.or(base.popular_for_s),
            ttl_s: self.ttl_s.or(base.ttl_s),
            later: self.later.clone().unwrap_or(base.later),
            key_size: self.key_size.clone().or(base.key_size),
            value_size: self.value_size.clone().or(value_size),
            field_size: self.field_size.clone().or(base.field_size),
            scan_size: self.scan_size.clone().or(scan_size),
            zero_padding: self.zero_padding.or(base.zero_padding),
            first_record: self.first_record.or(base.first_record),
            first_insert: self.first_insert.or(base.first_insert),
            insert_stride: self.insert_stride.or(base.insert_stride),
            hot_ranges: self.hot_ranges.or(hot_ranges),
            client: self.client.clone().or(base.client),
            trace: None,
        })
    }
}

impl Workload {
    /// A built-in workload: `a` to `f`, `ycsb_a` to `ycsb_f`, `workloada` to `workloadf`,
    /// `mixgraph`, `shared_count` or `shopping_cart`.
    pub fn named(name: &str) -> Result<Workload, WorkloadError> {
        if name == "shared_count" {
            return from_text(include_str!("shared_count.yaml"), "workloads/shared_count", None);
        }
        if name == "shopping_cart" {
            return from_text(include_str!("shopping_cart.yaml"), "workloads/shopping_cart", None);
        }
        if name == "mixgraph" {
            return from_text(include_str!("mixgraph.yaml"), "workloads/mixgraph", None);
        }
        let letter = name.strip_prefix("workload").unwrap_or(name);
        let full = |known: &str| known == name || known.strip_prefix("ycsb_") == Some(letter);
        match NAMES.iter().position(|known| full(known)) {
            Some(at) => from_text(FILES[at], &format!("workloads/ycsb/{}", NAMES[at]), None),
            None => Err(WorkloadError::Unknown(unknown("workload", name, &SHORT_AND_LONG))),
        }
    }

    /// Reads the YAML of a workload. Unknown fields, wrong types and values out of range are
    /// errors.
    pub fn from_yaml(text: &str) -> Result<Workload, WorkloadError> {
        from_text(text, "workload", None)
    }

    /// A built-in name, or else the path of a YAML file, a YCSB file or a trace.
    pub fn load(name_or_path: &str) -> Result<Workload, WorkloadError> {
        let path = Path::new(name_or_path);
        if !is_path(name_or_path) && !path.is_file() {
            return Workload::named(name_or_path).map_err(or_a_path);
        }
        if Trace::is_at(path) {
            return Trace::new(path).workload(None);
        }
        let text = quorate_schema::text::read_file(path).map_err(|source| {
            WorkloadError::Unreadable { path: path.to_path_buf(), known: known(), source }
        })?;
        from_text(&text, name_or_path, path.file_stem().and_then(|stem| stem.to_str()))
    }

    /// As [`Workload::load`], but a path is relative to `folder`, that of the file which names it;
    /// only where nothing is there, to the working directory.
    pub fn load_from(folder: &Path, name_or_path: &str) -> Result<Workload, WorkloadError> {
        let (beside, here) = (folder.join(name_or_path), Path::new(name_or_path));
        if !is_path(name_or_path) && !beside.is_file() {
            return Workload::load(name_or_path);
        }
        let found = [beside.as_path(), here].into_iter().find(|path| path.is_file());
        match found.map(|path| path.to_string_lossy().into_owned()) {
            Some(path) => Workload::load(&path),
            None if beside == here => Workload::load(name_or_path),
            None => {
                Err(WorkloadError::Nowhere { beside, here: here.to_path_buf(), known: known() })
            }
        }
    }
}

/// Whether it cannot be a name.
fn is_path(name_or_path: &str) -> bool {
    let path = Path::new(name_or_path);
    path.components().count() > 1 || path.extension().is_some()
}

fn known() -> String {
    SHORT_AND_LONG.join(", ")
}

fn from_text(text: &str, origin: &str, name: Option<&str>) -> Result<Workload, WorkloadError> {
    if text.lines().map(str::trim).all(|it| ["", "---"].contains(&it) || it.starts_with('#')) {
        let message = "the file is empty; allowed: fields such as `base: a`, or YCSB properties";
        return Err(WorkloadError::at(origin, None, message));
    }
    if ycsb::is_properties(text, origin) {
        let mut properties = Properties::default();
        properties.add_text(text, origin)?;
        let name = name.map_or(Workload::default().name, str::to_string);
        return Ok(Workload { name, ..properties.workload(origin)? });
    }
    let mut overrides: Overrides = quorate_schema::yaml::read_loosely(text)
        .map_err(|error| WorkloadError::malformed(origin, text, &error))?;
    if let (Some(trace), Some(folder)) = (&mut overrides.trace, Path::new(origin).parent()) {
        trace.file = Trace::locate(folder, &trace.file);
    }
    if overrides.name.is_none() && overrides.base.is_none() {
        overrides.name = name.map(str::to_string);
    }
    let base = overrides.start().map_err(|error| at_base(error, text, origin))?;
    let workload = overrides.apply(base)?;
    workload.validate().map_err(|invalid| WorkloadError::Invalid {
        origin: origin.to_string(),
        line: line_of(text, &invalid.field),
        invalid,
    })?;
    Ok(workload)
}

/// Where a path would do as well, the message says so.
fn or_a_path(error: WorkloadError) -> WorkloadError {
    match error {
        WorkloadError::Unknown(message) => {
            WorkloadError::Unknown(format!("{message}, or a path to a file"))
        }
        other => other,
    }
}

fn at_base(error: WorkloadError, text: &str, origin: &str) -> WorkloadError {
    WorkloadError::Malformed {
        origin: origin.to_string(),
        line: line_of(text, "base"),
        message: error.to_string(),
    }
}

/// A name, a path, or a map of fields with an optional `base`.
impl<'de> Deserialize<'de> for Workload {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(WorkloadVisitor)
    }
}

struct WorkloadVisitor;

impl<'de> Visitor<'de> for WorkloadVisitor {
    type Value = Workload;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a workload: a name ({}), a path, or a map of its fields", known())
    }

    fn visit_str<E: de::Error>(self, name_or_path: &str) -> Result<Workload, E> {
        Workload::load(name_or_path).map_err(E::custom)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Workload, A::Error> {
        let overrides = Overrides::deserialize(de::value::MapAccessDeserializer::new(map))?;
        let workload =
            overrides.start().and_then(|base| overrides.apply(base)).map_err(de::Error::custom)?;
        workload.validate().map_err(de::Error::custom)?;
        Ok(workload)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::distribution::Zipfian;

    fn error(text: &str) -> String {
        Workload::from_yaml(text).unwrap_err().to_string()
    }

    #[test]
    fn each_name_is_its_file_and_answers_to_its_letter() {
        for (name, letter) in NAMES.iter().zip(["a", "b", "c", "d", "e", "f"]) {
            let workload = Workload::named(name).unwrap();
            assert_eq!(workload.name, *name);
            assert_eq!(workload, Workload::named(letter).unwrap());
            assert_eq!((workload.record_count, workload.record_bytes()), (1_000, 1_000));
        }
        let distribution = |name| Workload::named(name).unwrap().request_distribution;
        assert_eq!(distribution("d"), Distribution::Latest);
        for name in ["a", "b", "c", "e", "f"] {
            assert_eq!(distribution(name), Distribution::Zipfian(Zipfian::Ycsb));
        }
        let scans = Workload::named("e").unwrap().scan_length;
        assert_eq!((scans.min, scans.max), (1, 100));
    }

    #[test]
    fn a_wrong_name_is_answered_with_the_near_one_and_all() {
        let error = Workload::load("ycbs_a").unwrap_err().to_string();
        assert!(error.contains("unknown workload `ycbs_a`, did you mean `ycsb_a`?"), "{error}");
        assert!(error.contains("allowed: a, b, c, d, e, f, ycsb_a"), "{error}");
        assert!(error.ends_with("shared_count, shopping_cart, or a path to a file"), "{error}");
    }

    #[test]
    fn a_missing_file_is_named() {
        let error = Workload::load("no/such/mine.yaml").unwrap_err().to_string();
        assert!(error.starts_with("workload file no/such/mine.yaml: "), "{error}");
        assert!(Workload::load("mine.yml").unwrap_err().to_string().contains("mine.yml"));
    }

    #[test]
    fn a_file_is_read_by_its_path() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("ycsb");
        let path = folder.join("b.yaml");
        let workload = Workload::load(path.to_str().unwrap()).unwrap();
        assert_eq!(workload, Workload::named("b").unwrap());
    }

    #[test]
    fn an_empty_map_is_ycsbs_defaults() {
        assert_eq!(Workload::from_yaml("{}").unwrap(), Workload::default());
    }

    #[test]
    fn fields_are_set_on_top_of_a_base() {
        let workload = Workload::from_yaml("base: a\nfield_count: 1\nrecord_count: 50000").unwrap();
        let expected =
            Workload { field_count: 1, record_count: 50_000, ..Workload::named("a").unwrap() };
        assert_eq!(workload, expected);
    }

    #[test]
    fn a_mix_replaces_the_whole_mix() {
        let workload = Workload::from_yaml("base: a\nproportions: {read: 1}").unwrap();
        assert_eq!((workload.proportions.read, workload.proportions.update), (1.0, 0.0));
    }

    #[test]
    fn every_workload_is_read_back_as_it_was_written() {
        for name in NAMES {
            let workload = Workload::named(name).unwrap();
            let written = serde_yaml::to_string(&workload).unwrap();
            assert_eq!(Workload::from_yaml(&written).unwrap(), workload, "{written}");
        }
    }

    #[derive(Debug, Deserialize)]
    #[allow(dead_code)]
    struct Experiment {
        nodes: u32,
        workload: Workload,
    }

    #[test]
    fn an_experiment_names_a_workload_or_changes_one() {
        let read = |text: &str| serde_yaml::from_str::<Experiment>(text);
        assert_eq!(read("nodes: 3\nworkload: c").unwrap().workload.name, "ycsb_c");
        let changed = read("nodes: 3\nworkload: {base: a, field_count: 1}").unwrap().workload;
        assert_eq!(changed.record_bytes(), 100);
        let error = read("nodes: 3\nworkload:\n  base: a\n  field_cuont: 1").unwrap_err();
        assert!(error.to_string().contains("field_cuont"), "{error}");
        assert_eq!(error.location().unwrap().line(), 4, "{error}");
        let error = read("nodes: 3\nworkload: ycsb_x").unwrap_err();
        assert_eq!(error.location().unwrap().line(), 2, "{error}");
        let error = read("nodes: 3\nworkload:\n  record_count: 0").unwrap_err();
        assert!(error.to_string().contains("`record_count` is 0"), "{error}");
        assert!(error.location().is_some(), "{error}");
    }

    #[test]
    fn what_is_no_workload_is_named_with_line_and_what_is_allowed() {
        for (text, expected) in [
            (
                "record_count: 5\nfield_cuont: 1",
                "workload, line 2: unknown field `field_cuont`, did you mean `field_count`? \
                 allowed: base, name, record_count",
            ),
            (
                "proportions: {raed: 1}",
                "workload, line 1: unknown field `raed`, did you mean `read`? allowed: read, up",
            ),
            (
                "name: x\nupdate: fields",
                "workload, line 2: update: unknown value `fields`, did you mean `field`? \
                 allowed: field",
            ),
            (
                "name: x\nrecord_count: many",
                "workload, line 2: record_count: found `many`; allowed: a whole number from 0",
            ),
            (
                "field_count: -3",
                "workload, line 1: field_count: found `-3`; allowed: a whole number",
            ),
            (
                "field_count: 1.5",
                "workload, line 1: field_count: found `1.5`; allowed: a whole number",
            ),
            (
                "proportions: {read: all}",
                "workload, line 1: proportions.read: found `all`; allowed: a num",
            ),
            (
                "read_all_fields: 7",
                "workload, line 1: read_all_fields: found `7`; allowed: true or false",
            ),
            (
                "name: x\nrequest_distribution: zipfain",
                "workload, line 2: request_distribution: unknown distribution `zipfain`, did you \
                 mean `zipfian`?",
            ),
            ("name: [", "workload, line 1: "),
        ] {
            let error = error(text);
            assert!(error.starts_with(expected), "{error}");
            assert_eq!(error.lines().count(), 1, "{error}");
        }
    }

    #[test]
    fn a_value_out_of_range_is_named_with_line_field_and_limits() {
        for (text, expected) in [
            ("record_count: 0", "workload, line 1: `record_count` is 0; allowed: 1 to"),
            (
                "# about proportions: none\nname: mine\nproportions:\n  update: 0.5\n  read: -0.5",
                "workload, line 5: `proportions.read` is -0.5; allowed: 0 to 1",
            ),
            (
                "name: x\n\nproportions: {read: 0.5, scan: 0.4}",
                "workload, line 3: `proportions` is read 0.5, scan 0.4 with the sum 0.9; allowed",
            ),
            ("proportions: {read: .nan}", "workload, line 1: `proportions.read` is NaN"),
            (
                "request_distribution:\n  zipfian: {mode: exact, theta: -1}",
                "workload, line 2: `request_distribution.zipfian.theta` is -1",
            ),
            ("base: e\nscan_length: {min: 0}", "workload, line 2: `scan_length.min` is 0"),
            ("field_length: 2000000", "workload, line 1: `field_length` is 2000000 with"),
            ("read_all_fields: false", "workload, line 1: `read_all_fields` is false"),
        ] {
            let error = error(text);
            assert!(error.starts_with(expected), "{error}");
        }
    }

    #[test]
    fn an_unknown_base_is_named_with_its_line() {
        let error = error("name: mine\nbase: ycsb_q");
        assert!(error.starts_with("workload, line 2: unknown workload `ycsb_q`"), "{error}");
    }
}
