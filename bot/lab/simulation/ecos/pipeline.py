"""One process of a member: the parts of production, started and stopped in the order of ``bot/app/lifecycle.py``.

Only the disk, and the connections to other members, to GitHub and to a crew are simulated.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Collection, MutableMapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import Any

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import Index, Term
from bot.cluster.group.changes import GroupAdmin
from bot.cluster.group.member import GroupMember
from bot.cluster.group.roster import GROUP_ENTRY_KEY, MemberRoster
from bot.cluster.raft.engine import MemberBootstrap
from bot.cluster.raft.journal import to_node_id, to_replica_id
from bot.crews.matching import match_by_similar_words
from bot.crews.port import CrewRequest, Finished, Step
from bot.github.pacer import Pacer
from bot.github.port import Call, Outcome
from bot.lab.sandbox.wire import Webhook
from bot.lab.simulation.checks import Violated
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.disk import Failure
from bot.lab.simulation.ecos.census import DISKS, FOUNDER, GROUP, Census
from bot.lab.simulation.ecos.engine import EngineProcess
from bot.lab.simulation.ecos.github import APP_ID, SECRET, GitHub
from bot.lab.simulation.ecos.watch import Watch
from bot.lab.simulation.host import Host, Program
from bot.lab.simulation.timeline import SECOND, Micros
from bot.lab.simulation.world import World
from bot.log.port import Fence, Receipt
from bot.messaging.peers import MemberIdentity
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.ports import Ports
from bot.record.codec import get_kind_name
from bot.record.draft import DraftAuthorKind, ModelUsage
from bot.record.entry import CommittedEntry, Proposal
from bot.record.payload import Attempting, Decided, Payload, make_webhook_cause
from bot.record.policy import Policy
from bot.record.text import SALT_BYTES
from bot.replica.assembly import App, Replica
from bot.state.model import State
from bot.webhooks.endpoint import COMMITTED, NOT_ADMITTED, WebhookEndpoint, WebhookSettings

_LOST = 0.05
"""The share of runs that never return."""
_STEPWISE = 0.5
_AGENTS = ("matching", "review")
_LONGEST: Micros = SECOND
"""The most time for one step."""
_SPENT = ModelUsage(calls=1, tokens=100, millis=400, micros=50)


class Crew:
    """A simulated crew that matches by words: slow, and sometimes it never returns. It must not read the state.

    ``started`` is called with each job.
    """

    def __init__(self, dice: Dice, started: Callable[[CrewRequest], None]) -> None:
        self._dice = dice
        self._started = started

    async def run(self, request: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        self._started(request)
        if self._dice.chance(_LOST):
            await asyncio.Event().wait()
        done = {step.name for step in request.done}
        agents = [one for one in _AGENTS if one not in done]
        for name in agents if self._dice.chance(_STEPWISE) else ():
            await request.book(_SPENT)
            await self._work()
            stepped(Step(name, f"{name} has looked at it.", _SPENT))
        await self._work()
        return Finished(match_by_similar_words(request.brief), DraftAuthorKind.TEMPLATE)

    async def close(self) -> None:
        """There is nothing to close."""

    async def _work(self) -> None:
        await asyncio.sleep(self._dice.between(1, _LONGEST) / SECOND)


_LATE = 5
"""The most seconds by which a slow disk keeps a change of the group from the state."""
_BEFORE_WRITES = (get_kind_name(Decided), get_kind_name(Attempting))
_ENTRIES = 400
"""So many of these entries bring as many pauses as one minute."""


@dataclass(frozen=True, slots=True)
class SharedParts:
    """What all members share."""

    world: World
    github: GitHub
    limits: ReplicaLimits
    watch: Watch
    census: Census

    @property
    def reigning(self) -> Term:
        """The term of the newest committed entry, as seen from outside."""
        return self.world.checks.agreed[-1].entry.term


@dataclass(slots=True)
class Setup:
    """What is installed on a host. ``serial``: of its certificate; ``None`` once it has learned that it is revoked."""

    serial: str | None
    policy: Policy | None = None


class _Watched:
    """The member's log, and GitHub. ``_asked``: the term, and ``reigning``, when this task confirmed its lead."""

    def __init__(self, process: Pipeline, shared: SharedParts) -> None:
        self._process = process
        self._shared = shared
        self._log = process.engine
        self._asked: ContextVar[tuple[Term, Term] | None] = ContextVar("asked", default=None)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        """The process may freeze right before a write on GitHub, for longer than an election takes."""
        receipts, options = await self._log.append(batch), self._shared.world.options
        if batch[0].kind in _BEFORE_WRITES and self._strikes(options.machines.pauses / _ENTRIES):
            self._process.pause(2 * options.timeout)
            await asyncio.sleep(1 / SECOND)
        return receipts

    async def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        dice, stalls = self._process.dice, self._shared.world.options.disks.stalls
        async for run in self._log.follow_entries(after):
            if self._strikes(5 * stalls) and any(one.entry.key == GROUP_ENTRY_KEY for one in run):
                await asyncio.sleep(dice.between(1, _LATE))
            yield run

    async def confirm_leadership(self, fence: Fence) -> None:
        reigning = self._shared.reigning
        await self._log.confirm_leadership(fence)
        self._asked.set((fence.term, reigning))

    async def send(self, call: Call) -> Outcome:
        """If a task writes without having confirmed its lead, the current ``reigning`` counts."""
        process, shared = self._process, self._shared
        if process.ended:
            raise asyncio.CancelledError
        if call.is_write:
            term, reigning = self._asked.get() or (process.state.term, shared.reigning)
            self._asked.set(None)
            shared.watch.wrote(process.name, term, reigning, call)
        future: asyncio.Future[Outcome] = process.events.create_future()
        shared.github.send(call, lambda outcome: process.do(partial(_answer, future, outcome)))
        return await future

    def _strikes(self, rate: float) -> bool:
        world, process = self._shared.world, self._process
        calm = process.ended or world.timeline.now >= world.options.seconds * SECOND
        return not calm and process.dice.chance(rate)


