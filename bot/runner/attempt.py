"""One attempt, from its claim to its pull request: prepare, run the agent, judge, push.

``judge.py`` tests and pushes, and ``claim.py`` renews the claim meanwhile. Each stage is saved when it begins,
so that a killed runner goes on from there.
"""

import asyncio
import time
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from typing import Any

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.claims.operations import CONTEXT
from bot.features.claims.runs import arguments as runs
from bot.features.claims.tools.arguments import Context
from bot.record.clients import INTERRUPTIONS, MACHINE_FAULTS, NOT_STARTED_ENDINGS, AttemptEnding
from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.blame.owner import Blame
from bot.runner.blame.trial import prepare_trial
from bot.runner.claim import Claim
from bot.runner.delivery import forget_summary
from bot.runner.folder import Saved, Stage
from bot.runner.git.author import SigningFailed
from bot.runner.git.obstacles import ForeignCommits, JointConflict, NeedsPerson, PullClosed
from bot.runner.git.workspace import Workspace
from bot.runner.judge import Judge
from bot.runner.parts import Event, Parts
from bot.runner.prompt import Entry
from bot.runner.question import post_question
from bot.runner.result import Result
from bot.runner.siblings import SiblingsUnavailable
from bot.system.tasks import cancel

GRACE_SECONDS = 20
"""For an agent that gave its issue back, to exit and report its cost. Else it is charged all that it was allowed."""
_INTERRUPTED = "the agent was interrupted"
_CUT_SHORT = {
    "limit": AttemptEnding.LIMIT,
    "sign-in": AttemptEnding.SIGN_IN,
    "quota": AttemptEnding.QUOTA,
}
_NEEDS_NO_AGENT = {"conflicts", "base-fixed", "dependency-changed"}
"""Merging the base, or testing again, may be all that these repairs need."""
_ENDINGS: dict[type[Exception], AttemptEnding] = {
    launch.CannotStart: AttemptEnding.NO_PROGRAM,
    ForeignCommits: AttemptEnding.FOREIGN_COMMITS,
    JointConflict: AttemptEnding.STOPPED,
    SiblingsUnavailable: AttemptEnding.CLONE_FAILED,
    NeedsPerson: AttemptEnding.WORKFLOW_FILES,
    PullClosed: AttemptEnding.STOPPED,
    SigningFailed: AttemptEnding.SIGNING,
}
_FAULTS: dict[Stage, AttemptEnding] = {
    "prepare": AttemptEnding.CLONE_FAILED,
    "agent": AttemptEnding.NO_PROGRAM,
    "judge": AttemptEnding.CRASHED,
    "push": AttemptEnding.PUSH_FAILED,
}
"""For an error of git, GitHub or the disk. One while judging uses an attempt: the agent may have caused it."""


