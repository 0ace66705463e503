"""Experiments from Python, and saved runs."""

import json
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import numpy
import pytest
from processes import children, interpreter, is_running, output, until
from quorate import errors, experiments
from strategies_support import COMMAND, HANG_LIMIT_S, detector

REPOSITORY = Path(__file__).parents[2]
RELEASES = sorted(REPOSITORY.glob("tests/fixtures/*/results"))
SHOWCASE = sorted(it.parent for it in REPOSITORY.glob("results/showcase/*/run.json"))
MARKUP = "<b>$a|b$</b>"
SMALL = {
    "name": "small",
    "question": f"Is {MARKUP} fast 🙂?",
    "backend": "simulation",
    "records": 20,
    "workload": {"base": "a", "field_count": 1, "field_length": 10},
    "network": {"delay": "exponential(1ms)"},
    "load": {"rate": 200},
    "phases": {"settle_s": 0, "warm_up_s": 0, "measure_s": 2},
    "repeats": 1,
}
REAL = {**SMALL, "backend": "processes", "cluster": {"nodes": 3}, "retry_disturbed": 0}
del REAL["network"]


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture(scope="module")
def lines():
    return []


@pytest.fixture(scope="module")
def run(tmp_path_factory, lines):
    choices = [{"None": {"replication": {"r": 1}}}, {f"={MARKUP}": {"replication": {"r": 3}}}]
    experiment = {**SMALL, "matrix": {"cluster": choices}, "answer": {"lowest": "read.p50"}}
    out, settings = tmp_path_factory.mktemp("results"), {"repeats": numpy.int64(3)}
    return experiments.run(experiment, set=settings, seed=5, out=out, progress=lines.append)


def test_a_dict_gives_a_verdict_and_frames(run, lines):
    assert run.question == SMALL["question"]
    assert run.verdict.outcome == "best"
    assert "None" in run.verdict.details["choices"][0]["name"]
    assert sorted(run.trials.trial) == [f"00{it}" for it in range(1, 7)]
    medians = run.trials[run.trials.counted].groupby("cluster")["read.p50"].median()
    assert medians["None"] < medians[f"={MARKUP}"]
    assert len(run.nodes) == run.trials.nodes.sum()
    assert set(run.intervals.second) >= {0, 1}
    assert set(run.columns.column) >= set(run.trials.columns)
    assert run.info["provenance"]["seed"] == 5
    assert len(lines) >= 6 and run.report.is_file()


def test_jupyter_gets_the_verdict_and_figure_and_no_markup_of_the_user(run):
    html = run._repr_html_()
    assert "<b>" not in html
    assert "=&lt;b&gt;$a|b$&lt;/b&gt;</td>" in html
    assert "has the lowest read p50" in html and "data:image/svg+xml;base64," in html


def test_a_figure_is_drawn_and_saved(run):
    figure = run.plot(y=["read.p50"], rename={"None": "-weak"}, no_title=True, width_cm=12)
    assert "-weak" in figure.data.to_numpy()
    figure.save("figure.pdf")
    assert Path("figure.pdf").read_bytes().startswith(b"%PDF")
    with pytest.raises(ValueError, match="allowed: .csv, .pdf, .png, .svg"):
        figure.save("figure.gif")
    with pytest.raises(errors.CommandError, match="read.p99"):
        experiments.plot(run.path, y="read.p9x")
    with pytest.raises(TypeError, match="unknown option `colour`"):
        run.plot(colour="red")


def test_the_newest_run_is_loaded_and_gets_more_repeats(run):
    shutil.copytree(run.path.parent, "results/small")
    newest = experiments.load("results/small")
    assert newest.path.name == run.path.name
    assert len(experiments.resume(newest, add_repeats=1, progress=False).trials) == 8
    for no_run in ("results", "nowhere"):
        with pytest.raises(errors.MissingResult, match=f"{no_run} holds no run"):
            experiments.load(no_run)


