//! A choice of any family, for code that treats all families alike.

use crate::registry::installed::{self, Registry};
use crate::{Choice, Family, Metric};
use serde_json::Value;
use std::any::Any;

macro_rules! any_choice {
    ($($family:ident),*) => {
        #[derive(Clone, Debug, PartialEq)]
        pub enum AnyChoice {
            $($family(Choice<crate::$family>),)*
        }

        /// The names of the families.
        pub const FAMILIES: &[&str] = &[$(crate::$family::NAME),*];

        impl AnyChoice {
            /// None for a family of another crate, such as the engines.
            pub fn of<F: Family>(choice: &Choice<F>) -> Option<AnyChoice> {
                let choice: &dyn Any = choice;
                None$(.or_else(|| choice.downcast_ref().cloned().map(AnyChoice::$family)))*
            }

            /// Every strategy of this program, with its defaults.
            pub fn all() -> Vec<AnyChoice> {
                let mut all = Vec::new();
                $(
                    let each = crate::$family::entries().iter().map(|it| Choice::named(it.name));
                    all.extend(each.flatten().map(AnyChoice::$family));
                )*
                all
            }

            /// Reads a name, or a name with settings.
            ///
            /// # Errors
            /// What was found, and what is allowed.
            pub fn read(family: &str, choice: Value) -> Result<AnyChoice, String> {
                $(if family == crate::$family::NAME {
                    let read = serde_json::from_value(choice);
                    return read.map(AnyChoice::$family).map_err(|error| error.to_string());
                })*
                Err(quorate_schema::unknown("family", family, FAMILIES))
            }

            pub fn family(&self) -> &'static str {
                match self { $(AnyChoice::$family(_) => crate::$family::NAME,)* }
            }

            pub fn name(&self) -> &'static str {
                match self { $(AnyChoice::$family(it) => it.name(),)* }
            }

            pub fn settings(&self) -> &crate::Settings {
                match self { $(AnyChoice::$family(it) => it.settings(),)* }
            }

            fn defaults(&self) -> crate::Settings {
                match self { $(AnyChoice::$family(it) => it.entry().defaults(),)* }
            }

            /// Whether another crate has registered it.
            pub fn is_outside(&self) -> bool {
                match self { $(AnyChoice::$family(it) => is_outside(it),)* }
            }

            pub fn metrics(&self) -> &'static [Metric] {
                match self { $(AnyChoice::$family(it) => it.build().metrics(),)* }
            }
        }
    };
}

any_choice!(Partitioning, Conflict, Compaction, Detection, Handoff, Repair, Selection, Retry);

impl AnyChoice {
    /// The strategies that other crates have registered, with their defaults.
    pub fn outside() -> Vec<AnyChoice> {
        let all = if has_outside() { AnyChoice::all() } else { Vec::new() };
        all.into_iter().filter(AnyChoice::is_outside).collect()
    }

    /// The settings that differ from the defaults.
    pub fn own_settings(&self) -> crate::Settings {
        let (mut own, defaults) = (self.settings().clone(), self.defaults());
        own.retain(|name, value| defaults.get(name) != Some(value));
        own
    }

    /// As YAML on one line, with the settings that differ from the defaults.
    pub fn label(&self) -> String {
        let (name, own) = (self.name(), self.own_settings().into_iter());
        match Vec::from_iter(own.map(|(setting, value)| format!("{setting}: {value}"))).join(", ") {
            settings if settings.is_empty() => name.to_string(),
            settings => format!("{name}: {{{settings}}}"),
        }
    }
}

/// Whether this program has strategies of other crates.
pub fn has_outside() -> bool {
    installed::current().is_some_and(Registry::has_added)
}

/// Whether another crate has registered it.
pub fn is_outside<F: Family>(choice: &Choice<F>) -> bool {
    installed::is_added(F::NAME, choice.name())
}

/// If stored or received settings name a partitioning or conflict strategy that this program lacks:
/// which one, and what to do.
pub fn lacking(settings: &Value) -> Option<String> {
    fn lacks<F: Family>(settings: &Value) -> Option<String> {
        let choice = settings.get(F::NAME)?;
        let name = choice.as_str().or_else(|| Some(choice.as_object()?.keys().next()?))?;
        crate::registry::names::why_lacking::<F>(name)
    }
    let own = lacks::<crate::Partitioning>(settings).or_else(|| lacks::<crate::Conflict>(settings));
    own.or_else(|| match settings {
        Value::Array(all) => all.iter().find_map(lacking),
        Value::Object(fields) => fields.values().find_map(lacking),
        _ => None,
    })
}

/// Reads a choice that a cluster or a backup has written as JSON.
///
/// # Errors
/// A clause without a subject, such as "needs the …".
pub fn read_written<F: Family>(text: &str) -> Result<Choice<F>, String> {
    let choice: Value = serde_json::from_str(text).unwrap_or_default();
    lacking(&serde_json::json!({ F::NAME: choice })).map_or(Ok(()), Err)?;
    serde_json::from_str(text).map_err(|error| format!("has the {} {text}: {error}", F::KIND))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use serde_json::json;

    #[test]
    fn a_label_reads_back_as_its_choice() {
        let choice = AnyChoice::read("selection", json!({"c3": {"alpha": 0.5}})).unwrap();
        assert_eq!(choice.label(), "c3: {alpha: 0.5}");
        for choice in AnyChoice::all().into_iter().chain([choice]) {
            let value = serde_yaml::from_str(&choice.label()).unwrap();
            assert_eq!(AnyChoice::read(choice.family(), value), Ok(choice));
        }
    }

    #[test]
    fn a_lacking_strategy_is_found_wherever_it_stands() {
        let known = json!({"partitioning": {"vnodes": {}}, "keyspaces": [{"conflict": null}]});
        assert_eq!(lacking(&known), None);
        let said = lacking(&json!({"a": [{"conflict": {"highest": {}}}]})).unwrap();
        assert!(said.starts_with("needs the conflict strategy `highest`"), "{said}");
        let said = read_written::<crate::Partitioning>(r#""maglev_2""#).unwrap_err();
        assert!(said.contains("`maglev_2`, which this program lacks"), "{said}");
    }
}