class Pipeline(EngineProcess):
    """``diverged``: its state was damaged on purpose."""

    def __init__(self, host: Host[Program], shared: SharedParts, me: MemberIdentity, setup: Setup) -> None:
        roster = MemberRoster(GROUP, host.disk)
        membership = MemberBootstrap.from_replica_ids(me.replica, to_replica_id(FOUNDER), shared.census.founded)
        super().__init__(host, shared.world, me, membership)
        self.dice = Dice(host.dice.bits(), "process")
        self.diverged = self.stopping = False
        self._shared, self._setup = shared, setup
        self._tasks: set[asyncio.Task[None]] = set()
        with self.events.running():
            self.member = member = GroupMember(self.engine, self.peers, roster)
            self.changes = GroupAdmin(member)
            way, crew = _Watched(self, shared), Crew(self.dice, self._started)
            ports = Ports(lambda: host.now, host.disk, way, way, crew, lambda _: None, self._folded)
            self.replica = Replica(App(APP_ID), ports, partial(salt, self.dice), Pacer(), shared.limits)
            self.replica.recover()
        self.peers.on_expect = self._dials
        self._endpoint = self.replica.build_webhook_endpoint(
            WebhookSettings(APP_ID, (SECRET.encode(),)), self._answered, member
        )
        self.start(partial(self.replica.shell.run, self.state.applied_index))
        prepare = partial(self.replica.adopt_policy, setup.policy)
        self._belonging = self.start(partial(member.run, self.replica, prepare))
        self.start(self._leave)
        self.start(self._supervise)

    @property
    def state(self) -> State:
        return self.replica.state

    def start(self, work: Callable[[], Awaitable[object]]) -> asyncio.Task[None]:
        async def run() -> None:
            await work()

        task = self.events.create_task(run())
        self._tasks.add(task)
        task.add_done_callback(self._done)
        return task

    def diverge(self) -> None:
        """Change a counter that no decision reads."""
        self.diverged = True
        self.state.saved_edit_count += 1

    async def stop(self, why: str) -> None:
        """As after SIGTERM."""
        if self.stopping:
            return
        self.stopping = True
        self._belonging.cancel()
        await asyncio.wait({self._belonging})
        await self.replica.shell.stop()
        await self.engine.close()
        self.after(0, partial(self.host.ended, why))

    async def receive(self, webhook: Webhook) -> None:
        status = await delivered(self._endpoint, webhook)
        heard = not self.ended and self._shared.github.delivered(webhook, status)
        if heard and status == COMMITTED.status:
            self._shared.watch.accepted.append(webhook.guid)
            if not self.host.disk.find_entries_by_key(make_webhook_cause(APP_ID, webhook.guid)):
                raise Violated("P1", f"{webhook.guid} is answered 202, and is not committed")

    async def _supervise(self) -> None:
        """Raise the error that stops the engine at once, even if the state is behind."""
        async for _ in self.engine.follow_entries(self.state.applied_index):
            pass

    async def _leave(self) -> None:
        await self.peers.removed.wait()
        serial = self.peers.me.serial
        self._shared.census.dismiss(serial)
        if self._setup.serial == serial:
            self._setup.serial = None
        await self.stop("because it was removed")

    def _folded(self, before: State, after: State, payload: Payload | None) -> None:
        self.member.on_entry_folded(before, after, payload)
        acts = self.replica.shell.is_leading
        if acts and self.leads is None:
            raise Violated("P4", f"{self.name} acts at {after.applied_index}, and does not lead")

    def _dials(self, addresses: Collection[str]) -> None:
        """A member that is up to date must connect to every voter."""
        checks = self._world.checks
        if self.state.applied_index == len(checks.agreed):
            for node in sorted(map(to_node_id, self.engine.electorate.voters)):
                if checks.disks[node] is not None and f"{node // DISKS}" not in addresses:
                    raise Violated("connection", f"{self.name} does not dial the voter {node}")

    def _answered(self, event: str, outcome: str) -> None:
        """People begin only when their owner is listed."""
        if outcome == NOT_ADMITTED.outcome:
            raise Violated("P1", f"{self.name} answers 204 to {event} of a listed owner")

    def _started(self, request: CrewRequest) -> None:
        if not self.ended:
            self._shared.watch.started(self.name, self.leads, request, self.state.applied_index)

    def _done(self, task: asyncio.Task[None]) -> None:
        """An error ends the process if a fault explains it. Any other one fails the run."""
        self._tasks.remove(task)
        if self.ended or task.cancelled() or (error := task.exception()) is None:
            return
        if isinstance(error, Misconfigured):
            if not self.diverged:
                raise Violated("P5", f"{self.name} stops: {error}")
            how = "with another state"
        elif isinstance(error, Outage) and (failure := self.engine.get_status().fault) in [*Failure]:
            how = "with a full disk" if failure == Failure.FULL else "with a failed sync"
        else:
            raise error.__cause__ or error
        self._world.counts[f"ends {how}"] += 1
        self.host.ended(how)


def salt(dice: Dice) -> bytes:
    return (dice.bits() << 64 | dice.bits()).to_bytes(SALT_BYTES, "big")


def _answer(future: asyncio.Future[Outcome], outcome: Outcome) -> None:
    """The caller may have been cancelled meanwhile."""
    if not future.cancelled():
        future.set_result(outcome)


async def delivered(endpoint: WebhookEndpoint, webhook: Webhook) -> int:
    """Pass ``webhook`` to the endpoint as the web server does. Returns the status of the answer."""
    answers: list[MutableMapping[str, Any]] = []

    async def receive() -> MutableMapping[str, Any]:
        return {"type": "http.request", "body": webhook.body, "more_body": False}

    async def send(answer: MutableMapping[str, Any]) -> None:
        answers.append(answer)

    headers = [(name.lower().encode(), value.encode()) for name, value in webhook.headers.items()]
    scope = {"type": "http", "method": "POST", "path": "/webhooks", "headers": headers}
    await endpoint(scope, receive, send)
    return int(answers[0]["status"])
