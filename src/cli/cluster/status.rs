//! `quorate status`: which requests work, the cluster as one node sees it, and each node's state.

use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::text::{TextTable, plain, size};
use crate::cli::output::{COULD_NOT_RUN, FAILED, print_result, say};
use quorate_admin::cluster::members::Answers;
use quorate_admin::cluster::{availability, losses};
use quorate_admin::error::ClusterError;
use quorate_api::cluster::{CLUSTER_STATE, FEATURES, Features, InactiveFeature};
use quorate_api::jobs::Progress;
use quorate_client::{Client, ClientError, Descriptions, Options};
use quorate_protocol::availability::Availability;
use quorate_strategies::NodeId;
use quorate_strategies::registry::unmarked;
use quorate_wire::{HotKey, MemberStatus, StatusReply};
use serde_json::{Value, json};
use std::process::ExitCode;

/// Show which reads and writes work, the members, their states, and what each owns
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Show this node's view of the cluster [default: the first address in --cluster]
    #[arg(long, value_name = "ID", value_parser = node_id)]
    node: Option<NodeId>,
    #[command(flatten)]
    access: ClusterArgs,
}

/// So many hot keys are listed.
const HOT_KEYS: usize = 5;

/// How far the members have got with activating features, and what they warn of.
#[derive(Default)]
struct Activation {
    cluster_id: Option<u64>,
    active: Features,
    inactive: Vec<InactiveFeature>,
    warnings: Vec<String>,
    loss: Option<quorate_api::loss::Loss>,
    jobs: Vec<(NodeId, Progress)>,
    /// No node that answers has a cluster.
    is_seeking: bool,
}

impl Activation {
    fn of(all: &Descriptions) -> Self {
        let agreement = all.require(CLUSTER_STATE).ok();
        let nodes = all
            .nodes
            .iter()
            .filter_map(|(id, it)| Some((id, it.as_ref().ok()?.hello.node.as_ref()?)));
        let jobs = nodes.clone().flat_map(|(id, of)| of.jobs.iter().map(|it| (*id, it.clone())));
        let warnings =
            nodes.flat_map(|(id, of)| of.warnings.iter().map(move |it| format!("{id} {it}")));
        let loss = losses::in_force(all).cloned();
        let warnings = loss.iter().map(losses::warning).chain(warnings);
        let mut hellos = all.nodes.iter().flat_map(|it| &it.1).map(|it| &it.hello);
        Activation {
            is_seeking: hellos.all(|it| it.node.as_ref().is_some_and(|it| it.is_seeking)),
            warnings: warnings.collect(),
            loss,
            jobs: jobs.collect(),
            cluster_id: agreement.map(|it| it.id),
            active: agreement.map(|it| it.features.clone()).unwrap_or_default(),
            inactive: FEATURES.iter().filter_map(|it| all.require(it).err()).collect(),
        }
    }
}

pub fn list(features: &Features) -> String {
    match features.is_empty() {
        true => "none".to_string(),
        false => Vec::from_iter(features.iter().cloned()).join(", "),
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { node, access } = args;
    let options = Options { awaits_sessions: false, ..Options::default() };
    let all = access.with_options(options, async |client: &Client| client.describe_all().await)?;
    let availability = availability::assess(&all);
    let (activation, answers) = (Activation::of(&all), all.into_statuses());
    let Some(view) = view(&answers, node, &access) else {
        let (code, why) = no_reply(&answers, node);
        say(format!("quorate: {why}"));
        return Ok(ExitCode::from(code));
    };
    print_result(
        access.json,
        || as_json(view, &answers, &activation, availability.as_ref().ok()),
        || headline(&availability) + &as_text(view, &answers, &activation),
    )?;
    Ok(ExitCode::SUCCESS)
}

fn headline(availability: &Result<Availability, ClusterError>) -> String {
    match availability {
        Ok(Availability { summary, details, .. }) => {
            let details: String = details.iter().flat_map(|it| ["  ", it, "\n"]).collect();
            format!("{summary}\n{details}\n")
        }
        Err(why) => format!("Only the status page can tell which requests work: {why}\n\n"),
    }
}

/// The exit code and the message if the asked node does not reply.
fn no_reply(answers: &Answers, asked: Option<NodeId>) -> (u8, String) {
    let members = ids(answers);
    let Some(node) = asked else {
        let why = answers.iter().find_map(|(_, it)| Some(format!("; {}", it.as_ref().err()?)));
        return (FAILED, format!("no node answers; members: {members}{}", why.unwrap_or_default()));
    };
    match answers.iter().find(|(id, _)| *id == node) {
        None => {
            (COULD_NOT_RUN, format!("{node} is not a member of the cluster; members: {members}"))
        }
        Some((
            _,
            Err(error @ (ClientError::Unreachable { .. } | ClientError::Replaced { .. })),
        )) => (FAILED, error.to_string()),
        Some(_) => (FAILED, format!("{node} does not answer; members: {members}")),
    }
}

fn ids(answers: &Answers) -> String {
    answers.iter().map(|(id, _)| id.to_string()).collect::<Vec<_>>().join(", ")
}

/// The status to show: of the node with this id, else of the first address, else of any node.
fn view<'a>(
    answers: &'a Answers,
    node: Option<NodeId>,
    access: &ClusterArgs,
) -> Option<&'a StatusReply> {
    let answered = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
    if let Some(node) = node {
        return answered().find(|status| status.id == node.0);
    }
    let first = access.seeds().next().map(|address| address.to_string());
    // A node that has left knows nothing of what came after that.
    let newest = answered().map(|status| status.epoch).max()?;
    let at_first = |status: &&StatusReply| {
        let own = status.members.iter().find(|member| member.id == status.id);
        own.map(|member| &member.grpc) == first.as_ref()
    };
    let mut current = answered().filter(|status| status.epoch == newest);
    let first = current.clone().find(at_first);
    first.or_else(|| current.next())
}

