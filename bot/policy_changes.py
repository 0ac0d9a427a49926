"""Adopts the policy file of a single replica whenever it changes. For groups, see ``cluster/group/policy.py``."""

import asyncio
from dataclasses import dataclass
from pathlib import Path

import structlog

from bot.config.policy import doubts, policy_hash, read_policy
from bot.errors import Misconfigured
from bot.replica import Replica
from bot.system.file_changes import follow_changes

log = structlog.get_logger()


@dataclass(slots=True)
class PolicyChanges:
    """A part that the supervisor keeps running. After an outage it starts again, and reads the file anew."""

    replica: Replica
    file: Path
    was_refused: bool = False
    fault: str | None = None

    async def run(self) -> None:
        async for _ in follow_changes(lambda: [self.file]):
            try:
                await self._adopt()
            except Misconfigured as error:
                self.was_refused = True
                log.warning("the last good policy stays in force", error=str(error))
            self.fault = None

    async def _adopt(self) -> None:
        policy = await asyncio.to_thread(read_policy, self.file)
        if policy_hash(policy) == self.replica.state.policy_hash and not self.was_refused:
            return
        await self.replica.adopt(policy)
        self.was_refused = False
        # A warning, since `ecos up` shows nothing less.
        log.warning("the changed policy is in force", file=str(self.file))
        for doubt in doubts(policy):
            log.warning("ECOS_ECOSYSTEM", doubt=doubt)
