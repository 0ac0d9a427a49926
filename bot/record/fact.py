"""Facts: what a decision found out. ``state`` folds them."""

from bot.frozen import dataclass
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.record.kind import Fact as Fact  # noqa: PLC0414 modules import it from here
from bot.record.kind import kind
from bot.record.link import Evidence, Origin, Provenance, StatedBlocker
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
class InstallationObserved(Fact):
    """``suspended``: GitHub issues no token for it, as of ``at``."""

    installation: InstallationId
    account: UserId
    login: str
    suspended: bool = False
    at: Instant = Instant(0)


@kind("installation-removed")
class InstallationRemoved(Fact):
    installation: InstallationId


@dataclass(frozen=True, slots=True)
class WritingAllowed(Fact):
    """Base of the facts that allow or forbid unprompted writes in ``installation``. They trigger a sweep there."""

    installation: InstallationId


@kind("repository-observed")
class RepositoryObserved(Fact):
    """``installation`` is ``None`` for a public repository that ecos can read but is not installed on.

    ``former``: another name that leads to it on GitHub, if one is known.
    """

    repository: RepositorySnapshot
    installation: InstallationId | None
    former: RepoName | None = None


@kind("repository-removed")
class RepositoryRemoved(Fact):
    """``returns``: the repository is unreachable, not deleted, so data that cannot be read again is kept."""

    repo: RepoId
    returns: bool = False


@kind("reach-changed")
class ReachChanged(Fact):
    """The user's token does not reach ``repo`` any more, or has ``reached`` it again."""

    repo: RepoId
    reached: bool


@kind("imported")
class Imported(Fact):
    """The import of ``repo`` that entry ``since`` began is complete."""

    repo: RepoId
    since: Index


@kind("item-observed")
class ItemObserved(Fact):
    """``since``: when the item got its state, if GitHub said so; the default is the time of its last update."""

    item: ItemSnapshot
    since: Instant | None = None


@kind("idle-observed")
class IdleObserved(Fact):
    """After ``since`` and up to ``until``, only bots updated ``item``. Both are GitHub's times."""

    item: IssueId
    since: Instant
    until: Instant


@kind("head-observed")
class HeadObserved(Fact):
    """``commit`` was the head of the pull request ``item`` at the time ``at``."""

    item: IssueId
    commit: str
    at: Instant = Instant(0)


@kind("body-seen")
class BodySeen(Fact):
    """People's text in the body of ``item`` at GitHub's time ``at``. Only for bodies that ecos writes to.

    ``ours``: ecos wrote the body at that time, and ``replaced`` is the text before it, according to the webhook.
    ``planned``: no edit yet; ecos is about to edit lines of ``replaced``, which gives ``text``.
    """

    item: IssueId
    text: TextId | None
    at: Instant
    ours: bool = False
    replaced: TextId | None = None
    planned: bool = False


@kind("item-removed")
class ItemRemoved(Fact):
    """Deleted or transferred. ``followed``: ecos's texts about the item now count as naming the repository of
    ``moved_to``. ``linked``: its links move there, else they are removed. ``carried``: so do its claim and similar
    data. Older entries lack these fields, and fold as before.
    """

    item: IssueId
    moved_to: IssueId | None = None
    followed: bool = False
    linked: bool = False
    carried: bool = False


@kind("evidence-stated")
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
    blockers: tuple[StatedBlocker, ...] = ()
    """Its references to what its item waits for. Entries of rules before version 9 have none."""


@dataclass(frozen=True, slots=True)
class PlanEntry:
    """An entry of a checklist, list or table, at offset ``start`` in its text.

    An entry that has no checkbox, no ``items`` and nothing ``unresolved`` is a goal, or a ``step``.
    """

    start: int
    ticked: bool | None = None
    items: tuple[IssueId, ...] = ()
    """The items that it stands for."""
    requires: tuple[IssueId, ...] = ()
    """The dependencies of its items."""
    cites: tuple[IssueId, ...] = ()
    """The other items that it names."""
    loose: bool = False
    """It counts as work only in a master issue."""
    end: int = 0
    """The end of its first line; 0 in older logs."""
    alternatives: tuple[tuple[IssueId, ...], ...] = ()
    """Groups within ``requires``, of each of which one item is enough."""
    in_passing: bool = False
    """It names its items after other words."""
    citing: bool = False
    """Ordinary issues have such entries too, so it is no sign of a plan."""
    unresolved: bool = False
    """It stands for an item that was not found."""
    requires_unresolved: bool = False
    """It waits for an item that was not found."""
    step: bool = False
    """It has no checkbox, but counts as if it had one while the plan has no issues of its own."""
    finished: bool = False
    """It is a step with a mark such as ✅."""

    @property
    def is_inferred(self) -> bool:
        """Whether its items are parts only by inference, which a statement outranks."""
        return self.loose or self.in_passing


@dataclass(frozen=True, slots=True)
class PlanStep:
    """Work that a plan's order is about: the positions of ``entries``, and ``items`` that it names directly."""

    entries: tuple[int, ...]
    items: tuple[IssueId, ...]


@dataclass(frozen=True, slots=True)
class PlanOrdering:
    """The words from ``start`` to ``end`` of a plan put ``earlier`` before ``later``."""

    earlier: PlanStep
    later: PlanStep
    start: int
    end: int


@kind("entries-read")
class EntriesRead(Fact):
    """What ``text``, the description of ``item``, lists. It replaces what was known; fields as in ``Entries``."""

    item: IssueId
    text: TextId | None
    entries: tuple[PlanEntry, ...]
    criteria: tuple[PlanEntry, ...] = ()
    order: tuple[PlanOrdering, ...] = ()
    by_bot: bool = False


@kind("commands-handled")
class CommandsHandled(Fact):
    """Digests of the commands at ``origin`` that one delivery contained and that were answered.

    ``mistaken``: all commands of the current text that are mistakes, old or new. ``first``: it was the first version.
    """

    origin: Origin
    digests: tuple[str, ...]
    mistaken: tuple[str, ...] = ()
    first: bool = False


@kind("operator-answered")
class OperatorAnswered(Fact):
    """The answer to a command on the terminal, which waits for it."""

    messages: tuple[Message, ...]


@kind("reply-withheld")
class ReplyWithheld(Fact):
    """Commands were carried out or refused without a reply: the thread is muted, or reached its hourly limit."""

    item: IssueId
    muted: bool = False


@dataclass(frozen=True, slots=True)
class SilenceChanged(Fact):
    """Base of the facts that change until when the thread of ``item`` is muted."""

    item: IssueId


@kind("command-ran")
class CommandRan(Fact):
    """A command that was written ``at`` this time set a matter at ``item``, or took it back (``undoes``).

    ``matter`` is a digest.
    """

    item: IssueId
    matter: str
    undoes: bool
    at: Instant
