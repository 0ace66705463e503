//! Consistency levels: how many replicas must take part in a read or a write.

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

/// How many replicas must take part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Level {
    One,
    Two,
    Quorum,
    All,
    /// An explicit R or W.
    Exactly(u8),
    /// As `One`, but a read waits for the copy of the node that is asked, which must own the key.
    /// Others answer only if it refuses. It is for looking at copies, and no setting.
    Own,
    /// One replica in the coordinator's data centre.
    LocalOne,
    /// A majority of the replicas in the coordinator's data centre.
    LocalQuorum,
    /// A majority of the replicas in every data centre.
    EachQuorum,
}

impl Level {
    /// How many of `n` replicas are needed. May exceed `n`, which the caller must refuse.
    /// For the levels of data centres, `n` counts the replicas in one of them.
    pub fn needed(self, n: usize) -> usize {
        match self {
            Level::One | Level::Own | Level::LocalOne => 1,
            Level::Two => 2,
            Level::Quorum | Level::LocalQuorum | Level::EachQuorum => n / 2 + 1,
            Level::All => n,
            Level::Exactly(count) => count as usize,
        }
    }

    /// What a default level stands for with `n` replicas: `all`, if it needs more. A recovery can
    /// leave fewer replicas than a node file or a keyspace counts on.
    pub fn within(self, n: usize) -> Level {
        if self.needed(n) > n { Level::All } else { self }
    }

    /// Whether only replicas in the coordinator's data centre count.
    pub fn is_local(self) -> bool {
        matches!(self, Level::LocalOne | Level::LocalQuorum)
    }

    /// The level that it equals in a cluster with one data centre.
    pub fn plain(self) -> Level {
        match self {
            Level::LocalOne => Level::One,
            Level::LocalQuorum | Level::EachQuorum => Level::Quorum,
            plain => plain,
        }
    }
}

const ALLOWED: &str = "strong, eventual, one, two, quorum, all, local_one, local_quorum, \
    each_quorum, or a number from 1 to 255; for a single read also own";

/// Text that is not a consistency level.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown consistency level `{0}`; allowed: {allowed}", allowed = ALLOWED)]
pub struct UnknownLevel(pub String);

/// `strong` is a synonym of `quorum`, and `eventual` of `one`. Case does not matter.
impl FromStr for Level {
    type Err = UnknownLevel;

    fn from_str(text: &str) -> Result<Self, UnknownLevel> {
        match text.to_ascii_lowercase().as_str() {
            "one" | "eventual" => Ok(Level::One),
            "own" => Ok(Level::Own),
            "two" => Ok(Level::Two),
            "quorum" | "strong" => Ok(Level::Quorum),
            "all" => Ok(Level::All),
            "local_one" => Ok(Level::LocalOne),
            "local_quorum" => Ok(Level::LocalQuorum),
            "each_quorum" => Ok(Level::EachQuorum),
            number => match number.parse::<u8>() {
                Ok(count) if count > 0 => Ok(Level::Exactly(count)),
                _ => Err(UnknownLevel(text.to_string())),
            },
        }
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Level::One => f.write_str("one"),
            Level::Own => f.write_str("own"),
            Level::Two => f.write_str("two"),
            Level::Quorum => f.write_str("quorum"),
            Level::All => f.write_str("all"),
            Level::LocalOne => f.write_str("local_one"),
            Level::LocalQuorum => f.write_str("local_quorum"),
            Level::EachQuorum => f.write_str("each_quorum"),
            Level::Exactly(count) => write!(f, "{count}"),
        }
    }
}

impl Serialize for Level {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Level::Exactly(count) => serializer.serialize_u8(*count),
            named => serializer.collect_str(named),
        }
    }
}

impl<'de> Deserialize<'de> for Level {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Visitor;
        impl de::Visitor<'_> for Visitor {
            type Value = Level;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("one, two, quorum, all, or a number of replicas from 1 to 255")
            }
            fn visit_str<E: de::Error>(self, text: &str) -> Result<Level, E> {
                let level = text.parse().ok().filter(|it| *it != Level::Own);
                level.ok_or_else(|| E::custom(UnknownLevel(text.to_string())))
            }
            fn visit_u64<E: de::Error>(self, count: u64) -> Result<Level, E> {
                self.visit_str(&count.to_string())
            }
            fn visit_i64<E: de::Error>(self, count: i64) -> Result<Level, E> {
                self.visit_str(&count.to_string())
            }
        }
        deserializer.deserialize_any(Visitor)
    }
}

impl JsonSchema for Level {
    fn schema_name() -> Cow<'static, str> {
        "Level".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"anyOf": [
            {"enum": [
                "one", "two", "quorum", "all", "local_one", "local_quorum", "each_quorum",
                "strong", "eventual",
            ]},
            {"type": "integer", "minimum": 1, "maximum": 255},
        ]})
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn words_and_numbers_are_levels_and_nothing_else_is() {
        for (text, level) in [
            ("quorum", Level::Quorum),
            ("STRONG", Level::Quorum),
            ("eventual", Level::One),
            ("all", Level::All),
            ("LOCAL_QUORUM", Level::LocalQuorum),
            ("Each_Quorum", Level::EachQuorum),
            ("local_one", Level::LocalOne),
            ("3", Level::Exactly(3)),
        ] {
            assert_eq!(text.parse::<Level>().unwrap(), level);
        }
        for text in ["", "0", "-1", "256", "most"] {
            assert!(text.parse::<Level>().is_err(), "{text}");
        }
    }

    #[test]
    fn a_quorum_is_a_majority() {
        let needed = [1, 2, 3, 4, 5].map(|n| Level::Quorum.needed(n));
        assert_eq!(needed, [1, 2, 2, 3, 3]);
    }

    #[test]
    fn yaml_takes_words_and_numbers() {
        let levels: Vec<Level> = serde_yaml::from_str("[quorum, 2, one]").unwrap();
        assert_eq!(levels, [Level::Quorum, Level::Exactly(2), Level::One]);
    }
}
