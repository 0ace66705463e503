"""Calls of several requests, written once for both clients.

Each is a generator without I/O. It yields a request and gets its result or exception back, or it
yields the seconds to pause.
"""

from __future__ import annotations

import json
import math
import random
import time
from collections.abc import Callable, Generator, Iterable, Mapping
from typing import Any, TypeAlias, TypeVar

from ..errors import BatchError, Conflict
from ._arguments import Data, Options
from ._native import Request
from .results import Keyspace, Record

T = TypeVar("T")
Steps: TypeAlias = Generator[Request[Any] | float, Any, T]

_CRDT_TYPES = ("g_counter", "pn_counter", "g_set", "or_set", "lww_register")
_FIRST_PAUSE_S = 0.005
_LONGEST_PAUSE_S = 0.2
# Not the shared generator: its seed belongs to the application, and may be equal in all rivals.
_RANDOM = random.SystemRandom()


def pauses(seconds: float) -> Generator[float, None, None]:
    """Random, growing pauses between attempts, for so many seconds from this call."""
    deadline = time.monotonic() + seconds

    def remaining() -> Generator[float, None, None]:
        limit = _FIRST_PAUSE_S
        while (left := deadline - time.monotonic()) > 0:
            yield min(left, _RANDOM.uniform(0, limit))
            limit = min(2 * limit, _LONGEST_PAUSE_S)

    return remaining()


def seconds(name: str, given: float) -> float:
    """Checks a duration that may be zero or infinite."""
    if not given >= 0:
        raise ValueError(f"`{name}` is {given}; allowed: seconds from 0")
    return given


def batch(requests: Iterable[Request[Any]], return_exceptions: bool) -> Steps[list[Any]]:
    """See `Client.batch`."""
    results: list[Any] = yield Request._batch(list(requests))
    failed = [at for at, result in enumerate(results) if isinstance(result, BaseException)]
    if failed and not return_exceptions:
        first = results[failed[0]]
        count = f"{len(failed)} of {len(results)} requests have failed"
        raise BatchError(f"{count}, first that at index {failed[0]}: {first}", results) from first
    return results


def update(
    key: Data,
    change: Callable[[list[bytes]], Data],
    ttl: float | None,
    retry_for: float,
    options: Options,
) -> Steps[bytes]:
    """See `Client.update`."""
    waits = pauses(seconds("retry_for", retry_for))
    while True:
        record: Record = yield Request._begin_update(key, **options)
        value = change(record.values)
        siblings = [(it.content_type, it.flags, it.expires_at) for it in record.siblings]
        try:
            context: bytes = yield Request._finish_update(
                key, value, ttl, record.context, siblings, **options
            )
        except Conflict:
            if (pause := next(waits, None)) is None:
                raise
            yield pause
        else:
            return context


def keyspaces() -> Steps[list[Keyspace]]:
    """See `Client.keyspaces`."""
    found = []
    for fields in json.loads((yield Request._keyspaces())):
        ttl_ms = fields.pop("ttl_ms", None)
        found.append(Keyspace(**fields, ttl=None if ttl_ms is None else ttl_ms / 1000))
    return found


def creation(
    name: str,
    prefix: str | None,
    conflict: str | Mapping[str, Any] | None,
    linearizable: bool,
    levels: tuple[str | int | None, str | int | None],
    ttl: float | None,
) -> Request[None]:
    """The request of `Client.create_keyspace`."""
    if ttl is not None and not 0 < ttl < math.inf:
        raise ValueError(f"`ttl` is {ttl}; allowed: seconds above 0")
    fields = {
        "name": name,
        "prefix": f"{name}:" if prefix is None else prefix,
        "conflict": {"crdt": {"type": conflict}} if conflict in _CRDT_TYPES else conflict,
        "linearizable": linearizable,
        "r": levels[0],
        "w": levels[1],
        "ttl_ms": None if ttl is None else math.ceil(ttl * 1000),
    }
    return Request._create_keyspace(json.dumps(fields))
