#!/usr/bin/env python3
"""Measures the peak memory of nodes under large values, batches and slow readers on every API.

Three nodes with `memory_mib: 256` hold 300 values of 1 MB. Each kind of client then runs alone for
some seconds, and at last all run together. Requests may be refused. The exit code is 1 if a node
exceeds 1.5 times its setting. Needs Linux, and `pip install grpcio` for the gRPC clients.
"""

from __future__ import annotations

import argparse
import http.client
import itertools
import json
import os
import random
import socket
import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

import grpc
from cluster import FOUNDERS, Cluster, free_addresses

MEMORY_MIB = 256
KEYS = 300
VALUE = os.urandom(500_000).hex().encode()
SLOW_S = 2


def key() -> str:
    return f"k{random.randrange(KEYS)}"


def redis_command(*words: bytes) -> bytes:
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(it), it) for it in words)


def field(number: int, value: bytes) -> bytes:
    """A protobuf field of bytes."""
    length, rest = b"", len(value)
    while rest > 127:
        length, rest = length + bytes([rest & 127 | 128]), rest >> 7
    return bytes([number << 3 | 2]) + length + bytes([rest]) + value


def grpc_get() -> bytes:
    """A `Request` of proto/quorate.proto."""
    return field(2, key().encode()) + field(3, b"")


class Clients:
    """Each method makes some requests through n1, and yields what has become of each."""

    def __init__(self, cluster: Cluster, redis: str) -> None:
        self.cluster, self.redis_address = cluster, redis

    def http(self, method: str, path: str, body: bytes | None, wait_s: float = 0) -> Iterator[str]:
        with closing(http.client.HTTPConnection(self.cluster.http[1], timeout=30)) as connection:
            connection.request(method, path, body)
            time.sleep(wait_s)
            response = connection.getresponse()
            response.read()
            yield "done" if response.status == 200 else "refused"

    def redis(self, commands: list[bytes], wait_s: float = 0) -> Iterator[str]:
        host, port = self.redis_address.split(":")
        with socket.create_connection((host, int(port)), 30) as link, link.makefile("rb") as file:
            link.sendall(b"".join(commands))
            time.sleep(wait_s)

            def reply() -> str:
                line = file.readline()
                if not line:
                    raise ConnectionResetError
                if line.startswith(b"*"):
                    Counter(reply() for _ in range(int(line[1:])))
                elif line.startswith(b"$"):
                    file.read(int(line[1:]) + 2)
                return "refused" if line.startswith(b"-") else "done"

            yield from (reply() for _ in commands)

    def grpc(self, in_session: bool) -> Iterator[str]:
        options = [("grpc.max_receive_message_length", -1), ("grpc.use_local_subchannel_pool", 1)]
        with grpc.insecure_channel(self.cluster.grpc[1], options) as channel:
            try:
                if in_session:
                    batch = b"".join(field(1, grpc_get()) for _ in range(60))
                    session = channel.stream_stream("/quorate.v1.Store/Session")
                    replies = session(iter([batch]), timeout=30)
                    time.sleep(SLOW_S)
                else:
                    call = channel.unary_unary("/quorate.v1.Store/Call")
                    calls = [call.future(grpc_get(), timeout=30) for _ in range(16)]
                    replies = (it.result() for it in calls)
                yield from ("done" if len(it) > len(VALUE) else "refused" for it in replies)
            except grpc.RpcError as error:
                yield "refused" if error.code() == grpc.StatusCode.RESOURCE_EXHAUSTED else "closed"

    def export(self) -> Iterator[str]:
        command = self.cluster.command("export")
        code = subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        yield "refused" if code.returncode else "done"

    def kinds(self) -> dict[str, tuple[int, Callable[[], Iterator[str]]]]:
        """The number of threads of each kind, and what they repeat."""

        def keys(count: int) -> list[bytes]:
            return [it.encode() for it in random.sample([f"k{it}" for it in range(KEYS)], count)]

        def batch() -> bytes:
            requests = [{"op": "get", "key": it.decode()} for it in keys(60)]
            return json.dumps({"requests": requests}).encode()

        def each(command: bytes, count: int, *rest: bytes) -> list[bytes]:
            return [redis_command(command, it, *rest) for it in keys(count)]

        return {
            "HTTP put": (64, lambda: self.http("PUT", f"/v1/kv/{key()}", VALUE)),
            "HTTP slow get": (128, lambda: self.http("GET", f"/v1/kv/{key()}?json", None, SLOW_S)),
            "HTTP slow batch": (16, lambda: self.http("POST", "/v1/batch", batch(), SLOW_S)),
            "HTTP slow scan": (32, lambda: self.http("GET", "/v1/kv?limit=100", None, SLOW_S)),
            "Redis SET": (8, lambda: self.redis(each(b"SET", 16, VALUE))),
            "Redis MGET": (8, lambda: self.redis([redis_command(b"MGET", *keys(n)) for n in (60, 8)])),
            "Redis slow GET": (8, lambda: self.redis(each(b"GET", 60), SLOW_S)),
            "gRPC call": (8, lambda: self.grpc(in_session=False)),
            "gRPC slow session": (8, lambda: self.grpc(in_session=True)),
            "export": (4, self.export),
        }


def run(work: list[Callable[[], Iterator[str]]], seconds: float) -> Counter[str]:
    outcomes: list[str] = []
    end = time.monotonic() + seconds

    def repeat(requests: Callable[[], Iterator[str]]) -> None:
        while time.monotonic() < end:
            try:
                for outcome in requests():
                    outcomes.append(outcome)
            except (OSError, http.client.HTTPException):
                outcomes.append("closed")
            time.sleep(0.01)

    threads = [threading.Thread(target=repeat, args=[it]) for it in work]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return Counter(outcomes)


def take_peak_mib(process: subprocess.Popen[bytes]) -> int:
    """Since the last call."""
    lines = Path(f"/proc/{process.pid}/status").read_text().splitlines()
    Path(f"/proc/{process.pid}/clear_refs").write_text("5")
    return next(int(it.split()[1]) for it in lines if it.startswith("VmHWM")) // 1024


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--seconds", type=float, default=5)
    arguments = parser.parse_args()
    with Cluster(arguments.binary, None, {"limits": {"memory_mib": MEMORY_MIB}}) as cluster:
        clients, file = Clients(cluster, free_addresses(1)[0]), cluster.folder / "n1.yaml"
        listen = {"listen": {"redis": clients.redis_address}}
        file.write_text(json.dumps(json.loads(file.read_text()) | listen))
        cluster.start(*FOUNDERS)
        for number in range(KEYS):
            assert list(clients.http("PUT", f"/v1/kv/k{number}", VALUE)) == ["done"]
        rows = {name: [it] * threads for name, (threads, it) in clients.kinds().items()}
        rows["all together"] = list(itertools.chain(*rows.values()))
        highest = 0
        for name, work in rows.items():
            outcomes = run(work, arguments.seconds)
            peaks = [take_peak_mib(it) for it in cluster.processes.values()]
            highest = max(highest, *peaks)
            print(f"{name:<18} peaks of {peaks} MiB, {dict(sorted(outcomes.items()))}", flush=True)
    print(f"peak: {highest / MEMORY_MIB:.2f} times `memory_mib`; target 1.5")
    return highest > 1.5 * MEMORY_MIB


if __name__ == "__main__":
    sys.exit(main())
