"""Decides when the closing of a script's issue ends its pull request too. Pure."""

from bot.basics.vocabulary import IssueId, ItemState
from bot.features.pulls.merging.observed.dropped_work import has_no_other_work
from bot.findings.foreign_commits import has_foreign_commits
from bot.state.feature_tables.batches import find_accepted_no_change, find_pull_of_script
from bot.state.feature_tables.branch_inspections import is_head_unread
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repair_causes import list_repair_causes
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.work.status import build_work_for_readers


def find_given_up_pull(issue: IssueId, before: State, after: State) -> IssueId | None:
    """Return the pull request that ends with ``issue``, if that is closed between the two states.

    It ends only if it was stuck. One that is in order may be about to be merged, or be the cause of the closing.
    """
    if not (has_state(issue, ItemState.OPEN, before) and has_state(issue, ItemState.CLOSED, after)):
        return None
    pull = find_pull_of_script(issue, after)
    if pull is None or find_accepted_no_change(issue, before):  # That report closes the pull request by itself.
        return None
    was_stuck = find_open_question(issue, before) or list_repair_causes(pull, before)
    return pull if was_stuck and may_close_with_issue(pull, issue, after) else None


def may_close_with_issue(pull: IssueId, issue: IssueId, state: State) -> bool:
    """Return whether the open ``pull`` has only what a runner made for the closed ``issue``."""
    if not (has_state(issue, ItemState.CLOSED, state) and is_agent_pull(pull, state)):
        return False
    head = state.head_commits.get(pull, "")
    if is_head_unread(pull, head, state) or has_foreign_commits(pull, head, state):
        return False
    return has_no_other_work(pull, issue, build_work_for_readers(state, None))
