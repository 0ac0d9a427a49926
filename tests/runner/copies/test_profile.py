"""The script that makes copies needs no entry in the user's profiles."""

import json

import pytest

from bot.basics.errors import Misconfigured
from bot.record.previews import COPY_PROFILE
from bot.runner.agents.profiles import load_profile, load_script
from bot.runner.folder import Folder
from bot.runner.profiles.enrolment import warn_of_missing_wrapper


def load(folder, profiles, name=COPY_PROFILE):
    file = folder / "ecos/profiles.yml"
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps(profiles), "utf-8")
    return load_script(name, {"XDG_CONFIG_HOME": str(folder), "ECOS_AGENT": "kilo"})


def test_copies_are_tested_with_the_commands_and_in_the_wrapper_of_the_agent(tmp_path):
    profile = load(tmp_path, {"kilo": {"test": ["check"], "wrapper": ["box"]}})

    assert [command.words for command in profile.test_commands_for("shop/api")] == [("check",)]
    assert (profile.wrapper, profile.limits["slots"]) == (("box",), 4)


def test_user_may_give_it_limits_but_no_command(tmp_path):
    assert load(tmp_path, {COPY_PROFILE: {"limits": {"slots": 8}}}).limits["slots"] == 8
    with pytest.raises(Misconfigured, match="comes with ecos, and starts no command"):
        load(tmp_path, {COPY_PROFILE: {"command": ["cp"]}})


def test_it_is_not_offered_in_place_of_an_unknown_script(tmp_path):
    with pytest.raises(Misconfigured, match="no script 'fix': define it"):
        load(tmp_path, {"kilo": {"test": ["check"]}}, "fix")


@pytest.mark.parametrize("names", [[COPY_PROFILE], ["kilo", COPY_PROFILE]])
def test_it_warns_only_of_the_tests_and_only_if_nothing_else_has(tmp_path, names):
    folder = Folder(tmp_path / "runner").create()
    (folder.root / "runners").mkdir(exist_ok=True)
    said = []
    for name in names:
        warn_of_missing_wrapper(load_profile(name, None, {"XDG_CONFIG_HOME": str(tmp_path)}), folder, said.append)

    (warning,) = said
    assert "no isolation" in warning
    assert "tests" in warning
    assert "script" not in warning
