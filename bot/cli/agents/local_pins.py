"""Does the pin jobs of this machine's runners for ``ecos merge`` and ``ecos up``, which need no agent for that."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from bot.cli.agents.run_control import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.errors import Misconfigured, Outage
from bot.features.runs.pin_arguments import PinJob
from bot.runner.parts import RunnerEvent
from bot.runner.pins.watcher import PinWatcher
from bot.runner.profile_changes import load_recorded_profile


class LocalPinJobs:
    """Tries pin jobs with the profile that tested the pull request, if its runner has run on this machine.

    ``tell`` prints a sentence for the user.
    """

    def __init__(self, environment: Mapping[str, str], tell: Callable[[str], None]) -> None:
        self._environment = environment
        self._tell = tell
        self._watcher = PinWatcher()
        self._reported_problems = set[str]()

    async def try_due(self, jobs: Sequence[PinJob]) -> None:
        for job in self._watcher.select_due(jobs):
            try:
                await self._try_job(job)
            except (Misconfigured, Outage) as error:
                problem = (
                    f"The pins of {job.pull_request} wait for a runner of {job.profile}: {error}"
                )
                if problem not in self._reported_problems:
                    self._reported_problems.add(problem)
                    self._tell(problem)

    async def _try_job(self, job: PinJob) -> None:
        folder = locate_runner_folder(self._environment, None)
        profile = load_recorded_profile(job.profile, folder, self._environment)
        if profile is None:
            return
        async with open_runner_parts(self._environment, profile, folder.create()) as parts:
            await self._watcher.try_job(replace(parts, report=self._report), job)

    def _report(self, event: RunnerEvent) -> None:
        self._tell(event.detail)
