"""Every call, through both clients."""

import asyncio
import inspect
import itertools
import pickle
import time
import uuid

import pytest
from processes import until
from quorate import errors
from quorate.client import AsyncClient, Client, Keyspace, Request, Sibling
from quorate.testing import Cluster


class Awaited:
    """Gives an object for asyncio the interface of its blocking twin."""

    def __init__(self, inner, loop):
        self.inner, self.loop = inner, loop

    def __getattr__(self, name):
        found = getattr(self.inner, name)
        return (lambda *a, **k: self.finish(found(*a, **k))) if callable(found) else found

    def __enter__(self):
        self.finish(self.inner.__aenter__())
        return self

    def __exit__(self, *exception):
        return self.finish(self.inner.__aexit__(*exception))

    def finish(self, result):
        async def listed():
            return [it async for it in result]

        if inspect.isasyncgen(result):
            return self.loop.run_until_complete(listed())
        if inspect.iscoroutine(result):
            return self.loop.run_until_complete(result)
        return Awaited(result, self.loop)


@pytest.fixture(params=["blocking", "asyncio"])
def connect(request):
    loop = asyncio.new_event_loop()
    if request.param == "blocking":
        yield Client
    else:
        yield lambda *a, **k: Awaited(AsyncClient(*a, **k), loop)
    loop.close()


@pytest.fixture
def client(connect, cluster):
    with connect(cluster.seeds) as client:
        yield client


@pytest.fixture
def key():
    return uuid.uuid4().hex


def test_both_clients_and_requests_take_the_same_arguments():
    def shape(function):
        given = inspect.signature(function).parameters.values()
        return [(it.name, it.kind, it.default) for it in given if it.name != "self"]

    def public(kind):
        return {name for name in dir(kind) if not name.startswith("_")}

    assert public(Client) == public(AsyncClient) > public(Request)
    for other in (AsyncClient, Request):
        for name in public(other):
            assert shape(getattr(other, name)) == shape(getattr(Client, name)), name


def test_values_are_stored_read_and_deleted(client, cluster, key):
    assert client.get(key) is None
    client.put(key, "Åda", level="all")
    assert client.get(key.encode(), level=1) == "Åda".encode()
    assert cluster.command("get", key) == "Åda"
    for value in (b"", b"\xff\x00", bytearray(b"array"), memoryview(b"a view")[2:]):
        client.put(key, value)
        assert client.get(key, timeout=None) == bytes(value)
    client.delete(key)
    assert client.get(key) is None
    assert client.read(key).siblings == ()


def test_metadata_is_kept_and_values_expire(client, key):
    before = time.time()
    client.put(key, "{}", ttl=3600, content_type="application/json", flags=7)
    [sibling] = client.read(key).siblings
    assert sibling == Sibling(b"{}", "application/json", 7, sibling.expires_at)
    assert before + 3599 < sibling.expires_at < time.time() + 3601
    client.put(key, "brief", ttl=0.01)
    until(lambda: client.get(key) is None)


def test_siblings_are_never_taken_for_one_value(client, key):
    key = f"cart:{key}"
    client.put(key, "milk")
    client.put(key, "tea")
    with pytest.raises(errors.Siblings, match="2 siblings") as raised:
        client.get(key)
    assert sorted(raised.value.record.values) == [b"milk", b"tea"]
    assert client.get(key, newest=True) == b"tea"
    client.update(key, lambda values: b",".join(sorted(values)))
    record = client.read(key)
    assert record.value == b"milk,tea"
    client.put(key, "jam")
    client.delete(key, context=record.context)
    assert client.get(key) == b"jam"


def test_counters_and_linearizable_numbers(client, key):
    assert client.get_counter(f"count:{key}") == 0
    assert [client.increment(f"count:{key}", by) for by in (5, -7)] == [None, None]
    assert client.get_counter(f"count:{key}") == -2
    assert [client.increment(f"lock:{key}"), client.increment(f"lock:{key}", 41)] == [1, 42]
    client.put(key, "text")
    for call in (client.increment, client.get_counter, client.get_set):
        with pytest.raises(errors.Refused):
            call(key)


def test_a_remove_spares_the_adds_that_it_has_not_seen(client, key):
    key = f"set:{key}"
    assert client.get_set(key).elements == set()
    client.change_set(key, add={"milk", "tea"})
    seen = client.get_set(key)
    client.change_set(key, add=["tea"])
    client.change_set(key, add=iter(["jam"]), remove=seen.elements, context=seen.context)
    assert client.get_set(key).elements == {"jam", "tea"}


