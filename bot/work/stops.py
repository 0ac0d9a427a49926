"""Finds the stops that hold an issue: its own, and that of a plan which contains it."""

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, find_intervention_reason
from bot.state.model import State
from bot.work.dependencies import DependencyGraph
from bot.work.graph import find_reachable


def has_own_stop(item: IssueId, state: State) -> bool:
    """Return whether a person has stopped ``item`` itself, and has not released it since."""
    return find_intervention_reason(item, state) is InterventionReason.STOPPED


def find_stopped_plan(issue: IssueId, work: DependencyGraph) -> IssueId | None:
    """Return an open plan that contains ``issue`` at any depth and that a person has stopped, or None."""
    if not AGENT_RUNS.of(work.state) or not work.is_linked(issue):
        return None
    plans = find_reachable(issue, work.find_containing_items)
    stopped_plans = (plan for plan in plans if plan != issue and has_own_stop(plan, work.state))
    return min(filter(work.is_open, stopped_plans), default=None)
