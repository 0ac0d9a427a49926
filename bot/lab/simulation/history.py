"""A history: requests to the log, their answers, and what each replica applied, as seen from outside.

Moments are numbers of any one clock, such as the count of events so far. Events at the same moment are concurrent.
"""

from collections.abc import Hashable
from dataclasses import dataclass
from enum import StrEnum

from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import CommandId


class Unplaced(StrEnum):
    """An append without a known index. Unknown: it may be in the log, now or later. Refused: it never will be."""

    UNKNOWN = "unknown"
    REFUSED = "refused"


@dataclass(frozen=True, slots=True)
class Append:
    """One attempt to append ``command``, which may be tried again. ``index``: its place in the log."""

    command: CommandId
    invoked: int
    returned: int | None
    index: Index | Unplaced

    def __post_init__(self) -> None:
        assert self.returned is not None or self.index is Unplaced.UNKNOWN


@dataclass(frozen=True, slots=True)
class Barrier:
    """A linearizable read: a replica that has applied ``index`` has all that was acknowledged at ``invoked``."""

    invoked: int
    returned: int
    index: Index


@dataclass(frozen=True, slots=True)
class Slot:
    """One applied entry. ``command`` is None for an entry of the protocol itself."""

    index: Index
    term: Term
    command: CommandId | None


@dataclass(frozen=True, slots=True)
class Applied:
    """What ``replica`` applied without a break, following the entry ``after``. A restart or snapshot starts another."""

    replica: NodeId
    after: Index
    slots: tuple[Slot, ...]


@dataclass(frozen=True, slots=True)
class History:
    """Complete: every attempt for every command, and every run of every replica, including those that crashed."""

    appends: tuple[Append, ...] = ()
    barriers: tuple[Barrier, ...] = ()
    applied: tuple[Applied, ...] = ()


@dataclass(frozen=True, slots=True)
class Call[Op, Result]:
    """``returned`` is None if the outcome is unknown: it may take effect at any time after ``invoked``, or never.

    What was certainly refused is not recorded as a call. ``history.py`` says how time is counted.
    """

    key: Hashable
    op: Op
    invoked: int
    returned: int | None = None
    result: Result | None = None
