"""Finds the requested merges that will have their next step in a moment, so that a runner should stay. Pure."""

from bot.basics.vocabulary import Duration, Instant
from bot.state.feature_tables.job_waits import WAITS_FOR_OTHER_PULLS, add_pulls_held_behind, find_untaken_job
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeCause, MergeRequest, PinnedPull
from bot.state.feature_tables.pull_tests import find_pin_obstacle
from bot.state.model import State

MAX_SHORT_CI = Duration(60_000)
"""Checks that still run this long after the request's last step are not worth waiting for."""


def list_moving_pulls(state: State, now: Instant) -> list[tuple[MergeRequest, PinnedPull]]:
    """List the waiting pull requests that need neither a person nor long CI, nor wait for one that does."""
    waiting = [
        (request, pinned)
        for _, request in sorted(MERGE_REQUESTS.of(state).items())
        for pinned in request.waiting_pulls
        if pinned.pull in state.items
    ]
    held = {pinned.pull for request, pinned in waiting if _is_held(request, pinned, state, now)}
    held = add_pulls_held_behind(held, state)
    return [(request, pinned) for request, pinned in waiting if pinned.pull not in held]


def _is_held(request: MergeRequest, pinned: PinnedPull, state: State, now: Instant) -> bool:
    if find_untaken_job(pinned.pull, state) or find_pin_obstacle(pinned.pull, pinned.head, state):
        return True
    if pinned.note is None or pinned.note.cause in (MergeCause.TEST_DUE, *WAITS_FOR_OTHER_PULLS):
        return False
    if not (pinned.note.awaits_github or pinned.note.cause in (MergeCause.CHECKS_RUNNING, MergeCause.BRANCH_PENDING)):
        return True
    landings = (LANDINGS.of(state).get(other.pull) for other in request.pulls)
    last_step_at = max(request.at, pinned.ready_at, *(landing.at for landing in landings if landing))
    return now - last_step_at >= MAX_SHORT_CI
