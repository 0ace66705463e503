//! The `cluster` statement. It has pairs of a name and a value, which replace the defaults.

use super::files;
use super::lexer::Quoted;
use crate::config::Config;
use crate::text::{DURATION, did_you_mean, parse_duration};
use quorate_api::Level;
use quorate_config::{LsmConfig, SyncPolicy};
use quorate_config::{ReadFanout, Strategies};
use quorate_faults::Delay;
use quorate_strategies::registry::{AnyChoice, is_added, marked};
use quorate_strategies::{Choice, Family};
use serde_json::{Map, Value};
use std::fmt;

const RATE: &str = "1 to 100000000";
const SCRUB: &str = "the interval of the periodic scrub: whole seconds, such as 5s";
const READ_REPAIR: &str = "blocking, background or none";

/// The pairs `name=value`, in their order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Setup(pub Vec<(String, String)>);

/// The error for an invalid pair.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("`{pair}`: {problem}")]
pub struct InvalidSetting {
    /// The index of the pair.
    pub index: usize,
    pub pair: String,
    pub problem: String,
}

/// All names, with their allowed values. The setting of a strategy begins with the name of the
/// family: `detection.threshold=5`.
pub const NAMES: &[(&str, &str)] = &[
    ("nodes", "1 to 1000"),
    ("members", "how many nodes are members at first; the others may join"),
    ("locations", "data centres in the order of the nodes, such as east:3,west:2 for 5 nodes"),
    ("n", "1 to 16, at most the number of nodes; or per data centre, as in east:3,west:2"),
    ("r", super::parse::LEVEL),
    ("w", super::parse::LEVEL),
    ("seed", "a number"),
    ("fanout", "needed or all"),
    ("handoff", "a strategy of `quorate list`"),
    ("sloppy", "on or off"),
    ("linearizable", "the beginning of keys whose owners agree on each write"),
    ("found", files::FOUND),
    ("cluster_id", "on or off: whether the founders' files name their cluster"),
    ("consent", files::CONSENT),
    ("empties", files::EMPTIES),
    ("sync", "always, interval, never, or memory"),
    ("partitioning", "a strategy of `quorate list`"),
    ("conflict", "a strategy of `quorate list`"),
    ("detection", "a strategy of `quorate list`"),
    ("repair", "a strategy of `quorate list`; without it `none`"),
    ("selection", "a strategy of `quorate list`"),
    ("read_repair", READ_REPAIR),
    ("heartbeat", DURATION),
    ("gossip", DURATION),
    ("heartbeat_peers", "2 to 1000"),
    ("judge", DURATION),
    ("read_timeout", DURATION),
    ("write_timeout", DURATION),
    ("hedge", DURATION),
    ("max_clock_drift", DURATION),
    ("grace", "how long tombstones stay: a duration of at least both timeouts"),
    ("remove_failed", "how long a node may be down before the others remove it: a duration"),
    ("uptime", "what the monotonic clocks show at the beginning: 1ms or more"),
    ("in_flight", "1 to 524288"),
    ("stream_kib_per_s", RATE),
    ("background_kib_per_s", RATE),
    ("blocks", files::BLOCKS),
    ("damaged_blocks", files::DAMAGED_BLOCKS),
    ("scrub", SCRUB),
    ("placing", Delay::ALLOWED),
    ("programs", Delay::ALLOWED),
    ("clock_check", "on or off"),
    ("stagger", "on or off"),
    ("record_bytes", "the size of the largest record: 100 to 1000000"),
    ("delay", Delay::ALLOWED),
    ("loss", "a probability, 0 to 1"),
    ("duplicate", "a probability, 0 to 1"),
    ("reorder", "a probability, 0 to 1"),
    ("ordered", "true or false"),
    ("bytes_per_s", "1 and more"),
    ("commit", Delay::ALLOWED),
    ("read", Delay::ALLOWED),
];

/// The families of strategies that a pair can choose from.
pub(crate) const FAMILIES: [&str; 6] =
    ["partitioning", "conflict", "detection", "handoff", "repair", "selection"];

