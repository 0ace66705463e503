//! How long the messages of a trial took, as the nodes counted it.

use quorate_faults::MessageKind;
use rand::{Rng, RngExt};

/// Of each kind the ends of buckets in microseconds, ascending, and how many delays lie below.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Delays {
    writes: Vec<(f64, f64)>,
    acks: Vec<(f64, f64)>,
    reads: Vec<(f64, f64)>,
    answers: Vec<(f64, f64)>,
    /// How long a request and its answer take between client and coordinator. From when an
    /// acknowledgement leaves until a read arrives, so much more time passes than the client sees.
    pub client_us: f64,
}

impl Delays {
    /// Adds what a node counted: `count` messages took less than `end_us`.
    pub fn add(&mut self, kind: &str, end_us: f64, count: f64) {
        let buckets = match kind {
            "write" => &mut self.writes,
            "ack" => &mut self.acks,
            "read" => &mut self.reads,
            _ => &mut self.answers,
        };
        match buckets.binary_search_by(|(end, _)| end.total_cmp(&end_us)) {
            Ok(at) => buckets[at].1 += count,
            Err(at) => buckets.insert(at, (end_us, count)),
        }
    }

    /// Adds what a node says on its page of metrics.
    pub fn read(&mut self, page: &str) {
        for line in page.lines() {
            let bucket = line.strip_prefix("quorate_message_delay_seconds_bucket{");
            let Some((labels, count)) = bucket.and_then(|rest| rest.split_once("} ")) else {
                continue;
            };
            let label = |name: &str| {
                let values = labels.split(',').filter_map(|label| label.split_once('='));
                values.into_iter().find(|(it, _)| *it == name).map(|(_, it)| it.trim_matches('"'))
            };
            let end_s = label("le").and_then(|end| end.trim_start_matches('+').parse::<f64>().ok());
            if let (Some(kind), Some(end_s), Ok(count)) = (label("kind"), end_s, count.parse()) {
                self.add(kind, end_s * 1e6, count);
            }
        }
    }

    /// Leaves only what came after `earlier`. A node that has restarted since then counts anew, so
    /// that its delays are missing.
    pub fn since(mut self, earlier: &Delays) -> Delays {
        let both = [
            (&mut self.writes, &earlier.writes),
            (&mut self.acks, &earlier.acks),
            (&mut self.reads, &earlier.reads),
            (&mut self.answers, &earlier.answers),
        ];
        for (now, before) in both {
            let mut below = 0.0;
            for (now, before) in now.iter_mut().zip(before) {
                below = f64::max(below, now.1 - before.1);
                now.1 = below;
            }
        }
        self
    }

    fn of(&self, kind: MessageKind) -> &[(f64, f64)] {
        match kind {
            MessageKind::Write => &self.writes,
            MessageKind::Ack => &self.acks,
            MessageKind::Read => &self.reads,
            MessageKind::Answer | MessageKind::Other => &self.answers,
        }
    }

    /// How many messages there were of the kind with the fewest.
    pub fn least(&self) -> u64 {
        let all = [&self.writes, &self.acks, &self.reads, &self.answers];
        all.map(|kind| kind.last().map_or(0, |(_, count)| *count as u64))
            .into_iter()
            .min()
            .unwrap_or(0)
    }

    /// A delay as they were, in microseconds: within its bucket anywhere.
    pub fn draw(&self, kind: MessageKind, random: &mut impl Rng) -> f64 {
        let buckets = self.of(kind);
        let wanted = random.random::<f64>() * buckets.last().map_or(0.0, |(_, count)| *count);
        let at = buckets.partition_point(|(_, count)| *count <= wanted);
        let (begin_us, before) = at.checked_sub(1).map_or((0.0, 0.0), |before| buckets[before]);
        match buckets.get(at) {
            Some((end_us, count)) if end_us.is_finite() => {
                begin_us + (end_us - begin_us) * (wanted - before) / (count - before)
            }
            _ => begin_us,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_xoshiro::Xoshiro256PlusPlus;

    #[test]
    fn a_page_of_metrics_tells_delays_by_kind() {
        let page = "quorate_message_delay_seconds_sum{kind=\"ack\"} 0.5\n\
                    quorate_message_delay_seconds_bucket{kind=\"ack\",le=\"0.00002\"} 3\n\
                    quorate_message_delay_seconds_bucket{le=\"+Inf\",kind=\"ack\"} 4\n\
                    quorate_replica_lag_seconds_bucket{le=\"0.00002\"} 7\n";
        let mut delays = Delays::default();
        delays.read(page);
        delays.read(page);
        assert_eq!(delays.acks, [(20.0, 6.0), (f64::INFINITY, 8.0)]);
        assert!(delays.writes.is_empty() && delays.reads.is_empty() && delays.answers.is_empty());
    }

    #[test]
    fn delays_are_drawn_as_they_were_counted_meanwhile() {
        let mut before = Delays::default();
        for (end_us, count) in [(100.0, 50.0), (200.0, 50.0), (f64::INFINITY, 50.0)] {
            before.add("write", end_us, count);
        }
        let mut after = before.clone();
        for (end_us, count) in [(100.0, 0.0), (200.0, 30.0), (f64::INFINITY, 40.0)] {
            after.add("write", end_us, count);
        }
        let meanwhile = after.since(&before);
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        let drawn: Vec<f64> =
            (0..10_000).map(|_| meanwhile.draw(MessageKind::Write, &mut random)).collect();
        assert!(drawn.iter().all(|us| (100.0..=200.0).contains(us)));
        let mean = drawn.iter().sum::<f64>() / 10_000.0;
        // 150 for three in four; the others have no end, and count as the longest that is known.
        assert!((161.0..164.0).contains(&mean), "{mean}");
        assert_eq!((meanwhile.least(), meanwhile.draw(MessageKind::Read, &mut random)), (0, 0.0));
    }
}
