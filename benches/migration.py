#!/usr/bin/env python3
"""Measures the time and the peak memory of migrations from data format 1.

    migration.py prepare OLD_BINARY DIR   release bdc3949 writes one data folder per size
    migration.py measure NEW_BINARY DIR   migrates copies of them with `quorate engine migrate`

Values have 100 bytes. Times are medians with a warm page cache; memory is the largest resident set.
"""

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path


def prepare(binary: Path, root: Path, engine: str, keys: int) -> None:
    experiment = {
        "name": "fill",
        "question": "What does a node store?",
        "cluster": {"nodes": 1, "replication": {"n": 1}, "engine": engine},
        "workload": {"base": "c", "field_count": 1, "field_length": 100},
        "records": keys,
        "load": {"mode": "open", "rate": 10},
        "phases": {"settle_s": 0, "warm_up_s": 0, "measure_s": 1},
    }
    with tempfile.TemporaryDirectory(dir=root) as work:
        Path(work, "fill.yaml").write_text(json.dumps(experiment))
        subprocess.run([binary, "experiment", "fill.yaml", "--keep-data"], cwd=work, check=True)
        next(Path(work).rglob("identity.json")).parent.rename(root / f"{engine}-{keys}")


def measure(binary: Path, root: Path, engine: str, keys: int) -> tuple[float, float]:
    """Seconds and MiB of one migration."""
    node = {
        "id": 1,
        "data": "n1",
        "members": [{"id": 1, "grpc": "127.0.0.1:7101", "http": "127.0.0.1:8101"}],
        "cluster": {"replication": {"n": 1}, "engine": engine},
    }
    with tempfile.TemporaryDirectory(dir=root) as work:
        shutil.copytree(root / f"{engine}-{keys}", Path(work, "n1"))
        Path(work, "n1.yaml").write_text(json.dumps(node))
        os.sync()
        command = [str(binary), "engine", "migrate", "--json", "--config", "n1.yaml"]
        started = time.monotonic()
        child = subprocess.Popen(command, cwd=work, env={"QUORATE_LOG": "warn"}, stdout=subprocess.PIPE)
        _, status, usage = os.wait4(child.pid, 0)
        seconds = time.monotonic() - started
        if status != 0 or not json.loads(child.communicate()[0])["migrated"]:
            sys.exit(f"{engine}-{keys} was not migrated")
    return seconds, usage.ru_maxrss / (1 << 20 if sys.platform == "darwin" else 1 << 10)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("action", choices=["prepare", "measure"])
    parser.add_argument("binary", type=Path)
    parser.add_argument("dir", type=Path)
    parser.add_argument("--engine", choices=["lsm", "btree", "hash"], default="lsm")
    parser.add_argument("--keys", type=int, nargs="+", default=[100_000, 1_000_000])
    parser.add_argument("--runs", type=int, default=3)
    args = parser.parse_args()
    args.dir.mkdir(parents=True, exist_ok=True)
    for keys in args.keys:
        case = args.binary.resolve(), args.dir.resolve(), args.engine, keys
        if args.action == "prepare":
            prepare(*case)
        else:
            seconds, mib = zip(*(measure(*case) for _ in range(args.runs)))
            print(f"{args.engine} {keys:>9,} keys: {statistics.median(seconds):6.2f} s "
                  f"({min(seconds):.2f} to {max(seconds):.2f}), {max(mib):.1f} MiB")


if __name__ == "__main__":
    main()
