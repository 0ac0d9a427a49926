"""``ecos doctor`` with a healthy bot, with a misconfigured bot, and without a running bot."""

from copy import replace
from pathlib import Path

import pytest

from bot.github.app_permissions import OPTIONAL_GRANTS
from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.operator_harness import park
from tests.end_to_end.process import ecos

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_doctor_reports_ok_for_a_healthy_bot(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        code, out, err = await ecos(life.environment, "doctor", "--all")

    assert (code, err) == (0, "")
    assert "\nok     webhook: goes to http://127.0.0.1:" in out
    assert "\nok     rate limit of gerivdb: " in out
    assert "\nok     replica, leader: term 1" in out
    assert "\nok     clock: " in out
    assert {line.split()[0] for line in out.splitlines()} <= {"ok", "skip"}


async def test_doctor_reports_missing_app_permissions_and_events_and_exits_with_1(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        misconfigure_app(life)
        bare = {"ECOS_DATA_DIR": life.environment["ECOS_DATA_DIR"]}
        code, out, _ = await ecos(bare, "doctor")

    assert code == 1
    assert "wrong  permission issues: read, and write is needed" in out
    assert "wrong  event issue_comment: not subscribed" in out
    assert "warn   ECOS_APP_ID: is not set" in out


async def test_doctor_only_warns_about_missing_optional_permissions_and_events(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        app = life.world.store.app
        events = tuple(event for event in app.events if event not in OPTIONAL_GRANTS)
        held = {name: level for name, level in app.permissions.items() if name not in OPTIONAL_GRANTS}
        older = replace(app, events=events, permissions=held)
        life.world.store = replace(life.world.store, app=older)
        code, out, _ = await ecos(life.environment, "doctor")

    assert code == 0
    assert {line.split()[0] for line in out.splitlines() if line[0] != " "} - {"skip"} == {"ok", "warn"}
    assert "warn   event pull_request_review: not subscribed, so reviews are not read" in out
    assert "warn   permission checks: none, so pull requests get no checks" in out


async def test_doctor_checks_settings_and_the_ledger_without_a_running_bot(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        spoilt = life.environment | {"ECOS_PORT": "http", "ECOS_PRIVATE_KEY": "no key"}
        _, fresh, _ = await ecos(spoilt, "doctor")
        await park(life, "old-1")
        code, out, err = await ecos(spoilt, "doctor", "--all")

    assert (code, err) == (1, "")
    assert "wrong  ECOS_PORT: is 'http': give a whole number from 0 to 65535" in out
    assert "wrong  ECOS_PRIVATE_KEY: is no private key in PEM" in out
    assert "wrong  database: ECOS_DATA_DIR: no database in " in fresh
    assert "ok     log: 3 entries, all intact" in out
    assert "warn   parked: 1 event could not be handled" in out
    assert "none missing" not in out
    assert "so GitHub was not asked. First correct ECOS_PRIVATE_KEY, ECOS_PORT, or no bot can start" in out
    assert "no key" not in out


def misconfigure_app(life: LiveSandbox) -> None:
    store = life.world.store
    app = replace(store.app, permissions={**store.app.permissions, "issues": "read"}, events=())
    life.world.store = replace(store, app=app)


@pytest.mark.long
async def test_doctor_warns_when_no_ruleset_requires_the_gating_check(
    tmp_path: Path, observer: Observer | None
) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text("owners: [gerivdb]\nchecks: {gerivdb/WAZAA: gate}\n", "utf-8")
    async with open_live_sandbox(tmp_path, observer) as life:
        life.environment["ECOS_ECOSYSTEM"] = str(policy)
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            _, observed, _ = await ecos(life.environment, "doctor")
            await ecos(life.environment, "adopt")
            await wait_until_bot_idle(life, replica)
            _, before, _ = await ecos(life.environment, "doctor")
            required = acts.RequireCheck("anna", WAZAA, "ecos / dependencies")
            life.world.act(required, wall_clock())
            _, after, _ = await ecos(life.environment, "doctor")

    assert "warn   gate gerivdb/WAZAA: ecos writes no checks there" in observed
    assert "ruleset requires the check" not in observed
    assert "warn   gate gerivdb/WAZAA: no ruleset requires the check" in before
    assert "warn   gate gerivdb/WAZAA: 'ecos / dependencies' may come from any App" in after
    assert "gate gerivdb/FLUENCE" not in before
