"""A running ``ecos serve`` answers the terminal's read-only commands, with what they would print by themselves."""

import asyncio
import io
import re
import shutil
import subprocess
import sys
from contextlib import asynccontextmanager, redirect_stderr, redirect_stdout
from typing import NamedTuple
from unittest.mock import patch

import httpx2
import pytest

from bot.cli.client import forwarding
from bot.cli.client.local_bot import read_bot_address, read_terminal_token
from bot.cli.main import main
from tests.cli.living import open_live_sandbox
from tests.end_to_end.process import run_ecos_serve

pytestmark = [pytest.mark.anyio, pytest.mark.slow]

STORY = """
name: forwarding
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization}
  users:
    anna: {}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 3, by: anna, title: Guide, body: "## Sub-issues\\n- [ ] #4\\n- [ ] #5\\n- [ ] Proofread it"}
        - {number: 4, by: anna, title: "An index of all the words that a reader of the guide may wish to look up"}
        - {number: 5, by: anna, title: "Résumé [bold]", body: "Blocked by #4"}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "docs#3", body: hello}
expect: []
"""
COMMANDS = (
    *("status", "status docs#3", "status docs#5", "status docs#3 --json", "status --since 2020-01-01"),
    *("ready", "ready docs#3 --limit 1", "ready --json", "brief", "brief --all"),
    *("why docs#5", "why docs#5 --json", "graph docs#3", "graph", "plan docs#3", "plan docs#3 --all", "plan"),
)
_LINK_ID = re.compile(r"id=[\w-]+")


class Screen(io.StringIO):
    def __init__(self, is_terminal):
        super().__init__()
        self.isatty = lambda: is_terminal


class Answer(NamedTuple):
    code: int
    out: str
    err: str
    is_from_bot: bool


async def run(environment, line, *, on_terminal=False, may_forward=True):
    """Run a command in this process, and tell whether the bot answered it."""
    codes = []

    def forward(*arguments):
        codes.append(forwarding.forward_command(*arguments) if may_forward else None)
        return codes[-1]

    out, err = Screen(on_terminal), Screen(on_terminal)
    with patch("bot.cli.main.forward_command", forward), redirect_stdout(out), redirect_stderr(err):
        code = await asyncio.to_thread(main, line.split(), environment)
    return Answer(code, _LINK_ID.sub("", out.getvalue()), err.getvalue(), codes not in ([], [None]))


async def run_both_ways(environment, line, *, on_terminal=False):
    """Return the answers with and without forwarding, from a moment in which the bot has changed nothing."""
    while True:
        own = await run(environment, line, on_terminal=on_terminal, may_forward=False)
        forwarded = await run(environment, line, on_terminal=on_terminal)
        if own == await run(environment, line, on_terminal=on_terminal, may_forward=False):
            return forwarded, own


@asynccontextmanager
async def serve(folder):
    """Yield the terminal's variables beside a bot in another process, which has read the story."""
    policy = folder / "ecosystem.yml"
    policy.write_text('owners: [octo]\nmaster_issues: ["octo/docs#3"]\n')
    async with (
        open_live_sandbox(folder, story=STORY) as sandbox,
        run_ecos_serve(sandbox.environment | {"ECOS_ECOSYSTEM": str(policy)}),
    ):
        environment = {name: sandbox.environment[name] for name in ("ECOS_DATA_DIR", "ECOS_GITHUB_API_URL")}
        while True:
            status = (await run(environment, "status", may_forward=False)).out
            if sandbox.comments() and "1 of 1" in status and "  waits " not in status:
                break
            await asyncio.sleep(0.1)
        yield environment


@pytest.fixture(autouse=True)
def narrow_screen_on_slow_machine(monkeypatch):
    for name in ("TIMEOUT_SECONDS", "PLAN_TIMEOUT_SECONDS"):
        monkeypatch.setattr(forwarding, name, 600)
    for name, value in {"TERM": "xterm", "COLUMNS": "61", "LINES": "30"}.items():
        monkeypatch.setenv(name, value)
    for name in ("NO_COLOR", "FORCE_COLOR", "COLORTERM"):
        monkeypatch.delenv(name, raising=False)


async def test_bot_prints_what_the_command_prints_by_itself(tmp_path):
    async with serve(tmp_path) as environment:
        for line in COMMANDS:
            for on_terminal in (False, True):
                forwarded, own = await run_both_ways(environment, line, on_terminal=on_terminal)

                assert forwarded == own._replace(is_from_bot=True), line
                assert forwarded.out, line
        assert "\x1b[" in (await run(environment, "ready", on_terminal=True)).out


async def test_command_keeps_its_own_folder_errors_and_help(tmp_path, monkeypatch):
    checkout = tmp_path / "checkout"
    subprocess.run(["git", "init", "--quiet", checkout], check=True)  # noqa: ASYNC221
    (checkout / ".git/config").write_text('[remote "origin"]\nurl = https://github.com/octo/docs\n')
    async with serve(tmp_path) as environment:
        monkeypatch.chdir(checkout)

        for short, whole in (("why 5", "docs#5"), ("plan 3", "docs#3")):
            forwarded, own = await run_both_ways(environment, short)
            assert forwarded == own._replace(is_from_bot=True)
            assert whole in forwarded.out
        assert (await run(environment, "graph docs#3 --out plan.svg")).code == 0
        assert (checkout / "plan.svg").exists()
        for line in ("status nowhere#1", "status --no-such-option", "status --help", "status --at 2999-01-01"):
            answer, own = await run_both_ways(environment, line)
            assert answer == own, line
            assert answer.out or answer.err, line


async def test_forwarded_command_loads_neither_the_state_nor_templates(tmp_path):
    async with serve(tmp_path) as environment:
        await run(environment, "status docs#3")  # A slow machine's bot may take too long for its first answer.
        command = [sys.executable, "-X", "importtime", "-m", "bot", "status", "docs#3"]
        result = await asyncio.to_thread(subprocess.run, command, capture_output=True, text=True, env=environment)

    modules = {line.rpartition("|")[2].strip() for line in result.stderr.splitlines()}
    assert "Guide" in result.stdout
    assert "http.client" in modules
    assert modules & {"bot.state.model", "apsw", "asyncio", "click", "jinja2", "msgspec", "rich", "structlog"} == set()


@pytest.mark.guard
async def test_bot_runs_only_reading_commands_of_its_own_operator(tmp_path):
    async with serve(tmp_path) as environment, httpx2.AsyncClient(trust_env=False, timeout=None) as client:
        copy = shutil.copytree(environment["ECOS_DATA_DIR"], tmp_path / "copy", ignore=shutil.ignore_patterns("*.sock"))
        url = f"{read_bot_address(environment)}/terminal"
        operator = {"authorization": f"Bearer {read_terminal_token(environment)}"}
        reading = forwarding._build_request(["status"], environment)

        assert (await client.post(url, json=reading, headers=operator)).json()["exit_code"] == 0
        assert (await client.post(url, json=reading)).status_code == 401
        assert (await client.post(url, json=reading | {"words": ["token", "list"]}, headers=operator)).json() == {}
        as_agent = await run(environment | {"ECOS_TOKEN": "ecos_unknown"}, "ready")
        assert (as_agent.code, as_agent.out) == (2, "")
        assert not (await run(environment | {"ECOS_DATA_DIR": str(copy)}, "status")).is_from_bot
