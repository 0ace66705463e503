//! Consistency levels and errors, between the load's terms and CQL's.

use quorate_api::{Failure, Level};
use scylla::errors::{DbError, ExecutionError, RequestAttemptError};
use scylla::statement::Consistency;

/// None: CQL has no level for so many of `n` replicas.
pub fn consistency(level: Level, n: usize) -> Option<Consistency> {
    Some(match (level, level.needed(n)) {
        (Level::LocalOne, _) => Consistency::LocalOne,
        (Level::LocalQuorum, _) => Consistency::LocalQuorum,
        (Level::EachQuorum, _) => Consistency::EachQuorum,
        // No level reads one particular copy.
        (Level::Own, _) => Consistency::All,
        (_, 1) => Consistency::One,
        (_, count) if count == n / 2 + 1 => Consistency::Quorum,
        (_, count) if count == n => Consistency::All,
        (_, 2) => Consistency::Two,
        (_, 3) => Consistency::Three,
        _ => return None,
    })
}

/// A write is unknown unless it was certainly rejected before any replica saw it.
pub fn failure(error: &ExecutionError, writes: bool) -> Failure {
    use RequestAttemptError as Attempt;
    let reason = || error.to_string();
    let refused =
        |maybe_done| Failure::Refused { acks: 0, needed: 0, reason: reason(), maybe_done };
    let timed_out = |acks, needed| Failure::TimedOut { acks, needed, maybe_done: writes };
    let attempt = match error {
        ExecutionError::LastAttemptError(attempt) => attempt,
        ExecutionError::RequestTimeout(_) => return timed_out(0, 0),
        ExecutionError::EmptyPlan | ExecutionError::ConnectionPoolError(_) => {
            return Failure::Disconnected { maybe_done: false };
        }
        ExecutionError::BadQuery(_) | ExecutionError::PrepareError(_) => return refused(false),
        _ => return refused(writes),
    };
    match attempt {
        Attempt::BrokenConnectionError(_) => Failure::Disconnected { maybe_done: writes },
        Attempt::UnableToAllocStreamId => Failure::Overloaded { what: "no free stream".into() },
        Attempt::SerializationError(_) | Attempt::CqlRequestSerialization(_) => refused(false),
        Attempt::DbError(error, _) => match *error {
            DbError::Unavailable { required, alive, .. } => {
                Failure::TooFewReplicas { needed: required as u32, alive: alive as u32 }
            }
            DbError::ReadTimeout { received, required, .. }
            | DbError::WriteTimeout { received, required, .. } => {
                timed_out(received as u32, required as u32)
            }
            DbError::IsBootstrapping
            | DbError::Invalid
            | DbError::SyntaxError
            | DbError::Unauthorized => refused(false),
            _ => refused(writes),
        },
        _ => refused(writes),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_api::Outcome::{NotDone, Unknown};

    #[test]
    fn a_count_of_replicas_has_its_level() {
        use Consistency::{All, One, Quorum, Three, Two};
        let all = |n| Vec::from_iter((1..=n).map(|it| consistency(Level::Exactly(it), n.into())));
        assert_eq!(all(3), [One, Quorum, All].map(Some));
        assert_eq!(all(6), [Some(One), Some(Two), Some(Three), Some(Quorum), None, Some(All)]);
        assert_eq!(consistency(Level::Own, 3), Some(All));
    }

    #[test]
    fn only_a_rejected_write_is_not_done() {
        let of_server = |it| RequestAttemptError::DbError(it, String::new()).into();
        let (consistency, write_type) = (Consistency::Quorum, scylla::errors::WriteType::Simple);
        let timeout = DbError::WriteTimeout { consistency, received: 0, required: 2, write_type };
        for (error, outcome) in [
            (ExecutionError::EmptyPlan, NotDone),
            (of_server(DbError::Unavailable { consistency, required: 2, alive: 1 }), NotDone),
            (of_server(DbError::Unauthorized), NotDone),
            (of_server(timeout), Unknown),
            (of_server(DbError::Overloaded), Unknown),
            (of_server(DbError::Other(7)), Unknown),
            (ExecutionError::RequestTimeout(std::time::Duration::ZERO), Unknown),
        ] {
            assert_eq!(failure(&error, true).outcome(), outcome, "{error}");
            assert_eq!(failure(&error, false).outcome(), NotDone, "{error}");
        }
    }
}
