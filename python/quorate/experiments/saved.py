"""A run's folder as frames, a verdict and figures."""

from __future__ import annotations

import json
import os
import shutil
import tempfile
import weakref
from functools import cached_property
from html import escape
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .. import _command
from ..errors import MissingResult
from . import _frames, _html, figures, plotting
from ._flags import StrPath
from ._foreign import has_file, visible
from .figures import Figure
from .verdicts import Verdict

if TYPE_CHECKING:
    from pandas import DataFrame
    from typing_extensions import Unpack

_INFO = "run.json"
_MAIN_FIGURE = "answer"


def load(path: StrPath) -> Run:
    """Opens a saved run of any release. `results/NAME` stands for that experiment's newest run.

    It changes nothing in the folder, and runs none of its code. Raises `MissingResult` if there is
    no run.
    """
    folder = Path(path).absolute()
    if (folder / _INFO).is_file():
        return Run(folder)
    if folder.is_dir():
        listed = json.loads(_command.run(["results", "--json", str(folder)]).checked())
        for run in (Path(it["dir"]) for it in listed):
            if run.parent == folder:
                return Run(run)
    allowed = "the folder of a run, or of an experiment, such as results/quorum"
    raise MissingResult(f"{os.fspath(path)} holds no run; allowed: {allowed}")


class Run:
    """The results of one run, from `run` or `load`. Jupyter shows its verdict, table and figure.

    Each part is read when it is first used. The frames include trials that were set aside; their
    column `counted` is false.
    """

    path: Path
    """Its folder."""
    info: dict[str, Any]
    """All of `run.json`: the question, the targets, `interrupted` and the `provenance`."""

    def __init__(self, path: StrPath) -> None:
        self.path = Path(path).absolute()
        if (self.path / _INFO).exists() and not has_file(self.path, _INFO):
            raise MissingResult(f"{self.path / _INFO} is no plain file of the result")
        self.info = _document(self.path / _INFO)

    @property
    def question(self) -> str:
        """What the experiment has asked."""
        return visible(str(self.info["question"]))

    @cached_property
    def verdict(self) -> Verdict:
        """Its answer."""
        return Verdict._of(_document(self._file("answer.json")))

    @cached_property
    def trials(self) -> DataFrame:
        """A row for each trial, and a column for each setting and metric. Latencies are in ms."""
        return self.frame("tidy/trials")

    @cached_property
    def nodes(self) -> DataFrame:
        """A row for each node of each trial."""
        return self.frame("tidy/nodes")

    @cached_property
    def intervals(self) -> DataFrame:
        """A row for each second of each trial."""
        return self.frame("tidy/intervals")

    @cached_property
    def columns(self) -> DataFrame:
        """The role, the unit and the description of each column of those three frames."""
        return self.frame("tidy/columns")

    def frame(self, name: str) -> DataFrame:
        """Any CSV file of the run, by its name without the extension, such as "measures"."""
        return _frames.read(self._file(f"{name}.csv").read_bytes())

    @cached_property
    def figures(self) -> dict[str, Figure]:
        """The figures of its report, by their names. The main one is "answer"."""
        return figures.saved_in(self._derived)

    @cached_property
    def summary(self) -> str:
        """The result with all tables and warnings, as text."""
        return visible(self._file("summary.txt").read_text("utf-8"))

    @property
    def report(self) -> Path:
        """The self-contained HTML page."""
        return self._file("report.html")

    def plot(self, **options: Unpack[plotting.PlotOptions]) -> Figure:
        """Draws any of its metrics; see `experiments.plot`."""
        return plotting.plot(self, **options)

    def __fspath__(self) -> str:
        return str(self.path)

    def __repr__(self) -> str:
        return f"Run({str(self.path)!r})"

    def _repr_html_(self) -> str:
        def has(name: str) -> bool:
            return has_file(self._derived, name)

        parts = [_html.block(f"<p><strong>{escape(self.question)}</strong></p>")]
        if self.info.get("interrupted"):
            parts.append(_html.paragraphs("This run was interrupted."))
        if has("answer.json"):
            parts.append(self.verdict._repr_html_())
        if has("table.md"):
            parts.append(_html.main_table(self._file("table.md").read_text("utf-8")))
        if _MAIN_FIGURE in self.figures:
            parts.append(self.figures[_MAIN_FIGURE]._repr_html_())
        if has("summary.txt"):
            parts.append(_html.folded("All tables and warnings", self.summary))
        return "".join(parts)

    @cached_property
    def _derived(self) -> Path:
        """The folder with the files that `quorate report` writes.

        An early release or a killed run has left none, or outdated ones. They are then made in a
        temporary copy.
        """
        is_current = (self.path / "tidy").is_dir() and not self.info.get("interrupted")
        if is_current or not (self.path / "trials").is_dir():
            return self.path
        temporary = tempfile.mkdtemp(prefix="quorate-run-")
        weakref.finalize(self, _remove, temporary, os.getpid())
        # Tables name a run after its folder.
        copy = Path(temporary, *self.path.resolve().parts[1:][-2:])
        # Without the permissions, since the original may be read-only.
        for file in self.path.rglob("*"):
            place = file.relative_to(self.path)
            if has_file(self.path, str(place)) and place.parts[0] != "data":
                (copy / place).parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(file, copy / place)
        finished = _command.run(["report", str(copy)])
        if finished.code != 0:
            log = finished.log.replace(str(copy), str(self.path))
            raise _command.Finished(finished.code, "", log).error()
        return copy

    def _file(self, name: str) -> Path:
        file = self._derived / name
        if not has_file(self._derived, name):
            if file.is_file():
                raise MissingResult(f"{file} is a link that leads out of the result")
            is_excerpt = not (self.path / "trials").is_dir()
            why = ", and no trials/ to make it from" if is_excerpt else ""
            raise MissingResult(f"{self.path} has no {name}{why}")
        return file


def _document(file: Path) -> dict[str, Any]:
    try:
        document = json.loads(file.read_bytes())
    except (OSError, ValueError) as error:
        raise MissingResult(f"cannot read {file}: {error}") from error
    if not isinstance(document, dict):
        raise MissingResult(f"cannot read {file}: expected a JSON object")
    return document


def _remove(folder: str, owner: int) -> None:
    # A forked child leaves it to its parent.
    if os.getpid() == owner:
        shutil.rmtree(folder, ignore_errors=True)
