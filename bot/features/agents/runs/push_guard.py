"""Keeps runners from pushing to a pull request that a person has asked to merge."""

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.merges import is_awaiting_merge, list_pulls_awaiting_merge
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel

WAITS_TO_MERGE_MESSAGE = "its pull request waits to be merged as it is"


def would_push_to_pull_awaiting_merge(item: IssueId, work: WorkModel) -> bool:
    """Return whether work on ``item`` would be pushed to a pull request that a person has asked to merge.

    That is ``item`` itself, the issue's own pull request, or that of its shared run.
    """
    state = work.state
    awaiting_pulls = [pull for pull in list_pulls_awaiting_merge(state) if pull.repo == item.repo]
    if not awaiting_pulls:
        return False
    if any(is_awaiting_merge(pull, state) for pull in (item, *find_closing_items(item, state))):
        return True
    plans = {member.plan for pull in awaiting_pulls for member in list_pull_members(pull, state).values()}
    return any(item in find_contained_work(plan, work) for plan in plans)
