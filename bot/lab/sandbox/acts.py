"""The acts of people on the web page, as values. ``by`` is a login, ``repo`` is ``owner/name``.

Each raises ``Refusal`` if GitHub would not allow it to that person.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import get_args

from bot.basics.vocabulary import CommentId, IssueRef, Permission, RepoName, Visibility
from bot.lab.sandbox.model.records import StateReason

# Acts on commits and files.

Texts = Mapping[str, str | None]
"""The new text of each file by path; None removes the file."""


@dataclass(frozen=True, slots=True)
class Push:
    """One more commit on the branch of a pull request. ``rebase``: on top of its base, which ends a conflict."""

    by: str
    repo: RepoName
    number: int
    files: Texts = field(default_factory=dict)
    rebase: bool = False


@dataclass(frozen=True, slots=True)
class DeleteBranch:
    """Deletes the branch of a pull request."""

    by: str
    repo: RepoName
    number: int


@dataclass(frozen=True, slots=True)
class MarkReady:
    """Marks a draft as ready for review."""

    by: str
    repo: RepoName
    number: int


@dataclass(frozen=True, slots=True)
class RerunCheck:
    """Asks for a check of the newest commit again, by name; without a name, for all checks."""

    by: str
    repo: RepoName
    number: int
    check: str | None = None


@dataclass(frozen=True, slots=True)
class PressButton:
    """Presses a button of a check of the newest commit; ``button`` is its label or identifier."""

    by: str
    repo: RepoName
    number: int
    check: str
    button: str


@dataclass(frozen=True, slots=True)
class RequireCheck:
    """Nothing merges into the default branch until this check passed; ``off``: it may again."""

    by: str
    repo: RepoName
    check: str
    off: bool = False


@dataclass(frozen=True, slots=True)
class RequireQueue:
    """Only the merge queue merges into the default branch; ``off``: people and programs may again."""

    by: str
    repo: RepoName
    off: bool = False


@dataclass(frozen=True, slots=True)
class StackPull:
    """Makes a stack of a pull request and the open ones that it is based on; ``off``: dissolves its stack."""

    by: str
    repo: RepoName
    number: int
    off: bool = False


@dataclass(frozen=True, slots=True)
class QueuePull:
    """Adds a pull request to the merge queue; ``off``: takes it out."""

    by: str
    repo: RepoName
    number: int
    off: bool = False


@dataclass(frozen=True, slots=True)
class EndWorkflow:
    """A workflow ends on the newest commit of a pull request, or of the default branch without a ``number``.

    ``conclusion`` may also be one of ``JOB_ENDINGS``. ``summary``: what its job printed. ``dynamic``:
    GitHub itself started it, as for Dependabot. If a run of this name waits on that commit, it is that run which ends.
    """

    by: str
    repo: RepoName
    name: str
    conclusion: str = "success"
    number: int | None = None
    dynamic: bool = False
    summary: str | None = None
    job: str | None = None
    """The name of its job, if that is not the name of the workflow."""
    other_jobs: Texts = field(default_factory=dict)
    """The conclusion of each further job of a new run, by its name. They do not change that of the run."""
    ref: str = ""
    """Without a ``number``: the branch or the commit, in place of the default branch."""


@dataclass(frozen=True, slots=True)
class SetWorkflow:
    """Somebody enables or disables the workflow in the file ``path``, or without one all of GitHub Actions."""

    by: str
    repo: RepoName
    enabled: bool
    path: str = ""


@dataclass(frozen=True, slots=True)
class EndCheck:
    """A check run of another CI than GitHub Actions ends, on the same commit as for ``EndWorkflow``."""

    by: str
    repo: RepoName
    name: str
    conclusion: str = "success"
    number: int | None = None
    summary: str | None = None
    by_step: bool = False
    """Whether a step of a workflow publishes it instead. It then belongs to GitHub Actions, but is no job."""
    ref: str = ""


@dataclass(frozen=True, slots=True)
class SetStatus:
    """A commit status, on the same commit as for ``EndWorkflow``."""

    by: str
    repo: RepoName
    name: str
    state: str = "success"
    number: int | None = None
    summary: str | None = None
    ref: str = ""


@dataclass(frozen=True, slots=True)
class WriteFile:
    """On the default branch; without ``body`` the file is removed."""

    by: str
    repo: RepoName
    path: str
    body: str | None


# Acts on issues, pull requests and comments.


@dataclass(frozen=True, slots=True)
class OpenIssue:
    by: str
    repo: RepoName
    title: str
    body: str = ""
    number: int | None = None


@dataclass(frozen=True, slots=True)
class OpenPull:
    """``fork``: from a fork of ``by``. ``head`` and ``base`` are names of branches; the head is made if it is new."""

    by: str
    repo: RepoName
    title: str
    body: str = ""
    number: int | None = None
    files: Texts = field(default_factory=dict)
    fork: bool = False
    base: str | None = None
    head: str | None = None
    draft: bool = False


@dataclass(frozen=True, slots=True)
class Comment:
    by: str
    repo: RepoName
    number: int
    body: str


@dataclass(frozen=True, slots=True)
class Review:
    """``at_line``: a comment on a line of the diff. Both kinds are edited and deleted like comments."""

    by: str
    repo: RepoName
    number: int
    body: str
    at_line: bool = False
    verdict: str = "commented"
    path: str = ""
    """The file of a comment on a line. Without it, the comment is on a made-up first line of README.md."""
    line: int = 1
    side: str = "RIGHT"
    commit: str = ""
    """The commit in which ``line`` is counted, if that is not the newest."""


@dataclass(frozen=True, slots=True)
class DismissReview:
    by: str
    comment: CommentId


@dataclass(frozen=True, slots=True)
class ResolveThread:
    """``comment`` is on a line. Each has a thread of its own here."""

    by: str
    comment: CommentId


@dataclass(frozen=True, slots=True)
class EditComment:
    by: str
    comment: CommentId
    body: str


@dataclass(frozen=True, slots=True)
class DeleteComment:
    by: str
    comment: CommentId


@dataclass(frozen=True, slots=True)
class PinComment:
    by: str
    comment: CommentId


@dataclass(frozen=True, slots=True)
class UnpinComment:
    by: str
    comment: CommentId


@dataclass(frozen=True, slots=True)
class React:
    """``content`` is GitHub's name for it, such as ``+1``; ``on`` is a comment, or an item itself."""

    by: str
    on: CommentId | IssueRef
    content: str


