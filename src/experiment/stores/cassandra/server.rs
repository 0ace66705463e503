//! The files and the JVM arguments of a Cassandra node that an experiment starts.

use super::Cassandra;
use super::installation::Installation;
use crate::settings::spec::ClusterSpec;
use crate::settings::target::Member;
use quorate_config::SyncPolicy;
use serde_json::{Value, json};
use std::path::Path;

/// The data centre of a cluster that names none.
pub const CENTER: &str = "dc1";
pub const LEAST_MIB: u64 = 512;
pub const GC_LOG: &str = "gc.log";
/// The size of the regions of the heap, as Cassandra ships it.
const REGION_MIB: u64 = 16;
/// The longest hint window that Cassandra takes: almost 25 days.
const LONGEST_MS: u64 = i32::MAX as u64 - 1;

/// Without a file, logback writes every debug message.
const LOGBACK: &str = r#"<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%date %level %message%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
"#;

/// The JDK's packages that Cassandra uses by reflection.
const OPENED: [(&str, &str); 7] = [
    ("java.base/java.", "io lang lang.module lang.ref lang.reflect math nio util"),
    ("java.base/", "java.util.concurrent java.util.concurrent.atomic sun.nio.ch"),
    ("java.base/jdk.internal.", "loader math misc module ref reflect util util.jar"),
    ("java.rmi/sun.rmi.", "registry server"),
    ("java.sql/", "java.sql"),
    ("java.management.rmi/", "com.sun.jmx.remote.internal.rmi"),
    ("jdk.management/", "com.sun.management.internal"),
];

/// The collector and allocator settings are those that Cassandra 5 ships with. Without a JMX port,
/// a node opens none. A compiler thread that ended would take its CPU time out of `jit_cpu_share`.
const OPTIONS: &str = "-XX:+UseG1GC -XX:MaxGCPauseMillis=300 -XX:MaxTenuringThreshold=1 \
    -XX:G1RSetUpdatingPauseTimePercent=5 -XX:+UseNUMA \
    -XX:InitiatingHeapOccupancyPercent=70 -XX:+ParallelRefProcEnabled -XX:+AlwaysPreTouch \
    -XX:+PerfDisableSharedMem -XX:+ExitOnOutOfMemoryError -Djdk.attach.allowAttachSelf=true \
    -Dio.netty.tryReflectionSetAccessible=true -Dio.netty.allocator.useCacheForAllThreads=true \
    -Dio.netty.allocator.maxOrder=11 -Dcassandra-foreground=yes \
    -Dcassandra.skip_wait_for_gossip_to_settle=0 -Dcassandra.superuser_setup_delay_ms=0 \
    -XX:-UseDynamicNumberOfCompilerThreads";

pub fn memory_mib(cluster: &ClusterSpec) -> u64 {
    cluster.limits.memory_mib.unwrap_or(1_536)
}

/// The rest is for memtables, buffers and the JVM itself. The JVM would round up to whole regions.
pub fn heap_mib(cluster: &ClusterSpec) -> u64 {
    memory_mib(cluster) * 2 / 3 / REGION_MIB * REGION_MIB
}

/// The data centre of each node.
pub fn centers(cluster: &ClusterSpec) -> Vec<String> {
    let named = |it: String| if it.is_empty() { CENTER.to_string() } else { it };
    cluster.node_locations().into_iter().map(named).collect()
}

/// The token of a node, counted from 0. They split the ring evenly.
pub fn token(at: usize, nodes: usize) -> i64 {
    (i64::MIN + 1).wrapping_add_unsigned(u64::MAX / nodes as u64 * at as u64)
}

/// The total length of the pauses in a JVM's `gc` log, whose lines end like `24M->8M(96M) 3.1ms`.
pub fn paused_s(log: &str) -> f64 {
    let pauses = log.lines().filter(|it| it.split(' ').nth(2) == Some("Pause"));
    let ms = pauses.filter_map(|it| it.rsplit(' ').next()?.strip_suffix("ms"));
    ms.filter_map(|it| it.replace(',', ".").parse::<f64>().ok()).sum::<f64>() / 1e3
}

