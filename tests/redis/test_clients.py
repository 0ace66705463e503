"""Real clients with their default settings, in plaintext and then with TLS and a token."""

import asyncio
import csv
import subprocess
import unittest
from pathlib import Path

import redis
from servers import PATIENT, QUORATE, Cluster, run
from wire import HANG_LIMIT_S, encode

# The one exception, which a server cannot see: after 5 s, redis-py would send a command again.
TIMEOUTS = {"socket_timeout": HANG_LIMIT_S, "socket_connect_timeout": HANG_LIMIT_S}
SETTINGS = {
    **PATIENT,
    "redis_multi": "batch",
    "redis_counts": "estimate",
    "keyspaces": [
        {"name": "atomic", "prefix": "atomic:", "linearizable": True},
        # The keys of redis-benchmark.
        {"name": "benchmark", "prefix": "counter:", "linearizable": True},
        {"name": "sets", "prefix": "myset", "conflict": {"crdt": {"type": "or_set"}}},
        {"name": "hits", "prefix": "hits:", "conflict": {"crdt": {"type": "pn_counter"}}},
    ],
}


class Plaintext(unittest.TestCase):
    flags, options, node_arguments = [], TIMEOUTS, []

    @classmethod
    def setUpClass(cls):
        cls.ports = cls.enterClassContext(Cluster(**SETTINGS)).ports

    def client(self, node=0, **options):
        client = redis.Redis("127.0.0.1", self.ports[node], **self.options | options)
        self.addCleanup(client.close)
        return client

    def tool(self, program, *arguments, text=""):
        address = ["-h", "127.0.0.1", "-p", self.ports[1]]
        return run(program, *address, *self.flags, *arguments, text=text).splitlines()

    def cli(self, *arguments, text=""):
        return self.tool("redis-cli", "--no-auth-warning", *arguments, text=text)

    def test_redis_cli(self):
        self.assertEqual(self.cli("SET", "cli:k", "a b"), ["OK"])
        self.assertEqual(self.cli("-3", "GET", "cli:k"), ["a b"])
        session = "QUORATE.LEVEL all\nSTRLEN cli:k\nDEL cli:k cli:none\n"
        self.assertEqual(self.cli(text=session), ["OK", "3", "1"])
        keys = {f"cli:{number}" for number in range(200)}
        bulk = "".join(encode(["SET", key, "v"]).decode() for key in keys)
        self.assertIn("errors: 0, replies: 200", self.cli("--pipe", text=bulk))
        self.assertEqual(set(self.cli("--scan", "--pattern", "cli:*")), keys)

    def test_redis_benchmark(self):
        # It exits with 1 at an error reply, and a warning would show as another row.
        for depth in [1, 4]:
            tests = ["-t", "ping,set,get,incr,sadd,mset", "-n", 200, "-P", depth]
            rows = csv.DictReader(self.tool("redis-benchmark", "--csv", *tests))
            expected = ["PING_INLINE", "PING_MBULK", "SET", "GET", "INCR", "SADD", "MSET (10 keys)"]
            self.assertEqual([row["test"] for row in rows], expected)
        self.assertEqual(self.client().get("counter:__rand_int__"), b"400")

    def test_ioredis(self):
        script = Path(__file__).with_name("ioredis.js")
        self.assertEqual(run("node", script, self.ports[2], *self.node_arguments), "OK\n")

    def test_redis_py_on_ordinary_keys(self):
        client, other = self.client(), self.client(1, protocol=2, client_name="other")
        self.assertEqual(client.info()["server_name"], "quorate")
        self.assertEqual(other.client_getname(), "other")
        self.assertEqual(client.command()["get"]["arity"], 2)
        values = {b"py:\xff\r\n": bytes(range(256)) * 1000, b"py:empty": b""}
        self.assertTrue(client.mset(values))
        self.assertEqual(other.mget(*values, "py:none"), [*values.values(), None])
        self.assertEqual(set(client.scan_iter("py:*", count=1)), set(values))
        pipeline = client.pipeline(transaction=False)
        pipeline.set("py:k", 1).set("py:k", 2, ex=9000).get("py:k").ttl("py:k").delete("py:k")
        *replies, ttl, deleted = pipeline.execute()
        self.assertEqual((replies, deleted), ([True, True, b"2"], 1))
        self.assertIn(ttl, range(8000, 9001))

    def test_redis_py_on_keyspaces(self):
        client, other = self.client(), self.client(2)
        self.assertTrue(client.set("atomic:py", "mine", nx=True, px=9_000_000))
        self.assertIsNone(other.set("atomic:py", "theirs", nx=True, px=9_000_000))
        self.assertEqual(client.execute_command("DELIFEQ", "atomic:py", "mine"), 1)
        self.assertEqual((client.incrby("hits:py", 5), other.decr("hits:py")), (5, 4))
        self.assertEqual((client.sadd("myset:py", "a", "b"), other.srem("myset:py", "b")), (2, 1))
        self.assertEqual((client.smembers("myset:py"), client.scard("myset:py")), ({b"a"}, 1))
        self.assertEqual([other.sismember("myset:py", it) for it in "ab"], [1, 0])

    def test_redis_py_is_refused_without_effect(self):
        client = self.client()
        with self.assertRaisesRegex(redis.ResponseError, "redis enable"):
            client.pipeline().set("refused", 1).execute()
        with self.assertRaisesRegex(redis.ResponseError, "redis enable"):
            client.set("refused", 1, nx=True)
        with self.assertRaisesRegex(redis.ResponseError, "redis enable"):
            client.eval("return redis.call('SET', KEYS[1], 1)", 1, "refused")
        self.assertIsNone(client.get("refused"))

    def test_redis_py_sends_a_pipeline_with_an_oversized_value_once(self):
        client = self.client()
        pipeline = client.pipeline(transaction=False)
        pipeline.incr("hits:z").set("large", b"x" * 2_000_000).set("after", 1)
        with self.assertRaisesRegex(redis.ResponseError, "limits.value_bytes"):
            pipeline.execute()
        self.assertEqual(client.mget("hits:z", "large", "after"), [b"1", None, b"1"])

    def test_redis_py_lock_in_a_keyspace(self):
        client = self.client()
        with client.lock("atomic:lock"):
            self.assertEqual(self.client(1).exists("atomic:lock"), 1)
        self.assertEqual(client.exists("atomic:lock"), 0)

    def test_redis_py_with_asyncio(self):
        async def count(port):
            async with redis.asyncio.Redis(host="127.0.0.1", port=port, **self.options) as client:
                return await asyncio.gather(*[client.incr("atomic:async") for _ in range(10)])

        self.assertEqual(sorted(asyncio.run(count(self.ports[0]))), list(range(1, 11)))


