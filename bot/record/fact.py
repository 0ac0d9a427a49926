"""Defines the facts of the core: what a decision found out. ``bot/state`` folds them into the state."""

from bot.basics.record import Record
from bot.basics.vocabulary import (
    FOREVER,
    DraftId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    RepoId,
    RepoName,
    TextId,
    UserId,
)
from bot.record.inbound import ItemSnapshot, RepositorySnapshot
from bot.record.kind import Fact as Fact  # noqa: PLC0414 modules import it from here
from bot.record.kind import kind
from bot.record.link import Evidence, Origin, Provenance, StatedBlocker
from bot.record.log_text import LogFormatter, format_provenance, format_timestamp
from bot.record.message import Message

DELETED_TEXT_TIME = FOREVER
"""The timestamp that a deleted text gets, so that no older webhook brings it back."""


@kind("installation-observed")
class InstallationObserved(Fact):
    """The fact that an installation exists on the given account."""

    installation: InstallationId
    account: UserId
    login: str
    suspended: bool = False
    """Whether GitHub refuses to issue tokens for the installation, as of the time ``at``."""
    at: Instant = Instant(0)

    def describe(self, log: LogFormatter) -> str:
        suspension = ", and suspended" if self.suspended else ""
        return f"installation {self.installation} belongs to {self.login}{suspension}"


@kind("installation-removed")
class InstallationRemoved(Fact):
    installation: InstallationId

    def describe(self, log: LogFormatter) -> str:
        return f"installation {self.installation} is gone"


class UnpromptedWritesToggled(Fact):
    """The base class of the facts that allow or forbid unprompted writes in ``installation``.

    Such a fact triggers a sweep of the installation.
    """

    installation: InstallationId


@kind("repository-observed")
class RepositoryObserved(Fact):
    """The fact that a repository exists, with its current snapshot."""

    repository: RepositorySnapshot
    installation: InstallationId | None
    """The installation that serves it; ``None`` for a public repository that ecos can read but is not installed on."""
    former: RepoName | None = None
    """Another name that redirects to the repository on GitHub, if one is known."""

    def describe(self, log: LogFormatter) -> str:
        repository = self.repository
        reach = "installed" if self.installation else "not installed"
        return f"{repository.name} is {repository.visibility.value}, ecos is {reach} there"


@kind("repository-removed")
class RepositoryRemoved(Fact):
    """The fact that a repository was deleted, or that ecos can no longer reach it."""

    repo: RepoId
    returns: bool = False
    """Whether the repository is only unreachable and may return. Then data that cannot be read again is kept."""

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_repository(self.repo)} is {'out of reach' if self.returns else 'gone'}"


@kind("reach-changed")
class RepositoryAccessChanged(Fact):
    """The fact that the user's token has lost access to ``repo`` or, if ``reached`` is true, has regained it."""

    repo: RepoId
    reached: bool

    def describe(self, log: LogFormatter) -> str:
        return f"the token {'reaches' if self.reached else 'does not reach'} {log.format_repository(self.repo)} now"


@kind("imported")
class RepositoryImportCompleted(Fact):
    """The fact that the import of ``repo``, which the log entry ``since`` began, is complete."""

    repo: RepoId
    since: Index

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_repository(self.repo)} is imported"


@kind("item-observed")
class ItemObserved(Fact):
    """The fact that an issue or pull request exists, with its current snapshot."""

    item: ItemSnapshot
    since: Instant | None = None
    """When the item got its state, if GitHub said so. The default is the time of its last update."""

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item.id)} {log.quote_text(self.item.title)} is {self.item.state.value}"


@kind("idle-observed")
class BotOnlyActivityObserved(Fact):
    """The fact that only bots updated ``item`` after ``since`` and up to ``until``. Both are GitHub's times."""

    item: IssueId
    since: Instant
    until: Instant

    def describe(self, log: LogFormatter) -> str:
        return f"a bot's update of {log.format_item(self.item)} is no progress"


@kind("head-observed")
class PullHeadObserved(Fact):
    """The fact that ``commit`` was the head of the pull request ``item`` at the time ``at``."""

    item: IssueId
    commit: str
    at: Instant = Instant(0)

    def describe(self, log: LogFormatter) -> str:
        return f"the newest commit of {log.format_item(self.item)} is {self.commit[:7]}"


