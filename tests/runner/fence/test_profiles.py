"""Which profiles run inside bubblewrap, and which paths their agents get."""

import pytest

from bot.basics.errors import Misconfigured
from bot.config.folder import get_settings_path
from bot.config.installation import remember_installation
from bot.runner.agents.profiles import build_plain_profile, load_profiles
from bot.runner.folder import Folder
from bot.runner.plan_checkout.profiles import ProfileChooser
from bot.runner_api.plan_pulls import PlanPull
from bot.system.private_files import make_private_folder, write_private_file

TEXT = """
kilo: {reviewer: codex, fallback: qwen, agent_paths: {read: [~/key]}}
listed: {command: [a], bubblewrap: {read: [~/tools]}, reviewer: codex, fallback: qwen}
boxed: {command: [a], wrapper: [box], reviewer: codex, fallback: qwen}
free: {command: [a], bubblewrap: false}
script: {command: [a], script: true}
own: {command: [/opt/bin/goose, acp]}
"""


def load(tmp_path, **environment):
    (tmp_path / "profiles.yml").write_text(TEXT, "utf-8")
    return load_profiles(tmp_path / "profiles.yml", environment)


def test_choice_of_the_set_up_covers_every_profile_that_has_not_decided_otherwise(tmp_path):
    profiles = load(tmp_path, ECOS_BUBBLEWRAP="yes")

    assert {name for name, profile in profiles.items() if not profile.bubblewrap} == {"boxed", "free"}
    assert profiles["kilo"].reviewer_profile.bubblewrap
    assert profiles["kilo"].fallback_profiles[0].bubblewrap
    assert profiles["listed"].bubblewrap.read == ("~/tools",)
    assert [name for name, profile in load(tmp_path).items() if profile.bubblewrap] == ["listed"]


@pytest.mark.parametrize("name", ["listed", "boxed"])
def test_choice_of_the_set_up_does_not_replace_the_wrapper_that_others_get_from_the_agent(tmp_path, name):
    profiles = load(tmp_path, ECOS_BUBBLEWRAP="yes", ECOS_AGENT=name)
    agent = profiles[name]

    for other in (agent.reviewer_profile, agent.fallback_profiles[0], profiles["ecos-copy"]):
        assert (other.wrapper, other.bubblewrap) == (agent.wrapper, agent.bubblewrap)


def test_revert_does_without_bubblewrap_where_its_agent_does_but_a_copy_does_not(tmp_path):
    profiles = load(tmp_path, ECOS_BUBBLEWRAP="yes", ECOS_AGENT="free")

    assert [profiles[name].has_wrapper for name in ("ecos-revert", "ecos-copy", "script")] == [False, True, True]


def test_script_gets_the_agents_listed_paths_with_its_tests_but_not_its_container(tmp_path):
    beside_list, beside_box = (
        load(tmp_path, ECOS_BUBBLEWRAP="yes", ECOS_AGENT=name)["script"] for name in ("listed", "boxed")
    )

    assert (beside_list.predecessor.name, beside_list.bubblewrap.read) == ("listed", ("~/tools",))
    assert (beside_box.predecessor, beside_box.wrapper, beside_box.has_wrapper) == (None, (), True)


def test_choice_of_the_set_up_covers_a_checkout_where_no_runner_has_run(tmp_path):
    chooser = ProfileChooser((), Folder(tmp_path), {"HOME": str(tmp_path), "ECOS_BUBBLEWRAP": "yes"})

    assert chooser.choose_profile("acme/api").bubblewrap


def test_misspelled_choice_is_refused_and_not_taken_for_no(tmp_path):
    with pytest.raises(Misconfigured, match="ECOS_BUBBLEWRAP"):
        load(tmp_path, ECOS_BUBBLEWRAP="yse")


def test_each_agent_has_its_own_paths_which_a_profile_adds_to(tmp_path):
    profiles, shipped = load(tmp_path, ECOS_BUBBLEWRAP="yes"), load_profiles(None, {})

    assert profiles["kilo"].agent_paths.read == (*shipped["kilo"].agent_paths.read, "~/key")
    assert profiles["kilo"].reviewer_profile.agent_paths == shipped["codex"].agent_paths
    assert profiles["own"].agent_paths == shipped["goose"].agent_paths


def test_shipped_agents_name_their_settings_and_may_write_only_a_sign_in():
    agents = [profile for profile in load_profiles(None, {}).values() if not profile.script]

    assert all(profile.agent_paths.read for profile in agents)
    writable = {path.rpartition("/")[2] for profile in agents for path in profile.agent_paths.write}
    assert writable == {".credentials.json", "auth.json", "oauth_creds.json"}


@pytest.mark.parametrize(
    ("saved", "variables", "is_wrapped"),
    [
        ("yes", {"ECOS_URL": "https://ecos.example"}, True),
        ("yes", {"ECOS_TOKEN": "token"}, True),
        ("yes", {"ECOS_TOKEN": "token", "ECOS_DATA_DIR": "elsewhere"}, True),
        ("no", {"ECOS_TOKEN": "token"}, False),
        ("yes", {"ECOS_TOKEN": "token", "ECOS_BUBBLEWRAP": "no"}, False),
        ("yes", {"ECOS_TOKEN": "token", "ECOS_DEMO_CONFIG": "demo"}, False),
    ],
)
def test_choice_of_the_set_up_covers_a_runner_with_its_own_address_or_token(tmp_path, saved, variables, is_wrapped):
    home = dict.fromkeys(("HOME", "XDG_STATE_HOME", "LOCALAPPDATA"), str(tmp_path))
    make_private_folder(tmp_path / "data")
    write_private_file(get_settings_path(tmp_path / "data"), f"ECOS_BUBBLEWRAP={saved}\n")
    assert remember_installation(home, tmp_path / "data")

    profiles = load(tmp_path, **home, **variables)

    for profile in (profiles["kilo"], profiles["script"], build_plain_profile("plain", home | variables)):
        assert bool(profile.bubblewrap) == is_wrapped


def test_checkout_runs_the_work_of_several_profiles_only_if_bubblewrap_shows_them_the_same(tmp_path):
    load(tmp_path)
    folder = Folder(tmp_path / "runner")
    folder.create_subfolders()
    for name in ("kilo", "script", "listed", "free"):
        folder.record_profile_source(name, tmp_path / "profiles.yml", has_wrapper=name != "free")
    pull = PlanPull("shop/core", 1, is_merged=False, is_by_outsider=False, issues=(), profile="script")
    chooser = ProfileChooser([pull], folder, {"ECOS_BUBBLEWRAP": "yes"})
    profiles = load(tmp_path, ECOS_BUBBLEWRAP="yes")

    chooser.check_may_run(profiles["kilo"], ["shop/core"])
    for name in ("listed", "free"):
        with pytest.raises(Misconfigured, match="outside its isolation"):
            chooser.check_may_run(profiles[name], ["shop/core"])
