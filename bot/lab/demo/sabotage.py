"""Sabotage: breaks ecos or its connections on purpose, in one place, so that the audit must find it.

Each kind wraps a real port of the bot and falsifies one thing, also on every retry, since ecos repairs what it can.
Production code does not know it.
"""

from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import Index, Instant, IssueId, Term
from bot.github.port import Call, GitHub, GitHubAnswer, Outcome
from bot.github.writes.marker import build_reply_marker, find_marker
from bot.lab.demo.agreement_wrapper import AgreementWrapper
from bot.lab.demo.machine import Machine
from bot.log.port import ConsensusLog, Receipt
from bot.record import codec
from bot.record.action import ActionId
from bot.record.entry import Entry, Proposal
from bot.record.fact import Fact, LinkEvidenceStated
from bot.record.inbound import CommentWritten
from bot.record.link import Evidence, Link
from bot.record.payload import Decided, Done, Received, RepeatedWriteChecked

NOWHERE = 2**40
"""The id of a comment that does not exist."""


NAMES = ("drop-comment", "double-comment", "lose-delivery", "wrong-link", "lying-disk")
"""The last one has an effect under chaos only: otherwise the power never goes."""


@dataclass(slots=True)
class Sabotage:
    """One of ``NAMES``. ``victim``: what it has broken; everything else passes unchanged.

    For ``double-comment``: ``replies`` has the calls that wrote replies, by marker, and ``way`` is where to repeat one.
    """

    name: str
    victim: object = None
    replies: dict[str, Call] = field(default_factory=dict)
    way: GitHub | None = None

    def strikes(self, one: object) -> bool:
        """Whether ``one`` is the victim. The first one that is asked about becomes it."""
        if self.victim is None:
            self.victim = one
        return self.victim == one

    def agreement(self, real: ConsensusLog) -> ConsensusLog:
        match self.name:
            case "lose-delivery":
                return _LostDelivery(real, self)
            case "wrong-link":
                return _WrongLink(real, self)
            case "double-comment":
                return _Twin(real, self)
            case _:
                return real

    def machine(self, real: Machine) -> Machine:
        """A machine whose disk reports a sync without doing it."""
        if self.name != "lying-disk" or not self.strikes(real.ledger):
            return real
        return replace(real, lies=True)

    def github(self, real: GitHub) -> GitHub:
        match self.name:
            case "drop-comment":
                return _DroppedComment(real, self)
            case "double-comment":
                self.way = real
                return _RememberedReplies(real, self)
            case _:
                return real


class _DroppedComment:
    """Returns the answer that GitHub would give to the bot's first reply, and sends nothing."""

    def __init__(self, real: GitHub, sabotage: Sabotage) -> None:
        self._real = real
        self._sabotage = sabotage

    async def send(self, call: Call) -> Outcome:
        marker = _reply_marker(call)
        if marker is None or not self._sabotage.strikes(marker):
            return await self._real.send(call)
        body = {"id": NOWHERE, "user": None, "created_at": "2000-01-01T00:00:00Z", **(call.body or {})}
        return GitHubAnswer(201, {}, body)


class _RememberedReplies:
    """Stores the bot's replies for :class:`_Twin`."""

    def __init__(self, real: GitHub, sabotage: Sabotage) -> None:
        self._real = real
        self._sabotage = sabotage

    async def send(self, call: Call) -> Outcome:
        marker = _reply_marker(call)
        if marker is not None:
            self._sabotage.replies[marker] = call
        return await self._real.send(call)


class _Sabotaged(AgreementWrapper):
    def __init__(self, real: ConsensusLog, sabotage: Sabotage) -> None:
        super().__init__(real)
        self._sabotage = sabotage


class _Twin(_Sabotaged):
    """Posts a reply a second time, once its receipt is in the log and the bot does not check it again."""

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        receipts = await super().append(batch)
        for done in map(_payload, batch):
            if isinstance(done, RepeatedWriteChecked) or (isinstance(done, Done) and done.settle_at is None):
                await self._repeat(done.action)
        return receipts

    async def _repeat(self, action: ActionId) -> None:
        marker, way = build_reply_marker(action), self._sabotage.way
        call = self._sabotage.replies.get(marker)
        while way is not None and call is not None and self._sabotage.victim is None:
            outcome = await way.send(call)
            if isinstance(outcome, GitHubAnswer) and outcome.status == 201:
                self._sabotage.victim = marker


class _LostDelivery(_Sabotaged):
    """Confirms the first comment of a person without committing it, so that its webhook is answered with 202."""

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        comments = [one.key for one in batch if _is_comment(_payload(one))]
        if not comments or not self._sabotage.strikes(comments[0]):
            return await super().append(batch)
        status = self.get_status()
        return tuple(Receipt(status.committed, status.term) for _ in batch)


class _WrongLink(_Sabotaged):
    """Gives the first link that a text states another target."""

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        return await super().append([self._turned(proposal) for proposal in batch])

    def _turned(self, proposal: Proposal) -> Proposal:
        decided = _payload(proposal)
        if not isinstance(decided, Decided):
            return proposal
        facts = tuple(self._wrong(fact) for fact in decided.facts)
        return codec.encode_as_proposal(replace(decided, facts=facts), proposal.key, proposal.texts)

    def _wrong(self, fact: Fact) -> Fact:
        if not isinstance(fact, LinkEvidenceStated):
            return fact
        return replace(fact, evidence=tuple(self._elsewhere(one) for one in fact.evidence))

    def _elsewhere(self, one: Evidence) -> Evidence:
        if not self._sabotage.strikes(one.link):
            return one
        target = IssueId(one.link.target.repo, one.link.target.number + 1)
        return Evidence(Link(one.link.source, one.link.relation, target), one.words)


def _reply_marker(call: Call) -> str | None:
    """The marker of the reply that ``call`` posts; None if it posts none."""
    marker = find_marker(str((call.body or {}).get("body", "")))
    return marker if call.method == "POST" and marker and "ecos:reply" in marker else None


def _is_comment(payload: object) -> bool:
    return (
        isinstance(payload, Received)
        and isinstance(payload.inbound, CommentWritten)
        and not payload.inbound.comment.author.bot
    )


def _payload(proposal: Proposal) -> object:
    entry = Entry(Index(0), Term(0), proposal.kind, proposal.key, proposal.payload, Instant(0))
    return codec.decode(entry)
