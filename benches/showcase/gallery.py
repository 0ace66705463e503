"""The generated parts of the gallery, from the excerpts of its runs."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path

from performance import build_of, machine_of
from plan import GALLERY
from tables import read_json, table

# From the gallery's page.
UP = "../.."


def build(showcase: Path) -> str:
    runs = [read_json(it.record(showcase))["provenance"] for it in GALLERY]
    builds = sorted({build_of(it) for it in runs})
    machines = sorted({machine_of(it) for it in runs if it["file_system"] != "simulated disks"})
    return f"Measured with {'; '.join(builds)}, on {'; '.join(machines)}."


def result(name: str, showcase: Path) -> str:
    """The run's own answer, its command, and links to the rest."""
    run, folder = read_json(showcase / name / "run.json"), f"{UP}/results/showcase/{name}"
    parts = []
    if run.get("answer"):
        answer = read_json(showcase / name / "answer.json")
        cases = [f"* {it['name']}: {it['answer']['sentence']}" for it in answer.get("cases", [])]
        parts += [f"**{run['question']}**", "\n".join(cases) or answer["sentence"]]
        if "table" in answer:
            head, rows = answer["table"]["headings"], answer["table"]["rows"]
            parts[1:] = [answer["sentence"], table(head, rows, texts=len(head))]
    links = [
        f"[Experiment]({UP}/experiments/{name}.yaml)",
        f"[table]({folder}/table.md)",
        f"[full result, with its warnings]({folder}/summary.txt)",
    ]
    return "\n\n".join([*parts, f"```sh\n{run['provenance']['command']}\n```", ", ".join(links)])


BLOCKS: dict[str, Callable[[Path], str]] = {
    "gallery_build": build,
    **{f"result_{it.name}": partial(result, it.name) for it in GALLERY},
}
