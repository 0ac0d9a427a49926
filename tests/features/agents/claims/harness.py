"""A harness with agents, whose calls go through the real tools on virtual time."""

import asyncio
import json
from collections.abc import Awaitable
from copy import replace
from functools import partial
from typing import Any

from bot.api.arguments import Arguments, JsonObject, NameArguments
from bot.api.at_leader import LeaderHandlers
from bot.api.calls import Calls, OperationRunner
from bot.api.mcp_server import dump_compact_json
from bot.api.operation import HandlerParts, Operation, Tool
from bot.app.operations import OPERATIONS
from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.service.bindings import bind_runner_operations
from bot.features.agents.runs.service.handlers import RunService
from bot.features.agents.sessions.tools.service import SessionTools
from bot.features.agents.sessions.tools.view import format_context_sessions
from bot.features.agents.sessions.yjs import store
from bot.features.agents.sessions.yjs.service import SessionService
from bot.features.agents.teams.operations import RESET
from bot.features.agents.teams.planner import TeamPlanner
from bot.features.agents.teams.roster import WorkerRoster
from bot.features.agents.teams.staffing import StaffingService
from bot.features.agents.tools.service import ClaimTools
from bot.features.oversight.preflight.tools.service import PreflightService
from bot.lab.sandbox import acts
from bot.messaging.access import RepositoryAccess
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.store import EventStore
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT, GrantIndex
from bot.record.clients import ApiTokenGrant
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.plain import to_plain
from bot.record.policy import Agent, Policy
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.taken import find_taken_reason
from tests.api.mcp_stage import build_output_validator
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulatedProcess
from tests.runner_calls import VisitingRunner

MINUTE = 60_000
AGENT_REPOS = tuple(RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "DevTools", "Extension"))
"""The repositories in which the agents ``ada`` and ``bob`` may work."""
AGENTS = (
    Agent("ada", AGENT_REPOS),
    Agent("bob", AGENT_REPOS),
    Agent("toms", user="tom"),
    Agent("reno", AGENT_REPOS[:1], bot="renobot"),
)


def find_operation(arguments: object) -> Operation[Any, Any]:
    """Return the operation that takes ``arguments``. For a ``NameArguments``, that is ``team.reset``."""
    operations = (operation for operation in OPERATIONS.values() if operation.params is type(arguments))
    return RESET if isinstance(arguments, NameArguments) else next(operations)


class AgentServices:
    """The services that one ecos process runs on top of its replica to serve agents."""

    def __init__(self, life: SimulatedProcess, edits: store.EditStore) -> None:
        replica, history, salt = life.replica, life._history, life._virtual_replica.generate_salt
        ports, self._events = replica._ports, life._events
        access = RepositoryAccess(lambda: replica.state, ports.github, ports.now)
        self.feed = EventFeed(history, EventStore(None, history), access.state)
        self.sessions = SessionService(edits, access.state, history.get_text, ports.now, salt().hex())
        ports = replace(ports, folded=self._notify_of_fold, session=self.sessions.read_contents)
        with self._events.running():
            self._following = asyncio.create_task(self.sessions.documents.sync_with_log())
        self.calls = calls = Calls(replica, ports, salt)
        self.claims = ClaimTools(calls, self.feed, partial(format_context_sessions, self.sessions), GrantIndex(history))
        leader = LeaderHandlers(ReplicaGroup(), access, ports)
        self.runs = RunService(calls, self.claims, GrantIndex(history), ReplicaGroup(), leader)
        self.preflight = PreflightService(self.runs, leader)
        self.staffing = StaffingService(WorkerRoster(calls, access), TeamPlanner())
        sessions = SessionTools(calls, self.sessions, ReplicaGroup())
        parts = HandlerParts(
            [
                calls,
                self.claims,
                self.runs,
                self.preflight,
                self.staffing,
                sessions,
            ],
            bind_runner_operations(self.runs, self.claims),
        )
        self.runner = OperationRunner(
            parts, access, ports, self.claims.renew_claims, self.runs.reports.get_fingerprints
        )
        replica._context._ports = ports
        replica._context.session = ports.session

    def _notify_of_fold(self, *arguments: Any) -> None:
        self.claims.on_entry_folded(*arguments)
        self.runs.on_entry_folded(arguments[-1])
        self.runs.reports.on_entry_folded(arguments[-1])
        self.sessions.handle_folded_entry(*arguments)

    async def request(
        self, grant: ApiTokenGrant, arguments: object, operation: Operation[Any, Any] | None = None
    ) -> Any:
        """Run an operation with the rights of ``grant``. The result of a tool is validated against its schema."""
        while isinstance(arguments, tools.Inbox) and self.feed.entries_behind:
            self.feed._process_next_entry()
        result = await self.runner.run(operation := operation or find_operation(arguments), grant, arguments)
        if isinstance(operation, Tool):
            build_output_validator(operation).validate(json.loads(dump_compact_json(to_plain(result))))
        return result

    def start(self, work: Awaitable[Any]) -> asyncio.Task[Any]:
        """Start ``work`` as a task on the virtual event loop, and return the task."""
        with self._events.running():
            task = asyncio.ensure_future(work)
        self._events.run_once()
        return task

    def advance_event_feed(self) -> None:
        """Advance the event feed to the end of the log, if the feed has been read before."""
        while self.feed._processed_state.applied_index and self.feed.entries_behind:
            self.feed._process_next_entry()


