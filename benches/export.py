#!/usr/bin/env python3
"""Compares `quorate export` with pipelined gets of the same keys.

An experiment loads three nodes (N = 3, quorum reads, 100-byte values) and reads the keys in turn,
with many gets in flight. The nodes are then restarted on that data, and exported.
Times are medians with warm caches, and include starting the command. Memory is its largest
resident set.
"""

import argparse
import csv
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


def gets_per_s(binary: Path, work: Path, keys: int, in_flight: int) -> float:
    experiment = {
        "name": "gets",
        "question": "How fast are pipelined gets?",
        "cluster": {"nodes": 3},
        "workload": {"base": "c", "field_count": 1, "field_length": 100, "request_distribution": "sequential"},
        "records": keys,
        "load": {"mode": "closed", "outstanding": in_flight},
        "phases": {"settle_s": 2, "warm_up_s": 2, "measure_s": 5},
        "retry_disturbed": 0,
    }
    (work / "gets.yaml").write_text(json.dumps(experiment))
    command = [binary, "experiment", "gets.yaml", "--keep-data"]
    subprocess.run(command, cwd=work, check=True, stdout=subprocess.DEVNULL)
    with next(work.rglob("trials.csv")).open() as trials:
        return float(next(csv.DictReader(trials))["achieved_per_s"])


@contextmanager
def restarted(binary: Path, work: Path) -> Iterator[str]:
    """Yields the address of a node."""
    configs = sorted(work.rglob("n[123].yaml"))
    address = re.findall(r"grpc: \"?([\d.]+:\d+)", configs[0].read_text())[0]
    nodes = [subprocess.Popen([binary, "serve", "--config", it], env={"QUORATE_LOG": "error"}) for it in configs]
    try:
        subprocess.run([binary, "cluster", "wait", "--cluster", address], check=True, capture_output=True)
        yield address
    finally:
        for node in nodes:
            node.kill()
            node.wait()


def export(binary: Path, address: str, keys: int) -> tuple[float, float]:
    """Seconds and MiB of one export to a file."""
    with tempfile.TemporaryFile() as output:
        started = time.monotonic()
        child = subprocess.Popen([binary, "export", "--cluster", address], stdout=output)
        _, status, usage = os.wait4(child.pid, 0)
        seconds = time.monotonic() - started
        output.seek(0)
        if status != 0 or sum(1 for _ in output) != keys:
            sys.exit(f"the export does not have {keys} lines")
    return seconds, usage.ru_maxrss / (1 << 20 if sys.platform == "darwin" else 1 << 10)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("binary", type=lambda path: Path(path).resolve())
    parser.add_argument("--keys", type=int, nargs="+", default=[100_000, 1_000_000])
    parser.add_argument("--in-flight", type=int, default=1024)
    parser.add_argument("--runs", type=int, default=5)
    args = parser.parse_args()
    print("| Keys | Export, s | Pipelined gets, s | Peak memory of `export`, MiB |\n|--:|--:|--:|--:|")
    for keys in args.keys:
        with tempfile.TemporaryDirectory() as work:
            gets_s = keys / gets_per_s(args.binary, Path(work), keys, args.in_flight)
            with restarted(args.binary, Path(work)) as address:
                export(args.binary, address, keys)
                seconds, mib = zip(*(export(args.binary, address, keys) for _ in range(args.runs)))
        median = statistics.median(seconds)
        spread = f"{min(seconds):.2f}–{max(seconds):.2f}"
        print(f"| {keys:,} | {median:.2f} ({spread}) | {gets_s:.2f} | {max(mib):.0f} |")


if __name__ == "__main__":
    main()
