"""An example feature: ``/ecos salute`` greets an issue or pull request, and the reply says how often it was greeted."""

from bot.basics.vocabulary import Index, Instant, IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, Speaker, resolve_command_item
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.message import Message, MistakeNoted
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.text.mentions import ItemMention
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
SALUTES = FeatureTable("salutes", IssueId, int)
"""For each item, how often people saluted to it."""


class Salute(Command):
    """The command ``/ecos salute``."""

    target: ItemMention | None = None
    """The item to greet. ``None`` means the item on which the command was written."""


@kind("saluted")
class Saluted(Fact):
    """The fact that somebody saluted to an item."""

    item: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        count = SALUTES.of(branch).get(self.item, 0)
        SALUTES.put(branch, self.item, count + 1, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} saluted to {log.format_item(self.item)}"


@kind("salute-called")
class SaluteCalled(FeatureInbound):
    """The log entry that the ``salute`` tool appends when it is called."""

    item: IssueId
    provenance: Provenance

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} called salute for {log.format_item(self.item)}"


@kind("salutes-shown")
class SalutesShown(Message):
    """The reply that says how often people saluted to an item."""

    item: IssueId

    def render(self, audience: Audience) -> Markdown:
        return TEXTS[audience.language].salutes_shown(
            name=audience.render_item_link(self.item), count=SALUTES.of(audience.state).get(self.item, 0)
        )


def _handle_salute_command(command: Salute, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Record a salute that somebody wrote as a command, and reply with the count."""
    greeted = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(greeted, MistakeNoted):
        return CommandAnswer(greeted)
    return CommandAnswer(SalutesShown(greeted), facts=(Saluted(greeted, speaker.provenance),))


def _decide_salute_call(inbound: Inbound, situation: Situation) -> Decision:
    """Record a salute that came through the tool. A rule sees every inbound, and ignores those of others."""
    if not isinstance(inbound, SaluteCalled):
        return EMPTY_DECISION
    saluted = Saluted(inbound.item, inbound.provenance)
    return Decision(facts=(saluted, TerminalCommandAnswered(())))


FEATURE = Feature(
    commands=(
        CommandSpec(
            value=Salute,
            group=CommandGroup.VIEWS,
            permission=Permission.WRITE,
            acting=True,
            slots=(ArgumentSlot.TARGET,),
            build=lambda arguments: Salute(arguments.target),
            words=lambda command: format_item_argument(command.target),
            usage="/ecos salute [<item>]",
            examples=("/ecos salute", "/ecos salute WAZAA#29"),
        ),
    ),
    command_handlers=(CommandHandler(Salute, _handle_salute_command),),
    rules=(_decide_salute_call,),
    tables=(SALUTES,),
)
