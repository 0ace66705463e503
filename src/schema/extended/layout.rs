//! Which fields of a document belong to the released type, and which are extra.

use crate::of;
use schemars::JsonSchema;
use serde_json::Value;
use std::any::TypeId;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// One block of a document.
pub(super) struct Layout {
    /// Every field of the block.
    pub names: Vec<&'static str>,
    /// Those that the released type lacks.
    pub extra: Vec<&'static str>,
    /// Inner blocks that have fields of both types.
    pub shared: BTreeMap<&'static str, Layout>,
}

impl Layout {
    /// It stays for ever, because serde's errors take static names.
    pub fn of<B: JsonSchema + 'static, E: JsonSchema + 'static>() -> &'static Layout {
        static KNOWN: Mutex<BTreeMap<TypeId, &Layout>> = Mutex::new(BTreeMap::new());
        let (base, extras) = (of::<B>().as_value(), of::<E>().as_value());
        let new = || &*Box::leak(Box::new(Layout::new(base, extras)));
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(TypeId::of::<(B, E)>()).or_insert_with(new)
    }

    fn new(base: &'static Value, extras: &'static Value) -> Layout {
        let fields =
            |schema: &'static Value| schema["properties"].as_object().into_iter().flatten();
        let (mut extra, mut shared) = (Vec::new(), BTreeMap::new());
        for (name, schema) in fields(extras) {
            match base["properties"].get(name) {
                Some(block) => {
                    let are_structs = [block, schema].iter().all(|it| it["type"] == "object");
                    assert!(
                        are_structs,
                        "both types have `{name}`, so it must be a struct in both"
                    );
                    shared.insert(name.as_str(), Layout::new(block, schema));
                }
                None => extra.push(name.as_str()),
            }
        }
        let names = fields(base).map(|(name, _)| name.as_str()).chain(extra.clone()).collect();
        Layout { names, extra, shared }
    }

    pub fn add_to_schema(&self, base: &mut Value, extras: &Value) {
        let (base, extras) = (&mut base["properties"], &extras["properties"]);
        for name in &self.extra {
            base[name] = extras[name].clone();
        }
        for (name, block) in &self.shared {
            block.add_to_schema(&mut base[name], &extras[name]);
        }
    }

    /// The paths and values of the extra settings that differ from their defaults.
    pub fn changed<'a>(
        &self,
        extras: &'a Value,
        defaults: &Value,
    ) -> Vec<(Vec<&'static str>, &'a Value)> {
        let own = self.extra.iter().filter(|name| extras[name] != defaults[name]);
        let mut all = Vec::from_iter(own.map(|name| (vec![*name], &extras[name])));
        for (name, block) in &self.shared {
            for (mut path, value) in block.changed(&extras[name], &defaults[name]) {
                path.insert(0, name);
                all.push((path, value));
            }
        }
        all
    }
}
