"""Defines the JSON shapes of GitHub's accounts, repositories, items and comments in webhooks and REST
answers, and converts them to the log's types.

A shape lists only the fields that are read. A field with a default may be missing: in old recordings, or on
an old GitHub Enterprise Server. A field of the type ``object`` accepts any value.
"""

from collections.abc import Container
from datetime import UTC, datetime
from typing import Annotated

import msgspec

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState, RepoId, RepoName, TextId, UserId, Visibility
from bot.github.watch import report_unreadable
from bot.record.comment import MAX_COMMENT_NUMBER
from bot.record.import_pages import RelationSummary
from bot.record.policy import RepositoryCandidate
from bot.record.snapshots import Actor, Branches, ItemSnapshot, Marks, RepositorySnapshot, ReviewStance
from bot.text.pull_names import find_issue_number_in_branch
from bot.text.reverts import find_reverted_number_in_branch
from bot.text.section import strip_sections
from bot.text.skills import build_assignee_and_label_marks

_ID_RANGE = msgspec.Meta(ge=1, le=2**63 - 1)
Id = Annotated[int, _ID_RANGE]
CommentNumber = Annotated[int, msgspec.Meta(ge=1, le=MAX_COMMENT_NUMBER)]
Sha = Annotated[str, msgspec.Meta(pattern="^[0-9a-f]{40,64}$")]

NOBODY = Actor(UserId(0), "")
"""The actor that stands for ``null`` in a webhook, which GitHub sends for a deleted account. It is also the
sender of what ecos read by itself.
"""
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)

replace_fields = msgspec.structs.replace
"""Copies a :class:`GitHubShape` with other values in some fields."""


class GitHubShape(msgspec.Struct, gc=False):
    """The base class of the structs that are parsed from GitHub's JSON. JSON has no reference cycles, so they
    need no garbage collection.
    """


def parse_shape[T](body: object, shape: type[T], subject: str) -> T:
    """Validate the decoded ``body`` of a REST answer about ``subject``, and convert it to ``shape``.

    Raises Outage, whose message quotes no value.
    """
    try:
        return msgspec.convert(body, shape)
    except msgspec.ValidationError as error:
        report_unreadable(body, str(error))
        raise build_unexpected_answer_error(subject, str(error)) from None
    except UnicodeEncodeError:
        raise build_unexpected_answer_error(subject, "a key or a time has a lone surrogate") from None


def try_parse_shape[T](body: object, shape: type[T]) -> T | None:
    """Convert ``body`` to ``shape``, or return None if it has another one, which is no fault."""
    try:
        return msgspec.convert(body, shape)
    except msgspec.ValidationError, UnicodeEncodeError:
        return None


def build_unexpected_answer_error(subject: str, flaw: str) -> Outage:
    return Outage(f"GitHub answered something unexpected for {subject}: {flaw}")


