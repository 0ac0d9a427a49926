"""Agent instances and long-polling calls against a running bot, over the CLI, ``/rpc`` and MCP by HTTP."""

import asyncio
from pathlib import Path
from typing import Any

import httpx2
import pytest

from bot.app.lifecycle import Running
from bot.cli.client.worktree import derive_worktree_name
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos, wait_until

pytestmark = pytest.mark.anyio


async def call(bot: Running, path: str, token: str, tool: str, **arguments: Any) -> Any:
    named = {"method": "tools/call", "params": {"name": tool, "arguments": arguments}}
    sent = named if path == "mcp" else {"method": f"work.{tool}", "params": arguments}
    headers = {"authorization": f"Bearer {token}", "accept": "application/json"}
    async with httpx2.AsyncClient(headers=headers, timeout=None, trust_env=False) as web:
        answer = await web.post(f"{bot.url}/{path}", json={"jsonrpc": "2.0", "id": 1, **sent})
    result = answer.json().get("result") or answer.json()["error"]
    return result.get("structuredContent", result)


@pytest.mark.long
@pytest.mark.parametrize("path", ["rpc", "mcp"])
async def test_agent_long_poll_ends_on_new_work_disconnect_revocation_or_shutdown(tmp_path: Path, path: str) -> None:
    async def waiting(secret: str) -> asyncio.Task[Any]:
        task = asyncio.create_task(call(bot, path, secret, "next", wait=600))
        await wait_until(lambda: bool(turns) or task.done())
        return task

    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as bot:
            await wait_until_bot_idle(life, bot)
            add = ("agent", "add", "a")
            token = (await ecos(life.environment, *add, "--repositories=FLUENCE"))[1].strip()
            turns = bot.bot.claims.backlog.waiting_calls._notifiers
            first = await call(bot, path, f"{token}.left", "next")
            while (await call(bot, path, f"{token}.rest", "next"))["ok"]:
                pass
            assert "no name" in (await call(bot, "rpc", f"{token}.a/b", "inbox"))["message"]
            right = {**life.environment, "ECOS_TOKEN": f"{token}.right"}
            assert "no claims" in (await ecos(right, "inbox"))[1]
            late = await ecos({**right, "ECOS_REQUEST_DEADLINE": "2"}, "next", "--wait", "3")
            assert "Nothing is ready" in late[1]

            (await waiting(f"{token}.gone")).cancel()
            await wait_until(lambda: not turns)
            served = await waiting(f"{token}.right")
            await ecos(life.environment, "release", first["item"])
            assert (await served)["instance"] == "right"

            revoked = await waiting(token)
            await ecos(life.environment, "token", "revoke", "a")
            assert "revoked" in (await revoked)["message"]
            stopped = await waiting((await ecos(life.environment, *add))[1].strip())
        assert "ecos stops" in (await stopped)["message"]


def test_agent_instance_name_is_derived_from_the_linked_git_worktree(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "api/.git").mkdir(parents=True)
    folders = {
        "api/left": "../.git/worktrees/left",
        "api/left/vendor": "../../.git/worktrees/left/modules/vendor",
        "other": f"{tmp_path}/web/.git/worktrees/left",
    }
    for folder, target in folders.items():
        (tmp_path / folder).mkdir()
        (tmp_path / folder / ".git").write_text(f"gitdir: {target}\n", "utf-8")
    names = []
    for folder in ("api", *folders):
        monkeypatch.chdir(tmp_path / folder)
        names.append(derive_worktree_name())

    main, left, submodule, other = names
    assert (main, left[:5], submodule) == ("", "left-", left)
    assert other not in ("", left)
