"""Defines the types for handling a command (its speaker, handler and answer), and helpers that handlers share."""

from collections.abc import Callable, Iterable, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import (
    OPERATOR,
    OPERATOR_LOGIN,
    Duration,
    Instant,
    IssueId,
    Permission,
    RepoId,
    TextId,
)
from bot.commands.arguments import ArgumentSlot
from bot.commands.catalogue import get_command_spec
from bot.commands.command import Command
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.quoted_input import TERMINAL_LINE_ID
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action
from bot.record.fact import Fact
from bot.record.inbound import Actor, RepositorySnapshot
from bot.record.link import Link, Origin, Provenance
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.observed import CommandsReadLate, EarlierCommandOutcome, LateCommandSkipReason
from bot.record.text import Span
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.claims import TERMINAL_HOLDER, ClaimHolder
from bot.state.feature_tables.consent import ConsentGiven
from bot.state.model import State
from bot.state.visibility import may_name_repository, may_readers_know
from bot.text.mentions import ItemMention

DASHBOARD_OPERATOR = Actor(OPERATOR, OPERATOR_LOGIN)
"""The operator as a user of the dashboard, signed in with the key that the terminal printed."""


class Speaker(Record):
    """The person who gives a command, with their right and with the time, text and place of the command."""

    provenance: Provenance
    at: Instant
    text: TextId
    origin: Origin | None = None
    """The description or comment that contains the command. It is None on the terminal."""
    repository: RepositorySnapshot | None = None
    """The repository of the thread. It is None on the terminal, where every item may be named."""
    shown: TextId | None = None
    """The version of the draft or the wait that the dashboard showed, as in ``DashboardCommandSubmitted``."""
    late: CommandsReadLate | None = None
    """What happened meanwhile, if the command is read long after it was written."""
    remark: Span | None = None
    """What the person typed for the command on the dashboard, or all lines of its feedback in a comment."""

    @property
    def was_answered(self) -> bool:
        """Whether ecos has already finished answering the command, in another installation or before a restore."""
        late = self.late
        return not (late is None or late.earlier is EarlierCommandOutcome.NONE or late.lacks_reaction)

    @property
    def has_run(self) -> bool:
        """Whether an earlier answer of ecos, finished or not, said that the command ran."""
        return self.late is not None and self.late.earlier is EarlierCommandOutcome.RAN

    @property
    def person(self) -> Actor:
        return Actor(self.provenance.by, self.provenance.login)

    def give_consent(self, item: IssueId, *, is_for_tests: bool = False) -> ConsentGiven:
        """Return the fact that this person allows runners to work on ``item`` as it stood at their command."""
        is_on_github = self.text != TERMINAL_LINE_ID
        return ConsentGiven(item, self.person, self.at if is_on_github else None, is_for_tests)

    def is_late_and_written_before(self, later: Instant) -> bool:
        """Return whether the command is read late and was written before the time ``later``."""
        return self.late is not None and self.at < later


class CommandAnswer(Record):
    """The result of handling one command: a message for the reply, and the facts to record."""

    message: Message | None
    """The content of the reply, or None if the command's effect needs no reply."""
    facts: tuple[Fact, ...] = ()
    in_silence: bool = False
    """Whether to reply even in a muted thread."""
    failed: bool = False
    """Whether the command did not do what it asks for. A message that is ``failed`` implies this."""
    is_for_other_ledgers: bool = False
    """Whether the command failed only because this ledger lacks something, so that another ledger has to run it."""
    actions: tuple[Action, ...] = ()
    """The writes on GitHub that a command in a thread asks for, besides its reply."""


class CommandSubject(Record):
    """Describes what a command refers to. A command that is read late runs only if its subject has not changed."""

    items: tuple[ItemMention | None, ...] = ()
    """The items that the command refers to. None stands for the item of the thread."""
    hindered_by: tuple[LateCommandSkipReason, ...] = ()
    """The kinds of changes to ``items`` after which a late command does not run."""
    inspects: tuple[LateCommandSkipReason, ...] = ()
    """The kinds of changes that the command's handler judges itself. It finds them in ``Speaker.late``."""
    matter: str = ""
    """The name of what the command sets or undoes at ``items``.

    The command does not run once a later command has done the opposite.
    """
    undoes: bool = False
    """Whether the command undoes ``matter`` instead of setting it."""
    lasts: Duration | None = None
    """How long the command's effect lasts. A command that is read later than this does not run."""
    is_lasting: bool = False
    """Whether the command's effect outlasts the closing of ``items``, so that a restored ledger needs it."""
    revoked_by: Callable[[object], bool] | None = None
    """Tells whether a later command in the thread, which has yet to run, revokes this one.

    It is meant for a command that no other command can undo.
    """
    report_phrase: str = ""
    """For a command without a reply: words by which a later comment of ecos shows that it ran."""


