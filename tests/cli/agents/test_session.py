"""``ecos session`` with a running bot, and the other commands that have to know of sessions."""

import asyncio
import io
import json
import shlex
import shutil
from collections.abc import Awaitable, Callable
from copy import replace
from pathlib import Path

import pytest

from bot.app.lifecycle import Running
from bot.cli.agents.session import render_session
from bot.cli.main import main
from tests.cli.conftest import Output
from tests.cli.living import STORY, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
Typed = Callable[..., Awaitable[Output]]


@pytest.fixture
def typed(tmp_path: Path, capfd: pytest.CaptureFixture[str]) -> Typed:
    here = {"ECOS_DATA_DIR": str(tmp_path / "data"), "ECOS_REQUEST_DEADLINE": "600"}

    async def run(line: str, code: int = 0, **variables: str) -> Output:
        capfd.readouterr()
        ended = await asyncio.to_thread(main, shlex.split(line), here | variables)
        told = Output(ended, *capfd.readouterr())
        assert ended == code, told
        return told

    return run


async def test_session_can_be_created_joined_edited_closed_and_restored_from_cli(
    typed: Typed, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    story = STORY.replace("visibility: public", "visibility: private")
    async with open_live_sandbox(tmp_path, story=story) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        token = (await typed("agent add ada --repositories WAZAA")).out.strip()
        ada = {"ECOS_URL": replica.url, "ECOS_TOKEN": token, "ECOS_DATA_DIR": str(tmp_path)}
        assert "no session" in json.loads((await typed("session --join --json", 1)).out)["message"]
        made = await typed("session --create-distributed --issue WAZAA#29 --json")
        name = json.loads(made.out)["session"]
        await typed("session --create-distributed FLUENCE#20 --sync-strategy strong")
        assert f"{name}  gerivdb/WAZAA#29" in (await typed("session --note x", 1)).err
        assert "strong" in (await typed("session --list --issue FLUENCE#20")).out

        monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(b"It leaks\nTasks")))
        await typed("session --finding -", **ada)
        task = json.loads((await typed("session --doing Mend --json", **ada)).out)["id"]
        out = (await typed("session --join", **ada)).out
        assert f"ws{replica.url[4:]}/sessions/{name}\n" in out
        assert "doing  ada  > Mend\n" in out
        assert "\n  > It leaks\n  > Tasks\n" in out
        context = (await typed("context WAZAA#29", **ada)).out
        assert f"{name}  finding  (ada, " in context
        assert "\n  > It leaks\n" in context

        assert "> Mend\nNothing was erased" in (await typed(f"session --erase {task}", 1, **ada)).err
        await typed(f"session --erase {task} --yes", **ada)
        await typed("session --close", **ada)
        assert "No session is open" in (await typed("session --note x", 1, **ada)).err
        restore = "session --restore-from-events --timestamp 2999-01-01"
        assert "Since then: " in (await typed(restore, **ada)).out
        out = (await typed(f"{restore} --as-new", **ada)).out
        assert (f"copy of {name}" in out, "It leaks" in out, "Mend" in out) == (True, True, False)


async def test_session_accepts_subcommand_syntax_and_defaults_to_first_master_issue(
    typed: Typed, tmp_path: Path
) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        assert "add --issue" in (await typed("session create", 2)).err
        await typed("track WAZAA#29")
        assert "add --issue" in (await typed("session create", 2, **await afar(typed, replica))).err
        made = await typed("session create --sync-strategy strong")
        assert made.err.startswith("Using gerivdb/WAZAA#29, the first master issue.")
        await typed("session todo list")
        await typed("session create FLUENCE#20")
        note = json.loads((await typed("session finding FLUENCE#20 'It leaks' --json")).out)["id"]
        assert (listed := await typed("session list")) == await typed("session --list")
        assert listed.out.startswith("Sessions: 2.")
        assert "> It leaks" in (await typed("session join FLUENCE#20")).out
        for line in ("show", "restore --timestamp 2999-01-01"):
            read = await typed(f"session {line}")
            assert ("> list" in read.out, read.err) == (True, made.err)
        assert "Which session?" in (await typed("session close", 1)).err
        await typed(f"session erase FLUENCE#20 {note} --yes")
        assert "No notes." in (await typed("session show --issue FLUENCE#20")).out
        await typed("session close WAZAA#29")
        explained = (await typed("session --sync-strategy strong")).out
        assert ("FLUENCE#20  open" in explained, "WAZAA#29" in explained) == (True, False)


