"""The blocking client."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, TypeVar

from ..errors import QuorateError
from . import _steps
from ._arguments import Data, Options
from ._base import Base
from ._native import Request
from .leases import Lease
from .results import Keyspace, Page, Record, SetValue

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack

T = TypeVar("T")


class Client(Base):
    """A blocking client of one cluster. Threads can share it, and it survives a fork.

    Every request takes the `Options` `level`, `timeout` and `sloppy`. A failed one raises `NotDone`
    or `OutcomeUnknown`. Calls release the interpreter lock, and Ctrl-C interrupts them; the outcome
    of an interrupted write is unknown.
    """

    def connect(self) -> None:
        """Connects now, instead of at the first request."""
        self._session.call(Request._connect())

    def close(self) -> None:
        """Closes the connections. Open requests and all later ones fail."""
        self._session.close()

    def __enter__(self) -> Self:
        self.connect()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def get(self, key: Data, *, newest: bool = False, **options: Unpack[Options]) -> bytes | None:
        """Returns the value of a key, or None if it has none.

        Raises `Siblings` if concurrent writes have left several, unless `newest` picks the latest.
        """
        return self._session.call(Request.get(key, newest=newest, **options))

    def read(self, key: Data, *, newest: bool = False, **options: Unpack[Options]) -> Record:
        """Returns all values of a key, their metadata, and the context for the next write."""
        return self._session.call(Request.read(key, newest=newest, **options))

    def put(
        self,
        key: Data,
        value: Data,
        *,
        ttl: float | None = None,
        context: bytes | None = None,
        content_type: str = "",
        flags: int = 0,
        **options: Unpack[Options],
    ) -> bytes:
        """Stores a value, which expires after `ttl` seconds. Returns a context that covers it.

        The value replaces those that `context` covers. Under `lww` it may also replace a newer one.
        On a linearizable key the put raises `Conflict` if the key has another version, and `b""`
        requires that it has no value. To rely on a condition, use `update` or `compare_and_set`,
        which other keys refuse. `content_type` and `flags` are stored with the value.
        """
        request = Request.put(
            key, value, ttl=ttl, context=context, content_type=content_type, flags=flags, **options
        )
        return self._session.call(request)

    def delete(
        self, key: Data, *, context: bytes | None = None, **options: Unpack[Options]
    ) -> bytes:
        """Deletes the values that `context` covers, or all. Returns a context that covers that.

        On a linearizable key the context is a condition, as in `put`.
        """
        return self._session.call(Request.delete(key, context=context, **options))

    def update(
        self,
        key: Data,
        change: Callable[[list[bytes]], Data],
        *,
        ttl: float | None = None,
        retry_for: float = 5.0,
        **options: Unpack[Options],
    ) -> bytes:
        """Reads a key, and replaces its values with `change(values)`. Returns the new context.

        If another client writes a linearizable key in between, this starts again, and raises
        `Conflict` after `retry_for` seconds. So `change` may be called several times. Under
        `vector_clock`, the other write stays as a sibling. Where it would be lost, as under `lww`,
        this raises `Refused` without calling `change`.

        The new value keeps the content type, the flags and, without `ttl`, the expiry of the old
        one. Of siblings, it keeps the latest expiry and the other metadata of the first.
        """
        return self._drive(_steps.update(key, change, ttl, retry_for, options))

    def compare_and_set(
        self,
        key: Data,
        expected: Data | None,
        value: Data | None,
        *,
        ttl: float | None = None,
        **options: Unpack[Options],
    ) -> bool:
        """Sets a linearizable key to `value` if it holds `expected`, and returns whether it did.

        None stands for no value: as `expected` it creates the key, and as `value` it deletes it.
        """
        return self._session.call(Request.compare_and_set(key, expected, value, ttl=ttl, **options))

    def increment(self, key: Data, by: int = 1, **options: Unpack[Options]) -> int | None:
        """Adds to a counter. Returns the sum for a linearizable key, and otherwise None.

        The client never repeats an increment whose outcome is unknown, since it could count twice.
        """
        return self._session.call(Request.increment(key, by, **options))

    def get_counter(self, key: Data, **options: Unpack[Options]) -> int:
        """Returns the number of a counter or of a linearizable key, or 0 if it has none."""
        return self._session.call(Request.get_counter(key, **options))

    def get_set(self, key: Data, **options: Unpack[Options]) -> SetValue:
        """Returns the elements of a `g_set` or an `or_set`, and the context for a remove."""
        return self._session.call(Request.get_set(key, **options))

    def change_set(
        self,
        key: Data,
        *,
        add: Iterable[str] | None = None,
        remove: Iterable[str] | None = None,
        context: bytes | None = None,
        **options: Unpack[Options],
    ) -> bytes:
        """Removes and then adds elements, in one step. Returns a context that covers the change.

        A remove affects the adds that `context` covers, or without one those that a read finds.
        """
        request = Request.change_set(key, add=add, remove=remove, context=context, **options)
        return self._session.call(request)

    def batch(
        self, requests: Iterable[Request[Any]], *, return_exceptions: bool = False
    ) -> list[Any]:
        """Runs requests concurrently, and returns their results in the same order.

        It is no transaction: each request succeeds or fails alone, and they apply in any order. If
        some fail, `BatchError` is raised once all have ended. With `return_exceptions`, their
        exceptions are in the list instead.
        """
        return self._drive(_steps.batch(requests, return_exceptions))

    def scan(
        self,
        prefix: Data | None = None,
        *,
        start: Data | None = None,
        end: Data | None = None,
        values: bool = True,
        page_size: int = 1000,
        **options: Unpack[Options],
    ) -> Iterator[Record]:
        """Yields the keys that have the prefix, from `start` up to before `end`.

        They come in token order, which is key order only under `partitioning: ranges`. Without
        `values`, the records have only their keys. The timeout applies to each page.
        """
        cursor: bytes | None = b""
        while cursor is not None:
            page = self.scan_page(
                prefix,
                start=start,
                end=end,
                values=values,
                page_size=page_size,
                cursor=cursor,
                **options,
            )
            yield from page.records
            cursor = page.cursor

    def scan_page(
        self,
        prefix: Data | None = None,
        *,
        start: Data | None = None,
        end: Data | None = None,
        values: bool = True,
        page_size: int = 1000,
        cursor: bytes | None = None,
        **options: Unpack[Options],
    ) -> Page:
        """Returns one page of a `scan`. For the next, repeat the call with the page's cursor."""
        request = Request.scan_page(
            prefix,
            start=start,
            end=end,
            values=values,
            page_size=page_size,
            cursor=cursor,
            **options,
        )
        return self._session.call(request)

    def lease(
        self, key: Data, ttl: float, *, wait: float = 0.0, fence: Data | None = None
    ) -> Lease:
        """Returns a lock on a linearizable key, which expires after `ttl` seconds. Sends nothing.

        Acquiring it waits up to `wait` seconds for another holder. `fence` names a second
        linearizable key, which counts the holders and gives each a `fencing_token`.
        """
        return Lease(self, key, ttl, wait, fence)

    def keyspaces(self) -> list[Keyspace]:
        """Returns the active keyspaces."""
        return self._drive(_steps.keyspaces())

    def create_keyspace(
        self,
        name: str,
        *,
        prefix: str | None = None,
        conflict: str | Mapping[str, Any] | None = None,
        linearizable: bool = False,
        r: str | int | None = None,
        w: str | int | None = None,
        ttl: float | None = None,
    ) -> None:
        """Creates a keyspace, and returns when it is active. An equal one may exist already.

        The prefix defaults to the name and a colon, and no key may have it yet. `conflict` is a
        strategy such as "vector_clock", or a type of `crdt` such as "pn_counter" or "or_set".
        `r`, `w` and `ttl` are the defaults of its requests.
        """
        self._session.call(_steps.creation(name, prefix, conflict, linearizable, (r, w), ttl))

    def drop_keyspace(self, name: str, *, delete_data: bool = False) -> None:
        """Removes a keyspace. It must have no values, unless `delete_data` is set."""
        self._session.call(Request._drop_keyspace(name, delete_data))

    def _drive(self, steps: _steps.Steps[T]) -> T:
        try:
            step = next(steps)
            while True:
                try:
                    if isinstance(step, Request):
                        result = self._session.call(step)
                    else:
                        time.sleep(step)
                        result = None
                except QuorateError as error:
                    step = steps.throw(error)
                else:
                    step = steps.send(result)
        except StopIteration as end:
            value: T = end.value
            return value
