#!/usr/bin/env python3
"""make_partial_fixture.py BINARY DIR: writes a backup with missing and unconfirmed ranges."""

import subprocess
import sys
import tempfile
from pathlib import Path

from cluster import Cluster, check
from make_fixture import KEYSPACES, fill

PARTIAL = 4


def main(binary: Path, backup: Path) -> None:
    settings = {
        "replication": {"n": 2, "linearizable": ["lock:"]},
        "strategies": {"conflict": "vector_clock", "partitioning": {"vnodes": {"per_node": 2}}},
        "keyspaces": KEYSPACES,
    }
    with tempfile.TemporaryDirectory() as work, Cluster(binary, Path(work, "c"), 3, settings) as cluster:
        cluster.start()
        fill(cluster)
        cluster.kill(2)
        cluster.kill(3)
        options = ["--partial", "--retry-s", "10"]
        saved = subprocess.run(cluster.command("backup", backup, *options))
        exported = subprocess.run(cluster.command("export", *options), stdout=subprocess.PIPE)
        check(saved.returncode == exported.returncode == PARTIAL, "the copies are not partial")
        (backup / "expected.jsonl").write_bytes(exported.stdout)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]))
