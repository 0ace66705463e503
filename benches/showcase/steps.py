"""The kinds of steps: how each runs, and which of its files the showcase keeps."""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import subprocess
from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tables import read_json, read_rows

# The exit code of an experiment whose question has no verdict. Its trials count all the same.
UNDECIDED = 3
# A store that fails a larger share of its requests cannot be compared by its speed.
MOST_FAILED = 0.001


class Failed(Exception):
    """A step has no result that could be published."""


@dataclass(frozen=True)
class Build:
    """One binary, and the folder in which its runs are kept."""

    binary: Path
    version: str
    commit: str
    work: Path

    @staticmethod
    def of(binary: Path, work: Path) -> Build:
        said = subprocess.run([binary, "--version"], capture_output=True, text=True, check=True)
        found = re.fullmatch(r"quorate (\S+) \((\S+)\)", said.stdout.strip())
        if not found:
            raise Failed(f"{binary} is not quorate")
        # Two builds of one commit can differ, so the file itself names the folder.
        checksum = hashlib.sha256(binary.read_bytes()).hexdigest()[:8]
        return Build(binary, found[1], found[2], work / f"{found[2]}-{checksum}")

    def publish(self, content: bytes, target: Path) -> None:
        """A run records the path of its binary, but readers know the program as `quorate`."""
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(content.replace(bytes(self.binary), b"quorate"))


def call(command: Sequence[str | Path], folder: Path, allowed: Sequence[int] = (0,)) -> str:
    """What a command prints. Its progress goes to the terminal."""
    # The lock of the work folder is inherited, so it holds while any measurement runs.
    ended = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, text=True, close_fds=False)
    (folder / "printed.txt").write_text(ended.stdout)
    if ended.returncode not in allowed:
        raise Failed(f"exit code {ended.returncode}; see {folder}")
    return ended.stdout


@dataclass(frozen=True)
class Step(ABC):
    name: str
    # On two idle cores.
    minutes: float
    # Programs on the PATH, and variables after a `$`.
    needs: tuple[str, ...]

    def folder(self, build: Build) -> Path:
        """A step that is defined differently starts anew."""
        definition = hashlib.sha256(repr(self.definition()).encode()).hexdigest()[:8]
        return build.work / f"{self.name}-{definition}"

    def is_done(self, build: Build) -> bool:
        return (self.folder(build) / "done").exists()

    def measure(self, build: Build) -> None:
        self.folder(build).mkdir(parents=True, exist_ok=True)
        self.run(build, self.folder(build))
        (self.folder(build) / "done").touch()

    def check(self, build: Build) -> None:
        """Fails if the step could not even start."""
        return None

    def record(self, showcase: Path) -> Path:
        """The published file that names the build under `provenance`."""
        return showcase / f"performance/{self.name}.json"

    def publish_as(self, build: Build, file: Path, facts: dict[str, Any], showcase: Path) -> None:
        record = self.record(showcase)
        build.publish(file.read_bytes(), record.with_suffix(file.suffix))
        build.publish(f"{json.dumps(facts, indent=2)}\n".encode(), record)

    @abstractmethod
    def definition(self) -> object: ...

    @abstractmethod
    def run(self, build: Build, folder: Path) -> None: ...

    @abstractmethod
    def publish(self, build: Build, showcase: Path) -> None: ...


@dataclass(frozen=True)
class Experiment(Step):
    """A step that `quorate experiment` runs, and can resume after any trial."""

    @abstractmethod
    def arguments(self, folder: Path) -> Sequence[str]: ...

    def latest(self, build: Build) -> Path | None:
        return max(
            (it.parent for it in self.folder(build).glob("results/*/*/run.json")), default=None
        )

    def result(self, build: Build) -> Path:
        latest = self.latest(build)
        if latest is None:
            raise Failed(f"{self.name} has not been measured with this build")
        return latest

    def check(self, build: Build) -> None:
        folder = self.folder(build)
        folder.mkdir(parents=True, exist_ok=True)
        call([build.binary, "experiment", *self.arguments(folder), "--dry-run"], folder)

    def run(self, build: Build, folder: Path) -> None:
        latest = self.latest(build)
        is_cut = latest is not None and read_json(latest / "run.json")["interrupted"]
        arguments = ["--resume", str(latest), "--trust"] if is_cut else self.arguments(folder)
        call([build.binary, "experiment", *arguments], folder, (0, UNDECIDED))
        if skipped := read_json(self.result(build) / "run.json").get("skipped"):
            raise Failed(f"stores were skipped: {skipped}")


