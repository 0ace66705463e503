"""Libraries as their quick starts show them, each in its own database of the Redis profile."""

import os
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import limits
import redis
from servers import PATIENT, Cluster, run

HERE, TOOLS = Path(__file__).parent, Path(os.environ["TOOLS"])


class Libraries(unittest.TestCase):
    multi = "refuse"

    @classmethod
    def setUpClass(cls):
        cluster = Cluster(**PATIENT, profile="redis", redis_multi=cls.multi)
        cls.ports = cls.enterClassContext(cluster).ports

    def url(self, database, node=0):
        return f"redis://127.0.0.1:{self.ports[node]}/{database}"

    def passes(self, *command):
        self.assertIn("OK", run(*command).splitlines())

    def test_django(self):
        backend = "django.core.cache.backends.redis.RedisCache"
        self.passes(sys.executable, HERE / "django_site.py", backend, self.url(0), self.multi)

    def test_django_redis(self):
        backend = "django_redis.cache.RedisCache"
        self.passes(sys.executable, HERE / "django_site.py", backend, self.url(1, 1), self.multi)

    def test_connect_redis_and_rate_limiter_flexible(self):
        self.passes("node", HERE / "express.js", self.url(2, 2))

    def test_jedis(self):
        self.passes("java", "-cp", TOOLS / "jedis/*", HERE / "jedis/QuickStart.java", self.url(3))

    def test_go_redis(self):
        self.passes(TOOLS / "go-redis/quickstart", self.url(4))

    def clients(self, database):
        return [self.enterContext(redis.from_url(self.url(database, it))) for it in range(3)]

    def test_redis_py_lock(self):
        def add(client):
            with client.lock("lock", timeout=9000, sleep=0.01) as lock:
                self.assertTrue(lock.extend(1) and lock.reacquire() and lock.owned())
                client.set("count", int(client.get("count") or 0) + 1)

        clients = self.clients(5)
        with ThreadPoolExecutor(6) as pool:
            list(pool.map(add, clients * 10))
        self.assertEqual(clients[0].mget("count", "lock"), [b"30", None])

    def test_redis_py_pipeline_and_watch(self):
        def add(block):
            count = int(block.get("count"))
            block.multi()
            block.set("count", count + 1)

        clients = self.clients(6)
        pipeline = clients[0].pipeline(transaction=self.multi == "batch")
        replies = pipeline.set("count", 0).sadd("faz", "baz").incr("n").execute()
        self.assertEqual(replies, [True, 1, 1])
        with ThreadPoolExecutor(3) as pool:
            list(pool.map(lambda it: it.transaction(add, "count"), clients * 10))
        self.assertEqual(clients[1].get("count"), b"30")

    def test_limits(self):
        def hit(node):
            return limiters[node].hit(limits.parse("20/year"), "ada")

        stores = [limits.storage.storage_from_string(self.url(7, it)) for it in range(3)]
        limiters = [limits.strategies.FixedWindowRateLimiter(it) for it in stores]
        with ThreadPoolExecutor(6) as pool:
            self.assertEqual(sum(pool.map(hit, [0, 1, 2] * 20)), 20)

    def test_redis_cli_stat(self):
        self.clients(8)[0].set("k", 1)
        stat = run("sh", "-c", f"timeout 4 stdbuf -oL redis-cli -p {self.ports[0]} --stat || true")
        self.assertRegex(stat.splitlines()[-1], r"^[1-9]\d* +[\d.]+M +[1-9]\d* +0 ")


class BatchLibraries(Libraries):
    multi = "batch"
