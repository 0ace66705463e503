//! Another node keeps the write for an owner that is down, as in Dynamo.
//!
//! So each write has all its copies at once, and losing the coordinator loses no hint. Requests may
//! count these nodes instead of the owners (`sloppy`). Then writes go on while most owners are
//! down, but a read may miss them.
//!
//! # Caveats
//!
//! It costs a message and a write for each owner that is down, and later another one to hand the
//! record back.

use super::{HintKeeper, Kept};
use crate::{Entry, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn HintKeeper> = Entry {
    name: "neighbour",
    about: "a fallback replica stores the whole record and returns it when the owner recovers",
    paper: "DeCandia et al. 2007 (Dynamo), section 4.6",
    schema: of::<Neighbour>,
    build: |settings| Ok(Box::new(read::<Neighbour>(settings)?)),
};

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Neighbour {}

impl HintKeeper for Neighbour {
    fn kept(&self, _: u64) -> Kept {
        Kept::Record
    }
}
