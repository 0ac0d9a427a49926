"""The tool ``next``: claims the best issue that is ready."""

from collections.abc import Awaitable, Callable
from typing import cast

from bot.api.arguments import Outcome
from bot.api.caller import Caller
from bot.features.claims.messages import WorkRefused
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.backlog import Backlog, described, scope
from bot.features.claims.tools.durations import duration_of
from bot.features.claims.tools.screening import explained, lack_of_room
from bot.vocabulary import Duration, IssueId
from bot.work.order import Selection

Take = Callable[[Caller, IssueId, Duration | None], Awaitable[Outcome | WorkRefused]]


class NextIssue:
    def __init__(self, backlog: Backlog, take: Take) -> None:
        self._backlog, self._take = backlog, take

    async def next(self, caller: Caller, asked: tools.Next) -> tools.NextOutcome:
        (plan, wanted), lasting = await scope(caller, asked), duration_of(asked.lasting)
        claimed = await self._claim_best(caller, plan, wanted, lasting)
        return claimed or self._nothing_ready(caller, plan, wanted)

    async def _claim_best(
        self, caller: Caller, plan: IssueId | None, wanted: Selection, lasting: Duration | None
    ) -> tools.NextOutcome | None:
        tried = set[IssueId]()
        while not lack_of_room(caller) and (
            best := self._backlog.best(caller, plan, wanted, tried)
        ):
            tried.add(best.item)
            with self._backlog.asking(best.item):
                row = await described(caller, best)  # first, so that GitHub delays no token
                result = await self._take(caller, best.item, lasting)
            if not isinstance(result, WorkRefused) and result["ok"]:
                return cast("tools.NextOutcome", {**row, **result})
        return None

    def _nothing_ready(
        self, caller: Caller, plan: IssueId | None, wanted: Selection
    ) -> tools.NextOutcome:
        allowed, barriers = self._backlog.screened(caller, plan, wanted)
        counts = allowed.counts()
        if room := lack_of_room(caller):
            barriers |= {rank.item: room for rank in allowed.ready}
            counts["ready"] = 0
        held, blocked = counts["taken"] + counts["ready"], counts["blocked"]
        message = (
            f"Nothing is ready for {caller.holder}: {held} taken or given back, {blocked} blocked."
        )
        outcome: tools.NextOutcome = {
            "ok": False,
            "reason": "nothing-ready",
            "message": message,
            "taken": held,
            "blocked": blocked,
        }
        if barriers:
            outcome["skipped"], advice = explained(caller, barriers)
            outcome["message"] += f" {advice}"
        return outcome
