//! Compares what failure detectors report with the real state of the nodes.
//!
//! The measures are those of Chen, Toueg and Aguilera, "On the Quality of Service of Failure
//! Detectors", IEEE Transactions on Computers 51(5), 2002, section 2.2: detection time (T_D),
//! mistake rate (the inverse of T_MR) and mistake duration (T_M).

use super::closed_form;
use quorate_experiment::plan::Planned;
use quorate_report::metric::recorded::{
    DETECTED_BY_ALL_S, DETECTED_BY_FIRST_S, DETECTION_TIME_S, MISTAKEN_OBSERVERS, UNDETECTED_DEATHS,
};
use quorate_report::record::Measure;
use quorate_simulator::Event;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// Nodes that die within this time do not observe each other's deaths.
const TOGETHER_S: f64 = 0.05;

/// (observer, observed peer)
type Pair = (usize, usize);

pub struct DetectionMonitor {
    /// A paused node runs, too.
    runs: Vec<bool>,
    /// Whether an observer considers a peer down: one row for each observer.
    down: Vec<bool>,
    /// Since when a running peer is considered down.
    mistaken: BTreeMap<Pair, u64>,
    /// Since when a peer runs again that has been considered down since its crash.
    unheard: BTreeMap<Pair, u64>,
    /// The same of one that was not yet considered down, and has not been heard since.
    unnoticed: BTreeMap<Pair, u64>,
    /// To consider that one down so soon after its restart is late, but no mistake.
    pub grace_us: u64,
    /// When each node crashed.
    crashed_us: Vec<u64>,
    began_us: u64,
    /// The detection time of each observer of a crash, in seconds. None: not detected yet.
    crashes: BTreeMap<Pair, Option<f64>>,
    /// Those among them that a fault had cut off.
    untimed: BTreeSet<Pair>,
    /// When those among them have gone that did so before the peer was back.
    gone_us: BTreeMap<Pair, u64>,
    counting: bool,
    /// Until when `watched_us` is counted.
    now_us: u64,
    results: DetectionResults,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct DetectionResults {
    /// From a crash until one observer considered the node down for good. One that already did
    /// has detected nothing.
    pub detections_s: Vec<f64>,
    /// How many already did.
    pub mistaken_observers: u64,
    /// Of each crash that all observers have detected, until the last one did.
    pub by_all_s: Vec<f64>,
    /// The same until the first one did; and for how long the crashes were watched that none did.
    by_first_s: Vec<f64>,
    missed_by_all_s: Vec<f64>,
    /// Observers that did not detect a crash before the node was back.
    pub undetected: u64,
    /// Those that did, but were cut off and give no time.
    untimed: u64,
    /// How long those of them had watched that would have given a time.
    missed_s: Vec<f64>,
    /// The same for `by_all_s`.
    missed_by_some_s: Vec<f64>,
    /// The shortest watch in vain, and whose it was.
    shortest_miss: Option<(f64, String)>,
    pub mistakes: u64,
    /// Of the mistakes that ended.
    pub mistake_durations_s: Vec<f64>,
    /// Of the others, until a crash or the end of the count.
    pub cut_off_s: Vec<f64>,
    /// For how long nodes had run again that an observer never took back.
    pub unheard_s: Vec<f64>,
    /// The same of those that it took back.
    pub heard_s: Vec<f64>,
    /// When an observer considered a peer down, since the count began.
    pub downs: Vec<(f64, NodeId, NodeId)>,
    /// How long one running node has observed another one, summed over all pairs.
    pub watched_us: u128,
}

impl DetectionResults {
    pub(crate) fn first_detection(&self) -> Option<Measure> {
        DETECTED_BY_FIRST_S.mean(&self.by_first_s)
    }

