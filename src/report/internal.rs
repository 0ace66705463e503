//! What the other crates of this workspace use. It is not part of the public API.

pub use crate::compare::gate::{Split, difference_within};
pub use crate::compare::guard::is_compared;
pub use crate::compare::other_code;
pub use crate::compare::setup::note_settings;
pub use crate::compare::trust::difference_of;
pub use crate::metric::{
    Definition, Direction, LeastSample, Metric, RegistryError, Scale, Unit, measure_in_words,
    percentile_with_failures, recorded, register,
};
pub use crate::record::{
    Axes, CALM_S, Design, DueRecorder, NodeRecorder, OpenInfo, Search, Span, of_group,
};
pub use crate::record::{FaultEffect, FaultKind, FaultName, RunRecord, TrialRecord, Value, admit};
pub use crate::record::{PROGRAM_HASH, STRATEGY_CRATE, StrategyFinding};
pub use crate::store::files::PYTHON_FOLDER;
pub use crate::store::reader::{read_findings, read_record, read_spec};
pub use crate::summary::{answer_document, record_of, summarise};
pub use crate::tidy::cases::split as split_cases;
pub use crate::tidy::choices::is_world;
pub use crate::verdict::failed_conditions;
pub use crate::verdict::goal::{Condition, Goal, Limit, metrics_named};
pub use crate::verdict::search::RateSearch;
pub use crate::writer::{add_record, extend, reopen_record, write_findings, write_python};
