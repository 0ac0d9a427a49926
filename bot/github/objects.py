"""GitHub's accounts, repositories, items and comments in webhooks and REST answers, and what they become in the log.

A shape lists only the fields that are read. One with a default may be missing: in old recordings, or on an old GitHub
Enterprise Server. Any value is accepted for one of the type ``object``.
"""

from datetime import UTC, datetime
from typing import Annotated, TypeVar

import msgspec

from bot.errors import Outage
from bot.frozen import dataclass
from bot.record.comment import MAX_COMMENT_NUMBER
from bot.record.listed import RelationSummary
from bot.record.policy import RepositoryCandidate
from bot.record.snapshots import Actor, Branches, ItemSnapshot, Marks, RepositorySnapshot, Verdict
from bot.text.pull_names import find_issue_number_in_branch
from bot.text.section import strip_sections
from bot.text.skills import build_marks
from bot.vocabulary import (
    Instant,
    IssueId,
    ItemKind,
    ItemState,
    RepoId,
    RepoName,
    TextId,
    UserId,
    Visibility,
)

T = TypeVar("T")
_ID = msgspec.Meta(ge=1, le=2**63 - 1)
Id = Annotated[int, _ID]
CommentNumber = Annotated[int, msgspec.Meta(ge=1, le=MAX_COMMENT_NUMBER)]
Sha = Annotated[str, msgspec.Meta(pattern="^[0-9a-f]{40,64}$")]

NOBODY = Actor(UserId(0), "")
"""Stands for ``null`` in a webhook, which GitHub sends for a deleted account, and for the sender of what ecos read."""
GHOST = Actor(UserId(10137), "ghost")
"""Stands for ``null`` in a REST answer: the account that GitHub shows in place of a deleted one."""
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


class Shape(msgspec.Struct, gc=False):
    """The base of what is read from GitHub's JSON, which has no reference cycles."""


def parse(body: object, shape: type[T], what: str) -> T:
    """The decoded ``body`` of a REST answer about ``what``, as ``shape``. Raises Outage, which quotes no value."""
    try:
        return msgspec.convert(body, shape)
    except msgspec.ValidationError as error:
        raise unexpected(what, str(error)) from None
    except UnicodeEncodeError:
        raise unexpected(what, "a key or a time has a lone surrogate") from None


def unexpected(what: str, flaw: str) -> Outage:
    return Outage(f"GitHub answered something unexpected for {what}: {flaw}")


