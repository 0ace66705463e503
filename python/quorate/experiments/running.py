"""Runs `quorate experiment`."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TypeAlias

from .. import _command
from .._settings import set_flags, to_yaml
from ..errors import ExperimentFailed
from ._flags import StrPath, repeated
from ._progress import Progress, shown
from .saved import Run, load

Experiment: TypeAlias = StrPath | Mapping[str, object]

# The exit codes of a run that has reached its end.
_ANSWERED, _FAILED, _NO_VERDICT = 0, 1, 3


def run(
    experiment: Experiment,
    *,
    set: Mapping[str, object] | None = None,
    only: str | Iterable[str] = (),
    python: StrPath | Iterable[StrPath] = (),
    seed: int | None = None,
    out: StrPath = "results",
    progress: Progress = True,
    check: bool = True,
    arguments: Sequence[str] = (),
) -> Run:
    """Runs an experiment, and returns its results.

    `KeyboardInterrupt` is raised only after the nodes have ended. The finished trials are kept, for
    `load` and `resume`.

    Args:
        experiment: A YAML file, the name of a built-in experiment, or a dict with the fields of a
            file. The paths in a dict are relative to the current folder.
        set: Fields to override, by their paths, such as `{"load.rate": 500}`.
        only: Run only the trials with these coordinates, such as "quorum=2,2".
        python: Files with strategies.
        seed: Another seed than the experiment's.
        out: The folder of all results.
        progress: Whether to show the command's progress and warnings, or a function that gets
            each of their lines.
        check: Whether to raise `ExperimentFailed` if the command exits with 1.
        arguments: Further arguments of `quorate experiment`, such as `["--hosts", "a,b"]`.

    Raises:
        CommandError: The experiment is invalid, or could not run.
        ExperimentFailed: No choice qualifies, `expect` did not hold, or a strategy is broken. A
            run without a winner is no failure: see `Run.verdict`.
    """
    flags = [*_flags(set, only, python), f"--out={os.fspath(out)}", *arguments]
    flags += [] if seed is None else [f"--seed={seed}"]
    return _results(_perform(experiment, ["--json", *flags], progress), check)


def resume(
    run: Run | StrPath,
    *,
    add_repeats: int | None = None,
    trust: bool = False,
    run_python: bool = False,
    progress: Progress = True,
    check: bool = True,
) -> Run:
    """Continues an interrupted run, or adds repeats to a finished one. Otherwise like `run`.

    A result that would run code, or use hosts, servers or files outside its folder, raises a
    `CommandError` that lists them. `trust` allows them all, and `run_python` only Python files.
    """
    flags = ["--json", f"--resume={os.fspath(run)}"]
    flags += ["--trust"] if trust else ["--run-python"] if run_python else []
    flags += [] if add_repeats is None else [f"--add-repeats={add_repeats}"]
    with shown(progress) as on_line:
        finished = _command.run(["experiment", *flags], on_line)
    return _results(finished, check)


def dry_run(
    experiment: Experiment,
    *,
    set: Mapping[str, object] | None = None,
    only: str | Iterable[str] = (),
    python: StrPath | Iterable[StrPath] = (),
) -> str:
    """Checks an experiment as `run` would, and returns its warnings and the list of its trials."""
    finished = _perform(experiment, ["--dry-run", *_flags(set, only, python)], False)
    return finished.log + finished.checked()


def _flags(
    settings: Mapping[str, object] | None,
    only: str | Iterable[str],
    python: StrPath | Iterable[StrPath],
) -> list[str]:
    return [*set_flags(settings), *repeated("only", only), *repeated("python", python)]


def _perform(experiment: Experiment, flags: list[str], progress: Progress) -> _command.Finished:
    if isinstance(experiment, Mapping):
        file, text = "-", to_yaml(experiment, indent=2)
    else:
        # A path is never the name of a built-in experiment.
        file = experiment if isinstance(experiment, str) else str(Path(experiment).absolute())
        text = ""
    with shown(progress) as show:
        arguments = ["experiment", *flags, "--", file]
        finished = _command.run(arguments, lambda line: show(_renamed(line)), input=text)
    return replace(finished, log=_renamed(finished.log))


def _renamed(message: str) -> str:
    return message.replace("<stdin>", "<dict>")


def _results(finished: _command.Finished, check: bool) -> Run:
    if finished.code not in (_ANSWERED, _FAILED, _NO_VERDICT) or not finished.output:
        raise finished.error()
    results = load(json.loads(finished.output)["dir"])
    if check and finished.code == _FAILED:
        raise ExperimentFailed(str(results.verdict), results)
    return results
