"""Lists the repositories that ecos must not forget when they are archived, since plans or orders need them. Pure."""

from collections.abc import Iterator

from bot.basics.vocabulary import RepoId
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES
from bot.state.model import State
from bot.work.endings import is_open


def list_repositories_of_open_plans(state: State) -> Iterator[RepoId]:
    """Yield the repositories of each open plan that is split or has a draft: its own, and those of its issues."""
    for draft in OPEN_DRAFTS.of(state).values():
        if draft.purpose is DraftPurpose.SPLIT:
            yield draft.item.repo
            yield from (cited.item.repo for cited in draft.stands)
    for plan, split in SPLITS.of(state).items():
        if is_open(plan, state):
            yield plan.repo
            yield from (part.repo for part in split.parts)
    # A plan's row has only its last split.
    yield from (issue.repo for issue, batch in BATCH_ISSUES.of(state).items() if is_open(batch.plan, state))


def list_repositories_of_recurring_changes(state: State) -> Iterator[RepoId]:
    """Yield the repositories of each order. It would be forgotten with that of its plan, which may be closed."""
    for plan, recurring_change in RECURRING_CHANGES.of(state).items():
        yield plan.repo
        yield from recurring_change.repos
