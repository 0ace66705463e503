"""Takes the files and the text of a result, which may be somebody else's, as data."""

from __future__ import annotations

import re
from pathlib import Path

_UNPRINTABLE = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")


def visible(text: str) -> str:
    """With the characters that would steer a terminal spelled out, as the command prints them."""
    return _UNPRINTABLE.sub(lambda found: f"\\u{ord(found[0]):04x}", text)


def has_file(folder: Path, name: str) -> bool:
    """Whether the folder has this file, and no link leads out of it."""
    file = folder / name
    return file.is_file() and file.resolve().is_relative_to(folder.resolve())
