"""Replica selection: which replica a read asks next."""

import abc
from collections.abc import Sequence
from typing import NamedTuple

from ._base import Strategy


class Candidate(NamedTuple):
    """A replica that a read may ask.

    `is_own`: it is the coordinator. `is_remote`: it is in another data centre. `is_slow`: it has
    missed a hedge lately, or goes down again and again. `is_suspect`: the failure detector has
    doubts. `round_trip_us` is the shortest recent round trip, if one was measured.
    """

    id: int
    is_own: bool = False
    is_remote: bool = False
    is_slow: bool = False
    is_suspect: bool = False
    round_trip_us: int | None = None


class Occasion(NamedTuple):
    """Monotonic time, the number of coordinators, and a new 64-bit number from the node's seed."""

    now_us: int
    members: int
    random: int


class Feedback(NamedTuple):
    """What waited for a replica's disk or CPU, and how long it worked on its latest read."""

    queue: int
    service_us: int


class Plan(NamedTuple):
    """What a read does besides asking the chosen replicas.

    After `hedge_us` it asks a further replica for each one that is still silent. `probes` are the
    indexes of the replicas to ask for their `Feedback`, each at most once.
    """

    hedge_us: int | None = None
    probes: Sequence[int] = ()


class Selector(Strategy):
    """Chooses replicas for the reads of one coordinator.

    A node calls only the methods that the class defines. Replicas send feedback if it has `told`.
    """

    @abc.abstractmethod
    def choose(self, occasion: Occasion, candidates: Sequence[Candidate]) -> int:
        """An index into `candidates`, which are in the order of preference and not empty."""

    def plan(self, occasion: Occasion, replicas: Sequence[Candidate]) -> Plan:
        """A read of one key has asked its first replicas. These are all its live ones."""
        return Plan()

    def asked(self, replica: int, now_us: int) -> None:
        """The replica with this id was asked for a record."""

    def ended(self, replica: int, now_us: int, took_us: int) -> None:
        """Follows each `asked` once. Without an answer, `took_us` is the read timeout."""

    def told(self, replica: int, now_us: int, feedback: Feedback) -> None:
        """Precedes an answer, at most once a millisecond for each replica. Also answers a probe."""
