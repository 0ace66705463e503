//! Increments that return their new number.

use super::*;
use quorate_api::Outcome;
use std::cell::Cell;

const KEY: &str = "count/a";

fn linearizable() -> Cluster {
    let mut settings = settings(3, 3);
    settings.replication.linearizable = vec!["count/".into()];
    Cluster::start(settings)
}

fn add(by: i64) -> Request {
    request(KEY, Operation::Sum(by))
}

#[test]
fn it_differs_from_a_plain_increment_only_in_its_reply() {
    let mut cluster = linearizable();
    let earlier = token(cluster.call(1, put(KEY, "+007")));
    let (written, sum) = cluster.call(2, add(-9)).split_sum();
    assert_eq!(sum, Some(-2));
    assert_eq!(token(written), answer(cluster.call(3, get(KEY))).context);
    assert_eq!((cluster.counters(2).increments.done, cluster.counters(2).puts.done), (1, 0));

    let outdated = cluster.call(1, Request { context: Some(earlier), ..add(1) });
    assert!(matches!(failure(outdated), Failure::OtherVersion { .. }));
    let plain = cluster.call(1, request(KEY, Operation::Increment(i64::MIN)));
    assert_eq!(failure(cluster.call(1, add(i64::MIN))), failure(plain));
    let plain = cluster.call(1, request("lww", Operation::Increment(1)));
    assert_eq!(failure(cluster.call(1, request("lww", Operation::Sum(1)))), failure(plain));
}

/// Without its votes, a round is finished by a rival, or repeated.
#[test]
fn rivals_never_get_the_same_number_while_votes_are_lost() {
    for period in 2..9 {
        let (mut cluster, votes) = (linearizable(), Cell::new(0));
        cluster.lose(move |from, to, message| {
            let is_vote = from != to && matches!(message, Message::Stored { .. });
            is_vote && votes.replace(votes.get() + 1) / 2 % period == 0
        });
        let (mut numbers, mut unknown) = (Vec::new(), 0);
        for _ in 0..20 {
            let earlier = numbers.iter().copied().max().unwrap_or(0);
            for tag in [1, 2, 3, 1, 2, 3].map(|node| cluster.send(node, add(1))) {
                match cluster.wait(tag).split_sum() {
                    (_, Some(sum)) => {
                        assert!(sum > earlier && !numbers.contains(&sum), "{sum} in {numbers:?}");
                        numbers.push(sum);
                    }
                    (other, None) => {
                        unknown += i64::from(failure(other).outcome() == Outcome::Unknown);
                    }
                }
            }
        }
        cluster.heal();
        let (total, done) = (cluster.call(1, add(0)).split_sum().1.unwrap(), numbers.len() as i64);
        assert!(done > 60 && (done..=done + unknown).contains(&total), "{total} {done} {unknown}");
        assert!(numbers.iter().all(|it| *it <= total));
    }
}