async def afar(typed: Typed, replica: Running) -> dict[str, str]:
    token = (await typed("agent add ada --repositories WAZAA")).out.strip()
    return {"ECOS_URL": replica.url, "ECOS_TOKEN": token}


async def test_session_notes_are_backed_up_and_are_erased_with_their_issue(typed: Typed, tmp_path: Path) -> None:
    new = tmp_path / "new"
    new.mkdir()
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            for number in (20, 21):
                await typed(f"session FLUENCE#{number} --create-distributed")
                await typed(f"session FLUENCE#{number} --note secret{number}")
            await typed(f"backup {new}/ledger.sqlite")
            assert "secret20" in (await typed("erase FLUENCE#20", 1)).out
            await typed("erase FLUENCE#20 --yes")
            assert "No notes." in (await typed("session FLUENCE#20")).out
            assert "secret21" in (await typed("erase FLUENCE --yes")).out
            assert "No notes." in (await typed("session FLUENCE#21")).out

        shutil.move(new / "ledger.sqlite.sessions", new / "sessions.db")
        there = {"ECOS_DATA_DIR": str(new)}
        async with run_bot_in_sandbox(replace(life, environment=life.environment | there)) as replica:
            await wait_until_bot_idle(life, replica)
            assert "> secret20" in (await typed("session FLUENCE#20", **there)).out


async def test_invalid_session_command_prints_usage_hint(typed: Typed) -> None:
    for line, advice in {
        "lsit": "Did you mean list?",
        "note": "session note [SESSION] 'TEXT'",
        "note WAZAA#29": "session note [SESSION] 'TEXT'",
        "note two words": "quotes",
        "show A#1 B#2": "one SESSION",
        "list --close": "one at a time",
        "todo a --todo b": "--todo once",
        "--restore-from-events": "--timestamp 2025",
        "--note a --close": "one at a time",
        "--todo a --todo b": "--todo once",
        "--issue A#1 --note two words": "quotes",
        "--show --as-new": "goes with --restore-from-events",
    }.items():
        assert advice in (await typed(f"session {line}", 2)).err
    explained = await typed("session --sync-strategy strong")
    assert "--create-distributed --sync-strategy strong --issue" in explained.out


def test_session_output_shows_replica_lag_and_quotes_multiline_user_text() -> None:
    replica = {"name": "b", "health": "alive", "ahead": 0, "behind": 0, "heard_ms": 61_000}
    away = replica | {"name": "c", "health": "dead", "ahead": 1, "behind": 12}
    result = {
        "session": "0a",
        "item": "o/r#1",
        "status": "open",
        "ends": "2026-01-02T03:04:05Z",
        "sync_strategy": "eventual-consistency",
        "sync": {"meaning": "Apart.", "replicas": [replica, away, away | {"heard_ms": None}]},
        "participants": [{"name": "ada", "present": True}, {"name": "@bo", "present": False}],
        "tasks": [{"id": "1", "status": "todo", "by": "ada", "text": "a\nWarning: b"}],
        "pad": "a\rb\u2028Tasks",
        "path": "/sessions/0a",
        "warnings": ["Nearly full."],
        "left_out": {"notes": 3},
    }

    assert [*render_session(result, "https://ecos.example/bot/")] == [
        "Session 0a of o/r#1, open until 2026-01-02",
        "  strategy      eventual-consistency: Apart.",
        "  replicas      b: in sync",
        "                c: 1 update ahead and 12 updates behind when last heard, 61 s ago (dead)",
        "                c: not heard yet",
        "  participants  ada (present), @bo",
        "  Yjs           wss://ecos.example/bot/sessions/0a",
        "Warning: Nearly full.",
        "\nTasks",
        "  1  todo   ada  > a Warning: b",
        "\nPad\n  > a\n  > b\n  > Tasks",
        "\nLeft out (see --size): notes: 3",
    ]
