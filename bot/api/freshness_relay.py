"""Tells a member of a group which repositories are stale. Only the leader reads GitHub, but any member gives
out work.
"""

import asyncio
from collections.abc import Callable

from bot.basics.errors import Outage
from bot.messaging.group import LEADER_POLL_SECONDS, MAJORITY_CHECK_SECONDS, ReplicaGroup
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.runtime.freshness import LeaderReport
from bot.replica.assembly import Replica

POLL_INTERVAL_SECONDS = 1.0
"""The time between two questions to the same leader, while nothing is stale."""


class FreshnessRelay:
    """Keeps asking the group's leader which repositories are stale, and answers that question while this member leads.

    Create it before the group is joined.
    """

    def __init__(self, replica: Callable[[], Replica], group: ReplicaGroup) -> None:
        self._replica = replica
        self._group = group
        self._ask_leader = group.register_leader_call("freshness", Nothing, LeaderReport, self._answer_as_leader)

    async def run(self) -> None:
        clock = asyncio.get_running_loop().time
        report = LeaderReport()
        asked_at = clock()
        while True:
            is_settled = report.term == self._replica().state.term and not report.reasons
            if self._group.is_follower and not (is_settled and clock() < asked_at + POLL_INTERVAL_SECONDS):
                report = await self._fetch_report()
                asked_at = clock()
                self._replica().freshness.receive_leader_report(report)
            await asyncio.sleep(LEADER_POLL_SECONDS)

    async def _fetch_report(self) -> LeaderReport:
        """Ask the leader for its report, and return an empty report after a timeout or an outage.

        Without a leader, no claim is made anyway.
        """
        term = self._replica().state.term
        try:
            async with asyncio.timeout(MAJORITY_CHECK_SECONDS):
                return await self._ask_leader(Nothing())
        except TimeoutError:
            return LeaderReport()
        except Outage:
            return LeaderReport(term)

    async def _answer_as_leader(self, _: Nothing) -> LeaderReport:
        return self._replica().freshness.build_leader_report()
