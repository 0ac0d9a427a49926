"""Defines the fields that ecos reads from webhook payloads, around the objects of :mod:`bot.github.objects`.

https://docs.github.com/webhooks/webhook-events-and-payloads.
"""

from datetime import datetime

import msgspec

from bot.errors import UserMistake
from bot.github.objects import (
    Account,
    BranchRepository,
    Comment,
    CommentNumber,
    Commit,
    Id,
    Installation,
    IssueWithLabels,
    Item,
    ObjectWithId,
    Owner,
    Pull,
    Repository,
    Sha,
    Shape,
)


class Malformed(UserMistake):
    """Raised if a body is not JSON, or not in the format that GitHub documents. The message quotes nothing from it."""


class RepositoryWithDefaultBranch(Repository, kw_only=True):
    """A repository with the name of its default branch, as the events about code need it."""

    default_branch: str = ""


class ListedRepository(Shape):
    """A repository in the short form in which the webhook of an installation lists it."""

    id: Id
    full_name: str
    private: bool | None = None


class PullBase(Shape):
    repo: BranchRepository


class PullOfCommit(Shape):
    """One of the pull requests that a webhook lists for a commit.

    The webhooks of a fork also list pull requests to the original repository.
    """

    number: Id
    head: Commit | None = None
    base: PullBase | None = None

    def targets_repository(self, repository: Repository) -> bool:
        """Return whether the pull request's base is in ``repository``. An unknown base counts as being there."""
        return self.base is None or self.base.repo.id == repository.id


class Review(Shape):
    """A review of a pull request. Old recordings of webhooks do not say when it was last changed."""

    id: CommentNumber
    submitted_at: datetime | None = None
    updated_at: datetime | None = None
    body: str | None = None
    user: Account | None = None
    state: str | None = None
    commit_id: Sha | None = None


class Envelope(Shape):
    """The top-level fields that most webhook payloads have."""

    sender: Account | None = None
    action: str | None = None
    enterprise: ObjectWithId | None = None
    installation: ObjectWithId | None = None


class RepositoryEnvelope(Envelope, kw_only=True):
    """The base class of the payloads of events that happen in a repository."""

    repository: Repository


class PreviousValue(Shape):
    """The value of a field before a change. For an empty body GitHub sends an empty text, or nothing."""

    from_: str | None = msgspec.field(name="from", default=None)


class NameChange(Shape):
    """The change of a repository's name."""

    name: PreviousValue


class PreviousOwner(Shape):
    """The user or organization that owned a repository before it was transferred."""

    user: Owner | None = None
    organization: Owner | None = None


class OwnerChange(Shape):
    from_: PreviousOwner = msgspec.field(name="from")


class ItemChanges(Shape):
    """What an edit or a transfer changed in an item or a comment."""

    body: PreviousValue | None = None
    new_issue: Item | None = None
    new_repository: Repository | None = None
    old_repository: Repository | None = None


class RepositoryChanges(Shape):
    repository: NameChange | None = None
    owner: OwnerChange | None = None


class RepositoryEvent(RepositoryEnvelope, kw_only=True):
    changes: RepositoryChanges | None = None


class Label(Shape):
    name: str = ""


class IssueEvent(RepositoryEnvelope, kw_only=True):
    issue: IssueWithLabels
    assignee: Account | None = None
    label: Label | None = None
    changes: ItemChanges | None = None


class PullRequestEvent(RepositoryEnvelope, kw_only=True):
    repository: RepositoryWithDefaultBranch
    pull_request: Pull
    label: Label | None = None
    changes: ItemChanges | None = None


class CommentEvent(RepositoryEnvelope, kw_only=True):
    issue: Item
    comment: Comment
    changes: ItemChanges | None = None


class ReviewCommentEvent(RepositoryEnvelope, kw_only=True):
    pull_request: Item
    comment: Comment
    changes: ItemChanges | None = None


class ReviewEvent(RepositoryEnvelope, kw_only=True):
    pull_request: Item
    review: Review
    changes: ItemChanges | None = None


class SubIssueEvent(RepositoryEnvelope, kw_only=True):
    """The payload of the webhook for a sub-issue that was added or removed.

    An issue in another repository comes with that repository, or is missing if it must not be seen.
    """

    sub_issue: Item | None = None
    sub_issue_repo: Repository | None = None
    parent_issue: Item | None = None
    parent_issue_repo: Repository | None = None


class DependencyEvent(RepositoryEnvelope, kw_only=True):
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


class InstallationTargetEvent(Shape, kw_only=True):
    """The payload of the webhook that GitHub sends when the account of an installation is renamed."""

    installation: ObjectWithId
    account: Account
    sender: Account | None = None
    action: str | None = None
