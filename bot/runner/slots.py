"""Runs the slots of a runner: each slot waits for an attempt, runs it and reports it.

The bot says how many slots there are.
"""

import asyncio
import time
from collections.abc import Sequence
from contextlib import nullcontext, suppress
from copy import replace

from bot.basics.errors import OperationFailed, Outage
from bot.record.clients import NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.runner.agents.dollar_warning import build_dollar_limit_warning
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.claim import CLAIM_LIFETIME_SECONDS
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.blame.base_watch import BaseBranchWatcher
from bot.runner.connection import MAX_BACKOFF_SECONDS
from bot.runner.disk.cleaning import FolderCleaner
from bot.runner.disk.guard import DiskGuard
from bot.runner.fallbacks import FallbackRequests
from bot.runner.jobs.leftovers import end_abandoned_jobs
from bot.runner.jobs.loop import POLL_INTERVAL_SECONDS, JobLoop
from bot.runner.jobs.offered_profiles import FALLBACK_KINDS, offer_profile
from bot.runner.limit_reporter import report_rate_limits
from bot.runner.named_people import fetch_named_people
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.profiles.changes import reload_accepted_commands
from bot.runner.publishing.saved_reports import post_overdue_reports
from bot.runner.result import AttemptResult
from bot.runner_api import runs
from bot.runner_api.consent import advise_naming
from bot.runner_api.jobs import OfferedProfile, TakeJob, WaitingJob
from bot.runner_api.operations import LIST, NEXT
from bot.runner_api.run_listing import List
from bot.system.tasks import cancel_and_wait, wait_for

