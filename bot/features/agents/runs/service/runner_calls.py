"""Writes the calls of runners into the log, so that a call that is parked holds up only its own issue."""

from bot.api.calls import Calls
from bot.basics.errors import OperationFailed, RequestParked
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.runs.bookings.facts import JobStartCalled, JobUseCalled, ReviewStartCalled, ReviewUseCalled
from bot.features.agents.runs.facts import BaseCalled, BeatCalled, EndCalled, StartCalled
from bot.features.agents.runs.plan_review.facts import PlanReviewCalled, PlanReviewReported
from bot.features.agents.runs.push_facts import PushCalled
from bot.record.text import Text
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM

RunnerCall = (
    StartCalled
    | BeatCalled
    | EndCalled
    | BaseCalled
    | PushCalled
    | ReviewStartCalled
    | ReviewUseCalled
    | JobStartCalled
    | JobUseCalled
    | PlanReviewCalled
    | PlanReviewReported
)
_CallKey = tuple[type[RunnerCall], IssueId | RepoId]


def _build_key(call: RunnerCall) -> _CallKey:
    return type(call), call.repo if isinstance(call, BaseCalled) else call.item


class RunnerCalls:
    """Submits the calls of runners, and remembers those that were parked until a person retries or drops them."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls
        self._parked: dict[_CallKey, RequestParked] = {}
        """The error of each parked call, by the call's type and its issue or repository."""

    async def submit(self, call: RunnerCall, *texts: Text) -> None:
        """Write ``call`` into the log, and wait for the decision about it.

        Raises OperationFailed if it is parked, since a runner stops all its agents at a UserMistake. A call that
        the runner repeats is not written again while the first one waits.
        """
        key = _build_key(call)
        self._forget_settled_calls()
        if key in self._parked:
            raise OperationFailed(str(self._parked[key]))
        try:
            await self._calls.submit_and_await_decision(call, *texts)
        except RequestParked as parked:
            self._parked[key] = parked
            raise OperationFailed(str(parked)) from None

    def map_parked_issues(self) -> dict[IssueId, str]:
        """Return the issues that have a parked call, each with the message that says what to do."""
        self._forget_settled_calls()
        return {
            subject: str(parked)
            for (_, subject), parked in self._parked.items()
            if isinstance(subject, IssueId) and subject != PROFILES_PLACEHOLDER_ITEM
        }

    def _forget_settled_calls(self) -> None:
        waiting = self._calls.replica.state.waiting_causes
        self._parked = {key: parked for key, parked in self._parked.items() if parked.cause in waiting}
