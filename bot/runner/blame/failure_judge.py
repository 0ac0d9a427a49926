"""Decides whether the profile, the repository or the work is to blame for a failed attempt.

If the agent fails on a trivial task in the same way, the profile is to blame. If set-up or tests fail on the
base in the same way, the repository is. Any other failure is blamed on the work, and uses up an attempt of
the issue.
"""

from dataclasses import replace
from functools import partial

from bot.features.runs.arguments import RunnerJob
from bot.record.clients import AgentAttemptEnding
from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.blame.agent import AgentFailures, FailedAttempt
from bot.runner.blame.base import run_checks_on_base
from bot.runner.blame.failure_comparison import (
    FailureSignature,
    build_agent_failure_signature,
    build_failure_signature,
    contains_base_failure,
    keep_stable_lines,
)
from bot.runner.blame.trial import prepare_trial, run_trial
from bot.runner.git.base_copy import BaseCommit
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult


class FailureJudge:
    """Decides what is to blame for the failures of one attempt.

    Each method returns the attempt's result if the work is not to blame, and otherwise ``None``.
    """

    def __init__(
        self, parts: RunnerParts, job: RunnerJob, trial_progress: supervise.ProgramProgress
    ) -> None:
        self._parts = parts
        self._job = job
        file = parts.folder.get_failures_path(parts.profile.name)
        self._failures = AgentFailures(file, parts.workspaces.git)
        self._known_outage = self._failures.find_outage()
        self._trial_progress = trial_progress

    async def judge_agent(
        self,
        job: launch.LaunchJob,
        ending: supervise.ProgramEnding,
        *,
        did_work: bool,
        is_decisive: bool,
    ) -> AttemptResult | None:
        """Return a result that does not count against the issue if the agent failed because of its profile.

        Call this after each run of the agent. ``job`` has what is left of the attempt's time and money.
        """
        item = self._job.item
        trial = partial(self._run_trial, job) if self._may_run_trial(job) else None
        if did_work and ending.kind == "exited":
            await self._failures.record_success(item, self._known_outage, trial)
            return None
        attempt = FailedAttempt(item, self._job.token, build_agent_failure_signature(ending, job))
        tokens = await self._failures.blame_profile(
            attempt, trial, did_work=did_work, is_decisive=is_decisive
        )
        if not tokens:
            return None
        detail = (
            f"{ending.detail}, and does no better on a trivial task, so this uses up no attempt"
        )
        return AttemptResult(AgentAttemptEnding.AGENT_FAILED, detail, give_back=tuple(tokens))

    def _may_run_trial(self, job: launch.LaunchJob) -> bool:
        """Return whether ``job`` has time and money left for a trial, and this is not the day's last attempt."""
        is_spent = any(
            remainder is not None and remainder <= 0 for remainder in (job.minutes, job.dollars)
        )
        return not (is_spent or self._job.is_last_today)

    async def _run_trial(self, job: launch.LaunchJob, item: str) -> FailureSignature | None:
        """Give the agent the trivial task, and return its failure, or ``None`` if it passes."""
        add_to_log(job.log, "=== a trivial task, to see whether the agent can work at all")
        trial = replace(prepare_trial(job), variables={**job.variables, "ECOS_ITEM": item})
        return await run_trial(trial, self._parts.workspaces.git, self._trial_progress)

    async def judge_set_up(
        self, workspace: Workspace, ending: supervise.ProgramEnding
    ) -> AttemptResult | None:
        """Return a result that does not count against the issue if the failed set-up also fails on the base."""
        if self._job.despite_base:
            return None
        if workspace.commit == workspace.base_commit and not self._job.joint:  # It ran on the base.
            detail = f"{ending.detail} on {workspace.base}, so this uses up no attempt"
            return AttemptResult(
                AgentAttemptEnding.SETUP_FAILED, detail, base=self._get_base(workspace)
            )
        return await self._compare_with_base(workspace, ending, with_tests=False)

    async def judge_tests(
        self, workspace: Workspace, ending: supervise.ProgramEnding
    ) -> AttemptResult | None:
        """Return a result that does not count against the issue if the failed tests also fail on the base."""
        if self._job.despite_base or self._parts.profile.tests_first:
            return None
        return await self._compare_with_base(workspace, ending, with_tests=True)

    async def _compare_with_base(
        self, workspace: Workspace, ending: supervise.ProgramEnding, *, with_tests: bool
    ) -> AttemptResult | None:
        """Run the same commands on the base, and return a result if they fail there in the same way."""
        job = self._parts.build_launch_job(self._job, workspace)
        base = self._get_base(workspace)
        base_failure = await run_checks_on_base(self._parts, base, job.log, with_tests=with_tests)
        if base_failure is None:
            return None
        on_work = build_failure_signature(ending, job)
        if not contains_base_failure(base_failure.failure, on_work):
            # The output may differ with each run, as a random path does. A second run shows which lines do.
            second_failure = await run_checks_on_base(
                self._parts, base, job.log, with_tests=with_tests
            )
            if not second_failure or not contains_base_failure(
                keep_stable_lines(base_failure.failure, second_failure.failure), on_work
            ):
                add_to_log(job.log, f"=== {base.branch} fails too, but in another way")
                return None
        detail = f"{ending.detail}, as it does on {base.branch} without the agent's changes, so this uses up no attempt"
        return AttemptResult(AgentAttemptEnding(base_failure.stage), detail, base=base)

    def _get_base(self, workspace: Workspace) -> BaseCommit:
        return BaseCommit(
            self._job.repository,
            workspace.remote,
            workspace.base,
            workspace.base_commit,
            workspace.issues,
        )
