"""Every step of a regeneration, with the minutes that it takes."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

from steps import Bench, Figure, Shipped, Speed, Step, Tool

ROOT = Path(__file__).resolve().parents[2]
CASSANDRA = ("java", "$CASSANDRA_HOME")


def each(option: str, *values: str) -> tuple[str, ...]:
    return tuple(word for value in values for word in (option, value))


GALLERY = [
    Shipped("quorum", 3.5, (), further=("trials.csv", "series.csv", "tidy/intervals.csv")),
    Shipped("capacity", 1, (), figures=("answer.png", "latency-curve.png")),
    Shipped("partitioning", 3.5, (), each("--set", "repeats=3")),
    Shipped(
        "ranges",
        3,
        (),
        ("--set", "repeats=4", *each("--only", "workload=e", "workload=sequential_inserts")),
        figures=("answer.png", "load.png"),
    ),
    Shipped("selection", 1, ()),
    Shipped("replication", 5, (), figures=("answer.png", "repair.png")),
    Shipped("retry_storm", 4.5, ()),
    Shipped("fan_out", 0.5, ()),
    Shipped("reference", 3, ()),
    Shipped("availability", 1, ()),
    Shipped("conflict", 2, ()),
    Shipped("compaction", 2.8, ()),
    Shipped("compaction_large", 13, (), each("--set", "repeats=1", "matrix.operations=[800000]")),
    Shipped("detection", 4, ()),
    Shipped(
        "cassandra_node",
        11,
        CASSANDRA,
        each("--only", "sync=always", "workload=a", "workload=c", "mode=closed"),
        figures=("answer.png", "cpu.png"),
    ),
    Shipped("cassandra_kill", 9, CASSANDRA, each("--set", "phases.measure_s=60")),
]

CLUSTER = {"nodes": 3, "fresh": "when_needed", "replication": {"n": 3, "r": 2, "w": 2}}
SMALL = {"base": "a", "field_count": 1, "field_length": 100}
# The set-up in which stores and protocols are compared.
USUAL = {
    "question": "How fast is it?",
    "seed": 23,
    "cluster": CLUSTER,
    "workload": SMALL,
    "records": 100_000,
    "load": {"mode": "closed", "outstanding": 64},
    "phases": {"settle_s": 0.3, "warm_up_s": 0.7, "measure_s": 10},
    "repeats": 3,
    "retry_disturbed": 0,
}
# For comparisons of quorate with itself.
BRIEF = {"settle_s": 0.5, "warm_up_s": 1, "measure_s": 4}
UNPIPELINED = {"resp": {"pipeline": False}}


def speed(name: str, minutes: float, *needs: str, **fields: Any) -> Speed:
    return Speed(name, minutes, needs, {**USUAL, **fields})


def curve(name: str, minutes: float, *needs: str, **fields: Any) -> Speed:
    return speed(name, minutes, *needs, matrix={"outstanding": [4, 16, 64, 256]}, **fields)


def size(records: int, value_bytes: int, workloads: list[str], minutes: float) -> Speed:
    return speed(
        f"size_{records}",
        minutes,
        cluster={**CLUSTER, "limits": {"memory_mib": 512}},
        workload={**SMALL, "field_length": value_bytes},
        records=records,
        phases=BRIEF,
        matrix={"workload.base": workloads},
    )


def io_threads(name: str, nodes: int, target: object) -> Speed:
    cluster, matrix = {"nodes": nodes, "replication": {"n": nodes}}, {"io_threads": [0, 1]}
    return speed(name, 1, cluster=cluster, target=target, phases=BRIEF, matrix=matrix)


DURABLE = {"redis_cluster": {"replicas": 2, "wait_replicas": 1, "wait_aof": True}}
ASYNCHRONOUS = {"redis_cluster": {"replicas": 2, "sync": "interval"}}
CURVES = {
    "quorate, Rust library": curve("library", 2.3, target="quorate"),
    "quorate, Redis protocol": curve("resp", 2.3, target="resp"),
    "Redis Cluster, durable": curve("durable", 2.4, "redis-server", target=DURABLE),
    "Redis Cluster, asynchronous": curve("async", 2.4, "redis-server", target=ASYNCHRONOUS),
    "etcd": curve("etcd", 2.6, "etcd", target="etcd"),
    "Cassandra": curve("cassandra", 10, *CASSANDRA, target="cassandra", prime_s=900),
}
LINEARIZABLE = {**CLUSTER, "replication": {"n": 3, "linearizable": ["user"]}}
PROTOCOLS = {
    "quorate, Redis protocol on 64 connections": speed("connections", 0.6, target=UNPIPELINED),
    "The same, linearizable keys": speed(
        "linearizable", 0.6, target=UNPIPELINED, cluster=LINEARIZABLE
    ),
    "quorate, HTTP on 64 connections": speed("http", 0.6, target="http"),
}
# YCSB A on the smallest size is the first row of the comparison of stores.
SIZES = [
    size(100_000, 100, ["c"], 0.3),
    size(3_000_000, 100, ["a", "c"], 3),
    size(30_000, 10_000, ["a", "c"], 0.8),
]
IO_THREADS = {
    "One node, 64 connections": io_threads("io_0", 1, UNPIPELINED),
    "Three nodes, 64 connections": io_threads("io_1", 3, UNPIPELINED),
    "Three nodes, Rust library": io_threads("io_2", 3, "quorate"),
}
PEAK = speed(
    "peak",
    0.6,
    workload={**SMALL, "proportions": {"read": 2 / 3, "update": 1 / 3}},
    load={"mode": "closed", "outstanding": 1024},
)
MODEL = (
    *"quorate compaction --records 10000000 --flushes 400".split(),
    *each("--strategy", "leveled", "{unified: {scaling: [L4, T8]}}", "size_tiered"),
)


def latency_figure() -> Figure:
    axes = "--x rate --y read.p99,write.p99 --by run --x-scale log --y-scale log"
    renames = [word for label, it in CURVES.items() for word in ("--rename", it.name, label)]
    page = "--columns 1 --height-cm 12 --no-title"
    command = ("quorate", "plot", *axes.split(), *page.split(), *renames, "--all-trials")
    return Figure("latency", 0, (), command, "latency.png", tuple(CURVES.values()))


def script(name: str, minutes: float, options: str) -> Tool:
    file = str(ROOT / f"benches/{name}.py")
    return Tool(name, minutes, (), (sys.executable, file, "quorate", *options.split()))


def engines(peers: Path | None) -> Bench:
    cargo = "cargo bench --features peers --bench peers --manifest-path".split()
    program = [str(peers)] if peers else [*cargo, str(ROOT / "Cargo.toml"), "--"]
    options = (
        "--stores quorate,rocksdb --value-bytes 100 --rounds 3 --seconds 1.5 --recovery-mib 64"
    )
    # Cargo runs a benchmark in the checkout, so the folder needs its whole path.
    command = (*program, *options.split(), "--out", "FOLDER")
    return Bench("engines", 9, (), command, "*/cells.csv", ROOT)


def performance(peers: Path | None = None) -> list[Step]:
    return [
        *CURVES.values(),
        latency_figure(),
        *PROTOCOLS.values(),
        PEAK,
        *SIZES,
        *IO_THREADS.values(),
        Speed("node_cost", 1.7, (), None),
        script("scans", 1.5, "--keys 50000 500000"),
        script("export", 0.5, "--keys 500000 --runs 3"),
        Tool("model", 0.1, (), MODEL),
        engines(peers),
    ]
