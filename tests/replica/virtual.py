"""Runs one production replica on virtual time, with a log in memory and the sandbox's simulated GitHub.

The simulated process may crash before any of its external effects. Everything uncommitted may then be lost,
but the requests that it had already sent still arrive.
"""

import asyncio
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Sequence
from contextlib import suppress
from copy import replace
from dataclasses import dataclass, field
from functools import cache, lru_cache, partial
from heapq import heappop, heappush
from itertools import count
from typing import Self

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Duration, Index, Instant, ReplicaId, Term, TextId
from bot.crews.matching import match_by_similar_words
from bot.crews.port import CrewRequest, Finished, Step
from bot.github.limits import RateLimits as Allowance
from bot.github.own.attribution import AuthorRewriter
from bot.github.own.authorship import AuthorshipResolver
from bot.github.own.journal import SCHEMA, OwnWriteJournal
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
from bot.log.history import Change, LogSlot, Vote
from bot.log.memory import MemoryHistory
from bot.log.port import TERM_STARTED, Fence, Receipt
from bot.log.tail import LogTail
from bot.messaging.database import LazyDatabase
from bot.orchestrator.inputs.name_lookup import list_ecosystem_owners
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.paper_library import PaperLibrary
from bot.orchestrator.runtime.ports import Ports, SessionReader
from bot.record import codec
from bot.record.draft import DraftAuthorKind
from bot.record.entry import CommittedEntry, Proposal
from bot.record.inbound import Inbound
from bot.record.message import Message
from bot.record.payload import Payload, Received
from bot.record.policy import Policy
from bot.record.text import Text
from bot.replica.assembly import DEDUPLICATED_KINDS, App, Replica
from bot.state.model import State
from bot.state.reachability import is_action_out_of_reach, is_cause_out_of_reach
from bot.webhooks.endpoint import WebhookSettings
from tests.lab.sandbox.client import app_jwt

REPLICA = ReplicaId("replica")
RESTART_DELAY_MS = 1_000
"""The virtual time between a crash and the start of the next process."""

CrewRunResult = tuple[tuple[Step, ...], Finished]
"""The steps of a crew run, and how it finished."""
FakeCrew = Callable[[CrewRequest], CrewRunResult | Awaitable[CrewRunResult]]
"""A function that stands in for a crew: it returns the steps and the final result of the run for a job."""


