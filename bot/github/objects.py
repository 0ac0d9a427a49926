"""GitHub's accounts, repositories, items and comments, and what they become in the log."""

from datetime import UTC, datetime
from typing import Annotated

import msgspec

from bot.record.comment import LARGEST
from bot.record.snapshots import Actor, Marks, RepositorySnapshot
from bot.text.skills import marks_from
from bot.vocabulary import Instant, ItemState, RepoId, RepoName, UserId, Visibility

Id = Annotated[int, msgspec.Meta(ge=1, le=2**63 - 1)]


Time = Annotated[datetime, msgspec.Meta(tz=True)]


class Account(msgspec.Struct):
    id: Id
    login: str = ""
    type: str = ""


class Named(msgspec.Struct):
    id: Id


class Repository(msgspec.Struct):
    id: Id
    name: str
    owner: Account
    private: bool | None = None
    visibility: str | None = None
    archived: bool = False


class Merge(msgspec.Struct):
    merged_at: str | None = None


Sha = Annotated[str, msgspec.Meta(pattern="^[0-9a-f]{40,64}$")]


class Commit(msgspec.Struct):
    sha: Sha


class Home(msgspec.Struct):
    id: Id


class Item(msgspec.Struct):
    """An issue, or a pull request: as itself (``merged_at``) or shown as an issue (``pull_request``)."""

    number: Id
    title: str
    created_at: Time
    updated_at: Time
    body: str | None = None
    state: str | None = None
    state_reason: str | None = None
    closed_at: str | None = None
    merged_at: Time | None = None
    user: Account | None = None
    pull_request: Merge | None = None


class Branch(Commit):
    """``repo`` is null once a fork is deleted."""

    ref: str = ""
    repo: Home | None = None


class Pull(Item):
    head: Branch | None = None
    base: Branch | None = None
    merged_by: Account | None = None


CommentNumber = Annotated[int, msgspec.Meta(ge=1, le=LARGEST)]


class Comment(msgspec.Struct):
    id: CommentNumber
    created_at: Time
    updated_at: Time
    body: str | None = None
    user: Account | None = None


class Label(msgspec.Struct):
    name: str = ""


class MarkedIssue(Item):
    """Some recorded events have neither list."""

    assignees: tuple[Account | None, ...] | None = None
    labels: tuple[Label | None, ...] | None = None


class Installation(msgspec.Struct):
    """Old recordings contain times in seconds."""

    id: Id
    account: Account | None = None
    updated_at: Time | int | None = None
    suspended_at: str | int | None = None


NOBODY = UserId(0)
"""The author of what a deleted account left: GitHub sends ``null``."""


def marks(issue: MarkedIssue) -> Marks | None:
    if issue.assignees is None or issue.labels is None:
        return None
    logins = (one.login for one in issue.assignees if one)
    return marks_from(logins, [one.name for one in issue.labels if one], issue.state_reason)


def actor(account: Account | None) -> Actor:
    if account is None:
        return Actor(NOBODY, "")
    return Actor(UserId(account.id), account.login, account.type == "Bot")


def repository(repository: Repository, enterprise: Named | None) -> RepositorySnapshot:
    return RepositorySnapshot(
        RepoId(repository.id),
        RepoName(repository.owner.login, repository.name),
        UserId(repository.owner.id),
        visibility(repository.visibility, repository.private),
        repository.archived,
        enterprise.id if enterprise else None,
    )


def visibility(said: str | None, private: bool | None) -> Visibility:
    """The stricter of the two fields: recorded ``privatized`` events still say ``visibility: public``."""
    match said, private:
        case "internal", _:
            return Visibility.INTERNAL
        case ("public", False | None) | (None, False):
            return Visibility.PUBLIC
        case _:
            return Visibility.PRIVATE


def state(item: Item) -> ItemState:
    """Recorded ``pinned`` events have no ``state``; the time of closing says the same."""
    if item.merged_at or (item.pull_request and item.pull_request.merged_at):
        return ItemState.MERGED
    closed = item.state == "closed" if item.state else item.closed_at is not None
    return ItemState.CLOSED if closed else ItemState.OPEN


_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def instant(at: datetime) -> Instant:
    since = at - _EPOCH  # adding its fields is faster than dividing by a timedelta
    return Instant(since.days * 86_400_000 + since.seconds * 1000 + since.microseconds // 1000)
