"""What the terminal says of who is served and of what waits, beside bots that run and GitHubs that hold them up."""

import asyncio
import json
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import httpx
import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.plans.status import _build_overview_json
from bot.lab.demo.run import demo_run
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.stories.story import load_story
from bot.lab.sandbox.world import World
from tests.cli.living import Life, lived_in, sandbox, settled
from tests.cli.played import SMALL
from tests.end_to_end.process import ecos, until
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.anyio

FOR_EVER = 10**6
MASTERLESS = "owners: [octo]\n"


async def status_once(life: Life, has: Callable[[dict[str, Any]], object]) -> dict[str, Any]:
    """``ecos status --json`` as soon as it ``has`` something."""
    while True:
        told: dict[str, Any] = json.loads((await ecos(life.environment, "status", "--json"))[1])
        if has(told):
            return told
        await asyncio.sleep(0.05)


@pytest.mark.long
async def test_an_import_that_the_rate_limit_holds_back_says_until_when(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        limit = Rule(Status(403, 900), "GET", "/issues$", times=FOR_EVER)
        life.world.faults = FaultPlan(rules=(limit,))
        async with lived_in(life):
            told = await status_once(
                life, lambda one: one["waits"] and "limit" in one["waits"][0]["why"]
            )
            _, status, _ = await ecos(life.environment, "status")
            code, doctor, _ = await ecos(life.environment, "doctor")

    (wait,) = told["waits"]
    assert (wait["what"], wait["number"]) == ("imports", 2)
    assert "\n  serves      gerivdb\n" in status
    assert "\n  waits       import of 2 repositories, since 20" in status
    assert "Z: GitHub's rate limit until 20" in status
    assert "warn   waits: import of 2 repositories, since 20" in doctor
    assert code == 0


@pytest.mark.long
async def test_a_github_that_fails_is_quoted_with_the_next_try(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        down = Rule(Status(502), "GET", "/issues/comments$", times=FOR_EVER)
        life.world.faults = FaultPlan(rules=(down,))
        async with lived_in(life):
            told = await status_once(
                life, lambda one: one["waits"] and "502" in one["waits"][0]["why"]
            )

    (wait,) = told["waits"]
    assert "GitHub answered 502 when asked for comments; tried again at 20" in wait["why"]


async def test_where_the_app_is_installed_nowhere_nobody_is_served(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        life.world.store = replace(
            life.world.store, installations=type(life.world.store.installations)()
        )
        async with lived_in(life) as replica:
            await until(lambda: replica.bot.replica.build_status_report()["surveyed"])
            _, status, _ = await ecos(life.environment, "status")
            code, doctor, _ = await ecos(life.environment, "doctor")

    assert "\n  serves      nobody: the App is installed nowhere: install it on GitHub\n" in status
    assert "wrong  service: nobody is served: the App is installed nowhere" in doctor
    assert code == 1


async def test_while_github_does_not_say_where_the_app_is_installed_nothing_is_claimed(
    tmp_path: Path,
) -> None:
    async with sandbox(tmp_path) as life:
        down = Rule(Status(502), "GET", "^/app/installations$", times=FOR_EVER)
        life.world.faults = FaultPlan(rules=(down,))
        async with lived_in(life):
            told = await status_once(life, lambda one: "502" in (one["unserved"] or ""))
            _, doctor, _ = await ecos(life.environment, "doctor")

    assert told["unserved"].startswith("GitHub did not say where the App is installed (")
    assert "warn   service: nobody is served: GitHub " in doctor


async def test_an_app_that_none_of_the_owners_installed_serves_nobody(tmp_path: Path) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text(MASTERLESS)
    async with sandbox(tmp_path) as life:
        life.environment["ECOS_ECOSYSTEM"] = str(policy)
        async with lived_in(life):
            told = await status_once(life, lambda one: "the App" in (one["unserved"] or ""))

    assert told["served"] == []
    assert "the App is installed for none of the policy's owners (octo)" in told["unserved"]


async def test_a_suspended_installation_is_named_and_so_is_what_waits_for_it(
    tmp_path: Path,
) -> None:
    async with sandbox(tmp_path) as life, lived_in(life) as replica:
        await settled(life, replica)
        life.world.faults = FaultPlan(
            rules=(Rule(Status(502), "GET", "/permission$", times=FOR_EVER),)
        )
        life.say("anna", "/ecos help")
        await status_once(life, lambda one: one["waits"])
        life.world.act(acts.Suspend("anna", "gerivdb"), replica.bot.replica._context.now)
        life.box.touched()
        told = await status_once(life, lambda one: one["suspended"])

    assert (
        told["unserved"]
        == "ecos is suspended for gerivdb: unsuspend it in the settings of that account"
    )
    assert [one["why"] for one in told["waits"]] == ["gerivdb is suspended on GitHub"]


async def test_without_a_bot_what_waits_waits_for_it(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        life.world.faults = FaultPlan(rules=(Rule(Status(502), "GET", "/issues$", times=FOR_EVER),))
        async with lived_in(life):
            await status_once(life, lambda one: one["waits"])
        _, status, _ = await ecos(life.environment, "status")

    assert ": ecos does not answer: does `ecos serve` run?\n" in status


async def test_a_secret_that_does_not_match_is_named(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        life.environment["ECOS_WEBHOOK_SECRET"] = "another"
        async with lived_in(life) as replica:
            life.say("anna", "/ecos help")
            life.say("anna", "/ecos status")
            await until(lambda: replica.bot.meters.signatures.wrong == 2)
            _, doctor, _ = await ecos(life.environment, "doctor")

    assert (
        "wrong  signatures: 2 webhooks had a wrong signature since the start, and none a valid one: "
        in doctor
    )
    assert "compare ECOS_WEBHOOK_SECRET with the webhook secret in the App's settings" in doctor


async def test_the_metrics_tell_what_waits_for_how_long_and_what_github_refused(
    tmp_path: Path,
) -> None:
    async with sandbox(tmp_path) as life:
        down = Rule(Status(502), "GET", "/issues$", times=FOR_EVER)
        life.world.faults = FaultPlan(rules=(down,))
        async with lived_in(life) as replica, httpx.AsyncClient(trust_env=False) as client:
            await status_once(life, lambda one: one["waits"])
            told = (await client.get(f"{replica.url}/metrics")).text
            await asyncio.sleep(0.01)
            later = (await client.get(f"{replica.url}/metrics")).text

    lines = dict(line.rsplit(" ", 1) for line in told.splitlines() if line[0] != "#")
    assert lines['ecos_waiting{what="imports"}'] == "2.0"
    assert lines['ecos_waiting{what="parked"}'] == "0.0"
    assert float(lines['ecos_github_refused_total{call="read",reason="server-error"}']) >= 1
    oldest = 'ecos_waiting_seconds{what="imports"}'
    since = dict(line.rsplit(" ", 1) for line in later.splitlines() if line[0] != "#")
    assert 0 < float(lines[oldest]) < float(since[oldest])


async def test_the_announced_end_of_the_api_is_in_the_doctors_words(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    usual = World._common_headers
    sunset = {"sunset": "Fri, 27 Nov 2020 14:34:29 GMT"}
    monkeypatch.setattr(World, "_common_headers", lambda *given: usual(*given) | sunset)
    async with sandbox(tmp_path) as life, lived_in(life) as replica:
        await settled(life, replica)
        code, doctor, _ = await ecos(life.environment, "doctor")

    assert (
        "warn   GitHub: GitHub will end the version of its API that ecos uses on 2020-11-27: "
        in doctor
    )
    assert code == 0


def test_items_in_json_have_their_names_and_titles() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", "/ecos link FLUENCE#20 as depends-on")
    harness.say("anna", "FLUENCE#20", "/ecos link WAZAA#29 as depends-on")
    harness.flow()
    ((circle,), *_) = (
        _build_overview_json(LedgerView(harness.history, harness.state), None)["circles"],
    )

    told = [(one["ref"], one["title_words"]) for one in circle["path"]]
    plan, streams = ("gerivdb/WAZAA#29", "The plan"), ("gerivdb/FLUENCE#20", "Network protocols")
    assert told == [plan, streams, plan]
    assert {"repo", "number"} < set(circle["path"][0])


async def test_the_clock_of_a_demo_is_its_own_and_right(tmp_path: Path) -> None:
    """Its story may play in another year, for the bot as for the simulated GitHub."""
    async with demo_run(load_story(SMALL), tmp_path, 0) as audience:
        await audience.rest()
        _, doctor, _ = await ecos({"ECOS_DATA_DIR": str(tmp_path)}, "doctor", "--all")

    assert "\nok     clock: " in doctor
