"""Defines the types that all packages share. Identifiers are numbers wherever GitHub has one, because names change.

This file contains types only: no parsing of texts, no rules, no IO.
"""

from enum import Enum, StrEnum
from typing import NewType

from bot.basics.record import Record

RepoId = NewType("RepoId", int)
UserId = NewType("UserId", int)
InstallationId = NewType("InstallationId", int)
CommentId = NewType("CommentId", int)
"""The id of a comment, a review or a review comment; see ``bot/record/comment.py``."""
DeliveryId = NewType("DeliveryId", str)
"""GitHub's ``X-GitHub-Delivery``: one GUID for each event, the same on redelivery."""
AttemptId = NewType("AttemptId", int)
"""The id of one attempt by GitHub to deliver a webhook."""

Index = NewType("Index", int)
"""A position in the log. The first entry has 1, so 0 means "before everything"."""
Term = NewType("Term", int)
"""The number of a period during which one replica leads."""
ReplicaId = NewType("ReplicaId", str)

Instant = NewType("Instant", int)
"""A point in time, in milliseconds since 1970-01-01T00:00:00Z."""
FOREVER = Instant(2**53 - 1)
"""An instant that is later than any real time."""
Duration = NewType("Duration", int)
"""A length of time in milliseconds."""
HOUR = Duration(3_600_000)
DAY = Duration(24 * HOUR)

TextId = NewType("TextId", str)
"""The salted digest that identifies a text in the side table; see ``bot/record/text.py``."""
DraftId = NewType("DraftId", str)
"""Eight hexadecimal digits that name one run of a crew and its draft; people type them in ``approve``."""
FactId = NewType("FactId", str)
"""An id such as ``T3`` or ``W5``, which names a fact within one brief for a crew."""
StateHash = NewType("StateHash", str)


class IssueId(Record, order=True):
    """Identifies an issue or a pull request. The two share one numbering within a repository."""

    repo: RepoId
    number: int


class RepoName(Record, order=True):
    """A repository's ``owner/name`` as it was written. Compare names with :meth:`casefold`, because GitHub
    ignores case.
    """

    owner: str
    name: str

    def __str__(self) -> str:
        return f"{self.owner}/{self.name}"

    def casefold(self) -> RepoName:
        return RepoName(self.owner.casefold(), self.name.casefold())


class IssueRef(Record, order=True):
    """A reference ``owner/name#number``, as people write it. It is valid only until the repository is renamed."""

    repo: RepoName
    number: int

    def __str__(self) -> str:
        return f"{self.repo}#{self.number}"


class PinKind(StrEnum):
    """What a project's pin of a library names."""

    RELEASE = "release"
    """A version in a registry."""
    COMMIT = "commit"
    """A commit of the library's repository."""


class ChangeReach(StrEnum):
    """Which users of a repository a change of it can reach."""

    ALL_USERS = "all-users"
    CHECKOUTS = "checkouts"
    """Those that get more than its packages: it is their submodule, or they call its actions or workflows."""
    NO_USER = "no-user"


class PinStage(StrEnum):
    """How far a pull request that was tested with stand-ins is from passing without them."""

    UNMERGED = "unmerged"
    """A library's pull request is not merged."""
    DUE = "due"
    """A runner is to test it without the stand-ins, and to move its pins if that fails."""
    RELEASE = "release"
    """A person must release a library."""
    FAULT = "fault"
    """A command fails for a reason outside the work. The runner tries again."""
    FAILS = "fails"
    """The tests fail even with the moved pins."""


class Visibility(StrEnum):
    PUBLIC = "public"
    INTERNAL = "internal"
    PRIVATE = "private"


class Permission(Enum):
    """GitHub's ``role_name`` of a collaborator, weakest first.

    https://docs.github.com/rest/collaborators/collaborators#get-repository-permissions-for-a-user
    """

    UNKNOWN = -1
    """GitHub would not reveal the permission to a scan. It allows nothing."""
    NONE = 0
    READ = 1
    TRIAGE = 2
    WRITE = 3
    MAINTAIN = 4
    ADMIN = 5

    def is_at_least(self, needed: Permission) -> bool:
        return self._value_ >= needed._value_  # ``value`` is a property, and several times as slow.


PERMISSIONS_BY_ROLE_NAME = {
    permission.name.lower(): permission for permission in Permission if permission is not Permission.UNKNOWN
}
"""Each permission by the role name that GitHub uses for it."""


class ItemKind(StrEnum):
    ISSUE = "issue"
    PULL_REQUEST = "pull_request"


class ItemState(StrEnum):
    OPEN = "open"
    CLOSED = "closed"
    MERGED = "merged"


OPERATOR = UserId(0)
"""The user id of the person at the terminal of ecos's own machine, who has every right and no GitHub account."""
OPERATOR_LOGIN = "operator"
"""What stands in place of a login for the person who runs ecos, who acts without a GitHub account."""


class Language(StrEnum):
    """The languages in which ecos writes on GitHub."""

    ENGLISH = "en"
    FRENCH = "fr"


class CheckLevel(StrEnum):
    """How strictly the dependency check of a pull request is enforced, weakest first."""

    OBSERVE = "observe"
    """The check only informs."""
    ADVISE = "advise"
    """The check asks for attention, and blocks nothing."""
    GATE = "gate"
    """The check fails while a dependency is open, which blocks merging where a ruleset requires the check."""


class Relation(StrEnum):
    """How one item relates to another, in the direction from the first to the second."""

    DEPENDS_ON = "depends-on"
    PART_OF = "part-of"
    COORDINATES = "coordinates"
    USES = "uses"
    INTEGRATES = "integrates"
    FEEDS = "feeds"
    IMPLEMENTS = "implements"
    DUPLICATES = "duplicates"
    CLOSES = "closes"
    RELATES = "relates"


class AssignmentAlgorithm(StrEnum):
    HUNGARIAN = "hungarian"
    GREEDY = "greedy"
