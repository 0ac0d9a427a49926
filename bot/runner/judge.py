"""Sets a workspace up, and checks, tests and publishes the work in it."""

import time
from contextlib import AsyncExitStack

from bot.errors import Outage
from bot.record.clients import AttemptEnding
from bot.runner.agents import supervise
from bot.runner.agents.log import TAIL, add_to_log
from bot.runner.blame.owner import Blame
from bot.runner.claim import Claim
from bot.runner.delivery import Evidence, deliver, describe_delivery, write_commit_message
from bot.runner.folder import Stage
from bot.runner.git.changes import Changes
from bot.runner.git.obstacles import Refused
from bot.runner.git.workspace import Workspace
from bot.runner.parts import Parts
from bot.runner.prompt import Entry
from bot.runner.result import Result
from bot.runner.siblings import Siblings

PUSHES = 3
"""How often work is tested and a push is tried while people change the branch."""
LONG_PUSH_SECONDS = 60
"""After a longer push the machine may have slept, so the issue is checked again before its pull request is opened."""
JOINT_PUSHES = 20
"""The same on a plan's branch, to which other machines push too."""


class Judge:
    """For the attempt of ``claim``."""

    def __init__(self, parts: Parts, claim: Claim, blame: Blame) -> None:
        self._parts = parts
        self._claim = claim
        self._blame = blame
        self._job = claim.job
        self._files = parts.folder.issue(claim.job.item)
        self._siblings = Siblings(parts, claim.job.repository)

    async def set_up(self, workspace: Workspace) -> Result | None:
        """Place the siblings, and run the set-up command if it is due. Returns a result if that fails."""
        await workspace.place_siblings(await self._siblings.fetch(workspace.issues))
        if not workspace.needs_setup or not self._parts.profile.setup_for(self._job.repository):
            return None
        self._claim.activity = "setting up"
        await workspace.begin_set_up()
        ended = await supervise.run_setup(self._parts.launch(self._job, workspace))
        if ended.kind == "exited":
            await workspace.set_up_done()
            return None
        await workspace.undo_set_up()
        fault = await self._blame.judge_set_up(workspace, ended)
        return fault or Result(AttemptEnding.TESTS_FAILED, ended.detail, ended.output)

    async def judge_work(
        self,
        workspace: Workspace,
        context: Entry,
        collected: Changes | None = None,
        *,
        passed_before: bool = False,
        may_merge: bool = True,
    ) -> Result:
        """Check, test and publish the work.

        ``passed_before``: it needs no agent, and may be on GitHub already. ``may_merge``: a repair that changed
        nothing publishes a clean merge of a newer base.
        """
        stage: Stage = "push" if passed_before else "judge"
        async with AsyncExitStack() as turn:
            if self._job.joint:
                self._claim.begin_stage(stage, "waiting")
                await turn.enter_async_context(workspace.joining(self._job.joint.branch))
            try:
                for _ in range(JOINT_PUSHES if self._job.joint else PUSHES):
                    self._claim.begin_stage(stage, "testing")
                    changes = collected or await workspace.collect()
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
            except Refused as refusal:
                self._claim.is_publishing = False
                await self._claim.check()
                return Result(AttemptEnding.REFUSED, str(refusal))
        raise Outage(f"cannot push {workspace.branch}: it changes on GitHub all the time")

    async def _judge_changes(
        self,
        workspace: Workspace,
        context: Entry,
        changes: Changes,
        *,
        passed_before: bool,
        may_merge: bool,
    ) -> Result | None:
        """Returns ``None`` if the work was carried over to a newer tip, and must be judged again."""
        job = self._job
        self._claim.kept_in = str(workspace.path) if changes.edited or changes.findings else ""
        workspace.refuse_findings(changes)
        is_idle = bool(job.turn) and not (changes.edited or passed_before)
        has_work = bool(changes.files)
        if job.joint and not job.turn:
            # The files on the plan's branch may all be those of other issues.
            has_work = changes.edited or job.number in workspace.joined
        if not has_work or (is_idle and not (may_merge and workspace.merges_base)):
            await self._claim.check()  # it may have asked a question
            return self._report_no_change()
        if job.joint and await workspace.follow_branch():
            return None
        if failure := await self.set_up(workspace):
            return failure
        evidence = await self._gather_evidence(workspace)
        if failure := await self._test(workspace):
            return failure
        if self._needs_only_tests(changes):
            detail = (
                f"{job.repository}#{job.pull_request} needs no change for its changed dependency"
            )
            return Result(AttemptEnding.PULL_REQUEST, detail, pull_request=job.pull_request)
        result = await self._publish(workspace, changes, context, evidence)
        return result and result._replace(broke_off=result.broke_off or is_idle)

    def _needs_only_tests(self, changes: Changes) -> bool:
        """Tell whether only a dependency has changed, and no agent has worked since the last report."""
        has_agent_worked = changes.edited or bool(self._files.read().text_digest)
        return self._job.needs_repair == ("dependency-changed",) and not has_agent_worked

    def _report_no_change(self) -> Result:
        """Pass on the agent's summary, which may say why, to the log and to the next prompt."""
        summary = self._parts.find_summary(self._job).read_text(self._job.turn)
        summary = self._parts.secrets(self._job).mask(summary)[:TAIL]
        if summary:
            add_to_log(self._files.log, f"--- its summary:\n{summary}")
        return Result(AttemptEnding.NO_CHANGE, "nothing was changed", summary)

    async def _gather_evidence(self, workspace: Workspace) -> Evidence:
        return Evidence(
            broke_off=self._files.read().broke_off,
            ignored=await workspace.find_ignored_sources(),
            template="" if self._job.turn else await workspace.read_template(),
        )

    async def _test(self, workspace: Workspace) -> Result | None:
        """Run the tests, if there are any. Returns a result if they fail."""
        if not self._parts.profile.test_for(self._job.repository):
            return None
        async with workspace.testing():
            ended = await supervise.run_tests(self._parts.launch(self._job, workspace))
        if ended.kind == "exited":
            return None
        await self._claim.check()
        fault = await self._blame.judge_tests(workspace, ended)
        return fault or Result(AttemptEnding.TESTS_FAILED, ended.detail, ended.output)

    async def _publish(
        self, workspace: Workspace, changes: Changes, context: Entry, evidence: Evidence
    ) -> Result | None:
        """Push, and open the pull request. Returns ``None`` if the branch has changed, so that the tests are stale."""
        self._claim.begin_stage("push", "pushing")
        await self._claim.check()
        self._claim.is_publishing = True  # From here on, stop() lets the push finish.
        checked_at = time.time()
        if not await workspace.publish(changes, write_commit_message(self._parts, self._job)):
            self._claim.is_publishing = False
            return None
        if time.time() - checked_at > LONG_PUSH_SECONDS:
            self._claim.is_publishing = False
            await self._claim.check()
            self._claim.is_publishing = True
        pull = await deliver(self._parts, self._job, workspace, context, evidence)
        detail = f"{'opened' if pull.created else 'updated'} {self._job.repository}#{pull.number}"
        if evidence.broke_off:
            detail += ", although the agent broke off"
        return Result(
            AttemptEnding.PULL_REQUEST,
            detail,
            pull_request=pull.number,
            broke_off=evidence.broke_off,
            delivered=describe_delivery(self._parts, self._job, workspace),
        )
