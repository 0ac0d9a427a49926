"""A runner gives up the work whose calls the bot keeps answering with an error, and waits for a bot that is away."""

import gzip
import json
from contextlib import aclosing, asynccontextmanager
from copy import replace

import httpx2
import pytest
from starlette.applications import Starlette
from starlette.responses import Response
from starlette.routing import Route

from bot.basics.vocabulary import Duration
from bot.cli.client import remote
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE
from bot.runner import connection, meter
from bot.runner.attempt import claim
from bot.runner_api.operations import LIST, SET
from bot.runner_api.run_listing import List, Set
from bot.system.tasks import wait_for
from tests.runner.jobs.scenes import open_merge_test
from tests.runner.machine import machine as machine
from tests.webhooks.serving import serve_app

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

ISSUE = "shop/api#1"


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch):
    monkeypatch.setattr("bot.api.rpc.caller.RETRY_DELAY_SECONDS", 0)
    monkeypatch.setattr(connection, "INITIAL_BACKOFF_SECONDS", 0.001)
    monkeypatch.setattr(claim, "HEARTBEAT_INTERVAL_SECONDS", 0.05)
    monkeypatch.setattr(claim, "GIVE_BACK_INTERVAL_SECONDS", 1)


@asynccontextmanager
async def fail_calls(machine, method, is_chosen=lambda params: True, *, status=500, times=1_000):
    """Put a proxy before the bot, which answers the chosen calls of ``method`` with ``status``. Yield those calls."""
    address = remote.resolve_address(machine.lab.environment())
    failed = []

    async def answer(request):
        body = await request.body()
        call = json.loads(gzip.decompress(body) if "content-encoding" in request.headers else body)
        if call["method"] == method and is_chosen(call["params"]) and len(failed) < times:
            failed.append(call["params"])
            return Response(status_code=status)
        headers = {name: request.headers[name] for name in ("authorization", "ecos-deadline")}
        async with httpx2.AsyncClient(trust_env=False, timeout=None) as http:
            response = await http.post(f"{address.url}/rpc", json=call, headers=headers)
        return Response(response.content, response.status_code)

    direct_bot = machine.parts.bot
    with serve_app(Starlette(routes=[Route("/rpc", answer, methods=["POST"])])) as url:
        async with aclosing(connection.BotConnection(lambda: replace(address, url=url), Duration(60_000))) as bot:
            machine.parts = replace(machine.parts, bot=bot)
            yield failed
    machine.parts = replace(machine.parts, bot=direct_bot)


async def run_once(machine, agent):
    return await wait_for(machine.run_once(agent), 40)


def list_reports_of_error(machine):
    return [event for event in machine.events if "answered 50" in event.detail]


async def resume(machine):
    await machine.parts.bot.call(SET, Set(PROFILE, paused=False))


async def test_failed_heartbeat_before_a_push_pushes_nothing_and_keeps_the_work(machine):
    async with fail_calls(machine, "runs.beat", lambda params: params.get("pushing")):
        assert await run_once(machine, "echo one > table.txt") == ["bug-after-work"]

    (report,) = list_reports_of_error(machine)
    assert "The work is kept in" in report.detail
    assert not machine.lab.pulls().get(ISSUE)
    await resume(machine)
    assert await run_once(machine, "exit 1") == ["pull-request"]


async def test_failed_heartbeats_stop_a_working_agent_whose_files_stay(machine, tmp_path):
    started = tmp_path / "started"
    async with fail_calls(machine, "runs.beat", lambda _: started.exists()):
        assert await run_once(machine, f'echo one > table.txt; : > "{started}"; sleep 60') == ["bug"]

    assert len(list_reports_of_error(machine)) == 1
    await resume(machine)
    assert await run_once(machine, "mv table.txt kept.txt") == ["pull-request"]


@pytest.mark.parametrize("times", [9, 18], ids=["full-report", "bare-report-too"])
async def test_attempt_whose_end_fails_frees_its_slot_and_gets_its_pull_request(machine, times):
    async with fail_calls(machine, "runs.end", times=times):
        assert await run_once(machine, "echo one > table.txt") == ["pull-request"]

    (report,) = list_reports_of_error(machine)
    assert "That was not recorded" in report.detail
    (run,) = (await machine.parts.bot.call(LIST, List())).runs
    assert not run.slot
    assert len(machine.lab.pulls()[ISSUE]) == 1


@pytest.mark.parametrize("method", ["runs.next", "runs.take_job"])
async def test_failed_request_for_work_is_told_once_and_ends_a_single_run(machine, method):
    async with fail_calls(machine, method):
        await run_once(machine, "echo one > table.txt")

    assert len(list_reports_of_error(machine)) == 1


async def test_failed_transcript_is_told_once_and_the_attempt_goes_on(machine):
    async with fail_calls(machine, "runs.append_transcript"):
        assert await run_once(machine, "echo one | tee table.txt") == ["pull-request"]

    (report,) = list_reports_of_error(machine)
    assert f"The dashboard's transcript of {ISSUE} stays incomplete" in report.detail


async def test_failed_search_for_earlier_attempts_is_told_once_and_new_work_starts(machine):
    async with fail_calls(machine, "runs.list"):
        assert await run_once(machine, "echo one > table.txt") == ["pull-request"]

    (report,) = [event for event in list_reports_of_error(machine) if "before its restart" in event.detail]
    assert "until its claim expires" in report.detail


async def test_bot_that_a_proxy_cannot_reach_is_waited_for(machine):
    async with fail_calls(machine, "runs.beat", lambda params: params.get("pushing"), status=502, times=20) as failed:
        assert await run_once(machine, "echo one > table.txt") == ["pull-request"]

    assert len(failed) == 20


@pytest.mark.parametrize(
    "is_chosen",
    [lambda params: params.get("result"), lambda params: not params.get("is_last"), lambda _: True],
    ids=["result", "renewal", "every-report"],
)
async def test_job_whose_reports_fail_is_given_up_and_told_once(tmp_path, monkeypatch, is_chosen):
    monkeypatch.setattr(meter, "REPORT_INTERVAL_SECONDS", 0.001)
    async with open_merge_test(tmp_path, Variant()) as scene:
        machine = scene.machine
        async with fail_calls(machine, "runs.report_job", is_chosen) as failed:
            jobs = machine.build_job_loop("merge_test")
            await wait_for(jobs.run_until_idle(waits_for_coming=True), 40)

    assert ["answered 500" in notice for notice in machine.notices] == [True]
    assert len({report["lease"] for report in failed}) == 1
