"""An example feature: ``/ecos wave`` greets an issue or pull request, and the reply says how often it was greeted."""

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import Index, Instant, IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, Speaker, resolve_command_item
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.message import Message, MistakeNoted
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.text.mentions import ItemMention
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
WAVES = FeatureTable("waves", IssueId, int)
"""For each item, how often people waved to it."""


@dataclass(frozen=True, slots=True)
class Wave(Command):
    """The command ``/ecos wave``."""

    target: ItemMention | None = None
    """The item to greet. ``None`` means the item on which the command was written."""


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
    """Record a wave that somebody wrote as a command, and reply with the count."""
    greeted = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(greeted, MistakeNoted):
        return CommandAnswer(greeted)
    return CommandAnswer(WavesShown(greeted), facts=(Waved(greeted, speaker.provenance),))


def _decide_wave_call(inbound: Inbound, situation: Situation) -> Decision:
    """Record a wave that came through the tool. A rule sees every inbound, and ignores those of others."""
    if not isinstance(inbound, WaveCalled):
        return EMPTY_DECISION
    waved = Waved(inbound.item, inbound.provenance)
    return Decision(facts=(waved, TerminalCommandAnswered(())))


def _count_wave(branch: State, fact: Waved, index: Index, now: Instant) -> None:
    count = WAVES.of(branch).get(fact.item, 0)
    WAVES.put(branch, fact.item, count + 1, index)


def _render_wave_reply(message: WavesShown, audience: Audience) -> Markdown:
    return TEXTS[audience.language].waves_shown(
        name=audience.render_item_link(message.item), count=WAVES.of(audience.state).get(message.item, 0)
    )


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
            build=lambda arguments: Wave(arguments.target),
            words=lambda command: format_item_argument(command.target),
            usage="/ecos wave [<item>]",
            examples=("/ecos wave", "/ecos wave WAZAA#29"),
        ),
    ),
    command_handlers=(CommandHandler(Wave, _handle_wave_command),),
    rules=(_decide_wave_call,),
    folds=(FactFold(Waved, _count_wave),),
    tables=(WAVES,),
    message_renderers=(MessageRenderer(WavesShown, _render_wave_reply),),
    log_descriptions=(LogDescription(Waved, _describe_wave), LogDescription(WaveCalled, _describe_wave)),
)
