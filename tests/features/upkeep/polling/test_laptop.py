"""``ecos serve --poll`` with its real parts, and a second terminal that knows only the data folder."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import httpx2
import pytest
from structlog.testing import capture_logs

from bot.app.adapters import ReplicaAdapters
from bot.app.lifecycle import run_replica
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import HOUR, Instant, RepoName
from bot.cli.output.redaction import SecretRedactor, list_secret_settings
from bot.config.folder import get_sleeps_path
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.dashboard.service import derive_cookie_key
from bot.github.app_auth import TOKEN_REREAD_INTERVAL
from bot.github.client import HttpGitHub
from bot.github.port import Call, GitHubAnswer, NoAnswer
from bot.lab.demo.chaos import CLIENT_TIMEOUT
from bot.lab.sandbox import acts, wire
from bot.lab.sandbox.world import World
from bot.state.feature_tables.claims import CLAIMS
from bot.system.clock import monotonic_clock_ms, wall_clock
from tests.cli.living import LONG_TIMEOUTS, WAZAA, LiveSandbox, open_live_sandbox, wait_until_bot_idle
from tests.cli.scan.harness import fake_gh
from tests.end_to_end.process import ecos, get_inherited_environment, run_ecos_serve
from tests.webhooks.deliveries import sign

pytestmark = pytest.mark.anyio

FIRST, SECOND = "5ec2e7" * 6 + "0001", "5ec2e7" * 6 + "0002"
"""In GitHub's old format, which nobody can tell from a commit's id."""
APP = ("ECOS_APP_ID", "ECOS_PRIVATE_KEY", "ECOS_WEBHOOK_SECRET")


@dataclass
class Laptop:
    """A user's machine with a fake ``gh``, and the sandbox that stands in for GitHub."""

    life: LiveSandbox
    folder: Path
    echoes: dict[tuple[str, str], int] = field(default_factory=dict)
    """The status of an error response that quotes the token, by HTTP method and end of the path."""
    scopes: str = "gist, read:org, repo, workflow"
    printed: list[str] = field(default_factory=list)

    @property
    def terminal(self) -> dict[str, str]:
        path = f"{self.folder}:{get_inherited_environment()['PATH']}"
        return {"ECOS_DATA_DIR": self.life.environment["ECOS_DATA_DIR"], "PATH": path}

    def settings(self, *without: str) -> dict[str, str]:
        kept = {name: text for name, text in self.life.environment.items() if name not in without}
        return kept | self.terminal | {"ECOS_ECOSYSTEM": str(self.folder / "ecosystem.yml")}

    def accept(self, token: str) -> None:
        """GitHub takes only this one, as anna's."""
        store = self.life.world.store
        self.life.world.store = replace(store, user_tokens=Map({token: store.logins["anna"]}))

    def sign_in(self, token: str) -> None:
        (self.folder / "keyring").write_text(token)

    def replies(self) -> int:
        return sum("ecos:reply" in c.body for c in self.life.world.store.comments.values())

    async def run(self, *words: str) -> str:
        _, out, err = await ecos(self.terminal, *words)
        self.printed += (out, err)
        return out or err

    async def doctor(self, until: str = "") -> dict[str, list[str]]:
        """The findings by level, once one has the words ``until``."""
        while until not in (out := await self.run("doctor", "--json")):  # noqa: ASYNC110
            await asyncio.sleep(1)
        levels: dict[str, list[str]] = {"wrong": [], "warn": [], "skip": [], "ok": []}
        for row in json.loads(out)["findings"]:
            if not row["check"].startswith(("crews", "disk")):
                levels[row["level"]].append(f"{row['check']}: {row['message']}")
        return levels


@asynccontextmanager
async def laptop_in(folder: Path) -> AsyncIterator[Laptop]:
    handle = World.handle

    def answer(world: World, request: wire.Request, now: Instant) -> wire.Answer:
        for (method, path), status in laptop.echoes.items():
            if request.method == method and request.path.endswith(path):
                body = json.dumps({"message": f"No {request.headers['authorization'].split()[1]}"})
                return wire.Answered(wire.Response(status, {}, body.encode()))
        usual = handle(world, request, now)
        assert isinstance(usual, wire.Answered)
        headers = {**usual.response.headers, "x-oauth-scopes": laptop.scopes}
        return wire.Answered(replace(usual.response, headers=headers))

    async with open_live_sandbox(folder) as life:
        laptop = Laptop(life, folder)
        fake_gh(folder, f"cat '{folder}/keyring'")
        (folder / "ecosystem.yml").write_text("owners: [gerivdb]\n")
        laptop.accept(FIRST)
        laptop.sign_in(FIRST)
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(World, "handle", answer)
            patch.setenv("PATH", laptop.terminal["PATH"])
            yield laptop


async def until(done: Callable[[], object]) -> None:
    while not done():  # noqa: ASYNC110
        await asyncio.sleep(0.05)


