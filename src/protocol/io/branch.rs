//! Branches of the protocol that are taken rarely. A node reports each with an event. So `quorate
//! sim` can tell which of them its random scenarios have tested.

/// A rare branch. [`Branch::name`] explains each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Branch {
    SecondAttempt,
    ReissuedVersion,
    UnknownIncrement,
    RebuiltCopy,
    NothingLeftOfCopy,
    RepairedLate,
    NewActor,
    CorrectedClock,
    FullDiskAtStart,
    ContendedKey,
    FinishedByOther,
    ForgottenVersion,
    OtherEpoch,
    CollectedTombstone,
    PrunedContext,
    CleanedUp,
    ShedOldRecords,
    HidValue,
}

impl Branch {
    pub const ALL: &[Branch] = &[
        Branch::SecondAttempt,
        Branch::ReissuedVersion,
        Branch::UnknownIncrement,
        Branch::RebuiltCopy,
        Branch::NothingLeftOfCopy,
        Branch::RepairedLate,
        Branch::NewActor,
        Branch::CorrectedClock,
        Branch::FullDiskAtStart,
        Branch::ContendedKey,
        Branch::FinishedByOther,
        Branch::ForgottenVersion,
        Branch::OtherEpoch,
        Branch::CollectedTombstone,
        Branch::PrunedContext,
        Branch::CleanedUp,
        Branch::ShedOldRecords,
        Branch::HidValue,
    ];

    pub fn name(self) -> &'static str {
        match self {
            Branch::SecondAttempt => "an owner did not answer, and another one was asked to write",
            Branch::ReissuedVersion => {
                "a write was repeated with a timestamp above a newer version"
            }
            Branch::UnknownIncrement => "an increment could not be attempted again",
            Branch::RebuiltCopy => "a damaged copy was replaced",
            Branch::NothingLeftOfCopy => "a damaged copy was the only one",
            Branch::RepairedLate => "a stale replica answered after the reply, and was repaired",
            Branch::NewActor => "a node lost a record and took a new actor id",
            Branch::CorrectedClock => "a clock that was far ahead was set back",
            Branch::FullDiskAtStart => "a node could not store what it read from the others",
            Branch::ContendedKey => "two coordinators proposed for a linearizable key",
            Branch::FinishedByOther => "a repeated proposal found that it was already done",
            Branch::ForgottenVersion => "too many later writes: a proposal's outcome stays unknown",
            Branch::OtherEpoch => "a write waited until its owners had heard of a new topology",
            Branch::ShedOldRecords => "a disk that had gone back dropped its old records",
            Branch::HidValue => "a value was hidden, since only a step of the clock has ended it",
            Branch::CollectedTombstone => "all owners removed a tombstone",
            Branch::PrunedContext => "the context of a key was pruned",
            Branch::CleanedUp => "a node removed a record that it does not own any more",
        }
    }
}
