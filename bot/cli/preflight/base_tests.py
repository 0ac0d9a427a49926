"""Tests default branches in the background, one at a time, and keeps each result until its conditions change."""

import asyncio
from collections.abc import Callable, Coroutine, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Any

from bot.cli.agents.repository_commands.base_results import has_base_commands, run_base_test
from bot.cli.agents.runner_parts import open_runner_parts
from bot.errors import EcosError, Misconfigured
from bot.features.preflight.report import BaseTest
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.folder import Folder
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.profiles.recorded import load_local_profile
from bot.runner.testing.baselines import RESULT_LIFETIME_SECONDS
from bot.system.clock import wall_clock
from bot.system.tasks import cancel_and_wait
from bot.vocabulary import Duration, Instant

WATCH_INTERVAL_SECONDS = 3
"""How often the profile of a test with a problem is read again."""
LOOKS_PER_FETCH = 10
"""How many of these looks pass before git asks for the branch's newest commit."""


@dataclass(slots=True)
class _TestedBase:
    """A test, with the conditions for which its result holds."""

    profile: AgentLaunchProfile
    folder: Folder
    base: BaseCommit
    test: BaseTest
    started_at: Instant = field(default_factory=wall_clock)

    @property
    def is_recent(self) -> bool:
        return self.test.is_running or wall_clock() < self.started_at + Duration(RESULT_LIFETIME_SECONDS * 1000)

    def is_for_profile(self, profile: AgentLaunchProfile) -> bool:
        """Return whether ``profile`` would run the same. What is accepted for other repositories does not matter."""
        name = self.base.repository.casefold()
        has_same_commands = profile.accepted.get(name) == self.profile.accepted.get(name)
        return has_same_commands and replace(profile, accepted=self.profile.accepted) == self.profile


class BaseTester:
    """Runs set-up and tests as the runner does. ``on_result`` gets each result that is news."""

    def __init__(self, environment: Mapping[str, str], on_result: Callable[[BaseTest], None]) -> None:
        self._environment = environment
        self._on_result = on_result
        self._tested: dict[tuple[str, str], _TestedBase] = {}
        """The newest test for each profile's name and repository."""
        self._tasks = set[asyncio.Task[None]]()
        self._turn = asyncio.Lock()
        self._is_watching = False

    def list_tests(self) -> tuple[BaseTest, ...]:
        return tuple(tested.test for tested in self._tested.values() if tested.is_recent)

    def forget_test(self, profile: str, repository: str) -> None:
        self._tested.pop((profile, repository), None)

    def start_test(self, profile: AgentLaunchProfile, folder: Folder, base: BaseCommit) -> None:
        """Start to test ``base``, unless the same test is running, or could be compared in each command.

        Any other is tried again, since the person may have mended the machine. Its result stays known meanwhile.
        """
        test = BaseTest(profile.name, base.repository, base.branch)
        earlier = self._tested.get((profile.name, base.repository))
        if earlier and earlier.is_recent and earlier.base == base and earlier.is_for_profile(profile):
            if earlier.test.is_running or (earlier.test.can_be_compared and not earlier.test.unchecked_commands):
                return
            test = earlier.test
        tested = _TestedBase(profile, folder, base, replace(test, is_running=True))
        self._tested[profile.name, base.repository] = tested
        self._start_task(self._test_in_turn(tested))

    async def follow_profiles(self) -> None:
        """Replace each test with a problem whose profile or accepted commands have changed since."""
        profiles: dict[str, AgentLaunchProfile] = {}
        for tested in self._list_problems():
            name = tested.profile.name
            with suppress(Misconfigured):  # The next preflight says what is wrong with the profile.
                if name not in profiles:
                    profiles[name] = await asyncio.to_thread(load_local_profile, name, tested.folder, self._environment)
                if not tested.is_for_profile(profiles[name]):
                    self._replace_test(tested, profiles[name], tested.base)

    async def aclose(self) -> None:
        """End the commands that still run."""
        self._tested.clear()
        await cancel_and_wait(*self._tasks, repeat_seconds=10)

    def _start_task(self, work: Coroutine[Any, Any, None]) -> None:
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    def _list_problems(self) -> list[_TestedBase]:
        return [tested for tested in self._tested.values() if tested.is_recent and tested.test.has_problem]

    def _is_newest(self, tested: _TestedBase) -> bool:
        return self._tested.get((tested.profile.name, tested.base.repository)) is tested

    def _replace_test(self, tested: _TestedBase, profile: AgentLaunchProfile, base: BaseCommit) -> None:
        if self._is_newest(tested):
            self.forget_test(profile.name, base.repository)
            if has_base_commands(profile, base.repository):
                self.start_test(profile, tested.folder, base)

    async def _watch_problems(self) -> None:
        """Test again whenever the cause of a problem may have gone, so that its warning does not outlast it."""
        try:
            for look in count(1):
                await asyncio.sleep(WATCH_INTERVAL_SECONDS)
                await self.follow_profiles()
                if look % LOOKS_PER_FETCH == 0:
                    await self._follow_branches()
                if not self._list_problems():
                    return
        finally:
            self._is_watching = False

    async def _follow_branches(self) -> None:
        for tested in self._list_problems():
            with suppress(EcosError, OSError):  # The next look tries again.
                # No new commit runs with a profile that can no longer be loaded, such as one without its wrapper.
                profile = await asyncio.to_thread(
                    load_local_profile, tested.profile.name, tested.folder, self._environment
                )
                async with open_runner_parts(self._environment, profile, tested.folder.create()) as parts:
                    base = tested.base
                    commit = await parts.workspaces.get_clone(base.remote).fetch_tip(base.remote, base.branch)
                if commit not in ("", base.commit):
                    self._replace_test(tested, profile, replace(base, commit=commit))

    async def _test_in_turn(self, tested: _TestedBase) -> None:
        earlier = tested.test
        try:
            async with self._turn:
                if self._is_newest(tested):
                    tested.test = await self._run_commands(tested)
        except (EcosError, OSError) as error:
            tested.test = BaseTest(earlier.profile, earlier.repository, earlier.branch, "not-run", detail=str(error))
        finally:
            tested.test = replace(tested.test, is_running=False)
        is_news = (tested.test.outcome, tested.test.has_problem) != (earlier.outcome, earlier.has_problem)
        if self._is_newest(tested) and is_news:
            self._on_result(tested.test)
        if self._list_problems() and not self._is_watching:
            self._is_watching = True
            self._start_task(self._watch_problems())

    async def _run_commands(self, tested: _TestedBase) -> BaseTest:
        base = tested.base
        async with open_runner_parts(self._environment, tested.profile, tested.folder.create()) as parts:
            commit = await parts.workspaces.get_clone(base.remote).fetch_tip(base.remote, base.branch)
            tested.base = replace(base, commit=commit)
            return await run_base_test(parts, tested.base)