@dataclass(frozen=True, slots=True)
class Unreact:
    """Removes the reaction that ``by`` gave."""

    by: str
    on: CommentId | IssueRef
    content: str


@dataclass(frozen=True, slots=True)
class EditIssue:
    """Fields that are None stay as they are. Only a pull request has a ``base``."""

    by: str
    repo: RepoName
    number: int
    title: str | None = None
    body: str | None = None
    base: str | None = None


@dataclass(frozen=True, slots=True)
class CloseIssue:
    """Also closes a pull request without merging it. A ``reason``, in GitHub's words, overrides ``completed``."""

    by: str
    repo: RepoName
    number: int
    completed: bool = True
    reason: StateReason | None = None


@dataclass(frozen=True, slots=True)
class ReopenIssue:
    by: str
    repo: RepoName
    number: int


@dataclass(frozen=True, slots=True)
class LockIssue:
    """Locks the conversation of an issue or pull request, or with ``locked`` false unlocks it."""

    by: str
    repo: RepoName
    number: int
    locked: bool = True


@dataclass(frozen=True, slots=True)
class MergePull:
    """Merges with the first method that the repository allows.

    ``squash``: instead, the base gets the changes in one commit, and none of the branch's commits.
    """

    by: str
    repo: RepoName
    number: int
    squash: bool = False


@dataclass(frozen=True, slots=True)
class DeleteIssue:
    by: str
    repo: RepoName
    number: int


@dataclass(frozen=True, slots=True)
class TransferIssue:
    by: str
    repo: RepoName
    number: int
    to: RepoName


@dataclass(frozen=True, slots=True)
class AddLabel:
    by: str
    repo: RepoName
    number: int
    label: str


@dataclass(frozen=True, slots=True)
class RemoveLabel:
    by: str
    repo: RepoName
    number: int
    label: str


@dataclass(frozen=True, slots=True)
class Assign:
    by: str
    repo: RepoName
    number: int
    login: str


