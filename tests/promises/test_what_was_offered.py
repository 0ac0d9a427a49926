"""Backward compatibility: commands, variables, routes, tools, keys and JSON fields of earlier releases still exist.

Today's version may offer more than the list of a release says. What it offers is read from ecos itself.
"""

import inspect
import json
import re
import tomllib
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import click
import httpx2
import msgspec
import pytest
from websockets.asyncio.client import connect
from websockets.exceptions import InvalidStatus

from bot.app.lifecycle import Running
from bot.app.operations import OPERATIONS
from bot.basics.vocabulary import StateHash
from bot.cli import main
from bot.cli.main import ecos
from bot.cluster.mesh.mesh import PROTOCOL_VERSION
from bot.commands.catalogue import list_command_specs
from bot.config.key_table import AGENT_KEYS, KEYS_BY_FILE_KIND, PROFILE_KEYS, RULE_KEYS, SELECT_KEYS
from bot.config.variables import VARIABLES
from bot.dashboard.actions import FORM_HANDLERS
from bot.dashboard.web import list_all_pages
from bot.github.own.seal import find_seal
from bot.lab.demo.demo_report import NO_BOOKS, ChaosResult, DemoReport
from bot.lab.sandbox.stories.story import load_story
from bot.log import schema
from bot.messaging.events import store
from bot.messaging.events.event import EVENT_TYPE_PREFIX, list_event_types
from bot.messaging.jsonrpc import METHOD_NOT_FOUND
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record.policy import FileKind
from bot.runner.agents import profile_keys
from bot.runner.agents import profiles as runner_profiles
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.state.fold.evolve import FOLD_VERSION
from tests.cli.living import LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.data_folders import OWN_DATA
from tests.end_to_end.demo.demo_of_pbft_harness import FIELDS as FIELDS_WITH_PBFT
from tests.end_to_end.demo.demo_of_replicas_harness import FIELDS as FIELDS_WITH_REPLICAS
from tests.end_to_end.process import ROOT
from tests.end_to_end.process import ecos as run
from tests.programs import find_free_ports
from tests.promises.joint_run_json_harness import collect_fields
from tests.promises.releases_harness import read_released_file
from tests.promises.what_was_offered_harness import _render_group_metrics

pytestmark = pytest.mark.anyio

STORY = OWN_DATA / "stories/every-key.yml"
"""It uses all that the page about stories offered, and is played and audited by ``tests/cli/lab/test_stories.py``."""
ABSENT = {404, 405}
VALUES = {
    "after": "0",
    "type": "linked",
    "repository": "gerivdb/WAZAA",
    "format": "cloudevents",
    "inbox": "false",
    "follow": "false",
}
"""For the parameters of routes."""
OF_DEMOS = {"--replicas N": FIELDS_WITH_REPLICAS, "--pbft": FIELDS_WITH_PBFT}
"""These demos take minutes. Their own tests find these fields in what they print."""


def command(line: str) -> bool:
    """``ecos log verify  --export``. What is needed today must have been there to say."""
    path, _, said = line.partition("  ")
    found: click.Command | None = ecos
    for name in path.split()[1:]:
        if not isinstance(found, click.Group):
            return False
        found = found.get_command(click.Context(found), name)
    if found is None:
        return False
    known = {name for parameter in found.params for name in _spelled(parameter)}
    given = {*said.replace("JOB", "ID").split()}  # the list has the name in Python; users saw ID
    needed = (parameter for parameter in found.params if parameter.required)
    return given <= known and all(given.intersection(_spelled(parameter)) for parameter in needed)


def _spelled(parameter: click.Parameter) -> list[str]:
    if isinstance(parameter, click.Option):
        return [*parameter.opts, *parameter.secondary_opts]
    names = (parameter.human_readable_name, str(parameter.name).upper())
    return [name + ("…" if parameter.nargs == -1 else "") for name in names]


