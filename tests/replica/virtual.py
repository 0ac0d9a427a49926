"""One shipped replica on virtual time, above a log in memory, with the sandbox's world as GitHub.

The process may die before anything that it does outside of itself; then all is gone that was not committed, but what
it had sent is on its way.
"""

import asyncio
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from heapq import heappop, heappush
from itertools import count
from typing import Self

from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished, Job, Step
from bot.github.limits import RateLimits as Allowance
from bot.github.own.attribution import Attribution
from bot.github.own.authorship import Authorship
from bot.github.own.journal import SCHEMA, Journal
from bot.github.own.port import AttributingGitHub, SealingGitHub
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHub, NoAnswer, Outcome
from bot.github.user_token import UserTokenGitHub
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.faults import chance, within
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.lab.simulation.ecos.pipeline import delivered
from bot.lab.simulation.event_loop import virtual_loop
from bot.log.history import Change, Slot, Vote
from bot.log.memory import MemoryHistory
from bot.log.port import TERM_STARTED, Fence, Receipt
from bot.log.tail import LogTail
from bot.messaging.database import Database
from bot.orchestrator.inputs.name_lookup import list_ecosystem_owners
from bot.orchestrator.runtime.library import PaperLibrary
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.runtime.ports import Ports, SessionReader
from bot.record import codec
from bot.record.draft import DraftEngine
from bot.record.entry import CommittedEntry, Proposal
from bot.record.inbound import Inbound
from bot.record.message import Message
from bot.record.payload import Payload, Received
from bot.record.policy import Policy
from bot.record.text import Text
from bot.replica import DEDUPLICATED_KINDS, App, Replica
from bot.state.model import State
from bot.state.reach import is_action_out_of_reach, is_cause_out_of_reach
from bot.vocabulary import Duration, Index, Instant, ReplicaId, Term, TextId
from bot.webhooks.endpoint import WebhookSettings
from tests.lab.sandbox.client import app_jwt

REPLICA = ReplicaId("replica")
RESTART = 1_000

Outcomes = tuple[tuple[Step, ...], Finished]
Crew = Callable[[Job], Outcomes | Awaitable[Outcomes]]
"""What a run would come to: the steps it takes, and its end."""


def plainly(job: Job) -> tuple[tuple[Step, ...], Finished]:
    """What is called alike, without any step on the way."""
    return (), Finished(match_by_similar_words(job.brief), DraftEngine.TEMPLATE)


@dataclass(frozen=True)
class Course:
    """How things go by themselves. ``crashes``: numbers of the effects before which the process dies.

    ``kept``: how likely what was proposed and not yet committed at a crash is committed all the same. Waits in ms.
    ``allowance``: what the pacer takes for GitHub's limits. ``token``: a user's, in place of the App.
    """

    seed: int = 0
    crashes: frozenset[int] = frozenset()
    kept: float = 0.5
    commit: int = 5
    round_trip: int = 200
    drafting: int = 40
    crew: Crew = plainly
    limits: Limits = field(default_factory=Limits)
    allowance: Allowance = Allowance()
    session: SessionReader | None = None
    library: PaperLibrary = PaperLibrary()
    token: str | None = None
    copied_upto: Index = Index(0)


Effect = Proposal | Call | Job
"""What a replica does outside of itself."""


