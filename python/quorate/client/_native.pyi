from collections.abc import Iterable, Sequence
from os import PathLike
from typing import Any, Generic, TypeVar, final

from typing_extensions import Unpack

from ._arguments import Data, Options
from .results import Page, Record, SetValue

_T = TypeVar("_T")
_T_co = TypeVar("_T_co", covariant=True)

@final
class Request(Generic[_T_co]):
    @staticmethod
    def get(
        key: Data, *, newest: bool = False, **options: Unpack[Options]
    ) -> Request[bytes | None]: ...
    @staticmethod
    def read(key: Data, *, newest: bool = False, **options: Unpack[Options]) -> Request[Record]: ...
    @staticmethod
    def put(
        key: Data,
        value: Data,
        *,
        ttl: float | None = None,
        context: bytes | None = None,
        content_type: str = "",
        flags: int = 0,
        **options: Unpack[Options],
    ) -> Request[bytes]: ...
    @staticmethod
    def delete(
        key: Data, *, context: bytes | None = None, **options: Unpack[Options]
    ) -> Request[bytes]: ...
    @staticmethod
    def increment(key: Data, by: int = 1, **options: Unpack[Options]) -> Request[int | None]: ...
    @staticmethod
    def get_counter(key: Data, **options: Unpack[Options]) -> Request[int]: ...
    @staticmethod
    def get_set(key: Data, **options: Unpack[Options]) -> Request[SetValue]: ...
    @staticmethod
    def change_set(
        key: Data,
        *,
        add: Iterable[str] | None = None,
        remove: Iterable[str] | None = None,
        context: bytes | None = None,
        **options: Unpack[Options],
    ) -> Request[bytes]: ...
    @staticmethod
    def compare_and_set(
        key: Data,
        expected: Data | None,
        value: Data | None,
        *,
        ttl: float | None = None,
        **options: Unpack[Options],
    ) -> Request[bool]: ...
    @staticmethod
    def scan_page(
        prefix: Data | None = None,
        *,
        start: Data | None = None,
        end: Data | None = None,
        values: bool = True,
        page_size: int = 1000,
        cursor: bytes | None = None,
        **options: Unpack[Options],
    ) -> Request[Page]: ...
    @staticmethod
    def _begin_update(key: Data, **options: Unpack[Options]) -> Request[Record]: ...
    @staticmethod
    def _finish_update(
        key: Data,
        value: Data,
        ttl: float | None,
        context: bytes,
        siblings: Sequence[tuple[str, int, float | None]],
        **options: Unpack[Options],
    ) -> Request[bytes]: ...
    @staticmethod
    def _batch(requests: Sequence[Request[Any]]) -> Request[list[Any]]: ...
    @staticmethod
    def _connect() -> Request[None]: ...
    @staticmethod
    def _keyspaces() -> Request[str]: ...
    @staticmethod
    def _create_keyspace(definition: str) -> Request[None]: ...
    @staticmethod
    def _drop_keyspace(name: str, delete_data: bool) -> Request[None]: ...

@final
class Session:
    def __new__(
        cls,
        seeds: Sequence[str],
        *,
        timeout: float | None,
        tls_ca: str | PathLike[str] | None,
        certificate: tuple[str | PathLike[str], str | PathLike[str]] | None,
        token: str | None,
        data_center: str | None,
        failover: bool,
        single_address: bool,
    ) -> Session: ...
    def call(self, request: Request[_T]) -> _T: ...
    def close(self) -> None: ...

@final
class Mailbox:
    def fileno(self) -> int: ...
    def queue(self, session: Session, request: Request[Any]) -> int: ...
    def flush(self) -> None: ...
    def cancel(self, ticket: int) -> None: ...
    def take(self) -> list[tuple[int, object]]: ...
