"""The texts about native relations: a line of the draft, and the reply to `/ecos undo`."""

from bot.basics.vocabulary import Relation
from bot.features.plans.native.mirror_rules import would_mirror_if_adopted
from bot.orchestrator.say.adoption_draft import AdoptionScope
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_link_sentence, render_native_relation
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("mirror-removed")
class MirrorRemoved(Message):
    """The reply that says that ecos removes the relation that it made on GitHub for ``link``."""

    link: Link

    def render(self, audience: Audience) -> str:
        link = self.link
        return TEXTS[audience.language].removed(
            native=render_native_relation(link, audience), ends=render_link_sentence(link, audience)
        )


def render_mirror_preview(reach: AdoptionScope) -> Markdown | None:
    """Render the draft's line on how many sub-issues and dependencies ecos would create, or ``None`` if none."""
    state = reach.audience.state
    mirrored_links = [link for link in reach.links if would_mirror_if_adopted(link, state)]
    children = {link.source for link in mirrored_links if link.relation is Relation.PART_OF}
    dependencies = [link for link in mirrored_links if link.relation is Relation.DEPENDS_ON]
    texts = TEXTS[reach.audience.language]
    return texts.preview(sub_issues=len(children), dependencies=len(dependencies)) if mirrored_links else None
