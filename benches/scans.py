#!/usr/bin/env python3
"""Measures what a scan of ten keys reads as the store grows, under each partitioner.

Three nodes hold three replicas. Keys come in groups of ten, `{user0000042}:0` to `:9`, and each
scan asks for the prefix of one group. The splits of `ranges` are derived from the first size. The
exit code is 1 if `ranges` reads more than twice as much at the last size as at the first.
"""

from __future__ import annotations

import argparse
import json
import random
import statistics
import subprocess
import sys
import time
from pathlib import Path
from urllib.parse import quote

from cluster import FOUNDERS, Cluster


def prefix(group: int) -> str:
    """Groups that are added later lie between the earlier ones."""
    return f"{{user{group * 7_654_321 % 10_000_000:07}}}:"


def partitioning(binary: Path, name: str, keys: int) -> object:
    if name != "ranges":
        return name
    sample = "".join(f"{prefix(group)}0\n" for group in range(keys // 10))
    command = [str(binary), "cluster", "splits"]
    printed = subprocess.run(command, input=sample, capture_output=True, text=True, check=True)
    return {"ranges": {"splits": printed.stdout.split("'")[1::2]}}


def load(cluster: Cluster, groups: range) -> None:
    command = cluster.command("import", "--level", "all")
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as importer:
        assert importer.stdin
        for group in groups:
            lines = (f'{{"key":"{prefix(group)}{it}","value":"{"v" * 100}"}}\n' for it in range(10))
            importer.stdin.write("".join(lines).encode())
    if importer.returncode:
        raise SystemExit("the import has failed")


def scan(cluster: Cluster, group: int) -> float:
    """Returns the seconds that all pages took."""
    began, keys, cursor = time.monotonic(), [], ""
    while cursor is not None:
        path = f"/v1/kv?prefix={quote(prefix(group))}&cursor={cursor}"
        page = json.loads(cluster.get(1, path)[1])
        keys += [it["key"] for it in page["items"]]
        cursor = page["cursor"]
    if sorted(keys) != [f"{prefix(group)}{it}" for it in range(10)]:
        raise SystemExit(f"a scan of {prefix(group)} has returned {keys}")
    return time.monotonic() - began


def measure(cluster: Cluster, groups: int, scans: int) -> tuple[float, float]:
    """The records that all replicas read for a scan, and its median time in milliseconds."""

    def records() -> int:
        return sum(cluster.metrics(node)["scan_records_total"] for node in FOUNDERS)

    before = records()
    times = [scan(cluster, random.randrange(groups)) for _ in range(scans)]
    return (records() - before) / scans, 1e3 * statistics.median(times)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--keys", type=int, nargs="+", default=[300_000, 3_000_000])
    parser.add_argument("--partitioning", nargs="+", default=["ranges", "hash_slots", "vnodes"])
    arguments = parser.parse_args()
    random.seed(1)
    print("| Partitioning | Keys | Records read | Median, ms |\n|---|--:|--:|--:|")
    grows = False
    for name in arguments.partitioning:
        strategies = {"partitioning": partitioning(arguments.binary, name, arguments.keys[0])}
        settings = {"strategies": strategies, "engine": {"lsm": {"sync": "never"}}}
        with Cluster(arguments.binary, None, dict(settings)) as cluster:
            cluster.start(*FOUNDERS)
            read = []
            for before, keys in zip([0, *arguments.keys], arguments.keys):
                load(cluster, range(before // 10, keys // 10))
                records, ms = measure(cluster, keys // 10, 3 if name == "vnodes" else 300)
                read.append(records)
                print(f"| `{name}` | {keys:,} | {records:,.0f} | {ms:,.1f} |", flush=True)
            grows |= name == "ranges" and read[-1] > 2 * read[0]
    return int(grows)


if __name__ == "__main__":
    sys.exit(main())
