"""What ``ecos doctor`` says of runners, on the server and on a runner's machine."""

import asyncio
from copy import replace

import pytest

from bot.cli.checkup.runners import check_server, judge_server_report
from bot.cli.client.remote import call_operation
from bot.cli.init.files import save_settings
from bot.features.oversight.preflight.operations import CHECK_SERVER
from bot.features.oversight.preflight.server_report import RunnerSetup, ServerReport
from bot.messaging.jsonrpc import Nothing
from bot.runner_api.operations import NEXT
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.runner_api.runs import Next
from bot.state.feature_tables.job_waits import JobObstacle
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos
from tests.runner_calls import EVERYBODY

READY = RunnerSetup(
    connected_agents=("builder",),
    is_starting=False,
    has_token_for_jobs=True,
    requires_label=True,
    planner="builder",
    planner_obstacle=None,
    may_have_model=False,
)
ABSENT = replace(READY, connected_agents=(), planner_obstacle=JobObstacle.NO_RUNNER)


@pytest.mark.parametrize(
    ("setup", "warning"),
    [
        (None, ""),
        (READY, ""),
        (replace(READY, requires_label=False), "label: a runner takes any"),
        (ABSENT, "runner: not connected"),
        (replace(ABSENT, is_starting=True), ""),
        (replace(READY, planner=""), "planner: none is set"),
        (replace(READY, planner="none"), ""),
        (replace(READY, planner="", may_have_model=True), ""),
        (replace(READY, planner_obstacle=JobObstacle.NOT_GRANTED), "--jobs"),
        (replace(READY, planner_obstacle=JobObstacle.NO_RUNNER), "correct ECOS_PLANNER"),
    ],
)
def test_each_fault_gets_one_warning_and_a_choice_gets_none(setup, warning):
    warnings = [str(finding) for finding in judge_server_report(ServerReport(setup, ())) if finding.status == "warn"]

    assert [warning in line for line in warnings] == ([True] if warning else [])


@pytest.mark.slow
@pytest.mark.anyio
async def test_server_and_runner_machine_report_the_route_the_planner_and_the_right_to_merge(tmp_path):
    policy = tmp_path / "ecosystem.yml"
    policy.write_text("owners: [gerivdb]\nmerge: true\nagent_rules: {label: false}\n")
    async with open_live_sandbox(tmp_path) as life:
        server = life.environment
        server["ECOS_ECOSYSTEM"] = str(policy)
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            unrouted = await asyncio.to_thread(
                list, check_server(server | {"ECOS_URL": life.box.url}, ReportedCauses(), test_bases=False)
            )
            machines = {}
            for name in ("builder", "other"):
                _, token, _ = await ecos(server, "agent", "add", name, "--repositories", "WAZAA", "--jobs")
                machines[name] = {
                    "ECOS_URL": replica.url,
                    "ECOS_TOKEN": token.strip(),
                    "ECOS_DATA_DIR": str(tmp_path / name),
                    "ECOS_GITHUB_API_URL": life.box.api_url,
                    "GH_TOKEN": "invented",
                }
            alone = await asyncio.to_thread(list, check_server(server, ReportedCauses(), test_bases=True))
            await asyncio.to_thread(
                call_operation, machines["builder"], NEXT, Next(profile="kilo", runner="desk", works_for=EVERYBODY)
            )
            own = await asyncio.to_thread(call_operation, machines["builder"], CHECK_SERVER, Nothing())
            foreign = await asyncio.to_thread(call_operation, machines["other"], CHECK_SERVER, Nothing())
            save_settings(tmp_path / "data", {"ECOS_URL": replica.url})
            on_server = await ecos(server, "doctor")
            on_runner = await ecos(machines["builder"], "doctor")
            astray = await ecos(machines["builder"] | {"ECOS_URL": life.box.url}, "doctor")

    assert [finding.about for finding in unrouted if finding.status == "warn"] == ["/rpc", "agents", "agents"]
    assert str(alone[-1]) == "skip   agents: their work is checked once a runner is connected"
    assert (own.runners.connected_agents, foreign.runners.connected_agents) == (("builder",), ())
    assert "ok     /rpc: " in on_server[1]
    for code, out, _ in (on_server, on_runner):
        assert code == 0, out
        assert "Give its App `contents: write`" in out
        assert "warn   label: " in out
        assert "warn   planner: none is set" in out
    assert astray[0] == 1
    assert "check the address and the proxy" in astray[1]
