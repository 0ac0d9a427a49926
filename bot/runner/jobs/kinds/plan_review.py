"""Lets the reviewer compare the pull requests of a shared run with its plan, and reports the findings."""

import asyncio
from copy import replace
from pathlib import Path

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.record.proof import ModelReview, ReviewFailure
from bot.runner.agents import launch
from bot.runner.agents.log import add_to_log
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.reviewing.asking import ask_until_valid, name_answer_file
from bot.runner.attempt.reviewing.booking import NotReviewed
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.push_errors import CommitsNotAllowed
from bot.runner.jobs.plan_review.checkouts import PlanCheckouts
from bot.runner.jobs.plan_review.prompt import render_plan_prompt
from bot.runner.jobs.session import JobSession
from bot.runner.local_files.supply import withhold_secret_variables
from bot.runner.parts import RunnerEvent
from bot.runner.reading.agent import ReadingAgent
from bot.runner_api.plan_reviews import PlanReviewJob


async def run_job(session: JobSession) -> None:
    """Review the plan, and remove the checkouts. Raises Outage and OSError."""
    parts = session.parts
    if (reviewer := parts.profile.reviewer_profile) is None:
        raise Misconfigured(f"{parts.profile.name} no longer has a reviewer")
    files = parts.folder.get_plan_review_files(parts.profile.name)
    async with session.use_files(files, reviewer):
        await _PlanReviewExecutor(session, session.read_input(PlanReviewJob), reviewer, files.scratch).run()


class _PlanReviewExecutor:
    """Runs one review, which the bot has booked. The reviewer gets no token, neither for ecos nor for GitHub."""

    def __init__(self, session: JobSession, job: PlanReviewJob, reviewer: AgentLaunchProfile, folder: Path) -> None:
        self._session = session
        self._parts = parts = session.parts
        self._job = job
        self._reviewer_name = reviewer.name
        # Each review has a new folder, since Windows may refuse to delete the last one.
        self._checkouts = PlanCheckouts(parts, job, folder / session.job.lease[:6])
        self._launch_spec = launch.LaunchSpec(
            profile=reviewer,
            repository="",
            workspace=self._checkouts.scratch.workspace,
            clone=self._checkouts.scratch.empty_folder,
            folder=folder,
            log=parts.folder.get_issue_files(job.item).log,
            environment=parts.environment,
            tokens=tuple(parts.gather_secrets().values),
        )
        self._agent = ReadingAgent(parts.workspaces.git, session.job.seconds, session.job.dollars)
        session.count_agent(self._agent)

    async def run(self) -> None:
        try:
            review = await self._review()
        except asyncio.CancelledError:
            self._tell(f"The review of {self._job.item} is stopped.")
            raise
        except CommitsNotAllowed:
            # The bot has noted the push, and so knows that this review only waits.
            await self._session.report(ModelReview(self._reviewer_name, ReviewFailure.FAILED))
            raise
        if await self._session.report(review):
            self._tell_result(review)

    async def _list_withheld_variables(self) -> tuple[str, ...]:
        """List the reviewer's secret variables if a checkout has another person's commits, which it might run."""
        parts = replace(self._parts, profile=self._launch_spec.profile)
        for checkout in self._job.checkouts:
            if checkout.commit:
                remote = self._checkouts.scratch.remotes[checkout.id]
                head = BaseCommit(checkout.repository, remote, remote.base_branch, checkout.commit)
                if names := (await withhold_secret_variables(parts, head)).local_files.withheld_variables:
                    return names
        return ()

    async def _review(self) -> ModelReview:
        """Return the review with verified places, or why there is none."""
        reviewer = self._reviewer_name
        plan = self._job.item
        self._tell(f"{reviewer} compares the pull requests with the plan {plan}.")
        answer_file = name_answer_file()
        try:
            await self._checkouts.fill(self._launch_spec.secrets.mask)
            review = await ask_until_valid(
                self._agent,
                replace(self._launch_spec, withheld_variables=await self._list_withheld_variables()),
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
        detail = self._launch_spec.secrets.mask(words)
        add_to_log(self._launch_spec.log, f"=== {detail}")
        self._parts.report(RunnerEvent(event="notice", detail=detail))
