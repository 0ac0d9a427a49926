"""Keeps the claim of a running attempt: renews it, reports the agent's time and cost, and learns when to stop."""

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress
from copy import replace

from msgspec import structs

from bot.basics.errors import OperationFailed, Outage
from bot.record.clients import AgentAttemptEnding
from bot.runner.agents.activity import ActivityTracker
from bot.runner.agents.cost_estimate import estimate_cost
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.progress import ProgramProgress
from bot.runner.attempt.fingerprint_pages import FingerprintPages
from bot.runner.attempt.transcript import TranscriptSender
from bot.runner.connection import MAX_FAILED_CALLS
from bot.runner.folder import SavedAttempt, Stage
from bot.runner.git.kept_work import describe_kept_work
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api import runs
from bot.runner_api.operations import BEAT, END
from bot.system.tasks import wait_for

HEARTBEAT_INTERVAL_SECONDS = 2.0
STALE_POLL_INTERVAL_SECONDS = 1.0
"""The pause between two requests that ask whether the bot has caught up with GitHub."""
CLAIM_LIFETIME_SECONDS = 300
"""A claim expires this long after the last heartbeat that the bot has stored.

That stored heartbeat may already be a fifth of this time old.
"""
MAX_UNRENEWED_FRACTION = 0.7
"""The agent is stopped once the bot has not answered for this fraction of the claim's lifetime.

The rest of the time is needed for a last heartbeat and for ending the agent.
"""
GIVE_BACK_INTERVAL_SECONDS = 15
"""The pause between two tries to give back an attempt whose end the bot cannot record."""
_FIXING = "mending"


def _compute_earlier_usage(spec: runs.AttemptSpec, saved: SavedAttempt) -> tuple[float, float | None]:
    """Return the seconds and dollars that the attempt had used before this runner took it.

    The saved state counts too, since the bot does not store each heartbeat.
    """
    if saved.token != spec.token:
        return spec.seconds, spec.dollars
    dollars = None if saved.dollars is None else max(spec.dollars or 0, saved.dollars)
    unsaved_seconds = HEARTBEAT_INTERVAL_SECONDS if saved.stage == "agent" else 0  # so even the shortest run is charged
    return max(spec.seconds, saved.seconds + unsaved_seconds), dollars


def _add_answer_to_detail(detail: str, answer: runs.EndResult) -> str:
    """Add to the words about an attempt's end what the user must know of the bot's ``answer``."""
    if answer.asked:
        detail += f". {answer.message.rstrip('.')}"
    if answer.assumed_dollars:
        detail += (
            f". The agent reported no cost, so ecos assumes ${answer.assumed_dollars:.2f}, "
            "which is all that it was allowed to spend"
        )
    return detail


