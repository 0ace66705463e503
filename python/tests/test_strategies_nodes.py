"""Python strategies on real nodes, on hosts and in the random search."""

import json
import os
import signal
import subprocess
import sys

import pytest
from processes import children, is_running, until
from quorate.testing import Cluster
from strategies_support import (
    COMMAND,
    COPIES,
    HANG_LIMIT_S,
    REAL,
    SMALL,
    detector,
    experiment,
    flat,
    quorate,
    the_run,
    trials,
    write,
)

PINGS = """\
    from quorate.strategies import *

    class Pings(Monitor):
        pongs = Counter("pongs")

        def __init__(self):
            self.last_us, self.next_us = {}, None

        def peers_changed(self, context):
            self.last_us = {it.id: self.last_us.get(it.id, context.now_us) for it in context.peers}
            self.next_us = context.now_us + context.random() % 1000

        def received(self, context, sender, message):
            if message == b"ping":
                context.send(sender, b"pong")
            elif message == b"pong":
                self.last_us[sender] = context.now_us
                self.pongs.record(1)

        def wake_us(self):
            return self.next_us

        def woken(self, context):
            self.next_us = context.now_us + 5_000_000
            for peer in context.peers:
                context.send(peer.id, b"ping")

        def verdict(self, peer, now_us):
            return DOWN if now_us - self.last_us.get(peer, now_us) > 12_000_000 else UP
"""

# It keeps the first owner of all tokens for as long as that is a member.
STICKY = """\
    from quorate.strategies import *

    class Sticky(Partitioner):
        rebalances = is_ordered = True

        def token(self, key):
            return int.from_bytes(key[:8].ljust(8, b"\\0"), "big")

        def tokens_of_prefix(self, prefix):
            return self.token(prefix), self.token(prefix + b"\\xff" * 8)

        def place(self, topology, replicas):
            return self.place_with(topology, replicas, b"0")

        def place_with(self, topology, replicas, state):
            members = topology.members
            order = sorted(range(len(members)), key=lambda at: b"%d" % members[at].id != state)
            owners = [members[at].id for at in Racks(members).spread(order, replicas)]
            return Placement([(LAST_TOKEN, owners)])

        def next_state(self, change):
            if change.usage is not None:
                load = sum(it.requests + it.bytes for it in change.usage)
                return b"%d" % change.after.members[load % len(change.after.members)].id
            return change.state or b"%d" % change.after.members[0].id
"""


def value(metrics, name):
    [number] = [it["value"]["number"] for it in metrics if it["name"] == name]
    return number


def test_all_families_run_on_real_nodes(tmp_path):
    strategies = {
        "partitioning": {"my_vnodes": {"per_node": 2}},
        "conflict": "my_lww",
        "compaction": "my_size_tiered",
        "detection": "my_heartbeat",
        "selection": "my_two_choices",
    }
    engine = {"lsm": {"sync": "never", "memtable_mib": 1}}
    file = experiment(
        tmp_path,
        REAL,
        python=str(COPIES),
        cluster={"nodes": 3, "strategies": strategies, "engine": engine, "huge_pages": True},
        workload={"base": "a", "field_count": 1, "field_length": 50_000},
        load={"rate": 200, "retry": "my_budget"},
        phases={"settle_s": 0, "warm_up_s": 0, "measure_s": 2},
    )
    quorate(tmp_path, "experiment", file)
    run = the_run(tmp_path)
    [trial], [metrics] = trials(run), trials(run, "metrics.json")
    assert all(it["outcomes"]["acknowledged"] > 0 for it in trial["operations"])
    assert value(metrics, "strategy_python_time_ms") > 0 < value(metrics, "strategy_picked_jobs")
    assert "µs per operation in Python" in flat((run / "summary.txt").read_text())


def test_the_report_warns_if_the_interpreter_could_decide(tmp_path):
    source = """\
        import sys, time
        from quorate.strategies import *

        class Slow(Selector):
            def choose(self, occasion, candidates):
                if "serve" in sys.argv:
                    time.sleep(0.002)
                return occasion.random % len(candidates)
    """
    write(tmp_path, "slow.py", source)
    matrix = {"strategies.selection": ["slow", "random"]}
    file = experiment(
        tmp_path, REAL, python="slow.py", matrix=matrix, answer={"lowest": "read.p50"}
    )
    said = flat(quorate(tmp_path, "experiment", file, "--verbose", code=3).stdout)
    assert "slow spent" in said and "That could decide the comparison" in said
    assert "random spent" not in said
    other = ["report", the_run(tmp_path), "--answer", "{lowest: failed}", "--trust"]
    assert "could decide" not in flat(quorate(tmp_path, *other, code=3).stdout)


