"""Decides whose failure an attempt is.

If the agent fails on a trivial task in the same way, the failure is the profile's. If set-up or tests fail on the base
in the same way, it is the repository's. Any other failure is the work's, and uses an attempt of the issue.
"""

from dataclasses import replace
from functools import partial

from bot.features.claims.runs.arguments import Job
from bot.record.clients import AttemptEnding
from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.blame.agent import AgentFailures, FailedAttempt
from bot.runner.blame.base import try_base
from bot.runner.blame.likeness import (
    Failure,
    describe_agent_failure,
    describe_failure,
    is_contained,
    keep_stable_lines,
)
from bot.runner.blame.trial import prepare_trial, run_trial
from bot.runner.git.base_copy import Base
from bot.runner.git.workspace import Workspace
from bot.runner.parts import Parts
from bot.runner.result import Result


class Blame:
    """For one attempt. Each method returns a result if the failure is not the work's, and else ``None``."""

    def __init__(self, parts: Parts, job: Job, trial_progress: supervise.Progress) -> None:
        self._parts = parts
        self._job = job
        file = parts.folder.locate_failures(parts.profile.name)
        self._failures = AgentFailures(file, parts.workspaces.git)
        self._known_outage = self._failures.find_outage()
        self._trial_progress = trial_progress

    async def judge_agent(
        self, job: launch.Job, ended: supervise.Ending, *, did_work: bool, is_decisive: bool
    ) -> Result | None:
        """Call it after each agent. ``job`` has what is left of the attempt's time and money."""
        item = self._job.item
        trial = partial(self._run_trial, job)
        if did_work and ended.kind == "exited":
            await self._failures.note_work(item, self._known_outage, trial)
            return None
        attempt = FailedAttempt(item, self._job.token, describe_agent_failure(ended, job))
        tokens = await self._failures.blame_profile(
            attempt, trial, did_work=did_work, is_decisive=is_decisive
        )
        if not tokens:
            return None
        detail = f"{ended.detail}, and does no better on a trivial task, so this does not count"
        return Result(AttemptEnding.AGENT_FAILED, detail, give_back=tuple(tokens))

    async def _run_trial(self, job: launch.Job, item: str) -> Failure | None:
        is_spent = any(left is not None and left <= 0 for left in (job.minutes, job.dollars))
        if is_spent or self._job.is_last_today:
            return None
        add_to_log(job.log, "=== a trivial task, to see whether the agent can work at all")
        trial = replace(prepare_trial(job), variables={**job.variables, "ECOS_ITEM": item})
        return await run_trial(trial, self._parts.workspaces.git, self._trial_progress)

    async def judge_set_up(self, workspace: Workspace, ended: supervise.Ending) -> Result | None:
        if self._job.despite_base:
            return None
        if workspace.commit == workspace.base_commit and not self._job.joint:  # It ran on the base.
            detail = f"{ended.detail} on {workspace.base}, so this does not count"
            return Result(AttemptEnding.SETUP_FAILED, detail, base=self._find_base(workspace))
        return await self._compare_with_base(workspace, ended, with_tests=False)

    async def judge_tests(self, workspace: Workspace, ended: supervise.Ending) -> Result | None:
        if self._job.despite_base or self._parts.profile.tests_first:
            return None
        return await self._compare_with_base(workspace, ended, with_tests=True)

    async def _compare_with_base(
        self, workspace: Workspace, ended: supervise.Ending, *, with_tests: bool
    ) -> Result | None:
        job = self._parts.launch(self._job, workspace)
        base = self._find_base(workspace)
        found = await try_base(self._parts, base, job.log, with_tests=with_tests)
        if found is None:
            return None
        on_work = describe_failure(ended, job)
        if not is_contained(found.failure, on_work):
            # The output may differ with each run, as a random path does. A second run shows which lines do.
            again = await try_base(self._parts, base, job.log, with_tests=with_tests)
            if not again or not is_contained(
                keep_stable_lines(found.failure, again.failure), on_work
            ):
                add_to_log(job.log, f"=== {base.branch} fails too, but in another way")
                return None
        detail = f"{ended.detail}, as it does on {base.branch} without the agent's changes, so this does not count"
        return Result(AttemptEnding(found.stage), detail, base=base)

    def _find_base(self, workspace: Workspace) -> Base:
        return Base(
            self._job.repository,
            workspace.remote,
            workspace.base,
            workspace.base_commit,
            workspace.issues,
        )