    /// Detection time with its closed form, and the observers that gave none.
    pub(crate) fn death_measures(&self, planned: &Planned) -> Vec<Measure> {
        let time = DETECTION_TIME_S.mean(&self.detections_s).map(|mut measure| {
            if let Some((expected_s, source)) = closed_form::detection_s(planned) {
                measure = measure.expecting(expected_s, source);
            }
            let judged_ms = planned.cluster.timing.judged_every_ms();
            measure.noting(&format!("peers are judged every {judged_ms} ms"))
        });
        let (all, mistaken) =
            (self.undetected + self.detections_s.len() as u64, self.mistaken_observers);
        let mut undetected = UNDETECTED_DEATHS
            .of(self.undetected as f64, all + self.untimed)
            .bounding(DETECTION_TIME_S, &self.detections_s, &self.missed_s)
            .bounding(DETECTED_BY_ALL_S, &self.by_all_s, &self.missed_by_some_s)
            .bounding(DETECTED_BY_FIRST_S, &self.by_first_s, &self.missed_by_all_s);
        undetected.example = self.shortest_miss.clone().map(|it| it.1);
        let counts = [undetected, MISTAKEN_OBSERVERS.of(mistaken as f64, all + mistaken)];
        time.into_iter().chain(counts).filter(|it| it.samples > 0).collect()
    }
}

impl DetectionMonitor {
    /// For a cluster in which no node has started.
    pub fn new(nodes: usize) -> DetectionMonitor {
        DetectionMonitor {
            runs: vec![false; nodes],
            down: vec![false; nodes * nodes],
            mistaken: BTreeMap::new(),
            unheard: BTreeMap::new(),
            unnoticed: BTreeMap::new(),
            grace_us: 0,
            crashed_us: vec![0; nodes],
            began_us: 0,
            crashes: BTreeMap::new(),
            untimed: BTreeSet::new(),
            gone_us: BTreeMap::new(),
            counting: false,
            now_us: 0,
            results: DetectionResults::default(),
        }
    }

    /// Starts to count mistakes and crashes.
    pub fn begin(&mut self, now_us: u64) {
        self.advance(now_us);
        (self.counting, self.began_us) = (true, now_us);
        self.crashes.clear();
        self.results = DetectionResults::default();
    }

    /// Ends the count.
    pub fn end(&mut self, now_us: u64) -> DetectionResults {
        self.advance(now_us);
        self.counting = false;
        self.results.cut_off_s.extend(self.mistaken.values().map(|us| seconds(now_us - us)));
        self.results.unheard_s.extend(self.unheard.values().map(|us| seconds(now_us - us)));
        for victim in 0..self.runs.len() {
            self.conclude(victim);
        }
        std::mem::take(&mut self.results)
    }

    /// A failure detector has changed its mind.
    pub fn event(&mut self, now_us: u64, node: NodeId, event: &Event) {
        match event {
            Event::PeerDown { peer } => {
                if self.counting {
                    let at_s = seconds(now_us - self.began_us);
                    self.results.downs.push((at_s, node, *peer));
                }
                self.considered_down(now_us, (index(node), index(*peer)));
            }
            Event::PeerUp { peer } | Event::PeerDeaf { peer } | Event::PeerHeard { peer } => {
                self.considered_up(now_us, (index(node), index(*peer)))
            }
            _ => {}
        }
    }

    fn considered_down(&mut self, now_us: u64, pair: Pair) {
        let index = self.index_of(pair);
        self.down[index] = true;
        let saw_it = self.has_run_since_crash(pair);
        if let Some(detected @ None) = self.crashes.get_mut(&pair).filter(|_| saw_it) {
            *detected = Some(seconds(now_us - self.crashed_us[pair.1]));
        } else if let Some(since_us) = self.unnoticed.remove(&pair)
            && now_us - since_us <= self.grace_us
        {
            self.unheard.insert(pair, since_us);
        } else if self.runs[pair.1] {
            self.results.mistakes += u64::from(self.counting);
            self.mistaken.insert(pair, now_us);
        }
    }

    fn considered_up(&mut self, now_us: u64, pair: Pair) {
        let index = self.index_of(pair);
        self.down[index] = false;
        self.unnoticed.remove(&pair);
        let saw_it = self.has_run_since_crash(pair);
        self.results.heard_s.extend(self.unheard.remove(&pair).map(|us| seconds(now_us - us)));
        // A heartbeat arrived after the crash of its node.
        if let Some(detected) = self.crashes.get_mut(&pair).filter(|_| saw_it) {
            *detected = None;
        }
        if let Some(since_us) = self.mistaken.remove(&pair)
            && self.counting
        {
            self.results.mistake_durations_s.push(seconds(now_us - since_us));
        }
    }

