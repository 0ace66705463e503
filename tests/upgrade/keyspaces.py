"""Keyspaces of each origin, which must be the same after an upgrade and a lost disk."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

from nodes import IDS, Nodes, check, until

COUNTER = "conflict: {crdt: {type: pn_counter}}"
NAMES = ["founded", "declared", "online"]


def declare(nodes: Nodes, node: int, name: str) -> None:
    """Makes this counter keyspace the only one in a node's file."""
    file = nodes.folder / f"n{node}.yaml"
    lines = [it for it in file.read_text().splitlines() if not it.startswith(" keyspaces:")]
    keyspaces = f"\n keyspaces: [{{name: {name}, prefix: '{name}:', {COUNTER}}}],\n "
    file.write_text("\n".join(lines).replace("cluster: {", "cluster: {" + keyspaces) + "\n")


def run(nodes: Nodes, binary: Path, *arguments: str) -> str:
    result = nodes.cli(binary, *arguments)
    check(result.returncode == 0, f"{' '.join(arguments)}: {result.stderr}")
    return result.stdout


def listed(nodes: Nodes, binary: Path) -> list[dict]:
    return json.loads(run(nodes, binary, "keyspace", "list", "--json"))["keyspaces"]


def add_others(nodes: Nodes, old: Path) -> list[dict]:
    """With the old release, in a cluster that began with the keyspace `founded`."""
    run(nodes, old, "keyspace", "create", "online", "--conflict=pn_counter")
    nodes.stop(1)
    declare(nodes, 1, "declared")
    nodes.start(1, old)
    nodes.wait_ready(1)
    until("all keyspaces", lambda: set(NAMES) <= {it["name"] for it in listed(nodes, old)})
    run(nodes, old, "cluster", "wait")
    for name in NAMES:
        run(nodes, old, "increment", f"{name}:n", "--level=all")
    return listed(nodes, old)


def verify(nodes: Nodes, new: Path, before: list[dict]) -> None:
    nodes.stop(1)
    shutil.rmtree(nodes.folder / "n1")
    nodes.start(1, new)
    run(nodes, new, "cluster", "wait")
    check(listed(nodes, new) == before, f"the keyspaces were {before}")
    for name in NAMES:
        run(nodes, new, "increment", f"{name}:n", "--node=n1", "--level=all")
        for node in IDS:
            found = run(nodes, new, "get", f"{name}:n", f"--node=n{node}", "--level=own")
            check(found.split()[:1] == ["2"], f"n{node} has {name}:n = {found}")
    print("keyspaces of each origin: unchanged, also after n1 lost its disk")
