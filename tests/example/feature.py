"""An example feature: ``/ecos wave`` greets an issue or pull request, and the reply says how often it was greeted."""

from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.frozen import dataclass
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    Speaker,
    resolve_command_item,
)
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.message import Message, MistakeNoted
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.text.mentions import Mention
from bot.text.templates import MessageTemplates
from bot.vocabulary import Index, Instant, IssueId, Permission

TEXTS = MessageTemplates(__file__)
WAVES = FeatureTable("waves", IssueId, int)
"""How often people waved to an item."""


@dataclass(frozen=True, slots=True)
class Wave(Command):
    """The command ``/ecos wave``."""

    target: Mention | None = None
    """The item to greet. None means the item on which the command was written."""


@kind("waved")
class Waved(Fact):
    """The fact that somebody waved to an item."""

    item: IssueId
    provenance: Provenance


@kind("wave-called")
class WaveCalled(FeatureInbound):
    """The log entry that the ``wave`` tool appends when it is called."""

    item: IssueId
    provenance: Provenance


@kind("waves-shown")
class WavesShown(Message):
    """The reply that says how often people waved to an item."""

    item: IssueId


def _handle_wave_command(command: Wave, speaker: Speaker, situation: Situation) -> CommandAnswer:
    greeted = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(greeted, MistakeNoted):
        return CommandAnswer(greeted)
    return CommandAnswer(WavesShown(greeted), (Waved(greeted, speaker.provenance),))


def _decide_wave_call(call: Inbound, situation: Situation) -> Decision:
    if not isinstance(call, WaveCalled):
        return EMPTY_DECISION
    return Decision((Waved(call.item, call.provenance), OperatorAnswered(())))


def _count_wave(branch: State, fact: Waved, index: Index, now: Instant) -> None:
    WAVES.put(branch, fact.item, WAVES.of(branch).get(fact.item, 0) + 1, index)


def _describe_wave(fact: Waved | WaveCalled, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} waved to {log.format_item(fact.item)}"


WAVE = Feature(
    commands=(
        CommandSpec(
            value=Wave,
            group=CommandGroup.VIEWS,
            permission=Permission.WRITE,
            acting=True,
            slots=(ArgumentSlot.TARGET,),
            build=lambda filled: Wave(filled.target),
            words=lambda command: format_item_argument(command.target),
            usage="/ecos wave [<item>]",
            examples=("/ecos wave", "/ecos wave WAZAA#29"),
        ),
    ),
    command_handlers=(CommandHandler(Wave, _handle_wave_command),),
    rules=(_decide_wave_call,),
    folds=(Fold(Waved, _count_wave),),
    tables=(WAVES,),
    message_renderers=(
        MessageRenderer(
            WavesShown,
            lambda message, audience: TEXTS[audience.language].waves_shown(
                name=audience.render_item_link(message.item),
                count=WAVES.of(audience.state).get(message.item, 0),
            ),
        ),
    ),
    log_descriptions=(
        LogDescription(Waved, _describe_wave),
        LogDescription(WaveCalled, _describe_wave),
    ),
)
