"""The names that users and other programs see, compared with the files in ``surface/``, so that a change is seen.

``REWRITE=1`` writes the files. No line may vanish from ``stored.txt`` or ``files.txt``, since data folders have it.
The fields of the log are in ``tests/record/golden``, and the formats of events in ``tests/messaging/golden``.
"""

import inspect
import json
import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import click
import pytest
from prometheus_client import CollectorRegistry, generate_latest

from bot.app.operations import OPERATIONS
from bot.basics.vocabulary import Language
from bot.cli.group import ecos
from bot.cluster import frame
from bot.cluster.etcd import layout
from bot.cluster.group.reports import Report
from bot.cluster.group.status import GroupMetricsCollector, GroupStatus
from bot.cluster.untrusted.status import DroppedMessagesCollector
from bot.commands.catalogue import list_command_specs
from bot.consensus.gossip import messages as gossip
from bot.consensus.pbft import messages as pbft
from bot.consensus.pbft import storage as pbft_storage
from bot.consensus.raft import messages as raft
from bot.consensus.raft.entry import RaftSnapshot
from bot.crews import answers, port, settings, tape
from bot.github.port import Call, GitHubAnswer
from bot.lab.sandbox import journal
from bot.lab.sandbox.acts import ACT_TYPES
from bot.lab.sandbox.faults import FaultSchedule
from bot.lab.simulation.options import Options
from bot.log.history import Vote
from bot.messaging.bus import queue
from bot.messaging.events.record import EventRecord
from bot.messaging.jobs import board, crews, pages
from bot.record.clients import ApiTokenGrant
from bot.record.group import GroupMemberSeat
from bot.record.kind import CLASS_BY_KIND
from bot.record.leaving import LeaveThreadRequested
from bot.state import snapshot, tables
from tests.promises.shapes import describe_type
from tests.promises.visit import BotProbe, start_probed_bot

GOLDEN = Path(__file__).parent / "surface"
SENT: dict[str, Any] = {
    "crew answer matching": answers.Matching,
    "crew answer review": answers.Review,
    "crew job": port.CrewRequest,
    "crew model": settings.ModelSettings,
    "crew tape": tape.ModelAnswer,
    "etcd founded": layout.FoundingRecord,
    "etcd position": layout.Position,
    "etcd row": layout.EtcdEntry,
    "event store": EventRecord,
    "gossip": gossip.Message,
    "group proposal": frame._WireProposal,
    "group report": Report,
    "group seat": GroupMemberSeat,
    "group status": GroupStatus,
    "job crew output": crews._CrewProgress,
    "job page answer": GitHubAnswer,
    "job page call": Call,
    "job page order": pages._PageRequest,
    "job queue": queue.QueuedJob,
    "job take": board.Take,
    "ledger vote": Vote,
    "operator leave": LeaveThreadRequested,
    "pbft message": pbft.Message,
    "pbft statement": pbft.Statement,
    "pbft stored": pbft_storage.Hard | pbft_storage.Promise | pbft_storage.Done,
    "raft": raft.RaftMessage,
    "raft checkpoint": RaftSnapshot,
    "sandbox faults": FaultSchedule,
    "sandbox journal": journal.Entry,
    "simulation options": Options,
    "tokens file": ApiTokenGrant,
}
"""The types whose fields are stored, or sent to another process."""
WRONG_PARAMS = -32602


def compare(**files: Iterable[str]) -> None:
    changes = []
    for name, lines in files.items():
        file, today = GOLDEN / f"{name}.txt", {line.rstrip() for line in lines}
        if os.environ.get("REWRITE"):
            file.write_text("".join(f"{line}\n" for line in sorted(today)), "utf-8")
        recorded = {*file.read_text("utf-8").splitlines()}
        changes += [f"{file.name} vanished: {line}" for line in sorted(recorded - today)]
        changes += [f"{file.name} new: {line}" for line in sorted(today - recorded)]
    if changes:
        pytest.fail("\n".join(["If this is meant, run with REWRITE=1.", *changes]), pytrace=False)


def spelled(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, sort_keys=True, default=str)


def command_lines(context: click.Context) -> Iterator[str]:
    command, path = context.command, context.command_path
    yield f"{path}: usage {' '.join(command.collect_usage_pieces(context))}"
    for name in ("help", "short_help", "epilog", "hidden", "deprecated"):
        if value := getattr(command, name):
            yield f"{path}: {name} {spelled(inspect.cleandoc(str(value)))}"
    for parameter in command.params:
        yield from (f"{path} {line}" for line in parameter_lines(parameter, context))
    if isinstance(command, click.Group):
        for name in command.list_commands(context):
            inner = command.get_command(context, name)
            assert inner is not None
            yield from command_lines(click.Context(inner, context, name))


def parameter_lines(parameter: click.Parameter, context: click.Context) -> Iterator[str]:
    facts, metavar = parameter.to_info_dict(), parameter.make_metavar(context)
    is_option = isinstance(parameter, click.Option)
    name = "/".join((*parameter.opts, *parameter.secondary_opts)) if is_option else metavar
    yield f"{name}: {'flag' if facts.get('is_flag') else f'takes {metavar}'}"
    kind = {key: value for key, value in facts["type"].items() if key != "param_type"}
    yield f"{name}: type {spelled(kind)}"
    for key in ("help", "required", "multiple", "hidden", "envvar", "prompt", "count"):
        if facts.get(key):
            yield f"{name}: {key} {spelled(facts[key])}"
    if facts["nargs"] != 1:
        yield f"{name}: nargs {facts['nargs']}"
    if (default := facts["default"]) is not None and default is not False:
        yield f"{name}: default {'computed' if callable(default) else spelled(default)}"
    if getattr(parameter, "show_default", None):
        yield f"{name}: shows its default"


