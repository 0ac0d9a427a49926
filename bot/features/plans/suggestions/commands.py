"""The command ``/ecos related`` and its reply."""

from bot.basics.vocabulary import IssueId, Permission
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.plans.suggestions.search import Found, SuggestionSearch
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import TEXTS as CORE_TEXTS
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


class Related(Command):
    """The command ``/ecos related``, which asks for similar items. It takes no item: ``/ecos related #5``
    makes a link.
    """


@kind("related-shown")
class RelatedShown(Message):
    """The reply that lists the items similar to ``item`` and its likely master issue."""

    item: IssueId

    def prepare(self, audience: Audience) -> Found:
        return SuggestionSearch(audience).find_suggestions(self.item)

    def render(self, audience: Audience) -> str:
        suggestions: Found = audience.prepared.get(self) or self.prepare(audience)
        texts = TEXTS[audience.language]
        items = audience.state.items

        def is_still_visible(item: IssueId) -> bool:
            """Return whether ``item`` may be shown. It may have been hidden or deleted during the search."""
            return item in items and audience.can_see_item(item)

        rows = [
            texts.similar_item(
                name=audience.render_item_link(similar_item),
                title=audience.render_title(similar_item),
                state=CORE_TEXTS[audience.language].state(value=items[similar_item].state.value),
            )
            for similar_item, _ in suggestions.similar
            if is_still_visible(similar_item)
        ]
        parts = ["\n".join((texts.similar(), "", *rows)) if rows else texts.nothing_similar()]
        if (plan := suggestions.current_plan) and is_still_visible(plan):
            parts.append(texts.own_master(name=audience.render_item_link(plan), title=audience.render_title(plan)))
        elif (match := suggestions.match) and is_still_visible(match.plan):
            issue = match.part if match.implements_part and match.part and is_still_visible(match.part) else None
            command = f"/ecos {'implements' if issue else 'part of'} {audience.render_short_name(issue or match.plan)}"
            parts.append(
                texts.likely_master(
                    name=audience.render_item_link(match.plan),
                    title=audience.render_title(match.plan),
                    issue=audience.render_item_link(issue) if issue else "",
                    command=command,
                )
            )
        return "\n\n".join(parts)


def _handle_related_command(_: Related, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="related"))
    return CommandAnswer(RelatedShown(speaker.origin.item))


COMMAND_SPEC = CommandSpec(
    value=Related,
    group=CommandGroup.VIEWS,
    permission=Permission.READ,
    acting=False,
    build=lambda _: Related(),
    usage="/ecos related",
    examples=("/ecos related",),
    places=IN_THREADS,
)
COMMAND_HANDLER = CommandHandler(Related, _handle_related_command)
