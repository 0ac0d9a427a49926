"""Commands find the user's installation from any folder, but the processes that the runner starts do not."""

import os
from pathlib import Path

import pytest

from bot.basics.errors import Outage
from bot.cli.client import remote
from bot.cli.client.running_demo import Demo, announce_demo
from bot.cli.main import main
from bot.cli.terminal import Terminal
from bot.config.installation import add_installation_to_environment, find_installation, remember_installation
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.folder import Folder
from bot.system.private_files import write_private_file


@pytest.fixture
def user(tmp_path, folder, monkeypatch):
    """The variables of a user whose installation is ``folder``, and who is somewhere else."""
    variables = {"HOME": str(tmp_path / "home")}
    write_private_file(folder / "ecos.env", "ECOS_POLL=yes\n")
    assert remember_installation(variables, folder)
    (tmp_path / "elsewhere").mkdir()
    monkeypatch.chdir(tmp_path / "elsewhere")
    return variables


def choose(variables, command="status"):
    terminal = Terminal(variables)
    demo = terminal.choose_data_folder(command)
    return {**terminal.load_settings(), **demo}.get("ECOS_DATA_DIR")


def test_command_reads_remembered_installation_from_any_directory(user, capfd):
    assert main(["status", "WAZAA#29", "--json"], user) == 0
    assert "gerivdb/WAZAA#29" in capfd.readouterr().out


def test_environment_and_local_data_folder_override_remembered_installation(user, folder):
    assert choose(user) == str(folder)
    assert choose(user | {"ECOS_DATA_DIR": "other"}) == "other"
    assert choose(user | {"ECOS_URL": "http://127.0.0.1:1"}) is None
    Path(".ecos").mkdir()
    assert choose(user) is None
    with pytest.raises(Outage, match=f"Your installation is in {folder}"):
        remote.resolve_address(user)


def test_scan_in_current_folder_answers_only_reports_and_only_if_bot_stopped_before_it(user, folder):
    Path(".ecos").mkdir()
    Path(".ecos/.gitignore").touch()
    Path(".ecos/ledger.sqlite").touch()
    os.utime(folder / "ledger.sqlite", (2, 2))
    assert (choose(user, "brief"), choose(user, "split")) == (None, str(folder))

    (folder / "address").write_text("http://127.0.0.1:1\n")
    assert choose(user, "brief") == choose(user, "split") == str(folder)
    agent = user | {"ECOS_TOKEN": "ecos_" + "a" * 43}
    assert remote.resolve_address(agent).url == "http://127.0.0.1:1"

    (folder / "address").unlink()
    os.utime(".ecos/ledger.sqlite", (1, 1))
    assert choose(user, "brief") == str(folder)

    write_private_file(Path(".ecos/ecos.env"), "ECOS_POLL=yes\n")
    assert choose(user, "split") == ".ecos"


def test_running_demo_overrides_installation_except_for_ecos_run(user, folder, tmp_path, capsys):
    with announce_demo(user, Demo(str(tmp_path), "http://127.0.0.1:1", "story")) as ready:
        ready()
        assert (choose(user), choose(user, "run")) == (str(tmp_path), str(folder))
    assert f"For your real installation, set ECOS_DATA_DIR={folder}" in capsys.readouterr().err


def test_check_uses_remembered_installation_but_sends_no_exported_token_where_its_file_says(user, folder, capfd):
    write_private_file(folder / "ecos.env", "ECOS_GITHUB_API_URL=http://127.0.0.1:1/api\n")

    assert choose(user, "check") == str(folder)
    assert main(["check", "acme/api#1"], user | {"GITHUB_TOKEN": "ghp_" + "a" * 36}) != 0
    assert "no file may say where GITHUB_TOKEN goes" in capfd.readouterr().err


def test_data_folder_in_parent_directory_is_ignored(user, folder, tmp_path):
    (tmp_path / ".ecos").mkdir()
    write_private_file(tmp_path / ".ecos/ecos.env", "ECOS_POLL=yes\n")

    assert choose(user) == str(folder)
    assert choose({"HOME": str(tmp_path / "other")}) is None


def test_serve_uses_remembered_installation_unless_environment_configures_another_bot(user, folder):
    assert choose(user | {"ECOS_GITHUB_API_URL": "https://api.github.com/"}, "serve") == str(folder)
    for name in ("ECOS_APP_ID", "ECOS_ECOSYSTEM", "ECOS_GITHUB_API_URL"):
        assert choose(user | {name: "1"}, "serve") is None


@pytest.mark.parametrize("command", ["demo", "sandbox", "mcp", "group init"])
def test_demo_sandbox_mcp_and_group_init_never_use_remembered_installation(user, command):
    assert choose(user, command) is None


def test_agent_with_token_gets_installations_address_but_not_its_data_folder(user, folder):
    agent = user | {"ECOS_TOKEN": "ecos_" + "a" * 43}
    (folder / "address").write_text("http://127.0.0.1:1\n")

    found = remote.resolve_address(agent)

    assert (found.url, found.token) == ("http://127.0.0.1:1", agent["ECOS_TOKEN"])
    assert choose(agent) is None


@pytest.mark.parametrize("is_agent", [True, False])
def test_runner_subprocess_can_neither_find_nor_replace_remembered_installation(user, folder, tmp_path, is_agent):
    job = LaunchSpec(AgentLaunchProfile("any"), "acme/api", tmp_path, tmp_path, tmp_path, tmp_path, user)
    variables = job.build_environment(agent=is_agent)

    assert variables["HOME"] == user["HOME"]
    assert "ECOS_DATA_DIR" not in add_installation_to_environment(variables)
    assert not remember_installation(variables, tmp_path)
    assert find_installation(user) == folder


def test_installation_is_not_found_from_runner_workspace_without_runner_variables(user, tmp_path, monkeypatch):
    runner = Folder(tmp_path / "runner")
    with runner.reserve_runner_name("any"):
        (workspace := runner.work_folder / "7/12").mkdir(parents=True)
    monkeypatch.chdir(workspace)

    assert find_installation(user) is None


def test_installation_record_is_ignored_if_world_writable_or_settings_file_is_gone(user, folder):
    record = Path(user["HOME"], ".local/state/ecos/installation")
    record.chmod(0o666)
    assert find_installation(user) is None

    assert remember_installation(user, folder)
    (folder / "ecos.env").unlink()
    assert find_installation(user) is None


def test_tests_are_isolated_from_the_users_real_state_folder():
    assert not Path(os.environ["XDG_STATE_HOME"]).is_relative_to(Path.home() / ".local")
    assert find_installation(os.environ) is None