@pytest.mark.parametrize("hosts", [[], ["--hosts=a=127.0.0.1", "--launcher=env HOST={host}"]])
def test_nodes_get_the_file_as_it_was_at_the_start(tmp_path, hosts):
    file = detector(tmp_path, top="import os; os.path.exists('mine.py') and os.remove('mine.py')")
    text = file.read_text()
    cluster = {"nodes": 4, "engine": "memory", "strategies": {"detection": "timeout"}}
    cluster["timing"] = {"heartbeat_interval_ms": 100}
    faults = [{"leave": {"node": 4, "at_s": 0}}]
    file = experiment(tmp_path, REAL, python="mine.py", cluster=cluster, faults=faults)
    quorate(tmp_path, "experiment", file, *hosts, TMPDIR=str(tmp_path))
    run = the_run(tmp_path)
    assert value(trials(run, "metrics.json")[0], "strategy_beats") > 0
    assert (run / "python/mine.py").read_text() == text


def test_a_host_that_cannot_load_the_file_says_why(tmp_path):
    detector(tmp_path, top="import os; 'HOST' in os.environ and __import__('not_there')")
    hosts = ["--hosts=a=127.0.0.1", "--launcher=env HOST={host}"]
    file = experiment(tmp_path, REAL, python="mine.py")
    said = quorate(tmp_path, "experiment", file, *hosts, code=2, TMPDIR=str(tmp_path)).stderr
    assert "No module named 'not_there'" in said


@pytest.mark.parametrize("ending", [signal.SIGKILL, signal.SIGINT])
@pytest.mark.parametrize(("backend", "child"), [("processes", "serve"), ("simulation", "agent")])
def test_no_child_outlives_the_interpreter(tmp_path, backend, child, ending):
    # The mark shows that the child is at work, and has not merely been started.
    mark = f"if {child!r} in sys.argv: open(str(os.getpid()) + '.mark', 'w').close()"
    detector(tmp_path, top="import os, sys", verdict=mark)
    cluster = {"nodes": 3, "engine": "memory", "strategies": {"detection": "timeout"}}
    phases = {"settle_s": 0, "warm_up_s": 0, "measure_s": 3600}
    fields = {"cluster": cluster, "phases": phases, "backend": backend, "repeats": 3}
    command = [COMMAND, "experiment", experiment(tmp_path, REAL, python="mine.py", **fields)]
    environment = {**os.environ, "RAYON_NUM_THREADS": "3"}
    with subprocess.Popen(command, cwd=tmp_path, env=environment) as runner:
        try:
            until(lambda: len(list(tmp_path.glob("*.mark"))) >= 3 or runner.poll() is not None)
            started = children(runner.pid)
            assert {f"{it}.mark" for it in started} == {it.name for it in tmp_path.glob("*.mark")}
            assert len(started) == 3
            runner.send_signal(ending)
            assert runner.wait(HANG_LIMIT_S) == {signal.SIGKILL: -9, signal.SIGINT: 130}[ending]
        finally:
            runner.kill()
    try:
        until(lambda: not any(map(is_running, started)))
    finally:
        for pid in filter(is_running, started):
            os.kill(pid, signal.SIGKILL)


def test_parallel_simulations_show_what_a_strategy_prints(tmp_path):
    detector(tmp_path, top="import sys; 'agent' in sys.argv and print('in an agent')")
    matrix = {"strategies.detection": ["timeout"]}
    file = experiment(tmp_path, SMALL, python="mine.py", matrix=matrix, repeats=2)
    said = quorate(tmp_path, "experiment", file, RAYON_NUM_THREADS="2").stderr
    assert said.count("in an agent") == 2


def test_a_client_routes_with_the_partitioner_of_its_cluster(tmp_path):
    program = """\
        import sys
        from quorate import strategies
        from quorate.client import Client

        strategies.load("sticky.py")
        with Client(sys.argv[1:]) as client:
            client.put("b", "2")
            print(client.get("a"))
    """
    settings = {"cluster.strategies.partitioning": "sticky"}
    with Cluster(1, set=settings, python=write(tmp_path, "sticky.py", STICKY)) as cluster:
        cluster.command("put", "a", "1")
        command = [sys.executable, write(tmp_path, "program.py", program), *cluster.seeds]
        assert subprocess.check_output(command, cwd=tmp_path, timeout=HANG_LIMIT_S) == b"b'1'\n"
        assert cluster.command("get", "b").strip() == "2"


def test_a_monitor_and_a_partitioner_with_memory_are_safe(tmp_path):
    files = [write(tmp_path, "pings.py", PINGS), write(tmp_path, "sticky.py", STICKY)]
    options = [f"--python={it}" for it in files]
    sticky, pings = json.loads(quorate(tmp_path, "laws", "--json", *options).stdout)
    outcomes = {it["outcome"] for it in pings["laws"] if it["name"] != "its_metrics_are_listed"}
    assert sticky["is_safe"] and pings["is_safe"] and outcomes == {"holds"}


@pytest.mark.parametrize("hosts", [[], ["--hosts=a", "--launcher=env HOST={host}"]])
def test_the_random_search_uses_them(tmp_path, hosts):
    given = ["partitioning=my_vnodes", "detection=my_heartbeat", "selection=my_two_choices"]
    search = ["sim", "--seeds", 3, "--python", COPIES, *(f"--strategy={it}" for it in given)]
    said = quorate(tmp_path, *search, "--conflict", "my_lww", *hosts, TMPDIR=str(tmp_path)).stdout
    assert "3 seeds" in said
