"""The types that all packages share. Identifiers are numbers wherever GitHub has one, because names change.

This file contains types only: no parsing of texts, no rules, no IO.
"""

from enum import Enum, StrEnum
from typing import NewType

from bot.frozen import dataclass

RepoId = NewType("RepoId", int)
UserId = NewType("UserId", int)
InstallationId = NewType("InstallationId", int)
CommentId = NewType("CommentId", int)
"""A comment, a review or a review comment; see ``bot/record/comment.py``."""
DeliveryId = NewType("DeliveryId", str)
"""GitHub's ``X-GitHub-Delivery``: one GUID for each event, the same on redelivery."""
AttemptId = NewType("AttemptId", int)
"""One attempt of GitHub to deliver a webhook."""

Index = NewType("Index", int)
"""Position in the log; the first entry has 1, so 0 means "before everything"."""
Term = NewType("Term", int)
ReplicaId = NewType("ReplicaId", str)

Instant = NewType("Instant", int)
"""Milliseconds since 1970-01-01T00:00:00Z."""
FOREVER = Instant(2**53 - 1)
"""Later than any time."""
Duration = NewType("Duration", int)
"""Milliseconds."""
HOUR = Duration(3_600_000)
DAY = Duration(24 * HOUR)

TextId = NewType("TextId", str)
"""Salted digest of a text in the side table; see ``bot/record/text.py``."""
DraftId = NewType("DraftId", str)
"""Eight hexadecimal digits that name one run of a crew and its draft; people type them in ``approve``."""
FactId = NewType("FactId", str)
"""``T3`` or ``W5``: names a fact within one brief."""
StateHash = NewType("StateHash", str)


@dataclass(frozen=True, slots=True, order=True)
class IssueId:
    """An issue or pull request: they share one numbering within a repository."""

    repo: RepoId
    number: int


@dataclass(frozen=True, slots=True, order=True)
class RepoName:
    """``owner/name`` as written; compare with :meth:`folded`, because GitHub ignores case."""

    owner: str
    name: str

    def __str__(self) -> str:
        return f"{self.owner}/{self.name}"

    def folded(self) -> "RepoName":
        return RepoName(self.owner.casefold(), self.name.casefold())


@dataclass(frozen=True, slots=True, order=True)
class IssueRef:
    """``owner/name#number``: how a person refers to an issue; valid until the next rename."""

    repo: RepoName
    number: int

    def __str__(self) -> str:
        return f"{self.repo}#{self.number}"


class Visibility(StrEnum):
    PUBLIC = "public"
    INTERNAL = "internal"
    PRIVATE = "private"


class Permission(Enum):
    """GitHub's ``role_name`` of a collaborator, weakest first.

    https://docs.github.com/rest/collaborators/collaborators#get-repository-permissions-for-a-user
    """

    UNKNOWN = -1
    """GitHub would not tell a scan. It allows nothing."""
    NONE = 0
    READ = 1
    TRIAGE = 2
    WRITE = 3
    MAINTAIN = 4
    ADMIN = 5

    def covers(self, needed: "Permission") -> bool:
        return self.value >= needed.value


ROLES = {one.name.lower(): one for one in Permission if one is not Permission.UNKNOWN}
"""By GitHub's name."""


class ItemKind(StrEnum):
    ISSUE = "issue"
    PULL_REQUEST = "pull_request"


class ItemState(StrEnum):
    OPEN = "open"
    CLOSED = "closed"
    MERGED = "merged"


class Language(StrEnum):
    """The languages in which ecos writes on GitHub."""

    ENGLISH = "en"
    FRENCH = "fr"


class CheckLevel(StrEnum):
    """What the dependency check of a pull request leads to, weakest first."""

    OBSERVE = "observe"
    """It only informs."""
    ADVISE = "advise"
    """It asks for attention, and blocks nothing."""
    GATE = "gate"
    """It fails while a dependency is open, which blocks merging where a ruleset requires the check."""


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
