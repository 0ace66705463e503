"""Reads the CSV files of a result."""

from __future__ import annotations

import io
import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pandas import DataFrame

# The mark that keeps a spreadsheet from running text as a formula.
_GUARD = re.compile(r"""(^|[;\t\r\n])'(?=(?:[^\S\t\r\n]|["'])*[=+@-])""")


def read(csv: bytes) -> DataFrame:
    """Only an empty field is missing: "None" may be the name of a choice."""
    # It takes longer to import than everything else, and a verdict does not need it.
    import pandas

    frame = pandas.read_csv(
        io.BytesIO(csv),
        dtype={"trial": str, "run": str},
        keep_default_na=False,
        na_values=[""],
        low_memory=False,
    )
    for name in frame.select_dtypes(exclude=["number", "bool"]).columns:
        frame[name] = frame[name].map(_unguarded)
    # One block for each type. With one for each column, pandas warns when a user adds another.
    return frame.rename(columns=_unguarded).copy()


def _unguarded(field: object) -> object:
    return _GUARD.sub(r"\1", field) if isinstance(field, str) else field
