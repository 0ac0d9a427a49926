"""Implements the tool ``next``, which claims the best issue that is ready, or waits for one."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from typing import cast

from bot.api.arguments import Outcome
from bot.api.caller import Caller, build_caller
from bot.api.staleness import DEFAULT_WAIT_SECONDS, STALE_REASON
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Duration, IssueId
from bot.features.agents.claims.barriers import AgentBarrier
from bot.features.agents.claims.capacity import find_capacity_barrier, list_claims_out_of_reach
from bot.features.agents.claims.messages import WorkRefused
from bot.features.agents.tools.backlog import RankedBacklog, describe_ranked_issue, resolve_scope
from bot.features.agents.tools.durations import parse_claim_duration
from bot.features.agents.tools.screening import summarise_barriers
from bot.features.agents.tools.waiting_calls import MIN_WAKE_INTERVAL_SECONDS
from bot.messaging.tokens import GrantIndex
from bot.record.clients import ApiTokenGrant
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import Claim
from bot.work.ranking import ItemFilter

IssueClaimer = Callable[[Caller, IssueId, Duration | None], Awaitable[Outcome | WorkRefused]]
ClaimRenewer = Callable[[Mapping[IssueId, Claim]], Awaitable[None]]

RECHECK_INTERVAL_SECONDS = 15.0
"""The time after which a waiting call checks for work again without being woken.

Roles on GitHub and the time can change without an entry in the log.
"""


class NextIssueTool:
    """The handler of the tool ``next``."""

    def __init__(self, backlog: RankedBacklog, take: IssueClaimer, renew: ClaimRenewer, tokens: GrantIndex) -> None:
        self._backlog = backlog
        self._claim_issue = take
        self._renew_claims = renew
        self._tokens = tokens

    async def claim_next_issue(self, caller: Caller, params: tools.Next) -> tools.NextOutcome:
        """Claim the best ready issue for the caller, wait for one if that was asked, or say why none is ready."""
        token = self._tokens.find_by_name(caller.grant.name)
        (plan, selection) = await resolve_scope(caller, params)
        lasting = parse_claim_duration(params.lasting)
        if claimed := await self._claim_best_issue(caller, (plan, selection), lasting, set()):
            return claimed
        staleness = self._backlog.stale_work.check_plan(caller, plan, selection.repos)
        if params.wait or (staleness and not staleness.is_lasting):
            return await self._wait_for_issue(caller, params, token)
        return self._build_nothing_ready_outcome(caller, plan, selection)

    async def _wait_for_issue(
        self, caller: Caller, params: tools.Next, token: ApiTokenGrant | None
    ) -> tools.NextOutcome:
        """Wait until an issue can be claimed or the time is up, and return the outcome.

        Each check for work uses the rights that the caller has at that time. An issue that was refused is
        tried again only after a change, or at the periodic recheck.
        """
        waiting_calls = self._backlog.waiting_calls
        clock = asyncio.get_running_loop().time
        deadline = clock() + (params.wait or DEFAULT_WAIT_SECONDS)
        next_recheck = clock() + RECHECK_INTERVAL_SECONDS
        search_scope = await resolve_scope(caller, params)
        lasting = parse_claim_duration(params.lasting)
        tried = set[IssueId]()
        seen_change_count = waiting_calls.change_count
        with waiting_calls.join_queue(caller.holder.agent) as notifier:
            while not waiting_calls.closed:
                ring_count = notifier.notification_count
                previous_rights = (caller.sees, caller.works)
                caller = await build_caller(caller.grant, caller.access, caller.ports)
                if (caller.sees, caller.works) != previous_rights:
                    search_scope = await resolve_scope(caller, params)
                if self._tokens.find_by_name(caller.grant.name) is not token:
                    raise UserMistake("the token was revoked while this call waited")
                if waiting_calls.change_count != seen_change_count or clock() >= next_recheck:
                    tried = set()
                    seen_change_count = waiting_calls.change_count
                if claimed := await self._claim_best_issue(caller, search_scope, lasting, tried):
                    return claimed
                if clock() >= deadline or not params.wait:
                    outcome = self._build_nothing_ready_outcome(caller, *search_scope)
                    is_settled = "stale" not in outcome and waiting_calls.change_count == seen_change_count
                    if clock() >= deadline or is_settled:
                        return outcome
                if clock() >= next_recheck:
                    next_recheck = clock() + RECHECK_INTERVAL_SECONDS
                    await self._renew_claims(caller.list_own_claims())
                await notifier.wait(ring_count, max(MIN_WAKE_INTERVAL_SECONDS, min(deadline, next_recheck) - clock()))
        raise Outage("ecos stops, and nothing was claimed: call again")

    async def _claim_best_issue(
        self,
        caller: Caller,
        search_scope: tuple[IssueId | None, ItemFilter],
        lasting: Duration | None,
        tried: set[IssueId],
    ) -> tools.NextOutcome | None:
        """Try to claim the ready issues, the best first, and return the first success or None. Adds each to
        ``tried``.
        """
        plan, selection = search_scope
        while not _find_callers_capacity_barrier(caller) and (
            best := self._backlog.find_best_issue(caller, plan, selection, tried.__contains__)
        ):
            tried.add(best.item)
            with self._backlog.mark_claim_pending(best.item):
                # Ask GitHub before the claim is made, so that a slow answer does not delay the token.
                row = await describe_ranked_issue(caller, best)
                result = await self._claim_issue(caller, best.item, lasting)
            if not isinstance(result, WorkRefused) and result["ok"]:
                return cast("tools.NextOutcome", {**row, **result})
        return None

    def _build_nothing_ready_outcome(
        self, caller: Caller, plan: IssueId | None, selection: ItemFilter
    ) -> tools.NextOutcome:
        allowed, barriers = self._backlog.sort_and_screen_items(caller, plan, selection)
        counts = allowed.count_by_status()
        if capacity_barrier := _find_callers_capacity_barrier(caller):
            barriers |= {rank.item: capacity_barrier for rank in allowed.ready}
            counts["ready"] = 0
        find_barrier = self._backlog.screening.build_barrier_finder(caller)
        repairs = self._backlog.list_repair_issues(caller, plan, selection)
        barriers = {item: barrier for item in repairs if (barrier := find_barrier(item) or capacity_barrier)} | barriers
        taken_count = counts["taken"] + counts["ready"]
        blocked = counts["blocked"]
        on_hold = f", {counts['on_hold']} on hold for a person" if "on_hold" in counts else ""
        tally = f"{taken_count} taken or given up, {blocked} blocked{on_hold}"
        message = f"Nothing is ready for {caller.holder}: {tally}."
        outcome: tools.NextOutcome = {
            "ok": False,
            "reason": "nothing-ready",
            "message": message,
            "taken": taken_count,
            "blocked": blocked,
        }
        if barriers:
            outcome["skipped"], advice = summarise_barriers(self._backlog.screening, caller, barriers)
            outcome["message"] += f" {advice}"
        if staleness := self._backlog.stale_work.check_plan(caller, plan, selection.repos):
            outcome["reason"], outcome["stale"] = STALE_REASON, staleness.message
            outcome["message"] = f"{staleness.message} Work there waits: call again, with `wait`."
        return outcome


def _find_callers_capacity_barrier(caller: Caller) -> AgentBarrier | None:
    out_of_reach = list_claims_out_of_reach(caller.holder.agent, caller.works, caller.state)
    return find_capacity_barrier(caller.holder, out_of_reach, caller.state)