@pytest.mark.slow
def test_cli_commands_and_options_match_golden_file() -> None:
    context = click.Context(ecos, info_name="ecos", terminal_width=100, **ecos.context_settings)
    listing = click.unstyle(ecos.get_help(context)).splitlines()

    compare(terminal=[*command_lines(context), *(f"ecos --help: {' '.join(line.split())}" for line in listing)])


def comment_lines() -> Iterator[str]:
    for row in list_command_specs():
        facts = [
            f"usage {row.usage}",
            f"needs {row.permission.name.lower()}",
            f"group {row.group.value}",
            "acts" if row.acting else "only answers",
            *(f"place {place.value}" for place in row.places),
            *(f"alias {alias}" for alias in (*row.aliases, *row.french_names)),
            *(f"example {spelled(example)}" for example in (*row.examples, *row.natural)),
            *(f"help {code.value} {row.render_help(code)} {row.render_permission_note(code)}" for code in Language),
        ]
        yield from (f"/ecos {row.name}: {fact}" for fact in facts)


def test_slash_commands_match_golden_file() -> None:
    compare(comments=comment_lines())


@pytest.mark.slow
def test_stored_data_schemas_match_golden_file() -> None:
    """Of the log, only the choices: its golden files have one value of each."""
    lines = describe_type("snapshot", snapshot._VersionedState)
    for table in tables.FEATURE_TABLES.rows:
        lines += describe_type(f"table {table.name} key", table.key)
        lines += describe_type(f"table {table.name} value", table.value)
    for kind, noun in CLASS_BY_KIND.items():
        lines += [f"log {kind}", *(x for x in describe_type(f"log {kind}", noun) if " one of " in x)]

    compare(stored=lines)


def test_wire_message_schemas_match_golden_file() -> None:
    acts = {f"sandbox act {name}": act for name, act in ACT_TYPES.items()}

    compare(sent=(line for name, hint in (SENT | acts).items() for line in describe_type(name, hint)))


@pytest.mark.slow
def test_rpc_params_and_results_match_golden_file() -> None:
    lines = []
    for name, method in OPERATIONS.items():
        lines += describe_type(f"{name} params", method.params, defaults=True)
        lines += describe_type(f"{name} result", method.result)
        lines += [
            f"{name} is {flag}"
            for flag, is_set in (("repeatable", method.is_repeatable), ("local", method.local))
            if is_set
        ]

    compare(rpc=lines)


async def tool_lines(bot: BotProbe) -> list[str]:
    async with bot.mcp() as session:
        server, listed = await session.initialize(), await session.list_tools()
    lines = [f"server {server.server_info.name}: {server.instructions}"]
    for tool in listed.tools:
        facts = tool.model_dump(mode="json", by_alias=True, exclude_none=True, exclude={"name"})
        arguments = facts["inputSchema"].pop("properties")
        lines += [f"{tool.name}: {key} {spelled(value)}" for key, value in facts.items()]
        lines += [f"{tool.name} {key}: {spelled(value)}" for key, value in arguments.items()]
    return lines


async def right_lines(bot: BotProbe) -> list[str]:
    """``params`` of the wrong type keep a method from running. They are checked after the right."""
    lines = []
    for name in OPERATIONS:
        for holder in ("terminal", "agent", "worker", "reader"):
            error = (await bot.rpc(holder, name, []))["error"]
            refusal = f"{error['code']} {error['message']}"
            lines += [f"{name} {holder}: {'allowed' if error['code'] == WRONG_PARAMS else refusal}"]
    return lines


def render_group_metrics() -> str:
    """Return the Prometheus text of the metrics that only a member of a group exports."""
    status = GroupStatus("group", "pbft", "a", "a", 1, True, 1, True, None, ())
    registry = CollectorRegistry()
    registry.register(GroupMetricsCollector(lambda: status))
    registry.register(DroppedMessagesCollector(dict))
    return generate_latest(registry).decode()


def metric_lines(text: str) -> Iterator[str]:
    yield from re.findall(r"(?m)^# (?:TYPE|HELP) (ecos_.*)", text)
    for name, labels in re.findall(r"(?m)^(ecos_\w+)\{(.*)\}", text):
        yield from (f"{name} label {label}" for label in re.findall(r'(\w+)="', labels))


@pytest.mark.long
@pytest.mark.anyio
async def test_mcp_tools_rights_json_metrics_and_files_of_running_bot_match_golden_files(tmp_path: Path) -> None:
    async with start_probed_bot(tmp_path) as bot:
        tools, rights = await tool_lines(bot), await right_lines(bot)
        await bot.use_tools()
        await bot.use_terminal()
        await bot.use_routes()
        await bot.use_dashboard()
        metrics = (await bot.client.get("/metrics")).text + render_group_metrics()

    compare(mcp=tools, rights=rights, json=bot.lines, metrics=metric_lines(metrics), files=bot.describe_data_files())