def variable(line: str) -> bool:
    """``ECOS_PORT  default `8000` ``. One that was needed had no default."""
    defaults = {row.name: f"`{row.default}`" if row.default else "none" for row in VARIABLES}
    name, _, default = line.replace("**needed**", "none").partition("  default ")
    return defaults.get(name) == default


def comment(line: str) -> bool:
    """``/ecos status [<item>]``"""
    said, choices = _syntax(line)
    needed = {alternative for part in choices for alternative in part.split("|")}
    today = (_syntax(row.usage) for row in list_command_specs())
    return any(
        said <= known and all(needed & {*required_part.split("|")} for required_part in needs) for known, needs in today
    )


@cache
def _syntax(usage: str) -> tuple[set[str], set[str]]:
    """All parts of a command, each alternative by itself; and those that it needs."""
    optional = {alternative for part in re.findall(r"\[(.*?)\]", usage) for alternative in part.split("|")}
    needed = set(re.sub(r"\[.*?\]", "", usage).split())
    return {alternative for part in needed for alternative in part.split("|")} | optional, needed


def policy(line: str) -> bool:
    """``agents  repositories as``: a key, and those of its rows."""
    key, *fields = line.split()
    known = {"agents": AGENT_KEYS, "people": PROFILE_KEYS, "select": SELECT_KEYS, "agent_rules": RULE_KEYS}.get(key, ())
    return key in KEYS_BY_FILE_KIND[FileKind.SERVER] and {*fields} <= {*known}


def repofile(line: str) -> bool:
    return line in KEYS_BY_FILE_KIND[FileKind.OWNER] and line in KEYS_BY_FILE_KIND[FileKind.REPOSITORY]


def event(line: str) -> bool:
    return line in {EVENT_TYPE_PREFIX + name for name in list_event_types()}


def format_(line: str) -> bool:
    """``ledger schema 2, fold 7``. Stored formats may be newer; members of two releases need the same protocol."""
    today = {
        "ledger schema": schema.SCHEMA_VERSION,
        "fold": FOLD_VERSION,
        "rules": RULES_VERSION,
        "events store": store.RECORD_FORMAT_VERSION,
    }
    return all(
        number == PROTOCOL_VERSION if name == "mesh protocol" else int(number) <= today.get(name, 0)
        for name, _, number in (part.rpartition(" ") for part in line.split(", "))
    )


