"""An agreement that forwards every call to a real one. Subclasses override only what they change."""

from collections.abc import AsyncIterator, Sequence

from bot.log.port import Agreement, Fence, Guarantees, Receipt, Status
from bot.record.entry import CommittedEntry, Proposal
from bot.vocabulary import Index


class AgreementWrapper:
    def __init__(self, real: Agreement) -> None:
        self._real = real

    @property
    def guarantees(self) -> Guarantees:
        return self._real.guarantees

    async def claim(self) -> Fence:
        return await self._real.claim()

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        return await self._real.append(batch)

    def tail(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._real.tail(after)

    async def barrier(self) -> Index:
        return await self._real.barrier()

    async def confirm(self, fence: Fence) -> None:
        await self._real.confirm(fence)

    def status(self) -> Status:
        return self._real.status()

    async def close(self) -> None:
        await self._real.close()
