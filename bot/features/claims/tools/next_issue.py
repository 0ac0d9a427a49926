"""The tool ``next``: claims the best issue that is ready, or waits for one."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from typing import cast

from bot.api.arguments import Outcome
from bot.api.caller import Caller, caller_of
from bot.api.staleness import SHORT_WAIT, STALE
from bot.errors import Outage, UserMistake
from bot.features.claims.messages import WorkRefused
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.backlog import Backlog, described, scope
from bot.features.claims.tools.durations import duration_of
from bot.features.claims.tools.screening import explained, lack_of_room
from bot.features.claims.tools.waiting import PAUSE
from bot.messaging.tokens import Grants
from bot.record.clients import Grant
from bot.state.feature_tables.claims import Claim
from bot.vocabulary import Duration, IssueId
from bot.work.order import ItemFilter

Take = Callable[[Caller, IssueId, Duration | None], Awaitable[Outcome | WorkRefused]]
Renew = Callable[[Mapping[IssueId, Claim]], Awaitable[None]]

RECHECK = 15.0
"""Seconds after which a waiting call looks again unasked: roles on GitHub and the time change without an entry."""


class NextIssue:
    def __init__(self, backlog: Backlog, take: Take, renew: Renew, tokens: Grants) -> None:
        self._backlog = backlog
        self._take = take
        self._renew = renew
        self._tokens = tokens

    async def next(self, caller: Caller, asked: tools.Next) -> tools.NextOutcome:
        token = self._tokens.named(caller.grant.name)
        (plan, wanted) = await scope(caller, asked)
        lasting = duration_of(asked.lasting)
        if claimed := await self._claim_best(caller, (plan, wanted), lasting, set()):
            return claimed
        staleness = self._backlog.stale.check_plan(caller, plan, wanted.repos)
        if asked.wait or (staleness and not staleness.is_lasting):
            return await self._wait(caller, asked, token)
        return self._nothing_ready(caller, plan, wanted)

    async def _wait(
        self, caller: Caller, asked: tools.Next, token: Grant | None
    ) -> tools.NextOutcome:
        """Each look has the caller's present rights. What was refused is tried again only after a change."""
        waiting = self._backlog.waiting
        clock = asyncio.get_running_loop().time
        end = clock() + (asked.wait or SHORT_WAIT)
        recheck = clock() + RECHECK
        within = await scope(caller, asked)
        lasting = duration_of(asked.lasting)
        tried = set[IssueId]()
        changes = waiting.changes
        with waiting.joined(caller.holder.agent) as turn:
            while not waiting.closed:
                rung = turn.notification_count
                before = (caller.sees, caller.works)
                caller = await caller_of(caller.grant, caller.access, caller.ports)
                if (caller.sees, caller.works) != before:
                    within = await scope(caller, asked)
                if self._tokens.named(caller.grant.name) is not token:
                    raise UserMistake("the token was revoked while this call waited")
                if waiting.changes != changes or clock() >= recheck:
                    tried = set()
                    changes = waiting.changes
                if claimed := await self._claim_best(caller, within, lasting, tried):
                    return claimed
                if clock() >= end or not asked.wait:
                    outcome = self._nothing_ready(caller, *within)
                    is_settled = "stale" not in outcome and waiting.changes == changes
                    if clock() >= end or is_settled:
                        return outcome
                if clock() >= recheck:
                    recheck = clock() + RECHECK
                    await self._renew(caller.claims())
                await turn.wait(rung, max(PAUSE, min(end, recheck) - clock()))
        raise Outage("ecos stops, and nothing was claimed: call again")

    async def _claim_best(
        self,
        caller: Caller,
        within: tuple[IssueId | None, ItemFilter],
        lasting: Duration | None,
        tried: set[IssueId],
    ) -> tools.NextOutcome | None:
        plan, wanted = within
        while not lack_of_room(caller) and (
            best := self._backlog.best(caller, plan, wanted, tried.__contains__)
        ):
            tried.add(best.item)
            with self._backlog.asking(best.item):
                # Ask GitHub before the claim is made, so that a slow answer does not delay the token.
                row = await described(caller, best)
                result = await self._take(caller, best.item, lasting)
            if not isinstance(result, WorkRefused) and result["ok"]:
                return cast("tools.NextOutcome", {**row, **result})
        return None

    def _nothing_ready(
        self, caller: Caller, plan: IssueId | None, wanted: ItemFilter
    ) -> tools.NextOutcome:
        allowed, barriers = self._backlog.screened(caller, plan, wanted)
        counts = allowed.count_by_status()
        if room := lack_of_room(caller):
            barriers |= {rank.item: room for rank in allowed.ready}
            counts["ready"] = 0
        barrier = self._backlog.screening.known(caller)
        repairs = self._backlog.repairs(caller, plan, wanted)
        barriers = {item: its for item in repairs if (its := barrier(item) or room)} | barriers
        held = counts["taken"] + counts["ready"]
        blocked = counts["blocked"]
        on_hold = f", {counts['on_hold']} on hold for a person" if "on_hold" in counts else ""
        tally = f"{held} taken or given back, {blocked} blocked{on_hold}"
        message = f"Nothing is ready for {caller.holder}: {tally}."
        outcome: tools.NextOutcome = {
            "ok": False,
            "reason": "nothing-ready",
            "message": message,
            "taken": held,
            "blocked": blocked,
        }
        if barriers:
            outcome["skipped"], advice = explained(self._backlog.screening, caller, barriers)
            outcome["message"] += f" {advice}"
        if staleness := self._backlog.stale.check_plan(caller, plan, wanted.repos):
            outcome["reason"], outcome["stale"] = STALE, staleness.message
            outcome["message"] = f"{staleness.message} Work there waits: call again, with `wait`."
        return outcome
