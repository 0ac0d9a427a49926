"""Accounts, repositories, items, comments and workflow runs, as a webhook or a list of GitHub showed them."""

from enum import StrEnum
from hashlib import sha256

from bot.frozen import dataclass, replace
from bot.vocabulary import (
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


@dataclass(frozen=True, slots=True)
class Actor:
    """An account with its name at that time; only ``id`` is permanent."""

    id: UserId
    login: str
    bot: bool = False


@dataclass(frozen=True, slots=True)
class RepositorySnapshot:
    """``enterprise`` is GitHub's enterprise id where the payload names one (internal repositories need it)."""

    id: RepoId
    name: RepoName
    owner: UserId
    visibility: Visibility
    archived: bool = False
    enterprise: int | None = None


@dataclass(frozen=True, slots=True)
class ItemSnapshot:
    """An issue or pull request. An empty body is ``None``. ``draft``: a pull request that is not ready for review."""

    OMITS_DEFAULTS = True  # most entries of the log have an item

    id: IssueId
    kind: ItemKind
    state: ItemState
    title: TextId
    body: TextId | None
    author: Actor
    created_at: Instant
    updated_at: Instant
    draft: bool = False

    @property
    def is_open_pull(self) -> bool:
        return self.kind is ItemKind.PULL_REQUEST and self.state is ItemState.OPEN


USUAL_PRIORITY = 2


@dataclass(frozen=True, slots=True)
class Marks:
    """The logins that an issue is assigned to, sorted, and the priority that its labels give it; 0 is the highest.

    ``skills``: the digests of its labels such as ``skill:rust``. ``labels``: those of the others.
    ``not_planned``: it was closed as not planned, or as a duplicate.
    ``discussion_title``, ``list_title``: its title is like "RFC: ...", or like "Dependency Dashboard".
    """

    assignees: tuple[str, ...] = ()
    priority: int = USUAL_PRIORITY
    labels: tuple[str, ...] = ()
    skills: tuple[str, ...] = ()
    not_planned: bool = False
    discussion_title: bool = False
    list_title: bool = False


@dataclass(frozen=True, slots=True)
class Branches:
    """Digests of the names of a pull request's branches. ``base`` is empty for the default branch, and ``head`` for a
    branch of a fork. ``merged_at`` is 0 before the merge. ``onward``: the side branches that later merges carried its
    change to, each with the time, sorted.
    """

    base: str
    head: str
    merged_at: Instant = Instant(0)
    onward: tuple[tuple[str, Instant], ...] = ()
    number: int = 0
    """The number in the name of the head branch that may be that of an issue, or 0."""

    @property
    def reached(self) -> dict[str, Instant]:
        """The side branches that have its change, and since when."""
        return (
            {**dict(self.onward), self.base: self.merged_at} if self.base and self.merged_at else {}
        )

    def carried_by(self, merge: "Branches") -> "Branches | None":
        """These branches after ``merge``, another pull request's; ``None`` if it does not carry the change onward."""
        since = self.reached.get(merge.head)
        if since is None or since > merge.merged_at or merge.base in self.reached:
            return None
        if not merge.base:
            return replace(self, base="", onward=())
        return replace(self, onward=tuple(sorted((*self.onward, (merge.base, merge.merged_at)))))

    @classmethod
    def named(
        cls, base: str | None, head: str | None, merged_at: Instant, number: int = 0
    ) -> "Branches":
        return cls(_digest(base), _digest(head), merged_at, number=number)


def _digest(branch: str | None) -> str:
    return sha256(branch.encode("utf-8", "replace")).hexdigest()[:16] if branch else ""


@dataclass(frozen=True, slots=True)
class CommentSnapshot:
    id: CommentId
    author: Actor
    body: TextId | None
    created_at: Instant
    updated_at: Instant


class Verdict(StrEnum):
    APPROVED = "approved"
    CHANGES_REQUESTED = "changes_requested"
    DISMISSED = "dismissed"


class RunKind(StrEnum):
    WORKFLOW = "workflow"
    GATE = "gate"
    """The workflow that runs ecos's Action."""
    CHECK = "check"
    """A check run of another CI than GitHub Actions."""
    STATUS = "status"


@dataclass(frozen=True, slots=True)
class BaseRun:
    """A result of CI on the base of a pull request. The fields are those of :class:`RunSnapshot`."""

    id: int
    number: int
    attempt: int
    commit: str
    at: Instant


@dataclass(frozen=True, slots=True)
class RunSnapshot:
    """A result of CI that passed or failed. ``number``, then ``attempt`` say which one is newer.

    ``on_default``: ``commit`` was the newest one of the default branch. ``of_pull``: a pull request started it, and it
    tried out the result of merging. ``name``: the workflow's, where the run ``failed``. ``workflow``: for a check or a
    status, a number made from its name.
    """

    id: int
    workflow: int
    number: int
    attempt: int
    commit: str
    on_default: bool
    of_pull: bool
    failed: bool
    at: Instant
    name: TextId | None = None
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
    """Whether GitHub refused ecos to run it again."""
    began: Instant = Instant(0)
    """For a failure: when this attempt started, if GitHub says so."""
    basis: Instant = Instant(0)
    """For a failure in a joint run: when all that it was built on was merged; until then ``FOREVER``."""

    @property
    def page(self) -> str:
        """Its page on GitHub, below that of the repository."""
        pages = {RunKind.CHECK: f"runs/{self.id}", RunKind.STATUS: f"commit/{self.commit}"}
        return pages.get(self.kind, f"actions/runs/{self.id}")


@dataclass(frozen=True, slots=True)
class Source:
    """The envelope of one delivery: which event, through which installation, from where, by whom."""

    delivery: DeliveryId
    installation: InstallationId | None
    repository: RepositorySnapshot | None
    sender: Actor


FROM_A_LIST = DeliveryId("listed-edit")
"""In place of the delivery of an edit that a list showed: the text before it may never have been read."""
