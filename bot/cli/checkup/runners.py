"""Checks that runners can reach the bot, and that it has what a plan needs on its way to the merge."""

import asyncio
import os
from collections.abc import Iterator, Mapping
from contextlib import aclosing

from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient
from bot.basics.errors import EcosError, Misconfigured, Outage, UserMistake
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning, report_wrong
from bot.cli.checkup.preflight import check_agent_work, report_preflight_obstacle
from bot.cli.client.remote import call_as_operator, call_operation
from bot.config.folder import get_ledger_path
from bot.config.messaging import read_remote_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.features.oversight.preflight.operations import CHECK_SERVER
from bot.features.oversight.preflight.server_report import RunnerSetup, ServerReport
from bot.messaging.jsonrpc import Nothing
from bot.runner.agents.profiles import load_accepted_tests, load_profiles
from bot.runner.git.program import check_git_version
from bot.runner_api.consent import advise_naming
from bot.runner_api.operations import BASE_BRANCHES
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.state.feature_tables.job_waits import JobObstacle

ROUTE_TIMEOUT_SECONDS = 10


def is_runner_machine(environment: Mapping[str, str]) -> bool:
    """Return whether this terminal has a bot's address and a token for it, and no ledger of its own."""
    variables = read_variables_with_defaults(environment)
    has_ledger = os.path.lexists(get_ledger_path(get_data_dir(environment)))
    return bool(variables["ECOS_URL"] and variables["ECOS_TOKEN"]) and not has_ledger


def check_runner_machine(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Check what ``ecos run`` needs here, and what the bot tells an agent's token."""
    try:
        settings = read_settings({**environment, "ECOS_ECOSYSTEM": ""}, complete=False)
        build_user_auth(settings.github_host, environment, purpose="`ecos run`")
        check_git_version()
        load_profiles(None, environment)
        load_accepted_tests(environment)
    except Misconfigured as error:
        yield report_wrong("machine", str(error))
    else:
        yield report_ok("machine", "it has git, a token for GitHub and valid profiles")
    yield report_skipped("agent", "not tried\nTry it, and whether your token may push: `ecos run check PROFILE`")
    try:
        call_operation(environment, BASE_BRANCHES, Nothing())  # Only a runner of the bot's version may call this.
        report = call_operation(environment, CHECK_SERVER, Nothing())
    except (Misconfigured, Outage, UserMistake) as error:
        yield report_wrong("server", str(error))
    else:
        yield report_ok("server", "it answers at ECOS_URL, and accepts ECOS_TOKEN")
        yield from judge_server_report(report)


def check_server(
    environment: Mapping[str, str], reported_causes: ReportedCauses, *, test_bases: bool
) -> Iterator[Diagnosis]:
    """Check the bot on this machine: its address, runners, planner and right to merge, and the work for agents."""
    setup = None
    try:
        if url := read_remote_settings(read_variables_with_defaults(environment)).url:
            yield asyncio.run(_check_rpc_route(url))
        report = call_as_operator({**environment, "ECOS_TOKEN": ""}, CHECK_SERVER, Nothing())
    except EcosError as error:
        yield report_skipped("runner", f"not checked: {error}")
    else:
        setup = report.runners
        yield from judge_server_report(report)
    if setup and setup.has_token_for_jobs and not setup.connected_agents:
        # This command would stand in for the runner, and test a repository's code beside the App's key.
        yield report_skipped("agents", "their work is checked once a runner is connected")
    else:
        yield from check_agent_work(environment, reported_causes, test_bases=test_bases)


async def _check_rpc_route(url: str) -> Diagnosis:
    """Call ``url`` with a wrong token. Only ecos names its own command in the refusal."""
    try:
        async with asyncio.timeout(ROUTE_TIMEOUT_SECONDS), aclosing(HttpxRpcClient(BotAddress(url, "none"))) as client:
            response = await client.post(b"{}", {"content-type": "application/json"})
    except Outage, TimeoutError:
        return report_warning(
            "/rpc", f"{url} cannot be reached from here: check ECOS_URL, the proxy and its certificate"
        )
    if b"`ecos agent add`" in response.body:
        return report_ok("/rpc", f"ecos answers at {response.url}")
    return report_warning(
        "/rpc",
        f"{response.url} answered {response.status}, so runners and workers cannot use that address: "
        "let your proxy pass /rpc on to ecos (docs/reference/running.md)",
    )


def judge_server_report(report: ServerReport) -> Iterator[Diagnosis]:
    yield from map(report_preflight_obstacle, report.missing_permissions)
    for client in report.refused_clients:
        yield report_warning(client.kind, f"{client.name}: {client.explain_refusal()}")
    for profile, logins in report.requesters:
        yield report_warning("requests", advise_naming(profile, logins))
    if (setup := report.runners) is None:
        return
    if not setup.requires_label:
        yield report_warning(
            "label",
            "a runner takes any ready issue of a maintainer: "
            "set `label: agent-ready` under `agent_rules` in ecosystem.yml",
        )
    if setup.connected_agents or not any(client.kind == "runner" for client in report.refused_clients):
        yield _judge_connection(setup)
    yield _judge_planner(setup)


def _judge_connection(setup: RunnerSetup) -> Diagnosis:
    if setup.connected_agents:
        return report_ok("runner", f"connected for {', '.join(setup.connected_agents)}")
    if setup.is_starting:
        return report_skipped("runner", "ecos has just started, and none has connected yet")
    return report_warning("runner", "not connected\nStart its service, or: `ecos run --agent PROFILE`")


def _judge_planner(setup: RunnerSetup) -> Diagnosis:
    if not (setup.planner or setup.may_have_model):
        cause = "none is set"
        remedy = "set ECOS_PLANNER on the server to the runner's agent, or to none, and restart ecos"
    elif setup.planner_obstacle is None:
        return report_ok("planner", setup.planner or "the language model")
    elif setup.planner_obstacle == JobObstacle.NOT_GRANTED:
        cause = f"the token of {setup.planner} may not plan"
        remedy = "replace it\nRevoke it: `ecos token revoke NAME`\nMake another: `ecos agent add NAME --jobs`"
    elif setup.is_starting or not setup.connected_agents:
        return report_skipped("planner", f"{setup.planner} is checked once its runner is connected")
    else:
        cause = f"no runner of {setup.planner} is connected"
        remedy = "start one, or correct ECOS_PLANNER on the server"
    return report_warning("planner", f"{cause}, so `/ecos split` only follows a plan's outline: {remedy}")
