"""Tests default branches in the background, one at a time, and remembers the results."""

import asyncio
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from bot.cli.agents.repository_commands.base_results import run_base_test
from bot.cli.agents.runner_parts import open_runner_parts
from bot.errors import EcosError
from bot.features.preflight.report import BaseTest
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.folder import Folder
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.parts import RunnerParts
from bot.system.clock import wall_clock
from bot.system.tasks import cancel_and_wait
from bot.vocabulary import Duration, Instant

RESULT_LIFETIME = Duration(12 * 3_600_000)
"""How long a result counts. The machine and the dependencies change without a commit."""


@dataclass(slots=True)
class _TestedBase:
    """A test, with the conditions for which its result holds."""

    profile: AgentLaunchProfile
    base: BaseCommit
    test: BaseTest
    started_at: Instant = field(default_factory=wall_clock)

    @property
    def is_recent(self) -> bool:
        return self.test.is_running or wall_clock() < self.started_at + RESULT_LIFETIME


class BaseTester:
    """Runs set-up and tests as the runner does. ``on_result`` gets each result that is news."""

    def __init__(self, environment: Mapping[str, str], on_result: Callable[[BaseTest], None]) -> None:
        self._environment = environment
        self._on_result = on_result
        self._tested: dict[tuple[str, str], _TestedBase] = {}
        """The newest test for each profile's name and repository."""
        self._tasks = set[asyncio.Task[None]]()
        self._turn = asyncio.Lock()

    def list_tests(self) -> tuple[BaseTest, ...]:
        return tuple(tested.test for tested in self._tested.values() if tested.is_recent)

    def forget_test(self, profile: str, repository: str) -> None:
        self._tested.pop((profile, repository), None)

    def start_test(self, parts: RunnerParts, base: BaseCommit) -> None:
        """Start to test ``base``, unless the same test is running or has passed.

        A failure is tried again, since the person may have mended the machine. It stays known meanwhile.
        """
        profile = parts.profile
        test = BaseTest(profile.name, base.repository, base.branch)
        earlier = self._tested.get((profile.name, base.repository))
        if earlier and earlier.is_recent and (earlier.profile, earlier.base) == (profile, base):
            if earlier.test.is_running or earlier.test.outcome in ("passed", "no-test"):
                return
            test = earlier.test
        tested = _TestedBase(profile, base, replace(test, is_running=True))
        self._tested[profile.name, base.repository] = tested
        task = asyncio.create_task(self._test_in_turn(tested, parts.folder))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def aclose(self) -> None:
        """End the commands that still run."""
        await cancel_and_wait(*self._tasks, repeat_seconds=10)

    async def _test_in_turn(self, tested: _TestedBase, folder: Folder) -> None:
        earlier_outcome = tested.test.outcome
        try:
            async with self._turn:
                if tested in self._tested.values():
                    tested.test = await self._run_commands(tested, folder)
        except (EcosError, OSError) as error:
            tested.test = replace(tested.test, outcome="not-run", detail=str(error))
        finally:
            tested.test = replace(tested.test, is_running=False)
        if tested in self._tested.values() and tested.test.outcome != earlier_outcome:
            self._on_result(tested.test)

    async def _run_commands(self, tested: _TestedBase, folder: Folder) -> BaseTest:
        base = tested.base
        async with open_runner_parts(self._environment, tested.profile, folder.create()) as parts:
            clone = parts.workspaces.get_clone(base.remote)
            base = replace(base, commit=await clone.fetch_tip(base.remote, base.branch))
            return await run_base_test(parts, base)
