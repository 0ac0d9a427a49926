"""Three shipped replicas on virtual time, each with its own state and tools. Agents call any of them.

One log in memory stands in for their consensus. Followers hear of its entries late, and theirs reach it late.
"""

import asyncio
from collections.abc import Sequence
from functools import partial
from random import Random
from typing import Any

from bot.api.arguments import Arguments, JsonObject
from bot.features.sessions.yjs.store import EditStore
from bot.log.history import Change, Vote
from bot.log.outcome import OutcomeUnknown
from bot.log.port import TERM_STARTED, Fence, Receipt
from bot.record.clients import Grant
from bot.record.entry import Proposal
from bot.vocabulary import Index, Term
from tests.features.claims.harness import AgentHarness, Services, grant_of
from tests.replica.virtual import REPLICA, Life

LAGS = (0, 10, 120)
"""Milliseconds between the log and each member. The first one leads."""


class Member(Life):
    def __init__(self, group: "GroupHarness") -> None:
        super().__init__(group)
        self._group, self.lag = group, 0
        self.services = Services(self, EditStore(None))
        with self._events.running():
            self._start(self.replica.shell.run(self.replica.state.applied))

    def lead(self) -> None:
        self.replica.freshness.listeners.append(self._relay_freshness)
        term = Term(self._history.get_vote().term + 1)
        self._history.write(Change(vote=Vote(term)))
        self._commit(self._write(Proposal(TERM_STARTED, REPLICA, b"")))
        with self._events.running():
            self._start(self._adopt(Fence(term, REPLICA)))
        self._events.turn()

    async def request(self, grant: Grant, asked: Arguments) -> Any:
        """As the routes do, it first catches up with what was committed when the call came."""
        committed = self._history.get_head().index
        while self.replica.state.applied < committed:  # noqa: ASYNC110
            await asyncio.sleep(0.005)
        return await self.services.request(grant, asked)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        if self.lag:
            await asyncio.sleep(self.lag / 1_000)
        return await super().append(batch)

    async def _committed(self, index: Index) -> Receipt:
        term = self._history.get_vote().term
        self._committing += 1
        await asyncio.sleep(self._river.course.commit / 1_000)
        self._committing -= 1
        if self._history.get_vote().term != term:
            raise OutcomeUnknown("the leader has changed")
        self._commit(index)
        return Receipt(index, term)

    def _commit(self, index: Index) -> None:
        if index > self._history.get_head().index:
            self._history.write(Change(commit_to=index))
        self._copy(index)
        for member in self._group.members:
            self._group.later(member.lag, partial(member._copy, index))
        self._relay_freshness()

    def _relay_freshness(self) -> None:
        for member in self._group.members[1:]:
            self._group.later(member.lag, member._ask_leader)

    def _ask_leader(self) -> None:
        """In place of ``FreshnessRelay``, which needs a network."""
        leader, *followers = self._group.members
        if self in followers:
            report = leader.replica.freshness.build_leader_report()
            with self._events.running():
                self.replica.freshness.receive_leader_report(report)
            self._events.turn()

    def _copy(self, upto: Index) -> None:
        if upto > self._tail.head_index:
            self._tail.add_entries(
                self._history.read_page(self._tail.head_index, upto - self._tail.head_index)
            )


class GroupHarness(AgentHarness):
    """When the leader dies, a follower takes over with its calls in progress, and the old leader then follows."""

    def __init__(self, *more: Any, **named: Any) -> None:
        self.members: list[Member] = []
        self._routes: dict[str, Random] = {}
        super().__init__(*more, **named)

    def _live(self) -> None:
        del self.members[:1]
        self.members += [Member(self) for _ in LAGS[len(self.members) :]]
        for member, lag in zip(self.members, LAGS, strict=True):
            member.lag = lag
        self._life = leader = self.members[0]
        self._use(leader.services)
        leader.lead()

    def begin(self, who: str, arguments: Arguments) -> "asyncio.Task[JsonObject]":
        """Where a call goes does not depend on the calls of others."""
        route = self._routes.setdefault(who, Random(f"{self.course.seed} {who}"))
        return self.begin_at(route.randrange(len(LAGS)), who, arguments)

    def begin_at(self, nth: int, who: str, arguments: Arguments) -> "asyncio.Task[JsonObject]":
        member = self.members[nth]
        return member.services.start(member.request(grant_of(who), arguments))

    def _keep_up(self) -> None:
        for member in self.members:
            member.services.keep_up()
