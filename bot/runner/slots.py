"""Runs the slots of a runner: each slot waits for an attempt, runs it and reports it.

The bot says how many slots there are.
"""

import asyncio
import dataclasses
import time
from contextlib import suppress

from msgspec.structs import replace

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.runs import arguments as runs
from bot.features.runs.chore_arguments import ListChores
from bot.features.runs.merge_test_arguments import OfferMergeTests
from bot.features.runs.operations import CHORES, LIST, NEXT, OFFER_MERGE_TESTS
from bot.features.runs.plan_review.arguments import PlanReviewOffer
from bot.record.clients import NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.runner.agents.dollar_warning import build_dollar_limit_warning
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.attempt.claim import CLAIM_LIFETIME_SECONDS
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.blame.base_watch import BaseBranchWatcher
from bot.runner.disk.cleaning import FolderCleaner
from bot.runner.disk.guard import DiskGuard
from bot.runner.jobs.chores import ChoreWatcher
from bot.runner.jobs.kinds.plan_review import try_plan_review
from bot.runner.jobs.kinds.planning import try_reading
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.publishing.saved_reports import post_overdue_reports
from bot.runner.result import AttemptResult
from bot.system.tasks import cancel_and_wait, wait_for

LONG_POLL_SECONDS = 10
"""How long one request for work may wait. The request returns as soon as there is work."""
SHUTDOWN_TIMEOUT_SECONDS = 10
"""How long a runner that stops tries to reach the bot."""
CLEANUP_INTERVAL_SECONDS = 60
CHORE_POLL_SECONDS = 2
PLAN_REVIEW_POLL_SECONDS = 5
MAX_WAIT_FOR_PLAN_REVIEW_SECONDS = 180
"""How long ``once`` waits for the bot to read the last push of a complete joint run."""
MAX_REMOVAL_DELAY_SECONDS = 2
"""How long the removal of a workspace leaves processor and disk to slots that are starting their agents."""
_DISK_REASON = "disk"
_RUNNER_STOPPED_RESULT = AttemptResult(AgentAttemptEnding.STOPPED, "the runner was stopped")


