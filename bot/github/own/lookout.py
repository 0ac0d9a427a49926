"""Marks the comments of this installation, and collects those whose mark says that another one should go on."""

from collections.abc import Callable

from bot.frozen import dataclass
from bot.github.own.writer_mark import WriterMark
from bot.vocabulary import Instant, IssueRef, UserId


@dataclass(frozen=True, slots=True)
class Sighting:
    """A comment as GitHub showed it. Somebody else than its ``author`` may have edited the ``mark`` into it.

    ``account``: the one that this installation writes as.
    """

    item: IssueRef
    node: str
    author: UserId
    account: UserId
    created: Instant
    updated: Instant
    mark: WriterMark


@dataclass(frozen=True, slots=True)
class Identity:
    """The parts of this installation's mark that do not come from GitHub. ``took_over`` returns the present value."""

    took_over: Callable[[], Instant]
    lot: int
    founded: Instant


class Lookout:
    """It does nothing before :meth:`begin`. ``unchecked``: by node, the sightings for which all writes wait."""

    def __init__(self) -> None:
        self.unchecked: dict[str, Sighting] = {}
        self._checked: dict[str, Sighting] = {}
        self._identity: Identity | None = None
        self._started = self._date = Instant(0)
        self._notify: Callable[[], None] = lambda: None

    def begin(self, identity: Identity, notify: Callable[[], None]) -> None:
        """Start with GitHub's next answer, and call ``notify`` after each new sighting."""
        self._identity, self._notify = identity, notify
        self._started = Instant(0)
        self.unchecked.clear()

    def note_date(self, date: Instant | None) -> None:
        """Note the time of an answer: the clocks of two machines cannot be compared."""
        if date is not None:
            self._date = date
            self._started = self._started or date

    def make_mark(self) -> WriterMark | None:
        """Make the mark for a comment that is sent now."""
        own = self._identity
        if own is None or not self._started:
            return None
        return WriterMark(own.took_over(), self._started, own.lot, own.founded, self._date)

    def see(self, sighting: Sighting) -> None:
        own = self.make_mark()
        is_new = self._checked.get(sighting.node) != sighting
        if own is not None and is_new and _must_give_way(own, sighting.mark):
            self.unchecked[sighting.node] = sighting
            self._notify()

    def finish(self, sighting: Sighting) -> None:
        """Note that ``sighting`` was checked. A newer version of its comment still waits."""
        self._checked[sighting.node] = sighting
        if self.unchecked.get(sighting.node) == sighting:
            del self.unchecked[sighting.node]


def _must_give_way(own: WriterMark, other: WriterMark) -> bool:
    """A comment from before this start may be this ledger's own, or that of one which has ended.

    It counts only if another ledger took over from this one meanwhile.
    """
    if other.rank <= own.rank:
        return False
    was_taken_over = other.founded != own.founded and other.took_over > own.founded
    return other.sent > own.started or was_taken_over
