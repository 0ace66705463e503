"""Writing and loading a file of strategies."""

import json
import os
from dataclasses import dataclass

import pytest
from quorate.strategies import LAST_TOKEN, InvalidSetting, Member, Merger, Placement, Racks, setting
from strategies_support import SMALL, detector, experiment, flat, quorate, write

FAMILIES = ["partitioning", "conflict", "compaction", "detection", "selection", "retry"]


@pytest.mark.parametrize("family", FAMILIES)
def test_a_new_strategy_keeps_its_laws_and_has_an_experiment(tmp_path, family):
    # Its class must not hide one that the file imports.
    name = {"detection": "detector"}.get(family, f"my_{family}")
    said = quorate(tmp_path, "new", "--python", family, name).stdout
    laws, run = [it.split()[1:] for it in said.splitlines() if it.startswith("  quorate ")]
    assert f"`{name}` keeps all" in quorate(tmp_path / name, *laws).stdout
    assert name in quorate(tmp_path / name, *run, "--dry-run").stdout


def test_only_some_families_are_open(tmp_path):
    said = quorate(tmp_path, "new", "--python", "repair", "mine", code=2).stderr
    assert f"allowed with --python: {', '.join(FAMILIES)}" in said
    assert not list(tmp_path.iterdir())


def test_settings_are_listed_and_checked(tmp_path):
    check = "if self.after_ms == 7: raise InvalidSetting('after_ms', 7, '8')"
    detector(tmp_path, body=f"def __init__(self):\n        {check}")
    listed = flat(quorate(tmp_path, "--python", "mine.py", "list").stdout)
    assert "Down after a fixed silence" in listed and "1 to 9000" in listed
    for settings, said in [
        ({"after_ms": 0}, "setting `after_ms` is 0; allowed: 1 to 9000"),
        ({"after_ms": 7}, "setting `after_ms` is 7; allowed: 8"),
        ({"after_m": 1}, "did you mean `after_ms`?"),
    ]:
        cluster = {"strategies": {"detection": {"timeout": settings}}}
        file = experiment(tmp_path, SMALL, python="mine.py", cluster=cluster)
        error = quorate(tmp_path, "experiment", file.name, code=2).stderr
        assert "x.yaml:4" in error and said in error


@pytest.mark.parametrize(
    ("lines", "said"),
    [
        ({"top": "import no_such_module"}, 'File "mine.py", line 2, in <module>'),
        ({"top": "def f(:"}, "SyntaxError"),
        ({"top": "raise SystemExit(0)"}, "cannot load mine.py"),
        ({"top": "class Half(Retrier): pass"}, "`Half` lacks `failed`, `most_attempts`"),
        ({"body": "seen = []"}, "would share the list `seen`"),
        ({"top": "import numpy", "body": "gaps = numpy.ones(8)"}, "share the ndarray `gaps`"),
        ({"top": "import random", "body": "dice = random.Random(1)"}, "share the Random `dice`"),
        ({"body": "pair = (1, [])"}, "would share the tuple `pair`"),
        ({"body": "note = [].append"}, "`note`, which could change"),
        ({"top": "class Box: pass", "body": "box = Box()"}, "would share the Box `box`"),
        ({"body": "def __init__(self): self.after_ms = 5"}, "changed the setting `after_ms`"),
        ({"body": "name = 'heartbeat'"}, "the name is taken"),
        ({"body": "name = 'My detector'"}, "allowed: lower-case letters"),
        ({"body": "k = setting(0, min=1)"}, "setting `k` is 0; allowed: at least 1"),
        ({"body": "k = setting(None)"}, "allowed: a bool, int, float or str"),
        ({"body": "k = Gauge('a_sum')"}, "ends in `_sum`"),
        ({"body": "def __init__(self): 1 / 0"}, "line 10, in __init__"),
    ],
)
def test_a_mistake_in_the_file_is_explained(tmp_path, lines, said):
    detector(tmp_path, **lines)
    assert said in quorate(tmp_path, "list", "--python", "mine.py", code=2).stderr


def test_constants_and_code_may_be_class_attributes(tmp_path):
    top = "import dataclasses, fractions, functools, math, numpy, re"
    constants = [
        "(1, ('a', b'b', None), frozenset([2.5]), range(3), UP, Suspect(1.0))",
        "numpy.float64(1), fractions.Fraction(1, 3), re.compile('a')",
        "dataclasses.make_dataclass('Pair', ['a'], frozen=True)(1)",
        "math, math.log, int, staticmethod(len)",
        "classmethod(lambda cls: 1)",
        "property(len), functools.cached_property(len)",
    ]
    body = "; ".join(f"a{place} = {it}" for place, it in enumerate(constants))
    quorate(tmp_path, "list", "--python", detector(tmp_path, top=top, body=body))


