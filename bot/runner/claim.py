"""The claim of a running attempt: renews it, tells the bot what the agent has used, and hears when to stop."""

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

from bot.errors import Outage
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import BEAT, END
from bot.record.clients import AttemptEnding
from bot.runner.agents import supervise
from bot.runner.agents.log import end_of
from bot.runner.folder import Saved, Stage
from bot.runner.parts import Event, Parts
from bot.runner.result import Result
from bot.system.tasks import wait_for

BEAT_SECONDS = 2.0
STALE_SECONDS = 1.0
"""Between two questions whether the bot has caught up."""
CLAIM_SECONDS = 300
"""A claim expires so long after the last beat that the bot has stored, which may be a fifth of this old."""
UNRENEWED = 0.7
"""The part of that time without an answer after which the agent is stopped. A last beat and its end need the rest."""


def _read_earlier_use(job: runs.Job, saved: Saved) -> tuple[float, float | None]:
    """Seconds and dollars, before this runner took the attempt. The bot does not store each beat."""
    if saved.token != job.token:
        return job.seconds, job.dollars
    dollars = None if saved.dollars is None else max(job.dollars or 0, saved.dollars)
    unsaved = BEAT_SECONDS if saved.stage == "agent" else 0  # so even the shortest run is charged
    return max(job.seconds, saved.seconds + unsaved), dollars


class Claim:
    """``resize`` hears how many slots the bot wants."""

    def __init__(
        self, parts: Parts, slot: int, job: runs.Job, resize: Callable[[int | None], None]
    ) -> None:
        self.job = job
        self.stage: Stage = "prepare"
        self.activity = "preparing"
        """What the table of slots shows."""
        self.progress = supervise.Progress(self._note_start)
        self.trial = supervise.Progress()
        """Of the trivial task, whose time and cost count for this attempt."""
        self.is_publishing = False
        self.kept_in = ""
        """The workspace, once it may have unpublished work."""
        self.stopped: asyncio.Future[Result] = asyncio.get_running_loop().create_future()
        self._parts = parts
        self._slot = slot
        self._resize = resize
        self._secrets = parts.secrets(job)
        self._files = parts.folder.issue(job.item)
        self._seconds_before, self._dollars_before = _read_earlier_use(job, self._files.read())
        self._ran = False
        self._beat_now = asyncio.Event()

    @property
    def seconds(self) -> float:
        """Above 0 once an agent has started, so that even a silent one is charged."""
        own = max(self.progress.alive, 0.001 if self._ran else 0)
        return self._seconds_before + own + self.trial.alive

    @property
    def dollars(self) -> float | None:
        """``None``: an agent ran, and has not said what it cost."""
        if not self._ran:
            return self._dollars_before
        spent = self.progress.dollars
        if spent is None:
            return None
        return spent + (self._dollars_before or 0) + (self.trial.dollars or 0)

    def stop(self, ending: AttemptEnding, detail: str) -> None:
        """A push that has begun is finished, with its pull request."""
        if not (self.stopped.done() or self.is_publishing):
            self.stopped.set_result(Result(ending, detail))

    async def end(self, result: Result) -> None:
        """Tell the bot, which takes the issue back, or waits for its pull request."""
        name = self._parts.profile.name
        token = self.job.token
        pull = result.pull_request
        end = runs.End(
            name,
            token,
            result.ending,
            self.seconds,
            self.dollars,
            pull,
            self._output(),
            result.broke_off,
            result.give_back,
            result.delivered if self.job.takes_delivery else None,
        )
        answer = await self._parts.bot.insist(END, end)
        detail = f"{result.detail}. {answer.message.rstrip('.')}" if answer.asked else result.detail
        if self.kept_in and pull is None and self.kept_in not in detail:
            detail += f". The work is kept in {self.kept_in}"
        self.report(Event(event="ended", ending=result.ending, detail=detail))

    def _output(self) -> str:
        return self._secrets.mask(end_of(self._files.log, runs.OUTPUT_SIZE))

    def report(self, event: Event) -> None:
        job = self.job
        event = replace(event, detail=self._secrets.mask(event.detail))
        self._parts.report(replace(event, slot=self._slot, item=job.item, attempt=job.attempt))

    def _note_start(self) -> None:
        self._ran = True
        self._beat_now.set()  # the bot charges a lost runner only if it knows that the agent started
        # A closed output is no fault of the agent: the next report raises it.
        with suppress(OSError):
            self.report(Event(event="started"))

    def may_report_cost(self) -> bool:
        gave_back = self.stopped.result().ending in (AttemptEnding.ASKED, AttemptEnding.BLOCKED)
        return gave_back and self.dollars is None and self.job.dollars_left is not None

    async def keep_renewing(self) -> None:
        renewed = time.monotonic()
        while True:
            with suppress(TimeoutError):
                await wait_for(self._beat_now.wait(), BEAT_SECONDS)
            self._beat_now.clear()
            if self.stage == "agent":
                with suppress(OSError):  # the next stage reports it
                    self._save()
            sent = time.monotonic()
            try:
                await wait_for(self._beat(), CLAIM_SECONDS / 20)
                renewed = sent
            except (Outage, TimeoutError):
                if time.monotonic() - renewed > UNRENEWED * CLAIM_SECONDS:
                    self.stop(AttemptEnding.STOPPED, "the claim could not be renewed")

    async def _beat(self, *, insist: bool = False, text_digest: str = "") -> str:
        """Returns why the bot is stale, if so. An agent that has finished is judged, even if it ended at its limit."""
        bot = self._parts.bot
        progress = self.progress
        beat = runs.Beat(
            self._parts.profile.name,
            self.job.token,
            self.seconds,
            self.dollars or None,
            self._output(),
            self._secrets.take_fingerprints() if self.job.takes_fingerprints else (),
            text_digest,
        )
        alive = progress.alive
        spent = progress.dollars or 0
        answer = await (bot.insist if insist else bot.call)(BEAT, beat)
        self._resize(answer.slots)
        if not answer.stop:  # a person may have raised a limit
            progress.most_seconds = answer.seconds_left and alive + answer.seconds_left
            progress.most_dollars = answer.dollars_left and spent + answer.dollars_left
        if answer.stop is AttemptEnding.PUSH_FAILED:
            if self.stage == "push":
                raise Outage(answer.message)
        elif answer.stop and not (
            answer.stop is AttemptEnding.LIMIT and self.stage in ("judge", "push")
        ):
            self.stop(answer.stop, answer.message)
        return answer.stale

    async def check(self) -> None:
        """Stop if the claim has ended, or the issue has changed since the work was done.

        It first waits until the bot has caught up. Raises Outage before a push if GitHub does not show the issue.
        """
        text_digest = ""
        if self.job.text_digest and self.stage in ("judge", "push"):
            text_digest = self._files.read().text_digest or self.job.text_digest
        stale = await self._beat(insist=True, text_digest=text_digest)
        if stale and not self.stopped.done():
            self.report(Event(event="notice", detail=f"{self.job.item} waits, since {stale}"))
        while stale and not self.stopped.done():
            await asyncio.sleep(STALE_SECONDS)
            stale = await self._beat(insist=True, text_digest=text_digest)
        if self.stopped.done():
            raise asyncio.CancelledError

    def begin_stage(self, stage: Stage, activity: str) -> None:
        self.stage = stage
        self.activity = activity
        self._save()

    def _save(self) -> None:
        dollars = None if self.stage == "agent" and not self._ran else self.dollars
        saved = replace(self._files.read(), token=self.job.token, stage=self.stage)
        self._files.write(replace(saved, seconds=self.seconds, dollars=dollars))