@kind("body-seen")
class ItemBodyTextSeen(Fact):
    """The fact that the body of ``item`` contained people's ``text`` at GitHub's time ``at``.

    It is recorded only for bodies that ecos writes to.
    """

    item: IssueId
    text: TextId | None
    at: Instant
    ours: bool = False
    """Whether ecos wrote the body at that time. Then ``replaced`` is the text before, according to the webhook."""
    replaced: TextId | None = None
    planned: bool = False
    """Whether the edit is still to come: ecos is about to edit lines of ``replaced``, which gives ``text``."""

    @property
    def is_line_edit(self) -> bool:
        """Whether ecos has edited lines of ``replaced`` for a person. The result counts as that person's text."""
        return not self.ours and self.replaced is not None

    def describe(self, log: LogFormatter) -> str:
        if self.is_line_edit:
            return f"ecos edited lines in the body of {log.format_item(self.item)}"
        writer = "ecos" if self.ours else "a person"
        return f"{writer} wrote the body of {log.format_item(self.item)}, {format_timestamp(self.at)}"


@kind("item-removed")
class ItemRemoved(Fact):
    """The fact that an item was deleted, or transferred to ``moved_to``.

    Older entries lack the three flags, and are folded as they always were.
    """

    item: IssueId
    moved_to: IssueId | None = None
    followed: bool = False
    """Whether ecos's texts about the item now count as naming the repository of ``moved_to``."""
    linked: bool = False
    """Whether the item's links move to ``moved_to``. Otherwise they are removed."""
    carried: bool = False
    """Whether the item's claim and similar data move to ``moved_to`` too."""

    def describe(self, log: LogFormatter) -> str:
        destination = f" to {log.format_item(self.moved_to)}" if self.moved_to else ""
        return f"{log.format_item(self.item)} is gone{destination}"


@kind("evidence-stated")
class LinkEvidenceStated(Fact):
    """The fact that lists all links that the text at ``origin`` proves.

    They replace the links that it proved before. ``evidence`` is empty if it proves none.
    """

    origin: Origin
    text: TextId | None
    """The id of the text; ``None`` if it is empty or gone."""
    provenance: Provenance
    at: Instant
    """GitHub's time of the text; :data:`DELETED_TEXT_TIME` for a deleted one."""
    evidence: tuple[Evidence, ...]
    partly: bool = False
    """Whether the text is too long, or names too many items, to count in full."""
    missing: tuple[IssueId, ...] = ()
    """The items that the text names and that do not exist yet."""
    waits: bool = False
    """Whether the text says that its item depends on something, whether or not that was found."""
    blockers: tuple[StatedBlocker, ...] = ()
    """The text's references to what its item waits for. Entries of rules before version 9 have none."""

    def describe(self, log: LogFormatter) -> str:
        place = log.format_origin(self.origin)
        if not self.evidence:
            return f"{place} no longer states a link"
        time_suffix = "" if self.at == DELETED_TEXT_TIME else f", {format_timestamp(self.at)}"
        proofs = "; ".join(
            f"{log.format_link(evidence.link)}, with {log.quote_span(evidence.words)}" for evidence in self.evidence
        )
        return f"{place} by {format_provenance(self.provenance)}{time_suffix} states {proofs}"


