"""Says whether anything can go on without a person, which is when the machine should stay awake."""

from bot.basics.vocabulary import Duration
from bot.features.agents.runs.bookings.limits import list_running_bookings
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.runs.turns.pulls import find_pull_cause
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.job_waits import list_pulls_without_runner
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest
from bot.state.feature_tables.shared_runs import list_needed_pulls
from bot.work.status import WorkModel

MAX_ANSWER_AGE = Duration(30_000)
"""How long an answer is used while only time passes."""


class ProgressCache:
    """Remembers the last answer of :func:`can_work_go_on`, for which clients ask every few seconds."""

    def __init__(self) -> None:
        self._inputs: object = None
        self._can_go_on = False

    def can_work_go_on(self, work: WorkModel, live: LiveFacts) -> bool:
        visible_repos = {*filter(work.sees, work.state.repositories)}
        inputs = work.state.applied_index, visible_repos, live, work.now // MAX_ANSWER_AGE
        if inputs != self._inputs:
            self._can_go_on = can_work_go_on(work, live)
            self._inputs = inputs
        return self._can_go_on


def can_work_go_on(work: WorkModel, live: LiveFacts) -> bool:
    """Return whether a run, a planner, a review or a merge can make progress without a person."""
    if any(account.jobs for account in PROFILE_ACCOUNTS.of(work.state).values()):
        return True
    if any(work.sees(booking.item.repo) for booking in list_running_bookings(work.state)):
        return True
    if any(can_merge_go_on(request, work) for request in MERGE_REQUESTS.of(work.state).values()):
        return True
    # An issue that waits for a merge goes on only if that merge does.
    finder = TurnFinder(work, live)
    turns = map(finder.find_turn, finder.asked_work)
    return any(turn.can_go_on and turn.cause is not TurnCause.MERGING for turn in turns)


def can_merge_go_on(request: MergeRequest, work: WorkModel) -> bool:
    """Return whether a pull request of ``request`` waits neither for a person nor for one that does."""
    held_pulls = list_pulls_without_runner(work.state)
    for requested in request.waiting_pulls:
        pull = requested.pull
        if not work.sees(pull.repo) or not work.is_open(pull):
            continue
        is_free = held_pulls.isdisjoint([pull, *list_needed_pulls(pull, work.state)])
        if is_free and find_pull_cause(pull, work) is TurnCause.MERGING:
            return True
        held_pulls.add(pull)
    return False