def instant(at: datetime) -> Instant:
    """A time without a zone is in UTC."""
    since = (at if at.tzinfo else at.replace(tzinfo=UTC)) - _EPOCH
    # Adding its fields is faster than dividing by a timedelta.
    return Instant(since.days * 86_400_000 + since.seconds * 1000 + since.microseconds // 1000)


class Named(Shape):
    id: Id


class Account(Shape):
    """An enterprise has a slug where other accounts have a login."""

    id: Annotated[UserId, _ID]
    login: str | None = None
    slug: str | None = None
    type: object = None


def actor(account: Account | None, deleted: Actor = NOBODY) -> Actor:
    if account is None:
        return deleted
    return Actor(account.id, account.login or account.slug or "", account.type == "Bot")


class Owner(Shape):
    id: Annotated[UserId, _ID]
    login: str


class Repository(Shape):
    id: Annotated[RepoId, _ID]
    name: str
    owner: Owner
    private: bool | None = None
    visibility: str | None = None
    archived: bool | None = None
    fork: bool | None = None
    topics: tuple[str, ...] | None = None
    description: str | None = None
    has_issues: object = None

    def candidate(self) -> RepositoryCandidate:
        name = RepoName(self.owner.login, self.name)
        return RepositoryCandidate(name, bool(self.fork), bool(self.archived), self.topics or ())

    def snapshot(self, enterprise: Named | None = None) -> RepositorySnapshot:
        """Only a webhook names the ``enterprise``."""
        return RepositorySnapshot(
            id=self.id,
            name=RepoName(self.owner.login, self.name),
            owner=self.owner.id,
            visibility=visibility(self.visibility, self.private),
            archived=bool(self.archived),
            enterprise=enterprise.id if enterprise else None,
        )


def visibility(named: str | None, private: bool | None) -> Visibility:
    """The stricter of the two fields, and private if in doubt. Recorded ``privatized`` events still say ``public``."""
    if not private and (named == "public" or (named is None and private is False)):
        return Visibility.PUBLIC
    return Visibility.INTERNAL if named == "internal" else Visibility.PRIVATE


@dataclass(frozen=True, slots=True)
class ItemRead:
    """An issue or pull request with what people wrote, without sections by ecos. An empty body is ``None``.

    ``repository`` and ``number`` are its current place. ``reader.item_from`` adds the fields that have a default.
    """

    repository: RepoName
    number: int
    kind: ItemKind
    state: ItemState
    title: str
    body: str | None
    author: Actor
    created_at: Instant
    updated_at: Instant
    closed_at: Instant | None = None
    relatives: RelationSummary = RelationSummary(0)
    marks: Marks = Marks()
    labels: tuple[str, ...] = ()
    draft: bool = False

    def snapshot(self, repo: RepoId, title: TextId, body: TextId | None) -> ItemSnapshot:
        id_ = IssueId(repo, self.number)
        created = self.created_at
        updated = self.updated_at
        return ItemSnapshot(
            id=id_,
            kind=self.kind,
            state=self.state,
            title=title,
            body=body,
            author=self.author,
            created_at=created,
            updated_at=updated,
            draft=self.draft,
        )


class Merge(Shape):
    merged_at: object = None


class Item(Shape):
    """An issue, or a pull request: as itself (``merged_at``) or shown as an issue (``pull_request``)."""

    number: Id
    title: str
    created_at: datetime
    updated_at: datetime
    body: str | None = None
    state: str | None = None
    state_reason: object = None
    closed_at: datetime | None = None
    merged_at: datetime | None = None
    user: Account | None = None
    pull_request: Merge | None = None
    draft: object = None

    def read(self, home: RepoName, deleted: Actor, kind: ItemKind | None = None) -> ItemRead:
        """``kind``: needed for a pull request as itself. Recorded ``pinned`` events have no ``state``."""
        if self.merged_at or (self.pull_request and self.pull_request.merged_at):
            state = ItemState.MERGED
        else:
            closed = self.state == "closed" if self.state else self.closed_at is not None
            state = ItemState.CLOSED if closed else ItemState.OPEN
        return ItemRead(
            repository=home,
            number=self.number,
            kind=kind or (ItemKind.PULL_REQUEST if self.pull_request else ItemKind.ISSUE),
            state=state,
            title=self.title,
            body=strip_sections(self.body) or None,
            author=actor(self.user, deleted),
            created_at=instant(self.created_at),
            updated_at=instant(self.updated_at),
            draft=self.draft is True and state is ItemState.OPEN,
        )


def label_names(labels: object) -> tuple[str, ...]:
    """A label is an object, or only its name. Anything else is skipped."""
    listed = labels if isinstance(labels, list) else ()
    names = [label.get("name") if isinstance(label, dict) else label for label in listed]
    return tuple([name for name in names if isinstance(name, str)])


class MarkedIssue(Item):
    assignees: tuple[Account | None, ...] | None = None
    labels: object = None

    def marks(self) -> Marks:
        logins = [user.login for user in self.assignees or () if user and user.login]
        return build_marks(logins, label_names(self.labels), self.state_reason, self.title)


class Home(Named):
    default_branch: str | None = None


class Commit(Shape):
    sha: Sha


class Branch(Commit):
    """``repo`` is null once a fork is deleted."""

    ref: str = ""
    repo: Home | None = None


class Pull(Item):
    head: Branch | None = None
    base: Branch | None = None
    merged_by: Account | None = None

    def branches(self, home: Home | None = None) -> Branches | None:
        """``home``: its repository, by default that of its base. ``None`` if the default branch is not known."""
        base = self.base
        head = self.head
        home = home or (base.repo if base else None)
        if not (base and base.ref and head and home and home.default_branch):
            return None
        return Branches.from_names(
            None if base.ref == home.default_branch else base.ref,
            head.ref if head.repo and head.repo.id == home.id else None,
            instant(self.merged_at) if self.merged_at else Instant(0),
            find_issue_number_in_branch(head.ref or ""),
        )


class Comment(Shape):
    id: CommentNumber
    created_at: datetime
    updated_at: datetime
    body: str | None = None
    user: Account | None = None


def verdict_of(state: str | None) -> Verdict | None:
    """``None`` for a review that only comments. REST writes the ``state`` in capitals, and webhooks do not."""
    return next((verdict for verdict in Verdict if verdict == (state or "").lower()), None)


class Installation(Named):
    """Old recordings contain times in seconds."""

    account: Account | None = None
    updated_at: datetime | Annotated[int, msgspec.Meta(ge=0, le=2**40)] | None = None
    suspended_at: object = None

    @property
    def changed_at(self) -> Instant:
        at = self.updated_at
        return instant(at) if isinstance(at, datetime) else Instant((at or 0) * 1000)