impl Setup {
    /// The value of a name, if it is given.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// Puts a strategy with its settings in the place of any other of its family.
    pub(crate) fn choose(&mut self, choice: &AnyChoice) {
        self.choose_named(choice.family(), choice.name(), choice.own_settings());
    }

    /// The same without a look at the registry. [`Self::config`] checks the name and the settings.
    pub(crate) fn choose_named(&mut self, family: &str, name: &str, settings: Map<String, Value>) {
        self.0.retain(|(name, _)| name.split('.').next() != Some(family));
        self.0.push((family.to_string(), name.to_string()));
        let pair = |(name, value): (String, Value)| {
            let word = value.as_str().filter(|it| quorate_schema::json::read::<Value>(it).is_err());
            (format!("{family}.{name}"), word.map_or_else(|| value.to_string(), String::from))
        };
        self.0.extend(settings.into_iter().map(pair));
    }

    /// Makes each name mean the built-in strategy, also where another crate has taken it.
    pub(crate) fn mark_displaced(&mut self) {
        let taken = self.0.iter_mut().filter(|(family, name)| is_added(family, name));
        // A resolver is named here only if the options do, and none is newer than 0.3.0.
        taken.filter(|it| it.0 != "conflict").for_each(|(_, name)| *name = marked(name));
    }

    /// The configuration of the cluster. By default, heartbeats and gossip are sent every 100 ms,
    /// and there is no anti-entropy, so that only hints and reads repair records.
    ///
    /// # Errors
    /// If a name is unknown or given twice, or if a value is not allowed.
    pub fn config(&self) -> Result<Config, InvalidSetting> {
        let mut config = Config::of(3, 1);
        config.cluster.timing.heartbeat_interval_ms = 100;
        config.cluster.timing.gossip_interval_ms = 100;
        config.cluster.limits.stagger = false;
        if let Ok(none) = Choice::named("none") {
            config.cluster.strategies.repair = none;
        }
        // `members` counts some of the `nodes`.
        let mut pairs: Vec<_> = self.0.iter().enumerate().collect();
        pairs.sort_by_key(|(_, (name, _))| name != "nodes");
        for (index, (name, value)) in pairs {
            let pair = || quorate_schema::text::excerpt(&format!("{name}={value}"));
            let bad = |problem| InvalidSetting { index, pair: pair(), problem };
            if self.0[..index].iter().any(|(earlier, _)| earlier == name) {
                return Err(bad("duplicate name; allowed: each name once".to_string()));
            }
            self.apply(&mut config, name, value).map_err(bad)?;
        }
        let checked = config.cluster.check_members(&config.topology().members);
        checked.map_err(|refused| {
            let named = |(name, _): &(String, String)| refused.field.ends_with(name.as_str());
            let index = self.0.iter().position(named).unwrap_or(0);
            let problem = format!("found {}; allowed: {}", refused.found, refused.allowed);
            InvalidSetting { index, pair: refused.field, problem }
        })?;
        self.files(&config).map(|_| config)
    }

    fn apply(&self, config: &mut Config, name: &str, value: &str) -> Result<(), String> {
        if name.starts_with("keyspace.") {
            return files::keyspace(value).map(|it| config.cluster.keyspaces.push(it));
        } else if files::NAMES.contains(&name)
            || name.starts_with("edit.")
            || name.starts_with("order.")
        {
            return Ok(());
        } else if name.contains('.') {
            return self.check_setting(name);
        }
        let Some((_, allowed)) = NAMES.iter().find(|(known, _)| *known == name) else {
            let known: Vec<&str> = NAMES.iter().map(|(known, _)| *known).collect();
            let hint = did_you_mean(name, &known);
            return Err(format!("unknown name; {hint}known: {}", known.join(", ")));
        };
        if FAMILIES.contains(&name) {
            return self.strategy(&mut config.cluster.strategies, name, value);
        }
        set(config, name, value).ok_or_else(|| format!("allowed: {allowed}"))
    }

    fn strategy(&self, all: &mut Strategies, family: &str, name: &str) -> Result<(), String> {
        match family {
            "partitioning" => all.partitioning = self.choice(family, name)?,
            "conflict" => all.conflict = self.choice(family, name)?,
            "handoff" => all.handoff = self.choice(family, name)?,
            "repair" => all.repair = self.choice(family, name)?,
            "selection" => all.selection = self.choice(family, name)?,
            _ => all.detection = self.choice(family, name)?,
        }
        Ok(())
    }

