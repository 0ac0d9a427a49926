"""The cost of an event does not grow with the backlog. Cost is measured in function calls and rendered texts."""

import asyncio
import sys
from collections.abc import AsyncIterator, Callable, Sequence
from heapq import heappop, heappush
from itertools import count
from typing import Any

import pytest

from bot.basics.vocabulary import AttemptId, DeliveryId, Index, Instant, IssueId, ReplicaId, Term
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHubAnswer
from bot.lab.simulation.event_loop import virtual_loop
from bot.log.memory import MemoryHistory
from bot.log.port import Fence, Receipt
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.leader import Leader
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.say import replies
from bot.orchestrator.shell import Shell
from bot.orchestrator.sync.reconcile_worker import WebhookInbox
from bot.record import codec
from bot.record.action import BLOCKED_LABEL, Action, React, Reaction, RefreshItemAspect, Reply
from bot.record.entry import CommittedEntry, Entry, Proposal
from bot.record.fact import InstallationObserved
from bot.record.inbound import ItemDeleted, Source
from bot.record.message import HelpShown
from bot.record.payload import Attempting, Decided, DeliveryMissed, Received
from tests.conftest import LONG
from tests.orchestrator.decider import APP, HERE, OWNER, WAZAA
from tests.orchestrator.harness import build_log_with_outbox, count_function_calls, make_issue_ids
from tests.state.logs import START, LogBuilder

pytestmark = pytest.mark.slow

FEW, MANY = 100, 5_000 if LONG else 1_000


@pytest.fixture(autouse=True)
def _without_threads(monkeypatch: pytest.MonkeyPatch) -> None:
    """A thread would end at any moment of the virtual time, and the work of the start would be counted there."""
    monkeypatch.setattr("bot.orchestrator.runtime.context.MANY_LINKS", sys.maxsize)
    monkeypatch.setattr("bot.features.oversight.review.plan_comment.watcher.MANY_LINKS", sys.maxsize)
    monkeypatch.setattr("bot.features.plans.suggestions.watcher.RECHECKED_PERIOD", 0)


class Replica:
    """A replica that leads, whose log and GitHub are played by the test; what the dearest moment cost is kept.

    The log answers after a millisecond, GitHub after ten what ``answer`` says, or never.
    """

    def __init__(self, log: LogBuilder, answer: Callable[[Call], GitHubAnswer | None]) -> None:
        self.proposals: list[Proposal] = []
        self.dearest = 0
        self._answer = answer
        self._now = START
        self._recurring_change = count()
        self._due: list[tuple[Instant, int, Callable[[], None]]] = []
        self._events = virtual_loop(self)
        with self._events.running():
            self._runs: asyncio.Queue[tuple[CommittedEntry, ...]] = asyncio.Queue()
            ports = Ports(lambda: self._now, MemoryHistory(), self, self, warn=lambda _: None)
            context = WorkerContext(ports, Pacer(), "https://github.com", ReplicaLimits())
            around = GatherDependencies(lambda: context.state, lambda: b"salt", "github.com")
            inbox = WebhookInbox(1, lambda *_: True, lambda _: False, lambda *_: asyncio.sleep(0, 202))
            shell = Shell(context, Leader(context, around, inbox))
            context.state = log.state
            context.inbounds = {
                committed.entry.key: received.inbound
                for committed in log.entries
                if committed.entry.key in log.state.waiting_causes
                and isinstance(received := codec.decode(committed.entry), Received)
            }
            self._index = log.state.applied_index
            self._running = self._events.create_task(shell.run(log.state.applied_index))
            shell.lead(Fence(Term(1), ReplicaId("one")), log.state.applied_index)
        self._events.run_once()

    def live(self, until: int) -> Replica:
        """Let so many milliseconds pass. A moment is all that follows from one answer or timer."""
        end = self._now + until
        while self._due and self._due[0][0] <= end:
            self._now, _, call = heappop(self._due)
            self.dearest = max(self.dearest, count_function_calls(call))
            assert not self._running.done()
        return self

    def seconds(self) -> float:
        return self._now / 1_000

    def after(self, seconds: float, call: Callable[[], None]) -> None:
        at = Instant(self._now + round(seconds * 1_000))
        heappush(self._due, (at, next(self._recurring_change), call))

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        (proposal,) = batch
        self.proposals.append(proposal)
        if proposal.key.startswith(("policy:", "rules:", "follow-up:")):
            await self._events.create_future()  # a sweep looks at all there is, and is not what is asked here
        await asyncio.sleep(0.001)
        self._index = Index(self._index + 1)
        said = (proposal.kind, proposal.key, proposal.payload)
        self._runs.put_nowait((CommittedEntry(Entry(self._index, Term(1), *said, self._now), True),))
        return (Receipt(self._index, Term(1)),)

    async def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        while True:
            yield await self._runs.get()

    async def confirm_leadership(self, fence: Fence) -> None:
        """It is alone."""

    async def send(self, call: Call) -> GitHubAnswer:
        answer = self._answer(call)
        if answer is None:
            await self._events.create_future()
        await asyncio.sleep(0.01)
        assert answer is not None
        return answer


