"""64 clients compete for a `SET NX PX` lease while servers are killed and restarted.

A lease is granted at an unknown moment between the request and its reply. So a client certainly
holds it from the reply until the lease time has passed since the *request*, or until it sends its
release. Two such intervals must not overlap. Delays only shorten them, so a slow machine cannot
cause a false alarm. Clients and servers read the same clock.
"""

import contextlib
import itertools
import random
import threading
import time
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor

from servers import PATIENT, SEED, Cluster, Valkey, check, until
from wire import OK, Connection

CLIENTS = 64
# Servers count whole milliseconds.
RESOLUTION_S = 0.002
LINEARIZABLE = {"linearizable": ["lease"]}


class Contest:
    def __init__(self, servers):
        self.ports, self.over = servers.ports, threading.Event()
        self.holds, self.refusals, self.clients = [], [], []

    def attempt(self, ask, lease_s, release_after_s=None):
        """Returns the latency of the request."""
        token, sent = uuid.uuid4().hex, time.time()
        reply = ask("SET", "lease", token, "NX", "PX", round(lease_s * 1000))
        answered, end = time.time(), sent + lease_s - RESOLUTION_S
        if reply == OK:
            if release_after_s:
                time.sleep(release_after_s)
                end = min(end, time.time())
            if answered < end:
                self.holds.append((answered, end))
            if release_after_s:
                ask("DELIFEQ", "lease", token)
        elif reply == ("$", None):
            self.refusals.append(token)
        else:
            check(reply[1].split()[0] in [b"UNCERTAIN", b"TRYAGAIN", b"LOADING"], repr(reply))
        return answered - sent

    def compete(self, number):
        draw, latency_s = random.Random(f"{SEED} {number}"), 0
        while not self.over.wait(0.05):
            with contextlib.suppress(OSError), Connection(draw.choice(self.ports)) as ask:
                while not self.over.wait(draw.uniform(0, 0.05)) and draw.random() > 0.05:
                    # A lease that ends before its reply arrives would prove nothing.
                    lease_s = min(0.15 + 3 * latency_s, 3)
                    # Some never release, and some release too late, which must have no effect.
                    release_after_s = draw.choice([None, 0.03, 0.03, 0.03, lease_s + 0.02])
                    latency_s = self.attempt(ask, lease_s, release_after_s)

    @contextlib.contextmanager
    def running(self):
        with ThreadPoolExecutor(CLIENTS) as pool:
            try:
                self.clients = [pool.submit(self.compete, number) for number in range(CLIENTS)]
                yield
            finally:
                self.over.set()
                for client in self.clients:
                    client.result()

    def await_more(self, events, count):
        goal = len(events) + count
        until("the clients", lambda: len(events) >= goal or any(it.done() for it in self.clients))

    def overlaps(self):
        return [(a, b) for a, b in itertools.pairwise(sorted(self.holds)) if b[0] < a[1]]


class Lease(unittest.TestCase):
    def test_there_are_never_two_holders(self):
        cluster = self.enterContext(Cluster(replication=LINEARIZABLE))
        contest = Contest(cluster)
        with contest.running():
            for victims in [[0], [1], [2], [0, 1], [2], [0, 1, 2], [1], [0]]:
                contest.await_more(contest.holds, 8)
                cluster.kill(victims)
                if len(victims) == 1:
                    contest.await_more(contest.holds, 8)
                cluster.start()
            contest.await_more(contest.holds, 8)
        self.assertEqual(contest.overlaps(), [])
        print(f"{len(contest.holds)} leases, {len(contest.refusals)} refusals", end=" ", flush=True)

    def crash_during_a_long_lease(self, servers):
        contest = Contest(servers)
        with Connection(servers.ports[0]) as ask:
            contest.attempt(ask, 3600)
        self.assertEqual(len(contest.holds), 1)
        servers.kill(servers.all)
        servers.start()
        return contest

    def test_a_lease_outlives_a_crash_of_all_nodes(self):
        cluster = self.enterContext(Cluster(**PATIENT, replication=LINEARIZABLE))
        contest = self.crash_during_a_long_lease(cluster)
        with contest.running():
            contest.await_more(contest.refusals, 10 * CLIENTS)
        self.assertEqual(contest.overlaps(), [])

    def test_the_check_fails_for_a_server_that_forgets(self):
        contest = self.crash_during_a_long_lease(self.enterContext(Valkey()))
        with contest.running():
            contest.await_more(contest.holds, 1)
        self.assertNotEqual(contest.overlaps(), [])
