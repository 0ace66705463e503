#!/usr/bin/env python3
"""Roll three local nodes from an earlier release to the present build, under load.

    tests/upgrade/roll.py --from 4d58bf61
    tests/upgrade/roll.py --old OLD_BINARY --new NEW_BINARY

Checks that no acknowledged write is lost, that only requests in flight fail, and that both
command lines work throughout. One node is rolled back before the new features activate; a
rollback after that must be refused without harm. If there is no new feature, the whole cluster must
roll back and forward again. Keyspaces that were founded, added to a file and created online must
survive, if the old release has keyspaces. Exits with 1 if a check fails.
"""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True

import keyspaces
from load import Load
from nodes import IDS, Failed, Nodes, check, until

ROOT = Path(__file__).resolve().parents[2]
SETTINGS = "{replication: {linearizable: [lock]}}"


def build(source: Path) -> Path:
    target = source / "target"
    command = ["cargo", "build", "--release", "--locked", "--bin", "quorate"]
    subprocess.run([*command, "--target-dir", target], cwd=source, check=True)
    return target / "release" / "quorate"


def export(commit: str, folder: Path) -> Path:
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True)
    check(archive.returncode == 0, f"--from {commit}: {archive.stderr.decode().strip()}")
    folder.mkdir()
    subprocess.run(["tar", "-xf", "-", "-C", folder], input=archive.stdout, check=True)
    return folder


def status(nodes: Nodes, binary: Path) -> dict:
    result = nodes.cli(binary, "status", "--json")
    check(result.returncode == 0, f"status: {result.stderr}")
    return json.loads(result.stdout)


