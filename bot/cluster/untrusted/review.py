"""What a replica checks before it approves a request.

A webhook must be what GitHub sent, and a decision what this replica decides too. Everything else must come from the
executor.
"""

import asyncio
import re
from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

import structlog

from bot.cluster.untrusted.gateway import Relay
from bot.cluster.untrusted.times import Times
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.quorum import NodeId
from bot.errors import Outage
from bot.github.port import Call, GitHub, Outcome
from bot.orchestrator.verify_decision import OUTDATED, UNCHECKED, make_salt_source
from bot.record import codec
from bot.record.entry import Entry, Proposal
from bot.record.payload import Decided, Parked, Payload, Received
from bot.replica import Replica
from bot.vocabulary import DeliveryId, Index, Instant, Term
from bot.webhooks.endpoint import WebhookEndpoint
from bot.webhooks.translate import Malformed, Translated, translate

AT_ONCE = 64
"""Decisions of one origin that are checked at the same time. So a liar does not hold up those of the primary."""
NOT_SENT = "GitHub lists no such webhook"
ALTERED = "GitHub sent another webhook under this id"
REPEATED = "the log has this webhook already"
EXECUTORS = "only the executor may propose this"
_HARMLESS = (OUTDATED, REPEATED)
"""Honest replicas propose such things all the time."""

log = structlog.get_logger()


class Review:
    """``refused``: for each origin, how many of its requests were refused, and why the last one was."""

    def __init__(
        self,
        replica: Replica,
        github: GitHub,
        endpoint: WebhookEndpoint,
        relay: Relay,
        times: Times,
    ) -> None:
        self._replica, self._github, self._endpoint, self._relay = replica, github, endpoint, relay
        self._times = times
        self._recheck = replica.build_recheck(self._send)
        self._webhook = re.compile(rf"{replica.app_id}:([0-9A-Za-z-]{{1,100}})")
        self._turns = defaultdict[NodeId, asyncio.Semaphore](lambda: asyncio.Semaphore(AT_ONCE))
        self.refused: dict[NodeId, tuple[int, str]] = {}
        self._troubles: dict[str, str] = {}

    @property
    def trouble(self) -> str | None:
        """Why the last webhook or the last decision could not be checked, if so."""
        return next(iter(self._troubles.values()), None)

    async def check(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        """Why ``batch`` must not enter the log, if so. The state must include all that the origin had."""
        try:
            async with asyncio.timeout(self._times.check):
                refusal = await self._batch_refusal(origin, batch)
        except TimeoutError:
            refusal = f"{UNCHECKED}: it takes over {self._times.check:g} s"
        except Outage as outage:
            refusal = f"{UNCHECKED}: {outage}"
        except Exception as error:  # what a liar sends must never stop this replica
            log.exception("a check failed", origin=origin)
            refusal = f"its check raised {type(error).__name__}"
        if batch and refusal not in _HARMLESS:
            self._note(origin, batch[0], refusal)
        return refusal

    def _note(self, origin: NodeId, proposal: Proposal, refusal: str | None) -> None:
        """An outage says something about this replica, and nothing about the origin."""
        kind = proposal.kind.replace(codec.get_kind_name(Parked), codec.get_kind_name(Decided))
        if refusal is None:
            self._troubles.pop(kind, None)
            return
        log.warning("a request is refused", origin=origin, key=proposal.key, why=refusal)
        if refusal.startswith(UNCHECKED):
            self._troubles[kind] = refusal.removeprefix(UNCHECKED).lstrip(": ")
        else:
            self.refused[origin] = (self.refused.get(origin, (0, ""))[0] + 1, refusal)

    async def _batch_refusal(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        if origin != EXECUTOR and len(batch) > 1:
            return "a replica proposes one entry at a time"
        for proposal in batch:
            if (refusal := await self._entry_refusal(origin, proposal)) is not None:
                return refusal
        return None

    async def _entry_refusal(self, origin: NodeId, proposal: Proposal) -> str | None:
        match _payload(proposal):
            case None:
                return "this ecos cannot read it: all members need the same version"
            case Decided() | Parked() as payload:
                async with self._turns[origin]:
                    return await self._recheck.find_rejection_reason(proposal, payload)
            case Received() if webhook := self._webhook.fullmatch(proposal.key):
                return await self._webhook_refusal(DeliveryId(webhook[1]), proposal)
            case _:
                return None if origin == EXECUTOR else EXECUTORS

    async def _webhook_refusal(self, delivery: DeliveryId, proposal: Proposal) -> str | None:
        """Translate what GitHub sent, with the same salts. Nothing may differ."""
        if (found := await self._listed(delivery)) is None:
            return NOT_SENT
        if self._replica.has_received(proposal.key):
            return REPEATED
        texts = replace(self._endpoint.texts, salt=make_salt_source(proposal))
        try:
            sent = translate(found[0], delivery, found[1], texts)
        except Malformed:
            return ALTERED
        if not isinstance(sent, Translated):
            return ALTERED
        if not self._endpoint.admits(sent):
            return "the policy does not list the owner of this webhook"
        expected = codec.encode(Received(sent.inbound), proposal.key, sent.texts)
        return None if proposal == expected else ALTERED

    async def _listed(self, delivery: DeliveryId) -> tuple[str, bytes] | None:
        """GitHub lists it a little later, and the executor may be restarting. Raises Outage if that lasts.

        Nothing waits at the executor, so forged webhooks do not hold up true ones.
        """
        clock, times = asyncio.get_running_loop().time, self._times
        began = clock()
        while (waited := clock() - began) < times.listed:
            with suppress(Outage):
                if (found := await self._relay.delivery(delivery)) is not None:
                    return found
            await asyncio.sleep(max(times.poll, min(waited, times.sweep)) / 4)
        return await self._relay.delivery(delivery)

    async def _send(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        return tuple(await asyncio.gather(*map(self._github.send, calls)))


def _payload(proposal: Proposal) -> Payload | None:
    entry = Entry(Index(0), Term(0), proposal.kind, proposal.key, proposal.payload, Instant(0))
    try:
        return codec.decode(entry)
    except Exception:  # noqa: BLE001 upcasters expect what an older ecos wrote
        return None
