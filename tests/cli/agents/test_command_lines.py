"""A command is shown and typed as one line."""

from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.cli.agents.repository_commands.changing import ChangeRequest, change_commands
from bot.record.previews import COPY_PROFILE
from bot.runner.agents.command_lines import format_whole_command, parse_command_lines
from bot.runner.agents.launch import format_command
from bot.runner.agents.profiles import DEMO_CONFIG_VARIABLE, load_profile
from bot.runner.profiles.saved_commands import describe_commands, save_typed_commands
from bot.system.terminal import format_powershell_word, split_for_powershell
from bot.text.secrets import SecretScanner
from bot.toolchains.project_command import ProjectCommand, place_in_root

SECRETS = SecretScanner(["the-key-of-the-gateway"])


@pytest.mark.parametrize(
    "command",
    [
        ProjectCommand(("pytest", "-k", "not slow", "")),
        ProjectCommand(("pip", "install", "six>=1", "a; python_version<'4'")),
        ProjectCommand(("sh", "-c", "make && echo 'it''s \"done\"'"), "my web", (("CI", "true"), ("NAME", "a b"))),
    ],
)
def test_line_gives_its_command_back(command):
    assert parse_command_lines([format_whole_command(command, SECRETS), " "], (), SECRETS) == (command,)


@pytest.mark.parametrize("folder", ["", "backend", "my web/(app)"])
def test_form_of_a_proposal_gives_its_command_back(folder):
    command = ProjectCommand(("pytest", "-k", "a (in b)"), folder)

    assert parse_command_lines([format_command(command)], (), SECRETS) == (command,)


def test_line_hides_a_secret_and_keeps_it_while_it_is_unchanged():
    command = ProjectCommand(("check", "the-key-of-the-gateway"), variables=(("KEY", "the-key-of-the-gateway"),))
    line = format_whole_command(command, SECRETS)

    assert "gateway" not in line
    assert parse_command_lines([line], [command], SECRETS) == (command,)
    with pytest.raises(UserMistake, match="in place of a secret"):
        parse_command_lines([f"{line} -v"], [command], SECRETS)


@pytest.mark.parametrize(
    "line",
    [
        *("npm ci && npm test", "cd web", "cd web &&", "CI=true", "cd ../x && make", "cd /x && make", "a 'b", "a\x1b"),
        *("make (in ../x)", "cd api && make (in web)"),
        *("npm ci; npm test", "npm ci&&npm test", "make 2>/dev/null", "$env:CI=1", "source .venv/bin/activate"),
    ],
)
def test_line_that_is_not_one_command_in_the_repository_is_refused(line):
    with pytest.raises(UserMistake):
        parse_command_lines([line], (), SECRETS)


@pytest.mark.parametrize(("test", "ask_agent"), [(["make"], False), ([], True)])
def test_agent_in_a_run_neither_saves_commands_nor_starts_a_search(tmp_path, test, ask_agent):
    environment = dict.fromkeys(("HOME", "APPDATA", "LOCALAPPDATA", "XDG_CONFIG_HOME"), str(tmp_path))
    request = ChangeRequest(["acme/api"], None, [], test, ask_agent=ask_agent, accept=False)

    with pytest.raises(UserMistake, match="Only a person"):
        change_commands(environment | {"ECOS_IN_RUN": "1"}, request)

    assert not (tmp_path / "ecos/tests.yml").exists()


def test_backslash_is_an_ordinary_character_on_windows():
    line = r""".venv\Scripts\python A='it''s' "b c" ''"""

    assert split_for_powershell(line) == [r".venv\Scripts\python", "A=it's", "b c", ""]
    with pytest.raises(ValueError, match="quote"):
        split_for_powershell("a 'b")


def test_commands_of_the_sandbox_are_shown_with_its_own_file(tmp_path):
    environment = dict.fromkeys(("HOME", "APPDATA", "XDG_CONFIG_HOME", DEMO_CONFIG_VARIABLE), str(tmp_path))
    file = tmp_path / "profiles.yml"
    file.write_text("scripted: {command: [agent], test: [pytest]}")
    profile = load_profile("scripted", None, environment)

    assert describe_commands(profile, "acme/api", environment).profile_file == str(file)


def test_script_that_is_tested_with_the_accepted_commands_of_an_agent_has_none_of_its_own(tmp_path):
    environment = dict.fromkeys(("HOME", "APPDATA", "LOCALAPPDATA", "XDG_CONFIG_HOME"), str(tmp_path))
    file = tmp_path / "ecos/profiles.yml"
    file.parent.mkdir()
    file.write_text("kilo: {repositories: {acme/web: {test: [make]}}}")
    save_typed_commands(load_profile("kilo", None, environment), "acme/api", environment, setup=[], test=["pytest"])
    copier = replace(load_profile(COPY_PROFILE, None, environment), predecessor=load_profile("kilo", None, environment))

    assert describe_commands(copier, "acme/api", environment).profile_file == ""
    assert describe_commands(copier, "acme/web", environment).profile_file == str(file)
    save_typed_commands(copier, "acme/api", environment, setup=[], test=["tox"])
    with pytest.raises(UserMistake, match=r"Change or remove them in .*profiles\.yml"):
        save_typed_commands(copier, "acme/web", environment, setup=[], test=["tox"])


def test_list_that_the_profile_has_is_not_saved_but_the_other_is(tmp_path):
    environment = dict.fromkeys(("HOME", "APPDATA", "LOCALAPPDATA", "XDG_CONFIG_HOME"), str(tmp_path))
    file = tmp_path / "ecos/profiles.yml"
    file.parent.mkdir()
    file.write_text("kilo: {setup: [uv, sync]}")
    profile = load_profile("kilo", None, environment)

    with pytest.raises(UserMistake, match=r"Change or remove them in .*profiles\.yml"):
        save_typed_commands(profile, "Acme/API", environment, setup=["make"], test=["pytest"])
    assert not file.with_name("tests.yml").exists()
    save_typed_commands(profile, "Acme/API", environment, setup=["uv sync"], test=["pytest"])

    assert load_profile("kilo", None, environment).test_commands_for("acme/api") == place_in_root(("pytest",))


def test_search_for_commands_does_not_offer_scripts_as_its_agent(tmp_path):
    environment = dict.fromkeys(("HOME", "APPDATA", "LOCALAPPDATA", "XDG_CONFIG_HOME"), str(tmp_path))
    (tmp_path / "ecos").mkdir()
    scripts = "".join(f"{name}: {{script: true, command: [touch, new]}}\n" for name in ("https", "index"))
    (tmp_path / "ecos/profiles.yml").write_text(scripts, "utf-8")

    with pytest.raises(UserMistake, match=r"which agent to ask.*--test"):
        change_commands(environment, ChangeRequest(["acme/api"], None, [], [], ask_agent=True, accept=False))


@pytest.mark.parametrize(
    ("word", "quoted"),
    [
        ("uv run pytest", '"uv run pytest"'),
        (r"C:\Users\Zoé d'Arc", '"C:\\Users\\Zoé d\'Arc"'),
        ("acme/api#12", "'acme/api#12'"),
        ("$HOME", "'$HOME'"),
        ('say "a"', """'say "a"'"""),
        ("C:\\My plans\\", "'C:\\My plans\\'"),
    ],
)
def test_word_gets_the_quotes_of_cmd_on_windows_unless_powershell_would_change_it(word: str, quoted: str) -> None:
    assert format_powershell_word(word) == quoted
    assert split_for_powershell(quoted) == [word]
