//! What a run leaves behind, as plain data: its question, and its trials with faults and measures.
//!
//! Nothing here touches a file or knows what a metric means.

mod aftermath;
mod aliases;
mod design;
mod fault;
mod judged;
mod machine;
mod measure;
mod operations;
mod run;
mod seconds;
mod selection;
mod span;
mod strategies;
mod texts;
mod trial;
pub(crate) mod usage;
mod value;
pub(crate) mod wanted;
mod window;

pub use aftermath::CALM_S;
pub use aliases::Aliases;
pub use design::{Axes, Design, Search};
pub use fault::*;
pub use judged::*;
pub use machine::*;
pub use measure::*;
pub use operations::*;
pub use run::*;
pub use seconds::*;
pub use selection::*;
pub use span::Span;
pub use strategies::{PROGRAM_HASH, STRATEGY_CRATE, StrategyFinding};
pub use trial::*;
pub use value::Value;
pub use wanted::{Conditions, Refused, Wanted};
pub(crate) use window::Window;
