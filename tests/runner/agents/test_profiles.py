"""Profile files, and the commands that are made from them."""

import re
from copy import replace
from pathlib import Path
from typing import get_args

import pytest

from bot.basics.errors import Misconfigured
from bot.config.document import parse_document
from bot.runner.agents import profile_keys
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import parse_repositories
from bot.runner.agents.profiles import list_user_profile_names, load_profile, load_profiles
from bot.runner_api import runs as arguments
from bot.toolchains.project_command import place_in_root
from tests.runner.agents.jobs import build_agent_job

MANUAL = (Path(__file__).parents[3] / "docs/reference/profiles.md").read_text("utf-8")


def read(folder: Path, text: str) -> dict[str, AgentLaunchProfile]:
    (folder / "p.yml").write_text(text, "utf-8")
    return load_profiles(folder / "p.yml", {})


def test_profiles_that_ecos_cannot_look_for_are_not_taken_for_missing(tmp_path: Path) -> None:
    closed_folder = tmp_path / ("long" * 100)  # Even root cannot look into it.

    with pytest.raises(Misconfigured, match=r"cannot read .*File name too long"):
        load_profiles(None, {"HOME": str(tmp_path), "XDG_CONFIG_HOME": str(closed_folder)})


def test_profile_inherits_and_overrides_settings_of_the_profile_it_extends(tmp_path: Path) -> None:
    found = read(
        tmp_path,
        """
claude:
  test: [pytest, -q]
  limits: {attempts: 2, dollars: 2.50}
  repositories:
    Acme/Web: {setup: [[npm, ci], [npm, run, build]], test: []}
fast:
  extends: claude
  arguments: [--model, 4.50, no, {workspace}, " a "]
  variables: [NPM_TOKEN]
  limits: {attempts: 1}
  skills: {python: 4}
""",
    )
    fast = found["fast"]

    assert (fast.command[0], fast.output, fast.skills) == ("claude", "claude", (("python", 4),))
    assert fast.arguments == ("--model", "4.50", "no", "{workspace}", " a ")
    assert ("ANTHROPIC_API_KEY" in fast.agent_variables, fast.variables) == (True, ("NPM_TOKEN",))
    assert (fast.limits, found["claude"].limits["attempts"]) == ({"attempts": 1, "dollars": 2.5}, 2)
    assert (fast.test_commands_for("acme/api"), fast.test_commands_for("acme/WEB")) == (
        place_in_root(("pytest", "-q")),
        (),
    )
    assert fast.setup_commands_for("acme/web") == place_in_root(("npm", "ci"), ("npm", "run", "build"))


def test_allowed_paths_are_normalized_to_git_style(tmp_path: Path) -> None:
    profile = read(tmp_path, r"claude: {allow: [./.env, tests\keys\*.pem, vendor/]}")["claude"]
    assert profile.allow == (".env", "tests/keys/*.pem", "vendor/*")


MISTAKES = {
    "test: pytest -q": "ecos uses no shell",
    "tests: [pytest]": "did you mean test?",
    "command: [./agent.sh]": "would be a file of the repository",
    'arguments: ["{title}"]': "no text of an issue goes into a command",
    'arguments: ["{promptfile}"]': "did you mean {prompt_file}?",
    'setup: ["a\\0"]': "without NUL",
    "environment: {A: }": "is missing",
    "variables: [gh_token]": "no credential for GitHub",
    "variables: [A=b]": "only the variable's name",
    f"environment: {{A: ghp_{'a' * 36}}}": "no credential for GitHub",
    "limits: {dollars: '2,50'}": "such as 5 or 2.50",
    "limits: {slots: 51}": "at most 50 slots",
    "success_codes: [ok]": "write an exit code",
    "allow: [../.env]": "from the repository's root",
    "silence: 10": "such as 30s",
    "repositories: {web: {test: [x]}}": "with its owner",
    "bubblewrap: {read: [bin]}": "whole path",
    "extends: nobody": "must be one of claude",
}


