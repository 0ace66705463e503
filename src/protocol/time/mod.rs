//! A node's clocks: timestamps for versions, deadlines of peers, pauses, steps of the wall clock,
//! and the time that has certainly passed.

pub(crate) mod clock;
pub(crate) mod clock_steps;
pub(crate) mod passed_time;
pub(crate) mod peer_clocks;
pub(crate) mod suspension;