@dataclass(frozen=True, slots=True)
class Live:
    """A running bot with a dashboard. Its methods say whether it offers what a line of their kind names."""

    life: LiveSandbox
    replica: Running
    client: httpx2.AsyncClient
    agent: str

    async def route(self, line: str) -> bool:
        """``GET /events  ?after type; header Last-Event-ID``. Headers are left to the tests of their routes."""
        method, path = line.split()[:2]
        if method == "WEBSOCKET":
            return await self._upgrades(path)
        names = line.partition("?")[2].partition(";")[0].split()
        query = {name: VALUES.get(name, "1") for name in names}
        answer = await self.client.request(method, path, params=query)
        return answer.is_success if names else answer.status_code not in ABSENT

    async def _upgrades(self, path: str) -> bool:
        try:
            async with connect(f"ws{self.replica.url[4:]}{path}?token={self.agent}", proxy=None):
                return True
        except InvalidStatus:
            return False

    async def page(self, line: str) -> bool:
        """The path of a page, or the line about signing in."""
        if not line.startswith("/sign-in "):
            return line in {registered_page.path for registered_page in list_all_pages()}
        assert line.endswith("POST /sign-out; each page also with .json (/ as /index.json)")
        home = self.replica.dashboard
        async with httpx2.AsyncClient(trust_env=False, follow_redirects=True) as browser:
            there = await browser.get(f"{home}/sign-in", follow_redirects=False)
            page = await browser.get(f"{there.headers['location']}&as=anna")
            twins = [await browser.get(f"{home}/{name}.json") for name in ("index", "agents")]
            csrf = re.findall(r'name="csrf" value="([^"]*)"', page.text)[0]
            await browser.post(f"{home}/sign-out", data={"csrf": csrf})
            after = await browser.get(f"{home}/index.json")
        return all(response.is_success for response in twins) and after.status_code == 401

    async def mcp(self, line: str) -> bool:
        """``claim  item lasting token``"""
        name, *fields = line.split()
        listed = (await self._call("/mcp", "tools/list", self.agent))["result"]["tools"]
        inputs = {tool["name"]: tool["inputSchema"] for tool in listed}.get(name)
        return inputs is not None and {*inputs["required"]} <= {*fields} <= {*inputs["properties"]}

    async def rpc(self, line: str) -> bool:
        """``work.claim  item lasting token``. The wrong type of ``params`` keeps the method from running."""
        name, *fields = line.split()
        told = await self._call("/rpc", name, self.agent, params=[])
        if told["error"]["code"] == METHOD_NOT_FOUND:
            return False
        known, needed = _fields(OPERATIONS[name].params)
        return needed <= {*fields} <= known

    async def _call(self, path: str, method: str, token: str, **more: object) -> Any:
        headers = {"authorization": f"Bearer {token}", "accept": "application/json"}
        sent = {"jsonrpc": "2.0", "id": 1, "method": method, **more}
        return (await self.client.post(path, json=sent, headers=headers)).json()

    async def metric(self, line: str) -> bool:
        """``ecos_jobs``, or ``in a group also: ecos_group_term ecos_group_spare``."""
        where, _, names = line.rpartition(": ")
        text = _render_group_metrics() if where else (await self.client.get("/metrics")).text
        return {*names.split()} <= {*re.findall(r"(?m)^# TYPE (\S+)", text)}

    async def json(self, line: str) -> bool:
        """``ecos status --json: applied links``"""
        asked, _, names = line.partition(": ")
        return {*names.removeprefix("also ").split()} <= await self._reported(asked)

    async def _reported(self, asked: str) -> set[str]:
        """The fields of the JSON object that a command prints; none for a command that is not known here."""
        calm = DemoReport(NO_BOOKS, StateHash(""), (), 0, 0)
        match asked.replace("ITEM", "WAZAA#29").split()[1:]:
            case ["run", "--json"]:
                return _fields(RunnerEvent)[0]
            case ["scan", "--json"]:
                return await self._scan_fields()
            case ["demo", *_, "--poll"] as words:
                return {*json.loads((await run({}, *words, "--port", "0"))[1])}
            case ["status" | "why" | "doctor" | "run", *_] as words:
                return {*json.loads((await run(self.life.environment, *words))[1])}
            case ["demo", "--once", "--json"]:
                return {*json.loads(calm.as_json(0))}
            case ["demo", "--once", "--json", "--chaos", "SEED"]:
                wild = DemoReport(NO_BOOKS, StateHash(""), (), 0, 0, ChaosResult(1, 0, 0, ()))
                return {*json.loads(wild.as_json(0))}
            case ["demo", "--once", "--json", *more]:
                return OF_DEMOS.get(" ".join(more), set())
            case _:
                return read_recorded_fields(asked)

    async def _scan_fields(self) -> set[str]:
        """Scan a public repository into a folder of its own, and return the fields of the result."""
        environment = {
            "ECOS_GITHUB_API_URL": self.life.box.api_url,
            "ECOS_DATA_DIR": f"{self.life.settings().data_dir}-scan",
        }
        return {*json.loads((await run(environment, "scan", "gerivdb/WAZAA", "--json"))[1])}


def read_recorded_fields(asked: str) -> set[str]:
    """Return a command's JSON fields from ``surface/``, which its own test compares with a running bot."""
    recorded = (Path(__file__).parent / "surface/json.txt").read_text("utf-8")
    pattern = re.escape(asked).replace("ITEM", r"\w+#\d+")
    return {*re.findall(rf"(?m)^{pattern} \(exit \d\) (?:\[\])?\.(\w+)$", recorded)}


