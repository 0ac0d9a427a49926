"""Sets a workspace up, and checks, tests and publishes the work in it."""

import time
from contextlib import AsyncExitStack

from bot.errors import Outage
from bot.features.claims.tools.arguments import ContextReport
from bot.record.clients import AgentAttemptEnding
from bot.runner.agents import supervise
from bot.runner.agents.log import TAIL_CHARACTERS, add_to_log
from bot.runner.blame.failure_judge import FailureJudge
from bot.runner.claim import AttemptClaim
from bot.runner.delivery import (
    WorkEvidence,
    build_commit_message,
    describe_delivery,
    open_or_update_pull,
)
from bot.runner.folder import Stage
from bot.runner.git.changes import CheckedChanges
from bot.runner.git.push_errors import ContentRefused
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner.siblings import SiblingFetcher

MAX_PUSH_TRIES = 3
"""How often the work is tested and a push is tried while people keep changing the branch."""
LONG_PUSH_SECONDS = 60
"""After a longer push the machine may have slept, so the issue is checked again before its pull request is opened."""
MAX_JOINT_PUSH_TRIES = 20
"""How often the work is tested and a push is tried on a plan's branch, to which other machines push too."""


class WorkJudge:
    """Sets up the workspace of one attempt, and checks, tests and publishes the work in it."""

    def __init__(self, parts: RunnerParts, claim: AttemptClaim, blame: FailureJudge) -> None:
        self._parts = parts
        self._claim = claim
        self._blame = blame
        self._job = claim.job
        self._files = parts.folder.get_issue_files(claim.job.item)
        self._siblings = SiblingFetcher(parts, claim.job.repository)

    async def set_up_workspace(self, workspace: Workspace) -> AttemptResult | None:
        """Place the sibling repositories, and run the set-up command if it is due. Return a result only if
        that fails.
        """
        await workspace.place_siblings(await self._siblings.fetch(workspace.issues))
        if not workspace.needs_setup or not self._parts.profile.setup_commands_for(
            self._job.repository
        ):
            return None
        self._claim.activity = "setting up"
        await workspace.begin_set_up()
        setup_exit = await supervise.run_setup(self._parts.build_launch_job(self._job, workspace))
        if setup_exit.kind == "exited":
            await workspace.finish_set_up()
            return None
        await workspace.undo_set_up()
        fault = await self._blame.judge_set_up(workspace, setup_exit)
        return fault or AttemptResult(
            AgentAttemptEnding.TESTS_FAILED, setup_exit.detail, setup_exit.output
        )

    async def judge_work(
        self,
        workspace: Workspace,
        context: ContextReport,
        collected: CheckedChanges | None = None,
        *,
        passed_before: bool = False,
        may_merge: bool = True,
    ) -> AttemptResult:
        """Check, test and publish the work, and start over if the branch changes on GitHub meanwhile.

        ``passed_before`` means that the work needs no agent, and may be on GitHub already. With
        ``may_merge``, a repair that changed nothing publishes a clean merge of a newer base.
        """
        stage: Stage = "push" if passed_before else "judge"
        async with AsyncExitStack() as branch_lock:
            if self._job.joint:
                self._claim.begin_stage(stage, "waiting")
                await branch_lock.enter_async_context(
                    workspace.lock_plan_branch(self._job.joint.branch)
                )
            try:
                for _ in range(MAX_JOINT_PUSH_TRIES if self._job.joint else MAX_PUSH_TRIES):
                    self._claim.begin_stage(stage, "testing")
                    changes = collected or await workspace.collect_changes()
                    collected = None
                    result = await self._judge_changes(
                        workspace,
                        context,
                        changes,
                        passed_before=passed_before,
                        may_merge=may_merge,
                    )
                    if result:
                        return result
            except ContentRefused as refusal:
                self._claim.is_publishing = False
                await self._claim.ensure_still_valid()
                return AttemptResult(AgentAttemptEnding.REFUSED, str(refusal))
        raise Outage(f"cannot push {workspace.branch}: it changes on GitHub all the time")

    async def _judge_changes(
        self,
        workspace: Workspace,
        context: ContextReport,
        changes: CheckedChanges,
        *,
        passed_before: bool,
        may_merge: bool,
    ) -> AttemptResult | None:
        """Check, test and publish ``changes`` once, and return the result.

        Return None if the work was carried over to a newer tip of the branch, and must be judged again.
        """
        job = self._job
        self._claim.unpublished_work_path = (
            str(workspace.path) if changes.edited or changes.findings else ""
        )
        workspace.raise_for_findings(changes)
        is_idle = bool(job.turn) and not (changes.edited or passed_before)
        has_work = bool(changes.files)
        if job.joint and not job.turn:
            # The files on the plan's branch may all be those of other issues.
            has_work = changes.edited or job.number in workspace.joined_issues
        if not has_work or (is_idle and not (may_merge and workspace.merges_base)):
            await self._claim.ensure_still_valid()  # it may have asked a question
            return self._report_no_change()
        if job.joint and await workspace.rebase_onto_newest_tip():
            return None
        if failure := await self.set_up_workspace(workspace):
            return failure
        evidence = await self._gather_evidence(workspace)
        if failure := await self._run_tests(workspace):
            return failure
        if self._needs_only_tests(changes):
            detail = (
                f"{job.repository}#{job.pull_request} needs no change for its changed dependency"
            )
            return AttemptResult(
                AgentAttemptEnding.PULL_REQUEST, detail, pull_request=job.pull_request
            )
        result = await self._publish(workspace, changes, context, evidence)
        return result and result._replace(broke_off=result.broke_off or is_idle)

    def _needs_only_tests(self, changes: CheckedChanges) -> bool:
        """Return whether only a dependency has changed, and no agent has worked since the last report."""
        has_agent_worked = changes.edited or bool(self._files.read_saved_attempt().text_digest)
        return self._job.needs_repair == ("dependency-changed",) and not has_agent_worked

    def _report_no_change(self) -> AttemptResult:
        """Return the result for an agent that changed nothing.

        The agent's summary, which may say why, is passed on to the log and to the next prompt.
        """
        summary = self._parts.get_agent_summary(self._job).read_text(self._job.turn)
        summary = self._parts.gather_secrets(self._job).mask(summary)[:TAIL_CHARACTERS]
        if summary:
            add_to_log(self._files.log, f"--- its summary:\n{summary}")
        return AttemptResult(AgentAttemptEnding.NO_CHANGE, "nothing was changed", summary)

    async def _gather_evidence(self, workspace: Workspace) -> WorkEvidence:
        return WorkEvidence(
            broke_off=self._files.read_saved_attempt().broke_off,
            ignored=await workspace.find_ignored_sources(),
            template="" if self._job.turn else await workspace.read_pull_template(),
        )

    async def _run_tests(self, workspace: Workspace) -> AttemptResult | None:
        """Run the tests, if there are any. Return a result only if they fail."""
        if not self._parts.profile.test_commands_for(self._job.repository):
            return None
        async with workspace.discard_test_writes():
            test_exit = await supervise.run_tests(
                self._parts.build_launch_job(self._job, workspace)
            )
        if test_exit.kind == "exited":
            return None
        await self._claim.ensure_still_valid()
        fault = await self._blame.judge_tests(workspace, test_exit)
        return fault or AttemptResult(
            AgentAttemptEnding.TESTS_FAILED, test_exit.detail, test_exit.output
        )

    async def _publish(
        self,
        workspace: Workspace,
        changes: CheckedChanges,
        context: ContextReport,
        evidence: WorkEvidence,
    ) -> AttemptResult | None:
        """Push the changes, and open or update the pull request.

        Return None if the branch has changed on GitHub, since the test results are stale then.
        """
        self._claim.begin_stage("push", "pushing")
        await self._claim.ensure_still_valid()
        self._claim.is_publishing = True  # From here on, stop() lets the push finish.
        checked_at = time.time()
        if not await workspace.publish(changes, build_commit_message(self._parts, self._job)):
            self._claim.is_publishing = False
            return None
        if time.time() - checked_at > LONG_PUSH_SECONDS:
            self._claim.is_publishing = False
            await self._claim.ensure_still_valid()
            self._claim.is_publishing = True
        pull = await open_or_update_pull(self._parts, self._job, workspace, context, evidence)
        detail = f"{'opened' if pull.created else 'updated'} {self._job.repository}#{pull.number}"
        if evidence.broke_off:
            detail += ", although the agent broke off"
        return AttemptResult(
            AgentAttemptEnding.PULL_REQUEST,
            detail,
            pull_request=pull.number,
            broke_off=evidence.broke_off,
            delivered=describe_delivery(self._parts, self._job, workspace),
        )
