//! The examples in the help of each command.

/// Of a command with subcommands, the help shows only the first few.
const MOST: usize = 3;

pub struct Example {
    pub purpose: &'static str,
    /// What follows `quorate` in a shell.
    pub arguments: &'static str,
}

/// The examples of a command, such as `cluster join`.
pub fn examples(path: &str) -> Vec<Example> {
    let is_own = |arguments: &str| {
        arguments.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    let own = ALL.iter().filter(|it| is_own(it.1)).take(MOST);
    own.map(|&(purpose, arguments)| Example { purpose, arguments }).collect()
}

pub(super) const ALL: &[(&str, &str)] = &[
    ("Measure a small cluster in half a minute", "experiment smoke"),
    (
        "List the trials of your own file, with one field changed",
        "experiment mine.yaml --set phases.measure_s=5 --dry-run",
    ),
    (
        "Continue the latest run of an experiment that was interrupted",
        "experiment --resume results/quorum",
    ),
    ("Get copies of the built-in experiments", "init my-experiments"),
    (
        "Run YCSB's workload A on a new cluster",
        "ycsb -P workloada -p recordcount=100000 -threads 32",
    ),
    (
        "Run a scenario, and write a page that steps through it",
        "sim --script story.qs --page story.html",
    ),
    ("Look for a violation in 100 random scenarios", "sim --seeds 100"),
    (
        "Compare two strategies on ten million records",
        "compaction --records 10000000 --strategy leveled --strategy size_tiered",
    ),
    ("Show which build a host has", "agent --identify"),
    ("List the runs of one experiment", "results results/quorum"),
    ("Show the latest run of an experiment again", "report results/quorum"),
    (
        "Ask the same trials another question",
        "report results/quorum --answer '{lowest: write.p99}'",
    ),
    (
        "Draw the read p99 of each quorum",
        "plot results/quorum --x quorum --y read.p99 --out p99.pdf",
    ),
    ("Compare the latest runs of two experiments", "compare results/before results/after"),
    (
        "Fail if the second build of a run reads over 10 % more slowly",
        "compare results/change --fail-if 'read.p50 > 1.1x'",
    ),
    ("Check a result on this machine", "replay results/quorum/20260301T120000Z-0123456789ab"),
    ("Check that a Jepsen history is linearizable", "check history.edn --promise linearizable"),
    ("Show the failure detectors and their settings", "list detection"),
    ("Start a failure detector in Rust", "new detection my_detector"),
    ("Start a replica selector in Python", "new --python selection my_selector"),
    ("Test one replica selector", "laws selection c3"),
    ("Try the store with three nodes", "dev"),
    ("Run five nodes, and keep their data", "dev --nodes 5 --data my-cluster"),
    ("Run one node on 127.0.0.1, with its data in ./quorate-data", "serve"),
    ("Run a member of a cluster", "serve --config n1.yaml"),
    ("Store the keys that begin with `cart:` as sets", "keyspace create cart --conflict or_set"),
    ("Show each keyspace with its guarantees", "keyspace list"),
    ("Let new values expire after an hour", "keyspace alter sessions --ttl 3600"),
    ("Remove a keyspace and its values", "keyspace drop sessions --delete-data"),
    ("Add the Redis databases to a running cluster", "redis enable"),
    (
        "Secure three nodes that clients reach as kv.example.com",
        "certs certs --host kv.example.com",
    ),
    ("Add the certificate of a fourth node", "certs certs --node n4"),
    (
        "Add a user who may write carts and read prices",
        "users add certs/users.yaml shop --write cart: --read price:",
    ),
    ("Show who has which roles", "users list certs/users.yaml"),
    (
        "Give a user a further token, valid for 90 days",
        "users token certs/users.yaml shop --days 90",
    ),
    (
        "Revoke the older tokens, once all clients have the newest",
        "users prune certs/users.yaml shop",
    ),
    ("Lock a user out", "users remove certs/users.yaml shop"),
    ("Accept a new certificate from your own CA", "users allow certs/users.yaml shop shop.crt"),
    ("Read from the local cluster", "get user:1"),
    ("Read from another cluster, asking all replicas", "get user:1 --cluster db1:7101 --level all"),
    ("Write a value", "put user:1 Ada"),
    ("Write a file as a value that expires after a minute", "put avatar:1 --file ada.png --ttl 60"),
    ("Delete a value", "delete user:1"),
    ("Add 5, in a keyspace of counters", "increment visits:home 5"),
    ("Add two elements", "set add cart:1 milk bread"),
    ("Remove one element", "set remove cart:1 milk"),
    ("List the elements", "set read cart:1"),
    (
        "List the first ten keys with a prefix, and their values",
        "scan --prefix user: --values --limit 10",
    ),
    ("Save the keys with a prefix", "export --prefix user: > users.jsonl"),
    ("Load an export into another cluster", "import users.jsonl --cluster db1:7101"),
    ("Show the local cluster", "status"),
    ("Show another cluster, for a script", "status --cluster db1:7101 --json"),
    (
        "Add a node with the settings of n1",
        "cluster join n4 --like n1.yaml --grpc db4:7101 --http db4:7201",
    ),
    ("Move the data of a node to the others, and remove the node", "cluster leave n3"),
    ("Make all replicas agree", "cluster repair"),
    ("Found the cluster, once all its nodes run", "cluster init --cluster db1:7101"),
    ("See what a fourth node would receive", "cluster plan --join n4"),
    ("Derive 64 ranges from a sample of keys", "cluster splits keys.txt --ranges 64"),
    (
        "Put n5 in the place of the lost n3",
        "cluster replace n3 n5 --like n1.yaml --grpc db5:7101 --http db5:7201",
    ),
    ("Take back a change that cannot finish", "cluster cancel"),
    ("See what a rebalance would move", "cluster rebalance --dry-run"),
    ("Go on without two nodes that are lost for good", "cluster recover --lost n2,n3"),
    ("Free the space of deleted values on one node", "cluster compact n3"),
    ("Keep five replicas of each key", "cluster set n=5"),
    ("Show the settings of the local cluster", "cluster settings"),
    ("Show the cluster as n2 sees it", "cluster status --node n2"),
    ("Wait up to a minute for n4 to join", "cluster wait n4 --timeout-ms 60000"),
    ("Check that n3 can be restarted now", "cluster can-stop n3"),
    ("Show each step of the last five slow requests", "slow --limit 5 --trace"),
    ("See which nodes have missed writes", "hints status"),
    ("Hold hints back while a node is overloaded", "hints pause"),
    ("Deliver them again", "hints resume"),
    ("Wait until the running nodes have caught up", "hints wait"),
    ("Back up all keys", "backup monday"),
    ("Restore a backup, and keep what was written since", "restore monday"),
    (
        "See what a rollback of some keys would change",
        "restore monday --overwrite --prefix order: --dry-run",
    ),
    ("Look for corruption in a data folder", "engine verify n1"),
    ("See what takes up the space", "engine stats n1"),
    ("Print the stored entries of one key", "engine dump n1 --key user:1"),
    ("Copy the data of a node", "engine snapshot n1 snapshot-n1"),
    ("Fill a new data folder from a snapshot", "engine restore snapshot-n1 n1"),
    ("Make a corrupt data folder usable again", "engine salvage n1"),
    ("Upgrade a data folder before its node starts", "engine migrate --config n1.yaml"),
    ("Read the page of one command", "man experiment | man -l -"),
    (
        "Complete commands in bash",
        "completions bash > ~/.local/share/bash-completion/completions/quorate",
    ),
];
