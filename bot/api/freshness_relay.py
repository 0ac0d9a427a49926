"""Tells a member of a group which repositories are stale. Only the leader reads, but any member gives out work."""

import asyncio
from collections.abc import Callable

from bot.errors import Outage
from bot.messaging.group import CHECK, LOOK, Group
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.runtime.freshness import LeaderReport
from bot.replica import Replica

PAUSE = 1.0
"""Seconds between two questions to the same leader, while nothing is stale."""


class FreshnessRelay:
    """Make it before the group is joined."""

    def __init__(self, replica: Callable[[], Replica], group: Group) -> None:
        self._replica = replica
        self._group = group
        self._ask = group.at_leader("freshness", Nothing, LeaderReport, self._report)

    async def run(self) -> None:
        clock = asyncio.get_running_loop().time
        report = LeaderReport()
        asked_at = clock()
        while True:
            is_settled = report.term == self._replica().state.term and not report.reasons
            if self._group.follows and not (is_settled and clock() < asked_at + PAUSE):
                report = await self._fetch_report()
                asked_at = clock()
                self._replica().freshness.receive_leader_report(report)
            await asyncio.sleep(LOOK)

    async def _fetch_report(self) -> LeaderReport:
        """An older leader knows no such question, and holds no work back. Without a leader, no claim is made anyway."""
        term = self._replica().state.term
        try:
            async with asyncio.timeout(CHECK):
                return await self._ask(Nothing())
        except TimeoutError:
            return LeaderReport()
        except Outage:
            return LeaderReport(term)

    async def _report(self, _: Nothing) -> LeaderReport:
        return self._replica().freshness.build_leader_report()
