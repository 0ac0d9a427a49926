"""Gets a preflight for a command of the terminal."""

import asyncio
from collections.abc import Iterator, Mapping
from copy import replace

from bot.basics.errors import EcosError
from bot.cli.agents.local_jobs import LocalJobs
from bot.cli.client.remote import call_as_operator
from bot.cli.client.running_demo import is_demo
from bot.config.settings_file import load_settings
from bot.features.oversight.preflight.operations import BASE_TESTS, CHECK
from bot.messaging.jsonrpc import Nothing
from bot.runner_api.preflight.jobs import BASE_TEST_KIND, PREFLIGHT_KIND
from bot.runner_api.preflight.report import BaseTest, Preflight, PreflightObstacle, PreflightRequest, Problem
from bot.system.event_loop import new_event_loop
from bot.system.tasks import cancel_and_wait

POLL_INTERVAL_SECONDS = 0.5


class PreflightClient:
    """Asks the bot, and takes the jobs itself if no runner has done so. Close it after use."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self._environment = {**environment, "ECOS_TOKEN": "", "ECOS_URL": ""}
        self._loop = asyncio.Runner(loop_factory=new_event_loop)
        self._running: tuple[LocalJobs, asyncio.Task[None]] | None = None

    def close(self) -> None:
        """End the tests that this process runs. Those of other runners go on."""
        if self._running:
            self._loop.run(_stop_jobs(*self._running))
        self._loop.close()

    def check_work(self, request: PreflightRequest) -> Preflight:
        """Make the quick checks, and start the slow ones. An error becomes an obstacle."""
        try:
            preflight = call_as_operator(self._environment, CHECK, request)
            # The user's own token and profiles have nothing to do with a demo.
            if preflight.is_machine_checked or not preflight.repositories or is_demo(self._environment):
                return preflight
            return self._loop.run(self._check_here(request))
        except EcosError as error:
            return Preflight(findings=(PreflightObstacle(Problem.NOT_CHECKED, "ecos", str(error)),))

    async def _check_here(self, request: PreflightRequest) -> Preflight:
        settings = load_settings(self._environment)
        kinds = (PREFLIGHT_KIND, BASE_TEST_KIND) if request.test_bases else (PREFLIGHT_KIND,)
        jobs = LocalJobs(settings, lambda _: None, machine_kinds=kinds)
        await jobs.loop.take_job()  # From now on, the bot knows that a runner is there.
        self._running = jobs, asyncio.create_task(jobs.loop.run())
        return await jobs.bot.call(CHECK, request)

    def wait_for_base_tests(self, preflight: Preflight) -> Iterator[BaseTest]:
        """Yield the result of each test that was still running in ``preflight``, once it has ended."""
        for test in preflight.base_tests:
            if test.is_running:
                yield preflight.fit_base_test(self._wait_for_test(test))

    def _wait_for_test(self, test: BaseTest) -> BaseTest:
        while test.is_running:
            self._loop.run(asyncio.sleep(POLL_INTERVAL_SECONDS))
            tests = {(row.profile, row.repository): row for row in self._list_base_tests()}
            lost = replace(test, is_running=False, outcome="not-run", detail="its result was lost")
            test = tests.get((test.profile, test.repository), lost)
        return test

    def _list_base_tests(self) -> tuple[BaseTest, ...]:
        try:
            return call_as_operator(self._environment, BASE_TESTS, Nothing())
        except EcosError:  # The bot has ended, and its tests with it.
            return ()


async def _stop_jobs(jobs: LocalJobs, task: asyncio.Task[None]) -> None:
    await cancel_and_wait(task)
    await jobs.loop.sign_off()
    await jobs.bot.aclose()