def test_names_files_and_paths_beside_them(folder):
    assert "R=2 W=2" not in experiments.dry_run("smoke", only="quorum=1,1")
    Path("mine.yaml").write_text("{name: own_mix, proportions: {read: 1}}")
    Path("-x.yaml").write_text(json.dumps({**SMALL, "question": "?", "workload": "mine.yaml"}))
    for experiment in ("-x.yaml", Path("-x.yaml"), {**SMALL, "workload": Path("mine.yaml")}):
        assert "own_mix" in experiments.dry_run(experiment)
    assert sorted(it.name for it in folder.iterdir()) == ["-x.yaml", "mine.yaml"]


def test_a_dict_needs_no_file_and_its_recorded_command_repeats_it(folder):
    # The file lists its folder while the command runs.
    detector(folder, top="import os; assert set(os.listdir()) <= {'mine.py', 'results'}")
    experiment = {**SMALL, "question": "Isn't it $HOME?\\n", "python": "mine.py"}
    first = experiments.run(experiment, seed=7, progress=False)
    command = first.info["provenance"]["command"]
    assert "\n" not in command
    variables = {**os.environ, "PATH": f"{Path(COMMAND).parent}:{os.defpath}"}
    printed = subprocess.check_output(command, shell=True, env=variables, timeout=HANG_LIMIT_S)
    second = experiments.load(json.loads(printed)["dir"])
    assert second.path != first.path and second.question == experiment["question"]
    assert list(second.trials["read.p50"]) == list(first.trials["read.p50"])


def test_an_invalid_experiment_raises_the_commands_message(folder):
    with pytest.raises(errors.CommandError, match="(?s)^<dict>.*repeets.*repeats") as raised:
        experiments.run({**SMALL, "repeets": 2}, progress=False)
    assert raised.value.code == 2
    with pytest.raises(TypeError, match="of type object"):
        experiments.run({**SMALL, "seed": object()})
    assert list(folder.iterdir()) == []


def test_a_failed_expectation_raises_with_its_run(capsys):
    failing = {**SMALL, "expect": ["read.p50 < 0.001ms"]}
    with pytest.raises(errors.ExperimentFailed, match="read p50") as raised:
        experiments.run(failing)
    assert raised.value.run.verdict.outcome == "not_as_expected"
    assert "1/1" in capsys.readouterr().err
    assert len(experiments.run(failing, check=False, progress=False).trials) == 1
    assert capsys.readouterr().err == ""


def test_each_case_has_a_verdict():
    matrix = {"quorum": [(1, 1), (3, 1)], "rate": range(100, 201, 100)}
    asked = {"matrix": matrix, "answer": {"lowest": "read.p50"}, "for_each": ["rate"]}
    verdict = experiments.run({**SMALL, **asked}, progress=False).verdict
    assert verdict.outcome == "undecided" and len(verdict.cases) == 2
    assert all(f"case: {name}; best: no verdict" in str(verdict) for name in verdict.cases)


@pytest.mark.parametrize("saved", RELEASES, ids=lambda it: it.parent.name)
def test_runs_of_every_release_open_and_stay_unchanged(saved):
    before = sorted(saved.rglob("*"))
    run = experiments.load(saved)
    assert sorted(run.trials.trial) == sorted(it.name for it in (saved / "trials").iterdir())
    assert (run.trials["all.p50"] > 0).all() and len(run.intervals) > 0
    assert run.verdict.sentence and run.figures and "<table>" in run._repr_html_()
    assert sorted(saved.rglob("*")) == before


def test_a_damaged_run_is_reported_by_its_own_path():
    shutil.copytree(RELEASES[0], "damaged")
    Path("damaged/trials/001/trial.json").write_text("{")
    with pytest.raises(errors.CommandError, match=str(Path("damaged").absolute())):
        len(experiments.load("damaged").trials)