async def test_client_picks_up_a_renewed_token_and_redacts_both_old_and_new_token(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    ahead, hidden, who = [0], SecretRedactor(()), Call(None, "GET", "/user")
    monkeypatch.setattr("bot.config.user_token.wall_clock", lambda: wall_clock() + ahead[0])
    async with laptop_in(tmp_path) as laptop:
        auth = build_user_auth("github.example", {}, hidden.add)
        async with HttpGitHub(laptop.life.box.api_url, auth, timeout=CLIENT_TIMEOUT) as client:
            laptop.accept(SECOND)
            refused = await client.send(who)
            laptop.sign_in(SECOND)
            ahead[0] = TOKEN_REREAD_INTERVAL
            answers = await asyncio.gather(*(client.send(who) for _ in range(4)))
            laptop.echoes["GET", "/user"] = 403
            echoed = await client.send(who)

    assert isinstance(refused, NoAnswer)
    assert refused.reason.endswith("run `gh auth login`")
    assert [isinstance(answer, GitHubAnswer) and answer.status for answer in answers] == [200] * 4
    assert isinstance(echoed, GitHubAnswer)
    assert echoed.body == {"message": "No (removed)"}
    assert hidden(f"{FIRST} {SECOND}") == "(removed) (removed)"


def test_token_from_the_environment_is_redacted_even_in_the_old_hex_format() -> None:
    hidden = SecretRedactor(list_secret_settings({"GH_TOKEN": FIRST, "GITHUB_TOKEN": SECOND}))

    assert hidden(f"{FIRST} {SECOND}") == "(removed) (removed)"


def test_cookie_key_is_random_without_a_github_app() -> None:
    given = {"ECOS_POLL": "yes", "ECOS_DASHBOARD_PORT": "0", "ECOS_DASHBOARD_OPEN": "public"}
    settings = read_settings(given)

    assert derive_cookie_key(settings) != derive_cookie_key(settings)


@pytest.mark.long
@pytest.mark.parametrize("system", ["the steady clock stands still", "it runs on"])
async def test_waking_from_system_sleep_extends_claims_and_logs_no_warning(tmp_path: Path, system: str) -> None:
    slept = [0]

    def now() -> Instant:
        return Instant(wall_clock() + slept[0])

    clocks = ReplicaAdapters(now, steady=lambda: monotonic_clock_ms() + slept[0] * (system == "it runs on"))
    async with laptop_in(tmp_path) as laptop:
        laptop.life.box.clock = now
        settings = read_settings(laptop.settings(*APP) | {"ECOS_POLL": "yes"})
        settings = replace(settings, user=build_user_auth("x", {}), crews=None, local_queues=())
        async with run_replica(settings, LONG_TIMEOUTS, clocks) as run:
            await wait_until_bot_idle(laptop.life, run)
            assert "You hold" in await laptop.run("claim", "FLUENCE#20")
            with capture_logs() as logs:
                page = await run.bot.calls.ports.github.send(Call(None, "GET", "/user", imports=WAZAA))
                slept[0] = 9 * HOUR
                await until(lambda: any(c.extra for c in CLAIMS.of(run.bot.state).values()))
                await wait_until_bot_idle(laptop.life, run)

    (claim,) = CLAIMS.of(run.bot.state).values()
    assert claim.extra // HOUR == 9
    assert isinstance(page, GitHubAnswer), "no worker is there, and none is waited for"
    assert [line for line in logs if line["log_level"] != "info"] == []


@pytest.mark.slow
@pytest.mark.parametrize("has_steady_clock_run_on", [False, pytest.param(True, marks=pytest.mark.long)])
async def test_brief_tells_of_a_sleep_but_not_of_a_stop(tmp_path: Path, has_steady_clock_run_on: bool) -> None:
    skipped_ms = 0

    def now() -> Instant:
        return Instant(wall_clock() + skipped_ms)

    clocks = ReplicaAdapters(now, steady=lambda: monotonic_clock_ms() + skipped_ms * has_steady_clock_run_on)
    async with laptop_in(tmp_path) as laptop:
        laptop.life.box.clock = now
        settings = read_settings(laptop.settings(*APP) | {"ECOS_POLL": "yes"})
        settings = replace(settings, user=build_user_auth("x", {}), crews=None, local_queues=())
        async with run_replica(settings, LONG_TIMEOUTS, clocks) as run:
            await wait_until_bot_idle(laptop.life, run)
            skipped_ms += 7 * HOUR
            await until(get_sleeps_path(settings.data_dir).exists)
        skipped_ms += 2 * HOUR
        async with run_replica(settings, LONG_TIMEOUTS, clocks):
            _, _, notes = await ecos(laptop.terminal, "brief")

    assert "This machine slept for 7 h 0 min, between" in notes


@pytest.mark.long
async def test_user_token_never_appears_in_output_logs_data_files_or_backups(tmp_path: Path) -> None:
    async with laptop_in(tmp_path) as laptop, httpx2.AsyncClient(trust_env=False) as http:
        life = laptop.life
        for repo, number in ((WAZAA, 29), (RepoName("gerivdb", "FLUENCE"), 20)):
            life.world.act(acts.Comment("anna", repo, number, "So it is polled often"), wall_clock())
        async with run_ecos_serve(laptop.settings(*APP), None, "--poll") as served:
            levels = await laptop.doctor(until="has read 2 repositories")
            assert levels["wrong"] + levels["warn"] + levels["skip"] == []
            assert "writes: as @anna, with the token from gh" in levels["ok"]
            assert "ok     polling: ecos asks GitHub" in await laptop.run("doctor")
            agent = json.loads(await laptop.run("agent", "add", "ada", "--as", "anna", "--json"))
            laptop.scopes = "public_repo"
            assert "private repositories are left out" in (await laptop.doctor())["warn"][0]

            laptop.echoes = {("POST", "/comments"): 422, ("GET", "FLUENCE/issues"): 500}
            home = life.world.store.repository_named(WAZAA)
            cause = f"poll:{home and home.id}/comment/{life.say('anna', '/ecos help')}"
            await laptop.doctor(until="polling of gerivdb/FLUENCE")
            while "422 No (removed)" not in await laptop.run("why", cause):  # noqa: ASYNC110
                await asyncio.sleep(1)

            laptop.echoes = {}
            laptop.accept(SECOND)
            (refused,) = (await laptop.doctor(until="waits since"))["wrong"]
            assert "run `gh auth login`" in refused
            assert "gh auth login" in await laptop.run("status")
            laptop.sign_in(SECOND)
            life.say("anna", "/ecos doctor\n/ecos agent ada")
            await until(laptop.replies)
            assert any("Nothing to fix" in c.body for c in life.world.store.comments.values())

            api = {"ECOS_GITHUB_API_URL": life.box.api_url}
            _, _, complaint = await ecos(laptop.terminal | api, "check", "gerivdb/WAZAA#29")
            assert "pull request" in complaint, "it has read the issue with the token from gh"
            assert "You hold" in await mcp(http, served.url, agent["token"], "next")
            signed = {"x-hub-signature-256": sign(b"{}", b"")}
            hook = await http.post(f"{served.url}/webhooks", content=b"{}", headers=signed)
            assert (hook.status_code, "ecos polls" in hook.text) == (401, True)

            laptop.echoes = {("GET", "/rate_limit"): 403}
            assert "(No (removed))" in await laptop.run("doctor", "--all")
            await laptop.run("log", "backup", str(tmp_path / "backup.sqlite"))
            for path in ("metrics", "readyz"):
                answer = await http.get(f"{served.url}/{path}")
                laptop.printed.append(answer.raise_for_status().text)
            files = [tmp_path / "backup.sqlite", *(tmp_path / "data").iterdir()]
            stored = b"".join(path.read_bytes() for path in files)

        stopped = await laptop.doctor()

    assert [line.partition(":")[0] for line in stopped["wrong"]] == ["replica"]
    assert "It writes as @anna, with the token from gh." in served.out
    assert (served.err.count("gh auth login"), served.err.count("GitHub answers again")) == (1, 1)
    everything = "".join((*laptop.printed, served.out, served.err)).encode() + stored
    assert (FIRST.encode() in everything, SECOND.encode() in everything) == (False, False)


async def mcp(http: httpx2.AsyncClient, url: str, token: str, tool: str) -> str:
    call: dict[str, Any] = {"jsonrpc": "2.0", "id": 1, "method": "tools/call"}
    call["params"] = {"name": tool, "arguments": {}}
    headers = {"authorization": f"Bearer {token}", "accept": "application/json, text/event-stream"}
    return (await http.post(f"{url}/mcp", json=call, headers=headers)).text


@pytest.mark.long
async def test_doctor_skips_webhook_checks_for_a_polling_app(tmp_path: Path) -> None:
    async with laptop_in(tmp_path) as laptop:
        store, settings = laptop.life.world.store, laptop.settings("ECOS_WEBHOOK_SECRET")
        laptop.life.world.store = replace(store, app=replace(store.app, events=()))
        async with run_ecos_serve(settings, None, "--poll") as served:
            await laptop.doctor(until="has read 2 repositories")
            code, running_, _ = await ecos(settings, "doctor", "--all")
        _, stopped, _ = await ecos(settings, "doctor")

    assert (code, "It writes as ecos[bot]." in served.out) == (0, True)
    assert "ok     permission issues: write" in running_
    output = (running_ + stopped).replace(tmp_path.name, "")  # The folder is named after this test.
    for word in ("webhook", "WEBHOOK", "deliveries", "signatures", "subscribed"):
        assert word not in output


@pytest.mark.long
async def test_start_while_github_is_unavailable_logs_one_warning_and_then_the_recovery(tmp_path: Path) -> None:
    async with laptop_in(tmp_path) as laptop:
        laptop.echoes = {("GET", "/user"): 503}
        async with run_ecos_serve(laptop.settings(*APP), None, "--poll") as served:
            levels = await laptop.doctor(until="waits since")
            laptop.echoes = {}
            await laptop.doctor(until="has read 2 repositories")

    assert levels["wrong"] == []
    lines = [json.loads(line) for line in served.err.splitlines()]
    assert [line["event"].rpartition("; ")[2] for line in lines if line["level"] != "info"] == [
        "ecos keeps trying, and then catches up",
        "GitHub answers again",
    ]
