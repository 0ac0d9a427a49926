"""Lets the leader delete texts in etcd: erased ones, and those whose batch was never committed.

Keys in etcd say what is left to do, so the next leader continues after a crash.
"""

import asyncio
from time import monotonic

from bot.basics.vocabulary import TextId
from bot.cluster.etcd import layout
from bot.cluster.etcd.gateway import TRANSACTION_PATH, EtcdGateway
from bot.cluster.etcd.keys import Stored, build_transaction, get_first_or_absent
from bot.cluster.etcd.layout import ERASE_PREFIX, LOG_PREFIX, MAX_TEXT_KEYS_PER_TRANSACTION, STAGED_PREFIX, EtcdEntry
from bot.cluster.etcd.mirror import LogMirror
from bot.log.history import HistoryReader

SWEEP_INTERVAL_SECONDS = 1.0
"""The time between two searches for texts to delete."""


class TextSweeper:
    """Deletes erased and abandoned texts from etcd while this replica leads."""

    def __init__(
        self, gateway: EtcdGateway, mirror: LogMirror, ledger: HistoryReader, abandon_after_seconds: float
    ) -> None:
        self._gateway = gateway
        self._keys = gateway.keys
        self._mirror = mirror
        self._ledger = ledger
        self._abandon_after_seconds = abandon_after_seconds

    async def run(self, leading: asyncio.Event) -> None:
        """Delete erased and abandoned texts regularly while ``leading`` is set, until cancelled."""
        first_seen: dict[Stored, float] = {}
        while True:
            await leading.wait()
            erasures, listings = await self._read_keys(ERASE_PREFIX, STAGED_PREFIX)
            for erasure in erasures:
                await self._delete_erased_texts(erasure)
            first_seen = {listing: first_seen.get(listing, monotonic()) for listing in listings}
            for listing, seen_at in first_seen.items():
                if monotonic() - seen_at >= self._abandon_after_seconds:
                    await self._delete_abandoned_texts(listing)
            await asyncio.sleep(SWEEP_INTERVAL_SECONDS)

    async def _delete_erased_texts(self, erasure: Stored) -> None:
        """Delete the texts that one batch erases, and then the key ``erasure`` that asked for it."""
        (batch,) = await self._read_keys(LOG_PREFIX + erasure.key.removeprefix(ERASE_PREFIX))
        rows = layout.decode_value(get_first_or_absent(batch).value, list[EtcdEntry])
        names = [*(layout.build_text_prefix(text) for row in rows for text in row.erased_texts), erasure.key]
        for start in range(0, len(names), MAX_TEXT_KEYS_PER_TRANSACTION):
            deletes = [self._keys.build_delete(name) for name in names[start : start + MAX_TEXT_KEYS_PER_TRANSACTION]]
            await self._gateway.call(TRANSACTION_PATH, build_transaction(deletes))

    async def _delete_abandoned_texts(self, listing: Stored) -> None:
        """Delete the texts in ``listing``, which were sent ahead of a batch that was never committed.

        A text stays if another batch has it: either the text is in the ledger, or that batch has written it
        again.
        """
        await self._mirror.catch_up()
        keys, revision = self._keys, listing.revision
        deletes = [
            {"request_txn": build_transaction([keys.build_delete(name)], [keys.require_revision(name, revision)])}
            for name in layout.decode_value(listing.value, list[str])
            if self._ledger.get_text(TextId(name.split("/")[1])) is None
        ]
        unchanged = keys.require_revision(listing.key, revision)
        await self._gateway.call(
            TRANSACTION_PATH, build_transaction([*deletes, keys.build_delete(listing.key)], [unchanged])
        )

    async def _read_keys(self, *names: str) -> list[list[Stored]]:
        """Read ``names`` from etcd in one transaction, and return the keys that were found for each."""
        reads = build_transaction([self._keys.build_get(name) for name in names])
        return self._keys.parse_get_results(await self._gateway.call(TRANSACTION_PATH, reads))
