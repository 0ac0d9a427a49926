"""Finds what dropping an issue would do. It asks GitHub, since the state may lag. Its coroutines raise Outage."""

from collections.abc import Callable

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemKind, ItemState, RepoId
from bot.features.agents.runs.drops.facts import DropEffects, DropRefusal
from bot.features.agents.runs.drops.plan_effects import fetch_plan_effects, is_whole_plan
from bot.features.agents.runs.shared_run_rules import find_open_pull
from bot.features.pulls.merging.observed.dropped_work import (
    fetch_issues_with_work,
    has_no_other_work,
    list_stated_issues,
)
from bot.features.pulls.merging.remote.issue_states import fetch_issue
from bot.features.pulls.merging.remote.remote_repository import fetch_pull
from bot.github.pulls import Send
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.drops import DROPS, list_pending_drops
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES
from bot.state.feature_tables.removed_work import REMOVED_WORK, is_work_removed
from bot.state.feature_tables.reverts import is_restored
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SHARED_RUNS, find_joined_pull, list_pull_members
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.status import WorkModel, build_work_for_readers


async def fetch_drop_effects(issue: IssueId, state: State, send: Send, sees: Callable[[RepoId], bool]) -> DropEffects:
    """Return what dropping ``issue`` would do, or why it is refused.

    Of a plan, only the work in the repositories that the person ``sees`` is dropped.
    """
    if is_standing_back(state):
        return DropEffects(issue, DropRefusal.STANDS_BACK)
    shown = await fetch_issue(issue, state, send)
    if shown is None or shown.kind is not ItemKind.ISSUE or issue not in state.items:
        return DropEffects(issue, DropRefusal.NO_ISSUE)
    visible_work = WorkModel(state, sees)
    if is_whole_plan(issue, visible_work):
        effects = await fetch_plan_effects(issue, visible_work, send)
    else:
        effects = await _locate_work(issue, state, send)
    if effects.refusal:
        return effects
    has_open_parts = effects.plan is not None and bool(effects.plan.parts or effects.plan.filing_in)
    if shown.state is not ItemState.OPEN and not (effects.pull or effects.pulls_to_close or has_open_parts):
        is_dropped_already = shown.marks.not_planned and not is_restored(issue, state)
        refusal = DropRefusal.DROPPED if is_dropped_already else DropRefusal.COMPLETED
        return DropEffects(issue, refusal)
    return effects if effects.plan else _add_dependents(effects, build_work_for_readers(state, None))


async def _locate_work(issue: IssueId, state: State, send: Send) -> DropEffects:
    """Find the pull requests that have the work of ``issue``, and how it can be taken out of each."""
    effects = DropEffects(issue)
    merged_pull = None
    shared_pulls = _list_shared_pulls(issue, state)
    run = AGENT_RUNS.of(state).get(issue)
    own_pulls = {*find_closing_items(issue, state), *filter(None, [run.pull if run else None])}
    work = build_work_for_readers(state, issue.repo)
    implementing = work.get_neighbours(issue).implemented_by
    own_pulls.update(pull for pull in implementing if issue in list_stated_issues(pull, state))
    if removed := REMOVED_WORK.of(state).get(issue):
        own_pulls.add(removed.pull)
    for pull in sorted(own_pulls | shared_pulls):
        shown = await fetch_pull(pull, state, send)
        if shown is None:
            continue
        if shown.state != "open":
            if shown.merged_at and pull in own_pulls and not is_work_removed(issue, pull, state):
                merged_pull = pull
        elif pull in shared_pulls:
            if await _needs_revert_job(issue, pull, shown.head_commit, state, send):
                effects = replace(effects, pull=pull)
        elif has_no_other_work(pull, issue, work):
            effects = replace(effects, pulls_to_close=(*effects.pulls_to_close, pull))
        else:
            return DropEffects(issue, DropRefusal.MIXED_PULL, pull)
    if merged_pull and not (effects.pull or effects.pulls_to_close):
        return DropEffects(issue, DropRefusal.MERGED, merged_pull)
    return effects


async def _needs_revert_job(issue: IssueId, pull: IssueId, head: str, state: State, send: Send) -> bool:
    """Return whether the shared ``pull`` has the work of ``issue`` or its section, or may be about to get them."""
    drop = DROPS.of(state).get(issue)
    if drop is None and (issue in PENDING_PUSHES.of(state) or is_work_removed(issue, pull, state)):
        return True
    if issue in list_pending_drops(pull, state) or issue in list_stated_issues(pull, state):
        return True
    return issue in await fetch_issues_with_work(pull, head, state, send)


def _list_shared_pulls(issue: IssueId, state: State) -> set[IssueId]:
    """List the shared pull requests to which an attempt at ``issue`` may have pushed, even without a report."""
    plans = [plan for plan, run in SHARED_RUNS.of(state).items() if issue in run.members]
    pulls = {find_open_pull(plan, issue.repo, state) for plan in plans}
    if drop := DROPS.of(state).get(issue):
        pulls.add(drop.pull)
    if (removed := REMOVED_WORK.of(state).get(issue)) and removed.member:
        pulls.add(removed.pull)
    return set(filter(None, (find_joined_pull(issue, state), *pulls)))


def _add_dependents(effects: DropEffects, work: WorkModel) -> DropEffects:
    """Return ``effects`` with the work that builds on the issue, and the items that still wait for it."""
    state = work.state
    issue = effects.item

    def list_dependents(item: IssueId) -> set[IssueId]:
        wholes = (item, *work.find_ancestors(item))
        direct = {other for whole in wholes for other in work.find_possible_dependents(whole)}
        direct.difference_update(wholes)
        list_parts = work.list_parts_inheriting_blockers
        return direct.union(*(find_reachable(other, list_parts) for other in direct))

    built_on_it = {
        item
        for item in find_reachable(issue, list_dependents)
        if item != issue and work.is_open(item) and item in SHARED_RUN_MEMBERS.of(state)
    }
    waiting = (
        item
        for item in work.list_items_blocked_by(issue)
        if item not in built_on_it and not list_pull_members(item, state)
        # The order of a plan passes over a dropped item.
        if any(row.item == issue and not row.sequence for row in work.find_blockers(item))
    )
    return replace(effects, built_on_it=tuple(sorted(built_on_it)), waiting_for_it=tuple(waiting))
