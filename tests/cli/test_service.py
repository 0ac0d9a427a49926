"""What ``ecos status`` and ``ecos doctor`` report about served accounts and waiting work when GitHub delays the bot."""

import asyncio
import json
from collections.abc import Callable
from copy import replace
from pathlib import Path
from typing import Any

import httpx2
import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.plans.status_overview import build_overview_json
from bot.lab.demo.run import demo_run
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.stories.story import load_story
from bot.lab.sandbox.world import World
from tests.cli.living import LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.cli.played import SMALL
from tests.end_to_end.process import ecos, wait_until
from tests.replica.harness import ReplicaHarness

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

FOR_EVER = 10**6
MASTERLESS = "owners: [octo]\n"


async def status_once(life: LiveSandbox, has: Callable[[dict[str, Any]], object]) -> dict[str, Any]:
    """``ecos status --json`` as soon as it ``has`` something."""
    while True:
        told: dict[str, Any] = json.loads((await ecos(life.environment, "status", "--json"))[1])
        if has(told):
            return told
        await asyncio.sleep(0.05)


@pytest.mark.long
async def test_status_shows_rate_limited_import_with_reset_time_and_doctor_warns(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        limit = Rule(ErrorStatus(403, 900), "GET", "/issues$", times=FOR_EVER)
        life.world.faults = FaultSchedule(rules=(limit,))
        async with run_bot_in_sandbox(life):
            told = await status_once(life, lambda report: report["waits"] and "limit" in report["waits"][0]["why"])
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
async def test_status_shows_github_error_and_next_retry_time(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        down = Rule(ErrorStatus(502), "GET", "/issues/comments$", times=FOR_EVER)
        life.world.faults = FaultSchedule(rules=(down,))
        async with run_bot_in_sandbox(life):
            told = await status_once(life, lambda report: report["waits"] and "502" in report["waits"][0]["why"])

    (wait,) = told["waits"]
    assert "GitHub answered 502 when asked for comments; next try at 20" in wait["why"]


@pytest.mark.long
async def test_status_and_doctor_report_that_app_has_no_installation(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        life.world.store = replace(life.world.store, installations=type(life.world.store.installations)())
        async with run_bot_in_sandbox(life) as replica:
            await wait_until(lambda: replica.bot.replica.build_status_report()["surveyed"])
            _, status, _ = await ecos(life.environment, "status")
            code, doctor, _ = await ecos(life.environment, "doctor")

    assert "\n  serves      nobody: the App is installed nowhere: install it on GitHub\n" in status
    assert "wrong  service: nobody is served: the App is installed nowhere" in doctor
    assert code == 1


@pytest.mark.long
async def test_status_reports_installations_as_unknown_while_listing_them_fails(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        down = Rule(ErrorStatus(502), "GET", "^/app/installations$", times=FOR_EVER)
        life.world.faults = FaultSchedule(rules=(down,))
        async with run_bot_in_sandbox(life):
            told = await status_once(life, lambda report: "502" in (report["unserved"] or ""))
            _, doctor, _ = await ecos(life.environment, "doctor")

    assert told["unserved"].startswith("GitHub did not say where the App is installed (")
    assert "warn   service: nobody is served: GitHub " in doctor


async def test_status_reports_that_no_owner_in_the_policy_installed_the_app(tmp_path: Path) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text(MASTERLESS)
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_ECOSYSTEM"] = str(policy)
        async with run_bot_in_sandbox(life):
            told = await status_once(life, lambda report: "the App is installed for" in (report["unserved"] or ""))

    assert told["served"] == []
    assert "the App is installed for none of the owners in ecosystem.yml (octo)" in told["unserved"]


@pytest.mark.long
async def test_status_names_suspended_installation_as_reason_for_waiting_work(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        life.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "/permission$", times=FOR_EVER),))
        life.say("anna", "/ecos help")
        await status_once(life, lambda report: report["waits"])
        life.world.act(acts.Suspend("anna", "gerivdb"), replica.bot.replica._context.now)
        life.box.touched()
        told = await status_once(life, lambda report: report["suspended"])

    assert told["unserved"] == (
        "ecos is suspended for gerivdb: unsuspend it in the settings of that account, "
        "or install the App there if it is missing"
    )
    assert [wait["why"] for wait in told["waits"]] == ["gerivdb is suspended on GitHub"]


@pytest.mark.long
async def test_status_blames_waiting_work_on_stopped_bot(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        life.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "/issues$", times=FOR_EVER),))
        async with run_bot_in_sandbox(life):
            await status_once(life, lambda report: report["waits"])
        _, status, _ = await ecos(life.environment, "status")

    assert ": ecos does not answer: start it with `ecos up`" in status


async def test_doctor_reports_mismatched_webhook_secret(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_WEBHOOK_SECRET"] = "another"
        async with run_bot_in_sandbox(life) as replica:
            life.say("anna", "/ecos help")
            life.say("anna", "/ecos status")
            await wait_until(lambda: replica.bot.meters.signatures.wrong == 2)
            _, doctor, _ = await ecos(life.environment, "doctor")

    assert "wrong  signatures: 2 webhooks had a wrong signature since the start, and none a valid one: " in doctor
    assert "compare ECOS_WEBHOOK_SECRET with the webhook secret in the App's settings" in doctor


async def test_metrics_report_waiting_work_its_age_and_github_errors(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        down = Rule(ErrorStatus(502), "GET", "/issues$", times=FOR_EVER)
        life.world.faults = FaultSchedule(rules=(down,))
        async with run_bot_in_sandbox(life) as replica, httpx2.AsyncClient(trust_env=False) as client:
            await status_once(life, lambda report: any("502" in wait["why"] for wait in report["waits"]))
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


@pytest.mark.long
async def test_doctor_warns_about_github_api_sunset_header(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    usual = World._common_headers
    sunset = {"sunset": "Fri, 27 Nov 2020 14:34:29 GMT"}
    monkeypatch.setattr(World, "_common_headers", lambda *given: usual(*given) | sunset)
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        code, doctor, _ = await ecos(life.environment, "doctor")

    assert "warn   GitHub: GitHub will end the version of its API that ecos uses on 2020-11-27: " in doctor
    assert code == 0


def test_status_json_gives_reference_and_title_of_items_in_dependency_cycle() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", "/ecos link FLUENCE#20 as depends-on")
    harness.comment("anna", "FLUENCE#20", "/ecos link WAZAA#29 as depends-on")
    harness.run_until_idle()
    ((circle,), *_) = (build_overview_json(LedgerView(harness.history, harness.state), None)["circles"],)

    told = [(item["ref"], item["title_words"]) for item in circle["path"]]
    plan, streams = ("gerivdb/WAZAA#29", "The plan"), ("gerivdb/FLUENCE#20", "Network protocols")
    assert told == [plan, streams, plan]
    assert {"repo", "number"} < set(circle["path"][0])


@pytest.mark.long
async def test_doctor_clock_check_passes_for_demo_with_simulated_time(tmp_path: Path) -> None:
    """Its story may play in another year, for the bot as for the simulated GitHub."""
    async with demo_run(load_story(SMALL), tmp_path, 0) as audience:
        await audience.rest()
        _, doctor, _ = await ecos({"ECOS_DATA_DIR": str(tmp_path)}, "doctor", "--all")

    assert "\nok     clock: " in doctor