@pytest.mark.parametrize(
    ("field", "said"),
    [("object = object()", "share the object `a`"), ("int = field(default=setting(1))", "no set")],
)
def test_the_defaults_of_a_dataclass_are_checked(tmp_path, field, said):
    text = f"""\
        from dataclasses import dataclass, field
        from quorate.strategies import Merger, setting

        @dataclass(slots=True)
        class Left(Merger):
            a: {field}
            def merge(self, left, right): return left
    """
    file = write(tmp_path, "left.py", text)
    assert said in quorate(tmp_path, "list", "--python", file, code=2).stderr


def test_a_file_that_cannot_be_used_is_named(tmp_path):
    write(tmp_path, "empty.py", "")
    write(tmp_path, "long.py", "#" * 200_000)
    for python, said in [
        ("gone.py", "x.yaml:10: python: cannot read gone.py"),
        ("x.yaml", "allowed: a Python file"),
        ("empty.py", "empty.py defines no strategy"),
        ("long.py", "allowed: at most 120000"),
        (["empty.py", "./empty.py"], "two Python files are called empty.py"),
        (5, "allowed: that of a Python file, or a list of them"),
    ]:
        experiment(tmp_path, SMALL, python=python)
        assert said in quorate(tmp_path, "experiment", "x.yaml", code=2).stderr


def test_a_file_from_windows_may_print_and_use_sets(tmp_path):
    # The order of a set of strings decides on the result, and must be the same in each process.
    top = "print('hello'); ORDER = tuple({str(it) for it in range(1000, 2000)})"
    file = detector(tmp_path, top=top, verdict="self.after_ms = int(ORDER[0]) * 4")
    file.write_bytes(b"\xef\xbb\xbf" + file.read_bytes().replace(b"\n", b"\r\n"))
    file.rename(tmp_path / "my $file.py")
    done = quorate(tmp_path, "laws", "--json", "--python=my $file.py", PYTHONHASHSEED="random")
    [report] = json.loads(done.stdout)
    outcomes = {it["outcome"] for it in report["laws"]}
    assert outcomes == {"holds", "not_applicable"} and "hello" in done.stderr


@pytest.mark.skipif("PLAIN_QUORATE" not in os.environ, reason="needs the binary without Python")
def test_the_plain_binary_names_the_package(tmp_path):
    detector(tmp_path)
    experiment(tmp_path, SMALL, python="mine.py", matrix={"strategies.detection": ["timeout"]})
    for arguments in [["experiment", "x.yaml"], ["laws", "--python", "mine.py"]]:
        said = quorate(tmp_path, *arguments, code=2, command=os.environ["PLAIN_QUORATE"]).stderr
        assert "cannot run mine.py" in said and "Python package" in said


def test_a_class_can_be_tested_by_itself():
    class Longer(Merger):
        share = setting(0.5, max=1)
        side = setting("left", choices=["left", "right"])

        def merge(self, left, right):
            return left

    class Other(Longer):
        side = "right"

    assert (Longer().share, Longer.build(share=1).share, Other.build().side) == (0.5, 1.0, "right")
    for settings in [{"share": 2}, {"share": "1"}, {"share": float("nan")}, {"side": "up"}]:
        with pytest.raises(InvalidSetting):
            Other.build(**settings)


@pytest.mark.parametrize("options", [{}, {"frozen": True}, {"slots": True}, {"kw_only": True}])
def test_a_dataclass_gets_its_settings(options):
    @dataclass(**options)
    class Longer(Merger):
        share: float = setting(0.5, max=1)
        side = setting("left")

        def __post_init__(self):
            object.__setattr__(self, "percent", 100 * self.share)

        def merge(self, left, right):
            return left

    class Other(Longer):
        share = 0.25

    class Forgetful(Longer):
        def __init__(self):
            super().__init__()

    built = Longer.build(share=1, side="right")
    assert (built.share, built.percent, built.side) == (1.0, 100, "right")
    assert (Longer.build().share, Other.build().share) == (0.5, 0.25)
    with pytest.raises(TypeError, match="changed the setting `share` from 1.0 to 0.5"):
        Forgetful.build(share=1)


def test_a_placement_covers_each_token_once():
    halves = Placement.of_slots([[1, 2], [2, 3]])
    assert [halves.owners(it) for it in (2**63 - 1, 2**63)] == [(1, 2), (2, 3)]
    for ranges in [[], [(5, [1])], [(LAST_TOKEN, [1, 1])], [(5, [1]), (LAST_TOKEN, [1, 2])]]:
        with pytest.raises(ValueError, match="allowed"):
            Placement(ranges)
    racks = Racks([Member(1, rack="a"), Member(2, rack="a"), Member(3, rack="b")])
    assert racks.spread([0, 1, 2], 2) == [0, 2]
    with pytest.raises(IndexError):
        racks.spread([3], 1)
