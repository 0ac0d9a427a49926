"""Details: what one feature adds to an entry of the core. All other code passes them on unread."""

from collections.abc import Iterator
from typing import TypeVar

from bot.frozen import dataclass
from bot.record.kind import kind
from bot.vocabulary import RepoId


@dataclass(frozen=True, slots=True)
class Detail:
    """What one feature observed for a decision (``Observed``). Each class has a name in the log (``kind``)."""


@dataclass(frozen=True, slots=True)
class Ended(Detail):
    """How a write of one feature ended (``Done``). For ``ecos why``, each class has a row of ``LogDescription``."""


@kind("check-kept")
class CheckKept(Ended):
    """``run``: the id of a check run by ecos on ``commit``. ``notes``: a digest of its annotations, if it has any.

    Of a commit status: its id, and a digest of all that it says.

    ``older``: the runs that it replaced, on this commit and earlier ones. ``hidden``: repositories that are hidden from
    the readers and were already removed from these runs.
    """

    run: int
    commit: str
    notes: str = ""
    older: tuple[int, ...] = ()
    hidden: tuple[RepoId, ...] = ()


Found = TypeVar("Found", bound=Detail)


class Details:
    """The details of one entry, in order. Not a tuple, so that msgspec asks the codec how to encode them."""

    __slots__ = ("_details",)

    def __init__(self, *found: Detail) -> None:
        self._all = found

    def get(self, noun: type[Found]) -> Found | None:
        """The first detail of the class ``noun``, if there is one."""
        return next(iter(self.every(noun)), None)

    def every(self, noun: type[Found]) -> tuple[Found, ...]:
        return tuple(one for one in self._all if isinstance(one, noun))

    def without(self, noun: type[Detail]) -> "Details":
        return Details(*(one for one in self._all if not isinstance(one, noun)))

    def __or__(self, newer: "Details") -> "Details":
        """These details, with ``newer`` ones in place of those of the same class."""
        if not self._all:
            return newer
        kinds = {type(one) for one in newer}
        return Details(*(one for one in self._all if type(one) not in kinds), *newer)

    def __iter__(self) -> Iterator[Detail]:
        return iter(self._all)

    def __bool__(self) -> bool:
        return bool(self._all)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Details) and self._all == other._all

    __hash__ = None  # type: ignore[assignment] # never used as a key

    def __repr__(self) -> str:
        return f"Details{self._all!r}"
