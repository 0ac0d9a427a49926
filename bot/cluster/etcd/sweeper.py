"""The leader deletes texts in etcd: erased ones, and those whose batch never came.

Keys in etcd say what is left to do, so the next leader continues after a crash.
"""

import asyncio
from time import monotonic

from bot.cluster.etcd import layout
from bot.cluster.etcd.gateway import TXN, Gateway
from bot.cluster.etcd.keys import Stored, only, transaction
from bot.cluster.etcd.layout import ERASE, LOG, OPERATIONS, STAGED, Row
from bot.cluster.etcd.mirror import Mirror
from bot.log.history import HistoryReader
from bot.vocabulary import TextId

EVERY = 1.0
"""Seconds."""


class Sweeper:
    def __init__(
        self, gateway: Gateway, mirror: Mirror, ledger: HistoryReader, abandoned: float
    ) -> None:
        self._gateway = gateway
        self._keys = gateway.keys
        self._mirror = mirror
        self._ledger = ledger
        self._abandoned = abandoned

    async def run(self, leading: asyncio.Event) -> None:
        since: dict[Stored, float] = {}
        while True:
            await leading.wait()
            erasures, listings = await self._get(ERASE, STAGED)
            for erasure in erasures:
                await self._erase(erasure)
            since = {listing: since.get(listing, monotonic()) for listing in listings}
            for listing, seen in since.items():
                if monotonic() - seen >= self._abandoned:
                    await self._unstage(listing)
            await asyncio.sleep(EVERY)

    async def _erase(self, erasure: Stored) -> None:
        (batch,) = await self._get(LOG + erasure.key.removeprefix(ERASE))
        rows = layout.decode(only(batch).value, list[Row])
        names = [*(layout.text_keys(text) for row in rows for text in row.erases), erasure.key]
        for start in range(0, len(names), OPERATIONS):
            deletes = [self._keys.delete(name) for name in names[start : start + OPERATIONS]]
            await self._gateway.call(TXN, transaction(deletes))

    async def _unstage(self, listing: Stored) -> None:
        """Texts stay if another batch has them: it is in the ledger, or has written them again."""
        await self._mirror.catch_up()
        keys, at = self._keys, listing.revision
        deletes = [
            {"request_txn": transaction([keys.delete(name)], [keys.written_at(name, at)])}
            for name in layout.decode(listing.value, list[str])
            if self._ledger.get_text(TextId(name.split("/")[1])) is None
        ]
        unchanged = keys.written_at(listing.key, at)
        await self._gateway.call(
            TXN, transaction([*deletes, keys.delete(listing.key)], [unchanged])
        )

    async def _get(self, *names: str) -> list[list[Stored]]:
        reads = transaction([self._keys.get(name) for name in names])
        return self._keys.found(await self._gateway.call(TXN, reads))
