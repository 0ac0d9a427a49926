"""A limit in dollars works only for an agent that is given it, or reports each step."""

import pytest

from bot.runner.agents.dollar_warning import build_dollar_limit_warning
from bot.runner.agents.profiles import AgentLaunchProfile, load_profile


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