class AgentRunner:
    """Runs one agent in each slot, and asks the bot for an issue when a slot is free.

    ``work_request`` is the request for work that all slots send. With ``once``, the runner ends when nothing
    more can start without a person.
    """

    def __init__(self, parts: RunnerParts, work_request: runs.Next, *, once: bool = False) -> None:
        self.attempts: dict[int, AttemptExecutor | None] = {}
        """The running attempt of each slot, or None while the slot waits for work."""
        self.idle_message = ""
        """The bot's latest explanation of why there is no work."""
        self.fault_count = 0
        """The number of attempts that this machine or the agent's account made impossible.

        With ``once``, it also counts work that still waits after such a fault, a paused profile, a repository
        that ecos cannot read, and an installation that stands back.
        """
        self._parts = parts
        self._once = once
        self._work_request = replace(work_request, lasting=CLAIM_LIFETIME_SECONDS)
        self._wanted_slots = work_request.limits.slots or 1
        self._last_idle_reason = ""
        self._tasks: dict[int, asyncio.Task[None]] = {}
        self._slots_awaiting_answer: set[int] = set()
        """The slots whose request for work is answered at once, possibly with an attempt."""
        self._stopping = asyncio.Event()
        self._error: BaseException | None = None
        self._base_watch = BaseBranchWatcher(parts, work_request.runner)
        self._chore_watcher = ChoreWatcher()
        self._is_trying_chores = False
        self._is_reviewing_plan = False
        self._cleaner = FolderCleaner(parts)
        self._attempt_ended = asyncio.Event()
        self._disk_guard = DiskGuard(parts, self._cleaner)
        self._takes_disk_space = False
        self._repositories_without_tests: set[str] = set()
        self._dollar_warning = build_dollar_limit_warning(parts.profile)
        parts.bot.on_outage_change = self._report_connection_change

    @property
    def _is_busy(self) -> bool:
        return (
            any(self.attempts.values())
            or self._base_watch.is_busy
            or self._is_trying_chores
            or self._is_reviewing_plan
            or bool(self._slots_awaiting_answer)
        )

    def stop(self) -> None:
        """End the agents, keep their work, and give the issues back."""
        self._stopping.set()
        for attempt in filter(None, self.attempts.values()):
            attempt.claim.stop(_RUNNER_STOPPED_RESULT.ending, _RUNNER_STOPPED_RESULT.detail)

    def change_profile(self, profile: AgentLaunchProfile, work_request: runs.Next) -> None:
        """Use ``profile``, and the skills and limits of ``work_request``, from the next attempt on."""
        self._parts = dataclasses.replace(self._parts, profile=profile)
        self._work_request = replace(self._work_request, skills=work_request.skills, limits=work_request.limits)
        self._base_watch.change_profile(profile)
        self._dollar_warning = build_dollar_limit_warning(profile)

    async def run(self) -> None:
        """Run the slots until the runner is stopped or, with ``once``, has no more work.

        If the bot refuses the runner, this raises UserMistake or Misconfigured once all agents have ended.
        """
        if self._work_request.limits.dollars or self._work_request.limits.daily_dollars:
            self._warn_of_dollar_limit()
        self._set_slot_count(self._wanted_slots)
        side_tasks = [asyncio.create_task(self._run_housekeeping())]
        if not self._once:
            side_tasks.append(asyncio.create_task(self._watch_chores()))
            side_tasks.append(asyncio.create_task(self._do_readings()))
            side_tasks.append(asyncio.create_task(self._keep_reviewing_plans()))
        removal_task = asyncio.create_task(self._keep_removing_published_workspaces())
        for task in (*side_tasks, removal_task):
            task.add_done_callback(self._stop_if_task_failed)
        try:
            await self._stopping.wait()
            await cancel_and_wait(*side_tasks, repeat_seconds=SHUTDOWN_TIMEOUT_SECONDS)
            await self._shut_down_slots()
        finally:
            await cancel_and_wait(
                *side_tasks, removal_task, *self._tasks.values(), repeat_seconds=SHUTDOWN_TIMEOUT_SECONDS
            )
        if self._error:
            raise self._error

    def _set_slot_count(self, slots: int | None) -> None:
        """Set the wanted number of slots, and open those that are missing. None keeps the number.

        A surplus slot ends after its attempt. The first slot always stays, so that the runner learns of
        changes.
        """
        self._wanted_slots = self._wanted_slots if slots is None else slots
        for slot in range(1, max(self._wanted_slots, 1) + 1):
            self._open_slot(slot)

    def _open_slot(self, slot: int) -> None:
        if slot not in self.attempts and not self._stopping.is_set():
            self.attempts[slot] = None
            self._tasks[slot] = asyncio.create_task(self._run_slot(slot))
            self._tasks[slot].add_done_callback(self._stop_if_task_failed)

    def _stop_if_task_failed(self, task: asyncio.Task[None]) -> None:
        if not task.cancelled() and (error := task.exception()):
            self._error = self._error or error
            self.stop()

    async def _run_slot(self, slot: int) -> None:
        """Ask for work and run attempts in ``slot``, until the runner stops or the slot is no longer wanted."""
        wait_seconds = 0
        while not self._stopping.is_set():
            started_at = time.monotonic()
            if not wait_seconds:
                self._slots_awaiting_answer.add(slot)
            answer = await self._ask_for_work(slot, wait_seconds)
            self._slots_awaiting_answer.discard(slot)
            self._set_slot_count(answer.slots)
            if answer.job:
                await self._run_attempt(slot, answer.job)
                await self._retest_failed_bases(answer)
                wait_seconds = 0
            elif slot > max(answer.slots, 1):
                break
            elif (
                await self._retest_failed_bases(answer)
                or await self._try_last_chores(slot)
                or await self._try_last_plan_review(answer)
            ):
                wait_seconds = 0
            else:
                self._handle_no_work(answer)
                await asyncio.sleep(min(wait_seconds, 0.25) - (time.monotonic() - started_at))
                wait_seconds = 1 if self._once else LONG_POLL_SECONDS
        del self.attempts[slot]

    async def _ask_for_work(self, slot: int, wait_seconds: int) -> runs.NextResult:
        """Ask the bot for an attempt for ``slot``, and wait up to ``wait_seconds`` for one.

        The request says that this runner can join a plan's branch, or that it lacks disk space, only once the
        bot has shown that it accepts that field.
        """
        shortage = await self._disk_guard.make_room()
        work_request = replace(self._work_request, slot=slot, wait=wait_seconds)
        asks_for_no_slots = bool(shortage) and not self._takes_disk_space
        if asks_for_no_slots:  # Then no bot starts an attempt, however old it is.
            work_request = replace(work_request, limits=replace(work_request.limits, slots=0))
        elif shortage:
            work_request = replace(work_request, lacks_disk_space=True)
        answer = await self._parts.bot.call_with_retry(NEXT, work_request)
        self._takes_disk_space = answer.takes_disk_space
        can_say_more = asks_for_no_slots and answer.takes_disk_space
        if answer.takes_can_join and not work_request.can_join:
            self._work_request = replace(self._work_request, can_join=True)
            can_say_more = True
        if can_say_more and answer.job is None:
            return await self._ask_for_work(slot, wait_seconds)
        if asks_for_no_slots:
            answer = replace(answer, slots=self._wanted_slots, reason=_DISK_REASON)
        if shortage and answer.reason == _DISK_REASON:
            return replace(answer, message=shortage)
        return answer

    async def _retest_failed_bases(self, answer: runs.NextResult) -> bool:
        """Use the free slot to test the failed base branches of waiting repositories again. Return whether
        one is fixed.
        """
        if self._stopping.is_set() or self._disk_guard.lacks_room:
            return False
        return await self._base_watch.retry_bases(answer.waiting)

    async def _watch_chores(self) -> None:
        """Try the chores of the profile beside the slots, so that a merge never waits for an agent to finish."""
        offered = None
        while True:
            profile = self._parts.profile
            offer = OfferMergeTests(
                profile.name, self._work_request.runner, profile.list_test_patterns(), profile.has_wrapper
            )
            if offer != offered:
                with suppress(Outage):  # The slots report it if the bot refuses the runner.
                    await self._parts.bot.call_if_offered(OFFER_MERGE_TESTS, offer)
                    offered = offer
            await self._try_due_chores()
            await asyncio.sleep(CHORE_POLL_SECONDS)

    async def _do_readings(self) -> None:
        """Do the readings of the profile beside the slots, since a person waits for each."""
        while True:
            with suppress(Outage):  # The slots report it.
                chores = await self._parts.bot.call_if_offered(CHORES, ListChores(self._parts.profile.name))
                readings = chores.readings if chores else ()
                for reading in readings:
                    try:
                        await try_reading(self._parts, reading.name)
                    except (OSError, Misconfigured, UserMistake) as error:
                        self._report_notice(f"{reading.profile} cannot read: {error}")
            await asyncio.sleep(CHORE_POLL_SECONDS)

    async def _keep_reviewing_plans(self) -> None:
        """Have complete joint runs reviewed beside the slots."""
        while True:
            await self._try_plan_review()
            await asyncio.sleep(PLAN_REVIEW_POLL_SECONDS)

    async def _try_last_plan_review(self, answer: runs.NextResult) -> bool:
        """With ``once``, have a complete joint run reviewed before the runner ends. Return whether one was."""
        if not self._once or self._is_busy or answer.more:
            return False
        deadline = time.monotonic() + MAX_WAIT_FOR_PLAN_REVIEW_SECONDS
        self._is_reviewing_plan = True
        try:
            while (offer := await self._try_plan_review()).job is None:
                if not offer.is_coming or time.monotonic() > deadline:
                    return False
                await asyncio.sleep(0.5)
            return True
        finally:
            self._is_reviewing_plan = False

    async def _try_plan_review(self) -> PlanReviewOffer:
        request = self._work_request
        if not (request.issue or self._disk_guard.lacks_room):
            with suppress(Outage, OSError):  # The slots report a bot or a folder that fails.
                return await try_plan_review(self._parts, request.plan, waits_for_checks=not self._once)
        return PlanReviewOffer()

    async def _withdraw_offer(self) -> None:
        """Tell the bot that new requests to merge cannot count on this runner. An older bot refuses the call."""
        withdrawal = OfferMergeTests(self._parts.profile.name, self._work_request.runner)
        with suppress(Outage, Misconfigured, UserMistake):
            await self._parts.bot.call(OFFER_MERGE_TESTS, withdrawal)

    async def _try_last_chores(self, slot: int) -> bool:
        """With ``once``, use the first slot for the chores while it has no issue. Return whether it tried any."""
        if not self._once or slot != 1:
            return False
        self._is_trying_chores = True
        try:
            return await self._try_due_chores()
        finally:
            self._is_trying_chores = False

    async def _try_due_chores(self) -> bool:
        """Try each chore that is due, and return whether there was one."""
        parts = self._parts
        try:
            chores = await parts.bot.call_if_offered(CHORES, ListChores(parts.profile.name))
        except Outage:  # The slots report it if the bot refuses the runner.
            return False
        due_chores = self._chore_watcher.select_due(chores.list_all() if chores else ())
        for chore in due_chores:
            await self._chore_watcher.try_chore(parts, chore)
        return bool(due_chores)

    def _handle_no_work(self, answer: runs.NextResult) -> None:
        """Report why the runner is idle if the reason is new. With ``once``, stop the runner if nothing is
        left to do.
        """
        self.idle_message = answer.message
        is_busy = self._is_busy
        is_finished = self._once and not (is_busy or answer.more)
        has_new_reason = answer.reason != self._last_idle_reason and not self._slots_awaiting_answer
        if not is_busy and not self._stopping.is_set() and (is_finished or has_new_reason):
            self._last_idle_reason = answer.reason
            self._parts.report(RunnerEvent(event="idle", detail=answer.message))
        if is_finished:
            self.fault_count += answer.reason in ("backoff", "paused", "stale", "stands-back", _DISK_REASON)
            self._stopping.set()

    async def _run_attempt(self, slot: int, job: runs.RunnerJob) -> None:
        if job.dollars_left is not None:  # The limit may come from `ecos run set`.
            self._warn_of_dollar_limit()
        profile = self._parts.profile
        self._warn_of_missing_tests(job.repository)
        attempt = self.attempts[slot] = AttemptExecutor(self._parts, slot, job, self._set_slot_count)
        self._last_idle_reason = ""
        result = _RUNNER_STOPPED_RESULT
        try:
            if not self._stopping.is_set():
                result = await self._disk_guard.run_attempt(attempt)
        except Exception:
            await self._end_claim(attempt, result)
            raise
        else:
            self.fault_count += result.ending in NOT_STARTED_ENDINGS
            if result.base:
                self._base_watch.note_failure(result.base, profile)
            await self._end_claim(attempt, result)
        finally:
            self.attempts[slot] = None
            self._attempt_ended.set()

    async def _end_claim(self, attempt: AttemptExecutor, result: AttemptResult) -> None:
        """Report the result of ``attempt`` to the bot. A runner that is stopping waits only a limited time for that."""
        end_task = asyncio.create_task(attempt.claim.end(result))
        stopping_task = asyncio.create_task(self._stopping.wait())
        try:
            await asyncio.wait([end_task, stopping_task], return_when=asyncio.FIRST_COMPLETED)
            await wait_for(end_task, SHUTDOWN_TIMEOUT_SECONDS)
        except TimeoutError:
            self._report_notice(
                f"{attempt.job.item} was not given back: the next runner here resumes it, or its claim expires"
            )
        finally:
            await cancel_and_wait(end_task, stopping_task)

    async def _shut_down_slots(self) -> None:
        """Cancel the waiting slots, wait for the running attempts, and sign off with the bot.

        A request that is cancelled may have claimed an issue all the same, so each waiting slot asks once
        more.
        """
        waiting = [slot for slot, attempt in self.attempts.items() if attempt is None]
        await cancel_and_wait(*(self._tasks[slot] for slot in waiting))
        await asyncio.wait(self._tasks.values())
        if self._error is None:
            await asyncio.gather(self._withdraw_offer(), *map(self._sign_off_slot, waiting or [1]))
        if self._once and self._error is None:
            await post_overdue_reports(self._parts)
            await self._cleaner.remove_published_workspaces()
            await self._cleaner.remove_ended_issues_and_old_logs()

    async def _sign_off_slot(self, slot: int) -> None:
        """Send a last request for ``slot`` that accepts no new work, and give back an issue that the slot had
        claimed.
        """
        last_request = replace(self._work_request, slot=slot, limits=replace(self._work_request.limits, slots=0))
        with suppress(Outage):  # The outage was reported already, and a claim expires by itself.
            if job := (await self._parts.bot.call(NEXT, last_request)).job:
                await self._run_attempt(slot, job)

    async def _run_housekeeping(self) -> None:
        """Reopen the slots that still have attempts from before the runner's restart, then clean up regularly."""
        for run in (await self._parts.bot.call_with_retry(LIST, runs.List())).runs:
            runner, _, slot = (run.slot or "").rpartition("-")
            if runner == self._work_request.runner:
                self._open_slot(int(slot))
        while True:
            await post_overdue_reports(self._parts)
            await self._cleaner.remove_ended_issues_and_old_logs()
            await asyncio.sleep(CLEANUP_INTERVAL_SECONDS)

    async def _keep_removing_published_workspaces(self) -> None:
        """Remove published workspaces beside the slots: at the start, after each attempt, and regularly."""
        while True:
            with suppress(TimeoutError):
                await wait_for(self._wait_for_agents_to_start(), MAX_REMOVAL_DELAY_SECONDS)
            self._attempt_ended.clear()
            await self._cleaner.remove_published_workspaces()
            with suppress(TimeoutError):
                await wait_for(self._attempt_ended.wait(), CLEANUP_INTERVAL_SECONDS)

    async def _wait_for_agents_to_start(self) -> None:
        while self._slots_awaiting_answer or any(  # noqa: ASYNC110 nothing signals a stage
            attempt and attempt.claim.stage == "prepare" for attempt in self.attempts.values()
        ):
            await asyncio.sleep(0.05)

    def _report_connection_change(self, outage: Outage | None) -> None:
        self._report_notice(f"{outage}. Trying again." if outage else "ecos answers again.")

    def _warn_of_dollar_limit(self) -> None:
        """Warn once that a limit in dollars cannot stop this profile's agent, if that is so."""
        if self._dollar_warning:
            self._report_notice(self._dollar_warning)
            self._dollar_warning = None

    def _warn_of_missing_tests(self, repository: str) -> None:
        """Warn once that the work in ``repository`` is not tested, if the profile has no test command for it."""
        if repository not in self._repositories_without_tests and self._parts.profile.lacks_tests(repository):
            self._repositories_without_tests.add(repository)
            self._report_notice(f"{repository} has no test command: `ecos run tests {repository}` proposes one")

    def _report_notice(self, detail: str) -> None:
        self._parts.report(RunnerEvent(event="notice", detail=detail))
