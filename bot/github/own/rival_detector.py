"""Makes the writer marks for this installation's comments, and collects the comments whose mark may change
which installation of ecos keeps writing.
"""

from collections.abc import Callable

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueRef, UserId
from bot.github.own.writer_mark import WriterMark


class MarkSighting(Record):
    """A comment with a writer mark, as GitHub showed it.

    Somebody other than its ``author`` may have edited the ``mark`` into it.
    """

    item: IssueRef
    node: str
    author: UserId
    account: UserId
    """The account that this installation writes as."""
    created: Instant
    updated: Instant
    mark: WriterMark


class WriterIdentity(Record):
    """The parts of this installation's writer mark that do not come from GitHub. The functions return the
    present values.
    """

    took_over: Callable[[], Instant]
    displaced: Callable[[], int]
    has_started: Callable[[int], bool]
    """A function that returns whether this ledger has recorded the start with a given ``lot``."""
    lot: int
    founded: Instant


class RivalDetector:
    """Watches the writer marks in comments for another installation of ecos to which this one must give way.

    It does nothing before :meth:`start`.
    """

    def __init__(self) -> None:
        self.is_enabled = True
        """If not, comments get no mark, so this installation neither displaces another nor gives way to one."""
        self.unchecked: dict[str, MarkSighting] = {}
        """The sightings that are not checked yet, by the comment's node id. All writes wait for them."""
        self._checked: dict[str, MarkSighting] = {}
        self._identity: WriterIdentity | None = None
        self._started_at = Instant(0)
        self._latest_github_time = Instant(0)
        self._notify: Callable[[], None] = lambda: None

    def start(self, identity: WriterIdentity, notify: Callable[[], None]) -> None:
        """Start watching from GitHub's next answer on, and call ``notify`` after each new sighting."""
        self._identity = identity
        self._notify = notify
        self._started_at = Instant(0)
        self.unchecked.clear()

    def record_github_time(self, date: Instant | None) -> None:
        """Record the time of an answer from GitHub. Marks use that time, since the clocks of two machines
        cannot be compared.
        """
        if date is not None:
            self._latest_github_time = date
            self._started_at = self._started_at or date

    def make_mark(self) -> WriterMark | None:
        """Make the writer mark for a comment that is sent now. Return None if watching has not started yet."""
        identity = self._identity
        if identity is None or not (self.is_enabled and self._started_at):
            return None
        return WriterMark(
            took_over=identity.took_over(),
            started=self._started_at,
            lot=identity.lot,
            founded=identity.founded,
            sent=self._latest_github_time,
            displaced=identity.displaced(),
        )

    def must_give_way(self, other: WriterMark) -> bool:
        """Return whether this installation must stop writing in favour of the one that wrote the mark ``other``.

        A comment from before this start may be this ledger's own, or that of a ledger which has ended. It
        counts only if another ledger took over from this one meanwhile.
        """
        own_mark = self.make_mark()
        if own_mark is None or other.rank <= own_mark.rank:
            return False
        if other.sent > own_mark.started:
            return True
        if other.founded != own_mark.founded:
            return other.took_over > own_mark.founded
        return other.took_over > own_mark.took_over and self._was_displaced_by(other)

    def is_forgotten_take_over(self, other: WriterMark) -> bool:
        """Tell whether this installation wrote ``other`` after a take-over that its restored ledger lacks."""
        own_mark = self.make_mark()
        if own_mark is None or other.founded != own_mark.founded:
            return False
        return other.took_over > own_mark.took_over and not self.must_give_way(other)

    def _was_displaced_by(self, other: WriterMark) -> bool:
        """Return whether the writer of ``other`` took over from a start of this ledger.

        A copied ledger also has the starts from before the copy, so of the mark's two starts the later one
        that this ledger has counts.
        """
        identity = self._identity
        lots = (other.lot, other.displaced)
        own_lots = [lot for lot in lots if identity is not None and identity.has_started(lot)]
        return max(own_lots, default=None) == other.displaced

    def report_sighting(self, sighting: MarkSighting) -> None:
        """Queue a new ``sighting`` for checking and notify, if its mark shows a rival that wins or a
        forgotten take-over.
        """
        is_new = self._checked.get(sighting.node) != sighting
        mark = sighting.mark
        if is_new and (self.must_give_way(mark) or self.is_forgotten_take_over(mark)):
            self.unchecked[sighting.node] = sighting
            self._notify()

    def mark_checked(self, sighting: MarkSighting) -> None:
        """Record that ``sighting`` was checked. A newer version of its comment still waits for its own check."""
        self._checked[sighting.node] = sighting
        if self.unchecked.get(sighting.node) == sighting:
            del self.unchecked[sighting.node]