def contents(folder: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def version_of(binary: Path) -> str:
    result = subprocess.run([binary, "--version"], capture_output=True, text=True, check=True)
    return result.stdout.split()[1]


def switch(nodes: Nodes, load: Load, node: int, binary: Path, new: Path) -> None:
    nodes.stop(node)
    load.wait_for_progress()
    nodes.start(node, binary)
    nodes.wait_ready(node)
    versions = [member["version"] for member in status(nodes, new)["members"]]
    running = [version_of(nodes.binaries[it]) for it in IDS]
    check(versions == running, f"the nodes run {running}, but status shows {versions}")
    print(f"n{node} {'upgraded' if binary is new else 'rolled back'}: {versions}")


def increments(nodes: Nodes, binary: Path) -> list[int | None]:
    """The number that each node returns for an increment by 0 of an empty linearizable key."""
    numbers: list[int | None] = []

    def attempt(node: int) -> bool:
        result = nodes.cli(binary, "increment", "lock:zero", "0", "--json", f"--node=n{node}")
        if result.returncode == 0:
            numbers.append(json.loads(result.stdout).get("value"))
        return result.returncode == 0

    for node in IDS:
        until(f"an increment through n{node}", partial(attempt, node))
    return numbers


def roll(
    nodes: Nodes, load: Load, old: Path, new: Path, features: list[str], has_locks: bool
) -> None:
    for node, binary in [(1, new), (2, new), (2, old), (3, new), (2, new)]:
        load.wait_for_progress()
        waiting = [it for it in IDS if nodes.binaries[it] is old]
        found = status(nodes, new)["inactive_features"]
        check(found == dict.fromkeys(features, waiting), f"old nodes: {waiting}, status: {found}")
        if "cluster_state" in features:
            error = nodes.cli(new, "cluster", "settings").stderr
            names = ", ".join(f"n{it}" for it in waiting)
            check(f"upgrade {names} " in error, f"the error does not name {names}: {error}")
        if has_locks and "sums" in features:
            check(increments(nodes, new) == [None] * 3, "a number before `sums` is active")
        switch(nodes, load, node, binary, new)
    until("activation", lambda: not any(nodes.status(it)["inactive_features"] for it in IDS))
    ids = {nodes.status(it)["cluster_id"] for it in IDS}
    check(len(ids) == 1, f"several cluster ids: {ids}")
    if has_locks:
        check(increments(nodes, new) == [0] * 3, "an increment returns no number")
        # It must get the reply that it knows.
        increments(nodes, old)
    print(f"activated {features or 'no new feature'} in cluster {ids.pop()}")
    load.wait_for_progress()


def roll_back_and_forward(nodes: Nodes, load: Load, old: Path, new: Path) -> None:
    for binary in (old, new):
        for node in IDS:
            switch(nodes, load, node, binary, new)
        load.wait_for_progress()


def roll_back_too_late(nodes: Nodes, old: Path, new: Path) -> None:
    nodes.stop(3)
    data = nodes.folder / "n3"
    before = contents(data)
    nodes.start(3, old)
    check(nodes.processes[3].wait(60) != 0, "the old release accepted the folder")
    check(contents(data) == before, "the old release changed the folder")
    print("late rollback: refused, folder unchanged")

    kept = data.rename(nodes.folder / "n3.kept")
    nodes.start(3, old)
    # Since 0.3.0 an empty node asks the members first, and so finds that out by itself.
    advice = ("upgrade n3", "upgrade this node")
    until("the refusal", lambda: any(it in nodes.log(3).read_text() for it in advice))
    check(nodes.request(3, "GET", "/health/ready")[0] != 200, "the old release became ready")
    nodes.stop(3)
    print("old release on an empty folder: refused")
    shutil.rmtree(data)
    kept.rename(data)
    nodes.start(3, new)
    nodes.wait_ready(3)


def forget_the_step(nodes: Nodes, old: Path, new: Path) -> None:
    """A node that would serve anyone names the upgrade step, and can return to the old release."""
    nodes.stop(1)
    before = contents(nodes.folder / "n1")
    nodes.start(1, new)
    check(nodes.processes[1].wait(60) != 0, "the node started on an undeclared network")
    check("trusted_network" in nodes.log(1).read_text(), "the refusal does not name the step")
    check(contents(nodes.folder / "n1") == before, "the refused start changed the folder")
    print("upgrade without `trusted_network`: refused, folder unchanged")
    nodes.start(1, old)
    nodes.wait_ready(1)
    nodes.steps[new] = "trusted_network: true, "


def rehearse(folder: Path, old: Path, new: Path, settings: str, listens_everywhere: bool) -> None:
    has_keyspaces = subprocess.run([old, "help", "keyspace"], capture_output=True).returncode == 0
    adds_keyspaces = has_keyspaces and settings.startswith("{") and "keyspaces" not in settings
    with Nodes(folder, settings, listens_everywhere) as nodes:
        for node in IDS:
            if adds_keyspaces:
                keyspaces.declare(nodes, node, "founded")
            nodes.start(node, old)
        for node in IDS:
            nodes.wait_ready(node)
        before = keyspaces.add_others(nodes, old) if adds_keyspaces else []
        with Load(nodes, {"old-cli": old, "new-cli": new}) as load:
            until("the old release", lambda: not nodes.status(1).get("inactive_features"))
            features = list(status(nodes, new)["inactive_features"])
            if listens_everywhere:
                forget_the_step(nodes, old, new)
            roll(nodes, load, old, new, features, has_locks=settings == SETTINGS)
            if features:
                roll_back_too_late(nodes, old, new)
            else:
                roll_back_and_forward(nodes, load, old, new)
            load.wait_for_progress()
        load.verify()
        if before:
            keyspaces.verify(nodes, new, before)


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("--from", dest="commit", help="build the old binary from this commit")
    source.add_argument("--old", type=Path, help="a prebuilt old binary")
    parser.add_argument("--new", type=Path, help="a prebuilt new binary (default: build this tree)")
    parser.add_argument(
        "--cluster",
        default=SETTINGS,
        help="the `cluster` block of the node files (default: %(default)s)",
    )
    parser.add_argument(
        "--listen-everywhere",
        action="store_true",
        help="listen on all interfaces, without users; use it in a network namespace of its own",
    )
    args = parser.parse_args()
    for binary in filter(None, [args.old, args.new]):
        if not binary.is_file():
            parser.error(f"{binary}: no such file")
    folder = Path(tempfile.mkdtemp(prefix="quorate-roll-"))
    try:
        old = args.old or build(export(args.commit, folder / "source"))
        new = args.new or build(ROOT)
        rehearse(folder, old.resolve(), new.resolve(), args.cluster, args.listen_everywhere)
    except (Failed, OSError, subprocess.SubprocessError) as error:
        print(f"failed: {error}\nlogs and data: {folder}", file=sys.stderr)
        return 1
    shutil.rmtree(folder)
    print("passed")
    return 0


if __name__ == "__main__":
    sys.exit(main())
