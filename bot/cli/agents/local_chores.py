"""Does the chores of this machine's runners for ``ecos merge`` and ``ecos up``, which need no agent for that."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from bot.cli.agents.run_control import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.errors import Misconfigured, Outage
from bot.features.runs.chore import Chore
from bot.runner.jobs.chores import ChoreWatcher
from bot.runner.parts import RunnerEvent
from bot.runner.profiles.recorded import load_recorded_profile


class LocalChores:
    """Tries chores each with its profile, if that profile's runner has run on this machine.

    ``tell`` prints a sentence for the user.
    """

    def __init__(self, environment: Mapping[str, str], tell: Callable[[str], None]) -> None:
        self._environment = environment
        self._tell = tell
        self._watcher = ChoreWatcher()
        self._reported_problems = set[str]()

    async def try_due(self, chores: Sequence[Chore]) -> None:
        for chore in self._watcher.select_due(chores):
            try:
                await self._try_chore(chore)
            except (Misconfigured, Outage) as error:
                problem = f"{chore.pull_request} waits for a runner of {chore.profile}: {error}"
                if problem not in self._reported_problems:
                    self._reported_problems.add(problem)
                    self._tell(problem)

    async def _try_chore(self, chore: Chore) -> None:
        folder = locate_runner_folder(self._environment, None)
        profile = load_recorded_profile(chore.profile, folder, self._environment)
        if profile is None:
            return
        async with open_runner_parts(self._environment, profile, folder.create()) as parts:
            await self._watcher.try_chore(replace(parts, report=self._report), chore)

    def _report(self, event: RunnerEvent) -> None:
        self._tell(event.detail)
