#!/usr/bin/env python3
"""Plots memory, descriptors and disk of three nodes under writes whose keys never repeat.

Four clients write values with a TTL, values that they delete again, leases that expire, and locks
that they release. The tombstone grace is a minute. So all three curves must level off.
The plot needs matplotlib; see notebooks/requirements.txt.
"""

from __future__ import annotations

import argparse
import base64
import csv
import http.client
import itertools
import os
import threading
import time
from pathlib import Path

from cluster import FOUNDERS, Cluster
from matplotlib.figure import Figure

SETTINGS: dict[str, object] = {
    "replication": {"linearizable": ["lock:"]},
    "timing": {"tombstone_grace_ms": 60_000},
    "limits": {"memory_mib": 128},
}
COLUMNS = ("resident memory, MiB", "open descriptors", "disk, MiB", "records removed a second")


def write(address: str, prefix: str, deletes: bool, rate: float, failures: list[str]) -> None:
    connection, start = http.client.HTTPConnection(address, timeout=30), time.monotonic()
    for number in itertools.count():
        time.sleep(max(0.0, start + number / rate - time.monotonic()))
        path = f"/v1/kv/{prefix}{number}"
        value = base64.b64encode(os.urandom(750))
        requests = [("PUT", path, value), ("DELETE", path, None)]
        for request in requests if deletes else [("PUT", f"{path}?ttl=30", value)]:
            try:
                connection.request(*request)
                response = connection.getresponse()
                if (body := response.read()) and response.status >= 300:
                    failures.append(body.decode())
            except (OSError, http.client.HTTPException) as error:
                connection.close()
                failures.append(repr(error))


def sample(cluster: Cluster, node: int) -> list[float]:
    process = Path(f"/proc/{cluster.processes[node].pid}")
    resident = int((process / "statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    disk = 0
    for path in (cluster.folder / f"n{node}").rglob("*"):
        try:
            disk += path.stat().st_blocks * 512
        except FileNotFoundError:
            pass
    removed = cluster.metrics(node)["tombstones_collected_total"]
    return [resident / 2**20, len(os.listdir(process / "fd")), disk / 2**20, removed]


def plot(rows: list[list[float]], path: Path) -> None:
    figure = Figure(figsize=(8, 8), layout="constrained")
    for column, axes in enumerate(figure.subplots(len(COLUMNS), sharex=True)):
        for node in FOUNDERS:
            own = [(it[0], it[2 + column]) for it in rows if it[1] == node]
            if column == 3:
                own = [(b[0], (b[1] - a[1]) / (b[0] - a[0]) / 60) for a, b in zip(own, own[6:])]
            axes.plot(*zip(*own), label=f"n{node}", linewidth=1)
        axes.set(title=COLUMNS[column], ylim=(0, None))
    axes.set(xlabel="minutes")
    axes.legend()
    figure.savefig(path)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("out", type=Path, help="the folder for soak.csv and soak.png")
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--rate", type=float, default=40, help="keys a second of each client")
    arguments = parser.parse_args()
    arguments.out.mkdir(parents=True, exist_ok=True)
    rows: list[list[float]] = []
    failures: list[str] = []
    with Cluster(arguments.binary, None, SETTINGS) as cluster:
        cluster.start(*FOUNDERS)
        cluster.run("cluster", "wait")
        kinds = itertools.product(("plain:", "lock:"), (False, True))
        for number, (prefix, deletes) in enumerate(kinds):
            address = cluster.http[FOUNDERS[number % 3]]
            client = (address, f"{prefix}{number}-", deletes, arguments.rate, failures)
            threading.Thread(target=write, args=client, daemon=True).start()
        start = time.monotonic()
        while (minutes := (time.monotonic() - start) / 60) < arguments.minutes:
            rows += [[minutes, node, *sample(cluster, node)] for node in FOUNDERS]
            time.sleep(10)
        print(f"{len(failures)} requests failed", *failures[:3], sep="\n")
    with (arguments.out / "soak.csv").open("w", newline="") as file:
        csv.writer(file).writerows([("minutes", "node", *COLUMNS[:3], "records removed"), *rows])
    plot(rows, arguments.out / "soak.png")


if __name__ == "__main__":
    main()