@asynccontextmanager
async def live(folder: Path) -> AsyncIterator[Live]:
    async with open_live_sandbox(folder) as life:
        app = life.world.store.app
        life.environment.update(
            ECOS_DASHBOARD_PORT=str(find_free_ports(1)[0]),
            ECOS_CLIENT_ID=app.client_id,
            ECOS_CLIENT_SECRET=app.client_secret,
        )
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            add = ("agent", "add", "ada", "--repositories", "gerivdb/WAZAA")
            (agent, *_) = re.findall(r"ecos_[0-9a-f]+", (await run(life.environment, *add))[1])
            signed = {"authorization": f"Bearer {agent}"}
            async with httpx2.AsyncClient(
                base_url=replica.url, headers=signed, trust_env=False, timeout=None
            ) as client:
                yield Live(life, replica, client, agent)


def _fields(params: type) -> tuple[set[str], set[str]]:
    """Return the names in JSON of all fields, and of those without a default."""
    fields = msgspec.inspect.type_info(params).fields
    return {field.encode_name for field in fields}, {field.encode_name for field in fields if field.required}


def story(line: str) -> bool:
    return line == "every key, act and expectation of docs/story.md" and bool(load_story(STORY))


def has_form(line: str) -> bool:
    """Whether the dashboard takes a form such as ``POST /actions/stop``."""
    return line.removeprefix("POST ") in FORM_HANDLERS


def has_profile_names(line: str) -> bool:
    """Whether profiles have a key, as in ``limits  slots``, or the names of a list, as in ``shipped: aider``."""
    topic, _, names = line.replace(": ", "  ").partition("  ")
    known = dict.fromkeys((*profile_keys.PARSERS_BY_KEY, "extends"), ()) | {
        "limits": profile_keys.LIMIT_NAMES,
        "placeholders": profile_keys.PLACEHOLDER_NAMES,
        "shipped": runner_profiles.load_profiles(runner_profiles._SHIPPED_PROFILES_FILE, {}),
        "the agent gets": re.findall(r"ECOS_\w+", inspect.getsource(RunnerParts.build_launch_job)),
    }
    return topic in known and {*names.split()} <= {*known[topic]}


def has_programs(line: str) -> bool:
    project = tomllib.loads((Path(__file__).parents[2] / "pyproject.toml").read_text("utf-8"))
    return {*line.split()} <= {*project["project"]["scripts"]}


def has_exit_codes(line: str) -> bool:
    return line == (
        f"{main.EXIT_OK} success, {main.EXIT_FAILED} failed or refused, {main.EXIT_USAGE_ERROR} usage or setting, "
        f"{main.EXIT_INTERNAL_ERROR} bug or log not writable, {main.EXIT_INTERRUPTED} Ctrl-C"
    )


def is_read_as_seal(line: str) -> bool:
    example = re.sub("DIGEST|MAC", "0a" * 10, line).replace("MILLISECONDS", "1772550300000")
    return find_seal(example) is not None


KINDS: dict[str, Callable[[str], bool]] = {
    "command": command,
    "variable": variable,
    "comment": comment,
    "policy": policy,
    "repofile": repofile,
    "event": event,
    "format": format_,
    "story": story,
    "form": has_form,
    "profile": has_profile_names,
    "program": has_programs,
    "exit": has_exit_codes,
    "marker": is_read_as_seal,
}


OF_A_BOT = ("route", "page", "mcp", "rpc", "metric", "json")


async def offered(line: str, bot: Live | None = None) -> bool:
    """Whether ecos offers today what ``line`` says. A line of an unknown kind is not offered."""
    kind, _, rest = line.partition(" ")
    if kind in OF_A_BOT:
        return bool(await getattr(bot, kind)(rest.strip()))
    return kind in KINDS and KINDS[kind](rest.strip())


