"""Finds the requested merges that will have their next step in a moment, so that a runner should stay. Pure."""

from bot.basics.vocabulary import Duration, Instant
from bot.state.feature_tables.job_waits import WAITS_FOR_OTHER_PULLS, add_pulls_held_behind, find_untaken_job
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeCause, MergeRequest, RequestedPull
from bot.state.feature_tables.pull_tests import find_pin_obstacle
from bot.state.model import State

MAX_SHORT_CI = Duration(60_000)
"""Checks that still run this long after the request's last step are not worth waiting for."""


def list_moving_pulls(state: State, now: Instant) -> list[tuple[MergeRequest, RequestedPull]]:
    """List the waiting pull requests that need neither a person nor long CI, nor wait for one that does."""
    waiting = [
        (request, requested)
        for _, request in sorted(MERGE_REQUESTS.of(state).items())
        for requested in request.waiting_pulls
        if requested.pull in state.items
    ]
    held = {requested.pull for request, requested in waiting if _is_held(request, requested, state, now)}
    held = add_pulls_held_behind(held, state)
    return [(request, requested) for request, requested in waiting if requested.pull not in held]


def _is_held(request: MergeRequest, requested: RequestedPull, state: State, now: Instant) -> bool:
    if find_untaken_job(requested.pull, state) or find_pin_obstacle(requested.pull, requested.head, state):
        return True
    if requested.note is None or requested.note.cause in (MergeCause.TEST_DUE, *WAITS_FOR_OTHER_PULLS):
        return False
    if not (
        requested.note.awaits_github or requested.note.cause in (MergeCause.CHECKS_RUNNING, MergeCause.BRANCH_PENDING)
    ):
        return True
    landings = (LANDINGS.of(state).get(other.pull) for other in request.pulls)
    last_step_at = max(request.at, requested.ready_at, *(landing.at for landing in landings if landing))
    return now - last_step_at >= MAX_SHORT_CI
