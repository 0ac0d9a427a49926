"""Asks the bot for a plan to review, runs the reviewer, and reports its use and its findings."""

import asyncio
import secrets
from contextlib import closing, suppress
from dataclasses import replace
from pathlib import Path

import msgspec

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.runs.arguments import ProfileLimits
from bot.features.runs.operations import REPORT_PLAN_REVIEW, TAKE_PLAN_REVIEW
from bot.features.runs.plan_review.arguments import PlanReviewJob, PlanReviewOffer, ReportPlanReview, TakePlanReview
from bot.record.proof import ModelReview, ReviewFailure
from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.attempt.reviewing.asking import ask_until_valid, name_answer_file
from bot.runner.attempt.reviewing.booking import NotReviewed
from bot.runner.blame.trial import prepare_trial
from bot.runner.jobs.plan_review.checkouts import PlanCheckouts
from bot.runner.jobs.plan_review.prompt import render_plan_prompt
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.reading.agent import LAST_REPORT_TIMEOUT_SECONDS, REPORT_INTERVAL_SECONDS, ReadingAgent
from bot.system.files import remove_tree
from bot.system.tasks import cancel_and_wait, wait_for


async def try_plan_review(parts: RunnerParts, plan: str | None, *, waits_for_checks: bool) -> PlanReviewOffer:
    """Review ``plan``, or any plan, if that is due, and return what the bot offered. Raises Outage and OSError."""
    reviewer = parts.profile.reviewer_profile
    files = parts.folder.get_plan_review_files(parts.profile.name)
    if reviewer is None or not (lock := files.try_lock()):
        return PlanReviewOffer()
    with closing(lock):
        launch_job = _build_launch_job(parts, reviewer, files.scratch)
        await _clean_up(launch_job)
        request = TakePlanReview(
            profile=parts.profile.name,
            name=secrets.token_hex(8),
            reviewer=reviewer.name,
            limits=msgspec.convert({**reviewer.limits}, ProfileLimits),
            has_wrapper=reviewer.has_wrapper,
            plan=plan,
            waits_for_checks=waits_for_checks,
        )
        offer = await parts.bot.call_if_offered(TAKE_PLAN_REVIEW, request) or PlanReviewOffer()
        if offer.job:
            try:
                await _PlanReviewExecutor(parts, offer.job, request.name, launch_job).run()
            finally:
                await _clean_up(launch_job)
        return offer


def _build_launch_job(parts: RunnerParts, reviewer: AgentLaunchProfile, folder: Path) -> launch.LaunchJob:
    """Return how the reviewer starts, before it has checkouts. It gets no token, neither for ecos nor for GitHub."""
    return launch.LaunchJob(
        profile=reviewer,
        repository="",
        workspace=folder,
        clone=folder,
        folder=folder,
        log=folder / "log",
        environment=parts.environment,
    )


async def _clean_up(launch_job: launch.LaunchJob) -> None:
    """Remove the checkouts, and end a reviewer that a killed runner has left."""
    if launch_job.folder.exists():
        with suppress(launch.CannotStart, OSError):  # The next look tries again.
            await supervise.end_leftover_processes(launch_job)
            await supervise.end_leftover_processes(prepare_trial(launch_job))
            await asyncio.to_thread(remove_tree, launch_job.folder)


class _PlanReviewExecutor:
    """Runs the review ``name``, which the bot has booked."""

    def __init__(self, parts: RunnerParts, job: PlanReviewJob, name: str, launch_job: launch.LaunchJob) -> None:
        self._parts = parts
        self._job = job
        self._name = name
        self._reviewer_name = launch_job.profile.name
        # Each review has a new folder, since Windows may refuse to delete the last one.
        self._checkouts = PlanCheckouts(parts, job, launch_job.folder / name[:6])
        self._launch_job = replace(
            launch_job,
            workspace=self._checkouts.scratch.workspace,
            clone=self._checkouts.scratch.empty_folder,
            log=parts.folder.get_issue_files(job.item).log,
            tokens=tuple(launch.list_secret_values(parts.profile, parts.environment, (parts.pulls.token(),))),
        )
        self._agent = ReadingAgent(parts.workspaces.git, job.seconds, job.dollars)

    async def run(self) -> None:
        """Review the plan. However that ends, report the cost."""
        work = asyncio.create_task(self._review())
        review = ModelReview(self._reviewer_name, ReviewFailure.FAILED)
        try:
            while await self._report():
                await asyncio.wait([work], timeout=REPORT_INTERVAL_SECONDS)
                if work.done():
                    review = work.result()
                    await self._report(review)
                    self._tell_result(review)
                    return
            self._tell(f"The review of {self._job.item} is stopped.")
        finally:
            await cancel_and_wait(work, repeat_seconds=5)
            # This is for a review that was interrupted. The bot ignores a second end.
            with suppress(Outage, TimeoutError):
                await wait_for(self._report(review), LAST_REPORT_TIMEOUT_SECONDS)

    async def _report(self, review: ModelReview | None = None) -> bool:
        """Tell the bot what the review has used, and return whether it may go on. This waits out an outage."""
        report = ReportPlanReview(
            profile=self._parts.profile.name,
            name=self._name,
            seconds=self._agent.seconds_used,
            dollars=self._agent.dollars_to_charge,
            review=review,
        )
        may_go_on = await self._parts.bot.call_if_offered(REPORT_PLAN_REVIEW, report)
        return bool(may_go_on)

    async def _review(self) -> ModelReview:
        """Return the review with verified places, or why there is none."""
        reviewer = self._reviewer_name
        plan = self._job.item
        self._tell(f"{reviewer} compares the pull requests with the plan {plan}.")
        answer_file = name_answer_file()
        try:
            await self._checkouts.fill(self._launch_job.secrets.mask)
            review = await ask_until_valid(
                self._agent,
                self._launch_job,
                task=render_plan_prompt(self._job, self._parts.profile, answer_file),
                answer_file=answer_file,
                criteria=(),
                count_lines=self._checkouts.count_lines,
            )
        except (NotReviewed, Misconfigured, Outage, UserMistake, OSError) as error:
            self._tell(f"{reviewer} has not reviewed the plan {plan}: {error}")
            return ModelReview(reviewer, error.failure if isinstance(error, NotReviewed) else ReviewFailure.FAILED)
        return review

    def _tell_result(self, review: ModelReview) -> None:
        if review.failure:
            return
        plan = self._job.item
        found = f"something worth a look: see `ecos plan {plan}`" if review.findings else "nothing"
        self._tell(f"{review.profile} has reviewed the plan {plan}, and found {found}.")

    def _tell(self, words: str) -> None:
        detail = self._launch_job.secrets.mask(words)
        add_to_log(self._launch_job.log, f"=== {detail}")
        self._parts.report(RunnerEvent(event="notice", detail=detail))
