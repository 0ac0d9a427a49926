"""Puts calls into the log, and waits for their decisions."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from hashlib import sha256

from bot.errors import Outage, UserMistake
from bot.features.claims.filing import IssueFiled
from bot.features.claims.inbounds import ClaimRefused, WorkCalled
from bot.features.claims.messages import WorkRefused
from bot.features.sessions.acts import act
from bot.features.sessions.inbounds import SessionCalled
from bot.features.sessions.messages import SessionRefused
from bot.features.sessions.texts import refusal
from bot.messaging.group import BRIEFLY, commit
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.recovery import received
from bot.record import codec
from bot.record.fact import OperatorAnswered
from bot.record.inbound import FeatureInbound
from bot.record.payload import Decided, Done, Erased, Failed, ParkedChoice, Received, Unparked
from bot.record.text import Place, Text, salted
from bot.replica import Replica
from bot.state.feature_tables.claims import CLAIMS, Holder
from bot.system.tasks import wait_for
from bot.vocabulary import Index, IssueId, TextId

LOOK = 0.02
"""Seconds between two looks for a decision that several calls may wait for."""


@dataclass(frozen=True, slots=True)
class Calls:
    replica: Replica
    ports: Ports
    salt: Callable[[], bytes]
    _noting: set[str] = field(default_factory=set)

    def text(self, words: str, item: IssueId) -> Text:
        """It is erased with ``item``."""
        return salted(words, self.salt(), Place(item.repo, item.number))

    async def decide(self, inbound: FeatureInbound, *texts: Text) -> str | WorkRefused:
        """Returns its cause if it was done. Raises Outage."""
        cause, answer = await self.answered(inbound, texts)
        return next((one for one in answer if isinstance(one, WorkRefused)), cause)

    async def note_refusal(self, said: WorkRefused, by: Holder) -> None:
        """Logs it once for each claim and asker. If the log is away, the refusal is not counted."""
        claim = CLAIMS.of(self.replica.state).get(said.item)
        name = sha256(codec.dump((said.item, by.agent, claim.token if claim else said.taken)))
        cause = f"call:{name.hexdigest()[:32]}"
        if cause in self._noting or self.ports.history.by_key(cause):
            return
        self._noting.add(cause)
        try:
            with suppress(Outage, TimeoutError):
                await wait_for(self._send(cause, ClaimRefused(said.item, by), ()), BRIEFLY)
        finally:
            self._noting.discard(cause)

    async def in_session(self, call: SessionCalled, *texts: Text) -> None:
        """Raises UserMistake if it is refused, and Outage. A call that changes nothing does not enter the log."""
        tried = act(call, self.replica.state, self.ports.now())
        said = (
            (await self.answered(call, texts))[1]
            if tried and isinstance(tried, tuple)
            else (tried,)
        )
        for one in said:
            if isinstance(one, SessionRefused):
                raise UserMistake(str(refusal(one)))

    async def erase(self, texts: Sequence[TextId], why: str) -> None:
        """Returns when this replica has erased them."""
        entry = codec.encode(Erased(tuple(texts), why), f"call:{self.salt().hex()}")
        index = await commit(self.ports.log, entry)
        while self.replica.state.applied < index:  # noqa: ASYNC110 erasing is rare
            await asyncio.sleep(LOOK)

    async def answered(
        self, inbound: FeatureInbound, texts: tuple[Text, ...]
    ) -> tuple[str, Sequence[object]]:
        cause = f"call:{self.salt().hex()}"
        answer = asyncio.create_task(self.replica.shell.answer(cause))
        try:
            await self._send(cause, inbound, texts)
            return cause, await answer
        finally:
            answer.cancel()

    def token(self, cause: str, item: IssueId) -> Index:
        """The index of the decision that took effect. After a change of leader, one without effect may follow it."""
        entries = (one.entry for one in self.ports.history.by_key(cause))
        decisions = [one.index for one in entries if one.kind == codec.kind_of(Decided)]
        claim = CLAIMS.of(self.replica.state).get(item)
        return claim.token if claim and claim.token in decisions else decisions[-1]

    async def file(
        self, call: WorkCalled, texts: tuple[Text, ...], refused: WorkRefused | None
    ) -> str | WorkRefused:
        """As :meth:`decide`, but a repeated call gets the cause of the first. ``refused``: the answer to a new one.

        The filings of an agent at an item are numbered, so that all members give the next one the same cause.
        """
        history, nth = self.ports.history, 0
        while True:
            name = sha256(codec.dump((call.by.agent, call.item, nth))).hexdigest()
            cause, nth = f"call:{name[:32]}", nth + 1
            if new := not history.by_key(cause):
                if refused:
                    return refused
                await self._send(cause, call, texts)
            first = received(history, cause)
            assert isinstance(first, WorkCalled)
            words = [history.text(one) for one in (first.text, first.title) if one]
            if words != [one.content for one in texts]:
                continue
            refusal = await self._refusal(cause)
            if new or not (refusal or isinstance(self.filed(cause), str)):
                return refusal or cause

    async def _refusal(self, cause: str) -> WorkRefused | None:
        """Waits until ``cause`` is decided."""
        while True:
            state, life = self.replica.state, self.ports.history.by_key(cause)
            if life and life[0].entry.index <= state.applied and cause not in state.waiting:
                break
            await asyncio.sleep(LOOK)
        payloads = (codec.decode(one.entry) for one in reversed(life))
        match next((one.facts for one in payloads if isinstance(one, Decided)), ()):
            case (OperatorAnswered((WorkRefused() as refused,)), *_):
                return refused
            case _:
                return None

    async def _send(self, cause: str, inbound: FeatureInbound, texts: tuple[Text, ...]) -> None:
        await commit(self.ports.log, codec.encode(Received(inbound), cause, texts))

    def filed(self, cause: str) -> int | str | None:
        """The number of the issue that it filed, why that was given up, or ``None`` while it is under way."""
        for one in self.ports.history.by_key(cause):
            match codec.decode(one.entry):
                case Done(details=details) if filed := details.get(IssueFiled):
                    return filed.number
                case Failed(reason=reason, retry_at=None):
                    return reason
                case Unparked(verdict=ParkedChoice.DROP):
                    return "the operator dropped the call"
                case _:
                    pass
        return None
