"""Puts calls into the log, and waits for their decisions."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass

from bot.features.claims.filing import IssueFiled
from bot.features.claims.messages import WorkRefused
from bot.orchestrator.ports import Ports
from bot.record import codec
from bot.record.inbound import FeatureInbound
from bot.record.payload import Decided, Done, Failed, Received
from bot.record.text import Place, Text, salted
from bot.replica import Replica
from bot.vocabulary import Index, IssueId


@dataclass(frozen=True, slots=True)
class Calls:
    replica: Replica
    ports: Ports
    salt: Callable[[], bytes]

    def text(self, words: str, item: IssueId) -> Text:
        """It is erased with ``item``."""
        return salted(words, self.salt(), Place(item.repo, item.number))

    async def decide(self, inbound: FeatureInbound, *texts: Text) -> str | WorkRefused:
        """Returns its cause if it was done. Raises Outage."""
        cause = f"call:{self.salt().hex()}"
        answer = asyncio.create_task(self.replica.shell.answer(cause))
        try:
            await self.ports.log.append([codec.encode(Received(inbound), cause, texts)])
            return next((one for one in await answer if isinstance(one, WorkRefused)), cause)
        finally:
            answer.cancel()

    def index(self, cause: str) -> Index:
        """That of the decision which took effect. The state may be further on already."""
        entries = (one.entry for one in self.ports.history.by_key(cause))
        return max(one.index for one in entries if one.kind == codec.kind_of(Decided))

    def filed(self, cause: str) -> int | str | None:
        """The number of the issue that it filed, why that was given up, or ``None`` while it is under way."""
        for one in self.ports.history.by_key(cause):
            match codec.decode(one.entry):
                case Done(details=details) if filed := details.get(IssueFiled):
                    return filed.number
                case Failed(reason=reason, retry_at=None):
                    return reason
                case _:
                    pass
        return None