class Attempt:
    """Runs the stages of one attempt. ``resize`` hears how many slots the bot wants."""

    def __init__(
        self, parts: Parts, slot: int, job: runs.Job, resize: Callable[[int | None], None]
    ) -> None:
        self.job = job
        self.began = time.monotonic()
        self.claim = Claim(parts, slot, job, resize)
        self._parts = parts
        self._files = parts.folder.issue(job.item)
        self._blame = Blame(parts, job, self.claim.trial)
        self._judge = Judge(parts, self.claim, self._blame)

    async def run(self) -> Result:
        """Returns when no process is left. End the claim then."""
        self.claim.report(Event(event="resumed" if self.job.resumed else "claimed"))
        work = asyncio.create_task(self._guarded())
        beats = asyncio.create_task(self.claim.keep_renewing())
        try:
            ends: list[asyncio.Future[Any]] = [work, beats, self.claim.stopped]
            await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED)
            if beats.done():
                beats.result()
            if not work.done() and self.claim.may_report_cost():
                await asyncio.wait([work], timeout=GRACE_SECONDS)
        finally:
            self.claim.activity = "ending"
            await cancel(work, beats, again=5)
        result = self.claim.stopped.result() if work.cancelled() else work.result()
        return self.claim.stopped.result() if self.claim.stopped.done() else result

    async def _guarded(self) -> Result:
        """With the issue's lock: the attempt before this one may still be ending its processes."""
        try:
            while (lock := self._files.lock()) is None:  # noqa: ASYNC110 another process may hold it
                await asyncio.sleep(0.05)
            with closing(lock):
                add_to_log(self._files.log, f"=== attempt {self.job.attempt}")
                result = await self._outcome()
                result = result._replace(detail=self._parts.secrets(self.job).mask(result.detail))
                # A failure to save must not hide a pull request, and the next stage reports it.
                with suppress(OSError):
                    self._remember(result)
                return result
        except OSError as error:
            return Result(_FAULTS[self.claim.stage], str(error))

    async def _outcome(self) -> Result:
        try:
            return await self._attempt()
        except tuple(_ENDINGS) as error:
            ending = next(_ENDINGS[kind] for kind in _ENDINGS if isinstance(error, kind))
            return Result(ending, str(error))
        except Outage as error:
            return Result(_FAULTS[self.claim.stage], str(error))

    def _remember(self, result: Result) -> None:
        is_fault = result.ending in MACHINE_FAULTS or result.ending is AttemptEnding.SIGNING
        if is_fault or result.ending is AttemptEnding.REFUSED:
            add_to_log(self._files.log, result.detail)
        held_up = is_fault and self.claim.stage in ("judge", "push")
        if result.ending in NOT_STARTED_ENDINGS | INTERRUPTIONS and not held_up:
            return
        failure = "" if result.ending is AttemptEnding.PULL_REQUEST else result.detail
        saved = replace(self._files.read(), failure=failure, output=result.output)
        if result.ending is AttemptEnding.PULL_REQUEST:
            saved = replace(saved, broke_off=False, text_digest="", misses_edit=False)
        self._files.write(replace(saved, unpushed_turn=self.job.turn if held_up else None))

    async def _attempt(self) -> Result:
        saved = self._files.read()
        job = self.job
        was_judging = saved.token == job.token and saved.stage in ("judge", "push")
        context = asyncio.create_task(self._context())
        try:
            workspace = await self._parts.workspace(job)
            await supervise.end_leftovers(self._launch(workspace))
            await supervise.end_leftovers(prepare_trial(self._launch(workspace)))
            if was_judging:
                self.claim.stage = saved.stage
            elif self.claim.dollars is None and job.dollars_left is not None:
                return Result(
                    AttemptEnding.CRASHED, "its runner was killed, and the cost is not known"
                )
            unfinished = (
                await self._assess(workspace) if saved.before and workspace.commit else None
            )
            if unfinished and was_judging:
                return unfinished
            conflicts = await self._prepare(workspace)
            if was_judging:
                return await self._judge.judge_work(
                    workspace, await context, passed_before=saved.stage == "push"
                )
            if failure := await self._judge.set_up(workspace):
                if failure.ending in NOT_STARTED_ENDINGS:
                    return failure
                self._remember(failure)
            elif not conflicts and self._may_need_no_agent(saved, workspace):
                result = await self._judge.judge_work(workspace, await context, passed_before=True)
                if result.ending not in (AttemptEnding.TESTS_FAILED, AttemptEnding.REFUSED):
                    return result
                self._remember(result)
            return await self._work(workspace, await context, conflicts)
        finally:
            await cancel(context)

    def _may_need_no_agent(self, saved: Saved, workspace: Workspace) -> bool:
        """Whether finished work only waits for its push, or merging the base may be the whole repair."""
        if saved.is_outdated(self.job.text_digest):
            return False
        if saved.unpushed_turn == self.job.turn and not workspace.set_aside:
            return True
        if not self.job.turn and self.job.number in workspace.joined:
            return True
        reasons = {*self.job.needs_repair}
        if "base-fixed" in reasons and not workspace.merges_base:
            return False
        return bool(reasons) and reasons <= _NEEDS_NO_AGENT

    async def _prepare(self, workspace: Workspace) -> tuple[str, ...]:
        branch = workspace.branch
        conflicts = await workspace.prepare()
        if workspace.set_aside:
            detail = f"Unpublished work on {self.job.item} is kept in {workspace.set_aside}"
            self.claim.report(Event(event="notice", detail=detail))
        # A new branch lacks the work of earlier attempts, unless it is the next round of a plan's branch.
        if workspace.branch != branch and not self.job.joint:
            self._update(failure="", output="", broke_off=False, text_digest="", misses_edit=False)
        return conflicts

    def _update(self, **fields: Any) -> None:
        self._files.write(replace(self._files.read(), **fields))

    async def _context(self) -> Entry:
        """The agent's own token sees only what the issue's readers may. It ends with the claim."""
        asked = Context(self.job.item, runs.CONTEXT_SIZE)
        try:
            return await self._parts.bot.insist(CONTEXT, asked, self.job.issue_token)
        except (Misconfigured, UserMistake) as refusal:
            await self.claim.check()
            raise Outage(f"cannot read {self.job.item}: {refusal}") from None

    def _launch(self, workspace: Workspace) -> launch.Job:
        return self._parts.launch(self.job, workspace)

    async def _work(self, workspace: Workspace, context: Entry, conflicts: Sequence[str]) -> Result:
        """Run the agent, then check, test and push its changes."""
        # This heartbeat gives the bot the fingerprints of the secrets before the agent's first call.
        await self.claim.check()
        before = workspace.commit
        ended = await self._run_agent(workspace, context, conflicts)
        if self.claim.stopped.done():
            return self.claim.stopped.result()
        if ended.kind in _CUT_SHORT:
            return Result(_CUT_SHORT[ended.kind], ended.detail)
        if await post_question(self._parts, self.job, workspace):
            return Result(AttemptEnding.ASKED, "it asked a person")
        if ended.kind != "silent":
            self.claim.begin_stage("judge", "testing")
        changes = await workspace.collect()
        did_work = changes.edited and changes.commit != before
        if not (changes.edited or changes.findings):
            self.claim.kept_in = ""
        if fault := await self._blame_profile(workspace, ended, did_work=did_work):
            return fault
        if ended.kind == "silent":
            return Result(AttemptEnding.SILENT, ended.detail)
        if unfinished := await self._assess(workspace):
            await self.claim.check()
            return unfinished
        if ended.kind == "exited":
            self._update(misses_edit=False)
        elif self._files.read().misses_edit:
            detail = f"{ended.detail}, so the work may not fit the edited issue"
            return Result(AttemptEnding.CRASHED, detail)
        may_merge = ended.kind == "exited"
        result = await self._judge.judge_work(workspace, context, changes, may_merge=may_merge)
        if ended.kind == "crashed" and result.ending in (
            AttemptEnding.NO_CHANGE,
            AttemptEnding.TESTS_FAILED,
        ):
            return Result(
                AttemptEnding.CRASHED, f"{ended.detail}, and {result.detail}", result.output
            )
        return result

    async def _run_agent(
        self, workspace: Workspace, context: Entry, conflicts: Sequence[str]
    ) -> supervise.Ending:
        """Run the agent. Until it has finished, what is saved says that it broke off."""
        siblings = [path.name for path in workspace.siblings]
        prompt = self._parts.prompt(self.job, context, conflicts, siblings)
        forget_summary(self._parts, self.job)
        self._update(
            before=workspace.commit,
            error=_INTERRUPTED,
            unpushed_turn=None,
            text_digest=self.job.text_digest,
            misses_edit=self._files.read().is_outdated(self.job.text_digest),
        )
        self.claim.kept_in = str(workspace.path)
        self.claim.begin_stage("agent", "working")
        ended = await supervise.run_agent(self._launch(workspace), prompt, self.claim.progress)
        self._update(error="" if ended.kind == "exited" else ended.detail)
        return ended

    async def _blame_profile(
        self, workspace: Workspace, ended: supervise.Ending, *, did_work: bool
    ) -> Result | None:
        """Return a result if the agent has failed for a fault of its profile."""
        if not did_work:
            await self.claim.check()  # It may have asked a question.
        job = self._launch(workspace)
        progress = self.claim.progress
        if job.minutes is not None:
            job = replace(job, minutes=job.minutes - progress.alive / 60)
        if job.dollars is not None:
            job = replace(job, dollars=job.dollars - (progress.dollars or 0))
        # Some agents exit normally in an outage. That must not count as having handled an edit of the issue.
        accepts_edit = ended.kind == "exited" and self._files.read().misses_edit
        fault = await self._blame.judge_agent(
            job, ended, did_work=did_work, is_decisive=self._is_last or accepts_edit
        )
        if fault and not did_work and progress.dollars is None:
            # It did not reach its model, and must not be charged its whole allowance.
            progress.dollars = 0
        return fault

    @property
    def _is_last(self) -> bool:
        """An agent that reports no cost is charged all that the issue has left."""
        return self.job.is_last or (
            self.claim.dollars is None and self.job.dollars_left is not None
        )

    async def _assess(self, workspace: Workspace) -> Result | None:
        """Note whether the last agent left the work unfinished. Returns a result if the next attempt goes on with it.

        That is so after an agent that changed something and broke off, unless no attempt is left.
        """
        saved = self._files.read()
        # Usually neither this agent nor an earlier one broke off. Then there is no need to look for changes.
        has_changed = (saved.error or saved.broke_off) and await workspace.has_changed_since(
            saved.before
        )
        self._update(before="", broke_off=bool(saved.error) if has_changed else saved.broke_off)
        if saved.error and has_changed and not self._is_last:
            return Result(AttemptEnding.CRASHED, f"{saved.error}, so the work may be unfinished")
        return None
