"""Has runners check their machines, and starts the tests that they name. Only the leader runs this."""

import asyncio
from collections.abc import Mapping

from msgspec import Struct, field

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, RepoId
from bot.features.oversight.preflight.reported import select_rows
from bot.features.oversight.preflight.tools.base_tests import BaseTestJobs
from bot.features.oversight.preflight.tools.posting import OneResultJob
from bot.features.oversight.preflight.tools.repositories import resolve_repository
from bot.orchestrator.jobs.job import Job, Taker
from bot.orchestrator.jobs.posted import JobFailure
from bot.orchestrator.jobs.rights import find_job_obstacle
from bot.runner_api.jobs import MACHINE_PROFILE
from bot.runner_api.preflight.jobs import PREFLIGHT_KIND, MachineCheckInput, MachineReport
from bot.runner_api.preflight.report import Preflight, PreflightObstacle, Problem
from bot.runner_api.preflight.time_limit import compute_check_seconds
from bot.system.tasks import wait_for

SECONDS_TO_REPORT = 5
"""The time that a runner has beyond that for its checks."""
UNREAD_LIFETIME = Duration(600_000)
"""How long a report that came too late is kept for the next request, as when a runner with ``--once`` has come by."""


class _Check(Struct):
    job: Job
    posted_at: Instant
    has_ended: asyncio.Event = field(default_factory=asyncio.Event)
    report: MachineReport | None = None
    fault: str = ""


class MachineChecks:
    """The checks that wait for a runner, and the reports that nobody has read yet."""

    def __init__(self, calls: Calls, base_tests: BaseTestJobs) -> None:
        self._calls = calls
        self._board = calls.ports.job_board
        self._base_tests = base_tests
        self._checks: dict[tuple[str, tuple[str, ...], bool, tuple[str, ...]], _Check] = {}

    async def check_machines(self, caller: Caller, job_input: MachineCheckInput) -> Preflight:
        """Return the machines' part of a preflight. This waits only for runners that are there to take a job."""
        now = caller.ports.now()
        self._base_tests.drop_outdated()
        self._checks = {key: check for key, check in self._checks.items() if now - check.posted_at < UNREAD_LIFETIME}
        repos = {name: resolve_repository(name, caller.state).id for name in job_input.repositories}
        shares = self._share_repositories(job_input, repos)
        checks = await asyncio.gather(*(self._run_check(owner, job_input, share) for owner, share in shares.items()))
        reports = [check.report for check in checks if check.report]
        faults = (PreflightObstacle(Problem.NOT_CHECKED, "`ecos run`", check.fault) for check in checks if check.fault)
        started = {(base.test.profile, base.test.repository) for report in reports for base in report.bases}
        tests = self._base_tests.list_tests()
        return Preflight(
            commands=tuple(dict.fromkeys(row for report in reports for row in report.commands)),
            findings=(*(row for report in reports for row in report.findings), *faults),
            base_tests=tuple(test for test in tests if (test.profile, test.repository) in started),
            is_machine_checked=bool(reports),
            reviewers=tuple(dict.fromkeys(row for report in reports for row in report.reviewers)),
        )

    def _share_repositories(
        self, job_input: MachineCheckInput, repos: Mapping[str, RepoId]
    ) -> dict[str, Mapping[str, RepoId]]:
        """Say whom to ask about which repositories: each agent about those in which it works.

        The operator's machine answers for all its profiles, since it reads them anew. Without anybody to ask,
        that job waits for any runner that comes by.
        """
        takers = self._board.takers
        has_machine = self._board.wake_runner is not None or any(taker.agent == MACHINE_PROFILE for taker in takers)
        shares: dict[str, Mapping[str, RepoId]] = {MACHINE_PROFILE: repos} if has_machine else {}
        for taker in takers:
            share = {name: repo for name, repo in repos.items() if repo in taker.works}
            is_to_be_asked = share and taker.agent in job_input.profiles and not (has_machine and taker.is_operators)
            if is_to_be_asked and find_job_obstacle(_build_job("", taker.agent, share), taker) is None:
                shares[taker.agent] = share
        return shares or {MACHINE_PROFILE: repos}

    async def _run_check(self, owner: str, job_input: MachineCheckInput, repos: Mapping[str, RepoId]) -> _Check:
        """Post the check of ``owner``, or join the same one, and return it as it is after the wait."""
        key = owner, tuple(repos), job_input.test_bases, job_input.scripts
        check = self._checks.get(key)
        if check is None or (check.has_ended.is_set() and (check.report is None or self._has_runner(check))):
            check = self._checks[key] = self._post_check(owner, replace(job_input, repositories=tuple(repos)), repos)
        if self._has_runner(check):
            seconds = compute_check_seconds(len(repos)) + SECONDS_TO_REPORT
            try:
                await wait_for(check.has_ended.wait(), seconds)
            except TimeoutError:
                return _Check(check.job, check.posted_at, fault=f"no answer within {seconds} s")
        if check.has_ended.is_set() and self._checks.get(key) is check:
            del self._checks[key]
        return check

    def _has_runner(self, check: _Check) -> bool:
        return self._board.wake_runner is not None or self._board.explain_wait(check.job) is None

    def _post_check(self, owner: str, job_input: MachineCheckInput, repos: Mapping[str, RepoId]) -> _Check:
        check = _Check(_build_job(self._board.name_subject(PREFLIGHT_KIND), owner, repos), self._calls.ports.now())

        def record_report(reported: MachineReport, taker: Taker) -> None:
            report = check.report = select_rows(reported, job_input, None if taker.is_operators else taker.agent)
            for expected in report.commands:
                if not (expected.setup or expected.test):
                    self._base_tests.forget_test(expected.profile, expected.repository)
            for base in report.bases:
                wanted = replace(base, is_asked=job_input.is_asked)
                self._base_tests.start_test(wanted, repos[base.test.repository], taker.agent)
            check.has_ended.set()

        def record_failure(failure: JobFailure) -> None:
            check.fault = failure.detail or "its runner has stopped"
            check.has_ended.set()

        OneResultJob(
            self._board, check.job, job_input, MachineReport, on_result=record_report, on_failure=record_failure
        )
        return check


def _build_job(subject: str, owner: str, repos: Mapping[str, RepoId]) -> Job:
    ids = frozenset(repos.values())
    return Job(kind=PREFLIGHT_KIND, subject=subject, owners=(owner,), needs_grant=True, repos=ids, own_repos=ids)
