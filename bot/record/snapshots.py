"""Defines snapshots of accounts, repositories, items, comments and CI runs, as a webhook or a list of GitHub
showed them.
"""

from enum import StrEnum
from hashlib import sha256

from bot.basics.record import Record, replace
from bot.basics.vocabulary import (
    CommentId,
    DeliveryId,
    InstallationId,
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


class Actor(Record):
    """A GitHub account with the login that it had at that time. Only ``id`` is permanent."""

    id: UserId
    login: str
    bot: bool = False

    @property
    def is_operator(self) -> bool:
        """Whether this is the person who runs ecos. A deleted account has the same id, but no login."""
        return self.id == 0 and bool(self.login)

    @classmethod
    def from_login(cls, login: str) -> Actor:
        """Return the account of which an earlier release has recorded only the login."""
        return cls(UserId(-1), login, bot=login.endswith("[bot]"))


class RepositorySnapshot(Record):
    """A repository as GitHub showed it at one time."""

    id: RepoId
    name: RepoName
    owner: UserId
    visibility: Visibility
    archived: bool = False
    enterprise: int | None = None
    """GitHub's id of the enterprise, if the payload names one. Internal repositories need it."""
    has_pull_requests: bool = True
    """False if they are turned off in its settings."""


class ItemSnapshot(Record, omit_defaults=True):  # most entries of the log have an item
    """An issue or pull request as GitHub showed it at one time."""

    id: IssueId
    kind: ItemKind
    state: ItemState
    title: TextId
    body: TextId | None
    """The id of the body's text; ``None`` if the body is empty."""
    author: Actor
    created_at: Instant
    updated_at: Instant
    draft: bool = False
    """Whether the item is a pull request that is not ready for review."""

    @property
    def is_open_pull(self) -> bool:
        return self.kind is ItemKind.PULL_REQUEST and self.state is ItemState.OPEN


DEFAULT_PRIORITY = 2


class Marks(Record):
    """The assignees and labels of an issue, and what ecos derives from its labels, its title and how it was closed."""

    assignees: tuple[str, ...] = ()
    """The logins that the issue is assigned to, sorted."""
    priority: int = DEFAULT_PRIORITY
    """The priority that the issue's labels give it; 0 is the highest."""
    labels: tuple[str, ...] = ()
    """The digests of the labels that do not name a skill."""
    skills: tuple[str, ...] = ()
    """The digests of the labels that name a skill, such as ``skill:rust``."""
    not_planned: bool = False
    """Whether the issue was closed as not planned, or as a duplicate."""
    discussion_title: bool = False
    """Whether the title is that of a discussion, like "RFC: ..."."""
    list_title: bool = False
    """Whether the title is that of a standing list, like "Dependency Dashboard"."""


class Branches(Record):
    """The branches of a pull request, as digests of their names, and where its change went after the merge."""

    base: str
    """The digest of the base branch; empty for the default branch."""
    head: str
    """The digest of the head branch; empty for a branch of a fork."""
    merged_at: Instant = Instant(0)
    """When the pull request was merged; 0 before the merge."""
    onward: tuple[tuple[str, Instant], ...] = ()
    """The side branches that later merges carried the change to, each with the time, sorted."""
    number: int = 0
    """The number in the name of the head branch that may be that of an issue, or 0."""
    is_in_stack: bool = False
    """Whether the pull request is in one of GitHub's own stacks."""
    reverted_number: int = 0
    """The number of the pull request that the name of the head branch says it reverts, or 0."""

    @property
    def reached_side_branches(self) -> dict[str, Instant]:
        """The side branches that contain the pull request's change, each with the time since when."""
        return {**dict(self.onward), self.base: self.merged_at} if self.base and self.merged_at else {}

    def apply_later_merge(self, merge: Branches) -> Branches | None:
        """Return these branches after ``merge``, the merge of another pull request, has carried the change onward.

        Return ``None`` if that merge does not carry the change to a new branch.
        """
        reached_at = self.reached_side_branches.get(merge.head)
        if reached_at is None or reached_at > merge.merged_at or merge.base in self.reached_side_branches:
            return None
        if not merge.base:
            return replace(self, base="", onward=())
        return replace(self, onward=tuple(sorted((*self.onward, (merge.base, merge.merged_at)))))

    @classmethod
    def from_names(
        cls,
        base: str | None,
        head: str | None,
        merged_at: Instant,
        number: int = 0,
        *,
        is_in_stack: bool = False,
        reverted_number: int = 0,
    ) -> Branches:
        """Create the record from the plain names of the base and head branches."""
        return cls(
            hash_branch_name(base),
            hash_branch_name(head),
            merged_at,
            number=number,
            is_in_stack=is_in_stack,
            reverted_number=reverted_number,
        )


def hash_branch_name(branch: str | None) -> str:
    return sha256(branch.encode("utf-8", "replace")).hexdigest()[:16] if branch else ""


class CommentSnapshot(Record):
    id: CommentId
    author: Actor
    body: TextId | None
    created_at: Instant
    updated_at: Instant


class ReviewStance(StrEnum):
    APPROVED = "approved"
    CHANGES_REQUESTED = "changes_requested"
    DISMISSED = "dismissed"


class RunKind(StrEnum):
    WORKFLOW = "workflow"
    GATE = "gate"
    """The workflow that runs ecos's Action, and no other job."""
    CHECK = "check"
    """A check run that is no job of GitHub Actions: one of another CI, or one that a step publishes."""
    STATUS = "status"


class BaseRun(Record):
    """A result of CI on the base of a pull request. The fields are those of :class:`RunSnapshot`."""

    id: int
    number: int
    attempt: int
    commit: str
    at: Instant


class RunSnapshot(Record):
    """A result of CI that passed or failed: a workflow run, a check run or a commit status.

    To tell which of two results is newer, compare ``number`` and then ``attempt``.
    """

    id: int
    workflow: int
    """The id of the workflow. For a check run or a commit status, a number made from its name."""
    number: int
    attempt: int
    commit: str
    on_default: bool
    """Whether it counts for ``branch``, of which ``commit`` is or was the newest commit."""
    of_pull: bool
    """Whether a pull request started the run, so that it tested the result of merging."""
    failed: bool
    at: Instant
    name: TextId | None = None
    """The name of the workflow. It is stored only if the run ``failed``."""
    kind: RunKind = RunKind.WORKFLOW
    started: bool = True
    """False for a workflow whose failed jobs have no steps."""
    failed_steps: tuple[int, ...] = ()
    """For each failed job, a number made from its name and that of its failed step. Empty if they are unknown."""
    base_failure: BaseRun | None = None
    """The newest run on the base that failed in the same way."""
    base_fix: BaseRun | None = None
    """The run on the base that ended ``base_failure``."""
    rerun_refused: bool = False
    """Whether GitHub refused ecos's request to run it again."""
    began: Instant = Instant(0)
    """For a failure: when this attempt started, if GitHub says so."""
    basis: Instant = Instant(0)
    """For a failure in a shared run: when all that it was built on was merged; until then ``FOREVER``."""
    doubted_at: Instant = Instant(0)
    """For a failure: when an agent found nothing to fix, so that the workflow is to run once more."""
    was_doubted: bool = False
    """Whether the workflow has had that second chance on this commit."""
    why_unstarted: TextId | None = None
    """GitHub's reason for not starting it, if ecos may read that."""
    skips_pulls: bool = False
    """Whether ecos has found that no pull request starts its workflow, or that its file is gone."""
    branch: str = ""
    """With ``on_default``: the digest of a base that the policy names, or empty for the default branch."""

    @property
    def page_path(self) -> str:
        """The path of the run's page on GitHub, relative to the page of the repository."""
        pages = {RunKind.CHECK: f"runs/{self.id}", RunKind.STATUS: f"commit/{self.commit}"}
        return pages.get(self.kind, f"actions/runs/{self.id}")


class Source(Record):
    """The envelope of one delivery: its id, and the installation, the repository and the sender that it came from."""

    delivery: DeliveryId
    installation: InstallationId | None
    repository: RepositorySnapshot | None
    sender: Actor


LISTED_EDIT_DELIVERY = DeliveryId("listed-edit")
"""The placeholder delivery id of an edit that a list showed. The text before such an edit may never have been read."""


GHOST = Actor(UserId(10137), "ghost")
"""The actor that stands for ``null`` in a REST answer. It is the account that GitHub shows in place of a
deleted one.
"""
