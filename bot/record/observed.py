"""What a decision knew from outside the log. Stored with it, so that it can be repeated without GitHub."""

from enum import StrEnum

from bot.frozen import dataclass, field
from bot.record.detail import Detail, Details
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.record.kind import kind
from bot.record.link import Origin
from bot.vocabulary import (
    DAY,
    CommentId,
    Duration,
    Instant,
    IssueId,
    IssueRef,
    Permission,
    RepoId,
    UserId,
    Visibility,
)

SCANNER = UserId(-1)
"""Stands in for the App's account during ``ecos scan``, which has no account and writes nothing."""
STAND_IN = UserId(2**53 - 1)
"""Stands in for the App's account while ecos writes with a user's token. No account of GitHub has this id."""
OTHER_STAND_IN = UserId(STAND_IN - 1)
"""The same for every other ecos that writes with a user's token."""


@dataclass(frozen=True, slots=True, order=True)
class PermissionSeen:
    repo: RepoId
    user: UserId
    permission: Permission


@dataclass(frozen=True, slots=True)
class ItemSeen:
    """The answer to "what is ``ref``?"; both are ``None`` if GitHub shows ecos no such item.

    ``not_planned``: as in ``Marks``.
    """

    ref: IssueRef
    item: ItemSnapshot | None
    repository: RepositorySnapshot | None
    not_planned: bool = False


@dataclass(frozen=True, slots=True)
class AppSeen:
    """The App: its name in mentions, the account that it writes as, and the host of GitHub's pages."""

    slug: str
    user: UserId
    host: str

    @property
    def scans(self) -> bool:
        return self.user == SCANNER

    @property
    def as_user(self) -> bool:
        """Whether ecos writes in a person's name."""
        return self.user == STAND_IN


@kind("relation-seen")
class RelationSeen(Detail):
    """Whether GitHub shows a relation. Asked after contradictory webhooks about it within one second."""

    present: bool


@kind("head-seen")
class HeadSeen(Detail):
    """The newest commit of a pull request. Asked after webhooks of one second that name different ones."""

    commit: str


@kind("visibility-seen")
class VisibilitySeen(Detail):
    """Who may see the repository of a webhook now. Asked if the webhook and the state disagree."""

    visibility: Visibility


@kind("lacks")
class Lacks(Detail):
    """What the App needs and an installation does not grant: permissions, as in ``issues: write``, and events. Read
    when somebody asks how ecos is set up.
    """

    permissions: tuple[str, ...] = ()
    events: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Observed:
    """``overtaken``: a comment whose stored text wins over a webhook of the same second with another text.

    ``details``: what single features asked for.
    """

    at: Instant
    app: AppSeen
    permissions: tuple[PermissionSeen, ...] = ()
    items: tuple[ItemSeen, ...] = ()
    overtaken: CommentId | None = None
    details: Details = field(default_factory=Details)


LATE = Duration(5 * 60_000)
"""A command that is read later than this runs only if what it refers to has not changed."""
OLDEST = Duration(14 * DAY)
"""No older command runs."""


class Hindrance(StrEnum):
    """Why a late command does not run."""

    TOO_OLD = "too-old"
    TIME_OVER = "time-over"
    CLOSED = "closed"
    REOPENED = "reopened"
    EDITED = "edited"
    PUSHED = "pushed"
    OVERRULED = "overruled"
    EXPIRED = "expired"
    STOOD_BACK = "stood-back"


class EarlierAnswer(StrEnum):
    """What the reactions of a command show, or else its reply."""

    NONE = "none"
    RAN = "ran"
    FAILED = "failed"


@dataclass(frozen=True, slots=True)
class Change:
    """What happened to ``item`` after a command was written."""

    item: IssueId
    what: Hindrance


@kind("read-late")
class ReadLate(Detail):
    """The commands at ``origin`` are read after ``age``, in whole hours, and GitHub shows ``changes`` since.

    ``earlier``: the answer of an ecos whose log is lost, as before a restore. ``lacks_reaction``: that ecos stopped
    after its reply, so it may not have done what the reply announces. ``counted``: as in that ``Reply``.
    """

    origin: Origin
    age: Duration
    earlier: EarlierAnswer = EarlierAnswer.NONE
    changes: tuple[Change, ...] = ()
    lacks_reaction: bool = False
    counted: tuple[str, ...] = ()
