"""Lets the reviewer compare the pull requests of a joint run with its plan, and reports the findings."""

import asyncio
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.runs.plan_review.arguments import PlanReviewJob
from bot.record.proof import ModelReview, ReviewFailure
from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.attempt.reviewing.asking import ask_until_valid, name_answer_file
from bot.runner.attempt.reviewing.booking import NotReviewed
from bot.runner.blame.trial import prepare_trial
from bot.runner.jobs.plan_review.checkouts import PlanCheckouts
from bot.runner.jobs.plan_review.prompt import render_plan_prompt
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.reading.agent import ReadingAgent
from bot.system.files import remove_tree


async def run_job(session: JobSession) -> None:
    """Review the plan, and remove the checkouts. Raises Outage and OSError."""
    parts = session.parts
    if (reviewer := parts.profile.reviewer_profile) is None:
        raise Misconfigured(f"{parts.profile.name} no longer has a reviewer")
    files = parts.folder.get_plan_review_files(parts.profile.name)
    async with session.use_files(files):
        launch_job = _build_launch_job(parts, reviewer, files.scratch)
        await _clean_up(launch_job)
        try:
            await _PlanReviewExecutor(session, session.read_order(PlanReviewJob), launch_job).run()
        finally:
            await _clean_up(launch_job)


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
        with suppress(launch.CannotStart, OSError):  # The next review tries again.
            await supervise.end_leftover_processes(launch_job)
            await supervise.end_leftover_processes(prepare_trial(launch_job))
            await asyncio.to_thread(remove_tree, launch_job.folder)


class _PlanReviewExecutor:
    """Runs one review, which the bot has booked."""

    def __init__(self, session: JobSession, job: PlanReviewJob, launch_job: launch.LaunchJob) -> None:
        self._session = session
        self._parts = parts = session.parts
        self._job = job
        self._reviewer_name = launch_job.profile.name
        # Each review has a new folder, since Windows may refuse to delete the last one.
        self._checkouts = PlanCheckouts(parts, job, launch_job.folder / session.job.lease[:6])
        self._launch_job = replace(
            launch_job,
            workspace=self._checkouts.scratch.workspace,
            clone=self._checkouts.scratch.empty_folder,
            log=parts.folder.get_issue_files(job.item).log,
            tokens=tuple(launch.list_secret_values(parts.profile, parts.environment, (parts.pulls.token(),))),
        )
        self._agent = ReadingAgent(parts.workspaces.git, session.job.seconds, session.job.dollars)
        session.count_agent(self._agent)

    async def run(self) -> None:
        try:
            review = await self._review()
        except asyncio.CancelledError:
            self._tell(f"The review of {self._job.item} is stopped.")
            raise
        if await self._session.report(review):
            self._tell_result(review)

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
