//! The metrics that the laboratory records among a trial's measures, the same on every backend.

use super::Direction::{Higher, Lower};
use super::LeastSample::{Compactions, ConcurrentUpdates, ReadsAfterWrites, SessionReads};
use super::Scale::{Additive, Invariant, Ratio};
use super::definition::Phrase::{Broke, NumberFirst, WithoutUnit};
use super::obtain::not_found;
use super::{Definition, Unit};
use crate::record::MeasureKind::{
    Detection, Gossip, Messages, Prediction, Promises, Repair, Staleness, Storage,
};
use crate::record::Quantity;

/// Each row has a constant, a name, a unit, a direction, a scale, what is measured, and the calls
/// on its [`Definition`] that set it apart.
macro_rules! rows {
    ($($constant:ident: $name:literal, $unit:literal, $direction:ident, $scale:ident, $about:literal
        $(.$method:ident($($argument:expr)?))*;)*) => {
        $(pub const $constant: Quantity = Quantity { name: $name, unit: $unit, about: $about };)*
        /// All of them.
        pub const QUANTITIES: &[Quantity] = &[$($constant),*];

        pub(super) fn rows() -> Vec<Definition> {
            vec![$(Definition {
                quantity: Some($constant),
                ..Definition::new($name, Unit::of($unit), $direction, $scale)
                    $(.$method($($argument)?))*
            }),*]
        }
    };
}

