"""Incoming events, in ecos's own types. GitHub's JSON is translated into one of these on arrival, and not used after
that.

Snapshots are what the webhook contained. Webhooks may arrive late, so ``updated_at`` decides whether a snapshot is
newer than the state.
"""

from enum import StrEnum

from bot.record.kind import kind
from bot.record.link import Link, Origin
from bot.record.listed import PageListed
from bot.record.snapshots import Actor as Actor  # noqa: PLC0414 modules import these from here
from bot.record.snapshots import Branches, Marks, Verdict
from bot.record.snapshots import CommentSnapshot as CommentSnapshot  # noqa: PLC0414
from bot.record.snapshots import ItemSnapshot as ItemSnapshot  # noqa: PLC0414
from bot.record.snapshots import RepositorySnapshot as RepositorySnapshot  # noqa: PLC0414
from bot.record.snapshots import RunSnapshot as RunSnapshot  # noqa: PLC0414
from bot.record.snapshots import Source as Source  # noqa: PLC0414
from bot.record.text import Span
from bot.vocabulary import (
    CommentId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    RepoId,
    RepoName,
    TextId,
    UserId,
)


@kind("work-failed")
class WorkFailed:
    """A bug in background work, such as rendering a comment. It is parked at once, so that a person sees it.

    ``reason`` quotes nobody. A retry checks again what ecos keeps at ``item``, and imports ``repo`` again.
    """

    reason: str
    item: IssueId | None = None
    repo: RepoId | None = None


class ItemChange(StrEnum):
    OPENED = "opened"
    EDITED = "edited"
    CLOSED = "closed"
    REOPENED = "reopened"
    OTHER = "other"


class RepositoryChange(StrEnum):
    CREATED = "created"
    CHANGED = "changed"
    DELETED = "deleted"


class InstallationChange(StrEnum):
    CREATED = "created"
    REPOSITORIES = "repositories"
    CHANGED = "changed"
    DELETED = "deleted"


@kind("comment-written")
class CommentWritten:
    """A comment was created or edited. The sender wrote its current text.

    ``imported``: it was there before and was read from a list, so its author wrote the text, and nobody is answered. It
    says nothing about its item. ``replaced``: the text before the edit; ``None`` if GitHub did not send it.
    ``not_planned``: as in ``Marks``; the webhook of a closing comment may come before that of the closing.
    ``verdict``: that of a review, on ``commit``.
    """

    source: Source
    item: ItemSnapshot
    comment: CommentSnapshot
    edited: bool = False
    imported: bool = False
    replaced: TextId | None = None
    not_planned: bool = False
    verdict: Verdict | None = None
    commit: str | None = None


@kind("review-dismissed")
class ReviewDismissed:
    source: Source
    item: IssueId
    review: CommentId
    reviewer: Actor


@kind("comment-deleted")
class CommentDeleted:
    source: Source
    item: ItemSnapshot
    comment: CommentId


@kind("item-written")
class ItemWritten:
    """``rewritten``: the sender changed the body too, not only the title; only meaningful for an edit.

    ``imported``: it was there before, and GitHub listed it. ``replaced``: what people had written in the body before a
    bot edited it, possibly the empty text; not kept for other edits. ``moved_from``: the repository from which the
    issue was transferred, if that opened it. ``head``: the newest commit of a pull request. ``since``: when it got its
    state, if a list said so. ``marks``: of an issue. ``assignee``: whom the sender assigned or unassigned.
    ``branches``, ``merged_by``: of a pull request, if a webhook showed them. ``label``: the digest of the label that
    the sender added. ``relayed``: ecos edited lines of the text ``replaced``, and passes the result on as a text of the
    sender, who wrote that one.
    """

    source: Source
    item: ItemSnapshot
    change: ItemChange
    rewritten: bool = True
    imported: bool = False
    replaced: TextId | None = None
    moved_from: RepositorySnapshot | None = None
    head: str | None = None
    since: Instant | None = None
    marks: Marks | None = None
    assignee: str | None = None
    branches: Branches | None = None
    merged_by: Actor | None = None
    label: str | None = None
    relayed: bool = False


@kind("item-deleted")
class ItemDeleted:
    source: Source
    item: IssueId


@kind("item-transferred")
class ItemTransferred:
    """``item`` is gone; it continues as ``to`` in ``repository``, if GitHub said where."""

    source: Source
    item: IssueId
    to: ItemSnapshot | None
    repository: RepositorySnapshot | None


@kind("relation-changed")
class RelationChanged:
    """GitHub's own relation between two issues, as a link, was added (``present``) or removed. Both repositories send
    this event.

    ``ends``: source and target as they were then, but without their bodies. ``other``: the repository of the end that
    is not in the envelope's, or else the envelope's again.
    """

    source: Source
    link: Link
    present: bool
    ends: tuple[ItemSnapshot, ItemSnapshot]
    other: RepositorySnapshot


