//! A cluster in virtual time.

pub use quorate_simulator::{
    Change, Config, Crash, Delay, DiskSpeed, Event, InvalidAction, InvalidDelay, Link, Log, Model,
    Purpose, SimOutput, SimStats, StartOptions, WALL_START_US, World, compaction_model, stream,
};

#[deprecated(note = "use `Crash`")]
pub type End = Crash;
#[deprecated(note = "use `InvalidAction`")]
pub type Impossible = InvalidAction;
#[deprecated(note = "use `InvalidDelay`")]
pub type NoDelay = InvalidDelay;
#[deprecated(note = "use `SimOutput`")]
pub type Occurrence = SimOutput;
#[deprecated(note = "use `StartOptions`")]
pub type Return = StartOptions;
#[deprecated(note = "use `SimStats`")]
pub type Tally = SimStats;

/// Searches random scenarios for violated invariants.
pub mod explore {
    pub use quorate_simulator::explore::{
        Checker, Fault, Faults, FoundViolation, Guided, Invariant, Outcomes, Plan, Run,
        ScenarioOptions, Shrunk, Summary, Totals, UnknownFault, Violation, explore_seeds, generate,
        play, shrink,
    };

    use quorate_simulator::scenario::ScenarioError;
    use std::ops::Range;

    #[deprecated(note = "use `FoundViolation`")]
    pub type Broken = FoundViolation;
    #[deprecated(note = "use `Checker`")]
    pub type Invariants = Checker;
    #[deprecated(note = "use `Invariant`")]
    pub type Promise = Invariant;
    #[deprecated(note = "use `ScenarioOptions`")]
    pub type Shape = ScenarioOptions;
    #[deprecated(note = "use `Summary`")]
    pub type Survey = Summary;

    #[deprecated(note = "use `generate` and `play`")]
    pub fn explore(seed: u64, options: &ScenarioOptions) -> Result<Run, ScenarioError> {
        play(&generate(seed, options)?.statements()?)
    }

    #[deprecated(note = "use `explore_seeds`")]
    pub fn survey(
        seeds: Range<u64>,
        options: &ScenarioOptions,
        keep_going: bool,
        report: impl FnMut(&Summary),
    ) -> Result<Summary, ScenarioError> {
        explore_seeds(seeds, options, keep_going, report)
    }
}

/// Parses and plays scenario scripts.
pub mod scenario {
    pub use quorate_simulator::scenario::{
        Block, ClientRequest, DiskFault, Expect, HistoryEntry, Inspect, InvalidSetting, NoObserver,
        Observer, ParseError, Player, ScenarioError, Script, ScriptError, SentRequest, Setup,
        Statement,
    };
    #[doc(hidden)]
    pub use quorate_simulator::scenario::{NoObserver as Silent, Observer as Watch};

    #[deprecated(note = "use `ClientRequest`")]
    pub type Ask = ClientRequest;
    #[deprecated(note = "use `SentRequest`")]
    pub type Asked = SentRequest;
    #[deprecated(note = "use `ParseError`")]
    pub type BadLine = ParseError;
    #[deprecated(note = "use `InvalidSetting`")]
    pub type BadPair = InvalidSetting;
    #[deprecated(note = "use `ScriptError`")]
    pub type Halted = ScriptError;
    #[deprecated(note = "use `HistoryEntry`")]
    pub type Line = HistoryEntry;
    #[deprecated(note = "use `Inspect`")]
    pub type Look = Inspect;
    #[deprecated(note = "use `ScenarioError`")]
    pub type Stopped = ScenarioError;
}

/// Durations as scripts write them.
pub mod text {
    pub use quorate_simulator::text::{DURATION, format_duration, format_ms, parse_duration};

    #[deprecated(note = "use `parse_duration`")]
    pub fn duration(text: &str) -> Option<u64> {
        parse_duration(text)
    }

    #[deprecated(note = "use `format_duration`")]
    pub fn shown(us: f64) -> String {
        format_duration(us)
    }

    #[deprecated(note = "use `format_ms`")]
    pub fn milliseconds(us: i64) -> String {
        format_ms(us)
    }
}
