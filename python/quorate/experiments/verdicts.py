"""The answer of a run."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from ._foreign import visible
from ._html import paragraphs


@dataclass(frozen=True)
class Verdict:
    """What a run has found. As text, it is the command's own wording."""

    outcome: str
    """`best`, `passed`, `undecided`, `none_meets`, `not_as_expected` or `no_data`."""
    sentence: str
    """The answer in words."""
    cases: dict[str, Verdict] = field(repr=False)
    """With `for_each`, the verdict of each case, by its name."""
    details: dict[str, Any] = field(repr=False)
    """All of `answer.json`. Its `choices` are ranked, and have the conditions that each missed."""

    @classmethod
    def _of(cls, answer: dict[str, Any]) -> Verdict:
        cases = {case["name"]: cls._of(case["answer"]) for case in answer.get("cases", ())}
        return cls(answer["outcome"], answer["sentence"], cases, answer)

    def _rows(self) -> Iterator[str]:
        """The table of the answer, if it has one."""
        table = self.details.get("table", {})
        for row in table.get("rows", ()):
            cells = zip(table["headings"], row, strict=True)
            yield "; ".join(f"{heading}: {cell}" for heading, cell in cells if cell)

    def __str__(self) -> str:
        get = self.details.get
        parts = [get("invalid"), self.sentence, *self._rows(), get("sure"), get("expected")]
        lines: list[str] = []
        for part in [*parts, *get("unmet", ()), get("next")]:
            # The sentence of a test repeats what was expected.
            if part and not any(part in line for line in lines):
                lines.append(part)
        return visible("\n".join(lines))

    def _repr_html_(self) -> str:
        return paragraphs(str(self))
