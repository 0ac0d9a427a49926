"""Exercises each interface of a running bot, and collects the names of the fields that it returns and stores."""

import json
import re
import sqlite3
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, closing
from copy import replace
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import httpx2
from mcp import ClientSession
from mcp.client.streamable_http import streamable_http_client

from bot import __version__
from bot.api.rpc.versions import needs_same_version
from bot.app.lifecycle import Running
from bot.basics.vocabulary import Duration
from bot.cli.client import local_bot
from tests.cli.living import LONG_TIMEOUTS, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos
from tests.programs import find_free_ports
from tests.promises.shapes import list_key_paths

FAST_TIMEOUTS = replace(
    LONG_TIMEOUTS, github=LONG_TIMEOUTS.github.speed_up(1000), loop=replace(LONG_TIMEOUTS.loop, roll_up_gap=Duration(1))
)
STORY = """
name: surface
ecosystem:
  app: ecos
  owners:
    gerivdb: {}
  users:
    anna: {}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 29, by: anna, title: The plan, body: The plan of all.}
    gerivdb/FLUENCE:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Over MCP, body: "Part of: WAZAA#29"}
        - {number: 2, by: anna, title: Over RPC, body: "Part of: WAZAA#29"}
        - {number: 3, by: anna, title: On the terminal, body: "Part of: WAZAA#29"}
        - {number: 4, by: anna, title: Held, body: "Part of: WAZAA#29"}
        - {number: 5, by: anna, title: Blocked, body: "Part of: WAZAA#29\\nDepends on: #4"}
        - {number: 6, by: anna, title: Free, body: "Part of: WAZAA#29"}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: hello}
expect: []
"""
TOOL_CALLS: tuple[tuple[str, dict[str, Any]], ...] = (
    ("ready", {"plan": "WAZAA#29"}),
    ("claim", {"item": "FLUENCE#4"}),
    ("next", {"plan": "WAZAA#29"}),
    ("release", {"item": "{item}", "token": "{token}"}),
    ("claim", {"item": "{item}"}),
    ("note", {"item": "{item}", "text": "A note"}),
    ("discovered", {"item": "{item}", "title": "Found at {item}"}),
    ("session_create", {"item": "{item}"}),
    ("session_note", {"session": "{item}", "text": "A task", "kind": "doing"}),
    ("session_note", {"session": "{item}", "text": "A finding", "kind": "finding"}),
    ("session_join", {"session": "{item}"}),
    ("session_show", {"session": "{item}"}),
    ("session_list", {}),
    ("context", {"item": "{item}"}),
    ("context", {"item": "FLUENCE#5"}),
    ("session_erase", {"session": "{item}", "note": "{id}"}),
    ("session_close", {"session": "{item}"}),
    ("session_restore", {"session": "{session}", "timestamp": "{now}"}),
    ("done", {"item": "{item}", "token": "{token}"}),
    ("inbox", {"after": "0"}),
    ("claim", {"item": "no item"}),
    ("block", {"item": "FLUENCE#4", "blocker": "FLUENCE#6"}),
    ("ask", {"item": "FLUENCE#4", "question": "Which?"}),
    ("link", {"source": "{item}", "relation": "uses", "target": "FLUENCE#6"}),
    ("status", {"item": "{item}"}),
)
RPC_CALLS: tuple[tuple[str, dict[str, Any]], ...] = (
    ("team.set", {"name": "ada", "skills": ["python"], "capacity": "2"}),
    ("team.list", {}),
    ("team.form", {"wanted": {"size": 1}, "issue": "WAZAA#29"}),
    ("team.assign", {"algorithm": "hungarian", "issue": "WAZAA#29"}),
)
COMMANDS = """
status
status --all
status WAZAA#29
status FLUENCE#5
why FLUENCE#5
why {cause}
brief --all
ready WAZAA#29
claim FLUENCE#4
next WAZAA#29
release FLUENCE#3
claim FLUENCE#3
note FLUENCE#3 words
discovered Found --item FLUENCE#3
session --create-distributed --issue FLUENCE#3
session FLUENCE#3 --finding words
session FLUENCE#3 --join
session FLUENCE#3 --show
session --list
context FLUENCE#3
session FLUENCE#3 --close
done FLUENCE#3
inbox --after 0
agent list
team list
token list
jobs list
parked list
events --after 0
crewai --form-team --size 1 --issue WAZAA#29
crewai --assign-tasks --issue WAZAA#29
crewai --monitor-performance --issue WAZAA#29
wazaa --validate-architecture
config check {file} --kind repository
leave
"""
"""The terminal commands to run, one per line. Each is run with ``--json``."""
OPERATOR_REQUESTS: tuple[dict[str, Any], ...] = (
    {"words": ["status", "WAZAA#29"]},
    {"ask": "/app", "installation": None},
    {"report": True},
    {"unpark": "nothing", "verdict": "retry"},
    {"unpark": "nothing", "verdict": "drop"},
    {"erase": [], "why": "a test"},
    {"leave": "{}"},
    {"group": "status"},
    {},
)
PAGES = (
    "/index",
    "/activity",
    "/agents",
    "/deliveries",
    "/deliveries/{cause}",
    "/map",
    "/masters/gerivdb/WAZAA/29",
    "/masters/gerivdb/WAZAA/29/work",
    "/queues",
    "/related",
    "/replicas",
    "/sessions/{session}",
)


