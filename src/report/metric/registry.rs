//! Finds metrics by name, lists those of a run, and takes new ones.

use super::definition::Standing;
use super::recorded::{self, NOT_FOUND_SHARE, STALE_READS_SHARE};
use super::{Definition, Direction, Metric, Scale, Unit, computed};
use crate::collect::distinct;
use crate::record::{ALL, ALL_KINDS, Quantity, Trial, is_kind_name, is_metric_name};
use crate::words::did_you_mean;
use std::collections::{BTreeSet, HashMap};
use std::sync::{LazyLock, PoisonError, RwLock};

/// What is listed for each kind of operation. Any other percentile can be asked for by name.
const OF_KINDS: [&str; 12] = [
    "p50",
    "p90",
    "p95",
    "p99",
    "p99.9",
    "max",
    "mean",
    "service.p50",
    "service.p99",
    "service.mean",
    "rate",
    "failed",
];

const ALIASES: [(&str, Quantity); 2] =
    [("not_found", NOT_FOUND_SHARE), ("stale_reads", STALE_READS_SHARE)];

/// Another name of `rate`, which counts each operation once, however many attempts it took.
const GOODPUT: &str = "goodput";

const ALLOWED: &str = "`rate`, `cpu_us_per_op`, `memory_mib`, `failed`, a latency such as \
                       `read.p99` or `write.mean`, or another metric of \
                       docs/reference/experiment-metrics.md";

struct BuiltIn {
    usual: [Metric; 4],
    recorded: Vec<Metric>,
    computed: Vec<Metric>,
    by_name: HashMap<String, Metric>,
}

static BUILT_IN: LazyLock<BuiltIn> = LazyLock::new(|| {
    let usual = [Metric::rate(), Metric::failed(), Metric::cpu(), Metric::memory()];
    let [recorded, computed] = [recorded::rows(), computed::rows()]
        .map(|it| Vec::from_iter(it.into_iter().map(Metric::new)));
    let capacity = Metric::capacity();
    let all = usual.iter().chain([&capacity]).chain(&recorded).chain(&computed);
    let mut by_name = HashMap::from_iter(all.map(|it| (it.name().to_string(), it.clone())));
    for (alias, quantity) in ALIASES {
        by_name.insert(alias.to_string(), by_name[quantity.name].clone());
    }
    by_name.insert(GOODPUT.to_string(), Metric::rate());
    BuiltIn { usual, recorded, computed, by_name }
});

/// In the order of their names, so that no report depends on the order of registration.
static ADDED: RwLock<Vec<Metric>> = RwLock::new(Vec::new());

/// Why a metric was not registered.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistryError {
    #[error("invalid metric name `{0}`; allowed: lower-case letters, digits and `_`")]
    InvalidName(String),
    #[error("there is already a metric called `{0}`; allowed: another name")]
    Taken(String),
    #[error("the metric `{0}` counts violations, but higher is better; allowed: lower")]
    HigherViolations(String),
}

/// Adds a metric for the rest of the process. Runs that are written afterwards record its row with
/// its values, so any build can show them.
///
/// # Errors
/// If its name is malformed or taken, or if the row contradicts itself.
pub fn register(row: Definition) -> Result<Metric, RegistryError> {
    if !is_metric_name(&row.name) {
        return Err(RegistryError::InvalidName(row.name));
    }
    if (row.scale, row.direction) == (Scale::Invariant, Direction::Higher) {
        return Err(RegistryError::HigherViolations(row.name));
    }
    let implied = [Metric::failed_of_worst_kind(), Metric::stalls(), Metric::overlap()];
    let is_built_in =
        BUILT_IN.by_name.contains_key(&row.name) || implied.iter().any(|it| it.name() == row.name);
    let mut added = ADDED.write().unwrap_or_else(PoisonError::into_inner);
    match added.binary_search_by(|it| it.name().cmp(&row.name)) {
        Err(place) if !is_built_in => {
            added.insert(place, Metric::new(Definition { standing: Standing::Added, ..row }));
            Ok(added[place].clone())
        }
        _ => Err(RegistryError::Taken(row.name)),
    }
}

