"""The guard that keeps the work of a dropped issue from being merged. Its coroutines raise Outage."""

from collections.abc import Sequence

from bot.features.merging.candidate import Hold
from bot.features.merging.dependencies import list_issues_of_pull
from bot.features.merging.remote_repository import RemoteRepository, find_remote_repository
from bot.github import reader
from bot.github.files.comparison import build_comparison_call, read_comparison
from bot.github.objects import FetchedItem
from bot.github.pulls import Send
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.drops import DROPS, is_drop_pending, list_pending_drops
from bot.state.feature_tables.joint_runs import has_state, list_pull_members
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from bot.state.feature_tables.removed_work import is_work_removed, list_removed_issues
from bot.state.model import State
from bot.text.issue_commits import BranchCommit, list_commits_in_effect
from bot.vocabulary import IssueId, IssueRef, ItemState
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind


async def judge_dropped_work(pull: IssueId, state: State, send: Send) -> Hold | None:
    """Stop the merge of ``pull`` if GitHub shows it with dropped work. No option overrides that."""
    issues = await fetch_dropped_issues(pull, state, send)
    return Hold(MergeStage.CANCELLED, build_drop_note(issues)) if issues else None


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


async def fetch_dropped_issues(pull: IssueId, state: State, send: Send) -> list[IssueId]:
    """Ask GitHub which issues with work in ``pull`` are dropped, since polling lags."""
    dropped = set(list_pending_drops(pull, state))
    for issue in sorted(await fetch_issues_with_work(pull, state, send)):
        shown = await fetch_issue(issue, state, send)
        if shown is None or issue in DROPS.of(state):
            is_dropped = _is_unwanted(issue, state)
        else:
            is_dropped = shown.state is ItemState.CLOSED and shown.marks.not_planned
        if is_dropped:
            dropped.add(issue)
    return sorted(dropped)


def _is_unwanted(issue: IssueId, state: State) -> bool:
    return issue in DROPS.of(state) or get_end_reason(issue, state) is ReasonKind.NOT_PLANNED


def _list_issues_with_work(pull: IssueId, state: State) -> set[IssueId]:
    """List the issues whose work ``pull`` is known to have, also if a person has removed their closing line."""
    delivered = {issue for issue, run in AGENT_RUNS.of(state).items() if run.pull == pull}
    issues = list_issues_of_pull(pull, state) | delivered
    return {issue for issue in issues if not is_work_removed(issue, pull, state)}


async def fetch_issues_with_work(pull: IssueId, state: State, send: Send) -> set[IssueId]:
    """List the issues whose work ``pull`` has. A joint one may have a commit that no runner has reported."""
    issues = _list_issues_with_work(pull, state)
    remote = find_remote_repository(pull.repo, state, send)
    if remote and (list_pull_members(pull, state) or list_removed_issues(pull, state)):
        for commit in list_commits_in_effect(await _fetch_commits(pull, remote)):
            issues.update(IssueId(pull.repo, number) for number in commit.list_issues())
    return issues


async def _fetch_commits(pull: IssueId, remote: RemoteRepository) -> list[BranchCommit]:
    """Fetch the commits of ``pull``, oldest first. There are none if GitHub will not show them."""
    shown = await remote.fetch_pull(pull.number)
    if shown is None:
        return []
    call = build_comparison_call(
        remote.installation, remote.name, shown.base_name, shown.head_commit
    )
    answer = reader.require_answer(await remote.send(call), "the commits of a pull request")
    comparison = read_comparison(answer) if answer.status == 200 else None
    commits = comparison.commits if comparison else ()
    return [BranchCommit(commit.sha, commit.commit.message) for commit in commits]


async def fetch_issue(issue: IssueId, state: State, send: Send) -> FetchedItem | None:
    remote = find_remote_repository(issue.repo, state, send)
    if remote is None:
        return None
    call = reader.build_item_call(remote.installation, IssueRef(remote.name, issue.number))
    return reader.read_item(await send(call))