@dataclass(slots=True)
class BotProbe:
    """A client that calls each interface of a running bot and records the keys in the responses."""

    life: LiveSandbox
    replica: Running
    client: httpx2.AsyncClient
    tokens: dict[str, str]
    """The bearer tokens, by the name of their holder."""
    values: dict[str, Any] = field(default_factory=dict)
    """The values for the placeholders in calls, commands and paths."""
    lines: set[str] = field(default_factory=set)
    """The calls made so far, and the key paths in their responses."""

    def record(self, source: str, document: object) -> None:
        """Add ``source``, which names a call, and the key paths of its JSON response to ``lines``."""
        self.lines |= {source, *(f"{source} {path}" for path in list_key_paths(document))}

    def build_auth_headers(self, holder: str) -> dict[str, str]:
        """Return the headers of a request with the token of ``holder``."""
        return {"authorization": f"Bearer {self.tokens[holder]}", "ecos-deadline": "60000"}

    async def rpc(self, holder: str, method: str, params: object) -> Any:
        """Call a JSON-RPC method with the token of ``holder``, and return the whole response."""
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        if needs_same_version(method):
            request["ecos"] = __version__
        return (await self.client.post("/rpc", json=request, headers=self.build_auth_headers(holder))).json()

    @asynccontextmanager
    async def mcp(self) -> AsyncIterator[ClientSession]:
        """Open an MCP session with the agent's token. The caller initializes it."""
        url = f"{self.replica.url}/mcp"
        async with (
            httpx2.AsyncClient(headers=self.build_auth_headers("agent"), trust_env=False, timeout=None) as http,
            streamable_http_client(url, http_client=http) as (reading, writing),
            ClientSession(reading, writing) as session,
        ):
            yield session

    async def use_tools(self) -> None:
        """Make each of ``TOOL_CALLS`` over MCP and over JSON-RPC, then the ``RPC_CALLS``, and record the responses."""
        async with self.mcp() as session:
            await session.initialize()
            for tool, arguments in self._fill_tool_calls("FLUENCE#1"):
                result = await session.call_tool(tool, arguments)
                await self._record_tool_response(f"mcp {tool}", result.structured_content)
        for tool, arguments in self._fill_tool_calls("FLUENCE#2"):
            method = tool.replace("_", ".") if "_" in tool else f"work.{tool}"
            await self._record_tool_response(f"rpc {method}", await self.rpc("agent", method, arguments))
        for method, params in RPC_CALLS:
            await self._record_tool_response(f"rpc {method}", await self.rpc("terminal", method, params))

    def _fill_tool_calls(self, item: str) -> Iterator[tuple[str, dict[str, Any]]]:
        """Yield each of ``TOOL_CALLS`` for ``item``, with its placeholders filled from the latest responses."""
        for tool, arguments in TOOL_CALLS:
            now = datetime.now(UTC).isoformat().replace("+00:00", "Z")
            values = self.values | {"item": item, "now": now}
            filled = {name: value.format_map(values) for name, value in arguments.items()}
            yield tool, filled | ({"token": values["token"]} if "token" in filled else {})

    async def _record_tool_response(self, source: str, answer: Any) -> None:
        """Record a response, keep its session, id and token for later calls, and wait until the bot is idle."""
        result = answer.get("result", answer)
        if isinstance(result, dict):
            source += " (refused)" if result.get("ok") is False else ""
            self.values |= {key: result[key] for key in ("session", "id", "token") if key in result}
        self.record(source, answer)
        await wait_until_bot_idle(self.life, self.replica)

    async def use_terminal(self) -> None:
        """Run each of ``COMMANDS`` with ``--json``, and record its exit code and output."""
        for command in COMMANDS.strip().splitlines():
            words = [word.format_map(self.values) for word in command.split()]
            code, out, _ = await ecos(self.life.environment, *words, "--json")
            source = f"ecos {command} --json (exit {code})"
            self.record(source, None)
            for document in out.splitlines() if words[0] == "events" else filter(None, [out]):
                self.record(source, json.loads(document))
            await wait_until_bot_idle(self.life, self.replica)

    async def use_routes(self) -> None:
        """Call ``/operator``, ``/readyz`` and ``/events``, and record the responses."""
        for act in OPERATOR_REQUESTS:
            answer = await self.client.post("/operator", json=act, headers=self.build_auth_headers("terminal"))
            source, document = f"operator {json.dumps(act)} ({answer.status_code})", answer.json()
            if "ask" in act:
                document = dict.fromkeys(document)  # the rest is GitHub's
            error = document.get("error", "").partition(":")[0]
            self.record(f"{source} {error}".strip(), document)
            await wait_until_bot_idle(self.life, self.replica)
        self.record("GET /readyz", (await self.client.get("/readyz")).json())
        stream = await self.client.get(
            "/events", params={"after": "0", "follow": "false"}, headers=self.build_auth_headers("reader")
        )
        for data in re.findall(r"(?m)^data: ({.*)", stream.text):
            event = json.loads(data)
            self.record(f"event {event['type']}", event)

    async def use_dashboard(self) -> None:
        """Sign in to the dashboard, fetch each of ``PAGES`` as HTML and as JSON, and record the responses."""
        home = self.replica.dashboard
        async with httpx2.AsyncClient(trust_env=False, follow_redirects=True, timeout=None) as http:
            github = await http.get(f"{home}/sign-in", follow_redirects=False)
            await http.get(f"{github.headers['location']}&as=anna")
            for page in PAGES:
                url = f"{home}{page.format_map(self.values)}"
                html, json_response = (await http.get(url.removesuffix("index")), await http.get(f"{url}.json"))
                self.record(f"page {page} ({html.status_code})", None)
                self.record(f"page {page}.json ({json_response.status_code})", json_response.json())

    def describe_data_files(self) -> Iterator[str]:
        """Yield a line for each file in the data folder, and for each schema statement of its databases.

        The bot must have stopped.
        """
        folder = Path(self.life.environment["ECOS_DATA_DIR"])
        for file in folder.rglob("*"):
            name = file.relative_to(folder).as_posix()
            if not name.endswith(("-wal", "-shm")):
                yield f"file {name}"
            if file.suffix in (".db", ".sqlite"):
                with closing(sqlite3.connect(f"{file.as_uri()}?mode=ro", uri=True)) as database:
                    for (sql,) in database.execute("SELECT sql FROM sqlite_schema WHERE sql > ''"):
                        yield f"file {name}: {' '.join(sql.split())}"


