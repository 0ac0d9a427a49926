"""Measures webhooks for a replica that already has many events in its state, or a large roll-up; prints the figures."""

import asyncio
import gc
import json
import os
import sys
import time
from collections.abc import AsyncIterator, Sequence
from statistics import median

import uvloop

from benchmarks.harness import machine
from benchmarks.harness.report import Measures
from bot.basics.vocabulary import (
    CommentId,
    DeliveryId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    IssueRef,
    ItemKind,
    ItemState,
    Permission,
    Relation,
    ReplicaId,
    RepoId,
    RepoName,
    Term,
    TextId,
    UserId,
    Visibility,
)
from bot.features.feature_list import register_features
from bot.features.plans.rollup.layout import render_roll_up
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHubAnswer
from bot.log.memory import MemoryHistory
from bot.log.port import Fence, Receipt
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.leader import Leader
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.shell import Shell
from bot.orchestrator.sync.reconcile_worker import WebhookInbox
from bot.record.entry import CommittedEntry, Entry, Proposal
from bot.record.fact import (
    Fact,
    InstallationObserved,
    ItemObserved,
    LinkEvidenceStated,
    RepositoryImportCompleted,
    RepositoryObserved,
)
from bot.record.inbound import Actor, CommentSnapshot, CommentWritten, ItemSnapshot, RepositorySnapshot, Source
from bot.record.link import Evidence, Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.observed import AppIdentitySeen
from bot.record.payload import Received
from bot.record.policy import Policy
from bot.record.text import Span
from bot.state.fold import facts
from bot.state.model import State

REPOSITORIES, ISSUES = 1_000, 100
START = Instant(1_772_442_000_000)
WEBHOOKS = 300
HERE, OWNER = InstallationId(7), UserId(5)
ANNA = Actor(UserId(1), "anna")
BY_ANNA = Provenance(ANNA.id, ANNA.login, Permission.WRITE)
APP = AppIdentitySeen("ecos", UserId(99), "github.com")
PAGES = "https://github.com"


def repository(number: int) -> RepositorySnapshot:
    return RepositorySnapshot(RepoId(number), RepoName("gerivdb", f"R{number}"), OWNER, Visibility.PUBLIC)