def hearing(number: int) -> LogBuilder:
    """A log that received news of so many items, of which nothing is decided."""
    log = build_log_with_outbox()
    for item in make_issue_ids(number):
        source = Source(DeliveryId(str(item.number)), HERE, WAZAA, OWNER)
        log.write(Received(ItemDeleted(source, item)), f"1/{item}")
    return log


def at_work(log: LogBuilder, answer: Callable[[Call], GitHubAnswer | None]) -> Replica:
    """Take up what waits, for a few seconds."""
    return Replica(log, answer).live(7_500)


def well(call: Call) -> GitHubAnswer:
    if call.method == "GET":
        return GitHubAnswer(200, {}, {"labels": []} if call.path[-1].isdigit() else [])
    return GitHubAnswer(201, {}, {"id": 1, "user": {"id": APP.user, "login": "ecos[bot]"}, "body": ""})


def attempted(log: LogBuilder, replica: Replica) -> list[Action]:
    """What was begun, in order."""
    kind = codec.get_kind_name(Attempting)
    begun = [codec.from_bytes(kind, proposal.payload) for proposal in replica.proposals if proposal.kind == kind]
    return [log.state.outbox[attempt.action].action for attempt in begun]


def decided(replica: Replica) -> list[Proposal]:
    return [proposal for proposal in replica.proposals if proposal.kind == codec.get_kind_name(Decided)]


ACTIONS: dict[str, Callable[[IssueId], Action]] = {
    "reply": lambda item: Reply(item, (HelpShown(),)),
    "react": lambda item: React(item, None, Reaction.EYES),
    "links": lambda item: RefreshItemAspect(item, ROLL_UP_ASPECT),
    "label": lambda item: RefreshItemAspect(item, BLOCKED_LABEL),
}


@pytest.mark.long
@pytest.mark.parametrize("action", ACTIONS.values(), ids=ACTIONS)
def test_event_cost_does_not_grow_with_outbox_length(action: Callable[[IssueId], Action]) -> None:
    logs = [build_log_with_outbox(*map(action, make_issue_ids(number))) for number in (FEW, MANY)]
    few, many = (at_work(log, well) for log in logs)
    begun = [attempted(*both)[:5] for both in zip(logs, (few, many), strict=True)]

    assert begun == [[action(item) for item in make_issue_ids(5)]] * 2
    assert many.dearest <= few.dearest * 1.1


def test_reply_text_is_rendered_only_for_started_actions(monkeypatch: pytest.MonkeyPatch) -> None:
    made = 0
    whole = replies.render_reply

    def counted(*said: Any) -> str:
        nonlocal made
        made += 1
        return whole(*said)

    monkeypatch.setattr(replies, "render_reply", counted)
    log = build_log_with_outbox(*map(ACTIONS["reply"], make_issue_ids(MANY)))
    begun = len(attempted(log, at_work(log, well)))

    assert 5 < begun < 20, "one a second"
    assert made <= 2 * begun + 1, "each once, and once more when the pacer held it back"


ANSWERS: dict[str, Callable[[Call], GitHubAnswer | None]] = {
    "the survey is not answered": lambda _: None,
    "nobody says who we are": lambda call: GitHubAnswer(503) if "installations" in call.path else None,
    "github is away": lambda _: GitHubAnswer(503),
}


@pytest.mark.long
@pytest.mark.parametrize("answer", ANSWERS.values(), ids=ANSWERS)
def test_event_cost_does_not_grow_with_number_of_undecided_events(
    answer: Callable[[Call], GitHubAnswer | None],
) -> None:
    few = at_work(hearing(FEW), answer)
    many = at_work(hearing(MANY), answer)

    assert many.dearest <= few.dearest * 1.1


SHUT = InstallationObserved(HERE, OWNER.id, OWNER.login, suspended=True)


def missing(number: int) -> LogBuilder:
    """A log that tells of so many webhooks that did not come."""
    log = build_log_with_outbox()
    for nth in range(number):
        missed = DeliveryMissed(DeliveryId(str(nth)), AttemptId(nth), "issues", "opened", START)
        log.write(missed, f"1:{nth}")
    return log


@pytest.mark.parametrize("answer", [well, lambda _: None, lambda _: GitHubAnswer(503)])
def test_event_cost_does_not_grow_with_number_of_missed_webhooks(answer: Callable[[Call], GitHubAnswer | None]) -> None:
    few = at_work(missing(FEW), answer)
    many = at_work(missing(MANY), answer)

    assert many.dearest <= few.dearest * 1.1


WAITS = {
    "causes": hearing,
    "actions": lambda number: build_log_with_outbox(*map(ACTIONS["reply"], make_issue_ids(number))),
}


@pytest.mark.parametrize("waits", WAITS.values(), ids=WAITS)
def test_event_cost_does_not_grow_with_backlog_of_suspended_installation(waits: Callable[[int], LogBuilder]) -> None:
    def shut_out(number: int) -> Replica:
        log = waits(number)
        log.record_decision(SHUT)
        return at_work(log, unlisted)

    few, many = shut_out(FEW), shut_out(MANY)
    assert not [proposal for proposal in many.proposals if proposal.kind == codec.get_kind_name(Attempting)]
    assert not decided(many)
    assert many.dearest <= few.dearest * 1.1


def unlisted(call: Call) -> GitHubAnswer:
    """Nobody says that it is not suspended any more."""
    return GitHubAnswer(200, {}, []) if call.path == "/app/installations" else well(call)