@asynccontextmanager
async def start_probed_bot(folder: Path) -> AsyncIterator[BotProbe]:
    """Start a bot with a plan, a dashboard and a token of each kind, and yield a ``BotProbe`` for it.

    A second agent has already claimed one issue.
    """
    async with open_live_sandbox(folder, story=STORY) as life:
        app = life.world.store.app
        life.environment.update(
            ECOS_DASHBOARD_PORT=str(find_free_ports(1)[0]),
            ECOS_DASHBOARD_OPERATORS="anna",
            ECOS_CLIENT_ID=app.client_id,
            ECOS_CLIENT_SECRET=app.client_secret,
        )
        async with (
            run_bot_in_sandbox(life, FAST_TIMEOUTS) as replica,
            httpx2.AsyncClient(base_url=replica.url, trust_env=False, timeout=None) as client,
        ):
            await wait_until_bot_idle(life, replica)
            life.say("anna", "/ecos track")
            await wait_until_bot_idle(life, replica)
            bot = BotProbe(life, replica, client, {"terminal": local_bot.read_terminal_token(life.environment)})
            await _add_tokens(bot)
            assert (await bot.rpc("other", "work.claim", {"item": "FLUENCE#4"}))["result"]["ok"]
            await wait_until_bot_idle(life, replica)
            file = folder / "ecos.yml"
            file.write_text("dance: true\n", "utf-8")
            bot.values["file"] = str(file)
            _, why, _ = await ecos(life.environment, "why", "WAZAA#29", "--json")
            deliveries = (cause for cause in json.loads(why)["causes"] if cause[0].isdigit())
            bot.values["cause"] = next(deliveries)
            yield bot


async def _add_tokens(bot: BotProbe) -> None:
    """Create tokens for two agents, a reader and a worker, and store them in ``bot.tokens``."""
    repositories = ["gerivdb/WAZAA", "gerivdb/FLUENCE"]
    for holder, name in (("agent", "ada"), ("other", "bob")):
        added = await bot.rpc("terminal", "agents.add", {"name": name, "repositories": repositories})
        bot.tokens[holder] = added["result"]["token"]
    for holder, rights in (("reader", {"everything": True}), ("worker", {"queues": ["crews"]})):
        added = await bot.rpc("terminal", "tokens.add", {"name": holder, **rights})
        bot.tokens[holder] = added["result"]
