"""Which issues belong to a joint run, and whether one may begin there before its blockers are merged."""

from bot.state.feature_tables.joint_runs import JOINT_RUNS
from bot.vocabulary import IssueId
from bot.work.plan import contained
from bot.work.reasons import Why
from bot.work.status import Work, for_readers, is_workable


def map_joint_plans(work: Work) -> dict[IssueId, IssueId]:
    """Map the open issues of the plans that run together to their plan. Of two plans, the first has the issue."""
    state = work.state
    plans: dict[IssueId, IssueId] = {}
    for plan, run in sorted(JOINT_RUNS.of(state).items()):
        if run.is_ended or not is_workable(plan, state):
            continue
        model = work if work.sees(plan.repo) else for_readers(state, None)
        for item in contained(plan, model):
            if is_workable(item, state):
                plans.setdefault(item, plan)
    return plans


def may_begin(issue: IssueId, plan: IssueId, work: Work) -> bool:
    """Whether ``issue`` is ready, or only waits for work that has joined the run of ``plan``."""
    if any(reason.why not in (Why.WAITS, Why.ORDER) for reason in work.standing(issue).reasons):
        return False
    return all(work.has_joined(blocker.item, plan) for blocker in work.blockers(issue))


def list_basis(issue: IssueId, work: Work) -> list[IssueId]:
    """List the unmerged issues that ``issue`` builds on directly. A sub-plan stands for its open work."""
    return sorted(
        {piece for blocker in work.unmet(issue) for piece in work.list_pieces(blocker.item)}
    )