def to_instant(moment: datetime) -> Instant:
    """Convert a datetime to milliseconds since the epoch. A time without a zone is taken to be in UTC."""
    since_epoch = (moment if moment.tzinfo else moment.replace(tzinfo=UTC)) - _EPOCH
    # Adding its fields is faster than dividing by a timedelta.
    return Instant(since_epoch.days * 86_400_000 + since_epoch.seconds * 1000 + since_epoch.microseconds // 1000)


class ObjectWithId(GitHubShape):
    """Any object of GitHub's JSON that has a numeric id."""

    id: Id


class GitHubAccount(GitHubShape):
    """An account on GitHub. An enterprise has a slug where other accounts have a login."""

    id: Annotated[UserId, _ID_RANGE]
    login: str | None = None
    slug: str | None = None
    type: object = None


def to_actor(account: GitHubAccount | None, deleted: Actor = NOBODY) -> Actor:
    """Convert ``account`` to the log's ``Actor``. Return ``deleted`` if there is no account."""
    if account is None:
        return deleted
    return Actor(account.id, account.login or account.slug or "", account.type == "Bot")


class GitHubOwner(GitHubShape):
    id: Annotated[UserId, _ID_RANGE]
    login: str


class GitHubRepository(GitHubShape):
    id: Annotated[RepoId, _ID_RANGE]
    name: str
    owner: GitHubOwner
    private: bool | None = None
    visibility: str | None = None
    archived: bool | None = None
    fork: bool | None = None
    topics: tuple[str, ...] | None = None
    description: str | None = None
    has_issues: object = None
    has_pull_requests: object = None

    def to_candidate(self, kept: Container[RepoId] = ()) -> RepositoryCandidate:
        """Return the facts by which the policy's selection decides whether this repository is served.

        One of ``kept`` does not count as archived.
        """
        name = RepoName(self.owner.login, self.name)
        is_archived = bool(self.archived) and self.id not in kept
        return RepositoryCandidate(name, bool(self.fork), is_archived, self.topics or ())

    def to_snapshot(self, enterprise: ObjectWithId | None = None) -> RepositorySnapshot:
        """Convert the repository to its snapshot for the log. Only a webhook names the ``enterprise``."""
        return RepositorySnapshot(
            id=self.id,
            name=RepoName(self.owner.login, self.name),
            owner=self.owner.id,
            visibility=resolve_visibility(self.visibility, self.private),
            archived=bool(self.archived),
            enterprise=enterprise.id if enterprise else None,
            has_pull_requests=self.has_pull_requests is not False,
        )


def resolve_visibility(visibility_name: str | None, private: bool | None) -> Visibility:
    """Combine GitHub's fields ``visibility`` and ``private`` into a repository's visibility, which is private
    if in doubt.

    The name ``internal`` gives ``INTERNAL``, even if ``private`` is true. The name ``public`` gives
    ``PUBLIC`` unless ``private`` is true, since recorded ``privatized`` events still say ``public``. Without
    a name, the result is ``PUBLIC`` only if ``private`` is ``False``.
    """
    if not private and (visibility_name == "public" or (visibility_name is None and private is False)):
        return Visibility.PUBLIC
    return Visibility.INTERNAL if visibility_name == "internal" else Visibility.PRIVATE


class FetchedItem(Record):
    """An issue or pull request as read from GitHub, with what people wrote and without sections by ecos.

    An empty body is None. ``repository`` and ``number`` are the item's current place.
    ``reader.convert_issue`` adds the fields that have a default.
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

    def to_snapshot(self, repo: RepoId, title: TextId, body: TextId | None) -> ItemSnapshot:
        """Convert the item to its snapshot for the log, in which the ids ``title`` and ``body`` stand for its texts."""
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


class Merge(GitHubShape):
    """The ``pull_request`` field of a pull request that appears as an issue. It says when the pull request
    was merged.
    """

    merged_at: object = None


class GitHubItem(GitHubShape):
    """An issue or a pull request in GitHub's JSON.

    A pull request appears either as itself, with ``merged_at``, or as an issue, with ``pull_request``.
    """

    number: Id
    title: str
    created_at: datetime
    updated_at: datetime
    body: str | None = None
    state: str | None = None
    state_reason: object = None
    closed_at: datetime | None = None
    merged_at: datetime | None = None
    user: GitHubAccount | None = None
    pull_request: Merge | None = None
    draft: object = None

    def to_fetched_item(self, repository: RepoName, deleted: Actor, kind: ItemKind | None = None) -> FetchedItem:
        """Convert this JSON object to a ``FetchedItem`` of ``repository``. ``deleted`` stands for an author
        whose account is gone.

        ``kind`` is needed for a pull request that appears as itself. Recorded ``pinned`` events have no
        ``state``.
        """
        if self.merged_at or (self.pull_request and self.pull_request.merged_at):
            state = ItemState.MERGED
        else:
            closed = self.state == "closed" if self.state else self.closed_at is not None
            state = ItemState.CLOSED if closed else ItemState.OPEN
        return FetchedItem(
            repository=repository,
            number=self.number,
            kind=kind or (ItemKind.PULL_REQUEST if self.pull_request else ItemKind.ISSUE),
            state=state,
            title=self.title,
            body=strip_sections(self.body) or None,
            author=to_actor(self.user, deleted),
            created_at=to_instant(self.created_at),
            updated_at=to_instant(self.updated_at),
            draft=self.draft is True and state is ItemState.OPEN,
        )


def extract_label_names(labels: object) -> tuple[str, ...]:
    """Return the names of ``labels``, each of which is an object or only a name. Anything else is skipped."""
    entries = labels if isinstance(labels, list) else ()
    names = [label.get("name") if isinstance(label, dict) else label for label in entries]
    return tuple([name for name in names if isinstance(name, str)])


class IssueWithLabels(GitHubItem):
    """An item together with its labels and assignees."""

    assignees: tuple[GitHubAccount | None, ...] | None = None
    labels: object = None

    def extract_marks(self) -> Marks:
        """Return the item's ``Marks``, which are derived from its assignees, labels, state reason and title."""
        logins = [user.login for user in self.assignees or () if user and user.login]
        return build_assignee_and_label_marks(logins, extract_label_names(self.labels), self.state_reason, self.title)


class BranchRepository(ObjectWithId):
    """The repository of a branch, with only its ids and default branch."""

    default_branch: str | None = None
    node_id: str = ""


class GitHubCommit(GitHubShape):
    sha: Sha


class PullBranch(GitHubCommit):
    """The head or base branch of a pull request, with its commit."""

    ref: str = ""
    repo: BranchRepository | None = None
    """The repository of the branch, or None once a fork is deleted."""


class StackBase(GitHubShape):
    ref: str = ""


class PullStack(GitHubShape):
    """One of GitHub's own stacks of pull requests."""

    base: StackBase | None = None
    """The branch into which all of them go."""


class Pull(GitHubItem):
    head: PullBranch | None = None
    base: PullBranch | None = None
    merged_by: GitHubAccount | None = None
    stack: PullStack | None = None

    @property
    def base_name(self) -> str:
        """The name of its base. A merged pull request of a stack has gone into the stack's, whatever its own is."""
        if self.merged_at and self.stack and self.stack.base and self.stack.base.ref:
            return self.stack.base.ref
        return self.base.ref if self.base else ""

    def extract_branches(self, repository: BranchRepository | None = None) -> Branches | None:
        """Return the pull request's branches as the log stores them, or None if the default branch is not known.

        ``repository`` is the pull request's repository, by default that of its base.
        """
        base = self.base
        head = self.head
        repository = repository or (base.repo if base else None)
        if not (base and base.ref and head and repository and repository.default_branch):
            return None
        return Branches.from_names(
            None if self.base_name == repository.default_branch else self.base_name,
            head.ref if head.repo and head.repo.id == repository.id else None,
            to_instant(self.merged_at) if self.merged_at else Instant(0),
            find_issue_number_in_branch(head.ref or ""),
            is_in_stack=self.stack is not None,
            reverted_number=find_reverted_number_in_branch(head.ref or ""),
        )


class Comment(GitHubShape):
    id: CommentNumber
    created_at: datetime
    updated_at: datetime
    body: str | None = None
    user: GitHubAccount | None = None


def parse_review_stance(state: str | None) -> ReviewStance | None:
    """Return the stance that a review's ``state`` means, or None for a review that only comments.

    REST writes the ``state`` in capitals, and webhooks do not.
    """
    return next((stance for stance in ReviewStance if stance == (state or "").lower()), None)


class GitHubInstallation(ObjectWithId):
    """An installation of the App in GitHub's JSON. Old recordings give its times in seconds."""

    account: GitHubAccount | None = None
    updated_at: datetime | Annotated[int, msgspec.Meta(ge=0, le=2**40)] | None = None
    suspended_at: object = None

    @property
    def changed_at(self) -> Instant:
        updated = self.updated_at
        return to_instant(updated) if isinstance(updated, datetime) else Instant((updated or 0) * 1000)