def test_names_come_back_as_they_were_and_do_not_steer_a_terminal():
    names = ["=1+1", "'=1+1", "a;'@b", "'\t-x", "two\nlines", "\x1b[2Jgone"]
    choices = [{name: {"nodes": 3 + at}} for at, name in enumerate(names)]
    run = experiments.run({**SMALL, "question": names[-1], "matrix": {"cluster": choices}})
    assert sorted(run.trials.cluster) == sorted(names)
    assert "\x1b" not in run.question + run.summary + str(run.verdict)


def test_a_result_needs_trust_and_its_links_lead_nowhere(run, folder):
    copy = shutil.copytree(run.path, folder / "copy")
    (folder / "secret").write_text("private")
    for name in ["summary.txt", "plots/answer.svg"]:
        (copy / name).unlink()
        (copy / name).symlink_to(folder / "secret")
    loaded = experiments.load(copy)
    with pytest.raises(errors.MissingResult, match="leads out of the result"):
        len(loaded.summary)
    assert "svg" not in loaded.figures["answer"].files and "private" not in loaded._repr_html_()
    (copy / "SHA256SUMS").unlink()
    with (copy / "spec.yaml").open("a") as spec:
        spec.write("target: {exec: {command: touch ran}}\n")
    for consent in [{}, {"run_python": True}]:
        with pytest.raises(errors.CommandError, match="(?s)touch ran.*pass `--trust`"):
            experiments.resume(copy, add_repeats=1, **consent)
    # Now the experiment is read, and found to be invalid.
    with pytest.raises(errors.CommandError, match="can be simulated"):
        experiments.resume(copy, add_repeats=1, trust=True)


def test_excerpts_show_what_they_have():
    assert SHOWCASE and all(experiments.load(it)._repr_html_() for it in SHOWCASE)
    with pytest.raises(errors.MissingResult, match="no tidy/nodes.csv, and no trials/"):
        len(experiments.load(REPOSITORY / "results/showcase/quorum").nodes)


RUNS_LONG = """
    import json
    from quorate import experiments
    def progress(line):
        # The command answers the first interrupt with a line, while that is being handled.
        if sys.argv[2] == "twice" and sys.exc_info()[0] is KeyboardInterrupt:
            raise KeyboardInterrupt
    try:
        experiments.run(json.loads(sys.argv[1]), set={"phases.measure_s": 600}, progress=progress)
    except KeyboardInterrupt:
        print("interrupted")
"""


@pytest.mark.skipif(sys.platform != "linux", reason="it reads /proc")
@pytest.mark.parametrize("how", ["once", "twice", "killed"])
def test_the_nodes_end_with_an_interrupted_or_killed_interpreter(how, folder):
    def started():
        assert process.poll() is None, process.stderr.read()
        found = [it for runner in children(process.pid) for it in [runner, *children(runner)]]
        return found if len(found) >= 4 else None

    with interpreter(RUNS_LONG, json.dumps(REAL), how) as process:
        runner_and_nodes = until(started)
        process.send_signal(signal.SIGKILL if how == "killed" else signal.SIGINT)
        if how != "killed":
            assert output(process) == "interrupted\n"
            assert not is_running(runner_and_nodes[0])
        until(lambda: not any(map(is_running, runner_and_nodes)))
    assert {it.name for it in folder.iterdir()} <= {"results"}


def test_an_interrupted_run_is_kept_and_resumed():
    def interrupt(_):
        if not seen and any(Path("results").glob("*/*/trials/001")):
            seen.append(True)
            raise KeyboardInterrupt

    seen = []
    brief = {
        "phases.measure_s": 0.5,
        "repeats": 2,
        "cluster": {"nodes": 1, "replication": {"n": 1}},
    }
    with pytest.raises(KeyboardInterrupt):
        experiments.run(REAL, set=brief, progress=interrupt)
    run = experiments.load("results/small")
    assert len(run.trials) >= 1
    assert len(experiments.resume(run, progress=False).trials) == 2
