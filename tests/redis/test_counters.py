"""Clients count on one key by script, by `MULTI` and by `WATCH`, while nodes are killed.

Each increment also adds 1 to a field of its own. So in the end, an acknowledged one must have
exactly 1 there, a refused one nothing, and an uncertain one at most 1.
"""

import contextlib
import itertools
import random
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from servers import SEED, Cluster, check, until
from wire import OK, Connection

CLIENTS = 18
SCRIPT = """redis.call('hincrby', KEYS[1], ARGV[1], 1)
return redis.call('hincrby', KEYS[1], 'sum', 1)"""


def by_script(ask, key, name):
    return ask("EVAL", SCRIPT, 1, key, name)


def by_block(ask, key, name, last=("HINCRBY", 1)):
    block = [["MULTI"], ["HINCRBY", key, name, 1], [last[0], key, "sum", last[1]], ["EXEC"]]
    kind, content = ask.pipeline(block)[-1]
    return content[-1] if kind == "*" and content else (kind, content)


def by_watch(ask, key, name):
    watched, (kind, count) = ask.pipeline([["WATCH", key], ["HGET", key, "sum"]])
    if watched != OK or kind != "$":
        ask("UNWATCH")
        return "*", None
    reply = by_block(ask, key, name, ("HSET", int(count or 0) + 1))
    return (":", int(count or 0) + 1) if reply[0] == ":" else reply


WAYS = [(by_script, "shared"), (by_block, "shared"), (by_watch, "watched")]


class Counters(unittest.TestCase):
    def count(self, number):
        (way, key), draw = WAYS[number % 3], random.Random(f"{SEED} {number}")
        for name in (f"{number}.{it}" for it in itertools.count()):
            if self.over.wait(0.002):
                return
            self.uncertain[key].add(name)
            with contextlib.suppress(OSError), Connection(draw.choice(self.ports)) as ask:
                kind, content = way(ask, key, name)
                if kind == ":":
                    self.sums[key][name] = content
                    self.done[way] += 1
                elif content is None or content.startswith((b"TRYAGAIN", b"EXECABORT", b"LOADING")):
                    self.uncertain[key].remove(name)
                else:
                    check(content.startswith(b"UNCERTAIN"), repr(content))

    def await_more(self, clients):
        goal = {way: count + 60 for way, count in self.done.items()}
        until(
            "the clients",
            lambda: all(self.done[it] >= goal[it] for it in goal) or any(it.done() for it in clients),
        )

    def test_no_acknowledged_increment_is_lost_or_doubled(self):
        cluster = self.enterContext(Cluster(profile="redis"))
        self.ports, self.over = cluster.ports, threading.Event()
        self.done = {way: 0 for way, _ in WAYS}
        self.sums, self.uncertain = {it: {} for _, it in WAYS}, {it: set() for _, it in WAYS}
        with ThreadPoolExecutor(CLIENTS) as pool:
            clients = [pool.submit(self.count, number) for number in range(CLIENTS)]
            try:
                for victims in [[0], [1], [2], [0, 1], [2], [0, 1, 2], [1], [0]]:
                    self.await_more(clients)
                    cluster.kill(victims)
                    if len(victims) == 1:
                        self.await_more(clients)
                    cluster.start()
            finally:
                self.over.set()
            for client in clients:
                client.result()
        ask = self.enterContext(Connection(self.ports[0]))
        for key, sums in self.sums.items():
            until("a read", lambda: ask("HLEN", key)[0] == ":")
            words = [it.decode() for _, it in ask("HGETALL", key)[1]]
            fields = dict(zip(words[::2], map(int, words[1::2])))
            self.assertEqual(fields.pop("sum"), len(fields))
            self.assertEqual(set(fields.values()), {1})
            self.assertTrue(set(sums) <= set(fields) <= self.uncertain[key])
            self.assertEqual(len(set(sums.values())), len(sums), "each got another sum")
            print(f"{len(sums)} acknowledged of {len(fields)} {key}", end=" ", flush=True)
