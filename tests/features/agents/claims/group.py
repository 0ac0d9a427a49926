"""A harness with three real replicas on virtual time, each with its own state and tools. Agents call any of them.

One log in memory stands in for their consensus. Followers learn about its entries with a delay, and their own
entries reach it with a delay.
"""

import asyncio
from collections.abc import Sequence
from functools import partial
from random import Random
from typing import Any

from bot.api.arguments import Arguments, JsonObject
from bot.basics.vocabulary import Index, Term
from bot.features.agents.sessions.yjs.store import EditStore
from bot.log.errors import OutcomeUnknown
from bot.log.history import Change, Vote
from bot.log.port import TERM_STARTED, Fence, Receipt
from bot.record.clients import ApiTokenGrant
from bot.record.entry import Proposal
from tests.features.agents.claims.harness import AgentHarness, AgentServices, build_grant
from tests.replica.virtual import REPLICA, SimulatedProcess

LAGS_MS = (0, 10, 120)
"""The delay between the log and each member. The first member is the leader."""


class DelayedReplica(SimulatedProcess):
    """A replica of the group, with its own services for agents, that reaches the shared log with a delay."""

    def __init__(self, group: GroupHarness) -> None:
        super().__init__(group)
        self._group, self.lag = group, 0
        self.services = AgentServices(self, EditStore(None))
        with self._events.running():
            self._start(self.replica.shell.run(self.replica.state.applied_index))

    def lead(self) -> None:
        """Start a new term with this member as the leader."""
        self.replica.freshness.listeners.append(self._relay_freshness)
        term = Term(self._history.get_vote().term + 1)
        self._history.write(Change(vote=Vote(term)))
        self._commit(self._append_uncommitted(Proposal(TERM_STARTED, REPLICA, b"")))
        with self._events.running():
            self._start(self._adopt_policy_and_lead(Fence(term, REPLICA)))
        self._events.run_once()

    async def request(self, grant: ApiTokenGrant, arguments: Arguments) -> Any:
        """Run an operation at this member.

        Like the HTTP routes, the member first applies all entries that were committed when the call came in.
        """
        committed = self._history.get_head().index
        while self.replica.state.applied_index < committed:  # noqa: ASYNC110
            await asyncio.sleep(0.005)
        return await self.services.request(grant, arguments)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        if self.lag:
            await asyncio.sleep(self.lag / 1_000)
        return await super().append(batch)

    async def _commit_after_delay(self, index: Index) -> Receipt:
        term = self._history.get_vote().term
        self._committing += 1
        await asyncio.sleep(self._virtual_replica.course.commit / 1_000)
        self._committing -= 1
        if self._history.get_vote().term != term:
            raise OutcomeUnknown("the leader has changed")
        self._commit(index)
        return Receipt(index, term)

    def _commit(self, index: Index) -> None:
        if index > self._history.get_head().index:
            self._history.write(Change(commit_to=index))
        self._copy_committed_entries(index)
        for member in self._group.members:
            self._group.call_later(member.lag, partial(member._copy_committed_entries, index))
        self._relay_freshness()

    def _relay_freshness(self) -> None:
        for member in self._group.members[1:]:
            self._group.call_later(member.lag, member._fetch_freshness_from_leader)

    def _fetch_freshness_from_leader(self) -> None:
        """Pass the leader's freshness report to this follower, in place of ``FreshnessRelay``, which needs a
        network.
        """
        leader, *followers = self._group.members
        if self in followers:
            report = leader.replica.freshness.build_leader_report()
            with self._events.running():
                self.replica.freshness.receive_leader_report(report)
            self._events.run_once()

    def _copy_committed_entries(self, upto: Index) -> None:
        if upto > self._tail.head_index:
            self._tail.add_entries(self._history.read_page(self._tail.head_index, upto - self._tail.head_index))


class GroupHarness(AgentHarness):
    """An agent harness with a leader and two followers.

    When the leader dies, a follower takes over and keeps its calls in progress. The old leader then restarts
    as a follower.
    """

    def __init__(self, *more: Any, **named: Any) -> None:
        self.members: list[DelayedReplica] = []
        self._routes: dict[str, Random] = {}
        super().__init__(*more, **named)

    def _start_replica_process(self) -> None:
        del self.members[:1]
        self.members += [DelayedReplica(self) for _ in LAGS_MS[len(self.members) :]]
        for member, lag in zip(self.members, LAGS_MS, strict=True):
            member.lag = lag
        self._life = leader = self.members[0]
        self._attach_services(leader.services)
        leader.lead()

    def start_call(self, who: str, arguments: Arguments) -> asyncio.Task[JsonObject]:
        """Start a call at a random member. The choice of the member does not depend on the calls of other agents."""
        route = self._routes.setdefault(who, Random(f"{self.course.seed} {who}"))
        return self.begin_at(route.randrange(len(LAGS_MS)), who, arguments)

    def begin_at(self, member_index: int, who: str, arguments: Arguments) -> asyncio.Task[JsonObject]:
        """Start a call at the member with the given index, where 0 is the leader."""
        member = self.members[member_index]
        return member.services.start(member.request(build_grant(who), arguments))

    def _advance_event_feeds(self) -> None:
        for member in self.members:
            member.services.advance_event_feed()
