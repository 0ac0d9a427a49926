"""A limit in dollars works only for an agent that is given it, or reports each step."""

import pytest

from bot.lab.runs.lab import PROFILE
from bot.runner.agents.dollar_warning import build_dollar_limit_warning
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import load_profile
from bot.runner_api import runs
from bot.runner_api.operations import SET
from bot.runner_api.run_listing import Set
from tests.runner.machine import machine as machine


@pytest.mark.parametrize("name", ["opencode", "codex", "cursor", "aider"])
def test_warning_about_an_unenforceable_dollar_limit_suggests_a_minutes_limit(name):
    assert f"ecos run set {name} --minutes" in build_dollar_limit_warning(load_profile(name, None, {}), 7200)


@pytest.mark.parametrize(
    "settings", [{"arguments": ("--budget={dollars}",)}, {"environment": {"BUDGET": "{dollars}"}}, {"output": "mini"}]
)
def test_enforceable_dollar_limit_causes_no_warning(settings):
    assert build_dollar_limit_warning(AgentLaunchProfile("own", ("agent",), **settings), 7200) is None


@pytest.mark.parametrize(("limits", "seconds_left"), [({"minutes": 90}, 5400), ({}, 1800)])
def test_limited_minutes_cause_no_warning(limits, seconds_left):
    assert build_dollar_limit_warning(AgentLaunchProfile("own", ("agent",), limits=limits), seconds_left) is None


@pytest.mark.slow
@pytest.mark.anyio
async def test_runner_stops_warning_of_the_profiles_dollars_once_a_command_has_limited_the_minutes(machine):
    async def count_warnings_of_start():
        await machine.run_once("echo table > table.txt", dollars=2)
        return sum("may not stop" in event.detail for event in machine.events)

    assert await count_warnings_of_start() == 1

    await machine.parts.bot.call(SET, Set(PROFILE, runs.ProfileLimits(minutes=30)))

    assert await count_warnings_of_start() == 0