def draft_without_steps(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
    """Finish a crew job at once, without steps, with the template draft that matches similar names."""
    return (), Finished(match_by_similar_words(job.brief), DraftAuthorKind.TEMPLATE)


@dataclass(frozen=True)
class SimulationSettings:
    """The settings of a simulation: its seed, crashes, latencies, limits and fakes."""

    seed: int = 0
    crashes: frozenset[int] = frozenset()
    """The numbers of the external effects before which the process crashes."""
    kept: float = 0.5
    """The probability that entries which are proposed but uncommitted at a crash are committed anyway."""
    commit: int = 5
    """The milliseconds that a commit to the log takes."""
    round_trip: int = 200
    """The most milliseconds that a call to GitHub takes in each direction."""
    drafting: int = 40
    """The milliseconds that a crew takes for each step, and again for finishing."""
    crew: FakeCrew = draft_without_steps
    may_have_model: bool = False
    """Whether ecos takes ``crew`` for a planner with a model, and so asks it about wishes."""
    limits: ReplicaLimits = field(default_factory=ReplicaLimits)
    allowance: Allowance = Allowance()
    """The rate limits that the pacer assumes GitHub to have."""
    session: SessionReader | None = None
    library: PaperLibrary = PaperLibrary()
    token: str | None = None
    """A user's token with which ecos acts in place of the App, or None."""
    copied_upto: Index = Index(0)


ExternalEffect = Proposal | Call | CrewRequest
"""Something that a replica does outside its process: a log proposal, a call to GitHub or a crew job."""


class VirtualReplica:
    """One replica with its log and a simulated GitHub, on virtual time.

    A test acts on GitHub, calls ``run_until_idle``, and then inspects GitHub and the replica's state.
    """

    def __init__(self, world: World, policy: Policy | None, course: SimulationSettings, now: Instant) -> None:
        self.world = world
        self.course = course
        self.policy = policy
        self.now = now
        self.clock_ahead_ms = 0
        """The milliseconds by which the replica's clock is ahead of GitHub's."""
        self.history = MemoryHistory(DEDUPLICATED_KINDS, codec.list_erased_texts)
        self.own_writes: LazyDatabase | None = None
        """The database of the journal of ecos's own writes. It exists once a user's token was used."""
        self.proposed_texts: dict[TextId, str] = {}
        """Every text that was ever proposed, by ID, so that a test can tell what was erased."""
        self.answers_by_cause: dict[str, tuple[Message, ...]] = {}
        """The replica's answer to each cause that was passed to ``propose``."""
        self.warnings: list[str] = []
        self.effects: list[ExternalEffect] = []
        self.jobs: list[CrewRequest] = []
        self.crashes = 0
        self.dice = count()
        """A counter that makes salts and random decisions differ from each other, yet stay reproducible."""
        self._recurring_change = count()
        self._heap: list[tuple[Instant, int, Callable[[], None]]] = []
        self._undelivered_webhooks: list[Webhook] = []
        self.calls = 0
        """The number of calls that are on their way to GitHub."""
        self.proposed_causes: list[str] = []
        """The causes that were passed to ``propose``."""
        self._start_replica_process()

    @property
    def replica(self) -> Replica:
        return self._life.replica

    @property
    def state(self) -> State:
        return self.replica.state

    def crash_and_restart(self) -> None:
        """Simulate a power failure and a restart.

        Uncommitted entries may be lost. Webhooks that were not answered with 202 are delivered again.
        """
        self.crashes += 1
        self._life.end()
        if chance(self.course.seed, "kept", next(self.dice)) < self.course.kept:
            self.history.write(Change(commit_to=self.history.get_tip().index))
        else:
            self.history.write(Change(cut_after=self.history.get_head().index))
        self._undelivered_webhooks += self._life.unanswered
        self.now = Instant(self.now + RESTART_DELAY_MS)
        self._start_replica_process()

    def propose(self, payload: Payload, cause: str, texts: tuple[Text, ...] = ()) -> None:
        """Append an entry to the log from outside the event loop, as the terminal, an operator or another
        writer does.
        """
        self.proposed_causes.append(cause)
        self._life.propose(codec.encode_as_proposal(payload, cause, texts))

    def receive(self, webhook: Webhook) -> None:
        """Deliver a webhook to the replica's endpoint."""
        self._life.receive(webhook)

    def run_until_idle(self, until: Duration = Duration(3 * 24 * 3_600_000)) -> Self:
        """Advance virtual time until no work is pending. Fail if that takes longer than ``until``, or cannot happen."""
        end = self.now + until
        while not self.is_simulation_idle():
            if not self.step():
                raise AssertionError(f"nothing will ever happen again: {self.list_pending_work()}")
            assert self.now <= end, f"still owed: {self.list_pending_work()}"
        return self

    def wait(self, duration: int) -> Self:
        """Advance virtual time by exactly ``duration`` milliseconds, and run everything that becomes due."""
        end = Instant(self.now + duration)
        while (at := self._find_next_event_time()) is not None and at <= end:
            self.step()
        self.now = end
        return self

    def step(self) -> bool:
        """Run the next scheduled event of the simulation. Return False if none is scheduled."""
        next_time = self._find_next_event_time()
        if next_time is None:
            return False
        self.now = max(self.now, next_time)
        due = self.world.next_due()
        if due is not None and due <= self.now:
            self.world.advance(self.now)
            sent = self.world.due_webhooks(self.now)
            self._undelivered_webhooks += sent if self.course.limits.has_webhooks else ()
        while self._undelivered_webhooks:
            self.receive(self._undelivered_webhooks.pop(0))
        if self._heap and self._heap[0][0] <= self.now:
            heappop(self._heap)[-1]()
        return True

    def is_simulation_idle(self) -> bool:
        """Return whether the replica and GitHub have nothing in progress, due or pending."""
        busy = self._undelivered_webhooks or self.calls or self._life.busy
        due = self._heap and self._heap[0][0] <= self.now
        return not busy and not due and self.world.idle() and not self.list_pending_work()

    def list_pending_work(self) -> object:
        """Return the undecided events, pending writes and unfinished imports, or an empty list if there are none.

        Parked events and work that is set aside do not count.
        """
        undecided = [
            cause
            for cause, waiting in self.state.waiting_causes.items()
            if waiting.parked is None and not is_cause_out_of_reach(waiting, self.state)
        ]
        writes = [due for due in self.state.outbox.values() if not is_action_out_of_reach(due, self.state)]
        pending = [undecided, writes, list(self.state.imports)]
        return pending if any(pending) else []

    def generate_salt(self) -> bytes:
        """Return a new, reproducible salt of 16 bytes."""
        return next(self.dice).to_bytes(16, "big")

    def get_inbound(self, cause: str) -> Inbound:
        """Return the received event that the log holds under the key ``cause``."""
        for committed in self.history.find_entries_by_key(cause):
            payload = codec.decode(committed.entry) if committed.first else None
            if isinstance(payload, Received):
                return payload.inbound
        raise AssertionError(f"{cause} waits and was never received")

    def list_payloads(self) -> list[Payload]:
        """Return the decoded payloads of the committed log entries, in order, without duplicates."""
        return [codec.decode(committed.entry) for committed in self.history.read() if committed.first]

    def call_later(self, delay_ms: int, callback: Callable[[], None]) -> None:
        """Schedule ``callback`` to run after ``delay_ms`` milliseconds of virtual time."""
        heappush(self._heap, (Instant(self.now + delay_ms), next(self._recurring_change), callback))

    def _start_replica_process(self) -> None:
        """Start a new simulated process, and make it the leader."""
        self._life = life = SimulatedProcess(self)
        life.lead()

    def _find_next_event_time(self) -> Instant | None:
        """Return when the next webhook, GitHub event or timer is due, or None if nothing is scheduled."""
        dues = [self.now if self._undelivered_webhooks else None, self.world.next_due()]
        dues += [self._heap[0][0]] if self._heap else []
        return min((due for due in dues if due is not None), default=None)


class SimulatedProcess:
    """One process of a replica, from its start until it crashes.

    It also serves the replica as its clock, its log, its GitHub client and its crew.
    """

    def __init__(self, harness: VirtualReplica) -> None:
        self.unanswered: list[Webhook] = []
        self._virtual_replica = harness
        self._history = harness.history
        polls, token = harness.course.limits.polling is not None, harness.course.token
        self._port = Port(harness.world, _sign_app_jwt, token, {} if polls else None)
        self._events = virtual_loop(self)
        self._committing = 0
        with self._events.running():
            self._tail = LogTail(harness.history)
            app = harness.world.store.app
            github, attribution = self._build_github_client()
            ports = Ports(self._read_replica_clock, harness.history, self, github, self, harness.warnings.append)
            ports = replace(ports, session=harness.course.session, library=harness.course.library)
            ports = replace(ports, as_user=token is not None, attributed=attribution.attribute_webhook)
            ports = replace(ports, lookout=attribution.rival_detector, copied_upto=harness.course.copied_upto)
            ports = replace(ports, may_have_model=harness.course.may_have_model)
            pacer = Pacer(replace(harness.course.allowance, shared=token is not None))
            self.replica = Replica(App(app.id), ports, harness.generate_salt, pacer, harness.course.limits)
            self.replica.recover()
            self._endpoint = self.replica.build_webhook_endpoint(
                WebhookSettings(app.id, (app.webhook_secret.encode(),))
            )

    def _build_github_client(self) -> tuple[GitHub, AuthorRewriter]:
        """Return the replica's GitHub client and its attribution of writes, acting as a user if a token is set."""
        harness = self._virtual_replica
        github: GitHub = self
        if harness.course.token and harness.own_writes is None:
            harness.own_writes = LazyDatabase(None, SCHEMA)
        journal = OwnWriteJournal(harness.own_writes.execute, harness.generate_salt()) if harness.own_writes else None
        attribution = AuthorRewriter(AuthorshipResolver(journal, lambda: self.replica.state))
        if journal and harness.course.token:
            sealing = SealingGitHub(self, attribution, journal, self._read_replica_clock)
            github = UserTokenGitHub(sealing, list_ecosystem_owners, lambda: self.replica.state)
        return AttributingGitHub(github, attribution), attribution

    @property
    def busy(self) -> bool:
        """Whether a webhook is unanswered, a commit is in progress, or the replica is working."""
        return bool(self.unanswered or self._committing) or not self.replica.shell.idle

    def lead(self) -> None:
        """Begin a new term and follow the log. The replica starts to act once it has adopted the policy."""
        after, term = self.replica.state.applied_index, Term(self._history.get_vote().term + 1)
        self._history.write(Change(vote=Vote(term)))
        self._commit(self._append_uncommitted(Proposal(TERM_STARTED, REPLICA, b"")))
        with self._events.running():
            self._start(self.replica.shell.run(after))
            self._start(self._adopt_policy_and_lead(Fence(term, REPLICA)))
            for cause in self._virtual_replica.proposed_causes:
                self._start(self._record_answer_to_cause(cause))
        self._events.run_once()

    def end(self) -> None:
        """Close the event loop of the process, which abandons all its tasks."""
        self._events.close()

    def propose(self, proposal: Proposal) -> None:
        """Append ``proposal`` to the log, and start waiting for the replica's answer to it."""
        with self._events.running():
            self._start(self._record_answer_to_cause(proposal.key))
            self._start(self._commit_after_delay(self._append_uncommitted(proposal)))
        self._events.run_once()

    def receive(self, webhook: Webhook) -> None:
        """Start delivering a webhook to the endpoint. It counts as unanswered until the endpoint responds."""
        self.unanswered.append(webhook)
        with self._events.running():
            self._start(self._deliver_to_endpoint(webhook))
        self._events.run_once()

    def seconds(self) -> float:
        return self._virtual_replica.now / 1_000

    def after(self, seconds: float, call: Callable[[], None]) -> None:
        self._virtual_replica.call_later(round(seconds * 1_000), call)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        for proposal in batch:
            await self._record_effect_or_crash(proposal)
        return tuple([await self._commit_after_delay(index) for index in map(self._append_uncommitted, batch)])

    async def confirm_leadership(self, fence: Fence) -> None:
        """Confirm the leadership at once, since there is no other replica."""

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def send(self, call: Call) -> Outcome:
        """Send a call to the simulated GitHub, where it arrives even if this process crashes meanwhile."""
        await self._record_effect_or_crash(call)
        response: asyncio.Future[Outcome] = self._events.create_future()
        self._virtual_replica.calls += 1
        self._virtual_replica.call_later(
            self._compute_latency_ms(call, "there"), partial(self._handle_call_at_github, call, response)
        )
        return await response

    async def run(self, job: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        """Run a job with the fake crew, and report its steps with the configured delay."""
        await self._record_effect_or_crash(job)
        self._virtual_replica.jobs.append(job)
        course = self._virtual_replica.course
        outcome = course.crew(job)
        steps, finished = await outcome if isinstance(outcome, Awaitable) else outcome
        for step in steps:
            await asyncio.sleep(course.drafting / 1_000)
            stepped(step)
        await asyncio.sleep(course.drafting / 1_000)
        return finished

    async def close(self) -> None:
        """Do nothing, since the fake crew holds no resources."""

    async def _adopt_policy_and_lead(self, fence: Fence) -> None:
        await self.replica.adopt_policy(self._virtual_replica.policy)
        await self.replica.reimport_if_outdated()
        self.replica.shell.lead(fence, self._tail.head_index)

    async def _record_answer_to_cause(self, cause: str) -> None:
        """Wait for the replica's answer to ``cause``, and store it for the test. A parked cause has none."""
        with suppress(UserMistake):
            self._virtual_replica.answers_by_cause[cause] = await self.replica.shell.wait_for_answer(cause)

    async def _deliver_to_endpoint(self, webhook: Webhook) -> None:
        """Pass a webhook to the endpoint, and report the HTTP status to the simulated GitHub."""
        status = await delivered(self._endpoint, webhook)
        self.unanswered.remove(webhook)
        self._virtual_replica.world.delivered(webhook, status, self._virtual_replica.now)

    async def _record_effect_or_crash(self, effect: ExternalEffect) -> None:
        """Record an external effect. If a crash is scheduled before it, crash and never return."""
        harness, effect_number = self._virtual_replica, len(self._virtual_replica.effects)
        harness.effects.append(effect)
        if effect_number in harness.course.crashes:
            harness.crash_and_restart()
            await self._events.create_future()

    async def _commit_after_delay(self, index: Index) -> Receipt:
        """Commit the log up to ``index`` after the configured latency, and return the receipt."""
        self._committing += 1
        await asyncio.sleep(self._virtual_replica.course.commit / 1_000)
        self._commit(index)
        self._committing -= 1
        return Receipt(index, self._history.get_vote().term)

    def _append_uncommitted(self, proposal: Proposal) -> Index:
        """Append ``proposal`` to the log without committing it, and return its index."""
        index = Index(self._history.get_tip().index + 1)
        content = (proposal.kind, proposal.key, proposal.payload)
        self._virtual_replica.proposed_texts |= {text.id: text.content for text in proposal.texts}
        slot = LogSlot(index, self._history.get_vote().term, *content, self._read_replica_clock(), proposal.texts)
        self._history.write(Change(slots=(slot,)))
        return index

    def _commit(self, index: Index) -> None:
        """Commit the log up to ``index``, and pass the newly committed entries to its followers."""
        if index > self._history.get_head().index:
            self._tail.add_entries(self._history.write(Change(commit_to=index)))

    def _handle_call_at_github(self, call: Call, response: asyncio.Future[Outcome]) -> None:
        """Let the simulated GitHub handle ``call``, and schedule the response or the client's timeout."""
        harness = self._virtual_replica
        outcome = self._port.send(call, harness.now)
        harness.calls -= 1
        return_delay_ms = self._compute_latency_ms(call, "back")
        if isinstance(outcome, NoAnswer):
            return_delay_ms = harness.course.limits.timeouts.client_timeout
        self.after(return_delay_ms / 1_000, partial(_resolve_unless_cancelled, response, outcome))

    def _compute_latency_ms(self, call: Call, direction: str) -> int:
        """Return how many milliseconds ``call`` travels in one direction.

        Calls of the same kind take the same time, so that an additional call of another kind does not reorder
        them.
        """
        course = self._virtual_replica.course
        return _draw_latency_ms(course.round_trip, course.seed, direction, f"{call.method} {call.path}")

    def _read_replica_clock(self) -> Instant:
        """Return the time on the replica's clock, which may be ahead of GitHub's."""
        return Instant(self._virtual_replica.now + self._virtual_replica.clock_ahead_ms)

    def _start(self, work: Coroutine[None, None, object]) -> None:
        """Run ``work`` as a task whose exception is raised in the event loop."""
        self._events.create_task(work).add_done_callback(lambda task: task.result())


@lru_cache(maxsize=4096)
def _draw_latency_ms(most: int, seed: int, direction: str, request: str) -> int:
    return within(most, seed, direction, re.sub("[0-9]+", "N", request))


def _resolve_unless_cancelled(response: asyncio.Future[Outcome], outcome: Outcome) -> None:
    if not response.cancelled():
        response.set_result(outcome)


@cache
def _sign_app_jwt(since: Instant) -> str:
    """Return the App's JSON Web Token for the time ``since``. The result is cached."""
    return app_jwt(since)
