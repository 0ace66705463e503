//! The strategies of this process: the built-in ones, and those that a program adds at startup.

use super::names;
use crate::compaction::{self, Picker};
use crate::conflict::{self, Resolver};
use crate::detection::{self, Detector};
use crate::handoff::{self, HintKeeper};
use crate::partitioning::{self, Partitioner};
use crate::repair::{self, Repairer};
use crate::retry::{self, Retrier};
use crate::selection::{self, Selector};
use crate::{Entry, Family, Invalid, Metric};
use std::any::Any;
use std::sync::OnceLock;

static INSTALLED: OnceLock<Registry> = OnceLock::new();

macro_rules! registry {
    ($($name:ident: $family:ident, $strategy:ident;)*) => {
        /// The strategies that YAML files and the command line can name.
        #[must_use = "pass it to `quorate::main`, or call `install`"]
        pub struct Registry {
            $(pub(crate) $name: Vec<Entry<dyn $strategy>>,)*
            /// The family and the name of each strategy that is not built in.
            added: Vec<(&'static str, &'static str)>,
            /// The built-in entries whose names are taken, under their marked names.
            displaced: Vec<Box<dyn Any + Send + Sync>>,
            origin: Option<String>,
        }

        impl Registry {
            /// The built-in strategies.
            pub fn new() -> Self {
                let (added, displaced, origin) = Default::default();
                Registry { $($name: $name::ENTRIES.to_vec(),)* added, displaced, origin }
            }

            $(
                #[doc = concat!("Adds a ", stringify!($name), " strategy.")]
                /// It takes the place of a built-in one of its name that is newer than 0.3.0.
                pub fn $name(mut self, entry: Entry<dyn $strategy>) -> Self {
                    let added = (stringify!($name), entry.name);
                    if !self.added.contains(&added) && names::yields::<crate::$family>(entry.name) {
                        for it in self.$name.extract_if(.., |it| it.name == entry.name) {
                            let name = names::marked(it.name).leak();
                            self.displaced.push(Box::new(Entry { name, ..it }));
                        }
                    }
                    self.added.push(added);
                    self.$name.push(entry);
                    self
                }
            )*

            fn check(&self) -> Result<(), Invalid> {
                let mut metrics = Vec::new();
                $(check_family::<crate::$family>(&self.$name, |it| it.metrics(), &mut metrics)?;)*
                Ok(())
            }
        }
    };
}

registry! {
    partitioning: Partitioning, Partitioner;
    conflict: Conflict, Resolver;
    compaction: Compaction, Picker;
    detection: Detection, Detector;
    handoff: Handoff, HintKeeper;
    repair: Repair, Repairer;
    selection: Selection, Selector;
    retry: Retry, Retrier;
}

impl Default for Registry {
    fn default() -> Self {
        Self::new()
    }
}

impl Registry {
    /// Names the crate of the added strategies and its commit, for the results of experiments. The
    /// build script that `quorate new` writes finds the commit.
    pub fn from_crate(self, name: &str, commit: &str) -> Self {
        Registry { origin: Some(format!("{name} commit {commit}")), ..self }
    }

    /// Makes these the strategies of this process. Call it once, before any configuration is
    /// created or parsed. `quorate::main` calls it for you.
    ///
    /// # Errors
    /// If an added entry is invalid or its name is taken, or if strategies are already in use.
    pub fn install(self) -> Result<(), Invalid> {
        if self.has_added() {
            self.check()?;
        }
        let late = "the strategies are already in use; install the registry once, before any \
                    configuration is created or parsed";
        INSTALLED.set(self).map_err(|_| Invalid(late.to_string()))
    }

    pub(crate) fn has_added(&self) -> bool {
        !self.added.is_empty()
    }

    /// The first lookup fixes the list, because cached schemas contain it.
    pub(crate) fn installed() -> &'static Registry {
        INSTALLED.get_or_init(Registry::new)
    }
}

/// None as long as no strategy was looked up or installed.
pub(crate) fn current() -> Option<&'static Registry> {
    INSTALLED.get()
}

/// Whether it is too late for [`Registry::install`].
pub fn is_fixed() -> bool {
    current().is_some()
}

/// Whether another crate has registered this name.
pub fn is_added(family: &str, name: &str) -> bool {
    current().is_some_and(|it| it.added.contains(&(family, name)))
}

/// The built-in entries whose names another crate has taken, under their marked names.
pub(crate) fn displaced<F: Family>() -> impl Iterator<Item = &'static Entry<F::Strategy>> {
    Registry::installed().displaced.iter().filter_map(|it| it.downcast_ref())
}

/// What [`Registry::from_crate`] was told.
pub fn origin() -> Option<&'static str> {
    current()?.origin.as_deref()
}

/// Checks the entries of a family, and adds their metrics to `known`.
fn check_family<F: Family>(
    entries: &[Entry<F::Strategy>],
    metrics: fn(&F::Strategy) -> &'static [Metric],
    known: &mut Vec<Metric>,
) -> Result<(), Invalid> {
    for (index, entry) in entries.iter().enumerate() {
        let mut check = || {
            if entries[..index].iter().any(|other| other.name == entry.name) {
                return Err(Invalid("the name is taken".to_string()));
            }
            for metric in metrics(&*entry.check()?) {
                metric.problem(known).map_or(Ok(()), |why| Err(Invalid(why)))?;
                known.push(*metric);
            }
            Ok(())
        };
        check().map_err(|why| {
            Invalid(format!("cannot register the {} `{}`: {why}", F::KIND, entry.name))
        })?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn an_invalid_entry_is_refused_by_name() {
        #[derive(serde::Serialize, schemars::JsonSchema)]
        struct NoDefault {
            window: u32,
        }
        let good = Entry { name: "mine", ..detection::ENTRIES[0] };
        let check = |entry| Registry::new().detection(entry).check();
        assert_eq!(check(good), Ok(()));
        for (entry, expected) in [
            (detection::ENTRIES[0], "detection strategy `heartbeat`: the name is taken"),
            (Entry { name: "My detector", ..good }, "allowed: lower-case letters"),
            (Entry { name: "", ..good }, "allowed: lower-case letters"),
            (Entry { schema: quorate_schema::of::<NoDefault>, ..good }, "`window` has no default"),
            (Entry { build: |_| Err(Invalid::setting("k", 0, "1")), ..good }, "`k` is 0"),
        ] {
            let message = check(entry).unwrap_err().to_string();
            assert!(message.contains(expected), "{message}");
        }
    }

    #[test]
    fn an_entry_takes_the_place_of_a_newer_built_in_but_only_once() {
        let mine = Entry { name: "maglev", about: "mine", ..partitioning::ENTRIES[0] };
        let registry = Registry::new().partitioning(mine);
        let found = registry.partitioning.iter().filter(|it| it.name == "maglev");
        assert_eq!(Vec::from_iter(found.map(|it| it.about)), ["mine"]);
        assert_eq!(registry.check(), Ok(()));
        let taken = |it: Registry| it.check().unwrap_err().to_string().contains("name is taken");
        assert!(taken(registry.partitioning(mine)));
        assert!(taken(Registry::new().partitioning(Entry { name: "ranges", ..mine })));
        assert!(taken(Registry::new().retry(Entry { name: "none", ..retry::ENTRIES[0] })));
    }

    #[test]
    fn a_registry_cannot_replace_strategies_in_use() {
        assert!(!crate::Detection::entries().is_empty());
        assert!(Registry::new().install().unwrap_err().to_string().contains("already in use"));
    }
}
