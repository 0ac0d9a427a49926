"""Defines incoming events in ecos's own types. GitHub's JSON is translated into one on arrival, and not used
after that.

The snapshots in an event are what the webhook contained. Webhooks may arrive late, so ``updated_at`` decides
whether a snapshot is newer than the state.
"""

from abc import abstractmethod
from enum import StrEnum
from typing import TYPE_CHECKING

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, InstallationId, Instant, IssueId, RepoId, RepoName, TextId, UserId
from bot.record.import_pages import PageListed
from bot.record.kind import kind
from bot.record.link import Link, Origin
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor as Actor  # noqa: PLC0414 modules import these from here
from bot.record.snapshots import Branches, Marks, ReviewStance
from bot.record.snapshots import CommentSnapshot as CommentSnapshot  # noqa: PLC0414
from bot.record.snapshots import ItemSnapshot as ItemSnapshot  # noqa: PLC0414
from bot.record.snapshots import RepositorySnapshot as RepositorySnapshot  # noqa: PLC0414
from bot.record.snapshots import RunSnapshot as RunSnapshot  # noqa: PLC0414
from bot.record.snapshots import Source as Source  # noqa: PLC0414
from bot.record.text import Span


@kind("work-failed")
class BackgroundWorkFailed(Record):
    """The event that reports a bug in background work, such as rendering a comment.

    It is parked at once, so that a person sees it. A retry checks again what ecos keeps up to date at
    ``item``, and imports ``repo`` again.
    """

    reason: str
    """A description of the failure, which contains no text of people."""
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
class CommentWritten(Record):
    """The event that a comment was created or edited. The sender wrote its current text."""

    source: Source
    item: ItemSnapshot
    comment: CommentSnapshot
    edited: bool = False
    imported: bool = False
    """Whether the comment already existed and was read from a list.

    Then its author counts as the writer of the text, nobody is answered, and the event says nothing about its
    item.
    """
    replaced: TextId | None = None
    """The text before the edit; ``None`` if GitHub did not send it."""
    not_planned: bool = False
    """Whether the item was closed as not planned, or as a duplicate.

    The webhook of a closing comment may arrive before the webhook of the closing itself.
    """
    stance: ReviewStance | None = field(default=None, name="verdict")
    """For a review, its stance on ``commit``."""
    commit: str | None = None


@kind("review-dismissed")
class ReviewDismissed(Record):
    source: Source
    item: IssueId
    review: CommentId
    reviewer: Actor


@kind("comment-deleted")
class CommentDeleted(Record):
    source: Source
    item: ItemSnapshot
    comment: CommentId


@kind("item-written")
class ItemWritten(Record):
    """The event that an issue or pull request was opened, edited, closed, reopened or otherwise changed."""

    source: Source
    item: ItemSnapshot
    change: ItemChange
    rewritten: bool = True
    """Whether the sender changed the body, and not only the title. It is meaningful only for an edit."""
    imported: bool = False
    """Whether the item already existed and was read from one of GitHub's lists."""
    replaced: TextId | None = None
    """What people had written in the body before a bot edited it, possibly the empty text. Other edits do not
    keep it.
    """
    moved_from: RepositorySnapshot | None = None
    """The repository from which the issue was transferred, if a transfer opened it."""
    head: str | None = None
    """The newest commit of a pull request."""
    since: Instant | None = None
    """When the item got its state, if a list said so."""
    marks: Marks | None = None
    """The assignees, labels and priority of an issue."""
    assignee: str | None = None
    """The login that the sender assigned or unassigned."""
    branches: Branches | None = None
    """The branches of a pull request, if a webhook showed them."""
    merged_by: Actor | None = None
    """Who merged the pull request, if a webhook showed it."""
    label: str | None = None
    """The digest of the label that the sender added."""
    relayed: bool = False
    """Whether ecos edited lines of the text ``replaced``, and passes the result on as a text of the sender,
    who wrote ``replaced``.
    """
    removed_label: str | None = None
    """The label that the sender removed, as ``Marks`` has its digest."""


@kind("item-deleted")
class ItemDeleted(Record):
    source: Source
    item: IssueId


@kind("item-transferred")
class ItemTransferred(Record):
    """The event that ``item`` was transferred. It continues as ``to`` in ``repository``, if GitHub said where."""

    source: Source
    item: IssueId
    to: ItemSnapshot | None
    repository: RepositorySnapshot | None


@kind("relation-changed")
class RelationChanged(Record):
    """The event that one of GitHub's own relations between two issues was added or removed.

    The repositories of both issues send this event.
    """

    source: Source
    link: Link
    """The relation, expressed as a link."""
    present: bool
    """True if the relation was added, false if it was removed."""
    ends: tuple[ItemSnapshot, ItemSnapshot]
    """The link's source and target as they were at that time, but without their bodies."""
    other: RepositorySnapshot
    """The repository of the end that is outside the repository of ``source``. If both are inside, that one again."""


@kind("repository-changed")
class RepositoryChanged(Record):
    """The event that a repository was created, renamed, moved, made private or public, archived or deleted.

    ``source`` contains the repository's current state.
    """

    source: Source
    change: RepositoryChange
    former: RepoName | None = None
    """The repository's previous name, if that changed."""
    readers: tuple[UserId, ...] | None = None
    """The repository's readers, if only they changed; empty if GitHub does not show them.

    If this is set, the snapshot in ``source`` contains nothing new.
    """


