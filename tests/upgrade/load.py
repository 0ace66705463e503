"""Clients that write and read throughout an upgrade, and the check of what they saw."""

from __future__ import annotations

import itertools
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nodes import IDS, Nodes, check, until

# Key prefixes. With the default settings, those that begin with `lock` are linearizable.
HTTP_CLIENTS = ("http-a", "http-b", "lock")


def value_of(key: str) -> str:
    return f"value of {key}"


class Load:
    def __init__(self, nodes: Nodes, command_lines: dict[str, Path]) -> None:
        self.nodes = nodes
        self.command_lines = command_lines
        self.acknowledged: dict[str, list[str]] = {it: [] for it in [*HTTP_CLIENTS, *command_lines]}
        # Start, end and description of each failed request.
        self.failures: list[tuple[float, float, str]] = []
        self.done = threading.Event()
        self.pool = ThreadPoolExecutor(len(self.acknowledged))

    def __enter__(self) -> Load:
        self.clients = [self.pool.submit(self.run, client) for client in self.acknowledged]
        return self

    def __exit__(self, *_: object) -> None:
        self.done.set()
        self.pool.shutdown()
        for client in self.clients:
            client.result()

    def run(self, client: str) -> None:
        keys = self.acknowledged[client]
        for number in itertools.count():
            if self.done.wait(0.02):
                return
            key = f"{client}-{number}"
            if self.send(client, "put", key, value_of(key)) is not None:
                keys.append(key)
                earlier = random.choice(keys)
                found = self.send(client, "get", earlier)
                check(found in (None, value_of(earlier)), f"{earlier} reads as {found!r}")
            if client in self.command_lines:
                self.send(client, "status")

    def send(self, client: str, verb: str, *arguments: str) -> str | None:
        """The output, or None after a failure."""
        start = time.monotonic()
        if client in self.command_lines:
            result = self.nodes.cli(self.command_lines[client], verb, *arguments)
            answered = result.returncode == 0
            output = result.stdout if answered else result.stderr
        else:
            node, (key, *body) = random.choice(self.nodes.serving), arguments
            code, output = self.nodes.request(node, verb.upper(), f"/v1/kv/{key}", *body)
            answered = code in (200, 404)
        if answered:
            return output.strip()
        self.failures.append((start, time.monotonic(), f"{client} {verb} {arguments}: {output}"))
        return None

    def wait_for_progress(self) -> None:
        """Every client must get writes through in every phase."""
        goals = {client: len(keys) + 5 for client, keys in self.acknowledged.items()}
        for client, goal in goals.items():
            until(f"writes of {client}", lambda: len(self.acknowledged[client]) >= goal)

    def verify(self) -> None:
        for client, keys in self.acknowledged.items():
            for key, node in zip(keys, itertools.cycle(IDS)):
                found = self.nodes.request(node, "GET", f"/v1/kv/{key}?raw")
                check(found == (200, value_of(key)), f"lost {key}: n{node} answers {found}")
            print(f"{client}: {len(keys)} acknowledged writes, all read back")
        unexcused = [
            what
            for start, end, what in self.failures
            if not any(start <= stop <= end for stop in self.nodes.stops)
        ]
        check(not unexcused, f"{len(unexcused)} failures outside a stop, such as {unexcused[:5]}")
        print(f"{len(self.failures)} requests failed while in flight at a stop, no others")
