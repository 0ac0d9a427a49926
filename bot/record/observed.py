"""Defines what a decision knew from outside the log. This is stored with it, so that it can be replayed
without GitHub.
"""

from enum import StrEnum

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import (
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
from bot.record.detail import Details, FeatureDetail
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.record.kind import kind
from bot.record.link import Origin
from bot.record.snapshots import Actor

SCANNER_USER_ID = UserId(-1)
"""The placeholder for the App's account during ``ecos scan``, which has no account and writes nothing."""
PLACEHOLDER_USER_ID = UserId(2**53 - 1)
"""The placeholder for the App's account while ecos writes with a user's token. No account of GitHub has this id."""
OTHER_PLACEHOLDER_USER_ID = UserId(PLACEHOLDER_USER_ID - 1)
"""The placeholder account for every other instance of ecos that writes with a user's token."""


class PermissionSeen(Record, order=True):
    """The permission that ``user`` had in ``repo`` when a decision was made."""

    repo: RepoId
    user: UserId
    permission: Permission


class ItemLookupResult(Record):
    """The result of looking up the reference ``ref`` for a decision.

    ``item`` and ``repository`` are ``None`` if GitHub shows ecos no such item.
    """

    ref: IssueRef
    item: ItemSnapshot | None
    repository: RepositorySnapshot | None
    not_planned: bool = False
    """Whether the item was closed as not planned, or as a duplicate."""


class AppIdentitySeen(Record, omit_defaults=True):
    """The identity of ecos's GitHub App: its name in mentions, the account that it writes as, and the host of
    GitHub's pages.
    """

    slug: str
    user: UserId
    host: str
    is_sandbox: bool = field(default=False, name="is_practice")
    """Whether it runs under ``ecos sandbox --up``, where ``ecos up`` and ``ecos run`` would start another ecos."""
    owner: Actor | None = None
    """The account that owns the App or the token, if it is known."""

    @property
    def is_accountless_scan(self) -> bool:
        """Whether ecos runs as ``ecos scan``, without an account."""
        return self.user == SCANNER_USER_ID

    @property
    def as_user(self) -> bool:
        """Whether ecos writes in a person's name."""
        return self.user == PLACEHOLDER_USER_ID


@kind("relation-seen")
class RelationPresenceSeen(FeatureDetail):
    """The detail that records whether GitHub shows a relation.

    Ecos asks for it after contradictory webhooks about the relation within one second.
    """

    present: bool


@kind("head-seen")
class PullHeadSeen(FeatureDetail):
    """The detail that records the newest commit of a pull request.

    Ecos asks for it after webhooks of the same second that name different commits.
    """

    commit: str


@kind("visibility-seen")
class VisibilitySeen(FeatureDetail):
    """The detail that records the current visibility of a webhook's repository.

    Ecos asks for it if the webhook and the state disagree.
    """

    visibility: Visibility


@kind("lacks")
class MissingAppPermissions(FeatureDetail):
    """The permissions, such as ``issues: write``, and the events that the App needs and an installation does not grant.

    They are read when somebody asks how ecos is set up.
    """

    permissions: tuple[str, ...] = ()
    events: tuple[str, ...] = ()


class DecisionObservations(Record):
    """Everything that one decision learned from outside the log, such as the time, permissions and fetched items."""

    at: Instant
    app: AppIdentitySeen
    permissions: tuple[PermissionSeen, ...] = ()
    items: tuple[ItemLookupResult, ...] = ()
    overtaken: CommentId | None = None
    """A comment whose stored text wins over a webhook of the same second with another text."""
    details: Details = field(default_factory=Details)
    """What individual features asked for."""


LATE_COMMAND_AGE = Duration(5 * 60_000)
"""The age from which a command counts as late. A late command runs only if what it refers to has not changed."""
MAX_COMMAND_AGE = Duration(14 * DAY)
"""The age from which a command does not run at all."""


class LateCommandSkipReason(StrEnum):
    """The reason why a command that ecos read late does not run."""

    TOO_OLD = "too-old"
    TIME_OVER = "time-over"
    CLOSED = "closed"
    REOPENED = "reopened"
    EDITED = "edited"
    PUSHED = "pushed"
    OVERRULED = "overruled"
    EXPIRED = "expired"
    STOOD_BACK = "stood-back"


class EarlierCommandOutcome(StrEnum):
    """Whether and how a command was answered before, according to its reactions on GitHub or else its reply."""

    NONE = "none"
    RAN = "ran"
    FAILED = "failed"


class Change(Record):
    """Something that happened to ``item`` after a command was written, and that may keep the command from running."""

    item: IssueId
    what: LateCommandSkipReason


@kind("read-late")
class CommandsReadLate(FeatureDetail):
    """The detail that records that the commands at ``origin`` were read late, and what has happened since
    they were written.
    """

    origin: Origin
    age: Duration
    """The age of the commands, rounded down to whole hours."""
    earlier: EarlierCommandOutcome = EarlierCommandOutcome.NONE
    """The answer given by an ecos whose log is lost, as before a backup was restored."""
    changes: tuple[Change, ...] = ()
    """The changes that GitHub shows since the commands were written."""
    lacks_reaction: bool = False
    """Whether that earlier ecos stopped after its reply, so that it may not have done what the reply announces."""
    counted: tuple[str, ...] = ()
    """The digests of the commands that must run anyway: ``Reply.counted`` of the earlier reply."""