def test_compare_and_set_by_value(client, key):
    lock = f"lock:{key}"
    steps = [(None, "a"), (None, "b"), ("b", "c"), ("a", "c"), ("a", None), ("c", None)]
    done = [client.compare_and_set(lock, *step) for step in steps]
    assert done == [True, False, False, True, False, True]
    assert client.get(lock) is None
    with pytest.raises(errors.Refused, match="linearizable"):
        client.compare_and_set(key, None, "a")


def test_compare_and_set_by_version(client, key):
    key = f"lock:{key}"
    first = client.put(key, "a", context=b"")
    with pytest.raises(errors.Conflict) as raised:
        client.put(key, "b", context=b"")
    assert pickle.loads(pickle.dumps(raised.value)).context == first
    client.put(key, "b", context=first)
    with pytest.raises(errors.Conflict):
        client.delete(key, context=first)


def test_an_update_starts_again_after_a_conflict(client, cluster, key):
    key, seen = f"lock:{key}", []

    def change(values):
        seen.append(values)
        if len(seen) != 2:
            rival.put(key, "rival")
        return b"".join(values) + b"+"

    with cluster.client() as rival:
        client.update(key, change, retry_for=60)
        assert (seen, client.get(key)) == ([[], [b"rival"]], b"rival+")
        with pytest.raises(errors.Conflict):
            client.update(key, change, retry_for=0)


def test_an_update_is_refused_where_it_could_lose_a_write(client, key):
    client.put(key, "kept")
    with pytest.raises(errors.Refused, match="linearizable keyspace"):
        client.update(key, lambda _: pytest.fail("`change` was called"))
    assert client.get(key) == b"kept"


@pytest.mark.parametrize("prefix", ["lock:", "cart:"])
def test_an_update_keeps_the_expiry_and_the_metadata(client, key, prefix):
    key = prefix + key
    client.put(key, "1", ttl=3600, content_type="application/json", flags=7)
    [old] = client.read(key).siblings
    client.update(key, lambda _: "2")
    assert client.read(key).siblings == (Sibling(b"2", "application/json", 7, old.expires_at),)
    client.update(key, lambda _: "3", ttl=7200)
    assert client.read(key).siblings[0].expires_at > old.expires_at + 3000


def test_batches_and_scans(client, key):
    stored = {f"{key}:{at:03}".encode(): str(at).encode() for at in range(300)}
    client.batch(Request.put(*pair) for pair in stored.items())
    assert client.batch([Request.get(it) for it in stored]) == list(stored.values())
    assert client.batch([]) == []
    found = [(it.key, it.value) for it in client.scan(key, page_size=70)]
    assert sorted(found) == list(stored.items())
    part = list(client.scan(start=f"{key}:010", end=f"{key}:013", values=False))
    assert sorted(it.key for it in part) == list(stored)[10:13]
    assert all(it.siblings == () for it in part)


def test_a_batch_keeps_the_outcome_of_each_request(client, key):
    requests = [Request.put(key, "a"), Request.increment(f"{key}:2"), Request.get(f"{key}:3")]
    with pytest.raises(errors.BatchError, match="1 of 3 .* index 1") as raised:
        client.batch(requests)
    assert not isinstance(raised.value, errors.NotDone)
    for results in (raised.value.results, client.batch(requests, return_exceptions=True)):
        assert [type(it) for it in results] == [bytes, errors.Refused, type(None)]
    assert client.get(key) == b"a"


def test_a_lease_has_one_holder(client, key):
    def lease():
        return client.lease(f"lock:{key}", 600, wait=0.02, fence=f"lock:{key}:fence")

    with lease() as first:
        assert first.fencing_token == 1 and 0 < first.remaining <= 600
        first.renew()
        assert not lease().acquire()
        with pytest.raises(errors.LeaseTaken), lease():
            pass
        with pytest.raises(RuntimeError, match="already holds"):
            first.acquire()
    assert first.remaining == 0
    with pytest.raises(KeyError), lease() as second:
        raise KeyError
    assert second.fencing_token == 2
    assert client.get(f"lock:{key}") is None


def test_an_expired_lease_does_not_touch_its_successor(client, key):
    key = f"lock:{key}"
    successor = client.lease(key, 600, wait=60)
    with pytest.raises(errors.LeaseLost), client.lease(key, 0.05) as first:
        assert successor.acquire()
    with pytest.raises(errors.LeaseLost):
        first.renew()
    successor.renew()
    client.delete(key)
    with pytest.raises(errors.LeaseLost):
        successor.renew()
    assert successor.remaining == 0


