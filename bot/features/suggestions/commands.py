"""The command ``/ecos related`` and its reply."""

from bot.commands.command import Command
from bot.commands.row import IN_THREADS, CommandGroup, CommandSpec
from bot.features.suggestions.search import Found, Reason, Search
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.wording import TEXTS as CORE_TEXTS
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.text.templates import Texts
from bot.vocabulary import IssueId, Permission

TEXTS = Texts(__file__)


@dataclass(frozen=True, slots=True)
class Related(Command):
    """It takes no item: ``/ecos related #5`` makes a link."""


@kind("related-shown")
class RelatedShown(Message):
    item: IssueId


def _answer(_: Related, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="related"))
    return CommandAnswer(RelatedShown(speaker.origin.item))


def _search(message: RelatedShown, audience: Audience) -> Found:
    return Search(audience).find(message.item)


def _render(message: RelatedShown, audience: Audience) -> str:
    found: Found = audience.prepared.get(message) or _search(message, audience)
    say = TEXTS[audience.language]
    items = audience.state.items

    def shown(item: IssueId) -> bool:
        """It may have been hidden or deleted during the search."""
        return item in items and audience.can_see_item(item)

    rows = [
        say.similar_item(
            name=audience.render_item_link(one),
            title=audience.render_title(one),
            state=CORE_TEXTS[audience.language].state(value=items[one].state.value),
        )
        for one, _ in found.similar
        if shown(one)
    ]
    parts = ["\n".join((say.similar(), "", *rows)) if rows else say.nothing_similar()]
    if found.master and found.reason and shown(found.master):
        name = audience.render_item_link(found.master)
        title = audience.render_title(found.master)
        if found.reason is Reason.LINKED:
            parts.append(say.own_master(name=name, title=title))
        else:
            command = f"/ecos part of {audience.render_short_name(found.master)}"
            words = found.reason is Reason.WORDS
            parts.append(say.likely_master(name=name, title=title, by_words=words, command=command))
    return "\n\n".join(parts)


SPEC = CommandSpec(
    value=Related,
    group=CommandGroup.VIEWS,
    permission=Permission.READ,
    acting=False,
    build=lambda _: Related(),
    usage="/ecos related",
    examples=("/ecos related",),
    places=IN_THREADS,
)
HANDLER = CommandHandler(Related, _answer)
RENDERER = MessageRenderer(RelatedShown, _render, search=_search)
