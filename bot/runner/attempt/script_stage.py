"""Runs the script of an attempt. Only its exit code and its changes count, since it has no words.

Its result is a function of the base. So it always starts on the base's files, and what it makes of them replaces
all that it has made before.
"""

from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef, Language
from bot.github.own.agent_mark import render_agent_mark
from bot.record.clients import FEEDBACK_REASONS, AgentAttemptEnding
from bot.runner.agents import supervise
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.copying import make_copy
from bot.runner.attempt.intent import record_summary, record_task
from bot.runner.attempt.judge import WorkJudge
from bot.runner.attempt.question import post_question
from bot.runner.attempt.reverting import make_revert
from bot.runner.attempt.work_tests import WorkspaceSetUp
from bot.runner.git.foreign_commits import has_foreign_commit
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.workspace import Workspace
from bot.runner.github.comments import post_comment_once
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api.agent_tools import ContextReport
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)
_ENDINGS_BY_EXIT = {"silent": AgentAttemptEnding.SILENT, "limit": AgentAttemptEnding.LIMIT}
_FAILED_CHECK_REASONS = frozenset({"checks-failed", "base-fixed"})


class ScriptStage:
    """Takes the place of ``AgentStage`` for a profile with ``script: true``."""

    def __init__(self, parts: RunnerParts, claim: AttemptClaim, judge: WorkJudge) -> None:
        self._parts = parts
        self._claim = claim
        self._judge = judge
        self._spec = claim.spec
        self._files = parts.folder.get_issue_files(claim.spec.item)
        self._say = _TEXTS[Language(claim.spec.language)]
        self._published: WorkspaceRecord | None = None
        """The workspace with the earlier result and the base merged in, if there is one and that has no conflict."""

    async def prepare(self, workspace: Workspace, *, has_conflicts: bool) -> AttemptResult | None:
        """Give the workspace the files on which the script starts. Return a result if it must not run."""
        self._files.update_attempt(unpushed_turn=None)
        if self._spec.issue_to_revert:
            detail = "the work of a dropped issue cannot be taken out cleanly"
            return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="dropped-work")
        if has_conflicts or workspace.has_unpublished_commit:
            has_conflicts = bool(await workspace.discard_work())
        if await self._would_replace_foreign_commit(workspace):
            detail = f"a person has pushed to {workspace.branch}, and the script's result would replace that"
            return AttemptResult(AgentAttemptEnding.FOREIGN_COMMITS, detail, foreign_head=workspace.head_commit)
        if workspace.has_published_work and not has_conflicts:
            self._published = workspace.copy_record()
        if await workspace.start_over():
            detail = "the work of other issues on the plan's branch has conflicts, which no script can resolve"
            return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="conflicts")
        return None

    async def _would_replace_foreign_commit(self, workspace: Workspace) -> bool:
        if not workspace.head_commit or workspace.has_work_of_other_issues:
            return False
        spec = self._spec
        own_commits = {*spec.runner_commits, *(row.commit for row in spec.judged_commits if not row.is_foreign)}
        if spec.earlier_push:
            own_commits.add(spec.earlier_push.commit)
        base = BaseCommit(spec.repository, workspace.remote, workspace.base, workspace.base_commit)
        return await has_foreign_commit(
            self._parts.workspaces, base, workspace.head_commit, own_commits, spec.replaceable_heads
        )

    async def run(self, workspace: Workspace, set_up: WorkspaceSetUp | None, context: ContextReport) -> AttemptResult:
        """Run the script, then check, test and push its changes. What a failing script has changed is never pushed."""
        spec = self._spec
        summary = self._parts.get_agent_summary(spec)
        self._claim.progress.dollars = 0
        await self._claim.ensure_still_valid()
        summary.begin(spec.repair_number)
        await record_task(spec, workspace, context)
        self._files.update_attempt(is_announced=False, text_digest=spec.text_digest, misses_edit=False)
        self._claim.begin_stage("agent", "working")
        ending = await self._make_change(workspace, set_up, context)
        if self._claim.stopped.done():
            return self._claim.stopped.result()
        if isinstance(ending, AttemptResult):
            return ending
        if ending.kind in _ENDINGS_BY_EXIT:
            return AttemptResult(_ENDINGS_BY_EXIT[ending.kind], ending.detail, ending.output, printed=ending.printed)
        if ending.kind != "exited":
            return AttemptResult(
                AgentAttemptEnding.CRASHED,
                ending.detail,
                ending.output,
                printed=ending.printed,
                exit_code=ending.exit_code,
            )
        await record_summary(self._parts, spec, workspace)
        return await self._judge_result(workspace, context)

    async def _make_change(
        self, workspace: Workspace, set_up: WorkspaceSetUp | None, context: ContextReport
    ) -> ProgramEnding | AttemptResult:
        """Run the profile's command in the workspace, and return how it ended.

        A built-in script has no ``set_up``, and may end the attempt.
        """
        if set_up:
            return await supervise.run_agent(set_up.launch_spec, "", self._claim.progress)
        if self._parts.profile.makes_copies:
            return await make_copy(self._parts, self._claim, workspace, context) or ProgramEnding("exited")
        return await make_revert(self._claim, workspace) or ProgramEnding("exited")

    async def _judge_result(self, workspace: Workspace, context: ContextReport) -> AttemptResult:
        """Publish what the script has left, unless that is nothing, or what the branch has already."""
        self._claim.begin_stage("judge", "testing")
        changes = await workspace.collect_changes()
        if not (changes.problems or (changes.files and changes.edited)):
            return await self._report_no_change(workspace)
        if self._published and not (changes.problems or await workspace.has_changed_since(self._published.commit)):
            await workspace.return_to(self._published)
            return await self._keep_earlier_result(workspace, context)
        return await self._judge.judge_work(workspace, context, changes)

    async def _keep_earlier_result(self, workspace: Workspace, context: ContextReport) -> AttemptResult:
        """End an attempt whose result is the earlier one. At most a merge of the base is pushed."""
        spec = self._spec
        self._files.update_attempt(text_digest="")
        if not workspace.merges_base:
            if not FEEDBACK_REASONS.isdisjoint(spec.needs_repair):
                self._files.update_attempt(reply=str(self._say.script_same()))
                return AttemptResult(AgentAttemptEnding.REPLIED, "the script gives the same result as before")
            if not _FAILED_CHECK_REASONS.isdisjoint(spec.needs_repair):
                return AttemptResult(AgentAttemptEnding.NO_CHANGE, "a check has failed", cause="check")
        return await self._judge.judge_work(workspace, context, passed_before=True)

    async def _report_no_change(self, workspace: Workspace) -> AttemptResult:
        """Tell the bot that the issue needs no change. It closes the issue, and a pull request that it has."""
        spec = self._spec
        await self._claim.ensure_still_valid()
        if paths := [change.path for change in await workspace.list_unpublished() if change.may_be_work]:
            detail = f"the script changed only files that are not published, such as {paths[0]}"
            return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="unpublished", subject=paths[0])
        if spec.pull_request and not workspace.has_work_of_other_issues:
            mark = render_agent_mark(workspace.base_commit)
            words = self._say.pull_needless(base=workspace.base, commit=workspace.base_commit[:12])
            pull = IssueRef(workspace.ref.repo, spec.pull_request)
            with suppress(Outage):  # The pull request is closed all the same.
                await post_comment_once(self._parts.pulls.github, pull, f"{words}\n\n{mark}", mark)
        if await post_question(self._parts, spec, workspace, str(self._say.script_unchanged())):
            return AttemptResult(AgentAttemptEnding.ASKED, "it needs no change")
        return AttemptResult(AgentAttemptEnding.NO_CHANGE, "nothing was changed")