rows! {
    MESSAGES_PER_OPERATION: "messages_per_operation", "messages", Lower, Ratio,
        "messages between nodes of every kind, heartbeats and gossip included, per \
         acknowledged operation"
        .under(Messages).phrased(WithoutUnit);
    REQUEST_MESSAGES_PER_OPERATION: "request_messages_per_operation", "messages", Lower, Ratio,
        "messages between nodes for requests and repairs, heartbeats and gossip left out, per \
         acknowledged operation"
        .under(Messages);
    BYTES_PER_OPERATION: "bytes_per_operation", "B", Lower, Ratio,
        "bytes of all messages between nodes as they are encoded, without framing and \
         transport, per acknowledged operation"
        .under(Messages);
    NOT_FOUND_SHARE: "not_found_share", "share", Lower, Additive,
        "acknowledged reads that found no record, as a share of all acknowledged reads; missing \
         without any"
        .computed(not_found);
    STALE_READS_SHARE: "stale_reads_share", "share", Lower, Additive,
        "acknowledged reads whose value had been overwritten by a write that was acknowledged \
         before the read began, as a share of the reads that could be judged; missing where \
         clients write whole shopping carts, unless those are linearizable"
        .under(Staleness).of_stale_reads();
    STALE_READ_AGE_MS: "stale_read_age_ms", "ms", Lower, Additive,
        "from the acknowledgement of the first newer write until a stale read began"
        .under(Staleness).of_stale_reads().mean_of(STALE_READS_SHARE)
        .called("mean stale read age");
    STALE_READ_VERSIONS: "stale_read_versions", "versions", Lower, Additive,
        "acknowledged writes that were newer than what a stale read returned"
        .under(Staleness).of_stale_reads().mean_of(STALE_READS_SHARE)
        .called("mean lag of stale reads");
    LOST_WRITES: "lost_writes", "writes", Lower, Invariant,
        "acknowledged writes that no newer write had replaced, and that no copy has at the end, \
         when all nodes run again; also deletes that have left the value there"
        .under(Promises).unended(None);
    LOST_UPDATES: "lost_updates", "updates", Lower, Invariant,
        "acknowledged read-modify-writes that were replaced by one that had not seen their result, \
         or that are gone with all that had seen it; of shopping carts, only the adds"
        .under(Promises).needs(ConcurrentUpdates);
    LOST_UPDATES_SHARE: "lost_updates_share", "share", Lower, Additive,
        "lost updates as a share of the acknowledged updates that could be checked"
        .under(Promises);
    SIBLINGS_PER_READ: "siblings_per_read", "values", Lower, Ratio,
        "mean number of values that a read of an existing key returned; 1 means no conflict"
        .under(Promises).factor();
    METADATA_BYTES: "metadata_bytes", "B", Lower, Ratio,
        "mean size of the context token and the versions that a read of an existing key \
         returned; a version that is the token itself counts once"
        .under(Promises).titled("metadata size");
    VALUE_BYTES: "value_bytes", "B", Lower, Ratio,
        "mean size of all values that a read of an existing key returned"
        .under(Promises);
    RESURRECTED_ITEMS: "resurrected_items", "items", Lower, Ratio,
        "items of shopping carts that a read returned after their removal was acknowledged"
        .under(Promises).titled("resurrected");
    DIVERGED_KEYS: "diverged_keys", "keys", Lower, Invariant,
        "keys of which the copies differ at the end"
        .under(Promises);
    BROKEN_LINEARIZABILITY: "broken_linearizability", "keys", Lower, Invariant,
        "keys for which no order of the operations explains every answer"
        .under(Promises).needs(ReadsAfterWrites).phrased(Broke("linearizability"));
    BROKEN_READ_YOUR_WRITES: "broken_read_your_writes", "reads", Lower, Invariant,
        "reads that did not show an earlier write of their client"
        .under(Promises).needs(SessionReads).phrased(Broke("read your writes"));
    BROKEN_MONOTONIC_READS: "broken_monotonic_reads", "reads", Lower, Invariant,
        "reads that showed something older than an earlier read of their client"
        .under(Promises).needs(SessionReads).phrased(Broke("monotonic reads"));
    BROKEN_MONOTONIC_WRITES: "broken_monotonic_writes", "reads", Lower, Invariant,
        "reads that showed a write after a later one of the same client had been seen"
        .under(Promises).needs(SessionReads).phrased(Broke("monotonic writes"));
    BROKEN_WRITES_FOLLOW_READS: "broken_writes_follow_reads", "reads", Lower, Invariant,
        "reads that showed what a client had read, after its later write had been seen"
        .under(Promises).needs(SessionReads).phrased(Broke("writes follow reads"));
    FRESH_AT_ONCE_SHARE: "fresh_at_once_share", "share", Higher, Additive,
        "the share of reads that see a write, or a newer one, if they begin the moment it is \
         acknowledged: a line through the third of the reads that began soonest"
        .under(Prediction);
    VISIBILITY_P99_MS: "visibility_p99_ms", "ms", Lower, Ratio,
        "from the acknowledgement of a write until 99 % of the reads that begin see it: \
         t-visibility"
        .under(Prediction);
    VISIBILITY_P999_MS: "visibility_p999_ms", "ms", Lower, Ratio,
        "from the acknowledgement of a write until 99.9 % of the reads that begin see it"
        .under(Prediction);
    PREDICTION_ERROR_SHARE: "prediction_error_share", "share", Lower, Additive,
        "how far the measured share of fresh reads is from the predicted one: root mean square \
         over the points of the curve"
        .under(Prediction);
    READ_P99_MS: "read_p99_ms", "ms", Lower, Ratio,
        "service time of reads at the 99th percentile"
        .under(Prediction);
    WRITE_P99_MS: "write_p99_ms", "ms", Lower, Ratio,
        "service time of writes at the 99th percentile"
        .under(Prediction);
    WRITE_AMPLIFICATION: "write_amplification", "bytes by byte", Lower, Ratio,
        "bytes that flushes and compactions wrote, per byte of keys and values that was committed \
         to the flushed memtables; the log is not in it"
        .under(Storage).needs(Compactions).factor();
    READ_AMPLIFICATION: "read_amplification", "probes per read", Lower, Ratio,
        "1 for the table or memtable that has the key, plus the tables that the engine probed \
         without finding it, whether or not their filter saved the block read"
        .under(Storage).factor();
    SPACE_AMPLIFICATION: "space_amplification", "copies by record", Lower, Ratio,
        "how many times the tables and large values hold each record of a replica, counting old \
         versions; independent of compression; sampled once a second, \
         or ten times with `matrix.operations`; \
         missing below 1, and where the workload inserts, deletes or has a `ttl_s`"
        .under(Storage).needs(Compactions).factor();
    FALSE_POSITIVE_SHARE: "reads_in_vain_share", "share", Lower, Additive,
        "tables that were read because of a false positive of their filter, as a share of the \
         tables that did not hold the key"
        .under(Storage);
    WRITE_STALLS_MS: "write_stalls_ms", "ms", Lower, Ratio,
        "for how long the engine throttled or stopped commits while it was measured, because \
         flushes or compactions were behind; the mean of the nodes"
        .under(Storage);
    DISK_MIB: "disk_mib", "MiB", Lower, Ratio,
        "space that all files of a node take at the end of the trial, including its write-ahead \
         log; the mean of the nodes"
        .under(Storage);
    GC_PAUSE_SHARE: "gc_pause_share", "share", Lower, Additive,
        "time for which the garbage collector stopped a node's JVM, as a share of the measured \
         phase; the mean of the nodes";
    JIT_CPU_SHARE: "jit_cpu_share", "share", Lower, Additive,
        "the part of the servers' CPU time that the compiler threads of JVMs took; a few percent \
         at most once they are warm";
    PRIMING_S: "priming_s", "s", Lower, Ratio,
        "with `prime_s`, for how long the trial's cluster was primed";
    UNSTEADY: "unsteady", "clusters", Lower, Ratio,
        "with `prime_s`, 1 if that limit ended the priming before the cost of an operation was \
         steady, and otherwise 0";
    DIFFERING_KEYS: "differing_keys", "keys", Lower, Ratio,
        "keys of which two owners held different records when they compared them; a key counts \
         for each pair of owners, and at each comparison until it is repaired"
        .under(Repair);
    COMPARISON_BYTES: "comparison_bytes", "B", Lower, Ratio,
        "bytes of all summaries and hashes that owners sent each other to find such keys"
        .under(Repair);
    REPAIRED_RECORDS: "repaired_records", "records", Lower, Ratio,
        "records sent to owners that had an older one or none"
        .under(Repair);
    DETECTION_TIME_S: "detection_time_s", "s", Lower, Additive,
        "from the death of a node until another one marks it as down; a sample is one \
         observer that had not done so before"
        .under(Detection).biased(&[]).censored_by(UNDETECTED_DEATHS);
    MISTAKEN_OBSERVERS: "mistaken_observers", "observers", Lower, Additive,
        "observers that had marked a node down before it crashed, and so give no detection time"
        .under(Detection).biased(&[]);
    UNDETECTED_DEATHS: "undetected_deaths", "deaths", Lower, Additive,
        "crashes, counted per observer, that were not detected before the node restarted, the \
         observer crashed or the trial ended; they make the detection time a lower bound"
        .under(Detection).biased(&[]).phrased(NumberFirst);
    DETECTED_BY_ALL_S: "detected_by_all_s", "s", Lower, Additive,
        "from the death of a node until every other one has marked it as down, if all did"
        .under(Detection).biased(&[]).censored_by(UNDETECTED_DEATHS);
    DETECTED_BY_FIRST_S: "detected_by_first_s", "s", Lower, Additive,
        "from the death of a node until the first other one has marked it as down, if any did"
        .under(Detection).biased(&[]).censored_by(UNDETECTED_DEATHS);
    MOVING_TIME_S: "moving_time_s", "s", Lower, Additive,
        "from a change of the members, or the loss of a disk, until all data is where it belongs; \
         it begins with a wait for any earlier change, and of `write_timeout_ms`"
        .censored_by(UNENDED_MOVES);
    CONVERGENCE_TIME_S: "convergence_time_s", "s", Lower, Ratio,
        "with several data centres, from the end of the last fault until all hints are delivered; \
         polled every 0.1 s, and missing if the trial ends first"
        .under(Promises);
    MOVING_P99_MS: "moving_p99_ms", "ms", Lower, Ratio,
        "99th percentile of the response times of requests that were in flight while data moved; \
         a failed request counts with the time until it failed"
        .timed().titled("p99 during the move");
    MOVING_MAX_MS: "moving_max_ms", "ms", Lower, Ratio,
        "longest response time of a request that was in flight while data moved"
        .timed();
    STREAMED_MIB: "streamed_mib", "MiB", Lower, Ratio,
        "keys and records that nodes received for new ranges or an empty disk, each time that they \
         did"
        .titled("data streamed");
    MOVED_SHARE: "moved_share", "share", Lower, Additive,
        "replicas that joins and leaves assign to another node, as a share of all replicas; \
         computed from the placement"
        .of_settings().titled("replicas moved");
    BALANCE: "balance", "mean/max", Higher, Ratio,
        "mean share of the token space, or under `ranges` of the loaded records, that a node \
         stores, counting all replicas, divided by the largest share; 1 is even; computed from the \
         placement before any join or leave"
        .of_settings().factor().headed("balance (mean/max)");
    LOSS_CHANCE: "loss_chance", "share", Lower, Additive,
        "the chance that N nodes which fail at once hold all copies of some range; computed from \
         the placement before any join or leave"
        .of_settings().titled("chance of a loss");
    OPERATIONS_LEFT: "operations_left", "operations", Lower, Ratio,
        "operations of a count or a trace that had not been sent when `phases.measure_s` was over"
        .phrased(WithoutUnit);
    ATTEMPTS_PER_S: "attempts_per_s", "1/s", Lower, Ratio,
        "attempts that clients sent in a second, first ones and retries, whatever their outcome"
        .called("attempts");
    ATTEMPTS_PER_OPERATION: "attempts_per_operation", "attempts", Lower, Ratio,
        "all attempts per first attempt: the factor by which retries have multiplied the load"
        .phrased(WithoutUnit).factor();
    TIMED_OUT_SHARE: "timed_out_share", "share", Lower, Additive,
        "attempts that timed out at the client or in the store, as a share of all attempts"
        .called("timed-out attempts");
    THINKING_SHARE: "thinking_share", "share", Lower, Additive,
        "the share of their time that the clients of a closed loop spent in `load.think`"
        .called("think time");
    TAIL_READS_SHARE: "tail_reads_share", "share", Lower, Additive,
        "reads with `load.keys_per_read` whose first attempt took longer than the 99th percentile \
         of single keys, as a share of all reads"
        .called("reads slower than one key's p99");
    RECORDS_PER_SCAN: "records_per_scan", "records", Lower, Ratio,
        "mean number of records that a scan returned"
        .phrased(WithoutUnit);
    UNENDED_MOVES: "unended_moves", "moves", Lower, Additive,
        "membership changes or disk recoveries still in progress when the trial ended; they make \
         the moving time a lower bound"
        .phrased(NumberFirst);
    MISTAKES_PER_PEER_HOUR: "mistakes_per_peer_hour", "1/h", Lower, Additive,
        "false positives (a live peer marked down) per hour and pair of running nodes; with fewer \
         `heartbeat_peers` than nodes, most pairs are affected only through gossip"
        .under(Detection).biased(&[]).censored_by(LASTING_MISTAKES).rare()
        .titled("false-positive rate").headed("false-positive rate (1/h per peer)");
    HEALTHY_PEER_MISTAKES: "healthy_peer_mistakes", "mistakes", Lower, Additive,
        "false positives about nodes that no fault names, by all observers together; only if a \
         fault names a node and leaves it running"
        .under(Detection).biased(&[]).rare().phrased(NumberFirst);
    MISTAKE_DURATION_S: "mistake_duration_s", "s", Lower, Additive,
        "from the moment when a node marks a live peer as down until it hears from it again"
        .under(Detection).biased(&[]).censored_by(UNENDED_MISTAKES)
        .mean_of(MISTAKES_PER_PEER_HOUR).called("mean mistake duration");
    UNENDED_MISTAKES: "unended_mistakes", "mistakes", Lower, Additive,
        "false positives cut off by a crash or the end of the trial that outlasted all others or \
         would raise the mean by 5 %; they make the duration a lower bound"
        .under(Detection).biased(&[]).phrased(NumberFirst);
    LASTING_MISTAKES: "lasting_mistakes", "mistakes", Lower, Additive,
        "unended false positives longer than ten heartbeats and twice any that ended; a \
         persistent false positive counts once, so the rate then cannot rank detectors"
        .under(Detection).biased(&[]).phrased(NumberFirst);
    ROUNDS_TO_INFORM_ALL: "rounds_to_inform_all", "rounds", Lower, Additive,
        "gossip rounds until every node knows what one of them has announced"
        .under(Gossip).censored_by(UNHEARD_ANNOUNCEMENTS).phrased(WithoutUnit);
    UNHEARD_ANNOUNCEMENTS: "unheard_announcements", "announcements", Lower, Additive,
        "announcements that had not reached every node when their source crashed or the trial \
         ended, and that outlasted all others or would raise the mean by 5 %; they make the \
         number of rounds a lower bound"
        .under(Gossip).phrased(NumberFirst);
    BYTES_PER_NODE_S: "bytes_per_node_s", "B/s", Lower, Ratio,
        "bytes of all messages that a node sends to others in a second, as they are encoded"
        .under(Gossip);
    MEMBERSHIP_MESSAGES_PER_NODE_S: "membership_messages_per_node_s", "1/s", Lower, Ratio,
        "heartbeats and messages of gossip that a node sends to others in a second"
        .under(Gossip);
    DETECTOR_MESSAGES_PER_NODE_S: "detector_messages_per_node_s", "1/s", Lower, Ratio,
        "messages that the failure detector of a node sends in a second, beside the heartbeats"
        .under(Gossip);
}

/// The promises that a history is judged by, and what is counted where one is broken.
pub const PROMISES: &[(&str, Quantity)] = &[
    ("linearizable", BROKEN_LINEARIZABILITY),
    ("read_your_writes", BROKEN_READ_YOUR_WRITES),
    ("monotonic_reads", BROKEN_MONOTONIC_READS),
    ("monotonic_writes", BROKEN_MONOTONIC_WRITES),
    ("writes_follow_reads", BROKEN_WRITES_FOLLOW_READS),
    ("no_lost_updates", LOST_UPDATES),
    ("durability", LOST_WRITES),
    ("convergence", DIVERGED_KEYS),
];