    /// A strategy with its settings. These are the pairs that begin with the name of the family.
    fn choice<F: Family>(&self, family: &str, name: &str) -> Result<Choice<F>, String> {
        let mut settings = Map::new();
        for (pair, value) in &self.0 {
            if let Some(setting) = pair.strip_prefix(family).and_then(|it| it.strip_prefix('.')) {
                let value = quorate_schema::json::read(value);
                let text = || Value::String(self.get(pair).unwrap_or_default().to_string());
                settings.insert(setting.to_string(), value.unwrap_or_else(|_| text()));
            }
        }
        Choice::new(name, settings).map_err(|error| error.to_string())
    }

    /// Checks a pair with the setting of a strategy. The strategy itself must be given, too.
    fn check_setting(&self, pair: &str) -> Result<(), String> {
        let family = pair.split('.').next().unwrap_or_default();
        match self.get(family) {
            Some(_) if FAMILIES.contains(&family) => Ok(()),
            _ => Err(format!("a setting of a strategy needs the strategy itself: `{family}=…`")),
        }
    }
}

/// Sets one value. Returns None if it is not allowed.
fn set(config: &mut Config, name: &str, value: &str) -> Option<()> {
    let cluster = &mut config.cluster;
    let timing = &mut cluster.timing;
    let level = || value.parse::<Level>().ok();
    match name {
        "nodes" => {
            config.nodes = whole(value, 1..=1_000)? as u16;
            config.members = config.nodes;
        }
        "members" => {
            config.members = whole(value, 1..=u64::from(config.nodes))? as u16;
        }
        "locations" => config.locations = locations(value, config.nodes)?,
        "n" => cluster.replication.set_factor(&value.parse().ok()?),
        "r" => cluster.replication.r = level()?,
        "w" => cluster.replication.w = level()?,
        "seed" => config.seed = value.parse().ok()?,
        "sloppy" => cluster.replication.sloppy = switch(value)?,
        "linearizable" => cluster.replication.linearizable = vec![value.to_string()],
        "fanout" => {
            cluster.replication.read_fanout = match value {
                "needed" => ReadFanout::Needed,
                "all" => ReadFanout::All,
                _ => return None,
            }
        }
        "read_repair" => {
            cluster.replication.read_repair =
                quorate_schema::json::from_value(&value.into()).ok()?
        }
        "scrub" => {
            let us = parse_duration(value).filter(|us| us % 1_000_000 == 0)?;
            timing.scrub_interval_s = u32::try_from(us / 1_000_000).ok()?;
        }
        "background_kib_per_s" => {
            cluster.limits.background_kib_per_s = Some(whole(value, 1..=100_000_000)?)
        }
        "sync" => cluster.engine = durability(value)?,
        "heartbeat" => timing.heartbeat_interval_ms = millis(value)?,
        "judge" => timing.judge_interval_ms = millis(value)?,
        "gossip" => timing.gossip_interval_ms = millis(value)?,
        "heartbeat_peers" => timing.heartbeat_peers = whole(value, 2..=1_000)? as usize,
        "read_timeout" => timing.read_timeout_ms = millis(value)?,
        "write_timeout" => timing.write_timeout_ms = millis(value)?,
        "hedge" => timing.hedge_ms = millis(value)?,
        "grace" => timing.tombstone_grace_ms = millis(value)?,
        "remove_failed" => {
            (timing.failed_after_ms, cluster.replication.remove_failed) = (millis(value)?, true);
        }
        "max_clock_drift" => timing.max_clock_drift_ms = millis(value)?,
        "uptime" => config.uptime_ms = millis(value)?,
        "in_flight" => cluster.limits.in_flight = whole(value, 1..=524_288)? as usize,
        "stream_kib_per_s" => cluster.limits.stream_kib_per_s = whole(value, 1..=100_000_000)?,
        "clock_check" => cluster.limits.clock_check = switch(value)?,
        "stagger" => cluster.limits.stagger = switch(value)?,
        "record_bytes" => cluster.limits.record_bytes = whole(value, 100..=1_000_000)? as usize,
        "commit" => config.disk.commit = value.parse::<Delay>().ok()?,
        "read" => config.disk.read = value.parse::<Delay>().ok()?,
        _ => set_link(&mut config.network, name, value)?,
    }
    Some(())
}

