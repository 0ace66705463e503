"""A result keeps its Python files, and runs them only on request."""

import json
import re
import shutil

import pytest
from strategies_support import SMALL, detector, experiment, flat, quorate, the_run, trials


@pytest.fixture(scope="module")
def finished(tmp_path_factory):
    """A run whose file leaves a mark in the current folder whenever it is run."""
    folder = tmp_path_factory.mktemp("finished")
    detector(folder, top="open('mark', 'w')")
    matrix = {"strategies.detection": ["timeout", "heartbeat"]}
    quorate(folder, "experiment", experiment(folder, SMALL, python="mine.py", matrix=matrix))
    return folder


@pytest.fixture
def run(finished, tmp_path):
    return shutil.copytree(the_run(finished), tmp_path / "run")


def test_the_file_and_its_metrics_are_saved(finished, run):
    assert (run / "python/mine.py").read_bytes() == (finished / "mine.py").read_bytes()
    assert "  python/mine.py\n" in (run / "SHA256SUMS").read_text()
    assert "mine.py (" in (run / "report.html").read_text()
    recorded = json.dumps(trials(run, "metrics.json"))
    assert "strategy_beats" in recorded and "python_time" not in recorded


def test_nothing_in_a_result_runs_unasked(run):
    # Neither may a module that the command would import from the current folder.
    for module in ["quorate", "json", "signal"]:
        (run / f"{module}.py").write_text("open('mark', 'w')")
    for arguments in [
        ["replay", "."],
        ["experiment", "--resume", ".", "--add-repeats", 1],
        ["experiment", "spec.yaml", "--dry-run"],
        ["report", ".", "--answer", "{lowest: detection_time_s}"],
    ]:
        assert "pass `--trust`" in quorate(run, *arguments, code=2).stderr
    quorate(run, "report", ".")
    quorate(run, "plot", ".", "--x", "detection", "--y", "strategy_beats", "--out", "../a.svg")
    (run / "run.json").unlink()
    assert "pass `--trust`" in quorate(run, "experiment", "--resume", ".", code=2).stderr
    assert not (run / "mark").exists()


def test_it_is_replayed_and_resumed_on_request(run):
    assert "Reproduced: each of 2" in quorate(run.parent, "replay", run, "--run-python").stdout
    assert (run.parent / "mark").exists()
    quorate(run.parent, "experiment", "--resume", run, "--add-repeats", 1, "--trust")
    assert len(trials(run)) == 4


def test_the_flag_for_python_allows_nothing_else(run):
    with (run / "spec.yaml").open("a") as spec:
        spec.write("target: {exec: {command: touch ran}}\n")
    said = quorate(run, "experiment", "spec.yaml", "--run-python", code=2).stderr
    assert "python/mine.py" in said and "touch ran" in said and "pass `--trust`" in said
    assert not (run / "mark").exists() and not (run / "ran").exists()


def test_the_advice_to_add_repeats_gives_no_consent(tmp_path):
    detector(tmp_path)
    matrix = {"strategies.detection": ["timeout", "heartbeat"]}
    answer = {"lowest": "detection_time_s"}
    file = experiment(tmp_path, SMALL, python="mine.py", matrix=matrix, answer=answer)
    said = flat(quorate(tmp_path, "experiment", file, code=3).stdout)
    assert re.search(r"--resume \S*results/\S+ --add-repeats", said)


def test_another_version_of_the_file_is_noticed(run):
    detector(run.parent, verdict="self.after_ms = 900")
    said = quorate(run.parent, "replay", run, "--python", "mine.py", code=1).stdout
    assert "other code strategies: mine.py (" in said and not (run.parent / "mark").exists()
    resume = ["experiment", "--resume", run, "--add-repeats", 1, "--python", "mine.py"]
    assert "mine.py (" in flat(quorate(run.parent, *resume, code=2).stderr)
    assert len(trials(run)) == 2
