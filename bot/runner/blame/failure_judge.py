"""Decides whether the profile, the repository or the work is to blame for a failed attempt.

If the agent fails on a trivial task in the same way, the profile is to blame. If the set-up fails on the
base too, or nothing can be compared with the base, the repository is. Any other failure is blamed on the work, and
uses up an attempt of the issue.
"""

import time
from collections.abc import Sequence
from copy import replace
from functools import partial

from bot.record.clients import AgentAttemptEnding
from bot.record.proof import MAX_COMMAND_CHARS
from bot.runner.agents import launch
from bot.runner.agents.log import add_to_log
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.blame.agent import AgentFailures, FailedAttempt
from bot.runner.blame.agent_errors import FailureSignature, build_agent_failure_signature
from bot.runner.blame.probe import prepare_probe, run_probe
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.local_files import LocalFiles
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.siblings import Sibling
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner.testing.baselines import prepare_base
from bot.runner.testing.env_examples import list_unlisted_env_files
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.wording import explain_failed_run, explain_set_up_failure
from bot.runner_api.pins import FailedCommand
from bot.runner_api.runs import AttemptSpec
from bot.toolchains.toolchain import ProjectFiles


class FailureJudge:
    """Decides what is to blame for the failures of one attempt.

    Each method returns the attempt's result if the work is not to blame, and otherwise ``None``.
    """

    def __init__(self, parts: RunnerParts, spec: AttemptSpec, probe_progress: ProgramProgress) -> None:
        self._parts = parts
        self._spec = spec
        self._log = parts.folder.get_issue_files(spec.item).log
        file = parts.folder.get_failures_path(parts.profile.name)
        self._failures = AgentFailures(file, parts.workspaces.git)
        self._known_outage = self._failures.find_outage()
        self._probe_progress = probe_progress
        self._local_files = LocalFiles()

    async def judge_agent(
        self, launch_spec: launch.LaunchSpec, ending: ProgramEnding, *, did_work: bool, is_decisive: bool
    ) -> AttemptResult | None:
        """Return a result that does not count against the issue if the agent failed because of its profile.

        Call this after each run of the agent. ``launch_spec`` has what is left of the attempt's time and money.
        """
        item = self._spec.item
        probe = partial(self._run_probe, launch_spec) if self._may_run_probe(launch_spec) else None
        if did_work and ending.kind == "exited":
            await self._failures.record_success(item, self._known_outage, probe)
            return None
        attempt = FailedAttempt(item, self._spec.token, build_agent_failure_signature(ending, launch_spec))
        tokens = await self._failures.blame_profile(attempt, probe, did_work=did_work, is_decisive=is_decisive)
        if not tokens:
            return None
        detail = f"{ending.detail}, and does no better on a trivial task, so this uses up no attempt"
        return AttemptResult(AgentAttemptEnding.AGENT_FAILED, detail, give_back=tuple(tokens))

    def _may_run_probe(self, launch_spec: launch.LaunchSpec) -> bool:
        """Return whether time and money are left for a probe, and this is not the day's last attempt."""
        is_spent = any(
            remainder is not None and remainder <= 0 for remainder in (launch_spec.minutes, launch_spec.dollars)
        )
        return not (is_spent or self._spec.is_last_today)

    async def _run_probe(self, launch_spec: launch.LaunchSpec, item: str) -> FailureSignature | None:
        """Give the agent the trivial task, and return its failure, or ``None`` if it passes."""
        add_to_log(launch_spec.log, "=== a trivial task, to see whether the agent can work at all")
        probe = replace(prepare_probe(launch_spec), variables={**launch_spec.variables, "ECOS_ITEM": item})
        return await run_probe(probe, self._parts.workspaces.git, self._probe_progress)

    async def judge_set_up(
        self, workspace: Workspace, failure: SetUpFailure, files: ProjectFiles
    ) -> AttemptResult | None:
        """Return a result that does not count against the issue if the set-up fails on the base too.

        ``files`` are those on which it has failed.
        """
        if self._spec.despite_base:
            return None
        base = replace(self.get_base(workspace), with_unmerged_libraries=failure.is_link)
        has_unmerged_work = self._spec.joint or failure.has_unmerged_libraries
        if workspace.commit == base.commit and not has_unmerged_work:  # It ran on the base.
            return await self._blame_set_up(base, failure)
        now = time.time()
        baseline = await prepare_base(self._parts, base, self._log, with_tests=False)
        base_failure = (await baseline.run_for_work(files, not_before=now)).set_up_failure
        return await self._blame_set_up(base, base_failure) if base_failure else None

    async def judge_base_without_result(self, workspace: Workspace, base_run: SuiteRun) -> AttemptResult | None:
        """Return the result for failing work of which nothing can be compared with ``base_run``."""
        if self._spec.despite_base:
            return None
        base = self.get_base(workspace)
        if base_run.set_up_failure:
            return await self._blame_set_up(base, base_run.set_up_failure)
        first = base_run.failed_commands[0]
        cause = "" if first.missing_program else ", and names no test to compare"
        detail = f"{explain_failed_run(base_run)} on {base.branch} too{cause}, so this uses up no attempt"
        command = FailedCommand(
            command=first.label[:MAX_COMMAND_CHARS],
            missing_program=first.missing_program,
            unlisted_env_file="" if first.missing_program else await self._find_unlisted_env_file(base),
        )
        has_cause = command.missing_program or command.unlisted_env_file
        return AttemptResult(
            AgentAttemptEnding.BASE_FAILED, detail, base=base, failed_command=command if has_cause else None
        )

    async def _blame_set_up(self, base: BaseCommit, failure: SetUpFailure) -> AttemptResult:
        detail = f"{explain_set_up_failure(failure)} on {base.branch}, so this uses up no attempt"
        is_cause_known = failure.cause or failure.is_link or failure.local_file
        failed_command = FailedCommand(
            command=failure.label[:MAX_COMMAND_CHARS],
            unreadable=failure.unreadable[:200],
            is_link=failure.is_link,
            missing_program=failure.missing_program,
            local_file=failure.local_file[:MAX_COMMAND_CHARS],
            unlisted_env_file="" if is_cause_known else await self._find_unlisted_env_file(base),
        )
        return AttemptResult(AgentAttemptEnding.SETUP_FAILED, detail, base=base, failed_command=failed_command)

    async def _find_unlisted_env_file(self, base: BaseCommit) -> str:
        files = await list_unlisted_env_files(self._parts, base)
        return files[0][:MAX_COMMAND_CHARS] if files else ""

    async def choose_local_files(self, workspace: Workspace, siblings: Sequence[Sibling]) -> None:
        """Decide which local files the work and its base get from now on. Raises Outage and OSError."""
        base = await supply_local_files(self._parts, self.get_base(workspace), workspace.head_commit, siblings)
        self._local_files = base.local_files

    def get_base(self, workspace: Workspace) -> BaseCommit:
        return BaseCommit(
            self._spec.repository,
            workspace.remote,
            workspace.base,
            workspace.base_commit,
            workspace.issues,
            local_files=self._local_files,
        )
