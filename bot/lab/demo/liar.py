"""A replica of a PBFT group that lies in every way that its keys, its token and the webhook secret allow."""

import asyncio
import uuid
from collections.abc import Sequence
from contextlib import suppress

from bot.app.wiring import Bot
from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import DeliveryId, ReplicaId
from bot.cluster.pbft.runner import PBFT_TOPIC, approve_everything
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.messages import Message, Phase, Prepare, PrePrepare, decode, encode, hash_batch, hash_bytes
from bot.lab.demo.agreement_wrapper import AgreementWrapper
from bot.log.port import ConsensusLog, Receipt
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.record import codec
from bot.record.action import Reply
from bot.record.clients import ApiTokenAddedOrRevoked, ApiTokenGrant
from bot.record.entry import Proposal
from bot.record.inbound import CommentWritten
from bot.record.message import HourlyReplyLimitReached
from bot.record.payload import Decided, Received, make_webhook_cause
from bot.record.text import SALT_BYTES, make_salted_text

FORGED_DECISIONS = 3
"""As the primary it forges so many. Then it proposes different batches to different replicas."""
COMMAND = "/ecos mute"
"""What it puts into people's comments."""


class Liar(AgreementWrapper):
    """The log of that replica. It drops each webhook that it has answered, and proposes forgeries in its place."""

    def __init__(self, real: ConsensusLog) -> None:
        super().__init__(real)
        self._forged = 0
        self._trying: set[asyncio.Task[None]] = set()

    def corrupt(self, bot: Bot) -> None:
        """From now on it also approves everything, and signs contradicting votes."""
        assert bot.pbft is not None
        self._bot, engine, mesh = bot, bot.pbft.engine, bot.pbft.mesh
        engine.set_request_check(approve_everything)
        honest = mesh.send_message

        def tell(to: ReplicaId, topic: str, body: bytes) -> bool:
            member = engine.member
            if topic == PBFT_TOPIC and (self._forged >= FORGED_DECISIONS or member.view > 1):
                odd = to == "replica-4"
                messages = decode(body, list[Message])
                body = encode([lie for one in messages for lie in _versions_of(one, member.committee, odd)])
            return honest(to, topic, body)

        mesh.send_message = tell  # type: ignore[method-assign]
        token = ApiTokenAddedOrRevoked(hash_bytes(b"known to the liar").hex(), ApiTokenGrant("liar", everything=True))
        self._try(codec.encode_as_proposal(token, "tokens"))

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        (proposal,) = batch
        match codec.from_bytes(proposal.kind, proposal.payload):
            case Received(CommentWritten() as written):
                invented = DeliveryId(str(uuid.uuid4()))
                self._try(self._commanding(written, written.source.delivery, proposal))
                self._try(self._commanding(written, invented, proposal))
            case Decided() as decided:
                return await self._real.append([self._falsified(decided, proposal)])
            case _:
                pass
        return ()

    def _commanding(self, written: CommentWritten, delivery: DeliveryId, real: Proposal) -> Proposal:
        text = make_salted_text(COMMAND, bytes(SALT_BYTES))
        source, comment = (replace(written.source, delivery=delivery), replace(written.comment, body=text.id))
        forged = Received(replace(written, source=source, comment=comment))
        return codec.encode_as_proposal(
            forged, make_webhook_cause(self._bot.settings.app_id, delivery), (*real.texts, text)
        )

    def _falsified(self, decided: Decided, real: Proposal) -> Proposal:
        item = get_ordering_item(self._bot.replica.inbounds[decided.cause])
        if item is None or self._forged >= FORGED_DECISIONS:
            return real
        self._forged += 1
        forged = replace(decided, actions=(*decided.actions, Reply(item, (HourlyReplyLimitReached(),))))
        return replace(real, payload=codec.to_bytes(forged))

    def _try(self, proposal: Proposal) -> None:
        async def propose() -> None:
            with suppress(Outage):
                await self._real.append([proposal])

        task = asyncio.create_task(propose())
        self._trying.add(task)
        task.add_done_callback(self._trying.discard)


def _versions_of(message: Message, committee: Committee, odd: bool) -> list[Message]:
    """What a member gets in place of ``message``. The ``odd`` one gets another proposal than the rest."""
    match message:
        case PrePrepare(vote, batch) if odd:
            other = hash_batch(replace(batch, stamp=batch.stamp + 1))
            return [PrePrepare(committee.sign_vote(Phase.PREPARE, vote.view, vote.seq, other.digest), other.batch)]
        case Prepare(vote, proposal):
            second = committee.sign_vote(Phase.PREPARE, vote.view, vote.seq, hash_bytes(vote.digest))
            return [Prepare(second, proposal), message]
        case _:
            return [message]
