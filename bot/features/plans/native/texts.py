"""The texts about native relations: descriptions for `ecos why`, a line of the proposal, and the reply to
`/ecos undo`.
"""

from bot.basics.vocabulary import Relation
from bot.features.plans.native.facts import MirrorDeclined, MirrorEnded, NativeObserved, NativeRemoved
from bot.features.plans.native.mirror_rules import would_mirror_if_adopted
from bot.github.writes.classify import MAX_REASON_LENGTH
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.orchestrator.say.proposal import AdoptionScope
from bot.orchestrator.say.wording import render_link_sentence, render_native_relation
from bot.record.kind import kind
from bot.record.link import Link, MirrorEnd
from bot.record.message import Message
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("mirror-removed")
class MirrorRemoved(Message):
    """The reply that says that ecos removes the relation that it made on GitHub for ``link``."""

    link: Link


_RESULT_DESCRIPTIONS = {
    MirrorEnd.MADE: "it shows on GitHub, made by ecos",
    MirrorEnd.THEIRS: "somebody had made it on GitHub already",
    MirrorEnd.GONE: "it does not show on GitHub",
    MirrorEnd.OTHER_PARENT: "not mirrored: the issue already has another parent",
    MirrorEnd.REFUSED: "not mirrored: GitHub refused it",
    MirrorEnd.FULL: "not mirrored: GitHub allows at most 100 sub-issues, and 50 dependencies each way",
    MirrorEnd.CIRCLE: "not mirrored: it would close a cycle",
}


def render_mirror_preview(reach: AdoptionScope) -> Markdown | None:
    """Render the proposal's line on how many sub-issues and dependencies ecos would create, or ``None`` if none."""
    state = reach.audience.state
    mirrored_links = [link for link in reach.links if would_mirror_if_adopted(link, state)]
    children = {link.source for link in mirrored_links if link.relation is Relation.PART_OF}
    dependencies = [link for link in mirrored_links if link.relation is Relation.DEPENDS_ON]
    texts = TEXTS[reach.audience.language]
    return texts.preview(sub_issues=len(children), dependencies=len(dependencies)) if mirrored_links else None


def _render_mirror_removed(message: MirrorRemoved, audience: Audience) -> str:
    link = message.link
    return TEXTS[audience.language].removed(
        native=render_native_relation(link, audience), ends=render_link_sentence(link, audience)
    )


def _describe_mirror_result(ended: MirrorEnded, log: LogFormatter) -> str:
    quote = f": {quote_as_code(ended.refusal, MAX_REASON_LENGTH)}" if ended.refusal else ""
    return f"{_RESULT_DESCRIPTIONS[ended.end]}{quote}"


MESSAGE_RENDERERS = (MessageRenderer(MirrorRemoved, _render_mirror_removed),)

LOG_DESCRIPTIONS = (
    LogDescription(
        NativeObserved,
        lambda fact, log: f"{format_provenance(fact.provenance)} made it so on GitHub: {log.format_link(fact.link)}",
    ),
    LogDescription(
        NativeRemoved,
        lambda fact, log: f"{format_provenance(fact.provenance)} took it away on GitHub: {log.format_link(fact.link)}",
    ),
    LogDescription(
        MirrorDeclined,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} had ecos remove it on GitHub: {log.format_link(fact.link)}"
        ),
    ),
    LogDescription(MirrorEnded, _describe_mirror_result),
)
