"""Runs one attempt from its claim to its pull request: it prepares, runs the agent, judges the work and pushes.

``agent_stage.py`` runs the agent, ``judge.py`` tests, reviews and pushes, and ``claim.py`` renews the claim meanwhile.
Each stage is saved when it begins, so that a runner that was killed resumes from there.
"""

import asyncio
import time
from collections.abc import Callable
from contextlib import closing, suppress
from copy import replace
from pathlib import Path
from typing import Any

from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.basics.vocabulary import IssueRef
from bot.record.clients import FAILURES_OF_WORK, INTERRUPTIONS, MACHINE_FAULTS, NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.record.proof import MAX_COMMAND_CHARS
from bot.runner.agents import launch, supervise
from bot.runner.agents.cannot_start import BubblewrapFailed, CannotStart, ProgramHidden
from bot.runner.agents.log import add_to_log
from bot.runner.attempt.agent_stage import AgentStage
from bot.runner.attempt.branch_lock import PlanBranchLock
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.judge import WorkJudge
from bot.runner.attempt.script_failure import describe_script_failure
from bot.runner.attempt.script_stage import ScriptStage
from bot.runner.attempt.work_tests import WorkTester
from bot.runner.blame.failure_judge import FailureJudge
from bot.runner.blame.probe import prepare_probe
from bot.runner.folder import SavedAttempt, Stage
from bot.runner.git.author import SigningFailed
from bot.runner.git.clone import ConfiguredBaseMissing
from bot.runner.git.kept_work import describe_kept_work
from bot.runner.git.push_errors import (
    CommitsNotAllowed,
    ForeignCommitsConflict,
    NeedsPerson,
    PlanBranchConflict,
    PullClosed,
    ResultOutdated,
)
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.siblings import SiblingBaseMissing, SiblingsUnavailable
from bot.runner.named_people import WordsNotAllowed, check_words
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api import runs
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.consent import ReadContext
from bot.runner_api.operations import READ_CONTEXT
from bot.runner_api.pins import FailedCommand
from bot.system.tasks import cancel_and_wait

COST_REPORT_GRACE_SECONDS = 20
"""How long an agent that gave its issue back may take to exit and report its cost.

An agent that does not report it is charged all that it was allowed to spend.
"""
_WORDS_BY_REPAIR = {
    "checks-failed": "a check has failed",
    "changes-requested": "a review asks for changes",
    "repair-requested": "a repair was asked for",
    "conflicts": "its pull request has a conflict",
    "base-fixed": "its base branch was fixed",
    "dependency-changed": "what it builds on has changed, so its tests must run again",
}
_REPAIRS_POSSIBLE_WITHOUT_AGENT = {"conflicts", "base-fixed", "dependency-changed"}
"""The reasons for a repair for which merging the base, or testing again, may be enough."""
_ENDINGS_BY_EXCEPTION: dict[type[Exception], AgentAttemptEnding] = {
    CannotStart: AgentAttemptEnding.NO_PROGRAM,
    CommitsNotAllowed: AgentAttemptEnding.STOPPED,
    WordsNotAllowed: AgentAttemptEnding.STOPPED,
    ForeignCommitsConflict: AgentAttemptEnding.FOREIGN_COMMITS,
    PlanBranchConflict: AgentAttemptEnding.STOPPED,
    SiblingsUnavailable: AgentAttemptEnding.CLONE_FAILED,
    NeedsPerson: AgentAttemptEnding.WORKFLOW_FILES,
    PullClosed: AgentAttemptEnding.STOPPED,
    ResultOutdated: AgentAttemptEnding.STOPPED,
    SigningFailed: AgentAttemptEnding.SIGNING,
}
_OUTAGE_ENDINGS_BY_STAGE: dict[Stage, AgentAttemptEnding] = {
    "prepare": AgentAttemptEnding.CLONE_FAILED,
    "agent": AgentAttemptEnding.NO_PROGRAM,
    "judge": AgentAttemptEnding.CRASHED,
    "push": AgentAttemptEnding.PUSH_FAILED,
}
"""How an attempt ends after an error of git, GitHub or the disk, by the stage in which the error occurred.

An error while judging uses up an attempt, since the agent may have caused it.
"""


