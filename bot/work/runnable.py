"""Finds the issues that agents get when a person asks to run an issue or a plan."""

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.run_requests import find_script, is_run_requested
from bot.work.manual_steps import is_manual_step
from bot.work.plan import find_contained_work
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel, is_open_issue_in_served_repo


def is_plan(item: IssueId, work: WorkModel) -> bool:
    return item in work.masters or bool(work.find_parts(item))


def list_issues_to_run(item: IssueId, work: WorkModel) -> list[IssueId]:
    """Return the open issues of the plan ``item`` that have no open parts, or just ``item`` if it is not a plan.

    Manual steps are left out.
    """
    items = find_contained_work(item, work) if is_plan(item, work) else (item,)
    return [
        issue
        for issue in items
        if is_open_issue_in_served_repo(issue, work.state)
        and issue not in work.masters
        and not is_manual_step(issue, work.state)
        and not (issue != item and work.find_open_child_work_items(issue))
    ]


def list_issues_to_request(item: IssueId, work: WorkModel) -> list[IssueId]:
    """List the issues that a start of ``item`` requests: those that nobody has taken, put on hold or requested."""
    return [
        issue
        for issue in list_issues_to_run(item, work)
        if work.get_status(issue) in (WorkStatus.READY, WorkStatus.BLOCKED)
        and not is_run_requested(issue, "", work.state)
        and not find_script(issue, work.state)
    ]
