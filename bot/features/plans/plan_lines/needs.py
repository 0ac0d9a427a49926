"""Gathers what a decision about a plan's lines needs.

That is the right of the person who gave `--tick`, and the text that an approval leads to.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import OPERATOR
from bot.features.plans.drafts.needs import list_drafts_being_approved
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.plan_lines import diff
from bot.features.plans.plan_lines.facts import DiffApplied, TicksDue, get_line_edit_state
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import TextRequest
from bot.record.draft import DraftPurpose
from bot.record.inbound import Actor, Inbound
from bot.record.text import Place, make_salted_text
from bot.state import keys
from bot.state.model import State
from bot.text.relations import build_grammar_settings


def _list_state_keys(inbound: Inbound, state: State) -> tuple[str, ...]:
    """Return the keys of the state that a decision on due ticks reads."""
    return (keys.make_item_key(inbound.item),) if isinstance(inbound, TicksDue) else ()


def _list_people_to_check(inbound: Inbound, state: State) -> Iterator[Actor]:
    """Yield the person who gave `--tick` when ticks are due, so that their right is looked up."""
    by = get_line_edit_state(inbound.item, state).ticking if isinstance(inbound, TicksDue) else None
    if by is not None and by.by != OPERATOR:
        yield Actor(by.by, by.login)


async def _apply_approved_diffs(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Apply the diff of each draft of line edits that is being approved to its plan's description.

    Return a ``DiffApplied`` for each draft, and the new texts.
    """
    details = []
    texts = []
    for draft_id in list_drafts_being_approved(asked):
        draft = OPEN_DRAFTS.of(asked.state).get(draft_id)
        if draft is None or draft.purpose is not DraftPurpose.LINES or draft.body is None:
            continue
        if (description_id := asked.state.items[draft.item].body) is None:
            continue
        contents = (
            await asking.read_texts(TextRequest((draft.body, description_id), (), build_grammar_settings()))
        ).contents
        if edits := diff.parse_line_edits(contents.get(draft.body, ""), contents.get(description_id, "")):
            place = Place(draft.item.repo, draft.item.number)
            texts.append(make_salted_text(diff.apply_line_edits(contents[description_id], edits), asked.salt(), place))
        details.append(DiffApplied(draft_id, description_id, texts[-1].id if edits else None))
    return tuple(details), tuple(texts)


NEEDS = DecisionNeeds(_list_state_keys, _list_people_to_check, _apply_approved_diffs)
