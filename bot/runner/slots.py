"""The runner: each slot waits for an attempt, runs it, and reports it. The bot says how many slots there are."""

import asyncio
import dataclasses
import time
from contextlib import closing, suppress

from msgspec.structs import replace

from bot.errors import Outage
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import LIST, NEXT
from bot.record.clients import NOT_STARTED_ENDINGS, AttemptEnding
from bot.runner.agents.dollars import write_dollar_warning
from bot.runner.agents.profiles import Profile
from bot.runner.attempt import Attempt
from bot.runner.blame.base_watch import BaseWatch
from bot.runner.claim import CLAIM_SECONDS
from bot.runner.parts import Event, Parts
from bot.runner.result import Result
from bot.system.tasks import cancel, wait_for

WAIT_SECONDS = 10
"""Of one request for work. It returns as soon as there is some."""
LEAVE_SECONDS = 10
"""How long a runner that stops tries to reach the bot."""
TIDY_SECONDS = 60
_MOST_WORKSPACES = 2_000
_LEFT = Result(AttemptEnding.STOPPED, "the runner was stopped")


class Runner:
    """``asked``: the request for work, of any slot. ``once``: end when nothing can start without a person.

    ``attempts``: by slot; ``None`` while it waits. ``idle``: why. ``faults``: attempts that this machine or the agent's
    account made impossible; with ``once``, also work that still waits after such a fault, a paused profile, a
    repository that ecos cannot read, and an installation that stands back.
    """

    def __init__(self, parts: Parts, asked: runs.Next, *, once: bool = False) -> None:
        self.attempts: dict[int, Attempt | None] = {}
        self.idle = ""
        self.faults = 0
        self._parts = parts
        self._once = once
        self._asked = replace(asked, lasting=CLAIM_SECONDS)
        self._wanted = asked.limits.slots or 1
        self._reason = ""
        self._tasks: dict[int, asyncio.Task[None]] = {}
        self._looking: set[int] = set()
        """The slots whose answer comes at once, and may be an attempt."""
        self._leaving = asyncio.Event()
        self._error: BaseException | None = None
        self._bases = BaseWatch(parts, asked.runner)
        self._still_open: set[str] = set()
        self._untested: set[str] = set()
        self._dollar_warning = write_dollar_warning(parts.profile)
        parts.bot.changed = self._connection_changed

    def stop(self) -> None:
        """End the agents, keep their work, and give the issues back."""
        self._leaving.set()
        for attempt in filter(None, self.attempts.values()):
            attempt.claim.stop(_LEFT.ending, _LEFT.detail)

    def change_profile(self, profile: Profile, asked: runs.Next) -> None:
        """Use ``profile``, and the skills and limits of ``asked``, from the next attempt on."""
        self._parts = dataclasses.replace(self._parts, profile=profile)
        self._asked = replace(self._asked, skills=asked.skills, limits=asked.limits)
        self._bases.change_profile(profile)
        self._dollar_warning = write_dollar_warning(profile)

    async def run(self) -> None:
        """Raises UserMistake or Misconfigured if the bot refuses the runner, once all agents have ended."""
        if self._asked.limits.dollars or self._asked.limits.daily_dollars:
            self._warn_of_dollar_limit()
        self._resize(self._wanted)
        chores = asyncio.create_task(self._chores())
        chores.add_done_callback(self._done)
        try:
            await self._leaving.wait()
            await cancel(chores)
            await self._leave()
        finally:
            await cancel(chores, *self._tasks.values(), again=LEAVE_SECONDS)
        if self._error:
            raise self._error

    def _resize(self, slots: int | None) -> None:
        """A slot that is too many ends after its attempt. The first always stays, to hear of changes."""
        self._wanted = self._wanted if slots is None else slots
        for slot in range(1, max(self._wanted, 1) + 1):
            self._open(slot)

    def _open(self, slot: int) -> None:
        if slot not in self.attempts and not self._leaving.is_set():
            self.attempts[slot] = None
            self._tasks[slot] = asyncio.create_task(self._slot(slot))
            self._tasks[slot].add_done_callback(self._done)

    def _done(self, task: asyncio.Task[None]) -> None:
        if not task.cancelled() and (error := task.exception()):
            self._error = self._error or error
            self.stop()

    async def _slot(self, slot: int) -> None:
        wait = 0
        while not self._leaving.is_set():
            began = time.monotonic()
            if not wait:
                self._looking.add(slot)
            answer = await self._ask_for_work(slot, wait)
            self._looking.discard(slot)
            self._resize(answer.slots)
            if answer.job:
                await self._attempt(slot, answer.job)
                await self._try_bases(answer)
                wait = 0
            elif slot > max(answer.slots, 1):
                break
            elif await self._try_bases(answer):
                wait = 0
            else:
                self._found_nothing(answer)
                await asyncio.sleep(min(wait, 0.25) - (time.monotonic() - began))
                wait = 1 if self._once else WAIT_SECONDS
        del self.attempts[slot]

    async def _ask_for_work(self, slot: int, wait: int) -> runs.NextResult:
        """Say that this runner can join a plan's branch, once the bot has shown that it takes that field."""
        asked = replace(self._asked, slot=slot, wait=wait)
        answer = await self._parts.bot.insist(NEXT, asked)
        if answer.takes_can_join and not asked.can_join:
            self._asked = replace(self._asked, can_join=True)
            if answer.job is None:
                return await self._ask_for_work(slot, wait)
        return answer

    async def _try_bases(self, answer: runs.NextResult) -> bool:
        """Use the free slot for the bases of waiting repositories. Returns whether one is fixed."""
        return not self._leaving.is_set() and await self._bases.try_again(answer.waiting)

    def _found_nothing(self, answer: runs.NextResult) -> None:
        self.idle = answer.message
        busy = any(self.attempts.values()) or self._bases.is_busy or bool(self._looking)
        finished = self._once and not (busy or answer.more)
        news = answer.reason != self._reason and not self._looking
        if not busy and not self._leaving.is_set() and (finished or news):
            self._reason = answer.reason
            self._parts.report(Event(event="idle", detail=answer.message))
        if finished:
            self.faults += answer.reason in ("backoff", "paused", "stale", "stands-back")
            self._leaving.set()

    async def _attempt(self, slot: int, job: runs.Job) -> None:
        if job.dollars_left is not None:  # The limit may come from `ecos run set`.
            self._warn_of_dollar_limit()
        profile = self._parts.profile
        self._note_missing_tests(job.repository)
        attempt = self.attempts[slot] = Attempt(self._parts, slot, job, self._resize)
        self._reason = ""
        result = _LEFT
        try:
            if not self._leaving.is_set():
                result = await attempt.run()
        except Exception:
            await self._end(attempt, result)
            raise
        else:
            self.faults += result.ending in NOT_STARTED_ENDINGS
            if result.base:
                self._bases.note_failure(result.base, profile)
            await self._end(attempt, result)
        finally:
            self.attempts[slot] = None

    async def _end(self, attempt: Attempt, result: Result) -> None:
        ending = asyncio.create_task(attempt.claim.end(result))
        leaving = asyncio.create_task(self._leaving.wait())
        try:
            await asyncio.wait([ending, leaving], return_when=asyncio.FIRST_COMPLETED)
            await wait_for(ending, LEAVE_SECONDS)
        except TimeoutError:
            self._notice(
                f"{attempt.job.item} was not given back: the next runner here resumes it, or its claim expires"
            )
        finally:
            await cancel(ending, leaving)

    async def _leave(self) -> None:
        """A request that is cancelled may have claimed an issue all the same, so each waiting slot asks once more."""
        waiting = [slot for slot, attempt in self.attempts.items() if attempt is None]
        await cancel(*(self._tasks[slot] for slot in waiting))
        await asyncio.wait(self._tasks.values())
        if self._error is None:
            await asyncio.gather(*map(self._sign_off, waiting or [1]))
        if self._once and self._error is None:
            await self._tidy()

    async def _sign_off(self, slot: int) -> None:
        last = replace(self._asked, slot=slot, limits=replace(self._asked.limits, slots=0))
        with suppress(Outage):  # The outage was reported already, and a claim expires by itself.
            if job := (await self._parts.bot.call(NEXT, last)).job:
                await self._attempt(slot, job)

    async def _chores(self) -> None:
        """First it finds the attempts of slots that this runner had before its restart, and has no more."""
        for run in (await self._parts.bot.insist(LIST, runs.List())).runs:
            runner, _, slot = (run.slot or "").rpartition("-")
            if runner == self._asked.runner:
                self._open(int(slot))
        while True:
            await self._tidy()
            await asyncio.sleep(TIDY_SECONDS)

    async def _tidy(self) -> None:
        """Remove the workspaces of issues that have ended. GitHub confirms it: they may be those of another bot."""
        parts = self._parts
        try:
            parts.folder.remove_old_logs()
            kept = {str(one.ref): one for one in await asyncio.to_thread(parts.workspaces.kept)}
            items = tuple(kept.keys() - self._still_open)[:_MOST_WORKSPACES]
            ended = (await parts.bot.call(LIST, runs.List(items))).ended if items else ()
        except (Outage, OSError) as error:
            self._notice(f"Old workspaces were not removed: {error}")
            return
        for item in ended:
            files = parts.folder.issue(item)
            workspace = kept[item]
            try:
                if not await parts.pulls.has_ended(workspace.ref):
                    self._still_open.add(item)
                elif lock := files.lock():
                    with closing(lock):
                        await workspace.remove()
                        files.remove()
                    if workspace.set_aside:
                        self._notice(f"Unpublished work on {item} is kept in {workspace.set_aside}")
            except (Outage, OSError) as error:
                self._notice(f"The workspace of {item} was not removed: {error}")

    def _connection_changed(self, outage: Outage | None) -> None:
        self._notice(f"{outage}. Trying again." if outage else "ecos answers again.")

    def _warn_of_dollar_limit(self) -> None:
        """Say once that the limit cannot stop the agent."""
        if self._dollar_warning:
            self._notice(self._dollar_warning)
            self._dollar_warning = None

    def _note_missing_tests(self, repository: str) -> None:
        """Say once that the work in ``repository`` is not tested."""
        if repository not in self._untested and self._parts.profile.lacks_tests(repository):
            self._untested.add(repository)
            self._notice(
                f"{repository} has no test command: `ecos run tests {repository}` proposes one"
            )

    def _notice(self, detail: str) -> None:
        self._parts.report(Event(event="notice", detail=detail))
