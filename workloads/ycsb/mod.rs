//! The meaning of YCSB's and go-ycsb's properties.

mod histogram;
mod properties;
#[cfg(test)]
mod tests;

pub use properties::Properties;

use crate::distribution::{Distribution, Zipfian};
use crate::error::WorkloadError;
use crate::size::Size;
use crate::spec::{Proportions, Workload};
use quorate_schema::text::{excerpt, read_file};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// How YCSB's client would run a workload.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ClientSettings {
    /// Requests in flight, if the experiment sets no load (`threadcount`). Default: 1.
    #[schemars(range(min = 1, max = 16_384))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub threads: Option<u32>,
    /// Operations per second, if the experiment sets no load (`target`). Default: unthrottled.
    #[schemars(range(max = 10_000_000), extend("exclusiveMinimum" = 0))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target: Option<f64>,
    /// End the measured phase after this many operations (`operationcount`).
    #[schemars(range(min = 1))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operations: Option<u64>,
    /// Upper limit for `phases.measure_s` (`maxexecutiontime`).
    #[schemars(range(min = 0.1))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_s: Option<f64>,
    /// Lower limit for `phases.warm_up_s` (`warmuptime`).
    #[schemars(range(min = 0, max = 86_400))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warm_up_s: Option<f64>,
    /// Properties of the file that have no effect. A run lists them in a note.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ignored: Vec<String>,
}

/// The properties that may have set each field, to locate a value that is out of range.
const FIELDS: [(&str, &[&str]); 19] = [
    ("record_count", &["insertcount", "recordcount"]),
    ("operation_count", &["operationcount"]),
    ("field_count", &["fieldcount"]),
    ("field_length", &["fieldlength", "fieldcount"]),
    ("min_field_length", &["minfieldlength"]),
    ("field_size", &["fieldlengthhistogram", "fieldlengthdistribution"]),
    ("key_prefix", &["keyprefix"]),
    ("key_size", &KEY_LENGTH),
    ("zero_padding", &["zeropadding"]),
    ("scan_length.min", &["minscanlength"]),
    ("scan_length.max", &["maxscanlength", "minscanlength"]),
    ("request_distribution.zipfian.theta", &SKEW),
    ("request_distribution.hotspot.data_fraction", &["hotspotdatafraction"]),
    ("request_distribution.hotspot.operation_fraction", &["hotspotopnfraction"]),
    ("request_distribution.exponential.percentile", &["exponential.percentile"]),
    ("request_distribution.exponential.fraction", &["exponential.frac"]),
    ("client.threads", &["threadcount"]),
    ("client.target", &["target"]),
    ("client.max_s", &["maxexecutiontime"]),
];

// YCSB itself has neither setting. These are the names that its forks and ports use.
const KEY_LENGTH: [&str; 2] = ["keylength", "key_length"];
const SKEW: [&str; 2] = ["zipfianconstant", "zipfian_const"];

fn is_comment(line: &str) -> bool {
    line.trim_start().starts_with(['#', '!'])
}

/// Whether a text is a properties file rather than YAML. Both allow `name: value`.
pub(crate) fn is_properties(text: &str, origin: &str) -> bool {
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    let lines = text.lines().map(str::trim);
    let lines = lines.map(|it| it.split_at(it.find(|c| !is_in_name(c)).unwrap_or(it.len())));
    let mut lines = lines.filter(|(name, _)| !name.is_empty());
    let fields = &quorate_schema::of::<crate::Overrides>().as_value()["properties"];
    let is_yaml = |(name, rest): (&str, &str)| rest.starts_with(':') && fields.get(name).is_some();
    let typical = ["recordcount", "operationcount", "readproportion", "requestdistribution"];
    let is_property = |(name, rest): (&str, &str)| {
        rest.trim_start().starts_with('=') || typical.contains(&name.to_lowercase().as_str())
    };
    !lines.clone().any(is_yaml) && (origin.ends_with(".properties") || lines.any(is_property))
}

type Parsed<T = ()> = Result<T, WorkloadError>;