class Secure(Plaintext):
    @classmethod
    def setUpClass(cls):
        tls = {"ca": "certs/ca.crt", "certificate": "certs/n{id}.crt", "key": "certs/n{id}.key"}
        cluster = Cluster(**SETTINGS, tls=tls, users="certs/users.yaml")
        cls.certs = cluster.folder / "certs"
        run(QUORATE, "certs", cls.certs, "--host", "127.0.0.1")

        def user(name, *grants):
            add = [QUORATE, "users", "add", cls.certs / "users.yaml", name, *grants]
            return subprocess.run(add, capture_output=True, text=True, check=True).stdout.strip()

        token, ca = user("app", "--write", ""), str(cls.certs / "ca.crt")
        cls.shop = user("shop", "--write", "cart:", "--read", "price:")
        cls.flags = ["--tls", "--cacert", ca, "-a", token]
        cls.options = {**TIMEOUTS, "ssl": True, "ssl_ca_certs": ca, "password": token}
        cls.node_arguments = [ca, "app", token]
        cls.ports = cls.enterClassContext(cluster).ports

    def test_bad_credentials_are_refused(self):
        for options in [{"password": None}, {"password": "wrong"}, {"username": "admin"}]:
            for protocol in [2, 3]:
                with self.assertRaises(redis.AuthenticationError, msg=options):
                    self.client(**options, protocol=protocol, retry=None).set("denied", 1)
        with self.assertRaises(redis.RedisError):
            self.client(ssl=False, retry=None).set("denied", 1)
        self.assertIsNone(self.client().get("denied"))

    def test_a_certificate_replaces_the_token(self):
        files = {"ssl_certfile": self.certs / "admin.crt", "ssl_keyfile": self.certs / "admin.key"}
        admin = self.client(password=None, **files)
        self.assertTrue(admin.set("flushed", 1) and admin.flushdb())
        self.assertIsNone(admin.get("flushed"))

    def test_roles_apply_to_every_key(self):
        shop = self.client(username="shop", password=self.shop)
        self.assertTrue(shop.set("cart:1", "apples"))
        for command in ["MSET cart:1 x price:1 0", "MGET cart:1 other", "KEYS *", "FLUSHALL"]:
            with self.assertRaises(redis.exceptions.NoPermissionError, msg=command):
                shop.execute_command(*command.split())
        self.assertEqual(shop.mget("cart:1", "price:1"), [b"apples", None])
        self.assertEqual(shop.keys("cart:*"), [b"cart:1"])
