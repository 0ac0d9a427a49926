"""Notices that somebody else has opened a pull request for the issue of a running attempt."""

from collections import deque
from contextlib import suppress

from bot.api.caller import Caller
from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.branches import is_runner_branch
from bot.features.agents.runs.service.pull_lookups import fetch_pull_branch
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import find_closing_pull
from bot.work.reasons import WorkStatus


class CompetingPulls:
    """Remembers which pull requests are a runner's own, so that GitHub is not asked at each heartbeat."""

    def __init__(self) -> None:
        self._own_pulls = deque[tuple[IssueId, IssueId]](maxlen=1_000)

    async def find_stop(self, caller: Caller, booking: AttemptBooking) -> tuple[AgentAttemptEnding, str] | None:
        """Return an ending and a message if somebody else has meanwhile opened a pull request for the
        attempt's issue.
        """
        item = booking.item
        pull = find_closing_pull(booking.item, caller.state)
        if booking.is_repair or pull is None or (item, pull.id) in self._own_pulls:
            return None
        if caller.build_work_model().get_status(item) is not WorkStatus.IN_REVIEW:
            return None  # An outsider's pull request that is idle does not count.
        with suppress(Outage):  # The next heartbeat asks again.
            if pull.id.repo != item.repo or not is_runner_branch(
                await fetch_pull_branch(caller, pull.id), item, caller.state
            ):
                return AgentAttemptEnding.STOPPED, "somebody else's pull request closes the issue"
            self._own_pulls.append((item, pull.id))
        return None