fn own(answers: &Answers, id: u64) -> Option<&StatusReply> {
    let (_, answer) = answers.iter().find(|(node, _)| node.0 == id)?;
    answer.as_ref().ok()
}

fn as_text(view: &StatusReply, answers: &Answers, activation: &Activation) -> String {
    let headings = [
        "node",
        "address",
        "state",
        "ready",
        "epoch",
        "incarnation",
        "weight",
        "owns first",
        "owns any",
        "data",
        if view.members.iter().all(|it| it.data_center.is_empty()) { "rack" } else { "location" },
        "version",
    ];
    let mut table = TextTable::plain(&headings, &[4, 5, 6, 7, 8, 9]);
    for member in &view.members {
        table.row(row(member, own(answers, member.id), is_behind(answers, member.id)));
    }
    let id = NodeId(view.id);
    let problems = answers.iter().filter_map(|(id, answer)| match answer {
        Ok(it) if !it.problem.is_empty() => Some(format!("\n{id} {}\n", it.problem)),
        Err(error @ ClientError::Replaced { .. }) => Some(format!("\n{error}\n")),
        // Its peers do not explain this one.
        Err(error) if view.members.iter().any(|it| it.id == id.0 && it.verdict == "up") => {
            Some(format!("\n{error}\n"))
        }
        _ => None,
    });
    let is_stuck = |it: &&MemberStatus| it.change == "joining" && it.verdict != "up";
    let stuck = view.members.iter().filter(is_stuck).map(|it| {
        format!(
            "\n{} is joining, but {}. Requests count on it, too. Check that the others reach it at \
             {}, or take the change back: `quorate cluster cancel`\n",
            NodeId(it.id),
            it.verdict,
            it.grpc
        )
    });
    let cluster_id = activation.cluster_id.unwrap_or(view.fingerprint).to_string();
    let inactive = activation.inactive.iter().filter(|_| !activation.is_seeking);
    let inactive = inactive.map(|it| format!("\n{it}\n"));
    let warnings = activation.warnings.iter().map(|it| format!("\nwarning: {it}\n"));
    let problems = jobs(&activation.jobs).into_iter().chain(problems).chain(stuck);
    let problems: String = problems.chain(inactive).chain(warnings).collect();
    format!(
        "{} nodes, {} replicas of each key, epoch {}, as {id} sees them (quorate {})\n\n\
         {table}{problems}\n\
         partitioning  {}\nconflict      {}\ncompaction    {}\ndetection     {}\n\
         handoff       {}\nrepair        {}\nengine        {}\ncluster_id    {}\n\
         features      {}\n{}",
        view.members.len(),
        view.replicas,
        view.epoch,
        view.version,
        plain(&view.partitioning),
        plain(&view.conflict),
        plain(&view.compaction),
        plain(&view.detection),
        plain(&view.handoff),
        plain(&view.repair),
        plain(&view.engine),
        if activation.is_seeking { "none yet" } else { &cluster_id },
        list(&activation.active),
        hot_keys(answers),
    )
}

