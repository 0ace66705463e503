//! The registry of strategies, and the choice of one in YAML.
//!
//! Each family of strategies is a type that implements [`Family`]. It has a list with one [`Entry`]
//! for each strategy. A [`Choice`] is one strategy with its settings. In YAML it is a name, or a
//! name with settings: `vnodes` or `vnodes: {per_node: 8}`. It is checked while the YAML is parsed,
//! so errors can name the line.
//!
//! Each strategy reads its settings into a struct. The names, descriptions, limits and defaults of
//! the settings come from the schema of this struct.

mod any;
pub(crate) mod installed;
pub(crate) mod names;

pub use any::{AnyChoice, FAMILIES, has_outside, is_outside, lacking, read_written};
pub use installed::{Registry, is_added, is_fixed, origin};
pub use names::{marked, unmarked, written_name};

use crate::guard::{self, Method, Suspect};
use installed::displaced;
use quorate_schema::{OutOfRange, check_value, fields, unknown};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, DeserializeOwned, DeserializeSeed, MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value, json};
use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;

/// The settings of one strategy, as JSON values.
pub type Settings = Map<String, Value>;

/// One strategy in the list of its family.
pub struct Entry<S: ?Sized + 'static> {
    /// The name in YAML, on the command line, in metrics and in plots.
    pub name: &'static str,
    /// A short description: what the strategy does, and what it costs.
    pub about: &'static str,
    /// The source of the algorithm: a paper and its section, or the store that uses it.
    pub paper: &'static str,
    /// Returns the schema of the settings: `quorate_schema::of` the struct that `build` reads.
    pub schema: fn() -> &'static Schema,
    /// Creates the strategy. All settings are given, and each is within its limits. Fails if two
    /// settings contradict each other.
    pub build: fn(&Settings) -> Result<Box<S>, Invalid>,
}

impl<S: ?Sized> Entry<S> {
    /// The values of all settings that the YAML does not name.
    pub fn defaults(&self) -> Settings {
        defaults((self.schema)())
    }

    /// Checks an entry of another crate: its name alone must be a valid choice. Returns the
    /// strategy with its defaults.
    pub(crate) fn check(&self) -> Result<Box<S>, Invalid> {
        if !is_snake_case(self.name) {
            return Err(Invalid(format!("invalid name; allowed: {SNAKE_CASE}")));
        }
        let fields = fields((self.schema)().as_value());
        if let Some(field) = fields.iter().find(|field| field.default.is_none()) {
            let hint = "add `#[serde(default)]` to the settings struct";
            return Err(Invalid(format!("the setting `{}` has no default; {hint}", field.name)));
        }
        (self.build)(&self.defaults())
    }
}

pub const SNAKE_CASE: &str = "lower-case letters, digits and `_`, starting with a letter";

pub fn is_snake_case(name: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
    name.starts_with(|c: char| c.is_ascii_lowercase()) && name.chars().all(is_plain)
}

impl<S: ?Sized> Clone for Entry<S> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<S: ?Sized> Copy for Entry<S> {}

fn defaults(schema: &Schema) -> Settings {
    settings(schema)
        .filter_map(|(name, it)| Some((name.clone(), it.get("default")?.clone())))
        .collect()
}

/// A family of strategies: their trait, their list, and the default.
pub trait Family: 'static {
    type Strategy: ?Sized + 'static;
    /// The key in YAML: `partitioning`, `conflict`, `compaction`, `detection`.
    const NAME: &'static str;
    /// What error messages call one of the strategies, such as `detection strategy`.
    const KIND: &'static str;
    /// The question that the strategies answer, in one sentence.
    const ABOUT: &'static str;
    /// The name of the strategy that is used if the YAML names none.
    const DEFAULT: &'static str;
    fn entries() -> &'static [Entry<Self::Strategy>];
}

/// The error for an unknown strategy or an invalid setting. It says what was found, and what is
/// allowed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Invalid(pub(crate) String);

