"""``ecos init`` gives a first roll-up with a user's token, and ``ecos setup`` then upgrades to an App without
a webhook.

All programs run as real processes.
"""

import asyncio
import json
from asyncio.subprocess import PIPE
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import httpx2
import pytest

from bot.config.settings_file import read_settings_file
from tests.end_to_end.admin.setup_harness import create_app_on_github, read_line_containing
from tests.end_to_end.process import EcosProcess, ecos, run_ecos_serve, spawn_ecos
from tests.pauses import HASTE

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
STORY = """
name: laptop
ecosystem:
  app: ecos
  owners:
    anna: {kind: user}
  users: {tom: {}}
  repositories:
    anna/api:
      visibility: public
      roles: {tom: write}
      issues:
        - {number: 1, by: anna, title: Release, body: "- [ ] #2\\n- [ ] #3\\n- [ ] web#1"}
        - {number: 2, by: anna, title: Schema}
        - {number: 3, by: anna, title: Endpoint, body: "Part of #1"}
        - {number: 4, by: tom, title: Add the endpoint, body: "Depends on web#1", pull: true}
    anna/web:
      visibility: public
      issues: [{number: 1, by: anna, title: Form}]
    anna/linux:
      visibility: public
      fork: true
      issues: [{number: 1, by: anna, title: In a fork, body: "Part of api#1"}]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "api#1", body: never played}
expect: []
"""
COMMENTS = "/repos/anna/api/issues/1/comments"


@asynccontextmanager
async def github(folder: Path) -> AsyncIterator[tuple[httpx2.AsyncClient, dict[str, str]]]:
    """``ecos sandbox`` with no App: Anna's client, and her variables."""
    (folder / "story.yml").write_text(STORY, "utf-8")
    options = ("--story", str(folder / "story.yml"), "--data", str(folder / "sandbox"))
    process = await spawn_ecos({}, "sandbox", "--no-app", "--port", "0", *options)
    try:
        api = (await read_line_containing(process, "API")).split()[1]
        token = (folder / "sandbox/anna.token").read_text("utf-8")
        headers = {"authorization": f"Bearer {token}"}
        async with httpx2.AsyncClient(base_url=api, headers=headers, trust_env=False, timeout=None) as anna:
            yield anna, {"GH_TOKEN": token, "ECOS_GITHUB_API_URL": api}
    finally:
        process.terminate()
        await process.communicate()


async def poll_until_contains(anna: httpx2.AsyncClient, path: str, words: str, bot: EcosProcess) -> Any:
    """Poll ``path`` until the response contains ``words``, and return its JSON."""
    while words not in (answer := await anna.get(path)).text:
        assert bot.process.returncode is None
        await asyncio.sleep(0.2)
    return answer.json()


async def ready_over_mcp(token: str) -> str:
    process = await spawn_ecos({"ECOS_TOKEN": token}, "mcp", stdin=PIPE)
    assert process.stdin is not None
    client = {"name": "test", "version": "1"}
    start = {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": client}
    for message in (
        {"id": 1, "method": "initialize", "params": start},
        {"method": "notifications/initialized"},
        {"id": 2, "method": "tools/call", "params": {"name": "ready", "arguments": {}}},
    ):
        process.stdin.write(json.dumps({"jsonrpc": "2.0"} | message).encode() + b"\n")
    answer = await read_line_containing(process, '"id":2')
    process.stdin.close()
    await process.communicate()
    return answer


@pytest.fixture(autouse=True)
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "here").mkdir()
    monkeypatch.chdir(tmp_path / "here")


@pytest.mark.parametrize("pace", [{HASTE: "yes"}, pytest.param({}, marks=pytest.mark.long)], ids=["hasty", "real"])
async def test_init_and_polling_with_a_personal_token_post_and_update_a_rollup(
    tmp_path: Path, pace: dict[str, str]
) -> None:
    async with github(tmp_path) as (anna, variables):
        code, out, err = await ecos(variables, "init", "--yes")
        assert (code, err) == (0, "")
        assert "Left out: 1 forked" in out
        assert (await anna.get(COMMENTS)).json() == []

        async with run_ecos_serve(variables | pace | {"ECOS_PORT": "0"}, None, "--poll") as bot:
            (roll_up,) = await poll_until_contains(anna, COMMENTS, "0 of 3 done", bot)
            assert roll_up["user"]["login"] == "anna"
            assert (await anna.get("/repos/anna/api/issues/1/sub_issues")).json() == []

            await anna.patch("/repos/anna/api/issues/2", json={"state": "closed"})
            (updated,) = await poll_until_contains(anna, COMMENTS, "1 of 3 done", bot)
            assert updated["id"] == roll_up["id"]

            assert "1 of 3 done" in (await ecos({}, "status", "api#1"))[1]
            assert "Not saved" in (await ecos(variables, "scan", "anna"))[1]
            token = (await ecos({}, "agent", "add", "ada", "--repositories", "api"))[1].strip()
            assert "(anna/api#3): agents need the label" in await ready_over_mcp(token)
            await anna.post("/repos/anna/api/issues/3/labels", json={"labels": ["agent-ready"]})
            while "need the label" in (answer := await ready_over_mcp(token)):
                assert bot.process.returncode is None
            assert "Endpoint" in answer
            assert (await ecos({}, "adopt"))[0] == 0
            await poll_until_contains(anna, "/repos/anna/api/issues/1/sub_issues", "Endpoint", bot)


