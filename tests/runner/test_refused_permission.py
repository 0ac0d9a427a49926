"""What a person reads after an agent was refused a permission. A script prints the events of Claude Code."""

import json

import httpx2
import pytest

from bot.lab.demo.run import Variant
from bot.lab.runs.lab import USER, shop
from tests.runner.machine import open_machine

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

ITEM = "shop/api#1"
_DENIAL = {"tool_name": "Write", "tool_use_id": "1", "tool_input": {"file_path": "%s/.vscode/<b>@ada.json"}}
_RESULT = {"type": "result", "result": "It is protected.", "total_cost_usd": 0.25, "permission_denials": [_DENIAL]}
REFUSED = f"printf '{json.dumps(_RESULT)}\\n' \"$PWD\""


@pytest.fixture
async def machine(tmp_path):
    async with open_machine(tmp_path, shop("api"), Variant(dashboard=True)) as opened:
        opened.lab.open("api", "Set up the editor")
        opened.configure(output="claude")
        yield opened


async def read_command(lab, *arguments):
    async with lab.command(*arguments) as running:
        _, output = await running
    return " ".join(output.split())


async def read_dashboard(lab, path):
    home = lab.stage.run.dashboard
    async with httpx2.AsyncClient(trust_env=False, follow_redirects=True, timeout=None) as http:
        github = await http.get(f"{home}/sign-in", follow_redirects=False)
        await http.get(f"{github.headers['location']}&as={USER}")
        return (await http.get(f"{home}{path}")).raise_for_status().text


async def test_refusal_without_a_change_costs_one_attempt_and_each_view_names_it_with_the_way_out(machine):
    lab = machine.lab

    assert await machine.run_once(REFUSED, attempts=3) == ["asked"]

    views = {
        "comment": "\n".join(lab.comments(ITEM)),
        "why": await read_command(lab, "why", ITEM),
        "brief": await read_command(lab, "brief"),
        "dashboard": await read_dashboard(lab, "/"),
    }
    for name, text in views.items():
        assert all(words in text for words in ("refused a permission", "Write ./.vscode/", "arguments")), name
    assert "bypassPermissions" in views["comment"]
    assert "<b>@ada" not in views["dashboard"]


async def test_pull_request_names_the_part_that_was_refused(machine):
    assert await machine.run_once(f"echo ok > table.txt; {REFUSED}") == ["pull-request"]

    (pull,) = machine.lab.pulls()[ITEM]
    assert "The agent was refused a permission, so the work may be incomplete." in pull.body
    assert "Refused: `Write ./.vscode/" in pull.body
