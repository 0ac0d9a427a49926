"""A replica that lies. It runs the same engine, but changes its state and its messages, and invents others."""

from collections import deque
from collections.abc import Sequence
from functools import partial

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, ReplicaId
from bot.consensus.pbft import messages as m
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import Phase
from bot.consensus.quorum import NodeId
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.host import Host, Program
from bot.lab.simulation.pbft.forgery import Forger
from bot.lab.simulation.pbft.members import Group, Process
from bot.lab.simulation.pbft.setup import Lie
from bot.lab.simulation.world import World
from bot.record.entry import Proposal

_KEPT = 500
"""Messages and requests that it keeps to repeat them."""


class Liar(Process):
    """It approves what is false. Liars of one group deceive the same members, and censor the same origin."""

    def __init__(self, host: Host[Program], world: World, group: Group) -> None:
        self._lies = frozenset(group.setup.lies)
        self._dice = host.dice
        shared, honest = Dice(group.setup.seed, "liars"), [one.name for one in group.honest]
        self._censored, self._deceived = shared.choice(honest), shared.some(honest, 1, 3)
        self._others = [one for one in group.identities if one != host.name]
        self._ignored: list[NodeId] = []
        self._ahead = 0
        self._old: deque[bytes] = deque(maxlen=_KEPT)
        self._requests: deque[m.Request] = deque(maxlen=_KEPT)
        self._slipped: list[m.Digest] = []
        super().__init__(host, world, group)
        self._member, self._own = self.engine.member, self.engine.member.committee
        self._forger = Forger(self._member, self._dice)

    def act(self) -> None:
        dice, forger, to = self._dice, self._forger, self._dice.choice(self._others)
        if dice.chance(0.03):
            self._ignored = dice.some(self._others, 1, 3) if self._does(Lie.SELECTIVE) else []
            self._ignored = self._others if self._does(Lie.SILENT, 0.7) else self._ignored
            off = dice.between(-3 * self._setup.pbft.clocks, 3 * self._setup.pbft.clocks)
            self._ahead = off if self._does(Lie.TIME) else 0
        if self._does(Lie.FORGE, 0.5):
            body = m.encode(forger.anything())
            self._post(to, forger.garbage(body) if dice.chance(0.2) else body)
        if self._old and self._does(Lie.REPLAY):
            old = dice.choice(self._old)
            self._post(to, forger.garbage(old) if self._does(Lie.FORGE, 0.3) else old)
        if self._does(Lie.WATERMARK, 0.1):
            self._run_ahead()
        if self._member.is_active_primary and self._does(Lie.UNAPPROVED, 0.05):
            self._slip_in(forger.request())
        if self._member.is_active_primary and self._requests and self._does(Lie.REPEAT):
            old_request = dice.choice(self._requests)
            if m.hash_request(old_request) in self._member.recently_executed or dice.chance(0.02):
                self._slip_in(old_request)

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        node, messages = self._group.nodes[to], m.decode(body, list[m.Message])
        body = m.encode([each for one in messages for each in self._changed(node, one)])
        if any(isinstance(one, m.PrePrepare) for one in messages):
            while self._slipped:
                self._member.pool.drop(self._slipped.pop())
            if self._does(Lie.SLOW):
                self.after(self._setup.timeout * 6 // 10, partial(self._post, node, body))
                return True
        self._post(node, body)
        return True

    def arrive(self, sender: NodeId, body: bytes | None) -> None:
        super().arrive(sender, body)
        if body is None or sender in self._setup.liars:
            return
        self._old.append(body)
        for one in m.decode(body, list[m.Message]):
            if isinstance(one, m.Signed):
                statement: m.Statement = m.decode(one.body, m.Statement)
                self._requests += statement.submitted if isinstance(statement, m.Requests) else ()
            if isinstance(one, m.Prepare) and self._does(Lie.EQUIVOCATE):  # it agrees with each
                vote = (one.vote.view, one.vote.seq, one.vote.digest)
                votes = [self._own.sign_vote(phase, *vote) for phase in (Phase.PREPARE, Phase.COMMIT)]
                self._post(sender, m.encode(votes))

    def _does(self, lie: Lie, rate: float = 1.0) -> bool:
        does = lie in self._lies and self._dice.chance(rate)
        if does:
            self._world.counts[f"times that liars {lie}"] += 1
        return does

    def _post(self, to: NodeId, body: bytes) -> None:
        if to not in self._ignored:
            super()._post(to, body)

    def _now(self) -> Instant:
        return Instant(self.host.now + self._ahead)

    def _observe(self, member: PbftMember) -> None:
        for digest, request in [*member.pool.ready.items()]:
            if request.origin == self._censored and self._does(Lie.CENSOR):
                del member.pool.ready[digest]

    async def _check(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        return "it says so" if self._does(Lie.COMPLAIN, 0.5) else None

    def _slip_in(self, request: m.Request) -> None:
        """Make its engine propose ``request``."""
        pool, digest = self._member.pool, m.hash_request(request)
        if digest not in pool.waiting:
            pool.add(digest, request, self._member.ticks)
            pool.ready[digest] = request
            self._slipped.append(digest)

    def _run_ahead(self) -> None:
        """Propose an empty batch at the end of the window, or beyond it."""
        member, window = self._member, self._setup.pbft.window
        seq = member.stable_checkpoint.seq + window + self._dice.choice((0, 1, window, 2**40))
        made = m.hash_batch(m.Batch(seq, member.clock))
        proposal = self._own.sign_vote(Phase.PREPARE, member.view, seq, made.digest)
        for to in self._others:
            self._post(to, m.encode([m.PrePrepare(proposal, made.batch)]))

    def _changed(self, to: NodeId, message: m.Message) -> list[m.Message]:
        own, deceived = self._own, to in self._deceived
        match message:
            case m.PrePrepare(vote, batch) if deceived and self._does(Lie.EQUIVOCATE):
                other = m.hash_batch(m.Batch(batch.seq, batch.stamp + 1, batch.requests[::-1]))
                proposal = own.sign_vote(Phase.PREPARE, vote.view, vote.seq, other.digest)
                return [m.PrePrepare(proposal, other.batch)]
            case m.PrePrepare(vote, batch) if deceived and self._does(Lie.TRANSFER, 0.3):
                return [m.PrePrepare(vote, _without_texts(batch))]
            case m.Vote(Phase.CHECKPOINT, view, seq) if self._does(Lie.CHECKPOINT):
                return [own.sign_vote(Phase.CHECKPOINT, view, seq, bytes(32))]
            case m.Vote(phase, view, seq) if deceived and self._does(Lie.EQUIVOCATE, 0.02):
                return [own.sign_vote(phase, view, seq, bytes(32))]
            case m.Signed(signer, body) if signer == own.me:
                return [own.sign_statement(self._falsified(m.decode(body, m.Statement)))]
            case _:
                return [message]

    def _falsified(self, message: m.Statement) -> m.Statement:
        forger = self._forger
        match message:
            case m.ProgressReport() if self._does(Lie.CHECKPOINT, 0.5):
                return replace(message, stable=forger.checkpoint())
            case m.ProgressReport() if self._does(Lie.COMPLAIN):
                return replace(message, wants=message.view + self._dice.choice((1, 2, 1_000)))
            case m.ViewChange() if self._does(Lie.OMIT):
                return replace(message, prepared=())
            case m.ViewChange() if self._does(Lie.CHECKPOINT, 0.5):
                return m.ViewChange(message.view, forger.checkpoint(), ())
            case m.ViewChange() if self._does(Lie.FORGE):
                return forger.view_change(message.view)
            case m.NewView() if message.proposals and self._does(Lie.OMIT):
                *kept, last = message.proposals
                null = m.hash_batch(m.Batch(last.seq)).digest
                instead = [self._own.sign_vote(Phase.PREPARE, message.view, last.seq, null)]
                return replace(message, proposals=(*kept, *instead[: self._dice.between(0, 1)]))
            case m.Transfer() if message.batches and self._does(Lie.TRANSFER):
                return self._wrong_transfer(message)
            case _:
                return message

    def _wrong_transfer(self, right: m.Transfer) -> m.Transfer:
        certificate, _ = right.batches[0]
        if self._dice.chance(0.6):
            return m.Transfer(tuple((one, _without_texts(batch)) for one, batch in right.batches))
        if self._dice.chance(0.5):
            return m.Transfer(((certificate, self._forger.batch(certificate.seq).batch),))
        return self._forger.transfer(certificate.seq)


def _without_texts(batch: m.Batch) -> m.Batch:
    bare = (replace(one, attachments=(b"",) * len(one.hashes)) for one in batch.requests)
    return replace(batch, requests=tuple(bare))
