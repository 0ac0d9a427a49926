"""Adopts the policy file of a single replica whenever it changes. For groups, see ``cluster/group/policy.py``."""

import asyncio
from dataclasses import dataclass
from pathlib import Path

import structlog

from bot.basics.errors import Misconfigured
from bot.config.policy import compute_policy_hash, find_policy_warnings, read_policy
from bot.replica.assembly import Replica
from bot.replica.loosened_guards import describe_loosened_guards
from bot.system.file_changes import watch_files

log = structlog.get_logger()


@dataclass(slots=True)
class PolicyFileWatcher:
    """Watches the policy file, and adopts each valid change.

    The supervisor keeps it running. After an outage it starts again, and reads the file anew.
    """

    replica: Replica
    file: Path
    was_refused: bool = False
    """Whether the last version of the file was refused as invalid."""
    fault: str | None = None

    async def run(self) -> None:
        async for _ in watch_files(lambda: [self.file]):
            try:
                await self._reload_policy()
            except Misconfigured as error:
                self.was_refused = True
                log.warning("the last good ecosystem.yml stays in force", error=str(error))
            self.fault = None

    async def _reload_policy(self) -> None:
        """Read the policy file, adopt it if it has changed, and warn about the guards that it loosens."""
        policy = await asyncio.to_thread(read_policy, self.file)
        if compute_policy_hash(policy) == self.replica.state.policy_hash and not self.was_refused:
            return
        loosened = [*describe_loosened_guards(self.replica.state.policy, policy)]
        await self.replica.adopt_policy(policy)
        self.was_refused = False
        if loosened:
            log.warning("ecosystem.yml has changed, and %s.", "; ".join(loosened))
        else:
            log.info("ecosystem.yml has changed, and the change is in force.", is_for_person=True)
        for doubt in find_policy_warnings(policy):
            log.warning("Check %s: %s.", self.file, doubt)
