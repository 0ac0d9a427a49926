"""Does the jobs of this machine's profiles while ``ecos up`` runs, also if no agent works on issues."""

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from bot.cli.up.needs import print_with_time

if TYPE_CHECKING:
    from bot.cli.agents.local_jobs import LocalJobs


@dataclass(slots=True)
class JobWorker:
    """The part of ``ecos up`` that runs the loop of jobs."""

    environment: Mapping[str, str]
    fault: str | None = None
    _jobs: "LocalJobs | None" = None

    def wake(self) -> None:
        if self._jobs:
            self._jobs.loop.wake()

    async def run(self) -> None:
        jobs = self._jobs = await asyncio.to_thread(_create_local_jobs, self.environment)
        self.fault = None
        await jobs.run()


def _create_local_jobs(environment: Mapping[str, str]) -> "LocalJobs":
    """Call this in a thread: the import takes long, and the dashboard must answer meanwhile."""
    from bot.cli.agents.local_jobs import LocalJobs  # noqa: PLC0415

    return LocalJobs(environment, print_with_time)
