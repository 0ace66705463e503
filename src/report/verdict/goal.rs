//! The objective and the conditions of an experiment, with their metrics looked up.

use super::observe::UNBOUNDED;
use crate::metric::Metric;
use crate::metric::recorded::{
    LOST_WRITES, PROMISES, READ_P99_MS, STALE_READS_SHARE, WRITE_P99_MS,
};
use crate::record::wanted::{Objective, TARGETS, Value as Required};
use crate::record::{Conditions, Refused, Target, Trial, Value, Wanted, of_all};
use crate::words::did_you_mean;

/// The condition that no read is stale.
const FRESH: &str = "fresh";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    Cheapest,
    Lowest,
    Highest,
}

/// [`Wanted`], with its metrics looked up.
#[derive(Clone, Debug, PartialEq)]
pub struct Goal {
    pub order: Order,
    pub metric: Metric,
    pub conditions: Vec<Condition>,
    /// The x of a trade-off, whose y is `metric`.
    pub against: Option<Metric>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Condition {
    Targets,
    Fresh,
    Limit(Limit),
}

/// `read.p99 < 10ms`, in the metric's own unit.
#[derive(Clone, Debug, PartialEq)]
pub struct Limit {
    pub metric: Metric,
    pub relation: Relation,
    pub value: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Below,
    /// Below, or not much above the best choice at the same load. No file can ask for it.
    NearBest,
    AtMost,
    Equal,
    AtLeast,
    Above,
}

/// Longer ones first: `<=` begins with `<`.
const RELATIONS: [(&str, Relation); 5] = [
    ("<=", Relation::AtMost),
    (">=", Relation::AtLeast),
    ("<", Relation::Below),
    (">", Relation::Above),
    ("=", Relation::Equal),
];

impl Goal {
    /// # Errors
    /// If it names two objectives, or a metric that does not exist.
    pub fn of(wanted: &Wanted) -> Result<Goal, Refused> {
        let parse =
            |field, name: &str| Metric::parse(name).map_err(|message| Refused { field, message });
        let (order, against, metric) = match wanted.objective()? {
            None => (Order::Cheapest, None, Metric::cpu()),
            Some(Objective::Cheapest(name)) => (Order::Cheapest, None, parse("cheapest", name)?),
            Some(Objective::Lowest(name)) => (Order::Lowest, None, parse("lowest", name)?),
            Some(Objective::Highest(name)) => (Order::Highest, None, parse("highest", name)?),
            Some(Objective::Tradeoff { x, y }) => {
                let (x, y) = (parse("tradeoff", x)?, parse("tradeoff", y)?);
                (if y.higher_is_better() { Order::Highest } else { Order::Lowest }, Some(x), y)
            }
        };
        if order == Order::Cheapest && *metric.whole() == Metric::rate() {
            let message = "a rate is no cost; allowed: `highest: rate`".to_string();
            return Err(Refused { field: "cheapest", message });
        }
        let conditions = Condition::all(&wanted.conditions);
        let conditions = conditions.map_err(|message| Refused { field: "where", message })?;
        Ok(Goal { order, metric, against, conditions })
    }
}

impl Condition {
    /// # Errors
    /// A sentence that says what is allowed.
    pub fn all(conditions: &Conditions) -> Result<Vec<Condition>, String> {
        let condition = |(name, value): (&String, &Required)| match value {
            Required::Kept(true) => Ok(name.clone()),
            Required::Kept(false) => Err(format!("`{name}: false` asks nothing; allowed: `true`")),
            Required::Number(number) => Ok(format!("{name} = {number}")),
        };
        let all = match conditions {
            Conditions::One(text) => vec![text.clone()],
            Conditions::All(list) => list.clone(),
            Conditions::Each(map) => map.iter().map(condition).collect::<Result<_, _>>()?,
        };
        all.iter().flat_map(|text| text.split(" and ")).map(Condition::parse).collect()
    }
}

impl Goal {
    /// The x and y of a trade-off. None if the goal ranks by one metric.
    pub fn tradeoff(&self) -> Option<[Metric; 2]> {
        Some([self.against.clone()?, self.metric.clone()])
    }

    /// The field below `answer` that has the objective.
    pub fn field(&self) -> &'static str {
        match self.order {
            _ if self.against.is_some() => "tradeoff",
            Order::Cheapest => "cheapest",
            Order::Lowest => "lowest",
            Order::Highest => "highest",
        }
    }