def test_each_error_in_a_profile_file_is_reported_with_its_line_number(tmp_path: Path) -> None:
    text = "".join(f"a{n}:\n  {row}\n" for n, row in enumerate(MISTAKES))

    with pytest.raises(Misconfigured) as refused:
        read(tmp_path, text)

    said = str(refused.value).splitlines()
    for nth, (line, words) in enumerate(zip(said, MISTAKES.values(), strict=True)):
        assert f"p.yml, line {2 * nth + 2}: " in line
        assert words in line
    assert "ghp_" not in str(refused.value)


def test_profiles_are_loaded_from_the_users_config_folder_not_the_working_directory(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "ecos").mkdir()
    (tmp_path / "ecos/profiles.yml").write_text("mine: {extends: codex}", "utf-8")
    monkeypatch.chdir(tmp_path)

    assert list_user_profile_names({"XDG_CONFIG_HOME": str(tmp_path)}) == ["mine"]
    with pytest.raises(Misconfigured, match="there is no profile 'mine': take one of aider, "):
        load_profile("mine", None, {"XDG_CONFIG_HOME": "."})


def test_command_option_is_included_only_if_its_placeholder_has_a_value(tmp_path: Path) -> None:
    command = ["a", "--most", "{dollars}", "-v", "--also={dollars}", "${id}", "~/x"]
    job = build_agent_job(tmp_path, command=command, wrapper=["box", "-e", "{variable}"])
    rest = "${id}", f"{tmp_path}/home/x"

    assert job.build_agent_command()[-7:] == ("COMPOSE_PROJECT_NAME", "-e", "ECOS_TOKEN", "a", "-v", *rest)
    assert replace(job, dollars=0.001).build_agent_command()[-6:-2] == ("--most", "0.01", "-v", "--also=0.01")
    assert "ECOS_TOKEN" not in job.wrap_command(("pytest",))


def test_error_for_a_missing_agent_program_names_the_program(tmp_path: Path) -> None:
    unusable = build_agent_job(tmp_path, command=["no-such-agent"])
    with pytest.raises(CannotStart, match="needs the program no-such-agent, "):
        unusable.resolve_program(unusable.build_agent_command())


def test_limit_names_and_maximum_slots_of_profiles_match_those_of_the_bot() -> None:
    assert get_args(arguments.LimitName) == profile_keys.LIMIT_NAMES
    assert arguments.MAX_SLOTS == profile_keys.MAX_SLOTS


def test_profile_manual_has_valid_examples_and_covers_every_profile_key_and_placeholder(tmp_path: Path) -> None:
    for example in re.findall(r"```yaml\n(.*?)```", MANUAL, re.DOTALL):
        is_for_tests_file = example.startswith("acme/")
        assert parse_repositories(parse_document(example, "")) if is_for_tests_file else read(tmp_path, example)
    placeholders = (f"{{{name}}}" for name in profile_keys.PLACEHOLDER_NAMES)
    names = (*load_profiles(None, {}), *profile_keys.PARSERS_BY_KEY, *placeholders)

    assert [name for name in names if f"`{name}`" not in MANUAL] == []


@pytest.mark.parametrize(
    ("written", "people"),
    [
        ("sam", ("sam",)),
        ('["@sam", "renovate[bot]"]', ("sam", "renovate[bot]")),
        ("Write-Access", ("write-access",)),
        ("[]", ()),
    ],
)
def test_works_for_takes_one_login_or_a_list_and_holds_for_the_fallback(tmp_path: Path, written, people) -> None:
    text = f"kilo: {{works_for: {written}, fallback: codex}}\ncodex: {{works_for: [eve]}}"
    (tmp_path / "p.yml").write_text(text, "utf-8")

    profile = load_profile("kilo", tmp_path / "p.yml", {})

    assert [profile.works_for, *(fallback.works_for for fallback in profile.fallback_profiles)] == [people, people]


@pytest.mark.parametrize("written", ["sam, rita", "[acme/team]", '"*"', "{sam: true}"])
def test_works_for_refuses_what_is_no_login(tmp_path: Path, written) -> None:
    with pytest.raises(Misconfigured, match=r"works_for.*\[sam"):
        read(tmp_path, f"kilo:\n  works_for: {written}")
