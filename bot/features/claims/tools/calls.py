"""Puts the calls about claims into the log, and finds their tokens, refusals and filed issues there."""

import asyncio
from contextlib import suppress
from hashlib import sha256

from bot.api.caller import Caller
from bot.api.calls import CLAIM_OVER, Calls
from bot.errors import Outage, UserMistake
from bot.features.claims.discoveries.filing import DISCOVERED, UNPLACED
from bot.features.claims.inbounds import ClaimRefused, WorkCalled
from bot.features.claims.messages import WorkRefused
from bot.github.writes.marker import reply_marker
from bot.github.writes.new_issue import IssueFiled
from bot.messaging.group import BRIEFLY
from bot.orchestrator.runtime.recovery import load_inbound
from bot.record import codec
from bot.record.action import make_action_id
from bot.record.fact import OperatorAnswered
from bot.record.payload import Decided
from bot.record.text import Text
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, Holder
from bot.system.tasks import wait_for
from bot.vocabulary import Index, IssueId

LINKING_SECONDS = 2.0


class ClaimCalls:
    def __init__(self, calls: Calls) -> None:
        self.replica = calls.replica
        self.ports = calls.ports
        self.text = calls.text
        self._calls = calls
        self._noting = set[str]()

    async def decide(self, call: WorkCalled, *texts: Text) -> str | WorkRefused:
        """Returns its cause if it was done. Raises Outage."""
        cause, messages = await self._calls.decide(call, *texts)
        return next((message for message in messages if isinstance(message, WorkRefused)), cause)

    async def note_refusal(self, message: WorkRefused, by: Holder) -> None:
        """Logs it once for each claim and asker. If the log is away, the refusal is not counted."""
        claim = CLAIMS.of(self.replica.state).get(message.item)
        name = sha256(codec.dump((message.item, by.agent, claim.token if claim else message.taken)))
        cause = f"call:{name.hexdigest()[:32]}"
        if cause in self._noting or self.ports.history.by_key(cause):
            return
        self._noting.add(cause)
        try:
            with suppress(Outage, TimeoutError):
                await wait_for(self._calls.send(cause, ClaimRefused(message.item, by), ()), BRIEFLY)
        finally:
            self._noting.discard(cause)

    def token(self, cause: str, item: IssueId) -> Index:
        """The index of the decision that took effect. After a change of leader, one without effect may follow it."""
        entries = (one.entry for one in self.ports.history.by_key(cause))
        decisions = [one.index for one in entries if one.kind == codec.get_kind_name(Decided)]
        claim = CLAIMS.of(self.replica.state).get(item)
        return claim.token if claim and claim.token in decisions else decisions[-1]

    async def file(
        self, call: WorkCalled, texts: tuple[Text, ...], refused: WorkRefused | None
    ) -> str | WorkRefused:
        """As :meth:`decide`, but a repeated call gets the cause of the first. ``refused``: the answer to a new one.

        The filings of an agent at an item are numbered, so that all members give the next one the same cause.
        A number that was used before a restore is left out, or the two issues would be taken for twins.
        """
        history = self.ports.history
        nth = 0
        used = {discovery.marker for discovery in DISCOVERED.of(self.replica.state).values()}
        while True:
            name = sha256(codec.dump((call.by.agent, call.item, nth))).hexdigest()
            cause = f"call:{name[:32]}"
            nth = nth + 1
            if new := not history.by_key(cause):
                if reply_marker(make_action_id(cause, 0)) in used:
                    continue
                if refused:
                    return refused
                await self._calls.send(cause, call, texts)
            first = load_inbound(history, cause)
            assert isinstance(first, WorkCalled)
            words = [history.text(one) for one in (first.text, first.title) if one]
            if words != [one.content for one in texts] or _place(first) != _place(call):
                continue
            refusal = await self._refusal(cause)
            if new or not (refusal or isinstance(self.filed(cause), str)):
                return refusal or cause

    async def _refusal(self, cause: str) -> WorkRefused | None:
        """Waits until ``cause`` is decided."""
        await self.replica.wait_until(lambda: self._is_decided(cause))
        life = self.ports.history.by_key(cause)
        payloads = (codec.decode(one.entry) for one in reversed(life))
        match next((one.facts for one in payloads if isinstance(one, Decided)), ()):
            case (OperatorAnswered((WorkRefused() as refused,)), *_):
                return refused
            case _:
                return None

    def _is_decided(self, cause: str) -> bool:
        state = self.replica.state
        life = self.ports.history.by_key(cause)
        return bool(life) and life[0].entry.index <= state.applied and cause not in state.waiting

    async def linked(self, new: IssueId) -> None:
        """Waits briefly until the links of a new issue count, so that the caller's next call sees them."""
        with suppress(TimeoutError):  # they come later
            async with asyncio.timeout(LINKING_SECONDS):
                await self.replica.wait_until(lambda: new not in UNPLACED.of(self.replica.state))

    def filed(self, cause: str) -> int | str | None:
        """The number of the issue that it filed, why that was given up, or ``None`` while it is under way."""
        for outcome in self._calls.list_outcomes(cause):
            if isinstance(outcome, str):
                return outcome
            if filed := outcome.details.get(IssueFiled):
                return filed.number
        return None


def _place(call: WorkCalled) -> object:
    return call.placement and (call.placement.repo, call.placement.kinship)


def token_of(caller: Caller, item: IssueId, token: int | None) -> Index | None:
    """The person at the terminal need not type the token, nor does an agent that a runner started."""
    implied = caller.grant.only or (token is None and caller.holder == TERMINAL_HOLDER)
    own = caller.claims().get(item) if implied else None
    if caller.grant.only and own is None:
        raise UserMistake(CLAIM_OVER)
    return own.token if own else Index(token) if token else None