@kind("installation-changed")
class InstallationChanged(Record):
    """The event that an installation was created, changed or deleted, or gained or lost repositories."""

    source: Source
    installation: InstallationId
    account: Actor
    change: InstallationChange
    added: tuple[RepositorySnapshot, ...] = ()
    removed: tuple[RepoId, ...] = ()
    suspended: bool = False
    """Whether the installation is suspended, as of the time ``at``."""
    at: Instant = Instant(0)
    """GitHub's time of the installation's last change; 0 if GitHub did not send it."""
    out_of_reach: tuple[RepoId, ...] = ()
    """The repositories that a user's token has ceased to reach. One that returns is among the ``added``."""


@kind("check-asked")
class CheckRerunOrActionRequested(Record):
    """The event that somebody asked to re-run ecos's checks on ``commit``, or pressed a ``button`` of one of them."""

    source: Source
    commit: str
    pulls: tuple[int, ...] = ()
    """The numbers of the commit's pull requests, if GitHub sent them. It does not for those from forks."""
    button: str | None = None
    check: str = ""
    """The name of the check. It is empty if all checks are to run again."""


@kind("merge-group-changed")
class MergeGroupChanged(Record):
    """The event that GitHub's merge queue started or stopped testing ``pull`` as ``commit``, on top of ``base``."""

    source: Source
    pull: IssueId
    commit: str
    base: str
    present: bool
    """True if the queue is testing the commit, false if it has stopped."""


@kind("pushed")
class CommitsPushed(Record):
    """The event that commits were pushed which matter to ecos.

    If ``numbers`` is empty, they went to the base or the default branch.
    """

    source: Source
    files: tuple[str, ...]
    """The changed configuration files on the default branch."""
    numbers: tuple[int, ...] = ()
    """For a push to another branch, the possible issue numbers in the branch's name."""


@kind("workflow-ran")
class CiRunEnded(Record):
    """The event that a workflow run, a check run or a commit status ended."""

    source: Source
    run: RunSnapshot
    pulls: tuple[int, ...] = ()
    """The numbers of the commit's pull requests, if GitHub sent them. It does not for those from forks."""
    cancelled: bool = False
    """Whether the run was cancelled. Then it has failed only if a job timed out, which ecos must ask GitHub."""


@kind("operator-spoke")
class TerminalCommandSubmitted(Record):
    """The event that a command was typed on the terminal of ecos's machine. Whoever has access to it has all rights."""

    operator: str
    """Unused. Earlier releases stored the name of the machine's account, which is no login on GitHub."""
    words: tuple[str, ...]


@kind("sweep-due")
class ItemRefreshSweepDue(Record):
    """The event that asks ecos to check again what it keeps up to date at ``items``, as after a change of the
    policy.
    """

    items: tuple[IssueId, ...]


@kind("import-ended")
class ImportEnded(Record):
    """The event that all pages were received for the import of ``repo`` that the log entry ``since`` began."""

    repo: RepoId
    since: Index


@kind("text-due")
class TextRereadDue(Record):
    """The event that asks ecos to read ``text`` again, without a reply, since it may name an item that was
    unknown before.

    ``by`` wrote the text in the repository ``written_in``, and it has been at ``origin`` since the time
    ``at``.
    """

    source: Source
    origin: Origin
    text: TextId
    by: Actor
    at: Instant
    written_in: RepositorySnapshot
    for_entries: bool = False
    """Whether the text is read only for the entries of its lists. Other new links in it then count as mere mentions."""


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
    | CheckRerunOrActionRequested
    | MergeGroupChanged
    | CommitsPushed
    | CiRunEnded
)
"""The inbounds that GitHub sends; ecos makes all others itself."""


class FeatureInbound(Record):
    """The base class of events that a feature makes for an ``item``, such as a timer.

    Such an event is decided in order with the item's other events. Each subclass defines the field ``item``
    itself, and so chooses its position in the log's format.
    """

    if TYPE_CHECKING:

        @property
        def item(self) -> IssueId: ...

    @abstractmethod
    def describe(self, log: LogFormatter) -> str:
        """Return the sentence with which ``ecos why`` shows this event."""


@kind("look-due")
class ItemPollDue(FeatureInbound):
    """The event that polls GitHub for what no webhook reports: the state of an upstream item, or a pull
    request's branches.
    """

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"ecos asks GitHub about {log.format_item(self.item)} again"


@kind("command-submitted")
class DashboardCommandSubmitted(FeatureInbound, omit_defaults=True):  # so that an older ledger keeps its hash
    """The event that somebody pressed a button of the dashboard.

    It counts as if ``by`` had written the command ``words`` in the thread of ``item``.
    """

    item: IssueId
    by: Actor
    words: tuple[str, ...]
    shown: TextId | None = None
    """The version that the page showed: that of the draft, or of the wait that a release ends."""
    remark: Span | None = None
    """What the person typed after the command. It is a text, so that it can be erased."""

    def describe(self, log: LogFormatter) -> str:
        command = " ".join(self.words)
        return f"on the dashboard, {name_actor(self.by)} chose `{command}` for {log.format_item(self.item)}"


class CrewOutputInbound(FeatureInbound):
    """The base class of events that hold what a crew wrote about people's texts. Its words are erased with
    those texts.
    """

    @property
    def items_whose_texts_crew_gets(self) -> tuple[IssueId, ...] | None:
        """The items whose texts the crew is given from this event on; ``None`` if they are the same as before."""
        return None


ImportInbound = PageListed | ImportEnded | TextRereadDue
"""The inbounds that an import makes."""
Inbound = (
    Webhook | ImportInbound | TerminalCommandSubmitted | ItemRefreshSweepDue | BackgroundWorkFailed | FeatureInbound
)
