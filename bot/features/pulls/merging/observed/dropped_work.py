"""Finds the dropped issues whose work a pull request still has. Its coroutines raise Outage."""

from collections.abc import Iterable, Sequence

from bot.basics.vocabulary import IssueId, ItemState
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding
from bot.features.pulls.merging.remote.issue_states import fetch_not_planned, is_not_planned
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.findings.kinds import FindingKind
from bot.github.pulls import Send
from bot.orchestrator.sync.branch_work import fetch_branch_work
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branch_inspections import get_branch_inspection, is_head_unread
from bot.state.feature_tables.drops import DROPS, is_drop_pending, list_pending_drops
from bot.state.feature_tables.merges import MergeCause, MergeNote
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.feature_tables.shared_runs import has_state, list_pull_members
from bot.state.model import State
from bot.state.table_index import TableIndex
from bot.work.pulls import list_issues_worked_on
from bot.work.status import WorkModel, build_work_for_readers

_RUNS_BY_PULL = TableIndex(AGENT_RUNS, lambda _, run: run.pull)


def build_drop_note(issues: Sequence[IssueId]) -> MergeNote:
    return MergeNote(MergeCause.DROPPED_WORK, items=tuple(issues))


def list_dropped_issues(pull: IssueId, state: State) -> list[IssueId]:
    """List the dropped issues whose work ``pull`` still has, as far as ecos has read."""
    dropped = {issue for issue in _list_issues_with_work(pull, state) if _is_unwanted(issue, state)}
    return sorted({*dropped, *list_pending_drops(pull, state)})


def list_pulls_with_dropped_work(state: State) -> set[IssueId]:
    """List the runners' open pull requests that still have dropped work, as far as ecos has read."""
    pulls = {run.pull for issue, run in AGENT_RUNS.of(state).items() if _is_unwanted(issue, state)}
    pulls |= {drop.pull for drop in DROPS.of(state).values() if is_drop_pending(drop, state)}
    return {pull for pull in pulls if pull and has_state(pull, ItemState.OPEN, state)}


async def fetch_dropped_issues(pull: IssueId, head: str, state: State, send: Send) -> list[IssueId]:
    """Ask GitHub which issues with work in ``pull`` at ``head`` are dropped, since polling lags."""
    issues = await fetch_issues_with_work(pull, head, state, send)
    return sorted({*await _select_dropped(issues, state, send), *list_pending_drops(pull, state)})


def list_drop_findings(pulls: Iterable[IssueId], state: State) -> list[ObservedFinding]:
    """Return a finding for each of ``pulls`` that only an inferred link ties to a dropped issue."""
    return [
        ObservedFinding(pull, FindingKind.SEEMS_DROPPED)
        for pull in pulls
        if any(_is_unwanted(issue, state) for issue in _list_inferred_issues(pull, state))
    ]


async def fetch_drop_findings(pulls: Iterable[IssueId], state: State, send: Send) -> list[ObservedFinding]:
    """Do as ``list_drop_findings``, but ask GitHub which issues are dropped, since polling lags."""
    return [
        ObservedFinding(pull, FindingKind.SEEMS_DROPPED)
        for pull in pulls
        if await _select_dropped(_list_inferred_issues(pull, state), state, send)
    ]


def _list_inferred_issues(pull: IssueId, state: State) -> set[IssueId]:
    return list_issues_worked_on(pull, state, with_inferred=True) - list_stated_issues(pull, state)


async def _select_dropped(issues: set[IssueId], state: State, send: Send) -> set[IssueId]:
    by_command = {issue for issue in issues if issue in DROPS.of(state)}
    return by_command | await fetch_not_planned(issues - by_command, state, send)


def _is_unwanted(issue: IssueId, state: State) -> bool:
    return issue in DROPS.of(state) or is_not_planned(issue, state)


def list_stated_issues(pull: IssueId, state: State) -> set[IssueId]:
    """List the issues whose work ``pull`` has by the word of a person or a runner, unless it has lost that."""
    issues = {*_RUNS_BY_PULL.find_rows(pull, state)}
    issues |= list_issues_of_pull(pull, state)
    issues |= list_issues_worked_on(pull, state, with_inferred=False)
    return {issue for issue in issues if not is_work_removed(issue, pull, state)}


def has_no_other_work(pull: IssueId, issue: IssueId, work: WorkModel) -> bool:
    """Return whether ``pull`` is only for ``issue``, and beside it. To implement its plan is no other work."""
    if pull.repo != issue.repo:
        return False
    plans = set(work.find_ancestors(issue)) - list_issues_of_pull(pull, work.state)
    return list_stated_issues(pull, work.state) <= {issue, *plans}


def can_drop_take_out(issue: IssueId, pull: IssueId, state: State) -> bool:
    """Return whether ``ecos drop`` ends the work of ``issue`` in ``pull``, by a revert or by closing it."""
    if list_pull_members(pull, state) or issue in list_pending_drops(pull, state):
        return True
    return has_no_other_work(pull, issue, build_work_for_readers(state, issue.repo))


def _list_issues_with_work(pull: IssueId, state: State) -> set[IssueId]:
    return {*list_stated_issues(pull, state), *get_branch_inspection(pull, state).strays}


async def fetch_issues_with_work(pull: IssueId, head: str, state: State, send: Send) -> set[IssueId]:
    """List the issues whose work ``pull`` has. GitHub is asked only if ecos has yet to read ``head``."""
    if not is_head_unread(pull, head, state):
        return _list_issues_with_work(pull, state)
    work = await fetch_branch_work(pull, state, send)
    stated = list_stated_issues(pull, state) - {lost.issue for lost in work.lost}
    return {*stated, *work.kept, *work.inspection.strays}
