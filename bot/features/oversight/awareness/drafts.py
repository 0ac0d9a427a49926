"""Finds the drafts that wait for an approval."""

from collections.abc import Collection, Iterator

from bot.basics.vocabulary import DraftId, IssueId
from bot.features.plans.drafts.session_quotes import are_quotes_outdated
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DRAFT_EXPIRY, DraftPurpose


def find_drafts(audience: Audience, within: Collection[IssueId] | None = None) -> Iterator[tuple[DraftId, Draft]]:
    """Find the drafts that are proposed in a thread and cite nothing that is hidden, the oldest first.

    A closed plan needs no issues, so its split is left out until the plan is reopened.
    """
    state = audience.state
    for name, draft in sorted(OPEN_DRAFTS.of(state).items(), key=lambda pair: (pair[1].at, pair[0])):
        if draft.item not in state.items or (within is not None and draft.item not in within):
            continue
        if (audience.now or state.recorded_at) >= max(draft.at, draft.shown_at) + DRAFT_EXPIRY:
            continue  # it is closed once ecos has caught up
        if draft.purpose is DraftPurpose.SPLIT and not audience.is_open(draft.item):
            continue
        is_shown = draft.comment and draft.body and audience.words(draft.body)
        is_readable = all(audience.can_see_item(cited.item) for cited in draft.cites)
        if is_shown and is_readable and not are_quotes_outdated(draft, state, audience.words):
            yield name, draft
