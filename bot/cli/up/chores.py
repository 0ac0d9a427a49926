"""Does the chores of runners while ``ecos up`` runs, also if no agent works."""

import asyncio
from collections.abc import Mapping
from contextlib import aclosing, suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING

from bot.cli.client import remote
from bot.cli.up.needs import print_with_time
from bot.errors import Outage
from bot.features.runs.chore_arguments import ListChores
from bot.features.runs.operations import CHORES

if TYPE_CHECKING:
    from bot.cli.agents.local_chores import LocalChores

POLL_INTERVAL_SECONDS = 3


@dataclass(slots=True)
class ChoreWorker:
    """Tries the chores of this machine, except those of ``busy_profiles``, whose runners do them."""

    environment: Mapping[str, str]
    busy_profiles: set[str]
    fault: str | None = None

    async def run(self) -> None:
        local_chores = None
        while True:
            await asyncio.sleep(POLL_INTERVAL_SECONDS)
            with suppress(Outage):
                async with aclosing(remote.create_rpc_client(self.environment)) as bot:
                    all_chores = (await bot.call(CHORES, ListChores())).list_all()
                self.fault = None
                chores = [chore for chore in all_chores if chore.profile not in self.busy_profiles]
                if chores and local_chores is None:
                    local_chores = await asyncio.to_thread(_create_local_chores, self.environment)
                if local_chores:
                    await local_chores.try_due(chores)


def _create_local_chores(environment: Mapping[str, str]) -> "LocalChores":
    """Import the runner's code. Call this in a thread, since that takes long."""
    from bot.cli.agents.local_chores import LocalChores  # noqa: PLC0415

    return LocalChores(environment, print_with_time)