@pytest.mark.parametrize("fence", ["count:fence", "plain"])
def test_a_lease_needs_linearizable_keys(client, key, fence):
    with pytest.raises(errors.Refused):
        client.lease(key, 600).acquire()
    with pytest.raises(errors.Refused):
        client.lease(f"lock:{key}", 600, fence=fence).acquire()
    assert client.get(f"lock:{key}") is None


class Faulty:
    """A session whose next calls work (None), fail unsent (`NotDone`), or lose their reply."""

    def __init__(self, session):
        self.session, self.faults = session, iter(())

    def call(self, request):
        fault = next(self.faults, None)
        if fault is None:
            return self.session.call(request)
        if not issubclass(fault, errors.NotDone):
            self.session.call(request)
        raise fault("a fault")


@pytest.fixture
def faulty(cluster):
    """A client, and a function that sets the faults of its next calls."""
    with cluster.client() as client:
        session = client._session
        client._session = wrapper = Faulty(session)
        yield client, lambda *faults: setattr(wrapper, "faults", itertools.chain(*faults))
        client._session = session


def test_a_lease_is_found_after_its_reply_was_lost(faulty, key):
    client, fail = faulty
    fail([errors.OutcomeUnknown])
    with client.lease(f"lock:{key}", 600, wait=60) as lease:
        assert lease.remaining > 0


@pytest.mark.parametrize(
    ("first", "later", "raised"),
    [
        (errors.OutcomeUnknown, errors.Unavailable, errors.OutcomeUnknown),
        (None, errors.Unavailable, errors.OutcomeUnknown),
        (None, errors.RateLimited, errors.OutcomeUnknown),
        (None, errors.Refused, errors.OutcomeUnknown),
        (errors.Unavailable, errors.Unavailable, errors.Unavailable),
    ],
)
def test_an_acquisition_is_not_done_only_if_the_key_is_free(faulty, key, first, later, raised):
    client, fail = faulty
    lease = client.lease(f"lock:{key}", 600, wait=0.3, fence=f"lock:{key}:fence")
    fail([first], itertools.repeat(later))
    with pytest.raises(raised):
        lease.acquire()
    fail()
    assert (client.get(lease.key) is None) == issubclass(raised, errors.NotDone)
    assert lease.remaining == 0 and lease.acquire() and lease.fencing_token == 1


@pytest.mark.parametrize("fault", [errors.OutcomeUnknown, KeyboardInterrupt])
@pytest.mark.parametrize("then", ["acquire", "release"])
def test_a_lease_remembers_an_unknown_acquisition(faulty, key, fault, then):
    client, fail = faulty
    lease = client.lease(f"lock:{key}", 600)
    fail([fault])
    with pytest.raises(fault):
        lease.acquire()
    with pytest.raises(errors.LeaseLost):
        lease.renew()
    assert not client.lease(lease.key, 600).acquire()
    if then == "acquire":
        assert lease.acquire()
    lease.release()
    assert client.get(lease.key) is None


def test_a_late_release_cannot_end_the_next_acquisition(faulty, key):
    client, fail = faulty
    with client.lease(f"lock:{key}", 600) as lease:
        word = client.get(lease.key)
        fail([errors.Unavailable])
        with pytest.raises(errors.Unavailable):
            lease.release()
        assert lease.acquire()
        assert not client.compare_and_set(lease.key, word, None)


def test_a_block_may_release_its_lease(client, key):
    successor = client.lease(f"lock:{key}", 600)
    with client.lease(f"lock:{key}", 600) as lease:
        lease.release()
        assert successor.acquire()
    successor.renew()


def test_keyspaces_are_created_listed_and_dropped(client, key):
    client.create_keyspace(key, conflict="g_counter", r="one", w=3)
    counters = {"crdt": {"type": "g_counter"}}
    assert Keyspace(key, f"{key}:", counters, r="one", w=3) in client.keyspaces()
    client.increment(f"{key}:a")
    with pytest.raises(errors.Refused, match="holds values"):
        client.drop_keyspace(key)
    client.drop_keyspace(key, delete_data=True)
    assert key not in [it.name for it in client.keyspaces()]