class VirtualReplica:
    """One replica, its log, and GitHub. ``harness.act(...)``, ``harness.flow()``, then look at both ends.

    ``words``: every text that was ever proposed, for who wants to know what was erased. ``ahead``: by how many ms the
    replica's clock is ahead of GitHub's. ``own_writes``: the journal's file, once a token was used.
    """

    def __init__(self, world: World, policy: Policy | None, course: Course, now: Instant) -> None:
        self.world = world
        self.course = course
        self.policy = policy
        self.now = now
        self.ahead = 0
        self.history = MemoryHistory(DEDUPLICATED_KINDS, codec.list_erased_texts)
        self.own_writes: Database | None = None
        self.words: dict[TextId, str] = {}
        self.told: dict[str, tuple[Message, ...]] = {}
        self.warnings: list[str] = []
        self.effects: list[Effect] = []
        self.jobs: list[Job] = []
        self.crashes = 0
        self.dice = count()
        self._order = count()
        self._heap: list[tuple[Instant, int, Callable[[], None]]] = []
        self._doorstep: list[Webhook] = []
        self.calls = 0
        self.asked: list[str] = []
        self._live()

    @property
    def replica(self) -> Replica:
        return self._life.replica

    @property
    def state(self) -> State:
        return self.replica.state

    def die(self) -> None:
        """Lose power and start again: what was not committed may be lost, what was not answered 202 comes again."""
        self.crashes += 1
        self._life.end()
        if chance(self.course.seed, "kept", next(self.dice)) < self.course.kept:
            self.history.write(Change(commit_to=self.history.get_tip().index))
        else:
            self.history.write(Change(cut_after=self.history.get_head().index))
        self._doorstep += self._life.unanswered
        self.now = Instant(self.now + RESTART)
        self._live()

    def propose(self, payload: Payload, cause: str, texts: tuple[Text, ...] = ()) -> None:
        """Something enters the log beside the loop: the terminal, an operator's verdict, another writer."""
        self.asked.append(cause)
        self._life.propose(codec.encode(payload, cause, texts))

    def receive(self, webhook: Webhook) -> None:
        """It comes to the webhook endpoint."""
        self._life.receive(webhook)

    def flow(self, until: Duration = Duration(3 * 24 * 3_600_000)) -> Self:
        """Let time pass until nothing is owed any more. Fails when something is, after ``until``."""
        end = self.now + until
        while not self.quiet():
            if not self.step():
                raise AssertionError(f"nothing will ever happen again: {self.owed()}")
            assert self.now <= end, f"still owed: {self.owed()}"
        return self

    def wait(self, duration: int) -> Self:
        """Let exactly so much time pass."""
        end = Instant(self.now + duration)
        while (at := self._next_at()) is not None and at <= end:
            self.step()
        self.now = end
        return self

    def step(self) -> bool:
        """The next thing that happens, if anything will."""
        at = self._next_at()
        if at is None:
            return False
        self.now = max(self.now, at)
        due = self.world.next_due()
        if due is not None and due <= self.now:
            self.world.advance(self.now)
            sent = self.world.due_webhooks(self.now)
            self._doorstep += sent if self.course.limits.has_webhooks else ()
        while self._doorstep:
            self.receive(self._doorstep.pop(0))
        if self._heap and self._heap[0][0] <= self.now:
            heappop(self._heap)[-1]()
        return True

    def quiet(self) -> bool:
        busy = self._doorstep or self.calls or self._life.busy
        due = self._heap and self._heap[0][0] <= self.now
        return not busy and not due and self.world.idle() and not self.owed()

    def owed(self) -> object:
        """What is neither decided, parked nor done, nor imported."""
        undecided = [
            cause
            for cause, waiting in self.state.waiting.items()
            if waiting.parked is None and not is_cause_out_of_reach(waiting, self.state)
        ]
        writes = [
            due for due in self.state.outbox.values() if not is_action_out_of_reach(due, self.state)
        ]
        owed = [undecided, writes, list(self.state.imports)]
        return owed if any(owed) else []

    def salt(self) -> bytes:
        return next(self.dice).to_bytes(16, "big")

    def inbound(self, cause: str) -> Inbound:
        for committed in self.history.find_entries_by_key(cause):
            payload = codec.decode(committed.entry) if committed.first else None
            if isinstance(payload, Received):
                return payload.inbound
        raise AssertionError(f"{cause} waits and was never received")

    def payloads(self) -> list[Payload]:
        return [codec.decode(one.entry) for one in self.history.read() if one.first]

    def later(self, wait: int, happen: Callable[[], None]) -> None:
        heappush(self._heap, (Instant(self.now + wait), next(self._order), happen))

    def _live(self) -> None:
        self._life = life = Life(self)
        life.lead()

    def _next_at(self) -> Instant | None:
        dues = [self.now if self._doorstep else None, self.world.next_due()]
        dues += [self._heap[0][0]] if self._heap else []
        return min((due for due in dues if due is not None), default=None)