@dataclass(frozen=True)
class Shipped(Experiment):
    """A built-in experiment, of which the showcase keeps an excerpt in a folder of its name."""

    options: tuple[str, ...] = ()
    figures: tuple[str, ...] = ("answer.png",)
    # What a notebook or a test reads besides.
    further: tuple[str, ...] = ()

    def definition(self) -> object:
        return self.options

    def arguments(self, folder: Path) -> Sequence[str]:
        return [self.name, *self.options]

    def record(self, showcase: Path) -> Path:
        return showcase / self.name / "run.json"

    def publish(self, build: Build, showcase: Path) -> None:
        run, target = self.result(build), showcase / self.name
        figures = [Path("plots", it) for it in self.figures]
        usual = ["spec.yaml", "summary.txt", "table.md", "answer.json", "tidy/trials.csv"]
        # The record comes last, so that half a copy belongs to no build.
        files: list[str | Path] = [
            *usual,
            *self.further,
            *figures,
            *(it.with_suffix(".csv") for it in figures),
            "run.json",
        ]
        if missing := [str(it) for it in files if not (run / it).exists()]:
            raise Failed(f"{run} lacks {', '.join(missing)}")
        if target.exists():
            shutil.rmtree(target)
        for file in files:
            build.publish((run / file).read_bytes(), target / file)


@dataclass(frozen=True)
class Speed(Experiment):
    """An experiment of the performance page, of which the showcase keeps the table of trials."""

    # The fields of an experiment, or None for the built-in one of this name.
    fields: dict[str, Any] | None

    def definition(self) -> object:
        return self.fields

    def arguments(self, folder: Path) -> Sequence[str]:
        if self.fields is None:
            return [self.name, "--set", "retry_disturbed=0"]
        (folder / f"{self.name}.yaml").write_text(json.dumps({"name": self.name, **self.fields}))
        return [f"{self.name}.yaml"]

    def run(self, build: Build, folder: Path) -> None:
        super().run(build, folder)
        trials = read_rows(self.result(build) / "tidy/trials.csv")
        if any(float(it["failed"]) > MOST_FAILED for it in trials):
            raise Failed(f"requests have failed; see {self.result(build)}")

    def publish(self, build: Build, showcase: Path) -> None:
        run = self.result(build)
        facts = {**read_json(run / "run.json"), "fields": self.fields}
        self.publish_as(build, run / "tidy/trials.csv", facts, showcase)


@dataclass(frozen=True)
class Tool(Step):
    """A command, of which the showcase keeps the output, or else the newest file of a pattern."""

    # `quorate` stands for the binary, and `FOLDER` for the folder of the step.
    command: tuple[str, ...]
    writes: str = "printed.txt"

    def definition(self) -> object:
        return self.command

    def words(self, build: Build) -> list[str]:
        paths = {"quorate": build.binary, "FOLDER": self.folder(build)}
        return [str(paths.get(it, it)) for it in self.command]

    def run(self, build: Build, folder: Path) -> None:
        call(self.words(build), folder)

    def publish(self, build: Build, showcase: Path) -> None:
        facts = {"provenance": {"version": build.version, "commit": build.commit}}
        self.publish_as(build, max(self.folder(build).glob(self.writes)), facts, showcase)


@dataclass(frozen=True)
class Bench(Tool):
    """A benchmark that is compiled from the checkout, whose code must be that of the binary."""

    checkout: Path = Path()

    def check(self, build: Build) -> None:
        code = ["src", "strategies", "workloads", "benches/peers", "Cargo.toml", "Cargo.lock"]
        diff = ["git", "diff", "--quiet", build.commit.removesuffix("-dirty"), "--", *code]
        if subprocess.run(diff, cwd=self.checkout).returncode != 0:
            raise Failed(f"the code in {self.checkout} is not that of commit {build.commit}")


@dataclass(frozen=True)
class Figure(Tool):
    """A figure that joins the runs of other steps."""

    runs: tuple[Experiment, ...] = ()

    def definition(self) -> object:
        return self.command, [it.definition() for it in self.runs]

    def words(self, build: Build) -> list[str]:
        if missing := [it.name for it in self.runs if not it.is_done(build)]:
            raise Failed(f"it needs the steps {', '.join(missing)}")
        runs = [str(it.result(build)) for it in self.runs]
        return [*super().words(build), *runs, "--out", self.writes]

    def is_done(self, build: Build) -> bool:
        """One of its runs may be newer, and drawing takes a moment."""
        return False

    def publish(self, build: Build, showcase: Path) -> None:
        super().publish(build, showcase)
        numbers = (self.folder(build) / self.writes).with_suffix(".csv")
        shutil.copyfile(numbers, self.record(showcase).with_suffix(".csv"))