class PlanEntry(Record, omit_defaults=True):  # so that the longest checklist fits into one decision
    """An entry of a checklist, list or table in a plan, at the offset ``start`` in its text.

    An entry that has no checkbox, no ``items`` and nothing ``unresolved`` is a goal, or a ``step``.
    """

    start: int
    ticked: bool | None = None
    """Whether the entry's checkbox is ticked; ``None`` if it has no checkbox."""
    items: tuple[IssueId, ...] = ()
    """The items that the entry stands for."""
    requires: tuple[IssueId, ...] = ()
    """The dependencies of the entry's items."""
    cites: tuple[IssueId, ...] = ()
    """The other items that the entry names."""
    loose: bool = False
    """Whether the entry counts as work only in a master issue."""
    end: int = 0
    """The offset of the end of the entry's first line; 0 in older logs."""
    alternatives: tuple[tuple[IssueId, ...], ...] = ()
    """Groups of alternatives within ``requires``. One item of each group is enough."""
    in_passing: bool = False
    """Whether the entry names its items only after other words."""
    citing: bool = False
    """Whether ordinary issues have such entries too, so that it is no sign of a plan."""
    unresolved: bool = False
    """Whether the entry stands for an item that was not found."""
    requires_unresolved: bool = False
    """Whether the entry waits for an item that was not found."""
    step: bool = False
    """Whether the entry has no checkbox, but counts as if it had one while the plan has no issues of its own."""
    finished: bool = False
    """Whether the entry is a step with a mark such as ✅."""
    gap_of: DraftId | None = None
    """The approved draft that lists this passage as a gap. It is no entry by its form, but counts as a checkbox."""

    @property
    def is_inferred(self) -> bool:
        """Whether the entry's items are parts of the plan only by inference, which an explicit statement overrides."""
        return self.loose or self.in_passing


class PlanOrderingSide(Record):
    """One side of a ``PlanOrdering``: the work that comes earlier, or later."""

    entries: tuple[int, ...]
    """The positions of the plan's entries that belong to the step."""
    items: tuple[IssueId, ...]
    """The items that the step names directly."""


class PlanOrdering(Record):
    """A statement in a plan, from offset ``start`` to ``end``, that the step ``earlier`` comes before ``later``."""

    earlier: PlanOrderingSide
    later: PlanOrderingSide
    start: int
    end: int


@kind("entries-read")
class PlanEntriesParsed(Fact):
    """The fact that holds the plan entries that were parsed from ``text``, the description of ``item``.

    It replaces the entries that were known. Its fields are those of ``PlanEntries``.
    """

    item: IssueId
    text: TextId | None
    entries: tuple[PlanEntry, ...]
    criteria: tuple[PlanEntry, ...] = ()
    order: tuple[PlanOrdering, ...] = ()
    by_bot: bool = False

    def describe(self, log: LogFormatter) -> str:
        return f"entries of work in the lists of {log.format_item(self.item)}: {len(self.entries)}"


@kind("commands-handled")
class CommandsHandled(Fact):
    """The fact that records the digests of the commands at ``origin`` that one delivery contained and that
    were answered.
    """

    origin: Origin
    digests: tuple[str, ...]
    mistaken: tuple[str, ...] = ()
    """All commands of the current text that are mistakes, old or new."""
    first: bool = False
    """Whether this was the first version of the text."""

    def describe(self, log: LogFormatter) -> str:
        return (
            f"{len(self.digests)} command(s) in {log.format_origin(self.origin)} answered"
            if self.digests
            else f"mistakes in {log.format_origin(self.origin)} corrected"
        )


@kind("operator-answered")
class TerminalCommandAnswered(Fact):
    """The fact that holds the answer to a command that was typed on the terminal, which is waiting for it."""

    messages: tuple[Message, ...]

    def describe(self, log: LogFormatter) -> str:
        return "ecos replied to a command typed on the terminal"


@kind("reply-withheld")
class ReplyWithheld(Fact):
    """The fact that commands were carried out or refused without a reply: the thread is muted, or at its
    hourly limit.
    """

    item: IssueId
    muted: bool = False

    def describe(self, log: LogFormatter) -> str:
        reason = "it is muted" if self.muted else "the thread reached its hourly reply limit"
        return f"no reply in {log.format_item(self.item)}: {reason}"


class ThreadMuteChanged(Fact):
    """The base class of the facts that change until when the thread of ``item`` is muted."""

    item: IssueId


@kind("command-ran")
class CommandSetOrUndidSomething(Fact):
    """The fact that a command, written at the time ``at``, set something on ``item`` or removed it."""

    item: IssueId
    matter: str
    """A digest of what the command set or removed."""
    undoes: bool
    """Whether the command removed it."""
    at: Instant

    def describe(self, log: LogFormatter) -> str:
        return f"the command was written {format_timestamp(self.at)}"
