"""Keeps a pull request unmerged while those that depend on it could not follow. Its coroutines raise Outage."""

from collections import defaultdict
from collections.abc import Awaitable, Callable

from bot.features.merging.candidate import WAIT, Hold, MergeCandidate
from bot.features.merging.check_reports import fetch_pull_checks
from bot.features.merging.dependencies import map_dependents
from bot.features.merging.dropped_work import fetch_dropped_issues
from bot.features.merging.remote_repository import find_remote_repository
from bot.frozen import replace
from bot.github.pulls import Send
from bot.state.check_judge import list_check_names
from bot.state.feature_tables.joint_runs import list_pull_members
from bot.state.feature_tables.landings import list_built_on
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from bot.state.model import State
from bot.vocabulary import IssueId
from bot.work.graph import find_reachable

ClearanceTest = Callable[[MergeCandidate, Send], Awaitable[bool]]
"""Says whether nothing but the other pull requests of its request holds a candidate."""


def judge_stopped_dependents(candidate: MergeCandidate) -> Hold | None:
    """Stop the candidate if a pull request of its request that depends on it has stopped."""
    stopped = [other for other in candidate.request.pulls if other.has_stopped]
    if not stopped:
        return None
    dependents = _map_request_dependents(candidate)[candidate.pinned.pull]
    stopped = [other for other in stopped if other.pull in dependents]
    if not stopped:
        return None
    cause = min(stopped, key=lambda other: other.stage is MergeStage.DEPENDENCY)
    return Hold(MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENT_STOPPED, items=(cause.pull,)))


async def judge_related_pulls(candidate: MergeCandidate, is_clear: ClearanceTest, send: Send) -> Hold | None:
    """Hold the candidate until its dependents are clear, and so is all else of the request that they need.

    One that has failed only causes a wait here. Its own verdict stops it, which then stops the candidate.
    """
    request = candidate.request
    requested = {other.pull for other in request.pulls}
    for pull in candidate.pinned.dependents:
        if pull not in requested and (hold := await _judge_left_out(pull, candidate, send)):
            return hold
    related = find_related_pulls(candidate)
    for other in request.waiting_pulls:
        if other.pull in related and not await is_clear(replace(candidate, pinned=other), send):
            note = MergeNote(MergeCause.DEPENDENT_PENDING, items=(other.pull,))
            return Hold(MergeStage.WAITING, note)
    return None


def do_checks_count_in_advance(pull: IssueId, state: State) -> bool:
    """Return whether the checks of ``pull`` must pass before its dependencies are merged.

    They need not if a runner has built it on code that CI cannot see yet.
    """
    return not (list_pull_members(pull, state) or list_built_on(pull, state))


async def _judge_left_out(pull: IssueId, candidate: MergeCandidate, send: Send) -> Hold | None:
    """Stop the candidate if ``pull``, a dependent that was left out, has dropped work or a conflict, or fails."""
    state = candidate.audience.state
    remote = find_remote_repository(pull.repo, state, send)
    remote_pull = await remote.fetch_pull(pull.number) if remote else None
    if remote is None or remote_pull is None or remote_pull.state != "open":
        return None
    has_dropped_work = bool(await fetch_dropped_issues(pull, remote_pull.head_commit, state, send))
    if remote_pull.mergeable is None and not has_dropped_work:
        return WAIT
    failed: tuple[str, ...] = ()
    if do_checks_count_in_advance(pull, state) and not (has_dropped_work or candidate.request.despite_checks):
        failed = list_check_names((await fetch_pull_checks(remote_pull, remote)).report.failed)
    return judge_left_out_dependent(
        pull, state, has_dropped_work=has_dropped_work, has_conflict=not remote_pull.mergeable, failed_checks=failed
    )


def judge_left_out_dependent(
    pull: IssueId, state: State, *, has_dropped_work: bool, has_conflict: bool, failed_checks: tuple[str, ...]
) -> Hold | None:
    """Return the stop for the pull requests that ``pull`` depends on, if it is left out and could not follow them."""
    if has_dropped_work:
        return Hold(MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENT_DROPPED, items=(pull,)))
    if has_conflict or (failed_checks and do_checks_count_in_advance(pull, state)):
        return Hold(MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENT_BROKEN, failed_checks, (pull,)))
    return None


def find_related_pulls(candidate: MergeCandidate) -> set[IssueId]:
    """Find the other waiting pull requests whose stop would also stop the candidate."""
    waiting = {other.pull for other in candidate.request.waiting_pulls}
    dependents = _map_request_dependents(candidate)
    neighbours = defaultdict[IssueId, set[IssueId]](set)
    for pull in waiting:
        for dependent in dependents[pull] & waiting:
            neighbours[pull].add(dependent)
            neighbours[dependent].add(pull)
    own_pull = candidate.pinned.pull
    return {*find_reachable(own_pull, neighbours.__getitem__)} - {own_pull}


def _map_request_dependents(candidate: MergeCandidate) -> dict[IssueId, set[IssueId]]:
    """Map each pull request of the request to those that depend on it now, or did when they were listed.

    Dropping an issue also takes its dependencies out of its pull request.
    """
    pulls = candidate.request.pulls
    current = map_dependents([pinned.pull for pinned in pulls], candidate.audience)
    return {pinned.pull: {*pinned.dependents, *current[pinned.pull]} for pinned in pulls}