/// The background jobs that are running, if there are any.
fn jobs(all: &[(NodeId, Progress)]) -> Option<String> {
    let mut table = TextTable::plain(&["node", "job", "done", "time left"], &[2, 3]);
    for (id, it) in all {
        let left = it.left_s.map_or("?".to_string(), |seconds| match seconds {
            ..120 => format!("{seconds} s"),
            120..7_200 => format!("{} min", seconds / 60),
            _ => format!("{:.1} h", seconds as f64 / 3_600.0),
        });
        let done = format!("{:.0} %", (100.0 * it.done).floor());
        table.row(vec![id.to_string(), it.job.escape_debug().to_string(), done, left]);
    }
    (!all.is_empty()).then(|| format!("\n{table}"))
}

/// What the clients of each node want most, the largest shares first.
fn all_hot_keys(answers: &Answers) -> Vec<(NodeId, &HotKey)> {
    let statuses = answers.iter().filter_map(|(id, answer)| Some((*id, answer.as_ref().ok()?)));
    let mut all =
        Vec::from_iter(statuses.flat_map(|(id, it)| it.hot_keys.iter().map(move |it| (id, it))));
    all.sort_by(|a, b| b.1.share.total_cmp(&a.1.share));
    all
}

/// Empty where no key stands out.
fn hot_keys(answers: &Answers) -> String {
    let all = all_hot_keys(answers);
    let firsts = all
        .iter()
        .enumerate()
        .filter(|(at, it)| all[..*at].iter().all(|other| other.1.key != it.1.key));
    let lines = firsts.take(HOT_KEYS).map(|(at, (_, first))| {
        let shares = all.iter().filter(|it| it.1.key == first.key);
        let shares =
            shares.map(|(id, it)| format!("{:.0} % of the requests at {id}", 100.0 * it.share));
        let (heading, key) =
            (if at == 0 { "hot keys" } else { "" }, String::from_utf8_lossy(&first.key));
        format!("{heading:<14}{} ({})\n", key.escape_debug(), Vec::from_iter(shares).join(", "))
    });
    lines.collect()
}

/// Whether some node knows that a member may have missed writes.
fn is_behind(answers: &Answers, id: u64) -> bool {
    answers.iter().any(|(_, answer)| answer.as_ref().is_ok_and(|it| it.behind.contains(&id)))
}

/// What the asked node reports of a member, and what the member reports itself, if it replies.
fn row(member: &MemberStatus, own: Option<&StatusReply>, is_behind: bool) -> Vec<String> {
    let silent = || "?".to_string();
    let behind = if is_behind { "behind" } else { "" };
    let ready = |status: &StatusReply| if status.ready { "yes" } else { "no" }.to_string();
    // How close the member is to being considered down.
    let score = match member.verdict.as_str() {
        "suspect" => format!(" ({:.1})", member.score),
        _ => String::new(),
    };
    let state = format!("{}{score} {} {behind}", member.verdict, member.change);
    vec![
        NodeId(member.id).to_string(),
        member.grpc.clone(),
        state.split_whitespace().collect::<Vec<_>>().join(" "),
        own.map_or_else(silent, ready),
        own.map_or_else(silent, |status| status.epoch.to_string()),
        member.incarnation.to_string(),
        member.weight.to_string(),
        format!("{:.1} %", 100.0 * member.owns_first),
        format!("{:.1} %", 100.0 * member.owns_any),
        own.map_or_else(silent, |status| size(status.data_bytes as f64)),
        [&member.data_center, &member.rack].map(String::as_str).join(" ").trim().to_string(),
        own.map_or_else(silent, |status| status.version.clone()),
    ]
}

