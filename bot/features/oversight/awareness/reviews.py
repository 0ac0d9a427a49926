"""Finds the pull requests that wait for a person's review."""

from collections import defaultdict
from collections.abc import Iterable
from functools import cache, partial
from itertools import chain

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.pulls import find_pull_cause
from bot.features.oversight.awareness.open_work import OpenWork
from bot.findings.finding import decide_verdict
from bot.findings.kinds import Verdict
from bot.findings.stored import list_issue_findings
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import compute_merge_sequence
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.merge_tests import MERGE_TESTS
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, find_item_of_pushed_commits
from bot.state.feature_tables.repair_causes import find_issue_for_repair
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, find_joined_pull, list_pull_members
from bot.work.plan import compute_progress, find_contained_work
from bot.work.pulls import list_issues_worked_on
from bot.work.status import WorkModel, is_open_issue_in_served_repo

MAX_PULLS_IN_MERGE_SEQUENCE = 50
"""The maximum number of pull requests that are sorted into merge order, which is slow.

The remaining ones follow in the order of their rank.
"""


def find_pulls_awaiting_review(items: Iterable[IssueId], work: OpenWork, finder: TurnFinder) -> list[IssueId]:
    """Return the pull requests among ``items`` that wait for a review, in merge order.

    Where the merge order leaves a choice, those of agents come first, then those for a plan, then those of
    people rather than bots, then the newest.
    """
    state = work.state
    pulls = {item for item in items if _is_awaiting_review(item, work) and not finder.awaits_test_install(item)}
    pulls -= _find_growing_pulls(pulls, finder)
    if len(pulls) < 2:
        return [*pulls]
    planned = work.collect_with_awaited(filter(work.audience.is_open, work.masters))

    def rank_pull(pull: IssueId) -> tuple[object, ...]:
        snapshot = state.items[pull]
        closed_issues = work.model.get_neighbours(pull).closes
        is_unplanned = planned.isdisjoint((pull, *closed_issues))
        return (not is_agent_pull(pull, state), is_unplanned, snapshot.author.bot, -snapshot.created_at, pull)

    ranked = sorted(pulls, key=rank_pull)
    sequence = compute_merge_sequence(ranked[:MAX_PULLS_IN_MERGE_SEQUENCE], work.audience, rank_pull)
    ordered = [step.item for step in (*sequence.free, *sequence.stopped) if step.item in pulls]
    return [*dict.fromkeys(ordered + ranked)]


def _is_awaiting_review(pull: IssueId, work: OpenWork) -> bool:
    """Return whether it is a reviewer's turn to look at ``pull``.

    A pull request with a request to merge counts too, so that whoever asked for the merge sees what has become of it.
    """
    snapshot = work.state.items.get(pull)
    if snapshot is None or not snapshot.is_open_pull or pull.repo not in work.watched_repositories:
        return False
    if find_merge_request(pull, work.state):
        return True
    cause = find_pull_cause(pull, work.model)
    if cause is TurnCause.CI:  # The signals about CI are at an open issue.
        return find_issue_for_repair(pull, work.state) is None
    return cause is TurnCause.REVIEW or (cause is TurnCause.CHECKS_PENDING and is_agent_pull(pull, work.state))


def _find_growing_pulls(pulls: Iterable[IssueId], finder: TurnFinder) -> set[IssueId]:
    """Return those of ``pulls`` that belong to a shared run which goes on by itself, or after an answer.

    A pull request with a request to merge is left out, since its review is over.
    """
    work = finder.work
    return {
        pull
        for pull in pulls
        if (plan := _find_plan_of_shared_run(pull, work))
        and plan in finder.growing_plans
        and not find_merge_request(pull, work.state)
    }


def _find_plan_of_shared_run(pull: IssueId, work: WorkModel) -> IssueId | None:
    """Return the plan to whose shared run ``pull`` belongs, or None."""
    members = SHARED_RUN_MEMBERS.of(work.state)
    if not members:
        return None
    # ecos may read a new pull request before its runner reports which issue has joined it.
    issues = (*list_pull_members(pull, work.state), *work.get_neighbours(pull).closes)
    return next((members[issue].plan for issue in issues if issue in members), None)


def group_by_reviewed_item(pulls: Iterable[IssueId], finder: TurnFinder) -> dict[IssueId, list[IssueId]]:
    """Map each plan that is reviewed as a whole to its ``pulls``, and each other pull request to itself.

    Such a plan runs together, or has nothing left but the review of agents' pull requests.
    """
    work = finder.work
    is_finished = cache(partial(_is_finished, finder=finder))
    groups = defaultdict[IssueId, list[IssueId]](list)
    for pull in pulls:
        plan = _find_plan_of_shared_run(pull, work)
        if plan is None and is_agent_pull(pull, work.state):
            issues = work.get_neighbours(pull).closes
            masters = work.masters.intersection(chain(*map(work.find_containing_items, issues)))
            plan = min(filter(is_finished, masters), default=None)
        if plan is None or not work.sees(plan.repo) or not work.is_open(plan) or find_merge_request(pull, work.state):
            plan = pull
        groups[plan].append(pull)
    return groups


def _is_finished(plan: IssueId, finder: TurnFinder) -> bool:
    """Return whether all work of ``plan`` is handed in, and none of its pull requests is about to change."""
    work = finder.work
    if plan in finder.items_being_filed or count_unfinished_issues(plan, work):
        return False
    turns = map(finder.find_turn, filter(work.is_open, find_contained_work(plan, work)))
    at_open_pulls = (turn for turn in turns if turn.pull and work.is_open(turn.pull))
    return not any(finder.puts_off_review(turn) for turn in at_open_pulls if turn.cause is not TurnCause.MERGING)


def count_unfinished_issues(plan: IssueId, work: WorkModel) -> int:
    """Count the open issues of ``plan`` that have neither a pull request nor an agent's word that they need none."""
    state = work.state
    return sum(
        not (find_closing_pull(item, state) or find_joined_pull(item, state) or find_unconfirmed_no_change(item, state))
        for item in find_contained_work(plan, work)
        if is_open_issue_in_served_repo(item, state) and not compute_progress(item, work).items
    )


def count_doubtful_issues(pulls: Iterable[IssueId], audience: Audience) -> int:
    return len(list_doubtful_issues(pulls, audience))


def list_doubtful_issues(pulls: Iterable[IssueId], audience: Audience) -> list[IssueId]:
    """List the issues of ``pulls`` whose verdict is "worth a look". A pull request without one stands for itself."""
    state = audience.state
    return [
        issue
        for pull in pulls
        for issue in list_issues_worked_on(pull, state, with_inferred=True) or [pull]
        if find_item_of_pushed_commits(issue, pull, state) in PUSHED_COMMITS.of(state) or pull in MERGE_TESTS.of(state)
        if audience.can_see_item(issue)
        if decide_verdict(list_issue_findings(issue, pull, state, audience.words)) is Verdict.WORTH_A_LOOK
    ]
