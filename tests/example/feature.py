"""Wave: greet an issue or pull request, and hear how often that was done."""

from bot.commands.arguments import Slot
from bot.commands.canonical import item
from bot.commands.command import Command
from bot.commands.row import CommandSpec, Group
from bot.frozen import dataclass
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.command_answer import Answer, CommandHandler, Speaker, item_meant
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogText, who
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.message import Message, MistakeNoted
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.text.mentions import Mention
from bot.text.templates import Texts
from bot.vocabulary import Index, Instant, IssueId, Permission

TEXTS = Texts(__file__)
WAVES = FeatureTable("waves", IssueId, int)
"""How often people waved to an item."""


@dataclass(frozen=True, slots=True)
class Wave(Command):
    """``target`` None: the item spoken on."""

    target: Mention | None = None


@kind("waved")
class Waved(Fact):
    item: IssueId
    provenance: Provenance


@kind("wave-called")
class WaveCalled(FeatureInbound):
    """What the tool puts into the log."""

    item: IssueId
    provenance: Provenance


@kind("waves-shown")
class WavesShown(Message):
    item: IssueId


def _wave(said: Wave, speaker: Speaker, situation: Situation) -> Answer:
    greeted = item_meant(said.target, Slot.TARGET, said, speaker, situation)
    if isinstance(greeted, MistakeNoted):
        return Answer(greeted)
    return Answer(WavesShown(greeted), (Waved(greeted, speaker.provenance),))


def _called(call: Inbound, situation: Situation) -> Decision:
    if not isinstance(call, WaveCalled):
        return NOTHING
    return Decision((Waved(call.item, call.provenance), OperatorAnswered(())))


def _count(branch: State, fact: Waved, index: Index, now: Instant) -> None:
    WAVES.put(branch, fact.item, WAVES.of(branch).get(fact.item, 0) + 1, index)


def _told(fact: Waved | WaveCalled, log: LogText) -> str:
    return f"{who(fact.provenance)} waved to {log.item(fact.item)}"


WAVE = Feature(
    rows=(
        CommandSpec(
            value=Wave,
            group=Group.VIEWS,
            permission=Permission.WRITE,
            acting=True,
            slots=(Slot.TARGET,),
            build=lambda filled: Wave(filled.target),
            words=lambda said: item(said.target),
            usage="/ecos wave [<item>]",
            examples=("/ecos wave", "/ecos wave WAZAA#29"),
        ),
    ),
    meanings=(CommandHandler(Wave, _wave),),
    rules=(_called,),
    folds=(Fold(Waved, _count),),
    tables=(WAVES,),
    wordings=(
        MessageRenderer(
            WavesShown,
            lambda said, audience: TEXTS[audience.language].waves_shown(
                name=audience.name(said.item), count=WAVES.of(audience.state).get(said.item, 0)
            ),
        ),
    ),
    sentences=(LogDescription(Waved, _told), LogDescription(WaveCalled, _told)),
)
