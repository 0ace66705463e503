//! Answers the question with which a connection of frames begins: a status, or an order.

use super::members;
use crate::access::Caller;
use crate::inbox::Inbound;
use crate::node::handle::{NodeHandle, STOPPING};
use crate::node::status::own_info;
use quorate_api::Outcome;
use quorate_api::cluster::{Hello, NodeInfo};
use quorate_api::order::Order;
use quorate_api::trace::Tracing;
use quorate_protocol::Input;
use quorate_wire::{Ask, Question, Told};
use std::io;

pub async fn answer_to(
    node: &NodeHandle,
    caller: &Caller,
    question: Question,
) -> io::Result<(Told, Hello)> {
    let (ask, tracing) = (question.ask.clone(), question.hello.tracing);
    let answer = match caller.check_ask(&ask) {
        Err(why) => (Told::Refused(why.to_string()), node.shared.hello()),
        Ok(()) => match super::forward::ask(node, question).await? {
            Some(answer) => answer,
            None => {
                let mut info = own_info(&node.config);
                info.is_listening = node.shared.holds_requests();
                info.why_not_serving = node.why_not_serving().map(String::from);
                if tracing == Tracing::All {
                    info.slow_requests = node.slow_requests().await;
                }
                let told = answer(node, ask, &mut info).await?;
                let mut own = node.shared.hello();
                own.node = Some(info.into());
                own.founding_factor = Some(node.config.cluster.replication.factor());
                (told, own)
            }
        },
    };
    let (told, mut hello) = (answer.0, caller.redact_hello(answer.1));
    let Told::Status(status) = told else { return Ok((told, hello)) };
    hello.node.iter_mut().for_each(|it| it.admin_prefixes = caller.admin_prefixes());
    Ok((Told::Status(caller.redact(status)), hello))
}

async fn carry_out(node: &NodeHandle, order: Order) -> Result<(), String> {
    node.order(order).await.map_err(|failure| {
        let is_open = failure.outcome() == Outcome::Unknown;
        let advice = if is_open { ". It may still take place; repeat the command" } else { "" };
        format!("{}{advice}", super::keyspaces::status_of(failure).message())
    })
}

async fn answer(node: &NodeHandle, ask: Ask, info: &mut NodeInfo) -> io::Result<Told> {
    match ask {
        Ask::Repair => node.tell(Inbound::Input(Input::CompareRecords)).await?,
        Ask::Scrub => node.tell(Inbound::Input(Input::Scrub)).await?,
        Ask::Hints { pause } => node.tell(Inbound::Input(Input::PauseHints(pause))).await?,
        Ask::CreateKeyspace(ref keyspace) => {
            if let Err(status) = super::keyspaces::create(node, keyspace.clone()).await {
                return Ok(Told::Refused(status.message().to_string()));
            }
        }
        Ask::Order(ref order) => {
            if let Err(why) = carry_out(node, Order::clone(order)).await {
                return Ok(Told::Refused(why));
            }
        }
        _ => {}
    }
    Ok(match ask {
        Ask::Status
        | Ask::Repair
        | Ask::Scrub
        | Ask::Hints { .. }
        | Ask::CreateKeyspace(_)
        | Ask::Order(_) => match node.report().await {
            Some(report) => {
                info.warnings.clone_from(&report.warnings);
                info.relocated = crate::node::racks::relocated(&report.members).cloned().collect();
                info.jobs.clone_from(&report.jobs);
                info.is_seeking = report.wait.is_some();
                (info.is_purging, info.is_fenced) = (report.is_purging, report.is_fenced);
                info.awaits_admission = report.awaits_admission;
                info.rebalance.clone_from(&report.rebalance);
                info.is_rebuilding = report.node.has_empty_disk;
                info.condition = Some(crate::node::status::condition(node, &report));
                let grace_ms = node.config.cluster.timing.grace_ms();
                info.time =
                    Some(quorate_api::cluster::NodeTime { wall_us: report.wall_us, grace_ms });
                Told::Status(node.status(&report).await)
            }
            None => Told::Refused(STOPPING.to_string()),
        },
        Ask::SetFactor(change) => match super::factor::change(node, change).await {
            Ok(_) => Told::Members(Default::default()),
            Err(status) => Told::Refused(status.message().to_string()),
        },
        Ask::Compact { start } => Told::Compaction(super::compaction::report(node, start)),
        Ask::Members(change) => match members::change(node, change).await {
            Ok(members) => Told::Members(members),
            Err(status) => Told::Refused(status.message().to_string()),
        },
    })
}
