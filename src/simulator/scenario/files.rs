//! The pairs of the `cluster` statement that describe node files.

use super::parse::statement;
use super::{InvalidSetting, Setup, Statement};
use crate::config::Config;
use crate::disk::Durability;
use crate::text::parse_duration;
use crate::world::{Edit, Files, Setting};
use quorate_api::keyspace::Keyspace;
use quorate_config::{Found, SyncPolicy};
use quorate_faults::Delay;
use quorate_strategies::NodeId;

pub(super) const FOUND: &str = "auto or never";
pub(super) const CONSENT: &str = "how often an operator consents to lost disks: 10ms or more";
pub(super) const EMPTIES: &str = "folder or engine: what `restart … empty` loses";
pub(super) const BLOCKS: &str = "off, or the largest block of streaming in bytes: 1 to 1048576";
pub(super) const DAMAGED_BLOCKS: &str = "the percentage of blocks that get a flipped bit: 0 to 90";
/// The names that [`Setup::files`] reads, beside the numbered ones.
pub(super) const NAMES: [&str; 8] = [
    "blocks",
    "damaged_blocks",
    "found",
    "cluster_id",
    "consent",
    "empties",
    "placing",
    "programs",
];
const EDIT: &str = "allowed: a node, a time, and one of `r=LEVEL`, `w=LEVEL`, `sync=interval`, \
                    `sync=never` or `keyspace PREFIX …`, as in \"n1 3s w=all\"";

/// As in the statement `keyspace`, without its node.
pub(super) fn keyspace(definition: &str) -> Result<Keyspace, String> {
    match statement(&format!("keyspace n1 {definition}"), None).map_err(|it| it.problem)? {
        Some(Statement::Keyspace { keyspace, .. }) => Ok(keyspace),
        _ => unreachable!("the verb decides the statement"),
    }
}

fn edit(text: &str, config: &Config) -> Result<Edit, String> {
    let [node, time, setting] = Vec::from_iter(text.splitn(3, ' '))[..] else {
        return Err(EDIT.to_string());
    };
    let mut nodes = (1..=config.nodes.into()).map(NodeId);
    let node = nodes.find(|id| id.to_string() == node).ok_or(EDIT)?;
    let sync = |policy| match Durability::of(&config.cluster.engine) {
        Durability::Memory => Err("allowed: another `sync` only where there is a disk"),
        _ => Ok(Setting::Sync(Durability::Log(policy))),
    };
    let setting = match setting.split_once(['=', ' ']).ok_or(EDIT)? {
        ("keyspace", definition) => Setting::Keyspace(keyspace(definition)?),
        ("r", level) => Setting::R(level.parse().map_err(|_| EDIT)?),
        ("w", level) => Setting::W(level.parse().map_err(|_| EDIT)?),
        ("sync", "interval") => sync(SyncPolicy::Interval)?,
        ("sync", "never") => sync(SyncPolicy::Never)?,
        _ => return Err(EDIT.to_string()),
    };
    Ok(Edit { node, at_us: parse_duration(time).ok_or(EDIT)?, setting })
}

impl Setup {
    pub(crate) fn files(&self, config: &Config) -> Result<Files, InvalidSetting> {
        let mut files = Files::default();
        for (index, (name, value)) in self.0.iter().enumerate() {
            let bad = |problem| InvalidSetting { index, pair: format!("{name}={value}"), problem };
            let number = |range: std::ops::RangeInclusive<u64>, allowed: &str| {
                let number = value.parse().ok().filter(|it| range.contains(it));
                number.ok_or_else(|| bad(format!("allowed: {allowed}")))
            };
            match (name.as_str(), value.as_str()) {
                ("found", "auto") => files.found = Some(Found::Auto),
                ("found", "never") => files.found = Some(Found::Never),
                ("found", _) => return Err(bad(format!("allowed: {FOUND}"))),
                ("cluster_id", "on" | "off") => files.names_cluster = value == "on",
                ("cluster_id", _) => return Err(bad("allowed: on or off".to_string())),
                ("empties", "folder" | "engine") => files.keeps_identity = value == "engine",
                ("empties", _) => return Err(bad(format!("allowed: {EMPTIES}"))),
                ("consent", _) => {
                    let us = parse_duration(value).filter(|us| *us >= 10_000);
                    files.consent_us = Some(us.ok_or_else(|| bad(format!("allowed: {CONSENT}")))?);
                }
                ("placing" | "programs", _) => {
                    let delay =
                        value.parse().map_err(|_| bad(format!("allowed: {}", Delay::ALLOWED)));
                    *if name == "placing" { &mut files.placing } else { &mut files.programs } =
                        Some(delay?);
                }
                ("blocks", "off") => files.blocks.bytes = Some(0),
                ("blocks", _) => files.blocks.bytes = Some(number(1..=1 << 20, BLOCKS)? as usize),
                ("damaged_blocks", _) => {
                    files.blocks.damaged_percent = number(0..=90, DAMAGED_BLOCKS)? as u8
                }
                _ if name.starts_with("edit.") => {
                    files.edits.push(edit(value, config).map_err(bad)?)
                }
                _ if name.starts_with("order.") => {
                    files.orders.push(super::orders::planned(value, config).map_err(bad)?)
                }
                _ => {}
            }
        }
        files.found = files.found.or(files.names_cluster.then_some(Found::Auto));
        files.edits.sort_by_key(|it| it.at_us);
        Ok(files)
    }

    /// Adds `keyspace.N`, `edit.N` or `order.N`.
    pub(crate) fn add_numbered(&mut self, kind: &str, value: String) {
        let earlier = self.0.iter().filter(|(name, _)| name.starts_with(kind)).count();
        self.0.push((format!("{kind}.{}", earlier + 1), value));
    }
}
