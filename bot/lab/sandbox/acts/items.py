"""Acts on issues, pull requests and comments."""

from dataclasses import dataclass, field

from bot.lab.sandbox.acts.code import Texts
from bot.lab.sandbox.commits import MAIN
from bot.lab.sandbox.records import StateReason
from bot.vocabulary import CommentId, IssueRef, RepoName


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
    base: str = MAIN
    head: str | None = None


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
class MergePull:
    by: str
    repo: RepoName
    number: int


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
