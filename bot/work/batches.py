"""Says whether the batch of a plan has ended, so that its next round may begin."""

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.batches import PLANS_BEING_FILED, find_accepted_no_change
from bot.state.model import State
from bot.work.status import build_work_for_readers, is_open_issue_in_served_repo

MAX_NAMED_OPEN_ISSUES = 10
"""The most issues that a text names of a batch that has not ended."""


def has_batch_ended(plan: IssueId, state: State) -> bool:
    """Return whether each issue that was approved for ``plan`` is merged, unchanged, dropped or left out.

    That is also so for a plan without issues, such as one whose draft still waits for its approval.
    """
    return plan not in PLANS_BEING_FILED.of(state) and not list_unfinished_issues(plan, state)


def list_unfinished_issues(plan: IssueId, state: State) -> list[IssueId]:
    """List the issues that keep the batch of ``plan`` from ending, even those that its readers may not see."""
    work = build_work_for_readers(state, None)
    return [
        issue
        for issue in work.find_open_child_work_items(plan)
        if is_open_issue_in_served_repo(issue, state) and not find_accepted_no_change(issue, state)
    ]
