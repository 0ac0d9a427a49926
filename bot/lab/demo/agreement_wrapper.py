"""An agreement that forwards every call to a real one. Subclasses override only what they change."""

from collections.abc import AsyncIterator, Sequence

from bot.basics.vocabulary import Index
from bot.log.port import ConsensusLog, Fence, LogGuarantees, Receipt, ReplicaStatus
from bot.record.entry import CommittedEntry, Proposal


class AgreementWrapper:
    def __init__(self, real: ConsensusLog) -> None:
        self._real = real

    @property
    def guarantees(self) -> LogGuarantees:
        return self._real.guarantees

    async def claim_leadership(self) -> Fence:
        return await self._real.claim_leadership()

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        return await self._real.append(batch)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._real.follow_entries(after)

    async def fetch_read_index(self) -> Index:
        return await self._real.fetch_read_index()

    async def confirm_leadership(self, fence: Fence) -> None:
        await self._real.confirm_leadership(fence)

    def get_status(self) -> ReplicaStatus:
        return self._real.get_status()

    async def close(self) -> None:
        await self._real.close()