/// Sets a value of a link. `network` and `link` statements have the same names.
pub(super) fn set_link(link: &mut crate::Link, name: &str, value: &str) -> Option<()> {
    let probability =
        || value.parse::<f64>().ok().filter(|probability| (0.0..=1.0).contains(probability));
    match name {
        "delay" => link.delay = value.parse().ok()?,
        "loss" => link.loss = probability()?,
        "duplicate" => link.duplicate = probability()?,
        "reorder" => link.reorder = probability()?,
        "ordered" => link.ordered = value.parse().ok()?,
        "bytes_per_s" => link.bytes_per_s = Some(whole(value, 1..=u64::MAX)?),
        _ => return None,
    }
    Some(())
}

fn locations(value: &str, nodes: u16) -> Option<Vec<String>> {
    let mut all = Vec::new();
    for block in value.split(',') {
        let (name, count) = block.split_once(':').filter(|(name, _)| !name.is_empty())?;
        all.extend((0..whole(count, 1..=nodes.into())?).map(|_| name.to_string()));
    }
    (all.len() == usize::from(nodes)).then_some(all)
}

fn whole(value: &str, allowed: std::ops::RangeInclusive<u64>) -> Option<u64> {
    value.parse().ok().filter(|number| allowed.contains(number))
}

fn switch(value: &str) -> Option<bool> {
    match value {
        "on" => Some(true),
        "off" => Some(false),
        _ => None,
    }
}

fn millis(value: &str) -> Option<u32> {
    let us = parse_duration(value)?;
    (us >= 1_000 && us % 1_000 == 0).then(|| u32::try_from(us / 1_000).ok())?
}

fn durability(value: &str) -> Option<quorate_config::EngineConfig> {
    let lsm =
        |sync| Some(quorate_config::EngineConfig::Lsm(LsmConfig { sync, ..LsmConfig::default() }));
    match value {
        "always" => lsm(SyncPolicy::Always),
        "interval" => lsm(SyncPolicy::Interval),
        "never" => lsm(SyncPolicy::Never),
        "memory" => Some(quorate_config::EngineConfig::Memory),
        _ => None,
    }
}

impl fmt::Display for Setup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("cluster")?;
        for (name, value) in &self.0 {
            write!(f, " {name}={}", Quoted(value.as_bytes()))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn setup(pairs: &[(&str, &str)]) -> Setup {
        Setup(pairs.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect())
    }

    #[test]
    fn pairs_become_a_world() {
        let config = setup(&[
            ("nodes", "5"),
            ("w", "all"),
            ("detection", "phi_accrual"),
            ("detection.threshold", "5"),
            ("delay", "exponential(2ms)"),
        ])
        .config()
        .unwrap();
        assert_eq!((config.nodes, config.cluster.replication.w), (5, Level::All));
        assert_eq!(config.network.delay, "exponential(2ms)".parse().unwrap());
        let detection = &config.cluster.strategies.detection;
        assert_eq!(detection.name(), "phi_accrual");
    }

    #[test]
    fn what_cannot_be_taken_is_named_with_what_is_allowed() {
        for (pairs, index, part) in [
            (&[("nodes", "5"), ("lose", "0.1")][..], 1, "did you mean `loss`"),
            (&[("loss", "2")], 0, "a probability"),
            (&[("conflict", "lwww")], 0, "lww"),
            (&[("detection.threshold", "5")], 0, "needs the strategy"),
            (&[("n", "3"), ("n", "3")], 1, "once"),
            (&[("nodes", "2"), ("n", "3")], 1, "allowed"),
        ] {
            let bad = setup(pairs).config().unwrap_err();
            assert_eq!(bad.index, index, "{bad}");
            assert!(bad.to_string().contains(part), "{bad}");
        }
    }
}
