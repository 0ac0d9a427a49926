"""The sentences of `ecos why`, the line in the proposal, and the reply to `/ecos undo`."""

from bot.features.native.facts import MirrorDeclined, MirrorEnded, NativeObserved, NativeRemoved
from bot.features.native.wanted import would
from bot.github.writes.classify import REASON_LENGTH
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.orchestrator.say.proposal import AdoptionScope
from bot.orchestrator.say.wording import render_link_sentence, render_native_relation
from bot.record.kind import kind
from bot.record.link import Link, MirrorEnd
from bot.record.message import Message
from bot.text.escape import quoted
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Relation

TEXTS = Texts(__file__)


@kind("mirror-removed")
class MirrorRemoved(Message):
    """ecos removes the relation that it made on GitHub for ``link``."""

    link: Link


_ENDS = {
    MirrorEnd.MADE: "it shows on GitHub, made by ecos",
    MirrorEnd.THEIRS: "somebody had made it on GitHub already",
    MirrorEnd.GONE: "it does not show on GitHub",
    MirrorEnd.OTHER_PARENT: "not mirrored: the issue already has another parent",
    MirrorEnd.REFUSED: "not mirrored: GitHub refused it",
    MirrorEnd.FULL: "not mirrored: GitHub allows at most 100 sub-issues, and 50 dependencies each way",
    MirrorEnd.CIRCLE: "not mirrored: it would close a cycle",
}


def preview(reach: AdoptionScope) -> Markdown | None:
    """The number of sub-issues and dependencies that would be made."""
    state = reach.audience.state
    mirrors = [link for link in reach.links if would(link, state)]
    children = {link.source for link in mirrors if link.relation is Relation.PART_OF}
    waits = [link for link in mirrors if link.relation is Relation.DEPENDS_ON]
    say = TEXTS[reach.audience.language]
    return say.preview(sub_issues=len(children), dependencies=len(waits)) if mirrors else None


def _removed(message: MirrorRemoved, audience: Audience) -> str:
    link = message.link
    return TEXTS[audience.language].removed(
        native=render_native_relation(link, audience), ends=render_link_sentence(link, audience)
    )


def _ended(ended: MirrorEnded, log: LogFormatter) -> str:
    quote = f": {quoted(ended.refusal, REASON_LENGTH)}" if ended.refusal else ""
    return f"{_ENDS[ended.end]}{quote}"


WORDINGS = (MessageRenderer(MirrorRemoved, _removed),)

SENTENCES = (
    LogDescription(
        NativeObserved,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} made it so on GitHub: {log.format_link(fact.link)}"
        ),
    ),
    LogDescription(
        NativeRemoved,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} took it away on GitHub: {log.format_link(fact.link)}"
        ),
    ),
    LogDescription(
        MirrorDeclined,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} had ecos remove it on GitHub: {log.format_link(fact.link)}"
        ),
    ),
    LogDescription(MirrorEnded, _ended),
)
