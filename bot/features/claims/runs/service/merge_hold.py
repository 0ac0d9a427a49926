"""Keeps runners from a pull request that a person has asked to merge."""

from bot.state.feature_tables.claims import closers
from bot.state.feature_tables.joint_runs import list_members
from bot.state.feature_tables.merges import list_held_pulls
from bot.state.model import State
from bot.vocabulary import IssueId
from bot.work.plan import contained
from bot.work.status import Work

WAITS_TO_MERGE = "its pull request waits to be merged as it is"


def would_push_to_held_pull(item: IssueId, state: State, work: Work) -> bool:
    """Tell whether work on ``item`` would go to such a pull request: its own, or that of its joint run.

    ``work`` may be that of a board, whose state lacks later requests.
    """
    for pull in list_held_pulls(state):
        if pull.repo != item.repo:
            continue
        plans = {member.plan for member in list_members(pull, state).values()}
        if pull in closers(item, state) or any(item in contained(plan, work) for plan in plans):
            return True
    return False
