"""Lets a person say which task, goal or gap a link is for, by quoting it above ``/ecos link`` in the plan's thread."""

import re
from collections.abc import Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import Relation, TextId
from bot.features.plans.links import commands as syntax
from bot.orchestrator.inputs.command_answer import Speaker
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.detail import FeatureDetail
from bot.record.inbound import CommentWritten
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.text import Span
from bot.state.feature_tables.plans import PLAN_ENTRIES, PassagesAnswered, PassageWork
from bot.text.passage_places import find_quoted_place, list_passage_places
from bot.text.relations import build_grammar_settings

MAX_QUOTATIONS = 20
"""The most quotations of one comment that are looked for in the plan."""

_BLOCK_QUOTE = re.compile(r"(?:^ {0,3}>.*\n?)+", re.MULTILINE)


class Quotation(Record):
    """A block quote that begins at the offset ``start`` of a comment."""

    start: int
    passage: Span | None
    """The passage of the thread's description that it quotes, if there is exactly one."""


@kind("passages-quoted")
class PassagesQuoted(FeatureDetail):
    """The quotations in the comment ``text``, which has a link command."""

    text: TextId
    quotations: tuple[Quotation, ...]


async def _find_quotations(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    inbound = asked.inbound
    has_link_command = any(isinstance(command, syntax.Link) for command, _ in asked.commands)
    if not has_link_command or not isinstance(inbound, CommentWritten) or inbound.comment.body is None:
        return (), ()
    entries = PLAN_ENTRIES.of(asked.state).get(inbound.item.id)
    if entries is None:
        return (), ()
    comment = inbound.comment.body
    contents = (await asking.read_texts(TextRequest((comment, entries.text), (), build_grammar_settings()))).contents
    quotes = [*_BLOCK_QUOTE.finditer(contents.get(comment, ""))]
    if not quotes:
        return (), ()
    places = list_passage_places(contents.get(entries.text, ""))
    quotations = []
    # One more quotation is kept without a passage, so that no later command takes that of an earlier one.
    for position, quote in enumerate(quotes[: MAX_QUOTATIONS + 1]):
        place = find_quoted_place(places, quote[0]) if position < MAX_QUOTATIONS else None
        passage = Span(entries.text, place.start, place.end) if place else None
        quotations.append(Quotation(quote.start(), passage))
    return (PassagesQuoted(comment, tuple(quotations)),), ()


def list_answer_facts(
    command: syntax.Link, link: Link, speaker: Speaker, situation: Situation
) -> Iterator[PassagesAnswered]:
    """Yield the fact that ``link`` is for the passage which is quoted last before ``command``, if there is one."""
    quoted = situation.observed.details.get(PassagesQuoted)
    if quoted is None or quoted.text != speaker.text or speaker.origin is None:
        return
    plan = speaker.origin.item
    is_work = link.target == plan and link.relation in (Relation.PART_OF, Relation.IMPLEMENTS)
    passages = [quotation.passage for quotation in quoted.quotations if quotation.start < command.target.start]
    if is_work and passages and passages[-1]:
        yield PassagesAnswered(plan, (PassageWork(passages[-1], link.source),))


NEEDS = DecisionNeeds(lambda *_: (), ask=_find_quotations)