@kind("repository-changed")
class RepositoryChanged:
    """Created, renamed, moved, made private or public, archived, deleted: ``source`` contains the current state.

    ``former``: its name before, if that changed.
    """

    source: Source
    change: RepositoryChange
    former: RepoName | None = None
    readers: tuple[UserId, ...] | None = None
    """Its readers, if only they changed; empty if GitHub does not show them. Then ``source`` is no news."""


@kind("installation-changed")
class InstallationChanged:
    """``suspended`` as of ``at``, GitHub's time of the installation's last change; 0 if GitHub did not send it."""

    source: Source
    installation: InstallationId
    account: Actor
    change: InstallationChange
    added: tuple[RepositorySnapshot, ...] = ()
    removed: tuple[RepoId, ...] = ()
    suspended: bool = False
    at: Instant = Instant(0)
    out_of_reach: tuple[RepoId, ...] = ()
    """The repositories that a user's token has ceased to reach. One that returns is among the ``added``."""


@kind("check-asked")
class CheckAsked:
    """Somebody wants the checks by ecos on ``commit`` again, or pressed a ``button`` of one.

    ``pulls``: the numbers of its pull requests, if GitHub sent them. It does not for those from forks.
    """

    source: Source
    commit: str
    pulls: tuple[int, ...] = ()
    button: str | None = None


@kind("merge-group-changed")
class MergeGroupChanged:
    """The merge queue tries out ``pull`` as ``commit``, on top of ``base``; or does not any more (not ``present``)."""

    source: Source
    pull: IssueId
    commit: str
    base: str
    present: bool


@kind("pushed")
class Pushed:
    """``files``: changed files on the default branch that ecos reads. ``numbers``: those in another branch's name.

    With neither, a plan file on the default branch has changed.
    """

    source: Source
    files: tuple[str, ...]
    numbers: tuple[int, ...] = ()


@kind("workflow-ran")
class WorkflowRan:
    """A workflow run, check run or commit status ended. ``pulls`` as in ``CheckAsked``."""

    source: Source
    run: RunSnapshot
    pulls: tuple[int, ...] = ()
    cancelled: bool = False
    """The run has failed only if a job ran out of time, which GitHub must be asked."""


@kind("operator-spoke")
class OperatorSpoke:
    """A command typed on the terminal of ecos's machine. Whoever has access to it has all rights."""

    operator: str
    words: tuple[str, ...]


@kind("sweep-due")
class SweepDue:
    """What ecos keeps up to date at ``items`` must be checked again, for example because the policy changed."""

    items: tuple[IssueId, ...]


@kind("import-ended")
class ImportEnded:
    """All pages of the import of ``repo`` that entry ``since`` began were received."""

    repo: RepoId
    since: Index


@kind("text-due")
class TextDue:
    """``text`` may name an item that was unknown when it was read, so it is read again, without a reply.

    ``by`` wrote it in ``written_in``, and it has been at ``origin`` since ``at``. ``for_entries``: it is read only for
    the entries of its lists; other links that are new in it count as mere mentions.
    """

    source: Source
    origin: Origin
    text: TextId
    by: Actor
    at: Instant
    written_in: RepositorySnapshot
    for_entries: bool = False


Webhook = (
    CommentWritten
    | CommentDeleted
    | ReviewDismissed
    | ItemWritten
    | ItemDeleted
    | ItemTransferred
    | RelationChanged
    | RepositoryChanged
    | InstallationChanged
    | CheckAsked
    | MergeGroupChanged
    | Pushed
    | WorkflowRan
)
"""The inbounds that GitHub sends; ecos makes all others itself."""


class FeatureInbound:
    """An event that a feature makes for an ``item``, such as a timer. It is decided in order with the item's others.

    Each subclass defines the field ``item`` itself, and so chooses its position in the log's format.
    """

    __slots__ = ()
    item: IssueId


@kind("look-due")
class LookDue(FeatureInbound):
    """Poll GitHub for what no webhook reports: the state of an upstream ``item``, or a pull request's branches."""

    item: IssueId


@kind("command-submitted")
class CommandSubmitted(FeatureInbound):
    """A button of the dashboard. It counts as the command ``words`` of ``by`` in the thread of ``item``.

    ``shown``: the version that the page showed, of the draft or of the wait that a release ends.
    """

    OMITS_DEFAULTS = True  # older members do not know ``remark``

    item: IssueId
    by: Actor
    words: tuple[str, ...]
    shown: TextId | None = None
    remark: Span | None = None
    """What the person typed after the command. It is a text, so that it can be erased."""


class CrewInbound(FeatureInbound):
    """What a crew wrote about other people's texts: it is erased with them."""

    __slots__ = ()

    @property
    def described_items(self) -> tuple[IssueId, ...] | None:
        """The items whose texts the crew is given from here on; ``None``: the same as before."""
        return None


Imports = PageListed | ImportEnded | TextDue
Inbound = Webhook | Imports | OperatorSpoke | SweepDue | WorkFailed | FeatureInbound