LONG_POLL_SECONDS = 10
"""How long one request for work may wait. The request returns as soon as there is work."""
SHUTDOWN_TIMEOUT_SECONDS = 10
"""How long a runner that stops tries to reach the bot."""
CLEANUP_INTERVAL_SECONDS = 60
MAX_REMOVAL_DELAY_SECONDS = 2
"""How long the removal of a workspace leaves processor and disk to slots that are starting their agents."""
_DISK_REASON = "disk"
_FAILED_CALL_REASON = "failed-call"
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
        self._fallbacks = FallbackRequests(self._report_notice)
        self._base_watches: dict[str, BaseBranchWatcher] = {}
        """The watcher of each profile, since each has its own commands and its own waits."""
        self._watch_bases()
        job_request = TakeJob(runner=work_request.runner, plan=work_request.plan, stays=not once)
        self._jobs = JobLoop(parts.bot, self, job_request, self._report_notice)
        self._is_doing_jobs = False
        self._cleaner = FolderCleaner(parts)
        self._attempt_ended = asyncio.Event()
        self._disk_guard = DiskGuard(parts, self._cleaner)
        self._repositories_without_tests: set[str] = set()
        self._dollar_warnings: set[str] = set()
        self._told_requesters: set[str] = set()
        parts.bot.on_outage_change = self._report_connection_change

    @property
    def _is_busy(self) -> bool:
        return (
            any(self.attempts.values())
            or any(watch.is_busy for watch in self._base_watches.values())
            or self._is_doing_jobs
            or bool(self._slots_awaiting_answer)
        )

    def stop(self) -> None:
        """End the agents, keep their work, and give the issues back."""
        self._stopping.set()
        for attempt in filter(None, self.attempts.values()):
            attempt.claim.stop(_RUNNER_STOPPED_RESULT.ending, _RUNNER_STOPPED_RESULT.detail)

    def change_profile(self, profile: AgentLaunchProfile, work_request: runs.Next) -> None:
        """Use ``profile``, and the skills and limits of ``work_request``, from the next attempt on."""
        self._parts = replace(self._parts, profile=profile)
        self._work_request = replace(
            self._work_request, skills=work_request.skills, limits=work_request.limits, is_script=work_request.is_script
        )
        self._watch_bases()
        self._dollar_warnings.clear()

    def _watch_bases(self) -> None:
        for profile in (self._parts.profile, *self._parts.profile.fallback_profiles):
            watch = BaseBranchWatcher(self._parts, self._work_request.runner)
            self._base_watches.setdefault(profile.name, watch).change_profile(profile)

    async def run(self) -> None:
        """Run the slots until the runner is stopped or, with ``once``, has no more work.

        If the bot refuses the runner, this raises UserMistake or Misconfigured once all agents have ended.
        """
        await self._check_declared_dollar_limit()
        self._set_slot_count(self._wanted_slots)
        side_tasks = [asyncio.create_task(self._run_housekeeping())]
        if not self._once:
            # Jobs run beside the slots, so that neither a merge nor a person waits for an agent to finish.
            side_tasks.append(asyncio.create_task(self._jobs.run()))
        else:
            side_tasks.append(asyncio.create_task(self._do_jobs_beside_attempts()))
        removal_task = asyncio.create_task(self._keep_removing_published_workspaces())
        limits_task = asyncio.create_task(report_rate_limits(self._parts))
        for task in (*side_tasks, removal_task, limits_task):
            task.add_done_callback(self._stop_if_task_failed)
        try:
            await self._stopping.wait()
            await cancel_and_wait(*side_tasks, repeat_seconds=SHUTDOWN_TIMEOUT_SECONDS)
            await self._shut_down_slots()
            await cancel_and_wait(limits_task)  # What follows must not wait for a long rate limit.
            await self._tidy_up()
        finally:
            await cancel_and_wait(
                *side_tasks, removal_task, limits_task, *self._tasks.values(), repeat_seconds=SHUTDOWN_TIMEOUT_SECONDS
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
            if answer.job:  # Its repository may have a new name.
                self._slots_awaiting_answer.add(slot)
                await self._follow_renames()
            self._slots_awaiting_answer.discard(slot)
            self._set_slot_count(answer.slots)
            if answer.job:
                await self._run_attempt(slot, answer.job)
                await self._retest_failed_bases(answer)
                wait_seconds = 0
            elif slot > max(answer.slots, 1):
                break
            elif await self._retest_failed_bases(answer) or await self._do_last_jobs(answer):
                wait_seconds = 0
            else:
                self._handle_no_work(answer)
                await asyncio.sleep(min(wait_seconds, 0.25) - (time.monotonic() - started_at))
                wait_seconds = 1 if self._once else LONG_POLL_SECONDS
        del self.attempts[slot]

    async def _follow_renames(self) -> None:
        accepted = await reload_accepted_commands(self._parts)
        if accepted != self._parts.profile.accepted:
            self.change_profile(self._parts.profile.with_accepted(accepted), self._work_request)

    async def _ask_for_work(self, slot: int, wait_seconds: int) -> runs.NextResult:
        """Ask the bot for an attempt for ``slot``, and wait up to ``wait_seconds`` for one."""
        shortage = await self._disk_guard.make_room()
        try:
            works_for = await fetch_named_people(self._parts)
        except Outage as outage:
            return await self._pause_after_failure(outage, wait_seconds)
        self._work_request = replace(self._work_request, works_for=works_for)
        work_request = replace(self._work_request, slot=slot, wait=wait_seconds, lacks_disk_space=bool(shortage))
        try:
            answer = await self._fallbacks.ask_for_work(self._parts, work_request)
        except OperationFailed as failure:
            return await self._pause_after_failure(failure, wait_seconds)
        self._advise_naming(answer.requesters)
        if shortage and answer.reason == _DISK_REASON:
            return replace(answer, message=shortage)
        return answer

    async def _pause_after_failure(self, failure: Outage, wait_seconds: int) -> runs.NextResult:
        await asyncio.sleep(min(wait_seconds, MAX_BACKOFF_SECONDS))
        message = f"No work is started, since {str(failure).rstrip('.')}."
        return runs.NextResult(slots=self._wanted_slots, reason=_FAILED_CALL_REASON, message=message)

    def _advise_naming(self, requesters: Sequence[str]) -> None:
        profile = self._parts.profile
        if not profile.works_for and not self._told_requesters.issuperset(requesters):
            self._told_requesters.update(requesters)
            self._report_notice(advise_naming(profile.name, requesters))

    async def _retest_failed_bases(self, answer: runs.NextResult) -> bool:
        """Use the free slot to test the failed base branches of waiting repositories again. Return whether
        one is fixed.
        """
        if self._stopping.is_set() or self._disk_guard.lacks_room:
            return False
        has_recovered = False
        for name, watch in [*self._base_watches.items()]:
            waiting = [row for row in answer.waiting if (row.fallback or self._parts.profile.name) == name]
            has_recovered |= await watch.retry_bases(waiting)
        return has_recovered

    async def _do_last_jobs(self, answer: runs.NextResult) -> bool:
        """With ``once``, use a slot that has no issue for the jobs. Return whether there was one."""
        if not self._once or self._is_doing_jobs:
            return False
        return await self._do_due_jobs(is_about_to_end=not (self._is_busy or answer.more))

    async def _do_jobs_beside_attempts(self) -> None:
        """With ``once``, ask for jobs while no slot is free to do that, or the bot would take this runner for gone."""
        while True:
            await asyncio.sleep(POLL_INTERVAL_SECONDS)
            if all(self.attempts.values()) and not self._is_doing_jobs:
                await self._do_due_jobs(is_about_to_end=False)

    async def _do_due_jobs(self, *, is_about_to_end: bool) -> bool:
        self._is_doing_jobs = True
        try:
            return await self._jobs.run_until_idle(waits_for_coming=is_about_to_end)
        except Outage:  # The request for work waits until the bot is back.
            return True
        finally:
            self._is_doing_jobs = False

    async def list_offered_profiles(self, waiting: Sequence[WaitingJob]) -> list[OfferedProfile]:
        """Describe the profile for the loop of jobs."""
        fallbacks = self._fallbacks.list_usable(self._parts.profile)
        await end_abandoned_jobs(self._parts.folder, [self._parts.profile, *fallbacks], self._parts.environment)
        reviews_plans = not (self._work_request.issue or self._disk_guard.lacks_room)
        account = await self._parts.pulls.fetch_own_account()
        return [
            offer_profile(self._parts.profile, account, reviews_plans=reviews_plans),
            *(offer_profile(fallback, account, FALLBACK_KINDS, reviews_plans=reviews_plans) for fallback in fallbacks),
        ]

    def open_parts(self, profile: str) -> nullcontext[RunnerParts]:
        return nullcontext(self._fallbacks.get_parts(self._parts, profile))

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
            self.fault_count += answer.reason in (
                "backoff",
                "paused",
                "stale",
                "stands-back",
                _DISK_REASON,
                _FAILED_CALL_REASON,
            )
            self._stopping.set()

    async def _run_attempt(self, slot: int, spec: runs.AttemptSpec) -> None:
        parts = replace(self._fallbacks.get_parts(self._parts, spec.fallback), item=spec.item)
        profile = parts.profile
        if spec.dollars_left is not None:  # The limit may come from `ecos run set`.
            self._warn_of_dollar_limit(profile, spec.seconds_left)
        if spec.taken_over:
            self._report_notice(f"{profile.name} continues the work of {spec.taken_over[0]} on {spec.item}")
        resize = (lambda _: None) if spec.fallback else self._set_slot_count  # The slots are the first profile's.
        attempt = self.attempts[slot] = AttemptExecutor(parts, slot, spec, resize)
        if self._last_idle_reason != runs.FILING_REASON:  # That one would be told again after each issue.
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
                self._base_watches[profile.name].note_failure(result.base, profile)
            if result.has_pushed_code:
                self._warn_of_missing_tests(spec.repository)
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
                f"{attempt.spec.item} was not released: the next runner here resumes it, or its claim expires"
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
            await asyncio.gather(self._jobs.sign_off(), *map(self._sign_off_slot, waiting or [1]))

    async def _tidy_up(self) -> None:
        """With ``once``, do now what a runner that stays does regularly."""
        if self._once and self._error is None:
            await post_overdue_reports(self._parts)
            await self._cleaner.remove_published_workspaces()
            await self._cleaner.remove_ended_issues_and_old_logs()

    async def _sign_off_slot(self, slot: int) -> None:
        """Send a last request for ``slot`` that accepts no new work, and give back an issue that the slot had
        claimed.
        """
        last_request = replace(self._work_request, slot=slot, limits=replace(self._work_request.limits, slots=0))
        last_request = self._fallbacks.add_to_request(self._parts.profile, last_request)
        with suppress(Outage):  # The outage was reported already, and a claim expires by itself.
            if spec := (await self._parts.bot.call(NEXT, last_request)).job:
                await self._run_attempt(slot, spec)

    async def _run_housekeeping(self) -> None:
        """Reopen the slots that still have attempts from before the runner's restart, then clean up regularly."""
        try:
            listing = await self._parts.bot.call_with_retry(LIST, List())
        except OperationFailed as failure:
            self._report_notice(
                f"The runner cannot look for attempts from before its restart, since {str(failure).rstrip('.')}. "
                "If one ran in a slot that is not open now, its issue waits until its claim expires."
            )
        else:
            for run in listing.runs:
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

    async def _check_declared_dollar_limit(self) -> None:
        """Warn of the profile's own limit in dollars before a planner spends, unless `ecos run set` limits minutes."""
        limits = self._work_request.limits
        if limits.minutes or not (limits.dollars or limits.daily_dollars):
            return
        profile = self._parts.profile
        with suppress(Outage):  # The first attempt warns then.
            rows = (await self._parts.bot.call(LIST, List())).profiles
            minutes = next((row.limits.minutes for row in rows if row.name == profile.name), None)
            self._warn_of_dollar_limit(profile, minutes and 60 * minutes)

    def _warn_of_dollar_limit(self, profile: AgentLaunchProfile, seconds_left: float | None) -> None:
        """Warn once that a limit in dollars cannot stop this profile's agent, if that is so."""
        if (warning := build_dollar_limit_warning(profile, seconds_left)) and warning not in self._dollar_warnings:
            self._report_notice(warning)
            self._dollar_warnings.add(warning)

    def _warn_of_missing_tests(self, repository: str) -> None:
        """Warn once that the code in ``repository`` is not tested, if the profile has no test command for it."""
        if repository not in self._repositories_without_tests and self._parts.profile.lacks_tests(repository):
            self._repositories_without_tests.add(repository)
            advice = f"Let your agent find one: `ecos run tests {repository} --ask-agent`"
            self._report_notice(f"{repository} has no test command.\n{advice}")

    def _report_notice(self, detail: str) -> None:
        self._parts.report(RunnerEvent(event="notice", detail=detail))
