//! What the other crates of this workspace use. It is not part of the public API.

pub mod blocks;
pub mod condition;
pub mod overload;
pub mod sums;