impl Invalid {
    /// The error for a setting with a value that is not allowed.
    pub fn setting(name: &str, found: impl ToString, allowed: impl Into<String>) -> Invalid {
        OutOfRange::new(name, found, allowed).into()
    }
}

pub fn invalid(message: String) -> Invalid {
    Invalid(message)
}

impl From<OutOfRange> for Invalid {
    fn from(refused: OutOfRange) -> Invalid {
        Invalid(format!("setting {refused}"))
    }
}

/// Reads the settings into the strategy's own struct.
pub fn read<T: DeserializeOwned>(settings: &Settings) -> Result<T, Invalid> {
    serde_json::from_value(Value::Object(settings.clone()))
        .map_err(|error| Invalid(error.to_string()))
}

/// Fails if a number is outside `lowest..=highest`. For limits that depend on another setting.
pub(crate) fn within<N: PartialOrd + fmt::Display>(
    setting: &str,
    number: N,
    lowest: N,
    highest: N,
) -> Result<(), Invalid> {
    if lowest <= number && number <= highest {
        return Ok(());
    }
    Err(Invalid::setting(setting, number, format!("{lowest} to {highest}")))
}

/// The name of a strategy and all its settings. They are always valid.
pub struct Choice<F: Family> {
    entry: &'static Entry<F::Strategy>,
    settings: Settings,
    is_guarded: bool,
}

/// The same choice, but built inside a guard even if it is built in.
pub fn guarded<F: Family>(choice: &Choice<F>) -> Choice<F> {
    Choice { is_guarded: true, ..choice.clone() }
}

impl<F: Family> Choice<F> {
    /// Finds the strategy, adds the defaults of missing settings, and checks all values.
    pub fn new(name: &str, given: Settings) -> Result<Self, Invalid> {
        Self::with_settings(find::<F>(name)?, given)
    }

    /// Like [`Self::new`], for an entry that need not be registered. Useful in tests.
    pub fn from_entry(
        entry: &'static Entry<F::Strategy>,
        given: Settings,
    ) -> Result<Self, Invalid> {
        entry.check()?;
        Self::with_settings(entry, given)
    }

    fn with_settings(entry: &'static Entry<F::Strategy>, given: Settings) -> Result<Self, Invalid> {
        let schema = (entry.schema)();
        let mut settings = defaults(schema);
        for (name, value) in given {
            check_setting(entry.name, schema, &name, &value)?;
            // `8` and `8.0` mean the same, so they must be stored as the same JSON value.
            let fraction = value.as_f64().filter(|_| settings[&name].is_f64());
            settings.insert(name, fraction.map_or(value, Value::from));
        }
        // Settings are fingerprinted and sent to clients, so a setting that was added after a
        // release is marked `x-omit-default`, and left out while it has its default value.
        settings.retain(|name, value| {
            let field = &schema.as_value()["properties"][name];
            field["x-omit-default"] != true || field["default"] != *value
        });
        let is_guarded = installed::is_added(F::NAME, entry.name);
        let choice = Choice { entry, settings, is_guarded };
        choice.try_build().map_err(|breach| Invalid(breach.to_string()))?.map(|_| choice)
    }

    fn try_build(&self) -> Result<Result<Box<F::Strategy>, Invalid>, guard::Breach> {
        let build = || (self.entry.build)(&self.settings);
        if !self.is_guarded {
            return Ok(build());
        }
        let suspect = Suspect::new(F::NAME, self.entry.name);
        let built = suspect.try_call(const { Method::named("build") }, build)?;
        Ok(built.map(|it| guard::wrap(suspect, it)))
    }

    pub fn named(name: &str) -> Result<Self, Invalid> {
        Self::new(name, Map::new())
    }

    pub fn name(&self) -> &'static str {
        self.entry.name
    }

    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    pub fn entry(&self) -> &'static Entry<F::Strategy> {
        self.entry
    }

    pub fn build(&self) -> Box<F::Strategy> {
        let built = self.try_build().unwrap_or_else(|breach| breach.unwind());
        built.expect("the same settings were built in Choice::new")
    }
}

