"""A limit in dollars works only for an agent that is given it, or reports each step."""

import pytest

from bot.runner.agents.dollars import build_dollar_limit_warning
from bot.runner.agents.profiles import Profile, load_profile


@pytest.mark.parametrize("name", ["opencode", "codex", "cursor", "aider"])
def test_the_warning_names_the_limit_that_works(name):
    assert f"ecos run set {name} --minutes" in build_dollar_limit_warning(
        load_profile(name, None, {})
    )


@pytest.mark.parametrize(
    "settings",
    [
        {"arguments": ("--budget={dollars}",)},
        {"environment": {"BUDGET": "{dollars}"}},
        {"output": "mini"},
    ],
)
def test_a_limit_that_works_gets_no_warning(settings):
    assert build_dollar_limit_warning(Profile("own", ("agent",), **settings)) is None
