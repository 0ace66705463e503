"""Prints the Python tests of the last release that today's tests do not repeat, one on each line.

Usage: old_tests.py OLD NEW, with the two folders of tests.
"""

import ast
import sys
from pathlib import Path

CHANGELOG = Path(__file__).parents[1] / "CHANGELOG.md"

# The tests that an upgrade step breaks, each with some words of that step. Empty it at a release.
EXCUSED = {
    "test_each_case_has_a_verdict": "The `sentence` in `answer.json`",
    "test_a_file_from_windows_may_print_and_use_sets": "outcome `not_applicable`",
    "test_a_monitor_and_a_partitioner_with_memory_are_safe": "outcome `not_applicable`",
    "test_nothing_in_a_result_runs_unasked": "[`--trust`]",
    "test_the_advice_to_add_repeats_can_be_followed": "[`--trust`]",
}


def statements(file: Path) -> dict[str, str | None]:
    """Those at the top of a file, each with its name if it is a test."""
    body = ast.parse(file.read_text()).body if file.exists() else []
    names = [getattr(it, "name", "") for it in body]
    return {
        ast.dump(it): name if name.startswith("test_") else None
        for it, name in zip(body, names, strict=True)
    }


def main(old: Path, new: Path) -> None:
    before = {it: statements(it) for it in sorted(old.glob("*.py"))}
    changed = {}
    for file, was in before.items():
        now = statements(new / file.name)
        changed[file] = {name for code, name in was.items() if code not in now}
    # Any test of a file may depend on its other code, and on that of the files without tests.
    is_shared = any(names for it, names in changed.items() if not it.name.startswith("test_"))
    wanted = [
        (file, name)
        for file, was in before.items()
        for name in was.values()
        if name and (is_shared or changed[file] & {name, None})
    ]
    for name, step in EXCUSED.items():
        if step not in CHANGELOG.read_text() or all(name != it for _, it in wanted):
            sys.exit(f"{name} is excused, but it is unchanged, or the changelog lacks {step}")
    for file, name in wanted:
        if name not in EXCUSED:
            print(f"{file}::{name}")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