    fn has_run_since_crash(&self, (observer, peer): Pair) -> bool {
        self.crashed_us[observer] <= self.crashed_us[peer]
    }

    fn index_of(&self, (observer, peer): Pair) -> usize {
        observer * self.runs.len() + peer
    }

    pub fn crashed(&mut self, now_us: u64, node: NodeId) {
        self.advance(now_us);
        let victim = index(node);
        if !self.runs[victim] {
            return;
        }
        self.runs[victim] = false;
        self.remove_observer(victim);
        for observer in 0..self.runs.len() {
            if self.counting && self.runs[observer] {
                let pair = (observer, victim);
                let already = self.down[self.index_of(pair)].then_some(0.0);
                self.crashes.insert(pair, already);
                self.untimed.remove(&pair);
            }
        }
        self.crashed_us[victim] = now_us;
    }

    /// These observers of these crashed peers give no detection time. They must still detect.
    pub fn leave_out(&mut self, is_out: impl Fn(u16, u16) -> bool) {
        self.untimed
            .extend(self.crashes.keys().filter(|it| is_out(it.0 as u16 + 1, it.1 as u16 + 1)));
    }

    /// It has ended, and nobody has to detect that.
    pub fn left(&mut self, now_us: u64, node: NodeId) {
        self.advance(now_us);
        self.runs[index(node)] = false;
        self.remove_observer(index(node));
    }

    pub fn started(&mut self, now_us: u64, node: NodeId) {
        self.advance(now_us);
        let started = index(node);
        if self.runs[started] {
            return;
        }
        self.runs[started] = true;
        for pair in (0..self.runs.len()).map(|observer| (observer, started)) {
            self.unheard.extend(self.down[self.index_of(pair)].then_some((pair, now_us)));
            self.unnoticed
                .extend((self.crashes.get(&pair) == Some(&None)).then_some((pair, now_us)));
        }
        self.conclude(started);
    }

    /// Notes the detection times of a crash, and who has not detected it.
    fn conclude(&mut self, victim: usize) {
        let (results, crashed_us) = (&mut self.results, self.crashed_us[victim]);
        let (mut latest_s, mut has_time, mut by_all) = (0.0, false, true);
        let earlier = results.detections_s.len();
        for (pair, detected) in self.crashes.extract_if(.., |pair, _| pair.1 == victim) {
            let watched_s = seconds(self.gone_us.remove(&pair).unwrap_or(self.now_us) - crashed_us);
            latest_s = detected.unwrap_or(watched_s).max(latest_s);
            let is_timed = !self.untimed.contains(&pair);
            has_time |= is_timed && detected != Some(0.0);
            match detected {
                _ if !is_timed => results.untimed += u64::from(detected.is_some()),
                None => results.missed_s.push(watched_s),
                Some(0.0) => results.mistaken_observers += 1,
                Some(after_s) => results.detections_s.push(after_s),
            }
            by_all &= detected.is_some();
            results.undetected += u64::from(detected.is_none());
            if detected.is_none()
                && results.shortest_miss.as_ref().is_none_or(|it| watched_s < it.0)
            {
                let (by, dead, at_s) =
                    (pair.0 + 1, victim + 1, seconds(crashed_us - self.began_us));
                let words = format!(
                    "n{by} watched the death of n{dead} at {at_s:.1} s, for {watched_s:.1} s"
                );
                results.shortest_miss = Some((watched_s, words));
            }
        }
        let times_s = if by_all { &mut results.by_all_s } else { &mut results.missed_by_some_s };
        times_s.extend(has_time.then_some(latest_s));
        match results.detections_s[earlier..].iter().copied().reduce(f64::min) {
            Some(first_s) => results.by_first_s.push(first_s),
            None => results.missed_by_all_s.extend(has_time.then_some(latest_s)),
        }
    }

