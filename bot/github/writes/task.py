"""Defines the input (``WriteTask``) and the possible results of performing an action on GitHub.

Times are passed as values: nothing in this file, or in the code that performs actions, reads a clock.
"""

from collections.abc import Awaitable, Callable

from msgspec import field

from bot.basics.errors import BrokenInvariant
from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Duration, Index, InstallationId, Instant, IssueId, RepoId, RepoName, UserId
from bot.github.objects import FetchedItem
from bot.github.port import Call, Outcome
from bot.github.shared_reads import RunConcurrently, run_in_turn
from bot.record.action import Action, ActionId
from bot.record.detail import Details


class WriteTimeouts(Record):
    """The timeouts that say how long a write may take to appear on GitHub."""

    client_timeout: Duration = Duration(10_000)
    """The longest wait for one answer from GitHub."""
    settle: Duration = Duration(10_000)
    """How much longer than ``client_timeout`` a write may take to appear."""

    @property
    def quiet_period(self) -> Duration:
        """The time from a write of unknown result until a check can reliably tell whether it took effect."""
        return Duration(self.client_timeout + self.settle)


class EarlierAttempts(Record):
    """A summary of the earlier attempts at the same action, without the current one.

    A ``RefreshItemAspect`` that replaces an uncertain one inherits its attempts.
    """

    count: int = 0
    """The number of writes that may have been sent."""
    first: Instant | None = None
    """The first write was not sent before this time."""
    last: Instant | None = None
    """The last write was not sent after this time."""
    uncertain: bool = False
    """Whether at least one of the writes may be on GitHub, or may still appear there."""
    postponed: int = 0
    """How often the action was postponed. This is counted since an attempt that only reads may fail without writing."""
    since: Instant | None = None
    """The time at which the action was first postponed."""
    unlogged: Instant | None = None
    """The time since which a text may have been written without an entry in this log.

    That can happen because the log may have been restored from a backup.
    """

    @property
    def failure_count(self) -> int:
        """How often the action has failed so far."""
        return max(self.count, self.postponed)

    @property
    def failing_since(self) -> Instant | None:
        """The time since which the action has been failing, or None if it has not failed."""
        return self.first if self.since is None else self.since


class TimedOutcome(Record):
    """The outcome of a call to GitHub, together with the time at which it arrived."""

    outcome: Outcome
    at: Instant


SendCall = Callable[[Call], Awaitable[TimedOutcome]]


async def _refuse_to_send(call: Call) -> TimedOutcome:
    """Raise BrokenInvariant. This is the default of ``WriteTask.send``, for a task that was given no sender."""
    raise BrokenInvariant(f"nobody sends {call.method} {call.path}")


class WriteTask(Record):
    """One action to perform on GitHub, with everything that is needed to perform it."""

    id: ActionId
    action: Action
    repo: RepoName
    installation: InstallationId
    me: UserId
    """The App's own user."""
    as_of: Index
    """The index of the log from which ``text``, or ``present``, was computed."""
    text: str | None = None
    """The text to write, without its marker. It is None if a text that ecos keeps up to date must be removed."""
    comment: CommentId | None = None
    """The comment by ecos as last known. When a reply is settled, it is the comment in the reply's receipt."""
    write_input: object = None
    """Whatever else the feature of this write needs, in a class of its own."""
    present: bool = False
    """Whether the thing that the action is about must exist on GitHub afterwards."""
    names: tuple[RepoId, ...] = ()
    """The repositories that ``text`` names besides its own."""
    titles: tuple[IssueId, ...] = ()
    """The items whose titles a reply contains."""
    anew: bool = False
    """Whether to write a new comment and delete the old one, since readers can look at the history of an edited one."""
    earlier_digest: str | None = None
    """The digest of a text that says the same as ``text`` in an earlier release's words. A comment may keep that."""
    restored: str | None = None
    """The text that must be in a body in place of ``over``, or None if it was erased."""
    over: str | None = None
    """The text in a body that ``restored`` replaces."""
    other: RepoName | None = None
    """The repository of a link's target."""
    tries: EarlierAttempts = EarlierAttempts()
    timeouts: WriteTimeouts = WriteTimeouts()
    send: SendCall = _refuse_to_send
    """Sends one call, without retries. Before the first write, it records in the log that the action begins."""
    run_concurrently: RunConcurrently = run_in_turn


class WritePerformed(Record):
    """The result of an action that is done. Its fields correspond to those of the receipt ``Done``."""

    status: int
    comment: CommentId | None = None
    text: str | None = None
    as_of: Index | None = None
    already: bool = False
    twins_removed: int = 0
    request_id: str | None = None
    settle_at: Instant | None = None
    """The time at which to check again, because an earlier write may appear late."""
    refusal: str | None = None
    """GitHub's message for a secondary step that it refused."""
    refused: bool = False
    """Whether GitHub refused the whole action. The receipt then says when to try again."""
    details: Details = field(default_factory=Details)
    opened: FetchedItem | None = None
    """The issue that the action has opened. It goes into the log as an event of its own, with the receipt."""


class WritePostponed(Record):
    """The result of an action that has to be tried again, but not before ``retry_at``."""

    reason: str
    retry_at: Instant
    uncertain: bool
    """Whether this attempt or an earlier one may be on GitHub."""
    usual: bool = False
    """Whether nothing went wrong, so that the postponement needs no warning."""


class GivenUp(Record):
    """The result of an action that is abandoned, since a retry would not help or the retries have timed out."""

    reason: str
    uncertain: bool
    status: int | None = None
    """The HTTP status with which GitHub refused the action, if it did."""


class FinalCheckResult(Record):
    """The result of the final check of a retried write: no earlier write can appear any more."""

    twins_removed: int = 0
    """The number of duplicates that were removed."""
    rewritten: bool = False
    """Whether a late write had appeared, so that ``text``, computed at ``as_of``, was written to replace it."""
    text: str | None = None
    as_of: Index | None = None


WriteResult = WritePerformed | WritePostponed | GivenUp
SettleResult = FinalCheckResult | WritePostponed | GivenUp
