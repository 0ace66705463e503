//! Waits until a change has ended, and the members are at rest.

use crate::error::{ClusterError, Pending};
use crate::observer::Observer;
use quorate_api::cluster::CLUSTER_STATE;
use quorate_api::factor::Factor;
use quorate_client::{Client, ClientError, Descriptions};
use quorate_strategies::NodeId;
use quorate_wire::StatusReply;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(100);
/// So often the observer hears what is waited for.
const WORD: Duration = Duration::from_secs(10);
/// The same two while a leave or a change of the replication factor moves data.
const MOVE_POLL: Duration = Duration::from_millis(200);
const POLLS_UNTIL_WORD: u32 = 50;

/// Returns the members when they are at rest, and `is_done` accepts the status of one. The `gone`
/// nodes have no say.
pub async fn until_at_rest(
    client: &Client,
    gone: &BTreeSet<NodeId>,
    is_done: impl Fn(&StatusReply) -> Result<bool, ClusterError>,
    observer: &dyn Observer,
) -> Result<Vec<String>, ClusterError> {
    let mut said = Instant::now();
    loop {
        let mut answers = client.status_all().await;
        answers.retain(|(id, _)| !gone.contains(id));
        let newest = answers.iter().flat_map(|it| &it.1).max_by_key(|it| it.epoch);
        let view = newest.ok_or(ClusterError::SilentChange)?;
        let is_silent = |id: &NodeId| answers.iter().any(|it| it.0 == *id && it.1.is_err());
        let mut ids = view.members.iter().map(|it| NodeId(it.id));
        let why = match (at_rest(&answers, &[]), ids.clone().find(is_silent)) {
            (Ok(members), _) if is_done(view)? => return Ok(members),
            (_, Some(id)) => Pending::Silent(id),
            (Err(why), _) if !ids.any(|id| gone.contains(&id)) => why,
            _ => Pending::Moving,
        };
        if said.elapsed() >= WORD {
            observer.note(&format!("still waiting: {why}"));
            said = Instant::now();
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Like `at_rest`, and the members of a new cluster have activated its features. That takes all
/// of them, so a node that was lost before would hold up scans, keyspaces and leases.
pub fn ready(all: Descriptions, wanted: &[NodeId]) -> Result<Vec<String>, Pending> {
    let answers = || all.nodes.iter().flat_map(|it| &it.1);
    let can_agree = answers().all(|it| it.hello.features.contains(CLUSTER_STATE));
    let unaware = answers().find(|it| can_agree && it.hello.agreement.is_none());
    let unaware = unaware.map(|it| NodeId(it.status.id));
    let members = at_rest(&all.into_statuses(), wanted)?;
    unaware.map_or(Ok(members), |id| Err(Pending::Inactive(id)))
}

/// The members, or the first thing that is missing.
fn at_rest(
    answers: &[(NodeId, Result<StatusReply, ClientError>)],
    wanted: &[NodeId],
) -> Result<Vec<String>, Pending> {
    let running = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
    let view = running().max_by_key(|view| view.epoch).ok_or(Pending::NoNodeAnswers)?;
    if let Some(id) = wanted.iter().find(|id| view.members.iter().all(|it| it.id != id.0)) {
        return Err(Pending::NoMember(*id));
    }
    let ready = view.members.iter().map(|member| {
        let id = NodeId(member.id);
        let own = match answers.iter().find(|it| it.0 == id) {
            Some((_, Ok(own))) => own,
            Some((_, Err(error @ ClientError::Replaced { .. }))) => {
                return Err(Pending::Replaced(error.to_string()));
            }
            _ => return Err(Pending::Silent(id)),
        };
        match own.members.iter().find(|it| it.verdict != "up" || !it.change.is_empty()) {
            _ if !own.problem.is_empty() && !own.ready => {
                Err(Pending::Problem { id, problem: own.problem.clone() })
            }
            Some(it) if !it.change.is_empty() => {
                Err(Pending::Changing { id: NodeId(it.id), change: it.change.clone() })
            }
            Some(it) => {
                Err(Pending::NotUp { id: NodeId(it.id), verdict: it.verdict.clone(), to: id })
            }
            None if !own.ready || own.epoch != view.epoch => Err(Pending::NotReady(id)),
            // The next change would be refused.
            None => match own.members.iter().find(|it| own.epoch > 1 && it.epoch < own.epoch) {
                Some(it) => {
                    let stuck = running().find(|own| own.id == it.id && !own.problem.is_empty());
                    let id = NodeId(it.id);
                    let problem =
                        |it: &StatusReply| Pending::Problem { id, problem: it.problem.clone() };
                    Err(stuck.map_or(Pending::CleaningUp(id), problem))
                }
                None => Ok(id.to_string()),
            },
        }
    });
    ready.collect()
}

/// Until the newest epoch has none of these members, and those of them that run know it.
pub async fn until_left(
    client: &Client,
    mut epoch: u64,
    nodes: &[NodeId],
    is_forced: bool,
    observer: &dyn Observer,
) -> Result<(), ClusterError> {
    let (mut has_begun, mut is_over) = (false, false);
    for poll in 1_u32.. {
        let answers = client.status_all().await;
        let running = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
        // A member with a new disk starts in the first epoch, which they may not be part of.
        if let Some(view) = running().filter(|it| it.epoch >= epoch).max_by_key(|it| it.epoch) {
            epoch = view.epoch;
            match view.members.iter().find(|member| nodes.contains(&NodeId(member.id))) {
                // A node that is cut off from the others may never know.
                None if is_over && poll.is_multiple_of(10) => break,
                None if running().all(|it| it.epoch == view.epoch) => break,
                None => is_over = true,
                Some(member) if !member.change.is_empty() => has_begun = true,
                Some(_) if has_begun => return Err(ClusterError::Cancelled),
                Some(_) => {}
            }
        }
        if poll.is_multiple_of(POLLS_UNTIL_WORD) {
            let troubles = answers.iter().filter_map(|(id, answer)| match answer {
                Err(it @ ClientError::Replaced { .. }) => Some(format!("; {it}")),
                Err(_) => Some(format!("; {id} does not answer")),
                Ok(it) => (!it.problem.is_empty()).then(|| format!("; {id} {}", it.problem)),
            });
            let deaf = running().flat_map(|it| &it.members).find(|it| it.verdict == "deaf");
            let deaf = deaf.map(|it| format!("; {} does not hear all others", NodeId(it.id)));
            let runs = |id| running().any(|it| it.id == id);
            let cut = running().find_map(|at| {
                let peer = at.members.iter().find(|it| it.verdict != "up" && runs(it.id))?;
                Some(format!("; {} is {} to {}", NodeId(peer.id), peer.verdict, NodeId(at.id)))
            });
            let troubles: String = troubles.chain(deaf.or(cut)).collect();
            let advice = ". If that lasts, see `--force` and `quorate cluster cancel`";
            observer.note(&format!(
                "still moving{troubles}{}",
                if troubles.is_empty() || is_forced { "" } else { advice }
            ));
        }
        tokio::time::sleep(MOVE_POLL).await;
    }
    Ok(())
}

/// Until the factor is in effect and the running members have cleaned up, so that another change
/// can follow.
pub async fn until_factor(
    client: &Client,
    factor: &Factor,
    observer: &dyn Observer,
) -> Result<(), ClusterError> {
    for poll in 1_u32.. {
        let answers = client.describe_all().await.nodes;
        let running = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
        let Some(newest) = running().max_by_key(|it| it.status.epoch) else {
            return Err(ClusterError::SilentChange);
        };
        let epoch = newest.status.epoch;
        let views =
            running().filter(|it| newest.status.members.iter().any(|of| of.id == it.status.id));
        let members = views.flat_map(|it| &it.status.members).filter(|it| it.verdict == "up");
        let is_clean =
            epoch == 1 || members.clone().all(|it| it.epoch >= epoch && it.change.is_empty());
        // A node sends its agreement before its status, and may change its epoch in between.
        let agreed = running().flat_map(|it| &it.hello.agreement).max_by_key(|it| it.revision);
        match agreed.filter(|it| it.next_factor.is_none()) {
            Some(it) if it.settings.factor() != *factor => {
                return Err(ClusterError::CancelledFactor(it.settings.factor()));
            }
            Some(_) if is_clean => break,
            _ => {}
        }
        if poll.is_multiple_of(POLLS_UNTIL_WORD) {
            let silent = answers.iter().filter(|(_, answer)| answer.is_err());
            let silent = String::from_iter(silent.map(|(id, _)| format!("; {id} does not answer")));
            observer.note(&format!("still moving{silent}"));
        }
        tokio::time::sleep(MOVE_POLL).await;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_wire::MemberStatus;

    #[test]
    fn a_member_that_has_not_cleaned_up_is_waited_for() {
        let at = |epoch| {
            let member = MemberStatus { id: 1, verdict: "up".into(), epoch, ..Default::default() };
            let own = StatusReply {
                id: 1,
                epoch: 3,
                ready: true,
                members: vec![member],
                ..Default::default()
            };
            at_rest(&[(NodeId(1), Ok(own))], &[]).map_err(|it| it.to_string())
        };
        assert_eq!(at(2), Err("n1 is still cleaning up moved ranges".to_string()));
        assert_eq!(at(3), Ok(vec!["n1".to_string()]));
    }
}