def test_not_done_and_unknown_are_different_exceptions(connect, stalled, key):
    with connect(stalled.seeds[0], single_address=True) as client:
        with pytest.raises(errors.OutcomeUnknown) as unknown:
            client.put(key, "a", level="all", timeout=0.2)
        with pytest.raises(errors.Unavailable) as not_done:
            client.get(key, level="all", timeout=0.2)
        with pytest.raises(errors.Refused):
            client.put(key, "a", level=4)
    assert not isinstance(unknown.value, errors.NotDone)
    assert not isinstance(not_done.value, errors.OutcomeUnknown)
    with pytest.raises(errors.Closed):
        client.put(key, "a")


@pytest.fixture(scope="module")
def secure():
    with Cluster(1, tls=True) as cluster:
        yield cluster


def test_tls_with_a_token_or_a_certificate(connect, secure, key):
    certs = secure.folder / "certs"
    secure.client().put(key, "secret")

    def get(**credentials):
        with connect(secure.seeds, tls_ca=certs / "ca.crt", **credentials) as client:
            return client.get(key)

    assert get(token=(certs / "admin.token").read_text()) == b"secret"
    assert get(certificate=(certs / "admin.crt", certs / "admin.key")) == b"secret"
    with pytest.raises(errors.Refused, match="permission denied"):
        get(token=(certs / "monitor.token").read_text())
    for credentials in ({}, {"token": "wrong"}):
        with pytest.raises(errors.Refused):
            get(**credentials)
    with pytest.raises(errors.NotDone):
        connect(secure.seeds).put(key, "plaintext")


def test_a_rate_limit_has_its_own_exception():
    with Cluster(1, set={"cluster.limits.key_requests_per_s": 1}) as cluster:
        results = cluster.client().batch([Request.get("hot")] * 200, return_exceptions=True)
    assert {type(it) for it in results} == {type(None), errors.RateLimited}


def test_an_unknown_data_centre_is_refused(connect, cluster):
    with pytest.raises(errors.Refused, match="unknown data centre `mars`"):
        connect(cluster.seeds, data_center="mars").connect()


@pytest.mark.parametrize(
    ("call", "kind", "message"),
    [
        (lambda: Request.get(""), ValueError, "`key` is empty"),
        (lambda: Request.put("k", 7), TypeError, "`value` is of type int; allowed: str or bytes"),
        (lambda: Request.put("k", "v", ttl=0), ValueError, "`ttl`.* is `0`; allowed"),
        (lambda: Request.get("k", level="most"), ValueError, "`most`; allowed: .*quorum"),
        (lambda: Request.get("k", level=True), TypeError, "`level` is of type bool"),
        (lambda: Request.get("k", timeout=float("nan")), ValueError, "`timeout` is NaN"),
        (lambda: Request.get("k", levle=1), TypeError, "unknown option `levle`; allowed: level"),
        (lambda: Request.change_set("k", add="tea"), TypeError, "`add` is of type str"),
        (lambda: Request.change_set("k", add=["a", 1]), TypeError, r"`add\[1\]` is of type int"),
        (lambda: Request.scan_page(page_size=0), ValueError, "allowed: 1 to 10000"),
        (lambda: Request.scan_page(page_size=2**64), ValueError, "allowed: 1 to 10000"),
        (lambda: Request.increment("k", 2**63), ValueError, f"`by` is {2**63}; allowed: -"),
        (lambda: Request.increment("k", 0.5), TypeError, "`by` is of type float"),
        (lambda: Request.put("k", "v", flags=-1), ValueError, "`flags` is -1; allowed: 0 to"),
        (lambda: Request.compare_and_set("k", None, None), ValueError, "are None"),
        (lambda: Client([]), ValueError, "`seeds` is empty"),
        (lambda: Client("http://127.0.0.1:1"), ValueError, "allowed: HOST:PORT"),
        (lambda: Client(token="t"), ValueError, "only sent over TLS"),
        (lambda: Client(tls_ca="no-such.crt"), ValueError, "no-such.crt"),
        (lambda: Client(failover=True), ValueError, "needs a `data_center`"),
    ],
)
def test_bad_arguments_are_named(call, kind, message):
    with pytest.raises(kind, match=message):
        call()


def test_bad_arguments_of_leases_and_keyspaces_are_named(client):
    with pytest.raises(ValueError, match="`wait` is -1"):
        client.lease("lock:a", 1, wait=-1)
    with pytest.raises(ValueError, match="vector_clock"):
        client.create_keyspace("a", conflict="vector_clok")