fn as_json(
    view: &StatusReply,
    answers: &Answers,
    activation: &Activation,
    availability: Option<&Availability>,
) -> Value {
    let members = view.members.iter().map(|member| {
        let own = own(answers, member.id);
        let jobs = activation.jobs.iter().filter(|it| it.0.0 == member.id).map(|it| &it.1);
        json!({
            "jobs": Vec::from_iter(jobs),
            "hot_keys": own.map(hot_keys_as_json),
            "id": member.id,
            "grpc": member.grpc,
            "http": member.http,
            "verdict": member.verdict,
            "score": member.score,
            "incarnation": member.incarnation,
            "weight": member.weight,
            "rack": member.rack,
            "data_center": member.data_center,
            "owns_first": member.owns_first,
            "owns_any": member.owns_any,
            "change": member.change,
            "behind": is_behind(answers, member.id),
            "data_bytes": own.map(|status| status.data_bytes),
            "ready": own.map(|status| status.ready),
            "problem": own.map(|status| &status.problem).filter(|problem| !problem.is_empty()),
            "epoch": own.map(|status| status.epoch),
            "version": own.map(|status| &status.version),
        })
    });
    let inactive = activation.inactive.iter().map(|it| (&it.feature, json!(it.waits_for())));
    json!({
        "availability": availability,
        "as_seen_by": view.id,
        "cluster_id": activation.cluster_id.unwrap_or(view.fingerprint).to_string(),
        "features": activation.active,
        "inactive_features": Value::from_iter(inactive),
        "warnings": activation.warnings,
        "loss": activation.loss,
        "epoch": view.epoch,
        "replicas": view.replicas,
        "version": view.version,
        "partitioning": strategy(&view.partitioning),
        "conflict": strategy(&view.conflict),
        "compaction": strategy(&view.compaction),
        "detection": strategy(&view.detection),
        "handoff": strategy(&view.handoff),
        "repair": strategy(&view.repair),
        "engine": strategy(&view.engine),
        "hot_keys": hot_keys_as_json(view),
        "members": members.collect::<Vec<_>>(),
    })
}

fn hot_keys_as_json(status: &StatusReply) -> Value {
    let entry = |it: &HotKey| json!({ "key": String::from_utf8_lossy(&it.key), "share": it.share });
    status.hot_keys.iter().map(entry).collect()
}

/// Nodes send strategies as JSON. Another release may send something else.
fn strategy(text: &str) -> Value {
    quorate_schema::json::read(&unmarked(text)).unwrap_or_else(|_| Value::String(text.to_string()))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn member(id: u64, verdict: &str) -> MemberStatus {
        MemberStatus {
            id,
            incarnation: 7,
            grpc: format!("127.0.0.1:710{id}"),
            verdict: verdict.to_string(),
            score: 9.25,
            weight: 1,
            owns_first: 0.5,
            owns_any: 1.0,
            ..MemberStatus::default()
        }
    }

    fn status(id: u64) -> StatusReply {
        StatusReply {
            id,
            epoch: 1,
            ready: true,
            members: vec![member(1, "up"), member(2, "down"), member(3, "suspect")],
            partitioning: r#"{"vnodes":{"per_node":8}}"#.to_string(),
            replicas: 2,
            ..StatusReply::default()
        }
    }

    #[test]
    fn the_table_tells_a_live_node_from_a_silent_one() {
        let gone = ClientError::NoSeed { tried: "127.0.0.1:7102".to_string() };
        let answers = vec![(NodeId(1), Ok(status(1))), (NodeId(2), Err(gone))];
        let text = as_text(answers[0].1.as_ref().unwrap(), &answers, &Activation::default());
        let lines: Vec<_> = text.lines().collect();
        assert_eq!(lines[7], "partitioning  {vnodes: {per_node: 8}}");
        assert!(lines[3].starts_with("n1    127.0.0.1:7101  up             yes"), "{text}");
        assert!(lines[4].starts_with("n2    127.0.0.1:7102  down           ?"), "{text}");
        assert!(lines[5].starts_with("n3    127.0.0.1:7103  suspect (9.2)  ?"), "{text}");
    }

    #[test]
    fn a_node_without_a_reply_is_told_from_one_that_is_no_member() {
        let gone = ClientError::Unreachable {
            node: NodeId(2),
            address: "127.0.0.1:7102".to_string(),
            cause: "refused".to_string(),
        };
        let answers = vec![(NodeId(1), Ok(status(1))), (NodeId(2), Err(gone))];
        let (code, why) = no_reply(&answers, Some(NodeId(2)));
        assert_eq!((code, why.as_str()), (1, "n2 does not answer at 127.0.0.1:7102: refused"));
        let (code, why) = no_reply(&answers, Some(NodeId(9)));
        assert_eq!((code, why.as_str()), (2, "n9 is not a member of the cluster; members: n1, n2"));
    }

    #[test]
    fn the_view_is_that_of_the_first_address() {
        let answers = vec![(NodeId(1), Ok(status(1))), (NodeId(2), Ok(status(2)))];
        let cluster = vec!["127.0.0.1:7102".parse().unwrap()];
        let access = ClusterArgs {
            local_dc: None,
            failover: false,
            cluster,
            timeout_ms: None,
            single_address: false,
            json: false,
            credentials: Default::default(),
        };
        assert_eq!(view(&answers, None, &access).unwrap().id, 2);
        assert_eq!(view(&answers, Some(NodeId(1)), &access).unwrap().id, 1);
        assert!(view(&answers, Some(NodeId(3)), &access).is_none());
    }
}