impl Properties {
    /// The workload that the properties describe. `origin` names it, and locates errors.
    pub fn workload(mut self, origin: &str) -> Result<Workload, WorkloadError> {
        if let Some(class) = self.take("workload") {
            let name = class.rsplit('.').next().unwrap_or_default().to_lowercase();
            if name != "core" && name != "coreworkload" {
                let message = format!("found `{}`; allowed: CoreWorkload or core", excerpt(&class));
                return Err(self.error("workload", message));
            }
        }
        let mut workload = Workload::default();
        if let Some(stem) = Path::new(origin).file_stem() {
            workload.name = stem.to_string_lossy().into_owned();
        }
        self.keys(&mut workload)?;
        self.values(&mut workload)?;
        self.requests(&mut workload)?;
        self.client(&mut workload)?;
        if self.is_empty() {
            let message = "the workload is empty; allowed: properties such as `recordcount=1000`";
            return Err(WorkloadError::at(origin, None, message));
        }
        let Err(invalid) = workload.validate() else { return Ok(workload) };
        let mut names = FIELDS.iter().filter(|it| it.0 == invalid.field).flat_map(|it| it.1);
        Err(match names.find(|name| self.origin(name).is_some()) {
            Some(name) => {
                self.error(name, format!("found {}; allowed: {}", invalid.found, invalid.allowed))
            }
            None => WorkloadError::Invalid { origin: origin.to_string(), line: None, invalid },
        })
    }

    fn assign<T: DeserializeOwned>(&mut self, name: &str, field: &mut T) -> Parsed {
        if let Some(value) = self.parse(name)? {
            *field = value;
        }
        Ok(())
    }

    fn first<T: DeserializeOwned>(&mut self, names: &[&str]) -> Parsed<Option<T>> {
        names.iter().find_map(|name| self.parse(name).transpose()).transpose()
    }

    fn keys(&mut self, workload: &mut Workload) -> Parsed {
        let start: u64 = self.parse("insertstart")?.unwrap_or(0);
        let count: Option<u64> = self.parse("insertcount")?;
        let implied = start.saturating_add(count.unwrap_or(workload.record_count));
        let all = self.parse("recordcount")?.filter(|it| *it > 0 || count.is_none());
        let all: u64 = all.unwrap_or(implied);
        let count = count.unwrap_or(all.saturating_sub(start));
        let end = start.saturating_add(count.max(1));
        if end > all {
            let why = if end > 1 { ", to cover insertstart and insertcount" } else { "" };
            let message = format!("found {all}; allowed: at least {end}{why}");
            return Err(self.error("recordcount", message));
        }
        workload.record_count = count;
        workload.first_record = (start > 0).then_some(start);
        // Each client inserts into its own part of every further `recordcount` numbers.
        workload.insert_stride = (count < all).then_some(all);
        workload.first_insert = workload.insert_stride.map(|all| all.saturating_add(start));
        workload.zero_padding = self.parse("zeropadding")?.filter(|digits| *digits > 1);
        workload.key_size = self.first(&KEY_LENGTH)?.map(Size::Constant);
        if let Some(prefix) = self.take("keyprefix") {
            workload.key_prefix = prefix;
        }
        self.assign("insertorder", &mut workload.insert_order)
    }

    fn values(&mut self, workload: &mut Workload) -> Parsed {
        self.assign("fieldcount", &mut workload.field_count)?;
        // A read returns the whole value, and always verifies it.
        if self.parse("readallfields")? == Some(false) && workload.field_count > 1 {
            self.ignore("readallfields");
        }
        self.parse::<bool>("dataintegrity")?;
        let name = "fieldlengthdistribution";
        if !self.take(name).is_some_and(|it| it.eq_ignore_ascii_case("histogram")) {
            self.assign("fieldlength", &mut workload.field_length)?;
            self.assign("minfieldlength", &mut workload.min_field_length)?;
            return self.assign(name, &mut workload.field_length_distribution);
        }
        let file = self.take("fieldlengthhistogram").unwrap_or("hist.txt".to_string());
        let beside = Path::new(self.origin(name).unwrap_or_default()).with_file_name(&file);
        // YCSB looks in the current folder.
        let path = if Path::new(&file).is_file() { file.into() } else { beside };
        let shown = path.display().to_string();
        let text = read_file(&path)
            .map_err(|error| self.error(name, format!("cannot read {shown}: {error}")))?;
        workload.field_size = Some(histogram::parse(&text, &shown)?);
        Ok(())
    }