def build_grant(caller: str) -> ApiTokenGrant:
    """Return the grant of ``caller``: ``terminal`` for the operator, an agent like ``ada``, or an instance
    like ``ada/left``.
    """
    name, _, instance = caller.partition("/")
    return OPERATOR_GRANT if caller == "terminal" else ApiTokenGrant(name, agent=True, instance=instance)


class AgentHarness(ReplicaHarness):
    """A replica harness with registered agents, which call the real tools."""

    def __init__(self, policy: Policy = replace(build_test_policy(), agents=AGENTS), **more: Any) -> None:
        self._edits = store.EditStore(None)
        super().__init__(policy=policy, **more)
        self.run_until_idle()

    def _start_replica_process(self) -> None:
        super()._start_replica_process()
        self._attach_services(AgentServices(self._life, self._edits))

    def _attach_services(self, services: AgentServices) -> None:
        self._services, self._runner, self.request = services, services.runner, services.request
        self.feed, self.sessions, self.log_calls = services.feed, services.sessions, services.calls
        self.claims, self.staffing = services.claims, services.staffing
        self.preflight = services.preflight
        self.reports, self.job_service = services.runs.reports, services.runs.jobs
        self.collect_live_facts = services.runs.collect_live_facts

    def start_call(self, who: str, arguments: Arguments) -> asyncio.Task[JsonObject]:
        """Start a tool call as the agent, instance or terminal ``who``, and return its task without waiting."""
        return self._services.start(self.request(build_grant(who), arguments))

    def wait_for_result(self, task: asyncio.Task[JsonObject]) -> JsonObject:
        """Advance the simulation until ``task`` is done, and return its result."""
        while not task.done():
            assert self.step()
            self._advance_event_feeds()
        return task.result()

    def _advance_event_feeds(self) -> None:
        self._services.advance_event_feed()

    def call(self, who: str, arguments: Arguments) -> JsonObject:
        """Call a tool as the agent, instance or terminal ``who``, and return its result."""
        return self.wait_for_result(self.start_call(who, arguments))

    def run(self, work: Awaitable[Any]) -> Any:
        """Run ``work`` to its end on virtual time, and return its result."""
        return self.wait_for_result(self._services.start(work))

    def request_staffing(self, arguments: object) -> Any:
        """Send a request of ``ecos team`` or ``ecos crewai`` as the operator, update the offers, and return
        the result.
        """
        answer = self.run(self.request(OPERATOR_GRANT, arguments))
        self.run(self.staffing.update_offers())
        return answer

    async def call_operation(
        self, operation: Operation[Any, Any], arguments: object, grant: ApiTokenGrant = OPERATOR_GRANT
    ) -> Any:
        return await self.request(grant, arguments, operation)

    def list_job_inputs(self, kind: str, grant: ApiTokenGrant = OPERATOR_GRANT, **offer: Any) -> Any:
        """List the inputs of the jobs of ``kind`` that a ``VisitingRunner`` with ``offer`` would get."""
        return self.run(VisitingRunner(partial(self.call_operation, grant=grant), **offer).list_inputs(kind))

    def report_result(
        self, kind: str, subject: str, result: object, grant: ApiTokenGrant = OPERATOR_GRANT, **offer: Any
    ) -> Any:
        """Let a ``VisitingRunner`` do the job of ``kind`` for ``subject``, and return whether ``result`` counts."""
        return self.run(
            VisitingRunner(partial(self.call_operation, grant=grant), **offer).report(kind, subject, result)
        )

    def settle(self) -> None:
        """Let a minute pass, so that ecos can process what has happened."""
        self.wait(MINUTE)

    def act_and_settle(self, act: Any, by: str, where: str, *more: Any) -> None:
        """Let the user ``by`` perform an act of the type ``act`` on the item ``where``, and let ecos process it."""
        self.act(act(by, parse_issue_name(where).repo, parse_issue_name(where).number, *more))
        self.settle()

    def comment_and_settle(self, by: str, where: str, text: str) -> None:
        """Let the user ``by`` comment on the item ``where``, and let ecos process it."""
        self.act_and_settle(acts.Comment, by, where, text)

    def run_terminal_command(self, *words: str) -> None:
        """Run a comment command, such as ``repair``, as the operator on the terminal, and let ecos process it."""
        cause = f"terminal:{self.log_calls.salt().hex()}"
        self.run(self.log_calls.submit(cause, TerminalCommandSubmitted("root", words), ()))
        self.settle()

    def describe_holder(self, where: str) -> str:
        """Return the stage and the holder of an item, such as ``claimed ada``, or ``free``."""
        holding = find_taken_reason(self.get_item_id(where), self.state)
        return f"{holding.stage} {holding.by}".strip() if holding else "free"

    def list_assignees(self, where: str) -> list[str]:
        store = self.world.store
        return [store.users[user_id].login for user_id in store.issues[self.get_item_id(where)].assignees]

    def is_open(self, where: str) -> bool:
        return self.world.store.issues[self.get_item_id(where)].open

    def list_ready_issues(self, who: str = "ada", **filters: Any) -> list[str]:
        """Return the issues that the ``ready`` tool lists for the agent ``who``, without their owner."""
        rows = self.call(who, tools.Ready(**filters))["ready"]
        return [row["item"].removeprefix("gerivdb/") for row in rows]