class Life:
    """One process: from its start until it dies. It is the time, the log, GitHub and the crew of its replica."""

    def __init__(self, harness: VirtualReplica) -> None:
        self.unanswered: list[Webhook] = []
        self._river = harness
        self._history = harness.history
        polls, token = harness.course.limits.polling is not None, harness.course.token
        self._port = Port(harness.world, _signed, token, {} if polls else None)
        self._events = virtual_loop(self)
        self._committing = 0
        with self._events.running():
            self._tail = LogTail(harness.history)
            app = harness.world.store.app
            github, attribution = self._github()
            ports = Ports(self._clock, harness.history, self, github, self, harness.warnings.append)
            ports = replace(ports, session=harness.course.session, library=harness.course.library)
            ports = replace(
                ports, as_user=token is not None, attributed=attribution.attribute_webhook
            )
            ports = replace(
                ports, lookout=attribution.rival_detector, copied_upto=harness.course.copied_upto
            )
            pacer = Pacer(replace(harness.course.allowance, shared=token is not None))
            self.replica = Replica(App(app.id), ports, harness.salt, pacer, harness.course.limits)
            self.replica.recover()
            self._endpoint = self.replica.build_webhook_endpoint(
                WebhookSettings(app.id, (app.webhook_secret.encode(),))
            )

    def _github(self) -> tuple[GitHub, Attribution]:
        harness = self._river
        github: GitHub = self
        if harness.course.token and harness.own_writes is None:
            harness.own_writes = Database(None, SCHEMA)
        journal = (
            Journal(harness.own_writes.execute, harness.salt()) if harness.own_writes else None
        )
        attribution = Attribution(Authorship(journal, lambda: self.replica.state))
        if journal and harness.course.token:
            sealing = SealingGitHub(self, attribution, journal, self._clock)
            github = UserTokenGitHub(sealing, list_ecosystem_owners, lambda: self.replica.state)
        return AttributingGitHub(github, attribution), attribution

    @property
    def busy(self) -> bool:
        return bool(self.unanswered or self._committing) or not self.replica.shell.idle

    def lead(self) -> None:
        """Begin a new term, follow the log, and act once the policy holds."""
        after, term = self.replica.state.applied, Term(self._history.get_vote().term + 1)
        self._history.write(Change(vote=Vote(term)))
        self._commit(self._write(Proposal(TERM_STARTED, REPLICA, b"")))
        with self._events.running():
            self._start(self.replica.shell.run(after))
            self._start(self._adopt(Fence(term, REPLICA)))
            for cause in self._river.asked:
                self._start(self._hear(cause))
        self._events.turn()

    def end(self) -> None:
        self._events.close()

    def propose(self, proposal: Proposal) -> None:
        with self._events.running():
            self._start(self._hear(proposal.key))
            self._start(self._committed(self._write(proposal)))
        self._events.turn()

    def receive(self, webhook: Webhook) -> None:
        self.unanswered.append(webhook)
        with self._events.running():
            self._start(self._receive(webhook))
        self._events.turn()

    def seconds(self) -> float:
        return self._river.now / 1_000

    def after(self, seconds: float, call: Callable[[], None]) -> None:
        self._river.later(round(seconds * 1_000), call)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        for proposal in batch:
            await self._effect(proposal)
        return tuple([await self._committed(index) for index in map(self._write, batch)])

    async def confirm_leadership(self, fence: Fence) -> None:
        """It is alone."""

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def send(self, call: Call) -> Outcome:
        """The call reaches GitHub, whether or not its sender still lives."""
        await self._effect(call)
        heard: asyncio.Future[Outcome] = self._events.create_future()
        self._river.calls += 1
        self._river.later(self._takes(call, "there"), partial(self._arrive, call, heard))
        return await heard

    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        await self._effect(job)
        self._river.jobs.append(job)
        course = self._river.course
        outcome = course.crew(job)
        steps, finished = await outcome if isinstance(outcome, Awaitable) else outcome
        for step in steps:
            await asyncio.sleep(course.drafting / 1_000)
            stepped(step)
        await asyncio.sleep(course.drafting / 1_000)
        return finished

    async def close(self) -> None:
        """Nothing of it lives anywhere else."""

    async def _adopt(self, fence: Fence) -> None:
        await self.replica.adopt_policy(self._river.policy)
        await self.replica.reimport_if_outdated()
        self.replica.shell.lead(fence, self._tail.head_index)

    async def _hear(self, cause: str) -> None:
        self._river.told[cause] = await self.replica.shell.wait_for_answer(cause)

    async def _receive(self, webhook: Webhook) -> None:
        status = await delivered(self._endpoint, webhook)
        self.unanswered.remove(webhook)
        self._river.world.delivered(webhook, status, self._river.now)

    async def _effect(self, effect: Effect) -> None:
        harness, nth = self._river, len(self._river.effects)
        harness.effects.append(effect)
        if nth in harness.course.crashes:
            harness.die()
            await self._events.create_future()

    async def _committed(self, index: Index) -> Receipt:
        self._committing += 1
        await asyncio.sleep(self._river.course.commit / 1_000)
        self._commit(index)
        self._committing -= 1
        return Receipt(index, self._history.get_vote().term)

    def _write(self, proposal: Proposal) -> Index:
        index = Index(self._history.get_tip().index + 1)
        said = (proposal.kind, proposal.key, proposal.payload)
        self._river.words |= {text.id: text.content for text in proposal.texts}
        slot = Slot(index, self._history.get_vote().term, *said, self._clock(), proposal.texts)
        self._history.write(Change(slots=(slot,)))
        return index

    def _commit(self, index: Index) -> None:
        if index > self._history.get_head().index:
            self._tail.add_entries(self._history.write(Change(commit_to=index)))

    def _arrive(self, call: Call, heard: "asyncio.Future[Outcome]") -> None:
        harness = self._river
        outcome = self._port.send(call, harness.now)
        harness.calls -= 1
        back = self._takes(call, "back")
        if isinstance(outcome, NoAnswer):
            back = harness.course.limits.timeouts.client_timeout
        self.after(back / 1_000, partial(_answer, heard, outcome))

    def _takes(self, call: Call, way: str) -> int:
        """Like calls take the same time, so that one more of another kind does not reorder them."""
        kind = re.sub("[0-9]+", "N", f"{call.method} {call.path}")
        return within(self._river.course.round_trip, self._river.course.seed, way, kind)

    def _clock(self) -> Instant:
        """What time the replica takes it for."""
        return Instant(self._river.now + self._river.ahead)

    def _start(self, work: Coroutine[None, None, object]) -> None:
        self._events.create_task(work).add_done_callback(lambda task: task.result())


def _answer(heard: "asyncio.Future[Outcome]", outcome: Outcome) -> None:
    if not heard.cancelled():
        heard.set_result(outcome)


@cache
def _signed(since: Instant) -> str:
    return app_jwt(since)
