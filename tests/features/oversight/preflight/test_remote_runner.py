"""A runner with an agent's token checks its machine and looks for commands, if the token has the grant."""

import asyncio
import json
import shutil
from contextlib import aclosing, asynccontextmanager
from copy import replace

import pytest

from bot.api.rpc.caller import BotAddress
from bot.basics.vocabulary import Duration, Language
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.features.oversight.preflight.operations import BASE_TESTS, CHECK, SEARCH
from bot.features.oversight.preflight.reported import select_rows
from bot.messaging.jsonrpc import Nothing
from bot.record.plain import to_plain
from bot.runner.connection import BotConnection
from bot.runner.jobs.kinds import base_test
from bot.runner.jobs.kinds.preflight import check_machine
from bot.runner.jobs.session import JobSession
from bot.runner.testing.base_results import digest_conditions, fetch_base_tip
from bot.runner_api.jobs import JobInput, LeasedJob
from bot.runner_api.preflight.jobs import BaseState, MachineCheckInput
from bot.runner_api.preflight.report import BaseTest, Preflight, PreflightRequest, Problem, SearchRequest
from bot.runner_api.preflight.texts import describe_obstacle
from bot.system import battery
from tests.end_to_end.process import ecos
from tests.runner.planning_harness import PLAN, open_planner

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture
async def planner(tmp_path):
    async with open_planner(tmp_path) as opened:
        opened.lab.open("api", "Add a table", f"Part of {PLAN}")
        opened.script(json.dumps({"test": [{"run": ["make", "check"]}]}))
        opened.machine.configure(test=(("sh", "-c", "echo no luck; exit 1"),))
        await opened.lab.stage.rest()
        yield opened


@asynccontextmanager
async def open_remote_machine(planner, *options):
    machine = planner.machine
    _, token, _ = await ecos(planner.lab.environment(), "agent", "add", "far", "--repositories", "api", *options)
    address = BotAddress(machine.parts.bot.url, token.strip())
    async with aclosing(BotConnection(lambda: address, Duration(60_000))) as bot:
        yield replace(machine, parts=replace(machine.parts, bot=bot))


@pytest.mark.parametrize("options", [("--jobs",), ()])
async def test_remote_runner_checks_its_machine_and_tests_the_base_only_with_the_grant(planner, options):
    operator = planner.machine.parts.bot
    async with open_remote_machine(planner, *options) as remote:
        assert not (await operator.call(CHECK, PreflightRequest(PLAN))).is_machine_checked
        await remote.do_jobs("preflight", "base_test")

    preflight = await operator.call(CHECK, PreflightRequest(PLAN))

    assert preflight.is_machine_checked == bool(options)
    assert preflight.base_tests == await operator.call(BASE_TESTS, Nothing())
    results = [(test.profile, "no luck" in test.commands[0].output) for test in preflight.base_tests]
    assert results == ([("far", True)] if options else [])
    log_files = await asyncio.to_thread(list, planner.lab.folder.rglob("ledger*"))
    assert log_files
    assert not any(b"no luck" in file.read_bytes() for file in log_files if file.is_file())


async def test_repeated_look_at_a_failing_base_asks_only_git(planner, monkeypatch):
    parts = planner.machine.parts
    base = await fetch_base_tip(parts, "shop/api")
    test = BaseTest(parts.profile.name, "shop/api", base.branch, "failed")
    order = JobInput(1, to_plain(BaseState(test, await digest_conditions(parts, "shop/api", base.commit))))
    session = JobSession(parts.bot, LeasedJob(lease="1", kind="", subject="", profile="", order=order), {}, print)
    session.parts = parts
    await base_test.run_job(session)
    monkeypatch.setattr(parts.pulls.github, "send", lambda call: pytest.fail(f"GitHub was asked for {call.path}"))

    await base_test.run_job(session)


@pytest.mark.parametrize("options", [("--jobs",), ()])
async def test_remote_agent_looks_for_commands_only_with_the_grant(planner, options):
    operator = planner.machine.parts.bot
    async with open_remote_machine(planner, *options) as remote:
        await operator.call(SEARCH, SearchRequest("start", "far", "shop/api"))
        await remote.do_jobs("command_search")

    (search,) = await operator.call(SEARCH, SearchRequest("read", "far", "shop/api"))

    assert search.lines.test == (("CI=true make check",) if options else ())
    assert len(planner.prompts) == len(options)


async def test_little_room_on_the_disk_is_one_finding_and_starts_no_test(planner, tmp_path, monkeypatch):
    usage = shutil.disk_usage(tmp_path)._replace(free=120_000_000)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: usage)

    report = await check_machine(planner.machine.parts, MachineCheckInput(("shop/api",), test_bases=True))

    (finding,) = (finding for finding in report.findings if finding.problem is Problem.LOW_DISK)
    assert "only 120 MB free" in describe_obstacle(finding)
    assert not report.bases


async def test_battery_is_one_finding_and_holds_up_no_test(planner, tmp_path, monkeypatch):
    monkeypatch.setattr(battery, "POWER_SUPPLIES", tmp_path / "power")
    (tmp_path / "power/BAT0").mkdir(parents=True)
    (tmp_path / "power/BAT0/status").write_text("Discharging\n")
    order = MachineCheckInput(("shop/api",), test_bases=True)

    report = select_rows(await check_machine(planner.machine.parts, order), order, "far")

    (finding,) = (finding for finding in report.findings if finding.problem is Problem.ON_BATTERY)
    assert report.bases
    for language in Language:
        assert " batter" in describe_obstacle(finding, language)
        assert " batter" in render_preflight(Preflight(order.repositories, findings=(finding,)), language)
