"""Every command has ``--json``, and then prints one document and nothing else."""

import json
from collections.abc import Iterator
from pathlib import Path

import click
import pytest

from bot import __version__
from bot.basics.vocabulary import UserId
from bot.cli import group
from bot.cli.client.ledger import LedgerView
from bot.log.memory import MemoryHistory
from bot.record.observed import AppIdentitySeen
from bot.state.model import State
from tests.cli.conftest import Ecos
from tests.cli.harness import corrupt_ledger_with_sql

UNKNOWN = {"item": "gerivdb/WAZAA#999", "title": None, "status": None}
WITHOUT_JSON = {
    **dict.fromkeys(("serve", "up", "executor", "worker", "sandbox"), "runs until it is stopped"),
    "run tests": "asks a person; its result is a file",
    "orchestrate": "runs until it is stopped; `group status` has the result of --add and --remove",
    "mcp": "its output is a protocol",
    "completion": "prints a script",
    "help": "prints text for people",
}


@pytest.fixture(autouse=True)
def own_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def without_json(context: click.Context) -> Iterator[str]:
    command = context.command
    if isinstance(command, click.Group):
        for name in command.list_commands(context):
            inner = command.get_command(context, name)
            assert inner is not None
            yield from without_json(click.Context(inner, context, name))
    elif not any("--json" in parameter.opts for parameter in command.params):
        yield context.command_path.removeprefix("ecos ")


@pytest.mark.slow
def test_every_command_has_json_option_unless_listed_as_exception() -> None:
    lacking = {*without_json(click.Context(group.ecos, info_name="ecos", **group.ecos.context_settings))}

    assert lacking == WITHOUT_JSON.keys()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "code", "fields"),
    [
        ("version", 0, {"ecos": __version__}),
        ("doctor", 1, {"passed": False}),
        ("log verify", 0, {"damage": None}),
        ("log export --to log", 0, {"file": "log"}),
        ("backup copy", 0, {"file": "copy", "damage": None}),
        ("rebuild --check", 0, {"passed": True, "same_state": True}),
        ("graph WAZAA#29 --out picture", 0, {"item": "gerivdb/WAZAA#29", "file": "picture"}),
        ("graph WAZAA#999", 0, {"links": [], "items": [UNKNOWN]}),
        ("status WAZAA#999", 0, {"seen": None}),
        ("erase WAZAA#999", 0, {"texts": 0, "sessions": []}),
        ("group init a=127.0.0.1:7000 --folder g", 0, {"files": {"a": "g/a.yml"}}),
        ("receive --event star --payload empty --dry-run", 0, {"decided": None}),
        ("simulate --seed 1 --minutes 0.1 --above gossip", 0, {"passed": True, "violations": []}),
    ],
)
def test_json_option_prints_single_document_with_expected_fields(
    ecos: Ecos, command: str, code: int, fields: dict[str, object]
) -> None:
    Path("empty").write_text("{}", "utf-8")

    output = ecos(*command.split(), "--json")

    document = json.loads(output.out)
    assert (output.code, {name: document[name] for name in fields}) == (code, fields)


@pytest.mark.parametrize(
    ("command", "code"),
    [
        ("why WAZAA#999", 1),
        ("graph nonsense", 1),
        ("erase WAZAA#29", 1),
        ("group remove a", 1),
        ("check nonsense", 2),
        ("backup .", 2),
        ("log verify --export missing", 2),
    ],
)
def test_error_with_json_option_leaves_stdout_empty(ecos: Ecos, command: str, code: int) -> None:
    output = ecos(*command.split(), "--json")

    assert (output.code, output.out) == (code, "")
    assert output.err


def test_graph_json_contains_items_and_links(ecos: Ecos) -> None:
    graph = json.loads(ecos("graph", "WAZAA#29", "--json").out)

    (link,) = graph["links"]
    assert link["relation"] == "depends-on"
    assert {node["item"] for node in graph["items"]} == {link["source"], link["target"]}


@pytest.mark.parametrize("command", ["log verify", "backup copy"])
def test_verify_and_backup_report_ledger_damage_as_json(ecos: Ecos, folder: Path, command: str) -> None:
    corrupt_ledger_with_sql(folder, "UPDATE entries SET payload = CAST('{}' AS BLOB) WHERE idx = 3")

    output = ecos(*command.split(), "--json")

    document = json.loads(output.out)
    assert (output.code, document["intact"], document["damage"]["entry"]) == (1, 2, 3)


def test_doctor_json_redacts_secrets(ecos: Ecos) -> None:
    secret = "correct-horse-battery"

    output = ecos("doctor", "--json", ECOS_WEBHOOK_SECRET=secret, ECOS_DATA_DIR=secret)

    assert json.loads(output.out)["findings"]
    assert secret not in output.out


@pytest.mark.parametrize(
    ("host", "api_url", "pages"),
    [
        ("github.com", "https://api.github.com", "https://github.com"),
        ("git.example.org", "http://git.example.org/api/v3", "http://git.example.org"),
        ("git.example.org", "http://127.0.0.1:8030/api", "https://git.example.org"),
        ("localhost:8443", "https://localhost:8443/api", "https://localhost:8443"),
        ("127.0.0.1:8030", "", "http://127.0.0.1:8030"),
    ],
)
def test_web_links_use_the_api_url_scheme_when_on_the_same_host(host: str, api_url: str, pages: str) -> None:
    state = State(app=AppIdentitySeen("ecos", UserId(1), host))

    assert LedgerView(MemoryHistory(), state, api_url).build_audience().pages == pages
