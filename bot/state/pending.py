"""Pending work, and what ecos has written on GitHub: frozen records that only ``evolve`` and its folds make.

A stored time in the future was written by a wrong clock: it does not count as recent, and nothing waits for it.
"""

from bot.frozen import dataclass, field
from bot.record.action import Action
from bot.record.detail import Details
from bot.record.payload import Refused
from bot.vocabulary import CommentId, Duration, Index, Instant, IssueId, RepoId

CLOCKS_DIFFER = Duration(60_000)
"""The tolerated clock skew: between two replicas, or when one clock is corrected."""


def is_ahead(at: Instant, now: Instant) -> bool:
    """Whether ``at`` is so far in the future that the clock was wrong."""
    return at > now + CLOCKS_DIFFER


def is_recent(at: Instant, now: Instant, window: Duration) -> bool:
    """Whether ``at`` lies within the ``window`` that ends now."""
    return at > now - window and not is_ahead(at, now)


@dataclass(frozen=True, slots=True)
class Own:
    """The comment, label or section that ecos keeps at an item: where it is, what it contains, and since when.

    ``names``: the other repositories that it names or ever named, since its readers can look at earlier versions.
    ``text`` of a section is the digest of what was written last. ``details``: the last of each class in its receipts.
    """

    comment: CommentId | None
    text: str | None
    as_of: Index
    at: Instant
    names: tuple[RepoId, ...] = ()
    details: Details = field(default_factory=Details)


TRANSFERRED = CommentId(0)
"""As a :class:`PostedReply`: all replies that came with a transferred issue."""


@dataclass(frozen=True, slots=True)
class PostedReply:
    """A reply that ecos wrote at ``at`` and may have to withdraw.

    That is so if it ``names`` other repositories, contains ``titles``, or only explains the commands ``mistaken``.
    """

    comment: CommentId
    names: tuple[RepoId, ...]
    at: Instant
    titles: tuple[IssueId, ...] = ()
    mistaken: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Mistaken:
    """The commands of a comment that are mistakes, as digests."""

    comment: CommentId
    commands: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Waiting:
    """A cause without a decision. ``parked``: why it waits for a person; ``repo``: where it happened."""

    received: Index
    parked: str | None = None
    superseded: int = 0
    repo: RepoId | None = None


@dataclass(frozen=True, slots=True)
class Pending:
    """An action of the outbox, in the order of ``place`` = (index of its decision, ordinal).

    ``uncertain`` or ``attempting``: it may be on GitHub already, so look before writing. ``settle_at`` set: done (in
    ``comment``), to be checked once more at that time. ``postponed``: how often in a row it was put off, first at
    ``since``, whether or not it was attempted. ``names``: the other repositories that an attempt named; ``titles``: the
    items whose titles it contained. ``set_at``: when ``retry_at`` or ``settle_at`` was set, by the same clock.
    Invariant: ``attempting`` implies ``first_attempt``.
    """

    cause: str
    action: Action
    place: tuple[Index, int]
    as_of: Index
    attempts: int = 0
    attempting: bool = False
    first_attempt: Instant | None = None
    last_attempt: Instant | None = None
    uncertain: bool = False
    retry_at: Instant | None = None
    settle_at: Instant | None = None
    comment: CommentId | None = None
    postponed: int = 0
    since: Instant | None = None
    names: tuple[RepoId, ...] = ()
    titles: tuple[IssueId, ...] = ()
    set_at: Instant = Instant(0)

    def due(self, now: Instant) -> Instant:
        """The earliest time to begin the action. 0 means at once, also if a clock that was ahead postponed it."""
        due = self.settle_at or self.retry_at
        return Instant(0) if due is None or is_ahead(self.set_at, now) else due


@dataclass(frozen=True, slots=True)
class Refusal:
    """A refusal by GitHub at an item. ``what``: the name that ``refusals`` gives the action."""

    what: str
    refused: Refused


@dataclass(frozen=True, slots=True)
class DueErasure:
    """Texts to erase, since their place is gone: those that arrived up to entry ``upto``."""

    upto: Index
    cause: str
    why: str
