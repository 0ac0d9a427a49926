"""Runs one attempt from its claim to its pull request: it prepares, runs the agent, judges the work and pushes.

``judge.py`` tests, reviews and pushes, and ``claim.py`` renews the claim meanwhile. Each stage is saved when it
begins, so that a runner that was killed resumes from there.
"""

import asyncio
import time
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from typing import Any

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.claims.operations import CONTEXT
from bot.features.claims.tools.arguments import Context, ContextReport
from bot.features.runs import arguments as runs
from bot.record.clients import INTERRUPTIONS, MACHINE_FAULTS, NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.agents.output import SUMMARY_END_MARKER
from bot.runner.attempt.branch_lock import PlanBranchLock
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.intent import apply_lone_title, record_summary, record_task
from bot.runner.attempt.judge import WorkJudge
from bot.runner.attempt.question import find_question, post_question
from bot.runner.attempt.work_tests import WorkTester
from bot.runner.blame.agent_errors import may_be_outage
from bot.runner.blame.failure_judge import FailureJudge
from bot.runner.blame.trial import prepare_trial
from bot.runner.folder import SavedAttempt, Stage
from bot.runner.git.author import SigningFailed
from bot.runner.git.push_errors import ForeignCommitsConflict, NeedsPerson, PlanBranchConflict, PullClosed
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.siblings import SiblingsUnavailable
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.prompts.task import QUESTION_PREFIX
from bot.runner.publishing.delivery import sanitize_text
from bot.runner.publishing.description import get_earlier_unpublished
from bot.runner.publishing.unpublished import add_unpublished_list
from bot.runner.result import AttemptResult
from bot.state.feature_tables.repairs import REMARK_REASONS
from bot.system.tasks import cancel_and_wait
from bot.vocabulary import IssueRef