/// Registers a row from the files of a run, unless the registry has one that means the same.
pub(crate) fn adopt(row: Definition) -> Result<(), RegistryError> {
    let (name, meaning) = (row.name.clone(), (row.unit.clone(), row.direction, row.scale));
    let is_same = |it: Metric| (it.unit().clone(), it.direction(), it.scale()) == meaning;
    match register(row) {
        Err(RegistryError::Taken(_)) if Metric::find(&name).is_some_and(is_same) => Ok(()),
        other => other.map(drop),
    }
}

pub(crate) fn added() -> Vec<Metric> {
    ADDED.read().unwrap_or_else(PoisonError::into_inner).clone()
}

impl Metric {
    /// Any metric by its name, also one that cannot rank choices.
    pub fn find(name: &str) -> Option<Metric> {
        let built_in = BUILT_IN.by_name.get(name).cloned().or_else(|| Metric::of_family(name));
        built_in.or_else(|| added().into_iter().find(|it| it.name() == name))
    }

    /// The metric that an objective, a condition or a guard names.
    ///
    /// # Errors
    /// A sentence that says what is allowed.
    pub fn parse(name: &str) -> Result<Metric, String> {
        if let Some(metric) = Metric::find(name).filter(Metric::can_rank) {
            return Ok(metric);
        }
        Err(match name.split_once('.') {
            _ if name.contains('@') => format!("found `{name}`; {}", super::windowed::ALLOWED),
            _ if name.split(['.', '_']).any(|word| word == "failed") => {
                format!("found `{name}`; allowed: `failed`, or for one kind such as `write.failed`")
            }
            Some((kind, rest)) if is_kind_name(kind) || kind == "lag" => {
                format!("invalid statistic `{rest}`: expected one such as `p99.9`, `mean` or `max`")
            }
            Some((kind, _)) => quorate_schema::unknown("kind", kind, ALL_KINDS),
            None if name == Metric::capacity().name() => {
                "a capacity is what `highest: rate` finds; allowed: `rate`".to_string()
            }
            None if name.contains("outage") => format!(
                "`{name}` depends on how often each range is asked, and cannot rank choices; \
                 allowed: `failed`, or a tail such as `write.p99` in an open loop"
            ),
            None => {
                let (BuiltIn { usual, recorded, computed, .. }, added) = (&*BUILT_IN, added());
                let known = recorded.iter().map(Metric::name).chain(ALIASES.map(|it| it.0));
                let others = usual.iter().chain(computed).chain(&added).map(Metric::name);
                let meant = did_you_mean(name, known.chain(others));
                format!("`{name}` is no figure of a trial{meant} allowed: {ALLOWED}")
            }
        })
    }

    fn can_rank(&self) -> bool {
        self.0.standing != Standing::Unranked
    }

    /// The metric of a measure. One that nobody has registered gets a row for being shown.
    pub(crate) fn of_measure(name: &str, unit: &str) -> Metric {
        Metric::find(name).unwrap_or_else(|| {
            let unit = Unit::of(unit);
            let scale = if unit == Unit::Share { Scale::Additive } else { Scale::Ratio };
            Metric::new(Definition::new(name, unit, Direction::Lower, scale).unranked())
        })
    }
}

impl From<Quantity> for Metric {
    fn from(quantity: Quantity) -> Metric {
        Metric::of_measure(quantity.name, quantity.unit)
    }
}

fn recorded_in(trials: &[Trial], all: impl Iterator<Item = Metric>) -> Vec<Metric> {
    all.filter(|metric| trials.iter().any(|it| metric.is_recorded(it))).collect()
}

