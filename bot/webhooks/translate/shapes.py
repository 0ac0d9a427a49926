"""The fields that are read of webhooks, around the objects of :mod:`bot.github.objects`.

https://docs.github.com/webhooks/webhook-events-and-payloads.
"""

from datetime import datetime

import msgspec

from bot.errors import UserMistake
from bot.github.objects import (
    Account,
    Comment,
    CommentNumber,
    Commit,
    Home,
    Id,
    Installation,
    Item,
    MarkedIssue,
    Named,
    Owner,
    Pull,
    Repository,
    Sha,
    Shape,
)


class Malformed(UserMistake):
    """The body is not JSON, or not in the format that GitHub documents. The message repeats nothing of it."""


class HomeRepository(Repository, kw_only=True):
    """In events about code."""

    default_branch: str = ""


class ListedRepository(Shape):
    """How an installation lists its repositories."""

    id: Id
    full_name: str
    private: bool | None = None


class Base(Shape):
    repo: Home


class ListedPull(Shape):
    """One of the pull requests with a commit. A fork also gets those to the original repository."""

    number: Id
    head: Commit | None = None
    base: Base | None = None

    def is_in(self, repository: Repository) -> bool:
        return self.base is None or self.base.repo.id == repository.id


class Review(Shape):
    """Old recordings do not say when it was last changed."""

    id: CommentNumber
    submitted_at: datetime | None = None
    updated_at: datetime | None = None
    body: str | None = None
    user: Account | None = None
    state: str | None = None
    commit_id: Sha | None = None


class Envelope(Shape):
    sender: Account | None = None
    action: str | None = None
    enterprise: Named | None = None
    installation: Named | None = None


class InRepository(Envelope, kw_only=True):
    repository: Repository


class Before(Shape):
    """The value before a change; for an empty body an empty text, or nothing."""

    from_: str | None = msgspec.field(name="from", default=None)


class Renamed(Shape):
    """The change of a repository's name."""

    name: Before


class Giver(Shape):
    """Who owned a repository before it was transferred."""

    user: Owner | None = None
    organization: Owner | None = None


class Given(Shape):
    from_: Giver = msgspec.field(name="from")


class Changes(Shape):
    body: Before | None = None
    new_issue: Item | None = None
    new_repository: Repository | None = None
    old_repository: Repository | None = None


class RepositoryChanges(Shape):
    repository: Renamed | None = None
    owner: Given | None = None


class RepositoryEvent(InRepository, kw_only=True):
    changes: RepositoryChanges | None = None


class Label(Shape):
    name: str = ""


class IssueEvent(InRepository, kw_only=True):
    issue: MarkedIssue
    assignee: Account | None = None
    label: Label | None = None
    changes: Changes | None = None


class PullRequestEvent(InRepository, kw_only=True):
    repository: HomeRepository
    pull_request: Pull
    label: Label | None = None
    changes: Changes | None = None


class CommentEvent(InRepository, kw_only=True):
    issue: Item
    comment: Comment
    changes: Changes | None = None


class ReviewCommentEvent(InRepository, kw_only=True):
    pull_request: Item
    comment: Comment
    changes: Changes | None = None


class ReviewEvent(InRepository, kw_only=True):
    pull_request: Item
    review: Review
    changes: Changes | None = None


class SubIssueEvent(InRepository, kw_only=True):
    """An end in another repository comes with that repository, or is missing if it must not be seen."""

    sub_issue: Item | None = None
    sub_issue_repo: Repository | None = None
    parent_issue: Item | None = None
    parent_issue_repo: Repository | None = None


class DependencyEvent(InRepository, kw_only=True):
    blocked_issue: Item | None = None
    blocked_issue_repo: Repository | None = None
    blocking_issue: Item | None = None
    blocking_issue_repo: Repository | None = None


class InstallationEvent(Shape, kw_only=True):
    installation: Installation
    sender: Account | None = None
    action: str | None = None
    repositories: tuple[ListedRepository, ...] | None = None
    repositories_added: tuple[ListedRepository, ...] | None = None
    repositories_removed: tuple[ListedRepository, ...] | None = None


class TargetEvent(Shape, kw_only=True):
    """The account of an installation was renamed."""

    installation: Named
    account: Account
    sender: Account | None = None
    action: str | None = None
