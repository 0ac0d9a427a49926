"""Runs the script of an attempt. Only its exit code and its changes count, since it has no words."""

from bot.basics.vocabulary import Language
from bot.record.clients import REMARK_REASONS, AgentAttemptEnding
from bot.runner.agents import supervise
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.copying import make_copy
from bot.runner.attempt.intent import record_summary, record_task
from bot.runner.attempt.judge import WorkJudge
from bot.runner.attempt.question import post_question
from bot.runner.attempt.work_tests import WorkTester
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api.agent_tools import ContextReport
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)
_ENDINGS_BY_EXIT = {"silent": AgentAttemptEnding.SILENT, "limit": AgentAttemptEnding.LIMIT}


class ScriptStage:
    """Takes the place of ``AgentStage`` for a profile with ``script: true``."""

    def __init__(self, parts: RunnerParts, claim: AttemptClaim, tester: WorkTester, judge: WorkJudge) -> None:
        self._parts = parts
        self._claim = claim
        self._tester = tester
        self._judge = judge
        self._job = claim.job
        self._files = parts.folder.get_issue_files(claim.job.item)

    async def prepare(
        self, workspace: Workspace, *, has_conflicts: bool, follows_failure: bool
    ) -> AttemptResult | None:
        """Remove what an earlier run has left. Return a result if running the script cannot help."""
        if has_conflicts or workspace.has_unpublished_commit:
            has_conflicts = bool(await workspace.discard_work())
        if has_conflicts or self._job.issue_to_revert:
            return AttemptResult(AgentAttemptEnding.REFUSED, "a script cannot resolve conflicts")
        # After a failure, the bot starts a script only once a person has answered.
        is_asked_for = follows_failure or not REMARK_REASONS.isdisjoint(self._job.needs_repair)
        if self._job.turn and not is_asked_for:
            return AttemptResult(AgentAttemptEnding.NO_CHANGE, "the script would only make the same change again")
        return None

    async def run(self, workspace: Workspace, surroundings: Surroundings, context: ContextReport) -> AttemptResult:
        """Run the script, then check, test and push its changes. What a failing script has changed is never pushed."""
        job = self._job
        say = _TEXTS[Language(job.language)]
        summary = self._parts.get_agent_summary(job)
        self._claim.progress.dollars = 0
        await self._claim.ensure_still_valid()
        summary.begin_turn(job.turn)
        await record_task(job, workspace, context)
        self._files.update_attempt(
            unpushed_turn=None, is_announced=False, text_digest=job.text_digest, misses_edit=False
        )
        self._claim.begin_stage("agent", "working")
        ending = await self._make_change(workspace, surroundings, context)
        if self._claim.stopped.done():
            return self._claim.stopped.result()
        if isinstance(ending, AttemptResult):
            return ending
        if ending.kind != "exited":
            return AttemptResult(_ENDINGS_BY_EXIT.get(ending.kind, AgentAttemptEnding.CRASHED), ending.detail)
        await record_summary(self._parts, job, workspace)
        result = await self._judge.judge_work(workspace, context)
        if result.ending is not AgentAttemptEnding.NO_CHANGE or job.turn:
            return result
        if paths := [change.path for change in await workspace.list_unpublished() if change.may_be_work]:
            detail = f"the script changed only files that are not published, such as {paths[0]}"
            return AttemptResult(AgentAttemptEnding.REFUSED, detail)
        if await post_question(self._parts, job, workspace, str(say.script_unchanged())):
            return AttemptResult(AgentAttemptEnding.ASKED, "it needs no change")
        return result

    async def _make_change(
        self, workspace: Workspace, surroundings: Surroundings, context: ContextReport
    ) -> supervise.ProgramEnding | AttemptResult:
        """Run the profile's command in the workspace, and return how it ended. A copy may end the attempt."""
        if self._parts.profile.makes_copies:
            return await make_copy(self._parts, self._claim, workspace, context) or supervise.ProgramEnding("exited")
        launch_job = self._tester.build_launch_job(workspace, surroundings)
        return await supervise.run_agent(launch_job, "", self._claim.progress)
