"""Defines the records of pending work, and of what ecos has written on GitHub.

They are frozen, and only ``fold_entry`` and its folds make them. A stored time in the future was written by a
wrong clock: it does not count as recent, and nothing waits for it.
"""

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Duration, Index, Instant, IssueId, RepoId
from bot.record.action import Action
from bot.record.detail import Details
from bot.record.payload import PermanentWriteRefusal

MAX_CLOCK_SKEW = Duration(60_000)
"""The tolerated clock skew: between two replicas, or when one clock is corrected."""


def is_beyond_clock_skew(timestamp: Instant, now: Instant) -> bool:
    """Return whether ``timestamp`` is so far in the future that the clock which gave it must have been wrong."""
    return timestamp > now + MAX_CLOCK_SKEW


def is_recent(timestamp: Instant, now: Instant, window: Duration) -> bool:
    """Return whether ``timestamp`` lies within the ``window`` that ends at ``now``."""
    return timestamp > now - window and not is_beyond_clock_skew(timestamp, now)


class WrittenAspect(Record):
    """A comment, label or section that ecos keeps up to date at an item: where it is, what it contains, and
    since when.
    """

    comment: CommentId | None
    text: str | None
    """What was written last. For a section, this is its digest."""
    as_of: Index
    at: Instant
    names: tuple[RepoId, ...] = ()
    """The other repositories that the text names or has ever named, since its readers can look at earlier versions."""
    details: Details = field(default_factory=Details)
    """The last detail of each class from the receipts of the writes."""


TRANSFERRED_REPLIES_ID = CommentId(0)
"""The comment id of a :class:`PostedReply` that stands for all replies that came with a transferred issue."""


class PostedReply(Record):
    """A reply that ecos wrote and may have to withdraw.

    That is so if the reply names other repositories, contains titles of items, or only explains commands that
    are mistakes.
    """

    comment: CommentId
    names: tuple[RepoId, ...]
    """The other repositories that the reply names."""
    at: Instant
    """When ecos wrote the reply."""
    titles: tuple[IssueId, ...] = ()
    """The items whose titles the reply contains."""
    mistaken: tuple[str, ...] = ()
    """The digests of the mistaken commands, if the reply does nothing but explain them."""
    is_old: bool = False
    """Whether the reply is tracked only for its names and titles, and apart from its thread's version.

    Before fold version 15, such a reply was forgotten. The decisions in those logs count only if each item
    has the version that they read, so a change to an old reply must not raise it.
    """


def list_recent_replies(replies: tuple[PostedReply, ...]) -> list[PostedReply]:
    """Return those of ``replies`` whose changes raise the version of their thread."""
    return [reply for reply in replies if not reply.is_old]


class MistakenCommands(Record):
    """The digests of those commands in one comment that are mistakes."""

    comment: CommentId
    commands: tuple[str, ...]


class WaitingCause(Record):
    """A cause, such as a webhook, that is in the log and has no decision yet."""

    received: Index
    """The index of the log entry with which the cause was received."""
    parked: str | None = None
    """Why the cause waits for a person, or None if it does not."""
    superseded: int = 0
    """How many decisions for the cause had no effect, because something that they had read changed."""
    repo: RepoId | None = None
    """The repository in which the cause happened, if any."""


class PendingAction(Record):
    """An action in the outbox, with the progress of the attempts to do it.

    Invariant: if ``attempting`` is set, so is ``first_attempt``.
    """

    cause: str
    action: Action
    place: tuple[Index, int]
    """The action's position in the outbox: the log index of its decision, and its ordinal within that decision."""
    as_of: Index
    attempts: int = 0
    attempting: bool = False
    """Whether an attempt has begun and not ended. The action may be on GitHub already, so look before writing."""
    first_attempt: Instant | None = None
    last_attempt: Instant | None = None
    uncertain: bool = False
    """Whether a failed attempt may have taken effect. The action may be on GitHub already, so look before writing."""
    retry_at: Instant | None = None
    settle_at: Instant | None = None
    """If this is set, the action is done, and is to be checked once more at this time."""
    comment: CommentId | None = None
    """The comment in which the action was done, once ``settle_at`` is set."""
    postponed: int = 0
    """How often in a row the action was put off, whether or not it was attempted."""
    since: Instant | None = None
    """When the first of the postponements that ``postponed`` counts took place."""
    names: tuple[RepoId, ...] = ()
    """The other repositories that an attempt named."""
    titles: tuple[IssueId, ...] = ()
    """The items whose titles an attempt contained."""
    set_at: Instant = Instant(0)
    """When ``retry_at`` or ``settle_at`` was set, by the same clock."""

    def get_due_time(self, now: Instant) -> Instant:
        """Return the earliest time at which the action may begin, or 0 for at once.

        The result is 0 also if the action was postponed by a clock that was ahead.
        """
        due_at = self.settle_at or self.retry_at
        return Instant(0) if due_at is None or is_beyond_clock_skew(self.set_at, now) else due_at


class ActionRefusal(Record):
    """The record that GitHub refused an action at an item."""

    what: str
    """The name that the module ``refusals`` gives to the refused action."""
    refused: PermanentWriteRefusal


class DueErasure(Record):
    """The record that the texts of a place must be erased, because the place is gone."""

    upto: Index
    """The texts that arrived up to this log entry are to be erased."""
    cause: str
    why: str
