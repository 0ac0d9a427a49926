"""The types for handling a command: its speaker, its handler and its answer."""

from collections.abc import Callable, Iterable, Iterator
from typing import Generic, TypeVar

from bot.commands.arguments import Slot
from bot.commands.catalogue import row_of
from bot.commands.command import Command
from bot.frozen import dataclass
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact
from bot.record.inbound import Actor, RepositorySnapshot
from bot.record.link import Link, Origin, Provenance
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.observed import EarlierAnswer, Hindrance, ReadLate
from bot.record.text import Span
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.claims import TERMINAL_HOLDER, Holder
from bot.state.model import State
from bot.state.visibility import may_name_repository, may_readers_know
from bot.text.mentions import Mention
from bot.vocabulary import Duration, Instant, IssueId, Permission, RepoId, TextId, UserId

OPERATOR = UserId(0)
"""The person at the terminal of ecos's own machine: no GitHub account, and every right."""
KEY_HOLDER = Actor(OPERATOR, "operator")
"""The same person on the dashboard, with the key that the terminal printed."""


@dataclass(frozen=True, slots=True)
class Speaker:
    """Who gives a command, with what right, when, in which text, and where.

    ``origin`` and ``repository`` are absent on the terminal, where everything may be named. ``shown``: as in
    ``CommandSubmitted``. ``late``: if the command is read long after it was written.
    """

    provenance: Provenance
    at: Instant
    text: TextId
    origin: Origin | None = None
    repository: RepositorySnapshot | None = None
    shown: TextId | None = None
    late: ReadLate | None = None

    @property
    def was_answered(self) -> bool:
        """Whether ecos has finished its answer already: another installation, or this one before a restore."""
        late = self.late
        return not (late is None or late.earlier is EarlierAnswer.NONE or late.lacks_reaction)

    @property
    def has_run(self) -> bool:
        """Whether an earlier answer, finished or not, said that the command ran."""
        return self.late is not None and self.late.earlier is EarlierAnswer.RAN

    def is_before(self, later: Instant) -> bool:
        """Whether the command is read late, and was written before the time ``later``."""
        return self.late is not None and self.at < later


@dataclass(frozen=True, slots=True)
class Answer:
    """``message`` is ``None`` if the effect needs no reply. ``in_silence``: reply even in a muted thread.

    ``failed``: the command did not do what it asks for. A message that is ``failed`` implies this.
    ``is_for_other_ledgers``: it failed only for what this ledger lacks, so another ledger has to run it.
    """

    message: Message | None
    facts: tuple[Fact, ...] = ()
    in_silence: bool = False
    failed: bool = False
    is_for_other_ledgers: bool = False


@dataclass(frozen=True, slots=True)
class Subject:
    """What a command refers to. If it is read late, it runs only if that has not changed."""

    items: tuple[Mention | None, ...] = ()
    """``None`` is the thread's item."""
    hindered_by: tuple[Hindrance, ...] = ()
    """The changes of ``items`` after which it does not run."""
    inspects: tuple[Hindrance, ...] = ()
    """The changes that its handler judges itself, in ``Speaker.late``."""
    matter: str = ""
    """What it sets at ``items``, or ``undoes``. It does not run once a later command has done the opposite."""
    undoes: bool = False
    lasts: Duration | None = None
    is_lasting: bool = False
    """Whether its effect outlasts the closing of ``items``, so that a restored ledger needs it."""
    revoked_by: Callable[[object], bool] | None = None
    """For a command that no other can undo: whether a later one in the thread, which has yet to run, revokes it."""


AnyCommand = TypeVar("AnyCommand", bound=Command)


@dataclass(frozen=True, slots=True)
class CommandHandler(Generic[AnyCommand]):
    """``answer`` carries out a ``command`` that the speaker may give.

    ``reads``: the state keys that it reads in an item's thread, besides those of the items that it names.
    ``elsewhere``: the other repositories that it affects, where the speaker's right is checked too. ``removes``: the
    links that it may remove, as far as they are known in advance. ``in_order``: it sees the effects of earlier
    ``in_order`` commands in the same text. ``awaits``: the dependencies that it adds.
    """

    command: type[AnyCommand]
    answer: Callable[[AnyCommand, Speaker, Situation], Answer]
    reads: Callable[[AnyCommand, IssueId | None, State], Iterable[str]] = lambda *_: ()
    elsewhere: Callable[[AnyCommand, RepositorySnapshot | None, State], Iterable[RepoId]] = (
        lambda *_: ()
    )
    removes: Callable[[AnyCommand, IssueId, RepositorySnapshot, State], Iterable[Link]] = (
        lambda *_: ()
    )
    in_order: bool = False
    awaits: Callable[[AnyCommand], Iterable[Mention]] = lambda _: ()
    regroups: Callable[[AnyCommand], Iterable[Mention | None]] = lambda _: ()
    """The items whose parts, parents or originals it may change; ``None`` is the thread's item."""
    subject: Callable[[AnyCommand], Subject] = lambda _: Subject()


def submitter(by: Actor, repo: RepoId, situation: Situation) -> Provenance:
    """Who sent a form of the dashboard, with their right in ``repo``."""
    right = Permission.ADMIN if by == KEY_HOLDER else situation.right(by.id, repo)
    return Provenance(by.id, by.login, right)


def right_in(repo: RepoId, speaker: Speaker, situation: Situation) -> Permission:
    """The speaker's right in ``repo``; on the terminal every right."""
    if speaker.repository is None or speaker.repository.id == repo:
        return speaker.provenance.right
    return situation.right(speaker.provenance.by, repo)


def holder_of(speaker: Speaker, state: State) -> Holder:
    if speaker.origin is None:
        return TERMINAL_HOLDER
    login = speaker.provenance.login
    agent = find_agent_by_bot_login(login, state)
    return Holder(agent.name, login) if agent else Holder("", login, speaker.provenance.by)


def other_repository(
    mention: Mention | None, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """The repository of ``mention``, if it is not ``where`` and may be known there."""
    found = name_lookup.look_up(mention, where, state) if mention else None
    if (
        found
        and where
        and found[1].repo != where.id
        and may_readers_know(state, found[1].repo, where.id)
    ):
        yield found[1].repo


def item_named(
    mention: Mention | None, here: IssueId, where: RepositorySnapshot, state: State
) -> IssueId | None:
    """What :func:`item_meant` will find in a thread, as far as it is known before the command is carried out."""
    if mention is None:
        return here
    found = name_lookup.look_up(mention, where, state)
    return found[1] if found else None


def item_meant(
    mention: Mention | None, slot: Slot, command: Command, speaker: Speaker, situation: Situation
) -> IssueId | MistakeNoted:
    """The item that ``command`` names in ``slot``; without a name, the thread's item.

    An item that may not be named here gets the same answer as one that does not exist. So does one that is out of
    reach, unless the command has run already: then it gets no answer, and its effect must not be lost.
    """
    if mention is None:
        lacking = MistakeNoted(MistakeKind.MISSING_ARGUMENT, None, row_of(command).name, slot.value)
        return speaker.origin.item if speaker.origin else lacking
    found = name_lookup.look_up(mention, speaker.repository, situation.known)
    none = MistakeNoted(MistakeKind.NO_SUCH_ITEM, Span(speaker.text, mention.start, mention.end))
    if found is None or found[1] not in situation.known.items:
        return none
    repository, item = found
    if situation.known.is_out_of_reach(item.repo) and not speaker.has_run:
        return none
    here = speaker.repository
    if here and not may_name_repository(
        repository.snapshot, here, situation.known.policy, situation.known.repositories
    ):
        return none
    return item
