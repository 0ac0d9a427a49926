"""Moves the pins of pull requests while ``ecos up`` runs, also if no agent works."""

import asyncio
from collections.abc import Mapping
from contextlib import aclosing, suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING

from bot.cli.client import remote
from bot.cli.up.needs import print_with_time
from bot.errors import Outage
from bot.features.runs.operations import PIN_JOBS
from bot.features.runs.pin_arguments import ListPinJobs

if TYPE_CHECKING:
    from bot.cli.agents.local_pins import LocalPinJobs

POLL_INTERVAL_SECONDS = 3


@dataclass(slots=True)
class PinJobWorker:
    """Tries the pin jobs of this machine, except those of ``busy_profiles``, whose runners do them."""

    environment: Mapping[str, str]
    busy_profiles: set[str]
    fault: str | None = None

    async def run(self) -> None:
        local_jobs = None
        while True:
            await asyncio.sleep(POLL_INTERVAL_SECONDS)
            with suppress(Outage):
                async with aclosing(remote.create_rpc_client(self.environment)) as bot:
                    all_jobs = await bot.call(PIN_JOBS, ListPinJobs())
                self.fault = None
                jobs = [job for job in all_jobs if job.profile not in self.busy_profiles]
                if jobs and local_jobs is None:
                    local_jobs = await asyncio.to_thread(_create_local_jobs, self.environment)
                if local_jobs:
                    await local_jobs.try_due(jobs)


def _create_local_jobs(environment: Mapping[str, str]) -> "LocalPinJobs":
    """Import the runner's code. Call this in a thread, since that takes long."""
    from bot.cli.agents.local_pins import LocalPinJobs  # noqa: PLC0415

    return LocalPinJobs(environment, print_with_time)