@dataclass(frozen=True, slots=True)
class Unassign:
    by: str
    repo: RepoName
    number: int
    login: str


# Acts on repositories, and on roles in them.


@dataclass(frozen=True, slots=True)
class RenameRepository:
    by: str
    repo: RepoName
    name: str


@dataclass(frozen=True, slots=True)
class ChangeVisibility:
    by: str
    repo: RepoName
    to: Visibility


@dataclass(frozen=True, slots=True)
class ArchiveRepository:
    by: str
    repo: RepoName


@dataclass(frozen=True, slots=True)
class SetPullRequests:
    by: str
    repo: RepoName
    enabled: bool


@dataclass(frozen=True, slots=True)
class SetTopics:
    by: str
    repo: RepoName
    topics: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class UnarchiveRepository:
    by: str
    repo: RepoName


@dataclass(frozen=True, slots=True)
class TransferRepository:
    """To another owner, by login."""

    by: str
    repo: RepoName
    owner: str


@dataclass(frozen=True, slots=True)
class DeleteRepository:
    by: str
    repo: RepoName


@dataclass(frozen=True, slots=True)
class SetRole:
    by: str
    repo: RepoName
    user: str
    role: Permission


# Acts on GitHub's own relations between issues.


@dataclass(frozen=True, slots=True)
class AddSubIssue:
    """Makes this issue a sub-issue ``of`` another; ``replace`` takes it from a former parent."""

    by: str
    repo: RepoName
    number: int
    of: IssueRef
    replace: bool = False


@dataclass(frozen=True, slots=True)
class RemoveSubIssue:
    by: str
    repo: RepoName
    number: int
    of: IssueRef


@dataclass(frozen=True, slots=True)
class Block:
    """Marks this issue as blocked by ``on``."""

    by: str
    repo: RepoName
    number: int
    on: IssueRef


@dataclass(frozen=True, slots=True)
class Unblock:
    by: str
    repo: RepoName
    number: int
    on: IssueRef


# Acts that change where the App is installed.


@dataclass(frozen=True, slots=True)
class Install:
    """On all repositories of ``account``, or on the named ones."""

    by: str
    account: str
    repos: tuple[RepoName, ...] | None = None


@dataclass(frozen=True, slots=True)
class ChooseRepositories:
    by: str
    account: str
    repos: tuple[RepoName, ...]


@dataclass(frozen=True, slots=True)
class Uninstall:
    by: str
    account: str


@dataclass(frozen=True, slots=True)
class Suspend:
    by: str
    account: str


@dataclass(frozen=True, slots=True)
class Unsuspend:
    by: str
    account: str


@dataclass(frozen=True, slots=True)
class RenameAccount:
    by: str
    account: str
    login: str


ItemAct = (
    CloseIssue | ReopenIssue | LockIssue | MergePull | DeleteIssue | TransferIssue | EditIssue
    | AddLabel | RemoveLabel | Assign | Unassign | Comment | Review
)  # fmt: skip
RepositoryAct = (
    OpenIssue | OpenPull | RenameRepository | ChangeVisibility | ArchiveRepository
    | UnarchiveRepository | TransferRepository | DeleteRepository | SetRole | SetTopics | SetPullRequests
)  # fmt: skip
RelationAct = AddSubIssue | RemoveSubIssue | Block | Unblock
CommentAct = EditComment | DeleteComment | PinComment | UnpinComment | DismissReview | ResolveThread
ReactionAct = React | Unreact
InstallationAct = (
    Install | ChooseRepositories | Suspend | Unsuspend | Uninstall | RenameAccount
)  # fmt: skip
PullAct = Push | DeleteBranch | MarkReady | QueuePull | StackPull | RerunCheck | PressButton
CiAct = EndWorkflow | EndCheck | SetStatus
CodeAct = PullAct | WriteFile | RequireCheck | RequireQueue | SetWorkflow | CiAct
Act = CodeAct | ItemAct | RelationAct | RepositoryAct | CommentAct | ReactionAct | InstallationAct
ACT_TYPES: dict[str, type[Act]] = {kind.__name__: kind for kind in get_args(Act)}
"""Every act by the name it has on the control endpoint."""
