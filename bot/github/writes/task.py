"""The input and the results of performing an action.

Times are values here: nothing in this file, or in the code that performs actions, reads a clock.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field

from bot.errors import BrokenInvariant
from bot.github.port import Call, Outcome
from bot.record.action import Action, ActionId
from bot.record.detail import Details
from bot.vocabulary import (
    CommentId,
    Duration,
    Index,
    InstallationId,
    Instant,
    IssueId,
    RepoId,
    RepoName,
    UserId,
)


@dataclass(frozen=True, slots=True)
class WriteTimeouts:
    """``client_timeout``: the longest wait for one answer; ``settle``: how much longer a write may take to appear."""

    client_timeout: Duration = Duration(10_000)
    settle: Duration = Duration(10_000)

    @property
    def quiet(self) -> Duration:
        """The time from a write of unknown result to the first check that is reliable."""
        return Duration(self.client_timeout + self.settle)


@dataclass(frozen=True, slots=True)
class Tries:
    """Earlier attempts at the same action, without the current one.

    ``count`` writes may have been sent, the first not before ``first``, the last not after ``last``. ``uncertain``: at
    least one of them may be on GitHub, or may still appear. A ``Refresh`` that replaces an uncertain one inherits its
    tries. ``postponed``: how often it was put off, first at ``since``, since an attempt that only reads may fail
    without ever writing. ``unlogged``: since when a text may have been written without an entry in this log, which may
    have been restored from a backup.
    """

    count: int = 0
    first: Instant | None = None
    last: Instant | None = None
    uncertain: bool = False
    postponed: int = 0
    since: Instant | None = None
    unlogged: Instant | None = None

    @property
    def failures(self) -> int:
        """How often it has failed so far."""
        return max(self.count, self.postponed)

    @property
    def begun(self) -> Instant | None:
        """Since when the action has been failing."""
        return self.first if self.since is None else self.since


@dataclass(frozen=True, slots=True)
class TimedOutcome:
    """The outcome of a call, and when it arrived."""

    outcome: Outcome
    at: Instant


Send = Callable[[Call], Awaitable[TimedOutcome]]


async def _nowhere(call: Call) -> TimedOutcome:
    raise BrokenInvariant(f"nobody sends {call.method} {call.path}")


@dataclass(frozen=True, slots=True)
class Task:
    """One action with everything that is needed to do it.

    - ``me``: the App's own user
    - ``as_of``: the index of the log from which ``text``, or ``present``, was made
    - ``text``: without its marker; ``None`` if what is kept up to date must be removed
    - ``comment``: the comment by ecos as last known, or the one in a reply's receipt when it is settled
    - ``plan``: what else the feature of this write needs, in a class of its own
    - ``present``: whether what is desired must be there
    - ``names``: the repositories that ``text`` names besides its own
    - ``titles``: the items whose titles a reply contains
    - ``anew``: write a new comment and delete the old one, since readers can look at what an edited one said before
    - ``restored``: what must be in a body in place of ``over``; ``None`` if it was erased
    - ``other``: the repository of a link's target
    - ``send``: sends a call, once; before the first write, the log says that the action begins
    """

    id: ActionId
    action: Action
    repo: RepoName
    installation: InstallationId
    me: UserId
    as_of: Index
    text: str | None = None
    comment: CommentId | None = None
    plan: object = None
    present: bool = False
    names: tuple[RepoId, ...] = ()
    titles: tuple[IssueId, ...] = ()
    anew: bool = False
    restored: str | None = None
    over: str | None = None
    other: RepoName | None = None
    tries: Tries = Tries()
    timeouts: WriteTimeouts = WriteTimeouts()
    send: Send = field(default=_nowhere, compare=False)


@dataclass(frozen=True, slots=True)
class Performed:
    """The action is done; fields as in ``Done``. ``settle_at``: an earlier write may appear late, so check again then.

    ``refusal``: GitHub's message for a secondary step that it refused. ``refused``: it refused everything; the receipt
    then says when to try again.
    """

    status: int
    comment: CommentId | None = None
    text: str | None = None
    as_of: Index | None = None
    already: bool = False
    twins_removed: int = 0
    request_id: str | None = None
    settle_at: Instant | None = None
    refusal: str | None = None
    refused: bool = False
    details: Details = field(default_factory=Details)


@dataclass(frozen=True, slots=True)
class Postponed:
    """To be tried again, not before ``retry_at``. ``uncertain``: this or an earlier attempt may be on GitHub.

    ``usual``: nothing went wrong, so it needs no warning.
    """

    reason: str
    retry_at: Instant
    uncertain: bool
    usual: bool = False


@dataclass(frozen=True, slots=True)
class GivenUp:
    """A retry would not help, or the retries have timed out. ``status``: that of GitHub's refusal, if any."""

    reason: str
    uncertain: bool
    status: int | None = None


@dataclass(frozen=True, slots=True)
class Settled:
    """No earlier write can appear any more. ``rewritten``: a late one had, so ``text`` (from ``as_of``) replaced it."""

    twins_removed: int = 0
    rewritten: bool = False
    text: str | None = None
    as_of: Index | None = None


Result = Performed | Postponed | GivenUp
Settlement = Settled | Postponed | GivenUp
