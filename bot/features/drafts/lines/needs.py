"""What decisions about a plan's lines need: the right of who gave `--tick`, and the text that an approval leads to."""

from collections.abc import Iterator

from bot.features.drafts.lines import diff
from bot.features.drafts.lines.facts import DiffApplied, TicksDue, lines_at
from bot.features.drafts.needs import approved_in
from bot.features.drafts.table import OPEN
from bot.orchestrator.inputs.command_answer import OPERATOR
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import TextRequest
from bot.record.draft import DraftPurpose
from bot.record.inbound import Actor, Inbound
from bot.record.text import Place, make_salted_text
from bot.state import keys
from bot.state.model import State
from bot.text.relations import grammar


def _keys(inbound: Inbound, state: State) -> tuple[str, ...]:
    return (keys.make_item_key(inbound.item),) if isinstance(inbound, TicksDue) else ()


def _people(inbound: Inbound, state: State) -> Iterator[Actor]:
    by = lines_at(inbound.item, state).ticking if isinstance(inbound, TicksDue) else None
    if by is not None and by.by != OPERATOR:
        yield Actor(by.by, by.login)


async def _ask(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    details = []
    texts = []
    for name in approved_in(asked):
        draft = OPEN.of(asked.state).get(name)
        if draft is None or draft.purpose is not DraftPurpose.LINES or draft.body is None:
            continue
        if (over := asked.state.items[draft.item].body) is None:
            continue
        words = (await asking.read_texts(TextRequest((draft.body, over), (), grammar()))).contents
        if edits := diff.edits_in(words.get(draft.body, ""), words.get(over, "")):
            place = Place(draft.item.repo, draft.item.number)
            texts.append(make_salted_text(diff.applied(words[over], edits), asked.salt(), place))
        details.append(DiffApplied(name, over, texts[-1].id if edits else None))
    return tuple(details), tuple(texts)


NEEDS = DecisionNeeds(_keys, _people, _ask)