fn names<F: Family>() -> Vec<&'static str> {
    F::entries().iter().map(|entry| entry.name).collect()
}

fn find<F: Family>(name: &str) -> Result<&'static Entry<F::Strategy>, Invalid> {
    // A program may parse what a node has written.
    let is_meant = |own: &str| own == name || names::written_name::<F>(own) == name;
    let plain = names::plain(name);
    let found = F::entries().iter().find(|entry| entry.name == plain && is_meant(entry.name));
    found.or_else(|| displaced::<F>().find(|entry| entry.name == name)).ok_or_else(|| {
        let is_open = any::FAMILIES.contains(&F::NAME);
        let hint = if is_open { "; any other needs a binary that was built with it" } else { "" };
        Invalid(unknown(F::KIND, name, &names::<F>()) + hint)
    })
}

/// Unlike [`fields`], this words no descriptions, which would take most of the time of parsing.
fn settings(schema: &Schema) -> impl Iterator<Item = (&String, &Value)> {
    schema.as_value()["properties"].as_object().into_iter().flatten()
}

fn setting_names(schema: &Schema) -> Vec<&str> {
    settings(schema).map(|(name, _)| name.as_str()).collect()
}

fn check_name(strategy: &str, schema: &Schema, name: &str) -> Result<(), Invalid> {
    let known = setting_names(schema);
    if known.contains(&name) {
        return Ok(());
    }
    Err(Invalid(unknown(&format!("setting of {strategy}"), name, &known)))
}

fn check_setting(
    strategy: &str,
    schema: &Schema,
    name: &str,
    value: &Value,
) -> Result<(), Invalid> {
    check_name(strategy, schema, name)?;
    let field = &schema.as_value()["properties"][name];
    check_value(value, field).map_err(|refused| refused.within(name).into())
}

impl<F: Family> Default for Choice<F> {
    fn default() -> Self {
        Self::named(F::DEFAULT).expect("a family's default is a row of its registry")
    }
}

impl<F: Family> Clone for Choice<F> {
    fn clone(&self) -> Self {
        Choice { settings: self.settings.clone(), ..*self }
    }
}

impl<F: Family> PartialEq for Choice<F> {
    fn eq(&self, other: &Self) -> bool {
        self.name() == other.name() && self.settings == other.settings
    }
}

impl<F: Family> fmt::Debug for Choice<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{:?}", self.name(), self.settings)
    }
}

/// Writes the name alone if the strategy has no settings, otherwise the name with all settings.
impl<F: Family> Serialize for Choice<F> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.settings.is_empty() {
            return serializer.serialize_str(self.name());
        }
        let mut map = serializer.serialize_map(Some(1))?;
        map.serialize_entry(self.name(), &self.settings)?;
        map.end()
    }
}

impl<'de, F: Family> Deserialize<'de> for Choice<F> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ChoiceVisitor(PhantomData))
    }
}

struct ChoiceVisitor<F>(PhantomData<F>);

impl<'de, F: Family> Visitor<'de> for ChoiceVisitor<F> {
    type Value = Choice<F>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let known = names::<F>().join(", ");
        write!(f, "a {} ({known}), by name or as `name: {{settings}}`", F::KIND)
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<Self::Value, E> {
        Choice::named(name).map_err(E::custom)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let name = FnSeed(|name: &str| find::<F>(name));
        let Some(entry) = map.next_key_seed(name)? else {
            return Err(de::Error::custom(format!("a {} needs a name", F::KIND)));
        };
        let settings = map.next_value_seed(SettingsSeed(entry.name, (entry.schema)()))?;
        let second = FnSeed(|second: &str| {
            let (kind, first) = (F::KIND, entry.name);
            Err::<(), _>(Invalid(format!("one {kind} at a time: found `{first}` and `{second}`")))
        });
        map.next_key_seed(second)?;
        Choice::new(entry.name, settings).map_err(de::Error::custom)
    }
}

