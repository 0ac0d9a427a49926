"""``/ecos repair``: for what no check and no verdict says, as when the pull request is in the reviewer's own name."""

from collections.abc import Iterator
from typing import ClassVar

from bot.commands.arguments import Slot
from bot.commands.canonical import item as item_words
from bot.commands.command import Command
from bot.commands.row import CommandSpec, Group
from bot.features.claims.repairs.facts import RepairNoted
from bot.features.claims.repairs.tracking import around
from bot.frozen import dataclass, replace
from bot.orchestrator.inputs.command_answer import (
    Answer,
    CommandHandler,
    Speaker,
    item_meant,
    item_named,
    other_repository,
    right_in,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.state.feature_tables.agents import agent_of_bot
from bot.state.feature_tables.claims import closers
from bot.state.feature_tables.repairs import Flaw, Request, is_agents, issue_of, repair_of
from bot.state.model import State
from bot.text.mentions import Mention
from bot.text.templates import Texts
from bot.vocabulary import IssueId, Permission

TEXTS = Texts(__file__)


@dataclass(frozen=True, slots=True)
class Repair(Command):
    target: Mention | None = None


@kind("repair-refused")
class RepairRefused(Message):
    """``item`` is no pull request that an agent may repair, and has none in its repository."""

    failed: ClassVar[bool] = True

    item: IssueId


ROW = CommandSpec(
    value=Repair,
    group=Group.WORK,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(Slot.TARGET,),
    build=lambda filled: Repair(filled.target),
    words=lambda command: item_words(command.target),
    usage="/ecos repair [<item>]",
    examples=("/ecos repair", "/ecos repair WAZAA#30"),
)


def _pulls(item: IssueId, state: State) -> list[IssueId]:
    """The speaker's rights are known only for the repository of ``item``."""
    return [item, *sorted(pull for pull in closers(item, state) if pull.repo == item.repo)]


def _ask(command: Repair, speaker: Speaker, situation: Situation) -> Answer:
    state = situation.known
    item = item_meant(command.target, Slot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return Answer(item)
    if not right_in(item.repo, speaker, situation).covers(Permission.TRIAGE):
        return Answer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "repair", "triage"))
    pulls = (pull for pull in _pulls(item, state) if is_agents(pull, state))
    if (pull := next((pull for pull in pulls if issue_of(pull, state)), None)) is None:
        return Answer(RepairRefused(item))
    repair, by_agent = repair_of(pull, state), agent_of_bot(speaker.provenance.login, state)
    others = (request for request in repair.requests if request.flaw is not Flaw.ASKED)
    repair = replace(
        repair,
        requests=(*others, Request(f"asked:{situation.cause}", situation.now)),
        attempts=repair.attempts if by_agent else 0,
    )
    return Answer(None, (RepairNoted(pull, repair),))


def _reads(command: Repair, here: IssueId | None, state: State) -> Iterator[str]:
    home = state.repositories.get(here.repo) if here else None
    item = item_named(command.target, here, home.snapshot, state) if here and home else None
    for pull in _pulls(item, state) if item else ():
        yield from around(pull, state)


def _refused(message: RepairRefused, audience: Audience) -> str:
    name = audience.name(message.item) if audience.readable(message.item) else ""
    return TEXTS[audience.language].refused(name=name)


MEANING = CommandHandler(
    Repair, _ask, _reads, lambda command, *place: other_repository(command.target, *place)
)
WORDING = MessageRenderer(RepairRefused, _refused)
