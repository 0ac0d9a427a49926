"""Lets coroutines wait until the state includes an entry."""

import asyncio

from bot.vocabulary import Index


class Progress:
    def __init__(self) -> None:
        self.applied = Index(0)
        self._moved = asyncio.Event()

    def note(self, applied: Index) -> None:
        self.applied = applied
        self._moved.set()

    async def reach(self, index: int) -> None:
        while self.applied < index:
            self._moved.clear()
            await self._moved.wait()
