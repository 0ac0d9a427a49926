"""A harness with agents, whose calls go through the real tools on virtual time."""

import asyncio
import json
from collections.abc import Awaitable
from dataclasses import replace
from functools import partial
from typing import Any

from bot.api.arguments import Arguments, JsonObject, Named
from bot.api.calls import Calls, OperationRunner
from bot.api.mcp_request import dump_compact_json
from bot.api.operation import HandlerParts, Operation, Tool
from bot.features.claims.runs.service.handlers import RunService
from bot.features.claims.teams.operations import RESET
from bot.features.claims.teams.planner import TeamPlanner
from bot.features.claims.teams.roster import Roster
from bot.features.claims.teams.staffing import Staffing
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.service import ClaimTools
from bot.features.sessions.tools.service import SessionTools
from bot.features.sessions.tools.view import format_context_sessions
from bot.features.sessions.yjs import store
from bot.features.sessions.yjs.service import SessionService
from bot.lab.sandbox import acts
from bot.messaging.access import RepositoryAccess
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.store import EventStore
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT, GrantIndex
from bot.operations import OPERATIONS
from bot.record.clients import Grant
from bot.record.inbound import OperatorSpoke
from bot.record.plain import to_plain
from bot.record.policy import Agent, Policy
from bot.state.feature_tables.claims import find_taken_reason
from bot.vocabulary import RepoName
from tests.api.mcp_stage import validator
from tests.replica.harness import ReplicaHarness, place, policy
from tests.replica.virtual import Life

MINUTE = 60_000
OPEN = tuple(RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "DevTools", "Extension"))
AGENTS = (
    Agent("ada", OPEN),
    Agent("bob", OPEN),
    Agent("toms", user="tom"),
    Agent("reno", OPEN[:1], bot="renobot"),
)


def operation_of(asked: object) -> Operation[Any, Any]:
    """``Named`` stands for ``team.reset``."""
    operations = (each for each in OPERATIONS.values() if each.params is type(asked))
    return RESET if isinstance(asked, Named) else next(operations)


class Services:
    """What one process has above its replica to serve agents."""

    def __init__(self, life: Life, edits: store.EditStore) -> None:
        replica, history, salt = life.replica, life._history, life._river.salt
        ports, self._events = replica._ports, life._events
        access = RepositoryAccess(lambda: replica.state, ports.github, ports.now)
        self.feed = EventFeed(history, EventStore(None, history), access.state)
        self.sessions = SessionService(
            edits, access.state, history.get_text, ports.now, salt().hex()
        )
        ports = replace(ports, folded=self._folded, session=self.sessions.read_contents)
        with self._events.running():
            self._following = asyncio.create_task(self.sessions.documents.sync_with_log())
        self.calls = calls = Calls(replica, ports, salt)
        self.claims = ClaimTools(
            calls, self.feed, partial(format_context_sessions, self.sessions), GrantIndex(history)
        )
        self.runs = RunService(calls, self.claims, GrantIndex(history), ReplicaGroup())
        self.staffing = Staffing(
            Roster(calls, access, self.claims.list_released_issues), TeamPlanner()
        )
        sessions = SessionTools(calls, self.sessions, ReplicaGroup())
        parts = HandlerParts(calls, self.claims, self.runs, self.staffing, sessions)
        self.runner = OperationRunner(
            parts, access, ports, self.claims.renew_claims, self.runs.reports.get_fingerprints
        )
        replica._context._ports = ports
        replica._context.session = ports.session

    def _folded(self, *around: Any) -> None:
        self.claims.on_entry_folded(*around)
        self.runs.on_entry_folded(around[-1])
        self.sessions.handle_folded_entry(*around)

    async def request(
        self, grant: Grant, asked: object, operation: Operation[Any, Any] | None = None
    ) -> Any:
        while isinstance(asked, tools.Inbox) and self.feed.entries_behind:
            self.feed._process_next_entry()
        result = await self.runner.run(operation := operation or operation_of(asked), grant, asked)
        if isinstance(operation, Tool):
            validator(operation).validate(json.loads(dump_compact_json(to_plain(result))))
        return result

    def start(self, work: Awaitable[Any]) -> "asyncio.Task[Any]":
        with self._events.running():
            task = asyncio.ensure_future(work)
        self._events.turn()
        return task

    def keep_up(self) -> None:
        """A feed that was read follows the log."""
        while self.feed._processed_state.applied and self.feed.entries_behind:
            self.feed._process_next_entry()


def grant_of(who: str) -> Grant:
    """``terminal``, ``ada``, or ``ada/left`` for an instance."""
    name, _, instance = who.partition("/")
    return OPERATOR_GRANT if who == "terminal" else Grant(name, agent=True, instance=instance)


class AgentHarness(ReplicaHarness):
    def __init__(self, policy: Policy = replace(policy(), agents=AGENTS), **more: Any) -> None:
        self._edits = store.EditStore(None)
        super().__init__(policy=policy, **more)
        self.flow()

    def _live(self) -> None:
        super()._live()
        self._use(Services(self._life, self._edits))

    def _use(self, services: Services) -> None:
        self._services, self._runner, self.request = services, services.runner, services.request
        self.feed, self.sessions, self.log_calls = services.feed, services.sessions, services.calls
        self.claims, self.staffing = services.claims, services.staffing
        self.reports = services.runs.reports

    def begin(self, who: str, arguments: Arguments) -> "asyncio.Task[JsonObject]":
        return self._services.start(self.request(grant_of(who), arguments))

    def result(self, task: "asyncio.Task[JsonObject]") -> JsonObject:
        while not task.done():
            assert self.step()
            self._keep_up()
        return task.result()

    def _keep_up(self) -> None:
        self._services.keep_up()

    def call(self, who: str, arguments: Arguments) -> JsonObject:
        return self.result(self.begin(who, arguments))

    def run(self, work: Awaitable[Any]) -> Any:
        return self.result(self._services.start(work))

    def staff(self, asked: object) -> Any:
        """A request of `ecos team` or `ecos crewai`, after which offers follow."""
        answer = self.run(self.request(OPERATOR_GRANT, asked))
        self.run(self.staffing.update_offers())
        return answer

    def settle(self) -> None:
        self.wait(MINUTE)

    def does(self, act: Any, by: str, where: str, *more: Any) -> None:
        self.act(act(by, place(where).repo, place(where).number, *more))
        self.settle()

    def says(self, by: str, where: str, text: str) -> None:
        self.does(acts.Comment, by, where, text)

    def type(self, *words: str) -> None:
        """Give a command of comments on the terminal."""
        cause = f"terminal:{self.log_calls.salt().hex()}"
        self.run(self.log_calls.submit(cause, OperatorSpoke("root", words), ()))
        self.settle()

    def status(self, where: str) -> str:
        known = find_taken_reason(self.id(where), self.state)
        return f"{known.stage} {known.by}".strip() if known else "free"

    def assignees(self, where: str) -> list[str]:
        store = self.world.store
        return [store.users[one].login for one in store.issues[self.id(where)].assignees]

    def is_open(self, where: str) -> bool:
        return self.world.store.issues[self.id(where)].open

    def ready(self, who: str = "ada", **asked: Any) -> list[str]:
        rows = self.call(who, tools.Ready(**asked))["ready"]
        return [one["item"].removeprefix("gerivdb/") for one in rows]