class AttemptClaim:
    """The runner's side of the claim on an issue. It sends heartbeats, and tracks the attempt's stage, time and cost.

    ``resize`` is called with the number of slots that the bot wants.
    """

    def __init__(
        self, parts: RunnerParts, slot: int, spec: runs.AttemptSpec, resize: Callable[[int | None], None]
    ) -> None:
        self.spec = spec
        self.stage: Stage = "prepare"
        self.activity = "preparing"
        """What the attempt is doing now, as the table of slots shows it."""
        self.progress = ProgramProgress(self._on_agent_started)
        self.probe_progress = ProgramProgress()
        """The progress of the trivial task that tests the profile. Its time and cost count for this attempt."""
        self.transcript = TranscriptSender(parts, spec)
        self.programs = ActivityTracker(spec.item, self._report_notice)
        self.is_publishing = False
        self.unpublished_work_path = ""
        """The path of the workspace once it may have unpublished work, and empty otherwise."""
        self.stopped: asyncio.Future[AttemptResult] = asyncio.get_running_loop().create_future()
        """A future that gets the attempt's result when the attempt is told to stop."""
        self._parts = parts
        self._slot = slot
        self._resize = resize
        self._secrets = parts.gather_secrets(spec)
        self._fingerprints = FingerprintPages(self._secrets)
        self._files = parts.folder.get_issue_files(spec.item)
        self._seconds_before, self._dollars_before = _compute_earlier_usage(spec, self._files.read_saved_attempt())
        self._has_agent_started = False
        self._seconds_left = spec.seconds_left
        self._dollars_left = spec.dollars_left
        self._heartbeat_requested = asyncio.Event()
        self._deferred_stop: tuple[AgentAttemptEnding, str] | None = None

    @property
    def seconds_used(self) -> float:
        """The time that the attempt has used. It is above 0 once an agent has started, so even a silent one
        is charged.
        """
        agent_seconds = max(self.progress.alive, 0.001 if self._has_agent_started else 0)
        return self._seconds_before + agent_seconds + self.probe_progress.alive

    @property
    def dollars_spent(self) -> float | None:
        """The cost of the attempt so far, or None if an agent ran and has not reported its cost."""
        if not self._has_agent_started:
            return self._dollars_before
        spent = self.progress.dollars
        if spent is None:
            return None
        return spent + (self._dollars_before or 0) + (self.probe_progress.dollars or 0)

    @property
    def _estimated_dollars(self) -> float | None:
        """The cost of the attempt with an estimate for a later run that has reported none, or None without such a run.

        For a first run, the bot assumes the allowance by itself.
        """
        if with_restarts := self.progress.estimate_dollars():
            return (self._dollars_before or 0) + with_restarts
        allowance = self.progress.most_dollars
        if self.dollars_spent is not None or not allowance:
            return None
        if self.activity == _FIXING:
            return (self._dollars_before or 0) + self._estimate_cost_of_fix()
        return self._dollars_before + allowance if self._dollars_before else None

    @property
    def has_allowance(self) -> bool:
        """Whether the attempt got time and money for an agent. Without, it may only publish finished work."""
        return 0 not in (self.spec.seconds_left, self.spec.dollars_left)

    @property
    def may_run_agent_again(self) -> bool:
        """Whether the last heartbeat left time and money. An agent that reported no cost may have spent it all."""
        is_cost_assumed = self.dollars_spent is None and self._dollars_left is not None
        return not is_cost_assumed and 0 not in (self._seconds_left, self._dollars_left)

    @property
    def was_given_back(self) -> bool:
        """Whether the attempt was stopped because its agent asked a question or named a blocker."""
        endings = AgentAttemptEnding.ASKED, AgentAttemptEnding.BLOCKED
        return self.stopped.done() and self.stopped.result().ending in endings

    @property
    def _is_past_agent(self) -> bool:
        return self.stage in ("judge", "push") or not self.has_allowance

    def describe_failed_call(self, failure: OperationFailed) -> AttemptResult:
        """Return the result of an attempt that is given up after ``failure``.

        Its ending keeps the work, uses up no attempt, and lets the repository wait for a growing time.
        """
        has_finished_work = self.stage in ("judge", "push")
        ending = AgentAttemptEnding.BUG_AFTER_WORK if has_finished_work else AgentAttemptEnding.BUG
        return AttemptResult(ending, str(failure).rstrip("."), cause="outage")

    def stop(self, ending: AgentAttemptEnding, detail: str) -> None:
        """Tell the attempt to stop with this ending, unless it is publishing.

        A push that has begun is finished, together with its pull request. Only a rate limit, which may last an
        hour, is not waited for: the next attempt then completes what is missing.
        """
        if self.is_publishing and not self._parts.limit_gate.is_holding_writes:
            self._deferred_stop = ending, detail
        elif not self.stopped.done():
            self.stopped.set_result(AttemptResult(ending, detail))

    async def end(self, result: AttemptResult) -> None:
        """Report the attempt's result to the bot, which then takes the issue back or waits for its pull request."""
        await self.transcript.send_rest(timeout_seconds=2)
        request = runs.End(
            profile=self._parts.profile.name,
            token=self.spec.token,
            ending=result.ending,
            seconds=self.seconds_used,
            dollars=self.dollars_spent,
            pull_request=result.pull_request,
            output=self.transcript.tail,
            broke_off=result.leaves_requests_open,
            give_back=result.give_back,
            delivered=result.delivered,
            passed=result.passed,
            failed_command=result.failed_command,
            reply=result.reply,
            unpublished=result.unpublished,
            workflow_diff=result.workflow_diff,
            script_failure=result.script_failure,
            foreign_head=result.foreign_head or None,
        )
        try:
            answer = await self._parts.bot.call_with_retry(END, request)
        except OperationFailed as failure:
            self._report_end(result, f"{result.detail}. That was not recorded, since {str(failure).rstrip('.')}")
            await self._give_back_as_lost()
        else:
            self._report_end(result, _add_answer_to_detail(result.detail, answer))
        # The bot may have been away until now, or much was left.
        await self.transcript.send_rest(timeout_seconds=60)

    async def _give_back_as_lost(self) -> None:
        """Report only the attempt's time and cost, so that the bot ends it as it would if its runner had died.

        If even that fails, wait until the claim has expired. Before that, the slot would get this attempt again.
        """
        request = runs.End(
            profile=self._parts.profile.name,
            token=self.spec.token,
            ending=AgentAttemptEnding.VANISHED,
            seconds=self.seconds_used,
            dollars=self.dollars_spent,
        )
        for _ in range(CLAIM_LIFETIME_SECONDS // GIVE_BACK_INTERVAL_SECONDS + 1):
            with suppress(OperationFailed):
                await self._parts.bot.call_with_retry(END, request)
                return
            await asyncio.sleep(GIVE_BACK_INTERVAL_SECONDS)

    def _report_end(self, result: AttemptResult, detail: str) -> None:
        machine_fault = self._secrets.mask(detail) if result.ending is AgentAttemptEnding.NO_PROGRAM else ""
        if self.unpublished_work_path and result.pull_request is None and self.unpublished_work_path not in detail:
            detail += ". " + describe_kept_work("The work", self.unpublished_work_path, self._parts.environment)
        local_file = result.failed_command.local_file if result.failed_command else ""
        self.report_event(
            RunnerEvent(
                event="ended", ending=result.ending, local_file=local_file, machine_fault=machine_fault, detail=detail
            )
        )

    def report_event(self, event: RunnerEvent) -> None:
        """Report ``event`` to the user, with this attempt's slot, item and number, and with secrets masked."""
        spec = self.spec
        event = replace(event, detail=self._secrets.mask(event.detail))
        self._parts.report(replace(event, slot=self._slot, item=spec.item, attempt=spec.attempt))

    def _report_notice(self, sentence: str) -> None:
        self.report_event(RunnerEvent(event="notice", detail=sentence))

    def _on_agent_started(self) -> None:
        self._has_agent_started = True
        self._heartbeat_requested.set()  # the bot charges a lost runner only if it knows that the agent started
        # A closed output is no fault of the agent: the next report raises it.
        with suppress(OSError):
            detail = "the script started" if self._parts.profile.script else ""
            self.report_event(RunnerEvent(event="started", detail=detail))

    def should_wait_for_cost(self) -> bool:
        """Return whether the stopped agent gave its issue back, has a budget, and has not reported its cost yet."""
        return self.was_given_back and self.dollars_spent is None and self.spec.dollars_left is not None

    async def renew_forever(self) -> None:
        """Send heartbeats until cancelled, and stop the attempt if the claim cannot be renewed for too long."""
        renewed_at = time.monotonic()
        failed_calls = 0
        while True:
            with suppress(TimeoutError):
                await wait_for(self._heartbeat_requested.wait(), HEARTBEAT_INTERVAL_SECONDS)
            self._heartbeat_requested.clear()
            if self._deferred_stop and self._parts.limit_gate.is_holding_writes:
                self.stop(*self._deferred_stop)
            if self.stage == "agent" or self.activity == _FIXING:
                with suppress(OSError):  # the next stage reports it
                    self._save_progress()
            sent_at = time.monotonic()
            try:
                await wait_for(self._send_heartbeat(), CLAIM_LIFETIME_SECONDS / 20)
                renewed_at = sent_at
                failed_calls = 0
            except (Outage, TimeoutError) as error:
                # Finished work may go on: the heartbeat before its push decides.
                if isinstance(error, OperationFailed) and self.stage in ("prepare", "agent"):
                    failed_calls += 1
                    if failed_calls == MAX_FAILED_CALLS:
                        result = self.describe_failed_call(error)
                        self.stop(result.ending, result.detail)
                if time.monotonic() - renewed_at > MAX_UNRENEWED_FRACTION * CLAIM_LIFETIME_SECONDS:
                    self.stop(AgentAttemptEnding.STOPPED, "the claim could not be renewed")

    async def _send_heartbeat(
        self, *, retry: bool = False, text_digest: str = "", push: AttemptResult | None = None
    ) -> str:
        """Send one heartbeat, and apply the limits or the order to stop that the bot answers with.

        Return the reason why the bot's state is stale, or an empty string if it is not. An agent that has
        finished is judged, even if it ended at its limit.
        """
        bot = self._parts.bot
        progress = self.progress
        self._secrets = self._parts.gather_secrets(self.spec)  # A sign-in may have renewed itself.
        if self._secrets.values != self._fingerprints.secrets.values:
            self._fingerprints = FingerprintPages(self._secrets)
        heartbeat = runs.Beat(
            profile=self._parts.profile.name,
            token=self.spec.token,
            seconds=self.seconds_used,
            dollars=self.dollars_spent or None,
            estimated_dollars=self._estimated_dollars,
            output=self.transcript.tail,
            fingerprints=self._fingerprints.first_page,
            text_digest=text_digest,
            activity=self.programs.current,
        )
        if push:
            heartbeat = structs.replace(
                heartbeat, passed=push.passed, pushing=push.delivered, broke_off=push.leaves_requests_open
            )
        seconds_alive = progress.alive
        spent = progress.dollars or 0
        call = bot.call_with_retry if retry else bot.call
        answer = await call(BEAT, heartbeat)
        plain_heartbeat = structs.replace(heartbeat, text_digest="", passed=None, pushing=None, broke_off=False)
        for offset, page in () if answer.stop else self._fingerprints.iter_due_pages(answer.fingerprint_count):
            await call(BEAT, structs.replace(plain_heartbeat, fingerprints=page, fingerprint_offset=offset))
        self._resize(answer.slots)
        self._seconds_left = answer.seconds_left
        self._dollars_left = answer.dollars_left
        if not answer.stop:  # a person may have raised a limit
            progress.most_seconds = answer.seconds_left and seconds_alive + answer.seconds_left
            progress.most_dollars = answer.dollars_left and spent + answer.dollars_left
        if answer.has_late_remark:
            self._files.update_attempt(misses_edit=True, reviews=None)
        if answer.stop is AgentAttemptEnding.PUSH_FAILED:
            if self.stage == "push":
                raise Outage(answer.message)
        elif answer.stop and not (answer.stop is AgentAttemptEnding.LIMIT and self._is_past_agent):
            self.stop(answer.stop, answer.message)
        return answer.stale

    async def ensure_still_valid(self, push: AttemptResult | None = None) -> None:
        """Raise CancelledError if the claim has ended, or the issue has changed since the work was done.

        This first waits until the bot has caught up with GitHub. Before a push, it raises Outage if GitHub
        does not show the issue. ``push`` is the result that the attempt will have if that push succeeds.
        """
        text_digest = ""
        if self.stage in ("judge", "push"):
            text_digest = self._files.read_saved_attempt().text_digest or self.spec.text_digest
        stale_reason = await self._send_heartbeat(retry=True, text_digest=text_digest, push=push)
        if stale_reason and not self.stopped.done():
            self.report_event(RunnerEvent(event="notice", detail=f"{self.spec.item} waits, since {stale_reason}"))
        while stale_reason and not self.stopped.done():
            await asyncio.sleep(STALE_POLL_INTERVAL_SECONDS)
            stale_reason = await self._send_heartbeat(retry=True, text_digest=text_digest)
        if self.stopped.done():
            raise asyncio.CancelledError

    def begin_stage(self, stage: Stage, activity: str) -> None:
        """Enter ``stage`` and save it, so that a runner that is killed can resume there."""
        self.stage = stage
        self.activity = activity
        self._save_progress()

    def begin_fix(self, launch_spec: LaunchSpec) -> LaunchSpec:
        """Count the agent's next run on top of its first, and return ``launch_spec`` with the time and money left.

        The stage is ``judge``, so that a limit or a restart ends only this run, and the tested work is published.
        """
        self._seconds_before = self.seconds_used
        self._dollars_before = self.dollars_spent
        self._has_agent_started = False
        self.probe_progress.alive = 0
        self.probe_progress.dollars = None
        self.progress = ProgramProgress(self._on_agent_started)
        self.begin_stage("judge", _FIXING)
        minutes = None if self._seconds_left is None else self._seconds_left / 60
        return replace(launch_spec, minutes=minutes, dollars=self._dollars_left)

    def end_fix(self) -> None:
        """Take the estimate for the cost of a fix that has reported none."""
        if self._has_agent_started and self.progress.dollars is None and (estimate := self._estimate_cost_of_fix()):
            self.progress.dollars = estimate
            detail = f"The fix of {self.spec.item} reported no cost, so ecos assumes ${estimate:.2f}"
            self.report_event(RunnerEvent(event="notice", detail=detail))
        self.begin_stage("judge", "testing")

    def _estimate_cost_of_fix(self) -> float:
        return estimate_cost(self.progress, self._seconds_before, self._dollars_before or 0)

    def _save_progress(self) -> None:
        dollars = None if self.stage == "agent" and not self._has_agent_started else self.dollars_spent
        if dollars is None and self.activity == _FIXING:
            dollars = self._estimated_dollars
        saved = replace(self._files.read_saved_attempt(), token=self.spec.token, stage=self.stage)
        self._files.save_attempt(replace(saved, seconds=self.seconds_used, dollars=dollars))