class CommandHandler[AnyCommand: Command](Record):
    """Says how one class of command is carried out, and what the decision needs to know in advance."""

    command: type[AnyCommand]
    answer: Callable[[AnyCommand, Speaker, Situation], CommandAnswer]
    """Carries out the command. The caller has checked that the speaker may give it."""
    reads: Callable[[AnyCommand, IssueId | None, State], Iterable[str]] = lambda *_: ()
    """Returns the state keys that the command reads in an item's thread, besides those of the items that it names."""
    elsewhere: Callable[[AnyCommand, RepositorySnapshot | None, State], Iterable[RepoId]] = lambda *_: ()
    """Returns the other repositories that the command affects. The speaker's right is checked there too."""
    removes: Callable[[AnyCommand, IssueId, RepositorySnapshot, State], Iterable[Link]] = lambda *_: ()
    """Returns the links that the command may remove, as far as they are known in advance."""
    in_sequence: bool = False
    """Whether the command sees the effects of earlier ``in_sequence`` commands in the same text."""
    awaits: Callable[[AnyCommand], Iterable[ItemMention]] = lambda _: ()
    """Returns the mentions of the dependencies that the command adds."""
    regroups: Callable[[AnyCommand], Iterable[ItemMention | None]] = lambda _: ()
    """Returns the items whose parts, parents or originals the command may change. None is the thread's item."""
    subject: Callable[[AnyCommand], CommandSubject] = lambda _: CommandSubject()
    """Returns what the command refers to, which decides whether it still runs if it is read late."""


def build_submitter_provenance(sender: Actor, repo: RepoId, situation: Situation) -> Provenance:
    """Return the provenance of the person who sent a form of the dashboard, with their right in ``repo``."""
    right = Permission.ADMIN if sender == DASHBOARD_OPERATOR else situation.get_permission(sender.id, repo)
    return Provenance(sender.id, sender.login, right)


def get_speaker_right(repo: RepoId, speaker: Speaker, situation: Situation) -> Permission:
    """Return the speaker's right in ``repo``. A speaker on the terminal has every right."""
    if speaker.repository is None or speaker.repository.id == repo:
        return speaker.provenance.right
    return situation.get_permission(speaker.provenance.by, repo)


def build_claim_holder(speaker: Speaker, state: State) -> ClaimHolder:
    """Return the speaker as the holder of a claim: the terminal, a registered agent or a person."""
    if speaker.origin is None:
        return TERMINAL_HOLDER
    login = speaker.provenance.login
    agent = find_agent_by_bot_login(login, state)
    return ClaimHolder(agent.name, login) if agent else ClaimHolder("", login, speaker.provenance.by)


def find_other_repository(
    mention: ItemMention | None, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """Yield the repository of ``mention`` if it differs from ``where`` and the readers of ``where`` may know of it."""
    resolved = name_lookup.look_up_mention(mention, where, state) if mention else None
    if resolved and where and resolved[1].repo != where.id and may_readers_know(state, resolved[1].repo, where.id):
        yield resolved[1].repo


def predict_command_item(
    mention: ItemMention | None, thread_item: IssueId, where: RepositorySnapshot, state: State
) -> IssueId | None:
    """Return the item that :func:`resolve_command_item` will find in a thread, as far as that is known in advance.

    This is for use before the command is carried out. Without a mention, the item is ``thread_item``.
    """
    if mention is None:
        return thread_item
    resolved = name_lookup.look_up_mention(mention, where, state)
    return resolved[1] if resolved else None


def resolve_command_item(
    mention: ItemMention | None, slot: ArgumentSlot, command: Command, speaker: Speaker, situation: Situation
) -> IssueId | MistakeNoted:
    """Return the item that ``command`` names in ``slot``, or the mistake to report. The default is the thread's item.

    An item that may not be named in this thread gets the same answer as one that does not exist. So does an
    item that is out of reach, unless the command has run already: then the command gets no answer, and its
    effect must not be lost.
    """
    if mention is None:
        missing_argument = MistakeNoted(MistakeKind.MISSING_ARGUMENT, None, get_command_spec(command).name, slot.value)
        return speaker.origin.item if speaker.origin else missing_argument
    resolved = name_lookup.look_up_mention(mention, speaker.repository, situation.known)
    no_such_item = MistakeNoted(MistakeKind.NO_SUCH_ITEM, Span(speaker.text, mention.start, mention.end))
    if resolved is None or resolved[1] not in situation.known.items:
        return no_such_item
    repository, item = resolved
    if situation.known.is_out_of_reach(item.repo) and not speaker.has_run:
        return no_such_item
    thread_repository = speaker.repository
    if thread_repository and not may_name_repository(
        repository.snapshot, thread_repository, situation.known.policy, situation.known.repositories
    ):
        return no_such_item
    return item
