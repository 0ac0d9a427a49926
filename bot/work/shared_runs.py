"""Determines which issues belong to a shared run, and whether one may begin there before its blockers are merged."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.holds import QUESTIONS, find_unconfirmed_no_change
from bot.state.feature_tables.shared_runs import SHARED_RUNS, get_stored_together_choice
from bot.work.endings import is_done
from bot.work.graph import find_reachable
from bot.work.plan import find_contained_work
from bot.work.reasons import ReasonKind
from bot.work.runnable import list_issues_to_run
from bot.work.status import WorkModel, build_work_for_readers, can_work_go_on, is_open_issue_in_served_repo


def map_issues_to_plans_with_shared_runs(work: WorkModel) -> dict[IssueId, IssueId]:
    """Map each open issue of a plan with an active shared run to that plan.

    An issue that is in two such plans belongs to the one with the lower id.
    """
    state = work.state
    plans: dict[IssueId, IssueId] = {}
    for plan, shared_run in sorted(SHARED_RUNS.of(state).items()):
        if shared_run.is_ended or not can_work_go_on(plan, state):
            continue
        model = work if work.sees(plan.repo) else build_work_for_readers(state, None)
        for item in find_contained_work(plan, model):
            if is_open_issue_in_served_repo(item, state):
                plans.setdefault(item, plan)
    return plans


def find_other_plan_with_shared_run(plan: IssueId, work: WorkModel) -> IssueId | None:
    """Return another plan whose shared run has ``plan`` or one of its issues. An issue can be in only one."""
    plans = map_issues_to_plans_with_shared_runs(work)
    issues = (plan, *list_issues_to_run(plan, work))
    return next((plans[issue] for issue in issues if plans.get(issue, plan) != plan), None)


def runs_together_by_default(plan: IssueId, work: WorkModel) -> bool:
    """Return whether ``plan`` has a shared run of its own after an approval or a start that makes no choice."""
    if (stored := get_stored_together_choice(plan, work.state)) is not None:
        return stored
    return work.state.policy.run_together and find_other_plan_with_shared_run(plan, work) is None


def can_begin_in_shared_run(issue: IssueId, plan: IssueId, work: WorkModel) -> bool:
    """Return whether ``issue`` is ready, or waits only for work that has already joined the shared run of ``plan``."""
    if any(reason.why not in (ReasonKind.WAITS, ReasonKind.ORDER) for reason in work.explain_status(issue).reasons):
        return False
    return all(work.is_work_on_shared_run_branches(blocker.item, plan) for blocker in work.find_blockers(issue))


def list_unmerged_prerequisites(issue: IssueId, work: WorkModel) -> list[IssueId]:
    """List the unmerged issues that ``issue`` builds on directly. A sub-plan is replaced by its open work.

    An issue that needs no change is replaced by what it builds on, since that may be why it needs none.
    """
    direct = set(_find_awaited_pieces(issue, work))
    indirect = {
        piece
        for unchanged in find_reachable(issue, lambda later: _find_unchanged_dependencies(later, work))
        for piece in _find_awaited_pieces(unchanged, work)
    }
    plan = map_issues_to_plans_with_shared_runs(work).get(issue) if indirect else None
    joined = {piece for piece in indirect if plan and work.is_work_on_shared_run_branches(piece, plan)}
    return sorted(piece for piece in direct | joined if not find_unconfirmed_no_change(piece, work.state))


def _find_awaited_pieces(issue: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the unmet dependencies of ``issue``, with the open work of each sub-plan in its place."""
    for blocker in work.find_unmet_dependencies(issue):
        yield from work.list_leaf_items(blocker.item)


def _find_unchanged_dependencies(issue: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the dependencies of ``issue``, and their parts, that need no change, whether confirmed or not."""
    for dependency in work.find_own_and_inherited_dependencies(issue):
        for piece in (dependency.item, *find_reachable(dependency.item, work.find_child_work_items)):
            questions = QUESTIONS.of(work.state).get(piece)
            if not questions or not questions[-1].unchanged_in:
                continue
            if is_done(piece, work.state) or find_unconfirmed_no_change(piece, work.state):
                yield piece