    /// Every metric that must be measured.
    pub fn metrics(&self) -> impl Iterator<Item = &Metric> {
        self.against.iter().chain([&self.metric]).chain(metrics_named(&self.conditions))
    }
}

/// Every metric that conditions name.
pub fn metrics_named(conditions: &[Condition]) -> impl Iterator<Item = &Metric> {
    conditions.iter().filter_map(|condition| match condition {
        Condition::Targets | Condition::Fresh => None,
        Condition::Limit(limit) => Some(&limit.metric),
    })
}

impl Condition {
    fn parse(text: &str) -> Result<Condition, String> {
        let text = text.trim();
        if text == TARGETS {
            return Ok(Condition::Targets);
        }
        if text == FRESH {
            return Ok(Condition::Fresh);
        }
        // So `quorate check` calls it.
        if text == "fresh_reads" {
            return Condition::parse("stale_reads = 0");
        }
        if let Some((_, broken)) = PROMISES.iter().find(|(name, _)| *name == text) {
            let (metric, relation) = (Metric::from(*broken), Relation::Equal);
            return Ok(Condition::Limit(Limit { metric, relation, value: 0.0 }));
        }
        let split = |(sign, relation): (&str, Relation)| {
            text.split_once(sign).map(|(name, limit)| (name.trim(), relation, limit.trim()))
        };
        let Some((name, relation, limit)) = RELATIONS.into_iter().find_map(split) else {
            let promises = PROMISES.iter().map(|(name, _)| *name);
            let meant = did_you_mean(text, promises.chain([TARGETS, FRESH]));
            return Err(format!(
                "`{text}` is no condition{meant} allowed: `{TARGETS}`, `{FRESH}`, a promise such \
                 as `linearizable`, or such as `read.p99 < 10ms`"
            ));
        };
        let metric = Metric::parse(name)?;
        let digits = limit.len()
            - limit.trim_start_matches(|c: char| c.is_ascii_digit() || ".,_".contains(c)).len();
        let (number, unit) = limit.split_at(digits);
        // A comma groups thousands: `0,5` is not 5.
        let is_group = |digits: &str| digits.split('.').next().is_some_and(|it| it.len() == 3);
        let is_plain = number.split(',').skip(1).all(is_group) && !number.starts_with("0,");
        let number: Option<f64> = number.replace(['_', ','], "").parse().ok().filter(|_| is_plain);
        match (number, metric.unit().worth(unit.trim())) {
            (Some(1.0..), _) if unit.is_empty() && metric.is_share() && text.contains('<') => Err(
                format!("`{name}` is a share, not a count: write `< {limit}%`, or `= 0` for none"),
            ),
            (Some(_), Some(_))
                if relation == Relation::Equal && metric.whole().percentile().is_some() =>
            {
                Err(format!("a latency needs an upper limit, e.g. `{name} < {limit}`"))
            }
            (Some(number), Some(scale)) => {
                Ok(Condition::Limit(Limit { metric, relation, value: number * scale }))
            }
            (None, _) | (_, None) => {
                Err(format!("invalid limit `{limit}`: expected {}", metric.unit().expected()))
            }
        }
    }

    /// The condition as limits, of which each is judged by itself.
    pub(crate) fn limits(&self, targets: &[Target]) -> Vec<Limit> {
        let limit = |target: &Target| Limit {
            metric: Metric::latency(&target.kind, target.percentile),
            relation: Relation::Below,
            value: target.below_ms,
        };
        match self {
            Condition::Targets => targets.iter().map(limit).collect(),
            Condition::Fresh => {
                let (metric, relation) = (Metric::overlap(), Relation::AtLeast);
                vec![Limit { metric, relation, value: 1.0 }]
            }
            Condition::Limit(limit) => vec![limit.clone()],
        }
    }
}

impl Limit {
    /// Whether one counterexample is enough to break it.
    pub(crate) fn is_promise(&self) -> bool {
        let is_ceiling = matches!(self.relation, Relation::Below | Relation::AtMost);
        self.relation == Relation::Equal
            || self.metric == Metric::overlap()
            || (is_ceiling && (self.metric.counts_violations() || self.value == 0.0))
    }