class AttemptExecutor:
    """Runs the stages of one attempt to solve an issue.

    ``resize`` is called with the number of slots that the bot wants.
    """

    def __init__(
        self, parts: RunnerParts, slot: int, spec: runs.AttemptSpec, resize: Callable[[int | None], None]
    ) -> None:
        self.spec = spec
        self.started_at = time.monotonic()
        self.claim = AttemptClaim(parts, slot, spec, resize)
        self._parts = parts
        self._files = parts.folder.get_issue_files(spec.item)
        self._blame = FailureJudge(parts, spec, self.claim.probe_progress)
        self._tester = WorkTester(parts, self.claim, self._blame)
        self._branch_lock = PlanBranchLock(self.claim)
        self._judge = WorkJudge(parts, self.claim, self._tester, self._branch_lock)
        self._agent = AgentStage(parts, self.claim, self._blame, self._tester, self._judge)
        self._script = ScriptStage(parts, self.claim, self._judge) if parts.profile.script else None

    async def run(self) -> AttemptResult:
        """Run the attempt while renewing its claim, and return its result once no process is left.

        The caller must then end the claim.
        """
        why = " and ".join(words for reason, words in _WORDS_BY_REPAIR.items() if reason in self.spec.needs_repair)
        if self.spec.tries_pins:
            why = "it fails once its pins have moved"
        event = RunnerEvent(event="resumed" if self.spec.resumed else "claimed", detail=why)
        self.claim.report_event(replace(event, counted_attempt=self.spec.counted_attempt or None))
        work_task = asyncio.create_task(self._run_with_issue_lock())
        renewal_task = asyncio.create_task(self.claim.renew_forever())
        transcript_task = asyncio.create_task(self.claim.transcript.send_forever())
        try:
            futures: list[asyncio.Future[Any]] = [work_task, renewal_task, self.claim.stopped]
            await asyncio.wait(futures, return_when=asyncio.FIRST_COMPLETED)
            if renewal_task.done():
                renewal_task.result()
            if not work_task.done() and self.claim.should_wait_for_cost():
                await asyncio.wait([work_task], timeout=COST_REPORT_GRACE_SECONDS)
        finally:
            self.claim.activity = "ending"
            await cancel_and_wait(work_task, renewal_task, transcript_task, repeat_seconds=5)
        result = self.claim.stopped.result() if work_task.cancelled() else work_task.result()
        return self.claim.stopped.result() if self.claim.stopped.done() else result

    async def _run_with_issue_lock(self) -> AttemptResult:
        """Run the attempt while holding the issue's lock, then mask secrets in the result and save it.

        The lock is needed because the attempt before this one may still be ending its processes.
        """
        try:
            lock = await self._files.wait_for_lock()
            with closing(lock), self.claim.transcript.follow_log(), self.claim.programs.follow_programs():
                result = await self._run_catching_errors()
                if self._script and result.ending in FAILURES_OF_WORK:
                    result = result._replace(script_failure=describe_script_failure(self._parts, self.spec, result))
                detail = self._parts.gather_secrets(self.spec).mask(result.detail)
                result = result._replace(detail=detail, reply=self._files.read_saved_attempt().reply)
                # A failure to save must not hide a pull request, and the next stage reports it.
                with suppress(OSError):
                    self._save_result(result)
                return result
        except OSError as error:
            return self._describe_outage(error)

    async def _run_catching_errors(self) -> AttemptResult:
        """Run the stages, and turn an expected exception into the result that it stands for."""
        try:
            return await self._run_stages()
        except SiblingBaseMissing as error:
            fetch = FailedCommand("git fetch", missing_base=error.branch[:MAX_COMMAND_CHARS], sibling=error.repository)
            return AttemptResult(AgentAttemptEnding.CLONE_FAILED, str(error), failed_command=fetch)
        except ProgramHidden as error:
            name = self._parts.gather_secrets(self.spec).mask(Path(error.program).name)[:MAX_COMMAND_CHARS]
            start = FailedCommand("bwrap", hidden_program=name)
            return AttemptResult(AgentAttemptEnding.NO_PROGRAM, str(error), failed_command=start)
        except BubblewrapFailed as error:
            start = FailedCommand("bwrap", lacks_bubblewrap=True)
            return AttemptResult(AgentAttemptEnding.NO_PROGRAM, str(error), failed_command=start)
        except tuple(_ENDINGS_BY_EXCEPTION) as error:
            ending = next(_ENDINGS_BY_EXCEPTION[kind] for kind in _ENDINGS_BY_EXCEPTION if isinstance(error, kind))
            return AttemptResult(ending, str(error))
        except OperationFailed as failure:
            return self.claim.describe_failed_call(failure)
        except Outage as error:
            return self._describe_outage(error)

    def _describe_outage(self, error: Exception) -> AttemptResult:
        ending = _OUTAGE_ENDINGS_BY_STAGE[self.claim.stage]
        if self._script and ending is AgentAttemptEnding.CRASHED:  # The script has succeeded.
            ending = AgentAttemptEnding.REFUSED
        fetch = None
        if isinstance(error, ConfiguredBaseMissing):
            fetch = FailedCommand("git fetch", missing_base=error.branch[:MAX_COMMAND_CHARS])
        return AttemptResult(ending, str(error), failed_command=fetch, cause="outage")

    def _save_result(self, result: AttemptResult) -> None:
        """Save what the next attempt must know about ``result``, and add a fault or a refusal to the issue's log."""
        is_fault = result.ending in MACHINE_FAULTS or result.ending is AgentAttemptEnding.SIGNING
        if is_fault or result.ending is AgentAttemptEnding.REFUSED:
            add_to_log(self._files.log, result.detail)
        awaits_approval = result.ending is AgentAttemptEnding.AWAITS_APPROVAL
        is_work_held_up = awaits_approval or (is_fault and self.claim.stage in ("judge", "push"))
        if result.ending in NOT_STARTED_ENDINGS | INTERRUPTIONS and not is_work_held_up:
            return
        is_success = result.ending in (AgentAttemptEnding.PULL_REQUEST, AgentAttemptEnding.REPLIED)
        failure = "" if is_success else result.detail
        self._files.save_failed_output(result.whole_output)
        saved = replace(self._files.read_saved_attempt(), failure=failure, output=result.output)
        saved.awaits_approval = awaits_approval
        if is_success:
            saved = replace(saved, broke_off=False, text_digest="", misses_edit=False, reviews=None)
            saved = replace(saved, was_idle=False, last_words="", answer_on_files=None, refused_calls=())
        if result.ending is AgentAttemptEnding.PULL_REQUEST:
            saved.needs_workspace = bool(result.passed and result.passed.only_in_workspace)
        self._files.save_attempt(replace(saved, unpushed_turn=self.spec.repair_number if is_work_held_up else None))

    async def _run_stages(self) -> AttemptResult:
        """Prepare the workspace and run the agent, or skip the agent if the work only needs to be tested and pushed."""
        self._forget_completed_push()
        saved = self._files.read_saved_attempt()
        spec = self.spec
        was_judging = saved.token == spec.token and saved.stage in ("judge", "push")
        if saved.reply and (self._script or not was_judging):
            self._files.update_attempt(reply="")
        if spec.taken_over and not spec.resumed:
            self._note_hand_over(*spec.taken_over)
        context_task = asyncio.create_task(self._fetch_issue_context(is_pushing=was_judging and saved.stage == "push"))
        try:
            workspace = await self._parts.get_workspace(spec)
            await supervise.end_leftover_processes(self._build_launch_spec(workspace))
            await supervise.end_leftover_processes(prepare_probe(self._build_launch_spec(workspace)))
            await self._judge.clean_up_interrupted_review(workspace)
            if self._script:
                return await self._run_script_stages(self._script, workspace, saved, context_task)
            if was_judging:
                self.claim.stage = saved.stage
            elif self.claim.dollars_spent is None and spec.dollars_left is not None:
                return AttemptResult(AgentAttemptEnding.CRASHED, "its runner was killed, and the cost is not known")
            unfinished = (
                await self._agent.detect_unfinished_work(workspace) if saved.before and workspace.commit else None
            )
            if unfinished and was_judging:
                return unfinished
            conflicts = await self._prepare_workspace(workspace)
            if was_judging and conflicts and spec.joint:
                detail = f"its agent will resolve the conflicts with {workspace.branch}"
                return AttemptResult(AgentAttemptEnding.STOPPED, detail)
            if was_judging and saved.reply:
                return await self._agent.finish_reply(workspace, await context_task)
            if was_judging:
                return await self._judge.judge_work(workspace, await context_task, passed_before=saved.stage == "push")
            if not conflicts and self._may_skip_agent(saved, workspace):
                self._adopt_earlier_push(workspace)
                result = await self._judge.judge_work(workspace, await context_task, passed_before=True)
                if result.ending not in (AgentAttemptEnding.TESTS_FAILED, AgentAttemptEnding.REFUSED):
                    return result
                self._save_result(result)
            conflicts = conflicts or await self._begin_with_revert(workspace)
            return await self._set_up_and_work(workspace, context_task, conflicts)
        except PlanBranchConflict:
            if not spec.repair_number:
                # The work is finished. If others resolve its conflict with the base, it needs no agent.
                self._files.update_attempt(unpushed_turn=spec.repair_number)
            raise
        finally:
            await self._branch_lock.release()
            await cancel_and_wait(context_task)

    async def _begin_with_revert(self, workspace: Workspace) -> tuple[str, ...]:
        """Give an agent that takes over a revert what git can do of it, and return the files with conflicts."""
        task = self.spec.revert
        if task is None or workspace.has_published_work or workspace.has_unpublished_commit:
            return ()
        return () if await workspace.find_missing_merge(task) else await workspace.revert_merges(task)

    async def _run_script_stages(
        self, script: ScriptStage, workspace: Workspace, saved: SavedAttempt, context: asyncio.Task[ContextReport]
    ) -> AttemptResult:
        """Run the script, unless its result for this very base only waits for its push or its pull request."""
        spec = self.spec
        is_unapproved = saved.awaits_approval and not spec.approved_workflows
        is_held_up = saved.unpushed_turn == spec.repair_number and not (
            is_unapproved or saved.is_outdated(spec.text_digest)
        )
        conflicts = await self._prepare_workspace(workspace, keeps_result=is_held_up)
        if workspace.has_started_over or (self._find_arrived_push(workspace) and not workspace.merges_base):
            self._adopt_earlier_push(workspace)
            return await self._judge.judge_work(workspace, await context, passed_before=True)
        refusal = await script.prepare(workspace, has_conflicts=bool(conflicts))
        return refusal or await self._set_up_and_work(workspace, context, conflicts=())

    async def _set_up_and_work(
        self, workspace: Workspace, context: asyncio.Task[ContextReport], conflicts: tuple[str, ...]
    ) -> AttemptResult:
        """Run the set-up, and then the agent or the script."""
        if not self.claim.has_allowance:
            spent = "time" if self.spec.seconds_left == 0 else "money"
            return AttemptResult(AgentAttemptEnding.LIMIT, f"its {spent} is used up")
        if not conflicts:
            await self._branch_lock.release()
        surroundings = await self._tester.place_surroundings(workspace)
        if self._script and self._parts.profile.is_built_in:  # It starts no program. The tests have their own set-up.
            return await self._script.run(workspace, None, await context)
        set_up = await self._tester.set_up_workspace(workspace, surroundings)
        # Any other failure is the work's, which the agent can fix.
        if set_up.result and set_up.result.ending in NOT_STARTED_ENDINGS:
            return set_up.result
        if self._script:
            return await self._script.run(workspace, set_up, await context)
        return await self._agent.run(workspace, set_up, await context, conflicts)

    def _note_hand_over(self, profile: str, ending: str) -> None:
        """Let the agent know how the attempt of another profile has ended, and give it two chances of its own."""
        self._files.update_attempt(was_idle=False, refused_calls=())  # It has other permissions.
        if ending == AgentAttemptEnding.QUOTA:  # Any failure of the work itself is saved already.
            self._files.update_attempt(failure=f"another agent, {profile}, used up its quota before it had finished")

    def _forget_completed_push(self) -> None:
        """Forget the failure of the last attempt, if the bot has since found its work in the pull request."""
        saved = self._files.read_saved_attempt()
        if saved.is_announced and self.spec.earlier_push is None:
            self._files.save_attempt(SavedAttempt(needs_workspace=saved.needs_workspace))

    def _find_arrived_push(self, workspace: Workspace) -> runs.EarlierPush | None:
        """Return the push of an earlier attempt, on any machine, if it is the issue's newest commit on GitHub."""
        push = self.spec.earlier_push
        return push if push and push.commit == workspace.published_commit else None

    def _adopt_earlier_push(self, workspace: Workspace) -> None:
        """Take over what the agent of an earlier push has said, since it may have run on another machine."""
        push = self._find_arrived_push(workspace)
        summary = self._parts.get_agent_summary(self.spec)
        if push and not summary.read_text(self.spec.repair_number):
            summary.begin(self.spec.repair_number)
            summary.save_message(push.summary)
            # The push's own flag is also set for a repair that only merged the base.
            self._files.update_attempt(broke_off=push.proof.broke_off if push.proof else push.broke_off)

    def _may_skip_agent(self, saved: SavedAttempt, workspace: Workspace) -> bool:
        """Return whether finished work only waits for its push, or merging the base may be the whole repair."""
        if saved.is_outdated(self.spec.text_digest):
            return False
        if saved.awaits_approval and self.spec.repair_number and not self.spec.approved_workflows:
            return False  # A new remark has ended the wait.
        if saved.unpushed_turn == self.spec.repair_number and not workspace.set_aside_location:
            return True
        if not self.spec.repair_number and self.spec.number in workspace.joined_issues:
            return True
        if self._find_arrived_push(workspace):
            return True
        reasons = {*self.spec.needs_repair}
        if "base-fixed" in reasons and not workspace.merges_base:
            return False
        return bool(reasons) and reasons <= _REPAIRS_POSSIBLE_WITHOUT_AGENT

    async def _prepare_workspace(self, workspace: Workspace, *, keeps_result: bool = False) -> tuple[str, ...]:
        """Prepare the workspace, and return the files in which a merge left conflicts.

        If there are any, the attempt holds the lock of its plan's branch, and has the newest commit there.
        """
        branch = workspace.branch
        workspace.issue_to_revert = self.spec.issue_to_revert
        if self.spec.revert:
            workspace.wanted_base = self.spec.revert.base
            workspace.changes_to_revert = self.spec.revert.changes
        workspace.repairs_whole_pull = self.spec.repairs_whole_pull
        workspace.removed_commits = self.spec.joint.removed_commits if self.spec.joint else ()
        if workspace.has_unpublished_commit:
            # First, since rebasing work twice would put conflict markers inside conflict markers.
            await self._branch_lock.acquire(workspace)
        conflicts = await workspace.prepare(keeps_result=keeps_result)
        if conflicts and await self._branch_lock.acquire(workspace):
            conflicts = await workspace.prepare()
        await self._parts.renew_publish_rules(self.spec, workspace)
        await self._check_shared_pull_not_rejected(workspace)
        if workspace.set_aside_location:
            subject = f"Unpublished work on {self.spec.item}"
            detail = describe_kept_work(subject, workspace.set_aside_location, self._parts.environment)
            self.claim.report_event(RunnerEvent(event="notice", detail=detail))
        # A new branch lacks the work of earlier attempts, unless it is the next round of a plan's branch.
        if workspace.branch != branch and not self.spec.joint:
            self._files.update_attempt(
                failure="", output="", broke_off=False, refused_calls=(), text_digest="", misses_edit=False
            )
        return conflicts

    async def _check_shared_pull_not_rejected(self, workspace: Workspace) -> None:
        """Raise PullClosed if a person has closed the plan's pull request since the bot saw it open.

        The workspace is then on the next round's branch, which must wait for that person's answer.
        """
        number = self.spec.joint.pull_request if self.spec.joint else None
        if number and await self._parts.pulls.was_closed_unmerged(IssueRef(workspace.ref.repo, number)):
            raise PullClosed("the pull request of its plan was closed meanwhile")

    async def _fetch_issue_context(self, *, is_pushing: bool) -> ContextReport:
        """Fetch the issue's context for the prompt from the bot. It has only what the issue's readers may see."""
        request = ReadContext(self._parts.profile.name, self.spec.item, self.spec.token)
        try:
            context = await self._parts.bot.call_with_retry(READ_CONTEXT, request)
            if not is_pushing:  # By then no model reads it any more.
                await check_words(self._parts, self.spec.text_digest)
        except (Misconfigured, UserMistake) as refusal:
            await self.claim.ensure_still_valid()
            raise Outage(f"cannot read {self.spec.item}: {refusal}") from None
        return context

    def _build_launch_spec(self, workspace: Workspace) -> launch.LaunchSpec:
        return self._parts.build_launch_spec(self.spec, workspace)