COST_REPORT_GRACE_SECONDS = 20
"""How long an agent that gave its issue back may take to exit and report its cost.

An agent that does not report it is charged all that it was allowed to spend.
"""
_INTERRUPTED_MESSAGE = "the agent was interrupted"
_ASKED = AttemptResult(AgentAttemptEnding.ASKED, "it asked a person")
_ENDINGS_THAT_NEED_A_CHANGE = (AgentAttemptEnding.NO_CHANGE, AgentAttemptEnding.TESTS_FAILED)
_ENDINGS_BY_INTERRUPTION = {
    "limit": AgentAttemptEnding.LIMIT,
    "sign-in": AgentAttemptEnding.SIGN_IN,
    "quota": AgentAttemptEnding.QUOTA,
}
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
    launch.CannotStart: AgentAttemptEnding.NO_PROGRAM,
    ForeignCommitsConflict: AgentAttemptEnding.FOREIGN_COMMITS,
    PlanBranchConflict: AgentAttemptEnding.STOPPED,
    SiblingsUnavailable: AgentAttemptEnding.CLONE_FAILED,
    NeedsPerson: AgentAttemptEnding.WORKFLOW_FILES,
    PullClosed: AgentAttemptEnding.STOPPED,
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
        self, parts: RunnerParts, slot: int, job: runs.RunnerJob, resize: Callable[[int | None], None]
    ) -> None:
        self.job = job
        self.started_at = time.monotonic()
        self.claim = AttemptClaim(parts, slot, job, resize)
        self._parts = parts
        self._files = parts.folder.get_issue_files(job.item)
        self._blame = FailureJudge(parts, job, self.claim.trial_progress)
        self._tester = WorkTester(parts, self.claim, self._blame)
        self._branch_lock = PlanBranchLock(self.claim)
        self._judge = WorkJudge(parts, self.claim, self._tester, self._branch_lock)

    async def run(self) -> AttemptResult:
        """Run the attempt while renewing its claim, and return its result once no process is left.

        The caller must then end the claim.
        """
        why = " and ".join(words for reason, words in _WORDS_BY_REPAIR.items() if reason in self.job.needs_repair)
        if self.job.tries_pins:
            why = "it fails once its pins have moved"
        self.claim.report_event(RunnerEvent(event="resumed" if self.job.resumed else "claimed", detail=why))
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
            while (lock := self._files.try_lock()) is None:  # noqa: ASYNC110 another process may hold it
                await asyncio.sleep(0.05)
            with closing(lock), self.claim.transcript.follow_log():
                result = await self._run_catching_errors()
                detail = self._parts.gather_secrets(self.job).mask(result.detail)
                result = result._replace(detail=detail, reply=self._files.read_saved_attempt().reply)
                # A failure to save must not hide a pull request, and the next stage reports it.
                with suppress(OSError):
                    self._save_result(result)
                return result
        except OSError as error:
            return AttemptResult(_OUTAGE_ENDINGS_BY_STAGE[self.claim.stage], str(error))

    async def _run_catching_errors(self) -> AttemptResult:
        """Run the stages, and turn an expected exception into the result that it stands for."""
        try:
            return await self._run_stages()
        except tuple(_ENDINGS_BY_EXCEPTION) as error:
            ending = next(_ENDINGS_BY_EXCEPTION[kind] for kind in _ENDINGS_BY_EXCEPTION if isinstance(error, kind))
            return AttemptResult(ending, str(error))
        except Outage as error:
            return AttemptResult(_OUTAGE_ENDINGS_BY_STAGE[self.claim.stage], str(error))

    def _save_result(self, result: AttemptResult) -> None:
        """Save what the next attempt must know about ``result``, and add a fault or a refusal to the issue's log."""
        is_fault = result.ending in MACHINE_FAULTS or result.ending is AgentAttemptEnding.SIGNING
        if is_fault or result.ending is AgentAttemptEnding.REFUSED:
            add_to_log(self._files.log, result.detail)
        is_work_held_up = is_fault and self.claim.stage in ("judge", "push")
        if result.ending in NOT_STARTED_ENDINGS | INTERRUPTIONS and not is_work_held_up:
            return
        is_success = result.ending in (AgentAttemptEnding.PULL_REQUEST, AgentAttemptEnding.REPLIED)
        failure = "" if is_success else result.detail
        self._files.save_failed_output(result.whole_output)
        saved = replace(self._files.read_saved_attempt(), failure=failure, output=result.output)
        if is_success:
            saved = replace(saved, broke_off=False, text_digest="", misses_edit=False, was_idle=False, reviews=None)
        if result.ending is AgentAttemptEnding.PULL_REQUEST:
            saved.needs_workspace = bool(result.passed and result.passed.only_in_workspace)
        self._files.save_attempt(replace(saved, unpushed_turn=self.job.turn if is_work_held_up else None))

    async def _run_stages(self) -> AttemptResult:
        """Prepare the workspace and run the agent, or skip the agent if the work only needs to be tested and pushed."""
        self._forget_completed_push()
        saved = self._files.read_saved_attempt()
        job = self.job
        was_judging = saved.token == job.token and saved.stage in ("judge", "push")
        if saved.reply and not was_judging:
            self._files.update_attempt(reply="")
        if job.taken_over and not job.resumed:
            self._note_hand_over(*job.taken_over)
        context_task = asyncio.create_task(self._fetch_issue_context())
        try:
            workspace = await self._parts.get_workspace(job)
            await supervise.end_leftover_processes(self._build_launch_job(workspace))
            await supervise.end_leftover_processes(prepare_trial(self._build_launch_job(workspace)))
            await self._judge.clean_up_interrupted_review(workspace)
            if was_judging:
                self.claim.stage = saved.stage
            elif self.claim.dollars_spent is None and job.dollars_left is not None:
                return AttemptResult(AgentAttemptEnding.CRASHED, "its runner was killed, and the cost is not known")
            unfinished = await self._detect_unfinished_work(workspace) if saved.before and workspace.commit else None
            if unfinished and was_judging:
                return unfinished
            conflicts = await self._prepare_workspace(workspace)
            if was_judging and conflicts and job.joint:
                detail = f"its agent will resolve the conflicts with {workspace.branch}"
                return AttemptResult(AgentAttemptEnding.STOPPED, detail)
            if was_judging and saved.reply:
                return await self._finish_reply(workspace, await context_task)
            if was_judging:
                return await self._judge.judge_work(workspace, await context_task, passed_before=saved.stage == "push")
            if not conflicts and self._may_skip_agent(saved, workspace):
                self._adopt_earlier_push(workspace)
                result = await self._judge.judge_work(workspace, await context_task, passed_before=True)
                if result.ending not in (AgentAttemptEnding.TESTS_FAILED, AgentAttemptEnding.REFUSED):
                    return result
                self._save_result(result)
            if not self.claim.has_allowance:
                spent = "time" if job.seconds_left == 0 else "money"
                return AttemptResult(AgentAttemptEnding.LIMIT, f"its {spent} is used up")
            if not conflicts:
                await self._branch_lock.release()
            surroundings = await self._tester.place_surroundings(workspace)
            if failure := await self._tester.set_up_workspace(workspace, surroundings):
                if failure.ending in NOT_STARTED_ENDINGS:
                    return failure
                self._save_result(failure)
            return await self._run_agent_and_judge(workspace, surroundings, await context_task, conflicts)
        except PlanBranchConflict:
            if not job.turn:
                # The work is finished. If others resolve its conflict with the base, it needs no agent.
                self._files.update_attempt(unpushed_turn=job.turn)
            raise
        finally:
            await self._branch_lock.release()
            await cancel_and_wait(context_task)

    def _note_hand_over(self, profile: str, ending: str) -> None:
        """Let the agent know how the attempt of another profile has ended, and give it two chances of its own."""
        self._files.update_attempt(was_idle=False)
        if ending == AgentAttemptEnding.QUOTA:  # Any failure of the work itself is saved already.
            self._files.update_attempt(failure=f"another agent, {profile}, used up its quota before it had finished")

    def _forget_completed_push(self) -> None:
        """Forget the failure of the last attempt, if the bot has since found its work in the pull request."""
        saved = self._files.read_saved_attempt()
        if saved.is_announced and self.job.earlier_push is None:
            self._files.save_attempt(SavedAttempt(needs_workspace=saved.needs_workspace))

    def _find_arrived_push(self, workspace: Workspace) -> runs.EarlierPush | None:
        """Return the push of an earlier attempt, on any machine, if it is the issue's newest commit on GitHub."""
        push = self.job.earlier_push
        return push if push and push.commit == workspace.published_commit else None

    def _adopt_earlier_push(self, workspace: Workspace) -> None:
        """Take over what the agent of an earlier push has said, since it may have run on another machine."""
        push = self._find_arrived_push(workspace)
        summary = self._parts.get_agent_summary(self.job)
        if push and not summary.read_text(self.job.turn):
            summary.begin_turn(self.job.turn)
            summary.save_message(push.summary)
            self._files.update_attempt(broke_off=push.broke_off)

    def _may_skip_agent(self, saved: SavedAttempt, workspace: Workspace) -> bool:
        """Return whether finished work only waits for its push, or merging the base may be the whole repair."""
        if saved.is_outdated(self.job.text_digest):
            return False
        if saved.unpushed_turn == self.job.turn and not workspace.set_aside_location:
            return True
        if not self.job.turn and self.job.number in workspace.joined_issues:
            return True
        if self._find_arrived_push(workspace):
            return True
        reasons = {*self.job.needs_repair}
        if "base-fixed" in reasons and not workspace.merges_base:
            return False
        return bool(reasons) and reasons <= _REPAIRS_POSSIBLE_WITHOUT_AGENT

    async def _prepare_workspace(self, workspace: Workspace) -> tuple[str, ...]:
        """Prepare the workspace, and return the files in which a merge left conflicts.

        If there are any, the attempt holds the lock of its plan's branch, and has the newest commit there.
        """
        branch = workspace.branch
        workspace.issue_to_revert = self.job.issue_to_revert
        workspace.repairs_whole_pull = self.job.repairs_whole_pull
        workspace.removed_commits = self.job.joint.removed_commits if self.job.joint else ()
        if workspace.has_unpublished_commit:
            # First, since rebasing work twice would put conflict markers inside conflict markers.
            await self._branch_lock.acquire(workspace)
        conflicts = await workspace.prepare()
        if conflicts and await self._branch_lock.acquire(workspace):
            conflicts = await workspace.prepare()
        await self._check_joint_pull_not_rejected(workspace)
        if workspace.set_aside_location:
            detail = f"Unpublished work on {self.job.item} is kept in {workspace.set_aside_location}"
            self.claim.report_event(RunnerEvent(event="notice", detail=detail))
        # A new branch lacks the work of earlier attempts, unless it is the next round of a plan's branch.
        if workspace.branch != branch and not self.job.joint:
            self._files.update_attempt(failure="", output="", broke_off=False, text_digest="", misses_edit=False)
        return conflicts

    async def _check_joint_pull_not_rejected(self, workspace: Workspace) -> None:
        """Raise PullClosed if a person has closed the plan's pull request since the bot saw it open.

        The workspace is then on the next round's branch, which must wait for that person's answer.
        """
        number = self.job.joint.pull_request if self.job.joint else None
        if number and await self._parts.pulls.was_closed_unmerged(IssueRef(workspace.ref.repo, number)):
            raise PullClosed("the pull request of its plan was closed meanwhile")

    async def _fetch_issue_context(self) -> ContextReport:
        """Fetch the issue's context for the prompt from the bot, using the agent's own token.

        That token sees only what the issue's readers may see, and it expires with the claim.
        """
        request = Context(self.job.item, runs.MAX_CONTEXT_CHARS)
        try:
            return await self._parts.bot.call_with_retry(CONTEXT, request, self.job.issue_token)
        except (Misconfigured, UserMistake) as refusal:
            await self.claim.ensure_still_valid()
            raise Outage(f"cannot read {self.job.item}: {refusal}") from None

    def _build_launch_job(self, workspace: Workspace) -> launch.LaunchJob:
        return self._parts.build_launch_job(self.job, workspace)

    async def _run_agent_and_judge(
        self, workspace: Workspace, surroundings: Surroundings, context: ContextReport, conflicts: Sequence[str]
    ) -> AttemptResult:
        """Run the agent, then check, test and push its changes."""
        # This heartbeat gives the bot the fingerprints of the secrets before the agent's first call.
        await self.claim.ensure_still_valid()
        commit_before = workspace.commit
        agent_exit = await self._run_agent(workspace, surroundings, context, conflicts)
        if self.claim.stopped.done():
            return self.claim.stopped.result()
        if agent_exit.kind in _ENDINGS_BY_INTERRUPTION:
            return AttemptResult(_ENDINGS_BY_INTERRUPTION[agent_exit.kind], agent_exit.detail)
        if agent_exit.kind == "looped":
            await workspace.collect_changes()
            ending = AgentAttemptEnding.LOOPED if self.job.takes_replies else AgentAttemptEnding.SILENT
            return AttemptResult(ending, agent_exit.detail)
        has_finished = agent_exit.kind == "exited"
        words = self._parts.get_agent_summary(self.job).read_text(self.job.turn)
        if has_finished and (returned := await self._return_shelved_work(workspace, words)):
            return returned
        if has_finished and self.job.turn and workspace.get_intent(self.job.turn).title:
            await self.claim.ensure_still_valid()
            words = f"{words}\n\n{await apply_lone_title(self._parts, self.job, workspace, context)}".strip()
        if has_finished and words and await self._has_left_remarks_unchanged(workspace):
            return await self._accept_reply(workspace, context, agent_exit, words)
        question = await find_question(words, self.job, workspace, has_finished=has_finished)
        if question and await self._ask(workspace, question):
            return _ASKED
        if agent_exit.kind != "silent":
            self.claim.begin_stage("judge", "testing")
        changes = await workspace.collect_changes()
        did_work = changes.edited and changes.commit != commit_before
        if not (changes.edited or changes.findings):
            self.claim.unpublished_work_path = ""
        is_idle = has_finished and not did_work
        must_ask = is_idle and (self._files.read_saved_attempt().was_idle or self._is_last_attempt)
        if fault := await self._detect_profile_fault(workspace, agent_exit, did_work=did_work, is_decisive=must_ask):
            return fault
        if agent_exit.kind == "silent":
            return AttemptResult(AgentAttemptEnding.SILENT, agent_exit.detail)
        if unfinished := await self._detect_unfinished_work(workspace):
            await self.claim.ensure_still_valid()
            return unfinished
        if has_finished:
            self._files.update_attempt(misses_edit=False, was_idle=is_idle)
        elif self._files.read_saved_attempt().misses_edit:
            detail = f"{agent_exit.detail}, so the work may not fit the edited issue"
            return AttemptResult(AgentAttemptEnding.CRASHED, detail)
        result = await self._judge.judge_work(workspace, context, changes, may_merge=has_finished)
        if must_ask and result.ending in _ENDINGS_THAT_NEED_A_CHANGE:
            if self.job.has_fallback:  # The bot hands the work over after this ending.
                return result._replace(ending=AgentAttemptEnding.NO_CHANGE)
            self._save_result(result)
            return _ASKED if await self._ask(workspace, words) else result
        if agent_exit.kind == "crashed" and result.ending in (
            AgentAttemptEnding.NO_CHANGE,
            AgentAttemptEnding.TESTS_FAILED,
        ):
            return result._replace(
                ending=AgentAttemptEnding.CRASHED, detail=f"{agent_exit.detail}, and {result.detail}"
            )
        return result

    async def _return_shelved_work(self, workspace: Workspace, words: str) -> AttemptResult | None:
        """Return a result if the next attempt must look at what the agent has left in a stash or on another branch."""
        may_go_on = not (self._is_last_attempt or QUESTION_PREFIX in words)
        if not (may_go_on and await workspace.take_return_of_shelved_work(self.job.turn)):
            return None
        await self.claim.ensure_still_valid()
        summary = sanitize_text(self._parts, self.job, workspace, words)[: runs.MAX_SUMMARY_CHARS]
        return AttemptResult(AgentAttemptEnding.REFUSED, "work was left in a git stash or on another branch", summary)

    async def _ask(self, workspace: Workspace, words: str) -> bool:
        question = await add_unpublished_list(self._parts, self.job, workspace, words)
        return await post_question(self._parts, self.job, workspace, question)

    async def _has_left_remarks_unchanged(self, workspace: Workspace) -> bool:
        """Return whether this repair is for somebody's remark, and has nothing of an agent to publish."""
        if not self.job.takes_replies or REMARK_REASONS.isdisjoint(self.job.needs_repair):
            return False
        changes = await workspace.collect_changes()
        return not (changes.edited or changes.findings)

    async def _accept_reply(
        self, workspace: Workspace, context: ContextReport, agent_exit: supervise.ProgramEnding, words: str
    ) -> AttemptResult:
        """Take ``words`` for the answer to the remarks, unless they turn out to tell of an outage."""
        self.claim.unpublished_work_path = ""
        self.claim.begin_stage("judge", "testing")
        summary = self._parts.get_agent_summary(self.job)
        is_in_asked_form = summary.file.is_file() or SUMMARY_END_MARKER in agent_exit.output
        did_work = not may_be_outage(words, is_in_asked_form=is_in_asked_form)
        if fault := await self._detect_profile_fault(workspace, agent_exit, did_work=did_work, is_decisive=True):
            return fault
        words = await add_unpublished_list(self._parts, self.job, workspace, words)
        reply = sanitize_text(self._parts, self.job, workspace, words)
        add_to_log(self._files.log, f"--- its reply:\n{reply}")
        self._files.update_attempt(before="", misses_edit=False, reply=reply[: runs.MAX_SUMMARY_CHARS])
        summary.begin_turn(self.job.turn)  # The reply must not become the summary of a merge too.
        return await self._finish_reply(workspace, context)

    async def _finish_reply(self, workspace: Workspace, context: ContextReport) -> AttemptResult:
        """End the attempt of an agent that has replied. A merge of a newer base is published, as it may be the wish."""
        if workspace.merges_base:
            return await self._judge.judge_work(workspace, context, passed_before=True)
        self.claim.begin_stage("push", "ending")
        return AttemptResult(AgentAttemptEnding.REPLIED, "the agent answered, and left the code unchanged")

    async def _run_agent(
        self, workspace: Workspace, surroundings: Surroundings, context: ContextReport, conflicts: Sequence[str]
    ) -> supervise.ProgramEnding:
        """Run the agent, and return how it ended. Until it has finished, the saved state says that it was
        interrupted.
        """
        summary = self._parts.get_agent_summary(self.job)
        summary.begin_turn(self.job.turn, continues_work=workspace.has_unpublished_commit)
        await record_task(self.job, workspace, context)
        prompt = self._parts.build_prompt(
            self.job,
            context,
            conflicts,
            surroundings.describe_for_agent(),
            await workspace.list_unpublished(get_earlier_unpublished(self.job)),
            old_failures=await self._tester.list_old_failures(workspace),
        )
        self._files.update_attempt(
            before=workspace.commit,
            error=_INTERRUPTED_MESSAGE,
            unpushed_turn=None,
            is_announced=False,
            before_mend=None,
            text_digest=self.job.text_digest,
            misses_edit=self._files.read_saved_attempt().is_outdated(self.job.text_digest),
        )
        self.claim.unpublished_work_path = str(workspace.path)
        self.claim.begin_stage("agent", "working")
        agent_exit = await supervise.run_agent(
            self._tester.build_launch_job(workspace, surroundings), prompt, self.claim.progress
        )
        self._files.update_attempt(error="" if agent_exit.kind == "exited" else agent_exit.detail)
        await record_summary(self._parts, self.job, workspace)
        return agent_exit

    async def _detect_profile_fault(
        self, workspace: Workspace, agent_exit: supervise.ProgramEnding, *, did_work: bool, is_decisive: bool
    ) -> AttemptResult | None:
        """Return a result if the agent has failed because of a fault of its profile, and None otherwise."""
        if not did_work:
            await self.claim.ensure_still_valid()  # It may have asked a question.
        job = self._build_launch_job(workspace)
        progress = self.claim.progress
        if progress.most_seconds is not None:
            job = replace(job, minutes=(progress.most_seconds - progress.alive) / 60)
        if job.dollars is not None:
            job = replace(job, dollars=job.dollars - (progress.dollars or 0))
        # Some agents exit normally in an outage. That must not count as having handled an edit of the issue.
        accepts_edit = agent_exit.kind == "exited" and self._files.read_saved_attempt().misses_edit
        fault = await self._blame.judge_agent(
            job, agent_exit, did_work=did_work, is_decisive=is_decisive or self._is_last_attempt or accepts_edit
        )
        if fault and not did_work and progress.dollars is None:
            # It did not reach its model, and must not be charged its whole allowance.
            progress.dollars = 0
        return fault

    @property
    def _is_last_attempt(self) -> bool:
        """Whether no further attempt can follow this one.

        That is also so if the agent reports no cost, since it is then charged the whole budget that the issue
        has left.
        """
        return self.job.is_last or (self.claim.dollars_spent is None and self.job.dollars_left is not None)

    async def _detect_unfinished_work(self, workspace: Workspace) -> AttemptResult | None:
        """Record whether the last agent left its work unfinished, and return a result if the next attempt
        must continue it.

        That is so after an agent that changed something and broke off, unless no attempt is left.
        """
        saved = self._files.read_saved_attempt()
        # Usually neither this agent nor an earlier one broke off. Then there is no need to look for changes.
        has_changed = (saved.error or saved.broke_off) and await workspace.has_changed_since(saved.before)
        self._files.update_attempt(before="", broke_off=bool(saved.error) if has_changed else saved.broke_off)
        if saved.error and has_changed and (self.job.has_fallback or not self._is_last_attempt):
            return AttemptResult(AgentAttemptEnding.CRASHED, f"{saved.error}, so the work may be unfinished")
        return None