CHANGED_DEFAULTS = {"variable ECOS_BUBBLEWRAP  default `no`": "variable ECOS_BUBBLEWRAP  default none"}
"""What a release offered, and what stands in its place. Each has its step in ``docs/upgrading.md``."""


@pytest.fixture
def lines() -> list[str]:
    """What the releases offered, a line for each thing."""
    lists = (OWN_DATA / "offered").glob("*.txt")
    released = {line for kept in lists for line in kept.read_text("utf-8").splitlines()}
    return sorted(CHANGED_DEFAULTS.get(line, line) for line in released)


@pytest.mark.slow
async def test_commands_settings_and_formats_of_earlier_releases_still_exist(lines: list[str]) -> None:
    asked = [line for line in lines if not line.startswith(OF_A_BOT)]

    assert asked
    assert [line for line in asked if not await offered(line)] == []


@pytest.mark.long
async def test_routes_tools_metrics_and_json_fields_of_earlier_releases_still_exist(
    lines: list[str], tmp_path: Path
) -> None:
    asked = [line for line in lines if line.startswith(OF_A_BOT)]

    assert asked
    async with live(tmp_path) as bot:
        assert [line for line in asked if not await offered(line, bot)] == []


@pytest.mark.long
async def test_json_from_split_to_merge_keeps_nested_fields_and_types_of_earlier_releases(tmp_path: Path) -> None:
    lists = (OWN_DATA / "offered/fields").glob("*.txt")
    released = {line for kept in lists for line in kept.read_text("utf-8").splitlines()}

    assert released
    assert sorted(released - await collect_fields(tmp_path)) == []


@pytest.mark.parametrize("commit", ["84d507c3", "ad2be073", "f2230186", "d32a672e"])
def test_nested_json_fields_in_the_surface_of_a_release_still_exist(commit: str) -> None:
    """Another test compares today's ``surface/`` with a running bot, but ``REWRITE=1`` would accept a lost field."""
    path = "tests/promises/surface/json.txt"
    released = read_released_file(commit, path).splitlines()

    assert released
    assert sorted({*released} - {*(ROOT / path).read_text("utf-8").splitlines()}) == []


NOT_OFFERED = """
dance    every morning
command  ecos dance
command  ecos version loudly
command  ecos status  ITEM --dance
command  ecos erase  --why
variable ECOS_PORT  default `1`
variable ECOS_DANCE  default none
comment  /ecos dance
comment  /ecos status [<item>] [<dance>]
comment  /ecos link [as <relation>]
route    GET /dance
route    GET /webhooks
route    GET /events  ?follow dance
route    WEBSOCKET /dance
page     /dance
mcp      dance
mcp      claim  item dance
mcp      claim  token
rpc      work.dance
rpc      work.claim  item dance
rpc      work.claim  token
event    ecos.danced
policy   dance
policy   agents  dance
repofile trust
metric   ecos_dances
metric   in a group also: ecos_group_term ecos_group_dances
json     ecos status --json: links dance
json     ecos why ITEM --json: dance
json     ecos demo --once --json --pbft: also dance
json     ecos dance --json: links
format   fold 1000
format   mesh protocol 0
story    every dance
form     POST /actions/dance
profile  dance
profile  limits  slots dances
profile  shipped: aider dancer
profile  the agent gets: ECOS_DANCE
program  ecos dance
exit     3 success
marker   <!-- ecos:by DANCE -->
policy   select  dance
json     ecos claim ITEM --json: ok dance
"""


@pytest.mark.long
async def test_compatibility_check_rejects_features_that_do_not_exist(tmp_path: Path) -> None:
    async with live(tmp_path) as bot:
        assert [line for line in NOT_OFFERED.splitlines() if await offered(line, bot)] == []
