"""Which test command a repository gets: by name, by pattern, or from an accepted proposal."""

import pytest

from bot.runner.agents.accepted_tests import add_accepted_commands
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_profile, locate_accepted_tests
from bot.toolchains.project_command import place_in_root

PROFILES = """
claude:
  repositories:
    acme/web-shop: {test: [shop]}
    acme/*: {setup: [prepare], test: [all]}
    "*/web-*": {test: [web]}
    other/docs: {test: []}
codex:
  test: [own]
"""


@pytest.fixture
def environment(tmp_path):
    (tmp_path / "ecos").mkdir()
    (tmp_path / "ecos/profiles.yml").write_text(PROFILES)
    return {"XDG_CONFIG_HOME": str(tmp_path)}


def test_exact_repository_name_overrides_patterns_and_later_patterns_override_earlier(environment):
    profile = load_profile("claude", None, environment)

    names = ("acme/Web-Shop", "acme/web-blog", "acme/api")
    assert [profile.test_commands_for(name)[0].words[0] for name in names] == ["shop", "web", "all"]
    assert profile.setup_commands_for("acme/web-shop") == place_in_root(("prepare",))
    assert [*map(profile.lacks_tests, ("other/docs", "other/api"))] == [False, True]


def test_accepted_test_command_applies_only_if_the_profile_defines_none(environment):
    locate_accepted_tests(environment).write_text("# Mine.", "utf-16")
    proposal = RepositorySteps(setup=place_in_root(("npm", "ci")), test=place_in_root(("npm", "test")))
    add_accepted_commands("other/API", proposal, environment)
    add_accepted_commands("other/docs", proposal, environment)

    claude = load_profile("claude", None, environment)
    codex = load_profile("codex", None, environment)
    assert claude.setup_commands_for("other/api") == place_in_root(("npm", "ci"))
    assert (claude.test_commands_for("other/api"), claude.test_commands_for("other/docs")) == (
        place_in_root(("npm", "test")),
        (),
    )
    assert (codex.setup_commands_for("other/api"), codex.test_commands_for("other/api")) == (
        (),
        place_in_root(("own",)),
    )
    assert locate_accepted_tests(environment).read_text().startswith("# Mine.\n")
