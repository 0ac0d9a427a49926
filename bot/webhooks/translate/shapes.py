"""Defines the fields that ecos reads from webhook payloads, around the objects of :mod:`bot.github.objects`.

https://docs.github.com/webhooks/webhook-events-and-payloads.
"""

from datetime import datetime

import msgspec

from bot.basics.errors import UserMistake
from bot.github.objects import (
    BranchRepository,
    Comment,
    CommentNumber,
    GitHubAccount,
    GitHubCommit,
    GitHubInstallation,
    GitHubItem,
    GitHubOwner,
    GitHubRepository,
    GitHubShape,
    Id,
    IssueWithLabels,
    ObjectWithId,
    Pull,
    Sha,
)


class Malformed(UserMistake):
    """Raised if a body is not JSON, or not in the format that GitHub documents. The message quotes nothing from it."""


class RepositoryWithDefaultBranch(GitHubRepository, kw_only=True):
    """A repository with the name of its default branch, as the events about code need it."""

    default_branch: str = ""


class ListedRepository(GitHubShape):
    """A repository in the short form in which the webhook of an installation lists it."""

    id: Id
    full_name: str
    private: bool | None = None


class PullBase(GitHubShape):
    repo: BranchRepository


class PullOfCommit(GitHubShape):
    """One of the pull requests that a webhook lists for a commit.

    The webhooks of a fork also list pull requests to the original repository.
    """

    number: Id
    head: GitHubCommit | None = None
    base: PullBase | None = None

    def targets_repository(self, repository: GitHubRepository) -> bool:
        """Return whether the pull request's base is in ``repository``. An unknown base counts as being there."""
        return self.base is None or self.base.repo.id == repository.id


class Review(GitHubShape):
    """A review of a pull request. Old recordings of webhooks do not say when it was last changed."""

    id: CommentNumber
    submitted_at: datetime | None = None
    updated_at: datetime | None = None
    body: str | None = None
    user: GitHubAccount | None = None
    state: str | None = None
    commit_id: Sha | None = None


class WebhookEnvelope(GitHubShape):
    """The top-level fields that most webhook payloads have."""

    sender: GitHubAccount | None = None
    action: str | None = None
    enterprise: ObjectWithId | None = None
    installation: ObjectWithId | None = None


class RepositoryEnvelope(WebhookEnvelope, kw_only=True):
    """The base class of the payloads of events that happen in a repository."""

    repository: GitHubRepository


class PreviousValue(GitHubShape):
    """The value of a field before a change. For an empty body GitHub sends an empty text, or nothing."""

    from_: str | None = msgspec.field(name="from", default=None)


class NameChange(GitHubShape):
    """The change of a repository's name."""

    name: PreviousValue


class PreviousOwner(GitHubShape):
    """The user or organization that owned a repository before it was transferred."""

    user: GitHubOwner | None = None
    organization: GitHubOwner | None = None


class OwnerChange(GitHubShape):
    from_: PreviousOwner = msgspec.field(name="from")


class ItemChanges(GitHubShape):
    """What an edit or a transfer changed in an item or a comment."""

    body: PreviousValue | None = None
    new_issue: GitHubItem | None = None
    new_repository: GitHubRepository | None = None
    old_repository: GitHubRepository | None = None


class RepositoryChanges(GitHubShape):
    repository: NameChange | None = None
    owner: OwnerChange | None = None


class RepositoryEvent(RepositoryEnvelope, kw_only=True):
    changes: RepositoryChanges | None = None


class Label(GitHubShape):
    name: str = ""


class IssueEvent(RepositoryEnvelope, kw_only=True):
    issue: IssueWithLabels
    assignee: GitHubAccount | None = None
    label: Label | None = None
    changes: ItemChanges | None = None


class PullRequestEvent(RepositoryEnvelope, kw_only=True):
    repository: RepositoryWithDefaultBranch
    pull_request: Pull
    label: Label | None = None
    changes: ItemChanges | None = None


class CommentEvent(RepositoryEnvelope, kw_only=True):
    issue: GitHubItem
    comment: Comment
    changes: ItemChanges | None = None


class ReviewCommentEvent(RepositoryEnvelope, kw_only=True):
    pull_request: GitHubItem
    comment: Comment
    changes: ItemChanges | None = None


class ReviewEvent(RepositoryEnvelope, kw_only=True):
    pull_request: GitHubItem
    review: Review
    changes: ItemChanges | None = None


class SubIssueEvent(RepositoryEnvelope, kw_only=True):
    """The payload of the webhook for a sub-issue that was added or removed.

    An issue in another repository comes with that repository, or is missing if it must not be seen.
    """

    sub_issue: GitHubItem | None = None
    sub_issue_repo: GitHubRepository | None = None
    parent_issue: GitHubItem | None = None
    parent_issue_repo: GitHubRepository | None = None


class DependencyEvent(RepositoryEnvelope, kw_only=True):
    blocked_issue: GitHubItem | None = None
    blocked_issue_repo: GitHubRepository | None = None
    blocking_issue: GitHubItem | None = None
    blocking_issue_repo: GitHubRepository | None = None


class InstallationEvent(GitHubShape, kw_only=True):
    installation: GitHubInstallation
    sender: GitHubAccount | None = None
    action: str | None = None
    repositories: tuple[ListedRepository, ...] | None = None
    repositories_added: tuple[ListedRepository, ...] | None = None
    repositories_removed: tuple[ListedRepository, ...] | None = None


class InstallationTargetEvent(GitHubShape, kw_only=True):
    """The payload of the webhook that GitHub sends when the account of an installation is renamed."""

    installation: ObjectWithId
    account: GitHubAccount
    sender: GitHubAccount | None = None
    action: str | None = None