@pytest.mark.long
async def test_two_installations_on_one_account_are_detected_and_takeover_picks_the_active_bot(tmp_path: Path) -> None:
    desk = {"ECOS_DATA_DIR": str(tmp_path / "desk")}
    async with github(tmp_path) as (anna, variables):
        assert "another installation" not in (await ecos(variables, "init", "--yes"))[1]
        async with run_ecos_serve(variables | {"ECOS_PORT": "0"}, None, "--poll") as first:
            await poll_until_contains(anna, COMMENTS, "0 of 3 done", first)
            assert "Nothing to do" in (await ecos({}, "takeover"))[1]
            file = ("--file", str(tmp_path / "desk.yml"))
            _, out, _ = await ecos(variables | desk, "init", "--yes", *file)
            assert "another installation of ecos wrote as @anna in anna/api#1" in out

            async with run_ecos_serve(variables | desk | {"ECOS_PORT": "0"}, None, "--poll") as second:
                while "ecos takeover" not in (await ecos({}, "brief"))[1]:
                    await anna.post(COMMENTS, json={"body": "/ecos status"})
                    await asyncio.sleep(10)
                code, out, _ = await ecos(variables, "doctor")
                assert (code, "ecos takeover" in out) == (1, True)

                assert "This installation goes on" in (await ecos({}, "takeover"))[1]
                while "ecos takeover" not in (await ecos(desk, "brief"))[1]:
                    assert second.process.returncode is None
                assert "ecos takeover" not in (await ecos({}, "brief"))[1]


@pytest.mark.long
async def test_setup_upgrades_a_personal_token_installation_to_a_polling_github_app(tmp_path: Path) -> None:
    async with github(tmp_path) as (anna, variables), httpx2.AsyncClient(trust_env=False) as browser:
        assert (await ecos(variables, "init", "--yes", "--adopt"))[0] == 0
        async with run_ecos_serve(variables | {"ECOS_PORT": "0"}) as bot:
            await poll_until_contains(anna, COMMENTS, "0 of 3 done", bot)

        process = await spawn_ecos({}, "setup", "--port", "0", stdin=PIPE)
        page = (await read_line_containing(process, "http://127")).strip()
        assert "&#34;active&#34;: false" in (await browser.get(page)).text
        await browser.get(await create_app_on_github(browser, page))
        out = (await process.communicate())[0].decode()
        assert (process.returncode, "ecos serve --poll" in out, "proxy" in out) == (0, True, False)
        saved = read_settings_file(Path(".ecos"))
        assert saved["ECOS_POLL"] == "yes"
        assert saved["ECOS_ECOSYSTEM"].endswith("../ecosystem.yml")
        install = next(word for word in out.split() if word.endswith("/installations/new"))
        await browser.post(install, data={"account": "anna"})

        async with run_ecos_serve({"ECOS_PORT": "0"}, None, "--poll") as bot:
            head = (await anna.get("/repos/anna/api/pulls/4")).json()["head"]["sha"]
            checks = f"/repos/anna/api/commits/{head}/check-runs"
            (check,) = (await poll_until_contains(anna, checks, "ecos / dependencies", bot))["check_runs"]
            await anna.post("/repos/anna/api/issues/3/comments", json={"body": "/ecos help"})
            thread = await poll_until_contains(anna, "/repos/anna/api/issues/3/comments", "<!-- ecos:", bot)

        assert (check["app"]["slug"], thread[-1]["user"]["login"]) == ("ecos-anna", "ecos-anna[bot]")
        assert len((await anna.get(COMMENTS)).json()) == 1
