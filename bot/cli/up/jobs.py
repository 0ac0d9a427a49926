"""Does the jobs of this machine's profiles while ``ecos up`` runs, also if no agent works on issues."""

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass

from bot.basics.errors import Misconfigured
from bot.cli.agents.local_jobs import LocalJobs
from bot.cli.up.needs import print_with_time
from bot.config.variables import AGENT_VARIABLE, NO_AGENT
from bot.record.previews import COPY_PROFILE
from bot.runner.agents.profiles import build_profile_loader
from bot.runner.profiles.isolation import isolate_if_possible


@dataclass(slots=True)
class JobWorker:
    """The part of ``ecos up`` that runs the loop of jobs."""

    environment: Mapping[str, str]
    fault: str | None = None
    _jobs: LocalJobs | None = None

    def wake(self) -> None:
        if self._jobs:
            self._jobs.loop.wake()

    async def run(self) -> None:
        jobs = self._jobs = await asyncio.to_thread(_create_local_jobs, self.environment)
        self.fault = None
        await jobs.run()


def _create_local_jobs(environment: Mapping[str, str]) -> LocalJobs:
    """Call this in a thread: the import takes long, and the dashboard must answer meanwhile."""
    # Jobs run tests before any runner has started, and also without an agent.
    agent = environment.get(AGENT_VARIABLE, "").strip()
    with suppress(Misconfigured):  # Whoever needs that profile reports it.
        load = build_profile_loader(COPY_PROFILE if agent in ("", NO_AGENT) else agent, None, environment)
        isolate_if_possible(load, environment, print_with_time)
    return LocalJobs(environment, print_with_time)
