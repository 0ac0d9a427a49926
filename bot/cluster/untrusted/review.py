"""The checks that a PBFT replica makes before it approves a request.

A webhook must be what GitHub sent, and a decision must be what this replica decides too. Everything else must
come from the executor.
"""

import asyncio
import re
from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from copy import replace

import structlog

from bot.basics.errors import Outage
from bot.basics.vocabulary import DeliveryId, Index, Instant, Term
from bot.cluster.untrusted.gateway import ExecutorClient
from bot.cluster.untrusted.timeouts import PbftTimeouts
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.quorum import NodeId
from bot.github.port import Call, GitHub, Outcome
from bot.orchestrator.verify_decision import OUTDATED, UNCHECKED, make_salt_source
from bot.record import codec
from bot.record.entry import Entry, Proposal
from bot.record.payload import Decided, Parked, Payload, Received
from bot.replica.assembly import Replica
from bot.webhooks.endpoint import WebhookEndpoint
from bot.webhooks.translate import Malformed, TranslatedDelivery, translate

MAX_CONCURRENT_CHECKS_PER_ORIGIN = 64
"""How many decisions of one origin are checked at the same time.

The limit is for each origin, so a liar does not hold up the decisions of the primary.
"""
NOT_SENT_REFUSAL = "GitHub lists no such webhook"
ALTERED_REFUSAL = "GitHub sent another webhook under this id"
DUPLICATE_REFUSAL = "the log has this webhook already"
EXECUTOR_ONLY_REFUSAL = "only the executor may propose this"
_HARMLESS_REFUSALS = (OUTDATED, DUPLICATE_REFUSAL)
"""The refusals that are not counted against an origin, since honest replicas cause them all the time."""

log = structlog.get_logger()


class RequestReviewer:
    """Decides whether this replica approves a request, and counts the requests that it refuses."""

    def __init__(
        self,
        replica: Replica,
        github: GitHub,
        endpoint: WebhookEndpoint,
        executor_client: ExecutorClient,
        timeouts: PbftTimeouts,
    ) -> None:
        self._replica, self._github, self._endpoint, self._executor_client = (
            replica,
            github,
            endpoint,
            executor_client,
        )
        self._timeouts = timeouts
        self._recheck = replica.build_recheck(self._send_github_calls)
        self._webhook_key_pattern = re.compile(rf"{replica.app_id}:([0-9A-Za-z-]{{1,100}})")
        self._semaphores = defaultdict[NodeId, asyncio.Semaphore](
            lambda: asyncio.Semaphore(MAX_CONCURRENT_CHECKS_PER_ORIGIN)
        )
        self.refusals_by_origin: dict[NodeId, tuple[int, str]] = {}
        """For each origin, how many of its requests were refused, and the reason for the last refusal."""
        self._errors_by_kind: dict[str, str] = {}

    @property
    def last_error(self) -> str | None:
        """The reason why the last webhook or the last decision could not be checked, or None if both could."""
        return next(iter(self._errors_by_kind.values()), None)

    async def check(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        """Return why ``batch`` must not enter the log, or None if it may.

        This replica's state must include all entries that the origin had.
        """
        try:
            async with asyncio.timeout(self._timeouts.check):
                refusal = await self._find_batch_refusal(origin, batch)
        except TimeoutError:
            refusal = f"{UNCHECKED}: it takes over {self._timeouts.check:g} s"
        except Outage as outage:
            refusal = f"{UNCHECKED}: {outage}"
        except Exception as error:  # what a liar sends must never stop this replica
            log.exception("a check failed", origin=origin)
            refusal = f"its check raised {type(error).__name__}"
        if batch and refusal not in _HARMLESS_REFUSALS:
            self._record_check_result(origin, batch[0], refusal)
        return refusal

    def _record_check_result(self, origin: NodeId, proposal: Proposal, refusal: str | None) -> None:
        """Count a refusal against ``origin``, or record or clear an outage of this replica's checks.

        An outage says something about this replica, and nothing about the origin.
        """
        kind = proposal.kind.replace(codec.get_kind_name(Parked), codec.get_kind_name(Decided))
        if refusal is None:
            self._errors_by_kind.pop(kind, None)
            return
        log.warning("a request is refused", origin=origin, key=proposal.key, why=refusal)
        if refusal.startswith(UNCHECKED):
            self._errors_by_kind[kind] = refusal.removeprefix(UNCHECKED).lstrip(": ")
        else:
            self.refusals_by_origin[origin] = (self.refusals_by_origin.get(origin, (0, ""))[0] + 1, refusal)

    async def _find_batch_refusal(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        if origin != EXECUTOR and len(batch) > 1:
            return "a replica proposes one entry at a time"
        for proposal in batch:
            if (refusal := await self._find_entry_refusal(origin, proposal)) is not None:
                return refusal
        return None

    async def _find_entry_refusal(self, origin: NodeId, proposal: Proposal) -> str | None:
        match _decode_payload_or_none(proposal):
            case None:
                return "this ecos cannot read it"
            case Decided() | Parked() as payload:
                async with self._semaphores[origin]:
                    return await self._recheck.find_rejection_reason(proposal, payload)
            case Received() if webhook := self._webhook_key_pattern.fullmatch(proposal.key):
                return await self._find_webhook_refusal(DeliveryId(webhook[1]), proposal)
            case _:
                return None if origin == EXECUTOR else EXECUTOR_ONLY_REFUSAL

    async def _find_webhook_refusal(self, delivery: DeliveryId, proposal: Proposal) -> str | None:
        """Return why a proposed webhook is refused, or None if it is exactly what GitHub sent.

        GitHub's payload is translated again with the same salts, and nothing may differ.
        """
        if (listed := await self._wait_for_delivery(delivery)) is None:
            return NOT_SENT_REFUSAL
        if self._replica.has_received(proposal.key):
            return DUPLICATE_REFUSAL
        texts = replace(self._endpoint.texts, salt=make_salt_source(proposal))
        try:
            translated = translate(listed[0], delivery, listed[1], texts)
        except Malformed:
            return ALTERED_REFUSAL
        if not isinstance(translated, TranslatedDelivery):
            return ALTERED_REFUSAL
        if not self._endpoint.admits(translated):
            return "the policy does not list the owner of this webhook"
        expected = codec.encode_as_proposal(Received(translated.inbound), proposal.key, translated.texts)
        return None if proposal == expected else ALTERED_REFUSAL

    async def _wait_for_delivery(self, delivery: DeliveryId) -> tuple[str, bytes] | None:
        """Poll the executor for a delivery, and return its event name and payload, or None if it is not listed in time.

        GitHub lists a delivery a little later, and the executor may be restarting. Raises Outage if the
        executor's outage lasts. Nothing waits at the executor, so forged webhooks do not hold up true ones.
        """
        clock, timeouts = asyncio.get_running_loop().time, self._timeouts
        started_at = clock()
        while (waited := clock() - started_at) < timeouts.listed:
            with suppress(Outage):
                if (listed := await self._executor_client.fetch_delivery(delivery)) is not None:
                    return listed
            await asyncio.sleep(max(timeouts.poll, min(waited, timeouts.sweep)) / 4)
        return await self._executor_client.fetch_delivery(delivery)

    async def _send_github_calls(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        return tuple(await asyncio.gather(*map(self._github.send, calls)))


def _decode_payload_or_none(proposal: Proposal) -> Payload | None:
    entry = Entry(Index(0), Term(0), proposal.kind, proposal.key, proposal.payload, Instant(0))
    try:
        return codec.decode(entry)
    except Exception:  # noqa: BLE001 upcasters expect what an older ecos wrote
        return None