/// Checks a key of a map while it is parsed, so that an error names the line of the key.
struct FnSeed<J>(J);

impl<'de, T, J: FnOnce(&str) -> Result<T, Invalid>> DeserializeSeed<'de> for FnSeed<J> {
    type Value = T;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<T, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl<T, J: FnOnce(&str) -> Result<T, Invalid>> Visitor<'_> for FnSeed<J> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a name")
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<T, E> {
        (self.0)(name).map_err(E::custom)
    }
}

/// Reads the settings of the strategy with this name and schema. They may be missing altogether.
struct SettingsSeed(&'static str, &'static Schema);

impl<'de> DeserializeSeed<'de> for SettingsSeed {
    type Value = Settings;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Settings, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for SettingsSeed {
    type Value = Settings;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the settings of {} ({})", self.0, setting_names(self.1).join(", "))
    }

    fn visit_unit<E: de::Error>(self) -> Result<Settings, E> {
        Ok(Settings::new())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Settings, A::Error> {
        let SettingsSeed(strategy, schema) = self;
        let key =
            || FnSeed(|name: &str| check_name(strategy, schema, name).map(|()| name.to_string()));
        let mut settings = Settings::new();
        while let Some(name) = map.next_key_seed(key())? {
            let value = map.next_value::<Value>()?;
            check_setting(strategy, schema, &name, &value).map_err(de::Error::custom)?;
            settings.insert(name, value);
        }
        Ok(settings)
    }
}

/// The schema allows, for each strategy, its name or `name: {settings}`.
impl<F: Family> JsonSchema for Choice<F> {
    fn schema_name() -> Cow<'static, str> {
        F::NAME.into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let all = || F::entries().iter().chain(displaced::<F>());
        let bare = all().map(|it| json!({"const": it.name, "description": it.about}));
        let with_settings = all().map(|entry| {
            let mut settings = (entry.schema)().clone();
            settings.insert("type".to_string(), json!(["object", "null"]));
            json!({
                "description": entry.about,
                "type": "object",
                "properties": {entry.name: settings},
                "required": [entry.name],
                "additionalProperties": false,
            })
        });
        json_schema!({
            "description": F::ABOUT,
            "oneOf": bare.chain(with_settings).collect::<Vec<_>>(),
        })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::{Compaction, Conflict, Detection, Partitioning, Repair};

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct File {
        #[serde(rename = "title")]
        _title: String,
        partitioning: Choice<Partitioning>,
    }

    fn error(yaml: &str) -> String {
        serde_yaml::from_str::<File>(yaml).unwrap_err().to_string()
    }

    #[test]
    fn an_unknown_strategy_is_pointed_at_and_suggested() {
        let message = error("title: x\npartitioning: vnode\n");
        let wanted =
            "unknown partitioning strategy `vnode`, did you mean `vnodes`? allowed: vnodes";
        assert!(message.contains("line 2 column 15") && message.contains(wanted), "{message}");
        let message = error("title: x\npartitioning:\n  hash_slot: {slots: 16}\n");
        assert!(message.contains("line 3 column 3"), "{message}");
        assert!(message.contains("did you mean `hash_slots`?"), "{message}");
    }

    #[test]
    fn an_unknown_setting_is_pointed_at_and_suggested() {
        let message = error("title: x\npartitioning: {vnodes: {per_nod: 8}}\n");
        assert!(message.contains("line 2 column 25"), "{message}");
        let wanted =
            "unknown setting of vnodes `per_nod`, did you mean `per_node`? allowed: per_node";
        assert!(message.contains(wanted), "{message}");
    }

