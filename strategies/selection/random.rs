//! Any replica with the same chance, however far or slow: the baseline of comparisons.

use super::{Candidate, Occasion, Selector};
use crate::{Entry, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Selector> = Entry {
    name: "random",
    about: "any live replica; even load, but reads wait for distant and slow ones",
    paper: "the baseline of Mitzenmacher, IEEE TPDS 12(10), 2001",
    schema: of::<Random>,
    build: |settings| Ok(Box::new(read::<Random>(settings)?)),
};

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Random {}

impl Selector for Random {
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize {
        (occasion.random % candidates.len() as u64) as usize
    }
}