    /// Proportions are weights. One that is not set keeps its default, whatever the sum.
    fn mix(&mut self) -> Parsed<Proportions> {
        let mut parts = Proportions::default().named();
        for (kind, weight) in &mut parts {
            let name = format!("{}proportion", kind.replace('_', ""));
            self.assign(&name, weight)?;
            if !(0.0..f64::INFINITY).contains(weight) {
                return Err(self.error(&name, format!("found {weight}; allowed: 0 or more")));
            }
        }
        let total: f64 = parts.iter().map(|it| it.1).sum();
        if total == 0.0 {
            return Err(self.error("readproportion", "all proportions are 0; allowed: one above 0"));
        }
        let [read, update, insert, scan, read_modify_write, delete] = parts.map(|it| it.1 / total);
        Ok(Proportions { read, update, insert, scan, read_modify_write, delete })
    }

    fn scans(&mut self, workload: &mut Workload) -> Parsed {
        let (lengths, name) = (&mut workload.scan_length, "scanlengthdistribution");
        self.assign("maxscanlength", &mut lengths.max)?;
        if self.take(name).is_some_and(|it| it.eq_ignore_ascii_case("constant")) {
            lengths.min = lengths.max;
        } else {
            self.assign("minscanlength", &mut lengths.min)?;
            self.assign(name, &mut lengths.distribution)?;
        }
        // Files without scans often set their length to 0.
        if workload.proportions.scan == 0.0 && !(1..=lengths.max).contains(&lengths.min) {
            *lengths = Default::default();
        }
        Ok(())
    }

    fn requests(&mut self, workload: &mut Workload) -> Parsed {
        workload.proportions = self.mix()?;
        self.scans(workload)?;
        self.assign("requestdistribution", &mut workload.request_distribution)?;
        match &mut workload.request_distribution {
            Distribution::Hotspot { data_fraction, operation_fraction } => {
                self.assign("hotspotdatafraction", data_fraction)?;
                self.assign("hotspotopnfraction", operation_fraction)?;
            }
            Distribution::Exponential { percentile, fraction } => {
                self.assign("exponential.percentile", percentile)?;
                self.assign("exponential.frac", fraction)?;
            }
            Distribution::Zipfian(mode) => {
                *mode = self.first(&SKEW)?.map_or(*mode, |theta| Zipfian::Exact { theta });
            }
            _ => {}
        }
        Ok(())
    }

    /// For counts, rates and times, 0 means no limit.
    fn client(&mut self, workload: &mut Workload) -> Parsed {
        let operations = if self.parse("dotransactions")? == Some(false) {
            let inserts = Proportions { read: 0.0, update: 0.0, insert: 1.0, ..Default::default() };
            (workload.proportions, workload.insert_stride) = (inserts, None);
            workload.first_insert = Some(workload.first_record.unwrap_or(0));
            Some(std::mem::replace(&mut workload.record_count, 1))
        } else {
            self.parse("operationcount")?.filter(|it| *it > 0)
        };
        workload.operation_count = operations.unwrap_or(workload.operation_count);
        // YCSB keeps a record's other fields. An opaque value does so only if it is written whole.
        let is_partial = self.parse("writeallfields")? == Some(false) && workload.field_count > 1;
        let partial =
            is_partial.then(|| "writeallfields (an update writes the whole record)".into());
        workload.client = Some(ClientSettings {
            threads: self.parse("threadcount")?,
            target: self.parse("target")?.filter(|it| *it > 0.0),
            operations,
            max_s: self.parse("maxexecutiontime")?.filter(|it| *it > 0.0),
            warm_up_s: self.parse("warmuptime")?,
            ignored: self.ignored().into_iter().chain(partial).collect(),
        });
        Ok(())
    }
}
