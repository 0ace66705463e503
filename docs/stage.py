#!/usr/bin/env python3
"""Copies the manual into a folder that mdBook can build. Usage: stage.py QUORATE FOLDER

The pages link to experiments, plots and sources all over the repository, but a book can only link
within its own folder. So each such file is copied to `repository/`, and its links are rewritten.
The program QUORATE writes the pages of the tour.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

DOCS = Path(__file__).resolve().parent
ROOT = DOCS.parent
SUMMARY = DOCS / "SUMMARY.md"
FRONT = DOCS / "README.md"
TOUR = DOCS / "start/tour.md"
PICTURES = {".png", ".svg"}

# Code is matched first, so that nothing in it counts as a link.
LINK = re.compile(
    r"^ *```.*?^ *```|`[^`\n]*`"
    r"|\[(?P<text>(?:`[^`\n]*`|[^\[\]`])*)\]\((?P<path>[^):#\s]+)(?P<anchor>#[^)\s]*)?\)",
    re.MULTILINE | re.DOTALL,
)
STORY = re.compile(r"^(\[\w+\.qs\]\(([^)]+)\)):$", re.MULTILINE)
# The last paragraph of the front page says how to get the book, so the book omits it.
CONTENTS = re.compile(r"\nThe \[table of contents\]\(SUMMARY\.md\)(?:.+\n)+\Z")


class Book:
    """The source folder of the book."""

    def __init__(self, folder: Path, quorate: Path) -> None:
        self.folder = folder
        self.quorate = quorate
        listed = (it["path"] for it in LINK.finditer(SUMMARY.read_text("utf-8")))
        self.chapters = {(DOCS / path).resolve() for path in listed if path}

    def place(self, file: Path) -> Path:
        """Where the book has a file of the repository."""
        if file.is_relative_to(DOCS):
            place = self.folder / file.relative_to(DOCS)
        else:
            place = self.folder / "repository" / file.relative_to(ROOT)
        if file in self.chapters:
            # mdBook renames such a page, but not the links to it.
            return place.with_name("index.md") if file.name == "README.md" else place
        if file == SUMMARY or file.suffix in PICTURES:
            return place
        # A browser shows a text file, but would download a source file. mdBook would take any
        # name with `.md` in it for a chapter.
        return place.with_name(f"{file.name.removesuffix('.md')}.txt")

    def write(self, file: Path, content: bytes) -> None:
        place = self.place(file)
        place.parent.mkdir(parents=True, exist_ok=True)
        place.write_bytes(content)

    def link(self, page: Path, found: re.Match[str]) -> str:
        """Rewrites one link of a page, and copies the file that it names."""
        if not found["path"]:
            return found[0]
        file = (page.parent / found["path"]).resolve()
        if not file.exists():
            sys.exit(f"{page.relative_to(ROOT)}: {found['path']} does not exist")
        # A book cannot list a folder, and its table of contents is the sidebar.
        if file.is_dir() or file == SUMMARY:
            return found["text"]
        if file.suffix in PICTURES:
            self.write(file, file.read_bytes())
        elif file not in self.chapters:
            # The byte order mark tells the browser the encoding.
            self.write(file, file.read_text("utf-8").encode("utf-8-sig"))
        path = os.path.relpath(self.place(file), self.place(page).parent)
        anchor = found["anchor"] if file in self.chapters else None
        return f"[{found['text']}]({path}{anchor or ''})"

    def story(self, found: re.Match[str]) -> str:
        """Writes the page of one script of the tour, and links to it."""
        script = (TOUR.parent / found[2]).resolve().relative_to(ROOT)
        name = f"stories/{script.stem}.html"
        page = self.place(TOUR).parent / name
        page.parent.mkdir(parents=True, exist_ok=True)
        command: list[str | Path] = [self.quorate, "sim", "--script", script, "--page", page]
        run = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
        if run.returncode != 0:
            sys.exit(f"{script}: {run.stderr}")
        return f'<a href="{name}"><b>Step through this story</b></a>, or read {found[1]}:'

    def add(self, page: Path) -> None:
        text = page.read_text("utf-8")
        if page == FRONT:
            text, omitted = CONTENTS.subn("", text)
            if not omitted:
                sys.exit(f"{page.relative_to(ROOT)}: must end with the link to {SUMMARY.name}")
        if page == TOUR:
            text, stories = STORY.subn(self.story, text)
            if stories != text.count("\n## "):
                sys.exit(f"{page.relative_to(ROOT)}: each section must name its script")
        self.write(page, LINK.sub(lambda found: self.link(page, found), text).encode())


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit("usage: stage.py QUORATE FOLDER")
    quorate, folder = (Path(it).resolve() for it in sys.argv[1:])
    if folder.exists():
        sys.exit(f"{folder} exists already")
    book = Book(folder / "src", quorate)
    for page in [SUMMARY, *sorted(book.chapters)]:
        book.add(page)
    for name in ["book.toml", "book.css"]:
        shutil.copy(DOCS / name, folder)


if __name__ == "__main__":
    main()