    /// What is held against it. Below a ceiling for a latency, failed operations count as slow.
    pub(crate) fn seen(&self, trial: &Trial) -> Option<f64> {
        let is_ceiling = !self.allows(f64::MAX);
        if let Some((kind, percentile)) = self.metric.percentile().filter(|_| is_ceiling) {
            let ms = trial.operations_of(kind).map(|all| of_all(all, percentile) / 1_000.0);
            return ms.reduce(f64::max).map(|ms| ms.min(UNBOUNDED));
        }
        if self.metric.has_failures_as_slowest() && is_ceiling {
            let seen = |metric: &Metric| match metric.read(trial) {
                Value::Censored { .. } => Some(UNBOUNDED),
                value => value.number(),
            };
            return self.metric.by_kind(&[trial]).iter().filter_map(seen).reduce(f64::max);
        }
        match self.metric.quantity() {
            Some(it @ (READ_P99_MS | WRITE_P99_MS)) if is_ceiling => {
                let kind = if it == READ_P99_MS { "read" } else { "write" };
                let failed = Metric::failed_of(kind).of(trial);
                if failed >= Some(0.01) { Some(UNBOUNDED) } else { self.metric.of(trial) }
            }
            // More may be lost, so it can only break a limit.
            Some(LOST_WRITES) if trial.judged.hidden.is_some() => {
                self.metric.of(trial).filter(|lost| !self.allows(*lost))
            }
            Some(STALE_READS_SHARE) if self.is_promise() => {
                trial.judged.stale_in_warm_up.or_else(|| self.metric.of(trial))
            }
            _ => self.metric.of(trial),
        }
    }

    /// A trial that has no such operations has no slow ones, and one without deaths notices none
    /// late. Otherwise one without the metric meets nothing.
    pub(crate) fn holds(&self, trial: &Trial) -> bool {
        if let Value::Bounds { low, high } = self.metric.read(trial) {
            return self.allows(low) && self.allows(high);
        }
        self.seen(trial).map_or(!self.metric.applies_to(trial), |value| self.allows(value))
    }

    pub(crate) fn allows(&self, value: f64) -> bool {
        match self.relation {
            Relation::Below | Relation::NearBest => value < self.value,
            Relation::AtMost => value <= self.value,
            Relation::Equal => value == self.value,
            Relation::AtLeast => value >= self.value,
            Relation::Above => value > self.value,
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn wanted(yaml: &str) -> Result<Goal, Refused> {
        Goal::of(&serde_yaml::from_str(yaml).unwrap())
    }

    #[test]
    fn the_default_is_the_least_cpu_that_meets_the_targets() {
        let expected = Goal {
            order: Order::Cheapest,
            metric: Metric::cpu(),
            against: None,
            conditions: vec![Condition::Targets],
        };
        assert_eq!(Goal::of(&Wanted::default()).unwrap(), expected);
    }

    #[test]
    fn conditions_have_units_and_may_be_joined() {
        let goal =
            wanted("{highest: rate, where: 'read.p99 < 0.01 s and failed <= 0.1%'}").unwrap();
        let limits: Vec<f64> = goal
            .conditions
            .iter()
            .map(|condition| match condition {
                Condition::Limit(limit) => limit.value,
                _ => f64::NAN,
            })
            .collect();
        assert_eq!((goal.order, limits), (Order::Highest, vec![10.0, 0.001]));
    }

    #[test]
    fn a_bad_wish_names_its_field_and_what_is_allowed() {
        for (yaml, field, said) in [
            ("{cheapest: money}", "cheapest", "allowed: `rate`"),
            ("{lowest: messages_per_op}", "lowest", "did you mean `messages_per_operation`?"),
            ("{cheapest: cpu_us_per_op, highest: rate}", "highest", "one of `cheapest`"),
            ("{where: 'read.p99'}", "where", "such as `read.p99 < 10ms`"),
            ("{where: 'read.p99 < fast'}", "where", "invalid limit `fast`: expected a duration"),
            (
                "{where: ['read.p99 < 10 MiB']}",
                "where",
                "invalid limit `10 MiB`: expected a duration, e.g. `1ms`",
            ),
            ("{where: 'failed < 1'}", "where", "is a share, not a count"),
            ("{where: {read.p99: 100}}", "where", "e.g. `read.p99 < 100`"),
            ("{where: 'stale = 0'}", "where", "`stale` is no figure"),
            ("{where: linearisable}", "where", "did you mean `linearizable`? allowed: `targets`"),
            ("{where: {read_your_write: true}}", "where", "did you mean `read_your_writes`?"),
            ("{where: {lost_write: 0}}", "where", "did you mean `lost_writes`? allowed: `rate`"),
        ] {
            let refused = wanted(yaml).unwrap_err();
            assert_eq!(refused.field, field, "{yaml}");
            assert!(refused.message.contains(said), "{yaml}: {}", refused.message);
        }
    }
}