/// Every metric that some trial has, and that can rank choices.
pub(crate) fn listed(trials: &[Trial]) -> Vec<Metric> {
    let BuiltIn { usual, recorded, computed, .. } = &*BUILT_IN;
    let mut all = usual.to_vec();
    for kind in ALL_KINDS.iter().chain([&ALL]) {
        all.extend(OF_KINDS.iter().filter_map(|it| Metric::of_family(&format!("{kind}.{it}"))));
    }
    all.extend(recorded.iter().cloned());
    all.extend(["lag.p50", "lag.p99", "lag.max"].into_iter().filter_map(Metric::of_family));
    all.extend(computed.iter().cloned().chain(added()));
    let kept = BTreeSet::from_iter(trials.iter().flat_map(|it| it.values.keys()));
    all.extend(
        kept.into_iter().filter_map(|it| Metric::find(it)).filter(|it| it.window().is_some()),
    );
    let counters = BTreeSet::from_iter(trials.iter().flat_map(|it| it.counters.keys()));
    all.extend(counters.into_iter().map(|it| Metric::counter(it)));
    recorded_in(trials, distinct(all.into_iter().filter(Metric::can_rank)).into_iter())
}

/// The registered metrics among the trials' measures, and the added ones that they have.
pub(crate) fn measured(trials: &[&Trial]) -> Vec<Metric> {
    let names = distinct(trials.iter().flat_map(|it| &it.measures).map(|it| it.name.as_str()));
    let added = added().into_iter().filter(|of| trials.iter().any(|it| of.is_recorded(it)));
    distinct(names.into_iter().filter_map(|name| Metric::parse(name).ok()).chain(added))
}

/// The main metrics of each value of `measure` that the trials have.
pub(crate) fn headlines(trials: &[Trial]) -> Vec<Metric> {
    use recorded::*;
    let all = [
        FRESH_AT_ONCE_SHARE,
        VISIBILITY_P99_MS,
        STALE_READS_SHARE,
        LOST_WRITES,
        DETECTION_TIME_S,
        MISTAKES_PER_PEER_HOUR,
        ROUNDS_TO_INFORM_ALL,
        WRITE_AMPLIFICATION,
        SPACE_AMPLIFICATION,
        COMPARISON_BYTES,
        MESSAGES_PER_OPERATION,
        ATTEMPTS_PER_OPERATION,
    ];
    recorded_in(trials, all.into_iter().map(Metric::from))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_name_that_is_no_metric_says_what_is_allowed() {
        for (name, said) in [
            ("cpu", "`cpu_us_per_op`"),
            ("raed.p99", "did you mean `read`?"),
            ("read.p101", "such as `p99.9`"),
            ("read.99", "such as `p99.9`"),
        ] {
            let message = Metric::parse(name).unwrap_err();
            assert!(message.contains(said), "{name}: {message}");
        }
    }

    #[test]
    fn no_two_rows_have_one_name() {
        let BuiltIn { usual, recorded, computed, by_name } = &*BUILT_IN;
        let others = ALIASES.len() + [GOODPUT, Metric::capacity().name()].len();
        assert_eq!(by_name.len(), usual.len() + recorded.len() + computed.len() + others);
        let row = |name, direction| Definition::new(name, Unit::None, direction, Scale::Invariant);
        let refusal = |name, direction| register(row(name, direction)).unwrap_err().to_string();
        register(row("twice", Direction::Lower)).unwrap();
        for name in ["twice", "rate", "stale_reads", "lost_writes", "time_in_stalls"] {
            assert!(refusal(name, Direction::Lower).contains("already"), "{name}");
        }
        for name in ["", "read.p42", "Two words"] {
            assert!(refusal(name, Direction::Lower).contains("invalid metric name"), "{name}");
        }
        assert!(refusal("kept", Direction::Higher).contains("counts violations"));
        assert_eq!(adopt(row("twice", Direction::Lower)), Ok(()));
        assert!(
            adopt(Definition::new("twice", Unit::Share, Direction::Lower, Scale::Ratio)).is_err()
        );
    }
}
