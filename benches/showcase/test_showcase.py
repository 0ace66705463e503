"""Tests of regenerate.py. QUORATE names the binary. Run by .ci/run."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import pages
import plan
import regenerate
from steps import Build, Experiment, Shipped
from tables import number, read_json

BINARY = Path(os.environ.get("QUORATE", plan.ROOT / "target/release/quorate")).resolve()


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name).resolve()


class Pages(InFolder):
    STEPS = [Shipped("a", 1, ()), Shipped("b", 1, ())]
    BLOCKS = {"rate": lambda showcase: (showcase / "a/rate.txt").read_text()}

    def setUp(self) -> None:
        super().setUp()
        for step in self.STEPS:
            self.record(step.name, commit="abc")
        (self.root / "results/showcase/a/rate.txt").write_text(r"5 \1")
        self.page = self.root / "README.md"
        self.page.write_text("Before\n<!-- rate -->\n4\n<!-- /rate -->\nAfter\n")

    def record(self, name: str, **provenance: str) -> None:
        file = self.root / pages.SHOWCASE / name / "run.json"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(json.dumps({"provenance": provenance}))

    def problems(self) -> str:
        return "\n".join(pages.check(self.root, self.BLOCKS, self.STEPS))

    def test_a_page_must_agree_with_the_results(self) -> None:
        self.assertIn("README.md differs", self.problems())
        self.assertEqual(pages.write(self.root, self.BLOCKS), [])
        self.assertEqual(
            self.page.read_text(), "Before\n<!-- rate -->\n5 \\1\n<!-- /rate -->\nAfter\n"
        )
        self.assertEqual(self.problems(), "")

    def test_a_block_needs_its_page_and_its_files(self) -> None:
        self.page.write_text("Nothing")
        (self.root / "results/showcase/a/rate.txt").unlink()
        self.assertIn("no page has the block `rate`", self.problems())
        self.assertIn("needs results/showcase/a/rate.txt", self.problems())

    def test_all_results_must_be_of_one_clean_release_build(self) -> None:
        self.record("b", commit="def")
        self.assertIn("2 builds: abc (a); def (b)", self.problems())
        for provenance in [{"commit": "abc-dirty"}, {"commit": "abc", "profile": "debug"}]:
            self.record("b", **provenance)
            self.assertIn("`b` is not from a release build", self.problems())

    def test_speeds_must_be_of_one_machine(self) -> None:
        steps = [plan.speed(name, 1) for name in ["x", "y"]]
        for step in steps:
            file = step.record(self.root / pages.SHOWCASE)
            file.parent.mkdir(exist_ok=True)
            file.write_text(
                json.dumps({"provenance": {"commit": "a", "cores": 2, "cpu": step.name}})
            )
        self.assertIn("2 cores (x); 2 cores (y)", pages.mixed(self.root, steps)[0])


class Plan(InFolder):
    def test_every_experiment_is_valid_and_the_manual_has_every_block(self) -> None:
        build = Build.of(BINARY, self.root)
        for step in [*plan.GALLERY, *plan.performance()]:
            if isinstance(step, Experiment):
                step.check(build)
                self.assertIn(step.name, (step.folder(build) / "printed.txt").read_text())
        used = {
            name for it in pages.pages(plan.ROOT) for name in pages.BLOCK.findall(it.read_text())
        }
        self.assertLessEqual(set(regenerate.BLOCKS), used)

    def test_stores_are_compared_in_trials_of_ten_seconds(self) -> None:
        for step in [*plan.CURVES.values(), *plan.PROTOCOLS.values()]:
            self.assertGreaterEqual(step.fields["phases"]["measure_s"], 10)

    def test_numbers_keep_their_digits(self) -> None:
        shown = [number(it) for it in [79_912, 0.9996, 12.34, 0]]
        self.assertEqual(shown, ["79,900", "1.00", "12.3", "0"])


class Running(InFolder):
    def test_a_published_command_does_not_depend_on_the_name_of_the_binary(self) -> None:
        binary = Path(shutil.copy(BINARY, self.root / "candidate"))
        build = Build.of(binary, self.root / "work")
        step = Shipped("fan_out", 0, (), ("--set", "repeats=1"))
        step.measure(build)
        step.publish(build, self.root)
        command = read_json(self.root / "fan_out/run.json")["provenance"]["command"]
        self.assertEqual(command, "quorate experiment fan_out --set 'repeats=1'")
        self.assertNotIn("candidate", (self.root / "fan_out/summary.txt").read_text())

    def test_a_run_that_was_cut_off_is_resumed_and_published_once(self) -> None:
        line = [
            sys.executable,
            regenerate.__file__,
            BINARY,
            "--only",
            "fan_out",
            "--into",
            self.root,
        ]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        with subprocess.Popen(line, start_new_session=True, **pipes) as first:
            self.assertTrue(any(it.startswith("trial 9/") for it in first.stdout))
            os.killpg(first.pid, signal.SIGKILL)
            # The pipe ends when all its writers have, and with them the lock.
            first.stdout.read()
        second = subprocess.run(line, check=True, **pipes).stdout
        self.assertIn("already measured", second)
        run = read_json(self.root / "results/showcase/fan_out/run.json")
        self.assertFalse(run["interrupted"])
        self.assertEqual(run["provenance"]["commit"], Build.of(BINARY, self.root).commit)
        answer = read_json(self.root / "results/showcase/fan_out/answer.json")["sentence"]
        self.assertTrue(any(answer in it.read_text() for it in pages.pages(self.root)))
        self.assertNotIn("trial ", subprocess.run(line, check=True, **pipes).stdout)


if __name__ == "__main__":
    unittest.main()
