#!/usr/bin/env python3
"""Drives one running store with Java YCSB and with `quorate ycsb`, in turns, and compares them.

First build the bindings with `mvn` in examples/ycsb. Further arguments go to `quorate ycsb`.
"""

import argparse
import csv
import gzip
import statistics
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parent.parent
RECORDS: int = 10_000
# Each store's Java binding, and the most similar client of `quorate ycsb`.
CLIENTS: dict[str, tuple[str, list[str]]] = {
    "quorate": ("Quorate", ["redis", "--set", "target.redis.pipeline=false"]),
    "cassandra": ("Cassandra", ["cassandra"]),
}


def run(command: list[str]) -> dict[str, float]:
    """The lines of YCSB's summary, by their first two columns."""
    done = subprocess.run(command, capture_output=True, text=True)
    lines = [it.rsplit(", ", 1) for it in done.stdout.splitlines() if it.startswith("[")]
    summary = {name: float(value) for name, value in lines}
    if done.returncode or {it.split("=")[1] for it in summary if "Return=" in it} != {"OK"}:
        raise SystemExit(done.stdout + done.stderr)
    return summary


def figures(summary: dict[str, float], keys: Counter[str]) -> dict[str, float]:
    reads, updates = summary["[READ], Operations"], summary["[UPDATE], Operations"]
    if keys.total() != reads + updates:
        raise SystemExit(f"{keys.total()} keys were recorded for {reads + updates} operations")
    hottest = sum(count for _, count in keys.most_common(RECORDS // 100))
    return {
        "op/s": summary["[OVERALL], Throughput(ops/sec)"],
        "reads, %": 100 * reads / keys.total(),
        "hottest 1 % of keys, %": 100 * hottest / keys.total(),
        "read p50, µs": summary["[READ], 50thPercentileLatency(us)"],
        "update p50, µs": summary["[UPDATE], 50thPercentileLatency(us)"],
    }


def ours(command: list[str], folder: Path) -> dict[str, float]:
    """It loads the records again, because it verifies every value that it reads."""
    summary = run([*command, "--set", "stage=both", "--set", "measure=[promises]", "--out", str(folder)])
    with gzip.open(next(folder.glob("ycsb/*/trials/001/history.csv.gz")), "rt") as file:
        return figures(summary, Counter(it["key"] for it in csv.DictReader(file) if it["client"].isdigit()))


def theirs(command: list[str], folder: Path) -> dict[str, float]:
    summary = run([*command, "-p", f"keylog={folder / 'keys'}"])
    return figures(summary, Counter((folder / "keys").read_text().split()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("store", choices=CLIENTS)
    parser.add_argument("server", help="HOST:PORT of quorate's Redis port, or of CQL")
    parser.add_argument("--quorate", default=str(ROOT / "target/release/quorate"))
    parser.add_argument("--threads", type=int, default=8)
    parser.add_argument("--target", type=int, default=1000)
    parser.add_argument("--operations", type=int, default=60_000)
    parser.add_argument("--repeats", type=int, default=3)
    args, rest = parser.parse_known_args()
    properties = (
        f"workload=site.ycsb.workloads.CoreWorkload recordcount={RECORDS} fieldcount=1 fieldlength=1000 "
        "readproportion=0.5 updateproportion=0.5 requestdistribution=zipfian hdrhistogram.percentiles=50 "
        f"operationcount={args.operations} threadcount={args.threads} target={args.target}"
    )
    load = [word for it in properties.split() for word in ["-p", it]]
    (binding, client), built = CLIENTS[args.store], ROOT / "examples/ycsb/target"
    own = [args.quorate, "ycsb", "run", *client, "--servers", args.server, *load, *rest]
    java = ["java", "-cp", f"{built}/classes:{built}/dependency/*", "site.ycsb.Client", "-t", *load]
    java += ["-db", f"quorate.ycsb.{binding}", "-p", f"servers={args.server}"]
    rounds: list[tuple[dict[str, float], dict[str, float]]] = []
    for _ in range(args.repeats):
        with tempfile.TemporaryDirectory() as folder:
            rounds.append((ours(own, Path(folder)), theirs(java, Path(folder))))
    print(f"{'median (range)':24}{'quorate ycsb':>28}{'Java YCSB':>28}")
    for name in rounds[0][0]:
        sides = [[it[name] for it in side] for side in zip(*rounds)]
        cells = [f"{statistics.median(it):.1f} ({min(it):.1f} to {max(it):.1f})" for it in sides]
        print(f"{name:24}{cells[0]:>28}{cells[1]:>28}")


if __name__ == "__main__":
    main()
