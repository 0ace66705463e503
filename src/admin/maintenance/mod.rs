//! The decisions of an operator who changes or restarts members, and waiting for their effect.

pub mod can_stop;
pub mod hints;
pub mod plan;
pub mod repair;
pub mod wait;
