"""Prints the options with which rustc finds libraries that Cargo has built, one on each line.

Usage: cargo test --no-run --message-format json | libraries.py quorate CRATE...
"""

import json
import sys
from pathlib import Path


def main(first: str, *others: str) -> None:
    built: dict[str, list[Path]] = {}
    for message in map(json.loads, sys.stdin):
        if message["reason"] == "compiler-artifact":
            libraries = [Path(it) for it in message["filenames"] if it.endswith(".rmeta")]
            built.setdefault(message["target"]["name"], []).extend(libraries)
    [top] = built[first]
    print(f"-Ldependency={top.parent}\n--extern={first}={top.with_suffix('.rlib')}")
    metadata = top.read_bytes()
    for name in others:
        # Macros may have a copy of their own. The metadata names the hash of each dependency.
        [used] = [it for it in built[name] if it.stem.rpartition("-")[2].encode() in metadata]
        print(f"--extern={name}={used.with_suffix('.rlib')}")


if __name__ == "__main__":
    main(*sys.argv[1:])
