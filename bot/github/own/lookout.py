"""Marks the comments of this installation, and collects those whose mark may change which installation goes on."""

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
    """The parts of this installation's mark that do not come from GitHub. The functions return present values.

    ``has_started``: whether this ledger has the start with a given lot.
    """

    took_over: Callable[[], Instant]
    displaced: Callable[[], int]
    has_started: Callable[[int], bool]
    lot: int
    founded: Instant


class Lookout:
    """It does nothing before :meth:`begin`. ``unchecked``: by node, the sightings for which all writes wait."""

    def __init__(self) -> None:
        self.unchecked: dict[str, Sighting] = {}
        self._checked: dict[str, Sighting] = {}
        self._identity: Identity | None = None
        self._started = Instant(0)
        self._date = Instant(0)
        self._notify: Callable[[], None] = lambda: None

    def begin(self, identity: Identity, notify: Callable[[], None]) -> None:
        """Start with GitHub's next answer, and call ``notify`` after each new sighting."""
        self._identity = identity
        self._notify = notify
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
        return WriterMark(
            took_over=own.took_over(),
            started=self._started,
            lot=own.lot,
            founded=own.founded,
            sent=self._date,
            displaced=own.displaced(),
        )

    def must_give_way(self, other: WriterMark) -> bool:
        """A comment from before this start may be this ledger's own, or that of one which has ended.

        It counts only if another ledger took over from this one meanwhile.
        """
        own = self.make_mark()
        if own is None or other.rank <= own.rank:
            return False
        if other.sent > own.started:
            return True
        if other.founded != own.founded:
            return other.took_over > own.founded
        return other.took_over > own.took_over and self._was_displaced(other)

    def is_forgotten_take_over(self, other: WriterMark) -> bool:
        """Tell whether this installation wrote ``other`` after a take-over that its restored ledger lacks."""
        own = self.make_mark()
        if own is None or other.founded != own.founded:
            return False
        return other.took_over > own.took_over and not self.must_give_way(other)

    def _was_displaced(self, other: WriterMark) -> bool:
        """A copied ledger has the starts from before the copy too, so the later one of those that it has counts."""
        own = self._identity
        lots = (other.lot, other.displaced)
        known = [lot for lot in lots if own is not None and own.has_started(lot)]
        return max(known, default=None) == other.displaced

    def see(self, sighting: Sighting) -> None:
        is_new = self._checked.get(sighting.node) != sighting
        mark = sighting.mark
        if is_new and (self.must_give_way(mark) or self.is_forgotten_take_over(mark)):
            self.unchecked[sighting.node] = sighting
            self._notify()

    def finish(self, sighting: Sighting) -> None:
        """Note that ``sighting`` was checked. A newer version of its comment still waits."""
        self._checked[sighting.node] = sighting
        if self.unchecked.get(sighting.node) == sighting:
            del self.unchecked[sighting.node]
