"""When a command uses a running demo, and when it must not."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from types import SimpleNamespace

import click
import pytest

from bot.cli import group
from bot.cli import main as terminal
from bot.cli.agents import crewai_install
from bot.cli.client.running_demo import (
    COMMANDS_NEVER_USING_DEMO,
    COMMANDS_PREFERRING_SCAN,
    Demo,
    announce_demo,
    redirect_to_demo,
)
from bot.cli.lab import tutorial_sandbox
from bot.cli.terminal import Terminal
from bot.config.folder import (
    get_app_key_path,
    get_bot_address_path,
    get_ledger_path,
    get_local_group_path,
    get_operator_token_path,
    get_settings_path,
)
from bot.config.variables import get_data_dir
from bot.lab.examples.example import install_profile
from bot.lab.runs.lab import PROFILE
from bot.runner.agents.profiles import load_profiles, locate_accepted_tests, locate_user_profiles
from tests.end_to_end.process import ROOT

Capture = pytest.CaptureFixture[str]
User = dict[str, str]
URL = "http://127.0.0.1:8029"
NOTICE = f"Using the simulated GitHub at {URL}.\n"
STALE = "This may be out of date: ecos is not running"
"""No bot runs in these tests."""


@pytest.fixture
def user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> User:
    """The environment of somebody in an empty folder."""
    (tmp_path / "here").mkdir()
    monkeypatch.chdir(tmp_path / "here")
    return {"HOME": str(tmp_path / "home")}


@pytest.fixture
def demo(user: User, folder: Path) -> Iterator[Demo]:
    with announce_demo(user, running := Demo(str(folder), URL, "story.yml")) as ready:
        ready()
        yield running


def files(user: User) -> list[Path]:
    return [*Path(user["HOME"]).rglob("demos/*.json")]


def used(user: User, command: str = "status") -> str | None:
    return redirect_to_demo(user, command).get("ECOS_DATA_DIR")


def test_commands_print_notice_when_using_running_demo_but_help_does_not(
    user: User, demo: Demo, capfd: Capture
) -> None:
    for words, err in (("status WAZAA#29", NOTICE), ("log verify", NOTICE), ("status --help", "")):
        assert terminal.main(words.split(), user) == 0
        assert capfd.readouterr().err.partition(STALE)[0] == err
    assert not [*Path().iterdir()]


@pytest.mark.parametrize(
    "words", ["serve", "mcp", "run --agent none", "erase WAZAA#29 --yes", "backup copy", "log backup copy", "leave"]
)
def test_serve_erase_backup_and_similar_commands_never_use_running_demo(
    user: User, demo: Demo, capfd: Capture, words: str
) -> None:
    assert terminal.main(words.split(), user) != 0
    said = "".join(capfd.readouterr())
    assert (URL in said, demo.folder in said, Path("copy").exists()) == (False, False, False)


@pytest.mark.parametrize(("command", "variables"), [("merge", {"ECOS_URL": "mine"}), ("run", {}), ("doctor", {})])
def test_command_that_passes_over_a_demo_says_so(user, demo, capfd, command, variables):
    assert used(user | variables, command) is None
    assert f"`ecos {command}` uses your real installation" in capfd.readouterr().err
    used(user | {"ECOS_DATA_DIR": demo.folder}, command)
    assert capfd.readouterr().err == ""


def test_install_of_crewai_says_nothing_of_a_running_demo(user, demo, capfd, monkeypatch):
    monkeypatch.setattr(crewai_install, "install_with_progress", lambda *_: True)
    assert terminal.main(["crewai", "--install"], user) == 0
    out, err = capfd.readouterr()
    assert ("CrewAI is now installed" in out, err) == (True, "")


def test_command_that_reaches_a_demo_by_its_address_or_another_path_is_not_called_real(user, demo, capfd):
    get_bot_address_path(Path(demo.folder)).write_text("http://127.0.0.1:8030\n")
    agent = user | {"ECOS_TOKEN": "of an agent"}
    used(agent | {"ECOS_URL": "http://127.0.0.1:8030"}, "ask")
    used(agent | {"ECOS_URL": "http://localhost:8030/"}, "mcp")
    used(user | {"ECOS_DATA_DIR": demo.folder + os.sep}, "ask")
    assert capfd.readouterr().err == ""

    for caller, command, port in ((agent, "ask", 8031), (agent, "erase", 8030), (user, "merge", 8030)):
        used(caller | {"ECOS_URL": f"http://127.0.0.1:{port}"}, command)
        assert "uses your real installation" in capfd.readouterr().err


def test_demo_replaces_github_token_and_accepted_tests_but_keeps_profiles_and_agent_token(user, tmp_path):
    variables = {"GH_TOKEN": "simulated", **install_profile({"command": ["script"]}, tmp_path)}
    locate_user_profiles(user).parent.mkdir(parents=True)
    locate_user_profiles(user).write_text("mine: {command: [agent]}")
    beside = Terminal(user | {"GH_TOKEN": "real", "ECOS_TOKEN": "of an agent"})
    with announce_demo(user, Demo(str(tmp_path), URL, "", variables)) as ready:
        ready()
        beside.choose_data_folder("merge")
        assert json.loads(files(user)[0].read_text()).keys() == {"folder", "url", "story"}, "0.2 reads no others"

    assert "real" not in beside.environment.values()
    assert beside.environment["ECOS_TOKEN"] == "of an agent", "without it, an agent would act as the operator"
    assert locate_accepted_tests(beside.environment) == tmp_path / "config/tests.yml"
    assert load_profiles(None, beside.environment).keys() >= {"mine", PROFILE}


def test_all_commands_in_the_demo_exclusion_lists_exist() -> None:
    for words in COMMANDS_NEVER_USING_DEMO | COMMANDS_PREFERRING_SCAN:
        command: click.Command | None = group.ecos
        for word in words.split():
            assert isinstance(command, click.Group)
            command = command.get_command(click.Context(command), word)
        assert command is not None, words


@pytest.mark.parametrize("name", ["ECOS_DATA_DIR", "ECOS_URL"])
def test_data_dir_or_url_variable_overrides_running_demo(user: User, demo: Demo, name: str) -> None:
    assert redirect_to_demo(user | {name: "mine"}, "status") == user | {name: "mine"}
    assert used(user | {name: ""}) == demo.folder


@pytest.mark.parametrize(
    "place", [get_settings_path, get_app_key_path, get_operator_token_path, get_local_group_path, get_ledger_path]
)
def test_local_server_data_folder_overrides_running_demo(user: User, demo: Demo, place: Callable[[Path], Path]) -> None:
    (get_data_dir({}) / "sandbox").mkdir(parents=True)
    assert used(user, "session") == demo.folder
    place(get_data_dir({})).touch()
    assert used(user, "session") is None


def test_scan_newer_than_demo_is_used_for_commands_that_a_scan_supports(user: User, demo: Demo, capfd: Capture) -> None:
    get_data_dir({}).mkdir()
    (get_data_dir({}) / ".gitignore").touch()
    (ledger := get_ledger_path(get_data_dir({}))).touch()
    began = files(user)[0].stat().st_mtime
    os.utime(ledger, (began - 1, began - 1))
    assert used(user) == demo.folder
    assert "For your scan, set ECOS_DATA_DIR=.ecos" in capfd.readouterr().err
    os.utime(ledger, (began + 1, began + 1))
    assert (used(user), used(user, "session")) == (None, demo.folder)
    assert "Using your scan" in capfd.readouterr().err


def test_newest_of_two_running_demos_is_used(user: User, demo: Demo, tmp_path: Path, capfd: Capture) -> None:
    with announce_demo(user, demo._replace(folder=str(tmp_path))) as ready:
        ready()
        assert used(user) == str(tmp_path)
        assert "the newest of 2" in capfd.readouterr().err
    assert (used(user), len(files(user))) == (demo.folder, 1)


def test_a_command_waits_while_the_demo_loads(
    user: User, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd: Capture
) -> None:
    loading = Demo(str(tmp_path), URL, "")
    with announce_demo(user, loading) as ready:
        monkeypatch.setattr("time.sleep", lambda _: ready())
        assert used(user) == loading.folder
        assert "It is still starting" in capfd.readouterr().err
    with ExitStack() as stack:
        stack.enter_context(announce_demo(user, loading))
        monkeypatch.setattr("time.sleep", lambda _: stack.close())
        assert terminal.main(["status"], user) == 1
        assert "again: `ecos demo`" in capfd.readouterr().err


def test_killed_demo_is_ignored_and_next_demo_removes_its_state_file(user: User, tmp_path: Path) -> None:
    code = (
        "import os; from bot.cli.client.running_demo import *\n"
        "with announce_demo(os.environ, Demo(os.environ['HOME'], '', '')) as ready:\n"
        "    ready(); print(flush=True); input()"
    )
    pipe = subprocess.PIPE
    with subprocess.Popen([sys.executable, "-c", code], cwd=ROOT, env=user, stdin=pipe, stdout=pipe) as process:
        assert process.stdout is not None
        process.stdout.readline()
        assert used(user) == user["HOME"]
        process.kill()
    assert (used(user), len(files(user))) == (None, 1)
    with announce_demo(user, Demo(str(tmp_path), URL, "")):
        pass
    assert [*Path(user["HOME"]).rglob("demos/*")] == []


def test_demo_state_file_writable_or_owned_by_other_users_is_ignored(
    user: User, demo: Demo, monkeypatch: pytest.MonkeyPatch
) -> None:
    (file,) = files(user)
    for path, mode in ((file, 0o600), (file.parent, 0o700)):
        assert path.stat().st_mode & 0o777 == mode
        path.chmod(mode | 0o020)
        assert used(user) is None
        path.chmod(mode)
    assert used(user) == demo.folder
    owner = file.stat().st_uid
    monkeypatch.setattr(os, "geteuid", lambda: owner + 1)
    if owner == 0:  # what root owns is trusted
        os.chown(file, 2, -1)
    assert used(user) is None


@pytest.mark.parametrize("text", ["", "[]", '{"folder": "/no/such", "url": "", "story": ""}'])
def test_damaged_demo_state_file_is_ignored(user: User, demo: Demo, text: str) -> None:
    files(user)[0].write_text(text)
    assert used(user) is None


@pytest.mark.parametrize("homeless", [{}, {"HOME": "."}, {"XDG_STATE_HOME": "state"}])
def test_demo_without_home_directory_tells_user_to_set_ecos_data_dir(
    user: User, homeless: User, capfd: Capture
) -> None:
    with announce_demo(homeless, Demo("/data", URL, "")):
        assert not [*Path().iterdir()]
    assert "Set ECOS_DATA_DIR=/data there" in capfd.readouterr().err


@pytest.mark.parametrize(
    ("words", "variables", "said"),
    [
        ("--agents a", {"ECOS_APP_ID": "1"}, "ECOS_PRIVATE_KEY is not set"),
        ("--agents a", {"ECOS_DATA_DIR": "data"}, "ECOS_APP_ID is not set"),
        ("--agents a", {"HOME": "/nowhere"}, "ECOS_APP_ID is not set"),
        ("--add a", {}, "set ECOS_DATA_DIR as `ecos orchestrate` printed it"),
    ],
)
@pytest.mark.usefixtures("demo")
def test_orchestrate_reports_missing_settings_instead_of_falling_back_to_demo(
    user: User, capfd: Capture, words: str, variables: User, said: str
) -> None:
    assert terminal.main(["orchestrate", *words.split()], user | variables) == 2
    assert said in capfd.readouterr().err


def test_command_says_that_a_sandbox_with_open_questions_is_still_starting(user, tmp_path, monkeypatch, capfd):
    def run_status(*_, **__):
        terminal.main(["status"], user)
        raise click.Abort

    def interrupt(_):
        raise KeyboardInterrupt

    monkeypatch.setattr(tutorial_sandbox, "prepare_start", run_status)
    monkeypatch.setattr("time.sleep", interrupt)
    with pytest.raises(click.Abort):
        tutorial_sandbox._run_ecos(SimpleNamespace(environment=user), Demo(str(tmp_path / "data"), URL, ""), None, "")

    said = capfd.readouterr().err
    assert ("It is still starting" in said, "has no data" in said, files(user)) == (True, False, [])
