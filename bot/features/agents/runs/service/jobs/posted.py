"""Passes inputs and results between a runner and the part of the bot that has posted its job."""

from typing import Any

from bot.api.caller import Caller
from bot.basics.record import replace
from bot.features.agents.runs.bookings.facts import JobStartCalled
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.turn import TurnCause
from bot.orchestrator.jobs.board import Lease
from bot.record.draft import CrewFault
from bot.record.readings import PLANNING_KIND
from bot.state.feature_tables.accounts import find_job_booking
from bot.state.feature_tables.consent import RequestKind


class PostedJobs(JobKind[Any]):
    """Serves the posted jobs of all kinds, so that a new one needs no class."""

    async def build_input(self, caller: Caller, lease: Lease) -> object | None:
        """Return the newest input. If the agent may not work now, the job fails, since a person waits for it."""
        posted = lease.posted
        assert posted
        taker = lease.taker
        if not posted.agent and _was_edited_since_asked(lease):
            posted.end(CrewFault.AGENT_FAILED, "somebody else has edited the issue since this was asked for: ask again")
            return None
        if posted.uses_agent:
            plan = lease.job.item if lease.job.kind == PLANNING_KIND else None
            await self.runner_calls.submit(JobStartCalled(taker.agent, lease.token, taker.limits, split_plan=plan))
            if find_job_booking(lease.token, caller.state) is None:
                obstacle = build_budget(taker.agent, caller.state, caller.ports.now(), taker.limits).find_job_obstacle()
                posted.end(CrewFault.AGENT_PAUSED if obstacle is TurnCause.PAUSED else CrewFault.AGENT_LIMIT)
                return None
        posted.agent = taker.agent
        posted.covered_repos = frozenset(caller.state.repositories) if taker.is_operators else taker.works
        posted.on_change()
        return posted.build_input()

    async def record_result(self, caller: Caller, lease: Lease, result: Any) -> bool:
        if lease.posted is None or not self.is_wanted(caller, lease):
            return False
        lease.posted.result = result
        lease.posted.on_change()
        return True

    def is_wanted(self, caller: Caller, lease: Lease) -> bool:
        return lease.posted in caller.ports.job_board.posted and not (lease.posted and lease.posted.failure)


def _was_edited_since_asked(lease: Lease) -> bool:
    """Return whether the job may have another text than the one that a person has allowed since."""
    requests = lease.job.requests
    asked_at = next((request.at for request in requests if request.kind is RequestKind.SPLIT), None)
    edits = (request for request in requests if request.kind is RequestKind.EDIT and asked_at and request.at > asked_at)
    return bool(lease.taker.list_unallowed(replace(edit, allowed_by=()) for edit in edits))