    /// A node that is down observes nobody, and nobody is mistaken about it.
    fn remove_observer(&mut self, node: usize) {
        let nodes = self.runs.len();
        self.down[node * nodes..(node + 1) * nodes].fill(false);
        let ends = |pair: &Pair, _: &mut u64| pair.0 == node || pair.1 == node;
        self.unnoticed.retain(|pair, since_us| !ends(pair, since_us));
        let length_s = |(_, since_us): (Pair, u64)| seconds(self.now_us - since_us);
        self.results.cut_off_s.extend(self.mistaken.extract_if(.., ends).map(length_s));
        self.results.unheard_s.extend(self.unheard.extract_if(.., ends).map(length_s));
        // Any other that has not detected a death by now never will.
        let dies_along = |peer: usize| seconds(self.now_us - self.crashed_us[peer]) < TOGETHER_S;
        self.crashes.retain(|(observer, peer), _| *observer != node || !dies_along(*peer));
        for pair in self.crashes.keys().filter(|pair| pair.0 == node) {
            self.gone_us.entry(*pair).or_insert(self.now_us);
        }
    }

    fn advance(&mut self, now_us: u64) {
        let alive = self.runs.iter().filter(|runs| **runs).count() as u128;
        let passed = u128::from(now_us - self.now_us);
        self.now_us = now_us;
        if self.counting {
            self.results.watched_us += passed * alive * alive.saturating_sub(1);
        }
    }
}

fn index(node: NodeId) -> usize {
    node.0 as usize - 1
}

fn seconds(us: u64) -> f64 {
    us as f64 / 1e6
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: NodeId = NodeId(1);
    const TWO: NodeId = NodeId(2);
    const THREE: NodeId = NodeId(3);
    const S: u64 = 1_000_000;

    /// Three nodes that have run for a second, and count.
    fn monitor() -> DetectionMonitor {
        let mut monitor = DetectionMonitor::new(3);
        [ONE, TWO, THREE].into_iter().for_each(|node| monitor.started(0, node));
        monitor.begin(S);
        monitor
    }

    fn down(monitor: &mut DetectionMonitor, at_s: u64, node: NodeId, peer: NodeId) {
        monitor.event(at_s * S, node, &Event::PeerDown { peer });
    }

    fn up(monitor: &mut DetectionMonitor, at_s: u64, node: NodeId, peer: NodeId) {
        monitor.event(at_s * S, node, &Event::PeerUp { peer });
    }

    #[test]
    fn each_observer_has_a_detection_time_of_its_own() {
        let mut monitor = monitor();
        monitor.crashed(10 * S, ONE);
        down(&mut monitor, 13, TWO, ONE);
        monitor.started(15 * S, ONE);
        up(&mut monitor, 16, TWO, ONE);
        let results = monitor.end(21 * S);
        assert_eq!((results.detections_s, results.undetected), (vec![3.0], 1));
        assert_eq!(results.mistakes, 0);
        // Six pairs for 15 s, two while one was down.
        assert_eq!(results.watched_us, u128::from((6 * 15 + 2 * 5) * S));
    }

    #[test]
    fn a_running_peer_considered_down_is_a_mistake_until_it_is_heard() {
        let mut monitor = monitor();
        down(&mut monitor, 5, TWO, ONE);
        up(&mut monitor, 7, TWO, ONE);
        down(&mut monitor, 8, THREE, ONE);
        // Node three was wrong, and is right from now on.
        monitor.crashed(9 * S, ONE);
        down(&mut monitor, 12, TWO, ONE);
        let results = monitor.end(20 * S);
        assert_eq!((results.mistakes, results.mistake_durations_s), (2, vec![2.0]));
        assert_eq!((results.detections_s, results.undetected), (vec![3.0], 0));
        assert_eq!(results.mistaken_observers, 1);
        assert_eq!(results.by_all_s, [3.0]);
    }

    #[test]
    fn a_heartbeat_after_the_crash_of_its_node_ends_the_detection() {
        let mut monitor = monitor();
        monitor.crashed(10 * S, ONE);
        down(&mut monitor, 12, TWO, ONE);
        up(&mut monitor, 13, TWO, ONE);
        down(&mut monitor, 16, TWO, ONE);
        monitor.started(20 * S, ONE);
        let results = monitor.end(21 * S);
        assert_eq!((results.detections_s, results.undetected, results.mistakes), (vec![6.0], 1, 0));
    }

    #[test]
    fn a_death_that_nobody_notices_is_missed() {
        let missed = |at_s| {
            let mut monitor = monitor();
            monitor.crashed(at_s * S, ONE);
            monitor.end(61 * S).undetected
        };
        assert_eq!([45, 60].map(missed), [2, 2]);
        let mut monitor = monitor();
        monitor.crashed(2 * S, ONE);
        [TWO, THREE].into_iter().for_each(|node| down(&mut monitor, 22, node, ONE));
        monitor.started(30 * S, ONE);
        [TWO, THREE].into_iter().for_each(|node| up(&mut monitor, 31, node, ONE));
        monitor.crashed(45 * S, ONE);
        assert_eq!(monitor.end(61 * S).undetected, 2, "also if it is not the first");
    }

    #[test]
    fn a_node_that_is_not_taken_back_after_its_restart_is_noted() {
        let mut monitor = monitor();
        monitor.crashed(2 * S, ONE);
        down(&mut monitor, 3, TWO, ONE);
        down(&mut monitor, 3, THREE, ONE);
        monitor.started(4 * S, ONE);
        up(&mut monitor, 5, TWO, ONE);
        let results = monitor.end(10 * S);
        assert_eq!((results.heard_s, results.unheard_s), (vec![1.0], vec![6.0]));
    }

    #[test]
    fn a_detection_outlives_its_observer() {
        let mut monitor = monitor();
        monitor.crashed(2 * S, ONE);
        down(&mut monitor, 3, THREE, ONE);
        down(&mut monitor, 9, TWO, ONE);
        monitor.crashed(10 * S, TWO);
        let results = monitor.end(10 * S);
        assert_eq!((results.by_first_s, results.by_all_s), (vec![1.0], vec![7.0]));
    }

    #[test]
    fn an_observer_that_dies_too_soon_has_missed_the_death() {
        let mut monitor = monitor();
        monitor.crashed(2 * S, ONE);
        down(&mut monitor, 3, THREE, ONE);
        monitor.crashed(10 * S, TWO);
        down(&mut monitor, 11, THREE, TWO);
        monitor.started(12 * S, TWO);
        down(&mut monitor, 13, TWO, ONE);
        let results = monitor.end(14 * S);
        assert_eq!((results.detections_s, results.undetected), (vec![1.0, 1.0], 1));
    }

    #[test]
    fn an_observer_that_was_cut_off_is_still_one_of_all() {
        let mut monitor = monitor();
        monitor.crashed(2 * S, ONE);
        monitor.leave_out(|observer, _| observer == 2);
        down(&mut monitor, 3, THREE, ONE);
        down(&mut monitor, 9, TWO, ONE);
        let results = monitor.end(10 * S);
        assert_eq!((results.detections_s, results.by_all_s), (vec![1.0], vec![7.0]));
    }

    #[test]
    fn a_miss_counts_with_its_own_watch_if_it_would_have_given_a_time() {
        let mut monitor = monitor();
        monitor.crashed(2 * S, ONE);
        monitor.leave_out(|observer, _| observer == 2);
        monitor.left(5 * S, THREE);
        monitor.started(9 * S, ONE);
        let results = monitor.end(20 * S);
        assert_eq!((results.missed_s, results.missed_by_some_s), (vec![3.0], vec![7.0]));
    }

    #[test]
    fn a_late_detection_is_no_mistake_and_a_deaf_peer_is_heard() {
        let mut monitor = DetectionMonitor { grace_us: 10 * S, ..monitor() };
        monitor.crashed(2 * S, ONE);
        monitor.started(9 * S, ONE);
        down(&mut monitor, 10, TWO, ONE);
        up(&mut monitor, 11, TWO, ONE);
        down(&mut monitor, 12, TWO, ONE);
        monitor.event(15 * S, TWO, &Event::PeerDeaf { peer: ONE });
        let results = monitor.end(20 * S);
        assert_eq!((results.mistakes, results.mistake_durations_s), (1, vec![3.0]));
    }
}
