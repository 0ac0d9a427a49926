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
from bot.runner.blame.base import describe_failed_command, explain_fault, run_checks_on_base
from bot.runner.blame.failure_comparison import (
    FailureSignature,
    build_agent_failure_signature,
    build_failure_signature,
    contains_base_failure,
    keep_stable_lines,
)
from bot.runner.blame.trial import prepare_trial, run_trial
from bot.runner.commit_tests import CommandFailure
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult


class FailureJudge:
    """Decides what is to blame for the failures of one attempt.

    Each method returns the attempt's result if the work is not to blame, and otherwise ``None``.
    """

    def __init__(self, parts: RunnerParts, job: RunnerJob, trial_progress: supervise.ProgramProgress) -> None:
        self._parts = parts
        self._job = job
        self._log = parts.folder.get_issue_files(job.item).log
        file = parts.folder.get_failures_path(parts.profile.name)
        self._failures = AgentFailures(file, parts.workspaces.git)
        self._known_outage = self._failures.find_outage()
        self._trial_progress = trial_progress

    async def judge_agent(
        self, job: launch.LaunchJob, ending: supervise.ProgramEnding, *, did_work: bool, is_decisive: bool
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
        tokens = await self._failures.blame_profile(attempt, trial, did_work=did_work, is_decisive=is_decisive)
        if not tokens:
            return None
        detail = f"{ending.detail}, and does no better on a trivial task, so this uses up no attempt"
        return AttemptResult(AgentAttemptEnding.AGENT_FAILED, detail, give_back=tuple(tokens))

    def _may_run_trial(self, job: launch.LaunchJob) -> bool:
        """Return whether ``job`` has time and money left for a trial, and this is not the day's last attempt."""
        is_spent = any(remainder is not None and remainder <= 0 for remainder in (job.minutes, job.dollars))
        return not (is_spent or self._job.is_last_today)

    async def _run_trial(self, job: launch.LaunchJob, item: str) -> FailureSignature | None:
        """Give the agent the trivial task, and return its failure, or ``None`` if it passes."""
        add_to_log(job.log, "=== a trivial task, to see whether the agent can work at all")
        trial = replace(prepare_trial(job), variables={**job.variables, "ECOS_ITEM": item})
        return await run_trial(trial, self._parts.workspaces.git, self._trial_progress)

    async def judge_set_up(self, workspace: Workspace, failure: CommandFailure) -> AttemptResult | None:
        """Return a result that does not count against the issue if the failed set-up also fails on the base."""
        if self._job.despite_base:
            return None
        base = replace(self.get_base(workspace), with_stand_ins=failure.is_link)
        has_unmerged_work = self._job.joint or failure.job.link.commands
        if workspace.commit == base.commit and not has_unmerged_work:  # It ran on the base.
            detail = f"{explain_fault(failure)} on {base.branch}, so this uses up no attempt"
            return _blame_repository(detail, base, failure)
        base_failure = await run_checks_on_base(self._parts, base, self._log, with_tests=False)
        return await self._compare_with_base(base, failure, base_failure) if base_failure else None

    async def test_base(self, workspace: Workspace) -> CommandFailure | None:
        """Run set-up and tests on the base of the work, and return how they fail, if they do."""
        base = self.get_base(workspace)
        return await run_checks_on_base(self._parts, base, self._log, with_tests=True)

    async def judge_tests(
        self, workspace: Workspace, failure: CommandFailure, base_failure: CommandFailure
    ) -> AttemptResult | None:
        """Return a result that does not count against the issue if the tests fail as those of the base do."""
        if self._job.despite_base or self._parts.profile.tests_first:
            return None
        return await self._compare_with_base(self.get_base(workspace), failure, base_failure)

    async def _compare_with_base(
        self, base: BaseCommit, failure: CommandFailure, base_failure: CommandFailure
    ) -> AttemptResult | None:
        """Return a result if the work has failed in the same way as the base."""
        on_work = build_failure_signature(failure.ending, failure.job)
        on_base = build_failure_signature(base_failure.ending, base_failure.job)
        if not contains_base_failure(on_base, on_work):
            # The output may differ with each run, as a random path does. A second run shows which lines do.
            second = await run_checks_on_base(self._parts, base, self._log, with_tests=not failure.is_set_up)
            if not second or not contains_base_failure(
                keep_stable_lines(on_base, build_failure_signature(second.ending, second.job)), on_work
            ):
                add_to_log(self._log, f"=== {base.branch} fails too, but in another way")
                return None
        failed = explain_fault(failure) if failure.is_set_up else failure.ending.detail
        detail = f"{failed}, as it does on {base.branch} without the agent's changes, so this uses up no attempt"
        return _blame_repository(detail, base, base_failure)

    def get_base(self, workspace: Workspace) -> BaseCommit:
        return BaseCommit(
            self._job.repository, workspace.remote, workspace.base, workspace.base_commit, workspace.issues
        )


def _blame_repository(detail: str, base: BaseCommit, failure: CommandFailure) -> AttemptResult:
    if not failure.is_set_up:
        return AttemptResult(AgentAttemptEnding.BASE_FAILED, detail, base=base)
    failed_command = describe_failed_command(failure)
    return AttemptResult(AgentAttemptEnding.SETUP_FAILED, detail, base=base, failed_command=failed_command)
