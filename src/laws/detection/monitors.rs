//! The laws of monitors, in small clusters.

use super::cluster::{Cluster, Network};
use crate::property::{ensure, for_all, samples};
use proptest::prelude::*;
use quorate_strategies::Choice;
use quorate_strategies::detection::{Detection, Verdict};

const CASES: u32 = 8;
const HOUR_S: u64 = 3_600;

/// What happens to a cluster, or to its first node.
#[derive(Clone, Copy, Debug)]
enum Step {
    Crash,
    Restart,
    Leave,
    Return,
    Network(Network),
}

/// The size of a cluster, its seed, and steps with the seconds after each.
type Story = (usize, u64, Vec<(Step, u64)>);

fn any_story() -> impl Strategy<Value = Story> {
    let networks = [Network::Healthy, Network::Unreliable, Network::CutOff(0), Network::CutOff(1)];
    let mut steps = networks.map(Step::Network).to_vec();
    steps.extend([Step::Crash, Step::Restart, Step::Leave, Step::Return]);
    let step = (prop::sample::select(steps), 0..20u64);
    (2..7usize, any::<u64>(), prop::collection::vec(step, 0..8))
}

fn describe((size, _, steps): &Story) -> Vec<String> {
    let step = |(step, seconds): &(Step, u64)| {
        let what = match step {
            Step::Crash => "n1 crashes".to_string(),
            Step::Restart => "n1 restarts".to_string(),
            Step::Leave => "n1 is no member any more".to_string(),
            Step::Return => "n1 is a member".to_string(),
            Step::Network(Network::CutOff(place)) => format!("only n{} is cut off", place + 1),
            Step::Network(Network::Healthy) => "the network is healthy".to_string(),
            Step::Network(_) => "the network loses, delays and repeats messages".to_string(),
        };
        format!("{what}, and {seconds} s pass")
    };
    std::iter::once(format!("{size} nodes start")).chain(steps.iter().map(step)).collect()
}

/// The cluster after the story, with all its members and a healthy network.
fn after<'a>(choice: &'a Choice<Detection>, (size, seed, steps): &Story) -> Option<Cluster<'a>> {
    let mut cluster = Cluster::start(choice, *size, *seed)?;
    for (step, seconds) in steps {
        match step {
            Step::Crash => cluster.crash(0),
            Step::Restart => cluster.restart(0),
            Step::Leave => cluster.introduce(|place| place != 0),
            Step::Return => cluster.introduce(|_| true),
            Step::Network(network) => cluster.network = *network,
        }
        cluster.run(*seconds);
        cluster.verdicts();
    }
    cluster.introduce(|_| true);
    cluster.network = Network::Healthy;
    Some(cluster)
}

fn after_any_story(choice: &Choice<Detection>, law: impl Fn(&mut Cluster)) {
    for_all(CASES, any_story(), describe, |story| after(choice, &story).iter_mut().for_each(&law));
}

/// Whether a second comes within an hour in which all verdicts are as wanted.
fn comes_to(cluster: &mut Cluster, is_wanted: impl Fn(usize, Verdict) -> bool) -> bool {
    (0..HOUR_S).any(|_| {
        cluster.run(1);
        cluster.verdicts().into_iter().all(|(of, it)| it.is_none_or(|it| is_wanted(of, it)))
    })
}

pub(super) fn transcript(choice: &Choice<Detection>) -> Vec<String> {
    let line = |story: Story| {
        let cluster = after(choice, &story)?;
        let (steps, verdicts) = (describe(&story).join("; "), cluster.verdicts());
        Some(format!("messages with the hash {:x}, and {verdicts:?}: {steps}", cluster.digest))
    };
    samples(CASES, any_story()).into_iter().filter_map(line).collect()
}

pub(super) fn has_monitor(choice: &Choice<Detection>) -> bool {
    choice.build().monitor().is_some()
}

/// The guard checks each message.
pub(super) fn messages_keep_their_limits(choice: &Choice<Detection>) {
    after_any_story(choice, |cluster| cluster.run(10));
}

pub(super) fn a_garbled_message_is_no_panic(choice: &Choice<Detection>) {
    after_any_story(choice, |cluster| {
        cluster.network = Network::Garbling;
        cluster.run(30);
        cluster.verdicts();
    });
}

pub(super) fn a_running_peer_comes_back(choice: &Choice<Detection>) {
    after_any_story(choice, |cluster| {
        cluster.network = Network::CutOff(1);
        cluster.run(60);
        cluster.network = Network::Healthy;
        cluster.restart(0);
        ensure!(
            comes_to(cluster, |_, verdict| verdict != Verdict::Down),
            "then n2 is cut off for a minute, and n1 restarts; an hour later, a peer is still down"
        );
    });
}

pub(super) fn a_monitor_notices_a_crash(choice: &Choice<Detection>) {
    after_any_story(choice, |cluster| {
        cluster.run(10);
        cluster.crash(1);
        ensure!(
            comes_to(cluster, |of, verdict| of != 1 || verdict == Verdict::Down),
            "then n2 crashes; an hour later, a monitor still takes it for alive"
        );
    });
}

pub(super) fn a_healthy_cluster_has_no_mistakes(choice: &Choice<Detection>) {
    for mut cluster in (2..7).filter_map(|size| Cluster::start(choice, size, 1)) {
        for second in 1..=60 {
            cluster.run(1);
            let down = cluster.verdicts().into_iter().find(|it| it.1 == Some(Verdict::Down));
            ensure!(down.is_none(), "n{} is down after {second} s", down.map_or(0, |it| it.0 + 1));
        }
    }
}
