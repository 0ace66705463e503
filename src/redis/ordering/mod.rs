//! Lets the commands of a pipeline overlap, and yet take effect in their order.

pub mod pipeline;
pub mod reads;
pub mod versions;
