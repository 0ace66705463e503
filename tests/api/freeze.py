#!/usr/bin/env python3
"""Records the public Rust API of this tree as that of a release.

Writes tests/fixtures/RELEASE/api/generated.rs, adds it to tests/api/main.rs, and checks that it
compiles. From then on, `cargo test` fails if that API changes.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

from checks import Check, all_checks
from rustdoc import FACADE, Json, Workspace

ROOT = Path(__file__).resolve().parents[2]
MAIN = ROOT / "tests/api/main.rs"
END_OF_LIST = "    // freeze.py adds releases here.\n"
HEAD = """\
//! The public API of release {release}, written by tests/api/freeze.py. Never edit this file.
//! If it does not compile, a change breaks that release's programs: see CONTRIBUTING.md.

use crate::support::*;

pub const DEPENDENCIES: &[(&str, &str)] = &[
{dependencies}];

"""


def cargo(*arguments: str, check: bool = True, **variables: str) -> list[Json]:
    done = subprocess.run(
        ["cargo", *arguments], cwd=ROOT, env=os.environ | variables, stdout=subprocess.PIPE, check=check
    )
    return [json.loads(line) for line in done.stdout.splitlines()]


def document(metadata: Json) -> Workspace:
    flags = "-Z unstable-options --output-format json --document-hidden-items --cap-lints allow"
    cargo("doc", "--workspace", "--lib", "--no-deps", RUSTC_BOOTSTRAP="1", RUSTDOCFLAGS=flags)
    names = sorted(it["name"].replace("-", "_") for it in metadata["packages"])
    return Workspace([Path(metadata["target_directory"], "doc", f"{name}.json") for name in names])


def dependencies(metadata: Json, checks: list[Check]) -> str:
    """The other crates that the checks name, with their required versions."""
    named = {name for check in checks for name in re.findall(r"(?<![\w:])(\w+)::", check.code)}
    facade = next(it for it in metadata["packages"] if it["name"] == FACADE)
    used = {
        (it["name"], it["req"])
        for it in facade["dependencies"]
        if "path" not in it and (it["rename"] or it["name"]).replace("-", "_") in named
    }
    return "".join(f'    ("{name}", "{version}"),\n' for name, version in sorted(used))


def compile_errors(record: Path, head: str, checks: list[Check]) -> dict[Check | None, str]:
    """Writes the record, and returns the compiler's errors by check."""
    record.write_text(head + "".join(f"{it.code}\n" for it in checks))
    by_line = [None] * head.count("\n") + [it for it in checks for _ in it.code.split("\n")]
    output = cargo("check", "--test", "api", "--message-format", "json", check=False)
    errors: dict[Check | None, str] = {}
    for message in (it["message"] for it in output if it["reason"] == "compiler-message"):
        if message["level"] == "error":
            spans = [it for it in message["spans"] if (ROOT / it["file_name"]).resolve() == record]
            errors[by_line[spans[0]["line_start"] - 1] if spans else None] = message["rendered"]
    return errors if errors or (output and output[-1]["success"]) else {None: "cargo failed\n"}


def freeze(release: str, record: Path) -> None:
    [metadata] = cargo("metadata", "--format-version", "1", "--no-deps")
    workspace = document(metadata)
    checks = all_checks(workspace)
    head = HEAD.format(release=release, dependencies=dependencies(metadata, checks))
    module = "release_" + release.replace(".", "_")
    entry = f'    {module} "../fixtures/{release}/api/generated.rs" "CHECKSUM"\n'
    MAIN.write_text(MAIN.read_text().replace(END_OF_LIST, entry + END_OF_LIST))
    record.parent.mkdir(parents=True, exist_ok=True)
    while errors := compile_errors(record, head, checks):
        if fatal := [text for check, text in errors.items() if not (check and check.is_guess)]:
            advice = "A foreign type may need a dev-dependency, or an entry in PUBLIC_MODULES in syntax.py."
            sys.exit(f"{''.join(fatal)}The record does not compile. {advice}")
        checks = [it for it in checks if it not in errors]
    checksum = hashlib.sha256(record.read_bytes()).hexdigest()[:16]
    MAIN.write_text(MAIN.read_text().replace("CHECKSUM", checksum))
    paths = sum(map(len, workspace.paths.values()))
    print(f"{record.relative_to(ROOT)}: {len(checks)} checks of {len(workspace.paths)} items at {paths} paths")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", help="a version or a commit, such as 0.3.0")
    release = parser.parse_args().release
    if not re.fullmatch(r"[0-9a-z][0-9a-z.]*", release):
        parser.error(f"the release is `{release}`; allowed: digits, lower-case letters and dots")
    record, before = ROOT / "tests/fixtures" / release / "api/generated.rs", MAIN.read_text()
    if record.exists():
        parser.error(f"{release} is already frozen in {record.relative_to(ROOT)}")
    try:
        freeze(release, record)
    except BaseException:
        MAIN.write_text(before)
        record.unlink(missing_ok=True)
        raise


if __name__ == "__main__":
    main()
