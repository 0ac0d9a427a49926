"""Handles the two operations with which runners take jobs and report on them. Only the leader runs this code."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from bot.api.bugs import convert_bugs
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import OperationFailed, Outage, UserMistake
from bot.basics.record import replace
from bot.features.agents.runs.bookings.facts import JobUseCalled
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.bookings.metering import is_worth_logging
from bot.features.agents.runs.service.jobs.kind import JobKind, build_view
from bot.features.agents.runs.service.jobs.posted import PostedJobs
from bot.features.agents.runs.service.jobs.table import JOB_KINDS
from bot.features.agents.runs.service.jobs.takers import (
    add_writers,
    build_taker_caller,
    describe_takers,
    renew_registrations,
)
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.features.agents.runs.service.units import compute_remaining, convert_dollars_to_cost
from bot.features.agents.runs.watcher import restore_leases
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, Readiness, Taker
from bot.orchestrator.jobs.rights import find_job_obstacle, find_missing_right, is_own_job
from bot.record.draft import CrewFault
from bot.record.plain import from_plain, to_plain
from bot.runner_api import jobs as types
from bot.state.feature_tables.accounts import find_job_booking
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR
from bot.state.feature_tables.job_waits import JobObstacle


class JobService:
    """The handlers of ``runs.take_job`` and ``runs.report_job``. They raise Outage and UserMistake."""

    def __init__(self, calls: Calls, runner_calls: RunnerCalls) -> None:
        self.calls = calls
        self.board = calls.ports.job_board
        self.kinds = {kind.name: kind(calls, runner_calls) for kind in JOB_KINDS}
        self._runner_calls = runner_calls
        self._posted_jobs = PostedJobs(calls, runner_calls)
        self.board.sources = [kind.list_jobs for kind in self.kinds.values()]

    def add_kind[Kind: JobKind[Any]](self, kind_type: type[Kind]) -> Kind:
        """Add a kind of a feature that builds on this one. Its jobs come last."""
        kind = self.kinds[kind_type.name] = kind_type(self.calls, self._runner_calls)
        self.board.sources = [*self.board.sources, kind.list_jobs]
        return kind

    async def take_job(self, caller: Caller, request: types.TakeJob) -> types.TakeResult:
        """Note which runner is there, and lease it the first job whose turn it is."""
        takers = await describe_takers(caller, request)
        if any(taker.people and taker.people.includes_writers for taker in takers):
            listed = self.list_jobs(caller)
            takers = [await add_writers(caller, taker, listed) for taker in takers]
        self._note_runner(caller, request, takers)
        if request.stays:
            await renew_registrations(self.calls, caller, request.runner, takers)
        jobs = [job for job in self.list_jobs(caller) if not request.only or job.subject in request.only]
        for job in self.board.sort_by_last_try(jobs, takers):
            for taker in takers:
                with suppress(Outage):  # The runner asks again, and other jobs need not wait.
                    if leased := await self.lease_job(caller, job, taker, self.calls.salt().hex()[-16:]):
                        return types.TakeResult(leased)
        known_jobs = (job for job in jobs if self._may_know_of(caller, job, takers))
        return types.TakeResult(waiting=tuple(self._describe_wait(job, takers) for job in known_jobs))

    def list_jobs(self, caller: Caller) -> list[Job]:
        restore_leases(self.board, caller.state)
        return self.board.list_jobs(build_view(caller))

    def _note_runner(self, caller: Caller, request: types.TakeJob, takers: Sequence[Taker]) -> None:
        """Replace what is known of the runner: its profiles, its leases, and the profiles that it cannot use."""
        board = self.board

        def is_this_runner(taker: Taker) -> bool:
            is_operators = caller.grant == OPERATOR_GRANT
            return taker.runner == request.runner and taker.is_operators == is_operators and _acts_for(caller, taker)

        offered = {taker.key for taker in takers}
        for taker in board.takers:
            if is_this_runner(taker) and taker.key not in offered:
                board.disconnect(taker)
        for taker in takers:
            board.connect(taker)
        for lease in board.leases.values():
            if is_this_runner(lease.taker) and lease.token not in request.held:
                board.mark_lost(lease)
        faults = {profile.name: profile.fault for profile in request.profiles if caller.grant == OPERATOR_GRANT}
        for posted in [*board.posted]:
            job = posted.job
            is_for_nobody = job.is_personal and job.readiness is Readiness.READY and board.explain_wait(job)
            if is_for_nobody and (fault := faults.get(job.owners[0])):
                posted.end(CrewFault.AGENT_FAILED, fault)

    def _describe_wait(self, job: Job, takers: Sequence[Taker]) -> types.WaitingJob:
        is_for_caller = any(find_job_obstacle(job, taker) is None for taker in takers)
        return types.WaitingJob(
            kind=job.kind,
            subject=job.subject,
            profile=next(iter(job.owners), ""),
            is_personal=job.is_personal,
            is_coming=is_for_caller and job.readiness is Readiness.COMING,
            obstacle=self.board.explain_wait(job) or "",
            own_obstacle=self._find_own_obstacle(job, takers) or "",
        )

    def _find_own_obstacle(self, job: Job, takers: Sequence[Taker]) -> JobObstacle | None:
        """Return what ``takers`` lack for ``job``, if it holds up a pull request where they work and has no runner."""
        is_awaited = job.awaited_since is not None and job.readiness is Readiness.READY
        if not (is_awaited and job.item and self.board.explain_wait(job)):
            return None
        obstacles = {find_job_obstacle(job, taker) for taker in takers if job.item.repo in taker.works}
        closest = next((obstacle for obstacle in (None, *reversed(JobObstacle)) if obstacle in obstacles), None)
        return None if closest is JobObstacle.NO_RUNNER else closest

    def _may_know_of(self, caller: Caller, job: Job, takers: Sequence[Taker]) -> bool:
        if caller.grant == OPERATOR_GRANT:
            return True
        if job.item and job.item.repo not in caller.sees:
            return False
        is_for_caller = any(is_own_job(job, taker) or find_job_obstacle(job, taker) is None for taker in takers)
        return is_for_caller or self._find_own_obstacle(job, takers) is not None

    async def lease_job(self, caller: Caller, job: Job, taker: Taker, token: str) -> types.LeasedJob | None:
        """Lease ``job`` to ``taker`` under ``token``, if it is its turn and the job can begin."""
        if not self.board.is_turn_of(taker, job, caller.ports.now()):
            return None
        lease = Lease(token, job, taker, self.board.find_posted(job))
        if lease.posted is None and job.kind not in self.kinds:  # It has ended since it was listed.
            return None
        self.board.add_lease(lease)
        leased = None
        try:
            with convert_bugs(f"the job for {job.subject}"):
                leased = await self.describe_lease(caller, lease)
        except OperationFailed as failure:
            if not find_job_booking(token, caller.state):  # Then the job pauses, and its wait names the faults.
                self.board.end_try(lease, caller.ports.now(), has_fault=True)
            if lease.posted:
                lease.posted.end(CrewFault.AGENT_FAILED, str(failure))
            raise
        finally:
            if leased is None and find_job_booking(token, caller.state):
                self.board.mark_lost(lease)
            elif leased is None:
                self.board.remove_lease(lease)
        return leased

    async def describe_lease(self, caller: Caller, lease: Lease) -> types.LeasedJob | None:
        """Return the job of ``lease`` with its input and its allowance, or None if it cannot begin."""
        agent = await build_taker_caller(caller, lease.taker.agent)
        if (job_input := await self._get_kind(lease).build_input(agent, lease)) is None:
            return None
        booking = find_job_booking(lease.token, caller.state)
        return types.LeasedJob(
            lease=lease.token,
            kind=lease.job.kind,
            subject=lease.job.subject,
            profile=lease.taker.profile,
            order=types.JobInput(_get_input_number(lease), to_plain(job_input)),
            item=str(caller.format_item_name(lease.job.item)) if lease.job.item else "",
            seconds=booking.use.most_time / 1000 if booking else 0,
            dollars=compute_remaining(booking.use.most_cost, 0, MICROS_PER_DOLLAR) if booking else None,
        )

    def find_lease(self, caller: Caller, token: str) -> Lease | None:
        """Return the lease ``token``, if the caller still has it."""
        restore_leases(self.board, caller.state)
        lease = self.board.leases.get(token)
        return lease if lease and not lease.is_lost and _acts_for(caller, lease.taker) else None

    async def report_job(self, caller: Caller, report: types.ReportJob) -> types.ReportResult:
        """Record a job's use and result, and tell its runner what to do. A report without the lease is refused."""
        if (lease := self.find_lease(caller, report.lease)) is None:
            return types.ReportResult()
        agent = await build_taker_caller(caller, lease.taker.agent)
        takes_all_jobs = agent.for_terminal or caller.grant.takes_all_jobs
        if find_missing_right(lease.job, replace(lease.taker, works=agent.works, takes_all_jobs=takes_all_jobs)):
            self.board.mark_lost(lease)
        if lease.is_lost:
            return types.ReportResult()
        lease.silent_checks = 0
        self.board.note_activity(lease, report.activity)
        kind = self._get_kind(lease)
        is_recorded = False
        if report.result is not None and report.order_number == _get_input_number(lease):
            await self._record_use(caller, report, has_ended=False)  # The result may end the job.
            is_recorded = await kind.record_result(agent, lease, self._read_result(lease, report.result))
        await self._record_use(caller, report, has_ended=report.is_last)
        posted = lease.posted
        is_paused = _is_agent_paused(caller, lease)
        if posted and is_paused:
            posted.end(CrewFault.AGENT_PAUSED)
        if report.is_last:
            self.board.end_try(lease, caller.ports.now(), has_fault=bool(report.fault))
            if posted:
                posted.end(CrewFault.AGENT_FAILED if report.fault else CrewFault.AGENT_STOPPED, report.fault)
        if report.is_last or is_paused or not kind.is_wanted(agent, lease):
            return types.ReportResult(is_recorded=is_recorded)
        job_input = None
        if posted and posted.input_number != report.order_number:
            job_input = types.JobInput(posted.input_number, to_plain(posted.build_input()))
        return types.ReportResult(may_go_on=True, is_recorded=is_recorded, order=job_input)

    async def _record_use(self, caller: Caller, report: types.ReportJob, *, has_ended: bool) -> None:
        if booking := find_job_booking(report.lease, caller.state):
            time = round(report.seconds * 1000)
            cost = convert_dollars_to_cost(report.dollars)
            if has_ended or is_worth_logging(booking.use, time, cost):
                await self._runner_calls.submit(JobUseCalled(booking.use.profile, report.lease, time, cost, has_ended))

    def _get_kind(self, lease: Lease) -> JobKind[Any]:
        return self._posted_jobs if lease.posted else self.kinds[lease.job.kind]

    def _read_result(self, lease: Lease, result: object) -> object:
        result_type = lease.posted.result_type if lease.posted else self._get_kind(lease).result_type
        if result_type is None:
            raise UserMistake(f"a job of the kind {lease.job.kind} has no result")
        try:
            return from_plain(result_type, result)
        except ValueError as error:
            raise UserMistake(f"this is no result of the kind {lease.job.kind}: {str(error)[:200]}") from None


def _get_input_number(lease: Lease) -> int:
    return lease.posted.input_number if lease.posted else 1


def _is_agent_paused(caller: Caller, lease: Lease) -> bool:
    """Return whether ``lease`` has an agent, and a person has paused its profile or that of its runner."""
    booking = find_job_booking(lease.token, caller.state)
    profiles = (booking.use.profile, lease.taker.agent) if booking else ()
    return any(build_budget(profile, caller.state, caller.ports.now()).is_paused_by_person for profile in profiles)


def _acts_for(caller: Caller, taker: Taker) -> bool:
    return caller.grant == OPERATOR_GRANT or (caller.grant.name == taker.agent and not taker.is_operators)