    #[test]
    fn a_wrong_value_is_named_with_what_is_allowed() {
        let message = error("title: x\npartitioning:\n  vnodes:\n    per_node: 0\n");
        assert!(message.contains("setting `per_node` is 0; allowed: 1 to 4096"), "{message}");
        for wrong in ["many", "-1", "1.5", "[]"] {
            let message =
                error(&format!("title: x\npartitioning: {{vnodes: {{per_node: {wrong}}}}}"));
            assert!(message.contains("line 2"), "{message}");
            assert!(message.contains("setting `per_node` is "), "{message}");
            assert!(message.contains("1 to 4096"), "{message}");
        }
    }

    #[test]
    fn one_strategy_with_or_without_settings() {
        let read = |yaml: &str| serde_yaml::from_str::<File>(yaml).unwrap().partitioning;
        let bare = read("title: x\npartitioning: vnodes");
        assert_eq!(bare, Choice::named("vnodes").unwrap());
        assert_eq!(read("title: x\npartitioning: {vnodes: }"), bare);
        let eight = read("title: x\npartitioning: {vnodes: {per_node: 8}}");
        assert_eq!(
            (&eight.settings()["per_node"], &eight.settings()["seed"]),
            (&8.into(), &0.into())
        );
        for (wrong, wanted) in [
            ("{vnodes: , hash_slots: }", "one partitioning strategy at a time"),
            ("{}", "a partitioning strategy needs a name"),
            ("7", "a partitioning strategy (vnodes, hash_slots, ranges, "),
            ("{vnodes: 7}", "the settings of vnodes (per_node, seed)"),
        ] {
            let message = error(&format!("title: x\npartitioning: {wrong}"));
            assert!(message.contains("line 2") && message.contains(wanted), "{message}");
        }
    }

    /// What is written out can be read again: a run's resolved spec is a spec.
    fn comes_back<F: Family>() {
        for entry in F::entries() {
            let choice = Choice::<F>::named(entry.name).unwrap();
            let yaml = serde_yaml::to_string(&choice).unwrap();
            assert_eq!(serde_yaml::from_str::<Choice<F>>(&yaml).unwrap(), choice, "{yaml}");
            let json = serde_json::to_string(&choice).unwrap();
            assert_eq!(serde_json::from_str::<Choice<F>>(&json).unwrap(), choice, "{json}");
        }
    }

    /// The rows of a family keep what the registry promises.
    fn is_sound<F: Family>() {
        let names = F::entries().iter().map(|entry| entry.name).collect::<Vec<_>>();
        let snake_case = |name: &str| {
            name.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_')
        };
        for (index, entry) in F::entries().iter().enumerate() {
            assert!(snake_case(entry.name) && !names[..index].contains(&entry.name));
            assert!(!entry.about.is_empty() && !entry.paper.is_empty(), "{}", entry.name);
            for field in fields((entry.schema)().as_value()) {
                assert!(snake_case(field.name) && !field.about.is_empty(), "{}", field.name);
                assert!(field.default.is_some(), "{}: {} has no default", entry.name, field.name);
                // An optional number takes null.
                let is_optional = field.default.is_some_and(Value::is_null);
                let wrong = if is_optional { Value::Bool(true) } else { Value::Null };
                let wrong = Settings::from_iter([(field.name.to_string(), wrong)]);
                let error = Choice::<F>::new(entry.name, wrong).unwrap_err().to_string();
                assert!(error.contains(field.name), "{error}");
            }
        }
        assert!(names.contains(&Choice::<F>::default().name()));
    }

    #[test]
    fn every_family_keeps_its_promises() {
        fn check<F: Family>() {
            is_sound::<F>();
            comes_back::<F>();
        }
        check::<Partitioning>();
        check::<Conflict>();
        check::<Compaction>();
        check::<Detection>();
        check::<Repair>();
        check::<crate::Selection>();
        check::<crate::Retry>();
    }

    #[test]
    fn a_whole_number_is_a_fraction_too() {
        let read = |yaml: &str| serde_yaml::from_str::<Choice<Detection>>(yaml).unwrap();
        assert_eq!(read("phi_accrual: {threshold: 8}"), read("phi_accrual"));
    }
}