/// `auto` is the choice of `cassandra_latest.yaml`, and means direct I/O. Before 5.0.5, that did
/// not synchronise the log (CASSANDRA-20692).
fn commit_log_access(version: &str) -> &'static str {
    let numbers = version.split(['.', '-']).map_while(|it| it.parse::<u32>().ok());
    if numbers.ge([5, 0, 5]) { "auto" } else { "legacy" }
}

fn url(path: &Path) -> String {
    let encode = |byte: &u8| match byte.is_ascii_alphanumeric() || b"/.-_".contains(byte) {
        true => char::from(*byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    let path: String = path.as_os_str().as_encoded_bytes().iter().map(encode).collect();
    format!("file://{path}")
}

/// One node. The first address of a member is for clients, and the second for its peers.
pub struct Server<'a> {
    pub target: &'a Cassandra,
    pub installed: &'a Installation,
    pub cluster: &'a ClusterSpec,
    pub members: &'a [Member],
    pub at: usize,
    /// Absolute.
    pub dir: &'a Path,
}

impl Server<'_> {
    /// By their names in `dir`.
    pub fn files(&self) -> [(&'static str, String); 3] {
        let location = format!("dc={}\nrack=rack1\n", centers(self.cluster)[self.at]);
        let config = format!("{:#}\n", self.config());
        [("cassandra.yaml", config), ("rackdc.properties", location), ("log.xml", LOGBACK.into())]
    }

    fn config(&self) -> Value {
        let (own, timing) = (self.members[self.at], &self.cluster.timing);
        let seeds = Vec::from_iter(self.members.iter().map(|it| it.http.to_string())).join(",");
        let mut config = json!({
            "cluster_name": "experiment",
            "partitioner": "org.apache.cassandra.dht.Murmur3Partitioner",
            // Unlike SimpleSnitch, it prefers the coordinator's own copy.
            "endpoint_snitch": "GossipingPropertyFileSnitch",
            "num_tokens": 1,
            "initial_token": token(self.at, self.members.len()).to_string(),
            "auto_bootstrap": false,
            "seed_provider": [{
                "class_name": "org.apache.cassandra.locator.SimpleSeedProvider",
                "parameters": [{"seeds": seeds}],
            }],
            "listen_address": own.http.ip(),
            "storage_port": own.http.port(),
            "rpc_address": own.grpc.ip(),
            "native_transport_port": own.grpc.port(),
            "read_request_timeout": format!("{}ms", timing.read_timeout_ms),
            "range_request_timeout": format!("{}ms", timing.read_timeout_ms),
            "write_request_timeout": format!("{}ms", timing.write_timeout_ms),
            "commitlog_sync": "batch",
            "commitlog_disk_access_mode": commit_log_access(&self.installed.version),
            "commitlog_total_space": "1024MiB",
            // A write holds its thread until the fsync.
            "concurrent_writes": 128,
            "storage_compatibility_mode": "NONE",
            "sstable": {"selected_format": "bti"},
            "memtable": {"configurations": {"default": {"class_name": "TrieMemtable"}}},
            "memtable_allocation_type": "offheap_objects",
            "compaction_throughput": "0MiB/s",
            "internode_compression": "none",
            "auto_snapshot": false,
        });
        if let Some((SyncPolicy::Interval, ms)) = self.cluster.engine.sync() {
            config["commitlog_sync"] = "periodic".into();
            config["commitlog_sync_period"] = format!("{ms}ms").into();
        }
        let handoff = &self.cluster.strategies.handoff;
        config["hinted_handoff_enabled"] = (handoff.name() != "none").into();
        if let Some(ms) = handoff.settings().get("window_ms").and_then(Value::as_u64) {
            config["max_hint_window"] = format!("{}ms", ms.min(LONGEST_MS)).into();
        }
        self.target.config.iter().for_each(|(name, value)| config[name] = value.clone());
        config
    }

    pub fn arguments(&self) -> Vec<String> {
        let (installed, dir, heap_mib) =
            (self.installed, self.dir.display(), heap_mib(self.cluster));
        let [config, location, log] = self.files().map(|it| url(&self.dir.join(it.0)));
        let mut all = Vec::from_iter(OPTIONS.split(' ').map(String::from));
        for (start, ends) in OPENED {
            all.extend(ends.split(' ').map(|end| format!("--add-opens={start}{end}=ALL-UNNAMED")));
        }
        let jars = installed.folders.each_ref().map(|it| format!("{}/*", it.display()));
        all.extend([
            format!("-XX:G1HeapRegionSize={REGION_MIB}m"),
            format!("-Xms{heap_mib}m"),
            format!("-Xmx{heap_mib}m"),
            format!("-Xlog:gc:file=\"{dir}/{GC_LOG}\":uptime:filecount=0"),
            format!("-javaagent:{}", installed.jamm.display()),
            format!("-Dcassandra.config={config}"),
            format!("-Dcassandra-rackdc.properties={location}"),
            format!("-Dlogback.configurationFile={log}"),
            format!("-Dcassandra.storagedir={dir}"),
            format!("-Dcassandra.logdir={dir}"),
            format!("-Dcassandra.triggers_dir={dir}"),
            format!("-Djava.io.tmpdir={dir}"),
            "-cp".to_string(),
            jars.join(":"),
        ]);
        all.extend(installed.jemalloc.property());
        all.extend(self.target.jvm_options.iter().cloned());
        all.push("org.apache.cassandra.service.CassandraDaemon".to_string());
        all
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::stores::cassandra::jemalloc::Jemalloc;
    use quorate_strategies::{Choice, NodeId};

    /// The configuration and the arguments of a node.
    fn node(cluster: &ClusterSpec, version: &str) -> (Value, Vec<String>) {
        let (java, folders, jamm) = Default::default();
        let (version, jemalloc) = (version.to_string(), Jemalloc::At("/lib/j.so".into()));
        let installed = &Installation { java, folders, jamm, version, jemalloc };
        let (target, address) = (&Cassandra::default(), ([127, 0, 0, 1], 1).into());
        let members = &[Member { id: NodeId(1), grpc: address, http: address }];
        let server = Server { target, installed, cluster, members, at: 0, dir: Path::new("/d") };
        (server.config(), server.arguments())
    }

    #[test]
    fn the_heap_has_whole_regions_of_the_shipped_size() {
        let mut cluster = ClusterSpec::default();
        cluster.limits.memory_mib = Some(LEAST_MIB);
        let arguments = node(&cluster, "5.0.9").1;
        for it in ["-XX:G1HeapRegionSize=16m", "-Xmx336m", "-Dcassandra.libjemalloc=/lib/j.so"] {
            assert!(arguments.contains(&it.to_string()), "{it}");
        }
    }

    #[test]
    fn the_commit_log_has_direct_io_only_where_that_is_durable() {
        let mode = |it| node(&ClusterSpec::default(), it).0["commitlog_disk_access_mode"].clone();
        assert_eq!(["5.0-rc2", "5.0.4"].map(mode), ["legacy"; 2]);
        assert_eq!(["5.0.5", "5.0.10", "5.1-SNAPSHOT"].map(mode), ["auto"; 3]);
    }

    #[test]
    fn hints_follow_the_handoff_strategy() {
        let hints = |handoff: Value| {
            let mut cluster = ClusterSpec::default();
            cluster.strategies.handoff = serde_json::from_value::<Choice<_>>(handoff).unwrap();
            let config = node(&cluster, "5.0.9").0;
            json!([config["hinted_handoff_enabled"], config["max_hint_window"]])
        };
        assert_eq!(hints(json!("none")), json!([false, null]));
        assert_eq!(hints(json!("coordinator")), json!([true, "10800000ms"]));
        let for_a_year = json!({"coordinator": {"window_ms": 31_536_000_000_u64}});
        assert_eq!(hints(for_a_year), json!([true, "2147483646ms"]));
    }

    #[test]
    fn concurrent_work_is_no_pause_wherever_the_log_is_cut() {
        let log = "[0.1s] Using G1\n\
                   [1.2s] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 51M->9M(342M) 250.0ms\n\
                   [2.0s] GC(1) Concurrent Mark Cycle 90.5ms\n\
                   [2,1s] GC(1) Pause Remark 20M->20M(342M) 500,0ms\n";
        let mut sums = Vec::from_iter((0..=log.len()).map(|end| paused_s(&log[..end])));
        sums.dedup();
        assert_eq!(sums, [0.0, 0.25, 0.75]);
    }
}