def place(nth: int) -> IssueId:
    """Spread over all issues; 7919 and their number have no common factor."""
    spot = nth * 7919 % (REPOSITORIES * ISSUES)
    return IssueId(RepoId(1 + spot % REPOSITORIES), 1 + spot // REPOSITORIES)


def item(nth: int, id_: IssueId | None = None, state: ItemState = ItemState.OPEN) -> ItemSnapshot:
    at = Instant(START + nth)
    return ItemSnapshot(id_ or place(nth), ItemKind.ISSUE, state, TextId("title"), None, ANNA, START, at)


def event(nth: int) -> Fact:
    """Out of five: three items observed, a link proved by a text, a text that proves nothing."""
    match nth % 5:
        case 3:
            text = TextId(f"{nth:064x}")
            link = Link(place(nth), Relation.DEPENDS_ON, place(nth + 1))
            words = (Evidence(link, Span(text, 0, 9)),)
            return LinkEvidenceStated(Origin(place(nth)), text, BY_ANNA, Instant(START + nth), words)
        case 4:
            origin = Origin(place(nth), CommentId(nth % 3 + 1))
            return LinkEvidenceStated(origin, TextId(f"{nth:064x}"), BY_ANNA, Instant(START + nth), ())
        case _:
            return ItemObserved(item(nth))


def lived(events: int) -> State:
    state = State().to_transient()
    state.policy = Policy(("gerivdb",), masters=(IssueRef(RepoName("gerivdb", "R1"), 1),))
    state.app = APP
    facts.apply_fact(InstallationObserved(HERE, OWNER, "gerivdb"), state, Index(1), START)
    for number in range(1, REPOSITORIES + 1):
        facts.apply_fact(RepositoryObserved(repository(number), HERE), state, Index(1), START)
        facts.apply_fact(RepositoryImportCompleted(RepoId(number), Index(1)), state, Index(1), START)
    for nth in range(events):
        facts.apply_fact(event(nth), state, Index(nth + 2), START)
    state.applied_index = Index(events + 2)
    return state.to_persistent()


class Texts(MemoryHistory):
    """An empty log with two texts."""

    def get_text(self, text_id: TextId) -> str | None:
        return {"title": "A title", "body": "Nothing that links"}.get(text_id)


class Replica:
    """A replica that leads, with a log that commits at once and a GitHub that answers every call with an empty list."""

    def __init__(self, state: State) -> None:
        self.now = Instant(START + 10**9)
        self._runs: asyncio.Queue[tuple[CommittedEntry, ...]] = asyncio.Queue()
        self._index = state.applied_index
        ports = Ports(lambda: self.now, Texts(), self, self)
        self.context = WorkerContext(ports, Pacer(), PAGES, ReplicaLimits())
        self.context.state = state
        around = GatherDependencies(lambda: self.context.state, lambda: os.urandom(16), "github.com", APP)
        inbox = WebhookInbox(1, lambda *_: False, lambda _: True, lambda *_: asyncio.sleep(0, 204))
        leader = Leader(self.context, around, inbox)
        self.shell = Shell(self.context, leader)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        receipts = []
        for said in batch:
            self._index = Index(self._index + 1)
            entry = Entry(self._index, Term(1), said.kind, said.key, said.payload, self.now)
            self._runs.put_nowait((CommittedEntry(entry, True),))
            receipts.append(Receipt(self._index, Term(1)))
        return tuple(receipts)

    async def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        while True:
            yield await self._runs.get()

    async def confirm_leadership(self, fence: Fence) -> None:
        """There is no other replica."""

    async def send(self, call: Call) -> GitHubAnswer:
        return GitHubAnswer(200, {}, [])

    async def webhook(self, nth: int) -> None:
        """Receive one webhook and decide it."""
        self.now = Instant(self.now + 1_000)
        at, spot, cause = self.now, place(nth), f"4242:{nth}"
        source = Source(DeliveryId(f"{nth}"), HERE, repository(spot.repo), ANNA)
        comment = CommentSnapshot(CommentId(10**6 + nth), ANNA, TextId("body"), at, at)
        heard = CommentWritten(source, item(10**9 + nth, spot), comment)
        await self.context.propose(Received(heard), cause)
        await self.context.wait_for_decision(cause)


async def webhooks(events: int) -> Measures:
    before = machine.resident_mb(os.getpid())
    replica = Replica(lived(events))
    following = asyncio.create_task(replica.shell.run(replica.context.state.applied_index))
    replica.shell.lead(Fence(Term(1), ReplicaId("one")), replica.context.state.applied_index)
    gc.collect()
    gc.freeze()
    memory = machine.resident_mb(os.getpid())
    await replica.context.scheduler.wait_until_idle()  # a new leader first checks all that it keeps on GitHub
    for nth in range(WEBHOOKS // 10):
        await replica.webhook(nth)
    spent = []
    for nth in range(WEBHOOKS // 10, WEBHOOKS):
        # Another thread renders the roll-up every ten virtual seconds, which here is about half of the time.
        start = time.thread_time_ns()
        await replica.webhook(nth)
        spent.append((time.thread_time_ns() - start) / 1_000)
    known = len(replica.context.state.items)
    replica.shell.halt()
    await following
    return {
        "us_a_webhook": median(spent),
        "items": float(known),
        "state_mb": memory - before,
        "kb_an_item": (memory - before) * 1_000 / known,
        "floor_us": _floor(),
    }


async def rolled_up(children: int) -> Measures:
    state, plan = State().to_transient(), IssueId(RepoId(1), 1)
    facts.apply_fact(RepositoryObserved(repository(1), HERE), state, Index(1), START)
    facts.apply_fact(ItemObserved(item(0, plan)), state, Index(1), START)
    for number in range(2, children + 2):
        child = IssueId(RepoId(1), number)
        closed = ItemState.CLOSED if number % 3 == 0 else ItemState.OPEN
        facts.apply_fact(ItemObserved(item(number, child, closed)), state, Index(1), START)
        link = Link(child, Relation.PART_OF, plan)
        facts.apply_fact(LinkAddedByCommand(link, None, BY_ANNA, START), state, Index(1), START)
        if number % 5 == 0:
            waits = Link(child, Relation.DEPENDS_ON, IssueId(RepoId(1), number - 1))
            facts.apply_fact(LinkAddedByCommand(waits, None, BY_ANNA, START), state, Index(1), START)
    words = {TextId("title"): "A title of about forty code points, no more"}
    state, spent = state.to_persistent(), []
    for _ in range(5):
        start = time.process_time_ns()
        text = render_roll_up(plan, Audience(state, words.get, PAGES, repository(1))) or ""
        spent.append((time.process_time_ns() - start) / 1e6)
    return {"ms": median(spent), "characters": float(len(text))}


def _floor() -> float:
    start = time.process_time_ns()
    table = {nth: nth for nth in range(100_000)}
    assert len(table) == 100_000
    return (time.process_time_ns() - start) / 1_000 / 100_000


if __name__ == "__main__":
    register_features()
    measure = {"webhooks": webhooks, "roll-up": rolled_up}[sys.argv[1]]
    with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
        print(json.dumps(runner.run(measure(int(sys.argv[2])))))
