"""Starts the agent that plans a split while ``ecos up`` runs, also if no agent works on issues."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field

from bot.cli.up.needs import print_with_time
from bot.errors import Misconfigured, Outage, UserMistake
from bot.orchestrator.runtime.reading_board import Reading, ReadingBoard
from bot.record.draft import CrewFault

POLL_INTERVAL_SECONDS = 1


@dataclass(slots=True)
class ReadingWorker:
    """Does the readings that wait on the board of this process's bot, those of different profiles side by side."""

    environment: Mapping[str, str]
    board: ReadingBoard
    fault: str | None = None
    _busy_profiles: set[str] = field(default_factory=set)

    async def run(self) -> None:
        self._busy_profiles.clear()
        async with asyncio.TaskGroup() as tasks:
            while True:
                await asyncio.sleep(POLL_INTERVAL_SECONDS)
                self.fault = None
                for reading in self.board.list_takeable():
                    if not (reading.is_reserved or reading.job.profile in self._busy_profiles):
                        self._busy_profiles.add(reading.job.profile)
                        tasks.create_task(self._do_reading(reading))

    async def _do_reading(self, reading: Reading) -> None:
        job = reading.job
        do_reading = await asyncio.to_thread(_import_runner)
        try:
            await do_reading(self.environment, job.profile, job.name, print_with_time)
        except asyncio.CancelledError:
            print_with_time(
                f"{job.profile} is stopped before it has planned {job.item}, which may get a proposal "
                "from its outline instead. After the next start, split it again."
            )
            raise
        except (Misconfigured, Outage, UserMistake) as error:
            print_with_time(f"{job.profile} cannot read for {job.item}: {error}")
            if not reading.token:
                reading.fail(CrewFault.AGENT_FAILED, str(error))
        self._busy_profiles.remove(job.profile)


def _import_runner() -> Callable[[Mapping[str, str], str, str, Callable[[str], None]], Awaitable[None]]:
    """Import and return ``do_reading``. Call this in a thread, since the import takes long."""
    from bot.cli.agents.local_readings import do_reading  # noqa: PLC0415

    return do_reading
