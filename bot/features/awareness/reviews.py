"""Finds the pull requests that wait for a person's review."""

from collections.abc import Iterable

from bot.features.awareness.open_work import OpenWork
from bot.features.runs.joint_progress import MAX_IDLE_TIME, find_advancing_joint_plans
from bot.orchestrator.say.merge_ordering import compute_merge_order
from bot.state.feature_tables.ci_runs import CheckFailureCause, blame_failure, list_failed_head_runs
from bot.state.feature_tables.holds import find_unsettled_question
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS, list_pull_members
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.repairs import (
    is_agent_pull,
    is_repair_given_up,
    list_open_repair_requests,
    list_repair_causes,
)
from bot.state.model import State
from bot.vocabulary import IssueId
from bot.work.joint import map_issues_to_joint_plans
from bot.work.reasons import Status

MAX_PULLS_IN_MERGE_ORDER = 50
"""The maximum number of pull requests that are sorted into merge order, which is slow.

The remaining ones follow in the order of their rank.
"""


def find_pulls_awaiting_review(items: Iterable[IssueId], work: OpenWork) -> list[IssueId]:
    """Return the pull requests among ``items`` that wait for a review, in merge order.

    Where the merge order leaves a choice, those of agents come first, then those for a plan, then those of
    people rather than bots, then the newest.
    """
    state = work.state
    pulls = {item for item in items if _is_awaiting_review(item, work)}
    pulls -= _find_growing_pulls(pulls, work)
    if len(pulls) < 2:
        return [*pulls]
    planned = work.collect_with_awaited(filter(work.audience.is_open, work.masters))

    def rank_pull(pull: IssueId) -> tuple[object, ...]:
        snapshot = state.items[pull]
        closed_issues = work.model.get_neighbours(pull).closes
        is_unplanned = planned.isdisjoint((pull, *closed_issues))
        return (
            not is_agent_pull(pull, state),
            is_unplanned,
            snapshot.author.bot,
            -snapshot.created_at,
            pull,
        )

    ranked = sorted(pulls, key=rank_pull)
    order = compute_merge_order(ranked[:MAX_PULLS_IN_MERGE_ORDER], work.audience, rank_pull)
    ordered = [step.item for step in (*order.free, *order.stopped) if step.item in pulls]
    return [*dict.fromkeys(ordered + ranked)]


def _is_awaiting_review(pull: IssueId, work: OpenWork) -> bool:
    """Return whether it is a reviewer's turn to look at ``pull``.

    A draft counts if an agent or a bot made it, since agents hand in their work as drafts. A pull request
    with a request to merge counts too, so that whoever asked for the merge sees what has become of it.
    """
    state = work.state
    snapshot = state.items.get(pull)
    if snapshot is None or not snapshot.is_open_pull or pull.repo not in work.watched_repositories:
        return False
    if find_merge_request(pull, state):
        return True
    if is_agent_pull(pull, state):
        if (
            list_repair_causes(pull, state)
            or is_repair_given_up(pull, state)
            or _is_waiting_for_ci(pull, state)
        ):
            return False
    elif snapshot.draft and not snapshot.author.bot:
        return False
    has_change_request = any(request.reviewer for request in list_open_repair_requests(pull, state))
    return not has_change_request and work.model.get_status(pull) is not Status.ON_HOLD


def _find_growing_pulls(pulls: Iterable[IssueId], work: OpenWork) -> set[IssueId]:
    """Return those of ``pulls`` that belong to a joint run which goes on by itself, or after an answer.

    A pull request with a request to merge is left out, since its review is over.
    """
    state = work.state
    members = JOINT_RUN_MEMBERS.of(state)
    if not members:
        return set()
    advancing_plans = find_advancing_joint_plans(work.model, work.audience.now)
    growing = set()
    unfinished_plans = advancing_plans | _find_plans_with_questions(work)
    for pull in pulls:
        # ecos may read a new pull request before its runner reports which issue has joined it.
        issues = (*list_pull_members(pull, state), *work.model.get_neighbours(pull).closes)
        plans = {members[issue].plan for issue in issues if issue in members}
        if plans & unfinished_plans and not find_merge_request(pull, state):
            growing.add(pull)
    return growing


def _find_plans_with_questions(work: OpenWork) -> set[IssueId]:
    """Return the plans whose joint run has an open question, or an answer that a runner is about to act on."""
    now = work.audience.now
    plans = set()
    for issue, plan in map_issues_to_joint_plans(work.model).items():
        question = find_unsettled_question(issue, work.state)
        if question is None or not work.audience.can_see_item(issue):
            continue
        if question.answer is None or (now and now - question.answer.at < MAX_IDLE_TIME):
            plans.add(plan)
    return plans


def _is_waiting_for_ci(pull: IssueId, state: State) -> bool:
    """Return whether a check of ``pull`` did not start, or failed because of the base.

    Such a cause is reported in a line of its own in the brief.
    """
    blames = {blame_failure(run) for run in list_failed_head_runs(pull, state)}
    return bool(blames - {CheckFailureCause.WORK, CheckFailureCause.DEPENDENCY_UNMERGED})
