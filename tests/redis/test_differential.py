"""Linearizable keys must answer as Valkey does, including types and the text of errors."""

import os
import reprlib
import time
import unittest

from commands import KEYS, MAX, MIN, NAMES, Commands
from servers import PATIENT, SEED, Cluster, Valkey, until
from wire import OK, Connection

COMMANDS = int(os.environ.get("COMMANDS", 12000))
UNITS_PER_S = {"TTL": 1, "EXPIRETIME": 1, "PTTL": 1000, "PEXPIRETIME": 1000}
PROGRAMS = {"MULTI", "EXEC", "DISCARD", "WATCH", "EVAL", "EVAL_RO"}
UNORDERED = "KEYS HGETALL HKEYS HVALS SMEMBERS SPOP SRANDMEMBER".split()


def agree(name, ours, theirs, lag_s):
    if name in UNITS_PER_S and all(kind == ":" and it >= 0 for kind, it in [ours, theirs]):
        # The servers set the deadline at different moments, read it at different ones, and round.
        return abs(ours[1] - theirs[1]) <= 2 * lag_s * UNITS_PER_S[name] + 2
    if name in ["HSCAN", "SSCAN"] and ours[0] == theirs[0] == "*":
        return ours[1][0] == theirs[1][0] and agree("KEYS", ours[1][1], theirs[1][1], lag_s)
    if name in UNORDERED and ours[0] == theirs[0] and isinstance(ours[1], list):
        width = 2 if name == "HGETALL" else 1
        entries = [sorted(zip(*[iter(it)] * width)) for _, it in [ours, theirs]]
        return entries[0] == entries[1] and len(ours[1]) == len(theirs[1])
    if name.startswith("EVAL") and ours[0] == theirs[0] == "-":
        # Valkey adds the script's digest and line.
        return theirs[1].startswith(ours[1])
    if name.startswith("EVAL"):
        # What Valkey makes of the Lua number 2^63 depends on the CPU.
        return len({repr(it).replace(f"':', {MAX}", f"':', {MIN}") for it in [ours, theirs]}) == 1
    if name == "EXEC" and ours[0] == theirs[0] == "-":
        # Ours repeats the reason.
        return ours[1].split()[0] == theirs[1].split()[0]
    return ours == theirs


def scan(ask, *options):
    cursor, keys = 0, set()
    while cursor != b"0":
        _, [(_, cursor), (_, page)] = ask("SCAN", cursor, *options)
        keys.update(page)
    return keys


class Differential(unittest.TestCase):
    multi = "refuse"

    @classmethod
    def setUpClass(cls):
        cls.valkey = cls.enterClassContext(Valkey())
        cluster = Cluster(**PATIENT, profile="redis", redis_multi=cls.multi)
        cls.cluster = cls.enterClassContext(cluster)

    def setUp(self):
        self.reference = self.enterContext(Connection(self.valkey.ports[0]))
        self.nodes = [self.enterContext(Connection(port)) for port in self.cluster.ports]
        self.history, self.succeeded, self.lag_s = [], set(), 0
        self.compare(self.nodes[0], [["FLUSHALL"]])

    def compare(self, node, batch):
        began = time.monotonic()
        replies = zip(batch, node.pipeline(batch), self.reference.pipeline(batch))
        self.lag_s = max(self.lag_s, time.monotonic() - began)
        for command, ours, theirs in replies:
            name = command[0].upper()
            if not agree(name, ours, theirs, self.lag_s):
                related = [it for it in self.history if set(command[1:2]) <= set(it)][-8:]
                lines = "\n".join(" ".join(map(reprlib.repr, it)) for it in [*related, command])
                self.fail(f"SEED={SEED}\n{lines}\nquorate: {ours!r:.300}\nValkey:  {theirs!r:.300}")
            self.history.append(command)
            if ours[0] != "-":
                self.succeeded.add(name)

    def random_commands(self, protocol):
        for ask in [self.reference, *self.nodes]:
            self.assertEqual(ask("HELLO", protocol)[0], {2: "*", 3: "%"}[protocol])
        commands = Commands(f"{SEED} {protocol}", self.multi == "batch")
        while len(self.history) < COMMANDS:
            node, depth = commands.pick(self.nodes), commands.pick([1] * 10 + [2, 8, 40])
            self.compare(node, [commands.next() for _ in range(depth)])
            if commands.chance(0.3):
                self.compare(node, [it for _ in range(depth) for it in commands.program()])
            if commands.chance(0.02):
                database = commands.pick([0, 0, 1, 15])
                for ask in [self.reference, *self.nodes]:
                    self.assertEqual(ask("SELECT", database), OK)
            if commands.chance(0.03):
                options = ["MATCH", commands.pattern(), "COUNT", commands.pick([1, 3, 100])]
                options += commands.pick([[], [], ["TYPE", "hash"], ["TYPE", "string"]])
                self.assertEqual(scan(node, *options), scan(self.reference, *options), options)
        self.compare(node, [[name, key] for key in KEYS for name in ["GET", "PTTL"]])
        self.assertEqual(self.succeeded, NAMES | PROGRAMS)

    def test_random_commands_in_resp2(self):
        self.random_commands(2)

    def test_random_commands_in_resp3(self):
        self.random_commands(3)

    def test_an_expired_key_is_absent_for_every_command(self):
        forms = ["GET", "TTL", "DEL", "INCR", "PERSIST", "APPEND x", "SETNX x", "DELIFEQ 5"]
        forms += ["SET x XX", "SET x GET KEEPTTL", "SET x IFEQ 5", "EXPIRE 9000", "GETDEL", "TYPE"]
        for ask in [self.reference, self.nodes[0]]:
            for key in [*forms, "last"]:
                self.assertEqual(ask("SET", key, 5, "PX", 20), OK)
            until("the expiry", lambda: ask("EXISTS", "last") == (":", 0))
        self.compare(self.nodes[0], [["KEYS", "*"]])
        for key in forms:
            name, *arguments = key.split()
            self.compare(self.nodes[0], [[name, key, *arguments], ["GET", key], ["TTL", key]])

    def test_the_script_cache(self):
        known = self.reference("SCRIPT", "LOAD", "return 1")[1]
        commands = [["SCRIPT", "LOAD", "return 1"], ["SCRIPT", "EXISTS", known, "0"]]
        commands += [["EVALSHA", it, 0] for it in [known, known.upper(), "0" * 40]]
        commands += [["EVAL", "return 1", it] for it in [-1, 1, "x"]]
        self.compare(self.nodes[1], [*commands, ["SCRIPT", "FLUSH"], ["EVALSHA", known, 0]])

    def test_draws_from_a_set_of_one(self):
        draws = [["SRANDMEMBER", "s"], ["SRANDMEMBER", "s", -3], ["SPOP", "s", -1], ["SPOP", "s"]]
        self.compare(self.nodes[0], [["SADD", "s", "a"], *draws, *draws, ["EXISTS", "s"]])

    def test_inline_commands(self):
        lines = [b"PING", b"\r\n  set  k\t'a \\' b'", b"get k", b'ECHO "\\x41\\n\\""', b'ECHO ""']
        for line in [*lines, b'ECHO "open']:
            for connection in [self.nodes[0], self.reference]:
                connection.socket.sendall(line + b"\r\n")
            self.assertEqual(self.nodes[0].reply(), self.reference.reply(), line)


class BatchDifferential(Differential):
    multi = "batch"
