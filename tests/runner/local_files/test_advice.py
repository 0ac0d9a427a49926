"""If a base fails and ignores a ``.env`` of which it has an example, its result names ``local_files``."""

import os

import pytest
import yaml

from bot.basics.vocabulary import Language
from bot.cli.agents.repository_commands.printing import format_base_test
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_profile
from bot.runner.git.program import Git
from bot.runner.testing import env_examples
from bot.runner.testing.base_results import fetch_base_tip, run_base_test
from bot.runner.testing.env_examples import list_files_with_example, list_ignored_env_files
from bot.runner_api.preflight.report import BaseTest, Preflight
from bot.runner_api.preflight.texts import describe_base_test
from tests.runner.git.origin import commit_files, run_git_command

FAILED = BaseTest(
    "kilo",
    "acme/shop",
    "main",
    outcome="failed",
    can_be_compared=True,
    unlisted_env_files=(".env", "my app/#1/.env"),
    profiles_file="/srv/ecos/profiles.yml",
)


@pytest.mark.parametrize(
    ("paths", "files"),
    [
        *(([name], [".env"]) for name in (".env.example", ".env.sample", "env.dist", ".env-template", "example.env")),
        ([".env.test.example", "a/.env.example", ".env.example", ".env.dist"], [".env", ".env.test", "a/.env"]),
        ([".env.example", ".env"], []),
        ([".envrc", ".env.test", "environment.example", ".env.example.md"], []),
    ],
)
def test_example_stands_for_the_untracked_file_beside_it(paths, files):
    assert list_files_with_example(paths) == files


@pytest.mark.slow
@pytest.mark.anyio
@pytest.mark.parametrize(
    ("rules", "ignored"),
    [
        ({}, []),
        ({".gitignore": ".env*\n!.env.example\n"}, [".env", "web/.env"]),
        ({".gitignore": "/.env\r\n"}, [".env"]),
        ({".gitignore": ".env\n", "web/.gitignore": "!.env\n"}, [".env"]),
        ({"web/.gitignore": ".env\n"}, ["web/.env"]),
    ],
)
async def test_only_the_rules_of_the_commit_say_what_is_ignored(tmp_path, rules, ignored):
    run_git_command(tmp_path, "init", "work")
    commit = commit_files(tmp_path / "work", {".env.example": "", "web/.env.example": "", **rules})
    run_git_command(tmp_path, "clone", "--bare", "work", "bare")
    (tmp_path / "git").mkdir()
    (tmp_path / "git/ignore").write_text(".env\n")
    git = Git.from_user_environment({"PATH": os.environ["PATH"], "XDG_CONFIG_HOME": str(tmp_path)})

    assert await list_ignored_env_files(git.in_folder(tmp_path, GIT_DIR=str(tmp_path / "bare")), commit) == ignored


def test_lines_of_the_terminal_can_be_pasted_into_the_named_file(tmp_path):
    _, sentence, *lines = format_base_test(FAILED)
    (tmp_path / "profiles.yml").write_text("\n".join(lines))

    profile = load_profile("kilo", tmp_path / "profiles.yml", {"HOME": str(tmp_path)})

    assert FAILED.profiles_file in sentence
    assert profile.local_files_for("acme/shop") == {path: f"~/code/shop/{path}" for path in FAILED.unlisted_env_files}


@pytest.mark.parametrize("language", Language)
def test_sentence_has_the_same_keys_in_one_line_and_github_gets_no_path(language):
    line = describe_base_test(FAILED, language).split("`")[-2]
    comment = render_preflight(Preflight(("acme/shop",), base_tests=(FAILED,)), language)

    assert {"kilo": yaml.safe_load(line)} == yaml.safe_load("\n".join(format_base_test(FAILED)[2:]))
    assert "`local_files`" in comment
    assert "/srv/ecos" not in comment


@pytest.mark.slow
@pytest.mark.anyio
@pytest.mark.parametrize(
    ("script", "is_listed", "named"),
    [("false", False, (".env",)), ("true", False, ()), ("false", True, ()), ("no-such-program", False, ())],
)
async def test_file_is_named_only_if_its_lack_may_be_the_cause(
    machine, tmp_path, monkeypatch, *, script, is_listed, named
):
    async def list_one_file(git, commit):
        return [".env"]

    monkeypatch.setattr(env_examples, "list_ignored_env_files", list_one_file)
    (tmp_path / "shop.env").write_text("DEBUG=true\n")
    local_files = {".env": str(tmp_path / "shop.env")} if is_listed else None
    machine.configure(test=[("sh", "-c", script)], repositories={"shop/api": RepositorySteps(local_files=local_files)})

    test = await run_base_test(machine.parts, await fetch_base_tip(machine.parts, "shop/api"))

    assert test.unlisted_env_files == named
