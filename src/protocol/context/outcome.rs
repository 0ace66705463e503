//! The outcome of a request that fails after something was sent for it.
//!
//! A client may repeat a request that is "not done". Most kinds of failure say so by their kind
//! alone, so whatever has sent a change passes its failures through here.

use quorate_api::{Failure, Outcome};

/// The failure with the same reason, and with an unknown outcome if the request may take effect.
pub(crate) fn in_doubt_if(maybe_done: bool, failure: Failure) -> Failure {
    if !maybe_done || failure.outcome() == Outcome::Unknown {
        return failure;
    }
    let reason = match failure {
        Failure::TimedOut { acks, needed, .. } => {
            return Failure::TimedOut { acks, needed, maybe_done };
        }
        Failure::Refused { acks, needed, reason, .. } => {
            return Failure::Refused { acks, needed, reason, maybe_done };
        }
        // Their usual texts advise a retry, or blame the request.
        Failure::Overloaded { what: reason } | Failure::Invalid(reason) => reason,
        other => other.to_string(),
    };
    Failure::Refused { acks: 0, needed: 0, reason, maybe_done }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_failure_is_certain_after_a_change_was_sent() {
        let why = || "why".to_string();
        for failure in [
            Failure::TooFewReplicas { needed: 2, alive: 1 },
            Failure::TimedOut { acks: 1, needed: 2, maybe_done: false },
            Failure::Disconnected { maybe_done: false },
            Failure::Refused { acks: 1, needed: 2, reason: why(), maybe_done: false },
            Failure::Overloaded { what: why() },
            Failure::RateLimited { per_s: 1 },
            Failure::Invalid(why()),
            Failure::OtherVersion { context: Default::default() },
            Failure::RejectedByResolver(why()),
        ] {
            assert_eq!(in_doubt_if(false, failure.clone()), failure);
            let doubtful = in_doubt_if(true, failure);
            assert_eq!(doubtful.outcome(), Outcome::Unknown);
            assert!(!doubtful.to_string().contains("retry later"), "{doubtful}");
        }
    }
}
