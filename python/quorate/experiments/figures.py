"""The figures that the command has drawn."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

from ..errors import MissingResult
from . import _frames, _html
from ._flags import StrPath
from ._foreign import has_file, visible

if TYPE_CHECKING:
    from pandas import DataFrame

# In the order of preference for a notebook.
IMAGES = {"svg": "image/svg+xml", "png": "image/png"}


@dataclass(frozen=True)
class Figure:
    """A figure and its numbers, in memory. Jupyter shows it."""

    caption: str
    files: dict[str, bytes] = field(repr=False)
    """Its files by their extensions: `svg`, `png`, `pdf`, and `csv` for the numbers."""

    @property
    def data(self) -> DataFrame:
        """The plotted numbers."""
        if "csv" not in self.files:
            raise MissingResult("this figure was saved without its numbers")
        return _frames.read(self.files["csv"])

    def save(self, path: StrPath) -> None:
        """Writes it in the format of the path's extension."""
        extension = Path(path).suffix.removeprefix(".").lower()
        if extension not in self.files:
            allowed = ", ".join(f".{it}" for it in sorted(self.files))
            raise ValueError(f"cannot save the figure as {path}; allowed: {allowed}")
        Path(path).write_bytes(self.files[extension])

    def _repr_html_(self) -> str:
        images = [(self.files[it], kind) for it, kind in IMAGES.items() if it in self.files]
        image = _html.image(*images[0], self.caption) if images else ""
        return image + _html.paragraphs(self.caption)


def saved_in(run: Path) -> dict[str, Figure]:
    """The figures of a run's `plots/`, by their names."""
    found = {}
    images = (it for extension in IMAGES for it in run.glob(f"plots/*.{extension}"))
    for name in sorted({it.stem for it in images if has_file(run, f"plots/{it.name}")}):
        paths = {it: f"plots/{name}.{it}" for it in (*IMAGES, "pdf", "csv", "txt")}
        files = {it: (run / path).read_bytes() for it, path in paths.items() if has_file(run, path)}
        # The provenance and the command follow in further paragraphs.
        caption = files.pop("txt", b"").decode().partition("\n\n")[0]
        found[name] = Figure(visible(caption.strip()), files)
    return found
