"""Books the time and money of one review with the bot, and reports what the reviewer uses."""

import secrets
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any

import msgspec

from bot.basics.errors import Outage
from bot.record.draft import CrewFault
from bot.record.proof import ModelReview, ReviewFailure
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.meter import WorkStopped, run_metered, try_report
from bot.runner.parts import RunnerParts
from bot.runner.reading.agent import ReadingAgent
from bot.runner_api.operations import BEGIN_REVIEW, REPORT_REVIEW
from bot.runner_api.reviews import BeginReview, ReportReview
from bot.runner_api.runs import ProfileLimits

_FAILURES_BY_FAULT = {
    CrewFault.AGENT_LIMIT: ReviewFailure.LIMIT,
    CrewFault.NO_ANSWER_FILE: ReviewFailure.BAD_ANSWER,
    CrewFault.HUGE_ANSWER: ReviewFailure.BAD_ANSWER,
    CrewFault.INVALID_ANSWER: ReviewFailure.BAD_ANSWER,
}


class NotReviewed(Exception):
    """A reviewer gave no review. The message is for the operator."""

    def __init__(self, fault: CrewFault, detail: str) -> None:
        super().__init__(detail or "its time or money is used up")
        self.failure = _FAILURES_BY_FAULT.get(fault, ReviewFailure.FAILED)


class BookedReview:
    """The runner's side of the booking of one review."""

    def __init__(self, parts: RunnerParts, claim: AttemptClaim, reviewer: AgentLaunchProfile) -> None:
        self._parts = parts
        self._claim = claim
        self._reviewer = reviewer
        self._name = secrets.token_hex(8)
        self.agent = ReadingAgent(parts.workspaces.git, 0, 0)
        """The reviewer's agent, which has no allowance until the review is booked."""

    async def run(self, review: Callable[[ReadingAgent], Coroutine[Any, Any, ModelReview]]) -> ModelReview:
        """Book the review and run it. However that ends, report its cost. Raises NotReviewed."""
        await self._book()
        try:
            return await run_metered(review(self.agent), self._report_progress)
        except WorkStopped:
            raise NotReviewed(CrewFault.AGENT_STOPPED, "the reviewer was stopped") from None
        finally:
            await self._report_use(is_last=True)

    async def _book(self) -> None:
        claim = self._claim
        request = BeginReview(
            profile=self._parts.profile.name,
            token=claim.spec.token,
            name=self._name,
            reviewer=self._reviewer.name,
            limits=msgspec.convert({**self._reviewer.limits}, ProfileLimits),
            seconds=claim.seconds_used,
            dollars=claim.dollars_spent,
        )
        allowance = await self._parts.bot.call_with_retry(BEGIN_REVIEW, request)
        if allowance.fault:
            raise NotReviewed(allowance.fault, allowance.detail)
        self.agent = ReadingAgent(self._parts.workspaces.git, allowance.seconds, allowance.dollars)

    async def _report_progress(self) -> bool:
        self._claim.progress.line = self.agent.last_line
        return await self._report_use()

    async def _report_use(self, *, is_last: bool = False) -> bool:
        """Tell the bot what the review has used, and return whether it may go on."""
        report = ReportReview(
            profile=self._parts.profile.name,
            token=self._claim.spec.token,
            name=self._name,
            seconds=self.agent.seconds_used,
            dollars=self.agent.dollars_to_charge,
            is_last=is_last,
        )
        # If the bot gives no answer, the review goes on until the claim ends the attempt.
        with suppress(Outage):
            return await try_report(self._parts.bot.call_with_retry(REPORT_REVIEW, report)) is not False
        return True
