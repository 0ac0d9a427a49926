"""Facts: what a decision found out. ``state`` folds them."""

from bot.frozen import dataclass
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.record.kind import Fact as Fact  # noqa: PLC0414 modules import it from here
from bot.record.kind import kind
from bot.record.link import Evidence, Origin, Provenance
from bot.record.message import Message
from bot.vocabulary import (
    FOREVER,
    Index,
    InstallationId,
    Instant,
    IssueId,
    RepoId,
    RepoName,
    TextId,
    UserId,
)

GONE = FOREVER
"""The time of a deleted text, so that no older webhook brings it back."""


@kind("installation-observed")
@dataclass(frozen=True, slots=True)
class InstallationObserved(Fact):
    """``suspended``: GitHub issues no token for it, as of ``at``."""

    installation: InstallationId
    account: UserId
    login: str
    suspended: bool = False
    at: Instant = Instant(0)


@kind("installation-removed")
@dataclass(frozen=True, slots=True)
class InstallationRemoved(Fact):
    installation: InstallationId


@dataclass(frozen=True, slots=True)
class WritingAllowed(Fact):
    """Any fact that says whether ecos may write by itself in ``installation``; what it keeps there is then checked."""

    installation: InstallationId


@kind("repository-observed")
@dataclass(frozen=True, slots=True)
class RepositoryObserved(Fact):
    """``installation`` is ``None`` for a public repository that ecos can read but is not installed on.

    ``former``: another name that leads to it on GitHub, if one is known.
    """

    repository: RepositorySnapshot
    installation: InstallationId | None
    former: RepoName | None = None


@kind("repository-removed")
@dataclass(frozen=True, slots=True)
class RepositoryRemoved(Fact):
    """``returns``: it is out of reach, not deleted, so what cannot be read again is kept until it returns."""

    repo: RepoId
    returns: bool = False


@kind("imported")
@dataclass(frozen=True, slots=True)
class Imported(Fact):
    """Everything that ``repo`` contained when entry ``since`` brought it is known."""

    repo: RepoId
    since: Index


@kind("item-observed")
@dataclass(frozen=True, slots=True)
class ItemObserved(Fact):
    """``since``: when it got its state, if GitHub said so; else that is when it changed."""

    item: ItemSnapshot
    since: Instant | None = None


@kind("idle-observed")
@dataclass(frozen=True, slots=True)
class IdleObserved(Fact):
    """After ``since`` and up to ``until``, only bots updated ``item``. Both are GitHub's times."""

    item: IssueId
    since: Instant
    until: Instant


@kind("head-observed")
@dataclass(frozen=True, slots=True)
class HeadObserved(Fact):
    """``commit`` is the newest one of the pull request ``item``, which had it ``at`` this time."""

    item: IssueId
    commit: str
    at: Instant = Instant(0)


@kind("body-seen")
@dataclass(frozen=True, slots=True)
class BodySeen(Fact):
    """What people had written in the body of ``item``, ``at`` GitHub's time, where ecos writes a section.

    ``ours``: ecos wrote the body at that time, and ``replaced`` is the text before it, according to the webhook.
    """

    item: IssueId
    text: TextId | None
    at: Instant
    ours: bool = False
    replaced: TextId | None = None


@kind("item-removed")
@dataclass(frozen=True, slots=True)
class ItemRemoved(Fact):
    """Deleted or transferred. ``followed``: what ecos wrote about it names the repository of ``moved_to`` from then on.
    ``linked``: ``moved_to`` gets its links, else they are removed. ``carried``: it also gets its claim and the like.
    Older entries lack these, and fold as they did.
    """

    item: IssueId
    moved_to: IssueId | None = None
    followed: bool = False
    linked: bool = False
    carried: bool = False


@kind("evidence-stated")
@dataclass(frozen=True, slots=True)
class EvidenceStated(Fact):
    """All links that the text at ``origin`` proves. They replace those that it proved before; ``()`` for none.

    ``text`` is ``None`` if it is empty or gone. ``at`` is GitHub's time of the text; :data:`GONE` for a deleted one.
    ``partly``: it is too long, or names too many items, to count in full. ``missing``: the items that it names and
    that do not exist yet. ``waits``: it says that its item depends on something, whether or not that was found.
    """

    origin: Origin
    text: TextId | None
    provenance: Provenance
    at: Instant
    evidence: tuple[Evidence, ...]
    partly: bool = False
    missing: tuple[IssueId, ...] = ()
    waits: bool = False


@dataclass(frozen=True, slots=True)
class PlanEntry:
    """An entry of a checklist, list or table, which begins at ``start`` in its text. Without a box it has ``items``.

    ``items``: those that it stands for. ``requires``: those that it waits for. ``cites``: the others that it names.
    ``loose``: it is work only in a master issue.
    """

    start: int
    ticked: bool | None = None
    items: tuple[IssueId, ...] = ()
    requires: tuple[IssueId, ...] = ()
    cites: tuple[IssueId, ...] = ()
    loose: bool = False


@kind("entries-read")
@dataclass(frozen=True, slots=True)
class EntriesRead(Fact):
    """The ``entries`` of ``text``, the description of ``item``. They replace those that it had."""

    item: IssueId
    text: TextId | None
    entries: tuple[PlanEntry, ...]


@kind("commands-handled")
@dataclass(frozen=True, slots=True)
class CommandsHandled(Fact):
    """Digests of the commands at ``origin`` that one delivery contained and that were answered.

    ``mistaken``: those of the text that are mistakes now, whenever they were written.
    """

    origin: Origin
    digests: tuple[str, ...]
    mistaken: tuple[str, ...] = ()


@kind("operator-answered")
@dataclass(frozen=True, slots=True)
class OperatorAnswered(Fact):
    """The answer to a command on the terminal, which waits for it."""

    messages: tuple[Message, ...]


@kind("reply-withheld")
@dataclass(frozen=True, slots=True)
class ReplyWithheld(Fact):
    """Commands were carried out or refused without an answer: the thread is muted, or had its replies for this hour."""

    item: IssueId
    muted: bool = False


@dataclass(frozen=True, slots=True)
class SilenceChanged(Fact):
    """Any fact that changes until when ecos writes nothing in the thread of ``item``."""

    item: IssueId
