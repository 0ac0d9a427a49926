"""Commands that read no settings themselves still know that a person has accepted bubblewrap in the set-up."""

import pytest

from bot.cli.agents import local_jobs
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.init.files import save_settings
from bot.cli.plans.script_check import check_script
from bot.runner.profiles.recorded import load_local_profile


@pytest.fixture
def environment(tmp_path):
    variables = {"HOME": str(tmp_path), "ECOS_DATA_DIR": str(tmp_path / "data")}
    (tmp_path / "data").mkdir(mode=0o700)
    save_settings(tmp_path / "data", {"ECOS_BUBBLEWRAP": "yes"})
    (tmp_path / ".config/ecos").mkdir(parents=True)
    (tmp_path / ".config/ecos/profiles.yml").write_text("tidy: {command: [tidy], script: true}\n")
    folder = locate_runner_folder(variables, None).create()
    (folder.root / "runners").mkdir(exist_ok=True)
    for name in ("kilo", "tidy"):
        folder.record_profile_source(name, None, has_wrapper=True)
    return variables


def test_planner_of_a_split_keeps_its_bubblewrap(environment, monkeypatch):
    monkeypatch.setattr(local_jobs, "connect_as_operator", lambda _: None)

    profiles = local_jobs.LocalJobs(environment, print).profiles

    assert load_local_profile("kilo", profiles.folder, profiles.environment).bubblewrap


def test_script_that_has_run_inside_bubblewrap_gets_no_warning(environment, capsys):
    check_script(environment, "tidy")

    assert capsys.readouterr().err == ""
